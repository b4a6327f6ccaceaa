"""Display labels and a map's own words change how results are shown, and nothing else."""

import re

import pytest
from tests.support.printed import format_run_tables

import journeysim
from journeysim.answer.remarks import has_assumed_rivals
from journeysim.answer.tables.summaries import build_detail_tables
from journeysim.cli.texts.answer import format_answer
from journeysim.errors import InputError
from journeysim.examples import SHIPPED_DIR
from journeysim.journey.load import parse_journey
from journeysim.journey.schema.wording import collect_map_texts
from journeysim.language import lazy_format, render_message, translate_name, use_language
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.resolved import compute_run_id
from journeysim.scenario.scenario import collect_scenario_texts

pytestmark = pytest.mark.rough_npv

MAP = """\
journey: Surgery
description: Two doctors.
hours: 09:00-11:00
segments: {adult: {share: 1, margin_per_year: 500, patience: {constant: 15 min}}}
needs: {check_up: {share: 1, start: consulting_room}}
arrivals: {per_hour: 11}
staff: {doctors: {count: 2, serves: [hall], cost_per_hour: 90}}
queues: {hall: {}}
touchpoints:
  consulting_room: {stage: Consult, queue: hall, service_time: {exponential: {mean: 9 min}}}
"""
WORDED_MAP = MAP.replace("stage: Consult,", "stage: Consult, action: Sees a doctor,") + """\
words:
  en: {place: clinic, customer: patient}
  zh: {place: 诊所, customer: 患者}
labels:
  zh:
    description: 两位医生。
    names: {Surgery: 门诊, adult: 成人, doctors: 医生, consulting_room: 诊室}
    actions: {consulting_room: 看医生}
"""  # fmt: skip
SCENARIO = """\
scenario: More help
description: Is a third doctor needed?
journey: map.yaml
days: 2
replications: 3
options:
  Today: {}
  More help: {description: One more all morning., set: {staff.doctors.count: 3}}
"""
LABELS = """\
labels:
  zh:
    description: 要不要第三位医生？
    names: {More help: 加人, Today: 现状}
    descriptions: {More help: 上午多一位。}
"""


def load(folder, scenario=SCENARIO + LABELS, journey=WORDED_MAP):
    (folder / "map.yaml").write_text(journey, encoding="utf-8")
    (folder / "scenario.yaml").write_text(scenario, encoding="utf-8")
    return journeysim.load_scenario(folder / "scenario.yaml")


def show(subject, *texts, language="zh"):
    with use_language(subject.spoken(language)):
        return [translate_name(text) for text in texts]


def print_answer(run, language):
    with use_language(run.scenario.spoken(language)):
        return f"{format_run_tables(run)}\n{format_answer(run)}"


def test_a_scenario_shows_its_own_labels_and_those_of_its_map(tmp_path):
    scenario = load(tmp_path)
    texts = (
        scenario.name,
        scenario.description,
        "One more all morning.",
        "Sees a doctor",
        "Two doctors.",
        "hall",
    )
    assert show(scenario, *texts) == [
        "加人",
        "要不要第三位医生？",
        "上午多一位。",
        "看医生",
        "两位医生。",
        "hall",
    ]
    assert show(scenario, *texts, language="en") == list(texts)
    assert scenario.warnings == ()


@pytest.mark.slow
def test_labels_added_later_reuse_the_saved_run_and_are_saved_with_it(tmp_path):
    plain = journeysim.run(load(tmp_path, SCENARIO, MAP), out=tmp_path / "runs", jobs=1)
    written = {file: file.stat().st_mtime_ns for file in plain.folder.rglob("*.parquet")}
    labelled = journeysim.run(load(tmp_path), out=tmp_path / "runs", jobs=1)
    assert labelled.folder == plain.folder
    assert written == {file: file.stat().st_mtime_ns for file in written} != {}
    for run in (labelled, journeysim.open_run(plain.folder)):
        assert run.metrics.equals(plain.metrics)
        chinese = print_answer(run, "zh")
        assert all(label in chinese for label in ("加人", "现状", "诊室", "患者"))
        assert not re.search("More help|Today|consulting|doctors|客户|网点|本行", chinese)
        assert "patients" in print_answer(run, "en")


def test_json_keeps_the_names_even_in_the_language_of_the_labels(tmp_path):
    run = journeysim.run(load(tmp_path, journey=f"{WORDED_MAP}language: zh\n"), jobs=1)
    assert "More help" in run.answers["More help"]
    assert not re.search("加人|现状|诊室", run.to_json())


def test_labels_in_the_maps_of_branches_do_not_change_the_run_id():
    def identify(journey):
        return compute_run_id({"market": {"branches": {"North": {"journey": journey.document.data}}}}, {})

    assert identify(parse_journey(MAP)) == identify(parse_journey(WORDED_MAP))
    assert identify(parse_journey(MAP)) != identify(
        parse_journey(MAP.replace("per_hour: 11", "per_hour: 12"))
    )


@pytest.mark.parametrize(
    ("right", "wrong", "expected"),
    [
        ("doctors: 医生", "doctor: 医生", "map.yaml:17:37: labels.zh.names.doctor: .* did you mean doctors?"),
        ("adult: 成人", "pharmacy: 药房", "nothing has this name, hint: .* or remove the label"),
        (" action: Sees a doctor,", "", "no touchpoint with this name has an action"),
        ("Today: 现状", "Todya: 现状", "scenario.yaml:12:28: .* did you mean Today?"),
        ("{More help: 上午", "{Today: 上午", "no option with this name has a description"),
    ],
)
def test_a_label_for_an_unknown_name_gives_a_warning(tmp_path, right, wrong, expected):
    scenario = load(tmp_path, (SCENARIO + LABELS).replace(right, wrong), WORDED_MAP.replace(right, wrong))
    (warning,) = scenario.warnings
    assert re.search(expected, str(warning))


@pytest.mark.parametrize(
    ("section", "expected"),
    [
        ("words: {en: {customer: '{n}'}}", "a noun of at most 40 letters"),
        ("words: {en: {customer: [a, b, c]}}", "words.en.customer"),
        ("words: {en: {customers: patients}}", "did you mean customer?"),
        ("words: {place: clinic}", "words.place: .*en"),
        ("labels: {fr: {names: {hall: salle}}}", "labels.fr: .*zh"),
        ("labels: {zh: {names: {hall: ' '}}}", "a label cannot be empty"),
        ("labels: {zh: {hall: 大厅}}", "labels.zh.hall: .*names"),
        ("labels: [zh]", "labels"),
    ],
)
def test_invalid_words_and_labels_are_errors(tmp_path, section, expected):
    with pytest.raises(InputError, match=expected):
        load(tmp_path, SCENARIO, f"{MAP}{section}\n")


def test_changing_a_labelled_text_drops_its_label_without_a_warning(tmp_path):
    changes = {"journey": "Annexe", "description": "New.", "touchpoints.consulting_room.action": "Talks"}
    changed = parse_journey(WORDED_MAP).patched(changes)
    assert changed.warnings == ()
    assert show(changed, "Annexe", "New.", "Talks", "doctors") == ["Annexe", "New.", "Talks", "医生"]
    scenario = load(tmp_path, SCENARIO.replace("count: 3", "count: 3, segments: {child: {share: 1}}"))
    assert scenario.warnings == ()


def test_an_extending_scenario_inherits_only_the_labels_that_still_apply(tmp_path):
    load(tmp_path)
    text = """\
scenario: Winter
extends: scenario.yaml
description: And in winter?
options: {More help: {description: Two more., set: {staff.doctors.count: 4}}}
labels: {zh: {names: {Winter: 冬天}}}
"""
    child = parse_scenario(text, "winter.yaml", tmp_path)
    assert show(child, "Winter", "Today", "And in winter?", "Two more.") == [
        "冬天",
        "现状",
        "And in winter?",
        "Two more.",
    ]
    assert child.warnings == ()


def test_the_title_of_a_variant_is_labelled(tmp_path):
    variants = "variants: {Usual: {}, Busy: {set: {arrivals.volume_factor: 1.1}}}\n"
    scenario = load(tmp_path, SCENARIO + variants + LABELS.replace("Today:", "Busy: 繁忙, Today:"))
    busy = scenario.variants[1].scenario
    assert show(busy, busy.name, busy.description) == ["繁忙: 加人", "要不要第三位医生？"]
    assert not [warning for warning in scenario.warnings if "labels" in warning.path]


@pytest.mark.parametrize(
    ("market", "is_assumed"),
    [
        ("market: {customers: 6000}", True),
        ("market: {customers: 6000, rivals: {Rival A: {share: 0.4}, Rival B: {share: 0.25}}}", False),
        ("market: {customers: 6000}\nset: {market.rivals.Rival A.share: 0.2}", False),
    ],
)
def test_rivals_count_as_assumed_unless_the_user_entered_them(tmp_path, market, is_assumed):
    assert has_assumed_rivals(load(tmp_path, SCENARIO.replace("days: 2", market))) is is_assumed


@pytest.mark.slow
def test_a_clinic_with_a_market_is_never_called_a_bank(tmp_path):
    run = journeysim.run(
        load(tmp_path, SCENARIO.replace("days: 2", "market: {customers: 2000, months: 2}") + LABELS), jobs=1
    )
    assert not re.findall(r"(?i)\b(?:bank|branch|customer|teller|Rival A)", print_answer(run, "en"))
    assert not re.findall("银行|本行|他行|网点|客户|柜员|厅堂", print_answer(run, "zh"))
    assert any("No rivals were entered" in note for table in build_detail_tables(run) for note in table.notes)


def find_unlabelled(subject, originals):
    texts = [subject.description, *(text for section in originals.values() for text in section.values())]
    return [text for text in show(subject, *texts) if re.search("[A-Za-z]", text)]


@pytest.mark.parametrize("file", sorted(SHIPPED_DIR.glob("journeys/*.yaml")), ids=lambda file: file.stem)
def test_every_text_of_an_example_map_has_a_chinese_label(file):
    journey = journeysim.load_journey(file)
    assert find_unlabelled(journey, collect_map_texts(journey.document.data)) == []
    assert all(point.action for point in journey.touchpoints.values())
    assert not [warning for warning in journey.warnings if "labels" in warning.path]


@pytest.mark.slow
@pytest.mark.parametrize("file", sorted(SHIPPED_DIR.glob("scenarios/*.yaml")), ids=lambda file: file.stem)
def test_every_text_of_an_example_scenario_has_a_chinese_label(file):
    scenario = journeysim.load_scenario(file)
    assumed = {"Rival A", "Rival B"} if has_assumed_rivals(scenario) else set()
    assert set(find_unlabelled(scenario, collect_scenario_texts(scenario))) == assumed
    assert not [warning for warning in scenario.warnings if "labels" in warning.path]
    assert len(set(show(scenario, *(option.name for option in scenario.options)))) == len(scenario.options)


def test_words_leave_keys_and_names_in_formatted_notes_unchanged(tmp_path):
    language = load(tmp_path).spoken("en")
    for text in ("my branch/map.yaml: nobody serves customer desk", "the key customers is missing"):
        assert render_message(language, lazy_format("note: {}", lazy_format(text))) == f"note: {text}"
    assert language.wording.reword("the key customers is missing", "en") == "the key customers is missing"
    assert language.wording.reword("customers, as in customers: 12", "en") == "patients, as in customers: 12"


def test_the_label_of_a_lone_baseline_outranks_its_translation(tmp_path):
    alone = SCENARIO.partition("  More help:")[0] + "labels: {zh: {names: {Today: 现状}}}\n"
    run = journeysim.run(load(tmp_path, alone), jobs=1)
    assert "\n现状 " in print_answer(run.named_in("zh"), "zh")
