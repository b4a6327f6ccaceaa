"""Expected customer flows agree with sampled flows, with less noise, for every effect."""

from __future__ import annotations

from functools import cache

import numpy as np
import pytest
from numpy.testing import assert_allclose
from tests.support.market.small_markets import make_move_model, make_scenario, make_state

from journeysim.branch.sampling.catchment import DrawCache
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.market.customers.flows import RETAINED_COHORT, CustomerFlows, merge_our_cohorts
from journeysim.market.customers.state import OURS
from journeysim.market.parameters.word_of_mouth_schema import Programme
from journeysim.market.projection.replication import warm_up_market
from journeysim.market.retention.churn import FIRST_VOLUNTARY, ChurnCalibration
from journeysim.market.retention.programmes import ProgrammeEffects, mark_referred
from journeysim.market.settings import MarketOption
from journeysim.market.word_of_mouth import MarketRules

PEOPLE = 1500


def varied_people():
    random = np.random.default_rng(1)
    state = make_state(random.choice(3, PEOPLE, p=[0.35, 0.4, 0.25]).tolist(), banks=3)
    state.segment[:] = random.random(PEOPLE) < 0.3
    state.satisfaction[:] = random.uniform(-1, 1, PEOPLE)
    state.memory[:] = random.uniform(0, 0.6, (3, PEOPLE))
    state.heard[:] = random.uniform(-0.5, 0.5, (3, PEOPLE))
    state.known[:, ::4] = random.uniform(-1, 1, (3, PEOPLE))[:, ::4]
    state.tenure[:] = random.integers(0, 30, PEOPLE)
    return state


def influences(name, state):
    random, ours = np.random.default_rng(2), state.bank == OURS
    distance = random.choice([-1.0, 0.0, 0.4, 1.0], PEOPLE)
    penalties = np.stack([np.full(PEOPLE, 0.3), distance]) * ours
    treatment = ProgrammeEffects(np.ones(PEOPLE), 0.4 * ours, random.uniform(0, 0.1, PEOPLE) * ~ours, {}, {})
    return {
        "nothing": {},
        "a price and other hours": {"distance": distance, "penalties": penalties},
        "closed for good": {"distance": np.abs(distance), "has_closed": True},
        "a custom hazard": {"factor": random.choice([0.0, 3.0], PEOPLE)},
        "programmes": {"effects": treatment},
    }[name]


@pytest.mark.parametrize(
    "name", ["nothing", "a price and other hours", "closed for good", "a custom hazard", "programmes"]
)
def test_expected_flows_equal_the_mean_of_sampled_flows(name):
    state, months = varied_people(), 300
    model = make_move_model(
        state, usual=ChurnCalibration(np.ones(3), np.ones((3, 2))), **influences(name, state)
    )
    ends = [model.sample_churn_and_choice(month, RandomStreams(3, 0), DrawCache()) for month in range(months)]
    for table in ("by_reason", "to_bank"):
        expected = months * getattr(model.compute_expected_flows(), table)
        sampled = sum(getattr(end.sampled, table) for end in ends)
        assert expected.sum() > 3000
        assert (np.abs(sampled - expected) <= 4.5 * np.sqrt(expected) + (expected > 0)).all()
    assert_allclose(ends[0].expected.by_reason.sum(axis=(0, 2)), ends[0].expected.lost)


def test_programmes_by_hand():
    state = make_state([0, 1])
    plain = make_move_model(state).compute_probabilities()
    treatment = ProgrammeEffects(
        np.ones(2),
        np.array([0.2, 0]),
        np.array([0, 0.1]),
        {"call": state.bank == OURS},
        {"reward": state.bank == 1},
    )
    model = make_move_model(state, effects=treatment)
    treated = model.compute_probabilities()
    gone, switches = plain.churn[:2].sum(axis=0), plain.churn[2:].sum(axis=0)
    joins = 0.9 * switches[1] + 0.1 * (1 - gone[1])
    assert_allclose(treated.churn[:2], plain.churn[:2])
    assert_allclose(treated.churn[2:].sum(axis=0), [0.8 * switches[0], joins])
    customers = model.compute_expected_flows().before
    programmes = {"call": Programme(win_back=0.2), "reward": Programme(referral_conversion_rate=0.1)}
    counts = model.count_treated(treatment, customers, programmes)
    assert counts == pytest.approx({"call": switches[0], "reward": joins})


def test_cohort_without_simulated_people_churns_like_its_bank():
    before, to_bank = np.array([[0.0], [50.0], [100.0]]), np.zeros((3, 1, 2))
    to_bank[RETAINED_COHORT, 0, 1], to_bank[1, 0, OURS] = 10.0, 5.0
    flows = CustomerFlows(before, to_bank.sum(axis=2, keepdims=True), to_bank).rescale(
        np.array([[2.0], [58], [90]])
    )
    assert_allclose(flows.after.ravel(), [1.8 + 5.8, 58 - 5.8 + 9.2, 81])


class UnhappyLeave(MarketRules):
    def churn_hazard(self, customers):
        return np.where(customers.satisfaction < 0, 1.2, 0.1)


CHURN = {"behaviour.churn.annual_rate": 0.4}
REVIEWS = {"word_of_mouth": {"reviews": {"posted": 0.5, "per_star": 2, "half_life_months": 1}}}
FEWER_TELLERS = {"staff.tellers.count": 1}
CASES = {
    "staff": ({"set": FEWER_TELLERS}, {}, None),
    "hours": ({"set": {"hours": {"open": "09:00", "close": "10:00"}}}, {}, None),
    "closed": ({"set": {"arrivals.volume_factor": 0}}, {}, None),
    "price": ({"set": {"segments.regular.margin_per_year": 1400}}, {}, None),
    "new customers": ({"new_customers": 60}, {}, None),
    "rating": ({"set": {"market.programmes": {"Answers": {"stars": 1}}}}, REVIEWS, None),
    "custom hazard": ({"set": FEWER_TELLERS}, {}, UnhappyLeave()),
    "save call": ({"set": {"market.programmes": {"Call": {"win_back": 0.5}}}}, {}, None),
    "win-back": ({"set": {"market.programmes": {"Back": {"win_back": 0.6, "after_months": 1}}}}, {}, None),
    "referral": ({"set": {"market.programmes": {"Refer": {"referral_conversion_rate": 0.1}}}}, {}, None),
    "onboarding": ({"set": {"market.programmes": {"Welcome": {"churn_factor": 0.3}}}}, {}, None),
}


@cache
def build_options(name):
    option, market, rules = CASES[name]
    scenario = make_scenario({"Today": {}, "Option": option}, market | {"months": 5}, set=CHURN)
    return [
        MarketOption(each.name, each.market, each.behaviour, rules=rules, new_customers=each.new_customers)
        for each in scenario.options
    ]


@cache
def warm_up(name, seed):
    return warm_up_market(build_options(name)[0], RandomStreams(seed, 0), 10.0)


def simulate(name, seed):
    _, market, rules = CASES[name]
    return warm_up(name if market or rules else "staff", seed).project(build_options(name))


@cache
def simulate_plain_cases(seed):
    """Return the baseline and the option of each case that has no market or rules of its own."""
    names = [name for name, (_, market, rules) in CASES.items() if not (market or rules)]
    options = [build_options("staff")[0], *(build_options(name)[1] for name in names)]
    today, *others = warm_up("staff", seed).project(options)
    return {name: (today, other) for name, other in zip(names, others, strict=True)}


def reported_and_sampled(result):
    """Return customers at the end, lost, acquired and retained: as reported, and by counting people."""
    months, last = result.months, result.months[-1]
    reported = [last["customers"], *(sum(month[way] for month in months) for way in ("lost", "acquired"))]
    sampled = [np.count_nonzero(result.option_state.state.bank == OURS)]
    sampled += [
        sum(getattr(month.sampled_flows, way).sum() for month in months) for way in ("lost", "acquired")
    ]
    return [[*reported, last["retained"]], [*sampled, result.option_state.is_retained.sum()]]


@pytest.mark.slow
@pytest.mark.parametrize("name", list(CASES))
def test_reported_counts_agree_with_sampled_counts(name):
    seeds = 16
    results = (simulate_plain_cases(seed).get(name) or simulate(name, seed) for seed in range(seeds))
    # Shape (seeds, options, reported or sampled, counts).
    counts = np.array([[reported_and_sampled(each) for each in pair] for pair in results])
    effect = counts[:, 1] - counts[:, 0]
    for values in (counts[:, 1], effect):
        error = values[:, 0] - values[:, 1]
        assert (np.abs(error.mean(axis=0)) <= 4 * error.std(axis=0, ddof=1) / np.sqrt(seeds)).all()
    # An effect that was missing from the expected moves would fail the comparison above.
    noise = (effect[:, 0, 0] - effect[:, 1, 0]).std(ddof=1) / np.sqrt(seeds)
    assert abs(effect[:, 1, 0].mean()) > 5 * noise
    assert effect[:, 0, 0].std() < effect[:, 1, 0].std()


@pytest.mark.slow
@pytest.mark.parametrize("name", ["onboarding", "save call", "win-back", "referral"])
def test_programme_costs_match_sampled_counts(name, monkeypatch):
    rewarded = []

    def count_rewards(option_state, treated, joiners, *others):
        rewarded.append(sum(referred[joiners].sum() for referred in treated.referred.values()))
        mark_referred(option_state, treated, joiners, *others)

    monkeypatch.setattr("journeysim.market.projection.month.mark_referred", count_rewards)
    paid, counted = [], []
    for seed in range(12):
        # Rewards are counted during the simulation, so referrals cannot use a cached one.
        _, result = simulate(name, seed) if name == "referral" else simulate_plain_cases(seed)[name]
        sampled = [month.sampled_flows for month in result.months]
        switched = np.array([month.by_reason[:, :, FIRST_VOLUNTARY:].sum() for month in sampled])
        people = {
            "onboarding": sum(merge_our_cohorts(month.before)[OURS].sum() for month in sampled[1:]),
            "save call": switched[1:].sum() / 0.5,
            "win-back": switched[:-1].sum(),
            "referral": sum(rewarded[-len(sampled) + 1 :]),
        }
        counted.append(people[name])
        paid.append(sum(month["programme_treated"] for month in result.months[1:]))
    error = np.subtract(paid, counted)
    assert np.mean(paid) > 20
    assert abs(error.mean()) < 4 * error.std(ddof=1) / np.sqrt(error.size)


@pytest.mark.parametrize("name", ["hours", "closed", "price", "new customers", "referral"])
def test_counts_add_up(name):
    _, result = simulate(name, 1)
    before, at_start = (
        result.option_state.initial_customers.sum(),
        result.option_state.initial_customers.sum(),
    )
    lost_so_far = 0.0
    for month in result.months:

        def parts(scope, metric, month=month):
            return sum(value for key, value in month.values.items() if key[::2] == (scope, metric))

        assert month["customers"] == pytest.approx(
            before + month["joined"] - month["lost"] + month["acquired"]
        )
        for metric in ("customers", "lost", "acquired", "retained"):
            assert parts("segment", metric) == pytest.approx(month[metric])
        assert parts("reason", "lost") == pytest.approx(month["lost"])
        assert parts("rung", "customers") == pytest.approx(month["customers"])
        assert parts("bank", "customers") == pytest.approx(result.option_state.market.people)
        assert month.values["bank", "ours", "customers"] == pytest.approx(month["customers"])
        assert month.flows[OURS].sum() == pytest.approx(month["lost"])
        assert month.flows[:, OURS].sum() == pytest.approx(month["acquired"])
        before, lost_so_far = month["customers"], lost_so_far + month["lost"]
        assert at_start - lost_so_far - 1e-9 <= month["retained"] <= month["customers"]
