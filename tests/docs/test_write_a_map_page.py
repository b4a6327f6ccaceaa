"""Tests that the page "Write a map" can be copied from, in the manual and as `journeysim guide` prints it."""

from __future__ import annotations

import re

import pytest
from tests.conftest import ROOT
from tests.support.commands import journeysim
from tests.support.docs.blocks import blocks

from journeysim import run
from journeysim.answer.decision.decide import decide
from journeysim.answer.decision.records import Verdict
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.questions.parsing import parse_question
from journeysim.utils.text_tables import measure_display_width

pytestmark = pytest.mark.rough_npv

PAGES = {"en": ROOT / "docs/how-to/write-a-map.md", "zh": ROOT / "docs/zh/write-a-map.md"}
SCENARIOS = {
    block.written_to.removesuffix(".yaml"): block.text
    for page in PAGES.values()
    for block in blocks(page)
    if block.written_to
}


def list_further_lines(page):
    """Return the example and the line of each row of the page's table."""
    _head, *rows = re.findall(r"(?m)^\| .+ \| (.+) \| (.+) \|$", page.read_text(encoding="utf-8"))
    return [(example, line.replace("`", "")) for example, line in rows]


OF_BRANCHES = [name for name, text in SCENARIOS.items() if "nearest:" in text]
ONLY_SHARED = ("market.", "measured.")
FURTHER_LINES = [row for page in PAGES.values() for row in list_further_lines(page)]


@pytest.mark.slow
@pytest.mark.parametrize("name", SCENARIOS)
def test_scenarios_draw_no_warning_and_every_option_saves_time(name, tmp_path):
    file = tmp_path / "copy.yaml"
    file.write_text(SCENARIOS[name], encoding="utf-8")
    checked = journeysim("check", str(file))
    assert (checked.returncode, checked.stderr) == (0, "")
    one_month = SCENARIOS[name].replace("months: 12}", "months: 1, warm_up_months: 1}")
    one_month = one_month.replace("months: 12\n", "months: 1\n  warm_up_months: 1\n")
    metric = "days_to_success_mean" if "outcomes:" in one_month else "wait_mean_min"
    found = run(parse_scenario(one_month, name, ROOT), replications=2, jobs=1, steps=False)
    metrics = found.metrics.filter(metric=metric, **({"scope": "all"} if name in OF_BRANCHES else {}))
    assert 'among "customers"' not in str(found)  # an only segment would repeat the rows of the branches
    today, *options = (each["value"].mean() for each in metrics.partition_by("option"))
    if name in OF_BRANCHES:  # whose last option closes a branch, and sends its customers to a busy one
        assert options.pop() > today
    assert max(options) < today


@pytest.mark.slow
@pytest.mark.parametrize("name", [name for name in SCENARIOS if name not in OF_BRANCHES])
def test_further_lines_change_the_results_of_their_example_without_a_warning(name):
    """A line that changes more than it names would draw a warning."""
    lines = [line for example, line in FURTHER_LINES if example == name and not line.startswith(ONLY_SHARED)]
    journey = re.split(r"(?m)^(?:market|options):", SCENARIOS[name])[0]
    options = "".join(f"  line {number}: {{{line}}}\n" for number, line in enumerate(lines))
    scenario = parse_scenario(f"{journey}options:\n  Today: {{}}\n{options}", name, ROOT)
    assert [warning.sentence for warning in scenario.warnings] == []
    metrics = run(scenario, days=14, replications=2, jobs=1, steps=False).metrics
    today, *changed = metrics.partition_by("option", include_key=False)
    assert [line for line, results in zip(lines, changed, strict=True) if results.equals(today)] == []


@pytest.mark.slow
@pytest.mark.parametrize(("name", "line"), [row for row in FURTHER_LINES if row[1].startswith("market.")])
def test_market_lines_change_the_market_without_a_warning(name, line):
    usual, changed = (parse_scenario(SCENARIOS[name] + more, name, ROOT) for more in ("", f"set: {{{line}}}"))
    assert not changed.warnings
    before, after = usual.baseline_option.market, changed.baseline_option.market
    assert (after.churn_per_year, *after.segment_share) != (before.churn_per_year, *before.segment_share)


@pytest.mark.slow
@pytest.mark.parametrize(("name", "line"), [row for row in FURTHER_LINES if row[1].startswith("measured.")])
def test_known_wait_is_compared_with_the_map(name, line, tmp_path):
    file = tmp_path / "copy.yaml"
    file.write_text(f"{SCENARIOS[name]}set: {{{line}}}", encoding="utf-8")
    checked = journeysim("check", str(file), "--lang", "en", columns=200)
    assert (checked.returncode, checked.stderr) == (0, "")
    assert re.search(rf"measured.* {re.search(r'wait: (.+) min', line)[1]}(\.0)? min", checked.stdout)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "line"),
    [
        ("hotline", "touchpoints.menu.next: {call: 70%, leave: 30%}"),
        ("热线", "touchpoints.语音导航.next: {人工服务: 55%, leave: 45%}"),
    ],
)
def test_better_phone_menu_raises_satisfaction(name, line):
    text = SCENARIOS[name].partition("options:")[0] + f"options: {{Today: {{}}, Better: {{{line}}}}}"
    found = run(parse_scenario(text, name, ROOT), replications=4, jobs=1, steps=False)
    assert found["Better"]["good_visits_fraction"] > found["Today"]["good_visits_fraction"] + 0.01


@pytest.mark.slow
@pytest.mark.parametrize(("name", "language"), [("branch", "en"), ("网点", "zh")])
def test_sick_teller_and_busy_day_are_compared_without_advice(name, language):
    (options,) = (block.text for block in blocks(PAGES[language]) if "compare_only" in block.text)
    scenario = parse_scenario(SCENARIOS[name].partition("\nmarket:")[0] + f"\n{options}", name, ROOT)
    found = run(scenario, days=6, replications=2, jobs=1, steps=False)
    today, *others = (option.metrics["wait_mean_min"].mean for option in found.options)
    assert len(others) == 2
    assert min(others) > today
    assert decide(found).verdict == Verdict.NO_CHOICE


def test_further_lines_name_the_examples():
    assert {example for example, _ in FURTHER_LINES} == SCENARIOS.keys() - {*OF_BRANCHES}


@pytest.mark.parametrize(("name", "page"), [*zip(OF_BRANCHES, PAGES.values(), strict=True)])
def test_questions_about_the_branches_are_understood(name, page):
    scenario = parse_scenario(SCENARIOS[name], name, ROOT)
    texts = re.findall(r'`--ask "?([^`"]+)', page.read_text(encoding="utf-8"))
    assert [parse_question(text, scenario).part for text in texts] == ["branch", "branch"]


@pytest.mark.parametrize("language", PAGES)
def test_guide_prints_the_blocks_and_lines_whole_and_the_prose_wrapped(language, tmp_path):
    page = PAGES[language]
    done = journeysim("guide", "--lang", language, folder=tmp_path, columns=60)
    assert (done.returncode, done.stderr) == (0, "")
    files = dict(re.findall(r"(?ms)^# -+ (\S+) -+\n(.*?)^# -+$", done.stdout))
    assert files == {block.written_to: block.text for block in blocks(page) if block.written_to}
    assert len(files) == 4
    assert [line for _, line in list_further_lines(page) if f"\n    {line}\n" not in done.stdout] == []
    prose = re.sub(r"(?ms)^# -+ .*?^# -+$|^    [^\n]*", "", done.stdout)
    assert max(map(measure_display_width, prose.splitlines())) <= 60
    assert max(map(measure_display_width, done.stdout.splitlines())) <= 104
    assert not re.search(r"```|\]\(|\.md\b|\|", done.stdout)


def test_guide_follows_the_language_of_a_terminal(monkeypatch):
    monkeypatch.setenv("LC_ALL", "zh_CN.UTF-8")
    assert journeysim("guide", at_terminal=True).stdout.startswith("写一张旅程图\n")
    assert journeysim("guide").stdout.startswith("Write a map\n")


@pytest.mark.slow
@pytest.mark.parametrize("name", ["hotline", "热线"])
def test_callers_mind_the_same_waits_more_than_visitors_would(name):
    callers, visitors = (
        run(parse_scenario(text, name, ROOT), days=2, replications=2, jobs=1, steps=False).options[0].metrics
        for text in (SCENARIOS[name], SCENARIOS[name].replace(", acceptable_wait: 1-5 min", ""))
    )
    assert callers["wait_mean_min"].mean == visitors["wait_mean_min"].mean
    assert callers["good_visits_fraction"].mean < visitors["good_visits_fraction"].mean
