"""Custom rules at contacts that come on the same day, and for which the map has no queue."""

from __future__ import annotations

import polars as pl
import pytest

import journeysim
from journeysim.branch.cases import same_day
from journeysim.branch.simulate import ENGINES
from journeysim.errors import RouteError

DONE = [{"to": "leave", "outcome": "done"}]
CHECK = {"served_by": "clerks", "lane": "back", "without_customer": True, "service_time": "4 min"}
AFTER_A_DELAY = {"apply": {"next": [{"to": "letter", "after": "20 min"}]}}
AFTER_A_FILE = {"apply": {"next": "check"}, "check": CHECK | {"next": "letter"}}
WAITS = pytest.mark.parametrize("wait", [AFTER_A_DELAY, AFTER_A_FILE], ids=["delay", "file"])


def simulate(changes, rules=None, engine="compiled", days=1, **keys):
    """Return the steps of days on which applicants get a letter, and other customers come to the desk."""
    steps = {
        "apply": {"served_by": "clerks", "service_time": "5 min"},
        "letter": {"service_time": "1 min", "next": DONE},
        "desk": {"served_by": "clerks", "service_time": "5 min", "next": DONE},
    }
    journey = {
        "journey": "Loans",
        "arrivals": "5 per hour",
        "needs": {"loan": {"share": 0.6, "start": "apply"}, "cash": {"share": 0.4, "start": "desk"}},
        "staff": {"clerks": {"count": 1}},
        "outcomes": {"done": {"kind": "success"}},
        "touchpoints": {name: steps.get(name, {}) | changes.get(name, {}) for name in steps | changes},
    }
    scenario = journeysim.what_if(journey | keys, days=days, replications=1)
    return journeysim.run(scenario, rules=rules, engine=engine, jobs=1, progress=None).steps


class FromTheLetter(journeysim.OwnRules):
    def __init__(self, target, asked_at=None):
        self.target, self.asked_at = target, asked_at

    def goes_to(self, visit, touchpoint):
        return self.target if touchpoint == "letter" else None


@pytest.mark.slow
@WAITS
@pytest.mark.parametrize("engine", ENGINES)
def test_a_rule_sends_a_contact_to_the_queue_that_everybody_shares(wait, engine):
    steps = simulate(wait, FromTheLetter("desk", ("letter",)), engine)
    assert steps.filter(touchpoint="desk", need="loan").height == steps.filter(touchpoint="letter").height > 9
    served = steps.filter(pl.col("touchpoint").is_in(["apply", "desk"]), outcome="served").sort("started_min")
    assert (served["started_min"][1:] >= served["ended_min"][:-1]).all()  # there is only one clerk


@pytest.mark.slow
@WAITS
def test_a_rule_that_follows_the_map_changes_nothing(wait):
    assert simulate(wait, FromTheLetter(None)).equals(simulate(wait))


def test_a_rule_sees_the_rest_of_the_branch():
    class SlowWhenBusy(journeysim.OwnRules):
        asked_at = ("letter",)

        def service_min(self, visit, touchpoint):
            return 1 if visit.free("clerks") else 3

    letters = simulate(AFTER_A_DELAY, SlowWhenBusy()).filter(touchpoint="letter")
    assert set((letters["ended_min"] - letters["started_min"]).round(3)) == {1, 3}


def test_a_wait_to_which_only_a_rule_leads_ends_on_time():
    class ApplyAgain(journeysim.OwnRules):
        asked_at = ("letter",)

        def goes_to(self, visit, touchpoint):
            return "apply" if visit.luck("again") < 0.4 else None

    steps = simulate(AFTER_A_DELAY, ApplyAgain()).sort("joined_min")
    gap = (pl.col("joined_min") - pl.col("ended_min").shift()).over("case_id")
    letters = steps.with_columns(gap=gap).filter(touchpoint="letter").drop_nulls("gap")
    assert letters["case_id"].is_duplicated().any()
    assert set(letters["gap"].round(3)) == {20}


def test_nobody_can_be_sent_to_a_queue_while_the_branch_is_closed():
    in_app = {"apply": {"next": [{"to": "letter", "after": "5 h"}]}, "letter": {"channel": "app"}}
    channels = {"app": {"hours": "00:00-24:00"}}
    with pytest.raises(journeysim.InputError, match=r"while the branch is closed.*asked_at"):
        simulate(in_app, FromTheLetter("desk"), channels=channels)
    steps = simulate(in_app, FromTheLetter("desk", ("apply", "desk")), channels=channels)
    assert steps.filter(touchpoint="letter")["joined_min"].max() > 17 * 60


class BackToTheLetter(journeysim.OwnRules):
    def __init__(self, minutes):
        self.minutes = minutes

    def starts_at(self, visit, touchpoint):
        return "letter" if touchpoint == "desk" and visit.now_min < 12 * 60 else None

    def service_min(self, visit, touchpoint):
        return self.minutes if touchpoint == "letter" else None


@pytest.mark.slow
def test_a_loop_of_contacts_must_take_time(monkeypatch):
    at_once = CHECK | {"service_time": {"constant": "0 s"}, "next": "desk"}
    changes = {"letter": {"next": "check"}, "check": at_once}
    assert same_day.MAX_STEPS == 1000
    monkeypatch.setattr(same_day, "MAX_STEPS", 200)  # the time to reach the limit grows with its square
    with pytest.raises(RouteError, match="200 contacts at the same moment, ending at desk"):
        simulate(AFTER_A_DELAY | changes, BackToTheLetter(0))
    steps = simulate(AFTER_A_DELAY | changes, BackToTheLetter(30))
    assert steps.filter(touchpoint="desk")["joined_min"].min() >= 12 * 60


@pytest.mark.slow
@pytest.mark.parametrize("engine", ENGINES)
def test_a_delay_turns_an_endless_loop_into_one_round_a_day(engine):
    check = CHECK | {"service_time": {"constant": "0 s"}, "next": [{"to": "desk", "after": "1 day"}]}
    changes = {"apply": {"next": "letter"}, "letter": {"next": "check"}, "check": check}
    steps = simulate(changes, BackToTheLetter(0), engine, days=3)
    letters = steps.filter(touchpoint="letter", need="cash")  # only the rule sends these
    assert letters.n_unique(["case_id", "day"]) == letters.height > 5
    assert letters.group_by("case_id").len()["len"].max() == 3
