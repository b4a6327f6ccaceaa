"""The numbers of the overview's customer, recomputed with the model's functions at the default parameters."""

from __future__ import annotations

from functools import cache
from types import SimpleNamespace

import numpy as np
import pytest
from tests.conftest import ROOT
from tests.support.market.small_markets import (
    behaviour_with,
    make_move_model,
    make_state,
    make_visits,
    others,
)

from journeysim.branch.model.plan import StepOutcome
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.experience.reference_scoring import Step, Visitor, _score_ratio, score_reference_visit
from journeysim.market.customers.satisfaction import compute_fading, update_satisfaction
from journeysim.market.money import NPV_MONTHS, CustomerLedger, compute_discount_factors
from journeysim.market.parameters.uncertainty import group_parameters
from journeysim.market.retention.churn import WAITING, calibrate_churn
from journeysim.market.retention.harm_price import ChurnBasis
from journeysim.market.word_of_mouth.reputation import CombinedExposures, update_reputation
from journeysim.scenario.loading.scenario_loader import load_scenario

BEHAVIOUR = behaviour_with()
SHORT_MIN, LONG_MIN, ACCEPTABLE_MIN = 2, 20, BEHAVIOUR.waiting.acceptable.median
ENGLISH, CHINESE = "docs/overview.md", "docs/zh/overview.md"


@cache
def load_branch():
    return load_scenario(ROOT / "scenarios" / "advisers-help.yaml").options[0].journey


def score_visit(wait_min):
    """Return the score and the harm by cause of a visit to an attentive teller in the example."""
    branch = load_branch()
    counter = branch.touchpoints["counter"]
    conditions = tuple(branch.queues[counter.queue].waiting_conditions)
    step = Step(
        counter, StepOutcome.SERVED, branch.staff["tellers"], wait_min, 5, 0, conditions, 0, True, 0.5
    )
    return score_reference_visit([step], Visitor(ACCEPTABLE_MIN, 1, 0, 1, 0), BEHAVIOUR)


@cache
def follow(wait_min):
    """Return what follows from one wait, if she then comes once a month and waits only briefly."""
    usual = BEHAVIOUR.churn
    state = make_state([0], satisfaction=usual.usual_satisfied, heard=[[usual.usual_heard], [0]])
    months = []
    for minutes in [wait_min] + [SHORT_MIN] * (NPV_MONTHS - 1):
        score, harm = score_visit(minutes)
        state.memory[:] *= 1 - compute_fading(BEHAVIOUR.satisfaction)
        visit = make_visits([0], [score], harm=[[each] for each in harm.values()])
        update_satisfaction(state, visit, BEHAVIOUR, np.ones(2), RandomStreams(1, 0))
        risk = make_move_model(state).compute_probabilities().churn.sum()
        months.append((state.satisfaction[0], risk))
    satisfaction, risk = np.transpose(months)
    score, harm = score_visit(wait_min)
    felt_min = BEHAVIOUR.waiting.overestimation * wait_min
    return SimpleNamespace(
        felt_min=felt_min,
        wait_score=_score_ratio(felt_min / ACCEPTABLE_MIN, BEHAVIOUR.waiting),
        score=score,
        setback=harm["waiting"],
        satisfaction=satisfaction[0],
        risk=risk,
        stays=np.cumprod(1 - risk),
    )


def compute_worth(stays, margin_per_year):
    """Return the discounted earnings from a customer who is still there each month with these chances."""
    stays, one = stays[:, None], np.ones((NPV_MONTHS, 1))
    lost = -np.diff(stays, axis=0, prepend=1)
    ledger = CustomerLedger(
        margin_per_year * one, stays, lost, 0 * one, one, 0 * one, one, np.ones(1), stays, 0 * one
    )
    return ledger.compute_cash_flow(BEHAVIOUR.money) @ compute_discount_factors(BEHAVIOUR.money)


def compute_friends_choice(sign):
    """Return the chance that a friend picks our bank out of three equal ones, after hearing one story."""
    friend, first = make_state([1], banks=3), np.zeros(1, int)
    update_reputation(
        friend, CombinedExposures(first, first, first + sign, first == 0, 1, 0), BEHAVIOUR.hearing
    )
    return make_move_model(friend).compute_probabilities().newcomer_choice[0, 0]


def assert_states(page, *passages):
    text = " ".join((ROOT / page).read_text(encoding="utf-8").replace("−", "-").split())
    assert [each for each in passages if each not in text] == []


@pytest.mark.parametrize(("page", "unit"), [(ENGLISH, "min"), (CHINESE, "分钟")])
def test_tables(page, unit):
    short, long = follow(SHORT_MIN), follow(LONG_MIN)
    assert_states(
        page,
        f"| {short.felt_min:g} {unit} | {long.felt_min:g} {unit} |",
        f"| {short.wait_score:+.2f} | {long.wait_score:+.2f} |",
        f"| {short.score:+.2f} | {long.score:+.2f} |",
        f"| {short.satisfaction:+.2f} | {long.satisfaction:+.2f} |",
        f"| {short.risk[0]:.2%} | {long.risk[0]:.2%} |",
        f"| {short.risk[11]:.2%} | {long.risk[11]:.2%} |",
        f"| {1 - short.stays[11]:.1%} | {1 - long.stays[11]:.1%} |",
        f"{BEHAVIOUR.churn.usual_satisfied:+.2f}",
        f" {ACCEPTABLE_MIN:g} {unit}",
    )
    assert short.setback == 0 < long.setback
    assert 4 < 100 * (short.stays[11] - long.stays[11]) < 5


def test_story():
    rules, good, bad = BEHAVIOUR.word_of_mouth, compute_friends_choice(1), compute_friends_choice(-1)
    assert follow(SHORT_MIN).score > rules.good_above
    assert follow(LONG_MIN).score < rules.bad_below
    chance, told_good, told_bad = f"{rules.probability:.0%}", f"{rules.told_good:g}", f"{rules.told_bad:g}"
    assert_states(ENGLISH, f"a {chance} chance", f"tell {told_good} people", f"but {told_bad} about")
    assert_states(ENGLISH, f"from 33% to {good:.0%}", f"lowers it to {bad:.0%}")
    assert_states(CHINESE, f"有 {chance} 的可能", f"告诉 {told_good} 个人", f"告诉 {told_bad} 个人")
    assert_states(CHINESE, f"由 33% 升到 {good:.0%}", f"降到 {bad:.0%}")


@pytest.mark.parametrize(
    ("page", "readme", "margin", "currency"),
    [(ENGLISH, "README.md", 300, "EUR"), (CHINESE, "README.zh.md", 900, "元")],
)
def test_money(page, readme, margin, currency):
    assert_states(readme, f"margin_per_year: {margin} ", "customers: 4000")
    short, long = (compute_worth(follow(minutes).stays, margin) for minutes in (SHORT_MIN, LONG_MIN))
    assert_states(page, *(f" {amount:,.0f} {currency}" for amount in (margin, short, long, short - long)))
    assert_states(page, f" {BEHAVIOUR.money.retention_share:.0%} ", f" {BEHAVIOUR.money.discount_rate:.0%} ")


def test_a_setback_carries_less_risk_at_the_centre_of_the_sampled_assumptions():
    assert_states(ENGLISH, "a little over half the risk")
    assert_states(CHINESE, "一半多一点")
    means = {
        path: mean
        for group in group_parameters(BEHAVIOUR, None)
        for path, mean in group.compute_means().items()
    }
    central = behaviour_with(
        **{path: mean for path, mean in means.items() if path.startswith("churn.")}
    ).churn
    state = make_state([0, 1], heard=central.usual_heard)
    sampled = ChurnBasis(is_rate_ours=False, is_share_ours=False)
    fitted = calibrate_churn(state, np.zeros(2), others(state), central, 1, basis=sampled)
    assert 0.5 < fitted.by_reason[WAITING] * central.waiting / BEHAVIOUR.churn.waiting < 0.6
