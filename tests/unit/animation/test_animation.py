"""The animation of a journey: its page in a browser, its command, and the lessons that play it."""

import re
import webbrowser
from datetime import datetime, timedelta
from html import unescape
from itertools import pairwise

import polars as pl
import pytest
import yaml
from tests.support.commands import journeysim as run_command
from tests.support.pages.trainer_page import go_to, wait_for_frames

import journeysim
from journeysim.pages.server import PageServer
from journeysim.teach import LessonPage, load_lessons
from journeysim.utils.tones import GOOD_COLOUR

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")]

PERMITS = """
scenario: Permits
days: 20
replications: 4
journey:
  journey: Permit <b>office
  hours: {mon-fri: 09:00-12:00}
  arrivals: 8 per day
  staff: {clerks: 2}
  outcomes: {granted: {kind: success}, refused: {kind: loss}}
  touchpoints:
    Apply:
      served_by: clerks
      service_time: 5 min
      next: {to: "Collect {it}", after: 6 days, patience: 9 days, acceptable_wait: 3 days}
    "Collect {it}":
      served_by: clerks
      service_time: 5 min
      next: [{to: leave, outcome: refused, probability: 20%}, {to: leave, outcome: granted}]
options:
  Today: {}
  Fast: {set: {"touchpoints.Apply.next.Collect {it}.after": 1 day}}
"""
COUNTER = {
    "journey": "Counter",
    "hours": {"mon-fri": "09:00-11:00"},
    "arrivals": "40 per day",
    "patience": "10 min",
    "staff": {"tellers": 1},
    "touchpoints": {"Counter": {"served_by": "tellers", "service_time": "4 min"}},
}
TIME = "journeysim.player.time"
FACES = "journeysim.player.locateFaces()"
SPOTS = f"{FACES}.map(({{x, y}}) => [x, y])"


@pytest.fixture(scope="module")
def permits():
    return journeysim.run(yaml.safe_load(PERMITS), jobs=1, progress=None)


@pytest.fixture(scope="module")
def counter():
    options = {"Today": {}, "Two": {"staff.tellers.count": 2}}
    return journeysim.run(COUNTER, options=options, days=3, replications=4, jobs=1, progress=None)


@pytest.fixture(scope="module")
def crowded():
    """A journey that loses customers in two ways at each of its steps, and in the waits between them."""
    refusal = {"to": "leave", "outcome": "referred to another office", "probability": "10%"}
    steps = {
        f"S{n}": {
            "served_by": "clerks",
            "service_time": "4 min",
            "next": [refusal, {"to": f"S{n + 1}", "after": "1 day", "patience": "15 days"}],
        }
        for n in range(8)
    }
    outcomes = {
        "outcomes": {refusal["outcome"]: {"kind": "loss"}},
        "patience": "5 min",
        "staff": {"clerks": 4},
    }
    return journeysim.run(
        COUNTER | outcomes | {"touchpoints": steps | {"S8": {}}}, days=10, replications=1, jobs=1
    )


@pytest.fixture(scope="module")
def files(permits, counter, tmp_path_factory):
    folder = tmp_path_factory.mktemp("animation")
    runs = {"permits": permits, "counter": counter}
    return {
        name: journeysim.animate(run).save(folder / f"{name}.html").as_uri() for name, run in runs.items()
    }


@pytest.fixture
def show(opened):
    """Yield a function that opens a page, and check that it has no errors and loads nothing else."""
    pages = []

    def open_page(address, *size, **settings):
        pages.append(opened(address, *size, **{"reduced_motion": "reduce", **settings}))
        return pages[-1]

    yield open_page
    for page in pages:
        assert (page.said, page.asked[1:]) == ([], [])
        page.context.close()


def read_totals(page, key):
    return [int(text) for text in page.locator(f".total.{key} b").all_inner_texts()]


def read_cases(page, run):
    """Return the cases of the day or days that the page says it shows."""
    note = page.locator("#note").inner_text()
    days = re.findall(r"\d{4}-\d\d-\d\d", note)
    replication = int(re.search(r"in simulation (\d+) of 4", note)[1]) - 1
    day = pl.col("start").dt.date().cast(pl.String)
    return run.cases.filter(day >= days[0], day <= days[-1], replication=replication)


def test_totals_of_a_day_are_those_of_the_record_beside_the_averages_of_the_run(show, files, counter):
    page = show(files["counter"])
    page.keyboard.press("End")
    cases = [read_cases(page, counter).filter(option=option) for option in counter]
    assert read_totals(page, "gave_up") == [each.filter(outcome="unserved").height for each in cases]
    assert read_totals(page, "bad") == [each.filter(pl.col("last_score") < 0).height for each in cases]
    assert read_totals(page, "gave_up")[0] > read_totals(page, "gave_up")[1]
    averages = [f"average {1 - counter[option]['good_visits_fraction']:.0%}" for option in counter]
    assert page.locator(".total.bad .average").all_inner_texts() == averages
    assert re.fullmatch(r"11:\d\d", page.locator("#clock").inner_text())


def test_faces_in_a_wait_are_as_many_as_its_count(show, files):
    page = show(files["permits"])
    assert re.fullmatch(r"Day \d+", page.locator("#clock").inner_text())
    assert page.locator("#context").inner_text().startswith("Permit <b>office")
    in_wait = page.evaluate(
        """() => {
            const { player } = journeysim;
            const { x, width } = player.animation.columns.find((each) => each.is_focus);
            return player.crowds.map((crowd) =>
                crowd.listFaces(player.time).filter(({ spot }) => spot[0] > x && spot[0] < x + width).length);
        }"""
    )
    assert [int(text) for text in page.locator(".waiting b").all_inner_texts()] == in_wait
    assert in_wait[0] > in_wait[1] > 0
    spots = page.evaluate(SPOTS)
    assert len({tuple(each) for each in spots}) == len(spots)


def test_a_paused_page_shows_exactly_those_in_the_queue_and_at_the_desks(show, tmp_path):
    needs = {"cash": {"share": 0.7, "start": "Counter"}, "bill": {"share": 0.3, "start": "Counter"}}
    run = journeysim.run(COUNTER | {"needs": needs}, days=1, replications=1, jobs=1)
    page = show(journeysim.animate(run).save(tmp_path / "a.html").as_uri(), reduced_motion="no-preference")
    page.keyboard.press(" ")
    start = datetime.fromisoformat(page.evaluate("journeysim.player.animation.start"))
    count = """(time) => {
        const { player, seek } = journeysim;
        seek(time);
        const xs = player.placeFaces(0).map(({ spot }) => spot[0]);
        const { columns } = player.animation;
        const faces = columns.map(({ x, width }) => xs.filter((at) => at > x && at < x + width));
        return [Number(player.panels[0].present.textContent), ...faces.map(({ length }) => length)];
    }"""
    for second in range(300, 7200, 300):
        now = start + timedelta(seconds=second + 0.999)  # the page counts whole seconds
        present = run.timeline.filter(pl.col("start") <= now, pl.col("end") > now)
        waiting = present.filter(kind="queue").height
        served = present.filter(pl.col("kind") != "queue", need="cash").height
        assert page.evaluate(count, second) == [waiting, waiting, served, 0]


def test_playback_starts_at_the_rush_and_ends_on_the_result(show, files, counter):
    page = show(files["counter"])
    assert int(page.locator(".waiting b").first.inner_text()) >= 3
    assert not page.locator(".result").is_visible()
    page.keyboard.press("End")
    bad = [f"{100 - 100 * counter[option]['good_visits_fraction']:.0f}" for option in counter]
    assert page.locator(".result b.bad:visible").all_inner_texts() == bad


def test_counts_of_losses_do_not_collide(show, crowded, tmp_path):
    page = show(journeysim.animate(crowded, language="zh").save(tmp_path / "a.html").as_uri(), 390, 800)
    page.keyboard.press("End")
    boxes = page.locator(".exit:visible").evaluate_all(
        "all => all.map((each) => each.getBoundingClientRect().toJSON())"
    )
    assert len(boxes) >= 16
    assert all(one["right"] <= other["left"] for one, other in pairwise(boxes))


def test_cases_of_the_warm_up_are_there_from_the_start(show, files):
    page = show(files["permits"])
    page.keyboard.press("Home")
    assert int(page.locator(".waiting b").first.inner_text()) > 10
    assert read_totals(page, "finished") == [0, 0]


def test_keyboard_plays_pauses_scrubs_and_changes_the_speed(show, files):
    page = show(files["permits"], reduced_motion="no-preference")
    page.wait_for_function(f"() => {TIME} > 0")
    page.keyboard.press(" ")
    time, spots = page.evaluate(TIME), page.evaluate(SPOTS)
    wait_for_frames(page)
    assert page.evaluate(TIME) == time
    page.keyboard.press("ArrowRight")
    assert page.evaluate(TIME) == pytest.approx(time + 86400)
    assert page.evaluate(SPOTS) != spots
    page.evaluate(f"journeysim.seek({time})")
    assert page.evaluate(SPOTS) == spots
    page.keyboard.press("+")
    assert page.get_by_label("Playback speed").input_value() == "2"
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    page.wait_for_function(f"() => {TIME} > {time}")


def test_with_reduced_motion_nothing_moves_by_itself_and_nobody_walks(show, files):
    page = show(files["permits"])
    time = page.evaluate(TIME)
    wait_for_frames(page)
    assert page.evaluate(TIME) == time > 0
    page.keyboard.press("End")
    faces = "journeysim.player.crowds.flatMap((crowd) => crowd.listFaces(journeysim.player.time))"
    assert set(page.evaluate(f"{faces}.map((face) => face.opacity)")) == {1}


def test_click_shows_the_same_customer_under_both_options(show, files, counter):
    page = show(files["counter"])
    face = page.evaluate(FACES)[0]
    page.mouse.click(face["x"], face["y"])
    assert page.locator(".totals-heading").inner_text() == f"Customer {face['id'] + 1}"
    cases = read_cases(page, counter)
    case_id = cases.filter(option="Today").sort("start")["case_id"][face["id"]]
    expected = cases.filter(case_id=case_id)["duration_min"].to_list()
    shown = [re.search(r"after ([\d.]+) min", each)[1] for each in page.locator(".summary").all_inner_texts()]
    assert [*map(float, shown)] == pytest.approx(expected, abs=0.5)
    assert page.locator(".trail li:first-child:visible").count() == 2
    page.keyboard.press("Escape")
    assert page.locator(".trail li").count() == 0
    page.keyboard.press("c")
    assert "Counter" in page.get_by_role("status").inner_text()


@pytest.mark.parametrize("size", [(1280, 720), (1024, 768), (390, 800)])
def test_page_fits_the_window(show, files, size):
    page = show(files["permits"], *size)
    width, height = page.evaluate(
        "[document.documentElement.scrollWidth, document.documentElement.scrollHeight]"
    )
    assert width == size[0]
    assert height == size[1] or size[0] < size[1]


def test_notebook_shows_the_page_in_a_frame(counter):
    animation = journeysim.animate(counter, "Today", language="zh")
    assert (
        unescape(re.fullmatch(r'<iframe .*? srcdoc="([^"]*)"></iframe>', animation._repr_html_())[1])
        == animation.html
    )
    assert animation.headline.startswith("平均")
    assert '"title":"Two"' not in animation.html


def test_command_saves_or_serves_a_saved_run(counter, tmp_path, monkeypatch):
    counter.save(tmp_path / "saved")
    done = run_command("animate", "saved", "--option", "Two", "-o", "page.html", folder=tmp_path)
    assert done.returncode == 0, done.stderr
    assert done.stdout.startswith("On average, ")
    served = []
    monkeypatch.setattr(webbrowser, "open", lambda _address: None)
    monkeypatch.setattr(PageServer, "serve_forever", lambda server: served.append(server.page))
    assert run_command("animate", "saved", folder=tmp_path).returncode == 0
    assert served == [(tmp_path / "page.html").read_bytes()]


@pytest.mark.parametrize(("flag", "hint"), [("--option", "Third investigator"), ("--need", "claim")])
def test_unknown_name_is_refused_before_simulating(tmp_path, monkeypatch, flag, hint):
    monkeypatch.setattr("journeysim.answer.finished_run.run_scenario", None)
    done = run_command("animate", "clear-the-backlog", flag, "claims", folder=tmp_path)
    assert done.returncode == 2
    assert hint in done.stderr.rpartition("hint")[2]


def test_lesson_about_several_visits_plays_the_journey_and_hides_its_answer_until_the_end(show, tmp_path):
    (tmp_path / "permits.yaml").write_text(PERMITS, encoding="utf-8")
    html = LessonPage(load_lessons(tmp_path / "permits.yaml")).build_document().render_html()
    (tmp_path / "lesson.html").write_text(html, encoding="utf-8")
    page = show((tmp_path / "lesson.html").as_uri())
    assert re.match(r"Fast\. Today \d+ of 100 gives? up on the way", page.locator("#message").inner_text())
    assert (
        page.locator("#change").inner_text()
        == "Delay from Apply to Collect {it} shortened from 6 days to 1 day."
    )
    assert "1–4" in page.locator("#aside").inner_text()
    assert page.locator("#journey text", has_text="Collect {it}").first.is_visible()
    go_to(page, "watch")
    page.wait_for_function("() => journeysim.state.time > 0")
    assert page.locator("#journey .average:visible").count() == 0
    go_to(page, "reveal")
    wait_for_frames(page)
    colour = page.evaluate("getComputedStyle(document.body).getPropertyValue('--asked')")
    assert colour == GOOD_COLOUR
    now, before = re.findall(r"\d+", page.locator("#message").inner_text())[:3:2]
    assert f"✓ about {now}" in page.locator("#guesses .right").inner_text()
    assert page.locator(".total.gave_up .average").all_inner_texts() == [
        f"average {before}%",
        f"average {now}%",
    ]
    assert read_totals(page, "gave_up")[0] > read_totals(page, "gave_up")[1]
    go_to(page, "person")
    assert page.locator(".trail li:first-child:visible").count() == 2
    go_to(page, "later")
    assert len(page.evaluate("journeysim.quiz()")) == 1


def test_staff_are_busy_while_they_serve_and_never_free_before_a_queue(show, files):
    moments = show(files["counter"]).evaluate(
        """() => Array.from({length: 70}, (_, i) => {
            journeysim.seek(100 * i);
            return journeysim.player.crowds.map((crowd, band) => [
                ...crowd.count(100 * i).columns.slice(0, 2).map(({present}) => present),
                journeysim.player.panels[band].staffing[1].textContent,
            ]);
        })"""
    )
    for tellers, course in enumerate(zip(*moments, strict=True), start=1):
        assert {served for _waiting, served, _label in course} == {*range(tellers + 1)}
        for waiting, served, label in course:
            assert label == f"{served} of {tellers} busy"
            assert served == tellers or not waiting
