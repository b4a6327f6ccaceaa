"""Warnings of values that are valid and keep their meaning, but are probably not what the author meant."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from journeysim.errors import Problem
from journeysim.journey.calendar.days import parse_spans, suggest_daytime
from journeysim.journey.expected.routes import has_waits
from journeysim.journey.schema.forms.sketch import ENDLESS_PATIENCE_DAYS
from journeysim.journey.schema.forms.typed_values import MONEY_KEY, get_last_key, holds_quantity
from journeysim.journey.schema.hints.problems import make_problem
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.document import Document, Loc, get_entries, get_nested
from journeysim.journey.yaml.typed_text import POINT_IN_THOUSANDS, respell_signs
from journeysim.language import lazy_format
from journeysim.utils.units import MINUTES_PER_DAY

_ENDS_IN_MORNING = re.compile(r":\d\d *- *(0\d|1[01]):")
_SAYS_MORNING = re.compile(r"(?i)a\.?m\.?$|[次翌]日|凌晨")


def warn_of_unmeant_values(journey: Journey) -> Iterator[Problem]:
    """Yield the warnings for a valid map."""
    yield from warn_of_points_in_amounts(journey.document)
    if journey.validation_status is None:  # a fitted map has its hours and patience from records
        yield from _warn_of_long_days(journey.document)
        yield from _warn_of_patience_in_days(journey)


def warn_of_points_in_amounts(document: Document) -> Iterator[Problem]:
    """Yield a warning for each amount such as ``90.000`` in a map or a scenario."""
    for loc, mark in document.marks.items():
        if mark.typed and get_nested(document.data, loc) is not None:
            for each in warn_of_point_in_amount(get_last_key(loc), mark.typed, document.file):
                yield make_problem(document, loc, each.problem, each.found, each.hint)


def warn_of_point_in_amount(path: str, typed: str, origin: str) -> Iterator[Problem]:
    """Yield a warning if the text that was typed for a key is an amount such as ``90.000``."""
    if MONEY_KEY.search(path) and (number := POINT_IN_THOUSANDS.search(respell_signs(typed))):
        problem = lazy_format("the point marks decimals, so this amount is {:g}", float(number[0]))
        hint = lazy_format("did you mean {}?", number.string.replace(".", ""))
        yield Problem(origin, 0, 0, "", problem, typed, hint)


def _warn_of_long_days(document: Document) -> Iterator[Problem]:
    for section in ("hours", "channels", "staff"):
        for loc, text in _iter_morning_ends(document.data.get(section), (section,)):
            if loc in document.marks and _SAYS_MORNING.search(document.marks[loc].typed):
                continue
            with suppress(ValueError):  # not every such text is a time range
                spans = parse_spans(text)
                if (meant := suggest_daytime(spans)) and holds_quantity(Journey, loc):
                    hours = sum(end - start for start, end in spans) / 60
                    problem = lazy_format("this runs past midnight and lasts {:.3g} hours", hours)
                    yield make_problem(document, loc, problem, text, lazy_format("did you mean {}?", meant))


def _iter_morning_ends(data: Any, loc: Loc) -> Iterator[tuple[Loc, str]]:
    """Yield each text with a time range that ends before noon."""
    if isinstance(data, str) and _ENDS_IN_MORNING.search(data):
        yield loc, data
    elif isinstance(data, dict | list):
        for key, value in enumerate(data) if isinstance(data, list) else get_entries(data).items():
            yield from _iter_morning_ends(value, (*loc, key))


def _warn_of_patience_in_days(journey: Journey) -> Iterator[Problem]:
    """Warn of a patience for queues that seems meant for the waits between a map's visits."""
    if not has_waits(journey):
        return
    owners: dict[Loc, Any] = {(): journey}
    for section in ("needs", "segments", "touchpoints", "queues"):
        owners |= {(section, name): owner for name, owner in getattr(journey, section).items()}
    for at, owner in owners.items():
        loc = (*at, "patience")
        if owner.patience is None or journey.document.is_default(loc):
            continue
        plain = (each for _, each in owner.patience.walk() if not any(each.children()))
        means = (each.mean_min() for each in plain if each.family != "empirical")
        if any(1 <= mean / MINUTES_PER_DAY < ENDLESS_PATIENCE_DAYS for mean in means):
            problem = lazy_format(
                "this patience applies only to queues in person, not to waits between visits"
            )
            hint = lazy_format("move it to the rule that starts the wait, or give the need a deadline")
            yield make_problem(journey.document, loc, problem, hint=hint, key=True)
