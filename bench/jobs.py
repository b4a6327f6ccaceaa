"""The inputs of the everyday jobs that the benchmark times beside the last release."""

from __future__ import annotations

import json
from pathlib import Path

from journeysim.journey.yaml.reader import read_document

GUIDE = Path("docs", "how-to", "write-a-map.md")
MORTGAGE = "the guide's mortgage"
BRANCH = "the guide's branch, without its market"
PERIOD = "a market option with a period"
ROSTER = "a roster for a 12-hour hotline"
_TRIAL = {
    "set": {"staff.tellers.shifts.weekdays.people": "+1"},
    "period": {"from": "2027-02-01", "until": "2027-04-30"},
}


def write_example(page: Path, name: str, folder: Path) -> Path:
    """Save an example file that a page of the manual shows in a folder, and return its path."""
    text = page.read_text(encoding="utf-8").split(f"file={name}\n")[1].split("```")[0]
    path = folder / name
    path.write_text(text, encoding="utf-8")
    return path


def write_jobs(checkout: Path) -> dict[str, list[object]]:
    """Write the jobs' files into a temporary checkout, from its guide, and return each job's command line."""
    branch = read_document(write_example(checkout / GUIDE, "branch.yaml", checkout)).data
    scenarios = {
        BRANCH: {key: value for key, value in branch.items() if key != "market"},
        PERIOD: branch | {"start_date": "2027-01-01", "options": {"Today": {}, "Trial": _TRIAL}},
    }
    jobs: dict[str, list[object]] = {
        MORTGAGE: ["run", write_example(checkout / GUIDE, "mortgage.yaml", checkout)],
        ROSTER: ["roster", Path(__file__).with_name("hotline.yaml"), "--target", "80% in 60 s"],
    }
    for what, scenario in scenarios.items():
        path = checkout / f"{what}.yaml"
        path.write_text(json.dumps(scenario), encoding="utf-8")
        jobs[what] = ["run", path]
    return jobs
