"""Law 4: the order of unrelated changes does not matter, and shared ones come first."""

from dataclasses import replace

from tests.support.changes.by_hand import edit, locate
from tests.support.changes.models import count_arrivals, is_close
from tests.support.changes.scenarios import KINDS, draw_duration
from tests.support.changes.trials import Loaded, assert_same, assume
from tests.support.changes.values import draw_new_value


def _is_written(key):
    return key.is_written and key.suits_option


def _load_in_both_orders(trial, lines):
    is_shared = trial.rng.random() < 0.4
    for each in (lines, dict(reversed(lines.items()))):
        yield (trial.load(set=each) if is_shared else trial.load_option(each)).model


def unrelated_changes(trial):
    one = trial.pick(_is_written)
    other = trial.pick(
        lambda key: _is_written(key) and key.loc[-1] not in one.loc and one.loc[-1] not in key.loc
    )
    first, second = draw_new_value(trial.rng, one), trial.draw_relative(other)
    assume(second.verb == "set")
    meant = trial.expect(first, second)
    for model in _load_in_both_orders(trial, first.line | second.line):
        assert_same(model, meant, first.line | second.line)


def hours_and_arrivals(trial):
    """In either order, the arrivals refer to the new day."""
    hours = {"hours.mon-fri": trial.rng.choice(["09:00-19:00", "09:00-16:00"])}
    trial.start_with("arrivals.volume_factor", 1)
    before = count_arrivals(trial.load(set=hours).model, "tue")
    path, typed, meant = trial.rng.choice([
        ("arrivals", "100 per day", 100), ("arrivals.per_day", 100, 100),
        ("arrivals.per_day", "+10", before + 10), ("arrivals.per_day", "+10%", before * 1.1),
        ("arrivals.per_hour", "+10%", before * 1.1),
    ])  # fmt: skip
    one, other = _load_in_both_orders(trial, hours | {path: typed})
    assert_same(one, other)
    assert_same(trial.load_option({path: typed}, set=hours).model, one)
    assert is_close(found := count_arrivals(one, "tue"), meant), f"{found} come a day, not {meant}"


def _draw_two_changes(trial, key):
    """Return a new value, a relative change after it, and the model that they should give."""
    first = draw_new_value(trial.rng, key)
    second = trial.draw_relative(replace(key, old=first.meant))
    trial.expect(first)
    return first, second, trial.expect(second)


def later_layers(trial):
    first, second, meant = _draw_two_changes(trial, trial.pick(_is_written))
    shared = trial.load(**first.section, variants={"A": {}, "B": second.section}).scenario
    layers = {
        "an option": trial.load_option(second.section, **first.section),
        "a variant": Loaded(shared.variants[1].scenario),
    }
    if second.verb == "set":
        layers["--set"] = trial.load(changes=[f"{second.key.path}={second.typed}"], **first.section)
        layers["Scenario.patched"] = Loaded(trial.base.scenario.patched(first.line).patched(second.line))
    for name, loaded in layers.items():
        assert_same(loaded.model, meant, f"{name} with {second.section} after {first.typed}")


def inherited_from_shared(trial):
    """An option's change to a segment builds on the shared change to the map's value."""
    trial.start_with("segments", {"young": {"share": 0.6}, "old": {"share": 0.4}})
    name, value = trial.rng.choice([("margin_per_year", 200), ("patience", draw_duration(trial.rng, 9))])
    assume("patience" not in str(trial.file["journey"].get("needs")))
    key = trial.pick(lambda key: key.path == f"segments.old.{name}")
    change = trial.draw_relative(replace(key, old=value, varies=False))
    meant = edit(edit(trial.file, locate(name), value), key.loc, change.meant)
    assert_same(trial.load_option(change.section, set={name: value}).model, trial.load(meant).model)


def shared_in_one_branch(trial):
    """A shared change to some branches comes before an option's change to all."""
    key = trial.pick(lambda key: key.is_written and key.loc[1] in ("staff", "touchpoints"))
    first, second, meant = _draw_two_changes(trial, key)
    shared = {f"branches.{name}.{key.path}": first.typed for name in ("Centre", "Suburb")}
    assert_same(trial.load_option(second.section, set=shared).model, meant)


def extends_a_value(trial):
    _assert_heir(trial, *_draw_two_changes(trial, trial.pick(_is_written)))


def extends_a_relative_change(trial):
    """The heir's change replaces the inherited one."""
    key = trial.pick(_is_written)
    first, second = trial.draw_relative(key), trial.draw_relative(key)
    assume(first.verb == second.verb)
    trial.expect(first)
    _assert_heir(trial, first, second, trial.expect(second))


def _assert_heir(trial, first, second, meant):
    parent = trial.write(trial.file | first.section, "parent.yaml")
    heir = trial.load({"scenario": "Heir", "extends": parent.name} | second.section)
    assert_same(heir.model, meant, f"{second.section} after {first.typed}")


def removal_between(trial):
    """The scenario's `remove` comes after its `set`, and before an option."""
    path, wrap_up = "touchpoints.counter.wrap_up", f"{trial.rng.randint(1, 3)} min"
    changed = trial.load_option({path: f"+{wrap_up}"}, remove=[path], set={path: "4 min"})
    assert_same(changed.model, trial.load(edit(trial.file, locate(path), wrap_up)).model)


CHECKS = {
    unrelated_changes: KINDS,
    hours_and_arrivals: ("plain", "plain", "plain"),
    later_layers: KINDS,
    inherited_from_shared: ("plain", "programmes"),
    shared_in_one_branch: ("branches",),
    extends_a_value: ("plain", "delays", "programmes"),
    extends_a_relative_change: ("plain", "appointments"),
    removal_between: ("plain",),
}
