"""Under a name that the user did not give, a command replaces only its own unedited output."""

import json
import shlex
import shutil
from pathlib import Path

import pytest
from tests.support.commands import journeysim

from journeysim.cli.app import COMMAND_MODULES
from journeysim.errors import InputWarning
from journeysim.utils.default_outputs import RECEIPTS_FOLDER, find_output, write_output

FITTED_BY_1_3 = Path("tests/kept/3/records-1.3").resolve()
MAP = """\
journey: Desk
hours: {mon-fri: 09:00-11:00}
arrivals: {per_hour: 12}
staff: {tellers: {count: 2, cost_per_hour: 20}}
touchpoints:
  counter: {served_by: tellers, service_time: 5 min}
"""
SCENARIO = """\
scenario: One more
journey: map.yaml
days: 1
replications: 2
options:
  Today: {}
  More: {set: {staff.tellers.count: 3}}
"""
INPUTS = {
    "map.yaml": MAP,
    "what-if.yaml": SCENARIO,
    "counts.csv": "time,2027-03-01,2027-03-02\n09:00,4,6\n09:30,5,5\n10:00,5,7\n10:30,3,4\n",
    "totals.csv": "Year,Opening,Lost\n2024,1000,100\n2025,1000,110\n",
    "bank/map.yaml": MAP,
    "bank/what-if.yaml": SCENARIO,
}
WAIT = "--metric wait_mean_min --jobs 1"
ROSTER = "--target '80% in 10 min' --shifts 2h --week 2027-03-01 --replications 2 --confirm-replications 2"
LINES = {
    "new": ["new own --example four-tellers"],
    "examples": ["examples"],
    "guide": ["guide"],
    "check": ["check map.yaml"],
    "run": ["run what-if.yaml --jobs 1", "run saved --report", "run bank/what-if.yaml --runs-dir {outside}"],
    "explore": ["explore map.yaml"],
    "fit": ["fit tickets.csv --customers totals.csv"],
    "fit-churn": ["fit-churn totals.csv"],
    "arrivals": ["arrivals map.yaml counts.csv"],
    "backtest": ["backtest fitted/my-branch.yaml tickets.csv --replications 2"],
    "review": ["review bank"],
    "optimise": ["optimise what-if.yaml --budget 100 --jobs 1"],
    "best": [f"best what-if.yaml {WAIT} --min-difference 5"],
    "roster": [f"roster map.yaml {ROSTER} --jobs 1"],
    "sensitivity": [f"sensitivity what-if.yaml {WAIT}"],
    "assumptions": ["assumptions"],
    "report": ["report saved"],
    "draw": ["draw map.yaml", "draw map.yaml --week 2027-03-01"],
    "animate": ["animate saved"],
    "export": ["export saved --format csv --table summary", "export saved --format mermaid"],
    "teach": ["teach what-if.yaml"],
    "schema": ["schema behaviour"],
}
"""Command lines that name no output. A command that is missing here fails the test."""
REFUSING = {"new"}
"""The commands that refuse to write where anything exists."""


@pytest.fixture(scope="module")
def original(tmp_path_factory):
    folder = tmp_path_factory.mktemp("inputs")
    (folder / "bank/records").mkdir(parents=True)
    for name, text in INPUTS.items():
        (folder / name).write_text(text)
    shutil.copytree(FITTED_BY_1_3, folder / "fitted")
    shutil.copy(FITTED_BY_1_3 / "tickets.csv", folder)
    shutil.copy(FITTED_BY_1_3 / "tickets.csv", folder / "bank/records/garton.csv")
    assert journeysim("run", "what-if.yaml", "--jobs", "1", folder=folder).returncode == 0
    (saved,) = folder.glob("runs/*/run.json")
    saved.parent.rename(folder / "saved")
    return folder


@pytest.fixture
def run(original, tmp_path, monkeypatch, quick_holdout):
    """Enter a folder of inputs, and return a function that runs a command line there and serves no page."""
    monkeypatch.chdir(shutil.copytree(original, tmp_path / "work"))
    monkeypatch.setattr("journeysim.cli.web_pages.bind_server", lambda _: None)
    monkeypatch.setattr("journeysim.cli.web_pages.serve_in_browser", lambda _: None)
    monkeypatch.setattr("journeysim.running.parallel.processes.count_cores", lambda: 1)

    def run_line(line, code=0):
        done = journeysim(*(word.format(outside=tmp_path / "runs") for word in shlex.split(line)))
        assert done.returncode == code, done.stderr
        return done

    return run_line


def read_files(folder="."):
    return {path: path.read_bytes() for path in Path(folder).rglob("*") if path.is_file()}


def list_names(folder="."):
    return {path.name for path in Path(folder).iterdir()} - {RECEIPTS_FOLDER}


def append(name, text="# mine\n"):
    Path(name).write_text(edited := Path(name).read_text() + text)
    return edited


@pytest.mark.slow
@pytest.mark.parametrize("command", COMMAND_MODULES)
def test_no_command_replaces_foreign_content(command, run):
    for line in LINES[command]:
        before = read_files()
        run(line)
        written = [path for path, content in read_files().items() if content != before.get(path)]
        foreign = {path: f"my own {path}\n".encode() for path in written if RECEIPTS_FOLDER not in path.parts}
        if not foreign:
            continue
        for path, content in foreign.items():
            path.write_bytes(content)
        run(line, 2 if command in REFUSING else 0)
        assert foreign.items() <= read_files().items(), line


@pytest.mark.slow
def test_refit_refers_to_the_free_names_and_keeps_edits(run):
    own = {Path(f"my-branch-{end}"): b"\xff mine" for end in ("roster.csv", "recorded.yaml", "fitted.yaml")}
    for path, content in own.items():
        path.write_bytes(content)
    shutil.copy("tickets.csv", "my-branch-arrivals.csv")
    assert "my-branch-roster-2.csv was written" in run("fit my-branch-arrivals.csv").stderr
    names = list_names()
    text = Path("my-branch.yaml").read_text().replace("09:00: 7.8", "09:00: 9.9")
    Path("my-branch.yaml").write_text(text)
    patience = append("my-branch-patience.csv", "\n")
    run("fit my-branch-arrivals.csv")
    assert list_names() - names == {"my-branch-before.yaml", "my-branch-patience-2.csv"}
    assert own.items() <= read_files().items()
    assert Path("my-branch-patience.csv").read_text() == patience
    assert Path("my-branch-before.yaml").read_text() == text
    assert "09:00: 9.9" in Path("my-branch.yaml").read_text()
    for name in ("my-branch.yaml", "my-branch-recorded-2.yaml"):
        assert all(f"-{kind}-2.csv" in Path(name).read_text() for kind in ("arrivals", "roster", "patience"))


@pytest.mark.slow
def test_fit_leaves_a_map_that_no_fit_wrote(run):
    Path("my-branch.yaml").write_text(MAP)
    assert "journeysim run my-branch-2.yaml" in run("fit tickets.csv").stdout
    assert Path("my-branch.yaml").read_text() == MAP


@pytest.mark.slow
def test_folder_of_1_3_is_refitted_in_place_with_the_users_data_files(run, monkeypatch):
    monkeypatch.chdir("fitted")
    Path("booked.csv").write_text("slot\n09:30\n")
    booked = "arrivals:\n  appointments: {file: booked.csv, time: slot}\n  per_hour"
    Path("my-branch.yaml").write_text(
        Path("my-branch.yaml").read_text().replace("arrivals:\n  per_hour", booked)
    )
    names = list_names()
    assert "left alone" not in run("fit tickets.csv").stderr
    assert list_names() - names == {"my-branch-before.yaml"}
    assert "booked.csv" in Path("my-branch.yaml").read_text()


@pytest.mark.slow
def test_new_folder_without_its_receipts_is_not_taken_for_one_of_1_3(run):
    run("fit tickets.csv")
    edited = {name: append(name) for name in ("my-branch-recorded.yaml", "my-branch-roster.csv")}
    Path("my-branch-roster.csv").write_text(roster := edited["my-branch-roster.csv"].replace("# mine", ""))
    shutil.rmtree(RECEIPTS_FOLDER)
    run("fit tickets.csv")
    assert Path("my-branch-roster.csv").read_text() == roster
    assert Path("my-branch-recorded.yaml").read_text() == edited["my-branch-recorded.yaml"]


@pytest.mark.slow
def test_folder_of_1_3_renews_its_backup_and_keeps_a_file_that_its_map_dropped(run, monkeypatch):
    monkeypatch.chdir("fitted")
    shutil.copy("my-branch.yaml", "my-branch-before.yaml")
    shutil.copy("my-branch-roster.csv", "hr.csv")
    text = Path("my-branch.yaml").read_text().replace("my-branch-roster.csv", "hr.csv")
    Path("my-branch.yaml").write_text(text)
    own = append("my-branch-roster.csv")
    run("fit tickets.csv")
    assert (Path("my-branch-before.yaml").read_text(), Path("my-branch-roster.csv").read_text()) == (
        text,
        own,
    )


@pytest.mark.slow
def test_verdicts_of_1_3_are_extended(run):
    history = Path("fitted/my-branch-validation.json")
    history.write_text(history.read_text().replace("2027-03", "2027-02"))
    run(*LINES["backtest"])
    assert len(json.loads(history.read_text())["months"]) == 2


@pytest.mark.slow
def test_bank_without_receipts_is_reviewed_in_place(run):
    run("review bank")
    run("run bank/what-if.yaml --jobs 1")
    shutil.rmtree(Path("bank/made", RECEIPTS_FOLDER))
    for path in Path("bank").rglob("*.yaml"):  # the maps of 1.3.0 do not mention receipts
        lines = path.read_text(encoding="utf-8").splitlines(keepends=True)
        path.write_text("".join(line for line in lines if RECEIPTS_FOLDER not in line), encoding="utf-8")
    names = list_names("bank/made")
    run("review bank")
    run("run bank/what-if.yaml --jobs 1")
    assert list_names("bank/made") - names == {"garton-before.yaml"}
    Path("bank/made/month.json").write_text("mine")
    assert "month-2.json was written" in run("review bank").stderr
    Path("bank/report.html").write_text("mine")
    assert "report-2.html" in run("report bank").stdout


@pytest.mark.slow
def test_edited_roster_page_stays(run):
    run(*LINES["roster"])
    (page,) = Path("runs").glob("*/week.html")
    edited = append(page)
    assert "week-2.html" in run(*LINES["roster"]).stdout
    assert page.read_text() == edited


@pytest.mark.slow
def test_edited_behaviour_stays_and_passes_on_its_other_parameters(run):
    run("fit-churn totals.csv")
    edited = append("behaviour.yaml")
    assert "journeysim run behaviour-2-scenario.yaml" in run("fit-churn totals.csv").stdout
    assert Path("behaviour.yaml").read_text() == edited
    assert "# mine" in Path("behaviour-2.yaml").read_text()


def test_free_name_is_reused_after_a_move_and_new_line_endings(tmp_path):
    (tmp_path / "a").mkdir()
    (tmp_path / "a/x.csv").write_text("mine")
    with pytest.warns(InputWarning, match=r"x-2\.csv was written"):
        write_output(tmp_path / "a/x.csv", b"1\n")
    folder = (tmp_path / "a").rename(tmp_path / "b")
    for path, content in read_files(folder).items():
        path.write_bytes(content.replace(b"\n", b"\r\n"))
    assert write_output(folder / "x.csv", b"2\n") == folder / "x-2.csv"
    (folder / "x.csv").unlink()
    assert find_output(folder / "x.csv") == folder / "x-2.csv"


@pytest.mark.parametrize("is_link", [False, True])
@pytest.mark.parametrize("name", ["x.csv", RECEIPTS_FOLDER, f"{RECEIPTS_FOLDER}/x.csv.sha256"])
def test_neither_an_output_nor_its_receipt_replaces_a_file_or_follows_a_link(name, is_link, tmp_path):
    (tmp_path / "elsewhere").mkdir()
    obstacle = tmp_path / name
    obstacle.parent.mkdir(exist_ok=True)
    if is_link:
        obstacle.symlink_to(tmp_path / "elsewhere")
    else:
        obstacle.write_text("mine")
    assert write_output(tmp_path / "x.csv", b"1") == write_output(tmp_path / "x.csv", b"2")
    assert obstacle.is_symlink() if is_link else obstacle.read_text() == "mine"
    assert not list_names(tmp_path / "elsewhere")
