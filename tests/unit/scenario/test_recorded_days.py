"""Maps with recorded days: a run uses them if they cover the question, and otherwise the typical day."""

from __future__ import annotations

from collections import Counter
from datetime import date, timedelta

import numpy as np
import polars as pl
import pytest

from journeysim.answer.finished_run import run
from journeysim.answer.recommendation import describe_basis
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.sampling.catchment import assign_log_day
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.branch.simulate import simulate_replication
from journeysim.errors import InputError
from journeysim.journey.load import load_journey
from journeysim.roster.map_file import write_shifts
from journeysim.scenario.calendar.option_calendar import find_calendar
from journeysim.scenario.loading.scenario_loader import load_scenario, scenario_from_journey, what_if
from journeysim.search.ranking import reload_scenario
from journeysim.search.sensitivity_analysis import plan_sensitivity, select_ranges

pytestmark = pytest.mark.rough_npv

MAP = """\
journey: Two days on record
hours: {open: 09:00, close: 12:00}
segments: {all: {share: 1}}
needs: {cash: {share: 1, start: counter}}
arrivals: {per_hour: 30}
staff: {tellers: {count: {09:00: 3, 10:00: 4}, serves: [line]}}
queues: {line: {}}
touchpoints: {counter: {stage: Serve, queue: line, service_time: {constant: 2 min}}}
recorded:
  arrivals: {from_log: {file: came.csv, time: at, need: need}}
  staff:
    tellers:
      count: {file: roster.csv, day: date, time: from, count: tellers}
      usual: {09:00: 3, 10:00: 4}
"""
MONDAY, TUESDAY = date(2027, 3, 1), date(2027, 3, 2)


@pytest.fixture
def path(tmp_path):
    came = [
        f"{day} {9 + minute // 60:02}:{minute % 60:02},cash"
        for day in (MONDAY, TUESDAY)
        for minute in range(150)
    ]
    (tmp_path / "came.csv").write_text("\n".join(["at,need", *came]))
    (tmp_path / "roster.csv").write_text(
        f"date,from,tellers\n{MONDAY},09:00,1\n{MONDAY},11:00,2\n{TUESDAY},09:00,4\n"
    )
    (tmp_path / "map.yaml").write_text(MAP)
    return tmp_path / "map.yaml"


def on_duty(journey):
    return [[count for _, count in journey.roster_on("tellers", day)] for day in (MONDAY, TUESDAY)]


def test_run_uses_recorded_days_and_rosters(path):
    (today,) = load_scenario(path).options
    assert [day.date for day in today.days] == [MONDAY, TUESDAY]
    assert on_duty(today.journey) == [[1, 2], [4]]
    assert load_journey(path).arrivals.recorded is None


@pytest.mark.parametrize(
    ("roster", "people"),
    [("count: 5", [[5], [5]]), ("shifts: {early: {people: 2, on: mon, hours: 09:00-12:00}}", [[2, 0], []])],
)
def test_roster_edited_in_map_applies_to_recorded_days(path, roster, people):
    text = MAP.replace("count: {09:00: 3, 10:00: 4}, serves", f"{roster}, serves")
    path.write_text(text)
    (today,) = load_scenario(path).options
    assert today.journey.arrivals.recorded is not None
    assert on_duty(today.journey) == people
    (today,) = scenario_from_journey(load_journey(path).patched({"arrivals.volume_factor": 2})).options
    assert on_duty(today.journey) == people


def test_recorded_rosters_apply_if_usual_key_is_missing(path):
    text = MAP.replace("      usual: {09:00: 3, 10:00: 4}\n", "")
    path.write_text(text.replace("count: {09:00: 3, 10:00: 4}", "count: 5"))
    (today,) = load_scenario(path).options
    assert on_duty(today.journey) == [[1, 2], [4]]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("count", "people"),
    [
        ("+1", [[2, 3], [5]]),
        (-1, [[0, 1], [3]]),
        ("-1", [[0, 1], [3]]),
        (5, [[5], [5]]),
        ({"09:00": 2}, [[2], [2]]),
    ],
)
def test_relative_staff_changes_start_from_recorded_roster(path, count, people):
    changed = load_journey(path).patched({"staff.tellers.count": count})
    (today,) = scenario_from_journey(changed).options
    assert on_duty(today.journey) == people
    (today,) = load_scenario(path, changes=[f"staff.tellers.count={count}".replace("'", "")]).options
    assert on_duty(today.journey) == people


BY_SHIFTS = "shifts: {full: {people: 3, on: every day, break: 30 min, between: 10:00-11:30}}"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "monday"),
    [
        ("staff.tellers.cost_per_hour=1", [(540, 1), (660, 2)]),
        # The extra teller has a break.
        ("staff.tellers.count=+1", [(540, 2), (600, 1), (630, 2), (660, 3)]),
        ("staff.tellers.shifts.full.people=4", [(540, 2), (600, 1), (630, 2), (660, 3)]),
        ("staff.tellers.count.tue=+1", [(540, 1), (660, 2)]),
    ],
)
def test_shift_changes_carry_over_to_recorded_roster(path, change, monday):
    text = MAP.replace("count: {09:00: 3, 10:00: 4}, serves", f"{BY_SHIFTS}, serves")
    path.write_text(text.replace("usual: {09:00: 3, 10:00: 4}", BY_SHIFTS))
    (today,) = load_scenario(path, changes=[change]).options
    assert today.journey.arrivals.recorded is not None
    roster = [step for step in today.journey.roster_on("tellers", MONDAY) if step[0] < 720]
    assert [step for at, step in enumerate(roster) if at == 0 or step[1] != roster[at - 1][1]] == monday
    setting, value = change.split("=")
    value = value if value.startswith("+") else int(value)
    (same,) = scenario_from_journey(load_journey(path).patched({setting: value})).options
    assert [step for step in same.journey.roster_on("tellers", MONDAY) if step[0] < 720] == roster


@pytest.mark.slow
def test_plain_count_starts_from_the_usual_number_of_the_roster_that_it_changes(path):
    """That is 4 on the recorded days, which a scenario simulates, and 3 in the map's own shifts."""
    text = MAP.replace("count: {09:00: 3, 10:00: 4}, serves", f"{BY_SHIFTS}, serves")
    path.write_text(text.replace("usual: {09:00: 3, 10:00: 4}", BY_SHIFTS))
    plain, relative = (load_scenario(path, changes=[f"staff.tellers.count={n}"]) for n in ("5", "+1"))
    assert on_duty(plain.options[0].journey) == on_duty(relative.options[0].journey)
    plain, relative = (load_journey(path).patched({"staff.tellers.count": n}) for n in (5, "+2"))
    assert plain.staff == relative.staff


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "held"),
    [
        ("arrivals.volume_factor=1.5", True),
        ("touchpoints.counter.service_time.constant=3 min", True),
        ("segments.all.patience={constant: 9 min}", True),
        ("staff.tellers.serves=[line]", True),
        ("arrivals.per_hour=40", False),
        ("arrivals.day_cv=0.2", False),
        ("hours={open: 09:00, close: 15:00}", False),
        ("hours={open: 09:30, close: 11:00}", True),
        ("hours={mon: 09:00-12:00, tue: 09:00-12:30}", False),
        ("staff.tellers.count.11:00=5", False),
        ("staff.tellers.absent.mon=1", False),
        ("staff.tellers.sickness_rate=0.1", False),
        ("needs.cash.share=1", True),
    ],
)
def test_changes_beyond_recorded_days_use_typical_day(path, change, held):
    (today,) = load_scenario(path, changes=[change]).options
    assert (today.journey.arrivals.recorded is not None) == held


COINS = (
    "options: {Today: {}, A machine: {set: {needs.cash.share: 0.3, "
    "needs.coins: {share: 0.2, start: machine}, "
    "touchpoints.machine: {stage: Serve, service_time: {constant: 1 min}}}}}\n"
)


@pytest.fixture
def of_two_needs(path):
    """Return the map path with recorded needs of 60% cash and 40% advice."""
    rows = (path.parent / "came.csv").read_text().splitlines()
    needs = ["cash" if number % 5 < 3 else "advice" for number in range(len(rows) - 1)]
    rows = [rows[0], *(row.replace("cash", need) for row, need in zip(rows[1:], needs, strict=True))]
    (path.parent / "came.csv").write_text("\n".join(rows))
    needs = "{cash: {share: 0.6, start: counter}, advice: {share: 0.4, start: counter}}"
    path.write_text(MAP.replace("{cash: {share: 1, start: counter}}", needs))
    (path.parent / "s.yaml").write_text(f"scenario: S\njourney: map.yaml\n{COINS}")
    return path


def compute_need_shares(journey):
    recorded = journey.arrivals.recorded
    return dict(zip(journey.needs, np.bincount(recorded.need) / recorded.need.size, strict=True))


@pytest.mark.slow
@pytest.mark.parametrize(("cash", "coins"), [(0.4, 0.2), (0.38, 0.19), (0.42, 0.21)])
def test_option_reassigns_needs_of_recorded_customers(of_two_needs, cash, coins):
    """This also works if the option was written for a month with a slightly different share of cash."""
    text = (of_two_needs.parent / "s.yaml").read_text()
    text = text.replace("share: 0.3", f"share: {cash}").replace("share: 0.2", f"share: {coins}")
    (of_two_needs.parent / "s.yaml").write_text(text)
    today, machine = load_scenario(of_two_needs.parent / "s.yaml").options
    assert compute_need_shares(today.journey) == pytest.approx({"cash": 0.6, "advice": 0.4})
    assert compute_need_shares(machine.journey) == pytest.approx(
        {"cash": 0.4, "advice": 0.4, "coins": 0.2}, abs=0.005
    )
    changes = {
        "needs.cash.share": cash,
        "needs.coins": {"share": coins, "start": "counter"},
    }
    (same,) = scenario_from_journey(load_journey(of_two_needs).patched(changes)).options
    assert compute_need_shares(same.journey) == compute_need_shares(machine.journey)


@pytest.mark.slow
def test_shares_not_summing_to_one_are_rejected(of_two_needs):
    with pytest.raises(InputError, match=r"found 0\.9, hint: the total is 0\.1 too low"):
        load_scenario(of_two_needs.parent / "s.yaml")
    with pytest.raises(InputError, match=r"found 0\.97"):
        load_scenario(of_two_needs, changes=["needs.cash.share=0.57"])


def test_instead_requires_known_needs(of_two_needs):
    changed = of_two_needs.read_text().replace("need: need}", "need: need, instead: {cash: {advise: 0.3}}}")
    of_two_needs.write_text(changed)
    with pytest.raises(InputError, match=r"instead: unknown need, found advise, hint: did you mean advice\?"):
        load_scenario(of_two_needs)


def test_shifts_written_to_map_apply_to_recorded_days(path):
    assert write_shifts(path, {"staff.tellers": {"count": 6}}) == (path, True)
    (today,) = load_scenario(path).options
    assert on_duty(today.journey) == [[6], [6]]


PLANNED, NEW = "2027-03-08..2027-03-12", {"2027-03-08 1": {"people": 1, "on": "2027-03-08"}}


@pytest.mark.parametrize(
    ("roster", "usual", "with_week"),
    [
        (
            "shifts: {all day: {people: 3, on: mon-fri}}",
            "shifts: {all day: {people: 3, on: mon-fri}}",
            {"shifts": {"all day": {"people": 3, "on": "mon-fri", "except": [PLANNED]}, **NEW}},
        ),
        # These cases use the format of earlier versions.
        ("count: 3", "usual: 3", {"count": {"every day": 3, PLANNED: 0}, "shifts": NEW}),
        (
            "count: {mon: 3, tue: 4}",
            "usual: {mon: 3, tue: 4}",
            {"count": {"mon": 3, "tue": 4, PLANNED: 0}, "shifts": NEW},
        ),
    ],
)
def test_planned_week_preserves_recorded_roster_on_other_dates(path, roster, usual, with_week):
    hours = MAP.replace("{open: 09:00, close: 12:00}", "{mon-tue: 09:00-12:00}")
    text = hours.replace("count: {09:00: 3, 10:00: 4}", roster).replace("usual: {09:00: 3, 10:00: 4}", usual)
    path.write_text(text)
    assert write_shifts(path, {"staff.tellers": with_week}) == (path, True)
    (today,) = load_scenario(path).options
    assert on_duty(today.journey) == [[1, 2], [4]]


def test_absence_is_not_subtracted_twice(path):
    """The recorded roster already excludes absentees, so `absent` applies only to the typical roster."""
    text = MAP.replace("count: {09:00: 3, 10:00: 4}, serves", f"{BY_SHIFTS}, absent: {{{MONDAY}: 1}}, serves")
    path.write_text(text.replace("usual: {09:00: 3, 10:00: 4}", BY_SHIFTS))
    (today,) = load_scenario(path).options
    assert on_duty(today.journey) == [[1, 2], [4]]
    assert [max(day) for day in on_duty(load_journey(path))] == [2, 3]


@pytest.mark.slow
def test_options_share_days_and_answer_states_which(path):
    longer = "scenario: S\njourney: map.yaml\nreplications: 2\noptions: {Today: {}, B: {set: {CHANGE}}}\n"
    for change, expected in (
        ("arrivals.per_hour: 9", "a typical day"),
        ("arrivals.volume_factor: 2", "staffing recorded from"),
    ):
        (path.parent / "s.yaml").write_text(longer.replace("CHANGE", change))
        scenario = load_scenario(path.parent / "s.yaml")
        assert len({option.journey.arrivals.recorded is None for option in scenario.options}) == 1
        assert any(expected in line for line in describe_basis(run(scenario, jobs=1, progress=None), None))
    (path.parent / "s.yaml").write_text("scenario: S\njourney: map.yaml\ndays: 3\n")
    assert len(load_scenario(path.parent / "s.yaml").options[0].days) == 3
    (path.parent / "s.yaml").write_text("scenario: S\njourney: map.yaml\ndays: 1\n")
    assert [day.date for day in load_scenario(path.parent / "s.yaml").options[0].days] == [MONDAY]


def simulate_arrivals(path, scale, replication=0, **hours):
    """Return the arrival time of each visit on both days, by visit id."""
    changes = [
        f"arrivals.volume_factor={scale}",
        *(f"hours={{{day}: '{text}'}}" for day, text in hours.items()),
    ]
    (today,) = load_scenario(path, changes=changes).options
    result = simulate_replication(
        today.journey, today.days, seed=1, replication=replication, target_wait_min=5, keep_steps=True
    )
    return dict(result.steps.select("visit_id", "joined_min").iter_rows())


@pytest.mark.slow
def test_scaling_up_keeps_recorded_customers_and_adds_others(path):
    came, more, most = (simulate_arrivals(path, scale) for scale in (1, 1.1, 2.5))
    assert (len(came), len(more), len(most)) == (300, 330, 750)
    assert came.items() < more.items() < most.items()
    assert simulate_arrivals(path, 1.1, replication=1).keys() == more.keys()
    assert len(simulate_arrivals(path, 0.9)) == 270
    assert simulate_arrivals(path, 0.9).items() < came.items()
    added = [minute for visit, minute in more.items() if visit not in came]
    assert all(minute % 1 > 0 and 540 <= minute < 720 for minute in added)


@pytest.mark.parametrize("scale", [1, 2])
def test_recorded_arrivals_during_new_break_are_dropped(path, scale):
    minutes = simulate_arrivals(path, scale, mon="09:00-10:00, 11:00-12:00").values()
    assert len(minutes) == 90 * scale
    assert not any(600 <= minute < 660 for minute in minutes)


@pytest.mark.slow
def test_sensitivity_varies_recorded_roster_by_one(path):
    scenario = load_scenario(path)
    ranges = select_ranges(scenario, "wait_mean_min", ["staff.tellers.count=-1..+1"])
    ends = plan_sensitivity(scenario, [scenario.baseline_option], ranges).scenario.options[1:]
    assert [on_duty(end.journey) for end in ends] == [[[0, 1], [3]], [[2, 3], [5]]]


@pytest.mark.slow
def test_recorded_weeks_repeat_in_market(path):
    """Friday is busy in the first recorded week and Monday in the second. Both options get the same weeks."""
    rows = ["at,need"]
    for week, busy in ((0, 4), (1, 0)):
        for day in range(5):
            visits = 60 if day == busy else 6
            date_ = MONDAY + timedelta(days=7 * week + day)
            rows += [f"{date_} {9 + n * 2 // 60:02}:{n * 2 % 60:02},cash" for n in range(visits)]
    (path.parent / "came.csv").write_text("\n".join(rows))
    days = [MONDAY + timedelta(days=day) for day in (0, 1, 2, 3, 4, 7, 8, 9, 10, 11)]
    (path.parent / "roster.csv").write_text(
        "\n".join(["date,from,tellers", *(f"{day},09:00,4" for day in days)])
    )
    market = "market: {customers: 500, months: 3, warm_up_months: 1, rivals: {B: {share: 0.3}}}"
    options = "options: {Today: {}, More: {set: {staff.tellers.count: +1}}}"
    (path.parent / "s.yaml").write_text(
        f"scenario: S\njourney: map.yaml\n{market}\n{options}\nreplications: 2\n"
    )
    steps = run(path.parent / "s.yaml", jobs=1, progress=None).steps
    of_day = steps.group_by("option", "replication", "date").agg(pl.col("visit_id").n_unique())
    busy = of_day.filter(pl.col("visit_id") > 25)
    assert set(busy["date"].dt.weekday()) == {1, 5}
    by_option = [set(part.select("replication", "date").iter_rows()) for _, part in busy.group_by("option")]
    assert by_option[0] == by_option[1]
    first, second = ({day for number, day in by_option[0] if number == replication} for replication in (0, 1))
    assert first != second


@pytest.mark.parametrize(
    "rest",
    [
        "remove: [recorded]",
        "remove: [recorded]\nmarket: {customers: 2000}",
        "days: 2\noptions: {Today: {}, Usual: {remove: [recorded]}}",
        "remove: [recorded]\noptions: {Today: {}, Usual: {remove: [recorded]}}",
    ],
)
def test_removing_recorded_days_gives_all_options_typical_day(path, rest):
    file = path.with_name("usual.yaml")
    file.write_text(f"scenario: Usual\njourney: map.yaml\n{rest}\n")
    scenario = load_scenario(file)
    for loaded in (scenario, reload_scenario(scenario.settings, scenario.files)):
        for option in loaded.options:
            assert option.journey.arrivals.recorded is None
            assert option.journey.arrivals.per_hour == 30


def test_removing_missing_recorded_days_is_rejected(path):
    path.write_text(MAP.partition("recorded:")[0])
    file = path.with_name("usual.yaml")
    file.write_text("scenario: Usual\njourney: map.yaml\nremove: [recorded]\n")
    with pytest.raises(InputError, match="nothing to remove"):
        load_scenario(file)


def test_only_a_closed_date_of_the_log_is_drawn_again(path):
    mondays = [date(2027, 1, day) for day in (11, 18, 25)]  # the second is a holiday
    path.with_name("came.csv").write_text("\n".join(["at", *(f"{day} 09:30" for day in mondays)]))
    text = MAP.partition("recorded:")[0].replace("per_hour: 30", "from_log: {file: came.csv, time: at}")
    path.write_text(
        text.replace("open: 09:00, close: 12:00}", "mon: 09:00-12:00, holiday: closed}\ncountry: US")
    )
    journey, streams = load_journey(path), RandomStreams(1, 0)
    log = journey.arrivals.recorded
    days = [OpenDay(7 * week, MONDAY + timedelta(weeks=week)) for week in range(600)]
    draws = Counter(
        (assign_log_day(day, log, streams).log_day, assign_log_day(day, log, streams, journey).log_day)
        for day in days
    )
    assert draws == pytest.approx({(0, 0): 200, (1, 0): 100, (1, 2): 100, (2, 2): 200}, abs=35)


@pytest.mark.parametrize(
    ("dates", "is_replayed"),
    [("2027-03-02", True), ("2027-06-01..2027-06-30", False)],
    ids=["logged", "June"],
)
def test_an_option_on_dates_that_the_log_lacks_gets_the_typical_days(path, dates, is_replayed):
    scenario = what_if(path, {"Today": {}, "Help": {f"staff.tellers.more.{dates}": 1}})
    today, helped = scenario.options
    assert bool(today.journey.arrivals.recorded) == is_replayed
    assert find_calendar(helped, today).changed_dates


@pytest.mark.slow
def test_a_saved_run_on_dates_that_the_log_lacks_loads_again(path):
    options = {"Today": {}, "Help": {"staff.tellers.more.2027-06-01": 1}}
    saved = run(what_if(path, options, replications=1), out=path.parent / "runs", jobs=1, steps=False)
    assert load_scenario(saved.folder / "scenario.yaml").baseline_option.simulates_year
