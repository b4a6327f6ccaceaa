"""The names in a fitted map: matching them to the previous map's, renaming and translating them."""

from __future__ import annotations

import functools
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import fields, is_dataclass, replace
from difflib import SequenceMatcher
from pathlib import Path
from typing import Any, TypeVar, cast

import polars as pl
import yaml

from journeysim.calibration.estimation.fit import BranchFit
from journeysim.calibration.logs.records import Log
from journeysim.journey.load import validate_leniently
from journeysim.journey.schema.forms.sketch import complete_map
from journeysim.journey.schema.lookups.parts import Reference
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.document import get_entries
from journeysim.journey.yaml.editor import compose, format_yaml_key, node_to_data, replace_spans
from journeysim.journey.yaml.keys import Key
from journeysim.journey.yaml.reader import parse_leniently
from journeysim.language import (
    Language,
    MapLanguage,
    detect_records_language,
    find_declared_language,
    get_translations,
    gettext_noop,
)

NameChanges = Mapping[str, Mapping[str, str]]
"""For each section of a map, a mapping from old names to new names."""
_SectionPair = tuple[Mapping[str, Any], Mapping[str, Any]]
"""The same section from the new map and from the previous map."""

NAMED_SECTIONS = ("queues", "segments", "touchpoints", "needs", "staff")
"""Map sections whose keys are names, ordered so that a section precedes those that refer to it."""
_SECTION_BY_COLUMN = {
    "need": "needs",
    "segment": "segments",
    "place": "touchpoints",
    "line": "queues",
    "group": "staff",
}
"""The map section that defines the names in each column of a step table."""


def rename_in_map(text: str, names: NameChanges) -> str:
    """Apply name changes throughout the text of a journey map.

    Both definitions and references are changed.
    """
    if not any(names.values()):
        return text
    renamed = {
        (place, old): new
        for place, section, old in find_names(text)
        if (new := names.get(section, {}).get(old))
    }
    edits = {
        (start.index, end.index, format_yaml_key(name))
        for token in yaml.scan(text, Loader=getattr(yaml, "CLoader", yaml.Loader))
        if isinstance(token, yaml.ScalarToken) and (start := token.start_mark) and (end := token.end_mark)
        if (name := renamed.get(((start.line + 1, start.column + 1), token.value)))
    }
    return replace_spans(text, edits)


def find_names(text: str) -> Iterator[tuple[tuple[int, int], str, str]]:
    """Yield the line and column, the section and the name wherever a map defines or uses a name."""
    document = complete_map(parse_leniently(text, "")[0])
    journey = validate_leniently(document, Journey)[0]
    definitions = [
        Reference((section, name), name, True, Key(refers_to=section))
        for section in NAMED_SECTIONS
        for name in get_entries(document.data, section)
    ]
    for loc, name, is_key, facts in (*definitions, *(journey.list_references() if journey else ())):
        at = loc if loc in document.marks else loc[:-1]  # a single name stands for a list
        if at in document.marks and not document.is_default(at):
            place = document.where_key(at) if is_key else document.marks[at].value
            yield from (((place.line, place.column), section, name) for section in facts.refers_to)


def parse_section(text: str, name: str) -> dict[str, Any]:
    """Parse one section of a journey map, or return an empty dict if the section is missing."""
    root = compose(text)
    section = node_to_data(root).get(name)
    return section if isinstance(section, dict) else {}


def match_previous_names(before: str, now: str) -> NameChanges:
    """Match the names in a newly fitted journey map to the names in its previous version.

    A fit names touchpoints, queues and staff groups after the most common need, which can change from month
    to month.
    """
    needs, places, lines, groups = (
        (parse_section(now, name), parse_section(before, name))
        for name in ("needs", "touchpoints", "queues", "staff")
    )

    def pair_values(section: _SectionPair, key: str, names: Mapping[str, str]) -> Iterator[tuple[str, str]]:
        new, old = section
        for name in new:
            if (mapped_name := names.get(name, name)) in old:
                yield new[name].get(key), str(old[mapped_name].get(key))

    place_names = _match_names(pair_values(needs, "start", {}), places)
    line_names = _match_names(pair_values(places, "queue", place_names), lines)
    group_names = _match_names(
        (
            (group, old)
            for group, new in groups[0].items()
            for old, was in groups[1].items()
            if {line_names.get(line, line) for line in get_served_lines(new)} == set(get_served_lines(was))
        ),
        groups,
    )
    return {"touchpoints": place_names, "queues": line_names, "staff": group_names}


def _match_names(pairs: Iterable[tuple[str, str]], section: _SectionPair) -> dict[str, str]:
    """Detect renames by pairing the names added to a journey map section with those removed."""
    result: dict[str, str] = {}
    now, before = section
    for new, old in pairs:
        is_free = new not in result and old not in result.values()
        if is_free and new in now.keys() - before.keys() and old in before.keys() - now.keys():
            result[new] = old
    return result


def detect_user_renames(generated: str, edited: str) -> NameChanges:
    """Detect which names the user changed in a generated journey map.

    The result maps the generated names to the user's names.
    """
    names: dict[str, dict[str, str]] = {}
    for section in NAMED_SECTIONS:
        renames = _detect_section_renames(parse_section(generated, section), parse_section(edited, section))
        if renames:
            names[section] = renames
            generated = rename_in_map(generated, {section: renames})
    return names


def apply_map_names(rows: pl.DataFrame, names: NameChanges) -> pl.DataFrame:
    """Replace the names in a table of log records with the matching names from a journey map."""
    return rows.with_columns(
        pl.col(column).replace(dict(names[section]))
        for column, section in _SECTION_BY_COLUMN.items()
        if column in rows.columns and names.get(section)
    )


def _detect_section_renames(generated: Mapping[str, Any], edited: Mapping[str, Any]) -> dict[str, str]:
    """Detect the keys that the user renamed in one section of a journey map.

    A rename is a new key at the position of an old key, with similar content.
    """
    old = list(generated)
    new = list(edited)
    return {
        before: after
        for what, i, j, k, end in SequenceMatcher(None, old, new, autojunk=False).get_opcodes()
        if what == "replace" and j - i == end - k
        for before, after in zip(old[i:j], new[k:end], strict=True)
        if before not in new and after not in old and is_similar(generated[before], edited[after])
    }


def is_similar(one: Any, other: Any) -> bool:
    """Return whether at least half of the values in one YAML entry also occur in another."""
    values = Counter(iter_scalars(one))
    others = Counter(iter_scalars(other))
    return 2 * (values & others).total() >= values.total()


def iter_scalars(data: Any) -> Iterator[str]:
    """Yield every scalar in nested dicts and lists."""
    if isinstance(data, dict | list):
        for inner in data.values() if isinstance(data, dict) else data:
            yield from iter_scalars(inner)
    else:
        yield data


def get_served_lines(group: Mapping[str, Any]) -> Sequence[str]:
    """Return the queues that a staff group in a journey map serves, including those it only helps with."""
    lines = get_entries(group).get("serves", ())
    entries = [lines] if isinstance(lines, str | Mapping) else lines
    return [queue for entry in entries for queue in (entry if isinstance(entry, Mapping) else [entry])]


# -- generated names and language ------------------------------------------------------------------------

T = TypeVar("T")
_GENERATED_NAMES = (
    gettext_noop("customer"), gettext_noop("any"), gettext_noop("Other"), gettext_noop("line"),
    gettext_noop("counter"), gettext_noop("entry"), gettext_noop("people"), gettext_noop("all lines"),
    gettext_noop("general"),
)  # fmt: skip
"""Default names for segments, needs, queues, touchpoints and groups that the records do not name."""
_SUFFIX_TEMPLATES = {" line": gettext_noop("{} line"), " counters": gettext_noop("{} counters")}
_SLOWER_TEMPLATE = gettext_noop("slower {}")


def detect_map_language(log: Log, existing_map: Path) -> Language:
    """Choose the language in which to write a fitted journey map.

    This is the language of the existing map, or otherwise that of the records.
    """
    columns = [name for name in ("need", "place") if name in log.tickets.columns]
    names = [
        name
        for column in columns
        for name in log.tickets[column].unique()
        if name not in (None, *_GENERATED_NAMES)
    ]
    return detect_language_from_names(existing_map, names, log.names)


def detect_language_from_names(existing_map: Path, *names: Sequence[str]) -> Language:
    """Return a journey map's language, or guess it from names in the records.

    The names are used only if there is no map.
    """
    if not existing_map.is_file():
        return detect_records_language(*names)
    return (
        "zh"
        if find_declared_language(existing_map.read_text(encoding="utf-8", errors="replace")) == "zh"
        else "en"
    )


_CALL_CENTRE_WORDS = re.compile(
    r"(?i)\b(ringing|ring time|talk time|talking|billsec|hang ?up|hung up|ivr|acd|csq|acw|caller)\b"
    "|振铃|通话|接通|接听|来电|呼入|挂断|坐席|座席|话后|话务"
)
"""Words in column and file names that identify the log of a call centre."""


def choose_channel_wording(log: Log, language: Language) -> Language:
    """Return a language setting with call centre or branch terms, to suit the log."""
    variant = MapLanguage(language)
    variant.waiting_style = "phone" if any(map(_CALL_CENTRE_WORDS.search, log.names)) else "ticket"
    return cast(Language, variant)


def translate_fit_names(language: Language, fit: BranchFit) -> BranchFit:
    """Translate the default names of queues and other parts of a fitted model.

    Names that come from the records are left unchanged.
    """
    if language == "en":
        return fit

    def _(sentence: str) -> str:
        return str(get_translations(language).gettext(sentence))  # a plain template adds no spaces to names

    def translate_name(name: str) -> str:
        if name in _GENERATED_NAMES:
            return _(name)
        for ending, sentence in _SUFFIX_TEMPLATES.items():
            if name.endswith(ending):
                return _(sentence).format(translate_name(name.removesuffix(ending)))
        return name

    def translate_group(group: str) -> str:
        if group in fit.time_factor:
            return _(_SLOWER_TEMPLATE).format(translate_group(group.removeprefix("slower ")))
        return functools.reduce(_("{} and {}").format, map(translate_name, group.split(" and ")))

    groups = {group: translate_group(group) for group in fit.groups}
    names = {*fit.segments, *fit.start, *fit.places, *fit.lines}
    return _rename_recursively(fit, {name: translate_name(name) for name in names} | groups)


def _rename_recursively(value: T, names: Mapping[str, str]) -> T:
    """Apply a set of name changes throughout nested dataclasses, containers and DataFrames."""
    changed: Any = value
    match changed:
        case str():
            changed = names.get(changed, changed)
        case dict():
            changed = {
                _rename_recursively(key, names): _rename_recursively(inner, names)
                for key, inner in changed.items()
            }
        case tuple() | frozenset():
            changed = type(changed)(_rename_recursively(inner, names) for inner in changed)
        case pl.DataFrame():
            columns = [name for name in _SECTION_BY_COLUMN if name in changed.columns]
            changed = changed.with_columns(pl.col(columns).replace(names))
        case _ if is_dataclass(changed) and not isinstance(changed, type):
            inner = {
                field.name: _rename_recursively(getattr(changed, field.name), names)
                for field in fields(changed)
            }
            changed = replace(changed, **inner)
    return cast(T, changed)
