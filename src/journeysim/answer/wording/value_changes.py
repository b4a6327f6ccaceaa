"""An option's changes as "old → new", for ``check`` and the report."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from journeysim.answer.decision.changes import compare_definitions, list_own_changes, list_settings
from journeysim.answer.decision.records import Terms
from journeysim.answer.estimates.comparison import OutputMedium
from journeysim.answer.metric_columns import format_name_preview
from journeysim.answer.wording.sentences import phrase_findings
from journeysim.answer.wording.settings import format_value_in_effect, name_setting
from journeysim.errors import format_inline_value
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import join_path
from journeysim.journey.schema.sketch import to_short_map
from journeysim.language import _, gettext_noop
from journeysim.scenario.scenario import Option, Scenario
from journeysim.scenario.typed_changes import find_adjustment
from journeysim.scenario.values_in_effect import ValueChange, compare_values, split_change, to_typed_value

_MAX_VALUE_LENGTH = 70
_MAX_VALUES = 4
"""The most values that are given for one change, which can differ by branch or have several entries."""
_MAX_DIFFERENCES = 12
_PERIOD_LABELS = {"from": gettext_noop("from {day}"), "until": gettext_noop("until {day}")}


def describe_time_limits(scenario: Scenario, option: Option) -> list[str]:
    """Say when an option's changes apply and how they fade, unless they last throughout."""
    document = scenario.settings["options"].get(option.name) or {}
    period, months = document.get("period"), document.get("half_life_months")
    limits = [
        _("only {days}").format(days=format_period(period)) if period else "",
        _("the effect of training halves every {n} months").format(n=f"{months:g}") if months else "",
    ]
    return [limit for limit in limits if limit]


def format_period(period: Mapping[str, Any]) -> str:
    """Return the ``from`` and ``until`` of a scenario's period in words."""
    return " ".join(_(_PERIOD_LABELS[word]).format(day=day) for word, day in period.items())


def describe_changes(
    scenario: Scenario, today: Option, option: Option, reader: OutputMedium = "terminal"
) -> list[str]:
    """Describe each change that an option makes, in words wherever there are any for it.

    A page is read by people who do not know the file format, so it shows no mappings or unset keys.
    """
    written, clauses = list_own_changes(scenario, today, option), list[str]()
    # A finding about the number of staff names no branch, and knows one number for each group.
    counts = [path.partition(".count.")[0] for path in written if ".count." in path]
    find = compare_definitions if option.branches == 1 and len(counts) == len({*counts}) else list_settings
    for finding in find(scenario, today, option):
        path, to = finding.facts.get("key", ""), finding.facts.get("to", "")
        is_setting = finding.kind in ("setting", "complex_setting") and path in written
        lines = _describe_values(today, option, path, written[path], to) if is_setting else []
        if not lines and finding.kind == "complex_setting" and _is_short(path, written[path]):
            value = format_inline_value(written[path])
            lines = [_("{key} set to {value}").format(key=name_setting(path, to), value=value)]
        is_technical = any("{" in line or _("not set") in line for line in lines)
        is_readable = lines and (reader == "terminal" or not is_technical)
        clauses += lines if is_readable else phrase_findings([finding], Terms.of(scenario))
    return clauses


def describe_map_differences(first: Journey, other: Journey, ignored: Collection[str] = ()) -> list[str]:
    """Describe each value of a map that differs from another's, apart from texts and ``ignored`` paths."""
    texts = dict.fromkeys(("journey", *Journey.list_keys("description", "display")))
    old, new = (to_short_map(each.document).data | texts for each in (first, other))
    lines = [
        _format_change(name_setting(path), ValueChange(path, *values))
        if _is_short(path, *values)
        else _("{}: {}").format(name_setting(path), _("differs"))
        for path, *values in _find_differences(old, new)
        if path not in ignored
    ]
    return _abridge(lines, _MAX_DIFFERENCES)


def _find_differences(old: Any, new: Any, *keys: str) -> Iterator[tuple[str, Any, Any]]:
    """Yield the path and both values wherever two mappings differ."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key in old | new:
            yield from _find_differences(old.get(key), new.get(key), *keys, str(key))
    elif old != new:
        yield join_path(*keys), old, new


def _describe_values(today: Option, option: Option, path: str, typed: Any, to: str) -> list[str]:
    changes = _fit(compare_values(today, option, path, typed))
    if path.endswith(".per_hour") and find_adjustment(path, typed) and not 0 < len(changes) <= _MAX_VALUES:
        changes = _fit(compare_values(today, option, path.replace(".per_hour", ".per_day"), typed)) or changes
    return _abridge([_format_change(name_setting(each.path, to), each) for each in changes])


def list_change_by_path(today: Option | None, option: Option, path: str, typed: Any) -> list[str]:
    """Give a change by its path, with the old and new value if there is another option to compare with."""
    return [line for change in split_change(path, typed) for line in _list_values(today, option, *change)]


def _list_values(today: Option | None, option: Option, path: str, typed: Any) -> list[str]:
    changes = _fit(compare_values(today, option, path, typed)) if today and today is not option else []
    amount = adjustment.text if (adjustment := find_adjustment(path, typed)) else ""
    lines = [_format_change(each.path, each, amount) for each in changes]
    return _abridge(lines) or [_("{}: {}").format(path, format_inline_value(to_typed_value(path, typed)))]


def _fit(changes: Sequence[ValueChange]) -> list[ValueChange]:
    """Return changes that are short enough to read, or none at all."""
    parts = [part for change in changes for part in _split_if_long(change)]
    fits = all(each.old == each.new or _is_short(each.path, each.old, each.new) for each in parts)
    return parts if fits else []


def _split_if_long(change: ValueChange) -> Iterator[ValueChange]:
    """Yield a change, or only the entries that differ if it has long mappings with some of the same keys."""
    old, new = change.old, change.new
    are_alike = isinstance(old, dict) and isinstance(new, dict) and old.keys() & new.keys()
    if not are_alike or old == new or _is_short(change.path, old, new):
        yield change
        return
    for key in old | new:
        if old.get(key) != new.get(key):
            path = f"{change.path}.{join_path(str(key))}"
            yield from _split_if_long(replace(change, path=path, old=old.get(key), new=new.get(key)))


def _is_short(path: str, *values: Any) -> bool:
    return all(len(format_value_in_effect(path, value)) <= _MAX_VALUE_LENGTH for value in values)


def _format_change(subject: str, change: ValueChange, amount: str = "") -> str:
    old, new = (format_value_in_effect(change.path, value) for value in (change.old, change.new))
    if change.is_mean:
        old = _("mean {amount}").format(amount=old)
    text = f"{old} → {new}"
    if change.old == change.new:
        text = _add_detail(text, _("unchanged")) if _is_short(change.path, change.old) else _("unchanged")
    elif amount:
        text = _add_detail(text, amount)
    if change.branches:
        subject = _add_detail(subject, format_name_preview(change.branches))
    return _("{}: {}").format(subject, text)


def _add_detail(text: str, detail: str) -> str:
    return _("{name} ({detail})").format(name=text, detail=detail)


def _abridge(lines: list[str], most: int = _MAX_VALUES) -> list[str]:
    more = len(lines) - most
    return [*lines[:most], _("and {n} more").format(n=more)] if more > 1 else lines
