"""What the chain picture shows. Its title is the verdict, and its figures are cells of the answer's table."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import polars as pl

from journeysim.answer import CUSTOMERS, NPV, GainDistribution, Run
from journeysim.answer.estimates.comparison import (
    BAD_STORIES,
    BY_WORD_OF_MOUTH,
    RETENTION,
    UNSERVED,
)
from journeysim.answer.estimates.uncertainty import Spread
from journeysim.answer.short.answer import build_short_answer, rank_rows
from journeysim.answer.short.cells import AnswerRow, format_row
from journeysim.answer.short.ranking import Ranking
from journeysim.language import _, get_language, gettext_noop, join_sentences, use_language
from journeysim.metric_table import FIGURES, LINKS
from journeysim.report.drawing.formats import format_option_name, label_baseline
from journeysim.scenario import find_option_effect
from journeysim.utils.units import FloatArray

_HEADINGS = {
    "waiting": (gettext_noop("They wait less"), gettext_noop("They wait longer")),
    UNSERVED: (gettext_noop("More are served"), gettext_noop("Fewer are served")),
    "journey": (gettext_noop("A smoother journey"), gettext_noop("A rougher journey")),
    "satisfaction": (gettext_noop("They feel better"), gettext_noop("They feel worse")),
    "word_of_mouth": (gettext_noop("Less bad talk"), gettext_noop("More bad talk")),
    "retention": (gettext_noop("More customers"), gettext_noop("Fewer customers")),
    "money": (gettext_noop("More profit"), gettext_noop("Less profit")),
}
"""The banner of each link if the option is clearly better, and if it is clearly worse."""
_NOT_SERVICE = frozenset({"market", "behaviour", "margin_per_year", "sales_factor"})


@dataclass(frozen=True)
class Lead:
    """An option's lead in customers over the baseline, by month from 0."""

    mean: list[float]
    low: list[float]
    high: list[float]
    without_stories: list[float]  # the mean without the part due to word of mouth
    kept: int  # the lead at the end among the initial customers


@dataclass(frozen=True)
class ChainContent:
    """The links from a wait to money, for the option that the verdict names.

    Lessons save it as JSON, so it holds only plain data.
    """

    title: str
    footer: str
    baseline: str
    option: str
    bars: tuple[AnswerRow, ...]  # the links before retention
    overall: dict[str, AnswerRow]  # the rows over all customers, by metric
    lead: Lead
    npv: Spread | None
    replications: int

    def name_link(self, row: AnswerRow) -> str:
        """Return a link's banner, which claims a direction only where the table does."""
        is_duration = row.key.metric in FIGURES and FIGURES[row.key.metric].unit == "days"
        better, worse = _HEADINGS.get(row.key.metric) or _HEADINGS["waiting" if is_duration else row.link]
        return _({"better": better, "worse": worse}.get(row.cells[self.option].judgement, LINKS[row.link]))

    def describe(self) -> str:
        """Return the picture's figures as its alternative text."""
        names = (self.baseline, self.option)
        ends = [self.overall[metric] for metric in (RETENTION, CUSTOMERS, NPV) if metric in self.overall]
        texts = {_("From waits to retention"): [*map(format_option_name, names)]}
        texts |= {row.label: [row.cells[name].text for name in names] for row in (*self.bars, *ends)}
        return _("; ").join(
            _("{subject}: {text}").format(subject=label, text=" → ".join(filter(None, pair)))
            for label, pair in texts.items()
        )


def has_chain(run: Run) -> bool:
    """Return whether the chain tells the story of a run: an option reaches a market through service.

    Advertising, for example, wins customers who then lengthen the queues, so its chain would read backwards.
    """
    if run.scenario.baseline_option.market is None or len(run) < 2:
        return False
    ranking = rank_rows(run)
    card, (before, after) = ranking.card, ranking.card.get_definition_pair(ranking.result)
    paths = find_option_effect(after, before).effective
    changes_service = before.processes != after.processes or any(map(_NOT_SERVICE.isdisjoint, paths))
    is_judged = card.has_npv(ranking.result) and not card.is_single_sample
    is_complete = len(ranking.get_overall(RETENTION, CUSTOMERS)) == 2
    return changes_service and before.new_customers == after.new_customers and is_judged and is_complete


def build_chain_content(run: Run) -> ChainContent:
    """Return the content of the chain for a run that `has_chain`."""
    with use_language(run.scenario.spoken(get_language())), use_language(label_baseline()):
        ranking, answer = rank_rows(run), build_short_answer(run, "page")
        heard = [format_row(ranking, row) for row in ranking.get_overall(BY_WORD_OF_MOUTH)]
    overall = {row.key.metric: row for row in (*answer.rows, *heard) if row.key.of_all}
    service = [row for row in answer.rows if row.link in ("waiting", "journey")]
    quoted = [row for each in ranking.quoted for row in service if row.key == each.key]
    later = [
        overall[metric] for metric in (ranking.card.satisfaction_metric, BAD_STORIES) if metric in overall
    ]
    return ChainContent(
        title=answer.verdict[0],
        footer=join_sentences(answer.footer),
        baseline=answer.baseline,
        option=ranking.subject,
        bars=(*(quoted or service)[:1], *later),
        overall=overall,
        lead=_measure_lead(ranking),
        npv=ranking.accounts[ranking.subject].npv,
        replications=run.scenario.replications,
    )


def _measure_lead(ranking: Ranking) -> Lead:
    run = ranking.card.run
    monthly = run.metrics.filter(pl.col("month").is_between(1, ranking.months), scope="all")

    def read(option: str, metric: str) -> FloatArray:
        rows = monthly.filter(option=option, metric=metric).sort("replication", "month")
        values = rows["value"].fill_null(0.0).to_numpy() if rows.height else np.zeros(ranking.months)
        return np.pad(values.reshape(-1, ranking.months), ((0, 0), (1, 0)))

    # Not `lost`: an option that wins fewer newcomers also loses fewer, without keeping anybody.
    whole, heard, kept = (
        read(ranking.subject, metric) - read(run.scenario.baseline, metric)
        for metric in ("customers", BY_WORD_OF_MOUTH, "retained")
    )
    ranges = [GainDistribution(month, sampling=run.scenario.parameter_sampling).range for month in whole.T]
    low, high = np.array(ranges).T.tolist()
    mean, without_stories = whole.mean(0).tolist(), (whole - heard).mean(0).tolist()
    return Lead(mean, low, high, without_stories, round(float(kept[:, -1].mean())))
