"""The names of channels in which the customer deals with a machine and not with staff."""

from __future__ import annotations

_DIGITAL_CHANNELS = frozenset({"app", "web", "online", "mobile", "手机银行", "网上银行"})


def is_app_channel(channel: str) -> bool:
    """Return whether a channel is used on the customer's own device."""
    return channel.lower() in _DIGITAL_CHANNELS


def is_self_service_channel(channel: str) -> bool:
    """Return whether the customer deals only with a machine, regardless of the serving group in the map."""
    return channel == "self-service" or is_app_channel(channel)
