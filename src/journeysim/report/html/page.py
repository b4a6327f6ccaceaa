"""The HTML report on a run: the recommendation, the chain from the journey to the money, and an appendix.

``report.html.j2`` is the template. `first_page`, `journey_picture`, `chain` and `page_sections` build its
parts, in that order.
"""

from __future__ import annotations

import math
from pathlib import Path

from journeysim.answer.estimates.comparison import choose_satisfaction_metric
from journeysim.answer.estimates.results import Comparison
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.metric_columns import describe_main_results, select_headline_columns, write_in_full
from journeysim.answer.recommendation import describe_option, list_option_findings
from journeysim.answer.remarks import describe_annualisation, describe_sampling
from journeysim.answer.replay import is_of_earlier_version
from journeysim.answer.run_result import Run
from journeysim.answer.tables.cases import build_case_tables
from journeysim.answer.tables.funnel import build_funnels, describe_funnel
from journeysim.answer.tables.summaries import (
    build_contrasts_table,
    build_detail_tables,
    build_differences_table,
    build_observed_table,
    build_options_table,
    drop_repeated_notes,
)
from journeysim.answer.variant_comparison import VariantComparison, list_input_files
from journeysim.catalogue.metric_table import METRICS
from journeysim.language import (
    Language,
    _,
    capitalise,
    get_language,
    translate_name,
    use_language,
)
from journeysim.pages.templates import load_template
from journeysim.report.drawing.formats import label_baseline
from journeysim.report.fonts import describe_missing_fonts
from journeysim.report.html.chain import build_chain
from journeysim.report.html.first_page import build_first_page
from journeysim.report.html.journey_picture import render_journey_picture
from journeysim.report.html.page_sections import (
    MAX_LISTED_OPTIONS,
    build_assumptions_section,
    collect_run_remarks,
    describe_omitted_options,
    fit_table_to_page,
    select_shown_options,
    tabulate_compared_options,
)
from journeysim.report.html.stored_page import render_stored_page
from journeysim.report.html.variant_report import render_variant_page
from journeysim.running.outcome import get_run_header
from journeysim.utils.files import to_yaml, write_atomically
from journeysim.utils.overwriting import check_output
from journeysim.utils.tones import SEVERAL_OPTION_COLOURS

MIN_OPTIONS_FOR_OVERVIEW = 6
"""Minimum number of non-baseline options for the overview of how many raise or lower each metric."""

_COUNTED_METRICS_IN_MARKET = ("wait_mean_min", "customers_end", "net_value_per_year")
_MAX_SCENARIO_BYTES = 300_000
"""Scenarios larger than this are not embedded in the report."""


def report_html(run: Run | VariantComparison, language: Language | None = None) -> str:
    """Return the report on a simulation run as a self-contained HTML document.

    The same run always produces the same document.

    Parameters
    ----------
    run : a run of any scenario or map, either new or loaded by `open_run`.
    language : language of the report. The default is the map's language.
    """
    with use_language(run.scenario.spoken(language)), use_language(label_baseline()):
        first = next(iter(run.runs.values())) if isinstance(run, VariantComparison) else run
        if is_of_earlier_version(first):
            return render_stored_page(run, _collect_run_metadata(first), _format_scenario(first))
        return render_variant_page(run) if isinstance(run, VariantComparison) else _render_run_report(run)


def _render_run_report(run: Run) -> str:
    scenario, baseline_option = run.scenario, run.scenario.baseline_option
    journey, in_market = baseline_option.journey, baseline_option.market is not None
    has_comparison = len(run.options) > 1
    columns = write_in_full(
        select_headline_columns(run.options, journey.currency, has_market=in_market), journey.currency
    )
    listed = select_shown_options(run, MAX_LISTED_OPTIONS)
    tables = [build_options_table(run, listed, columns)]
    if has_comparison:
        tables.append(build_differences_table(run, listed, columns))
    if run.contrasted:
        tables.append(build_contrasts_table(run, columns))
    if run.observed is not None:
        tables.append(build_observed_table(run))
    tables += build_case_tables(run, listed)
    fitted = list(map(fit_table_to_page, drop_repeated_notes([*tables, *build_detail_tables(run)])))
    assumed = build_assumptions_section(run)
    question = scenario.description or ("" if has_comparison else journey.description)
    days = sorted({f"{day.date:%Y-%m-%d}" for day in baseline_option.days})
    picture = render_journey_picture(run)
    first_page = build_first_page(run)
    page = load_template("report/html/report.html.j2").render(
        _=_,
        language=get_language(),
        option_colours=SEVERAL_OPTION_COLOURS,
        first_page=first_page,
        title=translate_name(scenario.name),
        question=" ".join(translate_name(question).split()),
        days=days[0] if len(days) == 1 else _("{low} to {high}").format(low=days[0], high=days[-1]),
        sampled=describe_sampling(run),
        annualised=describe_annualisation(baseline_option.market) if baseline_option.market else "",
        in_market=in_market,
        overview=_summarise_option_effects(run.on_equal_terms, in_market=in_market),
        baseline=scenario.baseline,
        standing=describe_main_results(get_scorecard(run).baseline, has_market=in_market),
        answers=[
            (
                describe_option(run, option.name),
                list_option_findings(run, option.name, "page"),
                " ".join(translate_name(option.description).split()),
            )
            for option in listed
            if option is not run.baseline
        ],
        left_out=describe_omitted_options(run, listed),
        tables=fitted[: len(tables)],
        funnels=build_funnels(run, listed),
        funnel_note=describe_funnel(),
        journey=picture,
        chain_parts=build_chain(get_scorecard(run), has_picture=bool(first_page.chain)),
        compared_options=tabulate_compared_options(scenario, [option.name for option in listed])
        if has_comparison
        else None,
        assumed=assumed,
        remarks=collect_run_remarks(run, picture.basis if picture else ()),
        details=fitted[len(tables) :],
        facts=_collect_run_metadata(run),
        scenario=_format_scenario(run),
        data_files={name: len(content) for name, content in sorted(scenario.files.items())},
        has_own_rules=run.has_own_rules,
    )
    return page + "\n"


def _format_scenario(run: Run) -> str:
    """Return a run's scenario as YAML, or nothing if it is too long for a page."""
    text = to_yaml(dict(run.scenario.settings))
    return text if len(text.encode()) <= _MAX_SCENARIO_BYTES else ""


def write_report(run: Run | VariantComparison, path: str | Path, language: Language | None = None) -> Path:
    """Write the HTML report on a simulation run to a file, atomically.

    Parameters
    ----------
    run : a run of any scenario or map.
    path : the output file, which is replaced if it exists.
    language : language of the report. The default is the map's language.

    Raises
    ------
    InputError
        If the file is an input of the run, a part of a saved run or a YAML file.
    StoppedEarly
        If the file cannot be written.
    """
    path = Path(path)
    check_output(path, list_input_files(run))
    # A name can contain a lone surrogate, which UTF-8 cannot encode.
    write_atomically(path, report_html(run, language).encode("utf-8", errors="replace"))
    return path


def describe_missing_report_fonts(run: Run | VariantComparison) -> str:
    """Return advice on fonts to install for a report's figures, or an empty string if none are missing."""
    if isinstance(run, VariantComparison) or is_of_earlier_version(run):
        return ""  # their pages have no figures
    journey = run.scenario.baseline_option.journey
    names = [*(option.name for option in run.options), *journey.touchpoints, *journey.queues, *journey.staff]
    stages = [touchpoint.stage for touchpoint in journey.touchpoints.values()]
    return describe_missing_fonts("".join(map(translate_name, [*names, *stages, journey.name])))


def _summarise_option_effects(run: Run, *, in_market: bool) -> list[str]:
    """Return sentences that count how many what-if options lower or raise each key metric.

    The result is empty if there are few options.
    """
    others = [option for option in run.options if option is not run.baseline]
    sentences = []
    in_branch = (
        "wait_mean_min",
        "served_fraction",
        choose_satisfaction_metric(run.options),
        "staff_cost_per_day",
    )
    for metric in _COUNTED_METRICS_IN_MARKET if in_market else in_branch:
        comparisons = {
            option.name: comparison
            for option in others
            if (comparison := option.versus_baseline.get(metric)) is not None
            and not math.isnan(comparison.difference.difference)
        }
        if len(others) >= MIN_OPTIONS_FOR_OVERVIEW and any(
            comparison.difference.difference for comparison in comparisons.values()
        ):
            subject = METRICS[metric].phrases[get_language()]
            sentence = _("{metric}, across {n} options: {counts}.")
            counts = _format_effect_counts(comparisons, run.scenario.baseline)
            sentences.append(sentence.format(metric=capitalise(subject), n=len(comparisons), counts=counts))
    return sentences


def _format_effect_counts(comparisons: dict[str, Comparison], baseline: str) -> str:
    """Describe how many what-if options lower a metric, raise it, or make no clear difference.

    Only statistically significant changes count as lower or higher.
    """
    changes = {
        name: comparison.difference.difference for name, comparison in comparisons.items() if comparison.real
    }
    lower = [name for name, change in changes.items() if change < 0]
    higher = [name for name, change in changes.items() if change > 0]
    parts = [
        text.format(n=len(names), option=max(names, key=lambda name: abs(changes[name])))
        for names, text in (
            (lower, _("lower in {n} (most in {option})")),
            (higher, _("higher in {n} (most in {option})")),
        )
        if names
    ]
    if unclear := len(comparisons) - len(lower) - len(higher):
        parts.append(_("no clear difference from {baseline} in {n}").format(baseline=baseline, n=unclear))
    return _(", ").join(parts)


def _collect_run_metadata(run: Run) -> dict[str, str]:
    """Return the details that identify a simulation run, such as its id, seed and software versions.

    Each detail has a label.
    """
    header = get_run_header(run)
    facts = {
        _("run"): header.id[:16],
        _("random seed"): str(run.scenario.seed),
        _("replications"): str(run.options[0].replications),
        _("engine"): header.engine,
        _("results version"): _(
            "RESULTS {n} (releases with a different number give different results)"
        ).format(n=header.results),
        _("versions"): ", ".join(f"{name} {version}" for name, version in header.versions.items()),
    }
    return facts if run.folder is None else {**facts, _("saved in"): run.folder.resolve().name}
