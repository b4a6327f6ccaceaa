"""Tests that the notebooks run in a fresh kernel and that their saved outputs are current."""

from __future__ import annotations

import ast
import base64
import re
import struct
import sys
import time
from itertools import takewhile

import matplotlib as mpl
import nbformat
import pytest
import yaml
from tests.conftest import ROOT
from tests.support.docs.notebook_claims import CLAIMS
from tests.support.pages.explore_page import create_explorer

import journeysim
from journeysim.examples import list_shipped_names
from journeysim.report.sheet import open_figure
from journeysim.utils.tones import BASELINE_COLOUR, OPTION_COLOUR, SEVERAL_OPTION_COLOURS

sys.path.insert(0, str(ROOT))
from tools.notebooks import STYLE, execute_notebook, extract_text_outputs, list_notebooks

NOTEBOOKS = list_notebooks()
WHOLE_MODEL = ROOT / "notebooks" / "13-the-whole-model.ipynb"
MAX_BYTES = 400_000
MAX_PIXELS = 1400
IS_STYLED = "import matplotlib; assert matplotlib.rcParams['axes.titleweight'] == 'bold'"
PAGE = (ROOT / "docs" / "examples.md").read_text(encoding="utf-8")

each = pytest.mark.parametrize("path", NOTEBOOKS, ids=lambda path: path.stem)


def stored(path):
    return nbformat.read(path, as_version=4)


def code_cells(notebook):
    return [cell for cell in notebook.cells if cell.cell_type == "code"]


def printed_lines(notebook):
    """Return the text outputs as lines, because timing decides how a kernel splits what a cell prints."""
    return "".join(extract_text_outputs(notebook)).splitlines()


# These are too slow for CI. So is notebook 13, but it stays in as the test of the whole model.
LONG = {
    "03-from-wait-to-retention",
    "04-a-what-if",
    "05-my-own-rule",
    "07-six-phone-calls",
    "08-how-a-story-spreads",
    "09-cohorts-and-lifetime-value",
    "10-sliders",
    "11-from-records-to-an-npv",
}


@pytest.mark.parametrize(
    "path",
    [
        pytest.param(path, id=path.stem, marks=pytest.mark.claims if path.stem in LONG else pytest.mark.slow)
        for path in NOTEBOOKS
    ],
)
def test_claims_hold_and_saved_outputs_match_a_fresh_run(path):
    fresh = execute_notebook(path, CLAIMS.get(path.stem, "") + IS_STYLED)
    assert printed_lines(fresh) == printed_lines(stored(path)), "run: python tools/notebooks.py"


def test_whole_model_rebuilds_the_readme_example_without_journeysim():
    cells = stored(WHOLE_MODEL).cells
    model = takewhile(lambda cell: "Compare with journeysim" not in cell.source, cells)
    code = "\n".join(cell.source for cell in model if cell.cell_type == "code")
    assert "journeysim" not in code
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    example = re.search(r"```yaml file=branch.yaml(.+?)```", readme, re.DOTALL)[1]
    assert yaml.safe_load(re.search(r'SCENARIO = """(.+?)"""', code, re.DOTALL)[1]) == yaml.safe_load(example)


def test_whole_model_quotes_the_gain_that_the_readme_prints():
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    customers, npv = re.search(r"it gains (\d+) customers .* NPV of \+([\d,]+) EUR", readme).groups()
    text = "\n".join(cell.source for cell in stored(WHOLE_MODEL).cells)
    assert f"the README reports {customers} and an NPV of {npv} EUR" in text


def test_whole_model_constants_equal_the_behaviour_keys_named_beside_them():
    code = "\n".join(cell.source for cell in code_cells(stored(WHOLE_MODEL)))
    page = (ROOT / "docs" / "reference" / "behaviour-keys.md").read_text(encoding="utf-8")
    defaults = dict(re.findall(r"^- \**`([\w.]+): (-?[\d.]+)", page, re.MULTILINE))
    lines = re.findall(r"^[A-Z_, ]+ = (.+)  # (\w+\.[\w., ]+)$", code, re.MULTILINE)
    assert len(lines) > 30
    for values, keys in lines:
        expected = [float(defaults[key]) for key in keys.split(", ")]
        assert [float(value) for value in values.split(", ")] == expected, keys


def test_every_claim_belongs_to_a_notebook():
    assert CLAIMS.keys() <= {path.stem for path in NOTEBOOKS}


@each
def test_notebook_has_no_assertions_and_links_to_existing_pages(path):
    text = "\n".join(cell.source for cell in stored(path).cells)
    assert not re.search(r"^\s*assert ", text, re.MULTILINE)
    links = re.findall(r"\]\((\.\./[^)#]+)", text)
    assert links
    assert [link for link in links if not (path.parent / link).is_file()] == []


@each
def test_cells_were_executed_in_order(path):
    notebook = stored(path)
    nbformat.validate(notebook)
    cells = code_cells(notebook)
    assert [cell.execution_count for cell in cells] == list(range(1, len(cells) + 1))
    for cell in cells:
        failed = [output for output in cell.outputs if output.output_type == "error"]
        assert bool(failed) == ("raises-exception" in cell.metadata.get("tags", []))


@each
def test_notebook_is_small_and_renders_without_a_kernel(path):
    text = path.read_text(encoding="utf-8")
    assert path.stat().st_size <= MAX_BYTES
    assert "widget" not in "".join(extract_text_outputs(stored(path)))
    assert not re.search(r"/(home|root|work|tmp|Users)/", text)
    pictures = [
        output.data["image/png"]
        for cell in code_cells(stored(path))
        for output in cell.outputs
        if "image/png" in output.get("data", {})
    ]
    for picture in pictures:
        width, height = struct.unpack(">II", base64.b64decode(picture)[16:24])
        assert max(width, height) <= MAX_PIXELS


@each
def test_notebook_starts_with_a_question_and_ends_with_conclusions(path):
    texts = [cell.source for cell in stored(path).cells if cell.cell_type == "markdown"]
    assert texts[0].startswith("# ")
    assert "**The question.**" in texts[0]
    assert "?" in texts[0]
    assert texts[-1].startswith("## What was learnt")


@each
def test_notebook_uses_only_public_names(path):
    tree = ast.parse("\n".join(cell.source for cell in code_cells(stored(path))).replace(");\n", ")\n"))
    used = {
        node.attr
        for node in ast.walk(tree)
        if isinstance(node, ast.Attribute)
        and isinstance(node.value, ast.Name)
        and node.value.id == "journeysim"
    }
    used |= {
        alias.name
        for node in ast.walk(tree)
        if isinstance(node, ast.ImportFrom) and node.module == "journeysim"
        for alias in node.names
    }
    inner = [
        name
        for node in ast.walk(tree)
        if isinstance(node, ast.Import | ast.ImportFrom)
        for name in [getattr(node, "module", None), *(alias.name for alias in node.names)]
        if name and name.startswith("journeysim.")
    ]
    assert used
    assert used <= set(journeysim.__all__)
    assert inner == []
    private = [
        node.attr for node in ast.walk(tree) if isinstance(node, ast.Attribute) and node.attr[0] == "_"
    ]
    assert private == []


def test_style_file_repeats_the_style_of_journeysims_figures():
    style = dict(mpl.rc_params_from_file(STYLE, fail_on_error=True, use_default_template=False))
    colours = style.pop("axes.prop_cycle").by_key()["color"]
    assert colours == [BASELINE_COLOUR, OPTION_COLOUR, *SEVERAL_OPTION_COLOURS]
    with open_figure("Title", 3.2) as figure:
        (title,) = figure.texts
        own = {key: mpl.rcParams[key] for key in style} | {
            "font.family": mpl.rcParams["font.family"][:1],
            "figure.figsize": list(figure.get_size_inches()),
            "figure.constrained_layout.use": figure.get_constrained_layout(),
            "axes.titlesize": title.get_fontsize(),
            "axes.titleweight": title.get_fontweight(),
        }
    assert style == own


@each
def test_notebook_sets_no_style_of_its_own(path):
    code = "\n".join(cell.source for cell in code_cells(stored(path)))
    assert not re.search(r"plt\.(rc|style)|quiet_style|color=\"(?!C\d)", code)


@each
def test_notebook_is_listed_in_the_docs(path):
    assert path.name in PAGE


@pytest.mark.parametrize("kind", ["scenarios", "journeys"])
def test_page_lists_every_example(kind):
    assert [name for name in list_shipped_names(kind) if f"`{name}`" not in PAGE] == []


def test_notebooks_are_numbered_consecutively():
    assert [int(path.name.partition("-")[0]) for path in NOTEBOOKS] == list(range(1, len(NOTEBOOKS) + 1))


@pytest.mark.slow
def test_moving_the_notebook_sliders_shows_the_final_figures_of_the_last_position(tmp_path):
    cells = [cell.source for cell in code_cells(stored(ROOT / "notebooks" / "10-sliders.ipynb"))]
    imports = cells[0].partition("explorer =")[0]
    wanted = [source for source in cells if "def describe(" in source or ".observe(" in source]
    with create_explorer(tmp_path) as explorer:
        names = {"explorer": explorer}
        exec("\n".join([imports, *wanted]), names)
        values = {"staff.tellers": 1, "extra_wait": 15}
        for name, value in values.items():
            names["controls"][name].value = value
        # A second explorer supplies the expected text, because `evaluate` would cancel the sliders' what-if.
        with create_explorer(tmp_path) as other:
            expected = f"<pre>{names['describe'](other.evaluate(values))}</pre>"
        deadline = time.monotonic() + 60
        while names["text"].value != expected and time.monotonic() < deadline:
            time.sleep(0.05)
        assert names["text"].value == expected
