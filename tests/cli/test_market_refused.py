"""Tests that an invalid market gives exit code 2 and an error message, never a traceback."""

from __future__ import annotations

import pytest

MARKET = """\
scenario: Wrong market
journey: map.yaml
replications: 2
market:
  customers: 0
  months: twelve
  rivals:
    Rival A: {share: 1.4, scores: {mean: 0.1, sd: 0.5}}
    Rival B: {opens: soon}
  branches:
    Station: {journey: nowhere.yaml}
options:
  Today: {}
  Other: {period: {from: 2027-02-01, until: 2027-01-01}}
"""


@pytest.mark.parametrize("command", ["run", "check"])
def test_all_market_errors_are_reported_together(cli, command):
    (cli.folder / "wrong.yaml").write_text(MARKET)
    done = cli(command, "wrong.yaml")
    assert done.returncode == 2
    assert done.stdout == "" or command == "check"
    words = done.stdout + done.stderr
    assert "Traceback" not in words
    for place in ("wrong.yaml:5:14", "wrong.yaml:6:11", "wrong.yaml:8:22", "wrong.yaml:8:27",
                  "wrong.yaml:9:22", "wrong.yaml:11:5", "wrong.yaml:14:11"):  # fmt: skip
        assert place in words, words
    assert "did you mean score?" in words


def test_baseline_without_arrivals_is_rejected(cli):
    shut = "scenario: Shut\njourney: map.yaml\nmarket: {customers: 200}\nset: {arrivals.volume_factor: 0}\n"
    cli.write("shut.yaml", shut)
    done = cli("run", "shut.yaml")
    assert done.returncode == 2
    assert "the baseline must have at least one branch with arrivals" in done.stderr
