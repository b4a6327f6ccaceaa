"""What the answer says when a market's uncertain parameters are not sampled."""

import numpy as np
import pytest

import journeysim
from journeysim.answer.decision.decide import decide
from journeysim.answer.estimates.uncertainty import GainDistribution
from journeysim.answer.remarks import collect_assumptions
from journeysim.answer.short.answer import build_short_answer
from journeysim.scenario.effects.sampled_parameters import compute_central_values

BRANCH = {
    "journey": "Desk",
    "arrivals": "2 per hour",
    "margin_per_year": 200,
    "assumed": ["margin_per_year"],
    "touchpoints": {"desk": {"served_by": "clerks", "service_time": "15 min"}},
}


def run(sampling, option=None, **more):
    options = {"Today": {}, "Changed": {"set": option or {"staff.clerks.count": 2}}}
    scenario = {"scenario": "Desk", "journey": BRANCH, "options": options, "replications": 2}
    scenario |= {"market": {"customers": 300, "months": 1}, "parameter_sampling": sampling} | more
    return journeysim.run(scenario, jobs=1, progress=None, steps=False)


def list_caveats(found):
    return {each.kind: each.facts for each in decide(found).caveats}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("sampling", "kinds"),
    [("spread", set()), ("central", {"chance_only"}), ("none", {"chance_only", "use_central"})],
)
def test_the_footer_says_what_a_range_covers_and_none_points_to_central(sampling, kinds):
    found = run(sampling)
    assert list_caveats(found).keys() & {"chance_only", "use_central"} == kinds
    answer = build_short_answer(found)
    assert ("chance only" in answer.footer[0]) == ("chance_only" in kinds)
    assert ("parameter_sampling: central" in " ".join(answer.footer)) == ("use_central" in kinds)
    assert "parameter_sampling" not in answer.picture_footer


@pytest.mark.slow
def test_central_values_are_quoted_as_simulated():
    found = run("central", {"behaviour.churn.waiting": 0.5, "behaviour.encounters.nobody": "+50%"})
    central = compute_central_values(found.scenario)
    assumed = list_caveats(found)["assumed_churn_and_margin"]
    assert assumed["leaving"] == central["churn.annual_rate"]
    assert assumed["margin"] == 200
    (note,) = (each.facts for each in decide(found).notes if each.kind.startswith("fixed"))
    assert note["value"] == pytest.approx(central["churn.waiting"], abs=0.001)
    listed = collect_assumptions(found.scenario, as_simulated=True)
    values = {each.path: each.value for each in listed.parameters if each.path in central}
    assert {"churn.annual_rate", "churn.for_service", "encounters.nobody"} <= values.keys()
    assert values == pytest.approx({path: central[path] for path in values}, rel=1e-4)
    changes = {each.after.path: each.after.value for each in listed.changes}
    assert changes == pytest.approx(
        {"churn.waiting": 0.5, "encounters.nobody": 1.5 * central["encounters.nobody"]}
    )


@pytest.mark.parametrize(("sampling", "pays_off"), [("spread", None), ("central", False)])
def test_central_values_need_no_full_hypercube_to_rule_an_option_out(sampling, pays_off):
    losses = GainDistribution(-np.arange(10.0, 22.0), is_significant=True, sampling=sampling)
    assert losses.pays_off is pays_off
