"""What people get wrong in a map: each message is right if it is followed."""

# ruff: noqa: E501 (one slip and one message a line read best)

from __future__ import annotations

import copy
import json
import re
from collections.abc import Iterator
from itertools import islice
from pathlib import Path
from typing import Any

import pytest
from tests.conftest import ROOT
from tests.support.example_map import EXAMPLE

from journeysim.errors import InputError
from journeysim.journey import parse_document, parse_journey, read_document

SHIPPED = sorted((ROOT / "journeys").glob("*.yaml"))

HOURS = "hours: {open: 09:00, close: 17:00, at_close: serve}"
SLIPS = {
    "percent": ("fails: 0.08", "fails: 8%", "touchpoints.kiosk.fails: a number is required, found 8%, hint: write 0.08"),
    "decimal comma": ("fails: 0.08", "fails: 0,08", "a number is required, found 0,08, hint: write 0.08"),
    "decimal comma in braces": ("{share: {regular: 0.7, vip: 0.4}", "{share: {regular: 0,7, vip: 0.4}", "needs.cash.share.regular: inside { } a comma ends the entry, found 0,7, hint: write 0.7"),
    "decimal comma of a duration": ("{mean: 21 min}", "{mean: 21,5 min}", "segments.regular.patience.exponential.mean: inside { } a comma ends the entry, found 21,5 min, hint: write 21.5 min"),
    "thousands in braces": ("margin_per_year: 9000", "margin_per_year: 9,000", "found 9,000, hint: write 9000"),
    "hours in braces": (HOURS, "hours: {mon-fri: 09:00-12:00, 14:00-17:00}", 'found 09:00-12:00, 14:00-17:00, hint: write "09:00-12:00, 14:00-17:00"'),
    "list of days in braces": ("count: {09:00: 3, 11:30: 4, 14:00: 3}", "shifts: {a: {people: 1, on: mon, wed, fri}}", "found mon, wed, fri, hint: write [mon, wed, fri]"),
    "hours in two parts": (HOURS, 'hours: {mon-fri: "9-12, 14-17"}', "found 9-12, 14-17, hint: write 09:00-12:00, 14:00-17:00"),
    "people with their unit": ("cost_per_hour: 60", "cost_per_hour: 1,200 元", "a number is required, found 1,200 元, hint: write 1200"),
    "time with a dot": ("open: 09:00", "open: 8.30", "hours.open: a time of day HH:MM is required, found 8.3, hint: write 08:30"),
    "time in the afternoon": ("close: 17:00", "close: 5:30 PM", "found 5:30 PM, hint: write 17:30"),
    "time with seconds": ("close: 17:00", "close: '17:30:00'", "found 17:30:00, hint: write 17:30"),
    "time as Excel keeps it": ("open: 09:00", "open: 0.354166667", "hint: write 08:30"),
    "tab": ("    stage: Advise", "\tstage: Advise", "a tab in the indentation, hint: indent with spaces"),
    "indentation": ("    kano: attractive", "   kano: attractive", "this line is indented differently from the others at its level, found 3 spaces, hint: write 4 spaces before it, as in line"),
    "full-width colon": ("journey: City branch", "journey： City branch", "map.yaml:1:8: a full-width mark, found ： (U+FF1A), hint: write journey: City branch"),
    "full-width comma": ("open: 09:00, close", "open: 09:00， close", "a full-width mark, found ， (U+FF0C), hint: write hours: {open: 09:00, close: 17:00, at_close: serve}"),
    "full-width colon in braces": ("close: 17:00,", "close： 17:00,", "found ： (U+FF1A), hint: write hours: {open: 09:00, close: 17:00, at_close: serve}"),
    "full-width comma in a list": ("[vip_line, counter_line]", "[vip_line，counter_line]", "unknown queue, found vip_line，counter_line, hint: write vip_line, counter_line"),
    "two keys on a line": ("  vip_counter:\n    stage: Transact", "  vip_counter: stage:\n    Transact", "two keys on a line, hint: put stage on the next line"),
    "semicolon": ("open: 09:00, close", "open: 09:00; close", "a semicolon between entries, found ;, hint: write hours: {open: 09:00, close: 17:00, at_close: serve}"),
    "copied fence": ("journey: City branch", "```yaml\njourney: City branch", "map.yaml:1:1: this mark is not part of the map, found ```, hint: delete this line"),
    "curly quotes": ("journey: City branch", "journey: “City: branch”", "a curly quotation mark, found “, hint: write journey: \"City: branch\""),
    "no space after a colon": ("journey: City branch", "journey:City branch", "a colon without a space after it, hint: write journey: City branch"),
    "no space after a time": ("{09:00: 3, 11:30: 4", "{09:00:3, 11:30:4", "a colon without a space after it, hint: write count: {09:00: 3, 11:30: 4, 14:00: 3}"),
    "no colon": ("journey: City branch", "journey City branch", "map.yaml:1:1: a key without a colon, found journey City branch, hint: write a colon and a space after the key"),
    "no colon before hours": ("    count: {09:00: 3", "    count {09:00: 3", "a key without a colon, hint: write count: {09:00: 3, 11:30: 4, 14:00: 3}"),
    "no end of a quotation": ("currency: CNY", 'currency: "CNY', 'map.yaml:3:11: a quotation mark that is not closed, hint: write currency: "CNY"'),
    "no end of a list": ("serves: [vip_line, counter_line]", "serves: [vip_line, counter_line", "a bracket that is not closed, hint: write serves: [vip_line, counter_line]"),
    "a bracket too many": ("serves: [vip_line, counter_line]", "serves: [vip_line, counter_line]]", "a bracket too many, found ], hint: write serves: [vip_line, counter_line]"),
    "text that begins with a bracket": ("journey: City branch", "journey: [City] branch", "a text that begins with a bracket, hint: write journey: \"[City] branch\""),
    "colon in a text": ("journey: City branch", "journey: City: branch", 'a second colon in an entry, hint: write "City: branch" if it is text, otherwise {City: branch}'),
    "days in braces": ("day_of_week: {", "day_of_week: {thu, fri: 1.6, ", "arrivals.day_of_week.thu: inside { } a comma ends the entry, hint: put `thu, fri: …` on a line of its own"),
}  # fmt: skip


@pytest.mark.parametrize("name", SLIPS)
def test_slip_is_named_with_what_to_write(name: str) -> None:
    old, new, words = SLIPS[name]
    assert EXAMPLE.count(old) == 1
    with pytest.raises(InputError) as caught:
        parse_journey(EXAMPLE.replace(old, new), "map.yaml")
    assert words in str(caught.value)
    assert len(caught.value.problems) == 1


def without_comment(line: str) -> str:
    """A line without its comment, and with one space after its key."""
    return re.sub(": +", ": ", re.split(r"(?:^|\s)#", line)[0].rstrip())


KEY = r"^(\s*(?:- )?[^\s:\"'{#][^:]*)"
DAMAGE = {
    "no space": (KEY + r": +(?=[^\s#])", r"\1:"),
    "full-width colon": (KEY + r":(?= *[^\s#])", "\\1\uff1a"),
    "no space in braces": (r"({[^\s:]*[a-z]): +", r"\1:"),
    "full-width comma in braces": (r"(\d), (?=[a-z])", "\\1\uff0c"),
    "no end of brackets": (r"[}\]]$", ""),
}
"""What goes wrong on one line or on many, as a pattern and what stands in its place."""


def damaged(lines: list[str], name: str) -> dict[int, str]:
    """Lines of a map with a slip on each, by number, where there can be one."""
    pattern, wrong = DAMAGE[name]
    written = {number: re.sub(pattern, wrong, line, count=1) for number, line in enumerate(lines, 1)}
    return {number: line for number, line in written.items() if line != lines[number - 1]}


@pytest.mark.slow
@pytest.mark.parametrize("name", DAMAGE)
@pytest.mark.parametrize("text", [EXAMPLE, (ROOT / "journeys/wangdian.yaml").read_text("utf-8")])
def test_a_slip_is_found_in_its_own_line_with_the_line_as_it_should_be(text: str, name: str) -> None:
    """Wherever it is: the parser gives up on a later line, or takes the line for text."""
    lines = [without_comment(line) for line in text.splitlines()]
    for number, wrong in damaged(lines, name).items():
        with pytest.raises(InputError) as caught:
            parse_journey("\n".join([*lines[: number - 1], wrong, *lines[number:]]), "map.yaml")
        (problem,) = caught.value.problems
        assert problem.line == number, wrong
        if "time of day" not in problem.problem:
            assert problem.hint == f"write {lines[number - 1].strip()}"


@pytest.mark.slow
@pytest.mark.parametrize("name", ["no space", "full-width colon"])
@pytest.mark.parametrize("file", [*SHIPPED, ROOT / "scenarios/lunch-hour.yaml"], ids=lambda file: file.stem)
def test_all_slips_of_a_file_are_told_at_once(file: Path, name: str) -> None:
    lines = file.read_text("utf-8").splitlines()
    wrong_lines = damaged(lines, name)
    with pytest.raises(InputError) as caught:
        parse_document("\n".join(wrong_lines.get(number, line) for number, line in enumerate(lines, 1)), "m")
    hints = {problem.line: re.sub(": +", ": ", problem.hint) for problem in caught.value.problems}
    assert hints == {number: f"write {without_comment(lines[number - 1]).strip()}" for number in wrong_lines}


def test_all_keys_on_the_line_of_another_are_told_at_once() -> None:
    text = EXAMPLE.replace("  vip_counter:\n    stage:", "  vip_counter: stage:\n   ").replace(
        "  adviser:\n    stage:", "  adviser: stage:\n   "
    )
    with pytest.raises(InputError) as caught:
        parse_journey(text, "map.yaml")
    assert [problem.problem for problem in caught.value.problems] == ["two keys on a line"] * 2


def test_all_tabs_are_told_at_once_but_a_flood_is_counted() -> None:
    with pytest.raises(InputError) as caught:
        parse_journey(EXAMPLE.replace("\n  ", "\n\t"), "map.yaml")
    indented = [number for number, line in enumerate(EXAMPLE.splitlines(), 1) if line.startswith("  ")]
    assert [problem.line for problem in caught.value.problems] == indented
    *told, last = caught.value.in_language("zh").splitlines()
    assert len(told) == 10
    assert last == f"map.yaml:{indented[10]}:1: 缩进用了制表符，从这里起还有 {len(indented) - 10} 处"


def kinds_of_keys(data: Any, loc: tuple[Any, ...] = ()) -> Iterator[tuple[Any, ...]]:
    """One location of every kind of key: entries under names of the planner's own count as alike."""
    entries = data.items() if isinstance(data, dict) else enumerate(data) if isinstance(data, list) else ()
    for key, value in entries:
        if not isinstance(key, int):
            yield (*loc, key)
        yield from kinds_of_keys(value, (*loc, key))


def blanked(data: Any, loc: tuple[Any, ...]) -> str:
    """The map with nothing after one key."""
    data = copy.deepcopy(data)
    holder = data
    for part in loc[:-1]:
        holder = holder[part]
    holder[loc[-1]] = "BLANK"
    return json.dumps(data, ensure_ascii=False, indent=1).replace('"BLANK"', "")


def assert_refused_at(data: Any, loc: tuple[Any, ...], folder: Path) -> None:
    with pytest.raises(InputError) as caught:
        parse_journey(blanked(data, loc), "map.yaml", folder)
    assert any("nothing follows this key" in problem.problem for problem in caught.value.problems), loc


@pytest.mark.slow
@pytest.mark.parametrize("file", SHIPPED, ids=lambda file: file.stem)
def test_a_map_with_nothing_after_a_key_is_refused_at_that_key(file: Path, tmp_path: Path) -> None:
    """Of every kind of key one; `test_every_key_of_every_map_may_be_blank` takes all."""
    data = read_document(file).data
    own_names = {
        name for key in ("segments", "needs", "staff", "queues", "touchpoints") for name in data.get(key, ())
    }
    kinds = {}
    for loc in kinds_of_keys(data):
        # Times of day and dates are alike as well.
        alike = ("*" if part in own_names or str(part)[0].isdigit() else part for part in loc)
        kinds.setdefault(tuple(alike), loc)
    for loc in kinds.values():
        assert_refused_at(data, loc, tmp_path)


def test_a_bracket_closed_too_early_is_told_in_order_and_not_as_indentation() -> None:
    text = "journey: A\narrivals:\n  # a comment\n  per_hour: {09:00: 1, 2}3:30: 34}\n"
    with pytest.raises(InputError) as caught:
        parse_journey(text, "map.yaml")
    problems = caught.value.problems
    assert [problem.line for problem in problems] == [4, 4]
    assert problems[0].column < problems[1].column
    assert not any("indented" in problem.problem for problem in problems)


@pytest.mark.claims
@pytest.mark.parametrize("file", SHIPPED, ids=lambda file: file.stem)
def test_every_key_of_every_map_may_be_blank(file: Path, tmp_path: Path) -> None:
    """With the first lines of the files that a map names, as reading whole logs a thousand times takes long."""
    for source in (file.parent / "data").glob("*.csv"):
        copy = tmp_path / "data" / source.name
        copy.parent.mkdir(exist_ok=True)
        with source.open(encoding="utf-8") as lines:
            copy.write_text("".join(islice(lines, 30)), encoding="utf-8")
    data = read_document(file).data
    for loc in kinds_of_keys(data):
        assert_refused_at(data, loc, tmp_path)
