"""Simulation of some weeks of a replication again, for the ledger from which pictures are drawn."""

from __future__ import annotations

import polars as pl

from journeysim.branch.batches import merge_days
from journeysim.branch.demand.appointments import compile_plan_with_bookings
from journeysim.branch.model.day_plan import OpenDay, is_open_overnight
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.branch.simulate import concat_by_day, simulate_batches
from journeysim.experience.case_ratings import CaseCounter
from journeysim.experience.ledger import add_case_results, build_ledger_table
from journeysim.experience.outcomes import add_outcome_scores, score_endings
from journeysim.experience.perception import compile_experience
from journeysim.experience.so_far import add_scores_so_far, cut_visits
from journeysim.experience.unmet import settle_unmet_needs
from journeysim.experience.visits import score_visits
from journeysim.market.settings import DateRange
from journeysim.running.tasks import BranchTask
from journeysim.scenario.calendar.run_length import carries_over

_BEFORE, _WITHIN = 0, 1
"""The `OpenDay.part` of the days before and within the weeks, which so never share a batch."""


def replay_weeks(task: BranchTask, replication: int, weeks: DateRange) -> pl.DataFrame | None:
    """Return the ledger of some weeks with its scores so far, or None if the option is closed in them.

    The earlier days take the place of a warm-up, so ``day`` counts from the first of the weeks.
    """
    days = _list_needed_days(task, weeks)
    if not any(day.part == _WITHIN for day in days):
        return None
    journey, streams = task.journey, RandomStreams(task.seed, replication)
    batches = simulate_batches(
        journey,
        days,
        streams,
        engine=task.engine,
        map_plan=compile_plan_with_bookings(task.baseline_journey, journey, task.weeks),
        baseline=None if journey is task.baseline_journey else task.baseline_journey,
        demand_factor=task.crowding,
        follows_all=True,
        joins_days=True,
    )
    cases = CaseCounter(days, task.behaviour, keeps_scores=True)
    experience, tables, cuts = None, [], []
    for batch in merge_days(batches):
        experience = experience or compile_experience(journey, batch.plan, task.behaviour)
        scores = score_visits(
            batch.plan, experience, batch.arrivals, batch.acceptable_wait, batch.steps, streams
        )
        scores = settle_unmet_needs(add_outcome_scores(scores, batch, task.behaviour), batch, experience)
        if batch.plan.follow_ups:
            cases.add(batch, scores, score_endings(batch, task.behaviour), experience)
        if batch.days[0].part == _WITHIN:
            tables.append(build_ledger_table(batch, scores, experience))
            cuts.append(cut_visits(batch, scores, experience, streams))
    cases.finish()
    ledger = add_case_results(concat_by_day(tables), cases.finished, journey)
    skipped_days = days[-1].number - (days[-1].date - weeks.first).days
    ledger = ledger.with_columns(pl.col("day") - skipped_days)
    return add_scores_so_far(ledger, cuts, journey, task.behaviour)


def _list_needed_days(task: BranchTask, weeks: DateRange) -> list[OpenDay]:
    """Return the days of some weeks, after all earlier ones if cases or queues can outlast a day."""
    journey = task.journey
    days = [day for day in task.all_days if day.date <= weeks.last]
    if not (carries_over(journey) or any(is_open_overnight(journey, day.date) for day in days)):
        days = [day for day in days if day.date in weeks]
    return [day._replace(part=_WITHIN if day.date in weeks else _BEFORE) for day in days]
