"""Random scenarios of an ordinary branch, in the short and long forms that people write."""

import re

import yaml

import journeysim
from tests.support.changes.by_hand import SETBACKS, edit, locate
from tests.support.records.known_branch import tickets
from tests.support.shortcuts import shorten_holdout

KINDS = ("plain", "delays", "appointments", "programmes", "branches", "fitted")
PEAK = {"09:00": 10, "11:30": 20, "14:00": 10}


def draw_scenario(rng, kind, folder):
    """Return a valid scenario of one of the `KINDS` or with "returns". Its data files are in the folder."""
    plan = _read_fitted_map(folder) if kind == "fitted" else _draw_map(rng)
    file = {"scenario": "S", "journey": plan}
    if kind == "plain" and "needs" not in plan and rng.random() < 0.4:
        del plan["touchpoints"]["welcome"]["next"]  # leaves the steps in written order
    if kind == "delays":
        _add_second_visit(rng, plan)
    if kind == "returns":
        _add_return(rng, plan)
    if kind == "appointments":
        slots = rng.choice([{"every": "1 h"}, {"per_day": 20}])
        slots |= _some(rng, 0.7, taken=0.7, no_show="10%", lateness="3 min")
        file = edit(file, locate("arrivals.appointments"), slots | {"need": "loan"})
        file = edit(file, locate("needs"), _draw_needs(rng))
    if kind in ("programmes", "branches"):
        return file | {"market": _draw_market(rng, kind)}
    return file if kind == "fitted" else file | {"days": 7}


def draw_duration(rng, minutes):
    mean = f"{minutes} min"
    return rng.choice([
        mean, mean, f"{60 * minutes} s", f"{minutes - 2}-{minutes + 2} min", {"mean": mean, "sd": "2 min"},
        {"lognormal": {"mean": mean, "cv": 0.6}}, {"exponential": {"mean": mean}}, {"constant": mean},
        {"low": f"{minutes - 1} min", "high": f"{minutes + 1} min"},
    ])  # fmt: skip


def _some(rng, chance, **keys):
    return {key: value for key, value in keys.items() if rng.random() < chance}


def _draw_map(rng):
    hours = {"mon-fri": "09:00-17:00"} | _some(rng, 0.4, sat="09:00-12:00")
    plan = {
        "journey": "Branch",
        "arrivals": _draw_arrivals(rng, hours),
        "staff": _draw_staff(rng, hours),
        "touchpoints": _draw_steps(rng),
        "margin_per_year": 300,
    }
    plan |= _some(rng, 1 if "sat" in hours else 0.6, hours=hours)
    plan |= _some(rng, 0.8, patience=draw_duration(rng, 20)) | _some(rng, 0.4, needs=_draw_needs(rng))
    own = _some(rng, 0.3, margin_per_year=900, patience=draw_duration(rng, 10), acceptable_wait="8 min")
    plan |= _some(rng, 0.6, segments={"young": {"share": "60%"}, "old": {"share": 0.4} | own})
    _assign_staff(rng, plan)
    return plan


def _draw_arrivals(rng, hours):
    by_day = {days: 10 if days == "sat" else PEAK for days in hours}
    arrivals = rng.choice([
        "10 per hour", "80 per day", {"per_day": 80}, {"per_hour": 10}, {"per_hour": PEAK},
        {"per_hour": PEAK}, {"per_hour": by_day},
    ])  # fmt: skip
    if isinstance(arrivals, str):
        return arrivals
    return arrivals | _some(rng, 0.3, day_factor={"mon": 1.2}, volume_factor=1.1)


def _draw_staff(rng, hours):
    shifts = {"weekdays": {"people": 5, "on": "mon-fri", "break": "30 min", "between": "11:00-15:00"}}
    shifts |= {"saturday": {"people": 2, "on": "sat"}} if "sat" in hours else {}
    tellers = rng.choice([{"count": 5}, {"shifts": shifts}, {"count": {"09:00": 5, "12:00": 10}}])
    return {
        "tellers": tellers | _some(rng, 0.7, cost_per_hour=26),
        "advisers": {"count": 5} | _some(rng, 0.5, cost_per_hour=36),
    }


def _draw_steps(rng):
    rules = [{"to": "advice", "probability": 0.2}, {"to": "counter"}]
    extras = _some(rng, 0.3, failure_rate="5%", wrap_up="2 min", cost=5)
    return {
        "welcome": {"service_time": "30 s", "next": rng.choice([{"counter": "80%", "advice": "20%"}, rules])},
        "counter": {"service_time": draw_duration(rng, 5)} | extras,
        "advice": {"service_time": draw_duration(rng, 15)},
    }


def _draw_needs(rng):
    loan = {"share": "30%", "start": "advice"} | _some(rng, 0.3, patience=draw_duration(rng, 25))
    return {"cash": {"share": "70%", "start": "welcome"}, "loan": loan}


def _assign_staff(rng, plan):
    """Say who serves each step, either through named queues or with `served_by`."""
    staff, steps = plan["staff"], plan["touchpoints"]
    queue, advisers_help = _some(rng, 0.3, capacity=10, patience=draw_duration(rng, 12)), rng.random() < 0.5
    if rng.random() < 0.3:
        plan["queues"] = {"counter": queue, "advice": {}}
        steps["counter"]["queue"], steps["advice"]["queue"] = "counter", "advice"
        staff["tellers"]["serves"] = ["counter"]
        staff["advisers"]["serves"] = ["advice", "counter"] if advisers_help else ["advice"]
    else:
        steps["counter"] |= {"served_by": ["tellers", "advisers"] if advisers_help else "tellers"}
        steps["counter"] |= {"queue": queue} if queue else {}
        steps["advice"] |= {"served_by": "advisers"} | _some(rng, 0.2, patience=draw_duration(rng, 30))
        staff |= _some(rng, 0.4, advisers=5)


def _add_second_visit(rng, plan):
    after = rng.choice(["10 days", "4-8 days", "4-8 working days", "5-20 days"])
    rule = {"to": "signing", "after": after} | _some(rng, 0.5, patience="20-60 days")
    plan["outcomes"] = {"sold": {"kind": "success", "value": 900} | _some(rng, 0.5, score=0.2)}
    plan["touchpoints"]["advice"]["next"] = rng.choice([rule, [rule]])
    plan["touchpoints"]["signing"] = {"service_time": "10 min", "outcome": "sold"}


def _add_return(rng, plan):
    rule = {"to": "advice", "after": rng.choice(["10 days", "4-8 days", "4-8 working days"])}
    route = rng.choice([rule, [rule], [rule | {"probability": 0.5}, {"to": "leave"}]])
    plan["touchpoints"]["counter"] |= {"failure_rate": "5%", rng.choice(SETBACKS): route}


def _draw_market(rng, kind):
    market = {"months": 5} | _some(rng, 0.5, cost_per_complaint=40, reputation=0.2)
    if kind == "branches":
        return market | {
            "branches": {"Centre": {"customers": 5000}, "Suburb": {"customers": 4000, "count": 2}}
        }
    effect = rng.choice([
        {"churn_factor": 0.6}, {"win_back": 0.2}, {"win_back": 0.1, "after_months": 5},
        {"follow_up": 0.5, "contacted_share": "30%"},
    ])  # fmt: skip
    return market | {"customers": 5000, "programmes": {"Care": effect | _some(rng, 0.7, cost_each=30)}}


def _read_fitted_map(folder):
    """Return the map that is fitted, once for each folder, to a week of tickets."""
    path, log = folder / "fitted.yaml", folder / "log.csv"
    if not path.exists():
        week = tickets(days=5, per_hour=12, roster=[(9, 2), (12, 3)])
        week.select("arrived", "started", "ended", "left", "server").write_csv(log)
        with shorten_holdout():
            journeysim.maps_from_log(log, path)
    # The other loaders read 12:30 as a number and `on` as a flag.
    return _parse_numbers(yaml.load(path.read_text("utf-8"), yaml.BaseLoader))


def _parse_numbers(value):
    if isinstance(value, dict):
        return {key: _parse_numbers(each) for key, each in value.items()}
    return yaml.safe_load(value) if re.fullmatch(r"[\d.]+", str(value)) else value
