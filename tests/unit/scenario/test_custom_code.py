"""A run uses its custom code as it is at the start, is identified by it, and leaves it untouched."""

import importlib
import os
import pickle
import runpy
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

import journeysim
from journeysim.errors import InputWarning
from journeysim.running.parallel.processes import shared_workers
from journeysim.scenario.custom_code import format_rules_source, pickle_rules

KEPT = Path("tests/kept/3/custom-code").resolve()
SCENARIO = {
    "scenario": "Custom",
    "journey": {
        "journey": "Counter",
        "arrivals": "8 per day",
        "staff": {"tellers": 1},
        "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
    },
    "options": {"Today": {}},
}
IMPORTS = "import abc, collections, dataclasses, enum, functools, threading, journeysim, numpy as np\n"
RULE = """
class Rule(Base):
    def service_min(self, visit, touchpoint):
        return {}
"""


def define(setup, minutes):
    """Return the variables of a prompt at which a rule was typed."""
    variables = {"__name__": "__main__", "Base": journeysim.OwnRules}
    exec(IMPORTS + setup + RULE.format(minutes), variables)
    return variables


def run(rules, **arguments):
    return journeysim.run(SCENARIO, rules=rules, **{"days": 1, "replications": 1, "jobs": 1} | arguments)


def get_minutes(result):
    return round(result.visits["service_min"].mean(), 3)


@pytest.fixture
def own_module(tmp_path, monkeypatch):
    (tmp_path / "own_settings.py").write_text(
        "import threading\nLOCK = threading.Lock()\nM = 2\n"
        "def get(): return M\ndef load():\n    global LOADED\n    LOADED = M\nLOADED = None\n"
    )
    monkeypatch.syspath_prepend(tmp_path)
    yield importlib.import_module("own_settings")
    del sys.modules["own_settings"]


USES = {  # the definitions, an expression that gives 2, and a change after which it gives 4
    "global": ("M = 2", "M", "M = 4"),
    "nested": ("M = 2", "sum(M for _ in [0])", "M = 4"),
    "mutable": ("M = {'a': [2]}; M['self'] = M", "M['a'][0]", "M['a'][0] = 4"),
    "array": ("M = np.full(5000, 2)", "M[2500]", "M[2500] = 4"),
    "table": ("import polars; M = polars.DataFrame({'a': [2]})", "M.item()", "M *= 2"),
    "helper": ("def f(): return 2", "f()", "def f(): return 4"),
    "helpers in a list": ("M = 2; F = [lambda: M]", "F[0]()", "M = 4"),
    "closure": ("make = lambda m: lambda: m; f = make(2)", "f()", "f = make(4)"),
    "default": ("def f(m=2): return m", "f()", "def f(m=4): return m"),
    "keyword": ("def f(*, m=2): return m", "f()", "def f(*, m=4): return m"),
    "partial": ("f = functools.partial(max, 2)", "f(0)", "f = functools.partial(max, 4)"),
    "cache": ("M = 2\n@functools.cache\ndef f(): return M", "f()", "M = 4"),
    "class attribute": ("class Base(Base, abc.ABC): m = 2", "self.m", "Base.m = 4"),
    "instance attribute": ("class Base(Base): m = 2", "self.m", "rules.m = 4"),
    "base class": ("M = 2\nclass Base(Base): _f = staticmethod(lambda: M)", "self._f()", "M = 4"),
    "property": ("M = 2\nclass Base(Base): m = functools.cached_property(lambda _: M)", "self.m", "M = 4"),
    "dataclass": ("@dataclasses.dataclass(frozen=True)\nclass C: m: int\nc = C(2)", "c.m", "c = C(4)"),
    "named tuple": ("C = collections.namedtuple('C', 'm'); c = C(2)", "c.m", "c = C(4)"),
    "generic": ("from typing import *\nclass C(Generic[TypeVar('T')]): m = 2", "C.m", "C.m = 4"),
    "enum": ("class E(enum.Enum): A = 2; B = 4\ne = E.A", "e.value", "e = E.B"),
    "module": ("import own_settings as s", "s.M", "s.M = 4"),
    "module's state": ("import own_settings as s", "s.load() or s.LOADED", "s.M = 4"),
    "whole module": ("import own_settings as s; s.LOCK = 0", "getattr(s, 'M')", "s.M = 4"),
    "imported helper": ("import own_settings as s; f = s.get", "f()", "s.M = 4"),
}


@pytest.mark.slow
@pytest.mark.parametrize(("setup", "minutes", "change"), USES.values(), ids=USES)
@pytest.mark.usefixtures("own_module")
def test_whatever_a_rule_uses_is_identified_and_copied(setup, minutes, change):
    variables = define(setup, minutes)
    rules = variables["rules"] = variables["Rule"]()
    source, before = format_rules_source(rules), pickle_rules(rules)
    assert source == format_rules_source(rules) == format_rules_source(define(setup, minutes)["Rule"]())
    exec(change, variables)
    assert format_rules_source(rules) != source
    after = pickle.loads(pickle_rules(rules))
    assert [each.service_min(None, None) for each in (pickle.loads(before), after, rules)] == [2, 4, 4]


@pytest.mark.slow
def test_a_run_is_replayed_and_saved_with_the_values_that_it_had(tmp_path):
    (tmp_path / "notes.txt").touch()
    variables = define("M = 2", "M")
    first = run(variables["Rule"](), steps=False)
    variables["M"] = 4
    assert first.cases.height
    folder = first.save(tmp_path)
    assert "M = 2" in (folder / "files/own_rules.py").read_text()
    assert get_minutes(run(variables["Rule"](), out=tmp_path)) == 4


@pytest.mark.slow
def test_state_reaches_neither_the_user_nor_the_next_run():
    variables = define("CALLS = []", "CALLS.append(1) or len(CALLS)")
    rules = variables["Rule"]()
    assert len({get_minutes(run(rules)) for _ in range(3)}) == 1
    assert (variables["CALLS"], vars(rules)) == ([], {})


@pytest.mark.slow
def test_shared_workers_see_changes_and_return_the_users_exception(own_module):
    setup = "import own_settings as s\nclass Alarm(Exception): get = lambda _: s.M\ndef fail(): raise Alarm"
    variables = define(setup, "s.get() or fail()")
    method = variables["Alarm"].get
    with shared_workers(2):
        for own_module.M in (4, 6):
            assert get_minutes(run(variables["Rule"](), jobs=2, replications=2)) == own_module.M
        own_module.M = 0
        with pytest.raises(variables["Alarm"]):
            run(variables["Rule"](), jobs=2, replications=2)
    assert variables["Alarm"].get is method


@pytest.mark.slow
@pytest.mark.parametrize(
    ("setup", "minutes"),
    [
        ("LOCK = threading.Lock()", "LOCK and 2"),
        ("M = 2", "globals()['M']"),
        ("def f():\n    from own_settings import M\n    return M", "f()"),
    ],
)
@pytest.mark.usefixtures("own_module")
def test_what_cannot_be_identified_runs_without_reuse(setup, minutes, tmp_path):
    rules = define(setup, minutes)["Rule"]()
    first = run(rules, out=tmp_path)
    with pytest.warns(InputWarning, match="on one core"):
        second = run(rules, out=tmp_path, jobs=2, replications=2)
    assert first.folder != second.folder
    assert get_minutes(first) == get_minutes(second) == 2


@pytest.mark.slow
def test_variants_of_what_cannot_be_identified_open_again(tmp_path):
    rules = define("LOCK = threading.Lock()", "LOCK and 2")["Rule"]()
    saved = run({"own": rules}, variants={"usual": {}, "own": {}}, out=tmp_path)
    assert get_minutes(journeysim.open_run(saved.folder).runs["own"]) == 2


PROGRAM = f"""{IMPORTS}
from scipy.stats import uniform
NAMES, SPREAD = {{"counter", "desk", "door", "kiosk"}}, uniform()

class Service(journeysim.OwnRules):
    def service_min(self, visit, touchpoint):
        if touchpoint in NAMES and touchpoint not in {{"a", "b", "c"}}:
            return M * SPREAD.ppf(visit.luck("service"))

class Model(journeysim.MarketRules):
    def spread(self, month):
        told = month.first_hand()
        return told[month.uniform("listens", told.recipient, told.story) < M / 6]

class Monitor:
    def __call__(self, env, branch):
        yield env.timeout(1)
        branch.record("minutes", M)

run = functools.partial(journeysim.run, {SCENARIO}, replications=1, jobs=1, out="runs", progress=False)
market, runs = dict(customers=300, months=1, warm_up_months=1), []
for M in (2, 6):
    rule, process = run(rules=Service(), days=1), run(processes=[Monitor()], days=1)
    runs.append((rule, run(rules=Model(), market=market), process))
for rule, model, process in runs:
    print(rule.visits["service_min"].sum(), model.stories.height, process.records["value"].sum())
"""
IN_A_CELL = """from IPython import InteractiveShell
InteractiveShell.instance().run_cell(open("program.py").read()).raise_error()"""


@pytest.mark.slow
@pytest.mark.parametrize("arguments", [["program.py"], ["-c", IN_A_CELL]], ids=["script", "notebook"])
def test_a_loop_gives_new_results_which_the_next_start_finds(arguments, tmp_path):
    for seed in (1, 2):
        (tmp_path / "program.py").write_text("pass\n" * seed + PROGRAM)
        env = os.environ | {"PYTHONHASHSEED": str(seed), "IPYTHONDIR": str(tmp_path)}
        output = subprocess.check_output([sys.executable, *arguments], cwd=tmp_path, env=env, text=True)
        low, high = (map(float, line.split()) for line in output.splitlines())
        assert [first < second for first, second in zip(low, high, strict=True)] == [True] * 3
        sources = [path.read_text() for path in tmp_path.glob("runs/*/files/own_rules.py")]
        assert len(sources) == 6
    assert [each.count("def spread(") for each in sources].count(1) == 2


@pytest.mark.slow
def test_a_run_saved_by_1_0_0_opens_and_replays(tmp_path):
    code = runpy.run_path(str(KEPT / "program.py"))
    folder = shutil.copytree(next(KEPT.glob("custom-*")), tmp_path / "run")
    assert journeysim.open_run(folder).scenario.baseline_option.processes == ("monitor",)
    opened = journeysim.open_run(folder, rules=code["Fixed"](), processes=[code["monitor"]])
    assert opened.stories.height
    assert opened.cases.height
