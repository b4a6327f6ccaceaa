"""The former name of `journeysim.branch.theory.formulas`."""

import sys

from journeysim.branch.theory import formulas

sys.modules[__name__] = formulas
