"""The chain picture that sums up the lessons of a scenario, and the form in which their years save it.

The figures are imported late, because that is slow and other lessons do not need them.
"""

from __future__ import annotations

import hashlib
import json
import math
from collections.abc import Iterable, Mapping
from dataclasses import asdict
from typing import Any

from pydantic import TypeAdapter, ValidationError

from journeysim.answer.run_result import Run
from journeysim.language import LANGUAGES, get_language, use_language
from journeysim.scenario.scenario import Scenario


def record_chain(result: Run) -> dict[str, Any]:
    """Return the content of a run's chain in every language as JSON data, or nothing if it has no chain."""
    from journeysim.report.figures.chain_content import build_chain_content, has_chain

    if not has_chain(result):
        return {}
    record: dict[str, Any] = {"wording": hash_wording(result.scenario)}
    for language in LANGUAGES:
        with use_language(result.scenario.spoken(language)):
            record[language] = asdict(build_chain_content(result), dict_factory=_omit_nan)
    return record


def _omit_nan(fields: Iterable[tuple[str, Any]]) -> dict[str, Any]:
    return {name: value for name, value in fields if not (isinstance(value, float) and math.isnan(value))}


def is_reworded(record: Mapping[str, Any], scenario: Scenario) -> bool:
    """Return whether a saved chain predates a change of labels or words, which a year's id ignores."""
    return bool(record) and record.get("wording") != hash_wording(scenario)


def hash_wording(scenario: Scenario) -> str:
    """Return a hash that also changes with a scenario's labels and words."""
    return hashlib.sha256(json.dumps(dict(scenario.settings)).encode()).hexdigest()


def build_summary_data(record: Mapping[str, Any]) -> dict[str, Any] | None:
    """Return the texts and the picture of the summary screen, or None if the record cannot be read."""
    from journeysim.report.figures.chain import encode_chain
    from journeysim.report.figures.chain_content import ChainContent

    try:
        content = TypeAdapter(ChainContent).validate_python(record.get(str(get_language())))
    except ValidationError:
        return None
    image = encode_chain(content)
    return {
        "title": content.title,
        "footer": content.footer,
        "picture": image.source,
        "alt": image.alt,
        "narrow_picture": image.narrow_source,
    }
