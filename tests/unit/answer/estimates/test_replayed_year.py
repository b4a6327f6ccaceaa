"""A replayed log stands for the calendar's year, and the answer says when its days cannot."""

from __future__ import annotations

import json

import pytest

import journeysim
from journeysim.answer.estimates.year import count_open_days_per_year
from journeysim.scenario.scenario_loader import load_scenario
from journeysim.scenario.typical_days import has_untypical_days

TWO_WEEKS = [4, 5, 6, 7, 8, 11, 12, 13, 14, 15]


def load(folder, days, on="mon", closed=()):
    log = folder / "log.csv"
    log.write_text("arrived\n" + "".join(f"2027-01-{day:02} 10:00\n" for day in days), encoding="utf-8")
    journey = {
        "journey": "Branch",
        "hours": {"mon-fri": "09:00-13:00"} | dict.fromkeys(closed, "closed"),
        "arrivals": {"from_log": {"file": log.name, "time": "arrived"}},
        "staff": {"tellers": {"count": 1, "cost_per_hour": 30}},
        "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
    }
    options = {"Today": {}, "More": {"set": {"staff.tellers.more": {on: 1}}}}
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


@pytest.mark.parametrize(
    ("more_days", "on", "expected"),
    [([], "mon", False), ([18], "mon", True), ([18], "mon-fri", False), ([], "2027-01-12", True)],
)
def test_an_option_must_act_on_its_share_of_the_log(tmp_path, more_days, on, expected):
    assert has_untypical_days(load(tmp_path, TWO_WEEKS + more_days, on)) == expected


@pytest.mark.slow
def test_the_answer_admits_a_part_week(tmp_path):
    answer = " ".join(str(journeysim.run(load(tmp_path, [*TWO_WEEKS, 18]), jobs=1)).split())
    assert "The log has too many or too few of the days" in answer
    assert "write days:" not in answer
