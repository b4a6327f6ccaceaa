"""Which routes are rework, and which options let customers accept more."""

import pytest
from tests.support.branch.waiting_maps import (
    alone,
    app,
    desk,
    estate,
    file,
    one_wait,
    replace_steps,
    sent_back,
    signing,
    to,
    two_waits,
    write_map,
    write_scenario,
)

import journeysim
from journeysim.cli.texts.rework_lines import describe_rework
from journeysim.journey.checks.raised_limits import find_raised_limit
from journeysim.journey.checks.rework import find_rework
from journeysim.utils.units import MINUTES_PER_DAY

LOST = {("check", "resend")}
SERIES = {"session": desk(next=[to("session", 7, 10, probability=0.75), to("leave")])}
DEADLINE = {
    "needs": {"case": {"share": 1, "start": "session", "deadline": {"after": "30 days", "outcome": "done"}}},
    "outcomes": {"done": {"kind": "success"}, "lost": {"kind": "loss"}},
}
DROP_OUT = {"session": desk(next=[to("leave", outcome="lost", probability=0.1), to("session", 7, 10)])}
BY_SEGMENT = signing() | {"check": file(4, next=[to("pay", when={"segment": "known"}), to("sign")])}
SEGMENTS = {"segments": {"known": {"share": 0.5}, "new": {"share": 0.5}}}
CHECKED_AGAIN = estate(0.3) | {"resend": app(next=to("check"))}
SIGN_AGAIN = {"pay": file(4, next=[to("sign", probability=0.2), to("leave", outcome="done")])}


def load(steps, **keys):
    return journeysim.load_journey(write_map(steps, **keys))


def load_pair(before, after, **keys):
    scenario = write_scenario(write_map(before, **keys), replace_steps(before, after), days=1)
    return [option.journey for option in journeysim.load_scenario(scenario).options]


@pytest.mark.parametrize(
    ("steps", "keys", "routes"),
    [
        (estate(0.3), {}, LOST),
        (estate(0), {}, LOST),
        (CHECKED_AGAIN, {}, LOST),
        (estate(0.3, app(moment_of_truth=True)), {}, set()),
        (estate(0.3, desk(kano="attractive")), {}, set()),
        (estate(0.3, rework=False), {}, set()),
        (CHECKED_AGAIN | {"resend": app(next=to("check", rework=False))}, {}, set()),
        (signing(), {}, set()),
        (signing() | SIGN_AGAIN, {}, {("pay", "sign")}),
        (BY_SEGMENT, SEGMENTS, set()),
        (sent_back(0.3, "ask"), {}, {("talk", "ask")}),
        (SERIES, {}, set()),
        ({"ask": desk(failure_rate=0.2, if_failed=to("dial", 1)), "dial": alone(next="ask")}, {}, set()),
        (sent_back(0.5, "talk"), {}, {("talk", "talk")}),
        (sent_back(0.6, "talk"), {}, set()),
        (estate(0.6) | {"resend": app(next=to("check"))}, {}, LOST),
        (DROP_OUT, DEADLINE, set()),
        (one_wait(3) | {"end": desk(next=[to("end", probability=0.2), to("leave")])}, {}, set()),
        (one_wait(3) | {"end": desk(failure_rate=0.2, if_failed=to("end", 1))}, {}, set()),
    ],
)
def test_rework_is_inferred_unless_a_route_says_otherwise(steps, keys, routes):
    assert find_rework(load(steps, **keys)).routes == routes


ANNOUNCED = {
    "check": file(4, next=[to("pay", probability=0.5), to("text")]),
    "text": alone(next=to("sign", 1)),
}
REMINDED = sent_back(0.5, "text") | {"text": alone(next=to("talk", 1))}


@pytest.mark.parametrize(
    ("before", "after", "routes"),
    [
        (signing(), signing(0.01), set()),
        (signing(), signing() | ANNOUNCED, set()),
        (signing(), signing() | SIGN_AGAIN, {("pay", "sign")}),
        (estate(0.6), estate(0.6) | {"check": file(12, next=to("resend", 3))}, LOST),
        (estate(0.6, rework=False), estate(0.1), set()),
        (sent_back(0.5, "talk", rework=False), REMINDED, set()),
        (
            {k: v for k, v in estate(0).items() if k != "resend"} | {"check": file(12, next="review")},
            estate(0.3),
            LOST,
        ),
    ],
)
def test_an_option_keeps_the_roles_of_its_baseline(before, after, routes):
    _baseline, option = load_pair(before, after)
    assert find_rework(option).routes == routes
    assert find_rework(option.patched({"staff.clerks.count": 3})).routes == routes


def test_check_names_rework_and_says_how_to_overrule_it():
    (inferred,) = describe_rework(load(estate(0.3)))
    assert "check → resend: rework" in inferred.text
    assert "rework: false" in inferred.text
    (stated,) = describe_rework(load(estate(0.3, rework=False)))
    assert "check → resend: planned" in stated.text


WHOLE = one_wait(14, 12)
STAGES = two_waits((7, 6), desk(), (7, 6))
FILES = {"ask": desk(next=to("a", limit=12)), "a": file(4, next="b"), "b": file(12, outcome="done")}
ASK, MID = "touchpoints.ask.next", "touchpoints.mid.next"
WELCOME = {
    "b": file(6, next="mid"),
    "mid": alone(next=to("hi", 9)),
    "hi": desk(kano="attractive", outcome="done"),
}


@pytest.mark.parametrize(
    ("before", "after", "shares"),
    [
        (WHOLE, two_waits((7, 12), alone(), (7, 12)), {ASK: 0.5, MID: 0.5}),
        (WHOLE, two_waits((7, 12), desk(), (7,)), {ASK: 0.5, MID: 0.5}),
        (WHOLE, two_waits((7, 6), alone(), (7, 7)), {ASK: 0.5, MID: 0.5}),
        (
            FILES,
            FILES | {"a": file(4, next="mid"), "mid": alone(next=to("b", limit=12))},
            {ASK: 0.25, MID: 0.75},
        ),
        (WHOLE, one_wait(12, 20), {ASK: 1}),
        (WHOLE, one_wait(12), {ASK: 1}),
        (WHOLE, {"ask": desk(next=to("online", 14)), "online": app()}, {ASK: 1}),
        (STAGES, one_wait(14, 20), {ASK: 1}),
        (WHOLE, two_waits((7, 6), alone(), (7, 6)), None),
        (WHOLE, two_waits((14, 12), alone(), (2,)), None),  # an added wait
        (WHOLE, one_wait(7, 12), None),
        (WHOLE, one_wait(1), None),
        (STAGES, one_wait(7, 6), None),
        (STAGES, one_wait(14, 12), None),
        (FILES, FILES | WELCOME, None),
        (one_wait(14), two_waits((7, 12), alone(), (7, 12)), None),
        (estate(0.3), estate(0.3, limit=99), None),
        (sent_back(0, "ask"), sent_back(0.3, "talk"), None),
    ],
)
def test_the_parts_of_a_wait_must_not_accept_more_than_the_whole(before, after, shares):
    raised = find_raised_limit(*load_pair(before, after))
    assert (raised and raised.divide()) == shares
    if raised:
        assert raised.limit / MINUTES_PER_DAY == pytest.approx(13, abs=0.01)  # the mean, with a median of 12
