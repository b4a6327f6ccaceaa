"""The report, its figures and the workbook are entirely in Chinese for a Chinese map."""

from __future__ import annotations

import re
from dataclasses import replace

import html5lib
import pytest
from matplotlib.figure import Figure
from matplotlib.text import Text
from python_calamine import CalamineWorkbook

from journeysim import run
from journeysim.language import get_translations, lazy_format
from journeysim.report import report_html, write_workbook
from journeysim.report.html import journey_picture
from journeysim.scenario.loading.scenario_loader import parse_scenario

pytestmark = pytest.mark.rough_npv

SCENARIO = """\
scenario: 加一个窗口
journey:
  journey: 小网点
  currency: CNY
  language: zh
  hours: {mon-fri: 09:00-12:00}
  segments: {普通客户: {share: 0.9, margin_per_year: 900}, 贵宾客户: {share: 0.1, margin_per_year: 9000}}
  needs: {存取现金: {share: 1, start: 取号}}
  arrivals: {per_hour: 5}
  staff: {大堂经理: {count: 1, serves: [门口]}, 柜员: {count: 1, serves: [柜台队, 空队], cost_per_hour: 60}}
  queues: {门口: {}, 柜台队: {}, 空队: {}}
  touchpoints:
    取号: {stage: 到店, queue: 门口, service_time: {constant: 30 s}, next: [{to: 柜台}]}
    柜台: {stage: 办理, queue: 柜台队, service_time: {gamma: {mean: 4 min, cv: 0.7}}}
market: {customers: 500, months: 1}
replications: 2
options:
  现在: {}
  加一个窗口: {cost_per_year: 8000, set: {staff.柜员.count: 2}}
"""
NAMES = r"""(?x)
    --[a-z]+ | journeysim(\ [a-z]+)? | [a-z_]+(\.[\w]+)+ | RESULTS | [0-9a-f]{16}  # commands, keys, files
    | (?<=\ )set(?=\ ) # the key of a scenario
    | `[a-z_]+` | \bdigital\b | Olist  # a key or its value, and a source
    | python | numpy | polars | compiled | simpy | unknown | none | unresolved | slow | fast | min | Holm
    | [A-Z][\w.&,\ ]*\ (等\ )?\d{4} | TARP | J\.D\.\ Power                     # where constants come from
"""


def english_in(texts: list[str]) -> list[str]:
    return [text for text in texts if re.search(r"[A-Za-z]{2,}", re.sub(NAMES, "", text))]


@pytest.fixture(scope="module")
def finished():
    note = lazy_format("{} is damaged, so its replications are simulated again", "甲")
    return replace(run(parse_scenario(SCENARIO, "窗口.yaml"), jobs=1), notes=(note,))


@pytest.mark.slow
def test_chinese_report_and_figures_contain_no_english(finished, monkeypatch):
    drawn: list[str] = []

    def read(figure, _font_type=""):
        drawn.extend(text.get_text() for text in figure.findobj(Text))
        return "data:,"

    monkeypatch.setattr(journey_picture, "encode_svg", read)
    monkeypatch.setattr("journeysim.report.figures.chain.encode_svg", read)
    monkeypatch.setattr(Figure, "draw_without_rendering", lambda _figure: None)
    page = html5lib.parse(report_html(finished), namespaceHTMLElements=False)
    for element in page.iter("pre"):
        element.clear()
    attributes = [
        element.get(name, "") for element in page.iter() for name in ("alt", "aria-label", "data-label")
    ]
    assert english_in([*page.find("body").itertext(), *attributes]) == []
    assert len(drawn) > 20
    assert english_in(drawn) == []


@pytest.mark.slow
def test_chinese_workbook_contains_no_english(finished, tmp_path):
    book = CalamineWorkbook.from_path(str(write_workbook(finished, tmp_path / "窗口.xlsx")))
    # The Inputs sheet reproduces the scenario file, whose keys are English.
    sheets = [name for name in book.sheet_names if name != get_translations("zh").gettext("Inputs")]
    cells = [
        str(cell)
        for name in sheets
        for row in book.get_sheet_by_name(name, load_merged_cells=False).to_python()
        for cell in row
    ]
    assert english_in([*book.sheet_names, *cells]) == []
