"""The random maps on which the two versions of visit scoring are compared."""

from typing import get_args

from journeysim.experience.perception import KANO_CATEGORIES
from journeysim.journey.schema.touchpoints import WaitingCondition
from tests.support.branch.conversations import make_random_map
from tests.support.branch.days import EVERYTHING, changed, make_journey
from tests.support.branch.queue_rules import add_queue_rules

SCORED_SEEDS = range(24)


def draw_scored_map(seed, choose):
    data = changed(EVERYTHING, {"hours.at_close": choose.choice(["serve", "leave"])})
    data = add_queue_rules(data, choose) if seed % 2 else data
    if seed >= 16:
        data = changed(make_random_map(choose), {"arrivals.per_hour": 60})
    return make_journey(data)


def with_random_roles(journey, random):
    """Change how each part of a map is scored, which does not affect the simulated steps."""
    choices = {
        "kano": [*KANO_CATEGORIES, "attractive"],
        "lane": ["front", "front", "front", "back"],
        "channel": ["branch", "branch", "web", "app"],
        "blame": [None, None, "staff", "product"],
        "moment_of_truth": [False, True],
        "meets_need": [None, None, None, False, True],
    }
    points = {
        name: point.model_copy(update={key: random.choice(values) for key, values in choices.items()})
        for name, point in journey.touchpoints.items()
    }
    segments = {
        name: segment.model_copy(update={"encounter_weight": random.uniform(0.3, 3)})
        for name, segment in journey.segments.items()
    }
    staff = {
        name: group.model_copy(update={"attentive_share": random.choice([None, 0.3])})
        for name, group in journey.staff.items()
    }
    queues = {
        name: queue.model_copy(
            update={"waiting_conditions": (*random.sample(get_args(WaitingCondition), 2),)}
        )
        for name, queue in journey.queues.items()
    }
    return journey.model_copy(
        update={"touchpoints": points, "segments": segments, "staff": staff, "queues": queues}
    )
