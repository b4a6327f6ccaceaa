"""Whether the name of an option says what the option changes."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from journeysim.answer.decision.records import Finding
from journeysim.language import translate_name

_WORD = re.compile(r"[\u4e00-\u9fff]|[^\W_\u4e00-\u9fff]+")
"""A word, a number or a Chinese character."""
_QUANTITY = re.compile(
    r"\d|[一二两三四五六七八九十增加减多少撤]|\b(one|two|three|four|five|six|seven|eight|nine|ten|second|third"
    r"|\w+th|more|fewer|less|extra|additional|another|add|cut|no|without|instead)\b"
)
_EMPTY_WORDS = re.compile(
    r"方案|选项|计划|假设|如果|\b(what|if|options?|plan|scenario|proposal|variant|alternative|project|version|case"
    r"|test|trial|idea|change|number|new|next|our|my|the|of|for|\w)\b"
)
_STEM_LENGTH = 4
_MIN_EXPLAINING_WORDS = 3
"""A name with this many words, besides the likes of "option", is taken to explain its settings."""


def is_self_explanatory(name: str, changes: Sequence[Finding]) -> bool:
    """Return whether an option's displayed name makes it unnecessary to list its changes.

    A change in the number of staff needs the group and a quantity, as in "One teller fewer". For other
    settings, which can only be quoted by their keys, a word from these or a longer name is enough.
    """
    shown = translate_name(name).lower()
    if groups := [change.facts["group"] for change in changes if "group" in change.facts]:
        return _mentions(shown, groups) and bool(_QUANTITY.search(shown))
    facts = [str(fact) for change in changes for fact in change.facts.values()]
    parts = (part for fact in facts for part in fact.split("."))
    explaining = _EMPTY_WORDS.sub(" ", shown)
    return _mentions(explaining, parts) or len(_WORD.findall(explaining)) >= _MIN_EXPLAINING_WORDS


def _mentions(text: str, names: Iterable[str]) -> bool:
    """Return whether a text has a word that begins like a word of one of the names or of their labels."""
    words = _WORD.findall(" ".join(f"{name} {translate_name(name)}" for name in names).lower())
    stems = tuple(
        word[:_STEM_LENGTH] for word in words if not word.isascii() or (word.isalpha() and word[2:])
    )
    return any(word.startswith(stems) for word in _WORD.findall(text))
