"""The line that offers Chinese to somebody whose map has Chinese names, but who has chosen no language.

The files are judged before the command loads them, so that an error in a map comes with the offer too.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from journeysim.cli.guard import guess_language, print_stderr, read_linked_files
from journeysim.errors import InputError
from journeysim.language import detect_records_language, detect_system_language, lazy_format, render_message

_NAMED_SECTIONS = ("touchpoints", "staff", "segments", "needs")
_LANGUAGE_SETTING = re.compile(r"""\blanguage["']?\s*[:=]""")
"""The key ``language`` wherever it can be set: in a map, under a scenario's ``set`` or with ``--set``."""


def offer_chinese_for_command(command: Any, values: Mapping[str, Any]) -> None:
    """Offer Chinese for the files that a command is about to read, unless its flags settle the language.

    Parameters
    ----------
    command : Typer's command object.
    values : the parsed command line, by parameter name.
    """
    is_about_files = "lang" in values and command.name != "new"
    changes = values.get("set_") or values.get("settings") or ()
    is_settled = values.get("lang") or values.get("json_") or any(map(_LANGUAGE_SETTING.match, changes))
    if not is_about_files or is_settled:
        return
    inputs = [each for each in command.params if each.param_type_name == "argument" or each.name == "map_"]
    files: list[str | Path] = []
    for parameter in inputs:
        if value := values[parameter.name]:
            files += value if parameter.nargs < 0 else [value]
    offer_chinese(files)


def offer_chinese(files: Iterable[str | Path]) -> None:
    """Print the offer on stderr if a file leads to a map with Chinese names and to no choice of language."""
    is_wanted = detect_system_language() != "zh" and any(map(_needs_offer, files))
    if is_wanted and guess_language([], "zh") == "zh":  # last, because it reads all translations
        offer = lazy_format("For Chinese, add --lang zh, or write language: zh in the map.")
        print_stderr(render_message("zh", offer))


def _needs_offer(file: str | Path) -> bool:
    texts = [re.sub(r"(?m)(^|\s)#.*", "", text) for text in read_linked_files(file)]
    return not any(map(_LANGUAGE_SETTING.search, texts)) and any(map(_has_chinese_names, texts))


def _has_chinese_names(text: str) -> bool:
    """Return whether a map's title, or most of its names of one kind, are Chinese.

    If the text is not valid YAML, any Chinese outside its translations counts.
    """
    own_text = re.sub(r"(?m)^( *)(labels|words):.*(\n(\1 .*)?$)*", "", text)
    if detect_records_language([own_text]) != "zh":
        return False
    from journeysim.journey.yaml.document import get_entries
    from journeysim.journey.yaml.reader import parse_leniently

    try:
        data = get_entries(parse_leniently(text, "")[0].data)
    except InputError:
        return True
    journey = get_entries(data, "journey") if "scenario" in data else data
    kinds = [[str(journey.get("journey", ""))], *(get_entries(journey, name) for name in _NAMED_SECTIONS)]
    # The keys count too, for those who wrote even them in Chinese.
    return detect_records_language(data, *kinds) == "zh"
