"""Two-sided laws for the price of harm, which must not depend on how the same bank is written down.

Each family takes a seed and yields its findings. "A / B" is the ratio of the customers that two changes gain
or lose in a year.
"""

import json
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory

import polars as pl

from tests.support.market.findings import (
    BANK,
    Finding,
    gain,
    gain_directly,
    list_monthly_churn,
    simulate_market,
)
from tests.support.market.laws import CHURN, fixed, points

ENTERED = {"churn.annual_rate": CHURN}
CHURNS = {"sampled churn": {}, "entered churn": ENTERED}
UNCHANGED, MATCHED = (0.8, 1.2), (0.9, 1.1)
DILUTED = (0.7, 1.3)  # attitude is an average, so other staffed needs dilute a gain somewhat
STUDY = (1.4, 2.54)  # the call centre's 95% confidence interval in docs/explanation/evidence.md
COUNTER = {"served_by": "tellers", "service_time": "8 min"}
TRAINING = {"staff.tellers.attentive_share": 1}


def build_map(per_hour, **parts):
    """Return a map that is open for 2,080 hours a year."""
    return BANK | {"arrivals": f"{per_hour:g} per hour", **parts}


def build_counter(wait_min, per_hour=4, **step):
    queues = {"counter": {"extra_wait": f"{wait_min} min", "patience": "none"}}
    return build_map(per_hour, staff={"tellers": 5}, queues=queues, touchpoints={"counter": COUNTER | step})


def use_app(minutes=1, failure_rate=0):
    return {"channel": "app", "service_time": f"{minutes} min", "failure_rate": failure_rate}


def wait(minutes):
    return {"queues.counter.extra_wait": f"{minutes} min"}


VILLAGE = build_map(4, patience="15 min", staff={"tellers": 1}, touchpoints={"counter": COUNTER})
"""One teller, whom about 15% of the visitors abandon. Uses and calls a year are those of 1,500 customers."""


def add_need(per_hour, step, **staff):
    """Return the village with a second need, which no variant touches."""
    share = 4 / (4 + per_hour)
    return VILLAGE | build_map(
        4 + per_hour,
        needs={"cash": {"share": share, "start": "counter"}, "more": {"share": 1 - share, "start": "more"}},
        staff=VILLAGE["staff"] | staff,
        touchpoints={"counter": COUNTER, "more": step},
    )


def add_calls(per_hour, attentive_share):
    call = {"channel": "phone", "served_by": "agents", "service_time": "4 min"}
    return add_need(per_hour, call, agents={"count": 6, "attentive_share": attentive_share})


VILLAGES = {
    "nothing": VILLAGE,
    "28 app uses": add_need(20, use_app()),
    "200 app uses": add_need(144, use_app()),
    "28 app uses with 2% failures": add_need(20, use_app(failure_rate=0.02)),
    "11 usual calls": add_calls(8, 0.8),
    "11 good calls": add_calls(8, 1),
    "33 good calls": add_calls(24, 1),
}
"""The village, by what its map lists beside the counter."""


@cache
def add_teller(seed, churn, beside="nothing", customers=1500):
    """Return the customers and the NPV that an unpaid second teller gains."""
    variants = {"teller": {"staff.tellers.count": 2}}
    run = simulate_market(VILLAGES[beside], variants, seed, CHURNS[churn], customers=customers, npv=True)
    return {"gain": gain(run, "teller"), "NPV": gain(run, "teller", "npv_3_years")}


def compare_tellers(seed, churn, beside, band, measures=("gain", "NPV")):
    alone, both = add_teller(seed, churn), add_teller(seed, churn, beside)
    for name in measures:
        yield Finding(f"a teller's {name} beside {beside} / alone, {churn}", both[name] / alone[name], *band)


def try_listing_an_app(seed):
    for churn in CHURNS:
        yield from compare_tellers(seed, churn, "28 app uses", UNCHANGED)


def try_listing_a_busy_or_faulty_app(seed):
    for churn in CHURNS:
        for app in ("200 app uses", "28 app uses with 2% failures"):
            yield from compare_tellers(seed, churn, app, UNCHANGED)


def try_listing_calls(seed):
    for churn in CHURNS:
        for calls in ("11 good calls", "11 usual calls"):
            yield from compare_tellers(seed, churn, calls, DILUTED, ["gain"])


def try_service_beside_calls(seed):
    """Calls must neither absorb failures at the counter nor hide the tellers' manner."""
    changes = {"failures": points(counter__failure_rate=0.2), "training": TRAINING}

    @cache
    def measure(change, beside):
        journey = VILLAGES[beside] | {
            "patience": "900 min",
            "staff": VILLAGES[beside]["staff"] | {"tellers": 4},
        }
        return gain_directly(
            simulate_market(journey, {change: changes[change]}, seed, customers=1500), change
        )

    for change, calls in (
        ("failures", "33 good calls"),
        ("training", "11 usual calls"),
        ("training", "11 good calls"),
    ):
        ratio = measure(change, calls) / measure(change, "nothing")
        yield Finding(f"{change} beside {calls} / alone", ratio, *DILUTED)


def try_more_customers(seed):
    """The same visits are spread over more customers."""
    for churn in CHURNS:
        few, many = add_teller(seed, churn), add_teller(seed, churn, customers=6000)
        for name in few:
            yield Finding(
                f"a teller's {name}, 6,000 customers / 1,500, {churn}", many[name] / few[name], 1 / 1.5, 2
            )
    few, many = add_teller(seed, "entered churn"), add_teller(seed, "entered churn", customers=20000)
    yield Finding("a teller's NPV, 20,000 customers / 1,500", many["NPV"] / few["NPV"], 1 / 2.5, 2.5)


def try_listing_branches(seed):
    def speed_up(**others):
        market = {"branches": {"Slow": {"customers": 1000}, **others}}
        variants = {"quick": {"branches.Slow.queues.counter.extra_wait": "2 min"}}
        return gain(simulate_market(build_counter(20), variants, seed, market=market), "quick")

    with TemporaryDirectory() as folder:
        file = Path(folder, "quick.yaml")
        file.write_text(json.dumps(build_counter(2)), encoding="utf-8")
        beside = speed_up(Quick={"customers": 1000, "count": 4, "journey": str(file)})
    yield Finding("a shorter wait beside four quick branches / alone", beside / speed_up(), *UNCHANGED)


def try_reversal(seed):
    there = gain(simulate_market(build_counter(2), {"slow": wait(20)}, seed), "slow")
    back = gain(simulate_market(build_counter(20), {"quick": wait(2)}, seed), "quick")
    yield Finding("a wait of 20 minutes instead of 2 / the reverse", -there / back, 1 / 1.5, 1.5)


def try_twice_the_failures(seed):
    variants = {f"{share:.0%}": points(counter__failure_rate=share) for share in (0.05, 0.1, 0.2, 0.4)}
    run = simulate_market(build_counter(2), variants, seed)
    for once, twice in (("5%", "10%"), ("20%", "40%")):
        yield Finding(f"{twice} failures / {once}", gain(run, twice) / gain(run, once), 1.6, 2.2)


def try_weights_of_failures(seed):
    """A step that failed one time in ten is mended."""

    def mend(journey, importance=1):
        needs = {"needs": {"errand": {"share": 1, "start": "counter", "importance": importance}}}
        variants = {"mended": points(counter__failure_rate=0)}
        return gain_directly(
            simulate_market(journey | needs, variants, seed, ENTERED, customers=2000), "mended"
        )

    common, rare = (build_counter(0.1, per_hour, failure_rate=0.1) for per_hour in (1, 0.2))
    app = build_map(1, touchpoints={"counter": use_app(2, failure_rate=0.1)})
    plain = mend(common)
    yield Finding("importance 3 / 1", mend(common, 3) / plain, 2.2, 3.3)
    yield Finding("importance 10 / 5", mend(rare, 10) / mend(rare, 5), 1.3, 2.1)
    yield Finding("a failure in the app / at the counter", mend(app) / plain, 0.15, 0.5)


def try_faultless_app(seed):
    today = simulate_market(build_map(17, touchpoints={"pay": use_app()}), {}, seed)["Today"]
    yield Finding("a faultless app, complaints per 1,000", today["complaints"], 0, 10)
    yield Finding("a faultless app, bad stories per 1,000", today["bad_stories"], 0, 10)


def try_failing_app(seed):
    """TSB lost about 0.8 more customers per 100 after its outage, whose length and extent are assumed."""
    quiet, busy = (build_map(each, touchpoints={"app": use_app(2, failure_rate=0.01)}) for each in (15, 48))
    run = simulate_market(busy, {"mended": points(app__failure_rate=0)}, seed, ENTERED, customers=500)
    yield Finding(
        "1% failures in 200 uses, leavers per 100", -100 * gain(run, "mended", "lost") / 500, 0.3, 2
    )

    variants = {"outage": points(app__failure_rate=0.5)}
    settings = {"period": {"from": "2027-04-20", "until": "2027-05-31"}, "market": {"churn_per_year": 0.02}}
    for uses, journey, customers in ((31, quiet, 1000), (200, busy, 500)):
        run = simulate_market(journey, variants, seed, customers=customers, **settings)
        leavers = 100 * gain(run, "outage", "lost") / customers
        yield Finding(f"six weeks' outage at {uses} uses a year, leavers per 100", leavers, 0.27, 2.4)


def try_fading(seed):
    """Three bad months cost customers, but hardly any in the second year after them."""
    settings = {"months": 27, "period": {"from": "2027-01-01", "until": "2027-03-31"}}
    for visits, customers in ((8.3, 1000), (1.4, 6000)):
        run = simulate_market(build_counter(2), {"slow": wait(20)}, seed, customers=customers, **settings)
        extra = list_monthly_churn(run, "slow") - list_monthly_churn(run)
        ratio = extra[15:].sum() / extra[:15].sum()
        yield Finding(f"late losses / early ones, {visits} visits a year", ratio, -0.1, 0.15)


def try_entered_figures(seed):
    maps = {"quick": build_counter(2), "slow": build_counter(20), "rarely visited": build_counter(8, 0.5)}
    for name, churn in {"quick": 0.1, "slow": 0.03, "rarely visited": 0.15}.items():
        today = simulate_market(maps[name], {}, seed, {"churn.annual_rate": churn})["Today"]
        yield Finding(f"churn / entered, {name} branch", today["churn_per_year"] / churn, *MATCHED)
    for name, share in {"quick": 0.6, "slow": 0.25}.items():
        run = simulate_market(maps[name], {}, seed, {"churn.for_service": share})
        lost = {reason: metrics["lost"].mean for reason, metrics in run.baseline.by("reason").items()}
        reached = (lost["waiting"] + lost["indifferent_staff"]) / sum(lost.values())
        yield Finding(f"share due to service / entered, {name} branch", reached / share, 0.85, 1.15)
    for ratio in (1.03, 1.1):
        behaviour = ENTERED | {"churn.hazard_ratio_per_minute": ratio}
        run = simulate_market(VILLAGE | {"patience": "40 min"}, {}, seed, behaviour)
        reached = run.metrics.filter(metric="hazard_ratio_per_minute")["value"].mean()
        yield Finding(
            f"excess hazard per minute / entered, at {ratio}", (reached - 1) / (ratio - 1), *MATCHED
        )


def try_changing_nothing(seed):
    """For three years, the bank keeps its size and its entered churn, whatever its channels."""
    maps = {
        "branch": VILLAGE,
        "app": build_map(20, touchpoints={"pay": use_app(failure_rate=0.02)}),
        "app and branch": VILLAGES["28 app uses"],
    }
    for name, journey in maps.items():
        runs = {
            churn: simulate_market(journey, {}, seed, behaviour, customers=1500, months=36)
            for churn, behaviour in CHURNS.items()
        }
        for churn, run in runs.items():
            size = run["Today"]["customers_end"] / 1500
            yield Finding(f"final size / initial, {name}, {churn}", size, 0.95, 1.05)
        annual = 1 - (1 - list_monthly_churn(runs["entered churn"])).reshape(3, 12).prod(axis=1)
        for year in (1, 3):
            yield Finding(f"churn in year {year} / entered, {name}", annual[year - 1] / CHURN, *MATCHED)


def build_phone_line(per_hour):
    """Return a line with so short a wait that only `HANGING_UP` makes anybody abandon."""
    return build_map(
        per_hour,
        patience="900 min",
        segments={"most": {"share": 0.5}, "few": {"share": 0.5, "patience": fixed(900)}},
        staff={"agents": 4},
        queues={"line": {"extra_wait": "0.2 min"}},
        touchpoints={"line": {"served_by": "agents", "service_time": "4 min"}},
    )


HANGING_UP = {"hang up": {"segments.few.patience": fixed(0.1)}}
NO_STORIES = {"word_of_mouth": {"model": "none"}}


def compute_odds_ratio(one, other):
    return one / (1 - one) / (other / (1 - other))


def try_abandoning_for_four_months(seed):
    """Like the study, keep those with at least three calls up to April, and see who has left by July."""
    run = simulate_market(
        build_phone_line(12),
        HANGING_UP,
        seed,
        {"churn.annual_rate": 0.3},  # gives enough departures to count
        customers=4000,
        months=7,
        market=NO_STORIES | {"rivals": {"R": {"share": 0.5}}},
        replications=16,
        period={"from": "2027-01-01", "until": "2027-04-30"},
        steps=True,
    )
    stayed = run.customers.filter(pl.col("joined") <= 0, pl.col("left").fill_null(99) > 4, option="hang up")
    callers = (
        run.steps.filter(pl.col("date") < pl.date(2027, 5, 1), option="hang up")
        .group_by("replication", person="customer_id")
        .agg(calls=pl.len(), abandoned=pl.col("started_min").is_null().mean())
        .filter(pl.col("calls") >= 3)
        .join(stayed, on=["replication", "person"])
    )
    always, never = (callers.filter(abandoned=share)["left"].is_not_null().mean() for share in (1, 0))
    yield Finding(
        "odds of leaving after abandoning for four months", compute_odds_ratio(always, never), *STUDY
    )


def try_abandoning_for_a_year(seed):
    """Customers abandon all of their eight calls a year."""
    run = simulate_market(build_phone_line(4), HANGING_UP, seed, market=NO_STORIES, replications=8)
    kept = run.summary.filter(scope="segment", name="few", metric_name="retained_fraction", month=0)
    always, never = (1 - kept.filter(option=name)["mean"].item() for name in ("hang up", "Today"))
    yield Finding("odds of leaving while abandoning for a year", compute_odds_ratio(always, never), *STUDY)
