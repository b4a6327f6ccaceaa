"""The former name of `journeysim.branch.simpy_engine`."""

import sys

from journeysim.branch import simpy_engine
from journeysim.branch.simpy_engine import user_processes

sys.modules[__name__] = simpy_engine
sys.modules[f"{__name__}.user_processes"] = user_processes  # where pickled rules look for `BranchHandle`
