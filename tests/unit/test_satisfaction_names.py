"""Each level of satisfaction has one name in every message, script and lesson, in both languages."""

from __future__ import annotations

import re

import pytest
from tests.conftest import ROOT
from tests.unit.test_language import SOURCE, marked_in, said_in

from journeysim.language import list_translations

OTHER_NAME = re.compile(r"(?<![:\w])(?:un)?happy|delighted|unsatisfied|很满意|高兴", re.IGNORECASE)
KEY = re.compile(r"\s*(?:pile: )?unhappy:?")
"""The key by which lesson files and scripts refer to dissatisfied visits."""


@pytest.mark.slow
def test_no_text_has_another_name_for_a_level_of_satisfaction():
    sources = (path.read_text(encoding="utf-8") for path in SOURCE.rglob("*.py"))
    messages = [
        text for source in sources if re.search("happy|delight|satisf", source) for text in marked_in(source)
    ]
    for path in SOURCE.rglob("*.js"):
        messages += (text for text in said_in(path.read_text(encoding="utf-8")) if not KEY.fullmatch(text))
    texts = [text for message in messages for text in list_translations(message)]
    for path in (ROOT / "lessons").glob("*.yaml"):
        texts += (line for line in path.read_text(encoding="utf-8").splitlines() if not KEY.fullmatch(line))
    assert {"dissatisfied", "satisfied", "very satisfied", "不满意", "满意", "非常满意"} <= set(texts)
    assert [text for text in texts if OTHER_NAME.search(text)] == []
