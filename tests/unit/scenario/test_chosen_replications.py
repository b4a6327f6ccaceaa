"""A number of replications that somebody chose survives a change of the simulated time."""

from __future__ import annotations

import pytest

from journeysim.cli.terminal import read_scenario

MAP = """\
journey: Desk
arrivals: 2 per hour
staff: {clerks: 1}
touchpoints:
  desk: {served_by: clerks, service_time: 5 min}
"""


@pytest.mark.parametrize(("chosen", "expected"), [(30, 30), (7, 7), (None, 5)])
def test_days_keep_chosen_replications_even_if_they_were_the_default(tmp_path, chosen, expected):
    (path := tmp_path / "desk.yaml").write_text(MAP)
    assert read_scenario(path).replications == 30
    assert read_scenario(path, replications=chosen, days=261).replications == expected
