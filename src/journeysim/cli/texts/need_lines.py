"""The clauses in which ``check`` reads back which steps meet a need, and which repair a setback."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator

from journeysim.cli.texts.phrases import list_alternatives
from journeysim.journey.expected.need_roles import NeedRoles, assign_need_roles
from journeysim.journey.schema.model import Journey
from journeysim.language import _, add_details, gettext_noop, translate_name

Members = Callable[[NeedRoles], Collection[str]]

_ROLES: tuple[tuple[str, Members], ...] = (
    (
        gettext_noop("counted as serving: {names}"),
        lambda roles: roles.services & roles.planned - roles.sequels,
    ),
    (gettext_noop("counted as repairs: {names}"), lambda roles: roles.fixes),
    (gettext_noop("not counted as repairs: {names}"), lambda roles: roles.sequels),
    (gettext_noop("customers leave unserved at {names}"), lambda roles: roles.unserved_exits),
)


def describe_need_roles(journey: Journey) -> list[str]:
    """Return a clause for each role that some of a map's steps have."""
    return [
        _(text).format(names=_(", ").join(names))
        for text, members in _ROLES
        if (names := list(_iter_names(journey, members)))
    ]


def _iter_names(journey: Journey, members: Members) -> Iterator[str]:
    """Yield the steps that have a role, with the needs for which they do unless those are all that come."""
    by_need = assign_need_roles(journey)
    for name in journey.touchpoints:
        if needs := [need for need, roles in by_need.items() if name in members(roles)]:
            reaching = {need for need, roles in by_need.items() if name in roles.planned | roles.fixes}
            only = [_("only {names}").format(names=list_alternatives(needs))] if reaching - {*needs} else []
            yield add_details(translate_name(name), only)
