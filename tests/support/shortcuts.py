"""Patches that skip simulations whose results a test ignores. Each is a context manager."""

from unittest import mock


def skip_long_horizon():
    """Skip the 36 months that events and programmes simulate for their NPV alone."""
    return mock.patch("journeysim.market.projection.long_horizon.needs_long_horizon", return_value=False)


def shorten_settling():
    """Let churn settle for six months, where no steady state is needed."""
    return mock.patch("journeysim.market.projection.churn_calibration._SETTLING_MONTHS", 6)


def shorten_holdout(replications=2):
    """Limit how often a fit simulates its holdout days, where the accuracy of the prediction is ignored."""
    from journeysim.calibration.validation import prediction

    choose = prediction.choose_replication_count
    return mock.patch.object(
        prediction, "choose_replication_count", lambda visits: min(choose(visits), replications)
    )


def shorten_roster_search():
    """Stop after a first roster and one improvement."""
    return mock.patch("journeysim.roster.search._MAX_ROUNDS", 2)
