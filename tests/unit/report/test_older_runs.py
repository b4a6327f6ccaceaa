"""Drawings and reports of a run of another version use its saved steps, or only a new simulation."""

from __future__ import annotations

import shutil
import subprocess
import sys
from dataclasses import replace

import polars as pl
import pytest
from matplotlib.text import Text
from tests.conftest import ROOT
from tests.support.earlier_runs import open_as_of
from tests.support.pages.blank_towns import use_blank_towns
from tests.support.pages.slides import check_counts

import journeysim
from journeysim.answer.records import replaying
from journeysim.report import draw_journey, story_spread
from journeysim.report.drawing import build_slide
from journeysim.report.drawing.blueprint.content import build_drawing_content
from journeysim.report.drawing.counting import sample
from journeysim.scenario.resolved import RESULTS

SCENARIO = """\
scenario: Repairs
journey:
  journey: Bicycle shop
  arrivals: 30 per day
  patience: 8 min
  touchpoints:
    drop off: {served_by: mechanics, service_time: 9 min, next: {to: collect, after: 1 day}}
    collect: {served_by: mechanics, service_time: 4 min}
days: 5
replications: 2
"""
WARNING = "the figures may differ"


def save_run(folder, *, steps, versions_ago):
    (folder / "scenario.yaml").write_text(SCENARIO, encoding="utf-8")
    run = journeysim.run(folder / "scenario.yaml", out=folder, steps=steps, jobs=1, progress=None)
    return open_as_of(run.folder, RESULTS - versions_ago)


def list_notes(run):
    blueprint = build_drawing_content(run.scenario.baseline_option.journey, sample.choose_drawn_run(run))
    return [" ".join(blueprint.notes), " ".join(build_slide(run).notes)]


@pytest.mark.slow
def test_older_run_without_steps_is_simulated_again_with_a_warning(tmp_path):
    run = save_run(tmp_path, steps=False, versions_ago=1)
    assert [text.count(WARNING) for text in list_notes(run)] == [1, 1]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["card-pickup-60ef5574", "a-quarter-of-cards-d193e8c6"])
@pytest.mark.usefixtures("short_market_warm_up")
@pytest.mark.rough_npv
def test_no_saved_figure_enters_a_picture_of_a_new_simulation(name, tmp_path, monkeypatch):
    use_blank_towns(monkeypatch)
    folder = shutil.copytree(ROOT / "tests/kept/3/runs" / name, tmp_path / "run")
    old = open_as_of(folder, 21)
    halved = replace(old, metrics=old.metrics.with_columns(pl.col("value") / 2))

    def show(run):
        diagram = [text.get_text() for text in draw_journey(run).findobj(Text)]
        slide = build_slide(run, compare="Second clerk")
        check_counts(slide)
        return diagram, slide.all_text, journeysim.animate(run).html

    assert (shown := show(halved)) == show(old)
    assert WARNING in shown[-1]


@pytest.mark.slow
def test_no_saved_figure_enters_the_spread_of_a_story(tmp_path):
    video = {"market.events.Video": {"date": "2027-01-10", "story": "bad", "reach": 200}}
    market = {"customers": 500, "months": 2, "warm_up_months": 1}
    scenario = journeysim.what_if("four-tellers", {"Today": {}, "Video": video}, market=market)
    new = journeysim.run(scenario, replications=1, out=tmp_path, steps=False, jobs=1)
    expected = [list(line.get_ydata()) for line in story_spread(new).axes[-1].lines]
    old = replace(open_as_of(new.folder, 21), metrics=new.metrics.with_columns(pl.col("value") / 2))
    assert [list(line.get_ydata()) for line in story_spread(old).axes[-1].lines] == expected
    assert any(map(any, expected))


@pytest.mark.slow
def test_run_of_1_2_0_is_drawn_from_its_steps_only_if_a_replay_differs(tmp_path):
    run = save_run(tmp_path, steps=True, versions_ago=RESULTS - 33)
    other = replace(run, metrics=run.metrics.with_columns(pl.col("value") / 2))
    assert [build_slide(each).figures.tallies[0].has_scores_so_far for each in (run, other)] == [True, False]


@pytest.mark.slow
def test_older_run_with_steps_is_not_simulated_again(tmp_path, monkeypatch):
    run = save_run(tmp_path, steps=True, versions_ago=RESULTS - 32)
    (tmp_path / "new").mkdir()
    expected = build_slide(save_run(tmp_path / "new", steps=False, versions_ago=0))
    monkeypatch.setattr(sample, "replay_records", lambda *_, **__: pytest.fail("simulated again"))
    assert WARNING not in " ".join(list_notes(run))
    content = build_slide(run)
    waits = [each.bands[0].cells[each.locate_part(("delay", "collect"))] for each in (content, expected)]
    assert waits[0].duration_min.text == "1.0 days"
    assert waits[0].reached.value == pytest.approx(waits[1].reached.value, abs=0.1)
    assert content.bands[0].totals["gave_up"].value == pytest.approx(
        expected.bands[0].totals["gave_up"].value, abs=0.05
    )


@pytest.mark.slow
def test_run_of_this_version_has_no_warning(tmp_path):
    assert WARNING not in " ".join(list_notes(save_run(tmp_path, steps=False, versions_ago=0)))


@pytest.mark.slow
def test_older_run_with_steps_has_as_many_dissatisfied_as_its_table_by_outcome(tmp_path):
    folder = shutil.copytree(ROOT / "tests/kept/3/runs/cards-step-by-step-b5335e40", tmp_path / "run")
    run = journeysim.open_run(folder)
    rows = run.metrics.filter(option=run.scenario.baseline, scope="outcome")
    table = rows.pivot("metric", index=["replication", "name"], values="value")
    bad = (table["cases_per_day"] * (1 - table["satisfied_cases_fraction"])).sum()
    content = build_slide(run)
    assert content.bands[0].totals["dissatisfied"].value == pytest.approx(bad / table["cases_per_day"].sum())
    ledger = content.figures.tallies[0].sample.ledger.filter(kind="contact")
    assert ledger["case_score"].equals(ledger["visit_score"])


@pytest.mark.slow
def test_a_saved_run_is_sampled_once_unless_the_cache_is_damaged(tmp_path, monkeypatch):
    folder = save_run(tmp_path, steps=False, versions_ago=0).folder
    monkeypatch.delenv("JOURNEYSIM_NO_REUSE")
    monkeypatch.setenv("JOURNEYSIM_CACHE_DIR", str(tmp_path / "cache"))
    replay, replays = replaying._replay_branch, []
    monkeypatch.setattr(replaying, "_replay_branch", lambda *args: replays.append(args) or replay(*args))

    def read_ledger():
        run = journeysim.open_run(folder)
        return sample.sample_cases(run, run.scenario.options)[0].ledger

    first, simulated = read_ledger(), len(replays)
    assert first.equals(read_ledger())
    assert len(replays) == simulated > 0
    for entry in (tmp_path / "cache").iterdir():
        entry.write_bytes(b"damaged" + entry.stem.encode())
    assert read_ledger().equals(first)
    assert len(replays) == 2 * simulated


@pytest.mark.slow
def test_drawings_and_reports_do_not_import_scipy():
    code = "import sys, journeysim.report; sys.exit('scipy' in sys.modules)"
    subprocess.run([sys.executable, "-c", code], check=True)
