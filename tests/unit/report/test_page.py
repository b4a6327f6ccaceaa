"""The report as a file: valid, complete by itself, escaped, accessible, and with the numbers of the run."""

from __future__ import annotations

import base64
import re
from collections import Counter
from collections.abc import Callable
from importlib import resources
from pathlib import Path
from xml.etree.ElementTree import Element

import html5lib
import pytest
from tests.support.commands import journeysim
from tests.support.pages import report_runs
from tests.support.pages.report_runs import CHINESE, HOSTILE, LONG
from tests.support.small_branch import small_scenario

from journeysim import Run, load_scenario, open_run, run
from journeysim.files import to_yaml
from journeysim.report import report_html, write_report

MOST_BYTES = 3_000_000
KINDS = (
    "options", "bare", "grid", "market", "observed", pytest.param("branches", marks=pytest.mark.slow),
)  # fmt: skip


class Reports:
    """Makes each run and its report once."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._pages: dict[str, tuple[Run, str]] = {}

    def __call__(self, kind: str) -> tuple[Run, str]:
        if kind not in self._pages:
            folder = self._folder / kind
            folder.mkdir()
            makers: dict[str, Callable[[], Run]] = {
                "options": report_runs.options_run,
                "bare": report_runs.bare_run,
                "grid": report_runs.grid_run,
                "market": lambda: report_runs.market_run(folder),
                "branches": lambda: report_runs.branches_run(folder),
                "observed": lambda: report_runs.observed_run(folder),
            }
            result = makers[kind]()
            self._pages[kind] = result, report_html(result)
        return self._pages[kind]


@pytest.fixture(scope="module")
def reports(tmp_path_factory: pytest.TempPathFactory) -> Reports:
    return Reports(tmp_path_factory.mktemp("reports"))


def parsed(page: str) -> Element:
    """The page as a tree; a fault in it is an error."""
    tree: Element = html5lib.HTMLParser(strict=True, namespaceHTMLElements=False).parse(page)
    return tree


def text_of(element: Element) -> str:
    return " ".join(" ".join(element.itertext()).split())


def tables(tree: Element) -> dict[str, list[list[str]]]:
    """Rows of cells, by caption."""
    rows_by_caption = {}
    for table in tree.iter("table"):
        caption = table.find("caption")
        assert caption is not None
        rows_by_caption[text_of(caption)] = [[text_of(cell) for cell in row] for row in table.iter("tr")]
    return rows_by_caption


@pytest.mark.parametrize("kind", KINDS)
def test_it_is_valid_stands_alone_and_can_be_read_out(reports: Reports, kind: str) -> None:
    _, page = reports(kind)
    assert len(page.encode()) <= MOST_BYTES
    assert not re.search(r"\bnan\b|±nan|\bNone\b|Undefined", page)
    tree = parsed(page)
    html = tree if tree.tag == "html" else tree.find("html")
    assert html is not None
    assert html.get("lang") == "en"
    ids = Counter(element.get("id") for element in tree.iter() if element.get("id"))
    assert set(ids.values()) == {1}
    for element in tree.iter():
        assert element.tag not in {"script", "link", "iframe", "object", "embed", "base"}
        assert not any(name.startswith("on") for name in element.attrib)
        assert element.get("src", "data:").startswith("data:image/") or element.tag != "img"
        assert "srcset" not in element.attrib
        assert element.get("href", "#").startswith("#")
        for name in ("aria-labelledby", "href"):
            if element.get(name):
                assert element.get(name, "").lstrip("#") in ids
    style = "".join(text_of(element) for element in tree.iter("style"))
    assert "url(" not in style
    assert "@import" not in style
    assert len(list(tree.iter("main"))) == len(list(tree.iter("h1"))) == len(list(tree.iter("header"))) == 1
    for table in tree.iter("table"):
        assert all(cell.get("scope") in {"col", "row"} for cell in table.iter("th"))
        assert len({len(row) for row in table.iter("tr")}) == 1


@pytest.mark.parametrize("kind", KINDS)
def test_figures_are_few_and_told_in_numbers(reports: Reports, kind: str) -> None:
    result, page = reports(kind)
    images = list(parsed(page).iter("img"))
    # Five figures at most, and the drawing of the journey.
    assert 1 <= len(images) <= 6
    for image in images:
        alt = image.get("alt", "")
        assert len(re.findall(r"\d", alt)) >= 4
        assert any(option.name in alt for option in result.options)
        head, _, content = image.get("src", "").partition(";base64,")
        assert head in {"data:image/svg+xml", "data:image/png"}
        assert b"<script" not in base64.b64decode(content, validate=True).lower()


def section_of(page: str, heading: str) -> Element:
    """The section under the heading with this id."""
    sections = parsed(page).iter("section")
    return next(section for section in sections if section.get("aria-labelledby") == heading)


def behind_the_first_page(page: str) -> Element:
    return section_of(page, "answer")


def test_every_option_is_answered_in_the_words_of_the_run(reports: Reports) -> None:
    result, page = reports("options")
    section = behind_the_first_page(page)
    items = [text_of(item) for item in section.iter("li")]
    for item, sentence in zip(items, result.answers.values(), strict=False):
        # The name is set apart from the colon that follows it.
        assert item.replace(" : ", ": ").startswith(" ".join(sentence.split()))
    assert len(items) == len(result.answers) + 1
    wait = result.baseline.metrics["wait_mean_min"]
    assert items[-1].startswith("Today")
    assert f"the mean wait is {wait.mean:.0f} ({wait.low:.0f} to {wait.high:.0f}) min; " in items[-1]
    assert "<b>bold</b>" in text_of(section)


def test_names_are_text_whatever_they_hold(reports: Reports) -> None:
    _, page = reports("options")
    rows = tables(parsed(page))["Options, what they mean and what they change"]
    assert [row[0] for row in rows[1:]] == ["Today (baseline)", HOSTILE, CHINESE, LONG]
    assert rows[2][1:] == ["<i>One</i> more", "staff.tellers.count: 4"]
    assert rows[3][2].split() == ["staff.tellers.count:", "5", "costs", "1,000", "a", "year"]


@pytest.mark.parametrize("kind", ["options", "market", "observed"])
def test_numbers_are_those_that_the_command_prints(reports: Reports, kind: str, tmp_path: Path) -> None:
    result, page = reports(kind)
    for name, content in {
        **result.scenario.files,
        "s.yaml": to_yaml(result.scenario.resolved).encode(),
    }.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_bytes(content)
    out = str(result.folder or "runs")
    command = journeysim("run", "s.yaml", "--details", "--jobs", "1", "--out", out, folder=tmp_path)
    printed = " ".join(command.stdout.replace("-", "−").split())
    shown = tables(parsed(page))
    rows = [
        row
        for caption, table in shown.items()
        if caption.startswith(("The options side", "Mean ±", "Difference", "Observed"))
        for row in table[1:]
    ]
    assert rows
    # The command leaves out the columns that its width has no room for, so not every cell is printed there.
    cells = [cell for row in rows for cell in row[1:]]
    assert sum(cell in printed for cell in cells) > 0.6 * len(cells)
    assert all(row[1] in printed for row in rows)


def test_it_is_the_same_whenever_it_is_made(reports: Reports, tmp_path: Path) -> None:
    result, page = reports("options")
    path = write_report(result, tmp_path / "report.html")
    assert path.read_text(encoding="utf-8") == page
    assert [file.name for file in tmp_path.iterdir()] == ["report.html"]


def test_of_dozens_of_options_all_are_in_the_tables_and_the_furthest_in_figures(reports: Reports) -> None:
    result, page = reports("grid")
    tree = parsed(page)
    shown = tables(tree)
    (differences,) = (rows for caption, rows in shown.items() if caption.startswith("Difference"))
    assert len(differences) - 1 == len(result.options) - 1 == 36
    section = text_of(behind_the_first_page(page))
    comparisons = [
        option.versus_baseline["wait_mean_min"] for option in result.options if option is not result.baseline
    ]
    lower = sum(comparison.real and comparison.difference.difference < 0 for comparison in comparisons)
    assert 0 < lower < 36
    assert f"The mean wait, of 36 options: lower in {lower} (most in " in section
    assert "and those 24 of 36 options whose waits differ most from it" in text_of(tree)


@pytest.mark.claims
def test_of_hundreds_of_options_a_page_lists_the_hundred_that_differ_most() -> None:
    result = report_runs.hundreds_run()
    page = report_html(result)
    assert len(page.encode()) <= MOST_BYTES
    tree = parsed(page)
    (differences,) = (rows for caption, rows in tables(tree).items() if caption.startswith("Difference"))
    listed = {row[0] for row in differences[1:]}
    assert len(listed) == 99
    assert f"and the 99 of {len(result.options) - 1} options" in text_of(tree)
    size = {
        option.name: abs(option.versus_baseline["wait_mean_min"].difference.difference)
        for option in result.options
        if option is not result.baseline
    }
    assert min(size[name] for name in listed) >= max(size[name] for name in size.keys() - listed)


def uncertain(page: str) -> dict[str, str]:
    """What the page says is uncertain, by subject."""
    remarks: dict[str, str] = {}
    subject = ""
    for element in section_of(page, "uncertain").iterfind("dl/*"):
        if element.tag == "dt":
            subject = text_of(element)
        else:
            remarks[subject] = f"{remarks.get(subject, '')} {text_of(element)}".strip()
    return remarks


def test_one_replication_says_that_it_tells_nothing(reports: Reports) -> None:
    remarks = uncertain(reports("bare")[1])
    assert remarks["Chance"] == "One replication has no interval: nothing here can be told from chance."
    assert "Several options at once" not in remarks
    assert "no market" in remarks["The model"]


def test_few_replications_are_called_few(reports: Reports) -> None:
    result, page = reports("options")
    chance = uncertain(page)["Chance"]
    assert "3 replications are few" in chance
    wait = result.baseline.metrics["wait_mean_min"]
    assert f"±{wait.half_width / wait.mean:.1%}" in chance


def test_differences_are_counted_by_what_is_known_of_them(reports: Reports) -> None:
    counts = re.match(
        r"Of (\d+) differences .*? (\d+) are real",
        uncertain(reports("options")[1])["Several options at once"],
    )
    assert counts
    total, real = map(int, counts.groups())
    # The last option changes nothing at all.
    assert 0 < real <= total * 2 / 3


def test_a_market_tells_its_horizon_and_its_behaviour(reports: Reports) -> None:
    remarks = uncertain(reports("market")[1])
    assert "times 12/5" in remarks["The horizon"]
    assert "Behaviour: Rules of thumb, with changes. Take customers" in remarks["The model"]


def test_a_log_is_held_against_the_interval(reports: Reports) -> None:
    result, page = reports("observed")
    remarks = uncertain(page)["Compared with records"]
    assert "Mean wait, min: the log says 1.17, the simulation" in remarks
    assert result.observed is not None
    wait, interval = result.observed.metrics["wait_mean_min"], result.baseline.metrics["wait_mean_min"]
    is_near = interval.low <= wait <= interval.high
    assert ("that may be chance" if is_near else "that is more than chance") in remarks


def test_warnings_come_without_the_place_in_somebodys_file(tmp_path: Path) -> None:
    crowded = small_scenario("days: 1\nreplications: 1\nset: {staff.tellers.count: 1}\n")
    (tmp_path / "crowded.yaml").write_text(crowded)
    page = report_html(run(load_scenario(tmp_path / "crowded.yaml"), jobs=1))
    assert "touchpoints.counter" in uncertain(page)["What looks doubtful in the input"]
    assert str(tmp_path) not in page


def test_without_a_market_only_constants_that_judge_visits_are_assumed(reports: Reports) -> None:
    of_visits, of_market = (tables(parsed(reports(kind)[1])) for kind in ("options", "market"))
    all_constants = "Every constant of behaviour that this run uses"
    set_by_scenario = "Constants that this scenario has set"
    judging = {"waiting", "encounters", "effort", "visits"}
    assert {row[0].partition(".")[0] for row in of_visits[all_constants][1:]} == judging
    assert "telling.told_bad" in {row[0] for row in of_market[all_constants]}
    assert set_by_scenario not in of_visits
    assert [row[:2] for row in of_market[set_by_scenario][1:]] == [["telling.told_bad", "12.0"]]
    drawn = (
        "What each replication draws. Those that begin with map are factors by which its numbers are "
        "multiplied"
    )
    assert drawn not in of_visits
    assert ["money.acquisition", "2 to 20", "TARP: 2 to 20 by industry"] in [
        list(row) for row in of_market[drawn]
    ]
    for kind, shown in (("options", of_visits), ("market", of_market)):
        rows = shown[all_constants][1:]
        assert sum(int(row[1]) for row in shown["Constants of behaviour by kind of source"][1:]) == len(rows)
        guessed = sum(row[3].startswith("assumption") for row in rows) / len(rows)
        assert f"{guessed:.0%} are assumptions" in uncertain(reports(kind)[1])["The model"]


@pytest.mark.slow
def test_a_run_that_is_opened_again_has_the_same_report(reports: Reports) -> None:
    market, page = reports("market")
    assert market.folder is not None
    # The source of a constant that the scenario has set is told in other words.
    source = re.compile(r"set here; 9\.0 in the preset rules-of-thumb|set by the scenario, in place of 9\.0")
    assert source.sub("", report_html(open_run(market.folder))) == source.sub("", page)


def test_the_scenario_in_the_report_reproduces_the_run(reports: Reports, tmp_path: Path) -> None:
    result, page = reports("options")
    command, scenario = ("".join(element.itertext()) for element in parsed(page).iter("pre"))
    name = command.removeprefix("journeysim run ")
    (tmp_path / name).write_text(scenario, encoding="utf-8")
    repeated = run(load_scenario(tmp_path / name), jobs=1)
    assert repeated.metrics.equals(result.metrics)


COLOURS = re.compile(r"--([a-z]+): (#[0-9a-f]{6});")


def luminance(colour: str) -> float:
    """Relative luminance as WCAG 2.2 defines it."""
    parts = [int(colour[start : start + 2], 16) / 255 for start in (1, 3, 5)]
    linear = [part / 12.92 if part <= 0.04045 else ((part + 0.055) / 1.055) ** 2.4 for part in parts]
    return 0.2126 * linear[0] + 0.7152 * linear[1] + 0.0722 * linear[2]


def test_text_stands_out_on_every_ground_in_light_dark_and_print() -> None:
    style = resources.files("journeysim.report").joinpath("report.css").read_text(encoding="utf-8")
    themes = [dict(COLOURS.findall(block)) for block in re.findall(r":root \{[^}]*\}", style)]
    assert len(themes) == 3
    for theme in themes:
        for text in ("ink", "muted", "accent"):
            for ground in ("ground", "band"):
                high, low = sorted((luminance(theme[text]), luminance(theme[ground])), reverse=True)
                assert (high + 0.05) / (low + 0.05) >= 4.5, (text, ground)
    # Every colour of text or ground is one of these, but for figures, which are drawn on white.
    used = set(re.findall(r"(?<![-\w])(?:color|background): ([^;]+);", style))
    assert used <= {f"var(--{name})" for name in themes[0]} | {"#ffffff", "#545d68", "inherit", "none"}
