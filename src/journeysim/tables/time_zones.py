"""The time zones that systems write after a time of day, in logs and in count tables alike."""

from __future__ import annotations

import re
from functools import lru_cache

ZONE = r" ?(?:Z|UTC|GMT|[-+]\d{2}(?::?\d{2})?)$"
"""A pattern for UTC, or an offset from it, at the end of a text."""
LOCAL_ZONE_NAME = r" (?:[CEW]ES?T|MES?Z|BST|[CEMP][SD]T)$"
"""A pattern for the name of a local time zone, which says only that the time is local."""
_ZONE, _LOCAL_ZONE_NAME, _CLOCK = map(re.compile, (ZONE, LOCAL_ZONE_NAME, r"\d:\d\d"))


@lru_cache(10_000)
def split_zone(text: str) -> tuple[str, int | None]:
    """Return a time or timestamp without its zone, and its UTC offset in seconds if it has one."""
    text = _LOCAL_ZONE_NAME.sub("", text)
    zone = _ZONE.search(text)
    if zone is None or not _CLOCK.search(text, 0, zone.start()):
        return text, None
    return text[: zone.start()], parse_utc_offset(zone[0])


def parse_utc_offset(zone: str) -> int:
    """Return the UTC offset in a text such as ``+01:00``, in seconds."""
    match = re.search(r"([-+])(\d{2}):?(\d{2})?", zone)
    if match is None:
        return 0
    return (1 if match[1] == "+" else -1) * (int(match[2]) * 3600 + int(match[3] or 0) * 60)
