"""An edit changes one place in a YAML text and nothing else."""

import pytest

from journeysim.journey.yaml.editor import set_line


@pytest.mark.parametrize(
    ("text", "section", "expected"),
    [
        ("名: 值\r\nkey: 1  # old\r\nb: 2\r\n\r\n\r\n", "", "名: 值\r\nNEW\r\nb: 2\r\n\r\n\r\n"),
        ("a: 1\nkey: 1\r\nb: 2", "", "a: 1\nNEW\r\nb: 2"),
        ("# 注\r\na: 1\r\n\r\n", "", "# 注\r\na: 1\r\nNEW\r\n"),
        ("key: 0\npart:\n  key: 1\n", "part", "key: 0\npart:\nNEW\n"),
        ("part:  # 注\n  a: 1\n\n", "part", "part:  # 注\nNEW\n  a: 1\n\n"),
        ("# only a comment\n", "part", "# only a comment\n\npart:\nNEW\n"),
    ],
)
def test_setting_a_line_keeps_the_other_lines_and_their_ends(text, section, expected):
    assert set_line(text, "key", "NEW", section) == expected
