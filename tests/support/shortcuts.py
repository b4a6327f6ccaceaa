"""Patches that skip simulations whose results a test ignores. Each is a context manager."""

from unittest import mock


def shorten_settling():
    """Let churn settle for six months, where no steady state is needed."""
    return mock.patch("journeysim.market.projection.churn_calibration._SETTLING_MONTHS", 6)


def shorten_market_warm_up():
    """Warm up a market for at most two months, where neither a steady state nor its length matters."""
    from journeysim.market.projection import replication

    set_warm_up = replication._set_warm_up
    return mock.patch.object(
        replication, "_set_warm_up", lambda option, months: set_warm_up(option, min(months, 2))
    )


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
