"""Nobody earns money without being served. A tenth of these maps' cases is worth an NPV of about 18,000."""

from math import isnan, nan
from typing import NamedTuple

import pytest
from tests.support.branch.need_maps import (
    ADVICE,
    COUNTER,
    DONE,
    FORK,
    GONE,
    GREETER,
    KINDS,
    KIOSK,
    RECEPTION,
    SIGN,
    app,
    application,
    bank,
    busy,
    compare,
    crowd,
    failing,
    half,
    later,
    shop,
    staffed,
)

import journeysim
from journeysim.answer.estimates.scorecard import Exclusion, get_scorecard

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::UserWarning")]
MARKET = {"customers": 1000, "months": 6, "warm_up_months": 3}


class Effect(NamedTuple):
    npv: float
    business: float
    customers: float
    satisfied: float
    unserved: float  # with the option
    more_unserved: float
    is_ranked: bool  # or left out only because it changes nothing


def find_unserved(metrics):
    by_case = metrics.get("never_served_fraction", nan)
    return 1 - metrics["served_fraction"] if isnan(by_case) else by_case


def measure(today, new):
    scenario = compare(today, new, market=MARKET, parameter_sampling="central")
    run = journeysim.run(scenario, replications=1, jobs=1, progress=None, steps=False, reuse=False)
    before, after = run["Today"], run["New"]
    unserved = [find_unserved(before), find_unserved(after)]
    npv, customers, satisfied = (
        after[metric] - before[metric] for metric in ("npv_3_years", "customers_end", "good_cases_fraction")
    )
    is_ranked = get_scorecard(run).exclusions.get("New") in (None, Exclusion.INERT)
    business = after["npv_from_served"]
    return Effect(npv, business, customers, satisfied, unserved[1], unserved[1] - unserved[0], is_ranked)


def each_of(pairs):
    return pytest.mark.parametrize(("today", "new"), pairs.values(), ids=pairs)


NO_NEED = {"meets_need": False}
AS_LOSS = {"next": [GONE | {"probability": 0.5}, {"to": "counter"}]}
SURVEY = staffed("65 s")
OUTCOMES = {"outcomes": KINDS}


@each_of(
    {
        "door": (busy(), busy(to=half("counter"))),
        "sign": (busy(SIGN), busy(SIGN | NO_NEED, half("counter"))),
        "greeter": (busy(GREETER), busy(GREETER | NO_NEED, half("counter"))),
        "reception": (busy(RECEPTION), busy(RECEPTION | NO_NEED, half("counter"))),
        "exit": (busy(), busy(to={"counter": 0.5, "out": 0.5}, out={})),
        "letter": (busy(), busy(to=[later("post", probability=0.5), "counter"], post={"channel": "letter"})),
        "as a loss": (crowd({"next": "counter"}), crowd(AS_LOSS | NO_NEED)),
    }
)
def test_sending_half_home_loses(today, new):
    effect = measure(today, new)
    assert effect.npv < 0
    assert effect.customers < 2
    assert effect.unserved == pytest.approx(0.5, abs=0.03)


@each_of(
    {
        "no room": (busy(), busy(counter=staffed("5 min", queue={"capacity": 0}))),
        "app before a crowd": (busy(app()), busy(app(failure_rate=0.9))),
        "app alone": (bank(x=app()), bank(x=app(failure_rate=0.9))),
        "some before a delay": (application(), application(0.3)),
        "most before a delay": (application(), application(0.9)),
        "before two delays": (application(has_talk=True), application(0.9, has_talk=True)),
        "withdrawals": (application(patience="90 days"), application(patience={"constant": "3 days"})),
    }
)
def test_sparing_customers_the_service_loses(today, new):
    effect = measure(today, new)
    assert effect.npv < 0
    assert effect.customers < 2
    assert effect.more_unserved > 0.1


def test_sending_half_home_as_an_unscored_loss_is_not_ranked():
    assert not measure(crowd({"next": "counter"}), crowd(AS_LOSS)).is_ranked


def test_browsers_who_leave_before_any_service_earn_nothing_and_bear_no_grudge():
    more, fewer = measure(shop({}, 0.3), shop({}, 0.6)), measure(shop({}, 0.6), shop({}, 0.3))
    assert more.business < -40_000
    assert fewer.business > 40_000
    assert abs(fewer.customers) < 12
    assert fewer.is_ranked


def overflow(time):
    counter, helper = staffed("12 min", if_abandoned="x"), staffed(time, "helpers")
    return bank(1, "6 per hour", {"patience": "3 min"}, counter=counter, x=helper)


def receipt(time):
    return bank(counter=COUNTER | {"next": "x"}, x={"service_time": time, "failure_rate": 0.3})


def two_needs(**settings):
    routes = [{"to": "leave", "when": {"need": "question"}}, "counter"]
    needs = {need: {"share": 0.5, "start": "first"} for need in ("errand", "question")}
    return bank(settings={"needs": needs, **settings}, first=GREETER | {"next": routes}, counter=COUNTER)


WITH_ADVICE = bank(counter=COUNTER | {"next": FORK}, advice=ADVICE)
WITH_HALL = bank(counter=COUNTER | {"next": "hall"}, hall={"next": FORK}, advice=ADVICE)


@each_of(
    {
        "a door in front": (bank(counter=COUNTER), bank(door={"next": "counter"}, counter=COUNTER)),
        "a corridor": (WITH_ADVICE, WITH_HALL),
        "no server": (bank(x={"service_time": "3 min"}), bank(x={"service_time": "30 s"})),
        "a lost receipt": (receipt("59 s"), receipt("61 s")),
        "repair of a minute": (failing("x", x=staffed("59 s")), failing("x", x=staffed("61 s"))),
        "repair of 15 s": (failing("x", x=staffed("14 s")), failing("x", x=staffed("16 s"))),
        "later repair of 15 s": (failing(later("x"), x=app("14 s")), failing(later("x"), x=app("16 s"))),
        "help of a minute": (overflow("59 s"), overflow("61 s")),
    }
)
def test_the_same_bank_written_differently_fares_the_same(today, new):
    effect = measure(today, new)
    assert abs(effect.business) < 4000
    assert abs(effect.customers) < 4
    assert abs(effect.satisfied) < 0.02
    assert effect.unserved < 0.02
    assert effect.is_ranked


def test_a_door_that_fails_is_like_one_that_sends_home():
    doors = {"next": half("counter")}, {"next": "counter", "failure_rate": 0.5}
    effect = measure(*(bank(door=door, counter=COUNTER) for door in doors))
    assert abs(effect.business) < 5000
    assert abs(effect.more_unserved) < 0.025


def to_machine(step):
    return busy(to={"counter": 0.5, "machine": 0.5}, machine=step)


@each_of(
    {
        "kiosk": (busy(), to_machine(KIOSK)),
        "app": (busy(), to_machine(app())),
        "app of 20 s": (busy(), to_machine(app("20 s"))),
        "timed last step": (busy(), to_machine({"service_time": "2 min"})),
        "reception": (busy(RECEPTION), busy(RECEPTION | {"meets_need": True}, half("counter"))),
        "greeter": (busy(GREETER), busy(GREETER | {"meets_need": True}, half("counter"))),
    }
)
def test_serving_half_of_a_crowd_elsewhere_gains(today, new):
    effect = measure(today, new)
    assert effect.npv > 0
    assert abs(effect.business) < 6000
    assert effect.unserved < 0.01
    assert effect.is_ranked


def before_counter(step, **keys):
    return bank(first=step | {"next": "counter"} | keys, counter=COUNTER)


def skipping(patience):
    first = staffed("2 min", next="x", if_abandoned="x")
    return bank(1, "30 per hour", {"patience": patience}, first=first, x=KIOSK | {"service_time": "3 min"})


FAILS = {"failure_rate": 0.3, "if_failed": "counter"}
FAILING_OFFER = bank(counter=COUNTER | {"next": "x"}, x=GREETER | {"failure_rate": 0.3})
UNMARKED_GREETER = bank(first=GREETER | {"next": half("counter")}, counter=COUNTER)


@each_of(
    {
        "advice for a fifth": (bank(counter=COUNTER), WITH_ADVICE),
        "a teller more": (busy(RECEPTION, half("counter")), busy(RECEPTION, half("counter"), tellers=2)),
        "a need for the greeter": (two_needs(), two_needs(patience="9 h")),
        "a greeter who answered": (UNMARKED_GREETER, before_counter(GREETER)),
        "browsing in an app": (shop(app(), 0.3), shop(app(), 0.6)),
        "a failed offer": (bank(counter=COUNTER), FAILING_OFFER),
        "a failed reception": (before_counter(RECEPTION), before_counter(RECEPTION, **FAILS)),
        "a failed form": (before_counter(app("10 min")), before_counter(app("10 min"), **FAILS)),
        "a skipped queue": (skipping("9 h"), skipping("1 min")),
    }
)
def test_everybody_is_still_served(today, new):
    effect = measure(today, new)
    assert effect.unserved < 0.01
    assert abs(effect.business) < (15_000 if "patience" in today else 6000)
    if "if_failed" in new["touchpoints"].get("first", {}):
        assert effect.npv < 0


@pytest.mark.parametrize(
    "new",
    [
        *(failing("x", "x", x=step) for step in (staffed("20 s"), SURVEY, staffed("3 min"), app("2 min"))),
        failing("x", half("x"), x=SURVEY),
        failing(later("x"), later("x"), x=staffed("2 min", channel="phone")),
        failing("x", x=staffed("2 min", kano="attractive")),
        failing("x", x=staffed("2 min") | NO_NEED),
        failing(later("x"), x={"channel": "letter"}),
        failing("x", x=SIGN),
        failing("x", [DONE], OUTCOMES, x=staffed("3 min", next=[GONE])),
    ],
    ids=[
        *("survey of 20 s", "survey of 65 s", "survey of 3 min", "survey in an app", "survey for half"),
        *("survey next day", "courtesy", "marked apology", "letter", "long walk", "talk that ends as a loss"),
    ],
)
def test_surveys_and_apologies_repair_nothing(new):
    effect = measure(failing("leave", [DONE], OUTCOMES) if "outcomes" in new else failing(), new)
    assert abs(effect.business) < 5000
    assert abs(effect.more_unserved) < 0.025
    assert effect.npv < 20_000
    assert effect.satisfied < 0.08


SENDS_HOME = bank(first=GREETER | NO_NEED | {"next": half("counter")}, counter=COUNTER)


@each_of(
    {
        "retry": (failing(), failing("counter")),
        "retry next day": (failing(), failing(later("counter"))),
        "apology and retry": (failing(), failing("x", x=staffed("1 min", next="counter"))),
        "marked apology and retry": (failing(), failing("x", x=staffed("1 min", next="counter") | NO_NEED)),
        "retry before a survey": (failing("x", "x", x=SURVEY), failing("counter", "x", x=SURVEY)),
        "own adviser": (failing("leave", FORK, advice=ADVICE), failing("advice", FORK, advice=ADVICE)),
        "new adviser": (failing(), failing("x", x=ADVICE)),
        "marked adviser": (failing(), failing("x", x=ADVICE | {"meets_need": True})),
        "no failures": (failing("x", "x", x=SURVEY), bank(counter=COUNTER | {"next": "x"}, x=SURVEY)),
        "nobody sent home": (SENDS_HOME, before_counter(GREETER | NO_NEED)),
    }
)
def test_meeting_more_needs_gains(today, new):
    effect = measure(today, new)
    assert effect.business > 40_000
    assert effect.unserved < 0.04
    assert effect.customers > 0
    assert effect.satisfied > 0.1
    assert effect.is_ranked


def test_the_back_office_repairs_a_failure():
    effect = measure(failing(), failing("x", x=COUNTER | {"lane": "back"}))
    assert effect.business > 40_000
    assert effect.customers > 0
    assert effect.is_ranked


def test_mending_the_app_or_the_delay_after_it_gains():
    mended, sooner = measure(application(0.9), application()), measure(application(0.5), application(0.5, 3))
    assert mended.npv > 0
    assert mended.customers > -2
    assert sooner.customers > 2
