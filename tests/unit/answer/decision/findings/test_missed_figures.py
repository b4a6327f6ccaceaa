"""The answer admits an entered figure that the baseline misses, and does not credit it to the bank."""

from __future__ import annotations

import numpy as np
import pytest
from tests.support.market.money_laws import HALF_YEAR, run_bank

from journeysim.answer.decision.findings.missed_figures import EnteredFigure
from journeysim.answer.short.answer import build_short_answer
from journeysim.answer.tables.summaries import build_newcomer_tables


@pytest.mark.parametrize(
    ("simulated", "drawn", "is_missed"),
    [
        pytest.param([0.24, 0.23], None, True, id="too high"),
        pytest.param([0.05], None, True, id="too low"),
        pytest.param([0.17] * 50, None, False, id="certain but small"),
        pytest.param([0.19], None, False, id="chance in one replication"),
        pytest.param([0.12, 0.36], None, False, id="chance between replications"),
        pytest.param([0.24, 0.23], np.array([0.24, 0.22]), False, id="sampled targets"),
        pytest.param([np.nan], None, False, id="not stored"),
    ],
)
def test_only_a_clear_gap_is_a_miss(simulated, drawn, is_missed):
    figure = EnteredFigure("key", "", 0.15, np.array(simulated), tolerance=0.03, noise=0.01, drawn=drawn)
    assert figure.is_missed == is_missed


@pytest.mark.slow
@pytest.mark.parametrize("model", [{}, {"model": "threshold"}], ids=str)
def test_survey_is_credited_only_if_reproduced(model):
    market = HALF_YEAR | {
        "survey": {"new_customers_by_recommendation": 0.15, "new_customers_asked": 150},
        "word_of_mouth": {"reviews": {"rating": 4.1}} | model,
    }
    entered = {"survey.satisfied": 0.8, "survey.promoter_score": 0.3, "churn.annual_rate": 0.1}
    run = run_bank({}, market=market, set={f"behaviour.{key}": value for key, value in entered.items()})
    answer, is_missed = build_short_answer(run), bool(model)
    notes, footer = " ".join(answer.kept_notes), " ".join(answer.footer)
    assert notes.count("was simulated") == is_missed
    assert ("new_customers_by_recommendation is 15.0%" in notes) == is_missed
    assert ("choose a bank by reputation" in footer) != is_missed
    assert ("as fitted" in build_newcomer_tables(run)[0].notes[-1]) != is_missed
    assert "the churn rate" in footer


@pytest.mark.slow
@pytest.mark.parametrize("path", ["market.churn_per_year", "behaviour.churn.annual_rate"])
def test_churn_below_deaths_and_moves_is_not_credited(path):
    answer = build_short_answer(run_bank({}, set={path: 0.001}))
    assert f"{path} is 0.1%, but 0.6% was simulated" in answer.notes[-1]
    assert "own data" not in " ".join(answer.footer)


@pytest.mark.slow
@pytest.mark.parametrize(
    "change",
    [
        {"programmes": {"Care": {"churn_factor": 0.1, "from": "2027-02-01"}}},
        {"events": {"Leak": {"date": "2027-02-10", "story": "bad", "reach": 2500, "severity": 1}}},
    ],
    ids=["programme", "event"],
)
def test_a_planned_change_is_no_miss(change):
    run = run_bank({}, market=HALF_YEAR | {"churn_per_year": 0.12} | change)
    assert abs(run["Today"]["churn_per_year"] - 0.12) > 0.05
    assert not build_short_answer(run).kept_notes
