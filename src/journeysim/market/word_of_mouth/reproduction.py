"""The reproduction numbers of churn and word of mouth.

`reproduction` measures whether word of mouth is self-sustaining. Below 1, every wave dies out. Near 1, waves
outlast a 12-month horizon and the results are very sensitive to the parameters. At 1 or above, the spread
never stops.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from journeysim.language import lazy_format
from journeysim.market.network.graph import DegreeStatistics, Network

NEAR_CRITICAL_THRESHOLD = 0.5
"""Reproduction number at which the knock-on effects of an event add up to the size of the event itself."""


@dataclass(frozen=True)
class ReproductionNumbers:
    """Measures of how contagious churn and word of mouth are, like an epidemic's reproduction number.

    Each is the mean number of further departures or retellings that one of them causes.
    """

    contagion: float  # further customers lost per customer lost
    relay: float  # further recipients per recipient of a story

    def warnings(self) -> list[str]:
        """Return a warning if churn or word of mouth could spread without dying out.

        There is one warning for each reproduction number that is close to or above 1.
        """
        warnings = []
        for event, number in (
            (lazy_format("churn contagion between friends"), self.contagion),
            (lazy_format("passing on of stories"), self.relay),
        ):
            if number >= 1:
                warnings.append(
                    lazy_format(
                        "{}: each case causes about {:.2f} more, so the spread never dies out", event, number
                    )
                )
            elif number >= NEAR_CRITICAL_THRESHOLD:
                warnings.append(
                    lazy_format(
                        "{}: each case causes about {:.2f} more, which is close to self-sustaining: the "
                        "total effect is {:.1f} times the initial one",
                        event,
                        number,
                        1 / (1 - number),
                    )
                )
        return warnings


def reproduction(
    network: Network | DegreeStatistics,
    *,
    share: float,
    hazard_per_month: float,
    contagion: float,
    contagion_months: float,
    relay: float,
) -> ReproductionNumbers:
    """Return the reproduction numbers of churn and word of mouth, as for an epidemic.

    Each is the mean number of further people whom one departure or one listener affects. A customer who
    follows a friend to another bank was reached through a tie, and that friend has already left. Contagion
    therefore uses the mean excess degree, ``network.onward_ties``.

    Parameters
    ----------
    network : the social network, or its degree statistics.
    relay : mean number of people to whom a recipient passes a story on, >= 0.
    share, hazard_per_month, contagion, contagion_months : see `contagion_reproduction_number`.
    """
    left = contagion_reproduction_number(
        network.onward_ties, share, hazard_per_month, contagion, contagion_months
    )
    return ReproductionNumbers(left, relay_reproduction_number(network, relay))


def contagion_reproduction_number(
    ties: float, share: float, hazard_per_month: float, contagion: float, contagion_months: float
) -> float:
    """Return the mean number of customers who leave a bank because one other customer left.

    Parameters
    ----------
    ties : mean number of ties of a customer who leaves.
    share : the bank's market share, 0 to 1.
    hazard_per_month : monthly churn hazard, summed over the reasons that contagion affects.
    contagion : initial relative rise in the hazard for each friend who leaves.
    contagion_months : time constant ``c`` with which that rise decays.

    Returns
    -------
    ``ties * share * hazard * contagion * (1 + exp(-1/c) + exp(-2/c) + …)``. The model multiplies the hazard
    by a decaying power of ``1 + contagion``, which raises it by less than this linear term in later months.
    The result is therefore an upper bound as long as churn is low.

    References
    ----------
    Nitzan & Libai (2011), Social effects on customer retention, for the contagion rule.
    """
    months = 1 / -np.expm1(-1 / contagion_months)
    return float(ties * share * hazard_per_month * contagion * months)


def relay_reproduction_number(network: Network | DegreeStatistics, relay: float) -> float:
    """Return the mean number of people to whom someone passes on what they hear about a bank.

    Recipients are reached through ties, so they have more ties than the average person.

    Parameters
    ----------
    network : the social network, or its degree statistics.
    relay : mean number of people to whom a randomly chosen person would pass a story on, >= 0.

    Returns
    -------
    ``p * network.onward_ties``, where ``p = relay / network.mean_ties``, capped at 1. This is an upper bound,
    because cycles lead back to people who have already heard the story. It equals ``relay`` if the degrees
    are Poisson distributed.

    References
    ----------
    Newman (2002), Spread of epidemic disease on networks, for the epidemic threshold.
    """
    if network.mean_ties == 0:
        return 0.0
    return min(relay / network.mean_ties, 1.0) * network.onward_ties
