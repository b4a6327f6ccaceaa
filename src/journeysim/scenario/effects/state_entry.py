"""Whether any customer can enter a state of the market."""

from __future__ import annotations

from journeysim.journey.checks.outcomes import flag_needs_reaching_outcomes
from journeysim.journey.schema.touchpoints import BUILT_IN_OUTCOMES
from journeysim.language import gettext_noop
from journeysim.market.customers.state import OURS
from journeysim.scenario.scenario import Option

NO_ENTRY_HINT = gettext_noop(
    "a route must end in one of its outcomes, and joined_by needs an option or programme that brings such "
    "customers; its probability, rate and segments' shares must be above 0"
)


def can_enter(option: Option, name: str) -> bool:
    """Return whether an option has a state of this name in which some customer can ever be."""
    if (market := option.market) is None or (form := market.states.get(name)) is None:
        return False
    programmes = market.programmes.values()
    is_used = {
        "new_customers": option.new_customers > 0,
        "referral": any(each.referral_conversion_rate for each in programmes),
        "win_back": any(each.win_back and each.after_months for each in programmes),
    }
    maps = [each for branch in market.banks[OURS].branches for each in (branch.journey, branch.usual) if each]
    has_cause = (
        bool(form.bad_visits or {*form.outcomes} & {*BUILT_IN_OUTCOMES})
        or any(is_used.get(way, True) for way in form.joined_by)
        or any(any(flag_needs_reaching_outcomes(each, form.outcomes)) for each in maps)
    )
    shares = dict(zip(market.segments, market.segment_share, strict=True))
    return any(shares[each] for each in form.segments or shares) and bool(
        form.initial_share or form.entering_per_year or (has_cause and form.probability)
    )
