"""The main effect of each option as a sentence, which claims no more than its interval allows."""

from __future__ import annotations

import pytest
from tests.support.synthetic_runs import made_run

HALF = 0.7540524
"""Half a 95% interval over ten replications that lie one below and one above the mean in turn."""


def between(low, high):
    """A difference with this interval, as `made_run` takes it."""
    return (low + high) / 2, (high - low) / 2 / HALF


@pytest.mark.parametrize(
    ("months", "changes", "effect"),
    [
        (0, {}, "Other changes nothing on the simulated days, 2027-01-04 to 2027-01-31."),
        (
            0,
            {"wait_within_target_fraction": between(0.02, 0.06)},
            (
                "Other: 90% are served within 10 min, not 86%; no cost is entered for it. The 95% confidence "
                "interval of the difference is +2 to +6 percentage points."
            ),
        ),
        (
            0,
            {"wait_within_target_fraction": between(-0.02, 0.06)},
            (
                "Other: 88% are served within 10 min, not 86%, which may be random variation. The "
                "95% confidence "
                "interval of the difference is −2.0 to +6.0 percentage points."
            ),
        ),
        (
            12,
            {"worth_3_years": (3e6, 5e5)},
            (
                "Other pays off: its 3-year NPV is +3.00 million CNY (80% range +2.50 to +3.50) and is "
                "positive in "
                "10 of 10 simulations."
            ),
        ),
    ],
)
def test_the_main_effect_is_said_with_its_interval(months, changes, effect):
    run = made_run(
        "  Today: {}\n  Other: {set: {queues.line.capacity: 99}}\n", {"Other": changes}, months=months
    )
    assert run.answers == {"Other": effect}
    assert [option["answer"] for option in run.document["options"]] == [None, effect]


def test_one_replication_claims_nothing():
    changes = {"Other": {"wait_within_target_fraction": (0.1, 0)}}
    run = made_run("  Today: {}\n  Other: {}\n", changes, replications=1)
    assert run.answers["Other"].endswith("not 85%, which may be random variation.")
