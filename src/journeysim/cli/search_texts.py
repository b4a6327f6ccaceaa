"""What ``journeysim golden``, ``select`` and ``sensitivity`` print: the answer, and the numbers behind it.

For ``golden`` and ``sensitivity``, ``--details`` puts all tables above it.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from journeysim.answer import (
    MISSING_CELL,
    Exclusion,
    MetricColumn,
    amount,
    choose_decimals,
    choose_money_unit,
    describe_simulated_days,
    format_difference,
    format_name_preview,
    format_number,
    format_signed,
    list_map_warnings,
    warn_few_replications,
)
from journeysim.cli.guard import page_to_forward
from journeysim.cli.text_tables import Table, few_lines, labelled, wrapped
from journeysim.language import _, filled, one_after_another, plural, spoken_language, translated
from journeysim.metric_table import METRICS
from journeysim.scenario import Scenario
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
from journeysim.statistics import CONFIDENCE, Difference, ends_of

_MOST_ROWS = 10
"""Rows of the table below an answer; ``--details`` prints all."""
_MOST_UNKNOWNS = 4
"""Likewise of the table of what nobody knows, where each takes two lines."""


def page(
    scenario: str,
    question: str,
    answer: str,
    table: Table,
    left_out: int,
    notes: Mapping[str, Sequence[str]],
    second_table: list[str] | None = None,
) -> str:
    """Lay out an answer like that of a run.

    Parameters
    ----------
    left_out : rows that the table has no room for.
    notes : texts that stand below, by the words before them.
    second_table : lines of one more table.
    """
    more = [_("and {n} more").format(n=left_out)] if left_out > 0 else []
    below = [line for label, texts in notes.items() for line in labelled(label, texts)]
    above = [scenario, *wrapped(question, "")]
    parts = [above, labelled(_("Answer"), [answer]), [*table.lines(), *more] if table.rows else []]
    parts += [second_table or [], below]
    return "\n\n".join("\n".join(part) for part in parts if part)


def _kept(folders: Iterable[Path | None]) -> list[str]:
    """Say where the runs of a search are kept, if anywhere."""
    return [_("kept in {folder}").format(folder=folder) for folder in folders if folder is not None]


def _runs(scenario: Scenario) -> str:
    count = scenario.replications
    return plural("{runs} run of {span}", "{runs} runs of {span}", max(count, 2)).format(
        runs=count, span=span_text(scenario)
    )


def span_text(scenario: Scenario) -> str:
    """Length of a replication, such as ``20 days``."""
    option = scenario.baseline_option
    if option.market is not None:
        months = option.market.months
        return plural("{n} month", "{n} months", months).format(n=months)
    return plural("{n} day", "{n} days", len(option.days)).format(n=len(option.days))


def golden_text(result: Golden) -> str:
    """Return the golden point, and the improvements that were worth most."""
    scenario = result.screening.scenario
    money = f"\n{result.currency}" if result.currency else ""
    rows = [[_place_and_detail(gain), *_worth_and_cost(gain)] for gain in result.ranking[:_MOST_ROWS]]
    runs = _("{n} small improvements, {runs} each").format(n=len(result.ranking), runs=_runs(scenario))
    if result.fresh is not None:
        again = (
            _("{runs}; the best {best} again in {n} other worlds")
            if scenario.draws_worlds
            else _("{runs}; the best {best} again in {n} other runs")
        )
        count = result.fresh.scenario.replications
        runs = again.format(runs=runs, best=len(result.confirmed), n=count)
    folders = [run.folder for run in (result.screening, result.fresh) if run is not None]
    notes = {
        _("Rests on"): [
            runs,
            *list_map_warnings(scenario),
            *filter(
                None,
                [warn_few_replications(scenario.replications), describe_simulated_days(result.screening)],
            ),
            _("the cost of each improvement is assumed: enter your own with --cost"),
        ],
        _("More"): [
            _("all improvements and the assumed costs: add --details"),
            *_kept(folders),
        ],
    }
    question = _("Which small improvement of {baseline} is worth most for its cost?").format(
        baseline=scenario.baseline
    )
    head = ("", _("worth over\n3 years") + money, _("cost\na year") + money, _("worth\nper cost"))
    table = Table("", head, rows)
    left_out = len(result.ranking) - len(rows)
    return page(result.scenario, question, golden_answer(result), table, left_out, notes)


def _place_and_detail(gain: Gain) -> str:
    notch = gain.notch
    return _("{part}: {option}").format(part=notch.where, option=notch.detail)


def _worth_and_cost(gain: Gain) -> Iterator[str]:
    worth, cost, ratio = gain.worth.difference, gain.notch.cost_per_year, gain.worth_per_cost
    by_chance = not sign_of(worth) and not math.isnan(worth.low)
    yield _("may be chance") if by_chance else amount(worth.difference)
    for number in (cost, ratio):
        yield MISSING_CELL if number is None or math.isnan(number) else amount(number)


def golden_tables(result: Golden) -> str:
    """Return the whole ranking, the best on fresh replications, and the costs assumed."""
    parts = [_golden_heading(result), _golden_table(result, _("Screening"), result.ranking)]
    if result.confirmed and result.fresh is not None:
        title = _("The best again, on {n} fresh replications").format(n=result.fresh.scenario.replications)
        parts.append(_golden_table(result, title, result.confirmed))
    parts += [_golden_notes(result), [*_cost_lines(result)]]
    return "\n\n".join("\n".join(part) for part in parts)


def _golden_heading(result: Golden) -> list[str]:
    scenario = result.screening.scenario
    count = scenario.replications
    fewest = min([count, *(gain.worth.difference.n for gain in result.confirmed)])
    return wrapped(
        _(
            "{scenario}: golden point of {baseline}. {n} small improvements, {count} replications of "
            "{span} with the same luck, seed {seed}; differences from {baseline} ± half their {confidence} "
            "interval"
        ).format(
            scenario=result.scenario,
            baseline=scenario.baseline,
            n=len(result.ranking),
            count=count,
            span=span_text(scenario),
            seed=scenario.seed,
            confidence=f"{CONFIDENCE:.0%}",
        ),
        "",
    ) + few_lines(fewest)


def _golden_table(result: Golden, title: str, gains: tuple[Gain, ...]) -> list[str]:
    money = f"\n{result.currency}" if result.currency else "\n"
    head = (
        _("improvement"),
        _("worth over 3 years") + money,
        _("net value\na year"),
        _("cost\na year"),
        _("worth\nper cost"),
        _("real"),
    )
    return Table(title, head, [_golden_row(gain) for gain in gains]).lines()


def _golden_row(gain: Gain) -> list[str]:
    cost, ratio = gain.notch.cost_per_year, gain.worth_per_cost
    return [
        _place_and_detail(gain),
        _worth_with_half(gain.worth.difference),
        MISSING_CELL if cost is None else amount(gain.net_value.difference.difference),
        MISSING_CELL if cost is None else amount(cost),
        MISSING_CELL if ratio is None or math.isnan(ratio) else amount(ratio),
        _("yes") if gain.worth.real else _("no"),
    ]


def _worth_with_half(worth: Difference) -> str:
    if math.isnan(worth.difference):
        return MISSING_CELL
    if math.isnan(worth.low):
        return amount(worth.difference)
    return f"{amount(worth.difference)} ± {amount((worth.high - worth.low) / 2)}"


def _golden_notes(result: Golden) -> list[str]:
    order = (
        _("worth over three years for each unit of yearly cost")
        if result.by_cost
        else _("worth over three years, as no cost is known")
    )
    ranked = _(
        "Ranked by {order}: first those whose interval lies above 0, then those that seem to gain, then "
        "the rest. Real: Holm-adjusted p < .05 over the improvements of the table. The best of many looks "
        "better than it is, so trust the numbers of the fresh replications."
    )
    lines = wrapped(ranked.format(order=order), "")
    if any(gain.notch.cost_per_year is None for gain in result.ranking) and result.by_cost:
        lines += wrapped(
            _(
                "The cost is unknown where none of the map's staff serve, or where they have no "
                "cost_per_hour."
            ),
            "",
        )
    notches = {gain.notch.where: gain.notch for gain in result.ranking}
    touchpoints = [
        _("{name} ({detail})").format(name=where, detail=_(", ").join(notch.touches))
        for where, notch in notches.items()
        if notch.touches != (notch.place,)
    ]
    if touchpoints:
        places = _("Where the staff and the lines are: {places}.")
        lines += wrapped(places.format(places=_("; ").join(touchpoints)), "")
    return lines


def _cost_lines(result: Golden) -> Iterator[str]:
    yield _("Assumed costs a year (change one with --cost LEVER=VALUE)")
    for name, rule in result.costs.items():
        if rule.is_share:
            line = _("{setting} of the yearly cost of the staff who serve there ({meaning})")
        elif name.startswith("conditions"):
            line = _("{setting} a year for each line ({meaning})")
        else:
            line = _("{setting} a year ({meaning})")
        yield "  " + line.format(setting=f"{name}={rule.text}", meaning=_(rule.meaning))


def _shown_as(
    metric: str, scenario: Scenario, values: Iterable[float], halves: Iterable[float]
) -> MetricColumn:
    """The column of a metric, with its unit as heading: shares in percent, money in a handy unit.

    Parameters
    ----------
    values, halves : the values to be shown, and half the width of their intervals.
    """
    column = metric_column(metric)
    unit = "%" if METRICS[metric].unit == "share" else ""
    if metric.endswith("_min"):
        unit = _("min")
    if METRICS[metric].is_money:
        currency = scenario.baseline_option.journey.currency
        factor, unit = choose_money_unit(max(map(abs, values), default=0.0), currency)
        column = replace(column, factor=factor)
    return replace(column, heading=unit, decimals=choose_decimals([half * column.factor for half in halves]))


def select_text(result: Selected) -> str:
    """Return the choice, the options, and what is promised."""
    means = [candidate.mean for candidate in result.candidates]
    # Nobody needs it more exactly than to a tenth of what is worth telling apart.
    column = _shown_as(result.metric, result.scenario, means, [result.rule.lead / 10])
    rows = [
        [
            _("{option} (chosen)").format(option=candidate.name)
            if candidate.name == result.best
            else candidate.name,
            format_number(candidate.mean * column.factor, column.decimals),
            candidate.excluded.label
            if candidate.excluded is not None
            else _("to the end")
            if candidate.eliminated_at is None
            else _("{n}, then out").format(n=candidate.eliminated_at),
        ]
        for candidate in result.candidates
    ]
    table = Table("", ("", "\n".join(filter(None, (_("mean"), column.heading))), _("runs")), rows)
    again = (
        _("the answer's numbers come from {n} other worlds, because the best of many looks better than it is")
        if result.scenario.draws_worlds
        else _(
            "the answer's numbers come from {n} other runs, because the best of many looks better than it is"
        )
    )
    notes = {
        _("Rests on"): [
            result.guarantee,
            again.format(n=result.fresh.scenario.replications),
            *list_map_warnings(result.scenario),
            *filter(None, [describe_simulated_days(result.fresh)]),
        ],
        _("More"): _kept([result.folder, result.fresh.folder]),
    }
    question = (
        _("Which of {n} options has the smallest {what}?")
        if result.rule.smallest
        else _("Which of {n} options has the largest {what}?")
    )
    what = METRICS[result.metric].phrases[spoken_language()].removeprefix("the ")
    question = question.format(n=len(rows), what=what)
    return page(result.scenario.name, question, _choice(result, column), table, 0, notes)


def _choice(result: Selected, column: MetricColumn) -> str:
    value, gap = result.estimate, result.versus_baseline
    ends = [f"{end * column.factor:,.{column.decimals}f}" for end in (value.mean, value.low, value.high)]
    unit = f" {column.heading}".replace(" %", "%").rstrip()
    text = _("{option}, with {value} ({low} to {high})").format(
        option=result.best, value=f"{ends[0]}{unit}", low=ends[1], high=ends[2]
    )
    if gap is not None:
        change, *ends = (
            format_signed(end * column.factor, column.decimals) for end in ends_of(gap.difference)
        )
        against = (
            _("{choice}: {change} points ({low} to {high}) compared with {baseline}")
            if column.heading == "%"
            else _("{choice}: {change} ({low} to {high}) compared with {baseline}")
        )
        baseline = result.scenario.baseline
        text = against.format(choice=text, change=change, low=ends[0], high=ends[1], baseline=baseline)
    text += _(".")
    if result.equals:
        equals = _(" {options} had exactly the same mean as this one.")
        text += equals.format(options=_(", ").join(result.equals))
    if result.close:
        text += _(" These may be as good or better: {options}.").format(options=_(", ").join(result.close))
    for reason, sentence in (
        (Exclusion.LOSES_SUCCESSES, _("Ruled out, because fewer cases succeed: {names}.")),
        (
            Exclusion.UNNAMED_EXIT,
            _("Not ranked: {names}; journeysim run shows which outcomes the map must name."),
        ),
    ):
        if names := [candidate.name for candidate in result.candidates if candidate.excluded is reason]:
            text = one_after_another([text, sentence.format(names=format_name_preview(names))])
    return text


def sensitivity_text(result: Sensitivity, pictures: Sequence[Path]) -> str:
    """Return what the answer depends on, and the numbers that move it most."""
    moving = [swing for swing in result.swings if swing.sure]
    changes = [end.change for swing in moving for end in swing.ends]
    halves = [(change.high - change.low) / 2 for change in changes]
    sizes = [change.difference for change in changes]
    column = _shown_as(result.metric, result.scenario, sizes, halves)
    rows = [
        [
            swing.title,
            translated(swing.middle),
            *_moved(swing.low, column),
            *_moved(swing.high, column),
        ]
        for swing in moving
    ]
    unit = column.heading.replace("%", _("points")).split()
    change = "\n".join((_("changes by"), *unit))
    head = ("", _("as it is"), _("changed to"), change, _("or to"), change)
    runs = (
        _("{n} numbers changed one at a time, {runs} each")
        if result.unknowns is None
        else _("{n} numbers changed one at a time from the preset's own values, {runs} each")
    ).format(n=len(result.swings), runs=_runs(result.run.scenario))
    few = warn_few_replications(result.run.scenario.replications, result.run.recorded_days)
    notes = {
        _("Rests on"): [
            runs,
            *list_map_warnings(result.scenario),
            *filter(None, [few, describe_simulated_days(result.run)]),
        ],
        _("More"): [
            _("all numbers, with intervals: add --details"),
            *(_("picture in {path}").format(path=path) for path in pictures),
            *_kept([result.run.folder]),
        ],
    }
    table = Table("", head, rows[:_MOST_ROWS])
    return page(
        result.scenario.name,
        sensitivity_question(result),
        sensitivity_answer(result),
        table,
        len(rows) - _MOST_ROWS,
        notes,
        _unknowns_table(result, _MOST_UNKNOWNS),
    )


def sensitivity_question(result: Sensitivity) -> str:
    """What was asked: what a metric depends on, or what the effect of an option on it does."""
    what = METRICS[result.metric].phrases[spoken_language()]
    if result.option:
        return _("What does the effect of {option} on {what} depend on?").format(
            option=result.option, what=what
        )
    return _("What does {what} depend on?").format(what=what)


def _unknowns_table(result: Sensitivity, most: int | None = None) -> list[str]:
    """What the metric is where numbers that nobody knows are low, and high; empty without worlds."""
    if result.unknowns is None:
        return []
    unknowns, numbers = result.unknowns, result.unknowns.numbers[:most]
    means = [half.mean for number in numbers for half in (number.low, number.high)]
    column = _shown_as(result.metric, result.scenario, means, [unknowns.chance / 2])
    rows = []
    for number in numbers:
        cells = [_(number.what)]
        for half in (number.low, number.high):
            value = half.mean * column.factor
            text = (
                format_signed(value, column.decimals)
                if result.option
                else format_number(value, column.decimals)
            )
            factor = "× " if number.path.startswith("map.") else ""
            span = _("{low} to {high}").format(low=f"{half.least:.2g}", high=f"{half.most:.2g}")
            cells += [f"{factor}{span}", text]
        rows += [cells, [f"  {_how_to_know(number)}", *[""] * 4]]
    unit = "\n".join(column.heading.split())
    title = _(
        "What nobody knows: results of {n} plausible worlds, where the number is low and where it is high"
    )
    lines = Table(title.format(n=unknowns.worlds), ("", _("low"), unit, _("high"), unit), rows).lines()
    gap = f"{unknowns.chance * column.factor:,.{column.decimals}f} {column.heading}".rstrip()
    remark = _(
        "If low and high lie less than {gap} apart, that may be chance, as it is for {n} of the {numbers} "
        "numbers."
    ).format(gap=gap, n=unknowns.within_chance, numbers=len(unknowns.numbers))
    # A name too long for its column would leave an empty line where it has no numbers.
    return [*filter(None, lines), *wrapped(remark, "")]


def _how_to_know(number: Unknown) -> str:
    """What a bank can do about a number that nobody knows."""
    if not number.setting:
        return _("{path}, which no bank can look up").format(path=number.path)
    how = _("enter it: {setting}") if number.setting.startswith("--") else _("measure it: {setting}")
    return how.format(setting=number.setting)


def _moved(end: End | None, column: MetricColumn) -> tuple[str, str]:
    """What a number is at one end, and what that changes."""
    if end is None:
        return MISSING_CELL, MISSING_CELL
    value = translated(end.text)
    if not sign_of(end.change):
        return value, _("same")
    return value, format_signed(end.change.difference * column.factor, column.decimals)


def sensitivity_tables(result: Sensitivity) -> str:
    """Return the whole ranking, what moved nothing, and what was left out."""
    parts = [_sensitivity_heading(result)]
    moving = [swing for swing in result.swings if swing.most > 0]
    if moving:
        parts.append(_sensitivity_table(result, moving) + _sensitivity_notes(result))
    parts.append(_unknowns_table(result))
    still = [swing.title for swing in result.swings if swing.most == 0]
    if still:
        nothing = _("No effect, neither low nor high: {numbers}.")
        parts.append(wrapped(nothing.format(numbers=_(", ").join(still)), ""))
    if result.left_out:
        reasons = [
            _("{part}: {option}").format(part=what.title, option=translated(filled(what.reason)))
            for what in result.left_out
        ]
        parts.append([_("Not tried:"), *(f"  {reason}" for reason in reasons)])
    if result.never:
        parts.append(wrapped(_("Never changed: {numbers}.").format(numbers=_("; ").join(result.never)), ""))
    return "\n\n".join("\n".join(part) for part in parts if part)


def _sensitivity_heading(result: Sensitivity) -> list[str]:
    column, scenario = metric_column(result.metric), result.run.scenario
    what = result.metric
    if result.option:
        what = _("difference of {option} from {baseline} in {metric}").format(
            option=result.option, baseline=result.scenario.baseline, metric=result.metric
        )
    unit = _(unit_text(column, difference=bool(result.option)) or " ").rstrip()
    heading = (
        _(
            "{scenario}: {what} is {value} as things are. {n} numbers changed one at a time, {count} "
            "replications with the same luck, seed {seed}"
        )
        if result.scenario.baseline_option.market is None
        else _(
            "{scenario}: {what} is {value} as things are. {n} numbers changed one at a time, {count} "
            "replications of {span} with the same luck, seed {seed}"
        )
    )
    return wrapped(
        heading.format(
            scenario=result.scenario.name,
            what=what,
            value=f"{value_text(result.middle, column)} {unit}".rstrip(),
            n=len(result.swings),
            count=scenario.replications,
            span=span_text(result.scenario),
            seed=scenario.seed,
        ),
        "",
    ) + few_lines(scenario.replications, result.run.recorded_days)


def _sensitivity_table(result: Sensitivity, moving: list[Swing]) -> list[str]:
    column = metric_column(result.metric)
    unit = unit_text(column, difference=True)
    head = (
        _("number"),
        _("middle"),
        _("range"),
        _("change at\nits low end") + (", %" if unit else ""),
        _("change at\nits high end") + (", %" if unit else ""),
    )
    rows = [
        [
            swing.title,
            translated(swing.middle),
            _range(swing),
            *(_change(end, column) for end in (swing.low, swing.high)),
        ]
        for swing in moving
    ]
    return Table(_("What changes it most"), head, rows).lines()


def _range(swing: Swing) -> str:
    """Both ends of a range, marked where it was cut."""
    ends = (swing.low, swing.high)
    return " .. ".join(
        MISSING_CELL if end is None else translated(end.text) + "!" * end.clipped for end in ends
    )


def _change(end: End | None, column: MetricColumn) -> str:
    return MISSING_CELL if end is None else format_difference(end.change, column, "*" if end.real else " ")


def _sensitivity_notes(result: Sensitivity) -> list[str]:
    is_share = METRICS[result.metric].unit == "share"
    text = (
        _(
            "± half the {confidence} interval of the paired change, in percentage points; * real even after "
            "Holm's adjustment for the number of ends (p < .05)"
        )
        if is_share
        else _(
            "± half the {confidence} interval of the paired change; * real even after Holm's adjustment for "
            "the number of ends (p < .05)"
        )
    ).format(confidence=f"{CONFIDENCE:.0%}")
    if any(end.clipped for swing in result.swings for end in swing.ends):
        text += _("; ! the range is cut where it went beyond what is possible")
    return wrapped(text, "")


def budget_text(result: Spending) -> str:
    """Return the answer and, below it, the changes in the order of what they bring for their cost."""
    money = f"\n{result.currency}" if result.currency else ""
    rows = [
        [
            f"{step.change.name}{' *' if step.change.cost_is_assumed else ''}",
            amount(step.cost - before),
            format_signed(step.gain.difference),
        ]
        for step, before in zip(result.steps, (0.0, *(step.cost for step in result.steps)), strict=False)
    ]
    head = (
        _("In this order"),
        _("cost\na year") + money,
        _("{unit},\nwith all above").format(unit=result.unit),
    )
    tried = plural(
        "{n} combination of changes, {runs} runs each",
        "{n} combinations of changes, {runs} runs each",
        result.tried,
    )
    rests_on, folder = [tried.format(n=result.tried, runs=result.scenario.replications)], None
    rests_on += list_map_warnings(result.scenario)
    if result.run is not None:
        rests_on += filter(
            None, [warn_few_replications(result.run.scenario.replications, result.run.recorded_days)]
        )
        if any(step.change.cost_is_assumed for step in result.steps):
            rests_on.append(_("* this cost is assumed: enter your own with --cost"))
        folder = result.run.folder
    question = _("What is the best use of {amount} a year?").format(
        amount=f"{amount(result.budget)} {result.currency}".rstrip()
    )
    more = [] if folder is None else [page_to_forward(folder)]
    notes, table = {_("Rests on"): rests_on, _("More"): more}, Table("", head, rows)
    return page(result.scenario.name, question, budget_answer(result), table, 0, notes)
