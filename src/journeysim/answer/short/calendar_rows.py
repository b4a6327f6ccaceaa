"""The rows of a stored figure for single weekdays or months, which the run itself does not tell apart."""

from __future__ import annotations

from dataclasses import replace

from journeysim.answer.estimates.asked_rows import can_split_by_days, find_rows, read_first_figure
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.rows import Row, find_clear_options
from journeysim.answer.estimates.scorecard import CHANGED_DAYS, Scorecard, get_scorecard
from journeysim.answer.estimates.yearly.calendar_parts import (
    MONTH,
    WEEKDAY,
    count_calendar_days,
    find_odd_dates,
    list_open_dates,
    name_month,
    name_weekday,
)
from journeysim.answer.estimates.yearly.kept_out import classify_run_days
from journeysim.catalogue.metric_table import FIGURES
from journeysim.language import _
from journeysim.scenario.questions.parsing import Question
from journeysim.utils.units import WEEKDAYS


def list_calendar_parts(card: Scorecard, question: Question) -> list[str]:
    """Return the weekdays or months that a question needs from a replay, if any. This simulates nothing."""
    if question.direction or question.is_combined or not (parts := _list_asked_parts(card, question)):
        return []
    if not (can_split_by_days(card, question) and _choose_figures(card, question)):
        return []
    stored = find_rows(card, question)
    if question.is_by_weekday:
        are_single = {WEEKDAY + row.key.name for row in stored if row.key.scope == "day"} == set(parts)
        return [] if are_single and not has_partial_weekday(card) else parts
    return [] if stored else parts


def _choose_figures(card: Scorecard, question: Question) -> tuple[str, ...]:
    """Return those of a question's figures that days have, in the unit that it has without a breakdown."""
    plain = find_rows(card, question._replace(part="", name=""))
    units = {FIGURES[row.key.metric].unit for row in plain}
    return tuple(name for name in question.figures if FIGURES[name].unit in units and _is_of_visits(name))


def _is_of_visits(figure: str) -> bool:
    """Return whether a figure comes from the visits of single days, unlike the market's monthly events."""
    entry = FIGURES[figure]
    is_of_market = entry.is_total or entry.link == "retention"
    return entry.about in ("visits", "derived") and not is_of_market


def _list_asked_parts(card: Scorecard, question: Question) -> list[str]:
    dates = sorted({day for option in card.definitions.values() for day in list_open_dates(option)})
    place = question.subject.names[0].place if question.subject.names else None
    if question.is_by_weekday or (place and place.kind == "weekday"):
        names = list(map(name_weekday, sorted(dates, key=lambda day: day.weekday())))
    elif question.part == "month" or (place and place.kind == "month"):
        names = [name_month(day, card.run.scenario.baseline_option) for day in dates]
    else:
        return []
    return [
        name for name in dict.fromkeys(names) if place is None or name.removeprefix(WEEKDAY) == place.name
    ]


def find_calendar_rows(card: Scorecard, question: Question) -> list[Row]:
    """Return the rows of `list_calendar_parts`. The replay can raise `InputError`."""
    if not (parts := list_calendar_parts(card, question)):
        return []
    from journeysim.answer.records.calendar_metrics import add_calendar_metrics

    question = question._replace(figures=_choose_figures(card, question))
    places = [MetricKey(CHANGED_DAYS, name, "") for name in parts]
    rows = read_first_figure(get_scorecard(add_calendar_metrics(card.run)), question, [places])
    return [_label_month(card, row) if parts[0].startswith(MONTH) else _label_day(card, row) for row in rows]


def _label_day(card: Scorecard, row: Row) -> Row:
    weekday = row.key.name.removeprefix(WEEKDAY)
    group = (_("weekday"), _(weekday.title())) if has_partial_weekday(card) else None
    return replace(row, key=MetricKey("day", weekday, row.key.metric), group=group)


def _label_month(card: Scorecard, row: Row) -> Row:
    from journeysim.answer.records.groups import Bands, name_group

    month = row.key.name.removeprefix(MONTH)
    row = replace(row, dates=find_odd_dates(card.run.scenario, int(month)))
    if card.has_market:
        return replace(row, key=MetricKey("all", "", row.key.metric, int(month)))
    if row.is_daily:
        row = _spread_over_usual_days(card, row)
    name = name_group("month", Bands(), month)
    return replace(row, key=MetricKey("month", name, row.key.metric), group=(_("month"), name))


def _spread_over_usual_days(card: Scorecard, row: Row) -> Row:
    """Return a month's daily amount per open day of the baseline, as its total is without a market."""
    days = {name: count_calendar_days(option)[row.key.name] for name, option in card.definitions.items()}
    usual = days[card.baseline.name]
    if not usual or set(days.values()) == {usual}:
        return row
    row = row.scale(card.baseline.name, {name: own / usual for name, own in days.items()})
    return replace(row, clear=find_clear_options(card, row.samples))


def has_partial_weekday(card: Scorecard) -> bool:
    """Return whether "on Mondays" or the like names a type of day that lacks some Mondays, like a 15th."""
    types = classify_run_days(card.run.scenario)
    stored = card.baseline.by("day")
    return any(
        name != (weekday := WEEKDAYS[day.weekday()]) and weekday in stored for day, name in types.items()
    )
