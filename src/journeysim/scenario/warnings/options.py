"""Warnings about questionable options in a scenario, in addition to the warnings about their maps."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from datetime import timedelta
from itertools import islice

from journeysim.branch.model.day_plan import compute_expected_arrivals
from journeysim.errors import Problem
from journeysim.journey.checks.day_texts import describe_calendar_gaps
from journeysim.journey.checks.unnamed_exits import find_successes, warn_of_unnamed_endings
from journeysim.journey.schema.hints.problems import make_problem
from journeysim.journey.yaml.document import Document, get_entries
from journeysim.language import lazy_format
from journeysim.market.customers.state import OURS
from journeysim.market.money import NPV_MONTHS
from journeysim.market.network.graph import Network
from journeysim.market.network.schema import estimate_degree_statistics
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.parameters.survey import QUESTIONS
from journeysim.market.retention.churn import compute_annual_hazard
from journeysim.market.settings import Market, count_whole_months
from journeysim.market.timing import find_timing
from journeysim.market.word_of_mouth.reproduction import reproduction
from journeysim.scenario.changes.typed_changes import find_adjustment
from journeysim.scenario.effects.closures import list_closures
from journeysim.scenario.options.building import count_our_customers
from journeysim.scenario.scenario import Option
from journeysim.scenario.warnings.costs import lint_costs, lint_wages
from journeysim.scenario.warnings.new_hours import check_new_hours
from journeysim.scenario.warnings.states import lint_states
from journeysim.utils.quantities import format_count

_DOMINANT_SHARE = 0.45
_MIN_VISITS_PER_YEAR, _MAX_VISITS_PER_YEAR = 1 / 3, 40.0
"""Plausible range of visits per customer and year. Outside it, the map or ``customers`` is probably wrong."""


def lint_options(scenario: Document, options: Sequence[Option], baseline: Option) -> Iterator[Problem]:
    """Yield a warning for each questionable setting in a scenario's what-if options."""
    yield from _check_grid_zeros(scenario)
    for option in options:
        recorded = option.journey.arrivals.recorded
        if (
            option.implemented_on is not None
            and recorded is not None
            and option.implemented_on <= recorded.dates[-1]
        ):
            yield make_problem(
                scenario,
                ("options", option.name, "implemented_on"),
                lazy_format(
                    "this option has been in place since {}, so the baseline already includes it and it "
                    "would be counted twice",
                    option.implemented_on,
                ),
                hint="journeysim review BANK reports its actual effect",
            )
        yield from check_new_hours(scenario, option, baseline)
        yield from _check_calendar(option)
        yield from lint_costs(scenario, option, baseline)
        yield from lint_wages(scenario, option, baseline)
        yield from _check_diverted_needs(option, baseline)
        if option.market is not None:
            yield from _check_reproduction(scenario, option.market, option.behaviour)
            yield from _check_new_banks(scenario, option.market)
            yield from _check_bookers(option, option.market)
            if option is baseline:
                yield from _check_missing_network(scenario, option.market)
                yield from _check_survey(scenario, option.market, option.behaviour)
                yield from _check_dominant_bank(scenario, option.market, option.behaviour)
                yield from _check_visit_rate(scenario, option.market)
                yield from lint_states(scenario, options, baseline, option.market)
            else:
                yield from _check_demand_change(scenario, option, option.market, baseline)
                yield from _check_closures(scenario, option, baseline)
                yield from _check_late_dates(scenario, option, option.market, baseline)


def _check_grid_zeros(scenario: Document) -> Iterator[Problem]:
    """Warn of a plain 0 among a grid's relative changes, where it looks like no change."""
    for path, values in get_entries(scenario.data, "grid").items():
        adjustments = (find_adjustment(path, value) for value in values)
        change = next((each for each in adjustments if each and not each.is_duration), None)
        for number, value in enumerate(values):
            if change and value in (0, "0%"):
                yield make_problem(
                    scenario,
                    ("grid", path, number),
                    lazy_format(
                        "0 sets the value to zero, whereas {} changes the current value", change.text
                    ),
                    hint=lazy_format("for no change, write {}", '"+0"' if change.factor is None else '"+0%"'),
                )


def _check_diverted_needs(option: Option, baseline: Option) -> Iterator[Problem]:
    """Warn of the unnamed endings of needs that an option leads away from every success."""
    before = find_successes(baseline.journey)
    after = find_successes(option.journey)
    lost = {
        need: name for need, name in before.items() if need not in after and name in option.journey.outcomes
    }
    return warn_of_unnamed_endings(option.journey, option.journey.document, lost)


def _check_bookers(option: Option, market: Market) -> Iterator[Problem]:
    """Warn if appointment slots are for a segment to which nobody in the market belongs."""
    shares = dict(zip(market.segments, market.segment_share, strict=True))
    for journey in option.journeys:
        rule = journey.arrivals.appointments
        if rule is not None and rule.has_slots and shares.get(rule.segment or "") == 0:
            yield make_problem(
                journey.document,
                ("arrivals", "appointments", "segment"),
                "this segment has no customers in the market, so nobody books",
                hint="give the segment a share above 0",
            )


def _check_calendar(option: Option) -> Iterator[Problem]:
    """Warn of the first simulated year whose holidays a map needs, but the holiday data lacks."""
    if not option.days:
        return
    first, last = option.days[0].date, option.days[-1].date
    if option.market is not None:
        last -= timedelta(days=7)  # twelve months from 4 January hardly depend on the next year
    years = range(first.year, max(first, last).year + 1)
    for journey in option.journeys:
        if journey.calendar.follows_country(journey.day_keys):
            for problem, hint in islice(describe_calendar_gaps(journey.country, years), 1):
                yield make_problem(journey.document, ("country",), problem, hint=hint, key=True)


def _check_missing_network(scenario: Document, market: Market) -> Iterator[Problem]:
    """Warn that word of mouth continues even without a social network."""
    if market.network == "none" and market.word_of_mouth.model != "none":
        yield make_problem(
            scenario,
            ("market", "network"),
            "with network: none, customers still tell the same number of people, but all of them are "
            "strangers",
            hint="to switch off word of mouth, write word_of_mouth: {model: none} under market",
            key=True,
        )


def _check_survey(scenario: Document, market: Market, behaviour: Behaviour) -> Iterator[Problem]:
    """Warn that a survey's figure replaces a parameter that the user has entered."""
    if market.survey is not None:
        for key in market.survey.figures:
            if (path := QUESTIONS[key].fitted_path) in behaviour.known:
                entered = f"behaviour.{path}"
                problem = lazy_format("this figure replaces the value that you entered for {}", entered)
                yield make_problem(scenario, ("market", "survey", key), problem, key=True)


def _check_demand_change(
    scenario: Document, option: Option, market: Market, baseline: Option
) -> Iterator[Problem]:
    """Warn if an option changes the number of visits but not the number of customers."""
    expected, loc = option.expected_beside(baseline), ("options", option.name)
    ratio, total_ratio = expected.ratio, expected.ratio_by_arrivals
    if (expected.walk_ins + expected.moved < 0.99 * expected.met).any():
        problem = "this option has fewer visits, and the missing business counts as lost to the bank"
        hint = (
            "if the same customers visit less often, set arrivals.visit_frequency; if the business moves to "
            "another channel, such as the phone, start that need at a touchpoint for that channel"
        )
        for _usual, branch in option.branches_beside(baseline):
            if branch.journey.arrivals.volume_factor and not any(
                compute_expected_arrivals(branch.journey, day.date) for day in baseline.days
            ):
                prefix = f"branches.{branch.name}." if len(option.branch_maps) > 1 else ""
                hint = lazy_format(
                    "to close a branch, write {} instead", f"{prefix}arrivals.volume_factor: 0"
                )
        if ratio.max() > 1.01 and option.journey.segment_day_factors == baseline.journey.segment_day_factors:
            fewer, more = (market.segments[place] for place in (ratio.argmin(), ratio.argmax()))
            problem = lazy_format("{} customers stay away, and {} customers visit more often", fewer, more)
            hint = lazy_format(
                "to treat {fewer} customers like {more} customers, change the settings under "
                "segments.{fewer} instead of its share",
                fewer=fewer,
                more=more,
            )
        yield make_problem(scenario, loc, problem, hint=hint, key=True)
    elif total_ratio > 1.01:
        ours = count_our_customers(market)
        new = min(round(ours * (total_ratio - 1)), market.people - ours)
        yield make_problem(
            scenario,
            loc,
            lazy_format("the same {:,} customers visit more often, which earns no extra margin", ours),
            lazy_format("{:.0%} more visits", total_ratio - 1),
            lazy_format(
                "if the extra visits come from new customers, write new_customers: {} instead of raising "
                "arrivals",
                new,
            )
            if new and not find_timing(option, baseline).maps_end
            else "",
            key=True,
        )


def _check_late_dates(
    scenario: Document, option: Option, market: Market, baseline: Option
) -> Iterator[Problem]:
    """Warn if an option's dates begin after the simulated months. A period is checked when it is read."""
    if market.period is not None or (first := find_timing(option, baseline).delayed_start) is None:
        return
    if market.months <= count_whole_months(market.start_date, first) < NPV_MONTHS:
        problem = "the change begins after the reported months, so it affects only the NPV"
        hint = lazy_format("to see its other effects, set market.months to {}", NPV_MONTHS)
        yield make_problem(scenario, ("options", option.name), problem, str(first), hint, key=True)


def _check_closures(scenario: Document, option: Option, baseline: Option) -> Iterator[Problem]:
    """Warn if ``nearest`` leads to no open branch."""
    closures = list_closures(option, baseline)
    nearest = {each.branch.name: each.branch.nearest for each in closures}
    for before, other in closures:
        if _is_in_ring(before.name, nearest):
            problem = lazy_format(
                "nearest leads from {} only to closed branches and back, so its customers go to {}",
                before.name,
                other.name,
            )
            hint = "to choose another, name an open branch under nearest"
            yield make_problem(scenario, ("options", option.name), problem, hint=hint, key=True)


def _is_in_ring(name: str, nearest: Mapping[str, str | None]) -> bool:
    """Return whether following the ``nearest`` of some branches leads back to one of them."""
    reached = [nearest[name]]
    while reached[-1] in nearest and reached[-1] not in reached[:-1]:
        reached.append(nearest[str(reached[-1])])
    return name in reached


def _check_reproduction(scenario: Document, market: Market, behaviour: Behaviour) -> Iterator[Problem]:
    """Warn if churn or word of mouth could spread like an epidemic."""
    rules, network = behaviour.churn, market.network
    word_of_mouth = reproduction(
        network if isinstance(network, Network) else estimate_degree_statistics(network, market.people),
        share=max(bank.share for bank in market.banks),
        hazard_per_month=compute_annual_hazard(rules) / 12,
        contagion=rules.contagion,
        contagion_months=rules.contagion_months,
        relay=behaviour.word_of_mouth.relay,
    )
    yield from (_build_warning(scenario, text) for text in word_of_mouth.warnings())


def _check_dominant_bank(scenario: Document, market: Market, behaviour: Behaviour) -> Iterator[Problem]:
    """Warn if a bank's market share is too large to be sustained.

    Let L be the total churn, of which a share v is voluntary. A bank with market share s loses ``s L``
    customers and gains at most ``(1 - s) v L + (1 - v) L``.
    """
    rules = behaviour.churn
    max_share = 1 / (2 - min((rules.died + rules.moved) / max(compute_annual_hazard(rules), 1e-12), 1.0))
    for bank in market.banks:
        if max_share < bank.share < 1:
            bank_label = lazy_format("rival {}", bank.name) if bank.name else lazy_format("our own bank")
            problem = lazy_format(
                "{} shrinks in the baseline, because it loses more customers than it can win from the other "
                "banks",
                bank_label,
            )
            yield _build_warning(
                scenario,
                problem,
                lazy_format("share {:.3g}", bank.share),
                lazy_format("market shares up to {:.2f} are sustainable", math.floor(100 * max_share) / 100),
            )


def _check_visit_rate(scenario: Document, market: Market) -> Iterator[Problem]:
    """Warn if the number of visits per customer per year is implausibly high or low."""
    for branch in market.banks[OURS].branches:
        visits_per_year = branch.count_annual_visits(market.start_date)
        per_customer = visits_per_year / branch.customers
        if (
            per_customer < _MIN_VISITS_PER_YEAR
            or per_customer * branch.share_outside_app > _MAX_VISITS_PER_YEAR
        ):
            problem = "the number of visits is implausible for the number of customers"
            found = lazy_format(
                "{:,} customers and {:,.0f} visits a year, or {} per customer",
                branch.customers,
                visits_per_year,
                format_count(per_customer),
            )
            yield _build_warning(
                scenario,
                problem,
                lazy_format("{}: {}", branch.name, found) if market.banks[OURS].branches[1:] else found,
                "customers means everybody who belongs to the branch, not the visitors of one day",
            )


def _check_new_banks(scenario: Document, market: Market) -> Iterator[Problem]:
    """Warn if one bank is too dominant to forecast a new rival's growth.

    Nearly everybody who leaves a smaller bank joins the dominant one, regardless of their opinions. Such a
    baseline cannot identify the choice constants.
    """
    if not any(bank.share == 0 and bank.opens is not None for bank in market.banks):
        return
    for bank in market.banks:
        if bank.share >= _DOMINANT_SHARE:
            bank_label = lazy_format("rival {} has", bank.name) if bank.name else lazy_format("we have")
            problem = lazy_format(
                "a new bank's customer gains cannot be estimated reliably when {} about half of the market "
                "or more",
                bank_label,
            )
            yield _build_warning(
                scenario,
                problem,
                lazy_format("share {:.3g}", bank.share),
                lazy_format("use market shares below {:g}", _DOMINANT_SHARE),
            )


def _build_warning(scenario: Document, problem: str, found: str = "", hint: str = "") -> Problem:
    return make_problem(scenario, ("market",), problem, found, hint, key=True)
