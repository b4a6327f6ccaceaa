"""The answer fits on a screen."""

from __future__ import annotations

import shutil
import sys
from dataclasses import replace
from pathlib import Path

import pytest
from rich.cells import cell_len
from tests.support.synthetic_runs import made_run

from journeysim.cli.guard import format_command
from journeysim.cli.printed_answer import MAX_LINES, format_answer
from journeysim.language import use_language


@pytest.fixture(scope="module")
def of_29_options():
    options = "".join(
        f"  Option {number}: {{set: {{staff.tellers.count: {number}}}}}\n" for number in range(2, 30)
    )
    return made_run(
        f"{options}  Today: {{}}\nbaseline: Today\n",
        {"Option 29": {"worth_3_years": (216_000, 2e4)}},
        months=12,
    )


@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize("width", [80, 100])
def test_the_answer_fits_on_a_screen_however_many_options_there_are(of_29_options, language, width):
    with use_language(language):
        lines = format_answer(of_29_options, width).splitlines()
    assert len(lines) <= MAX_LINES
    assert max(map(cell_len, lines)) <= width
    assert all(any(line.startswith(name) for line in lines) for name in ("Option 29 ", "Today "))


@pytest.mark.parametrize(("satisfied", "explanations"), [(0.05, 0), (0, 1)])
def test_what_same_means_is_said_only_where_a_table_says_it(satisfied, explanations):
    change = {
        "wait_within_target_fraction": (0.08, 1e-3), "wait_p90_min": (-3, 0.1),
        "reneged_fraction": (-0.02, 1e-3), "good_visits_fraction": (satisfied, 0),
        "staff_cost_per_day": (120, 0),
    }  # fmt: skip
    run = made_run("  Today: {}\n  Fifth teller: {}\n", {"Fifth teller": change})
    assert format_answer(run).count('"same" means') == explanations


def _rests_on(run, **more):
    printed = format_answer(run, 100, **more)
    return printed[printed.index("Rests on") :].partition("\nMore ")[0].splitlines()


@pytest.mark.parametrize("months", [0, 12])
def test_what_an_answer_rests_on_takes_two_lines_and_the_rest_stands_with_the_details(months):
    worlds = {"leaving": [0.03, 0.2] * 8, "margin": [0.5, 1.5] * 8} if months else None
    options = "  Today: {}\n  Fifth teller: {}\n"
    run = made_run(options, {}, months=months, replications=16, worlds=worlds)
    short, full = (_rests_on(run, below_tables=in_full) for in_full in (False, True))
    assert len(short) == 2
    assert '"same" means no clear difference' in short[0]
    assert "assumed" in short[1]
    assert "the same customers in every option" in " ".join(map(str.strip, full))


def test_what_limits_an_answer_stays_in_place_of_what_it_assumes():
    few = _rests_on(made_run("  Today: {}\n  Fifth teller: {}\n", {}, replications=3))
    assert [line.strip() for line in few[1:]] == ["so few runs can mislead: ask for more with --replications"]


def test_commands_can_be_copied_where_a_folder_has_a_space(of_29_options):
    lines = format_answer(replace(of_29_options, folder=Path("my runs/lunch"))).splitlines()
    assert lines[-1].endswith("journeysim sensitivity 'my runs/lunch'")


def test_a_command_to_copy_names_the_program_as_it_was_called_unless_it_is_on_the_path(monkeypatch):
    monkeypatch.setattr(sys, "argv", [".venv/bin/journeysim", "run", "x.yaml"])
    monkeypatch.setenv("PATH", "")
    assert format_command("report", Path("runs/my run")) == ".venv/bin/journeysim report 'runs/my run'"
    monkeypatch.setattr(shutil, "which", lambda name: f"/usr/bin/{name}")
    assert format_command("report", "runs/a") == "journeysim report runs/a"
