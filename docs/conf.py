"""How Sphinx makes the site out of docs/: ``make docs`` writes it to build/docs."""

from __future__ import annotations

import gc
import importlib.metadata
import re
import sys
from pathlib import Path
from typing import Any

from sphinx.application import Sphinx

sys.path.insert(0, str(Path(__file__).parent / "_extensions"))
gc.set_threshold(500_000)  # frequent collections slow down the build

project = "journeysim"
author = "journeysim authors"
project_copyright = author
release = importlib.metadata.version("journeysim")
language = "en"

extensions = ["myst_parser", "mathml"]
exclude_patterns = ["_extensions"]
myst_enable_extensions = ["dollarmath", "deflist"]
myst_heading_anchors = 4
# Only quotes and ellipses are typeset, so a flag keeps its two hyphens.
smartquotes_action = "qe"
# "$100 or more, but less than $500" is money.
myst_dmath_allow_digits = False
# MathML is written while the site is made; a script that shows formulas would have to come from a network.
html_math_renderer = "mathml"
myst_update_mathjax = False

html_theme = "furo"
html_title = "journeysim"
html_static_path = ["_static"]
html_css_files = ["site.css"]
html_copy_source = False
html_show_sphinx = False
# Fonts of the reader's own system, Chinese ones too; pictograms are part of the theme's own pages.
html_theme_options = {"navigation_with_keys": False, "footer_icons": []}
highlight_language = "text"
pygments_style = "friendly"
pygments_dark_style = "github-dark"


def say_language(_app: Sphinx, page: str, _template: str, context: dict[str, Any], _tree: object) -> None:
    """Let the Chinese pages say that they are Chinese: browsers choose fonts and breaks by it."""
    if page.startswith("zh/"):
        context["language"] = "zh-CN"


def build_contents(_app: Sphinx, page: str, source: list[str]) -> None:
    """Turn the front page's lists of links, which also work as plain Markdown, into the site's contents."""

    def format_toctree(section: re.Match[str]) -> str:
        pages = re.findall(r"\]\((.+)\.md\)", section[2])
        return "\n".join(["```{toctree}", f":caption: {section[1]}", ":maxdepth: 1", "", *pages, "```\n"])

    if page == "index":
        source[0] = re.sub(r"^## (.+)\n\n((?:- .+\n)+)", format_toctree, source[0], flags=re.MULTILINE)


def offer_changelog(_app: Sphinx, _page: str, source: list[str]) -> None:
    """Turn links to the changelog, which is no page of the site, into downloads."""
    source[0] = re.sub(r"\[(\w+)\]\(([./]*CHANGELOG\.md)\)", r"{download}`\1 <\2>`", source[0])


def setup(app: Sphinx) -> None:
    """Called by Sphinx."""
    app.connect("source-read", build_contents)
    app.connect("source-read", offer_changelog)
    app.connect("html-page-context", say_language)
