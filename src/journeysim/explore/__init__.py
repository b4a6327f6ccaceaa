"""``journeysim explore`` and `Explorer`: one what-if at a time, on replications that stay warmed up.

- ``explorer``: the public `Explorer`, and ``results``: the figures that it returns.
- ``sliders``: the settings that a journey map offers, among them its ``delays``.
- ``scenarios``: the scenario for each what-if.
- ``evaluation``: the stages of one what-if, which start with a ``preview`` of the branch alone.
- ``replications``: the warmed-up replications of a market, which ``pool`` distributes over ``workers``
  within the limits in ``memory``.
- ``estimates``: figures from the replications that have finished, and ``steps``: those of each step.
- ``town``: stories among neighbours.

These modules return only names and numbers, which the what-if page draws and words:

- ``document`` and ``page/``: the page's data, and its HTML, CSS and JavaScript.
- ``live``: the page whose results are simulated while the user moves the sliders.
- ``offline``: the page as one file with stored results.
"""

from __future__ import annotations

from journeysim.explore.explorer import Explorer

__all__ = ["Explorer"]
