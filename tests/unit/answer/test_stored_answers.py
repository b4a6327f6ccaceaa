"""The stored metrics answer where the records cannot: for targets, and for runs that do not replay."""

from __future__ import annotations

import shutil
from dataclasses import replace
from unittest import mock

import polars as pl
import pytest
from tests.support.earlier_runs import open_as_of

import journeysim
from journeysim.answer.records import lookup
from journeysim.answer.short.answer import build_short_answer
from journeysim.language import use_language
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.resolved import RESULTS

HOTLINE = """
scenario: Redials
days: 3
replications: 2
ask: hang-ups by hour
journey:
  journey: Hotline
  arrivals: 40 per hour
  patience: 1-5 min
  segments: {young: {share: 70%}, old: {share: 30%}}
  staff: {agents: {count: 3, cost_per_hour: 25}}
  outcomes: {signed: {kind: success}}
  touchpoints:
    call:
      channel: phone
      served_by: agents
      service_time: 4 min
      if_abandoned: {call: 50%, leave: 50%}
      next: {to: sign, after: 1 day, patience: 0.5-3 days}
    sign: {channel: phone, served_by: agents, service_time: 1 min, outcome: signed}
options: {Today: {}}
"""
BY_SEGMENT = "hang-ups by segment"
pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def hotline(tmp_path_factory):
    return journeysim.run(parse_scenario(HOTLINE), jobs=1, progress=None, out=tmp_path_factory.mktemp("runs"))


def open_as_older(run, changed, tmp_path):
    """Reopen a run as a later version would that computes one metric differently."""
    older = open_as_of(shutil.copytree(run.folder, tmp_path / "run"), RESULTS - 1)
    value = pl.when(metric=changed).then(pl.col("value") * 2).otherwise("value")
    return replace(older, metrics=run.metrics.with_columns(value=value))


def get_total(run, question):
    return run.table(question)["value"][0]


def test_hang_ups_count_every_attempt_with_and_without_parts(hotline):
    assert get_total(hotline, BY_SEGMENT) == pytest.approx(get_total(hotline, "hang-ups"), rel=0.01)


@pytest.mark.parametrize("question", [f"{BY_SEGMENT} at most 90%", f"number of {BY_SEGMENT}"])
def test_stored_hang_ups_say_that_they_count_the_last_attempt(hotline, question):
    rows = [row for row in build_short_answer(hotline.ask(question)).rows if row.is_asked]
    assert len(rows) == 3
    assert all("(at the last attempt)" in row.label for row in rows)


@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize("question", ["number of hang-ups among old", "days_to_resolution_mean among old"])
def test_a_narrower_figure_has_its_own_label_which_can_be_asked_for(hotline, question, language):
    run = hotline.ask(question)
    with use_language(language):
        (label,) = (row.label for row in build_short_answer(run).rows if row.is_asked)
    assert ("the last" if language == "en" else "最后一次") in label
    assert get_total(run, label) == get_total(run, question)


def test_a_run_that_does_not_replay_keeps_its_breakdowns_and_saved_tables(hotline, tmp_path):
    old = open_as_older(hotline, "wait_mean_min", tmp_path)
    with mock.patch.object(lookup, "replay_records", wraps=lookup.replay_records) as replay:
        assert old.table(BY_SEGMENT).equals(hotline.table("abandonment by segment"))
        assert old.table("hang-ups by hour").equals(hotline.table("hang-ups by hour"))
        with pytest.raises(journeysim.InputError, match="ask the new run"):
            old.table("median wait")
    assert replay.call_count == 2  # once for each figure


def test_an_older_run_replays_if_only_its_money_differs(hotline, tmp_path):
    old = open_as_older(hotline, "staff_cost_per_day", tmp_path)
    assert old.table("median wait").equals(hotline.table("median wait"))


def test_an_older_run_refuses_only_the_figures_that_may_have_changed(hotline, tmp_path):
    old = open_as_older(hotline, "cases_per_day", tmp_path)
    for question in ("wait by month", "visits by month", "p90 days"):
        with pytest.raises(journeysim.InputError, match="ask the new run"):
            old.table("cases by hour")
        assert old.table(question).equals(hotline.table(question))
    assert old.table("cases by outcome").equals(old.table("cases_per_day by outcome"))


def test_the_refusal_of_an_older_run_is_translated(hotline, tmp_path):
    old = open_as_older(hotline, "wait_mean_min", tmp_path)
    with pytest.raises(journeysim.InputError, match="simulating") as caught:
        old.table("median wait")
    assert "simulating" not in caught.value.in_language("zh")
