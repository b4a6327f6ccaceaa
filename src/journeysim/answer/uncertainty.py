"""What a run of a market says of plausible worlds: in how many an option pays, and what would tell most.

Each replication is a world of its own. So the gains of an option over them hold luck and ignorance.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Literal

import numpy as np
import polars as pl

from journeysim.compiled import two_sided_p
from journeysim.errors import in_shell
from journeysim.language import marked
from journeysim.market import HYPERCUBE_SIZE
from journeysim.scenario import Scenario
from journeysim.statistics import FEWEST_ALIKE, REAL_BELOW
from journeysim.units import FloatArray

Verdict = Literal["pays", "probably pays", "may or may not pay", "probably does not pay", "pays on average"]

_NEARLY_ALL = 0.8
"""Share of the worlds, with one more counted on either side: 4 of 4, 7 of 8, 14 of 16, 27 of 32."""
_RANGE = (0.1, 0.9)
"""Quantiles of the 80% range."""
FEWEST_FOR_PERCENTILES = 10
"""Simulations needed for an 80% range; with fewer, no simulation lies in the outer tenths."""
ENOUGH_TO_LEARN = 2 * HYPERCUBE_SIZE
"""Worlds from which on the number that tells most is named; with fewer it has to stand out."""
_MOST_TO_ASK_FOR = 4 * HYPERCUBE_SIZE
_FEWEST_RANKED = 10
"""Worlds with which a number can stand out: the ranks of fewer go together too often by chance."""
_MOST_OF_THE_DOUBT = 0.5
"""Share of the variance of ranks that a number explains in which most of the doubt lies."""


@dataclass(frozen=True)
class Learnable:
    """A number that nobody knows, and how a bank can find it out."""

    what: str  # the number in words, to be translated
    # where it is entered in a scenario, below ``set``; empty where it is measured, or nobody can know
    # it
    key: str = ""
    example: str = ""  # a value for it
    command: str = ""  # measures it

    @property
    def setting(self) -> str:
        """What to add to a command, so that it can be copied, or the command that measures it."""
        return in_shell(("--set", f"{self.key}={self.example}")) if self.key else self.command


NOBODY = "nobody"
"""How customers take it that a machine serves them."""

LEARNABLE: Mapping[str, Learnable] = {
    "leaving": Learnable(
        marked("how many customers leave you in a year"), "behaviour.leaving.per_year", "0.05"
    ),
    "for_service": Learnable(
        marked("how many of those who leave do so because of the service"),
        "behaviour.leaving.for_service",
        "0.4",
    ),
    "waiting": Learnable(marked("whether it is waits or indifferent staff that drive customers away")),
    "margin": Learnable(
        marked("what a customer brings in a year"), "segments.{segment}.margin_per_year", "500"
    ),
    "acquisition": Learnable(
        marked("how many times more it costs to win a customer than to keep one for a year"),
        "behaviour.money.acquisition",
        "6",
    ),
    "served": Learnable(marked("what it costs when somebody leaves without being served")),
    "memory": Learnable(marked("how long customers remember a visit")),
    "perception": Learnable(marked("how long a wait feels")),
    "word_of_mouth": Learnable(marked("how much people listen to each other")),
    NOBODY: Learnable(marked("how customers feel about having nobody to talk to")),
    "satisfaction": Learnable(marked("how much longer satisfied customers stay")),
    "recovery": Learnable(marked("how much it helps to answer a complaint")),
    "arrivals": Learnable(marked("how many customers come"), command="journeysim fit"),
    "service": Learnable(marked("how long a service takes"), command="journeysim fit"),
    "offer": Learnable(marked("how much prices and distances matter to customers")),
}
"""By the names that the presets give them."""


def learnable(scenario: Scenario, name: str) -> Learnable:
    """How a bank can find out a number that was drawn."""
    number = LEARNABLE.get(name)
    if number is None:
        path = next(iter(scenario.behaviour.behaviour.worlds[name]))
        return Learnable(name, f"behaviour.{path}", "NUMBER")
    segment = next(iter(scenario.baseline_option.journey.segments))
    return replace(number, key=number.key.format(segment=segment))


def only_prices(paths: Iterable[str]) -> bool:
    """Whether numbers price customers and move none of them."""
    return all(path.startswith(("money.", "map.margin")) for path in paths)


@dataclass(frozen=True)
class InWorlds:
    """How an option does against the baseline, world by world."""

    gains: FloatArray  # shape (worlds,), the option less the baseline
    is_sure: bool = False  # whether the mean gain is above or below 0 beyond chance
    # name of the unknown that tells most; None where none stands out. One that no bank can look up only
    # where most of the doubt lies in it.
    decisive: str | None = None
    # whether customers are as many and as satisfied in each of the worlds: only money changes
    moves_nobody: bool = False

    @property
    def worlds(self) -> int:
        """Number of them."""
        return self.gains.size

    @property
    def better(self) -> int:
        """Worlds in which the option is ahead."""
        return int((self.gains > 0).sum())

    @property
    def worse(self) -> int:
        """Worlds in which the option is behind."""
        return int((self.gains < 0).sum())

    @property
    def mean(self) -> float:
        """Mean gain."""
        return float(self.gains.mean())

    @property
    def percentiles(self) -> tuple[float, float]:
        """The 10th and the 90th percentile of the gains."""
        low, high = np.quantile(self.gains, _RANGE)
        return float(low), float(high)

    @property
    def range(self) -> tuple[float, float]:
        """The range that the answer shows: the 80% range, or minimum and maximum of few simulations."""
        if self.worlds >= FEWEST_FOR_PERCENTILES:
            return self.percentiles
        return float(self.gains.min()), float(self.gains.max())

    @property
    def pays(self) -> bool | None:
        """Whether the option can be recommended, or ruled out; None where these worlds leave that open.

        It pays if it gains on average beyond chance, or if it is ahead in nearly all worlds. To rule it out
        takes both, the other way round, and worlds that are spread evenly: many an option loses a little in
        most worlds and gains much in a few, which may be missing. So other worlds hardly ever turn one answer
        into the other. What moves no customer, such as double pay, loses the same in any world.
        """
        if self.mean > 0 and (self.is_sure or self._in_nearly_all(self.better)):
            return True
        is_loss = self.mean < 0 and self.is_sure and self._in_nearly_all(self.worse)
        return False if is_loss and (self.worlds >= HYPERCUBE_SIZE or self.moves_nobody) else None

    @property
    def verdict(self) -> Verdict | None:
        """The same by degrees; None with fewer worlds than can be spread evenly."""
        return self.in_words if self.worlds >= HYPERCUBE_SIZE else None

    @property
    def in_words(self) -> Verdict | None:
        """The same for people; None where there are hardly any worlds, or few that agree in a loss."""
        if self.worlds < FEWEST_ALIKE:
            return None
        if self.pays is None:
            is_loss = self.worlds < HYPERCUBE_SIZE and self._in_nearly_all(self.worse)
            return None if is_loss else "may or may not pay"
        if not self.pays:
            return "probably does not pay"
        if not self._in_nearly_all(self.better):
            return "pays on average"
        return "pays" if self.is_sure else "probably pays"

    @property
    def worlds_to_tell(self) -> int | None:
        """Worlds that may show whether the mean is chance; None where that is known or takes too many."""
        if self.worlds < HYPERCUBE_SIZE:
            return HYPERCUBE_SIZE
        if self.is_sure:
            return None
        errors = 2 * float(self.gains.std(ddof=1)) / max(abs(self.mean), 1e-9)
        needed = HYPERCUBE_SIZE * math.ceil(max(errors**2, self.worlds + 1) / HYPERCUBE_SIZE)
        return needed if needed <= _MOST_TO_ASK_FOR else None

    def _in_nearly_all(self, some: int) -> bool:
        return (some + 1) / (self.worlds + 2) >= _NEARLY_ALL


def in_worlds(
    gains: FloatArray, worlds: pl.DataFrame, *, is_sure: bool, moves_nobody: bool = False
) -> InWorlds:
    """Sum up the gains of an option.

    Parameters
    ----------
    gains : shape (replications,).
    worlds : what each replication drew, see `Run.worlds`.
    is_sure, moves_nobody : as of `InWorlds`.
    """
    return InWorlds(gains, is_sure, _decisive(gains, worlds), moves_nobody)


def _decisive(gains: FloatArray, worlds: pl.DataFrame) -> str | None:
    """The unknown with which the gains go most.

    With few worlds the best of many seems to matter by chance: it then has to stand out among all of them.
    """
    names = [name for name in worlds.columns if name != "replication"]
    if gains.size < _FEWEST_RANKED or not np.ptp(gains) > 0:
        return None
    explained = {name: _rank_correlation(worlds[name].to_numpy(), gains) ** 2 for name in names}
    telling = [name for name in names if _can_be_learned(name) or explained[name] > _MOST_OF_THE_DOUBT]
    if not telling:
        return None
    best = max(telling, key=lambda name: explained[name])
    freedom = gains.size - 2
    t = math.sqrt(explained[best] * freedom / max(1 - explained[best], 1e-12))
    tries = 1 if gains.size >= ENOUGH_TO_LEARN else len(names)
    return best if two_sided_p(t, freedom) * tries < REAL_BELOW else None


def _can_be_learned(name: str) -> bool:
    """Whether a bank can look a number up; one of somebody's own behaviour can be entered."""
    return name not in LEARNABLE or LEARNABLE[name].setting != ""


def _rank_correlation(x: FloatArray, y: FloatArray) -> float:
    ranks = np.argsort(np.argsort(np.array([x, y]), axis=1, kind="stable"), axis=1, kind="stable")
    x_rank, y_rank = ranks - ranks.mean(axis=1, keepdims=True)
    return float(x_rank @ y_rank / np.sqrt((x_rank @ x_rank) * (y_rank @ y_rank)))
