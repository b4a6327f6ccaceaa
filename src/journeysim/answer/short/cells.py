"""A row of the short answer in the current language: its label, and a cell for every option."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from journeysim.answer.estimates.asked_rows import (
    ALL_DAYS,
    BANK_DAYS,
    LAST_ATTEMPT,
    OWN_DAYS,
    NarrowedRow,
    sort_places,
)
from journeysim.answer.estimates.calls import find_call_period
from journeysim.answer.estimates.comparison import BY_WORD_OF_MOUTH, CLOSED_IN_TIME, SUCCESSES_IN_TIME
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.rows import LAST_VISIT, MIN_WHOLE_AMOUNT, Row, read_row
from journeysim.answer.estimates.uncertainty import Spread
from journeysim.answer.metric_columns import format_part_name, format_scoped_name
from journeysim.answer.remarks import format_days_phrase
from journeysim.answer.short.ranking import Ranking
from journeysim.answer.wording.figures import UNCERTAIN_MARK, format_need, format_target, quote_name
from journeysim.branch.demand.paths import compute_queueing_share
from journeysim.language import LocalisedText, _, get_language, gettext_noop
from journeysim.market.projection.metrics import NPV_BY_WORD_OF_MOUTH, NPV_PARTS
from journeysim.market.projection.programme_controls import ALL_FOLLOW_UP_CALLS
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.scenario.calendar.period import to_yearly_key
from journeysim.statistics import finite_or_none
from journeysim.utils.quantities import (
    format_amount,
    format_currency,
    format_months,
    format_number,
    format_share,
    format_signed,
)
from journeysim.utils.units import WEEKDAYS

_CHANGES = (BY_WORD_OF_MOUTH, "retained_by_word_of_mouth", NPV_BY_WORD_OF_MOUTH, *NPV_PARTS)
"""The metrics that are differences from the baseline."""
HIGHEST_DROP_PRIORITY = 1000
"""The `AnswerRow.spare` of the lesser parts of a breakdown, which is above that of any other row."""
_NEARLY_ALL = 0.99
_CENTS = 2
_DAY_NAMES = ("Mondays", "Tuesdays", "Wednesdays", "Thursdays", "Fridays", "Saturdays", "Sundays")
_PLACES = {
    **dict.fromkeys(("touchpoint", "work", "branch", "need_step"), gettext_noop(" at {name}")),
    **dict.fromkeys(("segment", "state"), gettext_noop(" among {name}")),
    "need": gettext_noop(" in the {name} journey"),
    "channel": gettext_noop(" in the {name} channel"),
    "staff": gettext_noop(" of {name}"),
    "source_touchpoint": gettext_noop(" about {name}"),
}


@dataclass(frozen=True)
class Cell:
    """One option's figure in a row."""

    text: str = ""
    value: float = math.nan  # in the unit of the label, with shares in percent
    judgement: str = ""  # "better" or "worse" than the baseline, "uncertain", or empty


@dataclass(frozen=True)
class AnswerRow:
    """A row of the answer's table."""

    link: str  # a key of `LINKS`
    key: MetricKey
    label: str  # indented if it is a part of the row above
    cells: Mapping[str, Cell]  # by option
    decimals: int = 0
    is_change: bool = False  # whether the figures are differences from the baseline
    figure: str = ""  # the figure that the key's metric is `shown_as`, if any
    spare: int = 0  # in an answer that is too long, the rows with the highest number go; never those with 0
    is_asked: bool = False
    shares: Mapping[str, float] = field(default_factory=dict)  # by option, if it is a part of an amount
    narrow: Mapping[str, Cell] = field(default_factory=dict)  # abbreviated cells, for a table without room
    rest: AnswerRow | None = None  # after a breakdown's last part, the sum of those that can be spared
    period_key: str = ""  # replaces a yearly figure's name if the row covers another period

    def abbreviate(self) -> AnswerRow:
        """Return the row with any narrower cells, such as "+80k to +230k"."""
        return replace(self, cells={**self.cells, **self.narrow})

    def format_with_share(self, option: str) -> str:
        """Return the text of an option's cell with any share of the total, such as "43 (15%)"."""
        cell, share = self.cells[option], self.shares.get(option, 0.0)
        if not (share > 0 and round(cell.value, self.decimals) > 0):
            return cell.text
        figure, mark, _end = cell.text.partition(UNCERTAIN_MARK)
        return f"{figure} ({format_share(share)}){mark}"

    def to_document(self) -> dict[str, Any]:
        """Return the row as JSON-compatible data."""
        cells = [
            {"option": option, **vars(cell), "value": finite_or_none(cell.value)}
            for option, cell in self.cells.items()
        ]
        key = self.key._replace(metric=self.period_key or self.figure or self.key.metric)
        return {"link": self.link, **key._asdict(), "label": self.label.strip(), "cells": cells}


def format_row(ranking: Ranking, row: Row) -> AnswerRow:
    """Return a row with its label and the text of its cells."""
    cells = {option: format_cell(row, option) for option in row.levels}
    is_change = row.key.metric in _CHANGES
    if is_change:
        cells[ranking.card.baseline.name] = Cell()
    label = name_row(ranking, row)
    figure = to_yearly_key(row.figure.name)
    period_key = "" if figure == row.figure.name else row.figure.name
    return AnswerRow(
        row.figure.link, row.key, label, cells, row.decimals, is_change, figure, period_key=period_key
    )


def format_overall(ranking: Ranking, metric: str) -> AnswerRow:
    """Return the row of a figure over all whom it concerns, even if the answer has no room for it."""
    return format_row(ranking, read_row(ranking.card, MetricKey("all", "", metric)))


def name_row(ranking: Ranking, row: Row, *, as_subject: bool = False) -> str:
    """Return a row's label, or the subject of a sentence about it."""
    key, figure = row.key, row.figure
    if isinstance(row, NarrowedRow):
        place = "".join(format_place(ranking.card.clip_days(each)) for each in sort_places(row.places))
    else:
        place = "" if row.group else format_place(ranking.card.clip_days(key))
    if row.group and as_subject:
        place += locate_row(ranking, row)
    if as_subject and ".." in key.name and key.of_some_days:
        place = _(" on the days affected")
    template = _get_template(row, as_subject=as_subject)
    period = find_call_period(ranking.card) if key.metric == ALL_FOLLOW_UP_CALLS else row.period
    if period and figure.is_total and "{period}" not in template:
        place = _(" {period}{place}").format(period=period.describe(), place=place)
    text = template.format(
        place=_name_base(ranking, row).format(place="" if key.month and "{months}" in template else place),
        target=format_target(ranking.card),
        months=format_months(key.month or ranking.months),
        year=format_months(min(ranking.months, MONTHS_PER_YEAR)),
        period=period.describe() if period else "",
    )
    if row.group and not as_subject:
        text = _("{figure} by {dimension}: {group}").format(
            figure=text, dimension=row.group[0], group=row.group[1]
        )
    is_whole_run = "{months}" in template and key.month == ranking.months
    if row.dates and not (as_subject or is_whole_run):
        dates = row.dates.last if "{months}" in template else row.dates.describe()
        text = _("{name} ({detail})").format(name=text, detail=dates)
    if figure.is_money:
        unit = format_currency(ranking.card.currency)
    elif figure.unit == "minutes":
        unit = _("min")
    else:
        unit = ""
    return _("{first}, {second}").format(first=text, second=unit) if unit and not as_subject else text


def _get_template(row: Row, *, as_subject: bool) -> str:
    figure = row.figure
    own = figure.subject if as_subject else figure.row
    is_one_month = figure.is_total and not row.period
    if own and not (is_one_month and "{period}" in own["en"]):
        return LocalisedText(own)[get_language()]
    name = figure.phrase if as_subject else figure.labels[get_language()].removeprefix("the ")
    return _("{figure}{place}").format(figure=name, place="{place}")


def _name_base(ranking: Ranking, row: Row) -> str:
    """Return a template that adds to a place whom a figure covers, if not everybody there queues."""
    card, key = ranking.card, row.key._replace(metric="queued_fraction")
    if row.base == LAST_VISIT:
        return _("{place} (to the last visit)")
    if row.base == LAST_ATTEMPT:
        return _("{place} (at the last attempt)")
    if row.base == BANK_DAYS:
        return _("{place} (per open day of the bank)")
    if row.base == ALL_DAYS:
        return _("{place} (with closed days)")
    if row.base == OWN_DAYS:
        return _("{place} (on own open days)")
    if row.base == "visits" and row.figure.base == "queue":
        return _("{place} (all visits)") if ranking.options else "{place}"
    if (
        row.figure.name == CLOSED_IN_TIME
        and card.has_outcomes
        and SUCCESSES_IN_TIME not in card.baseline.metrics
    ):
        return _("{place} (with any outcome)")  # an earlier version did not count the successes in time
    shares = [each.estimates[key].mean for each in card.options if key in each.estimates]
    if not shares and row.base and key.of_all:  # a run of an earlier version
        shares = [compute_queueing_share(each.journey) for each in card.definitions.values()]
    is_ambiguous = row.figure.is_share or card.waits_cover_all_visits
    if not (row.base and is_ambiguous and any(share < _NEARLY_ALL for share in shares)):
        return "{place}"
    return _("{place} (all visits)") if row.base == "visits" else _("{place} (of those who queue)")


def locate_row(ranking: Ranking, row: Row) -> str:
    """Return the words that limit a row to its place, time or group of records; of several, the last."""
    if row.group:
        return _(" for {name}").format(name=quote_name(row.group[1]))
    key = row.places[-1] if isinstance(row, NarrowedRow) else row.key
    return format_place(ranking.card.clip_days(key))


def format_place(key: MetricKey) -> str:
    """Return the words that limit a measure to a place or time, such as ' at "counter"'."""
    if key.month:
        return _(" in month {n}").format(n=key.month)
    if key.of_some_days and key.name in WEEKDAYS and get_language() == "en":
        return f" on {_DAY_NAMES[WEEKDAYS.index(key.name)]}"
    if key.of_some_days:
        return _(" {days}").format(days=format_days_phrase(key.name))
    if key.scope == "time":
        return _(" at {time}").format(time=key.name)
    if key.scope == "half_hour":
        return _(" around {time}").format(time=key.name)
    name = format_part_name(key.name) if key.scope == "reason" else format_scoped_name(key.scope, key.name)
    if key.scope in ("need_step", "need_delay"):
        name = name.partition(": ")[2]
    first, *second = (quote_name(format_need(each)) for each in name.split(" -> ", key.scope == "need_delay"))
    if second:
        return _(" between {first} and {second}").format(first=first, second=second[0])
    return key.name and _(_PLACES.get(key.scope, gettext_noop(" for {name}"))).format(name=first)


def round_figure(row: Row, level: float) -> float:
    """Return a level as `format_figure` shows it. Money too gets a digit for each of the extra decimals."""
    if not (row.figure.is_money and row.extra_decimals):
        return row.round_level(level)
    usual = _CENTS if abs(level) < MIN_WHOLE_AMOUNT else Spread(level, level, level).choose_digits(level)
    return round(level, usual + row.extra_decimals)


def format_figure(row: Row, level: float) -> str:
    """Format a level as the row's cells show it."""
    if row.figure.is_money and abs(level) < MIN_WHOLE_AMOUNT:
        return f"{level:z.{_CENTS + row.extra_decimals}f}"
    if row.figure.is_money:
        return format_amount(round_figure(row, level), is_signed=level < 0 or row.key.metric in _CHANGES)
    if row.key.metric in _CHANGES or round(level, row.decimals) < 0:
        return format_signed(level, row.decimals)
    number = format_number(level, row.decimals)
    return f"{number}%" if row.figure.unit == "share" else number


def format_cell(row: Row, option: str) -> Cell:
    """Return an option's figure in a row, as the answer writes and judges it."""
    level = row.levels[option]
    if option in row.rising:
        return Cell(_("rising"))
    if math.isnan(level):
        return Cell(_("too few") if option in row.thin else "-")
    if option in row.mixed and row.figure.link == "satisfaction":
        return Cell(_("other mix"), level)
    judgement = row.classify(option)
    text = format_figure(row, level)
    if judgement == "uncertain":
        text += UNCERTAIN_MARK
    return Cell(text, level, judgement)
