"""The six laws of changes, on random scenarios; `tests/support/changes/` states them.

CI runs one round of trials, in which each check meets each of its kinds of scenario.
`JOURNEYSIM_CHANGE_TRIALS` sets another number of trials, and `JOURNEYSIM_CHANGE_SEED` the seed. A trial
depends only on the seed and its name, so `-k` repeats it.
"""

import os
from itertools import cycle, islice, zip_longest

import pytest
from tests.support.changes import (
    law_1_edits,
    law_2_amounts,
    law_3_ways_in,
    law_4_order,
    law_5_survival,
    law_6_hints,
)
from tests.support.changes.trials import assume, run_trial

import journeysim

LAWS = (law_1_edits, law_2_amounts, law_3_ways_in, law_4_order, law_5_survival, law_6_hints)
SEED = int(os.environ.get("JOURNEYSIM_CHANGE_SEED", "0"))


def list_trials():
    """Yield the trials. The laws take turns, so that a part of a round covers all six."""
    by_law = (
        [(f"law{number}", check, kind) for check, kinds in law.CHECKS.items() for kind in kinds]
        for number, law in enumerate(LAWS, 1)
    )
    one_round = [each for turn in zip_longest(*by_law) for each in turn if each]
    count = int(os.environ.get("JOURNEYSIM_CHANGE_TRIALS", len(one_round)))
    for number, (law, check, kind) in enumerate(islice(cycle(one_round), count)):
        yield pytest.param(check, kind, f"{SEED}/{number}", id=f"{law}-{check.__name__}-{kind}-{number:04}")


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("changes")


@pytest.mark.slow
@pytest.mark.parametrize(("check", "kind", "seed"), list(list_trials()))
def test_law_holds(check, kind, seed, folder):
    run_trial(check, kind, seed, folder)


@pytest.mark.slow
@pytest.mark.parametrize("number", range(2))
@pytest.mark.parametrize("check", [next(iter(law.CHECKS)) for law in LAWS if law is not law_6_hints])
def test_law_holds_for_rules_after_setbacks(check, number, folder):
    run_trial(check, "returns", f"{SEED}/{check.__name__}/{number}", folder)


def test_a_check_that_tests_nothing_fails(folder):
    with pytest.raises(AssertionError, match="void"):
        run_trial(lambda trial: assume(False), "plain", SEED, folder)


@pytest.mark.parametrize("law", LAWS, ids=lambda law: law.__name__.rpartition(".")[2])
def test_refusing_every_change_violates_the_law(law, folder, monkeypatch):
    load = journeysim.load_scenario

    def refuse_changes(path, changes=()):
        if changes or any(f"\n{key}:" in path.read_text("utf-8") for key in ("options", "set", "add")):
            raise journeysim.InputError.at("set", "nothing may change")
        return load(path)

    monkeypatch.setattr(journeysim, "load_scenario", refuse_changes)
    with pytest.raises(journeysim.InputError, match="nothing may change"):
        run_trial(next(iter(law.CHECKS)), "plain", SEED, folder)
