"""The figures that an `Explorer` returns: how customers wait, feel, tell others and leave."""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from typing import Any, Literal


@dataclass(frozen=True)
class StepFigures:
    """The wait at one step of a journey. Figures that do not apply to the step are None.

    Attributes
    ----------
    touchpoint : the touchpoint for which customers wait.
    kind : ``queue`` (during a visit), ``work`` (without the customer) or ``delay`` (between two visits).
    wait_mean_min, wait_p90_min : the mean and the 90th percentile of the wait in a queue.
    days : the mean calendar days of work, or of the delays that lead to the touchpoint. Those of a need
        without outcomes are as the map plans them. An overloaded team has none.
    withdrawn_fraction : the share of all cases that are withdrawn during a delay.
    backlog : the mean number of files.
    overload_per_day : the daily growth of the backlog, which can be 0, if the team is overloaded.
    """

    touchpoint: str
    kind: Literal["queue", "work", "delay"]
    wait_mean_min: float | None = None
    wait_p90_min: float | None = None
    days: float | None = None
    withdrawn_fraction: float | None = None
    backlog: float | None = None
    overload_per_day: float | None = None


@dataclass(frozen=True)
class CaseFigures:
    """The results of cases that take several visits or wait for the back office.

    Attributes
    ----------
    days : the mean calendar days to a success or, if the map defines none, to the end of a case. It is None
        if a team is overloaded, because the duration then depends on the length of the simulation.
    withdrawn_fraction : the share of cases that are withdrawn; None for a map without outcomes.
    backlog : the mean number of files at all steps; None without such work.
    overload_per_day : the daily growth of the backlogs of overloaded teams; None if there is no such team.
    """

    days: float | None
    withdrawn_fraction: float | None
    backlog: float | None
    overload_per_day: float | None


@dataclass(frozen=True)
class BranchFigures:
    """How long the customers of a branch wait, and how they feel about their visits.

    A mean or a share is None if there is nothing to measure.

    Attributes
    ----------
    visits_per_day : mean number of visits per open day.
    wait_mean_min : mean wait, in minutes.
    service_level : share of customers who are served within the scenario's target wait.
    unserved_per_day : customers per day who abandon a queue, balk, find a queue full or leave unserved.
    queue_start_min, queue_step_min : start and length of the intervals of ``queue_length``, in minutes.
    queue_length : mean number of customers in all queues, by time of day. This curve always comes from a
        separate simulation of the first weeks at the first branch, without churn.
    unhappy, neutral, happy : shares of cases with a score below 0, from 0 to 0.3, and of 0.3 or more.
    successes_per_day, success_fraction : cases that end in a success; None for a map without outcomes.
    wait_p90_min : the wait that one customer in ten exceeds, in minutes.
    steps : the waits at each step, in the order of the map.
    cases : durations and backlogs; None if every case ends within one visit.
    """

    visits_per_day: float
    wait_mean_min: float | None
    service_level: float | None
    unserved_per_day: float
    queue_start_min: int
    queue_step_min: int
    queue_length: tuple[float, ...] = field(repr=False)
    unhappy: float | None
    neutral: float | None
    happy: float | None
    successes_per_day: float | None
    success_fraction: float | None
    wait_p90_min: float | None = None
    steps: tuple[StepFigures, ...] = field(default=(), repr=False)
    cases: CaseFigures | None = None


@dataclass(frozen=True)
class Town:
    """A record of who told whom about our bank in one simulated neighbourhood.

    The stories are rows of ``run.trace(replication).stories``. Stories in the media are left out.

    Attributes
    ----------
    replication : the replication, which is typical in its number of stories and its reaction to changes.
    people, first_person : the size of the neighbourhood, and the first of its consecutive person numbers.
    stories : for each month, ``(sender, recipient, sign, depth)`` as in `Run.stories`. People are numbered
        from 0 within the neighbourhood, and the sender is -1 for somebody outside it.
    story_ids : for each month, a number for each of these rows. It stays the same when a story is retold, and
        in every what-if.
    """

    replication: int
    people: int
    first_person: int
    stories: tuple[tuple[tuple[int, int, int, int], ...], ...] = field(repr=False)
    story_ids: tuple[tuple[int, ...], ...] = field(default=(), repr=False)


@dataclass(frozen=True)
class MarketFigures:
    """Simulated totals of the people who hear about a bank and the customers who leave it.

    Attributes
    ----------
    told_good, told_bad : good and bad stories heard.
    satisfied_customers : share of customers who are satisfied at the end.
    lost : number of customers who leave, including newcomers, whom ``retained`` does not count.
    customers_end : number of customers at the end, including new customers.
    retained : number of today's customers who remain after 0, 1, 2, ... months.
    town : the stories in one neighbourhood.
    """

    told_good: float
    told_bad: float
    satisfied_customers: float | None
    lost: float
    customers_end: float
    retained: tuple[float, ...] = field(repr=False)
    town: Town = field(repr=False)


@dataclass(frozen=True)
class OptionFigures:
    """The simulation results for the baseline or for one what-if option.

    Attributes
    ----------
    branch : waits and feelings.
    market : word of mouth and churn; None without a market, or until the first estimate is available.
    """

    branch: BranchFigures
    market: MarketFigures | None = None


@dataclass(frozen=True)
class EffectRange:
    """The mean of an effect across replications, with the range in which the effect is likely to lie.

    Attributes
    ----------
    mean : the mean effect.
    low, high : the 10th and 90th percentiles, or the minimum and maximum of fewer than 10 replications.
    """

    mean: float
    low: float
    high: float


@dataclass(frozen=True)
class MarketEffect:
    """The effect of a what-if option on profit and on the number of customers.

    All values are relative to the baseline.

    Attributes
    ----------
    customers : change in the number of customers at the end.
    lost : change in the number of customers who leave, including newcomers. The rest of ``customers`` is a
        change in acquisition.
    word_of_mouth : the part of ``customers`` that is caused by word of mouth.
    word_of_mouth_share : ``word_of_mouth`` as a share of ``customers``; None if the change is less than one
        customer or the share is not between 0 and 1.
    npv : the 3-year net present value of the what-if; NaN until two simulations have covered 36 months.
    annual_cost : change in the annual staff cost, plus the option's ``cost_per_year``. It leaves out the
        wages of a change that ends, and is NaN if the years differ, as after a late start.
    retained_low, retained_high : the likely range of the what-if's `MarketFigures.retained`, given today's.
    """

    customers: EffectRange
    lost: EffectRange
    word_of_mouth: EffectRange
    word_of_mouth_share: float | None
    npv: EffectRange
    annual_cost: float
    retained_low: tuple[float, ...] = field(repr=False)
    retained_high: tuple[float, ...] = field(repr=False)


@dataclass(frozen=True)
class Judgement:
    """The decision on a what-if option, which is the same as that of ``journeysim run``.

    Attributes
    ----------
    verdict : ``choose``, ``keep``, ``undecided``, ``trade_off``, ``too_few`` or ``no_choice``. It is
        ``pending``, without words, until the NPV and the scenario's other options have been simulated.
    effects : ``better``, ``worse``, ``uncertain`` or ``same`` for each of the main metrics, by name.
    words : the verdict in a few words, by language.
    steps : like ``effects``, for the mean wait or the days of work at each touchpoint.
    delays : the touchpoints before which the what-if changes a delay.
    figures : the answer's texts for today and the what-if, by language and then by metric or, for the mean
        wait at a touchpoint, by ``queue/NAME``. Unless the what-if is recommended, ``headline_with_price``
        adds its NPV or cost to an ``{effect}``. Otherwise ``headline_with_gain`` adds it to a bad one.
        ``npv_mark`` says whether the NPV is ``better``, ``worse`` or ``uncertain``, and ``costs`` lists
        the extra costs, each with the time that it covers.
    better_option : the scenario's option that is recommended over both today and the what-if, if any. The
        ``words`` then name it, whereas the ``verdict`` still compares only those two.
    """

    verdict: str
    effects: dict[str, str]
    words: dict[str, str] = field(repr=False)
    steps: dict[str, str] = field(default_factory=dict, repr=False)
    delays: tuple[str, ...] = field(default=(), repr=False)
    figures: dict[str, dict[str, list[str]]] = field(default_factory=dict, repr=False)
    better_option: str | None = field(default=None, repr=False)


@dataclass(frozen=True)
class Snapshot:
    """The preliminary or final results of one what-if option, with those of the baseline.

    Attributes
    ----------
    values : the values of the sliders that differ from today.
    model : the word-of-mouth model; None without a market.
    final : whether all simulations have finished, including those for the NPV.
    warm_up : the progress of the market's warm-up, from 0 to 1.
    replications_done, replications : the numbers of finished replications and of all replications. Until
        they are equal, every figure is preliminary.
    scenario_yaml : a scenario for which ``journeysim run`` gives the final figures.
    today, what_if : the figures without and with the changes.
    effect : the differences in customers and money; None as long as ``what_if.market`` is None.
    judgement : the decision on the what-if; None until all replications finish, or if nothing is changed.
        For one of a market scenario's own options, it also waits for the others, for which the tests allow.
    moves : a phrase for each slider that differs from today, by language.
    option : the scenario's own option from which the what-if starts, if any.
    npv_replications_done : the number of finished simulations of 36 months while the NPV is pending, and
        otherwise None. They follow those of the year.
    """

    values: dict[str, int]
    model: str | None
    final: bool
    warm_up: float
    replications_done: int
    replications: int
    scenario_yaml: str = field(repr=False)
    today: OptionFigures
    what_if: OptionFigures
    effect: MarketEffect | None
    judgement: Judgement | None = None
    moves: dict[str, list[str]] = field(default_factory=dict, repr=False)
    option: str | None = field(default=None, repr=False)
    npv_replications_done: int | None = field(default=None, repr=False)

    def to_dict(self) -> dict[str, Any]:
        """Return the results of the what-if as nested dictionaries and lists that can be saved as JSON."""
        # `asdict` would take ten times as long for the thousands of stories.
        text = json.dumps(self, default=vars)
        document: dict[str, Any] = json.loads(text, parse_constant=lambda _nan: None)
        return document
