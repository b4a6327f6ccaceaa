"""The worst pain points of a persona, found in the simulated steps and described in words."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

import polars as pl

from journeysim.language import _, gettext_noop, join_messages, translate_lazy
from journeysim.report.drawing.formats import (
    build_shown_count,
    build_shown_value,
    format_display_name,
    format_duration,
    format_heading,
    format_share,
)
from journeysim.report.drawing.persona_flow import WITHDRAWN, ColumnCounts, PersonaCases
from journeysim.report.drawing.steps import IS_UNHAPPY, ReplicatedValue
from journeysim.units import format_duration as format_exact_duration, format_time

MAX_PAIN_POINTS = 3
_FINDINGS_PER_POINT = 2
_LOSS_WEIGHT = 3.0
"""A customer who is lost counts as much as this many who wait too long, fail or are unhappy."""
_OUTCOME_WEIGHT = 1.5
"""The weight of a loss that the map itself prescribes, such as a declined application."""
_MIN_SEVERITY = 0.005
"""Weighted share of the persona's customers below which a finding is not worth a mention."""
_MIN_UNHAPPY_SHARE = 0.1
_PEAK_SHARE, _PEAK_HOURS, _MIN_PEAK_CASES = 0.5, 2, 30
"""A time of day is named if this many hours hold at least this share of enough long waits."""
_LOSS_TEXTS = {
    "balked": gettext_noop("{n} in 100 see the queue and go away"),
    "reneged": gettext_noop("{n} in 100 give up after about {time}"),
    "rejected": gettext_noop("{n} in 100 are turned away"),
    "closed": gettext_noop("{n} in 100 are sent home at closing"),
    "failed": gettext_noop("{n} in 100 are lost when the service fails"),
    WITHDRAWN: gettext_noop("{n} in 100 withdraw while they wait for the next step"),
}


@dataclass(frozen=True)
class PainPoint:
    """A touchpoint that causes trouble for customers, with a sentence that describes the trouble."""

    touchpoint: str
    sentence: str
    is_delay: bool  # whether the main trouble is the delay that follows the touchpoint


@dataclass(frozen=True)
class _Finding:
    """One problem that customers have at a touchpoint, such as a long wait."""

    severity: float  # weighted share of all the persona's customers
    text: str
    is_delay: bool = False


def find_pain_points(
    options: Sequence[PersonaCases], flows: Sequence[Sequence[ColumnCounts]], target_wait_min: float
) -> tuple[PainPoint, ...]:
    """Return the touchpoints with the worst problems: lost customers, long waits, failures or low scores.

    The worst touchpoint comes first. If two options are compared, the ranking uses the worse of the two, and
    the sentences give both values.
    """
    losses = [{key: count for column in flow for key, count in column.losses.items()} for flow in flows]
    ranked = []
    for name in sorted({name for each in options for name in each.steps["touchpoint"].unique()}):
        found = [*_iter_losses(options, losses, name), *_iter_annoyances(options, name, target_wait_min)]
        found = sorted((each for each in found if each.severity >= _MIN_SEVERITY), key=lambda f: -f.severity)
        if found:
            findings = translate_lazy(join_messages(each.text for each in found[:_FINDINGS_PER_POINT]))
            sentence = _("{touchpoint}: {findings}.").format(
                touchpoint=format_heading(name), findings=findings
            )
            ranked.append(
                (sum(each.severity for each in found), PainPoint(name, sentence, found[0].is_delay))
            )
    return tuple(point for _severity, point in sorted(ranked, key=lambda each: -each[0])[:MAX_PAIN_POINTS])


def _iter_losses(
    options: Sequence[PersonaCases], losses: Sequence[Mapping[tuple[str, str], int]], touchpoint: str
) -> Iterator[_Finding]:
    """Yield a description of each way in which customers drop out at a touchpoint."""
    here = pl.col("touchpoint") == touchpoint
    lost = pl.concat(each.endings.filter(here) for each in options).drop_nulls("cause")
    for cause in sorted(lost["cause"].unique()):
        is_cause = here & pl.col("cause").eq_missing(cause)
        shares = [each.measure(each.endings, is_cause) for each in options]
        count = build_shown_count([each.get((touchpoint, cause), 0) for each in losses], shares)
        waited_min = lost.filter(is_cause).select(pl.col("queue_min").mean()).item()
        # A map may name an outcome like a way of leaving a queue, such as "rejected".
        is_outcome = any(cause in each.sample.option.journey.outcomes for each in options)
        built_in = None if is_outcome else _LOSS_TEXTS.get(cause)
        template = built_in or gettext_noop("{n} in 100 end as “{outcome}”")
        text = _(template).format(
            n=count, time=format_duration(waited_min or 0.0), outcome=format_display_name(cause)
        )
        if cause == WITHDRAWN:
            delays = [each.measure_delay(each.steps.filter(previous=touchpoint)) for each in options]
            if not any(math.isnan(delay.value) for delay in delays):
                delay = build_shown_value(delays, format_duration)
                text = _("{n} in 100 withdraw in the next {time}").format(n=count, time=delay)
        weight = _LOSS_WEIGHT if built_in else _OUTCOME_WEIGHT
        yield _Finding(weight * max(share.value for share in shares), text, cause == WITHDRAWN)


def _iter_annoyances(
    options: Sequence[PersonaCases], touchpoint: str, target_min: float
) -> Iterator[_Finding]:
    """Yield the findings about long waits, failed services and unhappy customers at a touchpoint."""
    steps = [each.steps.filter(touchpoint=touchpoint) for each in options]
    reach = [each.compute_reach(touchpoint) for each in options]

    def measure(condition: pl.Expr) -> list[ReplicatedValue]:
        return [each.measure(here, condition) for each, here in zip(options, steps, strict=True)]

    def describe(shares: list[ReplicatedValue], template: str, **values: str) -> _Finding:
        share = build_shown_value(shares, format_share)
        affected = (each.value * part for each, part in zip(shares, reach, strict=True) if each.value > 0)
        return _Finding(max(affected, default=0.0), template.format(share=share, **values))

    # Nobody is present at a queue that is not scored, such as a tray of files.
    is_late = (pl.col("queue_min") > target_min) & pl.col("score").is_not_null()
    target, peak = format_exact_duration(target_min), _find_peak(steps[-1].filter(is_late))
    if peak is None:
        yield describe(measure(is_late), _("{share} wait over {target}"), target=target)
    else:
        late = _("{share} wait over {target}, mostly {start}–{end}")
        yield describe(measure(is_late), late, target=target, start=peak[0], end=peak[1])
    yield describe(measure(pl.col("outcome") == "failed"), _("{share} of attempts fail"))
    unhappy = measure(IS_UNHAPPY)
    if any(share.value >= _MIN_UNHAPPY_SHARE for share in unhappy):
        yield describe(unhappy, _("{share} are dissatisfied"))


def _find_peak(late: pl.DataFrame) -> tuple[str, str] | None:
    """Return the start and end of the daily peak in long waits.

    The result is None if the long waits are spread over the day.
    """
    if late.height < _MIN_PEAK_CASES:
        return None
    hours = (late["joined_min"] // 60).cast(pl.Int64)
    counts = {hour: hours.is_between(hour, hour + _PEAK_HOURS - 1).sum() for hour in sorted(hours.unique())}
    first = max(counts, key=counts.__getitem__)
    if counts[first] < _PEAK_SHARE * late.height:
        return None
    return format_time(60 * first), format_time(60 * (first + _PEAK_HOURS))
