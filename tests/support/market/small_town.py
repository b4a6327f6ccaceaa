"""A market small enough to simulate in a fraction of a second."""

from __future__ import annotations

import warnings

import journeysim
from journeysim.errors import InputWarning
from journeysim.teach.npv_need import omit_npv

BRANCH = {
    "journey": "Small branch",
    "hours": {"mon-fri": "09:00-12:00"},
    "arrivals": {"per_hour": 4},
    "segments": {
        "young": {"share": 0.4, "margin_per_year": 300},
        "old": {"share": 0.6, "margin_per_year": 300},
    },
    "needs": {"cash": {"share": 1, "start": "counter"}},
    "staff": {"tellers": {"count": 1, "serves": ["line"]}},
    "queues": {"line": {}},
    "touchpoints": {
        "counter": {
            "stage": "Transact",
            "queue": "line",
            "service_time": {"gamma": {"mean": "9 min", "cv": 0.7}},
        }
    },
}
VIDEO = {"market.events.Video": {"date": "2027-01-10", "story": "bad", "reach": 5, "retold": 0.5}}


def town(options=None, *, replications=1, settings=None, **market):
    """Return a scenario of three months, by default with 140 customers among 400 people."""
    market = {"customers": 140, "months": 3, "warm_up_months": 2} | market
    return journeysim.what_if(
        journeysim.load_journey(BRANCH),
        options or {"Today": {}},
        market={key: value for key, value in market.items() if value is not None},
        replications=replications,
        **{"start_date": "2027-01-01", "parameter_sampling": "none", **(settings or {})},
    )


def simulate(scenario, **arguments):
    """Run a scenario in this process, without warnings."""
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", InputWarning)
        return journeysim.run(scenario, **{"jobs": 1, "progress": None, "steps": False, **arguments})


def simulate_months(scenario, **arguments):
    """Run only the reported months, for a test that reads no money."""
    return simulate(omit_npv(scenario), **arguments)
