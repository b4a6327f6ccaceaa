"""A short run's yearly costs and income are those of a simulated year, or it says that they may not be.

They must agree within 10% or chance, on random maps with holidays, peaks, dated options and backlogs. And a
line that does not concern the simulated days changes no yearly figure by more than 2% beyond its own share.
`JOURNEYSIM_YEAR_TRIALS` sets the number of trials, and `JOURNEYSIM_YEAR_SEED` the seed. A trial depends only
on the seed and its number, so `-k` repeats it.
"""

import os
from datetime import date, timedelta
from math import hypot, sqrt
from random import Random
from statistics import fmean, stdev

import pytest

import journeysim
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.scenario.calendar.typical_days import count_days_to_simulate, has_untypical_days
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.utils.files import to_yaml

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.InputWarning")

SEED = int(os.environ.get("JOURNEYSIM_YEAR_SEED", "0"))
TRIALS = int(os.environ.get("JOURNEYSIM_YEAR_TRIALS", "6"))
FIGURES = ("extra_cost_per_year", "extra_value_per_year")
HOURS = "09:00-13:00"
UNSHOWN = 700
"""A yearly amount that the answer may omit as slight: about 1% of the tellers' wages."""


def draw_dates(random, start):
    """Return a monthly day or a range of dates, which the run may or may not reach."""
    first = start + timedelta(random.choice([0, 0, 7, 14, random.randrange(300)]))
    span = f"{first}..{first + timedelta(random.choice([4, 13, 30, 90]))}"
    return random.choice([span, span, span, "1st or after", "15th or after", "20th"])


def draw_journey(random, start):
    """Return a counter, after which a case ends, waits for a second visit, or becomes a file."""
    counter = {"served_by": "tellers", "service_time": "12 min"}
    journey = {
        "journey": "Branch",
        "currency": "EUR",
        "hours": {"mon-fri": HOURS},
        "arrivals": {"per_hour": random.choice([4, 7])},
        "patience": "15 min",
        "staff": {"tellers": {"count": 2, "cost_per_hour": 30}},
        "outcomes": {"signed": {"kind": "success", "value": random.choice([0, 100, 100])}},
        "touchpoints": {"counter": counter},
    }
    if random.random() < 0.6:
        journey["country"] = random.choice(["GB", "DE", "US", "CN"])
        journey["hours"]["holiday"] = "closed"
    if random.random() < 0.4:
        journey["arrivals"]["day_factor"] = {draw_dates(random, start): random.choice([0.6, 1.08, 1.5, 3])}
    if random.random() < 0.1:
        journey["staff"]["tellers"]["absent"] = {draw_dates(random, start): 1}
    last = counter
    match random.choice(["visit", "delay", "file"]):
        case "delay":
            counter["next"] = [{"name": "sign", "to": "sign", "after": "14 days"}]
            last = journey["touchpoints"]["sign"] = {"served_by": "tellers", "service_time": "1 min"}
        case "file":
            counter["next"] = "decide"
            journey["staff"]["clerks"] = {"count": 1, "cost_per_hour": 40}
            last = journey["touchpoints"]["decide"] = {
                "lane": "back",
                "without_customer": True,
                "served_by": "clerks",
                "service_time": {"constant": random.choice(["6 min", "12 min", "20 min"])},
                "starting_backlog": random.choice([5, 120]),
            }
    last["outcome"] = "signed"
    return journey


def draw_changes(random, journey, dates):
    changes = [
        {"staff.tellers.count": 3},
        {"staff.tellers.more": {dates: 1}},
        {"touchpoints.counter.service_time": "8 min"},
        {"hours": {"sat": HOURS} | journey["hours"]},
        {"hours": journey["hours"] | {dates: "09:00-15:00"}},
        {"arrivals.day_factor": journey["arrivals"].get("day_factor", {}) | {dates: 2}},
    ]
    if ".." in dates:
        changes.append({"hours": journey["hours"] | {dates[:10]: "closed"}})
    if "clerks" in journey["staff"]:
        changes += [{"staff.clerks.count": 2}, {"staff.clerks.more": {dates: 1}}] * 2
    if "sign" in journey["touchpoints"]:
        changes += [{"touchpoints.counter.next.sign.after": "1 day"}] * 2
    return random.choice(changes) | (random.choice(changes) if random.random() < 0.2 else {})


def draw_scenario(seed):
    random = Random(seed)
    start = date(2027, 1, 4) + timedelta(random.randrange(365))
    journey = draw_journey(random, start)
    plan = {"set": draw_changes(random, journey, draw_dates(random, start))}
    return {
        "scenario": "Year",
        "start_date": str(start),
        "replications": 6,
        "journey": journey,
        "options": {"Today": {}, "Plan": plan | random.choice([{}, {}, {"cost_per_year": 5000}])},
    } | random.choice([{}, {}, {"days": 20}, {"days": 40}])


def answer(data, **settings):
    return journeysim.run(parse_scenario(to_yaml(data | settings)), jobs=1, steps=False).recommendation


def read_figure(recommendation, metric):
    return sum(row["cells"][1]["value"] or 0 for row in recommendation["rows"] if row["metric"] == metric)


def list_disagreements(shorts, years):
    """Return the figures that differ by over 10% and by more than the runs of several seeds explain."""
    found = []
    for metric in FIGURES:
        short, year = ([read_figure(each, metric) for each in runs] for runs in (shorts, years))
        error = hypot(*(stdev(each) / sqrt(len(each)) for each in (short, year) if len(each) > 1))
        if abs(fmean(short) - fmean(year)) > max(0.1 * abs(fmean(year)), UNSHOWN) + 3 * error:
            found.append((metric, short, year))
    return found


@pytest.mark.slow
@pytest.mark.parametrize("number", range(TRIALS), ids="{:04}".format)
def test_short_run_agrees_with_a_year_or_says_so(number):
    check_against_a_year(draw_scenario(f"{SEED}/{number}"))


@pytest.mark.slow
def test_so_does_the_gain_from_customers_who_come_back():
    journey = {
        "journey": "Branch",
        "hours": {"mon-tue": HOURS},
        "arrivals": "30 per hour",
        "patience": "1 min",
        "outcomes": {"signed": {"kind": "success", "value": 100}},
        "touchpoints": {"counter": {"served_by": "tellers", "service_time": "1 min", "outcome": "signed"}},
    }
    options = {
        "Today": {},
        "Plan": {"touchpoints.counter.if_abandoned": {"to": "counter", "after": "7 days"}},
    }
    check_against_a_year({"scenario": "Year", "replications": 4, "journey": journey, "options": options})


@pytest.mark.parametrize(("files", "is_untypical"), [(5, True), (120, False)])
def test_help_for_an_overloaded_team_is_misjudged_while_it_has_few_files(files, is_untypical):
    data = draw_scenario("17/200")
    assert data["options"]["Plan"]["set"] == {"staff.clerks.more": {"15th or after": 1}}  # on the first day
    data["journey"]["touchpoints"]["decide"]["starting_backlog"] = files
    assert has_untypical_days(parse_scenario(to_yaml(data))) == is_untypical


def check_against_a_year(data):
    shorts = [answer(data)]
    if "not typical" in "".join(shorts[0]["main_notes"][:1]):
        assert "holds for the simulated days" in " ".join(shorts[0]["sentences"])
        return
    days = count_days_to_simulate(parse_scenario(to_yaml(data)).baseline_option)
    years = [answer(data, days=days, replications=2)]
    for seed in (100, 200, 300):  # only a disagreement needs further runs, to tell whether it is chance
        if not list_disagreements(shorts, years):
            return
        shorts += [answer(data, seed=seed + each) for each in range(3)]
        years.append(answer(data, days=days, replications=2, seed=seed))
    assert not list_disagreements(shorts, years), to_yaml(data)


@pytest.mark.slow
def test_most_runs_need_no_note():
    scenarios = [parse_scenario(to_yaml(draw_scenario(f"0/{number}"))) for number in range(20)]
    assert fmean(map(has_untypical_days, scenarios)) < 0.5


FAR_DATE = "2027-11-17"
UNRELATED_LINES = {
    "closed date": {"closed": [FAR_DATE]},
    "closed date in the map": {"set": {f"hours.{FAR_DATE}": "closed"}},
    "closed date in another year": {"closed": ["2029-03-07"]},
    "short day": {"set": {f"hours.{FAR_DATE}": "09:00-12:00"}},
    "quiet day": {"set": {"arrivals.day_factor": {FAR_DATE: 0.9}}},
    "absence": {"set": {"staff.tellers.absent": {FAR_DATE: 1}}},
    "country": {"set": {"country": "DE"}},
}
OWN_SHARE = 1 / 261
"""The weight of `FAR_DATE`, a Wednesday, in any figure."""


def draw_weekly_scenario(seed):
    """Return a scenario without any date, whose run may end in mid-week."""
    random = Random(seed)
    journey = draw_journey(random, date(2027, 1, 4))
    journey.pop("country", None)
    journey["staff"]["tellers"].pop("absent", None)
    journey["arrivals"].pop("day_factor", None)
    journey["hours"] = {"mon-fri": HOURS} | random.choice([{}, {"sat": "09:00-11:00"}])
    journey["outcomes"]["signed"]["value"] = 100
    if (decide := journey["touchpoints"].get("decide")) and random.random() < 0.5:
        del decide["starting_backlog"]
        minutes = 0.98 * 60 / journey["arrivals"]["per_hour"]
        decide["service_time"] = {"exponential": {"mean": f"{minutes:.1f} min"}}
    changes = draw_changes(random, journey, random.choice(["mon", "fri"]))
    return {
        "scenario": "Weeks",
        "start_date": "2027-01-04",
        "days": random.choice([3, 7, 10, 20]),
        "replications": 3,
        "journey": journey,
        "options": {"Today": {}, "Plan": {"set": changes}},
    }


def read_yearly_figures(data):
    """Return the unrounded amounts of a year: both options' outcomes, and what the plan costs and earns."""
    card = get_scorecard(journeysim.run(parse_scenario(to_yaml(data)), jobs=1, steps=False))
    today, plan = (each.metrics["value_per_day"].mean * card.year.days for each in card.year.options.values())
    extra_cost = card.compute_running_cost(card.others[0])
    return today, plan - today, card.compute_total_cost(card.baseline) * card.periods_per_year, extra_cost


@pytest.mark.slow
@pytest.mark.parametrize("number", range(2 * TRIALS), ids="{:04}".format)
def test_an_unrelated_line_changes_no_yearly_figure(number):
    data = draw_weekly_scenario(f"{SEED}/{number}")
    name, line = [*UNRELATED_LINES.items()][number % len(UNRELATED_LINES)]
    changes = data["options"]["Plan"]["set"]
    for path in ("hours", "arrivals.day_factor"):  # set as a whole, either would replace the line
        changes |= {f"{path}.{days}": value for days, value in changes.pop(path, {}).items()}
    # Both runs have the same customers, so chance plays no part.
    before, after = read_yearly_figures(data), read_yearly_figures(data | line)
    assert after == pytest.approx(before, rel=0.02 + OWN_SHARE, abs=1), (name, to_yaml(data))
