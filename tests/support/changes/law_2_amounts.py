"""Law 2: a relative change moves the value in effect by exactly that amount."""

import math
from dataclasses import replace

import journeysim
from tests.support.changes.by_hand import delete, edit, locate, look_up, mean_min, move
from tests.support.changes.models import WEEK, count_arrivals, is_close
from tests.support.changes.scenarios import KINDS
from tests.support.changes.trials import assert_same, assume
from tests.support.changes.values import Change

_ROUTE = "touchpoints.advice.next"
_STANDARD_ERRORS = 6  # so that no seed fails by chance


def relative_change(trial):
    change = trial.draw_relative(trial.pick())
    trial.assert_as_by_hand(replace(change, verb="add") if trial.rng.random() < 0.2 else change)


def headcount(trial):
    key, amount = trial.pick(lambda key: key.is_headcount and key.is_written), -trial.rng.randint(1, 2)
    trial.assert_as_by_hand(Change(key, amount, move(key.old, amount=amount)))


def restated_value(trial):
    key = trial.pick(lambda key: key.is_written)
    change = Change(key, key.old, key.old)
    meant = trial.expect(change) if key.loc[0] == "behaviour" else trial.base.model  # it becomes known
    assert_same(trial.apply(change).model, meant, key.path)


def inside_a_mapping(trial):
    key = trial.pick(
        lambda key: key.is_written and key.suits_option and not key.is_signed and len(key.loc) > 3
    )
    change, (outer, _, last) = trial.draw_relative(key), key.path.rpartition(".")
    assume(change.verb == "set")
    trial.assert_as_by_hand(Change(replace(key, path=outer), {last: change.typed}, change.meant))


def inherited_patience(trial):
    assume("patience" in trial.file["journey"] and str(trial.file).count("patience") == 1)
    key = trial.pick(lambda key: key.varies and "welcome" not in key.loc)
    key = replace(key, old=trial.file["journey"]["patience"], varies=False)
    trial.assert_as_by_hand(trial.draw_relative(key))


def mixed_patience(trial):
    """A percentage at one step scales everyone's patience there, wherever it was written."""
    assume("patience" in trial.file["journey"] and str(trial.file).count("patience") > 1)
    step, percent = trial.rng.choice(["counter", "advice"]), trial.rng.choice([-20, 0, 30])
    section = "queues" if "queue" in trial.file["journey"]["touchpoints"][step] else "touchpoints"
    found = trial.load_option({f"{section}.{step}.patience": f"{percent:+}%"}).model
    before = {loc: value for loc, value in trial.base.model.items() if loc[0] == "mean patience"}
    meant = {loc: value * (1 + percent / 100) if loc[1] == step else value for loc, value in before.items()}
    assert_same({loc: found.get(loc) for loc in meant}, meant)


def lateness(trial):
    """A signed lateness is a value, and only `add` shifts it."""
    key, minutes = (
        trial.pick(lambda key: key.loc[-1] == "lateness" and key.old),
        trial.rng.choice([-5, -2, 2]),
    )
    trial.assert_as_by_hand(Change(key, f"{minutes:+} min", f"{minutes} min"))
    trial.assert_as_by_hand(Change(key, f"{minutes:+} min", f"{mean_min(key.old) + minutes} min", "add"))


def daily_arrivals(trial):
    """Each day gains that many before its factors and keeps its shape, also after new hours."""
    shared, more = trial.rng.choice([{}, {"hours.mon-fri": "09:00-19:00"}]), trial.rng.randint(1, 30)
    before = trial.load(set=shared).model
    without_factors = delete(
        delete(trial.file, locate("arrivals.day_factor")), locate("arrivals.volume_factor")
    )
    plain = trial.load(without_factors, set=shared).model
    daily = {day: count_arrivals(plain, day) for day in WEEK}
    rates = {loc: old * (1 + more / daily[loc[1]]) for loc, old in before.items() if loc[0] == "per_hour"}
    assert_same(trial.load_option({"arrivals.per_day": f"+{more}"}, set=shared).model, before | rates)


def recorded_staff(trial):
    more = trial.rng.choice([-1, 1, 2])
    changed = trial.load_option({"staff.people.count": f"{more:+}"})
    meant = {loc: max(old + more, 0) for loc, old in trial.base.model.items() if loc[0] == "people"}
    assert changed.journey.arrivals.from_log, "the recorded days are no longer replayed"
    assert_same({loc: changed.model[loc] for loc in meant}, meant)


def fitted_rates(trial):
    """They apply to typical days, as if the recorded ones were deleted."""
    loc, percent = locate("arrivals.per_hour"), trial.rng.choice([-30, -5, 10, 25])
    meant = edit(
        delete(trial.file, locate("recorded")), loc, move(look_up(trial.file, loc), 1 + percent / 100)
    )
    assert_same(trial.load_option({"arrivals.per_hour": f"{percent:+}%"}).model, trial.load(meant).model)


def range_of_days(trial):
    """Its mean is exact, and its spread is scaled as far as whole days of at least one allow."""
    low, width = trial.rng.choice([1, 1, 2, 5]), trial.rng.randint(3, 14)
    percent, unit = trial.rng.choice([-40, -10, -1, 0, 15, 50]), trial.rng.choice(["days", "working days"])
    trial.start_with(_ROUTE, {"to": "signing", "after": f"{low}-{low + width} {unit}"})
    model = trial.load_option({f"{_ROUTE}.signing.after": f"{percent:+}%"}).model
    days, variance = (model[*locate(_ROUTE), 0, "after", name] for name in ("days", "variance"))
    factor, old_variance = 1 + percent / 100, width * (width + 2) / 12
    assert is_close(days, factor * (low + width / 2)), f"the mean is {days} days"
    narrowest = min(factor, (days - 1) / (width / 2))
    # Sharing a fraction between two whole days adds a variance of at most a quarter.
    assert narrowest**2 * old_variance - 1e-4 <= variance <= factor**2 * old_variance + 0.25, f"{variance=}"


def swallowed_delay(trial):
    """A warning says so if rounding an exact delay up undoes the change, and only then."""
    days, unit = trial.rng.choice([2, 4, 6, 8]), trial.rng.choice(["days", "working days"])
    trial.start_with(_ROUTE, {"to": "signing", "after": f"{days} {unit}"})
    path, slight = f"{_ROUTE}.signing.after", trial.rng.choice(["-5%", "-10%", f"-0.5 {unit}"])
    assert trial.load_option({path: slight}).find_warnings("after", "round"), f"{slight} draws no warning"
    assert not trial.load_option({path: "-50%"}).find_warnings("after", "round"), "a needless warning"


def simulated_service(trial):
    """Both options draw the same luck, so the same customers' mean moves exactly."""
    key = trial.pick(lambda key: key.path == "touchpoints.counter.service_time")
    change = trial.draw_relative(key)
    steps = _simulate(trial.apply(change)).steps.filter(touchpoint="counter", outcome="served")
    pairs = steps.filter(option="Today").join(steps.filter(option="X"), on=["replication", "day", "visit_id"])
    before, after = ((pairs[f"ended_min{end}"] - pairs[f"started_min{end}"]).mean() for end in ("", "_right"))
    assert len(pairs) > 100, "too few customers were served"
    meant = before * mean_min(change.meant) / mean_min(key.old)
    assert math.isclose(after, meant, rel_tol=1e-3), f"{change.typed} takes the mean from {before} to {after}"


def simulated_delay(trial):
    low, percent = trial.rng.randint(1, 3), trial.rng.choice([-25, -10, 10, 30])
    steps = {
        "advice": {"served_by": "advisers", "service_time": "1 min"},
        "signing": {"service_time": "1 min", "outcome": "sold"},
    }
    plan = {"journey": "Open daily", "hours": "09:00-17:00", "arrivals": "100 per day", "touchpoints": steps}
    trial.file |= {"journey": plan | {"outcomes": {"sold": {"kind": "success"}}}, "days": 14}
    trial.start_with(_ROUTE, {"to": "signing", "after": f"{low}-{low + 2} days"})
    cases = _simulate(trial.load(set={f"{_ROUTE}.signing.after": f"{percent:+}%"})).cases.filter(
        outcome="sold"
    )
    # Later cases would have ended only if they were short.
    early = cases.filter((cases["end"].max() - cases["start"]).dt.total_days() >= 8)
    days = (early["end"].dt.date() - early["start"].dt.date()).dt.total_days()
    assert len(days) > 500, "too few cases ended"
    error = days.mean() - (low + 1) * (1 + percent / 100)
    assert abs(error) < _STANDARD_ERRORS * days.std() / len(days) ** 0.5, f"the mean is off by {error} days"


def _simulate(loaded):
    return journeysim.run(loaded.scenario, replications=2, jobs=1, steps=True)


CHECKS = {
    relative_change: (*KINDS, *KINDS, "plain", "plain", "plain", "delays"),
    headcount: ("plain", "plain"),
    restated_value: ("plain", "delays"),
    inside_a_mapping: ("plain", "appointments", "programmes"),
    inherited_patience: ("plain", "plain"),
    mixed_patience: ("plain",),
    lateness: ("appointments",),
    daily_arrivals: ("plain", "appointments"),
    recorded_staff: ("fitted",),
    fitted_rates: ("fitted",),
    range_of_days: ("delays", "delays"),
    swallowed_delay: ("delays",),
    simulated_service: ("plain", "fitted"),
    simulated_delay: ("delays",),
}
