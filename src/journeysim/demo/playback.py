"""Simulated days and cases as a room sees them, and how the page gets them.

Of a day: who has left by when, how, and their evening, by the market's own rules for visitors of whom nothing
else is known. Of a case: every contact, and whose fault it was.

Several days go into one pack, column by column, so that what is equal on related days (the same customers,
the same service times) stands close together and is stored once: a day of the city branch takes 4 KB, one
like it half as much. ``page/trace.js`` reads it.
"""

from __future__ import annotations

import json
import zlib
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from enum import IntEnum
from functools import cached_property
from itertools import chain

import numpy as np

from journeysim.branch import (
    NONE,
    ArrivalArrays,
    GroupSum,
    OpenDay,
    RandomStreams,
    SimulatedDays,
    StepOutcome,
    find_deciding_steps,
    list_warm_up_days,
    simulate_batches,
)
from journeysim.experience import (
    HARM_CAUSES,
    SATISFIED_THRESHOLD,
    VisitScores,
    compile_experience,
    score_visits,
)
from journeysim.journey import Journey, Span
from journeysim.market import OURS, Behaviour, State
from journeysim.market.customers.satisfaction import VisitReaction, Visits, update_satisfaction
from journeysim.market.word_of_mouth import sample_stories
from journeysim.units import TICKS_PER_MINUTE, BoolArray, FloatArray, IntArray, to_minutes, to_ticks

COMPLAINTS = ("grumble", "complain", "media")
"""Who hears a complaint: the visitor's own circle, the bank, or everybody."""
_TEMPERS = (VisitReaction.GRUMBLES, VisitReaction.COMPLAINS, VisitReaction.GOES_PUBLIC)


@dataclass(frozen=True)
class VisitAftermath:
    """What visitors do after their visit; all of shape (visits,)."""

    temper: IntArray  # a `VisitReaction`, by which each complains or does not
    is_answered: BoolArray  # whether the visitor complained to the bank and had an answer the same day
    bad_story_recipients: IntArray  # how many people each tells of a bad visit

    def count_reactions(self, chosen: BoolArray) -> tuple[int, ...]:
        """People told of a bad visit, and visitors by `COMPLAINTS`, of the chosen visits."""
        complaints = np.bincount(self.temper[chosen], minlength=len(VisitReaction))
        return int(self.bad_story_recipients[chosen].sum()), *(int(complaints[temper]) for temper in _TEMPERS)


def simulate_aftermath(
    arrivals: ArrivalArrays, scores: VisitScores, behaviour: Behaviour, streams: RandomStreams
) -> VisitAftermath:
    """Let everybody who came on a day go home and talk."""
    size = arrivals.tick.size
    visits = Visits(
        person=np.arange(size),
        bank=np.full(size, OURS),
        score=scores.score,
        harm=scores.harm,
        served=scores.served,
        begins=arrivals.contact == 1,
        time=arrivals.tick,
        luck_address=arrivals.draw_id,
    )
    temper = update_satisfaction(_make_newcomer_state(size), visits, behaviour, np.ones(1), streams)
    stories = sample_stories(visits, behaviour.telling, streams)
    told_bad = np.zeros(size, dtype=np.int64)
    told_bad[stories.visit] = np.where(stories.sign < 0, stories.audience_size, 0)
    is_answered = (temper == VisitReaction.COMPLAINS) & (behaviour.complaints.recovery == "fast")
    return VisitAftermath(temper, is_answered, told_bad)


def _make_newcomer_state(people: int) -> State:
    """People who come for the first time."""
    numbers, scores = np.zeros((6, people), dtype=np.int64), np.zeros((2, people))
    return State(
        segment=numbers[0],
        bank=numbers[1],
        tenure=numbers[2],
        visits=numbers[3],
        idle=numbers[4],
        satisfaction=scores[0],
        memory=np.zeros((len(HARM_CAUSES), people)),
        disposition=scores[1],
        heard=np.zeros((1, people)),
        known=np.full((1, people), np.nan),
        left_bank=np.full(people, -1),
        left_month=numbers[5],
    )


REPLICATION = 0
"""Whose luck is shown: that of the first replication, so that a run of the same seed has the same day."""
UNSERVED_OUTCOMES = (StepOutcome.BALKED, StepOutcome.RENEGED, StepOutcome.REJECTED, StepOutcome.CLOSED)


class Pile(IntEnum):
    """Where those who have left are counted: each visitor in one pile."""

    GAVE_UP = 0
    UNHAPPY = 1
    FINE = 2


PILES = tuple(pile.name.lower() for pile in Pile)
WAIT, BUSY, TOLD_BAD = "wait_mean_min", "busy", "told_bad"
DAY_METRICS = (*PILES, WAIT, BUSY, TOLD_BAD, *COMPLAINTS)
"""Counts of a day: people in each pile, the mean wait, how busy the busiest staff are, 0..1, people who are
told of a bad visit, and visitors who complain, by who hears it."""


@dataclass(frozen=True)
class PlaybackDay:
    """A simulated day with the scores of its visits."""

    simulated: SimulatedDays  # the day alone, as an engine gave it
    # what its visits felt like; a complaint that is answered at once leaves nobody unhappy
    scores: VisitScores
    aftermath: VisitAftermath  # what its visitors do afterwards
    attentive: FloatArray  # chance of an attentive encounter, 0..1, by staff group
    breaks: tuple[tuple[Span, ...], ...]  # of the people of each staff group, minutes after midnight

    @cached_property
    def departure_ticks(self) -> IntArray:
        """Ticks after midnight at which each visitor left, shape (visits,)."""
        steps = self.simulated.steps
        return np.asarray(steps.ended[np.append(steps.step, 1)[1:] == 1])

    @cached_property
    def pile(self) -> IntArray:
        """`Pile` of each visit, shape (visits,): by how it ended, then by its score."""
        steps = self.simulated.steps
        deciding = find_deciding_steps(steps.step, steps.queue != NONE, steps.outcome == StepOutcome.SERVED)
        abandoned = np.isin(steps.outcome[deciding], UNSERVED_OUTCOMES)
        served = np.where(self.scores.score >= SATISFIED_THRESHOLD, Pile.FINE, Pile.UNHAPPY)
        return np.where(abandoned, Pile.GAVE_UP, served)

    def select_visits(self, name: str) -> BoolArray:
        """Shape (visits,), who is in a pile of `PILES`, or tells others of a bad visit (`TOLD_BAD`)."""
        return self.aftermath.bad_story_recipients > 0 if name == TOLD_BAD else self.pile == PILES.index(name)

    def compute_metrics(self, until_min: float | None = None) -> Mapping[str, float]:
        """Return `DAY_METRICS` by name.

        Parameters
        ----------
        until_min : count who has left by then, minutes after midnight; None: everybody. How busy staff are is
            always that of the whole day.
        """
        departed = self.departure_ticks <= (
            self.departure_ticks.max(initial=0) if until_min is None else to_ticks(until_min)
        )
        piles = np.bincount(self.pile[departed], minlength=len(Pile)).tolist()
        afterwards = self.aftermath.count_reactions(departed)
        return dict(
            zip(
                DAY_METRICS,
                (*piles, self._compute_mean_wait_min(departed), self._max_utilisation, *afterwards),
                strict=True,
            )
        )

    def _compute_mean_wait_min(self, departed: BoolArray) -> float:
        """Mean wait over all queues of those visits that joined one."""
        steps = self.simulated.steps
        joined = steps.joined_queue & departed[steps.visit]
        visits = np.unique(steps.visit[joined]).size
        return float(steps.compute_waits()[joined].sum()) / max(visits, 1) / TICKS_PER_MINUTE

    @cached_property
    def _max_utilisation(self) -> float:
        staff = self.simulated.compute_totals(0).staff
        on_duty = staff[:, GroupSum.ROSTERED_TICKS]
        return float(np.max(staff[:, GroupSum.BUSY_TICKS] / np.maximum(on_duty, 1), initial=0.0))


def simulate_playback_day(journey: Journey, behaviour: Behaviour, day: OpenDay, seed: int) -> PlaybackDay:
    """Simulate one day of a map.

    Parameters
    ----------
    behaviour : how visitors judge a visit.
    day : an open day of the map.
    seed : seed of all luck; equal seeds bring the same customers, whatever else differs.
    """
    streams = RandomStreams(seed, REPLICATION)
    *_, batch = simulate_batches(journey, (*list_warm_up_days(journey, day), day), streams)
    experience = compile_experience(journey, batch.plan, behaviour)
    scores = score_visits(batch.plan, experience, batch.arrivals, batch.acceptable_wait, batch.steps, streams)
    aftermath = simulate_aftermath(batch.arrivals, scores, behaviour, streams)
    score = np.where(aftermath.is_answered, np.maximum(scores.score, SATISFIED_THRESHOLD), scores.score)
    hours = journey.hours_on(day.date)
    breaks = tuple(
        tuple(chain.from_iterable(spans for _, spans in group.breaks_on(journey.calendar, day.date, hours)))
        for group in journey.staff.values()
        if hours
    )
    return PlaybackDay(batch, replace(scores, score=score), aftermath, experience.attentive[1:], breaks)


FAULT_PARTIES = ("bank", "customer", "nobody")
CASE_METRICS = ("contacts", "weeks", *FAULT_PARTIES)
"""Counts of a case: contacts, weeks from the first to the last, and contacts by whose fault."""
DAYS_PER_WEEK = 7


@dataclass(frozen=True)
class PlaybackContact:
    """One contact of a case."""

    day: date  # its date
    touchpoints: tuple[str, ...]  # in order; those behind the scenes only where there are no others
    fault: str  # whose it was that it was needed, one of `FAULT_PARTIES`


@dataclass(frozen=True)
class PlaybackCase:
    """A case that is settled."""

    contacts: tuple[PlaybackContact, ...]  # in order

    def compute_metrics(self) -> Mapping[str, float]:
        """Return `CASE_METRICS` by name."""
        weeks = (self.contacts[-1].day - self.contacts[0].day).days / DAYS_PER_WEEK
        faults = [sum(contact.fault == party for contact in self.contacts) for party in FAULT_PARTIES]
        return dict(zip(CASE_METRICS, (len(self.contacts), weeks, *faults), strict=True))

    def with_names(self, names: Mapping[str, str]) -> PlaybackCase:
        """The case with other names for some touchpoints."""
        return PlaybackCase(
            tuple(
                replace(contact, touchpoints=tuple(names.get(name, name) for name in contact.touchpoints))
                for contact in self.contacts
            )
        )


def simulate_resolved_cases(
    journey: Journey, days: Sequence[OpenDay], seed: int, fault: Mapping[str, str]
) -> Iterator[tuple[int, PlaybackCase]]:
    """Yield cases with their numbers as they are settled, none of which began before the first day.

    Equal seeds give a case the same number and the same customer, whatever else differs.

    Parameters
    ----------
    fault : one of `FAULT_PARTIES` by touchpoint.
    """
    in_front = {name for name, point in journey.touchpoints.items() if point.lane == "front"}
    open_cases: dict[int, tuple[PlaybackContact, ...]] = {}
    for batch in simulate_batches(journey, days, RandomStreams(seed, REPLICATION)):
        goes_on = np.zeros(batch.arrivals.tick.size, dtype=bool)
        goes_on[batch.steps.visit[batch.steps.follow_up != NONE]] = True
        contacts = _build_contacts(batch, fault, in_front)
        for case, contact, again in zip(batch.arrivals.case.tolist(), contacts, goes_on, strict=True):
            contacts_so_far = (*open_cases.pop(case, ()), contact)
            if again:
                open_cases[case] = contacts_so_far
            else:
                yield case, PlaybackCase(contacts_so_far)


def _build_contacts(
    batch: SimulatedDays, fault: Mapping[str, str], in_front: Collection[str]
) -> Iterator[PlaybackContact]:
    """Each visit of a batch as a contact."""
    steps, names = batch.steps, batch.plan.touchpoints
    first = np.flatnonzero(steps.step == 1)
    for start, end, day in zip(first, np.append(first[1:], steps.step.size), batch.arrivals.day, strict=True):
        touchpoints = tuple(names[number] for number in steps.touchpoint[start:end])
        yield PlaybackContact(
            day=batch.days[day].date,
            touchpoints=tuple(name for name in touchpoints if name in in_front) or touchpoints,
            fault=next((fault[name] for name in touchpoints if name in fault), "nobody"),
        )


def pack_days(days: Sequence[PlaybackDay]) -> bytes:
    """Days as JSON, compressed as browsers know it ("deflate"); related ones belong side by side.

    Returns
    -------
    Of ``visits``, their ``steps`` and ``changes`` of capacity the columns by name, each a list for every day.
    """
    columns = [_build_columns(day) for day in days]
    together = {
        kind: {name: [of[kind][name].tolist() for of in columns] for name in names}
        for kind, names in columns[0].items()
    }
    return zlib.compress(json.dumps(together, separators=(",", ":")).encode(), 9)


def _build_columns(day: PlaybackDay) -> dict[str, dict[str, IntArray]]:
    """The columns of a day, by what their rows are.

    Of a visit ``came`` is seconds since the one before (of the first, since midnight), and ``kind`` the
    number of its segment and need. Of a step ``early`` is seconds in line before an appointment, which count
    for nothing, and ``held`` those for which the server was not yet free afterwards, but kept or wrapping up.
    Of a change ``machine`` is the number of one that breaks down or is up again, or 0, ``at_lunch`` how many
    of the group have their break, and ``attentive`` the percentage of its encounters that are.
    """
    steps, arrivals = day.simulated.steps, day.simulated.arrivals
    came, joined = _to_seconds(arrivals.tick), _to_seconds(steps.joined)
    served = steps.started != NONE
    ended, started = _to_seconds(steps.ended), _to_seconds(np.where(served, steps.started, steps.ended))
    before = np.where(steps.step == 1, came[steps.visit], np.roll(ended, 1))
    changes = [
        (group, *change)
        for group, counts in enumerate(day.simulated.draws.capacity[0])
        for change in counts.iter_changes()
    ]
    group, tick, on_duty, machine, _ = np.array(changes, dtype=np.int64).reshape(-1, 5).T
    minutes = to_minutes(tick)
    at_lunch = [
        sum(begin <= minute < end for begin, end in day.breaks[number])
        for number, minute in zip(group, minutes, strict=True)
    ]
    return {
        "visits": {
            "came": np.diff(came, prepend=0),
            "kind": day.simulated.draws.customer_class,
            "pile": day.pile,
            "told": day.aftermath.bad_story_recipients,
            "isAnswered": day.aftermath.is_answered.astype(np.int64),
            "steps": np.bincount(steps.visit, minlength=came.size),
        },
        "steps": {
            "touchpoint": steps.touchpoint,
            "queue": steps.queue,
            "group": steps.group,
            "server": np.maximum(steps.server, 0),
            "indifferent": day.scores.indifferent.astype(np.int64),
            "early": joined - before,
            "wait": started - joined,
            "service": ended - started,
            "held": np.maximum(_to_seconds(steps.released) - ended, 0),
        },
        "changes": {
            "group": group,
            "at": _to_seconds(tick),
            "on_duty": on_duty,
            "machine": machine,
            "at_lunch": np.array(at_lunch, dtype=np.int64),
            "attentive": np.rint(100 * day.attentive[group]).astype(np.int64),
        },
    }


def _to_seconds(ticks: IntArray) -> IntArray:
    """Whole seconds; rounded before they are subtracted, so that services stay apart."""
    seconds: IntArray = np.rint(ticks * (60 / TICKS_PER_MINUTE)).astype(np.int64)
    return seconds


_SHORT_WAIT_RANGE_MIN = (1, 5)
"""A wait that is worth telling, and nobody's reason for anything."""


@dataclass(frozen=True)
class FollowedCustomer:
    """One customer who is followed through both branches."""

    name: str  # invented; the customer is a simulated one
    visits: tuple[int, int]  # number of the visit on both days, from 0


def choose_followed_customer(
    name: str, today: PlaybackDay, changed: PlaybackDay, metric: str, playback_span: Span
) -> FollowedCustomer | None:
    """Choose a customer who fared well in one branch and badly in the other; None where nobody did.

    All staff looked at them, unless attention is what differs, and they met people, not machines. Of those
    with the shortest way through the branch, some waited shortly where they fared well; of them it is the one
    whose two visits felt most different.

    Parameters
    ----------
    metric : what the question is about, see `PlaybackDay.select_visits`: the visit that went badly is counted there,
        or anywhere else if that is ``fine``.
    playback_span : minutes after midnight of the film, within which both visits begin and end.
    """

    def went_badly(day: PlaybackDay) -> BoolArray:
        return day.pile != Pile.FINE if metric == PILES[Pile.FINE] else day.select_visits(metric)

    def was_watched(day: PlaybackDay) -> BoolArray:
        begins, ends = (to_ticks(minute) for minute in playback_span)
        return (day.simulated.arrivals.tick >= begins) & (day.departure_ticks <= ends)

    better, worse = sorted((today, changed), key=lambda day: int(went_badly(day).sum()))
    _, well, badly = np.intersect1d(
        better.simulated.arrivals.visit_id,
        worse.simulated.arrivals.visit_id,
        assume_unique=True,
        return_indices=True,
    )
    fared_differently = (better.pile[well] == Pile.FINE) & went_badly(worse)[badly]
    could_be_followed = fared_differently & was_watched(better)[well] & was_watched(worse)[badly]
    if not could_be_followed.any():
        return None
    well, badly = well[could_be_followed], badly[could_be_followed]
    is_alike = today.attentive == changed.attentive
    ignored = _find_ignored_visits(better, is_alike)[well] | _find_ignored_visits(worse, is_alike)[badly]
    at_machine = _find_machine_visits(better)[well] | _find_machine_visits(worse)[badly]
    stops = _count_steps(better)[well] + _count_steps(worse)[badly]
    difference = better.scores.score[well] - worse.scores.score[badly]
    chosen = np.lexsort((-difference, ~_find_short_waits(better)[well], stops, at_machine, ignored))[0]
    visits = (int(well[chosen]), int(badly[chosen]))
    if better is changed:
        visits = visits[::-1]
    return FollowedCustomer(name, visits)


def _count_steps(day: PlaybackDay) -> IntArray:
    """Touchpoints of each visit, shape (visits,)."""
    return np.bincount(day.simulated.steps.visit, minlength=day.pile.size)


def _find_ignored_visits(day: PlaybackDay, groups: BoolArray) -> BoolArray:
    """Whether somebody of some staff groups did not look at each visitor, shape (visits,)."""
    steps = day.simulated.steps
    by_them = (steps.group >= 0) & groups[steps.group]
    return np.bincount(steps.visit, by_them & day.scores.indifferent, minlength=day.pile.size) > 0


def _find_machine_visits(day: PlaybackDay) -> BoolArray:
    """Whether each visitor was served by a machine, shape (visits,)."""
    steps = day.simulated.steps
    is_machine = np.array([group.is_machine for group in day.simulated.plan.group_plans])
    by_machine = (steps.group >= 0) & is_machine[steps.group]
    return np.bincount(steps.visit, by_machine, minlength=day.pile.size) > 0


def _find_short_waits(day: PlaybackDay) -> BoolArray:
    """Whether each visitor waited, and for no longer than anybody calls short, shape (visits,)."""
    steps = day.simulated.steps
    wait = np.bincount(steps.visit, steps.compute_waits(), minlength=day.pile.size)
    return (wait >= to_ticks(_SHORT_WAIT_RANGE_MIN[0])) & (wait <= to_ticks(_SHORT_WAIT_RANGE_MIN[1]))
