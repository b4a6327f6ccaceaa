"""Tests that docs/explanation/market.md matches the default preset."""

from __future__ import annotations

import re

import pytest
from tests.conftest import ROOT

from journeysim.market import default_behaviour

PAGE = (ROOT / "docs" / "explanation" / "market.md").read_text(encoding="utf-8")

BEHAVIOUR = default_behaviour()
QUOTED = [
    (r"first visit closes (\d+%) [^.]+\. Every visit after the first closes (\d+%)", "satisfaction",
     ("first_visit", "later_visit")),
    ((r"\(below (−\S+) on the scale from −1 to 1\), a customer grumbles privately with probability (\S+), "
     r"complains to the bank with probability (\S+)"), "complaints", (None, "grumble", "complain")),
    ((r"visit with probability (\S+)\. On average, a customer who talks about a visit "
     r"tells (\d+) people if it was bad and (\S+)"), "telling",
     ("probability", "told_bad", "told_good")),
    (r"exp\(-(\S+) \(R - (\S+)\)\)", "leaving", ("heard", "usual_heard")),
    (r"exp\(-(\S+) \(A - (\S+)\)\)", "leaving", ("satisfied", "usual_satisfied")),
    (r"exp\((\S+) \\cdot \\max\(0, 1 \+ (\d+) A\)", "leaving", ("pull", "pull_if_satisfied")),
    (r"satisfaction is (\S+) times as large as an upward one", "satisfaction", ("downwards",)),
    (r"utility is (\d+) times the reputation", "choosing", ("reputation",)),
]  # fmt: skip


@pytest.mark.parametrize(("pattern", "section", "keys"), QUOTED, ids=[q[1] + q[0][:12] for q in QUOTED])
def test_quoted_parameters_match_the_default_preset(
    pattern: str, section: str, keys: tuple[str | None, ...]
) -> None:
    found = re.search(pattern, " ".join(PAGE.split()))
    assert found, pattern
    for text, key in zip(found.groups(), keys, strict=True):
        if key is not None:
            value = float(text[:-1]) / 100 if text.endswith("%") else float(text)
            assert value == getattr(getattr(BEHAVIOUR, section), key), key


def test_churn_reasons_table_matches_the_default_preset() -> None:
    rows = re.findall(r"^\| ([\w ]+) \| (\S+)(?: w.*)? \| (\d+)% \|$", PAGE, re.MULTILINE)
    keys = ("died", "moved", "other_relationships", "rival", "product", "indifferent_staff", "waiting")
    assert [float(row[1]) for row in rows] == [getattr(BEHAVIOUR.leaving, key) for key in keys]
    assert sum(int(row[2]) for row in rows) == 100
