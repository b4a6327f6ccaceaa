"""The sentence that answers a question without a target: a figure's level under each option."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence

from journeysim.answer.estimates.gain_sources import find_turning_year
from journeysim.answer.estimates.rows import Row
from journeysim.answer.short.cells import (
    AnswerRow,
    name_row,
)
from journeysim.answer.short.clauses import (
    Clause,
    finish_sentence,
    format_sum,
    format_with_unit,
    join_clauses,
)
from journeysim.answer.short.ranking import Ranking
from journeysim.answer.wording.figures import quote_name
from journeysim.catalogue.metric_table import FIGURES
from journeysim.language import _, join_sentences
from journeysim.scenario.calendar.period import IN_PERIOD, to_yearly_key
from journeysim.scenario.questions.parsing import Question

_MAX_OPTIONS = 3


def format_level(ranking: Ranking, row: Row, option: str) -> str:
    """Format an option's level for a sentence. An overload leaves a duration without one."""
    if math.isnan(row.levels[option]):
        return _("too few") if option in row.thin else "-"
    return _("rising") if option in row.rising else format_with_unit(ranking, row, row.levels[option])


def _list_levels(subject: str, levels: Mapping[str, str], *, is_unsure: bool) -> str:
    texts = (
        _("{level} with {option}").format(level=text, option=quote_name(name))
        for name, text in levels.items()
    )
    joined = join_clauses([Clause(0, each) for each in texts], share_subject=True)
    text = _("{metric} is {levels}").format(metric=subject, levels=joined)
    return _("{text} (a difference that may be chance)").format(text=text) if is_unsure else text


def describe_levels(ranking: Ranking, row: Row) -> str:
    """Return a clause with the levels of the baseline and the main options."""
    card, subject = ranking.card, name_row(ranking, row, as_subject=True)
    if all(map(math.isnan, row.levels.values())):
        return _("there are too few records to give {metric}").format(metric=subject)
    if not ranking.options:
        return _("{metric} is {level}").format(
            metric=subject, level=format_level(ranking, row, ranking.subject)
        )
    known = [
        each.name
        for each in (card.baseline, *ranking.options, *card.others)
        if not math.isnan(row.levels[each.name])
    ]
    names = sorted(list(dict.fromkeys(known))[: 1 + _MAX_OPTIONS], key=list(card.definitions).index)
    levels = {name: format_level(ranking, row, name) for name in names}
    unsure = [name for name in names if row.is_visible(name) and name not in row.clear]
    if len(set(levels.values())) == 1 < len(names) == len(card.options):
        return _("{metric} is {level} with every option").format(metric=subject, level=levels[names[0]])
    if len(names) > 2:
        levels |= {name: _("perhaps {level}").format(level=levels[name]) for name in unsure}
    return _list_levels(subject, levels, is_unsure=len(names) == 2 and bool(unsure))


def describe_money(ranking: Ranking, question: Question, rows: Sequence[AnswerRow]) -> str:
    """Return the sentence on the options' costs or NPVs, or nothing if the table lacks them."""
    asked = set(map(to_yearly_key, question.figures))
    candidates = [row for row in rows if to_yearly_key(row.key.metric) in asked]
    sentences = {row.key.metric: _describe_amounts(ranking, row) for row in candidates}
    # The verdict's option chooses the amount, which has a row for each period.
    candidates.sort(key=lambda row: math.isnan(row.cells[ranking.subject].value))
    leading = next((to_yearly_key(row.key.metric) for row in candidates if sentences[row.key.metric]), "")
    return join_sentences(text for key, text in sentences.items() if text and to_yearly_key(key) == leading)


def _describe_amounts(ranking: Ranking, row: AnswerRow) -> str:
    """Return the sentence on one of the last rows, or nothing if the first options have no amount in it."""
    cells = {each.name: row.cells[each.name] for each in ranking.options[:_MAX_OPTIONS] or [ranking.result]}
    levels = {
        name: (_("perhaps {level}") if cell.judgement == "uncertain" else "{level}").format(
            level=format_sum(ranking, cell.value, is_signed=row.is_change)
            if FIGURES[row.key.metric].is_money
            else cell.text
        )
        for name, cell in cells.items()
        if not math.isnan(cell.value)
    }
    if not levels:
        return ""
    return finish_sentence(
        _list_levels(_name_amount(ranking, row, next(iter(levels))), levels, is_unsure=False)
    )


def _name_amount(ranking: Ranking, row: AnswerRow, option: str) -> str:
    """Return the phrase of one of the last rows, with the time that an option's total covers."""
    figure = FIGURES[row.key.metric]
    if not figure.name.endswith(IN_PERIOD):
        return figure.phrase
    account = ranking.accounts.get(option)
    if account is None:  # the baseline's own cost
        period = ranking.card.get_money_period(ranking.card.baseline)
    else:
        period = account.period if figure.is_money or not account.freed else account.freed.period
    return _("{amount} {period}").format(amount=figure.phrase, period=period.describe())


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
    if not gains.is_clear or year != account.turning_year:
        does = _("{does} on average, but that is uncertain").format(does=does)
    return finish_sentence(_("{option} {does}").format(option=quote_name(ranking.subject), does=does))
