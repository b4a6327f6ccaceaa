"""The Python arguments that stand for the command line's flags when a message is shown in Python."""

from __future__ import annotations

import json
import re

_SAME_NAME = (
    "alpha budget confirm-replications date-order engine jobs map max-replications max-staff measure "
    "metric min-difference min-replications min-staff option period replication replications roster set "
    "shifts sick since table tickets until values vary week"
)
_ARGUMENTS = {flag: f"{flag.replace('-', '_')}=" for flag in _SAME_NAME.split()} | {
    "branch": "place=",
    "by-speed": "by_speed=True",
    "column": "columns=",
    "cost": "costs=",
    "excel": "excel=True",
    "figure": "plot()",
    "format": "to=",
    "from": "first=",
    "from-scratch": "from_scratch=True",
    "resume": "resume=True",
    "runs-dir": "out=",
    "save-steps": "steps=True",
    "target": "targets=",
    "timezone": "zone=",
}
_SETTING = r"""'[^'=]+=[^']*'|"[^"=]+=[^"]*"|[\w.]+=(?:[^\s,;:.)，；。）]|\.(?=\w))+(?: min\b)?"""
_VALUE = r"\d+|[A-Z]{2,}|\w+/\w+|[dmy]{3}|day|month|percent|remaining|lost|cumulative|renewed|simpy"
_TERMS = re.compile(
    r"(?P<command>\b(?:journeysim|dask)\s+[a-z-]+\s[^,;`\n，；。]*)"
    r"|(?P<origin>^--set\s(?=[^\n]*?: ))"
    rf"|--(?P<mapping>column|cost|set)\s+(?P<settings>(?:{_SETTING})(?:\s+--(?P=mapping)\s+(?:{_SETTING}))*)"
    r"|--table\s+(?P<table>[a-z-]+)"
    r"|(?<![a-zA-Z0-9/-])--(?P<flag>[a-z-]+)"
    rf"(?:\s+(?P<value>{_VALUE})\b|(?P<place>(?=(?: \S+)?: )|(?<=--vary)))?",
    re.MULTILINE,
)


def name_arguments(text: str) -> str:
    """Return a text with arguments in place of flags, except within whole commands.

    >>> name_arguments("add --period day or --column left=Closed")
    'add period="day" or columns={"left": "Closed"}'
    """
    text = re.sub(r"omit --save-steps", "pass steps=False", text)  # Python records them by default
    return re.sub(r"(?<=this )flag\b", "argument", _TERMS.sub(_to_argument, text))


def _to_argument(term: re.Match[str]) -> str:
    if term["origin"]:
        return ""  # a PATH=VALUE that the user passed, under one of several arguments
    if term["table"]:
        return f'run.table("{term["table"]}")'
    if term["mapping"]:
        pairs = (each.strip("'\"").split("=", 1) for each in re.findall(_SETTING, term["settings"]))
        entries = ", ".join(f'"{key}": {_to_literal(value)}' for key, value in pairs)
        return f"{_ARGUMENTS[term['mapping']]}{{{entries}}}"
    if (argument := _ARGUMENTS.get(term["flag"])) is None:
        return term[0]
    if term["place"] is not None:
        return argument.partition("=")[0]
    return argument + (_to_literal(term["value"]) if term["value"] else "")


def _to_literal(value: str) -> str:
    return value if re.fullmatch(r"[\d.]+", value) else json.dumps(value, ensure_ascii=False)
