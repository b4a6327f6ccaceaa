"""The sentences on how effective an option's programmes must be to cover their cost."""

from __future__ import annotations

from journeysim.answer.estimates.break_even import BreakEven, BreakEvenStatus, compute_effect_size
from journeysim.answer.wording.figures import FormattedRange
from journeysim.language import _, gettext_noop
from journeysim.utils.quantities import format_significant

_TEMPLATES = {
    "churn_factor": gettext_noop("{option} pays off if it cuts switching by more than {size}{range}."),
    "win_back": gettext_noop("{option} pays off if it wins back more than {size} of lost customers{range}."),
    "referral_conversion_rate": gettext_noop(
        "{option} pays off if more than {size} of recommendations win a customer{range}."
    ),
    "stars": gettext_noop("{option} pays off if it adds more than {size} stars to a review{range}."),
    "follow_up": gettext_noop(
        "{option} pays off if those called forgive more than {size} of the harm{range}."
    ),
}


def format_break_even(found: BreakEven) -> FormattedRange:
    """Format a break-even point and its range."""
    low, high = found.fraction_range or (found.fraction, found.fraction)
    return FormattedRange(*(_format_fraction(found, each) for each in (found.fraction, low, high)))


def describe_break_even(found: BreakEven, range_text: str) -> list[str]:
    """Return the break-even, the same with the terminal value, and a warning that the effect is assumed."""
    first, *others = found.programmes.values()
    assumed = (
        _("These effects are your own assumptions.") if others else _("The effect is your own assumption.")
    )
    if found.is_found and not others and first.effect != "stars":
        assumed = _("The effect of {size} is your own assumption.").format(size=_format_fraction(found, 1))
    return [_state(found, range_text), *_state_with_terminal_value(found), assumed]


def _format_fraction(found: BreakEven, fraction: float) -> str:
    """Format ``fraction`` times the assumed effect, in the programme's unit, to 2 significant digits."""
    first, *others = found.programmes.values()
    size = fraction if others else abs(fraction * compute_effect_size(first))
    factor, unit = (1, "") if first.effect == "stars" and not others else (100, "%")
    digits = 3 if fraction == 1 else 2
    return format_significant(size * factor, digits) + unit


def _state_with_terminal_value(found: BreakEven) -> list[str]:
    if (other := found.with_terminal_value) is None:
        return []
    if other.status is not found.status:
        sentence = _("With the lifetime value of the customers gained by month 36: {result}")
        return [sentence.format(result=_state(other, ""))]
    if not found.is_found:
        return [_("The same holds with the lifetime value of the customers gained by month 36.")]
    sentence = _("With the lifetime value of the customers gained by month 36, about {size} is enough.")
    return [sentence.format(size=format_break_even(other).mean)]


def _state(found: BreakEven, range_text: str) -> str:
    """Return the sentence that gives the break-even point, or the reason why there is none."""
    first, *others = found.programmes.values()
    if found.is_found:
        several = _(
            "{option} pays off if its programmes achieve more than {size} of their assumed effects{range}."
        )
        sentence = several if others else _(_TEMPLATES[first.effect])
    elif found.status is BreakEvenStatus.ALWAYS:
        sentence = _("{option} needs no minimum effect to pay off.")
    elif found.status is BreakEvenStatus.NEVER:
        sentence = _("{option} does not pay off even with the largest possible effect.")
    else:
        sentence = _("{option} has no break-even point, because its effect does not clearly raise the NPV.")
    size = _format_fraction(found, found.fraction) if found.is_found else ""
    return sentence.format(option=found.option, size=size, range=range_text)
