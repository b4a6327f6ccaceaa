"""Fitting and validating a map from snapshots of a queue display."""

from datetime import date

import numpy as np
import polars as pl
import pytest
from tests.support.records.known_branch import tickets

from journeysim.calibration import Verdict, maps_from_log, predict_days
from journeysim.errors import InputError

ROSTER = ((9, 2), (12, 4), (14, 3))


def display(log, minutes=5):
    """Return the display snapshots of a ticket log at regular intervals during opening hours."""
    rows = []
    for (day,), of_day in log.group_by("date", maintain_order=True):
        begin = pl.Series([day]).cast(pl.Datetime("us")).dt.epoch("s")[0]
        came, gone = (
            np.sort(of_day.select(which).to_series().dt.epoch("s").to_numpy())
            for which in ("arrived", pl.coalesce("started", "left"))
        )
        for at in range(begin + 9 * 3600, begin + 17 * 3600, 60 * minutes):
            called = int((gone <= at).sum())
            people = next(people for hour, people in reversed(ROSTER) if at >= begin + hour * 3600)
            rows.append((at, "branch", "any", int((came <= at).sum()) - called, people, called or None))
    names = ("at", "place", "queue", "waiting", "counters_open", "ticket")
    table = pl.DataFrame(rows, schema=names, orient="row")
    at = pl.from_epoch("at", time_unit="s").cast(pl.Datetime("us"))
    return table.with_columns(at, date=at.dt.date())


@pytest.fixture(scope="module")
def log():
    return tickets(10, 30, ROSTER, patience_min=600)


@pytest.fixture(scope="module")
def shown(log, tmp_path_factory):
    path = tmp_path_factory.mktemp("displays") / "displays.parquet"
    # On the first day, a new roll of tickets starts at noon.
    later = pl.col("at") >= pl.datetime(2027, 3, 1, 12)
    jumped = pl.when(later, pl.col("date") == date(2027, 3, 1)).then(pl.col("ticket") + 50)
    display(log).with_columns(ticket=jumped.otherwise("ticket")).write_parquet(path)
    return path


@pytest.mark.slow
def test_arrivals_service_times_and_staffing_are_recovered(log, shown, tmp_path):
    made = maps_from_log([shown], tmp_path / "branch.yaml")
    found = made.log.tickets
    before_five = log.filter(pl.col("arrived").dt.time() < pl.time(16, 55))
    assert found.height == pytest.approx(before_five.height, abs=10)
    assert found["date"].n_unique() == 10
    # Service times are inferred from the busy time of the counters.
    assert made.fit.places["any"].service_time[""][""].fitted.mean_s.value == pytest.approx(360, rel=0.08)
    assert made.fit.presence.typical()[0].tolist()[:14] == [2] * 6 + [4] * 4 + [3] * 4


def test_invalid_date_order_is_rejected_for_displays(shown, tmp_path):
    with pytest.raises(InputError, match=r"one of dmy, mdy, ymd is required, found dd\.mm"):
        maps_from_log([shown], tmp_path / "map.yaml", date_order="dd.mm")


@pytest.mark.slow
def test_several_branches_require_a_choice(shown, tmp_path):
    one = pl.read_parquet(shown)
    pl.concat([one, one.with_columns(place=pl.lit("other"))]).write_parquet(tmp_path / "both.parquet")
    with pytest.raises(InputError, match="one of branch, other"):
        maps_from_log([tmp_path / "both.parquet"], tmp_path / "branch.yaml")
    made = maps_from_log([tmp_path / "both.parquet"], tmp_path / "branch.yaml", place="other")
    assert made.fit.dates[0] == date(2027, 3, 1)


@pytest.mark.slow
def test_true_map_predicts_the_queue_length(log, shown, tmp_path):
    (tmp_path / "known.yaml").write_text(
        """\
journey: Known truth
hours: {open: "09:00", close: "17:00"}
segments: {all: {share: 1}}
needs: {any: {share: 1, start: counter}}
arrivals: {per_hour: 10}
staff: {people: {count: 1, serves: [line]}}
queues: {line: {}}
touchpoints:
  counter: {stage: Serve, queue: line, service_time: {lognormal: {mean: 6 min, sigma: 0.6856}}}
"""
    )
    test = predict_days(tmp_path / "known.yaml", [shown], first=date(2027, 3, 1))
    verdict = Verdict(test)
    assert test.of_displays
    assert not test.gives_up
    # Little's law: the mean queue length is the total wait divided by the hours observed.
    waited_h = log["wait_s"].sum() / 3600
    assert verdict.wait.observed == pytest.approx(waited_h / test.observed[0].sum(), rel=0.1)
    assert verdict.wait.off_by.low < 0 < verdict.wait.off_by.high
    assert "abandon" not in verdict.sentence.partition(";")[0]
