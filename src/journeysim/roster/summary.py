"""The output of ``journeysim roster``: the recommendation, service levels and shifts."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from journeysim.answer.decision.records import Terms
from journeysim.answer.recommendation import for_a_year, list_map_warnings
from journeysim.answer.remarks import format_horizon
from journeysim.answer.wording.figures import quote_name
from journeysim.answer.wording.search_phrases import format_weekday
from journeysim.answer.wording.sentences import phrase_findings
from journeysim.errors import format_report_hint
from journeysim.journey.calendar.days import format_span
from journeysim.journey.checks.day_texts import format_day_key
from journeysim.journey.checks.salaries import FULL_TIME_HOURS
from journeysim.journey.expected.workload import list_queue_rules
from journeysim.journey.yaml.reader import read_document
from journeysim.language import (
    _,
    join_names,
    join_sentences,
    join_with_commas,
    translate_lazy,
    translate_name,
)
from journeysim.language.illustration import mark_illustration
from journeysim.roster.curves import DEFAULT_REPLICATIONS
from journeysim.roster.findings import find_roster_answer, find_solver_gap
from journeysim.roster.map_file import list_scenario_edits, write_shifts
from journeysim.roster.shifts import SHIFTS_FOUND, TODAY
from journeysim.roster.targets import Target, find_file_groups, suggest_headcounts
from journeysim.roster.workforce import describe_headcounts, describe_shrinkage
from journeysim.scenario.loading.scenario_loader import is_scenario
from journeysim.scenario.scenario import Scenario
from journeysim.utils.default_outputs import find_output
from journeysim.utils.quantities import format_duration, format_percent_floor
from journeysim.utils.text_tables import DataTable, format_labelled, measure_display_width
from journeysim.utils.units import format_time

if TYPE_CHECKING:
    from journeysim.answer.decision.records import Finding
    from journeysim.roster.roster_problem import RosterPlan, Staffing
    from journeysim.roster.shifts import RosterDayKind

ROSTER_PAGE = "week.html"
"""The file name of the printable roster, which is saved in the run's folder when planning by date."""


def format_staffing_answer(staffing: Staffing, scenario: Scenario | None = None) -> str:
    """Return the staffing recommendation in a few sentences (see `format_staffing`)."""
    return _phrase_answer((*find_roster_answer(staffing), *find_solver_gap(staffing)), staffing, scenario)


def _phrase_answer(findings: Sequence[Finding], staffing: Staffing, scenario: Scenario | None) -> str:
    sentences = phrase_findings(findings, Terms.of(staffing.run.scenario))
    answer = join_sentences([*sentences, *_describe_unplanned_targets(staffing)])
    return answer if scenario is None or staffing.by_date else for_a_year(answer, scenario)


def _describe_unplanned_targets(staffing: Staffing) -> Iterator[str]:
    """Yield a sentence if the scenario has a target that the shifts were not planned for."""
    if staffing.unplanned_targets:
        yield _("The target here is {planned}, because shifts cannot be planned for {asked}.").format(
            planned=_(", ").join(dict.fromkeys(map(_format_target, staffing.targets))),
            asked=_(", ").join(map(quote_name, staffing.unplanned_targets)),
        )


def _format_target(target: Target) -> str:
    return _("{share} in {limit}").format(
        share=f"{100 * target.share:g}%", limit=format_duration(target.limit_min)
    )


def format_staffing(
    staffing: Staffing,
    hours_a_week: float | None = None,
    scenario: Scenario | None = None,
    shrinkage: float = 0.0,
) -> str:
    """Format the output of ``staff``: recommendation, service levels, shifts and headcount.

    Parameters
    ----------
    scenario : the scenario that was searched. If given, a caveat is added when its days may be atypical.
    """
    parts = [
        format_labelled(_("Recommendation"), [mark_illustration(format_staffing_answer(staffing, scenario))]),
        *_format_tables(staffing),
    ]
    rest = []
    hours = hours_a_week or FULL_TIME_HOURS
    if hours_a_week or shrinkage or not staffing.plan.works:
        rest += format_labelled(_("Headcount"), list(describe_headcounts(staffing.workforce(hours), hours)))
    if shrinkage:
        rest += format_labelled(_("Shrinkage"), list(describe_shrinkage(staffing, hours, shrinkage)))
    rest += format_labelled(_("Not planned"), list(_describe_back_office(staffing)))
    rest += format_labelled(_("Pay"), list(_describe_unplanned_pay(staffing)))
    rest += _format_basis(staffing)
    rest += format_labelled(_("Next steps"), list(_list_output_files(staffing)), width=sys.maxsize)
    return "\n\n".join("\n".join(part) for part in [*parts, rest])


def format_confirmed_shifts(staffing: Staffing, scenario: Scenario) -> str:
    """Return the answer on one line, followed by its tables and basis, for a search that is not yet over."""
    # Whether other shifts would match today's service for less is not known yet.
    known = [each for each in find_roster_answer(staffing) if each.kind != "dearer_for_target"]
    answer = mark_illustration(_phrase_answer(known, staffing, scenario))
    parts = [[answer], *_format_tables(staffing), _format_basis(staffing)]
    return "\n\n".join(map("\n".join, parts))


def _format_tables(staffing: Staffing) -> list[list[str]]:
    """Return the lines of the service levels, and those of each table or list of shifts."""
    by_hour = _("worst hour\ntoday"), _("worst hour\nproposed")
    head = (_("service level"), _("target"), _("today"), _("proposed shifts"), *by_hour)
    levels = DataTable("", head, list(_format_service_level_rows(staffing)))
    return [levels.format_lines(), *format_shifts(staffing.plan, staffing.kinds)]


def format_shifts(plan: RosterPlan, kinds: Sequence[RosterDayKind]) -> Iterator[list[str]]:
    """Yield the lines of a table for each group of named employees, or else of a list for each day type."""
    return _format_week_tables(plan, kinds) if plan.works else _format_shift_lists(plan, kinds)


def _format_basis(staffing: Staffing) -> list[str]:
    return format_labelled(_("Based on"), [_("; ").join(_describe_basis(staffing))])


def _list_output_files(staffing: Staffing) -> Iterator[str]:
    """Yield lines that point to the printable roster and to the report command."""
    folder = staffing.run.folder
    if folder is None:
        return
    if staffing.by_date:
        page = _("printable roster: {file}")
        if staffing.before is not None:
            page = _("printable roster, with each change highlighted: {file}")
        yield page.format(file=find_output(folder / ROSTER_PAGE))
    yield format_report_hint(folder)


def _describe_back_office(staffing: Staffing) -> Iterator[str]:
    """Yield a sentence for each group that works on files, whose staffing stays as it is."""
    for group in find_file_groups(staffing.journey):
        yield _("{group} work on files and keep today's staffing; {hint}").format(
            group=translate_name(group), hint=translate_lazy(suggest_headcounts(group))
        )


def _describe_unplanned_pay(staffing: Staffing) -> Iterator[str]:
    """Yield a sentence that reports any hours that are paid but not scheduled."""
    today, proposed = staffing.unplanned_hours
    if not staffing.ill and (today or proposed):
        yield _(
            "{found} contracted hours are paid but not scheduled, compared with {today} in today's roster"
        ).format(found=f"{proposed:g}", today=f"{today:g}")


def _describe_basis(staffing: Staffing) -> Iterator[str]:
    """Yield notes on the assumptions behind a proposed staff roster.

    The notes also say why the results differ from today's.
    """
    scenario = staffing.run.scenario
    yield _("{n} simulations of {span}, with different customers from those in the search").format(
        n=staffing.weeks, span=format_horizon(scenario)
    )
    yield from list_map_warnings(scenario)
    if rules := list_queue_rules(staffing.journey):
        yield _("the simulations include these queue rules of the map: {rules}").format(
            rules=join_with_commas(rules)
        )
    if helpers := staffing.helper_groups:
        yield _("{groups} keep their current shifts, because they only help when queues are long").format(
            groups=translate_lazy(join_names(helpers))
        )
    if staffing.replications < DEFAULT_REPLICATIONS:
        yield _(
            "the search used only {n} simulations, which can be misleading and usually favours more "
            "expensive shifts: increase --replications"
        ).format(n=staffing.replications)
    if staffing.before is not None and staffing.ill is None:
        yield _(
            "the map's existing roster for this week, changed as little as possible: use "
            "--from-scratch to plan it "
            "from scratch"
        )
    if without := _find_groups_without_break(staffing):
        yield _("{groups} have no break in the map, but do have one in the proposed shifts").format(
            groups=translate_lazy(join_names(without))
        )
    if booked := scenario.baseline_option.journey.groups_with_slots():
        yield _("{groups} keep their current shifts, because appointments depend on their hours").format(
            groups=translate_lazy(join_names(booked))
        )


def list_roster_warnings(staffing: Staffing) -> list[str]:
    """Return a warning if the solver stopped before proving that the roster is nearly optimal."""
    return list(phrase_findings(find_solver_gap(staffing), Terms.of(staffing.run.scenario)))


def _find_groups_without_break(staffing: Staffing) -> list[str]:
    """Return the staff groups whose newly scheduled breaks may explain a more expensive roster."""
    today, cost = staffing.amounts_per_week
    with_break = {
        shift.group
        for kind in staffing.kinds
        for shift in staffing.rosters[kind.name]
        # A break while the branch is closed needs no cover.
        if any(shift.break_start < shut and opened < shift.break_end for opened, shut in kind.spans)
    }
    groups = staffing.run.scenario.baseline_option.journey.staff
    counted = [name for name, group in groups.items() if group.shifts is None and group.people is None]
    return [name for name in counted if cost > today and name in with_break]


def _format_service_level_rows(staffing: Staffing) -> Iterator[tuple[str, ...]]:
    """Yield table rows with the service level of each touchpoint on each day type."""
    for kind, target, today, with_shifts in staffing.results():
        name = target.touchpoint
        if len(staffing.kinds) > 1:
            day = format_weekday(kind.dates[0]) if staffing.by_date else format_day_key(kind.name)
            name = _("{name}, {detail}").format(name=name, detail=day)
        levels = (format_percent_floor(each.mean) for each in (today, with_shifts))
        worst = (
            staffing.find_worst_hour(each, kind.name, target.touchpoint) for each in (TODAY, SHIFTS_FOUND)
        )
        yield name, _format_target(target), *levels, *(_format_hour(*each) if each else "" for each in worst)


def _format_hour(start_min: int, share: float) -> str:
    return _("{share} at {time}").format(share=format_percent_floor(share), time=format_time(start_min))


def _format_week_tables(plan: RosterPlan, kinds: Sequence[RosterDayKind]) -> Iterator[list[str]]:
    """Yield a table for each staff group with its named employees' hours and breaks by date."""
    assignments = plan.works
    head = ["", *(format_weekday(kind.dates[0]).replace(" ", "\n") for kind in kinds)]
    for group in sorted({shift.group for shift in assignments.values()}):
        rows = []
        for name in dict.fromkeys(key[1] for key, shift in assignments.items() if shift.group == group):
            own = [assignments.get((kind.name, name)) for kind in kinds]
            today = [shift if shift and shift.group == group else None for shift in own]
            rows.append([name, *(format_span((s.start, s.end)) if s else "" for s in today)])
            breaks = [format_span((s.break_start, s.break_end)) if s and s.has_break else "" for s in today]
            rows += [[_("  break"), *breaks]] if any(breaks) else []
        yield DataTable(group, head, rows).format_lines()


def _format_shift_lists(plan: RosterPlan, kinds: Sequence[RosterDayKind]) -> Iterator[list[str]]:
    """Yield the lines that list the proposed shifts for each day type."""
    width = max(
        (
            measure_display_width(translate_name(shift.group))
            for roster in plan.rosters.values()
            for shift in roster
        ),
        default=0,
    )
    for kind in kinds:
        heading = _("On {days}, in addition to the shifts for {others}") if kind.beside else _("On {days}")
        others = f" {_('or')} ".join(format_day_key(name) for name in kind.beside)
        lines = [heading.format(days=format_day_key(kind.name), others=others)]
        for shift, people in sorted(plan.rosters[kind.name].items()):
            entry = shift.written(people, kind.name)
            times = _("{n} x {hours}").format(n=people, hours=entry["hours"])
            times += _(", break {times}").format(times=entry["between"]) if "between" in entry else ""
            group = translate_name(shift.group)
            lines.append(f"  {group}{' ' * (width - measure_display_width(group))}  {times}")
        yield lines if len(lines) > 1 else [_("{days}: no extra shifts").format(days=lines[0])]


def write_shifts_to_map(path: Path, staffing: Staffing) -> str:
    """Write proposed staff shifts into a journey map file and return a message naming the file."""
    if staffing.keeps_today:
        return _("Nothing was written, because today's roster should be kept")
    in_scenario = is_scenario(path)
    before = read_document(path)
    path, in_place = write_shifts(path, staffing.patches)
    if in_scenario and not in_place:
        return _(
            "The scenario was not edited, because its set or options change the old roster. The map with the "
            "new shifts was written to {path}"
        ).format(path=path)
    message = (
        _("Written to {path}")
        if in_place
        else _(
            "The original file could not be edited, so the whole map was written to {path}, without its "
            "comments"
        )
    )
    options, shared = list_scenario_edits(before, read_document(path))
    rewritten = _("Rewrote the option {name} to add its people at the times of the old shift")
    removed = _("Removed the shared change {change}, which the new roster replaces")
    return "\n".join(
        [
            message.format(path=path),
            *(rewritten.format(name=quote_name(name)) for name in options),
            *(removed.format(change=change) for change in shared),
        ]
    )


def list_shift_rows(result: Staffing) -> Iterator[dict[str, Any]]:
    """Return a row for each proposed shift."""
    return (
        {
            "on": on,
            "staff_group": shift.group,
            "people": people,
            "start": format_time(shift.start),
            "end": format_time(shift.end),
            "break": shift.written(people, on).get("between"),
            "names": [name for (day, name), own in result.plan.works.items() if (day, own) == (on, shift)],
        }
        for on, roster in result.rosters.items()
        for shift, people in sorted(roster.items())
    )
