"""Hints for data that another YAML loader has read.

PyYAML follows YAML 1.1, in which ``12:00`` is the number 720 and ``no`` is false. The original text cannot be
restored safely, because 900 could stand for 15:00 or for 9:00.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import replace

from journeysim.errors import InputError, Problem
from journeysim.language import lazy_format

_MINUTES_READ_AS_NUMBERS = range(60, 48 * 60)


@contextlib.contextmanager
def explain_misread_values() -> Iterator[None]:
    """Name the cause of errors in the block that concern a time or a word that PyYAML has converted."""
    try:
        yield
    except InputError as error:
        explained = [replace(each, hint=_explain(each) or each.hint) for each in error.problems]
        if explained == list(error.problems):
            raise
        raise InputError(explained) from None


def _explain(problem: Problem) -> str:
    key = problem.path.rpartition(".")[2]
    number = problem.found if "HH:MM" in problem.problem and problem.found else key
    if number.isdecimal() and int(number) in _MINUTES_READ_AS_NUMBERS and problem.found in ("", number):
        hours, minutes = divmod(int(number), 60)
        return _describe_cause(f"{hours:02}:{minutes:02}", number)
    for text in (key, problem.found):
        if text.lower() in ("true", "false"):
            return _describe_cause("yes" if text.lower() == "true" else "no", text)
    return ""


def _describe_cause(written: str, read: str) -> str:
    return lazy_format(
        'yaml.safe_load reads {0} as {1}; write "{0}" in quotes, or pass the name of the file instead',
        written,
        read,
    )
