"""The table ``customer-months``, as analysts get it."""

from __future__ import annotations

from collections.abc import Sequence

import polars as pl

from journeysim.answer.records.groups import EXPERIENCES
from journeysim.answer.records.replaying import Records, replay_records
from journeysim.answer.replay import is_of_earlier_version, warn_of_new_simulation
from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.running.outcome import RunData
from journeysim.scenario.measures import MONTHS


def collect_customer_months(
    run: RunData, rules: OwnRules | None, replications: Sequence[int]
) -> pl.DataFrame:
    """Return the customer-months of some replications; see `Run.customer_months`."""
    names, tables = [option.name for option in run.scenario.options], dict[tuple[int, int], pl.DataFrame]()

    def receive(records: Records) -> None:
        if (months := records.read(MONTHS)) is not None:
            labels = (
                pl.lit(records.option).alias("option"),
                pl.lit(records.replication, pl.Int64).alias("replication"),
            )
            tables[records.replication, names.index(records.option)] = months.select(*labels, pl.all())

    replay_records(run, rules, receive, replications=replications, may_differ=is_of_earlier_version(run))
    warn_of_new_simulation(run)
    return pl.concat(tables[key] for key in sorted(tables)).with_columns(
        pl.col("worst_recent_experience").replace_strict(
            dict(enumerate(EXPERIENCES)), return_dtype=pl.String
        ),
        spell_id=pl.struct("option", "replication", "spell_id").rle_id().cast(pl.Int64) + 1,
    )
