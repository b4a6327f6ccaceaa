"""Writing and editing a file as a person would, with arithmetic of its own."""

import copy
import re

SETBACKS = ("if_failed", "if_balked", "if_abandoned", "if_rejected")
ROUTES = {"next", *SETBACKS}
UNIT_MIN = {"s": 1 / 60, "min": 1, "h": 60, "days": 1440, "working days": 1440}
DURATION = re.compile(r"(?:([\d.]+)-)?(-?[\d.]+) (s|min|h|days|working days)")


def format_value(value):
    """Write YAML without quotes, so that +1 is typed as +1."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key}: {format_value(each)}" for key, each in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(format_value, value)) + "]"
    return str(value).lower() if isinstance(value, bool) else str(value)


def format_file(file):
    return "".join(f"{key}: {format_value(value)}\n" for key, value in file.items())


def locate(path):
    """Return where a dotted path leads in a scenario file."""
    parts = tuple(path.split("."))
    return parts if parts[0] == "market" else ("journey", *parts)


def look_up(file, loc):
    for key in loc:
        try:
            file = file[key]
        except KeyError, IndexError, TypeError:
            return None
    return file


def edit(file, loc, value):
    """Return a copy with a new value, writing out a short form where the key needs room."""
    section = file = copy.deepcopy(file)
    for key in loc[:-1]:
        inner = section[key] if isinstance(section, list) else section.setdefault(key, {})
        if isinstance(inner, int):
            section[key] = {"count": inner}
        elif key == "arrivals" and isinstance(inner, str):
            number, _, unit = inner.split()
            section[key] = {f"per_{unit}": int(number)}
        section = section[key]
    section[loc[-1]] = value
    return file


def delete(file, loc):
    file = edit(file, loc, None)
    del look_up(file, loc[:-1])[loc[-1]]
    return file


def move(old, factor=1, amount=0):
    """Multiply or add to a number, a percentage or each number of a table."""
    if isinstance(old, dict):
        return {key: move(each, factor, amount) for key, each in old.items()}
    new = round((float(old[:-1]) / 100 if isinstance(old, str) else old) * factor + amount, 9)
    return int(new) if new == int(new) else new


def stretch(old, factor):
    """Multiply each duration of a distribution, but not the numbers that give its shape."""
    if isinstance(old, dict):
        return {key: stretch(each, factor) for key, each in old.items()}
    if not isinstance(old, str):
        return old
    return re.sub(r"[\d.]+", lambda number: f"{float(number[0]) * factor:.10g}", old)


def mean_min(duration):
    if isinstance(duration, dict):
        parts = [duration["mean"]] if "mean" in duration else duration.values()
        return sum(map(mean_min, parts)) / len(parts)
    low, high, unit = DURATION.fullmatch(duration).groups()
    return (float(low or high) + float(high)) / 2 * UNIT_MIN[unit]
