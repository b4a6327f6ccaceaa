"""``journeysim golden`` from end to end, on a tiny market."""

from __future__ import annotations

import json
import re

import pytest
from tests.cli.conftest import NO_EFFECT_WARNING
from tests.conftest import ROOT
from tests.support.market.maps import write_market

SEARCH = ("golden", "scenario.yaml", "--replications", "2", "--fresh", "2", "--jobs", "1")


@pytest.fixture(scope="module")
def searched(shared_cli):
    write_market(shared_cli.folder)
    return shared_cli(*SEARCH, "--months", "1", "--cost", "service.counter=123")


def test_it_answers_first_and_shows_the_best(searched):
    assert searched.returncode == 0, searched.stderr
    lines = searched.stdout.splitlines()
    assert lines[1] == "Which small improvement of Today is worth most for its cost?"
    assert lines[3].startswith("Answer ")
    assert "and 1 more" in lines
    assert "2 replications are few" in searched.stdout
    assert len(lines) <= 32
    assert max(map(len, lines)) <= 100


def test_details_are_the_ranking_the_best_again_and_the_costs(shared_cli, searched):
    detailed = shared_cli(*SEARCH, "--months", "1", "--cost", "service.counter=123", "--details")
    text = detailed.stdout
    assert text.endswith(searched.stdout)
    assert "golden point of Today. 11 small improvements, 2 replications of 1 month with" in text
    assert "The best again, on 2 fresh replications" in text
    assert "kiosk: fails 0.1 → 0.05" in text
    assert "service.counter=123 a year (as set)" in text
    assert "conditions=5000 a year for each line" in text


def test_it_says_on_stderr_what_it_does(searched):
    assert "screening: 11 improvements beside Today, 2 replications each" in searched.stderr
    assert "again in fresh worlds: " in searched.stderr


@pytest.fixture(scope="module")
def document(shared_cli, searched):
    again = shared_cli(*SEARCH, "--months", "1", "--cost", "service.counter=123", "--json")
    assert again.returncode == 0, again.stderr
    return json.loads(again.stdout)


def test_json_is_one_document_with_the_same_answer(document, searched):
    assert document["months"] == 1
    assert " ".join(document["answer"].split()) in " ".join(searched.stdout.split())
    places = {(row["lever"], row["place"]) for row in document["screening"]["ranking"]}
    assert ("attentive", "tellers") in places
    assert len(places) == 11


def test_the_costs_assumed_are_those_of_the_page(document):
    page = (ROOT / "docs/how-to/golden.md").read_text(encoding="utf-8")
    rows = re.findall(r"^\| `(\w+)` (?:\| [^|]+ ){2}\| (\d+)(%?)[^|]* \| ([^|]+) \|$", page, re.MULTILINE)
    assert len(rows) == 4
    for lever, value, share, meaning in rows:
        cost = {"value": float(value) / (100 if share else 1), "is_share": bool(share), "meaning": meaning}
        assert document["costs_assumed"][lever] == cost


def test_without_a_market_it_is_refused_with_a_hint(cli):
    done = cli("golden", "scenario.yaml")
    assert done.returncode == 2
    assert done.stderr.startswith(f"{NO_EFFECT_WARNING}scenario.yaml: a market is required")
    assert "hint: give the scenario a market" in done.stderr
    assert not (cli.folder / "runs").exists()


def test_a_wrong_cost_is_refused(cli):
    write_market(cli.folder)
    done = cli(*SEARCH, "--cost", "servise=3")
    assert done.returncode == 2
    assert "did you mean service" in done.stderr
