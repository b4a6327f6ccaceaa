"""The rules and the process with which version 1.0.0 saved the run in this folder."""

import journeysim

MINUTES = 4


class Fixed(journeysim.MarketRules):
    def service_min(self, visit, touchpoint):
        return MINUTES

    def spread(self, month):
        return month.first_hand()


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
    market = {"customers": 300, "months": 1, "warm_up_months": 1}
    scenario = {"scenario": "Custom", "journey": journey, "market": market, "options": {"Today": {}}}
    journeysim.run(scenario, rules=Fixed(), processes=[monitor], replications=1, jobs=1, steps=False, out=".")
