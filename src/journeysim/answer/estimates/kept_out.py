"""The customers whom an option keeps out, by segment and by the type of day on which they wanted to come."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from datetime import date
from typing import NamedTuple

from journeysim.branch.demand.demand_shift import ExpectedVisits
from journeysim.running.tasks import classify_days
from journeysim.scenario.scenario import Option, Scenario


class Admission(NamedTuple):
    """The share of a segment's or a day's customers who do not stay away."""

    scope: str
    name: str
    share: float
    is_closed: bool = False  # whether all of them come on other days


def iter_admissions(scenario: Scenario, option: Option) -> Iterator[Admission]:
    """Yield the parts of `ExpectedVisits.let_in`, or nothing if an option keeps nobody out for good."""
    baseline = scenario.baseline_option
    if option.passes or not (whole := option.expected_beside(baseline)).turned_away:
        return
    for number, segment in enumerate(option.journey.segments):
        yield Admission("segment", segment, whole.select_segment(number).let_in)
    away_share = whole.turned_away / float((whole.missed + whole.unbooked).sum())
    for kind, visits in _expect_visits_by_kind(scenario, option).items():
        if kept_out := float((visits.missed + visits.unbooked).sum()):
            coming = float((visits.walk_ins + visits.booked_now).sum())
            yield Admission("day", kind, 1 - away_share * kept_out / (coming + kept_out), not coming)


def _expect_visits_by_kind(scenario: Scenario, option: Option) -> dict[str, ExpectedVisits]:
    """Return the visits to expect at all our branches on each of the baseline's types of day."""
    baseline, dates = scenario.baseline_option, defaultdict[str, list[date]](list)
    kinds = classify_days(scenario) if baseline.market is None else baseline.market.kinds_of_days
    for day in filter(kinds.__contains__, option.weeks_beside(baseline)):
        dates[kinds[day]].append(day)
    pairs = [(before.journey, after.journey) for before, after in option.branches_beside(baseline)]
    pairs = pairs or [(baseline.journey, option.journey)]
    another_time = option.behaviour.choosing.another_time
    return {
        kind: ExpectedVisits.together([ExpectedVisits.between(*pair, days, another_time) for pair in pairs])
        for kind, days in dates.items()
    }
