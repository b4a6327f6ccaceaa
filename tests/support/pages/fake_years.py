"""Fixed results for a lesson's year, for page tests that need no market simulation."""

from __future__ import annotations

import pytest

from journeysim.market.retention.churn import BASE_REASONS
from journeysim.teach import lesson_page
from journeysim.teach.year_projection import YearProjection


def make_year(gain: float = -396, margin: float = 50) -> YearProjection:
    """Return a year in which the left side falls from 12,000 to 11,580 customers.

    The right side ends ``gain`` +/- ``margin`` customers above the left. Of the churn, 11% is due to
    indifferent staff and 29% to waiting.
    """
    left = [12_000.0 - 35 * month for month in range(1, 13)]
    right = [count + gain * month / 12 for month, count in enumerate(left, start=1)]
    differences = dict.fromkeys(("customers_end", "told_bad", "lost"), (gain, gain - margin, gain + margin))
    reasons = {**dict.fromkeys(BASE_REASONS, 12.0), "indifferent_staff": 11.4, "waiting": 28.6}
    means = dict.fromkeys(differences, left[-1])
    sides = {"customers": left}, {"customers": right}
    return YearProjection("", 16, *sides, means, differences, reasons, sorted((gain / 2, 2 * gain)))


def use_fake_year(monkeypatch: pytest.MonkeyPatch, gain: float = -396, margin: float = 50) -> None:
    """Give every lesson with a market the year of `make_year`."""
    year = make_year(gain, margin)
    monkeypatch.setattr(
        lesson_page, "project_years", lambda lessons, _: [each.year_sides and year for each in lessons]
    )
