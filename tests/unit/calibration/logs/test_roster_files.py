"""The team column and twelve-hour times of a roster that is given to ``fit``."""

from __future__ import annotations

from datetime import date

import numpy as np
import polars as pl
import pytest

from journeysim.calibration.estimation.presence import Presence
from journeysim.calibration.logs.roster_files import read_roster_presence

GROUPS = {"cash": ["cash line"], "advice": ["advice line"]}
INFERRED = Presence(tuple(GROUPS), (date(2027, 3, 1),), 9 * 3600, np.ones((2, 1, 96)))
SERVICES = pl.DataFrame({"server": ["Ann", "Cy"], "line": ["cash line", "advice line"], "served": True})


def read(tmp_path, text):
    """Return the people in each group at 10:00 and at 14:00, and the notes."""
    (tmp_path / "roster.csv").write_text(text, encoding="utf-8")
    presence = read_roster_presence(tmp_path / "roster.csv", SERVICES, INFERRED, GROUPS)
    return presence.people[:, 0, [12, 60]].tolist(), "\n".join(presence.notes)


@pytest.mark.parametrize(
    "text",
    [
        "team,name,mon,tue\nSchalter,A,9-17,9-17\nSchalter,B,1-5,1-5\nBeratung,C,9-12,9-12\n",
        "team,name,mon,tue\nRed,Ann,9-17,9-17\nRed,Bo,1-5,1-5\nBlue,Cy,9-12,9-12\n",
        "date,team,person,from,to\n2027-03-01,cash,A,9,5\n2027-03-01,cash,B,1,5\n2027-03-01,advice,C,9,12\n",
        (
            "date,team,from,people\n2027-03-01,Tellers,09:00,1\n2027-03-01,Tellers,13:00,2\n"
            "2027-03-01,Advisers,09:00,1\n2027-03-01,Advisers,12:00,0\n"
        ),
    ],
    ids=["by kind", "by members", "row per shift", "row per change"],
)
def test_teams_assign_rows_to_staff_groups(text, tmp_path):
    people, notes = read(tmp_path, text)
    assert people == [[1, 2], [1, 0]]
    assert "is counted under advice" in notes


def test_a_team_without_a_group_is_left_out_and_named(tmp_path):
    people, notes = read(
        tmp_path, "team,name,mon,tue\ncash,A,9-17,9-17\nadvice,B,9-17,9-17\nIT,C,9-17,9-17\n"
    )
    assert people == [[1, 1], [1, 1]]
    assert notes.endswith("they match no staff group or server in the log: IT")


def test_all_rows_count_if_no_team_matches(tmp_path):
    people, notes = read(tmp_path, "team,name,mon,tue\nRed,A,9-17,9-17\nBlue,B,9-17,9-17\n")
    assert people == [[1, 1], [1, 1]]
    assert "all teams are counted: Red, Blue" in notes
