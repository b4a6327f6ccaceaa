"""What the two-sided laws share: a figure with its band, and a run of some variants of a map."""

import warnings
from typing import NamedTuple

import journeysim
from journeysim.teach.npv_need import omit_npv

BANK = {"journey": "Bank", "currency": "EUR", "margin_per_year": 300}


class Finding(NamedTuple):
    """The figure measured for a law, and the band in which common sense expects it."""

    law: str
    figure: float
    low: float
    high: float

    def allows(self, figure):
        return self.low <= figure <= self.high


def simulate(journey, variants, seed, *, replications=2, period=None, steps=False, npv=False, **settings):
    """Run a map as "Today" beside its variants, which apply only during ``period`` if there is one.

    Without ``npv``, a market is run as for a lesson, which needs only the reported months.
    """
    timing = {"period": period} if period else {}
    options = {name: {"set": changes, **timing} for name, changes in variants.items()}
    data = {"scenario": "Laws", "journey": journey, "options": {"Today": {}} | options, **settings}
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", UserWarning)
        scenario = journeysim.load_scenario(data, replications=replications, seed=seed)
        scenario = scenario if npv else omit_npv(scenario)
        return journeysim.run(scenario, jobs=1, progress=None, steps=steps, reuse=False)


def simulate_market(
    journey, variants, seed, behaviour=(), *, customers=1000, months=12, market=(), **settings
):
    """Run a market, by default in four replications and with a sampled churn rate."""
    size = {} if "branches" in market else {"customers": customers}
    defaults = {
        "replications": 4,
        "start_date": "2027-01-01",
        "behaviour": {"set": dict(behaviour)},
        "market": {"months": months, **size, **dict(market)},
    }
    return simulate(journey, variants, seed, **defaults | settings)


def gain(run, variant, metric="customers_end"):
    return run[variant][metric] - run["Today"][metric]


def gain_directly(run, variant):
    """Return the customers gained other than by word of mouth."""
    return gain(run, variant) - gain(run, variant, "customers_by_word_of_mouth")


def list_monthly_churn(run, variant="Today"):
    rows = run.summary.filter(option=variant, scope="all").remove(month=0).sort("month")
    lost, at_risk = (rows.filter(metric_name=name)["mean"].to_numpy() for name in ("lost", "customer_months"))
    return lost / at_risk
