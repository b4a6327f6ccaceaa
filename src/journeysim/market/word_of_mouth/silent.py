"""The model ``none``: nobody learns of anybody else's experience. It is the control for the other models.

Nobody tells a story, public complaints have no readers, and a friend who leaves draws nobody away, so
``customers_by_word_of_mouth`` is 0. Reviews and the first readers of an event still count if the scenario
asks for them.
"""

from __future__ import annotations

from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.word_of_mouth.interface import Exposures, MarketMonth


class SilentModel:
    """No word of mouth."""

    def spread(self, month: MarketMonth) -> Exposures:  # noqa: ARG002
        """Return no exposures."""
        return Exposures.none()


def disable_word_of_mouth(behaviour: Behaviour) -> Behaviour:
    """Return a behaviour without telling, readers of complaints and churn contagion."""
    return behaviour.model_copy(
        update={
            "telling": behaviour.telling.model_copy(update={"probability": 0.0}),
            "complaints": behaviour.complaints.model_copy(update={"media_reach": 0}),
            "leaving": behaviour.leaving.model_copy(update={"contagion": 0.0}),
        }
    )
