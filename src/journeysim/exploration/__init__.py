"""The former name of `journeysim.explore`."""

from journeysim.utils.former_names import FORMER_NAMES, forward_former_names

__all__ = list(FORMER_NAMES["exploration"])
forward_former_names(__name__)
