"""The social network: its graph, generators, scenario keys and data files."""

from journeysim.utils.former_names import forward_former_names

forward_former_names(__name__)
