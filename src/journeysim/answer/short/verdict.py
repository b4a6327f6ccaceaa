"""The verdict: the decision in at most two sentences, whose figures are all taken from the table."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from journeysim.answer.decision.records import Verdict
from journeysim.answer.decision.terminal_value import is_reversed_by_lifetime_value
from journeysim.answer.estimates.comparison import CUSTOMERS, DAYS_TO_SUCCESS, SUCCESS_RATE
from journeysim.answer.estimates.effects import MEAN_WAIT
from journeysim.answer.estimates.scorecard import Exclusion
from journeysim.answer.metric_columns import add_full_stop, format_currency
from journeysim.answer.short.measures import BAD_STORIES, BY_WORD_OF_MOUTH, GOOD_STORIES, RETENTION
from journeysim.answer.short.ranking import Ranking
from journeysim.answer.short.rows import Row
from journeysim.answer.short.table import format_amount, format_figure, format_place, name_row
from journeysim.answer.wording.figures import format_need, quote_name
from journeysim.answer.wording.phrases import join_all
from journeysim.language import _, capitalise, gettext_noop, translate_plural

MAX_WORDS, MAX_FIGURES = 45, 6
_NAME, _FIGURE = re.compile(r'".*?"|“.*?”'), re.compile(r"\d+(?:[-.,:]\d+)*")
_UNITS = {"minutes": gettext_noop("{n} min"), "days": gettext_noop("{n} days")}
_HORIZONS = {12: gettext_noop("one year"), 24: gettext_noop("two years"), 36: gettext_noop("three years")}
_OPENINGS = {
    Verdict.CHOOSE: (gettext_noop("Choose {option}: it {does}"), gettext_noop("Choose {option}: {changes}")),
    Verdict.KEEP: (
        gettext_noop("Keep {baseline}: {option} {does}"),
        gettext_noop("Keep {baseline}: with {option}, {changes}"),
    ),
    Verdict.UNDECIDED: (
        gettext_noop("Keep {baseline} for now: {option} {does}"),
        gettext_noop("Keep {baseline} for now: with {option}, {changes}"),
    ),
    Verdict.TRADE_OFF: (
        gettext_noop("{option} is a trade-off: it {does}"),
        gettext_noop("{option} is a trade-off: {changes}"),
    ),
    Verdict.NO_CHOICE: (gettext_noop("{option} {does}"), gettext_noop("With {option}, {changes}")),
}
"""The first sentence if it gives the option's bottom line, and if it gives its changes."""
_REASONS_TO_KEEP = {
    Verdict.KEEP: gettext_noop("the overall gain is small"),
    Verdict.UNDECIDED: gettext_noop("the overall gain is unclear"),
}
_UNRANKED = {
    Exclusion.INERT: gettext_noop("{option} changes nothing in this simulation."),
    Exclusion.SHORT_LOG: gettext_noop("{option} cannot be ranked, because the log covers too few days."),
    Exclusion.UNNAMED_EXIT: gettext_noop("{option} cannot be ranked until the map names its outcomes."),
}


class _Clause(NamedTuple):
    """A part of a sentence."""

    sign: float  # positive for good news, negative for bad news
    text: str


def write_verdict(ranking: Ranking) -> tuple[str, ...]:
    """Return the fullest wording of the verdict that keeps within the limits on words and figures."""
    drafts = [*(_draft_comparison(ranking) if ranking.options else _draft_description(ranking))]
    return tuple(filter(None, next(filter(_is_short, drafts), drafts[-1][:1])))


def _is_short(sentences: Sequence[str]) -> bool:
    text = _NAME.sub("name", " ".join(sentences))
    return len(text.split()) <= MAX_WORDS and len(_FIGURE.findall(text)) <= MAX_FIGURES


def _finish(text: str) -> str:
    return text and add_full_stop(capitalise(text))


def _join(clauses: Sequence[_Clause], *, share_subject: bool = False) -> str:
    """Join clauses with "and", or with "but" where the news turns from good to bad or back."""
    text = clauses[0].text if clauses else ""
    for previous, clause in pairwise(clauses):
        if previous.sign * clause.sign < 0:
            template = _("{first}, but {second}")
        elif clause is not clauses[-1] and clause.sign * clauses[-1].sign >= 0:
            template = _("{first}, {second}")
        else:
            template = _("{does} and {also}") if share_subject else _("{first}, and {second}")
        text = template.format(first=text, second=clause.text, does=text, also=clause.text)
    return text


# A comparison


def _draft_comparison(ranking: Ranking) -> Iterator[tuple[str, str]]:
    """Yield ever shorter wordings. The bottom line or the changes lead, whichever explains the verdict."""
    card, verdict = ranking.card, ranking.decision.verdict
    names = {"option": quote_name(ranking.subject), "baseline": quote_name(card.baseline.name)}
    if verdict is Verdict.TOO_FEW or card.is_single_sample:
        yield _("There are too few simulations to tell whether any change helps."), ""
        return
    if verdict is Verdict.CHOOSE and len(card.proposals) == 2:
        other = next(quote_name(each.name) for each in card.proposals if each is not ranking.result)
        names["option"] = _("{option} over {other}").format(other=other, **names)
    is_kept = verdict in (Verdict.KEEP, Verdict.UNDECIDED)
    exclusion = card.exclusions.get(ranking.subject)
    results = _describe_bottom_line(ranking)
    for effects in _draft_changes(ranking):
        changes, does = _join(effects), _join(results, share_subject=True)
        if exclusion in _UNRANKED:
            second = changes and _("With it, {changes}").format(changes=changes)
            yield _(_UNRANKED[exclusion]).format(**names), _finish(second)
        elif _leads_with_changes(ranking, effects, results):
            second = does and (_("That option {does}") if is_kept else _("It {does}")).format(does=does)
            yield _finish(_(_OPENINGS[verdict][1]).format(changes=changes, **names)), _finish(second)
        else:
            is_best = (
                is_kept and len(card.ranked_options) > 1 and ranking.subject in ranking.decision.described
            )
            best = {"option": _("the best alternative, {option},").format(**names)} if is_best else {}
            first = _(_OPENINGS[verdict][0]).format(
                does=does or _("makes no clear difference"), **names | best
            )
            if effects and is_kept:
                changes = _("With it, {changes}").format(changes=changes)
            elif effects and effects[0].sign < 0 < min(each.sign for each in results):
                changes = _("However, {changes}").format(changes=changes)
            yield _finish(first), _finish(changes or (does and _describe_no_change(ranking)))


def _describe_no_change(ranking: Ranking) -> str:
    """Say that service is about the same, and how much of any change in customers is due to stories."""
    text = _("waits and satisfaction show no marked change")
    if any(row.judge(ranking.subject) for row in ranking.get_overall(CUSTOMERS)):
        for row in ranking.get_overall(BY_WORD_OF_MOUTH):
            if row.is_changed(ranking.subject):
                return _join([_Clause(0, text), _Clause(0, _describe_level(ranking, row))])
    return text


def _leads_with_changes(ranking: Ranking, effects: Sequence[_Clause], results: Sequence[_Clause]) -> bool:
    if not effects or not results:
        return bool(effects)
    verdict, is_good = ranking.decision.verdict, effects[0].sign > 0
    if verdict in (Verdict.KEEP, Verdict.UNDECIDED):
        return not is_good and (not ranking.months or any(each.sign > 0 for each in results))
    if ranking.months or ranking.accounts[ranking.subject].income:
        return False
    return is_good or verdict is Verdict.NO_CHOICE or effects[-1].sign > 0


def describe_change(ranking: Ranking, row: Row) -> str:
    """Describe the subject's change in a row, such as "the mean wait falls from 2.4 to 1.0 min"."""
    return _("{metric} {changes} from {before} to {after}").format(
        metric=name_row(ranking, row, as_subject=True),
        changes=_("rises") if row.get_change(ranking.subject) > 0 else _("falls"),
        before=format_figure(row, row.reference),
        after=_format_with_unit(row, row.levels[ranking.subject]),
    )


def _format_with_unit(row: Row, level: float) -> str:
    figure = format_figure(row, level)
    return _(_UNITS[row.measure.unit]).format(n=figure) if row.measure.unit in _UNITS else figure


def _draft_changes(ranking: Ranking) -> Iterator[list[_Clause]]:
    """Yield the quoted rows as clauses, at first with the stories that link a cause to retention."""
    subject, rows = ranking.subject, ranking.quoted
    clauses = [_Clause(row.judge(subject), describe_change(ranking, row)) for row in rows]
    if overload := _describe_overload(ranking):
        clauses = [overload, *clauses[:1]]
    elif rows[1:]:
        for stories in ranking.get_overall(BAD_STORIES):
            is_between = rows[0].measure.position < stories.measure.position < rows[1].measure.position
            if is_between and (sign := stories.judge(subject)) == clauses[0].sign == clauses[1].sign:
                text = _("fewer bad stories spread") if sign > 0 else _("more bad stories spread")
                yield [clauses[0], _Clause(sign, text), clauses[1]]
    # Good news alone would not explain why the baseline stays.
    is_kept = ranking.decision.verdict in _REASONS_TO_KEEP and not ranking.months
    if is_kept and clauses and min(clauses).sign > 0 and not ranking.card.list_gains(ranking.result):
        yield [clauses[0], _Clause(-1, _(_REASONS_TO_KEEP[ranking.decision.verdict]))]
    yield from (clauses, clauses[:1])


def _describe_overload(ranking: Ranking) -> _Clause | None:
    """Return the overload that the subject causes or ends or, without options, that of the baseline."""
    card = ranking.card
    before, after = (
        [group for team in card.overloads[name] if team.growth_per_day for group in team.groups]
        for name in (card.baseline.name, ranking.subject)
    )
    if ranking.options and bool(before) == bool(after):
        return None
    template = _("the backlog of {team} keeps growing") if after else _("the backlog of {team} stops growing")
    team = join_all([quote_name(format_need(group)) for group in after or before] or [""])
    return _Clause(-1 if after else 1, template.format(team=team)) if team else None


def _describe_bottom_line(ranking: Ranking) -> list[_Clause]:
    """Return what the subject comes to, as predicates: customers and the NPV, or else money a year."""
    account = ranking.accounts[ranking.subject]
    customers = [*_describe_customers(ranking)]
    money = [*(_describe_costs(ranking) if account.npv is None else _describe_npv(ranking))]
    is_argument = ranking.decision.metric and ranking.decision.verdict is not Verdict.KEEP
    if account.freed and (account.npv is None or is_argument):
        first, *others = account.freed.groups
        template = (
            _("frees {hours} staff hours a year") if others else _("frees {hours} hours a year for {team}")
        )
        text = template.format(hours=f"{account.freed.hours:,.0f}", team=quote_name(format_need(first)))
        money.append(_Clause(1, text))
    # The good news comes first, so that the sentence turns only once.
    return sorted([*customers, *money], key=lambda clause: clause.sign < 0)


def _format_horizon(months: int) -> str:
    """Return the length of a market's horizon, in words if it is one to three years."""
    if months in _HORIZONS:
        return _(_HORIZONS[months])
    return translate_plural("{n} month", "{n} months", months).format(n=months)


def _describe_customers(ranking: Ranking) -> Iterator[_Clause]:
    # A number of months would use up a figure that the chain needs, and the table gives it.
    span = _format_horizon(ranking.months) if ranking.months in _HORIZONS else _("the simulated months")
    for row in ranking.get_overall(CUSTOMERS):
        count = round(abs(row.get_change(ranking.subject)))
        if sign := row.judge(ranking.subject):
            template = (
                translate_plural("gains {n} customer in {span}", "gains {n} customers in {span}", count)
                if sign > 0
                else translate_plural("loses {n} customer in {span}", "loses {n} customers in {span}", count)
            )
            yield _Clause(sign, template.format(n=f"{count:,}", span=span))


def _format_money(ranking: Ranking, amount: float, *, is_signed: bool = False) -> str:
    text, currency = format_amount(amount, is_signed=is_signed), format_currency(ranking.card.currency)
    return f"{text} {currency}".rstrip() if currency.isascii() or text[-1].isdigit() else text + currency


def _describe_npv(ranking: Ranking) -> Iterator[_Clause]:
    card, account = ranking.card, ranking.accounts[ranking.subject]
    gains, npv = card.get_gain_distribution(ranking.result), account.npv
    assert npv is not None
    amount = _format_money(ranking, npv.mean, is_signed=True)
    if not (gains.is_significant or gains.pays_off) or not npv.mean:
        is_proposal = ranking.result in card.proposals and not ranking.decision.option
        yield _Clause(
            -1, _("does not clearly pay off") if is_proposal else _("has no clear effect on the NPV")
        )
    elif is_reversed_by_lifetime_value(card, ranking.result):
        total = _format_money(ranking, account.lifetime_npv or 0.0, is_signed=True)
        template = _("has a three-year NPV of {amount} ({total} with customers' lifetime value)")
        yield _Clause(npv.mean, template.format(amount=amount, total=total))
    else:
        is_sure = npv.low * npv.high > 0
        template = (
            _("has a three-year NPV of {amount}")
            if is_sure
            else _("has an uncertain three-year NPV of {amount}")
        )
        yield _Clause(npv.mean, template.format(amount=amount))
        if account.break_even_month and account.one_off_cost > 0:
            yield _Clause(1, _("breaks even in month {n}").format(n=account.break_even_month))


def _describe_costs(ranking: Ranking) -> Iterator[_Clause]:
    account = ranking.accounts[ranking.subject]
    if net := account.net_gain:
        if account.income:
            template = (
                _("earns {amount} more a year") if net > 0 else _("makes a net loss of {amount} a year")
            )
        else:
            template = _("saves {amount} a year") if net > 0 else _("costs {amount} a year")
        yield _Clause(net, template.format(amount=_format_money(ranking, net)))
    if once := account.one_off_cost:
        template = _("costs {amount} once") if once > 0 else _("saves {amount} once")
        yield _Clause(-once, template.format(amount=_format_money(ranking, once)))
    if not (net or once or account.is_cost_missing) and ranking.decision.verdict is Verdict.CHOOSE:
        yield _Clause(1, _("costs nothing extra"))


# A run without options


def _draft_description(ranking: Ranking) -> Iterator[tuple[str, str]]:
    """Yield where the chain ends, and then an overload, the stories or the longest waits."""
    overload = _describe_overload(ranking)
    remarks = [*([overload.text] if overload else []), *_describe_stories(ranking)]
    waits = [
        _("{name} ({detail})").format(
            name=format_place(row.key).strip(" 的"), detail=_format_with_unit(row, row.reference)
        )
        for row in ranking.ranked[:4]
        if row.key.metric == MEAN_WAIT
    ]
    longest = _("waits are longest {places}")
    remarks += [longest.format(places=join_all(waits[:count])) for count in range(len(waits), 0, -1)]
    for remark in (*remarks, ""):
        yield _finish(_describe_levels(ranking)), _finish(remark)


def _describe_level(ranking: Ranking, row: Row) -> str:
    level = _format_with_unit(row, row.levels[ranking.subject])
    return _("{metric} is {level}").format(metric=name_row(ranking, row, as_subject=True), level=level)


def _describe_levels(ranking: Ranking) -> str:
    if len(rows := ranking.get_overall(RETENTION, CUSTOMERS)) == 2:
        share, count = (format_figure(row, row.reference) for row in rows)
        template = _("the bank keeps {share} of its customers for {span}, and with newcomers it then has {n}")
        return template.format(share=share, span=_format_horizon(ranking.months), n=count)
    of_cases = (SUCCESS_RATE, DAYS_TO_SUCCESS) if ranking.card.has_multi_contact_cases else ()
    rows = ranking.get_overall(*of_cases, MEAN_WAIT, ranking.card.satisfaction_metric)
    texts = [_describe_level(ranking, row) for row in rows if not row.rising]
    return _join([_Clause(0, text) for text in texts[:2]]) or _("no customers arrive on the simulated days")


def _describe_stories(ranking: Ranking) -> Iterator[str]:
    rows = ranking.get_overall(GOOD_STORIES, BAD_STORIES)
    if len(rows) < 2 or not any(row.reference for row in rows):
        return
    good, bad = (format_figure(row, row.reference) for row in rows)
    text = _("people hear {good} good and {bad} bad stories a year").format(good=good, bad=bad)
    for row in (row for row in ranking.ranked[:4] if row.key.metric == BAD_STORIES):
        yield _("{stories}, the bad ones most often{place}").format(stories=text, place=format_place(row.key))
    yield text
