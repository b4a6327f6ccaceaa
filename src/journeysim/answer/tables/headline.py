"""The main table of the answer, with one row for each option."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import chain

from journeysim.answer.decision.decide import decide
from journeysim.answer.decision.records import Decision
from journeysim.answer.estimates.comparable_metrics import DAILY_NET_VALUE
from journeysim.answer.estimates.compared_run import ComparedRun
from journeysim.answer.estimates.comparison import (
    ABANDONMENT_RATE,
    CONTACTS,
    CUSTOMERS,
    DAYS_TO_RESOLUTION,
    DAYS_TO_SUCCESS,
    MIN_VISIBLE_SHARE,
    NPV,
    OUTCOME_VALUE,
    SATISFIED_CUSTOMERS,
    SERVED,
    SERVICE_LEVEL,
    SUCCESS_RATE,
    SUCCESSES,
)
from journeysim.answer.estimates.effects import P90_WAIT, SENT_HOME, EffectSize, MetricEffect
from journeysim.answer.estimates.results import MetricKey, OptionResult
from journeysim.answer.estimates.scorecard import COMPLAINT_COST, Scorecard
from journeysim.answer.estimates.uncertainty import MIN_SAMPLES_FOR_PERCENTILES
from journeysim.answer.estimates.workloads import (
    MIN_FREED_SHARE,
    MIN_WORKLOAD_CHANGE,
    STAFF_MINUTES,
    Workload,
)
from journeysim.answer.metric_columns import CALLBACK_WAIT, CALLED_BACK, format_currency
from journeysim.answer.remarks import format_days_phrase
from journeysim.answer.targets import list_target_metrics
from journeysim.answer.wording.figures import (
    UNCERTAIN_MARK,
    choose_cost_scale,
    choose_npv_scale,
    format_effect_cell,
    format_exclusion,
    format_extra_cost,
    format_level,
    format_need,
    format_npv,
    format_one_off_cost,
    format_target,
)
from journeysim.language import _, translate_name
from journeysim.metric_table import METRICS

_MAX_DAY_COLUMNS = _MAX_HOURS_COLUMNS = 2


@dataclass(frozen=True)
class HeadlineColumn:
    """One column of the main results table, with a cell for each what-if option."""

    heading: str  # with the unit of ``numbers``; can contain line breaks
    texts: tuple[str, ...]  # "same" if an option makes no difference, empty if there is no value
    numbers: tuple[float, ...]  # in the unit of the heading; NaN if there is no value
    decimals: int = 0  # decimal places of the numbers
    metric: str = ""  # the metric whose values are shown; empty if the column shows differences
    text_heading: str = ""  # replaces ``heading`` above ``texts`` if these include their unit
    key: MetricKey | None = None  # the result that it shows; None for costs and staff hours
    is_change: bool = False  # whether the options' numbers are differences; the baseline's is still a level
    size: EffectSize = EffectSize.CLEAR  # that of the clearest effect in the column


@dataclass(frozen=True)
class HeadlineTable:
    """The main results table, shown below the recommendation."""

    options: tuple[str, ...]  # option names, one for each row
    columns: tuple[HeadlineColumn, ...]  # the columns to the right of the names
    required: tuple[str, ...] = ()  # the rows that a shortened table keeps, at most three

    @property
    def head(self) -> tuple[str, ...]:
        """The column headings, starting with an empty heading for the option names."""
        return ("", *(column.text_heading or column.heading for column in self.columns))

    @property
    def rows(self) -> tuple[tuple[str, ...], ...]:
        """The cell texts of each row, starting with the option's display label."""
        return tuple(
            zip(map(translate_name, self.options), *(column.texts for column in self.columns), strict=True)
        )

    @property
    def legend(self) -> tuple[str, ...]:
        """Explanations of the symbols used in the results table, without full stops."""
        cells = [text for column in self.columns for text in column.texts]
        entries = (
            (
                _('"rising" marks a duration that keeps growing, because a team is overloaded'),
                _("rising") in cells,
            ),
            (_('"same" means no clear difference'), _("same") in cells),
            (
                _('"?" marks a difference that may be random variation'),
                any(text.endswith(UNCERTAIN_MARK) for text in cells),
            ),
        )
        return tuple(text for text, occurs in entries if occurs)


def build_headline_table(run: ComparedRun) -> HeadlineTable:
    """Return the main results table, with a row for each what-if option.

    The deciding result comes first, then the others by how clearly they change, and money last.
    """
    card, decision = Scorecard(run), decide(run)
    cases = [*_build_outcome_columns(card), *_build_case_columns(card)]
    columns = [*cases, *_build_service_columns(card), *_build_hours_columns(card, decision.discussed)]
    if card.others:
        columns = _arrange_columns(card, decision, columns, cases)
    required = filter(None, (card.baseline.name, decision.discussed, decision.runner_up))
    return HeadlineTable(
        tuple(option.name for option in card.options),
        (*columns, *_build_money_columns(card)),
        tuple(required),
    )


def _arrange_columns(
    card: Scorecard, decision: Decision, columns: list[HeadlineColumn], cases: list[HeadlineColumn]
) -> list[HeadlineColumn]:
    """Sort the columns by what changes. If anything clearly does, drop those of ``cases`` that do not."""
    if any(column.size is EffectSize.CLEAR for column in columns):
        facts = (fact for finding in decision.reasons for fact in finding.iter_facts())
        # The success rate stays, to show that no business is lost.
        kept = {
            SUCCESS_RATE,
            *_list_targets(card),
            *(f.key.metric for f in facts if isinstance(f, MetricEffect)),
        }
        unchanged = [
            each
            for each in cases
            if each.size < EffectSize.SMALL and each.key and each.key.metric not in kept
        ]
        columns = [column for column in columns if column not in unchanged]
    discussed = card.get_result(decision.discussed)
    clear = [
        each
        for each in (card.list_key_effects(discussed) if discussed else ())
        if each.size is EffectSize.CLEAR
    ]
    leading = decision.metric or (max(clear, key=lambda each: each.magnitude).key.metric if clear else None)
    return sorted(columns, key=lambda each: ((each.key or each).metric != leading, -each.size))


def _list_targets(card: Scorecard) -> list[str]:
    """Return the metrics at which any option aims."""
    scenario = card.run.scenario
    targets = (list_target_metrics(option, scenario.baseline_option) for option in scenario.options)
    return [metric for metric in dict.fromkeys(chain(*targets)) if metric in card.baseline.metrics]


def _build_outcome_columns(card: Scorecard) -> Iterator[HeadlineColumn]:
    """Return the columns on the success of cases, such as loan applications, and on the options' own targets.

    There are no columns if the map names no outcomes and no option has a target metric.
    """
    metrics = [SUCCESS_RATE, SUCCESSES, DAYS_TO_SUCCESS] if card.has_outcomes else []
    if open_metrics := card.list_open_case_metrics(*card.options):
        # The number of successes gives way to these columns, unless a sentence may quote it.
        effects = (
            each
            for option in card.others
            for each in (*card.list_key_effects(option), *card.find_success_losses(option))
        )
        is_quoted = not card.others or any(each.key.metric == SUCCESSES for each in effects)
        metrics = [*open_metrics, *(metric for metric in metrics if is_quoted or metric != SUCCESSES)]
    metrics += [OUTCOME_VALUE] if card.has_outcome_values else []
    metrics += _list_targets(card)
    return chain.from_iterable(_build_need_columns(card, each) for each in metrics)


def format_range_heading(simulations: int) -> str:
    """Return the heading for a column that shows the spread of results across simulations.

    The heading is "80% range", or "min to max" if there are few simulations.
    """
    return _("80% range") if simulations >= MIN_SAMPLES_FOR_PERCENTILES else _("min to max")


def _build_case_columns(card: Scorecard) -> Iterator[HeadlineColumn]:
    if not card.has_equal_demand:
        yield _build_customers_column(card)
    by_contacts = filter(card.is_judged_by_contacts, card.others)
    changes_contacts = any(card.get_effect(option, CONTACTS).is_significant for option in by_contacts)
    if card.has_multi_contact_cases and (changes_contacts or not card.has_outcomes):
        yield from _build_need_columns(card, CONTACTS)
    if card.has_multi_contact_cases and not card.has_outcomes and not card.has_market:
        yield from _build_need_columns(card, DAYS_TO_RESOLUTION)


def _build_need_columns(card: Scorecard, metric: str) -> Iterator[HeadlineColumn]:
    """Yield a metric's column for each need that the options change, or else its overall column."""
    for key in card.list_shown_keys(metric):
        column = _build_metric_column(card, metric, key.scope, key.name)
        yield column if key.of_all else _label_column(column, key, format_need(key.name))


def _label_column(column: HeadlineColumn, key: MetricKey, label: str) -> HeadlineColumn:
    """Return a column whose heading ends with the days or the need that it covers."""
    return replace(
        column,
        heading=f"{column.heading}\n{label}",
        text_heading=f"{column.text_heading}\n{label}",
        metric=f"{key.scope}/{key.name}/{key.metric}",
    )


def _build_service_columns(card: Scorecard) -> Iterator[HeadlineColumn]:
    """Yield the results table's columns for waiting and satisfaction.

    Some columns are omitted if the table is about cases.
    """
    is_about_cases = card.has_outcomes or (card.has_multi_contact_cases and card.has_market)
    if SERVICE_LEVEL in card.baseline.metrics and (
        not is_about_cases or _has_significant_effect(card, SERVICE_LEVEL)
    ):
        yield _build_metric_column(card, SERVICE_LEVEL)
    yield from _build_day_columns(card)
    if _is_ever_nonzero(card, SENT_HOME):
        yield _build_metric_column(card, SENT_HOME)
    if card.has_market:
        yield _build_metric_column(card, SATISFIED_CUSTOMERS)
        yield _build_metric_column(card, CUSTOMERS)
        return
    unserved = _choose_unserved_metric(card)
    if unserved and (not card.has_outcomes or _has_significant_effect(card, unserved)):
        yield _build_metric_column(card, unserved)
    yield from _build_callback_columns(card)
    if not card.has_multi_contact_cases and not card.has_outcomes:
        yield _build_metric_column(card, P90_WAIT)
    yield _build_metric_column(card, card.satisfaction_metric)


def _build_callback_columns(card: Scorecard) -> Iterator[HeadlineColumn]:
    """Yield the share of customers who are called back and their mean wait, if any option has callbacks."""
    if not _is_ever_nonzero(card, CALLED_BACK.metric):
        return
    for column, default, form in ((CALLED_BACK, 0.0, "{:.0f}%"), (CALLBACK_WAIT, math.nan, "{:.0f}")):
        estimates = (option.metrics.get(column.metric) for option in card.options)
        numbers = tuple(each.mean * column.factor if each and each.n else default for each in estimates)
        texts = tuple("" if math.isnan(number) else form.format(number) for number in numbers)
        heading = column.heading_in()
        key, plain = MetricKey("all", "", column.metric), heading.removesuffix("%").rstrip()
        yield HeadlineColumn(heading, texts, numbers, 0, column.metric, plain, key)


def _choose_unserved_metric(card: Scorecard) -> str:
    """Choose the metric with which the results table reports unserved customers.

    The choice is abandonment, the share served, or none.
    """
    has_other_cause = any(
        card.count_extra_unserved(option)
        and card.get_effect(option, ABANDONMENT_RATE).size is EffectSize.SAME
        for option in card.others
    )
    if (
        has_other_cause
        or _is_ever_nonzero(card, "balked_fraction")
        or _is_ever_nonzero(card, "rejected_fraction")
    ):
        return SERVED
    return ABANDONMENT_RATE if _is_ever_nonzero(card, ABANDONMENT_RATE) else ""


def _build_day_columns(card: Scorecard) -> Iterator[HeadlineColumn]:
    """Yield table columns with the service level on the days when it changes most.

    Only significant changes count.
    """
    effects = [
        effect for effect in map(card.find_day_effect, card.others) if effect and effect.is_significant
    ]
    keys = dict.fromkeys(effect.key for effect in sorted(effects, key=lambda effect: -effect.magnitude))
    for key in [*keys][:_MAX_DAY_COLUMNS]:
        column = _build_metric_column(card, SERVICE_LEVEL, key.scope, key.name)
        # Without the years, a range of dates is no wider than the numbers of other columns.
        days = (
            re.sub(r"\d{4}-(?=\d\d-\d\d)", "", key.name) if ".." in key.name else format_days_phrase(key.name)
        )
        yield _label_column(column, key, days)


def _build_hours_columns(card: Scorecard, discussed: str | None) -> Iterator[HeadlineColumn]:
    """Yield the hours of the group that the discussed option changes most, and of any that others relieve."""
    groups = {
        option.name: {work.name: work for work in card.get_workloads(option) if work.kind == "staff"}
        for option in card.others
    }
    changed = sorted(
        (
            (name != discussed, -abs(work.hours.change), name, work)
            for name, by_group in groups.items()
            for work in by_group.values()
            if STAFF_MINUTES in work.significant_metrics
            and work.hours.relative_change >= MIN_FREED_SHARE
            and (name == discussed or work.hours.change < 0)
        ),
        key=lambda entry: entry[:2],
    )
    by_option: dict[str, Workload] = {}
    for *_rank, name, work in changed:
        by_option.setdefault(name, work)
    largest = {work.name: work for work in by_option.values()}
    for group, work in [*largest.items()][:_MAX_HOURS_COLUMNS]:
        cells = {card.baseline.name: (f"{work.hours.before:,.0f}", work.hours.before)}
        for name, by_group in groups.items():
            own = by_group.get(group)
            is_same = (
                own is None
                or STAFF_MINUTES not in own.significant_metrics
                or own.hours.relative_change < MIN_WORKLOAD_CHANGE
            )
            hours = 0.0 if own is None else own.hours.after
            cells[name] = _("same") if is_same else f"{hours:,.0f}", hours
        texts, numbers = zip(*(cells[option.name] for option in card.options), strict=True)
        heading = _("hours worked\na year by\n{group}").format(group=format_need(group))
        yield HeadlineColumn(heading, texts, numbers, metric=STAFF_MINUTES)


def _mark_as_change(column: HeadlineColumn, card: Scorecard) -> HeadlineColumn:
    """Return a column of differences with a heading, and a cell for the baseline, that say so."""
    if not card.others:
        return column
    texts = (
        _("from {level}").format(level=text) if option is card.baseline and text else text
        for option, text in zip(card.options, column.texts, strict=True)
    )
    heading = _("{heading}\n(change)").format(heading=column.heading.rstrip())
    return replace(column, heading=heading, text_heading=heading, texts=tuple(texts), is_change=True)


def _build_money_columns(card: Scorecard) -> Iterator[HeadlineColumn]:
    if any(map(card.compute_total_cost, card.options)):
        yield _mark_as_change(_build_cost_column(card), card)
    if card.has_market and any(card.get_effect(each, COMPLAINT_COST).after > 0 for each in card.options):
        yield _build_metric_column(card, COMPLAINT_COST)
    if any(map(card.compute_one_off_cost, card.others)):
        heading = _("one-off cost\n{unit}").format(unit=format_currency(card.currency))
        numbers = tuple(
            math.nan if each is card.baseline else card.compute_one_off_cost(each) for each in card.options
        )
        texts = tuple(format_one_off_cost(card, each) for each in card.options)
        yield HeadlineColumn(heading, texts, numbers, is_change=True)
    if card.uses_npv and card.others:
        yield _build_npv_column(card)
    elif card.has_outcome_values and not card.has_market:
        yield _build_metric_column(card, DAILY_NET_VALUE)


def _is_ever_nonzero(card: Scorecard, metric: str) -> bool:
    return any(
        option.metrics[metric].mean >= MIN_VISIBLE_SHARE
        for option in card.options
        if metric in option.metrics
    )


def _has_significant_effect(card: Scorecard, metric: str) -> bool:
    return any(card.get_effect(option, metric).is_significant for option in card.others)


def _build_metric_column(card: Scorecard, metric: str, scope: str = "all", name: str = "") -> HeadlineColumn:
    display, texts, numbers = METRICS[metric], [], []
    size = EffectSize.SAME
    for option in card.options:
        effect = card.get_effect(option, metric, scope, name)
        is_rising, was_rising = (card.is_rising(each, effect.key) for each in (option, card.baseline))
        size = size if is_rising and was_rising else max(size, effect.size)
        if is_rising:
            texts.append(_("rising"))
            numbers.append(math.nan)
            continue
        is_plain = option is card.baseline or was_rising
        texts.append(format_level(effect, effect.after) if is_plain else format_effect_cell(effect))
        if option is card.baseline or not display.is_shown_as_change:
            numbers.append(effect.after * display.factor)
        else:
            numbers.append(0.0 if effect.size is EffectSize.SAME else effect.after - effect.before)
    heading = display.heading.format(target=format_target(card), unit=format_currency(card.currency))
    decimals = card.get_effect(card.baseline, metric, scope, name).decimals
    if metric == COMPLAINT_COST:
        heading = _("annual cost of\ncomplaints\n{unit}").format(unit=format_currency(card.currency))
    column = HeadlineColumn(
        f"{heading} %" if display.is_share else heading,
        tuple(texts),
        tuple(numbers),
        decimals,
        "" if display.is_shown_as_change else metric,
        text_heading=heading,
        key=MetricKey(scope, name, metric),
        size=size,
    )
    return _mark_as_change(column, card) if display.is_shown_as_change else column


def _build_customers_column(card: Scorecard) -> HeadlineColumn:
    numbers = tuple(map(card.count_customers, card.options))
    baseline_text = f"{card.count_customers(card.baseline):,.0f}"

    def format_cell(option: OptionResult, number: float) -> str:
        if math.isnan(number):
            # Some customers visit more than once, so visits are not a count of customers.
            return ""
        after = f"{number:,.0f}"
        return after if option is card.baseline or after != baseline_text else _("same")

    heading = _("customers\nper week") if card.cost_period == "week" else _("customers\nper day")
    return HeadlineColumn(
        heading, tuple(map(format_cell, card.options, numbers)), numbers, metric="visits_per_day"
    )


def _build_cost_column(card: Scorecard) -> HeadlineColumn:
    factor, decimals, unit = choose_cost_scale(card)
    heading = {
        "year": _("annual cost\n{unit}"),
        "week": _("weekly cost\n{unit}"),
        "day": _("daily cost\n{unit}"),
    }[card.cost_period]
    total = card.compute_total_cost(card.baseline) * factor
    texts = tuple(
        f"{total:,.{decimals}f}" if option is card.baseline else format_extra_cost(card, option) or _("same")
        for option in card.options
    )
    numbers = tuple(
        total if option is card.baseline else card.compute_extra_cost(option) * factor
        for option in card.options
    )
    return HeadlineColumn(heading.format(unit=unit), texts, numbers, decimals)


def _build_npv_column(card: Scorecard) -> HeadlineColumn:
    factor, decimals, unit = choose_npv_scale(card)
    texts, numbers = [], []
    for option in card.options:
        exclusion = card.exclusions.get(option.name)
        if option is card.baseline or not card.has_npv(option):
            texts.append("" if exclusion is None else format_exclusion(exclusion))
            numbers.append(math.nan)
            continue
        npv = format_npv(card, option)
        ranged = _("{middle} ({low} to {high})").format(middle=npv.mean, low=npv.low, high=npv.high)
        texts.append(npv.mean if npv.is_point else ranged)
        numbers.append(card.get_gain_distribution(option).mean * factor)
    heading = _("3-year NPV\n({range})\n{unit}").format(
        range=format_range_heading(card.baseline.replications), unit=unit
    )
    key = MetricKey("all", "", NPV)
    return HeadlineColumn(heading, tuple(texts), tuple(numbers), decimals, key=key, is_change=True)
