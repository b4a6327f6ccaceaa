"""The styles of numbers, shares, durations and money."""

import pytest

from journeysim.language import use_language
from journeysim.utils import quantities


@pytest.mark.parametrize(
    ("style", "arguments", "english", "chinese"),
    [
        ("number", (102_640, -3), "103,000", ""),
        ("signed", (-0.04, 1), "0", ""),
        ("count", (0.0423,), "0.042", ""),
        ("count", (1234.4,), "1,234", ""),
        ("mean_count", (3,), "3.0", ""),
        ("share", (0.004,), "<1%", ""),
        ("percent", (0.125,), "12.5%", ""),
        ("percent", (-0.05,), "−5%", ""),
        ("percent_floor", (0.796,), "79%", ""),
        ("duration", (-90,), "-90 min", "-90 分钟"),
        ("mean_duration", (200,), "3.33 h", "3.33 小时"),
        ("rough_duration", (200,), "3.3 h", "3.3 小时"),
        ("days", (1.04,), "1 day", "1 天"),
        ("amount", (135_000, "EUR"), "135,000 EUR", "13.5万欧元"),
        ("money", (-13_120.7, "CNY"), "13,100 CNY", "1.31万元"),
        ("money", (4.3, "CNY"), "4.30 CNY", "4.30 元"),
        ("entered_money", (80_025, "CNY"), "80,025 CNY", "80,025 元"),
        ("entered_money", (0.04, ""), "0.04", ""),
    ],
)
def test_style(style, arguments, english, chinese):
    write = getattr(quantities, f"format_{style}")
    assert write(*arguments) == english
    with use_language("zh"):
        assert write(*arguments) == (chinese or english)


def test_chinese_range_has_one_unit():
    with use_language("zh"):
        assert quantities.format_amount(9_000, is_signed=True, beside=230_000) == "+0.9万"
        assert quantities.format_entered_money(24_960, "CNY") == "24,960 元"
    assert quantities.format_amount(9_000, beside=230_000) == "9,000"
