"""The former name of `journeysim.explore.results`."""

import sys

from journeysim.explore import results

sys.modules[__name__] = results
