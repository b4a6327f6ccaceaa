"""The report as displayed and printed by a browser."""

from __future__ import annotations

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
from journeysim.report.figures.chain_content import has_chain
from journeysim.scenario.loading.scenario_loader import parse_scenario

pytestmark = pytest.mark.slow

PHONE = 390
TITLE_POINTS = 17
NAME = "Option {:02d} has a name so long that it takes several lines in every table there is"
MEASURE = """[...document.querySelectorAll("main *")]
  .filter(part => part.checkVisibility() && !part.closest(".cards thead"))
  .filter(part => part.getBoundingClientRect().right > innerWidth || part.getBoundingClientRect().left < 0)
  .map(part => part.outerHTML.slice(0, 80))"""
"""JavaScript that lists the visible elements that reach beyond the screen."""
LONG_NAMES = (
    "Relationship manager for wealth and succession planning",
    "Kundenberatungsgespraechsvorbereitung",
)
CHINESE_NAMES = ("理财经理洽谈与资产配置建议及风险承受能力评估", "柜台办理")


def largest_size(printed: Path) -> float:
    """Return the largest font size on the first sheet (that of the title), in points."""
    sizes: list[float] = []

    def see(text: str, matrix: list[float], text_matrix: list[float], _font: object, size: float) -> None:
        if text.strip():
            sizes.append(abs(size * text_matrix[3] * matrix[3]))

    pypdf.PdfReader(printed).pages[0].extract_text(visitor_text=see)
    return max(sizes)


def test_page_breaks_do_not_split_rows_or_strand_headings(chromium, tmp_path: Path) -> None:
    names = [NAME.format(number) for number in range(30)]
    options = "".join(
        f"  {name}: {{set: {{arrivals.volume_factor: 1.{number:02d}}}}}\n"
        for number, name in enumerate(names)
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
        name: {"stage": f"{name[0]} {names[-1]}", "service_time": service, "next": [{"to": following}]}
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


def test_nothing_reaches_beyond_the_screen_of_a_phone(browser: str, tmp_path: Path) -> None:
    api = pytest.importorskip("playwright.sync_api")
    runs = [
        report_runs.options_run(),
        report_runs.market_run(tmp_path),
        run(long_journey((*LONG_NAMES, *CHINESE_NAMES)), replications=2, days=1, jobs=1),
    ]
    assert any(map(has_chain, runs))
    with api.sync_playwright() as driver:
        view = driver.chromium.launch(executable_path=browser, args=list(BROWSER_FLAGS[1:])).new_page()
        for found in runs:
            view.set_viewport_size({"width": PHONE, "height": 800})
            view.goto(write_report(found, tmp_path / "report.html").as_uri())
            view.evaluate('document.querySelectorAll("details").forEach(part => part.open = true)')
            assert view.evaluate(MEASURE) == []
            # The steps of the journey replace the slide, whose text would be too small.
            assert (view.is_visible(".steps"), view.is_visible(".slide")) == (True, False)
            chains = view.locator(".chain img:visible").evaluate_all(
                "all => all.map(each => [each.height / each.width, each.naturalHeight / each.naturalWidth])"
            )
            assert len(chains) == has_chain(found)
            assert all(shown == pytest.approx(whole, rel=0.01) and whole > 1 for shown, whole in chains)
            view.set_viewport_size({"width": 1280, "height": 800})
            assert (view.is_visible(".steps"), view.is_visible(".slide")) == (False, True)


def test_a_phone_keeps_the_words_of_ordinary_steps_whole(browser: str, tmp_path: Path) -> None:
    api = pytest.importorskip("playwright.sync_api")
    page = write_report(run("decide-in-a-week", replications=2, jobs=1), tmp_path / "report.html")
    with api.sync_playwright() as driver:
        view = driver.chromium.launch(executable_path=browser, args=list(BROWSER_FLAGS[1:])).new_page()
        view.set_viewport_size({"width": PHONE, "height": 800})
        view.goto(page.as_uri())
        count_lines = """cell => {
          const text = document.createRange();
          text.selectNodeContents(cell);
          return text.getClientRects().length;
        }"""
        assert view.locator(".steps tbody th", has_text="Submitted").evaluate(count_lines) == 1
        assert view.evaluate(MEASURE) == []
