"""Small maps for the laws of "need met", whose cases begin at the first of their steps."""

KINDS = {"done": {"kind": "success"}, "gone": {"kind": "loss"}}
DONE, GONE = ({"to": "leave", "outcome": name} for name in KINDS)


def staffed(time, team="tellers", **keys):
    return {"served_by": team, "service_time": time} | keys


def app(time="3 min", **keys):
    return {"channel": "app", "service_time": time} | keys


def later(to, days=1, **keys):
    return {"to": to, "after": f"{days} days"} | keys


def half(to):
    return {to: 0.5, "leave": 0.5}


COUNTER, ADVICE = staffed("4 min"), staffed("15 min", "advisers")
RECEPTION = staffed("1 min", "receptionists")
GREETER = staffed("30 s", "greeters", kano="attractive")
SIGN = {"service_time": "90 s"}
KIOSK = {"channel": "self-service", "service_time": "2 min"}
FORK = {"advice": 0.2, "leave": 0.8}


def bank(tellers=4, arrivals="4 per hour", settings=(), **steps):
    teams = sorted({step["served_by"] for step in steps.values() if "served_by" in step})
    return {
        "journey": "Branch",
        "currency": "EUR",
        "assumed": [],
        "arrivals": arrivals,
        "margin_per_year": 300,
        "needs": {"errand": {"share": 1, "start": next(iter(steps))}},
        "staff": {team: {"count": tellers if team == "tellers" else 4} for team in teams},
        "touchpoints": steps,
        **dict(settings),
    }


def busy(first=(), to="counter", tellers=1, **steps):
    """Return a crowded counter behind a first step, which is a door unless it is given."""
    return bank(
        tellers, "10 per hour", **{"first": dict(first, next=to), "counter": staffed("5 min")} | steps
    )


def crowd(first):
    """Return the same with named outcomes."""
    counter = staffed("5 min", next=[DONE])
    return bank(1, "10 per hour", {"outcomes": KINDS}, first=first, counter=counter)


def shop(look, share):
    """Return a map in which some only look, and end as a loss."""
    look = look | {"next": [GONE | {"probability": share}, {"to": "counter"}]}
    return bank(settings={"outcomes": KINDS}, look=look, counter=COUNTER | {"next": [DONE]})


def failing(route="leave", usual="leave", settings=(), **steps):
    """Return a counter that fails 30%, with the routes after a failure and after a success."""
    counter = COUNTER | {"failure_rate": 0.3, "if_failed": route, "next": usual}
    return bank(settings=settings, counter=counter, **steps)


def application(failure_rate=0.0, days=14, *, has_talk=False, **waits):
    """Return a form in an app, followed by one or two overdue delays."""

    def wait(to):
        return later(to, days, acceptable_wait="5-12 days", **waits)

    steps = {"apply": app(failure_rate=failure_rate, next=wait("talk" if has_talk else "collect"))}
    if has_talk:
        steps["talk"] = staffed("10 min", next=wait("collect"))
    steps["collect"] = staffed("5 min", next=[DONE] if waits else "leave")
    return bank(3, "8 per day", {"outcomes": KINDS} if waits else {}, **steps)


def compare(today, new, **settings):
    """Return a scenario whose option "New" replaces one map with another."""
    changes = {key: value for key, value in new.items() if value != today.get(key)}
    options = {"Today": {}, "New": {"set": changes}}
    return {"scenario": "Law", "journey": today, "options": options, **settings}
