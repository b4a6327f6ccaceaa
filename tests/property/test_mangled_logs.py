"""Fuzz test: a ticket log with arbitrary cells is either read or raises an InputError."""

from __future__ import annotations

from pathlib import Path

import pytest
from hypothesis import given, strategies as st
from tests.unit.calibration.logs.test_records import HEAD, make_tickets, write

from journeysim.calibration import read_log
from journeysim.errors import InputError

CELLS = [
    "", "NULL", "-1", "1e400", "nan", "9" * 20, "0000-00-00 00:00:00", "9999-12-31 23:59:59", "24:00", '"',
    "2027-02-30 09:00:00", "01/02/2027", "12:00 PM", "900", "0.5", "46447", "\x00",
    "2027-03-01T09:00:58+99:99",
]  # fmt: skip


@pytest.mark.slow
@given(
    cells=st.lists(
        st.tuples(
            st.integers(0, 39), st.integers(0, 5), st.one_of(st.sampled_from(CELLS), st.text(max_size=8))
        ),
        max_size=60,
    ),
    column=st.none() | st.tuples(st.integers(0, 5), st.sampled_from(CELLS)),
    head=st.permutations(HEAD),
)
def test_mangled_log_is_read_or_rejected(
    tmp_path_factory: pytest.TempPathFactory, cells, column, head
) -> None:
    rows = make_tickets()
    for row, at, cell in cells:
        rows[row][at] = cell.encode("utf-8", "replace").decode()
    if column is not None:
        for row in rows:
            row[column[0]] = column[1]
    path: Path = write(tmp_path_factory.getbasetemp() / "mangled.csv", rows, head=head)
    try:
        log = read_log([path])
    except InputError:
        return
    assert log.tickets["arrived"].is_sorted()
    assert log.tickets["arrived"].null_count() == 0
    assert (log.tickets["wait_s"].drop_nulls() >= 0).all()
    assert (log.tickets["service_s"].drop_nulls() >= 0).all()
