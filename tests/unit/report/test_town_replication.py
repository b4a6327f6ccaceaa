"""The town shows a typical replication."""

from itertools import product
from types import SimpleNamespace

import polars as pl

from journeysim.report.town.story import _TYPICAL_WEIGHTS, choose_replication


def test_the_replication_nearest_to_the_mean_difference_is_filmed():
    values = {"Today": [50, 0, 90, 10], "New": [51, 30, 100, 13]}  # differences of 1, 30, 10 and 3
    rows = [
        (option, number, month, "all", metric, float(values[option][number]))
        for option, number, month, metric in product(values, range(4), (1, 2), _TYPICAL_WEIGHTS)
    ]
    metrics = pl.DataFrame(rows, ["option", "replication", "month", "scope", "metric", "value"], orient="row")
    assert choose_replication(SimpleNamespace(metrics=metrics), ("Today", "New")) == 2
