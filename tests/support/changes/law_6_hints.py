"""Law 6: a hint that offers a line loads when followed, removes its warning and changes nothing else.

Each check provokes a warning. A draw without one is void, so a check fails if its hints never offer a line.
"""

import math
import re

from tests.support.changes.by_hand import edit, format_value, locate
from tests.support.changes.models import count_arrivals, is_close, list_differences
from tests.support.changes.trials import assume

_INSTEAD = re.compile(r"write (\S+: .*?) instead")
_BESIDE = re.compile(r"(arrivals\.\S+: [^;]*)")
_PROGRAMME = re.compile(r"(market\.programmes\.\w+: \{churn_factor: .*?\})")


def _follow_hints(trial, path, value, scope):
    """Follow each offered line and return the results. They may differ only where the scope matches."""
    typed, followed = f"{path}: {format_value(value)}", []
    known = {str(each.problem) for each in trial.base.scenario.warnings}
    provoked = trial.load_option({path: value})
    for warning in provoked.scenario.warnings:
        if str(warning.problem) in known or not (lines := _read_lines(str(warning.hint), typed)):
            continue
        after = trial.load_option(f"{{{lines}}}")
        assert not after.find_warnings(str(warning.problem)), f"{lines} leaves the warning"
        assert list_differences(after.model, trial.base.model), f"{lines} changes nothing"
        before = provoked if lines.startswith(f"{typed}, ") else trial.base
        changed = [".".join(map(str, loc)) for loc in list_differences(after.model, before.model)]
        assert not (others := [at for at in changed if not re.search(scope, at)]), (
            f"{lines} changes {others[:3]}"
        )
        followed.append(after)
    assume(followed)
    return followed


def _read_lines(hint, typed):
    """Return the changes of an option that follows a hint."""
    if offer := _INSTEAD.search(hint) or _PROGRAMME.search(hint):
        return offer[1]
    offer = _BESIDE.search(hint)
    return offer and f"{typed}, {offer[1]}"


def hours(trial):
    path, value, scope = trial.rng.choice([
        ("hours.sat", "09:00-14:00", r"\.sat\."),
        ("hours.sun", "09:00-12:00", r"\.sun\."),
        ("hours.thu", "09:00-19:00", r"per_hour\.thu\.\d{4}|(tellers|advisers)\.thu"),
        ("hours.mon-fri", "08:00-17:00", r"per_hour\.\w+\.(480|510)|tellers|advisers"),
        ("hours", "09:00-16:00", r"\.(960|990)$|\.sat\.|per_hour\.sun"),
    ])  # fmt: skip
    assume(trial.load_if_valid(edit(trial.file, locate(path), value)))
    _follow_hints(trial, path, value, scope)


def dropped_peak(trial):
    assume("11:30" in str(trial.file["journey"]["arrivals"]))
    daily, hourly = trial.rng.randint(120, 220), trial.rng.randint(16, 26)
    path, value = trial.rng.choice([
        ("arrivals.per_hour", hourly), ("arrivals.per_hour.mon-fri", hourly), ("arrivals.per_day", daily),
        ("arrivals", f"{daily} per day"),
    ])  # fmt: skip
    assert trial.load_option({path: value}).find_warnings(path, "instead"), f"{path} drops the peak silently"
    scope = r"per_hour\.(?!sat)" if path.endswith("mon-fri") else "per_hour"
    for after in _follow_hints(trial, path, value, f"{scope}|new_customers"):
        model = after.model
        assert is_close(model["per_hour", "tue", 750], 2 * model["per_hour", "tue", 600]), "the peak changes"
        more = count_arrivals(model, "tue") - count_arrivals(trial.base.model, "tue")
        assert more > 0 or model.get(("option", "new_customers")), "no more customers come"


def staff(trial):
    provocation = trial.rng.choice([
        ("staff.tellers.count", 6, r"tellers\.\w+\.\d|tellers.*people"),
        ("staff.tellers", {"count": 6}, r"tellers\.\w+\.\d|tellers.*people"),
        ("staff.advisers", {"count": 6}, r"advisers\.\w{3}\.\d"),
    ])  # fmt: skip
    assume("queues" not in trial.file["journey"] or provocation[1] == 6)  # or else the group serves nothing
    _follow_hints(trial, *provocation)


def serves(trial):
    assume("queues" not in trial.file["journey"])
    _follow_hints(trial, "staff.tellers.serves", ["advice"], r"tellers\.(serves|takes)")


def service_time(trial):
    minutes = trial.rng.choice([3, 4, 7])
    path = "touchpoints.counter.service_time"
    for after in _follow_hints(trial, path, f"{minutes} min", path):
        found = after.journey.touchpoints["counter"].service_time.mean_min()
        assert is_close(found, minutes), f"the mean is {found} min"


def whole_step(trial):
    assume("queues" not in trial.file["journey"])
    step = {"served_by": "tellers", "service_time": "4 min"}
    _follow_hints(trial, "touchpoints.counter", step, r"counter\.service_time|serves|takes")


def patience(trial):
    _follow_hints(trial, "patience", "9 min", "patience")


def delay(trial):
    days, place = trial.rng.choice([1, 3, 9]), (*locate("touchpoints.advice.next"), 0, "after")
    for after in _follow_hints(trial, "touchpoints.advice.next.signing.after", f"{days} days", r"\.after"):
        found = after.model[*place, "days"]
        assert is_close(found, days), f"the mean is {found} days"


def negative_income(trial):
    _follow_hints(trial, "outcomes.sold.value", -100, r"sold\.value")


def appointments(trial):
    _follow_hints(trial, "arrivals.appointments", {"per_day": 12, "need": "loan"}, r"\.(per_day|every)$")


def programme(trial):
    trial.start_with("market.programmes.Care", {"win_back": 0.2, "cost_each": 30})
    for after in _follow_hints(trial, "market.programmes.Care", {"win_back": 0.3}, r"Care\.win_back"):
        assert is_close(found := after.model[locate("market.programmes.Care.win_back")], 0.3), f"{found=}"


def churn(trial):
    """The offered factor takes churn from the entered rate to the typed one."""
    entered = trial.rng.randint(5, 30) / 100
    typed = round(entered * trial.rng.choice([0.6, 0.8, 1.2]), 3)
    trial.start_with("market.churn_per_year", entered)
    rules = trial.base.scenario.options[0].behaviour.churn
    before, meant = (-math.log(1 - rate) - rules.died - rules.moved for rate in (entered, typed))
    for after in _follow_hints(trial, "behaviour.churn.annual_rate", typed, r"programmes\.(?!Care)"):
        *_, added = after.scenario.options[-1].market.programmes.values()
        assert abs(added.churn_factor - meant / before) < 0.02, f"the factor is {added.churn_factor}"


CHECKS = {
    hours: ("plain", "plain", "plain", "appointments"),
    dropped_peak: ("plain", "plain", "plain", "branches"),
    staff: ("plain", "plain"),
    serves: ("plain",),
    service_time: ("plain", "fitted"),
    whole_step: ("plain",),
    patience: ("plain",),
    delay: ("delays", "delays"),
    negative_income: ("delays",),
    appointments: ("appointments",),
    programme: ("programmes",),
    churn: ("programmes", "branches"),
}
