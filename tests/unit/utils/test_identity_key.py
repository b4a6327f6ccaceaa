"""Caches that compare their arguments by identity."""

import inspect
import weakref

import pytest

from journeysim.utils.identity_key import IdentityKey, cache_by_identity


@cache_by_identity(maxsize=2, by_value=["more"])
def extend(items, more=()):
    return [*items, *more]


def test_only_the_named_parameters_are_compared_by_value():
    items = [1]
    first = extend(items, range(2))
    assert extend(items, range(2)) is first
    assert extend(more=range(2), items=items) is first
    assert extend([1], range(2)) is not first
    assert extend(items, range(1)) == [1, 0]
    assert [*inspect.signature(extend).parameters] == ["items", "more"]


def test_an_argument_lives_exactly_as_long_as_its_result_is_kept():
    items = {1}
    alive = weakref.ref(items)
    extend(items)
    del items
    assert extend({2}) == [2]
    assert alive() is not None
    assert extend({3}) == [3]
    assert alive() is None


def test_a_key_selects_the_parts_that_matter():
    copy = cache_by_identity(maxsize=2, key=lambda pair: IdentityKey(pair[0]))(lambda pair: [*pair])
    part = [1]
    assert copy((part, "a")) is copy((part, "b"))
    assert copy(([1], "b")) == [[1], "b"]


def test_values_must_come_last():
    with pytest.raises(TypeError, match="last parameters"):
        cache_by_identity(maxsize=2, by_value=["day"])(lambda day, journey: None)


def test_keys_of_different_lengths_differ():
    assert IdentityKey(None) == IdentityKey(None) != IdentityKey(None, None)
