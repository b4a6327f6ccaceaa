"""The records of one option in one replication: its visits, cases, steps and customer-months.

They have the columns that ``scenario/measures.py`` names, and little else, so that they are cheap to cache.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from enum import IntEnum
from itertools import compress

import polars as pl

from journeysim.experience.channels import NO_CHANNEL, find_channels
from journeysim.journey.checks.outcomes import flag_tracked_needs
from journeysim.journey.schema.model import PHONE_CHANNELS, Journey
from journeysim.market.customers.state import OURS
from journeysim.market.projection.replication import Projection
from journeysim.market.settings import Market, add_months
from journeysim.scenario.measures import CASES, MONTHS, STEPS, VISITS
from journeysim.utils.units import MINUTES_PER_DAY

RECENT_MONTHS = 3
"""The months over which a customer's worst recent experience is taken, including the current one."""
PATH_SEPARATOR = " > "
IN_RUN = "_in_run"
"""The ending of the columns that count a case's stories and complaints only after the warm-up."""

_CASE = "branch", "case_id"
_IS_CONTACT = pl.col("kind") == "contact"
_TALK = {
    "complaints": pl.col("has_complained").cast(pl.Int64),
    "bad_stories": (pl.col("sign") < 0).cast(pl.Int64),
    "told_bad": (pl.col("sign") < 0) * pl.col("listeners"),
    "told_good": (pl.col("sign") > 0) * pl.col("listeners"),
}


class Experience(IntEnum):
    """What a customer can have met with, from the best to the worst."""

    NO_VISIT, SATISFIED, DISSATISFIED, TURNED_AWAY, GAVE_UP = range(5)


def tabulate_branch(
    history: pl.DataFrame, journey: Journey, satisfied_score: float, last_day: date
) -> dict[str, pl.DataFrame]:
    """Return the tables of a run without a market, from the ledger's history."""
    month = number_months(pl.col("counted_on").clip(upper_bound=last_day), None)
    passages = _describe_passages(history, [journey], month)
    visits = _gather_visits(passages)
    return _trim(passages, visits, _gather_cases(passages, visits, [journey], satisfied_score))


def tabulate_market(projection: Projection) -> dict[str, pl.DataFrame]:
    """Return the tables of a market that was simulated with the ledger's history and a trace."""
    state, history = projection.option_state, projection.build_steps_table()
    market, satisfied_score = state.market, state.behaviour.visits.satisfied_score
    assert state.trace is not None
    assert state.trace.reactions is not None
    assert state.trace.risks is not None
    if history is None:  # our bank has no open branch
        return {}
    branches = market.banks[OURS].branches
    journeys = [each for branch in branches for each in (branch.journey, branch.usual) if each]
    passages = _describe_passages(history, journeys, number_months(pl.col("counted_on"), market))
    visits = _gather_visits(passages)
    cases = _gather_cases(passages, visits, journeys, satisfied_score)
    cases = _add_talk(cases, pl.concat(map(pl.DataFrame, state.trace.reactions), how="vertical_relaxed"))
    risks = pl.concat(map(pl.DataFrame, state.trace.risks)).with_columns(
        pl.col("segment").replace_strict(dict(enumerate(market.segments)), return_dtype=pl.String)
    )
    months = _gather_months(risks, passages, visits, satisfied_score, min(RECENT_MONTHS, market.months))
    return _trim(passages, visits, cases) | {MONTHS: months}


def number_months(day: pl.Expr, market: Market | None) -> pl.Expr:
    """Return the month of a market's horizon, from 1, or else that of the calendar, such as 202603."""
    if market is None:
        return day.dt.year() * 100 + day.dt.month()
    firsts = pl.Series([add_months(market.start_date, month) for month in range(market.months)])
    return pl.lit(firsts).search_sorted(day, side="right")


def _describe_passages(history: pl.DataFrame, journeys: Sequence[Journey], month: pl.Expr) -> pl.DataFrame:
    """Add to the ledger what visits and cases have in common. ``month`` is that of ``counted_on``."""
    channels = {point: name for each in journeys for point, name in find_channels(each).items()}
    phones = [point for point, name in channels.items() if name.lower() in PHONE_CHANNELS]
    channel = pl.col("place").replace_strict(channels, default=NO_CHANNEL) if channels else pl.lit(NO_CHANNEL)
    unserved = {
        **dict.fromkeys(("reneged", "balked"), Experience.GAVE_UP.value),
        **dict.fromkeys(("rejected", "closed"), Experience.TURNED_AWAY.value),
    }
    ending = pl.col("outcome").replace_strict(unserved, default=0, return_dtype=pl.Int8)
    has_queue = _IS_CONTACT & (pl.col("wait_min").is_not_null() | (ending > 0))
    if "branch" not in history:
        history = history.with_columns(branch=pl.lit(None, pl.String))
    passages = history.with_columns(
        counted_on=pl.when(_IS_CONTACT).then("joined").otherwise("ended").dt.date(),
        date=pl.col("joined").dt.date(),
        hour=pl.col("joined").dt.hour(),
        channel=pl.when(_IS_CONTACT).then(channel),
        # A map need not name its phone channel, and then every contact with a queue counts as a call.
        is_call=pl.when(_IS_CONTACT & pl.col("place").is_in(phones) if phones else has_queue).then(True),
        unserved=pl.when(has_queue).then(ending),
        abandoned=pl.when(has_queue).then(pl.col("outcome") == "reneged"),
    )
    return passages.with_columns(month=month.cast(pl.Int64))


def _gather_visits(passages: pl.DataFrame) -> pl.DataFrame:
    """Return a row for each visit. Its last queue decides whether it was served, as in the metrics."""
    visits = (
        passages.filter(_IS_CONTACT)
        .group_by(*_CASE, "contact", "parallel", maintain_order=True)
        .agg(
            pl.col("customer_id", "segment", "need", "date", "hour", "month").first(),
            pl.col("is_warm_up", "is_run_out").first(),
            pl.col("unserved", "abandoned").drop_nulls().last(),
            pl.col("is_call").max(),
            pl.col("wait_min").sum(),
            queues=pl.col("wait_min").count(),
        )
    )
    return visits.with_columns(pl.when(pl.col("queues") > 0).then("wait_min"), one=True)


def _gather_cases(
    passages: pl.DataFrame, visits: pl.DataFrame, journeys: Sequence[Journey], satisfied_score: float
) -> pl.DataFrame:
    """Return a row for each case. Those that END in the run have results, wherever they began.

    The cases that begin in the run would lack the slow ones, which are still open at its end.
    """
    contacts = visits.sort("parallel", "contact", maintain_order=True).group_by(_CASE, maintain_order=True)
    cases = contacts.agg(
        pl.col("customer_id", "segment", "need", "date", "hour").first(),
        pl.col("unserved", "is_call").max(),
        pl.col("wait_min", "queues").sum(),
        contacts=(~pl.col("parallel")).sum(),
    )
    steps = passages.filter(pl.col("kind") != "delay", ~pl.col("parallel"))
    paths = steps.sort("contact", _IS_CONTACT, maintain_order=True).group_by(_CASE).agg(path="place")
    endings = passages.filter(pl.col("case_outcome").is_not_null(), ~pl.col("is_warm_up")).select(
        *_CASE,
        "month",
        outcome="case_outcome",
        days="case_days",
        is_satisfied=pl.col("case_score") >= satisfied_score,
        has_ended=True,
    )
    for table in (paths, endings):
        cases = cases.join(table, _CASE, "left", nulls_equal=True, maintain_order="left")

    tracked = [need for each in journeys for need in compress(each.needs, flag_tracked_needs(each))]
    successes = [name for each in journeys for name, end in each.outcomes.items() if end.kind == "success"]
    outcome, is_tracked = pl.col("outcome"), pl.col("need").is_in(pl.Series(tracked, dtype=str).implode())
    is_success = pl.when(is_tracked).then(outcome.is_in(pl.Series(successes, dtype=str).implode()))
    return cases.with_columns(
        pl.when(pl.col("queues") > 0).then("wait_min"),
        pl.when("has_ended").then(pl.col("path").list.join(PATH_SEPARATOR)),
        pl.when("has_ended").then("contacts"),
        is_success=is_success,
        days_to_success=pl.when(is_success).then("days"),
        days_to_close=pl.when(is_tracked | (not tracked)).then("days"),
        dropped=pl.when(outcome == "withdrawn")
        .then(Experience.GAVE_UP.value)
        .when(outcome == "unserved")
        .then("unserved"),
    )


def _add_talk(cases: pl.DataFrame, reactions: pl.DataFrame) -> pl.DataFrame:
    """Add all the talk about each finished case, and the talk during the run about any case."""
    in_run = {name + IN_RUN: count * ~pl.col("is_warm_up") for name, count in _TALK.items()}
    talk = reactions.group_by("case_id", "customer_id").agg(
        **{name: count.sum() for name, count in (_TALK | in_run).items()}
    )
    return cases.join(talk, ["case_id", "customer_id"], "left", maintain_order="left").with_columns(
        pl.col(*in_run).fill_null(0),
        *(pl.when("has_ended").then(pl.col(each).fill_null(0)) for each in _TALK),
    )


def _gather_months(
    risks: pl.DataFrame, passages: pl.DataFrame, visits: pl.DataFrame, satisfied_score: float, window: int
) -> pl.DataFrame:
    """Return a row for each customer and month; see `Run.customer_months`."""
    keys = ["customer_id", "month"]
    waits = (
        visits.filter(~pl.col("is_warm_up"))
        .group_by(keys)
        .agg(
            visits=pl.len(),
            wait_mean_min=pl.col("wait_min").mean(),
            wait_max_min=pl.col("wait_min").max(),
            gave_up=(pl.col("unserved") == Experience.GAVE_UP.value).sum(),
            worst=pl.col("unserved").max(),
        )
    )
    ratings = passages.with_columns(pl.col("customer_id").max().over(_CASE)).filter(~pl.col("is_warm_up"))
    ratings = ratings.group_by(keys).agg(dissatisfied=(pl.col("score") < satisfied_score).sum())
    months = risks.sort(keys)
    for table in (waits, ratings):
        months = months.join(table, keys, "left", maintain_order="left")
    # A departure ends a spell, because the id of a customer who has died passes to a newcomer.
    begins = (pl.col("customer_id").diff() != 0) | pl.col("churned").shift()
    months = months.with_columns(
        pl.col("visits", "gave_up", "dissatisfied").fill_null(0).cast(pl.Int64),
        spell_id=begins.fill_null(value=True).cum_sum().cast(pl.Int64),
        worst=pl.max_horizontal(
            "worst",
            (pl.col("visits") > 0) * Experience.SATISFIED.value,
            (pl.col("dissatisfied") > 0) * Experience.DISSATISFIED.value,
        ),
    )
    worst = pl.max_horizontal(Experience.NO_VISIT.value, *(look_ahead("worst", -k) for k in range(window)))
    return months.select(
        "spell_id", "customer_id", "segment", "month", "start", (pl.col("start") + 1).alias("stop"), "visits",
        "wait_mean_min", "wait_max_min", "gave_up", "dissatisfied",
        pl.when(pl.col("month") >= window).then(worst).alias("worst_recent_experience"),
        "churn_probability", "churned",
    )  # fmt: skip


def look_ahead(column: str, months: int) -> pl.Expr:
    """Return a column of the customer-months as it is some months later in the same spell, or null."""
    is_same_spell = pl.col("spell_id").shift(-months) == pl.col("spell_id")
    return pl.when(is_same_spell).then(pl.col(column).shift(-months))


def _trim(passages: pl.DataFrame, visits: pl.DataFrame, cases: pl.DataFrame) -> dict[str, pl.DataFrame]:
    """Return the records of the run itself. The days after a replayed log only finish its cases."""
    shared = "branch", "segment", "need", "date", "hour", "month", "is_call", "unserved"
    steps = passages.filter(~pl.col("is_warm_up"), pl.col("ended").is_not_null()).select(
        *shared,
        "place",
        "channel",
        *(pl.when(~pl.col("is_run_out")).then(name) for name in ("wait_min", "abandoned")),
        days=(pl.col("ended") - pl.col("joined")).dt.total_seconds() / (60 * MINUTES_PER_DAY),
    )
    visits = visits.filter(~pl.col("is_warm_up"), ~pl.col("is_run_out"))
    was_told = pl.sum_horizontal(0, pl.selectors.ends_with(IN_RUN)) > 0
    return {
        VISITS: visits.select(*shared, "wait_min", "abandoned", "one"),
        CASES: cases.filter(pl.col("has_ended") | was_told).drop("case_id", "queues"),
        STEPS: steps,
    }
