"""Shortcuts to the parts of a run's answer."""

import re
from dataclasses import replace

from rich.cells import cell_len

from journeysim.answer.decision.decide import decide
from journeysim.answer.recommendation import describe_reasons, recommend_option
from journeysim.answer.short.answer import build_short_answer
from journeysim.answer.tables.details import list_findings
from journeysim.answer.wording.sentences import phrase_findings
from journeysim.cli.texts.answer import format_answer
from journeysim.language import use_language

FIGURE = r"\d+(?:[.,:]\d+)*"
PERIOD = r"\bin (20\d\d(-20\d\d)?|[\d,]+ (days?|months?))\b"
"""The time that an amount covers, which is no figure of its own."""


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


def read_values(run):
    """Return the numbers of `read_table`, with shares in percent."""
    rows = build_short_answer(run).rows
    return {row.label.strip(): tuple(row.cells[name].value for name in run) for row in rows}


def read_main_caveats(run):
    decision = decide(run)
    return phrase_findings(decision.main_caveats, decision.terms)


def check_short_answer(run):
    """Check the limits of an answer in both languages, and return how many figures its verdict quotes."""
    for language in ("zh", "en"):
        with use_language(run.scenario.spoken(language)):
            answer = build_short_answer(run)
            wide, narrow = (format_answer(run, width).splitlines() for width in (100, 80))
        assert len(wide) <= 32 + len(answer.lines) + 2 * bool(answer.lines)
        for lines, width in ((wide, 100), (narrow, 80)):
            assert all(
                cell_len(line) <= width or "journeysim " in line or line in answer.lines for line in lines
            )
        sentences = [each for each in answer.verdict if each not in answer.rejections]
        assert 1 <= len(sentences) <= 2
        assert len(answer.notes) <= 3
    verdict = re.sub(r'".*?"', "name", " ".join(sentences))
    assert all(len(re.sub(r'".*?"', "name", each).split()) <= 20 for each in answer.rejections)
    figures = re.findall(FIGURE, re.sub(PERIOD, "", verdict))
    assert len(verdict.split()) <= 45
    assert len(figures) <= 6
    # Only clear figures are quoted, and the change in customers is the difference of two cells.
    shown, names = [], (answer.baseline, *answer.shown[:1])
    for row in answer.rows:
        cells = [row.cells[name] for name in names]
        shown += [row.label, *(cell.text for cell in cells if cell.judgement != "uncertain")]
        if row.key.metric == "customers_end":
            shown.append(f"{cells[-1].value - cells[0].value:,.0f}")
    assert {*figures} <= {*re.findall(FIGURE, " ".join(shown))}, verdict
    return len(figures)


def read_findings(run):
    """Return the lines below each option in ``--details``, apart from confidence intervals."""
    return {
        name: [line for line in lines if not line.startswith("The 95%")]
        for name, lines in list_findings(run, "terminal")
    }
