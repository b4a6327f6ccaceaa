"""Functions that this package provides for compatibility with earlier versions."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import wraps
from pathlib import Path
from typing import Any, TypeVar

from journeysim.journey.checks.day_texts import format_day_key
from journeysim.language import Language, _, use_language
from journeysim.roster.map_file import write_shifts as write_into_map
from journeysim.scenario.loading.scenario_loader import load_scenario
from journeysim.search.budget import Spending
from journeysim.search.golden_point import Golden, serialise_golden
from journeysim.search.sensitivity_analysis import Sensitivity, serialise_sensitivity
from journeysim.search.texts.budget import format_budget_answer
from journeysim.search.texts.golden import format_golden_answer
from journeysim.search.texts.sensitivity import format_sensitivity_answer

_Answer = TypeVar("_Answer")


def accept_found_keyword(function: Callable[[Any], _Answer]) -> Callable[..., _Answer]:
    """Wrap a function so that it still accepts the former keyword argument ``found``."""

    @wraps(function)
    def wrapper(*args: Any, **kwargs: Any) -> _Answer:
        (result,) = (*args, *kwargs.values())
        return function(result)

    return wrapper


@accept_found_keyword
def golden_answer(result: Golden) -> str:
    """Return a text that recommends the best small improvement and states how certain the advice is."""
    return format_golden_answer(result)


@accept_found_keyword
def golden_document(result: Golden) -> dict[str, Any]:
    """Return the result of a search for the best small improvement as JSON-compatible data."""
    return serialise_golden(result)


@accept_found_keyword
def sensitivity_answer(result: Sensitivity) -> str:
    """Return the conclusion of a sensitivity analysis as text, naming the parameters that matter most."""
    return format_sensitivity_answer(result)


@accept_found_keyword
def sensitivity_document(result: Sensitivity) -> dict[str, Any]:
    """Return the result of a sensitivity analysis as JSON-compatible data."""
    return serialise_sensitivity(result)


def budget_answer(result: Spending) -> str:
    """Return the recommendation of a budget search as text, including its uncertainty."""
    return format_budget_answer(result)


def kind_text(name: str, language: Language) -> str:
    """Translate a day pattern, such as ``mon-fri``, into the user's language.

    In English the journey map's key is unchanged.
    """
    with use_language(language):
        return format_day_key(name)


def setting_text(text: str, language: Language) -> str:
    """Translate a parameter value such as ``3 to 4`` or ``4.8 min`` into the user's language.

    Text that has no translation is returned unchanged.
    """
    low, to, high = text.partition(" to ")
    with use_language(language):
        if to:
            return _("{low} to {high}").format(low=low, high=high)
        if text.endswith(" min"):
            return _("{n} min").format(n=text.removesuffix(" min"))
        return _(text)


def write_shifts(scenario: Path, patches: Mapping[str, Any]) -> tuple[Path, bool]:
    """Save staff shifts to a branch's YAML file.

    ``scenario`` is the journey map's file or a scenario that refers to it.

    Returns
    -------
    See `journeysim.roster.map_file.write_shifts`.
    """
    document = load_scenario(scenario).baseline_option.journey.document
    return write_into_map(Path(document.where(()).file), patches)
