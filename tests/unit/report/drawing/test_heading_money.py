"""A comparison's heading gives the money that the answer's verdict rests on."""

import pytest
from tests.support.answers import read_verdict

import journeysim
from journeysim.report.drawing.money import describe_money


@pytest.mark.slow
def test_an_option_that_pays_for_itself_is_not_shown_by_its_cost_alone():
    run = journeysim.run("decide-in-a-week", steps=False)
    yearly = describe_money(run, "Today", "Decide in a week").split(" · ")[0]
    assert yearly.startswith("earns")
    assert yearly in read_verdict(run)
    loss = yearly.replace("earns", "makes a net loss of").replace(" more", "")
    assert describe_money(run, "Decide in a week", "Today").startswith(loss)
