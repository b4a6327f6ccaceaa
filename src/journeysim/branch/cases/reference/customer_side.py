"""The customer's side of an open wait: patience, deadlines, status enquiries and the next contact."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta
from itertools import compress
from math import ceil, inf

from journeysim.branch.cases.contact_rows import Contact
from journeysim.branch.cases.day_report import ClosedCase, VisitKey
from journeysim.branch.cases.delays import CONTACT_STREAM, DELAY_RATIO_SCALE
from journeysim.branch.cases.follow_ups import CasePath, Stranded, draw_time_share
from journeysim.branch.cases.legs import DELAY, Leg, Wait
from journeysim.branch.cases.out_of_hours import find_channel_opening
from journeysim.branch.cases.reference.bank_side import BankSide
from journeysim.branch.cases.reference.open_cases import (
    OTHER_NAME,
    WITHDRAWN_NAME,
    Call,
    Ending,
    Enquiry,
    OpenCases,
)
from journeysim.branch.cases.reference.timers import ARRIVE, CALL, END, ENQUIRE
from journeysim.branch.cases.reference.today import Today
from journeysim.branch.cases.reference.waits import Origins, Strand, WaitingCase
from journeysim.branch.engines.steps import NONE
from journeysim.branch.model.day_plan import TICKS_PER_DAY
from journeysim.branch.model.funnel import DEADLINE_ORIGIN, format_delay_name
from journeysim.branch.model.plan import StepOutcome
from journeysim.branch.sampling.arrivals import ANONYMOUS
from journeysim.branch.sampling.draws import Draws
from journeysim.journey.expected.channel_hours import get_channel_hours
from journeysim.journey.schema.touchpoints import Deadline
from journeysim.utils.units import to_ticks


@dataclass(frozen=True)
class Departure:
    """The end of a visit that begins an open wait."""

    tick: int  # after today's midnight
    visit: VisitKey
    joined: int  # when the visit began
    rule: int  # index of the follow-up
    steps: list[list[int]]  # the touchpoint and the outcome of each
    origins: Origins
    row: int  # in ``origins``


@dataclass(frozen=True)
class CustomerSide:
    """Begins and ends the waits of one day, and turns them into contacts for the engine."""

    state: OpenCases
    today: Today
    bank: BankSide

    # -- the beginning of a wait ---------------------------------------------------------------------------

    def begin_wait(self, departure: Departure) -> None:
        """Open a wait, set its timers, and hand the case to the bank."""
        today, plan, now = self.today, self.today.plan, self.today.midnight + departure.tick
        rule, path = plan.follow_ups[departure.rule], today.earlier.get(departure.visit)
        reached = {plan.touchpoints[each] for each, _ in departure.steps}
        if path is not None:
            reached.update(set(compress(path.touchpoints, path.reached)).intersection(plan.touchpoints))
        case = self._open_case(departure.origins, departure.row, rule.origin, reached, path, departure.joined)
        case.has_failed |= any(result == StepOutcome.FAILED for _, result in departure.steps)
        case.left = now // TICKS_PER_DAY
        for name in today.limits.starting_steps:
            if [plan.touchpoint_numbers[name], StepOutcome.SERVED] in departure.steps:
                today.limits.note_step(case.number, name, case.left)
        _, patience, case.acceptable_days = case.origins.draw_rule(plan, departure.rule, 0, case.row)
        if rule.is_timed and today.timing.has_timed_contacts:
            case.left_tick = now
        if patience < inf:
            on_date = (case.left + int(patience) + 1) * TICKS_PER_DAY
            ends = on_date if case.left_tick is None else now + ceil(patience * TICKS_PER_DAY)
            self.state.timers.set(ends, END, case, Ending(WITHDRAWN_NAME))
        self.bank.plan_deadline(case, case.left)
        if rule.enquiries is not None:
            tick = departure.tick - (case.left - today.number) * TICKS_PER_DAY
            case.enquiries, case.left_share = rule.enquiries, today.profile.to_share(tick)
            self._plan_enquiry(case, now)
        self.bank.follow_rule(plan, Strand(case), departure.rule, 0, now)

    def adopt(self, stranded: Stranded, draws: Draws) -> None:
        """Take over cases from another branch, or from a contact at a touchpoint that no longer exists."""
        origins, names, visits = Origins(draws), draws.plan.touchpoints, draws.arrivals
        self.state.plans = dict.fromkeys(names, draws.plan) | self.state.plans
        for row, (start, path) in enumerate(zip(visits.start.tolist(), stranded.paths, strict=True)):
            reached = set() if path is None else set(compress(path.touchpoints, path.reached))
            case = self._open_case(origins, row, names[start] if path is None else path.last, reached, path)
            case.contacts -= 1  # this contact does not take place
            strand = Strand(case)
            if path is None:
                strand.begin_leg(format_delay_name(case.origin, names[start]), DELAY, self.today.midnight)
            else:
                leg = Leg(*path.wait.legs[-1])
                strand.begin_leg(leg.place, DELAY, case.began * TICKS_PER_DAY + leg.joined)
            self.bank.plan_deadline(case, self.today.number)
            timers, midnight = self.state.timers, self.today.midnight
            timers.set(max(stranded.due[row], midnight), ARRIVE, case, Call(strand, names[start], False))
            if stranded.is_gone[row]:
                case.is_gone = True
                timers.set(midnight, END, case, Ending(WITHDRAWN_NAME))

    def _open_case(
        self,
        origins: Origins,
        row: int,
        origin: str,
        reached: set[str],
        path: CasePath | None,
        joined: int = 0,
    ) -> WaitingCase:
        today, visits = self.today, origins.get_draws(self.today.plan).arrivals
        age = today.day.number - visits.case_day.item(row)  # negative after a first contact out of hours
        case = self.state.cases[visits.case.item(row)] = WaitingCase(
            number=visits.case.item(row),
            person=visits.person.item(row),
            segment=visits.segment.item(row),
            need=today.plan.needs[visits.need.item(row)],
            contacts=visits.contact.item(row),
            began=today.number - age,
            start=path.wait.start if path else joined + min(age, 0) * TICKS_PER_DAY,
            left=today.number,
            origins=origins,
            row=row,
            origin=origin,
            reached=reached,
            has_failed=bool(visits.has_failed[row]),
        )
        return case

    # -- contacts ------------------------------------------------------------------------------------------

    def open_doors(self) -> tuple[list[Contact[int]], dict[int, CasePath]]:
        """Return the contacts that have waited for today's opening, and the paths of their cases.

        A contact that can reach a queue, or that is due on a date, comes at a time that follows the day's
        arrivals, so that nobody queues at the door.
        """
        state, plan = self.state, self.today.plan
        due = [call for call in state.due if not call.strand.is_stopped]
        state.due, by_profile = [], {}
        for strand, start, is_timed in due:
            if is_timed and not self.today.timing.is_queued[plan.touchpoint_numbers[start]]:
                self._come_now(strand.case, start)
            else:
                by_profile[strand.case] = start
        rows, paths = self._list_morning_enquiries(by_profile), {}
        for case, start in by_profile.items():
            row, paths[case.number] = self._end_wait(case, start, NONE)
            rows.append(row)
        return rows, paths

    def call(self, call: Call) -> None:
        """Have the customer come: at once if the wait ends at a moment and the doors are open."""
        today, timers, (strand, start, is_timed) = self.today, self.state.timers, call
        day, tick = today.plan.day, timers.now - today.midnight
        moments = []
        if is_timed and day.opens <= tick < day.closes:
            moments.append(next((opened for shut, opened in day.pauses if shut <= tick < opened), tick))
        if (channel := today.journey.touchpoints[start].channel) in today.journey.channels:
            moments += self._find_channel_moment(strand.case, channel, tick, is_timed)
        if not moments:
            self.state.due.append(call)
        elif min(moments) > tick:
            timers.set(today.midnight + min(moments), CALL, strand.case, Call(strand, start, True))
        else:
            self._come_now(strand.case, start)

    def _find_channel_moment(self, case: WaitingCase, channel: str, tick: int, is_timed: bool) -> list[int]:
        """Return the time of a contact in a channel's own hours, or nothing if it waits for the branch.

        A contact on a date keeps the branch's hours if it opens, and is otherwise at any time in the
        channel's.
        """
        journey, date, until = self.today.journey, self.today.day.date, self.today.until
        if tick < self.today.plan.day.opens:
            return []
        if not is_timed:
            offset = tick // TICKS_PER_DAY
            hours = get_channel_hours(journey, channel, date + timedelta(offset))
            if hours is None or offset >= until // TICKS_PER_DAY:
                return []
            u = case.origins.draw_words("follow-up/out of hours", case.row)[0] / 2**32
            tick = offset * TICKS_PER_DAY + to_ticks(hours.open_min + u * (hours.close_min - hours.open_min))
        moment = find_channel_opening(journey, channel, date, tick, until)
        return [] if moment is None else [moment]

    def _come_now(self, case: WaitingCase, start: str) -> None:
        row, path = self._end_wait(case, start, self.state.timers.now - self.today.midnight)
        self.today.earlier[case.number, case.contacts] = path
        self._tell_engine(row)

    def _tell_engine(self, row: Contact[int]) -> None:
        self.today.coming.append(row)
        self.today.must_stop |= self.today.timing.must_stop.item(row.start)

    def _end_wait(self, case: WaitingCase, start: str, tick: int) -> tuple[Contact[int], CasePath]:
        """End a wait with a contact, and return the contact and the case's path."""
        wait = self._release(case)
        ratio = case.compute_delay_ratio(self.state.timers.now)
        row = self._make_contact(case, start, case.origins.draw_words(CONTACT_STREAM, case.row), tick, ratio)
        return row, CasePath.of(self.today.plan, case.reached, case.origin, wait)

    def _make_contact(
        self, case: WaitingCase, start: str, words: tuple[int, int], tick: int, ratio: float = 0.0
    ) -> Contact[int]:
        """Count a further contact of a case, and return it."""
        plan = self.today.plan
        case.contacts += 1
        who = case.person, case.segment, plan.needs.index(case.need), plan.touchpoint_numbers[start]
        history = case.number, self.today.to_day_number(case.began), case.contacts
        return Contact(*who, *history, ceil(DELAY_RATIO_SCALE * ratio), case.has_failed, tick, *words)

    # -- status enquiries ----------------------------------------------------------------------------------

    def _plan_enquiry(self, case: WaitingCase, now: int) -> None:
        """Schedule the next enquiry of a wait. Each day's enquiries follow the pattern of its arrivals."""
        if (days := case.draw_days_to_next_enquiry()) is None:
            return
        later, share = divmod(case.left_share + days, 1.0)
        day, words = case.left + int(later), case.origins.draw_words(f"enquiry\0{case.asked}", case.row)
        tick = day * TICKS_PER_DAY + (0 if later else self.today.profile.to_tick(share))
        self.state.timers.set(max(tick, now), ENQUIRE, case, Enquiry(case, words, day, share))

    def enquire(self, enquiry: Enquiry) -> None:
        """Have the customer ask: at once on the first day of the wait, and otherwise once the doors open."""
        today, case, now = self.today, enquiry.case, self.state.timers.now
        tick = now - today.midnight
        if enquiry.day == case.left and today.plan.day.opens <= tick < today.plan.day.closes:
            if (row := self._make_enquiry(case, enquiry.words, tick)) is not None:
                self._tell_engine(row)
        else:
            self.state.asking.append(enquiry)
        self._plan_enquiry(case, now)

    def _list_morning_enquiries(self, due: dict[WaitingCase, str]) -> list[Contact[int]]:
        """Return today's enquiries, given the cases whose result is known to come today.

        Such a customer asks only before the result. Enquiries that closed days have held back all come
        before it, and the others are dropped if their time is later.
        """
        today, asking, self.state.asking = self.today, self.state.asking, []
        timed = []
        for case, words, day, share in (each for each in asking if each.case.is_open):
            result = 1.0
            if case in due:
                address = case.origins.draw_words(CONTACT_STREAM, case.row)
                result = draw_time_share(case.origins.streams, address, today.day)
            if day < today.number:
                timed.append((today.profile.to_tick(share * result), case, words))
            elif share < result:
                timed.append((today.profile.to_tick(share), case, words))
        rows = []
        for tick, case, words in sorted(timed, key=lambda each: each[0]):
            if (row := self._make_enquiry(case, words, tick)) is not None:
                rows.append(row)
                if case not in due:
                    case.planned.append((today.midnight + tick, row.contact, row.start))
        return rows

    def _make_enquiry(self, case: WaitingCase, words: tuple[int, int], tick: int) -> Contact[int] | None:
        """Return a contact that asks about a case, or None if an option has removed its touchpoint."""
        if case.enquiries is None or case.enquiries[0] not in self.today.plan.touchpoint_numbers:
            return None
        row = self._make_contact(case, case.enquiries[0], words, tick)
        self.today.enquiries.add((case.number, row.contact))
        return row

    def _cancel_enquiries(self, case: WaitingCase) -> None:
        """Take back the enquiries that were to come later today, because the wait is over."""
        today = self.today
        while case.planned and case.planned[-1][0] > self.state.timers.now:
            _, contact, start = case.planned.pop()
            case.contacts -= 1
            today.enquiries.remove((case.number, contact))
            today.cancelled.append((case.number, contact))
            today.must_stop |= today.timing.must_stop.item(start)

    # -- endings between visits ----------------------------------------------------------------------------

    def miss_deadline(self, case: WaitingCase, deadline: Deadline) -> None:
        """End a case that has run out of time, or stop its work and send it to another step, once."""
        escalated = self.state.limits.escalated
        if case.number in escalated:
            return
        case.strands[0].missed_deadline = True
        if deadline.to is None:
            self.close(case, Ending(deadline.outcome or OTHER_NAME))
            return
        escalated.add(case.number)
        self.bank.stop_work(case)
        self.bank.hand_over(Strand(case), DEADLINE_ORIGIN, deadline.to, is_timed=False)

    def close(self, case: WaitingCase, ending: Ending) -> None:
        """End a case between visits. A case whose outcome an option has removed ends as ``other``."""
        today, plan, now = self.today, self.today.plan, self.state.timers.now
        outcome = ending.outcome if ending.outcome in plan.outcome_names else OTHER_NAME
        places = ending.touchpoint, case.origin, today.journey.needs[case.need].start
        touchpoint = next(name for name in places if name in plan.touchpoint_numbers)
        wait, day = self._release(case), now // TICKS_PER_DAY
        steps, last = today.steps, today.make_step(case, touchpoint, now, "reneged")
        is_at_work = steps and (steps[-1].case_id, steps[-1].ended_min) == (case.number, last.ended_min)
        steps.append((steps.pop() if is_at_work else last)._replace(case_outcome=outcome))
        today.report.closed.append(
            ClosedCase(
                case=case.number,
                person=ANONYMOUS if case.is_gone else case.person,
                segment=case.segment,
                need=plan.needs.index(case.need),
                outcome=plan.outcome_names.index(outcome),
                touchpoint=touchpoint,
                cause=ending.cause,
                reached=frozenset(case.reached),
                contacts=case.contacts,
                days=day - case.began,
                delay_ratio=case.compute_delay_ratio(now),
                is_late=today.count_ending(case.number, case.need, case.began, day, ending.is_decided),
                is_felt=not case.is_gone,
                words=case.origins.draw_words("withdrawal", case.row),
                wait=wait,
            )
        )

    def _release(self, case: WaitingCase) -> Wait:
        """End a wait, together with its work and its enquiries."""
        case.is_open = False
        del self.state.cases[case.number]
        self._cancel_enquiries(case)
        self.bank.stop_work(case)
        return case.describe_wait(self.today.to_day_number(case.began))
