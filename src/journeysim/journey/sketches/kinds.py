"""The kind of each box of a sketch, of which only staff work takes an employee."""

from __future__ import annotations

import re

from journeysim.tables.sketches import words
from journeysim.tables.sketches.model import Kind, Step
from journeysim.tables.sketches.subjects import find_partner, find_subject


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
