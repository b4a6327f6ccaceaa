"""A new key must declare its roles, from which the lists of keys are derived."""

from journeysim.journey.schema.touchpoints import Touchpoint
from journeysim.journey.yaml.keys import get_facts, get_model_fields
from journeysim.scenario.file_format import OptionFile, ScenarioFile
from journeysim.teach.lesson import LessonFile


def test_every_fallback_route_follows_a_failed_or_an_unserved_step() -> None:
    fallbacks = tuple(key for key in get_model_fields(Touchpoint) if key.startswith("if_"))
    assert Touchpoint.list_keys("failed", "unserved") == fallbacks


def test_every_key_of_an_option_says_how_explore_and_searches_treat_it() -> None:
    plain = {key for key, field in get_model_fields(OptionFile).items() if not get_facts(field).roles}
    assert plain == {"description", "set", "implemented_on", "compare_only"}


def test_a_scenario_key_that_names_options_belongs_to_the_comparison() -> None:
    fields = get_model_fields(ScenarioFile)
    by_option = {key for key, field in fields.items() if "_parse_option_name" in repr(field.annotation)}
    assert "options" in by_option
    assert by_option <= {*ScenarioFile.list_keys("comparison")}


def test_a_lesson_passes_on_the_keys_that_it_shares_with_scenarios() -> None:
    shared = get_model_fields(LessonFile).keys() & get_model_fields(ScenarioFile).keys()
    assert shared - {*LessonFile.list_keys("document", "day_only", "year_only")} == {"ask", "extends"}
