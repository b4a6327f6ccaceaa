"""One random trial of a law: its scenario, the ways to load it, and the verdict.

A *check* is a function of a `Trial` that raises if its law is violated. A refusal is a violation too,
unless the check expects it. A draw that tests nothing is void, and is replaced rather than counted.
"""

import json
import random
from dataclasses import dataclass, replace
from functools import cached_property

import journeysim
from tests.support.changes.by_hand import SETBACKS, edit, format_file, locate, mean_min
from tests.support.changes.keys import list_keys
from tests.support.changes.models import UNCHECKED, list_differences, tabulate
from tests.support.changes.scenarios import draw_scenario
from tests.support.changes.values import draw_relative_change

MAX_DRAWS = 200
_OWN_SECTIONS = {
    "special": {"next", "outcomes"},
    "returns": {*SETBACKS},
    "appointments": {"appointments"},
    "programmes": {"programmes"},
}


class Void(Exception):
    """The draw tests nothing, as when the edit by hand is invalid too."""


def assume(condition):
    if not condition:
        raise Void


def run_trial(check, kind, seed, folder):
    """Run a check on the first draw that is not void. A failure shows the files that it loaded."""
    for draw in range(MAX_DRAWS):
        trial = Trial(random.Random(f"{seed}/{draw}"), kind, folder)
        try:
            return check(trial)
        except Void:
            continue
        except Exception as error:
            error.add_note("\n".join(trial.history))
            raise
    raise AssertionError(f"all {MAX_DRAWS} draws were void")


def assert_same(found, meant, subject="the model"):
    wrong = [f"{loc} is {found.get(loc)}, not {meant.get(loc)}" for loc in list_differences(found, meant)]
    assert not wrong, f"in {subject}, {'; '.join(wrong[:3])}"


@dataclass
class Loaded:
    """A scenario, whose last option is the one under test."""

    scenario: journeysim.Scenario

    @cached_property
    def model(self):
        return tabulate(self.scenario.options[-1])

    @property
    def journey(self):
        return self.scenario.options[-1].journey

    def find_warnings(self, *words):
        return [each for each in self.scenario.warnings if all(word in str(each) for word in words)]


class Trial:
    def __init__(self, rng, kind, folder):
        self.rng, self.kind, self.folder = rng, kind, folder
        self.file = draw_scenario(rng, kind, folder)
        self.history = []

    @cached_property
    def base(self):
        return self.load()

    @cached_property
    def keys(self):
        return list_keys(self.file, self.base.scenario.behaviour.data, self.base.model)

    def start_with(self, path, value):
        """Write a value into the scenario, before anything is loaded."""
        self.file = edit(self.file, locate(path), value)

    def pick(self, suits=lambda key: True):
        """Pick a key, favouring written ones, as people do, and those that mark this kind of scenario."""
        keys = [key for key in self.keys if suits(key)]
        assume(keys)
        if self.rng.random() < 0.7:
            keys = [key for key in keys if _OWN_SECTIONS.get(self.kind, set()) & {*key.loc}] or keys
        weights = [8 if key.is_written and key.loc[0] != "behaviour" else 1 for key in keys]
        [key] = self.rng.choices(keys, weights)
        if key.loc[-2] == "next" and self.rng.random() < 0.5:  # a single route can be named too
            return replace(key, path=key.path.replace(".next.", ".next.signing."))
        return key

    def draw_relative(self, key):
        assume(not key.varies and key.loc[-1] != "lateness")  # these have checks of their own
        return draw_relative_change(self.rng, key)

    def write(self, file, name="scenario.yaml"):
        text = format_file(file)
        self.history.append(f"# {name}\n{text}")
        (self.folder / name).write_text(text, "utf-8")
        return self.folder / name

    def load(self, file=None, changes=(), **sections):
        path = self.write((file or self.file) | sections)
        self.history += [f"# with the changes {changes}"] if changes else []
        loaded = Loaded(journeysim.load_scenario(path, changes=changes))
        assert not loaded.find_warnings("+="), "a warning shows an internal marker"
        return loaded

    def load_option(self, option, file=None, **sections):
        return self.load(file, options={"Today": {}, "X": option}, **sections)

    def apply(self, change):
        """Load a change in an option or, where options must agree, as a shared one."""
        if not change.key.suits_option:
            return self.load(**change.section)
        is_bare = change.verb == "set" and self.rng.random() < 0.5
        return self.load_option(change.line if is_bare else change.section)

    def load_if_valid(self, file):
        """Return the model of a file that has no changes, or None if it is invalid."""
        try:
            return self.load(file).model
        except journeysim.InputError:
            return None

    def edit_by_hand(self, *changes):
        """Return the model with the meant values written into the file, or None if there is no such model."""
        file, special = self.file, {}
        for change in changes:
            loc, value = change.key.loc, change.meant
            if value is None:
                return None
            if loc[-1] == "after" and "-" in value[1:] and value != change.typed:
                # Nobody could write a scaled range of whole days by hand, so it is judged by its mean.
                place = (*loc[:4], loc[4] if isinstance(loc[4], int) else 0, "after")
                special |= {(*place, "days"): mean_min(value) / 1440, (*place, "variance"): UNCHECKED}
                value = change.key.old
            if loc[0] == "behaviour":
                file = {"behaviour": self.base.scenario.behaviour.data} | file
                if value == change.key.old:  # a change marks it as known, but an unedited copy does not
                    special |= {("behaviour", "known", number): UNCHECKED for number in range(len(changes))}
            file = edit(file, loc, value)
        if "behaviour" in file:  # its texts need quotes
            (self.folder / "behaviour.yaml").write_text(json.dumps(file["behaviour"]), "utf-8")
            file["behaviour"] = "behaviour.yaml"
        model = self.load_if_valid(file)
        return model and model | special

    def expect(self, *changes):
        """Return the model of the edits by hand, which have to be valid for the draw to count."""
        assume(model := self.edit_by_hand(*changes))
        return model

    def assert_refused(self, change):
        try:
            self.apply(change)
        except journeysim.InputError as error:
            message = str(error)
        else:
            raise AssertionError(f"{change.section} loads, although it has no valid meaning")
        assert "+=" not in message, "an error shows an internal marker"

    def assert_as_by_hand(self, change):
        """Compare a change with its edit by hand. A right refusal does not count as a trial."""
        if (meant := self.edit_by_hand(change)) is None:
            self.assert_refused(change)
            raise Void
        assert_same(self.apply(change).model, meant, change.section)
