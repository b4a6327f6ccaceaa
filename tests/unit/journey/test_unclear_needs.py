"""An option is asked about only if the map cannot show whether its customers are served."""

import re

import pytest
import yaml
from tests.support.branch.need_maps import (
    ADVICE,
    COUNTER,
    FORK,
    GREETER,
    RECEPTION,
    SIGN,
    app,
    bank,
    busy,
    compare,
    failing,
    half,
    later,
    staffed,
)

import journeysim
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.short.answer import build_short_answer
from journeysim.cli.texts.need_lines import describe_need_roles
from journeysim.journey.checks.unclear_needs import find_unclear_steps
from journeysim.running.execution import Execution
from journeysim.search.budget import spend

pytestmark = [pytest.mark.filterwarnings("ignore::UserWarning"), pytest.mark.rough_npv]
SURVEYED = {"counter": staffed("5 min", next="survey"), "survey": app("30 s")}
HALF, NO_NEED = half("counter"), {"meets_need": False}


def greeted(to):
    return busy(app("10 s"), "greeter", greeter=GREETER | {"next": to})


ASKED = {
    "reception": (busy(RECEPTION), busy(RECEPTION, HALF), "first"),
    "new reception": (busy(), busy(RECEPTION, HALF), "first"),
    "sign": (busy(SIGN), busy(SIGN, HALF), "first"),
    "greeter": (busy(GREETER), busy(GREETER, HALF), "first"),
    "greeter after a ticket": (greeted("counter"), greeted(HALF), "greeter"),
    "straight to the survey": (
        busy(**SURVEYED),
        busy(to={"counter": 0.5, "survey": 0.5}, **SURVEYED),
        "survey",
    ),
    "help or apology": (failing(), failing("x", x=staffed("2 min")), "x"),
    "error page": (failing(), failing("x", x=app("5 s")), "x"),
    "long step for all": (failing(), failing("x", "x", x=staffed("6 min")), "x"),
    "long survey in an app": (failing(), failing("x", "x", x=app("5 min")), "x"),
    "longer survey": (failing("x", "x", x=staffed("3 min")), failing("x", "x", x=staffed("5 min")), "x"),
}
IN_APP = busy(to={"counter": 0.5, "order": 0.5}, order=app(next="survey"), **SURVEYED)
BOOKING = staffed("2 min", next=[later("counter", probability=0.7), "leave"])
FEWER_REFERRALS = bank(counter=COUNTER | {"next": {"advice": 0.1, "leave": 0.9}}, advice=ADVICE)
RANKED = {
    "door": (busy(), busy(to=HALF)),
    "marked": (busy(RECEPTION), busy(RECEPTION | {"meets_need": False}, HALF)),
    "named machine": (busy(), busy({"channel": "IVR", "service_time": "1 min"}, HALF)),
    "wider exit": (busy(RECEPTION, {"counter": 0.9, "leave": 0.1}), busy(RECEPTION, HALF)),
    "timed last step": (busy(), busy(to={"counter": 0.5, "x": 0.5}, x={"service_time": "2 min"})),
    "fewer referrals": (bank(counter=COUNTER | {"next": FORK}, advice=ADVICE), FEWER_REFERRALS),
    "another channel": (busy(**SURVEYED), IN_APP),
    "adviser": (failing(), failing("x", x=ADVICE)),
    "call back": (failing(), failing(later("x"), x=staffed("3 min", channel="phone"))),
    "booking": (failing(), failing("x", x=BOOKING)),
}


def find(today, new):
    return find_unclear_steps(*map(journeysim.load_journey, (today, new)))


@pytest.mark.parametrize(("today", "new", "step"), ASKED.values(), ids=ASKED)
def test_a_step_that_may_or_may_not_serve_is_asked_about(today, new, step):
    assert find(today, new) == (step,)


@pytest.mark.parametrize(("today", "new"), RANKED.values(), ids=RANKED)
def test_an_ordinary_change_is_not_asked_about(today, new):
    assert find(today, new) == ()


@pytest.mark.slow
@pytest.mark.parametrize("market", [None, {"branches": {"A": {"customers": 200}, "B": {"customers": 200}}}])
def test_either_line_of_the_answer_gets_the_option_ranked(market):
    scenario = compare(busy(), busy(), replications=1, **{"market": market} if market else {"days": 3})
    place = "branches.B." if market else ""
    changes = {"touchpoints.first.next": "No. 1", 'touchpoints."No. 1"': SIGN | {"next": HALF}}
    changes = {place + path: value for path, value in changes.items()}

    def run(line):
        options = {"Today": {}, "New": {"set": changes | line}}
        return journeysim.run(scenario | {"options": options}, jobs=1, progress=None, steps=False)

    asked = run({})
    assert "New" in get_scorecard(asked).exclusions
    lines = re.search(
        r"the line (.*) to the option .*, or (.*) if", " ".join(build_short_answer(asked).notes)
    )
    runs = [run(yaml.safe_load(line)) for line in lines.groups()]
    assert [get_scorecard(each).exclusions for each in runs] == [{}, {}]
    left = [each["New"]["left_early_fraction"] for each in runs]
    assert left == [0, pytest.approx(0.25 if market else 0.5, abs=0.08)]


def test_check_says_which_steps_serve_and_repair():
    steps = failing({"survey": 0.5, "advice": 0.5}, "survey", survey=staffed("65 s"), advice=ADVICE)
    journey = journeysim.load_journey(bank(door={"next": HALF}, **steps["touchpoints"]))
    assert describe_need_roles(journey) == [
        "counted as serving: counter",
        "counted as repairs: advice",
        "not counted as repairs: survey",
        "customers leave unserved at door",
    ]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("marks", "settings"), [({}, {"market": {"customers": 300}}), (NO_NEED, {"days": 5})]
)
def test_a_budget_is_not_spent_on_sending_customers_home(marks, settings):
    today, new = busy(RECEPTION), busy(RECEPTION | marks, {"counter": 0.7, "leave": 0.3})
    for journey in (today, new):
        journey["staff"] = {team: {"count": 1, "cost_per_hour": 25} for team in journey["staff"]}
    scenario = journeysim.load_scenario(compare(today, new, replications=2, **settings))
    assert spend(scenario, 1, replications=2, execution=Execution(jobs=1)).purchases == ()
