"""The rows that answer a question."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from journeysim.answer.estimates.comparison import BACKLOG, SATISFIED_CASES, SATISFIED_VISITS
from journeysim.answer.estimates.effects import MEAN_WAIT
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.rows import Row, get_scope, has_figures, list_places, read_row
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.journey.schema.model import PHONE_CHANNELS
from journeysim.metric_table import FIGURES
from journeysim.scenario.questions import PARTS, Question

_MIN_DAYS = 0.5
"""A time is given in minutes, if the question allows that, unless some part takes this long."""


def find_rows(card: Scorecard, question: Question) -> list[Row]:
    """Return the one row, or the rows of the parts, of the first figure that the run has in that form."""
    unused = {SATISFIED_VISITS, SATISFIED_CASES} - {card.satisfaction_metric}
    figures = sorted(question.figures, key=unused.__contains__)
    has_minutes = any(FIGURES[name].unit == "minutes" for name in figures)
    for places in _list_choices(card, question):
        for figure in figures:
            read = (read_row(card, place._replace(metric=figure), is_asked=True) for place in places)
            rows = [*filter(has_figures, read)]
            is_long = any(level >= _MIN_DAYS for row in rows for level in row.levels.values())
            if rows and (is_long or not has_minutes or FIGURES[figure].unit != "days"):
                return rows
    return []


def _list_choices(card: Scorecard, question: Question) -> Iterator[Sequence[MetricKey]]:
    """Yield the sets of places that a question can mean, the likeliest first."""
    places = list_places(card)
    if question.name:
        places = [each for each in places if question.name in (_get_own_name(each), each.name)]
    elif not question.part:
        yield from _list_concerned_places(card, question, places)
        if question.is_of_calls:
            return
        yield [MetricKey("all", "", "")]
    # A figure that has no overall value, such as the cost per success, is given for its parts.
    for part in [question.part] if question.part else PARTS:
        for scopes in PARTS[part].scopes:
            yield [each for each in places if get_scope(each) in scopes]


def _get_own_name(place: MetricKey) -> str:
    """Return the name of a place without that of its need or branch."""
    return f"month {place.month}" if place.month else place.name.rpartition(": ")[2]


def _list_concerned_places(
    card: Scorecard, question: Question, places: Sequence[MetricKey]
) -> Iterator[list[MetricKey]]:
    """Yield the places that a figure concerns, if the whole would mix in others, such as an app's users."""
    if question.is_of_calls:
        yield [each for each in places if each.scope == "channel" and each.name in PHONE_CHANNELS]
    is_mixed = any(card.get_effect(each, "queued_fraction").after < 1 for each in card.options)
    if question.is_of_calls or (is_mixed and "service_mean_min" in question.figures):
        # A map need not name its phone channel, so the answer names each step with a queue.
        steps = (each for each in places if each.scope == "touchpoint")
        yield [each for each in steps if has_figures(read_row(card, each._replace(metric=MEAN_WAIT)))]
    if BACKLOG in question.figures and card.unstaffed_work:
        yield [each for each in places if each.scope == "work" and each.name not in card.unstaffed_work]
