"""The sentences above the charts of retention and word of mouth, in the report and in the figures.

They quote the rows of the answer, so they have its numbers and are as certain as it is.
"""

from __future__ import annotations

from collections.abc import Sequence

from journeysim.answer.estimates.comparison import BAD_STORIES, GOOD_STORIES, RETENTION
from journeysim.answer.estimates.gain_sources import KEPT, split_customers
from journeysim.answer.estimates.results import MetricKey, OptionResult
from journeysim.answer.estimates.rows import Row, read_row
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.short.cells import format_figure
from journeysim.language import _, translate_name
from journeysim.scenario.calendar.period import find_run_period, find_total_period


def join_clauses(finding: str, effect: str = "") -> str:
    """Join a baseline result and the effect of an option, without a full stop."""
    return _("; ").join(filter(None, (finding, effect)))


def qualify(clause: str, *, is_significant: bool) -> str:
    """Append "which may be random variation" to a finding that is not statistically significant."""
    return clause if is_significant else _("{effect}, which may be random variation").format(effect=clause)


def describe_no_difference(option: OptionResult) -> str:
    """Return a phrase saying that a what-if option makes no clear difference."""
    return _("“{option}” makes no clear difference").format(option=translate_name(option.name))


def get_retention_key(segment: str) -> MetricKey:
    """Return the key of a segment's retention, or of all customers' for an empty name."""
    return MetricKey("segment" if segment else "all", segment, RETENTION)


def state_retention_range(cards: Sequence[Scorecard], segment: str = "") -> str:
    """Say how many of the initial customers remain in the baselines of runs of the same length."""
    return _("{share} of the initial customers remain at the end of month {months}").format(
        share=_format_baselines(cards, get_retention_key(segment)), months=cards[0].months
    )


def state_stories_range(cards: Sequence[Scorecard]) -> str:
    """Say how many bad and good stories people hear in the baselines of runs of the same length."""
    bad, good = (_format_baselines(cards, MetricKey("all", "", each)) for each in (BAD_STORIES, GOOD_STORIES))
    periods = {find_total_period(card.run.scenario) for card in cards}
    period = periods.pop() if len(periods) == 1 else find_run_period(cards[0].run.scenario.baseline_option)
    text = _("People hear {bad} bad and {good} good stories {period}")
    return text.format(bad=bad, good=good, period=period.describe())


def _format_baselines(cards: Sequence[Scorecard], key: MetricKey) -> str:
    """Return the lowest and the highest of the baselines' figures, or one if they read the same."""
    rows = sorted((read_row(card, key) for card in cards), key=lambda row: row.reference)
    return "–".join(dict.fromkeys(format_figure(row, row.reference) for row in (rows[0], rows[-1])))


def state_retention(card: Scorecard, option: OptionResult | None, segment: str = "") -> str:
    """Say how many of the initial customers remain, and what an option does to that."""
    row = read_row(card, get_retention_key(segment))
    finding = state_retention_range([card], segment)
    if segment:
        finding = _("{subject}: {text}").format(subject=translate_name(segment), text=finding)
    if option is None:
        return finding
    return join_clauses(finding, _describe_share(row, option) if segment else describe_kept(card, option))


def describe_kept(card: Scorecard, option: OptionResult) -> str:
    """Return a phrase on how many more or fewer of the initial customers an option keeps."""
    kept = split_customers(card, option).get(KEPT)
    name = translate_name(option.name)
    if kept is None:  # a run saved by an earlier version
        return _describe_share(read_row(card, get_retention_key("")), option)
    if not kept.number:
        return _("“{option}” keeps about as many of them").format(option=name)
    clause = (
        _("“{option}” keeps {n} more of them") if kept.number > 0 else _("“{option}” loses {n} more of them")
    )
    return qualify(clause.format(option=name, n=f"{abs(kept.number):,}"), is_significant=kept.is_clear)


def _describe_share(row: Row, option: OptionResult) -> str:
    if not row.is_changed(option.name):
        return describe_no_difference(option)
    clause = (
        _("with “{option}”, that share rises to {share}")
        if row.get_change(option.name) > 0
        else _("with “{option}”, that share falls to {share}")
    )
    return clause.format(
        option=translate_name(option.name), share=format_figure(row, row.levels[option.name])
    )


def state_stories(card: Scorecard, option: OptionResult | None) -> str:
    """Say how many bad and good stories people hear, and which numbers an option clearly changes."""
    bad, good = (read_row(card, MetricKey("all", "", metric)) for metric in (BAD_STORIES, GOOD_STORIES))
    finding = state_stories_range([card])
    if option is None:
        return finding
    clauses = {
        (True, True): _("with “{option}”, they hear {bad} bad and {good} good ones"),
        (True, False): _("with “{option}”, they hear {bad} bad ones"),
        (False, True): _("with “{option}”, they hear {good} good ones"),
    }
    clause = clauses.get((bad.is_changed(option.name), good.is_changed(option.name)))
    if clause is None:
        return join_clauses(finding, describe_no_difference(option))
    its_bad, its_good = (format_figure(row, row.levels[option.name]) for row in (bad, good))
    return join_clauses(
        finding, clause.format(option=translate_name(option.name), bad=its_bad, good=its_good)
    )
