"""The weeks of a simulated year whose steps are kept, and which pictures simulate again."""

from __future__ import annotations

from dataclasses import replace
from datetime import date
from typing import Any

import polars as pl
import pytest
from polars.testing import assert_frame_equal

import journeysim
from journeysim.experience.ledger import SO_FAR
from journeysim.language import use_language
from journeysim.market.settings import DateRange
from journeysim.report.drawing import build_slide
from journeysim.running.kept_weeks import describe_kept_steps, find_kept_weeks, find_pictured_weeks
from journeysim.running.replayed_weeks import replay_weeks
from journeysim.running.tasks import build_branch_tasks
from journeysim.scenario.loading.scenario_loader import load_scenario
from journeysim.scenario.scenario import Scenario

JANUARY, MARCH, DECEMBER = "2027-01-01..2027-01-31", "2027-03-01..2027-03-31", "2027-12-01..2027-12-31"
COUNTER = {"served_by": "tellers", "service_time": "25 min"}
ONE_VISIT = {"counter": COUNTER}
TWO_VISITS = {"counter": COUNTER | {"next": [{"to": "sign", "after": "10 days"}]}, "sign": COUNTER}


def load_shop(
    per_hour: float, *, busy: str = DECEMBER, helped: tuple[str, ...] = (), **keys: Any
) -> Scenario:
    journey = {
        "journey": "Shop",
        "arrivals": {"per_hour": per_hour, "day_factor": {busy: 2}},
        "patience": "5-15 min",
        "staff": {"tellers": {"count": max(1, round(per_hour))}},
        "touchpoints": keys.pop("touchpoints", ONE_VISIT),
    }
    options = {"Today": {}} | {dates: {"staff.tellers.more": {dates: 1}} for dates in helped}
    return load_scenario(
        {"scenario": "Help", "journey": journey, "options": options, "start_date": "2027-01-01"} | keys
    )


@pytest.fixture(scope="module")
def december() -> journeysim.Run:
    return journeysim.run(load_shop(1.5, helped=(DECEMBER,)), replications=2)


@pytest.mark.parametrize(("per_hour", "weeks"), [(2, 24), (50, 11), (500, 4)])
def test_busier_maps_keep_fewer_weeks(per_hour: float, weeks: int) -> None:
    kept = find_kept_weeks(load_shop(per_hour))
    assert kept is not None
    assert (kept.last - kept.first).days + 1 == 7 * weeks


def test_a_run_of_less_than_a_year_keeps_all_days() -> None:
    assert find_kept_weeks(load_shop(500, days=200)) is None


def test_a_busy_january_does_not_stand_for_the_year() -> None:
    kept = find_kept_weeks(load_shop(500, busy=JANUARY))
    assert kept is not None
    assert kept.first > date(2027, 1, 25)


def test_a_picture_shows_its_option_even_if_the_kept_weeks_show_another() -> None:
    scenario = load_shop(500, helped=(MARCH, DECEMBER))
    today, march, december = scenario.options
    kept, late = find_kept_weeks(scenario), find_pictured_weeks(scenario, [today, december])
    assert kept is not None
    assert date(2027, 3, 15) in kept
    assert find_pictured_weeks(scenario, [today]) == find_pictured_weeks(scenario, [today, march]) == kept
    assert late is not None
    assert date(2027, 12, 15) in late


@pytest.mark.slow
@pytest.mark.parametrize("touchpoints", [ONE_VISIT, TWO_VISITS], ids=["one visit", "open cases"])
def test_replayed_weeks_are_those_of_the_whole_year(touchpoints: dict[str, Any]) -> None:
    weeks = DateRange(date(2027, 3, 1), date(2027, 3, 28))
    (task,) = build_branch_tasks(load_shop(1, touchpoints=touchpoints), steps=SO_FAR)
    year, part = task.run_replication(1)[0].steps, replay_weeks(task, 1, weeks)
    assert year is not None
    assert part is not None

    def list_contacts(ledger: pl.DataFrame) -> pl.DataFrame:
        contacts = ledger.filter(
            pl.col("joined").dt.date().is_between(weeks.first, weeks.last), kind="contact"
        )
        columns = "case_id", "contact", "joined", "started", "ended", "outcome", "case_outcome", "case_score"
        return contacts.select(columns).sort("case_id", "contact")

    assert_frame_equal(list_contacts(part), list_contacts(year))
    assert part.filter(contact=1, kind="contact")["day"].min() == 0
    has_open_cases = touchpoints is TWO_VISITS
    assert (part["day"] < 0).any() == part["ended"].has_nulls() == has_open_cases


@pytest.mark.slow
def test_steps_cover_the_weeks_that_the_note_names(december: journeysim.Run) -> None:
    kept = find_kept_weeks(december.scenario)
    assert kept is not None
    dates = {day.date for day in december.scenario.baseline_option.days}
    assert set(december.steps["date"]) == {day for day in dates if day in kept}
    assert date(2027, 12, 24) in kept
    (note,) = describe_kept_steps(december)
    assert f"to {kept.last.day} December 2027 of each simulation" in note
    assert f"to {kept.last.day} December 2027)" in december.plot("waits").get_suptitle()
    with use_language("zh"):
        assert f"{kept.first} 至 {kept.last}" in describe_kept_steps(december)[0]
    assert describe_kept_steps(replace(december, _steps=None)) == []


@pytest.mark.slow
def test_a_slide_names_its_weeks_and_ends_at_the_figure_of_the_year(december: journeysim.Run) -> None:
    slide = build_slide(december, compare=DECEMBER)
    assert "December 2027" in slide.notes[0]
    for tally, name in zip(slide.figures.tallies, december, strict=True):
        assert tally.sample.ledger["joined"].dt.month().min() == 7
        assert tally.dissatisfied.value == pytest.approx(1 - december[name]["good_visits_fraction"])


@pytest.mark.slow
def test_the_animation_shows_a_day_on_which_the_option_acts(december: journeysim.Run) -> None:
    assert "Shown: 2027-12-" in journeysim.animate(december, DECEMBER).html


@pytest.mark.slow
@pytest.mark.usefixtures("with_reuse")
def test_reuse_does_not_mix_the_steps_of_different_weeks(december: journeysim.Run) -> None:
    journeysim.run(load_shop(1.5), replications=2)
    assert journeysim.run(december.scenario).steps.equals(december.steps)
