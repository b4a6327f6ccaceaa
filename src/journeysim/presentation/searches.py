"""The output of ``journeysim optimise``, ``journeysim best`` and ``journeysim sensitivity``.

For ``optimise`` and ``sensitivity``, ``--details`` prints the full tables below the answer.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from journeysim.answer.decision.assessment import find_payoff
from journeysim.answer.decision.records import Terms
from journeysim.answer.estimates.comparison import NPV
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.metric_columns import (
    MISSING_CELL,
    MetricColumn,
    amount,
    choose_decimals,
    choose_money_unit,
    format_difference,
    format_number,
)
from journeysim.answer.recommendation import describe_simulated_days, list_map_warnings
from journeysim.answer.remarks import format_horizon, warn_few_replications
from journeysim.answer.tables.bases import explain_bases
from journeysim.answer.wording.figures import format_exclusion, format_range_heading, format_signed
from journeysim.answer.wording.sentences import phrase_findings
from journeysim.errors import format_report_hint
from journeysim.journey.yaml.key_names import to_current_path
from journeysim.language import (
    _,
    get_language,
    join_sentences,
    lazy_format,
    translate_lazy,
    translate_name,
    translate_plural,
)
from journeysim.language.illustration import mark_illustration
from journeysim.metric_table import METRICS
from journeysim.scenario.scenario import Scenario
from journeysim.search import (
    End,
    Gain,
    Golden,
    Selected,
    Sensitivity,
    Spending,
    Swing,
    Unknown,
    budget_answer,
    golden_answer,
    metric_column,
    sensitivity_answer,
    sign_of,
    unit_text,
    value_text,
)
from journeysim.search.budget import label_change
from journeysim.search.central_values import is_centred
from journeysim.search.findings import find_other_candidates
from journeysim.search.sensitivity_analysis import CALIBRATED, SkippedParameter
from journeysim.statistics import CONFIDENCE, to_interval_tuple
from journeysim.utils.text_tables import DataTable, format_labelled, wrap_text

_MAX_ROWS = 10
"""The maximum number of rows in the table below an answer. ``--details`` prints all rows."""
_MAX_UNCERTAIN_PARAMETERS = 4
"""The maximum number of uncertain parameters listed below an answer. Each takes two lines."""


def format_page(
    scenario: str,
    question: str,
    answer: str,
    table: DataTable,
    omitted: int,
    notes: Mapping[str, Sequence[str]],
    second_table: list[str] | None = None,
) -> str:
    """Lay out the question, conclusion, table and notes of an analysis for the terminal.

    The style is that of the ``run`` command's output.

    Parameters
    ----------
    omitted : the number of rows that were left out of the table.
    notes : the texts printed below the table, by label.
    second_table : the lines of an optional second table.
    """
    more = [_("and {n} more").format(n=omitted)] if omitted > 0 else []
    below = [line for label, texts in notes.items() for line in format_labelled(label, texts)]
    above = [translate_name(scenario), *wrap_text(question, "")]
    parts = [
        above,
        format_labelled(_("Answer"), [mark_illustration(answer)]),
        [*table.format_lines(), *more] if table.rows else [],
    ]
    parts += [second_table or [], below]
    return "\n\n".join("\n".join(part) for part in parts if part)


def _describe_saved_folders(folders: Iterable[Path | None]) -> list[str]:
    """Return a ``run saved in ...`` message for each folder of simulation results."""
    return [_("run saved in {folder}").format(folder=folder) for folder in folders if folder is not None]


def _format_run_count(scenario: Scenario) -> str:
    count = scenario.replications
    return translate_plural(
        "{runs} simulation of {span}", "{runs} simulations of {span}", max(count, 2)
    ).format(runs=count, span=format_horizon(scenario))


def format_golden(result: Golden, *, has_details: bool = False) -> str:
    """Format the result of a search for the most profitable small improvement to a branch.

    This output of ``optimise`` gives the best improvement and a table of the top candidates.
    """
    scenario = result.screening.scenario
    money = f"\n{result.currency}" if result.currency else ""
    rows = [[_label_improvement(gain), *_format_npv_and_cost(gain)] for gain in result.ranking[:_MAX_ROWS]]
    runs = _("{n} small improvements, {runs} each").format(
        n=len(result.ranking), runs=_format_run_count(scenario)
    )
    if result.fresh is not None:
        confirmation = (
            _("{runs}; the top {best} retested in {n} new simulations with resampled assumptions")
            if scenario.draws_worlds
            else _("{runs}; the top {best} retested in {n} new simulations")
        )
        count = result.fresh.scenario.replications
        runs = confirmation.format(runs=runs, best=len(result.confirmed), n=count)
    folders = [run.folder for run in (result.screening, result.fresh) if run is not None]
    notes = {
        _("Based on"): [
            runs,
            *list_map_warnings(scenario),
            *filter(
                None,
                [warn_few_replications(scenario.replications), describe_simulated_days(result.screening)],
            ),
            _("the cost of each improvement is an assumption: enter your own with --cost"),
        ],
        _("Next steps"): [
            *([] if has_details else [_("add --details to see all improvements and the assumed costs")]),
            *_describe_saved_folders(folders),
        ],
    }
    question = _("Which small improvement to {baseline} gives the best return on its cost?").format(
        baseline=scenario.baseline
    )
    head = ("", _("3-year\nNPV") + money, _("annual\ncost") + money, _("NPV per unit\nof cost"))
    table = DataTable("", head, rows)
    omitted = len(result.ranking) - len(rows)
    return format_page(result.scenario, question, golden_answer(result), table, omitted, notes)


def _label_improvement(gain: Gain) -> str:
    improvement = gain.notch
    return _("{part}: {option}").format(part=improvement.where, option=improvement.detail)


def _format_npv_and_cost(gain: Gain) -> Iterator[str]:
    npv, cost, ratio = gain.worth.difference, gain.notch.cost_per_year, gain.worth_per_cost
    is_insignificant = not sign_of(npv) and not math.isnan(npv.low)
    yield _("no clear difference") if is_insignificant else amount(npv.difference)
    for number in (cost, ratio):
        yield MISSING_CELL if number is None or math.isnan(number) else amount(number)


def format_golden_tables(result: Golden) -> str:
    """Format the detailed results of a search for profitable improvements.

    ``optimise --details`` prints them: the full ranking, the confirmation run and the assumed costs.
    """
    parts = [_format_golden_heading(result), _format_golden_table(result, _("Screening"), result.ranking)]
    if result.confirmed and result.fresh is not None:
        title = _("The best improvements, retested in {n} new simulations").format(
            n=result.fresh.scenario.replications
        )
        parts.append(_format_golden_table(result, title, result.confirmed))
    parts += [_format_golden_notes(result), [*_format_assumed_costs(result)]]
    return "\n\n".join("\n".join(part) for part in parts)


def _format_golden_heading(result: Golden) -> list[str]:
    scenario = result.screening.scenario
    count = scenario.replications
    return wrap_text(
        _(
            "{scenario}: best improvement to {baseline}. {n} small improvements, {count} simulations of "
            "{span} with the same customers in every option, random seed {seed}; differences from "
            "{baseline}"
        ).format(
            scenario=result.scenario,
            baseline=scenario.baseline,
            n=len(result.ranking),
            count=count,
            span=format_horizon(scenario),
            seed=scenario.seed,
        ),
        "",
    )


def _format_golden_table(result: Golden, title: str, gains: tuple[Gain, ...]) -> list[str]:
    head = (
        _("improvement"),
        _("3-year NPV\n({range})\n{unit}").format(
            range=format_range_heading(gains[0].replications), unit=result.currency
        ),
        _("annual\nnet value"),
        _("annual\ncost"),
        _("NPV per unit\nof cost"),
        _("clear\ndifference"),
    )
    return DataTable(title, head, [_format_golden_row(gain) for gain in gains]).format_lines()


def _format_golden_row(gain: Gain) -> list[str]:
    cost, ratio = gain.notch.cost_per_year, gain.worth_per_cost
    mean, low, high = map(format_signed, gain.spread)
    return [
        _label_improvement(gain),
        _("{middle} ({low} to {high})").format(middle=mean, low=low, high=high),
        MISSING_CELL if cost is None else amount(gain.net_value.difference.difference),
        MISSING_CELL if cost is None else amount(cost),
        MISSING_CELL if ratio is None or math.isnan(ratio) else amount(ratio),
        _("yes") if gain.worth.real else _("no"),
    ]


def _format_golden_notes(result: Golden) -> list[str]:
    order = (
        _("3-year NPV per unit of annual cost")
        if result.by_cost
        else _("3-year NPV, because no cost is known")
    )
    ranked = _(
        "Ranked by {order}. Improvements whose confidence interval is above 0 come first, then others with "
        "a positive estimate, then the rest. A clear difference means a Holm-adjusted p < 0.05 across the "
        "table. The best of many estimates tends to be too high, so rely on the figures from the new "
        "simulations."
    )
    lines = wrap_text(ranked.format(order=order), "")
    if any(gain.notch.cost_per_year is None for gain in result.ranking) and result.by_cost:
        lines += wrap_text(
            _("A cost is unknown if none of the map's staff serve there, or if they have no cost_per_hour."),
            "",
        )
    improvements = {gain.notch.where: gain.notch for gain in result.ranking}
    touchpoints = [
        _("{name} ({detail})").format(
            name=where, detail=_(", ").join(map(translate_name, improvement.touches))
        )
        for where, improvement in improvements.items()
        if improvement.touches != (improvement.place,)
    ]
    if touchpoints:
        places = _("Touchpoints of each staff group and queue: {places}.")
        lines += wrap_text(places.format(places=_("; ").join(touchpoints)), "")
    return lines


def _format_assumed_costs(result: Golden) -> Iterator[str]:
    yield _("Assumed annual costs (override with --cost LEVER=VALUE)")
    for name, rule in result.costs.items():
        if rule.is_share:
            line = _("{setting} of the annual cost of the staff who serve there ({meaning})")
        elif name.startswith("conditions"):
            line = _("{setting} a year per queue ({meaning})")
        else:
            line = _("{setting} a year ({meaning})")
        yield "  " + line.format(setting=f"{name}={rule.text}", meaning=_(rule.meaning))


def _build_metric_column(
    metric: str, scenario: Scenario, values: Iterable[float], half_widths: Iterable[float]
) -> MetricColumn:
    """Return the display format of a metric's table column, with the unit as its heading.

    Shares are shown as percentages, and money in a unit that suits its magnitude.

    Parameters
    ----------
    values, half_widths : the values to display and the half-widths of their confidence intervals.
    """
    column = metric_column(metric)
    unit = "%" if METRICS[metric].unit == "share" else ""
    if metric.endswith("_min"):
        unit = _("min")
    if METRICS[metric].is_money:
        currency = scenario.baseline_option.journey.currency
        factor, unit = choose_money_unit(max(map(abs, values), default=0.0), currency)
        column = replace(column, factor=factor)
    return replace(
        column, heading=unit, decimals=choose_decimals([half * column.factor for half in half_widths])
    )


def format_selection(result: Selected) -> str:
    """Format the output of the ``best`` command, which picks the best what-if option.

    The output has the chosen option, a table of all options and the guarantee.
    """
    means = [candidate.mean for candidate in result.candidates]
    # A precision of 10% of the indifference zone is enough.
    column = _build_metric_column(result.metric, result.scenario, means, [result.rule.lead / 10])
    rows = [
        [
            _("{option} (chosen)").format(option=candidate.name)
            if candidate.name == result.best
            else candidate.name,
            format_number(candidate.mean * column.factor, column.decimals),
            format_exclusion(candidate.excluded)
            if candidate.excluded is not None
            else _("not eliminated")
            if candidate.eliminated_at is None
            else _("eliminated after {n}").format(n=candidate.eliminated_at),
        ]
        for candidate in result.candidates
    ]
    table = DataTable("", ("", "\n".join(filter(None, (_("mean"), column.heading))), _("simulations")), rows)
    confirmation = (
        _(
            "the figures in the answer come from {n} new simulations with resampled assumptions, because "
            "the best of many estimates tends to look better than it is"
        )
        if result.scenario.draws_worlds
        else _(
            "the figures in the answer come from {n} new simulations, because the best of many estimates "
            "tends to look better than it is"
        )
    )
    notes = {
        _("Based on"): [
            result.guarantee,
            confirmation.format(n=result.fresh.scenario.replications),
            *list_map_warnings(result.scenario),
            *(note.removesuffix(_(".")) for note in explain_bases(result.scenario, [result.metric])),
            *filter(None, [describe_simulated_days(result.fresh)]),
        ],
        _("Next steps"): _describe_saved_folders([result.folder, result.fresh.folder]),
    }
    question = (
        _("Which of {n} options has the smallest {what}?")
        if result.rule.smallest
        else _("Which of {n} options has the largest {what}?")
    )
    what = METRICS[result.metric].phrases[get_language()].removeprefix("the ")
    question = question.format(n=len(rows), what=what)
    return format_page(result.scenario.name, question, _describe_choice(result, column), table, 0, notes)


def _describe_estimate(result: Selected, column: MetricColumn) -> str:
    """Describe the chosen option's result in the new simulations. An NPV is worded as `run` words it."""
    card = Scorecard(result.fresh)
    if result.metric == NPV and card.uses_npv and card.others:
        return "".join(phrase_findings([find_payoff(card, card.others[0])], Terms.of(result.fresh.scenario)))
    if result.metric == NPV and not card.others:
        return _("Keep {baseline}").format(baseline=result.best) + _(".")
    value, gap = result.estimate, result.versus_baseline
    ends = [f"{end * column.factor:,.{column.decimals}f}" for end in (value.mean, value.low, value.high)]
    unit = f" {column.heading}".replace(" %", "%").rstrip()
    text = _("{option}, with {value} ({low} to {high})").format(
        option=result.best, value=f"{ends[0]}{unit}", low=ends[1], high=ends[2]
    )
    if gap is not None:
        change, *ends = (
            format_signed(end * column.factor, column.decimals) for end in to_interval_tuple(gap.difference)
        )
        against = (
            _("{choice}: {change} percentage points ({low} to {high}) compared with {baseline}")
            if column.heading == "%"
            else _("{choice}: {change} ({low} to {high}) compared with {baseline}")
        )
        baseline = result.scenario.baseline
        text = against.format(choice=text, change=change, low=ends[0], high=ends[1], baseline=baseline)
    return text + _(".")


def _describe_choice(result: Selected, column: MetricColumn) -> str:
    others = phrase_findings(find_other_candidates(result), Terms.of(result.scenario))
    return join_sentences([_describe_estimate(result, column), *others])


def format_sensitivity(result: Sensitivity, pictures: Sequence[Path], *, has_details: bool = False) -> str:
    """Format a sensitivity analysis as its conclusion and its most influential parameters."""
    influential = [swing for swing in result.swings if swing.sure]
    changes = [end.change for swing in influential for end in swing.ends]
    half_widths = [(change.high - change.low) / 2 for change in changes]
    sizes = [change.difference for change in changes]
    column = _build_metric_column(result.metric, result.scenario, sizes, half_widths)
    rows = [
        [
            swing.title,
            translate_lazy(swing.middle),
            *_format_endpoint(swing.low, column),
            *_format_endpoint(swing.high, column),
        ]
        for swing in influential
    ]
    unit = column.heading.replace("%", _("points")).split()
    change = "\n".join((_("changes by"), *unit))
    head = ("", _("current value"), _("changed to"), change, _("or to"), change)
    runs = (
        _("{n} assumptions varied one at a time around central values, {runs} each")
        if is_centred(result.run.scenario)
        else _("{n} assumptions varied one at a time, {runs} each")
    ).format(n=len(result.swings), runs=_format_run_count(result.run.scenario))
    small_sample_warning = warn_few_replications(result.run.scenario.replications, result.run.recorded_days)
    notes = {
        _("Based on"): [
            runs,
            *(_describe_left_out(each) for each in result.left_out if each.reason == CALIBRATED),
            *list_map_warnings(result.scenario),
            *filter(None, [small_sample_warning, describe_simulated_days(result.run)]),
        ],
        _("Next steps"): [
            *([] if has_details else [_("add --details to see all assumptions, with confidence intervals")]),
            *(_("chart saved in {path}").format(path=path) for path in pictures),
            *_describe_saved_folders([result.run.folder]),
        ],
    }
    table = DataTable("", head, rows[:_MAX_ROWS])
    return format_page(
        result.scenario.name,
        format_sensitivity_question(result),
        sensitivity_answer(result),
        table,
        len(rows) - _MAX_ROWS,
        notes,
        _format_uncertainty_table(result, _MAX_UNCERTAIN_PARAMETERS),
    )


def _describe_left_out(skipped: SkippedParameter) -> str:
    return _("{part}: {option}").format(
        part=skipped.title, option=translate_lazy(lazy_format(skipped.reason))
    )


def format_sensitivity_question(result: Sensitivity) -> str:
    """Return the question that a sensitivity analysis answers, for use as a title."""
    what = METRICS[result.metric].phrases[get_language()]
    if result.option:
        return _("What does the effect of {option} on {what} depend on?").format(
            option=result.option, what=what
        )
    return _("What does {what} depend on?").format(what=what)


def _format_uncertainty_table(result: Sensitivity, limit: int | None = None) -> list[str]:
    """Format a table that shows how each uncertain parameter changes the result.

    The result is empty if the scenario samples no parameters.
    """
    if result.unknowns is None:
        return []
    uncertainty, parameters = result.unknowns, result.unknowns.numbers[:limit]
    means = [half.mean for parameter in parameters for half in (parameter.low, parameter.high)]
    column = _build_metric_column(result.metric, result.scenario, means, [uncertainty.chance / 2])
    rows = []
    for parameter in parameters:
        cells = [_(parameter.what)]
        for half in (parameter.low, parameter.high):
            value = half.mean * column.factor
            text = (
                format_signed(value, column.decimals)
                if result.option
                else format_number(value, column.decimals)
            )
            factor = "× " if parameter.path.startswith("map.") else ""
            span = _("{low} to {high}").format(low=f"{half.least:.2g}", high=f"{half.most:.2g}")
            cells += [f"{factor}{span}", text]
        rows += [cells, [f"  {_suggest_measurement(parameter)}", *[""] * 4]]
    unit = "\n".join(column.heading.split())
    title = _("Uncertain assumptions: mean result of the {n} simulations, split by low and high values")
    lines = DataTable(
        title.format(n=uncertainty.worlds), ("", _("low"), unit, _("high"), unit), rows
    ).format_lines()
    gap = f"{uncertainty.chance * column.factor:,.{column.decimals}f} {column.heading}".rstrip()
    remark = _(
        "A gap of less than {gap} between low and high may be random variation. This applies to {n} of the "
        "{numbers} assumptions."
    ).format(gap=gap, n=uncertainty.within_chance, numbers=len(uncertainty.numbers))
    # Drop the empty line that follows an over-long label in a row without numbers.
    return [*filter(None, lines), *wrap_text(remark, "")]


def _suggest_measurement(parameter: Unknown) -> str:
    """Return advice on how a bank can measure or enter an uncertain parameter."""
    if not parameter.setting:
        return _("{path}, which a bank cannot measure directly").format(
            path=to_current_path(parameter.path, "Behaviour")
        )
    how = _("enter it: {setting}") if parameter.setting.startswith("--") else _("measure it: {setting}")
    return how.format(setting=parameter.setting)


def _format_endpoint(end: End | None, column: MetricColumn) -> tuple[str, str]:
    """Format a parameter's value at one end of its range and the resulting change in the metric."""
    if end is None:
        return MISSING_CELL, MISSING_CELL
    value = translate_lazy(end.text)
    if not sign_of(end.change):
        return value, _("no clear change")
    return value, format_signed(end.change.difference * column.factor, column.decimals)


def format_sensitivity_tables(result: Sensitivity) -> str:
    """Format the detailed results of a sensitivity analysis as tables."""
    parts = [_format_sensitivity_heading(result)]
    influential = [swing for swing in result.swings if swing.most > 0]
    if influential:
        parts.append(_format_sensitivity_table(result, influential) + _format_sensitivity_notes(result))
    parts.append(_format_uncertainty_table(result))
    no_effect = [swing.title for swing in result.swings if swing.most == 0]
    if no_effect:
        nothing = _("No effect at either end of the range: {numbers}.")
        parts.append(wrap_text(nothing.format(numbers=_(", ").join(no_effect)), ""))
    if result.left_out:
        parts.append(
            [_("Could not be varied:"), *(f"  {_describe_left_out(each)}" for each in result.left_out)]
        )
    if result.never:
        parts.append(wrap_text(_("Never varied: {numbers}.").format(numbers=_("; ").join(result.never)), ""))
    return "\n\n".join("\n".join(part) for part in parts if part)


def _format_sensitivity_heading(result: Sensitivity) -> list[str]:
    column, scenario = metric_column(result.metric), result.run.scenario
    what = result.metric
    if result.option:
        what = _("the difference in {metric} between {option} and {baseline}").format(
            option=result.option, baseline=result.scenario.baseline, metric=result.metric
        )
    unit = _(unit_text(column, difference=bool(result.option)) or " ").rstrip()
    heading = (
        _(
            "{scenario}: {what} is {value} with the current values. {n} assumptions varied one at a time, "
            "{count} simulations with the same customers in every option, random seed {seed}"
        )
        if result.scenario.baseline_option.market is None
        else _(
            "{scenario}: {what} is {value} with the current values. {n} assumptions varied one at a time, "
            "{count} simulations of {span} with the same customers in every option, random seed {seed}"
        )
    )
    return wrap_text(
        heading.format(
            scenario=result.scenario.name,
            what=what,
            value=f"{value_text(result.middle, column)} {unit}".rstrip(),
            n=len(result.swings),
            count=scenario.replications,
            span=format_horizon(result.scenario),
            seed=scenario.seed,
        ),
        "",
    )


def _format_sensitivity_table(result: Sensitivity, influential: list[Swing]) -> list[str]:
    column = metric_column(result.metric)
    unit = unit_text(column, difference=True)
    head = (
        _("assumption varied"),
        _("current value"),
        _("range"),
        _("change at\nits low end") + (", %" if unit else ""),
        _("change at\nits high end") + (", %" if unit else ""),
    )
    rows = [
        [
            swing.title,
            translate_lazy(swing.middle),
            _format_range(swing),
            *(_format_change(end, column) for end in (swing.low, swing.high)),
        ]
        for swing in influential
    ]
    return DataTable(_("Assumptions with the largest effect"), head, rows).format_lines()


def _format_range(swing: Swing) -> str:
    """Format a parameter's low and high values, marking with ``!`` any value cut off at a limit."""
    ends = (swing.low, swing.high)
    return " .. ".join(
        MISSING_CELL if end is None else translate_lazy(end.text) + "!" * end.clipped for end in ends
    )


def _format_change(end: End | None, column: MetricColumn) -> str:
    return MISSING_CELL if end is None else format_difference(end.change, column, "*" if end.real else " ")


def _format_sensitivity_notes(result: Sensitivity) -> list[str]:
    is_share = METRICS[result.metric].unit == "share"
    text = (
        _(
            "± {confidence} confidence interval of the paired change, in percentage points; * clear "
            "difference even after Holm's correction for multiple comparisons (p < 0.05)"
        )
        if is_share
        else _(
            "± {confidence} confidence interval of the paired change; * clear difference even after Holm's "
            "correction for multiple comparisons (p < 0.05)"
        )
    ).format(confidence=f"{CONFIDENCE:.0%}")
    if any(end.clipped for swing in result.swings for end in swing.ends):
        text += _("; ! the range was cut at the limit of valid values")
    return wrap_text(text, "")


def format_budget(result: Spending) -> str:
    """Format the result of a budget search, listing the chosen changes by return on cost.

    This is the output of ``optimise --budget``, which starts with the answer.
    """
    money = f"\n{result.currency}" if result.currency else ""
    rows = [
        [
            f"{label_change(result, step.change)}{' *' if step.change.cost_is_assumed else ''}",
            amount(step.cost - before),
            format_signed(step.gain.difference),
        ]
        for step, before in zip(result.purchases, (0.0, *(step.cost for step in result.steps)), strict=False)
    ]
    head = (
        _("In order of priority"),
        _("annual\ncost") + money,
        _("{unit},\ncumulative").format(unit=result.unit),
    )
    tried = translate_plural(
        "{n} combination of changes, {runs} simulations each",
        "{n} combinations of changes, {runs} simulations each",
        result.tried,
    )
    basis, folder = [tried.format(n=result.tried, runs=result.scenario.replications)], None
    basis += list_map_warnings(result.scenario)
    if result.run is not None:
        basis += filter(
            None, [warn_few_replications(result.run.scenario.replications, result.run.recorded_days)]
        )
        if any(step.change.cost_is_assumed for step in result.purchases):
            basis.append(_("* this cost is an assumption: enter your own with --cost"))
        folder = result.run.folder
    question = _("What is the best use of {amount} a year?").format(
        amount=f"{amount(result.budget)} {result.currency}".rstrip()
    )
    more = [] if folder is None else [format_report_hint(folder)]
    notes, table = {_("Based on"): basis, _("Next steps"): more}, DataTable("", head, rows)
    return format_page(result.scenario.name, question, budget_answer(result), table, 0, notes)
