"""Every output words an option's changes from the same list, as a sentence or as a label."""

import pytest

from journeysim import load_scenario
from journeysim.answer.decision.findings.changes import compare_definitions
from journeysim.answer.wording.changes import describe_changes, summarise_changes
from journeysim.answer.wording.sentences import name_option
from journeysim.cli.texts.option_lines import describe_options
from journeysim.explore.sliders import Slider, describe_moves
from journeysim.language import capitalise, use_language
from journeysim.report.drawing import build_drawing_content
from journeysim.report.html.page_sections import tabulate_compared_options

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")

MAP = {
    "journey": "Office",
    "arrivals": "8 per hour",
    "staff": {"clerks": 3, "aides": 1},
    "touchpoints": {
        "desk": {"served_by": "clerks", "service_time": "6 min", "next": {"sign": "30%", "leave": "70%"}},
        "sign": {"served_by": "aides", "service_time": "2-4 min"},
    },
}
MARKET = {"months": 2, "branches": {"North": {"customers": 2000}, "South": {"customers": 2000}}}
HELP = {"staff.aides.serves": ["sign", "desk"]}


def load(changes, today=None, **keys):
    options = {"A": {"set": today or {}}, "B": {"set": changes}}
    return load_scenario({"scenario": "S", "journey": MAP, "options": options, **keys})


def read_check(scenario):
    return [*describe_options(scenario)][-1].text


def read_cards(scenario):
    today, option = scenario.options
    content = build_drawing_content(option.journey, None, option="B", before=today, scenario=scenario)
    return {change.text for card in content.cards for change in card.changes}


@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize(
    ("changes", "today", "english", "chinese"),
    [
        (HELP, {}, 'aides also serve the queue "desk"', "也接待在“desk”排队的客户"),
        ({}, HELP, 'aides no longer serve the queue "desk"', "不再接待在“desk”排队的客户"),
        (
            {"staff.aides.serves": ["desk", "sign"]},
            {},
            'queues served by aides changed from "sign" to "desk, sign"',
            "改为“desk、sign”",
        ),
        ({"staff.clerks.count": 4}, {}, "clerks raised from 3 to 4", "由 3 增至 4"),
        (
            {"touchpoints.desk.service_time": "-50%"},
            {},
            "service time at desk shortened from 6 min to 3 min",
            "由 6 分钟缩短为 3 分钟",
        ),
        (
            {"touchpoints.desk.next": {"sign": "50%", "leave": "50%"}},
            {},
            "route from desk to sign changed from 30% to 50%",
            "由 30% 改为 50%",
        ),
        ({"queues.desk.capacity": 9}, {}, "desk capacity set to 9", "设为 9"),
    ],
)
def test_all_outputs_give_the_same_sentence_or_its_label(changes, today, english, chinese, language):
    scenario = load(changes, today)
    option = scenario.options[1]
    with use_language(language):
        ((sentence, label, _needs_label),) = describe_changes(scenario, option)
        assert sentence == english if language == "en" else chinese in sentence
        assert sentence in name_option("B", compare_definitions(scenario, *scenario.options))
        assert read_check(scenario).endswith(sentence)
        assert summarise_changes(scenario, option)[:-1] == capitalise(sentence)
        assert tabulate_compared_options(scenario, ["B"]).rows[0][1] == label
        assert read_cards(scenario) in ({sentence}, {label})


def test_slider_for_staff_has_the_words_of_the_same_option():
    scenario, slider = load({"staff.clerks.count": 4}), Slider("staff.clerks", "staff", "clerks", 3, (3, 4))
    (change,) = describe_changes(scenario, scenario.options[1])
    assert describe_moves([slider], {slider.name: 4}, scenario)["en"] == [change.sentence]


@pytest.mark.parametrize("factor", [0, "-100%"])
def test_closure_reads_as_a_closure(factor):
    scenario = load({"branches.North.arrivals.volume_factor": factor}, market=MARKET)
    said = "North closed; the customers of North go to South"
    assert read_check(scenario) == f"B: {said}"
    assert summarise_changes(scenario, scenario.options[1]) == f"{said}."
    assert tabulate_compared_options(scenario, ["B"]).rows[0][1] == said.replace("; ", "\n")
    (change,) = changes = compare_definitions(scenario, *scenario.options)
    assert name_option("B", changes) == "B (North closed)"
    assert (change.kind, change.facts["value"]) == ("setting", factor)


def test_branch_that_keeps_its_appointments_is_not_closed():
    scenario = load({"arrivals.volume_factor": 0}, set={"arrivals.appointments": {"per_day": 4}})
    assert read_check(scenario) == "B: Office closed, except for appointments"


NORTH_CLOSED = {"branches.North.arrivals.volume_factor": 0}


@pytest.mark.parametrize(
    ("changes", "keys", "said"),
    [
        ({"arrivals.volume_factor": "+20%"}, {"set": NORTH_CLOSED}, "factor on arrivals (South) changed"),
        (
            {"arrivals.volume_factor": 1.2, **NORTH_CLOSED},
            {},
            "(South) changed from 1 to 1.2; North closed; the",
        ),
        ({}, {"today": NORTH_CLOSED}, "B: North open"),
    ],
)
def test_closure_is_said_once_and_only_of_the_option_that_makes_it(changes, keys, said):
    text = read_check(load(changes, market=MARKET, **keys))
    assert said in text
    assert text.count("closed") == said.count("closed")


def test_branch_keeps_a_shared_change_beside_one_whose_path_only_ends_alike():
    changes = {"patience": "9 min", "branches.North.queues.desk.patience": "4 min"}
    scenario = load(changes, market=MARKET, set={"patience": "20 min"})
    assert describe_changes(scenario, scenario.options[1])[0].label == "patience: 20 min → 9 min"


def test_card_shows_only_the_changes_of_the_drawn_branch():
    times = {
        f"branches.{name}.touchpoints.desk.service_time": f"{n} min"
        for name, n in (("North", 4), ("South", 8))
    }
    assert read_cards(load(times, market=MARKET)) == {"service time at desk (North): 6 min → 4 min"}


def test_same_step_at_unequal_branches_is_said_once():
    scenario = load({"staff.clerks.count": "+1"}, market=MARKET, set={"branches.North.staff.clerks.count": 5})
    assert summarise_changes(scenario, scenario.options[1]) == "Number of clerks up by 1."
    assert "(North): 5 → 6" in read_check(scenario)


@pytest.mark.parametrize(
    ("changes", "sentence", "checked"),
    [
        (
            {"touchpoints.desk.service_time": {"constant": "5 min"}},
            "Service time at desk shortened from 6 min to 5 min on average.",
            "service time at desk: 6 min → {constant: 5 min}",
        ),
        (
            {"staff.clerks.count": {"09:00": 2, "12:00": 4, "14:00": 3}},
            "Number of clerks changed from 3 to 2–4.",
            "number of clerks: 3 → {09:00: 2, 12:00: 4, 14:00: 3}",
        ),
    ],
)
def test_check_gives_the_label_if_the_sentence_omits_something(changes, sentence, checked):
    scenario = load(changes)
    assert summarise_changes(scenario, scenario.options[1]) == sentence
    assert read_check(scenario) == f"B: {checked}"
