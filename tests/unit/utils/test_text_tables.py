"""Column alignment and word wrapping of text in any script."""

from __future__ import annotations

from rich.cells import cell_len

from journeysim.utils.text_tables import DEFAULT_WIDTH, DataTable, wrap_text


def test_wide_names_line_up():
    lines = DataTable(
        "Title", ["option", "wait\nmin"], [["今天", "6.1 ±0.3"], ["Today", "12.1"]]
    ).format_lines()
    assert lines == [
        "Title",
        "            wait",
        "option       min",
        "----------------",
        "今天    6.1 ±0.3",
        "Today       12.1",
    ]
    assert len({cell_len(line) for line in lines[1:]}) == 1


def test_long_name_gets_its_own_line():
    rows = [["柜台" * 60, "1"], ["short", "2"]]
    lines = DataTable("", ["option", "x" * 80], rows).format_lines()
    assert max(cell_len(line) for line in lines) <= DEFAULT_WIDTH
    assert lines[2].startswith("柜台")
    assert lines[2].endswith("…")
    assert lines[3].strip() == "1"
    assert lines[4].startswith("short")


def test_text_wraps_between_words_in_any_script():
    lines = wrap_text("柜台 " * 60 + "x" * 120)
    assert max(cell_len(line) for line in lines) <= DEFAULT_WIDTH
    assert all(line.startswith("    柜台") for line in lines[1:-1])
    assert " ".join(" ".join(lines[:-1]).split()) == " ".join(["柜台"] * 60)
    assert lines[-1].endswith("…")
    assert wrap_text("short") == ["short"]


def test_copyable_setting_is_not_wrapped():
    for setting in ("--set behaviour.churn.annual_rate=0.05", "--set 'segments.Private clients.share=0.1'"):
        assert wrap_text(f"Enter it: {setting}", "", 45) == ["Enter it:", setting]
