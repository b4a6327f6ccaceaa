"""Tiny journey maps for the what-if page, and a server for the page."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Iterator
from pathlib import Path

from journeysim.explore import Explorer
from journeysim.explore.live import LivePage
from journeysim.pages.server import PageServer

TINY_MAP = """\
journey: Corner branch
currency: EUR
hours: {mon: 09:00-11:00}
segments: {regular: {share: 1, margin_per_year: 900, patience: {exponential: {mean: 12 min}}}}
needs: {cash: {share: 0.8, start: counter}, talk: {share: 0.1, start: desk}, card: {share: 0.1, start: kiosk}}
arrivals: {per_hour: 25}
staff:
  tellers: {count: 2, serves: [line], cost_per_hour: 20}
  advisers: {count: 1, serves: [desk line], cost_per_hour: 30}
  kiosks: {kind: machine, count: 1, serves: [kiosk line]}
queues: {line: {}, desk line: {}, kiosk line: {}}
touchpoints:
  counter: {stage: Transact, queue: line, service_time: {gamma: {mean: 4 min, cv: 0.7}}}
  desk: {stage: Advise, queue: desk line, service_time: {gamma: {mean: 8 min, cv: 0.5}}}
  kiosk: {stage: Transact, queue: kiosk line, service_time: {constant: 2 min}}
"""
"""A branch that opens for two hours a week, so that a simulated year is cheap."""

NO_MARKET_MAP = """\
journey: Workshop
hours: {mon: 09:00-11:00}
segments: {press: {share: 1}}
needs: {repair: {share: 1, start: bench}}
arrivals: {population: {count: 5, back_after: {exponential: {mean: 40 min}}}}
staff: {mechanics: {count: 1, serves: [line]}}
queues: {line: {}}
touchpoints: {bench: {stage: Repair, queue: line, service_time: {exponential: {mean: 10 min}}}}
"""
"""A map with a finite population, which cannot have a market."""

CASES_MAP = """\
journey: Permits
hours: {mon-fri: 09:00-10:00}
segments: {applicant: {share: 1}}
needs: {permit: {share: 1, start: apply}}
arrivals: {per_hour: 3}
outcomes: {granted: {kind: success}}
staff: {clerks: {count: 1, serves: [desk]}, checkers: {count: 2, serves: [files]}}
queues: {desk: {}, files: {}}
touchpoints:
  apply:
    stage: Apply
    queue: desk
    service_time: {constant: 2 min}
    next: [{to: interview, after: 10 working days, patience: {exponential: {mean: 60 days}}}]
  interview: {stage: Apply, queue: desk, service_time: {constant: 2 min}, next: [{to: check}]}
  check:
    stage: Check
    lane: back
    without_customer: true
    queue: files
    service_time: {constant: 35 min}
    next: [{to: leave, outcome: granted}]
"""
"""A journey of two visits, whose files are too much work for one checker."""


def create_explorer(folder: Path, text: str = TINY_MAP, **settings: int) -> Explorer:
    """Return an explorer with two replications of a map, which runs in this process."""
    file = folder / "map.yaml"
    file.write_text(text, encoding="utf-8")
    return Explorer(file, replications=2, jobs=1, **settings)


@contextlib.contextmanager
def serve(explorer: Explorer) -> Iterator[PageServer]:
    """Serve an explorer's what-if page on a free port while the block runs."""
    with PageServer(None, what_if=LivePage(lambda: explorer, "en")) as server:
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        yield server
        server.shutdown()
