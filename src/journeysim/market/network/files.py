"""Read a user's network from data files: a table of ties and, optionally, a table of nodes."""

from __future__ import annotations

import contextlib
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path

import numpy as np
import polars as pl

from journeysim.errors import Problem
from journeysim.journey import Document, Loc, data_fault_to_problem, find_data_file
from journeysim.language import lazy_format
from journeysim.market.network.graph import Network, Nodes, build_network_from_pairs
from journeysim.market.network.schema import NetworkForm, NodesForm
from journeysim.tables import BLANK_MARKERS, DataFile, DataFileError, RowReader, parse_numbers
from journeysim.units import BoolArray, FloatArray, IntArray

MAX_NETWORK_ROWS = 20_000_000
STRENGTHS = ["strong", "weak"]


@dataclass(frozen=True, eq=False)
class EdgeList:
    """A social network as read from the user's files, with its original node ids.

    The nodes are numbered in order of their ids.
    """

    ids: pl.Series  # the user's id of each node: integers or text
    numbers: IntArray | None  # the ids as integers, if all of them are integers
    source: IntArray  # shape (ties,), the lower node of each tie; sorted by source, then target
    target: IntArray  # shape (ties,), the higher node
    strong: BoolArray  # shape (ties,)
    weight: FloatArray | None  # shape (ties,), if the strength is numeric
    banks: dict[str, IntArray] = field(default_factory=dict)  # nodes by the name of their bank
    segments: dict[str, IntArray] = field(default_factory=dict)  # nodes by the name of their segment

    @property
    def size(self) -> int:
        """Number of nodes in the network."""
        return self.ids.len()

    def to_network(self, people: int) -> Network:
        """Build a market's social network from the edge list, adding unconnected people if needed.

        The market has at least `size` people.

        Integer ids from 0 to ``people - 1`` are used as person numbers. Otherwise the nodes are the first
        people of the market.
        """
        person = np.arange(self.size)
        if self.numbers is not None and self.numbers[0] >= 0 and self.numbers[-1] < people:
            person = self.numbers
        ids = self.ids.to_numpy() if self.ids.dtype.is_integer() else tuple(self.ids)
        banks, segments = (
            {name: person[nodes] for name, nodes in groups.items()} for groups in (self.banks, self.segments)
        )
        ends = person[self.source].astype(np.int32), person[self.target].astype(np.int32)
        network = build_network_from_pairs(people, *ends, self.strong)
        return replace(network, nodes=Nodes(person, ids, banks, segments), weight=self.weight)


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
    nodes = None
    problems: list[Problem] = []
    if form.nodes is not None:
        try:
            nodes, problems = _read_nodes(form.nodes, document)
        except DataFileError as fault:
            problems = [data_fault_to_problem(document, (*loc, "nodes"), fault)]
    try:
        edges, tie_problems = _read_ties(form, document, nodes)
    except DataFileError as fault:
        edges, tie_problems = None, [data_fault_to_problem(document, loc, fault)]
    return (None, [*tie_problems, *problems]) if problems else (edges, tie_problems)


def read_network(
    form: NetworkForm, document: Document, loc: Loc, people: int
) -> tuple[Network | None, list[Problem]]:
    """Read a social network from files, and map its nodes to the simulated population."""
    edges, problems = read_edge_list(form, document, loc)
    if edges is None:
        return None, problems
    if edges.size > people:
        problem = lazy_format("the network must have at most {} people", people)
        fault = DataFileError("file", problem, lazy_format("{} people", edges.size))
        return None, [data_fault_to_problem(document, loc, fault)]
    return edges.to_network(people), problems


@contextlib.contextmanager
def _open_file(document: Document, name: str) -> Iterator[DataFile]:
    """Yield a data file from the scenario's folder, or one that is attached to the scenario in memory."""
    if name not in document.attached:
        yield find_data_file(document, name)
        return
    with tempfile.TemporaryDirectory(prefix="journeysim-") as folder:
        path = Path(folder, Path(name).name)
        path.write_bytes(document.attached[name])
        yield DataFile(path, name, is_text=False)


def _read_nodes(form: NodesForm, document: Document) -> tuple[pl.DataFrame | None, list[Problem]]:
    """Read the table that lists the people in a social network.

    The columns are ``id`` and, if specified, ``bank`` and ``segment`` (null where empty).
    """
    with _open_file(document, form.file) as file:
        rows = RowReader(
            file, {"id": form.id, "bank": form.bank, "segment": form.segment}, max_rows=MAX_NETWORK_ROWS
        )
    ids = _read_ids(rows, "id")
    if not rows.problems:
        rows.report_rows("id", ~ids.is_first_distinct(), "each person can be listed only once")
    attributes = {
        key: rows.get_raw(key).cast(pl.String).str.strip_chars().replace("", None)
        for key in ("bank", "segment")
        if rows.has_column(key)
    }
    return (None if rows.problems else pl.DataFrame({"id": ids, **attributes})), rows.problems


def _read_ties(
    form: NetworkForm, document: Document, nodes: pl.DataFrame | None
) -> tuple[EdgeList | None, list[Problem]]:
    """Read the table of ties and join it with the table of nodes."""
    with _open_file(document, form.file or "") as file:
        rows = RowReader(file, form.columns, max_rows=MAX_NETWORK_ROWS)
    ends = [_read_ids(rows, key) for key in ("from", "to")]
    weight = _read_weights(rows)
    weak = rows.read_indices("strength", STRENGTHS) if weight is None else None
    if rows.problems:
        return None, rows.problems
    if weight is None and form.strong_from is not None:
        raise DataFileError(
            "strong_from",
            "strong_from requires numeric weights",
            hint="name the column of weights under strength",
        )
    # Only Parquet distinguishes the text "7" from the number 7.
    is_text = file.path.suffix.lower() == ".parquet" and ends[0].dtype == pl.String
    listed = [] if nodes is None else [nodes["id"]]
    ids, as_numbers, (person, other, *listed_nodes) = _number_nodes([*ends, *listed])
    strong = np.ones(person.size, dtype=np.bool_) if weak is None else weak == 0
    first_rows, tie = _find_distinct_ties(rows, person, other, strong, ids.len())
    if rows.problems:
        return None, rows.problems
    strong = strong[first_rows]
    if weight is not None:
        # A tie that is listed from both ends takes the larger weight.
        by_row, weight = weight, np.zeros(first_rows.size)
        np.maximum.at(weight, tie, by_row)
        # The mean of equal weights can exceed them because of rounding.
        mean = min(weight.mean(), weight.max())
        strong = weight >= (mean if form.strong_from is None else form.strong_from)
    groups = {
        f"{key}s": _group_nodes(nodes[key], listed_nodes[0])
        for key in ("bank", "segment")
        if nodes is not None and key in nodes.columns
    }
    low, high = np.minimum(person, other)[first_rows], np.maximum(person, other)[first_rows]
    return EdgeList(
        ids.cast(pl.String) if is_text else ids, as_numbers, low, high, strong, weight, **groups
    ), []


def _read_ids(rows: RowReader, key: str) -> pl.Series:
    """Read a column of person ids, as integers or text."""
    column = rows.get_raw(key)
    if column.dtype.is_integer():
        missing = column.is_null()
    elif column.dtype.is_float():
        raise DataFileError(key, "a column of whole numbers or text is required", str(column.dtype))
    else:
        # Some programs write 7 as 7.0. An id written as 1.2E+11 has lost most of its digits.
        column = rows.read_text(key).str.replace(r"^(\d+)\.0+$", "$1")
        lost = column.str.contains(r"^\d(?:[.,]\d+)?[eE]\+\d+$")
        missing = (column.str.to_lowercase().is_in(BLANK_MARKERS) | lost).fill_null(value=True)
    rows.report_rows(key, missing, "a person id is required")
    return column


def _read_weights(rows: RowReader) -> FloatArray | None:
    """Read the strengths of social ties as numeric weights.

    The result is None if the column is absent or mostly text.
    """
    if not rows.has_column("strength"):
        return None
    column = rows.get_raw("strength")
    weight = parse_numbers(column if column.dtype.is_numeric() else rows.read_text("strength"))
    if not column.dtype.is_numeric() and 2 * weight.count() <= column.count():
        return None
    rows.report_rows("strength", (weight < 0).fill_null(value=True), "a weight of 0 or more is required")
    return weight.to_numpy()


def _number_nodes(columns: list[pl.Series]) -> tuple[pl.Series, IntArray | None, list[IntArray]]:
    """Assign a node number to each distinct person id in the given columns.

    Returns the distinct ids in ascending order, their integer values (None for text ids), and each column
    converted to node numbers.
    """
    names = pl.concat([column.cast(pl.String).alias("id") for column in columns])
    integers = names.cast(pl.Int64, strict=False)
    # Treat ids such as 007 as text, which would otherwise be merged with 7.
    if integers.null_count() == 0 and (integers.cast(pl.String) == names).all():
        distinct, ranks = np.unique(integers.to_numpy(), return_inverse=True)
        ids, as_numbers = pl.Series(distinct), distinct
    else:
        ids, as_numbers = names.unique().sort(), None
        ranks = names.replace_strict(ids, np.arange(ids.len()), return_dtype=pl.Int64).to_numpy()
    return ids, as_numbers, np.split(ranks, np.cumsum([column.len() for column in columns[:-1]]))


def _group_nodes(names: pl.Series, node: IntArray) -> dict[str, IntArray]:
    """Group node numbers by the value of an attribute, leaving out nodes without a value."""
    groups = pl.DataFrame({"name": names, "node": node}).drop_nulls().partition_by("name", as_dict=True)
    return {str(name): group["node"].to_numpy() for (name,), group in groups.items()}


def _find_distinct_ties(
    rows: RowReader, person: IntArray, other: IntArray, strong: BoolArray, nodes: int
) -> tuple[IntArray, IntArray]:
    """Identify the distinct social ties in an edge table, rejecting self-loops and duplicates.

    Return the first row of each tie and the tie of each row.
    """
    pair = np.minimum(person, other) * nodes + np.maximum(person, other)
    _refuse(rows, "to", person == other, "a person cannot be tied to themselves")
    directed = 2 * pair + (person > other)
    _refuse(rows, "to", ~_mark_first_occurrences(directed), "this tie is already listed in an earlier row")
    _, first_rows, tie = np.unique(pair, return_index=True, return_inverse=True)
    if not strong.all():
        differs = strong != strong[first_rows[tie]]
        _refuse(rows, "strength", differs, "the strength must match that of the same tie in an earlier row")
    return first_rows, tie


def _refuse(rows: RowReader, key: str, bad: BoolArray, problem: str) -> None:
    if bad.any():
        rows.report_rows(key, pl.Series(bad), problem)


def _mark_first_occurrences(values: IntArray) -> BoolArray:
    """Return a mask of the first occurrence of each value in an array."""
    first = np.zeros(values.size, dtype=np.bool_)
    first[np.unique(values, return_index=True)[1]] = True
    return first
