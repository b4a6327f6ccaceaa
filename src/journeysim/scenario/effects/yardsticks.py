"""The options that change how customers judge the service, but not the service. They are not ranked."""

from __future__ import annotations

from journeysim.journey.checks.raised_limits import RaisedLimit, find_raised_limit
from journeysim.journey.yaml.document import Loc
from journeysim.scenario.effects.detection import find_option_effect
from journeysim.scenario.scenario import Option


def only_changes_expectations(option: Option, baseline: Option) -> bool:
    """Return whether an option changes a promise, an acceptable wait or rework, and at most scores too."""
    paths = _list_paths(option, baseline)
    others = [path for path in paths if not _is_expectation(path)]
    return others != paths and all(map(_is_score, others))


def only_changes_scores(option: Option, baseline: Option) -> bool:
    """Return whether an option changes nothing but the scores of outcomes or lateness, and has no cost."""
    paths = _list_paths(option, baseline)
    is_free = (option.cost_per_year, option.cost_once) == (baseline.cost_per_year, baseline.cost_once)
    return is_free and bool(paths) and all(map(_is_score, paths))


def changes_yardstick(option: Option, baseline: Option) -> bool:
    """Return whether an option lets customers accept more, or only changes their expectations or scores."""
    only_judges = only_changes_expectations(option, baseline) or only_changes_scores(option, baseline)
    return only_judges or bool(list_raised_limits(option, baseline))


def list_raised_limits(option: Option, baseline: Option) -> list[RaisedLimit]:
    """Return, for each branch that has any, the waits for which an option lets customers accept more."""
    pairs = zip(baseline.branch_maps, option.branch_maps, strict=False)
    return [found for pair in pairs if (found := find_raised_limit(*pair))]


def changes_promise(option: Option, baseline: Option) -> bool:
    """Return whether an option adds, removes or changes the promise of any need."""
    return any(map(_is_promise, _list_paths(option, baseline)))


def _list_paths(option: Option, baseline: Option) -> list[Loc]:
    # A period only says when the other changes apply.
    return [path for path in find_option_effect(option, baseline).effective if path[0] != "period"]


def _is_promise(path: Loc) -> bool:
    return path[0] == "needs" and path[2:] in (("promised_within",), ("promised_from",))


def _is_expectation(path: Loc) -> bool:
    is_default_wait = path[:3] == ("behaviour", "waiting", "acceptable")
    is_role = path[4:] == ("rework",) and isinstance(path[3], int)
    return _is_promise(path) or is_default_wait or is_role or "acceptable_wait" in path[2:]


def _is_score(path: Loc) -> bool:
    match path:
        case ("outcomes", _, "score") | ("needs", _, "score_if_late") | ("behaviour", "waiting", "late"):
            return True
    return False
