"""Deliberate faults in the C engine, which SimPy must catch."""

from dataclasses import replace

from journeysim.branch.cases import blocks
from journeysim.branch.engines import native


def plant_difference(monkeypatch, column="released", tellers=None):
    """Make the C engine wrong in one step of each batch, or only of batches with so many tellers."""
    simulate, read_block = native.simulate_days, blocks._Block._read_visits

    def read_wrongly(*arguments):
        day, visits = read_block(*arguments)
        return day._replace(steps=spoil(day.steps)), visits

    def spoil(steps):
        if tellers not in (None, steps.server.max(initial=0)):
            return steps
        wrong = getattr(steps, column).copy()
        wrong[:1] += 1
        return replace(steps, **{column: wrong})

    monkeypatch.setattr(
        native, "simulate_days", lambda plan, draws, rules=None: spoil(simulate(plan, draws, rules))
    )
    monkeypatch.setattr(blocks._Block, "_read_visits", read_wrongly)
