"""The sentence that answers a question without a target: a figure's levels, or its extreme parts."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import replace

from journeysim.answer.estimates.gain_sources import find_turning_year
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.rows import Row
from journeysim.answer.short.cells import (
    AnswerRow,
    format_place,
    name_row,
)
from journeysim.answer.short.clauses import (
    Clause,
    describe_change,
    describe_place,
    finish_sentence,
    format_sum,
    format_with_unit,
    join_clauses,
)
from journeysim.answer.short.ranking import MIN_HOUR_REACH, Ranking
from journeysim.answer.wording.figures import quote_name
from journeysim.language import _
from journeysim.metric_table import FIGURES
from journeysim.scenario.questions import Question
from journeysim.statistics import SIGNIFICANCE_LEVEL, paired_difference

MAX_PARTS, _MAX_OPTIONS = 6, 3
_PASSED = 0.1
"""An effect has passed once it stays below this fraction of its peak."""


def order_parts(ranking: Ranking, rows: Sequence[Row]) -> list[Row]:
    """Put the part that changes most first or, by hour or without options, the worst."""
    subject = ranking.subject
    rows = [row for row in rows if row.key.scope != "half_hour" or row.reach >= MIN_HOUR_REACH] or rows
    if not ranking.options or (rows and rows[0].key.scope == "half_hour"):
        return sorted(
            rows, key=lambda row: (math.isnan(row.reference), row.reference * (row.figure.sign or -1))
        )
    ranked = sorted(rows, key=lambda row: (not row.is_changed(subject), -abs(row.get_change(subject))))
    if rows and (peak := ranked[0].key.month):
        step = math.ceil(ranking.months / MAX_PARTS)
        return sorted(rows, key=lambda row: ((row.key.month - peak) % step, abs(row.key.month - peak)))
    return ranked


def describe_rows(ranking: Ranking, rows: Sequence[Row]) -> str:
    """Return the sentence on the rows of one question, which are ordered by `order_parts`."""
    if len(rows) < 2:
        return finish_sentence(_describe_levels(ranking, rows[0])) if rows else ""
    return finish_sentence(
        _describe_changes(ranking, rows) if ranking.options else _describe_extremes(ranking, rows)
    )


def format_level(ranking: Ranking, row: Row, option: str) -> str:
    """Format an option's level for a sentence. An overload leaves a duration without one."""
    if math.isnan(row.levels[option]):
        return "-"
    return _("rising") if option in row.rising else format_with_unit(ranking, row, row.levels[option])


def _list_levels(subject: str, levels: Mapping[str, str], *, is_unsure: bool) -> str:
    texts = (
        _("{level} with {option}").format(level=text, option=quote_name(name))
        for name, text in levels.items()
    )
    joined = join_clauses([Clause(0, each) for each in texts], share_subject=True)
    text = _("{metric} is {levels}").format(metric=subject, levels=joined)
    return _("{text} (a difference that may be chance)").format(text=text) if is_unsure else text


def _describe_levels(ranking: Ranking, row: Row) -> str:
    card, subject = ranking.card, name_row(ranking, row, as_subject=True)
    if not ranking.options:
        return _("{metric} is {level}").format(
            metric=subject, level=format_level(ranking, row, ranking.subject)
        )
    known = [
        each.name
        for each in (card.baseline, *ranking.options, *card.others)
        if not math.isnan(row.levels[each.name])
    ]
    names = sorted([*dict.fromkeys(known)][: 1 + _MAX_OPTIONS], key=[*card.definitions].index)
    levels = {name: format_level(ranking, row, name) for name in names}
    unsure = [name for name in names if row.is_visible(name) and name not in row.clear]
    if len({*levels.values()}) == 1 < len(names) == len(card.options):
        return _("{metric} is {level} with every option").format(metric=subject, level=levels[names[0]])
    if len(names) > 2:
        levels |= {name: _("perhaps {level}").format(level=levels[name]) for name in unsure}
    return _list_levels(subject, levels, is_unsure=len(names) == 2 and bool(unsure))


def _name_whole(ranking: Ranking, row: Row) -> str:
    """Return the subject of a sentence about all the parts of which a row is one."""
    figure = replace(row.figure, is_total=row.figure.is_total and not row.key.month)
    return name_row(
        ranking,
        replace(row, key=MetricKey("all", "", row.key.metric), figure=figure, base=""),
        as_subject=True,
    )


def _describe_extremes(ranking: Ranking, rows: Sequence[Row]) -> str:
    """Name the baseline's two worst parts, and claim an order only where chance cannot explain it."""
    subject, worst = ranking.card.baseline.name, rows[0]
    to_next, to_best = (
        paired_difference(worst.samples[subject], row.samples[subject]).p for row in (rows[1], rows[-1])
    )
    first, second, last = (describe_place(ranking, row, subject) for row in (*rows[:2], rows[-1]))
    metric = _name_whole(ranking, worst)
    if not to_best * (len(rows) - 1) < SIGNIFICANCE_LEVEL:  # the widest of many gaps can be chance
        places = _("{first} and {second}").format(first=first, second=last)
        return _("{metric} does not clearly differ, even {places}").format(metric=metric, places=places)
    order = _("{first}, then {second}") if to_next < SIGNIFICANCE_LEVEL else _("{first} and {second}")
    template = (
        _("{metric} is lowest {places}") if worst.figure.sign > 0 else _("{metric} is highest {places}")
    )
    return template.format(metric=metric, places=order.format(first=first, second=second))


def _describe_changes(ranking: Ranking, rows: Sequence[Row]) -> str:
    subject, (first, *others) = ranking.subject, rows
    if first.key.scope == "half_hour":
        text = _("{peak}; with {option}, it is {level}{place}")
        peak, level = _describe_extremes(ranking, rows), format_level(ranking, first, subject)
        return text.format(peak=peak, option=quote_name(subject), level=level, place=format_place(first.key))
    if not first.is_changed(subject):
        text = _("{metric} shows no clear change in any part").format(metric=_name_whole(ranking, first))
    elif first.key.month:
        last = max(
            row.key.month for row in rows if row.get_change(subject) / first.get_change(subject) > _PASSED
        )
        passed = _("{change}; nine tenths of that has passed by month {n}")
        template = passed if last < ranking.months else _("{change}, and a difference lasts to the end")
        text = template.format(change=describe_change(ranking, first), n=last + 1)
    else:  # whoever pays for the gain, or else the next largest change
        changed = (row for row in others if row.is_changed(subject))
        second = sorted(changed, key=lambda row: row.get_change(subject) * first.get_change(subject) > 0)[:1]
        clauses = [Clause(first.judge(subject), describe_change(ranking, first))]
        for row in second:
            name = _("that{place}").format(place=format_place(row.key))
            clauses.append(Clause(row.judge(subject), describe_change(ranking, row, name)))
        text = join_clauses(clauses)
    return _("With {option}, {changes}").format(option=quote_name(subject), changes=text)


def describe_money(ranking: Ranking, question: Question, rows: Sequence[AnswerRow]) -> str:
    """Return the sentence on the options' costs or NPVs, or nothing if the table lacks them."""
    for row in (row for row in rows if row.key.metric in question.figures):
        cells = {
            each.name: row.cells[each.name] for each in ranking.options[:_MAX_OPTIONS] or [ranking.result]
        }
        levels = {
            name: (_("perhaps {level}") if cell.judgement == "uncertain" else "{level}").format(
                level=format_sum(ranking, cell.value, is_signed=row.is_change)
            )
            for name, cell in cells.items()
            if not math.isnan(cell.value)
        }
        if levels:
            return finish_sentence(_list_levels(FIGURES[row.key.metric].phrase, levels, is_unsure=False))
    return ""


def describe_break_even(ranking: Ranking) -> str:
    """Return when the subject has paid for itself, or nothing without an NPV."""
    account = ranking.accounts.get(ranking.subject)
    if account is None or account.npv is None:
        return ""
    gains, month = ranking.card.get_gain_distribution(ranking.result), ranking.result.break_even_month
    if year := find_turning_year(ranking.card, ranking.result, is_clear=False):
        late = _("pays back only in year {n} (extrapolated)")
        does = (late if gains.mean < 0 else _("falls behind in year {n} (extrapolated)")).format(n=year)
    elif month:
        does = _("breaks even in month {n}").format(n=month)
    else:
        does = _("does not pay back within ten years (extrapolated)")
    if not (gains.is_significant or gains.pays_off) or year != account.turning_year:
        does = _("{does} on average, but that is uncertain").format(does=does)
    return finish_sentence(_("{option} {does}").format(option=quote_name(ranking.subject), does=does))
