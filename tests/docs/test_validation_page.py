"""The computed tables of docs/explanation are those of their tool, and say what the pages say of them."""

from __future__ import annotations

import re

import pytest
from bench.speed_page import PAGE as SPEED, load_newest_results, render_speed_page
from tools.validation import PAGES, QUEUES, TABLES, read_published_table, render_table


def rows(name: str) -> list[list[str]]:
    """Cells of the rows of a table on the page, its head left out."""
    return [
        [cell.strip() for cell in line.strip("|").split("|")]
        for line in read_published_table(name).splitlines()[2:]
    ]


def number(cell: str) -> float:
    return float(re.sub(r"[%,+]", "", cell.split("±", maxsplit=1)[0]).replace("−", "-"))


def half_width(cell: str) -> float:
    return float(cell.split("±")[1])


def test_every_table_of_the_tool_is_on_a_page_and_no_other() -> None:
    pages = "".join(page.read_text(encoding="utf-8") for page in PAGES.glob("*.md"))
    assert sorted(re.findall(r"<!-- table: (\w+) -->", pages)) == sorted(TABLES)
    assert pages.count("<!-- end -->") == len(TABLES)
    assert [row[0] for row in rows("queues")] == list(QUEUES)


def test_theory_lies_where_the_intervals_say() -> None:
    """Within 1.75 half-widths, some 3.5 standard errors, as the tests of the theory ask; most within one."""
    pairs = [(row[1], row[2]) for row in rows("queues")] + [(row[3], row[4]) for row in rows("queues")]
    pairs += [(row[1], row[2]) for row in rows("cascades") + rows("outbreaks")]
    gaps = [abs(number(theory) - number(found)) / half_width(found) for theory, found in pairs]
    assert max(gaps) < 1.75
    assert sum(gap > 1 for gap in gaps) <= len(gaps) / 6


def test_intervals_and_selections_keep_what_they_promise() -> None:
    for row in rows("coverage"):
        assert 94 <= number(row[2]) <= 96
    for row in rows("selection"):
        assert number(row[2]) >= 95
    runs = {(row[0], row[1]): number(row[3]) for row in rows("selection")}
    assert all(runs[name, "common"] < runs[name, "independent"] for name, _ in runs)


@pytest.mark.claims
@pytest.mark.parametrize("name", ["cascades", "outbreaks", "clustering", "training"])
def test_the_numbers_come_out_again(name: str) -> None:
    assert render_table(name) == read_published_table(name), f"renew it: python tools/validation.py {name}"


def test_what_service_training_teaches_comes_out_of_the_town() -> None:
    """A number lies where the interval says, as of the other tables; a range holds what came out."""
    taught = {row[0]: (row[1], number(row[2]), half_width(row[2])) for row in rows("training")}
    assert len(taught) == 6
    for name, (said, found, half) in taught.items():
        if " to " in said:
            low, high = map(float, said.split(" to "))
            assert low < found < high, name
        else:
            assert abs(found - float(said)) < 1.75 * half, name


def test_what_is_said_of_both_presets() -> None:
    found = {label: [number(cell) for cell in cells] for label, *cells in rows("presets")}
    good, bad = found["told of good visits, in thousands"], found["told of bad visits, in thousands"]
    assert all(g > 2 * b for g, b in zip(good, bad, strict=True))
    stay = "stayed through the year"
    for teller, answer in zip(
        found[f"Fifth teller at lunch: {stay}"], found[f"Complaints resolved fast: {stay}"], strict=True
    ):
        assert teller > answer > 0


def test_the_page_on_speed_shows_what_was_measured_last() -> None:
    assert SPEED.read_text(encoding="utf-8") == render_speed_page(load_newest_results())
