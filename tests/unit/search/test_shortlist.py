"""Tests that `best` follows the rule of `run` unless a single figure is asked for."""

from __future__ import annotations

import json

import pytest
from tests.support.commands import journeysim

from journeysim.search import best

pytestmark = pytest.mark.slow

TARGET = "ask: service level at least 85%\n"
LINE = """\
scenario: Answer calls in time
days: 5
target_wait: 30 s
journey:
  journey: Line
  currency: EUR
  hours: {mon-fri: 09:00-13:00}
  arrivals: 40 per hour
  patience: 1-8 min
  staff:
    agents: {count: 3, cost_per_hour: 25}
  touchpoints:
    call: {channel: phone, served_by: agents, service_time: 4 min}
options:
  Today: {}
  Five agents: {staff.agents.count: 5}
  Fifty agents: {staff.agents.count: 50}
"""


@pytest.fixture
def line(tmp_path):
    file = tmp_path / "line.yaml"
    file.write_text(TARGET + LINE, encoding="utf-8")
    return file


def test_cheapest_option_that_meets_the_target_wins_without_a_guarantee(line):
    result = best(line, jobs=1)
    assert (result.best, result.close, result.guaranteed) == ("Five agents", (), False)
    assert result.fresh.recommendation["option"] == "Five agents"
    assert "52,000 EUR" in " ".join(str(result).split())
    assert best(line, minimise=False, jobs=1).best == "Fifty agents"


def test_each_flag_asks_for_a_single_figure(line):
    def choose(*flags):
        done = journeysim("best", line.name, "--json", "--jobs", "1", *flags, folder=line.parent)
        return json.loads(done.stdout)["best"]

    assert choose("--min-difference", "0.01") == choose("--metric", "served_fraction") == "Fifty agents"
    assert choose("--minimise") == "Today"
    assert choose() == "Five agents"  # from the replications that the others have saved


def test_trade_off_says_what_is_left_out_and_what_the_winner_costs(line):
    line.write_text(LINE, encoding="utf-8")
    text = " ".join(str(best(line, jobs=1)).split())
    assert (
        "leaving out costs, targets and other effects. The winner costs an extra 52,000 EUR a year." in text
    )
    assert '"Five agents" is a trade-off' in text


def test_target_may_name_an_option_that_is_not_confirmed(line):
    line.write_text(
        f"ask: service level at least Dear\n{LINE}  Dear: {{staff.agents.count: 4, cost_per_year: 90000}}\n",
        encoding="utf-8",
    )
    assert best(line, jobs=1).best == "Five agents"


def test_fall_in_demand_is_never_selected(line):
    today = LINE.partition("  Five agents")[0]
    line.write_text(today + "  Demand falls: {arrivals.per_hour: 20}\n", encoding="utf-8")
    assert best(line, jobs=1).best == "Today"


def test_turning_callers_away_is_never_selected(line):
    today = LINE.partition("  Five agents")[0]
    line.write_text(today + "  Cap: {queues.call.capacity: 1}\n", encoding="utf-8")
    assert best(line, jobs=1).best == "Today"
