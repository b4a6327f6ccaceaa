"""Matching of the baseline to the bank's survey of word of mouth.

Each figure is solved for the one parameter that it measures. The shares who recommended us or warned against
us give the probabilities of stories, and the share of new customers gives the share who choose by reputation.
No figure shows how far a story moves a listener, so those parameters remain sampled over their whole ranges.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

import numpy as np

from journeysim.branch.sampling.catchment import DrawCache
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.market.customers.satisfaction import Visits, require_bad_moment
from journeysim.market.customers.state import OURS
from journeysim.market.dynamics.newcomers import CHOICES, HEARD_CHOICES
from journeysim.market.parameters.survey import NEW_CUSTOMERS, RECOMMENDED, WARNED
from journeysim.market.settings import CALIBRATION_MONTHS, MONTHS_PER_YEAR, MarketOption
from journeysim.market.word_of_mouth.stories import compute_intensities

if TYPE_CHECKING:
    from journeysim.market.dynamics.option_state import OptionState

_BISECTIONS = 12
_MIN_BY_REPUTATION = 0.001
"""Lower limit on the share who choose by reputation, because 0 could not be scaled up again."""


@dataclass
class SurveyFit:
    """The parameters that reproduce a survey in one replication."""

    # The baseline's values before the fit, by which an option that leaves them unchanged is recognised.
    assumed_probability: float
    assumed_by_reputation: float
    probability: float  # of telling a good story
    by_reputation: float
    bad_story_factor: float = 1.0  # the probability of telling a bad story, relative to a good one
    # by key, the figure that the fit reproduces; the survey's unless that is out of reach
    matched: dict[str, float] = field(default_factory=dict)
    months: list[tuple[float, float]] = field(default_factory=list)  # each ``by_reputation`` and its result

    @classmethod
    def fit_telling(cls, baseline: OptionState, streams: RandomStreams) -> SurveyFit | None:
        """Solve for the probabilities of telling from a trial year of visits, if there is a survey.

        With only one of the two shares, good and bad visits are equally likely to be told.
        """
        if (survey := baseline.market.survey) is None:
            return None
        assumed = baseline.behaviour.word_of_mouth.probability, baseline.behaviour.choosing.by_reputation
        fit = cls(*assumed, *assumed)
        if keys := [key for key in (RECOMMENDED, WARNED) if key in survey.figures]:
            visits, solved = _simulate_year_of_visits(baseline, streams), []
            target = None if visits.is_routine is None else survey.figures.get(RECOMMENDED)
            if target and _solve_probability(baseline, visits, RECOMMENDED, target)[1] < target:
                baseline.routine_talk = 1.0  # the survey shows that customers also praise self-service
            for key in keys:
                probability, fit.matched[key] = _solve_probability(baseline, visits, key, survey.figures[key])
                solved.append(probability)
            fit.probability, fit.bad_story_factor = solved[0], solved[-1] / solved[0]
        return fit

    def fit_choosing(self, baseline: OptionState, parts: Mapping[tuple[str, str, str], float]) -> None:
        """Rescale the share who choose by reputation after a warm-up month, given its `MonthRecord.parts`.

        The share of new customers who came by recommendation is nearly proportional to it.
        """
        survey = baseline.market.survey
        target = None if survey is None else survey.new_customers_by_recommendation
        heard, total = (
            sum(parts["choice", n, "acquired"] for n in each) for each in (HEARD_CHOICES, CHOICES)
        )
        if target is None or not total:
            return
        self.months.append((self.by_reputation, heard / total))
        wanted = self.by_reputation * target / max(heard / total, 1e-9)
        self.by_reputation = float(np.clip(wanted, _MIN_BY_REPUTATION, 1.0))
        self.matched[NEW_CUSTOMERS] = target

    def finish(self) -> None:
        """Freeze the share who choose by reputation at its mean over the last months of the warm-up.

        The choice constants are averaged over the same months, so the banks keep their sizes.
        """
        if self.months:
            used, reached = np.array(self.months[-CALIBRATION_MONTHS:]).T
            self.by_reputation = float(used.mean())
            if np.isin(used, (_MIN_BY_REPUTATION, 1.0)).mean() > 0.5:
                self.matched[NEW_CUSTOMERS] = float(reached.mean())

    def apply(self, option: MarketOption) -> MarketOption:
        """Return an option with the fitted parameters, except for those that it sets to values of its own."""
        stories, choosing = option.behaviour.word_of_mouth, option.behaviour.choosing
        change = option.behaviour.relative_changes.get("word_of_mouth.probability")
        if change is not None or stories.probability == self.assumed_probability:
            probability = self.probability if change is None else change.apply(self.probability)
            stories = stories.model_copy(update={"probability": probability})
        if choosing.by_reputation == self.assumed_by_reputation != self.by_reputation:
            rest, others = 1 - self.by_reputation, choosing.by_size + choosing.by_convenience
            by_size = rest * (choosing.by_size / others if others else 0.5)
            shares = {"by_size": by_size, "by_convenience": rest - by_size}
            choosing = choosing.model_copy(update={"by_reputation": self.by_reputation, **shares})
        changes = {"word_of_mouth": stories, "choosing": choosing}
        return replace(option, behaviour=option.behaviour.model_copy(update=changes))


def _simulate_year_of_visits(baseline: OptionState, streams: RandomStreams) -> Visits:
    """Return the visits that our customers made in the last 12 months, without scores before they joined."""
    trial, months = baseline.fork(baseline.spec), []
    for month in range(MONTHS_PER_YEAR):
        for source in trial.visit_sources[OURS]:
            visits = source.simulate_visits(trial.state, month, streams, DrawCache())
            has_joined = trial.state.tenure[visits.person] >= MONTHS_PER_YEAR - 1 - month
            months.append(replace(visits, score=np.where(has_joined, visits.score, np.nan)))
    return require_bad_moment(Visits.together(months), baseline.behaviour.word_of_mouth.bad_below)


def _solve_probability(baseline: OptionState, visits: Visits, key: str, target: float) -> tuple[float, float]:
    """Return the probability of telling that makes a share of our customers talk, and the share reached."""
    rules = baseline.behaviour.word_of_mouth
    state = baseline.state
    ours = baseline.market.word_of_mouth_factor
    visits = visits.weigh_routine(baseline.routine_talk)
    rows, audience = (
        (visits.score > rules.good_above, rules.told_good * ours.good)
        if key == RECOMMENDED
        else (visits.score < rules.bad_below, rules.told_bad * ours.bad)
    )
    person, intensity = visits.person[rows], compute_intensities(visits.score[rows], rules)
    importance = 1.0 if visits.importance is None else visits.importance[rows]
    talkativeness = baseline.compute_talkativeness(-1)
    factor = 1.0 if talkativeness is None else talkativeness[person]

    def compute_share(probability: float) -> float:
        mean = audience * factor * np.maximum(probability * importance, 1.0)
        tells_anybody = 1 - (1 + mean / rules.dispersion) ** -rules.dispersion
        chance = np.minimum(np.minimum(probability * importance, 1.0) * intensity, 1 - 1e-12) * tells_anybody
        log_silence = np.bincount(person, np.log1p(-chance), state.people)
        return float(1 - np.exp(log_silence[state.bank == OURS]).mean())

    if (most := compute_share(1.0)) < target:
        return 1.0, most
    low, high = 0.0, 1.0
    for _ in range(_BISECTIONS):
        middle = (low + high) / 2
        low, high = (middle, high) if compute_share(middle) < target else (low, middle)
    return (low + high) / 2, target
