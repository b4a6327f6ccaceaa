"""Text and tables of the HTML report: the options compared, the assumptions and remarks on the run."""

from __future__ import annotations

import math
import re
from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from journeysim.answer.estimates.results import OptionResult
from journeysim.answer.remarks import (
    SourceKind,
    classify_source,
    collect_assumptions,
    describe_preset,
    format_source,
)
from journeysim.answer.run_result import Run
from journeysim.answer.wording.changes import describe_changes, describe_costs, describe_terms, label_changes
from journeysim.errors import Problem
from journeysim.experience.parameters import ExperienceRules
from journeysim.journey.yaml.document import get_nested
from journeysim.language import _, get_language, translate_lazy, translate_name
from journeysim.market.parameters.presets import BehaviourParameter
from journeysim.report.drawing.counting.sample import has_case_sample
from journeysim.scenario.effects.sampled_parameters import list_central_parameters, list_sampled_parameters
from journeysim.scenario.scenario import Option, Scenario
from journeysim.tables.quoted_cells import hide_quoted_cells
from journeysim.utils.text_tables import DataTable

MAX_LISTED_OPTIONS = 100
"""Maximum number of options in the report's lists and tables."""


def select_shown_options(run: Run, limit: int) -> list[OptionResult]:
    """Select the what-if options to show in the report, up to a limit.

    These are the baseline and the options that change the mean wait most. The options keep their order in the
    run.
    """
    if len(run.options) <= limit:
        return list(run.options)
    others = [option for option in run.options if option is not run.baseline]
    chosen = {option.name for option in sorted(others, key=_get_wait_change_min, reverse=True)[: limit - 1]}
    return [option for option in run.options if option is run.baseline or option.name in chosen]


def _get_wait_change_min(option: OptionResult) -> float:
    """Return the size of a what-if option's effect on the mean wait, in minutes and without its sign.

    The result is 0 if the difference is unknown.
    """
    comparison = option.versus_baseline.get("wait_mean_min")
    change_min = 0.0 if comparison is None else abs(comparison.difference.difference)
    return 0.0 if math.isnan(change_min) else change_min


def describe_omitted_options(run: Run, shown: Sequence[OptionResult]) -> str:
    """Return a note if the report's tables omit some what-if options, or else an empty string."""
    if len(shown) == len(run.options):
        return ""
    return _(
        "Only {baseline} and the {n} of {others} options that change the wait most are listed. The tables in "
        "the run's folder include all options."
    ).format(baseline=run.scenario.baseline, n=len(shown) - 1, others=len(run.options) - 1)


_HYPHEN_BEFORE_NUMBER = re.compile(r"(?<![\w.-])-(?=\d)")


def fit_table_to_page(table: DataTable) -> DataTable:
    """Format a table for printing, with proper minus signs."""
    return replace(
        table,
        head=tuple(map(typeset_minus_signs, table.head)),
        rows=tuple((row[0], *map(typeset_minus_signs, row[1:])) for row in table.rows),
        notes=tuple(map(typeset_minus_signs, table.notes)),
    )


def typeset_minus_signs(text: str) -> str:
    """Replace hyphens before numbers with minus signs, and strip trailing whitespace."""
    return _HYPHEN_BEFORE_NUMBER.sub("−", text.rstrip())


@dataclass(frozen=True)
class AssumptionsSection:
    """Content of the report's section on the assumptions about customer behaviour."""

    # Name and description of the behaviour preset.
    behaviour: str
    description: str
    source_counts: DataTable  # number of parameters for each kind of source
    overridden: DataTable | None  # parameters set by the scenario; None if there are none
    all_parameters: DataTable  # every behaviour parameter that the run uses
    sampled: DataTable | None  # parameters sampled in each replication; None if there are none


def build_assumptions_section(run: Run) -> AssumptionsSection:
    """Build the report section that lists the assumptions about customer behaviour.

    Without a market, only the parameters for scoring a visit are included.
    """
    assumptions = collect_assumptions(run.scenario, as_simulated=True)
    in_market = run.scenario.baseline_option.market is not None
    # A run saved by an earlier version lacks any parameters added to its preset since.
    behaviour = run.scenario.settings["behaviour"]
    used = [
        parameter
        for parameter in assumptions.parameters
        if in_market or parameter.path.partition(".")[0] in ExperienceRules.model_fields
        if get_nested(behaviour, parameter.path.split(".")) is not None
    ]
    counts = Counter(classify_source(parameter.source) for parameter in used)
    kinds = tuple((_(kind.value), str(counts[kind])) for kind in SourceKind if counts[kind])

    def table(caption: str, parameters: Sequence[BehaviourParameter]) -> DataTable:
        rows = tuple(
            (
                parameter.path,
                parameter.text,
                _(parameter.meaning),
                format_source(parameter.source),
            )
            for parameter in parameters
        )
        head = (_("parameter"), _("value"), _("meaning"), _("source"))
        return DataTable(caption, head, rows, words=True)

    set_by_scenario = [
        parameter for parameter in used if classify_source(parameter.source) is SourceKind.SCENARIO
    ]
    return AssumptionsSection(
        _(assumptions.name),
        describe_preset(assumptions.description),
        DataTable(_("Behaviour parameters by type of source"), (_("source"), _("parameters")), kinds),
        table(_("Parameters set by this scenario"), set_by_scenario) if set_by_scenario else None,
        table(_("All behaviour parameters used in this run"), used),
        _tabulate_sampled_parameters(run.scenario)
        if run.worlds.height or list_central_parameters(run.scenario)
        else None,
    )


def _tabulate_sampled_parameters(scenario: Scenario) -> DataTable:
    """Tabulate each uncertain parameter's sampling range, or note that the scenario fixes its value."""
    rows = tuple(
        (
            number.path,
            _("set by the scenario")
            if number.entered
            else _("{low} to {high}").format(low=f"{number.low:g}", high=f"{number.high:g}"),
            format_source(number.source),
        )
        for number in list_sampled_parameters(scenario)
    )
    head = (_("parameter"), _("range"), _("source of the range"))
    caption = (
        _(
            'Assumptions sampled in each simulation. Entries that start with "map" are multipliers of the '
            "map's values"
        )
        if scenario.draws_worlds
        else _(
            'Assumptions fixed at the means of their ranges. Entries that start with "map" are '
            "multipliers of the map's values"
        )
    )
    return DataTable(caption, head, rows, words=True)


def tabulate_compared_options(scenario: Scenario, names: Collection[str]) -> DataTable:
    """Build a table that describes the given what-if options and lists the settings that they change."""
    chosen = [option for option in scenario.options if option.name in names]
    labels = [
        _("{option} (baseline)").format(option=option.name)
        if option.name == scenario.baseline
        else translate_name(option.name)
        for option in chosen
    ]
    columns = {
        _("option"): labels,
        _("description"): [" ".join(translate_name(option.description).split()) for option in chosen],
        _("changes"): ["\n".join(_describe_option_changes(scenario, option)) for option in chosen],
    }
    non_empty = {heading: cells for heading, cells in columns.items() if any(cells)}
    rows = tuple(zip(*non_empty.values(), strict=True))
    return DataTable(_("Options and their changes"), tuple(non_empty), rows, words=True)


def _describe_option_changes(scenario: Scenario, option: Option) -> list[str]:
    """List what an option sets just as the baseline does, followed by its changes, one per line."""
    written = scenario.settings["options"]
    baseline_changes = written.get(scenario.baseline, {}).get("set", {})
    own_changes = written.get(option.name, {}).get("set", {})
    shared = (change for change in own_changes.items() if change in baseline_changes.items())
    lines = list(label_changes(None, option, shared))
    lines += [change.label for change in describe_changes(scenario, option)]
    lines += describe_terms(scenario, option)
    lines += describe_costs(option)
    return lines or [_("nothing")]


_MAX_WARNINGS = 12


def collect_run_remarks(run: Run, picture_notes: Sequence[str]) -> dict[str, list[str]]:
    """Return the run's warnings and notes, and those of its journey picture, by subject.

    The caveats about the results are not among them, because the decision has those.
    """
    no_picture = _(
        "The journey pictures are omitted or incomplete, because the report cannot simulate custom rules "
        "or processes again. They need a run of one branch that recorded its steps."
    )
    notes = [*map(translate_lazy, run.notes), *(() if run.stop is None else run.stop.lines())]
    remarks = {
        _("Warnings about the input"): list(_describe_input_warnings(run.scenario.warnings)),
        _("About this run"): list(map(_to_sentence, notes)),
        _("The journey"): list(picture_notes) if has_case_sample(run) else [no_picture],
    }
    return {subject: sentences for subject, sentences in remarks.items() if sentences}


def _describe_input_warnings(warnings: Sequence[Problem]) -> Iterator[str]:
    """Yield the warnings about the input files, merging duplicates.

    Duplicates come from what-if options that share a journey map.
    """
    by_problem: dict[tuple[str, str], list[Problem]] = {}
    for warning in warnings:
        by_problem.setdefault((warning.path, warning.problem), []).append(warning)
    for (path, problem), repeated in list(by_problem.items())[:_MAX_WARNINGS]:
        # Omit the file and line, because the report's reader does not have the file.
        parts = map(hide_quoted_cells, (problem, repeated[0].found, repeated[0].hint))
        text = Problem("", 0, 0, path, *parts).in_language(get_language())
        if len(repeated) > 1:
            text += _(" ({n} times, in different options)").format(n=len(repeated))
        yield _to_sentence(text)
    if (more := len(by_problem) - _MAX_WARNINGS) > 0:
        yield _("There are {n} more warnings; run `journeysim check` to list them.").format(n=more)


def _to_sentence(text: str) -> str:
    """Add a full stop to text that has no closing punctuation, and typeset its minus signs."""
    ends = text.endswith((".", "?", "!", "。", "？", "！"))
    return typeset_minus_signs(text if ends else text + _("."))
