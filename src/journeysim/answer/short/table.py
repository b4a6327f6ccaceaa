"""The table of the short answer, in the current language, with a cell for every option."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any

from journeysim.answer.decision.terminal_value import is_reversed_by_lifetime_value
from journeysim.answer.estimates.comparable_metrics import waits_cover_all_visits
from journeysim.answer.estimates.comparison import NPV, SERVICE_LEVEL
from journeysim.answer.estimates.effects import MEAN_WAIT
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.uncertainty import Spread
from journeysim.answer.metric_columns import format_currency, format_scoped_name
from journeysim.answer.remarks import format_days_phrase
from journeysim.answer.short.accounts import Account, round_amount
from journeysim.answer.short.measures import BY_WORD_OF_MOUTH
from journeysim.answer.short.ranking import Ranking
from journeysim.answer.short.rows import Row
from journeysim.answer.wording.figures import (
    UNCERTAIN_MARK,
    format_exclusion,
    format_need,
    format_range_heading,
    format_signed,
    format_target,
    quote_name,
)
from journeysim.language import LocalisedText, _, get_language, gettext_noop, translate_plural
from journeysim.market.projection.programme_controls import NPV_WITH_TERMINAL_VALUE
from journeysim.statistics import finite_or_none
from journeysim.utils.units import WEEKDAYS

NPV_RANGE = "npv_range"
_USUAL_ROWS = {True: 14, False: 13}
"""The length to which a table is filled with top scorers, with and without a market."""
_DAY_NAMES = ("Mondays", "Tuesdays", "Wednesdays", "Thursdays", "Fridays", "Saturdays", "Sundays")
_PLACES = {
    **dict.fromkeys(("touchpoint", "work", "branch"), gettext_noop(" at {name}")),
    **dict.fromkeys(("segment", "state"), gettext_noop(" among {name}")),
    "need": gettext_noop(" in the {name} journey"),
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

    def to_document(self) -> dict[str, Any]:
        """Return the row as JSON-compatible data."""
        cells = [
            {"option": option, **vars(cell), "value": finite_or_none(cell.value)}
            for option, cell in self.cells.items()
        ]
        return {"link": self.link, **self.key._asdict(), "label": self.label.strip(), "cells": cells}


def build_table(ranking: Ranking) -> tuple[AnswerRow, ...]:
    """Return the rows of the table, from waiting to money."""
    money = [*_build_money_rows(ranking)]
    rows = ranking.select_rows(_USUAL_ROWS[ranking.card.has_market] - min(len(money), 4))
    return (*(format_row(ranking, row) for row in rows), *money)


def format_row(ranking: Ranking, row: Row) -> AnswerRow:
    """Return a row with its label and the text of its cells."""
    cells = {option: _format_cell(row, option) for option in row.levels}
    is_change = row.key.metric == BY_WORD_OF_MOUTH
    if is_change:
        cells[ranking.card.baseline.name] = Cell()
    return AnswerRow(row.measure.link, row.key, name_row(ranking, row), cells, row.decimals, is_change)


def name_row(ranking: Ranking, row: Row, *, as_subject: bool = False) -> str:
    """Return a row's label, or the subject of a sentence about it."""
    key, place = row.key, format_place(row.key)
    if as_subject and ".." in key.name and key.of_some_days:
        place = _(" on the days affected")
    is_wait = key.metric in (MEAN_WAIT, SERVICE_LEVEL) and key.scope not in ("touchpoint", "half_hour")
    if is_wait and ranking.options and waits_cover_all_visits(ranking.card.run.scenario):
        place = _("{place} (all visits)").format(place=place)
    if row.measure.unit == "yearly count" and not key.month:
        place = _(" a year{place}").format(place=place)
    months = translate_plural("{n} month", "{n} months", ranking.months).format(n=ranking.months)
    template = LocalisedText(row.measure.subject if as_subject else row.measure.label)[get_language()]
    return template.format(place=place, target=format_target(ranking.card), months=months)


def format_place(key: MetricKey) -> str:
    """Return the words that limit a measure to a place or time, such as ' at "counter"'."""
    if key.month:
        return _(" in month {n}").format(n=key.month)
    if key.of_some_days and key.name in WEEKDAYS and get_language() == "en":
        return f" on {_DAY_NAMES[WEEKDAYS.index(key.name)]}"
    if key.of_some_days:
        return _(" {days}").format(days=format_days_phrase(key.name))
    if key.scope == "half_hour":
        return _(" around {time}").format(time=key.name)
    name = quote_name(format_need(format_scoped_name(key.scope, key.name)))
    return _(_PLACES[key.scope]).format(name=name) if key.scope in _PLACES else ""


def format_figure(row: Row, level: float) -> str:
    """Format a level as the row's cells show it."""
    if row.key.metric == BY_WORD_OF_MOUTH:
        return format_signed(level)
    return f"{level:z,.{row.decimals}f}" + "%" * (row.measure.unit == "share")


def _format_cell(row: Row, option: str) -> Cell:
    level = row.levels[option]
    if option in row.rising:
        return Cell(_("rising"))
    if math.isnan(level):
        return Cell("-")
    if row.is_visible(option) and option not in row.clear:
        return Cell(format_figure(row, level) + UNCERTAIN_MARK, level, "uncertain")
    return Cell(format_figure(row, level), level, {1: "better", -1: "worse"}.get(row.judge(option), ""))


# Money


def format_amount(amount: float, *, is_signed: bool = False, scale: float = 0.0) -> str:
    """Format a rounded amount. With a ``scale``, the largest amount beside it, English abbreviates it too."""
    if get_language() == "zh":
        units, scale = {1e8: "亿", 1e4: "万"}, scale or abs(amount)
    else:
        units = {1e6: "M", 1e3: "k"}
    size = next((size for size in units if scale >= max(size, 1e4) and amount), 1)
    text = format_signed(amount / size, 4).rstrip("0").rstrip(".") or "0"
    return (text if is_signed else text.lstrip("+\N{MINUS SIGN}")) + units.get(size, "")


def _build_money_rows(ranking: Ranking) -> Iterator[AnswerRow]:
    card = ranking.card
    if not ranking.options:
        cost = round_amount(card.compute_total_cost(card.baseline) * card.periods_per_year)
        cells = {ranking.subject: Cell(format_amount(cost), cost)} if cost > 0 else {}
        rows = _build_money_row(ranking, "cost_per_year", _("running cost{unit} a year"), cells)
        yield from (replace(row, is_change=False) for row in rows)
        return
    shown = [ranking.accounts[option.name] for option in ranking.options]
    yield from _build_cost_rows(ranking)
    if not card.uses_npv and any(each.income and each.running_cost for each in shown):
        labels = _("net gain{unit} a year"), _("net loss{unit} a year"), _("loses {amount}")
        yield from _build_amount_row(ranking, "net_gain_per_year", lambda each: each.net_gain, labels)
    if card.uses_npv:
        yield from _build_npv_rows(ranking)
    elif card.has_market and NPV in card.baseline.metrics:
        label, empty = _("NPV: needs margin_per_year"), dict.fromkeys(ranking.accounts, Cell("-"))
        yield from _build_money_row(ranking, NPV, label, empty)
    freed = {name: each.freed.hours for name, each in ranking.accounts.items() if each.freed}
    cells = {name: Cell(f"{hours:,.0f}", hours) for name, hours in freed.items()}
    yield from _build_money_row(
        ranking, "freed_hours_per_year", _("hours freed a year (no cash saving)"), cells
    )


def _build_cost_rows(ranking: Ranking) -> Iterator[AnswerRow]:
    zeros = {
        option.name: Cell(_("not entered")) if account.is_cost_missing else Cell(_("none"), 0.0)
        for option in ranking.card.proposals
        if not (account := ranking.accounts[option.name]).one_off_cost
    }
    labels = _("extra cost{unit} a year"), _("saving{unit} a year"), _("saves {amount}")
    yield from _build_amount_row(
        ranking, "extra_cost_per_year", lambda each: each.running_cost, labels, zeros
    )
    labels = _("one-off cost{unit}"), _("one-off saving{unit}"), _("saves {amount}")
    yield from _build_amount_row(ranking, "one_off_cost", lambda each: each.one_off_cost, labels)
    labels = _("outcome value gained{unit} a year"), _("outcome value lost{unit} a year"), _("loses {amount}")
    yield from _build_amount_row(ranking, "extra_value_per_year", lambda each: each.income, labels)


def _build_amount_row(
    ranking: Ranking,
    metric: str,
    get_amount: Callable[[Account], float],
    labels: tuple[str, str, str],
    zeros: Mapping[str, Cell] | None = None,
) -> list[AnswerRow]:
    """Return a row whose words replace minus signs. The values of its cells keep their signs.

    ``labels`` are the usual label, the label if every amount is negative, and else the text of such a cell.
    """
    amounts = {name: amount for name, account in ranking.accounts.items() if (amount := get_amount(account))}
    is_reversed = max(amounts.values(), default=0.0) < 0
    cells = dict(zeros or {})
    for name, amount in amounts.items():
        template = labels[2] if amount < 0 and not is_reversed else "{amount}"
        cells[name] = Cell(template.format(amount=format_amount(amount)), amount)
    return _build_money_row(ranking, metric, labels[is_reversed], cells)


def _build_npv_rows(ranking: Ranking) -> Iterator[AnswerRow]:
    card, ranges, totals, months = ranking.card, {}, {}, {}
    means = {name: Cell(format_exclusion(exclusion)) for name, exclusion in card.exclusions.items()}
    for option in card.others:
        name, account = option.name, ranking.accounts[option.name]
        if (npv := account.npv) is None:
            continue
        gains, text = card.get_gain_distribution(option), format_amount(npv.mean, is_signed=True)
        if gains.is_significant or gains.pays_off or not npv.mean:
            means[name] = Cell(text, npv.mean, "better" if npv.mean > 0 else "worse" if npv.mean else "")
        else:
            means[name] = Cell(text + UNCERTAIN_MARK, npv.mean, "uncertain")
        ranges[name] = Cell(_format_range(npv))
        if account.lifetime_npv is not None:
            totals[name] = Cell(format_amount(account.lifetime_npv, is_signed=True), account.lifetime_npv)
        if account.break_even_month and gains.pays_off:
            months[name] = Cell(str(account.break_even_month), account.break_even_month)
    yield from _build_money_row(ranking, NPV, _("3-year NPV{unit}"), means)
    heading = f"  {format_range_heading(card.baseline.replications)}"
    yield from _build_money_row(ranking, NPV_RANGE, heading, {} if card.is_single_sample else ranges)
    if any(is_reversed_by_lifetime_value(card, option) for option in ranking.options):
        yield from _build_money_row(ranking, NPV_WITH_TERMINAL_VALUE, "  " + _("with lifetime value"), totals)
    yield from _build_money_row(ranking, "break_even_month", _("breaks even in month"), months)


def _format_range(npv: Spread) -> str:
    low, high = (format_amount(end, is_signed=True, scale=max(map(abs, npv))) for end in npv[1:])
    return _("{low} to {high}").format(low=low, high=high)


def _build_money_row(ranking: Ranking, metric: str, label: str, cells: Mapping[str, Cell]) -> list[AnswerRow]:
    """Return a row of the last link, or nothing if none of the shown options has a cell."""
    if not any(option.name in cells for option in (ranking.result, *ranking.options)):
        return []
    currency = format_currency(ranking.card.currency)
    label = label.format(unit=currency and _("{first}, {second}").format(first="", second=currency))
    complete = {name: cells.get(name, Cell()) for name in ranking.card.definitions}
    return [AnswerRow("money", MetricKey("all", "", metric), label, complete, is_change=True)]
