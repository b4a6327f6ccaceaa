"""The pages say so if the browser is too old for them."""

from __future__ import annotations

import pytest
from tests.conftest import ROOT

from journeysim.pages.assembly import assemble_page


@pytest.mark.slow
@pytest.mark.parametrize("template", ["page.html", "explore.html"])
@pytest.mark.parametrize("downgrade", ["delete window.DecompressionStream", "CSS.supports = () => false"])
def test_only_an_old_browser_gets_the_warning(opened, tmp_path, template, downgrade):
    path = tmp_path / "page.html"
    folders = [ROOT / "src/journeysim" / tool / "page" for tool in ("teach", "explore")]
    path.write_text(assemble_page(folders, template, ["page.css"], (), {}, ["en", "zh"]), encoding="utf-8")
    page = opened(path.as_uri(), is_ours=False)
    assert page.locator("[role=alert]").count() == 0
    page.add_init_script(downgrade)
    page.reload()
    warning = page.inner_text("[role=alert]")
    assert "Firefox 121, Safari 16.4 or newer" in warning
    assert "浏览器太旧" in warning
