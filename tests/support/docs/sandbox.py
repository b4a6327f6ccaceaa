"""A sandbox that runs the documentation's examples in an empty folder for each page.

A command whose output is quoted runs as a user would type it. Simulating a year of a market takes minutes, so
the other commands and the shipped examples are scaled down in the ways listed here.
"""

from __future__ import annotations

import contextlib
import os
import re
import shlex
import shutil
from collections.abc import Iterator
from datetime import date, timedelta
from pathlib import Path
from subprocess import CompletedProcess
from unittest import mock

import polars as pl
import xlsxwriter

from journeysim import examples
from journeysim.cli.commands import new as new_branch
from journeysim.running.parallel import processors
from tests.conftest import ROOT
from tests.support.commands import journeysim
from tests.support.market.maps import write_market
from tests.support.real_data import find_real_file

SMALLER_FILES = {
    "scenarios/*.yaml": (
        (r"^replications: .*\n", ""),
        (r"^seed: ", "replications: 2\nseed: "),
        (r"\n +warm_up_months: \d+$", ""),
        (r"^( +)months: \d+$", r"\1months: 1\n\1warm_up_months: 1"),
        (r"^( +)customers: \d+", r"\g<1>customers: 600"),
        (r"opens: \d{4}-\d\d-\d\d$", "opens: 2027-01-05"),
        (r"^journey: .*/(claims|mortgage)\.yaml$", r"\g<0>\ndays: 5"),
    ),
    "scenarios/fewer-calls.yaml": ((r"^journey: .*", r"\g<0>\ndays: 5"),),
    "scenarios/advisers-help.yaml": (
        (r"^market: .*", "market: {customers: 600, months: 2, warm_up_months: 1}\nreplications: 2"),
    ),
    "scenarios/how-many-tellers.yaml": (
        (r"^market: .*", "market: {customers: 1000, months: 1, warm_up_months: 1}\nreplications: 2"),
    ),
    "scenarios/queue-times.yaml": ((r"months: 12}", "months: 1, warm_up_months: 1}\nreplications: 2"),),
    "lessons/*.yaml": ((r"^market:(\n .*)+$|^year.*$", ""),),
    "journeys/city-branch.yaml": ((r"^arrivals:$", "arrivals:\n  volume_factor: 0.1"),),
}
"""Regular-expression replacements that scale down the copies of shipped files, by glob pattern."""
UNSCALED_FILES = ("yanglaojin.yaml",)
"""Shipped files that are not scaled down, because they run in seconds and pages quote their output."""

SEARCHED = {
    "lunch-hour": "scenario.yaml",
    "city-branch": "map.yaml",
    "Fifth teller at lunch": "One more teller",
    "approval: 90% in 3 min": "counter: 90% in 3 min",
}
"""Argument substitutions that make the search commands use a branch that is open for one hour."""
SEARCHES = ("optimise", "best", "sensitivity", "roster")

QUICK_OPTIONS = {
    "run": ("--replications", "2"),
    "optimise": ("--replications", "2", "--confirm-replications", "2"),
    "best": ("--max-replications", "20"),
    "sensitivity": ("--replications", "2"),
    "roster": ("--replications", "2", "--confirm-replications", "2"),
}
"""Options appended to a command whose output is not quoted; the last occurrence of an option wins."""
RUN = r"RUN|runs/[\w-]+-[0-9a-f]{8}"
"""Pattern for run folders in the docs. The newest run is used, since scaled-down runs have other ids."""
IN_THE_PROJECT = {
    "docs/explanation/validation.md": "call-centre-july.parquet",
    "docs/explanation/evidence.md": "call-centre-customers.csv",
}
"""Pages that run in the project folder, with the file of real records that each one reads."""

TICKETS = (("Tickets", "Mon", "Tue", "Wed", "Thu", "Fri"), ("09:00", 5, 4, 4, 5, 6), ("09:30", 9, 8, 8, 8, 9))
"""The ticket-machine table that the docs refer to."""

COHORTS = (
    ("cohort", 0, 1, 2, 3, 4, 5, 6),
    ("first", 900, 840, 795, 760, 730, 706, 685),
    ("second", 800, 750, 708, 677, 650, 628),
)
"""The customers who remain in two cohorts, by quarter."""


def dated_counts() -> str:
    """Return several weeks of ticket counts as CSV, with times in rows and dates in columns."""
    days = [date(2027, 1, 4) + timedelta(days=day) for day in range(60)]
    days = [day for day in days if day.weekday() < 5]
    rows = [["time", *map(str, days)]]
    for half_hour in range(16):
        clock = f"{9 + half_hour // 2:02}:{half_hour % 2 * 30:02}"
        rows.append([clock, *(str(5 + (day.day + half_hour) % 7) for day in days)])
    return "\n".join(";".join(row) for row in rows)


CUSTOMERS = "month;customers at start;accounts closed;satisfied\n2026-01;9000;90;81%\n2026-02;8990;101;80%\n"
"""A bank's monthly customer counts."""
CUSTOMERS_ZH = "月份,月初客户数,销户数,满意率\n2026-01,9000,90,81%\n2026-02,8990,101,80%\n"
"""`CUSTOMERS` with Chinese column headings."""


def write_records(folder: Path) -> None:
    """Write the data files that the docs refer to: ticket counts, sample logs and customer counts."""
    with xlsxwriter.Workbook(folder / "tickets.xlsx") as book:
        sheet = book.add_worksheet()
        for number, row in enumerate(TICKETS):
            sheet.write_row(number, 0, row)
    with xlsxwriter.Workbook(folder / "cohorts.xlsx") as book:
        sheet = book.add_worksheet()
        for number, row in enumerate(COHORTS):
            sheet.write_row(number, 0, row)
    (folder / "quarter.csv").write_text(dated_counts(), encoding="utf-8")
    sample = (ROOT / "journeys/data/branch-tickets.csv").read_text(encoding="utf-8")
    head, *rows = sample.splitlines()
    (folder / "tickets.csv").write_text(sample, encoding="utf-8")
    (folder / "customers.csv").write_text(CUSTOMERS, encoding="utf-8")
    (folder / "客户数.csv").write_text(CUSTOMERS_ZH, encoding="utf-8")
    for name, recorded, month in (("january", ".03.2027", ".01.2027"), ("february", ".04.2027", ".02.2027")):
        of_month = [row.replace(recorded, month) for row in rows if recorded in row]
        of_month = [row for row in of_month if not re.search(r"(29|30)\.02", row)]
        (folder / f"{name}.csv").write_text("\n".join([head, *of_month]), encoding="utf-8")
        with xlsxwriter.Workbook(folder / f"{name}.xlsx") as book:
            sheet = book.add_worksheet()
            for number, row in enumerate([head.replace("service", "Anliegen"), *of_month]):
                sheet.write_row(number, 0, row.split(";"))
    table = pl.read_csv(folder / "tickets.csv", separator=";", infer_schema=False)
    table.write_parquet(folder / "calls.parquet")


class Sandbox:
    """Scaled-down copies of the shipped examples, and an empty working folder for each page."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.shipped = folder / "shipped"
        self.small = folder / "small"
        self.run_in_full: set[Path] = set()
        for name in ("journeys", "lessons", "scenarios"):
            shutil.copytree(ROOT / name, self.shipped / name)
        (self.shipped / "docs").symlink_to(ROOT / "docs")  # `guide` prints one of the pages
        for pattern, replacements in SMALLER_FILES.items():
            for path in set(self.shipped.glob(pattern)) - {
                self.shipped / "scenarios" / name for name in UNSCALED_FILES
            }:
                text = path.read_text(encoding="utf-8")
                for old, new in replacements:
                    text = re.sub(old, new, text, flags=re.MULTILINE)
                path.write_text(text, encoding="utf-8")
        self.small.mkdir()
        write_market(self.small)
        self.records = folder / "records"
        self.records.mkdir()
        write_records(self.records)

    @contextlib.contextmanager
    def entered(self, page: str) -> Iterator[None]:
        """Enter a page's working folder, with its input files and a terminal width of 100 columns."""
        folder = self.shipped if page in IN_THE_PROJECT else self.folder / page.replace("/", " ")
        folder.mkdir(exist_ok=True)
        if page in IN_THE_PROJECT:
            records, copies = find_real_file(IN_THE_PROJECT[page]), self.folder / "real-data"
            copies.mkdir(exist_ok=True)
            shutil.copyfile(records, copies / records.name)
        shutil.copytree(self.records, folder, dirs_exist_ok=True)
        if page == "docs/reference/cli.md":  # the guides to a whole bank create this folder themselves
            (folder / "bank/records/Station").mkdir(parents=True)
            shutil.copy(folder / "tickets.csv", folder / "bank/records/Station")
        with (
            mock.patch.dict(os.environ, COLUMNS="100"),
            mock.patch.object(examples, "SHIPPED_DIR", self.shipped),
            mock.patch.object(new_branch, "SHIPPED_DIR", self.shipped),
            # Results do not depend on the number of workers, which take seconds to start.
            mock.patch.object(processors, "read_cpu_quotas", return_value=[1]),
            contextlib.chdir(folder),
        ):
            yield

    def journeysim(self, line: str, *, is_quoted: bool = False) -> CompletedProcess[str]:
        """Run one command line in the working folder, never on a cluster, and scaled down unless quoted."""
        command, _, target = re.sub(r" --cluster \S+", "", line).partition(" > ")
        words = _expanded([self._made(word) for word in shlex.split(command, comments=True)[1:]])
        assert not (is_quoted and any(map(self.is_scaled, words))), f"quotes a scaled-down example: {line}"
        done = journeysim(*(words if is_quoted else self.smaller(words)), columns=100)
        if is_quoted and words[0] == "run":
            self.run_in_full.add(Path(words[1]).resolve())
        if target:
            Path(target.split("#")[0].strip()).write_text(done.stdout, encoding="utf-8")
        return done

    def is_scaled(self, name: str) -> bool:
        """Return whether a name refers to a shipped file of which the sandbox has a smaller copy."""
        copy = examples.find_shipped_file(name)
        return bool(copy) and copy.read_bytes() != (ROOT / copy.relative_to(self.shipped)).read_bytes()

    def smaller(self, arguments: list[str]) -> list[str]:
        """Scale down a command's arguments, unless it only opens a saved run."""
        name = arguments[0]
        if name == "run":
            source = Path(arguments[1]).resolve()
            # A question can replay every replication of a saved run.
            if source.is_dir() or (source in self.run_in_full and "--ask" not in arguments):
                return arguments
        if name in SEARCHES:
            arguments = [self._searched(word) for word in arguments]
        return [*arguments, *QUICK_OPTIONS.get(name, ())]

    def _searched(self, word: str) -> str:
        """Return the small substitute for a shipped file, or for a name from that file, in a search."""
        name = SEARCHED.get(Path(word).stem if word.endswith(".yaml") else word, word)
        return str(self.small / name) if name.endswith(".yaml") and name != word else name

    def _made(self, word: str) -> str:
        """Replace a run folder placeholder with the newest run, creating a run if there is none."""
        if not re.fullmatch(RUN, word) or Path(word).is_dir():
            return word
        if not Path("runs").is_dir():
            done = self.journeysim("journeysim run lunch-hour")
            assert done.returncode == 0, done.stderr
        return str(max(Path("runs").iterdir(), key=lambda run: run.stat().st_mtime_ns))


def _expanded(words: list[str]) -> list[str]:
    """Expand the glob patterns in a list of arguments."""
    found: list[str] = []
    for word in words:
        matching = sorted(str(path) for path in Path().glob(word)) if "*" in word else []
        found += matching or [word]
    return found
