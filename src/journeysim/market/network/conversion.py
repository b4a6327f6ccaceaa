"""Convert a networkx graph or an edge-list DataFrame to the data files of a scenario.

A network from Python then takes the same path as one from a CSV file, and a saved run stores its files.
Neither networkx nor pandas is imported: their objects are recognised by their attributes.
"""

from __future__ import annotations

import hashlib
import io
from collections.abc import Iterable, Mapping, Sequence
from numbers import Integral, Real
from typing import Any

import polars as pl

from journeysim.errors import InputError, preview_value
from journeysim.language import lazy_format
from journeysim.market.network.files import STRENGTHS
from journeysim.tables import to_polars

_KEY = "market.network"
_ATTRIBUTES = ("bank", "segment")
_WEIGHTS = ("weight", "strength", "strong")
"""Edge attributes or columns that give the strength of a tie. The first one present is used."""


def attach_networks(settings: Any, attached: dict[str, bytes], key: str = "") -> Any:
    """Convert the graphs and DataFrames that describe social networks to in-memory data files.

    The settings are returned with references to these files in place of the networks.

    Parameters
    ----------
    settings : part of a scenario, or changes by path. A network is the value of a key ``network`` or
        ``market.network``: a graph, a DataFrame, or a mapping with one of these under ``graph``.
    attached : receives the content of the files by name, for `Document.attached`.
    key : the key or path whose value is ``settings``.

    Raises
    ------
    InputError
        If the graph or the table cannot be used as a network.
    """
    if key in ("network", _KEY):
        if _is_graph(settings) or _is_table(settings):
            return _attach({"graph": settings}, attached)
        if isinstance(settings, Mapping) and "graph" in settings:
            return _attach(settings, attached)
    if isinstance(settings, Mapping):
        return {name: attach_networks(value, attached, str(name)) for name, value in settings.items()}
    return settings


def _is_graph(value: Any) -> bool:
    return hasattr(value, "is_multigraph") and hasattr(value, "edges")


def _is_table(value: Any) -> bool:
    return isinstance(value, pl.DataFrame) or (hasattr(value, "columns") and hasattr(value, "iloc"))


def _attach(network: Mapping[str, Any], attached: dict[str, bytes]) -> dict[str, Any]:
    """Convert a social network to in-memory data files, and add them to ``attached``.

    The network is a graph or a table. The ``network`` entry that refers to the files is returned. Other keys,
    such as ``strong_from``, are preserved.
    """
    form = dict(network)
    graph = form.pop("graph")
    names = {key: form.pop(key, None) for key in ("from", "to", "strength")}
    if _is_graph(graph):
        ties, nodes = _split_graph(graph, names["strength"])
    elif _is_table(graph):
        ties, nodes = _split_table(to_polars(graph), names)
    else:
        problem = "a networkx graph or a DataFrame is required"
        raise InputError.at(f"{_KEY}.graph", problem, type(graph).__name__)
    if _is_table(form.get("nodes")):
        nodes = _add_nodes(nodes, to_polars(form.pop("nodes")))
    form["file"] = _add_file("network", _merge_ties(ties), attached)
    if "strength" in ties.columns:
        form["strength"] = "strength"
    attributes = {name: name for name in _ATTRIBUTES if name in nodes.columns and nodes[name].count()}
    if "nodes" not in form:
        listed = nodes.select("id", *attributes).sort("id")
        form["nodes"] = {"file": _add_file("nodes", listed, attached), **attributes}
    return form


def _add_file(stem: str, table: pl.DataFrame, attached: dict[str, bytes]) -> str:
    """Add a table to ``attached`` as a Parquet file, and return the file name.

    The name includes a hash of the content, so that the files of two different networks do not collide.
    """
    stream = io.BytesIO()
    table.rechunk().write_parquet(stream)
    content = stream.getvalue()
    name = f"files/{stem}-{hashlib.sha256(content).hexdigest()[:8]}.parquet"
    attached[name] = content
    return name


def _split_graph(graph: Any, weight: str | None) -> tuple[pl.DataFrame, pl.DataFrame]:
    """Convert a networkx graph to a table of edges and a table of nodes.

    As in networkx, an edge without a weight has weight 1.
    """
    ids = _convert_ids(graph.nodes)
    if ids.n_unique() < ids.len():
        twice = ids.filter(ids.is_duplicated())[0]
        raise InputError.at(_KEY, "two nodes have the same id when converted to text", preview_value(twice))
    number = {node: position for position, node in enumerate(graph.nodes)}
    edges = list(graph.edges(data=True))
    ties = {
        key: ids.gather(pl.Series([number[edge[end]] for edge in edges], dtype=pl.Int64))
        for end, key in enumerate(("from", "to"))
    }
    present = {name for *_, attributes in edges for name in attributes}
    if weight is not None and weight not in present:
        raise InputError.at(f"{_KEY}.strength", "no edge has this attribute", preview_value(weight))
    if weight := weight or next((name for name in _WEIGHTS if name in present), None):
        values = [attributes.get(weight) for *_, attributes in edges]
        default = "strong" if any(value in STRENGTHS for value in values if isinstance(value, str)) else True
        ties["strength"] = _convert_strengths([default if value is None else value for value in values])
    nodes = {name: _convert_names(value for _, value in graph.nodes(data=name)) for name in _ATTRIBUTES}
    return pl.DataFrame(ties), pl.DataFrame({"id": ids, **nodes})


def _split_table(table: pl.DataFrame, names: Mapping[str, str | None]) -> tuple[pl.DataFrame, pl.DataFrame]:
    """Convert an edge-list DataFrame to a table of ties and a table of nodes.

    The endpoints are in the columns source and target, from and to, or otherwise the first two columns.
    """
    columns = table.columns
    for key, name in names.items():
        if name is not None and name not in columns:
            hint = lazy_format("known: {}", ", ".join(columns))
            raise InputError.at(f"{_KEY}.{key}", "the table has no such column", preview_value(name), hint)
    weight = names["strength"] or next((name for name in _WEIGHTS if name in columns), None)
    others = [name for name in columns if name != weight]
    usual = next((pair for pair in (["source", "target"], ["from", "to"]) if {*pair} <= {*columns}), others)
    if len(usual) < 2:
        problem = "the edge list must have the columns source and target"
        raise InputError.at(_KEY, problem, ", ".join(columns))
    ends = names["from"] or usual[0], names["to"] or usual[1]
    ids = _convert_ids(value for name in ends for value in _read_column(table, name))
    ties = {"from": ids.head(table.height), "to": ids.tail(table.height)}
    if weight is not None:
        ties["strength"] = _convert_strengths(_read_column(table, weight))
    return pl.DataFrame(ties), pl.DataFrame({"id": ids.unique()})


def _add_nodes(nodes: pl.DataFrame, table: pl.DataFrame) -> pl.DataFrame:
    """Extend a table of node attributes with the nodes that appear only in the edge list."""
    others = [name for name in table.columns if name not in _ATTRIBUTES]
    if not others:
        problem, hint = (
            "the table of nodes must have an id column",
            "if the ids are in the index, name the index id",
        )
        raise InputError.at(f"{_KEY}.nodes", problem, ", ".join(table.columns), hint)
    ids = _convert_ids([*_read_column(table, "id" if "id" in others else others[0]), *nodes["id"]])
    attributes = {name: _convert_names(table[name]) for name in _ATTRIBUTES if name in table.columns}
    listed = pl.DataFrame({"id": ids.head(table.height), **attributes})
    rest = pl.DataFrame({"id": ids.tail(nodes.height)}).join(listed, on="id", how="anti")
    return pl.concat([listed, rest], how="diagonal")


def _read_column(table: pl.DataFrame, name: str) -> list[Any]:
    """Return the values of a column, raising `InputError` if any value is missing."""
    column = table[name].fill_nan(None) if table[name].dtype.is_float() else table[name]
    if column.null_count():
        row = column.is_null().arg_true()[0] + 1
        raise InputError.at(
            _KEY, lazy_format("row {}, column {} is empty", row, name), hint="fill in or drop the row"
        )
    return column.to_list()


def _convert_ids(values: Iterable[Any]) -> pl.Series:
    """Return node ids as integers if all of them are whole numbers, and otherwise as text."""
    ids = list(values)
    if all(_is_integer(value) for value in set(ids)):
        return pl.Series([int(value) for value in ids], dtype=pl.Int64)
    return pl.Series([str(value) for value in ids], dtype=pl.String)


def _is_integer(value: Any) -> bool:
    is_whole = isinstance(value, Integral) or (isinstance(value, float) and value.is_integer())
    return is_whole and abs(int(value)) < 2**63


def _convert_names(values: Iterable[Any]) -> pl.Series:
    """Return the values of a node attribute as text, with None and NaN as null."""
    names = pl.Series([None if value is None else str(value) for value in values], dtype=pl.String)
    return names.replace("nan", None)


def _convert_strengths(values: Sequence[Any]) -> pl.Series:
    """Convert the strengths of social ties to "strong" or "weak", or to numeric weights.

    True and False become "strong" and "weak".
    """
    plain = [value.item() if hasattr(value, "item") else value for value in values]
    if all(isinstance(value, bool) for value in plain):
        plain = ["strong" if value else "weak" for value in plain]
    if all(isinstance(value, str) and value in STRENGTHS for value in plain):
        return pl.Series(plain, dtype=pl.String)
    for value in plain:
        if not (isinstance(value, Real) and 0 <= float(value) < float("inf")):
            raise InputError.at(_KEY, "a weight of 0 or more is required", preview_value(value))
    return pl.Series([float(value) for value in plain], dtype=pl.Float64)


def _merge_ties(ties: pl.DataFrame) -> pl.DataFrame:
    """Remove self-loops and merge duplicate ties in a social network's edge list.

    Numeric weights are summed, and a strong tie takes priority over a weak one.
    """
    ties = ties.filter(pl.col("from") != pl.col("to"))
    if ties.is_empty():
        raise InputError.at(_KEY, "the network has no ties", hint="to use no network, write none")
    ends, strength = ["from", "to"], pl.col("strength")
    if "strength" not in ties.columns:
        return ties.unique().sort(ends)
    if ties["strength"].dtype == pl.String:
        ties = ties.with_columns(pl.min_horizontal(ends).alias("from"), pl.max_horizontal(ends).alias("to"))
        return ties.group_by(ends).agg(strength.min()).sort(ends)
    # Sort first, because a floating-point sum depends on the order of its terms.
    return ties.group_by(ends).agg(strength.sort().cum_sum().last()).sort(ends)
