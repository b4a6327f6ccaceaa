"""The values of a customer table decide what a gap, a second column or a poor fit means."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import date

import numpy as np
import polars as pl
import pytest
import yaml

from journeysim import fit_churn
from journeysim.calibration.churn.customers import _fit_records
from journeysim.calibration.churn.reading import read_churn_records
from journeysim.calibration.churn.records import TableOptions
from journeysim.tables.grids.count_tables import find_count_grid

FIRST_DAY, LAST_DAY = date(2019, 1, 1), date(2024, 12, 31)


def list_customers(term_days, *, joining_days=1800, since=FIRST_DAY, early=0.0, at_once=0.0, size=1500):
    """Return customers of whom a fifth leave each year after a term, and those who left since a date."""
    rng = np.random.default_rng(4)
    joined = np.datetime64(FIRST_DAY) + (np.arange(size) * joining_days // size).astype("timedelta64[D]")
    stay = term_days + rng.exponential(365 / 0.223, size) * (rng.random(size) >= at_once)
    stay = np.where(rng.random(size) < early, rng.uniform(1, term_days + 1, size), stay)
    rows = pl.DataFrame({"joined": joined, "left": joined + stay.astype("timedelta64[D]")}).filter(
        pl.col("left") >= since
    )
    return rows.with_columns(pl.when(pl.col("left") <= LAST_DAY).then("left"))


def read(table, **options):
    (records,) = read_churn_records(table, TableOptions(**options))
    return records


@pytest.mark.parametrize(
    ("months", "options"),
    [(12, {}), (24, {}), (12, {"joining_days": 365}), (12, {"at_once": 0.3}), (24, {"early": 0.02})],
)
def test_minimum_term_is_no_missing_history(months, options):
    records = read(list_customers(months * 365 // 12, **options), until=LAST_DAY)
    assert (records.since, records.warnings) == (FIRST_DAY, ())
    term = re.search(r"first (\d+) months or so, .* read as a minimum term", records.notes[0])
    assert int(term[1]) in (months, months + 1)


@pytest.mark.parametrize(("term_days", "joining_days"), [(0, 1800), (365, 1800), (0, 365), (0, 1)])
def test_missing_history_is_no_minimum_term(term_days, joining_days):
    since = date(2022, 1, 1)
    records = read(list_customers(term_days, joining_days=joining_days, since=since), until=LAST_DAY)
    assert records.since.replace(day=1) == since
    assert "read as a minimum term" not in " ".join(records.notes + records.warnings)


@pytest.mark.parametrize("size", [150, 200, 250, 300])
def test_small_list_without_recent_joiners_has_no_term(size):
    records = read(list_customers(0, joining_days=700, since=date(2022, 1, 1), size=size))
    assert records.since.year == 2022


def test_term_of_a_single_cohort_is_a_doubt_that_since_settles():
    table = list_customers(365, joining_days=1)
    records = read(table)
    assert records.since == FIRST_DAY
    assert "minimum term" in records.warnings[0]
    assert "--since" in records.warnings[0]
    assert read(table, since=date(2020, 1, 1)).warnings == ()


@pytest.mark.parametrize("joining_days", [1, 10])
@pytest.mark.parametrize("since", [date(2019, 10, 1), date(2020, 7, 1), date(2020, 10, 1)])
def test_gap_of_an_unusual_length_is_no_term_unless_since_says_so(since, joining_days):
    table = list_customers(0, joining_days=joining_days, since=since)
    records = read(table)
    assert records.since.replace(day=1) == since
    if joining_days == 1:
        assert f"--since DATE with the first day of joining, {FIRST_DAY}" in " ".join(records.notes)
    assert read(table, since=FIRST_DAY).since == FIRST_DAY


def test_clear_term_offers_no_date():
    (note,) = read(list_customers(500), until=LAST_DAY).notes
    assert note.endswith("read as a minimum term.")


def test_cohort_that_is_whole_in_period_one_is_told_how_to_keep_that_period():
    kept = [800, 800, 700, 610]
    assert "add a period 0" in read(pl.DataFrame({"year": [1, 2, 3], "kept": kept[1:]})).notes[0]
    assert read(pl.DataFrame({"year": range(4), "kept": kept})).tables[0].lost.tolist() == [0, 100, 90]


KEPT, OTHER = [900, 700, 610, 500, 470], [600, 480, 400, 350, 310]
LOSSES = {
    "since the row before": [None, 200, 90, 110, 30],
    "from zero": [0, 200, 90, 110, 30],
    "until the next row": [200, 90, 110, 30, None],
    "negative": [None, -200, -90, -110, -30],
    "so far": [0, 200, 290, 400, 430],
}


@pytest.fixture(params=["down", "across"])
def count_losses(request, tmp_path):
    """Return a function that gives the departures of each cohort in a table with some columns."""

    def count(header, *columns):
        rows = [[name, *cells] for name, cells in zip(header.split(","), [range(5), *columns], strict=True)]
        rows = zip(*rows, strict=True) if request.param == "down" else rows
        path = tmp_path / "cohort.csv"
        path.write_text("\n".join(",".join(map(str, row)) for row in rows).replace("None", ""), "utf-8")
        return [table.lost.sum() for table in read(path, period_months=12).tables]

    return count


@pytest.mark.parametrize("losses", LOSSES)
@pytest.mark.parametrize("header", ["Year,Still with us,Drop", "Año,Clientes,Bajas", "年,客户数,减少"])
def test_fall_in_a_cohort_is_no_second_cohort(count_losses, header, losses):
    assert count_losses(header, KEPT, LOSSES[losses]) == [430]


@pytest.mark.parametrize("header", ["Year,Gone,Customers left", "Year,Lost,Stock", "Year,Customers,Stock"])
@pytest.mark.parametrize("losses", ["from zero", "so far"])
def test_values_of_losses_outrank_their_heading(count_losses, header, losses):
    assert count_losses(header, LOSSES[losses], KEPT) == [430]


@pytest.mark.parametrize("word", ["drop", "lost"])
def test_each_cohort_can_have_its_losses(count_losses, word):
    columns = KEPT, LOSSES["from zero"], OTHER, [0, 120, 80, 50, 40]
    assert count_losses(f"Year,North,North {word},South,South {word}", *columns) == [430, 290]


def test_other_cohorts_stay_cohorts(count_losses):
    assert count_losses("Year,North,Drop,South", KEPT, LOSSES["from zero"], OTHER) == [430, 290]
    assert count_losses("Year,North,South", KEPT, [200, 90, 80, 30, 20]) == [430, 180]


def test_customers_before_and_after_the_losses_are_one_cohort(count_losses):
    columns = KEPT, [200, 90, 110, 30, 0], [*KEPT[1:], 470]
    assert count_losses("Year,Before,Drop,After", *columns) == [430]


def test_last_losses_count_if_years_start_at_one():
    table = pl.DataFrame({"Year": range(1, 5), "At start": KEPT[:-1], "Drop": LOSSES["from zero"][1:]})
    assert read(table).tables[0].lost.sum() == 430


@pytest.mark.parametrize("first_year", [0, 1])
@pytest.mark.parametrize("heading", ["lost", "drop"])
@pytest.mark.parametrize("losses", LOSSES)
def test_losses_that_repeat_the_fall_change_nothing(first_year, heading, losses):
    counts = pl.DataFrame({"year": range(first_year, first_year + 5), "customers": KEPT})
    alone, both = read(counts), read(counts.with_columns(pl.Series(heading, LOSSES[losses])))
    assert (both.notes, both.warnings) == (alone.notes, alone.warnings)
    assert both.tables[0].estimate_hazard() == pytest.approx(alone.tables[0].estimate_hazard())


@pytest.mark.parametrize(
    ("lost", "known"),
    [([200, None, 110, 30, 20], [200, 90, 110, 30, 20]), ([150, 80, 70, 20, None], [150, 80, 70, 20])],
)
def test_empty_loss_is_unknown(lost, known):
    records = read(pl.DataFrame({"tenure_years": range(5), "customers": KEPT, "lost": lost}))
    assert records.tables[0].lost.tolist() == known
    assert ("were left out" in " ".join(records.notes)) == (len(known) < len(lost))


def test_row_of_losses_below_the_heading_cohort():
    table = pl.DataFrame(
        [["customers", *KEPT], ["lost", *LOSSES["from zero"]]], ["cohort", *"01234"], orient="row"
    )
    assert [each.lost.sum() for each in read(table).tables] == [430]


@pytest.mark.parametrize("heading", ["churn", "churn rate"])
def test_fall_in_percent_retained_is_no_second_cohort(heading):
    rates = pl.DataFrame({"year": range(4), "retention": [100, 75, 60, 54]})
    (both,) = read(rates.with_columns(pl.Series(heading, [0, 25, 15, 6]))).tables
    assert not both.has_counts
    assert both.estimate_hazard() == pytest.approx(read(rates).tables[0].estimate_hazard())


def test_skipped_hours_are_not_called_empty_cells():
    rows = [["time", "Mon", "Tue"], *([f"{hour}:00", 20.0, 25.0] for hour in (8, 9, 11))]
    ((note, _),) = find_count_grid({"a": rows}, 0).doubts
    assert re.search("rate of the time before.*10:00.*opening hours or add rows of 0", note)


def follow_cohort(*monthly_churn):
    return (5000 * np.cumprod([1, *(1 - np.array(monthly_churn))])).round()


EARLY_DROP = follow_cohort(*[0.12] * 3, *[0.01] * 33)
CAUSES = {
    "Churn falls with tenure": {"all": EARLY_DROP},
    "rises with tenure": {"all": follow_cohort(*np.linspace(0, 0.06, 36))},
    "peaks when contracts end": {"all": follow_cohort(*[0.01] * 23, 0.3, *[0.01] * 12)},
    "cohorts differ": {"north": follow_cohort(*[0.01] * 36), "south": follow_cohort(*[0.03] * 36)},
}


@pytest.mark.slow
@pytest.mark.parametrize("cause", CAUSES)
def test_poor_fit_names_only_its_own_cause(cause):
    text = str(fit_churn(pl.DataFrame({"month": range(37), **CAUSES[cause]})))
    assert cause in text
    assert sum(each in text for each in ("Churn falls with", "rises with", "cohorts differ")) == 1


@pytest.mark.slow
def test_advice_on_falling_churn_works(tmp_path):
    table = pl.DataFrame({"month": range(37), "north": EARLY_DROP, "south": 2 * EARLY_DROP})
    fit = fit_churn(table)
    assert re.search("set churn.newcomer_months.* behaviour=FILE in Python", str(fit))
    fit.save(path := tmp_path / "behaviour.yaml")
    saved = yaml.safe_load(path.read_text(encoding="utf-8"))
    saved["churn"]["newcomer_months"] = 3
    path.write_text(yaml.safe_dump(saved), encoding="utf-8")
    assert not fit_churn(table, behaviour=path).is_poor


@pytest.mark.slow
def test_falling_churn_of_renewed_contracts_is_no_peak():
    records = replace(read(pl.DataFrame({"month": range(37), "north": EARLY_DROP})), has_terms=True)
    fit = _fit_records([records], "rules-of-thumb")
    assert fit.parameters["churn.newcomer"] < 1
    assert "peaks" not in str(fit)
