"""The Jinja environment of the report and of other printable pages."""

from __future__ import annotations

from functools import cache

from jinja2 import Environment, PackageLoader, StrictUndefined, Template

from journeysim.language import translate_name
from journeysim.language.illustration import describe_guesses
from journeysim.utils.tones import TONE_CSS


@cache
def load_template(name: str) -> Template:
    """Load a Jinja template, given its path within the `journeysim` package."""
    environment = Environment(
        loader=PackageLoader("journeysim", "."),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.filters["label"] = translate_name
    environment.globals.update(tone_css=TONE_CSS, describe_guesses=describe_guesses)
    return environment.get_template(name)
