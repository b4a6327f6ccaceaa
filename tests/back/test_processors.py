"""Results must not depend on the processor, whose BLAS kernels and vector instructions round differently."""

from __future__ import annotations

import json
import os
import platform
import subprocess
import sys

import pytest
from tests.conftest import ROOT
from tests.support.market.small_town import simulate, town

OPTIONS = {"Today": {}, "Calls": {"staff.tellers.count": 2, "market.programmes.Calls": {"win_back": 0.3}}}


def compute_metrics():
    """Return the metrics of markets that use every calibration of the warm-up."""
    spread = {"set": {"behaviour.churn.heterogeneity": 2.5, "behaviour.churn.annual_rate": 0.16}}
    runs = [simulate(town(OPTIONS, settings=spread, customers=300))]
    runs += [
        simulate(town(OPTIONS, settings={"parameter_sampling": "spread"}, churn_per_year={"young": 0.3})),
        simulate(town(OPTIONS, rivals={"Only rival": {"share": 0.6}}, warm_up_months=6)),
    ]
    return [value for run in runs for value in run.metrics["value"].to_numpy().tolist()]


@pytest.mark.slow
@pytest.mark.skipif(platform.machine() not in {"x86_64", "AMD64"}, reason="names x86 kernels")
def test_metrics_agree_to_ten_digits_with_the_oldest_kernels():
    oldest = {
        "OPENBLAS_CORETYPE": "Prescott",
        "NPY_DISABLE_CPU_FEATURES": "X86_V3 X86_V4 AVX512_ICL AVX512_SPR",
    }
    command = [sys.executable, "-m", "tests.back.test_processors"]
    printed = subprocess.run(command, cwd=ROOT, env=os.environ | oldest, capture_output=True, check=True)
    assert json.loads(printed.stdout) == pytest.approx(compute_metrics(), rel=1e-10, abs=1e-10, nan_ok=True)


if __name__ == "__main__":
    json.dump(compute_metrics(), sys.stdout)
