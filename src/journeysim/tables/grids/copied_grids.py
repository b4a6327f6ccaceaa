"""Tables of counts and rosters as a run saves them; see `journeysim.tables.copies`."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from itertools import groupby
from operator import itemgetter
from typing import Any

from journeysim.tables.cell_dates import Span
from journeysim.tables.copies import UsedTable, report_damaged_copy
from journeysim.tables.grids.count_tables import CountGrid, RosterRow
from journeysim.tables.grids.rosters import TwelveHourSpan
from journeysim.utils.deferred import pl

_COUNT_COLUMNS = ("date", "minute", "count", "note")
_ROSTER_COLUMNS = ("row", "labels", "team", "date", "minutes", "leave")
_LABEL_SEPARATOR = "; "
_AM_OR_PM = "?"
"""The mark of a shift that can be in the morning or in the afternoon."""


def tabulate_counts(request: Mapping[str, Any], grid: CountGrid) -> UsedTable:
    """Return a row for each count of a grid, for each unknown one, and for each day without any."""
    filled = set(grid.filled)
    rows: list[tuple[object, ...]] = []
    for day, counts in grid.counts.items():
        rows += [(day, at, count, "filled" if (day, at) in filled else None) for at, count in counts.items()]
        if not counts:
            rows.append((day, None, None, None))
    rows += [(*slot, None, "skipped" if slot in grid.skipped else "unknown") for slot in grid.unknown]
    return UsedTable(request, _to_text_table(rows, _COUNT_COLUMNS), {"slot_min": grid.slot_min})


@report_damaged_copy()
def restore_counts(table: UsedTable) -> CountGrid:
    """Return the grid that `tabulate_counts` was given, without its notes on other parts of the file."""
    counts: dict[date, dict[int, float]] = {}
    unknown, filled, skipped = [], [], set()
    for text, minute, count, note in table.rows.select(_COUNT_COLUMNS).iter_rows():
        day = date.fromisoformat(text)
        if note in ("unknown", "skipped"):
            unknown.append((day, int(minute)))
        elif minute is None:
            counts[day] = {}
        else:
            counts.setdefault(day, {})[int(minute)] = float(count)
        if note == "filled":
            filled.append((day, int(minute)))
        if note == "skipped":
            skipped.add((day, int(minute)))
    slot_min = table.facts["slot_min"]
    return CountGrid(counts, slot_min, (), tuple(unknown), filled=tuple(filled), skipped=frozenset(skipped))


def tabulate_roster(request: Mapping[str, Any], people: Sequence[RosterRow]) -> UsedTable:
    """Return a row for each person and day of a roster."""
    rows = [
        (
            number,
            _LABEL_SEPARATOR.join(person.labels),
            person.team or None,
            day,
            " ".join(map(_format_span, spans)) or None,
            "yes" if day in person.leave else None,
        )
        for number, person in enumerate(people, 1)
        for day, spans in person.hours.items()
    ]
    return UsedTable(request, _to_text_table(rows, _ROSTER_COLUMNS))


@report_damaged_copy()
def restore_roster(table: UsedTable) -> CountGrid:
    """Return the people that `tabulate_roster` was given, in the form of `find_written_roster`."""
    people = []
    rows = table.rows.select(_ROSTER_COLUMNS).fill_null("").iter_rows()
    for (_, labels, team), own in groupby(rows, itemgetter(0, 1, 2)):
        days = {date.fromisoformat(day): (minutes, leave) for *_, day, minutes, leave in own}
        hours = {day: list(map(_parse_span, minutes.split())) for day, (minutes, _) in days.items()}
        leave = frozenset(day for day, (_, is_away) in days.items() if is_away)
        people.append(RosterRow(tuple(labels.split(_LABEL_SEPARATOR)), hours, leave, team))
    return CountGrid({}, 1, (), (), tuple(people))


def _format_span(span: Span) -> str:
    return f"{span[0]}-{span[1]}{_AM_OR_PM if isinstance(span, TwelveHourSpan) else ''}"


def _parse_span(text: str) -> Span:
    start, end = map(int, text.removesuffix(_AM_OR_PM).split("-"))
    return TwelveHourSpan(start, end) if text.endswith(_AM_OR_PM) else (start, end)


def _to_text_table(rows: Iterable[Sequence[object]], columns: Sequence[str]) -> pl.DataFrame:
    texts = [[None if cell is None else str(cell) for cell in row] for row in rows]
    return pl.DataFrame(texts, dict.fromkeys(columns, pl.String), orient="row")
