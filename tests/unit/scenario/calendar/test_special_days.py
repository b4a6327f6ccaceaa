"""A run of the default length reaches the days that an option singles out, or says how to reach them."""

from datetime import date

import pytest

import journeysim
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.utils.files import to_yaml

SCENARIO = """\
scenario: Post office
replications: 4
journey:
  journey: Post office
  arrivals: 10 per hour
  staff: {clerks: 2}
  touchpoints: {desk: {served_by: clerks, service_time: 5 min}}
"""
PEAK, USUAL_END = "arrivals.day_factor.2nd: 2", date(2027, 1, 29)


def load(change, more=""):
    return parse_scenario(f"{SCENARIO}options: {{Today: {{}}, Plan: {{set: {{{change}}}}}}}\n{more}\n")


@pytest.mark.parametrize(
    ("change", "more", "last"),
    [
        (PEAK, "", date(2027, 4, 2)),
        (f"{PEAK}, staff.clerks.count: 3", "", date(2027, 4, 2)),
        (PEAK, "set: {arrivals.day_factor.2nd: 1.5}", date(2027, 4, 2)),
        ("arrivals.day_factor.rent day: 2", "set: {day_types: {rent day: 3rd}}", date(2027, 3, 5)),
        ("staff.clerks.absent: {2027-02-09..2027-02-16: 1}", "", date(2027, 2, 19)),
        ("staff.clerks.absent: {2027-03-20..2027-06-01: 1}", "", date(2027, 4, 2)),
        ("hours.2027-02-10: closed", "", date(2027, 2, 12)),
        ("segments.customers.day_factor.2nd: 2", "", date(2027, 4, 2)),
        (PEAK, "days: 20", USUAL_END),
        (PEAK, "start_date: 2027-01-04", USUAL_END),
        (PEAK, "first_day: 2027-01-04", USUAL_END),
        (f"{PEAK}, arrivals.day_factor.15th: 2", "", USUAL_END),
        ("staff.clerks.count: 3", f"set: {{{PEAK}}}", date(2027, 2, 5)),
        ("patience: 9 min", f"set: {{{PEAK}}}", date(2027, 2, 5)),
        ("arrivals.day_factor.2027-06-01: 2", "", USUAL_END),
    ],
)
def test_only_a_default_run_that_misses_the_days_is_lengthened(change, more, last):
    scenario = load(change, more)
    saved = parse_scenario(to_yaml(dict(scenario.settings)))
    assert {option.days[-1].date for option in (*scenario.options, *saved.options)} == {last}


@pytest.mark.slow
def test_answer_gives_the_figures_of_those_days():
    rows = journeysim.run(load(PEAK), jobs=1).recommendation["rows"]
    today, plan = next(
        row["cells"] for row in rows if (row["name"], row["metric"]) == ("2nd", "wait_mean_min")
    )
    assert plan["value"] > 3 * today["value"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("days", "start"),
    [("2027-05-01..2027-05-09", "2027-05-03"), ("2030-07-01", "2030-07-01"), ("2026-12-24", "2026-12-24")],
)
def test_note_gives_a_start_date_that_works(days, start):
    change, line = f"staff.clerks.absent: {{{days}: 1}}", f"start_date: {start}"
    missed, reached = (journeysim.run(load(change, more), jobs=1) for more in ("", line))
    assert line in " ".join(missed.recommendation["main_notes"])
    assert "start_date" not in str(reached)
    assert reached["Plan"]["wait_mean_min"] > reached["Today"]["wait_mean_min"]
