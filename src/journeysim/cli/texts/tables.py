"""The tables that ``--details`` and ``--table`` print below an answer."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from itertools import groupby

from rich.cells import cell_len

from journeysim.answer.earlier.stored_answer import MAIN_TABLES
from journeysim.answer.metric_columns import add_full_stop
from journeysim.answer.remarks import describe_sampling
from journeysim.answer.replay import is_of_earlier_version
from journeysim.answer.run_result import Run
from journeysim.answer.tables.by_name import (
    CURVE_TABLE,
    RECORD_TABLES,
    REPLAYED_TABLES,
    RESULT_TABLES,
    VARIANTS_TABLE,
    check_table_name,
    list_table_names,
    refuse_table,
)
from journeysim.answer.tables.details import build_changes_tables, build_comparison_table
from journeysim.answer.tables.summaries import drop_repeated_notes
from journeysim.cli.texts.answer import format_small_sample_warning, format_split_table
from journeysim.errors import InputError
from journeysim.language import _, get_language, translate_name
from journeysim.language.illustration import describe_guesses
from journeysim.utils.text_tables import DEFAULT_WIDTH, DataTable, wrap_text

_ALL = "all"
_MAX_LINES = 99
"""The length that ``--details`` aims at, which leaves room for a note within 100 lines."""
_CHANGES_PER_OPTION = (None, 6, 5, 4, 3, 2, 1, 0)
"""How many steps and staff groups it lists for each option: the first number that fits, or else one."""
_RECORD_ROWS = 10
_MAX_NAME_WIDTH = 30


@dataclass(frozen=True)
class TableRequest:
    """What a command is asked to print besides, or instead of, its short answer."""

    has_details: bool = False
    names: tuple[str, ...] = ()  # of tables, which can include ``all``

    @classmethod
    def parse(cls, details: bool, names: Sequence[str] | None, *, as_json: bool) -> TableRequest:
        """Check the values of ``--details`` and ``--table``, which can also be separated by commas."""
        if names and as_json:
            hint = "remove --json, or write the table to a file with journeysim export"
            raise InputError.at("--table", "this flag cannot be used with --json", hint=hint)
        given = [
            check_table_name(name, _ALL, VARIANTS_TABLE) for each in names or () for name in each.split(",")
        ]
        return cls(details or _ALL in given, tuple(dict.fromkeys(given)))

    def format(self, run: Run | None, answer: str, details: str = "") -> str:
        """Return the text to print for a run. A search passes ``details`` in place of the run's own."""
        if run is None or not (self.has_details or self.names):
            return answer
        self._check_names([run], ())
        above = [answer, details] if self.has_details else [_format_title(run)]
        last = _list_names(list_table_names([run]))
        if run.folder is not None and self.names:
            last = _("Saved in {folder}").format(folder=run.folder) + f"\n{last}"
        tables = self._format_tables(run, "\n".join(above), with_details=self.has_details and not details)
        return "\n\n".join(filter(None, [*above, *tables, last]))

    def format_variants(self, runs: Sequence[Run], comparison: str, answers: Sequence[str]) -> str:
        """Return the text to print for a run with variants; ``answers`` has one for each with details."""
        if not (self.has_details or self.names):
            return comparison
        self._check_names(runs, [VARIANTS_TABLE])
        blocks = [comparison] if self.has_details or VARIANTS_TABLE in self.names else []
        for number, run in enumerate(runs):
            title = answers[number] if self.has_details else _format_title(run)
            tables = self._format_tables(run, "\n".join([*blocks, title]), with_details=self.has_details)
            blocks += [title, *tables] if tables else []
        return "\n\n".join([*blocks, _list_names([VARIANTS_TABLE, *list_table_names(runs)])])

    def _check_names(self, runs: Sequence[Run], others: Sequence[str]) -> None:
        # The records explain for themselves why a run lacks them.
        for name in (name for name in self.names if name not in (_ALL, *RECORD_TABLES, *others)):
            if name not in list_table_names(runs):
                raise refuse_table(runs, name)

    def _format_tables(self, run: Run, earlier: str, *, with_details: bool) -> list[str]:
        """Return a block of text for each table, without the notes that ``earlier`` already has."""
        names = dict.fromkeys((*(RESULT_TABLES if _ALL in self.names else ()), *self.names))
        if with_details and is_of_earlier_version(run):
            names, with_details = dict.fromkeys((*MAIN_TABLES, *names)), False
            if not run.recommendation["rows"]:  # then the answer has these tables
                names = {name: None for name in names if name not in MAIN_TABLES}
        named = list(_build_tables(run, names))
        above = [line for reason in (run.stop.lines() if run.stop else ()) for line in wrap_text(reason)]
        if named:
            above[:0] = wrap_text(add_full_stop(describe_sampling(run)), indent="")
            # An answer has its own warning.
            if not self.has_details:
                above += format_small_sample_warning(run.options[0].replications, run.recorded_days)
        if not with_details:
            return _format_blocks(above, named, earlier) if named else []
        main = build_comparison_table(run)
        if named:
            changes = [] if "changes" in names else build_changes_tables(run)
            return _format_blocks(above, [main, *changes, *named], earlier)
        caption = _("{table} (± 95% confidence interval)").format(table=main.caption)

        def format_with(count: int | None) -> list[str]:
            tables = [replace(main, caption=caption), *build_changes_tables(run, count)]
            return _format_blocks(above, tables, earlier)

        for blocks in map(format_with, _CHANGES_PER_OPTION):
            if len("\n\n".join([earlier.rstrip(), *blocks, "names"]).splitlines()) <= _MAX_LINES:
                return blocks
        return format_with(1)


def _format_title(run: Run) -> str:
    """Return the heading of tables that have no answer above them to admit the map's guesses."""
    guesses = describe_guesses(run.scenario.spoken(get_language()))
    return f"{translate_name(run.scenario.name)}\n{guesses}".rstrip()


def _format_blocks(above: Sequence[str], tables: Sequence[DataTable], earlier: str) -> list[str]:
    is_new = "\n".join(above) not in earlier  # variants have the same sample
    blocks = (above if is_new else (), *map(format_data_table, drop_repeated_notes(tables, earlier)))
    return ["\n".join(lines) for lines in blocks if lines]


def _build_tables(run: Run, names: Iterable[str]) -> Iterator[DataTable]:
    for name in names:
        if name == "touchpoints" and not is_of_earlier_version(run):
            from journeysim.report.drawing.counting.figures import add_worst_point  # slow import

            yield from (add_worst_point(run, table) for table in RESULT_TABLES[name].format(run))
        elif name == CURVE_TABLE:
            from journeysim.report.curve_table import build_curve_tables  # slow import

            yield from build_curve_tables(run)
        elif name in RESULT_TABLES:
            yield from RESULT_TABLES[name].format(run)
        elif name in RECORD_TABLES:
            yield _preview_records(run, name)


def _preview_records(run: Run, name: str) -> DataTable:
    """Return the first rows of a table of records, which is too long to print."""
    from journeysim.report.exports import select_export_table  # slow import

    first = select_export_table(run, name, replication=1 if name in REPLAYED_TABLES else None)
    frame = first.head(_RECORD_ROWS).collect()
    rows = tuple(tuple(map(_format_value, row)) for row in frame.iter_rows())
    note = _("To write every row, use: journeysim export RUN --format csv --table {name}").format(name=name)
    return DataTable(_("First rows of {name}").format(name=name), tuple(frame.columns), rows, (note,))


def _format_value(value: object) -> str:
    if isinstance(value, datetime):
        return f"{value:%Y-%m-%d %H:%M}"
    return "-" if value is None else f"{value:z,.2f}" if isinstance(value, float) else str(value)


def _list_names(names: Sequence[str]) -> str:
    """Return the last line. Like a command, it is not wrapped."""
    return _("More with --table NAME or --table all: {names}").format(names=", ".join(names))


def format_data_table(table: DataTable) -> list[str]:
    """Return the lines of a table and its notes."""
    notes = [line for note in table.notes for line in wrap_text(note)]
    caption = [translate_name(table.caption)] if table.caption else []
    if not any(table.head):  # only labels, such as options that change nothing
        return [*caption, *(row[0] for row in table.rows), *notes]
    return [*caption, *format_split_table(table.head, _group_rows(table), DEFAULT_WIDTH), *notes]


def _group_rows(table: DataTable) -> Sequence[Sequence[str]]:
    """Return a table's rows, with the options indented below each part if the names would be too long."""
    if not table.groups or max(cell_len(row[0]) for row in table.rows) <= _MAX_NAME_WIDTH:
        return table.rows
    rows: list[Sequence[str]] = []
    for part, members in groupby(zip(table.groups, table.rows, strict=True), key=lambda each: each[0][0]):
        rows.append([part, *[""] * (len(table.head) - 1)])
        rows += [[f"  {option}", *row[1:]] for (_part, option), row in members]
    return rows
