"""The reader for a table with a row, or a column, for each step."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import islice, zip_longest
from typing import NamedTuple

from journeysim.language import lazy_format
from journeysim.tables.plain_text import BLANK_MARKERS
from journeysim.tables.sketches import words
from journeysim.tables.sketches.headings import match_headings, settle_roles
from journeysim.tables.sketches.markup import CrossedOutCell, list_lines
from journeysim.tables.sketches.model import (
    Link,
    Note,
    Sketch,
    Step,
    add_durations,
    list_reachable,
    name_lines,
)
from journeysim.tables.sketches.next_steps import parse_next
from journeysim.tables.sketches.other_lists import find_list_heading, has_step_heading, is_journey_after_all
from journeysim.tables.sketches.subjects import find_subject
from journeysim.tables.sketches.values import find_unit_min, parse_duration
from journeysim.utils.units import MINUTES_PER_DAY

MAX_STEPS = 200
_HEADER_ROWS = 50
_TEXT_ROLES = ("action", "channel", "thought", "feeling", "pain_point", "opportunity")
_DURATION_FIELDS = {
    "minutes": "duration",
    "wait": "wait_before",
    "wait_after": "wait_after",
    "queue": "queue_wait",
}
_SHARED_ROLES = ("stage", "who", "channel", "feeling", "back_office", "front_office", "staff_action")
"""The roles of which a merged cell applies to each step. A duration or a text belongs to the first."""
_TOTALS = re.compile(r"(grand |sub ?)?totals?( time)?:?|summe|sum|gesamt|合计|总计|小计", re.IGNORECASE)
_YES = re.compile(r"y|yes|ja|x|true|1|是|[√✓✔✅●]\W?", re.IGNORECASE)
_NO = re.compile(r"n|no|nein|false|0|否|[×✗❌]|front[- ]?(office|stage)?|前台", re.IGNORECASE)
_NO_TITLE = re.compile(r"steps?|步骤|环节|sep=.?|[#`].*", re.IGNORECASE)
_UNKNOWN = re.compile(r"[?？]+|unknown|tb[cd]|待定|不详|#.*", re.IGNORECASE)
_BLANKS = frozenset(BLANK_MARKERS) - {"unknown"}
_ONE_TEXT = re.compile(r"(\d+\.?\t(?=\D))?[^\t]*")
"""The cells of a row, joined by tabs, if they are one text with or without the row's number."""
_DITTO = ("〃", '"', "^^", "ditto", "同上")


class MergedCell(str):
    """The text of a merged cell, in a place other than its first."""

    __slots__ = ()


@dataclass(frozen=True)
class Grid:
    """The texts of a table, in rows that are padded to one length."""

    rows: Sequence[Sequence[str]]
    lines: Sequence[int] = ()  # the line of each row, in a Markdown file
    is_turned: bool = False  # whether ``rows`` holds the file's columns

    def turn(self) -> Grid:
        """Return the table with its rows as columns."""
        return replace(self, rows=list(zip(*self.rows, strict=True)), is_turned=not self.is_turned)

    def name_row(self, index: int) -> str:
        """Name the place of a row in the file."""
        if self.is_turned:
            return lazy_format("column {number}", number=index + 1)
        if self.lines:
            return name_lines(self.lines[index], self.lines[index])
        return lazy_format("row {number}", number=index + 1)

    def name_column(self, index: int) -> str:
        """Name the place of a column in the file."""
        return replace(self, is_turned=not self.is_turned).name_row(index)


def _list_own(cells: Sequence[str]) -> list[str]:
    return [cell for cell in cells if cell and not isinstance(cell, MergedCell)]


def _are_headings(cells: Sequence[str], known: int, score: int) -> bool:
    """Return whether a file's first column holds headings, unlike any text, which has a few known words."""
    count = sum(not cell.startswith(("#", "`", "sep=")) for cell in _list_own(cells))
    return 3 * score >= count + 2 * known + 2 or 3 * known >= max(count, 9) or 1 < known == count


def read_step_table(grid: Grid, given: Mapping[str, str]) -> tuple[Sketch, int]:
    """Return the steps under a table's best headings, down the side or across the top, and their score.

    ``given`` has the roles that the user chose, by heading in lower case.
    """
    can_turn = 1 < sum(map(any, grid.rows)) <= MAX_STEPS
    title, grid = _take_title(grid)
    tables = (grid, grid.turn()) if can_turn else (grid,)
    candidates = [each for table in tables for each in _iter_header_candidates(table, given)]
    if not given:
        candidates = _drop_other_lists(candidates, tables)
    for table, top, header, roles, score in sorted(candidates, key=lambda each: -each.score)[:3]:
        body = [row for row in table.rows[top + 1 :] if any(row)]
        if not body or (len(roles) < 2 and top != next(n for n, row in enumerate(table.rows) if any(row))):
            continue
        chosen = [index for index, heading in enumerate(header) if heading.casefold() in given]
        guessed = settle_roles(
            roles, list(zip(header, *body, strict=True)), chosen, is_turned=table.is_turned
        )
        if "step" in roles and (sketch := _TableReader(table, top, header, roles, chosen).read()).steps:
            if guessed is not None:
                reason = lazy_format("taken for the stages")
                sketch.guesses.append(Note(table.name_column(guessed), header[guessed], reason))
            return replace(sketch, title=title), score
    return Sketch(), 0


def _take_title(grid: Grid) -> tuple[str, Grid]:
    """Return the first single text above a table, if any, and the table with that row left blank."""
    rows, title = list(grid.rows), ""
    filled = [number for number, row in enumerate(rows) if any(row)]
    wide = next(
        (number for number in filled if not _ONE_TEXT.fullmatch("\t".join(_list_own(rows[number])))), 0
    )
    for number in (number for number in filled if number < wide):
        if not title and not _NO_TITLE.fullmatch(text := max(rows[number])):
            title, rows[number] = text, [""] * len(rows[0])
    return title, replace(grid, rows=rows)


class _HeaderCandidate(NamedTuple):
    """A row that may hold a table's headings."""

    table: Grid
    top: int  # the index of the row
    header: list[str]
    roles: dict[str, int]
    score: int


def _iter_header_candidates(table: Grid, given: Mapping[str, str]) -> Iterator[_HeaderCandidate]:
    """Yield the first rows of a table, each read as its headings."""
    for top in islice((number for number, row in enumerate(table.rows[:-1]) if any(row)), _HEADER_ROWS):
        # Headings can take two rows, of which the lower leaves gaps. A numbering is no such row.
        texts = [cell for cell in _list_own(table.rows[top - 1]) if any(map(str.isalpha, cell))]
        above = table.rows[top - 1] if top and texts[1:] else ()
        header = [own or upper for own, upper in zip_longest(table.rows[top], above, fillvalue="")]
        roles, score = match_headings(header, given)
        if not table.is_turned or _are_headings(header, len(roles), score):
            yield _HeaderCandidate(table, top, header, roles, score)


def _drop_other_lists(candidates: list[_HeaderCandidate], tables: Sequence[Grid]) -> list[_HeaderCandidate]:
    """Keep only the headings that name steps outright, if a table lists other things, such as problems."""
    tops = {table.is_turned: find_list_heading(table.rows) for table in tables}
    if all(top is None for top in tops.values()):
        return candidates
    list_top = tops[False]

    def lists_steps(each: _HeaderCandidate) -> bool:
        # A list's own headings can include the step at which each of its items occurs.
        if each.table.is_turned and list_top is not None:
            return has_step_heading(each.header[list_top + 1 :])
        if not has_step_heading(each.header):
            return False
        return each.top != list_top or is_journey_after_all(each.table.rows[each.top :], each.roles)

    return list(filter(lists_steps, candidates))


def _is_left_alone(step: Step) -> bool:
    """Return whether a step is a wait for a result, or a contact after which the customer goes away."""
    following = [link.to for link in step.links if link.to and not link.to.is_back_office]
    delays = [step.wait_after, *(link.delay for link in step.links), *(to.wait_before for to in following)]
    times = [step.duration, *(to.queue_wait for to in following)]
    return bool(following and not step.is_back_office) and bool(
        add_durations(*delays)
        or any(time and time.minutes >= MINUTES_PER_DAY for time in times)
        or (words.WAITING.search(step.name) and not words.is_queueing(step.name))
    )


class _TableReader:
    """A reader of the rows under known headings, which names all that it passes over."""

    def __init__(
        self, grid: Grid, top: int, header: Sequence[str], roles: Mapping[str, int], chosen: Sequence[int]
    ) -> None:
        self._chosen = chosen  # the columns whose roles the user gave
        self._grid, self._top, self._header, self._roles = grid, top, header, roles
        self._sketch = Sketch(
            columns={role: header[at] or grid.name_column(at) for role, at in roles.items()}
        )
        self._cells: dict[Step, tuple[int, dict[str, str]]] = {}  # each step's row, and its texts by role
        self._unread: dict[int, list[tuple[int, str]]] = {}  # the row and text of unused cells, by column
        self._stage = ""
        self._stage_rows: list[Note] = []  # the rows that hold only a stage

    def read(self) -> Sketch:
        rows, sketch = self._grid.rows, self._sketch
        wide = [number for number, row in enumerate(rows) if number > self._top and len(_list_own(row)) > 1]
        # Single cells below a gap under the table are footnotes.
        end = next((n for n in range(max(wide, default=len(rows)), len(rows)) if not any(rows[n])), len(rows))
        for number, row in enumerate(rows):
            own = _list_own(row)
            is_heading = (
                number <= self._top or row[self._roles["step"]] == self._header[self._roles["step"]] != ""
            )
            if is_heading:
                own = [cell for cell in own if cell not in self._header]
            is_total = any(map(_TOTALS.fullmatch, (row[self._roles["step"]], *own[:1])))
            is_markup = isinstance(row[self._roles["step"]], CrossedOutCell) or own == ["```"]
            if own and (is_heading or is_total or is_markup or number > end or not self._read_row(number)):
                sketch.unused.append(Note(self._grid.name_row(number), ", ".join(own)))
        stages = {step.texts["stage"] for step in sketch.steps}
        sketch.unused += [row for row in self._stage_rows if row.text not in stages]
        self._link_steps()
        self._add_work_behind()
        for index in range(len(self._header)):
            self._note_column(index)
        return sketch

    def _note_column(self, index: int) -> None:
        """Name a column that gave nothing, or else its cells that gave nothing."""
        sketch, cells = self._sketch, self._unread.get(index, [])
        place, heading = self._grid.name_column(index), self._header[index]
        filled = _list_own([self._grid.rows[number][index] for number, _ in self._cells.values()])
        if index in self._roles.values() and len(cells) < max(len(filled), 2):
            for number, text in cells:
                sketch.unused.append(
                    Note(lazy_format("{}, {}", self._grid.name_row(number), heading or place), text)
                )
        elif cells or heading:
            sketch.unused.append(
                Note(place, heading or cells[0][1], lazy_format("kept as comments") if cells else "")
            )
            sketch.columns = {
                role: name for role, name in sketch.columns.items() if self._roles[role] != index
            }

    def _pass_over(self, step: Step, number: int, index: int) -> None:
        """Keep a cell that has no place in a map as a remark on its step."""
        text, heading = self._grid.rows[number][index], self._header[index] or str(index + 1)
        step.remarks[heading] = "; ".join(filter(None, (step.remarks.get(heading), text)))
        self._unread.setdefault(index, []).append((number, text))

    def _read_row(self, number: int) -> bool:
        """Read a row as a stage, a step or more about the step above, and return whether it is one."""
        row, steps = self._grid.rows[number], self._sketch.steps
        above = self._cells[steps[-1]][1] if steps else {}
        own = _list_own(row)
        cells = self._get_cells_by_role(row, above)
        is_banner = len(own) == 1 < row.count(own[0]) and isinstance(row[row.index(own[0]) + 1], MergedCell)
        if is_banner or (own == [cells.get("stage")] and "step" not in cells):
            self._stage = own[0]
            self._stage_rows.append(Note(self._grid.name_row(number), own[0]))
            return True
        # In a text file, a merged cell is blank after its first place.
        stage = cells.get("stage", self._stage)
        is_new_stage = stage != self._stage
        self._stage = stage
        name = cells.get("step") or self._name_part(cells, own, above.get("step", ""))
        is_placeholder = not name and bool(_list_own([row[self._roles["step"]]]))
        if is_placeholder and cells.keys() <= {"number", "stage"}:
            return False
        fallback = cells.get("staff_action", "") if is_placeholder else ""
        if name := name or (cells.get("action", self._stage) if is_new_stage else fallback):
            steps.append(step := Step(name, texts={"stage": self._stage}))
            if "step" not in cells and above and not self._stage:
                step.texts["stage"] = steps[-2].texts["stage"] = above["step"]
            self._cells[step] = (number, {"step": above.get("step", name)} | cells)
        elif not steps or cells.keys() <= {"number", "stage"}:
            return False
        self._fill_step(steps[-1], number, cells, is_new=bool(name))
        return True

    def _get_cells_by_role(self, row: Sequence[str], above: Mapping[str, str]) -> dict[str, str]:
        """Return the texts that apply to a row, with those of the step above in place of ditto marks."""
        return {
            role: above.get(role, "") if row[at] in _DITTO else row[at]
            for role, at in self._roles.items()
            if not words.PLACEHOLDER.fullmatch(row[at]) and row[at] not in _BLANKS
            if role in _SHARED_ROLES or not isinstance(row[at], MergedCell)
        }

    def _fill_step(self, step: Step, number: int, cells: Mapping[str, str], *, is_new: bool) -> None:
        """Put a row's values into a step, and keep its other cells as remarks."""
        row = self._grid.rows[number]
        for role, text in cells.items():
            if not self._read_cell(step, role, cells, is_new=is_new) and text in _list_own(row):
                self._pass_over(step, number, self._roles[role])
        for index, cell in enumerate(row):
            if _list_own([cell]) and index not in self._roles.values():
                self._pass_over(step, number, index)
        staffing = self._roles.keys() & {"who", "staff_action"}
        if is_new and staffing and staffing.isdisjoint(cells) and not step.is_back_office:
            step.actors = ()

    def _name_part(self, cells: Mapping[str, str], own: Sequence[str], whole: str) -> str:
        """Name a row that has no name but work of its own, as a part of the step above it."""
        if not any(cells.get(role) in own for role in ("who", "minutes", "back_office")):
            return ""
        behind = cells.get("back_office", "")
        count = sum(other["step"] == whole for _, other in self._cells.values())
        described = cells.get("action") or cells.get("staff_action") or (behind if len(behind) > 3 else "")
        return described or (whole and f"{whole} {count + 1}")

    def _read_cell(self, step: Step, role: str, cells: Mapping[str, str], *, is_new: bool) -> bool:
        """Put a cell's value into a step, and return whether it had one."""
        text, heading = cells[role], self._header[self._roles[role]]
        if role in _TEXT_ROLES:
            if is_new or not isinstance(text, MergedCell):
                step.texts[role] = "; ".join(filter(None, (step.texts.get(role), text)))
        elif role in _DURATION_FIELDS:
            duration = parse_duration(text, heading)
            if duration is None or not is_new:
                return False
            if role != "minutes" and duration.minutes and not find_unit_min(f"{text} {heading}"):
                if re.search(r"\d ?[^\W\d]+$", text):  # an unknown unit, which is hardly minutes
                    return False
                duration = duration._replace(is_guess=True)
            if role in ("wait", "wait_after") and self._roles[role] in self._chosen:
                duration = duration._replace(kind="delay")
            setattr(step, _DURATION_FIELDS[role], duration)
            step.remarks |= {heading: text} if duration.is_guess else {}
        elif role == "who" and _UNKNOWN.fullmatch(text):
            return False
        elif role == "who":
            actors = re.split(
                r"(?i)(?<!\bn)/|[,;+，、；](?![^(（]*[)）])| & | and | or ",
                words.join_actor_lines(list_lines(text)),
            )
            step.actors = words.list_actors(
                each if words.is_actor(each) else find_subject(each) or each for each in actors
            )
            if re.search("(?i)lane|泳道", heading) and (subject := find_subject(step.name)):
                step.actors = (subject,)
        elif role == "staff_action":
            step.staff_action = step.staff_action or text
        elif role in ("back_office", "front_office"):
            return self._read_lane(step, role, cells)
        return role != "staff_action" and (is_new or role != "next")

    def _read_lane(self, step: Step, role: str, cells: Mapping[str, str]) -> bool:
        """Read a cell that says whether a step is in the back office, and return whether it said no more."""
        text = cells[role]
        if words.BACK_OFFICE.fullmatch(text) or text.casefold() == "back":
            step.is_back_office = True
        elif _YES.fullmatch(text) or _NO.fullmatch(text):
            step.is_back_office = bool(_YES.fullmatch(text)) == (role == "back_office")
        elif role == "back_office" and cells.keys().isdisjoint({"action", "staff_action", "who"}):
            # A blueprint describes the work behind a step, which is a step itself only without the customer.
            step.actors = (text,) if len(text.split()) <= 3 and words.JOB.search(text) else None
            step.is_back_office = bool(step.actors) or "action" in self._roles or "step" not in cells
            step.staff_action = text if step.is_back_office else ""
            return bool(step.actors) or text == step.name
        else:
            return False
        return True

    def _link_steps(self) -> None:
        """Link each step to those that its cell names, or else to the one below it."""
        steps = self._sketch.steps
        numbered = {
            cells.get("number", str(count)).rstrip("."): step
            for count, (step, (_, cells)) in enumerate(self._cells.items(), 1)
        }
        for step, (number, cells) in self._cells.items():
            step.links = (
                parse_next(cells["next"], steps, numbered)
                if "next" in cells and len(steps) <= MAX_STEPS
                else []
            )
            if "next" in cells and not step.links:
                self._pass_over(step, number, self._roles["next"])
        targets = {link.to for step in steps for link in step.links}
        is_explicit = 2 * sum(bool(step.links) for step in steps) > len(steps)
        for step, following in zip_longest(steps, steps[1:]):
            if step.links:
                self._sketch.complete_shares(
                    step, None if following in {link.to for link in step.links} else following
                )
            elif (
                following in targets
                and following
                and (is_explicit or words.LOSS.search(following.name))
                and following in list_reachable(steps[:1])
            ):
                step.links = [Link(None, 1, is_guess=True)]  # the row below belongs to another branch
            elif following:
                step.links = [Link(following, 1)]

    def _add_work_behind(self) -> None:
        """Make the backstage work beside a contact a step after it, if the customer is then away.

        Otherwise it stays a comment, so that "Pulls the file" does not split one visit into two.
        """
        steps, at = self._sketch.steps, self._roles.get("back_office", -1)
        for step, (number, cells) in self._cells.items():
            cell = (number, cells.get("back_office", ""))
            if cell in self._unread.get(at, ()) and _is_left_alone(step) and len(steps) < MAX_STEPS:
                self._unread[at].remove(cell)
                work = Step(step.remarks.pop(self._header[at] or str(at + 1)), is_back_office=True)
                work.texts["stage"] = step.texts["stage"]
                work.links = step.links
                work.wait_after = step.wait_after
                step.links, step.wait_after = [Link(work, 1)], None
                steps.insert(steps.index(step) + 1, work)
                self._sketch.guesses.append(
                    Note(work.name, "", lazy_format("done while the customer is away"))
                )
