"""The words for where customers go after a setback, such as giving up."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from journeysim.journey.schema.touchpoints import LEAVE
from journeysim.language import _, gettext_noop
from journeysim.report.drawing.formats import format_display_name
from journeysim.report.drawing.planned import SetbackWay
from journeysim.utils.quantities import format_share

_UNSERVED_TEXTS = {
    "if_balked": gettext_noop("if they do not queue: {routes}"),
    "if_abandoned": gettext_noop("if they leave the queue: {routes}"),
    "if_rejected": gettext_noop("if turned away: {routes}"),
}


def describe_unserved(ways: Sequence[SetbackWay]) -> Iterator[str]:
    """Say where unserved customers go, unless a bare arrow says it all."""
    for key, template in _UNSERVED_TEXTS.items():
        if any(way.delay or way.outcome or round(way.share, 6) < 1 for way in ways if way.key == key):
            yield _(template).format(routes=_(", ").join(_format_way(way) for way in ways if way.key == key))


def _format_way(way: SetbackWay) -> str:
    share = format_share(way.share) or _("some")
    if way.target == LEAVE:
        return f"{share} {format_display_name(way.outcome)}"
    text = _("{share} to {touchpoint} after {delay}") if way.delay else _("{share} to {touchpoint}")
    return text.format(share=share, touchpoint=format_display_name(way.target), delay=way.delay)
