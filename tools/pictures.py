"""Generate the images for README.md and docs/ in docs/pictures/: ``python tools/pictures.py``.

Arguments select some of the `GROUPS`, as in ``python tools/pictures.py animation lessons``. The lessons'
one-year results are simulated again if they are out of date.
"""

from __future__ import annotations

import io
import os
import re
import runpy
import shutil
import subprocess
import sys
import tempfile
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import cache, partial
from html import escape
from pathlib import Path
from typing import Literal

import matplotlib as mpl
import numpy as np
import yaml
from matplotlib.figure import Figure
from PIL import Image
from playwright.sync_api import Browser, FloatRect, Page, sync_playwright

from journeysim.animation import animate
from journeysim.answer.finished_run import run
from journeysim.answer.run_result import Run
from journeysim.cli.texts.answer import format_answer
from journeysim.explore import Explorer
from journeysim.explore.live import LivePage
from journeysim.journey.load import load_journey
from journeysim.language import Language, use_language
from journeysim.pages.server import PageServer
from journeysim.report import quiet_style, write_report
from journeysim.report.drawing import build_drawing_content, draw_persona, save_drawing
from journeysim.report.town.film import save_town
from journeysim.scenario.loading.scenario_loader import load_scenario
from journeysim.teach import FIRST_LESSON, LessonPage, add_translations, load_lessons

ROOT = Path(__file__).resolve().parent.parent
PICTURES = ROOT / "docs" / "pictures"
GALLERY = ROOT / "docs" / "figures.md"
MAX_BYTES, MAX_ANIMATION_BYTES = 100_000, 1_500_000
FRAMES, FRAME_S = 80, 0.08
EXPLAINED = ("branch-day", "experience", "word-of-mouth", "market")
LANGUAGE_SUFFIXES: dict[Language, str] = {"en": "", "zh": ".zh"}


def main(names: list[str]) -> None:
    """Generate the named groups of pictures, or all of them."""
    if unknown := set(names) - GROUPS.keys():
        raise SystemExit(f"unknown: {', '.join(sorted(unknown))}; choose from {', '.join(GROUPS)}")
    (PICTURES / "figures").mkdir(parents=True, exist_ok=True)
    (ROOT / "build").mkdir(exist_ok=True)
    for name in names or GROUPS:
        GROUPS[name]()


@contextmanager
def open_browser() -> Iterator[Browser]:
    """Yield the system's Chromium."""
    with sync_playwright() as driver:
        yield driver.chromium.launch(executable_path=shutil.which("chromium"))


def draw_figures() -> None:
    """Draw the figures of the gallery."""
    for name, figure in render_gallery(GALLERY.read_text(encoding="utf-8")):
        save_figure(figure, ROOT / "docs" / name)


def draw_guides() -> None:
    """Draw the figures that the guides' Python examples produce."""
    for guide in (ROOT / "docs" / "how-to" / name for name in ("analyst.md", "retention.md")):
        name, figure = next(render_gallery(guide.read_text(encoding="utf-8")))
        save_figure(figure, guide.parent / name)


def draw_explanation(page: str) -> None:
    """Draw the figures of one of the `EXPLAINED` pages."""
    module = runpy.run_path(str(ROOT / "tools" / "explanations" / f"{page.replace('-', '_')}.py"))
    (PICTURES / "model").mkdir(exist_ok=True)
    for name, draw in module["FIGURES"].items():
        save_figure(draw(), PICTURES / "model" / name)


def render_gallery(page: str) -> Iterator[tuple[str, Figure]]:
    """Run the gallery page's Python blocks in order; yield each image's file name and its figure."""
    namespace: dict[str, object] = {}
    for code, picture in re.findall(r"```python\n(.*?)```(?:\n\n!\[[^]]*\]\((.*?)\))?", page, re.DOTALL):
        exec(code, namespace)
        if picture:
            figure = namespace.pop("figure")
            assert isinstance(figure, Figure)
            yield picture, figure


def save_figure(figure: Figure, path: Path) -> None:
    """Save a figure as a reproducible image for the docs, and a PNG preview in build/."""
    with mpl.rc_context({"svg.hashsalt": "journeysim"}):
        figure.savefig(path, metadata={"Date": None})
    if path.suffix == ".png":
        few_colours = Image.open(path).convert("RGB").quantize(32, Image.Quantize.MAXCOVERAGE, kmeans=2)
        few_colours.save(path, optimize=True)
    figure.savefig(ROOT / "build" / f"{path.stem}.png", dpi=110)
    check_size(path, MAX_BYTES)


def draw_reports() -> None:
    """Take screenshots of the start of a report, for the English and the Chinese tutorial."""
    with tempfile.TemporaryDirectory() as folder, open_browser() as browser:
        tutorial = (ROOT / "docs" / "tutorial" / "first-what-if.md").read_text(encoding="utf-8")
        for file, text in re.findall(r"```yaml file=(\S+)\n(.*?)```", tutorial, re.DOTALL):
            Path(folder, file).write_text(text, encoding="utf-8")
        scenarios = {"report": Path(folder, "market.yaml"), "yanglaojin": ROOT / "scenarios/yanglaojin.yaml"}
        page = browser.new_page(viewport={"width": 800, "height": 1000}, color_scheme="light")
        for name, scenario in scenarios.items():
            report = write_report(run(load_scenario(scenario), steps=False), ROOT / "build" / f"{name}.html")
            page.goto(report.as_uri())
            first = page.locator("section[aria-labelledby=journey]").bounding_box()
            assert first
            clip: FloatRect = {"x": 0, "y": 0, "width": 800, "height": first["y"] + first["height"]}
            save_screenshot(page.screenshot(full_page=True, clip=clip), PICTURES / f"{name}.png")


def draw_animations() -> None:
    """Film a few seconds of the animation of a mortgage journey, in English and Chinese."""
    result = run(load_scenario(ROOT / "scenarios" / "decide-in-a-week.yaml"), steps=False)
    with open_browser() as browser:
        page = browser.new_page(viewport={"width": 1280, "height": 720}, device_scale_factor=0.75)
        for language, suffix in LANGUAGE_SUFFIXES.items():
            page.goto(animate(result, language=language).save(ROOT / "build" / "animation.html").as_uri())
            page.keyboard.press("Space")
            length, seconds = page.evaluate("(a => [a.length, a.seconds])(journeysim.player.animation)")
            # A film has no controls, and its key takes their place.
            page.add_style_tag(content="nav, #note { display: none } body { height: 675px }")
            frames = []
            for number in range(FRAMES):
                page.evaluate("t => journeysim.seek(t, true)", length * (0.5 + number * FRAME_S / seconds))
                frames.append(page.screenshot(clip=page.locator("body").bounding_box()))
            path = PICTURES / f"journey{suffix}.gif"
            first, *others = reduce_colours(frames)
            first.save(path, save_all=True, append_images=others, duration=1000 * FRAME_S, loop=0)
            check_size(path, MAX_ANIMATION_BYTES)


def draw_windows() -> None:
    """Render the Windows menu and an answer as console screenshots, in English and Chinese."""
    style = "margin: 0; padding: 14px 18px; background: #0c0c0c; color: #f2f2f2; width: max-content"
    font = 'font: 14px/19px "Noto Sans Mono CJK SC"'
    # The tables allow one cell for a curly quotation mark, which this font draws two cells wide.
    one_cell = r"<span style='display: inline-block; width: 7px; font: 14px/1 DejaVu Sans'>\g<0></span>"
    with open_browser() as browser:
        page = browser.new_page(viewport={"width": 1000, "height": 800})
        for name, language, suffix in (("vip-window", "en", ""), ("yanglaojin", "zh", ".zh")):
            result = run(load_scenario(ROOT / "scenarios" / f"{name}.yaml"), steps=False)
            with use_language(language):
                answer = format_answer(result)
            os.environ["JOURNEYSIM_LANG"] = language
            menu = runpy.run_path(str(ROOT / "tools" / "windows" / "start" / "menu.py"))["CHOICES"]
            for window, text in (("start", menu), ("answer", answer)):
                cells = re.sub("[“”]", one_cell, escape(text))
                page.set_content(f"<pre style='{style}; {font}'>{cells}</pre>")
                save_screenshot(page.locator("pre").screenshot(), PICTURES / f"windows-{window}{suffix}.png")


def draw_explore() -> None:
    """Take English and Chinese screenshots of the what-if page for the city branch with three tellers."""
    with (
        Explorer("city-branch", customers=12_000) as explorer,
        PageServer(None, what_if=LivePage(lambda: explorer, "en")) as server,
        open_browser() as browser,
    ):
        threading.Thread(target=server.serve_forever, daemon=True).start()
        page = browser.new_page(viewport={"width": 1280, "height": 720}, reduced_motion="reduce")
        page.goto(server.address)
        page.get_by_role("slider", name="Tellers").press("ArrowLeft")
        page.locator("h1").click()  # removes the slider's focus ring
        page.get_by_text("Final: ").wait_for(timeout=600_000)
        for suffix in ("", ".zh"):
            save_screenshot(page.screenshot(), PICTURES / f"explore{suffix}.png")
            page.keyboard.press("l")
        server.shutdown()


def save_screenshot(screenshot: bytes, path: Path) -> None:
    """Save a screenshot with a reduced colour palette, to keep the file small."""
    next(reduce_colours([screenshot])).save(path, optimize=True)


def reduce_colours(screenshots: Sequence[bytes]) -> Iterator[Image.Image]:
    """Yield screenshots in 64 colours that suit the first of them."""
    pictures = [Image.open(io.BytesIO(each)).convert("RGB") for each in screenshots]
    first = pictures[0]
    # The commonest colours keep pale tints apart, and the rest of the palette keeps small bright marks.
    common = sorted(first.getcolors(first.width * first.height) or (), reverse=True)[:32]
    spread = first.quantize(32, Image.Quantize.MAXCOVERAGE).getpalette() or []
    colours = np.array([*(colour for _count, colour in common), *np.reshape(spread, (-1, 3))])
    for picture in pictures:
        codes, places = np.unique(np.asarray(picture) @ [65536, 256, 1], return_inverse=True)
        pixels = (codes[:, np.newaxis] >> [16, 8, 0]) & 255
        nearest = ((pixels[:, np.newaxis] - colours) ** 2).sum(axis=2).argmin(axis=1)
        reduced = Image.fromarray(nearest[places].reshape(picture.height, picture.width).astype(np.uint8))
        reduced.putpalette(colours.ravel().tolist())
        yield reduced


def check_size(path: Path, limit: int) -> None:
    """Exit if a file has more than ``limit`` bytes."""
    if path.stat().st_size > limit:
        raise SystemExit(f"{path}: the limit is {limit} bytes, found {path.stat().st_size}")


def draw_city_branch() -> None:
    """Draw the city branch's blueprint with results."""
    journey = load_journey(ROOT / "journeys" / "city-branch.yaml")
    result = run(journey, replications=30, steps=False)
    save_drawing(build_drawing_content(journey, result), PICTURES / "city-branch.svg")


def draw_sketches() -> None:
    """Draw the first map of the English and the Chinese tutorial."""
    for page, name in (
        ("tutorial/first-what-if.md", "sketch.png"),
        ("zh/first-question.md", "sketch.zh.png"),
    ):
        text = (ROOT / "docs" / page).read_text(encoding="utf-8")
        journey = load_journey(yaml.safe_load(re.findall(r"```yaml.*?\n(.*?)```", text, re.DOTALL)[0]))
        with use_language(journey.language or "en"):
            save_drawing(build_drawing_content(journey, None), PICTURES / name)


def draw_slides() -> None:
    """Draw the slide that opens the English and the Chinese README, with the command that they give."""
    command = [sys.executable, "-m", "journeysim", "draw", "open-an-account", "--slide"]
    for language, suffix in LANGUAGE_SUFFIXES.items():
        slide = ROOT / "build" / f"open-an-account{suffix}.png"
        subprocess.run([*command, "--lang", language, "-o", slide], check=True)
        save_screenshot(slide.read_bytes(), PICTURES / slide.name)


def draw_persona_maps() -> None:
    """Draw the persona map of the main example for the guides, in English and Chinese."""
    result = run(load_scenario(ROOT / "scenarios" / "lunch-hour.yaml"), steps=False)
    save_persona_map(draw_persona(result, "regular:advice", language="en"), PICTURES / "persona.png")
    save_persona_map(draw_persona(result, "regular:advice", language="zh"), PICTURES / "persona.zh.png")


@cache
def run_readme_example(suffix: str) -> Run:
    """Run the example of the English or the Chinese README."""
    text = (ROOT / f"README{suffix}.md").read_text(encoding="utf-8")
    example = ROOT / "build" / f"example{suffix}.yaml"
    example.write_text(re.findall(r"```yaml.*?\n(.*?)```", text, re.DOTALL)[0], encoding="utf-8")
    return run(load_scenario(example), steps=False)


def draw_towns() -> None:
    """Film the town of the example of the English and the Chinese README."""
    for language, suffix in LANGUAGE_SUFFIXES.items():
        result, path = run_readme_example(suffix), PICTURES / f"town{suffix}.gif"
        with use_language(language):
            save_town(result, None, path)
        check_size(path, MAX_ANIMATION_BYTES)


def draw_chains() -> None:
    """Draw the chain for the example of the English and the Chinese README."""
    for suffix in LANGUAGE_SUFFIXES.values():
        save_persona_map(run_readme_example(suffix).plot("chain"), PICTURES / f"chain{suffix}.png")


def draw_example(scenario: str, kind: Literal["sweep", "by_wait"], picture: str) -> None:
    """Draw one plot of a bundled scenario, in English and Chinese."""
    result = run(load_scenario(ROOT / "scenarios" / f"{scenario}.yaml"), steps=False)
    for language, suffix in LANGUAGE_SUFFIXES.items():
        figure = result.named_in(language).plot(kind, language=language)
        save_persona_map(figure, PICTURES / f"{picture}{suffix}.png")


def save_persona_map(figure: Figure, path: Path) -> None:
    """Save a persona map as a small image, 1,600 pixels wide."""
    image = io.BytesIO()
    with quiet_style(), mpl.rc_context({"text.hinting": "none"}):
        figure.savefig(image, format="png", dpi=120)
    save_screenshot(image.getvalue(), path)


def draw_lessons() -> None:
    """Take English and Chinese screenshots of the trainer's page, after simulating the lessons' years."""
    lessons = [*add_translations(load_lessons(ROOT / FIRST_LESSON))]
    page_file = ROOT / "build" / "demo.html"
    page_file.parent.mkdir(exist_ok=True)
    page = LessonPage(lessons)
    document = page.build_document()
    for lunch in page.lunch_games.values():
        lunch.simulate_years(lunch.plans)
    page_file.write_text(document.render_html(), encoding="utf-8")
    (PICTURES / "lessons").mkdir(exist_ok=True)
    with open_browser() as browser:
        for language, suffix in LANGUAGE_SUFFIXES.items():
            # A page remembers the room's votes, so each language gets its own.
            tab = browser.new_page(
                viewport={"width": 1280, "height": 720}, device_scale_factor=0.75, reduced_motion="reduce"
            )
            tab.goto(page_file.as_uri())
            tab.evaluate("journeysim.ready")
            take_lesson_screenshots(tab, language, suffix)


def take_lesson_screenshots(tab: Page, language: str, suffix: str) -> None:
    """Save screenshots of selected lesson steps, appending ``suffix`` to the file names."""

    def go_to(lesson: str, step: str, *keys: str) -> None:
        tab.evaluate("to => journeysim.open(...to)", [lesson, "", language])
        for key in keys:
            tab.keyboard.press(key)
        while tab.evaluate("journeysim.state.step") != step:
            tab.keyboard.press("PageDown")
        tab.wait_for_timeout(500)

    def save(name: str) -> None:
        save_screenshot(tab.screenshot(), PICTURES / "lessons" / f"{name}{suffix}.png")

    # First enter three teams' plans (the first staggers its breaks, the last eats at noon), then a single
    # team's plan to get its one-year result.
    go_to("who-eats-at-noon", "stand", "3", "PageDown", *"123433442223")
    save("who-eats-at-noon")
    tab.evaluate("journeysim.newGame()")
    go_to("who-eats-at-noon", "price", "1", "PageDown", *"2223")
    go_to("one-teller-ill", "reveal", *"2223")
    save("one-teller-ill")
    tab.evaluate("() => { journeysim.state.shown = journeysim.lessons().map(({ key }) => key); }")
    go_to("six-calls", "street")
    for _ in range(4):
        tab.keyboard.press("PageDown")
    tab.wait_for_timeout(500)
    save("street")


GROUPS: dict[str, Callable[[], None]] = {
    **{page: partial(draw_explanation, page) for page in EXPLAINED},
    "lessons": draw_lessons,
    "figures": draw_figures,
    "guides": draw_guides,
    "reports": draw_reports,
    "animation": draw_animations,
    "windows": draw_windows,
    "explore": draw_explore,
    "blueprint": draw_city_branch,
    "slide": draw_slides,
    "journey": draw_persona_maps,
    "chain": draw_chains,
    "tellers": partial(draw_example, "how-many-tellers", "sweep", "how-many-tellers"),
    "by-wait": partial(draw_example, "advisers-help", "by_wait", "by-wait"),
    "town": draw_towns,
    "sketches": draw_sketches,
}

if __name__ == "__main__":
    main(sys.argv[1:])
