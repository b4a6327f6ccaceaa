"""The links of the chain, and the measures that a row can show, loaded from ``measures.yaml``."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from importlib import resources
from typing import Any

import yaml

from journeysim.language import gettext_noop

LINKS = {
    "waiting": gettext_noop("Waiting"),
    "journey": gettext_noop("Journey"),
    "satisfaction": gettext_noop("Satisfaction"),
    "word_of_mouth": gettext_noop("Word of mouth"),
    "retention": gettext_noop("Retention"),
    "staff": gettext_noop("Staff"),
    "money": gettext_noop("Money"),
}
"""The heading of each link, from cause to effect."""

UNSERVED, VOLUME, STAFF_HOURS = "unserved_fraction", "volume_per_day", "staff_hours_per_year"
BAD_STORIES, GOOD_STORIES, RETENTION = "told_bad", "told_good", "retained_fraction"
BY_WORD_OF_MOUTH, WON_BY_WORD_OF_MOUTH = "customers_by_word_of_mouth", "acquired_by_word_of_mouth"


@dataclass(frozen=True)
class Measure:
    """What a row can show. The header of ``measures.yaml`` explains the fields."""

    link: str
    unit: str
    scopes: Sequence[str]
    label: Mapping[str, str]
    subject: Mapping[str, str]
    better: int = 0
    floor: float = 0.0
    base: str = ""
    echoes: str = ""

    @property
    def position(self) -> int:
        """The place of the measure's link in the chain."""
        return [*LINKS].index(self.link)


def _load_measures() -> dict[str, Measure]:
    loader: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    text = (resources.files(__package__) / "measures.yaml").read_text(encoding="utf-8")
    entries = yaml.load(text, Loader=loader)  # noqa: S506 -- a safe loader
    return {name: Measure(**entry) for name, entry in entries.items()}


MEASURES: Mapping[str, Measure] = _load_measures()
