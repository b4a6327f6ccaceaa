"""Behaviours as input: a preset, a file or a mapping, read strictly and checked for what it means together.

What stands under ``behaviour:`` of a scenario is the name of a preset, the file of a behaviour, a mapping
that names either and what to set in it, or a whole behaviour written out.

Every constant of a behaviour as a list: its path, its value, what it means, and where it comes from. Sources
are comments: a key beside every value would make the files three times as long.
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
from journeysim.journey import (
    Document,
    Loc,
    Patch,
    apply_patches,
    convert_validation_error,
    format_loc,
    format_map_duration,
    get_nested,
    make_problem,
    parse_document,
    parse_duration,
    read_patches,
    read_referenced_file,
    sort_problems,
)
from journeysim.language import gettext_noop, lazy_format
from journeysim.market.parameters.behaviour import MODEL_PATH_PREFIX, Behaviour, check_behaviour
from journeysim.market.parameters.former_presets import (
    ADDED_EFFECTS,
    FORMER_PARAMETERS,
    METADATA_KEYS,
    fill_from_preset,
    find_outdated_defaults,
    find_replacement,
    find_unknown_keys,
    has_all_sections,
    locate_effect_range,
    remove_parameters,
    with_added_effects,
)

DEFAULT_PRESET = "rules-of-thumb"
PRESETS = (DEFAULT_PRESET, "evidence")
"""Names of the behaviours that ship."""
CALIBRATED_PRESET_LABEL = gettext_noop("Rules of thumb, with the bank's own counts")
"""What the default is called once a bank's own counts are in it."""

BEHAVIOUR_KEY = "behaviour"
"""Key of a scenario under which a behaviour stands, and first word of the paths of patches to it."""

_REMOVED_MESSAGE = gettext_noop("this constant no longer exists")
_MAX_LISTED_PATHS = 3
"""Constants that a warning names before it counts the rest."""
_CHOICE_KEYS = ("preset", "file", "set")
_BEHAVIOUR_KEYS = frozenset(Behaviour.model_fields)
_FILE_SUFFIXES = (".yaml", ".yml")


@dataclass(frozen=True)
class LoadedBehaviour:
    """A behaviour, read and checked."""

    behaviour: Behaviour  # its constants
    document: Document  # the same as plain data with places, changes made
    base: Document  # the preset or file before any change; equal to ``document`` where nothing was changed
    # of the preset or file, for the comments in it; empty where a scenario holds the behaviour itself
    text: str = ""
    preset: str = ""  # from which comes what the behaviour itself does not say; empty for a preset
    warnings: tuple[Problem, ...] = ()  # about constants that it lacks or that are gone

    @property
    def data(self) -> dict[str, Any]:
        """Every constant as plain data that reads back as the same behaviour."""
        data: dict[str, Any] = self.document.data
        return data


@dataclass(frozen=True)
class BehaviourSource:
    """A behaviour as it was found, before it is checked."""

    base: Document  # as the preset, the file or the scenario has it
    patches: tuple[Patch, ...] = ()  # what the mapping that names it sets, in order
    text: str = ""  # see `LoadedBehaviour`
    is_inline: bool = False  # it stands in the scenario itself
    # preset, warnings: see `LoadedBehaviour`
    preset: str = ""
    known: frozenset[str] = frozenset()  # constants that somebody entered or measured
    warnings: tuple[Problem, ...] = ()
    problems: tuple[Problem, ...] = ()  # what was wrong on the way; the rest can be checked all the same


def load_behaviour(value: Any = None, folder: str | Path | None = None) -> LoadedBehaviour:
    """Read and check what stands under ``behaviour:`` of a scenario.

    Parameters
    ----------
    value : a preset's name, a file ending in .yaml or .yml, a mapping ``{preset: NAME}`` or ``{file: PATH}``
        with ``set: {path: value}`` beside it, or a whole behaviour as a mapping; None is the default preset.
    folder : where a file is looked for; by default the working folder.

    Raises
    ------
    InputError
        Something is wrong with it; all problems at once.
    """
    data = {} if value is None else {BEHAVIOUR_KEY: value}
    source, problems = find_behaviour(
        Document(data, BEHAVIOUR_KEY, Path(folder) if folder is not None else None)
    )
    if source is None:
        raise InputError(sort_problems(problems))
    return resolve_behaviour(source, problems=problems)


def load_behaviour_document(
    document: Document, path: str | Path, problems: Iterable[Problem] = ()
) -> LoadedBehaviour:
    """Check the file of a behaviour that was read.

    Parameters
    ----------
    document : its content.
    path : the file, for the comments in it.
    problems : what reading it found wrong; reported together with the rest.

    Raises
    ------
    InputError
        Something is wrong with it; all problems at once.
    """
    return resolve_behaviour(_build_source(document, text=_read_text(path)), problems=problems)


def is_behaviour(document: Document) -> bool:
    """Whether a document is a behaviour rather than a scenario or a journey map."""
    data = document.data
    return isinstance(data, dict) and BEHAVIOUR_KEY in data and not {"scenario", "journey"} & data.keys()


@functools.cache
def load_preset(name: str) -> LoadedBehaviour:
    """Return a behaviour that ships; ``name`` is one of `PRESETS`."""
    return resolve_behaviour(_read_preset(name))


def default_behaviour() -> Behaviour:
    """Return the behaviour of a scenario that names none."""
    return load_preset(DEFAULT_PRESET).behaviour


def is_file_name(text: str) -> bool:
    """Whether a text under ``behaviour:`` names a file rather than a preset."""
    return text.lower().endswith(_FILE_SUFFIXES)


def find_behaviour(scenario: Document) -> tuple[BehaviourSource | None, list[Problem]]:
    """Find the behaviour that a scenario names or holds, the default preset where it does neither.

    Returns
    -------
    the behaviour, None if there is none to be read; and what is wrong so far.
    """
    loc: Loc = (BEHAVIOUR_KEY,)
    value = get_nested(scenario.data, loc)
    if loc in scenario.refused:
        # Reading the file has said what is wrong with it.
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
    """A scenario that a run kept, without those constants of its preset that are others today.

    It gets today's from the preset, as all that a behaviour lacks. What somebody chose stays, as does any
    other scenario.
    """
    behaviour = scenario.part((BEHAVIOUR_KEY,))
    if not has_all_sections(behaviour.data):
        return scenario
    name = behaviour.data.get("preset") or _find_preset_by_title(behaviour.data.get(BEHAVIOUR_KEY))
    if name not in PRESETS:
        return scenario
    results = None if scenario.writer is None else scenario.writer.results
    outdated = find_outdated_defaults(
        behaviour.data, _read_preset(name).base.data, PRESETS.index(name), results
    )
    updated = remove_parameters(with_added_effects(behaviour, _read_preset(name).base), outdated)
    return replace(scenario, data={**scenario.data, BEHAVIOUR_KEY: updated.data})


def resolve_behaviour(
    source: BehaviourSource, patches: Iterable[Patch] = (), problems: Iterable[Problem] = ()
) -> LoadedBehaviour:
    """Make changes to a behaviour that was found, and check it.

    Parameters
    ----------
    source : see `find_behaviour`.
    patches : changes after those that the source has itself, their paths as in a file of a behaviour.
    problems : what was found wrong already; reported together with the rest.

    Raises
    ------
    InputError
        A change leads nowhere or the behaviour is wrong; all problems at once.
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
    # With a change missing, the rest may be wrong where nobody made a mistake.
    mistakes += _prefix_paths(
        (problem for problem in more if not failed or problem.file != source.base.file), source
    )
    if mistakes or behaviour is None:
        raise InputError(sort_problems(mistakes))
    warnings = tuple(_prefix_paths(source.warnings, source))
    return LoadedBehaviour(behaviour, document, source.base, source.text, source.preset, warnings)


def _mark_known_parameters(document: Document, source: BehaviourSource, patches: Iterable[Patch]) -> Document:
    """A behaviour with the constants that somebody entered, among those of which it has ranges."""
    uncertain = document.data.get("worlds")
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
    """Say what does the work of a constant that a change still names."""
    replacement = find_replacement(path)
    return (
        replace(problem, problem=_REMOVED_MESSAGE, found="", hint=lazy_format("now {}", replacement))
        if replacement
        else problem
    )


def _describe_preset_value(loc: Loc) -> str:
    """Say what the default preset has where a key is missing."""
    value = get_nested(load_preset(DEFAULT_PRESET).data, loc)
    if isinstance(value, dict):
        return lazy_format("a preset with `set` beside it needs only what differs")
    return lazy_format("{} has {}: {}", DEFAULT_PRESET, loc[-1], preview_value(value))


@functools.cache
def _read_preset(name: str) -> BehaviourSource:
    text = (resources.files("journeysim") / "presets" / f"{name}.yaml").read_text(encoding="utf-8")
    return BehaviourSource(parse_document(text, f"{name}.yaml"), text=text)


def _build_source(document: Document, text: str = "", *, is_inline: bool = False) -> BehaviourSource:
    """A behaviour that somebody wrote, perhaps for an earlier version: a preset has what it does not say."""
    data = document.data
    if not isinstance(data, dict):
        return BehaviourSource(document, text=text, is_inline=is_inline)
    preset, problems, warnings = data.get("preset") or _find_preset_by_title(data.get(BEHAVIOUR_KEY)), [], []
    if preset not in PRESETS:
        hint = suggest_name(str(preset), PRESETS)
        problems.append(make_problem(document, ("preset",), "unknown preset", preview_value(preset), hint))
        preset = DEFAULT_PRESET
    removed = [loc for loc in find_unknown_keys(data, Behaviour) if find_replacement(format_loc(loc))]
    chosen = [
        loc for loc in removed if get_nested(data, loc) not in FORMER_PARAMETERS[format_loc(loc)].values
    ]
    problems += [
        make_problem(
            document,
            loc,
            _REMOVED_MESSAGE,
            preview_value(get_nested(data, loc)),
            lazy_format("now {}", find_replacement(format_loc(loc))),
        )
        for loc in chosen
    ]
    left_out = [format_loc(loc) for loc in removed if loc not in chosen]
    if left_out:
        problem = lazy_format(
            "constants that no longer exist are left out, because they had the preset's values: {}",
            _format_paths(left_out),
        )
        warnings.append(make_problem(document, (), problem))
    known = data.get("known")
    entered = frozenset(known) if isinstance(known, list) else _find_entered_parameters(data)
    base = _read_preset(preset).base
    entered |= _find_entered_effects(data, base)
    if has_all_sections(data):
        # A behaviour that is written in full keeps its meaning: effects that it lacks stay switched off, and
        # none gets a range that it does not have.
        base = remove_parameters(base, frozenset(map(locate_effect_range, ADDED_EFFECTS)))
        document = with_added_effects(document, _read_preset(DEFAULT_PRESET).base)
    complete, missing = fill_from_preset(remove_parameters(document, frozenset(removed)), base)
    # Older behaviours were used without the models that these ranges belong to.
    missing = tuple(path for path in missing if MODEL_PATH_PREFIX not in path)
    if missing and "preset" not in data:
        problem = lazy_format("taken from today's preset {}: {}", preset, _format_paths(missing))
        warnings.append(make_problem(document, (), problem))
    return BehaviourSource(complete, (), text, is_inline, preset, entered, tuple(warnings), tuple(problems))


def _find_entered_effects(data: Mapping[str, Any], preset: Document) -> frozenset[str]:
    """Return the `ADDED_EFFECTS` that the user has entered, even with the value of the other preset."""
    return frozenset(
        format_loc(loc)
        for loc in ADDED_EFFECTS
        if (value := get_nested(data, loc)) is not None
        and not (has_all_sections(data) and value == get_nested(preset.data, loc))
    )


def _find_entered_parameters(data: Mapping[str, Any]) -> frozenset[str]:
    """Constants of a behaviour that no preset has or had: a copied preset is no knowledge."""
    presets = [_read_preset(name).base.data for name in PRESETS]

    def find_entered(section: Mapping[str, Any], loc: Loc) -> Iterator[str]:
        for key, value in section.items():
            path = (*loc, key)
            if isinstance(value, dict):
                yield from find_entered(value, path)
            elif value not in [get_nested(preset, path) for preset in presets]:
                former = FORMER_PARAMETERS.get(format_loc(path))
                if former is None or value not in former.values:
                    yield format_loc(path)

    return frozenset(find_entered(data, ()))


def _format_paths(paths: Sequence[str]) -> str:
    """The first of some constants, and how many more there are."""
    more = len(paths) - _MAX_LISTED_PATHS
    listed = ", ".join(paths[:_MAX_LISTED_PATHS])
    return lazy_format("{} and {} more", listed, more) if more > 0 else listed


def _find_preset_by_title(name: object) -> str:
    """The preset that a behaviour was made from, by its name; the default where none has that name."""
    return next(
        (preset for preset in PRESETS if _read_preset(preset).base.data[BEHAVIOUR_KEY] == name),
        DEFAULT_PRESET,
    )


def _read_behaviour_choice(
    scenario: Document, loc: Loc, value: dict[str, Any]
) -> tuple[BehaviourSource | None, list[Problem]]:
    """Find what a mapping ``{preset | file, set}`` names."""
    problems = [
        make_problem(scenario, (*loc, key), "unknown key", "", suggest_name(key, _CHOICE_KEYS), key=True)
        for key in value
        if key not in _CHOICE_KEYS
    ]
    changes = value.get("set", {})
    if not isinstance(changes, dict):
        problem = "a mapping of paths to values is required"
        hint = "for example {telling.told_bad: 12}"
        problems.append(make_problem(scenario, (*loc, "set"), problem, preview_value(changes), hint))
    if "preset" in value and "file" in value:
        problems.append(make_problem(scenario, (*loc, "file"), "a preset or a file, not both", key=True))
    key = "file" if "file" in value else "preset"
    name = value.get(key, DEFAULT_PRESET)
    if not isinstance(name, str):
        problem = "a file is required" if key == "file" else "a preset's name is required"
        problems.append(make_problem(scenario, (*loc, key), problem, preview_value(name)))
        return None, problems
    source, more = _read_preset_or_file(
        scenario, (*loc, key) if key in value else loc, name, is_file=key == "file"
    )
    if source is not None:
        source = replace(source, patches=tuple(read_patches(scenario, (*loc, "set"))))
    return source, problems + more


def _read_preset_or_file(
    scenario: Document, loc: Loc, name: str, *, is_file: bool
) -> tuple[BehaviourSource | None, list[Problem]]:
    """Find a preset by its name, or read a file."""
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
                lazy_format("{} A file ends in .yaml", hint),
            )
        ]
    document, problems = read_referenced_file(scenario, loc, name)
    if document is None:
        return None, problems
    for kind in ("scenario", "journey"):
        if isinstance(document.data, dict) and kind in document.data:
            return None, [make_problem(scenario, loc, "a behaviour is required", f"a {kind}: {name}")]
    return _build_source(document, text=_read_text((scenario.folder or Path()) / name)), problems


def _read_text(path: str | Path) -> str:
    """Text of a file that was read already; empty if it cannot be read again, as of a pipe."""
    try:
        return Path(path).read_text(encoding="utf-8-sig", errors="replace")
    except OSError:
        return ""


def _prefix_paths(problems: Iterable[Problem], source: BehaviourSource) -> list[Problem]:
    """Name paths as the scenario does, where a problem lies in the scenario and not in a behaviour's file."""
    return [
        replace(problem, path=f"{BEHAVIOUR_KEY}.{problem.path}" if problem.path else BEHAVIOUR_KEY)
        if source.is_inline or problem.file != source.base.file
        else problem
        for problem in problems
    ]


NO_SOURCE = "no source given"
OVERRIDE_SOURCE = gettext_noop("set here; {} in the preset {}")
"""Source of a value that a scenario holds itself and that is not the preset's."""

_QUOTED_PATTERN = re.compile(r"""("(?:[^"\\]|\\.)*"|'(?:[^']|'')*')""")
_COMMENT_PATTERN = re.compile(r"(?:^|\s)#\s*(.*?)\s*$")


@dataclass(frozen=True)
class BehaviourParameter:
    """One constant of a behaviour."""

    path: str  # such as ``telling.told_bad``
    value: float | str  # as a file of a behaviour writes it: a number, a word, or a duration with its unit
    meaning: str  # what the format says of it
    source: str = ""  # comment on its line in the preset or file; see `parse_source_comments`

    @property
    def text(self) -> str:
        """The value as a table shows it."""
        return preview_value(self.value)


def list_parameters(
    behaviour: Behaviour, sources: Mapping[str, str] | None = None
) -> tuple[BehaviourParameter, ...]:
    """Return every constant of a behaviour, in the order of the format.

    Parameters
    ----------
    behaviour : any.
    sources : where constants come from, by path; one that is missing says that no source was given.
    """
    sources = sources or {}
    return tuple(
        BehaviourParameter(path, value, field.description or "", sources.get(path) or NO_SOURCE)
        for path, value, field in _iter_parameters(behaviour, ())
    )


def find_parameter_sources(loaded: LoadedBehaviour) -> dict[str, str]:
    """Return where each constant of a behaviour comes from, before changes, by path.

    For a behaviour that a scenario holds itself, as a resolved scenario does, the comments are gone; what it
    has in common with the preset of its name keeps that preset's source, and the rest says what that has.
    """
    preset_sources = find_parameter_sources(load_preset(loaded.preset)) if loaded.preset else {}
    if loaded.text:
        taken = {
            path
            for path in preset_sources
            if loaded.base.where(tuple(path.split("."))).file != loaded.base.file
        }
        default = load_preset(DEFAULT_PRESET)  # where switched-off effects come from
        preset_sources |= {
            format_loc(loc): find_parameter_sources(default)[format_loc(loc)]
            for loc in ADDED_EFFECTS
            if format_loc(loc) in taken and loaded.base.where(loc).file == default.base.file
        }
        return {path: preset_sources[path] for path in taken} | parse_source_comments(
            loaded.base, loaded.text
        )
    if not loaded.preset or load_preset(loaded.preset).behaviour.behaviour != loaded.behaviour.behaviour:
        return {}
    shipped_parameters = list_parameters(load_preset(loaded.preset).behaviour, preset_sources)
    return {
        shipped.path: _describe_source(shipped, parameter.value, loaded.preset)
        for shipped, parameter in zip(shipped_parameters, list_parameters(loaded.behaviour), strict=True)
    }


def is_modified_preset(loaded: LoadedBehaviour) -> bool:
    """Whether a behaviour by the name of a preset differs from what that preset has, or once had."""
    preset = load_preset(_find_preset_by_title(loaded.behaviour.behaviour)).behaviour
    return preset.behaviour == loaded.behaviour.behaviour and any(
        parameter.value != shipped.value
        and (
            shipped.path not in FORMER_PARAMETERS
            or parameter.value not in FORMER_PARAMETERS[shipped.path].values
        )
        for parameter, shipped in zip(list_parameters(loaded.behaviour), list_parameters(preset), strict=True)
    )


def _describe_source(parameter: BehaviourParameter, value: float | str, preset: str) -> str:
    """Source of a value that stands in a scenario, beside the constant that the preset has."""
    if value == parameter.value:
        return parameter.source
    former = FORMER_PARAMETERS.get(parameter.path)
    if former is not None and value in former.values:
        return f"{parameter.source}; {parameter.text} in the preset today"
    return lazy_format(OVERRIDE_SOURCE, parameter.text, preset)


def parse_source_comments(document: Document, text: str) -> dict[str, str]:
    """Read where constants come from out of the comments at the ends of their lines.

    Parameters
    ----------
    document : the behaviour, with places.
    text : what it was read from.

    Returns
    -------
    the comment of each value by path; a value without one has that of the key it stands under, if any.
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
        elif loc or name not in {*METADATA_KEYS, "worlds"}:
            yield (
                format_loc((*loc, name)),
                format_map_duration(value) if _is_duration(field) else value,
                field,
            )


def _is_duration(field: FieldInfo) -> bool:
    return any(getattr(part, "func", None) is parse_duration for part in field.metadata)


def _read_comment(document: Document, loc: Loc, lines: list[str]) -> str:
    """Return the comment at the end of the line that a value, or the key of a block, stands in."""
    place = document.where(loc)
    if not loc or place.file != document.file or not 0 < place.line <= len(lines):
        return ""
    rest = lines[place.line - 1][place.column - 1 :]
    quoted = _QUOTED_PATTERN.match(rest)
    match = _COMMENT_PATTERN.search(rest[quoted.end() :] if quoted else rest)
    return match.group(1) if match else ""
