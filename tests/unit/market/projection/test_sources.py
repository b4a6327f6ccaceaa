"""Where stories, complaints and new customers come from, and what complaints cost."""

import json

import numpy as np
import pytest
from python_calamine import CalamineWorkbook
from tests.support.market.small_markets import (
    behaviour_with,
    make_scenario,
    make_state,
    make_visits,
    run_months,
)

import journeysim
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.tables.summaries import build_detail_tables
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.market.customers.satisfaction import VisitReaction, update_satisfaction
from journeysim.market.projection.months_ahead import compute_changed_shares
from journeysim.market.settings import MarketOption
from journeysim.report.html.npv_breakdown import explain_npv
from journeysim.report.workbook import write_workbook

COUNTS = ("complaints", "public_complaints", "bad_stories", "told_bad", "good_stories", "told_good")
SHARE = "acquired_by_word_of_mouth_fraction"
QUICK = {"stage": "Use", "channel": "app", "service_time": {"constant": "1 min"}}
DAYS = {"constant": "1 day"}


def simulate(options=None, market=None, plan=None, **head):
    return run_months(make_scenario(options, market, plan, **head))


def by(option, scope, metric):
    return {name: metrics[metric].mean for name, metrics in option.by(scope).items()}


def assert_parts_add_up(run):
    for option in run.options:
        for scope in ("source_need", "source_touchpoint"):
            for metric in COUNTS:
                assert sum(by(option, scope, metric).values()) == option.metrics[metric].mean
        assert sum(by(option, "choice", "acquired").values()) == pytest.approx(
            option.metrics["acquired"].mean
        )


@pytest.fixture(scope="module")
def costly():
    """Return a run of 36 months, in which complaints cost 100 and two options change that."""
    options = {
        "Today": {},
        "Dearer": {"set": {"market.cost_per_complaint": 1100}},
        "Nobody complains": {"set": {"market.complaint_factor": 0}},
    }
    scenario = make_scenario(options, {"months": 36, "cost_per_complaint": 100})
    return journeysim.run(scenario, jobs=1, progress=None)


@pytest.mark.slow
def test_parts_add_up_with_retellings_events_weights_and_changed_maps():
    market = {
        "word_of_mouth": {"model": "threshold"},
        "events": {"Video": {"date": "2027-01-10", "story": "bad", "reach": 200, "retold": 0.5}},
        "branches": {"North": {"customers": 200}, "South": {"customers": 100}},
    }
    changes = {"branches.South.touchpoints.app": QUICK, "branches.South.needs.loan.start": "app"}
    plan = {"needs.loan.importance": 3, "segments.vip.talkativeness": 2}
    run = simulate({"Today": {}, "App": {"set": changes}}, market, plan, start_date="2027-01-01")
    assert_parts_add_up(run)
    today, app = (by(option, "source_touchpoint", "told_bad") for option in run.options)
    assert min(today["(news)"], today["counter"], today["machine"]) > 0
    assert by(run.baseline, "source_need", "bad_stories")["(news)"] == 0
    assert set(app) - set(today) == {"app"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rule", "decision", "culprit"),
    [
        ({}, {"next": [{"to": "leave", "outcome": "refused"}]}, "decision"),
        (
            {"after": "2 days"},
            {"without_customer": True, "lane": "back", "next": [{"to": "leave", "outcome": "refused"}]},
            "decision",
        ),
        ({"after": "14 days", "acceptable_wait": DAYS}, {}, "decision"),
        ({"after": "14 days", "patience": DAYS}, {}, "apply"),
    ],
    ids=["outcome", "outcome between visits", "delay", "withdrawal"],
)
@pytest.mark.filterwarnings("ignore:.*no rule ends with this outcome")
def test_bad_stories_go_to_the_touchpoint_that_caused_them(rule, decision, culprit):
    plan = {
        "needs": {"cash": {"share": 0.5, "start": "app"}, "loan": {"share": 0.5, "start": "apply"}},
        "staff": {"tellers": {"count": 1, "serves": ["line"]}},
        "queues": {"line": {}},
        "outcomes": {"granted": {"kind": "success"}, "refused": {"kind": "loss", "score": -1}},
        "touchpoints": {
            "app": QUICK | {"queue": "line", "service_time": {"constant": "1 s"}},
            "apply": QUICK | {"next": [{"to": "decision"} | rule]},
            "decision": QUICK | {"next": [{"to": "leave", "outcome": "granted"}]} | decision,
        },
    }
    calm = {"behaviour.visits.mood_sd": 0, "behaviour.visits.disposition_sd": 0}
    run = simulate(plan=plan, set=calm)
    assert_parts_add_up(run)
    total = run.baseline.metrics["bad_stories"].mean
    assert by(run.baseline, "source_touchpoint", "bad_stories")[culprit] == total > 10
    assert by(run.baseline, "source_need", "bad_stories")["loan"] == total


@pytest.mark.slow
@pytest.mark.parametrize(("key", "choice"), [("by_size", "size"), ("by_convenience", "convenience")])
def test_new_customers_who_all_choose_alike_are_counted_together(key, choice):
    shares = {
        f"behaviour.choosing.{each}": int(each == key)
        for each in ("by_reputation", "by_size", "by_convenience")
    }
    today = simulate(set=shares).baseline
    assert by(today, "choice", "acquired")[choice] == pytest.approx(today.metrics["acquired"].mean)


@pytest.mark.slow
def test_nobody_comes_through_what_they_heard_if_nobody_talks():
    today = simulate(market={"word_of_mouth": {"model": "none"}}).baseline
    assert today.metrics[SHARE].mean == 0
    assert by(today, "choice", "acquired")["general_impression"] > 0


@pytest.mark.slow
def test_referrals_and_good_news_raise_the_share_who_came_through_what_they_heard():
    news = {"date": "2027-01-10", "story": "good", "reach": 800}
    options = {
        "Today": {},
        "Referral": {"set": {"market.programmes.Friends": {"referral_conversion_rate": 0.05}}},
        "Win back": {"set": {"market.programmes.Call": {"win_back": 0.5, "after_months": 1}}},
        "Award": {"set": {"market.events.Award": news}},
    }
    run = simulate(options, start_date="2027-01-01")
    assert_parts_add_up(run)
    today, referral, win_back, award = (by(option, "choice", "acquired") for option in run.options)
    assert today["referral"] == today["win_back"] == win_back["referral"] == 0
    assert referral["referral"] > 1 > 1e-9 > referral["win_back"]
    assert win_back["win_back"] > 0
    assert award["word_of_mouth"] > today["word_of_mouth"]
    assert run.options[1].metrics[SHARE].mean > run.baseline.metrics[SHARE].mean


@pytest.mark.parametrize(("factor", "share"), [(0, 0), (3, 0.3), (100, 0.97)])
def test_the_complaint_factor_changes_our_bank_alone(factor, share):
    n = 20_000
    bank = [0] * n + [1] * n
    visits = make_visits([*range(2 * n)], [-1.0] * 2 * n, bank, np.ones((3, 2 * n)))
    before, after = (
        update_satisfaction(make_state(bank), visits, behaviour_with(), np.ones(2), RandomStreams(1, 0), each)
        for each in (1, factor)
    )
    assert np.mean(after[:n] == VisitReaction.COMPLAINS) == pytest.approx(share, abs=0.01)
    assert np.array_equal(after[n:], before[n:])
    assert np.array_equal(after == VisitReaction.GOES_PUBLIC, before == VisitReaction.GOES_PUBLIC)


@pytest.mark.slow
def test_the_cost_of_complaints_is_discounted_into_the_npv(costly):
    today, dearer, nobody = costly.options
    monthly = [each.mean for each in today.by_month()["complaint/complain/complaints"]]
    discounted = sum(count * 1.1 ** (-month / 12) for month, count in enumerate(monthly, start=1))
    assert today.metrics["complaint_cost_3_years"].mean == pytest.approx(100 * discounted)
    assert today.metrics["complaint_cost_per_year"].mean == pytest.approx(100 * sum(monthly) / 3)
    assert dearer.versus_baseline["npv_3_years"].difference.difference == pytest.approx(-1000 * discounted)
    assert dearer.versus_baseline["net_value_per_year"].difference.difference == pytest.approx(
        -1000 * sum(monthly) / 3
    )
    assert nobody.metrics["complaints"].mean == nobody.metrics["complaint_cost_3_years"].mean == 0
    assert "Complaints add" in explain_npv(Scorecard(costly), dearer)
    assert "Savings on complaints" in explain_npv(Scorecard(costly), nobody)


def test_a_new_complaint_rate_stays_in_force_after_the_simulated_months():
    today, more = make_scenario({"Today": {}, "More": {"set": {"market.complaint_factor": 2}}}).options
    specs = (MarketOption(each.name, each.market, each.behaviour) for each in (more, today))
    assert compute_changed_shares(*specs).min() == 1


@pytest.mark.slow
def test_tables_json_and_workbook_show_the_sources(costly, tmp_path):
    tables = {table.caption: table for table in build_detail_tables(costly)}
    assert "went public\n(assumed)" in tables["Complaints and word of mouth over 36 months"].head
    assert tables["Complaints and stories over 36 months, by touchpoint"].rows[0][0] == "counter: Today"
    newcomers = tables["Customers acquired over 36 months, by how they chose the bank"]
    assert "word of mouth: Today" in [row[0] for row in newcomers.rows]
    shares = by(costly.baseline, "choice", "acquired_fraction")
    assert sum(shares.values()) == pytest.approx(1)
    assert shares["word_of_mouth"] == costly.baseline.metrics[SHARE].mean
    document = json.loads(costly.to_json())["options"][0]
    assert set(document["by_source_need"]) == {"cash", "loan", "(news)"}
    book = CalamineWorkbook.from_path(write_workbook(costly, tmp_path / "run.xlsx"))
    rows = book.get_sheet_by_name("Stories by need", load_merged_cells=False).to_python()
    assert rows[1][:3] == ["Today", "cash", document["by_source_need"]["cash"]["complaints"]["mean"]]
    assert (
        book.get_sheet_by_name("How new customers chose", load_merged_cells=False).to_python()[1][1]
        == "word of mouth"
    )
