"""The equations of docs/explanation/market.md, written as they are there and checked on fixed inputs."""

from __future__ import annotations

from dataclasses import replace
from math import exp, log
from types import SimpleNamespace

import numpy as np
import pytest
from numpy.testing import assert_allclose
from tests.support.docs.equations import Page
from tests.support.market.small_markets import (
    behaviour_with,
    make_move_model,
    make_scenario,
    make_state,
    make_visits,
    others,
)
from tools.explanations.market import MONTHS as FIGURE_MONTHS, follow_hazards

import journeysim
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.market.case_mix import price_cases
from journeysim.market.customers.satisfaction import (
    compute_fading,
    get_residual_harm,
    join_bank,
    update_satisfaction,
)
from journeysim.market.dynamics.bank_choice import BankChoiceSet
from journeysim.market.dynamics.option_state import OptionState
from journeysim.market.money import CustomerLedger, compute_discount_factors
from journeysim.market.projection.option_changes import OTHER_BRANCH_DISTANCE
from journeysim.market.retention.churn import BASE_REASONS, ChurnCalibration, calibrate_churn, compute_hazards
from journeysim.market.retention.harm_price import ChurnBasis
from journeysim.market.retention.tenure import TenureCurve

# The variables have the manual's names.
# ruff: noqa: E741

PAGE = Page("market.md")
BEHAVIOUR = behaviour_with()
MONTHS = np.arange(1, 37)


def find_hazards(state, calibration=None, c=0.0, D_0=0.0):
    """Return the product's annual hazards of a state's first person, by reason."""
    calibration = calibration or ChurnCalibration(np.full(state.banks, D_0), np.ones((state.banks, 1)))
    contagion = np.full(state.people, c * log(1 + BEHAVIOUR.churn.contagion))
    monthly = compute_hazards(state, contagion, others(state), calibration, BEHAVIOUR.churn)
    return dict(zip(BASE_REASONS, 12 * monthly[:, 0], strict=True))


def test_every_equation_is_tested():
    assert PAGE.list_untested_equations(__file__) == []


@pytest.mark.parametrize(("cases_before", "alpha"), [(0, 0.6), (4, 0.3)])
@pytest.mark.parametrize(("s", "rho"), [(0.7, 1), (-0.1, 1), (-0.5, 0.73)])
def test_satisfaction_and_memory(cases_before, alpha, s, rho):
    PAGE.states(
        r"""A' = A + \begin{cases} \alpha (s - A) & \text{if } s \ge A \\
        \rho\min(1,1.5\alpha) (s - A) & \text{if } s < A \end{cases}""",
        r"I' = I + \alpha (\rho d - I), \qquad M' = M + \alpha \rho i h",
        "0.6 for a first case and 0.3 later",
        "0.73 after an unresolved complaint",
    )
    A, I, M, d, i, h = 0.2, 0.05, np.array([0.1, 0.2, 0.3]), 0.25, 2.0, np.array([0.6, 0.4, 0.07])
    state = make_state([0], satisfaction=A, manner=I, memory=M[:, None], visits=cases_before)
    case = make_visits([0], [s], harm=np.add(h, [0, d, 0])[:, None])
    case = replace(case, indifference=np.array([d]), importance=np.array([i]))
    all_complain = behaviour_with(complaints__grumble=0, complaints__complain=1, complaints__media=0)
    harm_left = np.full(2, get_residual_harm(BEHAVIOUR.complaints))
    update_satisfaction(state, case, all_complain, harm_left, RandomStreams(1, 0))
    assert_allclose(state.satisfaction, A + (alpha if s >= A else rho * min(1, 1.5 * alpha)) * (s - A))
    assert_allclose(state.manner, I + alpha * (rho * d - I))
    assert_allclose(state.memory[:, 0], M + alpha * rho * i * h)


def test_shares_who_complain():
    shares = BEHAVIOUR.complaints
    PAGE.states(f"{shares.complain:.0%} of customers complain to the bank and {shares.media:.0%} go public")


def test_machines_new_customers_and_fading():
    PAGE.states("A machine has $d=0.064$", "start with that $I$, no setbacks", "fades by 17.5% (0.3 × 7/12)")
    state = make_state([0], manner=0.5, memory=0.3, heard=[[0.1], [0.4]])
    by_machine = replace(make_visits([0], [0.25]), unattended=np.ones(1))
    update_satisfaction(state, by_machine, BEHAVIOUR, np.ones(2), RandomStreams(1, 0))
    assert_allclose(state.manner, 0.5 + 0.3 * (0.064 - 0.5))
    join_bank(state, np.array([0]), np.array([1]))
    assert (state.satisfaction[0], state.manner[0], state.memory.sum()) == (0.4, 0.064, 0)
    assert_allclose(compute_fading(BEHAVIOUR.satisfaction), 0.175)


@pytest.mark.parametrize(("A", "c", "tenure_months"), [(0.4, 0, 12), (-0.2, 1.5, 11), (-0.7, 2, 40)])
def test_hazards(A, c, tenure_months):
    PAGE.states(
        r"""| died | 0.0016 | | moved | 0.0049 | | other relationships | $0.0068wv$ |
        | rival | $0.0122wv\cdot\text{pull}$ | | product | $0.9w(M+0.015v)$ |
        | indifferent staff | $0.86w(M+Iv)$ | | waiting | $0.4wM$ |""",
        r"w = \exp(-0.3(R-0.118)) \cdot 1.8^c, \qquad v = \exp(-0.8(A-0.15))",
        r"\text{pull} = \exp(0.5 \max(0,1+2A)(D-D_0)), \qquad D = \ln\sum_j e^{6R_j}",
        "doubles in a customer's first year",
    )
    R, R_1, R_2, I, D_0, M_waiting, M_staff, M_product = -0.1, 0.3, 0.05, 0.09, 1.2, 0.5, 0.2, 0.03
    heard, memory = [[R], [R_1], [R_2]], [[M_waiting], [M_staff], [M_product]]
    state = make_state([0], 3, heard=heard, memory=memory, satisfaction=A, manner=I, tenure=tenure_months)
    w = exp(-0.3 * (R - 0.118)) * 1.8**c * (2 if tenure_months < 12 else 1)
    v = exp(-0.8 * (A - 0.15))
    pull = exp(0.5 * max(0, 1 + 2 * A) * (log(exp(6 * R_1) + exp(6 * R_2)) - D_0))
    assert find_hazards(state, c=c, D_0=D_0) == pytest.approx(
        {
            "died": 0.0016,
            "moved": 0.0049,
            "other_relationships": 0.0068 * w * v,
            "rival": 0.0122 * w * v * pull,
            "product": 0.9 * w * (M_product + 0.015 * v),
            "indifferent_staff": 0.86 * w * (M_staff + I * v),
            "waiting": 0.4 * w * M_waiting,
        }
    )


def test_probability_of_leaving():
    PAGE.states(r"p = 1-e^{-\lambda/12}")
    state = make_state([0], memory=0.8)
    found = make_move_model(state).compute_probabilities().churn.sum()
    assert_allclose(found, 1 - exp(-sum(find_hazards(state).values()) / 12))


def test_the_customer_in_the_figure():
    hazards = follow_hazards()
    before, wait = hazards[:, 0].sum(), list(FIGURE_MONTHS).index(0)
    after = hazards[:, wait : wait + 12].sum(axis=0)
    PAGE.states(
        f"jumps from {before:.2f} to {after[0]:.2f}",
        f"within the next year from {1 - exp(-before):.0%} to {1 - exp(-after.mean()):.0%}",
        f"= {hazards[BASE_REASONS.index('waiting'), wait]:.3f} to her hazard",
    )


def test_pull_of_better_rivals():
    PAGE.states("reputations rise by 0.1, the pull on a neutral customer rises by 35%")
    before, after = (make_state([0], 3, heard=[[0], [0.3 + rise], [-0.1 + rise]]) for rise in (0, 0.1))
    assert round(find_hazards(after)["rival"] / find_hazards(before)["rival"], 2) == 1.35


def test_usual_pull_is_the_mean_of_a_banks_customers():
    PAGE.states("$D_0$ is the mean $D$ of the bank's customers")
    state = make_state([0, 0, 1], heard=[[0.9, 0.9, 0.4], [0.1, 0.2, 0.9]])
    fitted = calibrate_churn(state, np.zeros(3), others(state), BEHAVIOUR.churn, 1)
    assert_allclose(fitted.mean_pull, [6 * 0.15, 6 * 0.4])


def test_price_of_harm():
    PAGE.states("$A=0.15$, $I=0.064$, setbacks of 0.088 from waiting and 0.007 from the product")
    typical = make_state([0, 1], satisfaction=0.15, manner=0.064, memory=[[0.088], [0], [0.007]])
    worse = make_state([0, 1], satisfaction=-0.2, manner=0.1, memory=0.3)
    rules = behaviour_with(churn__annual_rate=0.1, churn__for_service=0.4).churn
    sampled = ChurnBasis(is_rate_ours=False, is_share_ours=False)
    fitted = calibrate_churn(worse, np.zeros(2), others(worse), rules, 1, basis=sampled)
    priced, plain, total = find_hazards(typical, fitted), find_hazards(typical), -log(1 - 0.1)
    price = 0.4 * total / (plain["indifferent_staff"] + plain["waiting"])
    for reason in ("product", "indifferent_staff", "waiting"):
        assert_allclose(priced[reason], price * plain[reason])
    assert_allclose(sum(priced.values()), total)


def test_choice_of_bank():
    PAGE.states(
        r"""P_b = 0.5 \, \frac{k_b \, e^{6 R_b}}{\sum_j k_j \, e^{6 R_j}}
        + 0.3 \, \frac{k_b \, S_b}{\sum_j k_j \, S_j} + 0.2 \, \frac{k_b}{\sum_j k_j}""",
        "50% by reputation, 30% by size and 20% by convenience",
        "Former customers average the reputation $R$ with their past satisfaction",
    )

    def choose(k, R, S):
        return 0.5 * k * np.exp(6 * R) / (k @ np.exp(6 * R)) + 0.3 * k * S / (k @ S) + 0.2 * k / k.sum()

    k, R, S = np.array([[1.0, 0.7, 1.6], [0.2, -0.1, 0.3], [0.35, 0.4, 0.25]])
    state = make_state([0], 3, heard=R[:, None], known=[[np.nan], [np.nan], [-0.4]])
    banks = BankChoiceSet.from_shares(tuple("ABC"), S, np.ones(3, bool), np.zeros(3))
    found = make_move_model(state, banks=banks, constants=np.log(k)[:, None]).compute_probabilities()
    assert_allclose(found.newcomer_choice[:, 0], choose(k, R, S))
    assert_allclose(
        found.switcher_choice[:, 0], [0, *choose(k[1:], np.array([-0.1, (0.3 - 0.4) / 2]), S[1:])]
    )


def test_churn_by_tenure():
    PAGE.states(r"(1 + \theta H(t))^{-1/\theta} \cdot \exp(-\mu t)")
    curve = replace(TenureCurve.from_rules(behaviour_with(churn__heterogeneity=1.5).churn), level=0.1)
    t, theta, mu = np.array([0.5, 1, 7]), 1.5**2, 0.0016 + 0.0049
    H = 0.1 * (t + np.minimum(t, 1))
    assert_allclose(np.exp(curve.log_survival(12 * t)), (1 + theta * H) ** (-1 / theta) * np.exp(-mu * t))


def test_prices_and_distance():
    def find_factor(price=1.0, distance=0.0, has_closed=False):
        option = SimpleNamespace(behaviour=BEHAVIOUR, state=make_state([0]), has_closed=has_closed)
        option.layout = SimpleNamespace(group=[0])
        option.log_price_ratio, option.distance = np.log([price]), np.array([distance])
        return exp(OptionState.compute_churn_penalties(option).sum())

    PAGE.states(
        f"A rise of 10% means {find_factor(price=1.1) - 1:.0%} more switching",
        f"and {1 - 1.1**-BEHAVIOUR.choosing.price:.0%} lower odds",
        f"switch at {find_factor(distance=1):.1f} times the normal rate",
        f"or {find_factor(distance=1, has_closed=True):.0f} times if our last branch closes",
        f"another branch switch at {find_factor(distance=OTHER_BRANCH_DISTANCE):.1f} times",
    )


def build_ledger(lost, won, business=1.0):
    """Return the months of a bank that starts with 1,000 of 3,000 people, at an annual margin of 300."""
    lost, won = lost[:, None], won[:, None]
    closing = 1000 + np.cumsum(won - lost, axis=0)
    cases = business * (closing + lost - won) / closing
    margin, people = np.full((36, 1), 300.0), np.array([3000])
    return CustomerLedger(
        margin, closing, lost, won, cases, 0 * won, np.ones_like(won), people, closing, 0 * won
    )


@pytest.mark.parametrize("monthly_cases", [0.25, 1, 2])
@pytest.mark.parametrize(("growth", "extra_cases"), [(4, 0), (0, 0.02)])
def test_margins_and_costs(monthly_cases, growth, extra_cases):
    PAGE.states(
        "Each customer at a month's end earns a twelfth of 80% of `margin_per_year`",
        "The other 20% depends on being served, and is spread over the [typical seven cases]",
        "With a margin of 300 a year, that value is 60 ÷ 7",
        "costs 5% of the margin a year",
        "costs 6 times as much, once",
    )
    lost, won = np.full(36, 10.0), np.full(36, 10.0 + growth)
    change = np.array([[[[0.0], [0.0]], [[extra_cases], [0.0]]]])  # more are served by staff
    option = build_ledger(lost, won, 1 + price_cases(change, np.array([[[monthly_cases], [0.0]]])))
    closing, visiting = 1000 + growth * MONTHS, 1000 + growth * (MONTHS - 1)
    value = min(60 / 7, 120 / (12 * monthly_cases))
    margins = closing * 0.8 * 300 / 12 + visiting * (60 / 12 + extra_cases * value)
    costs = closing * 0.05 * 300 / 12 + won * 6 * 0.05 * 300
    assert_allclose(option.compute_cash_flow(BEHAVIOUR.money), margins - costs)


@pytest.mark.slow
def test_npv():
    PAGE.states(
        r"\text{NPV} = \sum_{t=1}^{36} \frac{\text{margins}_t - \text{costs}_t}{1.1^{t/12}}",
        "`cost_per_year` is paid monthly, and its `cost_once` in the month in which its `period` begins",
    )
    assert_allclose(compute_discount_factors(BEHAVIOUR.money), 1 / 1.1 ** (MONTHS / 12))
    options = {"Today": {}, "Dearer": {"cost_per_year": 1200, "cost_once": 500}}
    run = journeysim.run(make_scenario(options), replications=1, jobs=1, progress=None)
    found = run["Dearer"]["npv_3_years"] - run["Today"]["npv_3_years"]
    assert_allclose(found, -500 / 1.1 ** (1 / 12) - sum(100 / 1.1 ** (MONTHS / 12)))
