"""Two-sided laws for a case: what failures, repairs, contacts, waits and delays cost.

Each family takes a seed and yields its findings. A figure counts the customers gained per 1,000 in a year, of
whom about 100 leave, or else "points" of satisfied cases. "A / B" is the ratio of two such changes.
"""

import numpy as np

from tests.support.market.findings import BANK, Finding, gain, simulate
from tests.support.market.laws import DONE, SAME, compare, fixed, later

ALWAYS = 0.999  # a failure rate must be below 1
SATISFIED = "good_cases_fraction"
ERRAND = BANK | {
    "patience": fixed(600),
    "needs": {"errand": {"share": 1, "start": "v0"}},
    "outcomes": {"done": {"kind": "success"}},
    "staff": {"team1": 60},
}
"""A map without its steps, in which nobody has to queue. The visits are v0, v1 and so on."""
APP = {"channel": "app", "service_time": fixed(3)}


def steps(**touchpoints):
    return {"touchpoints": touchpoints}


def desk(team="team1", minutes=6, **more):
    return {"served_by": team, "service_time": fixed(minutes), **more}


def delay(to, days, accepted, **more):
    return [later(to, days)[0] | {"acceptable_wait": fixed(accepted, "days"), **more}]


def visit(teams, waits_min=()):
    """Return one visit to each of the teams, three days apart."""
    routes = [*(later(f"v{n}", 3) for n in range(1, len(teams))), DONE]
    return {
        "staff": dict.fromkeys(teams, 60),
        "queues": {f"v{n}": {"extra_wait": f"{wait} min"} for n, wait in enumerate(waits_min)},
        "touchpoints": {f"v{n}": desk(team, next=routes[n]) for n, team in enumerate(teams)},
    }


ONE_VISIT = visit(["team1"])


def fail(share=0.2, **then):
    """Return a visit that sometimes fails, and then leads to the first of the further steps."""
    route = {"if_failed": next(iter(then))} if then else {}
    return steps(v0=desk(failure_rate=share, next=DONE, **route), **then)


def repair(route):
    return fail(home={"next": route}, repair=desk(next=DONE))


def fail_repeatedly(times, share):
    """Return a visit after whose failure the customer comes back daily, in vain."""
    retries = {}
    for n in range(1, times):
        route = {"if_failed": f"home{n + 1}"} if n + 1 < times else {}
        retries |= {f"home{n}": {"next": later(f"try{n}")}, f"try{n}": desk(failure_rate=ALWAYS, **route)}
    return fail(share, **retries)


def count_customers(today, variants, seed, per_hour=2):
    return compare(ERRAND | {"arrivals": f"{per_hour} per hour"} | today, variants, seed)[1]


def simulate_cases(today, variants, seed):
    return simulate(ERRAND | {"arrivals": "10 per hour"} | today, variants, seed, days=40)


def count_points(today, variants, seed):
    run = simulate_cases(today, variants, seed)
    return {name: 100 * gain(run, name, SATISFIED) for name in variants}


def try_repairs(seed):
    """A fifth of the requests fail, and the bank does more or less about it."""
    prompt = {"never": fail(), "at once": fail(repair=desk(next=DONE)), "next day": repair(later("repair"))}
    others = {
        "fortnight": repair(delay("repair", 14, accepted=20)),
        "SMS": fail(home={"next": later("sms")}, sms={}),
        "thrice": fail_repeatedly(3, 0.2),
        "rule": steps(
            v0=desk(failure_rate=0.2, next=DONE, if_failed=later("repair")), repair=desk(next=DONE)
        ),
    }
    gains = count_customers(ONE_VISIT, prompt | others, seed)
    cost = {name: each / gains["never"] for name, each in gains.items()}
    yield Finding("failures that are never repaired", gains["never"], -90, -15)
    yield Finding("repaired at once / never", cost["at once"], 0.1, 0.45)
    yield Finding("repaired next day / never", cost["next day"], 0.25, 0.7)
    yield Finding("a day's wait for a repair / no repair", cost["next day"] - cost["at once"], 0.1, 0.45)
    yield Finding("repaired in a fortnight, as promised / never", cost["fortnight"], 0.25, 0.85)
    yield Finding("a return by a rule / by a step at home", cost["rule"] / cost["next day"], 0.9, 1.1)
    yield Finding("only an SMS / no repair", cost["SMS"], 0.85, 1.15)
    yield Finding("three failures / one", cost["thrice"], 1.5, 3.3)

    points = count_points(ONE_VISIT, prompt, seed)
    yield Finding("repaired at once / never, points", points["at once"] / points["never"], 0.05, 0.4)
    yield Finding("repaired next day / never, points", points["next day"] / points["never"], 0.25, 0.7)


def try_poor_repairs(seed):
    """Repairs come late, are a mere token, or fail so often that the harm exceeds 1."""
    days = {"on time": 4, "late": 6, "very late": 15}
    variants = {name: repair(delay("repair", each, accepted=5)) for name, each in days.items()} | {
        "never": fail(),
        "apology": fail(sorry=desk(minutes=1 / 3, meets_need=False)),
        "three": fail_repeatedly(3, 0.02),
        "six": fail_repeatedly(6, 0.02),
    }
    gains = count_customers(ONE_VISIT, variants, seed)
    cost = {name: each / gains["never"] for name, each in gains.items()}
    yield Finding("a very late repair / none", cost["very late"], 0.75, 1.05)
    yield Finding("a repair's lateness / no repair", cost["late"] - cost["on time"], 0.05, 0.5)
    yield Finding("an apology of 20 seconds / no repair", cost["apology"], 0.85, 1.1)
    yield Finding("six failures / three", gains["six"] / gains["three"], 1.3, 2.1)


def try_rescue(seed):
    """Staff help those for whom the app fails."""
    shaky = APP | {"failure_rate": 0.2, "next": DONE}
    rescue = steps(v0=shaky | {"if_failed": "help"}, help=desk(next=DONE)) | {"staff": ERRAND["staff"]}
    today = steps(v0=APP | {"next": DONE}) | {"staff": {}}
    gains = count_customers(today, {"rescue": rescue, "never": steps(v0=shaky)}, seed)
    yield Finding("an app's failure repaired by staff / never", gains["rescue"] / gains["never"], 0.05, 0.45)


def try_contacts(seed):
    """The same errand takes more contacts, with one team or several."""
    variants = {
        "two": visit(["team1"] * 2),
        "six": visit(["team1"] * 6),
        "six teams": visit([f"team{n}" for n in range(1, 7)]),
        "SMS": steps(v0=desk(next=later("sms", 2)), sms={"next": later("sms2", 2)}, sms2={"next": DONE}),
    }
    gains = count_customers(ONE_VISIT, variants, seed)
    yield Finding("a second visit", gains["two"], -25, -4)
    yield Finding("six visits / two", gains["six"] / gains["two"], 3, 8)
    yield Finding("six teams / one", gains["six teams"] / gains["six"], 0.85, 1.15)
    yield Finding("two status SMS", gains["SMS"], *SAME)

    points = count_points(ONE_VISIT, variants | {"two teams": visit(["team1", "team2"])}, seed)
    yield Finding("a second visit, points", points["two"], -8, 0)
    yield Finding("six visits, points", points["six"], -40, -10)
    yield Finding("six teams / one, points", points["six teams"] / points["six"], 0.85, 1.15)
    yield Finding("two teams instead of one, points", points["two teams"] - points["two"], -1, 1)
    yield Finding("two status SMS, points", points["SMS"], -1, 1)


def try_training_one_team(seed):
    trained = {"count": 60, "attentive_share": 1}
    variants = {"one": {"staff.team1": trained}, "both": {"staff.team1": trained, "staff.team2": trained}}
    gains = count_customers(visit(["team1", "team2"]), variants, seed)
    yield Finding("training one of two teams / both", gains["one"] / gains["both"], 0.4, 0.6)


def try_forms(seed):
    def fill_in(minutes):
        form = {"channel": "self-service", "service_time": fixed(minutes), "next": "counter"}
        return steps(v0=form, counter=desk(next=DONE))

    waits = {f"wait {minutes}": visit(["team1"], [minutes]) for minutes in (12, 30)}
    gains = count_customers(ONE_VISIT, {"short": fill_in(3), "long": fill_in(30), **waits}, seed)
    yield Finding("a form of 3 minutes", gains["short"], *SAME)
    yield Finding("a form of 30 minutes / a wait of 30", gains["long"] / gains["wait 30"], 0.15, 1)
    yield Finding("a form of 30 minutes / a wait of 12", gains["long"] / gains["wait 12"], 0.2, 2.5)


def try_four_waits(seed):
    """The long waits of four visits are removed one by one."""

    def remove(count):
        return visit(["team1"] * 4, [0] * count + [18] * (4 - count))

    gains = count_customers(remove(0), {f"{n} removed": remove(n) for n in range(1, 5)}, seed)
    first, second, _, last = np.diff([0, *gains.values()])
    yield Finding("removing the first of four waits / the second", first / second, 0.67, 1.5)
    yield Finding("removing the first of four waits / the last", first / last, 0.5, 2)


def try_delays(seed):
    """A loan takes three visits, between which customers accept ten days."""

    def lend(route, second_days=7, **more):
        return steps(
            v0=desk(next=route), v1=desk(next=delay("v2", second_days, 10)), v2=desk(next=DONE), **more
        )

    variants = {
        "one": lend(delay("v1", 14, 10)),
        "split": lend(delay("sms", 7, 5), sms={"next": delay("v1", 7, 5)}),
        "two": lend(delay("v1", 14, 10), second_days=14),
        "withdrawn": lend(delay("v1", 28, 10, patience=fixed(14, "days"))),
    }
    gains = count_customers(lend(delay("v1", 7, 10)), variants, seed)
    yield Finding("a delay split by a notice / whole", gains["split"] / gains["one"], 0.9, 1.1)
    yield Finding("two overdue delays / one", gains["two"] / gains["one"], 1.4, 2.2)
    yield Finding("withdrawn on day 14 / served on day 14", gains["withdrawn"] / gains["one"], 1.1, 2.2)


def try_progress_calls(seed):
    """The bank calls halfway through a fortnight's delay, with or without looking at the file first."""

    def keep_silent(accepted):
        return steps(v0=desk(next=delay("v1", 14, accepted)), v1=desk(next=DONE))

    def call(accepted, **before):
        return steps(
            v0=desk(next=delay(next(iter(before), "call"), 7, accepted / 2)),
            **before,
            call=desk(minutes=2, channel="phone", next=delay("v1", 7, accepted / 2)),
            v1=desk(next=DONE),
        )

    file = {"lane": "back", "service_time": fixed(1), "next": "call"}
    kinds = {"a progress call": {}, "back-office work and a call": {"file": file}}
    variants = {"late": keep_silent(10)}
    for kind, before in kinds.items():
        variants |= {kind: call(20, **before), f"late, {kind}": call(10, **before)}
    gains = count_customers(keep_silent(20), variants, seed)
    for kind in kinds:
        yield Finding(
            f"an overdue delay with {kind} / without", gains[f"late, {kind}"] / gains["late"], 0.85, 1.1
        )
        yield Finding(f"a timely case with {kind}", gains[kind], *SAME)


def try_delays_after_failures(seed):
    """A fortnight's delay becomes overdue, in a case that has or has not failed before it.

    The failure is an app's, whose harm is too small for lost forgiveness to pass for the cost of the delay.
    """

    def meet(accepted, failure_rate):
        """Everybody waits for the meeting."""
        first = APP | {"failure_rate": failure_rate, "next": "home", "if_failed": "home"}
        return steps(v0=first, home={"next": delay("v1", 14, accepted)}, v1=desk(next=DONE))

    def write(accepted, failure_rate):
        """If the app can fail, only its victims wait for the letter, which repairs nothing."""
        routes = {"failure_rate": failure_rate, "next": DONE, "if_failed": "home"}
        first = APP | (routes if failure_rate else {"next": "home"})
        return steps(v0=first, home={"next": delay("letter", 14, accepted)}, letter={}) | {"staff": {}}

    for kind, build in {"a planned delay": meet, "a delay without a repair": write}.items():
        variants = {"late": build(10, 0), "failed": build(20, ALWAYS), "both": build(10, ALWAYS)}
        gains = count_customers(build(20, 0), variants, seed, per_hour=1)
        yield Finding(
            f"{kind}, after a failure / alone", (gains["both"] - gains["failed"]) / gains["late"], 0.7, 1.3
        )


def try_good_mortgage(seed):
    """Five planned contacts, all on time, satisfy most customers, despite their three weeks."""
    mortgage = steps(
        v0={"channel": "app", "service_time": "10 min", "next": delay("advice", 2, 7)},
        advice=desk("advisers", 40, moment_of_truth=True, next=delay("papers", 5, 14)),
        papers=desk("agents", 8, next=delay("decision", 7, 14)),
        decision=desk("advisers", 8, moment_of_truth=True, next=delay("signing", 7, 14)),
        signing=desk("notaries", 30, next=DONE),
    )
    mortgage["staff"] = dict.fromkeys(("advisers", "agents", "notaries"), 60)
    mortgage["queues"] = {name: {"extra_wait": "2 min"} for name in ("advice", "papers", "signing")}
    today = simulate_cases(mortgage, {}, seed)["Today"]
    yield Finding("a good mortgage, % satisfied", 100 * today[SATISFIED], 65, 80)


def try_six_calls(seed):
    """Missing documents spoil the bundled mortgage, also if they are written as failed checks."""
    rules = ("incomplete", "incomplete_self_employed")
    complete = {f"touchpoints.file_check.next.{rule}.probability": 0 for rule in rules}
    staffed = complete | {"staff.advisers.count": 8, "staff.agents.count": 4}
    failing = staffed | {"touchpoints.recheck.next.still_incomplete.probability": 0}
    for step, share in {"file_check": 0.646, "recheck": 0.415}.items():
        failing |= {
            f"touchpoints.{step}.failure_rate": share,
            f"touchpoints.{step}.if_failed": "missing_call",
        }
    variants = {"complete": complete, "failing": failing, "staffed": staffed}
    run = simulate("six-calls", variants, seed, days=60)
    satisfied = {name: 100 * run[name][SATISFIED] for name in run}
    yield Finding("six-calls, % satisfied", satisfied["Today"], 30, 60)
    yield Finding("complete documents, points", satisfied["complete"] - satisfied["Today"], 15, 35)
    yield Finding("six-calls with failed checks, % satisfied", satisfied["failing"], 30, 60)
    yield Finding("no failed checks, points", satisfied["staffed"] - satisfied["failing"], 15, 45)


def try_single_visits(seed):
    """The rules for cases leave the README's branch of single visits as it is."""
    branch = steps(
        counter={"served_by": "tellers", "service_time": "5 min", "next": {"advice": "20%", "leave": "80%"}},
        advice={"served_by": "advisers", "service_time": "15 min"},
    )
    branch |= BANK | {"arrivals": "20 per hour", "patience": "20 min", "staff": {"tellers": 2, "advisers": 2}}
    run = simulate(branch, {"help": {"staff.advisers.serves": ["advice", "counter"]}}, seed, days=100)
    yield Finding("single visits, % satisfied", 100 * run["Today"][SATISFIED], 73, 77)
    yield Finding("advisers help at the counter, points", 100 * gain(run, "help", SATISFIED), 6.5, 9.5)
