"""A replayed log gives the money of its own days."""

from __future__ import annotations

import json

import pytest

import journeysim
from journeysim.scenario.calendar.year_length import count_open_days_per_year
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


def read_costs(scenario):
    rows = journeysim.run(scenario, jobs=1).recommendation["rows"]
    return {row["label"]: row["cells"][-1]["value"] for row in rows if row["link"] == "money"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("days", "more", "label", "shifts"),
    [
        ([*TWO_WEEKS, 18], {"mon": 1}, "extra cost in 11 days", 3),
        ([*TWO_WEEKS, 18], {"mon": 3, "fri": 1}, "extra cost in 11 days", 11),
        (TWO_WEEKS[:3], {"mon-fri": 1}, "extra cost in 3 days", 3),
        (TWO_WEEKS, {"2027-01-12": 1}, "one-off cost", 1),
        (TWO_WEEKS, {"2027-01-14..2027-01-20": 1}, "extra cost in 10 days", 2),
    ],
)
def test_an_option_costs_its_shifts_on_the_recorded_days(tmp_path, days, more, label, shifts):
    assert read_costs(load(tmp_path, days, {"staff.tellers.more": more})) == {label: shifts * 4 * 30}


@pytest.mark.slow
@pytest.mark.parametrize(
    "change",
    [
        {"hours.fri": "closed"},
        {"staff.tellers.more": {"fri": 1}},
        {"staff.tellers.more": {"2027-06-01..2027-06-02": 1}},
    ],
)
def test_a_change_on_days_that_the_log_lacks_has_no_figure(tmp_path, change):
    assert set(read_costs(load(tmp_path, TWO_WEEKS[1:4], change)).values()) <= {None}
