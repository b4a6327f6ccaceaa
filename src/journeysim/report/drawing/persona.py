"""Text and numbers shown in a persona map, independent of the layout.

A persona map follows 100 customers of one segment and need through the journey, on one slide.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

import polars as pl

from journeysim.answer import Run, Scorecard, describe_option, describe_verdict
from journeysim.branch import list_warm_up_days
from journeysim.errors import InputError, suggest_name
from journeysim.journey import Journey
from journeysim.language import (
    _,
    join_with_commas,
    lazy_format,
    translate_name,
    translate_plural,
)
from journeysim.report.drawing.changes import choose_options
from journeysim.report.drawing.consequences import Consequences, collect_consequences
from journeysim.report.drawing.formats import (
    ShownValue,
    build_shown_count,
    build_shown_value,
    format_display_name,
    format_dissatisfied,
    format_duration,
    format_heading,
    format_option_name,
    format_research,
    format_score,
    format_share,
    is_clear_change,
)
from journeysim.report.drawing.pain_points import PainPoint, find_pain_points
from journeysim.report.drawing.persona_flow import (
    IS_LOST,
    ColumnCounts,
    PathColumn,
    PersonaCases,
    choose_columns,
    count_flow,
    count_personas,
    follow_cases,
)
from journeysim.report.drawing.steps import (
    IS_UNHAPPY,
    ReplicatedValue,
    describe_replay,
    find_largest_branch,
    has_step_sample,
    sample_steps,
    select_largest_branch,
)
from journeysim.scenario import Option, Scenario

_MIN_DELAYED_SHARE = 0.2
"""Share of a column's steps that must follow a delay for the delay to be shown as the column's wait."""
_FEW_CASES = 100


@dataclass(frozen=True)
class PersonaStep:
    """The text and numbers shown for one step of a customer's journey.

    The customers who arrive from the previous column are those who finish, are lost or continue here. If
    several touchpoints share the column, the counts cover them all, and the rest describes the main one.
    """

    touchpoints: tuple[str, ...]  # names in the map; several if they share the column
    title: str
    stage: str
    channel: str
    action: str  # what the customer does; can be empty
    research: tuple[str, ...]  # the designer's notes on all touchpoints of the column
    is_front: bool
    wait: ShownValue  # mean wait in minutes, or the mean delay since the previous contact
    score: ShownValue  # mean score; NaN if the customer is not present
    unhappy: ShownValue  # share of the scores that are below 0
    # Whole numbers out of 100. Customers who skip the column count as continuing, but not as ``reached``.
    reached: ShownValue
    finished: ShownValue
    lost: ShownValue
    continuing: ShownValue
    is_skipped: bool  # whether some customers who get this far do not use the column


@dataclass(frozen=True)
class PersonaMap:
    """The content of a slide that shows one customer type's journey.

    The texts are in the language that was current when the content was built.
    """

    segment: str
    need: str
    other_needs: tuple[str, ...]  # the segment's other needs, most common first
    persona: str  # the segment and the need, for display
    context: str  # the journey map and the options, for display
    headline: str
    options: tuple[str, ...]  # display names: the option drawn, or the as-is and the to-be option
    steps: tuple[PersonaStep, ...]
    lost: ShownValue  # of 100, in all steps
    pain_points: tuple[PainPoint, ...]
    consequences: Consequences
    notes: tuple[str, ...]  # what the numbers are based on

    @property
    def summary(self) -> str:
        """One sentence that summarises the simulated journey of one customer type."""
        return _("{headline} ({persona}).").format(persona=self.persona, headline=self.headline)

    @property
    def all_text(self) -> str:
        """All text from the journey map, used to choose fonts that have the necessary characters."""
        parts = [self.persona, self.context, self.headline, *(each.sentence for each in self.pain_points)]
        parts += [text for step in self.steps for text in (step.title, step.stage, step.channel, step.action)]
        return " ".join([*parts, *(note for step in self.steps for note in step.research)])


def can_draw_persona(run: Run) -> bool:
    """Return whether a simulation run has the data needed to draw one customer type's journey.

    The run must have visits, and steps that are saved or can be simulated again.
    """
    has_visits = run.baseline.metrics["visits_per_day"].mean > 0
    return has_step_sample(run) and has_visits


def build_persona_map(
    run: Run,
    persona: str | None = None,
    *,
    option: str | None = None,
    compare: str | None = None,
    default_need: str | None = None,
) -> PersonaMap:
    """Collect the content of a slide that shows one customer type's journey.

    See `draw_persona` for parameters and errors. ``default_need`` applies if ``persona`` names no need.
    """
    to_be, as_is = choose_options(run.scenario, option, compare)
    segment, need = parse_persona(persona, select_largest_branch(run.scenario, as_is or to_be).journey)
    where = run.scenario.name if run.folder is None else str(run.folder)
    if run.has_own_rules and to_be.branches > 1:
        problem = "a run with a single branch is required"
        raise InputError.at(where, problem, lazy_format("{} branches", to_be.branches))
    if not has_step_sample(run):
        problem = "the steps of a run with custom rules or processes cannot be simulated again"
        raise InputError.at(where, problem, hint="run it again with steps=True")
    samples = [sample_steps(run, each) for each in (to_be, as_is) if each is not None]
    common = count_personas(samples[-1])
    segment, need = _complete_persona(segment, need or default_need, common, persona or "")
    options = [follow_cases(sample, segment, need) for sample in samples]
    for each in options:
        if not each.endings.height:
            problem = lazy_format("no customer of this persona ends a visit in {}", each.sample.option.name)
            hint = "choose another persona, or simulate more days"
            raise InputError.at("persona", problem, f"{segment}:{need}", hint)
    columns = choose_columns(options)
    flows = [count_flow(each, columns) for each in options]
    lost = build_shown_count(
        [sum(counts.lost for counts in flow) for flow in flows],
        [each.measure(each.endings, IS_LOST) for each in options],
    )
    card = Scorecard(run)
    overloaded = [
        {name for team in card.overloads[each.option.name] if team.growth_per_day for name in team.steps}
        for each in samples
    ]
    steps = tuple(
        _build_step(column, options, [flow[number] for flow in flows], overloaded, lost)
        for number, column in enumerate(columns)
    )
    pain_points = find_pain_points(options, flows, run.scenario.target_wait_min, overloaded[0])
    consequences = collect_consequences(run, options)
    names = tuple(format_option_name(each.sample.option.name) for each in reversed(options))
    shown_options, verdict = names[0], ""
    if as_is:
        described = describe_option(run, to_be.name)
        shown_options = _("As-is: {before} → To-be: {after}").format(before=names[0], after=described)
        # One persona can gain from an option that the run as a whole advises against.
        verdict = describe_verdict(run).replace(described, names[-1])
    shared = [_("+n: more touchpoints in the column.")] if any(step.touchpoints[1:] for step in steps) else []
    givers = options[0].steps.filter("gives_score")["touchpoint"].unique(maintain_order=True)
    moved = [
        _("The feeling at “{step}” counts for the wait before it.").format(step=format_heading(name))
        for name in givers
    ]
    return PersonaMap(
        segment=segment,
        need=need,
        other_needs=tuple(other for its_segment, other in common if its_segment == segment and other != need),
        persona=f"{format_heading(segment)} · {format_heading(need)}",
        context=" · ".join(filter(None, (shown_options, verdict, _describe_place(run.scenario, to_be)))),
        headline=_describe_change(names[-1], steps, lost) if as_is else _describe_result(lost, pain_points),
        options=names,
        steps=steps,
        lost=lost,
        pain_points=pain_points,
        consequences=consequences,
        notes=(*_describe_basis(run, options[0]), *moved, *shared, consequences.note),
    )


def _describe_place(scenario: Scenario, option: Option) -> str:
    """Return the name to show for the branch in the diagram.

    With several branches, the name is that of the largest. Otherwise it is the journey map's name.
    """
    if option.market is None or option.branches == 1:
        return format_display_name(option.journey.name)
    branch = option.market.banks[0].branches[find_largest_branch(scenario)]
    return _("{name}, the largest branch of {n}").format(name=branch.name, n=option.branches)


def parse_persona(text: str | None, journey: Journey) -> tuple[str | None, str | None]:
    """Parse a customer type, written ``SEGMENT[:NEED]``, into a segment and a type of request.

    The names are those that the journey map uses, with None for a missing part.

    A name can also be given as it is displayed, in any case.

    Raises
    ------
    InputError
        If the map has no such segment or need.
    """
    if text is None:
        return None, None

    def find(name: str, known: Sequence[str]) -> str | None:
        wanted = format_display_name(name).casefold()
        alike = (each for each in known if format_display_name(each).casefold() == wanted)
        return name if name in known else next(alike, None)

    segments, needs = list(journey.segments), list(journey.needs)
    if (whole := find(text, segments)) is not None:
        return whole, None
    # A Chinese keyboard types a full-width colon.
    first, _colon, second = (part.strip() for part in text.replace("：", ":").partition(":"))
    if (segment := find(first, segments)) is None:
        hint = suggest_name(first, segments) or lazy_format("for example {}", segments[0])
        if (need := find(first, needs)) is not None:
            hint = lazy_format("for example {}", f"{segments[0]}:{need}")
        raise InputError.at("persona", "a customer segment of the map is required", first, hint)
    if second and find(second, needs) is None:
        hint = suggest_name(second, needs) or lazy_format("for example {}", f"{segment}:{needs[0]}")
        raise InputError.at("persona", "a need of the map is required after the colon", second, hint)
    return segment, find(second, needs) if second else None


def _complete_persona(
    segment: str | None, need: str | None, common: Mapping[tuple[str, str], int], text: str
) -> tuple[str, str]:
    """Fill in a missing customer segment or request type with the most common match.

    A ``segment`` or ``need`` of None matches any.
    """
    for persona in common:
        if segment in (None, persona[0]) and need in (None, persona[1]):
            return persona
    known = [":".join(persona) for persona in common][:8]
    hint = lazy_format("known: {}", join_with_commas(known)) if known else ""
    raise InputError.at("persona", "no such customer arrives in the simulation", text, hint)


def _build_step(
    column: PathColumn,
    options: Sequence[PersonaCases],
    counts: Sequence[ColumnCounts],
    overloaded: Sequence[Collection[str]],
    all_lost: ShownValue,
) -> PersonaStep:
    """Build the text and numbers shown for one step of a customer's journey.

    ``options`` holds the to-be option, followed by any as-is option. ``counts`` and the ``overloaded``
    touchpoints are in the same order.
    """
    maps = [each.sample.option.journey for each in options]
    points = {**maps[-1].touchpoints, **maps[0].touchpoints}
    point = points[column.main]
    here = [each.steps.filter(touchpoint=column.main) for each in options]

    def measure(value: pl.Expr) -> list[ReplicatedValue]:
        return [each.measure(steps, value) for each, steps in zip(options, here, strict=True)]

    waits = measure(pl.col("wait_min"))
    if any(steps["delay_min"].count() > _MIN_DELAYED_SHARE * steps.height for steps in here):
        delays = [each.measure_delay(steps) for each, steps in zip(options, here, strict=True)]
        waits = [
            wait if math.isnan(delay.value) else delay for wait, delay in zip(waits, delays, strict=True)
        ]
    channel = format_display_name(point.channel) or ("" if point.lane == "front" else _("back office"))
    is_skipped = any(each.reached < each.finished + each.lost + each.continuing for each in counts)
    finished = build_shown_count([each.finished for each in counts], [each.finished_share for each in counts])
    lost = build_shown_count([each.lost for each in counts], [each.lost_share for each in counts])
    # A count is not better or worse if customers merely finish elsewhere, or if more of them get this far.
    is_net = finished.judge(more_is_better=True) is all_lost.judge()
    has_new_risk = is_clear_change(counts[0].loss_risk, counts[-1].loss_risk, format_share)
    return PersonaStep(
        touchpoints=column.touchpoints,
        title=format_heading(column.main),
        stage=format_heading(point.stage),
        channel=channel,
        action=translate_name(point.action),
        research=format_research(*(points[name] for name in column.touchpoints)),
        is_front=point.lane == "front",
        wait=_show_wait(waits, [column.main in each for each in overloaded]),
        score=build_shown_value(measure(pl.col("score")), format_score),
        unhappy=build_shown_value(measure(IS_UNHAPPY), format_dissatisfied),
        reached=build_shown_count([each.reached for each in counts], [each.reached_share for each in counts]),
        is_skipped=is_skipped,
        finished=replace(finished, is_changed=finished.is_changed and is_net),
        lost=replace(lost, is_changed=lost.is_changed and has_new_risk),
        continuing=build_shown_count(
            [each.continuing for each in counts], [each.continuing_share for each in counts]
        ),
    )


def _show_wait(waits: Sequence[ReplicatedValue], are_rising: Sequence[bool]) -> ShownValue:
    """Format a mean wait. A wait that grows with the length of the run counts as infinite."""
    values = [
        replace(wait, value=math.inf) if is_rising else wait
        for wait, is_rising in zip(waits, are_rising, strict=True)
    ]
    return build_shown_value(values, format_duration)


def _describe_result(lost: ShownValue, pain_points: Sequence[PainPoint]) -> str:
    """Return a slide headline that says how many customers finish and which touchpoint is worst."""
    finished = 100 - round(lost.value)
    result = _("Nearly all finish") if lost.text == "<1" else _("{n} of 100 finish").format(n=finished)
    if not pain_points:
        return result
    worst = format_heading(pain_points[0].touchpoint)
    template = _("{result}; the worst pain point is “{touchpoint}”")
    if pain_points[0].is_delay:
        template = _("{result}; the worst pain point is the wait for “{touchpoint}”")
    return template.format(result=result, touchpoint=worst)


def _describe_change(name: str, steps: Sequence[PersonaStep], lost: ShownValue) -> str:
    """Return a slide headline that states the main difference between two what-if options.

    Only clear differences are considered.
    """
    finished, finished_before = 100 - round(lost.value), 100 - round(lost.before)
    gain = abs(finished - finished_before) if lost.is_changed else 0
    completion = _("{option}: {n} of 100 finish instead of {before}")
    # Two more or fewer who finish outrank any other change. A minute counts like 2% who are unhappy.
    # Each candidate has its size, its sentence, whether it is an improvement, and its step.
    sentence = completion.format(option=name, n=finished, before=finished_before)
    candidates = [(math.inf if gain > 1 else 0.1 * gain, sentence, finished > finished_before, "")]
    for step in steps:
        users = step.reached.value / 100
        if step.wait.is_changed and math.isinf(step.wait.before):
            text = _("{option}: the wait at “{step}” stops growing and averages {now}")
            return text.format(option=name, step=step.title, now=step.wait.text)
        if step.wait.is_changed and math.isinf(step.wait.value):
            return _("{option}: the wait at “{step}” keeps growing").format(option=name, step=step.title)
        for shown, weight, template in (
            (step.wait, 1.0, _("{option}: the wait at “{step}” is {now} instead of {before}")),
            (step.unhappy, 50.0, _("{option}: {now} are dissatisfied at “{step}” instead of {before}")),
        ):
            if shown.is_changed and (size := abs(shown.value - shown.before)) > 0:
                text = template.format(option=name, step=step.title, now=shown.text, before=shown.before_text)
                candidates.append(
                    (weight * size * max(users, 0.01), text, shown.value < shown.before, step.title)
                )
    (size, text, is_better, title), *others = sorted(candidates, key=lambda candidate: -candidate[0])
    if not size:
        return _("{option}: no clear difference for these customers").format(option=name)
    worse = [other[3] for other in others if not other[2] and other[3] not in ("", title)]
    if is_better and worse:
        return _("{result}, but “{step}” gets worse").format(result=text, step=worse[0])
    return text


def _describe_basis(run: Run, cases: PersonaCases) -> Iterator[str]:
    """Yield footnote sentences that state how many customers were simulated.

    The sentences also say if that number is too small.
    """
    sample = cases.sample
    yield _("Based on {n} such customers in {replications} of {length} (seed {seed}).").format(
        n=f"{cases.endings.height:,}",
        replications=translate_plural("{n} simulation", "{n} simulations", sample.replications).format(
            n=sample.replications
        ),
        length=translate_plural("{n} day", "{n} days", sample.days).format(n=sample.days),
        seed=run.scenario.seed,
    )
    has_outcomes = cases.steps["case_outcome"].is_not_null().any()
    case_days = len(list_warm_up_days(sample.option.journey, sample.option.days[0]))
    if cases.endings.height < _FEW_CASES or (not has_outcomes and sample.days < 2 * case_days):
        yield _("The run is too short for reliable counts.")
    yield from describe_replay(run)
