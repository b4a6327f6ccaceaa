"""The former name of `journeysim.teach`."""

from journeysim.utils.former_names import FORMER_NAMES, forward_former_names

__all__ = list(FORMER_NAMES["demo"])
forward_former_names(__name__)
