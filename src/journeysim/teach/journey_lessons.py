"""Generated lessons about journeys of several visits, which play the journey's animation."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from math import isnan

from journeysim.animation import build_animation
from journeysim.animation.scene import find_main_wait
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.run_result import Run
from journeysim.branch.model.day_plan import list_open_days
from journeysim.journey.yaml.document import Document
from journeysim.language import _, capitalise, get_language, gettext_noop, join_sentences
from journeysim.report.drawing import build_slide
from journeysim.report.drawing.formats import ShownValue
from journeysim.report.drawing.slide.story import SlideContent
from journeysim.scenario.scenario import Option, Scenario
from journeysim.teach.guesses import write_guesses
from journeysim.teach.lesson import ChangedFile, LessonFile, SideFile
from journeysim.teach.lesson_loader import Lesson
from journeysim.teach.npv_need import may_show_npv, omit_npv
from journeysim.teach.progress import ProgressFactory
from journeysim.teach.year_projection import run_year

_TOPICS = {
    "gave_up": (
        gettext_noop("{today}: {before} of 100 give up on the way. How many will with “{option}”?"),
        gettext_noop("On average *{now}* of 100 give up, instead of {before}."),
    ),
    "finished": (
        gettext_noop("{today}: {before} of 100 get it done. How many will with “{option}”?"),
        gettext_noop("On average *{now}* of 100 get it done, instead of {before}."),
    ),
    "dissatisfied": (
        gettext_noop("{today}: {before} of 100 end dissatisfied. How many will with “{option}”?"),
        gettext_noop("On average *{now}* of 100 end dissatisfied, instead of {before}."),
    ),
}
"""The question and the answer by total. A lesson is about the first total that clearly changes."""
_MIN_DAYS, _DEFAULT_DAYS = 20, 60
"""A scenario of fewer open days is simulated for the default number."""


def build_journey_lessons(
    scenario: Scenario, options: Sequence[Option], start_progress: ProgressFactory
) -> list[Lesson]:
    """Build a lesson for each of the options, from the run that ``journeysim run`` would make."""
    today = scenario.baseline_option
    long_enough = replace(scenario, options=tuple(map(_extend_days, scenario.options)))
    # The animation shows no NPV, but the lessons' year reuses this run.
    if today.market is not None and not may_show_npv(scenario):
        long_enough = omit_npv(long_enough)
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
    topic = next((key for key in _TOPICS if after.totals[key].is_changed), "gave_up")
    (question, answer), total = map(_, _TOPICS[topic]), after.totals[topic]
    today = before.totals[topic]
    guesses, right = write_guesses(_read_count(today), _read_count(total), 100)
    news = "good" if (total.value > today.value) == (topic == "finished") else "bad"
    if not total.is_changed:
        news, answer = "", _("No clear difference: on average {now} of 100, against {before} ({today}).")
    # model_construct skips the length limits, because the names in a scenario can be longer.
    file = LessonFile.model_construct(
        lesson=after.title,
        journey=pair.name,
        language="zh" if get_language() == "zh" else "en",
        ask=question.format(today="{today}", option="{option}", before=today.text),
        guesses=guesses,
        right=right,
        today=SideFile.model_construct(name=before.title),
        changed=ChangedFile.model_construct(name=after.title),
        reveal=join_sentences(
            [answer.format(now=total.text, before=today.text, today="{today}"), *_describe_wait(content)]
        ),
    )
    return Lesson(file, name, None, pair, None, Document({}, ""), build_animation(run, content), news=news)


def _read_count(total: ShownValue) -> int:
    """Return the whole number of 100 that a total shows."""
    if total.text.isdigit():
        return int(total.text)
    return 0 if isnan(total.value) else round(100 * total.value)


def _describe_wait(content: SlideContent) -> list[str]:
    """Say how the main wait changes, if both options have one."""
    column = find_main_wait(content)
    if column is None:
        return []
    before, now = (band.cells[column].duration_min for band in content.bands)
    if isnan(before.value - now.value):
        return []
    sentence = _("{wait} still takes about {now}.")
    if now.is_changed:
        sentence = _("{wait} takes {now} instead of {before}.")
    # A lesson's texts keep braces for placeholders.
    name = content.columns[column].name.replace("{", "(").replace("}", ")")
    return [capitalise(sentence.format(wait=name, now=now.text, before=now.before_text))]
