"""The layout of ``--help``: commands grouped by purpose, flags by kind, in the user's language."""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterable, Iterator
from typing import Any

from journeysim.language import _, gettext_noop

Entries = list[tuple[str, str]]
"""Names, each with its description."""

MAX_HELP_WIDTH = 100
_MAX_NAME_WIDTH = 30
"""The maximum width of the column of option names. A longer name gets its own line."""

_VERBATIM_MARKER = "\b"
"""The marker at the start of a help paragraph whose lines must not be rewrapped."""

_EXECUTION_FLAGS = {
    "--replications", "--confirm-replications", "--min-replications", "--max-replications", "--time-limit",
    "--seed", "--jobs", "--cluster", "--engine", "--runs-dir", "--resume", "--no-reuse",
}  # fmt: skip
"""The flags that say how to simulate rather than what."""

_BUILT_IN_HELP = {
    "--help": gettext_noop("Show this message and exit."),
    "--install-completion": gettext_noop("Install tab completion for your shell."),
    "--show-completion": gettext_noop("Print the completion script for your shell."),
}


def format_usage(command: Any, context: Any) -> str:
    """Return the line that shows how a command is called. The program's own follows a line on its purpose."""
    arguments = " ".join(
        _name_parameter(each) for each in command.params if each.param_type_name == "argument"
    )
    purpose = ""
    if hasattr(command, "commands"):
        purpose = _("Simulate waiting, word of mouth and retention at a bank, and compare options.")
        arguments = _("COMMAND [ARGS]...")
    usage = _("Usage: {}").format(_("{} [OPTIONS] {}").format(context.command_path, arguments))
    return f"{purpose}\n\n{usage}".strip()


def list_sections(command: Any, context: Any) -> dict[str, Entries]:
    """Return the translated commands, arguments and flags of a help page, by heading."""
    sections: dict[str, Entries] = {}
    for name, each in getattr(command, "commands", {}).items():
        sections.setdefault(_(each.rich_help_panel), []).append((name, _(each.short_help)))
    sections |= {_("Arguments:"): [], _("Options:"): [], _("Execution:"): []}
    for parameter in command.get_params(context):
        if parameter.hidden:
            continue
        flag = max(parameter.opts, key=len)
        heading = "Execution:" if flag in _EXECUTION_FLAGS else "Options:" if flag[0] == "-" else "Arguments:"
        text = _(_BUILT_IN_HELP.get(flag, parameter.help))
        if parameter.default is not None and parameter.default is not False:
            text = _("{} Default: {}.").format(text, parameter.default)
        sections[_(heading)].append((_name_parameter(parameter), text))
    return {heading: entries for heading, entries in sections.items() if entries}


def _name_parameter(parameter: Any) -> str:
    """Return a parameter as it is typed, such as ``-o, --output FILE`` or ``[LOG...]``."""
    placeholder = re.sub("[A-Z]{3,}", lambda word: _(word[0]), parameter.metavar or "")
    if parameter.param_type_name == "option":
        return f"{', '.join(sorted(parameter.opts, key=len))} {placeholder}".strip()
    name = placeholder + ("..." if parameter.nargs < 0 else "")
    return name if parameter.required else f"[{name}]"


def format_translated_help(command: Any, context: Any) -> str:
    """Return the help of a command in the current language, whose characters may be two columns wide.

    Parameters
    ----------
    command, context : Typer's command and context objects.
    """
    from journeysim.utils.text_tables import wrap_text

    width = min(shutil.get_terminal_size().columns, MAX_HELP_WIDTH)
    lines = [format_usage(command, context), ""]
    for text, is_verbatim in translate_paragraphs(command.help):
        lines += [
            f"  {line}" for line in (text.splitlines() if is_verbatim else wrap_text(text, "", width - 2))
        ]
        lines.append("")
    for heading, entries in list_sections(command, context).items():
        lines += [heading, *_format_help_columns(entries, width), ""]
    lines += [text for text, _is_verbatim in translate_paragraphs(command.epilog)]
    return "\n".join(lines).rstrip()


def split_paragraphs(text: str | None) -> Iterator[tuple[list[str], bool]]:
    """Split a help text into paragraphs for translation.

    Each item is (strings to translate, whether the paragraph keeps its line breaks). A verbatim paragraph is
    translated line by line, and any other paragraph as a single string.
    """
    for paragraph in re.split(r"\n\s*\n", (text or "").strip()):
        if paragraph.startswith(_VERBATIM_MARKER):
            yield paragraph.removeprefix(_VERBATIM_MARKER).strip("\n").splitlines(), True
        elif paragraph:
            yield [" ".join(paragraph.split())], False


def translate_paragraphs(text: str | None) -> Iterator[tuple[str, bool]]:
    """Yield each paragraph of a help text as (translated text, whether it is verbatim)."""
    for lines, is_verbatim in split_paragraphs(text):
        yield "\n".join(f"{line[: -len(line.lstrip())]}{_(line.strip())}" for line in lines), is_verbatim


def _format_help_columns(entries: Iterable[tuple[str, str]], width: int) -> Iterator[str]:
    from rich.cells import cell_len

    from journeysim.utils.text_tables import COLUMN_GAP, format_labelled

    names = [name for name, _ in entries]
    indent = (
        COLUMN_GAP + COLUMN_GAP + max(cell_len(name) for name in names if cell_len(name) <= _MAX_NAME_WIDTH)
    )
    for name, text in entries:
        is_long = cell_len(name) > indent - 2 * COLUMN_GAP
        if is_long:
            yield f"  {name}"
        yield from format_labelled("" if is_long else f"  {name}", [text], indent, width)
