"""The facts that a field of a schema declares about its key, and the walk over a schema's keys."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from typing import Any, Literal, get_origin

from pydantic import BaseModel
from pydantic.fields import FieldInfo

Role = Literal[
    "route",  # decides where customers can go
    "failed",  # a route after a failed service
    "unserved",  # a route for customers who were not served
    "in_person",  # applies only to a route that customers take, and not their files
    "roster",  # says when how many staff are on duty
    "contracts",  # employees from whose hours a roster can be derived
    "extra",  # staff on top of the roster
    "absence",  # planned days off
    "sickness",  # random days off
    "price",  # changes money, but nothing in the branch
    "description",  # changes no result, but is part of the run id
    "display",  # changes neither
    "research",  # a designer's note, which changes neither
    "by_day",  # can differ by day
    "scale",  # multiplies arrivals, including recorded ones
    "unordered",  # a mapping whose order means nothing
    "file",  # can name a data file under ``file``
    "sampled",  # a parameter of word of mouth that can have a range
    "exponential",  # a bare duration here is the mean of an exponential distribution
    "document",  # can name a YAML file that holds its value
    "comparison",  # belongs to a scenario's own comparison, and not to the branch or market compared
    "lasting",  # a change that another option cannot undo by setting a value
    "dated",  # makes an option's changes depend on the date
    "recruits",  # brings in customers from outside
    "inherited",  # passes unchanged from an option to the copies that a search makes of it
    "day_only",  # a lesson passes it to the scenario of its day
    "year_only",  # a lesson passes it to the scenario of its year
]


class Key:
    """An annotation with what a key means, beyond its type.

    Parameters
    ----------
    roles : what the key does; see `StrictModel.list_keys`.
    refers_to : the section of the map that defines the names in its value, or several between spaces.
    or_word : a word that can stand in place of such a name.
    label : the words for a change to the key. ``{name}`` is the first name in its path.
    entry_labels : the same for the entries under the key, where ``*`` is any.
    """

    def __init__(
        self,
        *roles: Role,
        refers_to: str = "",
        or_word: str = "",
        label: str = "",
        entry_labels: Mapping[str, str] | None = None,
    ) -> None:
        self.roles = frozenset(roles)
        self.refers_to = refers_to.split()
        self.or_word = or_word
        self.label, self.entry_labels = label, entry_labels or {}


def get_facts(field: FieldInfo) -> Key:
    """Return the facts that a field declares, which may be none."""
    return next((each for each in field.metadata if isinstance(each, Key)), None) or Key()


@cache
def list_paths(
    model: type[BaseModel], outer: tuple[type, ...] = ()
) -> dict[tuple[str | int, ...], FieldInfo]:
    """Return the fields in and below a model by path, with ``*`` for a name and 0 for a place in a list."""
    paths: dict[tuple[str | int, ...], FieldInfo] = {}
    for key, field in get_model_fields(*iter_model_types(model)).items():
        paths[key,] = field
        for steps, inner in iter_inner_models(field.annotation):
            if inner not in (*outer, model):  # distributions contain distributions
                below = list_paths(inner, (model,))
                paths |= {(key, *steps, *path): each for path, each in below.items()}
    return paths


@cache
def collect_keys(role: Role, *models: type[BaseModel]) -> frozenset[str | int]:
    """Return the keys with a role at any depth of the given models."""
    return frozenset(
        path[-1]
        for model in models
        for path, field in list_paths(model).items()
        if role in get_facts(field).roles
    )


def iter_inner_models(
    annotation: Any, *steps: str | int
) -> Iterator[tuple[tuple[str | int, ...], type[BaseModel]]]:
    """Yield each model in a type, with the steps through mappings and lists that lead to it."""
    for inner in iter_union_members(annotation):
        if get_origin(inner) is dict:
            yield from iter_inner_models(inner.__args__[1], *steps, "*")
        elif get_origin(inner) in (tuple, list):
            yield from iter_inner_models(inner.__args__[0], *steps, 0)
        elif isinstance(inner, type) and issubclass(inner, BaseModel):
            yield steps, inner


def get_model_fields(model: type[BaseModel] | None) -> dict[str, FieldInfo]:
    """Return a pydantic model's fields by YAML key, or an empty dictionary for None."""
    return {
        field_info.alias or name: field_info
        for name, field_info in (model.model_fields if model else {}).items()
    }


def iter_model_types(annotation: Any) -> Iterable[type[BaseModel]]:
    """Yield the pydantic models among the possible types of an annotation."""
    for inner in iter_union_members(annotation):
        if isinstance(inner, type) and issubclass(inner, BaseModel):
            # A model's forward references are unresolved until it is first used or rebuilt.
            if not inner.__pydantic_fields_complete__:
                inner.model_rebuild()
            yield inner


def iter_union_members(annotation: Any) -> Iterable[Any]:
    """Yield each member type of a union, alias or annotated type, recursively."""
    if getattr(annotation, "__metadata__", None) is not None:
        yield from iter_union_members(annotation.__origin__)
    elif hasattr(annotation, "__args__") and getattr(annotation, "__origin__", None) not in (
        dict,
        tuple,
        list,
    ):
        for inner in annotation.__args__:
            yield from iter_union_members(inner)
    else:
        yield annotation
