"""The funnel of each option: how many cases reach each step, and how many end there, by cause."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from math import inf
from typing import Literal

from journeysim.answer.estimates.compared_run import ComparedRun
from journeysim.answer.estimates.results import OptionResult
from journeysim.answer.tables.flow_rounding import Loss, Station, round_flow
from journeysim.answer.wording.figures import format_need
from journeysim.branch.model.funnel import format_exit_name, format_unserved_cause
from journeysim.language import _, gettext_noop, translate_name
from journeysim.utils.quantities import format_mean_count
from journeysim.utils.text_tables import DataTable, wrap_heading

FunnelRowKind = Literal["reached", "success", "loss", "unnamed"]

_OPTIONS_PER_TABLE = 4
_HEADING_WIDTH = 15
_CASES = "cases_per_day"
_BUILT_IN_LOSSES = {
    format_unserved_cause("balked"): gettext_noop("lost: did not join the queue"),
    format_unserved_cause("rejected"): gettext_noop("lost: no room in the queue"),
    format_unserved_cause("reneged"): gettext_noop("lost: abandoned the queue"),
    format_unserved_cause("closed"): gettext_noop("lost: sent home at closing"),
    format_unserved_cause("in_progress"): gettext_noop("lost: unfinished at closing"),
    format_unserved_cause("failed"): gettext_noop("lost: the service failed"),
    "unserved": gettext_noop("lost: left without service"),
    "withdrawn": gettext_noop("lost: withdrew while waiting"),
}


@dataclass(frozen=True)
class FunnelRow:
    """A row of a conversion funnel table, showing either a journey step or a way of dropping out.

    A row for a way in which cases end refers to the preceding step.
    """

    label: str
    kind: FunnelRowKind
    cases_per_day: tuple[float, ...]  # by option
    shares: tuple[float, ...]  # by option, as a fraction of the option's cases of this need
    percentages: tuple[int, ...] = ()  # the shares, rounded so that each option's funnel adds up

    @property
    def cells(self) -> list[tuple[str, str]]:
        """The daily number and percentage of customers at this stage, as text for each option."""
        percentages = self.percentages or [round(100 * share) for share in self.shares]
        return [
            (format_mean_count(cases, whole_from=inf), f"{percentage}%" if percentage else "<1%")
            if cases
            else ("0", "")
            for cases, percentage in zip(self.cases_per_day, percentages, strict=True)
        ]


@dataclass(frozen=True)
class Funnel:
    """The conversion funnels of several what-if options, shown side by side in one table."""

    options: tuple[str, ...]
    rows: tuple[FunnelRow, ...]
    need: str = ""  # as shown; empty if the map has one need, or the run has no results by need


def build_funnels(run: ComparedRun, options: Sequence[OptionResult]) -> list[Funnel]:
    """Return conversion funnels that show how many customers reach each step of their journey.

    Each table holds one need and a few options. The list is empty if the map has no outcomes.
    """
    shown = [option for option in options if _CASES in option.metrics and option.metrics[_CASES].mean > 0]
    groups = [shown[first : first + _OPTIONS_PER_TABLE] for first in range(0, len(shown), _OPTIONS_PER_TABLE)]
    maps = (option.journey for option in run.scenario.options)
    reported = dict.fromkeys(need for option in shown for need in option.by("need"))
    in_map_order = (need for journey in maps for need in journey.needs if need in reported)
    needs = dict.fromkeys((*in_map_order, *reported))
    funnels = (
        Funnel(
            tuple(translate_name(option.name) for option in group),
            _round_shares(list(_build_rows(run, group, need))),
            format_need(need),
        )
        for need in (needs if len(needs) > 1 else [""])
        for group in groups
    )
    return [funnel for funnel in funnels if funnel.rows]


def describe_funnel() -> str:
    """Return the sentences that explain a conversion funnel table."""
    return _(
        "The table shows the mean number of cases per open day and their share of the need's cases. A case "
        "counts once at each step that it reaches. A withdrawal is listed under the step before the wait. "
        "Cases count on the day they end, so they differ from the visits while a backlog grows or shrinks."
    )


def build_funnel_tables(run: ComparedRun) -> list[DataTable]:
    """Return the conversion funnels of all what-if options as tables of text."""
    funnels = build_funnels(run, run.options)
    tables = []
    for funnel in funnels:
        caption = _("Funnel")
        if funnel.need:
            caption = _("{table}, {option}").format(table=caption, option=funnel.need)
        headings = [wrap_heading(name, _HEADING_WIDTH) for name in funnel.options]
        rows = []
        for row in funnel.rows:
            label = row.label if row.kind == "reached" else f"  {row.label}"
            cells = [f"{cases} {share:>5}" for cases, share in row.cells]
            rows.append((label, *cells))
        notes = (describe_funnel(),) if funnel is funnels[-1] else ()
        tables.append(DataTable(caption, (_("step"), *headings), tuple(rows), notes))
    return tables


def _build_rows(run: ComparedRun, options: Sequence[OptionResult], need: str) -> Iterator[FunnelRow]:
    """Yield the funnel of one need, or that of all needs if ``need`` is empty."""
    scopes = ("need_funnel", "need_exit") if need else ("funnel", "exit")
    reached, ended = ([option.by(scope) for option in options] for scope in scopes)
    totals = [option.by("need").get(need, {}) if need else option.metrics for option in options]
    branch_prefixes = tuple(f"{name}: " for option in options for name in option.by("branch"))
    steps = dict.fromkeys(
        name for option in options for name in option.by("funnel") if not name.startswith(branch_prefixes)
    )
    causes = list(_list_exit_causes(run))
    for step in steps:
        place = format_exit_name(need, step) if need else step
        parts: list[tuple[str, FunnelRowKind, str]] = [(translate_name(step), "reached", place)]
        parts += [(label, kind, format_exit_name(place, cause)) for cause, label, kind in causes]
        for label, kind, name in parts:
            estimates = reached if kind == "reached" else ended
            cases = [each[name][_CASES].mean if name in each else 0.0 for each in estimates]
            if any(cases):
                shares = (n and n / total[_CASES].mean for n, total in zip(cases, totals, strict=True))
                yield FunnelRow(label, kind, tuple(cases), tuple(shares))


def _round_shares(rows: Sequence[FunnelRow]) -> tuple[FunnelRow, ...]:
    """Return the rows with percentages whose endings add up to 100."""
    kinds = [row.kind for row in rows]
    by_option = [_round_column(kinds, shares) for shares in zip(*(row.shares for row in rows), strict=True)]
    by_row = zip(*by_option, strict=True)
    return tuple(replace(row, percentages=each) for row, each in zip(rows, by_row, strict=True))


def _round_column(kinds: Sequence[FunnelRowKind], shares: Sequence[float]) -> list[int]:
    """Return one option's percentages, row by row."""
    starts = [number for number, kind in enumerate(kinds) if kind == "reached"]
    if starts[:1] != [0]:
        return [round(100 * share) for share in shares]
    stations = []
    for start, stop in pairwise([*starts, len(kinds)]):
        endings = tuple(Loss(kinds[row], shares[row]) for row in range(start + 1, stop))
        ended = sum(each.share for each in endings)
        stations.append(Station(shares[start], endings, shares[start], ended, follows=False))
    flow = round_flow(stations, finished=1 - sum(station.counted_lost for station in stations))
    return [
        each for reached, ends in zip(flow.reached, flow.losses, strict=True) for each in (reached, *ends)
    ]


def _list_exit_causes(run: ComparedRun) -> Iterator[tuple[str, str, FunnelRowKind]]:
    """Yield each way in which a multi-visit case, such as a loan application, can end.

    Each item holds the stored name, the label and the kind.
    """
    options = (*run.scenario.options, run.scenario.baseline_option)
    maps = [journey for option in options for journey in option.branch_maps]
    kinds = {name: outcome.kind for journey in maps for name, outcome in journey.outcomes.items()}
    *unserved, withdrawn = _BUILT_IN_LOSSES
    yield from ((cause, _(_BUILT_IN_LOSSES[cause]), "loss") for cause in unserved)
    for name, kind in kinds.items():
        label = {"success": _("success: {name}"), "loss": _("lost: {name}"), None: _("ended: {name}")}[kind]
        yield name, label.format(name=name), kind or "unnamed"
    yield "other", _("served, with no named outcome"), "unnamed"
    yield withdrawn, _(_BUILT_IN_LOSSES[withdrawn]), "loss"
