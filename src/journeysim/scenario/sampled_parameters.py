"""What the replications of a market draw, as a list: between what it lies, and where that comes from."""

from __future__ import annotations

from dataclasses import dataclass

from journeysim.journey import format_loc
from journeysim.market import NO_SOURCE, LoadedBehaviour, MarketOption, find_parameter_sources, load_preset
from journeysim.market.parameters.uncertainty import is_in_use, list_uncertain_parameters
from journeysim.scenario.scenario import Scenario


@dataclass(frozen=True)
class SampledParameter:
    """A number that nobody knows."""

    unknown: str  # its name in the preset; numbers of one name go together
    path: str  # of a constant of behaviour, or below ``map`` of a factor on the map's numbers
    # low, high: ends of its range, the lower one first
    low: float
    high: float
    source: str  # comment beside the range in the preset or file
    entered: bool  # whether the scenario has a value of its own, so that it is not drawn


def list_sampled_parameters(subject: Scenario | LoadedBehaviour) -> tuple[SampledParameter, ...]:
    """List what nobody knows of a scenario or a behaviour, in the order of the preset."""
    loaded = subject.behaviour if isinstance(subject, Scenario) else subject
    comments = (
        find_parameter_sources(load_preset(loaded.preset)) if loaded.preset else {}
    ) | find_parameter_sources(loaded)
    sampled = _find_sampled_paths(subject)
    market = subject.baseline_option.market if isinstance(subject, Scenario) else None
    return tuple(
        SampledParameter(
            unknown=name,
            path=path,
            low=min(ends),
            high=max(ends),
            source=comments.get(format_loc(("worlds", name, path)), NO_SOURCE),
            entered=path not in sampled,
        )
        for name, ranges in loaded.behaviour.worlds.items()
        for path, ends in ranges.items()
        if market is None or is_in_use(path, market.word_of_mouth)
    )


def _find_sampled_paths(subject: Scenario | LoadedBehaviour) -> set[str]:
    """Paths of what the baseline draws; without a market, of what it would."""
    if isinstance(subject, Scenario) and (market := subject.baseline_option.market) is not None:
        baseline = MarketOption(subject.baseline, market, subject.baseline_option.behaviour)
        return {path for parameter in list_uncertain_parameters(baseline) for path in parameter.ranges}
    behaviour = (subject.behaviour if isinstance(subject, Scenario) else subject).behaviour
    return {path for ranges in behaviour.worlds.values() for path in ranges} - set(behaviour.known)
