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
    """Multipliers for how long a wait feels under each waiting condition that a queue can have."""

    occupied: Positive = Field(description="Customers have something to do, read or watch while they wait.")
    seated: Positive = Field(description="Customers can sit down.")
    informed: Positive = Field(
        description="Customers get a ticket number, a display or an announced waiting time."
    )
    explained: Positive = Field(description="Customers know the reason for the wait.")
    fair: Positive = Field(description="Customers are served strictly in turn.")
    comfortable: Positive = Field(description="The waiting area is comfortable (temperature, light, water).")
    alone: Positive = Field(description="Customers wait without company.")
    anxious: Positive = Field(description="Customers are anxious because something is at stake.")


class AcceptableWait(StrictModel):
    """Lognormal distribution of the acceptable wait, used if the map gives none for a segment."""

    median: PositiveDuration = Field(
        description="Median wait that customers find acceptable, used if the map gives none."
    )
    sigma: NonNegative = Field(description="Standard deviation of the logarithm of the acceptable wait.")


class WaitingRules(StrictModel):
    """Parameters of how customers perceive and score a wait."""

    overestimation: Positive = Field(
        description="Perceived wait divided by actual wait, before any waiting conditions are applied."
    )
    conditions: Conditions = Field(
        description="Factors on the perceived wait, one for each waiting condition of a queue."
    )
    acceptable: AcceptableWait = Field(
        description="Distribution of the acceptable wait, used if the map gives none."
    )
    unnoticed: Duration = Field(
        description="Longest wait for a greeting or a machine that customers do not notice."
    )
    power: Positive = Field(description="Exponent of the value function.")
    loss_aversion: Positive = Field(
        description="Loss aversion: how many times more a loss weighs than an equal gain."
    )
    given_up: Score = Field(
        description="Maximum score if a customer balks, abandons, finds the queue full or is sent home."
    )


class Quality(StrictModel):
    """Range of the uniform distribution of an encounter's quality."""

    low: Share = Field(description="Lowest quality, from 0 to 1.")
    high: Share = Field(description="Highest quality, from 0 to 1.")


class KanoScores(StrictModel):
    """Scores for the best and worst service quality in one category of the Kano satisfaction model."""

    best: Score = Field(description="Score of an encounter with the best quality (1).")
    worst: Score = Field(description="Score of an encounter with the worst quality (0).")


class EncounterRules(StrictModel):
    """Parameters of how customers score an encounter with staff or with a machine."""

    attentive: Quality = Field(description="Quality range of an encounter with attentive staff.")
    indifferent: Quality = Field(description="Quality range of an encounter with indifferent staff.")
    attentive_share: Share = Field(
        description="Share of encounters in which staff are attentive, used if the map gives none."
    )
    machine: Share = Field(description="Quality of an encounter with a working machine.")
    failed: Score = Field(description="Score of a failed service.")
    nobody: Share = Field(
        0.0,
        description="Dissatisfaction, blamed on the staff, from having nobody to talk to at a machine.",
    )
    linear: KanoScores = Field(
        description="Scores of linear touchpoints, where satisfaction rises in proportion to quality."
    )
    attractive: KanoScores = Field(
        description="Scores of attractive touchpoints, which delight but are not missed when absent."
    )
    must_be: KanoScores = Field(
        description="Scores of must-be touchpoints, which are taken for granted but disappoint when poor."
    )


class EffortRules(StrictModel):
    """Deductions from a visit's score for the effort required of the customer."""

    contact: NonNegative = Field(description="Deduction for each contact of a case after the first.")
    handover: NonNegative = Field(
        description="Deduction for each handover to another server after the second."
    )
    failure: NonNegative = Field(description="Deduction for each failed service.")
    most: NonNegative = Field(description="Maximum total deduction for effort.")


class VisitRules(StrictModel):
    """Parameters for combining a visit's waits and encounters (moments) into one score."""

    peak: Share = Field(description="Weight of the visit's most intense moment (the peak).")
    end: Share = Field(description="Weight of the visit's last moment.")
    mean: Share = Field(description="Weight of the mean of all the visit's moments.")
    bad_weight: Positive = Field(
        description="Factor on the intensity of bad moments when the peak is selected."
    )
    moment_of_truth: Positive = Field(description="Weight of a moment of truth in the mean and the peak.")
    disposition_sd: NonNegative = Field(
        description="Standard deviation of a customer's disposition, which shifts all of their scores."
    )
    mood_sd: NonNegative = Field(
        description="Standard deviation of a customer's mood, which shifts the score of a single visit."
    )


class ExperienceRules(StrictModel):
    """All parameters of how customers judge a visit."""

    waiting: WaitingRules = Field(description="How customers perceive and score a wait.")
    encounters: EncounterRules = Field(
        description="How customers score an encounter with staff or a machine."
    )
    effort: EffortRules = Field(description="Deductions from a visit's score for the customer's effort.")
    visits: VisitRules = Field(description="How a visit's waits and encounters are combined into one score.")


def flatten_parameters(*rules: StrictModel) -> FloatArray:
    """Flatten parameter models to one array of numbers in field order, for the C library."""
    values: list[float] = []
    for model in rules:
        for name in type(model).model_fields:
            value = getattr(model, name)
            values += flatten_parameters(value).tolist() if isinstance(value, StrictModel) else [value]
    return np.array(values, dtype=np.float64)
