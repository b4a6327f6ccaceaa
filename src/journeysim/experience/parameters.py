"""The constants by which people judge a visit, as frozen models; presets/ has values and sources.

Scores run from -1 to 1. A key that has a default does nothing without a value. The structs in
compiled/scoring.c have the same fields in the same order.
"""

from __future__ import annotations

from typing import Annotated

import numpy as np
from pydantic import Field

from journeysim.journey import Duration, NonNegative, Number, Positive, PositiveDuration, Share, StrictModel
from journeysim.units import FloatArray

Score = Annotated[Number, Field(ge=-1, le=1)]


class Conditions(StrictModel):
    """Factors on the perceived wait, one for each condition that a queue may have."""

    occupied: Positive = Field(description="Something to do, to read or to watch.")
    seated: Positive = Field(description="A seat.")
    informed: Positive = Field(description="A number, a display or an announced wait.")
    explained: Positive = Field(description="The reason for the wait is known.")
    fair: Positive = Field(description="Nobody can be served out of turn.")
    comfortable: Positive = Field(description="Temperature, light, water.")
    alone: Positive = Field(description="Waiting without company.")
    anxious: Positive = Field(description="Something is at stake.")


class AcceptableWait(StrictModel):
    """Lognormal wait that is acceptable to a person, where the map says nothing of their segment."""

    median: PositiveDuration = Field(
        description="Wait that half of the people would accept, if the map has none."
    )
    sigma: NonNegative = Field(description="Standard deviation of the logarithm of the acceptable wait.")


class WaitingRules(StrictModel):
    """How a wait is perceived and scored. Conditions are factors on the perceived wait."""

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
    """Range of an encounter's quality; every value in it is equally likely."""

    low: Share = Field(description="Lowest quality, 0…1.")
    high: Share = Field(description="Highest quality, 0…1.")


class KanoScores(StrictModel):
    """Scores of a Kano kind at the ends of the quality scale."""

    best: Score = Field(description="Score of quality 1.")
    worst: Score = Field(description="Score of quality 0.")


class EncounterRules(StrictModel):
    """How an encounter with staff or with a machine is scored."""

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
    """Deductions from the score of a visit for the customer's effort."""

    contact: NonNegative = Field(description="Taken off for each contact of a case after the first.")
    handover: NonNegative = Field(description="Taken off for each change of server after the second.")
    failure: NonNegative = Field(description="Taken off for each failed service.")
    most: NonNegative = Field(description="Most that is taken off for effort in all.")


class VisitRules(StrictModel):
    """How moments become the score of a visit."""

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
    """How people judge a visit."""

    waiting: WaitingRules = Field(description="How a wait is perceived and scored.")
    encounters: EncounterRules = Field(description="How an encounter is scored.")
    effort: EffortRules = Field(description="What effort takes off.")
    visits: VisitRules = Field(description="How moments become a score.")


def flatten_parameters(*rules: StrictModel) -> FloatArray:
    """All numbers of models in the order of their fields, for the compiled library."""
    values: list[float] = []
    for model in rules:
        for name in type(model).model_fields:
            value = getattr(model, name)
            values += flatten_parameters(value).tolist() if isinstance(value, StrictModel) else [value]
    return np.array(values, dtype=np.float64)
