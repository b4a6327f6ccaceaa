"""What a sign means, with values worked out by hand."""

import io
import re
from datetime import date

import pytest

from journeysim import InputError, load_scenario
from journeysim.journey.expected.withdrawals import get_delay
from journeysim.journey.schema.touchpoints import parse_time_limit
from journeysim.scenario.resolved import format_saved_scenario

FILE = """
scenario: S
journey:
  journey: Branch
  hours: {mon-fri: 09:00-17:00}
  arrivals: {per_hour: {09:00: 10, 13:00: 20}}
  patience: 10-30 min
  segments: {young: {share: 0.5}, old: {share: 0.5}}
  outcomes: {sold: {kind: success, value: 900, score: 0.2}}
  staff:
    tellers: {count: 5, cost_per_hour: 26}
    advisers: {shifts: {day: {people: 3, on: mon-fri}}}
  touchpoints:
    door: {next: {counter: 80%, advice: 20%}}
    counter: {served_by: [tellers, advisers], service_time: 5 min, failure_rate: 5%}
    advice: {served_by: advisers, service_time: 9 min, next: {to: sign, after: 1-10 days}}
    sign: {outcome: sold}
"""
COUNT, AFTER = "staff.tellers.count", "touchpoints.advice.next.after"
TUESDAY, SATURDAY = date(2027, 1, 12), date(2027, 1, 16)


def load(lines="", file=FILE, **keys):
    return load_scenario(io.StringIO(file + lines), **keys)


def change(entries, shared="", file=FILE):
    return load(f"set: {{{shared}}}\noptions: {{X: {{{entries}}}}}", file).options[0].journey


def reload(scenario):
    return load_scenario(io.StringIO(format_saved_scenario(scenario.settings)))


def tellers(plan):
    return plan.staff["tellers"].count, plan.staff["tellers"].cost_per_hour


def rates(plan, day=TUESDAY):
    return [rate for _, rate in plan.per_hour_on(day)]


def counter(plan):
    return plan.touchpoints["counter"]


def delay_days(plan):
    return get_delay(plan.touchpoints["advice"].next[0]).mean_min() / 1440


def patiences(plan):
    return [each.patience.mean_min() for each in plan.segments.values()]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("path", "typed", "read", "meant"),
    [
        (COUNT, "-20%", tellers, (4, 26)),
        ("staff.tellers", "{count: +1}", tellers, (6, 26)),
        ("staff.tellers", "{count: -1, cost_per_hour: 36}", tellers, (4, 36)),
        ("staff.temps", "{count: +1, serves: [counter]}", lambda plan: plan.staff["temps"].count, 1),
        (
            "staff.advisers.shifts.day.people",
            "-1",
            lambda plan: plan.staff["advisers"].shifts["day"].people,
            2,
        ),
        ("arrivals.per_hour", "{13:00: +5}", rates, [10, 25]),
        ("arrivals.per_hour.tue", "+10%", rates, [11, 22]),
        ("arrivals.day_factor", "{tue: +0.1}", rates, [11, 22]),
        ("staff.tellers.absent", "{tue: +1}", lambda plan: plan.roster_on("tellers", TUESDAY)[0][1], 4),
        ("arrivals.per_day", "+12", rates, [11, 22]),
        ("touchpoints.counter.service_time", "+1 min", lambda plan: counter(plan).service_time.mean_min(), 6),
        ("touchpoints.counter.wrap_up", "+1 min", lambda plan: counter(plan).wrap_up.mean_min(), 1),
        ("touchpoints.counter.failure_rate", "-2%", lambda plan: counter(plan).failure_rate, 0.049),
        (
            "touchpoints.counter.patience",
            "+5 min",
            lambda plan: plan.queues["counter"].patience.mean_min(),
            25,
        ),
        ("segments.old.patience.high", "+10 min", patiences, [20, 25]),
        (AFTER, "-10%", delay_days, 4.95),
        (AFTER, "+20 days", delay_days, 25.5),
        ("touchpoints.advice.next", "{to: sign, after: +2 days}", delay_days, 2),
        ("touchpoints.advice.next", "[{to: sign, after: +2 days}]", delay_days, 2),
        ("touchpoints.advice", "{service_time: 2 min, next: [{to: sign, after: +3 days}]}", delay_days, 3),
        (
            "touchpoints.counter.service_time",
            "{mixture: [{share: +0.5, of: +1 min}, {share: 0.5, of: 3 min}]}",
            lambda plan: counter(plan).service_time.mean_min(),
            2,
        ),
        ("outcomes.sold.value", "-100", lambda plan: plan.outcomes["sold"].value, -100),
        ("outcomes.sold.score", "+0.1", lambda plan: plan.outcomes["sold"].score, 0.3),
        ("outcomes.sold", "{kind: success, score: +0.5}", lambda plan: plan.outcomes["sold"].score, 0.5),
    ],
)
def test_sign_means_the_same_by_every_way_in(path, typed, read, meant):
    written = load(f"options: {{X: {{{path}: {typed}}}}}\ngrid: {{{path}: [{typed}]}}")
    for option in (*written.options, *reload(load(changes=[f"{path}={typed}"])).options):
        assert read(option.journey) == pytest.approx(meant)


@pytest.mark.parametrize(
    ("entries", "said"),
    [
        ("segments.old.acceptable_wait: +5 min", "no duration to add to"),
        ("observed_satisfaction: +0.02", "no number to add to"),
        ("arrivals.per_hour: -5", "0 or more is required"),
        ("staff.tellers.cost_per_hour: -1", "0 or more is required"),
        (f"{COUNT}: -10%", "a whole number is required"),
        ("touchpoints.advice.next: [{to: sign, after: -2 days}]", "a duration above 0 is required"),
        (f"add: {{{AFTER}: -1 working day}}", "found -1 working day"),
    ],
)
def test_change_without_a_clear_meaning_is_refused(entries, said):
    with pytest.raises(InputError, match=said):
        change(entries)


@pytest.mark.parametrize(("amount", "meant"), [("+.01", 0.11), ("+1.0e-2", 0.11), ("-0.3", -0.2)])
def test_any_number_can_be_added_to_a_new_score(amount, meant):
    plan = change(f"outcomes.sold.score: 0.1, add: {{outcomes.sold.score: {amount}}}")
    assert plan.outcomes["sold"].score == pytest.approx(meant)


@pytest.mark.parametrize("name", ["-30", "+90 days", "+5%"])
@pytest.mark.parametrize(
    "entries",
    [
        "touchpoints.door.next: [{to: advice, when: {segment: old}}, {to: counter}]",
        "touchpoints.counter.if_failed: [{to: sign, when: {segment: [old]}}, {to: advice, name: old}]",
        "touchpoints.counter.next: [sign], touchpoints.advice.next: {to: sign}",
        "touchpoints.counter.served_by: advisers, staff.tellers: {count: 2, serves: [advice]}",
        "touchpoints.advice.served_by: [tellers, advisers]",
    ],
)
def test_name_with_a_sign_is_a_name(entries, name):
    def rename(text):
        return re.sub(r"\b(old|sign|advisers)\b", repr(name), text)

    signed = load(rename(f"options: {{X: {{{entries}}}}}"), rename(FILE))
    for scenario in (signed, reload(signed)):
        dumped = scenario.options[0].journey.model_dump(include={"touchpoints", "staff"})
        assert repr(dumped) == re.sub(
            "'(old|sign|advisers)'",
            repr(name),
            repr(change(entries).model_dump(include={"touchpoints", "staff"})),
        )


@pytest.mark.parametrize(("typed", "meant"), [("+2 days", 32), ("-10%", 27), ("2 days", 2)])
def test_a_sign_changes_a_deadline(typed, meant):
    need = "  needs: {loan: {share: 1, start: door, deadline: {after: 30 days, outcome: sold}}}\n"
    plan = change(f"needs.loan.deadline.after: {typed}", file=FILE + need)
    assert parse_time_limit(plan.needs["loan"].deadline.after) == (meant, False)


def test_grid_names_a_value_without_its_idle_sign():
    assert load("grid: {staff.advisers.more: [{mon: +1}]}").options[1].name.endswith("more={mon: 1}")


def test_shares_of_a_route_have_paths():
    plan = change("touchpoints.door.next.counter: 70%, touchpoints.door.next.advice: 30%")
    assert plan.touchpoints["door"].next[0].to == {"counter": 0.7, "advice": 0.3}


def test_scaled_range_keeps_its_spread_in_whole_days():
    parts = change(f"{AFTER}: -1%").touchpoints["advice"].next[0].after.mixture
    assert [part.of.constant / 1440 for part in parts] == [*range(1, 11)]
    assert [part.share for part in parts] == pytest.approx([0.1] * 10, abs=0.012)
    assert change(f"{AFTER}: +0%") == change("")


@pytest.mark.parametrize(
    ("group", "serves", "meant"),
    [
        ("advisers", "advice", {"advice"}),
        ("advisers", "counter", {"advice", "counter"}),  # nobody else advises
        ("tellers", "advice", {"advice", "counter"}),  # a new queue means help
    ],
)
def test_serves_narrows_only_if_it_adds_nothing(group, serves, meant):
    assert {*change(f"staff.{group}.serves: [{serves}]").staff[group].serves} == meant


@pytest.mark.parametrize("arrivals", ["80 per day", "{per_day: 80}", "10 per hour"])
@pytest.mark.parametrize(
    ("daily", "meant"),
    [
        (": +10", [11, 12.5]),
        (": +10%", [11, 11]),
        (".sat: 60", [10, 15]),
        (".mon-fri: +20", [12, 10]),
        (": 60", [6, 15]),
    ],
)
def test_daily_arrivals_start_from_those_of_the_new_hours(arrivals, daily, meant):
    file = FILE.replace("{per_hour: {09:00: 10, 13:00: 20}}", arrivals)
    hours, daily = "hours: {mon-fri: 09:00-19:00, sat: 09:00-13:00}", f"arrivals.per_day{daily}"
    for plan in (change(daily, hours, file), change(f"{daily}, {hours}", "", file)):
        assert rates(plan) + rates(plan, SATURDAY) == pytest.approx(meant)


@pytest.mark.slow
def test_relative_change_builds_on_a_shared_value_and_both_are_saved(tmp_path):
    shared = f"set: {{{COUNT}: 8}}\n"
    (tmp_path / "base.yaml").write_text(FILE + shared)
    (tmp_path / "own.yaml").write_text(f"scenario: Own\nextends: base.yaml\nset: {{{COUNT}: +1}}")
    for scenario in (
        load(shared, changes=[f"{COUNT}=+1"]),
        load(changes=[f"{COUNT}=7", f"{COUNT}=+2", f"{COUNT}=+0"]),
        load(f"{shared}variants: {{A: {{}}, B: {{{COUNT}: +1}}}}").variants[1].scenario,
        load(changes={COUNT: 8}).patched({COUNT: "+3"}).patched({COUNT: "+1"}),
        load_scenario(tmp_path / "own.yaml"),
    ):
        saved = reload(scenario)
        assert tellers(scenario.baseline_option.journey) == tellers(saved.baseline_option.journey) == (9, 26)
        assert saved.settings == scenario.settings


def test_replaced_shared_value_is_saved_only_if_another_change_used_it():
    assert "set_before" not in load("set: {patience: 10 min}", changes=["patience=40 min"]).settings
    scenario = load("set: {patience: 10 min, segments.old.patience: +50%}", changes=["patience=40 min"])
    assert patiences(reload(scenario).baseline_option.journey) == [40, 15]


def test_change_for_all_branches_builds_on_a_shared_one_for_one_branch():
    lines = "market: {branches: {A: {customers: 900}, B: {customers: 900}}}\n"
    lines += f"set: {{branches.A.{COUNT}: 8}}\n"
    for scenario in (load(f"{lines}options: {{X: {{{COUNT}: +1}}}}"), load(lines, changes=[f"{COUNT}=+1"])):
        assert [tellers(each.journey)[0] for each in scenario.options[0].market.banks[0].branches] == [9, 6]


def test_percentage_scales_a_default_duration():
    assert change("working_time_rules.rest: +20%") == change("working_time_rules.rest: 792 min")


def test_repeated_completion_leaves_no_growing_trace():
    once, often = (load(changes=[f"{COUNT}=+1"] * times).baseline_option.journey for times in (1, 5))
    assert often.document.marks.keys() == once.document.marks.keys()


def test_patience_of_a_step_can_be_changed_at_its_queue():
    plan = change("queues.advice.patience.mean: 7 min", "touchpoints.advice.patience: 30 min")
    assert plan.queues["advice"].patience.mean_min() == 7


@pytest.mark.parametrize("arrivals", ["80 per day", "{per_day: 80}"])
def test_new_weekday_gets_the_commonest_rate(arrivals):
    plan = change("hours.sat: 09:00-12:00", f"hours.mon: 09:00-13:00, arrivals: {arrivals}")
    assert rates(plan, SATURDAY) == [10]


def test_day_can_open_after_a_shared_addition_to_days_of_unequal_length():
    shared = "hours.mon: 09:00-13:00, arrivals.per_hour: 10, arrivals.per_day: +8"
    assert rates(change("hours.sat: 09:00-12:00", shared), SATURDAY) == [11]
