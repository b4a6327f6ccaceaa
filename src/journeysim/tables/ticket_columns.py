"""Which column of a log of tickets or calls means what, by its name and by what its cells can be.

The same name means different things in different systems: `Call Time` is the moment of a call, or its length.
So a column takes a meaning only if its cells can have it.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path

import polars as pl

from journeysim.tables.cell_roles import (
    NEVER_CAME,
    OFTEN,
    RARELY,
    Content,
    are_legs,
    are_serial_numbers,
    codes,
    contents,
    fate_of,
    moments_of,
    overlap_share,
    share,
)
from journeysim.tables.column_inference import read_by_numbers, without_unit
from journeysim.tables.column_names import known_names, plain_name, seconds_per_unit, word_in
from journeysim.tables.plain_text import NOBODY
from journeysim.tables.timestamps import UNITS

MOMENTS = ("arrived", "called", "started", "ended", "left")
LENGTHS = ("wait", "ring", "service", "hold", "after", "total")
TICKET_MEANINGS = (
    *MOMENTS, "day", "need", "segment", "server", "place", "rating", "outcome", "id", "direction",
    *(f"{length}_{unit}" for length in LENGTHS for unit in UNITS),
)  # fmt: skip
"""What somebody can name a column as."""
_TELLING_ROWS = 20_000
_MOST = 0.5
_HALF_DAY_H = 12
_MANY = 100
"""Values from which on a column names no service, outcome or the like."""
_STARTS, _ENDS = ("called", "started", "wait"), ("ended", "service", "left")
_CONTENT: Mapping[str, Content] = {
    **dict.fromkeys(MOMENTS, "moment"),
    **dict.fromkeys(LENGTHS, "length"),
    "day": "day",
}
_FEW = ("need", "segment", "place", "site", "direction")


_NO_LENGTH = re.compile(
    r"\b(id|no|nr|num|number|code|key|count|revenue|income|sales|amount|price|fee|fees|cost|costs|charge|charges)$"
    "|(编号|代码|号|次数|人数|金额|费用?|收入|价格?)$"
)
"""How names of columns end whose numbers are no lengths, such as SERVICE_ID and ConsultationRevenue."""
_LENGTH = re.compile(r"\b(duration|time|length|dauer|zeit|duree|duracion|durata|duracao)$|(时长|时间|時間)$")
"""How names of columns end whose numbers name nobody, such as CustomerHoldDuration of an agent."""


def _is_blank(column: pl.Series) -> bool:
    """Return whether a column of text holds nothing but dashes and words such as n/a."""
    return column.dtype == pl.String and column.head(_TELLING_ROWS).str.to_lowercase().is_in(NOBODY).all()


class TicketColumns:
    """The columns of a log by what they mean.

    Found by whole names, then by words in them, then by what the numbers say.

    Parameters
    ----------
    cells : the table.
    given : columns that somebody named, by meaning, whether or not the table has them.
    folder : of the records, which may hold an analyst's own names.

    Attributes
    ----------
    by_meaning : names of columns.
    free : those that have no meaning yet.
    proposal : what columns may mean by the numbers, where these do not show it.
    """

    def __init__(self, cells: pl.DataFrame, given: Mapping[str, str], folder: Path | None = None) -> None:
        self._folder = folder
        self._names, self._words = known_names("tickets", folder), known_names("tickets", folder, "words")
        self._cells = cells
        self.by_meaning, self.proposal = dict(given), dict[str, str]()
        free = [name for name in cells.columns if name not in given.values()]
        self._whole = {name: plain_name(name) for name in free}
        has_day = "day" in given or any(
            word_in(self._whole[name], self._words["day"]) and "day" in contents(cells[name]) for name in free
        )
        self._able = {name: contents(cells[name], beside_day=has_day) for name in free}
        lengths = [word for length in LENGTHS for word in self._words[length]]
        self._serial = {
            name
            for name in free
            if not (seconds_per_unit(name) or _LENGTH.search(self._whole[name]))
            and not word_in(self._whole[name], self._words["wait"])
            and are_serial_numbers(cells[name])
        }
        for name in free:
            if _NO_LENGTH.search(self._whole[name]):
                self._able[name].discard("length")
            elif seconds_per_unit(name) and word_in(self._whole[name], lengths):
                self._able[name].discard("moment")  # Treatment_Time_Min counts from no midnight
            elif name in self._serial:
                self._able[name].discard("length")
            if "length" in self._able[name] and _LENGTH.search(self._whole[name]):
                self._able[name].discard("name")
        self._parts = {name: self._telling_word(name) for name in free}
        self.free = free.copy()
        self._take_named(self._names, self._whole)
        self._take_named(self._words, self._parts)
        # Cells that cannot be read are told, not passed over; yes and no are none of them.
        marks = codes(cells.head(_TELLING_ROWS), self.free)
        unread = {name: "" if name in marks or name in self._serial else self._whole[name] for name in free}
        self._take_named({key: self._names[key] for key in MOMENTS}, unread, {"name"})
        unread = {name: "" if _is_blank(cells[name]) else unread[name] for name in self.free}
        self._take_named({key: self._names[key] for key in LENGTHS}, unread, {"name"})
        if not set(MOMENTS) & given.keys() and not self._are_told():
            self._take_by_numbers()
        known = {without_unit(key) for key in self.by_meaning}
        if "total" in self.by_meaning.keys() - given.keys() and not known & set(_ENDS):
            self.by_meaning["service"] = self.by_meaning.pop("total")  # no number says that it holds the wait

    def _are_told(self) -> bool:
        """Whether names tell when people came, were called and were done, and no moment contradicts them."""
        known = self.by_meaning.keys()
        is_complete = "arrived" in known and all(known & set(some) for some in (_STARTS, _ENDS))
        # A single moment may be that of the call or of the end.
        is_alone = len(known & set(MOMENTS)) < 2
        return is_complete and not is_alone and not any(map(self._is_early, ("called", "started", "ended")))

    def _take_by_numbers(self) -> None:
        """Tell moments and lengths by what every counter obeys, where names do not."""
        columns, rows = self.by_meaning, self._cells.head(_TELLING_ROWS)
        second = read_by_numbers(rows)
        told, is_sure = self._of_two(rows) if second is None else (dict(second.columns), second.is_sure)
        if not is_sure:
            self.proposal = told
            return
        at = moments_of(rows, [told.get("arrived", told.get("started", ""))]) if "day" not in told else {}
        if at and "id" in columns and are_legs(rows[columns["id"]], *at.values()):
            if not {"arrived", "started", "ended"} <= told.keys():
                return
            told["called"] = told.pop("arrived")
        for key, usual in (("called", "started"), ("left", "ended")):
            if key in columns and columns[key] == told.get(usual):
                told[key] = told.pop(usual)
        meanings = {"arrived", *map(without_unit, told)}
        kept = {
            key: name for key, name in columns.items() if key not in meanings and name not in told.values()
        }
        self.free = [
            name for name in (*self.free, *columns.values()) if name not in {*kept.values(), *told.values()}
        ]
        self.by_meaning = kept | told

    def _of_two(self, rows: pl.DataFrame) -> tuple[dict[str, str], bool]:
        """Arrival and end, if there are no more than two moments, and whether that is sure."""
        moments = moments_of(rows, [name for name, able in self._able.items() if "moment" in able])
        if len(moments) != 2 or ("arrived" in self.by_meaning and self.by_meaning.keys() & set(_STARTS)):
            return {}, False
        first, last = sorted(moments, key=lambda name: moments[name].mean())  # type: ignore[arg-type, return-value]
        if share((moments[last] - moments[first]).dt.total_hours() >= _HALF_DAY_H) > _MOST:
            return {"arrived": last}, True  # people booked, and nobody waits so long
        server = self.by_meaning.get("server")
        is_stay = server is not None and overlap_share(rows[server], moments[first], moments[last]) > OFTEN
        return {"arrived": first, "ended": last}, is_stay

    def _is_early(self, key: str) -> bool:
        """Whether a moment does not come after those that it follows: so one of them is another."""
        if key not in self.by_meaning:
            return False
        before = MOMENTS[:3] if key == "ended" else MOMENTS[:1]
        columns = [self.by_meaning[other] for other in (*before, key) if other in self.by_meaning]
        rows = self._cells.head(_TELLING_ROWS // 10)
        moments = moments_of(rows, columns, beside_day="day" in self.by_meaning)
        at = moments.pop(self.by_meaning[key], None)
        return at is None or any(
            share(at < other) > _MOST or share(at > other) < RARELY for other in moments.values()
        )

    def _telling_word(self, name: str) -> str:
        """The longest word in a name that tells a meaning which its cells can have."""
        return max(
            (
                word_in(self._whole[name], usual)
                for meaning, usual in self._words.items()
                if meaning == "unused" or _CONTENT.get(meaning, "name") in self._able[name]
            ),
            key=len,
        )

    def _take_named(
        self,
        known: Mapping[str, Sequence[str]],
        called: Mapping[str, str],
        content: Collection[Content] | None = None,
    ) -> None:
        """Give each meaning the column with the likeliest name, of those whose cells can have it.

        Parameters
        ----------
        called : what each column is called.
        content : what the cells must be instead.
        """
        for meaning, usual in known.items():
            if meaning == "unused":
                continue
            needed = set(content or {_CONTENT.get(meaning, "name")})
            ranked = [
                (usual.index(called[name]), name)
                for name in self.free
                if called[name] in usual and needed <= self._able[name]
            ]
            if meaning in _FEW:
                ranked = [
                    pair for pair in ranked if pair[1] not in self._serial and self._suits(pair[1], meaning)
                ]
            if ranked and meaning not in self.by_meaning:
                self.by_meaning[meaning] = min(ranked)[1]
                self.free.remove(self.by_meaning[meaning])

    def _suits(self, name: str, meaning: str) -> bool:
        """Whether a column says which way calls went, or of others not what became of customers."""
        values = self._cells[name].drop_nulls().unique().cast(pl.String)
        if meaning == "direction":
            known = {word for words in known_names("directions").values() for word in words}
            return any(plain_name(value) in known for value in values)
        return len(values) >= _MANY or all(fate_of(value, self._folder) != NEVER_CAME for value in values)
