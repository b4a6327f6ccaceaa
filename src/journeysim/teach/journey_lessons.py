"""Generated lessons about journeys of several visits, which play the journey's animation."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from math import isnan

from journeysim.animation import build_animation
from journeysim.animation.result import Figure, rank_figures
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.run_result import Run
from journeysim.branch.model.day_plan import list_open_days
from journeysim.journey.yaml.document import Document
from journeysim.language import _, capitalise, get_language, gettext_noop, join_sentences
from journeysim.report.drawing import build_slide
from journeysim.scenario.scenario import Option, Scenario
from journeysim.teach.guesses import write_guesses, write_time_guesses
from journeysim.teach.lesson import ChangedFile, LessonFile, SideFile
from journeysim.teach.lesson_loader import Lesson
from journeysim.teach.progress import ProgressFactory
from journeysim.teach.year_projection import run_year
from journeysim.utils.tones import BETTER, WORSE

_TOPICS = {
    "gave_up": (
        gettext_noop("{today}: {before} of 100 give up on the way. How many will with “{option}”?"),
        gettext_noop("On average *{now}* of 100 give up, instead of {before}."),
    ),
    "finished": (
        gettext_noop("{today}: {before} of 100 get it done. How many will with “{option}”?"),
        gettext_noop("On average *{now}* of 100 get it done, instead of {before}."),
    ),
    "bad": (
        gettext_noop("{today}: {before} of 100 end dissatisfied. How many will with “{option}”?"),
        gettext_noop("On average *{now}* of 100 end dissatisfied, instead of {before}."),
    ),
    "in_time": (
        gettext_noop("{today}: {before} of 100 are done within the promised time. How many with “{option}”?"),
        gettext_noop("On average *{now}* of 100 are done within the promised time, instead of {before}."),
    ),
    "time": (
        gettext_noop("{today}: {wait} takes {before}. How long will it take with “{option}”?"),
        gettext_noop("On average {wait} takes *{now}*, instead of {before}."),
    ),
}
"""The question and the answer by the kind of figure."""
_NEWS = {BETTER: "good", WORSE: "bad", None: ""}
_MIN_DAYS, _DEFAULT_DAYS = 20, 60
"""A scenario of fewer open days is simulated for the default number."""


def build_journey_lessons(
    scenario: Scenario, options: Sequence[Option], start_progress: ProgressFactory
) -> list[Lesson]:
    """Build a lesson for each of the options, from the run that ``journeysim run`` would make."""
    today = scenario.baseline_option
    long_enough = replace(scenario, options=tuple(map(_extend_days, scenario.options)))
    run = run_year(long_enough, start_progress(scenario.name, gettext_noop("simulations")))
    ranks = {each.name: rank for rank, each in enumerate(get_scorecard(run).curve)}
    options = sorted(options, key=lambda option: ranks.get(option.name, len(ranks)))
    return [_build_lesson(run, replace(scenario, options=(today, option))) for option in options]


def _extend_days(option: Option) -> Option:
    """Return an option with enough days to see whole cases."""
    if option.market is not None or len(option.days) >= _MIN_DAYS or option.journey.arrivals.recorded:
        return option
    return replace(option, days=list_open_days(option.journey, option.days[0].date, _DEFAULT_DAYS))


def _build_lesson(run: Run, pair: Scenario) -> Lesson:
    name = pair.options[1].name
    content = build_slide(run, compare=name, with_queues=True)
    before, after = content.bands
    figures = rank_figures(run, content)
    asked = figures[0]
    question, answer = map(_, _TOPICS["time" if asked.is_time else asked.key])
    if asked.is_time:
        guesses, right = write_time_guesses(asked.shown.before, asked.shown.value)
    else:
        counts = (
            _read_count(asked.before_text, asked.shown.before),
            _read_count(asked.shown.text, asked.shown.value),
        )
        guesses, right = write_guesses(*counts, 100)
    if asked.tone is None:
        answer = _("No clear difference: on average {now} of 100, against {before} ({today}).")
    # model_construct skips the length limits, because the names in a scenario can be longer.
    file = LessonFile.model_construct(
        lesson=after.title,
        journey=pair.name,
        language="zh" if get_language() == "zh" else "en",
        ask=_fill_in(question, asked),
        guesses=guesses,
        right=right,
        today=SideFile.model_construct(name=before.title),
        changed=ChangedFile.model_construct(name=after.title),
        reveal=join_sentences([_fill_in(answer, asked), *_describe_wait(figures[1:])]),
    )
    animation = build_animation(run, content, for_room=True)
    return Lesson(file, name, None, pair, None, Document({}, ""), animation, news=_NEWS[asked.tone])


def _read_count(text: str, share: float) -> int:
    """Return the whole number of 100 that a total shows."""
    if text.isdigit():
        return int(text)
    return 0 if isnan(share) else round(100 * share)


def _fill_in(sentence: str, figure: Figure) -> str:
    """Put a figure into a lesson's sentence, which keeps its braces for the names of the options."""
    name = figure.name.replace("{", "(").replace("}", ")")
    values = {"wait": name, "now": figure.shown.text, "before": figure.before_text}
    return sentence.format(today="{today}", option="{option}", **values)


def _describe_wait(figures: Sequence[Figure]) -> list[str]:
    """Say how the first of the times changes, if both options have it."""
    for figure in figures:
        if figure.is_time and not isnan(figure.shown.before - figure.shown.value):
            sentence = _("{wait} still takes about {now}.")
            if figure.tone:
                sentence = _("{wait} takes {now} instead of {before}.")
            return [capitalise(_fill_in(sentence, figure))]
    return []
