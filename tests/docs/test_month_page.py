"""Tests that follow the monthly review guide from March to April, in both languages."""

from __future__ import annotations

import re
import shlex
from datetime import datetime
from pathlib import Path

import polars as pl
import pytest
from tests.conftest import ROOT
from tests.support.commands import journeysim
from tests.support.docs.blocks import blocks, commands
from tests.support.docs.quoted_outputs import check_output
from tests.support.records.known_branch import tickets

HEADS = {
    "docs/how-to/every-month.md": {
        "arrived": "Taken", "started": "Called", "ended": "Finished", "server": "Clerk", "branch": "Branch"
    },
    "docs/zh/every-month.md": {
        "arrived": "取号时间", "started": "叫号时间", "ended": "办结时间", "server": "柜员", "branch": "网点"
    },
}  # fmt: skip
BRANCHES = {
    "docs/how-to/every-month.md": ("Ashton", "Kelby"),
    "docs/zh/every-month.md": ("城东支行", "城西支行"),
}


def exports(page: str) -> dict[str, pl.DataFrame]:
    """Return synthetic ticket logs for two branches, by month.

    The first branch gains a third teller on 5 April, and the second loses a teller on 12 April.
    """
    third, gone = datetime(2027, 4, 5), datetime(2027, 4, 12)  # noqa: DTZ001 -- logs use local time
    first, second = BRANCHES[page]
    logs = [
        (first, tickets(44, 25, ((9, 2),)).filter(pl.col("arrived") < third)),
        (first, tickets(44, 25, ((9, 3),)).filter(pl.col("arrived") >= third)),
        (second, tickets(44, 22, ((9, 3),), seed=2).filter(pl.col("arrived") < gone)),
        (second, tickets(44, 22, ((9, 2),), seed=2).filter(pl.col("arrived") >= gone)),
    ]
    log = pl.concat([log.with_columns(branch=pl.lit(branch)) for branch, log in logs])
    is_march = pl.col("arrived").dt.month() == 3
    return {
        month: log.filter(rows).select(*HEADS[page]).rename(HEADS[page])
        for month, rows in (("2027-03", is_march), ("2027-04", ~is_march))
    }


def without_digits(text: str) -> str:
    return re.sub(r"\d", "#", text)


def type_wages(bank: Path) -> None:
    """Add wages and a currency to the fitted maps, as the guide instructs."""
    for branch in bank.glob("*.yaml"):
        text = branch.read_text(encoding="utf-8")
        text = text.replace("    serves: ", "    cost_per_hour: 20\n    serves: ", 1)
        if "currency:" not in text:
            text = text.replace("\nassumed:", "\ncurrency: EUR\nassumed:", 1)
        branch.write_text(text, encoding="utf-8")


@pytest.mark.slow
@pytest.mark.parametrize("page", HEADS)
@pytest.mark.usefixtures("with_reuse")
def test_month_goes_as_the_guide_describes(
    page: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "100")
    months, printed, bank = exports(page), "", Path()
    for block in blocks(ROOT / page):
        if block.is_output:
            # Ignore digits, which change slightly whenever an estimator is improved.
            check_output(block, printed, without_digits)
        elif block.written_to:
            question = Path(block.written_to)
            question.write_text(block.text, encoding="utf-8")
        elif "implemented_on:" in block.text:
            before = re.sub(r" +implemented_on: .*\n", "", block.text)
            text = question.read_text(encoding="utf-8")
            assert before in text
            question.write_text(text.replace(before, block.text), encoding="utf-8")
            months["2027-04"].write_csv(bank / "records/tickets-2027-04.csv")
        for line in commands(block) if block.language == "sh" else ():
            arguments = shlex.split(line)[1:]
            if not bank.name:
                bank = Path(arguments[-1])
                (bank / "records").mkdir(parents=True)
                months["2027-03"].write_csv(bank / "records/tickets-2027-03.csv")
            if arguments[0] in {"run", "optimise"} and (bank / "report.html").is_file():
                arguments += ["--replications", "2"]  # the guide quotes nothing after the report
            done = journeysim(*arguments)
            assert done.returncode == 0, f"{block.place}: {line}\n{done.stderr}"
            printed = done.stdout
            if arguments[0] == "review" and not [*bank.glob("*/*-before.yaml")]:
                type_wages(bank)
    assert (bank / "report.html").is_file()
