"""The word-of-mouth model ``none``, which is the control for the other models.

Nobody tells a story, public complaints have no readers, and churn is not contagious, so
``customers_by_word_of_mouth`` is 0. Reviews and the first readers of an event still count if the scenario
includes them.
"""

from __future__ import annotations

from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.word_of_mouth.interface import Exposures, MarketMonth


class SilentModel:
    """A word-of-mouth model in which no stories spread."""

    def spread(self, month: MarketMonth) -> Exposures:  # noqa: ARG002
        """Return an empty result, because word of mouth is switched off in this model."""
        return Exposures.none()


def disable_word_of_mouth(behaviour: Behaviour) -> Behaviour:
    """Return the behaviour parameters with all word-of-mouth effects switched off.

    The effects are stories, media coverage of complaints and churn contagion.
    """
    return behaviour.model_copy(
        update={
            "word_of_mouth": behaviour.word_of_mouth.model_copy(update={"probability": 0.0}),
            "complaints": behaviour.complaints.model_copy(update={"media_reach": 0}),
            "churn": behaviour.churn.model_copy(update={"contagion": 0.0}),
        }
    )
