"""Splitting a scenario about all branches into one scenario per branch."""

import pytest

from journeysim.errors import InputError
from journeysim.search.branches import split_question_by_branch

MAP = """\
journey: {}
needs: {{}}
touchpoints: {{}}
recorded: {{arrivals: {{from_log: {{file: {}.csv, time: arrived}}}}}}
"""


@pytest.fixture
def split_options(tmp_path):
    """Return a function that splits options over 3 branches, the last without records after March."""

    def asked(options):
        for file, name, last in (
            ("leon", "León", "04-30"),
            ("elche", "Elche", "04-28"),
            ("sants", "Sants", "03-31"),
        ):
            (tmp_path / f"{file}.yaml").write_text(MAP.format(name, file), encoding="utf-8")
            (tmp_path / f"{file}.csv").write_text(f"arrived\n2027-02-01 09:00:00\n2027-{last} 16:00:00\n")
        question = tmp_path / "question.yaml"
        question.write_text(f"scenario: Who?\njourney: all branches\noptions: {options}", encoding="utf-8")
        return split_question_by_branch(question)

    return asked


def test_staff_move_applies_only_to_named_branches(split_options):
    changes = "branches.León.staff.people.count: -1, branches.elche.staff.people.count: +1"
    asked = split_options(f"{{Today: {{}}, Move: {{set: {{{changes}}}}}}}")
    changes = {one.branch: one.document.data["options"]["Move"]["set"] for one in asked.branches}
    assert changes == {"León": {"staff.people.count": -1}, "Elche": {"staff.people.count": "+1"}}
    assert asked.branch_specific_options == ("Move",)
    assert all(one.is_named for one in asked.branches)


def test_change_without_a_branch_applies_to_all(split_options):
    asked = split_options(
        "{Today: {}, One more: {set: {hours.mon: 9-17}}, Elche: {remove: [branches.Elche.needs.cash]}}"
    )
    options = {one.branch: [*one.document.data["options"]] for one in asked.branches}
    both = ["Today", "One more"]
    assert options == {"León": both, "Elche": [*both, "Elche"], "Sants": both}
    assert [one.branch for one in asked.branches if one.is_named] == ["Elche"]


def test_branch_whose_records_end_early_is_closed(split_options):
    asked = split_options("{Today: {}, One more: {set: {hours.mon: 9-17}}}")
    assert {one.branch: str(one.closed_after) for one in asked.branches if one.closed_after} == {
        "Sants": "2027-03-31"
    }


def test_unknown_branch_is_rejected(split_options):
    with pytest.raises(
        InputError,
        match="no branch map in the scenario's folder has this name, found Leone, hint: did you mean León",
    ):
        split_options("{Today: {}, Move: {set: {branches.Leone.staff.people.count: -1}}}")
