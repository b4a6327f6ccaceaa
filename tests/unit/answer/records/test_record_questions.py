"""Questions that no stored metric answers, on every surface, and the labels of rows as questions."""

import json
import re
import zipfile
from dataclasses import replace
from functools import cache

import pytest
from tests.support.answers import read_table, read_verdict
from tests.support.commands import journeysim as command
from tests.support.earlier_runs import open_as_of
from tests.support.ferry import FERRY, GRID, learn, simulate

import journeysim
from journeysim.answer.records import lookup
from journeysim.answer.short.answer import build_short_answer, rank_rows
from journeysim.answer.short.asked import Opening, answer_questions
from journeysim.answer.short.cells import name_row
from journeysim.answer.short.replies import find_reply
from journeysim.answer.short.table import add_replaced_rows
from journeysim.cli.outputs import choose_picture
from journeysim.cli.texts.answer import format_preliminary_answer
from journeysim.language import use_language
from journeysim.report import report_html
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.questions.parsing import parse_question
from journeysim.scenario.resolved import RESULTS

pytestmark = [pytest.mark.slow, pytest.mark.rough_npv]

TOWN = """
scenario: Two branches
journey:
  journey: Town
  currency: EUR
  words: {en: {customer: member}, zh: {customer: 会员}}
  arrivals: 12 per hour
  patience: 20 min
  segments: {under 30: {share: 40%, margin_per_year: 90}, over 65: {share: 60%, margin_per_year: 150}}
  needs: {cash: {share: 80%, start: counter}, loan: {share: 20%, start: talk}}
  staff: {tellers: {count: 1, cost_per_hour: 20}, advisers: {count: 1, cost_per_hour: 30}}
  outcomes: {signed: {kind: success}}
  touchpoints:
    counter: {channel: counter, served_by: tellers, service_time: 5 min}
    talk:
      channel: counter
      served_by: advisers
      service_time: 10 min
      next: [{to: sign, after: {constant: 7 days}, probability: 50%}, {to: leave}]
    sign: {served_by: advisers, service_time: 5 min, next: [{to: leave, outcome: signed}]}
labels: {zh: {names: {over 65: 65岁以上的客户, counter: 柜台}}}
market: {months: 4, warm_up_months: 1, branches: {North: {customers: 1000}, South: {customers: 1000}}}
replications: 2
options: {Today: {}, Two tellers: {set: {staff.tellers.count: 2}}}
"""
QUESTIONS = {
    "satisfaction by wait": "按等候时间的满意率",
    "satisfaction by hour": "按时段的满意率",
    "p90 days": "九成天数",
    "longest wait": "最长等候",
    "wait by month": "各月等候",
    "cases by path": "按路径的业务笔数",
    "cases by contacts": "按联系次数的业务笔数",
    "bad stories by segment": "按客群的负面口碑",
    "churn by tenure": "按户龄的流失率",
    "churn by worst recent experience": "按近期最差体验的流失率",
    "leaving by wait": "按等候时间的流失概率",
    "longest wait for over 65": "65岁以上的客户的最长等候",
    "bad stories by wait": "按等候时间的负面口碑",
}
BY_WAIT = "ask: satisfaction by wait"


@cache
def simulate_town():
    return learn(simulate(TOWN), QUESTIONS)


def ask(run, text):
    return learn(run, [text]).ask(text)


def answer(run, text, usual):
    """Return the opening for a question, without ranking the run again."""
    questions = [parse_question(text, run.scenario)]
    return answer_questions(rank_rows(run), questions, Opening(usual.verdict, usual.rows, ()), "page")


def test_customers_lost_beside_retention_say_that_they_include_newcomers():
    printed = " ".join(str(simulate_town().ask("customers lost")).split())
    assert "lost include newcomers" in printed


def forbid_replay(monkeypatch):
    monkeypatch.setattr(lookup, "replay_records", lambda *_: pytest.fail("the run was simulated again"))


@pytest.mark.parametrize(("english", "chinese"), QUESTIONS.items())
def test_both_languages_get_the_same_figures_from_several_branches(english, chinese):
    run, found = simulate_town(), []
    for language, text in (("en", english), ("zh", chinese)):
        with use_language(run.scenario.spoken(language)):
            opening = answer(run, text, build_short_answer(run))
        assert not opening.absences
        assert not re.search(r"\bnan\b|[{}]|““", "".join(opening.verdict))
        found.append([(row.key, str(row.cells["Today"].value)) for row in opening.rows if row.is_asked])
    assert found[0]
    assert found[0] == found[1]


def test_the_slowest_cases_take_their_delay():
    assert re.match(
        r"The 90th-percentile time to success is 7\.\d days", read_verdict(simulate_town().ask("p90 days"))
    )


def test_all_bands_are_shown_in_order_and_a_thin_one_has_no_figure():
    run = ask(simulate(), "satisfaction by wait")
    bands = {
        label.partition(": ")[2]: cells[0] for label, cells in read_table(run).items() if "by wait" in label
    }
    assert [*bands] == run.table("satisfaction by wait")["group"].to_list()[1:]
    assert "too few" in bands.values()
    total = run["Today"]["good_visits_fraction"]
    assert re.search(rf'lowest for "gave up" \({bands["gave up"]}\).* {total:.0%} overall', read_verdict(run))


def test_calls_by_need_counts_only_calls():
    run = simulate(FERRY.replace("2 min}", "2 min, next: {line: 10%, leave: 90%}}"))
    calls = float(read_table(ask(run, "calls by need"))['calls a day in the "book" journey'][0])
    assert calls == pytest.approx(run.baseline.by("need")["book"]["visits_per_day"].mean / 10, rel=0.1)


@pytest.mark.parametrize(
    "text",
    [
        "leaving by wait",
        "p90 days",
        "wait by staff",
        "satisfaction by hour at least 80%",
        "npv",
        "按户龄的流失率",
    ],
)
def test_the_nearest_question_works(text):
    nearest = re.search(r'The nearest that it can is "(.*?)"', read_verdict(simulate().ask(text)))[1]
    assert not build_short_answer(ask(simulate(), nearest)).absences


def test_churn_by_wait_is_nearest_to_leaving():
    assert 'The nearest that it can is "leaving by wait"' in read_verdict(
        simulate_town().ask("churn by wait")
    )


@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize(
    ("scenario", "texts"),
    [
        (FERRY, ["wait by hour", "satisfaction by channel"]),
        (FERRY + GRID, ["abandonment by step", "utilisation by staff"]),
        (TOWN, [*QUESTIONS, "leavers by reason", "customers by month", "time by step", "wait by step"]),
    ],
    ids=["one option", "grid", "market"],
)
def test_the_label_of_every_row_asks_for_its_figures(scenario, texts, language):
    run = simulate_town() if scenario == TOWN else simulate(scenario)
    with use_language(run.scenario.spoken(language)):
        ranking, usual = rank_rows(learn(run, texts)), build_short_answer(run)
        rows = [*add_replaced_rows(ranking, usual.rows)]
        for text in texts:
            asked = answer(run, text, usual).rows
            rows += [row for row in asked if row.is_asked][-3:]
        learn(run, [row.label.strip() for row in rows if row.is_asked])
        for row in rows:
            value, label = row.cells["Today"].value, row.label.strip()
            if row.link == "money" or row.is_change:
                assert not answer(run, label, usual).absences, label
            elif row.key.scope != "staff" or scenario != TOWN:  # whose work is given by branch
                found = find_reply(ranking.card, parse_question(label, run.scenario)).rows
                as_printed = pytest.approx(value, abs=10**-row.decimals / 2, nan_ok=True)
                assert as_printed in [each.reference for each in found], label


def test_a_saved_question_is_shown_without_a_replay_even_by_a_later_version(tmp_path, monkeypatch):
    def run(text):
        return journeysim.run(parse_scenario(text), jobs=1, steps=False, out=tmp_path, progress=None)

    folder, asked = run(FERRY).folder, run(BY_WAIT + FERRY)
    assert asked.folder == folder
    saved = json.loads((folder / "result.json").read_text(encoding="utf-8"))["recommendation"]
    assert saved["record_tables"][0]["rows"] == asked.table("satisfaction by wait").to_dicts()
    header = json.loads((folder / "run.json").read_text(encoding="utf-8"))
    (folder / "run.json").write_text(
        json.dumps(header | {"results": header["results"] - 1}), encoding="utf-8"
    )
    forbid_replay(monkeypatch)
    reopened = journeysim.open_run(folder)
    assert read_verdict(reopened) == read_verdict(asked)
    assert choose_picture(reopened) == "by_wait"
    assert (
        "by wait: gave up"
        in zipfile.ZipFile(reopened.to_excel(tmp_path / "a.xlsx")).read("xl/sharedStrings.xml").decode()
    )


def test_a_run_with_custom_rules_saves_its_table_and_explains_a_new_question(tmp_path):
    scenario = parse_scenario(BY_WAIT + FERRY)
    run = journeysim.run(scenario, jobs=1, out=tmp_path, progress=None, rules=journeysim.OwnRules())
    reopened = journeysim.open_run(run.folder)
    assert read_verdict(reopened) == read_verdict(run)
    assert re.match(
        r"This run cannot answer .* needs its custom rules; .*open_run",
        read_verdict(reopened.ask("longest wait")),
    )


def test_only_a_finished_answer_to_a_question_replays(monkeypatch):
    run = journeysim.run(parse_scenario(FERRY), jobs=1, steps=False, progress=None)
    forbid_replay(monkeypatch)
    assert "record_tables" not in run.ask("wait by segment").recommendation
    assert "Asked" not in format_preliminary_answer(run.ask("longest wait"), 100, 40)


def test_only_a_figure_by_wait_puts_the_curve_in_the_report():
    assert '<figure class="curve">' in report_html(ask(simulate(), "satisfaction by wait"))
    assert choose_picture(ask(simulate(), "longest wait")) == "chain"


def test_a_new_run_that_is_saved_afterwards_keeps_its_table(tmp_path, monkeypatch):
    asked = ask(simulate(), "longest wait")
    folder = asked.save(tmp_path)
    forbid_replay(monkeypatch)
    assert read_verdict(journeysim.open_run(folder)) == read_verdict(asked)


def test_a_new_question_to_an_older_run_that_differs_says_how_to_run_it_again(tmp_path):
    run = open_as_of(simulate().save(tmp_path), RESULTS - 1)
    older = replace(run, metrics=run.metrics.with_columns(run.metrics["value"] * 1.01))
    with pytest.raises(journeysim.InputError, match=r"(?s)an earlier .* journeysim run .*scenario\.yaml"):
        older.table("longest wait")


def test_variants_answer_from_their_own_records(tmp_path):
    variants = "variants: {Usual: {}, Patient: {set: {patience: 10 min}}}\n"
    (tmp_path / "s.yaml").write_text(FERRY + variants, encoding="utf-8")
    arguments = "run", str(tmp_path / "s.yaml"), "--jobs", "1", "--runs-dir", str(tmp_path / "runs")
    done = command(*arguments, "--ask", "longest wait")
    assert 'Under "Usual": The longest wait is' in done.stdout
    usual, patient = map(float, re.findall(r"longest wait, min.* ([\d.]+)$", done.stdout, re.MULTILINE))
    assert patient > usual


def test_by_day_means_the_same_types_of_day_for_stored_figures_and_records():
    peaked = TOWN.replace("12 per hour", "{per_hour: 6, day_factor: {15th: 2}}").replace(
        "months: 4", "months: 1"
    )
    run = journeysim.run(parse_scenario(peaked), jobs=1, steps=False)

    def read_groups(question):
        table = run.table(question).filter(option="Today")
        return dict(zip(table["group"], table["value"], strict=True))

    stories, cases = read_groups("bad stories by day"), read_groups("cases by day")
    assert [*stories] == [*read_groups("wait by day")] == ["all", "15th", "mon-fri"]
    assert stories["15th"] + stories["mon-fri"] == pytest.approx(stories["all"])
    assert cases["15th"] > 1.5 * cases["mon-fri"]
    assert [*read_groups("bad stories by weekday")] == ["all", "Mon", "Tue", "Wed", "Thu", "Fri"]


def test_by_day_gives_the_weekdays_if_all_days_are_alike():
    run = simulate_town()
    assert run.table("bad stories by day").equals(run.table("bad stories by weekday"))


@pytest.mark.parametrize("question", ["customers at month 36", "wait in month 36", "第36个月的客户数"])
def test_a_month_beyond_the_run_names_the_flag_that_reaches_it(question):
    said = " ".join(str(simulate_town().ask(question)).split())
    assert "The run ends with month 4, so run the scenario with --months 36." in said


@cache
def simulate_peaks():
    factors = "{15th: 2, mon: 1.2, last fri: 1.5, Market day: 1.3}}\n  day_types: {Market day: 3rd}"
    peaked = TOWN.replace("12 per hour", f"{{per_hour: 6, day_factor: {factors}")
    return journeysim.run(parse_scenario(peaked.replace("months: 4", "months: 2")), jobs=1, steps=False)


@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize("question", ["bad stories by day", "bad stories by weekday", "median wait by day"])
def test_the_label_of_a_day_asks_for_the_same_figure(question, language):
    run = simulate_peaks()
    ranking = rank_rows(run)

    def read_rows(text):
        rows = find_reply(ranking.card, parse_question(text, run.scenario)).rows
        return {name_row(ranking, row): row.levels for row in rows}

    with use_language(language):
        rows = read_rows(question)
        assert len(rows) == 5
        learn(run, rows)  # in one replay
        for label, levels in rows.items():
            assert read_rows(label)[label] == pytest.approx(levels, nan_ok=True)


def test_a_weekday_that_is_a_type_of_day_leaves_out_its_special_dates():
    busy = journeysim.load_journey(
        {
            "journey": "Counter",
            "arrivals": {"per_hour": 16, "day_factor": {"15th": 3, "mon": 1.2}},
            "patience": "20-40 min",
            "staff": {"tellers": 2},
            "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
        }
    )
    run = journeysim.run(busy, days=35, replications=2, jobs=1)

    def read(question, group):
        return run.table(question).filter(group=group)["value"].item()

    mondays = read("median wait on Mondays", "all")
    assert mondays == read("median wait by day", "mon")
    assert mondays < read("median wait by weekday", "Mon")  # with the busy 15 February


def test_a_weekday_that_is_no_type_of_day_has_all_its_dates():
    run = simulate_peaks()
    (alone,) = run.table("bad stories on Fridays").filter(option="Today")["value"]
    assert [alone] == [*run.table("bad stories by weekday").filter(option="Today", group="Fri")["value"]]
