"""An invalid value is reported at its own line, and no correct line is blamed for what follows from it."""

import pytest

from journeysim.errors import InputError
from journeysim.journey.yaml.document import format_loc, with_nested
from journeysim.journey.yaml.reader import parse_document
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.utils.files import to_yaml

TEXT = """\
scenario: Loans
journey:
  journey: Mill Road
  country: IE
  day_types: {rush: 15th}
  hours: {mon-fri: 09:00-17:00, holiday: closed}
  arrivals: {per_hour: 2, day_factor: {rush: 1.2}}
  outcomes: {paid: {kind: success}}
  staff:
    hosts: {shifts: {day: {people: 2, on: mon-fri, break: 30 min, between: 12:00-14:00}}}
    clerks: {people: {Ida: 30}, absent: {2027-02-11: Ida}}
  touchpoints:
    desk: {served_by: hosts, service_time: 9 min, patience: 9 min, next: {to: file, patience: 20 days}}
    file: {lane: back, without_customer: true, served_by: clerks, service_time: 9 min, outcome: paid}
options:
  Today: {}
  More: {staff.hosts.shifts.day.people: +1, touchpoints.desk.service_time: -20%}
  Help: {staff.clerks.serves: [file, desk]}
"""
DATA = parse_document(TEXT, "").data
INVALID = [[True]]


def iter_locs(data, loc):
    yield loc
    for key, value in data.items() if isinstance(data, dict) else ():
        yield from iter_locs(value, (*loc, key))


def list_problems(text):
    with pytest.raises(InputError) as caught:
        parse_scenario(text)
    return caught.value.problems


def list_wrongly_blamed(loc):
    text = to_yaml(with_nested(DATA, loc, INVALID))
    document = parse_document(text, "")
    lines = {mark.value.line for at, mark in document.marks.items() if at[: len(loc)] == loc}
    return [each for each in list_problems(text) if each.line not in {*lines, document.where_key(loc).line}]


@pytest.mark.slow
def test_invalid_value_in_the_map_is_the_only_one_blamed():
    blamed = {loc: list_wrongly_blamed(loc) for loc in iter_locs(DATA["journey"], ("journey",))}
    assert {loc: found for loc, found in blamed.items() if found} == {}


@pytest.mark.slow
def test_invalid_value_in_an_option_is_the_only_one_blamed():
    paths = [format_loc(loc) for loc in iter_locs(DATA["journey"], ()) if loc[1:]]
    blamed = {path: list_wrongly_blamed(("options", "More", path)) for path in paths}
    assert {path: found for path, found in blamed.items() if found} == {}


def test_relative_change_does_not_inherit_the_fault_of_its_value():
    (problem,) = list_problems(
        TEXT.replace("hosts, service_time: 9 min", "hosts, service_time: 5 working days")
    )
    assert problem.line == 13


def test_independent_faults_are_still_reported_together():
    text = TEXT.replace(", between: 12:00-14:00", "").replace("lane: back", "lane: rear")
    assert [each.line for each in list_problems(text)] == [10, 14]


def test_conflict_with_a_line_of_the_map_names_the_option():
    (problem,) = list_problems(TEXT + "  Short: {staff.hosts.shifts.day.hours: 09:00-12:00}")
    assert problem.problem == "the break is outside the shift (in option Short)"
