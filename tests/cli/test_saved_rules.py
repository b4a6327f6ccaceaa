"""A run that was saved with custom rules is never simulated again without them in silence."""

import json
import warnings

import pytest

import journeysim
from journeysim import InputWarning
from journeysim.search import best

pytestmark = pytest.mark.slow

MAP = {
    "journey": "Kiosk",
    "arrivals": "9 per hour",
    "staff": {"clerks": 1},
    "touchpoints": {"desk": {"served_by": "clerks", "service_time": "4 min"}},
}
OPTIONS = {"Today": {}, "Two": {"staff.clerks.count": 2}}
MISSING = "simulated without them"


class Impatient(journeysim.OwnRules):
    def patience_min(self, visit, touchpoint):
        return 3


def save(out, **arguments):
    return journeysim.run(MAP, options=OPTIONS, days=1, replications=2, jobs=1, out=out, **arguments)


@pytest.mark.parametrize("variants", [None, {"usual": {}, "strict": {}}])
def test_commands_refuse_to_extend_an_older_run_and_warn_of_a_rerun(cli, variants):
    rules = {"strict": Impatient()} if variants else Impatient()
    folder = save(cli.folder / "old", rules=rules, variants=variants).folder
    for file in folder.rglob("run.json"):
        header = json.loads(file.read_text())
        file.write_text(json.dumps(header | {"results": header["results"] - 1}))
    extended = cli("run", str(folder), "--replications", "3")
    assert extended.returncode == 2
    assert "only Python can simulate" in extended.stderr
    rerun = cli("run", str(folder / "scenario.yaml"), "--jobs", "1")
    assert (rerun.returncode, rerun.stderr.count(MISSING)) == (0, 1)
    assert MISSING not in cli("run", str(folder)).stderr


def test_python_warns_unless_the_rules_are_passed_again(tmp_path):
    folder = save(tmp_path, rules=Impatient()).folder
    file, own = folder / "scenario.yaml", tmp_path / "own.yaml"
    own.write_text(f"scenario: Own\nextends: {folder.name}/scenario.yaml\n")
    for scenario in (file, own, journeysim.open_run(folder).scenario):
        with pytest.warns(InputWarning, match=MISSING):
            journeysim.run(scenario, jobs=1, days=2)
    with pytest.warns(InputWarning, match=MISSING):
        best(file, max_replications=20, jobs=1)
    with warnings.catch_warnings(action="error", category=InputWarning):
        assert journeysim.run(file, rules=Impatient(), jobs=1, out=tmp_path).folder == folder
        best(file, rules=Impatient(), max_replications=20, jobs=1)
        journeysim.run(save(tmp_path).folder / "scenario.yaml", jobs=1)
