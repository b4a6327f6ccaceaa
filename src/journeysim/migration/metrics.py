"""The names under which earlier releases stored their metrics.

If you rename a metric, add it to `RENAMED_METRICS`. If you change its meaning, give the old meaning a name.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import polars as pl

RENAMED_METRICS = {
    "worth_3_years": "npv_3_years",
    "reneged_fraction": "abandonment_rate",
    "wait_within_target_fraction": "service_level",
}
"""Today's name of each metric that had another up to 1.3.0."""
_VISIT_METRICS = {"satisfied_fraction": "good_visits_fraction", "net_promoter_score": "visit_promoter_score"}
"""Today's names of two metrics of visits, whose old names now refer only to customers."""
_VISIT_METRICS_RENAMED_SINCE = 4
CUSTOMER_SCOPES = ("all", "segment")
"""The scopes in which a market's run has always used those old names for customers."""


def rename_in_question(text: str) -> str:
    """Return a question, such as ``worth_3_years by branch``, with today's names of metrics."""
    return re.sub(r"\w+", lambda word: RENAMED_METRICS.get(word[0], word[0]), text)


def find_current_names(results: int, *, of_customers: bool) -> Mapping[str, str]:
    """Return today's names of the metrics that a results version stored for customers, or for visits."""
    if of_customers or results >= _VISIT_METRICS_RENAMED_SINCE:
        return RENAMED_METRICS
    return RENAMED_METRICS | _VISIT_METRICS


def rename_metrics(table: pl.DataFrame, results: int, *, in_market: bool) -> pl.DataFrame:
    """Return a table of metrics, which a results version stored, with today's names."""
    for_customers, for_visits = (
        table["metric"].replace(find_current_names(results, of_customers=each)) for each in (True, False)
    )
    if in_market and "scope" in table.columns:
        return table.with_columns(for_customers.zip_with(table["scope"].is_in(CUSTOMER_SCOPES), for_visits))
    return table.with_columns(for_customers if in_market else for_visits)
