"""The severity of an event, and its first viewers."""

from __future__ import annotations

import numpy as np
import polars as pl
import pytest
from tests.support.market.small_markets import make_state
from tests.support.market.small_town import simulate, simulate_months, town

import journeysim
from journeysim.answer.recommendation import collect_answer_notes
from journeysim.market.customers.shock import fading_shock, shock_customers

LEAK = {"date": "2027-01-10", "story": "bad"}


def leak(**keys):
    return {"market.events.Leak": LEAK | keys}


def read(run, option, metric, scope="all", name=""):
    return run.metrics.filter(option=option, metric=metric, scope=scope, name=name, month=0)["value"].item()


def list_viewers(run, option):
    return run.stories.filter(option=option, event="Leak", month=1)["recipient"].sort().to_list()


def test_a_shock_hits_the_banks_own_listeners_once_and_halves_in_three_months():
    state = make_state([0, 0, 1])
    state.satisfaction[:] = 0.2
    shock_customers(state, np.array([0, 0, 2]), 0, -1, 0.5)
    assert state.satisfaction == pytest.approx([-0.4, 0.2, 0.2])
    for _ in range(3):
        with fading_shock(state):
            assert state.satisfaction == pytest.approx([0.2] * 3)
    assert state.satisfaction == pytest.approx([-0.1, 0.2, 0.2])


class Gossip(journeysim.MarketRules):
    def spread(self, month):
        return month.first_hand()


@pytest.mark.slow
@pytest.mark.parametrize("model", ["cascade", "threshold", "well_mixed", "none", "custom"])
def test_a_grave_event_loses_customers_under_its_own_reason(model):
    options = {"Today": {}, "Mild": leak(reach=400), "Grave": leak(reach=400, severity=1)}
    scenario = town(options, word_of_mouth={"model": model.replace("custom", "none")})
    run = simulate_months(scenario, rules=Gossip() if model == "custom" else None)
    extra = read(run, "Grave", "lost") - read(run, "Mild", "lost")
    assert extra > 0.01 * 140
    assert read(run, "Grave", "lost", "reason", "bad_news") == pytest.approx(extra, rel=0.3)
    by_reason = run.metrics.filter(option="Grave", scope="reason", metric="lost", month=0)
    assert by_reason["value"].sum() == pytest.approx(read(run, "Grave", "lost"))
    assert (
        read(run, "Grave", "customers_by_word_of_mouth") < read(run, "Mild", "customers_by_word_of_mouth") - 1
    )
    assert run.metrics.filter(name="bad_news")["option"].unique().to_list() == ["Grave"]


@pytest.mark.slow
@pytest.mark.parametrize("effect", [0, 0.8, 1.6])
def test_the_share_of_switchers_due_to_news_follows_from_the_shock_alone(effect):
    settings = {
        "set": {"behaviour.churn.satisfaction_effect": effect, "behaviour.churn.pull_if_satisfied": 0}
    }
    run = simulate_months(town({"Today": {}, "Grave": leak(reach=400, severity=0.2)}, settings=settings))
    first = run.months.filter(month=1)
    lost = dict(first.filter(option="Grave", scope="reason", metric="lost").select("name", "value").rows())
    switchers = sum(lost.values()) - lost["died"] - lost["moved"]
    satisfaction = first.filter(option="Today", scope="all", metric="satisfaction_mean")["value"].item()
    assert lost["bad_news"] / switchers == pytest.approx(
        1 - np.exp(-0.8 * 0.2 * (1 + satisfaction)), rel=0.25
    )


@pytest.mark.slow
def test_retold_news_shocks_later_listeners_and_good_or_rival_news_loses_nobody():
    options = {
        "Today": {},
        "Seen": leak(reach=20, severity=1),
        "Retold": leak(reach=20, severity=1, retold=1),
        "Rival": leak(reach=400, severity=1, bank="Rival A"),
        "Good": leak(reach=400, severity=1, story="good"),
    }
    run = simulate_months(town(options))
    news = {name: read(run, name, "lost", "reason", "bad_news") for name in list(options)[1:]}
    assert news["Rival"] == news["Good"] == 0 < 3 * news["Seen"] < news["Retold"]
    for name in ("Rival", "Good"):
        assert read(run, name, "customers_end") > read(run, "Today", "customers_end")


@pytest.mark.slow
def test_leavers_are_labelled_and_only_mild_events_are_noted():
    apology = {"market.events.Apology": LEAK | {"story": "good", "reach": 5}}
    run = simulate(town({"Today": {}, "Grave": leak(reach=400, severity=1) | apology}, churn_per_year=0.5))
    assert run.customers.filter(reason="bad_news")["option"].unique().to_list() == ["Grave"]
    (note,) = (each for each in collect_answer_notes(run) if "mild story" in each)
    assert note.startswith("Apology: ")


@pytest.mark.slow
@pytest.mark.parametrize("name", [lambda n: n, lambda n: 1000 - 7 * n, lambda n: f"p{n}"])
def test_news_starts_at_the_listed_or_best_connected_nodes(name):
    ties = [(n, n + 1) for n in range(59)] + [(hub, n) for hub in (9, 30) for n in range(40, 60)]
    network = pl.DataFrame([(name(a), name(b)) for a, b in ties], schema=["source", "target"], orient="row")
    chosen = [name(n) for n in (3, 17, 42)]
    options = {
        "Listed": leak(first_viewers=[*chosen, chosen[0]], reach=50),
        "Hubs": leak(first_viewers="best_connected", reach=2),
    }
    run = simulate_months(town({"Today": {}, **options}, customers=None, network=network))
    assert list_viewers(run, "Listed") == sorted(chosen)
    assert list_viewers(run, "Hubs") == sorted([name(9), name(30)])


@pytest.mark.slow
def test_news_starts_in_a_segment_or_at_numbered_people():
    options = {
        "Some": leak(first_viewers="young", reach=30),
        "All": leak(first_viewers="young", reach=400),
        "Listed": leak(first_viewers=[399, 0]),
    }
    run = simulate_months(town({"Today": {}, **options}))
    some, everybody = set(list_viewers(run, "Some")), set(list_viewers(run, "All"))
    assert len(some) == 30
    assert some < everybody
    assert set(run.customers.filter(pl.col("person").is_in(everybody))["segment"]) == {"young"}
    assert list_viewers(run, "Listed") == [0, 399]


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ({}, "reach is required"),
        ({"first_viewers": "young"}, "reach is required"),
        ({"reach": [3, 17]}, "under first_viewers"),
        ({"first_viewers": [3, 400]}, "numbered from 0 to 399"),
        ({"first_viewers": "yuong", "reach": 5}, "young, old, best_connected"),
        ({"first_viewers": 3}, "a list of node ids"),
        ({"reach": 5, "severity": 2}, "severity"),
    ],
)
def test_bad_events_are_refused(keys, message):
    with pytest.raises(journeysim.InputError, match=message):
        town({"Today": {}, "Leak": leak(**keys)})


@pytest.mark.parametrize(("reach", "is_warned"), [(30, False), (390, True)])
def test_a_reach_beyond_the_segment_gives_a_warning(reach, is_warned):
    scenario = town({"Today": {}, "Leak": leak(first_viewers="young", reach=reach)})
    assert any("everybody in segment young" in str(each) for each in scenario.warnings) == is_warned
