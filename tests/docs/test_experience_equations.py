"""The equations of docs/explanation/experience.md, written as they are there and checked on fixed inputs."""

from __future__ import annotations

from math import e, exp, tanh

import numpy as np
import pytest
from tests.support.branch.worked_visits import PLAIN, Step, build_visits, rules
from tests.support.docs.equations import Page

import journeysim
from journeysim.branch import StepOutcome
from journeysim.experience import DETRACTOR_THRESHOLD, PROMOTER_THRESHOLD, SATISFIED_THRESHOLD
from journeysim.experience.cases import CaseMemory

PAGE = Page("experience.md")
FAILED = Step("counter", outcome=StepOutcome.FAILED)


def exactly(expected):
    return pytest.approx(expected, abs=1e-5)  # scores are rounded to 2**-20


def wait_score(w, a=10):
    return tanh((1 - w / a) ** 0.88) if w <= a else tanh(-2.25 * (w / a - 1) ** 0.88)


def visit_score(*moments):
    peak = max(moments, key=lambda moment: max(moment, -2.25 * moment))
    return 0.4 * peak + 0.3 * moments[-1] + 0.3 * np.mean(moments)


NO_WAIT, TELLER = wait_score(0), -0.8 + 1.5 * 0.8
GOOD_VISIT, FAILED_VISIT = visit_score(NO_WAIT, TELLER), visit_score(NO_WAIT, -0.8) - 0.05
OVERDUE = -wait_score(7, 5)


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
    PAGE.states("half of the time at forms and machines beyond five minutes", "0.9 while seated")
    found = score_visit(Step("machine", 0, 9), Step("counter", 6), Step("check", 1, 3), conditions=["seated"])
    wait = wait_score(1.2 * ((9 - 5) / 2 + 0.9 * 6 + 1 + 3))
    assert found.score[0] == exactly(visit_score(wait, TELLER))
    assert found.harm[:, 0] == exactly([-wait, 0, 0])


@pytest.mark.parametrize("minutes", [1, 9, 15])
def test_giving_up(minutes):
    PAGE.states("the wait scores at most −0.6 and is the last moment", "at least 0.6, including the wait")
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
    Page("../reference/scoring.md").states("only if it is worse than the last moment")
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


def serve(minutes=2, **keys):
    return {"served_by": "tellers", "service_time": {"constant": f"{minutes} min"}, "next": "leave"} | keys


def come_back(days):
    return [
        {"to": "second", "after": {"constant": f"{days} days"}, "acceptable_wait": {"constant": "5 days"}}
    ]


@pytest.fixture
def score_case(monkeypatch):
    """Return a function that runs a map without queues or chance, and gives its cases' score and harm."""
    recall, judged = CaseMemory.recall, []

    def watch(*arguments):  # a run does not report the harm of a case
        scored, memory = recall(*arguments)
        judged.extend(np.vstack([scored.score, scored.harm]).T[scored.is_final])
        return scored, memory

    def run(touchpoints, **more):
        journey = {"journey": "Example", "arrivals": "1 per hour", "staff": {"tellers": 9}, **more}
        journey["touchpoints"] = touchpoints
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
    PAGE.states("| at once | 0.8 × 0.3 = 0.24 | 0.31, after 0.05 for effort |", "| never | 0.80 | −0.62")
    PAGE.states("A failed service scores −0.8", "0.05 for each failure")
    repaired, never = score_visit(FAILED, Step("counter")), score_visit(FAILED)
    assert repaired.harm[:, 0] == exactly([0, 0.8 * 0.3, 0])
    assert repaired.score[0] == exactly(GOOD_VISIT - 0.8 * 0.3 - 0.05)
    assert never.harm[:, 0] == exactly([0, 0.8, 0])
    assert never.score[0] == exactly(FAILED_VISIT)
    assert (round(repaired.score[0], 2), round(never.score[0], 2)) == (0.31, -0.62)


@pytest.mark.parametrize(
    ("days", "left", "row"),
    [
        (1, 0.8 * 0.5, "| next day | 0.8 × 0.5 ="),
        (7, 0.8 * (1 - 0.5 * (1 - OVERDUE)), f"(overdue: {OVERDUE:.2f}) | 0.8 × (1 − 0.5 × 0.24) ="),
    ],
)
def test_worked_example_of_a_later_repair(score_case, days, left, row):
    first = serve(failure_rate=1, if_failed="home")
    score, harm = score_case({"first": first, "home": {"next": come_back(days)}, "second": serve()})
    assert harm == exactly([0, left, 0])
    assert score == exactly(GOOD_VISIT - left)
    PAGE.states(f"{row} {left:.2f} | {score:.2f} |".replace("-", "−"))


def test_a_case_is_its_result_less_its_burdens(score_case):
    PAGE.states("averaged by minutes of service", "| each further contact | 0.07 | the product |")
    score, harm = score_case({"first": serve(next=come_back(7)), "second": serve(6, kano="must_be")})
    must_be = -0.9 + 1.4 * (1 - exp(-0.8)) * e / (e - 1)
    result = (2 * GOOD_VISIT + 6 * visit_score(NO_WAIT, must_be)) / 8
    assert score == exactly(result - OVERDUE - 0.07)
    assert harm == exactly([OVERDUE, 0, 0.07])


def test_bad_news(score_case):
    PAGE.states("such as a letter, 0.25", "`score` of −0.6 thus does a harm of 0.35")
    refusal = serve(next=[{"to": "leave", "outcome": "refused"}])
    outcomes = {"refused": {"kind": "loss", "score": -0.6}}
    score, harm = score_case({"first": serve(next=come_back(1)), "second": refusal}, outcomes=outcomes)
    assert score == exactly(GOOD_VISIT - 0.07 - 0.6)
    assert harm == exactly([0, 0, 0.07 + 0.6 - 0.25])
