"""The verdict on a target: the option that meets it, and those that come close."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import replace

from journeysim.answer.decision.target_choice import Attempt, Standing, find_neighbours
from journeysim.answer.estimates.rows import Row
from journeysim.answer.short.asked_figures import format_level
from journeysim.answer.short.cells import (
    name_row,
)
from journeysim.answer.short.clauses import (
    Clause,
    finish_sentence,
    format_with_unit,
    join_clauses,
)
from journeysim.answer.short.ranking import Ranking
from journeysim.answer.short.verdict import describe_costs
from journeysim.answer.wording.figures import quote_name
from journeysim.language import _


def draft_target_verdicts(ranking: Ranking, standings: Sequence[Standing]) -> Iterator[tuple[str, str]]:
    """Yield ever shorter wordings of how the best option stands to the targets, and how its neighbours do."""
    best = standings[0]
    context = [Clause(0, _describe_neighbour(ranking, each)) for each in find_neighbours(standings)]
    if ranking.decision.option and (costs := [*describe_costs(ranking)]):
        context.insert(0, Clause(0, _("It {does}").format(does=join_clauses(costs, share_subject=True))))
    for attempts in (best.attempts if best.is_met else [best.worst], [best.worst]):
        levels = join_clauses([Clause(0, _describe_attempt(ranking, best, each)) for each in attempts])
        first = _choose_opening(ranking, best).format(option=quote_name(best.option.name), levels=levels)
        for count in range(len(context), -1, -1):
            yield finish_sentence(first), finish_sentence(join_clauses(context[:count]))


def _choose_opening(ranking: Ranking, best: Standing) -> str:
    if not ranking.card.proposals:
        return (
            _("{option} meets the target: {levels}")
            if best.is_met
            else _("{option} misses the target: {levels}")
        )
    if not best.is_met:
        return _("no eligible option meets the target, and {option} comes nearest: {levels}")
    if best.option is ranking.card.baseline:
        return _("Keep {option}, which meets the target: {levels}")
    if best.is_unpriced:
        return _("Choose {option}, which meets the target but has no cost entered: {levels}")
    return _("Choose {option}, the cheapest option that meets the target: {levels}")


def _describe_attempt(ranking: Ranking, standing: Standing, attempt: Attempt) -> str:
    row = _sharpen(attempt, standing.option.name)
    target = format_with_unit(ranking, row, attempt.target)
    target = (_("at least {n}") if attempt.question.direction > 0 else _("at most {n}")).format(n=target)
    close = _("{metric} is {level} (target {target}; too close to be sure)")
    template = close if attempt.is_close else _("{metric} is {level} (target {target})")
    level = format_level(ranking, row, standing.option.name)
    return template.format(metric=name_row(ranking, row, as_subject=True), level=level, target=target)


def _sharpen(attempt: Attempt, option: str) -> Row:
    """Return the row with one more decimal if its own would round the target, or hide a miss."""
    row, target = attempt.row, round(attempt.target, attempt.row.decimals)
    hides_miss = attempt.margin < 0 and round(row.levels[option], row.decimals) == target
    is_rounded = not isinstance(attempt.question.target, str) and not math.isclose(target, attempt.target)
    return replace(row, extra_decimals=int(hides_miss or is_rounded))


def _describe_neighbour(ranking: Ranking, standing: Standing) -> str:
    name = standing.option.name
    if not standing.is_met:
        template = _("{option} misses the target with {level}")
    elif standing.is_eligible:
        template = _("{option} meets it too ({level}) but has no cost entered")
    elif standing.option in ranking.card.proposals:
        template = _("{option} would meet it ({level}) but is ruled out by its side effects")
    else:
        template = _("{option} meets it with {level}")
    return template.format(
        option=quote_name(name), level=format_level(ranking, _sharpen(standing.worst, name), name)
    )
