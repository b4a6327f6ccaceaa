"""Tables of ties and people as a run saves them; see `journeysim.tables.copies`.

They keep the people's ids, which events, custom rules and the ``node_id`` columns of the results refer to.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace
from pathlib import Path

from journeysim.journey.data_files import find_data_file
from journeysim.journey.yaml.document import Document
from journeysim.market.network.edge_list import NetworkTable
from journeysim.market.network.schema import NetworkForm
from journeysim.tables.copies import UsedTable, note_used_table, read_copy, report_damaged_copy, select_tables
from journeysim.utils.deferred import pl


def note_used_network(ties: NetworkTable, people: NetworkTable | None, attached: Collection[str]) -> None:
    """Note the rows and columns that make up a network. An ``attached`` file's name stands for its path."""
    for kind, table in (("ties", ties), ("people", people)):
        if table is not None:
            rows = pl.DataFrame({key: table.reader.get_raw(key) for key in table.names})
            facts = {"headings": dict(table.names), "has_text_ids": table.has_text_ids}
            request = {"kind": kind, "named": dict(table.given)}
            path = Path(table.file.shown) if table.file.shown in attached else table.file.path
            note_used_table(path, UsedTable(request, rows, facts))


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
