"""The lines of the read-back that say how a scenario's options and a market's branches differ."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence

from journeysim.cli.texts.map_lines import describe_rushes, describe_volume
from journeysim.cli.texts.need_lines import describe_need_roles
from journeysim.cli.texts.phrases import Line, group_alike, join_clauses, list_briefly
from journeysim.cli.texts.rework_lines import describe_rework
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import join_path
from journeysim.language import _, translate_lazy, translate_name
from journeysim.market.settings import MarketBranch
from journeysim.scenario.options.unclear_steps import list_unclear_steps
from journeysim.scenario.scenario import Option, Scenario
from journeysim.scenario.unasked_changes import list_confirmations

_VOLUME_PATHS = ("arrivals", "arrivals.per_day", "arrivals.per_hour")


def describe_options(scenario: Scenario) -> Iterator[Line]:
    """Yield what each option changes, including what it was not asked to."""
    unasked = defaultdict[str, list[str]](list)
    for change in scenario.unasked_changes:
        unasked[change.option].append(_("also {effect}").format(effect=translate_lazy(change.effect)))
    if unasked[""]:
        yield Line(join_clauses(_("the change to all options"), unasked[""]))
    usual = _list_features(scenario.baseline_option.journey)
    shown = set[str]()
    for option in scenario.options:
        effects = unasked[option.name]
        if len(scenario.options) > 1 or effects:
            features = [text for text in _list_features(option.journey) if text not in usual]
            text = join_clauses(option.name, [*_list_changes(scenario, option), *effects, *features])
            # In a large grid many options share a side effect, so only the first is safe from folding.
            is_kept = option.name == scenario.baseline or not shown.issuperset(effects)
            shown.update(effects)
            yield Line(text, "" if is_kept else option.name)


def _list_features(journey: Journey) -> list[str]:
    """Return what follows from a map without being written in it."""
    rework = (line.text for line in describe_rework(journey))
    return [*describe_rushes(journey), *describe_need_roles(journey), *rework]


def _list_changes(scenario: Scenario, option: Option) -> list[str]:
    # The answer is slow to import, and a map alone does not need it.
    from journeysim.answer.wording.changes import describe_changes, describe_costs, describe_terms

    if option.name == scenario.baseline:
        return [_("the baseline, as above")]
    written = scenario.settings["options"].get(option.name, {})
    clauses = [
        each.label if each.needs_label else each.sentence for each in describe_changes(scenario, option)
    ]
    removed = list_confirmations(written) or _list_replaced_shifts(scenario, option)
    clauses += [_("{path}: removed").format(path=path) for path in removed]
    return [
        *(clauses or [_("no changes of its own")]),
        *describe_terms(scenario, option),
        *describe_costs(option),
        *(
            _("not ranked until {name} has meets_need").format(name=translate_name(path[-1]))
            for path in list_unclear_steps(scenario.baseline_option, option)
        ),
    ]


def _list_replaced_shifts(scenario: Scenario, option: Option) -> list[str]:
    """Return the paths of the shifts that an option's counts replace, unless a side effect says so."""
    said = {path for each in scenario.unasked_changes if each.option == option.name for path in each.removals}
    before = scenario.baseline_option.journey.staff
    paths = (
        join_path("staff", name, "shifts")
        for name, group in option.journey.staff.items()
        if group.count and not group.shifts and name in before and before[name].shifts
    )
    return [path for path in paths if path not in said]


def describe_branches(branches: Sequence[MarketBranch]) -> Iterator[Line]:
    """Yield each branch's volume and how it differs from the first, on one line for those that are alike."""
    first, maps = branches[0], {id(branch.journey): branch.journey for branch in branches}
    by_map = {key: _compare_maps(first.journey, journey) for key, journey in maps.items()}
    clauses = {branch.name: list(by_map[id(branch.journey)]) for branch in branches}
    for branch in branches:
        if branch.customers != first.customers:
            text = _("customers who live nearby: {first:,} → {own:,}")
            clauses[branch.name].append(text.format(first=first.customers, own=branch.customers))
        if branch.nearest:
            clauses[branch.name].append(_("nearest to {name}").format(name=list_briefly([branch.nearest])))
    yield from group_alike(clauses)
    text = _("differences are from {name}, which the lines below describe")
    yield Line(text.format(name=list_briefly([first.name])))


def _compare_maps(first: Journey, journey: Journey) -> list[str]:
    """Return a branch's volume, followed by the other differences from the first branch's map."""
    from journeysim.answer.wording.changes import describe_map_differences  # slow to import

    usual, volume = map(describe_volume, (first, journey))
    return [volume, *describe_map_differences(first, journey, _VOLUME_PATHS if volume != usual else ())]
