"""Tests that the manual works as plain Markdown, shows results and agrees with what it copies."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from tests.conftest import ROOT
from tests.support.docs.blocks import blocks, pages

DOCS = ROOT / "docs"


def read_prose(page: Path) -> str:
    return re.sub(r"```.*?```", "", page.read_text(encoding="utf-8"), flags=re.DOTALL)


def list_links(page: Path) -> list[tuple[Path, str]]:
    """Return the file and the anchor of each link within the project."""
    links = re.findall(r"\]\(([^):#]*)#?([^):]*)\)", read_prose(page))
    return [((page.parent / file).resolve() if file else page, anchor) for file, anchor in links]


def list_anchors(page: Path) -> list[str]:
    """Return the anchors that Markdown viewers give to a page's headings."""
    headings = re.findall(r"^#+ (.+)", read_prose(page), re.MULTILINE)
    return [re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings]


def test_links_lead_to_existing_files_and_headings() -> None:
    broken = [
        f"{page.name}: {file.name}#{anchor}"
        for page in {*pages(), *ROOT.glob("*.md")}
        for file, anchor in list_links(page)
        if not file.exists() or (anchor and anchor not in list_anchors(file))
    ]
    assert broken == []


def test_no_link_needs_sphinx() -> None:
    assert [
        page.name for page in pages() if re.search(r"\{(class|func|ref|doc|term)\}`", read_prose(page))
    ] == []


def test_commands_to_paste_have_no_comments() -> None:
    # The default shells of macOS and Windows would pass a comment to the command as arguments.
    guides = [page for page in pages() if page.parent.name != "reference"]
    text = "".join(page.read_text(encoding="utf-8") for page in guides)
    scripts = "".join(re.findall(r"```sh.*?```", text, re.DOTALL))
    assert "make run" in scripts
    assert re.findall(r".* # .*", scripts) == []


def test_contents_link_to_every_page() -> None:
    linked = {file for file, _ in list_links(DOCS / "index.md")}
    assert set(DOCS.rglob("*.md")) - linked == {DOCS / "index.md"}


def test_every_guide_has_something_to_run_and_shows_a_result() -> None:
    not_guides = {"install", "overview", "reading-results", "model-limits"}
    chinese = [page for page in DOCS.glob("zh/*.md") if page.stem not in not_guides]
    for guide in [*DOCS.glob("how-to/*.md"), *chinese]:
        text = guide.read_text(encoding="utf-8")
        assert re.search(r"```(sh|python)\n.*(```text output|!\[)", text, re.DOTALL), guide.name


def test_chinese_page_of_limits_has_the_same_figures_and_keys_in_every_row() -> None:
    def list_facts(folder):
        text = re.sub(r"\]\(.*?\)", "", read_prose(DOCS / folder / "model-limits.md"))
        rows = [line for line in text.splitlines() if line.startswith("| ")]
        return [sorted(re.findall(r"`.+?`|\d+(?:[.,]\d+)?%?", row)) for row in rows]

    assert list_facts("zh") == list_facts("reference") != []


def test_bibliography_has_every_cited_author_and_year() -> None:
    entries = read_prose(DOCS / "explanation/bibliography.md").splitlines()
    citing = [*DOCS.glob("explanation/*.md"), *DOCS.glob("how-to/*.md"), *DOCS.glob("reference/*-keys.md")]
    prose = " ".join(" ".join(map(read_prose, citing)).split())
    cited = set(re.findall(r"([A-Z]\w+)(?: and colleagues| et al\.,?)? \(?((?:19|20)\d\d)[);:]", prose))
    assert len(cited) > 30
    assert [each for each in cited if not any(all(word in line for word in each) for line in entries)] == []


def test_listing_of_the_customer_process_is_the_source() -> None:
    (listing,) = blocks(DOCS / "explanation/branch-day.md")
    source = ROOT / "src/journeysim/branch/simpy_engine/customer.py"
    assert listing.text in source.read_text(encoding="utf-8")


@pytest.mark.parametrize(
    ("page", "tutorial"),
    [
        ("explanation/reading-results.md", "tutorial/first-what-if.md"),
        ("zh/reading-results.md", "zh/first-question.md"),
    ],
)
def test_annotated_answer_is_that_of_the_tutorial(page: str, tutorial: str) -> None:
    (annotated,) = blocks(DOCS / page)
    answer = "".join(f"{line[len('(1) ') :]}\n" for line in annotated.text.splitlines())
    quoted = [block.text for block in blocks(DOCS / tutorial) if block.is_output]
    assert answer in quoted, "copy the tutorial's answer, and keep the numbers in the margin"


def test_comparison_of_propagation_models_starts_from_the_answer_in_the_readme() -> None:
    (gain,) = re.findall(r"gains \d+ customers", (ROOT / "README.md").read_text(encoding="utf-8"))
    page = " ".join(read_prose(DOCS / "explanation/word-of-mouth.md").split())
    assert f"{gain} under `cascade`" in page, "run the README's example under each model again"


def test_tutorial_explains_the_customers_kept_and_won_in_its_answer() -> None:
    page = " ".join((DOCS / "tutorial/first-what-if.md").read_text(encoding="utf-8").split())
    (kept, kept_by_talk), (won, won_by_talk) = re.findall(r"part\) \+(\d+) \(\+(\d+)\)", page)
    assert f"the {kept} customers kept" in page
    assert f"only {kept_by_talk} of them, but for {won_by_talk} of the {won} won" in page
