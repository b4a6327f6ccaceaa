"""The notes on a short step that counts as a full service, and on a delay that is split."""

from dataclasses import replace

import pytest
from tests.support.branch.days import changed
from tests.support.market.laws import DONE, fixed, points

import journeysim
from journeysim.answer.decision.decide import decide
from journeysim.answer.short.answer import build_short_answer
from journeysim.answer.short.layout import lay_out_answer
from journeysim.language import use_language

GREETING, SPLIT = "short_step_is_service", "acceptable_wait_repeated"


def wait(to, days, acceptable=None):
    limit = {"acceptable_wait": fixed(acceptable, "days")} if acceptable else {}
    return [{"to": to, "after": f"{days} days", **limit}]


LOAN = {
    "journey": "Loan",
    "arrivals": "3 per hour",
    "needs": {"loan": {"share": 1, "start": "apply"}},
    "staff": {"advisers": 3},
    "outcomes": {"done": {"kind": "success"}},
    "touchpoints": {
        "apply": {"served_by": "advisers", "service_time": "9 min", "next": wait("sign", 10, 8)},
        "sign": {"served_by": "advisers", "service_time": "6 min", "next": DONE},
    },
}


def run(today, option):
    options = {"Today": {}, "Changed": option if "set" in option else {"set": option}}
    basis = {"scenario": "Loans", "journey": changed(LOAN, today), "options": options, "replications": 1}
    return journeysim.run(basis | {"days": 1}, jobs=1, progress=None, steps=False)


def find(found, kind):
    return next((dict(each.facts) for each in decide(found).reasons if each.kind == kind), None)


def door(**keys):
    step = {"served_by": "hosts", "service_time": "40 s", "next": "apply"} | keys
    return {"staff.hosts": {"count": 1}, "needs.loan.start": "door", "touchpoints.door": step}


def share_at_door(share):
    return points(enter={"next": [{"to": "door", "probability": share}, {"to": "apply"}]})


UNUSED = door() | {"needs.loan.start": "enter"} | share_at_door(0)
WITHOUT_DOOR = {"set": {"needs.loan.start": "apply"}, "remove": ["touchpoints.door", "staff.hosts"]}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("today", "option", "is_said"),
    [
        ({}, door(), True),
        ({}, door(service_time="2-4 min"), True),
        ({}, door(service_time={"lognormal": {"median": "1 min", "sigma": 0.4}}), True),
        (door(), WITHOUT_DOOR, True),
        (UNUSED | share_at_door(1), share_at_door(0), True),
        (UNUSED, share_at_door(0.5), True),
        (UNUSED, {"staff.advisers.count": 4}, False),
        (door(), {"staff.hosts.count": 2}, False),
        (door(kano="attractive"), WITHOUT_DOOR, False),
        ({}, door(kano="attractive"), False),
        ({}, door(kano="linear"), False),
        ({}, door(service_time="4 min"), False),
        ({}, door(lane="back"), False),
        ({}, door(channel="app"), False),
        ({}, door() | {"staff.hosts": {"count": 1, "kind": "machine"}}, False),
    ],
)
def test_a_short_staffed_step_that_comes_or_goes_is_noted(today, option, is_said):
    expected = {"steps": ("door",)} if is_said else None
    assert find(run(today, option), GREETING) == expected


def sms(first, second, days=(4, 6)):
    return points(apply__next=wait("sms", days[0], first), sms={"next": wait("sign", days[1], second)})


def file(days, to):
    return {"lane": "back", "without_customer": True, "service_time": fixed(days, "days"), "next": to}


def hand_over(to):
    return [{"to": to, "acceptable_wait": fixed(8, "days")}]


FILES = points(apply__next=hand_over("check"), check=file(4, "approve"), approve=file(6, "sign"))
JOINED = {"set": points(apply__next=wait("sign", 10, 8)), "remove": ["touchpoints.sms"]}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("today", "option", "split"),
    [
        ({}, sms(8, 8), "Changed"),
        ({}, sms(8, None), "Changed"),
        (FILES, points(check__next="sms", sms={"next": hand_over("approve")}), "Changed"),
        (sms(8, 8), JOINED, "Today"),
        ({}, sms(3.2, 4.8), None),
        (sms(3.2, 4.8), JOINED, None),
        ({}, sms(8, 2, days=(10, 2)), None),  # a further delay
        ({}, points(apply__next=wait("sign", 5, 8)), None),
        (sms(8, 8), sms(8, 8, days=(2, 3)), None),
        (points(apply__next=wait("sign", 10)), sms(None, None), None),
    ],
)
def test_a_delay_whose_part_keeps_the_whole_acceptable_wait_is_noted(today, option, split):
    routes = ("touchpoints.apply.next", "touchpoints.sms.next")
    assert find(run(today, option), SPLIT) == (split and {"options": (split,), "routes": routes})


@pytest.mark.slow
@pytest.mark.parametrize("language", ["en", "zh"])
def test_no_other_note_displaces_them(language):
    found = run({}, door() | sms(8, 8))
    with use_language(language):
        answer = build_short_answer(found)
        crowded = replace(answer, notes=("First.", "Second.", *answer.notes))
        text = " ".join(" ".join(lay_out_answer(crowded, "", room=5)).split())
    assert len(answer.notes) == 3
    assert all(word in text for word in ("First.", "attractive", "touchpoints.sms.next"))
