"""The SimPy engine: a process model of the branch day, which gives the same steps as the C engine.

`simulate_days` is the entry point. Read the modules in this order:

- ``customer``: a customer's process, from the door to the exit.
- ``day``: the processes for arrivals, rosters and closing time.
- ``resource``, ``state``: the queues and staff that the processes share, and the records of their state.
- ``environment``: the clock, and the order of simultaneous timeouts.
- ``queue_rules``, ``user_rules``: extensions of the resource for optional queue rules and for custom rules.
- ``simulate``: the loop over days, and the conversion of their steps to arrays.
- ``live_day``: a day that moves on tick by tick, so that cases can add visits to it.
- ``user_processes``: users' own processes, and the handle through which they watch and manage the branch.
- ``staff_moves``: the staff whom those processes add, remove, pause or lend.

The engine uses only SimPy's public API and draws no random numbers of its own.
"""

from journeysim.branch.simpy_engine.simulate import simulate_days
from journeysim.branch.simpy_engine.user_processes import simulate_day_with_processes

__all__ = ["simulate_day_with_processes", "simulate_days"]
