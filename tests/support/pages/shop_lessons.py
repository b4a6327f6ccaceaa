"""The lessons that a small shop with a market generates."""

from __future__ import annotations

import pytest

import journeysim
from journeysim.running import caches
from journeysim.teach import LessonPage, load_lessons, town_screen, year_projection

SHOP = """\
scenario: Key cutting
journey:
  journey: Key cutting
  hours: {mon: 09:00-11:00}
  arrivals: 14 per hour
  patience: 15 min
  margin_per_year: 200
  touchpoints:
    bench: {served_by: cutters, service_time: 4 min}
market: {customers: 300, months: 2, warm_up_months: 1}
replications: 6
options:
  Today: {}
"""
FASTER = "  Faster: {set: {staff.cutters.time_factor: 0.5}}\n"
SLOWER = "  Slower: {set: {staff.cutters.time_factor: 1.3}}\n"


def name_town(_run, option):
    """Stand in for the film of a town, which is slow to draw."""
    return {"title": option, "lacks_font": False}


def teach(folder, options, language="en", film=name_town):
    """Return the page for some options, and the runs that it needed. The folder holds the cache too."""
    runs = []

    def run_year(scenario, _progress):
        runs.append(journeysim.run(scenario, jobs=1, steps=False, progress=None, reuse=False))
        return runs[-1]

    (folder / "shop.yaml").write_text(SHOP + options, encoding="utf-8")
    with pytest.MonkeyPatch.context() as patch:
        patch.delenv("JOURNEYSIM_NO_REUSE")
        patch.setenv("JOURNEYSIM_CACHE_DIR", str(folder / "cache"))
        patch.setattr(caches, "_MIN_FREE_BYTES", 0)
        patch.setattr(year_projection, "run_year", run_year)
        patch.setattr(town_screen, "build_town_data", film)
        return LessonPage(load_lessons(folder / "shop.yaml", language)).build_document(), runs
