"""Tests that the tables of tools/validation.py are current and support the text."""

from __future__ import annotations

import inspect
import re
from typing import Any

import numpy as np
import pytest
from bench.speed_page import PAGE as SPEED, load_newest_results, render_speed_page
from tests.conftest import ROOT
from tests.support.market.fader_hardie import RETAINED_PERCENT, predict_retention
from tests.support.market.laws import LAWS
from tests.theory.test_two_sided_laws import KNOWN_LIMITS
from tools.published_figures import COMPARISONS, count_people_told, rate_tellers
from tools.validation import PAGES, QUEUES, TABLES, VALIDATION_PAGE, read_published_table, render_table

import journeysim
from journeysim.utils.units import FloatArray


def rows(name: str) -> list[list[str]]:
    """Return the cells of each row of a published table, without the header."""
    return [
        [cell.strip() for cell in line.strip("|").split("|")]
        for line in read_published_table(name).splitlines()[2:]
    ]


def number(cell: str) -> float:
    return float(re.sub(r"[%,+]", "", cell.split("±", maxsplit=1)[0]).replace("−", "-"))


def half_width(cell: str) -> float:
    return float(cell.split("±")[1])


def test_published_tables_match_the_generated_set() -> None:
    pages = "".join(page.read_text(encoding="utf-8") for page in PAGES)
    assert sorted(re.findall(r"<!-- table: (\w+) -->", pages)) == sorted(TABLES)
    assert pages.count("<!-- end -->") == len(TABLES)
    assert [row[0] for row in rows("queues")] == list(QUEUES)


def test_theoretical_values_agree_with_the_confidence_intervals() -> None:
    """All values are within 1.75 half-widths (about 3.5 standard errors), and most are within 1."""
    pairs = [(row[1], row[2]) for row in rows("queues")] + [(row[3], row[4]) for row in rows("queues")]
    pairs += [(row[1], row[2]) for row in rows("cascades") + rows("outbreaks")]
    gaps = [abs(number(theory) - number(found)) / half_width(found) for theory, found in pairs]
    assert max(gaps) < 1.75
    assert sum(gap > 1 for gap in gaps) <= len(gaps) / 6


def test_coverage_and_selection_rates_meet_their_guarantees() -> None:
    for row in rows("coverage"):
        assert 94 <= number(row[2]) <= 96
    for row in rows("selection"):
        assert number(row[2]) >= 95
    runs = {(row[0], row[1]): number(row[3]) for row in rows("selection")}
    assert all(runs[name, "common"] < runs[name, "independent"] for name, _ in runs)


def test_summary_of_the_checks_against_theory_matches_their_tables() -> None:
    def find_largest_error(name: str) -> float:
        return max(abs(number(row[2]) / number(row[1]) - 1) for row in rows(name))

    covered = [number(row[2]) for row in rows("coverage")]
    news_error = max(abs(number(row[2]) - number(row[1])) for row in rows("outbreaks"))
    for phrase in (
        f"waits in {len(QUEUES)} kinds of queue",
        f"| within {find_largest_error('queues'):.1%} |",
        f"cover {min(covered):.0f}% to {max(covered):.0f}%",
        f"right in over {int(min(number(row[2]) for row in rows('selection')))}%",
        f"| within {find_largest_error('cascades'):.1%} |",
        f"| within {100 * news_error:.1f} points |",
    ):
        assert phrase in VALIDATION_PAGE.read_text(encoding="utf-8")


@pytest.mark.claims
@pytest.mark.parametrize(
    "name", ["cascades", "outbreaks", "clustering", "window", "rewiring", "training", "published", "days"]
)
def test_table_is_reproducible(name: str) -> None:
    assert render_table(name) == read_published_table(name), f"run: python tools/validation.py {name}"


@pytest.mark.slow
def test_published_figures_have_sources_and_the_quick_ones_are_current() -> None:
    hint = "run: python tools/validation.py published"
    page = VALIDATION_PAGE.read_text(encoding="utf-8")
    for row, (figure, published, model, *notes) in zip(COMPARISONS, rows("published"), strict=True):
        assert [figure, published, *notes] == [row.figure, row.published, row.assumed, row.known], hint
        assert {f"\n[{source}]: http" in page for source in re.findall(r"\]\[(\w+)\]", figure)} == {True}
        if row.compute in (rate_tellers, count_people_told):
            assert model == row.template.format(*row.compute()), hint


@pytest.mark.slow
def test_scenarios_of_the_published_figures_are_valid(monkeypatch: pytest.MonkeyPatch) -> None:
    def load_and_stop(scenario: dict[str, Any], **_: Any) -> None:
        journeysim.load_scenario(scenario)
        raise InterruptedError

    monkeypatch.setattr(journeysim, "run", load_and_stop)
    for compute in {row.compute for row in COMPARISONS} - {count_people_told}:
        with pytest.raises(InterruptedError):
            inspect.unwrap(compute)()  # without its cache


def test_summary_of_the_published_figures_matches_their_table() -> None:
    def divide(model: str, published: str) -> FloatArray:
        ours, theirs = (re.findall(r"[\d.]+", cell.split("(")[0]) for cell in (model, published))
        return np.array(ours, float) / np.array(theirs, float)

    ratios = (divide(row[2], row[1]) for row in rows("published"))
    tellers, lateness, mortgages, problems, apps, told, talk, resolution, _, complaints, _ = ratios
    assert all(0.7 < ratio < 1.3 for ratio in (*lateness, *told))
    assert max(apps) < 0.9
    assert min(tellers[1], *talk, *complaints) > 2
    assert max(*mortgages, *problems, *resolution[1:]) < 0.85


def test_summary_of_the_effect_of_days_matches_its_table() -> None:
    met = sum(row[-1] == "yes" for row in rows("days"))
    assert (met, len(rows("days"))) == (3, 5)  # the sixth figure has no row
    shares = [np.mean([number(end) for end in row[3].split(" to ")]) / number(row[2]) for row in rows("days")]
    assert 0.4 < np.median(shares) < 0.65


@pytest.mark.slow
def test_seven_years_of_fader_and_hardies_cohorts_predict_twelve() -> None:
    assert render_table("cohorts") == read_published_table("cohorts"), (
        "run: python tools/validation.py cohorts"
    )
    for cohort, points in (("regular", 0.3), ("high_end", 0.6)):
        assert predict_retention(cohort).round(1) == pytest.approx(
            RETAINED_PERCENT[cohort], abs=points + 1e-9
        )


@pytest.mark.parametrize("readme", ["README.md", "README.zh.md"])
def test_readme_gives_the_range_of_the_errors_on_real_waits(readme: str) -> None:
    record = VALIDATION_PAGE.read_text(encoding="utf-8").split("\n## ")[0]
    errors = [int(error) for error in re.findall(r"(\d+)% \|$", record, re.MULTILINE)]
    assert (len(errors), sum(error <= 10 for error in errors)) == (8, 4)
    for text in (record, (ROOT / readme).read_text(encoding="utf-8")):
        assert re.search(rf"\b{min(errors)}% (to|至) {max(errors)}%", text)


def test_simulation_reproduces_the_service_training_figures() -> None:
    """A taught value must agree with the confidence interval; a taught range must contain the result."""
    taught = {row[0]: (row[1], number(row[2]), half_width(row[2])) for row in rows("training")}
    assert len(taught) == 6
    for name, (claim, found, half) in taught.items():
        if " to " in claim:
            low, high = map(float, claim.split(" to "))
            assert low < found < high, name
        else:
            assert abs(found - float(claim)) < 1.75 * half, name


def test_claims_hold_for_both_presets() -> None:
    found = {label: [number(cell) for cell in cells] for label, *cells in rows("presets")}
    good, bad = (
        found["good stories heard, thousands"],
        found["bad stories heard, thousands"],
    )
    assert all(g > 2 * b for g, b in zip(good, bad, strict=True))
    stay = "12-month retention"
    for teller, answer in zip(
        found[f"Fifth teller at lunch: {stay}"], found[f"Complaints resolved fast: {stay}"], strict=True
    ):
        assert teller > answer > 0


def test_summary_of_the_laws_counts_those_that_fail() -> None:
    page = VALIDATION_PAGE.read_text(encoding="utf-8")
    assert f"The first {len(LAWS)} laws" in page
    assert f"Of these laws, {len(KNOWN_LIMITS)} fail" in page


def test_figures_by_seed_are_the_known_limits() -> None:
    page = (ROOT / "tests/theory/README.md").read_text(encoding="utf-8")
    section = page.split("## Laws that fail")[1].split("\n## ")[0]
    _, *laws = re.findall(r"^\| (.+?) \|.*\| (.+) \|$", section, re.MULTILINE)
    listed = {law: dict(enumerate(map(number, figures.split(", ")), start=1)) for law, figures in laws}
    assert listed == KNOWN_LIMITS


def test_page_of_limits_gives_the_measured_loss_from_machines() -> None:
    losses = [
        -gain
        for law, figures in KNOWN_LIMITS.items()
        if law.startswith("machines for average tellers")
        for gain in figures.values()
    ]
    page = (ROOT / "docs/reference/model-limits.md").read_text(encoding="utf-8")
    assert f"loses {min(losses):.0f} to {max(losses):.0f} customers per 1,000" in page


def test_speed_page_shows_the_latest_benchmark() -> None:
    assert SPEED.read_text(encoding="utf-8") == render_speed_page(load_newest_results())
