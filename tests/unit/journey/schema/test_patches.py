"""Patches: paths, what they reach, what they refuse, and the places that problems with them name."""

from __future__ import annotations

from datetime import date
from typing import Any

import numpy as np
import pandas as pd
import polars as pl
import pytest
from tests.support.example_map import EXAMPLE

from journeysim.errors import InputError
from journeysim.journey import (
    REMOVE,
    Document,
    FilePosition,
    Journey,
    Patch,
    apply_patches,
    build_journey,
    parse_document,
    parse_journey,
    parse_setting,
    read_patches,
    read_removals,
    split_path,
    to_plain_data,
)


@pytest.fixture(scope="module")
def city() -> Journey:
    return parse_journey(EXAMPLE, "map.yaml")


def refusal(journey: Journey, patches: dict[str, Any], remove: list[str] | None = None) -> str:
    with pytest.raises(InputError) as caught:
        journey.patched(patches, remove or [])
    return str(caught.value)


def test_value_replaces_what_stood_there(city: Journey) -> None:
    after = city.patched({"staff.tellers.count": {"09:00": 3, "11:30": 5}, "currency": "EUR"})
    assert after.staff["tellers"].roster_steps() == [(540, 3), (690, 5)]
    assert after.staff["tellers"].serves == city.staff["tellers"].serves
    assert after.currency == "EUR"
    # Maps are frozen: the one patched is as it was.
    assert city.staff["tellers"].roster_steps() == [(540, 3), (690, 4), (840, 3)]
    assert city.currency == "CNY"


def test_known_path_need_not_be_set(city: Journey) -> None:
    after = city.patched(
        {
            "arrivals.day_of_week.tue": 0.5,
            "queues.door.balk.at_length": 4,
            "touchpoints.kiosk.next": [{"to": "leave"}],
            "hours.at_close": "leave",
        }
    )
    assert after.arrivals.factors["tue"] == 0.5
    assert after.arrivals.factors["mon"] == 1.2
    assert after.queues["door"].balk is not None
    assert after.queues["door"].balk.at_length == 4
    hours = after.hours_on(date(2027, 1, 4))
    assert hours is not None
    assert hours.at_close == "leave"


def test_new_id_at_the_end_is_added(city: Journey) -> None:
    after = city.patched(
        {
            'staff."No. 3"': {"count": 1, "serves": ["door"]},
            "staff.tellers.count.12:00": 5,
            "needs.cash.share.regular": 0.6,
            "needs.advice.share.regular": 0.4,
        }
    )
    assert list(after.staff)[-1] == "No. 3"
    assert (720, 5) in after.staff["tellers"].roster_steps()
    again = after.patched({'staff."No. 3".count': 2})
    assert again.staff["No. 3"].roster_steps() == [(0, 2)]


def test_rule_is_addressed_by_name_or_by_its_only_target(city: Journey) -> None:
    after = city.patched({"touchpoints.counter.next.adviser.probability": 0.25})
    assert after.touchpoints["counter"].next[0].probability == 0.25
    assert after.touchpoints["counter"].next[1].targets == (("leave", 1.0),)
    rule = {"to": "adviser", "name": "send on", "probability": 0.1}
    named = after.patched({"touchpoints.counter.next.adviser": rule})
    again = named.patched({"touchpoints.counter.next.send on.probability": 0.2})
    assert again.touchpoints["counter"].next[0].probability == 0.2
    quoted = named.patched({'touchpoints.counter.next."send on".probability': 0.3})
    assert quoted.touchpoints["counter"].next[0].probability == 0.3


def test_name_of_a_rule_goes_before_the_target_of_another() -> None:
    rules = [{"to": "b", "name": "c", "probability": 0.5}, {"to": "c", "probability": 0.5}, {"to": "leave"}]
    data = {"touchpoints": {"a": {"next": rules}}}
    after = apply_patches(Document(data, ""), [Patch("touchpoints.a.next.c.probability", 0.1)]).data
    assert [rule.get("probability") for rule in after["touchpoints"]["a"]["next"]] == [0.1, 0.5, None]
    assert data["touchpoints"]["a"]["next"][0]["probability"] == 0.5


def test_remove_deletes(city: Journey) -> None:
    after = city.patched(
        {"touchpoints.kiosk.if_failed": "adviser"},
        ["segments.regular.patience", "touchpoints.counter.next.adviser", "arrivals.day_of_week"],
    )
    assert after.segments["regular"].patience is None
    assert [rule.to for rule in after.touchpoints["counter"].next] == ["leave"]
    assert after.arrivals.factors == {}


def test_changes_apply_in_order_and_removals_last(city: Journey) -> None:
    after = city.patched(
        {"queues.door": {"capacity": 1, "balk": {"at_length": 1}}, "queues.door.capacity": 2},
        ["queues.door.balk"],
    )
    assert after.queues["door"].capacity == 2
    assert after.queues["door"].balk is None


def test_a_value_may_change_by_a_share_of_itself(city: Journey) -> None:
    rates = {"mon-fri": {"09:00": 20, "12:00": 40}, "sat": 15}
    after = city.patched({"arrivals.per_hour": rates}).patched(
        {"arrivals.per_hour": "+10%", "touchpoints.vip_counter.service.gamma.mean": "-10%"}
    )
    assert [rate for _, rate in after.per_hour_on(date(2027, 1, 4))] == pytest.approx([22 * 1.2, 44 * 1.2])
    assert after.touchpoints["vip_counter"].service.mean_min() == pytest.approx(6.3)
    assert "no number here that could change by a percentage" in refusal(
        city, {"touchpoints.counter.service": "-10%"}
    )


def test_a_number_that_the_map_leaves_out_changes_from_its_default(city: Journey) -> None:
    without = city.patched({}, ["arrivals.scale"] if "scale" in city.arrivals.model_fields_set else [])
    assert without.patched({"arrivals.scale": "+10%"}).arrivals.scale == pytest.approx(1.1)
    assert without.patched({"arrivals.scale": "+0.5"}).arrivals.scale == 1.5
    assert "no number here that could change by a percentage" in refusal(city, {"arrivals.day_cv": "+10%"})


def test_values_may_come_as_tuples_and_numpy_numbers(city: Journey) -> None:
    after = city.patched(
        {"staff.tellers.count": np.int64(5), "staff.tellers.serves": ("vip_line", "counter_line")}
    )
    assert after.staff["tellers"].roster_steps() == [(0, 5)]


@pytest.mark.parametrize("column", [pd.Series([1.0, 1.1]), pl.Series([1.0, 1.1]), np.array([1.0, 1.1])])
def test_a_column_of_a_table_is_a_list_of_values(column) -> None:
    assert to_plain_data({"arrivals.scale": column}) == {"arrivals.scale": [1.0, 1.1]}


@pytest.mark.parametrize(
    ("path", "words"),
    [
        ("staf.tellers.count", "unknown path, found staf, hint: did you mean staff?"),
        ("staff.teller.count", "unknown path, found teller, hint: did you mean tellers?"),
        ("staff.tellers.cuont", "unknown path, found cuont, hint: did you mean count?"),
        ("hours.thu.close", "unknown path, found thu, hint: set thu as a whole, such as 08:30-18:00"),
        ("staff.tellers.count.x.y", "unknown path, found x"),
        (
            "touchpoints.counter.next.1.probability",
            "write the name of the rule, or its `to`, instead of a number",
        ),
        ("touchpoints.counter.next.advisor", "unknown rule, found advisor, hint: did you mean adviser?"),
        ("touchpoints.welcome.next.kiosk", "unknown rule, found kiosk"),
        (
            "touchpoints.adviser.kano.x",
            "there is nothing below touchpoints.adviser.kano here, found attractive",
        ),
        (
            "staff.machines.count.12:00",
            "there is nothing below staff.machines.count here, found 3, hint: set it as a whole",
        ),
        ("queues.counter_line.conditions.seated", "entries of queues.counter_line.conditions have no names"),
        ("segments.regular.patience.gama.mean", "unknown path, found gama, hint: did you mean gamma?"),
        ("", "a path of names joined by dots is required"),
        ("staff..count", "a path of names joined by dots is required"),
        (".staff", "a path of names joined by dots is required"),
        ("staff.", "a path of names joined by dots is required"),
        ('staff."tellers.count', "a path of names joined by dots is required"),
        ('staff."tellers"x', "a path of names joined by dots is required"),
        ("staff. .count", "a path of names joined by dots is required"),
    ],
)
def test_path_that_leads_nowhere(city: Journey, path: str, words: str) -> None:
    message = refusal(city, {path: 1})
    assert words in message
    assert message.startswith(f"patch: {path}" if path else "patch: ")


def test_several_rules_of_one_target_need_a_name(city: Journey) -> None:
    twice = city.patched(
        {"touchpoints.kiosk.next": [{"to": "counter", "probability": 0.1}, {"to": "counter"}]}
    )
    assert "several rules match, found counter, hint: give the rule a name" in refusal(
        twice, {"touchpoints.kiosk.next.counter.probability": 1}
    )


def nested(depth: int) -> list[Any]:
    value: list[Any] = []
    for _ in range(depth):
        value = [value]
    return value


@pytest.mark.parametrize(
    ("value", "words"),
    [
        (None, "null is not allowed"),
        (float("nan"), "finite number"),
        (float("inf"), "finite number"),
        (10**400, "finite number"),
        ({"09:00": None}, "null is not allowed"),
        ({9: 3}, "keys must be text"),
        ({"": 3}, "keys must be text"),
        ({1, 2}, "a set cannot stand in a map"),
        (b"5", "a bytes cannot stand in a map"),
        ("\ud800", "incomplete"),
        ({"09:00": -1}, "a number of 0 or more is required, found -1"),
        ("5", 'a whole number is required, found "5", hint: write 5'),
        (nested(45), "nested deeper"),
    ],
    ids=repr,
)  # fmt: skip
def test_value_that_no_map_can_hold(city: Journey, value: Any, words: str) -> None:
    message = refusal(city, {"staff.tellers.count": value})
    assert words in message
    assert message.startswith("patch: staff.tellers.count")


def test_value_that_contains_itself(city: Journey) -> None:
    value: list[Any] = []
    value.append(value)
    assert "nested deeper" in refusal(city, {"staff.tellers.serves": value})


def test_removing_what_is_not_there(city: Journey) -> None:
    assert "there is nothing to remove" in refusal(city, {}, ["queues.door.capacity"])
    assert "there is nothing to remove" in refusal(city, {}, ["queues.door.balk.at_length"])
    assert "unknown path, found dor" in refusal(city, {}, ["queues.dor.capacity"])
    assert "there is nothing to remove" in refusal(city, {}, ["queues.dor"])


def test_all_wrong_patches_are_told_at_once(city: Journey) -> None:
    message = refusal(city, {"staf": 1, "queus": 1, "staff.tellers.cost_per_hour": -1})
    assert len(message.splitlines()) == 2
    assert (
        len(refusal(city, {"staff.tellers.cost_per_hour": -1, "touchpoints.kiosk.fails": 3}).splitlines())
        == 2
    )


def test_changed_map_is_checked_like_any_other(city: Journey) -> None:
    assert "a queue that no staff group serves" in refusal(city, {"staff.advisers.serves": ["door"]})
    assert "the key count is missing" in refusal(city, {"staff.new": {"serves": ["door"]}})


SCENARIO = """\
scenario: x
options:
  Fewer:
    set:
      staff.tellers.count: {09:00: 3, 10:00: -4}
      touchpoints.welcome.servce: {constant: 1 min}
  Worse:
    set:
      touchpoints.counter.next.adviser:
        to: advisr
      queues.door:
        capacity: 5
    remove: [segments.vip.patience]
"""


def test_problems_name_the_line_of_the_file_that_patches(city: Journey) -> None:
    scenario = parse_document(SCENARIO, "scenario.yaml")
    with pytest.raises(InputError) as caught:
        apply_patches(city.document, read_patches(scenario, ("options", "Fewer", "set")))
    expected = "scenario.yaml:6:7: touchpoints.welcome.servce: unknown path, found servce, hint: did you mean"
    assert str(caught.value) == f"{expected} service?"
    with pytest.raises(InputError) as caught:
        apply_patches(city.document, read_removals(scenario, ("options", "Worse", "remove")))
    assert str(caught.value).startswith(
        "scenario.yaml:13:14: segments.vip.patience: there is nothing to remove"
    )
    first = read_patches(scenario, ("options", "Fewer", "set"))[:1]
    with pytest.raises(InputError) as caught:
        build_journey(apply_patches(city.document, first))
    assert str(caught.value).startswith(
        "scenario.yaml:5:46: staff.tellers.count.10:00: a number of 0 or more"
    )
    with pytest.raises(InputError) as caught:
        build_journey(apply_patches(city.document, read_patches(scenario, ("options", "Worse", "set"))))
    assert str(caught.value).startswith(
        "scenario.yaml:10:13: touchpoints.counter.next[1].to: unknown touchpoint"
    )


def test_problems_with_what_was_not_patched_name_the_map(city: Journey) -> None:
    scenario = parse_document("set: {queues.door.capacity: 5, segments.regular.share: 0.8}", "scenario.yaml")
    with pytest.raises(InputError) as caught:
        build_journey(apply_patches(city.document, read_patches(scenario, ("set",))))
    assert str(caught.value) == (
        "map.yaml:6:1: segments: the shares of the segments must sum to 1, found 0.9, "
        "hint: 0.1 is missing: change another share, too"
    )


def test_places_move_up_after_a_removed_rule(city: Journey) -> None:
    document = apply_patches(city.document, [Patch("touchpoints.welcome.next.vip_counter", REMOVE)])
    before = city.document.where(("touchpoints", "welcome", "next", 2, "to"))
    assert document.where(("touchpoints", "welcome", "next", 1, "to")) == before
    assert document.where(("touchpoints", "welcome", "next", 2, "to")) == document.where(
        ("touchpoints", "welcome", "next")
    )


def test_place_can_be_given_without_a_document(city: Journey) -> None:
    with pytest.raises(InputError, match=r"^a\.yaml:3:4: staf: unknown path"):
        apply_patches(city.document, [Patch("staf", 1, FilePosition("a.yaml", 3, 4))])


@pytest.mark.parametrize(
    ("setting", "path", "value"),
    [
        ("staff.tellers.count=5", "staff.tellers.count", 5),
        ("a.b = {09:00: 3}", "a.b", {"09:00": 3}),
        ("a.b=6 min", "a.b", "6 min"),
        ("a.b=no", "a.b", "no"),
        ("a.b=[x, y]", "a.b", ["x", "y"]),
        ("a.b='x=y'", "a.b", "x=y"),
        ('staff."a=b".count=1', 'staff."a=b".count', 1),
        ("a={b: {c: 1}}", "a", {"b": {"c": 1}}),
    ],
)
def test_settings_of_the_command_line(setting: str, path: str, value: Any) -> None:
    patch = parse_setting(setting)
    assert (patch.path, patch.value) == (path, value)


@pytest.mark.parametrize(
    ("setting", "words"),
    [
        ("staff.tellers.count", "PATH=VALUE is required"),
        ("", "PATH=VALUE is required"),
        ("a=", "nothing follows the ="),
        ("a=[1", "a bracket that is not closed"),
        ("a=~", "null is not allowed"),
        ("a={b: &x 1}", "anchors"),
        ("a=\0", "a character that text cannot hold"),
        ("a=\ud800", "a character that text cannot hold"),
    ],
)
def test_settings_that_are_none(setting: str, words: str) -> None:
    with pytest.raises(InputError) as caught:
        parse_setting(setting)
    assert words in str(caught.value)
    str(caught.value).encode("utf-8")


def test_setting_is_named_in_problems(city: Journey) -> None:
    with pytest.raises(InputError) as caught:
        build_journey(apply_patches(city.document, [parse_setting("staff.tellers.cost_per_hour=-5")]))
    assert str(caught.value).startswith(
        "--set staff.tellers.cost_per_hour=-5: staff.tellers.cost_per_hour: a number of 0 or more"
    )


@pytest.mark.parametrize(
    ("path", "parts"),
    [
        ("a", ["a"]),
        ("a.b.c", ["a", "b", "c"]),
        ('staff."No. 3".count', ["staff", "No. 3", "count"]),
        ("a. b .c", ["a", "b", "c"]),
        ("touchpoints.柜台.service", ["touchpoints", "柜台", "service"]),
        ("staff.No 3.count", ["staff", "No 3", "count"]),
    ],
)
def test_parts_of_a_path(path: str, parts: list[str]) -> None:
    assert split_path(path) == parts


def test_nobody_more_can_be_taken_from_a_group_than_work_in_it(city: Journey) -> None:
    one_shift = {"late": {"people": 1, "on": "mon-fri", "hours": "12:00-17:00"}}
    with_shift = city.patched({"staff.tellers.shifts": one_shift}, remove=["staff.tellers.count"])
    assert with_shift.patched({"staff.tellers.count": -2}).roster_on("tellers", date(2027, 1, 4)) == ()


@pytest.mark.parametrize(
    ("hours", "path", "day", "is_open"),
    [
        # 6 January 2027 is the first Wednesday, and a holiday in Bavaria; the 13th is any Wednesday.
        ({"mon-fri": "09:00-17:00", "holiday": "closed"}, "wed", 6, False),
        ({"mon-fri": "09:00-17:00", "holiday": "closed"}, "wed", 13, True),
        ({"mon-fri": "09:00-17:00", "holiday": "closed"}, "1st wed", 6, False),
        ({"mon-fri": "09:00-17:00", "holiday": "closed"}, "2027-01-06", 6, True),
        ({"mon-fri": "09:00-17:00", "2027-01-06..2027-01-13": "closed"}, "wed", 13, False),
        ({"mon-fri": "09:00-17:00", "holiday": "closed", "sat": "09:00-12:00"}, "wed", 6, False),
        # This map opens on holidays that are no Sundays: its line for weekdays wins already.
        ({"holiday": "closed", "mon-fri": "09:00-17:00"}, "wed", 6, True),
    ],
)
def test_a_new_line_for_weekdays_leaves_holidays_and_dates(
    city: Journey, hours: dict[str, str], path: str, day: int, is_open: bool
) -> None:
    before = city.patched({"country": "DE-BY", "hours": hours})
    after = before.patched({f"hours.{path}": "09:00-12:00"}).hours_on(date(2027, 1, day))
    assert (after is not None) == is_open
    if is_open:
        assert after.spans == ((540, 720),)


def test_dates_from_to_need_no_quotes(city: Journey) -> None:
    assert split_path("hours.2027-02-08..2027-02-12") == ["hours", "2027-02-08..2027-02-12"]
    after = city.patched({"hours.2027-02-08..2027-02-12": "closed"})
    assert [after.hours_on(date(2027, 2, day)) is None for day in (5, 8, 12, 15)] == [
        False,
        True,
        True,
        False,
    ]
    with pytest.raises(ValueError, match="names joined by dots"):
        split_path("hours..mon")
