"""The table ``satisfied-so-far``, which holds the numbers of the journey picture's curve.

It includes the queues that are too short for a stripe of their own. Its rows follow the steps, wherever the
picture draws them, and ``touchpoint`` is the step that a queue or delay leads to. A fall is negative where
more customers recover than are upset, so an option's falls add up to its dissatisfied share.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from typing import NamedTuple

import polars as pl

from journeysim.answer.replay import warn_of_new_simulation
from journeysim.answer.run_result import Run
from journeysim.answer.tables.by_name import CURVE_TABLE
from journeysim.errors import InputError
from journeysim.language import _, capitalise, use_language, without_labels
from journeysim.report.drawing.counting.figures import describe_curve, state_worst_point
from journeysim.report.drawing.counting.sample import (
    choose_drawn_run,
    describe_replay,
    has_case_sample,
    sample_cases,
)
from journeysim.report.drawing.slide import SlideContent, build_slide
from journeysim.report.drawing.slide.stops import Stretch, arrange_stretches
from journeysim.scenario.scenario import Option
from journeysim.utils.text_tables import DataTable

_SCHEMA = pl.Schema(
    {
        "option": str, "need": str, "position": int, "kind": str, "touchpoint": str, "label": str,
        "satisfied_fraction": float, "fall_fraction": float, "worst_point": bool,
    }
)  # fmt: skip


class _Row(NamedTuple):
    """The last columns of the table."""

    kind: str
    touchpoint: str | None
    label: str
    satisfied: float
    fall: float
    is_worst: bool


def build_curve_frame(run: Run, options: Sequence[Option]) -> pl.DataFrame:
    """Return a row for each of some options and each stretch of its curve, labelled in the map's language."""
    if describe_replay(run):
        warn_of_new_simulation(run)
    with use_language(without_labels(run.scenario.spoken())):
        rows = [
            (slide.bands[0].option, slide.need, position, *row)
            for slide in _build_slides(run, options)
            for position, row in enumerate(_list_rows(slide))
        ]
    return pl.DataFrame(rows, _SCHEMA, orient="row")


def build_curve_tables(run: Run) -> list[DataTable]:
    """Return a printed table for each option, with the slide's whole numbers."""
    head = (_("step"), _("satisfied so far, of 100"), _("net fall"))
    tables = []
    for slide in _build_slides(run, run.scenario.options):
        rows = [
            (row.label, f"{100 * row.satisfied:.0f}", f"{100 * row.fall:z.0f}")
            for row in _list_rows(slide)
            if row.kind != "mood" or row.fall
        ]
        subject = " · ".join([slide.bands[0].title, slide.persona])
        caption = _("{subject}: {text}").format(subject=_("Satisfied so far"), text=subject)
        worst = state_worst_point(slide.figures, "", slide.bands[0].option if len(run.options) > 1 else "")
        notes = (*worst, *describe_replay(run), *describe_curve(slide.figures))
        tables.append(DataTable(caption, head, rows, notes))
    return tables


def _build_slides(run: Run, options: Sequence[Option]) -> list[SlideContent]:
    """Return the slide of each option in which a case ends, for the baseline's need wherever possible."""
    if not has_case_sample(run):
        return [build_slide(run)]  # which raises the error that says what to do
    # One replay serves all slides, so that a market warms up only once.
    names = {run.scenario.baseline, *(each.name for each in options)}
    sample_cases(choose_drawn_run(run), [each for each in run.scenario.options if each.name in names])
    baseline = _find_slide(run, run.scenario.baseline, None)
    need = baseline.need if baseline else None
    slides = [
        baseline if each.name == run.scenario.baseline else _find_slide(run, each.name, need)
        for each in options
    ]
    if not any(slides):
        raise InputError.at("--table", "no journey ends within the run", CURVE_TABLE, "simulate more days")
    return [each for each in slides if each]


def _find_slide(run: Run, option: str, need: str | None) -> SlideContent | None:
    """Return an option's slide for a need or else for its own default, or None if no case ends."""
    for each in dict.fromkeys((need, None)):
        with suppress(InputError):
            return build_slide(run, option=option, need=each)
    return None


def _list_rows(slide: SlideContent) -> list[_Row]:
    """Return the row of mood, and one for each stretch."""
    mood = slide.figures.tallies[0].mood
    drawn = {each.column.parts: each for stop in slide.stops for each in stop.stretches}
    stretches = [drawn[column.parts] for column in slide.columns[:-1]]
    rows = [_Row("mood", None, capitalise(_("mood")), 1 - mood, mood, is_worst=False)]
    # The positions are released, so they do not follow the picture's placing of returns and enquiries.
    for each in arrange_stretches(stretches, mood, follows_causes=False):
        column = each.column
        kind = column.kind if column.kind in ("queue", "step") else "wait"
        rows.append(
            _Row(kind, column.place, _label_stretch(each), each.levels[0], each.falls[0], column.is_worst)
        )
    return rows


def _label_stretch(stretch: Stretch) -> str:
    column = stretch.column
    is_titled = column.is_named or column.kind in ("step", "back")
    return column.title if is_titled else capitalise(column.name)
