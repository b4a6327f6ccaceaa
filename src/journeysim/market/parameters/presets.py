"""Loading and validation of behaviour parameters from a preset, a file or a mapping.

A scenario's ``behaviour:`` can be the name of a preset, a behaviour file, a mapping that names one of these
and overrides some values, or a complete behaviour written inline.

This module also lists the parameters of a behaviour with their path, value, meaning and source. Sources are
read from YAML comments, because a separate key for each value would make the files three times as long.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from importlib import resources
from pathlib import Path
from typing import Any

from pydantic import BaseModel, ValidationError
from pydantic.fields import FieldInfo

from journeysim.errors import InputError, Problem, preview_value, suggest_name
from journeysim.journey.patching.changes import read_patches
from journeysim.journey.patching.documents import apply_patches
from journeysim.journey.schema.forms.short_forms import expand_percentages
from journeysim.journey.schema.forms.typed_values import respell_values
from journeysim.journey.schema.hints.corrections import UnknownKey
from journeysim.journey.schema.hints.problems import (
    convert_validation_error,
    format_first_change,
    make_problem,
    read_referenced_file,
    sort_problems,
)
from journeysim.journey.schema.json_schema import to_json_schema
from journeysim.journey.schema.patches import Patch, split_path
from journeysim.journey.yaml.document import Document, Loc, adopt_names, format_loc, get_nested
from journeysim.journey.yaml.reader import parse_document
from journeysim.journey.yaml.scalars import format_map_duration, parse_duration
from journeysim.language import gettext_noop, lazy_format
from journeysim.market.parameters.behaviour import MODEL_PATH_PREFIX, UNKNOWN, Behaviour, check_behaviour
from journeysim.market.parameters.hazard_ratio import HAZARD_RATIO_PATH
from journeysim.market.parameters.preset_gaps import (
    METADATA_KEYS,
    fill_from_preset,
    has_all_sections,
    list_values,
    locate_effect_range,
    remove_parameters,
    with_added_effects,
)
from journeysim.migration.key_notes import note_former_keys
from journeysim.migration.keys import look_up_key
from journeysim.migration.presets import ADDED_EFFECTS, find_outdated_defaults, is_former_value

DEFAULT_PRESET = "rules-of-thumb"
PRESETS = (DEFAULT_PRESET, "evidence")
"""Names of the built-in behaviours."""
CALIBRATED_PRESET_LABEL = gettext_noop("Rules of thumb, with the bank's own counts")
"""Name of a behaviour that combines the default preset with a bank's own customer counts."""

BEHAVIOUR_KEY = "behaviour"
"""The scenario key that holds the behaviour, which also begins the path of every patch to it."""

_REMOVED_MESSAGE = gettext_noop("this parameter no longer exists")
_MAX_LISTED_PATHS = 3
"""Number of parameters that a warning lists by name before it gives a count of the rest."""
_CHOICE_KEYS = ("preset", "file", "set", "add")
_BEHAVIOUR_KEYS = frozenset(Behaviour.model_fields)
_FILE_SUFFIXES = (".yaml", ".yml")
_QUALITY_MEANING = "{} service quality (0 to 1) of {} employee."
_RATING_MEANING = "Score when {}."
_OWN_MEANINGS = {
    "encounters.attentive.low": _QUALITY_MEANING.format("Lowest", "an attentive"),
    "encounters.attentive.high": _QUALITY_MEANING.format("Highest", "an attentive"),
    "encounters.indifferent.low": _QUALITY_MEANING.format("Lowest", "an indifferent"),
    "encounters.indifferent.high": _QUALITY_MEANING.format("Highest", "an indifferent"),
    "encounters.linear.best": _RATING_MEANING.format("an ordinary service is performed perfectly"),
    "encounters.linear.worst": _RATING_MEANING.format("an ordinary service is performed very badly"),
    "encounters.attractive.best": _RATING_MEANING.format("an optional courtesy is performed perfectly"),
    "encounters.attractive.worst": _RATING_MEANING.format("an optional courtesy is performed very badly"),
    "encounters.must_be.best": _RATING_MEANING.format("a basic service is performed perfectly"),
    "encounters.must_be.worst": _RATING_MEANING.format("a basic service is performed very badly"),
}
"""Descriptions of the parameters that share one general description in the schema."""

_ALWAYS_KNOWN = frozenset({"churn.for_service", "complaints.media"})
"""Parameters whose entered value counts even if an earlier version did not list it under ``known``."""


@dataclass(frozen=True)
class LoadedBehaviour:
    """Validated customer behaviour parameters, with the documents that they were loaded from."""

    behaviour: Behaviour  # the validated parameters
    document: Document  # the parameters as plain data with file positions, after all changes
    base: Document  # the preset or file before any change; equal to ``document`` if nothing was changed
    # text of the preset or file, for its source comments; empty for a behaviour that is inline in a scenario
    text: str = ""
    preset: str = ""  # the preset that supplies missing parameters; empty for a preset itself
    warnings: tuple[Problem, ...] = ()  # about missing or removed parameters

    @property
    def data(self) -> dict[str, Any]:
        """All behaviour parameters as plain data that can be loaded again."""
        data: dict[str, Any] = self.document.data
        return data


@dataclass(frozen=True)
class BehaviourSource:
    """Customer behaviour parameters that have been read but not yet validated."""

    base: Document  # as written in the preset, the file or the scenario
    patches: tuple[Patch, ...] = ()  # the overrides under ``set``, in order
    text: str = ""  # see `LoadedBehaviour`
    is_inline: bool = False  # whether the behaviour is written in the scenario itself
    # For ``preset`` and ``warnings``, see `LoadedBehaviour`.
    preset: str = ""
    known: frozenset[str] = frozenset()  # parameters that the user entered or measured
    warnings: tuple[Problem, ...] = ()
    problems: tuple[Problem, ...] = ()  # errors found while reading; the rest can still be validated


def load_behaviour(value: Any = None, folder: str | Path | None = None) -> LoadedBehaviour:
    """Load and validate customer behaviour parameters.

    They can be given in any form that a scenario's ``behaviour:`` accepts.

    Parameters
    ----------
    value : a preset name, a file name ending in .yaml or .yml, a mapping ``{preset: NAME}`` or ``{file:
        PATH}`` with an optional ``set: {path: value}``, or a complete behaviour as a mapping. None selects
        the default preset.
    folder : the folder in which to look for a file; by default the working directory.

    Raises
    ------
    InputError
        If the behaviour is invalid. All problems are reported together.
    """
    data = {} if value is None else {BEHAVIOUR_KEY: value}
    document = Document(data, BEHAVIOUR_KEY, None if folder is None else Path(folder))
    problems = list[Problem]()
    source, more = find_behaviour(adopt_names(document, problems, "ScenarioFile"))
    problems += more
    if source is None:
        raise InputError(sort_problems(problems))
    return resolve_behaviour(source, problems=problems)


def load_behaviour_document(
    document: Document, path: str | Path, problems: Iterable[Problem] = ()
) -> LoadedBehaviour:
    """Validate a behaviour file that has already been parsed.

    Parameters
    ----------
    document : the parsed content.
    path : the file, which is read again for its source comments.
    problems : errors found while parsing, which are reported together with any others.

    Raises
    ------
    InputError
        If the behaviour is invalid. All problems are reported together.
    """
    return resolve_behaviour(_build_source(document, text=_read_text(path)), problems=problems)


def is_behaviour(document: Document) -> bool:
    """Return whether a document holds behaviour parameters rather than a scenario or a journey map."""
    data = document.data
    return isinstance(data, dict) and BEHAVIOUR_KEY in data and not {"scenario", "journey"} & data.keys()


@functools.cache
def load_preset(name: str) -> LoadedBehaviour:
    """Load a built-in set of customer behaviour parameters by name.

    The name must be one of `PRESETS`.
    """
    return resolve_behaviour(_read_preset(name))


def default_behaviour() -> Behaviour:
    """Return the default customer behaviour parameters.

    They apply when a scenario does not specify any.
    """
    return load_preset(DEFAULT_PRESET).behaviour


def build_behaviour_schema() -> dict[str, Any]:
    """Return the JSON Schema of a behaviour file, whose preset supplies any parameters that it omits."""
    schema = to_json_schema(Behaviour, "journeysim behaviour")
    for section in schema["$defs"].values():
        section.pop("required", None)
    return schema | {"required": [BEHAVIOUR_KEY]}


def is_file_name(text: str) -> bool:
    """Return whether the value of ``behaviour:`` is a file name rather than a preset name."""
    return text.lower().endswith(_FILE_SUFFIXES)


def find_behaviour(scenario: Document) -> tuple[BehaviourSource | None, list[Problem]]:
    """Read a scenario's customer behaviour parameters, using the default preset if it has none.

    The scenario can contain the parameters or refer to them.

    Returns
    -------
    The behaviour (None if it cannot be read), and the problems found so far.
    """
    loc: Loc = (BEHAVIOUR_KEY,)
    value = get_nested(scenario.data, loc)
    if loc in scenario.refused:
        # The parser has already reported the problem.
        return None, []
    if value is None:
        return _read_preset(DEFAULT_PRESET), []
    if isinstance(value, str):
        return _read_preset_or_file(scenario, loc, value, is_file=is_file_name(value))
    if isinstance(value, dict):
        is_whole = any(key in value for key in _BEHAVIOUR_KEYS) and not any(
            key in value for key in _CHOICE_KEYS
        )
        if BEHAVIOUR_KEY in value or is_whole:
            return _build_source(scenario.part(loc), is_inline=True), []
        return _read_behaviour_choice(scenario, loc, value)
    problem = "a preset, a file or a mapping is required"
    return None, [
        make_problem(
            scenario, loc, problem, preview_value(value), lazy_format("for example {}", DEFAULT_PRESET)
        )
    ]


def update_preset_values(scenario: Document) -> Document:
    """Remove outdated preset values from a saved run's scenario, so that the current ones apply.

    The removed parameters are filled in from the preset later, like any missing parameter. Values that the
    user chose are preserved, and other scenarios are returned unchanged.
    """
    behaviour = scenario.part((BEHAVIOUR_KEY,))
    if not has_all_sections(behaviour.data):
        return scenario
    name = behaviour.data.get("preset") or _find_preset_by_title(behaviour.data.get(BEHAVIOUR_KEY))
    if name not in PRESETS:
        return scenario
    results = None if scenario.writer is None else scenario.writer.results
    preset, known = _read_preset(name).base, behaviour.data.get("known")
    values = {
        path: value
        for path, value in list_values(behaviour.data).items()
        if not (isinstance(known, list) and path in known)
    }
    outdated = find_outdated_defaults(values, list_values(preset.data), PRESETS.index(name), results)
    locs = frozenset(tuple(split_path(path)) for path in outdated)
    updated = remove_parameters(with_added_effects(behaviour, preset), locs)
    return replace(scenario, data={**scenario.data, BEHAVIOUR_KEY: updated.data})


def resolve_behaviour(
    source: BehaviourSource, patches: Iterable[Patch] = (), problems: Iterable[Problem] = ()
) -> LoadedBehaviour:
    """Apply changes to the customer behaviour parameters, and validate the result.

    Parameters
    ----------
    source : the result of `find_behaviour`.
    patches : changes to apply after the source's own, with paths relative to the behaviour.
    problems : errors found earlier, which are reported together with any others.

    Raises
    ------
    InputError
        If a patch has an unknown path or the behaviour is invalid. All problems are reported together.
    """
    mistakes = [*problems, *_prefix_paths(source.problems, source)]
    patches = (*source.patches, *patches)
    document, failed = source.base, False
    for patch in patches:
        try:
            document = apply_patches(document, (patch,), Behaviour)
        except InputError as error:
            failed = True
            mistakes += _prefix_paths(
                (_with_replacement(problem, patch.path) for problem in error.problems), source
            )
    document = _mark_known_parameters(document, source, patches)
    behaviour: Behaviour | None = None
    format_problems: list[Problem] = []
    try:
        behaviour = Behaviour.model_validate(document.data)
    except ValidationError as error:
        format_problems = convert_validation_error(error, document, Behaviour, _describe_preset_value)
        wrong = frozenset(tuple(fault["loc"]) for fault in error.errors(include_url=False))
    else:
        wrong = frozenset()
    more = [*format_problems, *check_behaviour(document, wrong | document.refused)]
    # If a patch failed, the rest of the file can look invalid even though the user made no mistake there.
    mistakes += _prefix_paths(
        (problem for problem in more if not failed or problem.file != source.base.file), source
    )
    if mistakes or behaviour is None:
        raise InputError(sort_problems(mistakes))
    warnings = tuple(_prefix_paths(source.warnings, source))
    return LoadedBehaviour(behaviour, document, source.base, source.text, source.preset, warnings)


def _mark_known_parameters(document: Document, source: BehaviourSource, patches: Iterable[Patch]) -> Document:
    """Mark user-supplied behaviour parameters as known, so that they are not sampled at random.

    The uncertain parameters concerned are listed under ``known`` in the returned behaviour.
    """
    uncertain = document.data.get("parameter_sampling")
    set_here = tuple(patch.path for patch in patches)
    ranges = uncertain.values() if isinstance(uncertain, dict) else ()
    known = [
        path
        for paths in ranges
        if isinstance(paths, dict)
        for path in paths
        if path in source.known or any(f"{path}.".startswith(f"{patched}.") for patched in set_here)
    ]
    return replace(document, data={**document.data, "known": known}) if known else document


def _with_replacement(problem: Problem, path: str) -> Problem:
    """Reword an error about an obsolete parameter so that the message names its replacement."""
    key = look_up_key(".Behaviour", path)
    hint = key.replacement and lazy_format("it was replaced by {}", key.replacement)
    return replace(problem, problem=_REMOVED_MESSAGE, found="", hint=hint) if key.is_removed else problem


def _describe_preset_value(loc: Loc) -> str:
    """Return an error hint that quotes the default value of a missing key."""
    preset = load_preset(DEFAULT_PRESET).document
    value = get_nested(preset.data, loc)
    if isinstance(value, dict):
        return lazy_format("to give only the values that differ, use `preset` with `set`")
    return lazy_format("the preset {} has {}: {}", DEFAULT_PRESET, loc[-1], preview_value(value))


@functools.cache
def _read_preset(name: str) -> BehaviourSource:
    text = (resources.files("journeysim.market") / "presets" / f"{name}.yaml").read_text(encoding="utf-8")
    return BehaviourSource(parse_document(text, f"{name}.yaml"), text=text)


def _build_source(document: Document, text: str = "", *, is_inline: bool = False) -> BehaviourSource:
    """Prepare a user's behaviour parameters for validation, filling gaps from their preset."""
    document = expand_percentages(respell_values(document, Behaviour), Behaviour)
    data = document.data
    if not isinstance(data, dict):
        return BehaviourSource(document, text=text, is_inline=is_inline)
    preset = data.get("preset") or _find_preset_by_title(data.get(BEHAVIOUR_KEY))
    problems, warnings = [], list(note_former_keys(document.former_keys))
    if preset not in PRESETS:
        hint = suggest_name(str(preset), PRESETS)
        problems.append(make_problem(document, ("preset",), "unknown preset", preview_value(preset), hint))
        preset = DEFAULT_PRESET
    known = data.get("known")
    entered = _find_entered_parameters(data)
    if isinstance(known, list):
        entered = frozenset(known) | (entered & _ALWAYS_KNOWN)
    base = _read_preset(preset).base
    entered |= _find_entered_effects(data, base)
    if has_all_sections(data):
        # A complete behaviour keeps its meaning: effects that it lacks stay switched off, and they are not
        # given uncertainty ranges.
        base = remove_parameters(base, frozenset(map(locate_effect_range, ADDED_EFFECTS)))
        document = with_added_effects(document, _read_preset(DEFAULT_PRESET).base)
    complete, missing = fill_from_preset(document, base)
    # Older behaviours predate the models that these ranges belong to, so no warning is needed.
    missing = tuple(path for path in missing if MODEL_PATH_PREFIX not in path)
    if missing and "preset" not in data:
        problem = lazy_format(
            "missing parameters were taken from the current preset {}: {}", preset, _format_paths(missing)
        )
        warnings.append(make_problem(document, (), problem))
    return BehaviourSource(complete, (), text, is_inline, preset, entered, tuple(warnings), tuple(problems))


def _find_entered_effects(data: Mapping[str, Any], preset: Document) -> frozenset[str]:
    """Return the key paths in `ADDED_EFFECTS` for which the user has entered a value.

    A value taken from the other preset also counts as set.
    """
    return frozenset(
        format_loc(loc)
        for loc in ADDED_EFFECTS
        if (value := get_nested(data, loc)) is not None
        and not (has_all_sections(data) and value == get_nested(preset.data, loc))
    )


def _find_entered_parameters(data: Mapping[str, Any]) -> frozenset[str]:
    """Return the key paths of the customer behaviour parameters that the user has changed.

    A parameter counts as changed if its value matches no current or former preset. A value that was copied
    from a preset does not count as known.
    """
    presets = [list_values(_read_preset(name).base.data) for name in PRESETS]
    return frozenset(
        path
        for path, value in list_values(data).items()
        if value not in [preset.get(path) for preset in presets] and not is_former_value(path, value)
    )


def _format_paths(paths: Sequence[str]) -> str:
    """Format the first few parameter paths as a list, followed by a count of the rest."""
    more = len(paths) - _MAX_LISTED_PATHS
    listed = ", ".join(paths[:_MAX_LISTED_PATHS])
    return lazy_format("{} and {} more", listed, more) if more > 0 else listed


def _find_preset_by_title(name: object) -> str:
    """Return the name of the preset with the given title, or the default preset if none matches."""
    return next(
        (preset for preset in PRESETS if _read_preset(preset).base.data[BEHAVIOUR_KEY] == name),
        DEFAULT_PRESET,
    )


def _suggest_choice_key(scenario: Document, loc: Loc) -> str:
    """Return the hint for an unknown key beside ``preset``, which may be a parameter."""
    if loc[-1] in _BEHAVIOUR_KEYS or "." in str(loc[-1]):
        change = format_first_change(f"{BEHAVIOUR_KEY}.{loc[-1]}", get_nested(scenario.data, loc))
        return lazy_format("move it under set at the top of the scenario, as {}", change)
    return UnknownKey(scenario, UnknownKey.get_scenario_format(), loc).find_correction().hint


def _read_behaviour_choice(
    scenario: Document, loc: Loc, value: dict[str, Any]
) -> tuple[BehaviourSource | None, list[Problem]]:
    """Read the customer behaviour parameters from the preset or file named in a scenario.

    The mapping has the key ``preset`` or ``file``, and optionally ``set``.
    """
    problems = [
        make_problem(
            scenario, (*loc, key), "unknown key", "", _suggest_choice_key(scenario, (*loc, key)), key=True
        )
        for key in value
        if key not in _CHOICE_KEYS
    ]
    for key in ("set", "add"):
        if not isinstance(changes := value.get(key, {}), dict):
            problem = "a mapping of paths to values is required"
            hint = lazy_format("for example {}", "{word_of_mouth.told_bad: 12}")
            problems.append(make_problem(scenario, (*loc, key), problem, preview_value(changes), hint))
    if "preset" in value and "file" in value:
        problems.append(
            make_problem(scenario, (*loc, "file"), "give either a preset or a file, not both", key=True)
        )
    key = "file" if "file" in value else "preset"
    name = value.get(key, DEFAULT_PRESET)
    if not isinstance(name, str):
        problem = "a file name is required" if key == "file" else "a preset name is required"
        problems.append(make_problem(scenario, (*loc, key), problem, preview_value(name)))
        return None, problems
    source, more = _read_preset_or_file(
        scenario, (*loc, key) if key in value else loc, name, is_file=key == "file"
    )
    if source is not None:
        source = replace(source, patches=tuple(read_patches(scenario, loc)))
    return source, problems + more


def _read_preset_or_file(
    scenario: Document, loc: Loc, name: str, *, is_file: bool
) -> tuple[BehaviourSource | None, list[Problem]]:
    """Read customer behaviour parameters from a named preset or from a file."""
    if not is_file:
        if name in PRESETS:
            return _read_preset(name), []
        hint = suggest_name(name, PRESETS)
        return None, [
            make_problem(
                scenario,
                loc,
                "unknown preset",
                preview_value(name),
                lazy_format("{} A file name must end in .yaml", hint),
            )
        ]
    document, problems = read_referenced_file(scenario, loc, name)
    if document is None:
        return None, problems
    for kind in ("scenario", "journey"):
        if isinstance(document.data, dict) and kind in document.data:
            return None, [make_problem(scenario, loc, "a behaviour file is required", f"a {kind}: {name}")]
    return _build_source(document, text=_read_text((scenario.folder or Path()) / name)), problems


def _read_text(path: str | Path) -> str:
    """Return the text of a file, or an empty string if it cannot be read again (as with a pipe)."""
    try:
        return Path(path).read_text(encoding="utf-8-sig", errors="replace")
    except OSError:
        return ""


def _prefix_paths(problems: Iterable[Problem], source: BehaviourSource) -> list[Problem]:
    """Add the prefix ``behaviour.`` to the key paths of errors found in the scenario file.

    Problems in a separate behaviour file keep their paths.
    """
    return [
        replace(problem, path=f"{BEHAVIOUR_KEY}.{problem.path}" if problem.path else BEHAVIOUR_KEY)
        if source.is_inline or problem.file != source.base.file
        else problem
        for problem in problems
    ]


NO_SOURCE = "no source given"
OVERRIDE_SOURCE = gettext_noop("set in this scenario; {} in the preset {}")
"""Source text for an inline value that differs from the preset's."""

_OWN_DATA_DEFAULTS = {
    HAZARD_RATIO_PATH: UNKNOWN,
    "churn.hazard_ratio_source": "study",
    "visits.satisfied_score": 0,
}
"""The parameters that no preset has, with the values that switch them off."""
_QUOTED_PATTERN = re.compile(r"""("(?:[^"\\]|\\.)*"|'(?:[^']|'')*')""")
_COMMENT_PATTERN = re.compile(r"(?:^|\s)#\s*(.*?)\s*$")


@dataclass(frozen=True)
class BehaviourParameter:
    """One behaviour parameter, with its value, meaning and source."""

    path: str  # such as ``word_of_mouth.told_bad``
    value: float | str  # as written in a behaviour file: a number, a word, or a duration with its unit
    meaning: str  # the description from the schema
    source: str = ""  # comment on its line in the preset or file; see `parse_source_comments`

    @property
    def text(self) -> str:
        """The parameter's value, formatted for a table."""
        return preview_value(self.value)


def list_parameters(
    behaviour: Behaviour, sources: Mapping[str, str] | None = None, *, with_unset: bool = False
) -> tuple[BehaviourParameter, ...]:
    """Return every customer behaviour parameter, in the order of the schema.

    Parameters
    ----------
    behaviour : the behaviour to list.
    sources : the source of each parameter, by path. Parameters without an entry get `NO_SOURCE`.
    with_unset : whether to include the parameters that only a bank's own data supply, if they are not set.
    """
    sources = sources or {}
    return tuple(
        BehaviourParameter(
            path, value, _OWN_MEANINGS.get(path, field.description or ""), sources.get(path) or NO_SOURCE
        )
        for path, value, field in _iter_parameters(behaviour, ())
        if with_unset or value != _OWN_DATA_DEFAULTS.get(path)
    )


def find_parameter_sources(loaded: LoadedBehaviour) -> dict[str, str]:
    """Return where the value of each behaviour parameter comes from, keyed by parameter path.

    Patches are ignored.

    An inline behaviour, such as that of a resolved scenario, has no source comments. If it has a preset's
    name, values that match the preset get the preset's source, and the others are reported with the preset's
    value.
    """
    preset_sources = find_parameter_sources(load_preset(loaded.preset)) if loaded.preset else {}
    if loaded.text:
        taken = {
            path
            for path in preset_sources
            if loaded.base.where(tuple(path.split("."))).file != loaded.base.file
        }
        default = load_preset(DEFAULT_PRESET)  # the source of the effects that are switched off
        preset_sources |= {
            format_loc(loc): find_parameter_sources(default)[format_loc(loc)]
            for loc in ADDED_EFFECTS
            if format_loc(loc) in taken and loaded.base.where(loc).file == default.base.file
        }
        sources = {path: preset_sources[path] for path in taken}
        return sources | parse_source_comments(loaded.base, loaded.text)
    if not loaded.preset or load_preset(loaded.preset).behaviour.behaviour != loaded.behaviour.behaviour:
        return {}
    shipped_parameters = list_parameters(load_preset(loaded.preset).behaviour, preset_sources)
    values = {parameter.path: parameter.value for parameter in list_parameters(loaded.behaviour)}
    return {
        each.path: _describe_source(each, values[each.path], loaded.preset) for each in shipped_parameters
    }


def is_modified_preset(loaded: LoadedBehaviour) -> bool:
    """Return whether a behaviour file has the title of a built-in preset but different values.

    A value counts as edited if the preset has never had it.
    """
    preset = load_preset(_find_preset_by_title(loaded.behaviour.behaviour)).behaviour
    return preset.behaviour == loaded.behaviour.behaviour and any(
        parameter.value != shipped.value and not is_former_value(shipped.path, parameter.value)
        for parameter, shipped in zip(
            *(list_parameters(each, with_unset=True) for each in (loaded.behaviour, preset)), strict=True
        )
    )


def _describe_source(parameter: BehaviourParameter, value: float | str, preset: str) -> str:
    """Return a parameter's citation, or a note that the user has overridden the preset's value."""
    if value == parameter.value:
        return parameter.source
    if is_former_value(parameter.path, value):
        return lazy_format("{}; {} in the current preset", lazy_format(parameter.source), parameter.text)
    return lazy_format(OVERRIDE_SOURCE, parameter.text, preset)


def parse_source_comments(document: Document, text: str) -> dict[str, str]:
    """Read each parameter's source from the comment at the end of its line in a behaviour file.

    Parameters
    ----------
    document : the parsed behaviour, with file positions.
    text : the text from which the document was parsed.

    Returns
    -------
    The comment of each value, by path. A value without a comment inherits that of its parent key, if any.
    """
    lines = text.splitlines()
    comments: dict[str, str] = {}
    for loc in document.marks:
        if loc and not isinstance(get_nested(document.data, loc), dict | list):
            comment = _read_comment(document, loc, lines) or _read_comment(document, loc[:-1], lines)
            if comment:
                comments[format_loc(loc)] = comment
    return comments


def _iter_parameters(model: BaseModel, loc: Loc) -> Iterator[tuple[str, float | str, FieldInfo]]:
    for name, field in type(model).model_fields.items():
        value: Any = getattr(model, name)
        if isinstance(value, BaseModel):
            yield from _iter_parameters(value, (*loc, name))
        elif loc or name not in {*METADATA_KEYS, "parameter_sampling"}:
            yield (
                format_loc((*loc, name)),
                format_map_duration(value) if _is_duration(field) else value,
                field,
            )


def _is_duration(field: FieldInfo) -> bool:
    return any(getattr(part, "func", None) is parse_duration for part in field.metadata)


def _read_comment(document: Document, loc: Loc, lines: list[str]) -> str:
    """Return the end-of-line YAML comment next to a parameter.

    The line is the one that contains the value or, for a block, its key.
    """
    place = document.where(loc)
    if not loc or place.file != document.file or not 0 < place.line <= len(lines):
        return ""
    rest = lines[place.line - 1][place.column - 1 :]
    quoted = _QUOTED_PATTERN.match(rest)
    match = _COMMENT_PATTERN.search(rest[quoted.end() :] if quoted else rest)
    return match.group(1) if match else ""
