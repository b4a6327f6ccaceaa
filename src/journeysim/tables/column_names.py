"""Known names of columns and statuses, from ``columns.yaml`` and the user, and name matching."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from functools import cache, lru_cache
from pathlib import Path
from typing import Any, Literal

import yaml

from journeysim.errors import InputError
from journeysim.language import describe_os_error, lazy_format
from journeysim.utils.files import write_atomically

CUSTOM_NAMES_FILE = "journeysim-columns.yaml"
"""The file in a records folder that holds the user's own column names."""
_ANSWERED_SECTION = "answered"
"""The section of `CUSTOM_NAMES_FILE` that stores the user's answers to questions about columns."""

_BUILTIN_NAMES_FILE = Path(__file__).with_name("columns.yaml")
_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)

_RUN_TOGETHER = re.compile(r"^([a-z]{3,})(time|date|name|type|code|num|no|id)$", re.IGNORECASE)
"""Names such as CALLTIME, which databases write without a space."""
_SCRIPT_BOUNDARY = re.compile(r"(?<=[a-z])(?=[\u2e80-\uffff])|(?<=[\u2e80-\uffff])(?=[a-z])")
"""The boundary between Latin and CJK characters in names such as 是否VIP."""
_SIMPLIFIED = str.maketrans(
    "戶銷開數號時長齡離計總網點務狀態個週註冊級類別滿餘齢間業辦結櫃員",
    "户销开数号时长龄离计总网点务状态个周注册级类别满余龄间业办结柜员",
)
_NUMERALS = (*"零一二三四五六七八九十", "十一", "十二")
_NUMERAL = re.compile(r"(十[一二]|[零一二三四五六七八九十])(?=个?[年月季周])")
_UNITS = {
    "min": 60.0, "mins": 60.0, "minutes": 60.0, "minuten": 60.0, "分钟": 60.0,
    "h": 3600.0, "hours": 3600.0, "stunden": 3600.0, "小时": 3600.0,
    "ms": 0.001, "milliseconds": 0.001, "毫秒": 0.001,
    "s": 1.0, "sec": 1.0, "secs": 1.0, "seconds": 1.0, "sek": 1.0, "sekunden": 1.0, "秒": 1.0,
}  # fmt: skip


def get_known_names(
    section: str, folder: Path | None = None, kind: Literal["names", "words"] = "names"
) -> Mapping[str, tuple[str, ...]]:
    """Return the known headings for each kind of log column, most likely first.

    The headings are normalised and come from one section of ``columns.yaml``.

    Parameters
    ----------
    folder : the folder of the records. Names from a `CUSTOM_NAMES_FILE` there come first.
    kind : ``names`` for whole names, or ``words`` for keywords within longer names.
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
    """Load the user's saved answers about what the columns of the logs in a folder mean.

    The answers are keyed by role.
    """
    custom = folder / CUSTOM_NAMES_FILE
    columns = _read_custom_document(custom).get(_ANSWERED_SECTION, {}) if custom.is_file() else {}
    return {str(key): str(name) for key, name in columns.items()}


def save_column_answers(folder: Path, columns: Mapping[str, str]) -> None:
    """Save the user's answers about what the columns of a log mean.

    The rest of the names file is left unchanged.
    """
    custom = folder / CUSTOM_NAMES_FILE
    text = custom.read_text(encoding="utf-8") if custom.is_file() else ""
    others = re.sub(
        rf"(?m)^{_ANSWERED_SECTION}:.*\n(?:[ \t].*\n?)*", "", text if text.endswith("\n") else f"{text}\n"
    )
    answered = {**load_column_answers(folder), **columns}
    lines = yaml.safe_dump({_ANSWERED_SECTION: answered}, allow_unicode=True, sort_keys=False)
    write_atomically(custom, f"{others.lstrip()}{lines}".encode())


def load_custom_names(file: Path, root: Path) -> Mapping[str, Any]:
    """Load the user-defined column names that apply to a log file.

    They come from the file's folder or its nearest parent up to ``root``.
    """
    folders = [file.parent, *file.parent.parents]
    within = folders[: folders.index(root) + 1] if root in folders else folders[:1]
    custom = next(
        (folder / CUSTOM_NAMES_FILE for folder in within if (folder / CUSTOM_NAMES_FILE).is_file()), None
    )
    return {} if custom is None else _read_custom_document(custom)


def merge_name_documents(documents: Iterable[Mapping[str, Any]]) -> dict[str, dict[str, Any]]:
    """Merge the contents of several files that list known column names."""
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
        # A keyword also counts as a whole name.
        return ", ".join(str(entry.get(key) or "") for key in dict.fromkeys((kind, "words")))
    return str(entry or "") if kind == "names" else ""


def _read_custom_document(path: Path) -> Mapping[str, Any]:
    """Read and validate a YAML file in which the user lists custom column names."""
    try:
        document = yaml.safe_load(path.read_text(encoding="utf-8"))
    except (OSError, ValueError, RecursionError, yaml.YAMLError) as error:
        reason = describe_os_error(error) if isinstance(error, OSError) else lazy_format("invalid {}", "YAML")
        if mark := getattr(error, "problem_mark", None):
            reason = lazy_format("{} in line {}", reason, mark.line + 1)
        raise InputError.at(str(path), "the file of column names cannot be read", reason) from None
    if not isinstance(document, dict) or not all(isinstance(part, dict) for part in document.values()):
        hint = "for example tickets: {need: Reason}"
        raise InputError.at(str(path), "sections that list column names are required", "", hint)
    return document


def fold_characters(text: str) -> str:
    """Return a text in lower case, half-width and simplified characters, with 第三季 as 第3季."""
    plain = unicodedata.normalize("NFKC", text).lower().translate(_SIMPLIFIED)
    return _NUMERAL.sub(lambda match: str(_NUMERALS.index(match[0])), plain)


@lru_cache(maxsize=100_000, typed=True)
def normalise_heading(cell: object) -> str:
    """Return the words and percent signs of a heading or any other cell, folded and without accents."""
    text = f"{cell:.15g}" if isinstance(cell, float) else "" if cell is None else str(cell)
    spaced = _SCRIPT_BOUNDARY.sub(" ", fold_characters(re.sub(r"(?<=[a-z])(?=[A-Z])", " ", text)))
    letters = (
        letter for letter in unicodedata.normalize("NFKD", spaced) if not unicodedata.combining(letter)
    )
    return " ".join(re.findall(r"[^\W_]+|%", "".join(letters)))


@lru_cache(maxsize=100_000)
def normalise_name(name: str) -> str:
    """Return a name as `normalise_heading` does, but without units, for comparison with known names."""
    spaced = name if re.search("[a-z][A-Z]", name) else _RUN_TOGETHER.sub(r"\1 \2", name.strip())
    words = normalise_heading(spaced).replace("%", "").split()
    return " ".join(word for word in words if word not in _UNITS) or " ".join(words)


def infer_unit_seconds(name: str) -> float | None:
    """Return the time unit of a heading such as ``wait_min``, in seconds, or None if it has no unit."""
    words = re.findall(r"[^\W_]+", name.lower()) if len(name) > 1 else []  # a lone H can be a column letter
    return next((_UNITS[word] for word in reversed(words) if word in _UNITS), None)


def match_columns_by_name(
    names: Sequence[str], known: Mapping[str, Sequence[str]], given: Mapping[str, str] | None = None
) -> dict[str, str]:
    """Identify the meaning of the log columns whose headings exactly match a known name.

    Parameters
    ----------
    names : the file's column names.
    known : known names by role, most likely first.
    given : columns that the user specified, by role. These roles are not searched for.

    Returns
    -------
    Column names by role. The user's columns are included even if the file lacks them.
    """
    by_role = dict(given or {})
    unassigned = {normalise_name(name): name for name in reversed(names) if name not in by_role.values()}
    for role, aliases in known.items():
        present = [name for name in aliases if name in unassigned]
        if present and role not in by_role:
            by_role[role] = unassigned.pop(present[0])
    return by_role


def infer_headerless_names(rows: Sequence[Sequence[str]]) -> tuple[str, ...] | None:
    """Infer column names for a log without a header row, or return None.

    The log is recognised by the words that it uses for events.
    """
    events = {word for words in get_known_names("events").values() for word in words}
    for names in get_known_names("headless").values():
        at = names.index("event")
        words = {normalise_name(row[at]) for row in rows if len(row) > at}
        if len(words & events) > 1:
            return names
    return None


def find_longest_word(name: str, words: Iterable[str]) -> str:
    """Return the longest of the given keywords that occurs in a column name, or an empty string.

    The name must be normalised.

    Chinese and Japanese words match anywhere, because these languages do not separate words with spaces.
    """
    matches = (word for word in words if word in name and (word[:1] > "\u2e80" or f" {word} " in f" {name} "))
    return max(matches, key=len, default="")
