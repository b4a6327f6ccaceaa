"""The verdict of a run without options, which describes the baseline."""

from __future__ import annotations

from collections.abc import Iterator

from journeysim.answer.estimates.comparison import (
    BAD_STORIES,
    CUSTOMERS,
    DAYS_TO_SUCCESS,
    GOOD_STORIES,
    RETENTION,
    SUCCESS_RATE,
)
from journeysim.answer.estimates.effects import MEAN_WAIT
from journeysim.answer.short.cells import format_figure, format_place
from journeysim.answer.short.clauses import (
    Clause,
    describe_level,
    describe_overload,
    describe_place,
    finish_sentence,
    format_horizon,
    join_clauses,
)
from journeysim.answer.short.ranking import DROP_OUTS, Ranking
from journeysim.answer.wording.phrases import join_all
from journeysim.language import _
from journeysim.scenario.calendar.period import find_total_period


def draft_description(ranking: Ranking) -> Iterator[tuple[str, str]]:
    """Yield a journey's weakest steps, or else where the chain ends and the stories or the longest waits."""
    overload = describe_overload(ranking)
    if weakest := describe_weakest_steps(ranking):
        yield weakest, finish_sentence(overload.text if overload else _describe_levels(ranking))
        yield weakest, ""
    remarks = [*([overload.text] if overload else []), *_describe_stories(ranking)]
    waits = [
        describe_place(ranking, row, ranking.subject)
        for row in ranking.ranked[:4]
        if row.key.metric == MEAN_WAIT
    ]
    longest = _("waits are longest {places}")
    remarks += [longest.format(places=join_all(waits[:count])) for count in range(len(waits), 0, -1)]
    for remark in (*remarks, ""):
        yield finish_sentence(_describe_levels(ranking)), finish_sentence(remark)


def describe_weakest_steps(ranking: Ranking) -> str:
    """Return a sentence on a journey's largest loss and longest step, or nothing if it has neither."""
    clauses = []
    for row in ranking.weakest_steps:
        is_loss = row.key.metric == DROP_OUTS
        template = (
            _("the largest loss of cases is {place}") if is_loss else _("the longest time is spent {place}")
        )
        clauses.append(Clause(0, template.format(place=describe_place(ranking, row, ranking.subject))))
    return finish_sentence(join_clauses(clauses))


def _describe_levels(ranking: Ranking) -> str:
    if len(rows := ranking.get_overall(RETENTION, CUSTOMERS)) == 2:
        share, count = (format_figure(row, row.reference) for row in rows)
        template = _("the bank keeps {share} of its customers for {span}, and with newcomers it then has {n}")
        return template.format(share=share, span=format_horizon(ranking.months), n=count)
    of_cases = (
        (SUCCESS_RATE, DAYS_TO_SUCCESS)
        if ranking.card.has_multi_contact_cases or ranking.weakest_steps
        else ()
    )
    rows = ranking.get_overall(*of_cases, MEAN_WAIT, ranking.card.satisfaction_metric)
    texts = [describe_level(ranking, row) for row in rows if not row.rising]
    return join_clauses([Clause(0, text) for text in texts[:2]]) or _(
        "no customers arrive on the simulated days"
    )


def _describe_stories(ranking: Ranking) -> Iterator[str]:
    rows = ranking.get_overall(GOOD_STORIES, BAD_STORIES)
    if len(rows) < 2 or not any(row.reference for row in rows):
        return
    good, bad = (format_figure(row, row.reference) for row in rows)
    period = find_total_period(ranking.card.run.scenario).describe()
    text = _("people hear {good} good and {bad} bad stories {period}").format(
        good=good, bad=bad, period=period
    )
    for row in (row for row in ranking.ranked[:4] if row.key.metric == BAD_STORIES):
        yield _("{stories}, the bad ones most often{place}").format(stories=text, place=format_place(row.key))
    yield text
