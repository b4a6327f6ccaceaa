"""The methods with which a loaded map runs and draws itself.

They import higher layers when they are called, and ``pyproject.toml`` lists them as exceptions.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from matplotlib.figure import Figure

    from journeysim.answer.run_result import Run
    from journeysim.journey.schema.model import Journey


class JourneyShortcuts:
    """A mixin of `Journey` with shortcuts for functions that take a map."""

    def run(self: Any, **settings: Any) -> Run:
        """Simulate this map. The arguments, such as ``options`` and ``days``, are as in `journeysim.run`."""
        from journeysim.answer.finished_run import run

        return run(self, **settings)

    def draw(self: Any, run: Run | None = None, **settings: Any) -> Figure:
        """Draw this map, with the results of ``run`` if given. See `journeysim.report.draw_journey`."""
        from journeysim.report import draw_journey

        return draw_journey(self, run, **settings)

    def set(self: Any, path: str, value: object) -> Journey:
        """Return a copy of this map with one value changed, leaving this map unchanged. See `patched`."""
        changed: Journey = self.patched({path: value})
        return changed
