"""Values as people type them: read if they can mean only one thing, and otherwise refused or warned of."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from journeysim import what_if
from journeysim.calibration.maps.merge_edits import merge_map
from journeysim.errors import InputError
from journeysim.journey.load import parse_journey
from journeysim.scenario.loading.scenario_loader import load_scenario, parse_scenario
from journeysim.scenario.options.sweeps import parse_grid

MAP = """\
journey: Branch
currency: EUR
hours: 09:00-17:00
arrivals: 6 per hour
staff: {tellers: {count: 2, cost_per_hour: 25}}
touchpoints: {counter: {served_by: tellers, service_time: 5 min}}
"""
BOTH_SPELLINGS = """\
scenario: 9am
target_wait: <“5 min”|5 min>
market: {customers: 500, months: <１２|12>}
journey:
  journey: 9:00
  currency: EUR
  margin_per_year: <300 €|300>
  hours:
    mon: <9:00-17:00|09:00-17:00>
    tue: <9 a.m. to 5:30 PM|09:00-17:30>
    wed: [<9:00–12:00|09:00-12:00>, <1pm-5pm|13:00-17:00>]
    thu: {open: <９：００|09:00>, close: <下午5点|17:00>}
  arrivals: {<9am-12pm|09:00-12:00>: <6人／小时|6人/小时>, <1pm|13:00>: 4 per hour}
  staff:
    tellers: {count: {<9:00|09:00>: 2, <1pm|13:00>: <３|3>}, cost_per_hour: <€25|25>}
    ２号: {shifts: {9am: {people: 1, on: mon-thu, hours: <9am-5pm|09:00-17:00>}}}
  touchpoints:
    counter:
      served_by: tellers
      queue: {last_ticket: <4:30 pm|16:30>}
      service_time: {mean: <“5 min”|5 min>, sd: <２|2> min}
      next: {9am: <５０％|50%>, leave: 50%}
    9am: {served_by: [２号], service_time: 5 min, action: 9am-5pm, next: ３}
    ３: {service_time: 1 min, next: {to: ４}}
    ４: {service_time: 1 min}
options:
  Today: {}
  ＋1: {staff.tellers.count: <＋1|+1>, cost_once: <EUR 900|900>}
  Fewer: {set: {staff.tellers.count.<1pm|13:00>: <−1|-1>}}
  Dearer: {add: {staff.tellers.cost_per_hour: <€5|5>}}
"""


@pytest.mark.slow
def test_typed_scenario_is_the_plain_one_and_keeps_its_names() -> None:
    typed, plain = (
        parse_scenario(re.sub(r"<(.*?)\|(.*?)>", side, BOTH_SPELLINGS)) for side in (r"\1", r"\2")
    )
    assert repr(typed.settings) == repr(plain.settings)
    journey = typed.baseline_option.journey
    assert (typed.name, journey.name, typed.options[1].name) == ("9am", "9:00", "＋1")
    assert [*journey.touchpoints] == ["counter", "9am", "３", "４"]
    assert journey.touchpoints["9am"].action == "9am-5pm"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("path", "typed", "plain"),
    [
        ("hours", "9am-12am", "09:00-24:00"),
        ("hours", "22:00-6:00", "22:00-06:00"),
        ("hours", "6:00-14:00", "06:00-14:00"),
        ("staff.tellers.cost_per_hour", "+€5", "+5"),
        ("staff.tellers", "＋1", "+1"),
        ("touchpoints.counter.service_time", "−20％", "-20%"),
    ],
)
def test_settings_grids_and_patches_take_typed_values(
    tmp_path: Path, path: str, typed: str, plain: str
) -> None:
    (file := tmp_path / "map.yaml").write_text(MAP, encoding="utf-8")

    def load(value: str) -> list[object]:
        setting = [f"{path}={value}"]
        scenarios = load_scenario(file, changes=setting), what_if(file, grid=parse_grid(setting))
        return [
            *(each.settings for each in scenarios),
            parse_journey(MAP).patched({path: value}).document.data,
        ]

    assert load(typed) == load(plain)


@pytest.mark.parametrize(
    ("old", "new", "hint"),
    [
        ("09:00-17:00", "9:00-5:00", "write 09:00-17:00"),
        ("09:00-17:00", "9:00-9:00", "write 09:00-21:00"),
        ("09:00-17:00", "1:00-5:00", "write 13:00-17:00"),
        ("09:00-17:00", "7:00-9pm", "write 19:00-21:00"),
        ("09:00-17:00", "[09:00-12:00, 01:00-05:00]", "write 09:00-12:00, 13:00-17:00"),
        ("09:00-17:00", "{open: 9:00, close: 7:00}", "19:00 or 07:00"),
        ("09:00-17:00", "{open: 09:00, close: 05:00}", "09:00-17:00"),
        ("count: 2", "count: {9:00: 2, 1:00: 3}", "13:00 or 01:00"),
        ("count: 2", "count: {09:00: 2, 9am: 3}", "write 09:00"),
        ("count: 2", "count: €2", "a plain number"),
        ("09:00-17:00", "上午9点-上午12点", "write 09:00-12:00"),
        ("09:00-17:00", "晚上8点-晚上1点", "write 20:00-01:00"),
        ("09:00-17:00", "6pm-12:00", "write 18:00-24:00"),
        ("09:00-17:00", "下午01:30-05:00", "write 13:30-17:00"),
        ("25", "'€90,000'", "write €90000"),
        ("25", "'€1,50'", "write €1.50"),
        ("25", "$25", "the map's currency"),
        ("6 per hour", "1,200 per day", "write 1200 per day"),
    ],
)
def test_doubtful_value_is_refused(old: str, new: str, hint: str) -> None:
    with pytest.raises(InputError) as caught:
        parse_journey(MAP.replace(old, new))
    assert hint in caught.value.problems[0].hint


def test_rate_in_full_width_digits_keeps_the_spelling_that_its_run_id_rests_on() -> None:
    assert "每天１２０人" in repr(parse_scenario(MAP.replace("6 per hour", "每天１２０人")).settings)


def test_setting_with_a_point_for_thousands_draws_a_warning() -> None:
    scenario = load_scenario("four-tellers", changes=["staff.tellers.cost_per_hour=90.000"])
    assert [each.hint for each in scenario.warnings if "decimals" in each.problem] == ["did you mean 90000?"]


def test_day_of_twenty_hours_is_kept_with_a_warning() -> None:
    (warning,) = parse_journey(MAP.replace("17:00", "05:00")).warnings
    assert "20 hours" in warning.problem
    assert "09:00-17:00" in warning.hint


@pytest.mark.parametrize("hours", ["22:00-06:00", "9am-5am", "09:00-00:00", "18:00-08:00", "08:00-11:00"])
def test_hours_that_are_meant_draw_no_warning(hours: str) -> None:
    assert not parse_journey(MAP.replace("09:00-17:00", hours)).warnings


def test_each_amount_with_a_point_for_thousands_draws_one_warning() -> None:
    inner = ", ".join(MAP.replace("25", "1.250").splitlines())
    options = "{Today: {}, New: {cost_once: 90.000, staff.tellers.cost_per_hour: €2.000}}"
    scenario = parse_scenario(f"scenario: S\njourney: {{{inner}}}\noptions: {options}")
    hints = sorted(each.hint for each in scenario.warnings if "decimals" in each.problem)
    assert hints == ["did you mean 1250?", "did you mean 90000?", "did you mean €2000?"]


@pytest.mark.parametrize(("patience", "count"), [("8-12 days", 1), ("20 min", 0)])
def test_patience_of_days_for_queues_draws_a_warning(patience: str, count: int) -> None:
    text = MAP.replace("5 min}", "5 min, next: {to: sign, after: 20 days}}, sign: {service_time: 1 min}")
    warnings = parse_journey(f"{text}patience: {patience}").warnings
    assert sum("queues in person" in each.problem for each in warnings) == count


@pytest.mark.parametrize("first_line", ["", "Scenario: S", "SCENARIO: S", "scenario:"])
def test_scenario_without_its_name_is_told_so(first_line: str) -> None:
    for parse in (parse_journey, parse_scenario):
        with pytest.raises(InputError) as caught:
            parse(f"{first_line}\njourney: four-tellers\noptions: {{Today: {{}}}}")
        (problem,) = caught.value.problems
        assert "scenario" in problem.path + problem.problem


def test_refit_keeps_a_typed_share() -> None:
    fitted = MAP + "segments:\n  shop:\n    share: 0.5\n  private:\n    share: 0.5\n"
    merged = merge_map(fitted, fitted.replace("0.5", "３０％", 1), fitted)
    assert [each.share for each in parse_journey(merged.text).segments.values()] == [0.3, 0.7]
