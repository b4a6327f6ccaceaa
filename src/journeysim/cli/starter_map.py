"""The prompts and templates from which ``journeysim new`` creates a starter map and scenario."""

from __future__ import annotations

import math
import re
import shutil
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from itertools import pairwise
from pathlib import Path
from typing import Any, TypeVar
from unicodedata import normalize

from pydantic_core import PydanticCustomError

from journeysim.cli.guard import print_stdout
from journeysim.cli.logs_as_counts import is_sign_in_book, read_log_instead
from journeysim.cli.sketch_text import format_reading
from journeysim.cli.starter_defaults import COUNTER_MIN, name_after
from journeysim.cli.terminal import print_notes
from journeysim.errors import InputError, Problem, format_command
from journeysim.journey.calendar.days import OpeningHours, format_span, normalise_spans, parse_spans
from journeysim.journey.calendar.working_days import WorkingDays, group_by_working_day
from journeysim.journey.checks.day_texts import format_weekdays_key, group_weekdays
from journeysim.journey.load import parse_journey
from journeysim.journey.schema.guesses import name_rule, render_guesses
from journeysim.journey.schema.patches import join_path
from journeysim.journey.sketches.map_text import render_sketch, render_sketch_options
from journeysim.journey.sketches.plan import Plan, plan_map
from journeysim.journey.yaml.document import get_nested
from journeysim.journey.yaml.other_formats import refuse_bpmn
from journeysim.journey.yaml.reader import parse_leniently
from journeysim.journey.yaml.scalars import make_value_error
from journeysim.language import (
    Language,
    _,
    describe_os_error,
    detect_records_language,
    detect_system_language,
    get_language,
    gettext_noop,
    join_messages,
    lazy_format,
    translate_lazy,
    use_language,
)
from journeysim.scenario.loading.scenario_loader import scenario_from_journey
from journeysim.tables.cell_dates import NoCountsError, Span
from journeysim.tables.faults import DataFileError
from journeysim.tables.grids.count_tables import CountGrid, find_count_grid, find_typical_span
from journeysim.tables.sketches.documents import check_length, read_sketch
from journeysim.tables.sketches.headings import ROLES
from journeysim.tables.sketches.model import Sketch
from journeysim.tables.spreadsheets import Sheet, read_sheets
from journeysim.utils.files import make_folder, to_yaml, write_atomically
from journeysim.utils.units import NOON_MIN, format_end_time, format_time

_MAP_TEMPLATE = gettext_noop("""\
# Your branch. Every number here is a guess, so correct any that do not match your branch.
#   journeysim check branch.yaml      checks this file for errors
#   journeysim run what-if.yaml       simulates the options and recommends one

{journey}
currency: EUR{assumed}

hours:
{hours}

arrivals:
{arrivals}
  # For busier or quieter days:                    day_factor: {{mon: 1.2, 10th: 2}}

segments:                        # types of customer; the shares must add up to 1
  regular:
    share: 1
    patience: 10-40 min          # how long customers wait before giving up{margin}

needs:                           # 90% of customers come for the counter
  counter: {{share: {at_the_counter}, start: counter}}
  advice: {{share: {for_advice}, start: advice}}

staff:
  counter:
    shifts:                      # employees take their breaks in turn
{shifts}
    serves: [counter_line]
    cost_per_hour: 25
  adviser:
    count: {advisers}
    serves: [advice_line, counter_line]          # helps at the counter if nobody needs advice
    cost_per_hour: 35
  # Machines also go here:       cash machine: {{kind: machine, count: 1, serves: [machine_line]}}

queues:
  counter_line: {{}}
  advice_line: {{}}

touchpoints:                     # service times: mean and variability (cv = standard deviation / mean)
  counter: {{stage: Transact, queue: counter_line, service_time: {{gamma: {{mean: {counter_min} min, cv: 0.7}}}}}}
  advice: {{stage: Advise, queue: advice_line, service_time: {{gamma: {{mean: {advice_min} min, cv: 0.5}}}}}}
""")  # noqa: E501 -- the line is shorter once it is filled in

RATES_TEMPLATE = gettext_noop("""\
  per_hour:                      # customers per hour from each time onwards; {customers} a day in total
{rates}
  # To use ticket machine counts instead:          counts: {{file: tickets.xlsx}}""")

COUNTS_TEMPLATE = gettext_noop("  counts: {{{file}}}     # other dates use the mean for their weekday")

_MARGIN_TEMPLATE = gettext_noop("\n    margin_per_year: {amount}         # annual margin per customer")

_ASSUMED_TEMPLATE = gettext_noop(
    "\nassumed: [margin_per_year, arrivals, service]    # remove each item once you have measured it"
)

_WHAT_IF_TEMPLATE = gettext_noop("""\
scenario: Who helps {when}?
journey: branch.yaml
{market}target_wait: 10 min

options:                         # each option is compared with the first
  Today: {{}}
  One more {when}:               # one more employee at the counter
    set:
      staff.counter.shifts.{extra_shift}: {help}
  One more all day:
    set:
{all_day}
""")

_MARKET_TEMPLATE = gettext_noop("""\
market:                          # simulates retention and its financial value
  customers: {customers}
  months: 12
{leaving}
""")

_OPTIONAL_MARKET_TEMPLATE = gettext_noop("""\

# For word of mouth, retention and money, uncomment these two lines and correct their guesses.
# market: {{customers: {customers}, months: 12}}
# set: {{margin_per_year: {margin}}}

""")

COUNTER_SHARE = 0.9
"""The share of customers who use the counter."""
ADVICE_MIN = 20
"""The mean minutes of advice."""
_BREAK_THRESHOLD_MIN, _MAX_SHIFT_MIN = 360, 720
"""The shift length above which there is a break, and the maximum shift length, in minutes."""
DEFAULT_ANNUAL_MARGIN: dict[Language, int] = {"en": 300, "zh": 900}
"""The annual margin per retail customer, in EUR for English and in CNY for Chinese (an assumption)."""
_UNASKED = ("*.patience", "needs.*.share", "staff.*.count", "*.cost_per_hour", "*.service_time")
"""The paths of the starter map's values that are guesses whatever the user answers."""
_FULL_DAY = gettext_noop("full day")


@dataclass(frozen=True)
class StarterBranch:
    """The opening hours, arrivals and staffing from which a starter map is generated."""

    hours: Mapping[str, tuple[Span, ...]]  # opening hours by weekday key, the most common first
    arrivals: str  # the YAML lines of the ``arrivals`` section
    counter_staff: int  # number of employees at the counter
    peak_per_hour: float  # highest arrival rate, in customers per hour

    @property
    def extra_shift_span(self) -> Span:
        """The hours of the extra midday shift that the generated example scenario proposes.

        They are those of a typical day.
        """
        return _find_midday_span(next(iter(self.hours.values()))[0])


@dataclass(frozen=True)
class CustomerBase:
    """The number of a branch's customers, their annual profit margin and their churn rate.

    These figures define the market of the starter scenario.
    """

    count: int  # number of customers
    margin_per_year: int | None  # annual margin per customer, or None if unknown
    annual_churn: float | None  # share of customers lost per year, or None if unknown


def write_branch(
    folder: Path,
    table: Path | None,
    lang: Language | None,
    *,
    market: bool,
    customer: Sequence[str] = (),
    software: Sequence[str] = (),
    column: Sequence[str] = (),
) -> None:
    """Create a branch's journey map and first scenario from the user's answers to prompts.

    The next step is printed afterwards.

    Parameters
    ----------
    folder : the folder to create.
    table : a table of customer counts that supplies the hours and arrivals, or a list of steps that supplies
        the journey. If None, the user is asked.
    market : whether to also ask about the branch's customer base.
    customer, software, column : the values of the flags that correct how a sketch is read.
    """
    names, programs = ([name.strip().casefold() for name in each] for each in (customer, software))
    sheets, sketch = (
        ({}, Sketch()) if table is None else _read_source(table, _parse_columns(column), names + programs)
    )
    if (customer or software or column) and not sketch.steps:
        hint = lazy_format("give a sketch with --from; {}", lazy_format(_STEP_COLUMN_HINT))
        raise InputError.at(
            "--customer" if customer else "--software" if software else "--column",
            "no table of steps or diagram was found",
            hint=hint,
        )
    name = sketch.title or name_after(folder.resolve().name)
    cells = (cell for sheet in sheets.values() for row in sheet for cell in row if isinstance(cell, str))
    with use_language(lang or _choose_default_language([step.name for step in sketch.steps] or cells)):
        if table and sketch.steps:
            with _blame(table):
                plan = plan_map(sketch, names, programs)
            _write_sketch(folder, name, table, plan, market=market)
            return
        guessed = list(_UNASKED)
        if table is None:
            branch = _ask_branch(guessed)
        else:
            try:
                grid = find_count_grid(sheets, 0)
            except DataFileError as fault:
                _write_log_starter(folder, name, table, fault, market=market)
                return
            branch = _build_branch_from_counts(table, grid, guessed)
        estimate = _estimate_customers(
            render_map(name, branch, None), None if table is None else table.parent
        )
        customers = _ask_customers(estimate, guessed) if market else None
        make_folder(folder)
        if table is not None:
            shutil.copyfile(table, folder / table.name)
        section = _render_market(customers) if customers else _render_optional_market(estimate)
        summary = _(
            "{map}    the map of your branch\n{what_if}   a what-if: one more counter employee {when} or "
            "all day\n\nRun it:  {command}"
        )
        text = render_map(name, branch, customers)
        text += render_guesses(_iter_guesses(text + section, guessed))
        _write_files(
            folder, text, render_what_if(branch, section), summary, when=format_extra_shift_time(branch)
        )


def _write_sketch(folder: Path, name: str, file: Path, plan: Plan, *, market: bool) -> None:
    """Create a map and a first scenario from a sketch, and say how it was understood."""
    text = render_sketch(name, plan)
    try:
        estimate = _estimate_customers(text, None)
    except InputError as error:  # its positions are in a text that the user never sees
        raise InputError(replace(each, file=str(file), line=0, column=0) for each in error.problems) from None
    print_stdout(format_reading(plan, file.name))
    section = _render_optional_market(estimate)
    guessed = list[str]()
    if market:
        customers = _ask_customers(estimate, guessed)
        section = _render_market(customers)
        text += "".join(f"{line.strip()}\n" for line in _render_margin(customers) if line)
    summary = _(
        "{map}    your steps, with every guess marked\n{what_if}   a first what-if\n\nRun it:  {command}"
    )
    text += render_guesses(_iter_guesses(text + section, guessed))
    make_folder(folder)
    _write_files(folder, text, render_sketch_options(plan, section), summary)


def _write_log_starter(folder: Path, name: str, file: Path, fault: DataFileError, *, market: bool) -> None:
    """Create a map and a first scenario from a log of arrivals, in which ``fault`` found no counts."""
    from journeysim.calibration.arrival_logs import lacks_services, measure_arrivals  # slow to import
    from journeysim.calibration.branch_from_log import install_starter_map
    from journeysim.cli.log_starter import LogStarter

    if isinstance(fault, NoCountsError) and file.suffix.lower() in (".md", ".mmd", ".mermaid"):
        diagrams = lazy_format("a Mermaid diagram must be a journey with scores or a flowchart with arrows")
        hint = join_messages([diagrams, lazy_format(_STEP_COLUMN_HINT)])
        raise InputError.at(str(file), "no table of steps or diagram was found", fault.parts[1], hint)
    path = folder / "branch.yaml"
    problem = gettext_noop("no table of steps, counts or arrivals was found")
    records = read_log_instead(file, fault, path, problem, _STEP_COLUMN_HINT)
    if not lacks_services(records):
        hint = lazy_format("fit it with {}", format_command("fit", file))
        raise InputError.at(str(file), "this log has enough detail for a fitted map", hint=hint)
    starter = LogStarter(measure_arrivals(records, [file], {}))
    text = starter.render_map(name)
    guesses = starter.list_guesses()
    estimate = _estimate_customers(text, None)
    section = _render_optional_market(estimate)
    unedited = text + render_guesses(guesses)
    if market:
        guessed: list[str] = []
        customers = _ask_customers(estimate, guessed)
        section = _render_market(customers)
        margin, assumed = _render_margin(customers)
        if assumed:
            text = starter.render_map(name, assumed=("margin_per_year", "service"))
        text += f"{margin.strip()}\n"
        guesses += _iter_guesses(text + section, guessed)
    make_folder(folder)
    install_starter_map(unedited, path, file)  # a later fit then tells the user's edits from the guesses
    print_stdout(starter.format_account(path) + "\n")
    summary = _("{map}    the starter map\n{what_if}   a first what-if\n\nRun it:  {command}")
    _write_files(folder, text + render_guesses(guesses), starter.render_what_if(section), summary)


def _iter_guesses(text: str, patterns: Sequence[str]) -> Iterator[tuple[str, Any]]:
    """Yield the path and value of each key that begins a line marked as guessed, or matches a pattern."""
    document = parse_leniently(text, "")[0]
    keys = [loc for loc in document.marks if loc and isinstance(loc[-1], str)]
    outermost = {document.where_key(loc).line: loc for loc in sorted(keys, key=len, reverse=True)}
    marked = {outermost.get(n) for n, line in enumerate(text.split("\n"), 1) if f"  # {_('guessed')}" in line}
    for loc in keys:
        path = join_path(
            *(key if isinstance(key, str) else name_rule(get_nested(document.data, loc[:4])) for key in loc)
        )
        if loc in marked or any(fnmatchcase(path, pattern) for pattern in patterns):
            yield path, get_nested(document.data, loc)


def _write_files(folder: Path, map_text: str, scenario_text: str, summary: str, **facts: str) -> None:
    """Write a map and its scenario, and print a summary of them."""
    journey, question = folder / "branch.yaml", folder / "what-if.yaml"
    write_atomically(journey, map_text.encode())
    write_atomically(question, scenario_text.encode())
    print_stdout(
        summary.format(map=journey, what_if=question, command=format_command("run", question), **facts)
    )


def _choose_default_language(texts: Iterable[str]) -> Language:
    """Choose the default language for a new journey map.

    A table in Chinese gives Chinese. Otherwise the system language applies at a terminal, and English
    elsewhere.
    """
    if detect_records_language(texts) == "zh":
        return "zh"
    return detect_system_language() if _is_interactive() else "en"


def _find_midday_span(span: Span) -> Span:
    """Return a period of up to 2 hours within the opening hours, as close to 12:00-14:00 as possible.

    If the branch is not open at noon, the period is in the middle of the opening hours.
    """
    start, end = span
    begin = min(NOON_MIN, end - 120) if start < NOON_MIN <= end else (start + end) // 120 * 60 - 60
    return max(start, begin), min(end, max(start, begin) + 120)


def format_extra_shift_time(branch: StarterBranch) -> str:
    """Describe the time of the starter scenario's extra shift, such as ``at lunch``."""
    span = branch.extra_shift_span
    if _is_lunch(span):
        return _("at lunch")
    return _("from {start} to {end}").format(start=format_time(span[0]), end=format_end_time(span[1]))


def _is_lunch(span: Span) -> bool:
    return span[0] <= NOON_MIN <= span[1]


def _split_into_shifts(span: Span) -> dict[str, Span]:
    """Split the opening hours into 1, 2 or 3 consecutive shifts, depending on their length."""
    start, end = span
    number = 1 if end - start <= _MAX_SHIFT_MIN else 2 if end - start <= 1.5 * _MAX_SHIFT_MIN else 3
    early = gettext_noop("early")
    late = gettext_noop("late")
    night = gettext_noop("night")
    names = (night, early, late) if start == 0 else (early, late, night)
    edges = [start + round((end - start) * part / number / 30) * 30 for part in range(number)]
    return dict(zip((_FULL_DAY,) if number == 1 else names, pairwise([*edges, end]), strict=False))


def _render_shifts(branch: StarterBranch, people: int, find_break: Callable[[Span], Span]) -> Iterator[str]:
    """Yield the entries of shifts that cover the opening hours, given a rule for a shift's break window."""
    for number, (days, spans) in enumerate(branch.hours.items()):
        # If the branch closes at midday, staff work the opening hours and take their break in between.
        by_name = _split_into_shifts(spans[0]) if len(spans) == 1 else {_FULL_DAY: None}
        for name_, span in by_name.items():
            when = f"on: {_format_day_list(days)}"
            if span is not None:
                when += f", hours: {format_span(span)}"
                if span[1] - span[0] > _BREAK_THRESHOLD_MIN:
                    when += f", break: 1 h, between: {format_span(find_break(span))}"
            key = _(name_) if not number else days if len(by_name) == 1 else f"{days} {_(name_)}"
            yield f"{key}: {{people: {people}, {when}}}"


def _find_break_outside(busy: Span, shift: Span) -> Span:
    """Return the hour nearest to the middle of a shift that avoids a busy period, or the later of two."""
    starts = [start for start in range(*shift, 30) if start + 60 <= busy[0] or start >= busy[1]]
    best = min(reversed(starts), key=lambda start: abs(start + 30 - sum(shift) / 2))
    return best, best + 60


def render_map(name: str, branch: StarterBranch, customers: CustomerBase | None) -> str:
    """Return the YAML text of a starter map, with comments that explain how to edit it."""
    hours = "\n".join(
        f"  {days}: {', '.join(map(format_span, spans))}" for days, spans in branch.hours.items()
    )
    shifts = _render_shifts(branch, branch.counter_staff, _find_midday_span)
    lines = "\n".join(f"      {shift}" for shift in shifts)
    margin, assumed = ("", "") if customers is None else _render_margin(customers)
    offered_load = (1 - COUNTER_SHARE) * branch.peak_per_hour * ADVICE_MIN / 60
    return _(_MAP_TEMPLATE).format(
        advisers=max(1, math.ceil(offered_load)),
        advice_min=ADVICE_MIN,
        journey=to_yaml({"journey": name}).strip(),
        assumed=assumed,
        hours=hours,
        arrivals=branch.arrivals,
        margin=margin,
        at_the_counter=COUNTER_SHARE,
        for_advice=f"{1 - COUNTER_SHARE:.1f}",
        shifts=lines,
        counter_min=COUNTER_MIN,
    )


def _render_margin(customers: CustomerBase) -> tuple[str, str]:
    """Return a map's line for the annual margin and, if that is a guess, the line that says so."""
    amount = customers.margin_per_year or DEFAULT_ANNUAL_MARGIN[get_language()]
    return _(_MARGIN_TEMPLATE).format(amount=amount), "" if customers.margin_per_year else _(
        _ASSUMED_TEMPLATE
    )


def _format_day_list(days: str) -> str:
    """Format days for a YAML flow mapping, adding brackets if they contain a comma."""
    return f"[{days}]" if "," in days else days


def render_what_if(branch: StarterBranch, market: str) -> str:
    """Return the YAML text of an example scenario that adds one employee at midday or all day."""
    span = branch.extra_shift_span
    help_ = f"{{people: 1, on: {_format_day_list(next(iter(branch.hours)))}, hours: {format_span(span)}}}"
    # Someone who joined the usual shift would take a break just when the midday helper works.
    shifts = _render_shifts(branch, 1, lambda shift: _find_break_outside(span, shift))
    changes = [_("staff.counter.shifts.extra {shift}").format(shift=shift) for shift in shifts]
    return _(_WHAT_IF_TEMPLATE).format(
        all_day="\n".join(f"      {change}" for change in changes),
        when=format_extra_shift_time(branch),
        market=market,
        extra_shift=_("lunch help") if _is_lunch(span) else _("extra help"),
        help=help_,
    )


def _render_market(customers: CustomerBase) -> str:
    share = customers.annual_churn
    setting = f"set: {{behaviour.churn.annual_rate: {share or 0.05}}}"
    churn_line = (
        _("# {setting}     # annual churn rate: uncomment this line once you know it")
        if share is None
        else _("{setting}     # annual churn rate")
    )
    return _(_MARKET_TEMPLATE).format(customers=customers.count, leaving=churn_line.format(setting=setting))


def _render_optional_market(customers: int) -> str:
    return _(_OPTIONAL_MARKET_TEMPLATE).format(
        customers=customers, margin=DEFAULT_ANNUAL_MARGIN[get_language()]
    )


T = TypeVar("T")

_ARRIVAL_PROFILES: dict[Language, tuple[float, ...]] = {
    "en": (0.7, 0.9, 1.1, 1.35, 1.35, 1.1, 0.9, 0.6),
    "zh": (1.1, 1.4, 1.3, 1.0, 0.9, 0.95, 0.85, 0.5),
}
"""Relative arrival rates in 8 equal parts of the opening hours (an assumption).

The peak is at lunchtime, except in Chinese branches, where it is in the morning.
"""
_DEFAULT_CHURN = "15%"
"""The annual churn rate of the ``rules-of-thumb`` preset."""
_APPROXIMATE_PREFIX: dict[Language, str] = {"en": "about ", "zh": "约 "}
"""The prefix that marks a default answer as a guess. Accepting such a default enters no value."""
_MAX_ANSWER = 100_000
_COUNT_SAMPLE_ROWS = 2000
_ROLES_OF_KEYS = {
    "served_by": "who", "staff": "who", "service_time": "minutes", "duration": "minutes", "after": "wait",
    "wait_before": "wait", "delay": "wait", "without_customer": "back_office", "touchpoint": "step",
}  # fmt: skip
"""The roles that ``--column`` also accepts under the name of a map's key, or a likely guess."""
_STEP_COLUMN_HINT = gettext_noop("a table of steps needs the column Step, or --column step=NAME")


def _is_interactive() -> bool:
    return sys.stdin is not None and sys.stdin.isatty()


def _ask(
    question: str, default: str, parse: Callable[[str], T], guessed: list[str] | None = None, path: str = ""
) -> T:
    """Prompt until the answer is valid, using the default on an empty answer or at end of input.

    The question is not printed if stdin is a file or a pipe. Using the default adds ``path`` to ``guessed``.
    """
    prompt = f"{translate_lazy(lazy_format(question))} [{default}]: " if _is_interactive() else ""
    while True:
        try:
            if answer := input(prompt).strip():
                return parse(answer)
            break
        except EOFError, OSError, RuntimeError:  # stdin is exhausted or closed
            break
        except PydanticCustomError as error:
            problem, hint = ((error.context or {}).get(key, "") for key in ("problem", "hint"))
            invalid = Problem("", 0, 0, "", problem, answer, hint or lazy_format("for example {}", default))
            print_stdout(f"  {invalid.in_language(get_language())}")
    if guessed is not None:
        guessed.append(path)
    return parse(default)


def _parse_opening_hours(text: str) -> tuple[Span, ...]:
    # The question mentions the weekdays, so users often repeat them in the answer.
    text = re.sub(r"^(周|星期|[Mm]on)\D*", "", normalize("NFKC", text))
    spans = parse_spans(normalise_spans(text) or text)
    if not spans:
        raise make_value_error("opening hours are required")
    return spans


_NUMBER = re.compile(
    r"(?<![\d.,])(-?(?:[1-9]\d{0,2}(?:[.,' ]\d{3})+(?![\d.,])|\d+(?:[.,]\d+)?))\s*(万|千|[kK]\b)?"
)
"""The pattern of a number with optional thousands separators and an optional multiplier."""
_THOUSANDS = re.compile(r"[1-9]\d{0,2}(?:[.,' ]\d{3})+")
_PERIOD_PATTERNS = {
    "hour": r"\bhours?\b|hourly|/ ?h\b|小时",
    "day": r"\bdays?\b|daily|[每一/](天|日)",
    "week": r"\bweeks?\b|weekly|[每一/]周",
    "month": r"\bmonths?\b|monthly|[每一/个]月",
    "year": r"\byears?\b|yearly|[每一/]年",
}
"""The patterns of the words that name a period, such as "per day", in an answer."""
_WRONG_PERIOD_MESSAGES = {
    "day": gettext_noop("a number per day is required"),
    "year": gettext_noop("a number per year is required"),
}


def _extract_number(text: str, period: str = "") -> float:
    """Extract the single number from an answer such as ``350人``, ``about 350 a day`` or ``1.2万``.

    Parameters
    ----------
    period : the period that the question asked about. An answer that names another period is rejected.

    Raises
    ------
    PydanticCustomError
        If the answer does not contain exactly one number, or names the wrong period.
    """
    text = normalize("NFKC", text)
    numbers = _NUMBER.findall(text)
    if not numbers:
        raise make_value_error("a number is required")
    if len(numbers) > 1:
        raise make_value_error("a single number is required")
    if period and any(re.search(words, text) for name, words in _PERIOD_PATTERNS.items() if name != period):
        raise make_value_error(_WRONG_PERIOD_MESSAGES[period])
    digits, multiplier = numbers[0]
    plain = re.sub("[.,' ]", "" if _THOUSANDS.fullmatch(digits) else ".", digits)
    return float(plain) * {"": 1, "万": 10_000}.get(multiplier, 1000)


def _parse_count(text: str, period: str = "") -> int:
    number = _extract_number(text, period)
    if not (number.is_integer() and 1 <= number <= _MAX_ANSWER):
        raise make_value_error(lazy_format("a whole number from 1 to {} is required", _MAX_ANSWER))
    return int(number)


def _parse_margin(text: str) -> int | None:
    """Parse the annual profit per customer, or return None if the user kept the default."""
    default = [
        f"{prefix}{DEFAULT_ANNUAL_MARGIN[language]}" for language, prefix in _APPROXIMATE_PREFIX.items()
    ]
    return None if text in default else _parse_count(text, "year")


def _parse_churn_rate(text: str) -> float | None:
    """Parse a churn rate such as ``5%``, ``5`` or ``0.05``, or return None if the user kept the default."""
    if text in [prefix + _DEFAULT_CHURN for prefix in _APPROXIMATE_PREFIX.values()]:
        return None
    number = _extract_number(text, "year")
    share = number / 100 if "%" in normalize("NFKC", text) or number >= 1 else number
    if not 0 < share < 1:
        raise make_value_error("a share above 0% and below 100% is required")
    return round(share, 6)


def _estimate_customers(map_text: str, data_folder: Path | None) -> int:
    from journeysim.answer.assumed_customers import estimate_customers  # slow to import

    journey = parse_journey(map_text, folder=data_folder)
    return min(estimate_customers(scenario_from_journey(journey)), _MAX_ANSWER)


def _ask_customers(default: int, guessed: list[str]) -> CustomerBase:
    """Ask the user for the number of customers, the bank's annual profit on each, and the churn rate.

    These three inputs affect the NPV most.
    """
    prefix = _APPROXIMATE_PREFIX[get_language()]
    return CustomerBase(
        _ask(
            gettext_noop("Total number of the branch's customers, including those who never visit"),
            str(default),
            _parse_count,
            guessed,
            "market.customers",
        ),
        _ask(
            gettext_noop("Annual margin per customer, EUR"),
            f"{prefix}{DEFAULT_ANNUAL_MARGIN[get_language()]}",
            _parse_margin,
            guessed,
            "*margin_per_year",
        ),
        _ask(
            gettext_noop("Share of customers who leave the bank each year"),
            f"{prefix}{_DEFAULT_CHURN}",
            _parse_churn_rate,
        ),
    )


def _ask_counter_staff(per_hour: float, guessed: list[str]) -> int:
    """Ask the user for the number of counter staff, suggesting enough for the peak workload.

    The default is the peak offered load.
    """
    offered_load = per_hour * COUNTER_SHARE * COUNTER_MIN / 60
    return _ask(
        gettext_noop("Number of employees at the counter"),
        str(max(1, math.ceil(offered_load))),
        _parse_count,
        guessed,
        "staff.*.people",
    )


def _ask_branch(guessed: list[str]) -> StarterBranch:
    """Prompt for a branch's opening hours, daily customers and counter staff."""
    spans = _ask(
        gettext_noop("Opening hours, Monday to Friday"), "09:00-17:00", _parse_opening_hours, guessed, "hours"
    )
    customers = _ask(
        gettext_noop("Customers on a typical day"),
        "120",
        lambda text: _parse_count(text, "day"),
        guessed,
        "arrivals.per_hour",
    )
    # The minutes during which the branch is open, excluding any midday closure.
    minutes = [minute for start, end in spans for minute in range(start, end)]
    shape = _ARRIVAL_PROFILES[get_language()]
    part = len(minutes) / len(shape)
    # Each part starts a multiple of 30 minutes after opening. On a short day, several starts coincide.
    starts = [round(number * part / 30) * 30 for number in range(len(shape))]
    weights = {at: weight for at, weight in zip(starts, shape, strict=True) if at < len(minutes)}
    lengths = [later - minute for minute, later in pairwise([*weights, len(minutes)])]
    total = sum(weight * length / 60 for weight, length in zip(weights.values(), lengths, strict=True))
    rates = {minutes[opened]: round(customers * weight / total, 1) for opened, weight in weights.items()}
    lines = "\n".join(f"    {format_time(minute)}: {rate:g}" for minute, rate in rates.items())
    arrivals = _(RATES_TEMPLATE).format(customers=customers, rates=lines)
    peak_rate = max(rates.values())
    return StarterBranch({"mon-fri": spans}, arrivals, _ask_counter_staff(peak_rate, guessed), peak_rate)


@contextmanager
def _blame(file: Path) -> Iterator[None]:
    """Turn the faults of a file into an `InputError` that names it."""
    try:
        yield
    except OSError as error:
        raise InputError.at(str(file), describe_os_error(error)) from None
    except DataFileError as fault:
        raise InputError.at(str(file), *fault.parts) from None


def _parse_columns(settings: Sequence[str]) -> dict[str, str]:
    """Return the roles in the values of ``--column``, by heading in lower case."""
    roles = {}
    for setting in settings:
        role, _sign, heading = (" ".join(part.split()).casefold() for part in setting.partition("="))
        role = _ROLES_OF_KEYS.get(role, role)
        if role not in ROLES or not heading:
            hint = lazy_format("known: {}", ", ".join(ROLES))
            raise InputError.at(
                "--column", "a role and a heading are required, such as who=Owner", setting, hint
            )
        roles[heading] = role
    return roles


def _read_source(
    table: Path, columns: Mapping[str, str], actors: Sequence[str]
) -> tuple[Mapping[str, Sheet], Sketch]:
    """Return the sketch in a file or, if it has none or holds customer counts, its sheets."""
    with _blame(table):
        with table.open("rb") as stream:
            refuse_bpmn(stream.read(10_000), str(table))
        sketch = read_sketch(table, columns, actors)
        if not columns and is_sign_in_book(table, sketch):
            sketch = Sketch()
        if sketch.steps and (columns or not sketch.columns):
            check_length(sketch)
            return {}, sketch
        sheets = read_sheets(table)
        if sketch.steps:
            try:
                find_count_grid({name: sheet[:_COUNT_SAMPLE_ROWS] for name, sheet in sheets.items()}, 0)
            except DataFileError:
                check_length(sketch)
                return {}, sketch
        return sheets, Sketch()


def _build_branch_from_counts(table: Path, as_listed: CountGrid, guessed: list[str]) -> StarterBranch:
    """Set up a new branch from a table of customer counts, asking the user only about staffing.

    The opening hours and arrivals are derived from the table.
    """
    grid = group_by_working_day(as_listed)
    typical = {weekday: find_typical_span(days, grid.slot_min) for weekday, days in grid.by_weekday.items()}
    spans = {weekday: span for weekday, span in typical.items() if span is not None}
    if not spans:
        raise InputError.at(str(table), "counts above 0 are required")
    opening = {weekday: OpeningHours((span,), "serve") for weekday, span in spans.items()}
    doubts = WorkingDays(lambda day: opening.get(day.weekday())).of_table(as_listed).doubts
    print_notes(Problem(str(table), 0, 0, "", *doubt).sentence for doubt in doubts)
    commonest_first = sorted(group_weekdays(spans).items(), key=lambda item: -len(item[1]))
    hours = {format_weekdays_key(weekdays): (span,) for span, weekdays in commonest_first}
    peak_rate = max(rate for day in grid.counts for _, rate in grid.per_hour_on(day))
    arrivals = _(COUNTS_TEMPLATE).format(file=to_yaml({"file": table.name}).strip())
    return StarterBranch(hours, arrivals, _ask_counter_staff(peak_rate, guessed), peak_rate)
