"""The output of ``journeysim backtest`` for a single map."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from itertools import pairwise

from journeysim.answer.metric_columns import format_estimate
from journeysim.calibration.validation.backtest import GAVE_UP, WAIT_S
from journeysim.calibration.validation.case_backtest import CaseVerdict
from journeysim.calibration.validation.judgement import Closeness, by_row, over_days
from journeysim.calibration.validation.prediction import AnyVerdict
from journeysim.calibration.validation.verdict import Verdict
from journeysim.journey.schema.limitations import LIMITATION_TEXTS, Limitation
from journeysim.language import (
    _,
    gettext_noop,
    join_messages,
    join_names,
    lazy_format,
    translate_lazy,
)
from journeysim.statistics import Estimate
from journeysim.utils.quantities import format_number
from journeysim.utils.text_tables import DataTable, wrap_text
from journeysim.utils.units import FloatArray


def format_validation(verdict: Verdict, limitations: Sequence[Limitation] = ()) -> str:
    """Format a comparison of a branch's recorded and simulated waits, with an overall conclusion.

    This is the output of ``backtest``.
    """
    return _format_page(
        verdict,
        limitations,
        _format_accuracy(verdict),
        _format_waits_by_hour(verdict),
        _format_waits_by_need(verdict),
        _describe_worst_hours(verdict),
    )


def format_case_validation(verdict: CaseVerdict, limitations: Sequence[Limitation] = ()) -> str:
    """Format a comparison of recorded and simulated multi-visit cases, such as loan applications.

    This is the output of ``backtest`` for a log of cases.
    """
    test, document = verdict.test, verdict.document
    days = _("{} days, {} to {}, on which {:,} cases began").format(
        len(test.dates), test.dates[0], test.dates[-1], test.cases
    )
    head = (
        "",
        _("recorded"),
        _("simulated"),
        _("error (95% confidence\ninterval across days)"),
        _("earlier\ncases"),
    )

    def format_row(name: str, number: int, measure: dict[str, float | None]) -> list[str]:
        observed, simulated, before = (
            "-" if measure[key] is None else f"{measure[key]:.2f}"
            for key in ("observed", "simulated", "before")
        )
        return [name, observed, simulated, _format_relative_error(verdict.off_by(number)), before]

    measures = [
        format_row(translate_lazy(verdict.names[number]), number, document[key])
        for key, number in verdict.measures.items()
    ]
    first = len(verdict.names) - len(test.activities)
    activities = [
        format_row(activity["activity"], number, activity)
        for number, activity in enumerate(document["by_activity"], first)
    ]
    activity_title = _("Number of times each activity occurred per case")
    return _format_page(
        verdict,
        limitations,
        DataTable(days, head, measures).format_lines(),
        DataTable(activity_title, head, activities).format_lines(),
    )


def _format_page(verdict: AnyVerdict, limitations: Sequence[Limitation], *parts: Sequence[str]) -> str:
    """Combine a validation's conclusion, tables and notes on excluded data into one text."""
    limits = [lazy_format("Limitation: {}.", lazy_format(LIMITATION_TEXTS[kind])) for kind in limitations]
    first = [
        line
        for text in (verdict.sentence, *limits, verdict.advice)
        for line in wrap_text(translate_lazy(text), "")
    ]
    omitted = [translate_lazy(lazy_format("Left out: {}.", note)) for note in verdict.test.notes]
    omitted += [line for note in verdict.test.roster_notes for line in wrap_text(translate_lazy(note), "  ")]
    return "\n\n".join("\n".join(part) for part in [first, *parts, omitted] if part)


def _format_accuracy(verdict: Verdict) -> list[str]:
    """Format a table of the errors in mean wait and abandonment rate, overall and by hour."""
    test, unit = verdict.test, verdict.wait_unit
    title = _("queue length") if test.of_displays else _("mean wait, {}").format(_(unit))
    measures = [(title, verdict.wait, WAIT_S, 1 / 60 if unit == "min" else 1)]
    if test.gives_up:
        measures.append((_("abandoned, %"), verdict.gave_up, GAVE_UP, 100))
    rows, rescaled = [], []
    for name, accuracy, measure, factor in measures:
        at_own_level = Closeness.of(test, measure, test.at_own_level).simulated
        values = (accuracy.observed, accuracy.simulated, at_own_level, *accuracy.errors)
        observed, simulated, own, *errors = (format_number(value * factor, 1) for value in values)
        rows.append([name, observed, simulated, _format_relative_error(accuracy.off_by), *errors])
        rescaled.append(f"{name} {own}")
    head = (
        "",
        _("recorded"),
        _("simulated"),
        _("error (95% confidence\ninterval across days)"),
        _("error\nby hour"),
    )
    title = _("{} days, {} to {}, {:,.0f} customers").format(
        len(test.dates), test.dates[0], test.dates[-1], test.came.sum()
    )
    table = DataTable(title, (*head, _("error of\nErlang A"), _("error using\nlast month")), rows)
    level = lazy_format(
        "With the service times recorded on these days ({:+.0%}): {}.",
        test.service_level - 1,
        join_messages(rescaled, "{}, {}"),
    )
    lines = [*table.format_lines(), *wrap_text(translate_lazy(level), "")]
    if test.usual is not None:
        changes = join_names(test.usual.told or [lazy_format("nothing that affects waits")])
        lines += wrap_text(
            translate_lazy(lazy_format("Differences from the map's typical day: {}.", changes)), ""
        )
    return lines


def _format_waits_by_hour(verdict: Verdict) -> list[str]:
    """Format a table of recorded and simulated waits by hour of day.

    The table starts after the longest period without customers, so that night hours stay in order.
    """
    arrivals = verdict.test.came.sum(axis=(0, 2))
    hours = [hour for hour in range(arrivals.size) if arrivals[hour]]
    gaps = [(hour - before) % arrivals.size for before, hour in pairwise([*hours[-1:], *hours])]
    begins = gaps.index(max(gaps))
    rows = {f"{hour:02}:00": hour for hour in (*hours[begins:], *hours[:begins])}
    return _format_wait_table(
        _("By hour (± 95% confidence interval across days)"), _("hour"), rows, arrivals, 3, verdict
    )


def _format_waits_by_need(verdict: Verdict) -> list[str]:
    """Format a table of recorded and simulated waits for each type of customer request."""
    test = verdict.test
    arrivals = test.came.sum(axis=(0, 1))
    rows = {need: at for at, need in enumerate(test.needs) if arrivals[at]}
    return _format_wait_table(
        _("By need (± 95% confidence interval across days)"), _("need"), rows, arrivals, 2, verdict
    )


def _format_wait_table(
    title: str,
    row_heading: str,
    rows: Mapping[str, int],
    arrivals: FloatArray,
    sum_axis: int,
    verdict: Verdict,
) -> list[str]:
    """Format a table of recorded and simulated waits and abandonment, by hour or request type.

    Parameters
    ----------
    rows : the index of each row in the backtest's arrays, by row label.
    arrivals : the number of customers at each index.
    sum_axis : the axis of the backtest's arrays to sum over.
    """
    test, unit = verdict.test, verdict.wait_unit
    observed, simulated = (waits.sum(axis=sum_axis) for waits in (test.observed, test.simulated))
    wait_heading = (
        _("queue length:\nrecorded") if test.of_displays else _("wait, {}:\nrecorded").format(_(unit))
    )
    measures = [(wait_heading, WAIT_S, 1 / 60 if unit == "min" else 1)]
    if test.gives_up:
        measures.append((_("abandoned, %:\nrecorded"), GAVE_UP, 100))
    lines = []
    for name, at in rows.items():
        cells = [name, f"{arrivals[at]:,.0f}"]
        for _title, measure, factor in measures:
            recorded = over_days(observed[:, :, at], measure)
            cells += [
                format_estimate(recorded.limit_to_share() if measure == GAVE_UP else recorded, factor, 1),
                format_number(by_row(simulated.sum(axis=1), measure)[at] * factor, 1),
            ]
        lines.append(cells)
    heads = [part for heading, *_rest in measures for part in (heading, _("simulated"))]
    return DataTable(title, (row_heading, _("customers"), *heads), lines).format_lines()


def _describe_worst_hours(verdict: Verdict) -> list[str]:
    """Return a line that names the hours in which simulated waits differ most from recorded waits.

    The line also gives their share of the total error.
    """
    if not verdict.worst_hours:
        return []
    sentence = (
        gettext_noop("The hour {} accounts for {:.0%} of the error in waits.")
        if len(verdict.worst_hours) == 1
        else gettext_noop("The hours {} account for {:.0%} of the error in waits.")
    )
    return [translate_lazy(lazy_format(sentence, join_names(verdict.hours_text), verdict.worst_share))]


def _format_relative_error(estimate: Estimate) -> str:
    if not math.isfinite(estimate.low):
        return f"{estimate.mean:+.1%}"
    interval = _("{} to {}").format(f"{estimate.low:+.0%}", f"{estimate.high:+.0%}")
    return f"{estimate.mean:+.1%} ({interval})"
