"""Tests of the forecast check in a bank's monthly summary, on the terminal and in HTML."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import date

import pytest

from journeysim.language import use_language
from journeysim.review.bank_month import BankMonth, save_month_summary
from journeysim.review.page import write_month_page
from journeysim.review.realised_effects import ImplementedChange, OptionForecast, RealisedEffect
from journeysim.review.summary import build_month_summary, format_month

LONG = "Closing at three in the afternoon on all Mondays, as the regional office had asked for"
TELLER = OptionForecast("Fifth teller", today=0.84, share=0.87, cost=80, currency="CNY")


def make_outcome(
    *promised: OptionForecast, change: float = 0.05, branch: str = "Ashton"
) -> ImplementedChange:
    names = tuple(promise.option for promise in promised) or ("Fifth teller",)
    effect = RealisedEffect(0.80 + change, 0.80, change - 0.02, change + 0.02)
    return ImplementedChange(branch, names, date(2027, 1, 4), 10, effect, promised, customers_per_day=200)


def format_summary(folder, *outcomes: ImplementedChange) -> str:
    return " ".join(format_month(build_month_summary(BankMonth(folder, (), outcomes))).split())


@pytest.mark.parametrize(
    ("change", "verdict"),
    [(0.05, "in line with the forecast"), (-0.02, "below the forecast"), (0.08, "above the forecast")],
)
def test_measured_effect_is_compared_with_the_forecast(tmp_path, change, verdict):
    assert f"Fifth teller, Ashton: {verdict}. Since " in format_summary(
        tmp_path, make_outcome(TELLER, change=change)
    )


def test_cost_is_shown_with_the_measured_effect(tmp_path):
    assert "That is +10 customers a day (+6 to +14) for 80 CNY a day." in format_summary(
        tmp_path, make_outcome(TELLER)
    )
    assert "It saves 290 CNY a day." in format_summary(tmp_path, make_outcome(replace(TELLER, cost=-290)))
    assert "CNY" not in format_summary(tmp_path, make_outcome(replace(TELLER, cost=0)))
    assert "Forecast:" not in format_summary(tmp_path, make_outcome())


def test_npv_uses_the_margin_assumed_by_the_scenario(tmp_path):
    """The forecast is 90,000 for 3 percentage points, so 5 points give 150,000, less 60,000 spent."""
    in_market = replace(TELLER, earned=[80_000.0, 80_000.0, 110_000.0], spent=60_000.0, cost=20_000)
    text = format_summary(tmp_path, make_outcome(in_market))
    assert "The 3-year NPV is +90,000 CNY (+20,000 to +141,000)" in text
    assert "the forecast was +30,000." in text


def test_simultaneous_changes_have_one_combined_effect(tmp_path):
    text = format_summary(
        tmp_path, make_outcome(TELLER, replace(TELLER, option="A machine", share=0.9, cost=20))
    )
    assert "Fifth teller and A machine, Ashton: Since " in text
    assert (
        "their effects cannot be separated. Forecast for each change alone: +3 and +6 percentage points."
        in text
    )
    assert "for 100 CNY a day" in text


@pytest.mark.parametrize("language", ["en", "zh"])
def test_summary_page_shows_verdicts_and_escapes_names(tmp_path, language):
    month = BankMonth(
        tmp_path, (), (make_outcome(TELLER), make_outcome(replace(TELLER, option=LONG), branch="<城东支行>"))
    )
    (tmp_path / "made").mkdir()
    save_month_summary(month, lambda: build_month_summary(month))
    with use_language(language):
        page = write_month_page(tmp_path, tmp_path / "page.html").read_text(encoding="utf-8")
        verdict, heading = {
            "en": ("in line with the forecast", "Forecast check"),
            "zh": ("符合预期", "兑现了吗？"),
        }[language]
    assert re.search(f'<td class="verdict [a-z]*">{verdict}</td>', page)
    assert f"<h2>{heading}</h2>" in page
    assert "&lt;城东支行&gt;" in page
