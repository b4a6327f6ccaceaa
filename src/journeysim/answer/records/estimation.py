"""The sums of a question's records in each replication, and the estimates that follow from them.

Every statistic is a function of sums by sample, group and bin, so one jackknife gives all their intervals. A
sample is a replication or, for recorded days, a block of days. Replications weigh equally, as in the metrics.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import replace

import numpy as np
import polars as pl

from journeysim.answer.estimates.comparison import DAYS_TO_SUCCESS
from journeysim.answer.estimates.effects import P90_WAIT
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.rows import read_exact_row
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.records.groups import Bands, compute_keys, name_group
from journeysim.answer.records.reading import Reading
from journeysim.answer.records.replaying import Records
from journeysim.answer.records.table import TOTAL, Cell, Note, RecordTable
from journeysim.answer.records.tabulation import CUSTOMER_MONTH, IN_RUN, RECENT_MONTHS, number_months
from journeysim.language import use_language
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.running.recorded_parts import assign_jackknife_parts
from journeysim.scenario.measures import (
    CASES,
    CHURN,
    COUNT,
    DIMENSIONS,
    LEAVING,
    LONGEST,
    MEAN,
    MEASURES,
    MONTHS,
    PER_100,
    RecordQuestion,
    find_quantile,
)
from journeysim.statistics import Samples
from journeysim.utils.units import FloatArray

MIN_RECORDS, MIN_BEYOND = 100, 20
"""The records that a group needs over all replications (a share is then within 7 points), and those that it
needs beyond a percentile. The chance of leaving needs the former for each month that it covers."""
MAX_GAP = 0.02
"""The most by which the records' total may differ from the stored one without a note."""
_MAX_PERCENTILE_SAMPLES = 40
"""More replications than this are pooled for a percentile, because each sample holds a whole histogram."""
_MAX_UNMERGED_SUMS = 64
_KEYS = "group", "sample", "bin"
_SUMS = {"total": pl.Float64, "weight": pl.Float64, "records": pl.Int64}
_SCHEMA = {"group": pl.String, "sample": pl.Int64, "bin": pl.Float64, **_SUMS}


class Tally:
    """The sums of the records that one question needs."""

    def __init__(self, card: Scorecard, question: RecordQuestion, reading: Reading) -> None:
        self._card, self._question, self._reading, self._scenario = card, question, reading, card.run.scenario
        self._measure, self._statistic = MEASURES[reading.question.measure], reading.question.statistic
        self._quantile = find_quantile(self._statistic)
        self._sums = {option.name: [pl.DataFrame(schema=_SCHEMA)] for option in self._scenario.options}
        # The longest of some recorded days is a fact about these very days.
        is_by_day = card.run.recorded_days and self._statistic != LONGEST
        self._parts = assign_jackknife_parts(self._scenario) if is_by_day else {}
        most = _MAX_PERCENTILE_SAMPLES if self._quantile else self._scenario.replications
        self._samples = max(self._parts.values(), default=min(self._scenario.replications, most))

    @property
    def _columns(self) -> set[str]:
        """The columns that the question may need, because reading the others would take most of its time."""
        own = self._measure.column, self._measure.column + IN_RUN
        usual = "replication", "date", "month", "segment", "is_call", "unserved", "dropped", "elapsed_days"
        return {*own, *usual, *(DIMENSIONS[name].column for name in self._reading.question.dimensions)}

    @property
    def _adjusts_for_segments(self) -> bool:
        market = self._scenario.baseline_option.market
        is_mixed = market is not None and len(market.segments) > 1
        return self._statistic == LEAVING and is_mixed and "segment" not in self._reading.question.dimensions

    def add(self, records: Records) -> None:
        """Add the records of one option in some replications."""
        rows = records.read(self._reading.table, self._columns)
        if rows is None:
            return
        if self._statistic == LEAVING:
            rows = self._follow_customers(rows, records)
        sums = self._sums[records.option]
        if (rows := self._select(rows)).is_empty():
            return
        for part in self._sum(rows).sort("replication").partition_by("replication", include_key=False):
            sums.append(part)
            if self._quantile and len(sums) > _MAX_UNMERGED_SUMS:
                sums[:] = [pl.concat(sums).group_by(_KEYS).sum()]

    def _follow_customers(self, cases: pl.DataFrame, records: Records) -> pl.DataFrame:
        """Add the customer's risk at the end of the case's month and of each later one, while they stay.

        Risks are relative to their replication and segment. Otherwise a segment that is both impatient and
        disloyal would pass for an effect of waiting.
        """
        months = records.read(MONTHS, ["customer_id", "month", "spell_id", "churn_probability"])
        assert months is not None
        places = months.select(key=CUSTOMER_MONTH).with_row_index("row")
        cases = cases.with_columns(key=CUSTOMER_MONTH).join(places, "key", maintain_order="left")
        risk, spell = (months[name].to_numpy() for name in ("churn_probability", "spell_id"))
        rows = cases["row"].to_numpy() + np.arange(self._reading.months)[:, None]  # shape (months, cases)
        is_at_risk = rows < spell.searchsorted(spell, side="right")[rows[0]]
        risks = risk.take(rows, mode="clip") * is_at_risk / risk.mean()
        if self._adjusts_for_segments:
            segment = cases["segment"].rank("dense").to_numpy()
            for month, counted in zip(risks, is_at_risk, strict=True):
                by_segment = np.bincount(segment, month) / np.maximum(np.bincount(segment, counted), 1)
                month[:] *= (month.sum() / max(counted.sum(), 1) / np.maximum(by_segment, 1e-12))[segment]
        return cases.with_columns(
            pl.Series(f"risk {later}", month, nan_to_null=True)
            for later, month in enumerate(np.where(is_at_risk, risks, math.nan))
        )

    def _select(self, rows: pl.DataFrame) -> pl.DataFrame:
        """Return the records that count, with their value ``x``, their group and their sample."""
        question, column = self._reading.question, self._measure.column
        if self._statistic == COUNT and column + IN_RUN in rows:
            column += IN_RUN
        rows = rows.with_columns(x=pl.col(column).cast(pl.Float64)).drop_nulls("x")
        if self._statistic != MEAN and column.startswith("days") and self._reading.table == CASES:
            # The mean is in calendar days, like the stored one, but a percentile of whole days would jump.
            rows = rows.with_columns(x="elapsed_days")
        if question.is_of_calls:
            rows = rows.drop_nulls("is_call")
        if question.only:
            rows = _keep_group(rows, *question.only)
        sample = pl.col("replication") % self._samples
        if self._parts:
            place = pl.lit(pl.Series([*self._parts])).search_sorted(pl.col("date"), side="right")
            sample = pl.lit(pl.Series([1, *self._parts.values()]) - 1).gather(place)
        group = compute_keys(question.dimension, self._reading.bands) if question.dimension else None
        return rows.with_columns(group=group, sample=sample).cast({"group": pl.String})

    def _sum(self, rows: pl.DataFrame) -> pl.DataFrame:
        """Return the sums of each replication, for each group and for the total."""
        risks = pl.selectors.starts_with("risk ")
        bins = pl.col("x").round_sig_figs(3) if self._quantile else 0.0
        parts = (
            rows.with_columns(bin=bins)
            .group_by("replication", *_KEYS)
            .agg(
                pl.col("x").sum(),
                risks.sum(),
                risks.count().name.prefix("at "),
                records=pl.len(),
                longest=pl.col("x").max(),
            )
        )
        parts = pl.concat([parts.with_columns(group=pl.lit(TOTAL)), parts.drop_nulls("group")])
        sums = parts.group_by("replication", *_KEYS).agg(pl.exclude("longest").sum(), pl.col("longest").max())
        x, records = pl.col("x"), pl.col("records")
        per_record = 1 / (records * (pl.col("group") == TOTAL)).sum().over("replication")
        share, churn = records * per_record, 1 - (1 - x / records) ** MONTHS_PER_YEAR
        if self._statistic == LEAVING:
            later = range(self._reading.months)
            sums = sums.with_columns(
                bin=[*later],
                total=pl.concat_list(f"risk {month}" for month in later),
                weight=pl.concat_list(f"at risk {month}" for month in later),
            ).explode("bin", "total", "weight")
            sums = sums.with_columns(records * (pl.col("bin") == 0))
        else:
            special = {
                COUNT: (x, pl.lit(0)),
                LONGEST: (pl.col("longest"), pl.lit(1)),
                CHURN: (churn * share, share),
            }
            total, weight = special.get(self._statistic, (x * per_record, share))
            sums = sums.with_columns(total=total, weight=weight)
        sums = sums.select("replication", *_SCHEMA).cast(pl.Schema(_SCHEMA))
        # The last bits of a sum depend on the order in which the threads finish.
        return sums.with_columns(pl.col("total").round_sig_figs(11))

    def finish(self) -> RecordTable:
        """Return the answer, once the records of all options and replications have been added."""
        sums = {name: pl.concat(parts).sort(pl.all()) for name, parts in self._sums.items()}
        groups, cells, notes = self._order_groups(sums), [], [*self._list_general_notes()]
        for number, (option, table) in enumerate(sums.items()):
            by_group = {key: part for (key,), part in table.partition_by("group", as_dict=True).items()}
            grouped = table.filter(pl.col("group") != TOTAL)["records"].sum()
            estimates = {
                key: self._estimate(option, key, by_group.get(key, table.clear()), int(grouped))
                for key in (TOTAL, *groups)
            }
            if gap := self._match_headline(option, estimates):
                notes.append(Note("gap", number, gap))
            is_rising = self._card.is_rising(
                self._card.options[number], MetricKey("all", "", DAYS_TO_SUCCESS)
            )
            if is_rising and (self._measure.column.startswith("days") or self._reading.bands.unit == "days"):
                notes.append(Note("backlog", number))
            cells.append(estimates)
        errors = [self._compute_level_errors(option) for option in sums] if self._statistic == LEAVING else []
        baseline, replications = [*sums].index(self._scenario.baseline), self._scenario.replications
        return RecordTable(
            self._question, self._reading, replications, baseline, groups, cells, notes, errors
        )

    def _order_groups(self, sums: dict[str, pl.DataFrame]) -> list[str]:
        dimension, usual = self._reading.question.dimension, sums[self._scenario.baseline]
        keys = {*self._reading.bands.keys, *(key for table in sums.values() for key in table["group"])} - {
            TOTAL
        }
        if dimension and DIMENSIONS[dimension].is_ordered:
            return sorted(keys, key=int)
        sizes = dict(usual.group_by("group").agg(pl.col("records").sum()).iter_rows())
        return sorted(keys, key=lambda key: (-sizes.get(key, 0), key))

    def _list_general_notes(self) -> Iterator[Note]:
        dimensions = {*self._reading.question.dimensions}
        if "worst recent experience" in dimensions and self._card.months >= RECENT_MONTHS:
            yield Note("first months")
        if self._reading.is_by_case and dimensions & {"hour", "weekday"}:
            yield Note("first contact")
        outcomes = self._scenario.baseline_option.journey.outcomes.values()
        if "days" in dimensions and any(each.kind == "loss" for each in outcomes):
            yield Note("outcomes")
        if self._statistic == LONGEST:
            yield Note("longest")
        if self._adjusts_for_segments:
            yield Note("leaving")

    def _estimate(self, option: str, group: str, sums: pl.DataFrame, grouped: int) -> Cell:
        """Estimate one group's figure from all samples, and its error by leaving out one at a time."""
        bins, column = np.unique(sums["bin"].to_numpy(), return_inverse=True)
        parts = np.zeros((self._samples, max(bins.size, 1), 2))
        np.add.at(parts, (sums["sample"].to_numpy(), column), sums["total", "weight"].to_numpy())
        if self._statistic == COUNT:  # a sample without the group counts as 0
            sizes = np.bincount([*self._parts.values()])[1:] if self._parts else np.ones(self._samples)
            parts[:, 0, 1] = (
                sizes / sizes.sum() * self._scenario.replications * self._count_periods(option, group)
            )
        whole = parts.sum(axis=0, keepdims=True)
        with np.errstate(all="ignore"):
            results = self._apply_statistic(option, np.concatenate([whole, whole - parts]), bins)
        results[~np.isfinite(results)] = math.nan
        value, others = float(results[0]), results[1:]
        values = value + (others.size - 1) * (others.mean() - others) if others.size > 1 else results[:1]
        samples = replace(Samples.of(values), unit="day" if self._parts else "replication")
        records = int(sums["records"].sum())
        share = 1.0 if group == TOTAL else records / max(grouped, 1)
        return Cell(value, samples, records, share, records < self._min_records or math.isnan(value))

    def _apply_statistic(self, option: str, sums: FloatArray, bins: FloatArray) -> FloatArray:
        """Return the statistic of each version of the sums, which have the shape (versions, bins, 2)."""
        total, weight = sums[..., 0], sums[..., 1]
        if self._quantile and bins.size:
            below = weight.cumsum(axis=1) / weight.sum(axis=1, keepdims=True)
            return np.where(weight.any(axis=1), bins[(below >= self._quantile).argmax(axis=1)], math.nan)
        if (
            self._statistic == LEAVING
        ):  # a life table; annualising one month would overlook that memories fade
            monthly = 1 - (1 - self._read_stored(option, self._reading.like)[0]) ** (1 / MONTHS_PER_YEAR)
            return np.asarray(1 - (1 - monthly * total / weight).prod(axis=1))
        return np.asarray(total[:, 0] / weight[:, 0] * (100 if self._statistic == PER_100 else 1))

    @property
    def _min_records(self) -> float:
        if self._quantile:
            return max(MIN_RECORDS, round(MIN_BEYOND / min(self._quantile, 1 - self._quantile)))
        return {COUNT: 0, LEAVING: MIN_RECORDS * self._reading.months}.get(self._statistic, MIN_RECORDS)

    def _count_periods(self, option: str, group: str) -> float:
        """Return the years or open days of one replication over which a group's count is spread."""
        if self._measure.needs_market:
            return self._card.months / MONTHS_PER_YEAR
        question = self._reading.question
        days = self._card.definitions[option if self._card.has_market else self._scenario.baseline].days
        dates = pl.DataFrame({"date": [day.date for day in days]})
        dates = dates.with_columns(month=number_months(pl.col("date"), self._scenario.baseline_option.market))
        if question.only and question.only[0] in ("weekday", "month"):
            dates = _keep_group(dates, *question.only)
        if question.dimension in ("weekday", "month") and group != TOTAL:
            dates = dates.filter(compute_keys(question.dimension, Bands()) == group)
        return dates.height or math.ceil((days[-1].number + 1) / 7)  # an app is also used on closed weekdays

    def _read_stored(self, option: str, metric: str) -> tuple[float, Samples]:
        """Return the level and samples of a figure as the answer's own rows have it, but not in percent."""
        row = read_exact_row(self._card, MetricKey("all", "", metric), is_asked=True)
        samples = row.samples[option]
        return row.levels[option] / row.figure.factor, samples.with_values(samples.values / row.figure.factor)

    def _compute_level_errors(self, option: str) -> list[float]:
        level, samples = self._read_stored(option, self._reading.like)
        return [*(samples.values / level - 1).tolist()] if level else [0.0] * self._samples

    def _match_headline(self, option: str, cells: dict[str, Cell]) -> float:
        """Make the total the stored figure, if there is one, and scale counts and churn to it, in place.

        Returns the records' total as a share of the stored one if they differ too much, and otherwise 0.
        """
        question, total, gap, factor = self._reading.question, cells[TOTAL], 0.0, 1.0
        is_whole = (
            not (question.only or question.is_of_calls) and self._reading.table == self._measure.tables[0]
        )
        is_usual = self._measure.is_stored and self._statistic == self._measure.statistic
        is_p90_wait = (question.measure, self._statistic) == ("wait", "p90")
        if is_whole and (is_usual or is_p90_wait) and total.value:
            level, samples = self._read_stored(option, P90_WAIT if is_p90_wait else self._reading.like)
            if level > 0 and not math.isnan(total.value):
                is_paired = samples.numbers == total.samples.numbers
                samples = samples if is_paired else _scale(total, level / total.value).samples
                cells[TOTAL] = total._replace(value=level, samples=samples)
                # The stored percentile is a mean over replications, which is no reason to doubt the records.
                if is_usual and abs(total.value / level - 1) > MAX_GAP:
                    gap = total.value / level
                elif is_usual and self._statistic != MEAN:  # the stored losses are corrected for chance
                    factor = level / total.value
        parts = sum(cell.value for group, cell in cells.items() if group != TOTAL)
        if self._statistic == COUNT and self._measure.needs_market and parts:
            factor *= total.value / parts  # open cases and the first months may belong to no group
        cells.update({group: _scale(cell, factor) for group, cell in cells.items() if group != TOTAL})
        return gap


def _scale(cell: Cell, factor: float) -> Cell:
    return cell._replace(
        value=cell.value * factor, samples=cell.samples.with_values(cell.samples.values * factor)
    )


def _keep_group(rows: pl.DataFrame, dimension: str, name: str) -> pl.DataFrame:
    """Return the records of the group that has a name from the map, or one such as "mon" or "month 3"."""
    key = compute_keys(dimension, Bands())
    if DIMENSIONS[dimension].is_ordered:
        with use_language("en"):
            keys = rows.select(key.unique().drop_nulls()).to_series()
            name = next((each for each in keys if name_group(dimension, Bands(), each).lower() == name), "")
    return rows.filter(key == name)
