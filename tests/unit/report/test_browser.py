"""The report as displayed and printed by a browser."""

from __future__ import annotations

import html
import re
from pathlib import Path

import pypdf
import pytest
from tests.conftest import BROWSER_FLAGS
from tests.support.branch.days import changed, make_journey, one_queue
from tests.support.pages import report_runs
from tests.support.small_branch import small_scenario

from journeysim import Journey, run
from journeysim.report import write_report
from journeysim.scenario.scenario_loader import parse_scenario

pytestmark = pytest.mark.slow

PHONE = 390
TITLE_POINTS = 17
NAME = "Option {:02d} has a name so long that it takes several lines in every table there is"
MEASURE = """<script>
const found = [...document.querySelectorAll(".scroll, p, li, dd, pre")];
const ends = found.map(one => one.getBoundingClientRect().right);
parent.document.title = [innerWidth, document.documentElement.scrollWidth, ...ends.map(Math.ceil)].join(" ");
</script></body>"""


LONG_NAMES = (
    "Relationship manager for wealth and succession planning",
    "Kundenberatungsgespraechsvorbereitung",
)
CHINESE_NAMES = ("理财经理洽谈与资产配置建议及风险承受能力评估", "柜台办理")
SHEETS_MM = {"A4": (277, 190), "Letter": (259, 195)}
"""Printable area of a landscape sheet."""
PIXELS_PER_MM = 96 / 25.4
PARTS = """[...document.querySelectorAll(".sheet, .wide img, .wide figcaption")].map(part => {
  const box = part.getBoundingClientRect(); return [box.left, box.top, box.right, box.bottom] })"""


def largest_size(printed: Path) -> float:
    """Return the largest font size on the first sheet (that of the title), in points."""
    sizes: list[float] = []

    def see(text: str, matrix: list[float], text_matrix: list[float], _font: object, size: float) -> None:
        if text.strip():
            sizes.append(abs(size * text_matrix[3] * matrix[3]))

    pypdf.PdfReader(printed).pages[0].extract_text(visitor_text=see)
    return max(sizes)


def test_only_tables_and_figures_scroll_on_a_phone(chromium, tmp_path: Path) -> None:
    page = write_report(report_runs.options_run(), tmp_path / "report.html")
    text = page.read_text(encoding="utf-8")
    # The page forbids scripts, so measure a copy without that policy.
    text = re.sub(r"<meta http-equiv=[^>]*>", "", text).replace("</body>", MEASURE)
    unfolded = html.escape(text.replace("<details>", "<details open>"))
    # A browser window is at least 500 px wide, but an iframe can be narrower.
    frame = f'<title>?</title><iframe style="border: 0; width: {PHONE}px" srcdoc="{unfolded}"></iframe>'
    page.write_text(frame, encoding="utf-8")
    shown = chromium(page, "--dump-dom")
    title = re.search(r"<title>([\d ]+)</title>", shown)
    assert title
    inner, scrolled, *rights = (int(number) for number in title[1].split())
    assert inner == PHONE
    assert scrolled <= PHONE
    assert len(rights) > 20
    assert max(rights) <= PHONE


def test_page_breaks_do_not_split_rows_or_strand_headings(chromium, tmp_path: Path) -> None:
    names = [NAME.format(number) for number in range(30)]
    options = "".join(
        f"  {name}: {{set: {{arrivals.scale: 1.{number:02d}}}}}\n" for number, name in enumerate(names)
    )
    scenario = small_scenario(f"days: 1\nreplications: 2\noptions:\n{options}")
    found = run(parse_scenario(scenario, "s.yaml"), jobs=1)
    page, printed = write_report(found, tmp_path / "report.html"), tmp_path / "report.pdf"
    chromium(page, "--no-pdf-header-footer", f"--print-to-pdf={printed}")
    sheets = [" ".join(sheet.extract_text().split()) for sheet in pypdf.PdfReader(printed).pages]
    assert len(sheets) > 3
    # A browser scales the whole page down if anything is wider than the paper.
    assert largest_size(printed) == pytest.approx(TITLE_POINTS, abs=0.1)
    for name in names[1:]:
        # Each name is in the answer, both tables and the option list, unless a page break splits it.
        assert sum(sheet.count(name) for sheet in sheets) >= 4, name
    headings = re.findall(
        r"<h2[^>]*>([^<]*)</h2>|<caption[^>]*>([^<]*)</caption>", page.read_text(encoding="utf-8")
    )
    starts = [" ".join((first or second).split()) for first, second in headings]
    for sheet in sheets:
        ending = re.sub(r"\s*\d+ / \d+$", "", sheet)
        assert not any(ending.endswith(start) for start in starts)
    assert re.search(r"1 / \d+", sheets[0])


def long_journey(names: tuple[str, ...]) -> Journey:
    """Build a map of ten sequential touchpoints with the given names and impatient customers."""
    points = [f"{number} {names[number % len(names)]}" for number in range(10)]
    service = {"constant": "1 min"}
    touchpoints = {
        name: {"stage": f"{name[0]} {names[-1]}", "service": service, "next": [{"to": following}]}
        for name, following in zip(points, [*points[1:], "leave"], strict=True)
    }
    touchpoints[points[8]]["queue"] = "line"
    changes = {
        "touchpoints": touchpoints,
        "needs.any.start": points[0],
        "segments.all.patience": {"constant": "1 min"},
        "staff.tellers.count": 1,
    }
    return make_journey(changed(one_queue(), changes))


@pytest.mark.parametrize("names", [LONG_NAMES, CHINESE_NAMES], ids=["long", "Chinese"])
def test_journey_drawing_fits_the_screen_and_one_sheet(
    browser: str, tmp_path: Path, names: tuple[str, ...]
) -> None:
    api = pytest.importorskip("playwright.sync_api")
    found = run(long_journey(names), replications=2, jobs=1)
    address = write_report(found, tmp_path / "report.html").as_uri()
    with api.sync_playwright() as driver:
        view = driver.chromium.launch(executable_path=browser, args=list(BROWSER_FLAGS[1:])).new_page()
        view.goto(address)
        for width in (1024, 1280, 1920):
            view.set_viewport_size({"width": width, "height": 800})
            _, (left, _, right, _), _ = view.evaluate(PARTS)
            assert 0 <= left < right <= width
            assert right - left > 0.85 * width
        for paper, (width_mm, height_mm) in SHEETS_MM.items():
            printed = tmp_path / f"{paper}.pdf"
            view.emulate_media(media="print")
            size = {"width": int(width_mm * PIXELS_PER_MM), "height": int(height_mm * PIXELS_PER_MM)}
            view.set_viewport_size(size)
            section, drawing, caption = view.evaluate(PARTS)
            assert section[3] - section[1] <= size["height"]
            assert section[1] < drawing[1] < drawing[3] <= caption[1] < caption[3] <= section[3]
            assert drawing[2] <= size["width"]
            assert drawing[3] - drawing[1] > 0.7 * size["height"]
            view.pdf(path=printed, format=paper)
            turned = [sheet for sheet in pypdf.PdfReader(printed).pages if is_turned(sheet)]
            assert len(turned) == 1
            text = "".join(turned[0].extract_text().split())
            assert "Thejourney" in text
            assert "Thisisthemedianwaitofthe" in text


def is_turned(sheet: pypdf.PageObject) -> bool:
    return sheet.mediabox.width > sheet.mediabox.height
