"""The kind of each box of a sketch, of which only staff work takes an employee, and its lost endings."""

from __future__ import annotations

import re
from collections.abc import Sequence
from copy import deepcopy
from dataclasses import replace

from journeysim.language import _
from journeysim.tables.sketches import words
from journeysim.tables.sketches.model import Kind, Link, Step, list_reachable
from journeysim.tables.sketches.subjects import find_partner, find_subject

_SERVICE = re.compile("cancel|withdraw|expir|lost|home|取消|终止|退回", re.IGNORECASE)


def guess_kind(step: Step, *, is_online: bool) -> Kind:
    """Return the kind of a box for which the sketch names neither staff nor software."""
    subject = find_subject(step.name)
    action = re.sub(r"^[\W\d]+", "", step.name.partition(subject)[2] if subject else step.name)
    is_open = step.actors is None
    if words.WAITING.search(action) or words.QUEUEING.match(action):
        return "wait"
    if is_open and (step.staff_action or step.is_back_office) and not is_online:
        return "staff"
    if _is_moment(step, action):
        return "event" if any(link.to for link in step.links) else "ending"
    if words.IN_PERSON.search(f"{action}\n{step.texts.get('channel', '')}") or (
        find_partner(action) and not is_online
    ):
        return "staff"
    return _guess_doer(step, action, is_online=is_online, is_own=bool(subject)) if is_open else "customer"


def _is_moment(step: Step, action: str) -> bool:
    """Return whether a box without a duration only says that something has happened."""
    is_result = not step.links and (words.LOSS.search(action) or words.RESULT.search(action))
    return not step.duration and bool(
        step.shape == "terminal"
        or is_result
        or words.STATE.search(action)
        or words.ARRIVING.match(action)
        or words.LEAVING.match(action)
    )


def _guess_doer(step: Step, action: str, *, is_online: bool, is_own: bool) -> Kind:
    if not is_own and (
        words.AUTOMATIC.match(action) or (words.SOFTWARE.search(action) and len(action.split()) <= 2)
    ):
        return "software"
    is_attended = words.ATTENDED.search(step.texts.get("channel", "")) and not words.ALONE.match(action)
    return "customer" if is_online or (is_own and not is_attended) or words.ALONE.match(action) else "staff"


def name_loss(steps: Sequence[Step], step: Step, link: Link) -> str:
    """Return the words that make a way out of the journey a loss, or an empty text if it is won.

    A journey's only ending is judged by its own name, and "Cancel the card" is then what customers came for.
    """
    if sum(way.to is None for each in steps for way in each.links) == 1:
        return step.name if words.LOSS.search(_SERVICE.sub("", step.name)) else ""
    if link.is_guess and not link.label and step.links[1:]:
        return _("left early")
    return _trace_loss(steps, step, link)


def _trace_loss(steps: Sequence[Step], step: Step, link: Link) -> str:
    """Return the words of a loss since the last branching, as in "Reject", "Send a letter", "End"."""
    texts = [link.label]
    while len(step.links) == 1:
        texts.append(step.name)
        ways_in = [(other, way) for other in steps for way in other.links if way.to is step]
        if len(ways_in) != 1 or step is steps[0]:
            break
        step, link = ways_in[0]
        texts.append(link.label)
    last = next((text for text in texts if words.LOSS.search(text) or words.SUCCESS.search(text)), "")
    return last if words.LOSS.search(last) else ""


def separate_lost_endings(steps: list[Step]) -> None:
    """Give those who are turned away their own copy of closing boxes that they share with the others."""
    for step in [*steps]:
        for number, link in enumerate(step.links):
            if link.to and _is_shared_close(steps, link.to) and _trace_loss(steps, step, link):
                step.links[number] = replace(link, to=(own := deepcopy(link.to)))
                steps += list_reachable([own])


def _is_shared_close(steps: Sequence[Step], first: Step) -> bool:
    """Return whether several ways meet in a box from which the case is merely closed, with either result."""
    return sum(link.to is first for step in steps for link in step.links) > 1 and all(
        (step.shape == "terminal" or words.LEAVING.search(step.name) or words.CLOSING.search(step.name))
        and not (step.links[1:] or words.LOSS.search(step.name) or words.SUCCESS.search(step.name))
        for step in list_reachable([first])
    )
