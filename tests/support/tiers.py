"""A pytest plugin that divides the long tests between the release check and the night check."""

from __future__ import annotations

import zlib
from collections import defaultdict
from fnmatch import fnmatch

import pytest
from tools.release.sample import draw_sample, read_seed

ONE_IN = {"tests/theory/test_*laws.py": 1, "tests/docs/*": 1, "tests/combinations/*": 10, "*": 5}
"""A release runs one in so many of a file's `claims` tests. The first matching pattern applies."""


def pytest_report_header() -> str:
    return f"seed of the release's sample: {read_seed()}"


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Mark all long tests `claims` and `slow`, and those outside this version's sample `night`."""
    seed, by_file = read_seed(), defaultdict(list)
    for item in items:
        if item.get_closest_marker("night"):
            item.add_marker("claims")
        elif item.get_closest_marker("claims"):
            by_file[item.nodeid.partition("::")[0]].append(item)
        if item.get_closest_marker("claims"):
            item.add_marker("slow")
    for file, tests in by_file.items():
        one_in = next(count for pattern, count in ONE_IN.items() if fnmatch(file, pattern))
        # Without an offset, the first tests of all files would fall to the same version.
        sample = draw_sample(tests, one_in, seed + zlib.crc32(file.encode()))
        for item in set(tests).difference(sample):
            item.add_marker("night")
