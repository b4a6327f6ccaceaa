"""What newcomers try first: a sweep, a CSV file, a folder of their own, and the same study in Python."""

import json
import shutil

import polars as pl
import pytest
from tests.support.commands import journeysim as command

import journeysim
from journeysim.cli.outputs import choose_picture
from journeysim.errors import InputError
from journeysim.language import Wording
from journeysim.report import infer_export_format
from journeysim.scenario.options.sweeps import is_baseline_in_grid, is_sweep_of_one_key, parse_grid

pytestmark = pytest.mark.rough_npv

MAP = {
    "journey": "Kiosk",
    "hours": {"mon": "09:00-11:00"},
    "arrivals": "12 per hour",
    "patience": "15 min",
    "staff": {"clerks": {"count": 2}},
    "touchpoints": {"desk": {"served_by": "clerks", "service_time": "4 min"}},
}
MARKET = {"customers": 200, "months": 2, "warm_up_months": 2}
SMALL = {"replications": 2, "jobs": 1}
TIMES = {"touchpoints.desk.service_time": ["9 min", "90 s"]}


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """Return a folder with the map, and with a sweep of it inside ``out``."""
    folder = tmp_path_factory.mktemp("first")
    (folder / "map.yaml").write_text(json.dumps(MAP), "utf-8")
    flags = "--grid staff.clerks.count=1..3 --days 1 --replications 2 --jobs 1 -o out"
    done = command("run", "map.yaml", *flags.split(), folder=folder)
    assert done.returncode == 0, done.stderr
    return folder


@pytest.mark.parametrize(
    ("texts", "grid"),
    [
        (["a=2,3", "b=1..2", "a=7"], {"a": [2, 3, 7], "b": [1, 2]}),
        (["a=[0.5, 1]", "b=1，2"], {"a": [0.5, 1], "b": [1, 2]}),
        (["a=3..4 min,1h", "b=-1..+1"], {"a": ["3 min", "4 min", "1h"], "b": [-1, "+0", "+1"]}),
        (
            ["a={x: 1, y: 2},{x: 3}", "b=[x],[x, y]"],
            {"a": [{"x": 1, "y": 2}, {"x": 3}], "b": [["x"], ["x", "y"]]},
        ),
    ],
)
def test_values_of_a_grid(texts, grid):
    assert parse_grid(texts) == grid


@pytest.mark.parametrize("text", ["a", "a=", "a=0.5..2", "a=30s..2min", "a=30s..2 mins", "a=1..99999999"])
def test_faulty_grids_are_refused(text):
    with pytest.raises(InputError, match="--grid a"):
        parse_grid([text])


@pytest.mark.parametrize(("value", "is_list"), [("1,2", True), ("[1,2]", True), ("1..3", True), ("x", False)])
def test_a_list_for_set_points_to_grid(folder, value, is_list):
    done = command("run", "map.yaml", "--set", f"staff.clerks.count={value}", folder=folder)
    assert (done.returncode, "run map.yaml --grid" in done.stderr) == (2, is_list)


@pytest.mark.slow
def test_readers_get_the_singular_and_files_the_name(folder):
    said = command("run", "out", "-o", "a.csv", folder=folder).stdout
    assert "1 clerk " in said
    assert "1 clerks" not in said
    assert {*pl.read_csv(folder / "a.csv")["option"]} == {"Today", "1 clerks", "2 clerks", "3 clerks"}
    assert "--table summary -o" in command("export", "out", "-o", "b.csv", folder=folder).stderr
    command("export", "out", "--table", "summary", "-o", "b.csv", folder=folder)
    assert (folder / "a.csv").read_bytes() == (folder / "b.csv").read_bytes()


def test_singulars():
    plurals = ["ATMs", "notaries", "coaches", "nurses", "members of staff", "staff", "sales", "POS"]
    singulars = ["ATM", "notary", "coach", "nurse", "member of staff", "staff", "sales", "POS"]
    assert [*map(Wording().to_singular, plurals)] == singulars


def test_the_longest_ending_names_the_format(tmp_path):
    names = ["a.CSV", "a.vidigi.csv", "a.mmd"]
    assert [infer_export_format(tmp_path / name) for name in names] == ["csv", "vidigi", "mermaid"]
    with pytest.raises(InputError, match="the format of the export is not known"):
        infer_export_format(tmp_path / "a.txt")


def test_a_saved_sweep_knows_its_picture_and_todays_point(folder):
    run = journeysim.open_run(folder / "out")
    assert [name for name in run if is_baseline_in_grid(run.scenario, name)] == ["2 clerks"]
    assert choose_picture(run) == "sweep"


@pytest.mark.slow
def test_run_draws_the_sweep(folder):
    assert command("run", "out", "-o", "a.svg", folder=folder).returncode == 0
    assert "number of clerks" in (folder / "a.svg").read_text("utf-8")


@pytest.mark.slow
def test_a_folder_with_several_runs_lists_them(folder, tmp_path):
    for name in ("monday", "tuesday"):
        shutil.copytree(journeysim.open_run(folder / "out").folder, tmp_path / "two" / name)
    for name in ("run", "report", "draw", "animate", "sensitivity"):
        done = command(name, "two", folder=tmp_path)
        assert (done.returncode, "monday" in done.stderr, "tuesday" in done.stderr) == (2, True, True)


def test_tables_have_the_documented_names(folder):
    run = journeysim.open_run(folder / "out")
    for name in ("service_level", "abandonment_rate", "wait_mean_min"):
        means = run.summary.filter(scope="all", metric_name=name)["mean"].to_list()
        assert means == run.to_pandas()[name].to_list() == [run[option][name] for option in run]


def test_an_option_is_written_as_in_yaml():
    options = {
        "Today": {},
        "A": {"set": {"staff.clerks.count": 3}, "cost_per_year": 70, "description": "More"},
        "B": {"staff.clerks.count": 1, "cost_once": 5, "compare_only": True},
    }
    _, a, b = journeysim.what_if(MAP, options).options
    assert (a.cost_per_year, a.description, b.cost_once, b.compare_only) == (70, "More", 5, True)
    assert [each.journey.staff["clerks"].count for each in (a, b)] == [3, 1]


@pytest.mark.slow
def test_a_sweep_of_durations_in_a_market():
    run = journeysim.run(journeysim.what_if(MAP, days=1), market=MARKET, grid=TIMES, **SMALL)
    texts = {text.get_text().rstrip("?"): text.get_position()[0] for text in run.plot("sweep").axes[0].texts}
    slow, fast = TIMES["touchpoints.desk.service_time"]
    assert texts[fast] < texts[slow]
    assert "Retention" in texts
    assert run.cases.height
    assert run.cases.join(run.customers, ["option", "replication", "customer_id"], "anti").is_empty()


@pytest.mark.slow
def test_models_are_plotted_side_by_side():
    models = {f"Model {name}": {"market.word_of_mouth.model": name} for name in ("none", "threshold")}
    comparison = journeysim.compare(journeysim.what_if(MAP, market=MARKET, grid=TIMES), models, **SMALL)
    for run, dots in zip(comparison.runs.values(), comparison.plot().axes[-1].lines, strict=False):
        gains = run.differences.filter(scope="all", metric="customers_end", month=0)["difference"]
        assert dots.get_xdata() == pytest.approx(gains.to_list())


@pytest.mark.slow
@pytest.mark.usefixtures("with_reuse")
def test_the_cache_is_announced_once(tmp_path, capsys):
    for seed, market, is_told in ((1, None, False), (2, MARKET, True), (3, MARKET, False)):
        journeysim.run(MAP, market=market, seed=seed, out=tmp_path / "runs", **SMALL)
        assert (f"1,000 MB is kept in {tmp_path / 'cache'}" in capsys.readouterr().err) == is_told


def test_a_grid_of_distributions_is_a_sweep():
    times = [{"exponential": {"mean": mean}} for mean in ("3 min", "5 min")]
    assert is_sweep_of_one_key(journeysim.what_if(MAP, grid={"touchpoints.desk.service_time": times}))
