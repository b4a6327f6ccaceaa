"""Content of the report's first page: the recommendation, a picture, the main table and the caveats.

``first-page.html.j2`` renders the page. Its table and its caveats are those of the terminal's answer.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterable
from dataclasses import dataclass, replace

from journeysim.answer import (
    Finding,
    HeadlineTable,
    OptionResult,
    Run,
    Scorecard,
    TechnicalNote,
    add_full_stop,
    build_headline_table,
    collect_answer_notes,
    decide,
    describe_adverse_effects,
    describe_basis,
    describe_bottlenecks,
    describe_option,
    describe_verdict,
    format_money,
    recommend_option,
)
from journeysim.answer.recommendation import Recommendation, describe_changes
from journeysim.answer.wording.settings import name_setting
from journeysim.language import _, capitalise, join_sentences, translate_name
from journeysim.metric_table import METRICS
from journeysim.report.html.npv_breakdown import describe_discounting, explain_npv
from journeysim.report.html.result_picture import ResultPicture, build_result_picture, format_title
from journeysim.roster.tables import WallRoster, build_wall_roster
from journeysim.text_tables import DataTable, measure_display_width

MAX_OPTIONS = 3
"""Number of options besides the baseline that fit on the first page. Later pages list all options."""
_MAX_CHANGES = 3
"""Number of an option's changes that the first page describes."""
_MAX_HEADLINE_WIDTH = 110
"""Characters that fill up to three lines. A longer headline leaves the option's changes to the list below."""


@dataclass(frozen=True)
class OptionSummary:
    """What an option changes, in words."""

    name: str
    changes: str
    explanation: str  # how its NPV follows from customers, income and costs; can be empty


@dataclass(frozen=True)
class FirstPage:
    """The text, picture and table of the report's first page, and the technical notes that the page omits."""

    origin: str  # names of the map and the scenario
    # The recommendation and its reasons.
    headline: str
    lead: tuple[str, ...]
    picture: ResultPicture | None
    table: DataTable  # the main table's rows for the baseline and the ``options``
    level_count: int  # its first columns hold levels, and the others differences from the baseline
    options: tuple[OptionSummary, ...]  # the recommended option first
    notes: tuple[tuple[str, tuple[str, ...]], ...]  # headings, each with its sentences
    # The remaining fields are for the appendix.
    roster: WallRoster | None
    full_answer: str  # the recommendation with its technical notes; empty if it has none
    lines: tuple[str, ...]  # YAML that ``full_answer`` refers to
    technical_notes: tuple[str, ...]


def build_first_page(run: Run) -> FirstPage:
    """Build the one-page summary of a simulation run.

    Parameters
    ----------
    run : a finished run.
    """
    journey = run.scenario.baseline_option.journey
    advice, card = recommend_option(run, "page"), Scorecard(run)
    findings = _select_findings(advice.sentences)
    headline, lead = _compose_headline(run, advice.option, findings)
    if run.scenario.name == journey.name and run.scenario.description:
        lead = (translate_name(run.scenario.description), *lead)  # generated scenario: names the bottleneck
    basis = (*collect_answer_notes(run), *describe_basis(run, advice.option, "page"))
    worse = describe_adverse_effects(run, advice.option)
    if advice.option is not None and not worse:
        worse = (add_full_stop(_("nobody, to any noticeable extent")),)
    notes = (
        (_("Bottlenecks"), describe_bottlenecks(run)),
        (_("Worse off"), worse),
        (_("Before you decide"), _select_findings(basis)),
    )
    table, metric = build_headline_table(run), advice.metric or card.default_metric
    shown = _select_options(card, table, advice, metric)
    # An external event can dwarf the options that are open to choice.
    drawn = [option for option in shown if option in card.proposals] or shown
    return FirstPage(
        origin=" · ".join(dict.fromkeys(map(translate_name, (journey.name, run.scenario.name)))),
        headline=headline,
        lead=lead,
        picture=build_result_picture(card, table, [card.baseline, *drawn], metric),
        table=_shorten_table(card, table, shown),
        level_count=sum(not column.is_change for column in table.columns),
        options=tuple(_summarise_option(run, card, option) for option in shown),
        roster=build_wall_roster(run, advice.option),
        notes=tuple(
            (heading, tuple(map(capitalise, sentences))) for heading, sentences in notes if sentences
        ),
        full_answer="" if findings == advice.sentences else join_sentences(advice.sentences),
        lines=advice.lines,
        technical_notes=tuple(capitalise(line) for line in basis if isinstance(line, TechnicalNote)),
    )


def _select_findings(sentences: Iterable[str]) -> tuple[str, ...]:
    """Remove statistical details and instructions for analysts from the report's sentences."""
    findings = (text.finding if isinstance(text, TechnicalNote) else text for text in sentences)
    return tuple(filter(None, findings))


def _select_options(
    card: Scorecard, table: HeadlineTable, advice: Recommendation, metric: str
) -> list[OptionResult]:
    """Return the options that fit on the page: those that the answer weighs, and then the best others."""

    def rank(option: OptionResult) -> tuple[bool | float, ...]:
        gain = METRICS[metric].direction * card.get_comparison(option, metric).difference.difference
        return (
            option.name != advice.subject,
            option.name not in table.required,
            option not in card.proposals,
            option.name in card.exclusions,
            math.inf if math.isnan(gain) else -gain,
        )

    return sorted(card.others, key=rank)[:MAX_OPTIONS]


def _shorten_table(card: Scorecard, table: HeadlineTable, shown: list[OptionResult]) -> DataTable:
    """Return the main table's rows for the baseline and some options, with the columns of levels first."""
    table = replace(table, columns=tuple(sorted(table.columns, key=lambda column: column.is_change)))
    rows = dict(zip(table.options, table.rows, strict=True))
    notes = [add_full_stop(_("; ").join(table.legend))] if table.legend else []
    if card.uses_npv and shown:
        notes.append(describe_discounting(card))
    if left_out := len(card.others) - len(shown):
        notes.append(_("More changes on the next pages: {n}.").format(n=left_out))
    head = ("", *(format_title(column, card.currency) for column in table.columns))
    kept = tuple(rows[option.name] for option in (card.baseline, *shown))
    return DataTable(_("Results"), head, kept, (join_sentences(notes),) if notes else ())


def _summarise_option(run: Run, card: Scorecard, option: OptionResult) -> OptionSummary:
    """Describe an option's changes or, if some have no exact words, quote its author's description."""
    changes = describe_changes(run, option.name)
    if (more := len(changes) - _MAX_CHANGES) > 1:
        changes = (*changes[:_MAX_CHANGES], _("and {n} more").format(n=more))
    text = add_full_stop(capitalise(_("; ").join(changes))) if changes else ""
    if option.description and (not changes or any(map(_is_vague, decide(run).options[option.name].changes))):
        text = " ".join(translate_name(option.description).split())
    if acquisition := card.compute_acquisition_cost(option):
        amount = f"+{format_money(acquisition, card.currency)}"
        text = join_sentences([text, add_full_stop(_("{amount} for acquisition").format(amount=amount))])
    return OptionSummary(translate_name(option.name), text, explain_npv(card, option))


def _is_vague(change: Finding) -> bool:
    """Return whether a change can only be given by its path, or without its value."""
    path = change.facts.get("key")
    return path is not None and (change.kind != "setting" or name_setting(path) == path)


def _compose_headline(
    run: Run, option: str | None, sentences: tuple[str, ...]
) -> tuple[str, tuple[str, ...]]:
    """Return the verdict as a headline, and the sentences without the words of that headline."""
    (answer, *reasons), headline = sentences or ("",), describe_verdict(run)
    if not headline:
        return translate_name(run.scenario.name), sentences
    described = describe_option(run, option)
    # Some languages put names in quotation marks.
    opening = re.match(rf"“?{re.escape(described or headline)}”?([:：]?)\s*", answer)
    if option and measure_display_width(headline) > _MAX_HEADLINE_WIDTH:
        headline = headline.replace(described, translate_name(option))
    if opening is None:
        return headline, sentences
    rest = answer[opening.end() :]
    return headline, (capitalise(rest) if opening[1] else _("It {does}").format(does=rest), *reasons)
