"""Where over several branches a yearly sum brings most."""

from __future__ import annotations

import pytest

from journeysim.cli.ranking_text import format_allocation
from journeysim.search import BranchRanking, best_for
from journeysim.search.branches import BranchGains
from journeysim.statistics import Estimate


def branch(name: str, *offers: tuple[float, float, float]) -> BranchGains:
    """A branch with options "0", "1", ...: cost, gain, and how far the gain may be off."""
    gains = {str(n): Estimate(gain, gain - by, gain + by, 5) for n, (_, gain, by) in enumerate(offers)}
    costs = {str(n): cost for n, (cost, _, _) in enumerate(offers)}
    return BranchGains(name, 0.8, None, gains, costs)


RANKING = BranchRanking(
    "Where?",
    10.0,
    (
        branch("Carlow", (90, 34, 10), (180, 41, 10)),
        branch("Norbury", (100, 34, 9), (200, 43, 9)),
        branch("Hexley", (100, 32, 7), (200, 38, 7)),
        branch("Kelby", (100, 10, 2), (200, 12, 2)),
        branch("Inchmore", (10, 3, 4), (20, 4, 5)),
    ),
    currency="EUR",
)


@pytest.mark.parametrize(
    ("budget", "bought"),
    [
        (100, ["Carlow 0"]),
        (185, ["Carlow 1"]),
        (200, ["Carlow 0", "Norbury 0"]),
        (290, ["Carlow 0", "Norbury 0", "Hexley 0"]),
        (1000, ["Carlow 1", "Norbury 1", "Hexley 1", "Kelby 1"]),
    ],
)
def test_the_sum_goes_where_it_brings_most(budget, bought):
    spread = best_for(RANKING, budget)
    assert {f"{offer.branch} {offer.option}" for offer in spread.bought} == set(bought)
    assert spread.cost <= budget


def test_a_branch_that_may_be_as_good_is_named():
    text = " ".join(format_allocation(RANKING, best_for(RANKING, 200), ()).split())
    assert "Spend 190 EUR a year in Carlow and Norbury: 68 more customers a day (55 to 81)" in text
    assert "The last part of it may bring as much in Hexley." in text


def test_below_the_cheapest_that_helps_it_is_named():
    text = " ".join(format_allocation(RANKING, best_for(RANKING, 50), ()).split())
    assert "The cheapest one that helps: 0, Carlow, 90.0 EUR a year." in text
