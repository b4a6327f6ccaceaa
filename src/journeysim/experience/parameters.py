"""Behavioural parameters by which customers judge a visit, as frozen pydantic models.

Their values and sources are in presets/. Scores range from -1 to 1. A key with a default has no effect unless
it
is given a value. The structs in compiled/scoring.c have the same fields in the same order.
"""

from __future__ import annotations

from typing import Annotated

import numpy as np
from pydantic import Field

from journeysim.journey import Duration, NonNegative, Number, Positive, PositiveDuration, Share, StrictModel
from journeysim.units import FloatArray

Score = Annotated[Number, Field(ge=-1, le=1)]


class Conditions(StrictModel):
    """Factors on the perceived wait, one for each waiting condition that a queue can have."""

    occupied: Positive = Field(description="Something to do, to read or to watch.")
    seated: Positive = Field(description="A seat.")
    informed: Positive = Field(description="A number, a display or an announced wait.")
    explained: Positive = Field(description="The reason for the wait is known.")
    fair: Positive = Field(description="Nobody can be served out of turn.")
    comfortable: Positive = Field(description="Temperature, light, water.")
    alone: Positive = Field(description="Waiting without company.")
    anxious: Positive = Field(description="Something is at stake.")


class AcceptableWait(StrictModel):
    """Lognormal distribution of the acceptable wait, used if the map gives none for a segment."""

    median: PositiveDuration = Field(
        description="Wait that half of the people would accept, if the map has none."
    )
    sigma: NonNegative = Field(description="Standard deviation of the logarithm of the acceptable wait.")


class WaitingRules(StrictModel):
    """Parameters of how customers perceive and score a wait."""

    overestimation: Positive = Field(
        description="Perceived wait ÷ actual wait, without any of the conditions."
    )
    conditions: Conditions = Field(description="Factors on the perceived wait, by condition of the queue.")
    acceptable: AcceptableWait = Field(description="Acceptable wait where the map says nothing.")
    unnoticed: Duration = Field(
        description="A wait for a greeting or a machine that is no longer than this goes unnoticed."
    )
    power: Positive = Field(description="Exponent of the value function.")
    loss_aversion: Positive = Field(description="A loss weighs this many times a gain.")
    given_up: Score = Field(
        description="Highest score of customers who balked, gave up, found no room or were sent home."
    )


class Quality(StrictModel):
    """Range of the uniform distribution of an encounter's quality."""

    low: Share = Field(description="Lowest quality, 0…1.")
    high: Share = Field(description="Highest quality, 0…1.")


class KanoScores(StrictModel):
    """Scores of the best and the worst quality in one Kano category."""

    best: Score = Field(description="Score of quality 1.")
    worst: Score = Field(description="Score of quality 0.")


class EncounterRules(StrictModel):
    """Parameters of how customers score an encounter with staff or with a machine."""

    attentive: Quality = Field(description="Quality of an attentive encounter.")
    indifferent: Quality = Field(description="Quality of an indifferent one.")
    attentive_share: Share = Field(description="Share of attentive encounters, if the map has none.")
    machine: Share = Field(description="Quality of an encounter with a machine that works.")
    failed: Score = Field(description="Score of a service that failed.")
    nobody: Share = Field(
        0.0,
        description="Harm done by a machine because there is nobody to talk to; it counts as harm by the "
        "staff.",
    )
    linear: KanoScores = Field(description="The better, the better.")
    attractive: KanoScores = Field(description="Delights when there, not missed otherwise.")
    must_be: KanoScores = Field(description="Taken for granted, missed when not there.")


class EffortRules(StrictModel):
    """Deductions from a visit's score for the effort required of the customer."""

    contact: NonNegative = Field(description="Taken off for each contact of a case after the first.")
    handover: NonNegative = Field(description="Taken off for each change of server after the second.")
    failure: NonNegative = Field(description="Taken off for each failed service.")
    most: NonNegative = Field(description="Most that is taken off for effort in all.")


class VisitRules(StrictModel):
    """Parameters for combining a visit's waits and encounters (moments) into one score."""

    peak: Share = Field(description="Weight of the strongest moment.")
    end: Share = Field(description="Weight of the last moment.")
    mean: Share = Field(description="Weight of the mean over all moments.")
    bad_weight: Positive = Field(
        description="A bad moment counts this many times in the search for the peak."
    )
    moment_of_truth: Positive = Field(description="Weight of a moment of truth in the mean and the peak.")
    disposition_sd: NonNegative = Field(description="Standard deviation of a person's disposition.")
    mood_sd: NonNegative = Field(description="Standard deviation of the mood of a visit.")


class ExperienceRules(StrictModel):
    """All parameters of how customers judge a visit."""

    waiting: WaitingRules = Field(description="How a wait is perceived and scored.")
    encounters: EncounterRules = Field(description="How an encounter is scored.")
    effort: EffortRules = Field(description="What effort takes off.")
    visits: VisitRules = Field(description="How moments become a score.")


def flatten_parameters(*rules: StrictModel) -> FloatArray:
    """Flatten parameter models to one array of numbers in field order, for the C library."""
    values: list[float] = []
    for model in rules:
        for name in type(model).model_fields:
            value = getattr(model, name)
            values += flatten_parameters(value).tolist() if isinstance(value, StrictModel) else [value]
    return np.array(values, dtype=np.float64)
