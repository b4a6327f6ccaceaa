"""The ``.po`` reader parses its subset of the format, and rejects everything else with file and line."""

import pytest
from hypothesis import given, strategies as st

from journeysim.language import get_translations
from journeysim.language.po_files import CatalogueError, parse_po, read_po_folder

VALID = 'msgid "day"\nmsgstr "天"\n\n'
PLURAL = 'msgid "{n} hour"\nmsgid_plural "{n} hours"\n'
HEADER = 'msgid ""\nmsgstr "Language: zh\\n"\n\n'


def quote(text):
    for character, escape in (("\\", r"\\"), ('"', r"\""), ("\n", r"\n"), ("\t", r"\t")):
        text = text.replace(character, escape)
    return f'"{text}"'


@pytest.mark.parametrize(
    ("entry", "line", "reason"),
    [
        ('#, fuzzy\nmsgid "a"\nmsgstr "甲"', 4, "fuzzy entries are not supported"),
        ('#, python-brace-format,fuzzy\nmsgid "a"\nmsgstr "甲"', 4, "fuzzy entries are not supported"),
        ('msgctxt "menu"\nmsgid "a"\nmsgstr "甲"', 4, "msgctxt is not supported"),
        (PLURAL + 'msgstr[0] "甲"\nmsgstr[1] "乙"', 7, "msgstr[1] is not supported"),
        ('msgid "a"\nmsgstring "甲"', 5, "msgstring is not supported"),
        ('domain "other"', 4, "domain is not supported"),
        ('msgid "day"\nmsgstr "日"', 4, "duplicate msgid 'day', first defined at zh.po:1"),
        ('msgid "d"\n"ay"\nmsgid_plural "days"\nmsgstr[0] "日"', 4, "duplicate msgid 'day'"),
        ('msgstr "日"', 4, "expected msgid, found msgstr"),
        ('msgid "a"\n\nmsgid "b"\nmsgstr "乙"', 6, "expected msgstr or msgid_plural, found msgid"),
        ('msgid "a"\nmsgstr[0] "甲"', 5, "expected msgstr or msgid_plural, found msgstr[0]"),
        (PLURAL + 'msgstr "甲"', 6, "expected msgstr[0], found msgstr"),
        ('msgid "a"', 4, "this entry has no msgstr"),
        (PLURAL, 4, "this entry has no msgstr[0]"),
        ('msgid "a"\nmsgstr "甲', 5, "expected one quoted string"),
        ('msgid "a"\nmsgstr "甲"乙"', 5, "expected one quoted string"),
        ('msgid "a"\nmsgstr "\\x41"', 5, "expected one quoted string"),
        ("<<<<<<< HEAD", 4, "expected one quoted string"),
    ],
)
def test_unsupported_or_malformed_entry_is_rejected_with_its_position(entry, line, reason):
    with pytest.raises(CatalogueError) as error:
        parse_po(VALID + entry, "zh.po")
    assert str(error.value).startswith(f"zh.po:{line}: {reason}")


def test_string_before_the_first_keyword_is_rejected():
    with pytest.raises(CatalogueError, match=r"zh\.po:2: expected msgid"):
        parse_po('# comment\n"stray"\n' + VALID, "zh.po")


def test_header_comments_other_flags_and_obsolete_entries_are_skipped():
    text = HEADER + "# not fuzzy\n#: cli.py:3\n#, python-brace-format\n" + VALID + '#~ msgid "day"\n'
    assert parse_po(text) == {"day": "天"}


def test_plural_entry_is_keyed_by_its_singular():
    assert parse_po(PLURAL + 'msgstr[0] "{n} "\n"小时"') == {"{n} hour": "{n} 小时"}


def test_indentation_and_windows_line_endings_are_accepted():
    assert parse_po('msgid "a "\r\n  "b"\r\nmsgstr\t"甲"\r\n') == {"a b": "甲"}


PARTS = st.lists(st.text(alphabet='an t#"\\\n\t\u2028天', min_size=1), min_size=1, max_size=3)


@pytest.mark.slow
@given(message=PARTS, translation=PARTS)
def test_strings_survive_escaping_and_continuation_lines(message, translation):
    msgid, msgstr = ("\n".join(map(quote, parts)) for parts in (message, translation))
    assert parse_po(f"msgid {msgid}\nmsgstr {msgstr}\n") == {"".join(message): "".join(translation)}


def test_folder_merges_files_that_each_have_a_header(tmp_path):
    (tmp_path / "a.po").write_text(HEADER + VALID, encoding="utf-8")
    (tmp_path / "b.po").write_text(HEADER + 'msgid "week"\nmsgstr "周"\n', encoding="utf-8")
    assert read_po_folder(tmp_path) == {"day": "天", "week": "周"}


def test_duplicate_in_another_file_is_rejected_with_both_positions(tmp_path):
    first, second = tmp_path / "a.po", tmp_path / "b.po"
    first.write_text(VALID, encoding="utf-8")
    second.write_text(HEADER + VALID, encoding="utf-8")
    with pytest.raises(CatalogueError) as error:
        read_po_folder(tmp_path)
    assert str(error.value) == f"{second}:4: duplicate msgid 'day', first defined at {first}:1"


def test_bundled_chinese_catalogue_is_accepted():
    assert get_translations("zh").gettext("{n} min") == "{n} 分钟"
