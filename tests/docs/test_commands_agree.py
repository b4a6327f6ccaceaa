"""Tests that the commands agree, or say why not, on the scenarios of the README and the guide."""

from __future__ import annotations

import json
import re
import shlex
from unittest import mock

import pytest
from tests.conftest import ROOT
from tests.support.commands import journeysim
from tests.support.docs.blocks import blocks
from tests.support.shortcuts import repeat_last_reported_month

from journeysim.search import SelectionRule

pytestmark = pytest.mark.slow

SCENARIOS = {
    f"{source}-{block.written_to.removesuffix('.yaml')}": block.text
    for source, page in {"readme": "README.md", "guide": "docs/how-to/write-a-map.md"}.items()
    for block in blocks(ROOT / page)
    if block.written_to
}
REPLICATIONS = 5
SMALLER = {
    "readme-branch": {
        "4000, months: 12": "400, months: 1, warm_up_months: 1",
        "  patience:": "  hours: {tue: 09:00-13:00}\n  patience:",
    },
    "guide-branch": {"market: {.*}": "days: 7", "day_factor: .*": ""},
    "guide-mortgage": {"options:": "days: 14\noptions:", "-60 days": "-20 days", "6 per day": "3 per day"},
    "guide-branches": {
        "months: 12": "months: 1\n  warm_up_months: 1",
        r"(customers: \d+)0": r"\1",  # a tenth of the customers
        "patience:": "hours: {tue: 09:00-13:00}\n  patience:",  # and of the opening hours
        "arrivals: 120 per day": "arrivals: 60 per day",
        "arrivals: 80 per day": "arrivals: 40 per day",
        "arrivals: 20 per day": "arrivals: 10 per day",
    },
    "guide-hotline": {
        "mon-sat: 08:00-18:00": "tue: 08:00-12:00",
        "{per_day: 480.*}": "192 per day",
        "at least 80%": "at least 82%\ndays: 14",  # which differs from the default of `roster`
    },
}
VARIED = {"guide-mortgage": "interview", "guide-hotline": "call"}


class BriefRule(SelectionRule):
    """A rule with the replications of the run. Only the guarantee needs 20."""

    def __init__(self, lead, *_):
        super().__init__(lead, first=REPLICATIONS, at_most=REPLICATIONS)

    def faults(self, options, min_first=REPLICATIONS):
        return SelectionRule(self.lead).faults(options, min_first)


class Reader:
    """Somebody who has copied a scenario into a folder."""

    def __init__(self, name, folder):
        self.folder, text = folder, SCENARIOS[name]
        for pattern, smaller in SMALLER[name].items():
            text, count = re.subn(pattern, smaller, text)
            assert count, pattern
        (folder / "my copy.yaml").write_text(f"{text}\nreplications: {REPLICATIONS}\n", encoding="utf-8")

    def type(self, *words):
        done = journeysim(*words, folder=self.folder)
        assert done.returncode == 0, (words, done.stderr)
        return done.stdout

    def ask(self, command, flags=""):
        """Return a command's text and document, after pasting every next step that it prints."""
        text = self.type(command, "my copy.yaml", "--jobs", "1", "-o", "answer.json", *flags.split())
        document = json.loads((self.folder / "answer.json").read_text(encoding="utf-8"))
        (self.folder / "answer.json").unlink()
        for step in re.findall(r"(?m)\bjourneysim (?!fit$)(.+)$", text):  # `fit` needs a bank's records
            self.type(*shlex.split(step), *["--jobs", "1"] * step.startswith("sensitivity"))
        for folder in re.findall(r"(?m)saved in (.+)$", text):
            assert (self.folder / folder).exists()
        return " ".join(text.split()), document


@pytest.mark.usefixtures("short_warm_up", "with_reuse")
@pytest.mark.parametrize("name", SCENARIOS)
def test_commands_agree_or_say_why_not(name, tmp_path):
    reader = Reader(name, tmp_path)
    chosen = reader.ask("run")[1]["recommendation"]["option"]
    asked = json.loads(reader.type("run", "my copy.yaml", "--jobs", "1", "--ask", "wait", "--json"))
    assert asked["recommendation"]["option"] == chosen

    with mock.patch("journeysim.search.SelectionRule", BriefRule):
        text, selected = reader.ask("best")
    assert selected["best"] == (chosen or "Today") or (chosen is None and "leaving out" in text)

    if name == "guide-branches":
        refused = journeysim("roster", "my copy.yaml", folder=tmp_path)
        assert refused.returncode == 2
        assert "only one branch at a time" in refused.stderr
    else:
        text, _ = reader.ask("roster", "--replications 2 --confirm-replications 2 --shifts 3h,4h")
        assert ("82% in 30 s" if name == "guide-hotline" else "80% in ") in text

    varied = f"touchpoints.{VARIED.get(name, 'counter')}.service_time"
    small_cube = mock.patch("journeysim.search.sensitivity_analysis.HYPERCUBE_SIZE", REPLICATIONS)
    with small_cube, repeat_last_reported_month():  # only the wording is checked
        text, _ = reader.ask("sensitivity", f"--replications 2 --vary {varied}")
    assert "not an option's gain" in text
    assert "--option" in text


def test_budget_prints_its_next_step_on_one_line(tmp_path):
    flags = "--budget 90000 --replications 2 --confirm-replications 2 --runs-dir a-folder-with-a-long-name"
    text, _ = Reader("guide-hotline", tmp_path).ask("optimise", flags)
    assert "journeysim report a-folder-with-a-long-name" in text
