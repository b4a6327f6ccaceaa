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

The language that `Scenario.spoken` or `Journey.spoken` returns also carries display labels and the map's own
words (see ``wording``). Messages then use these words, and a name inserted into a message is shown by its
label. Names that are shown outside a message need `translate_name`.
"""

from __future__ import annotations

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

from journeysim.language.counts import has_count
from journeysim.language.po_files import read_po_folder
from journeysim.language.wording import (
    LabelledTemplate,
    Noun as Noun,
    Wording as Wording,
    capitalise as capitalise,
)

Language = Literal["en", "zh"]
LANGUAGES: tuple[Language, ...] = get_args(Language)


class Catalogue(NullTranslations):
    """The translated messages of one language.

    If the language is a `MapLanguage`, the messages are worded to suit its journey map. Only languages
    without plural forms, such as Chinese, can have translations.
    """

    def __init__(self, by_sentence: dict[str, str], language: str = "") -> None:
        super().__init__()
        self.sentences = by_sentence
        self._language = language

    def gettext(self, message: str) -> str:
        """Return the translation of a message, or the English message if it has none."""
        return _adapt_message(self._language, self.sentences.get(message) or message)

    def ngettext(self, msgid1: str, msgid2: str, n: int) -> str:
        """Return the translation of a message that has singular and plural forms in English."""
        return self.gettext(msgid1 if n == 1 or msgid1 in self.sentences else msgid2)


def get_translations(language: str) -> NullTranslations:
    """Return the gettext translations object for a language, with ``gettext`` and ``ngettext``."""
    return Catalogue(_read_translations(str(language)), language)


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


def translate_name(name: str) -> str:
    """Return the display label of a name, description or action, or the text itself if it has no label.

    The labels come from the current language; see `MapLanguage`.
    """
    language = _CURRENT_LANGUAGE.get()
    return language.wording.get_label(name) if isinstance(language, MapLanguage) else name


@functools.cache
def _read_translations(language: str) -> dict[str, str]:
    return {} if language == "en" else read_po_folder(Path(__file__).parent / language)


class MapLanguage(str):  # noqa: SLOT000 -- slots cannot have defaults
    """A language code, such as ``en``, bundled with the custom terminology of a journey map.

    The terminology can also come from a scenario.

    Attributes
    ----------
    waiting_style : ``ticket`` for numbered tickets, ``phone`` for calls, or "" for an ordinary queue.
    has_guesses : whether results rest on guesses, which ``illustration`` puts into words.
    wording : the display labels, and the map's own words for its place, customers and staff.
    """

    waiting_style = ""
    has_guesses = False
    wording = Wording()

    def with_wording(self, wording: Wording) -> MapLanguage:
        """Return a copy of the language settings with different display labels and custom terms.

        The language and the style of waiting stay the same.
        """
        language = copy.copy(self)
        language.wording = wording
        return language


def without_labels(language: str) -> str:
    """Return language settings that show names as typed in input files, instead of display labels.

    These settings are for messages about the user's files.
    """
    if not isinstance(language, MapLanguage):
        return language
    return language.with_wording(Wording(words=language.wording.words))


_WAITING_VOCABULARY = {
    "ticket": {"中途离开": "弃号", "中途\n离开": "弃号\n"},
    "phone": {
        "没有人中途离开": "没有人放弃排队",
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


def _adapt_message(language: str, message: str) -> str:
    """Replace the standard terms in a translated message with a journey map's custom terms.

    A message with placeholders becomes a `LabelledTemplate` if it is Chinese, has a count or the map has
    labels.
    """
    wording = MapLanguage.wording
    if isinstance(language, MapLanguage):
        wording = language.wording
        for default_term, replacement in _WAITING_VOCABULARY.get(language.waiting_style, {}).items():
            message = message.replace(default_term, replacement)
        message = wording.reword(message, language)
    if not ("{" in message and (wording.labels or language == "zh" or has_count(message))):
        return message
    template = LabelledTemplate(message)
    template.wording = wording
    return template


class LocalisedText(dict[str, str]):
    """A text in several languages, which adapts to the user's own terminology."""

    def __getitem__(self, language: str) -> str:
        return _adapt_message(language, super().__getitem__(language))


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


_CHINESE = re.compile("[\u4e00-\u9fff]")
_JAPANESE_OR_KOREAN = re.compile("[\u3040-\u30ff\uac00-\ud7af]")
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
    names and user input, are not translated.
    """
    if isinstance(sentence, LazyMessage):
        return sentence
    text = LazyMessage(_adapt_message("en", sentence).format(*args, **kwargs) if args or kwargs else sentence)
    text.template, text.args, text.kwargs = sentence, args, kwargs
    return text


def contains_message(text: str, sentence: str) -> bool:
    """Return whether a message, or any message nested in it, was built from the given template."""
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
    """Join several messages into one, using the punctuation of the output language.

    ``joiner`` is a template with two placeholders.
    """
    parts = tuple(texts)
    return functools.reduce(functools.partial(lazy_format, joiner), parts) if parts else ""


def join_names(names: Iterable[str], conjunction: str = "and") -> str:
    """Join names into a translatable list of the form "a, b and c", or with the conjunction "or"."""
    *others, last = list(names) or [""]
    joiner = gettext_noop("{} or {}") if conjunction == "or" else gettext_noop("{} and {}")
    return lazy_format(joiner, join_with_commas(others), last) if others else last


def join_with_commas(names: Iterable[str]) -> str:
    """Join names with commas, using the punctuation of the output language."""
    return join_messages(names, _COMMA)


def format_list(texts: Iterable[str]) -> str:
    """Join texts with commas, and translate the result into the current language."""
    return translate_lazy(join_with_commas(texts))


def abridge(
    texts: Sequence[str], most: int, rest: str = gettext_noop("and {n} more"), spare: int = 1
) -> list[str]:
    """Return the first ``most`` texts and a count of the rest, or all if at most ``spare`` would be left."""
    more = len(texts) - most
    return [*texts[:most], _(rest).format(n=more)] if more > spare else list(texts)


def add_details(text: str, details: Iterable[str]) -> str:
    """Return a text followed by its details in brackets, if it has any."""
    listed = _(", ").join(filter(None, details))
    return _("{move} ({limits})").format(move=text, limits=listed) if listed else text


def join_sentences(sentences: Iterable[str]) -> str:
    """Join translated sentences with spaces, which Chinese needs only after a sentence in English."""
    if get_language() != "zh":
        return " ".join(sentences)
    return "".join(f"{each} " if each.endswith(".") else each for each in sentences).removesuffix(" ")


def render_message(language: str, text: str) -> str:
    """Translate a `lazy_format` message into the given language; return other strings unchanged."""
    if not isinstance(text, LazyMessage):
        return text
    sentence = get_translations(language).gettext(text.template)
    if not (text.args or text.kwargs):
        # Every message has a translation. Any other text is already formatted and can contain users' names.
        is_reworded = isinstance(language, MapLanguage) and sentence != text.template
        return text.template if is_reworded and text.template not in _read_translations("zh") else sentence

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
