"""The town shows the run's own numbers, and real people of one replication."""

import io
from dataclasses import replace
from math import ceil

import numpy as np
import polars as pl
import pytest
import yaml
from matplotlib.figure import Figure
from PIL import Image
from tests.support import commands

import journeysim
from journeysim.answer.estimates.gain_sources import KEPT, WON, CustomerGain, split_customers
from journeysim.answer.traces import replay_options
from journeysim.errors import InputError
from journeysim.report.figures.board import open_board
from journeysim.report.town import story
from journeysim.report.town.film import film_town
from journeysim.report.town.layout import Layout, find_times
from journeysim.report.town.picture import Painter, plot_town
from journeysim.report.town.story import JOIN, LEAVE, check_town, choose_replication, read_town
from journeysim.report.town.wording import describe_cause, describe_town, write_title
from journeysim.scenario.loading.scenario_loader import load_scenario

pytestmark = pytest.mark.slow

SCENARIO = yaml.safe_load("""
scenario: Corner
journey:
  journey: Corner
  arrivals: {"09:00-12:00": 5 per hour, "12:00-13:00": 20 per hour, "13:00-17:00": 5 per hour}
  patience: 15 min
  margin_per_year: 300
  staff: {tellers: {count: 2, cost_per_hour: 25}}
  touchpoints: {counter: {served_by: tellers, service_time: 5 min}}
start_date: 2027-01-04
replications: 3
market:
  customers: 600
  months: 2
  events: {Video: {date: 2027-02-10, story: bad, reach: 1200, severity: 0.5}}
options:
  Today: {}
  Dearer: {set: {staff.tellers.cost_per_hour: 30}}
  One off: {set: {staff.tellers.count: 1}}
""")
NAMES = ("Today", "One off")


@pytest.fixture(scope="module")
def run():
    return journeysim.run(load_scenario(SCENARIO), jobs=1, steps=False)


@pytest.fixture(scope="module")
def town(run):
    return read_town(run, "One off")


def get_mean(run, option, metric):
    return run.summary.filter(option=option, scope="all", metric=metric, month=0)["mean"].item()


def test_counts_are_the_answers_and_add_up(run, town):
    card = town.ranking.card
    gains = split_customers(card, card.others[1])
    leave, join = town.sides[0].flows[:, -1]
    assert gains[KEPT].number < 0
    assert town.gaps[:, -1].tolist() == [-gains[KEPT].number, gains[WON].number]
    assert leave == round(600 * (1 - get_mean(run, "Today", "retained_fraction")))
    assert 600 - leave + join == round(get_mean(run, "Today", "customers_end"))
    assert f"One off: {town.gaps[LEAVE, -1] - town.gaps[JOIN, -1]} fewer customers" in write_title(town)
    assert f"bad stories heard in 2 months: {get_mean(run, 'Today', 'told_bad'):,.0f} → " in describe_town(
        town
    )


def test_replay_has_the_runs_opinions_and_stories(run, town):
    rows = run.metrics.filter(pl.col("month") > 0, scope="all", replication=choose_replication(run, NAMES))
    for side in town.sides:
        own = rows.filter(option=side.name).sort("month")
        assert side.opinions[1:].mean(axis=1) == pytest.approx(
            own.filter(metric="heard_mean")["value"], abs=1e-5
        )
        told = side.hearings.filter(pl.col("teller") >= 0, sign=-1)
        assert told.height == own.filter(metric="told_bad")["value"].sum()
    assert np.array_equal(town.sides[0].opinions[0], town.sides[1].opinions[0])


def test_faces_are_real_tellers_with_their_listeners(town):
    for side, tellings in zip(town.sides, Layout(town).sample_tellings(100), strict=True):
        real = {*side.hearings.select("month", "sign", "teller", "listener").iter_rows()}
        assert {each.is_media for each in tellings} == {False, True}
        for time, sign, is_media, teller, listeners in tellings:
            assert {(ceil(time), sign, -1 if is_media else teller, each) for each in listeners} <= real


def test_news_in_both_towns_colours_the_houses(town):
    start, _, after_news = town.sides[0].opinions.mean(axis=1)
    assert after_news < start
    assert Layout(town).average_opinions(0, 2).mean() == pytest.approx(after_news - start, rel=0.05)


def test_without_news_the_houses_are_compared_with_the_baseline_at_the_same_time(town, monkeypatch):
    def read_key():
        with open_board(None) as (_figure, board):
            Painter(town, board).paint_stage()
            return " ".join(each.get_text() for each in board.axes.texts)

    assert "did at the start" in read_key()
    monkeypatch.setattr(story.Town, "has_baseline_news", False)
    assert "usually do" in read_key()
    layout = Layout(town)
    for now in (0, 1.5, 2):
        assert layout.average_opinions(0, now)[layout.house].mean() == pytest.approx(0, abs=1e-6)
    assert layout.average_opinions(1, 2)[layout.house].mean() < 0


def test_sign_shows_the_peak(town):
    assert [row.key.name[:2] for row in town.times] == ["", "12"]


def test_option_without_effect_looks_the_same_and_replays_two_options(run, monkeypatch):
    replayed = {}
    monkeypatch.setattr(
        story, "replay_options", lambda *given: replayed.update(replay_options(*given)) or replayed
    )
    town = read_town(run, "Dearer")
    before, after = Layout(town).sample_tellings(100)
    assert [*replayed] == ["Today", "Dearer"]
    assert before == after
    assert write_title(town).startswith("Dearer: just as many customers after 2 months, and it has a")


def test_uncertain_result_says_so(town):
    assert "months, but this may be chance" in write_title(replace(town, is_clear=False))


@pytest.mark.parametrize(
    ("gain", "cause"),
    [
        (CustomerGain(-68, -7, True), "7 of them through word of mouth"),
        (CustomerGain(10, 12, True), "all through word of mouth"),
        (CustomerGain(10, -2, True), "not through word of mouth"),
        (CustomerGain(10, 5, False), "this may be chance"),
    ],
)
def test_cause(gain, cause):
    assert describe_cause(gain) == cause


def test_no_mark_falls_in_a_quiet_month():
    assert np.ceil(find_times(np.array([0, 5, 5, 10]), 1)).tolist() == [1]


def test_film_plays_once_and_ends_on_the_still(run):
    film = film_town(run, "One off")
    gif, still = Image.open(io.BytesIO(film.gif)), Image.open(io.BytesIO(film.png))
    assert "loop" not in gif.info
    assert (gif.size, gif.n_frames) == ((1280, 720), 17)
    gif.seek(16)
    assert np.abs(np.asarray(gif.convert("RGB"), float) - np.asarray(still)).mean() < 3
    assert film.description.startswith(film.title)


def test_still_in_chinese_on_given_axes(run):
    axes = Figure().add_subplot()
    assert plot_town(run, "One off", axes, "zh") is axes.figure
    assert "One off：2 个月后客户少" in "".join(text.get_text() for text in axes.texts)


def test_baseline_has_no_town(run):
    with pytest.raises(InputError, match="for example Dearer"):
        check_town(run.scenario, "Today")


@pytest.mark.parametrize(
    ("missing", "hint"), [("market", "add a market"), ("options", "add one under options")]
)
def test_command_says_what_to_add(tmp_path, missing, hint):
    document = SCENARIO | {"options": {"Today": {}, "Dearer": SCENARIO["options"]["Dearer"]}}
    path = tmp_path / "corner.yaml"
    path.write_text(yaml.safe_dump({key: each for key, each in document.items() if key != missing}))
    result = commands.journeysim("animate", str(path), "-o", str(tmp_path / "town.gif"))
    assert result.returncode == 2
    assert hint in result.stderr
