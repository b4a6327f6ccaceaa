"""A customer is counted once, however many contracts they have and however their segment is spelt."""

from datetime import date, timedelta

import numpy as np
import polars as pl
import pytest

from journeysim import fit_churn
from journeysim.calibration.churn.reading import read_churn_records

END = date(2026, 6, 30)
CLOSED = pl.when(pl.col("end") <= END).then("end")


def make_contracts(gap_days=0):
    """Return yearly contracts, of which 85% are renewed."""
    draw, rows = np.random.default_rng(2), []
    for who in range(400):
        start = END - timedelta(days=5 * who)
        while start <= END:
            rows.append((who, start, end := start + timedelta(days=365)))
            start = end + timedelta(days=gap_days) if draw.random() < 0.85 else date.max
    return pl.DataFrame(rows, schema=["who", "start", "end"], orient="row").sample(
        fraction=1, shuffle=True, seed=1
    )


@pytest.mark.parametrize("gap_days", [-20, 0, 1, 25])
@pytest.mark.parametrize(
    "columns",
    [
        {"customer_id": "who", "start_date": "start", "end_date": CLOSED},
        {"Policyholder": "who", "Valid from": "start", "Valid to": "end"},
        {"客户号": "who", "生效日期": "start", "到期日": "end"},
        {"id": pl.int_range(pl.len()), "holder": "who", "from": "start", "to": "end", "term_months": 12},
        {
            "client": "who",
            "start": "start",
            "expiry": "end",
            "status": CLOSED.is_null().replace_strict({True: "active", False: "closed"}),
        },
        {
            "client": "who",
            "start": "start",
            "end": "end",
            "cancelled_on": pl.when(pl.col("who") == 399).then(CLOSED),
        },
    ],
)
def test_renewals_are_no_departures(columns, gap_days):
    contracts = make_contracts(gap_days)
    truth = contracts.group_by("who").agg(pl.min("start"), pl.max("end")).sort("start")
    (records,) = read_churn_records(contracts.select(**columns))
    customers = records.customers.sort("joined")
    assert records.layout == f"a list of {contracts.height:,} contracts or accounts of 400 customers"
    assert (records.until, records.warnings) == (END, ())
    assert customers["joined"].to_list() == truth["start"].to_list()
    assert customers["churned"].to_list() == (truth["end"] <= END - timedelta(max(gap_days - 1, 0))).to_list()


def test_accounts_overlap_and_a_long_gap_is_a_return():
    rows = [
        ("a", "2020-01-01", None), ("a", "2021-01-01", "2021-02-01"), ("a", "2023-01-01", "2023-02-01"),
        ("b", "2020-01-01", "2021-01-01"), ("b", "2021-03-01", None),
        (None, "2020-01-01", "2022-01-01"), (None, "2021-01-01", None),
    ]  # fmt: skip
    (records,) = read_churn_records(pl.DataFrame(rows, schema=["customer", "opened", "closed"], orient="row"))
    assert records.customers["id", "churned"].rows() == [
        ("a", False),
        ("b", True),
        ("b", False),
        (None, True),
        (None, False),
    ]


@pytest.mark.parametrize(
    "columns",
    [
        {"id": pl.col("who") // 2, "branch": pl.col("who") % 2},
        {"id": pl.format("62**{}", pl.col("who") % 90)},
        {"id": pl.col("who").clip(100)},
        {"customer_id": pl.format("6.22{}E+15", pl.col("who") % 190).cast(pl.Float64)},
        {"customer_id": pl.format("6.22{}E+18", pl.col("who") % 190).cast(pl.Float64)},
        {"编号": pl.int_range(pl.len()) % 150 + 1},
        {"customer": (pl.col("who") % 350).replace_strict({n: "王" + chr(0x4E00 + n) for n in range(350)})},
        {"user": pl.format("clerk {}", pl.col("who") % 12)},
        {"customer": (pl.col("who") % 2).replace_strict({0: "private", 1: "business"})},
        {"customer": pl.format("Li {}", pl.col("who") % 300), "customer no": "who"},
    ],
)
def test_ids_that_customers_share_join_nobody(columns):
    customers = make_contracts().group_by("who").agg(pl.min("start"), pl.max("end"))
    (records,) = read_churn_records(customers.select("start", CLOSED, **columns))
    assert records.layout == "a list of 400 customers"


def test_a_named_id_joins_rows_whatever_its_values():
    accounts = make_contracts().select("start", CLOSED, id=pl.int_range(pl.len()) % 20)
    assert "accounts of 20 customers" in str(fit_churn(accounts, columns={"id": "id"}))


def test_contracts_without_a_customer_get_advice_that_helps():
    contracts = make_contracts().select("who", "start", CLOSED)
    assert 'columns={"id": "NAME"}' in str(fit_churn(contracts))
    fit = fit_churn(contracts, columns={"id": "who"})
    assert fit.recorded_churn < 0.15
    assert fit.parameters["churn.annual_rate"] == pytest.approx(fit.recorded_churn, rel=0.1)


@pytest.mark.parametrize("other", ["PRIVÉ", " privé ", "Prive\u0301", "Ｐrivé"])
@pytest.mark.parametrize(
    "figures",
    [
        {"tenure_months": [5, 9, 30] * 2, "churned": [1, 0, 0] * 2},
        {"month": ["2026-01", "2026-02", "2026-03"] * 2, "customers_start": [900] * 6, "closed": [9] * 6},
        {
            "month": ["2026-01", "2026-02", "2026-02", "2026-01", "2026-02", "2026-03"],
            "customers_start": [900] * 6,
            "closed": [9] * 6,
        },
        {"cohort": [2020] * 6, "age_years": [0, 1, 2] * 2, "remaining": [900, 800, 720] * 2},
        {"cohort": [2020, 2021, 2022] * 2, "year 0": [900] * 6, "year 1": [800] * 6, "year 2": [720] * 6},
    ],
)
def test_spellings_are_one_segment(figures, other):
    fit = fit_churn(pl.DataFrame({"segment": ["Privé", "Privé", other, *["Mass"] * 3], **figures}))
    assert [each.name for each in fit.segments] == ["Privé", "Mass"]
    assert fit.segments[0].annual_churn == pytest.approx(fit.segments[1].annual_churn)
    assert "spellings of one name were merged" in str(fit)
