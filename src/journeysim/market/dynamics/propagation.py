"""The word-of-mouth step of a month: runs the scenario's models and the analyst's rules on one option."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Any

import numpy as np

from journeysim.branch import RandomStreams
from journeysim.errors import RuleError
from journeysim.language import filled
from journeysim.market.customers.satisfaction import Visits
from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.programmes import edit_reviews
from journeysim.market.parameters.word_of_mouth_schema import WordOfMouthForm
from journeysim.market.settings import SETTLED_MONTHS
from journeysim.market.word_of_mouth import (
    Cascade,
    Customers,
    Exposures,
    Heard,
    MarketMonth,
    MarketRules,
    Propagation,
    Reviews,
    Silent,
    Stories,
    StoryBatch,
    Threshold,
    WellMixed,
    advance_events,
    broadcast_complaints,
    call_churn_hazard,
    call_spread,
    overrides,
)
from journeysim.market.word_of_mouth.trace import story_columns
from journeysim.units import FloatArray, IntArray

if TYPE_CHECKING:
    from journeysim.market.dynamics.option_state import World


def propagate(
    world: World, stories: Stories, visits: Visits, temper: IntArray, month: int, since: int, luck: RandomStreams,
    shared: list[Any],
) -> tuple[Heard, tuple[IntArray, IntArray]]:  # fmt: skip
    """Spread a month's stories, events and public complaints; updates ``world.public`` and ``world.memory``.

    Parameters
    ----------
    month, since : the month, from 0 at the start of the warm-up and at the start of the horizon.
    shared : a cache that the options of this month have in common.

    Returns
    -------
    All exposures, and (sender, recipient) of first-hand recommendations of our bank if it has programmes.
    """
    market, state, rules = world.market, world.state, world.alternative.rules
    traced = None if world.trace is None else world.trace.stories
    view = MarketMonth(
        number=month,
        horizon_month=since + 1,
        stories=StoryBatch.together([StoryBatch.of(stories, visits), *world.memory.get("retellings", ())]),
        visits=visits,
        network=world.network,
        people=state,
        behaviour=world.behaviour,
        memory=world.memory,
        luck=luck,
        trace=traced is not None,
        shared=shared,
    )
    if world.alternative.is_silent:
        _clear_initial_reputations(world, month, since)

    exposures = None
    if isinstance(rules, MarketRules) and overrides(rules, "spread"):
        exposures = call_spread(rules, view)
    if exposures is None:
        exposures = _model(market.word_of_mouth).spread(view)
    world.public = 0.0 if exposures.public is None else exposures.public
    if market.word_of_mouth.reviews is not None:
        edit = partial(edit_reviews, world, since) if market.programmes else None
        reviews = Reviews(market.word_of_mouth.reviews, edit)
        rating = reviews.spread(view).public
        world.public = world.public + (0.0 if rating is None else rating)

    events, world.memory["retellings"] = advance_events(market.scheduled_events, view, exposures)
    reach = world.behaviour.complaints.media_reach
    broadcasts = [broadcast_complaints(visits, temper, state.people, reach, luck), *events]
    heard = Heard.of(view.stories, exposures, broadcasts)
    if traced is not None:
        traced.append(story_columns(view, exposures, broadcasts, heard))
    return heard, _recommendations(view.stories, exposures) if market.programmes else _NO_RECOMMENDATIONS


def _clear_initial_reputations(world: World, month: int, since: int) -> None:
    """Start banks without a reputation from visits: no story would renew it, so the baseline would drift."""
    for number, bank in enumerate(world.market.banks):
        if month == 0 or (bank.share == 0 and bank.opens == since and bank.heard is None):
            world.state.heard[number] = 0.0


def _model(form: WordOfMouthForm) -> Propagation:
    """Return the person-to-person model that a scenario names."""
    if form.threshold is not None:
        return Threshold(form.threshold)
    return _MODELS[form.model]


_MODELS: dict[str, Propagation] = {
    "cascade": Cascade(),
    "threshold": Threshold(),
    "well_mixed": WellMixed(),
    "none": Silent(),
}
_NO_RECOMMENDATIONS = np.zeros(0, dtype=np.int64), np.zeros(0, dtype=np.int64)


def _recommendations(stories: StoryBatch, exposures: Exposures) -> tuple[IntArray, IntArray]:
    """Return (sender, recipient) of good stories about us that the sender experienced and told in person."""
    chosen = ((stories.bank == OURS) & (stories.sign > 0) & (stories.depth == 0))[exposures.story]
    if exposures.hops is not None:
        chosen &= exposures.hops == 1
    return stories.sender[exposures.story[chosen]].astype(np.int64), exposures.recipient[chosen].astype(
        np.int64
    )


def custom_hazard_factor(
    world: World, state: State, voluntary: FloatArray, month: int, luck: RandomStreams
) -> FloatArray:
    """Return the factor on everybody's voluntary hazards that gives our customers the analyst's hazard.

    Parameters
    ----------
    voluntary : shape (people,), the calibrated monthly hazard of leaving for another bank.
    month : from 0 at the start of the warm-up.

    Raises
    ------
    RuleError
        The rule's result is invalid, or it makes somebody leave who has no reason or no bank to go to.
    """
    rules, factor = world.alternative.rules, np.ones(state.people)
    if not isinstance(rules, MarketRules):
        return factor
    ours = np.flatnonzero(state.bank == OURS)
    built_in = 12 * voluntary[ours]
    customers = Customers(
        person=ours.copy(),
        segment=np.array(world.market.segments)[state.segment[ours]],
        tenure_months=state.tenure[ours],
        idle_months=state.idle[ours],
        satisfaction=state.satisfaction[ours],
        heard=state.heard[OURS, ours],
        hazard_per_year=built_in.copy(),
        horizon_month=month - world.market.burn_in_months + 1,
        luck=luck,
    )
    wanted = call_churn_hazard(rules, customers)
    if wanted is None:
        return factor
    if (wanted[built_in == 0] > 0).any():
        raise RuleError(
            filled(
                "churn_hazard: some customers have no reason to leave or no bank to go to, hint: the market "
                "needs a rival, leaving.other_relationships above 0, and more churn than death and moving"
            )
        )
    factor = _match_rivals(world, customers, state.segment[ours], built_in, wanted)[state.segment]
    factor[ours] = _ratio(wanted, built_in)
    return factor


def _match_rivals(
    world: World, customers: Customers, segment: IntArray, built_in: FloatArray, wanted: FloatArray
) -> FloatArray:
    """Return the factor, by segment, with which rivals lose the same share of customers as our baseline.

    Without it, too few people would look for a bank to replace our leavers, and the baseline would shrink. It
    is calibrated during the warm-up, so an option never changes it.
    """
    segments, by_month = len(world.market.segments), world.memory.setdefault("rival_factors", {})
    if customers.horizon_month <= 0:
        sums = (np.bincount(segment, hazard, segments).astype(np.float64) for hazard in (wanted, built_in))
        by_month[customers.horizon_month] = latest = _ratio(*sums)
        return latest
    settled = [factors for month, factors in by_month.items() if month > -SETTLED_MONTHS]
    return np.asarray(np.mean(settled, axis=0)) if settled else np.ones(segments)


def _ratio(wanted: FloatArray, built_in: FloatArray) -> FloatArray:
    return np.asarray(np.divide(wanted, built_in, out=np.ones(built_in.size), where=built_in > 0))
