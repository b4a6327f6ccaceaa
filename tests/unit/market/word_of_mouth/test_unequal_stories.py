"""Needs that matter more and segments that talk more."""

from __future__ import annotations

from dataclasses import replace

import numpy as np
import pytest
from tests.support.market.small_markets import behaviour_with, make_visits
from tests.support.market.small_town import VIDEO, simulate_months, town

from journeysim.branch.sampling.streams import RandomStreams
from journeysim.market.customers.satisfaction import Visits
from journeysim.market.word_of_mouth import sample_stories

STREAMS = RandomStreams(7, 3)
RULES = behaviour_with(
    word_of_mouth__probability=0.25, word_of_mouth__intensity=0, word_of_mouth__told_bad=9
).word_of_mouth
SIZE = 40_000
VISITS = make_visits(list(range(SIZE)), [-0.5] * SIZE)


@pytest.mark.parametrize(
    ("importance", "talkativeness"), [(0, 1), (0.5, 1), (3, 1), (10, 1), (1, 0), (1, 3), (8, 2)]
)
def test_people_told_are_proportional_to_importance_and_talkativeness(importance, talkativeness):
    visits = replace(VISITS, importance=np.full(SIZE, float(importance)))
    stories = sample_stories(visits, RULES, STREAMS, np.full(SIZE, float(talkativeness)))
    assert stories.visit.size / SIZE == pytest.approx(min(0.25 * importance, 1), abs=0.01)
    assert stories.audience_size.sum() / SIZE == pytest.approx(
        0.25 * 9 * importance * talkativeness, rel=0.06
    )


def test_other_visits_keep_their_stories():
    factor = np.where(np.arange(SIZE) % 2, 5.0, 1.0)
    plain = sample_stories(VISITS, RULES, STREAMS)
    mixed = sample_stories(replace(VISITS, importance=factor), RULES, STREAMS, factor)
    for column in ("visit", "audience_size"):
        assert np.array_equal(*(getattr(each, column)[each.visit % 2 == 0] for each in (plain, mixed)))


def test_visits_without_importance_count_as_1_when_merged():
    claims = replace(make_visits([1], [0.5]), importance=np.array([3.0]))
    assert Visits.together([make_visits([0, 2], [0.5, 0.5]), claims]).importance.tolist() == [1, 3, 1]


@pytest.mark.slow
@pytest.mark.parametrize("model", ["cascade", "threshold", "well_mixed"])
def test_an_option_changes_how_much_our_customers_tell(model):
    quiet = {f"segments.{name}.talkativeness": 0 for name in ("young", "old")}
    options = {"Today": {}, "Important": {"needs.cash.importance": 3}, "Quiet": quiet}
    run = simulate_months(town(options, word_of_mouth={"model": model}))
    told = dict(run.metrics.filter(month=0, scope="all", metric="told_bad").select("option", "value").rows())
    assert told["Quiet"] == 0 < 2 * told["Today"] < told["Important"]


@pytest.mark.slow
def test_a_silent_segment_tells_and_retells_nothing_at_any_bank():
    settings = {"set": {"segments.old.talkativeness": 0, "segments.young.talkativeness": 0}}
    run = simulate_months(town({"Today": {}, "Video": VIDEO}, settings=settings))
    assert run.stories["sender"].unique().to_list() == [None]


@pytest.mark.slow
@pytest.mark.parametrize("score", [{}, {"score": {"mean": 0, "sd": 0.5}}])
def test_a_need_is_as_important_at_a_rival_without_a_map(score):
    rivals = {"Rival": {"share": 0.65, **score}}
    run = simulate_months(town(settings={"set": {"needs.cash.importance": 0}}, rivals=rivals))
    assert run.stories["sender"].is_null().all()
