"""An option's changes in the two forms that all outputs use: as sentences, and as labels with "old → new"."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from journeysim.answer.decision.findings.changes import compare_definitions, to_finding
from journeysim.answer.decision.records import Finding
from journeysim.answer.metric_columns import add_full_stop, format_name_preview
from journeysim.answer.wording.figures import format_need, quote_name
from journeysim.answer.wording.phrases import join_all
from journeysim.answer.wording.settings import (
    add_branches,
    describe_setting,
    fill_sentence,
    format_value_in_effect,
    has_words,
    name_members,
    name_setting,
)
from journeysim.errors import format_inline_value
from journeysim.journey.schema.forms.sketch import to_short_map
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.scalars import as_calendar_days, is_duration, parse_duration
from journeysim.language import _, abridge, capitalise, gettext_noop, translate_name, translate_plural
from journeysim.scenario.changes.typed_changes import find_adjustment
from journeysim.scenario.effects.closures import list_closures
from journeysim.scenario.effects.values_in_effect import (
    ChangedSetting,
    ValueChange,
    get_branch_maps,
    split_branch,
    split_changes,
    to_typed_value,
)
from journeysim.scenario.scenario import Option, Scenario
from journeysim.utils.quantities import format_amount

CHANGE_PHRASES = {
    "more_staff": gettext_noop("{group} raised from {today} to {value}"),
    "fewer_staff": gettext_noop("{group} cut from {today} to {value}"),
    "staff_between": gettext_noop("{change} between {start} and {end}"),
    "staff_at_times": gettext_noop("{change} at certain times"),
    "more_staff_at_times": gettext_noop("more {group} at certain times"),
    "fewer_staff_at_times": gettext_noop("fewer {group} at certain times"),
    "complex_setting": gettext_noop("{key} changed"),
    "addition": gettext_noop("new {key}"),
    "removal": gettext_noop("{key} removed"),
}
"""The template for each kind of change other than a ``setting``, which has several."""
_PERIODS = {
    "period": gettext_noop("only {days}"),
    "new_customers_come": gettext_noop("the new customers join {days}"),
}
_PERIOD_ENDS = {"from": gettext_noop("from {day}"), "until": gettext_noop("until {day}")}
_MAX_VALUE_LENGTH = 70
_MAX_VALUES = 4
"""The most values that are given for one change, which can differ by branch or have several entries."""
_MAX_CHANGES = 12


class ChangeText(NamedTuple):
    """The two forms of one change."""

    sentence: str  # "tellers raised from 3 to 4"
    label: str  # "number of tellers: 3 → 4"
    needs_label: bool = False  # whether the sentence omits values that the label gives briefly


def describe_changes(scenario: Scenario, option: Option) -> list[ChangeText]:
    """Return both forms of each change that an option makes to the baseline.

    If an option changes a headcount and a break, or replaces a whole group, the words may name only the
    headcount, although everything is simulated.
    """
    return list(map(word_change, compare_definitions(scenario, scenario.baseline_option, option)))


def label_changes(before: Option | None, after: Option, changes: Iterable[tuple[str, Any]]) -> list[str]:
    """Return a label for each path and its typed value, which is None for a removal."""
    return [word_change(to_finding(each)).label for each in split_changes(before, after, list(changes))]


def summarise_changes(scenario: Scenario, option: Option, most: int = _MAX_CHANGES) -> str:
    """Return one sentence with an option's first changes and their terms, or nothing if it has none."""
    changes = abridge([each.sentence for each in describe_changes(scenario, option)], most)
    text = add_full_stop(_("; ").join([*changes, *describe_terms(scenario, option)])) if changes else ""
    return text if re.match(r"\w+\.\S", text) else capitalise(text)  # a path keeps its spelling


def describe_terms(scenario: Scenario, option: Option) -> Iterator[str]:
    """Say where the customers of closed branches go, when an option's changes apply and how they fade."""
    for closed, receiver in list_closures(option, scenario.baseline_option):
        yield _("the customers of {closed} go to {receiver}").format(
            closed=translate_name(closed.name), receiver=translate_name(receiver.name)
        )
    for key, value in scenario.settings["options"].get(option.name, {}).items():
        if value and key in _PERIODS:
            yield _(_PERIODS[key]).format(
                days=" ".join(_(_PERIOD_ENDS[end]).format(day=value[end]) for end in value)
            )
        elif value and key == "half_life_months":
            yield _("the effect of training halves every {n} months").format(n=f"{value:g}")


def describe_costs(option: Option) -> list[str]:
    """Say which costs an option has besides its staff."""
    yearly = _("costs {amount} a year") if option.cost_per_year > 0 else _("saves {amount} a year")
    once = _("costs {amount} once") if option.cost_once > 0 else _("saves {amount} once")
    return [
        text.format(amount=format_amount(round(cost, 0), option.journey.currency))
        for text, cost in ((yearly, option.cost_per_year), (once, option.cost_once))
        if cost
    ]


def describe_map_differences(first: Journey, other: Journey, ignored: Sequence[str] = ()) -> list[str]:
    """Label each value of a map that differs from another's, apart from texts and ``ignored`` paths."""
    texts = dict.fromkeys(("journey", *Journey.list_keys("description", "display")))
    maps = ValueChange("", *(to_short_map(each.document).data | texts for each in (first, other)))
    differences = (each for each in maps.split(is_whole=lambda _change: False) if each.path not in ignored)
    return abridge([_label_value(each) for each in differences if each.old != each.new], _MAX_CHANGES)


def state_change(kind: str, **facts: Any) -> str:
    """Return what the facts of a change say by themselves, without the old value of a setting."""
    if kind == "setting":
        return describe_setting(facts["key"], facts["value"], facts.get("to", ""))
    if "key" in facts:
        facts["key"] = name_setting(facts["key"], facts.get("to", ""))
    if part := facts.get("change"):
        facts["change"] = state_change(part.kind, **part.facts)
    return _(CHANGE_PHRASES[kind]).format(**facts | {"group": format_need(facts.get("group", ""))})


def word_change(change: Finding) -> ChangeText:
    """Return both forms of one change."""
    stated = state_change(change.kind, **change.facts)
    texts = [_word_setting(each) for each in change.settings]
    if "key" in change.facts and texts:
        return texts[0]._replace(sentence=texts[0].sentence or stated)
    # A finding about the number of staff knows one number, whereas its settings can have several.
    label = _("; ").join(each.label for each in texts) or stated
    has_several = sum(".count." in each.path for each in change.settings) > 1
    return ChangeText(label if has_several else stated, label)


def _word_setting(setting: ChangedSetting) -> ChangeText:
    """Return both forms of a setting's change, without a sentence unless all its values have one."""
    path, typed, to = setting.path, setting.typed, setting.route_target
    if typed is None:
        return ChangeText("", state_change("removal", key=path, to=to))
    adjustment = find_adjustment(path, typed)
    values = _fit(setting.values)
    if path.endswith(".per_hour") and adjustment and not 0 < len(values) <= _MAX_VALUES:
        values = _fit(replace(setting, path=path.replace(".per_hour", ".per_day")).values) or values
    if not values or setting.is_new:
        text = format_inline_value(to_typed_value(path, typed))
        is_vague = isinstance(typed, dict | list) and not setting.is_new and len(text) <= _MAX_VALUE_LENGTH
        return ChangeText("", _("{}: {}").format(name_setting(path, to), text), is_vague)
    amount = adjustment.text[0] + format_value_in_effect(path, adjustment.text[1:]) if adjustment else ""
    sentences, labels, needs_label = zip(
        *(_word_value(each, setting, amount) for each in values), strict=True
    )
    is_one_step = bool(adjustment) and len(values) > 1  # "up by 1" is shorter than each branch's numbers
    sentence = _("; ").join(abridge(sentences, _MAX_VALUES)) if all(sentences) and not is_one_step else ""
    return ChangeText(sentence, _("; ").join(abridge(labels, _MAX_VALUES)), is_one_step or any(needs_label))


def _word_value(change: ValueChange, setting: ChangedSetting, amount: str) -> ChangeText:
    """Return both forms of a value's change, without a sentence unless the values have words and differ."""
    to, old, new = setting.route_target, change.old, change.new
    if said := _name_event(change, setting.after):
        return ChangeText(said, said)
    label = _label_value(change, to, amount)
    values = change.means or (old, new)
    today, value = (_format_plain_value(change.path, each) for each in values)
    if value and old != new and (old is None or new == "closed"):
        return ChangeText("", label)  # the new value says it all
    if not today or not value or today == value:
        return ChangeText("", label, needs_label=True)
    if not has_words(change.path, to):
        return ChangeText(_label_value(change, to), label)
    sentence = fill_sentence(
        _choose_verb(*values), name_setting(change.path, to, change.branches), today=today, value=value
    )
    return ChangeText(
        _("{change} on average").format(change=sentence) if change.means else sentence,
        label,
        "{" in label,
    )


def _name_event(change: ValueChange, option: Option) -> str:
    """Return the words for a change that means more than its values, such as a closure, or nothing."""
    (entry, keys), old, new = split_branch(change.path), change.old, change.new
    branches = change.branches or entry
    match keys:
        case ["staff", group, "serves"] if old and old != new and _keeps_order(old, new):
            return _describe_queues(add_branches(name_members(group), branches), old, new)
        case ["touchpoints", step, "same_server"] if bool(old) != bool(new):
            template = _("{step} continues the conversation") if new else _("customers queue again at {step}")
            return add_branches(template.format(step=format_need(step)), branches)
        case ["arrivals", "volume_factor"] if (old == 0) != (new == 0):
            maps = {
                name: each for at in branches or [""] for name, each in get_branch_maps(option, at).items()
            }
            has_bookings = any(each.arrivals.appointments for each in maps.values())
            closed = (
                _("{branches} closed, except for appointments") if has_bookings else _("{branches} closed")
            )
            names = format_name_preview([name or each.name for name, each in maps.items()])
            return (_("{branches} open") if new else closed).format(branches=names)
    return ""


def _keeps_order(old: list[str], new: list[str]) -> bool:
    """Return whether a list only gains entries at its end, or only loses some."""
    return new[: len(old)] == old or new == [each for each in old if each in new]


def _choose_verb(old: Any, new: Any) -> str:
    """Return the template for a new value, which tells the direction if a duration changes."""
    if as_calendar_days(old) and as_calendar_days(new):
        old = as_calendar_days(old)
        new = as_calendar_days(new)
    if not (is_duration(old) and is_duration(new)):
        return _("{key} changed from {today} to {value}")
    return (
        _("{key} shortened from {today} to {value}")
        if parse_duration(new) < parse_duration(old)
        else _("{key} lengthened from {today} to {value}")
    )


def _describe_queues(staff: str, old: list[str], new: list[str]) -> str:
    """Say which queues a group takes on, or which it gives up."""
    queues = [quote_name(format_need(each)) for each in (*old, *new) if (each in old) != (each in new)]
    template = (
        translate_plural(
            "{staff} also serve the queue {queues}", "{staff} also serve the queues {queues}", len(queues)
        )
        if len(new) > len(old)
        else translate_plural(
            "{staff} no longer serve the queue {queues}",
            "{staff} no longer serve the queues {queues}",
            len(queues),
        )
    )
    return template.format(staff=staff, queues=join_all(queues))


def _format_plain_value(path: str, value: Any) -> str:
    """Return a value as it can stand in a sentence, or nothing if it is missing or needs a mapping."""
    if path.endswith(".count") and isinstance(value, dict) and all(type(n) is int for n in value.values()):
        return f"{min(value.values())}–{max(value.values())}"
    if value is None or "{" in (text := format_value_in_effect(path, value)):
        return ""
    return (
        quote_name(text)
        if (isinstance(value, list | dict) or path.endswith(".next")) and has_words(path)
        else text
    )


def _label_value(change: ValueChange, to: str = "", amount: str = "") -> str:
    """Return "setting: old → new", followed by the ``amount`` of a relative change."""
    old, new = (format_value_in_effect(change.path, value) for value in (change.old, change.new))
    if change.means == (change.old, change.new):
        old = _("mean {amount}").format(amount=old)
    text, is_same = f"{old} → {new}", change.old == change.new
    if not _is_short(change):
        text = _("unchanged") if is_same else _("differs")
    elif detail := _("unchanged") if is_same else amount:
        text = _("{name} ({detail})").format(name=text, detail=detail)
    return _("{}: {}").format(name_setting(change.path, to, change.branches), text)


def _fit(changes: Sequence[ValueChange]) -> list[ValueChange]:
    """Return changes that are short enough to read, if need be entry by entry, or none at all."""
    differing = [each for each in changes if each.old != each.new] or changes
    parts = [part for change in differing for part in change.split_shares() or change.split(_is_short)]
    return parts if all(each.old == each.new or _is_short(each) for each in parts) else []


def _is_short(change: ValueChange) -> bool:
    return all(
        len(format_value_in_effect(change.path, each)) <= _MAX_VALUE_LENGTH
        for each in (change.old, change.new)
    )
