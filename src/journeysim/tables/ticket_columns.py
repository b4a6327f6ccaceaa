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
    FREQUENT_SHARE,
    NO_SHOW,
    RARE_SHARE,
    ContentKind,
    are_call_legs,
    are_serial_numbers,
    compute_overlap_share,
    find_categorical_columns,
    infer_content_kinds,
    look_up_status,
    parse_timestamp_columns,
    share_true,
)
from journeysim.tables.column_inference import infer_column_mapping, strip_unit
from journeysim.tables.column_names import (
    find_longest_word,
    get_known_names,
    infer_unit_seconds,
    normalise_name,
)
from journeysim.tables.plain_text import BLANK_MARKERS
from journeysim.tables.timestamps import DURATION_UNITS

TIMESTAMP_ROLES = ("arrived", "called", "started", "ended", "left")
DURATION_ROLES = ("wait", "ring", "service", "hold", "after", "total")
TICKET_ROLES = (
    *TIMESTAMP_ROLES, "day", "need", "segment", "server", "place", "rating", "outcome", "id", "direction",
    *(f"{length}_{unit}" for length in DURATION_ROLES for unit in DURATION_UNITS),
)  # fmt: skip
"""What somebody can name a column as."""
_SAMPLE_ROWS = 20_000
_MAJORITY_SHARE = 0.5
_HALF_DAY_H = 12
_MAX_CATEGORIES = 100
"""Values from which on a column names no service, outcome or the like."""
_START_ROLES, _END_ROLES = ("called", "started", "wait"), ("ended", "service", "left")
_CONTENT_BY_ROLE: Mapping[str, ContentKind] = {
    **dict.fromkeys(TIMESTAMP_ROLES, "moment"),
    **dict.fromkeys(DURATION_ROLES, "length"),
    "day": "day",
}
_CATEGORICAL_ROLES = ("need", "segment", "place", "site", "direction")


_NON_DURATION_NAME = re.compile(
    r"\b(id|no|nr|num|number|code|key|count|revenue|income|sales|amount|price|fee|fees|cost|costs|charge|charges)$"
    "|(编号|代码|号|次数|人数|金额|费用?|收入|价格?)$"
)
"""How names of columns end whose numbers are no lengths, such as SERVICE_ID and ConsultationRevenue."""
_DURATION_NAME = re.compile(
    r"\b(duration|time|length|dauer|zeit|duree|duracion|durata|duracao)$|(时长|时间|時間)$"
)
"""How names of columns end whose numbers name nobody, such as CustomerHoldDuration of an agent."""


def _is_blank(column: pl.Series) -> bool:
    """Return whether a column of text holds nothing but dashes and words such as n/a."""
    return (
        column.dtype == pl.String and column.head(_SAMPLE_ROWS).str.to_lowercase().is_in(BLANK_MARKERS).all()
    )


class TicketColumnMatcher:
    """The columns of a log by what they mean.

    Found by whole names, then by words in them, then by what the numbers say.

    Parameters
    ----------
    cells : the table.
    given : columns that somebody named, by meaning, whether or not the table has them.
    folder : of the records, which may hold an analyst's own names.

    Attributes
    ----------
    by_role : names of columns.
    unassigned : those that have no meaning yet.
    proposal : what columns may mean by the numbers, where these do not show it.
    """

    def __init__(self, cells: pl.DataFrame, given: Mapping[str, str], folder: Path | None = None) -> None:
        self._folder = folder
        self._names, self._words = (
            get_known_names("tickets", folder),
            get_known_names("tickets", folder, "words"),
        )
        self._cells = cells
        self.by_role, self.proposal = dict(given), dict[str, str]()
        unassigned = [name for name in cells.columns if name not in given.values()]
        self._normalised = {name: normalise_name(name) for name in unassigned}
        has_day = "day" in given or any(
            find_longest_word(self._normalised[name], self._words["day"])
            and "day" in infer_content_kinds(cells[name])
            for name in unassigned
        )
        self._content_kinds = {
            name: infer_content_kinds(cells[name], has_date_column=has_day) for name in unassigned
        }
        duration_words = [word for length in DURATION_ROLES for word in self._words[length]]
        self._serial = {
            name
            for name in unassigned
            if not (infer_unit_seconds(name) or _DURATION_NAME.search(self._normalised[name]))
            and not find_longest_word(self._normalised[name], self._words["wait"])
            and are_serial_numbers(cells[name])
        }
        for name in unassigned:
            if _NON_DURATION_NAME.search(self._normalised[name]):
                self._content_kinds[name].discard("length")
            elif infer_unit_seconds(name) and find_longest_word(self._normalised[name], duration_words):
                self._content_kinds[name].discard("moment")  # Treatment_Time_Min counts from no midnight
            elif name in self._serial:
                self._content_kinds[name].discard("length")
            if "length" in self._content_kinds[name] and _DURATION_NAME.search(self._normalised[name]):
                self._content_kinds[name].discard("name")
        self._keywords = {name: self._find_keyword(name) for name in unassigned}
        self.unassigned = unassigned.copy()
        self._assign_by_name(self._names, self._normalised)
        self._assign_by_name(self._words, self._keywords)
        # Cells that cannot be read are told, not passed over; yes and no are none of them.
        categorical = find_categorical_columns(cells.head(_SAMPLE_ROWS), self.unassigned)
        unreadable = {
            name: "" if name in categorical or name in self._serial else self._normalised[name]
            for name in unassigned
        }
        self._assign_by_name({key: self._names[key] for key in TIMESTAMP_ROLES}, unreadable, {"name"})
        unreadable = {name: "" if _is_blank(cells[name]) else unreadable[name] for name in self.unassigned}
        self._assign_by_name({key: self._names[key] for key in DURATION_ROLES}, unreadable, {"name"})
        if not set(TIMESTAMP_ROLES) & given.keys() and not self._are_times_identified():
            self._assign_by_values()
        known = {strip_unit(key) for key in self.by_role}
        if "total" in self.by_role.keys() - given.keys() and not known & set(_END_ROLES):
            self.by_role["service"] = self.by_role.pop("total")  # no number says that it holds the wait

    def _are_times_identified(self) -> bool:
        """Whether names tell when people came, were called and were done, and no moment contradicts them."""
        known = self.by_role.keys()
        is_complete = "arrived" in known and all(known & set(some) for some in (_START_ROLES, _END_ROLES))
        # A single moment may be that of the call or of the end.
        is_alone = len(known & set(TIMESTAMP_ROLES)) < 2
        return (
            is_complete
            and not is_alone
            and not any(map(self._is_out_of_order, ("called", "started", "ended")))
        )

    def _assign_by_values(self) -> None:
        """Tell moments and lengths by what every counter obeys, where names do not."""
        columns, rows = self.by_role, self._cells.head(_SAMPLE_ROWS)
        mapping = infer_column_mapping(rows)
        inferred, is_confident = (
            self._infer_from_two_timestamps(rows)
            if mapping is None
            else (dict(mapping.columns), mapping.is_confident)
        )
        if not is_confident:
            self.proposal = inferred
            return
        at = (
            parse_timestamp_columns(rows, [inferred.get("arrived", inferred.get("started", ""))])
            if "day" not in inferred
            else {}
        )
        if at and "id" in columns and are_call_legs(rows[columns["id"]], *at.values()):
            if not {"arrived", "started", "ended"} <= inferred.keys():
                return
            inferred["called"] = inferred.pop("arrived")
        for key, standard in (("called", "started"), ("left", "ended")):
            if key in columns and columns[key] == inferred.get(standard):
                inferred[key] = inferred.pop(standard)
        roles = {"arrived", *map(strip_unit, inferred)}
        retained = {
            key: name for key, name in columns.items() if key not in roles and name not in inferred.values()
        }
        self.unassigned = [
            name
            for name in (*self.unassigned, *columns.values())
            if name not in {*retained.values(), *inferred.values()}
        ]
        self.by_role = retained | inferred

    def _infer_from_two_timestamps(self, rows: pl.DataFrame) -> tuple[dict[str, str], bool]:
        """Arrival and end, if there are no more than two moments, and whether that is sure."""
        timestamps = parse_timestamp_columns(
            rows, [name for name, kinds in self._content_kinds.items() if "moment" in kinds]
        )
        if len(timestamps) != 2 or ("arrived" in self.by_role and self.by_role.keys() & set(_START_ROLES)):
            return {}, False
        first, last = sorted(timestamps, key=lambda name: timestamps[name].mean())  # type: ignore[arg-type, return-value]
        if (
            share_true((timestamps[last] - timestamps[first]).dt.total_hours() >= _HALF_DAY_H)
            > _MAJORITY_SHARE
        ):
            return {"arrived": last}, True  # people booked, and nobody waits so long
        server = self.by_role.get("server")
        is_stay = (
            server is not None
            and compute_overlap_share(rows[server], timestamps[first], timestamps[last]) > FREQUENT_SHARE
        )
        return {"arrived": first, "ended": last}, is_stay

    def _is_out_of_order(self, key: str) -> bool:
        """Whether a moment does not come after those that it follows: so one of them is another."""
        if key not in self.by_role:
            return False
        before = TIMESTAMP_ROLES[:3] if key == "ended" else TIMESTAMP_ROLES[:1]
        columns = [self.by_role[other] for other in (*before, key) if other in self.by_role]
        rows = self._cells.head(_SAMPLE_ROWS // 10)
        timestamps = parse_timestamp_columns(rows, columns, has_date_column="day" in self.by_role)
        at = timestamps.pop(self.by_role[key], None)
        return at is None or any(
            share_true(at < other) > _MAJORITY_SHARE or share_true(at > other) < RARE_SHARE
            for other in timestamps.values()
        )

    def _find_keyword(self, name: str) -> str:
        """The longest word in a name that tells a meaning which its cells can have."""
        return max(
            (
                find_longest_word(self._normalised[name], aliases)
                for role, aliases in self._words.items()
                if role == "unused" or _CONTENT_BY_ROLE.get(role, "name") in self._content_kinds[name]
            ),
            key=len,
        )

    def _assign_by_name(
        self,
        known: Mapping[str, Sequence[str]],
        labels: Mapping[str, str],
        content: Collection[ContentKind] | None = None,
    ) -> None:
        """Give each meaning the column with the likeliest name, of those whose cells can have it.

        Parameters
        ----------
        labels : what each column is called.
        content : what the cells must be instead.
        """
        for role, aliases in known.items():
            if role == "unused":
                continue
            needed = set(content or {_CONTENT_BY_ROLE.get(role, "name")})
            ranked = [
                (aliases.index(labels[name]), name)
                for name in self.unassigned
                if labels[name] in aliases and needed <= self._content_kinds[name]
            ]
            if role in _CATEGORICAL_ROLES:
                ranked = [
                    pair for pair in ranked if pair[1] not in self._serial and self._fits_role(pair[1], role)
                ]
            if ranked and role not in self.by_role:
                self.by_role[role] = min(ranked)[1]
                self.unassigned.remove(self.by_role[role])

    def _fits_role(self, name: str, role: str) -> bool:
        """Whether a column says which way calls went, or of others not what became of customers."""
        values = self._cells[name].drop_nulls().unique().cast(pl.String)
        if role == "direction":
            known = {word for words in get_known_names("directions").values() for word in words}
            return any(normalise_name(value) in known for value in values)
        return len(values) >= _MAX_CATEGORIES or all(
            look_up_status(value, self._folder) != NO_SHOW for value in values
        )
