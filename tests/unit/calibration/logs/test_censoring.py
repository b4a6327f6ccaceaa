"""Logs that were cut by date from a running process, or that have one timestamp per step."""

from datetime import datetime, timedelta

import numpy as np
import polars as pl
import pytest

from journeysim.calibration.validation.log_kinds import read_records

FIRST = datetime.fromisoformat("2027-01-04")


def make_log(*, days=120, days_before=0, status="open", direct=0.0, success="signed"):
    """Five cases a day, of which 70% sign 20 to 30 days after a talk. A share `direct` only signs."""
    random, rows = np.random.default_rng(1), []
    for case in range(-5 * days_before, 5 * days):
        talk = FIRST + timedelta(days=case // 5, minutes=int(random.integers(540, 960)))
        sign = talk + timedelta(days=int(random.integers(20, 31)))
        steps = [("Talk", talk), ("Sign", sign)][: 1 + (random.random() < 0.7)]
        steps = [("Sign", talk)] if random.random() < direct else steps
        result = success if steps[-1][0] == "Sign" else "declined"
        result = status if (steps[-1][1] - FIRST).days >= days else result
        rows += [
            (f"c{case}", name, at, at + timedelta(minutes=int(random.integers(5, 20))), result)
            for name, at in steps
            if 0 <= (at - FIRST).days < days
        ]
    return pl.DataFrame(rows, schema=["case", "activity", "start", "end", "result"], orient="row")


def fit_log(log, folder):
    log.write_csv(folder / "steps.csv", datetime_format="%Y-%m-%d %H:%M:%S")
    columns = {"case_outcome": "result"} if "result" in log.columns else {}
    records = read_records(folder / "steps.csv", columns=columns)
    return records.fit(), {finding.rule for finding in records.log.quality}


def assert_signing(fit):
    (signing,) = fit.places["Talk"].route.ways[0].returns
    assert signing.share.low < 0.7 < signing.share.high
    assert signing.delay.mean_s.value / 86_400 == pytest.approx(24.5, abs=1)  # maps round delays up


@pytest.mark.slow
@pytest.mark.parametrize(
    ("status", "days"), [("open", 120), ("处理中", 120), ("with the notary", 120), ("In progress", 50)]
)
def test_open_cases_have_no_outcome(tmp_path, status, days):
    fit, rules = fit_log(make_log(status=status, days=days), tmp_path)
    assert set(fit.outcomes) == {"signed", "declined"}
    assert "a case that was still open when the log ended" in rules
    assert_signing(fit)


def test_result_called_open_is_an_outcome_if_old_cases_have_it(tmp_path):
    fit, _ = fit_log(make_log(success="open", status=None), tmp_path)
    assert set(fit.outcomes) == {"open", "declined"}


@pytest.mark.slow
@pytest.mark.parametrize("days", [120, 50])
def test_cases_from_before_the_log_are_not_arrivals(tmp_path, days):
    fit, rules = fit_log(make_log(days=days, days_before=40), tmp_path)
    assert (fit.start, fit.customers) == ({"any": "Talk"}, 5 * days)
    assert "a case that began before the log" in rules
    assert_signing(fit)


@pytest.mark.slow
@pytest.mark.parametrize("days_before", [0, 40])
def test_cases_that_really_begin_at_a_later_step_remain(tmp_path, days_before):
    fit, rules = fit_log(make_log(days_before=days_before, direct=0.2), tmp_path)
    assert fit.customers == pytest.approx(600, abs=20 if days_before else 0)
    assert ("a case that began before the log" in rules) == bool(days_before)
    direct = fit.places["entry"].route.ways[0].to["Sign"]
    assert direct.low < 0.2 < direct.high


@pytest.mark.slow
@pytest.mark.parametrize(
    ("heading", "kind"),
    [("timestamp", pl.Datetime), ("start", pl.Datetime), ("timestamp", pl.Date), ("date", pl.Date)],
)
def test_one_timestamp_per_step_gives_routes_and_delays(tmp_path, heading, kind):
    log = make_log().select("case", "activity", pl.col("start").cast(kind).alias(heading))
    fit, _ = fit_log(log, tmp_path)
    assert not fit.groups
    assert fit.days.hours[0][0] == 9 * 60
    assert_signing(fit)
