"""What columns and statuses are called: ``columns.yaml`` and an analyst's own names, and how names match."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from functools import cache, lru_cache
from pathlib import Path
from typing import Any, Literal

import yaml

from journeysim.errors import InputError
from journeysim.files import write_atomically

CUSTOM_NAMES_FILE = "journeysim-columns.yaml"
"""File with an analyst's own names, beside the records."""
_ANSWERED_SECTION = "answered"
"""Its section with columns that somebody named when they were asked."""

_BUILTIN_NAMES_FILE = Path(__file__).with_name("columns.yaml")
_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)

_RUN_TOGETHER = re.compile(r"^([a-z]{3,})(time|date|name|type|code|num|no|id)$", re.IGNORECASE)
"""Names such as CALLTIME, which databases write without a space."""
_SCRIPT_BOUNDARY = re.compile(r"(?<=[a-z])(?=[\u2e80-\uffff])|(?<=[\u2e80-\uffff])(?=[a-z])")
"""Where letters end or begin in names such as 是否VIP."""
_UNITS = {
    "min": 60.0, "mins": 60.0, "minutes": 60.0, "minuten": 60.0, "分钟": 60.0,
    "h": 3600.0, "hours": 3600.0, "stunden": 3600.0, "小时": 3600.0,
    "ms": 0.001, "milliseconds": 0.001, "毫秒": 0.001,
    "s": 1.0, "sec": 1.0, "secs": 1.0, "seconds": 1.0, "sek": 1.0, "sekunden": 1.0, "秒": 1.0,
}  # fmt: skip


def get_known_names(
    section: str, folder: Path | None = None, kind: Literal["names", "words"] = "names"
) -> Mapping[str, tuple[str, ...]]:
    """Names of a section of ``columns.yaml`` by meaning, the likeliest first, as `normalise_name` has them.

    Parameters
    ----------
    folder : of the records; names that a file there adds come first.
    kind : whole names, or words that tell the meaning of a longer one.
    """
    if folder is None or not (custom := folder / CUSTOM_NAMES_FILE).is_file():
        return _load_section(section, kind)
    return _load_section(section, kind, custom, custom.stat().st_mtime_ns)


@cache
def _load_builtin_names() -> Mapping[str, Any]:
    return yaml.load(_BUILTIN_NAMES_FILE.read_text(encoding="utf-8"), _LOADER)  # type: ignore[no-any-return]  # noqa: S506 (a safe loader)


@cache
def _load_section(
    section: str, kind: str, custom: Path | None = None, _mtime_ns: int = 0
) -> Mapping[str, tuple[str, ...]]:
    builtin = _load_builtin_names()[section]
    added = {} if custom is None else _read_custom_document(custom).get(section) or {}

    def split_names(entry: Mapping[str, str] | str) -> list[str]:
        return [normalise_name(name) for name in _get_entry_text(entry, kind).split(",") if name.strip()]

    custom_names = {name for entry in added.values() for name in split_names(entry)}
    return {
        role: tuple(
            dict.fromkeys(
                [
                    *split_names(added.get(role, "")),
                    *(name for name in split_names(entry) if name not in custom_names),
                ]
            )
        )
        for role, entry in builtin.items()
    }


def load_column_answers(folder: Path) -> Mapping[str, str]:
    """Columns by meaning, as somebody answered when the records of a folder left them open."""
    custom = folder / CUSTOM_NAMES_FILE
    columns = _read_custom_document(custom).get(_ANSWERED_SECTION, {}) if custom.is_file() else {}
    return {str(key): str(name) for key, name in columns.items()}


def save_column_answers(folder: Path, columns: Mapping[str, str]) -> None:
    """Write down what columns of a folder's records mean; all else in the file stays as it is."""
    custom = folder / CUSTOM_NAMES_FILE
    text = custom.read_text(encoding="utf-8") if custom.is_file() else ""
    others = re.sub(
        rf"(?m)^{_ANSWERED_SECTION}:.*\n(?:[ \t].*\n?)*", "", text if text.endswith("\n") else f"{text}\n"
    )
    answered = {**load_column_answers(folder), **columns}
    lines = yaml.safe_dump({_ANSWERED_SECTION: answered}, allow_unicode=True, sort_keys=False)
    write_atomically(custom, f"{others.lstrip()}{lines}".encode())


def load_custom_names(file: Path, root: Path) -> Mapping[str, Any]:
    """An analyst's own names for a file: those in its folder, or in the nearest one above up to a root."""
    folders = [file.parent, *file.parent.parents]
    within = folders[: folders.index(root) + 1] if root in folders else folders[:1]
    custom = next(
        (folder / CUSTOM_NAMES_FILE for folder in within if (folder / CUSTOM_NAMES_FILE).is_file()), None
    )
    return {} if custom is None else _read_custom_document(custom)


def merge_name_documents(documents: Iterable[Mapping[str, Any]]) -> dict[str, dict[str, Any]]:
    """One document of names for all that some have."""
    merged: dict[str, dict[str, Any]] = {}
    for document in documents:
        for section, roles in document.items():
            if section == _ANSWERED_SECTION:
                merged.setdefault(section, {}).update(roles)
                continue
            for role, entry in (roles or {}).items():
                custom = merged.setdefault(section, {}).setdefault(role, {})
                for kind, text in (entry if isinstance(entry, dict) else {"names": entry}).items():
                    custom[kind] = f"{custom[kind]}, {text}" if kind in custom else str(text)
    return merged


def _get_entry_text(entry: Mapping[str, str] | str, kind: str) -> str:
    if isinstance(entry, dict):
        # A word that tells the meaning of a longer name is a name itself.
        return ", ".join(str(entry.get(key) or "") for key in dict.fromkeys((kind, "words")))
    return str(entry or "") if kind == "names" else ""


def _read_custom_document(path: Path) -> Mapping[str, Any]:
    """An analyst's own names."""
    try:
        document = yaml.safe_load(path.read_text(encoding="utf-8"))
    except (OSError, ValueError, RecursionError, yaml.YAMLError) as error:
        reason = (str(error).splitlines() or [""])[0]
        raise InputError.at(str(path), "the names of columns cannot be read", reason) from None
    if not isinstance(document, dict) or not all(isinstance(part, dict) for part in document.values()):
        hint = "for example tickets: {need: Reason}"
        raise InputError.at(str(path), "sections with names of columns are required", "", hint)
    return document


@lru_cache(maxsize=100_000)
def normalise_name(name: str) -> str:
    """A name in small letters, without accents, signs and units."""
    spaced = _RUN_TOGETHER.sub(r"\1 \2", re.sub(r"(?<=[a-z])(?=[A-Z])", " ", name.strip()))
    letters = unicodedata.normalize("NFKD", _SCRIPT_BOUNDARY.sub(" ", spaced.lower()))
    words = re.findall(r"[^\W_]+", "".join(letter for letter in letters if not unicodedata.combining(letter)))
    return " ".join(word for word in words if word not in _UNITS) or " ".join(words)


def infer_unit_seconds(name: str) -> float | None:
    """Seconds in the unit that a column's name tells, as ``wait_min`` does; None where it tells none."""
    words = re.findall(r"[^\W_]+", name.lower()) if len(name) > 1 else []  # H may be the eighth column
    return next((_UNITS[word] for word in reversed(words) if word in _UNITS), None)


def match_columns_by_name(
    names: Sequence[str], known: Mapping[str, Sequence[str]], given: Mapping[str, str] | None = None
) -> dict[str, str]:
    """Find what each column means, by whole names.

    Parameters
    ----------
    names : the file's columns.
    known : usual names by meaning, the likeliest first.
    given : columns that somebody named, by meaning; these are not looked for.

    Returns
    -------
    the file's names by meaning; those that somebody named as given, whether or not the file has them.
    """
    by_role = dict(given or {})
    unassigned = {normalise_name(name): name for name in reversed(names) if name not in by_role.values()}
    for role, aliases in known.items():
        present = [name for name in aliases if name in unassigned]
        if present and role not in by_role:
            by_role[role] = unassigned.pop(present[0])
    return by_role


def infer_headerless_names(rows: Sequence[Sequence[str]]) -> tuple[str, ...] | None:
    """Names for the columns of a log that has none, by the words of its events; None where none fit."""
    events = {word for words in get_known_names("events").values() for word in words}
    for names in get_known_names("headless").values():
        at = names.index("event")
        words = {normalise_name(row[at]) for row in rows if len(row) > at}
        if len(words & events) > 1:
            return names
    return None


def find_longest_word(name: str, words: Iterable[str]) -> str:
    """The longest of some words that a plain name holds; "" where it holds none.

    Chinese and Japanese put no spaces between words.
    """
    matches = (word for word in words if word in name and (word[:1] > "\u2e80" or f" {word} " in f" {name} "))
    return max(matches, key=len, default="")
