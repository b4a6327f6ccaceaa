"""How a wait and an encounter feel, and the parts of a map that this depends on.

A wait is perceived, then held against what is acceptable, losses larger than gains. An encounter has a
quality, which counts through the Kano kind of the touchpoint. The arithmetic is that of compiled/scoring.c,
which scores whole visits; `compile_experience` takes those parts from a map once, as flat arrays.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from enum import IntEnum
from typing import Literal

import numpy as np

from journeysim import compiled
from journeysim.branch import BranchPlan
from journeysim.experience.parameters import EncounterRules, ExperienceRules, WaitingRules, flatten_parameters
from journeysim.journey import Journey
from journeysim.units import BoolArray, FloatArray, IntArray


def condition_factor(conditions: tuple[str, ...], rules: WaitingRules) -> float:
    """Factor on the perceived wait of a queue's conditions together.

    Parameters
    ----------
    conditions : words that a map gives a queue, such as ``seated``.
    rules : their factors.

    Returns
    -------
    > 0; 1 without conditions.

    References
    ----------
    Maister (1985) for the propositions. Assumption: the factors, and that they multiply.
    """
    return float(math.prod(getattr(rules.conditions, condition) for condition in conditions))


def perceived_wait_min(wait_min: FloatArray, factor: FloatArray | float, rules: WaitingRules) -> FloatArray:
    """Wait as it is remembered.

    Parameters
    ----------
    wait_min : shape (waits,), minutes, >= 0.
    factor : of the conditions of waiting; one for each wait, or for all.
    rules : the overestimation.

    Returns
    -------
    shape (waits,), minutes.

    References
    ----------
    Stone (2012), quoting Larson: people overestimate their waits by about a third.
    """
    return wait_min * (rules.overestimation * factor)


def wait_score(perceived_min: FloatArray, acceptable_min: FloatArray, rules: WaitingRules) -> FloatArray:
    """Score of a wait against what the customer would accept.

    Parameters
    ----------
    perceived_min : shape (waits,), minutes, >= 0, as `perceived_wait_min` gives them.
    acceptable_min : shape (waits,), minutes, > 0.
    rules : constants of the value function.

    Returns
    -------
    shape (waits,), -1..1: ``tanh(value((acceptable - perceived) / acceptable))``, where the value of a gain x
    is ``x^power`` and that of a loss ``-loss_aversion (-x)^power``. 0 where the wait is just acceptable,
    never better than tanh(1) = .76.

    References
    ----------
    Maister (1985): satisfaction is perception less expectation. Tversky & Kahneman (1992) for the value.
    Assumption: the gap counts in parts of the acceptable wait, and the hyperbolic tangent keeps scores within
    -1..1.
    """
    return compiled.score_waits(perceived_min, acceptable_min, flatten_parameters(rules))


Kano = Literal["linear", "attractive", "must_be"]
KANO_CATEGORIES: tuple[Kano, ...] = ("linear", "attractive", "must_be")


def encounter_score(quality: FloatArray, kano: Kano, rules: EncounterRules) -> FloatArray:
    """Score of encounters that succeeded.

    Parameters
    ----------
    quality : shape (encounters,), 0..1.
    kano : kind of the touchpoint.
    rules : scores of the best and the worst quality, by kind.

    Returns
    -------
    shape (encounters,), -1..1. How far a quality x lies between worst and best is x itself if linear,
    ``(e^x - 1) / (e - 1)`` if attractive (little until it is very good), ``(1 - e^-x) e / (e - 1)`` if must
    be (little above what is taken for granted).

    References
    ----------
    Kano et al. (1984) for the kinds; Wang & Ji (2010) for the curves.
    """
    return compiled.score_encounters(quality, KANO_CATEGORIES.index(kano), flatten_parameters(rules))


SELF_SERVICE_CHANNELS = frozenset({"self-service", "app"})
"""Channels in which the customer meets only a machine, whichever group serves in the map."""


class EncounterSubject(IntEnum):
    """Whom or what an encounter reflects on."""

    STAFF = 0
    PRODUCT = 1
    BY_SERVER = 2
    """The product if a machine or the back office served, else the staff."""


@dataclass(frozen=True)
class ExperiencePlan:
    """A map and the constants of behaviour, compiled for scoring."""

    rules: ExperienceRules  # the constants
    parameters: FloatArray  # the same for C, as `flatten_parameters` gives them
    kano: IntArray  # shape (touchpoints,), place in `KANO_CATEGORIES`
    is_back: BoolArray  # shape (touchpoints,), whether it is on the back lane
    is_self_service: BoolArray  # shape (touchpoints,), whether its channel has no staff
    subject: IntArray  # shape (touchpoints,), `EncounterSubject`
    weight: FloatArray  # shape (touchpoints,), of its moments in what is remembered
    encounter_weight: FloatArray  # shape (segments,), by which the weight of encounters is multiplied
    # shape (1 + queues,), perceived minutes of a minute's wait; the first is for no queue
    wait_factor: FloatArray
    attentive: FloatArray  # shape (1 + groups,), chance of an attentive encounter; the first is for no group
    is_machine: BoolArray  # shape (1 + groups,)


def compile_experience(journey: Journey, plan: BranchPlan, rules: ExperienceRules) -> ExperiencePlan:
    """Compile the parts of a map on which scores depend.

    Parameters
    ----------
    journey : the map.
    plan : the plan of any of its days.
    rules : the constants of behaviour.
    """
    points = [journey.touchpoints[name] for name in plan.touchpoints]
    groups = [journey.staff[name] for name in plan.groups]
    default_share = rules.encounters.attentive_share
    reasons = {
        "staff": EncounterSubject.STAFF,
        "product": EncounterSubject.PRODUCT,
        None: EncounterSubject.BY_SERVER,
    }
    truth_weight = rules.visits.moment_of_truth
    conditions = [(), *(journey.queues[name].conditions for name in plan.queues)]
    factors = np.array([condition_factor(queue_conditions, rules.waiting) for queue_conditions in conditions])
    shares = [default_share if group.attentive is None else group.attentive for group in groups]
    return ExperiencePlan(
        rules=rules,
        parameters=flatten_parameters(rules.waiting, rules.encounters, rules.effort, rules.visits),
        kano=np.array([KANO_CATEGORIES.index(point.kano) for point in points], dtype=np.int64),
        is_back=np.array([point.lane == "back" for point in points]),
        is_self_service=np.array([point.channel in SELF_SERVICE_CHANNELS for point in points]),
        subject=np.array([reasons[point.reason] for point in points], dtype=np.int64),
        weight=np.array([truth_weight if point.moment_of_truth else 1.0 for point in points]),
        encounter_weight=np.array([segment.encounter_weight for segment in journey.segments.values()]),
        wait_factor=perceived_wait_min(np.ones(factors.size), factors, rules.waiting),
        attentive=np.array([default_share, *shares]),
        is_machine=np.array([False, *(group.kind == "machine" for group in groups)]),
    )
