"""Generate eight weeks of synthetic ticket-machine logs for a simulated branch.

    python tools/sample_tickets.py

The logs are written to journeys/data/. branch-tickets.csv includes deliberately injected errors that are
typical of real logs. quhao.csv covers the same days in the format of a Chinese branch, with customer ratings.
"""

from __future__ import annotations

from pathlib import Path
from tempfile import TemporaryDirectory

import polars as pl

import journeysim
from journeysim.experience.visits import SATISFIED_THRESHOLD

FOLDER = Path(__file__).parents[1] / "journeys/data"
TARGET = FOLDER / "branch-tickets.csv"
VERY_SATISFIED = 0.4
BRANCH = """\
journey: a branch that writes tickets
hours: {mon-fri: 09:00-17:00}
segments:
  everybody: {share: 1, patience: {exponential: {mean: 40 min}}}
needs:
  cash: {share: 0.7, start: counter}
  advice: {share: 0.3, start: adviser}
arrivals:
  per_hour: {09:00: 9, 11:00: 17, 14:00: 12}
  day_factor: {mon: 1.2, fri: 1.1}
staff:
  window: {count: {09:00: 1, 11:00: 2, 14:00: 1}, serves: [line]}
  desk: {count: 2, serves: [advice]}
queues: {line: {}, advice: {}}
touchpoints:
  counter: {stage: Transact, queue: line, service: {gamma: {mean: 5 min, cv: 0.7}}}
  adviser: {stage: Advise, queue: advice, service: {lognormal: {mean: 19 min, cv: 0.6}}}
"""


SCENARIO = """\
scenario: eight weeks
journey: branch.yaml
first_day: 2027-03-01
days: 40
replications: 1
"""


def main() -> None:
    """Simulate the branch once and write both logs, with one ticket per step."""
    with TemporaryDirectory() as folder:
        (Path(folder) / "branch.yaml").write_text(BRANCH, encoding="utf-8")
        scenario = Path(folder) / "weeks.yaml"
        scenario.write_text(SCENARIO, encoding="utf-8")
        steps = journeysim.run(scenario, jobs=1, progress=None).steps
    tickets = build_ticket_log(steps)
    rows = tickets.write_csv(separator=";", include_header=False).splitlines()
    TARGET.write_text("\n".join([";".join(tickets.columns), *inject_faults(rows)]) + "\n", encoding="utf-8")
    build_chinese_log(steps, tickets).write_csv(FOLDER / "quhao.csv")
    print(f"{TARGET.name}, quhao.csv: {len(rows)} tickets")


def format_clock(column: str) -> pl.Expr:
    """Return a column of minutes after midnight as clock times, to the second."""
    seconds = (pl.col(column) * 60).round().cast(pl.Int64)
    return (seconds * 1_000_000_000).cast(pl.Time).dt.to_string("%H:%M:%S")


def build_ticket_log(steps: pl.DataFrame) -> pl.DataFrame:
    """Convert steps to a ticket log, in which customers who left are called but not served."""
    served = pl.col("outcome") == "served"
    letter = pl.col("need").str.head(1).str.to_uppercase()
    number = pl.int_range(pl.len()).over("date", "need") + 1
    # A customer who has left is called at the same time as the next customer who is served.
    next_call = pl.when(served).then("started_min").shift(-1).backward_fill().over("date", "need")
    called = pl.when(served).then("started_min").otherwise(pl.max_horizontal(next_call, "ended_min"))
    return (
        steps.sort("date", "joined_min")
        .with_columns(called=called)
        .select(
            ticket=pl.format("{}{}", letter, number.cast(pl.String).str.zfill(3)),
            service="need",
            date=pl.col("date").dt.to_string("%d.%m.%Y"),
            taken=format_clock("joined_min"),
            called=format_clock("called"),
            finished=pl.when(served).then(format_clock("ended_min")).otherwise(format_clock("called")),
            counter=pl.when(served).then(pl.format("{} {}", "staff_group", "server")),
        )
    )


def build_chinese_log(steps: pl.DataFrame, tickets: pl.DataFrame) -> pl.DataFrame:
    """Convert a ticket log to the Chinese format, adding a rating for every third customer."""
    served = pl.col("counter").is_not_null()
    score = steps.sort("date", "joined_min")["visit_score"]
    taps = pl.int_range(pl.len()) % 3 == 0
    rating = (
        pl.when(~served | ~taps)
        .then(pl.lit("未评价"))
        .when(score >= VERY_SATISFIED)
        .then(pl.lit("非常满意"))
        .when(score >= SATISFIED_THRESHOLD)
        .then(pl.lit("满意"))
        .otherwise(pl.lit("不满意"))
    )
    windows = {"window 1": "1", "window 2": "2", "desk 1": "3", "desk 2": "4"}
    return tickets.select(
        pl.col("ticket").alias("票号"),
        pl.col("service").replace_strict({"cash": "现金业务", "advice": "理财咨询"}).alias("业务类型"),
        pl.col("date").str.to_date("%d.%m.%Y").alias("日期"),
        pl.col("taken").alias("取号时间"),
        pl.col("called").alias("叫号时间"),
        pl.when(served).then("finished").alias("办结时间"),
        pl.col("counter").replace_strict(windows, default=None).alias("窗口"),
        pl.when(served).then(pl.lit("已办理")).otherwise(pl.lit("弃号")).alias("状态"),
        rating.alias("评价"),
    )


def inject_faults(rows: list[str]) -> list[str]:
    """Add typical errors to a log: a wrong year, unclosed tickets, duplicate rows and a totals row."""
    rows = list(rows)
    rows[100] = rows[100].replace(".2027;", ".2012;")
    for at in (230, 1777):
        *cells, _, counter = rows[at].split(";")
        rows[at] = ";".join([*cells, "23:59:59", counter])
    return [*rows[:900], *rows[893:900], *rows[900:], f"Total;{len(rows)}"]


if __name__ == "__main__":
    main()
