"""English agreement with a count of one, so that a message need only be written in the plural."""

from __future__ import annotations

import re

_COUNTED = re.compile(
    r"(?:(?P<before> (?:(?:more|fewer|other|typical|open|recorded|simulated|working|calendar|staff) )?)"
    r"(?P<noun>people|branches|(?:minute|hour|day|week|month|year|row|column|customer|employee|teller|visit"
    r"|case|contact|shift|option|replication|simulation|assumption|departure|answer|ticket|tie|newcomer)s)"
    r"|(?P<whole>\*? of 100))(?![\w'])"
    r"(?P<verb> (?:are|were|have|do|join|name|repeat|give|get|end|finish|succeed|need|return|stay|leave)\b)?"
)
_IRREGULAR = {
    "people": "person", "branches": "branch", " are": " is", " were": " was", " have": " has", " do": " does",
    " finish": " finishes",
}  # fmt: skip
_END_OF_RANGE = re.compile(r"(?:\d (?:to|or) |\d[-–/]|[\d.,:])$")


def has_count(template: str) -> bool:
    """Return whether a placeholder of a template stands before a plural, as in ``{} typical days``."""
    return any(map(_COUNTED.match, template.split("}")[1:]))


def agree_with_count(before: str, count: str, following: str) -> str:
    """Return the text that follows a value in a template, in the singular if the value is a count of one.

    >>> agree_with_count("", "1", " typical days are too few")
    ' typical day is too few'
    """
    match = _COUNTED.match(following)
    if match is None or count.lstrip(" +-\N{MINUS SIGN}") != "1" or _END_OF_RANGE.search(before):
        return following
    subject = match["whole"] or match["before"] + _IRREGULAR.get(match["noun"], match["noun"][:-1])
    verb = _IRREGULAR.get(match["verb"], f"{match['verb']}s") if match["verb"] else ""
    return subject + verb + following[match.end() :]
