"""The stories that pass among a small group of neighbours in a simulated market."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import numpy as np

from journeysim.explore.results import Town
from journeysim.market.customers.state import OURS
from journeysim.market.projection.replication import Projection

_TOWN_PEOPLE = 128
_STORY_IDS = 10**7
"""The 63-bit keys of stories are shortened to this range, which JavaScript can represent."""
_MEDIA = -1
"""The sender that the word-of-mouth log records for a story in the media."""


def choose_neighbourhood(projections: Sequence[Projection]) -> range:
    """Return the people of a neighbourhood that hears an average amount of praise and criticism.

    People with consecutive numbers are neighbours in a small-world network. A neighbourhood is judged by the
    shares of people who last heard a bad or a good story, and by the number of bad stories per person.

    Parameters
    ----------
    projections : options of one replication, simulated with their stories traced.
    """
    people = projections[0].option_state.state.people
    size = min(_TOWN_PEOPLE, people)
    misfit = np.zeros(people // size)
    for projection in projections:
        months = _list_our_stories(projection)
        recipient, sign = (np.concatenate([month[key] for month in months]) for key in ("recipient", "sign"))
        latest = np.zeros(people)
        latest[recipient] = sign
        for heard in (latest < 0, latest > 0, np.bincount(recipient[sign < 0], minlength=people)):
            means = heard[: misfit.size * size].reshape(-1, size).mean(axis=1)
            misfit += (means - heard.mean()) ** 2
    first = int(np.argmin(misfit)) * size
    return range(first, first + size)


def build_town(projection: Projection, replication: int, neighbours: range) -> Town:
    """Build the monthly record of who told whom about our bank in one neighbourhood.

    ``projection`` must have been simulated with its stories traced.
    """
    months, ids = [], []
    for month in _list_our_stories(projection):
        sender, recipient = month["sender"] - neighbours.start, month["recipient"] - neighbours.start
        sender = np.where((sender >= 0) & (sender < len(neighbours)), sender, -1)
        rows = np.column_stack([sender, recipient, month["sign"], month["depth"]]).astype(np.int64)
        is_here = (recipient >= 0) & (recipient < len(neighbours))
        months.append(tuple(map(tuple, rows[is_here].tolist())))
        ids.append(tuple((month["story"][is_here] % _STORY_IDS).tolist()))
    return Town(replication, len(neighbours), neighbours.start, tuple(months), tuple(ids))


def _list_our_stories(projection: Projection) -> list[dict[str, Any]]:
    """Return one table per month of the projection, of who told whom about our bank."""
    trace = projection.option_state.trace
    assert trace is not None
    assert trace.stories is not None
    months = trace.stories[: len(projection.months)]
    chosen = [(month["bank"] == OURS) & (month["sender"] != _MEDIA) for month in months]
    return [
        {key: month[key][rows] for key in ("sender", "recipient", "sign", "depth", "story")}
        for month, rows in zip(months, chosen, strict=True)
    ]
