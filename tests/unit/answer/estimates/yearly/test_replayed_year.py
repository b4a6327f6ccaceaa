"""A replayed log stands for the calendar's year, and the answer says when its days cannot."""

from __future__ import annotations

import json

import pytest

import journeysim
from journeysim.scenario.calendar.year_length import count_open_days_per_year
from journeysim.scenario.calendar.typical_days import has_untypical_days
from journeysim.scenario.calendar.year import count_changed_days
from journeysim.scenario.loading.scenario_loader import load_scenario

TWO_WEEKS = [4, 5, 6, 7, 8, 11, 12, 13, 14, 15]


def load(folder, days, change=None, closed=()):
    log = folder / "log.csv"
    log.write_text("arrived\n" + "".join(f"2027-01-{day:02} 10:00\n" for day in days), encoding="utf-8")
    journey = {
        "journey": "Branch",
        "hours": {"mon-fri": "09:00-13:00"} | dict.fromkeys(closed, "closed"),
        "arrivals": {"from_log": {"file": log.name, "time": "arrived"}},
        "staff": {"tellers": {"count": 1, "cost_per_hour": 30}},
        "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
    }
    options = {"Today": {}, "More": {"set": change or {"staff.tellers.count": 2}}}
    data = {"scenario": "Log", "replications": 2, "journey": journey, "options": options}
    (folder / "s.yaml").write_text(json.dumps(data), encoding="utf-8")
    return load_scenario(folder / "s.yaml")


@pytest.mark.parametrize(
    ("days", "closed", "expected"),
    [
        ([4, 5, 7, 8, *TWO_WEEKS[5:]], [], 261),
        ([4, 5, 7, 8, *TWO_WEEKS[5:]], ["2027-01-06"], 260),
        ([*TWO_WEEKS, 25, 26, 27, 28, 29], [], 261),
    ],
)
def test_a_gap_in_the_log_does_not_recur_all_year(tmp_path, days, closed, expected):
    assert round(count_open_days_per_year(load(tmp_path, days, closed=closed).baseline_option)) == expected


def read_cost(scenario):
    rows = journeysim.run(scenario, jobs=1).recommendation["rows"]
    costs = (row["cells"][-1] for row in rows if row["metric"] == "extra_cost_per_year")
    return next(costs, {}).get("value")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("days", "more", "shifts"),
    [
        ([*TWO_WEEKS, 18], {"mon": 1}, 52.2),
        ([*TWO_WEEKS, 18], {"mon": 3, "fri": 1}, 4 * 52.2),
        ([*TWO_WEEKS, 18], {"mon-fri": 1}, 261),
        (TWO_WEEKS[:3], {"mon": 1}, 52.2),
        (TWO_WEEKS[1:4], {"fri": 1}, 52.2),
        (TWO_WEEKS, {"2027-06-01..2027-06-02": 1}, 2),
        (TWO_WEEKS, {"2027-01-12": 1}, 1),
        (TWO_WEEKS, {"2027-01-14..2027-01-20": 1}, 5),
    ],
)
def test_an_option_costs_its_shifts_in_the_year(tmp_path, days, more, shifts):
    scenario = load(tmp_path, days, {"staff.tellers.more": more})
    assert read_cost(scenario) == pytest.approx(shifts * 4 * 30, rel=0.01)
    assert not has_untypical_days(scenario)


@pytest.mark.slow
def test_closing_on_days_that_the_log_lacks_has_no_figure(tmp_path):
    assert read_cost(load(tmp_path, TWO_WEEKS[1:4], {"hours.fri": "closed"})) is None


@pytest.mark.parametrize(("days", "in_year", "in_run"), [("mon", 52, 2), ("2027-01-04", 1, 1)])
def test_the_first_recorded_day_is_weighted_like_any_other(tmp_path, days, in_year, in_run):
    scenario = load(tmp_path, [4, 4, 5, 6, 7, 8, 11], {"staff.tellers.more": {days: 1}})
    assert count_changed_days(*scenario.options[::-1]) == (in_year, in_run)


@pytest.mark.parametrize(("mondays", "is_untypical"), [([4, 11], True), ([4], False)])
def test_a_lasting_change_is_qualified_if_the_log_has_too_many_busy_days(tmp_path, mondays, is_untypical):
    assert has_untypical_days(load(tmp_path, sorted(3 * mondays + [5, 6, 7, 8]))) is is_untypical


@pytest.mark.slow
def test_the_answer_admits_a_part_week_beside_a_lasting_change(tmp_path):
    change = {"staff.tellers.more": {"mon": 1}, "touchpoints.counter.service_time": "4 min"}
    answer = " ".join(str(journeysim.run(load(tmp_path, [*TWO_WEEKS, 18], change), jobs=1)).split())
    assert "The log has too many or too few of the busy days or of those on which" in answer
    assert "write days:" not in answer
