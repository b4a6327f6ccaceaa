"""Recommendations and their caveats, for runs with numbers made by hand."""

from __future__ import annotations

import math

import pytest
from tests.support.small_branch import SMALL_MAP, small_scenario
from tests.support.synthetic_runs import made_run

from journeysim.answer.caveats import describe_adverse_effects, describe_basis, describe_bottlenecks
from journeysim.answer.finished_run import run
from journeysim.answer.headline import build_headline_table
from journeysim.answer.recommendation import describe_main_effects, recommend_option
from journeysim.scenario.scenario_loader import parse_scenario

TODAY = "  Today: {}\n"
FIFTH = "  Fifth teller: {set: {staff.tellers.count: 5}}\n"
WINDOW = "  Open window: {set: {queues.line.discipline: priority}}\n"
TRAINED = "  Trained staff: {set: {staff.tellers.attentive: 0.95}}\n"
EVENT = "  A better bank opens: {compare_only: true}\n"
WORTH, COST = "worth_3_years", "staff_cost_per_year"
IN_TIME = "wait_within_target_fraction"
PAYS = {WORTH: (216_000, 20_000), COST: (32_000, 0), "customers_end": (77, 5)}


def advice(options, changes, months=12, **more):
    return " ".join(recommend_option(made_run(TODAY + options, changes, months=months, **more)).sentences)


def test_a_contrast_is_answered_and_its_helpers_are_not():
    options = "".join(f"  {name}: {{compare_only: true}}\n" for name in ("Ill", "Silent", "Silent and ill"))
    echo = "contrasts: {Echo: {of: [Ill, Today], less: [Silent and ill, Silent]}}\n"
    changes = {"Ill": {"customers_end": (-50, 3)}, "Silent and ill": {"customers_end": (-20, 3)}}
    text = advice(options + echo, changes)
    assert (
        text == "Ill: it ends with 50 fewer customers (80% range −53 to −47). "
        "Echo: −30 customers at the end (−30 to −30)."
    )
    del changes["Ill"]
    assert advice(options + echo, {**changes, "Silent and ill": {"customers_end": (0, 30)}}).endswith(
        "Echo: these runs cannot tell."
    )


def test_where_a_case_takes_several_contacts_those_are_the_answer():
    def takes(contacts, days):
        return {"contacts_per_case": (contacts, 0.1), "days_to_resolution_mean": (days, 0.2)}

    changes = {"Today": takes(6, 30), "Trained staff": takes(4, 25), "Open window": takes(5, 20)}
    run = made_run(TODAY + TRAINED + WINDOW, changes)
    assert recommend_option(run).sentences == (
        (
            "Trained staff: a case takes 4.0 contacts, not 6.0, and cases close after 25.0 days, not "
            "30.0; no cost "
            "is entered for it."
        ),
        (
            "Open window: cases close after 20.0 days, not 30.0, and a case takes 5.0 contacts, not "
            "6.0; no cost "
            "is entered for it."
        ),
    )
    assert [head.replace("\n", " ") for head in build_headline_table(run).head[1:3]] == [
        "contacts a case",
        "days a case",
    ]


def test_one_more_in_a_hundred_served_in_time_is_nothing_where_all_wait_longer():
    slower = {IN_TIME: (0.012, 0.001), "staff_cost_per_day": (80, 0), "wait_mean_min": (0.4, 0.01)}
    assert advice(FIFTH, {"Fifth teller": slower}, months=0).startswith("Keep Today: ")
    assert advice(FIFTH, {"Fifth teller": slower | {"wait_mean_min": (0, 0)}}, months=0).startswith(
        "Fifth teller"
    )


@pytest.mark.parametrize(("months", "replications"), [(0, 1), (12, 1)])
def test_so_few_runs_neither_recommend_nor_deny(months, replications):
    text = advice(FIFTH, {"Fifth teller": {WORTH: (2e5, 0)}}, months, replications=replications)
    assert text == "So few runs cannot tell whether a change helps: ask for more replications."


@pytest.mark.parametrize(
    ("change", "answer"),
    [
        (
            {IN_TIME: (0.01, 0.03)},
            (
                "Fifth teller may help: 87% are served within 10 min, not 86%, which may be random "
                "variation. "
                "The 95% confidence interval of the difference is −1.3 to +3.3 percentage points. "
                "More simulations would tell: add --replications 40."
            ),
        ),
        (
            {IN_TIME: (0.01, 0.03), "staff_cost_per_day": (80, 0)},
            (
                "Fifth teller may help: for 80 CNY a day, 87% are served within 10 min, not 86%, "
                "which may be "
                "random variation. The 95% confidence interval of the difference is −1.3 to +3.3 percentage "
                "points. More simulations would tell: add --replications 40."
            ),
        ),
        (
            {IN_TIME: (-0.01, 0.03), "staff_cost_per_day": (-80, 0)},
            (
                "Fifth teller saves 80 CNY a day; 85% are served within 10 min, not 86%, which may be random "
                "variation. The 95% confidence interval of the difference is −3.3 to +1.3 percentage points. "
                "These simulations cannot rule out that fewer customers are served in time. "
                "More simulations would tell: add --replications 40."
            ),
        ),
        ({IN_TIME: (0, 0.001), "staff_cost_per_day": (80, 0)}, "Keep Today: no change is clearly better."),
    ],
)
def test_a_branch_keeps_today_only_where_no_more_runs_would_say_otherwise(change, answer):
    run = made_run(TODAY + FIFTH, {"Fifth teller": change})
    assert " ".join(recommend_option(run).sentences) == answer
    assert (recommend_option(run).undecided is None) == answer.startswith("Keep")


@pytest.mark.parametrize(("in_time", "answer"), [(0, "Open window: 8"), (-0.2, "Keep Today: ")])
def test_more_satisfied_visits_do_not_make_up_for_fewer_served_in_time(in_time, answer):
    change = {"good_visits_fraction": (0.05, 0.001), IN_TIME: (in_time, 0.001)}
    assert advice(WINDOW, {"Open window": change}, months=0).startswith(answer)


def test_a_branch_to_which_nobody_comes_says_so():
    quiet = small_scenario("days: 1\n", SMALL_MAP.replace("per_hour: 40", "per_hour: 0"))
    result = run(parse_scenario(quiet), replications=2, jobs=1)
    assert recommend_option(result).sentences == ("Nobody comes on the days that were simulated.",)
    assert result.notes == ()


def test_a_branch_is_told_what_costs_nothing_and_what_more_money_buys():
    window = {IN_TIME: (0.03, 0.001), "segment/vip/wait_mean_min": (1.4, 0.01)}
    fifth = {IN_TIME: (0.08, 0.001), "staff_cost_per_day": (120, 0)}
    run = made_run(TODAY + FIFTH + WINDOW, {"Fifth teller": fifth, "Open window": window})
    assert recommend_option(run).sentences == (
        "Open window: 89% are served within 10 min, not 86%; no cost is entered for it.",
        "Fifth teller: for 120 CNY a day, 94% are served within 10 min, not 86%.",
    )
    assert describe_adverse_effects(run, "Open window") == ("vip customers wait 4.4 min, not 3.0",)
    assert describe_adverse_effects(run, "Fifth teller") == ()
    assert describe_bottlenecks(run) == (
        "counter: 42 of 300 customers a day are not served within 10 min, and 12 give up",
    )


def test_no_dearer_option_is_named_for_the_same_share():
    """The second is nearly as good as the best, but reads like the first, which costs half as much."""
    both = "  Both: {set: {staff.tellers.count: 6}}\n"
    gains = {"Open window": (0.086, 20), "Fifth teller": (0.094, 50), "Both": (0.102, 90)}
    changes = {
        option: {IN_TIME: (gain, 0.0001), "staff_cost_per_day": (cost, 0)}
        for option, (gain, cost) in gains.items()
    }
    run = made_run(TODAY + FIFTH + WINDOW + both, changes)
    (sentence,) = recommend_option(run).sentences
    assert sentence == "Open window: for 20 CNY a day, 95% are served within 10 min, not 86%."


@pytest.mark.parametrize(("longer", "named"), [(0.1, False), (0.4, False), (0.6, True)])
def test_nobody_is_worse_off_by_a_wait_that_nobody_notices(longer, named):
    """A wait of 3 minutes, certainly longer, by less or more than half a minute."""
    window = {IN_TIME: (0.03, 0.001), "segment/vip/wait_mean_min": (longer, 0.01)}
    run = made_run(TODAY + WINDOW, {"Open window": window})
    assert bool(describe_adverse_effects(run, "Open window")) == named


def test_a_segment_that_pays_for_the_others_is_worse_off():
    """Of 100 visits of VIPs 4 or 1 fewer end satisfied."""
    for fewer, lines in (
        (0.04, ("vip customers are satisfied with 66% of their visits, not 70%",)),
        (0.01, ()),
    ):
        satisfied = "segment/vip/good_visits_fraction"
        changes = {"Today": {satisfied: (0.7, 0)}, "Open window": {satisfied: (0.7 - fewer, 0.001)}}
        assert describe_adverse_effects(made_run(TODAY + WINDOW, changes), "Open window") == lines


def test_who_comes_at_a_bad_time_is_worse_off():
    """Neighbouring half hours are one time; four of a hundred fewer are too few to name."""
    fewer = {"09:00": -0.04, "12:30": -0.1, "13:00": -0.2}
    times = {f"half_hour/{start}/{IN_TIME}": (less, 0.001) for start, less in fewer.items()}
    run = made_run(TODAY + WINDOW, {"Open window": {IN_TIME: (0.03, 0.001), **times}})
    assert describe_adverse_effects(run, "Open window") == (
        "12:30 to 13:30: 59% are served within 10 min, not 74%",
    )


def test_a_bad_time_may_go_on_past_midnight():
    found = {
        option: {
            f"half_hour/{start}/{metric}": (value, 0.001)
            for start in ("00:00", "23:30")
            for metric, value in ((IN_TIME, in_time), ("visits_per_day", 20))
        }
        for option, in_time in (("Today", 0.8), ("Open window", 0.6))
    }
    run = made_run(TODAY + WINDOW, found)
    assert describe_adverse_effects(run, "Open window") == (
        "23:30 to 00:30: 60% are served within 10 min, not 80%",
    )


UNSERVED = "served_fraction"


@pytest.mark.parametrize("months", [0, 12])
def test_who_follows_the_advice_hears_at_once_that_more_give_up(months):
    """Of 300 visits a day one in a hundred more ends unserved."""
    today = {"Today": {UNSERVED: (0.94, 0)}}
    change = {IN_TIME: (0.05, 0.001), UNSERVED: (0.93, 0.001), WORTH: (2e5, 1e3)}
    run = made_run(TODAY + WINDOW, today | {"Open window": change}, months=months)
    assert recommend_option(run).option == "Open window"
    assert "3 more people a day leave unserved" in recommend_option(run).sentences[bool(months)]
    by_chance = today | {"Open window": change | {UNSERVED: (0.93, 0.2)}}
    assert "unserved" not in advice(WINDOW, by_chance, months=months)


def test_a_larger_share_of_fewer_visits_may_be_fewer_people():
    """18 of 300 leave unserved, then 16 of 200."""
    rare = {IN_TIME: (0.05, 0.001), "visits_per_day": (-100, 0.1), UNSERVED: (0.92, 0)}
    changes = {"Today": {UNSERVED: (0.94, 0)}, "Open window": rare}
    assert "unserved" not in advice(WINDOW, changes, months=0)


def test_but_follows_good_news_only():
    for in_time, follows in ((0.05, True), (-0.05, False)):
        change = {IN_TIME: (in_time, 0.001), UNSERVED: (0.93, 0.001)}
        run = made_run(TODAY + WINDOW, {"Today": {UNSERVED: (0.94, 0)}, "Open window": change})
        assert (", but 3 more people" in describe_main_effects(run)["Open window"]) == follows


def test_an_option_that_drives_more_people_away_than_it_serves_in_time_is_not_recommended():
    change = {IN_TIME: (0.02, 0.001), UNSERVED: (-0.03, 0.001)}
    assert advice(WINDOW, {"Open window": change}, months=0).startswith("Keep Today")


def test_a_saving_for_which_more_people_leave_is_not_recommended():
    saves = {"staff_cost_per_day": (-80, 0)}
    assert "saves 80 CNY a day" in advice(FIFTH, {"Fifth teller": saves}, months=0)
    change = {"Fifth teller": saves | {UNSERVED: (-0.03, 0.001)}}
    assert advice(FIFTH, change, months=0).startswith("Keep Today")


FLU = "staff.tellers.sick: 0.2"


@pytest.mark.parametrize("months", [0, 12])
def test_what_happens_anyway_is_the_baseline_and_the_answer_says_how(months):
    """With the line that it names, the options that include the event are compared with it alone."""
    flu = f"  Flu: {{compare_only: true, set: {{{FLU}}}}}\n"
    remedy = f"  A temp: {{set: {{{FLU}, staff.tellers.count: 4}}}}\n"
    slow, as_usual = ({IN_TIME: (less, 0.001), WORTH: (1e6 * less, 1e3)} for less in (-0.2, -0.001))
    found = {"Flu": slow, "A temp": as_usual}
    first = recommend_option(made_run(TODAY + flu + remedy, found, months=months))
    line = 'baseline: "Flu"'
    assert first.option is None
    assert not any(sentence.startswith("Keep") for sentence in first.sentences)
    assert first.sentences[-1].endswith(f"make it the baseline, with this line in the scenario: {line}")
    second = recommend_option(made_run(f"{TODAY}{flu}{remedy}{line}\n", found, months=months))
    assert second.option == "A temp"


def test_an_event_is_no_baseline_where_no_option_includes_it():
    flu = f"  Flu: {{compare_only: true, set: {{{FLU}}}}}\n"
    dearer = {"Fifth teller": {"staff_cost_per_day": (80, 0)}}
    assert advice(flu + FIFTH, dearer, months=0).startswith("Keep Today")


def test_a_market_refuses_savings_for_which_more_people_leave_unserved():
    change = {WORTH: (2e5, 1e3), UNSERVED: (-0.02, 0.001)}
    for cost, option in ((-8e4, None), (8e4, "Fifth teller")):
        run = made_run(TODAY + FIFTH, {"Fifth teller": change | {COST: (cost, 0)}}, months=12)
        assert recommend_option(run).option == option
        assert (
            describe_adverse_effects(run, "Fifth teller")[0] == "customers who leave unserved: 6 more a day"
        )


@pytest.mark.parametrize("days", [1, 7])
def test_a_price_a_year_is_spread_over_all_open_days_however_few_are_simulated(days):
    """The branch of these tests is open every day."""
    bought = "  Display: {cost_per_year: 3652.5}\n"
    run = made_run(f"{TODAY}{bought}days: {days}\n", {})
    assert build_headline_table(run).rows[1][-1] == "+10"


def test_what_is_paid_once_stands_apart_from_costs_a_day():
    better = {IN_TIME: (0.08, 0.001)}
    display = advice("  Display: {cost_once: 9000}\n", {"Display": better}, months=0)
    assert display.startswith("Display: for 9,000 CNY once, 94% are served")
    both = "  Display: {cost_once: 9000, cost_per_year: 3652.5}\n"
    text = advice(both, {"Display": better}, months=0)
    assert text.startswith("Display: for 10 CNY a day and 9,000 CNY once, 94% are served")
    free = "  Display: {cost_once: 9000}\n  Sign: {}\n"
    run = made_run(TODAY + free, {"Display": better, "Sign": better})
    assert recommend_option(run).sentences[0].startswith("Sign: 94%")
    assert [row[-1] for row in build_headline_table(run).rows] == ["", "+9,000", ""]


def test_people_without_a_cost_are_not_free():
    uncosted = "set: {staff.tellers.cost_per_hour: 0}\n"
    text = advice(FIFTH + uncosted, {"Fifth teller": {IN_TIME: (0.08, 0.001)}}, months=0)
    assert text.endswith("86%; no cost is entered for it.")


def test_staff_who_serve_one_more_line_cost_the_same():
    helping = "  Tellers help out: {set: {queues.advice: {}, staff.tellers.serves: [line, advice]}}\n"
    text = advice(helping, {"Tellers help out": {IN_TIME: (0.08, 0.001)}}, months=0)
    assert text.endswith("86%, at the same staff cost.")


def test_most_of_it_for_half_of_the_price_comes_first():
    def served(more, cost):
        return {IN_TIME: (more, 0.001), "staff_cost_per_day": (cost, 0)}

    changes = {
        "Fifth teller": served(0.08, 120),
        "Open window": served(0.05, 10),
        "Trained staff": served(0.03, 9),
    }
    assert recommend_option(made_run(TODAY + FIFTH + WINDOW + TRAINED, changes)).sentences == (
        "Open window: for 10 CNY a day, 91% are served within 10 min, not 86%.",
        "Fifth teller: for 120 CNY a day, 94% are served within 10 min, not 86%.",
    )


def test_the_table_has_the_target_and_marks_what_may_be_random_variation():
    run = made_run(TODAY + FIFTH, {"Fifth teller": {**PAYS, "satisfied_fraction": (0.02, 0.03)}}, months=12)
    table = build_headline_table(run)
    assert table.head[1] == "served in\n10 min %"
    assert table.rows[0] == ("Today", "86", "80", "11,988", "1,399", "")
    assert table.rows[1] == ("Fifth teller", "same", "82?", "+77", "+32", "+216 (+196 to +236)")


def test_a_sentence_gives_money_in_the_unit_of_the_table():
    changes = {"Fifth teller": {WORTH: (300_000, 1_000)}, "Open window": {WORTH: (-2e6, 1_000)}}
    run = made_run(TODAY + FIFTH + WINDOW, changes, months=12)
    assert "NPV is +0.30 million CNY" in recommend_option(run).sentences[0]
    assert build_headline_table(run).head[-1] == "3-year NPV (80% range)\nmillion CNY"
    # Of so little that unit would leave nothing.
    changes["Fifth teller"] = {WORTH: (3_000, 10), COST: (-5_000, 0)}
    less = recommend_option(made_run(TODAY + FIFTH + WINDOW, changes, months=12)).sentences[0]
    assert "+3,000 CNY (80% range +2,990 to +3,010)" in less


def test_nothing_is_a_thousand_thousand():
    run = made_run(TODAY + EVENT, {"A better bank opens": {WORTH: (-999_800, 100)}}, months=12)
    assert build_headline_table(run).head[-1] == "3-year NPV (80% range)\nmillion CNY"


def test_a_second_harm_is_no_but():
    """A loss, and more who leave unserved: both speak against the option."""
    for worth, word in ((-2e6, "In addition,"), (2e6, "The trade-off:")):
        changes = {"Today": {"served_fraction": (0.98, 0)}, "Fifth teller": {WORTH: (worth, 1e3)}}
        changes["Fifth teller"]["served_fraction"] = (0.97, 0.0001)
        run = made_run(TODAY + FIFTH, changes, months=12)
        sentence = describe_main_effects(run)["Fifth teller"]
        assert sentence.endswith(f"{word} 3 more people a day leave unserved.")


def test_unseen_work_is_not_called_a_customer(monkeypatch):
    run = made_run(TODAY + FIFTH, {})
    touchpoint = run.scenario.baseline_option.journey.touchpoints["counter"]
    monkeypatch.setitem(touchpoint.__dict__, "lane", "back")
    assert describe_bottlenecks(run) == ("counter: 42 of 300 cases a day wait longer than 10 min",)


def test_where_the_baseline_has_no_number_an_option_is_not_the_same():
    rows = build_headline_table(made_run(TODAY + FIFTH, {"Today": {IN_TIME: (math.nan, 0)}})).rows
    assert [row[1] for row in rows] == ["", "86"]


def test_what_attentive_staff_bring_is_only_as_sure_as_service_training():
    """Their effect is taught rather than measured, however many worlds agree."""
    for option, name in ((TRAINED, "Trained staff"), (FIFTH, "Fifth teller")):
        run = made_run(TODAY + option, {name: {WORTH: (2e6, 1e3)}}, months=12)
        condition = (
            ", if attentive staff keep customers as service training teaches, which nobody has measured."
        )
        assert recommend_option(run).sentences[0].endswith(condition) == (option is TRAINED)


def test_a_behaviour_with_the_banks_own_counts_is_not_called_foreign():
    name = '"Rules of thumb, with the bank\'s own counts"'
    behaviour = f"behaviour: {{preset: rules-of-thumb, set: {{behaviour: {name}}}}}\n"
    run = made_run(TODAY + TRAINED + behaviour, {"Trained staff": {WORTH: (2e6, 1e3)}}, months=12)
    lines = describe_basis(run, "Trained staff")
    assert "rules of thumb with the bank's own counts on who stays and what that is worth" in lines
    assert "as service training teaches" in recommend_option(run).sentences[0]


def test_a_branch_closed_for_good_has_empty_cells_and_is_not_recommended():
    nobody = dict.fromkeys((IN_TIME, "wait_p90_min", "reneged_fraction"), (math.nan, 0.0))
    run = made_run(TODAY + FIFTH, {"Fifth teller": {**nobody, "staff_cost_per_day": (-900, 0)}})
    assert recommend_option(run).option is None
    assert build_headline_table(run).rows[1][1:4] == ("", "", "")


def test_who_can_no_longer_come_is_no_saving():
    closes = "  Close early: {set: {hours.close: 16:00}}\n"
    missed = (
        "280 customers a week would find it closed. Of these, 224 come at another time and 56 stay away "
        "(assuming that 80% come)."
    )
    saves = {"staff_cost_per_day": (-80, 0)}
    text = advice(closes, {"Close early": saves}, months=0)
    assert text.startswith("Keep Today: no change is clearly better")
    assert f"Close early saves 80 CNY a day; 84% are served within 10 min, not 86%. {missed}" in text
    run = made_run(TODAY + closes, {"Close early": {WORTH: (30_000, 500)}}, months=12)
    assert missed in recommend_option(run).sentences
    assert describe_adverse_effects(run, "Close early") == (
        "customers who used to come when it will be closed: 280 a week",
        "the tellers lose 21 paid hours a week; nothing here says who would leave",
    )


@pytest.mark.parametrize(("rise", "is_measured"), [(1.1, True), (1.5, False)])
def test_prices_are_recommended_as_far_as_anybody_has_measured(rise, is_measured):
    dearer = f"  Dearer: {{set: {{segments.regular.margin_per_year: {900 * rise:.0f}}}}}\n"
    advice = recommend_option(made_run(TODAY + dearer, {"Dearer": {WORTH: (2e6, 1e3)}}, months=12))
    assert (advice.option == "Dearer") == is_measured
    text = " ".join(advice.sentences)
    assert f"write segments.regular.sold: {rise}." in text
    assert ("Prices change by +9% on average over all customers (regular +10%)" in text) == is_measured
    assert ("Nobody has measured the reaction to a rise above 20%" in text) != is_measured


def test_customers_who_buy_more_pay_no_higher_price():
    more = "  They buy more: {set: {segments.regular.sold: 1.5}}\n"
    advice = recommend_option(made_run(TODAY + more, {"They buy more": {WORTH: (2e6, 1e3)}}, months=12))
    assert advice.option == "They buy more"
    assert not any("price" in sentence for sentence in advice.sentences)


def test_an_option_to_which_fewer_come_says_so():
    phone = "  Call instead: {set: {arrivals.scale: 0.8}}\n"
    run = made_run(TODAY + phone, {"Call instead": {"visits_per_day": (-60, 1), IN_TIME: (0.08, 0.001)}})
    assert recommend_option(run).sentences[-1] == "But 60 fewer customers come a day."
    assert [row[1] for row in build_headline_table(run).rows] == ["300", "240"]
    assert (
        describe_basis(run, "Call instead")[0]
        == "10 simulations of 28 days; options differ in how many customers come"
    )


def test_visits_are_not_called_customers_where_some_come_again():
    again = {"contacts_per_case": (1.2, 0.01), "visits_per_day": (60, 1)}
    run = made_run(
        TODAY + FIFTH + WINDOW,
        {
            "Today": {"contacts_per_case": (1, 0)},
            "Fifth teller": again,
            "Open window": {"contacts_per_case": (1, 0), "visits_per_day": (-30, 1)},
        },
    )
    assert [row[1] for row in build_headline_table(run).rows] == ["300", "", "270"]


def test_a_closed_day_is_a_day_saved():
    """The pay of the other days is not shared among fewer, and they are those of the baseline."""
    closes = "  Close on sundays: {set: {hours.sun: closed}}\n"
    run = made_run(TODAY + closes, {})
    assert [len(option.days) for option in run.scenario.options] == [28, 24]
    assert build_headline_table(run).rows[1][-1] == "−999"


def test_who_does_not_join_the_line_is_not_served():
    run = made_run(
        TODAY + FIFTH, {"Fifth teller": {"balked_fraction": (0.2, 0), "served_fraction": (0.7, 0)}}
    )
    assert build_headline_table(run).head[2] == "served\n%"


def test_an_option_without_effect_on_the_simulated_days_is_told_with_them():
    later = "  Ill in May: {set: {staff.tellers.absent: {2027-05-03: 1}}}\n"
    assert advice(later, {}, months=0).endswith(
        "Ill in May changes nothing on the simulated days, 2027-01-04 to 2027-01-31."
    )


def test_a_change_for_one_kind_of_day_is_judged_by_that_day():
    late, other = (f"day/{name}/{IN_TIME}" for name in ("payday", "other days"))
    change = {late: (0.09, 0.001), other: (0, 0), "staff_cost_per_day": (10, 0)}
    text = advice(FIFTH, {"Fifth teller": change}, months=0)
    assert text.startswith("Fifth teller: for 10 CNY a day, on payday, 9% are served within 10 min, not 0%.")
    assert advice(FIFTH, {"Fifth teller": change | {late: (0.02, 0.001)}}, months=0).startswith("Keep Today")
    # Nine in a hundred more, which may be chance.
    text = advice(FIFTH, {"Fifth teller": change | {late: (0.09, 0.15)}}, months=0)
    assert text.startswith("Fifth teller may help: for 10 CNY a day, on payday, 9% are served within")
    assert "−2 to +20 percentage points" in text


@pytest.mark.parametrize("replications", [3, 10])
def test_a_cost_that_does_not_vary_is_told_however_few_the_runs(replications):
    saves = {"Fifth teller": {"staff_cost_per_day": (-170, 0)}}
    table = build_headline_table(made_run(TODAY + FIFTH, saves, replications=replications))
    assert table.rows[1][-1] == "−170"


def test_named_days_that_were_not_simulated_are_told():
    run = made_run("  Today: {set: {days.payday: 2027-05-15}}\n", {})
    assert "payday" in describe_basis(run, None)[-1]


@pytest.mark.parametrize("months", [0, 12])
def test_an_answer_says_who_stays_away_beside_another_recommendation(months):
    closes = "  Close on fridays: {set: {hours.fri: closed, behaviour.choosing.another_time: 0.5}}\n"
    change = {"Fifth teller": PAYS | {IN_TIME: (0.1, 0.001)}, "Close on fridays": {WORTH: (-30_000, 500)}}
    assert (
        "320 customers a week would find it closed. Of these, 160 come at another time and 160 stay away"
        in (advice(FIFTH + closes, change, months=months))
    )


def test_an_answer_without_worlds_says_which_numbers_nobody_measured() -> None:
    options, line = "  Today: {}\n", "assumed, not measured"
    assert (
        describe_basis(made_run(options, {}), None)[1]
        == f"{line}: how many customers come and how long a service takes"
    )
    measured = "  Today: {set: {assumed: []}}\n"
    assert line not in " ".join(describe_basis(made_run(measured, {}), None))
    # In a market each replication draws them.
    assert line not in " ".join(describe_basis(made_run(options, {}, months=12), None))


def test_an_answer_says_where_who_waits_at_midnight_is_forgotten() -> None:
    counter = "service: {gamma: {mean: 4 min, cv: 0.7}}"
    with_later_contacts = SMALL_MAP.replace("open: 09:00, close: 10:00", "open: 00:00, close: 24:00").replace(
        counter, f"{counter}, next: [{{to: counter, after: 1 day, probability: 0.1}}, {{to: leave}}]"
    )
    rest = "days: 1\nreplications: 2\nset: {arrivals.per_hour: 1}\n"
    forgetful = parse_scenario(small_scenario(rest, with_later_contacts), "s.yaml")
    assert any("each day begins with nobody inside" in str(warning) for warning in forgetful.warnings)
    said = "each day begins with nobody inside: waits after midnight are too short"
    assert said in describe_basis(run(forgetful, jobs=1, progress=None), None)
