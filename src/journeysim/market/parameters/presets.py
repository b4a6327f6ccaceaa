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

from journeysim.errors import InputError, Problem, nearest, show
from journeysim.journey import (
    Document,
    Loc,
    Patch,
    dotted,
    in_file_order,
    look_up,
    parse_document,
    parse_duration,
    patched_document,
    patches_from,
    problem_at,
    problems_from,
    read_named,
    show_duration,
)
from journeysim.language import filled, marked
from journeysim.market.parameters.behaviour import OF_MODEL, Behaviour, check_behaviour
from journeysim.market.parameters.former_presets import (
    ADDED_EFFECTS,
    FORMER,
    NAMES,
    completed,
    is_whole,
    of_former_preset,
    range_of_effect,
    replacement,
    unknown_constants,
    with_added_effects,
    without,
)

DEFAULT_PRESET = "rules-of-thumb"
PRESETS = (DEFAULT_PRESET, "evidence")
"""Names of the behaviours that ship."""
WITH_OWN_COUNTS = marked("Rules of thumb, with the bank's own counts")
"""What the default is called once a bank's own counts are in it."""

SECTION = "behaviour"
"""Key of a scenario under which a behaviour stands, and first word of the paths of patches to it."""

_GONE = marked("this constant no longer exists")
_LISTED = 3
"""Constants that a warning names before it counts the rest."""
_CHOICE_KEYS = ("preset", "file", "set")
_KEYS = frozenset(Behaviour.model_fields)
_FILE_ENDINGS = (".yaml", ".yml")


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
    inline: bool = False  # it stands in the scenario itself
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
    data = {} if value is None else {SECTION: value}
    source, problems = find_behaviour(Document(data, SECTION, Path(folder) if folder is not None else None))
    if source is None:
        raise InputError(in_file_order(problems))
    return behaviour_from(source, problems=problems)


def behaviour_of(document: Document, path: str | Path, problems: Iterable[Problem] = ()) -> LoadedBehaviour:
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
    return behaviour_from(_written(document, text=_text_of(path)), problems=problems)


def is_behaviour(document: Document) -> bool:
    """Whether a document is a behaviour rather than a scenario or a journey map."""
    data = document.data
    return isinstance(data, dict) and SECTION in data and not {"scenario", "journey"} & data.keys()


@functools.cache
def load_preset(name: str) -> LoadedBehaviour:
    """Return a behaviour that ships; ``name`` is one of `PRESETS`."""
    return behaviour_from(_preset(name))


def default_behaviour() -> Behaviour:
    """Return the behaviour of a scenario that names none."""
    return load_preset(DEFAULT_PRESET).behaviour


def is_file_name(text: str) -> bool:
    """Whether a text under ``behaviour:`` names a file rather than a preset."""
    return text.lower().endswith(_FILE_ENDINGS)


def find_behaviour(scenario: Document) -> tuple[BehaviourSource | None, list[Problem]]:
    """Find the behaviour that a scenario names or holds, the default preset where it does neither.

    Returns
    -------
    the behaviour, None if there is none to be read; and what is wrong so far.
    """
    loc: Loc = (SECTION,)
    value = look_up(scenario.data, loc)
    if loc in scenario.refused:
        # Reading the file has said what is wrong with it.
        return None, []
    if value is None:
        return _preset(DEFAULT_PRESET), []
    if isinstance(value, str):
        return _named(scenario, loc, value, is_file=is_file_name(value))
    if isinstance(value, dict):
        is_whole = any(key in value for key in _KEYS) and not any(key in value for key in _CHOICE_KEYS)
        if SECTION in value or is_whole:
            return _written(scenario.part(loc), inline=True), []
        return _chosen(scenario, loc, value)
    problem = "a preset, a file or a mapping is required"
    return None, [problem_at(scenario, loc, problem, show(value), filled("for example {}", DEFAULT_PRESET))]


def with_todays_constants(scenario: Document) -> Document:
    """A scenario that a run kept, without those constants of its preset that are others today.

    It gets today's from the preset, as all that a behaviour lacks. What somebody chose stays, as does any
    other scenario.
    """
    behaviour = scenario.part((SECTION,))
    if not is_whole(behaviour.data):
        return scenario
    name = behaviour.data.get("preset") or _preset_named(behaviour.data.get(SECTION))
    if name not in PRESETS:
        return scenario
    results = None if scenario.writer is None else scenario.writer.results
    theirs = of_former_preset(behaviour.data, _preset(name).base.data, PRESETS.index(name), results)
    today = without(with_added_effects(behaviour, _preset(name).base), theirs)
    return replace(scenario, data={**scenario.data, SECTION: today.data})


def behaviour_from(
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
    mistakes = [*problems, *_prefixed(source.problems, source)]
    patches = (*source.patches, *patches)
    document, failed = source.base, False
    for patch in patches:
        try:
            document = patched_document(document, (patch,), Behaviour)
        except InputError as error:
            failed = True
            mistakes += _prefixed(
                (_with_replacement(problem, patch.path) for problem in error.problems), source
            )
    document = _saying_what_is_known(document, source, patches)
    behaviour: Behaviour | None = None
    format_problems: list[Problem] = []
    try:
        behaviour = Behaviour.model_validate(document.data)
    except ValidationError as error:
        format_problems = problems_from(error, document, Behaviour, _value_in_preset)
        wrong = frozenset(tuple(fault["loc"]) for fault in error.errors(include_url=False))
    else:
        wrong = frozenset()
    more = [*format_problems, *check_behaviour(document, wrong | document.refused)]
    # With a change missing, the rest may be wrong where nobody made a mistake.
    mistakes += _prefixed(
        (problem for problem in more if not failed or problem.file != source.base.file), source
    )
    if mistakes or behaviour is None:
        raise InputError(in_file_order(mistakes))
    warnings = tuple(_prefixed(source.warnings, source))
    return LoadedBehaviour(behaviour, document, source.base, source.text, source.preset, warnings)


def _saying_what_is_known(document: Document, source: BehaviourSource, patches: Iterable[Patch]) -> Document:
    """A behaviour with the constants that somebody entered, among those of which it has ranges."""
    worlds = document.data.get("worlds")
    set_here = tuple(patch.path for patch in patches)
    ranges = worlds.values() if isinstance(worlds, dict) else ()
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
    instead = replacement(path)
    return replace(problem, problem=_GONE, found="", hint=filled("now {}", instead)) if instead else problem


def _value_in_preset(loc: Loc) -> str:
    """Say what the default preset has where a key is missing."""
    value = look_up(load_preset(DEFAULT_PRESET).data, loc)
    if isinstance(value, dict):
        return filled("a preset with `set` beside it needs only what differs")
    return filled("{} has {}: {}", DEFAULT_PRESET, loc[-1], show(value))


@functools.cache
def _preset(name: str) -> BehaviourSource:
    text = (resources.files("journeysim") / "presets" / f"{name}.yaml").read_text(encoding="utf-8")
    return BehaviourSource(parse_document(text, f"{name}.yaml"), text=text)


def _written(document: Document, text: str = "", *, inline: bool = False) -> BehaviourSource:
    """A behaviour that somebody wrote, perhaps for an earlier version: a preset has what it does not say."""
    data = document.data
    if not isinstance(data, dict):
        return BehaviourSource(document, text=text, inline=inline)
    preset, problems, warnings = data.get("preset") or _preset_named(data.get(SECTION)), [], []
    if preset not in PRESETS:
        hint = nearest(str(preset), PRESETS)
        problems.append(problem_at(document, ("preset",), "unknown preset", show(preset), hint))
        preset = DEFAULT_PRESET
    gone = [loc for loc in unknown_constants(data, Behaviour) if replacement(dotted(loc))]
    chosen = [loc for loc in gone if look_up(data, loc) not in FORMER[dotted(loc)].values]
    problems += [
        problem_at(document, loc, _GONE, show(look_up(data, loc)), filled("now {}", replacement(dotted(loc))))
        for loc in chosen
    ]
    left_out = [dotted(loc) for loc in gone if loc not in chosen]
    if left_out:
        problem = filled(
            "constants that no longer exist are left out, because they had the preset's values: {}",
            _some(left_out),
        )
        warnings.append(problem_at(document, (), problem))
    known = data.get("known")
    chosen_here = frozenset(known) if isinstance(known, list) else _chosen_in(data)
    base = _preset(preset).base
    chosen_here |= _chosen_effects(data, base)
    if is_whole(data):
        # A behaviour that is written in full keeps its meaning: effects that it lacks stay switched off, and
        # none gets a range that it does not have.
        base = without(base, frozenset(map(range_of_effect, ADDED_EFFECTS)))
        document = with_added_effects(document, _preset(DEFAULT_PRESET).base)
    complete, lacking = completed(without(document, frozenset(gone)), base)
    # Older behaviours were used without the models that these ranges belong to.
    lacking = tuple(path for path in lacking if OF_MODEL not in path)
    if lacking and "preset" not in data:
        problem = filled("taken from today's preset {}: {}", preset, _some(lacking))
        warnings.append(problem_at(document, (), problem))
    return BehaviourSource(complete, (), text, inline, preset, chosen_here, tuple(warnings), tuple(problems))


def _chosen_effects(data: Mapping[str, Any], preset: Document) -> frozenset[str]:
    """Return the `ADDED_EFFECTS` that the user has entered, even with the value of the other preset."""
    return frozenset(
        dotted(loc)
        for loc in ADDED_EFFECTS
        if (value := look_up(data, loc)) is not None
        and not (is_whole(data) and value == look_up(preset.data, loc))
    )


def _chosen_in(data: Mapping[str, Any]) -> frozenset[str]:
    """Constants of a behaviour that no preset has or had: a copied preset is no knowledge."""
    presets = [_preset(name).base.data for name in PRESETS]

    def chosen(section: Mapping[str, Any], loc: Loc) -> Iterator[str]:
        for key, value in section.items():
            path = (*loc, key)
            if isinstance(value, dict):
                yield from chosen(value, path)
            elif value not in [look_up(preset, path) for preset in presets]:
                former = FORMER.get(dotted(path))
                if former is None or value not in former.values:
                    yield dotted(path)

    return frozenset(chosen(data, ()))


def _some(paths: Sequence[str]) -> str:
    """The first of some constants, and how many more there are."""
    more = len(paths) - _LISTED
    listed = ", ".join(paths[:_LISTED])
    return filled("{} and {} more", listed, more) if more > 0 else listed


def _preset_named(name: object) -> str:
    """The preset that a behaviour was made from, by its name; the default where none has that name."""
    return next((preset for preset in PRESETS if _preset(preset).base.data[SECTION] == name), DEFAULT_PRESET)


def _chosen(
    scenario: Document, loc: Loc, value: dict[str, Any]
) -> tuple[BehaviourSource | None, list[Problem]]:
    """Find what a mapping ``{preset | file, set}`` names."""
    problems = [
        problem_at(scenario, (*loc, key), "unknown key", "", nearest(key, _CHOICE_KEYS), key=True)
        for key in value
        if key not in _CHOICE_KEYS
    ]
    changes = value.get("set", {})
    if not isinstance(changes, dict):
        problem = "a mapping of paths to values is required"
        hint = "for example {telling.told_bad: 12}"
        problems.append(problem_at(scenario, (*loc, "set"), problem, show(changes), hint))
    if "preset" in value and "file" in value:
        problems.append(problem_at(scenario, (*loc, "file"), "a preset or a file, not both", key=True))
    key = "file" if "file" in value else "preset"
    name = value.get(key, DEFAULT_PRESET)
    if not isinstance(name, str):
        problem = "a file is required" if key == "file" else "a preset's name is required"
        problems.append(problem_at(scenario, (*loc, key), problem, show(name)))
        return None, problems
    source, more = _named(scenario, (*loc, key) if key in value else loc, name, is_file=key == "file")
    if source is not None:
        source = replace(source, patches=tuple(patches_from(scenario, (*loc, "set"))))
    return source, problems + more


def _named(
    scenario: Document, loc: Loc, name: str, *, is_file: bool
) -> tuple[BehaviourSource | None, list[Problem]]:
    """Find a preset by its name, or read a file."""
    if not is_file:
        if name in PRESETS:
            return _preset(name), []
        hint = nearest(name, PRESETS)
        return None, [
            problem_at(scenario, loc, "unknown preset", show(name), filled("{} A file ends in .yaml", hint))
        ]
    document, problems = read_named(scenario, loc, name)
    if document is None:
        return None, problems
    for kind in ("scenario", "journey"):
        if isinstance(document.data, dict) and kind in document.data:
            return None, [problem_at(scenario, loc, "a behaviour is required", f"a {kind}: {name}")]
    return _written(document, text=_text_of((scenario.folder or Path()) / name)), problems


def _text_of(path: str | Path) -> str:
    """Text of a file that was read already; empty if it cannot be read again, as of a pipe."""
    try:
        return Path(path).read_text(encoding="utf-8-sig", errors="replace")
    except OSError:
        return ""


def _prefixed(problems: Iterable[Problem], source: BehaviourSource) -> list[Problem]:
    """Name paths as the scenario does, where a problem lies in the scenario and not in a behaviour's file."""
    return [
        replace(problem, path=f"{SECTION}.{problem.path}" if problem.path else SECTION)
        if source.inline or problem.file != source.base.file
        else problem
        for problem in problems
    ]


NO_SOURCE = "no source given"
SET_HERE = marked("set here; {} in the preset {}")
"""Source of a value that a scenario holds itself and that is not the preset's."""

_QUOTED = re.compile(r"""("(?:[^"\\]|\\.)*"|'(?:[^']|'')*')""")
_COMMENT = re.compile(r"(?:^|\s)#\s*(.*?)\s*$")


@dataclass(frozen=True)
class Constant:
    """One constant of a behaviour."""

    path: str  # such as ``telling.told_bad``
    value: float | str  # as a file of a behaviour writes it: a number, a word, or a duration with its unit
    meaning: str  # what the format says of it
    source: str = ""  # comment on its line in the preset or file; see `sources_in`

    @property
    def text(self) -> str:
        """The value as a table shows it."""
        return show(self.value)


def constants(behaviour: Behaviour, known: Mapping[str, str] | None = None) -> tuple[Constant, ...]:
    """Return every constant of a behaviour, in the order of the format.

    Parameters
    ----------
    behaviour : any.
    known : where constants come from, by path; one that is missing says that no source was given.
    """
    known = known or {}
    return tuple(
        Constant(path, value, field.description or "", known.get(path) or NO_SOURCE)
        for path, value, field in _leaves(behaviour, ())
    )


def sources(loaded: LoadedBehaviour) -> dict[str, str]:
    """Return where each constant of a behaviour comes from, before changes, by path.

    For a behaviour that a scenario holds itself, as a resolved scenario does, the comments are gone; what it
    has in common with the preset of its name keeps that preset's source, and the rest says what that has.
    """
    theirs = sources(load_preset(loaded.preset)) if loaded.preset else {}
    if loaded.text:
        taken = {
            path for path in theirs if loaded.base.where(tuple(path.split("."))).file != loaded.base.file
        }
        default = load_preset(DEFAULT_PRESET)  # where switched-off effects come from
        theirs |= {
            dotted(loc): sources(default)[dotted(loc)]
            for loc in ADDED_EFFECTS
            if dotted(loc) in taken and loaded.base.where(loc).file == default.base.file
        }
        return {path: theirs[path] for path in taken} | sources_in(loaded.base, loaded.text)
    if not loaded.preset or load_preset(loaded.preset).behaviour.behaviour != loaded.behaviour.behaviour:
        return {}
    shipped_constants = constants(load_preset(loaded.preset).behaviour, theirs)
    return {
        shipped.path: _source_beside(shipped, constant.value, loaded.preset)
        for shipped, constant in zip(shipped_constants, constants(loaded.behaviour), strict=True)
    }


def is_changed(loaded: LoadedBehaviour) -> bool:
    """Whether a behaviour by the name of a preset differs from what that preset has, or once had."""
    preset = load_preset(_preset_named(loaded.behaviour.behaviour)).behaviour
    return preset.behaviour == loaded.behaviour.behaviour and any(
        constant.value != shipped.value
        and (shipped.path not in FORMER or constant.value not in FORMER[shipped.path].values)
        for constant, shipped in zip(constants(loaded.behaviour), constants(preset), strict=True)
    )


def _source_beside(constant: Constant, value: float | str, preset: str) -> str:
    """Source of a value that stands in a scenario, beside the constant that the preset has."""
    if value == constant.value:
        return constant.source
    former = FORMER.get(constant.path)
    if former is not None and value in former.values:
        return f"{constant.source}; {constant.text} in the preset today"
    return filled(SET_HERE, constant.text, preset)


def sources_in(document: Document, text: str) -> dict[str, str]:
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
        if loc and not isinstance(look_up(document.data, loc), dict | list):
            comment = _comment(document, loc, lines) or _comment(document, loc[:-1], lines)
            if comment:
                comments[dotted(loc)] = comment
    return comments


def _leaves(model: BaseModel, loc: Loc) -> Iterator[tuple[str, float | str, FieldInfo]]:
    for name, field in type(model).model_fields.items():
        value: Any = getattr(model, name)
        if isinstance(value, BaseModel):
            yield from _leaves(value, (*loc, name))
        elif loc or name not in {*NAMES, "worlds"}:
            yield dotted((*loc, name)), show_duration(value) if _is_duration(field) else value, field


def _is_duration(field: FieldInfo) -> bool:
    return any(getattr(part, "func", None) is parse_duration for part in field.metadata)


def _comment(document: Document, loc: Loc, lines: list[str]) -> str:
    """Return the comment at the end of the line that a value, or the key of a block, stands in."""
    place = document.where(loc)
    if not loc or place.file != document.file or not 0 < place.line <= len(lines):
        return ""
    rest = lines[place.line - 1][place.column - 1 :]
    quoted = _QUOTED.match(rest)
    match = _COMMENT.search(rest[quoted.end() :] if quoted else rest)
    return match.group(1) if match else ""
