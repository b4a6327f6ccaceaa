"""`make check` refuses our own use of former exports and of compatibility wrappers."""

import pytest
from tools.check_imports import find_problems


@pytest.mark.parametrize(
    ("code", "is_refused"),
    [
        ("from journeysim.journey import Journey", True),
        ("def later():\n    from journeysim.branch import Luck", True),
        ("from journeysim import tables\ntables.make_branch_key('North')", True),
        ("import journeysim.market\njourneysim.market.default_behaviour()", True),
        ("from journeysim.former_arguments import score_endings", True),
        ("from journeysim.search import kind_text", True),
        ("import journeysim.demo", True),
        ("from journeysim.journey.schema.model import Journey", False),
        ("from journeysim.market import settings\nsettings.MarketFile", False),
        ("import journeysim\njourneysim.Journey", False),
    ],
)
def test_import(code, is_refused, tmp_path):
    (tmp_path / "module.py").write_text(code)
    assert bool([*find_problems(tmp_path)]) == is_refused
