"""Write the zip's page of sliders, which has fewer positions than that of ``journeysim explore -o``."""

from __future__ import annotations

import argparse
import gc
from pathlib import Path
from typing import Any

from journeysim.cli.web_pages import save_page
from journeysim.examples import DEFAULT_MAP
from journeysim.explore import Explorer
from journeysim.explore.offline import build_offline_page

STOPS = {
    "staff.tellers": [2, 3, 4, 5, 6],
    "staff.advisers": [1, 2, 3],
    "staff.vip_window": [0, 1],
    "staff.greeters": [0, 1],
    "visits": [-20, 0, 20, 40],
    "service_time": [-20, 0, 20],
    "attentive": [60, 80, 100],
    "extra_wait": [0, 5, 10],
}
"""The positions of each slider. Every further one adds about a minute to the build."""


class CoarseExplorer(Explorer):
    """An explorer that offers only the positions in `STOPS`."""

    def describe(self) -> dict[str, Any]:
        """Return the description of the page, with the coarser sliders."""
        header = super().describe()
        sliders = {slider["name"]: slider for slider in header["sliders"]}
        return header | {"sliders": [sliders[name] | {"values": stops} for name, stops in STOPS.items()]}


def main() -> None:
    """Simulate every setting, and save a page that opens in its viewer's language."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("-o", dest="file", type=Path, required=True)
    file = parser.parse_args().file
    with CoarseExplorer(DEFAULT_MAP) as explorer:
        explorer.warm_up()
        html = build_offline_page(explorer, None, lambda done, total: print(f"setting {done + 1} of {total}"))
    save_page(file, html)


if __name__ == "__main__":
    gc.set_threshold(500_000)  # as in the journeysim command
    main()
