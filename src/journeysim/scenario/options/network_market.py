"""Fitting a scenario's market to a user's network: its size, its banks and its segments."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from functools import cached_property

import numpy as np

from journeysim.errors import Problem, suggest_name
from journeysim.journey.schema.hints.problems import make_problem
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.document import Document, Loc
from journeysim.language import join_names, lazy_format
from journeysim.market.network.copies import note_used_network
from journeysim.market.network.edge_list import EdgeList
from journeysim.market.network.files import read_edge_list
from journeysim.market.network.graph import Network
from journeysim.market.network.schema import NetworkForm
from journeysim.market.settings import OUR_BANK_NAME, MarketFile, RivalFile
from journeysim.tables.labels import fold_label
from journeysim.tables.plain_text import format_short_list
from journeysim.utils.units import IntArray

_NETWORK_LOC: Loc = ("market", "network")
_OUR_NAMES = (OUR_BANK_NAME, "本行", "我行")
_MIN_COVERAGE = 0.99
"""Minimum share of the market that a complete network covers. It is below 1 because the market's size is
rounded and an edge list omits people without ties.
"""
_SHARE_TOLERANCE = 0.02
"""Difference in a bank's market share that is too small for a warning."""


@dataclass(frozen=True)
class MarketNetwork:
    """A social network supplied by the user, together with the market size and market shares."""

    scenario: Document
    edges: EdgeList  # with our bank named "", as in `Bank`
    customers: int  # number of our customers
    shares: Mapping[str, float]  # the rivals' market shares, by name
    sets_shares: bool  # whether the shares come from the nodes rather than from the scenario

    @property
    def people(self) -> int:
        """The total number of customers in the market."""
        return round(self.customers / self._our_share)

    @cached_property
    def network(self) -> Network:
        """The social network of all people in the market, including those without ties."""
        return self.edges.to_network(self.people)

    @property
    def _has_branches(self) -> bool:
        return bool(self.scenario.data["market"].get("branches"))

    @property
    def _is_covered(self) -> bool:
        return self.edges.size >= _MIN_COVERAGE * self.people

    @property
    def _our_share(self) -> float:
        return 1 - sum(self.shares.values())

    def update_rivals(self, rivals: dict[str, RivalFile]) -> dict[str, RivalFile]:
        """Set each rival bank's market share from its number of customers in a network file.

        The shares are counted only if the network defines them.
        """
        if not self.sets_shares:
            return rivals
        counted = {
            name: rivals.get(name, RivalFile.model_validate({})).model_copy(update={"share": share})
            for name, share in self.shares.items()
            if share
        }
        return counted | {
            name: rival for name, rival in rivals.items() if not rival.share and name not in counted
        }

    def fit_segments(
        self,
        maps: list[Journey],
        customer_shares: Mapping[str, float],
        problems: list[Problem],
        warnings: list[Problem],
    ) -> MarketNetwork:
        """Report the segments of the network that have no share of the customers.

        If the scenario does not name their column, the network is returned without it.
        """
        known = dict.fromkeys(
            name
            for each in maps
            for name, segment in each.segments.items()
            if customer_shares.get(name, segment.share)
        )
        errors = [
            self._build_problem("a node has an unknown segment", name, suggest_name(name, known))
            for name in self.edges.segments
            if name not in known
        ]
        if not errors or "segment" not in self.edges.optional:
            problems += errors
            return self
        edges = self.edges.ignore_column("segment", errors[0])
        warnings.append(self._build_problem(edges.warnings[-1][0], hint=edges.warnings[-1][1]))
        return replace(self, edges=edges)

    def _find_errors(self, market: MarketFile) -> list[Problem]:
        """Return the reasons why the network does not fit the market, or only their common cause."""
        errors = list(self._check_size())
        lacking = self.edges.list_ids_without_bank() if errors and _can_define_banks(market, self) else []
        if not 0 < 2 * len(lacking) < self.edges.size:  # if most are blank, that is on purpose
            return errors
        problem = lazy_format(
            "the market shares cannot be counted from the network, because some people have no bank"
        )
        hints = lazy_format("give their banks in the table of people"), self._suggest_shares()
        hint = join_names(filter(None, hints), "or")
        return [self._build_problem(problem, format_short_list(lacking), hint)]

    def _check_size(self) -> Iterator[Problem]:
        """Yield an error if the network names an unknown bank or has more nodes than there are customers.

        Nodes are counted for each bank and for the whole market.
        """
        shares = {"": self._our_share} | {name: share for name, share in self.shares.items() if share}
        min_customers = _count_customers(self.edges.size, self._our_share)
        crowded = []
        for name, nodes in self.edges.banks.items():
            if name not in shares:
                hint = suggest_name(name, [known or OUR_BANK_NAME for known in shares])
                yield self._build_problem("a node has an unknown bank", name, hint)
            elif nodes.size > round(shares[name] * self.people):
                crowded.append(name)
                min_customers = max(min_customers, math.ceil(nodes.size / shares[name] * self._our_share))
        hint = (self._suggest_shares() if self._is_covered else "") or lazy_format(
            "raise the rivals' shares under market.rivals, or {}", self._suggest_customers(min_customers)
        )
        for name in crowded:
            found = lazy_format(
                "{} nodes, {} customers", self.edges.banks[name].size, round(shares[name] * self.people)
            )
            yield self._build_problem(
                lazy_format("bank {} has more nodes than customers", name or OUR_BANK_NAME),
                found,
                hint if name else self._suggest_customers(self.edges.banks[""].size),
            )
        if not crowded and self.edges.size > self.people:
            problem = lazy_format("the network must have at most {} people", self.people)
            yield self._build_problem(problem, lazy_format("{} people", self.edges.size), hint)

    def _suggest_customers(self, customers: int) -> str:
        if self._has_branches:
            return lazy_format("give the branches at least {} customers in total", customers)
        return lazy_format("set market.customers to {} or more", customers)

    def _suggest_shares(self) -> str:
        """Return a hint with rivals' shares that fit the network and keep the number of our customers.

        There is none unless the network gives the bank of most people.
        """
        size, rivals = self.edges.size, {name: nodes.size for name, nodes in self.edges.banks.items()}
        ours = rivals.pop("", 0)
        theirs = sum(rivals.values())
        if not theirs or ours > self.customers or 2 * (ours + theirs) <= size:
            return ""
        people = max(size, self.customers + theirs)
        # Rounding up leaves room for every node, and adds about 0.1% at most to the market for each rival.
        scale = 10 ** (3 + math.ceil(math.log10(people / self.customers)))
        shares = (
            (name, math.ceil(scale * count * (people - self.customers) / (theirs * people)) / scale)
            for name, count in sorted(rivals.items())
        )
        entries = ", ".join(f"{name}: {{share: {share:g}}}" for name, share in shares)
        return lazy_format("set market.rivals to {}", f"{{{entries}}}")

    def _check_coverage(self, first_remedy: str) -> Iterator[Problem]:
        """Warn if some people have no ties. The remedy for an earlier cause replaces the usual hint."""
        nodes = self.edges.size
        if not self._is_covered:
            problem = lazy_format(
                "the network covers only {:,} of the {:,} people in the market ({:.0%}); "
                "the others have no ties",
                nodes,
                self.people,
                nodes / self.people,
            )
            if first_remedy:
                hint = first_remedy
            elif self.edges.banks or self._has_branches:
                hint = lazy_format("the market includes the rivals' customers, so add them to the network")
            else:
                hint = lazy_format(
                    "the market includes the rivals' customers, so add them to the network or set "
                    "market.customers to {}",
                    _count_customers(nodes, self._our_share),
                )
            yield self._build_problem(problem, hint=hint)

    def _build_problem(self, problem: str, found: str = "", hint: str = "") -> Problem:
        loc = _NETWORK_LOC if "network" in self.scenario.data["market"] else _NETWORK_LOC[:1]
        return make_problem(self.scenario, loc, problem, found, hint, key=True)


def load_network(
    scenario: Document,
    market: MarketFile,
    rivals: Mapping[str, RivalFile],
    problems: list[Problem],
    warnings: list[Problem],
) -> MarketNetwork | None:
    """Read a social network file and derive the number of customers and the market shares from it.

    Without ``market.customers``, the network is the whole market. If it is the whole market and gives the
    bank of every node, the banks' shares are counted from the nodes.

    Parameters
    ----------
    market : the market settings, after the changes that apply to all options.
    rivals : the scenario's rivals, or the default ones.
    problems, warnings : receive any errors and warnings.

    Returns
    -------
    The fitted network, or None if the network is generated or invalid.
    """
    form, shares = market.network, {name: rival.share for name, rival in rivals.items()}
    if not isinstance(form, NetworkForm) or form.file is None:
        return None
    edges, errors = read_edge_list(form, scenario, _NETWORK_LOC)
    problems += errors
    if edges is None or sum(shares.values()) >= 1:
        return None
    edges = replace(edges, banks=_merge_our_names(edges.banks))
    fitted, doubts = _fit_market(scenario, market, edges, shares)
    errors, first_remedy = fitted._find_errors(market), ""
    if errors and "bank" in edges.optional:
        first_remedy = errors[0].hint if "" in edges.banks else ""
        fitted, doubts = _fit_market(scenario, market, edges.ignore_column("bank", errors[0]), shares)
        # If the network does not fit without its banks either, the first errors are nearer the cause.
        errors = errors if any(fitted._check_size()) else []
    if errors:
        problems += errors
        return None
    warnings += [fitted._build_problem(problem, hint=hint) for problem, hint in fitted.edges.warnings]
    warnings += [*doubts, *fitted._check_coverage(first_remedy)]
    note_used_network(edges, edges.list_persons(fitted.people), scenario)
    return replace(fitted, edges=replace(fitted.edges, tables={}))


def _fit_market(
    scenario: Document, market: MarketFile, edges: EdgeList, shares: Mapping[str, float]
) -> tuple[MarketNetwork, list[Problem]]:
    """Choose the number of our customers and the rivals' shares, and warn of overridden settings."""
    counts = {name: nodes.size for name, nodes in edges.banks.items()}
    stated = sum(branch.customers * branch.count for branch in market.branches.values()) or market.customers
    customers = stated or max(_count_customers(edges.size, 1 - sum(shares.values())), counts.get("", 0))
    fitted = MarketNetwork(scenario, edges, customers, shares, sets_shares=False)
    if sum(counts.values()) == edges.size and _can_define_banks(market, fitted):
        counted = {name: count / edges.size for name, count in sorted(counts.items()) if name}
        as_counted = MarketNetwork(scenario, edges, counts[""], counted, sets_shares=True)
        return as_counted, list(_compare_banks(market, fitted, as_counted))
    is_exact = fitted.people == edges.size and not any(fitted._check_size())
    if stated or is_exact or sum(counts.values()) == edges.size or not any(shares.values()):
        return fitted, []
    return _share_out_nodes(fitted, counts), []


def _share_out_nodes(stated: MarketNetwork, counts: Mapping[str, int]) -> MarketNetwork:
    """Adjust the shares so that the market is exactly the network.

    The nodes without a bank go to the banks that are below their share, in proportion to the shortfall.
    """
    size, shares = stated.edges.size, {"": stated._our_share, **stated.shares}
    given = np.array([counts.get(name, 0) for name in shares])
    shortfall, free = np.maximum(size * np.array(list(shares.values())) - given, 0), size - given.sum()
    customers = min(max(int(given[0] + round(free * shortfall[0] / shortfall.sum())), 1), size - 1)
    rivals = given[1:] + shortfall[1:] * (free + given[0] - customers) / (shortfall[1:].sum() or 1)
    adjusted = dict(zip(stated.shares, (rivals / size).tolist(), strict=True))
    return replace(stated, customers=customers, shares=adjusted, sets_shares=True)


def _count_customers(people: int, our_share: float) -> int:
    """Convert a population size to our number of customers, given our market share."""
    customers = max(math.floor(people * our_share), 1)
    return customers + (round(customers / our_share) < people)


def _merge_our_names(banks: Mapping[str, IntArray]) -> dict[str, IntArray]:
    """Replace the bank name "ours" with the empty string, the internal name of the user's bank.

    The name is matched in any spelling. See `Market`.
    """
    ours = [nodes for name, nodes in banks.items() if fold_label(name) in _OUR_NAMES]
    rivals = {name: nodes for name, nodes in banks.items() if fold_label(name) not in _OUR_NAMES}
    return ({"": np.concatenate(ours)} if ours else {}) | rivals


def _can_define_banks(market: MarketFile, stated: MarketNetwork) -> bool:
    """Return whether a social network file lists all customers of all banks, if every node has a bank."""
    banks = stated.edges.banks.keys()
    if market.branches or "" not in banks or len(banks) < 2:
        return False
    has_new_rivals = not banks <= {"", *stated.shares}
    if has_new_rivals:
        return market.rivals is None
    return market.customers is None or stated._is_covered


def _compare_banks(market: MarketFile, stated: MarketNetwork, counted: MarketNetwork) -> Iterator[Problem]:
    """Warn if a bank's customer count in the social network file overrides that in the scenario."""
    problem = "the network gives the bank of every node, so its counts override those in the scenario"
    if market.customers and not math.isclose(market.customers, counted.customers, rel_tol=_SHARE_TOLERANCE):
        found = lazy_format("{} nodes, {} customers", counted.customers, market.customers)
        yield counted._build_problem(problem, found, "remove customers")
    if market.rivals:
        for name, share in stated.shares.items():
            if abs(share - counted.shares.get(name, 0)) > _SHARE_TOLERANCE:
                found = lazy_format(
                    "{} has {:.0%} of the nodes, not {:.0%}", name, counted.shares.get(name, 0), share
                )
                yield counted._build_problem(problem, found)
