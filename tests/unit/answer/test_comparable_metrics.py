"""Options that turn customers away, or are open on other days: what an answer makes of their numbers."""

from __future__ import annotations

import re
from dataclasses import replace

import polars as pl
import pytest
from tests.support.small_branch import ADVICE_MAP, ADVISERS, small_scenario

from journeysim.answer.caveats import describe_adverse_effects, describe_basis
from journeysim.answer.comparison import count_open_days_per_year
from journeysim.answer.finished_run import Run, run
from journeysim.answer.headline import build_headline_table
from journeysim.answer.metric_columns import select_headline_columns
from journeysim.answer.recommendation import describe_main_effects, recommend_option
from journeysim.answer.tables import DataTable, build_differences_table, build_options_table
from journeysim.language import use_language
from journeysim.running import Execution
from journeysim.scenario.scenario_loader import parse_scenario
from journeysim.search import SelectionRule, select

SERVED = "served_fraction"


def run_of(options: str) -> Run:
    return run(parse_scenario(small_scenario(options, ADVICE_MAP)), jobs=1, steps=False)


@pytest.fixture(scope="module")
def advisers() -> Run:
    return run_of(ADVISERS)


def column_of(table: DataTable, heading: str) -> list[str]:
    """Cells without their intervals."""
    (place,) = (number for number, head in enumerate(table.head) if head.replace("\n", " ") == heading)
    return [re.split(r" ±", row[place])[0] for row in table.rows]


def test_who_gets_no_appointment_is_not_served(advisers: Run):
    today, two_fewer, one_fewer, _ = advisers.on_equal_terms.options
    # 16 slots a day for the 24 who want one: 40 of 330 customers a week.
    assert two_fewer.metrics[SERVED].mean == pytest.approx(1 - 40 / 330)
    assert (today.metrics[SERVED].mean, one_fewer.metrics[SERVED].mean) == (1, 1)
    # Metrics stay those of who came.
    assert advisers.options[1].metrics[SERVED].mean == 1
    assert "88% are served within 10 min, not 100%" in advisers.answers["Two fewer"]
    assert "Of 120 customers a week who want an appointment, 40 get none." in advisers.answers["Two fewer"]
    assert "customers who get no appointment: 40 a week" in describe_adverse_effects(advisers, "Two fewer")


def test_saving_on_appointments_that_are_wanted_is_not_recommended(advisers: Run):
    advice = recommend_option(advisers)
    assert advice.option == "One fewer"
    assert advice.sentences[:2] == (
        "One fewer saves 333 a day; the share served within 10 min does not clearly change.",
        (
            "Then 100% of the slots for appointments are taken, not 75%, and the next free one is "
            "still 1 day away."
        ),
    )


def test_one_more_adviser_brings_nobody(advisers: Run):
    today, *_, one_more = (
        option.by("touchpoint")["desk"]["visits_per_day"].mean for option in advisers.options
    )
    assert one_more == pytest.approx(today, abs=1)
    assert [row[1] for row in build_headline_table(advisers).rows][-1] == "same"


def test_of_a_branch_without_customers_nobody_asks_who_is_served_in_time():
    nobody = "{staff.tellers.count: 0, staff.advisers.count: 0}"
    closed = run_of(f"days: 6\nreplications: 2\noptions: {{Today: {{}}, Closed: {{set: {nobody}}}}}\n")
    assert closed.answers["Closed"].startswith(
        "Closed: nobody comes any more. 210 customers a week stay away"
    )


def test_closing_on_a_day_has_one_cost():
    closed = run_of("replications: 4\noptions: {Today: {}, No Saturdays: {set: {hours.sat: closed}}}\n")
    # Two hours of a teller; the others are paid as before.
    assert recommend_option(closed).sentences[1].startswith("No Saturdays saves 40 a week;")
    assert [row[-1] for row in build_headline_table(closed).rows] == ["8,840", "−40"]
    assert build_headline_table(closed).head[-1] == "cost a week\n"
    with use_language("zh"):
        assert "。每周" in describe_main_effects(closed)["No Saturdays"]
    columns = select_headline_columns(closed.options, "", has_market=False)
    table, differences = (
        make(closed, closed.options, columns) for make in (build_options_table, build_differences_table)
    )
    assert column_of(table, "staff cost a week") == ["8,840", "8,800"]
    assert column_of(differences, "staff cost a week") == ["-40"]


def test_a_year_is_like_all_whole_weeks_that_are_simulated():
    holidays = ADVICE_MAP.replace("sat: 09:00-11:00}", "sat: 09:00-11:00, 2027-01-04..2027-01-08: closed}")
    option = parse_scenario(small_scenario("", holidays)).options[0]
    # A Saturday in the first of five weeks; the last one ends on a Saturday.
    assert len(option.days) == 1 + 4 * 6
    assert count_open_days_per_year(option) * 7 / 365.25 == pytest.approx(25 / 5)


APP_MAP = """\
journey: Small city
hours: {mon-fri: 09:00-17:00}
segments: {regular: {share: 1, patience: {exponential: {mean: 20 min}}}}
needs:
  transfer: {share: 0.8, start: counter}
  online: {share: 0, start: app}
  advice: {share: 0.2, start: desk}
arrivals: {per_hour: 30}
staff:
  tellers: {count: 3, serves: [line], cost_per_hour: 25}
  advisers: {count: 2, serves: [desk line], cost_per_hour: 35}
queues: {line: {}, desk line: {}}
touchpoints:
  counter: {stage: Transact, queue: line, service: {gamma: {mean: 6 min, cv: 0.7}}}
  desk: {stage: Advise, queue: desk line, service: {gamma: {mean: 18 min, cv: 0.5}}}
  app: {stage: Transact, channel: app, service: {constant: 2 min}}
"""
BY_APP = "{needs.transfer.share: 0, needs.online.share: 0.8}"
LATE = "wait_within_target_fraction"


def test_whoever_needs_no_queue_any_more_is_served_at_once():
    document = small_scenario(f"replications: 4\noptions: {{Today: {{}}, App: {{set: {BY_APP}}}}}\n", APP_MAP)
    moved = run(parse_scenario(document), jobs=1, steps=False)
    today, app = moved.on_equal_terms.options
    desk = moved.options[1].by("touchpoint")["desk"][LATE].mean
    assert desk < today.metrics[LATE].mean < 0.95
    # Four in five transfers are done at once, and the others wait for advice as before.
    assert app.metrics[LATE].mean == pytest.approx(0.8 + 0.2 * desk, abs=0.01)
    assert app.metrics["wait_p90_min"].mean < today.metrics["wait_p90_min"].mean
    assert moved.options[1].metrics[LATE].mean == pytest.approx(desk), "metrics keep their meaning"
    advice = recommend_option(moved)
    assert advice.option == "App"
    assert f"App: {app.metrics[LATE].mean:.0%} are served within 10 min" in advice.sentences[0]
    assert "whoever needs no queue counts as served at once" in describe_basis(moved, "App")


def test_waits_stay_those_of_who_queues_where_no_option_changes_who_does():
    options = "{Today: {}, More advisers: {set: {staff.advisers.count: 3}}}"
    rest = f"set: {BY_APP}\nreplications: 4\noptions: {options}\n"
    advisers = run(parse_scenario(small_scenario(rest, APP_MAP)), jobs=1, steps=False)
    for weighed, option in zip(advisers.on_equal_terms.options, advisers.options, strict=True):
        assert weighed.metrics[LATE] == option.metrics[LATE]
        assert option.metrics[LATE].mean == pytest.approx(option.by("touchpoint")["desk"][LATE].mean)
    alone = run(parse_scenario(small_scenario(f"set: {BY_APP}\n", APP_MAP)), jobs=1)
    # 240 come on a mean day.
    assert re.match(
        r"\d\d% of the 4\d customers a day who queue are served", recommend_option(alone).sentences[0]
    )


KIOSK_MAP = """\
journey: Leaflets
hours: {mon-fri: 09:00-17:00}
segments: {customer: {share: 1}}
needs: {leaflet: {share: 1, start: shelf}}
arrivals: {per_hour: 10}
staff: {}
queues: {}
touchpoints: {shelf: {stage: Serve, service: {constant: 1 min}}}
"""
DESK = """
  Desk:
    set:
      staff.clerk: {count: 1, serves: [line], cost_per_hour: 20}
      queues.line: {}
      touchpoints.shelf.queue: line
      touchpoints.shelf.service: {gamma: {mean: 5 min, cv: 0.7}}
"""


def test_where_nobody_can_wait_everybody_is_served_at_once():
    alone = run(parse_scenario(small_scenario("replications: 2\n", KIOSK_MAP)), jobs=1, steps=False)
    (sentence,) = recommend_option(alone).sentences
    assert re.match(r"100% of \d\d customers a day are served within 10 min; 0 give up", sentence)
    assert build_headline_table(alone).rows[0][1:3] == ("100", "0")
    (option,) = alone.document["options"]
    assert option["metrics"][LATE]["mean"] is None
    assert option["metrics"]["wait_all_mean_min"]["mean"] == 0


def test_of_a_run_that_lacks_the_waits_of_all_it_is_said_as_well():
    alone = run(parse_scenario(small_scenario("replications: 2\n", KIOSK_MAP)), jobs=1, steps=False)
    earlier = replace(alone, metrics=alone.metrics.filter(~pl.col("metric").str.starts_with("wait_all")))
    assert recommend_option(earlier) == recommend_option(alone)
    assert build_headline_table(earlier) == build_headline_table(alone)


def test_a_queue_where_there_was_none_serves_fewer_in_time():
    rest = f"replications: 4\noptions:\n  Today: {{}}{DESK}"
    with_desk = run(parse_scenario(small_scenario(rest, KIOSK_MAP)), jobs=1, steps=False)
    today, desk = with_desk.on_equal_terms.options
    assert today.metrics[LATE].mean == 1
    assert desk.metrics[LATE].mean == with_desk.options[1].metrics[LATE].mean < 0.8


def test_a_selection_counts_whoever_needs_no_queue():
    scenario = parse_scenario(
        small_scenario(f"days: 5\noptions: {{Today: {{}}, App: {{set: {BY_APP}}}}}\n", APP_MAP)
    )
    rule = SelectionRule(lead=0.05, first=20, at_most=20)
    selected = select(scenario, LATE, rule, execution=Execution(jobs=1))
    assert (selected.best, selected.metric) == ("App", "wait_all_within_target_fraction")
    assert max(candidate.mean for candidate in selected.candidates) > 0.9
