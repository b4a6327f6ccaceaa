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
    "ties.csv": "source,target,weight,note\nSECRETc,SECRETb,1,SECRET\nSECRETb,SECRETa,3,SECRET\n",
    "people.csv": "id,name\nSECRETa,SECRET\nSECRETb,SECRET\nSECRETc,SECRET\n",
    "calls.csv": "source,target\n13900000007,13900000002\n13900000002,13900000005\n",
    "numbered.csv": "source,target\n70,20\n20,50\n",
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


def test_network_keeps_only_its_ties():
    network = {"file": "ties.csv", "nodes": {"file": "people.csv"}}
    scenario = load(market={"customers": 200, "months": 2, "network": network})
    again = reload_scenario(scenario.settings, scenario.files)
    assert not has_secret(*scenario.files.values())
    assert identify_run(again) == identify_run(scenario)
    assert list(again.baseline_option.market.network.nodes.ids) == [0, 1, 2]


@pytest.mark.parametrize(
    ("file", "ids", "stored"),
    [
        ("calls.csv", {13900000002, 13900000005, 13900000007}, {0, 1, 2}),
        ("numbered.csv", {20, 50, 70}, {20, 50, 70}),
    ],
)
def test_numbered_people_give_the_same_results(file, ids, stored, tmp_path, monkeypatch):
    monkeypatch.delenv("JOURNEYSIM_NO_REUSE")
    monkeypatch.setenv("JOURNEYSIM_CACHE_DIR", str(tmp_path / "cache"))
    scenario = load(market={"customers": 100, "months": 1, "warm_up_months": 1, "network": {"file": file}})

    def simulate(what, **options):
        return journeysim.run(what, replications=1, months=2, jobs=1, steps=False, **options)

    def list_ids(run):
        return {*run.network["source_node_id"], *run.network["target_node_id"]}

    first = simulate(scenario, out="runs")
    again = simulate(first.folder / "scenario.yaml", reuse=False)
    assert again.metrics.equals(first.metrics)
    assert list(map(list_ids, (first, journeysim.open_run(first.folder)))) == [ids, stored]
    simulate(first.folder / "scenario.yaml")
    assert ids <= set(simulate(scenario).customers["node_id"]) | list_ids(simulate(scenario))


def test_ids_stay_if_the_scenario_lists_people():
    event = {"date": "2027-01-10", "story": "bad", "first_viewers": [13900000005]}
    market = {"customers": 100, "months": 2, "network": {"file": "calls.csv"}, "events": {"Video": event}}
    scenario = load(market=market)
    again = reload_scenario(scenario.settings, scenario.files)
    assert again.baseline_option.market.events["Video"].first_viewers == [1]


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
