"""The reader for a table's cell that says which steps come next, by their names or numbers."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace

from journeysim.errors import find_closest_name
from journeysim.tables.sketches import words
from journeysim.tables.sketches.markup import list_lines
from journeysim.tables.sketches.model import Link, Step
from journeysim.tables.sketches.values import parse_link

_NUMBER = r"(?:(?:step|步骤|第) ?)?(?P<number>[a-z]?[\d.]*\d)步?"
_NUMBER_FIRST = re.compile(
    rf"\W*(?:(?:go |back )?to |[转到至])?{_NUMBER}(?![a-z\d])\W*(?P<words>.*)", re.IGNORECASE
)
_NUMBER_LAST = re.compile(rf"(?P<words>.*?)\W*{_NUMBER}\W*", re.IGNORECASE)
_SEPARATOR = re.compile(r" or |(?<=%) (?=\D+\d+ ?%)| (?=otherwise |else )|(?=否则)")
_CONDITION = re.compile(r"if |when |otherwise|else|如|若|否则", re.IGNORECASE)


def parse_next(cell: str, steps: Sequence[Step], numbered: Mapping[str, Step]) -> list[Link]:
    """Return the links in a cell such as ``Sign 70%, End 30%``, or none if a part of it is not understood."""
    named = {step.name.casefold(): step for step in reversed(steps)}
    # A name in Latin letters must be a whole word, whereas Chinese needs no space before a share.
    names = "|".join(
        rf"(?<![a-z\d]){re.escape(each)}(?![a-z\d])" if each.isascii() else re.escape(each)
        for each in sorted(named, key=len, reverse=True)
    )

    def parse(text: str) -> list[Link]:
        links, pending = list[Link](), ""
        for part in re.findall(rf"(?i)(?:{names}|\([^)]*\)|（[^）]*）|\d,\d+ ?%|[^,;，；、/|])+", text):
            pending = f"{pending} {part}".strip()
            name = "".join(re.findall(f"(?i){names}", pending)[-1:])
            if link := _parse_route(pending, name, named, numbered):
                links, pending = [*links, link], ""
            elif pending and not _CONDITION.match(pending):  # "if it fails, 4" goes on after its comma
                return []
        return [] if pending or all(link.is_guess and not link.to for link in links) else links

    if cell.casefold() in named:
        return [Link(named[cell.casefold()])]
    return parse(_SEPARATOR.sub(";", ";".join(list_lines(cell)))) or parse(_SEPARATOR.sub(";", cell))


def _parse_route(
    text: str, name: str, named: Mapping[str, Step], numbered: Mapping[str, Step]
) -> Link | None:
    """Return the link in one part of a cell, in which ``name`` is the last name of a step, if any."""
    link = parse_link(named.get(name.casefold()), "".join(text.rsplit(name or "\0", 1)).strip())
    for pattern in (_NUMBER_FIRST, _NUMBER_LAST):
        found = pattern.fullmatch(link.label)
        if not found or found["number"] not in numbered:
            continue
        # Check is no target in "4 if the check fails", and 3 is none in "3 letters are sent".
        is_route = not link.to and (link.share is not None or pattern is _NUMBER_LAST)
        if is_route or _CONDITION.match(found["words"]):
            return replace(link, to=numbered[found["number"]], label=found["words"].strip("()（）"))
    if link.to:
        return link
    if words.END.fullmatch(re.split(r"\W", link.label)[-1]) or words.END.fullmatch(
        re.split(r" ?[(（:：]| if ", link.label)[0]
    ):
        return replace(link, label=words.END.sub("", link.label).strip(" :：-→>()（）"))
    return _guess_target(link, named)


def _guess_target(link: Link, named: Mapping[str, Step]) -> Link | None:
    """Take other words for a loss or, if they have a share, for a step with a similar name or an ending."""
    label = link.label.casefold()
    if words.LOSS.search(label) and len(label.split()) <= 2:
        return link
    if link.share is None or not re.fullmatch(r"\D+", label) or _CONDITION.match(label):
        return None
    similar = next((name for name in named if label in name), None) or find_closest_name(
        label, named, cutoff=0.75
    )
    return replace(link, to=named.get(similar or ""), is_guess=True)
