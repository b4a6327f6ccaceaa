"""A summary table is read in a way that its own headings and arithmetic allow."""

from __future__ import annotations

import re
import shlex

import pytest

from journeysim import InputError
from journeysim.calibration.churn.life_tables import pool_tables, to_annual_churn
from journeysim.calibration.churn.reading import read_churn_records
from journeysim.calibration.churn.records import TableOptions

YEARS, TOTALS = range(2022, 2026), [10000, 13000, 16900, 21970, 28561]
NEW, LOST = [4000, 5200, 6760, 8788], [1000, 1300, 1690, 2197]
CURVE = [0.9**age for age in range(4)]
FORMS = ["{:.4f}".format, "{:.2%}".format, lambda share: f"{100 * share:.2f}"]


@pytest.fixture(params=["down", "across"])
def read(request, tmp_path):
    """Return a function that gives the annual churn and the remarks for a table's columns."""

    def read_columns(header, *columns, **options):
        rows = [[name, *cells] for name, cells in zip(header.split(","), columns, strict=True)]
        rows = zip(*rows, strict=True) if request.param == "down" else rows
        path = tmp_path / "table.csv"
        path.write_text("\n".join(",".join(map(str, row)) for row in rows), encoding="utf-8")
        (records,) = read_churn_records(path, TableOptions(**options))
        churn = to_annual_churn(pool_tables(records.tables).estimate_hazard())
        return pytest.approx(churn, abs=1e-3), " ".join(records.notes + records.warnings)

    return read_columns


@pytest.mark.parametrize("totals", [TOTALS[1:], TOTALS[:-1]])
@pytest.mark.parametrize("header", ["year,active_customers,new,churned", "年份,客户总数,新增,流失"])
def test_balance_says_whether_a_total_opens_or_closes_its_period(read, header, totals):
    assert read(header, YEARS, totals, NEW, LOST) == (0.1, "")


def test_totals_that_balance_neither_way_are_reported(read):
    assert "fail to balance" in read("year,customers,new,lost", YEARS, [9000] * 4, NEW, LOST)[1]


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("header", ["months_since_signup,retention", "在网月数,留存率"])
def test_retention_curve_is_no_list_of_customers(read, header, form):
    assert read(header, range(0, 48, 12), map(form, CURVE)) == (0.1, "")


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("header", ["year,retention_rate", "户龄(年),留存率"])
def test_rising_retention_is_a_rate_per_period(read, header, form):
    churn, _ = read(header, [1, 2, 3], map(form, [0.8, 0.9, 0.95]))
    assert churn == (0.2 + 0.08 + 0.036) / (1 + 0.8 + 0.72)


def test_churn_that_mirrors_a_retention_curve_is_cumulative(read):
    lost = [round(1 - share, 3) for share in CURVE]
    assert read("tenure_years,retention,churn", range(4), CURVE, lost) == (0.1, "")


@pytest.mark.parametrize(
    "table",
    [
        ("year,Total customers,new", YEARS, TOTALS[:-1], NEW),
        ("year,retention", [1, 2, 3], [0.9] * 3),
        ("year,retention", YEARS, CURVE),
        ("tenure_years,churn rate", [1, 2, 3], ["10%", "19%", "27.1%"]),
    ],
)
def test_hint_chooses_the_other_reading(read, table):
    churn, remarks = read(*table)
    flag, value = shlex.split(re.search(r"add (--.*?)\)\.", remarks)[1])
    options = {"measure": value} if flag == "--measure" else {"columns": dict([value.split("=")])}
    assert churn != 0.1
    assert read(*table, **options)[0] == 0.1


@pytest.mark.parametrize("header", ["year,cumulative retention", "第几年,累计留存率"])
def test_table_without_any_reading_is_refused(read, header):
    with pytest.raises(InputError, match="cannot grow"):
        read(header, [1, 2, 3], [0.8, 0.85, 0.9])


def test_equal_departures_after_none_are_not_cumulative(read):
    churn, _ = read("cohort,size,years since joining,lost", ["A"] * 3, [1000] * 3, range(3), [0, 100, 100])
    assert churn == 200 / 1900


def test_missing_rate_is_not_a_period_without_departures(read):
    churn, remarks = read("year,renewal rate", [1, 2, 3], [0.9, "", 0.9])
    assert (churn, "a rate is missing" in remarks) == (0.1, True)


@pytest.mark.parametrize("read", ["down"], indirect=True)
def test_retention_can_precede_its_ages(read):
    assert read("retention,year", CURVE, range(4)) == (0.1, "")


def test_negative_departures_balance_closing_totals(read):
    assert read("year,customers,new,lost", YEARS, TOTALS[1:], NEW, [-each for each in LOST]) == (0.1, "")


def test_average_totals_need_not_balance(read):
    averages = [round(1.15 * total) for total in TOTALS[:-1]]
    assert "balance" not in read("year,average customers,new,lost", YEARS, averages, NEW, LOST)[1]


def test_level_retention_that_once_rises_is_a_rate_per_period(read):
    assert read("year,retention rate", [1, 2, 3, 4], [0.91, 0.9, 0.902, 0.89])[0] == 0.099


@pytest.mark.parametrize(
    ("title", "cells", "churn"),
    [("Retention rate of prior cohorts", "90%,81%,72.9%", 0.1), ("Retention study", "30%,51%,65.7%", 0.3)],
)
def test_title_does_not_turn_a_curve_into_rates(tmp_path, title, cells, churn):
    path = tmp_path / "table.csv"
    path.write_text(f"{title},,,,\nCohort,Size,Year 1,Year 2,Year 3\n2019,1000,{cells}\n2020,1000,{cells}\n")
    (records,) = read_churn_records(path, TableOptions())
    assert to_annual_churn(pool_tables(records.tables).estimate_hazard()) == pytest.approx(churn)


@pytest.mark.parametrize("read", ["down"], indirect=True)
def test_rates_that_explain_the_fall_to_their_own_row_belong_to_closing_counts(read):
    rates = ["0%", "10%", "10%", "10%"]
    assert read("Year,Remaining,Churn rate", range(4), [1000, 900, 810, 729], rates)[0] == 0.1


@pytest.mark.parametrize("read", ["down"], indirect=True)
def test_churn_alone_by_numbered_year_is_by_tenure(read):
    assert read("Year,Churn rate", [1, 2, 3], ["10%"] * 3)[0] == 0.1
    assert read("Year,Cumulative churn", [1, 2, 3], ["10%", "19%", "27.1%"])[0] == 0.1


@pytest.mark.parametrize("form", FORMS)
def test_rates_beside_their_counts_are_no_second_cohort(read, form):
    rates = map(form, [1, 0.9, 0.9, 0.9])
    assert read("year,customers,retention rate", range(4), [1000, 900, 810, 729], rates)[0] == 0.1
