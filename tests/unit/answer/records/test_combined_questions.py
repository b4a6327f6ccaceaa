"""Questions with several qualifiers, single weekdays, and the suggestions for a refused question."""

import json
import re
from dataclasses import replace

import pytest
from tests.support.answers import read_table, read_verdict
from tests.support.ferry import FERRY, learn, simulate

import journeysim
from journeysim.answer.records.lookup import _locate_table
from journeysim.answer.records.table import RecordTable
from journeysim.answer.short.answer import build_short_answer, rank_rows
from journeysim.answer.short.cells import name_row
from journeysim.answer.short.replies import find_reply
from journeysim.language import use_language
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.questions.answerable import Answerable
from journeysim.scenario.questions.measures import Limit, RecordQuestion
from journeysim.scenario.questions.parsing import parse_question

pytestmark = pytest.mark.rough_npv

POST = """
scenario: Post office
replications: 3
days: 10
target_wait: 4 min
journey:
  journey: Post office
  currency: EUR
  arrivals: {per_hour: 30, day_factor: {mon: 1.2}}
  patience: 10 min
  segments: {locals: {share: 0.6}, firms: {share: 0.4}}
  needs: {parcel: {share: 0.8, start: window}, passport: {share: 0.2, start: booth}}
  staff: {clerks: {count: 3, cost_per_hour: 20}, officers: {count: 1, cost_per_hour: 25}}
  touchpoints:
    booth: {served_by: officers, service_time: 7 min, next: {window: 50%, leave: 50%}}
    window: {served_by: clerks, service_time: 5 min}
labels: {zh: {names: {window: 窗口, firms: 企业}}}
options: {Today: {}, Thin Thursdays: {set: {staff.clerks.count.thu: -1}}}
"""
MARKET = """
scenario: Two offices
replications: 2
journey:
  journey: Offices
  currency: EUR
  arrivals: 8 per hour
  segments: {locals: {share: 0.6, margin_per_year: 90}, firms: {share: 0.4, margin_per_year: 150}}
  staff: {clerks: {count: 1, cost_per_hour: 20}}
  touchpoints: {window: {served_by: clerks, service_time: 5 min}}
market: {months: 2, warm_up_months: 1, branches: {East: {customers: 400}, West: {customers: 400}}}
options: {Today: {}, Two clerks: {set: {staff.clerks.count: 2}}}
"""
CLAIMS = """
scenario: Claims
replications: 2
days: 10
journey:
  journey: Claims
  arrivals: 3 per hour
  staff: {assessors: {count: 2, cost_per_hour: 30}}
  outcomes: {paid: {kind: success}}
  touchpoints:
    form: {service_time: 5 min, next: assess}
    assess:
      lane: back
      without_customer: true
      served_by: assessors
      service_time: 20 min
      next: [{to: letter, after: 2 days}]
    letter: {service_time: 1 min, outcome: paid}
"""


def read_values(run, text):
    table = learn(run, [text]).table(text).filter(option="Today")
    return dict(zip(table["group"], table["value"], strict=True))


@pytest.mark.parametrize(
    "text",
    [
        "wait at window for firms at 12:00-14:00 by weekday",
        "wait by weekday between 12:00 and 14:00 among firms at window",
        "wait for firms by weekday at window from 12:00 to 14:00",
        "按星期的窗口的企业的12:00-14:00的等候",
        "窗口的企业在12点到14点按星期的等候",
        "12:00至14:00的企业的窗口的等候按星期",
    ],
)
def test_qualifiers_combine_in_any_order(text):
    only = Limit("segment", "firms"), Limit("step", "window"), Limit("time", "12:00-14:00")
    assert parse_question(text, parse_scenario(POST)).of_records == RecordQuestion(
        "wait", "", "weekday", only
    )


@pytest.mark.slow
@pytest.mark.parametrize("figure", ["wait", "unserved", "service level", "visits", "service time"])
def test_the_total_of_a_split_step_is_the_stored_figure(figure):
    (stored,) = read_values(simulate(POST), f"{figure} at booth").values()
    assert read_values(simulate(POST), f"{figure} at booth by hour")["all"] == pytest.approx(stored)


@pytest.mark.slow
def test_a_range_has_its_start_but_not_its_end_and_can_pass_midnight():
    run = simulate(POST)
    hours = read_values(run, "visits at window by hour")
    lunch, rest = (
        read_values(run, f"visits at window at {each}")["all"] for each in ("12:00-14:00", "14:00-12:00")
    )
    assert lunch == pytest.approx(hours["12:00"] + hours["13:00"])
    assert lunch + rest == pytest.approx(hours["all"])


@pytest.mark.slow
@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize(
    ("scenario", "text"),
    [
        (POST, "wait at window by segment"),
        (POST, "service level for firms at 12:00-14:00 by step"),
        (POST, "unserved at window at 9:00-11:00 by hour"),
        (POST, "satisfaction at booth by weekday"),
        (MARKET, "wait at window in month 2 by branch"),
        (MARKET, "churn at East for firms by month"),
    ],
    ids=lambda each: each.split("\n")[0],
)
def test_a_copied_label_asks_for_the_same_rows(scenario, text, language):
    run = learn(simulate(scenario), [text])
    with use_language(run.scenario.spoken(language)):
        ranking = rank_rows(run)

        def read_rows(words):
            reply = find_reply(ranking.card, parse_question(words, learn(run, [words]).scenario))
            return {name_row(ranking, row): row.reference for row in filter(None, (*reply.rows, reply.total))}

        rows = read_rows(text)
        assert {row.label for row in build_short_answer(run.ask(text)).rows if row.is_asked} == set(rows)
        assert len(rows) > 2
        learn(run, rows)  # in one replay
        for label, level in rows.items():
            assert read_rows(label)[label] == pytest.approx(level), label


@pytest.mark.slow
@pytest.mark.parametrize("figure", ["unserved", "wait", "service level", "abandonment", "satisfaction"])
def test_by_weekday_does_not_pool_the_changed_day(figure):
    text = f"{figure} by weekday"
    table = learn(simulate(POST), [text]).table(text).filter(option="Thin Thursdays")
    changes = dict(zip(table["group"], table["difference"], strict=True))
    assert list(changes) == ["all", "Mon", "Tue", "Wed", "Thu", "Fri"]
    assert abs(changes["Thu"]) > 5 * abs(changes["Wed"])


@pytest.mark.slow
def test_a_run_that_cannot_be_replayed_admits_pooled_weekdays_and_gives_the_changed_day():
    run = replace(simulate(POST), _has_custom_rules=True).ask("utilisation by weekday")
    assert "only for groups of weekdays" in read_verdict(run)
    assert any(
        label.endswith("on Thursdays") for label in read_table(run) if "busy" in label or "util" in label
    )


@pytest.mark.slow
def test_a_target_by_weekday_is_that_by_day():
    by_weekday, by_day = (simulate(POST).ask(f"wait by {by} at most 9 min") for by in ("weekday", "day"))
    assert read_verdict(by_weekday) == read_verdict(by_day)
    assert "target" in read_verdict(by_weekday)


@pytest.mark.slow
def test_the_unserved_by_weekday_admit_leaving_out_those_kept_away():
    shorter = POST.replace("staff.clerks.count.thu: -1", 'hours: "09:00-13:00"')
    run = learn(simulate(shorter), ["unserved by weekday"]).ask("unserved by weekday")
    assert any("keeps away" in note for note in build_short_answer(run).notes)


@pytest.mark.slow
def test_a_table_saved_with_one_limit_keeps_its_file_and_opens(tmp_path):
    run = learn(simulate(POST), ["median wait for firms"])
    table = find_reply(rank_rows(run).card, parse_question("median wait for firms", run.scenario)).table
    former = json.dumps(table.to_document()).replace('[["segment", "firms"]]', '["segment", "firms"]')
    assert RecordTable.from_document(json.loads(former)).reading == table.reading
    assert _locate_table(tmp_path, table.question).name == "p50-wait-21b6b732.json"


@pytest.mark.slow
@pytest.mark.parametrize("text", ["utilisation of clerks by hour", "wait at window at 22:00-23:00"])
def test_a_combination_without_an_answer_offers_a_wider_question(text):
    nearest = re.search(
        r'nearest that it can is "(.*?)"', read_verdict(learn(simulate(POST), [text]).ask(text))
    )
    assert nearest[1] == " ".join(text.split()[:3])


@pytest.mark.parametrize(
    ("text", "hint"),
    [
        ("wait at window by hour at most 2 min", "ask for wait at window by hour without the target"),
        ("wait at 12:00-14:00 at most 2 min", "ask for wait at 12:00-14:00 without the target"),
        ("wait by hour by need", 'ask for "wait by hour" or "wait by need"'),
        ("wait at booth at window", 'ask for "wait at booth" or "wait at window"'),
        ("wiat at booth by hour", "did you mean wait at booth by hour?"),
        ("wait at boot by hour", "did you mean wait at booth by hour?"),
        ("chrun", 'ask for "wait", "satisfaction" or "visits"'),
        ("按颜色的等候", 'ask for "按客群的等候", "按环节的等候" or "按业务的等候"'),
    ],
)
def test_a_refusal_offers_near_questions(text, hint):
    with pytest.raises(journeysim.InputError) as refusal:
        parse_question(text, parse_scenario(POST))
    assert refusal.value.problems[0].hint == hint


@pytest.mark.slow
@pytest.mark.parametrize("scenario", [POST, FERRY, MARKET, CLAIMS], ids=["post", "ferry", "market", "claims"])
def test_every_suggestion_is_answered(scenario):
    run = simulate(scenario)
    texts = set(Answerable(run.scenario).figures)
    for typed in (
        "revenue",
        "wait by colour",
        "churn by brnch",
        "visits at nowhere",
        "按颜色的满意率",
        "幸福",
    ):
        with pytest.raises(journeysim.InputError) as refusal:
            parse_question(typed, run.scenario)
        hint = refusal.value.problems[0].hint
        offered = re.findall('"(.*?)"', hint) or re.findall(r"did you mean (.*)\?", hint)
        assert 1 <= len(offered) <= 3
        texts.update(offered)
    learn(run, texts)
    assert [text for text in sorted(texts) if build_short_answer(run.ask(text)).absences] == []


@pytest.mark.parametrize(
    ("words", "span"),
    [
        ("12-14", "12:00-14:00"),
        ("12:00-2:00", "12:00-14:00"),
        ("9am-11am", "09:00-11:00"),
        ("22:00-02:00", "22:00-02:00"),
        ("2pm", "14:00-14:30"),
    ],
)
def test_times_are_read_as_people_write_them(words, span):
    question = parse_question(f"wait at window at {words}", parse_scenario(POST))
    assert Limit("time", span) in question.of_records.only
