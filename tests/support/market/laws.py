"""Random maps, each compared with rewritten versions of itself, for the laws from a visit to churn.

Each family draws one map and returns its findings by law and variant. Unless a law says otherwise, a finding
is the number of customers gained per 1,000 in a year, of whom about 100 leave.
"""

from math import hypot, inf, log1p

from tests.support.market.findings import simulate

CHURN = 0.1
SAME, NO_GAIN = (-4, 4), (-inf, 4)
LAWS = {
    "split wait": SAME,
    "split service": SAME,
    "split self-service": SAME,
    "split delay": SAME,
    "screen or SMS": SAME,
    "trivial staffed step": NO_GAIN,
    "longer wait": NO_GAIN,
    "longer delay": NO_GAIN,
    "more failures": NO_GAIN,
    "more contacts": NO_GAIN,
    "postponed ending": SAME,
    "real harm": (-inf, -4),
    "small score": (-0.03, 0.2),  # the effect of a score of -0.05, divided by that of -0.6
    "symmetry": SAME,  # the sum of the effects of -0.05 and 0.05
    "blame": (0.5, 2),  # the loss from failures of the product, divided by that from failures of the staff
    "reversal": (0.6, 1.67),  # the loss from a change, divided by the gain from undoing it
    "letter or none": SAME,
    "letter or none, satisfied": (-2, 2),  # points of satisfied visits
    "entered churn": (0.9, 1.1),  # divided by the entry
    "entered share": (0.85, 1.15),  # likewise
    "public complaints": (0, 10),  # per 100 to the bank
}


def fixed(amount, unit="min"):
    return {"constant": f"{amount:g} {unit}"}


SECOND = fixed(1, "s")
SCREEN = {"service_time": SECOND, "channel": "self-service"}
HOSTS = {"staff.hosts": {"count": 5, "attentive_share": 1}}
NOD = {"served_by": "hosts", "service_time": SECOND}
DONE = [{"to": "leave", "outcome": "done"}]


def points(**changes):
    """Spell changes to touchpoints as paths, with __ for a dot."""
    return {"touchpoints." + key.replace("__", "."): value for key, value in changes.items()}


def later(touchpoint, days=1):
    return [{"to": touchpoint, "after": f"{days:g} days"}]


def burden(days, repeats):
    """Return what a case's days and repeat contacts cost together, by the default parameters."""
    return hypot(0.06 * log1p(days), 0.07 * repeats)


def compare(journey, variants, seed, behaviour=(), replications=2):
    """Return the run of a map with its variants, and the customers that each gains."""
    run = simulate(
        {"journey": "Random", "currency": "EUR", "margin_per_year": 300, **journey},
        variants,
        seed,
        replications=replications,
        start_date="2027-01-04",  # as when the manual's figures were measured
        behaviour={"set": {"churn.annual_rate": CHURN, **dict(behaviour)}},
        market={"customers": 1000, "months": 12},
    )
    return run, {name: run[name]["customers_end"] - run["Today"]["customers_end"] for name in variants}


def try_branch(draw, seed):
    """Rewrite a visit to a desk and a counter, with a long wait before the first."""
    wait, service, fails = draw.randint(9, 16), draw.randint(4, 8), draw.choice([0, 0.05, 0.15])
    kind = {"kano": draw.choice(["linear", "must_be"]), "moment_of_truth": draw.random() < 0.5}
    part = draw.uniform(0.3, 0.7)
    journey = {
        "arrivals": f"{draw.uniform(3, 6):.1f} per hour",
        "needs": {"errand": {"share": 1, "start": "desk"}},
        "staff": {"clerks": 5, "tellers": {"count": 5, "attentive_share": draw.choice([0.65, 0.8, 0.95])}},
        "queues": {
            "desk": {"extra_wait": f"{wait} min", "patience": "none"},
            "counter": {"patience": "none"},
        },
        "touchpoints": {
            "desk": {"served_by": "clerks", "service_time": "2 min", "next": "counter"},
            "counter": {
                "served_by": "tellers",
                "service_time": fixed(service),
                "failure_rate": fails,
                **kind,
            },
        },
    }

    def waits(first, second):
        return {"queues.desk.extra_wait": f"{first:g} min", "queues.counter.extra_wait": f"{second:g} min"}

    def then(step):
        return points(counter__next="extra", counter__if_failed="extra", extra=step)

    def halve(route, **rest):
        half = fixed(service / 2)
        return points(
            counter__service_time=half, counter__next=route, rest={"service_time": half, **kind, **rest}
        )

    back_office = {"lane": "back", "service_time": fixed(wait * (1 - part))}
    call = {"served_by": "hosts", "service_time": "1 min"}
    glances = {
        "arrivals.volume_factor": 2,
        "needs.errand.share": 0.5,
        "needs.look": {"share": 0.5, "start": "look"},
    }
    variants = {
        "split wait: two queues": waits(wait * part, wait * (1 - part)),
        "split wait: queue and back office": waits(wait * part, 0) | then(back_office),
        "split service: same employee": halve([{"to": "rest", "keep_server": True}], blame="staff"),
        "split service: same team": halve("rest", served_by="tellers"),
        "screen or SMS: goodbye": then(SCREEN),
        "screen or SMS: charming goodbye": then(SCREEN | {"kano": "attractive", "moment_of_truth": True}),
        "screen or SMS: after a visit": points(counter__next=later("sms"), sms={}),
        "trivial staffed step: nod": HOSTS | then(NOD),
        "trivial staffed step: charming nod": HOSTS | then(NOD | {"kano": "attractive"}),
        "longer wait: in two parts": waits(wait * 0.6, wait * 0.6),
        "real harm: double wait": waits(wait * 2, 0),
        "more failures: counter": points(counter__failure_rate=fails + 0.05),
        "more failures: with a retry": points(desk__failure_rate=0.2, desk__if_failed="counter"),
        "more contacts: courtesy call": HOSTS | points(counter__next=later("call"), call=call),
        "more contacts: call beforehand": HOSTS
        | {"needs.errand.start": "call"}
        | points(call=call | {"next": later("desk")}),
        "postponed ending: SMS": points(counter__next=later("sms", 400), sms={}),
    }
    run, gains = compare(journey, variants, seed)
    # This variant alone has other visits than the baseline, and so needs more replications.
    checks = {"more contacts: balance checks": glances | points(look=SCREEN)}
    gains |= compare(journey, checks, seed, replications=4)[1]
    return gains | {
        "entered churn: branch": run["Today"]["churn_per_year"] / CHURN,
        "public complaints: branch": 100 * run["Today"]["public_complaints"] / run["Today"]["complaints"],
    }


def try_app(draw, seed):
    """Rewrite an app that sometimes fails, beside a counter that many abandon."""
    minutes, fails = draw.randint(2, 8), draw.uniform(0.05, 0.2)
    page = {"channel": "app", "kano": draw.choice(["linear", "must_be"]), "service_time": fixed(minutes / 2)}
    journey = {
        "arrivals": f"{draw.uniform(8, 10):.1f} per hour",
        "patience": f"{draw.randint(5, 20)} min",
        "needs": {"pay": {"share": 0.5, "start": "form"}, "cash": {"share": 0.5, "start": "counter"}},
        "staff": {"tellers": 1},
        "touchpoints": {
            "form": page | {"service_time": fixed(minutes), "failure_rate": fails},
            "counter": {"served_by": "tellers", "service_time": f"{draw.randint(6, 12)} min"},
        },
    }
    halved = points(form__service_time=fixed(minutes / 2), page=page | {"next": "form"})
    variants = {
        "split self-service: two pages": halved | {"needs.pay.start": "page"},
        "screen or SMS: error page": points(form__if_failed="sorry", sorry=SCREEN | {"meets_need": False}),
        "screen or SMS: for those who abandon": points(
            counter__if_abandoned="sorry", sorry=SCREEN | {"meets_need": False}
        ),
        "screen or SMS: ticket": {"needs.cash.start": "ticket"} | points(ticket=SCREEN | {"next": "counter"}),
        "trivial staffed step: after the app": HOSTS | points(form__next="nod", nod=NOD),
        "more failures: app": points(form__failure_rate=fails + 0.05),
        "longer wait: slower teller": points(counter__service_time="15 min"),
    }
    return compare(journey, variants, seed)[1]


def try_case(draw, seed):
    """Rewrite a loan of two meetings with an overdue delay between them, beside cash errands."""
    days, share = draw.choice([14, 28]), draw.choice([0.25, 0.5])
    accepted, score = days / draw.uniform(1.05, 1.6), draw.choice([-0.1, -0.3, -0.6])

    def wait(to, length=days, acceptable=None, **more):
        return [later(to, length)[0] | {"acceptable_wait": acceptable or fixed(accepted, "days"), **more}]

    def halve(acceptable):
        return points(
            talk__next=wait("sms", days / 2, acceptable), sms={"next": wait("sign", days / 2, acceptable)}
        )

    def varying(median):
        return {"lognormal": {"median": f"{median:g} days", "sigma": 0.5}}

    signing = {"served_by": "advisers", "service_time": "10 min", "next": DONE}
    journey = {
        "arrivals": "3 per hour",
        "needs": {
            "loan": {"share": share, "start": "talk"},
            "cash": {"share": 1 - share, "start": "counter"},
        },
        "staff": {"advisers": {"count": 5, "attentive_share": draw.choice([0.8, 0.95])}, "tellers": 5},
        "outcomes": {"done": {"kind": "success"}},
        "touchpoints": {
            "talk": {"served_by": "advisers", "service_time": "20 min", "next": wait("sign")},
            "sign": signing,
            "counter": {"served_by": "tellers", "service_time": "3 min"},
        },
    }
    file, notice = {"lane": "back", "without_customer": True, "service_time": SECOND}, {"next": DONE}
    by_post, enquiries = (
        points(sign__next="file") | {"outcomes.done.score": score},
        {"to": "counter", "per_week": [0.5]},
    )
    variants = {
        "split delay: by an SMS": halve(fixed(accepted / 2, "days")),
        "screen or SMS: after a case": points(sign__next=later("sms"), sms=notice),
        "screen or SMS: check-in": points(talk__next=wait("hello"), hello=SCREEN | {"next": "sign"}),
        "postponed ending: last letter": points(sign__next=later("sms", 400), sms=notice),
        "longer delay: 400 days": points(talk__next=wait("sign", 400)),
        "longer delay: withdrawals": points(talk__next=wait("sign", days * 4, patience=f"{days * 2} days")),
        "real harm: triple delay": points(talk__next=wait("sign", days * 3)),
        "more contacts: status calls": points(talk__next=wait("sign", status_enquiries=enquiries)),
        "more contacts: second signing": points(sign__next=later("again"), again=signing),
        "more failures: before the delay": points(talk__failure_rate=0.1),
        "letter": by_post | points(file=file | {"next": "letter"}, letter=notice),
        "no letter": by_post | points(file=file | notice),
        "whole": points(talk__next=wait("sign", days, varying(accepted))),
        "halves": halve(varying(accepted / 2)),
    }
    run, gains = compare(journey, variants, seed)
    satisfied = run["letter"]["good_visits_fraction"] - run["no letter"]["good_visits_fraction"]
    differences = {
        "letter or none: case": gains.pop("letter") - gains.pop("no letter"),
        "letter or none, satisfied: case": 100 * satisfied,
        "split delay: customers differ": gains.pop("halves") - gains.pop("whole"),
        "longer delay: never answering": gains["longer delay: 400 days"] - gains["real harm: triple delay"],
        "entered churn: case": run["Today"]["churn_per_year"] / CHURN,
    }
    return gains | differences


def try_sizes(draw, seed):
    """Compare the sizes of effects at a good counter."""
    attentive, wait, share = draw.choice([0.85, 0.95, 1]), draw.randint(8, 10), draw.uniform(0.2, 0.6)
    arrivals = f"{draw.uniform(3, 6):.1f} per hour"

    def counter(minutes):
        return {
            "arrivals": arrivals,
            "staff": {"tellers": {"count": 4, "attentive_share": attentive}},
            "queues": {"counter": {"extra_wait": f"{minutes} min", "patience": "none"}},
            "outcomes": {"done": {"kind": "success"}},
            "touchpoints": {"counter": {"served_by": "tellers", "service_time": "4 min", "next": DONE}},
        }

    scores = {"annoying": -0.05, "pleasing": 0.05, "bad": -0.6}
    variants = {name: {"outcomes.done.score": score} for name, score in scores.items()}
    variants |= {who: points(counter__failure_rate=0.15, counter__blame=who) for who in ("staff", "product")}
    _, gains = compare(counter(2), variants | {"there": {"queues.counter.extra_wait": f"{wait} min"}}, seed)
    gains |= compare(counter(wait), {"back": {"queues.counter.extra_wait": "2 min"}}, seed)[1]
    run, _ = compare(counter(wait), {}, seed, {"churn.for_service": share})
    lost = {reason: metrics["lost"].mean for reason, metrics in run.baseline.by("reason").items()}
    return {
        "small score: outcome": gains["annoying"] / gains["bad"],
        "symmetry: outcome": gains["annoying"] + gains["pleasing"],
        "real harm: bad outcome": gains["bad"],
        "blame: failures": gains["product"] / gains["staff"],
        "reversal: wait": -gains["there"] / gains["back"],
        "entered share: service": (lost["waiting"] + lost["indifferent_staff"]) / sum(lost.values()) / share,
    }
