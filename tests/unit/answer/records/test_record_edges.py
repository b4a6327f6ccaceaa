"""Records at the edge of a band or of a window of months fall on the documented side."""

import polars as pl
import pytest
from tests.support.market.money_laws import run_bank

from journeysim.answer.records.groups import Bands, compute_keys
from journeysim.answer.records.tabulation import RECENT_MONTHS


def test_a_band_includes_its_lower_edge():
    visits = pl.DataFrame({"wait_min": [0.0, 4.99, 5.0, 9.99, 10.0], "unserved": 0})
    keys = visits.select(compute_keys("wait", Bands("min", (5, 10)))).to_series()
    assert keys.to_list() == ["0", "0", "1", "1", "2"]


@pytest.mark.slow
def test_the_worst_recent_experience_covers_all_its_months():
    months = run_bank({}, {"patience": "3 min"}).customer_months.sort("spell_id", "month")
    recent = pl.col("gave_up").rolling_sum(RECENT_MONTHS, min_samples=1).over("spell_id")
    months = months.with_columns(recent=recent).filter(pl.col("month") >= RECENT_MONTHS)
    assert 0.1 < (months["recent"] > 0).mean() < 0.9
    assert ((months["worst_recent_experience"] == "gave up") == (months["recent"] > 0)).all()
