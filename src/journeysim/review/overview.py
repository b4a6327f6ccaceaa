"""The opening of a bank's monthly summary: which branches got worse, why, and the figures of each branch."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import date

from journeysim.journey.checks.day_texts import format_date_range
from journeysim.language import (
    _,
    get_language,
    gettext_noop,
    join_sentences,
    lazy_format,
    translate_lazy,
    translate_plural,
)
from journeysim.review.bank_month import BankMonth, BranchMonth, FlaggedBranch, VisitTotals
from journeysim.review.month_causes import MIN_REPORTED_DAYS, Cause, CauseKind
from journeysim.review.other_branches import ExportGap, find_export_gaps
from journeysim.utils.quantities import format_duration
from journeysim.utils.text_tables import DataTable

_MAX_BRANCHES_DETAILED = 3
"""The maximum number of branches that get their own sentence. The remaining branches share one."""
_DECLINE_REASONS = {
    CauseKind.PEOPLE: gettext_noop("fewer staff"),
    CauseKind.PACE: gettext_noop("longer service times"),
    CauseKind.CUSTOMERS: gettext_noop("higher demand"),
    CauseKind.HOURS: gettext_noop("changed opening hours"),
    CauseKind.UNKNOWN: gettext_noop("reason unknown"),
}
_IMPROVEMENT_REASONS = {
    **_DECLINE_REASONS,
    CauseKind.PEOPLE: gettext_noop("more staff"),
    CauseKind.PACE: gettext_noop("shorter service times"),
    CauseKind.CUSTOMERS: gettext_noop("lower demand"),
}
_EFFECT_TEMPLATES = {
    (True, False): gettext_noop("{n} more customers a day are served late (after {target}) or not at all."),
    (False, False): gettext_noop("{n} fewer customers a day are served late (after {target}) or not at all."),
    (True, True): gettext_noop(
        "{n} more customers a day were served late (after {target}) or not at all, but this has ended."
    ),
    (False, True): gettext_noop(
        "{n} fewer customers a day were served late (after {target}) or not at all, but this has ended."
    ),
}
"""The sentence on a change in service level, by whether it is for the worse and whether it has ended."""


def describe_first_days(month: BankMonth) -> str:
    """Summarise a bank's records when they cover too few days for a monthly report.

    The result is empty if there are no records.
    """
    days = [day for branch in month.branches for day in branch.arrivals]
    if not days:
        return ""
    text = _(
        "{period}: {n} customers visited. Monthly figures need at least {days} recorded days in one "
        "calendar month."
    )
    customers = sum(sum(branch.arrivals.values()) for branch in month.branches)
    return text.format(
        period=format_date_range(min(days), max(days)), n=f"{customers:,}", days=MIN_REPORTED_DAYS
    )


def format_headline(month: BankMonth) -> str:
    """Return the monthly summary's headline, naming the branches whose service got worse.

    If no branch got worse, it names those that got better.
    """
    assert month.month is not None
    name = format_month_name(month.month.first)
    known = sum(branch.diagnosis is not None for branch in month.branches)
    if not known:
        arrivals = [branch.figures.customers for branch in month.branches if branch.figures.customers]
        text = _("{month}: {n} customers visited.")
        if month.previous_month is None:
            text = _(
                "{month}: {n} customers visited. From next month, this summary will show which branches got "
                "worse."
            )
        return text.format(month=name, n=f"{sum(arrivals):,}")
    reported = month.flagged_branches
    if reported and reported[0].impact.lost_per_day > 0:
        text = translate_plural(
            "{month}: {n} of {branches} branch got worse: {names}",
            "{month}: {n} of {branches} branches got worse: {names}",
            known,
        )
        return text.format(month=name, n=len(reported), branches=known, names=_format_branch_names(reported))
    text = translate_plural(
        "{month}: the {branches} branch did not get clearly worse{better}",
        "{month}: none of the {branches} branches got clearly worse{better}",
        known,
    )
    better = _("; improved: {names}").format(names=_format_branch_names(reported)) if reported else ""
    return text.format(month=name, branches=known, better=better)


def describe_causes(month: BankMonth) -> Iterator[str]:
    """Yield sentences that explain why service at each branch got worse or better in a month.

    Missing records are listed as well.
    """
    for finding in month.flagged_branches[:_MAX_BRANCHES_DETAILED]:
        yield _describe_branch_change(month, finding)
    if others := [
        _("{branch}, {reason}: {n} customers a day affected").format(
            branch=finding.branch.name,
            reason=_describe_all_causes(month, finding),
            n=f"{abs(finding.more_late_per_day):.0f}",
        )
        for finding in month.flagged_branches[_MAX_BRANCHES_DETAILED:]
    ]:
        yield _("Also: {}.").format(_("; ").join(others))
    if missing := [
        _format_gap(gap)
        for gap in find_export_gaps(_get_daily_arrivals(month))
        if gap.branch and not gap.moved_to
    ]:
        yield _("Please check whether the branch was closed or an export is missing: {}.").format(
            _("; ").join(missing)
        )


def _format_branch_names(reported: Sequence[FlaggedBranch]) -> str:
    reasons = _DECLINE_REASONS if reported[0].impact.lost_per_day > 0 else _IMPROVEMENT_REASONS
    names = _(", ").join(
        _("{branch} ({reason})").format(
            branch=finding.branch.name, reason=_(reasons[finding.impact.cause.kind])
        )
        for finding in reported[:_MAX_BRANCHES_DETAILED]
    )
    return (
        names
        if len(reported) <= _MAX_BRANCHES_DETAILED
        else _("{names}, and {n} more").format(names=names, n=len(reported) - _MAX_BRANCHES_DETAILED)
    )


def _describe_branch_change(month: BankMonth, finding: FlaggedBranch) -> str:
    """Describe why a branch's service level changed and how many customers a day are affected.

    The effect is stated as a number of customers served late, because higher demand can raise the number
    served in time as well. The benefit of one more employee is added only if the branch's map has proved
    reliable for such questions.
    """
    assert month.month is not None
    assert finding.branch.diagnosis is not None
    is_worse, gain = finding.impact.lost_per_day > 0, finding.branch.diagnosis.extra_server_gain or 0.0
    text = _(_EFFECT_TEMPLATES[is_worse, finding.impact.is_over])
    sentences = [
        text.format(n=f"{abs(finding.more_late_per_day):.0f}", target=format_duration(month.month.target_min))
    ]
    if (
        is_worse
        and not finding.impact.is_over
        and finding.branch.supports_staffing_forecast
        and round(gain) > 0
    ):
        text = _("With one more employee, about {n} more a day would be served in time.")
        sentences.append(text.format(n=round(gain)))
    return _("{branch}: {reason}. {effect}").format(
        branch=finding.branch.name,
        reason=_describe_all_causes(month, finding),
        effect=join_sentences(sentences),
    )


def _describe_all_causes(month: BankMonth, finding: FlaggedBranch) -> str:
    """List the causes of a change in a branch's service level, starting with the main cause."""
    impacts = (finding.impact, *finding.further)
    return _("; ").join(_describe_cause(month, finding, impact.cause) for impact in impacts)


def _describe_cause(month: BankMonth, finding: FlaggedBranch, cause: Cause) -> str:
    """Describe one cause of a change in a branch's service level and when the change began."""
    since = _("since {day}").format(day=format_day(cause.since))
    if finding.impact.is_over:
        since = _format_day_range(cause.since, cause.until)
    who = ""
    if month.settings.staff_names and cause.servers and not cause.is_whole_team:
        who = _(" ({names})").format(names=_(", ").join(map(_format_staff_name, cause.servers)))
    match cause.kind:
        case CauseKind.PEOPLE:
            n = round(abs(cause.size))
            text = translate_plural("1 employee fewer {since}{who}", "{n} employees fewer {since}{who}", n)
            if cause.size > 0:
                text = translate_plural("1 more employee {since}{who}", "{n} more employees {since}{who}", n)
            return text.format(n=n, since=since, who=who)
        case CauseKind.PACE:
            text = _("{staff}{who} taking about {by} longer per customer {since}")
            if cause.size < 0:
                text = _("{staff}{who} taking about {by} less time per customer {since}")
            return text.format(
                staff=_describe_staff(cause), who=who, by=f"{abs(cause.size):.0%}", since=since
            )
        case CauseKind.CUSTOMERS:
            text = _("{by} more customers {since}") if cause.size > 0 else _("{by} fewer customers {since}")
            text = text.format(by=f"{abs(cause.size):.0%}", since=since)
            closed = {successor.branch: successor.closed_branch for successor in month.migrations}.get(
                finding.branch.name
            )
            return (
                text + _(" (possibly from {branch}, which seems to have closed)").format(branch=closed)
                if closed
                else text
            )
        case CauseKind.HOURS:
            assert cause.hours is not None
            return _("{since}, {change}").format(since=since, change=translate_lazy(cause.hours.text))
    return _("the records do not show the cause, so please ask the branch")


def _describe_staff(cause: Cause) -> str:
    """Say how many employees became slower or faster, without naming them."""
    count = len(cause.servers)
    if cause.is_whole_team:
        return _("the whole team of {n}").format(n=count)
    if count > 1:
        return _("{n} employees").format(n=count)
    return _("a new employee") if cause.is_new else _("an employee")


def _format_staff_name(name: str) -> str:
    """Format a staff identifier from the records, adding "number" if it is numeric.

    A numeric identifier can refer to an employee or to a counter.
    """
    return _("number {}").format(name) if name.isdigit() else name


def find_unexplained_gaps(month: BankMonth) -> Iterator[tuple[str, str]]:
    """Yield a message for each gap in a branch's records that the user should look into.

    The gap can be due to a renamed branch or a missing ticket log.

    Each item is (branch, message).

    The branch is an empty string if the gap affects all branches.
    """
    for gap in find_export_gaps(_get_daily_arrivals(month)):
        if gap.moved_to:
            yield (
                gap.branch,
                lazy_format(
                    "no records since {}; if the branch has been renamed to {}, add this to bank.yaml: {}",
                    format_date_range(gap.since, gap.since),
                    gap.moved_to,
                    f"moved: {{{gap.branch}: {gap.moved_to}}}",
                ),
            )
        elif not gap.branch and gap.until is not None:
            yield (
                "",
                lazy_format(
                    "no records for {}: is an export missing?", format_date_range(gap.since, gap.until)
                ),
            )


def _format_gap(gap: ExportGap) -> str:
    if gap.until is None:
        return _("{branch}, no records since {day}").format(branch=gap.branch, day=format_day(gap.since))
    days = _format_day_range(gap.since, gap.until)
    return _("{branch}, no records {days}").format(branch=gap.branch, days=days)


def _get_daily_arrivals(month: BankMonth) -> dict[str, Mapping[date, int]]:
    return {branch.name: branch.arrivals for branch in month.branches}


def format_month_name(first: date) -> str:
    """Format a month and year, such as ``March 2027``, in the current language."""
    return f"{first.year}年{first.month}月" if get_language() == "zh" else f"{first:%B %Y}"


def format_day(day: date) -> str:
    """Format a date without its year, such as ``5 March``, in the current language."""
    return f"{day.month}月{day.day}日" if get_language() == "zh" else f"{day.day} {day:%B}"


def _format_day_range(first: date, last: date) -> str:
    """Format a range of dates, such as ``from 5 to 9 March``, in the current language."""
    is_short = (first.year, first.month) == (last.year, last.month)
    if get_language() == "zh":
        return f"{format_day(first)}至{f'{last.day}日' if is_short else format_day(last)}"
    return f"from {first.day if is_short else format_day(first)} to {format_day(last)}"


def _format_percent(part: int, total: int) -> str:
    return f"{100 * part / total:.0f}" if total else ""


_COLUMN_FORMATTERS: Mapping[str, Callable[[VisitTotals], str]] = {
    gettext_noop("served within\n{target}, %"): lambda of: _format_percent(
        of.within_target, of.with_known_outcome
    ),
    gettext_noop("abandoned,\n%"): lambda of: _format_percent(of.abandoned, of.with_known_outcome),
    gettext_noop("mean wait,\nmin"): lambda of: f"{of.total_wait_min / of.served:.1f}" if of.served else "",
    gettext_noop("customers"): lambda of: f"{of.customers:,}" if of.customers else "",
    gettext_noop("satisfied (from\nratings), %"): lambda of: _format_percent(of.satisfied, of.rated),
}
"""The formatter of each column, by heading, most important first. Missing data give an empty cell."""


def build_figures_table(month: BankMonth) -> DataTable | None:
    """Build the table of each branch's monthly figures, or return None if there were no customers.

    The branches that got worse come first, in the order of the headline, and those that improved come last.
    The other branches are sorted by the change in their service level.
    """
    worse, better = ([one.branch for one in month.find_changed_branches(sign)] for sign in (1, -1))
    trends = {branch.name: "better" for branch in better} | {branch.name: "worse" for branch in worse}
    others = sorted(
        (one for one in month.branches if one.name not in trends), key=_compute_service_level_change
    )
    both = {
        branch.name: (branch.figures, branch.previous_figures)
        for branch in (*worse, *others, *(one for one in reversed(better) if trends[one.name] == "better"))
        if branch.figures.customers or branch.previous_figures.customers
    }
    if month.month is None or not both:
        return None
    if len(both) > 1:
        now, before = (sum(figures, VisitTotals()) for figures in zip(*both.values(), strict=True))
        both = {_("all"): (now, before), **both}
    target = format_duration(month.month.target_min)
    columns = {
        _(heading).format(target=target): [
            _format_with_previous(*map(formatter, pair)) for pair in both.values()
        ]
        for heading, formatter in _COLUMN_FORMATTERS.items()
    }
    known = {heading: cells for heading, cells in columns.items() if any(cells)}
    title = format_month_name(month.month.first)
    if month.previous_month is not None:
        previous_month = format_month_name(month.previous_month.first)
        title = _("{month} (in brackets: {before})").format(month=title, before=previous_month)
    rows = tuple(zip(both, *known.values(), strict=True))
    return DataTable(title, ("", *known), rows, trends=tuple(trends.get(name, "") for name in both))


def _compute_service_level_change(branch: BranchMonth) -> float:
    """Return the change in a branch's service level since the previous month, or 0 if it is unknown."""
    now, before = branch.figures, branch.previous_figures
    if not now.with_known_outcome or not before.with_known_outcome:
        return 0.0
    return now.within_target / now.with_known_outcome - before.within_target / before.with_known_outcome


def _format_with_previous(now: str, before: str) -> str:
    """Format a figure with the previous month's figure in brackets."""
    return _("{now} ({before})").format(now=now or "\N{EN DASH}", before=before) if before else now
