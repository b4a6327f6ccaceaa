"""The warning that an option's ``cost_per_year`` does not follow its ``period``."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, timedelta
from itertools import pairwise

import numpy as np

from journeysim.errors import Problem
from journeysim.journey.schema.problems import make_problem
from journeysim.journey.yaml.document import Document
from journeysim.language import gettext_noop, lazy_format
from journeysim.market.customers.state import OURS
from journeysim.market.money import NPV_MONTHS, compute_discount_factors
from journeysim.market.settings import MONTHS_PER_YEAR, add_months
from journeysim.scenario.scenario import Option
from journeysim.utils.units import FloatArray

_PROBLEM = gettext_noop("cost_per_year counts for all three years of the NPV, even outside the period")
_HINT = gettext_noop(
    "for the period alone ({} before discounting), remove cost_per_year and write cost_once: {}"
)
_HINT_BESIDE_COST_ONCE = gettext_noop(
    "for the period alone ({} before discounting), replace both costs with cost_once: {}"
)


def lint_costs(scenario: Document, option: Option) -> Iterator[Problem]:
    """Warn of an annual cost beside a period, with the ``cost_once`` that pays for the period alone.

    The amount is discounted to the period's first month, in which it is paid, or a long period would cost
    more than all three years.
    """
    market = option.market
    if market is None or not option.cost_per_year:
        return
    period = market.banks[OURS].branches[0].period
    first, last = market.start_date, add_months(market.start_date, NPV_MONTHS) - timedelta(days=1)
    if period is None or (first in period and last in period):
        return
    months = _split_into_months(max(period.first, first), min(period.last, last))
    payments = months * option.cost_per_year / MONTHS_PER_YEAR
    discount = compute_discount_factors(option.behaviour.money)
    cost_once = option.cost_once + float(payments @ discount / discount[0])
    template = _HINT_BESIDE_COST_ONCE if option.cost_once else _HINT
    hint = lazy_format(template, round(payments.sum()), round(cost_once))
    yield make_problem(scenario, ("options", option.name, "cost_per_year"), _PROBLEM, hint=hint, key=True)


def _split_into_months(first: date, last: date) -> FloatArray:
    """Return the share of each of `NPV_MONTHS` months from ``first`` that has passed when ``last`` ends."""
    starts = [add_months(first, month) for month in range(NPV_MONTHS + 1)]
    end = last + timedelta(days=1)
    return np.clip([(end - start) / (following - start) for start, following in pairwise(starts)], 0.0, 1.0)
