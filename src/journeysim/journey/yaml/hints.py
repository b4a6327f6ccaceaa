"""Common mistakes in YAML: the usual causes of its errors, at their own places and in plain words.

The parser names the place where it gave up, which is often a line below the slip, and in words that help
only those who know its grammar.
"""

from __future__ import annotations

import re
from itertools import takewhile
from typing import NamedTuple

import yaml

from journeysim.language import filled, marked

_FULL_WIDTH = {
    "\uff1a": ": ", "\uff0c": ", ", "\uff1b": ", ", "\u3001": ", ", "\uff5b": "{", "\uff5d": "}",
    "\uff3b": "[", "\uff3d": "]", "\u3010": "[", "\u3011": "]",
}  # fmt: skip
"""Marks that a Chinese keyboard writes, and those that YAML needs."""
_BRACKETS = str.maketrans({mark: plain for mark, plain in _FULL_WIDTH.items() if plain in "{}[]"})
_QUOTES = str.maketrans("\u201c\u201d\u201e\u00ab\u00bb\u2018\u2019", '"""""\'\'')
"""Quotation marks that word processors write, and those that YAML needs."""

_COLON, _COMMA = "[:\uff1a]", "[,;\uff0c\uff1b\u3001]"
_TIME = rf"\d\d?{_COLON}\d\d"
_WORD = rf"(?!\d+{_COLON})[^\s:\uff1a{{}}\[\]\"'#-]"
"""How a key begins that is no time of day."""
_END = rf"{{0,200}}?(?!(?:(?<=\D\d)|(?<=\D\d\d)){_COLON}\d\d(?!\d))"
"""How it goes on: a colon between digits is a time's."""
_AFTER_KEY = rf"\s*{_COLON}(?!//|\\)\s*"
_KEY_OF_LINE = re.compile(
    rf"""(\s*(?:- +)*)(?:({_TIME}|"[^"]*"|'[^']*'|{_WORD}[^:\uff1a{{}}\[\]"'#]{_END})({_AFTER_KEY}))?"""
)
_KEY_IN_BRACES = re.compile(
    rf"(^\s*|{{\s*|{_COMMA}\s*)({_TIME}|{_WORD}[^:\uff1a{{}}\[\]#,;\uff0c\uff1b\u3001]{_END})({_AFTER_KEY})"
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


PARSER_SAYS = (
    marked("mapping values are not allowed in this context"),
    marked("mapping keys are not allowed in this context"),
    marked("block sequence entries are not allowed in this context"),
    marked("could not find expected ':'"),
    marked("did not find expected key"),
    marked("did not find expected '-' indicator"),
    marked("did not find expected ',' or ']'"),
    marked("did not find expected ',' or '}'"),
    marked("did not find expected node content"),
    marked("did not find expected <document start>"),
    marked("did not find expected alphabetic or numeric character"),
    marked("found unexpected end of stream"),
    marked("found unexpected document indicator"),
    marked("found character that cannot start any token"),
    marked("found unknown escape character"),
    marked("found invalid Unicode character escape code"),
    marked("found a tab character where an indentation space is expected"),
)
"""What the parser says of mistakes that are none of the common ones; here to be translated."""


class Slip(NamedTuple):
    """A problem: its place (line and column from 1), what was found and how to mend it."""

    line: int
    column: int
    problem: str
    found: str = ""
    hint: str = ""
    mended: str | None = None  # the line as it should be; None where only its author knows


def find_slips(lines: list[str], error: yaml.MarkedYAMLError) -> list[Slip]:
    """Usual cause of a syntax error; nothing where the cause is another.

    Returns
    -------
    one slip, or all of a kind that cannot be mended one by one.
    """
    mark, context, problem = error.problem_mark or error.context_mark, error.context_mark, str(error.problem)
    if mark is None:
        return []
    line, began = mark.line + 1, context.line + 1 if context else 0
    if line <= len(lines) and "\t" in _indent(lines[line - 1]):
        return [
            Slip(number, written.index("\t") + 1, "a tab in the indentation", "", "indent with spaces")
            for number, written in enumerate(lines, 1)
            if number >= line and "\t" in _indent(written)
        ]
    opened = began if "flow" in str(error.context) else 0
    slip = None
    if "expected ':'" in problem:
        # A line was taken for a key, whose colon was looked for as far as the next one.
        slip = spaced_slip(lines, began) or _without_colon(lines, began)
    elif "unexpected end" not in problem and line <= len(lines):
        is_one_too_many = "mapping values" in problem
        slip = _missing_near(lines, mark, opened, is_one_too_many=is_one_too_many)
        slip = slip or _wrong_at(lines, mark, opened, is_one_too_many=is_one_too_many)
    if slip is None and context and 0 < opened < line:
        slip = _unclosed_bracket(lines, opened, context.column)
    elif slip is None and not opened:
        slip = (_uneven(lines, line) if line <= len(lines) else None) or _unclosed_quote(lines, line)
    if slip is not None and slip == _two_keys(lines, slip.line):
        return [found for number in range(slip.line, len(lines) + 1) if (found := _two_keys(lines, number))]
    return [] if slip is None else [slip]


def _missing_near(lines: list[str], mark: yaml.Mark, opened: int, *, is_one_too_many: bool) -> Slip | None:
    """A space or colon that is missing where the parser gave up, or above it where it had not finished that.

    Parameters
    ----------
    opened : line of the bracket that it was reading, from 1; 0 where there is none.
    is_one_too_many : it gave up at a colon after something that is no key.
    """
    line = mark.line + 1
    wrong_line = lines[line - 1]
    if wrong_line.startswith("```"):
        return Slip(line, 1, "this mark is not part of the map", "```", "delete this line", mended="")
    if match := _BRACKET_IN_TEXT.fullmatch(_code(wrong_line)):
        mended = f'{match[1]}"{match[2]}"'
        return _slip_on(lines, line, match.start(2), "a text that begins with a bracket", "", mended)
    above = next((number for number in range(line - 1, 0, -1) if _code(lines[number - 1]).strip()), 0)
    text_above = lines[above - 1] if above else ""
    is_deeper = above > 0 and len(_indent(wrong_line)) > len(_indent(text_above))
    # Above the first colon of a line stands what is no entry yet; in a list it may be a text, unless the line
    # belongs to it.
    goes_on = (
        opened <= above
        if opened
        else ": " not in wrong_line[: mark.column] and (is_deeper or not text_above.lstrip().startswith("- "))
    )
    for number in range(above if goes_on else 0, max(opened, 1) - 1, -1):
        if slip := spaced_slip(lines, number, is_inside=0 < opened < number):
            return slip
        if _has_key(lines[number - 1]):
            break
    if slip := spaced_slip(lines, line, is_inside=0 < opened < line):
        return slip
    if above and not opened and (is_one_too_many or is_deeper) and not _has_key(text_above):
        return _without_colon(lines, above)
    return _without_colon(lines, line) if is_one_too_many and not _has_key(wrong_line) else None


def _wrong_at(lines: list[str], mark: yaml.Mark, opened: int, *, is_one_too_many: bool) -> Slip | None:
    """Something too many, or of the wrong kind, on the line where the parser gave up; see `_missing_near`."""
    line, column = mark.line + 1, mark.column
    code = _code(lines[line - 1])
    if code[column : column + 1] in ("}", "]") and not opened:
        if code.count("{") + code.count("[") == code.count("}") + code.count("]"):
            return _without_colon(lines, line)
        mended = code[:column] + code[column + 1 :]
        return _slip_on(lines, line, column, "a bracket too many", code[column], mended)
    if match := _CURLY_QUOTE.search(code):
        mended = code.translate(_QUOTES)
        return _slip_on(lines, line, match.start(1), "a curly quotation mark", match[1], mended)
    if slip := _two_keys(lines, line):
        return slip
    if is_one_too_many and (match := _COLON_IN_TEXT.fullmatch(code)):
        text = match[2]
        hint = filled("write {} if it is text, otherwise {}", f'"{text}"', f"{{{text}}}")
        mended = f'{match[1]}"{text}"'
        return Slip(line, match.start(2) + 1, "a second colon in an entry", "", hint, mended)
    return None


def _two_keys(lines: list[str], line: int) -> Slip | None:
    """A key whose entries begin on its own line."""
    match = _TWO_KEYS.match(_without_quoted(lines[line - 1]))
    if match is None:
        return None
    return Slip(
        line,
        match.start(2) + 1,
        "two keys on a line",
        "",
        filled("put {} on the next line, with more spaces before it than {} has", match[2], match[1]),
    )


def spaced_slip(lines: list[str], line: int, *, is_inside: bool = False) -> Slip | None:
    """What marks or spaces the keys of a line lack, if any; ``is_inside``: a bracket was opened above it."""
    code = _code(lines[line - 1])
    better = _spaced(code, is_inside=is_inside)
    if better == code:
        return None
    at = sum(1 for _ in takewhile(lambda pair: pair[0] == pair[1], zip(code, better, strict=False)))
    mark = code[at : at + 1]
    if mark in _FULL_WIDTH:
        return _slip_on(lines, line, at, "a full-width mark", f"{mark} (U+{ord(mark):04X})", better)
    if mark == ";":
        return _slip_on(lines, line, at, "a semicolon between entries", mark, better)
    return _slip_on(lines, line, at - 1, "a colon without a space after it", "", better)


def key_slip(lines: list[str], line: int, key: str) -> Slip | None:
    """What marks or spaces a line lacks where a key with nothing after it holds its value."""
    if not re.search(_COLON, key):
        return None
    return spaced_slip(lines, line) or spaced_slip(lines, line, is_inside=True)


def _slip_on(lines: list[str], line: int, at: int, problem: str, found: str, better: str) -> Slip:
    """A slip on a line that is known as it should be; what follows a # on it stays."""
    written = lines[line - 1]
    return Slip(
        line,
        at + 1,
        problem,
        found,
        filled("write {}", better.strip()),
        better + written[len(_code(written)) :],
    )


def _spaced(line: str, *, is_inside: bool) -> str:
    """A line with the half-width marks and the spaces that YAML needs around keys and between entries."""
    start = _KEY_OF_LINE.match(line)
    if start is None or is_inside:
        return _spaced_in_braces(line)
    rest = line[start.end() :]
    if rest.translate(_BRACKETS).startswith(("{", "[")):
        rest = _spaced_in_braces(rest)
    elif start[2]:
        rest = _half_width_times(rest)
    colon = _spaced_colon(start[3] or "", is_last=not rest)
    return f"{start[1]}{_half_width_times(start[2] or '')}{colon}{rest}"


def _spaced_in_braces(text: str) -> str:
    def entry(match: re.Match[str]) -> str:
        colon = _spaced_colon(match[3], is_last=match.end() == len(match.string))
        return f"{half_width(match[1]).replace(';', ',')}{match[2]}{colon}"

    parts = _QUOTED.split(_half_width_times(text).translate(_BRACKETS))
    for number, part in enumerate(parts[::2]):
        parts[2 * number] = _LIST.sub(lambda found: half_width(found[0]), _KEY_IN_BRACES.sub(entry, part))
    return "".join(parts)


def _spaced_colon(written: str, *, is_last: bool) -> str:
    is_right = not written or (":" in written and (is_last or written[-1].isspace()))
    return written if is_right else ":" if is_last else ": "


def _half_width_times(text: str) -> str:
    return re.sub(rf"(?<=\d)(?<!{_COLON}\d\d)\uff1a(?=\d\d)", ":", text)


def half_width(text: str) -> str:
    """A text with the marks that YAML needs in place of those that a Chinese keyboard writes."""
    marks = "".join(_FULL_WIDTH)
    return re.sub(f"([{marks}]) *", lambda match: _FULL_WIDTH[match[1]], _half_width_times(text))


def _has_key(line: str) -> bool:
    start = _KEY_OF_LINE.match(line)
    return start is not None and start[2] is not None


def _without_colon(lines: list[str], line: int) -> Slip:
    """A line of text where an entry is expected."""
    code = _code(lines[line - 1])
    at, problem = len(_indent(code)), "a key without a colon"
    if match := _VALUE_AFTER_KEY.fullmatch(code):
        return _slip_on(lines, line, at, problem, "", f"{match[1]}: {match[2]}")
    hint = (
        "write a colon and a space after the key; if it continues the text above, put more spaces before it"
    )
    # Where the key ends is a guess, good enough to read on.
    mended = re.sub(r"^(\s*(?:- +)*\S+) +", r"\1: ", code)
    return Slip(line, at + 1, problem, code.strip(), hint, mended)


def _unclosed_bracket(lines: list[str], line: int, column: int) -> Slip:
    """A bracket that the parser still found open on a later line."""
    code = _code(lines[line - 1])
    open_ones: list[str] = []
    for char in _without_quoted(code):
        if char in "{[":
            open_ones.append("}" if char == "{" else "]")
        elif char in "}]" and open_ones:
            open_ones.pop()
    below = next((written for written in lines[line:] if _code(written).strip()), "")
    if len(_indent(below)) > len(_indent(code)):
        return Slip(line, column + 1, "a bracket that is not closed", "", "close it after its last entry")
    mended = code + "".join(reversed(open_ones))
    return _slip_on(lines, line, column, "a bracket that is not closed", "", mended)


def _unclosed_quote(lines: list[str], line: int) -> Slip | None:
    """The nearest quotation mark that nothing on its line closes: the next one on another line did."""
    for number in range(min(line, len(lines)), 0, -1):
        if match := _OPEN_QUOTE.fullmatch(code := _code(lines[number - 1])):
            return _slip_on(
                lines, number, match.start(2), "a quotation mark that is not closed", "", code + match[2]
            )
    return None


def _uneven(lines: list[str], line: int) -> Slip | None:
    """A line that is indented like none of the blocks that are open above it."""
    indent = len(_indent(lines[line - 1]))
    open_blocks: dict[int, int] = {}
    begins_block = False
    for number, above in enumerate(lines[: line - 1], 1):
        if written := above.split("#")[0].rstrip():
            depth = len(_indent(above))
            open_blocks = {other: at for other, at in open_blocks.items() if other < depth} | {depth: number}
            begins_block = written.endswith(":")
    if indent in open_blocks or not open_blocks or (begins_block and indent > max(open_blocks)):
        return None
    nearest = min(reversed(open_blocks), key=lambda depth: abs(depth - indent))
    problem = "this line is indented differently from the others at its level"
    spaces = filled("1 space") if indent == 1 else filled("{} spaces", indent)
    hint = (
        filled("write {} spaces before it, as in line {}", nearest, open_blocks[nearest])
        if nearest
        else filled("write no spaces before it, as in line {}", open_blocks[nearest])
    )
    return Slip(line, indent + 1, problem, spaces, hint, " " * nearest + lines[line - 1].lstrip())


def _indent(line: str) -> str:
    return line[: len(line) - len(line.lstrip())]


def _without_quoted(line: str) -> str:
    """A line with its quoted texts blanked out, and its comment left off."""
    blank = _QUOTED.sub(lambda match: " " * len(match[0]), line)
    return re.split(r"(?:^|\s)#", blank)[0]


def _code(line: str) -> str:
    """A line without its comment and the spaces before that."""
    return line[: len(_without_quoted(line))].rstrip()


def parted_by_comma(before: str, after: str) -> tuple[str, str] | None:
    """A value as written and as meant that a comma cut in two within braces; None where it is none.

    So are numbers such as ``5,5 min`` and ``9,000``, opening hours and lists of days.
    """
    if re.fullmatch(r"-?\d+", before) and re.fullmatch(r"\d+(\s*(s|min|h|days?))?", after):
        is_thousands = re.fullmatch(r"[1-9]\d{0,2}", before) and re.fullmatch(r"\d{3}", after)
        return f"{before},{after}", f"{before}{'' if is_thousands else '.'}{after}"
    if _HOURS.match(before) and _HOURS.match(after):
        return f"{before}, {after}", f'"{before}, {after}"'
    return (f"{before}, {after}", f"[{before}, {after}]") if are_days(before, after) else None


def are_days(*keys: str) -> bool:
    """Whether all keys look as if they named days."""
    return all(_DAYS.fullmatch(key) for key in keys)
