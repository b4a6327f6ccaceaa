"""How forms, days and promises move satisfaction: in which direction, by how much, and what changes nothing.

The staff are never busy, so that time alone differs between the options.
"""

from itertools import pairwise
from math import log1p

import pytest
from polars.testing import assert_frame_equal
from tests.support.market.laws import burden, fixed
from tests.support.market.small_markets import run_months

import journeysim

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::journeysim.InputWarning")]

WEEKS = (1, 2, 4, 8)
YES_OR_NO = [
    {"name": "no", "to": "leave", "outcome": "lost", "probability": 0.1},
    {"to": "leave", "outcome": "done"},
]
CHANCE = 1.5
"""Points of satisfied cases within which two different maps count as equal."""


def form(minutes, **keys):
    return {"channel": "app", "service_time": fixed(minutes)} | keys


def desk(**keys):
    return {"served_by": "clerks", "service_time": "10 min"} | keys


def letter(**keys):
    return {"service_time": "1 min"} | keys


def file(**keys):
    return {"lane": "back", "without_customer": True, "service_time": fixed(1)} | keys


def after(days, step, **keys):
    return {"to": step, "after": f"{days} days"} | keys


def simulate(steps, *changes, need=(), engine="auto", **scenario):
    """Run a map with one option for each set of changes, after the baseline."""
    journey = {
        "journey": "Time",
        "arrivals": "30 per day",
        "margin_per_year": 250,
        "needs": {"case": {"share": 1, "start": next(iter(steps)), **dict(need)}},
        "outcomes": {"done": {"kind": "success"}, "lost": {"kind": "loss"}},
        "touchpoints": steps,
    }
    if any("served_by" in step for step in steps.values()):
        journey["staff"] = {"clerks": 40}
    options = {f"Option {number}": {"set": each} for number, each in enumerate([{}, *changes])}
    scenario = {"scenario": "Time", "journey": journey, "options": options} | (scenario or {"days": 100})
    return run_months(journeysim.load_scenario(scenario), replications=2, engine=engine)


def satisfy(*arguments, **keys):
    """Return the satisfied cases per 100 in each option."""
    run = simulate(*arguments, **keys)
    return [100 * run[option.name]["good_cases_fraction"] for option in run.options]


def satisfy_by_wait(first, rest, **limits):
    """Return the satisfied cases when the step ``end`` follows the first after each of `WEEKS`."""
    steps = {"ask": first(next=after(7, "end", **limits)), **rest}
    return satisfy(steps, *({"touchpoints.ask.next.after": f"{7 * weeks} days"} for weeks in WEEKS[1:]))


def assert_falls(figures, least=0.5, most=20):
    """Assert that each figure is below the one before, without a cliff."""
    assert all(least <= one - other <= most for one, other in pairwise(figures)), figures


def assert_same(figures, within=CHANCE):
    assert max(figures) - min(figures) <= within, figures


# Closed forms


@pytest.mark.parametrize(("minutes", "days"), [(5, 0), (25, 0), (5, 21), (45, 14)])
def test_time_costs_the_logarithm_of_days_and_work_in_an_app(minutes, days):
    steps = {"form": form(minutes, next=after(days, "end") if days else "end"), "end": file(outcome="done")}
    plain = {"set": {"visits.disposition_sd": 0, "visits.mood_sd": 0}}
    run = simulate(steps, {"behaviour.effort.time": 0}, behaviour=plain, days=20, start_date="2027-03-01")
    felt, unfelt = (run.cases.filter(option=each.name)["case_score"].median() for each in run.options)
    waited = days or 1 / (8 * 60)  # within one day, the file's minute counts
    assert unfelt - felt == pytest.approx(0.06 * log1p(waited + (minutes - 5) / 10), abs=1e-5)


def test_days_overlap_with_a_return_to_an_app():
    steps = {"form": form(4, next=after(14, "end")), "end": form(4, outcome="done")}
    plain = {"set": {"visits.disposition_sd": 0, "visits.mood_sd": 0}}
    run = simulate(
        steps, {"behaviour.effort.time": 0, "behaviour.effort.contact": 0}, behaviour=plain, days=20
    )
    felt, unfelt = (run.cases.filter(option=each.name)["case_score"].median() for each in run.options)
    assert unfelt - felt == pytest.approx(burden(14, 0.3), abs=1e-5)


# Forms


def test_a_shorter_form_gains_and_a_long_one_is_not_at_the_floor():
    lengths = [{"touchpoints.form.service_time": fixed(minutes)} for minutes in (10, 20, 45, 90, 180)]
    figures = satisfy({"form": form(3)}, *lengths)
    assert_falls(figures, least=1)
    assert 65 <= figures[3] <= 90
    assert figures[-1] >= 45


def test_a_form_in_three_pages_feels_like_one():
    pages = {"one": form(8, next="two"), "two": form(17, next="three"), "three": form(20)}
    assert_same(satisfy({"form": form(45)}) + satisfy(pages))


def test_each_digital_channel_is_scored_as_the_app():
    names = ["web", "online", "mobile", "手机银行", "网上银行", "APP"]
    steps = {"form": form(20, failure_rate=0.2, if_failed="help"), "help": desk()}
    assert_same(satisfy(steps, *({"touchpoints.form.channel": name} for name in names)), within=0)


def test_a_website_keeps_as_many_customers_as_the_app():
    market = {"market": {"customers": 1500, "months": 3}, "parameter_sampling": "central"}
    runs = [simulate({"form": form(20, channel=name)}, **market) for name in ("app", "web")]
    app, web = (run.metrics.filter(scope="all") for run in runs)
    assert_frame_equal(app, web)


@pytest.mark.parametrize("minutes", [10, 50])
def test_fewer_failures_gain_in_a_form_of_any_length(minutes):
    steps = {"form": form(minutes, failure_rate=0.08, if_failed={"to": "leave", "outcome": "lost"})}
    assert_falls(satisfy(steps, {"touchpoints.form.failure_rate": 0.35}), least=10, most=30)


# Days

EXTRA = desk(kano="attractive")
AWAITED = {
    "a decision": (desk, {"end": file(outcome="done")}),
    "a second visit": (desk, {"end": desk(outcome="done")}),
    "a decision on a long form": (lambda **keys: form(45, **keys), {"end": file(outcome="done")}),
    "a letter that says yes or no": (desk, {"end": letter(next=YES_OR_NO)}),
    "a visit that begins with a greeting": (desk, {"end": EXTRA | {"next": "sign"}, "sign": desk()}),
}
UNAWAITED = {
    "a closing letter": {"end": letter(outcome="done")},
    "an extra": {"end": EXTRA | {"outcome": "done"}},
    "an extra that some follow up": {"end": EXTRA | {"next": {"more": 0.1, "leave": 0.9}}, "more": desk()},
    "an extra and a message": {"end": EXTRA | {"next": after(1, "thanks")}, "thanks": letter()},
}


@pytest.mark.parametrize("name", AWAITED)
def test_fewer_days_gain(name):
    figures = satisfy_by_wait(*AWAITED[name])
    assert_falls(figures)
    assert 40 <= figures[-1] <= 85


@pytest.mark.parametrize("name", UNAWAITED)
def test_nobody_waits_for(name):
    assert_same(satisfy_by_wait(desk, UNAWAITED[name]))


def test_a_quicker_file_gains():
    steps = {"ask": desk(next="file"), "file": file(service_time=fixed(7, "days"))}
    assert_falls(satisfy(steps, {"touchpoints.file.service_time": fixed(28, "days")}), least=1)


def test_filing_after_the_visit_is_not_felt():
    steps = {"ask": desk(next="file"), "file": file(served_by="clerks", service_time="3 h")}
    assert_same(satisfy(steps, {"behaviour.effort.time": 0}), within=0)


@pytest.mark.parametrize(
    "news", [letter(), desk(channel="phone", service_time=fixed(2))], ids=["text", "call"]
)
def test_news_in_the_middle_of_a_wait_costs_nothing(news):
    whole = {"ask": desk(next=after(28, "end")), "end": file(outcome="done")}
    halves = {"ask": desk(next=after(14, "news")), "news": news | {"next": after(14, "end")}}
    assert_same(satisfy(whole) + satisfy(whole | halves), within=2 * CHANCE)


@pytest.mark.parametrize(
    "rest",
    [
        {"end": file(outcome="done")},
        {"end": letter(outcome="done")},
        {"end": desk(channel="phone", service_time=fixed(2), next=after(7, "sign")), "sign": desk()},
    ],
    ids=["decision", "letter", "call"],
)
def test_an_acceptable_wait_never_raises_satisfaction(rest):
    limited = satisfy_by_wait(desk, rest, acceptable_wait=fixed(90, "days"))
    assert all(one <= other + 0.5 for one, other in zip(limited, satisfy_by_wait(desk, rest), strict=True))


def test_coming_back_after_a_failure_is_the_customers_own_timing():
    steps = {"ask": desk(failure_rate=0.5, if_failed=after(1, "mend")), "mend": desk()}
    assert_same(satisfy(steps, {"touchpoints.ask.if_failed.after": "14 days"}))


def test_so_is_coming_back_to_a_step_that_follows_a_file():
    sign = desk(failure_rate=0.5, if_failed=after(1, "sign"))
    steps = {"ask": desk(next="file"), "file": file(next="sign"), "sign": sign}
    assert_same(satisfy(steps, {"touchpoints.sign.if_failed.after": "7 days"}))


# Promises and losses


@pytest.mark.parametrize(
    ("last", "least"), [(file(outcome="done"), 15), (letter(outcome="done"), 8)], ids=["decision", "letter"]
)
def test_only_a_broken_promise_costs(last, least):
    steps = {"ask": desk(next=after(28, "end")), "end": last}
    short = {"needs.case.promised_within": "20 days"}
    changes = [{"needs.case.promised_within": "40 days"}, short | {"needs.case.score_if_late": 0}, short]
    *unbroken, broken = satisfy(steps, *changes)
    assert_same(unbroken)
    assert_falls([unbroken[0], broken], least=least, most=55)


def test_the_wait_for_an_extra_breaks_no_promise_and_excuses_none():
    steps = {"ask": desk(next=after(7, "sign")), "sign": desk(next=after(7, "call")), "call": EXTRA}
    changes = [{"touchpoints.sign.next.after": "28 days"}, {"needs.case.promised_within": "5 days"}]
    run = simulate(steps, *changes, need={"promised_within": "20 days"})
    soon, later, broken = (100 * run[option.name]["good_cases_fraction"] for option in run.options)
    assert_same([soon, later])
    assert_falls([soon, broken], least=15, most=55)
    falls = run.table("satisfied-so-far").filter(option="Option 1", kind="wait", touchpoint="call")
    assert falls["fall_fraction"].to_list() == [0]


def test_a_loss_without_a_score_does_not_lower_satisfaction():
    steps = {"form": form(3, next=YES_OR_NO)}
    assert_same(satisfy(steps, {"touchpoints.form.next.no.probability": 0.7}), within=0)


# Whole journeys

MORTGAGE = {
    "form": form(45, next=after(3, "advice")),
    "advice": desk(next=after(4, "papers")),
    "papers": form(25, next=after(21, "offer")),
    "offer": form(15, next=after(7, "sign")),
    "sign": desk(outcome="done"),
}


def test_a_faultless_mortgage_satisfies_most_and_more_if_it_is_quicker():
    figures = satisfy(MORTGAGE, {"touchpoints.papers.next.after": "49 days"})
    assert 50 <= figures[0] <= 90
    assert_falls(figures, least=1)


def test_both_engines_score_a_mortgage_alike():
    promise = {"promised_within": "36 days"}
    in_c, on_simpy = (simulate(MORTGAGE, need=promise, engine=name, days=5) for name in ("compiled", "simpy"))
    assert_frame_equal(in_c.metrics, on_simpy.metrics, check_exact=True)


def test_settling_more_complaints_at_once_keeps_customers():
    steps = {
        "log": desk(next=[after(7, "end", name="slow", probability=0.6), {"to": "settle"}]),
        "settle": desk(outcome="done"),
        "end": file(outcome="done"),
    }
    run = simulate(
        steps, {"touchpoints.log.next.slow.probability": 0.2}, market={"customers": 4000, "months": 12}
    )
    assert run["Option 1"]["customers_end"] - run["Option 0"]["customers_end"] > 3
