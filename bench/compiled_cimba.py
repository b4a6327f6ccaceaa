"""Benchmark model B written for cimba, a C simulation engine whose models are compiled by Numba.

The model counts customers but does not record their steps. Run it in a separate process, as
``python -m bench.compiled_cimba DAYS``: Numba fails to compile it alongside journeysim's functions.
"""

import sys
import time

import cimba as cb
import numpy as np

from bench.models import load_model

# Numba reads these constants once, at compile time.
BANK = load_model("b")
UNTIL = np.array([until for until, _ in BANK.arrivals_until])
PER_MIN = np.array([per_min for _, per_min in BANK.arrivals_until])
PEAK_RATE = float(PER_MIN.max())
OPEN_MIN = float(BANK.open_for_min)
VIP_SHARE = BANK.share["vip"]
VIP_PATIENCE, PATIENCE = BANK.patience_mean_min["vip"], BANK.patience_mean_min["regular"]
GREETING, AT_KIOSK, AT_TELLER, ADVICE = (
    BANK.service_mean_min[name] for name in ("greeter", "kiosk", "teller", "adviser")
)
TO_KIOSK, TO_ADVISER = BANK.routing["greeter"]["kiosk"], BANK.routing["kiosk"]["adviser"]


class Customer(cb.Model):
    """A customer who visits the greeter, a kiosk or teller, and possibly an adviser, and can renege."""

    branch: cb.Ref["Branch"]  # noqa: UP037 -- cimba reads this before Branch exists
    priority: int
    patience: float

    @cb.process
    def visit(self) -> None:  # noqa: D102 -- cimba compiles the body
        bank = self.branch
        me = cb.this_process()
        me.priority_set(self.priority)
        me.timer_set(cb.random.exponential(self.patience), 7)
        if bank.greeters.acquire(1) != 0:
            return
        me.timers_clear()
        cb.hold(cb.random.exponential(GREETING))
        bank.greeters.release(1)
        me.timer_set(cb.random.exponential(self.patience), 7)
        if cb.random.uniform(0.0, 1.0) < TO_KIOSK:
            if bank.kiosks.acquire(1) != 0:
                return
            me.timers_clear()
            cb.hold(cb.random.exponential(AT_KIOSK))
            bank.kiosks.release(1)
        else:
            if bank.tellers.acquire(1) != 0:
                return
            me.timers_clear()
            cb.hold(cb.random.exponential(AT_TELLER))
            bank.tellers.release(1)
        if cb.random.uniform(0.0, 1.0) < TO_ADVISER:
            me.timer_set(cb.random.exponential(self.patience), 7)
            if bank.advisers.acquire(1) != 0:
                return
            me.timers_clear()
            cb.hold(cb.random.exponential(ADVICE))
            bank.advisers.release(1)
        bank.served += 1


class Branch(cb.Model):
    """The resources and the arrival process of the branch for one day."""

    greeters: cb.Resource = cb.Resource(capacity=BANK.servers["greeter"])
    kiosks: cb.Resource = cb.Resource(capacity=BANK.servers["kiosk"])
    tellers: cb.Resource = cb.Resource(capacity=BANK.servers["teller"])
    advisers: cb.Resource = cb.Resource(capacity=BANK.servers["adviser"])
    came: cb.Output[int]
    served: cb.Output[int]

    @cb.process
    def arrivals(self) -> None:  # noqa: D102
        while True:
            cb.hold(cb.random.exponential(1.0 / PEAK_RATE))
            now = cb.now()
            if now >= OPEN_MIN:
                return
            hour = 0
            while now >= UNTIL[hour]:
                hour += 1
            if cb.random.uniform(0.0, 1.0) * PEAK_RATE < PER_MIN[hour]:
                self.came += 1
                if cb.random.uniform(0.0, 1.0) < VIP_SHARE:
                    cb.spawn(Customer, branch=self, priority=2, patience=VIP_PATIENCE)
                else:
                    cb.spawn(Customer, branch=self, priority=1, patience=PATIENCE)


def measure_throughput(days: int) -> tuple[float, float]:
    """Return customers per CPU second on one core, excluding compilation, and the fraction served."""
    model = Branch()

    def run(seed: int) -> tuple[int, int]:
        window = cb.Window(warmup=0, duration=OPEN_MIN + 120)
        result = cb.Experiment(model, replications=days, window=window, seed=seed).run(workers=1)[model]
        return int(np.sum(result.came)), int(np.sum(result.served))

    run(1)
    start = time.process_time()
    came, served = run(2)
    return came / (time.process_time() - start), served / came


if __name__ == "__main__":
    print(*measure_throughput(int(sys.argv[1])))
