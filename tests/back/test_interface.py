"""Backward compatibility of the public interface, which can only grow."""

from __future__ import annotations

import pytest
from tools.interface import (
    BREAKING_CHANGE_HINT,
    INTERFACE_FILE,
    collect_interface,
    find_breaking_changes,
    format_interface,
    merge_interfaces,
    read_declared_kinds,
    read_interface,
)


@pytest.mark.slow
def test_public_interface_is_intact_and_listed() -> None:
    listed, now = read_interface(), collect_interface()
    lost = find_breaking_changes(listed, now)
    assert not lost, "\n".join([*lost, BREAKING_CHANGE_HINT])
    assert format_interface(merge_interfaces(listed, now)) == INTERFACE_FILE.read_text(encoding="utf-8"), (
        "the interface has new entries; run: make reference"
    )


@pytest.mark.parametrize(
    ("now", "lost"),
    [
        ({"f()": {"1:a!", "b", "c"}}, []),
        ({"f()": {"1:a", "b"}}, []),
        ({"f()": {"1:a!"}}, ["f(): b"]),
        ({"f()": {"1:a!", "b!"}}, ["f(): b is required"]),
        ({"f()": {"1:a!", "b", "c!"}}, ["f(): c is required"]),
        ({}, ["f(): 1:a", "f(): b"]),
    ],
)
def test_removed_and_newly_required_items_are_breaking_changes(
    now: dict[str, set[str]], lost: list[str]
) -> None:
    listed = {"f()": {"1:a!", "b"}}
    assert find_breaking_changes(listed, now) == lost
    assert find_breaking_changes(merge_interfaces(listed, now), now) == lost


def test_findings_keep_their_fields():
    released = {place: words for place, words in read_interface().items() if place.startswith("finding ")}
    declared = {f"finding {kind}": {"kind", *facts} for kind, facts in read_declared_kinds().items()}
    assert "largest" in released["finding npv"] & released["finding npv_parts"]
    assert not find_breaking_changes(released, declared)
