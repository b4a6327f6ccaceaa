"""A word-of-mouth model needs only its line in the registry."""

import subprocess
import sys

import pytest

SCRIPT = """
from journeysim.catalogue import word_of_mouth_models as registry
from typing import Literal
registry.MODELS["gossip"] = registry.MODELS["well_mixed"]._replace(label="gossip model")
registry.ModelName = Literal[*registry.MODELS]

import journeysim
from journeysim.explore import Explorer
steps = {"desk": {"served_by": "clerks", "service_time": "3 min"}}
market = {"customers": 200, "months": 1, "warm_up_months": 1, "word_of_mouth": {"model": "gossip"}}
scenario = journeysim.what_if({"journey": "A", "arrivals": "1 per hour", "touchpoints": steps}, market=market)
print(journeysim.run(scenario, replications=2, jobs=1, progress=None))
with Explorer(scenario, model="gossip", replications=2, jobs=1) as explorer:
    assert "gossip" in explorer.describe()["models"]
"""


@pytest.mark.slow
def test_a_registered_model_runs_is_named_and_can_be_explored(tmp_path):
    done = subprocess.run([sys.executable, "-c", SCRIPT], cwd=tmp_path, capture_output=True, check=False)
    assert done.returncode == 0, done.stderr.decode()
    assert b"(gossip model)" in b" ".join(done.stdout.split())
