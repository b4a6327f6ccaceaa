"""The terminal output of ``journeysim run`` for a scenario that covers all branches of a bank."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from math import isnan
from typing import TYPE_CHECKING, Any

from journeysim.answer.estimates.results import serialise_estimate
from journeysim.answer.metric_columns import amount
from journeysim.journey.schema.limitations import LIMITATION_TEXTS, Limitation
from journeysim.journey.yaml.scalars import TRUST_TEXTS, Trust
from journeysim.language import (
    _,
    gettext_noop,
    join_messages,
    join_names,
    lazy_format,
    translate_lazy,
)
from journeysim.search.best_branches import BestBranch, list_best_branches
from journeysim.search.costs import explain_budget_use
from journeysim.statistics import Estimate
from journeysim.utils.quantities import (
    format_axis_number,
    format_currency,
    format_duration,
    format_interval,
    format_money,
    format_signed,
)
from journeysim.utils.text_tables import (
    COLUMN_GAP,
    DataTable,
    format_labelled,
    measure_display_width,
    wrap_text,
)

if TYPE_CHECKING:
    from journeysim.search.branches import BranchRanking, Offer, Spread

_MAX_DESCRIBED_OPTIONS = 3
"""The most options whose best branch is named in a sentence. The table shows them all."""


def format_ranking(ranking: BranchRanking, changed: Sequence[str]) -> str:
    """Format the ranking of branches by how much an option improves their service.

    ``changed`` holds lines on what has changed in the branches in recent weeks.
    """
    target = format_duration(ranking.target_wait_min)
    answer = list(_describe_best_branches(list_best_branches(ranking), target))
    for option in ranking.moves:
        answer += _describe_transfer(ranking, option, target)
    title = _("Additional customers a day served within {target}").format(target=target)
    head = ["", _("service level\ntoday, %"), *ranking.branches[0].gains]
    rows = [
        [branch.branch, f"{100 * branch.today:.0f}", *map(_format_gain, branch.gains.values())]
        for branch in ranking.branches
    ]
    return _format_page(ranking, changed, answer, DataTable(title, head, rows))


def _describe_best_branches(best_branches: Sequence[BestBranch], target: str) -> Iterator[str]:
    """Yield sentences on where the most helpful options help most."""
    if len(best_branches) > _MAX_DESCRIBED_OPTIONS and not best_branches[0].gain.low > 0:
        yield _("No change that was tried in every branch clearly helps in any of them.")
        return
    for best in best_branches[:_MAX_DESCRIBED_OPTIONS]:
        yield from _describe_best_branch(best, target)


def _describe_best_branch(best: BestBranch, target: str) -> Iterator[str]:
    """Yield sentences on the branch where an option helps most, and on branches that are nearly tied."""
    if not best.gain.low > 0:
        yield _("{option} does not clearly help in any branch.").format(option=best.option)
        return
    yield _("{option} helps most in {branch}: {n} more customers a day are served within {target}.").format(
        option=best.option, branch=best.branch, n=f"{best.gain.mean:.0f}", target=target
    )
    if best.as_good:
        branches = translate_lazy(join_names(best.as_good))
        yield _("It may help just as much in {branches}.").format(branches=branches)


def _describe_transfer(ranking: BranchRanking, option: str, target: str) -> Iterator[str]:
    """Describe the gains of an option that affects only certain branches, such as a staff transfer."""
    total = ranking.together(option)
    sentence = _("{option}: in total, {n} more customers a day ({low} to {high}) are served within {target}.")
    ends = [total.low, total.high]
    if total.high < 0:
        sentence = _(
            "{option}: in total, {n} fewer customers a day ({low} to {high}) are served within {target}."
        )
        ends = [-total.high, -total.low]
    elif not total.low > 0:
        sentence = _(
            "{option} makes no clear difference to the total number of customers served within {target}."
        )
    low, high = (f"{end:.0f}" for end in ends)
    yield sentence.format(option=option, n=f"{abs(total.mean):.0f}", low=low, high=high, target=target)
    gains = {branch.branch: branch.gains[option].mean for branch in ranking.branches}
    parts = [
        lazy_format(
            gettext_noop("{} gains {}") if gain > 0 else gettext_noop("{} loses {}"),
            branch,
            f"{abs(gain):.0f}",
        )
        for branch, gain in gains.items()
        if round(gain)
    ]
    if parts:
        yield translate_lazy(join_messages(parts)) + _(".")


def format_allocation(ranking: BranchRanking, allocation: Spread, changed: Sequence[str]) -> str:
    """Format the recommended split of a budget among branches, with the gain from each investment."""
    target = format_duration(ranking.target_wait_min)
    money = format_currency(ranking.currency)
    if not allocation.bought:
        return _format_page(ranking, changed, [_describe_unspent_budget(allocation, ranking.currency)], None)
    answer = _(
        "Spend {sum} of the yearly budget in {branches}: {n} more customers a day ({low} to {high}) are "
        "served within {target}."
    ).format(
        sum=format_money(allocation.cost, ranking.currency),
        branches=translate_lazy(join_names([offer.branch for offer in allocation.bought])),
        n=f"{allocation.gain.mean:.0f}",
        low=f"{allocation.gain.low:.0f}",
        high=f"{allocation.gain.high:.0f}",
        target=target,
    )
    sentences = [answer]
    if allocation.as_good:
        as_good = _("The last part of the budget may achieve just as much in {branches}.")
        sentences.append(as_good.format(branches=translate_lazy(join_names(allocation.as_good))))
    head = [
        _("In order of priority"),
        _("budget\nused") + (f"\n{money}" if money else ""),
        _("more customers a day\nserved within target"),
    ]
    rows = [
        [_format_offer(offer), amount(offer.cost), _format_gain(offer.gain)] for offer in allocation.bought
    ]
    return _format_page(ranking, changed, sentences, DataTable("", head, rows), [explain_budget_use()])


def _describe_unspent_budget(allocation: Spread, currency: str) -> str:
    if allocation.cheapest is None:
        return _("Do not spend the budget: none of the changes tested clearly helps in any branch.")
    return _(
        "No helpful change fits a budget of {budget} a year. The cheapest is {change}, which needs a yearly "
        "budget of {cost}."
    ).format(
        budget=format_money(allocation.budget, currency),
        change=_format_offer(allocation.cheapest),
        cost=format_money(allocation.cheapest.cost, currency),
    )


def _format_offer(offer: Offer) -> str:
    """Format a candidate investment as the what-if option's name followed by the branch's name."""
    return _("{options}, {branch}").format(options=offer.option, branch=offer.branch)


def _format_page(
    ranking: BranchRanking,
    changed: Sequence[str],
    answer: Sequence[str],
    table: DataTable | None,
    notes: Sequence[str] = (),
) -> str:
    """Lay out a recommendation that covers several branches, with its table and caveats."""
    trust = list(
        describe_trust_levels({branch.branch: branch.validation_status for branch in ranking.branches})
    )
    trust += describe_limitations({branch.branch: branch.limitations for branch in ranking.branches})
    trust += notes
    omitted = [translate_lazy(lazy_format("{}: {}", name, reason)) for name, reason in ranking.left_out]
    label = _("Recommendation")
    parts = {_("Based on"): trust, _("What changed"): changed, _("Left out"): omitted}
    indent = max(map(measure_display_width, [label, *parts])) + COLUMN_GAP
    return "\n".join(
        [
            *wrap_text(ranking.question, ""),
            "",
            *format_labelled(label, answer, indent),
            *(["", *table.format_lines()] if table else []),
            *([""] if trust or changed or omitted else []),
            *(line for heading, texts in parts.items() for line in format_labelled(heading, texts, indent)),
        ]
    )


def _format_gain(gain: Estimate) -> str:
    """Format a gain with its confidence interval, or as a dash if the option has no effect."""
    if gain.low == gain.high == 0:
        return "\N{EN DASH}"
    mean, low, high = format_signed(gain.mean), *map(format_axis_number, (gain.low, gain.high))
    return mean if isnan(gain.low) else format_interval(mean, low, high)


def describe_trust_levels(trust: Mapping[str, Trust | None]) -> Iterator[str]:
    """Yield lines that name the branches whose models are too unreliable for what-if analysis.

    There is one line for each trust level other than ``what-ifs``.
    """
    for kind, text in TRUST_TEXTS.items():
        names = [name for name, level in trust.items() if level == kind]
        if names and kind != "what-ifs":
            yield translate_lazy(lazy_format("{}: {}", join_names(names), lazy_format(text)))


def describe_limitations(limitations: Mapping[str, Sequence[Limitation]]) -> Iterator[str]:
    """Yield a line for each real pattern that the simulation misses, naming the branches affected."""
    for kind, text in LIMITATION_TEXTS.items():
        if names := [name for name, kinds in limitations.items() if kind in kinds]:
            yield translate_lazy(lazy_format("{}: {}", join_names(names), lazy_format(text)))


def list_ranking_rows(ranking: BranchRanking) -> Iterator[dict[str, Any]]:
    """Return a row for each option in each branch."""
    return (
        {"branch": each.branch, "option": option, **serialise_estimate(gain)}
        for each in ranking.branches
        for option, gain in each.gains.items()
    )
