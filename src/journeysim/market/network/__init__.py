"""The social network: its graph, generators, scenario keys and data files."""

from typing import TYPE_CHECKING

from journeysim.former_names import forward_former_names

if not TYPE_CHECKING:
    __getattr__ = forward_former_names(__name__)
