"""Law 3: all ways of making a change agree, and a saved run reloads as what was simulated."""

import tempfile
from dataclasses import replace

import journeysim
from journeysim.scenario.loading.revisions import apply_arguments
from journeysim.scenario.options.sweeps import parse_grid

# These have no public form that stops short of simulating.
from journeysim.scenario.resolved import format_saved_scenario
from tests.support.changes.by_hand import format_value
from tests.support.changes.models import tabulate
from tests.support.changes.scenarios import KINDS
from tests.support.changes.trials import Loaded, assert_same, assume
from tests.support.changes.values import draw_new_value


def any_change(trial):
    key = trial.pick()
    _assert_ways_agree(
        trial, draw_new_value(trial.rng, key) if trial.rng.random() < 0.25 else trial.draw_relative(key)
    )


def signed_duration(trial):
    change = trial.draw_relative(trial.pick(lambda key: key.is_time and key.is_written))
    assume("%" not in change.typed)
    _assert_ways_agree(trial, change)


def _assert_ways_agree(trial, change):
    meant = trial.expect(change)
    for way, scenario in _load_each_way(trial, change):
        assert_same(Loaded(scenario).model, meant, f"{way} with {change.section}")


def _load_each_way(trial, change):
    key, section = change.key, change.section
    yield "the scenario", (shared := trial.load(**section).scenario)
    if trial.kind != "fitted":  # only a run saves the data files too
        saved = trial.folder / "saved.yaml"
        saved.write_text(format_saved_scenario(shared.settings), "utf-8")
        yield "the saved scenario", journeysim.load_scenario(saved)
    yield "a variant", trial.load(variants={"A": {}, "B": section}).scenario.variants[1].scenario
    parent = trial.write(trial.file | section, "parent.yaml")
    yield "extends", trial.load({"scenario": "Heir", "extends": parent.name}).scenario

    plan = trial.write(trial.file["journey"], "map.yaml")
    settings = {name: each for name, each in trial.file.items() if name in ("days", "market")}
    if key.suits_option:
        yield "an option", trial.apply(change).scenario
        yield "what_if", journeysim.what_if(plan, {"Today": {}, "X": section}, **settings)
    if change.verb == "add":  # the other ways have no `add`
        return

    flag = f"{key.path}={format_value(change.typed)}"
    yield "--set", trial.load(changes=[flag]).scenario
    yield "Scenario.patched", trial.base.scenario.patched(change.line)
    if key.suits_option:
        yield "a grid", trial.load(grid={key.path: [change.typed]}).scenario
        yield "--grid", apply_arguments(trial.base.scenario, None, {"grid": parse_grid([flag])})
    if key.loc[0] == "journey":
        yield (
            "Journey.patched",
            journeysim.what_if(journeysim.load_journey(plan).patched(change.line), **settings),
        )


def saved_run(trial):
    """One key is changed three times: by `set`, by `--set` and in an option."""
    key = trial.pick(lambda key: key.is_written and key.loc[0] == "journey")
    first = trial.rng.choice([draw_new_value(trial.rng, key), trial.draw_relative(key)])
    assume(key.loc[-1] != "after" or "-" not in first.meant)  # a range is scaled by hand only once
    second = trial.draw_relative(replace(key, old=first.meant))
    third = trial.draw_relative(replace(key, old=second.meant))
    assume(second.verb == "set")
    _, *meant = (trial.expect(change) for change in (first, second, third))
    loaded = trial.load_option(third.section, changes=[f"{key.path}={second.typed}"], **first.section)
    with tempfile.TemporaryDirectory(dir=trial.folder) as out:
        run = journeysim.run(loaded.scenario, replications=2, jobs=1, out=out)
        for name, each in {"the run": run, "the reopened run": journeysim.open_run(run.folder)}.items():
            for option, model in zip(each.scenario.options, meant, strict=True):
                assert_same(tabulate(option), model, f"{option.name} of {name}")


CHECKS = {
    any_change: (*KINDS, "plain"),
    signed_duration: ("plain", "delays"),
    saved_run: ("plain", "appointments", "fitted"),
}
