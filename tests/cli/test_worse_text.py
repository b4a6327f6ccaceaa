"""The first lines of a month: who got worse and why, who is named, and whom to call."""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import date, timedelta

import pytest

from journeysim.calibration import (
    BankMonth,
    BranchMonth,
    Cause,
    CauseKind,
    Diagnosis,
    ReviewMonth,
    load_change_messages,
    load_month_summary,
    save_month_summary,
)
from journeysim.calibration.maps.bank_folder import BankSettings
from journeysim.calibration.monitoring.attribution import CauseImpact
from journeysim.calibration.monitoring.bank_month import BranchFigures, load_change_dates
from journeysim.calibration.monitoring.month_causes import ServiceLevelGap
from journeysim.cli.month_text import build_month_summary, format_month
from journeysim.language import use_language
from journeysim.report import write_month_page

APRIL, MARCH = (
    ReviewMonth(date(2027, 4, 1), date(2027, 4, 30)),
    ReviewMonth(date(2027, 3, 1), date(2027, 3, 31)),
)
IN_TIME = ServiceLevelGap(arrivals_per_day=200, share=0.5, expected=0.8, error=5, z_score=6)
CAME = {day: 200 for n in range(61) if (day := MARCH.first + timedelta(days=n)).weekday() < 5}
FIGURES = BranchFigures(4400, 4000, 20_000.0, 3300, 400, 1000, 950)


def cost(kind: CauseKind, a_day: float = 60, **cause) -> CauseImpact:
    return CauseImpact(Cause(kind, date(2027, 4, 12), APRIL.last, **cause), a_day, 3, IN_TIME)


GONE = cost(CauseKind.PEOPLE, size=-1, who=("u1153",))


def branch(name: str, *costs: CauseImpact, came=CAME) -> BranchMonth:
    told = Diagnosis(ServiceLevelGap(arrivals_per_day=200), costs, 71.0) if came is CAME else None
    return BranchMonth(name, None, came, FIGURES, replace(FIGURES, customers=4100), told)


def lines(folder, *branches: BranchMonth, **settings) -> str:
    """The month as it is printed, in the language that is spoken."""
    month = BankMonth(
        folder / "Banco", branches, month=APRIL, previous_month=MARCH, settings=BankSettings(**settings)
    )
    return " ".join(format_month(build_month_summary(month)).split())


def test_a_branch_that_lost_somebody_stands_in_the_first_line(tmp_path):
    text = lines(tmp_path, branch("Elche", GONE), branch("León"))
    assert text.startswith(
        "Banco, April 2027: 1 of 2 branches got worse: Elche (a person gone) Elche: one person fewer since "
        "12 April. 60 fewer customers a day are served within 10 min; one more person would bring 71."
    )
    with use_language("zh"):
        text = lines(tmp_path, branch("Elche", GONE))
    assert (
        "Elche：4月12日起少了 1 人。每天少 60 位客户在 10 分钟内得到受理；增加 1 人，每天可多 71 位。" in text
    )


def test_people_are_named_only_where_the_bank_wants_it(tmp_path):
    slow = cost(CauseKind.PACE, size=0.71, who=("VIG30",), is_new=True)
    both = branch("Elche", GONE), branch("Vigo", slow)
    text = lines(tmp_path, *both)
    assert "Vigo: a new colleague takes 71% longer since 12 April." in text
    assert not any(name in text for name in ("u1153", "VIG30"))
    text = lines(tmp_path, *both, staff_names="yes")
    assert "one person fewer since 12 April (u1153)." in text
    assert "a new colleague (VIG30) takes 71% longer" in text


def test_three_branches_have_a_sentence_and_the_others_share_one(tmp_path):
    more = [branch(f"B{n}", cost(CauseKind.CUSTOMERS, 60 - n, size=0.2)) for n in range(5)]
    text = lines(tmp_path, *more)
    assert "5 of 5 branches got worse: B0 (more customers come), B1 (more customers come), B2" in text
    assert "and 2 more B0: 20% more customers since 12 April." in text
    assert "Also: B3, 20% more customers since 12 April: 57 a day; B4, " in text


def test_what_is_over_is_said_last(tmp_path):
    leave = replace(cost(CauseKind.PEOPLE, 90, size=-1), is_over=True)
    text = lines(tmp_path, branch("Alcala", leave), branch("Elche", GONE))
    assert "Elche (a person gone), Alcala (a person gone)" in text
    assert "one person fewer from 12 to 30 April. 90 fewer customers a day were served" in text
    assert "that is over." in text


def test_where_none_got_worse_the_better_ones_are_named(tmp_path):
    more = replace(cost(CauseKind.PEOPLE, -58, size=1), service_level=replace(IN_TIME, z_score=-6))
    text = lines(tmp_path, branch("Elche"), branch("León", more))
    assert "none of 2 branches clearly got worse; better: León (one more person)" in text
    assert "58 more customers a day are served within 10 min." in text
    assert "better" not in lines(tmp_path, branch("Elche"))


def test_branches_without_records_are_to_be_called(tmp_path):
    until_march = {day: n for day, n in CAME.items() if day < APRIL.first}
    gap = {day: n for day, n in CAME.items() if not date(2027, 4, 12) <= day <= date(2027, 4, 20)}
    open_ones = [branch(name) for name in ("Elche", "León", "Vigo")]
    text = lines(tmp_path, *open_ones, branch("Jaén", came=gap), branch("Sants", came=until_march))
    assert (
        "Call: Jaén, no records from 12 to 20 April; Sants, no records since 1 April: closed, or an export "
        "missing?" in text
    )


def test_each_branch_has_its_figures_beside_the_month_before(tmp_path):
    text = lines(tmp_path, branch("Elche"))
    assert "April 2027 (in brackets: March 2027)" in text
    assert "Elche 4,400 (4,100) 5.0 (5.0) 75 (75) 9 (9) 95 (95)" in text


def test_the_first_month_counts_who_came(tmp_path):
    first = replace(branch("Elche"), diagnosis=None, previous_figures=BranchFigures())
    text = lines(tmp_path, first)
    assert text.startswith("Banco, April 2027: 4,400 customers came.")
    assert "Elche 4,400 5.0 75 9 95" in text


@pytest.mark.parametrize("language", ["en", "zh"])
def test_the_page_has_what_was_printed(tmp_path, language):
    month = BankMonth(tmp_path, (branch("Elche", GONE),), month=APRIL, previous_month=MARCH)
    (tmp_path / "made").mkdir()
    save_month_summary(month, lambda: build_month_summary(month))
    with use_language(language):
        assert format_month(load_month_summary(tmp_path)) == format_month(build_month_summary(month))


def test_a_month_that_an_earlier_version_kept_has_its_page(tmp_path):
    """As 0.2.1 wrote it."""
    (tmp_path / "made").mkdir()
    sections = [
        {"kind": "changed", "heading": "What changed", "texts": ["Ashton: since 2 April 3 people serve"]}
    ]
    told = {"bank": "b", "summary": "2 branches, 11,739 customers.", "effects": [], "sections": sections}
    (tmp_path / "made" / "month.json").write_text(json.dumps({"en": told, "zh": told}))
    page = write_month_page(tmp_path, tmp_path / "page.html").read_text(encoding="utf-8")
    assert "2 branches, 11,739 customers." in page
    assert load_change_messages(tmp_path) == ("Ashton: since 2 April 3 people serve",)
    assert load_change_dates(tmp_path, date.max) == {}


def test_steps_of_cases_without_waits_have_no_figures_of_them(cli):
    """Whoever noted when each step began and ended did not note when anybody began to wait."""
    records = cli.folder / "bank" / "records"
    records.mkdir(parents=True)
    steps = [
        f"c{day}-{n},{what},{at}{first}:00,{at}{first + 3}:00"
        for day in CAME
        if day < date(2027, 4, 10)
        for n in range(30)
        for at in [f"{day} {9 + n // 6:02}:{n % 6}"]
        for what, first in (("Reception", 1), ("Desk", 5))
    ]
    (records / "ashton.csv").write_text("\n".join(["case,activity,start,end", *steps]))
    told = cli("fit", "bank")
    assert told.returncode == 0, told.stderr
    assert told.stdout.startswith("bank, April 2027: 210 customers came.\n")
    assert "mean wait" not in told.stdout
    assert "ashton  210 (690)" in told.stdout
