"""The text of a run's tables, without starting a command."""

from __future__ import annotations

import re

from journeysim.cli.texts.tables import TableRequest


def format_run_tables(run) -> str:
    """Return what ``--table all`` prints between the answer and the names of the tables."""
    return TableRequest.parse(False, ["all"], as_json=False).format(run, "").rpartition("\n")[0]


def read_row(answer: str, label: str) -> list[str]:
    """Return the cells of a row of a printed answer, without marks of chance and thousands separators."""
    cells = re.search(rf"  {label}.*?  (.+)", answer)[1]
    return re.sub("[?,]", "", cells).split()
