"""The search of a whole map for models of one kind, for the names that it uses and for its data files."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import cache, cached_property
from typing import Any, NamedTuple, TypeVar

from pydantic import BaseModel

from journeysim.journey.schema.demand import Appointments, ArrivalLogFile, CountsFile
from journeysim.journey.schema.distributions import Distribution, Empirical
from journeysim.journey.schema.sections import JourneySections
from journeysim.journey.schema.servers import RosterFile
from journeysim.journey.schema.touchpoints import iter_names
from journeysim.journey.yaml.document import Loc
from journeysim.journey.yaml.keys import Key, get_facts, iter_model_types

Part = TypeVar("Part", bound=BaseModel)
FileSection = Empirical | ArrivalLogFile | CountsFile | Appointments | RosterFile
"""The types of map section that can refer to a data file."""


class Reference(NamedTuple):
    """One use of a name that a section of the map must define."""

    loc: Loc
    name: str
    is_key: bool  # whether the name is the key at ``loc``, and not its value
    facts: Key


class PartLookups(JourneySections):
    """The methods of a `Journey` that walk through its nested models."""

    @cached_property
    def parts(self) -> tuple[tuple[Loc, BaseModel], ...]:
        """All pydantic models nested in the journey map, each paired with its location.

        The ``recorded`` section is excluded.
        """
        return tuple((loc, part) for loc, part in _walk_models(self) if loc[:1] != ("recorded",))

    def parts_of(self, kind: type[Part]) -> Iterator[tuple[Loc, Part]]:
        """Yield (location, model) for each nested model of the given class, such as `Shift`."""
        return ((loc, part) for loc, part in self.parts if isinstance(part, kind))

    def list_references(self) -> list[Reference]:
        """Return every use of the name of a touchpoint, queue, staff group, segment, need or outcome."""
        nested = [
            ((*loc, *at), each) for loc, outer in self.distributions() for at, each in outer.walk() if at
        ]
        return [
            Reference((*loc, key, *at), name, at[-1:] == (name,), facts)
            for loc, part in (*self.parts, *nested, *_walk_models(self.recorded, ("recorded",)))
            for attribute, key, facts in _list_referring_fields(type(part))
            for at, name in iter_names(getattr(part, attribute))
            if name != facts.or_word
        ]

    def distributions(self) -> Iterator[tuple[Loc, Distribution]]:
        """Yield (location, distribution) for each distribution that is not nested in another."""
        return self.parts_of(Distribution)

    def file_sections(self) -> Iterator[tuple[Loc, FileSection]]:
        """Yield (location, section) for each section of the map that refers to a data file."""
        for loc, part in self.parts:
            if isinstance(part, Distribution):
                for inner, each in part.walk():
                    if each.empirical is not None and each.empirical.file is not None:
                        yield (*loc, *inner, "empirical"), each.empirical
            elif (
                isinstance(part, ArrivalLogFile | CountsFile | Appointments | RosterFile)
                and part.file is not None
            ):
                yield loc, part


@cache
def _list_referring_fields(model: Any) -> list[tuple[str, str, Key]]:
    """Return the attribute, key and facts of each field that refers to names."""
    fields = next(iter(iter_model_types(model))).model_fields.items()
    return [
        (name, field.alias or name, facts) for name, field in fields if (facts := get_facts(field)).refers_to
    ]


def _walk_models(value: object, loc: Loc = ()) -> Iterator[tuple[Loc, BaseModel]]:
    """Yield (key path, model) for a pydantic model and every model nested in it.

    The models inside a `Distribution` are skipped.
    """
    entries: Iterable[tuple[str | int, object]] = ()
    if isinstance(value, BaseModel):
        yield loc, value
        fields = () if isinstance(value, Distribution) else type(value).model_fields.items()
        entries = ((field.alias or name, getattr(value, name)) for name, field in fields)
    elif isinstance(value, dict | tuple):
        entries = value.items() if isinstance(value, dict) else enumerate(value)
    for key, inner in entries:
        if inner is not None:  # most keys are unset
            yield from _walk_models(inner, (*loc, key))
