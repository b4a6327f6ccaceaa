"""People whose bank or id is missing or spelt differently, and the hints that lead to a fitting market."""

from __future__ import annotations

import re

import networkx as nx
import pytest
import yaml
from tests.support.market.small_town import BRANCH, town
from tests.unit.market.network.test_conversion import get_market, with_banks
from tests.unit.market.network.test_formats import get_network, list_warnings, load

import journeysim
from journeysim import InputError
from journeysim.utils.files import to_yaml

TIES = "from,to\n" + "".join(f"P{at},P{at + 1}\n" for at in range(119))


def load_village(folder, banks, **market):
    """Return a scenario with 120 people in a row, of whom the first have the given banks."""
    (folder / "ties.csv").write_text(TIES, encoding="utf-8")
    people = "".join(f"P{at},{bank}\n" for at, bank in enumerate(banks))
    (folder / "people.csv").write_text(f"id,bank\n{people}", encoding="utf-8")
    market["network"] = {"file": "ties.csv", "nodes": {"file": "people.csv"}}
    text = to_yaml({"scenario": "S", "journey": BRANCH, "market": market})
    (folder / "s.yaml").write_text(text, encoding="utf-8")
    return journeysim.load_scenario(folder / "s.yaml")


def read_rivals(hint):
    return yaml.safe_load(re.search(r"set market.rivals to (\{.*\})", hint)[1])


def count_ours(scenario):
    assert not list_warnings(scenario)
    assert get_market(scenario).people == 120
    return get_network(scenario).nodes.banks[""].size


@pytest.mark.parametrize("rival", ["Rival B", "Hill Bank"])
@pytest.mark.parametrize("last", [[], [""], ["n/a"]])
def test_a_person_without_a_bank_is_named_and_both_remedies_work(tmp_path, rival, last):
    banks = ["ours"] * 18 + ["Rival A"] * 30 + [rival] * 71
    with pytest.raises(InputError, match="some people have no bank, found P119") as caught:
        load_village(tmp_path, banks + last, customers=18)
    (problem,) = caught.value.problems
    assert "customers" not in problem.hint
    assert count_ours(load_village(tmp_path, [*banks, rival], customers=18)) == 18
    assert (
        count_ours(load_village(tmp_path, banks + last, customers=18, rivals=read_rivals(problem.hint))) == 18
    )


def test_a_dropped_column_of_banks_names_the_person_without_one(tmp_path):
    (warning,) = list_warnings(load_village(tmp_path, ["ours"] * 18 + ["Hill Bank"] * 101))
    assert re.search(r"not used \(bank\).*no bank, found P119", warning)


def test_a_gap_in_coverage_after_a_dropped_column_names_the_first_cause(tmp_path):
    banks = ["ours"] * 59 + ["Hill Bank"] * 60
    dropped, coverage = list_warnings(load_village(tmp_path, banks, customers=60))
    assert "give their banks" in coverage
    assert "market.customers" not in dropped + coverage
    assert count_ours(load_village(tmp_path, banks, customers=60, rivals=read_rivals(coverage))) == 59


def test_branches_keep_their_customers_if_a_rival_is_too_large(tmp_path):
    banks, branches = ["ours"] * 18 + ["Rival A"] * 102, {"Centre": {"customers": 18}}
    with pytest.raises(InputError, match="Rival A has more nodes than customers") as caught:
        load_village(tmp_path, banks, branches=branches)
    rivals = read_rivals(caught.value.problems[0].hint)
    assert count_ours(load_village(tmp_path, banks, branches=branches, rivals=rivals)) == 18


def test_shares_come_before_more_customers():
    with pytest.raises(InputError, match=r"hint: raise the rivals' shares.* or set market.customers to 42"):
        town(network=with_banks(nx.path_graph(120), ("ours", 18)), customers=18)


def test_spellings_of_a_bank_are_one_bank(tmp_path):
    banks = ["ｏｕｒｓ"] * 17 + ["Ours."] + ["Hill Bank"] * 100 + ["HILL BANK", "Ｈｉｌｌ Bank"]
    nodes = get_network(load_village(tmp_path, banks)).nodes
    assert {name: people.size for name, people in nodes.banks.items()} == {"": 18, "Hill Bank": 102}
    assert "merged: HILL BANK = Hill Bank" in nodes.summary


@pytest.mark.parametrize("typed", ["Ｐ7", "P７", "ｐ７"])
def test_full_width_ids_get_the_remarks_that_letter_case_gets(tmp_path, typed):
    summary = get_network(load(tmp_path, f"{TIES}{typed},P1\n")).nodes.summary
    assert f"counted as different people: P7, {typed}" in summary
    (warning,) = list_warnings(load(tmp_path, TIES, people=f"id\nP1\n{typed}\n"))
    assert f"full-width characters, letter case or spaces, as {typed} and P7 do" in warning
