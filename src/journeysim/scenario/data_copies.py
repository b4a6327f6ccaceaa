"""The copies of a scenario's data files that are saved with its run."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.keys import collect_keys
from journeysim.market.settings import MarketFile
from journeysim.scenario.resolved import FILES_FOLDER
from journeysim.utils.overwriting import note_input


class DataFileCollector:
    """Collector of the data files that a scenario refers to, for saving with a run.

    The files of the map and its patches are renamed into `FILES_FOLDER`.

    Parameters
    ----------
    folder : the folder that the map's file names are relative to; None for a map without a folder.
    content : files already collected for other maps, to which new files are added.
    attached : files that exist only in memory; they keep their names.
    """

    def __init__(
        self,
        folder: Path | None,
        content: dict[str, bytes] | None = None,
        attached: Mapping[str, bytes] | None = None,
    ) -> None:
        self._attached = attached or {}
        self._folder = folder
        self._names: dict[str, str] = {}
        self.content: dict[str, bytes] = {} if content is None else content

    def relocate(self, data: Any, key: str = "") -> Any:
        """Collect data files for saving, and return settings that point to the copies.

        Parameters
        ----------
        data : a journey map, a part of one, or the value of a patch.
        key : the key whose value is ``data``.
        """
        if isinstance(data, dict):
            return {
                name: self._add_file(value)
                if name == "file"
                and key in collect_keys("file", Journey, MarketFile)
                and isinstance(value, str)
                else self.relocate(value, name)
                for name, value in data.items()
            }
        if isinstance(data, list | tuple):
            return [self.relocate(value) for value in data]
        return data

    def relocate_patch(self, path: str, value: Any) -> Any:
        """Collect the data files that one setting refers to, and update their paths."""
        *_, section, key = ["", *path.split(".")]
        return self.relocate({key: value}, section)[key]

    def _add_file(self, file: str) -> str:
        if file in self._names:
            return self._names[file]
        if file in self._attached:
            self.content[file] = self._attached[file]
            return file
        if self._folder is None:
            return file
        path = self._folder / file
        name = f"{FILES_FOLDER}/{path.name}"
        # Names stay the same when a resolved scenario is resolved again, so that its run id does too.
        number = 2
        while name in self.content:
            name = f"{FILES_FOLDER}/{path.stem}-{number}{path.suffix}"
            number += 1
        note_input(path)
        self.content[name] = path.read_bytes()
        self._names[file] = name
        return name
