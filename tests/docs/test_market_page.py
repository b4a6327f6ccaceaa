"""Tests that the pages on the market and on word of mouth match the default preset."""

from __future__ import annotations

import re

import pytest
from tests.conftest import ROOT

from journeysim.market import default_behaviour

PAGE = (ROOT / "docs/explanation/market.md").read_text(encoding="utf-8")
STORIES = (ROOT / "docs/explanation/word-of-mouth.md").read_text(encoding="utf-8")

BEHAVIOUR = default_behaviour()
QUOTED = [
    (r"first case closes (\d+%) of the gap and later ones (\d+%), but downward moves are (\S+) times",
     "satisfaction", ("first_visit", "later_visit", "downwards")),
    (r"(\d+%) of customers only grumble, (\d+%) complain to the bank and (\d+%) go public", "complaints",
     ("grumble", "complain", "media")),
    (r"(\d+%) by reputation, (\d+%) by size and (\d+%) by convenience", "choosing",
     ("by_reputation", "by_size", "by_convenience")),
    (r"\*probability\* is (\S+) and \*intensity\* is (\d+)", "word_of_mouth", ("probability", "intensity")),
    (r"mean of (\d+) for a bad visit and (\S+) for a good one", "word_of_mouth", ("told_bad", "told_good")),
    (r"exp\(-(\S+) \(R - (\S+)\)\)", "churn", ("reputation", "usual_heard")),
    (r"exp\(-(\S+) \(A - (\S+)\)\)", "churn", ("satisfaction_effect", "usual_satisfied")),
    (r"exp\((\S+) \\cdot \\max\(0, 1 \+ (\d+) A\)", "churn", ("pull", "pull_if_satisfied")),
    (r"utility is (\d+) times the reputation", "choosing", ("reputation",)),
]  # fmt: skip


@pytest.mark.parametrize(("pattern", "section", "keys"), QUOTED, ids=[q[1] + q[0][:12] for q in QUOTED])
def test_quoted_parameters_match_the_default_preset(
    pattern: str, section: str, keys: tuple[str, ...]
) -> None:
    found = re.search(pattern, " ".join((PAGE + STORIES).split()))
    assert found, pattern
    for text, key in zip(found.groups(), keys, strict=True):
        value = float(text[:-1]) / 100 if text.endswith("%") else float(text)
        assert value == getattr(getattr(BEHAVIOUR, section), key), key


def test_churn_reasons_table_matches_the_default_preset() -> None:
    rows = re.findall(r"^\| ([\w ]+) \| ([\d.]+)(?: w.*)? \|$", PAGE, re.MULTILINE)
    keys = ("died", "moved", "other_relationships", "rival", "product", "indifferent_staff", "waiting")
    assert [float(row[1]) for row in rows] == [getattr(BEHAVIOUR.churn, key) for key in keys]
