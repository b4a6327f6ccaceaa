"""The colour code of every figure and page: baseline and option, good and bad.

Lightness tells the option from the baseline, and hue judges a result. Blue and red stay apart under the
common colour-vision deficiencies. Each also has a mark, which must stand beside it, so that the meaning
survives a grey printout.
"""

from typing import NamedTuple

BASELINE_COLOUR = "#8b949e"
OPTION_COLOUR = "#1f2a37"
GOOD_COLOUR = "#1d5c94"
BAD_COLOUR = "#a81e17"
SEVERAL_OPTION_COLOURS = ("#e69f00", "#7b3294", "#6b4c11", "#3aa5f0", "#c9b458", "#5a3cff")
"""The colours of the options where a chart has several besides the baseline.

None means good or bad. Green and pink are missing because they look like the baseline's grey to a reader with
red-green colour blindness.
"""


class Tone(NamedTuple):
    """How one judgement of a change is shown."""

    mark: str
    colour: str  # of text and lines on a light background
    tint: str  # of the background behind such text
    colour_on_dark: str
    tint_on_dark: str


BETTER = Tone("✓", GOOD_COLOUR, "#dcebf8", "#8ac6f0", "#1c3a55")
WORSE = Tone("✗", BAD_COLOUR, "#fbe3e0", "#f0958a", "#54241f")
TONES = {"better": BETTER, "worse": WORSE}
"""The tones by `MetricEffect.judgement`. Uncertain and unchanged numbers have no tone."""

_COLOUR_CSS = (
    f":root {{ --baseline: {BASELINE_COLOUR}; --option: {OPTION_COLOUR}; "
    f"--good: {GOOD_COLOUR}; --bad: {BAD_COLOUR}; }}\n"
)
TONE_CSS = _COLOUR_CSS + "".join(
    f':root {{ --{name}: {tone.colour}; --{name}-tint: {tone.tint}; --{name}-mark: "{tone.mark}"; '
    f"--{name}-on-dark: {tone.colour_on_dark}; --{name}-tint-on-dark: {tone.tint_on_dark}; }}\n"
    for name, tone in TONES.items()
)
"""The CSS variables of every page: ``--baseline``, ``--option``, ``--good`` and ``--bad``, and those of the
tones, such as ``--better``, ``--better-tint`` and ``--better-mark``."""
