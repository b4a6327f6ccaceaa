"""Tables of ties and people as a run saves them; see `journeysim.tables.copies`.

Ids can be names or phone numbers, so a copy has each person's number in the market instead. That gives the
same network again. Only a scenario that lists people by their ids needs those, and so keeps them.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

from journeysim.journey.data_files import find_data_file
from journeysim.journey.yaml.document import Document
from journeysim.market.network.edge_list import EdgeList, NetworkTable
from journeysim.market.network.schema import NetworkForm
from journeysim.tables.copies import UsedTable, note_used_table, read_copy, report_damaged_copy, select_tables
from journeysim.utils.deferred import pl
from journeysim.utils.units import IntArray

_ID_KEYS = ("from", "to", "id")


def note_used_network(edges: EdgeList, persons: IntArray, scenario: Document) -> None:
    """Note the rows and columns that make up a network, given the person of each node."""
    keeps_ids = _lists_people(scenario.data)
    for kind, table in edges.tables.items():
        if table is None:
            continue
        rows = pl.DataFrame({key: table.reader.get_raw(key) for key in table.names})
        if not keeps_ids:
            ids = pl.col(key for key in _ID_KEYS if key in rows).cast(pl.String)
            rows = rows.with_columns(ids.replace_strict(edges.ids.cast(pl.String), persons))
        facts = {"headings": dict(table.names), "has_text_ids": table.has_text_ids and keeps_ids}
        request = {"kind": kind, "named": dict(table.given)}
        # An attached file's name stands for its path.
        path = Path(table.file.shown) if table.file.shown in scenario.attached else table.file.path
        note_used_table(path, UsedTable(request, rows, facts))


def _lists_people(data: object, key: str = "") -> bool:
    """Return whether a scenario's data list the first viewers of an event anywhere."""
    if isinstance(data, dict):
        return any(_lists_people(value, str(name)) for name, value in data.items())
    return isinstance(data, list) and (key.endswith("first_viewers") or any(map(_lists_people, data)))


def restore_people(document: Document, form: NetworkForm) -> NetworkTable | None:
    """Return a network's people if they are in a copy, which for a graph is that of the ties."""
    if form.nodes is not None:
        return restore_network_table(
            document, form.nodes.file or form.file, "people", form.nodes.named_columns
        )
    return restore_network_table(document, form.file, "people", {}, is_optional=True)


def restore_network_table(
    document: Document, name: str | None, kind: str, given: Mapping[str, str], *, is_optional: bool = False
) -> NetworkTable | None:
    """Return the ``ties`` or ``people`` in a copy for the columns that are named, or None for an original."""
    if name is None or name in document.attached:
        return None
    file = find_data_file(document, name, any_type=True)
    tables = read_copy(file.path)
    request = {"kind": kind, "named": dict(given)}
    if tables is None or (is_optional and all(table.request != request for table in tables)):
        return None
    table = select_tables(tables, request)[0]
    with report_damaged_copy():
        names = table.facts["headings"]
        cells = pl.DataFrame({heading: table.rows[key] for key, heading in names.items()})
        has_text_ids = table.facts["has_text_ids"]
    # Like a graph, a copy has no remarks or totals among its rows.
    return NetworkTable(replace(file, is_text=False), cells, names, given, has_text_ids, is_graph=True)
