"""A case earns its business once, if it ends served, at whichever contact.

The bank has about 8,300 cases a year, each worth 60 / 7, so a tenth of them make an NPV of about 18,000.
"""

from functools import cache
from itertools import pairwise

import pytest
from tests.support.market.money_laws import DESK, run_bank

pytestmark = pytest.mark.slow

OUTCOMES = {"outcomes": {"done": {"kind": "success"}, "declined": {"kind": "loss"}}}
CLOSING = OUTCOMES | {"touchpoints.desk.outcome": "done"}
CLERKS = CLOSING | {"staff.clerks": {"count": 1}}
FAILS, THEN, IF_FAILED, IF_ABANDONED = (
    f"touchpoints.desk.{key}" for key in ("failure_rate", "next", "if_failed", "if_abandoned")
)
TEXT = {"channel": "sms", "service_time": "5 s"}
APP = {"channel": "app", "service_time": "1 min"}
FILE = {"lane": "back", "without_customer": True, "service_time": "2 min"}
COURTESY, SHAKY = {"kano": "attractive"}, {"failure_rate": 0.3}
ROOMY, IMPATIENT = {"staff": {"tellers": 4}}, {"patience": "3 min"}
FAULTY = ROOMY | {"touchpoints": {"desk": DESK | {"failure_rate": 0.2}}}


def add(**steps):
    return {f"touchpoints.{name}": step for name, step in steps.items()}


def start_with_form(route, **keys):
    return {"needs.cash.start": "form"} | add(form=APP | {"next": route} | keys)


def later(to, days=1, **keys):
    return {"to": to, "after": f"{days} working days"} | keys


def measure_business(options, journey=None, **settings):
    result = run_bank(options, journey, **settings)
    return {name: result[name]["npv_from_served"] for name in options}


RATES = (0, 0.1, 0.3)
EVER_WORSE = {
    "failures at the desk": [{FAILS: rate} for rate in RATES],
    "failures of a form": [start_with_form("desk", failure_rate=rate) for rate in RATES],
    "failures the day before": [start_with_form(later("desk"), failure_rate=rate) for rate in RATES],
    "failures at the second contact": [start_with_form(later("desk")) | {FAILS: rate} for rate in RATES],
    "give-ups": [{"patience": time} for time in ("20 min", "8 min", "2 min")],
    "later give-ups": [start_with_form(later("desk")) | {"patience": time} for time in ("20 min", "2 min")],
    "withdrawals": [
        CLOSING | start_with_form(later("desk", 3, patience=time)) for time in ("90 days", "2-10 days")
    ],
}


@pytest.mark.parametrize("name", EVER_WORSE)
def test_more_setbacks_serve_less(name):
    found = measure_business({f"No. {number}": each for number, each in enumerate(EVER_WORSE[name])})
    assert all(worse < better - 1000 for better, worse in pairwise(found.values())), found


STARVED = (
    CLERKS
    | start_with_form("x")
    | add(x=FILE | {"next": later("desk"), "served_by": "clerks", "service_time": "60 min"})
)
HALF_DECLINED = [
    {"to": "leave", "outcome": "declined", "probability": 0.5},
    {"to": "leave", "outcome": "done"},
]
NEUTRAL = {
    "a door in front": {"needs.cash.start": "door"} | add(door={"next": "desk"}),
    "a form in front": start_with_form("desk"),
    "a form the day before": start_with_form(later("desk")),
    "a message afterwards": {THEN: later("x")} | add(x=TEXT),
    "a message after giving up": {IF_ABANDONED: "home"} | add(home={"next": later("x")}, x=TEXT),
    "a message the day after giving up": {IF_ABANDONED: later("x")} | add(x=TEXT),
    "a return that never comes": CLOSING | {IF_ABANDONED: later("desk", 5, patience={"constant": "1 day"})},
    "an outcome for giving up": CLOSING | {IF_ABANDONED: {"to": "leave", "outcome": "declined"}},
    "declining half": OUTCOMES | {THEN: HALF_DECLINED},
    "a survey after giving up": {IF_ABANDONED: "x"} | add(x=APP | COURTESY),
    "a complaint after giving up": CLERKS
    | {IF_ABANDONED: "x"}
    | add(x={"served_by": "clerks", "service_time": "2 min", "outcome": "declined"}),
}
RESCUES = {
    "the app": {IF_ABANDONED: "x"} | add(x=APP | {"service_time": "5 min"}),
    "coming back": {IF_ABANDONED: later("desk")},
    "a callback": {"touchpoints.desk.queue": {"callback": {"after": "10 s"}}},
}
NEGLECT = {
    "a starved back office": STARVED,
    "files that expire": STARVED | {"needs.cash.deadline": {"after": "10 days", "outcome": "declined"}},
    "files that expire with a letter": STARVED
    | {"needs.cash.deadline": {"after": "10 days", "to": "letter"}}
    | add(letter={"outcome": "declined"}),
}


@cache
def compare_with_no_give_ups():
    found = measure_business(NEUTRAL | RESCUES | NEGLECT | {"ideal": {"staff.tellers.count": 5}}, IMPATIENT)
    assert found["ideal"] > 20_000
    return {name: value / found["ideal"] for name, value in found.items()}


@pytest.mark.parametrize("name", NEUTRAL)
def test_a_step_that_serves_nobody_more_changes_nothing(name):
    assert abs(compare_with_no_give_ups()[name]) < 0.15


@pytest.mark.parametrize("name", RESCUES)
def test_a_customer_who_gives_up_can_be_served_elsewhere(name):
    assert 0.7 < compare_with_no_give_ups()[name] < 1.05


@pytest.mark.parametrize("name", NEGLECT)
def test_neglecting_files_loses_business(name):
    assert compare_with_no_give_ups()[name] < -0.5


def fix_with(step, **more):
    return {IF_FAILED: "x"} | add(x=step, **more)


QUICK = DESK | {"service_time": "10 s"}
SHARE_REPAIRED = {
    "at once": (1, fix_with(DESK)),
    "by trying again": (1, {IF_FAILED: "desk"}),
    "the next day": (1, fix_with({"next": later("fix")}, fix=DESK)),
    "for half": (0.5, fix_with({"next": [later("fix", probability=0.5), {"to": "leave"}]}, fix=DESK)),
    "by coming back": (4 / 9, {IF_FAILED: [later("desk", probability=0.5), {"to": "leave"}]}),
    "by a rule that hands over the file": (1, CLOSING | {IF_FAILED: later("fix")} | add(fix=FILE)),
    "in seconds": (1, fix_with(QUICK)),
    "in seconds, the next day": (1, fix_with({"next": later("fix")}, fix=QUICK)),
    "in the back office": (1, fix_with(DESK | {"lane": "back"})),
    "on the file": (1, CLOSING | fix_with({"next": "fix"}, fix=FILE)),
    "on the file, failing for half": (
        0.5,
        CLOSING | fix_with({"next": "fix"}, fix=FILE | {"failure_rate": 0.5}),
    ),
    "before a failed offer": (1, fix_with(DESK | {"next": "offer"}, offer=APP | COURTESY | SHAKY)),
    "by a courtesy": (0, fix_with(DESK | COURTESY)),
    "by a message": (0, fix_with(TEXT | {"service_time": "1 min"})),
    "by walking away": (0, fix_with({"service_time": "30 s"})),
    "by the way out": (0, fix_with({"service_time": "1 min"}) | {THEN: "x"}),
}


@cache
def compare_with_no_failures():
    options = {name: changes for name, (_, changes) in SHARE_REPAIRED.items()}
    found = measure_business(options | {"ideal": {FAILS: 0}}, FAULTY)
    assert found["ideal"] == pytest.approx(2 * 18_000, rel=0.15)
    return {name: value / found["ideal"] for name, value in found.items()}


@pytest.mark.parametrize("name", SHARE_REPAIRED)
def test_a_failure_is_repaired(name):
    share = SHARE_REPAIRED[name][0]
    assert share - 0.15 < compare_with_no_failures()[name] < min(share + 0.15, 1.05)


HARMLESS = {
    "a lost message": {THEN: "x"} | add(x=TEXT | SHAKY),
    "a lost message the next day": {THEN: later("x")} | add(x=TEXT | SHAKY),
    "a lost receipt": {THEN: "x"} | add(x={"service_time": "20 s"} | SHAKY),
    "a short retry": {THEN: "x"} | add(x=APP | SHAKY | {"service_time": "10 s", "if_failed": "x"}),
    "an unanswered status enquiry": OUTCOMES
    | {"staff.agents": {"count": 1}, THEN: later("x", 5, status_enquiries={"to": "ask", "per_week": [1]})}
    | add(
        x={"outcome": "declined"}, ask={"served_by": "agents", "service_time": "30 min", "channel": "phone"}
    ),
    "a failed offer": {THEN: "x"} | add(x=DESK | COURTESY | SHAKY),
    "a failed courtesy call": {THEN: later("x", 3)} | add(x=DESK | COURTESY | SHAKY | {"channel": "phone"}),
    "a failed welcome": start_with_form("desk", if_failed="desk", **COURTESY, **SHAKY),
    "a file that rarely fails": OUTCOMES
    | {THEN: "x"}
    | add(x=FILE | {"failure_rate": 0.001, "outcome": "declined"}),
}
HARMFUL = {
    "a welcome that sends customers away": start_with_form("desk", **COURTESY, **SHAKY),
    "a file": OUTCOMES | {THEN: "x"} | add(x=FILE | SHAKY | {"outcome": "done"}),
    "a file and then a letter": OUTCOMES
    | {THEN: "x"}
    | add(x=FILE | SHAKY | {"outcome": "done"} | {"if_failed": "letter"}, letter=TEXT),
}


@cache
def measure_further_failures():
    return measure_business(HARMLESS | HARMFUL, ROOMY)


@pytest.mark.parametrize("name", HARMLESS)
def test_a_failure_beside_the_business_loses_none(name):
    assert abs(measure_further_failures()[name]) < 5000


@pytest.mark.parametrize("name", HARMFUL)
def test_a_failure_that_ends_the_case_loses_it(name):
    assert measure_further_failures()[name] == pytest.approx(-3 * 18_000, rel=0.2)


@pytest.mark.parametrize("before", [{}, start_with_form(later("desk"))], ids=["first", "second"])
def test_a_lost_sale_is_not_charged_twice(before):
    sales = {
        "outcomes": {"sold": {"kind": "success", "value": 40}},
        "touchpoints": {"desk": DESK | {"outcome": "sold"}},
    }
    assert abs(measure_business({"Faulty": before | {FAILS: 0.2}}, sales)["Faulty"]) < 2000


@pytest.mark.parametrize(("customers", "failing"), [(250, 0.6), (250, 0.99), (1200, 0.95), (1200, 1)])
def test_a_change_and_its_reverse_agree_in_size(customers, failing):
    market = {"customers": customers, "months": 6, "warm_up_months": 2, "rivals": {}}

    def measure(before, after):
        journey = ROOMY | {"touchpoints": {"desk": DESK | {"failure_rate": before}}}
        return measure_business({"Changed": {FAILS: after}}, journey, market=market)["Changed"]

    # Three years are worth 2.6 when discounted.
    by_hand = failing * min(8300, 14 * customers) * 60 / 7 * 2.6
    gain, loss = measure(failing, 0), measure(0, failing)
    assert gain == pytest.approx(by_hand, rel=0.06)
    assert gain == pytest.approx(-loss, rel=0.02)


def test_frequent_use_of_an_app_is_not_priced_like_visits():
    app = {"arrivals": "40 per hour", "staff": {}, "touchpoints": {"desk": APP | {"failure_rate": 0.1}}}
    result = run_bank({"Mended": {FAILS: 0}}, app)
    # Mending also keeps customers, which is no matter of pricing.
    months = result.metrics.filter(scope="all", metric="customer_months")
    mended, today = (
        result[name]["margin_per_year"] / months.filter(option=name)["value"].sum()
        for name in ("Mended", "Today")
    )
    assert 1 < mended / today < 1.11


TELLER, SHAKY_APP = {"staff.tellers.count": 3}, {"touchpoints.use.failure_rate": 0.1}
AT_THE_DESK = {
    "more tellers": TELLER,
    "failures": {FAILS: 0.3},
    "a failing form the day before": start_with_form(later("desk"), failure_rate=0.5),
}


WITH_AN_APP = IMPATIENT | {
    "arrivals": "24 per hour",
    "needs": {"cash": {"share": 1 / 6, "start": "desk"}, "use": {"share": 5 / 6, "start": "use"}},
    "touchpoints": {"desk": DESK, "use": APP},
}
"""Customers use the app five times for each visit, or about 42 times a year."""


@cache
def run_beside_an_app():
    moved = TELLER | {"needs.cash.share": 1 / 12, "needs.use.share": 11 / 12}
    new_need = {"needs.cash.share": 1 / 12, "needs.online": {"share": 1 / 12, "start": "x"}}
    moved_badly = TELLER | new_need | add(x=APP | {"failure_rate": 0.4})
    options = {"moved": moved, "moved badly": moved_badly}
    return run_bank(AT_THE_DESK | options, WITH_AN_APP)


def measure_beside_an_app(option, metric="npv_from_served"):
    return run_beside_an_app()[option][metric] - run_beside_an_app()["Today"][metric]


def test_listing_a_busy_app_does_not_devalue_the_desk():
    found = {name: measure_beside_an_app(name) for name in AT_THE_DESK}
    assert found == pytest.approx(measure_business(AT_THE_DESK, IMPATIENT), rel=0.15)


def test_an_app_beside_the_desk_keeps_its_own_lower_price():
    # The figures are those of today's customers, so hardly any may leave.
    options = {"app": SHAKY_APP, "desk": TELLER, "both": TELLER | SHAKY_APP}
    result = run_bank(options, WITH_AN_APP, set={"behaviour.churn.annual_rate": 0.01})
    assert result["app"]["npv_from_served"] == pytest.approx(-5 * 18_000 * 14 / 48, rel=0.15)
    today, app, desk, both = (result[name]["margin_per_year"] for name in ("Today", *options))
    assert both - app == pytest.approx(desk - today, rel=0.05)


def test_moving_cases_to_a_busy_app_loses_no_business():
    assert measure_beside_an_app("moved") == pytest.approx(measure_beside_an_app("more tellers"), rel=0.1)


def test_cases_that_move_to_an_app_fail_at_the_price_of_visits():
    loss = measure_beside_an_app("moved") - measure_beside_an_app("moved badly")
    assert loss == pytest.approx(2 * 18_000, rel=0.15)
