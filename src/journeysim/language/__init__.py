"""Languages of what people read: the command line, the report, the workbook and the drawing.

English sentences stand in the source, whole and marked; the ``.po`` files in ``zh/`` hold their translations.
Which language is spoken is context: a command, the report, the workbook, a notebook and each public figure
enter it once, with `use_language`. New threads and processes begin in English; a generator speaks as its reader.

A sentence is marked by `_`, which translates it, or by `gettext_noop` where it waits in a constant until it is
said::

    with speaking("zh"):
        _("{name}: {share} are served within {target}.").format(name=option, share="94%", target="10 min")

Errors are made before it is known who reads them. Their texts need no mark, but what is put into them goes
through `lazy_format`, so that the whole can still be said in another language::

    raise InputError.at(file, filled("a number above {} is required", least), found, "leave it out")
"""

from __future__ import annotations

import ast
import copy
import functools
import os
import re
import sys
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from gettext import NullTranslations
from pathlib import Path
from typing import Literal, cast, get_args

Language = Literal["en", "zh"]
LANGUAGES: tuple[Language, ...] = get_args(Language)


class Catalogue(NullTranslations):
    """The translations into a language that has one form for any number of things."""

    waiting_style = ""
    """How customers wait; see `MapLanguage`."""

    def __init__(self, by_sentence: dict[str, str]) -> None:
        super().__init__()
        self.sentences = by_sentence

    def gettext(self, message: str) -> str:
        """Return the translation; a sentence that has none stays English."""
        return _apply_waiting_vocabulary(self.waiting_style, self.sentences.get(message) or message)

    def ngettext(self, msgid1: str, msgid2: str, n: int) -> str:
        """Return the translation of a sentence whose English depends on a number."""
        return self.gettext(msgid1) if msgid1 in self.sentences else super().ngettext(msgid1, msgid2, n)


def parse_po(text: str) -> dict[str, str]:
    """Read a ``.po`` file: translations by their English sentence, of a pair by the singular one."""
    by_sentence: dict[str, str] = {}
    english = field = ""
    for line in text.splitlines():
        if not line.startswith(("msg", '"')):
            continue
        keyword, quoted = line.split(maxsplit=1) if line.startswith("msg") else ("", line)
        value = ast.literal_eval(quoted)
        field = keyword or field
        if field == "msgid":
            english = value if keyword else english + value
        elif field.startswith("msgstr"):
            by_sentence[english] = value if keyword else by_sentence[english] + value
    by_sentence.pop("", None)
    return by_sentence


def get_translations(language: str) -> NullTranslations:
    """Return what translates marked sentences: its ``gettext``, and ``ngettext`` where a number decides."""
    return _build_translations(
        str(language), language.waiting_style if isinstance(language, MapLanguage) else ""
    )


_CURRENT_LANGUAGE: ContextVar[str] = ContextVar("spoken", default="en")


@contextmanager
def use_language(language: str | None) -> Iterator[None]:
    """Speak a language while the block runs, and the former one after it; None: go on in the former one."""
    token = _CURRENT_LANGUAGE.set(language or _CURRENT_LANGUAGE.get())
    try:
        yield
    finally:
        _CURRENT_LANGUAGE.reset(token)


def get_language() -> Language:
    """Return the language that is spoken now; see `use_language`."""
    return cast(Language, _CURRENT_LANGUAGE.get())


def _(sentence: str) -> str:
    """Translate a marked sentence into the language that is spoken."""
    return get_translations(_CURRENT_LANGUAGE.get()).gettext(sentence)


def translate_plural(one: str, several: str, n: int) -> str:
    """Translate a sentence whose English depends on a number into the language that is spoken."""
    return get_translations(_CURRENT_LANGUAGE.get()).ngettext(one, several, n)


def translate_lazy(text: str) -> str:
    """Translate a `lazy_format` sentence into the language that is spoken; any other text stays as it is."""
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
    return Catalogue(parse_po(read_catalogue_text(language)))


def read_catalogue_text(language: str) -> str:
    """The ``.po`` files of a language, one after the other."""
    files = sorted((Path(__file__).parent / language).glob("*.po"))
    return "\n".join(path.read_text(encoding="utf-8") for path in files)


class MapLanguage(str):
    """A language in the words for how a map's customers wait.

    Attributes
    ----------
    waiting_style : with a ``ticket``, on the ``phone``, or "".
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
"""English says "gave up" and "served" of all of them."""


def _apply_waiting_vocabulary(waiting_style: str, text: str) -> str:
    for default_term, replacement in _WAITING_VOCABULARY.get(waiting_style, {}).items():
        text = text.replace(default_term, replacement)
    return text


class LocalisedText(dict[str, str]):
    """Texts in all languages beside each other, in the words for how a map's customers wait."""

    def __getitem__(self, language: str) -> str:
        text = super().__getitem__(language)
        return (
            _apply_waiting_vocabulary(language.waiting_style, text)
            if isinstance(language, MapLanguage)
            else text
        )


def detect_system_language() -> Language:
    """Language of the system: that of ``LANG`` and its like, on Windows the user's; English for any other."""
    if sys.platform == "win32":
        import ctypes
        import locale

        name = locale.windows_locale.get(ctypes.windll.kernel32.GetUserDefaultUILanguage(), "")
    else:
        name = next(filter(None, map(os.environ.get, ("LC_ALL", "LC_MESSAGES", "LANG"))), "")
    return next((language for language in LANGUAGES if name.startswith(language)), "en")


def find_declared_language(text: str) -> str | None:
    """What a YAML text says after ``language:``, even if nothing else of it can be read; None: nothing."""
    line = re.search(r"""^[\s{]*language[:\uff1a]\s*["']?(\w+)""", text, re.MULTILINE)
    return line and line[1]


def detect_records_language(*names: Iterable[str]) -> Language:
    """Language in which a bank keeps its records: Chinese where most names of one kind are.

    Parameters
    ----------
    names : of each kind, such as headings and needs. Those without a letter do not count.
    """
    kinds = [[name for name in kind if re.search(r"[^\W\d_]", name)] for kind in names]
    if any(_JAPANESE_OR_KOREAN.search(name) for kind in kinds for name in kind):
        return "en"
    in_chinese = (sum(bool(_CHINESE.search(name)) for name in kind) for kind in kinds)
    return "zh" if any(2 * count > len(kind) for count, kind in zip(in_chinese, kinds, strict=True)) else "en"


_CHINESE, _JAPANESE_OR_KOREAN = re.compile("[\u4e00-\u9fff]"), re.compile("[\u3040-\u30ff\uac00-\ud7af]")
"""Japanese has Chinese characters, too."""


class LazyMessage(str):
    """A sentence with what is filled in, which can still be said in another language."""

    __slots__ = ("args", "kwargs", "template")
    template: str
    args: tuple[object, ...]
    kwargs: dict[str, object]


def lazy_format(sentence: str, *args: object, **kwargs: object) -> str:
    """Fill in a marked sentence whose language is not known yet; see `render_message`.

    A value is said in the language of the sentence if it is `lazy_format` itself. Any other stays as it is: names
    and what people wrote are nobody's sentences.
    """
    if isinstance(sentence, LazyMessage):
        return sentence
    text = LazyMessage(sentence.format(*args, **kwargs) if args or kwargs else sentence)
    text.template, text.args, text.kwargs = sentence, args, kwargs
    return text


def contains_message(text: str, sentence: str) -> bool:
    """Whether a text is a marked sentence that was `lazy_format`, or has it filled in."""
    if not isinstance(text, LazyMessage):
        return False
    values = (*text.args, *text.kwargs.values())
    return text.template == sentence or any(
        isinstance(value, str) and contains_message(value, sentence) for value in values
    )


def gettext_noop(sentence: str) -> str:
    """Return the sentence as it is, for a constant that is translated where it is shown."""
    return sentence


def join_messages(texts: Iterable[str], joiner: str = gettext_noop("{}; {}")) -> str:
    """Several texts as one; ``joiner`` is the marked sentence that joins two of them."""
    parts = tuple(texts)
    return functools.reduce(functools.partial(lazy_format, joiner), parts) if parts else ""


def join_with_and(names: Sequence[str]) -> str:
    """Names with commas, and "and" before the last, in the language in which the sentence is said."""
    *others, last = names or [""]
    return lazy_format("{} and {}", join_with_commas(others), last) if others else last


def join_with_commas(names: Iterable[str]) -> str:
    """Names with commas between them; empty without any."""
    return join_messages(names, _COMMA)


def join_sentences(sentences: Iterable[str]) -> str:
    """Whole sentences of the language that is spoken: Chinese ones have no blank between them."""
    return ("" if get_language() == "zh" else " ").join(sentences)


def render_message(language: str, text: str) -> str:
    """Translate a sentence that was `lazy_format`; any other text stays as it is."""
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
"""Between names; other commas part sentences."""


def list_translations(sentence: str) -> list[str]:
    """A marked word in all languages, such as a name that may stand in a map."""
    return [get_translations(language).gettext(sentence) for language in LANGUAGES]


def describe_os_error(error: OSError) -> str:
    """Why the system refused something, in its own words, of which the usual ones are translated."""
    return lazy_format(error.strerror or str(error))


_COMMON_OS_ERRORS = (
    gettext_noop("No such file or directory"), gettext_noop("Permission denied"), gettext_noop("No space left on device"),
    gettext_noop("Read-only file system"), gettext_noop("Is a directory"), gettext_noop("Not a directory"),
    gettext_noop("File exists"), gettext_noop("File name too long"), gettext_noop("Input/output error"),
)  # fmt: skip
"""What `describe_os_error` mostly finds; here to be translated."""
