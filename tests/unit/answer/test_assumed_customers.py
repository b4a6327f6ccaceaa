"""The customers that are assumed for a map without a market."""

import pytest

import journeysim
from journeysim.answer.assumed_customers import estimate_customers

JANUARY, JULY = {"2027-01-01..2027-01-31": 3}, {"2027-07-01..2027-07-31": 3}


def estimate(day_factor):
    journey = {
        "journey": "Quay",
        "arrivals": {"per_hour": 30, "day_factor": day_factor},
        "touchpoints": {"desk": {"service_time": "1 min"}},
    }
    return estimate_customers(journeysim.what_if(journey, {"Today": {}}))


@pytest.mark.slow
def test_a_busy_january_counts_like_a_busy_july():
    assert estimate(JANUARY) == pytest.approx(estimate(JULY), rel=0.1)
    assert estimate(JANUARY) == pytest.approx(estimate({"every day": 14 / 12}), rel=0.1)
