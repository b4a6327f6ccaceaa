"""The visits of customers who have not yet learnt that an option leaves their touchpoint unstaffed.

These visits are simulated for what they do to the customer. However, `ExpectedVisits` already counts
those who want such a touchpoint and do not come at another time or branch, whether they know or not. The
totals of visits therefore leave out that share of them.
"""

from __future__ import annotations

from dataclasses import replace

from journeysim.branch.batches import SimulatedDays
from journeysim.branch.demand.paths import mask_visits_avoiding
from journeysim.branch.demand.unstaffed import find_unstaffed_touchpoints
from journeysim.branch.metrics import BranchTotals, sum_days
from journeysim.branch.model.plan import StepOutcome
from journeysim.journey.schema.model import Journey
from journeysim.utils.units import to_ticks


def sum_vain_visits(
    batch: SimulatedDays, baseline: Journey, option: Journey, lost_share: float, target_wait_min: float
) -> BranchTotals | None:
    """Return the totals of a share of the visits that failed for lack of the baseline's staff, if any can."""
    if not (unstaffed := find_unstaffed_touchpoints(baseline, option, batch.days[0].date)):
        return None
    outcome = batch.needs.visit_outcome
    avoids = mask_visits_avoiding(batch.plan, batch.arrivals, batch.draws.streams, unstaffed)
    is_lost = batch.draws.streams.uniforms("arrivals/lost", batch.arrivals.draw_id) < lost_share
    is_vain = ~avoids & (outcome != StepOutcome.SERVED) & is_lost
    steps = batch.steps[is_vain[batch.steps.visit]]
    return sum_days(batch.plan, batch.arrivals, steps, outcome, len(batch.days), to_ticks(target_wait_min))


def leave_out_visits(totals: BranchTotals, visits: BranchTotals) -> BranchTotals:
    """Return some totals without some of their visits, whose steps still count at each touchpoint."""
    of_visits = slice(1 + len(totals.segments))
    sums, histogram = totals.sums.copy(), totals.histogram.copy()
    sums[of_visits] -= visits.sums[of_visits]
    histogram[of_visits] -= visits.histogram[of_visits]
    by_need = replace(totals.by_need, rows=totals.by_need.rows - visits.by_need.rows)
    half_hours = totals.half_hours - visits.half_hours
    return replace(totals, sums=sums, histogram=histogram, by_need=by_need, half_hours=half_hours)
