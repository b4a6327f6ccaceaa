"""Text and numbers shown in a journey diagram, independent of the layout.

This module pairs planned with simulated values.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from journeysim.answer.decision.findings.changes import compare_definitions
from journeysim.answer.decision.records import Finding
from journeysim.answer.estimates.results import OptionResult
from journeysim.answer.run_result import Run
from journeysim.errors import Problem, raise_if_problems
from journeysim.journey.checks.conversations import find_steps_without_wait, number_conversations
from journeysim.journey.schema.model import Journey
from journeysim.language import _, gettext_noop, join_messages, lazy_format, translate_name, translate_plural
from journeysim.report.drawing.blueprint.guesses import GUESS_MARK, Guesses
from journeysim.report.drawing.blueprint.levels import SatisfactionCurve, build_curve, is_out_of_order
from journeysim.report.drawing.blueprint.results import BarScales, compute_bar_scales, measure_touchpoints
from journeysim.report.drawing.blueprint.setbacks import describe_unserved
from journeysim.report.drawing.changes import Change, OptionFacts, list_changes
from journeysim.report.drawing.counting.figures import (
    JourneyFigures,
    describe_curve,
    describe_repeat_effort,
    measure_journey,
    measure_main_journey,
    state_worst_point,
)
from journeysim.report.drawing.counting.sample import (
    choose_drawn_run,
    describe_replay,
    has_case_sample,
    sample_cases,
)
from journeysim.report.drawing.counting.tally import Part, Tally
from journeysim.report.drawing.formats import (
    format_display_name,
    format_option_name,
    format_per_hundred,
    format_research,
    format_staff_count,
)
from journeysim.report.drawing.money import describe_money
from journeysim.report.drawing.planned import NAN, DrawnRoute, PlannedTouchpoint, compute_planned_flows
from journeysim.report.drawing.replicated import ReplicatedValue
from journeysim.scenario.scenario import DEFAULT_OPTION_NAME, Option, Scenario
from journeysim.statistics import Estimate, estimate_mean
from journeysim.utils.quantities import format_days, format_months, format_rough_duration

MAX_STARS = 3
"""Maximum number of moments of truth marked with a star.

The most visited ones are chosen, because many maps flag nearly every touchpoint as a moment of truth.
"""


@dataclass(frozen=True)
class CardStaffGroup:
    """A staff group as shown in a touchpoint's box in the journey diagram.

    ``count`` is the number on duty, such as ``3`` or ``3–4``. If the group serves only when the queue is
    long, ``name`` includes the threshold.
    """

    name: str
    count: str
    is_machine: bool


@dataclass(frozen=True)
class SimulatedTouchpoint:
    """Simulated results for one touchpoint, with NaN for values that were not observed."""

    service_min: float
    wait_mean_min: float
    wait_p90_min: float
    per_hundred: float
    score: Estimate
    # Shares of the customers here:
    gave_up_share: float = NAN  # balked or reneged
    turned_away_share: float = NAN  # found no ticket or no room, or were sent home at closing
    withdrawn_share: float = NAN  # withdrew while they waited for this touchpoint
    # Work without the customer:
    backlog: float = NAN  # mean number of files at closing
    overload_per_day: float = NAN  # growth of the backlog, if it clearly grows
    turnaround_days: float = (
        NAN  # NaN if the backlog grows, because the time then depends on the run's length
    )


_NO_ESTIMATE = Estimate(NAN, NAN, NAN, 0)
NO_SIMULATED_RESULTS = SimulatedTouchpoint(NAN, NAN, NAN, NAN, _NO_ESTIMATE)


@dataclass(frozen=True)
class TouchpointCard:
    """The content of one touchpoint's column in the diagram.

    ``name`` is the name in the map, whereas ``title``, ``channel`` and ``queue`` are display names.
    ``queue_description`` describes the waiting conditions. ``stage`` is a zero-based index. ``has_star``
    marks one of the most visited moments of truth. ``simulated`` is None without a run. If the diagram has
    several rows, each touchpoint has a ``number`` so that routes can refer to it from another row.

    If two options are compared, ``before`` is the as-is card and ``changes`` describes what differs.
    """

    name: str
    title: str
    channel: str
    stage: int
    is_front: bool
    has_star: bool
    queue: str
    queue_description: str
    groups: tuple[CardStaffGroup, ...]
    fail_share: float
    planned: PlannedTouchpoint
    simulated: SimulatedTouchpoint | None = None
    number: int = 0
    before: TouchpointCard | None = None
    changes: tuple[Change, ...] = ()
    is_file: bool = False  # whether the work is done without the customer
    action: str = ""
    research: tuple[str, ...] = ("", "", "")
    feeling: float | None = None  # from research, from 1 to 5
    service_mark: str = ""  # follows a planned service time that is a guess
    conversation: int = 0  # the number of the conversation that the step belongs to, if any


@dataclass(frozen=True)
class DrawingContent:
    """Everything that a journey diagram shows.

    Stages and cards are ordered from left to right, with cards grouped by stage. ``curve`` and its
    ``worst`` point are those of the need that the report shows.
    ``golden`` lists the touchpoints that the golden point improves. ``notes`` appear below the diagram.
    ``compared`` holds the display names of the as-is and the to-be option, or is empty.
    """

    title: str
    description: str
    caption: str
    stages: tuple[str, ...]
    cards: tuple[TouchpointCard, ...]
    routes: tuple[DrawnRoute, ...]
    worst: Part | None = None
    golden: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()
    compared: tuple[str, ...] = ()
    scales: BarScales = BarScales()  # noqa: RUF009 -- frozen
    is_sketch: bool = False
    worst_reason: str = ""  # the fall that makes ``worst`` the worst point
    curve: SatisfactionCurve | None = None  # None without a run that can supply its cases

    @property
    def has_results(self) -> bool:
        """Whether the journey diagram includes simulation results."""
        return any(card.simulated is not None for card in self.cards)

    @property
    def all_text(self) -> str:
        """All text in the journey diagram, used to choose fonts that have the necessary characters."""
        parts = [self.title, self.description, self.caption, *self.stages, *self.notes]
        parts += [route.delay_name for route in self.routes]
        parts += [self.curve.need] if self.curve else []
        for card in self.cards:
            parts += [card.title, card.channel, card.queue, card.queue_description, card.action]
            parts += [*card.research, *(change.text for change in card.changes)]
            parts += list(describe_unserved(card.planned.setbacks))
            parts += [format_display_name(name) for name, _kind, _share in card.planned.outcomes]
            parts += [group.name for group in card.groups]
        return " ".join(parts)


def build_drawing_content(
    journey: Journey,
    run: Run | None,
    *,
    option: str | None = None,
    before: Option | None = None,
    golden: Iterable[str] = (),
    notes: Iterable[str] = (),
    scenario: Scenario | None = None,
) -> DrawingContent:
    """Collect the content of a journey diagram; see `draw_journey` for parameters and errors.

    ``before`` is the as-is option that the journey map is compared with, if any. Without a run, only their
    ``scenario`` can put the changes into words.
    """
    if run:
        run = choose_drawn_run(run)
    improved = tuple(golden)
    result = _check_and_find_result(journey, run, option, improved)
    name = (option or DEFAULT_OPTION_NAME) if result is None else result.name
    drawn_options = [before.name, name] if before else [name]
    names = tuple(map(format_option_name, drawn_options))
    figures = _measure_options(run, before, name)
    tally = figures.tallies[-1] if figures else None
    facts = _collect_facts(journey, run, name, tally)
    # The sort is stable, so cards keep the map's order within each stage.
    cards = sorted(_build_cards(facts), key=lambda card: card.stage)

    story = _Story()
    if run and figures:
        story = _tell_story(run, figures, [card.name for card in cards])
    sentences = list(story.notes)
    if run is not None and result is not None:
        sentences += _describe_run(run, result)
    if before is not None:
        old_tally = figures.tallies[0] if figures else None
        old_facts = _collect_facts(before.journey, run, before.name, old_tally)
        changes = _find_changes(run.scenario if run else scenario, before, name)
        cards, differences = _compare_cards(cards, changes, facts, old_facts)
        sentences = [*differences, *sentences]
    routes = _mark_guessed_delays(facts.routes, Guesses(journey))
    if _has_guess_marks(cards, routes):
        sentences.append(_("A question mark follows the values that the map marks as a guess."))

    captions = [_format_caption(journey, result, name, names)]
    if run is not None and before is not None:
        captions.append(describe_money(run, before.name, name))
    stages = dict.fromkeys(format_display_name(point.stage) for point in journey.touchpoints.values())
    return DrawingContent(
        title=format_display_name(journey.name),
        description=format_display_name(journey.description),
        caption=" · ".join(filter(None, captions)),
        stages=tuple(stages),
        cards=tuple(cards),
        routes=routes,
        worst=story.worst,
        golden=improved,
        notes=(*sentences, *notes),
        compared=() if before is None else names,
        scales=BarScales() if run is None else compute_bar_scales(run),
        is_sketch=journey.is_sketch,
        worst_reason=story.worst_reason,
        curve=story.curve,
    )


def _find_changes(scenario: Scenario | None, before: Option, name: str) -> Sequence[Finding]:
    """Return how the named option differs from ``before``, or nothing if no scenario has that option."""
    if scenario is None:
        return ()
    for option in scenario.options:
        if option.name == name:
            return compare_definitions(scenario, before, option)
    return ()


def _check_and_find_result(
    journey: Journey, run: Run | None, option: str | None, improved: Sequence[str]
) -> OptionResult | None:
    """Return the drawn option's result, if any, after checking that the run and the names fit the map."""
    problems = [
        Problem("", 0, 0, "golden", "a touchpoint of the map is required", name)
        for name in improved
        if name not in journey.touchpoints
    ]
    result = None
    if run is not None:
        name = run.scenario.baseline if option is None else option
        result = next((result for result in run.options if result.name == name), None)
        problems += _find_run_mismatches(run, name, result, journey)
    raise_if_problems(problems)
    return result


def _measure_options(run: Run | None, before: Option | None, name: str) -> JourneyFigures | None:
    """Measure the journeys of all customers in the drawn options, if the run can supply their cases."""
    if run is None or not has_case_sample(run):
        return None
    drawn = next(each for each in run.scenario.options if each.name == name)
    options = [before, drawn] if before else [drawn]
    if any(sample.ledger.is_empty() for sample in sample_cases(run, options)):
        return None
    return measure_journey(run, options, None, None)


def _format_caption(journey: Journey, result: OptionResult | None, name: str, names: Sequence[str]) -> str:
    """Return the caption for the option ``name``, given the displayed ``names`` of all drawn options."""
    if result is not None:
        return _("{option}: {visits} visits a day").format(
            option=" → ".join(names), visits=f"{result.metrics['visits_per_day'].mean:,.0f}"
        )
    if len(names) > 1 or name != DEFAULT_OPTION_NAME:
        return _("{option}, as planned").format(option=" → ".join(names))
    return _("Sketch, not simulated") if journey.is_sketch else _("As planned")


def _describe_run(run: Run, result: OptionResult) -> Iterator[str]:
    """Yield the notes on the basis of the results."""
    if not has_case_sample(run):
        yield _(
            "The curve of satisfied customers is missing, because custom rules or processes "
            "cannot be simulated again. To see it, run with steps=True."
        )
    yield _describe_basis(run, result)
    yield from describe_replay(run)


def _compare_cards(
    cards: list[TouchpointCard], changes: Sequence[Finding], facts: OptionFacts, old_facts: OptionFacts
) -> tuple[list[TouchpointCard], list[str]]:
    """Return the cards with their changes from the as-is option, and notes on what no card can show."""
    old_cards = {card.name: card for card in _build_cards(old_facts)}
    cards = [
        replace(
            card, before=old_cards.get(card.name), changes=list_changes(card.name, facts, old_facts, changes)
        )
        for card in cards
    ]
    if removed := [card.title for name, card in old_cards.items() if name not in facts.journey.touchpoints]:
        return cards, [_("Removed touchpoints: {names}.").format(names=_(", ").join(removed))]
    if not any(card.changes for card in cards):
        return cards, [_("The two options do not clearly differ at any touchpoint.")]
    return cards, []


def _mark_guessed_delays(routes: Iterable[DrawnRoute], guesses: Guesses) -> tuple[DrawnRoute, ...]:
    return tuple(
        replace(each, delay=each.delay and each.delay + guesses.mark("touchpoints", each.source, each.key))
        for each in routes
    )


def _has_guess_marks(cards: Sequence[TouchpointCard], routes: Sequence[DrawnRoute]) -> bool:
    marked = [card.service_mark + "".join(group.count for group in card.groups) for card in cards]
    marked += [way.delay for card in cards for way in card.planned.setbacks]
    return GUESS_MARK in "".join([*marked, *(each.delay for each in routes)])


@dataclass(frozen=True)
class _Story:
    """The curve, its worst point and the notes on them; see `DrawingContent`."""

    curve: SatisfactionCurve | None = None
    worst: Part | None = None
    worst_reason: str = ""
    notes: tuple[str, ...] = ()


def _tell_story(run: Run, everybody: JourneyFigures, places: Sequence[str]) -> _Story:
    """Follow the need that the report shows along the touchpoints, which are given from left to right."""
    options = [each.sample.option for each in everybody.tallies]
    has_needs = len(options[0].journey.needs) > 1
    figures, need = measure_main_journey(run, options) if has_needs else (everybody, "")
    if any(not each.cases or math.isnan(each.dissatisfied.value) for each in figures.tallies):
        return _Story()
    as_is = options[0].name if options[1:] else ""
    notes = [*state_worst_point(figures, need, as_is), *describe_repeat_effort(figures)]
    if need:
        notes.append(_describe_other_needs(figures, everybody, need))
    if is_out_of_order(figures, places):
        notes.append(_("The curve adds up its falls from left to right, but customers take another order."))
    fall = figures.worst_point.fall if figures.worst_point else 0.0
    reason = _("{n} in 100 turn dissatisfied").format(n=format_per_hundred(fall))
    if as_is:
        reason = _("{name} ({detail})").format(name=reason, detail=format_option_name(as_is))
    curve = build_curve(figures, places, need and format_display_name(need))
    return _Story(curve, figures.worst, reason, (*notes, *describe_curve(figures)))


def _describe_other_needs(figures: JourneyFigures, everybody: JourneyFigures, need: str) -> str:
    """Say which need the curve follows, and how all customers fare."""
    ends = " → ".join(f"{100 * (1 - each.dissatisfied.value):.0f}" for each in everybody.tallies)
    text = _("The curve follows “{need}”. Over all needs, {n} of 100 end satisfied.")
    point = ""
    if everybody.worst_point and everybody.worst != figures.worst:
        point = everybody.name_group(everybody.worst_point.group)
        text = _(
            "The curve follows “{need}”. Over all needs, {n} of 100 end satisfied, "
            "and the largest fall is at {point}."
        )
    return text.format(need=format_display_name(need), n=ends, point=point)


def _collect_facts(journey: Journey, run: Run | None, option: str, tally: Tally | None) -> OptionFacts:
    results = {} if run is None else measure_touchpoints(run, option, tally)
    return OptionFacts(journey, *compute_planned_flows(journey), results)


def _build_cards(facts: OptionFacts) -> list[TouchpointCard]:
    """Build the content of each touchpoint's box in the journey diagram.

    The boxes describe one what-if option, in the order of the journey map.
    """
    journey = facts.journey
    stages = list(dict.fromkeys(format_display_name(point.stage) for point in journey.touchpoints.values()))
    simulated = {name: _summarise_results(results) for name, results in facts.results.items()}
    stars = _select_starred_touchpoints(journey, facts.planned, simulated)
    guesses = Guesses(journey)
    conversations = number_conversations(journey, journey.touchpoints)
    without_wait = find_steps_without_wait(journey)
    return [
        _build_card(
            journey,
            name,
            stages.index(format_display_name(point.stage)),
            facts.planned[name],
            simulated.get(name),
            guesses,
            has_star=name in stars,
            has_wait=name not in without_wait,
            conversation=conversations.get(name, 0),
        )
        for name, point in journey.touchpoints.items()
    ]


def _find_run_mismatches(
    run: Run, name: str, result: OptionResult | None, journey: Journey
) -> Iterator[Problem]:
    """Yield a problem if the simulation results do not match the journey map being drawn.

    The run may lack the option, or its touchpoints may differ from the map's.
    """
    if result is None:
        names = ", ".join(option.name for option in run.options)
        yield Problem(
            "", 0, 0, "option", "one of the run's options is required", name, lazy_format("it has {}", names)
        )
        return
    simulated = result.by("touchpoint")
    missing = [point for point in journey.touchpoints if point not in simulated]
    others = [point for point in simulated if point not in journey.touchpoints]
    mismatches = [lazy_format("{} not in the run", ", ".join(missing))] if missing else []
    mismatches += [lazy_format("{} not in the map", ", ".join(others))] if others else []
    if mismatches:
        hint = gettext_noop("run the map again")
        if run.scenario.baseline_option.branches > 1:
            hint = gettext_noop("with several branches, draw one persona, or run this map alone")
        yield Problem("", 0, 0, "", "a run of this map is required", join_messages(mismatches), hint)


def _describe_basis(run: Run, result: OptionResult) -> str:
    """Return the footnote that gives the size of a simulation run and its random seed."""
    chosen = next(option for option in run.scenario.options if option.name == result.name)
    length = format_days(len(chosen.days)) if chosen.market is None else format_months(chosen.market.months)
    count = result.replications
    return _("Based on {replications} of {length} (seed {seed}).").format(
        replications=translate_plural("{n} simulation", "{n} simulations", count).format(n=count),
        length=length,
        seed=run.scenario.seed,
    )


def _select_starred_touchpoints(
    journey: Journey, planned: Mapping[str, PlannedTouchpoint], simulated: Mapping[str, SimulatedTouchpoint]
) -> list[str]:
    """Choose the key service points to mark with stars, starting with the most visited.

    They are chosen from the moments of truth, by simulated visits if available and otherwise by expected
    visits.
    """
    visits = simulated or planned
    moments = [name for name, point in journey.touchpoints.items() if point.moment_of_truth]
    return sorted(moments, key=lambda name: -visits[name].per_hundred)[:MAX_STARS]


def _build_card(
    journey: Journey,
    name: str,
    stage: int,
    planned: PlannedTouchpoint,
    simulated: SimulatedTouchpoint | None,
    guesses: Guesses,
    *,
    has_star: bool,
    has_wait: bool,
    conversation: int,
) -> TouchpointCard:
    point = journey.touchpoints[name]
    lines = journey.lines_of(point)
    groups = [
        CardStaffGroup(
            _format_group_name(journey, key, lines),
            ""
            if journey.is_sketch and journey.is_default("staff", key, "count")
            else format_staff_count(journey, key) + guesses.mark("staff", key, "count"),
            journey.staff[key].kind == "machine",
        )
        for key in journey.groups_serving(lines)
    ]
    setbacks = (
        way._replace(delay=way.delay and way.delay + guesses.mark("touchpoints", name, way.key))
        for way in planned.setbacks
    )
    planned = replace(planned, setbacks=tuple(setbacks))
    if journey.is_sketch:  # its arrivals and its missing times are placeholders
        is_untimed = journey.is_default("touchpoints", name, "service_time")
        planned = replace(
            planned,
            per_hundred=NAN,
            service_min=NAN if is_untimed else planned.service_min,
            # "100%" would only mean that the sketch has no other route.
            start_share=round(planned.start_share, 6) % 1,
            finish_share=round(planned.finish_share, 6) % 1,
        )
    return TouchpointCard(
        name=name,
        title=format_display_name(name),
        channel=format_display_name(point.channel) or _describe_work(journey, name),
        stage=stage,
        is_front=point.lane == "front",
        has_star=has_star,
        queue=format_display_name(point.queue) if point.queue and has_wait else "",
        queue_description=_describe_queue(journey, lines if has_wait else ()),
        groups=tuple(groups),
        fail_share=point.failure_rate,
        planned=planned,
        simulated=simulated,
        is_file=point.without_customer,
        action=translate_name(point.action),
        research=format_research(point),
        feeling=point.feeling,
        service_mark=guesses.mark("touchpoints", name, "service_time"),
        conversation=conversation,
    )


def _describe_work(journey: Journey, name: str) -> str:
    """Say whether a touchpoint is work on a file, and whether that runs alongside other work."""
    if any(name in point.in_parallel for point in journey.touchpoints.values()):
        return _("in parallel")
    return _("customer away") if journey.touchpoints[name].without_customer else ""


def _format_group_name(journey: Journey, key: str, lines: Sequence[str]) -> str:
    """Return a staff group's label, including any condition for helping at a queue."""
    group, name = journey.staff[key], format_display_name(key)
    thresholds = [group.get_threshold(line) for line in lines if line in group.serves]
    if None in thresholds:
        return name
    if lengths := [each.from_length for each in thresholds if each and each.from_length]:
        return _("{group}, if {n}+ waiting").format(group=name, n=min(lengths))
    if waits := [each.from_wait_min for each in thresholds if each and each.from_wait_min]:
        return _("{group}, after a wait of {time}").format(group=name, time=format_rough_duration(min(waits)))
    return name


_CONDITION_LABELS = {
    "occupied": gettext_noop("occupied"),
    "seated": gettext_noop("seated"),
    "informed": gettext_noop("informed"),
    "explained": gettext_noop("explained"),
    "fair": gettext_noop("fair"),
    "alone": gettext_noop("alone"),
    "anxious": gettext_noop("anxious"),
    "comfortable": gettext_noop("comfortable"),
}
"""Display labels of the waiting conditions of a queue."""


def _describe_queue(journey: Journey, lines: Sequence[str]) -> str:
    """Summarise a queue's number of lines, discipline, waiting conditions and capacity."""
    if not lines:
        return ""
    queue = journey.queues[lines[0]]
    notes = [
        _("{n} lines").format(n=len(lines)) if len(lines) > 1 else "",
        _("by priority") if queue.discipline == "priority" else "",
        *(_(_CONDITION_LABELS[condition]) for condition in queue.waiting_conditions),
        "" if queue.capacity is None else _("room for {n}").format(n=queue.capacity),
    ]
    return _(", ").join(filter(None, notes))


def _summarise_results(results: Mapping[str, ReplicatedValue]) -> SimulatedTouchpoint:
    return SimulatedTouchpoint(
        backlog=results["backlog_mean"].value,
        overload_per_day=results["overload"].value,
        turnaround_days=results["turnaround"].value,
        service_min=results["service_mean_min"].value,
        wait_mean_min=results["wait_mean_min"].value,
        wait_p90_min=results["wait_p90_min"].value,
        per_hundred=results["per_hundred"].value,
        score=estimate_mean(results["score_mean"].samples.values),
        gave_up_share=results["gave_up"].value,
        turned_away_share=results["turned_away"].value,
        withdrawn_share=results["withdrawn"].value,
    )
