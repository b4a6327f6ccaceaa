"""Contrasts (differences of differences): arithmetic, validation and independence of the run id."""

from __future__ import annotations

import math

import numpy as np
import polars as pl
import pytest
from tests.support.small_branch import SMALL_MAP

from journeysim.answer.finished_run import Run, run
from journeysim.errors import InputError
from journeysim.running.outcome import build_run_data
from journeysim.running.tasks import METRICS_SCHEMA
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.resolved import compute_run_id
from journeysim.statistics import difference_of_differences, paired_difference

SCENARIO = """\
scenario: Small
journey: map.yaml
days: 1
replications: 3
options:
  Today: {}
  More: {set: {staff.tellers.count: 4}}
  Busy: {set: {arrivals.volume_factor: 1.3}}
  Busy, more: {set: {arrivals.volume_factor: 1.3, staff.tellers.count: 4}}
"""
CONTRASTS = "contrasts:\n  Worth more when busy: {of: ['Busy, more', Busy], less: [More, Today]}\n"


def parse_in_folder(folder, text):
    (folder / "map.yaml").write_text(SMALL_MAP)
    return parse_scenario(text, "s.yaml", folder)


def compute_expected_contrast(folder, **values):
    """Return the rows of the contrast (A - B) - (C - D), with month 1 set to twice the overall value."""
    options = "options: {A: {}, B: {}, C: {}, D: {}}\ncontrasts: {Echo: {of: [A, B], less: [C, D]}}\n"
    rows = [
        (option, replication, "all", "", metric, month, value if value is None else value * (month + 1))
        for metric in ("wait_mean_min", "visits_per_day")
        for option, by_replication in values.items()
        for replication, value in enumerate(by_replication)
        for month in (0, 1)
    ]
    table = pl.DataFrame(rows, schema=METRICS_SCHEMA, orient="row")
    result = build_run_data(
        Run, parse_in_folder(folder, SCENARIO.partition("options:")[0] + options), table, engine="compiled"
    )
    return result.contrasts.filter(metric="wait_mean_min").sort("month").to_dicts()


def test_contrast_matches_hand_calculation(tmp_path):
    contrast, of_month = compute_expected_contrast(
        tmp_path, A=[5.0, 7, 9], B=[1.0, 2, 3], C=[2.0, 2, 3], D=[1.0, 0, 2]
    )
    # (A - B) - (C - D) = (4, 5, 6) - (1, 2, 1) = (3, 3, 5): mean 11/3, standard error 2/3.
    assert (contrast["contrast"], contrast["difference"]) == ("Echo", pytest.approx(11 / 3))
    assert [contrast["low"], contrast["high"]] == pytest.approx(
        [11 / 3 - 4.302653 * 2 / 3, 11 / 3 + 4.302653 * 2 / 3], rel=1e-6
    )
    # Two-sided t(2): p = 1 - t / sqrt(t² + 2) at t = 5.5.
    assert contrast["p"] == pytest.approx(1 - 5.5 / math.sqrt(5.5**2 + 2))
    assert of_month["difference"] == pytest.approx(22 / 3)


def test_contrast_pairs_by_replication_and_drops_missing_values(tmp_path):
    contrast, _ = compute_expected_contrast(
        tmp_path, A=[5.0, 7, 9], B=[1.0, 2, 3], C=[2.0, None, 3], D=[1.0, 0, 2]
    )
    assert (contrast["difference"], contrast["n"]) == (4.0, 2)


def test_contrast_with_constant_second_pair_equals_paired_difference():
    rng = [np.array([0.1, 0.7, 0.4, 0.2]), np.array([0.3, 0.2, 0.9, 0.5])]
    same = np.full(4, 0.25)
    three = difference_of_differences(rng[0], rng[1], same, same)
    two = paired_difference(rng[0], rng[1])
    assert (three.difference, three.low, three.high, three.p) == (two.difference, two.low, two.high, two.p)
    nothing = difference_of_differences(rng[0], rng[1], rng[0], rng[1])
    assert (nothing.difference, nothing.low, nothing.high, nothing.p) == (0, 0, 0, 1)


@pytest.mark.slow
def test_run_reports_scenario_contrasts(tmp_path):
    result = run(parse_in_folder(tmp_path, SCENARIO + CONTRASTS), jobs=1)
    wait = {
        name: result.metrics.filter(
            (pl.col("option") == name) & (pl.col("metric") == "wait_mean_min") & (pl.col("scope") == "all")
        ).sort("replication")["value"].to_numpy()
        for name in ("Today", "More", "Busy", "Busy, more")
    }  # fmt: skip
    wanted = (wait["Busy, more"] - wait["Busy"]) - (wait["More"] - wait["Today"])
    row = result.contrasts.filter((pl.col("metric") == "wait_mean_min") & (pl.col("scope") == "all"))
    assert row["difference"].to_list() == [pytest.approx(wanted.mean())]
    assert row["n"].to_list() == [3]
    document = result.document["contrasts"]["Worth more when busy"]
    assert (document["of"], document["less"]) == (["Busy, more", "Busy"], ["More", "Today"])
    difference = document["metrics"]["wait_mean_min"]
    assert difference == {name: row[name].item() for name in ("difference", "low", "high", "p")}


@pytest.mark.slow
def test_contrasts_are_saved_and_do_not_change_the_run_id(tmp_path):
    with_, without = parse_in_folder(tmp_path, SCENARIO + CONTRASTS), parse_in_folder(tmp_path, SCENARIO)
    assert compute_run_id(with_.settings, with_.files) == compute_run_id(without.settings, without.files)
    first = run(without, jobs=1, out=tmp_path / "runs")
    assert "contrasts" not in first.document
    second = run(with_, jobs=1, out=tmp_path / "runs")
    assert second.folder == first.folder
    kept = (second.folder / "result.json").read_text(encoding="utf-8")
    assert '"Worth more when busy"' in kept
    assert (second.folder / "tables" / "contrasts.parquet").exists()
    again = parse_scenario(
        (second.folder / "scenario.yaml").read_text(encoding="utf-8"), "scenario.yaml", second.folder
    )
    assert again.contrasts == with_.contrasts


def test_no_contrasts_gives_an_empty_table(tmp_path):
    result = run(parse_in_folder(tmp_path, SCENARIO), replications=1, jobs=1)
    assert result.contrasts.is_empty()
    assert "difference" in result.contrasts.columns


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("{of: [Bsuy, Today], less: [More, Today]}", "s.yaml:11:12: contrasts.C.of[1]: no option"),
        ("{of: [Bsuy, Today], less: [More, Today]}", "found Bsuy, hint: did you mean Busy?"),
        ("{of: [Busy, Today], less: [More, Tody]}", "C.less[2]: no option has this name, found Tody"),
        ("{of: [Busy], less: [More, Today]}", "contrasts.C.of: at least 2"),
        ("{of: [Busy, More, Today], less: [More, Today]}", "contrasts.C.of: at most 2"),
        ("{of: [Busy, Today]}", "contrasts.C: the key less is missing"),
        ("{of: [Busy, Today], less: [More, Today], than: 3}", "contrasts.C.than: unknown key"),
    ],
)  # fmt: skip
def test_invalid_contrast_is_reported_with_its_location(tmp_path, text, problem):
    with pytest.raises(InputError) as caught:
        parse_in_folder(tmp_path, f"{SCENARIO}contrasts:\n  C: {text}\n")
    (message,) = [str(refusal) for refusal in caught.value.problems]
    assert problem in message


def test_extending_scenario_adds_contrasts(tmp_path):
    (tmp_path / "base.yaml").write_text(SCENARIO + CONTRASTS)
    text = (
        "scenario: More\nextends: base.yaml\ncontrasts: {Other: {of: [Busy, Today], less: [More, Today]}}\n"
    )
    assert [contrast.name for contrast in parse_in_folder(tmp_path, text).contrasts] == [
        "Worth more when busy",
        "Other",
    ]
