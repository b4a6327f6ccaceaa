"""The funnel in the details and the report, and `case_outcome` in tables and exports."""

import json
import re

import polars as pl
import pytest
from tests.support.mortgage import DROPS, mortgage
from tests.support.printed import format_run_tables

import journeysim
from journeysim.answer.tables.funnel import _round_column
from journeysim.report import export, report_html

OPTIONS = {"Today": {}, "Fewer <drop> out": {DROPS: 0.1}}


@pytest.fixture(scope="module")
def finished(tmp_path_factory):
    scenario = journeysim.what_if(mortgage(), OPTIONS, start_date="2027-01-04", days=15)
    return journeysim.run(scenario, replications=2, jobs=1, steps=True, out=tmp_path_factory.mktemp("runs"))


def count_per_day(finished, option, outcome):
    if outcome == "withdrawn":  # which can be after the run, or follow a visit in the warm-up
        return finished.table("cases by outcome").filter(option=option, group=outcome)["value"].item()
    return finished.visits.filter(option=option, case_outcome=outcome).height / (2 * 15)


@pytest.mark.slow
def test_visits_record_each_case_outcome_once(finished):
    visits = finished.visits
    assert set(visits["outcome"]) == {"served"}
    assert set(visits["case_outcome"]) == {"signed", "declined", "withdrawn", None}
    assert (
        not visits.drop_nulls("case_outcome").select("option", "replication", "case_id").is_duplicated().any()
    )
    for option in finished.options:
        for outcome, estimates in option.by("outcome").items():
            expected = count_per_day(finished, option.name, outcome)
            assert estimates["cases_per_day"].mean == pytest.approx(expected)


@pytest.mark.slow
def test_details_show_the_funnel_of_every_option(finished):
    funnel = format_run_tables(finished).partition("\nFunnel\n")[2]
    rows = {
        "lost: declined": "declined",
        "lost: withdrew while waiting": "withdrawn",
        "success: signed": "signed",
    }
    for label, outcome in rows.items():
        cells = (rf"{count_per_day(finished, option, outcome):.1f} +\d+%" for option in OPTIONS)
        assert re.search(rf"^  {label} +{' +'.join(cells)}$", funnel, re.MULTILINE)


@pytest.mark.parametrize("declined", [0.105, 0.204, 0.335])
def test_percentages_add_up_where_rounding_each_alone_would_not(declined):
    kinds = ["reached", "loss", "loss", "reached", "loss", "success"]
    shares = [1, declined, 0.104, 0.896 - declined, 0.054, 0.842 - declined]
    come, first, second, go_on, third, succeed = _round_column(kinds, shares)
    assert (come, come - first - second, go_on - third) == (100, go_on, succeed)
    assert succeed == round(100 * shares[-1])


@pytest.mark.slow
def test_report_shows_the_funnel(finished):
    section = report_html(finished).partition('<h2 id="funnel">')[2].partition("</section>")[0]
    assert "Fewer &lt;drop&gt; out" in section
    assert re.findall(r'<tr class="(\w+)">', section) == ["reached", "loss", "loss", "reached", "success"]


def test_visit_exports_include_the_case_outcome(finished, tmp_path):
    signed = finished.visits.filter(option="Today", replication=0, case_outcome="signed").height
    export(finished, "xes", tmp_path / "log.xes")
    assert (tmp_path / "log.xes").read_text().count('key="case_outcome" value="signed"') == signed > 0
    export(finished, "ocel", tmp_path / "log.json")
    objects = json.loads((tmp_path / "log.json").read_text())["objects"]
    assert sum(each["value"] == "signed" for one in objects for each in one["attributes"]) == signed
    export(finished, "vidigi", tmp_path / "log.csv")
    assert pl.read_csv(tmp_path / "log.csv").filter(event="depart", case_outcome="signed").height == signed
    export(finished, "csv", tmp_path / "visits.csv", table="visits")
    assert pl.read_csv(tmp_path / "visits.csv")["case_outcome"].equals(finished.visits["case_outcome"])
