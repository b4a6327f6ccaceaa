"""Plausible worlds: in a market each replication draws its own values of what nobody knows.

Which numbers those are, and between what they lie, stands in the preset under ``worlds``. What somebody has
entered or measured is known and stays. All options of a replication live in the same world, so that their
differences hold luck and ignorance.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any, Literal, TypeVar

import numpy as np
from pydantic import BaseModel

from journeysim.branch import DrawId, RandomStreams
from journeysim.journey import Distribution, Journey, scale_distribution
from journeysim.market.parameters.behaviour import MODEL_PATH_PREFIX
from journeysim.market.parameters.word_of_mouth_schema import WordOfMouthForm

if TYPE_CHECKING:
    from journeysim.market.settings import MarketOption

SamplingMethod = Literal["spread", "random", "none"]
"""How worlds are drawn: spread evenly over what is plausible, each for itself, or not at all."""

HYPERCUBE_SIZE = 16
"""Worlds that together are spread evenly."""
_LOG_SCALE_RATIO = 3.0
"""Ranges whose ends differ by more than this factor are drawn evenly in their logarithm."""
_MAP_PREFIX = "map."
_ARRIVALS, _SERVICE, _MARGIN = "arrivals", "service", "margin_per_year"

_HYPERCUBE_RANKS = (
    "cacbfdaafbc99f8f", "0d4c7c1d384f7936", "f53a8468e03dc16a", "31ed56ef64ba53b2",
    "bbd6252bcc811218", "7972d19e5e06a7ed", "82174eb9a5130e99", "6381a83c41d2eb2e",
    "a8b8ebf107276404", "5e596f758690d0fb", "d70eb34619f528a1", "449f32829d54fc43",
    "ecf50754236c8ddc", "1f6490c3d2a83a75", "962019d77feeb650", "20a3ca00ba7b45c7",
)  # fmt: skip
"""The place of each of 16 numbers in its range, in sixteenths: a world in each row.

A Latin hypercube on a Hadamard matrix: every place is taken once, and no two numbers go together
(correlations below .04; the last one, which only somebody's own unknown needs, .29 at most with the others).
Sixteen Sobol points in so many dimensions have correlations up to .95.
"""

Model = TypeVar("Model", bound=BaseModel)


@dataclass(frozen=True)
class UncertainParameter:
    """A number that nobody knows, or several that go together.

    Attributes
    ----------
    name : as the preset calls it.
    number : its place among those of the preset, so that entering one leaves the others as they were.
    ranges : both ends, by path of a constant, or of a factor on the map's numbers below ``map``.
    """

    name: str
    number: int
    ranges: Mapping[str, tuple[float, float]]

    def compute_values(self, quantile: float) -> dict[str, float]:
        """Values by path at a place between the ends, 0 to 1."""
        return {
            path: (_interpolate_factor if path.startswith(_MAP_PREFIX) else _interpolate)(*ends, quantile)
            for path, ends in self.ranges.items()
        }


def list_uncertain_parameters(option: MarketOption) -> tuple[UncertainParameter, ...]:
    """What nobody knows of an option, its own settings left out."""
    behaviour, form = option.behaviour, option.market.word_of_mouth
    known = {*behaviour.known, *(f"{_MAP_PREFIX}{name}" for name in _find_known_map_values(option))}
    known |= {
        f"{MODEL_PATH_PREFIX}{key}.{name}"
        for key, part in form.sections.items()
        for name in part.model_fields_set
    }
    if option.market.churn_per_year.keys() >= set(option.market.segments):
        known.add("leaving.per_year")
    listed = (
        UncertainParameter(
            name,
            number,
            {path: ends for path, ends in ranges.items() if path not in known and is_in_use(path, form)},
        )
        for number, (name, ranges) in enumerate(behaviour.worlds.items())
    )
    return tuple(parameter for parameter in listed if parameter.ranges)


def is_in_use(path: str, form: WordOfMouthForm) -> bool:
    """Return False for a parameter of a word-of-mouth model that the scenario does not use."""
    return (
        not path.startswith(MODEL_PATH_PREFIX)
        or path.removeprefix(MODEL_PATH_PREFIX).partition(".")[0] in form.sections
    )


def apply_parameter_sample(
    options: Sequence[MarketOption], baseline: int, seed: int, replication: int, method: SamplingMethod
) -> tuple[tuple[MarketOption, ...], dict[str, float]]:
    """All options as they are in the world of a replication, and what was drawn for the baseline, by name."""
    if method == "none":
        return tuple(options), {}
    quantiles = _sample_quantiles(seed, replication, method)
    baseline_parameters = list_uncertain_parameters(options[baseline])
    sample = {
        parameter.name: next(iter(parameter.compute_values(quantiles[parameter.number]).values()))
        for parameter in baseline_parameters
    }
    factors = {
        path.removeprefix(_MAP_PREFIX): value
        for parameter in baseline_parameters
        for path, value in parameter.compute_values(quantiles[parameter.number]).items()
        if path.startswith(_MAP_PREFIX)
    }
    maps: dict[int, Journey] = {}

    def apply_sample(option: MarketOption) -> MarketOption:
        changes = {
            path: value
            for parameter in list_uncertain_parameters(option)
            for path, value in parameter.compute_values(quantiles[parameter.number]).items()
            if not path.startswith(_MAP_PREFIX)
        }
        ours, *rivals = option.market.banks
        branches = tuple(
            replace(
                branch,
                journey=_scale_map(branch.journey, factors, maps),
                usual=None if branch.usual is None else _scale_map(branch.usual, factors, maps),
            )
            for branch in ours.branches
        )
        model_changes = {
            path.removeprefix(MODEL_PATH_PREFIX): changes.pop(path)
            for path in list(changes)
            if path.startswith(MODEL_PATH_PREFIX)
        }
        form = option.market.word_of_mouth
        market = replace(
            option.market,
            banks=(replace(ours, branches=branches), *rivals),
            word_of_mouth=_replace_values(form.model_copy(update=form.sections), model_changes),
        )
        vars(market)["timeline"] = option.market.timeline  # the days are the same
        return replace(option, market=market, behaviour=_replace_values(option.behaviour, changes))

    return tuple(map(apply_sample, options)), sample


def _interpolate(low: float, high: float, quantile: float) -> float:
    if low > 0 and high > 0 and max(low, high) > _LOG_SCALE_RATIO * min(low, high):
        return float(low * (high / low) ** quantile)
    return low + (high - low) * quantile


def _interpolate_factor(low: float, high: float, quantile: float) -> float:
    """A factor on a number of the map, which is what it is in the mean of all worlds.

    The mean of ``place ** n`` is 1 / (n + 1); with ends as far below 1 as above it, n is 1, an even range. A
    range without 1 says that the map's number is too low or too high.
    """
    if (low - 1) * (high - 1) >= 0:
        return _interpolate(low, high, quantile)
    return float(low + (high - low) * quantile ** ((high - 1) / (1 - low)))


def _sample_quantiles(seed: int, replication: int, method: SamplingMethod) -> list[float]:
    """Where each number lies in its range in a replication, 0 to 1.

    Another seed has other worlds, spread as evenly: its own order of the rows, and of the columns. The next
    sixteen mirror the first, so that 32 have none of the mean's odd errors.
    """
    draw_id = DrawId.of(np.arange(len(_HYPERCUBE_RANKS)), 0, np.zeros(len(_HYPERCUBE_RANKS), dtype=np.int64))
    if method == "random":
        return list(RandomStreams(seed, replication).uniforms("world", draw_id))
    block, row = divmod(replication, HYPERCUBE_SIZE)
    streams = RandomStreams(seed, block // 2)
    rows = np.argsort(streams.uniforms("world/rows", draw_id), kind="stable")
    columns = np.argsort(streams.uniforms("world/columns", draw_id)[:-1], kind="stable")
    ranks = _HYPERCUBE_RANKS[int(rows[row])]
    quantiles = [(int(ranks[column], 16) + 0.5) / HYPERCUBE_SIZE for column in (*columns.tolist(), -1)]
    return [1 - quantile for quantile in quantiles] if block % 2 else quantiles


def _find_known_map_values(option: MarketOption) -> Iterator[str]:
    """Numbers of the map that were entered or measured."""
    branches = option.market.banks[0].branches
    journeys = [branch.journey for branch in branches]
    for name in (_ARRIVALS, _SERVICE, _MARGIN):
        if not any(journey.assumes(name) for journey in journeys):
            yield name


def _scale_map(journey: Journey, factors: Mapping[str, float], maps: dict[int, Journey]) -> Journey:
    """A map with its numbers multiplied; the same map comes back for the same one, as options share luck."""
    if not factors:
        return journey
    if id(journey) not in maps:
        arrivals, service, margin = (factors.get(name, 1.0) for name in (_ARRIVALS, _SERVICE, _MARGIN))
        data = journey.document.data["touchpoints"]
        changes: dict[str, Any] = {
            "arrivals": journey.arrivals.model_copy(update={"scale": journey.arrivals.scale * arrivals}),
            "segments": {
                name: segment.model_copy(update={"margin_per_year": (segment.margin_per_year or 0) * margin})
                for name, segment in journey.segments.items()
            },
            "touchpoints": {
                name: point.model_copy(
                    update={
                        key: _scale_durations(getattr(point, key), data[name][key], service)
                        for key in ("service", "wrap_up")
                        if getattr(point, key) is not None
                    }
                )
                for name, point in journey.touchpoints.items()
            },
        }
        maps[id(journey)] = journey.model_copy(update=changes)
    return maps[id(journey)]


def _scale_durations(distribution: Distribution, data: dict[str, Any], factor: float) -> Distribution:
    """A distribution with its durations multiplied; observed ones are as they were."""
    if factor == 1 or any(part.empirical is not None for _, part in distribution.walk()):
        return distribution
    return Distribution.model_validate(scale_distribution(distribution, data, factor))


def _replace_values(model: Model, changes: Mapping[str, float]) -> Model:
    """A model with other values at some paths."""
    own: dict[str, Any] = {}
    deeper: dict[str, dict[str, float]] = {}
    for path, value in changes.items():
        head, _, rest = path.partition(".")
        if rest:
            deeper.setdefault(head, {})[rest] = value
        else:
            own[head] = value
    for head, inner in deeper.items():
        own[head] = _replace_values(getattr(model, head), inner)
    return model.model_copy(update=own)
