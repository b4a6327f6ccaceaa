"""The words by which answers, pictures and pages admit that they rest on a map's guesses.

The language that ``Scenario.spoken`` or ``Journey.spoken`` returns knows whether they do.
"""

from __future__ import annotations

from journeysim.language import _, get_language, use_language


def describe_guesses(language: str | None = None) -> str:
    """Return the line for a picture or page, or an empty text. The default is the current language."""
    with use_language(language):
        has_guesses = getattr(get_language(), "has_guesses", False)
        return _("Illustration only: some values in the map are still guesses.") if has_guesses else ""


def mark_illustration(sentence: str, spoken: str | None = None) -> str:
    """Return an answer's first sentence, with three words before it if `describe_guesses` has a line."""
    return _("(Illustration from guesses) {}").format(sentence) if describe_guesses(spoken) else sentence
