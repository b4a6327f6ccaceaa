"""The manual, examples, schemas and generated files show only the current names of keys."""

import json
import re
from pathlib import Path

import pytest
from tests.support.commands import journeysim

from journeysim.journey.schema.json_schema import build_journey_schema
from journeysim.journey.yaml.spelling import respell_text
from journeysim.market.parameters.presets import build_behaviour_schema
from journeysim.scenario.scenario import build_scenario_schema
from journeysim.teach import build_lesson_schema

pytestmark = pytest.mark.rough_npv

ROOT = Path(__file__).parents[2]
FORMER_NAME = re.compile(
    r"\b(?:burn_in_months|if_reneged|first_day(?!`, `last_day)|sold_if_satisfied|first_months|by_strength)\b"
    r"|\b(?:leaving|telling)\.(?!md\b)[a-z]\w+|\b(?:arrivals\.scale|money\.(?:discount|acquisition))\b"
    r"|\b(?:staff|touchpoints|segments|queues)\.\w+\.(?:sick|attentive|service|fails|sold|calls|conditions)\b"
    r"|(?<![\w.])(?:service: \{(?:constant|exponential|gamma|lognormal|by_need)|rules: \{"
    r"|(?:fails|sick|sold|attentive|heard): \d|worlds: (?:none|random))"
)
"""The former names that cannot be mistaken for ordinary words or for the keys of results."""


def find_files(*patterns):
    return sorted(path for pattern in patterns for path in ROOT.glob(pattern))


def test_examples_and_presets():
    files = find_files("journeys/*.yaml", "scenarios/*.yaml", "lessons/*.yaml", "src/*/market/presets/*.yaml")
    texts = {path.name: path.read_text(encoding="utf-8") for path in files}
    assert len(texts) > 30
    assert [
        name for name, text in texts.items() if respell_text(text) != text or FORMER_NAME.search(text)
    ] == []


@pytest.mark.slow
def test_manual_and_notebooks():
    files = set(find_files("README*.md", "docs/**/*.md", "notebooks/*.ipynb", "journeys/**/*.md"))
    files -= {ROOT / "docs/reference/results.md"}  # lists the former names
    found = {path.name: FORMER_NAME.findall(path.read_text(encoding="utf-8")) for path in files}
    assert {name: names for name, names in found.items() if names} == {}


@pytest.mark.parametrize(
    "build", [build_journey_schema, build_scenario_schema, build_lesson_schema, build_behaviour_schema]
)
def test_schemas(build):
    assert FORMER_NAME.findall(json.dumps(build(), ensure_ascii=False)) == []


@pytest.mark.slow
def test_printed_and_written(tmp_path):
    lines = (
        "assumptions",
        "new ours",
        "run lunch-hour --months 1 --set market.warm_up_months=1 --replications 2 --jobs 1 --report",
    )
    printed = [journeysim(*line.split(), folder=tmp_path) for line in lines]
    assert [done.returncode for done in printed] == [0, 0, 0]
    files = [path for suffix in ("yaml", "html") for path in tmp_path.rglob(f"*.{suffix}")]
    texts = [done.stdout + done.stderr for done in printed] + [
        each.read_text(encoding="utf-8") for each in files
    ]
    assert len(files) > 3
    assert FORMER_NAME.findall("\n".join(texts)) == []
