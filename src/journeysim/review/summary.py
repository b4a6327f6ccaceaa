"""The monthly summary that ``journeysim review BANK`` prints, with the most urgent findings first."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterator, Sequence

from journeysim.calibration.texts.fit import describe_edit_conflicts, format_dated_change
from journeysim.errors import format_command
from journeysim.journey.checks.day_texts import format_date_range
from journeysim.language import (
    _,
    abridge,
    gettext_noop,
    join_names,
    join_sentences,
    lazy_format,
    translate_lazy,
    translate_plural,
)
from journeysim.review.bank_month import BankMonth, BranchMonth, EffectSummary, MonthSummary, SummarySection
from journeysim.review.month_causes import CauseKind
from journeysim.review.overview import (
    build_figures_table,
    describe_causes,
    describe_first_days,
    find_unexplained_gaps,
    format_headline,
)
from journeysim.review.realised_effects import ImplementedChange, OptionForecast, RealisedEffect
from journeysim.search.texts.branches import describe_limitations, describe_trust_levels
from journeysim.utils.quantities import (
    append_unit,
    choose_money_unit,
    format_amount,
    format_currency,
    format_duration,
    format_money,
    format_signed,
)
from journeysim.utils.text_tables import DataTable, format_labelled, wrap_text

_MAX_SECTION_LINES = 12
"""The maximum number of items listed in a section. Further items are only counted."""
_MAX_BRANCH_ROWS = 20
"""The maximum number of branches in the terminal's table. The HTML report lists all branches."""
_MAX_MAPS_NAMED = 3


def format_month(month: MonthSummary) -> str:
    """Format a bank's monthly summary for the terminal, with the most urgent findings first."""
    summary = _("{bank}, {summary}").format(bank=month.bank, summary=month.summary)
    lines = [
        line for text in (month.summary and summary, *month.reasons) if text for line in wrap_text(text, "  ")
    ]
    if month.figures is not None:
        figures = month.figures
        head, rows = figures.head, figures.rows[:_MAX_BRANCH_ROWS]
        if any(figures.trends):
            marks = {"worse": _("got worse"), "better": _("improved"), "": ""}
            head = (*head, "")
            rows = tuple((*row, marks[trend]) for row, trend in zip(rows, figures.trends, strict=False))
        lines += ["", *DataTable(figures.caption, head, rows).format_lines()]
        if more := len(figures.rows) - len(rows):
            lines.append(
                _("and {n} more: {command}").format(n=more, command=format_command("report", month.bank))
            )
    lines += [""] if lines and month.sections else []
    for section in month.sections:
        lines += format_labelled(section.heading, abridge(section.texts, _MAX_SECTION_LINES, spare=0))
    return "\n".join(lines)


def build_month_summary(month: BankMonth) -> MonthSummary:
    """Build the headline, table and sections of a bank's monthly summary in the current language."""
    sections = (
        SummarySection("outcomes", _("Forecast check"), tuple(map(_format_outcome, month.evaluations))),
        SummarySection("changed", _("What changed"), tuple(_describe_changes(month))),
        SummarySection("look", _("To review"), tuple(_list_review_items(month))),
        SummarySection("kept", _("Edits kept"), tuple(_describe_preserved_edits(month.branches))),
        SummarySection("renewed", _("Maps fitted"), tuple(_describe_refitted_maps(month.branches))),
        SummarySection("tested", _("Backtest"), tuple(_describe_backtests(month.branches))),
        SummarySection("quality", _("Data quality"), tuple(_summarise_quality(month.branches))),
    )
    effects = tuple(
        _build_effect_summary(outcome, outcome.effect) for outcome in month.evaluations if outcome.effect
    )
    return MonthSummary(
        bank=month.folder.resolve().name,
        summary=format_headline(month) if month.month else describe_first_days(month),
        effects=effects,
        sections=tuple(section for section in sections if section.texts),
        reasons=tuple(describe_causes(month)),
        figures=build_figures_table(month),
    )


def _format_outcome(outcome: ImplementedChange) -> str:
    """Describe how the measured effect of a real change in a branch compares with its forecast."""
    title = _format_outcome_title(outcome)
    effect = outcome.effect
    since = format_date_range(outcome.implemented_on, outcome.implemented_on)
    if effect is None:
        return _("{what}: too early to tell, because the change only began on {since}.").format(
            what=title, since=since
        )
    sentences = [
        _(
            "Since {since}, {share} of customers have been served within {target}, compared with an "
            "estimated {without} without this change. The difference is {change} percentage points ({low} "
            "to {high})."
        ).format(
            since=since,
            target=format_duration(outcome.target_wait_min),
            share=f"{effect.recorded:.0%}",
            without=f"{effect.counterfactual:.0%}",
            change=format_signed(100 * effect.change),
            low=format_signed(100 * effect.low),
            high=format_signed(100 * effect.high),
        )
    ]
    forecasts = [format_signed(100 * forecast.change) for forecast in outcome.forecasts]
    if verdict := _compare_with_forecast(outcome, effect):
        sentences = [
            f"{verdict}{_('.')}",
            *sentences,
            _("Forecast: {} percentage points.").format(*forecasts),
        ]
    elif len(outcome.options) > 1:
        sentences.append(_("These changes began at the same time, so their effects cannot be separated."))
        if len(forecasts) > 1:
            sentences.append(
                _("Forecast for each change alone: {} percentage points.").format(
                    translate_lazy(join_names(forecasts))
                )
            )
    return _("{what}: {texts}").format(
        what=title, texts=join_sentences([*sentences, *_describe_financial_effect(outcome, effect)])
    )


def _format_outcome_title(outcome: ImplementedChange) -> str:
    """Return a title that names a branch and the what-if options that it put into practice."""
    return _("{options}, {branch}").format(
        options=translate_lazy(join_names(outcome.options)), branch=outcome.branch
    )


def _compare_with_forecast(outcome: ImplementedChange, effect: RealisedEffect) -> str:
    """Return a phrase that says whether a measured effect is below, above or in line with its forecast.

    The result is empty unless exactly one option was implemented and it has a forecast.
    """
    if len(outcome.options) != 1 or not outcome.forecasts:
        return ""
    forecast = outcome.forecasts[0].change
    # The forecast was made for other days, which have their own sampling error of about the same size.
    margin = math.sqrt(2) * (effect.high - effect.low) / 2
    if effect.change < forecast - margin:
        return _("below the forecast")
    return _("above the forecast") if effect.change > forecast + margin else _("in line with the forecast")


def _describe_financial_effect(outcome: ImplementedChange, effect: RealisedEffect) -> Iterator[str]:
    """Yield a sentence about the net present value or the cost of an implemented change.

    Nothing is yielded unless the change's forecast included money.
    """
    forecasts = outcome.forecasts
    if len(forecasts) < len(outcome.options):
        return
    changes, currency = (effect.low, effect.change, effect.high), forecasts[0].currency
    npv = forecasts[0].estimate_npv(*changes) if len(forecasts) == 1 else None
    if npv is not None:
        before = forecasts[0].estimate_npv(forecasts[0].change) or npv
        factor, _unit = choose_money_unit(max(map(abs, npv)), currency)
        low, middle, high, promised = (
            format_amount(round(end * factor, 0) / factor, is_signed=True) for end in (*npv, before[1])
        )
        yield _(
            "The 3-year NPV is {middle} ({low} to {high}), at the margin per customer that the "
            "scenario assumed; the forecast was {promised}."
        ).format(middle=append_unit(middle, format_currency(currency)), low=low, high=high, promised=promised)
        return
    if forecasts[0].earned:
        return
    for number, (cost, text) in enumerate(_list_costs(forecasts)):
        if outcome.customers_per_day and cost > 0 and not number:
            low, middle, high = (format_signed(outcome.customers_per_day * change) for change in changes)
            yield _("That is {n} customers a day ({low} to {high}) for {sum_a_day}.").format(
                n=middle, low=low, high=high, sum_a_day=text
            )
        else:
            yield (_("It costs {sum}.") if cost > 0 else _("It saves {sum}.")).format(sum=text)


def _list_costs(forecasts: Sequence[OptionForecast]) -> list[tuple[float, str]]:
    """Return the running and one-off costs other than 0, each with a text that says what time it covers."""
    templates = {"day": _("{sum} a day"), "week": _("{sum} a week"), "year": _("{sum} a year")}
    costs = [
        (sum(each.cost for each in forecasts if each.span == span), template)
        for span, template in templates.items()
    ]
    costs.append((sum(each.one_off_cost for each in forecasts), _("{sum} once")))
    currency = forecasts[0].currency
    return [(cost, template.format(sum=format_money(cost, currency))) for cost, template in costs if cost]


def _build_effect_summary(outcome: ImplementedChange, effect: RealisedEffect) -> EffectSummary:
    verdict = _compare_with_forecast(outcome, effect)
    return EffectSummary(
        name=_format_outcome_title(outcome),
        since=format_date_range(outcome.implemented_on, outcome.implemented_on),
        low=100 * effect.low,
        change=100 * effect.change,
        high=100 * effect.high,
        promised=100 * outcome.forecasts[0].change if verdict else None,
        verdict=verdict,
    )


def _describe_changes(month: BankMonth) -> Iterator[str]:
    """Yield a line for each change detected in the records, bank-wide changes first."""
    busy = gettext_noop("all branches were busy on {}")
    quiet = gettext_noop("all branches were quiet on {}")
    days: dict[str, list[str]] = {}
    for day, by in month.unusual_days.items():
        days.setdefault(busy if by > 0 else quiet, []).append(
            f"{format_date_range(day, day)} ({format_signed(100 * by)}%)"
        )
    yield from (translate_lazy(lazy_format(text, join_names(listed))) for text, listed in days.items())
    if month.bank_wide_change:
        yield translate_lazy(lazy_format("all branches: {}", format_dated_change(month.bank_wide_change)))
    for branch in month.branches:
        for change in branch.changes:
            yield translate_lazy(lazy_format("{}: {}", branch.name, format_dated_change(change)))
    reported = {
        finding.branch.name
        for finding in month.flagged_branches
        if finding.impact.cause.kind is CauseKind.CUSTOMERS
    }
    for successor in (successor for successor in month.migrations if successor.branch not in reported):
        more = _("{branch}: {n} more customers a day since {since}, when {closed} seems to have closed")
        since = format_date_range(successor.since, successor.since)
        yield more.format(
            branch=successor.branch,
            n=f"{successor.extra_per_day:.0f}",
            since=since,
            closed=successor.closed_branch,
        )


def _list_review_items(month: BankMonth) -> Iterator[str]:
    """Yield the problems in a bank's monthly records that the user should review.

    These are gaps in the records, maps that could not be refitted, scenarios that can no longer be run, and
    manual edits that conflict with the records.
    """
    issues = list(find_unexplained_gaps(month))
    issues += [(branch.name, branch.problem) for branch in month.branches if branch.problem]
    issues += month.problems.items()
    for branch in month.branches:
        if branch.merge is not None:
            issues += [(branch.name, text) for text in describe_edit_conflicts(branch.merge)]
    yield from (translate_lazy(lazy_format("{}: {}", name, text) if name else text) for name, text in issues)


def _describe_preserved_edits(branches: Sequence[BranchMonth]) -> Iterator[str]:
    """Yield lines that list the manual edits kept when journey maps were refitted to new records.

    The most widespread edits come first.
    """
    maps: dict[str, list[str]] = {}
    for branch in branches:
        if branch.merge is not None:
            for path in branch.merge.kept:
                maps.setdefault(path, []).append(branch.name)
    paths: dict[tuple[str, ...], list[str]] = {}
    for path, names in maps.items():
        paths.setdefault(tuple(names), []).append(path)
    for map_names, shared_paths in sorted(paths.items(), key=lambda pair: -len(pair[0])):
        where = _(", ").join(map_names)
        if len(map_names) > _MAX_MAPS_NAMED:
            where = _("{n} maps").format(n=len(map_names))
        yield translate_lazy(lazy_format("{}: {}", _(", ").join(shared_paths), where))


def _describe_refitted_maps(branches: Sequence[BranchMonth]) -> Iterator[str]:
    """Yield lines that say how many journey maps were updated or created, and from which records."""
    made = [branch for branch in branches if branch.dates]
    refitted = sum(branch.merge is not None for branch in made)
    new = len(made) - refitted
    if refitted:
        yield translate_plural(
            "{n} map refitted to the records", "{n} maps refitted to the records", refitted
        ).format(n=refitted)
    if new:
        yield translate_plural("{n} new map", "{n} new maps", new).format(n=new)
    if days := [day for branch in branches for day in branch.arrivals]:
        branch_count = sum(bool(branch.arrivals) for branch in branches)
        yield translate_plural(
            "{branches} branch, {customers} customers, {period}",
            "{branches} branches, {customers} customers, {period}",
            branch_count,
        ).format(
            branches=branch_count,
            customers=f"{sum(sum(branch.arrivals.values()) for branch in branches):,}",
            period=format_date_range(min(days), max(days)),
        )


def _describe_backtests(branches: Sequence[BranchMonth]) -> Iterator[str]:
    """Yield lines on how well the fitted journey maps predicted newly recorded days.

    The lines count the maps that predicted well and say why the others did not.
    """
    tested = {branch.name: branch.verdict for branch in branches if branch.verdict is not None}
    fits = {name: backtest.fits(again=True) for name, backtest in tested.items()}
    if tested:
        yield _("{n} of {maps} maps predicted the new days well").format(
            n=list(fits.values()).count(True), maps=len(tested)
        )
    for name, backtest in tested.items():
        if fits[name] is False:
            yield translate_lazy(lazy_format("{}: {}", name, backtest.sentence))
    if too_few := [name for name in tested if fits[name] is None]:
        yield translate_lazy(lazy_format("{}: too few new days to judge the map", join_names(too_few)))
    yield from describe_trust_levels({branch.name: branch.validation_status for branch in branches})
    yield from describe_limitations({branch.name: branch.limitations for branch in branches})


def _summarise_quality(branches: Sequence[BranchMonth]) -> Iterator[str]:
    """Yield a line for each data-cleaning rule that was applied, ordered by rows affected."""
    rows: dict[str, Counter[str]] = {}
    for branch in branches:
        for finding in branch.quality:
            rule = translate_lazy(lazy_format("{}: {}", lazy_format(finding.rule), lazy_format(finding.done)))
            rows.setdefault(rule, Counter())[branch.name] += finding.rows
    for rule, counts in sorted(rows.items(), key=lambda pair: -pair[1].total()):
        where = (
            _(", ").join(counts) if len(counts) <= _MAX_MAPS_NAMED else _("{n} maps").format(n=len(counts))
        )
        text = translate_plural("{rule} ({n} row; {where})", "{rule} ({n} rows; {where})", counts.total())
        yield text.format(rule=rule, n=f"{counts.total():,}", where=where)
