"""Fixtures for tests that fit maps to logs."""

import pytest

from journeysim.calibration.validation import prediction


@pytest.fixture
def quick_holdout(monkeypatch: pytest.MonkeyPatch) -> None:
    """Simulate a fit's holdout days at most twice, in tests that ignore the accuracy of the prediction."""
    choose_count = prediction.choose_replication_count
    monkeypatch.setattr(prediction, "choose_replication_count", lambda visits: min(choose_count(visits), 2))
