"""Pictures say which ratings include endings between visits, and do not call a served case lost."""

import pytest
from matplotlib.text import Text
from tests.support.claims import claims, contact

import journeysim
from journeysim.report import gains_by_world, option_differences
from journeysim.report.drawing import build_slide
from journeysim.report.drawing.slide.layout import lay_out_slide

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")]


def split(closed):
    named = [{"to": "leave", "outcome": "closed", "probability": closed}]
    return [*named, {"to": "leave", "outcome": "expired", "probability": 0.1}, {"to": "leave"}]


@pytest.fixture(scope="module")
def run():
    journey = claims(10, {"work": contact(next=split(0.7))}, {"after": "1 day", "patience": "4 days"})
    options = {"Today": {}, "Fewer": {"set": {"touchpoints.work.next": split(0.2)}}}
    scenario = {"scenario": "Claims", "journey": journey, "days": 2, "options": options, "ask": ["nps"]}
    return journeysim.run(scenario, replications=4, jobs=1, progress=None)


def has_note(figure):
    return any("end between visits" in text.get_text() for text in figure.findobj(Text))


def test_only_pictures_of_ratings_of_visits_mention_the_endings(run):
    assert has_note(run.plot())
    assert has_note(gains_by_world(run, metric="score_mean"))
    assert has_note(option_differences(run, "good_visits_fraction"))
    assert not has_note(option_differences(run, "good_cases_fraction"))


def test_slide_does_not_call_served_cases_a_loss(run):
    slide = build_slide(run, compare="Fewer")
    band = slide.bands[-1]
    (served,) = (each for cell in band.cells for each in cell.exits if each.label == "served")
    assert not served.share.judge()
    assert band.lost_label == "end otherwise"
    assert "lost otherwise" not in repr(lay_out_slide(slide))
