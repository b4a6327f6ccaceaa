"""The words for where customers go after a setback, such as giving up."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from journeysim.journey.schema.touchpoints import LEAVE
from journeysim.language import _, gettext_noop
from journeysim.report.drawing.formats import format_display_name, format_share
from journeysim.report.drawing.planned import SetbackWay

_UNSERVED_TEXTS = {
    "if_balked": gettext_noop("if they do not queue: {routes}"),
    "if_abandoned": gettext_noop("if they leave the queue: {routes}"),
    "if_rejected": gettext_noop("if turned away: {routes}"),
}
_TEXTS = {"if_failed": gettext_noop("if it fails: {routes}"), **_UNSERVED_TEXTS}


def describe_unserved(ways: Sequence[SetbackWay]) -> Iterator[str]:
    """Say where unserved customers go, unless a bare arrow says it all."""
    for key, template in _UNSERVED_TEXTS.items():
        if any(way.delay or way.outcome or round(way.share, 6) < 1 for way in ways if way.key == key):
            yield _(template).format(routes=_join_ways(ways, key))


def describe_setback_changes(
    now: Sequence[SetbackWay], before: Sequence[SetbackWay], keys: Iterable[str]
) -> Iterator[str]:
    """Say how the routes under some keys differ between two options."""
    for key in keys:
        old, new = _join_ways(before, key), _join_ways(now, key)
        if old != new:
            yield _(_TEXTS[key]).format(routes=f"{old} → {new}")


def _join_ways(ways: Sequence[SetbackWay], key: str) -> str:
    return _(", ").join(_format_way(way) for way in ways if way.key == key) or _("all leave")


def _format_way(way: SetbackWay) -> str:
    share = format_share(way.share) or _("some")
    if way.target == LEAVE:
        return f"{share} {format_display_name(way.outcome)}"
    text = _("{share} to {touchpoint} after {delay}") if way.delay else _("{share} to {touchpoint}")
    return text.format(share=share, touchpoint=format_display_name(way.target), delay=way.delay)
