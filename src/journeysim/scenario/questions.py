"""What a scenario asks for, as ``FIGURE [by PART | at NAME] [at least | at most TARGET]``.

In Chinese, the same is ``[按PART | NAME的] FIGURE [不低于 | 不超过 TARGET]``.
"""

from __future__ import annotations

import math
import re
import unicodedata
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache
from importlib import resources
from typing import Any, NamedTuple, cast

import yaml

from journeysim.errors import InputError, find_closest_name, suggest_name
from journeysim.language import LANGUAGES, lazy_format, translate_name, use_language
from journeysim.metric_table import FIGURES, MetricEntry, to_current_metric
from journeysim.scenario.scenario import Scenario, list_journeys
from journeysim.utils.units import MINUTES_PER_DAY, WEEKDAYS


class Part(NamedTuple):
    """A breakdown of a figure."""

    words: tuple[str, ...]  # its Chinese name, and then its other names
    scopes: tuple[tuple[str, ...], ...]  # what it can mean, of which the first that a run has counts


PARTS = {
    "segment": Part(("客群", "customer group"), (("segment",),)),
    "channel": Part(("渠道",), (("channel",),)),
    "step": Part(
        ("环节", "步骤", "触点", "touchpoint", "queue"),
        (("need_step", "need_delay"), ("touchpoint", "work"), ("source_touchpoint",)),
    ),
    "need": Part(("业务",), (("need",), ("source_need",))),
    "staff": Part(("岗位", "team", "staff group"), (("staff",),)),
    "branch": Part(("网点",), (("branch",),)),
    "hour": Part(("时段", "小时", "half hour", "time of day"), (("half_hour",),)),
    "day": Part(("日", "weekday"), (("day",), ("changed_days",))),
    "month": Part(("月", "月份"), (("month",),)),
    "outcome": Part(("结果",), (("outcome",), ("last_outcome",))),
    "reason": Part(("原因",), (("reason",), ("choice",))),
    "state": Part(("状态",), (("state",),)),
}
OF_WHOLE_OPTIONS = (
    "worth_3_years",
    "extra_cost_per_year",
    "one_off_cost",
    "cost_per_year",
    "break_even_month",
)
"""The figures of the table's last rows, which have neither parts nor targets."""
_NOT_ASKED = ("npv_with_terminal_value", "npv_from_costs")
_PART_BY_WORD = {word: name for name, part in PARTS.items() for word in (name, f"{name}s", *part.words)}
_CHINESE_PARTS = "|".join(
    sorted((word for word in _PART_BY_WORD if not word.isascii()), key=len, reverse=True)
)
_AT_LEAST = r"\b(?:at least|above|over|no less than)\b|>=?|≥|不低于|不少于|至少"
_AT_MOST = r"\b(?:at most|below|under|no more than)\b|<=?|≤|不超过|不高于|至多"
_TARGET = rf"(?P<rest>.+?)\s*(?:(?P<least>{_AT_LEAST})|{_AT_MOST})\s*(?P<target>.*)"
_FORMS = (
    r"(?P<figure>.*)",
    r"(?P<figure>.+) (?:by|per) (?P<part>.+)",
    rf"[按各分]\s*(?P<part>{_CHINESE_PARTS})\s*的?(?P<figure>.+)",
    r"(?P<figure>.+?)\s*按\s*(?P<part>.+)",
    r"(?P<figure>.+?) (?:at|for|among|on|in|of) (?P<name>.+)",
    r"(?P<figure>.+) (?:at|for|among|on|in|of) (?P<name>.+)",
    r"(?P<name>.+?)的(?P<figure>.+)",
)
_QUALIFIERS: Mapping[str, Callable[[MetricEntry], bool]] = {
    r"^(the|our|average|mean|customers who|people who|who) |^平均|的客户$": lambda _figure: True,
    r"^(how many|number of) |(人数|次数|数量|数|量)$": lambda figure: (
        figure.unit in ("count", "number", "days")
    ),
    r"^(share|percentage)( of)? | rate$|(率|的?比例)$": lambda figure: figure.is_share,
    r"^(yearly|annual) | (a|per|in a) year$|^每年": lambda figure: (
        figure.is_total or "year" in f"{figure.name}{figure.row}"
    ),
    r"^daily | (a|per) day$|^每天": lambda figure: "per_day" in figure.name,
}
"""Words around a figure's name, and the figures that they fit, so that a rate never becomes a count."""
_MINUTES = {
    r"s|secs?|seconds?|秒钟?": 1 / 60,
    r"mins?|minutes?|分钟?": 1.0,
    r"h|hours?|小时": 60.0,
    r"d|days?|天": MINUTES_PER_DAY,
    r"weeks?|周": 7 * MINUTES_PER_DAY,
}
_WITHIN = (
    r"(?:served|answered) (?:with)?in (\d[\d.]* ?[a-z]+)"
    r"|(\d[\d.]* ?(?:分钟|秒))内(?:受理|接通)(?:率|的?比例)?"
)
_NEAREST = {
    r"longest wait|max\w* wait": "p90 wait",
    "最长等": "九成等候",
    "revenue|income": "margin",
    "收入": "客户利润",
}
"""Figures that no run has, and the nearest that it does. These are suggested, but never taken for them."""
_DAY_NAMES = ("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday")


class Question(NamedTuple):
    """One figure that the user asks for."""

    figures: tuple[str, ...]  # those that the words can mean; the first that the run has counts
    part: str = ""  # a key of `PARTS`
    name: str = ""  # of one step, segment or other part
    is_of_calls: bool = False
    direction: int = 0  # 1 for "at least", -1 for "at most"
    target: float | str = ""  # a share in percent, a duration in minutes, or the name of an option
    text: str = ""


def ask_scenario(scenario: Scenario, texts: Sequence[str]) -> Scenario:
    """Return a scenario, and its variants, with other questions. An invalid one raises `InputError`."""
    variants = tuple(replace(each, scenario=ask_scenario(each.scenario, texts)) for each in scenario.variants)
    asked = replace(scenario, settings={**scenario.settings, "ask": [*texts]}, variants=variants)
    read_questions(asked)
    return asked


def read_questions(scenario: Scenario) -> list[Question]:
    """Return the questions of a scenario, or raise `InputError`."""
    texts = scenario.settings.get("ask", ())
    if len(texts) > 2:
        hint = "ask the saved run for the others, which simulates nothing"
        raise InputError.at("ask", "at most two figures can be asked for", str(len(texts)), hint)
    return [_parse(str(text), scenario) for text in texts]


@cache
def list_vocabulary() -> list[dict[str, Any]]:
    """Return the entries of ``questions.yaml``."""
    text = (resources.files(__package__) / "questions.yaml").read_text(encoding="utf-8")
    return cast("list[dict[str, Any]]", yaml.safe_load(text))


def _simplify(words: str) -> str:
    return re.sub(r"[\W_]+", " ", unicodedata.normalize("NFKC", words).lower()).strip()


@cache
def _index_figures() -> dict[str, Question]:
    """Return what each term means, without its spaces. A label of several figures means the first."""
    terms = {}
    for name in (each for each in reversed([*FIGURES]) if each not in _NOT_ASKED):
        texts = name, to_current_metric(name), *FIGURES[name].labels.values(), *FIGURES[name].phrases.values()
        terms |= {text.removeprefix("the "): Question((name,)) for text in texts}
    index = {_simplify(words).replace(" ", ""): each for words, each in terms.items()}
    for entry in list_vocabulary():
        question = Question(tuple(entry["figures"]), is_of_calls=entry.get("calls", False))
        index |= {_simplify(words).replace(" ", ""): question for words in (*entry["en"], *entry["zh"])}
    return index


def _look_up(words: str) -> Question | None:
    if "_" in words and words in FIGURES and words not in _NOT_ASKED:
        return Question((FIGURES[words].name,))
    words = _simplify(words)
    if found := _index_figures().get(words.replace(" ", "")):
        return found
    for pattern, fits in _QUALIFIERS.items():
        bare = re.sub(pattern, "", words, count=1)
        found = _look_up(bare) if bare != words else None
        if found and (figures := tuple(name for name in found.figures if fits(FIGURES[name]))):
            return found._replace(figures=figures)
    return None


def _parse(text: str, scenario: Scenario) -> Question:
    words = " ".join(unicodedata.normalize("NFKC", text).lower().split()).rstrip("?.。")
    if within := re.search(_WITHIN, words):
        limit = within[1] or within[2]
        if not math.isclose(
            float(_add_number(Question(("wait_mean_min",)), limit).target), scenario.target_wait_min
        ):
            hint = lazy_format("write target_wait: {} in the scenario, and run it again", limit)
            raise InputError.at("ask", "the service level is measured against another wait", text, hint)
        words = words.replace(within[0], "service level")
    with_target = re.fullmatch(_TARGET, words)
    question = _parse_subject(with_target["rest"] if with_target else words, scenario)._replace(text=text)
    if question.figures[0] in OF_WHOLE_OPTIONS and (with_target or question.part or question.name):
        hint = "ask for it alone; journeysim optimise --budget finds the best plan within a cost"
        raise InputError.at("ask", "this figure has neither parts nor a target", text, hint)
    if with_target is None:
        return question
    question = question._replace(direction=1 if with_target["least"] else -1)
    options = dict.fromkeys(("today", "now", "现状", "现在"), scenario.baseline)
    options |= _index_names(scenario, [option.name for option in scenario.options])
    if option := options.get(_simplify(with_target["target"])):
        return question._replace(target=option)
    return _add_number(question, with_target["target"])


def _parse_subject(words: str, scenario: Scenario) -> Question:
    """Parse a question without its target. The reading that finds the longest figure counts."""
    readings = [match.groupdict() for form in _FORMS if (match := re.fullmatch(form, words))]
    for found in sorted(readings, key=lambda each: -len(each["figure"])):
        if (question := _look_up(found["figure"])) is None:
            continue
        if (part := _simplify(found.get("part", ""))) and part not in _PART_BY_WORD:
            known = PARTS if words.isascii() else (each.words[0] for each in PARTS.values())
            raise InputError.at(
                "ask", "no breakdown has this name", part, lazy_format("known: {}", ", ".join(known))
            )
        name = _find_name(found["name"], scenario) if "name" in found else ""
        return question._replace(part=_PART_BY_WORD.get(part, ""), name=name)
    figure, language = readings[:2][-1]["figure"].strip(), "en" if words.isascii() else "zh"
    close = find_closest_name(figure, (word for each in list_vocabulary() for word in each[language]), 0.75)
    close = next((word for pattern, word in _NEAREST.items() if re.search(pattern, figure)), close)
    listed = lazy_format("known: {}", ", ".join(each[language][0] for each in list_vocabulary()))
    hint = lazy_format("did you mean {}?", close) if close else listed
    raise InputError.at("ask", "no figure has this name", figure, hint)


def _index_names(scenario: Scenario, names: Sequence[str]) -> dict[str, str]:
    """Return some names by their simplified spelling, and by that of their labels in any language."""
    index = {}
    for language in LANGUAGES:
        with use_language(scenario.spoken(language)):
            index |= {_simplify(translate_name(name)): name for name in names}
    return index | {_simplify(name): name for name in names}


def _iter_part_names(scenario: Scenario) -> Iterator[str]:
    for journey in list_journeys(scenario):
        for section in (
            journey.touchpoints,
            journey.segments,
            journey.needs,
            journey.staff,
            journey.outcomes,
        ):
            yield from section
        yield from filter(None, (point.channel for point in journey.touchpoints.values()))
        yield from journey.day_types
    for market in filter(None, (option.market for option in scenario.options)):
        yield from (*market.states, *filter(None, (branch.name for branch in market.banks[0].branches)))


def _find_name(words: str, scenario: Scenario) -> str:
    """Return the name under which a run stores a part of the map, a weekday, a half hour or a month."""
    index = _index_names(scenario, names := [*_iter_part_names(scenario)])
    for day, english, chinese in zip(WEEKDAYS, _DAY_NAMES, "一二三四五六日", strict=True):
        index = dict.fromkeys((day, english, f"{english}s", f"周{chinese}"), day) | index
    simple = _simplify(words)
    if name := index.get(simple) or index.get(re.sub(r"^the | customers$|客户$", "", simple)):
        return name
    if time := re.fullmatch(r"(\d\d?) (\d\d)", simple):
        return f"{int(time[1]):02}:{int(time[2]) // 30 * 30:02}"
    if month := re.fullmatch(r"(?:month|第) ?(\d+) ?个?月?", simple):
        return f"month {int(month[1])}"
    hint = suggest_name(simple, names) or lazy_format("name a step, segment, need, channel or staff group")
    raise InputError.at("ask", "no part of the map has this name", words, hint)


def _add_number(question: Question, words: str) -> Question:
    """Return a question with a target, which must name its unit unless the figure is a plain number."""
    number = re.fullmatch(r"([-+]?\d+(?:,\d{3})*(?:\.\d+)?) ?(.*)", words.replace("\N{MINUS SIGN}", "-"))
    unit = number[2] if number else "?"
    minutes = next((size for pattern, size in _MINUTES.items() if re.fullmatch(pattern, unit)), None)
    if not unit and {FIGURES[name].unit for name in question.figures} == {"days"}:
        minutes = MINUTES_PER_DAY
    kinds = {"share": "%", "minutes": "time", "days": "time"}
    kind = "time" if minutes else "" if re.fullmatch(r"[a-z]{3}|points|stars|[元位人件次笔]", unit) else unit
    figures = tuple(name for name in question.figures if kinds.get(FIGURES[name].unit, "") == kind)
    if number is None or figures[:1] != question.figures[:1]:
        example = {"share": "80%", "minutes": "2 min", "days": "5 days"}.get(
            FIGURES[question.figures[0]].unit, "40"
        )
        hint = lazy_format("write a target such as {}, or the name of an option", example)
        raise InputError.at("ask", "the target is not in the figure's unit", words, hint)
    return question._replace(figures=figures, target=float(number[1].replace(",", "")) * (minutes or 1))
