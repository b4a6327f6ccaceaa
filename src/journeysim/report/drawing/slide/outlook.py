"""What follows a journey in a market: the stories that are told, and the customers who leave."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from journeysim.answer.estimates.compared_run import get_samples
from journeysim.answer.estimates.comparison import BAD_STORIES, GOOD_STORIES, RETENTION
from journeysim.answer.estimates.gain_sources import KEPT
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.rows import Row, read_row
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.run_result import Run
from journeysim.answer.short.cells import format_figure
from journeysim.answer.short.clauses import format_horizon
from journeysim.language import _
from journeysim.report.drawing.replicated import ReplicatedValue
from journeysim.scenario.calendar.period import find_total_period
from journeysim.scenario.options.building import count_our_customers
from journeysim.utils.tones import BETTER, WORSE, Tone


@dataclass(frozen=True)
class Consequence:
    """One of the answer's figures of the market, under each option."""

    icon: str
    label: str
    values: tuple[float, ...]
    texts: tuple[str, ...]
    scale: float  # the value of a full bar
    tone: Tone | None
    is_uncertain: bool


@dataclass(frozen=True)
class Outlook:
    """The market's figures at the end of a slide."""

    population: str  # whom they cover
    figures: tuple[Consequence, ...]


def build_outlook(run: Run, options: Sequence[str]) -> Outlook | None:
    """Return the stories and the customers who leave, as the answer counts and judges them."""
    if (market := run.scenario.baseline_option.market) is None:
        return None
    card = get_scorecard(run)
    customers = count_our_customers(market)
    bad, good, kept = (
        read_row(card, MetricKey("all", "", each)) for each in (BAD_STORIES, GOOD_STORIES, RETENTION)
    )

    def build(icon: str, label: str, row: Row) -> Consequence:
        values = tuple(row.levels[name] for name in options)
        # The answer judges only differences from the baseline.
        is_judged = len(options) > 1 and options[0] == card.baseline.name
        return Consequence(
            icon=icon,
            label=label,
            values=values,
            texts=tuple(format_figure(row, value) for value in values),
            scale=max(each.levels[name] for each in (bad, good) for name in options),
            tone={1: BETTER, -1: WORSE}.get(row.judge(options[-1])) if is_judged else None,
            is_uncertain=is_judged and row.is_visible(options[-1]) and options[-1] not in row.clear,
        )

    leavers = tuple(_count_leavers(run, name, options[0]) for name in options)
    period = find_total_period(run.scenario).describe()
    leaving = build("leave", _("Customers lost in {span}").format(span=format_horizon(market.months)), kept)
    figures = (
        build("bad", _("Bad stories heard {period}").format(period=period), bad),
        build("good", _("Good stories heard {period}").format(period=period), good),
        replace(leaving, values=leavers, texts=tuple(f"{n:,}" for n in leavers), scale=max(leavers)),
    )
    return Outlook(_("With {n} customers").format(n=f"{customers:,}"), figures)


def _count_leavers(run: Run, option: str, as_is: str) -> int:
    """Return how many of the original customers leave under an option, in a run with a market."""
    market = run.scenario.baseline_option.market
    assert market is not None
    customers = count_our_customers(market)
    before = ReplicatedValue.of(get_samples(run, as_is, RETENTION)).scale(-customers, customers)
    # The answer quotes the difference, so that is what is rounded.
    row = read_row(get_scorecard(run), MetricKey("all", "", KEPT))
    return max(round(before.value) - round(row.levels[option] - row.levels[as_is]), 0)
