"""The whole numbers of a band: how many of 100 customers come to each column, leave there and finish."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import reduce
from operator import add
from typing import Literal, NamedTuple

import numpy as np

from journeysim.answer.tables.flow_rounding import Loss, Station, round_flow
from journeysim.branch.model.funnel import format_unserved_cause
from journeysim.language import _, gettext_noop
from journeysim.report.drawing.counting.saved_steps import OTHER, UNSERVED, WITHDRAWN
from journeysim.report.drawing.counting.tally import Part, Tally
from journeysim.report.drawing.formats import (
    ShownValue,
    build_shown_value,
    format_display_name,
    format_per_hundred,
)
from journeysim.report.drawing.replicated import ReplicatedValue

EndingKind = Literal["finished", "gave_up", "lost"]
ExitKey = tuple[EndingKind, str]
"""The kind and the label of a way to leave."""
_LOSS_KINDS: tuple[EndingKind, ...] = ("gave_up", "lost")
_BUILT_IN_ENDINGS: dict[str, ExitKey] = {
    WITHDRAWN: ("gave_up", gettext_noop("withdraw")),
    format_unserved_cause("balked"): ("gave_up", gettext_noop("abandon")),
    format_unserved_cause("reneged"): ("gave_up", gettext_noop("abandon")),
    format_unserved_cause("rejected"): ("lost", gettext_noop("turned away")),
    format_unserved_cause("closed"): ("lost", gettext_noop("turned away")),
    format_unserved_cause("in_progress"): ("lost", gettext_noop("unfinished")),
    format_unserved_cause("failed"): ("lost", gettext_noop("fail")),
    UNSERVED: ("lost", gettext_noop("leave unserved")),
    OTHER: ("lost", gettext_noop("served")),
}
_MIN_SHOWN_EXIT = 0.005


class Count(NamedTuple):
    """A share of the cases, and the whole number of 100 that stands for it."""

    share: ReplicatedValue
    people: int

    @property
    def text(self) -> str:
        """The number, which is "<1" for a share that is small but not 0."""
        return "<1" if not self.people and self.share.value > 0 else str(self.people)

    @property
    def is_worth_showing(self) -> bool:
        """Whether a loss is large enough to show, or needed for the sums."""
        return self.people > 0 or self.share.value >= _MIN_SHOWN_EXIT


@dataclass(frozen=True)
class Flow:
    """One option's customers, by column."""

    reached: tuple[Count, ...]
    exits: tuple[Mapping[ExitKey, Count], ...]
    totals: Mapping[str, Count]  # by `EndingKind`
    nobody: Count


class ColumnParts(NamedTuple):
    """The parts of a column."""

    entries: Sequence[Part]  # the first of these that an option has counts its arrivals
    parts: Sequence[Part]


def classify_cause(cause: str, tally: Tally) -> ExitKey:
    """Return the kind and the label of a cause with which cases end."""
    if cause in tally.successes:
        return "finished", _("finish")
    kind, label = _BUILT_IN_ENDINGS.get(cause, ("gave_up" if cause in tally.given_up else "lost", ""))
    return kind, _(label) if label else format_display_name(cause)


def is_served(label: str) -> bool:
    """Return whether an exit is that of cases served without a named outcome, which are no loss."""
    return label == _(_BUILT_IN_ENDINGS[OTHER][1])


def add_up(shares: Sequence[ReplicatedValue], tally: Tally) -> ReplicatedValue:
    """Return the sum of some shares of a tally, which is 0 if there are none."""
    return reduce(add, shares) if shares else tally.finished.scale(0)


def count_flow(tally: Tally, columns: Sequence[ColumnParts], order: Sequence[str]) -> Flow:
    """Count an option's customers in the columns before the end, given the ``order`` of all touchpoints."""
    sampled = tally.uncorrected or tally
    reached = _list_arrivals(tally, columns)
    exits = _sum_exits(tally, columns, order)
    in_sample = zip(_list_arrivals(sampled, columns), _sum_exits(sampled, columns, order), strict=True)
    figures = zip(reached, exits, in_sample, strict=True)
    stations = [
        Station(
            reached=_to_number(share),
            losses=tuple(Loss(kind, _to_number(each)) for (kind, _label), each in leaving.items()),
            counted_reached=_to_number(counted),
            counted_lost=sum(map(_to_number, counted_exits.values())),
            follows=number > 0 and _are_linked(tally, columns[number - 1], columns[number]),
        )
        for number, (share, leaving, (counted, counted_exits)) in enumerate(figures)
    ]
    rounded = round_flow(stations, _to_number(tally.finished))
    totals: dict[str, Count] = {"finished": Count(tally.finished, rounded.finished)}
    for kind in _LOSS_KINDS:
        shares = [share for its in exits for key, share in its.items() if key[0] == kind]
        totals[kind] = Count(add_up(shares, tally), rounded.totals.get(kind, 0))
    return Flow(
        reached=tuple(map(Count, reached, rounded.reached)),
        exits=tuple(
            dict(zip(its, map(Count, its.values(), people), strict=True))
            for its, people in zip(exits, rounded.losses, strict=True)
        ),
        totals=totals,
        nobody=Count(add_up([], tally), 0),
    )


def _are_linked(tally: Tally, first: ColumnParts, second: ColumnParts) -> bool:
    return any(source in first.parts and target in second.parts for source, target in tally.links)


def _to_number(share: ReplicatedValue) -> float:
    return float(np.clip(np.nan_to_num(share.value), 0, 1))


def _list_arrivals(tally: Tally, columns: Sequence[ColumnParts]) -> list[ReplicatedValue]:
    return [
        next((tally.parts[part].reached for part in each.entries if part in tally.parts), add_up([], tally))
        for each in columns
    ]


def _sum_exits(
    tally: Tally, columns: Sequence[ColumnParts], order: Sequence[str]
) -> list[dict[ExitKey, ReplicatedValue]]:
    """Return the shares that leave in each column. A part without one counts in the column before it."""
    owners = {part: number for number, each in enumerate(columns) for part in each.parts}
    exits: list[dict[ExitKey, ReplicatedValue]] = [{} for _column in columns]
    for (part, cause), share in tally.endings.items():
        if cause in tally.successes or not columns:
            continue
        key = classify_cause(cause, tally)
        number = owners.get(part)
        if number is None:
            earlier = order[: order.index(part.place)]
            number = max((at for each, at in owners.items() if each.place in earlier), default=0)
            key = key[0], _("leave elsewhere")
        exits[number][key] = exits[number][key] + share if key in exits[number] else share
    return exits


def show_count(counts: Sequence[Count]) -> ShownValue:
    """Return the first count as a band shows it, with its change against any second one."""
    shown = build_shown_value([each.share for each in counts], format_per_hundred)
    text, before = counts[0].text, counts[-1].text
    if text == before:
        return replace(shown, text=text, before_text="", is_changed=False)
    return replace(shown, text=text, before_text=before)
