"""Opening for longer never lowers the same people's wages, and contracts and salaries are paid in full."""

from __future__ import annotations

import random
from datetime import date, timedelta

import pytest

import journeysim
from journeysim.answer.decision.findings.adverse_effects import find_worse_staff_terms
from journeysim.answer.decision.findings.closure_pay import suggest_closure_pay_line
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.branch.model.day_plan import compute_daily_staff_cost, compute_weekly_paid_hours
from journeysim.journey.checks.duties import list_daily_work
from journeysim.journey.checks.salaries import sum_over_year
from journeysim.journey.expected.closed_dates import get_actual_hours

DAYS = [date(2027, 1, 4) + timedelta(days=number) for number in range(21)]
ALL_DAY, LUNCH = "09:00-17:00", "09:00-12:00, 13:00-17:00"
EVER_LONGER = [
    "closed", "09:00-12:00", "09:00-11:30, 14:00-16:00", LUNCH, "09:00-12:00, 12:45-17:00",
    "09:00-12:00, 12:15-17:00", ALL_DAY, "08:00-19:00",
]  # fmt: skip
SATURDAY = {"hours.sat": "09:00-12:00"}
CONTRACTS = {"people": {"Anna": 37.5, "Ben": 19}}
MORNINGS = {"people": "Anna", "on": "mon-fri", "hours": "09:00-13:00"}


def make_map(tellers, hours=ALL_DAY):
    return {
        "journey": "Branch",
        "day_types": {"holiday": "2027-01-13"},
        "hours": hours if isinstance(hours, dict) else {"mon-fri": hours},
        "arrivals": "2 per hour",
        "staff": {"tellers": {"cost_per_hour": 1, **tellers}},
        "touchpoints": {"counter": {"served_by": "tellers", "service_time": {"constant": "1 s"}}},
    }


def load(journey, *changes, **settings):
    options = {"Today": {}} | {f"Option {n}": {"set": each} for n, each in enumerate(changes)}
    return journeysim.load_scenario({"scenario": "Hours", "journey": journey, "options": options, **settings})


def list_weekly_wages(journey, *changes):
    return [
        round(sum(compute_daily_staff_cost(option.journey, day).get("tellers", 0) for day in DAYS) / 3, 3)
        for option in load(journey, *changes).options
    ]


def draw_staff(luck):
    def draw_shift(people):
        times = luck.choice([{}, {"hours": ALL_DAY}, {"hours": "10:30-18:00"}])
        pause = luck.choice([{}, *({"break": n, "between": "11:30-14:30"} for n in ("30 min", "1 h"))])
        return {"people": people, "on": luck.choice(["mon-fri", "every day"]), **times, **pause}

    people = {"Anna": luck.randint(10, 45), "Ben": {"hours": luck.randint(8, 30), "on": "mon-wed"}}
    rosters = [
        {"count": {"08:00": 2, "12:30": 3}},
        {"shifts": {"one": draw_shift(3), "two": draw_shift(1)}},
        {"shifts": {"one": draw_shift(2)}, "count": 1},
        {"people": people},
        {"people": people, "count": 1},
        {"people": people, "shifts": {"one": draw_shift("Anna"), "two": draw_shift(1)}},
    ]
    return luck.choice(rosters) | luck.choice([{}, {"more": 1}, {"absent": {"tue": 1}}])


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(16))
def test_opening_for_longer_never_lowers_wages(seed):
    luck = random.Random(seed)
    levels, ladder = {"mon-thu": luck.randint(1, 3), "fri": 0, "sat": 0, "holiday": 0}, []
    for _ in range(6):
        ladder.append({days: EVER_LONGER[level] for days, level in levels.items()})
        days = luck.choice(["mon-thu", "mon-thu", *levels])
        levels[days] = min(levels[days] + luck.randint(1, 2), len(EVER_LONGER) - 1)
    written = luck.randrange(len(ladder))
    journey = make_map(draw_staff(luck), ladder[written])
    today, *wages = list_weekly_wages(journey, *({"hours": hours} for hours in ladder))
    assert wages == sorted(wages)
    assert wages[written] == today


def test_change_of_hours_cuts_only_the_paid_time_that_it_closes():
    journey = make_map({"shifts": {"full": {"people": 3, "on": "mon-fri", "hours": ALL_DAY}}}, LUNCH)
    saturday = SATURDAY | {"staff.tellers.shifts.saturday": {"people": 3, "on": "sat"}}
    long_lunch = {"hours.fri": "09:00-12:00, 14:00-17:00"}
    assert list_weekly_wages(journey, saturday, long_lunch) == [120, 129, 117]


def test_short_closure_counts_towards_a_break():
    shift = {"people": 2, "on": "mon-fri", "break": "1 h", "between": "11:30-14:30"}
    journey = make_map({"shifts": {"full": shift, "paid": MORNINGS}}, LUNCH)
    assert list_weekly_wages(journey, {"hours.mon-fri": "09:00-12:00, 12:45-17:00"}) == [90, 90]


@pytest.mark.parametrize("roster", [{}, {"count": 1}, {"shifts": {"early": MORNINGS}}])
def test_contracts_are_paid_in_full_whatever_the_hours(roster):
    closed = [{f"hours.{days}": "closed"} for days in ("fri", "holiday", "2027-01-11..2027-01-17")]
    wages = list_weekly_wages(make_map(CONTRACTS | roster), SATURDAY, {"hours.mon-fri": LUNCH}, *closed)
    assert set(wages) == {56.5}


@pytest.mark.parametrize(
    ("key", "value", "extra"),
    [
        ("people.Ben", 21, 2),
        ("more", 1, 37.5),
        ("more", -1, -37.5),
        ("people.Eva", {"hours": 30, "on": "2027-01-11..2027-01-15"}, 10),
        ("shifts.long", {"people": "Ben", "on": "mon-fri"}, 21),
    ],
)
def test_other_contracts_and_longer_shifts_change_wages(key, value, extra):
    assert list_weekly_wages(make_map(CONTRACTS), {f"staff.tellers.{key}": value}) == [56.5, 56.5 + extra]


@pytest.mark.slow
def test_notes_and_weekly_hours_agree_that_closing_cuts_no_contract():
    changes = {"hours.mon-fri": "09:00-12:00"}, {"hours.2027-01-11..2027-01-17": "closed"}
    today, *options = load(make_map(CONTRACTS), *changes).options
    for option in options:
        assert not suggest_closure_pay_line(option, today)
        assert "fewer_paid_hours" not in repr(find_worse_staff_terms(today, option))
        assert compute_weekly_paid_hours(option.journey, DAYS[:7]) == {"tellers": 56.5}


def test_check_names_the_hours_that_do_not_fit():
    def list_unused(hours):
        warnings = journeysim.load_journey(make_map(CONTRACTS, hours)).warnings
        return [each.found for each in warnings if "paid in full" in each.problem]

    assert list_unused(ALL_DAY) == []
    assert list_unused(LUNCH) == ["unused hours a week: Anna 2.5"]


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["compiled", "simpy"])
def test_unused_hours_count_in_cost_but_not_in_utilisation(engine):
    journey = make_map({"people": {"Anna": 15}}, "09:00-12:00")
    scenario = load(journey, {"staff.tellers.people.Anna": 40}, replications=2, days=5)
    result = journeysim.run(scenario, jobs=1, steps=False, engine=engine)
    today, more = (option.metrics for option in result.options)
    assert more["staff_cost_per_day"].mean == pytest.approx(8, abs=0.01)
    assert more["utilisation"].mean == today["utilisation"].mean
    assert "unplanned_hours" not in str(result.recommendation)


@pytest.mark.slow
@pytest.mark.parametrize(("start", "weeks"), [("2027-01-04", 52 + 1 / 5), ("2027-02-03", 2 / 4 + 51 + 3 / 5)])
def test_a_year_of_contracts_costs_the_same_whatever_the_holidays(start, weeks):
    """The weeks at either end count by the share of their open days that lies in the year."""
    journey = make_map(CONTRACTS, {"mon-fri": ALL_DAY, "holiday": "closed"})
    journey["day_types"] = {"holiday": "2027-02-05..2027-02-16"}
    changes = {"staff.tellers.people.Eva": 35}, {"hours.wed": "closed"}
    scenario = load(journey, *changes, start_date=start, replications=2)
    card = Scorecard(journeysim.run(scenario, jobs=1, steps=False))
    today, hire, closure = card.options
    yearly = [
        card.compute_running_cost(hire),
        card.compute_running_cost(closure),
        card.compute_total_cost(today) * card.periods_per_year,
        card.year.options[hire.name].metrics["staff_cost_per_day"].mean * card.year.days,
    ]
    expected = [35 * weeks, 0, 56.5 * weeks, 91.5 * weeks]
    assert yearly == pytest.approx(expected, abs=0.5)


@pytest.mark.slow
def test_other_hours_are_priced_by_contracts():
    scenario = load(make_map({"people": {"Anna": 20}}), {"hours.wed": "closed"}, days=5, replications=2)
    card = Scorecard(journeysim.run(scenario, jobs=1, steps=False))
    assert card.is_cost_entered(card.others[0])


@pytest.mark.parametrize("closed", ["2027-01-06", "2027-01-04..2027-01-15", "2027-03-03"])
def test_a_closed_date_leaves_the_shifts_of_other_weeks_alone(closed):
    hours = {"mon-fri": ALL_DAY, closed: "closed"}
    journey = journeysim.load_journey(make_map({"people": {"Anna": 20}}, hours))
    (work,) = list_daily_work(journey, "tellers", date(2027, 2, 1))
    assert sum(end - start for start, end in work.spans) == 4 * 60


SALARY, SHORT_DAY = 32_000, "09:00-16:00"
WITH_BREAK = {"people": 2, "on": "every day", "break": "45 min", "between": "11:00-14:00"}


def make_salaried_map(tellers, hours=SHORT_DAY):
    return make_map({}, hours) | {"staff": {"tellers": {"cost_per_year": SALARY, **tellers}}}


def count_salaries(scenario):
    """Return each option's wages in its first year, as a number of salaries."""

    def sum_wages(journey):
        def pay(day):
            return (
                sum(compute_daily_staff_cost(journey, day).values()) if get_actual_hours(journey, day) else 0
            )

        return sum_over_year(pay, scenario.baseline_option.first_date)

    return [round(sum(map(sum_wages, option.branch_maps)) / SALARY, 4) for option in scenario.options]


@pytest.mark.parametrize("roster", [{"count": 2}, {"shifts": {"day": WITH_BREAK}}, CONTRACTS])
@pytest.mark.parametrize(
    ("hours", "settings"),
    [
        (SHORT_DAY, {}),
        ({"mon-fri": LUNCH, "sat": "10:00-14:00", "2027-02-05..2027-02-16": "closed"}, {}),
        ({"mon-fri": SHORT_DAY, "holiday": "closed"}, {"start_date": "2027-01-06", "closed": ["2027-06-01"]}),
    ],
)
def test_each_person_costs_a_salary_whatever_the_holidays(roster, hours, settings):
    today, more = count_salaries(
        load(make_salaried_map(roster, hours), {"staff.tellers.more": 1}, **settings)
    )
    assert today == 2
    if roster is not CONTRACTS:  # of which one more is a copy of a shift, and not of the mean
        assert more == 3


@pytest.mark.parametrize("seed", range(6))
def test_a_salary_pays_its_wage_for_longer_hours_and_stays_whole_for_shorter_ones(seed):
    luck = random.Random(seed)
    staff, (usual, *others) = draw_staff(luck), luck.sample(EVER_LONGER[2:], 3)
    changes = [{"hours.mon-fri": hours} for hours in others]
    wage = load(make_salaried_map(staff, usual)).baseline_option.journey.staff["tellers"].cost_per_hour
    hourly = list_weekly_wages(make_map(staff | {"cost_per_hour": wage}, usual), *changes)
    whole = [max(each, hourly[0]) for each in hourly]
    assert list_weekly_wages(make_salaried_map(staff, usual), *changes) == pytest.approx(whole, abs=0.01)


@pytest.mark.parametrize("roster", [{"count": 2}, {"shifts": {"day": WITH_BREAK}}, CONTRACTS | {"count": 3}])
def test_closing_saves_nothing_on_salaries(roster):
    changes = [
        {"hours.mon-fri": "09:00-15:00"},
        {"hours.mon": "closed"},
        {"hours.thu": "closed", "hours.sat": SHORT_DAY},
        {"hours.2027-02-05..2027-02-23": "closed"},
        {"day_types.holiday": ["2027-01-04", "2027-01-13", "2027-12-31"]},
    ]
    journey = make_salaried_map(roster, {"mon-fri": SHORT_DAY, "holiday": "closed"})
    today, *others = count_salaries(load(journey, *changes, start_date="2027-01-04"))
    assert others == [today] * len(changes)


def test_a_salary_stays_whole_with_a_longer_break_or_a_shift_that_is_cut_to_the_new_hours():
    path, shorter = "staff.tellers.shifts.day", {"hours.mon-fri": "09:00-15:00"}
    changes = [
        {f"{path}.break": "90 min"},
        shorter | {f"{path}.hours": "09:00-15:00"},
        {f"{path}.hours": "09:00-14:45"},  # 5 instead of 6.25 paid hours
    ]
    journey = make_salaried_map({"shifts": {"day": WITH_BREAK | {"hours": SHORT_DAY}}})
    assert count_salaries(load(journey, *changes)) == [2, 2, 2, 1.6]


def test_a_holiday_on_the_first_day_does_not_lower_a_salary():
    journey = make_salaried_map({"count": 1}, {"mon-fri": SHORT_DAY, "2027-01-01": "closed"})
    today = load(journey).baseline_option
    wages = sum(compute_daily_staff_cost(today.journey, day.date)["tellers"] for day in today.days)
    assert wages == pytest.approx(SALARY, rel=0.001)


def test_with_shorter_hours_a_person_still_costs_a_salary():
    changes = ({"hours.mon-fri": "09:00-12:00", "staff.tellers.count": n} for n in (1, 3))
    assert count_salaries(load(make_salaried_map({"count": 2}), *changes)) == [2, 1, 3]


@pytest.mark.parametrize(
    "hours", [{"hours.mon-fri": "09:00-12:00"}, {"hours.mon": "closed", "hours.wed": "closed"}]
)
@pytest.mark.parametrize("until", ["2027-02-01", "2027-03-10"])
def test_closing_for_a_period_saves_nothing_on_salaries(hours, until):
    options = {"Today": {}, "Less": {"set": hours, "period": {"from": "2027-02-01", "until": until}}}
    scenario = load(make_salaried_map({"count": 2}), market={"customers": 300}, options=options)
    days = [DAYS[0] + timedelta(days=number) for number in range(91)]
    today, less = (
        sum(sum(compute_daily_staff_cost(option.our_branches[0].on(day), day).values()) for day in days)
        for option in scenario.options
    )
    assert less == pytest.approx(today)


@pytest.mark.slow
def test_the_answer_gives_the_freed_hours_without_a_price():
    journey = make_salaried_map({"count": 3}, ALL_DAY)
    result = journeysim.run(load(journey, {"hours.mon-fri": SHORT_DAY}, replications=2), jobs=1, steps=False)
    card = Scorecard(result)
    assert card.compute_running_cost(card.others[0]) == pytest.approx(0, abs=1)
    assert card.is_cost_entered(card.others[0])
    text = " ".join(str(result).split())
    assert "frees 783 hours a year" in text
    assert "not paid while" not in text


@pytest.mark.parametrize(
    ("tellers", "hours", "salaries"),
    [
        ({"count": 1}, "08:00-18:00", 50 / 40),
        ({"count": 1, "kind": "machine"}, "08:00-18:00", 1),
        ({"shifts": {"early": MORNINGS}}, SHORT_DAY, 20 / 35),
        ({"count": 2, "people": {"Anna": 21}}, SHORT_DAY, 1 + 49 / 35),
        ({"count": 1}, {"2027-01-04..2027-01-08": SHORT_DAY}, 7 / 365.25),
    ],
)
def test_a_salary_buys_the_usual_week(tellers, hours, salaries):
    scenario = load(make_salaried_map(tellers, hours), days=5)
    assert count_salaries(scenario) == [round(salaries, 4)]


def test_the_baseline_decides_what_a_salary_buys():
    longer = {"hours.mon-fri": ALL_DAY}
    new_group = {"staff.temps": {"count": 1, "cost_per_year": SALARY, "serves": "counter"}}
    doubled = {"staff.tellers.cost_per_year": 2 * SALARY}
    journey = make_salaried_map({"count": 1})
    scenario = load(journey, longer, longer | new_group, longer | doubled)
    assert count_salaries(scenario) == pytest.approx([1, 8 / 7, 16 / 7, 16 / 7], abs=1e-4)
    assert count_salaries(load(journey, longer, baseline="Option 0")) == [1, 1]
    assert count_salaries(load(journey, set=longer)) == [1]


def test_each_branch_has_its_own_wage_also_outside_a_period():
    branches = {"Town": {"customers": 300}, "Village": {"customers": 300}}
    longer = {"set": {"branches.Village.hours.mon-fri": SHORT_DAY}, "period": {"from": "2027-02-01"}}
    scenario = load(
        make_salaried_map({"count": 1}),
        market={"branches": branches, "months": 2},
        set={"branches.Village.hours.mon-fri": "09:00-12:30"},
        options={"Today": {}, "Longer": longer},
    )
    assert count_salaries(scenario) == [2, 3]
    village = scenario.options[1].our_branches[1]
    assert village.usual.staff["tellers"].cost_per_hour == village.journey.staff["tellers"].cost_per_hour


@pytest.mark.slow
@pytest.mark.parametrize("start", ["2027-01-04", "2027-02-03"])
def test_the_answer_charges_a_salary_for_one_more_person(start):
    journey = make_salaried_map({"count": 2}, {"mon-fri": SHORT_DAY, "2027-02-05..2027-02-16": "closed"})
    scenario = load(journey, {"staff.tellers.count": 3}, start_date=start, replications=2)
    card = Scorecard(journeysim.run(scenario, jobs=1, steps=False))
    paid_days = 5 * 365.25 / 7 - 8  # those of an average year, whereas the simulated one has 253
    assert card.compute_running_cost(card.others[0]) == pytest.approx(SALARY * 253 / paid_days, abs=1)
