"""The words of the town in the current language: its title, its captions and its text alternative."""

from __future__ import annotations

from journeysim.answer.estimates.comparison import BAD_STORIES, GOOD_STORIES
from journeysim.answer.estimates.gain_sources import CustomerGain
from journeysim.answer.metric_columns import add_full_stop
from journeysim.answer.renewal import NEW_PICTURE_WARNING
from journeysim.answer.short.answer import explain_marks
from journeysim.answer.short.cells import AnswerRow, format_overall, format_row
from journeysim.answer.short.clauses import Clause, join_clauses
from journeysim.answer.short.verdict import describe_price
from journeysim.language import _, join_sentences, translate_plural
from journeysim.language.illustration import describe_guesses
from journeysim.report.drawing.formats import format_option_name
from journeysim.report.town.story import LEAVE, Town
from journeysim.utils.quantities import format_months


def write_title(town: Town) -> str:
    """Return the sum of the customers kept and won, and the price unless the answer chooses this gain."""
    total = sum(gain.number for gain in town.gains)
    if total > 0:
        result = translate_plural(
            "{n:,} more customer after {months}", "{n:,} more customers after {months}", total
        )
    elif total < 0:
        result = translate_plural(
            "{n:,} fewer customer after {months}", "{n:,} fewer customers after {months}", -total
        )
    else:
        result = _("just as many customers after {months}")
    title = _("{option}: {result}, but this may be chance") if total and not town.is_clear else ""
    result = result.format(n=abs(total), months=format_months(town.months))
    option = format_option_name(town.sides[1].name)
    title = title.format(option=option, result=result) or _add_label(option, result)
    if total > 0 and town.option.name == town.ranking.decision.option:
        return title
    price = describe_price(town.ranking, town.option)
    return join_clauses([Clause(total * town.is_clear, title), *filter(None, [price])])


def _add_label(label: str, text: str) -> str:
    return _("{subject}: {text}").format(subject=label, text=text)


def list_story_rows(town: Town) -> list[AnswerRow]:
    """Return the answer's rows of bad and good stories heard."""
    return [format_overall(town.ranking, metric) for metric in (BAD_STORIES, GOOD_STORIES)]


def list_time_rows(town: Town) -> list[AnswerRow]:
    """Return the rows on the bank's sign."""
    return [format_row(town.ranking, row) for row in town.times]


def quote_row(row: AnswerRow, *options: str) -> str:
    """Return a row's label and its figures for some options."""
    return _add_label(row.label, " → ".join(row.cells[name].text for name in options))


def quote_time(row: AnswerRow, option: str) -> str:
    """Return the second line of a bank's sign, which has room only for the time of a peak."""
    if row.key.of_all:
        return quote_row(row, option)
    return _("around {time}: {minutes}").format(time=row.key.name, minutes=row.cells[option].text)


def describe_flow(flow: int, *customers: int) -> str:
    """Return who a flow counts, and its size in one town or both."""
    label = _("original customers who leave") if flow == LEAVE else _("people who join and stay")
    return _add_label(label, " → ".join(f"{each:,}" for each in customers))


def describe_gap(flow: int, gap: int) -> str:
    """Return how a flow under the option differs from the baseline's."""
    if not gap:
        return _("just as many leave") if flow == LEAVE else _("just as many stay")
    if flow == LEAVE:
        more = translate_plural("{n:,} more leaves", "{n:,} more leave", abs(gap))
        fewer = translate_plural("{n:,} fewer leaves", "{n:,} fewer leave", abs(gap))
    else:
        more = translate_plural("{n:,} more newcomer stays", "{n:,} more newcomers stay", abs(gap))
        fewer = translate_plural("{n:,} fewer newcomer stays", "{n:,} fewer newcomers stay", abs(gap))
    return (more if gap > 0 else fewer).format(n=abs(gap))


def describe_cause(gain: CustomerGain) -> str:
    """Return word of mouth's part in a gain or loss, or else the doubt about it."""
    if not gain.number or gain.by_word_of_mouth is None:
        return ""
    if not gain.is_clear:
        return _("this may be chance")
    share = gain.by_word_of_mouth / gain.number
    if share <= 0:
        return _("not through word of mouth")
    if share >= 1:
        return _("all through word of mouth")
    return _("{n:,} of them through word of mouth").format(n=abs(gain.by_word_of_mouth))


def write_footer(town: Town) -> str:
    """Return what the picture rests on, and what it leaves out."""
    basis = _(
        "Numbers are means of all simulations. Faces and houses come from one, and the effect of stories is "
        "assumed. The marks judge customers, not money."
    )
    renewal = _(NEW_PICTURE_WARNING) if town.is_renewed else ""
    cells = [row.cells[town.sides[1].name].text for row in (*list_time_rows(town), *list_story_rows(town))]
    marks = map(add_full_stop, explain_marks(cells))
    return join_sentences(filter(None, (describe_guesses(), basis, *marks, renewal)))


def describe_town(town: Town) -> str:
    """Return everything that the last frame says, for somebody who cannot see it."""
    names = [side.name for side in town.sides]
    lines = [
        write_title(town),
        _add_label(_("The same town, twice"), " → ".join(map(format_option_name, names))),
        _("; ").join(quote_row(row, *names) for row in (*list_time_rows(town), *list_story_rows(town))),
    ]
    for flow, gain in enumerate(town.gains):
        levels = describe_flow(flow, *(side.flows[flow, -1] for side in town.sides))
        parts = (levels, describe_gap(flow, town.gaps[flow, -1]), describe_cause(gain))
        lines.append(_("; ").join(filter(None, parts)))
    sentences = (add_full_stop(line[0].upper() + line[1:]) for line in lines)
    return join_sentences([*sentences, write_footer(town)])
