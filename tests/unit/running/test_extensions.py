"""A finished run stays open to view while its extension is unfinished."""

from __future__ import annotations

import contextlib
import json
import shlex

import pytest
from tests.support.commands import journeysim as command

from journeysim.answer import finished_run
from journeysim.answer.finished_run import open_run, run
from journeysim.running.storage.store import RunFolder
from journeysim.scenario.loading.scenario_loader import parse_scenario

pytestmark = pytest.mark.slow

SCENARIO = """\
scenario: Counter
journey:
  journey: Counter
  arrivals: 12 per hour
  patience: 20-40 min
  margin_per_year: 200
  staff: {tellers: 2}
  touchpoints: {counter: {served_by: tellers, service_time: 5 min}}
options: {Today: {}, More: {set: {staff.tellers: 3}}}
"""
KINDS = {
    "branch": "days: 1\n",
    "market": "market: {customers: 300, months: 1, warm_up_months: 1}\nparameter_sampling: central\n",
    "variants": "days: 1\nvariants: {Usual: {}, Busy: {set: {arrivals.volume_factor: 1.5}}}\n",
}


class Killed(BaseException):
    """Stands for a signal that leaves no time to tidy up."""


@contextlib.contextmanager
def killed_after(owner, name, is_due=lambda *_: True):
    original = getattr(owner, name)

    def kill(*arguments):
        original(*arguments)
        if is_due(*arguments):
            raise Killed

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(owner, name, kill)
        with pytest.raises(Killed):
            yield


def list_runs(result):
    return [*getattr(result, "runs", {"": result}).values()]


def follow_hint(result):
    (note,) = result.notes
    _, *arguments = shlex.split(note.partition("resume it with ")[2])
    done = command(*arguments, "--jobs", "1")
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("is_of_1_2_0", [False, True])
@pytest.mark.parametrize("kind", KINDS)
def test_stopped_extension_opens_as_before_and_continues(tmp_path, kind, is_of_1_2_0):
    scenario = parse_scenario(SCENARIO + KINDS[kind])
    first = run(scenario, replications=2, jobs=1, out=tmp_path, steps=True)
    last = list_runs(first)[-1].folder
    with killed_after(RunFolder, "commit", lambda folder, *_: folder.path == last):
        run(scenario, replications=5, jobs=1, out=tmp_path, steps=True)
    for folder in {first.folder, last} if is_of_1_2_0 else ():
        (folder / "result.json").unlink()
    opened = open_run(first.folder)
    assert opened.document == first.document
    for now, before in zip(list_runs(opened), list_runs(first), strict=True):
        assert now.steps.equals(before.steps)
    follow_hint(opened)
    extended = open_run(first.folder)
    assert not extended.notes
    assert {each.scenario.replications for each in list_runs(extended)} == {5}
    assert json.loads((first.folder / "result.json").read_text(encoding="utf-8")) == json.loads(
        extended.to_json()
    )


def test_stopping_rule_that_extends_a_run_can_be_continued(tmp_path):
    first = run(parse_scenario(SCENARIO + "days: 1\nreplications: 2"), jobs=1, out=tmp_path)
    rule = "days: 1\nreplications: {at_most: 20, until: {wait_mean_min: 0.0001}}"
    with killed_after(RunFolder, "commit"):
        run(parse_scenario(SCENARIO + rule), jobs=1, out=tmp_path)
    opened = open_run(first.folder)
    assert opened.metrics.equals(first.metrics)
    follow_hint(opened)
    assert open_run(first.folder).stop.replications == 20


@pytest.mark.parametrize("again", [2, 3])
def test_later_request_replaces_a_stopped_extension(tmp_path, again):
    scenario = parse_scenario(SCENARIO + KINDS["branch"])
    first = run(scenario, replications=2, jobs=1, out=tmp_path)
    with killed_after(RunFolder, "write_table"):
        run(scenario, replications=5, jobs=1, out=tmp_path)
    assert open_run(first.folder).metrics.equals(first.metrics)
    assert run(scenario, replications=again, jobs=1, out=tmp_path).folder == first.folder
    opened = open_run(first.folder)
    assert (opened.scenario.replications, opened.notes) == (again, ())


def test_stopped_new_question_leaves_the_run_finished(tmp_path):
    text = SCENARIO + "days: 1\nreplications: 2\n"
    first = run(parse_scenario(text), jobs=1, out=tmp_path)
    with killed_after(finished_run, "save_asked_tables"):
        run(parse_scenario(text + "ask: median wait"), jobs=1, out=tmp_path)
    assert open_run(first.folder).document == first.document
