"""The copies of a scenario's data files that are saved with its run; see `journeysim.tables.copies`."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Any

from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.keys import collect_keys
from journeysim.market.settings import MarketFile
from journeysim.scenario.resolved import FILES_FOLDER
from journeysim.tables.copies import format_copy, list_used_tables, parse_copy


class DataCopy(bytes):
    """The content of a copy, which knows the file that it was made from."""

    source: Path  # resolved, or else the name of a file that exists only in memory


def index_copies(files: Mapping[str, bytes]) -> dict[Path, str]:
    """Return the name of each copy among a scenario's files, by the path of its original."""
    return {content.source: name for name, content in files.items() if isinstance(content, DataCopy)}


def merge_copies(files: Mapping[str, bytes], others: Iterable[Mapping[str, bytes]]) -> dict[str, bytes]:
    """Return those of a scenario's copies that lack something which other scenarios use, with it added."""
    names = index_copies(files)
    contents = {name: {files[name]} for name in names.values()}
    for other in others:
        for source, name in index_copies(other).items():
            if source in names:
                contents[names[source]].add(other[name])
    return {
        name: format_copy(table for content in distinct for table in parse_copy(content))
        for name, distinct in contents.items()
        if len(distinct) > 1
    }


def _copy_used_tables(source: Path) -> bytes:
    return format_copy(list_used_tables(source))


class DataFileCollector:
    """Collector of the data files that a scenario refers to, for saving with a run.

    Parameters
    ----------
    folder : the folder that the map's file names are relative to; None for a map without a folder.
    content : files already collected for other maps, to which new files are added.
    attached : files that exist only in memory.
    copy : returns what to save of a file. By default it is what has been read from it so far.
    subfolder : where the copies are saved, relative to the run's folder.
    """

    def __init__(
        self,
        folder: Path | None,
        content: dict[str, bytes] | None = None,
        attached: Mapping[str, bytes] | None = None,
        copy: Callable[[Path], bytes] = _copy_used_tables,
        subfolder: str = FILES_FOLDER,
    ) -> None:
        self._attached = attached or {}
        self._folder = folder
        self._copy = copy
        self._subfolder = subfolder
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
        if file in self._attached:
            source = Path(file)
        elif self._folder is not None:
            source = (self._folder / file).resolve()
        else:
            return file
        return index_copies(self.content).get(source) or self._add_copy(source, Path(file).stem)

    def _add_copy(self, source: Path, stem: str) -> str:
        name = f"{self._subfolder}/{stem}.csv"
        # Names stay the same when a resolved scenario is resolved again, so that its run id does too.
        number = 2
        while name in self.content:
            name = f"{self._subfolder}/{stem}-{number}.csv"
            number += 1
        self.content[name] = content = DataCopy(self._copy(source))
        content.source = source
        return name
