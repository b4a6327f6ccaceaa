"""The syntax of dotted paths, such as ``staff.tellers.count``."""

from __future__ import annotations

import re

PATH_PART = re.compile(r'"([^"]+)"|((?:[^."]|(?<=\d)\.\.(?=\d))+)')
"""Pattern for one key of a path. A key with a dot must be quoted, except for the ``..`` of a date range."""
