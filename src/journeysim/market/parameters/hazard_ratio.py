"""The hazard ratio per minute waited as a behaviour parameter: a number, or a 95% interval to sample from."""

from __future__ import annotations

import math
import re
from dataclasses import dataclass
from statistics import NormalDist
from typing import Annotated

from pydantic import PlainValidator, WithJsonSchema

from journeysim.journey.yaml.scalars import make_value_error

HAZARD_RATIO_PATH = "churn.hazard_ratio_per_minute"
HAZARD_RATIO_NAME = "hazard_ratio"
"""The ratio's name among the sampled parameters."""
MIN_RATIO, MAX_RATIO = 0.01, 100.0
MIN_LEAVERS = 700
"""Departures below which an estimate can be less precise than the preset's assumptions."""
_MAX_USEFUL_ERROR = 0.75 / math.sqrt(MIN_LEAVERS)
"""The standard error of the log ratio that so many departures gave in simulated banks."""
_Z_95 = 1.96
_INTERVAL = re.compile(r"\s*(\d*\.?\d+)\s*(?:to|–|-)\s*(\d*\.?\d+)\s*")


@dataclass(frozen=True)
class RatioInterval:
    """A 95% confidence interval of a hazard ratio, whose logarithm is normally distributed."""

    low: float
    high: float

    @classmethod
    def parse(cls, value: object) -> RatioInterval | None:
        """Read a number or an interval such as ``1.07 to 1.12``, and return None for anything else."""
        if isinstance(value, int | float) and not isinstance(value, bool):
            return cls(value, value)
        match = _INTERVAL.fullmatch(value) if isinstance(value, str) else None
        return match and cls(float(match[1]), float(match[2]))

    @property
    def log_error(self) -> float:
        """The standard error of the ratio's logarithm."""
        return math.log(self.high / self.low) / (2 * _Z_95)

    @property
    def is_imprecise(self) -> bool:
        """Whether the data behind the interval are too few to improve on the preset's assumptions."""
        return self.log_error > _MAX_USEFUL_ERROR

    def compute_quantile(self, quantile: float = 0.5) -> float:
        """Return the ratio at a quantile from 0 to 1, by default its estimate."""
        return math.sqrt(self.low * self.high) * math.exp(self.log_error * NormalDist().inv_cdf(quantile))


def _check_ratio(value: object) -> object:
    interval = RatioInterval.parse(value)
    if value != "unknown" and (
        interval is None or not MIN_RATIO <= interval.low <= interval.high <= MAX_RATIO
    ):
        raise make_value_error(
            "a ratio from 0.01 to 100, an interval from low to high, or the word unknown is required",
            "for 10% more churn per minute, write 1.10, or a 95% interval such as 1.07 to 1.12",
        )
    return value


RatioIfKnown = Annotated[
    float | str,
    PlainValidator(_check_ratio),
    WithJsonSchema(
        {
            "anyOf": [
                {"type": "number", "minimum": MIN_RATIO, "maximum": MAX_RATIO},
                {"type": "string", "pattern": f"^(unknown|{_INTERVAL.pattern})$"},
            ]
        }
    ),
]
