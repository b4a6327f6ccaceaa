"""The money that is reported is that of the simulated days, on random maps with seasons and dated changes.

Nobody abandons a queue, so a day's wages and expected sales can be worked out by hand, and `Branch` does so.
`JOURNEYSIM_YEAR_TRIALS` sets the number of trials, and `JOURNEYSIM_YEAR_SEED` the seed. A trial depends only
on the seed and its number, so `-k` repeats it.
"""

import os
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from math import sqrt
from random import Random

import pytest
from scipy.stats import ttest_ind

import journeysim
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.short.accounts import compare_incomes
from journeysim.utils.units import WEEKDAYS

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::journeysim.InputWarning")]

SEED = int(os.environ.get("JOURNEYSIM_YEAR_SEED", "0"))
TRIALS = int(os.environ.get("JOURNEYSIM_YEAR_TRIALS", "4"))
KINDS = ("visit", "overload", "delay", "file")
"""How a case ends: at the counter, as a file of an overloaded or an adequate team, or with a later visit."""
OPEN_HOURS, DAILY_CUSTOMERS, WAGES = 2, 9, {"tellers": 30, "clerks": 40}
REPLICATIONS, MAX_STANDARD_ERRORS = 2, 5
ROUNDING = 0.005
"""The answer's amounts have three digits."""


def for_trials(count):
    return pytest.mark.parametrize("number", range(max(count, 1)), ids="{:04}".format)


@dataclass(frozen=True)
class Dates:
    first: date
    last: date

    def __contains__(self, day):
        return self.first <= day <= self.last

    def __str__(self):
        return f"{self.first}..{self.last}"


@dataclass(frozen=True)
class Change:
    """More staff or customers on some dates, or more staff and a higher value for good."""

    dates: Dates | None = None
    extra: dict = field(default_factory=dict)  # the staff that it adds on its dates, by group
    demand: float = 1  # the factor on the customers of its dates
    hires: dict = field(default_factory=dict)
    value: float = 100

    def beside(self, lasting):
        return replace(self, hires=lasting.hires, value=lasting.value)

    def count_added(self, group, day):
        return self.hires.get(group, 0) + self.extra.get(group, 0) * self.applies_on(day)

    def applies_on(self, day):
        return self.dates is not None and day in self.dates

    def write(self):
        changes = {f"staff.{group}.more": {str(self.dates): n} for group, n in self.extra.items()}
        changes |= {f"staff.{group}.count": f"+{n}" for group, n in self.hires.items()}
        if self.demand != 1:
            changes["segments.all.day_factor"] = {str(self.dates): self.demand}
        if self.value != TODAY.value:
            changes["outcomes.signed.value"] = self.value
        return {"set": changes}


TODAY = Change()


@dataclass(frozen=True)
class Branch:
    kind: str
    start: date
    weekdays: int  # on which it opens, from Monday
    season: Dates
    factor: float  # on the customers of the season
    holiday: date | None

    def write(self):
        counter = {"served_by": "tellers", "service_time": {"constant": "1 min"}}
        staff = {"tellers": {"count": 2, "cost_per_hour": WAGES["tellers"]}}
        steps = {"counter": counter}
        if self.kind == "delay":
            steps["sign"] = dict(counter)
            counter["next"] = {"to": "sign", "after": "14 days"}
        elif self.kind != "visit":
            counter["next"] = "decide"
            staff["clerks"] = {"count": 1, "cost_per_hour": WAGES["clerks"]}
            steps["decide"] = {"lane": "back", "without_customer": True, "served_by": "clerks"}
            if self.kind == "overload":
                steps["decide"] |= {"service_time": {"constant": "1 h"}, "starting_backlog": 30}
            else:
                steps["decide"] |= {"service_time": {"constant": "1 min"}}
        [*steps.values()][-1]["outcome"] = "signed"
        hours = {f"mon-{WEEKDAYS[self.weekdays - 1]}": "09:00-11:00"}
        return {
            "journey": "Branch",
            "hours": hours | ({str(self.holiday): "closed"} if self.holiday else {}),
            "arrivals": {"per_hour": {"09:00": 6, "10:30": 0}, "day_factor": {str(self.season): self.factor}},
            "segments": {"all": {"share": 1}},
            "staff": staff,
            "outcomes": {"signed": {"kind": "success", "value": TODAY.value}},
            "touchpoints": steps,
        }

    def run(self, changes, **settings):
        options = {"Today": {}} | {name: each.write() for name, each in changes.items()}
        settings = {"start_date": str(self.start), "replications": REPLICATIONS} | settings
        scenario = journeysim.what_if(self.write(), options, **settings)
        return journeysim.run(scenario, jobs=1, steps=False, reuse=False)

    def run_market(self, changes, months):
        market = {"customers": 400, "months": months, "warm_up_months": 1}
        return self.run(changes, market=market, replications=1, parameter_sampling="central")

    def find_anniversary(self, years):
        return self.start.replace(year=self.start.year + years)

    def list_open_days(self, years):
        dates = (self.start + timedelta(n) for n in range((self.find_anniversary(years) - self.start).days))
        return [day for day in dates if day.weekday() < self.weekdays and day != self.holiday]

    def sum_extra_wages(self, change, years):
        days = self.list_open_days(years)
        return sum(
            OPEN_HOURS * wage * change.count_added(group, day)
            for group, wage in WAGES.items()
            for day in days
        )

    def expect_sales(self, change, day):
        if self.kind == "overload":
            return OPEN_HOURS * (1 + change.count_added("clerks", day))
        customers = DAILY_CUSTOMERS * (self.factor if day in self.season else 1)
        return customers * (change.demand if change.applies_on(day) else 1)

    def expect_extra_value(self, change, years):
        """Return the expected gain, and by how much chance or a file in hand can make a run miss it."""
        gain = variance = 0
        for day in self.list_open_days(years):
            own, usual = self.expect_sales(change, day), self.expect_sales(TODAY, day)
            gain += own * change.value - usual * TODAY.value
            if own == usual:
                variance += own * (change.value - TODAY.value) ** 2
            else:  # the day may have altogether different customers
                variance += own * change.value**2 + usual * TODAY.value**2
        if self.kind == "overload":
            return gain, change.value * (1 + change.hires.get("clerks", 0) + change.extra.get("clerks", 0))
        return gain, MAX_STANDARD_ERRORS * sqrt(variance / REPLICATIONS) + 1e-3


def draw_dates(random, start, latest):
    first = start + timedelta(random.choice([0, random.randrange(latest), random.randrange(latest)]))
    return Dates(first, first + timedelta(random.choice([13, 30, 60])))


def draw_trial(number, latest=600):
    """Return a branch, a dated change that begins within ``latest`` days, and a lasting change."""
    random, kind = Random(f"{SEED}/{number}"), KINDS[number % len(KINDS)]
    start = random.choice([date(2027, 1, 1), date(2027, 1, 1) + timedelta(random.randrange(420))])
    holiday = random.choice([None, start + timedelta(random.randrange(365))])
    season, factor = draw_dates(random, start, 300), random.choice([0.8, 2, 3])
    branch = Branch(kind, start, random.choice([2, 3]), season, factor, holiday)
    group = "clerks" if kind in ("overload", "file") else "tellers"
    dated = Change(draw_dates(random, start, latest), {group: 1}, random.choice([1, 3]))
    lasting = Change(hires=random.choice([{}, {"tellers": 1}, {group: 1}]), value=150)
    return branch, dated, lasting


def count_years(branch, change):
    return next(years for years in (1, 2, 3) if change.dates.last < branch.find_anniversary(years))


def read_costs(run, name):
    """Return the costs that the answer shows for an option, by their keys."""
    rows = [
        row for row in run.recommendation["rows"] if row["metric"].startswith(("extra_cost", "one_off_cost"))
    ]
    cells = ((row["metric"], cell) for row in rows for cell in row["cells"])
    return {key: cell["value"] for key, cell in cells if cell["option"] == name and cell["value"]}


def approximate_costs(**costs):
    return pytest.approx({key: cost for key, cost in costs.items() if cost}, rel=ROUNDING)


def measure_extra_value(run, name):
    """Return the unrounded value that the answer shows for an option, in that option's period."""
    card = get_scorecard(run)
    (option,) = (each for each in card.others if each.name == name)
    if card.get_calendar(option).ends:
        once = card.year.one_off_values.get(name)
        return once.values.mean() if once else 0
    return compare_incomes(card, option, card.baseline).difference * card.get_money_period(option).years


@for_trials(TRIALS)
def test_money_is_the_sum_over_the_simulated_days(number):
    branch, dated, lasting = draw_trial(number)
    changes = {"Dated": dated, "Lasting": lasting, "Both": dated.beside(lasting)}
    run, years = branch.run(changes), count_years(branch, dated)
    assert [day.date for day in run.scenario.baseline_option.days] == branch.list_open_days(years)
    once, wages = (branch.sum_extra_wages(each, years) for each in (dated, lasting))
    assert read_costs(run, "Dated") == approximate_costs(one_off_cost=once)
    assert read_costs(run, "Lasting") == approximate_costs(extra_cost_per_year=wages / years)
    assert read_costs(run, "Both") == approximate_costs(extra_cost_in_period=once + wages)
    for name, change in changes.items():
        total = measure_extra_value(run, name) * (years if change is lasting else 1)
        expected, margin = branch.expect_extra_value(change, years)
        assert total == pytest.approx(expected, abs=margin), name
    alone = branch.run({"Dated": dated})
    assert read_costs(alone, "Dated") == read_costs(run, "Dated")
    assert measure_extra_value(alone, "Dated") == pytest.approx(measure_extra_value(run, "Dated"))


@for_trials(TRIALS // 2)
def test_a_dated_change_costs_the_same_in_a_market_for_every_number_of_months(number):
    branch, dated, lasting = draw_trial(number)
    dated = replace(dated, demand=1)
    few, many = Random(f"{SEED}/{number}").choice([(1, 12), (4, 18), (7, 36), (12, 25)])
    once = approximate_costs(one_off_cost=branch.sum_extra_wages(dated, 3))
    assert read_costs(branch.run_market({"Dated": dated}, few), "Dated") == once
    both, years = dated.beside(lasting), -(-many // 12)
    run = branch.run_market({"Dated": dated, "Both": both}, many)
    assert read_costs(run, "Dated") == once
    assert read_costs(run, "Both") == approximate_costs(
        extra_cost_in_period=branch.sum_extra_wages(both, years)
    )


@for_trials(TRIALS // 2)
@pytest.mark.parametrize("has_market", [False, True])
def test_the_months_make_the_year(number, has_market):
    branch, dated, _lasting = draw_trial(2 * number + has_market, latest=300)
    plan = {"Plan": replace(dated, demand=1)}
    run = branch.run_market(plan, 12) if has_market else branch.run(plan)
    days = branch.list_open_days(1 if has_market else count_years(branch, dated))
    table = run.table("successes by month")
    for name in ("Today", "Plan"):
        months = dict(table.filter(option=name).select("group", "value").iter_rows())
        total = months.pop("all")
        assert len(months) == (12 if has_market else len({(day.year, day.month) for day in days}))
        assert sum(months.values()) == pytest.approx(total)
        if branch.kind == "visit":  # otherwise the year also counts the cases that are open at its end
            assert total == pytest.approx(run[name]["successes_per_day"] * len(days))


@for_trials(TRIALS // 2)
def test_moving_four_busy_weeks_changes_the_result_only_by_chance(number):
    random = Random(f"{SEED}/{number}")
    branch, _dated, _lasting = draw_trial(len(KINDS) * number)
    help_ = {"staff.tellers.count": "+1"}
    queue = {"patience": {"constant": "10 min"}, "touchpoints.counter.service_time": {"constant": "11 min"}}
    gains, costs = [], []
    for offset in (0, random.randrange(28, 337)):
        first = branch.start + timedelta(offset)
        moved = replace(branch, season=Dates(first, first + timedelta(27)), factor=4, holiday=None)
        options = {"Today": {}, "Help": help_}
        scenario = journeysim.what_if(moved.write(), options, set=queue, start_date=str(branch.start))
        run = journeysim.run(scenario, jobs=1, steps=False)
        card = get_scorecard(run)
        today, helped = (card.sample(each, "value_per_day").values for each in card.options)
        gains.append((helped - today) * measure_extra_value(run, "Help") / (helped - today).mean())
        costs.append(read_costs(run, "Help"))
    assert ttest_ind(*gains).pvalue > 1e-5
    wages = moved.sum_extra_wages(Change(hires={"tellers": 1}), 1)
    assert costs == [approximate_costs(extra_cost_per_year=wages)] * 2
