"""The changes that a baseline schedules, and which the bank's figures of today therefore do not include.

They are events, rivals that open, and programmes that start or end. Dates in a map are not among them,
because the warm-up repeats the first year's days.
"""

from __future__ import annotations

from dataclasses import replace

from journeysim.market.retention.programmes import is_active
from journeysim.market.settings import Market, count_whole_months


def remove_planned_changes(market: Market) -> Market:
    """Return a market in which everything stays as it was on the eve of the first day."""
    banks = tuple(bank if bank.share else replace(bank, opens=None) for bank in market.banks)
    programmes = {
        name: each.model_copy(update={"until": None})
        for name, each in market.programmes.items()
        if is_active(each, market, -1)
    }
    return replace(market, events={}, banks=banks, programmes=programmes)


def count_unchanged_months(market: Market) -> int:
    """Return the number of months of the horizon before that of the first planned change."""
    months = [count_whole_months(market.start_date, event.date) for event in market.events.values()]
    months += [bank.opens for bank in market.banks if not bank.share and bank.opens is not None]
    for programme in market.programmes.values():
        was_active = is_active(programme, market, -1)
        months += [
            month for month in range(market.months) if is_active(programme, market, month) != was_active
        ]
    return max(min([market.months, *months]), 0)
