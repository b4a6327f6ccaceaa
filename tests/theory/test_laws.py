"""The link from a visit to churn obeys common sense on random maps; see docs/explanation/validation.md."""

from random import Random

import pytest
from tests.support.market.laws import LAWS, try_app, try_branch, try_case, try_sizes

pytestmark = [pytest.mark.slow, pytest.mark.parametrize("family", [try_sizes, try_branch, try_app, try_case])]


def list_breaches(family, seed):
    findings = family(Random(f"{seed} {family.__name__}"), seed)
    limits = {name: LAWS[name.partition(":")[0]] for name in findings}
    return [
        (name, seed, findings[name])
        for name, (low, high) in limits.items()
        if not low <= findings[name] <= high
    ]


def test_laws_hold(family):
    assert list_breaches(family, 1) == []


@pytest.mark.claims
@pytest.mark.parametrize("seeds", [3, pytest.param(10, marks=pytest.mark.night)])
def test_laws_hold_on_several_seeds(family, seeds):
    """Reversal may miss once, because both baselines are calibrated to the same churn."""
    breaches = [breach for seed in range(1, seeds + 1) for breach in list_breaches(family, seed)]
    assert [name for name, _, _ in breaches] in ([], ["reversal: wait"]), breaches
