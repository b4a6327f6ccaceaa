"""The animation of a journey: simulated customers who move along the picture that ``draw --slide`` shows.

- ``people``: the cases of the run's record as stays in the picture's columns, packed for the page.
- ``sample``: the choice of a day or period that agrees with the run's averages.
- ``staff``: who is on duty on a single day, and whom they serve.
- ``scene``: the picture as SVG, with its geometry.
- ``ending``: the town with which a run with a market ends.
- ``document`` and ``page/``: the page's data and controls. Lessons share its scripts.
"""

from journeysim.animation.document import animate, build_animation, check_names

__all__ = ["animate", "build_animation", "check_names"]
