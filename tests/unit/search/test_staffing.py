"""The search for shifts, from targets and kinds of days to the map that is written."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import date
from pathlib import Path

import pytest
from tests.support.commands import journeysim

from journeysim.cli.staffing_text import format_staffing
from journeysim.errors import InputError
from journeysim.journey import load_journey, parse_journey
from journeysim.language import use_language
from journeysim.running.execution import Execution
from journeysim.running.progress import Watchers
from journeysim.scenario import load_scenario, write_shifts
from journeysim.search import ShiftRule, Staffing, Target, staff
from journeysim.search.staffing import RosterPlan
from journeysim.search.staffing.shifts import PlannedShift
from journeysim.statistics import Estimate

MAP = """\
journey: Two desks               # a comment
currency: EUR
days: {pay day: 10th or before}
hours: {mon-fri: 09:00-13:00, sat: 09:00-11:00}
segments: {all: {share: 1}}
needs: {cash: {share: 0.7, start: till}, loan: {share: 0.2, start: desk}, coins: {share: 0.1, start: machine}}
arrivals:
  per_hour: 20
  day_factor: {pay day: 2}
staff:
  clerks:
    count: 6                     # far too many
    serves: [till_line]
    cost_per_hour: 20
  advisers: {count: 1, serves: [desk_line, till_line], cost_per_hour: 30}   # on one line
  machines: {count: 1, serves: [other_line], kind: machine}
queues: {till_line: {}, desk_line: {}, other_line: {}}
touchpoints:
  till: {stage: Pay, queue: till_line, service: {exponential: {mean: 3 min}}}
  desk: {stage: Advise, queue: desk_line, service: {exponential: {mean: 6 min}}}
  machine: {stage: Pay, queue: other_line, service: {constant: 1 min}}
# the end
"""
MONDAY = date(2027, 2, 1)
TODAY, FOUND = "Today", "Shifts found"


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("staffing")
    (folder / "map.yaml").write_text(MAP, encoding="utf-8")
    text = "scenario: Desks\njourney: map.yaml\nfirst_day: 2027-02-01\ndays: 12\nseed: 5\n"
    (folder / "question.yaml").write_text(text, encoding="utf-8")
    return folder


@pytest.fixture(scope="module")
def staffing(folder: Path) -> Staffing:
    rule, answers = ShiftRule((120, 240), 0, least=2), list[str]()
    execution = Execution(replications=5, jobs=1, watchers=Watchers(answer=answers.append))
    wanted = [Target(0.8, 5, "desk")]
    staffing = staff(folder / "question.yaml", wanted, rule=rule, fresh=8, execution=execution)
    assert all(answer.startswith("Enough so far: ") for answer in answers)
    assert answers
    return staffing


def test_a_chinese_report_names_todays_roster_in_chinese(folder: Path) -> None:
    """The shares served in time keep the names by which a program asks for them."""
    execution = Execution(replications=2, jobs=1)
    with use_language("zh"):
        staffing = staff(folder / "question.yaml", fresh=2, execution=execution)
    assert staffing.run.scenario.baseline == "现在"
    assert {option for option, _, _ in staffing.served_in_time} == {TODAY, FOUND}
    assert staffing.cost_per_week(FOUND) < staffing.cost_per_week(TODAY)


def test_days_differ_by_hours_and_by_names_that_bring_more_customers(staffing: Staffing) -> None:
    assert [(kind.name, len(kind.dates), kind.beside) for kind in staffing.kinds] == [
        ("mon-fri", 9, ()),
        ("sat", 2, ()),
        ("pay day", 1, ("mon-fri",)),
    ]
    assert staffing.kinds[2].dates == (date(2027, 2, 10),)


def test_todays_roster_stays_where_it_does_and_costs_less(staffing: Staffing) -> None:
    assert not staffing.keeps_today
    today, found = staffing.run.scenario.options
    options = replace(found, name=TODAY), replace(today, name=FOUND)
    run = replace(staffing.run, scenario=replace(staffing.run.scenario, options=options))
    for share, keeps in ((0.9, True), (0.7, False)):
        today = {
            key: replace(estimate, mean=share)
            for key, estimate in staffing.served_in_time.items()
            if key[0] == TODAY
        }
        served = {**staffing.served_in_time, **today}
        changed = replace(staffing, run=run, journey=options[1].journey, served_in_time=served)
        assert changed.keeps_today is keeps


def test_the_shifts_found_meet_every_target_for_less(staffing: Staffing) -> None:
    assert staffing.missed == ()
    assert {target.touchpoint: target.limit_min for target in staffing.targets} == {"till": 10, "desk": 5}
    for kind in staffing.kinds:
        for target in staffing.targets:
            assert staffing.served_in_time[FOUND, kind.name, target.touchpoint].mean >= 0.8
    # Six clerks and an adviser for 22 hours a week.
    assert staffing.hours_per_week(TODAY) == pytest.approx(7 * 22)
    assert staffing.hours_per_week(FOUND) < 4 * 22
    assert staffing.cost_per_week(FOUND) < staffing.cost_per_week(TODAY) / 2


def test_with_too_few_people_the_answer_says_what_they_miss(folder: Path) -> None:
    rule = ShiftRule((240,), 0, most_of={"clerks": 1, "": 2})
    execution = Execution(replications=3, jobs=1)
    staffing = staff(folder / "question.yaml", [Target(0.95, 1)], rule=rule, fresh=2, execution=execution)
    for kind in staffing.kinds:
        both = [staffing.rosters[name] for name in (kind.name, *kind.beside)]
        come = [(shift.group, people) for roster in both for shift, people in roster.items()]
        assert sum(people for group, people in come if group == "clerks") <= 1
        assert 1 <= sum(people for _, people in come) <= 2
    assert format_staffing(staffing).startswith("Answer        No shifts were found that meet every target")
    pay_day = (folder / "question.yaml").read_text(encoding="utf-8") + "set: {arrivals.per_hour: 50}\n"
    (folder / "pay-day.yaml").write_text(pay_day, encoding="utf-8")
    text = format_staffing(staffing, scenario=load_scenario(folder / "pay-day.yaml"))
    assert text.startswith("Answer        If every open day were like these: No shifts were found")


def test_somebody_is_always_there_and_the_minimum_holds(staffing: Staffing) -> None:
    for day in (MONDAY, date(2027, 2, 6), date(2027, 2, 10)):
        rosters = [staffing.journey.roster_on(name, day) for name in ("clerks", "advisers")]
        minutes = range(540, 660 if day.weekday() == 5 else 780, 30)
        on_duty = [
            [next((n for start, n in reversed(roster) if start <= minute), 0) for roster in rosters]
            for minute in minutes
        ]
        assert all(sum(both) >= 2 and both[1] >= 1 for both in on_duty)


def test_writing_changes_the_rosters_and_nothing_else(staffing: Staffing, tmp_path: Path) -> None:
    path = tmp_path / "map.yaml"
    path.write_text(MAP, encoding="utf-8")
    assert write_shifts(path, staffing.patches) == (path, True)
    written = path.read_text(encoding="utf-8")
    for comment in ("# a comment", "# on one line", "# the end", "# far too many"):
        assert comment in written
    assert "count: 6" not in written
    journey = load_journey(path)
    assert journey.staff == staffing.journey.staff
    # Once more, with shifts in place of shifts.
    assert write_shifts(path, staffing.patches) == (path, True)
    assert path.read_text(encoding="utf-8") == written


def test_a_map_within_a_scenario_is_written_beside_it(staffing: Staffing, tmp_path: Path) -> None:
    path = tmp_path / "all-in-one.yaml"
    inside = "".join(f"  {line}\n" for line in MAP.splitlines())
    path.write_text(f"scenario: Desks\njourney:\n{inside}", encoding="utf-8")
    beside, in_place = write_shifts(path, staffing.patches)
    assert (beside.name, in_place) == ("all-in-one-shifts.yaml", False)
    assert load_journey(beside).staff == staffing.journey.staff


def test_targets_are_of_touchpoints_that_people_serve(folder: Path) -> None:
    with pytest.raises(InputError, match="nobody waits for people here, found machine") as caught:
        staff(folder / "map.yaml", [Target(0.8, 5, "machine"), Target(0.8, 5, "tils")])
    assert "did you mean till?" in str(caught.value)


def test_a_run_without_some_weekday_is_refused(folder: Path) -> None:
    short = folder / "short.yaml"
    short.write_text("scenario: Desks\njourney: map.yaml\nfirst_day: 2027-02-01\ndays: 5\n", encoding="utf-8")
    with pytest.raises(InputError, match="none on sat, hint: leave days out"):
        staff(short)


def test_dearer_shifts_are_explained_by_what_today_misses(tmp_path: Path) -> None:
    """Two clerks are too few; of five advisers some are not needed to serve as many in time as today."""
    text = MAP.replace("count: 6 ", "count: 2 ").replace("advisers: {count: 1", "advisers: {count: 5")
    text = text.replace("desk_line, till_line]", "desk_line]").replace("hour: 30", "hour: 5")
    text = text.replace("sat: 09:00-11:00", "pay day: closed").replace("per_hour: 20", "per_hour: 50")
    (tmp_path / "map.yaml").write_text(text, encoding="utf-8")
    quick = ("--shifts", "4h", "--replications", "3", "--fresh", "3", "--jobs", "1")
    done = journeysim("staff", "map.yaml", *quick, folder=tmp_path)
    answer = " ".join(done.stdout.partition("served in time")[0].split())
    assert re.search(r"a week, [\d,]+ more than today\. They cost more because today's roster misses", answer)
    assert (
        "misses the target at till. If serving as many in time as today is enough, other shifts cost"
        in answer
    )
    assert re.search(r"cost [1-9][\d,]* less than today", answer)
    assert "the search had only 3 runs, which can mislead, mostly to dearer shifts" in " ".join(
        done.stdout.split()
    )


def test_a_break_while_the_branch_is_shut_is_none_that_today_lacks(staffing: Staffing) -> None:
    """Clerks at work from nine to five, with a break from twelve to one."""
    kind = replace(staffing.kinds[0], spans=((540, 720), (780, 1020)))
    today = staffing.run.scenario.baseline_option
    dearer = today.journey.patched({"staff.clerks.count": 9})
    for pause, mentioned in (((720, 780), False), ((780, 840), True)):
        rosters = {kind.name: {PlannedShift("clerks", 540, 1020, *pause): 1}}
        text = format_staffing(replace(staffing, journey=dearer, kinds=(kind,), plan=RosterPlan(rosters)))
        assert ("clerks have no break on the map" in " ".join(text.split())) is mentioned
    assert "which can mislead" in " ".join(text.split())
    assert "can mislead" not in format_staffing(replace(staffing, replications=10))


def test_who_has_slots_for_appointments_keeps_today_s_hours(tmp_path: Path) -> None:
    """More advisers would bring more customers; nobody else's shifts depend on them."""
    slots = "  appointments: {every: 1 h, taken: 0.8, need: loan}\nstaff:\n"
    text = (
        MAP.replace("staff:\n", slots).replace("share: 0.7", "share: 0.9").replace("share: 0.2", "share: 0")
    )
    assert not [warning for warning in parse_journey(text).warnings if warning.path == "touchpoints.desk"]
    (tmp_path / "map.yaml").write_text(text, encoding="utf-8")
    staffing = staff(tmp_path / "map.yaml", fresh=2, execution=Execution(replications=2, jobs=1))
    assert {shift.group for roster in staffing.rosters.values() for shift in roster} == {"clerks"}
    assert "advisers as today" in " ".join(format_staffing(staffing).split())


def test_nobody_is_needed_in_hours_without_customers(tmp_path: Path) -> None:
    text = MAP.replace("  per_hour: 20", "  per_hour: {09:00: 0, 11:00: 30}")
    (tmp_path / "map.yaml").write_text(text.replace(", sat: 09:00-11:00", ""), encoding="utf-8")
    (tmp_path / "week.yaml").write_text("scenario: Week\njourney: map.yaml\ndays: 5\n", encoding="utf-8")
    rule, execution = ShiftRule((120,), 0), Execution(replications=2, jobs=1)
    staffing = staff(tmp_path / "week.yaml", [Target(0.5, 10)], rule=rule, fresh=2, execution=execution)
    assert {shift.start for roster in staffing.rosters.values() for shift in roster} == {660}
    assert sum(staffing.people_needed(38).values()) == sum(staffing.usual_week()["mon"].values())


def test_what_no_number_of_people_reaches_is_said_and_not_searched_for(tmp_path: Path) -> None:
    text = MAP.replace("    serves: [till_line]", "    absent: {sat: 1000}\n    serves: [till_line]")
    text = text.replace("cost_per_hour: 30", "absent: {sat: 1000}, cost_per_hour: 30")
    (tmp_path / "map.yaml").write_text(text, encoding="utf-8")
    execution = Execution(replications=2, jobs=1)
    staffing = staff(tmp_path / "map.yaml", [Target(0.5, 30)], fresh=2, execution=execution)
    assert {kind for kind, _ in staffing.missed} == {"sat"}
    assert staffing.rounds < 10


def test_a_target_is_missed_only_by_more_than_luck_explains() -> None:
    target = Target(0.8, 10)
    sure, unsure = Estimate(0.775, 0.765, 0.785, 30), Estimate(0.775, 0.735, 0.815, 30)
    assert target.missed_by(sure)
    assert not target.missed_by(unsure)
    assert not target.missed_by(replace(sure, mean=0.79))
    # Two replications know little, but half of the customers are not missing by chance.
    assert target.missed_by(Estimate(0.4, -0.5, 1.3, 2))
