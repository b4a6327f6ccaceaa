"""Write the synthetic stopwatch sheet in journeys/data/: ``python -m tools.sample_sheet``."""

from __future__ import annotations

from pathlib import Path

import polars as pl

import journeysim
from tools.sample_tickets import format_clock

TARGET = Path(__file__).parents[1] / "journeys/data/stopwatch-sheet.csv"
SCENARIO = {
    "scenario": "one day",
    "journey": {
        "journey": "two windows",
        "hours": "09:00-16:00",
        "arrivals": "20 per hour",
        "staff": {"tellers": 2},
        "touchpoints": {"counter": {"served_by": "tellers", "service_time": "4.5 min"}},
    },
    "days": 1,
    "replications": 1,
}


def main() -> None:
    """Simulate the day, and write a row for each customer."""
    steps = journeysim.run(SCENARIO, jobs=1, progress=None).steps
    sheet = steps.sort("joined_min").select(
        format_clock("joined_min").alias("arrived"),
        format_clock("started_min").alias("service began"),
        format_clock("ended_min").alias("service ended"),
        pl.col("server").alias("window"),
    )
    sheet.write_csv(TARGET)
    print(f"{TARGET.name}: {sheet.height} customers")


if __name__ == "__main__":
    main()
