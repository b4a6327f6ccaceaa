"""Asking for a figure or a target, on a ferry office with an app and a phone line."""

import json
import math
import re
from dataclasses import replace
from functools import cache

import pytest
from tests.support.answers import read_table, read_verdict
from tests.support.synthetic_runs import make_run

import journeysim
from journeysim.answer import decide
from journeysim.answer.short.answer import build_short_answer
from journeysim.cli.texts.answer import format_answer
from journeysim.language import use_language
from journeysim.metric_table import FIGURES
from journeysim.scenario.questions import PARTS, ask_scenario, list_vocabulary, read_questions
from journeysim.scenario.scenario_loader import parse_scenario

FERRY = """
scenario: Ferry office
replications: 6
days: 5
target_wait: 1 min
journey:
  journey: Ferry office
  currency: EUR
  arrivals: 80 per hour
  patience: 3 min
  segments: {islanders: {share: 0.3}, tourists: {share: 0.7}}
  needs: {book: {share: 0.75, start: web}, change: {share: 0.25, start: line}}
  staff: {agents: {count: 2, cost_per_hour: 20}}
  touchpoints:
    web: {channel: app, service_time: 2 min}
    line: {channel: phone, served_by: agents, service_time: 6 min}
labels: {zh: {names: {islanders: 岛民}}}
"""
GRID = "grid: {staff.agents.count: [3, 4, 5]}\n"
LEVEL = "wait_within_target_fraction"


@cache
def simulate(text=FERRY):
    return journeysim.run(parse_scenario(text), jobs=1, steps=False, progress=None)


def parse(text):
    return read_questions(ask_scenario(simulate().scenario, [text]))[0]


@pytest.mark.parametrize(
    ("text", "figure", "rest"),
    [
        ("Average wait by segment", "wait_mean_min", {"part": "segment"}),
        ("按客群 平均等候", "wait_mean_min", {"part": "segment"}),
        ("岛民的等候不超过30秒", "wait_mean_min", {"name": "islanders", "direction": -1, "target": 0.5}),
        ("服务水平 不低于 ８０％", LEVEL, {"direction": 1, "target": 80}),
        ("unserved at most today", "unserved_fraction", {"target": "Today"}),
        ("answered within 60 s at least 80%", LEVEL, {"target": 80}),
        ("wait at 12:45", "wait_mean_min", {"name": "12:30"}),
        ("abandonment rate", "reneged_fraction", {}),
        ("number of hang-ups", "abandoned_per_day", {"is_of_calls": True}),
        ("successes a day", "successes_per_day", {}),
        ("success rate", "success_fraction", {}),
        ("share of customers who hear a bad story in a year", "heard_bad_fraction", {}),
        ("bad stories", "told_bad", {}),
        ("bad_stories", "bad_stories", {}),
    ],
)
def test_grammar(text, figure, rest):
    question = parse(text)
    assert question.figures[0] == figure
    assert rest.items() <= question._asdict().items()


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("longest wait", "did you mean p90 wait?"),
        ("answered within 20 s", "write target_wait: 20 s"),
        ("wiat", "did you mean wait?"),
        ("complaint rate", "no figure has this name"),
        ("complaints a day", "no figure has this name"),
        ("wait by colour", "known: segment, channel"),
        ("wait among turists", "did you mean tourists?"),
        ("service level at least 0.8", "such as 80%"),
        ("abandonment at most 5", "such as 80%"),
        ("npv by segment", "neither parts nor a target"),
    ],
)
def test_a_question_that_could_swap_the_figure_is_refused_at_its_line(text, said):
    with pytest.raises(journeysim.InputError, match=f":1:6: ask: .*{re.escape(said)}"):
        parse_scenario(f"ask: {text}{FERRY}")


def test_each_word_has_one_meaning():
    for entry in list_vocabulary():
        assert len({FIGURES[name].sign for name in entry["figures"]} - {0}) <= 1
        assert all([*parse(word).figures] == entry["figures"] for word in (*entry["en"], *entry["zh"]))


def test_app_users_do_not_dilute_the_callers():
    run = simulate()
    callers = run.baseline.by("touchpoint")["line"]["reneged_fraction"].mean
    assert run["Today"]["queue_abandonment_rate"] == pytest.approx(callers)
    assert run["Today"]["reneged_fraction"] < callers / 3
    assert read_table(run)["left unserved (of those who queue)"] == (f"{callers:.0%}",)
    assert read_verdict(run.ask("hang-ups")).endswith(f'"phone" channel is {callers:.0%}.')
    values = {row["metric"]: row["cells"][0]["value"] for row in run.recommendation["rows"]}
    assert values["unserved_fraction"] == pytest.approx(100 - 100 * run["Today"]["served_fraction"])


def test_a_run_without_the_new_metrics_gets_the_same_share():
    run = simulate()
    older = replace(run, metrics=run.metrics.filter(~run.metrics["metric"].str.starts_with("queue")))
    label = "left unserved (of those who queue)"
    assert read_table(older)[label] == read_table(run)[label]


def test_the_service_time_leaves_out_the_app():
    assert re.match(r'The mean service time at "line" is (5\.9|6\.)', read_verdict(simulate().ask("aht")))


def test_a_new_mix_of_needs_is_no_fall_in_satisfaction():
    changes = "arrivals.volume_factor: 0.5, needs.book.share: 0.5, needs.change.share: 0.5"
    run = simulate(FERRY + f"options: {{Today: {{}}, Less web: {{set: {{{changes}}}}}}}")
    assert read_table(run)["satisfied visits"][1] == "other mix"


def test_channels_agree_with_the_needs_that_use_them():
    channels, needs = (simulate().baseline.by(scope) for scope in ("channel", "need"))
    for metric in ("visits_per_day", "good_visits_fraction", "wait_mean_min", "queue_abandonment_rate"):
        assert channels["phone"][metric] == needs["change"][metric]
    assert math.isnan(channels["app"]["wait_mean_min"].mean)
    assert 'lowest in the "phone" channel' in read_verdict(simulate().ask("satisfaction by channel"))


def test_parts_that_are_alike_are_not_ranked():
    assert "does not clearly differ" in read_verdict(simulate().ask("wait by segment"))


def test_text_and_document_choose_the_cheapest_option_that_meets_a_target():
    run = simulate(FERRY + GRID)
    for target in (30, 70, 88, 96):
        cheapest = next(name for name in run if run[name][LEVEL] >= target / 100)
        asked = run.ask(f"service level at least {target}%")
        assert (asked.recommendation["option"] or "Today") == cheapest
        assert re.match(f'(Choose|Keep) "{cheapest}"', read_verdict(asked))
    assert decide(run.ask("service level at least 100%")).option is None


def test_a_target_allows_fewer_staff_even_without_wages():
    run = simulate(FERRY.replace("count: 2, cost_per_hour: 20", "count: 6") + GRID)
    assert decide(run.ask("service level at least 88%")).option == "4 agents"


def test_visits_without_a_queue_do_not_help_to_meet_a_target():
    changes = "arrivals.volume_factor: 2.5, needs.book.share: 0.9, needs.change.share: 0.1"
    run = simulate(FERRY + f"options: {{Today: {{}}, More web: {{set: {{{changes}}}}}}}")
    assert run["More web"]["wait_all_mean_min"] < 0.2
    assert read_verdict(run.ask("wait at most 0.2 min")).startswith("No eligible option meets")


def test_unpriced_options_and_events_are_not_the_cheapest():
    options = "  Today: {}\n  Magic: {}\n  Luck: {compare_only: true}\n  Hire: {cost_per_year: 9000}\n"
    run = make_run(options, {name: {LEVEL: (0.1, 0.001)} for name in ("Magic", "Luck", "Hire")})
    assert decide(run.ask("service level at least 90%")).option == "Hire"
    assert "too close to be sure" in read_verdict(run.ask("service level at least 95.9%"))


def test_a_rule_for_one_segment_shows_the_other():
    changes = "queues.line.discipline: priority, segments.islanders.priority: 0"
    table = read_table(simulate(FERRY + f"options: {{Today: {{}}, First: {{set: {{{changes}}}}}}}"))
    assert {f'mean wait among "{name}", min' for name in ("islanders", "tourists")} <= {*table}


def test_a_figure_that_the_run_lacks_leaves_the_usual_answer():
    asked = simulate().ask("churn")
    assert read_verdict(asked) == read_verdict(simulate())
    assert asked.recommendation["main_notes"][0].endswith("That figure needs a market.")


@pytest.mark.slow
def test_the_latest_question_is_saved_with_the_same_run(tmp_path):
    def run(ask):
        return journeysim.run(parse_scenario(ask + FERRY), jobs=1, steps=False, out=tmp_path, progress=None)

    def read_files():
        return {path: path.read_bytes() for path in tmp_path.rglob("*") if path.is_file()}

    folder = run("").folder
    assert run("ask: nps").folder == folder
    before = read_files()
    assert json.loads(before[folder / "result.json"])["recommendation"]["sentences"][0].startswith("The NPS")
    assert read_verdict(journeysim.open_run(folder).ask("wait")).startswith("The mean wait is")
    assert read_verdict(journeysim.open_run(folder)).startswith("The NPS")
    assert read_files() == before


@pytest.mark.slow
@pytest.mark.parametrize(("language", "options"), [("en", "grid: {staff.agents.count: [3]}\n"), ("zh", "")])
def test_every_figure_and_part_keeps_within_the_budget(language, options):
    market = "market: {customers: 3000, months: 2, warm_up_months: 1}"
    text = FERRY.replace("days: 5", market).replace("  patience", "  margin_per_year: 90\n  patience")
    run, words = simulate(text + options), [entry[language][0] for entry in list_vocabulary()]
    words += [f"{figure} by {part}" for figure in ("wait", "leavers") for part in PARTS]
    for pair in zip(words[::2], words[1::2], strict=False):
        with use_language(language):
            asked = run.ask(*pair)
            verdict, answer = build_short_answer(asked).verdict, format_answer(asked)
        assert len(verdict) <= 2
        assert len(re.sub(r'".*?"', "name", " ".join(verdict)).split()) <= 45
        assert len(answer.splitlines()) <= 32
        assert not re.search(r"\bnan\b|[{}]", answer)
