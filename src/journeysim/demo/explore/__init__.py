"""The what-if page, on which sliders change a branch and its customers wait, feel, tell others and leave.

- ``document`` and ``page/``: the page's data, and its HTML, CSS and JavaScript.
- ``live``: the page whose results are simulated while the user moves the sliders.
- ``offline``: the page as one file with stored results.

All simulation is done by `journeysim.Explorer`. This package must not import the lessons.
"""

from journeysim.demo.explore.live import InvalidQueryError, LivePage
from journeysim.demo.explore.offline import build_offline_page

__all__ = ["InvalidQueryError", "LivePage", "build_offline_page"]
