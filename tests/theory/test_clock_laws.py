"""Laws of common sense for messages, rework, forms and hours. Figures are satisfied customers per 100."""

from itertools import pairwise

import pytest
from tests.support.branch.waiting_maps import (
    alone,
    app,
    call,
    cases,
    compare,
    desk,
    estate,
    file,
    fixed,
    one_wait,
    replace_steps,
    sent_back,
    signing,
    simulate,
    to,
    two_waits,
    visits,
    write_map,
    write_scenario,
)

import journeysim

pytestmark = pytest.mark.slow
each = pytest.mark.parametrize


def assert_same(*figures, within=2.5):
    assert max(figures) - min(figures) <= within, figures


def assert_falling(*figures, by=1.0):
    assert all(one - other >= by for one, other in pairwise(figures)), figures


def attentive(**shares):
    return {team: {"attentive_share": share} for team, share in shares.items()}


# Messages


@each("message", [alone(), app(1), app(5)])
def test_a_message_halfway_changes_nothing_if_the_limit_is_divided(message):
    assert_same(cases(one_wait(14, 12)), cases(two_waits((7, 6), message, (7, 6))))


@each("limit", [None, 5, 12, 40])
def test_a_message_in_the_app_scores_like_a_text(limit):
    assert_same(*(cases(two_waits((7, limit), step, (7, limit))) for step in (alone(), app())), within=0.5)


def test_two_messages_change_nothing_and_nor_does_one_without_limits():
    thirds = two_waits((7, 6), alone(), (7, 6)) | {"mid": alone(next=to("more", 7, 6))}
    assert_same(cases(one_wait(21, 18)), cases(thirds | {"more": app(next=to("end", 7, 6))}))
    assert_same(cases(one_wait(14)), cases(two_waits((7, None), app(), (7, None))))


@each("message", [alone, app])
def test_a_message_between_two_pieces_of_work_changes_nothing(message):
    whole = {"ask": desk(next=to("a", limit=12)), "a": file(14, outcome="done")}
    first = {"ask": desk(next=to("a", limit=6)), "a": file(7, next="text")}
    second = {"text": message(next=to("b", limit=6)), "b": file(7, outcome="done")}
    assert_same(cases(whole), cases(first | second))


def test_a_message_becomes_a_stage_gradually():
    figures = [cases(two_waits((7, 6), app(minutes), (7, 6))) for minutes in (5, 5.2, 15, 25)]
    assert_same(*figures[:2], within=0.5)
    assert_falling(*figures[1:], by=0.5)


def test_a_rude_call_of_four_minutes_is_felt():
    steps = two_waits((3,), call(4, team="agents"), (3,))
    assert_falling(*(cases(steps, staff=attentive(agents=share)) for share in (1, 0)), by=3)


def test_every_further_day_loses_in_either_half():
    assert_falling(*(cases(two_waits((days, 12), alone(), (4, 12))) for days in (4, 8, 12)), by=5)
    assert_falling(*(cases(two_waits((4, 12), alone(), (days, 12))) for days in (4, 8, 12)), by=5)


def test_a_stricter_customer_is_less_satisfied():
    assert_falling(*(cases(two_waits((7, limit), alone(), (7, limit))) for limit in (20, 12, 8)))


# Stages


def test_each_limit_holds_for_its_own_route():
    def receipt(first, second):
        return cases(two_waits(first, alone(), second))

    assert_same(receipt((1,), (13,)), receipt((1, 3), (13,)))
    assert_same(cases(one_wait(14, 20)), receipt((1, 3), (13, 20)))
    assert_falling(cases(one_wait(14, 20)), receipt((6, 3), (8, 20)), by=20)
    assert_falling(receipt((13, 20), (1, 3)), receipt((7, 20), (7, 3)), by=20)


@each("step", [app(10), desk()])
def test_a_map_in_which_a_few_skip_a_stage_leaves_the_rest_alone(step):
    steps = two_waits((8, 12), step, (8, 12))
    short_cut = desk(next=[to("end", 8, 12, probability=0.01), to("mid", 8, 12)])
    assert_same(cases(steps), cases(steps | {"ask": short_cut}))


def test_a_signature_between_two_pieces_of_work_is_no_rework():
    assert_same(cases(signing()), cases(signing(moment_of_truth=True)))


@each("step", [desk(), call(20), app(15)])
def test_two_stages_that_are_both_in_time_cost_little(step):
    assert cases(two_waits((14, 30), step, (14, 30))) > cases(two_waits((14,), step, (14,))) - 8


YES_OR_NO = [to("leave", outcome="lost", probability=0.02), to("end", 14)]


@each(
    "steps",
    [
        {"say": desk(next=to("end", 14))},
        {"say": alone(moment_of_truth=True, next=to("end", 14))},
        {"say": alone(next=YES_OR_NO)},
        {"say": file(1, next=[YES_OR_NO[0], to("tell")]), "tell": alone(next=to("end", 14))},
    ],
)
def test_a_limit_that_is_met_ends_with_its_wait(steps):
    maps = (
        {"ask": desk(next=to("say", 3, limit)), **steps, "end": desk(outcome="done")} for limit in (None, 10)
    )
    assert_same(*map(cases, maps))


def test_two_late_stages_are_worse_than_one():
    assert_falling(*(cases(two_waits((14, 12), desk(), (days, 12))) for days in (2, 14)))


def test_nobody_waits_for_an_extra():
    extra = {"end": desk(5, kano="attractive")}
    assert_same(*(cases(two_waits((3, 10), alone(), (days,)) | extra) for days in (1, 28)))


# Rework

ASKED_BY_LETTER = {
    "check": file(12, next=[to("note", 1, probability=0.99), to("review")]),
    "note": alone(next=to("resend", 2)),
}
ASKED_BY_PHONE = ASKED_BY_LETTER | {"note": call(10, next=to("resend", 2))}


@each(
    "lost",
    [
        *(estate(0.99, step) for step in (app(20), alone(20), desk(20), app(3), alone(3), call(3))),
        estate(0.99, limit=None),
        estate(0.99) | ASKED_BY_LETTER,
        estate(0.99) | ASKED_BY_PHONE,
    ],
)
def test_lost_documents_lose(lost):
    assert_falling(cases(estate(0.01)), cases(lost), by=3)


def test_an_upload_that_fails_as_well_loses_more():
    flaky = app(20, failure_rate=0.5, if_failed=to("resend", 1))
    assert_falling(cases(estate(0.99)), cases(estate(0.99, flaky)))


def test_lost_documents_lose_although_a_friendly_call_asks_for_them():
    assert_falling(*(cases(estate(share, call(20), first=app)) for share in (0.01, 0.99)), by=3)


def test_friendly_rework_does_not_make_up_for_rude_service():
    def ask_again(share):
        steps = estate(share, desk(60, "helpers"), limit=None) | {"ask": desk(next="check")}
        return cases(steps, staff=attentive(clerks=0, helpers=1))

    assert_falling(ask_again(0.01), ask_again(0.99), by=0)


def test_a_check_that_fails_and_starts_again_loses():
    def loop(share):
        return {
            "ask": desk(next=to("check", limit=12)),
            "check": file(8, failure_rate=share, if_failed="resend", next="end"),
            "resend": app(10, next=to("check", limit=12)),
            "end": desk(outcome="done"),
        }

    assert_falling(*(cases(loop(share)) for share in (0.01, 0.3, 0.6)), by=8)


@each("step", ["ask", "talk"])
def test_a_route_back_loses(step):
    assert_falling(cases(sent_back(0.01, step)), cases(sent_back(0.3, step)), by=12)


def test_a_short_cut_for_some_gains():
    def check(*routes):
        first = {"ask": desk(next=to("check", limit=10)), "check": file(3, next=[*routes, to("talk")])}
        return cases(first | {"talk": desk(next=to("end", 20)), "end": desk(outcome="done")})

    assert_falling(check(to("end", 1, probability=0.5)), check(), by=0.1)


def test_two_equal_alternatives_are_no_rework():
    steps = two_waits((14, 30), desk(), (14, 30))
    ask = desk(next=[to("twin", 14, 30, probability=0.5), to("mid", 14, 30)])
    assert_same(cases(steps), cases(steps | {"ask": ask, "twin": steps["mid"]}))


def test_training_the_staff_who_handle_rework_gains():
    steps = estate(0.99, desk(20, "helpers"))
    assert_falling(*(cases(steps, staff=attentive(helpers=share)) for share in (1, 0)), by=3)


def test_a_checklist_that_cuts_rework_gains():
    before, after = compare(estate(0.6), estate(0.1))
    assert after > before + 3


@each("share", [0.01, 0.5, 1])
def test_an_option_in_which_some_skip_a_signature_does_not_lose(share):
    before, after = compare(signing(), signing(share))
    assert after > before - 0.5


@each("limit", [None, 7])
def test_skipping_a_signature_does_not_lose_beside_rework(limit):
    def add_rework(steps):
        check = steps["check"] | {"failure_rate": 0.3, "if_failed": "resend"}
        return steps | {"check": check, "resend": app(next=to("check", limit=limit))}

    before, after = compare(add_rework(signing()), add_rework(signing(1)))
    assert after > before - 0.5


def test_a_skipped_limit_is_kept_once_and_by_both_engines():
    summed = signing(1) | {"ask": desk(next=to("check", limit=14))}
    assert_same(compare(signing(), signing(1))[1], compare(signing(), summed)[1], within=0.1)
    scenario = write_scenario(write_map(signing()), replace_steps(signing(), signing(0.5)), days=2)
    runs = (
        journeysim.run(scenario, replications=1, jobs=1, progress=None, engine=name)
        for name in ("compiled", "simpy")
    )
    assert len({run["Changed"]["good_cases_fraction"] for run in runs}) == 1


def test_only_the_second_signature_is_rework():
    again = {"pay": file(4, next=[to("sign", probability=0.2), to("leave", outcome="done")])}
    before, after = compare(signing(), signing() | again)
    assert 0.8 * before - 2 < after < before - 3


def test_rework_stays_rework_if_everybody_has_it():
    everybody = estate(0.01) | {"check": file(12, next=to("resend", 3))}
    assert_same(compare(estate(0.01), everybody)[1], cases(estate(0.99)))


def test_a_planned_series_has_a_limit_for_each_session():
    def series(**route):
        return cases({"session": desk(next=[to("session", 7, 10, probability=0.75, **route), to("leave")])})

    assert series() == series(rework=False) > series(rework=True) + 10


def test_a_map_can_say_what_is_rework():
    assert_falling(cases(sent_back(0.5, "talk", rework=False)), cases(sent_back(0.5, "talk")), by=10)

    def fork(**route):
        ask = desk(next=[to("mid", 8, 12, probability=0.99, **route), to("end", 14, 12)])
        return cases(two_waits((8, 12), app(10), (8, 12)) | {"ask": ask})

    assert_falling(fork(), cases(one_wait(14, 12)), fork(rework=True), by=5)


# Returns and hours


def come_back(key, days, **keys):
    steps = {"ask": desk(**{key: to("again", days)}, **keys), "again": desk(team="others")}
    return cases(steps, staff={"clerks": {"count": 2}} if "queue" in keys else {})


def test_being_turned_away_for_longer_loses_but_beats_never_being_served():
    full = {"queue": {"capacity": 1}}
    never = cases({"ask": desk(**full)}, staff={"clerks": {"count": 2}})
    assert_falling(come_back("if_rejected", 1, **full), come_back("if_rejected", 30, **full), never, by=3)


def test_her_own_return_after_a_failure_is_free():
    assert_same(*(come_back("if_failed", days, failure_rate=0.5) for days in (1, 14)))


def test_hours_at_home_count():
    times = "10 min", "5 h", "1 day"
    maps = ({"ask": app(3, next=to("end", after=fixed(time))), "end": app(2)} for time in times)
    assert_falling(*map(cases, maps), by=0.3)


def test_hours_count_if_the_case_ends_in_the_back_office():
    maps = ({"ask": app(3, next="work"), "work": file(days, outcome="done")} for days in (0.01, 0.2))
    assert_falling(*map(cases, maps), by=0.3)


def test_a_text_halfway_through_four_hours_changes_nothing():
    whole = {"ask": desk(next=to("end", after=fixed("4 h"), acceptable_wait="2-5 h")), "end": desk()}
    half = {"after": fixed("2 h"), "acceptable_wait": "60-150 min"}
    halves = {"ask": desk(next=to("text", **half)), "text": alone(next=to("end", **half))}
    assert_same(cases(whole), cases(whole | halves), within=4)


# Conversations

COUNTER = {"desk": desk(8)}
TWO_TEAMS = {"a": desk(4), "b": desk(4, "cashiers")}
RECEPTION = {"a": desk(1, "reception"), "b": desk(8)}


def test_more_steps_do_not_improve_a_conversation():
    assert_same(visits(COUNTER), visits({"a": desk(4), "b": desk(4, same_server=True)}), within=0.5)
    assert visits({"a": desk(3), "b": desk(3, "x"), "c": desk(2, "y")}) <= visits(COUNTER) + 1
    assert visits({"door": desk(0.5, "greeters", kano="attractive")} | COUNTER) >= visits(COUNTER) - 1


@each("team", ["clerks", "cashiers"])
def test_training_either_team_gains(team):
    assert_falling(*(visits(TWO_TEAMS, staff=attentive(**{team: share})) for share in (1, 0.5)), by=3)


def test_a_failure_at_the_second_team_loses():
    assert_falling(visits(TWO_TEAMS), visits(TWO_TEAMS | {"b": desk(4, "cashiers", failure_rate=0.3)}), by=15)


def test_a_rude_reception_is_felt_however_short_it_is():
    assert_falling(*(visits(RECEPTION, staff=attentive(reception=share)) for share in (0.8, 0)), by=10)
    counters = {"b": desk(8)}, {"b": desk(30)}, {"b": desk(4), "c": desk(4, same_server=True)}
    maps = RECEPTION, *({"a": desk(3, "reception")} | counter for counter in counters)
    assert_same(*(visits(steps, staff=attentive(reception=0.3)) for steps in maps), within=0.5)


def test_a_friendly_host_does_not_hide_a_rude_counter():
    staff = attentive(clerks=0, hosts=1)
    assert_same(
        visits({"desk": desk(4)}, staff=staff), visits({"a": desk(4, "hosts"), "desk": desk(4)}, staff=staff)
    )


def test_a_friendly_minute_gains_under_half_as_much_as_training():
    staff = attentive(clerks=0.5, reception=1)
    usual, trained = visits(COUNTER, staff=staff), visits(COUNTER, staff=attentive(clerks=1))
    assert visits(COUNTER | {"exit": desk(1, "reception")}, staff=staff) - usual < (trained - usual) / 2


# Forms


def before_desk(*pages):
    return visits({f"page {number}": page for number, page in enumerate(pages)} | {"desk": desk(4)})


def test_a_longer_form_loses_on_paper_by_post_and_in_an_app():
    assert_falling(*(before_desk(alone(minutes)) for minutes in (3, 20, 60)))
    assert_falling(*(cases(two_waits((3,), alone(minutes), (3,))) for minutes in (6, 90)), by=0.5)
    assert_falling(*(visits({"form": app(minutes)}) for minutes in (3, 45)), by=3)


def test_an_hour_counts_alike_on_one_sheet_on_three_and_in_an_app():
    assert_same(before_desk(alone(60)), before_desk(alone(10), alone(20), alone(30)), within=0.5)
    assert_same(before_desk(alone(60)), before_desk(app(60)), within=1)


def test_a_walk_is_free_and_a_drive_costs_little():
    assert_same(before_desk(), before_desk(alone(2)), within=0.5)
    assert_same(before_desk(), before_desk(alone(15)), within=1.5)


# Queues


def test_callers_score_like_visitors():
    line = {"served_by": "clerks", "service_time": {"exponential": {"mean": "4 min"}}}
    hotline = {"staff": {"clerks": {"count": 12}}, "arrivals": "135 per hour", "days": 8}
    assert_same(
        visits({"c": line}, **hotline), visits({"c": line | {"channel": "phone"}}, **hotline), within=1
    )
    assert visits({"desk": desk()}) == visits({"desk": call(10)})
    stated = {"all": {"share": 1, "acceptable_wait": "5-15 min"}}
    busy = {"staff": {"clerks": {"count": 4}}, "arrivals": "22 per hour", "segments": stated}
    assert visits({"desk": desk()}, **busy) == visits({"desk": call(10)}, **busy)


def test_a_branch_with_one_counter_keeps_the_satisfaction_of_the_last_release():
    counter = {"desk": {"served_by": "clerks", "service_time": "10 min"}}
    keys = {"staff": {"clerks": {"count": 4}}, "arrivals": "22 per hour", "patience": "10-40 min"}
    assert visits(counter, days=10, **keys) == 100 * 0.7298538685423235


# Markets


def count_gained_customers(steps, change, **keys):
    journey = write_map(steps, arrivals="20 per day", **keys)
    before, after = simulate(journey, change, market={"customers": 1000, "months": 12})
    return after["customers_end"] - before["customers_end"]


@pytest.mark.rough_npv
def test_training_a_rude_reception_keeps_customers():
    change = {"staff.reception.attentive_share": 0.95}
    assert count_gained_customers(RECEPTION, change, staff=attentive(reception=0.3)) > 5


@pytest.mark.rough_npv
def test_a_message_halfway_keeps_and_loses_nobody():
    split = {"touchpoints.ask.next": to("text", 7, 6), "touchpoints.text": app(next=to("end", 7, 6))}
    assert abs(count_gained_customers(one_wait(14, 12), split)) < 8


@pytest.mark.rough_npv
def test_lost_documents_lose_customers():
    assert (
        count_gained_customers(estate(0.01), {"touchpoints.check.next": estate(0.99)["check"]["next"]}) < -5
    )
