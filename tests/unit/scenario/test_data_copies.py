"""A run saves only what it uses of each data file, and the copies give the same run again."""

from __future__ import annotations

import polars as pl
import pytest

import journeysim
from journeysim.errors import InputError
from journeysim.report import write_report
from journeysim.running.storage.identity import identify_run
from journeysim.search.ranking import reload_scenario

pytestmark = pytest.mark.slow

MAP = """\
journey: Replay
hours: {mon-tue: 09:00-17:00}
arrivals: {per_hour: 6}
staff: {tellers: {count: 2}}
touchpoints: {counter: {served_by: tellers, service_time: 6 min}}
"""
LOG = """\
ticket,arrived,booked,customer name,minutes
SECRET1,2027-03-01 09:05:00,2027-03-01 09:30:00,SECRET Ann,4.5
SECRET1,2027-03-01 09:05:00,2027-03-01 09:30:00,SECRET Ann,4.5
SECRET2,2027-03-01 09:05:00,2027-03-01 10:00:00,SECRET Bob,2
SECRET3,2027-03-01 10:15:07,2027-03-01 10:30:00,SECRET Cai,7
"""
FILES = {
    "log.csv": LOG,
    "counts.csv": "time,mon,tue,remark\n09:00,5,6,SECRET\n10:00,7,,\nSECRET total,12,6,\n",
    "steps.csv": "from,agents,lead\n09:00,2,SECRET\n12:00,1,SECRET\n",
    "roster.csv": "name,mon,tue,wed,thu,fri,phone\n"
    "Anna (SECRET),9-17,leave,9-17,9-17,9-17,SECRET\nSECRET Bob,1-5,9-17,1-5,1-5,1-5,SECRET\n",
    "ties.csv": "source,target,weight,note\na,b,1,SECRET\nb,c,3,SECRET\n",
    "people.csv": "id,name\na,SECRET\nb,SECRET\nc,SECRET\n",
}
FROM_LOG = {"arrivals": {"from_log": {"file": "log.csv", "time": "arrived"}}}
DURATIONS = {"empirical": {"file": "log.csv", "column": "minutes", "unit": "min"}}
CHANGES = {
    "log": FROM_LOG,
    "parquet": {"arrivals": {"from_log": {"file": "log.parquet", "time": "arrived"}}},
    "log and durations": FROM_LOG | {"touchpoints.counter.service_time": DURATIONS},
    "appointments": {"arrivals.appointments": {"file": "log.csv", "time": "booked"}},
    "counts": {"arrivals": {"counts": {"file": "counts.csv"}}},
    "steps": {"staff.tellers.count": {"file": "steps.csv", "time": "from", "count": "agents"}},
    "roster": {"staff.tellers": {"count": {"file": "roster.csv"}, "people": {"Anna": {"hours": 40}}}},
}


@pytest.fixture(autouse=True)
def inputs(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name, text in {**FILES, "map.yaml": MAP}.items():
        (tmp_path / name).write_text(text, encoding="utf-8")
    pl.read_csv(LOG.encode(), try_parse_dates=True).write_parquet("log.parquet", compression="uncompressed")


def load(**keys):
    return journeysim.load_scenario({"scenario": "S", "journey": "map.yaml", "replications": 2, **keys})


def has_secret(*contents):
    return any(b"secret" in content.lower() for content in contents)


@pytest.mark.parametrize("kind", CHANGES)
def test_copy_has_no_other_cells_and_gives_the_same_run(kind, tmp_path):
    scenario = load(set=CHANGES[kind], days=1)
    again = reload_scenario(scenario.settings, scenario.files)
    assert scenario.files
    assert not has_secret(*scenario.files.values())
    assert identify_run(again) == identify_run(scenario)
    run = journeysim.run(scenario, jobs=1, reuse=False)
    assert journeysim.run(again, jobs=1, reuse=False).metrics.equals(run.metrics)


def test_report_does_not_quote_the_rows_that_warnings_show(tmp_path):
    scenario = load(set=FROM_LOG | CHANGES["roster"], days=1)
    assert sum("SECRET" in str(warning) for warning in scenario.warnings) == 2
    write_report(journeysim.run(scenario, jobs=1), "report.html")
    assert "a duplicate ticket" in (tmp_path / "report.html").read_text(encoding="utf-8")
    assert not has_secret((tmp_path / "report.html").read_bytes())


def test_network_keeps_only_its_ties_and_ids():
    network = {"file": "ties.csv", "nodes": {"file": "people.csv"}}
    scenario = load(market={"customers": 200, "months": 2, "network": network})
    again = reload_scenario(scenario.settings, scenario.files)
    assert not has_secret(*scenario.files.values())
    assert identify_run(again) == identify_run(scenario)
    assert again.baseline_option.market.network.nodes.ids == ("a", "b", "c")


def test_variants_can_use_other_columns_and_files():
    variants = {
        "booked": {"set": {"arrivals.from_log.time": "booked"}},
        "counted": {"set": CHANGES["counts"]},
    }
    scenario = load(set=FROM_LOG, variants=variants)
    settings, files = scenario.resolve_with_variants()
    again = reload_scenario(settings, files)
    assert not has_secret(*files.values())
    assert again.resolve_with_variants() == (settings, files)
    assert [each.scenario.files for each in again.variants] == [
        each.scenario.files for each in scenario.variants
    ]


def test_column_that_was_not_saved_is_refused():
    scenario = load(set=FROM_LOG)
    settings = {**scenario.settings, "options": {"Today": {"set": {"arrivals.from_log.time": "booked"}}}}
    with pytest.raises(InputError, match="holds only the data that the run used"):
        reload_scenario(settings, scenario.files)
