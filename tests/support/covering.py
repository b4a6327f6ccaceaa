"""A greedy covering design: few groups of features that together contain every permitted pair."""

from __future__ import annotations

from functools import cache
from itertools import product

from tests.support.combinations import FEATURES, expand, is_refused, list_pairs

GROUP_SIZE = 4
"""The most features in a group, not counting those on which they build."""
PERMITTED_PAIRS = [pair for pair in list_pairs() if not is_refused(pair)]


def is_masked(pair, feature: str) -> bool:
    """Return whether a third feature can hide a fault of this pair."""
    masked = FEATURES[feature].get("masks")
    if not masked or feature in expand(pair):
        return False
    return masked == "all" or not set(masked).isdisjoint(pair)


@cache
def _get_pair_sets(feature: str) -> tuple[int, int, int]:
    """Return the pairs that a feature begins, ends and masks, as bit sets, which keep the search fast."""
    begun = ended = masked = 0
    for name, (number, pair) in product(expand([feature]), enumerate(PERMITTED_PAIRS)):
        begun |= (pair[0] == name) << number
        ended |= (pair[1] == name) << number
        masked |= is_masked(pair, name) << number
    return begun, ended, masked


def _find_covered(group) -> int:
    """Return the pairs that a group contains unmasked, as a bit set."""
    begun = ended = masked = 0
    for begins, ends, masks in map(_get_pair_sets, group):
        begun, ended, masked = begun | begins, ended | ends, masked | masks
    return begun & ended & ~masked


def _grow_group(group, partners: dict[str, set[str]], missing: int) -> tuple[str, ...]:
    """Add the features that cover the most missing pairs, for as long as that helps."""
    for _ in range(GROUP_SIZE - len(group)):
        larger = [(*group, name) for name in FEATURES if partners[name].issuperset(group)]
        group = max([group, *larger], key=lambda each: (_find_covered(each) & missing).bit_count())
    return tuple(name for name in FEATURES if name in group)


def cover_pairs() -> list[tuple[str, ...]]:
    """Return groups of compatible features, such that every permitted pair is unmasked in at least one."""
    partners: dict[str, set[str]] = {name: set() for name in FEATURES}
    for one, other in PERMITTED_PAIRS:
        partners[one].add(other)
        partners[other].add(one)
    groups, missing = [], 2 ** len(PERMITTED_PAIRS) - 1
    # Features that build on others come first, because they also cover the pairs of those.
    for number, pair in sorted(enumerate(PERMITTED_PAIRS), key=lambda each: -len(expand(each[1]))):
        while missing >> number & 1:
            groups.append(_grow_group(pair, partners, missing))
            missing &= ~_find_covered(groups[-1])
    return groups
