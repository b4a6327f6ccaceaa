"""`fit-churn` and `fit --customers` write a behaviour and a scenario, and their hints work."""

from __future__ import annotations

import json
import re

import pytest

TOTALS = "月份,客群,期初客户数,流失客户数,备注\n2026-01,贵宾,1000,10,甲\n2026-01,普通,3000,60,乙\n"
GROWING_COHORT = "Cohort,Size,Month 1,Month 2,Month 3\n2026-01,1000,900,910,800\n"


@pytest.mark.slow
def test_json_names_the_files_and_the_reading(cli):
    (cli.folder / "c.csv").write_text(TOTALS, encoding="utf-8")
    document = json.loads(cli("fit-churn", "c.csv", "-o", "ours.yaml", "--json").stdout)
    assert document["estimates"][0]["key"] == "churn.annual_rate"
    assert document["recorded_churn"] == pytest.approx(1 - (1 - 70 / 4000) ** 12)
    assert document["tables"][0]["unused"] == ["备注"]
    assert "annual_rate: 0.1909" in (cli.folder / document["behaviour_file"]).read_text(encoding="utf-8")
    assert cli("check", document["scenario_file"]).returncode == 0


def test_chinese_output_has_no_english_sentences(cli):
    (cli.folder / "c.csv").write_text(TOTALS, encoding="utf-8")
    printed = cli("fit-churn", "c.csv", "--lang", "zh").stdout
    assert "未使用：备注" in printed
    assert not re.search(r"[a-z]+ [a-z]+ [a-z]+ ", re.sub("`.*?`|journeysim .*", "", printed))


@pytest.mark.parametrize("command", [("fit-churn",), ("fit", "--customers")])
def test_hint_resolves_an_ambiguous_table(cli, command):
    (cli.folder / "c.csv").write_text(GROWING_COHORT)
    refused = cli(*command, "c.csv", "-o", "mine.yaml")
    assert (refused.returncode, "--measure remaining" in refused.stderr) == (2, True)
    assert not (cli.folder / "mine.yaml").exists()
    assert cli(*command, "c.csv", "-o", "mine.yaml", "--measure", "remaining").returncode == 0
    assert ((cli.folder / "mine.yaml").exists(), (cli.folder / "behaviour.yaml").exists()) == (True, False)


@pytest.mark.parametrize("output", [(), ("-o", "map.yaml")])
def test_fit_never_writes_a_behaviour_in_place_of_a_map(cli, output):
    (cli.folder / "c.csv").write_text(TOTALS, encoding="utf-8")
    before = (cli.folder / "map.yaml").read_bytes()
    assert cli("fit", "--customers", "c.csv", *output).returncode == 0
    assert (cli.folder / "behaviour.yaml").exists()
    assert (cli.folder / "map.yaml").read_bytes() == before
