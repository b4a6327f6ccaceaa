"""An option that has ended does not act on the rest of a customer's lifetime."""

import math

import pytest
from tests.support.market.small_town import simulate, town
from tests.theory.test_programmes import CONSTANT_CHURN, P

from journeysim.market.projection.months_ahead import count_months_in_force
from journeysim.running.tasks import build_alternatives

pytestmark = pytest.mark.slow

MARGIN, DEARER = 900, 1000
SETTINGS = {
    "start_date": "2027-01-01",
    "set": CONSTANT_CHURN
    | {
        "behaviour.churn.price_elasticity": 0,
        "behaviour.money.discount_rate": 0.1,
        "behaviour.money.served_share": 0,
        "segments.old.margin_per_year": MARGIN,
    },
}
RATIO = (1 - P) / 1.1 ** (1 / 12)


def sum_margins(first, last):
    """Return what a margin of 1 a year is worth in some months, after retention costs."""
    return 0.95 / 12 * sum(RATIO**month for month in range(first, last + 1))


def read_gain(run, option):
    values = run.metrics.filter(metric="customer_lifetime_value", scope="segment", name="old")
    return values.filter(option=option)["value"].mean() - values.filter(option="Today")["value"].mean()


def raise_margin(until):
    return {"set": {"segments.old.margin_per_year": DEARER}, "period": {"from": "2029-07-01", "until": until}}


@pytest.fixture(scope="module", params=[3, 36])
def run(request):
    call = {"win_back": 0.5, "segments": ["old"], "from": "2029-07-01", "until": "2029-10-31"}
    options = {"Today": {}, "Call": {"market.programmes.Call": call}, "Dearer": raise_margin("2029-10-31")}
    return simulate(town(options, settings=SETTINGS, months=request.param))


def test_calls_save_customers_only_in_their_months(run):
    saved = (1 - 0.5 * P) / (1 - P)
    gains = (sum_margins(month, month) * (saved ** min(month - 30, 4) - 1) for month in range(31, 721))
    assert read_gain(run, "Call") == pytest.approx(MARGIN * sum(gains), rel=0.01)


def test_a_higher_margin_is_earned_only_in_its_months(run):
    assert read_gain(run, "Dearer") == pytest.approx((DEARER - MARGIN) * sum_margins(31, 34), rel=0.01)


@pytest.mark.parametrize(
    ("option", "months"),
    [
        (raise_margin("2030-12-31"), 48),
        ({"hours.2027-06-01..2027-06-30": "09:00-13:00"}, 6),
        ({"hours.sat": "09:00-12:00"}, math.inf),
    ],
)
def test_an_option_ends_with_its_period_or_its_last_date(option, months):
    scenario = town({"Today": {}, "Change": option}, settings=SETTINGS)
    today, changed = build_alternatives(scenario.options, None, "auto")
    assert count_months_in_force(changed, today) == months
