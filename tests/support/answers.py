"""Shortcuts to the parts of a run's answer."""

from dataclasses import replace

from journeysim.answer.recommendation import describe_reasons, recommend_option
from journeysim.answer.short.answer import build_short_answer


def explain_choice(run, reader="terminal"):
    """Return the recommendation with the reasons of ``--details`` in place of the short verdict."""
    advice = recommend_option(run, reader)
    return replace(advice, sentences=describe_reasons(run, reader) or advice.sentences)


def read_verdict(run):
    return " ".join(build_short_answer(run).verdict)


def read_table(run):
    """Return the cells of the answer's table by label, in the order of the scenario's options."""
    rows = build_short_answer(run).rows
    return {row.label.strip(): tuple(row.cells[name].text for name in run) for row in rows}
