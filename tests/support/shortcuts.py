"""Patches that skip simulations whose results a test ignores. Each is a context manager."""

import math
from dataclasses import replace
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


def repeat_last_reported_month(at_most=math.inf):
    """Copy a market's last reported month in place of those that only the NPV needs, in this process.

    The reported months stay exact, and there is still an NPV and an answer. A market that reports more than
    ``at_most`` months, or whose baseline has customer states, is simulated in full.
    """
    from journeysim.market.projection.replication import WarmMarket

    project = WarmMarket.project

    def project_and_repeat(warm, options, baseline=None, *arguments, stop_after=None, **keywords):
        reported = warm.option_state.market.reported_months
        if stop_after is not None or reported > at_most or warm.option_state.market.states:
            return project(warm, options, baseline, *arguments, stop_after=stop_after, **keywords)
        filled = []
        for projection in project(warm, options, baseline, *arguments, stop_after=reported, **keywords):
            filled.append(_fill_months(projection, len(warm.horizon_months), baseline))
            baseline = baseline or filled[0]
        return filled

    return mock.patch.object(WarmMarket, "project", project_and_repeat)


def _fill_months(projection, count, baseline):
    def fill(months):
        return months + months[-1:] * (count - len(months))

    state = projection.option_state
    counts = state.branch_counts and replace(state.branch_counts, months=fill(state.branch_counts.months))
    state = replace(state, branch_counts=counts)
    return replace(projection, option_state=state, months=fill(projection.months), baseline=baseline)
