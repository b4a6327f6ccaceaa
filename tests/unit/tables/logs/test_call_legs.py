"""Merging the legs of a phone call into one ticket."""

from datetime import datetime, timedelta

import polars as pl

from journeysim.tables.logs.ticket_log import IS_LEG_COLUMN, _join_call_legs


def test_a_call_belongs_to_the_agent_who_talked_longest_if_every_leg_is_answered(tmp_path):
    times = [datetime.fromisoformat("2027-03-01 09:00") + timedelta(minutes=10 * leg) for leg in range(40)]
    legs = pl.DataFrame(
        {
            "id": ["first", "second"] * 20,
            "server": [f"agent {leg}" for leg in range(40)],
            "arrived": times,
            "started": times,
            "service": [300.0 if leg in (6, 33) else 60.0 + leg for leg in range(40)],
            IS_LEG_COLUMN: True,
        }
    )
    calls = _join_call_legs(legs, tmp_path)
    assert calls.select("id", "server").rows() == [("first", "agent 6"), ("second", "agent 33")]
