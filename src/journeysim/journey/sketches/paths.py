"""The two facts that each path through a sketch carries: whether the case is lost, and the customer gone.

A case that is declined or turned away stays lost, unless it starts again, is corrected or reaches a box like
"Account opened". After a mere hitch, such as "Complete? no", it is enough to rejoin the others' work. An
unclear ending, such as "No slot available", is a success, and is listed as a guess.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection
from dataclasses import replace
from typing import Literal, NamedTuple

from journeysim.language import _, lazy_format
from journeysim.tables.sketches import words
from journeysim.tables.sketches.model import Link, Note, Sketch, Step, list_reachable
from journeysim.tables.sketches.subjects import find_partner, find_subject

_SERVICE = re.compile("cancel|withdraw|expir|lost|home|取消|终止|退回", re.IGNORECASE)
_ANSWER = re.compile(r"(?i)(.*)(?:[?？] ?| (?=(?:yes|no|是|否)$))(.+)")

_Presence = Literal["present", "gone", "file"]
"""Where the customer is. With ``file``, they are gone and the step is work on their case."""


class _Result(NamedTuple):
    """How a case stands. An open one ends as won, and so does a setback that rejoins the others' work."""

    kind: Literal["open", "unclear", "setback", "refused"] = "open"
    text: str = ""  # the words that say so, unless the case is open

    @property
    def loss(self) -> str:
        return self.text if self.kind in ("setback", "refused") else ""


class _Passage(NamedTuple):
    """A step with the facts that hold at its end."""

    step: Step
    result: _Result
    presence: _Presence


def follow_paths(sketch: Sketch, customers: Collection[str], online: Collection[Step]) -> dict[Step, Step]:
    """Mark a sketch's lost and unclear endings, and the work that is done after the customer has left.

    A map cannot remember a case's path, so a step is copied if its paths fare differently from there on.
    Return the original of each copy.
    """
    for step in sketch.steps:
        step.links = step.links or [Link(None, 1)]
    paths = _Paths(sketch, customers, online)
    groups = paths.group_passages()
    steps = dict[_Passage, Step]()
    for group in groups:
        step = group[0].step
        if step in steps.values():
            step = replace(step, texts={**step.texts}, remarks={**step.remarks})
            sketch.steps.append(step)
        steps |= dict.fromkeys(group, step)
    for group in groups:
        step = steps[group[0]]
        step.links = [
            replace(link, to=steps[ways[0]])
            if isinstance(ways[0], _Passage)
            else replace(link, loss=ways[0].loss, is_unclear=any(map(_name_doubt, ways)))
            for link, *ways in zip(step.links, *(paths.onward[each] for each in group), strict=True)
        ]
        if group[0].presence == "file" and not step.is_back_office:
            step.is_back_office = True
            note = Note(step.name, "", lazy_format("done while the customer is away"))
            if step.kind == "staff" and note not in sketch.guesses:
                sketch.guesses.append(note)
    doubts = dict.fromkeys(_name_doubt(way) for ways in paths.onward.values() for way in ways)
    reason = lazy_format("neither clearly won nor lost, so counted as won")
    sketch.guesses += [Note(text, "", reason) for text in doubts if text]
    return {step: passage.step for passage, step in steps.items() if step is not passage.step}


def _name_doubt(way: _Passage | _Result) -> str:
    return way.text if isinstance(way, _Result) and way.kind == "unclear" else ""


class _Paths:
    """Every passage through a sketch. ``onward`` has the next one, or the final result, for each link."""

    def __init__(self, sketch: Sketch, customers: Collection[str], online: Collection[Step]) -> None:
        self._sketch, self._customers, self._online = sketch, set(customers), online
        first = sketch.steps[0]
        self._ways_in = Counter([first, *(link.to for step in sketch.steps for link in step.links)])
        self._reachable = {step: set(list_reachable([step])) for step in sketch.steps}
        self._avoidable = {step for step in sketch.steps[1:] if _can_end_without(first, step)}
        self.onward: dict[_Passage, list[_Passage | _Result]] = {}
        pending = [_Passage(first, _Result(), "present")]
        for passage in pending:
            if passage not in self.onward:
                self.onward[passage] = [self._follow(passage, link) for link in passage.step.links]
                pending += [way for way in self.onward[passage] if isinstance(way, _Passage)]

    def group_passages(self) -> list[list[_Passage]]:
        """Group the passages of each step that go on alike, with those of won cases first."""
        passages = sorted(self.onward, key=lambda each: bool(each.result.loss))
        groups: dict[object, list[_Passage]] = {}
        numbers, count = dict.fromkeys(passages, 0), -1
        while len(groups) != count:
            groups, count = {}, len(groups)
            for each in passages:
                ways = (numbers[way] if isinstance(way, _Passage) else way.loss for way in self.onward[each])
                is_file = each.step.is_back_office or each.presence == "file"
                groups.setdefault((each.step, is_file, *ways), []).append(each)
            numbers = {each: number for number, group in enumerate(groups.values()) for each in group}
        return list(groups.values())

    def _follow(self, passage: _Passage, link: Link) -> _Passage | _Result:
        step, result, presence = passage
        if step.links[1:] and result.kind == "open":
            result = _Result("unclear", link.to.name if link.to else link.label or step.name)
        result = _judge(result, _resolve_answer(link.label))
        if link.to is None:
            return self._finish(step, link, result)
        if self._ways_in[link.to] > 1:
            is_loop = step in self._reachable[link.to]
            result = self._rejoin(result, link.to, is_loop=is_loop)
        # What everybody passes, such as "Report the declined payment", decides nothing against them.
        is_decisive = link.to in self._avoidable and not words.QUESTION.search(link.to.name)
        if is_decisive or words.is_success(link.to.name):
            result = _judge(result, link.to.name)
        return _Passage(link.to, result, self._locate_customer(step, link.to, presence, link))

    def _rejoin(self, result: _Result, shared: Step, *, is_loop: bool) -> _Result:
        """Return how a case stands where its path meets others. Further work gives it a fresh start."""
        if all(map(_is_closing, self._reachable[shared])):
            return result
        if is_loop:
            return _Result()
        is_last = len(self._reachable[shared]) == 1
        if result.kind != "refused" and is_last and (result.loss or words.NEGATION.search(result.text)):
            return _Result("unclear", result.text)
        is_served = words.HANDOVER.search(shared.name) and not _is_closing(shared)
        return result if result.kind == "refused" and not is_served else _Result()

    def _finish(self, step: Step, link: Link, result: _Result) -> _Result:
        """Return the final result. In the only ending, "Cancel the card" is what customers came for."""
        if result.loss:
            return result
        if self._ways_in[None] == 1:
            return _judge(result, _SERVICE.sub("", step.name), step.name)
        if link.is_guess and not link.label and step.links[1:]:
            return _Result("setback", _("left early"))
        return result

    def _locate_customer(self, earlier: Step, step: Step, presence: _Presence, link: Link) -> _Presence:
        """Return where the customer is during a step, given where they were during the one before."""
        has_left = words.is_departure(earlier.name, find_subject(earlier.name))
        if presence == "present" and (has_left or words.AFTERWARDS.search(step.name)):
            presence = "gone"
        steps = self._sketch.steps
        starts_again = earlier in self._reachable[step] and steps.index(step) <= steps.index(earlier)
        is_back = step is steps[0] or (starts_again and presence == "gone") or self._needs_customer(step)
        if presence == "present" or is_back or words.RETURNING.search(link.label) or self._sketch.is_export:
            return "present"
        # Otherwise a box such as "Case closed" would call the customer in again.
        goes_on = presence == "file" and step.kind not in ("customer", "wait") and not link.delay
        return "file" if step.kind == "staff" or step.is_back_office or goes_on else "gone"

    def _needs_customer(self, step: Step) -> bool:
        subject = find_subject(step.name)
        action = step.name.partition(subject)[2].strip() if subject else step.name
        if step.is_back_office:
            return False
        if step.kind == "customer":
            return not (step in self._online or words.AT_HOME.search(action))
        if step.kind != "staff":
            is_arrival = words.ARRIVING.match(action) or words.RETURNING.match(action)
            return step.kind != "software" and bool(is_arrival or words.is_queueing(action))
        return bool(
            self._customers & {subject, *(step.actors or ())}
            or words.CUSTOMER.search(subject)
            or words.RETURNING.match(step.name)
            or words.MEETING.search(step.name)
            or words.IN_PERSON.search(f"{action}\n{step.texts.get('channel', '')}")
            or not (subject or step.name.startswith(find_partner(step.name)))
        )


def _can_end_without(first: Step, avoided: Step) -> bool:
    reached = [first]
    for step in reached:
        reached += {link.to for link in step.links if link.to} - {avoided, *reached}
    return any(link.to is None for step in reached for link in step.links)


def _is_closing(step: Step) -> bool:
    """Return whether a box merely closes a case, with either result."""
    return step.kind == "ending" or bool(words.LEAVING.search(step.name) or words.CLOSING.search(step.name))


def _resolve_answer(label: str) -> str:
    """Return what an arrow says has happened, which for "Declined? no" is nothing."""
    if not (found := _ANSWER.fullmatch(label)):
        return label
    question, answer = found.groups()
    is_bad = words.LOSS.search(question)
    if answer.lower() in ("yes", "是"):
        return label if is_bad else question
    if answer.lower() in ("no", "否"):
        return "" if is_bad else label
    return label if words.LOSS.search(answer) else answer


def _judge(result: _Result, text: str, name: str = "") -> _Result:
    """Return how a case stands after the words of a box or an arrow, which ``name`` can stand for."""
    if words.LOSS.search(text):
        is_final = result.kind == "refused" or words.LOSS.search(words.SETBACK.sub("", text))
        return _Result("refused" if is_final else "setback", name or text)
    if words.is_success(text):
        return _Result()
    if result.loss:
        return result._replace(kind="setback") if words.REMEDY.search(text) else result
    if words.NEGATION.search(text):
        return _Result("unclear", name or text)
    return _Result() if words.SERVED.search(text) and not words.NEGATION.match(result.text) else result
