"""Seeded random banks with several branches, segments, appointments, closures and open cases."""

import json
from random import Random

from journeysim.market.settings import MarketOption
from journeysim.scenario.loading.scenario_loader import parse_scenario
from tests.support.branch.days import changed

MONTHS = 3
FILE = {"lane": "back", "without_customer": True}
STEPS = ("apply", "check", "post", "sign")


def draw_map(random):
    """Return a branch that is open twice a week, whose cases pass files, dated delays and open ones."""
    paid = [{"to": "leave", "outcome": "paid"}]
    waits = {"patience": {"exponential": {"mean": "90 days"}}, "acceptable_wait": "10 days"}
    deadline = {"deadline": {"after": "45 days", "outcome": "expired", "from": "check"}}
    young = random.choice([0.3, 0.7])
    return {
        "journey": "Loans",
        "hours": {"mon": "09:00-17:00", "thu": "09:00-13:00"},
        "arrivals": {"per_hour": random.uniform(1, 2), "appointments": {"every": "2 h", "taken": 0.5}},
        "margin_per_year": 200,
        "segments": {"young": {"share": young}, "old": {"share": 1 - young, "patience": "20 min"}},
        "needs": {
            "loan": {"share": 0.5, "start": "apply", "promised_within": "20 days", **deadline},
            "card": {"share": 0.5, "start": "apply"},
        },
        "outcomes": {"paid": {"kind": "success", "value": 100}, "expired": {"kind": "loss"}},
        "staff": {"agents": 2, "clerks": 1},
        "touchpoints": {
            "apply": {
                "served_by": "agents",
                "service_time": "12 min",
                "failure_rate": 0.1,
                "if_failed": [{"to": "apply", "after": "2 days", "when": {"failed_before": False}}, "leave"],
                "next": [
                    {"to": "check", "when": {"need": "loan"}, **waits},
                    {"to": "sign", "after": f"{random.randint(5, 40)} days", **waits},
                ],
            },
            "check": FILE
            | {
                "served_by": "clerks",
                "service_time": f"{random.randint(30, 80)} min",
                "starting_backlog": 12,
                "next": "post",
            },
            "post": FILE | {"service_time": "6 days", "next": [{"to": "sign", "after": "9 days"}]},
            "sign": {"served_by": "agents", "service_time": "8 min", "next": paid},
        },
    }


def rename_steps(journey):
    """Return the same map with other names for all of its steps."""
    text = json.dumps(journey)
    for step in STEPS:
        text = text.replace(f'"{step}"', f'"{step} 2"')
    return json.loads(text)


def draw_bank(seed, names):
    """Return some options of a bank of three branches, after its baseline."""
    random = Random(seed)
    journey = draw_map(random)
    branches = {name: {"customers": random.randint(100, 200)} for name in "ABC"}
    branches["C"]["journey"] = changed(rename_steps(journey), {"arrivals.per_hour": 1})
    closing = f"2027-0{random.randint(1, 2)}-{random.randint(10, 28)}..2035-12-31"
    renamed = {
        f"branches.{branch}.{key}": rename_steps(journey)[key]
        for branch in "AB"
        for key in ("touchpoints", "needs")
    }
    options = {
        "Today": {},
        "Shut": {
            "branches.A.arrivals": {"per_hour": 1, "volume_factor": 0},
        },
        "Shut later": {f"branches.B.hours.{closing}": "closed"},
        "Cleared": {"branches.A.touchpoints.check.starting_backlog": 2},
        "Piled up": {"branches.A.touchpoints.check.starting_backlog": 40},
        "Renamed": renamed,
    }
    data = {
        "scenario": "Loans",
        "start_date": "2027-01-01",
        "parameter_sampling": "central",
        "journey": journey,
        "market": {"months": MONTHS, "warm_up_months": 1, "branches": branches},
        "options": {name: {"set": options[name]} for name in ("Today", *names)},
    }
    scenario = parse_scenario(json.dumps(data))
    return [MarketOption(each.name, each.market, each.behaviour) for each in scenario.options]
