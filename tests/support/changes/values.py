"""Random changes to a key, each with the value that one would write by hand."""

from dataclasses import dataclass

from tests.support.changes.by_hand import ROUTES, UNIT_MIN, mean_min, move, stretch
from tests.support.changes.keys import Key
from tests.support.changes.scenarios import draw_duration

_ZERO_IF_UNSET = ("wrap_up", "head_start", "no_show_time", "extra_wait", "break", "after")


@dataclass(frozen=True)
class Change:
    key: Key
    typed: object
    meant: object  # the value to write by hand; None if the change has no meaning
    verb: str = "set"

    @property
    def line(self):
        return {self.key.path: self.typed}

    @property
    def section(self):
        return {self.verb: self.line}


def draw_new_value(rng, key):
    if key.kind == "distribution":
        value = (
            rng.choice(["9 days", "3-6 days"])
            if ROUTES & {*key.loc}
            else draw_duration(rng, rng.choice([4, 9]))
        )
    elif key.kind == "duration":
        value = stretch(key.old, 0.5) if key.is_written else key.example
    elif key.old:
        value = move(key.old, amount=1) if key.kind == "integer" else move(key.old, 0.8)
    else:
        value = key.example
    return Change(key, value, value)


def draw_relative_change(rng, key):
    sign = rng.choice([1, 1, 1, -1, -1, -1, 0])
    if rng.random() < 0.4:
        percent = sign * (20 if key.kind == "integer" else rng.choice([5, 20, 35]))
        scale = stretch if key.is_time else move
        has_nothing_to_scale = key.old is None or (key.old == 0 and not key.is_written)
        return Change(
            key, f"{percent:+}%", None if has_nothing_to_scale else scale(key.old, 1 + percent / 100)
        )
    return _add_time(key, sign) if key.is_time else _add_number(key, sign)


def _add_time(key, sign):
    unit = next((each for each in ("working days", "days") if each in str(key.old or key.example)), "min")
    amount = sign * (0.25 if key.old == "30 s" else 1)
    if key.old and mean_min(key.old):
        meant = stretch(key.old, 1 + amount * UNIT_MIN[unit] / mean_min(key.old))
    else:
        meant = f"{amount} {unit}" if key.old or key.loc[-1] in _ZERO_IF_UNSET else None
    return Change(key, f"{amount:+g} {unit}", meant)


def _add_number(key, sign):
    is_small = key.kind == "number" and not isinstance(key.old, dict) and abs(move(key.old or 0)) < 3
    amount = sign * (0.02 if is_small else 1) or 0
    meant = None if key.old is None else move(key.old, amount=amount)
    if amount >= 0:
        return Change(key, f"+{amount}", meant)
    return Change(key, amount, meant, "set" if key.is_headcount else "add")
