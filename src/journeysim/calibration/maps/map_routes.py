"""The routing rules and outcomes of a fitted map, as text."""

from __future__ import annotations

from collections.abc import Iterator

from journeysim.calibration.estimation.fit import BranchFit, Place
from journeysim.calibration.estimation.likelihoods import Measured
from journeysim.calibration.estimation.routes import LEAVE, Return, Way
from journeysim.calibration.maps.map_entries import Entry, as_key, entry
from journeysim.calibration.maps.map_values import (
    format_assumption,
    format_distribution,
    format_interval,
    format_intervals,
    join_clauses,
    rounded_shares,
)
from journeysim.journey import find_reachable_nodes
from journeysim.language import _

_SMALLEST = 0.0001
"""The smallest probability that is written, so that rounding loses no route."""


def build_route_entries(place: Place) -> tuple[list[Entry], list[str]]:
    """Return the routing keys of a touchpoint, and the comment lines that follow them."""
    route, keys, above = place.route, list[Entry](), list[str]()
    if route.fails is not None:
        aside = _("{:,} services: {}").format(route.fails.n, format_interval(route.fails, ".4f"))
        keys.append(entry("fails", f"{route.fails.value:.4f}", aside))
    keys += [entry(key, as_key(to)) for key, to in route.otherwise.items()]
    if route.cut_short:
        sentence = _("nobody comes back after the records end; they are too short to tell.")
        above = [f"# {format_assumption(sentence)}"]
    if not route.ways:
        return keys, above
    rules = [f"  - {line}" for way in route.ways for line in _format_rules(way, place.keeps_server)]
    return [*keys, entry("next", above=above, below=rules)], []


def build_outcome_sections(fit: BranchFit) -> list[Entry]:
    """Return the ``outcomes`` section, without kinds and values; nothing if no rule names an outcome."""
    if not fit.outcomes:
        return []
    hint = _("Add each outcome's kind and value, such as {}.").format("{kind: success, value: 1800}")
    outcomes = [entry(as_key(name), "{}", _("{:,} cases").format(n)) for name, n in fit.outcomes.items()]
    return [entry("outcomes", entries=outcomes, above=[f"# {hint}"])]


def find_reachable(fit: BranchFit) -> set[str]:
    """Return the touchpoints that the fitted routes lead to."""

    def list_targets(name: str) -> Iterator[str]:
        if name in fit.places:
            route = fit.places[name].route
            yield from route.otherwise.values()
            for way in route.ways:
                yield from way.to
                yield from (again.to for again in way.returns)

    return find_reachable_nodes(fit.start.values(), list_targets) & fit.places.keys()


def _format_rules(way: Way, keeps_server: frozenset[str]) -> Iterator[str]:
    """Yield the rules of one way: later visits, named exits, steps that keep the server, then the rest."""
    when = [f"{key}: {as_key(name)}" for key, name in (("need", way.need), ("segment", way.segment)) if name]
    condition = f", when: {{{', '.join(when)}}}" if when else ""
    for again in way.returns:
        yield _format_return(again, condition)
    for outcome, measured in way.exits.items():
        chance = f", probability: {_format_probability(measured)}" if measured.value < 1 else ""
        yield f"{{to: {LEAVE}{condition}{chance}, outcome: {as_key(outcome)}}}    # {_describe(measured)}"
    targets, left = {name: max(share.value, _SMALLEST) for name, share in way.to.items()}, 1.0
    for name in sorted(keeps_server & targets.keys()):
        share = targets.pop(name)
        chance = f", probability: {share / left:.4f}" if targets else ""
        yield f"{{to: {as_key(name)}{condition}{chance}, keep_server: true}}    # {_describe(way.to[name])}"
        left -= share
    if not targets:
        return
    customers = _("{:,} customers").format(next(iter(way.to.values())).n)
    if len(targets) == 1:
        yield f"{{to: {as_key(next(iter(targets)))}{condition}}}    # {customers}"
        return
    shares = rounded_shares([share / left for share in targets.values()])
    to = ", ".join(f"{as_key(name)}: {share:g}" for name, share in zip(targets, shares, strict=True))
    ends = {name: (f"{way.to[name].low / left:.4f}", f"{way.to[name].high / left:.4f}") for name in targets}
    intervals = ", ".join(f"{name} {_('{} to {}').format(*both)}" for name, both in ends.items())
    yield f"{{to: {{{to}}}{condition}}}    # {join_clauses(customers, intervals)}"


def _format_return(again: Return, condition: str) -> str:
    """Format the rule for cases that continue on a later day."""
    aside = _("{:,} came again; {}; {}").format(
        again.count, format_interval(again.share, ".4f"), format_intervals(again.delay)
    )
    if again.is_pooled:
        aside = join_clauses(aside, _("delay pooled over the rare routes from here"))
    chance, delay = _format_probability(again.share), format_distribution(again.delay)
    return f"{{to: {as_key(again.to)}{condition}, probability: {chance}, after: {{{delay}}}}}    # {aside}"


def _format_probability(share: Measured) -> str:
    """Format a rule's probability so that rounding makes it neither impossible nor certain."""
    return f"{min(max(share.value, _SMALLEST), 1 - _SMALLEST) if share.value < 1 else 1:.4f}"


def _describe(share: Measured) -> str:
    """Return the sample size and confidence interval of a share."""
    return join_clauses(_("{:,} customers").format(share.n), format_interval(share, ".4f"))
