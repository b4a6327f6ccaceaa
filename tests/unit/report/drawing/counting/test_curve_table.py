"""The table ``satisfied-so-far`` has the slide's numbers, and is built only on request."""

from __future__ import annotations

from dataclasses import replace

import polars as pl
import pytest
from tests.support.market.small_markets import run_months

import journeysim
from journeysim.answer.tables.by_name import list_table_names
from journeysim.cli.texts.tables import TableRequest
from journeysim.errors import InputError
from journeysim.report import curve_table, export, notebook_html
from journeysim.report.drawing.counting import sample
from journeysim.report.drawing.counting.figures import measure_journey
from journeysim.report.drawing.counting.tally import Part
from journeysim.report.drawing.slide import build_slide, can_draw_slide

pytestmark = [
    pytest.mark.slow,
    pytest.mark.usefixtures("short_market_warm_up"),
    pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning"),
    pytest.mark.rough_npv,
]

NAME = "satisfied-so-far"
MAP = {
    "journey": "Passport office",
    "arrivals": "8 per hour",
    "needs": {"passport": {"share": 0.7, "start": "photo"}, "stamp": {"share": 0.3, "start": "desk"}},
    "staff": {"clerks": 4},
    "touchpoints": {
        "photo": {"service_time": "2 min", "next": "desk"},
        "desk": {"served_by": "clerks", "service_time": "3 min", "queue": {"extra_wait": "20 min"}},
    },
}
QUICK = {"queues.desk.extra_wait": "0 min"}


def simulate(options, journey=MAP, **more):
    return journeysim.run(journeysim.what_if(journey, options, **more), replications=2, jobs=1, progress=None)


@pytest.fixture(scope="module")
def run():
    return simulate({"Today": {}, "Quick": QUICK}, days=3)


def test_rows_are_the_stretches_of_the_compared_slide(run):
    slide, table = build_slide(run, compare="Quick"), run.table(NAME)
    stretches = [each for stop in slide.stops for each in stop.stretches]
    for number, option in enumerate(run):
        rows = table.filter(option=option)
        assert rows.select("need", "position", "kind", "touchpoint").rows() == [
            ("passport", 0, "mood", None),
            ("passport", 1, "step", "photo"),
            ("passport", 2, "queue", "desk"),
            ("passport", 3, "step", "desk"),
        ]
        levels = rows["satisfied_fraction"].to_list()
        assert levels[1:] == pytest.approx([each.levels[number] for each in stretches])
        assert levels == pytest.approx((1 - rows["fall_fraction"].cum_sum()).to_list())
        stored = run.summary.filter(option=option, name="passport", metric="good_visits_fraction")
        assert levels[-1] == pytest.approx(stored["mean"].item())
    assert table.filter("worst_point", option="Today")["label"].to_list() == ["The queue for “Desk”"]


def test_printed_and_exported_tables_have_the_same_numbers(run, tmp_path):
    written = pl.read_parquet(export(run, "parquet", tmp_path / "curve.parquet", table=NAME, option="Today"))
    assert written.equals(run.table(NAME).filter(option="Today"))
    printed = " ".join(TableRequest.parse(False, [NAME], as_json=False).format(run, "").split())
    level, fall = (round(100 * written[name][2]) for name in ("satisfied_fraction", "fall_fraction"))
    assert f"The queue for “Desk” {level} {fall} " in printed
    assert f"Worst point (Today): the queue for “Desk”, where {fall} in 100 turn" in printed


def test_option_without_the_need_follows_its_own_and_one_without_customers_has_no_rows():
    options = {"Today": {}, "Stamps": {"needs.passport.share": 0, "needs.stamp.share": 1}}
    run = simulate(options | {"Shut": {"arrivals.volume_factor": 0}}, days=1)
    assert dict(run.table(NAME).select("option", "need").rows()) == {"Today": "passport", "Stamps": "stamp"}
    with pytest.raises(InputError, match="no journey ends"):
        run.table(NAME, option="Shut")


def test_only_a_run_that_can_be_drawn_lists_the_table(run):
    custom = replace(run, _has_custom_rules=True, _steps=None)
    empty = simulate({"Shut": {}}, days=1, set={"arrivals.volume_factor": 0})
    for each in (run, custom, empty):
        assert (NAME in list_table_names([each])) == can_draw_slide(each) == (each is run)
    for each, message in ((custom, "steps=True"), (empty, "no journey ends")):
        assert "<img" not in notebook_html(each)
        with pytest.raises(InputError, match=message):
            each.table(NAME)


def test_listing_the_name_all_tables_and_the_workbook_do_not_build_it(run, monkeypatch, tmp_path):
    monkeypatch.setattr(curve_table, "build_slide", None)
    assert "Satisfied so far" not in TableRequest.parse(False, ["all"], as_json=False).format(run, "")
    monkeypatch.setattr(sample, "replay_records", None)
    assert NAME in TableRequest(has_details=True).format(replace(run), "")
    replace(run).to_excel(tmp_path / "run.xlsx")


def test_one_replay_serves_all_options_of_a_market(monkeypatch):
    market = {"customers": 300, "months": 1, "warm_up_months": 1}
    run, replays, replay = simulate({"Today": {}, "Quick": QUICK}, market=market), [], sample.replay_records
    monkeypatch.setattr(sample, "replay_records", lambda *a, **k: replays.append(replay(*a, **k)))
    assert set(run.table(NAME)["option"]) == {"Today", "Quick"}
    assert len(replays) == 1


def test_a_markets_picture_has_the_runs_wait_where_needs_share_a_queue():
    """Both needs wait alike, so the need's wait is the step's, whichever demand a replication has drawn."""
    journey = MAP | {"arrivals": "30 per hour", "staff": {"clerks": 2}}
    journey["touchpoints"] = MAP["touchpoints"] | {"desk": {"served_by": "clerks", "service_time": "3 min"}}
    market = {"customers": 6000, "months": 3, "warm_up_months": 1}
    done = run_months(
        journeysim.what_if(journey, {"Today": {}}, market=market, seed=7, start_date="2027-01-04")
    )
    waits = done.metrics.filter(scope="touchpoint", name="desk", metric="wait_mean_min", month=0)["value"]
    assert waits[0] != pytest.approx(waits.mean(), rel=0.25)
    (tally,) = measure_journey(done, done.scenario.options, None, "passport").tallies
    assert tally.parts[Part("queue", "desk")].duration_min.value == pytest.approx(waits.mean(), rel=0.12)


def test_a_markets_picture_reaches_an_option_that_starts_late():
    late = {"set": QUICK, "period": {"from": "2028-01-01"}}
    market = {"customers": 1500, "months": 16, "warm_up_months": 1}
    done = simulate({"Today": {}, "Late": late}, MAP | {"arrivals": "2 per hour"}, market=market)
    tallies = measure_journey(done, done.scenario.options, None, "passport").tallies
    today, later = (each.parts[Part("queue", "desk")].duration_min.value for each in tallies)
    assert later / today == pytest.approx(12 / 16, abs=0.05)
