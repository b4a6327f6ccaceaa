"""``--details`` and ``--table``, and the same tables in exports, the workbook and Python."""

from __future__ import annotations

import json
import re

import polars as pl
import pytest
from python_calamine import CalamineWorkbook
from rich.cells import cell_len
from tests.support.commands import journeysim as command

import journeysim

SCENARIO = """\
scenario: Permits
start_date: 2027-01-04
days: 10
replications: 4
journey:
  journey: Permit office
  currency: EUR
  arrivals: 12 per day
  segments: {residents: {share: 0.7}, firms: {share: 0.3}}
  needs: {online: {share: 0.5, start: form}, "=in person": {share: 0.5, start: talk}}
  staff: {clerks: {count: 1, cost_per_hour: 30}, inspectors: {count: 2, cost_per_hour: 60}}
  outcomes: {granted: {kind: success}, refused: {kind: loss, score: -0.8}}
  touchpoints:
    form: {channel: app, service_time: {constant: 10 min}, next: check}
    talk: {served_by: clerks, service_time: {constant: 20 min}, next: check}
    check:
      lane: back
      without_customer: true
      served_by: inspectors
      service_time: {constant: 30 min}
      next: [{to: leave, outcome: refused, probability: 0.25}, {to: collect, after: {constant: 3 days}}]
    collect: {service_time: {constant: 1 min}, next: [{to: leave, outcome: granted}]}
options:
  Today: {}
  Short check: {set: {touchpoints.check.service_time: {constant: 15 min}}}
  One slow inspector: {set: {staff.inspectors.count: 1, touchpoints.check.service_time: {constant: 70 min}}}
  Leaflet: {cost_per_year: 500}
"""


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    folder = tmp_path_factory.mktemp("permits")
    (folder / "permits.yaml").write_text(SCENARIO)
    assert command("run", "permits.yaml", "--jobs", "1", folder=folder).returncode == 0
    return next((folder / "runs").iterdir())


@pytest.fixture(scope="module")
def details(folder):
    return show(folder, "--details")


@pytest.fixture(scope="module")
def run(folder):
    return journeysim.open_run(folder)


def show(folder, *flags):
    done = command("run", folder.name, *flags, folder=folder.parent)
    assert done.returncode == 0, done.stderr
    return done.stdout


def list_names(text):
    return text.splitlines()[-1].partition(": ")[2].split(", ")


def read_row(text, label):
    """Return the cells of the first row with this label."""
    return re.split(r"\s{2,}", next(line for line in text.splitlines() if line.startswith(label)).strip())[1:]


def read_number(cell):
    return float(cell.split()[0].replace(",", ""))


@pytest.mark.slow
def test_details_begin_with_the_answer_and_fit_the_terminal(folder, details):
    assert details.startswith(show(folder).rpartition("\n\n")[0])
    assert details.index("Based on") < details.index("(difference)") < details.index("groups that change")
    assert len(details.splitlines()) <= 100
    assert max(map(cell_len, details.splitlines()[:-1])) <= 100


@pytest.mark.slow
def test_details_tell_levels_from_differences(details):
    assert re.search(r"\(level\) +\(difference\) +\(difference\) +\(difference\)", details)
    level, shorter, *_ = read_row(details, "work cost per success EUR: online")
    # Each application takes half an hour at 60 EUR, and three in four succeed.
    assert read_number(level) == pytest.approx(30 / 0.75, rel=0.15)
    assert read_number(shorter) == pytest.approx(-read_number(level) / 2, rel=0.1)
    assert shorter.endswith("*")


@pytest.mark.slow
def test_every_option_has_its_changed_steps_and_staff(details):
    changes = details.partition("groups that change")[2]
    short = changes[changes.index("Short check") : changes.index("One slow inspector")]
    for label, column in (("  check", 1), ("  inspectors (staff)", 0)):
        before, after = map(read_number, read_row(short, label)[column].split(" → "))
        assert before == pytest.approx(12 * 0.5 * 10, rel=0.15)  # hours in the ten days
        assert after == pytest.approx(before / 2, rel=0.05)
    assert "clerks" not in short
    assert "Leaflet: no clear change" in changes


@pytest.mark.slow
def test_all_prints_every_table_of_results_and_each_note_once(folder, details):
    everything = show(folder, "--table", "all")
    assert everything.startswith(details.partition("Results of Today")[0])
    names = list_names(details)
    for name in names[: names.index("metrics")]:
        first_table = show(folder, "--table", name).split("\n\n")[2]
        assert first_table.splitlines()[0] in everything
    text = " ".join(everything.split())
    for note in ("half-width", "Holm's adjustment", '"rising" marks', "not idle time", "Leaflet costs"):
        assert text.count(note) == 1, note
    assert not re.search(r"[+-]0(\.0+)? ±[\d.]+\*", everything)


@pytest.mark.slow
def test_a_duration_that_keeps_growing_has_no_number_in_any_table(folder, details):
    assert read_row(details, "days to success")[2] == "rising"
    assert "rising" in read_row(show(folder, "--table", "summary"), "One slow inspector")
    steps = show(folder, "--table", "steps-and-delays")
    assert re.search(r"online: check\n.*\n.*\n  One slow inspector\s+[\d.]+ ±[\d.]+ +rising", steps)


@pytest.mark.slow
def test_a_delay_follows_its_step_and_is_given_in_days(folder):
    steps = show(folder, "--table", "steps_and_delays").split("\n\n")[2]
    rows = re.findall(r"^online: (.*)", steps, re.MULTILINE)
    assert rows == ["form", "check", "check → collect", "collect"]
    assert re.search(r"online: check → collect\n  Today +[\d.]+ ±[\d.]+ +[34]\.\d( ±0\.\d)? days", steps)


@pytest.mark.slow
def test_the_peak_of_a_backlog_has_its_dates_in_the_table_and_in_json(folder):
    peaks = show(folder, "--table", "back-office").partition("Peak of each backlog")[2]
    files, peak_date, cleared = read_row(peaks, "check: One slow inspector")
    assert (peak_date, cleared) == ("2027-01-15", "not in this run")
    backlogs = json.loads(show(folder, "--json"))["backlogs"]
    (slow,) = [each for each in backlogs if each["option"] == "One slow inspector"]
    assert (round(slow["files"]), slow["peak_date"], slow["cleared_date"]) == (int(files), peak_date, None)


@pytest.mark.slow
def test_the_refused_are_less_satisfied_than_the_others(folder):
    table = show(folder, "--table", "outcomes")
    granted, refused = (read_number(read_row(table, f"{name}: Today")[1]) for name in ("granted", "refused"))
    assert granted > refused + 30


@pytest.mark.slow
@pytest.mark.parametrize("form", ["csv", "parquet"])
def test_every_listed_name_can_be_exported(run, details, form, tmp_path):
    names = list_names(details)
    assert {"steps-and-delays", "outcomes", "segments", "cases", "timeline"} <= set(names)
    assert "churn" not in names
    for name in names:
        file = journeysim.report.export(run, form, tmp_path / name, table=name)
        written = pl.read_csv(file, infer_schema=False) if form == "csv" else pl.read_parquet(file)
        assert written.shape == run.table(name).shape
        assert written.height


@pytest.mark.slow
@pytest.mark.parametrize("name", ["cases", "timeline"])
def test_records_of_cases_are_previewed_and_exported_without_formulas(folder, name, tmp_path):
    assert "case_id" in show(folder, "--table", name)
    flags = "--format", "csv", "--table", name, "--replication", "2", "-o", str(tmp_path / "rows.csv")
    assert command("export", str(folder), *flags).returncode == 0
    rows = pl.read_csv(tmp_path / "rows.csv", infer_schema=False)
    assert set(rows["need"]) == {"online", "'=in person"}
    assert set(rows["replication"]) == {"1"}


@pytest.mark.slow
def test_the_workbook_has_sheets_by_step_outcome_and_segment(run, tmp_path):
    book = CalamineWorkbook.from_path(str(run.to_excel(tmp_path / "answer.xlsx")))
    for sheet, row, heading, key in (
        ("Steps and delays", "online: check", "Staff min per day", ("online: check", "staff_min_per_day")),
        ("Outcomes", "refused", "Satisfied at end", ("refused", "satisfied_cases_fraction")),
        ("Segments", "firms", "Success rate", ("firms", "success_fraction")),
        ("Cost per case", "=in person", "Work cost per success", ("=in person", "cost_per_success")),
        ("Cost per case", "online", "Cost per success with idle time", ("online", "full_cost_per_success")),
    ):
        head, *rows = book.get_sheet_by_name(sheet, load_merged_cells=False).to_python()
        (cells,) = [cells for cells in rows if cells[:2] == ["Today", row]]
        expected = run.summary.filter(option="Today", name=key[0], metric=key[1])["mean"].item()
        assert cells[head.index(heading)] == pytest.approx(expected)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("flags", "said"),
    [
        (("--table", "outcome"), "did you mean outcomes?"),
        (("--table", "churn"), "its tables are: summary, differences"),
        (("--table", "visits"), "--save-steps"),
        (("--table", "staff", "--json"), "journeysim export"),
    ],
)
def test_a_table_that_cannot_be_printed_is_refused_with_a_hint(folder, flags, said):
    done = command("run", str(folder), *flags)
    assert (done.returncode, done.stdout) == (2, "")
    assert said in done.stderr


@pytest.mark.slow
@pytest.mark.usefixtures("short_warm_up")
def test_variants_print_a_table_for_each_and_export_them_stacked(tmp_path):
    variants = "variants: {Busy: {set: {arrivals.volume_factor: 1.2}}, Usual: {}}\n"
    (tmp_path / "both.yaml").write_text(SCENARIO.replace("replications: 4", "replications: 2") + variants)
    text = command("run", "both.yaml", "--jobs", "1", "--table", "outcomes", folder=tmp_path).stdout
    assert (text.count("By outcome"), text.count("half-width"), list_names(text)[0]) == (2, 1, "variants")
    done = command("export", "--format", "csv", "--table", "outcomes", "-o", "both.csv", folder=tmp_path)
    assert done.returncode == 0, done.stderr
    assert set(pl.read_csv(tmp_path / "both.csv")["variant"]) == {"Busy", "Usual"}


@pytest.mark.slow
def test_json_has_the_results_by_step_and_delay(run):
    today = run.document["options"][0]
    assert today["by_need_step"]["online: form"]["duration_mean_min"]["mean"] == pytest.approx(10)
    assert "online: check -> collect" in today["by_need_delay"]
    assert "satisfied_cases_fraction" in today["by_outcome"]["refused"]


@pytest.mark.claims
@pytest.mark.parametrize("example", ["clear-the-backlog", "lunch-hour"])
def test_details_of_the_examples_have_at_most_100_lines(example, tmp_path):
    lines = command("run", example, "--details", folder=tmp_path).stdout.splitlines()
    assert lines[3].startswith("Choose ")
    assert len(lines) <= 100
