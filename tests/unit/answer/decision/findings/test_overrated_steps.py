"""The notes on a short step that counts as a full service, and on a delay that is split."""

from dataclasses import replace

import pytest
from tests.support.branch.days import changed
from tests.support.branch.waiting_maps import file, replace_steps, signing, write_map, write_scenario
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


JOINED = {"set": points(apply__next=wait("sign", 10, 8)), "remove": ["touchpoints.sms"]}
ROUTES = ("touchpoints.apply.next", "touchpoints.sms.next")


@pytest.mark.slow
def test_a_split_that_accepts_more_is_ranked_once_its_limit_is_divided_as_advised():
    found = run({}, sms(8, 8))
    assert decide(found).options["Changed"].exclusion == "accepts_more"
    advice = find(found, "divide_limit")
    shares = {part.facts["route"]: part.facts["share"] for part in advice["parts"]}
    assert shares == dict(zip(ROUTES, (0.4, 0.6), strict=True))
    days = (share * advice["limit"] / (24 * 60) for share in shares.values())
    assert decide(run({}, sms(*days))).options["Changed"].exclusion is None


@pytest.mark.slow
def test_an_option_that_drops_a_limit_is_told_to_keep_it():
    advice = find(run({}, points(apply__next=wait("sign", 9))), "keep_limit")
    assert advice == {"option": "Changed", "limit": 8 * 24 * 60, "route": ROUTES[0]}


@pytest.mark.slow
@pytest.mark.parametrize(("today", "is_said"), [(sms(8, 8), True), (sms(3.2, 4.8), False)])
def test_joining_parts_that_each_have_the_whole_acceptable_wait_is_noted(today, is_said):
    assert find(run(today, JOINED), SPLIT) == ({"options": ("Today",), "routes": ROUTES} if is_said else None)


@pytest.mark.slow
def test_a_file_that_skips_a_contact_needs_no_such_note():
    unsigned = signing() | {"check": file(4, next="pay")}
    del unsigned["sign"]
    scenario = write_scenario(write_map(signing()), replace_steps(signing(), unsigned), days=1)
    assert find(journeysim.run(scenario, replications=1, jobs=1, progress=None), SPLIT) is None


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
