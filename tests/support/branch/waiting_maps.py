"""The parts of small maps in which customers wait for the bank, and the share of satisfied cases in them."""

import json
from functools import cache

import journeysim


def fixed(time):
    return {"constant": time}


def alone(minutes=1, **keys):
    """Return a step without staff: a letter, or a paper form if it is long."""
    return {"service_time": fixed(f"{minutes} min"), **keys}


def app(minutes=1, **keys):
    return alone(minutes, channel="app", **keys)


def desk(minutes=10, team="clerks", **keys):
    return alone(minutes, served_by=team, **keys)


def call(minutes, **keys):
    return desk(minutes, channel="phone", **keys)


def file(days, **keys):
    return {"lane": "back", "without_customer": True, "service_time": fixed(f"{days} days"), **keys}


def to(step, days=None, limit=None, **keys):
    """Return a route with a delay and a median acceptable wait in days."""
    if days:
        keys["after"] = f"{days} days"
    if limit:
        keys["acceptable_wait"] = {"lognormal": {"median": f"{limit} days", "sigma": 0.4}}
    return {"to": step, **keys}


def one_wait(days, limit=None):
    return {"ask": desk(next=to("end", days, limit)), "end": desk()}


def two_waits(first, between, second):
    """Return two visits with a contact between them. Each wait has its days, and perhaps a limit."""
    return {"ask": desk(next=to("mid", *first)), "mid": between | {"next": to("end", *second)}, "end": desk()}


def estate(share, resend=None, limit=27, first=desk, **route):
    """Return a map in which a share of the customers must send their documents again."""
    return {
        "ask": first(20, next=to("check", limit=27)),
        "check": file(12, next=[to("resend", 3, probability=share, **route), to("review")]),
        "resend": (resend or app(20)) | {"next": to("review", limit=limit)},
        "review": file(15, outcome="done"),
    }


def signing(skipped=0, **keys):
    """Return a map in which the customer signs between two pieces of work, each within its own limit."""
    onward = [to("pay", probability=skipped), to("sign")] if skipped else [to("sign")]
    return {
        "ask": desk(next=to("check", limit=7)),
        "check": file(4, next=onward),
        "sign": desk(20, next=to("pay", limit=7), **keys),
        "pay": file(4, outcome="done"),
    }


def sent_back(share, step, **route):
    talk = desk(next=[to(step, 8, 12, probability=share, **route), to("end", 1)])
    return {"ask": desk(next=to("talk", 8, 12)), "talk": talk, "end": desk(outcome="done")}


def write_map(steps, staff=(), **keys):
    """Return a map that is open every day, so that no weekend moves a contact, and whose staff are idle."""
    teams = sorted({step["served_by"] for step in steps.values() if "served_by" in step})
    journey = {
        "journey": "Law",
        "hours": {"mon-sun": "09:00-17:00"},
        "arrivals": {"per_hour": {"09:00": 40, "11:00": 0}},
        "margin_per_year": 300,
        "touchpoints": steps,
    }
    if teams:
        journey["staff"] = {team: {"count": 60} | dict(staff).get(team, {}) for team in teams}
    if any(key == "next" or key.startswith("if_") for step in steps.values() for key in step):
        journey["needs"] = {"case": {"share": 1, "start": next(iter(steps))}}
    if "outcome" in str(steps):
        journey["outcomes"] = {"done": {"kind": "success"}, "lost": {"kind": "loss"}}
    return journey | keys


def write_scenario(journey, change=None, **keys):
    options = {"Today": {}} | ({"Changed": change} if change else {})
    return {
        "scenario": "Law",
        "journey": journey,
        "options": options,
        "parameter_sampling": "central",
        **keys,
    }


def replace_steps(before, after):
    """Return the option that turns some steps into others."""
    changed = {f"touchpoints.{name}": step for name, step in after.items() if step != before.get(name)}
    return {"set": changed, "remove": [f"touchpoints.{name}" for name in before if name not in after]}


def simulate(journey, change=None, **keys):
    return _simulate(json.dumps(write_scenario(journey, change, **keys)))


@cache
def _simulate(scenario):
    run = journeysim.run(json.loads(scenario), replications=2, jobs=1, progress=None, steps=False)
    return [{name: value.mean for name, value in option.metrics.items()} for option in run.options]


def cases(steps, days=15, **keys):
    """Return the satisfied cases per 100."""
    return 100 * simulate(write_map(steps, **keys), days=days)[0]["good_cases_fraction"]


def visits(steps, days=15, **keys):
    return 100 * simulate(write_map(steps, **keys), days=days)[0]["good_visits_fraction"]


def compare(before, after, **keys):
    """Return the satisfied cases per 100 in a baseline, and in an option with other steps."""
    results = simulate(write_map(before, **keys), replace_steps(before, after), days=15)
    return [100 * each["good_cases_fraction"] for each in results]
