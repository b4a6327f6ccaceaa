"""The commands say how a user's network was read."""

from __future__ import annotations

import json

import pytest

LINE = (
    "the network has 4 people, 3 ties and 2 strong ties; columns used: From, To, Weight; unused columns: note"
)
SCENARIO = """
scenario: Own network
journey: map.yaml
set: {arrivals.volume_factor: 0.001}
market: {months: 1, warm_up_months: 1, network: {file: ties.csv}}
"""


@pytest.mark.slow
def test_check_and_run_describe_the_network(cli):
    cli.write("ties.csv", "From,To,Weight,note\nA,B,1,x\nB,C,5,x\nC,D,5,x\n")
    cli.write("own.yaml", SCENARIO)
    assert LINE in cli("check", "own.yaml").stdout
    assert json.loads(cli("check", "own.yaml", "--json").stdout)["files"][0]["networks"] == [LINE]
    assert "社交网络有 4 人" in cli("check", "own.yaml", "--lang", "zh").stdout
    done = cli("run", "own.yaml", "--replications", "2", "--jobs", "1")
    assert (done.returncode, done.stderr.count(LINE)) == (0, 1)
