"""Everything that can go wrong, as a small tree.

::

    JourneySimError             a journeysim fault with a message meant for a person
    ├── InputError              the input is wrong: all its problems at once      (exit code 2)
    ├── StoppedEarly            work stopped, what a folder had is kept           (exit code 3)
    ├── RouteError              a visit went round in circles while simulated     (exit code 2)
    └── RuleError               an analyst's rule gave an impossible answer       (exit code 2)
"""

from __future__ import annotations

import difflib
import os
import re
import shlex
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Self, TypeVar

from journeysim.control_characters import escape_controls
from journeysim.language import LazyMessage, gettext_noop, join_with_commas, lazy_format, render_message

T = TypeVar("T")


@dataclass(frozen=True, order=True)
class Problem:
    """One thing that is wrong with an input, and where.

    Parameters
    ----------
    file : the file's name as the user gave it, or `lazy_format` words for it; empty for input that is no file.
    line, column : from 1; 0 where the place is unknown.
    path : dotted path of the value in the document, such as ``staff.tellers.count``; empty for the whole.
    problem : what is required or wrong, in plain words.
    found : the offending value as text; empty where there is none to show.
    hint : how to mend it; empty where there is nothing to add.
    """

    file: str
    line: int
    column: int
    path: str
    problem: str
    found: str = ""
    hint: str = ""

    def __str__(self) -> str:
        return self.in_language("en")

    @property
    def sentence(self) -> str:
        """What is wrong, what was found and how to mend it, without the place."""
        sentence = lazy_format(self.problem)
        if self.found:
            sentence = lazy_format("{}, found {}", sentence, self.found)
        return lazy_format("{}, hint: {}", sentence, lazy_format(self.hint)) if self.hint else sentence

    def in_language(self, language: str) -> str:
        """The problem with its place, in one line whatever line breaks a key or a value holds."""
        text = (
            lazy_format("{path}: {problem}", path=self.path, problem=self.sentence)
            if self.path
            else self.sentence
        )
        file = render_message(language, self.file)
        place = f"{file}:{self.line}:{self.column}" if self.line else file
        line = " ".join(render_message(language, text).splitlines())
        return escape_controls(f"{place}: {line}" if place else line)


class JourneySimError(Exception):
    """Root of all errors that journeysim raises on purpose; its text is English."""

    def in_language(self, language: str) -> str:
        """The message in the language of who reads it."""
        return render_message(language, lazy_format(self.args[0]))

    def _render_traceback_(self) -> list[str]:
        """Lines that a notebook shows in place of a traceback: the message says it all."""
        return f"{type(self).__name__}: {self}".splitlines()


_MAX_SIMILAR_PROBLEMS = 10
"""Problems of one kind that are told one by one."""


class InputError(JourneySimError):
    """The input is wrong; ``problems`` holds every problem found, in file order."""

    def __init__(self, problems: Iterable[Problem]) -> None:
        self.problems = tuple(problems)
        super().__init__("\n".join(str(problem) for problem in self.problems))

    def in_language(self, language: str) -> str:
        """Problems, one a line; of many of one kind the first ones, and how many more there are."""
        by_kind: dict[tuple[str, str], list[Problem]] = {}
        for problem in self.problems:
            kind = problem.problem.template if isinstance(problem.problem, LazyMessage) else problem.problem
            by_kind.setdefault((problem.file, kind), []).append(problem)
        overflow = {
            problems[_MAX_SIMILAR_PROBLEMS]: problems[_MAX_SIMILAR_PROBLEMS:]
            for problems in by_kind.values()
            if len(problems) > _MAX_SIMILAR_PROBLEMS + 1
        }
        omitted = {problem for problems in overflow.values() for problem in problems}
        lines = [problem for problem in self.problems if problem not in omitted]
        for first, others in overflow.items():
            summary = lazy_format("{}, {} more times from here on", lazy_format(first.problem), len(others))
            lines.append(replace(first, path="", problem=summary, found="", hint=""))
        return "\n".join(problem.in_language(language) for problem in lines)

    @classmethod
    def at(cls, where: str, problem: str, found: str = "", hint: str = "") -> Self:
        """One problem with a file, an option or an argument as a whole; see `Problem`."""
        return cls([Problem(where, 0, 0, "", problem, found, hint)])

    def _render_traceback_(self) -> list[str]:
        if len(self.problems) < 2:
            return super()._render_traceback_()
        return [f"{type(self).__name__}: {len(self.problems)} problems", *map(str, self.problems)]

    def __reduce__(self) -> tuple[type[InputError], tuple[tuple[Problem, ...]]]:
        return type(self), (self.problems,)


def raise_if_problems(problems: Iterable[Problem]) -> None:
    """Raise all that is wrong with an input, if anything is."""
    if found := tuple(problems):
        raise InputError(found)


def parse_all(
    parse: Callable[[str], T], texts: Iterable[str], earlier_problems: Iterable[Problem] = ()
) -> list[T]:
    """Read some texts, and refuse all that is wrong with them at once, beside problems that are ``earlier_problems``."""
    results, problems = list[T](), [*earlier_problems]
    for text in texts:
        try:
            results.append(parse(text))
        except InputError as error:
            problems += error.problems
    raise_if_problems(problems)
    return results


class InputWarning(UserWarning):
    """Something is doubtful in the input of a run that a program began; the command line says so itself."""


class AmbiguousInputError(InputError):
    """The input leaves something open; ``answers`` are options of the command line, the likeliest first."""

    def __init__(self, problems: Iterable[Problem], answers: Iterable[tuple[str, ...]] = ()) -> None:
        super().__init__(problems)
        self.answers = tuple(answers)


class StoppedEarly(JourneySimError):
    """Work stopped before its end; ``kept_in`` is the folder that keeps what had finished, if one does."""

    def __init__(self, message: str, kept_in: Path | None = None) -> None:
        self.kept_in = kept_in
        super().__init__(message)


OUT_OF_MEMORY_MESSAGE = gettext_noop("the memory ran out: use fewer --jobs, or raise the limit (ulimit -v)")


class RouteError(JourneySimError):
    """A visit took more steps than any real customer would; the message names its route."""


class RuleError(JourneySimError):
    """A rule of the analyst's own gave an answer that the simulation cannot follow."""


_MAX_PREVIEW_LENGTH = 60


def pluralise(number: int, noun: str) -> str:
    """``1 day``, ``2 days``."""
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"


def preview_value(value: Any) -> str:
    """Return a value as it would stand in a map, shortened."""
    if isinstance(value, bool):
        text = "true" if value else "false"
    elif isinstance(value, dict):
        text = (
            "{"
            + ", ".join(f"{key}: {_preview_nested(inner)}" for key, inner in list(value.items())[:9])
            + "}"
        )
    elif isinstance(value, list | tuple):
        text = "[" + ", ".join(_preview_nested(inner) for inner in value[:9]) + "]"
    else:
        text = repr(value) if isinstance(value, str) and (not value or value != value.strip()) else str(value)
    text = " ".join(text.splitlines())
    return text if len(text) <= _MAX_PREVIEW_LENGTH else text[: _MAX_PREVIEW_LENGTH - 1] + "…"


def format_inline_value(value: Any) -> str:
    """Return a value as it would stand in a map, on one line whatever its length."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key}: {format_inline_value(inner)}" for key, inner in value.items()) + "}"
    if isinstance(value, list | tuple):
        return "[" + ", ".join(map(format_inline_value, value)) + "]"
    return str(value).lower() if isinstance(value, bool) else " ".join(str(value).split())


def _preview_nested(value: Any) -> str:
    if isinstance(value, dict):
        return "{…}" if value else "{}"
    if isinstance(value, list):
        return "[…]" if value else "[]"
    return preview_value(value)


def find_closest_name(name: str, known: Iterable[str], cutoff: float = 0.6) -> str | None:
    """Known name most like ``name``, or None if none is."""
    names = list(dict.fromkeys(known))
    prefixed = [candidate for candidate in names if candidate.lower().startswith(f"{name.lower()}_")]
    if len(prefixed) > 1:
        # The shortest would be the most like it, and the first is what most people mean.
        return prefixed[0]
    lowered = {candidate.lower(): candidate for candidate in reversed(names)}
    close = difflib.get_close_matches(name[:200].lower(), lowered, n=1, cutoff=cutoff)
    if not close:
        # Part of a name, such as cost for cost_per_year.
        close = [
            candidate
            for candidate in lowered
            if len(name) > 2 and re.search(rf"(?:^|_| ){re.escape(name.lower())}", candidate)
        ]
    return lowered[close[0]] if len(close) == 1 else None


def suggest_name(name: str, known: Iterable[str]) -> str:
    """Hint that names the known name most like ``name``, or all known names if they are few."""
    names = list(dict.fromkeys(known))
    close = find_closest_name(name, names)
    if close is not None:
        return lazy_format("did you mean {}?", close)
    if 0 < len(names) <= 8:
        return lazy_format("known: {}", join_with_commas(names))
    return ""


def format_shell_command(words: Iterable[str]) -> str:
    """Words of a command, as people copy them into a shell."""
    if os.name == "nt":
        import subprocess

        return subprocess.list2cmdline(words)
    # Letters of any script stand without quotes; `shlex` knows only those of English.
    return " ".join(word if re.fullmatch(r"[\w@%+=:,./-]+", word) else shlex.quote(word) for word in words)
