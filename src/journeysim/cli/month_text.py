"""What ``journeysim fit BANK`` says of a month: on one screen, what needs somebody first."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import date

from journeysim.answer import choose_money_unit, format_money, format_signed
from journeysim.calibration import (
    MIN_REPORTED_DAYS,
    BankMonth,
    BranchFigures,
    BranchMonth,
    CauseKind,
    ChangePoint,
    EffectSummary,
    ExportGap,
    FlaggedBranch,
    ImplementedChange,
    MapMerge,
    MonthSummary,
    RealisedEffect,
    SummarySection,
    SummaryTable,
    find_export_gaps,
)
from journeysim.cli.guard import to_copy
from journeysim.cli.text_tables import Table, labelled, wrapped
from journeysim.journey import LIMITATION_TEXTS, TRUST_TEXTS, Limitation, Trust, format_date_range
from journeysim.language import (
    _,
    and_listed,
    filled,
    in_a_row,
    marked,
    one_after_another,
    plural,
    spoken_language,
    translated,
)
from journeysim.units import duration_text

_MOST_LINES = 12
"""Lines of one kind that are told; the rest are counted."""
_MOST_ROWS = 20
"""Branches whose figures are shown on the terminal; the page has all."""
_FEW_MAPS = 3


def month_text(month: MonthSummary) -> str:
    """The month in lines, the most urgent first."""
    summary = _("{bank}, {summary}").format(bank=month.bank, summary=month.summary)
    lines = [
        line for text in (month.summary and summary, *month.reasons) if text for line in wrapped(text, "  ")
    ]
    if month.figures is not None:
        figures = month.figures
        rows = figures.rows[:_MOST_ROWS]
        lines += ["", *Table(figures.title, figures.head, rows).lines()]
        if more := len(figures.rows) - len(rows):
            lines.append(_("and {n} more: {command}").format(n=more, command=to_copy("report", month.bank)))
    lines += [""] if lines and month.sections else []
    for section in month.sections:
        lines += labelled(section.heading, _first(section.texts))
    return "\n".join(lines)


def told_month(month: BankMonth) -> MonthSummary:
    """What there is to say of a month, in the language that is spoken."""
    sections = (
        SummarySection("outcomes", _("Came true?"), tuple(map(_outcome_text, month.evaluations))),
        SummarySection("changed", _("What changed"), tuple(_changes(month))),
        SummarySection("look", _("Please look"), tuple(_to_look_at(month))),
        SummarySection("kept", _("Kept, yours"), tuple(_kept(month.branches))),
        SummarySection("renewed", _("Renewed"), tuple(_renewed(month.branches))),
        SummarySection("tested", _("Tested"), tuple(_tested(month.branches))),
        SummarySection("quality", _("Data quality"), tuple(_summarise_quality(month.branches))),
    )
    effects = tuple(_told_effect(outcome, outcome.effect) for outcome in month.evaluations if outcome.effect)
    return MonthSummary(
        bank=month.folder.resolve().name,
        summary=first_line(month) if month.month else _describe_first_days(month),
        effects=effects,
        sections=tuple(section for section in sections if section.texts),
        reasons=tuple(reasons(month)),
        figures=_figures(month),
    )


_MOST = 3
"""Branches that have a sentence each; the others share one."""
_WORSE = {
    CauseKind.PEOPLE: marked("a person gone"),
    CauseKind.PACE: marked("somebody slower"),
    CauseKind.CUSTOMERS: marked("more customers come"),
    CauseKind.HOURS: marked("other hours"),
    CauseKind.UNKNOWN: marked("reason unknown"),
}
_BETTER = {
    **_WORSE,
    CauseKind.PEOPLE: marked("one more person"),
    CauseKind.PACE: marked("somebody quicker"),
    CauseKind.CUSTOMERS: marked("fewer customers come"),
}


def _describe_first_days(month: BankMonth) -> str:
    """Summarise records in which no calendar month has enough days to report on; empty without records."""
    days = [day for branch in month.branches for day in branch.arrivals]
    if not days:
        return ""
    text = _("{period}: {n} customers came. Monthly figures need {days} recorded days in one calendar month.")
    customers = sum(sum(branch.arrivals.values()) for branch in month.branches)
    return text.format(
        period=format_date_range(min(days), max(days)), n=f"{customers:,}", days=MIN_REPORTED_DAYS
    )


def first_line(month: BankMonth) -> str:
    """How many branches got worse, and which; or else who got better."""
    assert month.month is not None
    name = month_name(month.month.first)
    known = sum(branch.diagnosis is not None for branch in month.branches)
    if not known:
        came = [branch.figures.customers for branch in month.branches if branch.figures.customers]
        text = _("{month}: {n} customers came.")
        if month.previous_month is None:
            text = _("{month}: {n} customers came. Which branches got worse can be told from next month on.")
        return text.format(month=name, n=f"{sum(came):,}")
    told = month.flagged_branches
    if told and told[0].impact.lost_per_day > 0:
        text = plural(
            "{month}: {n} of {branches} branch got worse: {names}",
            "{month}: {n} of {branches} branches got worse: {names}",
            known,
        )
        return text.format(month=name, n=len(told), branches=known, names=_names(told))
    text = plural(
        "{month}: its {branches} branch did not clearly get worse{better}",
        "{month}: none of {branches} branches clearly got worse{better}",
        known,
    )
    better = _("; better: {names}").format(names=_names(told)) if told else ""
    return text.format(month=name, branches=known, better=better)


def reasons(month: BankMonth) -> Iterator[str]:
    """A sentence for each branch that got worse, or else better; then whom to call."""
    for one in month.flagged_branches[:_MOST]:
        yield _sentence(month, one)
    if others := [
        _("{branch}, {reason}: {n} a day").format(
            branch=one.branch.name, reason=_reason(month, one), n=f"{abs(one.impact.lost_per_day):.0f}"
        )
        for one in month.flagged_branches[_MOST:]
    ]:
        yield _("Also: {}.").format(_("; ").join(others))
    if missing := [
        _missing_text(gap) for gap in find_export_gaps(_came(month)) if gap.branch and not gap.moved_to
    ]:
        yield _("Call: {}: closed, or an export missing?").format(_("; ").join(missing))


def _names(told: Sequence[FlaggedBranch]) -> str:
    reasons = _WORSE if told[0].impact.lost_per_day > 0 else _BETTER
    names = _(", ").join(
        _("{branch} ({reason})").format(branch=one.branch.name, reason=_(reasons[one.impact.cause.kind]))
        for one in told[:_MOST]
    )
    return (
        names if len(told) <= _MOST else _("{names}, and {n} more").format(names=names, n=len(told) - _MOST)
    )


def _sentence(month: BankMonth, one: FlaggedBranch) -> str:
    """Why a branch is other, what that does to its customers, and what one more person would bring."""
    assert month.month is not None
    assert one.branch.diagnosis is not None
    cost, more = one.impact, one.branch.diagnosis.extra_server_gain
    if cost.is_over:
        text = _("{n} fewer customers a day were served within {target}; that is over.")
        if cost.lost_per_day < 0:
            text = _("{n} more customers a day were served within {target}; that is over.")
    elif cost.lost_per_day < 0:
        text = _("{n} more customers a day are served within {target}.")
    elif more is None or round(more) < 1:
        text = _("{n} fewer customers a day are served within {target}.")
    else:
        text = _("{n} fewer customers a day are served within {target}; one more person would bring {more}.")
    effect = text.format(
        n=f"{abs(cost.lost_per_day):.0f}",
        target=duration_text(month.month.target_min),
        more=f"{more or 0:.0f}",
    )
    return _("{branch}: {reason}. {effect}").format(
        branch=one.branch.name, reason=_reason(month, one), effect=effect
    )


def _reason(month: BankMonth, one: FlaggedBranch) -> str:
    """What is other in a branch, and since when."""
    cause = one.impact.cause
    since = _("since {day}").format(day=day_name(cause.since))
    if one.impact.is_over:
        since = _days_name(cause.since, cause.until)
    who = ""
    if month.settings.staff_names and cause.servers:
        who = _(" ({names})").format(names=_(", ").join(map(_staff_name, cause.servers)))
    match cause.kind:
        case CauseKind.PEOPLE:
            n = round(abs(cause.size))
            text = plural("one person fewer {since}{who}", "{n} people fewer {since}{who}", n)
            if cause.size > 0:
                text = plural("one person more {since}{who}", "{n} people more {since}{who}", n)
            return text.format(n=n, since=since, who=who)
        case CauseKind.PACE:
            colleague = _("a new colleague") if cause.is_new else _("a colleague")
            text = _("{colleague}{who} takes {by} longer {since}")
            if cause.size < 0:
                text = _("{colleague}{who} takes {by} less time {since}")
            return text.format(colleague=colleague, who=who, by=f"{abs(cause.size):.0%}", since=since)
        case CauseKind.CUSTOMERS:
            text = _("{by} more customers {since}") if cause.size > 0 else _("{by} fewer customers {since}")
            text = text.format(by=f"{abs(cause.size):.0%}", since=since)
            closed = {heir.branch: heir.closed_branch for heir in month.migrations}.get(one.branch.name)
            return text + _(" (from {branch}, closed then?)").format(branch=closed) if closed else text
        case CauseKind.HOURS:
            assert cause.hours is not None
            return _("{since} {change}").format(since=since, change=translated(cause.hours.text))
    return _("the records do not say why; ask the branch")


def _staff_name(name: str) -> str:
    """A member of staff as the records have him; a number may be his or that of a counter."""
    return _("number {}").format(name) if name.isdigit() else name


def unexplained_gaps(month: BankMonth) -> Iterator[tuple[str, str]]:
    """Times without records that no call to a branch explains: by branch, or "" for all of them."""
    for gap in find_export_gaps(_came(month)):
        if gap.moved_to:
            yield (
                gap.branch,
                filled(
                    "no records since {}; if the branch is now called {}, write into bank.yaml: {}",
                    format_date_range(gap.since, gap.since),
                    gap.moved_to,
                    f"moved: {{{gap.branch}: {gap.moved_to}}}",
                ),
            )
        elif not gap.branch and gap.until is not None:
            yield (
                "",
                filled("no records for {}: is an export missing?", format_date_range(gap.since, gap.until)),
            )


def _missing_text(gap: ExportGap) -> str:
    if gap.until is None:
        return _("{branch}, no records since {day}").format(branch=gap.branch, day=day_name(gap.since))
    days = _days_name(gap.since, gap.until)
    return _("{branch}, no records {days}").format(branch=gap.branch, days=days)


def _came(month: BankMonth) -> dict[str, Mapping[date, int]]:
    return {branch.name: branch.arrivals for branch in month.branches}


def month_name(first: date) -> str:
    """A month with its year."""
    return f"{first.year}年{first.month}月" if spoken_language() == "zh" else f"{first:%B %Y}"


def day_name(day: date) -> str:
    """A day of a month that is known."""
    return f"{day.month}月{day.day}日" if spoken_language() == "zh" else f"{day.day} {day:%B}"


def _days_name(first: date, last: date) -> str:
    """From which day to which."""
    is_short = (first.year, first.month) == (last.year, last.month)
    if spoken_language() == "zh":
        return f"{day_name(first)}至{f'{last.day}日' if is_short else day_name(last)}"
    return f"from {first.day if is_short else day_name(first)} to {day_name(last)}"


def _outcome_text(outcome: ImplementedChange) -> str:
    """What came of an option: whether that is as promised, then the numbers."""
    what, effect, since = _what(outcome), outcome.effect, format_date_range(outcome.since, outcome.since)
    if effect is None:
        return _("{what}: too early to tell, it began on {since}.").format(what=what, since=since)
    sentences = [
        _(
            "Since {since}, {share} are served within {target}. Without this change it would be {without}: "
            "a difference of {change} in a hundred ({low} to {high})."
        ).format(
            since=since,
            target=duration_text(outcome.target_wait_min),
            share=f"{effect.recorded:.0%}",
            without=f"{effect.counterfactual:.0%}",
            change=format_signed(100 * effect.change),
            low=format_signed(100 * effect.low),
            high=format_signed(100 * effect.high),
        )
    ]
    promised = [format_signed(100 * promise.change) for promise in outcome.forecasts]
    if verdict := _verdict(outcome, effect):
        sentences = [f"{verdict}{_('.')}", *sentences, _("Promised: {}.").format(*promised)]
    elif len(outcome.options) > 1:
        sentences.append(_("They began together, so their effects cannot be told apart."))
        if len(promised) > 1:
            sentences.append(_("Promised for each by itself: {}.").format(translated(and_listed(promised))))
    return _("{what}: {texts}").format(
        what=what, texts=one_after_another([*sentences, *_money(outcome, effect)])
    )


def _what(outcome: ImplementedChange) -> str:
    """Which options, and in which branch."""
    return _("{options}, {branch}").format(
        options=translated(and_listed(outcome.options)), branch=outcome.branch
    )


def _verdict(outcome: ImplementedChange, effect: RealisedEffect) -> str:
    """An effect beside what had been promised of one option; empty where nothing was."""
    if len(outcome.options) != 1 or not outcome.forecasts:
        return ""
    promised = outcome.forecasts[0].change
    # The promise was for other days, which have their luck as well.
    chance = math.sqrt(2) * (effect.high - effect.low) / 2
    if effect.change < promised - chance:
        return _("less than promised")
    return _("more than promised") if effect.change > promised + chance else _("as promised")


def _money(outcome: ImplementedChange, effect: RealisedEffect) -> Iterator[str]:
    """What an option costs and what came of that, where its question had money."""
    promised = outcome.forecasts
    if len(promised) < len(outcome.options):
        return
    changes, currency = (effect.low, effect.change, effect.high), promised[0].currency
    worth = promised[0].estimate_npv(*changes) if len(promised) == 1 else None
    if worth is not None:
        factor, unit = choose_money_unit(max(map(abs, worth)), currency)
        low, middle, high = (format_signed(end * factor) for end in worth)
        before = promised[0].estimate_npv(promised[0].change) or worth
        yield _(
            "Over three years that is worth {middle} {unit} ({low} to {high}), if a customer brings as "
            "much as the question assumed; promised: {promised}."
        ).format(middle=middle, unit=unit, low=low, high=high, promised=format_signed(before[1] * factor))
        return
    cost = sum(promise.cost for promise in promised)
    if not cost or promised[0].earned:
        return
    sum_a_day = _("{sum} a week") if promised[0].span == "week" else _("{sum} a day")
    sum_a_day = sum_a_day.format(sum=format_money(cost, currency))
    if outcome.customers_per_day and cost > 0:
        low, middle, high = (format_signed(outcome.customers_per_day * change) for change in changes)
        yield _("That is {n} customers a day ({low} to {high}) for {sum_a_day}.").format(
            n=middle, low=low, high=high, sum_a_day=sum_a_day
        )
    else:
        yield (_("It costs {sum}.") if cost > 0 else _("It saves {sum}.")).format(sum=sum_a_day)


def _told_effect(outcome: ImplementedChange, effect: RealisedEffect) -> EffectSummary:
    verdict = _verdict(outcome, effect)
    return EffectSummary(
        name=_what(outcome),
        since=format_date_range(outcome.since, outcome.since),
        low=100 * effect.low,
        change=100 * effect.change,
        high=100 * effect.high,
        promised=100 * outcome.forecasts[0].change if verdict else None,
        verdict=verdict,
    )


def _changes(month: BankMonth) -> Iterator[str]:
    """What changed in all branches, then in each."""
    busy, quiet = marked("busy everywhere on {}"), marked("quiet everywhere on {}")
    days: dict[str, list[str]] = {}
    for day, by in month.unusual_days.items():
        days.setdefault(busy if by > 0 else quiet, []).append(
            f"{format_date_range(day, day)} ({format_signed(100 * by)}%)"
        )
    yield from (translated(filled(text, and_listed(listed))) for text, listed in days.items())
    if month.bank_wide_change:
        yield translated(filled("all branches: {}", with_since(month.bank_wide_change)))
    for branch in month.branches:
        for change in branch.changes:
            yield translated(filled("{}: {}", branch.name, with_since(change)))
    told = {one.branch.name for one in month.flagged_branches if one.impact.cause.kind is CauseKind.CUSTOMERS}
    for heir in (heir for heir in month.migrations if heir.branch not in told):
        more = _("{branch}: {n} more customers a day since {since}, when {closed} seems to have closed")
        since = format_date_range(heir.since, heir.since)
        yield more.format(
            branch=heir.branch, n=f"{heir.extra_per_day:.0f}", since=since, closed=heir.closed_branch
        )


def with_since(change: ChangePoint) -> str:
    """What is other in a branch, and since when."""
    return filled("since {} {}", format_date_range(change.since, change.since), change.text)


def _first(texts: Sequence[str]) -> Sequence[str]:
    more = len(texts) - _MOST_LINES
    return texts if more <= 0 else [*texts[:_MOST_LINES], _("and {n} more").format(n=more)]


def _to_look_at(month: BankMonth) -> Iterator[str]:
    """What records lack, maps that stay, questions that cannot be asked, outdated typed values."""
    of_maps = [*unexplained_gaps(month)]
    of_maps += [(branch.name, branch.problem) for branch in month.branches if branch.problem]
    of_maps += month.problems.items()
    for branch in month.branches:
        if branch.merge is not None:
            of_maps += [(branch.name, text) for text in typed_values_to_check(branch.merge)]
    yield from (translated(filled("{}: {}", name, text) if name else text) for name, text in of_maps)


def typed_values_to_check(renewal: MapMerge) -> Iterator[str]:
    """What people typed and the records now contradict, or a map of an earlier version has lost."""
    for path, typed, recorded in renewal.apart:
        yield filled("{}: you typed {}, the records now say {}", path, typed, recorded)
    if not renewal.is_known and renewal.renewed:
        yield filled("replaced; what was typed there must be typed again: {}", in_a_row(renewal.renewed))


def _kept(branches: Sequence[BranchMonth]) -> Iterator[str]:
    """Typed values that stay, those first that most maps have."""
    maps: dict[str, list[str]] = {}
    for branch in branches:
        for path in () if branch.merge is None else branch.merge.kept:
            maps.setdefault(path, []).append(branch.name)
    paths: dict[tuple[str, ...], list[str]] = {}
    for path, names in maps.items():
        paths.setdefault(tuple(names), []).append(path)
    for where_kept, alike in sorted(paths.items(), key=lambda pair: -len(pair[0])):
        where = _(", ").join(where_kept)
        if len(where_kept) > _FEW_MAPS:
            where = _("{n} maps").format(n=len(where_kept))
        yield translated(filled("{}: {}", _(", ").join(alike), where))


def _renewed(branches: Sequence[BranchMonth]) -> Iterator[str]:
    """How many maps were made, and from what."""
    made = [branch for branch in branches if branch.dates]
    again = sum(branch.merge is not None for branch in made)
    new = len(made) - again
    if again:
        yield plural("{n} map, from the records", "{n} maps, from the records", again).format(n=again)
    if new:
        yield plural("{n} new map", "{n} new maps", new).format(n=new)
    if days := [day for branch in branches for day in branch.arrivals]:
        came = sum(bool(branch.arrivals) for branch in branches)
        yield plural(
            "{branches} branch, {customers} customers, {period}",
            "{branches} branches, {customers} customers, {period}",
            came,
        ).format(
            branches=came,
            customers=f"{sum(sum(branch.arrivals.values()) for branch in branches):,}",
            period=format_date_range(min(days), max(days)),
        )


def _tested(branches: Sequence[BranchMonth]) -> Iterator[str]:
    """How many maps foretold the days that they had not seen, and why others did not."""
    tested = {branch.name: branch.verdict for branch in branches if branch.verdict is not None}
    fits = {name: again.fits(again=True) for name, again in tested.items()}
    if tested:
        yield _("{n} of {maps} maps predicted the new days well").format(
            n=[*fits.values()].count(True), maps=len(tested)
        )
    for name, again in tested.items():
        if fits[name] is False:
            yield translated(filled("{}: {}", name, again.sentence))
    if too_few := [name for name in tested if fits[name] is None]:
        yield translated(filled("{}: these days are too few to tell", and_listed(too_few)))
    yield from trust_by_branch({branch.name: branch.trust for branch in branches})
    yield from describe_limitations({branch.name: branch.limitations for branch in branches})


def describe_limitations(limitations: Mapping[str, Sequence[Limitation]]) -> Iterator[str]:
    """Yield a line for each structure that maps cannot represent, with the branches that have it."""
    for kind, text in LIMITATION_TEXTS.items():
        if names := [name for name, kinds in limitations.items() if kind in kinds]:
            yield translated(filled("{}: {}", and_listed(names), filled(text)))


def _summarise_quality(branches: Sequence[BranchMonth]) -> Iterator[str]:
    """Yield a line for each cleaning rule that applied, with its rows in all branches, the largest first."""
    rows: dict[str, Counter[str]] = {}
    for branch in branches:
        for finding in branch.quality:
            rule = translated(filled("{}: {}", filled(finding.rule), filled(finding.done)))
            rows.setdefault(rule, Counter())[branch.name] += finding.rows
    for rule, counts in sorted(rows.items(), key=lambda pair: -pair[1].total()):
        where = _(", ").join(counts) if len(counts) <= _FEW_MAPS else _("{n} maps").format(n=len(counts))
        text = plural("{rule} ({n} row; {where})", "{rule} ({n} rows; {where})", counts.total())
        yield text.format(rule=rule, n=f"{counts.total():,}", where=where)


def trust_by_branch(trust: Mapping[str, Trust | None]) -> Iterator[str]:
    """How far maps can be trusted that are not fit for what-ifs, those together of which the same holds."""
    for kind, text in TRUST_TEXTS.items():
        names = [name for name, of_map in trust.items() if of_map == kind]
        if names and kind != "what-ifs":
            yield translated(filled("{}: {}", and_listed(names), filled(text)))


def _percent(part: int, of: int) -> str:
    return f"{100 * part / of:.0f}" if of else ""


_COLUMNS: Mapping[str, Callable[[BranchFigures], str]] = {
    marked("customers"): lambda of: f"{of.customers:,}" if of.customers else "",
    marked("mean wait,\nmin"): lambda of: f"{of.total_wait_min / of.served:.1f}" if of.served else "",
    marked("served within\n{target}, %"): lambda of: _percent(of.within_target, of.with_known_outcome),
    marked("gave up,\n%"): lambda of: _percent(of.abandoned, of.with_known_outcome),
    marked("satisfied, by\nown ratings, %"): lambda of: _percent(of.satisfied, of.rated),
}
"""Headings, and how a number is written; empty where the records do not tell."""


def _figures(month: BankMonth) -> SummaryTable | None:
    """The figures of all branches; None where nobody came."""
    both = {branch.name: (branch.figures, branch.previous_figures) for branch in month.branches}
    both = {name: pair for name, pair in both.items() if any(figures.customers for figures in pair)}
    if month.month is None or not both:
        return None
    if len(both) > 1:
        now, before = (sum(figures, BranchFigures()) for figures in zip(*both.values(), strict=True))
        both = {_("all"): (now, before), **both}
    target = duration_text(month.month.target_min)
    columns = {
        _(heading).format(target=target): [_cell(*map(written, pair)) for pair in both.values()]
        for heading, written in _COLUMNS.items()
    }
    known = {heading: cells for heading, cells in columns.items() if any(cells)}
    title = month_name(month.month.first)
    if month.previous_month is not None:
        before_it = month_name(month.previous_month.first)
        title = _("{month} (in brackets: {before})").format(month=title, before=before_it)
    return SummaryTable(title, ("", *known), tuple(zip(both, *known.values(), strict=True)))


def _cell(now: str, before: str) -> str:
    """A figure with that of the month before."""
    return _("{now} ({before})").format(now=now or "\N{EN DASH}", before=before) if before else now
