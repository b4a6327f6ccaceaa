"""Custom word-of-mouth models and churn hazards."""

from __future__ import annotations

import numpy as np
import pytest
from polars.testing import assert_frame_equal
from tests.support.market.small_town import simulate, simulate_months, town

import journeysim
from journeysim import Exposures, MarketRules
from journeysim.errors import JourneySimError, RuleError
from journeysim.market.word_of_mouth import CascadeModel

TWINS = {"Today": {}, "Twin": {"behaviour.money.discount_rate": 0.2}}


class Sceptics(MarketRules):
    def spread(self, month):
        month.memory["months"] = month.memory.get("months", 0) + 1
        assert month.memory["months"] == month.number + 1 == month.horizon_month + 2
        told = month.first_hand()
        return told[month.uniform("listens", told.recipient, told.story) < 0.5]

    def churn_hazard(self, customers):
        return customers.hazard_per_year * np.where(customers.uniform("restless", monthly=False) < 0.2, 3, 1)


def with_rule(name, rule):
    return type("Custom", (MarketRules,), {name: lambda _, argument: rule(argument)})()


def value(run, metric, option="Today", **where):
    return run.metrics.filter(option=option, metric=metric, month=0, **({"scope": "all"} | where))[
        "value"
    ].mean()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "rule"),
    [
        ("spread", lambda _: None),
        ("spread", lambda month: CascadeModel().spread(month)),
        ("churn_hazard", lambda _: None),
        ("churn_hazard", lambda customers: customers.hazard_per_year),
    ],
)
def test_rules_that_restate_the_built_in_ones_change_nothing(name, rule):
    scenario = town(settings={"parameter_sampling": "spread"})
    assert_frame_equal(
        simulate_months(scenario, rules=with_rule(name, rule)).metrics,
        simulate_months(scenario).metrics,
        check_exact=True,
    )


@pytest.mark.slow
def test_options_share_random_numbers_and_have_their_own_memory():
    run, plain = simulate_months(town(TWINS), rules=Sceptics()), simulate_months(town())
    for metric in ("told_bad", "heard_mean", "customers_end"):
        assert value(run, metric) == value(run, metric, "Twin")
    assert 0.3 < value(run, "told_good") / value(plain, "told_good") < 0.65


@pytest.mark.slow
@pytest.mark.parametrize("hazard", [0, 1e-5, 0.3, 2])
def test_a_custom_hazard_is_neither_rescaled_nor_bounded(hazard):
    changes = {"behaviour.churn.died": 0, "behaviour.churn.moved": 0, "behaviour.churn.annual_rate": 0.1}
    run = simulate_months(town(settings={"set": changes}), rules=with_rule("churn_hazard", lambda _: hazard))
    assert 1 - value(run, "retained_fraction") == pytest.approx(
        -np.expm1(-hazard * 3 / 12), rel=1e-3, abs=1e-12
    )


@pytest.mark.slow
def test_the_baseline_stays_steady_under_a_high_custom_hazard():
    run = simulate_months(town(customers=700, months=12), rules=with_rule("churn_hazard", lambda _: 0.6))
    assert value(run, "customers_end") == pytest.approx(700, rel=0.05)


@pytest.mark.slow
def test_a_custom_model_replaces_the_model_none():
    run = simulate_months(town(word_of_mouth={"model": "none"}), rules=Sceptics())
    assert value(run, "told_good") > 0


@pytest.mark.slow
def test_retold_stories_come_back_next_month():
    def spread(month):
        assert (month.stories.depth > 0).any() == (month.number > 0)
        told = month.first_hand()
        return Exposures(told.story, told.recipient, retells=month.stories.depth[told.story] == 0)

    assert simulate_months(town(), rules=with_rule("spread", spread)).stories["depth"].max() == 2


@pytest.mark.parametrize(
    ("name", "result", "message"),
    [
        ("spread", [1], "Exposures or None is required, found list"),
        ("spread", Exposures([0], [400]), "recipient must contain integers from 0 to 399"),
        ("spread", Exposures([-1], [0]), "story must contain integers from 0"),
        ("spread", Exposures([0], [1.5]), "recipient must contain integers"),
        ("spread", Exposures([0], [1, 2]), r"recipient must have shape \(1,\)"),
        ("spread", Exposures([0], [1], strong=[0.5]), "strong must contain only True or False"),
        ("spread", Exposures([], [], public=[0, np.nan, 0]), "public must contain 3 numbers"),
        ("churn_hazard", -1, "finite numbers of 0 or more"),
        ("churn_hazard", "high", "finite numbers of 0 or more"),
        ("churn_hazard", [1, 2], r"one number or shape \(140,\)"),
    ],
)
def test_invalid_results_are_rejected(name, result, message):
    with pytest.raises(RuleError, match=message):
        simulate_months(town(), rules=with_rule(name, lambda _: result))


@pytest.mark.parametrize("array", [lambda month: month.people.heard, lambda month: month.network.tie])
def test_a_model_cannot_write_to_the_market(array):
    with pytest.raises(ValueError, match="read-only"):
        simulate_months(town(), rules=with_rule("spread", lambda month: array(month).fill(0)))


def test_misspelt_rules_and_rules_without_a_market_are_rejected():
    with pytest.raises(JourneySimError, match="did you mean churn_hazard"):
        simulate(town(), rules=with_rule("churn_hazzard", lambda _: None))
    with pytest.raises(JourneySimError, match="a scenario with a market"):
        simulate(town().baseline_option.journey, rules=Sceptics())

    class WrongParent(journeysim.OwnRules):
        def spread(self, month): ...

    with pytest.raises(JourneySimError, match="MarketRules"):
        simulate(town(), rules=WrongParent())


@pytest.mark.slow
def test_worker_processes_give_the_same_results():
    scenario, share = town(TWINS, replications=3), 0.4

    class Local(Sceptics):
        """A class that workers cannot import, with a closure and a base class from the module."""

        def churn_hazard(self, customers):
            return super().churn_hazard(customers) + share

    parallel, serial = (simulate_months(scenario, rules=Local(), jobs=jobs).metrics for jobs in (2, 1))
    assert_frame_equal(parallel, serial, check_exact=True)
