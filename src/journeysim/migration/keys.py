"""The YAML keys that have been renamed or removed, and their translation to today's names.

Only keys of the formats are translated, so a queue that a user has called ``service`` keeps its name. For
that, each key is looked up in a *section*, which is the name of the class that defines the keys of a mapping.
``*Queue`` is a mapping of the user's names to queues, and ``.Change`` is a mapping or list of dotted paths
that start in the section ``Change``.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import lru_cache
from typing import Any, NamedTuple

from journeysim.migration.metrics import RENAMED_METRICS, rename_in_question
from journeysim.utils.dotted_paths import PATH_PART

FORMER_KEYS: Mapping[str, Mapping[str, str]] = {
    "Metrics": RENAMED_METRICS,
    "Segment": {"sold": "sales_factor", "sold_if_satisfied": "satisfied_sales_factor"},
    "Arrivals": {"scale": "volume_factor"},
    "StaffGroup": {"sick": "sickness_rate", "attentive": "attentive_share"},
    "Queue": {"conditions": "waiting_conditions", "calls": "call_ratio"},
    "Touchpoint": {
        "service": "service_time",
        "fails": "failure_rate",
        "if_reneged": "if_abandoned",
        "reason": "blame",
    },
    "Journey": {
        "days": "day_types",
        "rules": "working_time_rules",
        "trust": "validation_status",
        "rating": "observed_satisfaction",
    },
    "ComplaintRules": {"lessons": "learning_rate"},
    "ChurnRules": {
        "per_year": "annual_rate",
        "heard": "reputation",
        "satisfied": "satisfaction_effect",
        "price": "price_elasticity",
        "branch": "inconvenience_effect",
        "spread": "heterogeneity",
    },
    "BankChoiceRules": {"by_strength": "by_size"},
    "MoneyRules": {"acquisition": "acquisition_cost_ratio", "discount": "discount_rate"},
    "Behaviour": {"telling": "word_of_mouth", "leaving": "churn", "worlds": "parameter_sampling"},
    "Programme": {
        "churn": "churn_factor",
        "referral": "referral_conversion_rate",
        "first_months": "max_tenure_months",
    },
    "RivalFile": {"heard": "reputation"},
    "MarketFile": {"burn_in_months": "warm_up_months", "heard": "reputation"},
    "OptionFile": {"since": "implemented_on"},
    "ScenarioFile": {"first_day": "start_date", "worlds": "parameter_sampling"},
    "LessonFile": {"worlds": "parameter_sampling"},
}
"""For each section, the current name of each former key."""

REMOVED_KEYS: Mapping[str, Mapping[str, str]] = {
    "EncounterRules": {"app_channels": ""},
    "LoyaltyTierRules": {
        "promotion_months": "churn.newcomer_months",
        "promotion_visits": "satisfaction.later_visit",
    },
    "ChurnRules": {
        "reasons": "churn.died, churn.moved, churn.other_relationships, churn.rival, churn.product, "
        "churn.indifferent_staff",
        "satisfaction": "churn.indifferent_staff, churn.waiting, churn.product",
        "attraction": "churn.pull",
        "bad_first_visit": "churn.newcomer",
    },
}
"""For each section, the keys that no longer exist, with any parameters that do their work today."""

QUESTIONS = ".Question"
"""The section of one question or a list of them, which can name metrics."""
_CHANGES = dict.fromkeys(("set", "set_before", "add", "remove"), ".Change")
_MODELS = {"journey": "Journey", "behaviour": "Behaviour", "market": "MarketFile"}
_SUBSECTIONS: Mapping[str, Mapping[str, str]] = {
    "Touchpoint": {"queue": "Queue"},
    "Journey": {
        "segments": "*Segment",
        "arrivals": "Arrivals",
        "staff": "*StaffGroup",
        "queues": "*Queue",
        "touchpoints": "*Touchpoint",
    },
    "Behaviour": {
        "encounters": "EncounterRules",
        "ladder": "LoyaltyTierRules",
        "complaints": "ComplaintRules",
        "churn": "ChurnRules",
        "choosing": "BankChoiceRules",
        "money": "MoneyRules",
        "parameter_sampling": "*.Behaviour",
        "known": ".Behaviour",
        # In a scenario, the behaviour can be a preset with changes.
        "set": ".Behaviour",
        "add": ".Behaviour",
    },
    "RivalFile": {"journey": "Journey"},
    "BranchFile": {"journey": "Journey"},
    "MarketFile": {"programmes": "*Programme", "rivals": "*RivalFile", "branches": "*BranchFile"},
    "StopRuleForm": {"until": "Metrics"},
    "OptionFile": _CHANGES,
    "VariantFile": _CHANGES,
    "SideFile": _CHANGES,
    "ScenarioFile": {
        **_MODELS,
        **_CHANGES,
        "replications": "StopRuleForm",
        "options": "*OptionFile",
        "variants": "*VariantFile",
        "grid": ".Change",
        "ask": QUESTIONS,
    },
    "LessonFile": {**_MODELS, "today": "SideFile", "changed": "SideFile"},
    "Change": {**_MODELS, "branches": "*Journey"},
}
"""For each section, the sections under its keys, as far as they lead to a former key."""

_FILE_SECTIONS = {
    "scenario": "ScenarioFile",
    "lesson": "LessonFile",
    "journey": "Journey",
    "touchpoints": "Journey",
    "behaviour": "Behaviour",
}


class KeyStatus(NamedTuple):
    """What has become of a key or path."""

    current: Any  # its name today
    section: str = ""  # the section under it; empty if that has no former keys
    is_removed: bool = False
    replacement: str = ""  # see `REMOVED_KEYS`


def find_file_section(data: object) -> str:
    """Return the section at the top of a file, or an empty string if the file is of no known kind."""
    keys = data if isinstance(data, dict) else ()
    return next((section for key, section in _FILE_SECTIONS.items() if key in keys), "")


@lru_cache(maxsize=4096, typed=True)
def look_up_key(section: str, key: Any) -> KeyStatus:
    """Return what has become of a key in a section, given any name. A list index stays in the section."""
    if not isinstance(key, str):
        return KeyStatus(key, section)
    if section == QUESTIONS:
        return KeyStatus(rename_in_question(key))
    if section.startswith("*"):
        return KeyStatus(key, section[1:])
    if section.startswith("."):
        return _look_up_path(section[1:], key)
    if section in ("OptionFile", "VariantFile") and "." in key:  # here a change needs no ``set``
        return _look_up_path("Change", key)
    if section == "Change" and key not in _SUBSECTIONS[section]:
        return look_up_key("ScenarioFile" if key in FORMER_KEYS["ScenarioFile"] else "Journey", key)
    if key in REMOVED_KEYS.get(section, ()):
        return KeyStatus(key, is_removed=True, replacement=REMOVED_KEYS[section][key])
    current = FORMER_KEYS.get(section, {}).get(key, key)
    return KeyStatus(current, _SUBSECTIONS.get(section, {}).get(current, ""))


def look_up_keys(section: str, keys: Iterable[str | int]) -> list[KeyStatus]:
    """Return what has become of each key on the way from a section to a value."""
    found = []
    for key in keys:
        found.append(look_up_key(section, key))
        section = found[-1].section
    return found


def _look_up_path(section: str, path: str) -> KeyStatus:
    """Return what has become of a dotted path, whose quotation marks and spaces are kept."""
    keys = look_up_keys(section, (quoted or name.strip() for quoted, name in PATH_PART.findall(path)))
    if not keys:
        return KeyStatus(path)
    names = (key.current for key in keys)
    current = PATH_PART.sub(lambda part: part[0].replace(part[1] or part[2].strip(), next(names), 1), path)
    decisive = next((key for key in keys if key.is_removed), keys[-1])
    return decisive._replace(current=current)


def to_current_path(path: str, model_name: str = "Change") -> str:
    """Return a dotted path with today's names. By default, the path is one of a scenario's ``set``."""
    return str(look_up_key(f".{model_name}", path).current)
