"""A bank's folder in its first week, and branch names that cannot be file names."""

from __future__ import annotations

import ntpath

import polars as pl
import pytest
from tests.support.commands import journeysim
from tests.support.records.known_branch import tickets

from journeysim.calibration.maps.bank_folder import load_bank_settings
from journeysim.calibration.maps.map_paths import get_map_path
from journeysim.journey.load import load_journey

AWKWARD = [
    "Bank",
    "BANK ",
    "Behaviour",
    "journeysim columns",
    "CON",
    "nul",
    "Com1",
    "LPT²",
    "***",
    "支行" * 60,
]


def is_reserved_on_windows(name):
    return ntpath.isreserved(name)


@pytest.mark.parametrize("name", AWKWARD, ids=range(len(AWKWARD)))
def test_a_branch_map_is_never_one_of_the_programs_files(name, tmp_path):
    path = get_map_path(tmp_path, name)
    assert path.name.casefold() not in ("bank.yaml", "behaviour.yaml", "journeysim-columns.yaml", ".yaml")
    assert not is_reserved_on_windows(path.name)
    assert len(path.name.encode()) < 200
    assert path != get_map_path(tmp_path, path.stem)
    assert path != get_map_path(tmp_path, f"{name} 2")


def test_ordinary_names_and_existing_maps_keep_their_files(tmp_path):
    assert get_map_path(tmp_path, "Bank Street") == tmp_path / "bank-street.yaml"
    (tmp_path / "bank.yaml").write_text("# Fitted by journeysim from records:\ntouchpoints: {}\n")
    assert get_map_path(tmp_path, "Bank") == tmp_path / "bank.yaml"
    assert load_bank_settings(tmp_path).wages == {}


@pytest.mark.slow
def test_first_week_across_two_months_of_a_branch_called_bank(tmp_path):
    (tmp_path / "records").mkdir()
    (tmp_path / "bank.yaml").write_text("wages: {people: 20}\n", encoding="utf-8")
    times = pl.col("arrived", "started", "ended", "left") + pl.duration(days=28)
    week = tickets(5, 5, [(9, 2)]).select(times, "server", branch=pl.lit("Bank"))
    week.write_csv(tmp_path / "records" / "week.csv")
    done = journeysim("review", str(tmp_path))
    assert done.returncode == 0, done.stderr
    assert f"29 March to 2 April 2027: {week.height} customers visited" in " ".join(done.stdout.split())
    assert load_journey(tmp_path / "bank--branch.yaml").staff["people"].cost_per_hour == 20
    assert load_bank_settings(tmp_path).wages == {"people": 20}
