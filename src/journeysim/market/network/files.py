"""Read a user's network from data files: a graph or a table of ties and, optionally, a table of people."""

from __future__ import annotations

import contextlib
import re
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from journeysim.errors import InputError, Problem
from journeysim.journey.data_files import data_fault_to_problem, find_data_file
from journeysim.journey.yaml.document import Document, Loc
from journeysim.market.network.columns import (
    find_node_columns,
    find_tie_columns,
    is_node_header,
    is_tie_header,
    read_ids,
    unfold_ties,
)
from journeysim.market.network.copies import restore_network_table, restore_people
from journeysim.market.network.edge_list import EdgeList, NetworkTable, build_edge_list
from journeysim.market.network.graph_files import UnknownFormatError, parse_graph
from journeysim.market.network.schema import NetworkForm
from journeysim.tables.faults import DataFileError
from journeysim.tables.loose_tables import read_loose_table, read_text
from journeysim.tables.rows import DataFile, is_table_name
from journeysim.tables.spreadsheets import RawTable
from journeysim.utils.deferred import pl

MAX_NETWORK_ROWS = 20_000_000
_NETWORK_FILE = re.compile(
    r"\.(graphml|xml|gexf|gml|net|paj|edges|edgelist|el|ncol|adjlist|mtx|gz)$|(^|/)out\.[^/]+$", re.IGNORECASE
)
"""Names of network files, besides those of tables. The format itself is detected from the content."""


def read_edge_list(form: NetworkForm, document: Document, loc: Loc) -> tuple[EdgeList | None, list[Problem]]:
    """Read the files of ties and nodes that a scenario's network refers to.

    Parameters
    ----------
    form : network settings that include a ``file``.
    document, loc : the scenario, and the location of the network settings in it.

    Returns
    -------
    The network and an empty list, or None and all the problems found.
    """
    try:
        ties, attributes = _read_ties(form, document)
        try:
            people = _read_people(form, document, ties, attributes)
        except DataFileError as fault:
            return None, [data_fault_to_problem(document, (*loc, "nodes"), fault)]
        edges = build_edge_list(ties, people, form.strong_from)
        return replace(edges, tables={"ties": ties, "people": people}), []
    except DataFileError as fault:
        return None, [data_fault_to_problem(document, loc, fault)]
    except InputError as error:
        return None, list(error.problems)


@contextlib.contextmanager
def _open_file(document: Document, name: str) -> Iterator[DataFile]:
    """Yield a data file from the scenario's folder, or one that is attached to the scenario in memory."""
    if name not in document.attached:
        file = find_data_file(document, name, any_type=True)
        if not (_NETWORK_FILE.search(name) or is_table_name(file.path)):
            raise UnknownFormatError(name)
        yield file
        return
    with tempfile.TemporaryDirectory(prefix="journeysim-") as folder:
        path = Path(folder, Path(name).name)
        path.write_bytes(document.attached[name])
        yield DataFile(path, name, is_text=False)


def _read_file(
    document: Document,
    name: str,
    given: Mapping[str, str],
    is_header: Callable[[Sequence[str | None], Mapping[str, str]], bool],
) -> tuple[DataFile, RawTable, pl.DataFrame | None]:
    """Return a file with its table or, if it holds a graph, with its ties and its people."""
    with _open_file(document, name) as file:
        text = read_text(file)
        if text and (graph := parse_graph(text)):
            return replace(file, is_text=False), *graph
        located, table = read_loose_table(
            file,
            text,
            lambda cells: is_header(cells, given),
            given.values(),
            MAX_NETWORK_ROWS,
            has_pairs=is_header is is_tie_header,
        )
    return located, table, None


def _read_ties(form: NetworkForm, document: Document) -> tuple[NetworkTable, pl.DataFrame | None]:
    """Read the table of ties, and the people if the file is a graph."""
    if copied := restore_network_table(document, form.file, "ties", form.named_columns):
        return copied, None
    file, table, people = _read_file(document, form.file or "", form.named_columns, is_tie_header)
    cells = unfold_ties(table.cells, form.named_columns)
    names = find_tie_columns(cells, form.named_columns)
    for key, name in names.items():
        table.refuse_unclear(key, name)
    is_text = file.path.suffix.lower() == ".parquet" and cells[names["from"]].dtype == pl.String
    file = replace(file, is_text=file.is_text and cells is table.cells)
    return NetworkTable(file, cells, names, form.named_columns, is_text, people is not None, table), people


def _read_people(
    form: NetworkForm, document: Document, ties: NetworkTable, cells: pl.DataFrame | None
) -> NetworkTable | None:
    """Read the table of people, which replaces the attributes that a graph file gives its nodes."""
    file, table, given = ties.file, None, {} if form.nodes is None else form.nodes.named_columns
    if copied := restore_people(document, form):
        return copied
    if form.nodes is not None and form.nodes.file is not None:
        file, table, people = _read_file(document, form.nodes.file, given, is_node_header)
        cells = table.cells if people is None else people
    if cells is None:
        if form.nodes is not None:
            raise DataFileError("file", "a file of people is required, unless the ties are in a graph file")
        return None
    tied = pl.concat([read_ids(ties.cells[ties.names[key]]) for key in ("from", "to")])
    return NetworkTable(
        file, cells, find_node_columns(cells, given, tied), given, is_graph=table is None, source=table
    )
