"""A lost customer is worth the margin of their own branch."""

from __future__ import annotations

import pytest
from tests.support.market.money_laws import HALF_YEAR, run_bank

from journeysim.answer.estimates.figures import read_figure
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.market.retention.churn import NEWS

pytestmark = pytest.mark.slow

TOWN = HALF_YEAR | {"branches": {"Poor": {"customers": 500}, "Rich": {"customers": 500}}}
MARGINS = {"branches.Poor.margin_per_year": 50, "branches.Rich.margin_per_year": 1000}
SEGMENTS = {"segments": {"young": {"share": 0.5}, "old": {"share": 0.5}}}


def read(card, metric, scope="all", name="", month=0, option="Today"):
    return read_figure(card, option, MetricKey(scope, name, metric, month))[0]


def test_further_leavers_cost_the_margin_of_their_branch():
    options = {name: {f"branches.{name}.touchpoints.desk.failure_rate": 0.5} for name in TOWN["branches"]}
    card = Scorecard(run_bank(options, market=TOWN, set=MARGINS))

    def price(option, *place):
        value, lost = (
            read(card, each, *place, option=option) - read(card, each, *place)
            for each in ("value_lost", "lost")
        )
        return value / lost

    mean = read(card, "customer_lifetime_value")
    for place in [(), ("reason", "indifferent_staff"), ("segment", "customers"), ("all", "", 6)]:
        assert price("Poor", *place) < 0.3 * mean
        assert price("Rich", *place) > 1.6 * mean


def test_parts_make_the_total():
    news = {"date": "2027-02-10", "story": "bad", "reach": 500, "severity": 0.5}
    run = run_bank({}, SEGMENTS, TOWN | {"events": {"Leak": news}}, set=MARGINS)
    card = Scorecard(run)
    total = read(card, "value_lost")
    assert read(card, "value_lost", "reason", NEWS) > 0
    for scope in ("segment", "reason"):
        names = [name for name, metrics in card.baseline.by(scope).items() if "lost" in metrics]
        assert sum(read(card, "value_lost", scope, name) for name in names) == pytest.approx(total)
    assert sum(read(card, "value_lost", month=month) for month in range(1, 7)) == pytest.approx(total)
    assert total == pytest.approx(read(card, "lost") * read(card, "customer_lifetime_value"), rel=0.1)
