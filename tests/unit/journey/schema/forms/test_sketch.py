"""Short maps: their defaults and short forms, their errors, and changes to them."""

import copy
import json

import jsonschema
import pytest
import yaml

import journeysim
from journeysim.errors import InputError
from journeysim.journey.checks.route_shares import note_route_shares
from journeysim.journey.checks.sketch import list_defaults
from journeysim.journey.load import parse_journey
from journeysim.journey.schema.json_schema import build_journey_schema
from journeysim.scenario.resolved import compute_run_id

SHORT = """\
journey: Passport
arrivals: 5 per hour
patience: 20 min
touchpoints:
  ticket: {}
  form: {served_by: clerks, service_time: 8 min}
  pay: {served_by: cashiers, service_time: 3 min}
"""
LONG = """\
journey: Passport
hours: {mon-fri: 09:00-17:00}
arrivals: {per_hour: 5}
segments: {customers: {share: 1, patience: {exponential: {mean: 20 min}}}}
needs: {visit: {share: 1, start: ticket}}
queues: {form: {}, pay: {}}
staff: {clerks: {count: 1, serves: [form]}, cashiers: {count: 1, serves: [pay]}}
touchpoints:
  ticket: {stage: ticket, service_time: {constant: 0 min}, next: [{to: form}]}
  form: {stage: form, queue: form, service_time: {gamma: {mean: 8 min, cv: 0.5}}, next: [{to: pay}]}
  pay: {stage: pay, queue: pay, service_time: {gamma: {mean: 3 min, cv: 0.5}}}
"""


def find_errors(text):
    with pytest.raises(InputError) as caught:
        parse_journey(text)
    return caught.value.problems


def list_routes(journey):
    return {name: [rule.to for rule in point.next] for name, point in journey.touchpoints.items()}


def test_short_map_gives_the_results_of_its_long_form():
    short, long = (parse_journey(text).run(days=2, replications=2, jobs=1) for text in (SHORT, LONG))
    assert short.metrics.height
    assert short.metrics.equals(long.metrics)


def test_defaults_are_listed_and_a_long_map_has_none():
    defaults = list_defaults(parse_journey(SHORT))
    assert (defaults["count"], defaults["instant"]) == (("clerks", "cashiers"), ("ticket",))
    assert {"hours", "segments", "needs", "order", "spread", "exponential", "stage", "unpaid"} <= {*defaults}
    assert list_defaults(parse_journey(LONG)) == {}
    assert "patient" in list_defaults(parse_journey(SHORT.replace("patience: 20 min\n", "")))
    assert parse_journey(SHORT).warnings == ()


@pytest.mark.parametrize("steps", [["a", "b"], {"a": "Arrives", "b": {"served_by": "clerks"}}])
def test_sketch_loads_but_does_not_run(steps):
    given = {"journey": "Notes", "touchpoints": steps}
    sketch = journeysim.load_journey(given)
    assert sketch.is_sketch
    assert list_routes(sketch) == {"a": ["b"], "b": []}
    assert not sketch.warnings
    assert sketch.to_dict() == given
    with pytest.raises(InputError, match="the key arrivals is missing"):
        sketch.run()
    assert not sketch.patched({"arrivals": "3 per hour", "touchpoints.b.service_time": "2 min"}).is_sketch


def test_research_does_not_change_the_run():
    noted = SHORT.replace("ticket: {}", "ticket: {thought: Where, pain_point: Signs, opportunity: Greeter}")
    assert (
        len({compute_run_id(journeysim.what_if(parse_journey(text)).settings, {}) for text in (noted, SHORT)})
        == 1
    )


@pytest.mark.parametrize(
    "written", ["pay", "[pay]", "{to: pay}", "{pay: 100%}", "[{to: pay, probability: 0.5}, pay]"]
)
def test_short_routes(written):
    text = SHORT.replace("ticket: {}", "ticket: {next: form}").replace("8 min}", f"8 min, next: {written}}}")
    assert parse_journey(text).touchpoints["form"].next[-1].targets == (("pay", 1.0),)


def test_bare_delays_stay_exact():
    text = SHORT.replace("ticket: {}", "ticket: {next: form}")
    journey = parse_journey(text.replace("8 min}", "8 min, next: {to: pay, after: 2 days}}"))
    assert journey.touchpoints["form"].next[0].after == 2880


def test_one_group_serves_several_steps_in_order_of_arrival():
    journey = parse_journey(SHORT.replace("cashiers", "clerks") + "staff: {clerks: 2}")
    clerks = journey.staff["clerks"]
    assert (clerks.count, clerks.serves, clerks.takes) == (2, ("form", "pay"), "longest_wait")


def test_patience_of_a_step_applies_to_its_queue():
    journey = parse_journey(SHORT.replace("3 min}", "3 min, patience: 4 min}"))
    assert journey.queues["pay"].patience.mean_min() == 4
    assert journey.queues["form"].patience is None


@pytest.mark.parametrize(
    ("old", "new", "line", "problem", "hint"),
    [
        ("ticket: {}", "ticket: {next: from}", 5, "unknown touchpoint", "form"),
        ("ticket: {}", "ticket: {next: form}", 7, "no route leads", "written order"),
        ("ticket: {}", "ticket: {patience: 3 min}", 5, "patience requires a queue", "served_by"),
        (", service_time: 8 min", "", 6, "the key service_time is missing", "service_time: 8 min"),
        ("8 min", "8", 6, "the unit is missing", "write 8 min"),
        ("5 per hour", "40 per week", 2, "key: value", "12 per hour"),
        ("20 min", "soon", 3, "a distribution is required", ""),
    ],
)
def test_errors_point_at_what_was_written(old, new, line, problem, hint):
    (error,) = find_errors(SHORT.replace(old, new))
    assert error.line == line
    assert problem in error.problem
    assert hint in error.hint


def test_queues_need_no_declaration_but_must_be_spelt_alike():
    undeclared = LONG.replace("queues: {form: {}, pay: {}}\n", "")
    assert list(parse_journey(undeclared).queues) == ["form", "pay"]
    errors = find_errors(undeclared.replace("queue: form", "queue: forms"))
    assert {(error.problem, error.found) for error in errors} == {
        ("unknown queue", n) for n in ("form", "forms")
    }


def test_misspelt_staff_group_is_caught():
    errors = find_errors(SHORT + "staff: {clerk: 3}")
    assert any(error.line == 6 and "did you mean clerk?" in error.hint for error in errors)
    (warning,) = parse_journey(SHORT.replace("cashiers", "clerk")).warnings
    assert warning.line == 7
    assert "did you mean clerks?" in warning.hint
    assert not parse_journey(SHORT.replace("cashiers", "window 1").replace("clerks", "window 2")).warnings


IN_ORDER = {"ticket": ["form"], "form": ["pay"], "pay": []}
PHOTO = {"served_by": "photographers", "service_time": "2 min"}


@pytest.mark.parametrize(
    ("changes", "remove", "read", "expected"),
    [
        ({"staff.clerks.count": "+1"}, [], lambda j: j.staff["clerks"].count, 2),
        (
            {"staff.clerks": 3},
            [],
            lambda j: (j.staff["clerks"].count, j.staff["clerks"].serves),
            (3, ("form",)),
        ),
        ({"staff.clerks.shifts.help": {"people": 1, "on": "mon"}}, [], lambda j: j.staff["clerks"].count, 1),
        (
            {"touchpoints.form.service_time": "6 min"},
            [],
            lambda j: j.touchpoints["form"].service_time.mean_min(),
            6,
        ),
        (
            {"touchpoints.form.service_time": "-25%"},
            [],
            lambda j: j.touchpoints["form"].service_time.mean_min(),
            6,
        ),
        (
            {"touchpoints.form.service_time.gamma.cv": 1},
            [],
            lambda j: j.touchpoints["form"].service_time.gamma.cv,
            1,
        ),
        ({"touchpoints.pay.served_by": "clerks"}, [], lambda j: list(j.staff), ["clerks"]),
        ({"patience": "30 min"}, [], lambda j: j.segments["customers"].patience.mean_min(), 30),
        ({"arrivals": "+20%"}, [], lambda j: j.arrivals.per_hour, 6),
        ({"arrivals.per_hour": 7}, [], lambda j: j.arrivals.per_hour, 7),
        ({"hours.sat": "09:00-12:00"}, [], lambda j: sorted(j.hours.lines), ["mon-fri", "sat"]),
        ({"queues.form.capacity": 4}, [], lambda j: j.queues["form"].capacity, 4),
        ({"needs.visit.priority": 2}, [], list_routes, IN_ORDER),
        ({"touchpoints.form": PHOTO}, [], list_routes, IN_ORDER),
        ({}, ["touchpoints.form"], list_routes, {"ticket": ["pay"], "pay": []}),
        (
            {"touchpoints.photo": PHOTO, "staff.photographers.count": 2},
            [],
            list_routes,
            IN_ORDER | {"pay": ["photo"], "photo": []},
        ),
        (
            {"touchpoints.photo": PHOTO, "touchpoints.photo.next": "pay", "touchpoints.form.next": "photo"},
            [],
            list_routes,
            IN_ORDER | {"form": ["photo"], "photo": ["pay"]},
        ),
    ],
)
def test_changes_to_a_short_map(changes, remove, read, expected):
    journey = parse_journey(SHORT)
    before = copy.deepcopy(journey.document.data)
    changed = journey.patched(changes, remove)
    option = journeysim.what_if(journey, {"Today": {}, "New": {"set": changes, "remove": remove}}).options[1]
    assert read(changed) == read(option.journey) == read(parse_journey(changed.to_yaml())) == expected
    assert journey.document.data == before


def test_a_value_that_is_set_is_no_longer_a_default():
    assert list_defaults(parse_journey(SHORT).set("staff.clerks.count", 1))["count"] == ("cashiers",)


@pytest.mark.parametrize(
    ("text", "is_valid"),
    [
        (SHORT + "staff: {clerks: 2}", True),
        ("{journey: A, touchpoints: [a, b]}", True),
        ("{journey: A, touchpoints: {a: {next: b}, b: {next: {a: 0.1, leave: 0.9}}, c: Pays}}", True),
        (SHORT.replace("8 min", "long"), False),
        ("{journey: A, touchpoints: {a: {next: [{to: b, probabilty: 1}]}}}", False),
    ],
)
def test_editors_accept_short_maps(text, is_valid):
    schema = json.loads(json.dumps(build_journey_schema()))
    assert jsonschema.Draft202012Validator(schema).is_valid(yaml.safe_load(text)) == is_valid


def test_consecutive_probabilities_are_shown_as_shares():
    rules = "[{to: form, probability: 0.25}, {to: pay, probability: 0.5}, {to: leave}]"
    text = SHORT.replace("ticket: {}", f"ticket: {{next: {rules}}}")
    (note,) = note_route_shares(parse_journey(text))
    assert note.problem.endswith("form 25%, pay 37.5%, leave 37.5%")
    mended = parse_journey(text.replace(f"next: {rules}", note.hint.partition("write ")[2]))
    assert dict(mended.touchpoints["ticket"].next[0].targets) == {"form": 0.25, "pay": 0.5, "leave": 0.25}
    assert not note_route_shares(mended)


@pytest.mark.parametrize(
    ("rate", "hours", "per_hour"),
    [
        ("40 per day", "", 5),
        ("40 patients a day", "hours: 08:00-12:00, 13:00-19:00\n", 4),
        (
            "每天 40 人",
            "hours: {mon-fri: 09:00-17:00, sat: 09:00-13:00, sun: closed}\n",
            {"mon-fri": 5, "sat": 10},
        ),
    ],
)
def test_daily_arrivals_are_spread_over_the_opening_hours(rate, hours, per_hour):
    journey = parse_journey(SHORT.replace("5 per hour", rate) + hours)
    assert journey.arrivals.per_hour == per_hour
    assert "even" in list_defaults(journey)
    assert (
        journey.patched({"hours": {"mon-fri": "09:00-15:00", "sat": "09:00-12:00"}}).arrivals.per_hour
        == per_hour
    )


def test_a_step_needs_nothing_after_its_colon():
    assert parse_journey(SHORT.replace("ticket: {}", "ticket:")).to_dict() == parse_journey(SHORT).to_dict()
    error = find_errors(SHORT.replace("ticket: {}", "ticket:\n  served_by: clerks"))[-1]
    assert (error.line, error.hint) == (6, "move it to touchpoints.ticket.served_by")


@pytest.mark.slow
@pytest.mark.parametrize("span", ["6-10 min", "6 to 10 minutes", "6~10分钟"])
def test_a_range_of_durations_is_uniform(span):
    short = SHORT.replace("8 min", span)
    uniform = parse_journey(short).touchpoints["form"].service_time.uniform
    assert (uniform.low, uniform.high) == (6, 10)
    jsonschema.validate(yaml.safe_load(short), build_journey_schema())
    (error,) = find_errors(short.replace("6", "16"))
    assert error.line == 6


@pytest.mark.parametrize("step", ["ticket", "survey"])
@pytest.mark.parametrize(("kind", "value"), [("gamma", {"mean": "2 min", "cv": 0.3}), ("constant", "2 min")])
def test_a_distribution_replaces_the_default_of_no_time(step, kind, value):
    journey = parse_journey(SHORT).patched(
        {"touchpoints.survey": {}, f"touchpoints.{step}.service_time.{kind}": value}
    )
    assert journey.document.data["touchpoints"][step]["service_time"] == {kind: value}
    assert step not in list_defaults(journey)["instant"]


def test_a_replaced_queue_of_a_short_map_loses_its_label():
    journey = journeysim.load_journey(
        {
            "journey": "Shop",
            "arrivals": "5 per hour",
            "staff": {"clerks": {"count": 1, "serves": ["rope"]}},
            "queues": {"rope": {}},
            "touchpoints": {"counter": {"queue": "rope", "service_time": "4 min"}},
            "labels": {"zh": {"names": {"rope": "队伍", "counter": "柜台"}}},
        }
    )
    # Until the last change, the counter still implies the former queue.
    changes = {"queues": {"sofa": {}}, "staff.clerks.serves": ["sofa"], "touchpoints.counter.queue": "sofa"}
    assert journey.patched(changes).to_dict()["labels"] == {"zh": {"names": {"counter": "柜台"}}}
