"""A run never mixes two holiday calendars."""

from __future__ import annotations

from datetime import date

import pytest

import journeysim
from journeysim.journey.calendar.public_holidays import is_public_holiday
from journeysim.running.storage import identity
from journeysim.scenario.resolved import compute_run_id


def load(**changes):
    journey = journeysim.load_journey("four-tellers").patched(changes)
    return journeysim.what_if(journey, {"Today": {}}, start_date="2027-02-01", days=5, replications=2)


def announce(monkeypatch, day):
    """Make a date a holiday, as an update of the ``holidays`` package would."""
    monkeypatch.setattr(
        identity, "is_public_holiday", lambda code, on: on == day or is_public_holiday(code, on)
    )


@pytest.mark.slow
def test_changed_calendar_starts_a_new_run_and_keeps_the_old_one(tmp_path, monkeypatch):
    old = journeysim.run(load(country="CN"), out=tmp_path, jobs=1)
    announce(monkeypatch, date(2027, 2, 2))
    with pytest.raises(journeysim.InputError, match=r"public holidays has changed.*scenario\.yaml"):
        journeysim.run(load(country="CN"), out=old.folder, replications=4, resume=True, jobs=1)
    assert journeysim.run(load(country="CN"), out=tmp_path, resume=True, jobs=1).folder != old.folder
    assert journeysim.open_run(old.folder).metrics.equals(old.metrics)


def test_holidays_far_from_the_simulated_dates_do_not_matter(monkeypatch):
    before = identity.identify_run(load(country="CN"))
    announce(monkeypatch, date(2027, 10, 12))
    assert identity.identify_run(load(country="CN")) == before


def test_id_without_a_country_is_that_of_the_scenario():
    scenario = load()
    assert identity.identify_run(scenario) == compute_run_id(scenario.settings, scenario.files)
