"""The former name of `journeysim.explore.sliders`."""

import sys

from journeysim.explore import sliders

sys.modules[__name__] = sliders
