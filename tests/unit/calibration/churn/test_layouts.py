"""Every ordinary layout of a bank that keeps 98% of its customers each month gives the same churn."""

from __future__ import annotations

import csv
from datetime import date, timedelta

import numpy as np
import pandas as pd
import polars as pl
import pytest
from xlsxwriter import Workbook

from journeysim import InputError, fit_churn, load_scenario

KEPT = 0.98
CHURN = 1 - KEPT**12
END = date(2025, 12, 31)


def month(number, form="%Y-%m"):
    return format(date(2024 + number // 12, number % 12 + 1, 1), form)


def count(age, size=9000):
    return round(size * KEPT**age)


def percent(age):
    return round(100 * KEPT**age, 2)


def triangle(corner, heading=str, cell=count, label=month, ages=range(7), step=1, future=None, size=()):
    """Return cohorts that joined ``step`` months apart, and were all last seen on one date."""
    rows = [
        [label(n), *size, *(cell(age * step) if age + n <= max(ages) else future for age in ages)]
        for n in range(6)
    ]
    return [[*corner.split(","), *map(heading, ages)], *rows]


def turn(rows):
    return [list(column) for column in zip(*rows, strict=True)]


def calendar(heading=month, blank=None):
    rows = [[month(n), *(count(m - n) if m >= n else blank for m in range(6))] for n in range(5)]
    return [["开户月份", *map(heading, range(6))], *rows]


def long(header, row):
    return [header.split(","), *(row(n, age) for n in range(4) for age in range(7 - n))]


def by_period(header, row, periods=8):
    return [header.split(","), *map(row, range(periods))]


def people(header, row, since=date.min, size=1500):
    """Return customers who joined evenly over ten years, with evenly spread quantiles of lifetime."""
    rows = [header.split(",")]
    for n in range(size):
        joined = END - timedelta(days=3652 * n // size)
        left = joined + timedelta(days=round(np.log((n + 1) * 0.6180339887 % 1) / np.log(KEPT) * 30.4375))
        if left >= since:
            rows.append(row(n, joined, left if left <= END else None))
    return rows


def days(joined, left):
    return ((left or END) - joined).days


def lost(age):
    return count(age - 1) - count(age) if age else 0


def quarter(n, form="{}Q{}"):
    return form.format(2023 + n // 4, n % 4 + 1)


LAYOUTS = {
    "dates": people("id,joined,left", lambda n, a, b: [n, a, b]),
    "dates in Chinese": people(
        "客户号,开户日期,销户日期,客户状态",
        lambda n, a, b: [f"{n:08d}", f"{a:%Y%m%d}", b and f"{b:%Y%m%d}", "已销户" if b else "正常"],
    ),
    "traditional characters": people(
        "客戶編號,開戶日期,銷戶日期", lambda n, a, b: [n, f"{a:%Y年%m月%d日}", b and f"{b:%Y年%m月%d日}"]
    ),
    "placeholder dates": people("ACCT_NO,OPEN_DT,CLOSE_DT", lambda n, a, b: [n, a, b or "9999-12-31"]),
    "day first": people(
        "Date Opened,Date Closed", lambda n, a, b: [f"{a:%d/%m/%Y}", f"{b:%d/%m/%Y}" if b else "NULL"]
    ),
    "month first": people(
        "CustomerSince,ChurnDate", lambda n, a, b: [f"{a:%m/%d/%y}", b and f"{b:%m/%d/%y}"]
    ),
    "months of joining": people("join_month,leave_month", lambda n, a, b: [f"{a:%Y-%m}", b and f"{b:%Y-%m}"]),
    "years of joining": people("id,year_joined,year_left", lambda n, a, b: [n, a.year, b and b.year]),
    "serial dates": people(
        "id,open date,close date", lambda n, a, b: [n, a.toordinal() - 693594, b and b.toordinal() - 693594]
    ),
    "export date": people("id,start,end", lambda n, a, b: [n, a, b or END]),
    "words for no date": people("客户号,开户日期,销户日期", lambda n, a, b: [n, a, b or "至今"]),
    "tenure with its unit": people(
        "户龄,状态", lambda n, a, b: [f"{days(a, b)}天", "1-销户" if b else "0-正常"]
    ),
    "tenure beside other dates": people(
        "opened,contract_end,tenure_days,entry_age,churn", lambda n, a, b: [a, END, days(a, b), 9000, bool(b)]
    ),
    "last seen": people("signup_date,last_seen,is_active", lambda n, a, b: [a, b or END, b is None]),
    "only recent leavers": people("id,joined,left", lambda n, a, b: [n, a, b], date(2024, 1, 1), 6000),
    "tenure in days": people(
        "Age,Tenure (days),IsActiveMember,Exited", lambda n, a, b: [40, days(a, b), n % 2, int(bool(b))]
    ),
    "completed years": people(
        "户龄(年),是否在网", lambda n, a, b: [int(days(a, b) / 365.25), "否" if b else "是"]
    ),
    "blank flags": people(
        "customer,months_on_book,churned", lambda n, a, b: [f"C{n}", int(days(a, b) / 30.4375), b and "Y"]
    ),
    "censored": people("duration_weeks,censored", lambda n, a, b: [days(a, b) // 7, int(not b)]),
    "entry ages": people(
        "tenure_months,churned,entry_months",
        lambda n, a, b: [
            int(days(a, b) / 30.4375),
            bool(b),
            int(max(days(a, date(2024, 1, 1)), 0) / 30.4375),
        ],
        date(2024, 1, 1),
        6000,
    ),
    "counts of customers": [
        ["在网月数", "是否流失", "人数"],
        *([age, "是", lost(age)] for age in range(1, 7)),
        [6, "否", count(6)],
        ["合计", None, 9000],
    ],
    "life table": by_period("tenure_month,at_risk,churned", lambda n: [n + 1, count(n), lost(n + 1)]),
    "rates by tenure": by_period("tenure (years),churn rate", lambda n: [n, "21.5%"]),
    "remaining and lost": by_period("month,customers,lost", lambda n: [n, count(n), lost(n)]),
    "weeks": triangle(
        "Cohort", "Week {}".format, label=lambda n: date(2025, 1, 6) + timedelta(weeks=n), step=7 / 30.4375
    ),
    "weeks from dates": triangle(
        "Cohort", label=lambda n: date(2025, 1, 6) + timedelta(weeks=n), step=7 / 30.4375
    ),
    "quarters": triangle("Cohort", label=quarter, step=3),
    "quarters in Chinese": triangle(
        "开户季度", "第{}季度".format, label=lambda n: quarter(n, "{}年第{}季度"), step=3
    ),
    "half-years": triangle("Vintage", label=lambda n: f"{2022 + n // 2}H{n % 2 + 1}", step=6),
    "years": triangle(
        "开户年份,开户数",
        "第{}年".format,
        lambda age: f"{percent(age)}%",
        lambda n: f"{2018 + n}年",
        range(1, 7),
        12,
        size=[9000],
    ),
    "steps of 12": triangle("Cohort", "Month {}".format, label=lambda n: 2018 + n, ages=range(0, 49, 12)),
    "M1": triangle(
        "cohort_month,users", "M{}".format, lambda age: percent(age) / 100, ages=[1, 3, 6, 12], size=[9000]
    ),
    "percent without a sign": triangle("Cohort,Size", "Month {}".format, percent, size=[9000]),
    "percent from month 1": triangle(
        "Cohort", "month_{}_pct".format, percent, lambda n: month(n, "%b %Y"), range(1, 7)
    ),
    "counted from one": triangle("CohortMonth", lambda age: age + 1),
    "row numbers": [[n or "序号", *row] for n, row in enumerate(triangle("开户月份", "M{}".format))],
    "columns sorted as text": triangle("Cohort", "Month {}".format, ages=sorted(range(12), key=str)),
    "future zeros": triangle("Cohort", future=0),
    "future dashes": triangle("开户月份", "{}个月".format, future="-", label=lambda n: month(n, "%Y年%m月")),
    "departures": triangle(
        "Cohort,Size", "Churned in month {}".format, lost, ages=range(1, 7), size=[9000], future=0
    ),
    "cumulative churn": triangle(
        "Cohort,Size", "MOB{}".format, lambda age: f"{100 - percent(age):.2f}%", size=[9000]
    ),
    "cohorts in columns": turn(triangle("Months since opening")),
    "segments in columns": by_period("month,Segment A,Segment B", lambda n: [n, count(n), count(n, 5000)]),
    "total row": [*triangle("Cohort"), ["Grand Total", *(count(age) * min(6, 7 - age) for age in range(7))]],
    "unlabelled total": [*triangle("Cohort"), [None, *(count(age) * min(6, 7 - age) for age in range(7))]],
    "total column": [[*row, "合计" if not n else 50_000] for n, row in enumerate(triangle("批次"))],
    "title and footnote": [
        ["Retention by cohort"],
        [],
        ["Cohort", "Size", "Months since opening"],
        [None, None, *range(7)],
        *triangle("a,b", size=[9000])[1:],
        [],
        ["Source: CRM, 2025"],
    ],
    "calendar months": calendar(),
    "calendar month ends": calendar(
        lambda n: date.fromisoformat(month(n + 1, "%Y-%m-%d")) - timedelta(days=1), 0
    ),
    "calendar in rows": turn(calendar()),
    "long": long(
        "cohort,month_since_signup,active_customers,retention_pct",
        lambda n, age: [month(n), age, count(age), percent(age)],
    ),
    "long by date": long(
        "signup_month,activity_month,customers", lambda n, age: [month(n), month(n + age), count(age)]
    ),
    "long in shares": long(
        "cohort_month,period_number,cohort_size,retention_rate",
        lambda n, age: [month(n), age, 9000, KEPT**age],
    ),
    "long in Chinese": long(
        "开户月份,第几个月,留存客户数", lambda n, age: [month(n, "%Y%m"), age, count(age)]
    ),
    "long departures": long(
        "cohort,months_since_open,cohort_size,closed", lambda n, age: [month(n), age, 9000, lost(age)]
    ),
    "monthly totals": by_period(
        "Period Start,Period End,Opening Customers,Closed Accounts",
        lambda n: [month(n, "%Y-%m-01"), month(n, "%Y-%m-28"), 20_000, 400],
    ),
    "quarterly totals": by_period(
        "quarter,customers_start,closed", lambda n: [quarter(n), 9000, 9000 - count(3)]
    ),
    "rows a quarter apart": by_period("month,start,closed", lambda n: [month(3 * n), 9000, 9000 - count(3)]),
    "yearly totals": by_period(
        "年份,年初客户数,流失客户数", lambda n: [2018 + n, 2000, 2000 - count(12, 2000)]
    ),
    "weekly totals": by_period(
        "week,customers,churned", lambda n: [date(2025, 1, 6) + timedelta(weeks=n), 90_000, 417]
    ),
    "year and month": by_period(
        "Year,Month,Customers,Lost", lambda n: [month(n, "%Y"), month(n, "%b"), 9000, 180], 14
    ),
    "months without a year": by_period("月份,月初客户数,销户数", lambda n: [f"{n + 1}月", 9000, 180]),
    "numbered months": by_period("month,customers_start,closed", lambda n: [n + 1, 9000, 180]),
    "balance only": by_period("month,new customers,customers at month end", lambda n: [month(n), 180, 9000]),
    "negative departures": by_period(
        "month,opening,new,lost,closing", lambda n: [month(n), 9000, 180, -180, 9000]
    ),
    "months in columns": turn(by_period("指标,期初客户数,流失客户数", lambda n: [month(n), 9000, 180])),
    "branches": by_period(
        "month,branch,start,closed",
        lambda n: [month(n // 3), *[["A", 9000, 180], ["B", 1000, 20], ["Total", 10_000, 200]][n % 3]],
        9,
    ),
    "annualised rates": by_period("month,annualized churn rate", lambda n: [month(n), f"{CHURN:.1%}"]),
    "yearly rates": by_period("年度,客户流失率(%)", lambda n: [2018 + n, 21.5]),
    "rates formatted as percent": by_period("Month,Churn %", lambda n: [month(n), 0.02]),
    "counts beside a rate": by_period("month,churned customers,churn rate", lambda n: [month(n), 180, "2%"]),
    "future periods": by_period("month,start,closed", lambda n: [month(n), 9000, 180 * (n < 5)]),
    "fiscal years": by_period("Year,Attrition rate", lambda n: [f"FY{18 + n}/{19 + n}", "21.5%"]),
    "ten thousands": by_period("月份,期初客户数(万户),流失客户数", lambda n: [month(n), 90.5, 18_100]),
    "retention rates": by_period("month,retention rate", lambda n: [month(n), "98%"]),
}


def save(rows, path):
    if path.suffix == ".csv":
        with path.open("w", encoding="utf-8", newline="") as file:
            csv.writer(file).writerows(rows)
    else:
        with Workbook(path, {"default_date_format": "yyyy-mm-dd"}) as book:
            sheet = book.add_worksheet()
            for number, row in enumerate(rows):
                sheet.write_row(number + 1, 1, row)
    return path


@pytest.mark.slow
@pytest.mark.parametrize("suffix", [".csv", ".xlsx"])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_layout_gives_the_true_churn(tmp_path, layout, suffix):
    fit = fit_churn(save(LAYOUTS[layout], tmp_path / f"table{suffix}"))
    assert fit.recorded_churn == pytest.approx(CHURN, abs=0.004)
    assert fit.parameters["churn.annual_rate"] == pytest.approx(CHURN, abs=0.01)
    assert fit.warnings == ()


@pytest.mark.parametrize(
    ("rows", "cause", "flag", "options"),
    [
        (
            people("tenure_days,status", lambda n, a, b: [days(a, b), int(not b)]),
            "which value",
            'columns={"active"',
            {"columns": {"active": "Status"}},
        ),
        (
            people("A,B", lambda n, a, b: [a, b]),
            "not one of",
            'columns={"left"',
            {"columns": {"joined": "A", "left": "B"}},
        ),
        (
            [["month", "customers"], *enumerate([9000, 8820, 8821, 8471])],
            "cannot grow",
            'measure="remaining"',
            {"measure": "remaining"},
        ),
        (
            [["month", "start", "closed"], ["01/02/2025", 9000, 180]],
            "day first",
            "date_order=",
            {"date_order": "dmy"},
        ),
    ],
)
def test_refusal_names_a_flag_that_resolves_it(tmp_path, rows, cause, flag, options):
    path = save(rows, tmp_path / "table.csv")
    with pytest.raises(InputError, match=f"{cause}.*{flag}"):
        fit_churn(path)
    assert fit_churn(path, **options).recorded_churn == pytest.approx(CHURN, abs=0.004)


def test_unnamed_departures_are_a_warning_until_the_measure_is_given(tmp_path):
    rows = triangle(
        "Cohort,Size", cell=lambda age: lost(age) + 3 * (-1) ** age, ages=range(1, 7), size=[9000]
    )
    path = save(rows, tmp_path / "table.csv")
    guessed, told = fit_churn(path), fit_churn(path, measure="lost")
    assert "read as customers who left in each period" in guessed.warnings[0]
    assert guessed.recorded_churn == told.recorded_churn == pytest.approx(CHURN, abs=0.004)
    assert told.warnings == ()


def test_guessed_unit_is_a_warning_until_the_period_is_given(tmp_path):
    path = save(triangle("Group", label="ABCDEF".__getitem__, step=3), tmp_path / "table.csv")
    assert "was read as years" in fit_churn(path).warnings[0]
    fit = fit_churn(path, period="quarter")
    assert (fit.recorded_churn, fit.warnings) == (pytest.approx(CHURN, abs=0.001), ())


def test_small_percentages_follow_their_heading():
    table = pl.DataFrame({"month": [month(0), month(1)], "churn_rate_pct": [0.1, 0.2]})
    assert fit_churn(table).recorded_churn == pytest.approx(1 - 0.9985**12)
    unnamed = table.rename({"churn_rate_pct": "churn"})
    assert "--values" in fit_churn(unnamed).warnings[0]
    assert fit_churn(unnamed, values="percent").recorded_churn == pytest.approx(1 - 0.9985**12)


def test_survey_results_need_no_counts():
    table = pl.DataFrame({"month": [month(0), month(1)], "Net Promoter Score": [20, 30], "满意率": "80%"})
    assert fit_churn(table).parameters == {"survey.satisfied": 0.8, "survey.promoter_score": 0.25}


def test_rescaling_is_never_silent(tmp_path):
    fit = fit_churn(save(triangle("Cohort", cell=lambda age: f"{0.8 * percent(age)}%"), tmp_path / "a.csv"))
    assert "period 0 is not 100%" in fit.warnings[0]
    assert "no confidence interval" in fit.found[0].sentence


def test_estimate_at_its_limit_and_a_wide_difference_are_warnings():
    fit = fit_churn(pl.DataFrame({"year": range(6), "customers": [20000, 15000, 14600, 14350, 14150, 14000]}))
    assert fit.found[-1].sentence.endswith("to 3.00).")
    assert "The spread reached the limit" in fit.warnings[0]
    assert f"differs widely from the recorded {fit.recorded_churn:.1%}" in fit.warnings[1]


def test_cohorts_in_columns_are_described_by_their_headings():
    fit = fit_churn(pl.DataFrame({"year": [0, 1], "2020": [900, 800], "2021": [700, 600]}))
    assert "year: period\n  2020 … 2021: customers who remain (counts), by years" in str(fit)


def test_pandas_pivots_are_read():
    header, *rows = LAYOUTS["long"]
    table = pd.DataFrame(rows, columns=header).astype({"cohort": "period[M]"})
    for index, columns in (header[:2], header[1::-1]):
        for values in ("active_customers", ["active_customers"]):
            pivot = table.pivot(index=index, columns=columns, values=values)
            assert fit_churn(pivot).recorded_churn == pytest.approx(CHURN, abs=0.001)


def test_customers_keep_their_ids_and_the_edges_of_observation(tmp_path):
    rows = people("id,joined,left,colour", lambda n, a, b: [f"{n:05d}", a, b, "red"], date(2024, 1, 1))
    path = save(rows, tmp_path / "table.csv")
    fit = fit_churn(path, since="2024-06-01", until="2025-06-30")
    (records,) = fit.records
    assert records.customers["id"].str.len_chars().min() == 5
    left = [b for _, _, b, _ in rows[1:] if b and date(2024, 6, 1) <= b <= date(2025, 6, 30)]
    assert sorted(records.customers["left"].drop_nulls()) == sorted(left)
    assert "joined: date of joining\n  left: date of leaving\n  not used: colour" in str(fit)


@pytest.mark.slow
def test_scenario_has_the_segments_and_an_edited_one_is_kept(tmp_path):
    table = pl.DataFrame({"月份": month(0), "客群": ["贵宾", "普通"], "期初": [1000, 3000], "流失": [10, 60]})
    fit = fit_churn(table)
    path = fit.save(tmp_path / "ours.yaml")
    today = load_scenario(path).baseline_option
    assert today.market.churn_per_year == pytest.approx({"贵宾": 1 - 0.99**12, "普通": CHURN}, abs=1e-4)
    assert today.journey.segments["贵宾"].share == 0.25
    assert fit.save(tmp_path / "ours.yaml") == path
    edited = path.read_text(encoding="utf-8").replace("8000", "500")
    path.write_text(edited, encoding="utf-8")
    assert fit.save(tmp_path / "ours.yaml").name == "ours-scenario-2.yaml"
    assert path.read_text(encoding="utf-8") == edited


@pytest.mark.parametrize(("step", "shift_days"), [(1, 0), (1, 14), (1, -1), (3, 0), (3, -1)])
def test_one_date_for_each_period_stands_for_all_of_it(step, shift_days):
    dates = [date.fromisoformat(month(n * step, "%Y-%m-%d")) + timedelta(shift_days) for n in range(-20, 4)]
    leavers = 1000 - count(step, 1000)
    left = [day for day in dates[20:] for _ in range(leavers)]
    fit = fit_churn(pl.DataFrame({"joined": dates[:20] * 50 + left, "left": left + [None] * 1000}))
    assert fit.recorded_churn == pytest.approx(CHURN, abs=0.01)
    assert "date of leaving (read as whole" in str(fit)
