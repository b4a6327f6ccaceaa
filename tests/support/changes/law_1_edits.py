"""Law 1: a change gives the same model as the same edit by hand, except where the manual says otherwise."""

from tests.support.changes.by_hand import delete, edit, locate, look_up
from tests.support.changes.scenarios import KINDS
from tests.support.changes.trials import assert_same, assume
from tests.support.changes.values import Change, draw_new_value

_WHOLE_ENTRIES = {
    "plain": ("staff.advisers.count", {"09:00": 2, "13:00": 3}),
    "delays": ("touchpoints.advice.next", {"to": "signing", "after": "+2 days"}),
    "appointments": ("arrivals.appointments", {"per_day": 12, "need": "loan"}),
    "programmes": ("market.programmes.Call", {"win_back": 0.3, "cost_each": "+20"}),
}
_SECTIONS = {
    "appointments": "arrivals.appointments",
    "programmes": "market.programmes.Care",
    "fitted": "recorded",
}
_OPTIONAL = (
    "patience", "cost_per_hour", "wrap_up", "failure_rate", "capacity", "acceptable_wait", "volume_factor",
    "margin_per_year", "score", "taken", "no_show", "lateness", "cost_each",
)  # fmt: skip


def new_value(trial):
    trial.assert_as_by_hand(draw_new_value(trial.rng, trial.pick()))


def whole_entry(trial):
    path, value = _WHOLE_ENTRIES[trial.kind]
    assert_same(
        trial.load_option({path: value}).model, trial.load(edit(trial.file, locate(path), value)).model
    )


def route_shares(trial):
    path, percent = "touchpoints.welcome.next", trial.rng.randrange(5, 95)
    assume(isinstance(look_up(trial.file, locate(path)), dict))
    shares = {"counter": f"{percent}%", "advice": f"{100 - percent}%"}
    changed = trial.load_option({f"{path}.{step}": share for step, share in shares.items()})
    assert_same(changed.model, trial.load(edit(trial.file, locate(path), shares)).model)


def bare_negative(trial):
    """Except on a headcount, it is refused or, where the key allows it, a value."""
    unsigned = trial.pick(lambda key: key.old and not (key.is_time or key.is_signed or key.is_headcount))
    trial.assert_refused(Change(unsigned, -1 if unsigned.kind == "integer" else -0.01, None))
    signed = trial.pick(lambda key: key.is_signed and not key.is_time and not key.is_headcount)
    trial.assert_as_by_hand(Change(signed, -1, -1))


def removed_key(trial):
    key = trial.pick(lambda key: key.is_written and key.loc[0] != "behaviour" and key.loc[-1] in _OPTIONAL)
    _assert_removed(trial, key.path, key.loc)


def removed_section(trial):
    _assert_removed(trial, _SECTIONS[trial.kind], locate(_SECTIONS[trial.kind]))


def _assert_removed(trial, path, loc):
    assume(meant := trial.load_if_valid(delete(trial.file, loc)))
    assert_same(trial.load(remove=[path]).model, meant, f"a scenario without {path}")
    assert_same(trial.load_option({"remove": [path]}).model, meant, f"an option without {path}")


def new_hours(trial):
    """They keep the hourly rate, even if the map gives the arrivals per day."""
    trial.start_with("hours", {"mon-fri": "09:00-17:00"})
    trial.start_with("arrivals", trial.rng.choice(["80 per day", {"per_day": 80}, "10 per hour"]))
    hours = f"09:00-{trial.rng.choice([16, 18, 19])}:00"
    meant = edit(edit(trial.file, locate("hours.mon-fri"), hours), locate("arrivals"), "10 per hour")
    assert_same(trial.load_option({"hours.mon-fri": hours}).model, trial.load(meant).model)


def one_branch(trial):
    """The named branches get the edited map, and the others keep theirs."""
    key = trial.pick(lambda key: key.is_written and key.loc[1] in ("staff", "touchpoints", "arrivals"))
    change = trial.rng.choice([draw_new_value(trial.rng, key), trial.draw_relative(key)])
    name = trial.rng.choice(["Suburb", "Suburb 1", "Suburb 2"])
    meant = {loc: value for loc, value in trial.base.model.items() if not loc[0].startswith(name)}
    meant |= {loc: value for loc, value in trial.expect(change).items() if loc[0].startswith(name)}
    section = {change.verb: {f"branches.{name}.{key.path}": change.typed}}
    changed = trial.load_option(section) if trial.rng.random() < 0.5 else trial.load(**section)
    assert_same(changed.model, meant, section)


CHECKS = {
    new_value: (*KINDS, "plain", "plain", "delays"),
    whole_entry: tuple(_WHOLE_ENTRIES),
    route_shares: ("plain",),
    bare_negative: ("delays", "programmes"),
    removed_key: ("plain", "delays", "appointments", "fitted"),
    removed_section: tuple(_SECTIONS),
    new_hours: ("plain",),
    one_branch: ("branches", "branches"),
}
