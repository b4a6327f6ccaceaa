"""The short answer to a scenario with variants: the first one's table, with a row for each of the others."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from journeysim.answer.estimates.compared_run import ComparedRun
from journeysim.answer.estimates.comparison import CUSTOMERS, NPV, SUCCESSES
from journeysim.answer.estimates.effects import MEAN_WAIT
from journeysim.answer.short.answer import ShortAnswer, build_short_answer, rank_rows
from journeysim.answer.short.notes import MAX_NOTES
from journeysim.answer.short.table import NPV_RANGE
from journeysim.answer.wording.figures import quote_name
from journeysim.language import _

_MAX_VARIANTS = 4


def build_variant_answer(runs: Mapping[str, ComparedRun], conclusion: str, *, agrees: bool) -> ShortAnswer:
    """Return the answer for some variants. ``conclusion`` says whether their best options agree."""
    (name, first), *others = ((each, build_short_answer(runs[each])) for each in [*runs][:_MAX_VARIANTS])
    places = {row.key.metric: at for at, row in enumerate(first.rows) if row.key.of_all}
    results = (*[NPV] * rank_rows(runs[name]).card.uses_npv, CUSTOMERS, SUCCESSES, MEAN_WAIT)
    metric = next((each for each in results if each in places), "")
    added = [
        replace(row, label="  " + _("under {variant}").format(variant=quote_name(variant)))
        for variant, answer in others
        for row in answer.rows
        if row.key.of_all and row.key.metric == metric
    ]
    end = 1 + places.get(NPV_RANGE, places.get(metric, 0))
    notes = dict.fromkeys(note for _name, answer in ((name, first), *others) for note in answer.notes)
    scope = _("Unless a row says otherwise, it shows the variant {variant}.").format(variant=quote_name(name))
    return replace(
        first,
        verdict=(conclusion, *first.verdict[:agrees]),
        rows=(*first.rows[:end], *added, *first.rows[end:]),
        notes=(*notes,)[:MAX_NOTES],
        footer=(scope, *first.footer),
    )
