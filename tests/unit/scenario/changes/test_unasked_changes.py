"""A change that does more than was typed says so, with lines that work when they are followed."""

import re
from datetime import date
from textwrap import indent

import pytest
from tests.support.commands import journeysim as command

import journeysim
from journeysim.answer.recommendation import describe_verdict
from journeysim.answer.short.answer import build_short_answer
from journeysim.errors import InputWarning
from journeysim.journey.checks.duties import list_daily_work
from journeysim.journey.checks.shifts import IDLE_CONTRACTS
from journeysim.journey.load import parse_journey
from journeysim.journey.yaml.reader import parse_document
from journeysim.language import use_language
from journeysim.scenario.loading.revisions import apply_arguments
from journeysim.scenario.loading.scenario_loader import parse_scenario

MAP = """
journey: Harbour
arrivals: {per_hour: {09:00: 10, 13:00: 30}, day_factor: {mon: 1.2}}
segments:
  young: {share: 50%, patience: {constant: 15 min}, margin_per_year: 90}
  old: {share: 50%, patience: 30 min}
staff:
  tellers: {cost_per_hour: 21, shifts: {day: {people: 2, on: mon-fri, break: 1 h, between: 12:00-15:00}}}
  advisers: {count: {09:00: 1, 15:00: 2}, cost_per_hour: 30, kind: person}
  kiosks: {count: 2, kind: machine}
  hosts: {shifts: {day: {people: 1, on: mon-fri}}}
outcomes: {signed: {kind: success}, refused: {kind: loss}}
touchpoints:
  door: {served_by: hosts, service_time: 30 s, action: Says hello, next: kiosk}
  kiosk:
    served_by: kiosks
    service_time: 1-3 min
    failure_rate: 5%
    queue: {patience: 9 min, waiting_conditions: [occupied]}
    next: {counter: 90%, leave: 10%}
  counter:
    served_by: tellers
    service_time: {lognormal: {mean: 3 min, cv: 1.2}}
    next:
      - {outcome: refused, to: leave, probability: 0.8}
      - {to: advice, after: 4 days, patience: 10 days}
  advice:
    served_by: advisers
    service_time: {by_segment: {young: 5 min, old: 9 min}}
    next: {to: leave, outcome: signed}
"""


def read(text):
    return parse_document(text, "test").data


def load(changes, remove=(), **settings):
    return journeysim.what_if(
        read(MAP), {"Today": {}, "New": {"set": changes, "remove": [*remove]}}, **settings
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("typed", "effect", "line"),
    [
        ("staff.tellers.count: {09:00: 2, 15:00: 3}", "breaks", "on: every day, hours: 15:00-17:00}"),
        ("staff.tellers: {count: 3}", "with their breaks", "staff.tellers.shifts.day.people: 3"),
        ("staff.tellers.shifts.day: {people: 3, on: mon-fri}", "day.break (1 h)", "day.people: 3"),
        ("staff.kiosks: {count: 3}", "staff.kiosks.kind (machine)", "staff.kiosks.count: 3"),
        ("staff.advisers.count: 2", "timetable", "staff.advisers.count: +1"),
        ("staff.kiosks.shifts: {day: {people: 2, on: mon-fri}}", "add up", "remove: [staff.kiosks.count]"),
        ("arrivals.per_hour: 22", "peaks", "arrivals.per_hour: +10%"),
        ("arrivals: 22 per hour", "arrivals.day_factor", "arrivals.per_hour: +10%"),
        ("hours: 09:00-16:00", "seven days", "hours.mon-fri: 09:00-16:00"),
        ("touchpoints.counter.service_time: 4 min", "lognormal, cv 1.2", "service_time.mean: 4 min"),
        ("touchpoints.kiosk.service_time: 3 min", "uniform", "service_time.mean: 3 min"),
        ("touchpoints.advice.service_time: 6 min", "by_segment", "service_time.mean: 6 min"),
        ("segments.young.patience: 20 min", "constant", "patience.mean: 20 min"),
        ("segments.old: {share: 50%, encounter_weight: 2}", "old.patience", "old.encounter_weight: 2"),
        ("touchpoints.kiosk.queue: {capacity: 9}", "kiosk.patience", "kiosk.capacity: 9"),
        ("queues.kiosk.waiting_conditions: [informed]", "occupied", "[occupied, informed]"),
        ("touchpoints.counter.patience: 20 min", "each segment", "segments.young.patience.mean"),
        ("touchpoints.door.served_by: [hosts, trainees]", "unpaid", "staff.trainees"),
        ("touchpoints.counter.next: {leave: 70%, advice: 30%}", "advice.after (4 days)", "probability: 0.7"),
        ("touchpoints.counter.next.advice: {to: advice, after: 2 days}", "advice.patience", "after: 2 days"),
    ],
)
def test_side_effect_is_reported_with_remedies_that_work(typed, effect, line):
    scenario = load(read(typed))
    (found,) = scenario.unasked_changes
    assert found.option == "New"
    assert effect in scenario.warnings[0].problem
    assert line in scenario.warnings[0].hint
    if found.changes:
        assert not load(found.changes).unasked_changes
    if found.removals:
        assert not load(read(typed), found.removals).unasked_changes


@pytest.mark.parametrize(
    "typed",
    [
        "staff.tellers.count: '+1'",
        "staff.tellers.count: 3",
        "staff.tellers: 3",
        "staff.tellers.count.14:00: 3",
        "staff.kiosks: 3",
        "arrivals.day_factor: {mon-tue: 1.2}",
        "staff.tellers.count: 0",
        "staff.hosts.count: 2",
        "staff.advisers: {count: {09:00: 2, 14:00: 3}, cost_per_hour: 30}",
        "staff.kiosks.shifts.noon: {people: 1, on: mon-fri}",
        "touchpoints.door.service_time: 20 s",
        "touchpoints.door: {served_by: hosts, service_time: 20 s, next: kiosk}",
        "touchpoints.counter.service_time: -20%",
        "touchpoints.counter.service_time: 2-4 min",
        "touchpoints.counter.service_time: {mean: 3 min, sd: 1 min}",
        "touchpoints.counter.next.advice.after: 2 days",
        "touchpoints.kiosk.next: counter",
        "segments.young: {share: 50%, patience: {constant: 20 min}}",
        "segments.old.patience: 20 min",
    ],
)
def test_deliberate_or_harmless_replacement_is_silent(typed):
    assert not load(read(typed)).unasked_changes


@pytest.mark.slow
@pytest.mark.parametrize(("taken", "effects"), [(1, ["changes the bookings from 16 to 32 a day"]), (0.5, [])])
def test_slots_that_follow_the_staff_are_a_side_effect_if_they_fill(taken, effects):
    common = {"arrivals.appointments": {"every": "30 min", "taken": taken}}
    more = {"staff.hosts.count": "+1"}
    assert [each.effect for each in load(more, set=common).unasked_changes] == effects
    assert not load(more | {"arrivals.appointments.every": "30 min"}, set=common).unasked_changes


@pytest.mark.slow
def test_timetable_that_replaces_counts_by_day_is_given_to_the_usual_days():
    by_day, timetable = {"staff.kiosks.count": {"mon-thu": 2, "fri": 1}}, {"09:00": 2, "12:00": 3}
    (found,) = load({"staff.kiosks.count": timetable}, set=by_day).unasked_changes
    assert found.changes == {"staff.kiosks.count.mon-thu": timetable}
    assert not load(found.changes, set=by_day).unasked_changes


def test_map_without_short_forms_names_the_default_spread():
    options = {"Today": {}, "New": {"touchpoints.counter.service_time": "3 min"}}
    complete = journeysim.load_journey(read(MAP)).document.data
    (found,) = journeysim.what_if(complete, options).unasked_changes
    assert found.effect.endswith("with the default (gamma, cv 0.5)")


@pytest.mark.slow
def test_grids_variants_branches_and_arguments_are_covered(tmp_path):
    path = "touchpoints.counter.service_time"
    grid = journeysim.what_if(read(MAP), grid={path: ["2 min", "4 min"]})
    assert len(grid.unasked_changes) == 2
    assert sum("spread" in each.problem for each in grid.warnings) == 1
    assert grid.warnings[0].hint == f"write {path}.mean: [2 min, 4 min] instead"
    varied = journeysim.what_if(read(MAP), variants={"a": {}, "b": {"set": {path: "2 min"}}})
    assert any("spread" in each.problem and "variant b" in each.problem for each in varied.warnings)
    market = {"churn_per_year": 0.3, "branches": {"East": {"customers": 4000}, "West": {"customers": 4000}}}
    scenario = load({f"branches.East.{path}": "2 min"}, market=market, set={"margin_per_year": 90})
    assert [each.changes for each in scenario.unasked_changes] == [{f"branches.East.{path}.mean": "2 min"}]
    replaced = apply_arguments(scenario, None, {"market": {"branches": market["branches"], "months": 3}})
    assert replaced.unasked_changes[0].effect == "drops market.churn_per_year (0.3)"
    assert replaced.unasked_changes[0].changes == {"market.months": 3}
    (tmp_path / "map.yaml").write_text(MAP)
    flags = "--set", f"{path}=2 min", "--days", "1", "--replications", "2", "--jobs", "1"
    done = command("run", "map.yaml", *flags, folder=tmp_path)
    assert f'--set "{path}.mean=2 min"' in done.stderr
    assert "! Side effect: a change to the whole run" in done.stdout


@pytest.mark.slow
def test_answer_leads_with_the_side_effect_of_the_option_that_it_recommends():
    step = {"served_by": "tellers", "service_time": {"lognormal": {"mean": "5 min", "cv": 2}}}
    journey = {"journey": "Desk", "arrivals": "9 per hour", "touchpoints": {"desk": step}}
    options = {"Today": {}, "Same mean": {"touchpoints.desk.service_time": "5 min"}}
    with pytest.warns(InputWarning, match="spread"):
        run = journeysim.run(journeysim.what_if(journey, options, replications=12), jobs=1, progress=None)
    answer = build_short_answer(run)
    assert answer.verdict[0].startswith('Choose "Same mean"')
    assert "also replaces the spread" in answer.verdict[0]
    assert answer.notes[0].startswith('Side effect: "Same mean"')
    assert describe_verdict(run).endswith("with a side effect")
    with use_language("zh"):
        assert "的波动" in build_short_answer(run).notes[0]


def test_changed_bookings_count_only_the_slots_that_are_taken():
    journey = {
        "journey": "Advice",
        "hours": {"mon-fri": "09:00-17:00"},
        "arrivals": {"per_hour": 1, "appointments": {"every": "30 min", "taken": 0.5}},
        "staff": {"advisers": 4},
        "touchpoints": {"advice": {"served_by": "advisers", "service_time": "10 min"}},
    }
    # Each adviser offers 16 slots, so three still have room for today's 32 bookings.
    assert not journeysim.what_if(
        journey, {"Today": {}, "Three": {"staff.advisers.count": 3}}
    ).unasked_changes
    (change,) = journeysim.what_if(journey, {"Today": {}, "One": {"staff.advisers.count": 1}}).unasked_changes
    assert change.effect == "changes the bookings from 32 to 16 a day"


CONTRACTS = """
journey: Quay
hours: {mon-fri: 09:00-17:00, sat: 09:00-12:00}
arrivals: 3 per hour
staff:
  clerks: {cost_per_hour: 30, people: {Ida: 18, Jon: 18}}
  hosts: {people: {Al: 20, Bo: 6}, shifts: {all: {people: Al, on: mon-sat}, extra: {people: Bo, on: mon}}}
touchpoints: {desk: {served_by: [clerks, hosts], service_time: 5 min}}
"""


def load_contracts(changes):
    return journeysim.what_if(read(CONTRACTS), {"Today": {}, "New": {"set": changes}})


def sum_clerks_hours(option, day):
    works = list_daily_work(option.journey, "clerks", day)
    return sum(end - start for work in works for start, end in work.spans) / 60


@pytest.mark.parametrize(
    ("typed", "moved", "hours", "day", "added"),
    [
        ("shifts.noon: {people: 1, on: mon-fri, hours: 11:00-14:00}", "Ida", 33, date(2027, 1, 5), 3),
        ("shifts: {noon: {people: 1, on: mon-fri, hours: 11:00-14:00}}", "Ida", 33, date(2027, 1, 5), 3),
        ("shifts.early: {people: 2, on: fri-sat, hours: 09:00-11:00}", "Ida and Jon", 8, date(2027, 1, 9), 4),
        ("shifts.help: {people: 1, on: every day}", "Ida and Jon", 43, date(2027, 1, 9), 3),
        ("shifts.once: {people: 1, on: 2027-02-13}", "Ida", 21, date(2027, 2, 13), 3),
    ],
)
def test_first_shift_is_filled_from_contracts_and_the_offered_line_adds_it(typed, moved, hours, day, added):
    (found,) = load_contracts(read(f"staff.clerks.{typed}")).unasked_changes
    assert found.to_document()["effect"] == (
        f"moves {moved} from their contract hours to a shift without names, "
        f"so that the group works {hours} instead of 36 hours a week"
    )
    line, journey = re.match(r"write (.*) instead", found.hint)[1], indent(CONTRACTS, "  ")
    mended = parse_scenario(f"scenario: S\njourney:{journey}options: {{Today: {{}}, New: {{{line}}}}}")
    assert not mended.warnings
    before, after = (sum_clerks_hours(option, day) for option in mended.options)
    assert after - before == added


def test_shift_without_names_is_filled_by_those_who_followed_their_contracts_in_a_planned_week():
    noon = {"staff.hosts.shifts.noon": {"people": 1, "on": "tue"}}
    shared = {"staff.hosts.people.Cy": 12}
    scenario = journeysim.what_if(read(CONTRACTS), {"Today": {}, "New": {"set": noon}}, set=shared)
    (found,) = scenario.unasked_changes
    assert found.effect.startswith("moves Cy from")


@pytest.mark.parametrize(
    "typed",
    [
        "staff.clerks.count: 1",
        "staff.clerks.count: '+1'",
        "staff.clerks.people.Kim: 12",
        "staff.clerks.people.Jon: 6",
        "staff.clerks.shifts.early: {people: Ida, on: mon-wed}",
        "staff.clerks.shifts: {all: {people: 1, on: mon-sat}}",
        "hours.sat: closed",
        "staff.hosts.shifts.extra.people: 1",
        "staff.hosts.shifts.noon: {people: 1, on: tue}",
    ],
)
def test_intended_change_of_staff_with_contracts_is_silent(typed):
    assert not load_contracts(read(typed)).unasked_changes


FULL_TIME = """
journey: Quay
arrivals: 3 per hour
staff: {clerks: {people: {Ida: 37.5, Jon: 37.5}}}
touchpoints: {desk: {served_by: clerks, service_time: 5 min}}
"""


def list_idle_warnings(shifts, more=""):
    text = FULL_TIME.replace("37.5}", f"37.5}}, {more}shifts: {{{shifts}}}")
    return [each for each in parse_journey(text).warnings if each.problem == IDLE_CONTRACTS]


def load_full_time(change):
    return parse_scenario(
        f"scenario: S\njourney:{indent(FULL_TIME, '  ')}options: {{Today: {{}}, New: {{{change}}}}}"
    )


@pytest.mark.parametrize("on", ["mon-fri", "2027-02-10"])
def test_whole_shifts_without_a_place_for_everybody_name_those_who_fill_them(on):
    (found,) = load_full_time(f"staff.clerks.shifts: {{extra: {{people: 1, on: {on}}}}}").unasked_changes
    assert found.effect.startswith("moves Ida from")


@pytest.mark.parametrize("when", ["on: mon-fri, hours: 11:00-13:00", "on: 2027-02-10"])
def test_short_shifts_draw_one_warning_in_a_map_or_an_option_and_its_hint_works(when):
    shifts = f"extra: {{people: 1, {when}}}"
    option = load_full_time(f"staff.clerks.shifts: {{{shifts}}}")
    assert len(option.unasked_changes) == 1
    assert not [each for each in option.warnings if IDLE_CONTRACTS in each.problem]
    (warning,) = list_idle_warnings(shifts)
    assert warning.found == "Ida"
    assert not list_idle_warnings(f"{shifts}, {warning.hint.partition('as in ')[2]}")


@pytest.mark.parametrize(
    ("shifts", "more"),
    [
        ("all: {people: 2, on: mon-fri, hours: 09:00-13:00}", ""),
        ("all: {people: Ida, on: mon-fri}", ""),
        ("all: {people: Ida, on: mon-fri}", "count: 1, "),
        ("all: {people: Ida, on: 2027-02-08..2027-02-12}", "absent: {2027-02-08..2027-02-12: [Jon]}, "),
    ],
)
def test_map_whose_shifts_have_a_place_for_everybody_present_is_silent(shifts, more):
    assert not list_idle_warnings(shifts, more)


def test_whole_shifts_with_a_place_for_everybody_are_silent():
    shifts = "staff.clerks.shifts: {all: {people: 2, on: mon-fri, hours: 09:00-13:00}}"
    assert not load_full_time(shifts).unasked_changes


def test_hint_does_not_drop_a_break_in_silence():
    shift = "staff.clerks.shifts.extra: {people: 1, on: DAYS, break: 45 min, between: 12:00-14:00}"
    (weekly,), (once,) = (
        load_full_time(shift.replace("DAYS", on)).unasked_changes for on in ("mon-fri", "2027-02-10")
    )
    assert "a contract has the legal break, and not this shift's" in weekly.hint
    assert not once.changes
