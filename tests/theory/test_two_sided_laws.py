"""Effects are neither too small nor too large; see docs/explanation/validation.md."""

import pytest
from tests.support.market import attitude_laws, case_laws, price_laws

SEEDS = (1, 2, 3)
FAMILIES = [
    family
    for module in (case_laws, price_laws, attitude_laws)
    for name, family in vars(module).items()
    if name.startswith("try_")
]
QUICK_FAMILIES = [
    case_laws.try_repairs,
    case_laws.try_contacts,
    case_laws.try_forms,
    case_laws.try_good_mortgage,
    case_laws.try_single_visits,
    price_laws.try_listing_an_app,
    price_laws.try_reversal,
    price_laws.try_faultless_app,
]
KNOWN_LIMITS = {
    "removing the first of four waits / the last": {1: 0.705, 2: 0.364, 3: 0.541},
    "a delay without a repair, after a failure / alone": {1: 0.493, 2: 0.312, 3: 0.475},
    "a teller's gain beside 11 good calls / alone, sampled churn": {1: 0.867, 2: 0.644, 3: 0.771},
    "a teller's gain beside 11 usual calls / alone, sampled churn": {1: 0.844, 2: 0.695, 3: 0.804},
    "training beside 11 usual calls / alone": {1: 0.471, 2: 0.465, 3: 0.526},
    "training beside 11 good calls / alone": {1: 0.454, 2: 0.421, 3: 0.495},
    "importance 3 / 1": {1: 2.49, 2: 2.01, 3: 2.24},
    "a failure in the app / at the counter": {1: 0.994, 2: 1.06, 3: 1.0},
    "late losses / early ones, 1.4 visits a year": {1: 0.145, 2: 0.267, 3: 0.228},
    "odds of leaving while abandoning for a year": {1: 2.84, 2: 2.95, 3: 3.35},
    "machines for average tellers": {1: -4.89, 2: -10.2, 3: -6.65},
    "machines for average tellers, 25 visits a year": {1: -5.79, 2: -13.5, 3: -7.63},
    "training, satisfaction_effect 0": {1: 14.6, 2: 11.3, 3: 7.92},
    "training, satisfaction_effect 1.6 / 0": {1: 1.82, 2: 2.11, 3: 2.21},
    "churn with only late answers / good visits": {1: 1.35, 2: 1.96, 3: 1.71},
    "repaired next day / never, points": {1: 0.262, 2: 0.263, 3: 0.248},
    "1% failures in 200 uses, leavers per 100": {1: 3.91, 2: 2.85, 3: 2.52},
    "six weeks' outage at 200 uses a year, leavers per 100": {1: 4.68, 2: 3.69, 3: 3.46},
}
"""The laws that miss their band on some seed, with the figure on each seed. The manual lists them all."""


def list_surprises(family, seed):
    """Describe the laws that are newly broken, and the known limits that are gone or have changed in size."""
    surprises = []
    for finding in family(seed):
        law, figure, low, high = finding
        known = KNOWN_LIMITS.get(law, {}).get(seed)
        if known is None or finding.allows(known):
            if not finding.allows(figure):
                surprises.append(f"{law}: {figure:.3f} is outside {low:.3g} to {high:.3g}")
        elif finding.allows(figure) or figure != pytest.approx(known, rel=0.05):
            surprises.append(f"{law}: the known limit of {known} is now {figure:.3f}")
    return surprises


@pytest.mark.slow
@pytest.mark.parametrize("family", QUICK_FAMILIES)
def test_quick_laws_hold(family):
    assert list_surprises(family, SEEDS[0]) == []


@pytest.mark.claims
@pytest.mark.parametrize("family", FAMILIES)
@pytest.mark.parametrize("seed", SEEDS)
def test_laws_hold_except_for_known_limits(family, seed):
    assert list_surprises(family, seed) == []
