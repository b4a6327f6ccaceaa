"""Where customers leave unserved, and which of them the journey drawing follows."""

from __future__ import annotations

import numpy as np
import polars as pl
import pytest
from tests.conftest import ROOT
from tests.support.branch.days import BUSY, changed, make_journey, one_queue
from tests.support.pages import report_runs

from journeysim.answer.finished_run import Run, run
from journeysim.branch import OwnRules, find_deciding_steps
from journeysim.journey import Journey, load_journey
from journeysim.report.drawing import build_drawing_content
from journeysim.report.drawing.layout import lay_out_drawing
from journeysim.report.drawing.planned import compute_planned_flows, count_unserved_by_touchpoint
from journeysim.report.drawing.shapes import Icon, IconKind, Polyline, StrokeKind, TextBlock

UNSERVED = ("balked", "reneged", "rejected", "closed")
IMPATIENT = {"segments.all.patience": {"exponential": {"mean": "4 min"}}}


def last_steps(steps: pl.DataFrame) -> pl.DataFrame:
    """Return the deciding step of each visit that ended unserved."""
    served = (steps["outcome"] == "served").to_numpy()
    deciding = find_deciding_steps(steps["step"].to_numpy(), steps["queue"].is_not_null().to_numpy(), served)
    return steps[deciding].filter(pl.col("outcome").is_in(UNSERVED))


def unserved(found: Run, journey: Journey) -> dict[str, list[float]]:
    counts = count_unserved_by_touchpoint(found, "Today", journey, compute_planned_flows(journey)[1])
    return {name: by_replication.tolist() for name, by_replication in counts.items()}


def test_unserved_customers_are_counted_at_the_right_touchpoint():
    journey = make_journey(BUSY)
    found = run(journey, replications=2, jobs=1)
    counts = unserved(found, journey)
    assert counts["counter"][0] > counts["machine"][0] > counts["form"][0] == 0
    for replication in range(2):
        steps = found.steps.filter(pl.col("replication") == replication)
        ended = dict(last_steps(steps).group_by("touchpoint").len().iter_rows())
        visits = steps["visit_id"].n_unique()
        for name, by_replication in counts.items():
            assert by_replication[replication] == pytest.approx(100 * ended.get(name, 0) / visits)


def test_visit_without_a_score_is_not_followed():
    """Customers do not experience back-office waits, so these steps have no score."""
    unseen = {"touchpoints.counter.lane": "back", "queues.line.capacity": 0, "staff.tellers.count": 1}
    journey = make_journey(changed(one_queue(), unseen))
    found = run(journey, replications=1, jobs=1)
    assert found.steps.filter(pl.col("outcome") == "rejected").height > 0
    content = build_drawing_content(journey, found)
    assert content.lost_visit is None
    assert lay_out_drawing(content).shapes


def test_reneging_customer_served_elsewhere_is_not_lost():
    """Of those who renege at the counter, 3 in 8 pass a notice and are served at a machine."""
    notice = {"stage": "T", "service": {"constant": "5 s"}, "next": [{"to": {"machine": 0.5, "leave": 0.5}}]}
    machine = {"stage": "T", "queue": "machine_line", "service": {"constant": "10 s"}}
    data = changed(
        one_queue(),
        {
            **IMPATIENT,
            "touchpoints.counter.if_reneged": {"notice": 0.75, "leave": 0.25},
            "touchpoints.notice": notice,
            "touchpoints.machine": machine,
            "queues.machine_line": {"patience": "none"},
            "staff.machines": {"count": 9, "kind": "machine", "serves": ["machine_line"]},
        },
    )
    journey = make_journey(data)
    found = run(journey, replications=4, jobs=1)
    counts = unserved(found, journey)
    lost = last_steps(found.steps)
    assert set(lost["touchpoint"]) == {"counter"}
    assert counts["machine"] == [0.0] * 4
    share = 100 * lost.height / found.visits.height
    assert sum(counts["counter"]) / 4 == pytest.approx(share, rel=0.1)


@pytest.mark.parametrize(
    ("outcome", "changes", "ending"),
    [
        ("reneged", IMPATIENT, "abandoned after"),
        ("balked", {"queues.line.balk": {"at_length": 2}}, "did not join the queue"),
        ("rejected", {"queues.line.tickets_per_day": 20}, "was turned away"),
        ("closed", {"hours.at_close": "leave"}, "was sent home at closing"),
    ],
)
def test_followed_visit_comes_from_the_run(outcome, changes, ending):
    journey = make_journey(changed(one_queue(arrivals__per_hour=45), changes))
    found = run(journey, replications=3, jobs=1)
    visit = build_drawing_content(journey, found).lost_visit
    assert visit is not None
    assert (visit.touchpoint, visit.outcome) == ("counter", outcome)
    lost = last_steps(found.steps)
    first = lost.filter(pl.col("replication") == lost["replication"].min())
    assert visit.similar_visits == first.height
    waits = sorted((first["ended_min"] - first["joined_min"]).to_list())
    assert visit.wait_min == waits[(len(waits) - 1) // 2]
    (its_score,) = visit.scores.values()
    same = first.filter(pl.col("date") == visit.day, pl.col("joined_min") == visit.arrival_min)
    assert its_score in same["score"].to_list()
    shapes = lay_out_drawing(build_drawing_content(journey, found)).shapes
    words = " ".join(line for shape in shapes if isinstance(shape, TextBlock) for line in shape.lines)
    assert words.count(ending) == 2


def test_run_without_steps_follows_the_same_customer():
    journey = make_journey(BUSY)
    kept, lean = (run(journey, replications=2, jobs=1, steps=steps) for steps in (True, False))
    visit = build_drawing_content(journey, lean).lost_visit
    assert visit is not None
    assert visit == build_drawing_content(journey, kept).lost_visit
    of_visit = kept.steps.filter(
        pl.col("replication") == 0, pl.col("date") == visit.day, pl.col("joined_min") == visit.arrival_min
    )
    assert of_visit["touchpoint"].to_list() == ["door"]


class NobodyWaits(OwnRules):
    """Custom rules under which every customer reneges after one second."""

    def patience_min(self, visit, queue):
        return 1 / 60


def test_custom_rules_need_saved_steps_to_follow_a_visit():
    journey = make_journey(BUSY)
    kept, lean = (
        run(journey, replications=1, jobs=1, steps=steps, rules=NobodyWaits()) for steps in (True, False)
    )
    visit = build_drawing_content(journey, kept).lost_visit
    assert visit is not None
    assert visit.wait_min == pytest.approx(1 / 60, rel=1e-4)
    without = build_drawing_content(journey, lean)
    assert without.lost_visit is None
    assert "leave unserved" in without.notes[0]


@pytest.mark.slow
def test_market_run_has_a_followed_visit(tmp_path):
    found = report_runs.market_run(tmp_path)
    journey = found.scenario.baseline_option.journey
    visit = build_drawing_content(journey, found).lost_visit
    assert visit is not None
    assert visit.days == 20


def test_lost_visit_curve_joins_its_faces_below_the_mean():
    journey = make_journey(BUSY)
    content = build_drawing_content(journey, run(journey, replications=2, jobs=1, steps=False))
    assert content.lost_visit is not None
    assert content.worst == content.lost_visit.touchpoint == "counter"
    shapes = lay_out_drawing(content).shapes
    faces = [shape for shape in shapes if isinstance(shape, Icon) and shape.sign is IconKind.LOST_FACE]
    assert [face.mood for face in faces] == list(content.lost_visit.scores.values())
    middles = [(face.box.middle, face.box.y + face.box.height / 2) for face in faces]
    curve, leader = (
        next(shape for shape in shapes if isinstance(shape, Polyline) and shape.stroke is stroke)
        for stroke in (StrokeKind.LOST, StrokeKind.LEADER)
    )
    assert np.array(curve.points) == pytest.approx(np.array(middles))
    means = [shape for shape in shapes if isinstance(shape, Icon) and shape.sign is IconKind.FACE]
    at_end = min(means, key=lambda face: abs(face.box.x - faces[-1].box.x))
    assert at_end.mood > faces[-1].mood
    assert at_end.box.bottom < faces[-1].box.y
    # The worst-point flag points to the customer who was lost there.
    assert leader.points[-1] == pytest.approx(middles[-1])


def test_worst_point_ranks_losses_before_scores():
    journey = load_journey(ROOT / "journeys" / "city-branch.yaml")
    found = run(journey, replications=4, jobs=1, steps=False)
    content = build_drawing_content(journey, found)
    counts = {name: sum(values) / 4 for name, values in unserved(found, journey).items()}
    assert content.worst == max(counts, key=counts.__getitem__) == "counter"
    scores = {card.name: card.simulated.score.mean for card in content.cards if card.simulated}
    assert min(scores, key=scores.__getitem__) == "kiosk"
    assert f"{counts['counter']:.1f} in 100 customers leave unserved" in content.notes[0]


def test_lowest_score_is_the_worst_point_without_losses():
    patient = {f"queues.{name}": {"patience": "none"} for name in BUSY["queues"]}
    journey = make_journey(changed(BUSY, patient))
    found = run(journey, replications=2, jobs=1, steps=False)
    content = build_drawing_content(journey, found)
    assert not any(map(any, unserved(found, journey).values()))
    assert content.lost_visit is None
    scores = {card.name: card.simulated.score.mean for card in content.cards if card.simulated}
    assert content.worst == min(scores, key=scores.__getitem__)
    assert "mean score" in content.notes[0]


def test_only_three_most_visited_moments_of_truth_are_starred():
    every = {f"touchpoints.{name}.moment_of_truth": True for name in BUSY["touchpoints"]}
    journey = make_journey(changed(BUSY, every))
    planned = build_drawing_content(journey, None)
    expected = sorted(planned.cards, key=lambda card: -card.planned.per_hundred)
    assert {card.name for card in planned.cards if card.has_star} == {card.name for card in expected[:3]}
    after = build_drawing_content(journey, run(journey, replications=2, jobs=1, steps=False))
    visits = [card.simulated.per_hundred for card in after.cards if card.simulated and card.has_star]
    others = [card.simulated.per_hundred for card in after.cards if card.simulated and not card.has_star]
    assert len(visits) == 3
    assert min(visits) > max(others)
    stars = [shape for shape in lay_out_drawing(after).shapes if isinstance(shape, Icon)]
    # The fourth star is in the legend.
    assert [star.sign for star in stars].count(IconKind.MOMENT_OF_TRUTH) == 4
