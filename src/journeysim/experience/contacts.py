"""The impression that each contact of a case, and its ending between visits, leaves on the customer."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from journeysim import compiled
from journeysim.branch.cases.delays import DELAY_RATIO_SCALE, draw_acceptable_days
from journeysim.branch.engines.steps import NONE
from journeysim.branch.need_met import MET, UNCHANGED, flag_outcomes, judge_wait
from journeysim.experience.burdens import Burdens
from journeysim.experience.clock import Clock
from journeysim.experience.impressions import Impressions
from journeysim.experience.interruptions import compute_stage_shares
from journeysim.experience.outcomes import (
    FeltEndings,
    list_late_scores,
    list_outcome_scores,
    list_promises_at_extras,
    score_notice,
)
from journeysim.experience.perception import ExperiencePlan
from journeysim.experience.substance import UPDATE_MIN
from journeysim.experience.unmet import compute_least_harm, flag_browsing
from journeysim.experience.visits import (
    BY_PRODUCT,
    BY_STAFF,
    BY_WAITING,
    VisitScores,
    hash_names,
    round_scores,
)
from journeysim.utils.units import BoolArray, FloatArray, IntArray

if TYPE_CHECKING:
    from journeysim.branch.batches import SimulatedDays

_ENDING = 1 << 30
"""The contact number of an ending between visits, which sorts after all contacts."""
_SLIGHT_MIN = 2.0**-20
"""The weight of a notice, a screen or a contact that ends in a setback, in case there is nothing else."""


class Labels(NamedTuple):
    """Numbers of the caller's choice, of which each case keeps the one for its worst part."""

    contacts: IntArray | int = 0
    waits: IntArray | int = 0  # that follow the contacts
    endings: IntArray | int = 0  # between visits
    # culprits, pain: the worst moment of each contact, and how bad it felt
    culprits: IntArray | int = 0
    pain: FloatArray | float = 0.0
    awaited: IntArray | int = 0  # the waits that precede the contacts
    forms: IntArray | int = 0  # the longest form of each contact


def describe_contacts(
    batch: SimulatedDays, scores: VisitScores, experience: ExperiencePlan, day: IntArray, labels: Labels
) -> Impressions:
    """Return the impressions of some days' contacts, given the day of each."""
    plan, arrivals, endings, waiting = batch.plan, batch.arrivals, batch.endings, experience.rules.waiting
    rule, days_away = batch.list_absences()
    news = np.zeros(day.size)
    is_enquiry = np.zeros(day.size, dtype=np.bool_)
    outcome = np.zeros_like(day)
    if endings is not None:
        outcome = np.append(hash_names(plan.outcome_names), 0)[endings.outcome]
        late, is_enquiry = list_late_scores(batch, experience.rules), endings.is_enquiry
        news = list_outcome_scores(plan)[endings.outcome] + (0.0 if late is None else late)
    is_over, waits = rule == NONE, np.flatnonzero(rule != NONE)
    is_over[waits] = experience.is_postscript[rule[waits], arrivals.need[waits]]
    counts_days = np.zeros_like(is_over)
    counts_days[waits] = experience.counts_days[rule[waits], arrivals.need[waits]]
    acceptable_days = draw_acceptable_days(plan, arrivals, rule, batch.draws.streams)
    is_awaiting = (counts_days | ~np.isnan(acceptable_days)) & ~is_over
    stage = _measure_stages(batch, scores, experience, is_awaiting & ~is_enquiry)
    service_min = scores.service_min * (scores.is_substantial & ~scores.is_unmet) * stage + _SLIGHT_MIN
    result = scores.result
    last_step = np.cumsum(np.bincount(batch.steps.visit, minlength=day.size)) - 1
    is_remarkable = scores.is_substantial | (news != 0) | (scores.delay < 0)
    rating = np.where(is_remarkable, scores.score - scores.offset, np.inf)
    return Impressions(
        case=arrivals.case,
        contact=arrivals.contact,
        person=arrivals.person,
        segment=arrivals.segment,
        need=hash_names(plan.needs)[arrivals.need],
        importance=experience.importance[arrivals.need],
        is_trivial=experience.is_trivial[arrivals.need],
        draw_id=arrivals.draw_id,
        day=day,
        tick=arrivals.tick,
        offset=scores.offset,
        service_min=service_min,
        result=result,
        indifference=scores.indifference,
        unattended=scores.unattended,
        planned_min=service_min,
        planned_result=result,
        planned_indifference=scores.indifference,
        is_in_app=scores.is_in_app | experience.is_notice[arrivals.start],
        has_app_failed=scores.has_app_failed,
        has_met_staff=scores.has_met_staff,
        is_substantial=scores.is_substantial,
        news=news,
        late_after_days=list_promises_at_extras(batch),
        work_days=scores.work_days,
        waited_days=np.zeros(day.size),
        awaited=np.full_like(day, labels.awaited),
        longest_days=scores.work_days,
        longest_source=np.full_like(day, labels.forms),
        burdens=_list_contact_burdens(batch, scores, experience, is_over, is_enquiry, stage),
        least_harm=compute_least_harm(experience)[arrivals.segment, arrivals.need],
        is_browsing=flag_browsing(batch),
        lowest=np.where(batch.withdrawn, np.minimum(rating, waiting.given_up), rating),
        source=np.full_like(day, labels.contacts),
        pain=np.maximum(labels.pain, -waiting.given_up * batch.withdrawn),
        culprit=np.where(batch.withdrawn, labels.contacts, labels.culprits),
        wait_source=np.full_like(day, labels.waits),
        waits_since=np.where(is_enquiry, np.nan, day),
        left_tick=_find_departures(batch, last_step),
        acceptable_days=acceptable_days,
        clock=_start_clocks(experience, np.where(is_over, NONE, rule), acceptable_days, arrivals.delay_ratio),
        counts_days=counts_days,
        due_day=np.where(days_away > 0, day + days_away, np.nan),
        end_day=np.where((is_over | batch.withdrawn) & ~is_enquiry, day + batch.withdrawal_days, np.nan),
        is_withdrawn=batch.withdrawn,
        ending=np.where(batch.withdrawn, waiting.given_up, np.nan),
        outcome=outcome,
    )


def _find_departures(batch: SimulatedDays, last_step: IntArray) -> IntArray:
    """Return the tick at which each customer goes home, which is before a step of days without staff."""
    steps, is_waited_out = batch.steps, batch.plan.is_waited_out
    if is_waited_out is None:
        return steps.ended[last_step]
    is_at_home = is_waited_out[steps.touchpoint[last_step], batch.draws.customer_class]
    return np.where(is_at_home, steps.joined[last_step], steps.ended[last_step])


def _measure_stages(
    batch: SimulatedDays, scores: VisitScores, experience: ExperiencePlan, is_awaiting: BoolArray
) -> FloatArray:
    """Return `compute_stage_shares` for each contact, given after which ones the bank is awaited."""
    # Staff can be rude even in a short call.
    may_be_message = is_awaiting & (batch.arrivals.contact > 1) & ~scores.has_met_staff & ~scores.is_unmet
    if not may_be_message.any():
        return np.ones(may_be_message.size)
    minutes = np.bincount(batch.steps.visit, experience.message_min[batch.steps.touchpoint], is_awaiting.size)
    return np.where(may_be_message, compute_stage_shares(np.asarray(minutes, dtype=np.float64)), 1.0)


def _start_clocks(
    experience: ExperiencePlan, rule: IntArray, acceptable_days: FloatArray, delay_ratio: IntArray
) -> Clock:
    """Return the clocks of the waits under some follow-ups, which are idle in a map without rework."""
    if experience.wait_places.size:
        return Clock.start(acceptable_days, experience.wait_places[rule], delay_ratio / DELAY_RATIO_SCALE)
    unset = np.full(rule.size, np.nan)
    return Clock.start(unset, unset, unset)


def _list_contact_burdens(
    batch: SimulatedDays,
    scores: VisitScores,
    experience: ExperiencePlan,
    is_over: BoolArray,
    is_enquiry: BoolArray,
    stage: FloatArray,
) -> Burdens:
    """Return the burdens of some contacts, given which end their case, ask about it or are stages of it."""
    is_call = _flag_awaited_calls(batch, scores, experience) & ~is_enquiry
    is_update = (scores.service_min <= UPDATE_MIN) & ~is_over
    is_bank_call = is_call & (experience.is_bank_move[batch.arrivals.start] | is_update)
    takes_effort = scores.is_substantial & ~is_bank_call
    meets_need = scores.is_met & (is_over | ~is_bank_call)
    if batch.endings is not None:
        meets_need |= flag_outcomes(batch.plan, "success")[batch.endings.outcome] & ~scores.is_unmet
    rule, has_detour = batch.list_absences().rule, np.zeros_like(is_over)
    waits = np.flatnonzero(rule != NONE)
    has_detour[waits] = experience.is_detour[rule[waits], batch.arrivals.need[waits]]
    change = _add_postscripts(batch, experience)
    overdue = -round_scores(np.fmin(scores.delay, 0.0))
    waiting_harm, staff_harm, product_harm = scores.harm - scores.unrepaired
    effort = experience.rules.effort
    is_app_return = scores.is_in_app & (batch.arrivals.contact > 1)
    # The case counts its time as a whole, so the contact's own cost of time is taken out again.
    time_cost = compiled.compute_time_costs(scores.work_days, effort.time)
    return Burdens(
        efforts=np.where(is_app_return, effort.app_contact, 1.0) * takes_effort * stage,
        deduction=scores.deduction,
        waiting_harm=waiting_harm - overdue,
        staff_harm=staff_harm - scores.indifference,
        product_harm=product_harm - time_cost,
        waiting_unrepaired=scores.unrepaired[BY_WAITING],
        staff_unrepaired=scores.unrepaired[BY_STAFF],
        product_unrepaired=scores.unrepaired[BY_PRODUCT],
        failed_result=np.where(scores.is_unmet, scores.result, np.nan),
        need_change=change,
        overdue=overdue,
        ends_delay=(scores.is_substantial & ~is_call & ~is_enquiry) * stage,
        repairs=meets_need & (change == MET),
        is_enquiry=is_enquiry,
        has_detour=has_detour,
    )


def _add_postscripts(batch: SimulatedDays, experience: ExperiencePlan) -> IntArray:
    """Return what each contact does to the need, with any service in a postscript, which cannot fail."""
    plan, rule = batch.plan, batch.list_absences().rule
    starts = [each.touchpoint for each in plan.follow_ups]
    can_repair = plan.roles.is_needed & ~plan.roles.is_sequel
    serves_later = experience.is_postscript & can_repair[:, starts].T
    if not serves_later.any():
        return batch.needs.change
    return np.where((rule != NONE) & serves_later[rule, batch.arrivals.need], MET, batch.needs.change)


def _flag_awaited_calls(batch: SimulatedDays, scores: VisitScores, experience: ExperiencePlan) -> BoolArray:
    """Mark the contacts that are only a phone call, and follow back-office work or a felt wait."""
    arrivals = batch.arrivals
    was_awaited = (experience.is_bank_move | experience.ends_days)[arrivals.start] | ~np.isnan(scores.delay)
    is_call = was_awaited & (arrivals.contact > 1) & ~scores.is_unmet
    if is_call.any():
        is_service = ~(experience.is_back | experience.is_plain_call | experience.is_notice)
        is_call[batch.steps.visit[is_service[batch.steps.touchpoint]]] = False
    return np.asarray(is_call)


def _judge_endings(batch: SimulatedDays, felt: FeltEndings) -> IntArray:
    """Return what the last wait of each case that ended between visits did to the need."""
    change = np.full(felt.case.size, UNCHANGED)
    if batch.endings is not None and batch.plan.roles.has_eventful_waits:
        waits = {case.case: case.wait for day in batch.endings.away for case in day.closed}
        change[:] = [judge_wait(waits[case], batch.plan) for case in felt.case.tolist()]
    return np.where(felt.is_success, MET, change)


def describe_endings(
    batch: SimulatedDays, felt: FeltEndings, experience: ExperiencePlan, day: IntArray, labels: Labels
) -> Impressions:
    """Return the impressions of some days' endings between visits, given the day of each."""
    unset = np.full(day.size, np.nan)
    nothing = np.zeros(day.size)
    rating = np.where(felt.is_withdrawn, felt.score, score_notice(experience.rules) + felt.news + felt.delay)
    waiting_harm, staff_harm, product_harm = felt.harm
    never = np.zeros(day.size, dtype=np.bool_)
    slight, notice = np.full(day.size, _SLIGHT_MIN), np.full(day.size, score_notice(experience.rules))
    return Impressions(
        case=felt.case,
        contact=np.full_like(day, _ENDING),
        person=felt.person,
        segment=felt.segment,
        need=hash_names(batch.plan.needs)[felt.need],
        importance=experience.importance[felt.need],
        is_trivial=experience.is_trivial[felt.need],
        draw_id=felt.draw_id,
        day=day,
        tick=felt.tick,
        offset=nothing,
        service_min=slight,
        result=notice,
        indifference=nothing,
        unattended=nothing,
        planned_min=slight,
        planned_result=notice,
        planned_indifference=nothing,
        is_in_app=~never,
        has_app_failed=never,
        has_met_staff=never,
        is_substantial=never,
        news=felt.news,
        late_after_days=unset,
        work_days=nothing,
        waited_days=nothing,
        awaited=np.full_like(day, labels.endings),
        longest_days=nothing,
        longest_source=np.zeros_like(day),
        burdens=Burdens(
            efforts=nothing,
            deduction=nothing,
            waiting_harm=(waiting_harm + felt.delay) * ~felt.is_withdrawn,
            staff_harm=staff_harm,
            product_harm=product_harm,
            waiting_unrepaired=nothing,
            staff_unrepaired=nothing,
            product_unrepaired=nothing,
            failed_result=unset,
            need_change=_judge_endings(batch, felt),
            overdue=round_scores(-felt.delay),
            ends_delay=nothing,
            repairs=felt.is_success,
            is_enquiry=never,
            has_detour=never,
        ),
        least_harm=compute_least_harm(experience)[felt.segment, felt.need],
        is_browsing=never,
        lowest=np.where(felt.is_withdrawn | (felt.news != 0) | (felt.delay < 0), rating, np.inf),
        source=np.full_like(day, labels.endings),
        pain=np.maximum(waiting_harm, -felt.news),
        culprit=np.full_like(day, labels.endings),
        wait_source=np.zeros_like(day),
        waits_since=unset,
        left_tick=felt.tick,
        acceptable_days=unset,
        clock=Clock.start(unset, unset, felt.delay_ratio),
        counts_days=never,
        due_day=unset,
        end_day=day.astype(np.float64),
        is_withdrawn=felt.is_withdrawn,
        ending=felt.score,
        outcome=hash_names(batch.plan.outcome_names)[felt.outcome],
    )
