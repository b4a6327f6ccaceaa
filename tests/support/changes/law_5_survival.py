"""Law 5: a value that was set survives into the model, or a warning says why not."""

from tests.support.changes.by_hand import edit, locate, look_up
from tests.support.changes.models import count_arrivals, is_close
from tests.support.changes.scenarios import KINDS
from tests.support.changes.trials import assume
from tests.support.changes.values import draw_new_value


def _on_tuesday(key, minute):
    return lambda loaded: loaded.model[key, "tue", minute]


def _list_servers(loaded):
    return [name for name, group in loaded.journey.staff.items() if "counter" in group.serves]


def _get_patience_min(loaded):
    return loaded.journey.queues["counter"].patience.mean_min()


def _get_service_min(loaded):
    return loaded.journey.touchpoints["counter"].service_time.mean_min()


_PROBES = [
    *((f"arrivals.per_hour{end}", 14, _on_tuesday("per_hour", 750), 14) for end in ("", ".tue", ".12:00")),
    *((f"staff.tellers{end}", 7, _on_tuesday("tellers", 600), 7) for end in ("", ".count", ".count.tue")),
    *((f"staff.tellers{end}", "+1", _on_tuesday("tellers", 600), 6) for end in ("", ".count", ".count.tue")),
    *(
        (f"{section}.counter.patience", "7 min", _get_patience_min, 7)
        for section in ("touchpoints", "queues")
    ),
    ("arrivals.per_day", 120, lambda loaded: count_arrivals(loaded.model, "tue"), 120),
    ("touchpoints.counter.service_time.mean", "7 min", _get_service_min, 7),
    ("hours.tue", "10:00-16:00", lambda loaded: min(at[2] for at in loaded.model if at[1] == "tue"), 600),
]
"""A path that the map may write in another form, its value, where to look for it, and what to find there."""


def number(trial):
    key = trial.pick(lambda key: key.loc in trial.base.model and not key.is_time)
    change = draw_new_value(trial.rng, key)
    trial.expect(change)
    assert is_close(found := trial.apply(change).model[key.loc], change.meant), f"{change.line} gives {found}"


def other_form(trial):
    assume(look_up(trial.file, locate("arrivals.volume_factor")) is None)
    path, typed, probe, meant = trial.rng.choice(_PROBES)
    if path == "touchpoints.counter.patience":  # a map cannot have it beside a queue's either
        assume(trial.load_if_valid(edit(trial.file, locate(path), typed)))
    if path.endswith("12:00"):  # by hand too, a time needs a timetable to stand in
        assume(look_up(trial.file, locate("arrivals.per_hour.09:00")))
    assert is_close(found := probe(trial.load_option({path: typed})), meant), f"{path}: {typed} gives {found}"


def slots(trial):
    """Either way of giving the slots replaces the other."""
    name, typed, meant, other = trial.rng.choice(
        [("every", "45 min", 45, "per_day"), ("per_day", 9, 9, "every")]
    )
    model, loc = (
        trial.load_option({f"arrivals.appointments.{name}": typed}).model,
        locate("arrivals.appointments"),
    )
    assert (model.get((*loc, name)), model.get((*loc, other))) == (meant, None), f"{name} is not in effect"


def count_on_recorded_days(trial):
    count = trial.rng.randint(2, 6)
    model = trial.load_option({"staff.people.count": {"00:00": count}}).model
    assert (found := {each for loc, each in model.items() if loc[0] == "people"}) == {count}, f"{found} work"


def served_by(trial):
    changed = trial.load_option({"touchpoints.counter.served_by": "tellers"})
    assert _list_servers(changed) == ["tellers"] or changed.find_warnings("serves"), (
        "the advisers still serve"
    )


def shorter_serves(trial):
    assume(look_up(trial.file, locate("touchpoints.counter.served_by")) == ["tellers", "advisers"])
    changed = trial.load_option({"staff.advisers.serves": ["advice"]})
    assert _list_servers(changed) == ["tellers"], "the advisers still serve"


def serves_elsewhere(trial):
    """A group keeps its own step, with a warning, if the list adds a queue or nobody else serves the step."""
    assume("queues" not in trial.file["journey"])
    group, other = trial.rng.choice([("advisers", "counter"), ("tellers", "advice")])
    changed = trial.load_option({f"staff.{group}.serves": [other]})
    assert {*changed.journey.staff[group].serves} == {"counter", "advice"}, f"the {group} lost a step"
    assert changed.find_warnings("serves", "served_by"), f"no warning says that the {group} keep their step"


CHECKS = {
    number: KINDS,
    other_form: (*["plain"] * 7, "appointments", "branches"),
    slots: ("appointments",),
    count_on_recorded_days: ("fitted",),
    served_by: ("plain",),
    shorter_serves: ("plain", "plain"),
    serves_elsewhere: ("plain", "plain"),
}
