"""The animation of a journey: simulated customers and staff, on the columns that ``draw --slide`` shows.

- ``people``: the cases of the run's record as stays in the picture's columns, packed for the page.
- ``sample``: the choice of a day or period that agrees with the run's averages.
- ``staff``: where the desks are, who is on duty on a single day, and whom they serve.
- ``scene``: the headings and floors as SVG, with its geometry.
- ``ending``: the town with which a run with a market ends.
- ``document`` and ``page/``: the page's data and controls. Lessons share its scripts, and it draws
  people and desks with theirs.
"""

from journeysim.animation.document import animate, build_animation, check_names

__all__ = ["animate", "build_animation", "check_names"]
