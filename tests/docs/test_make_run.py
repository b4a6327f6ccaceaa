"""`make run` answers the README's question, and then says what to try next."""

import pytest
import yaml
from tests.conftest import ROOT
from tools import next_steps


def test_it_runs_the_example_of_the_readme():
    file = (ROOT / "Makefile").read_text(encoding="utf-8").split("/journeysim run ")[1].split()[0]
    bundled = yaml.safe_load((ROOT / file).read_text(encoding="utf-8"))
    del bundled["labels"]
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    assert bundled == yaml.safe_load(readme.split("file=branch.yaml\n")[1].split("```")[0])


@pytest.mark.parametrize(("language", "heading"), [("en", "What to try next"), ("zh", "接下来")])
def test_next_steps_follow_the_language_and_stay_out_of_the_answer(language, heading, monkeypatch, capsys):
    monkeypatch.setattr("sys.argv", ["next_steps.py", "--json", "--lang", language])
    next_steps.main()
    printed = capsys.readouterr()
    assert not printed.out
    assert heading in printed.err
    assert "journeysim run lunch-hour" in printed.err
