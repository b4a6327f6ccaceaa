"""Where nobody waits, the work that `journey/expected/` computes is the work that both engines simulate."""

import ast
import random
from pathlib import Path

import numpy as np
import pytest
from tests.support.branch.days import MONDAY, make_journey

import journeysim
from journeysim.branch.cases.follow_ups import PendingContacts
from journeysim.branch.model.day_plan import list_open_days
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.branch.simulate import simulate_batches
from journeysim.journey.expected.workload import compute_arrival_mix, compute_work_by_touchpoint
from journeysim.journey.schema.touchpoints import RESEARCH_KEYS, Touchpoint
from journeysim.utils.units import TICKS_PER_MINUTE

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")]

SEEDS = range(12)
REPLICATIONS = 40
CASES = 400  # in an average week
DAYS = 5  # cases begin only on the first day, and have ended by the last
STANDARD_ERRORS = 5

KEYS_WITHOUT_WORK = {
    *RESEARCH_KEYS,
    *("stage", "action", "feeling", "channel", "cost", "kano", "blame", "moment_of_truth", "outcome"),
    *("queue", "patience", "if_balked", "if_abandoned", "if_rejected", "starting_backlog", "meets_need"),
}
"""The keys of a touchpoint that change no case's work if there are always enough staff."""
ONLY_IN_VISITS = {"same_server"}
ONLY_ON_FILES = {"without_customer", "in_parallel"}

WRITTEN_TIME_READERS = {
    "journey/schema/touchpoints.py",  # the accessor itself
    # These show, compare or rescale the distribution as it is written.
    "answer/decision/findings/unfelt_times.py",
    "branch/measured_numbers.py",
    "cli/texts/step_lines.py",
    "explore/delays.py",
    "journey/schema/recorded_days.py",
    "review/realised_effects.py",
    # These hand it to the engines.
    "branch/engines/native.py",
    "branch/model/plan.py",
    "branch/sampling/draws.py",
    "journey/checks/skipped_limits.py",
    # These read the field of the same name in a fit to a log.
    "calibration/estimation/fit.py",
    "calibration/maps/fitted_map.py",
    "calibration/validation/displays.py",
}


def draw_duration(luck):
    def draw_plain():
        mean = f"{luck.randint(2, 12)} min"
        spread = luck.choice([{"exponential": {"mean": mean}}, {"lognormal": {"mean": mean, "cv": 0.5}}])
        return luck.choice([mean, {"constant": mean}, spread])

    mixture = [{"share": 0.7, "of": draw_plain()}, {"share": 0.3, "of": draw_plain()}]
    by_need = {"loan": draw_plain(), "card": draw_plain()}
    by_segment = {"young": draw_plain(), "old": draw_plain()}
    return luck.choice([draw_plain(), {"mixture": mixture}, {"by_need": by_need}, {"by_segment": by_segment}])


def draw_step(luck, name, onward):
    """Return a step of a visit or of work on a file, which has a staff group of its own."""
    step = {"served_by": name, "service_time": draw_duration(luck), "next": [onward]}
    if luck.random() < 0.4:
        step["wrap_up"] = draw_duration(luck)
    if luck.random() < 0.4:
        step |= {"failure_rate": 0.2, "if_failed": luck.choice([name, "leave"])}
    if luck.random() < 0.4:
        when = luck.choice([{"segment": "old"}, {"need": "loan"}])
        again = {"to": name, "probability": 0.25, "when": when} | luck.choice([{}, {"after": "20 min"}])
        step["next"].insert(0, again)
    return step


def draw_calm_map(seed):
    """Return a map of two visits with work on a file between them, and with staff to spare."""
    luck = random.Random(seed)
    file = {"lane": "back", "without_customer": True}
    steps = {
        "talk": draw_step(luck, "talk", {"to": "advise"}),
        "advise": draw_step(luck, "advise", {"to": "check"}),
        "check": draw_step(luck, "check", {"to": "decide"}) | file,
        "decide": draw_step(luck, "decide", {"to": "sign", "after": luck.choice(["1 h", "1 day"])}) | file,
        "sign": draw_step(luck, "sign", {"to": "leave", "outcome": "signed"}),
    }
    if luck.random() < 0.5:
        steps["check"]["in_parallel"] = ["value"]
        steps["value"] = draw_step(luck, "value", {"to": "leave"}) | file | {"if_failed": "value"}
    if luck.random() < 0.3:
        steps["advise"] |= {"served_by": "talk", "same_server": True}
    elif luck.random() < 0.5:
        steps["talk"]["next"] = [{"to": "approve", "probability": 0.5, "keep_server": True}, {"to": "advise"}]
        steps["approve"] = draw_step(luck, "approve", {"to": "advise"}) | {"lane": "back"}
    return {
        "journey": f"Calm {seed}",
        "hours": {"mon-fri": "08:00-18:00"},
        # A factor of 0 would close the branch.
        "arrivals": {"per_hour": {"08:00": CASES / 4, "12:00": 0}, "day_factor": {"tue-fri": 1e-6}},
        "segments": {"young": {"share": 0.7}, "old": {"share": 0.3}},
        "needs": {"loan": {"share": 0.6, "start": "talk"}, "card": {"share": 0.4, "start": "advise"}},
        "staff": {step["served_by"]: {"count": 500} for step in steps.values()},
        "outcomes": {"signed": {"kind": "success"}},
        "touchpoints": steps,
    }


def compute_expected_min(journey):
    """Return each staff group's expected minutes of work in an average week."""
    minutes = dict.fromkeys(journey.staff, 0.0)
    for name, per_case in compute_work_by_touchpoint(journey, compute_arrival_mix(journey)).items():
        (group,) = journey.groups_serving(journey.lines_of(journey.touchpoints[name]))
        minutes[group] += CASES * per_case
    return np.array(list(minutes.values()))


def simulate_work_min(journey, replication, engine):
    """Return each staff group's minutes of work on visits and files in one week."""
    days = list_open_days(journey, MONDAY, DAYS)
    streams = RandomStreams(7, replication)
    ticks = np.zeros(len(journey.staff), dtype=np.int64)
    for batch in simulate_batches(journey, days, streams, engine=engine, pending=PendingContacts(days)):
        np.add.at(ticks, batch.steps.group, batch.steps.compute_work_ticks())
        for day in batch.followed.away:
            ticks += day.busy
    return ticks / TICKS_PER_MINUTE


@pytest.mark.parametrize("seed", SEEDS)
def test_expected_and_simulated_work_agree(seed):
    journey = make_journey(draw_calm_map(seed))
    weeks = np.array([simulate_work_min(journey, number, "compiled") for number in range(REPLICATIONS)])
    margins = STANDARD_ERRORS * weeks.std(axis=0, ddof=1) / np.sqrt(REPLICATIONS)
    by_group = zip(journey.staff, compute_expected_min(journey), weeks.mean(axis=0), margins, strict=True)
    wrong = {
        group: f"{expected:.0f} min expected, {simulated:.0f} ± {margin:.0f} simulated"
        for group, expected, simulated, margin in by_group
        if abs(simulated - expected) > margin
    }
    assert not wrong, "journey/expected/, the engines and the case schedulers must all know each key"
    assert simulate_work_min(journey, 0, "simpy").tolist() == weeks[0].tolist(), "the engines differ"


def test_the_maps_set_every_key_that_can_change_the_work():
    steps = [step for seed in SEEDS for step in draw_calm_map(seed)["touchpoints"].values()]
    in_visits = {key for step in steps if "without_customer" not in step for key in step}
    on_files = {key for step in steps if "without_customer" in step for key in step}
    keys = Touchpoint.model_fields.keys() - KEYS_WITHOUT_WORK
    missing = (keys - ONLY_ON_FILES - in_visits) | (keys - ONLY_IN_VISITS - on_files)
    assert not missing, "set these in draw_step, or list them in KEYS_WITHOUT_WORK"


def test_expected_times_are_read_only_through_the_accessor():
    source = Path(journeysim.__file__).parent
    readers = set()
    for file in source.rglob("*.py"):
        name = file.relative_to(source).as_posix()
        text = file.read_text(encoding="utf-8")
        if ".service_time.mean_min" in text:
            assert name == "journey/schema/touchpoints.py", "call Touchpoint.estimate_service_min"
        nodes = ast.walk(ast.parse(text)) if ".service_time" in text else ()
        if any(isinstance(node, ast.Attribute) and node.attr == "service_time" for node in nodes):
            readers.add(name)
    assert not readers - WRITTEN_TIME_READERS, "call Touchpoint.estimate_service_min"
