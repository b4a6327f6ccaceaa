"""Diagnosis of common YAML syntax mistakes, with their exact position and a plain-language hint.

The YAML parser reports the position at which it failed, which is often a line below the mistake, and its
messages help only users who know the YAML grammar.
"""

from __future__ import annotations

import re
from itertools import takewhile
from typing import NamedTuple

import yaml

from journeysim.language import gettext_noop, lazy_format

_FULL_WIDTH = {
    "\uff1a": ": ", "\uff0c": ", ", "\uff1b": ", ", "\u3001": ", ", "\uff5b": "{", "\uff5d": "}",
    "\uff3b": "[", "\uff3d": "]", "\u3010": "[", "\u3011": "]",
}  # fmt: skip
"""Full-width punctuation from Chinese input methods, with its ASCII equivalent for YAML."""
_BRACKETS = str.maketrans({mark: plain for mark, plain in _FULL_WIDTH.items() if plain in "{}[]"})
_QUOTES = str.maketrans("\u201c\u201d\u201e\u00ab\u00bb\u2018\u2019", '"""""\'\'')
"""Translation table from typographic quotation marks to the ASCII ones that YAML needs."""

_COLON, _COMMA = "[:\uff1a]", "[,;\uff0c\uff1b\u3001]"
_TIME = rf"\d\d?{_COLON}\d\d"
_KEY_START = rf"(?!\d+{_COLON})[^\s:\uff1a{{}}\[\]\"'#-]"
"""Pattern for the first character of a key that is not a time of day."""
_KEY_REST = rf"{{0,200}}?(?!(?:(?<=\D\d)|(?<=\D\d\d)){_COLON}\d\d(?!\d))"
"""Pattern suffix for the rest of a key. A colon between digits belongs to a time and does not end it."""
_AFTER_KEY = rf"\s*{_COLON}(?!//|\\)\s*"
_LINE_KEY = re.compile(
    rf"""(\s*(?:- +)*)(?:({_TIME}|"[^"]*"|'[^']*'|{_KEY_START}[^:\uff1a{{}}\[\]"'#]{_KEY_REST})"""
    rf"({_AFTER_KEY}))?"
)
_KEY_IN_BRACES = re.compile(
    rf"(^\s*|{{\s*|{_COMMA}\s*)({_TIME}|{_KEY_START}[^:\uff1a{{}}\[\]#,;\uff0c\uff1b\u3001]{_KEY_REST})({_AFTER_KEY})"
)
_LIST = re.compile(r"\[[^\[\]{}:]*\]")
_QUOTED = re.compile(r"""(?<![^\s\[{,:])("[^"]*"|'[^']*')""")
_ENTRY = r"(\s*(?:- +)*[^\s:\uff1a{\[\"'][^:\uff1a\"']*: +)"
_BRACKET_IN_TEXT = re.compile(_ENTRY + r"([{\[].*[\]}] [^{}\[\]:]+)")
_COLON_IN_TEXT = re.compile(_ENTRY + r"([^\"'{\[].*: .*)")
_TWO_KEYS = re.compile(r"\s*([^\s:{\[][^:{\[]*): +([^\s:{\[]+):(?: *[{\[]|$| *$)")
_OPEN_QUOTE = re.compile(_ENTRY + r"""(?:(["'])(?:(?!\2).)*)""")
_VALUE_AFTER_KEY = re.compile(
    r"(\s*(?:- +)*[^\s:\d{\[-][^:{\[]{0,80}?)[^\w{\[]{0,3}([{\[].*|\d[\d:.]*(?: ?[-~] ?[\d:.]+)?\S*)"
)
_CURLY_QUOTE = re.compile(r"(?:^|[\s\[{,:])([\u201c\u201e\u00ab\u2018])")
_HOURS = re.compile(r"\d\d?[:.]\d\d\s*-")
_DAYS = re.compile(
    r"(mon|tue|wed|thu|fri|sat|sun)\b.*|(周|星期|礼拜).*|\d{1,2}(st|nd|rd|th)\b.*|last .*|\d{4}-\d\d-\d\d.*"
)


PARSER_MESSAGES = (
    gettext_noop("mapping values are not allowed in this context"),
    gettext_noop("mapping keys are not allowed in this context"),
    gettext_noop("block sequence entries are not allowed in this context"),
    gettext_noop("could not find expected ':'"),
    gettext_noop("did not find expected key"),
    gettext_noop("did not find expected '-' indicator"),
    gettext_noop("did not find expected ',' or ']'"),
    gettext_noop("did not find expected ',' or '}'"),
    gettext_noop("did not find expected node content"),
    gettext_noop("did not find expected <document start>"),
    gettext_noop("did not find expected alphabetic or numeric character"),
    gettext_noop("found unexpected end of stream"),
    gettext_noop("found unexpected document indicator"),
    gettext_noop("found character that cannot start any token"),
    gettext_noop("found unknown escape character"),
    gettext_noop("found invalid Unicode character escape code"),
    gettext_noop("found a tab character where an indentation space is expected"),
)
"""The parser's own error messages, shown when no common mistake is found. Listed here for translation."""


class SyntaxMistake(NamedTuple):
    """A YAML syntax mistake, with its line and column (starting at 1), the text found and a hint."""

    line: int
    column: int
    problem: str
    found: str = ""
    hint: str = ""
    fixed_line: str | None = None  # the corrected line, or None if the correction cannot be inferred


def find_syntax_mistakes(lines: list[str], error: yaml.MarkedYAMLError) -> list[SyntaxMistake]:
    """Find the common mistake that caused a YAML syntax error.

    Returns
    -------
    Normally one mistake, or all mistakes of the same kind if they cannot be corrected one at a time. The list
    is empty if the cause is not recognised.
    """
    mark, context, problem = error.problem_mark or error.context_mark, error.context_mark, str(error.problem)
    if mark is None:
        return []
    line, context_line = mark.line + 1, context.line + 1 if context else 0
    if line <= len(lines) and "\t" in _get_indent(lines[line - 1]):
        return [
            SyntaxMistake(
                number, written.index("\t") + 1, "the indentation contains a tab", "", "indent with spaces"
            )
            for number, written in enumerate(lines, 1)
            if number >= line and "\t" in _get_indent(written)
        ]
    bracket_line = context_line if "flow" in str(error.context) else 0
    mistake = None
    if "expected ':'" in problem:
        # The parser read an earlier line as a key and searched for its colon as far as the next line.
        mistake = find_spacing_mistake(lines, context_line) or _diagnose_missing_colon(lines, context_line)
    elif "unexpected end" not in problem and line <= len(lines):
        has_extra_colon = "mapping values" in problem
        mistake = _find_missing_separator(lines, mark, bracket_line, has_extra_colon=has_extra_colon)
        mistake = mistake or _find_stray_character(lines, mark, bracket_line, has_extra_colon=has_extra_colon)
    if mistake is None and context and 0 < bracket_line < line:
        mistake = _diagnose_unclosed_bracket(lines, bracket_line, context.column)
    elif mistake is None and not bracket_line:
        mistake = (
            _find_bad_indentation(lines, line) if line <= len(lines) else None
        ) or _find_unclosed_quote(lines, line)
    if mistake is not None and mistake == _find_two_keys(lines, mistake.line):
        return [
            found
            for number in range(mistake.line, len(lines) + 1)
            if (found := _find_two_keys(lines, number))
        ]
    return [] if mistake is None else [mistake]


def _find_missing_separator(
    lines: list[str], mark: yaml.Mark, bracket_line: int, *, has_extra_colon: bool
) -> SyntaxMistake | None:
    """Find a missing space or colon on the line of a parser error, or in an unfinished entry above it.

    Parameters
    ----------
    bracket_line : the line (starting at 1) of the bracket that was open, or 0 if there is none.
    has_extra_colon : whether the parser failed at a colon that does not follow a valid key.
    """
    line = mark.line + 1
    wrong_line = lines[line - 1]
    if wrong_line.startswith("```"):
        return SyntaxMistake(
            line, 1, "this code fence is not part of the map", "```", "delete this line", fixed_line=""
        )
    if match := _BRACKET_IN_TEXT.fullmatch(_strip_comment(wrong_line)):
        fixed_line = f'{match[1]}"{match[2]}"'
        return _make_mistake(
            lines,
            line,
            match.start(2),
            "text that starts with a bracket must be in quotation marks",
            "",
            fixed_line,
        )
    above = next(
        (number for number in range(line - 1, 0, -1) if _strip_comment(lines[number - 1]).strip()), 0
    )
    text_above = lines[above - 1] if above else ""
    is_deeper = above > 0 and len(_get_indent(wrong_line)) > len(_get_indent(text_above))
    # If the parser failed at the first colon of a line, the line above is not a complete entry. In a list,
    # however, the line above can be plain text, unless this line is indented under it.
    is_continuation = (
        bracket_line <= above
        if bracket_line
        else ": " not in wrong_line[: mark.column] and (is_deeper or not text_above.lstrip().startswith("- "))
    )
    for number in range(above if is_continuation else 0, max(bracket_line, 1) - 1, -1):
        if mistake := find_spacing_mistake(lines, number, in_brackets=0 < bracket_line < number):
            return mistake
        if _has_key(lines[number - 1]):
            break
    if mistake := find_spacing_mistake(lines, line, in_brackets=0 < bracket_line < line):
        return mistake
    if above and not bracket_line and (has_extra_colon or is_deeper) and not _has_key(text_above):
        return _diagnose_missing_colon(lines, above)
    return _diagnose_missing_colon(lines, line) if has_extra_colon and not _has_key(wrong_line) else None


def _find_stray_character(
    lines: list[str], mark: yaml.Mark, bracket_line: int, *, has_extra_colon: bool
) -> SyntaxMistake | None:
    """Look for a common typo, such as an extra bracket or colon, on the line of a parser error.

    See `_find_missing_separator` for the parameters.
    """
    line, column = mark.line + 1, mark.column
    code = _strip_comment(lines[line - 1])
    if code[column : column + 1] in ("}", "]") and not bracket_line:
        if code.count("{") + code.count("[") == code.count("}") + code.count("]"):
            return _diagnose_missing_colon(lines, line)
        fixed_line = code[:column] + code[column + 1 :]
        return _make_mistake(
            lines, line, column, "there is an extra closing bracket", code[column], fixed_line
        )
    if match := _CURLY_QUOTE.search(code):
        fixed_line = code.translate(_QUOTES)
        return _make_mistake(
            lines, line, match.start(1), "curly quotation marks are not valid in YAML", match[1], fixed_line
        )
    if mistake := _find_two_keys(lines, line):
        return mistake
    if has_extra_colon and (match := _COLON_IN_TEXT.fullmatch(code)):
        text = match[2]
        hint = lazy_format("write {} if it is text, otherwise {}", f'"{text}"', f"{{{text}}}")
        fixed_line = f'{match[1]}"{text}"'
        return SyntaxMistake(line, match.start(2) + 1, "this entry has a second colon", "", hint, fixed_line)
    return None


def _find_two_keys(lines: list[str], line: int) -> SyntaxMistake | None:
    """Find a nested key that is on the same line as its parent key."""
    match = _TWO_KEYS.match(_blank_quoted_text(lines[line - 1]))
    if match is None:
        return None
    return SyntaxMistake(
        line,
        match.start(2) + 1,
        "there are two keys on one line",
        "",
        lazy_format("move {} to the next line and indent it more than {}", match[2], match[1]),
    )


def find_spacing_mistake(lines: list[str], line: int, *, in_brackets: bool = False) -> SyntaxMistake | None:
    """Find a missing space or wrong punctuation around the keys of a line, or return None.

    ``in_brackets`` means that a bracket was opened on an earlier line.
    """
    code = _strip_comment(lines[line - 1])
    corrected = _fix_spacing(code, in_brackets=in_brackets)
    if corrected == code:
        return None
    offset = sum(1 for _ in takewhile(lambda pair: pair[0] == pair[1], zip(code, corrected, strict=False)))
    mark = code[offset : offset + 1]
    if mark in _FULL_WIDTH:
        return _make_mistake(
            lines,
            line,
            offset,
            "full-width punctuation is not valid in YAML",
            f"{mark} (U+{ord(mark):04X})",
            corrected,
        )
    if mark == ";":
        return _make_mistake(
            lines, line, offset, "entries must be separated by commas, not semicolons", mark, corrected
        )
    return _make_mistake(lines, line, offset - 1, "a space is missing after the colon", "", corrected)


def find_key_mistake(lines: list[str], line: int, key: str) -> SyntaxMistake | None:
    """Find the spacing or punctuation mistake that made a key and its value parse as a single key."""
    if not re.search(_COLON, key):
        return None
    return find_spacing_mistake(lines, line) or find_spacing_mistake(lines, line, in_brackets=True)


def _make_mistake(
    lines: list[str], line: int, offset: int, problem: str, found: str, corrected: str
) -> SyntaxMistake:
    """Create a `SyntaxMistake` whose hint shows the corrected line."""
    written = lines[line - 1]
    return SyntaxMistake(
        line,
        offset + 1,
        problem,
        found,
        lazy_format("write {}", corrected.strip()),
        corrected + written[len(_strip_comment(written)) :],
    )


def _fix_spacing(line: str, *, in_brackets: bool) -> str:
    """Return a line with ASCII punctuation and the spaces that YAML needs after keys and entries."""
    start = _LINE_KEY.match(line)
    if start is None or in_brackets:
        return _fix_flow_spacing(line)
    rest = line[start.end() :]
    if rest.translate(_BRACKETS).startswith(("{", "[")):
        rest = _fix_flow_spacing(rest)
    elif start[2]:
        rest = _fix_time_colons(rest)
    colon = _fix_colon(start[3] or "", is_last=not rest)
    return f"{start[1]}{_fix_time_colons(start[2] or '')}{colon}{rest}"


def _fix_flow_spacing(text: str) -> str:
    def fix_entry(match: re.Match[str]) -> str:
        colon = _fix_colon(match[3], is_last=match.end() == len(match.string))
        return f"{to_half_width(match[1]).replace(';', ',')}{match[2]}{colon}"

    parts = _QUOTED.split(_fix_time_colons(text).translate(_BRACKETS))
    for number, part in enumerate(parts[::2]):
        parts[2 * number] = _LIST.sub(
            lambda found: to_half_width(found[0]), _KEY_IN_BRACES.sub(fix_entry, part)
        )
    return "".join(parts)


def _fix_colon(written: str, *, is_last: bool) -> str:
    is_valid = not written or (":" in written and (is_last or written[-1].isspace()))
    return written if is_valid else ":" if is_last else ": "


def _fix_time_colons(text: str) -> str:
    return re.sub(rf"(?<=\d)(?<!{_COLON}\d\d)\uff1a(?=\d\d)", ":", text)


def to_half_width(text: str) -> str:
    """Replace the full-width punctuation of Chinese input methods with its ASCII equivalents."""
    marks = "".join(_FULL_WIDTH)
    return re.sub(f"([{marks}]) *", lambda match: _FULL_WIDTH[match[1]], _fix_time_colons(text))


def _has_key(line: str) -> bool:
    start = _LINE_KEY.match(line)
    return start is not None and start[2] is not None


def _diagnose_missing_colon(lines: list[str], line: int) -> SyntaxMistake:
    """Describe the mistake on a line that has plain text where a ``key: value`` entry is expected."""
    code = _strip_comment(lines[line - 1])
    offset, problem = len(_get_indent(code)), "a colon is missing after the key"
    if match := _VALUE_AFTER_KEY.fullmatch(code):
        return _make_mistake(lines, line, offset, problem, "", f"{match[1]}: {match[2]}")
    hint = "add a colon and a space after the key, or indent the line further if it continues the text above"
    # This only guesses where the key ends, which is good enough to continue parsing.
    fixed_line = re.sub(r"^(\s*(?:- +)*\S+) +", r"\1: ", code)
    return SyntaxMistake(line, offset + 1, problem, code.strip(), hint, fixed_line)


def _diagnose_unclosed_bracket(lines: list[str], line: int, column: int) -> SyntaxMistake:
    """Build the syntax error for an unclosed bracket."""
    code = _strip_comment(lines[line - 1])
    closers: list[str] = []
    for char in _blank_quoted_text(code):
        if char in "{[":
            closers.append("}" if char == "{" else "]")
        elif char in "}]" and closers:
            closers.pop()
    below = next((written for written in lines[line:] if _strip_comment(written).strip()), "")
    if len(_get_indent(below)) > len(_get_indent(code)):
        return SyntaxMistake(
            line, column + 1, "this bracket is not closed", "", "close it after its last entry"
        )
    fixed_line = code + "".join(reversed(closers))
    return _make_mistake(lines, line, column, "this bracket is not closed", "", fixed_line)


def _find_unclosed_quote(lines: list[str], line: int) -> SyntaxMistake | None:
    """Find the nearest quotation mark, at or above ``line``, that is not closed on its own line."""
    for number in range(min(line, len(lines)), 0, -1):
        if match := _OPEN_QUOTE.fullmatch(code := _strip_comment(lines[number - 1])):
            return _make_mistake(
                lines, number, match.start(2), "this quotation mark is not closed", "", code + match[2]
            )
    return None


def _find_bad_indentation(lines: list[str], line: int) -> SyntaxMistake | None:
    """Detect a YAML line whose indentation matches no enclosing block."""
    indent = len(_get_indent(lines[line - 1]))
    open_blocks: dict[int, int] = {}
    begins_block = False
    for number, above in enumerate(lines[: line - 1], 1):
        if written := above.split("#")[0].rstrip():
            depth = len(_get_indent(above))
            open_blocks = {
                other: line_number for other, line_number in open_blocks.items() if other < depth
            } | {depth: number}
            begins_block = written.endswith(":")
    if indent in open_blocks or not open_blocks or (begins_block and indent > max(open_blocks)):
        return None
    nearest = min(reversed(open_blocks), key=lambda depth: abs(depth - indent))
    problem = "this line is indented differently from the others at its level"
    spaces = lazy_format("1 space") if indent == 1 else lazy_format("{} spaces", indent)
    hint = (
        lazy_format("indent it by {} spaces, as in line {}", nearest, open_blocks[nearest])
        if nearest
        else lazy_format("remove the indentation, as in line {}", open_blocks[nearest])
    )
    return SyntaxMistake(line, indent + 1, problem, spaces, hint, " " * nearest + lines[line - 1].lstrip())


def _get_indent(line: str) -> str:
    return line[: len(line) - len(line.lstrip())]


def _blank_quoted_text(line: str) -> str:
    """Return a line with its quoted strings replaced by spaces and its comment removed."""
    blank = _QUOTED.sub(lambda match: " " * len(match[0]), line)
    return re.split(r"(?:^|\s)#", blank)[0]


def _strip_comment(line: str) -> str:
    """Return a line without its comment and trailing whitespace."""
    return line[: len(_blank_quoted_text(line))].rstrip()


def rejoin_comma_split(before: str, after: str) -> tuple[str, str] | None:
    """Rejoin a YAML value that was accidentally split at a comma inside braces.

    Return it as (written, intended). This covers numbers such as ``5,5 min`` and ``9,000``, opening hours and
    lists of days. Return None if the two parts do not form such a value.
    """
    if re.fullmatch(r"-?\d+", before) and re.fullmatch(r"\d+(\s*(s|min|h|days?))?", after):
        is_thousands = re.fullmatch(r"[1-9]\d{0,2}", before) and re.fullmatch(r"\d{3}", after)
        return f"{before},{after}", f"{before}{'' if is_thousands else '.'}{after}"
    if _HOURS.match(before) and _HOURS.match(after):
        return f"{before}, {after}", f'"{before}, {after}"'
    return (f"{before}, {after}", f"[{before}, {after}]") if are_day_keys(before, after) else None


def are_day_keys(*keys: str) -> bool:
    """Return whether all the given keys look like day selectors, such as ``mon-fri``."""
    return all(_DAYS.fullmatch(key) for key in keys)
