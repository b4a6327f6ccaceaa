"""`make run` answers the README's question, and then says what to try next."""

import pytest
import yaml
from tests.conftest import ROOT
from tools import next_steps

import journeysim


def test_it_runs_the_example_of_the_readme():
    file = (ROOT / "Makefile").read_text(encoding="utf-8").split("/journeysim run ")[1].split()[0]
    bundled = yaml.safe_load((ROOT / file).read_text(encoding="utf-8"))
    del bundled["labels"]
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    assert bundled == yaml.safe_load(readme.split("file=branch.yaml\n")[1].split("```")[0])


def test_the_example_shortens_the_wait_and_passes_the_check_on_simpy():
    """It stays among the fast tests, however long it takes, because it is a newcomer's first command."""
    run = journeysim.run("advisers-help", replications=2, months=1, jobs=1, set={"market.warm_up_months": 1})
    assert run["Advisers help"]["wait_mean_min"] < run["Today"]["wait_mean_min"]
    assert [day.option for day in run._checked_days] == ["Today", "Advisers help"]


@pytest.mark.parametrize(("language", "heading"), [("en", "What to try next"), ("zh", "接下来")])
def test_next_steps_follow_the_language_and_stay_out_of_the_answer(language, heading, monkeypatch, capsys):
    monkeypatch.setattr("sys.argv", ["next_steps.py", "--json", "--lang", language])
    next_steps.main()
    printed = capsys.readouterr()
    assert not printed.out
    assert heading in printed.err
    assert "journeysim run lunch-hour" in printed.err
