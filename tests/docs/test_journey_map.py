"""Tests that the journey map reference pages match the program."""

from __future__ import annotations

import json
import re
from datetime import date

import pytest
from tests.conftest import ROOT
from tools.reference import PAGES, render_lesson_reference, render_pages, render_schema_reference

from journeysim.branch.engines.steps import OUTCOMES
from journeysim.calibration.maps.bank_folder import BankSettings
from journeysim.errors import InputError
from journeysim.journey.load import parse_journey
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.json_schema import build_journey_schema
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.reader import parse_document
from journeysim.teach.lesson import build_lesson_schema

PAGE = (ROOT / "docs" / "reference" / "journey-map.md").read_text(encoding="utf-8")
KEYS = PAGES["journey"].read_text(encoding="utf-8")
SHORT_MAP, CALENDAR, PENSION_DAY, _OUT_OF_HOURS, PEOPLE, *_ = re.findall(r"(?s)```yaml\n(.*?)```", PAGE)
FULL_MAP = """\
journey: One counter
hours: {open: 09:00, close: 17:00}
segments:
  regular: {share: 1}
needs:
  cash: {share: 1, start: counter}
arrivals:
  per_hour: 20
staff:
  tellers: {count: 2, serves: [line]}
queues:
  line: {}
touchpoints:
  counter:
    stage: Transact
    queue: line
    service_time: {gamma: {mean: 5 min, cv: 0.7}}
"""


@pytest.mark.slow
@pytest.mark.parametrize("page", PAGES)
def test_generated_reference_is_up_to_date(page: str) -> None:
    assert PAGES[page].read_text(encoding="utf-8") == render_pages()[page], "run: make reference"


def test_reference_lists_every_key_once_per_kind() -> None:
    text = render_schema_reference(build_journey_schema())
    for name in Journey.model_fields:
        assert f"`{Journey.model_fields[name].alias or name}" in text
    sections = re.findall(r"^## (.+)$", text, re.MULTILINE)
    assert len(sections) == len(set(sections))
    links = set(re.findall(r"\]\(#(.+?)\)", text))
    assert links <= {section.lower().replace(" ", "-") for section in sections}


def test_reference_lists_every_key_of_lessons_and_banks() -> None:
    listed = set(re.findall(r"^- [*\[]*`(\w+)", render_lesson_reference(), re.MULTILINE))
    assert {*build_lesson_schema()["properties"], *BankSettings.model_fields} <= listed


def test_smallest_map_runs_without_a_warning() -> None:
    assert parse_journey(SHORT_MAP, "page").warnings == parse_journey(FULL_MAP, "page").warnings == ()


def test_calendar_example_behaves_as_described() -> None:
    data = {**parse_document(FULL_MAP, "page").data, **parse_document(CALENDAR, "page").data}
    journey = parse_journey(json.dumps(data), "page")
    assert journey.roster_on("tellers", date(2027, 2, 10))[-1] == (1050, 0)
    assert journey.per_hour_on(date(2027, 2, 10))[0] == (510, 24)
    assert journey.hours_on(date(2027, 12, 24)) is None


def test_pension_day_example_behaves_as_described() -> None:
    data = {**parse_document(FULL_MAP, "page").data, **parse_document(PENSION_DAY, "page").data}
    journey = parse_journey(json.dumps(data), "page")
    usual, peak = (journey.per_hour_on(date(2027, 1, day))[0][1] for day in (14, 15))
    assert peak == pytest.approx(1.3 * usual)


def test_leave_example_behaves_as_described() -> None:
    staff = parse_document(PEOPLE, "page").data
    journey = Journey.model_validate({**parse_document(FULL_MAP, "page").data, **staff})
    tellers = journey.staff["tellers"]
    away = [name for name in journey.people if tellers.is_away(name, journey.calendar, date(2027, 2, 8))]
    assert away == ["Anna", "Eva"]
    assert journey.people["Anna"].keys


def test_documented_outcomes_exist() -> None:
    assert {"served", "reneged"} <= set(OUTCOMES)
    assert all(f"`{name}`" in KEYS for name in ("served", "reneged"))


@pytest.mark.parametrize("name", ["leave", "none", "other"])
def test_documented_reserved_names_are_rejected(name: str) -> None:
    assert f"`{name}`" in PAGE
    with pytest.raises(InputError, match=f"{name} is a reserved name"):
        parse_journey(FULL_MAP.replace("tellers", name), "page")


@pytest.mark.parametrize("line", re.findall(r"^- `(\w+): .*?`: (.*\{\w+, \w+\}.*)$", KEYS, re.MULTILINE))
def test_documented_distribution_parameters_are_accepted(line: tuple[str, str]) -> None:
    family, text = line
    values = {"cv": 0.5, "sigma": 0.4, "shape": 2, "low": "1 min", "sd": "1 min", "k": 3}
    values |= {"values": [2, 3], "unit": "min"}
    for way in re.findall(r"\{(\w+), (\w+)\}", text):
        Distribution.model_validate({family: {name: values.get(name, "5 min") for name in way}})


def test_quoted_error_messages_match_the_program() -> None:
    text = FULL_MAP.replace("count: 2", "count: -3").replace("gamma", "gama")
    with pytest.raises(InputError) as caught:
        parse_journey(text.replace("tellers", "machines"), "map.yaml")
    messages = [re.sub(r":\d+:\d+:", ":", text) for text in caught.value.list_messages("en")]
    shown = re.findall(r"^error: (map\.yaml):\d+:\d+(:.*(?:\nhint: .*)?)$", PAGE, re.MULTILINE)
    assert ["".join(line) for line in shown] == messages


def test_endless_loop_between_two_queues_is_rejected() -> None:
    ways = [("if_abandoned", "patience: {constant: 5 min}"), ("if_rejected", "capacity: 3")]
    for key, setting in ways:
        text = FULL_MAP.replace("line: {}", f"line: {{{setting}}}")
        second = f"{{stage: Transact, queue: line, service_time: {{constant: 1 min}}, {key}: counter}}"
        text += f"    {key}: second\n  second: {second}\n"
        with pytest.raises(InputError, match="customers on this route never leave"):
            parse_journey(text, "page")


@pytest.mark.parametrize("path", ["staff.tellers.count", "touchpoints.counter.failure_rate"])
def test_documented_paths_can_be_set(path: str) -> None:
    value = 1 if path.endswith("count") else 0.5
    assert parse_journey(FULL_MAP, "page").patched({path: value}).document.data
