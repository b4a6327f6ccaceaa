"""The rules and the process with which version 1.1.0 saved the run in this folder."""

import journeysim

MINUTES = 3


class Fixed(journeysim.MarketRules):
    def service_min(self, visit, touchpoint):
        return MINUTES


def monitor(env, branch):
    yield env.timeout(MINUTES)
    branch.record("minutes", MINUTES)


if __name__ == "__main__":
    journey = {
        "journey": "Counter",
        "arrivals": "8 per day",
        "staff": {"tellers": 1},
        "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
    }
    scenario = {"scenario": "Custom", "journey": journey, "days": 2, "options": {"Today": {}}}
    journeysim.run(scenario, rules=Fixed(), processes=[monitor], replications=2, jobs=1, steps=False, out=".")
