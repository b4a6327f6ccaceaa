"""The tables stories, network and customers, which are built by replaying a run."""

from __future__ import annotations

from dataclasses import replace

import networkx as nx
import numpy as np
import polars as pl
import pytest
from polars.testing import assert_frame_equal
from tests.support.earlier_runs import open_as_of
from tests.support.market.small_town import BRANCH, VIDEO, simulate, town

import journeysim
from journeysim import InputError, report
from journeysim.answer import traces

pytestmark = pytest.mark.rough_npv

OPTIONS = {"Today": {}, "Video": VIDEO}
GRAPH = nx.relabel_nodes(nx.watts_strogatz_graph(400, 8, 0.1, seed=1), lambda node: f"C{node}")
STORY = ["option", "story"]


class EveryOtherListener(journeysim.MarketRules):
    def spread(self, month):
        told = month.first_hand()
        keep = month.uniform("listens", told.recipient, told.story) < 0.5
        return journeysim.Exposures(told.story[keep], told.recipient[keep], told.strong[keep])


def to_serial_numbers(table):
    """Return a table as a reopened run gives it, with the rank of each id in its place."""
    ids = [
        name
        for name in table.columns
        if table[name].dtype == pl.String and table[name].drop_nulls().is_in([*GRAPH]).any()
    ]
    return table.with_columns(
        pl.col(ids).replace_strict(sorted(GRAPH), range(len(GRAPH)), return_dtype=pl.Int64)
    )


@pytest.fixture(scope="module")
def saved_run(tmp_path_factory):
    scenario = town(OPTIONS, network=GRAPH, replications=2)
    return simulate(scenario, steps=True, out=tmp_path_factory.mktemp("runs"))


@pytest.mark.slow
@pytest.mark.parametrize("model", ["cascade", "threshold", "well_mixed"])
def test_every_sender_had_the_experience_or_heard_the_story_one_hop_earlier(model):
    video = {"market.events.Video": VIDEO["market.events.Video"] | {"reach": 60}}
    settings = {"set": {"behaviour.word_of_mouth.relay": 0.5, **video}}
    run = simulate(town(network=GRAPH, word_of_mouth={"model": model}, settings=settings), steps=True)
    told = run.stories.drop_nulls("sender")
    heard = run.stories.select(*STORY, sender="recipient", depth=pl.col("depth") + 1, since="month")
    # Stories from the warm-up were first heard before the table starts.
    begun = run.stories.filter(depth=1).select(STORY)
    retold = told.filter(pl.col("depth") > 1).join(begun, on=STORY, how="semi").with_row_index()
    explained = retold.join(heard, on=[*STORY, "sender", "depth"]).filter(pl.col("since") <= pl.col("month"))
    assert explained["index"].n_unique() == retold.height > 20
    first = told.filter(depth=1, bank="ours").select("month", "sender")
    visitors = run.visits.select(month=pl.col("date").dt.month().cast(pl.Int64), sender="node_id")
    assert first.height > 20
    assert first.join(visitors, on=["month", "sender"], how="anti").is_empty()
    assert told.filter(depth=1).group_by("story").agg(pl.col("sender").n_unique())["sender"].max() == 1
    assert (told["sender"] != told["recipient"]).all()
    assert told.filter(event="Video")["story"].n_unique() == 1
    if model != "well_mixed":
        assert all(
            GRAPH.has_edge(*pair) for pair in told.filter("strong").select("sender", "recipient").rows()
        )


@pytest.mark.slow
def test_without_a_model_only_direct_event_exposures_occur():
    stories = simulate(town(OPTIONS, word_of_mouth={"model": "none"})).stories
    assert stories.select("option", "event", "sender").rows() == [("Video", "Video", None)] * 5
    assert simulate(town(word_of_mouth={"model": "none"})).stories.schema == stories.schema


@pytest.mark.slow
def test_rows_add_up_to_the_stored_metrics(saved_run):
    stories = saved_run.trace(1).stories.filter(bank="ours", sign=1).drop_nulls("sender")
    counted = stories.group_by("option", "month").len()
    stored = saved_run.months.filter(replication=1, metric="told_good").join(counted, on=["option", "month"])
    assert stored.height == 6
    assert (stored["value"] == stored["len"]).all()


@pytest.mark.slow
def test_story_ids_match_across_options(saved_run):
    ordinary = saved_run.stories.filter(pl.col("event").is_null(), month=1)
    assert_frame_equal(*ordinary.partition_by("option", include_key=False))


@pytest.mark.slow
def test_the_users_ids_are_in_every_table(saved_run, tmp_path):
    assert {frozenset(tie) for tie in saved_run.network.select("source", "target").rows()} == set(
        map(frozenset, GRAPH.edges)
    )
    steps = pl.read_parquet(report.export(saved_run, "parquet", tmp_path / "steps.parquet"))
    columns = saved_run.stories["recipient"], saved_run.customers["person"], saved_run.visits["node_id"]
    for column in (*columns, steps["node_id"]):
        assert set(column) <= set(GRAPH)
    for table in (saved_run.visits, saved_run.steps, steps):
        assert table["customer_id"].dtype.is_integer()
        assert table.n_unique(["customer_id", "node_id"]) == table["customer_id"].n_unique()


@pytest.mark.parametrize("ids", [(3, 5), (1000, 7), ("3", "5"), ("#1", "#2")])
@pytest.mark.slow
def test_ids_keep_their_type_and_other_people_get_unused_ones(ids):
    run = simulate(town(network=nx.Graph([(*ids, {"weight": 2.5})]), months=1))
    (tie,) = run.network.rows(named=True)
    assert ({tie["source"], tie["target"]}, tie["weight"]) == (set(ids), 2.5)
    assert run.customers.filter(pl.col("joined") <= 0)["person"].is_unique().all()


@pytest.mark.slow
def test_stories_travel_on_the_generated_network():
    run = simulate(town(replications=2, months=1))
    second = run.trace([1])
    graph = nx.from_pandas_edgelist(second.network)
    assert graph.number_of_edges() == 400 * 8
    assert all(
        graph.has_edge(*pair) for pair in second.stories.filter("strong")["sender", "recipient"].rows()
    )
    assert not run.network["target"].equals(second.network["target"])


@pytest.mark.slow
def test_runs_and_reports_do_not_replay_the_market(monkeypatch):
    monkeypatch.delattr(traces, "replay_market")
    run = simulate(town(OPTIONS))
    assert run.document
    assert run.network.height
    assert report.retention_curve(run).axes
    assert report.reputation_by_month(run).axes


@pytest.mark.slow
def test_a_reopened_run_gives_the_same_tables_and_exports_them(saved_run, tmp_path):
    reopened = journeysim.open_run(saved_run.folder)
    for name in ("stories", "network", "customers"):
        path = report.export(reopened, "parquet", table=name)
        assert path == saved_run.folder / "exports" / f"{name}.parquet"
        assert_frame_equal(pl.read_parquet(path), to_serial_numbers(getattr(saved_run, name)))
    second = pl.read_csv(report.export(saved_run, "csv", tmp_path / "s.csv", table="stories", replication=2))
    assert set(second["replication"]) == {1}
    with pytest.raises(InputError, match="a replication from 1 to 2"):
        report.export(saved_run, "csv", table="stories", replication=3)


@pytest.mark.slow
def test_a_run_of_another_version_keeps_its_steps_and_gets_new_stories(tmp_path):
    new = simulate(town(network=GRAPH, months=1), out=tmp_path / "old", steps=True)
    old = open_as_of(new.folder, 16)
    assert old.visits["customer_id"].dtype.is_integer()
    assert "node_id" not in old.visits.columns
    assert_frame_equal(old.stories, to_serial_numbers(new.stories))
    changed = replace(old, metrics=old.metrics.with_columns(pl.col("value") * 1.001))
    with pytest.warns(journeysim.InputWarning, match="new simulation"):
        assert_frame_equal(changed.stories, old.stories)


@pytest.mark.slow
def test_a_reopened_run_needs_its_custom_rules(tmp_path):
    run = simulate(town(months=1), rules=EveryOtherListener(), out=tmp_path)
    assert set(run.stories["depth"]) == {1}
    with pytest.raises(InputError, match=r"needs its custom rules, hint: .*open_run\(FOLDER, rules="):
        _ = journeysim.open_run(run.folder).stories
    assert_frame_equal(journeysim.open_run(run.folder, rules=EveryOtherListener()).stories, run.stories)
    with pytest.raises(InputError, match="gave different results"):
        _ = journeysim.open_run(run.folder, rules=journeysim.MarketRules()).stories


@pytest.mark.slow
def test_a_market_and_an_existing_replication_are_required(saved_run):
    with pytest.raises(InputError, match="only in a scenario with a market"):
        _ = simulate(journeysim.load_journey(BRANCH), replications=1).stories
    for replications in (2, [-1], [], [0.5]):
        with pytest.raises(InputError, match="replication numbers from 0 to 1"):
            saved_run.trace(replications)


@pytest.mark.slow
def test_spells_of_a_person_do_not_overlap_and_are_all_at_risk():
    settings = {"set": {"behaviour.churn.annual_rate": 0.9}}
    spells = simulate(town(months=12, settings=settings)).customers.sort("person", "joined")
    assert spells["person"].is_duplicated().any()
    assert spells.select(
        (pl.col("joined") >= pl.col("left").fill_null(99).shift().over("person")).all()
    ).item()
    assert (spells["duration"] > spells["entry"]).all()
    assert (spells["churned"] == spells["reason"].is_not_null()).all()
    assert (spells["duration"] + spells["joined"] == spells["left"].fill_null(12)).all()


@pytest.mark.slow
def test_kaplan_meier_with_delayed_entry_recovers_a_constant_hazard():
    class Constant(journeysim.MarketRules):
        def churn_hazard(self, customers):
            return np.full(customers.person.size, 0.3)

    settings = {"set": {"behaviour.churn.died": 0, "behaviour.churn.moved": 0}}
    run = simulate(town(customers=1400, months=12, replications=8, settings=settings), rules=Constant())
    entry, duration, churned = (run.customers[name].to_numpy() for name in ("entry", "duration", "churned"))
    hazards = [
        (churned & (duration == month)).sum() / ((entry < month) & (duration >= month)).sum()
        for month in range(1, 13)
    ]
    assert np.prod(1 - np.array(hazards)) == pytest.approx(np.exp(-0.3), abs=0.025)
    stayed = 1 - run.customers.filter(pl.col("joined") <= 0)["churned"].mean()
    assert stayed == pytest.approx(run["Today"]["retained_fraction"], abs=0.013)


@pytest.mark.slow
def test_tables_cap_drawn_tenures_at_60_years_and_keep_the_time_observed(monkeypatch):
    scenario = town(settings={"set": {"behaviour.churn.annual_rate": 0.03}}, customers=400)
    run = simulate(scenario)
    customers, months = run.customers, run.customer_months
    monkeypatch.setattr("journeysim.answer.records.tabulation.LIFETIME_MONTHS", 10**6)
    drawn = run.trace([0]).customers
    assert drawn["entry"].max() > 1200
    assert customers["entry"].equals(drawn["entry"].clip(upper_bound=720))
    assert (customers["duration"] - customers["entry"]).equals(drawn["duration"] - drawn["entry"])
    spells = months.group_by("spell_id", "customer_id").agg(
        entry=pl.col("start").min(), duration=pl.col("stop").max()
    )
    columns = ["customer_id", "entry", "duration"]
    assert sorted(spells[columns].rows()) == sorted(customers[columns].rows())


@pytest.mark.slow
def test_tables_keep_entered_tenures():
    run = simulate(town(tenures=[7, 300, 720]))
    assert set(run.customers.filter(pl.col("joined") <= 0)["entry"]) == {7, 300, 720}
    assert set(run.customer_months.filter(month=1)["start"]) == {7, 300, 720}
