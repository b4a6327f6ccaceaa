"""What is said of a usual week does not depend on the week in which a holiday falls."""

from __future__ import annotations

import pytest

import journeysim
from journeysim.journey.expected.workload import compute_arrival_mix, find_overloads
from journeysim.report.html.notebook import _format_opening_hours


def load(holiday):
    file = {"lane": "back", "without_customer": True, "served_by": "clerks", "service_time": "2 h"}
    return journeysim.load_journey(
        {
            "journey": "Branch",
            "day_types": {"holiday": [holiday]},
            "hours": {"mon-fri": "09:00-13:00", "holiday": "closed"},
            "arrivals": "4 per hour",
            "channels": {"app": {"hours": "00:00-24:00", "out_of_hours_per_hour": 1}},
            "needs": {"online": {"share": 0.5, "start": "form"}, "paper": {"share": 0.5, "start": "desk"}},
            "staff": {"clerks": {"shifts": {"long": {"people": 1, "on": "mon-fri", "hours": "09:00-15:00"}}}},
            "outcomes": {"done": {"kind": "success"}},
            "touchpoints": {
                "form": {"channel": "app", "service_time": "5 min", "next": "decide"},
                "desk": {"service_time": "5 min", "next": "decide"},
                "decide": file | {"outcome": "done"},
            },
        }
    )


@pytest.mark.parametrize(
    "read",
    [
        lambda journey: [*_format_opening_hours(journey)],
        lambda journey: compute_arrival_mix(journey).round(6).tolist(),
        lambda journey: round(find_overloads(journey)[0].load, 6),
    ],
)
def test_a_holiday_in_early_january_is_like_any_other(read):
    assert read(load("2027-01-06")) == read(load("2027-03-03"))
