"""The past that everybody remembers when a market starts, sampled from the cases of a pilot month."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.experience.visits import HARM_CAUSES
from journeysim.market.customers.satisfaction import TYPICAL_CASES, Visits, update_satisfaction
from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.option_state import OptionState
from journeysim.market.dynamics.people import PopulationLayout
from journeysim.market.dynamics.scored_banks import ScoredBank, ScoreSample
from journeysim.market.projection.month import REPUTATION_PER_SCORE
from journeysim.market.retention.follow_up import estimate_past_forgiveness, plan_calls
from journeysim.market.settings import MONTHS_PER_YEAR, Market
from journeysim.utils.units import FloatArray, IntArray

_HISTORY_VISITS = 12
"""Number of past visits per person. With a step of 0.3 per visit, about 1% of the initial opinion remains."""


def simulate_history(
    option: OptionState, banks: list[ScoredBank], pilot: list[Visits], streams: RandomStreams
) -> None:
    """Initialise everybody's attitude, setbacks and opinions, given each bank's cases in a pilot month.

    Everybody has up to 12 past visits like today's and average setbacks, and each bank's reputation starts at
    half its mean visit score.
    """
    state, lasting = option.state, list(map(_drop_app_uses, pilot))
    samples = build_score_samples(lasting, state)
    banks = [replace(bank, sample=sample) for bank, sample in zip(banks, samples, strict=True)]
    visit_rate = estimate_visit_rates(lasting[OURS].person, option.layout, state, option.market)
    for bank in banks:
        is_silent = False if option.routine_talk else bank.sample.traits.get("is_routine", False)
        told = np.where(is_silent, 0.0, bank.sample.score)
        mean = told.mean() if bank.distribution is None else bank.distribution.mean
        state.heard[bank.bank] = REPUTATION_PER_SCORE * mean
    state.satisfaction = state.heard_of_own
    _sample_past_visits(option, banks, visit_rate, streams)

    # Setbacks fade with time rather than with visits, so they start at their long-run mean.
    for bank in banks:
        members = np.flatnonzero(state.bank == bank.bank)
        if bank.distribution is None:
            source = bank.bank if pilot[bank.bank].person.size else OURS
            forgiven = estimate_past_forgiveness(option, pilot[OURS], streams) if bank.bank == OURS else 0.0
            monthly = _average_setbacks(option, pilot[source], source, forgiven)
        else:
            one_each = bank.score_visits(
                members, state, build_draw_ids(state.people)[members], members, streams
            )
            forgiven = estimate_past_forgiveness(option, one_each, streams)
            monthly = _average_setbacks(option, one_each, bank.bank, forgiven) * visit_rate
        state.memory[:, members] = monthly[:, members] * MONTHS_PER_YEAR / TYPICAL_CASES
    state.memory[:, state.visits == 0] = 0.0


def count_relative_cases(pilot: Visits, state: State) -> float:
    """Return our cases per customer, without faultless uses of an app, as a multiple of `TYPICAL_CASES`."""
    routine = np.count_nonzero(pilot.traits.get("is_in_app", False) & pilot.traits.get("is_routine", False))
    return _relate_to_typical(pilot.person.size - int(routine), state)


def estimate_routine_talk(pilot: Visits, state: State) -> float:
    """Return how much faultless self-service is talked about, relative to other cases.

    Nobody mentions it, unless our bank has nothing else to praise. Its uses then count as at most
    `TYPICAL_CASES` a year, so that a bank without branches can still be recommended.
    """
    if pilot.is_routine is None or not (pilot.is_routine | pilot.harm.any(axis=0)).all():
        return 0.0
    return 1 / max(_relate_to_typical(pilot.person.size, state), 1.0)


def _relate_to_typical(monthly_cases: int, state: State) -> float:
    """Return a month's cases as a multiple of those that our customers would typically have."""
    return monthly_cases * MONTHS_PER_YEAR / (max(int(state.customers()[OURS]), 1) * TYPICAL_CASES)


def build_draw_ids(people: int, number: int = 0) -> DrawId:
    """Return the ids that select one random number for each person.

    ``number`` distinguishes several draws for the same person.
    """
    return DrawId.of(np.arange(people), 0, np.full(people, number, dtype=np.int64))


def build_score_samples(visits: list[Visits], state: State) -> list[ScoreSample]:
    """Return a sample of customer satisfaction scores for each bank.

    A bank without simulated visits uses our bank's sample.
    """
    samples = [
        ScoreSample.from_visits(
            bank_visits, state.disposition[bank_visits.person], state.segment[bank_visits.person]
        )
        for bank_visits in visits
    ]
    neutral = ScoreSample(np.zeros(1), np.zeros((len(HARM_CAUSES), 1)), np.zeros(1, dtype=np.int64))
    ours = samples[OURS] if samples[OURS].score.size else neutral
    return [sample if sample.score.size else ours for sample in samples]


def estimate_visit_rates(
    person: IntArray, layout: PopulationLayout, state: State, market: Market
) -> FloatArray:
    """Estimate each person's visits per month from the average for their segment and branch.

    Parameters
    ----------
    person : shape (visits,), the visitors to our bank in one month.

    Returns
    -------
    Shape (people,), always positive.
    """
    cell = layout.nearest_branch * len(market.segments) + state.segment
    cells = int(cell.max(initial=0)) + 1
    customers = np.bincount(cell[state.bank == OURS], minlength=cells)
    visits = np.bincount(cell[person], minlength=cells)
    return np.asarray((np.maximum(visits, 0.5) / np.maximum(customers, 1))[cell])


def _drop_app_uses(visits: Visits) -> Visits:
    """Return the cases outside the app, if there are any, because only these leave a lasting attitude."""
    is_in_app = visits.is_in_app
    return visits if is_in_app is None or is_in_app.all() else visits[np.flatnonzero(~is_in_app)]


def _average_setbacks(
    option: OptionState, visits: Visits, bank: int, forgiven: FloatArray | float
) -> FloatArray:
    """Return a bank's setbacks per customer in each person's segment and area, shape (causes, people)."""
    cell = option.layout.nearest_branch * len(option.market.segments) + option.state.segment
    customers = np.bincount(cell, option.state.bank == bank)
    setbacks = visits.weigh_setbacks() * (1 - forgiven)
    sums = [np.bincount(cell[visits.person], harm, customers.size) for harm in setbacks]
    return np.asarray((sums / np.maximum(customers, 1))[:, cell])


def _sample_past_visits(
    option: OptionState, banks: list[ScoredBank], visit_rate: FloatArray, streams: RandomStreams
) -> None:
    """Move everybody's satisfaction and manner through their last few visits."""
    state = option.state
    expected_visits = state.tenure * visit_rate + streams.uniforms("visits", build_draw_ids(state.people))
    count = np.floor(expected_visits).astype(np.int64)
    state.visits = np.maximum(count - _HISTORY_VISITS, 0)
    state.app_uses = state.visits * np.array([bank.sample.app_share == 1 for bank in banks])[state.bank]
    for remaining in range(_HISTORY_VISITS, 0, -1):
        for bank in banks:
            visitors = np.flatnonzero((count >= remaining) & (state.bank == bank.bank))
            draw_id = DrawId.of(visitors, 0, np.full_like(visitors, remaining))
            visits = bank.score_visits(visitors, state, draw_id, visitors, streams)
            calls = plan_calls(option, visits, -1, streams)
            update_satisfaction(
                state,
                visits,
                option.behaviour,
                option.residual_harm,
                streams,
                option.market.complaint_factor,
                None if calls is None else calls.forgiven,
            )
