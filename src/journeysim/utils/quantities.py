"""The styles in which numbers, shares, durations and amounts of money are shown to people.

Values in YAML and in files for programs have their own writers. This module must stay quick to import.
"""

from __future__ import annotations

import math

from journeysim.language import _, get_language, gettext_noop, translate_plural

MINUS = "\N{MINUS SIGN}"
MISSING_CELL, MISSING_IN_PICTURE = "-", "\N{EN DASH}"

# Numbers


def round_significant(value: float, digits: int = 3) -> float:
    """Round a number to some significant digits."""
    return float(f"{value:.{digits}g}")


def format_number(value: float, digits: int = 0) -> str:
    """Format a number with separators and ``digits`` decimals, or as a dash if it is NaN.

    With -3 digits, it is rounded to thousands.
    """
    return MISSING_CELL if math.isnan(value) else f"{round(float(value), digits):z,.{max(digits, 0)}f}"


def format_signed(value: float, decimals: int = 0) -> str:
    """Format a number with its sign, or as a plain 0 if it rounds to zero."""
    if not abs(round(float(value), decimals)) > 0:
        return "0"
    return (MINUS if value < 0 else "+") + format_number(abs(value), decimals)


def format_axis_number(value: float, decimals: int = 0) -> str:
    """Format a number for a picture, with a typographic minus sign."""
    return MISSING_IN_PICTURE if math.isnan(value) else format_number(value, decimals).replace("-", MINUS)


def format_significant(value: float, digits: int = 3) -> str:
    """Format a setting to some significant digits, as it can be typed: ``0.125``, ``1230``."""
    return f"{round_significant(value, digits):.12g}"


def format_count(number: float, digits: int = 2) -> str:
    """Format an expected number whole, or to some digits if it is small: ``0.25``, ``3``, ``1,234``."""
    return format_number(number) if number >= 10 ** (digits - 1) else format_significant(number, digits)


def format_mean_count(number: float, whole_from: float = 10) -> str:
    """Format a simulated mean, with one decimal if it is small: ``<0.1``, ``3.0``, ``52``."""
    return "<0.1" if 0 < number < 0.05 else format_axis_number(number, int(0 < round(number, 1) < whole_from))


def format_range(low: str, high: str) -> str:
    """Join the ends of a range, or return only one if they read the same."""
    return low if low == high else _("{low} to {high}").format(low=low, high=high)


def format_interval(middle: str, low: str, high: str) -> str:
    """Join a figure and the ends of its interval: ``5 (3 to 8)``."""
    return _("{middle} ({low} to {high})").format(middle=middle, low=low, high=high)


# Shares


def format_share(share: float) -> str:
    """Format a simulated share as a whole percentage or ``<1%``, or as an empty string if it is NaN."""
    return "" if math.isnan(share) else "<1%" if 0 < share <= 0.005 else f"{share:.0%}"


def format_percent(share: float, digits: int = 3, *, is_signed: bool = False) -> str:
    """Format an entered or calculated share to some digits, counting any leading 0: ``12.5%``, ``0.25%``."""
    percent = round(round_significant(100 * share, digits), digits - 1)
    return format_amount(percent, is_signed=is_signed or percent < 0) + "%"


def format_percent_floor(share: float) -> str:
    """Format a share as a percentage, rounding down so that 79.6% does not appear to meet 80%."""
    return f"{math.floor(100 * share + 1e-9)}%"


# Durations

_SECONDS, _MINUTES = (1 / 60, gettext_noop("{n} s")), (1, gettext_noop("{n} min"))
_HOURS, _DAYS = (60, gettext_noop("{n} h")), (24 * 60, gettext_noop("{n} days"))
"""Each unit's length in minutes, and its template."""


def format_duration(minutes: float) -> str:
    """Format an entered duration, such as a target wait, exactly: ``20 s``, ``1.5 min``, ``90 min``."""
    for (size, text), least in ((_DAYS, 2), (_HOURS, 2), (_MINUTES, 1)):
        number = minutes / size
        if abs(number) >= least and math.isclose(number, round(number, 2)):
            return _(text).format(n=f"{number:g}")
    return _("{n} s").format(n=f"{minutes * 60:.6g}")


def format_mean_duration(minutes: float, decimals: int = 2) -> str:
    """Format a calculated duration like an entered one, to three digits and at most ``decimals`` places."""
    if minutes == _DAYS[0]:
        return format_days(1)
    if abs(minutes) < 1:
        return format_duration(round(60 * minutes, decimals - 1) / 60)
    size = next((size for size, _text in (_DAYS, _HOURS) if abs(minutes) >= 2 * size), 1)
    return format_duration(round(round_significant(minutes / size), decimals) * size)


def choose_time_unit(minutes: float) -> tuple[float, str]:
    """Return the length in minutes and the template of the unit in which a time needs at most two digits."""
    units = ((_DAYS, 23 * 60), (_HOURS, 99.5), (_MINUTES, 0.995))
    return next((unit for unit, least in units if minutes >= least), _SECONDS if minutes > 0 else _MINUTES)


def format_rough_duration(minutes: float) -> str:
    """Format a simulated duration to about two digits: ``25 s``, ``4.0 min``, ``3.2 h``."""
    if not math.isfinite(minutes):
        return MISSING_IN_PICTURE if math.isnan(minutes) else _("rising")
    size, text = choose_time_unit(minutes)
    return _(text).format(n=format_mean_count(minutes / size, whole_from=10 if size >= 1 else 0))


def format_days(days: float, *, in_working_days: bool = False, decimals: int = 1) -> str:
    """Format a number of days or working days, with at most ``decimals`` places."""
    number = f"{round(days, decimals):g}"
    count = 1 if number == "1" else 2
    if in_working_days:
        return translate_plural("{n} working day", "{n} working days", count).format(n=number)
    return translate_plural("{n} day", "{n} days", count).format(n=number)


def format_months(months: int) -> str:
    """Format a number of months."""
    return translate_plural("{n} month", "{n} months", months).format(n=months)


# Money

_MONEY_UNITS = {
    "en": ((999_500, 1e-6, "million"), (1e4, 1e-3, "thousand"), (0.0, 1.0, "")),
    "zh": ((1e8, 1e-8, "亿"), (1e4, 1e-4, "万"), (0.0, 1.0, "")),
}
"""Minimum amount, scale factor and word of each unit. An amount that rounds to 1,000 thousand is a million.
"""
IN_FULL = 1.0
"""The ``scale`` at which `format_amount` writes every digit in Chinese too."""
_CHINESE_CURRENCY_NAMES = {
    "CNY": "元", "RMB": "元", "EUR": "欧元", "USD": "美元", "GBP": "英镑", "HKD": "港元", "JPY": "日元",
}  # fmt: skip


def format_amount(
    amount: float, currency: str = "", *, is_signed: bool = False, scale: float = 0.0, beside: float = 0.0
) -> str:
    """Format an amount that is already rounded: ``135,000 EUR``, or ``13.5万欧元`` in Chinese.

    Where there is no room, pass the largest amount beside it as ``scale``, and English has ``135k``. To
    share a unit with that amount only in Chinese, as the ends of a range do, pass it as ``beside``.
    """
    if get_language() == "zh":
        units, scale = {1e8: "亿", 1e4: "万"}, scale or beside or abs(amount)
    else:
        units = {1e6: "M", 1e3: "k"}
    # An amount below a tenth of the unit takes a smaller one: +3k instead of +0.003M.
    size = next((size for size in units if scale >= max(size, 1e4) and abs(amount) >= size / 10), 1)
    text = format_signed(amount / size, 4).rstrip("0").rstrip(".") or "0"
    text = (text if is_signed else text.lstrip(f"+{MINUS}")) + units.get(size, "")
    return append_unit(text, format_currency(currency))


def format_money(value: float, currency: str, digits: int = 3, cents_below: float = 10) -> str:
    """Format an amount without its sign, rounded to some digits, and with cents only if it is small."""
    rounded = round(round_significant(abs(value), digits), 2)
    if rounded < cents_below and rounded % 1:
        return append_unit(format_number(rounded, 2), format_currency(currency))
    return format_amount(round(rounded, 0), currency)


def format_entered_money(amount: float, currency: str) -> str:
    """Format an amount in full, as it was entered, with its currency and without a sign."""
    return format_amount(round(amount, 0) or round_significant(amount, 1), currency, scale=IN_FULL)


def append_unit(text: str, unit: str) -> str:
    """Join an amount and its unit, without a space between two Chinese characters."""
    return f"{text} {unit}".rstrip() if unit.isascii() or text[-1].isdigit() else text + unit


def choose_money_unit(largest: float, currency: str) -> tuple[float, str]:
    """Return the scale factor and unit of an axis or a narrow column, for amounts up to ``largest``."""
    factor, word = next(unit[1:] for unit in _MONEY_UNITS[get_language()] if largest >= unit[0])
    if get_language() == "zh" and currency in _CHINESE_CURRENCY_NAMES:
        return factor, f"{word}{_CHINESE_CURRENCY_NAMES[currency]}"
    return factor, f"{word} {currency}".strip()


def format_currency(currency: str) -> str:
    """Return the display name of a currency, or an empty string if no currency is set."""
    return choose_money_unit(0.0, currency)[1]
