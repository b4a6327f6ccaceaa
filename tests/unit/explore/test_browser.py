"""Browser tests of the what-if page: its figures, its controls, its layout and its colours."""

from __future__ import annotations

import io
import re
import threading

import numpy as np
import pytest
from PIL import Image
from tests.support.commands import journeysim
from tests.support.pages.explore_page import CASES_MAP, NO_MARKET_MAP, TINY_MAP, create_explorer, serve
from tests.support.pages.small_lesson import small_lesson
from tests.support.printed import read_row

from journeysim.explore.live import LivePage
from journeysim.explore.offline import build_offline_page
from journeysim.pages.server import PageServer
from journeysim.teach import LessonPage
from journeysim.utils.tones import WORSE

pytestmark = pytest.mark.slow

WINDOWS = {
    "projector": (1280, 720),
    "tablet": (1024, 768),
    "upright tablet": (768, 1024),
    "phone": (390, 844),
}
ONE_TELLER = {"staff.tellers": 1}
LONG_GROUP = "senior customer relationship and cash handling officers"

OVERFLOWING = """() => [...document.querySelectorAll(
    "body, main, #toolbar, #headline, #details, #causes, .figure, .caption, .slider p, nav button, .heading"
)].filter(node => node.checkVisibility() && (
    node.scrollWidth > node.clientWidth + 2 ||
    (node.scrollHeight > node.clientHeight + 9 && !(node.matches("main") && innerWidth < 600))
)).map(node => node.outerHTML.slice(0, 120))"""
"""Boxes whose content does not fit. Only on a phone may the stages scroll."""

# Every tick of the town's animation begins by asking whether it is playing.
WAIT_FOR_TICKS = """() => new Promise((done) => {
    let ticks = 0;
    const { isPlaying } = journeysim.state;
    Object.defineProperty(journeysim.state, "isPlaying", { get: () => (++ticks > 5 && done(), isPlaying) });
})"""
SMALLEST_FONT = """() => Math.min(...[...document.querySelectorAll(
    "h1, h2, #details, #causes, .figure, .caption"
)].map(node => parseFloat(getComputedStyle(node).fontSize)))"""

# A diamond is the only closed path, and a person the only arc.
HEIGHTS_OF_MARKS = """() => {
    const card = journeysim.cards.findLast((each) => each.isTown), [diamonds, people] = [[], []];
    let last;
    card.ctx.lineTo = (x, y) => (last = y);
    card.ctx.closePath = () => diamonds.push(last);
    card.ctx.arc = (x, y) => people.push(y);
    card.draw();
    return [diamonds, people];
}"""
TOWN_MARKS = """() => {
    const { unit, marks } = journeysim.cards.find((card) => card.isTown).town;
    return [unit, marks];
}"""

PICTURES = "canvases => canvases.map(canvas => canvas.toDataURL())"

FACE_AREAS = """canvas => {
    const { width, height } = canvas;
    const size = Math.min(width / 10, height / 4);
    const [cell, side] = [width, height].map(length => Math.floor(length / Math.round(length / size)));
    const copy = new OffscreenCanvas(width, height).getContext("2d", { willReadFrequently: true });
    copy.drawImage(canvas, 0, 0);
    return [[0, 0], [width - cell, height - side]].map(([x, y]) =>
        copy.getImageData(x, y, cell, side).data.filter((v, i) => i % 4 == 3 && v > 128).length);
}"""
"""The opaque areas of the first (unhappy) and the last (happy) face."""


@pytest.fixture(scope="module")
def explorer(tmp_path_factory):
    with create_explorer(tmp_path_factory.mktemp("browser")) as created:
        yield created


@pytest.fixture(scope="module")
def server(explorer):
    with serve(explorer) as serving:
        yield serving


@pytest.fixture
def open_page(opened):
    """Yield a function that opens a what-if page and waits for final figures, and check the console."""
    pages = []

    def open_final(address, *size, values=None, **settings):
        page = opened(address, *size, is_ours=False, **{"reduced_motion": "reduce", **settings})
        pages.append(page)
        wait_until_final(page)
        if values:
            page.evaluate("values => journeysim.request(values)", values)
            wait_until_final(page)
        return page

    yield open_final
    for page in pages:
        page.context.close()
    assert [message for page in pages for message in page.said if "net::ERR" not in message] == []


def wait_until_final(page):
    page.locator("body:not(.preliminary) #status span:not(:empty)").wait_for(timeout=120_000)


def read_figures(page, row):
    return page.locator(f"article.{row} .figure b").all_inner_texts()


def test_page_shows_the_final_figures_and_copies_a_scenario_that_gives_them(
    open_page, server, explorer, tmp_path
):
    page = open_page(server.address, values=ONE_TELLER, permissions=["clipboard-read", "clipboard-write"])
    result = explorer.evaluate(ONE_TELLER)
    fewer = round(-result.effect.customers.mean)
    doubt = {"worse": "", "uncertain": ", which may be random variation"}
    assert result.judgement.words["en"] in page.locator("#details").inner_text()
    assert page.locator("h1").inner_text() == (
        f"With tellers cut from 2 to 1, you have {fewer} fewer customers after one year"
        f"{doubt[result.judgement.effects['customers_end']]}."
    )
    assert page.locator("h2").all_inner_texts() == [
        "They wait",
        "They feel",
        "They tell others",
        "They leave",
    ]
    assert read_figures(page, "what_if")[1:3] == [
        f"{result.what_if.branch.unhappy:.0%}",
        f"{int(result.what_if.market.told_bad + 0.5):,}",
    ]
    today, what_if = (page.locator(f"article.{row}").first.bounding_box() for row in ("today", "what_if"))
    assert today["y"] + today["height"] <= what_if["y"]
    assert page.locator("#assumed").inner_text() == "380 customers (assumed)"
    assert re.search("Stories (explain|are) only", page.locator("#causes").inner_text())

    page.get_by_role("button", name="Copy as scenario").click()
    page.get_by_role("button", name="Copied").wait_for()
    (tmp_path / "copied.yaml").write_text(page.evaluate("navigator.clipboard.readText()"), encoding="utf-8")
    done = journeysim("run", "copied.yaml", "--jobs", "1", folder=tmp_path, columns=200)
    assert read_row(done.stdout, "mean wait, min") == list(result.judgement.figures["en"]["wait_mean_min"])
    before, after = map(int, read_row(done.stdout, "customers after"))
    assert before - after == int(fewer)
    usual, now = map(int, re.findall(r"(\d+)\s*original customers leave", page.inner_text("body")))
    assert result.judgement.figures["en"]["customers_kept"][1] == f"−{now - usual}"


def test_scenario_is_shown_if_the_clipboard_is_unavailable(open_page, server, explorer):
    page = open_page(server.address, values=ONE_TELLER)
    page.evaluate("() => { navigator.clipboard.writeText = () => Promise.reject(); }")
    page.locator("#copy").click()
    page.locator("dialog[open]").wait_for()
    assert page.locator("textarea").input_value() == explorer.format_scenario(ONE_TELLER)


def test_pending_npv_shows_no_amount_beside_the_finished_year(open_page, server):
    page = open_page(server.address, values=ONE_TELLER)
    headline = page.locator("h1").inner_text()
    page.evaluate("""() => {
        Object.assign(journeysim.state.snapshot, { final: false, npv_replications_done: 1 });
        journeysim.state.snapshot.effect.npv = { mean: null, low: null, high: null };
    }""")
    for _ in range(2):  # each change of language renders the page
        page.keyboard.press("l")
    assert "3-year NPV: still simulating…" in page.locator("#details").inner_text()
    assert page.locator("#status").inner_text() == "3 years: 1 of 2 simulations"
    assert page.locator("body:not(.approximate) h1").inner_text() == headline


def test_switching_the_model_shows_the_warm_up_and_preliminary_figures(open_page, tmp_path):
    with create_explorer(tmp_path) as explorer, serve(explorer) as server:
        page = open_page(server.address)
        stream, may_continue = explorer.stream, threading.Event()

        def pause_after_each_snapshot(values, option):
            for snapshot in stream(values, option=option):
                yield snapshot
                may_continue.wait(60)

        explorer.stream = pause_after_each_snapshot
        page.get_by_role("combobox", name="Word of mouth").select_option("none")
        page.get_by_text("Preliminary: warm-up 0%").wait_for()
        assert page.locator(".waiting:visible").all_inner_texts() == ["Warming up the market…"] * 4
        marks = "nodes => nodes.map(node => getComputedStyle(node, '::before').content)"
        assert set(page.locator(".figure b").evaluate_all(marks)) == {'"≈"'}
        may_continue.set()
        wait_until_final(page)
        assert set(page.locator(".figure b").evaluate_all(marks)) == {"none"}
        assert read_figures(page, "today")[2] == "0"
        assert page.locator("#causes").inner_text().startswith("Word of mouth is off")


def test_every_control_works_with_the_keyboard_alone(open_page, server):
    page = open_page(server.address)
    names = []
    for _ in range(13):
        page.keyboard.press("Tab")
        names.append(page.evaluate("document.activeElement.ariaLabel ?? document.activeElement.innerText"))
        assert page.evaluate("getComputedStyle(document.activeElement).outlineStyle") == "solid"
        if names[-1] == "Staff group":
            page.keyboard.press("ArrowDown")
        elif names[-1] in ("Tellers", "Kiosks"):
            page.keyboard.press("ArrowRight")
    assert names == [
        "Word of mouth", "中文", "Enlarge: They wait", "Enlarge: They tell others", "Play", "Tellers",
        "Staff group", "Kiosks", "Visit volume", "Service time", "Attentive staff", "Extra wait",
        "Back to today",
    ]  # fmt: skip
    wait_until_final(page)
    assert "tellers raised from 2 to 3 and kiosks raised from 1 to 2" in page.locator("h1").inner_text()
    page.keyboard.press("Enter")
    page.keyboard.press("l")
    wait_until_final(page)
    assert page.locator("h1").inner_text().startswith("现在")


def test_dragging_ends_with_the_results_of_the_last_position(open_page, server):
    page = open_page(server.address)
    page.get_by_role("slider", name="Service time").focus()
    for _ in range(6):
        page.keyboard.press("ArrowRight")
    wait_until_final(page)
    assert page.evaluate("journeysim.state.snapshot.values") == {"service_time": 30}


def test_town_moves_until_it_is_paused(open_page, server):
    page = open_page(server.address, values=ONE_TELLER, reduced_motion="no-preference")
    page.wait_for_function("() => journeysim.state.story > 0.1")
    assert page.evaluate(SMALLEST_FONT) >= 15
    page.get_by_role("button", name="Pause").click()
    story = page.evaluate("journeysim.state.story")
    page.evaluate(WAIT_FOR_TICKS)
    assert page.evaluate("journeysim.state.story") == story


@pytest.mark.parametrize("tellers", [1, 3])
def test_marks_of_stories_are_in_proportion_to_their_number(open_page, server, explorer, tellers):
    page = open_page(server.address, values={"staff.tellers": tellers})
    result = explorer.evaluate({"staff.tellers": tellers})
    unit, counts = page.evaluate(TOWN_MARKS)
    told = [result.today.market.told_bad, result.what_if.market.told_bad]
    assert counts == pytest.approx([each / unit for each in told], abs=1)
    assert np.sign(counts[1] - counts[0]) == np.sign(told[1] - told[0]) != 0
    assert page.locator(".key.ringed" if tellers == 1 else ".key.hollow").is_visible()


def test_diamonds_of_the_market_stay_out_of_the_town(open_page, server):
    page = open_page(server.address, values=ONE_TELLER)
    page.get_by_role("button", name="Enlarge: They tell others").click()
    page.locator(".what_if .story").get_by_text(re.compile(r"heard here by \d+")).wait_for()
    diamonds, people = page.evaluate(HEIGHTS_OF_MARKS)
    assert max(diamonds) < min(people)
    assert page.locator(".key.person").inner_text() == "= 1 listener"


@pytest.mark.parametrize(("stories", "parts"), [(-30, ["−30", "+10"]), (5, ["+5", "−25"])])
def test_both_causes_are_given_if_one_exceeds_the_change(open_page, server, stories, parts):
    page = open_page(server.address, values=ONE_TELLER)
    page.evaluate(
        """(stories) => {
            const { effect, judgement } = journeysim.state.snapshot;
            [effect.customers.mean, effect.word_of_mouth.mean] = [-20, stories];
            judgement.effects.customers_end = "worse";
            document.querySelector("#previous").click();
        }""",
        stories,
    )
    assert re.findall(r"[+−]\d+", page.locator("#explanation").inner_text()) == parts


def test_enlarged_town_follows_one_story_at_a_time(open_page, server):
    page = open_page(server.address, values=ONE_TELLER)
    town = page.locator("article.what_if:has(.key) canvas")
    small = town.bounding_box()
    page.get_by_role("button", name="Enlarge: They tell others").click()
    page.locator(".what_if .story").get_by_text(re.compile(r"Month \d+: heard here by \d+")).wait_for()
    assert page.locator(".today .story:visible").inner_text() == "Nobody here hears this story."
    assert town.bounding_box()["width"] > 2 * small["width"]
    first = town.evaluate_all(PICTURES)
    page.get_by_role("button", name="Next story").click()
    assert town.evaluate_all(PICTURES) != first
    page.get_by_role("button", name="Show good stories").click()
    assert "good stories heard in one year" in page.locator(".enlarged").inner_text()
    page.keyboard.press("Escape")
    assert page.locator("h2:visible").count() == 4


def test_waits_are_shown_in_minutes_at_their_steps(open_page, server, explorer):
    page = open_page(server.address, values=ONE_TELLER)
    counter = explorer.evaluate(ONE_TELLER).what_if.branch.steps[0]
    assert page.locator(".what_if .steps span").all_inner_texts() == ["Counter", "Desk", "Kiosk"]
    texts = page.locator(".what_if .steps li").first.locator("b, small").all_inner_texts()
    minutes = [float(re.search(r"([\d.]+) min", text)[1]) for text in texts]
    assert minutes == pytest.approx([counter.wait_mean_min, counter.wait_p90_min], abs=0.5)
    page.keyboard.press("l")
    assert page.locator("h1").inner_text().startswith("如果 tellers 数量由 2 减至 1")


def test_hidden_staff_change_is_not_mistaken_for_the_visible_one(open_page, server):
    page = open_page(server.address, values={"staff.advisers": 2})
    page.get_by_role("combobox", name="Staff group").select_option(label="Kiosks")
    assert page.locator(".slider:has(select) p > *").all_inner_texts() == ["1", "1 other group changed"]
    assert page.locator(".slider.moved").count() == 0


@pytest.mark.usefixtures("short_market_warm_up")
def test_cases_show_days_and_backlogs_but_no_duration_of_an_overloaded_team(open_page, tmp_path):
    with create_explorer(tmp_path, CASES_MAP) as explorer, serve(explorer) as server:
        page = open_page(server.address)
        assert re.match(r"Today, \d+% succeed, after [\d.]+ days", page.locator("h1").inner_text())
        assert re.search(
            r"Wait for interview\s+14\.0 days\s+\d+% withdraw", page.locator("main").inner_text()
        )
        page.get_by_role("slider", name="Wait for interview").press("Home")
        wait_until_final(page)
        assert "the wait for interview cut from 10 to 1 working day," in page.locator("h1").inner_text()
        page.evaluate("journeysim.request({'staff.checkers': 1})")
        wait_until_final(page)
        assert re.search(r"the backlog grows by [\d.]+ files a day", page.locator("h1").inner_text())
        assert read_figures(page, "what_if")[0] == "Overloaded"
        assert re.search(
            r"Check\s+overloaded\s+backlog of \d+", page.locator(".what_if .steps").first.inner_text()
        )
        assert page.evaluate(OVERFLOWING) == []


def test_page_says_when_the_server_has_stopped(open_page, tmp_path):
    with create_explorer(tmp_path, NO_MARKET_MAP) as explorer, serve(explorer) as server:
        page = open_page(server.address)
    page.get_by_role("slider", name="Mechanics").press("ArrowRight")
    page.get_by_role("heading", name="The simulation has stopped").wait_for()
    assert page.locator("#status").inner_text() == "Not finished"


@pytest.fixture(scope="module")
def long_server(tmp_path_factory):
    """Serve a map with long names, markup in a name, outcomes and its own word for customers."""
    text = (
        TINY_MAP.replace("Corner branch", "</script><b>The Northern Riverside Cooperative</b> " * 3)
        .replace("tellers", LONG_GROUP)
        .replace("advisers", "对公业务及个人贷款综合服务高级客户经理")
        .replace("cv: 0.5}}}", "cv: 0.5}}, next: [{to: leave, outcome: signed}]}")
    )
    text += "outcomes: {signed: {kind: success}}\nwords: {en: {customer: patient}, zh: {customer: 患者}}\n"
    with create_explorer(tmp_path_factory.mktemp("long"), text) as explorer, serve(explorer) as serving:
        yield serving


@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize("names", ["server", "long_server"])
def test_nothing_overflows_in_any_window(open_page, request, names, language):
    group = "tellers" if names == "server" else LONG_GROUP
    page = open_page(f"{request.getfixturevalue(names).address}#{language}")
    main = page.evaluate("JSON.parse(document.querySelector('#document').text).header.sliders[0].name")
    assert group in main
    page.evaluate("values => journeysim.request(values)", {main: 1, "extra_wait": 15})
    wait_until_final(page)
    for window, (width, height) in WINDOWS.items():
        page.set_viewport_size({"width": width, "height": height})
        page.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")
        assert page.evaluate(OVERFLOWING) == [], window
        assert page.evaluate(SMALLEST_FONT) >= (15 if window == "projector" else 10), window


def test_page_uses_the_words_and_outcomes_of_the_map(open_page, long_server):
    page = open_page(long_server.address)
    english = page.locator("body").inner_text()
    assert english.startswith("</script><b>The Northern")
    assert "of the original patients leave in one year" in english
    assert "customers" not in english
    assert re.search(r"\d successes a day", english)
    page.get_by_role("button", name="中文").click()
    chinese = page.locator("main").inner_text() + page.locator("h1").inner_text()
    chinese = re.sub("Counter|Desk|Kiosk", "", chinese)  # the map has no labels for its steps
    assert "患者" in chinese
    assert not re.search("客户|[A-Za-z]", chinese)


def convert_to_lab(rgb):
    """Convert an sRGB colour to CIELAB, in which a distance of about 2 is just noticeable."""
    linear = np.where(rgb <= 10, rgb / 255 / 12.92, ((rgb / 255 + 0.055) / 1.055) ** 2.4)
    to_xyz = np.array([[0.4124, 0.3576, 0.1805], [0.2126, 0.7152, 0.0722], [0.0193, 0.1192, 0.9505]])
    x, y, z = np.cbrt(to_xyz @ linear / to_xyz.sum(axis=1))
    return np.array([116 * y - 16, 500 * (x - y), 200 * (y - z)])


def test_colours_differ_for_colour_blind_viewers(open_page, server):
    page = open_page(server.address, values=ONE_TELLER)

    def take_screenshot():
        return np.asarray(Image.open(io.BytesIO(page.screenshot())).convert("RGB")).astype(float)

    def find_pixels(name):
        code = page.evaluate("name => getComputedStyle(document.body).getPropertyValue(name)", f"--{name}")
        pixels = (normal == list(bytes.fromhex(code[1:]))).all(axis=-1)
        assert pixels.any(), name
        return pixels

    normal, session = take_screenshot(), page.context.new_cdp_session(page)
    # Bad and good stories or moods, unhappy and neutral faces, extra and usual leavers, and the two rows.
    pairs = [("bad", "good"), ("unhappy", "street"), ("worse", "off"), ("option", "baseline")]
    for deficiency in ("protanopia", "deuteranopia", "tritanopia"):
        session.send("Emulation.setEmulatedVisionDeficiency", {"type": deficiency})
        seen = take_screenshot()
        assert np.abs(seen - normal).max() > 20, "the deficiency is simulated"
        for pair in pairs:
            first, second = (convert_to_lab(seen[find_pixels(name)].mean(axis=0)) for name in pair)
            assert np.linalg.norm(first - second) > 20, (deficiency, pair)


def test_good_and_bad_also_differ_in_shape(open_page, server):
    page = open_page(server.address, values=ONE_TELLER)
    unhappy, happy = page.locator("article.today canvas").nth(1).evaluate(FACE_AREAS)
    assert unhappy > 1.1 * happy, "a square is larger than a disc"
    arrows = "nodes => nodes.map(node => getComputedStyle(node, '::after').content)"
    assert page.locator("article.what_if .figure b").evaluate_all(arrows) == ['"▲"'] * 4
    marks = page.locator("article.worse .figure b, li.worse b").evaluate_all(
        arrows.replace("after", "before")
    )
    assert set(marks) == {f'"{WORSE.mark}"'}


def test_map_without_a_market_has_two_stages(open_page, tmp_path):
    with create_explorer(tmp_path, NO_MARKET_MAP) as explorer, serve(explorer) as server:
        page = open_page(server.address, values={"staff.mechanics": 2})
    assert page.locator("h2").all_inner_texts() == ["They wait", "They feel"]
    assert re.search(r"\d+% are served within 10 min instead of \d+%", page.locator("h1").inner_text())
    assert not page.locator("#model").is_visible()
    assert page.evaluate(OVERFLOWING) == []


def test_offline_page_combines_the_first_slider_with_one_other(
    open_page, explorer, server, tmp_path, monkeypatch
):
    header = explorer.describe()
    sliders = [
        {**each, "values": each["values"][:2]} for each in header["sliders"] if each["kind"] == "staff"
    ]
    file = tmp_path / "page.html"
    with monkeypatch.context() as patch:
        patch.setattr(explorer, "describe", lambda: {**header, "sliders": sliders})
        file.write_text(build_offline_page(explorer, None), encoding="utf-8")
    assert open_page(file.as_uri(), locale="zh-CN").locator("h2").first.inner_text() == "等候"
    page = open_page(file.as_uri(), offline=True)
    page.get_by_role("slider", name="Tellers").press("Home")
    page.get_by_role("slider", name="Advisers").press("End")
    page.get_by_role("combobox", name="Staff group").select_option(label="Kiosks")
    page.get_by_role("slider", name="Kiosks").press("End")
    wait_until_final(page)
    values = {**ONE_TELLER, "staff.kiosks": 2}
    assert page.evaluate("journeysim.state.values") == values
    served = open_page(server.address, values=values)
    assert page.locator("main").inner_text() == served.locator("main").inner_text()
    assert page.locator("canvas").evaluate_all(PICTURES) == served.locator("canvas").evaluate_all(PICTURES)
    assert page.locator("#model select").is_disabled()
    assert [url for url in page.asked if not url.startswith(("data:", "blob:"))] == [file.as_uri()]


def test_served_lesson_links_to_the_what_if_page(opened, tmp_path):
    html = LessonPage([small_lesson()]).build_document().render_html()
    with PageServer(html, what_if=LivePage(lambda: create_explorer(tmp_path, NO_MARKET_MAP), "zh")) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        lesson = opened(server.address)
        lesson.locator("#more").click()
        with lesson.context.expect_page() as popup:
            lesson.get_by_role("link", name="Try it with sliders").click()
        wait_until_final(popup.value)
        assert popup.value.locator("h2").first.inner_text() == "They wait", "the lesson's language is kept"
        server.shutdown()
    (file := tmp_path / "lesson.html").write_text(html, encoding="utf-8")
    saved = opened(file.as_uri())
    saved.locator("#more").click()
    assert saved.get_by_role("link").count() == 0


def test_an_option_moves_the_sliders_and_they_stay_there_when_another_is_moved(open_page, tmp_path):
    (tmp_path / "branch.yaml").write_text(TINY_MAP, encoding="utf-8")
    options = "{Today: {}, More: {set: {staff.tellers.count: 3, staff.advisers.time_factor: 0.5}}}"
    with (
        create_explorer(tmp_path, f"scenario: More\njourney: branch.yaml\noptions: {options}\n") as own,
        serve(own) as server,
    ):
        page = open_page(server.address)
        page.select_option("#option", "More")
        shown = page.locator(".slider.moved b")
        assert shown.all_inner_texts() == ["3", "partly changed"]
        page.locator(".slider.visits input").press("ArrowRight")
        assert shown.all_inner_texts() == ["3", "+5%"]
        assert page.input_value("#option") == ""
        wait_until_final(page)
