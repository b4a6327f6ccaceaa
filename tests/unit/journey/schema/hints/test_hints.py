"""Following a hint fixes the problem that it belongs to.

`FOLLOWED` has a mistake and its correction for every hint in the package. Hints that give the exact
replacement text are also applied to the invalid maps of other tests.
"""

# ruff: noqa: E501 (one hint, one mistake and what is written in its place a line read best)

from __future__ import annotations

import ast
from collections.abc import Callable, Iterable, Iterator
from datetime import date
from pathlib import Path
from typing import Any

import pytest
from tests.support.back_office import CLAIMS
from tests.support.example_map import EXAMPLE
from tests.support.strategies import to_text
from tests.support.web_shop import WEB_AND_DESK
from tests.unit.journey.calendar import test_days
from tests.unit.journey.checks import test_check
from tests.unit.journey.checks.test_check import changed
from tests.unit.journey.yaml import test_hints

import journeysim.journey
from journeysim.cli.commands.new import new
from journeysim.errors import InputError, Problem
from journeysim.journey.checks.back_office_visits import note_back_office_visits
from journeysim.journey.checks.check_days import warn_of_unused_day_names
from journeysim.journey.checks.conversations import note_split_conversations
from journeysim.journey.load import load_journey, parse_journey
from journeysim.journey.patching.changes import parse_setting
from journeysim.journey.schema.patches import split_path
from journeysim.language import LazyMessage
from journeysim.scenario.loading.scenario_loader import load_scenario, parse_scenario

Changes = list[tuple[str, str]]


def in_map(folder: Path, changes: Changes) -> Iterable[Problem]:
    return parse_journey(changed(*changes), "map.yaml", folder).warnings


def in_claims(folder: Path, changes: Changes) -> Iterable[Problem]:
    text = CLAIMS
    for old, replacement in changes:
        assert text.count(old) == 1
        text = text.replace(old, replacement)
    (folder / "log.csv").write_text(LOG["log.csv"], encoding="utf-8")
    journey = parse_journey(text, "map.yaml", folder)
    return [*journey.warnings, *note_back_office_visits(journey)]


def in_conversation(folder: Path, steps: list[str], more: str = "") -> Iterable[Problem]:
    points = ", ".join(f"s{n}: {{service_time: 1 min, {keys}}}" for n, keys in enumerate(steps))
    journey = parse_journey(
        f"{{journey: J, arrivals: 1 per hour, {more} touchpoints: {{{points}}}}}", "map.yaml", folder
    )
    return [*journey.warnings, *note_split_conversations(journey)]


TELLER, SAME_TELLER = "served_by: tellers", "served_by: tellers, same_server: true"
BOTH = "served_by: [tellers, trainees]"


def in_step(folder: Path, keys: str) -> Iterable[Problem]:
    return in_conversation(folder, [keys])


def beside_file(folder: Path, keys: str) -> Iterable[Problem]:
    file = "lane: back, without_customer: true"
    steps = f"a: {{{file}, service_time: 1 h, in_parallel: [b], outcome: done}}, b: {{{file}, {keys}}}"
    start = f"s: {{{TELLER}, service_time: 1 min, next: a}}"
    head = "journey: J, arrivals: 1 per day, outcomes: {done: {kind: success}}"
    return as_bytes(folder, f"{{{head}, touchpoints: {{{start}, {steps}}}}}".encode())


def at_top(folder: Path, keys: str) -> Iterable[Problem]:
    return in_conversation(folder, [TELLER], keys and f"{keys},")


def in_measured_conversation(folder: Path, step: str) -> Iterable[Problem]:
    return in_conversation(folder, [TELLER, SAME_TELLER], f"measured: {{{step}: {{gave_up: 0.1}}}},")


def in_web_shop(folder: Path, changes: dict[str, Any]) -> Iterable[Problem]:
    (folder / "log.csv").write_text(LOG["log.csv"], encoding="utf-8")
    return parse_journey(WEB_AND_DESK, "map.yaml", folder).patched(changes).warnings


def as_loaded(_: Path, call: Callable[[], object]) -> Iterable[Problem]:
    call()
    return ()


def as_bytes(_: Path, text: bytes) -> Iterable[Problem]:
    return parse_journey(text, "map.yaml").warnings


def with_files(folder: Path, written: tuple[dict[str, str], Changes]) -> Iterable[Problem]:
    files, changes = written
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")
    return in_map(folder, changes)


def as_setting(folder: Path, setting: str) -> Iterable[Problem]:
    return with_setting(folder, (SHIFTS, setting))


def as_changes(_: Path, changes: dict[str, Any]) -> Iterable[Problem]:
    return parse_journey(changed(), "map.yaml").patched(changes).warnings


def with_setting(_: Path, written: tuple[Changes, str]) -> Iterable[Problem]:
    changes, setting = written
    patch = parse_setting(setting)
    return parse_journey(changed(*changes), "map.yaml").patched({patch.path: patch.value}).warnings


def in_scenario(folder: Path, text: str) -> Iterable[Problem]:
    new(folder / "mine", example="journeys/city-branch")
    (folder / "map.yaml").write_text(EXAMPLE, encoding="utf-8")
    (folder / "what-if.yaml").write_text(f"scenario: What if\n{text}", encoding="utf-8")
    load_scenario(folder / "what-if.yaml")
    return ()


def in_far_year(_: Path, day_types: str) -> Iterable[Problem]:
    journey = parse_journey(
        f"{{journey: A, country: CN, day_types: {day_types}, arrivals: 1 per hour, touchpoints: [a], "
        "hours: {mon-fri: 09:00-17:00, working weekend: 09:00-12:00, holiday: closed}}"
    )
    return journeysim.what_if(journey, start_date="2040-02-01").warnings


def in_short_map(_: Path, changes: dict[str, Any]) -> Iterable[Problem]:
    journey = parse_journey(
        "{journey: A, arrivals: 1 per hour, segments: {x: {share: 0.5}, y: {share: 0.5}}, touchpoints: {a: "
        "{service_time: {by_segment: {x: 1 min, y: 2 min}}, next: [{to: b, after: 2 working days}]}, b: {}}}"
    )
    return journey.patched(changes).warnings


def in_run(_: Path, days: int) -> Iterable[Problem]:
    journey = parse_journey(changed((HOURS, f"day_types: {{pay day: 10th}}\n{HOURS}")))
    return warn_of_unused_day_names(journey, date(2027, 1, 4), date(2027, 1, 3 + days))


HOURS = "hours: {open: 09:00, close: 17:00, at_close: serve}"
RATES = "{09:00: 24, 10:00: 40, 12:00: 55, 14:00: 30}"
DAILY = "{mon: 1.2, sat: 0.6, sun: 0}"
ERLANG = "{erlang: {mean: 20 min, k: 3}}"
BALK = "balk: {at_length: 6, probability: 0.5}"
COUNT = "count: {09:00: 3, 11:30: 4, 14:00: 3}"
LEAVE = "{to: leave}"
LAST_RULE = "      - {to: leave}\n"
ADVISE = "{to: adviser, when: {need: advice}, probability: 0.5}"
TO_ADVISER = "{%sto: adviser, probability: 0.1}\n      - {to: leave}"
TILLS = ("vip_line: {}", "vip_line: {line_group: tills}\n  till_2: {line_group: tills}")
TILL_2 = ("serves: [door]", "serves: [door, till_2]")
SHIFTS = [(COUNT, "shifts: {early: {people: 3, on: mon-fri}, late: {people: 1, on: fri-sat}}")]
SHIFT = "shifts: {early: {people: 3, on: mon-sat, hours: 09:00-17:00, break: 1 h%s}}"
SIGN = "if_failed: sign\n  sign: {stage: Arrive, service_time: {constant: 1 min}%s, next: [{to: counter}]}"
BREAKDOWN = "breakdown: {uptime: {constant: 20 h}, repair: {constant: 1 h}}"
BACK = "population: {count: 10, back_after: {%s}}"
BOOKED = {"booked.csv": "slot\n10:00\n"}
ROSTER = {"roster.csv": "from,people\n09:00,3\n"}
BY_ROSTER = (COUNT, "count: {file: roster.csv, time: from, count: people}")
MONDAY = {"roster.csv": "from,people\n2027-01-04 09:00,3\n"}
TWO_DAYS = {"roster.csv": "from,people\n2027-01-04 09:00,3\n2027-01-05 09:00,0\n"}
UNTIL_TUESDAY = (HOURS, "hours: {mon-tue: 09:00-17:00}")
COUNTS = {"counts.csv": "time,mon,tue\n09:00,3,4\n10:00,3,4\n"}
BY_COUNTS = (f"per_hour: {RATES}", "counts: {file: counts.csv}")
LOG = {"log.csv": "arrived\n2027-01-04 10:00\n2027-01-05 10:00\n"}
BY_LOG = (f"per_hour: {RATES}", "from_log: {file: log.csv, time: arrived}")

WAITS = "{to: adviser, probability: 0.1, %s}\n      - {to: leave}"
ENDS = b"{journey: A, arrivals: 1 per hour, outcomes: {won: {kind: success}, lost: {kind: loss}}, touchpoints: {a: {next: %b}}}"
SIGNS = "{to: leave, outcome: signed}"
SATURDAYS = (HOURS, "hours: {sat: 09:00-17:00}")


FROM_LOG = {"from_log": {"file": "log.csv", "time": "arrived"}}
FITTED = ("queues:", "recorded: {arrivals: {from_log: {file: log.csv, time: arrived}}}\nqueues:")
BY_APP = [
    ("outcomes:", "channels: {app: {hours: 00:00-24:00}}\noutcomes:"),
    ("merchant: {", "merchant: {channel: app, "),
]
IN_PERSON_ONLY = {"needs.online.share": 0, "needs.in person.share": 1}


def shift(group: str, on: str, **hours: str) -> dict[str, Any]:
    return {f"staff.{group}.shifts": {"main": {"people": 2, "on": on, **hours}}}


def outcomes(of_signed: str) -> tuple[str, str]:
    return HOURS, f"outcomes: {{signed: {{{of_signed}}}}}\n{HOURS}"


def door(keys: str) -> tuple[str, str]:
    return "door: {}", f"door: {{{keys}}}"


def areas(text: str) -> tuple[str, str]:
    return HOURS, f"waiting_areas: {{{text}}}\n{HOURS}"


RATIO = ("discipline: priority,", "call_ratio: {vip: 1, regular: 3},")
HURRIES = "kind: machine, speeds_up: {from_length: %d, time_factor: 0.8}"
ACTION = "stage: Advise\n    action: %s"

ASKS = ", status_enquiries: {to: status, per_week: 1}"
PAID = "{to: leave, outcome: paid}"
PAID_IF = "{to: leave, outcome: paid, when: {%s}}, {to: leave, outcome: expired}"
LIMITS = ", promised_within: 3 days, deadline: {after: 9 days, outcome: expired}"
OUTCOMES = "outcomes: {paid: {kind: success}, expired: {kind: loss, score: -1}}"
NO_PARALLEL = ("    in_parallel: [merchant]\n", "")
NO_MERCHANT = ("  merchant: {", "  # merchant: {")
IN_PERSON = [("    without_customer: true\n", ""), NO_PARALLEL, NO_MERCHANT, (ASKS, ", after: 2 days" + ASKS)]
COPY = "  file_check: {stage: Decide, lane: back, without_customer: true, service_time: {constant: 1 h}, next: [{to: leave, outcome: paid}]}"
WALK_IN = ("2 min}", "2 min}\n    failure_rate: 0.1\n    if_failed: investigate")
SUNDAY = ("mon-fri", "sun-thu")


def backlog(files: int) -> tuple[str, str]:
    return "queue: tray", f"queue: tray\n    starting_backlog: {files}"


FOLLOWED: dict[str, tuple[Callable[[Path, Any], Iterable[Problem]], Any, Any]] = {
    # Short maps.
    "give the step before it a next; written order applies only without any routing": (as_bytes, b"{journey: A, arrivals: 1 per hour, touchpoints: {a: {next: b}, b: {}, c: {}}}", b"{journey: A, arrivals: 1 per hour, touchpoints: {a: {next: b}, b: {next: c}, c: {}}}"),
    "use served_by without queue, or set patience under queues instead": (as_bytes, b"{journey: A, arrivals: 1 per hour, touchpoints: {a: {patience: 5 min}}}", b"{journey: A, arrivals: 1 per hour, touchpoints: {a: {patience: 5 min, served_by: clerks, service_time: 1 min}}}"),
    "name this group in a step's served_by, or remove the group": (as_bytes, b"{journey: A, arrivals: 1 per hour, staff: {clerks: 2}, touchpoints: [a]}", b"{journey: A, arrivals: 1 per hour, touchpoints: [a]}"),
    "for example {mon-fri: 180, sat: 60}": (as_bytes, b"{journey: A, hours: {mon: 09:00-17:00, sat: 09:00-12:00}, touchpoints: [a], arrivals: {per_day: many}}", b"{journey: A, hours: {mon: 09:00-17:00, sat: 09:00-12:00}, touchpoints: [a], arrivals: {per_day: {mon-fri: 180, sat: 60}}}"),
    "keep only {}, and scale it with volume_factor": (as_bytes, b"{journey: A, hours: {mon: 09:00-17:00, sat: 09:00-12:00}, touchpoints: [a], arrivals: {per_day: 9, per_hour: 2}}", b"{journey: A, hours: {mon: 09:00-17:00, sat: 09:00-12:00}, touchpoints: [a], arrivals: {per_hour: 2, volume_factor: 0.5}}"),
    "list the same days as under hours, or use day_factor": (as_bytes, b"{journey: A, hours: {mon: 09:00-17:00, sat: 09:00-12:00}, touchpoints: [a], arrivals: {per_day: {15th: 9}}}", b"{journey: A, hours: {mon: 09:00-17:00, sat: 09:00-12:00}, touchpoints: [a], arrivals: {per_day: 9, day_factor: {15th: 2}}}"),
    "give the outcome to the rule that ends it: {}": (as_bytes, b"{journey: A, arrivals: 1 per hour, outcomes: {won: {kind: success}}, touchpoints: {a: {outcome: won, next: leave}}}", b"{journey: A, arrivals: 1 per hour, outcomes: {won: {kind: success}}, touchpoints: {a: {next: {to: leave, outcome: won}}}}"),
    # Words and labels.
    "for example patient": (in_map, [("currency: CNY", "currency: CNY\nwords: {en: {customer: a/b}}")], [("currency: CNY", "currency: CNY\nwords: {en: {customer: patient}}")]),
    "for example patient, or [child, children]": (in_map, [("currency: CNY", "currency: CNY\nwords: {en: {customer: {one: child}}}")], [("currency: CNY", "currency: CNY\nwords: {en: {customer: [child, children]}}")]),
    "to show the name itself, remove the label": (in_map, [("currency: CNY", "currency: CNY\nlabels: {zh: {names: {door: ' '}}}")], []),
    "use the name as it is written elsewhere in the file, or remove the label": (in_map, [("currency: CNY", "currency: CNY\nlabels: {zh: {names: {xyz: 门口}}}")], [("currency: CNY", "currency: CNY\nlabels: {zh: {names: {door: 门口}}}")]),
    # Text and keys.
    "remove the key": (in_map, [("failure_rate: 0.08", "failure_rate: null")], [("    failure_rate: 0.08\n", "")]),
    "remove it": (in_map, [("currency: CNY", "currency: !money CNY")], []),
    "write out the value in full": (in_map, [("adviser_line: {patience: none}", "adviser_line: *usual")], []),
    "write out the value in full wherever it is needed": (in_map, [("currency: CNY", "currency: &money CNY")], []),
    "write out the keys in full": (in_map, [("  door: {}", "  door: {<<: {capacity: 50}}")], [("  door: {}", "  door: {capacity: 50}")]),
    "put it in quotation marks if it is text": (in_map, [("  door: {}", "  [door]: {}"), ("serves: [door]", 'serves: ["[door]"]'), ("queue: door", 'queue: "[door]"')], [("  door: {}", '  "[door]": {}'), ("serves: [door]", 'serves: ["[door]"]'), ("queue: door", 'queue: "[door]"')]),
    "it already appears on line {}": (in_map, [("currency: CNY", "currency: CNY\ncurrency: EUR")], [("currency: CNY", "currency: EUR")]),
    "add a value or remove the key; for an entry that needs no settings, write {}": (in_map, [("  door: {}", "  door:"), ("currency: CNY", "currency:")], [("currency: CNY\n", "")]),
    "put `{}, {}: …` on a line of its own": (in_map, [(DAILY, "{thu, fri: 1.6}")], [(DAILY, "\n    thu, fri: 1.6")]),
    "move {} to the next line and indent it more than {}": (in_map, [("  vip_counter:\n    stage: Transact", "  vip_counter: stage:\n    Transact")], []),
    "write {} if it is text, otherwise {}": (in_map, [("journey: City branch", "journey: City: branch")], [("journey: City branch", 'journey: "City: branch"')]),
    "add a colon and a space after the key, or indent the line further if it continues the text above": (in_map, [("counters and advisers.", "counters\nand advisers.")], [("counters and advisers.", "counters\n and advisers.")]),
    "indent with spaces": (in_map, [("    stage: Advise", "\tstage: Advise")], []),
    "indent it by {} spaces, as in line {}": (in_map, [("    kano: attractive", "   kano: attractive")], []),
    "remove the indentation, as in line {}": (in_map, [("currency: CNY", " currency: CNY")], []),
    "close it after its last entry": (in_map, [(", 12:00: 55, 14:00: 30}", ",\n      12:00: 55, 14:00: 30")], [(", 12:00: 55, 14:00: 30}", ",\n      12:00: 55, 14:00: 30}")]),
    "delete this line": (in_map, [("journey: City", "```yaml\njourney: City")], []),
    "for steps or counts, use {}; for a log, use journeysim fit": (as_bytes, b"PK\x03\x04tickets", EXAMPLE.encode()),
    "to make a map from it, use {}": (as_bytes, b"journey\n  Pay: 3: Me", EXAMPLE.encode()),
    "list its tasks in a table with the columns {}, and use {}": (as_bytes, b'<definitions xmlns="urn:BPMN"/>', EXAMPLE.encode()),
    "save it as UTF-8": (as_bytes, EXAMPLE.replace("City", "Zürich").encode("cp1252"), EXAMPLE.replace("City", "Zürich").encode()),
    "for example {}: {}": (in_map, [("journey: City branch\n", "")], []),
    "add {}: {{}} under queues": (in_map, [("queue: adviser_line", "queue: desk")], [("queue: adviser_line", "queue: desk"), ("[adviser_line]", "[adviser_line, desk]"), ("  door: {}", "  door: {}\n  desk: {}")]),
    # Small values.
    "choose another name": (in_map, [("  door: {}", "  door: {}\n  other: {}"), ("[door]", "[door, other]")], [("  door: {}", "  door: {}\n  others: {}"), ("[door]", "[door, others]")]),
    "for example 6 min": (in_map, [("mean: 21 min", "mean: true")], [("mean: 21 min", "mean: 6 min")]),
    "write a number and a unit: 90 s, 6 min, 2 h, 3 days": (in_map, [("mean: 21 min", "mean: long")], [("mean: 21 min", "mean: 90 s")]),
    "the valid units are s, min, h and days": (in_map, [("mean: 21 min", "mean: 1 week")], [("mean: 21 min", "mean: 7 days")]),
    "for example 09:00": (in_map, [("open: 09:00", "open: early")], []),
    "for example 2027-01-04": (in_scenario, "journey: map.yaml\nfirst_day: monday", "journey: map.yaml\nfirst_day: 2027-01-04"),
    "for example ../journeys/city-branch.yaml": (in_scenario, "journey: 5", "journey: mine/journeys/city-branch.yaml"),
    # Days and hours.
    "use a two-letter country code, such as CN": (in_map, [("currency: CNY", "currency: CNY\ncountry: XX")], [("currency: CNY", "currency: CNY\ncountry: CN")]),
    "add country: CN, or list the dates under day_types, such as {}: 2027-10-01..2027-10-07": (in_map, [(DAILY, "{holiday: 1.2}")], [(DAILY, "{holiday: 1.2}"), ("currency: CNY", "currency: CNY\ncountry: CN")]),
    "in an option: hours.2027-08-02..2027-08-20: closed, or arrivals.volume_factor: 0; for one of several branches, begin with branches.NAME.": (in_map, [(HOURS, "hours: {every day: closed}")], [(HOURS, "hours: {mon-sat: 09:00-17:00, 2027-08-02..2027-08-20: closed}")]),
    "list each week separately, such as {}, or use an option that changes hours.{} for a period": (in_map, [(HOURS, "hours: {mon-sat: 09:00-17:00, 2027-07-05..2027-07-31: 09:00-13:00}")], [(HOURS, "hours: {mon-sat: 09:00-17:00, 2027-07-05..2027-07-10: 09:00-13:00}")]),
    "for example 08:30-17:30": (in_map, [(HOURS, "hours: {mon-sat: all day}")], [(HOURS, "hours: {mon-sat: 08:30-17:30}")]),
    "write closed, or 00:00-24:00": (in_map, [(HOURS, "hours: {mon-sat: 09:00-09:00}")], [(HOURS, "hours: {mon-sat: 00:00-24:00}")]),
    "this map lists its hours by day, so write for example hours.{}: 09:00-16:00": (in_map, [(HOURS, "hours: {open: 09:00, close: 17:00, sat: 09:00-12:00}")], [(HOURS, "hours: {mon-fri: 09:00-17:00, sat: 09:00-16:00}")]),
    "for example {open: 09:00, close: 17:00}": (in_map, [(HOURS, "hours: {open: 09:00}")], [(HOURS, "hours: {open: 09:00, close: 17:00}")]),
    "the latest closing time is 24:00; for overnight hours, write 22:00-06:00": (in_map, [(HOURS, "hours: {open: 22:00, close: 06:00}")], [(HOURS, "hours: {every day: 22:00-06:00}")]),
    "for example mon-fri": (in_map, [("currency:", "day_types: {busy: {}}\ncurrency:")], [("currency:", "day_types: {busy: mon-fri}\ncurrency:")]),
    "put times under a day, such as every day: {09:00: 3}": (in_map, [(COUNT, "count: {mon-sat: 3, 11:30: 4}")], [(COUNT, "count: {mon-sat: {09:00: 3, 11:30: 4}}")]),
    "write last day or before, which means the last day of the month, or the previous working day if the "
        "branch is closed then": (in_map, [(DAILY, "{last working day: 2}")], [(DAILY, "{last day or before: 2}")]),
    "list its dates under day_types, such as {}: 2027-10-01..2027-10-07": (in_map, [(DAILY, "{Easter: 2}")], [(DAILY, "{Easter: 2}"), ("currency:", "days: {Easter: 2027-10-01..2027-10-07}\ncurrency:")]),
    "for example mon-fri, 10th, 2027-12-24, or a name defined under day_types": (in_map, [(DAILY, "{2027-02-30: 2}")], [(DAILY, "{2027-12-24: 2}")]),
    "for example {09:00: 3}": (in_map, [(RATES, "{}")], [(RATES, "{09:00: 3}")]),
    "add {}: 0": (in_map, [(RATES, "{mon-fri: 30}")], [(RATES, "{mon-fri: 30, sat: 0}")]),
    "put entries for special days below the entries for typical days": (in_map, [(COUNT, "count: {sat: 1, mon-sat: 3}")], [(COUNT, "count: {mon-sat: 3, sat: 1}")]),
    "add between: 11:30-14:30": (in_map, [(COUNT, SHIFT % "")], [(COUNT, SHIFT % ", between: 11:30-14:30")]),
    "choose times within {}": (in_map, [(COUNT, SHIFT % ", between: 16:30-17:30")], [(COUNT, SHIFT % ", between: 16:00-17:00")]),
    "the opening hours are {hours}": (in_map, [(COUNT, "count: {08:00: 3}")], [(COUNT, "count: {09:00: 3}")]),
    "customers cannot join it during that time; use if_rejected at its touchpoints to send them elsewhere": (in_map, [("advisers: {count: 2", "advisers: {count: {09:00: 2, 12:00: 0}")], [("advisers: {count: 2", "advisers: {count: {09:00: 2, 16:30: 0}")]),
    "customers who arrive during that time wait until {end}; with {setting} they leave immediately": (in_map, [("advisers: {count: 2", "advisers: {count: {09:00: 2, 12:00: 0, 14:00: 2}")], []),
    "they are two names for the same key": (in_map, [("day_of_week:", "day_factor: {tue: 0.9}\n  day_of_week:")], [("day_of_week:", "day_factor:")]),
    "write a number above 0": (in_map, [("volume_factor: 1.0", "volume_factor: 0")], [("volume_factor: 1.0", "volume_factor: 0.1")]),
    "give a rate above 0 for a time within the opening hours": (in_map, [(RATES, "{09:00: 0}")], [(RATES, "{09:00: 1}")]),
    "customers and staff are counted twice during the overlap": (in_map, [(HOURS, "hours: {fri: 22:00-10:00, sat: 09:00-12:00}")], [(HOURS, "hours: {fri: 22:00-09:00, sat: 09:00-12:00}")]),
    "simulate more days": (in_run, 3, 14),
    # Customers and people.
    "for example {regular: 0.7, vip: 0.4}": (in_map, [("{regular: 0.3, vip: 0.6}", "[0.3, 0.6]")], [("{regular: 0.3, vip: 0.6}", "{regular: 0.3, vip: 0.6}")]),
    "for example {wait: 7 min}": (in_map, [("queues:\n", "measured: {counter: {}}\nqueues:\n")], [("queues:\n", "measured: {counter: {wait: 7 min}}\nqueues:\n")]),
    "remove the - before each name": (in_map, [("queues:\n", "measured:\n  - counter: {wait: 7 min}\nqueues:\n")], [("queues:\n", "measured:\n  counter: {wait: 7 min}\nqueues:\n")]),
    "touchpoints with a queue: {}": (in_map, [("if_failed: counter", SIGN % ""), ("queues:\n", "measured: {sign: {wait: 7 min}}\nqueues:\n")], [("queues:\n", "measured: {counter: {wait: 7 min}}\nqueues:\n")]),
    "for example share: 0.9": (in_map, [("    share: 0.9\n", "")], []),
    "for example share: 0.7": (in_map, [("{share: {regular: 0.3, vip: 0.6}, start", "{start")], []),
    "if the others leave, add leave: {:.6g}%": (in_map, [("counter: 0.4}, when", "counter: 0.3}, when")], [("counter: 0.4}, when", "counter: 0.3, leave: 10%}, when")]),
    "the total is {} too low, so adjust another share as well": (in_map, [(" share: 0.9", " share: 0.8")], [(" share: 0.9", " share: 0.8"), ("vip: {share: 0.1", "vip: {share: 0.2")]),
    "the total is {} too high, so adjust another share as well": (in_map, [(" share: 0.9", " share: 0.95")], [(" share: 0.9", " share: 0.95"), ("vip: {share: 0.1", "vip: {share: 0.05")]),
    "for example {09:00: 3, 11:30: 4}": (in_map, [(COUNT, "count: [3, 4]")], [(COUNT, "count: {09:00: 3, 11:30: 4}")]),
    "for example {09:00: 24, 12:00: 55}": (in_map, [(RATES, "[24, 55]")], [(RATES, "{09:00: 24, 12:00: 55}")]),
    "for example {counter_line: {from_length: 6}}": (in_map, [("[vip_line, counter_line]", "[vip_line, 6, counter_line]")], [("[vip_line, counter_line]", "[vip_line, {counter_line: {from_length: 6}}]")]),
    "for example count: 3, or shifts": (in_map, [("greeters: {count: 1, ", "greeters: {")], [("greeters: {count: 1, ", "greeters: {count: 3, ")]),
    "for example {hours: 20, on: mon-thu}": (in_map, [(COUNT, "people: {Eva: part-time}")], [(COUNT, "people: {Eva: {hours: 20, on: mon-thu}}")]),
    "for example mon-thu, or {mon-thu: until 15:00}": (in_map, [(COUNT, "people: {Eva: {hours: 20, on: true}}")], [(COUNT, "people: {Eva: {hours: 20, on: {mon-thu: until 15:00}}}")]),
    "for example 09:00-13:00, until 15:00, from 10:00, all day or off": (in_map, [(COUNT, "people: {Eva: {hours: 20, on: {mon: early}}}")], [(COUNT, "people: {Eva: {hours: 20, on: {mon: 09:00-13:00, tue: until 15:00, wed: from 10:00, thu: all day, fri: off}}}")]),
    "for example [Anna, Ben]": (in_map, [(COUNT, "shifts: {a: {people: {Anna: 1}, on: mon-sat}}")], [(COUNT, "shifts: {a: {people: [Anna, Ben], on: mon-sat}}")]),
    "add {} under people": (in_map, [(COUNT, f"{COUNT}\n    absent: {{mon: Xu}}")], [(COUNT, f"{COUNT}\n    people: {{Xu: 40}}\n    absent: {{mon: Xu}}")]),
    "use a different name, such as {} B.": (in_map, [(COUNT, "people: {Anna: 40}"), ("advisers: {count: 2", "advisers: {people: {Anna: 40}")], [(COUNT, "people: {Anna: 40}"), ("advisers: {count: 2", "advisers: {people: {Anna B.: 40}")]),
    "for example {mon: 1}": (in_map, [(COUNT, f"{COUNT}\n    more: [1]")], [(COUNT, f"{COUNT}\n    more: {{mon: 1}}")]),
    "add kind: machine": (in_map, [("serves: [door]}", f"serves: [door], {BREAKDOWN}}}")], [("serves: [door]}", f"serves: [door], kind: machine, {BREAKDOWN}}}")]),
    "use breakdown": (in_map, [("kind: machine", "kind: machine, sickness_rate: 0.05")], [("kind: machine", f"kind: machine, {BREAKDOWN}")]),
    # Queues.
    "list {} under serves in a staff group": (in_map, [("serves: [adviser_line]", "serves: [door]")], []),
    "list the group's queues instead: {}": (in_map, [TILLS, ("serves: [door]", "serves: [door, tills]")], [TILLS, ("serves: [door]", "serves: [door, vip_line, till_2]")]),
    "add another staff group that serves this queue": (in_map, [("serves: [adviser_line]", "serves: [{adviser_line: {from_length: 3}}]")], [("serves: [adviser_line]", "serves: [{adviser_line: {from_length: 3}}]"), ("serves: [door]", "serves: [door, adviser_line]")]),
    "use the same value as in {}, the first queue of the group": (in_map, [("vip_line: {}", "vip_line: {line_group: tills}\n  till_2: {line_group: tills, patience: none}"), TILL_2], [TILLS, TILL_2]),
    "for example {at_length: 6}": (in_map, [(BALK, "balk: {}")], [(BALK, "balk: {at_length: 6}")]),
    "add acceptable_wait to the segments": (in_map, [(BALK, "balk: {expected_wait: true}"), ("    acceptable_wait: {lognormal: {median: 15 min, sigma: 0.4}}\n", ""), ("acceptable_wait: {constant: 5 min}, ", "")], [(BALK, "balk: {expected_wait: true}")]),
    "touchpoints that use this queue: {}": (in_map, [("door: {}", "door: {start_with: {touchpoint: kiosk, count: 3}}")], [("door: {}", "door: {start_with: {touchpoint: welcome, count: 3}}")]),
    "add a queue to this touchpoint": (in_map, [("if_failed: counter", SIGN % ", wrap_up: {constant: 1 min}")], [("if_failed: counter", SIGN % ", queue: door, wrap_up: {constant: 1 min}")]),
    # Routing.
    "remove either after or keep_server": (in_map, [(LEAVE, "{to: adviser, after: 2 days, keep_server: true}")], [(LEAVE, "{to: adviser, keep_server: true}")]),
    "have another staff group serve the next touchpoint, or write lane: back if colleagues do this work in "
        "the meantime, or same_server: true if the same employee carries on": (in_map, [(LEAVE, "{to: vip_counter, keep_server: true}")], [(LEAVE, "{to: vip_counter, keep_server: true}"), ("serves: [adviser_line]", "serves: [adviser_line, vip_line]")]),
    "use two rules: first one with a probability and a touchpoint, then one that leads to leave": (in_map, [(LEAVE, "{to: {adviser: 0.5, leave: 0.5}, after: 2 days}")], [(LEAVE, "{to: adviser, after: 2 days, probability: 0.5}\n      - {to: leave}")]),
    "refer to it in next, an if_… key or start; with needs, written order does not apply": (in_map, [("if_failed: counter", "if_failed: counter\n  loans: {stage: Advise, service_time: {constant: 5 min}}")], [("if_failed: counter", "if_failed: loans\n  loans: {stage: Advise, service_time: {constant: 5 min}}")]),
    "for example {kiosk: 0.6, counter: 0.4}": (in_map, [("{kiosk: 0.6, counter: 0.4}", "[kiosk, leave]")], []),
    "for work at the same time, lead only to {first} and give it {parallel}; each of these steps needs lane: back and without_customer: true, only {first} has a next, and the map needs outcomes; for a choice, write {shares}": (in_map, [("{kiosk: 0.6, counter: 0.4}", "[kiosk, counter]")], [("{kiosk: 0.6, counter: 0.4}", "{kiosk: 50%, counter: 50%}")]),
    "keep one of them; each is the whole cost of one person or machine": (at_top, "staff: {tellers: {count: 1, cost_per_hour: 20, cost_per_year: 32k}}", "staff: {tellers: {count: 1, cost_per_year: 32k}}"),
    "{}; the others then need an outcome of kind: success": (in_step, "channel: phone", "channel: phone, blame: product"),
    "service_time is time at work, such as 10 min": (in_step, "delay: 2 days", TELLER),
    "{}, and a wait belongs on the route to the next step, as in {}": (in_conversation, ["delay: 2 days, next: s1", TELLER], ["next: {to: s1, after: 2 days}", TELLER]),
    "service_time is time at work, without the wait in the queue; at {} hours a day, write {}": (beside_file, "served_by: clerks, service_time: 1 working day", "served_by: clerks, service_time: 8 h"),
    "a step without staff also runs at night and at weekends; at 5 working days a week, write {}": (beside_file, "service_time: 5 working days", "service_time: 7 days"),
    "to let the contracts give the roster, remove shifts and add any help under people; to plan the whole roster, give each of them a shift too, as in {}": (at_top, "staff: {tellers: {people: {Al: 30, Bo: 30}, shifts: {all: {people: 1, on: mon}}}}", "staff: {tellers: {people: {Al: 30, Bo: 30}}}"),
    "if this step serves them, add blame: product to it; if they walk away unserved, end their route as in {}, and add {} under outcomes": (in_step, "channel: phone", "channel: phone, blame: product"),
    "for example 2 days": (in_map, [(LEAVE, "{to: adviser, after: []}")], [(LEAVE, "{to: adviser, after: 2 days}")]),
    "add - {to: leave}": (in_map, [(LAST_RULE, "")], []),
    "if these are shares, write {to: {a: 0.3, b: 0.7}}": (in_map, [(ADVISE, "{to: adviser, probability: 0.3}"), (LEAVE, "{to: leave, probability: 0.7}")], [(ADVISE, "{to: {adviser: 0.3, leave: 0.7}}"), (LAST_RULE, "")]),
    "for shares, write {to: {a: 0.3, b: 0.7}}": (in_map, [(ADVISE, "{to: adviser, probability: 0.3}\n      - {to: vip_counter, probability: 0.7}")], [(ADVISE, "{to: {adviser: 0.3, vip_counter: 0.7}}"), (LAST_RULE, "")]),
    "route one of these touchpoints to leave, or to a touchpoint that leads there; for a fixed group of "
        "customers who keep returning, use arrivals.population": (in_map, [(LEAVE, "{to: counter}")], []),
    "lower the probability of returning": (in_map, [(LEAVE, "{to: counter, probability: 0.999}\n      - {to: leave}")], [(LEAVE, "{to: counter, probability: 0.5}\n      - {to: leave}")]),
    "route one of these touchpoints to leave with a probability above 0": (in_map, [(LEAVE, "{to: counter, after: 2 days}")], [(LEAVE, "{to: leave, probability: 0.1}\n      - {to: counter, after: 2 days}")]),
    "if the customer goes home, move this time to after in a rule under next, or mark work on a file with without_customer: true, which needs lane: back and outcomes": (as_bytes, b"{journey: A, arrivals: 1 per hour, touchpoints: {a: {served_by: clerks, service_time: 3 days}, b: {}}}", b"{journey: A, arrivals: 1 per hour, touchpoints: {a: {served_by: clerks, service_time: 5 min, next: [{to: b, after: 3 days}]}, b: {}}}"),
    "queues will build up": (in_map, [], [("volume_factor: 1.0", "volume_factor: 0.6")]),
    "remove either after or arrivals.population": (in_map, [(LEAVE, "{to: adviser, after: 2 days}"), ("volume_factor: 1.0", BACK % "constant: 5 h")], [("volume_factor: 1.0", BACK % "constant: 5 h")]),
    "model the closure as a staff break instead: count: {12:00: 0, 13:00: 2}": (in_map, [("volume_factor: 1.0", BACK % "constant: 5 h"), (HOURS, 'hours: {every day: "09:00-12:00, 13:00-17:00"}')], [("volume_factor: 1.0", BACK % "constant: 5 h"), (COUNT, "count: {09:00: 2, 12:00: 0, 13:00: 2}")]),
    "use by_segment": (in_map, [("volume_factor: 1.0", BACK % "by_need: {other: {constant: 5 h}}")], [("volume_factor: 1.0", BACK % "by_segment: {other: {constant: 5 h}}")]),
    # Distributions.
    "for example {exponential: {mean: 21 min}}": (in_map, [("{patience: none}", "{patience: never}")], [("{patience: none}", "{patience: {exponential: {mean: 21 min}}}")]),
    "for example {exponential: {mean: 6 min}}": (in_map, [(ERLANG, "{}")], [(ERLANG, "{exponential: {mean: 6 min}}")]),
    "cv can be at most {:.3f}": (in_map, [(ERLANG, "{uniform: {mean: 3 min, cv: 0.6}}")], [(ERLANG, "{uniform: {mean: 3 min, cv: 0.577}}")]),
    "add a distribution for it, or use the key other for all that are not listed": (in_map, [(", other: {gamma: {mean: 9 min, cv: 0.7}}", "")], []),
    # Files.
    "move long lists to a data file": (with_files, ({}, [(ERLANG, f"{{empirical: {{values: [{'3, ' * 100_000} 4], unit: min}}}}")]), ({"data/long.csv": "minutes\n3\n4\n"}, [(ERLANG, "{empirical: {file: data/long.csv, column: minutes, unit: min}}")])),
    "for example every: 1 h": (in_map, [("volume_factor: 1.0", "appointments: {need: advice}")], [("volume_factor: 1.0", "appointments: {every: 1 h, need: advice}")]),
    "set time to the name of the column with the appointment times": (with_files, (BOOKED, [("volume_factor: 1.0", "appointments: {file: booked.csv}")]), (BOOKED, [("volume_factor: 1.0", "appointments: {file: booked.csv, time: slot}")])),
    "use both if the file has one row per time, and neither if it has one column per date or weekday": (with_files, (ROSTER, [(COUNT, "count: {file: roster.csv, time: from}")]), (ROSTER, [BY_ROSTER])),
    "set count to the name of the team's column": (with_files, (ROSTER, [(COUNT, "count: {file: roster.csv, time: from, count: people, team: Red}")]), (ROSTER, [BY_ROSTER])),
    "add a column headed Team to the roster": (with_files, ({"roster.csv": "Name,Mon,Tue\nAnn,9-17,9-17\n"}, [(COUNT, "count: {file: roster.csv, team: Red}"), UNTIL_TUESDAY]), ({"roster.csv": "Team,Name,Mon,Tue\nRed,Ann,9-17,9-17\n"}, [(COUNT, "count: {file: roster.csv, team: Red}"), UNTIL_TUESDAY])),
    "for example 09:30": (with_files, ({"roster.csv": "from,people\n09:30:20,3\n"}, [BY_ROSTER]), ({"roster.csv": "from,people\n09:30,3\n"}, [BY_ROSTER])),
    "move the file to the map's folder or a subfolder": (with_files, ({"../roster.csv": "from,people\n09:00,3\n"}, [(COUNT, "count: {file: ../roster.csv, time: from, count: people}")]), (ROSTER, [BY_ROSTER])),
    "add a column for these days, or mark them as closed": (with_files, (COUNTS, [BY_COUNTS]), (COUNTS, [BY_COUNTS, UNTIL_TUESDAY])),
    "add counts for these times, even if they are 0": (with_files, (COUNTS, [BY_COUNTS, UNTIL_TUESDAY]), ({"counts.csv": COUNTS["counts.csv"] + "".join(f"{hour}:00,0,0\n" for hour in range(11, 17))}, [BY_COUNTS, UNTIL_TUESDAY])),
    "enter a count of 0 if no staff are on duty": (with_files, (LOG | MONDAY, [BY_LOG, BY_ROSTER]), (LOG | TWO_DAYS, [BY_LOG, BY_ROSTER])),
    "if no staff are on duty on that weekday, add one such date with a count of 0": (with_files, (MONDAY, [BY_ROSTER, UNTIL_TUESDAY]), (TWO_DAYS, [BY_ROSTER, UNTIL_TUESDAY])),
    # Outcomes and delays.
    "if they succeed, {}; if not, use an outcome with kind: loss instead": (as_bytes, ENDS % b"[{to: leave, outcome: won, probability: 0.9}, {to: leave}]", ENDS % b"[{to: leave, outcome: won, probability: 0.9}, {to: leave, outcome: lost}]"),
    "an outcome needs a rule of its own, as in {}": (as_bytes, ENDS % b"won", ENDS % b"[{to: leave, outcome: won}]"),
    "{}; give all rules but the last a probability": (as_bytes, ENDS % b"{won: 0.9, lost: 0.1}", ENDS % b"[{to: leave, outcome: won, probability: 0.9}, {to: leave, outcome: lost}]"),
    "add outcomes: {signed: {kind: success}}, and end the last step with next: [{to: leave, outcome: signed}]": (in_map, [(LEAVE, WAITS % "after: 2 days, patience: {constant: 9 days}")], [(LEAVE, WAITS.replace(LEAVE, SIGNS) % "after: 2 days, patience: {constant: 9 days}"), outcomes("kind: success")]),
    "add after, or move these keys to the segment if they are meant for waits in a queue": (in_map, [(LEAVE, WAITS % "acceptable_wait: {constant: 9 days}")], [(LEAVE, WAITS % "after: 2 days, acceptable_wait: {constant: 9 days}")]),
    "move outcome to the last step's rule that has to: leave": (in_map, [(LEAVE, WAITS % "outcome: signed"), outcomes("kind: success")], [(LEAVE, SIGNS), outcomes("kind: success")]),
    "use it as the outcome of a rule that leads to leave": (in_map, [outcomes("kind: success")], [(LEAVE, SIGNS), outcomes("kind: success")]),
    "use an outcome with kind: loss, or lead to a step that serves these customers": (as_bytes, ENDS % b"{to: leave, outcome: won}, failure_rate: 0.1, if_failed: {to: leave, outcome: won}", ENDS % b"{to: leave, outcome: won}, failure_rate: 0.1, if_failed: {to: leave, outcome: lost}"),
    "add kind: success or kind: loss": (in_map, [(LEAVE, SIGNS), outcomes("")], [(LEAVE, SIGNS), outcomes("kind: success")]),
    "add an outcome with kind: success for completed cases": (in_map, [(LEAVE, SIGNS), outcomes("kind: loss")], [(LEAVE, SIGNS), outcomes("kind: success")]),
    "use calendar days, for example 7 days for 5 working days": (in_map, [(LEAVE, WAITS % "after: 2 days, acceptable_wait: {constant: 5 working days}")], [(LEAVE, WAITS % "after: 2 days, acceptable_wait: {constant: 7 days}")]),
    "write all of its durations in working days": (in_map, [(LEAVE, WAITS % "after: {uniform: {low: 1 day, high: 3 working days}}")], [(LEAVE, WAITS % "after: {uniform: {low: 1 working day, high: 3 working days}}")]),
    "give the delay in calendar days instead": (in_map, [SATURDAYS, (LEAVE, WAITS % "after: 2 working days")], [SATURDAYS, (LEAVE, WAITS % "after: 2 days")]),
    # Queue rules and actions.
    "for example 5 min or {once_per_visit: 5 min}": (in_map, [door("extra_wait: [5 min]")], [door("extra_wait: {once_per_visit: 5 min}")]),
    "for example 16:30 or {before_close: 30 min}": (in_map, [door("last_ticket: [16:30]")], [door("last_ticket: {before_close: 30 min}")]),
    "choose a time within the opening hours": (in_map, [door("last_ticket: 18:00")], [door("last_ticket: 16:30")]),
    "remove this entry, or use the key other for all that are not listed": (in_map, [door("call_ratio: {vip: 1, cash: 3}")], [door("call_ratio: {vip: 1, other: 3}")]),
    "add a number of calls for each, or use the key other for all that are not listed": (in_map, [door("call_ratio: {vip: 1}")], [door("call_ratio: {vip: 1, other: 3}")]),
    "a ratio applies within one queue, so set queue: {} on the touchpoints of the other customers": (in_map, [RATIO], [RATIO, ("queue: vip_line", "queue: counter_line")]),
    "give the queue a patience, for example {exponential: {mean: 21 min}}": (in_map, [door("no_show_time: 1 min, patience: none")], [door("no_show_time: 1 min, patience: {exponential: {mean: 21 min}}")]),
    "for example {from_length: 6} or {from_wait: 5 min}": (in_map, [("[adviser_line]", "[adviser_line, door: {}]")], [("[adviser_line]", "[adviser_line, door: {from_wait: 5 min}]")]),
    "choose a length below the capacity of the queue or its waiting area": (in_map, [("kind: machine", HURRIES % 10)], [("kind: machine", HURRIES % 9)]),
    "for example capacity: 30": (in_map, [areas("hall: {queues: [door]}")], [areas("hall: {queues: [door], capacity: 30}")]),
    "raise capacity, which counts both seated and standing customers": (in_map, [areas("hall: {queues: [door], capacity: 3, seats: 4}")], [areas("hall: {queues: [door], capacity: 4, seats: 4}")]),
    "remove the queue from this waiting area or from {}": (in_map, [areas("a: {queues: [door], seats: 4}, b: {queues: [door, vip_line], seats: 4}")], [areas("a: {queues: [door], seats: 4}, b: {queues: [vip_line], seats: 4}")]),
    "list the line group {} instead of its queues": (in_map, [TILLS, TILL_2, areas("hall: {queues: [vip_line], seats: 4}")], [TILLS, TILL_2, areas("hall: {queues: [tills], seats: 4}")]),
    "remove the line breaks": (in_map, [("stage: Advise", ACTION % '"Asks\\nfor advice"')], [("stage: Advise", ACTION % "Asks for advice")]),
    # Changes by path.
    "for example staff.tellers.count=5": (as_setting, "staff.tellers.count", "staff.tellers.count=5"),
    "add a value, or {} for an empty one": (as_setting, "queues.door=", "queues.door={}"),
    "change {} instead, or give a percentage": (as_setting, "staff.tellers.cost_per_year=+2000", "staff.tellers.cost_per_year=+5%"),
    "set the whole value instead": (as_setting, "journey.name=Town", "journey=Town"),
    "keep only {}": (in_map, [("currency:", "trust: today\nvalidation_status: today\ncurrency:")], [("currency:", "validation_status: today\ncurrency:")]),
    "keep only one of the changes": (as_changes, {"arrivals.volume_factor": "+1", "add": {"arrivals.volume_factor": 1}}, {"add": {"arrivals.volume_factor": 1}}),
    "write a path for each change, such as {}, or put it under set": (in_scenario, "journey: map.yaml\noptions: {Today: {}, More: {staff: {tellers: {count: 5}}}}", "journey: map.yaml\noptions: {Today: {}, More: {staff.tellers.count: 5}}"),
    "move it to {}": (in_step, f"{TELLER}, discipline: fifo", f"{TELLER}, queue: {{discipline: fifo}}"),
    "{}: write {}": (at_top, "staff: {tellers: 2}, cost_per_hour: 9", "staff: {tellers: {count: 2, cost_per_hour: 9}}"),
    "move it to {} in the scenario": (in_scenario, "journey: map.yaml\nmarket: {customers: 9000, seed: 2}", "journey: map.yaml\nmarket: {customers: 9000}\nseed: 2"),
    "move it under set at the top of the scenario, as {}": (in_scenario, "journey: map.yaml\ndiscount_rate: 4%", "journey: map.yaml\nset: {behaviour.money.discount_rate: 4%}"),
    "remove it, as {} has this value already": (at_top, "start: s0", ""),
    "remove it, or merge it with {}": (in_step, "cost: 1, costs: 2", "cost: 3"),
    "replace {} with {}": (at_top, "start: {s0: 1}", "needs: {s0: {share: 1, start: s0}}"),
    "replace it and count with {}; to take turns, widen between": (at_top, "staff: {tellers: {count: 2, lunch: 12:00-13:00}}", "staff: {tellers: {shifts: {day: {people: 2, on: every day, break: 60 min, between: 12:00-13:00}}}}"),
    "to serve {n} at a time, write {step} here and {staff} under staff; to let only {n} wait, write {queue}": (in_step, f"{TELLER}, capacity: 2", f"{TELLER}, queue: {{capacity: 2}}"),
    "name times or days instead, such as 12:00-14:00 or mon-fri": (as_changes, {"arrivals": {"noon": "9 per hour"}}, {"arrivals": {"12:00-14:00": "9 per hour"}}),
    "for a fixed time, use constant": (at_top, "patience: {mean: 5 min, sd: 0 min}", "patience: {constant: 5 min}"),
    "known: {}": (at_top, "working_time_rules: {zzz: 1}", "working_time_rules: {keys: 1}"),
    "to see how to write a map, run journeysim guide": (as_changes, {"zzz": "EUR"}, {"currency": "EUR"}),
    "did you mean {}? If not, {}": (at_top, "staff: {teller: 2}", "staff: {tellers: 2}"),
    "all options share this key, so write it at the top of the scenario": (in_scenario, "journey: map.yaml\noptions: {A: {}, B: {seed: 2}}", "journey: map.yaml\nseed: 2"),
    "if customers are turned away at this length, write {}; if they choose to leave, write {}": (in_step, f"{TELLER}, max_length: 2", f"{TELLER}, queue: {{balk: {{at_length: 2}}}}"),
    "service_time is time at work, and a wait between visits belongs on the route that leads here, as in {}": (in_conversation, [TELLER, "delay: 2 days"], ["next: {to: s1, after: 2 days}", TELLER]),
    "{}; every step but the last then needs a next": (in_conversation, [TELLER, "delay: 2 days", TELLER], ["next: {to: s1, after: 2 days}", "next: s2", TELLER]),
    "for example 1": (as_changes, {"add": {"arrivals.volume_factor": "more"}}, {"add": {"arrivals.volume_factor": 1}}),
    "{}. Or add the key: {}": (as_changes, {"staff": {"tellers": {"count": 3}}}, {"staff.tellers.count": 3}),
    "once it is announced, run pip install --upgrade holidays, or list the dates of holiday and working weekend under day_types": (in_far_year, "{}", "{holiday: 2040-02-02, working weekend: 2040-02-04}"),
    "use the same unit for both": (in_short_map, {"add": {"touchpoints.a.next.b.after": "1 day"}}, {"add": {"touchpoints.a.next.b.after": "1 working day"}}),
    "correct any other errors, and put it before the other changes": (in_short_map, {"segments.x.share": 0.4, "touchpoints.a.service_time.mean": "3 min", "segments.y.share": 0.6}, {"touchpoints.a.service_time.mean": "3 min", "segments.x.share": 0.4, "segments.y.share": 0.6}),
    "give the path of a number": (as_setting, "touchpoints=-10%", "arrivals.volume_factor=-10%"),
    "set the whole count, or write +1 to add one employee": (as_setting, "staff.tellers.count.12:00=1", "staff.tellers.count=+1"),
    "set the whole list instead": (as_setting, "staff.tellers.serves.door=1", "staff.tellers.serves=[vip_line, counter_line, door]"),
    "give the rule a name and use that name in the path": (with_setting, ([(LEAVE, TO_ADVISER % "")], "touchpoints.counter.next.adviser.probability=0.2"), ([(LEAVE, TO_ADVISER % "name: again, ")], "touchpoints.counter.next.again.probability=0.2")),
    "use the rule's name or its `to` instead of a number": (as_setting, "touchpoints.welcome.next.1.probability=0.5", "touchpoints.welcome.next.vip_counter.probability=0.5"),
    "put changes to the map under set": (in_scenario, "journey: map.yaml\nstaff.advisers.count: 5", "journey: map.yaml\nset: {staff.advisers.count: 5}"),
    "to use the example, write {}": (in_scenario, "journey: city-branch.yaml", "journey: city-branch"),
    # Work without the customer.
    "add outcomes: {closed: {kind: success}}, and end with next: [{to: leave, outcome: closed}]": (in_claims, [(LIMITS, ""), (OUTCOMES, ""), (PAID, LEAVE)], [(LIMITS, ""), (OUTCOMES, "outcomes: {closed: {kind: success}}"), (PAID, "{to: leave, outcome: closed}")]),
    "add lane: back": (in_claims, [("    lane: back\n", "")], []),
    "add a queue for the files; the same staff can serve both queues": (in_claims, [("queue: tray", "queue: calls")], [("serves: [calls]", "serves: [calls, tray]")]),
    "give a plain number, with any amount in the map's currency": (in_map, [("cost_per_hour: 60", "cost_per_hour: $60")], []),
    "move it to the rule that starts the wait, or give the need a deadline": (in_claims, [("\ntouchpoints:", "\npatience: 5 days\ntouchpoints:")], [(ASKS, ", patience: 5 days" + ASKS)]),
    "add the line {}": (lambda _, text: parse_scenario(text).warnings, "journey: four-tellers\nseed: 1", "scenario: What if\njourney: four-tellers\nseed: 1"),
    "remove this key; patience belongs to the rule that starts the wait": (in_claims, [("tray: {}", "tray: {patience: {constant: 5 days}}")], [(ASKS, ", patience: {constant: 5 days}" + ASKS)]),
    "begin with a step of the customer, and hand the file over with a rule under next": (in_claims, [("start: report", "start: investigate")], []),
    "give each of these steps without_customer: true, and let the parallel steps end with leave": (in_claims, [("back, without_customer: true,", "back,")], []),
    "add served_by to this touchpoint": (in_conversation, [TELLER, "same_server: true"], [TELLER, SAME_TELLER]),
    "remove same_server": (in_claims, [("without_customer: true,", "without_customer: true, same_server: true,")], []),
    "remove same_server from a conversation's first step; if a step interrupts the conversation, reach that step with keep_server": (in_conversation, [SAME_TELLER, "cost: 0", SAME_TELLER], [TELLER + ", next: {to: s1, keep_server: true}", "next: s2", SAME_TELLER]),
    "if these staff carry on too, let them serve every step of the conversation": (in_conversation, [BOTH, SAME_TELLER], [BOTH, BOTH + ", same_server: true"]),
    "move these figures to the conversation's first step": (in_measured_conversation, "s1", "s0"),
    "add same_server: true to each step that continues a conversation, or else false": (in_conversation, [TELLER, TELLER], [TELLER, SAME_TELLER]),
    "remove keep_server": (in_claims, [(ASKS, ", keep_server: true" + ASKS)], []),
    "remove failed_before and waited_over": (in_claims, [(PAID, PAID_IF % "need: claim, waited_over: 5 min")], [(PAID, PAID_IF % "need: claim")]),
    "move patience, acceptable_wait and status_enquiries to the rule that starts the wait": (in_claims, [(ASKS, ""), (PAID, PAID[:-1] + ASKS + "}")], []),
    "move status_enquiries to a rule that has after or leads to work without_customer": (in_claims, [(ASKS, ""), ("1 min}}", "1 min}, next: [{to: leave" + ASKS + "}]}")], []),
    "the backlog grows by about {hours} hours of work a week, so cases take longer and longer": (in_claims, [], [("investigators: {count: 1", "investigators: {count: 2")]),
    "add without_customer: true and a queue, or remove starting_backlog": (in_claims, [("1 day}}", "1 day}, starting_backlog: 5}")], []),
    "use arrival rates, or remove starting_backlog": (in_claims, [backlog(5), ("per_hour: 1.5", BY_LOG[1])], [backlog(5)]),
    "enter a smaller backlog, or check the arrivals and the routes to this step": (in_claims, [backlog(5000)], [backlog(5)]),
    "enter a smaller backlog or a later deadline": (in_claims, [backlog(100)], [backlog(100), ("9 days", "60 days")]),
    "if the customer is away, remove after where it only stands for the time in the queue, move any calls that only ask about the case to status_enquiries, and add or replace these keys:\n{}": (in_claims, IN_PERSON, [NO_PARALLEL, NO_MERCHANT]),
    "customers also come here directly, so lead the delay to a copy of this step with without_customer: true and a queue of its own": (in_claims, [*IN_PERSON, WALK_IN], [*IN_PERSON, WALK_IN, ("investigate, after", "file_check, after"), ("  # merchant", f"{COPY}\n  # merchant")]),
    # Time limits and delays.
    "for example 30 days or 15 working days": (in_claims, [("3 days", "36 h")], [("3 days", "15 working days")]),
    "add promised_within: 15 working days": (in_claims, [("promised_within: 3 days", "promised_from: investigate")], [("promised_within: 3 days", "promised_from: investigate, promised_within: 15 working days")]),
    "write whole days, or a mean under a day, which is not rounded": (in_claims, [(ASKS, ", after: 25 h" + ASKS)], [(ASKS, ", after: 23 h" + ASKS)]),
    "end the case with outcome: expired, or send it to another step with to: escalate": (in_claims, [("9 days, outcome: expired", "9 days")], [("9 days, outcome: expired", "9 days, to: investigate")]),
    "write calendar days, or set country, such as country: IL, to use its weekend": (in_claims, [SUNDAY, (ASKS, ", after: 2 working days" + ASKS)], [SUNDAY, (ASKS, ", after: 2 working days" + ASKS), ("journey: Claims", "journey: Claims\ncountry: IL")]),
    # Channels, and shifts while the branch is closed.
    "add channel: {} to its touchpoints": (in_web_shop, {"channels.post": {"hours": "06:00-22:00"}}, {"channels.post": {"hours": "06:00-22:00"}, "touchpoints.confirm.channel": "post"}),
    "replace arrivals.from_log with arrival rates, such as per_hour: 20": (in_web_shop, {"arrivals": FROM_LOG}, {"arrivals": {"per_hour": 20}}),
    "delete the map's recorded section to simulate typical days": (in_claims, [*BY_APP, FITTED], BY_APP),
    "split them at midnight, such as 00:00-02:00, 06:00-24:00": (in_web_shop, {"channels.web.hours": "06:00-02:00"}, {"channels.web.hours": "00:00-02:00, 06:00-24:00"}),
    "these hours add to the branch's, and cannot shorten them": (in_web_shop, {"channels.web.hours": {"mon": "11:00-12:00"}}, {"channels.web.hours": {"mon": "11:00-20:00"}}),
    "give this step another channel, so that it keeps the branch's hours; for a phone line that opens longer, lengthen the map's hours and give each staff group its shifts": (in_web_shop, {"touchpoints.desk.channel": "web"}, {"touchpoints.desk.channel": "chat"}),
    "give a share to a need that starts at one of its touchpoints, or remove this key": (in_web_shop, IN_PERSON_ONLY, IN_PERSON_ONLY | {"channels.web": {"hours": "00:00-24:00"}}),
    "time outside them is not worked and earns no hourly wage, except in a group that works only on files": (in_web_shop, shift("clerks", "mon-fri", hours="09:00-17:00"), shift("clerks", "mon-fri", hours="10:00-16:00")),
    "add the day under hours; only a group that works only on files can work while the branch is closed": (in_web_shop, shift("clerks", "mon-sat"), shift("clerks", "mon-sat") | {"hours.sat": "10:00-13:00"}),
    "give the shift its own hours, such as hours: 09:00-13:00": (in_web_shop, shift("assessors", "sat"), shift("assessors", "sat", hours="09:00-13:00")),
    "write {} for these days, or mon-sun for the whole week": (in_web_shop, shift("assessors", "every day", hours="09:00-13:00"), shift("assessors", "mon-sun", hours="09:00-13:00")),
    "contracts are spread evenly over the days, and some days are too short: plan shifts": (in_web_shop, {"staff.clerks": {"people": {"Anna": 20}}, "hours.sat": "10:00-11:00"}, {"staff.clerks": {"people": {"Anna": 20}}, "hours.sat": "10:00-11:00", "staff.clerks.shifts": {"all": {"people": "Anna", "on": "mon-sat"}}}),
    "to use them, open for longer or plan shifts; to pay less, lower the contracts": (in_web_shop, {"staff.clerks.people": {"Anna": 40}}, {"staff.clerks.people": {"Anna": 20}}),
    "give a group that serves this queue a count or a shift": (in_web_shop, {"staff.assessors.count": 0}, {"staff.assessors.count": 2}),
    # Objects in place of a file.
    "a loaded scenario has its map in baseline_option.journey": (as_loaded, lambda: load_journey(load_scenario("lunch-hour")), lambda: load_scenario("lunch-hour").baseline_option.journey),
    "run and what_if accept a map that is already loaded": (as_loaded, lambda: load_journey(parse_journey(CLAIMS)), lambda: journeysim.run(parse_journey(CLAIMS), days=1, replications=2, jobs=1, progress=None)),
}  # fmt: skip
"""For each hint template: the loader, an input with the mistake, and the input corrected as hinted."""


def iter_hint_templates(problem: Problem) -> Iterator[str]:
    """Yield the template of a problem's hint and the templates nested in it."""
    parts: list[object] = [problem.hint]
    while parts:
        part = parts.pop()
        if isinstance(part, LazyMessage):
            yield part.template
            parts += part.args
        elif part is problem.hint:
            yield problem.hint


@pytest.mark.slow
@pytest.mark.parametrize("hint", FOLLOWED)
def test_following_hint_fixes_problem(hint: str, tmp_path: Path) -> None:
    read, wrong, right = FOLLOWED[hint]
    folder = tmp_path / "maps"
    folder.mkdir()
    try:
        problems = read(folder, wrong)
    except InputError as error:
        problems = error.problems
    assert hint in {sentence for problem in problems for sentence in iter_hint_templates(problem)}
    folder = tmp_path / "fixed"
    folder.mkdir()
    assert hint not in {
        sentence for problem in read(folder, right) for sentence in iter_hint_templates(problem)
    }


NAMED = {
    "write {}": "{}", "write [{}]": "[{}]", "write {:g}": "{:g}", "write {} (or s, h, days)": "{}",
    "write {} for the day of the month": "{}", "did you mean {}?": "{}", "did you mean {}{}?": "{}{}",
    "for example {}": "{}",
}  # fmt: skip
"""Hint templates that give a replacement for the value found, and the format of that replacement."""


def iter_invalid_maps() -> Iterator[str]:
    """Yield the invalid maps of other test modules."""
    for name, (old, wrong, _) in test_check.REFUSED.items():
        yield changed((old, wrong), *test_check.MORE.get(name, ()))
    for sections, _ in test_days.REFUSED.values():
        yield to_text(test_days.branch(**sections))
    for old, wrong, _ in test_hints.MISTAKES.values():
        yield changed((old, wrong))


def collect_problems(text: str) -> list[Problem]:
    try:
        parse_journey(text, "map.yaml")
    except InputError as error:
        return [*error.problems]
    return []


def apply_hint(text: str, problem: Problem, written: str) -> str:
    """Return the map with the faulty line, value or key replaced by ``written``."""
    lines = text.splitlines()
    line = lines[problem.line - 1]
    start = problem.column - 1
    if not problem.path:
        lines[problem.line - 1] = line[: len(line) - len(line.lstrip())] + written
        return "\n".join(lines)
    old = problem.found or split_path(problem.path)[-1]
    begin = line.index(old, start)
    end = begin + len(old)
    if line[begin - 1 : begin] == '"' == line[end : end + 1]:
        begin, end = begin - 1, end + 1
    lines[problem.line - 1] = line[:begin] + written + line[end:].removeprefix("0")
    return "\n".join(lines)


@pytest.mark.slow
def test_replacement_text_in_hint_fixes_problem() -> None:
    seen = set()
    for text in iter_invalid_maps():
        for problem in collect_problems(text):
            if isinstance(problem.hint, LazyMessage) and problem.hint.template in NAMED:
                seen.add(problem.hint.template)
                written = NAMED[problem.hint.template].format(*problem.hint.args)
                after = collect_problems(apply_hint(text, problem, written))
                same = [
                    str(other) for other in after if other.path == problem.path and other.hint == problem.hint
                ]
                assert not same, written
                assert not [str(other) for other in after if not other.path and problem.path], written
    assert seen == set(NAMED)


def find_hint_arguments(trees: Iterable[ast.Module]) -> dict[str, int]:
    """Return the position of the ``hint`` argument of each function and class that has one."""
    places = {}
    for node in (node for tree in trees for node in ast.walk(tree)):
        if isinstance(node, ast.ClassDef):
            fields = [
                line.target.id
                for line in node.body
                if isinstance(line, ast.AnnAssign) and isinstance(line.target, ast.Name)
            ]
            made_by = [
                line for line in node.body if isinstance(line, ast.FunctionDef) and line.name == "__init__"
            ]
            names = [argument.arg for argument in made_by[0].args.args[1:]] if made_by else fields
        elif isinstance(node, ast.FunctionDef):
            names = [argument.arg for argument in node.args.args if argument.arg not in ("self", "cls")]
        else:
            continue
        if "hint" in names:
            places[node.name] = names.index("hint")
    return places


def iter_hints(tree: ast.Module, places: dict[str, int]) -> Iterator[str]:
    """Yield the strings passed as a hint, assigned to a hint variable or returned by a hint function."""
    for node in ast.walk(tree):
        parts: list[Any] = []
        if isinstance(node, ast.Call):
            name = getattr(node.func, "id", getattr(node.func, "attr", ""))
            parts += node.args[places[name] :][:1] if name in places else []
            parts += [keyword.value for keyword in node.keywords if keyword.arg == "hint"]
        elif isinstance(node, ast.Assign):
            target, value = node.targets[0], node.value
            pairs = (
                zip(target.elts, value.elts, strict=True)
                if isinstance(target, ast.Tuple) and isinstance(value, ast.Tuple)
                else [(target, value)]
            )
            parts += [given for name, given in pairs if "hint" in ast.unparse(name).lower()]
        elif isinstance(node, ast.FunctionDef) and "hint" in node.name:
            parts += [line.value for line in ast.walk(node) if isinstance(line, ast.Return)]
        while parts:
            match parts.pop():
                case ast.Constant(value=str(text)) if text:
                    yield text
                case ast.Tuple(elts=[*_, hint]):
                    parts.append(hint)
                case ast.IfExp(body=first, orelse=second):
                    parts += [first, second]
                case ast.BoolOp(values=values) | ast.Dict(values=values):
                    parts += values
                case ast.Call(func=ast.Name(id="lazy_format" | "gettext_noop"), args=[sentence, *_]):
                    parts.append(sentence)


@pytest.mark.slow
def test_every_hint_in_package_is_tested() -> None:
    source = Path(journeysim.journey.__file__).parents[1]
    texts = {path: path.read_text(encoding="utf-8") for path in source.glob("**/*.py")}
    # Other packages matter only for their arguments and fields called `hint`, which all have annotations.
    trees = {
        path: ast.parse(text)
        for path, text in texts.items()
        if path.is_relative_to(source / "journey") or "hint:" in text
    }
    places = find_hint_arguments(trees.values())
    given = {
        hint
        for path, tree in trees.items()
        if path.is_relative_to(source / "journey")
        if path.name != "edits.py"  # its hint is about Python rather than YAML, and test_edits.py follows it
        for hint in iter_hints(tree, places)
    }
    assert given - set(FOLLOWED) - set(NAMED) == set(), (
        "add these hints to FOLLOWED, each with a mistake and its correction"
    )
    assert set(FOLLOWED) - given == set(), "these hints no longer exist"
