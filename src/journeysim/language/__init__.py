"""Translation of user-facing text in the command line, the report, the workbook and the diagram.

English messages are written in the source as whole sentences, and the ``.po`` files in ``zh/`` contain their
translations. The current language is a context variable. Each command, report, workbook, notebook display and
public figure sets it once with `use_language`. New threads and processes start in English, and a generator
uses the language of the code that consumes it.

Mark a message with `_` to translate it immediately, or with `gettext_noop` if it is stored in a constant and
translated later::

    with use_language("zh"):
        _("{name}: {share} are served within {target}.").format(name=option, share="94%", target="10 min")

Errors are created before the output language is known. Their messages need no marker, but values must be
inserted with `lazy_format` so that the message can still be translated::

    raise InputError.at(file, lazy_format("a number above {} is required", minimum), found, "remove it")
"""

from __future__ import annotations

import copy
import functools
import os
import re
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from gettext import NullTranslations
from pathlib import Path
from typing import Literal, cast, get_args

Language = Literal["en", "zh"]
LANGUAGES: tuple[Language, ...] = get_args(Language)


class Catalogue(NullTranslations):
    """A message catalogue for a language that has no plural forms, such as Chinese."""

    waiting_style = ""
    """The style of waiting that selects the vocabulary; see `MapLanguage`."""

    def __init__(self, by_sentence: dict[str, str]) -> None:
        super().__init__()
        self.sentences = by_sentence

    def gettext(self, message: str) -> str:
        """Return the translation of a message, or the English message if it has none."""
        return _apply_waiting_vocabulary(self.waiting_style, self.sentences.get(message) or message)

    def ngettext(self, msgid1: str, msgid2: str, n: int) -> str:
        """Return the translation of a message that has singular and plural forms in English."""
        return self.gettext(msgid1) if msgid1 in self.sentences else super().ngettext(msgid1, msgid2, n)


_PO_LINE = re.compile(r'([^\s"]*)\s*"([^"\\]*(?:\\[nt"\\][^"\\]*)*)"')
"""A line of a ``.po`` file: an optional keyword, and a quoted string with only the supported escapes."""
_PO_ESCAPES = {r"\n": "\n", r"\t": "\t", r"\"": '"', r"\\": "\\"}
_NEXT_PO_KEYWORDS = {
    "msgid": ("msgstr", "msgid_plural"),
    "msgid_plural": ("msgstr[0]",),
    "msgstr": ("msgid",),
    "msgstr[0]": ("msgid",),
}
"""The supported ``.po`` keywords, each with the keywords that can follow it."""


class CatalogueError(ValueError):
    """An error for a ``.po`` file that is malformed or uses a gettext feature that is not supported."""

    def __init__(self, file: str, line: int, reason: str) -> None:
        super().__init__(f"{file}:{line}: {reason}")


def parse_po(text: str, file: str = "<text>") -> dict[str, str]:
    """Parse the text of a ``.po`` file into translations by English message.

    Only the subset of the format that a language without plural forms needs is supported. An entry with a
    plural is keyed by its singular. Comments, obsolete entries (``#~``) and the header are skipped.

    Parameters
    ----------
    file : the file name to show in errors.

    Raises
    ------
    CatalogueError
        If the text is malformed, or has a fuzzy entry, ``msgctxt``, a plural form other than ``msgstr[0]``,
        an unknown keyword or a duplicate message.
    """
    return _parse_po_files({file: text})


def read_po_folder(folder: Path) -> dict[str, str]:
    """Read all ``.po`` files in a folder into translations by English message.

    Raises
    ------
    CatalogueError
        If a file is invalid (see `parse_po`), or if a message appears in more than one file.
    """
    paths = sorted(folder.glob("*.po"))
    return _parse_po_files({str(path): path.read_text(encoding="utf-8") for path in paths})


def _parse_po_files(texts: Mapping[str, str]) -> dict[str, str]:
    """Merge the entries of ``.po`` texts, given by file name, and reject duplicate messages."""
    translations: dict[str, str] = {}
    positions: dict[str, tuple[str, int]] = {}
    for file, text in texts.items():
        for line, message, translation in _iter_po_entries(text, file):
            if message in positions:
                first_file, first_line = positions[message]
                raise CatalogueError(
                    file, line, f"duplicate msgid {message!r}, first defined at {first_file}:{first_line}"
                )
            if message:  # the header has an empty msgid
                translations[message], positions[message] = translation, (file, line)
    return translations


def _iter_po_entries(text: str, file: str) -> Iterator[tuple[int, str, str]]:
    """Yield (line, English message, translation) for each ``.po`` entry, checking the order of keywords."""
    expected: tuple[str, ...] = ("msgid",)
    entry_line, message = 0, ""
    for line, keyword, value in _read_po_fields(text, file):
        if keyword not in _NEXT_PO_KEYWORDS:
            supported = ", ".join(_NEXT_PO_KEYWORDS)
            raise CatalogueError(file, line, f"{keyword} is not supported; use only {supported}")
        if keyword not in expected:
            raise CatalogueError(file, line, f"expected {' or '.join(expected)}, found {keyword}")
        expected = _NEXT_PO_KEYWORDS[keyword]
        if keyword == "msgid":
            entry_line, message = line, value
        elif keyword != "msgid_plural":
            yield entry_line, message, value
    if "msgid" not in expected:
        raise CatalogueError(file, entry_line, f"this entry has no {expected[0]}")


def _read_po_fields(text: str, file: str) -> list[tuple[int, str, str]]:
    """Return (line, keyword, string) for each keyword in a ``.po`` text, joining continued strings."""
    fields: list[tuple[int, str, str]] = []
    for line, content in enumerate(map(str.strip, text.split("\n")), 1):
        if content.startswith("#,") and "fuzzy" in re.split(r"[\s,]+", content):
            raise CatalogueError(file, line, "fuzzy entries are not supported; review and remove the flag")
        if not content or content.startswith("#"):
            continue
        match = _PO_LINE.fullmatch(content)
        if match is None:
            escapes = " ".join(_PO_ESCAPES)
            raise CatalogueError(file, line, f"expected one quoted string, with only the escapes {escapes}")
        keyword, value = match.groups()
        if "\\" in value:
            value = re.sub(r"\\.", lambda escape: _PO_ESCAPES[escape[0]], value)
        if keyword:
            fields.append((line, keyword, value))
        elif fields:
            first_line, keyword, start = fields[-1]
            fields[-1] = first_line, keyword, start + value
        else:
            raise CatalogueError(file, line, "expected msgid before this string")
    return fields


def get_translations(language: str) -> NullTranslations:
    """Return the gettext translations object for a language, with ``gettext`` and ``ngettext``."""
    return _build_translations(
        str(language), language.waiting_style if isinstance(language, MapLanguage) else ""
    )


_CURRENT_LANGUAGE: ContextVar[str] = ContextVar("spoken", default="en")


@contextmanager
def use_language(language: str | None) -> Iterator[None]:
    """Set the output language for the duration of a ``with`` block. None keeps the current one."""
    token = _CURRENT_LANGUAGE.set(language or _CURRENT_LANGUAGE.get())
    try:
        yield
    finally:
        _CURRENT_LANGUAGE.reset(token)


def get_language() -> Language:
    """Return the current output language; see `use_language`."""
    return cast(Language, _CURRENT_LANGUAGE.get())


def _(sentence: str) -> str:
    """Translate a message into the current language."""
    return get_translations(_CURRENT_LANGUAGE.get()).gettext(sentence)


def translate_plural(one: str, several: str, n: int) -> str:
    """Translate a message with singular and plural forms into the current language."""
    return get_translations(_CURRENT_LANGUAGE.get()).ngettext(one, several, n)


def translate_lazy(text: str) -> str:
    """Translate a `lazy_format` message into the current language; return other strings unchanged."""
    return render_message(_CURRENT_LANGUAGE.get(), text)


@functools.cache
def _build_translations(language: str, waiting_style: str) -> NullTranslations:
    if language == "en":
        return NullTranslations()
    catalogue = copy.copy(_read_catalogue(language))
    catalogue.waiting_style = waiting_style
    return catalogue


@functools.cache
def _read_catalogue(language: str) -> Catalogue:
    return Catalogue(read_po_folder(Path(__file__).parent / language))


def read_catalogue_text(language: str) -> str:
    """Return the concatenated text of all ``.po`` files of a language."""
    files = sorted((Path(__file__).parent / language).glob("*.po"))
    return "\n".join(path.read_text(encoding="utf-8") for path in files)


class MapLanguage(str):
    """A language code that also records how customers wait, for choosing the Chinese wording.

    Attributes
    ----------
    waiting_style : ``ticket`` for numbered tickets, ``phone`` for calls, or "" for an ordinary queue.
    """

    __slots__ = ("waiting_style",)
    waiting_style: str


_WAITING_VOCABULARY = {
    "ticket": {"中途离开": "弃号", "中途\n离开": "弃号\n"},
    "phone": {
        "中途离开": "排队中放弃",
        "中途\n离开": "排队中\n放弃",
        "取号": "来电",
        "内受理": "内接通",
        "内得到受理": "内接通",
        "内\n受理": "内\n接通",
        "厅堂满意率": "客户满意率",
        "厅堂\n满意率": "客户\n满意率",
    },
}
"""Chinese terms to substitute for each style of waiting. English uses the same terms for all styles."""


def _apply_waiting_vocabulary(waiting_style: str, text: str) -> str:
    for default_term, replacement in _WAITING_VOCABULARY.get(waiting_style, {}).items():
        text = text.replace(default_term, replacement)
    return text


class LocalisedText(dict[str, str]):
    """A text with a translation for each language, worded to suit how the branch's customers wait."""

    def __getitem__(self, language: str) -> str:
        text = super().__getitem__(language)
        return (
            _apply_waiting_vocabulary(language.waiting_style, text)
            if isinstance(language, MapLanguage)
            else text
        )


def detect_system_language() -> Language:
    """Return the system language from the locale variables or the Windows UI, defaulting to English."""
    if sys.platform == "win32":
        import ctypes
        import locale

        name = locale.windows_locale.get(ctypes.windll.kernel32.GetUserDefaultUILanguage(), "")
    else:
        name = next(filter(None, map(os.environ.get, ("LC_ALL", "LC_MESSAGES", "LANG"))), "")
    return next((language for language in LANGUAGES if name.startswith(language)), "en")


def find_declared_language(text: str) -> str | None:
    """Return the ``language:`` value in a YAML text, even a malformed one, or None if there is none."""
    line = re.search(r"""^[\s{]*language[:\uff1a]\s*["']?(\w+)""", text, re.MULTILINE)
    return line and line[1]


def detect_records_language(*names: Iterable[str]) -> Language:
    """Guess the language of a bank's records from the names that they contain.

    The language is Chinese if most names of any one kind are Chinese.

    Parameters
    ----------
    names : one iterable for each kind of name, such as headings or needs. Names without letters are ignored.
    """
    kinds = [[name for name in kind if re.search(r"[^\W\d_]", name)] for kind in names]
    if any(_JAPANESE_OR_KOREAN.search(name) for kind in kinds for name in kind):
        return "en"
    in_chinese = (sum(bool(_CHINESE.search(name)) for name in kind) for kind in kinds)
    return "zh" if any(2 * count > len(kind) for count, kind in zip(in_chinese, kinds, strict=True)) else "en"


_CHINESE, _JAPANESE_OR_KOREAN = re.compile("[\u4e00-\u9fff]"), re.compile("[\u3040-\u30ff\uac00-\ud7af]")
"""Japanese and Korean scripts are detected separately because Japanese also uses Chinese characters."""


class LazyMessage(str):
    """A formatted English message that keeps its template and values so it can be translated later."""

    __slots__ = ("args", "kwargs", "template")
    template: str
    args: tuple[object, ...]
    kwargs: dict[str, object]


def lazy_format(sentence: str, *args: object, **kwargs: object) -> str:
    """Format a message in English and keep its parts for later translation by `render_message`.

    A value is translated with the message only if it also comes from `lazy_format`. Other values, such as
    names
    and user input, are inserted unchanged.
    """
    if isinstance(sentence, LazyMessage):
        return sentence
    text = LazyMessage(sentence.format(*args, **kwargs) if args or kwargs else sentence)
    text.template, text.args, text.kwargs = sentence, args, kwargs
    return text


def contains_message(text: str, sentence: str) -> bool:
    """Return whether a `lazy_format` message uses a given template, directly or in a nested value."""
    if not isinstance(text, LazyMessage):
        return False
    values = (*text.args, *text.kwargs.values())
    return text.template == sentence or any(
        isinstance(value, str) and contains_message(value, sentence) for value in values
    )


def gettext_noop(sentence: str) -> str:
    """Mark a message for translation without translating it, for use in constants."""
    return sentence


def join_messages(texts: Iterable[str], joiner: str = gettext_noop("{}; {}")) -> str:
    """Join several messages into one, using the translatable two-part template ``joiner``."""
    parts = tuple(texts)
    return functools.reduce(functools.partial(lazy_format, joiner), parts) if parts else ""


def join_with_and(names: Sequence[str]) -> str:
    """Join names into a translatable list of the form "a, b and c"."""
    *others, last = names or [""]
    return lazy_format("{} and {}", join_with_commas(others), last) if others else last


def join_with_commas(names: Iterable[str]) -> str:
    """Join names into a translatable comma-separated list, which is empty if there are no names."""
    return join_messages(names, _COMMA)


def join_sentences(sentences: Iterable[str]) -> str:
    """Join translated sentences with spaces, or without spaces in Chinese."""
    return ("" if get_language() == "zh" else " ").join(sentences)


def render_message(language: str, text: str) -> str:
    """Translate a `lazy_format` message into the given language; return other strings unchanged."""
    if not isinstance(text, LazyMessage):
        return text
    sentence = get_translations(language).gettext(text.template)
    if not (text.args or text.kwargs):
        return sentence

    def render(value: object) -> object:
        return render_message(language, value) if isinstance(value, str) else value

    kwargs = {name: render(value) for name, value in text.kwargs.items()}
    return sentence.format(*map(render, text.args), **kwargs)


_COMMA = gettext_noop("{0}, {1}")
"""The template that joins names in a list. Chinese uses a different comma between clauses."""


def list_translations(sentence: str) -> list[str]:
    """Return a message in every supported language, for example to recognise a translated name in a map."""
    return [get_translations(language).gettext(sentence) for language in LANGUAGES]


def describe_os_error(error: OSError) -> str:
    """Return the operating system's message for an error, translatable if it is a common one."""
    return lazy_format(error.strerror or str(error))


_COMMON_OS_ERRORS = (
    gettext_noop("No such file or directory"), gettext_noop("Permission denied"),
    gettext_noop("No space left on device"), gettext_noop("Read-only file system"),
    gettext_noop("Is a directory"), gettext_noop("Not a directory"), gettext_noop("File exists"),
    gettext_noop("File name too long"), gettext_noop("Input/output error"),
)  # fmt: skip
"""The common messages of `describe_os_error`, listed here so that they are translated."""
