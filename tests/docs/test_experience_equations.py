"""The equations and examples of docs/explanation/experience.md, and the exceptions to its rules."""

from __future__ import annotations

from math import e, exp, hypot, log, tanh

import numpy as np
import pytest
from tests.support.branch.worked_visits import PLAIN, Step, build_visits, rules
from tests.support.docs.equations import Page

import journeysim
from journeysim.branch.model.plan import StepOutcome
from journeysim.experience.cases import CaseMemory
from journeysim.experience.visits import DETRACTOR_THRESHOLD, PROMOTER_THRESHOLD, SATISFIED_THRESHOLD

PAGE = Page("experience.md")
FAILED = Step("counter", outcome=StepOutcome.FAILED)


def exactly(expected):
    return pytest.approx(expected, abs=1e-5)  # scores are rounded to 2**-20


def shown(score):
    return f"{round(score, 2) + 0:.2f}".replace("-", "−")


def wait_score(w, a=10):
    return tanh((1 - w / a) ** 0.88) if w <= a else tanh(-2.25 * (w / a - 1) ** 0.88)


def time_cost(days, effort=0.0):
    return hypot(0.06 * log(1 + days), effort)


def visit_score(*moments):
    peak = max(moments, key=lambda moment: max(moment, -2.25 * moment))
    return 0.4 * peak + 0.3 * moments[-1] + 0.3 * np.mean(moments)


NO_WAIT, TELLER = wait_score(0), -0.8 + 1.5 * 0.8
GOOD_VISIT, FAILED_VISIT = visit_score(NO_WAIT, TELLER), visit_score(NO_WAIT, -0.8) - 0.05
OVERDUE = -wait_score(8, 5)


def score_visit(*steps, q=0.8, conditions=(), contact=1, **counter):
    """Return the product's scores for a customer who accepts 10 minutes and is served with the quality q."""
    quality = {"low": q, "high": q}
    sure = rules(**PLAIN, encounters__attentive=quality, encounters__indifferent=quality)
    changes = {"queues.line.waiting_conditions": list(conditions), "touchpoints.adviser.kano": "linear"}
    changes |= {f"touchpoints.counter.{key}": value for key, value in counter.items()}
    return build_visits([steps], sure, changes, contact).scores(10.0)


def test_every_equation_is_tested():
    assert PAGE.list_untested_equations(__file__) == []


def test_thresholds():
    PAGE.states(
        f"*satisfied* if it scores {SATISFIED_THRESHOLD:g} or more",
        f"scoring {PROMOTER_THRESHOLD:g} or more minus the share below {DETRACTOR_THRESHOLD:g}.",
    )


@pytest.mark.parametrize(("minutes", "quoted"), [(2, 0.66), (8, 0.06), (15, -0.95)])
def test_score_of_a_wait(minutes, quoted):
    PAGE.states(
        r"""\text{score} = \begin{cases} \tanh\left((1 - w/a)^{0.88}\right) & \text{if } w \le a \\
        \tanh\left(-2.25 \, (w/a - 1)^{0.88}\right) & \text{if } w > a \end{cases}""",
        "feels 1.2 times as long",
        "waits of 2, 8 and 15 minutes as 0.66, 0.06 and −0.95",
    )
    (found,) = score_visit(Step("counter", minutes)).wait_moment
    assert found == exactly(wait_score(1.2 * minutes))
    assert round(found, 2) == quoted


def test_waits_add_up():
    PAGE.states("half of the time at machines beyond five minutes", "0.9 while seated")
    found = score_visit(Step("machine", 0, 9), Step("counter", 6), Step("check", 1, 3), conditions=["seated"])
    wait = wait_score(1.2 * ((9 - 5) / 2 + 0.9 * 6 + 1 + 3))
    assert found.score[0] == exactly(visit_score(wait, TELLER))
    assert found.harm[:, 0] == exactly([-wait, 0, 0])


@pytest.mark.parametrize("minutes", [1, 9, 15])
def test_giving_up(minutes):
    PAGE.states("scores at most −0.6, and it is the last thing", "at least 0.6, including the wait")
    found = score_visit(Step("counter"), Step("adviser", minutes, None, StepOutcome.RENEGED))
    wait = min(wait_score(1.2 * minutes), -0.6)
    assert found.score[0] == exactly(visit_score(TELLER, wait))
    assert found.harm[:, 0] == exactly([-wait, 0, 0])


@pytest.mark.parametrize("q", [0.1, 0.8])
def test_kano_curves_and_indifference(q):
    PAGE.states(
        "| `linear` | −0.8 | 0.7 | $q$ |",
        "| `attractive` | 0 | 0.5 | $(e^q-1)/(e-1)$ |",
        r"| `must_be` | −0.9 | 0.5 | $(1-e^{-q})\,e/(e-1)$ |",
    )
    for kano, worst, best, shape in (
        ("linear", -0.8, 0.7, q),
        ("attractive", 0, 0.5, (exp(q) - 1) / (e - 1)),
        ("must_be", -0.9, 0.5, (1 - exp(-q)) * e / (e - 1)),
    ):
        found, score = score_visit(Step("counter"), q=q, kano=kano), worst + (best - worst) * shape
        assert found.encounter_moment[0] == exactly(score)
        assert found.indifference[0] == exactly(max(-score, 0))


@pytest.mark.parametrize("minutes", [0, 7, 8.8, 8.9])  # the wait becomes the peak between the last two
def test_peak_end_and_mean(minutes):
    PAGE.states("`0.4 × peak + 0.3 × end + 0.3 × mean`", "felt 2.25 times as strongly")
    found = score_visit(Step("counter", minutes), Step("adviser"))
    assert found.score[0] == exactly(visit_score(wait_score(1.2 * minutes), TELLER, TELLER))


@pytest.mark.parametrize("minutes", [2, 8])
def test_wait_for_a_machine_only_replaces_a_better_end(minutes):
    PAGE.states("a working machine is 0.7")
    expected = min(-0.8 + 1.5 * 0.7, wait_score(1.2 * minutes))
    assert score_visit(Step("machine", minutes)).score[0] == exactly(expected)


def test_moment_of_truth():
    PAGE.states("counts 1.5 times in the peak and the mean, as does the wait for it")
    found = score_visit(Step("counter", 7), Step("adviser"), moment_of_truth=True)
    mean = np.average([wait_score(1.2 * 7), TELLER, TELLER], weights=[1.5, 1.5, 1])
    assert found.score[0] == exactly(0.4 * 1.5 * TELLER + 0.3 * TELLER + 0.3 * mean)


@pytest.mark.parametrize("contact", [1, 3, 12])
def test_effort(contact):
    PAGE.states("Up to 0.5", "0.07 for each repeated contact", "0.02 for each handover after the second")
    found = score_visit(*[Step("counter"), Step("adviser")] * 2, contact=contact)
    effort = min(0.07 * (contact - 1) + 0.02, 0.5)
    assert found.score[0] == exactly(visit_score(NO_WAIT, TELLER, TELLER) - effort)


def test_failure_in_an_app():
    PAGE.states("0.8, or 0.24 in an app")
    assert score_visit(Step("app", outcome=StepOutcome.FAILED)).harm[:, 0] == exactly([0, 0, 0.24])


def test_worked_example_of_a_visit():
    PAGE.states(r"0.4 \times 0.76 + 0.3 \times 0.40 + 0.3 \times (0.76 + 0.40) / 2 = 0.60")
    assert score_visit(Step("counter")).score[0] == exactly(GOOD_VISIT)
    assert np.round([NO_WAIT, TELLER, GOOD_VISIT], 2).tolist() == [0.76, 0.40, 0.60]


def test_worked_example_of_harm():
    after_queue = score_visit(Step("counter", 15)).score[0]
    waiting, staff, _ = score_visit(Step("counter", 15), q=0.2).harm[:, 0]
    PAGE.states(f"the same service gives {shown(after_queue)}")
    assert (shown(waiting), shown(staff)) == ("0.95", "0.50")
    assert not score_visit(Step("counter", 8)).harm.any()


def score_with_greeter(wait_min, **door):
    """Return the score of a visit to an attentive teller after a greeter, who is rude unless `attractive`."""
    manners = {"attentive": 0.8, "indifferent": 0.2}
    sure = rules(**PLAIN, **{f"encounters__{name}": {"low": q, "high": q} for name, q in manners.items()})
    changes = {f"touchpoints.door.{key}": value for key, value in door.items()}
    changes |= {"touchpoints.door.moment_of_truth": False, "queues.line.waiting_conditions": []}
    changes["staff.greeters.attentive_share"] = int(door["kano"] == "attractive")
    changes["staff.tellers.attentive_share"] = 1
    return build_visits([[Step("door"), Step("counter", wait_min)]], sure, changes).scores(10.0).score[0]


def test_minor_encounters():
    assert score_visit(Step("machine"), Step("counter")).score[0] == exactly(GOOD_VISIT)
    guard, greeter = (
        score_with_greeter(0, kano="linear", service_time="10 s"),
        score_with_greeter(15, kano="attractive"),
    )
    PAGE.states("bad enough to be the peak", "a greeting by a person can also count in the visit's favour")
    assert shown(guard) == "0.09"  # 0.60 without the guard
    assert shown(greeter) == "−0.28"  # -0.34 without the greeter


@pytest.mark.parametrize(("at_machine", "felt"), [(1, 8), (2, 10)])
def test_a_minute_at_a_machine_goes_unnoticed(at_machine, felt):
    found = score_visit(Step("machine", at_machine), Step("counter", 8))
    assert found.score[0] == exactly(visit_score(wait_score(1.2 * felt), TELLER))


def test_steps_show_their_own_waits():
    found = score_visit(Step("counter", 5), Step("adviser", 5))
    assert shown(found.wait_moment[1]) == "0.42"
    assert shown(found.harm[0, 0]) == "0.50"


def test_turning_from_a_failed_app_to_staff():
    found = score_visit(Step("app", outcome=StepOutcome.FAILED), Step("counter"))
    assert found.harm.sum() == exactly(0.24 * 0.5 + 0.07)
    assert shown(found.score[0]) == "0.08"


def serve(minutes=2, **keys):
    return {"served_by": "tellers", "service_time": {"constant": f"{minutes} min"}, "next": "leave"} | keys


def fill_in(minutes, channel="app", **keys):
    return {"channel": channel, "service_time": {"constant": f"{minutes} min"}, "next": "leave"} | keys


def come_back(days, to="second", accepted=5):
    rule = {"to": to, "after": {"constant": f"{days} days"}}
    if accepted is not None:
        rule["acceptable_wait"] = {"constant": f"{accepted} days"}
    return [rule]


@pytest.fixture
def score_case(monkeypatch):
    """Return a function that runs a map without queues or chance, and gives its cases' score and harm."""
    recall, judged = CaseMemory.recall, []

    def watch(*arguments):  # a run does not report the harm of a case
        scored, memory = recall(*arguments)
        is_counted = scored.is_final & (scored.cases.end_day >= 0)  # after the warm-up
        judged.extend(np.vstack([scored.score, scored.harm]).T[is_counted])
        return scored, memory

    def run(touchpoints, **more):
        journey = {"journey": "Example", "arrivals": "1 per hour", "touchpoints": touchpoints, **more}
        if any("served_by" in point for point in touchpoints.values()):
            journey["staff"] = {"tellers": 9}
        journey["hours"] = {"mon-sun": "09:00-17:00"}  # so that no weekend lengthens a delay
        sure = {"attentive_share": 1, "attentive.low": 0.8, "attentive.high": 0.8}
        behaviour = {f"encounters.{key}": value for key, value in sure.items()}
        behaviour |= {"visits.disposition_sd": 0, "visits.mood_sd": 0}
        scenario = {"scenario": "Example", "journey": journey, "behaviour": {"set": behaviour}}
        journeysim.run(scenario | {"options": {"Today": {}}}, days=2, replications=1, jobs=1, progress=None)
        ((score, *harm),) = np.unique(judged, axis=0)
        return score, harm

    monkeypatch.setattr(CaseMemory, "recall", watch)
    return run


def test_worked_example_of_a_failure_in_one_visit():
    PAGE.states("0.31 if it is put right at once", "−0.62 if it never is")
    PAGE.states("A failed service scores −0.8", "0.05 for each failure")
    repaired, never = score_visit(FAILED, Step("counter")), score_visit(FAILED)
    assert repaired.harm[:, 0] == exactly([0, 0.8 * 0.3, 0])
    assert repaired.score[0] == exactly(GOOD_VISIT - 0.8 * 0.3 - 0.05)
    assert never.harm[:, 0] == exactly([0, 0.8, 0])
    assert never.score[0] == exactly(FAILED_VISIT)
    assert (round(repaired.score[0], 2), round(never.score[0], 2)) == (0.31, -0.62)


@pytest.mark.parametrize(
    ("days", "left", "when"),
    [(1, 0.8 * 0.5, "the next day"), (8, 0.8 * (1 - 0.5 * (1 - OVERDUE)), "after 8 days")],
)
def test_worked_example_of_a_later_repair(score_case, days, left, when):
    first = serve(failure_rate=1, if_failed="home")
    score, harm = score_case({"first": first, "home": {"next": come_back(days)}, "second": serve()})
    assert harm == exactly([0, left, 0])
    assert score == exactly(GOOD_VISIT - left)
    PAGE.states(f"{shown(score)} {when}")


def test_a_case_is_its_service_less_its_setbacks(score_case):
    PAGE.states(r"\text{case score} = \text{mean service} - \text{sum of setbacks} + \text{news}")
    together = time_cost(8, 0.07)
    PAGE.states(f"0.60 − {OVERDUE:.2f} − {together:.2f} = {shown(GOOD_VISIT - OVERDUE - together)}")
    PAGE.states("averaged by minutes of service")
    score, harm = score_case({"first": serve(next=come_back(8)), "second": serve(6, kano="must_be")})
    must_be = -0.9 + 1.4 * (1 - exp(-0.8)) * e / (e - 1)
    result = (2 * GOOD_VISIT + 6 * visit_score(NO_WAIT, must_be)) / 8
    assert score == exactly(result - OVERDUE - together)
    assert harm == exactly([OVERDUE + together - 0.07, 0, 0.07])


@pytest.mark.parametrize("accepted", [None, 8])
def test_days_overlap_with_a_further_contact(score_case, accepted):
    PAGE.states(r"T = 0.06 \ln(1 + d + f), \qquad \text{together} = \sqrt{T^2 + E^2}")
    PAGE.states("With one further contact, 8 days cost 0.15", "accepted 8 days, it would score 0.45")
    score, harm = score_case({"first": serve(next=come_back(8, accepted=accepted)), "second": serve()})
    assert harm == exactly([0.14927 - 0.07, 0, 0.07])  # 0.06 ln 9 = 0.13183
    assert score == exactly(GOOD_VISIT - 0.14927)
    assert shown(score) == "0.45"


def decide_after(days, outcome="refused"):
    """Return back-office work of some days that ends the case without a contact."""
    ending = [{"to": "leave", "outcome": outcome}]
    work = {"lane": "back", "without_customer": True, "service_time": {"constant": f"{days} days"}}
    return work | {"next": ending}


@pytest.mark.parametrize(("days", "cost"), [(1, 0.04159), (8, 0.13183), (56, 0.24258)])
def test_days_alone_and_a_loss_without_a_score(score_case, days, cost):
    PAGE.states("1, 8 and 56 days cost 0.04, 0.13 and 0.24", "A `loss` has no default score")
    touchpoints = {"first": serve(next="decision"), "decision": decide_after(days)}
    score, harm = score_case(touchpoints, outcomes={"refused": {"kind": "loss"}})
    assert score == exactly(GOOD_VISIT - cost)
    assert harm == exactly([cost, 0, 0])


@pytest.mark.parametrize("channel", ["app", "web", "online", "mobile", "手机银行", "网上银行"])
def test_a_form_counts_as_days(score_case, channel):
    PAGE.states(
        "beyond five minutes a visit, ten minutes are like a day", "a form of 45 minutes 0.10", channel
    )
    score, harm = score_case({"form": fill_in(45, channel, next=come_back(1, accepted=None)), "second": {}})
    assert score == exactly(0.25 - 0.09657)  # 0.06 ln(1 + 4)
    assert harm == exactly([0, 0, 0.09657])


def test_days_and_forms_share_one_logarithm(score_case):
    PAGE.states("0.07, or 0.021 in an app | the product", "waiting for days, and the product for forms")
    score, harm = score_case({"first": fill_in(25, next=come_back(4)), "second": fill_in(25)})
    added = time_cost(4 + 2 + 2, 0.021) - 0.021
    assert score == exactly(0.25 - 0.021 - added)
    assert harm == exactly([added / 2, 0, 0.021 + added / 2])


@pytest.mark.parametrize("second", [{}, serve(kano="attractive")], ids=["closing message", "extra"])
def test_days_that_do_not_count(score_case, second):
    PAGE.states("a closing message that cannot bring a loss", "a final `attractive` step")
    _, harm = score_case({"first": serve(next=come_back(8, accepted=None)), "second": second})
    assert harm[0] == 0


@pytest.mark.parametrize(("own", "late"), [({}, -0.3), ({"score_if_late": 0}, 0)])
def test_a_broken_promise(score_case, own, late):
    PAGE.states("−0.3 for a broken promise, unless the need gives `score_if_late`")
    touchpoints = {"first": serve(next="decision"), "decision": decide_after(8, "done")}
    needs = {"loan": {"share": 1, "start": "first", "promised_within": "5 days", **own}}
    score, _ = score_case(touchpoints, needs=needs, outcomes={"done": {"kind": "success"}})
    assert score == exactly(GOOD_VISIT - time_cost(8) + late)


def test_bad_news(score_case):
    PAGE.states("such as a letter, scores 0.25", "takes the score of a message (0.25) below 0")
    refusal = serve(next=[{"to": "leave", "outcome": "refused"}])
    outcomes = {"refused": {"kind": "loss", "score": -0.6}}
    score, harm = score_case({"first": serve(next=come_back(1)), "second": refusal}, outcomes=outcomes)
    assert score == exactly(GOOD_VISIT - time_cost(1, 0.07) - 0.6)
    assert harm == exactly([time_cost(1, 0.07) - 0.07, 0, 0.07 + 0.6 - 0.25])


@pytest.mark.parametrize(
    ("between", "delays", "contacts"),
    [({}, 1, 1), (serve(3, channel="phone"), 1, 1), (serve(4, channel="phone"), 1, 2), (serve(), 2, 2)],
    ids=["message", "short call", "longer call", "visit"],
)
def test_messages_and_calls(score_case, between, delays, contacts):
    PAGE.states(f"one setback of {OVERDUE:.2f} if a text", "lasts at most three minutes")
    first, between = serve(next=come_back(8, "between")), between | {"next": come_back(8)}
    _, harm = score_case({"first": first, "between": between, "second": serve()})
    effort = contacts * 0.07
    assert harm == exactly([delays * OVERDUE + time_cost(16, effort) - effort, 0, effort])


def test_ending_without_a_contact(score_case):
    outcomes = {"refused": {"kind": "loss", "score": -0.6}}
    score, _ = score_case({"first": serve(next="decision"), "decision": decide_after(1)}, outcomes=outcomes)
    PAGE.states("scored as if a message had brought the news")
    assert shown(score) == "−0.04"


def test_a_delay_that_was_due_anyway_counts_in_full(score_case):
    first = serve(failure_rate=1, if_failed="home", next=come_back(8))
    _, harm = score_case({"first": first, "home": {"next": come_back(8)}, "second": serve(meets_need=True)})
    together = time_cost(8, 0.07)
    assert harm == exactly([OVERDUE + together - 0.07, 0.4, 0.07])
