"""The hint on a poor churn fit works when followed on the command line."""

from __future__ import annotations

import polars as pl
import pytest
import yaml
from tests.unit.calibration.churn.test_causes import EARLY_DROP


@pytest.mark.slow
def test_advice_on_falling_churn_works(cli, tmp_path):
    pl.DataFrame({"month": range(37), "north": EARLY_DROP}).write_csv(tmp_path / "cohort.csv")
    command, path = ("fit-churn", "cohort.csv", "-o", "ours.yaml"), tmp_path / "ours.yaml"
    assert "fit-churn -o FILE" in " ".join(cli(*command).stdout.split())
    saved = yaml.safe_load(path.read_text(encoding="utf-8"))
    saved["churn"]["newcomer_months"] = 3
    path.write_text(yaml.safe_dump(saved), encoding="utf-8")
    assert "The fit is poor" not in cli(*command).stdout
