"""Churn by the outcome of a customer's latest case."""

from __future__ import annotations

import numpy as np
import pytest
from tests.support.market.small_markets import make_state

import journeysim
from journeysim.market.dynamics.last_outcomes import EndedCases, record_last_outcomes
from journeysim.scenario.loading.scenario_loader import parse_scenario

SCENARIO = """\
scenario: Claims
replications: 1
market: {customers: 300, months: 3}
journey:
  journey: Claims
  hours: {mon-fri: 09:00-17:00}
  segments: {regular: {share: 1, margin_per_year: 300}}
  arrivals: {per_hour: 1}
  needs: {claim: {share: 0.5, start: claim}, balance: {share: 0.5, start: app}}
  outcomes: {paid: {kind: success, score: 0.5}, refused: {kind: loss, score: -1}}
  touchpoints:
    app: {stage: Use, channel: app, service_time: {constant: 1 min}}
    claim:
      stage: Claim
      channel: app
      service_time: {constant: 5 min}
      next: [{to: leave, outcome: refused, probability: 0.3}, {to: leave, outcome: paid}]
"""


@pytest.mark.slow
def test_losses_by_last_outcome_add_up_and_follow_the_scores():
    today = journeysim.run(parse_scenario(SCENARIO, "claims.yaml"), jobs=1).baseline
    by_outcome = today.by("last_outcome")
    assert sum(each["lost"].mean for each in by_outcome.values()) == pytest.approx(today.metrics["lost"].mean)
    assert by_outcome["refused"]["churn_per_year"].mean > by_outcome["paid"]["churn_per_year"].mean
    assert by_outcome["other"]["lost"].mean == 0  # checking a balance is not a case with an outcome


def test_latest_outcome_counts_whatever_the_order_of_the_batches():
    state = make_state([0, 0, 0])
    late = EndedCases(("paid", "refused"), np.array([[9], [0], [1]]))
    early = EndedCases(("refused", "paid"), np.array([[2, 3], [0, 1], [1, 1]]))
    record_last_outcomes(state, [late, early])
    assert [state.outcome_names[index] for index in state.last_outcome] == ["refused", "paid", "no case"]
