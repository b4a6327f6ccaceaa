"""One entered churn rate is the whole bank's rate today."""

from __future__ import annotations

import pytest
from tests.support.market.money_laws import DESK, HALF_YEAR, make_bank, run_bank

from journeysim.answer.estimates.figures import read_figure
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.market.retention.churn import ALL_REASONS
from journeysim.scenario.effects.values_in_effect import ChangedSetting

SEGMENTS = {"priority": {"share": 0.5, "margin_per_year": 3000}, "ordinary": {"share": 0.5}}
WAIT = {"extra_wait": "12 min"}
TWO_DESKS = {
    "segments": SEGMENTS,
    "staff": {"tellers": 3},
    "needs": {"cash": {"share": 1, "start": "door"}},
    "touchpoints": {
        "door": {"next": [{"to": "fast", "when": {"segment": "priority"}}, {"to": "slow"}]},
        "fast": DESK,
        "slow": DESK | {"queue": WAIT},
    },
}
YEAR = {"customers": 1000, "months": 12, "warm_up_months": 4, "churn_per_year": 0.12}


def read(run, metric, scope="all", name="", month=0, option="Today"):
    return read_figure(Scorecard(run), option, MetricKey(scope, name, metric, month))[0]


@pytest.mark.slow
@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"market.tenures": [*range(0, 120, 5)], "behaviour.churn.heterogeneity": 0.3},
        {"market.branches": {"East": {"customers": 600}, "West": {"customers": 400}}},
    ],
    ids=["alone", "tenures", "branches"],
)
def test_segments_differ_only_by_their_service(changes):
    run = run_bank({"Alike": {"touchpoints.fast.queue": WAIT}}, TWO_DESKS, YEAR, set=changes)
    today, alike = (
        [read(run, "churn_per_year", "segment", name, 12, option) for name in SEGMENTS] for option in run
    )
    assert run["Today"]["retained_fraction"] == pytest.approx(0.88, abs=0.01)
    assert today[1] > 1.2 * today[0]
    assert alike[0] == pytest.approx(alike[1], rel=0.25)


@pytest.mark.slow
def test_value_lost_is_the_sum_over_segments_and_over_reasons():
    run = run_bank({}, TWO_DESKS, HALF_YEAR | {"churn_per_year": {"priority": 0.05, "ordinary": 0.2}})
    by_hand = [
        read(run, "lost", "segment", name) * read(run, "customer_lifetime_value", "segment", name)
        for name in SEGMENTS
    ]
    assert [read(run, "value_lost", "segment", name) for name in SEGMENTS] == pytest.approx(by_hand)
    assert read(run, "value_lost") == pytest.approx(sum(by_hand))
    assert sum(read(run, "value_lost", "reason", name) for name in ALL_REASONS) == pytest.approx(sum(by_hand))


@pytest.mark.slow
@pytest.mark.parametrize("effect", ["churn_factor", "win_back"])
def test_the_end_of_a_programme_does_not_change_todays_churn(effect):
    lasting, ending = (
        run_bank({}, market=YEAR | {"programmes": {"Care": {effect: 0.5} | end}})
        for end in ({}, {"until": "2027-03-31"})
    )
    assert read(ending, "lost", month=1) == read(lasting, "lost", month=1)
    assert ending["Today"]["churn_per_year"] > 1.3 * lasting["Today"]["churn_per_year"]


def test_equal_rates_by_segment_are_not_read_back_as_an_overall_rate():
    by_segment = dict.fromkeys(SEGMENTS, 0.12)
    before, after = (
        make_bank({}, TWO_DESKS, YEAR | {"churn_per_year": churn}).baseline_option
        for churn in (by_segment, 0.12)
    )
    (change,) = ChangedSetting(before, after, "market.churn_per_year", 0.12).values
    assert (change.old, change.new) == (by_segment, 0.12)
