"""The former home of scenarios and runs, which `journeysim` now exports itself."""

from journeysim.utils.former_names import FORMER_NAMES, forward_former_names

__all__ = list(FORMER_NAMES["experiment"])
forward_former_names(__name__)
