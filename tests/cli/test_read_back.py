"""How ``check`` reads a map back, and which of its findings are warnings."""

import json

import pytest
from tests.support.commands import journeysim

DESK = {"served_by": "clerks", "service_time": "6 min"}
MAP = {"journey": "Office", "arrivals": "10 per hour", "staff": {"clerks": 2}, "touchpoints": {"desk": DESK}}


@pytest.fixture
def check(tmp_path):
    """Return a function that checks a changed `MAP`, and returns its output and warnings as single lines."""

    def call(*words, scenario=None, **changes):
        data = {"scenario": "S", "journey": MAP | changes, **scenario} if scenario else MAP | changes
        (tmp_path / "a.yaml").write_text(json.dumps(data), encoding="utf-8")
        done = journeysim("check", "a.yaml", *words, folder=tmp_path)
        assert done.returncode == 0, done.stderr
        return " ".join(done.stdout.split()), " ".join(done.stderr.split())

    return call


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, "desk: 80 a day; clerks; 6 min; first come, first served"),
        (
            {"hours": "08:00-12:00"},
            "Every day 08:00-12:00; open on public holidays too Arrivals 40 customers",
        ),
        ({"hours": "08:00-12:00", "arrivals": {"per_hour": 9, "day_factor": {"sun": 0}}}, "Mon to Sat 08:00"),
        (
            {"segments": {"old": {"share": 0.25, "day_factor": {"15th": 2}}, "young": {"share": 0.75}}},
            "80 customers a day old: 15th ×2 old 25%, young 75%",
        ),
        (
            {"country": "DE", "hours": {"mon": "08:00-12:00", "holiday": "closed"}},
            "closed; the calendar of DE",
        ),
        ({"staff": {"clerks": {"count": 3, "kind": "machine"}}}, "clerks: 3 machines; no cost"),
        ({"patience": "15 min"}, "15 min on average; 28% would give up within 5 min"),
        ({"patience": {"constant": "15 min"}}, "; 0% would give up"),
        (
            {"arrivals": {"per_hour": 5, "appointments": {"every": "1 h"}}},
            "56 customers a day, 16 of them by",
        ),
    ],
)
def test_map_is_read_back(check, changes, expected):
    assert expected in check(**changes)[0]


FILE = {"lane": "back", "without_customer": True, "service_time": "2 days"}
LOAN = {
    "arrivals": "4 per day",
    "needs": {"loan": {"share": 1, "start": "desk", "promised_within": "15 working days"}},
    "outcomes": {"signed": {"kind": "success"}},
    "touchpoints": {
        "desk": DESK | {"next": {"to": "review", "after": "1 day", "patience": "25-35 days"}},
        "review": FILE | {"in_parallel": ["valuation"], "next": "signing"},
        "valuation": FILE,
        "signing": DESK | {"outcome": "signed"},
    },
}


def test_rules_of_a_case_are_read_back(check):
    text = check(**LOAN)[0]
    assert "15 working days of the first contact, and the clock runs until the case ends at signing;" in text
    assert "valuation in parallel, and the case waits until all is done; then signing" in text
    assert "customers withdraw after 30 days on average (25 to 35 days)" in text


def test_either_group_serves_unless_the_server_stays(check):
    steps = {
        "desk": DESK | {"next": {"to": "approval", "keep_server": True}},
        "approval": {"served_by": ["managers", "deputies"], "service_time": "2 min"},
    }
    text = check(touchpoints=steps)[0]
    assert "then approval (the server stays with the customer meanwhile)" in text
    assert "approval: 80 a day; managers or deputies (in this order if several are free); 2 min" in text


@pytest.mark.parametrize(
    ("minutes", "waiting", "expected"),
    [
        ([30], {}, "form 0: 50% of the time beyond 5 min"),
        ([4, 4], {}, "form 0, form 1: 50% of the time beyond 5 min"),
        ([4], {"own_work_free": "2 min", "own_work": 0.8}, "form 0: 80% of the time beyond 2 min"),
        ([4], {}, None),
        ([30], {"own_work": 0}, None),
    ],
)
def test_long_form_is_said_to_count_as_waiting(check, minutes, waiting, expected):
    forms = {
        f"form {n}": {"channel": "self-service", "service_time": f"{m} min"} for n, m in enumerate(minutes)
    }
    scenario = {"set": {f"behaviour.waiting.{key}": value for key, value in waiting.items()}}
    text = check(scenario=scenario, touchpoints=forms | {"desk": DESK})[0]
    if expected:
        assert f"Scoring {expected} a visit at forms and machines counts as waiting" in text
    else:
        assert "counts as waiting" not in text


UNFELT = {"set": {f"behaviour.{path}": 0 for path in ("waiting.late", "effort.time")}}
AS_QUEUE = {"set": UNFELT["set"] | {"behaviour.waiting.app_as_queue": 1}}


@pytest.mark.parametrize(
    ("channel", "scenario", "expected"),
    [
        (
            "app",
            None,
            "form: beyond 5 min a visit, every 10 min of the customer's own work feels like a day",
        ),
        ("Web", None, "form: scored as an app form: beyond 5 min a visit, every 10 min of the"),
        (
            "app",
            AS_QUEUE,
            "form: 50% of the time beyond 5 min a visit at forms and machines counts as waiting",
        ),
    ],
)
def test_time_in_an_app_is_read_back(check, channel, scenario, expected):
    steps = {"form": {"channel": channel, "service_time": "30 min"}, "desk": DESK}
    text = check(scenario=scenario, touchpoints=steps)[0]
    assert f"Scoring {expected}" in text
    assert ("feels like a day" in text) == (scenario is None)


@pytest.mark.parametrize(
    ("route", "later", "scenario", "expected"),
    [
        ({}, DESK, None, "each day lowers satisfaction a little"),
        ({"acceptable_wait": "5 days"}, DESK, None, "a little, and more beyond the acceptable wait"),
        ({"after": "2 h"}, DESK, None, "a little, and 8 hours count as a day"),
        ({}, DESK | {"kano": "attractive"}, None, "for the bank here, add acceptable_wait)"),
        ({}, DESK, UNFELT, "do not lower satisfaction (because the behaviour has effort.time: 0)"),
        ({"acceptable_wait": "5 days"}, DESK, UNFELT, "only time beyond the acceptable wait lowers"),
    ],
)
def test_delay_is_said_to_be_felt_or_free(check, route, later, scenario, expected):
    steps = {"desk": DESK | {"next": {"to": "later", "after": "9 days"} | route}, "later": later}
    text, notes = check(scenario=scenario, touchpoints=steps, arrivals="20 per day")
    assert expected in text.partition("Scoring desk → later: ")[2]
    assert not notes


def test_wait_through_files_is_named_once_and_a_return_is_free(check):
    desk = LOAN["touchpoints"]["desk"] | {"failure_rate": 0.1, "if_failed": {"to": "desk", "after": "1 day"}}
    text = check(**LOAN | {"touchpoints": LOAN["touchpoints"] | {"desk": desk}})[0]
    assert "Scoring desk → review: each day lowers" in text
    assert "desk → desk (after a setback): the days themselves do not lower" in text
    assert text.count("→") == 2


@pytest.mark.parametrize(
    ("keys", "scenario", "expected"),
    [
        ({}, None, "-0.3 on the visit score if late (because the behaviour has waiting.late: -0.3)"),
        ({"score_if_late": -0.1}, None, "-0.1 on the visit score if late signed"),
        ({"score_if_late": 0}, None, "customers do not mind it signed"),
        ({}, UNFELT, "customers do not mind it (because the behaviour has waiting.late: 0)"),
    ],
)
def test_cost_of_a_broken_promise_is_read_back(check, keys, scenario, expected):
    needs = {"loan": LOAN["needs"]["loan"] | keys}
    assert expected in check(scenario=scenario, **LOAN | {"needs": needs})[0]


@pytest.mark.parametrize("scenario", [None, {"set": {"staff.clerks.count": 3}}])
@pytest.mark.parametrize("keys", [{}, {"score": 0}, {"score": -0.3}])
def test_loss_without_a_score_is_said_not_to_count(check, keys, scenario):
    ends = [{"to": "leave", "outcome": "lost", "probability": 0.2}, {"to": "leave", "outcome": "won"}]
    outcomes = {"won": {"kind": "success"}, "lost": {"kind": "loss"} | keys}
    text, warnings = check(scenario=scenario, outcomes=outcomes, touchpoints={"desk": DESK | {"next": ends}})
    assert ("lost: counted as a loss; it does not lower satisfaction" in text) == (not keys)
    assert ("add score: -0.3 beside its kind" in text) == (not keys)
    assert not warnings


def test_visits_a_year_are_reconciled_with_those_of_the_warning(check):
    redial = DESK | {"channel": "phone", "failure_rate": 0.2, "if_failed": {"to": "call", "after": "1 day"}}
    text, warnings = check(scenario={"market": {"customers": 400}}, touchpoints={"call": redial})
    assert "20,800 visits a year, or 52 per customer" in warnings
    assert "65.0 visits each a year (52.0 without later contacts about the same case)" in text


def test_plain_map_gets_no_line_about_what_it_does_not_use():
    (entry,) = json.loads(journeysim("check", "advisers-help", "--json").stdout)["files"]
    lengths = {key: len(lines) for key, lines in entry["read_back"].items()}
    sections = ["market", "hours", "arrivals", "staff", "steps", "patience", "cases", "options", "simulated"]
    assert [*lengths] == sections
    assert sum(lengths.values()) == 13


ADVICE = {"advice": {"service_time": "1 min"}}
PARALLEL = LOAN["touchpoints"] | {"desk": DESK | {"next": "review"}}


def desk_then(route, **keys):
    return {"touchpoints": {"desk": DESK | {"next": route} | keys} | ADVICE}


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        (desk_then("advice"), "first served advice:"),
        (desk_then({"advice": 0.995, "leave": 0.005}), "first served; then advice (99.5%) advice:"),
        (desk_then([{"to": "advice", "probability": 0.3}, "leave"]), "then advice (30%) advice:"),
        (desk_then([{"to": "leave", "probability": 0.3}, "advice"]), "then the end (30%), or else advice"),
        (
            desk_then("leave", failure_rate=0.1, if_failed="advice"),
            "10% fail and go to advice; otherwise the end",
        ),
        (desk_then({"to": "advice", "after": "0.25 working days"}), "then advice after 0.25 working days"),
        (desk_then({"to": "advice", "after": "1 day"}), "then advice after 1 day"),
        (desk_then({"to": "advice", "after": "1-3 working days"}), "2 working days (1 to 3 working days)"),
        (
            desk_then(
                {
                    "to": "advice",
                    "after": "9 days",
                    "status_enquiries": {"to": "desk", "per_week": [0.2, 0.4]},
                }
            )
            | {"outcomes": {"closed": {"kind": "success"}}},
            "asks about progress at desk 0.2 times in week 1, then 0.4 times a week",
        ),
        (
            desk_then("advice", queue={"balk": {"at_length": 4, "expected_wait": True, "probability": 0.3}})
            | {"segments": {"all": {"share": 1, "acceptable_wait": "5 min"}}},
            "30% refuse to queue if 4 are already waiting or they expect an unacceptable wait",
        ),
        (
            {"staff": {"aides": {"count": 1, "serves": ["advice", "desk"]}, "clerks": 2}}
            | {"touchpoints": {"desk": DESK, "advice": DESK | {"served_by": "aides"}}},
            "clerks or aides (in this order if several are free)",
        ),
        (
            LOAN | {"touchpoints": PARALLEL | {"valuation": FILE | {"failure_rate": 0.25}}},
            "25% fail and leave; otherwise the case goes on signing: 3 a day",
        ),
        (
            LOAN | {"touchpoints": PARALLEL | {"review": PARALLEL["review"] | {"failure_rate": 0.1}}},
            "until the case ends at review or signing;",
        ),
        (
            {"arrivals": {"per_hour": {"07:00": 1, "08:00": 4, "12:00": 6, "18:00": 9}}},
            "per hour: 4 from 08:00, 6 from 12:00 Staff",
        ),
        (
            {"arrivals": {"per_hour": {"周一至周五": {"09:00": 4, "18:00": 9}}}},
            "(4 from 09:00) Staff",
        ),
    ],
)
def test_routes_and_rules_are_read_back(check, changes, expected):
    assert expected in check(**changes)[0]


@pytest.mark.parametrize(
    ("minutes", "expected"),
    [
        (["00"], "3 from 11:00, 9 from 12:00, 3 from 13:00"),
        (["00", "30"], "48 entries of 3 to 9; peak: 9 from 12:00"),
    ],
)
def test_timetable_is_written_out_or_summarised(check, minutes, expected):
    rates = {f"{hour:02}:{minute}": 9 if hour == 12 else 3 for hour in range(24) for minute in minutes}
    assert expected in check(hours="00:00-24:00", arrivals={"per_hour": rates})[0]


@pytest.mark.parametrize("days", ["mon-fri", "mon-wed"])
def test_roster_file_replaces_shifts(check, tmp_path, days):
    rows = "".join(f"2027-01-0{day},09:00,2\n" for day in range(4, 9))
    (tmp_path / "r.csv").write_text(f"day,time,n\n{rows}", encoding="utf-8")
    count = {"file": "r.csv", "day": "day", "time": "time", "count": "n"}
    count["instead_of"] = {"all": {"people": 2, "on": days}}
    text = check(staff={"clerks": {"count": count, "shifts": {"all": {"people": 2, "on": "mon-fri"}}}})[0]
    assert "which replaces the shifts all (2 people, Mon to" in text
    assert ("added up" in text, "applied on top" in text) == (False, days != "mon-fri")


def test_folding_keeps_a_jump_and_the_order_of_steps(check):
    steps = {f"s{n}": DESK | {"next": f"s{n + 1}" if n < 17 else "leave"} for n in range(18)}
    steps["s13"] |= {"next": {"s14": 0.8, "s1": 0.2}}
    text = check(touchpoints=steps)[0]
    assert "see --json for s9, s10, s11, s12 s13:" in text
    assert "then s14 (80%) or s1 (20%) see --json for s14, s15, s16, s17" in text


@pytest.mark.parametrize("route", ["leave", {"to": "second", "after": "2 days"}, "second"])
def test_forms_add_up_only_within_a_visit(check, route):
    form = {"channel": "app", "service_time": "4 min"}
    needs = {"a": {"share": 0.5, "start": "first"}, "b": {"share": 0.5, "start": "second"}}
    steps = {"first": form | {"next": route}, "second": form | {"next": "desk"}, "desk": DESK}
    assert ("feels like a day" in check(needs=needs, touchpoints=steps)[0]) == (route == "second")


def test_head_start_is_said_once(check):
    segments = {"gold": {"share": 0.2, "head_start": "3 min"}, "plain": {"share": 0.8}}
    text = check(segments=segments, touchpoints={"desk": DESK, "till": DESK})[0]
    assert (text.count("head start"), text.count("first come, first served")) == (1, 2)


def test_rare_visits_are_not_rounded_to_zero(check):
    assert (
        "0.042 visits each a year"
        in check(scenario={"market": {"customers": 25000}}, arrivals="4 per day")[0]
    )


def test_chinese_names_days_and_routes(check):
    route = [{"to": "advice", "probability": 0.1}, {"to": "survey", "probability": 0.2}, {"to": "exit"}]
    steps = {"desk": DESK | {"next": route, "channel": "phone"}, "advice": {}, "survey": {}, "exit": {}}
    factors = {"20th or after": 1.1, "2nd tue": 1.2, "last mon": 1.3, "before 发薪日": 1.4}
    changes = {"day_types": {"发薪日": ["5th or before"]}, "arrivals": {"per_hour": 5, "day_factor": factors}}
    text = check("--lang", "zh", touchpoints=steps, **changes)[0]
    days = "5日（非工作日则提前） 20日（非工作日则顺延） 每月第2个周二 每月最后一个周一 发薪日之前"
    for part in (*days.split(), "渠道：电话", "没有人放弃排队", "，否则survey（20%），其余exit"):
        assert part in text.replace(" ", "")
    assert "其余exit" not in text


def test_blame_is_either_in_the_scoring_or_not_used(check):
    text = check(touchpoints={"desk": DESK | {"blame": "product"}})[0]
    assert ("Not used touchpoints.desk.blame" in text, "blamed on the product" in text) == (True, False)
    text = check(touchpoints={"desk": DESK | {"blame": "product", "failure_rate": 0.1}})[0]
    assert ("Not used" in text, "blamed on the product" in text) == (False, True)


def test_priority_is_either_in_the_order_of_service_or_not_used(check):
    segments = {"gold": {"share": 0.2, "priority": 0}, "plain": {"share": 0.8}}
    text, warnings = check(segments=segments)
    assert "Not used segments.gold.priority" in text
    assert "a.yaml:1:" in warnings
    assert (
        "by priority, gold first" in check(segments=segments, queues={"desk": {"discipline": "priority"}})[0]
    )


def test_endings_allow_for_failures_and_later_visits(check):
    steps = {
        "desk": DESK
        | {
            "failure_rate": 0.2,
            "next": [{"to": "sign", "probability": 0.75, "after": "3 days"}, {"to": "leave"}],
        },
        "sign": DESK | {"next": [{"to": "leave", "outcome": "sold"}]},
    }
    text = check(touchpoints=steps, outcomes={"sold": {"kind": "success"}})[0]
    for part in ("sign after 3 days", "sign: 48 a day", "1.6 contacts", "60% sold", "20% failed"):
        assert part in text


@pytest.mark.parametrize(
    ("rates", "is_lasting"),
    [({"12:00": 30, "13:00": 5}, False), ({"16:00": 30}, True), ({"10:00": 22, "15:00": 5}, True)],
)
def test_only_a_lasting_overload_warns(check, rates, is_lasting):
    text, warnings = check(arrivals={"per_hour": {"09:00": 5} | rates})
    assert ("times capacity" in warnings, "times capacity" in text) == (is_lasting, not is_lasting)


@pytest.mark.parametrize(
    ("saturday", "found"),
    [
        ({"09:00": 40}, "2.00 times capacity over the whole day on sat"),
        ({"09:00": 5, "16:00": 30}, "1.50 times capacity from 16:00 to 17:00 on sat"),
        ({"09:00": 30, "10:00": 5}, "1.50 times capacity from 09:00 to 10:00 on sat; the queue clears"),
    ],
    ids=["all day", "until closing", "another rush"],
)
def test_each_type_of_day_has_its_own_rush(check, saturday, found):
    rates = {"mon-fri": {"09:00": 5, "12:00": 24, "13:00": 5}, "sat": saturday}
    arrivals = {"per_hour": rates, "day_factor": {"mon": 1.1}}
    text, warnings = check(hours={"mon-sat": "09:00-17:00"}, arrivals=arrivals)
    assert "up to 1.32 times capacity from 12:00 to 13:00 on mon-fri; the queue clears" in text
    assert found in text + warnings
    assert (text + warnings).count("times capacity") == 2


def test_two_lasting_overloads_at_one_step_are_both_warned_of(check):
    rates = {"mon-fri": {"09:00": 5, "16:00": 30}, "sat": {"09:00": 40}}
    _text, warnings = check(hours={"mon-sat": "09:00-17:00"}, arrivals={"per_hour": rates})
    assert "over the whole day on sat" in warnings
    assert "from 16:00 to 17:00 on mon-fri" in warnings


def test_step_of_a_day_warns_unless_the_customer_is_away(check):
    wait = {"service_time": "1 day"}
    assert "a day or more" in check(touchpoints={"desk": DESK | wait})[1]
    assert "a day or more" not in check(touchpoints={"desk": DESK, "wait": wait})[1]
    away = wait | {"lane": "back", "without_customer": True, "next": [{"to": "leave", "outcome": "done"}]}
    assert (
        "a day or more"
        not in check(
            touchpoints={"desk": DESK | {"next": "wait"}, "wait": away},
            outcomes={"done": {"kind": "success"}},
        )[1]
    )


@pytest.mark.parametrize("order", [1, -1])
def test_warning_names_its_option_unless_the_map_has_it_too(check, order):
    options = dict([("Now", {}), ("Busy", {"arrivals.volume_factor": 3})][::order])
    scenario = {"options": options, "baseline": "Now"}
    assert "(in option Busy)" in check(scenario=scenario)[1]
    assert "in option" not in check(scenario=scenario, arrivals="30 per hour")[1]


def test_option_is_read_back_with_its_side_effect(check):
    scenario = {"options": {"Now": {}, "More": {"set": {"staff.clerks": {"count": 3}}}}}
    output = check("--json", scenario=scenario, staff={"clerks": {"count": 2, "cost_per_hour": 25}})[0]
    (entry,) = json.loads(output)["files"]
    assert entry["read_back"]["options"][1].startswith("More: clerks raised from 2 to 3; also ")
    assert [each["option"] for each in entry["unasked_changes"]] == ["More"]
    assert entry["summary"] == "S: 2 options, 1 segment, 1 need, 1 touchpoint, 1 staff group"


def test_large_grid_is_folded(check):
    text = check(scenario={"grid": {"staff.clerks.count": [*range(3, 16)]}})[0]
    assert text.count("raised from") == 9
    assert "see --json for 12 clerks" in text


def test_several_files_get_one_line_each(check):
    assert check("a.yaml")[0].split("a.yaml: ok, Office: 1 segment, 1 need, 1 touchpoint, 1 staff group") == [
        "",
        " ",
        "",
    ]
