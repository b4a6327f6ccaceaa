"""Former names of this package, for programs that import from it."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import wraps
from pathlib import Path
from typing import Any, TypeVar

from journeysim.journey import format_day_key
from journeysim.language import Language, _, use_language
from journeysim.scenario import load_scenario, write_shifts as write_into_map

_Answer = TypeVar("_Answer")


def accept_found_keyword(function: Callable[[Any], _Answer]) -> Callable[..., _Answer]:
    """Let a function of a search's result speak its language, and take it as ``found=``, too."""

    @wraps(function)
    def wrapper(*args: Any, **kwargs: Any) -> _Answer:
        (result,) = (*args, *kwargs.values())
        with use_language(result.language):
            return function(result)

    return wrapper


def kind_text(name: str, language: Language) -> str:
    """The name of a kind of day in a language; in English as keys of a map have it."""
    with use_language(language):
        return format_day_key(name)


def setting_text(text: str, language: Language) -> str:
    """What a number is, such as ``3 to 4`` or ``4.8 min``, in a language; any other text as it is."""
    low, to, high = text.partition(" to ")
    with use_language(language):
        if to:
            return _("{low} to {high}").format(low=low, high=high)
        if text.endswith(" min"):
            return _("{n} min").format(n=text.removesuffix(" min"))
        return _(text)


def write_shifts(scenario: Path, patches: Mapping[str, Any]) -> tuple[Path, bool]:
    """Write the shifts of groups into the map that a scenario names, or that it is.

    Returns
    -------
    See `journeysim.scenario.write_shifts`.
    """
    return write_into_map(Path(load_scenario(scenario).baseline_option.journey.file), patches)
