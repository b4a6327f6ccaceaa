"""Banks given by scores: better ones never cost us a customer under the same luck."""

from __future__ import annotations

from dataclasses import replace

import numpy as np
import pytest
from hypothesis import given, settings, strategies as st
from tests.support.market.small_markets import behaviour_with, scored_market

from journeysim.market import OURS, Alternative, Market, ScoreShape
from journeysim.market.projection.replication import project

MEANS = st.floats(-0.8, 0.8)
SDS = st.sampled_from([0.0, 0.1, 0.5, 1.0])


def scoring(market: Market, shape: ScoreShape) -> Market:
    return replace(market, banks=(replace(market.banks[OURS], scores=shape), *market.banks[1:]))


# Who complains is won back: a slightly better visit that makes nobody complain may then leave more harm.
# And who is satisfied is drawn more by a rival that serves better still.
ALONE = behaviour_with(
    telling__probability=0.0,
    complaints__media_reach=0,
    complaints__recovery="none",
    leaving__contagion=0.0,
    leaving__pull=0.0,
    leaving__per_year=0.6,
)
TALKING = behaviour_with(leaving__per_year=0.6)


@settings(max_examples=15)
@given(MEANS, SDS, st.floats(0, 1), st.integers(0, 5))
def test_better_scores_cost_nobody_as_a_customer(
    mean: float, sd: float, more: float, replication: int
) -> None:
    market = scored_market(ScoreShape(mean, sd), ScoreShape(0.1, 0.5))
    options = [
        Alternative(name, scoring(market, ScoreShape(mean + shift, sd)), ALONE)
        for name, shift in (("Worse", 0.0), ("Better", more))
    ]
    worse, better = project(options, 0, seed=5, replication=replication, target_wait_min=10.0)
    assert not (worse.world.stayers & ~better.world.stayers).any()
    assert (better.world.state.satisfaction >= worse.world.state.satisfaction)[worse.world.stayers].all()


def test_better_scores_keep_some_who_would_have_left() -> None:
    market = scored_market(ScoreShape(0.0, 0.5), ScoreShape(0.1, 0.5))
    options = [Alternative(str(mean), scoring(market, ScoreShape(mean, 0.5)), ALONE) for mean in (0.0, 0.5)]
    worse, better = project(options, 0, seed=5, replication=0, target_wait_min=10.0)
    assert better.world.stayers.sum() > worse.world.stayers.sum() + 5


@pytest.mark.parametrize("replication", range(4))
def test_better_scores_keep_no_fewer_where_people_talk(replication: int) -> None:
    market = scored_market(ScoreShape(0.0, 0.5), ScoreShape(0.1, 0.5), months=6)
    means = np.linspace(-0.4, 0.6, 6)
    options = [
        Alternative(f"{mean:.1f}", scoring(market, ScoreShape(float(mean), 0.5)), TALKING) for mean in means
    ]
    found = project(options, 0, seed=5, replication=replication, target_wait_min=10.0)
    retained = [int(one.world.stayers.sum()) for one in found]
    assert retained == sorted(retained)
