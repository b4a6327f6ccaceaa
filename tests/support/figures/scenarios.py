"""Small random scenarios.

Each function returns a document and, by dimension, a pattern for the groups that are alike by construction.
"""

from datetime import datetime, timedelta
from pathlib import Path

TWINS = {"segment": "twin [ab]", "need": "errand [ab]"}


def _map(**rest):
    twins = {"twin a": {"share": "50%"}, "twin b": {"share": "50%"}}
    start = next(iter(rest["touchpoints"]))
    needs = {name: {"share": "50%", "start": start} for name in ("errand a", "errand b")}
    return {
        "journey": "Map",
        "currency": "EUR",
        "margin_per_year": 300,
        "segments": twins,
        "needs": needs,
    } | rest


def _counter(rng, per_hour, tellers, **rest):
    return _map(
        **{
            "hours": {"mon-fri": "09:00-17:00"},
            "arrivals": f"{per_hour} per hour",
            "patience": f"5-{rng.randint(20, 30)} min",
            "staff": {"tellers": {"count": tellers, "cost_per_hour": 25}},
            "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
        }
        | rest
    )


def _loan(rng, per_day, advisers):
    wait = {"to": "sign", "after": f"{rng.randint(17, 22)} days", "patience": "10-30 days"}
    return _map(
        arrivals={"per_day": per_day},
        staff={"advisers": {"count": advisers, "cost_per_hour": 30}},
        outcomes={"signed": {"kind": "success", "value": 100}},
        touchpoints={
            "apply": {"served_by": "advisers", "service_time": "8 min", "next": wait},
            "sign": {"served_by": "advisers", "service_time": "5 min", "outcome": "signed"},
        },
    )


def saturday(rng):
    options = {"Saturday": {"hours.sat": f"09:00-{rng.randint(11, 13)}:00"}}
    journey = _counter(rng, rng.randint(18, 21), 2)
    journey["outcomes"] = {"done": {"kind": "success", "value": 5}}
    journey["touchpoints"]["counter"]["outcome"] = "done"
    alike = TWINS | {"month": ".*", "weekday": "(?i)mon|tue|wed|thu|fri"}
    return {
        "journey": journey,
        "start_date": "2027-01-04",
        "days": 30,
        "replications": 5,
        "options": options,
    }, alike


def hotline(rng):
    again = rng.randint(40, 60)
    call = {"channel": "phone", "served_by": "agents", "service_time": "4 min"}
    journey = _map(
        arrivals=f"{rng.randint(36, 42)} per hour",
        patience="1-5 min",
        staff={"agents": {"count": 3, "cost_per_hour": 25}},
        touchpoints={"call": call | {"if_abandoned": {"call": f"{again}%", "leave": f"{100 - again}%"}}},
    )
    return {"journey": journey, "days": 10, "replications": 8}, TWINS | {"weekday": ".*"}


def returns(rng):
    journey = _counter(rng, rng.randint(10, 12), 1, outcomes={"done": {"kind": "success", "value": 5}})
    back = {"to": "counter", "after": "1 working day", "probability": "50%", "patience": "5 days"}
    retry = {"failure_rate": "10%", "if_failed": {"to": "counter", "after": "1 h"}}
    journey["touchpoints"]["counter"] |= retry | {"if_abandoned": [back, "leave"], "outcome": "done"}
    return {"journey": journey, "days": 10, "replications": 4}, TWINS


def weeks(rng):
    options = {"Rush": {"arrivals.day_factor": {"2027-03-08..2027-03-31": 1.6}}}
    document = {"journey": _loan(rng, rng.randint(40, 50), 2), "start_date": "2027-01-04", "days": 63}
    return document | {"replications": 4, "options": options}, TWINS | {"month": ".*"}


def branches(rng):
    size = {"customers": rng.randint(600, 800)}
    return {
        "journey": _counter(rng, rng.randint(6, 8), 1),
        "market": {"months": 3, "warm_up_months": 2, "branches": {"North": size, "South": size}},
        "set": {"branches.South.hours.sat": "09:00-17:00"},
        "parameter_sampling": "central",
        "replications": 3,
    }, TWINS


def market(rng):
    segments = {
        "twin a": {"share": "40%"},
        "twin b": {"share": "40%"},
        "rich": {"share": "20%", "margin_per_year": 3000},
    }
    return {
        "journey": _counter(rng, rng.randint(5, 7), 1, segments=segments),
        "market": {"customers": rng.randint(1200, 1600), "months": 4},
        "replications": 6,
    }, TWINS | {"tenure": r"\d.*"}


def lender(rng):
    journey = _loan(rng, rng.randint(15, 20), 1)
    journey["segments"] = {"rich": {"share": "50%", "margin_per_year": 3000}, "plain": {"share": "50%"}}
    return {
        "journey": journey,
        "market": {"customers": 3000, "months": 3, "churn_per_year": {"rich": "15%", "plain": "30%"}},
        "parameter_sampling": "central",
        "replications": 4,
    }, {"need": TWINS["need"]}


def log(rng):
    first, days = datetime.fromisoformat("2026-03-02 09:00"), [day for day in range(21) if day % 7 < 5]
    times = [first + timedelta(day, rng.randrange(28000)) for day in days for _ in range(rng.randint(65, 75))]
    Path("log.csv").write_text("time\n" + "".join(f"{each}\n" for each in sorted(times)))
    journey = _counter(rng, 0, 1, arrivals={"from_log": {"file": "log.csv", "time": "time"}})
    return {"journey": journey, "replications": 2}, TWINS


def back_office(rng):
    wait = {"to": "check", "patience": "1-8 days", "status_enquiries": {"to": "status", "per_week": 1}}
    call, file = {"channel": "phone", "served_by": "agents"}, {"lane": "back", "without_customer": True}
    decisions = [
        {"to": "leave", "outcome": "paid", "probability": "70%"},
        {"to": "leave", "outcome": "refused"},
    ]
    journey = _map(
        arrivals={"per_day": rng.randint(24, 28)},
        patience="2-10 min",
        staff={"agents": {"count": 1, "cost_per_hour": 20}, "clerks": {"count": 2, "cost_per_hour": 30}},
        outcomes={"paid": {"kind": "success", "value": 50}, "refused": {"kind": "loss"}},
        touchpoints={
            "report": call | {"service_time": "4 min", "next": [wait]},
            "status": call | {"service_time": "2 min"},
            "check": file | {"served_by": "clerks", "service_time": "30 min", "next": "merchant"},
            "merchant": file | {"service_time": "2 days", "next": decisions},
        },
    )
    for need in journey["needs"].values():
        need["promised_within"] = "3 days"
    document = {"journey": journey, "start_date": "2027-02-01", "days": 40, "replications": 4}
    return document | {"options": {"Hire": {"staff.clerks.count": 3}}}, TWINS | {"month": ".*"}


def app(rng):
    journey = _counter(rng, rng.randint(14, 17), 1)
    journey["channels"] = {"app": {"hours": "00:00-24:00", "out_of_hours_per_hour": 1}}
    journey["touchpoints"]["counter"]["channel"] = "branch"
    journey["touchpoints"]["tap"] = {"channel": "app", "service_time": "2 min"}
    journey["needs"] = {name: {"share": "30%", "start": "counter"} for name in journey["needs"]}
    journey["needs"]["transfer"] = {"share": "40%", "start": "tap"}
    document = {"journey": journey, "start_date": "2027-01-18", "days": 20, "replications": 4}
    return document | {"options": {"Move": {"needs.errand b.start": "tap"}}}, TWINS


def office(rng):
    """Return work of every kind, for the laws of steps alone."""
    needs = {"cash": "kiosk", "errand a": "counter", "errand b": "counter", "loan": "advice"}
    wrap_up = {"by_need": dict.fromkeys(needs, "1 min") | {"loan": f"{rng.randint(8, 12)} min"}}
    file = {"lane": "back", "without_customer": True}
    journey = _map(
        arrivals={"per_hour": rng.randint(14, 18), "day_factor": {"fri": 1.2}},
        patience="10-30 min",
        staff={
            "tellers": {"count": 1, "cost_per_hour": 25},
            "advisers": {"count": 4, "cost_per_hour": 35},
            "kiosks": {"count": 1, "kind": "machine", "cost_per_hour": 3},
        },
        outcomes={"signed": {"kind": "success", "value": 100}},
        touchpoints={
            "kiosk": {"served_by": "kiosks", "service_time": "3 min", "next": "leave"},
            "counter": {"served_by": ["tellers", "advisers"], "service_time": "5 min", "next": "leave"},
            "advice": {"served_by": "advisers", "service_time": "12 min", "wrap_up": wrap_up, "cost": 4},
            "check": file | {"served_by": "advisers", "service_time": "10 min", "outcome": "signed"},
            "survey": file | {"service_time": {"constant": "3 days"}},
        },
    )
    journey["needs"] = {name: {"share": "25%", "start": start} for name, start in needs.items()}
    journey["touchpoints"]["advice"]["next"] = "check"
    journey["touchpoints"]["check"]["in_parallel"] = ["survey"]
    return {"journey": journey, "days": 15, "replications": 4}, TWINS


def states(rng):
    borrower = {
        "outcomes": ["signed"],
        "months": 12,
        "initial_share": 0.3,
        "churn_factor": 0.5,
        "margin_factor": 2,
    }
    return {
        "journey": _loan(rng, rng.randint(12, 16), 1),
        "market": {"customers": 2000, "months": 3, "warm_up_months": 2, "states": {"Borrower": borrower}},
        "parameter_sampling": "central",
        "replications": 4,
    }, TWINS


def market_options(rng):
    return {
        "journey": _counter(rng, rng.randint(6, 8), 1),
        "market": {"customers": rng.randint(1200, 1600), "months": 3, "warm_up_months": 2},
        "options": {"Hire": {"staff.tellers.count": 2}, "Saturday": {"hours.sat": "09:00-13:00"}},
        "replications": 3,
    }, TWINS


_WITHOUT_MARKET = saturday, hotline, returns, weeks, log, back_office, app
_WITH_MARKET = branches, market, lender, states, market_options
SCENARIOS = {each.__name__: each for each in (*_WITHOUT_MARKET, *_WITH_MARKET)}
