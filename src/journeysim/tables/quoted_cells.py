"""Cells that a warning quotes. Their owner sees them, but a report, which others read, leaves them out."""

from __future__ import annotations

from typing import Any

from journeysim.language import LazyMessage, contains_message, lazy_format

_QUOTE = "{cells}"


def quote_cells(text: str) -> str:
    """Mark a part of a message as cells of a data file that the simulation does not use."""
    return lazy_format(_QUOTE, cells=text)


def hide_quoted_cells(message: Any) -> Any:
    """Return a message, or one of its values, with an ellipsis for each part that `quote_cells` marked."""
    if not isinstance(message, LazyMessage) or not contains_message(message, _QUOTE):
        return message
    if message.template == _QUOTE:
        return "…"
    named = {name: hide_quoted_cells(value) for name, value in message.kwargs.items()}
    return lazy_format(message.template, *map(hide_quoted_cells, message.args), **named)
