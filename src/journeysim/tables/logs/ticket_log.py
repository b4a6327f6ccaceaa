"""Cleaning of ticket and call logs into one row per arriving customer.

Other rows are dropped by data quality rules, each reported with a count and an example. Maps with recorded
arrivals and calibration both read logs through this module, so that they drop the same rows.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import time
from functools import partial
from pathlib import Path

import polars as pl

from journeysim.language import contains_message, gettext_noop, lazy_format
from journeysim.tables.cell_dates import DateOrder
from journeysim.tables.column_names import (
    find_longest_word,
    get_known_names,
    match_columns_by_name,
    normalise_name,
)
from journeysim.tables.faults import DataFileError
from journeysim.tables.logs.cleaning import (
    UNREADABLE_TIME,
    CleanRows,
    LogCleaner,
    drop_stray_dates,
    fix_week_years,
)
from journeysim.tables.logs.log_files import LogFileReader, LogLayout, UnusableLogError, read_log_files
from journeysim.tables.logs.ticket_columns import TIMESTAMP_ROLES
from journeysim.tables.logs.ticket_files import IS_LEG_COLUMN, TicketFileReader
from journeysim.tables.plain_text import format_short_list
from journeysim.tables.quoted_cells import quote_cells
from journeysim.tables.rows import DataFile
from journeysim.tables.timestamps import NEARLY_ALL_SHARE

TIME_COLUMNS = ("arrived", "started", "ended", "left")
TICKET_LAYOUT = LogLayout(
    get_known_names("tickets"),
    TIMESTAMP_ROLES,
    "arrived",
    gettext_noop("the arrival time"),
    get_known_names("tickets", kind="words"),
)
STUCK_CLOCK_THRESHOLD = 5
"""Minimum number of simultaneous arrivals that, if too many for chance, indicates a stuck clock."""


def read_tickets(
    files: Sequence[DataFile],
    columns: Mapping[str, str],
    *,
    times: Collection[str] = TIMESTAMP_ROLES,
    zone: str | None = None,
    order: DateOrder | None = None,
    reader_class: type[LogFileReader] = TicketFileReader,
) -> CleanRows:
    """Read ticket or call logs and drop the rows that are not customer arrivals.

    Parameters
    ----------
    columns, times, zone, order, reader_class : see `read_log_files`.

    Raises
    ------
    UnusableLogError
        If the log cannot be used. All problems are reported at once.
    """
    read = read_log_files(
        files, TICKET_LAYOUT, columns, times=times, zone=zone, order=order, reader_class=reader_class
    )
    cleaner = LogCleaner(read.rows, read.sources)
    _drop_non_customers(cleaner)
    cleaner.rows, join_note = _join_rows(cleaner)
    try:
        _check_has_waits(cleaner.rows, join_note)
        _drop_invalid_arrivals(cleaner, times)
    except DataFileError as fault:
        raise UnusableLogError([(files[0], fault)]) from None
    kind = (
        lazy_format("each row is read as a visit with several stages")
        if "stage" in read.rows
        else lazy_format("each row is read as one service")
    )
    reading = (*read.reading, join_note) if join_note else read.describe(kind)
    return CleanRows(cleaner.rows, reading, read.sources, tuple(cleaner.findings), join_note != "")


def _check_has_waits(rows: pl.DataFrame, join_note: str) -> None:
    """Raise `DataFileError` if a log lacks the data needed to compute waiting times.

    Such a log has only abandoned calls, or only services without arrivals.
    """
    if not {"ended", "service"} & set(rows.columns) and contains_message(join_note, AGENT_ROWS_NOTE):
        problem = "the log has only abandoned calls, so nobody was served"
        hint = "export the log of all calls"
        raise DataFileError("ended", problem, join_note, hint)
    if IS_LEG_COLUMN in rows.columns:
        problem = "the records do not say when customers arrived"
        hint = "export the arrival times or the waiting times"
        raise DataFileError("arrived", problem, lazy_format("only service times"), hint)


def _drop_non_customers(cleaner: LogCleaner) -> None:
    """Drop rows that do not represent a customer, such as outbound calls."""
    others = get_known_names("statuses", cleaner.sources.folder)["no customer"]
    for key in {"direction", "outcome"} & set(cleaner.rows.columns):
        words = cleaner.rows[key].cast(pl.String).unique().drop_nulls()
        known = sorted(word for word in words if normalise_name(word) in others)
        if known:
            which = pl.col(key).cast(pl.String).is_in(known)
            cleaner.drop_rows(lazy_format("not a customer: {}", ", ".join(known)), which)


def _drop_invalid_arrivals(cleaner: LogCleaner, times: Collection[str]) -> None:
    """Drop or flag the rows that are not valid arrivals, such as duplicates and rows without times."""
    present = [key for key in TIME_COLUMNS if key in cleaner.rows.columns]
    cleaner.drop_rows("more cells than the table has columns", pl.col("ragged"))
    _clear_placeholder_midnights(cleaner, [key for key in present if key in times])
    nothing = pl.all_horizontal(pl.col(present).is_null())
    _drop_rows_without_times(cleaner, nothing)
    cleaner.drop_rows("no arrival time", pl.col("arrived").is_null())
    cleaner.flag_rows(UNREADABLE_TIME, pl.col("unread"), "not used")
    if "id" in cleaner.rows.columns:
        same = [
            key
            for key in (*TIME_COLUMNS, "place", "need", "segment", "server", "id")
            if key in cleaner.rows.columns
        ]
        number = pl.int_range(pl.len())
        # Only the few rows that share an arrival time need to be compared.
        alike = cleaner.rows.select(*same, number=number).filter(
            pl.col("arrived").is_duplicated(), pl.col("id").is_not_null()
        )
        duplicates = alike.filter(~pl.struct(same).is_first_distinct())["number"]
        cleaner.drop_rows("a duplicate ticket", number.is_in(duplicates.implode()))
    fix_week_years(cleaner, "arrived", [key for key in TIME_COLUMNS if key in times])
    drop_stray_dates(cleaner, "arrived")
    stuck = _find_stuck_timestamps(cleaner.rows["arrived"])
    mask = pl.col("arrived").is_in(stuck.implode()) if len(stuck) else pl.lit(value=False)
    cleaner.flag_rows(
        "many arrivals at the same instant, as if the clock had stopped",
        mask,
        "kept, although some of these customers arrived later",
    )
    cleaner.rows = cleaner.rows.with_columns(stuck=mask)
    if cleaner.rows.is_empty():
        raise DataFileError("arrived", "the log has no arrivals")


def _drop_rows_without_times(cleaner: LogCleaner, timeless: pl.Expr) -> None:
    """Drop rows that have no valid timestamp, and report unreadable and missing ones separately."""
    cleaner.drop_rows(UNREADABLE_TIME, timeless & pl.col("unread"))
    rows = cleaner.rows.filter(timeless).select("file", "row")
    records = pl.lit(value=False)
    for (file,), file_rows in rows.group_by("file"):
        cells = cleaner.sources.tables[file].cells[file_rows["row"]]
        count = cells.select(pl.sum_horizontal(pl.all().is_not_null())).to_series()
        full = file_rows["row"].filter(count > _MAJORITY_SHARE * cells.width)
        records |= (pl.col("file") == file) & pl.col("row").is_in(full.implode())
    # Totals and titles fill few cells, so these are real records, such as calls that ended in a menu.
    cleaner.drop_rows("a record with no arrival, start or end time", timeless & records)
    cleaner.drop_rows("no timestamp, as in totals, titles and empty rows", timeless)


def _clear_placeholder_midnights(cleaner: LogCleaner, times: Sequence[str]) -> None:
    """Treat a time of 00:00:00 as missing where a system writes it for "never".

    That is plain in rows whose other times are far from midnight. If a column has mostly such rows, its other
    midnights are placeholders too.

    A customer with a start time but no arrival time is taken to have been served immediately.
    """
    if len(times) < 2:
        return
    midnight = {key: pl.col(key) == pl.col(key).dt.truncate("1d") for key in times}
    other = pl.coalesce(pl.when(~midnight[key]).then(key) for key in times)
    never = []
    for key in times:
        # A midnight that comes after the row's other times is real: a service ended then.
        doubtful = midnight[key].fill_null(value=False) & ~(pl.col(key) > other).fill_null(value=False)
        latest = time.max if key == times[0] else time(23, 45)  # nothing precedes the arrival
        is_far = other.dt.time().is_between(time(1), latest) | other.is_null()
        never.append(doubtful & (is_far | (2 * (doubtful & is_far).sum() > doubtful.sum())))
    changed: dict[str, pl.Expr] = {
        key: pl.when(~bad).then(key) for key, bad in zip(times, never, strict=True)
    }
    if "started" in changed:
        at_once = never[0] & changed["started"].is_not_null()
        changed["arrived"] = pl.when(at_once).then("started").otherwise(changed["arrived"])
    cleaner.fix_rows(
        "00:00:00 as a placeholder for an event that did not happen",
        pl.any_horizontal(never),
        "treated as missing",
        **changed,
    )


def _find_stuck_timestamps(arrived: pl.Series) -> pl.Series:
    """Find the timestamps shared by implausibly many arrivals, which suggest a stuck clock."""
    ordered = arrived.sort()
    counts = ordered.filter(ordered == ordered.shift(STUCK_CLOCK_THRESHOLD - 1)).value_counts()
    if counts.is_empty():
        return arrived.head(0)
    in_minutes = (arrived.dt.second() == 0).to_numpy().mean() > NEARLY_ALL_SHARE
    busiest = int(arrived.dt.truncate("1h").value_counts()["count"].to_numpy().max())
    expected = busiest / 60 if in_minutes else busiest / 3600
    return counts.filter(counts["count"] > expected + 6 * expected**0.5)[arrived.name]


AGENT_ROWS_NOTE = gettext_noop("one row for each agent whose phone rang, merged into {:,} calls")
_MIN_ROWS = 5
_DOMINANT_SHARE, _MAJORITY_SHARE, _MIN_QUEUE_LEG_SHARE = 0.8, 0.5, 0.05


def _join_rows(cleaner: LogCleaner) -> tuple[pl.DataFrame, str]:
    """Merge a log's rows into one row per customer.

    A note is also returned, which is empty if no rows were merged.
    """
    rows, folder = _strip_leg_numbers(cleaner.rows), cleaner.sources.folder
    event_roles = _classify_events(rows, folder)
    if event_roles and (tickets := _join_event_rows(rows, event_roles, folder)) is not None:
        _drop_rows_without_times(cleaner, pl.col("arrived").is_null())
        event = pl.col("outcome").cast(pl.String)
        unknown = (
            cleaner.rows.filter(~event.is_in(list(event_roles)))["outcome"].cast(pl.String).unique().sort()
        )
        rule = lazy_format(
            "events other than an arrival, call or end: {}",
            quote_cells(format_short_list(unknown.to_list() or [lazy_format("empty")])),
        )
        cleaner.drop_rows(rule, ~event.is_in(list(event_roles)).fill_null(value=False))
        return tickets, lazy_format("one row for each ticket event, merged into {:,} tickets", tickets.height)
    for join, what in (
        (
            partial(_join_call_legs, folder=folder),
            gettext_noop("one row for each call leg, merged into {:,} calls"),
        ),
        (_join_agent_rows, AGENT_ROWS_NOTE),
    ):
        joined = join(rows)
        if joined is not None:
            if "id" in joined.columns:
                is_lost = ~rows["id"].is_in(joined["id"].implode()).fill_null(value=False)
                cleaner.flag_rows("a row that belongs to no queued call", pl.lit(is_lost), "left out")
            return joined, lazy_format(what, joined.height)
    return rows, ""


def _strip_leg_numbers(rows: pl.DataFrame) -> pl.DataFrame:
    """Remove the part number from call ids, so that 1-17000-0 becomes 1-17000."""
    if "id" not in rows.columns:
        return rows
    calls = rows["id"].cast(pl.String).str.extract_groups(r"^(?<call>.*\d)-(?<leg>\d)$").struct.unnest()
    first = calls.drop_nulls().group_by("call").agg(pl.col("leg").min())["leg"]
    if calls["call"].null_count() > rows.height / 10 or first.n_unique() != 1 or first[0] > "1":
        return rows
    return rows.with_columns(id=calls["call"])


def _join_agent_rows(rows: pl.DataFrame) -> pl.DataFrame | None:
    """Merge the duplicate rows of a call that rang on several agents' phones.

    Return None for other kinds of log.
    """
    if "server" not in rows.columns or "id" in rows.columns or rows.height < _MIN_ROWS:
        return None
    calls = rows.group_by(pl.exclude("row", "server"), maintain_order=True).agg(
        pl.col("row").first(), rang=pl.col("server").n_unique(), rows=pl.len()
    )
    has_several_agents = (calls["rang"] == calls["rows"]) & (calls["rows"] > 1)
    return calls.drop("rang", "rows") if has_several_agents.sum() > _MAJORITY_SHARE * calls.height else None


def _classify_events(rows: pl.DataFrame, folder: Path) -> dict[str, str]:
    """Map each event name in a log to a standard name, such as "arrived" or "started".

    The result is empty if the log is not an event log.
    """
    if not {"id", "outcome"} <= set(rows.columns) or {"started", "ended"} & set(rows.columns):
        return {}
    events = rows.filter(pl.col("arrived").is_not_null())
    if events["id"].has_nulls():
        return {}
    words = rows["outcome"].cast(pl.String).drop_nulls().unique()
    known = {
        word: key
        for word in words
        for key in match_columns_by_name([word], get_known_names("events", folder))
    }
    transfers = dict.fromkeys(_find_transfer_words(words, folder), "ended")
    if {"arrived", "started"} <= set(known.values()):
        return dict.fromkeys(_find_closing_words(events, known), "ended") | known | transfers
    by_place = _classify_events_by_position(events)
    return by_place and by_place | transfers


def _find_closing_words(events: pl.DataFrame, known: Mapping[str, str]) -> list[str]:
    """Return the event names in a queue log that mark the end of service, such as "Forwarded".

    These events usually follow the ticket's call.
    """
    word, ticket = pl.col("outcome").cast(pl.String), ("id", pl.col("arrived").dt.date())
    calls = [name for name, moment in known.items() if moment == "started"]
    if events.select(word.is_in(list(known)).all()).item():
        return []
    follows_call = word.is_in(calls).shift(1, fill_value=False).over(ticket)
    closes = follows_call & word.shift(-1).over(ticket).is_null()
    shares = (
        events.sort("arrived", maintain_order=True).select(word, closes=closes).group_by("outcome").mean()
    )
    return shares.filter(pl.col("closes") > _DOMINANT_SHARE)["outcome"].drop_nulls().to_list()


def _find_transfer_words(words: Iterable[str], folder: Path) -> list[str]:
    """Return the event names that indicate a transfer, such as "Transferred to loans"."""
    keywords = (*get_known_names("statuses", folder)["sent on"], "blindtransfer", "attendedtransfer")
    return [word for word in words if find_longest_word(normalise_name(word), keywords)]


def _join_event_rows(rows: pl.DataFrame, event_roles: Mapping[str, str], folder: Path) -> pl.DataFrame | None:
    """Merge an event log (issued, called, finished) into one row per ticket, or return None."""
    event = pl.col("outcome").cast(pl.String)
    moment = pl.col("moment")
    events = rows.with_columns(moment=event.replace_strict(event_roles, default=None, return_dtype=pl.String))
    events = events.filter(pl.col("arrived").is_not_null(), moment.is_not_null())
    # Within one second, a transfer precedes the arrival at the next queue, and that precedes the call.
    is_transfer = event.is_in(_find_transfer_words(event_roles, folder))
    order = ("arrived", ~is_transfer, moment != "arrived")
    events = events.sort(order, maintain_order=True)
    # A customer who is transferred and then called again has joined another queue without a new ticket.
    continues = moment.shift(-1).over("id", pl.col("arrived").dt.date()).is_in(["started", "left"])
    arrivals = events.filter(is_transfer, continues).select(
        pl.col("^(id|file|row|arrived|arrived_ahead_s|place)$"), moment=pl.lit("arrived")
    )
    if arrivals.height:
        events = pl.concat([events, arrivals], how="diagonal")
        events = events.sort("arrived", ~is_transfer.fill_null(value=False), order[-1], maintain_order=True)
        events = events.with_columns(
            pl.when(moment == "started").then(pl.col(name).forward_fill().over("id")).otherwise(name)
            for name in {"need", "segment"} & set(events.columns)
        )
    # Ticket numbers restart each day, so each arrival event starts a new ticket.
    number = (pl.col("moment") == "arrived").cum_sum().over("id").alias("number")
    at = [key for key in ("arrived", "arrived_ahead_s") if key in rows.columns]
    tickets = events.group_by("id", number, maintain_order=True).agg(
        pl.exclude("id", "moment", "server", "outcome", *at).drop_nulls().first(),
        pl.col("^server|outcome$").drop_nulls().last(),
        *(
            pl.col(column).filter(pl.col("moment") == key).first().alias(column.replace("arrived", key))
            for key in TIME_COLUMNS
            for column in at
        ),
    )
    is_complete = tickets["arrived"].null_count() < tickets.height / 2
    return tickets.drop("number") if is_complete else None


def _classify_events_by_position(events: pl.DataFrame) -> dict[str, str]:
    """Infer what each event name in a log means from the order of each ticket's events.

    The result is empty if the order is inconclusive.
    """
    ticket_key = ["id", pl.col("arrived").dt.date().alias("day")]
    words = (
        events.sort("arrived", maintain_order=True)
        .with_columns(place=pl.int_range(pl.len()).over(ticket_key), last=pl.len().over(ticket_key) - 1)
        .group_by(pl.col("outcome").cast(pl.String))
        .agg(first=(pl.col("place") == 0).mean(), last=(pl.col("place") == pl.col("last")).mean())
    )
    places = {
        "arrived": pl.col("first") > _DOMINANT_SHARE,
        "started": (pl.col("first") < 1 - _DOMINANT_SHARE) & (pl.col("last") < 1 - _DOMINANT_SHARE),
        "ended": (pl.col("first") < 1 - _DOMINANT_SHARE) & (pl.col("last") > _DOMINANT_SHARE),
    }
    by_moment = {key: words.filter(place)["outcome"].drop_nulls().to_list() for key, place in places.items()}
    is_complete = all(by_moment.values()) and len(by_moment["arrived"]) == 1
    return {word: key for key, role_words in by_moment.items() for word in role_words} if is_complete else {}


def _join_call_legs(rows: pl.DataFrame, folder: Path) -> pl.DataFrame | None:
    """Merge the queueing row and the agent row of each phone call in a log into one row.

    Return None for other kinds of log.

    A queue is a destination that calls usually reach first and then move on from. Calls that never reached a
    queue, such as direct and outbound calls, are dropped.
    """
    if IS_LEG_COLUMN not in rows.columns:
        return None
    legs = rows.filter(pl.col("arrived").is_not_null(), pl.col("id").is_not_null())
    legs = legs.sort("arrived", pl.col("started"), maintain_order=True).with_columns(
        leg=pl.int_range(pl.len()).over("id"), legs=pl.len().over("id")
    )
    lost = get_known_names("statuses", folder)["never came"]
    words = legs["outcome"].unique().drop_nulls().to_list() if "outcome" in legs.columns else []
    lost_words = [word for word in words if normalise_name(str(word)) in lost]
    legs = legs.with_columns(lost=pl.col("outcome").is_in(lost_words) if lost_words else pl.lit(value=False))
    destinations = legs.group_by("server").agg(
        legs=pl.len() / legs.height,
        first=(pl.col("leg") == 0).mean(),
        goes_on=(pl.col("leg") + 1 < pl.col("legs")).mean(),
    )
    queues = destinations.filter(
        pl.col("legs") > _MIN_QUEUE_LEG_SHARE,
        pl.col("first") > _DOMINANT_SHARE,
        pl.col("goes_on") > _MAJORITY_SHARE,
    )["server"].drop_nulls()
    answered = ~pl.col("server").is_in(queues.implode()) & (pl.col("service") > 0)
    # Without a queue, the agents' phones ring one after another.
    waits = pl.col("server").is_in(queues.implode()) if len(queues) else pl.lit(value=True)
    talked = pl.col("service").filter(answered)
    calls = legs.group_by("id", maintain_order=True).agg(
        pl.exclude(
            "id", "leg", "legs", "need", "server", "outcome", "lost", IS_LEG_COLUMN, *TIME_COLUMNS, "service"
        ).first(),
        need=pl.col("server").filter(waits).first() if len(queues) else pl.lit("calls"),
        arrived=pl.col("arrived").filter(waits).first(),
        left=(pl.col("started") + pl.duration(seconds="service")).filter(waits).last(),
        started=pl.col("started").filter(answered).first(),
        # Polars 2.1 can return corrupt strings from a sort_by within groups.
        server=pl.col("server").filter(answered & (pl.col("service") == talked.max())).first(),
        service=talked.sum(),
        came=~pl.col("lost").filter(waits).last(),
    )
    served = pl.col("started").is_not_null() & pl.col("came")
    calls = calls.with_columns(pl.when(served).then(pl.col("started", "server", "service")))
    return calls.filter(pl.col("need").is_not_null()).with_columns(
        left=pl.when(~served).then("left"), ended=pl.col("started") + pl.duration(seconds="service")
    )
