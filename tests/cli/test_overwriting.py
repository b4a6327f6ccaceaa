"""No command or Python call replaces one of its inputs, a part of a saved run or a YAML file."""

import shutil
from datetime import date
from pathlib import Path

import pytest
from tests.support.commands import journeysim as command

import journeysim
from journeysim.errors import InputError
from journeysim.report import export, write_report, write_workbook
from journeysim.roster.wall_page import write_weekly_roster

KEPT = Path("tests/kept").resolve()
MAP = """\
journey: Desk
hours: {mon-fri: 09:00-11:00}
arrivals: {per_hour: 6, appointments: {file: booked.csv, time: slot}}
staff: {tellers: 2}
touchpoints:
  counter: {served_by: tellers, service_time: 5 min}
"""
SCENARIO = """\
scenario: Bookings
journey: map.yaml
days: 1
replications: 2
options:
  Today: {}
  Later: {set: {arrivals.appointments.file: later.csv}}
"""
INPUT, YAML, RUN = "would overwrite an input", "would overwrite a YAML file", "a saved run needs this file"


@pytest.fixture(scope="module")
def original(tmp_path_factory):
    folder = tmp_path_factory.mktemp("inputs")
    texts = {
        "map.yaml": MAP,
        "map.txt": MAP,
        "other.YML": MAP,
        "what-if.yaml": SCENARIO,
        "variants.yaml": f"{SCENARIO}variants: {{Usual: {{}}, Few: {{set: {{staff.tellers.count: 1}}}}}}\n",
        "booked.csv": "slot\n09:30\n",
        "counts.csv": "time,2027-03-01,2027-03-02\n09:00,4,6\n09:30,5,5\n10:00,5,7\n10:30,3,4\n",
        "later.csv": "slot\n10:30\n",
    }
    for name, text in texts.items():
        (folder / name).write_text(text)
    journeysim.run(folder / "what-if.yaml", jobs=1).save(folder / "saved")
    journeysim.run(folder / "variants.yaml", jobs=1).save(folder / "compared")
    (folder / "later.csv").write_text("slot\n10:00\n10:30\n")  # newer than the runs' copies
    shutil.copytree(KEPT / "3/runs/what-a-wait-does-03bbb6a7", folder / "asked")
    shutil.copy(KEPT / "2/records/tickets.csv", folder / "log.csv")
    shutil.copytree(KEPT / "3/records-1.3", folder / "fitted")
    return folder


@pytest.fixture
def folder(original, tmp_path, monkeypatch):
    shutil.copytree(original, tmp_path, dirs_exist_ok=True)
    monkeypatch.chdir(tmp_path)
    for link, target in {"link.csv": "booked.csv", "link.svg": "other.YML", "tables": "saved/tables"}.items():
        Path(link).symlink_to(target)
    Path("hard.csv").hardlink_to("booked.csv")
    return tmp_path


def read_files(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


@pytest.mark.parametrize(
    ("line", "said"),
    [
        ("run map.yaml -o booked.csv", INPUT),
        ("run map.yaml -o saved/../booked.csv", INPUT),
        ("run map.yaml -o link.csv", INPUT),
        ("run map.yaml -o hard.csv", INPUT),
        ("run what-if.yaml -o booked.csv", INPUT),
        ("run what-if.yaml -o later.csv", INPUT),
        ("run variants.yaml -o later.csv", INPUT),
        ("run saved -o booked.csv", INPUT),
        ("export saved --table summary -o later.csv", INPUT),
        ("animate map.txt -o map.txt", INPUT),
        ("explore map.yaml -o booked.csv", INPUT),
        ("teach what-if.yaml -o booked.csv", INPUT),
        ("fit log.csv -o log.csv", INPUT),
        ("fit log.csv --roster fitted/my-branch-roster.csv -o fitted/my-branch.yaml", INPUT),
        ("animate map.yaml -o map.yaml", YAML),
        ("explore map.yaml -o other.YML", YAML),
        ("teach -o other.YML", YAML),
        ("schema journey -o other.YML", YAML),
        ("arrivals map.yaml counts.csv -o what-if.yaml", YAML),
        ("draw map.yaml -o link.svg", YAML),
        ("export saved --format mermaid -o map.yaml", YAML),
        ("run map.yaml -o saved/run.json", RUN),
        ("run saved -o saved/files/booked.csv", RUN),
        ("run compared -o compared/variants.json", RUN),
        ("run asked -o asked/questions/satisfaction-wait-68061a29.json", RUN),
        ("optimise map.yaml -o saved/answer.json", RUN),
        ("sensitivity map.yaml -o saved/result.json", RUN),
        ("export saved --table summary -o tables/metrics.parquet", RUN),
        ("roster saved/scenario.yaml --write", RUN),
    ],
)
def test_command_is_refused_once_and_before_simulating(line, said, folder, monkeypatch):
    monkeypatch.setattr("journeysim.running.tasks.simulate_chunk", None)
    before = read_files(folder)
    done = command(*line.split())
    assert (done.returncode, done.stdout, done.stderr.count(said)) == (2, "", 1), done.stderr
    assert read_files(folder) == before


WRITERS = {
    "to_csv": lambda run, file: run.to_csv(file),
    "to_excel": lambda run, file: run.to_excel(file),
    "export": lambda run, file: export(run, "csv", file, table="summary"),
    "report": write_report,
    "workbook": write_workbook,
    "animation": lambda run, file: journeysim.animate(run).save(file),
    "roster": lambda run, file: write_weekly_roster(
        run.scenario.baseline_option.journey, date(2027, 3, 1), file
    ),
}


@pytest.mark.parametrize("writer", WRITERS)
def test_python_call_is_refused(writer, folder):
    run = journeysim.run(journeysim.load_journey("map.txt"), days=1, replications=2, jobs=1)
    before = read_files(folder)
    for file, said in {"link.csv": INPUT, "map.txt": INPUT, "other.YML": YAML, "saved/run.json": RUN}.items():
        with pytest.raises(InputError, match=said):
            WRITERS[writer](run, file)
    assert read_files(folder) == before


@pytest.mark.slow
def test_comparison_knows_its_inputs_after_a_change_of_folder(folder, monkeypatch):
    comparison = journeysim.run("variants.yaml", jobs=1)
    monkeypatch.chdir("saved")
    with pytest.raises(InputError, match=INPUT):
        export(comparison, "csv", folder / "later.csv")


@pytest.mark.parametrize(
    "file", ["summary.csv", "run.json", "result.json", "saved/summary.csv", "tables/own.csv"]
)
@pytest.mark.usefixtures("folder")
def test_earlier_output_is_replaced(file):
    Path("run.json").write_text("{}")
    Path(file).write_text("earlier")
    assert command("run", "saved", "-o", file).returncode == 0
    assert "Later" in Path(file).read_text()


@pytest.mark.usefixtures("folder")
def test_input_of_another_job_can_be_replaced():
    journeysim.load_scenario("what-if.yaml")
    journeysim.run("map.yaml", days=1, replications=2, jobs=1).to_csv("later.csv")
    assert "wait_mean_min" in Path("later.csv").read_text()


@pytest.mark.usefixtures("folder")
def test_earlier_section_of_arrivals_is_replaced():
    for _ in range(2):
        assert command("arrivals", "map.yaml", "counts.csv", "-o", "arrivals.yaml").returncode == 0
