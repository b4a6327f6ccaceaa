"""What ``journeysim run`` says of a question about all branches."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from journeysim.answer import amount, format_currency, format_signed
from journeysim.cli.month_text import describe_limitations, trust_by_branch
from journeysim.cli.text_tables import Table, labelled, wrapped
from journeysim.language import _, and_listed, filled, marked, one_text, translated
from journeysim.search import BranchRanking, Offer, Spread
from journeysim.statistics import Estimate
from journeysim.units import duration_text


def ranking_text(ranking: BranchRanking, changed: Sequence[str]) -> str:
    """Where an option does most, and what it does in every branch.

    ``changed`` says what is other in the branches than a few weeks ago.
    """
    target = duration_text(ranking.target_wait_min)
    answer = [sentence for option in ranking.moves for sentence in _moved(ranking, option, target)]
    if ranking.option not in ranking.moves:
        answer = [*_where_most(ranking, target), *answer]
    title = _("More customers a day served within {target}").format(target=target)
    head = ["", _("served in\ntime, %"), *ranking.branches[0].gains]
    rows = [
        [branch.branch, f"{100 * branch.today:.0f}", *map(_gain_text, branch.gains.values())]
        for branch in ranking.branches
    ]
    return _page(ranking, changed, answer, Table(title, head, rows))


def _where_most(ranking: BranchRanking, target: str) -> Iterator[str]:
    """In which branch an option does most, and where it may do as much."""
    best = ranking.branches[0]
    most = best.gains[ranking.option]
    if most.low <= 0:
        yield _("{option} does not clearly help in any branch.").format(option=ranking.option)
        return
    yield _("{option} does most in {branch}: {n} more customers a day are served within {target}.").format(
        option=ranking.option, branch=best.branch, n=f"{most.mean:.0f}", target=target
    )
    if ranking.as_good:
        branches = translated(and_listed(ranking.as_good))
        yield _("It may do just as much in {branches}.").format(branches=branches)


def _moved(ranking: BranchRanking, option: str, target: str) -> Iterator[str]:
    """What an option brings that names branches: in all, then what each of them gains or loses."""
    every = ranking.together(option)
    sentence = _("{option}: in all, {n} more customers a day ({low} to {high}) are served within {target}.")
    ends = [every.low, every.high]
    if every.high < 0:
        sentence = _(
            "{option}: in all, {n} fewer customers a day ({low} to {high}) are served within {target}."
        )
        ends = [-every.high, -every.low]
    elif every.low <= 0:
        sentence = _("{option} does not clearly help: in all, as many are served within {target} as today.")
    low, high = (f"{end:.0f}" for end in ends)
    yield sentence.format(option=option, n=f"{abs(every.mean):.0f}", low=low, high=high, target=target)
    gains = {branch.branch: branch.gains[option].mean for branch in ranking.branches}
    parts = [
        filled(marked("{} gains {}") if gain > 0 else marked("{} loses {}"), branch, f"{abs(gain):.0f}")
        for branch, gain in gains.items()
        if round(gain)
    ]
    if parts:
        yield translated(one_text(parts)) + _(".")


def spread_text(ranking: BranchRanking, spread: Spread, changed: Sequence[str]) -> str:
    """In which branches to spend a sum, and what each part of it brings."""
    target, money = duration_text(ranking.target_wait_min), format_currency(ranking.currency)
    if not spread.bought:
        return _page(ranking, changed, [_nothing_to_buy(spread, money)], None)
    answer = _(
        "Spend {sum} a year in {branches}: {n} more customers a day ({low} to {high}) are served within "
        "{target}."
    ).format(
        sum=f"{amount(spread.cost)} {money}".rstrip(),
        branches=translated(and_listed([offer.branch for offer in spread.bought])),
        n=f"{spread.gain.mean:.0f}",
        low=f"{spread.gain.low:.0f}",
        high=f"{spread.gain.high:.0f}",
        target=target,
    )
    sentences = [answer]
    if spread.as_good:
        as_good = _("The last part of it may bring as much in {branches}.")
        sentences.append(as_good.format(branches=translated(and_listed(spread.as_good))))
    head = [
        _("In this order"),
        _("cost\na year") + (f"\n{money}" if money else ""),
        _("more served\nin time a day"),
    ]
    rows = [[_offered(offer), amount(offer.cost), _gain_text(offer.gain)] for offer in spread.bought]
    return _page(ranking, changed, sentences, Table("", head, rows))


def _nothing_to_buy(spread: Spread, money: str) -> str:
    if spread.cheapest is None:
        return _("Keep the money: nothing that was tried clearly helps in any branch.")
    return _(
        "No change that helps costs {budget} a year or less. The cheapest one that helps: "
        "{change}, {cost} a year."
    ).format(
        budget=f"{amount(spread.budget)} {money}".rstrip(),
        change=_offered(spread.cheapest),
        cost=f"{amount(spread.cheapest.cost)} {money}".rstrip(),
    )


def _offered(offer: Offer) -> str:
    """What is done, and where."""
    return _("{options}, {branch}").format(options=offer.option, branch=offer.branch)


def _page(ranking: BranchRanking, changed: Sequence[str], answer: Sequence[str], table: Table | None) -> str:
    """An answer with its table, and what it rests on."""
    trust = [*trust_by_branch({branch.branch: branch.trust for branch in ranking.branches})]
    trust += describe_limitations({branch.branch: branch.limitations for branch in ranking.branches})
    left_out = [translated(filled("{}: {}", name, reason)) for name, reason in ranking.left_out]
    return "\n".join(
        [
            *wrapped(ranking.question, ""),
            "",
            *labelled(_("Answer"), answer),
            *(["", *table.lines()] if table else []),
            *([""] if trust or changed or left_out else []),
            *labelled(_("Rests on"), trust),
            *labelled(_("What changed"), changed),
            *labelled(_("Left out"), left_out),
        ]
    )


def _gain_text(gain: Estimate) -> str:
    """A gain with its interval; a dash where an option changes nothing."""
    if gain.low == gain.high == 0:
        return "\N{EN DASH}"
    low, high = (f"{end:.0f}".replace("-", "\N{MINUS SIGN}") for end in (gain.low, gain.high))
    return _("{middle} ({low} to {high})").format(middle=format_signed(gain.mean), low=low, high=high)
