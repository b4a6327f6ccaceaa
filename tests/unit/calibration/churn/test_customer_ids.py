"""Customer ids match however an export spells them."""

from __future__ import annotations

import polars as pl

from journeysim.calibration.churn.customer_tickets import normalise_ids


def test_ids_match_in_any_case_and_width():
    ids = pl.DataFrame({"id": ["K42", "k42", "ｋ４２", "Ｋ42", "００７"]}).select(normalise_ids(pl.col("id")))
    assert ids["id"].to_list() == ["K42", "K42", "K42", "K42", "7"]
