"""The report's causal chain: waits, how visits felt, word of mouth, retention and money.

Each part has one picture and one sentence. A run gets only the parts for which it has results.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence

from journeysim.answer.derived import compute_very_satisfied_share, estimate_retention
from journeysim.answer.estimates.comparison import (
    CUSTOMERS,
    DAYS_TO_RESOLUTION,
    DAYS_TO_SUCCESS,
    SATISFIED_CASES,
    SERVICE_LEVEL,
)
from journeysim.answer.estimates.effects import MetricEffect, compare_options
from journeysim.answer.estimates.gain_sources import KEPT, split_customers
from journeysim.answer.estimates.peak_hours import has_worst_hour
from journeysim.answer.estimates.results import MetricKey, OptionResult
from journeysim.answer.estimates.rows import read_exact_row
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.remarks import format_days_phrase
from journeysim.answer.wording.bases import explain_bases, explain_endings
from journeysim.answer.wording.figures import (
    format_change,
    format_level,
    format_need,
    format_target,
    format_value,
)
from journeysim.language import _, join_sentences, translate_name
from journeysim.report.figures.findings import describe_no_difference, qualify, state_retention, state_stories
from journeysim.report.html.chain_money import build_money_part
from journeysim.report.html.chain_parts import (
    ChainContext,
    ChainPart,
    compose_sentence,
    get_mean,
    label_months,
)
from journeysim.report.html.page_charts import Bar, BarChart, lay_out_lines
from journeysim.scenario.calendar.period import find_total_period
from journeysim.utils.quantities import format_signed
from journeysim.utils.units import HALF_HOUR_MIN, format_time

_MAX_HOUR_LABELS = 10
_MIN_VISITS_FRACTION = 0.1
"""Half hours with less than this fraction of the mean number of visits are too noisy to plot."""
_MIN_LATE_PERCENT = 1.0
"""The time of day is worth plotting only if this percentage of customers misses the target at some time."""
_MIN_CASE_DAYS = 1.0
"""If a case takes at least this many days, the days matter more to customers than the minutes in a queue."""
_MIN_VISIBLE_GAP = 0.25
"""Retention curves are hard to tell apart if their gap is below this fraction of the baseline's loss."""


def build_chain(card: Scorecard, *, has_picture: bool = False) -> tuple[ChainPart, ...]:
    """Build the report sections that trace cause and effect, from waiting times to profit.

    ``has_picture`` says that the chain picture already shows the feelings and the stories.
    """
    context = ChainContext(card)
    between = () if has_picture else (_build_feelings, _build_word_of_mouth)
    builders = (_build_waits, *between, _build_retention, build_money_part)
    return tuple(filter(None, (build(context) for build in builders)))


def _build_waits(context: ChainContext) -> ChainPart | None:
    """Build the report section on how long customers wait.

    For multi-visit cases, the section shows how long the cases take. For single visits, it shows who misses
    the target wait.
    """
    metric = DAYS_TO_SUCCESS if context.card.has_outcomes else context.card.closing_metric
    if get_mean(context.baseline, metric) >= _MIN_CASE_DAYS:
        return _build_case_durations(context, metric)
    if math.isnan(get_mean(context.baseline, SERVICE_LEVEL)):
        return None
    return _build_waits_by_time(context) or _build_waits_by_option(context)


def _build_case_durations(context: ChainContext, metric: str) -> ChainPart:
    card, selection = context.card, context.select_by_metric(metric)
    key, options = card.list_shown_keys(metric)[0], (context.baseline, *selection.options)
    effects = {option.name: card.get_effect(option, metric, key.scope, key.name) for option in options}
    rising = [option.name for option in options if card.is_rising(option, key)]
    bars = tuple(
        Bar(
            translate_name(name),
            ((f"option {context.choose_colour(name)}", effect.after),),
            _("rising") if name in rising else format_value(effect, effect.after),
        )
        for name, effect in effects.items()
    )
    finding, title = (
        (_("A successful case takes {days} days on average"), _("Days from the first contact to success"))
        if metric == DAYS_TO_SUCCESS
        else (_("A case takes {days} days on average"), _("Days from the first contact to the end"))
    )
    if metric == DAYS_TO_RESOLUTION:
        title = _("Days from the first contact to the last")
    finding, clause = finding.format(days=bars[0].text), ""
    if context.baseline.name in rising:
        finding = _("A case takes ever longer, because a team is overloaded")
    elif key.scope == "need":
        finding = _("{clause} for {need}").format(clause=finding, need=format_need(key.name))
    if (option := selection.named) is not None and option.name in rising:
        clause = _("with “{option}”, the backlog keeps growing").format(option=option.name)
    elif option is not None:
        effect = effects[option.name]
        change = _("with “{option}”, it takes {days} days").format(
            option=option.name, days=format_value(effect, effect.after)
        )
        clause = _qualify_change(change, card, option, key) or describe_no_difference(option)
    sentence = compose_sentence(finding, clause)
    return ChainPart("waits", _("The waits"), sentence, bars=BarChart(title, bars), note=selection.note)


def _build_waits_by_time(context: ChainContext) -> ChainPart | None:
    """Plot the share of customers who wait longer than the target, by time of arrival.

    The result is None if hardly anybody misses the target.
    """
    card, half_hours = context.card, context.card.run.half_hours
    late = {option.name: _compute_late_by_half_hour(option, half_hours) for option in _list_queueing(card)}
    today = late[context.baseline.name]
    if len(today) < 2 or max(today.values()) < _MIN_LATE_PERCENT:
        return None

    def measure_gap(option: OptionResult) -> float:
        gaps = [abs(value - today[at]) for at, value in late[option.name].items() if at in today]
        return sum(gaps) if gaps else math.nan

    selection, clause = context.select(measure_gap), ""
    peaks = {
        name: max(shares, key=shares.__getitem__)
        for name, shares in late.items()
        if shares and has_worst_hour(card, SERVICE_LEVEL, name)
    }
    starts = {name: peak - HALF_HOUR_MIN // 2 for name, peak in peaks.items()}
    start = starts.get(context.baseline.name)
    labels = {} if start is None else {context.baseline.name: f"{max(today.values()):.0f}%"}
    if (named := selection.named) is not None and named.name in starts:
        worst = f"{max(late[named.name].values()):.0f}%"
        clause = _describe_own_peak(card, named, starts[named.name], start, worst)
        labels[named.name] = worst if clause else ""
    elif named is not None and start is not None and not _describe_day_change(card, named):
        text = _("with “{option}”, no half hour is clearly the worst ({share} over the whole day)")
        clause = text.format(option=named.name, share=_format_shortfall(card, named, SERVICE_LEVEL))
    clause = clause or _describe_shortfall_change(card, named, SERVICE_LEVEL)
    series = context.build_series(
        selection, lambda option: late[option.name], lambda option: labels.get(option.name, "")
    )
    first, last = min(today), max(today) + HALF_HOUR_MIN // 2
    hours = range(60 * (first // 60), last + 1, 60 * math.ceil((last - first) / 60 / _MAX_HOUR_LABELS))
    chart = lay_out_lines(
        _("Customers not served within {target}, by arrival time").format(target=format_target(card)),
        series,
        {hour: format_time(hour) for hour in hours},
        unit="%",
        marks_peaks=True,
        step=HALF_HOUR_MIN,
    )
    finding = _describe_peak(card, start, series[0].label)
    sentence = compose_sentence(finding, clause)
    return ChainPart(
        "waits", _("The waits"), sentence, (chart,), series, note=_add_base(card, selection.note)
    )


def _describe_peak(card: Scorecard, start: int | None, late: str) -> str:
    """Describe the baseline's day and any worst half hour, in which the share ``late`` miss the target."""
    share = _format_shortfall(card, card.baseline, SERVICE_LEVEL)
    target = format_target(card)
    if start is None:
        text = _("No half hour is clearly the worst, and {share} of customers are not served within {target}")
        return text.format(share=share, target=target)
    return _(
        "In the worst half hour, from {time}, {peak} of customers are not served within {target} ({share} "
        "over the whole day)"
    ).format(time=format_time(start), peak=late, share=share, target=target)


def _list_queueing(card: Scorecard) -> Sequence[OptionResult]:
    """Return the results whose service level covers only those who queue, unless an option has nobody."""
    own = card.run.options
    is_known = all(get_mean(each, SERVICE_LEVEL) >= 0 for each in own)
    return own if is_known and card.waits_cover_all_visits else card.options


def _get_share(
    card: Scorecard, option: OptionResult, metric: str, scope: str = "all", name: str = ""
) -> MetricEffect:
    """Return an option's effect on a share, over the same people as in the answer."""
    results = {each.name: each for each in _list_queueing(card)}
    baseline = results.pop(card.baseline.name)
    return compare_options(MetricKey(scope, name, metric), baseline, list(results.values()), card.is_clear)[
        option.name
    ]


def _qualify_change(clause: str, card: Scorecard, option: OptionResult, *keys: MetricKey) -> str:
    """Return a clause on some figures with any doubt of the answer's table, or nothing if that marks none."""
    marks = {read_exact_row(card, key, is_asked=True).classify(option.name) for key in keys} - {""}
    return qualify(clause, is_significant=marks != {"uncertain"}) if marks else ""


def _add_base(card: Scorecard, note: str) -> str:
    """Add whom the service level covers to a chart's note."""
    scope = "half_hour" if _list_queueing(card) is card.run.options else "all"
    return join_sentences([*filter(None, [note]), *explain_bases(card.run.scenario, [SERVICE_LEVEL], scope)])


def _describe_own_peak(
    card: Scorecard, option: OptionResult, start: int, today_start: int | None, late: str
) -> str:
    """Describe an option's own worst half hour, in which the share ``late`` miss the target.

    The result is empty if the option makes no difference, or if it changes only some days.
    """
    names = (card.run.half_hours[each] for each in (start, today_start) if each is not None)
    keys = [MetricKey("half_hour", name, SERVICE_LEVEL) for name in names]
    if _describe_day_change(card, option):
        return ""
    clause = (
        _("with “{option}”, the share is {peak} ({share} over the whole day)")
        if start == today_start
        else _("with “{option}”, the worst half hour is from {time}, at {peak} ({share} over the whole day)")
    ).format(
        option=option.name,
        time=format_time(start),
        peak=late,
        share=_format_shortfall(card, option, SERVICE_LEVEL),
    )
    return _qualify_change(clause, card, option, *keys, MetricKey("all", "", SERVICE_LEVEL))


def _describe_day_change(card: Scorecard, option: OptionResult) -> str:
    """Describe how a what-if option affects waits on the days to which it applies.

    An average over all days would hide this effect.
    """
    day = card.find_day_effect(option)
    if day is None or not day.is_significant:
        return ""
    return _("with “{option}”, the whole day's share {days} goes from {before} to {after}").format(
        option=option.name,
        days=format_days_phrase(card.clip_days(day.key).name),
        before=format_level(day, 1 - day.before),
        after=format_level(day, 1 - day.after),
    )


def _compute_late_by_half_hour(option: OptionResult, names: Mapping[int, str]) -> dict[int, float]:
    """Return the percentage of customers who wait longer than the target, for each half hour.

    The keys are the midpoints of the half hours.
    """
    half_hours = option.by("half_hour")
    visits = [metrics["visits_per_day"].mean for metrics in half_hours.values()]
    return {
        start + HALF_HOUR_MIN // 2: 100 * (1 - half_hours[name][SERVICE_LEVEL].mean)
        for start, name in names.items()
        if name in half_hours
        and half_hours[name]["visits_per_day"].mean > _MIN_VISITS_FRACTION * sum(visits) / len(visits)
        and not math.isnan(half_hours[name][SERVICE_LEVEL].mean)
    }


def _build_waits_by_option(context: ChainContext) -> ChainPart:
    card, selection = context.card, context.select_by_metric(SERVICE_LEVEL)
    bars = []
    for option in (context.baseline, *selection.options):
        effect = _get_share(card, option, SERVICE_LEVEL)
        bars.append(
            Bar(
                translate_name(option.name),
                (("bad", 1 - effect.after), ("good", effect.after)),
                format_level(effect, effect.after),
                _format_shortfall(card, option, SERVICE_LEVEL),
            )
        )
    target = format_target(card)
    chart = BarChart(
        _("Customers by their wait"),
        tuple(bars),
        (
            ("bad", _("not served within {target}").format(target=target)),
            ("good", _("served within {target}").format(target=target)),
        ),
    )
    sentence = compose_sentence(
        _("{share} of customers are not served within {target}").format(
            share=bars[0].left_text, target=target
        ),
        _describe_shortfall_change(card, selection.named, SERVICE_LEVEL),
    )
    return ChainPart("waits", _("The waits"), sentence, bars=chart, note=_add_base(card, selection.note))


def _format_shortfall(card: Scorecard, option: OptionResult, metric: str) -> str:
    """Format the complement of a percentage metric, such as 14% for a service level of 86%.

    The result is rounded like the metric in the recommendation.
    """
    effect = _get_share(card, option, metric)
    return format_level(effect, 1 - effect.after)


def _describe_shortfall_change(card: Scorecard, option: OptionResult | None, metric: str) -> str:
    """Describe how a what-if option changes the share of visits with long waits or unhappy customers."""
    if option is None:
        return ""
    effect = _get_share(card, option, metric)
    if metric == SATISFIED_CASES and card.changes_only_mix(option):
        return _("with “{option}”, only the mix of cases changes").format(option=option.name)
    if metric == SERVICE_LEVEL and (on_its_days := _describe_day_change(card, option)):
        return on_its_days
    clause = (
        _("with “{option}”, that share falls to {share}")
        if effect.gain > 0
        else _("with “{option}”, that share rises to {share}")
    ).format(option=option.name, share=_format_shortfall(card, option, metric))
    return _qualify_change(clause, card, option, effect.key) or describe_no_difference(option)


def _build_feelings(context: ChainContext) -> ChainPart | None:
    """Build the report section on how satisfied customers are with their visits or whole cases."""
    card, metric = context.card, context.card.satisfaction_metric
    if math.isnan(get_mean(context.baseline, metric)):
        return None
    selection, bars = context.select_by_metric(metric), []
    share = _("{share} satisfied")
    finding = _("{share} of visits leave the customer dissatisfied")
    labels = _("dissatisfied"), _("fairly satisfied"), _("very satisfied")
    title = _("How visits felt")
    heading = _("Visits by how the customer felt afterwards")
    if metric == SATISFIED_CASES:
        title = _("How cases felt")
        heading = _("Cases by how the customer felt about the whole")
        finding = _("{share} of cases leave the customer dissatisfied")
    for option in (context.baseline, *selection.options):
        if metric == SATISFIED_CASES and option is not card.baseline and card.changes_only_mix(option):
            bars.append(Bar(translate_name(option.name), (("neutral", 0.0),), _("other mix")))
            continue
        effect = _get_share(card, option, metric)
        satisfied = effect.after
        very = compute_very_satisfied_share(satisfied, get_mean(option, "visit_promoter_score"))
        very = get_mean(option, "very_good_cases_fraction") if metric == SATISFIED_CASES else very
        very = 0.0 if math.isnan(very) else very
        bars.append(
            Bar(
                translate_name(option.name),
                (("bad", 1 - satisfied), ("neutral", satisfied - very), ("good", very)),
                share.format(share=format_level(effect, satisfied)),
                _format_shortfall(card, option, metric),
            )
        )
    chart = BarChart(
        heading,
        tuple(bars),
        (("bad", labels[0]), ("neutral", labels[1]), ("good", labels[2])),
    )
    sentence = compose_sentence(
        finding.format(share=bars[0].left_text),
        _describe_shortfall_change(card, selection.named, metric),
    )
    notes = selection.note, *explain_endings(card.run.scenario, [MetricKey("all", "", metric)])
    return ChainPart("feelings", title, sentence, bars=chart, note=join_sentences(filter(None, notes)))


def _build_word_of_mouth(context: ChainContext) -> ChainPart | None:
    """Compare the numbers of bad and of good stories heard."""
    if not context.card.has_market:
        return None
    told = {
        option.name: (get_mean(option, "told_bad"), get_mean(option, "told_good"))
        for option in context.card.options
    }
    if not any(bad + good > 0 for bad, good in told.values()):
        return None
    bad, good = told[context.baseline.name]
    selection = context.select(
        lambda option: abs(told[option.name][0] - bad) + abs(told[option.name][1] - good)
    )
    bars = []
    for option in (context.baseline, *selection.options):
        its_bad, its_good = told[option.name]
        name = translate_name(option.name)
        bars.append(Bar(name, (("bad", -its_bad), ("good", its_good)), f"{its_good:,.0f}", f"{its_bad:,.0f}"))
    chart = BarChart(
        _("Stories heard {period}").format(period=find_total_period(context.card.run.scenario).describe()),
        tuple(bars),
        (("bad", _("bad stories heard")), ("good", _("good stories heard"))),
    )
    sentence = compose_sentence(state_stories(context.card, selection.named))
    return ChainPart("stories", _("What people told each other"), sentence, bars=chart, note=selection.note)


def _build_retention(context: ChainContext) -> ChainPart | None:
    """Plot the share of the bank's initial customers who remain after each month.

    Small gaps between the what-if options are magnified.
    """
    curves = estimate_retention(context.card.run.metrics).get("", {})
    if context.baseline.name not in curves:
        return None
    by_month = {option.name: option.by_month().get("retained", []) for option in context.card.options}
    today, months = by_month[context.baseline.name], len(by_month[context.baseline.name])
    gaps = {
        name: dict(
            enumerate([0.0, *(count.mean - base.mean for count, base in zip(counts, today, strict=True))])
        )
        for name, counts in by_month.items()
        if name in curves
    }
    selection = context.select(
        lambda option: max(map(abs, gaps.get(option.name, {}).values()), default=math.nan)
    )
    largest_gap = max((abs(gaps[option.name][months]) for option in selection.options), default=0.0)
    lost = today[-1].mean * (1 / curves[context.baseline.name].mean[-1] - 1)
    is_magnified = 1 <= largest_gap < _MIN_VISIBLE_GAP * lost
    series = context.build_series(
        selection,
        lambda option: dict(enumerate((100 * curves[option.name].mean).tolist())),
        lambda option: (
            f"{curves[option.name].mean[-1]:.1%}"
            if option is context.baseline or (largest_gap >= 1 and not is_magnified)
            else ""
        ),
    )
    ticks = label_months(months)
    x_title = _("month")
    title = _("Initial customers who remain")
    charts = [lay_out_lines(title, series, ticks, unit="%", x_title=x_title, reference=100.0)]
    if is_magnified:
        differences = context.build_series(
            selection,
            lambda option: gaps[option.name],
            lambda option: "" if option is context.baseline else format_signed(gaps[option.name][months]),
        )
        title = _("Close-up: customers kept, compared with {baseline}").format(baseline=context.baseline.name)
        charts.append(lay_out_lines(title, differences, ticks, x_title=x_title))
    finding = state_retention(context.card, selection.named)
    sentence = compose_sentence(_add_total(finding, context.card, selection.named))
    return ChainPart("retention", _("Retention"), sentence, tuple(charts), series, note=selection.note)


def _add_total(finding: str, card: Scorecard, option: OptionResult | None) -> str:
    """Add an option's total gain in customers to a finding about the initial customers."""
    if option is None:
        return finding
    kept = split_customers(card, option).get(KEPT)
    total = card.get_effect(option, CUSTOMERS)
    is_changed = read_exact_row(card, total.key).is_changed(option.name)
    if not is_changed or (kept is not None and total.rounded_change == kept.number):
        return finding
    # The first page quotes the total, which would otherwise seem to contradict this number.
    return _("{effect} ({total} customers in all, counting newcomers)").format(
        effect=finding, total=format_change(total)
    )
