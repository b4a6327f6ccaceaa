"""The commands that help with a first map: ``new``, ``examples`` and ``guide``."""

from __future__ import annotations

import shutil
from pathlib import Path
from typing import Annotated

import typer

from journeysim.cli.commands.runs import LanguageOption
from journeysim.cli.guard import guess_language, print_stdout, read_language_setting
from journeysim.cli.help_format import MAX_HELP_WIDTH
from journeysim.errors import InputError, format_command, suggest_name
from journeysim.examples import SHIPPED_DIR, collect_referenced_files, find_shipped_file, list_shipped_names
from journeysim.language import (
    Language,
    _,
    get_language,
    gettext_noop,
    lazy_format,
    render_message,
    use_language,
)

_EXAMPLE_FOLDERS = (gettext_noop("scenarios"), gettext_noop("journeys"), gettext_noop("lessons"))
"""The folders that contain the built-in examples."""
_BEST = [
    f"scenarios/{name}"
    for name in (
        "open-an-account",
        "how-many-tellers",
        "queue-times",
        "advisers-help",
        "lunch-hour",
        "bad-month",
        "viral-video",
        "decide-in-a-week",
        "win-back",
    )
]
_CHECKS = ["journeys/classic-bank", "journeys/machine-repair", "scenarios/city", "journeys/measured-branch"]
_GUIDE_PAGES = {"en": "docs/how-to/write-a-map.md", "zh": "docs/zh/write-a-map.md"}


def new(
    folder: Annotated[Path | None, typer.Argument(metavar="FOLDER", help="The folder to create.")] = None,
    from_: Annotated[
        Path | None,
        typer.Option(
            "--from",
            metavar="FILE",
            help="Start from a table of steps or of ticket counts, or a Mermaid journey or flowchart.",
        ),
    ] = None,
    example: Annotated[
        str | None,
        typer.Option(
            metavar="NAME",
            help="Copy a built-in example with its files, or list the examples if NAME is omitted.",
        ),
    ] = None,
    market: Annotated[
        bool,
        typer.Option(
            "--market",
            help="Also ask for the customers, margin and churn that retention and profit need.",
        ),
    ] = False,
    lang: Annotated[
        Language | None,
        typer.Option(
            "--lang",
            metavar="en|zh",
            help="Language of the questions and files; default: the table's, or else the system's.",
        ),
    ] = None,
    customer: Annotated[
        list[str] | None,
        typer.Option(
            metavar="NAME", help="Say which actor in a sketch is the customer, or none; repeatable."
        ),
    ] = None,
    software: Annotated[
        list[str] | None,
        typer.Option(
            metavar="NAME",
            help="Say which actor in a sketch is software, or none to guess none; repeatable.",
        ),
    ] = None,
    column: Annotated[
        list[str] | None,
        typer.Option(
            metavar="ROLE=NAME",
            help="Say what a column of a table of steps holds, such as who=Owner or unused=Time; repeatable.",
        ),
    ] = None,
) -> None:
    """Create a map of your own branch and a first what-if scenario."""
    from journeysim.utils.files import check_writable_folder

    if example == "":
        examples(lang)
        return
    shipped = None if example is None else _find_example(example)
    if shipped is not None and market:
        raise InputError.at(
            "--market",
            "this option cannot be used when copying an example",
            "",
            "remove either --example or --market",
        )
    if folder is None:
        where, problem = lazy_format("FOLDER"), "the name of a new folder is required"
        raise InputError.at(where, problem, "", "for example my-branch")
    if folder.exists():
        problem = "this folder already exists" if folder.is_dir() else "a file already has this name"
        raise InputError.at(str(folder), problem, "", "choose another name")
    check_writable_folder(folder)
    if shipped is not None:
        _copy_example(shipped, folder, lang)
        return
    from journeysim.cli.starter_map import write_branch  # not needed for copying an example

    write_branch(
        folder,
        from_,
        lang,
        market=market,
        customer=customer or (),
        software=software or (),
        column=column or (),
    )


def examples(lang: LanguageOption = None) -> None:
    """List the built-in examples."""
    with use_language(guess_language([], lang)):
        print_stdout(_format_example_list())
        print_stdout("\n" + _("To copy an example: journeysim new --example NAME FOLDER"))


def guide(lang: LanguageOption = None) -> None:
    """Print the manual's page on writing a map."""
    from journeysim.cli.texts.guide import format_page

    width = min(shutil.get_terminal_size((MAX_HELP_WIDTH, 24)).columns, MAX_HELP_WIDTH)
    with use_language(guess_language([], lang)):
        page = SHIPPED_DIR / _GUIDE_PAGES[get_language()]
        print_stdout(format_page(page.read_text(encoding="utf-8"), width))


def _format_example_list() -> str:
    """List the built-in examples with their descriptions: the best first, then by kind, and checks last.

    Within a kind, examples in the current language come first, unless it is English.
    """
    from journeysim.utils.text_tables import format_labelled

    def is_foreign(file: Path) -> bool:
        return get_language() != "en" and read_language_setting(file) != get_language()

    first, last = ([SHIPPED_DIR / f"{name}.yaml" for name in names] for names in (_BEST, _CHECKS))
    groups = {_("start here"): first}
    for kind in _EXAMPLE_FOLDERS:
        files = (SHIPPED_DIR / kind / f"{name}.yaml" for name in list_shipped_names(kind))
        groups[_(kind)] = sorted((file for file in files if file not in first + last), key=is_foreign)
    groups[_("textbook checks and test fixtures")] = last
    width = max(len(file.stem) for files in groups.values() for file in files) + 4
    lines = []
    for title, group in groups.items():
        lines += ["", title]
        for file in group:
            lines += format_labelled(f"  {file.stem}", [_describe_example(file)], width)
    return "\n".join(lines[1:])


def _describe_example(file: Path) -> str:
    """Return an example's description, or else its title, in the current language."""
    import yaml

    translated = file.with_suffix(f".{get_language()}.yaml")
    example = yaml.safe_load((translated if translated.exists() else file).read_text(encoding="utf-8"))
    description = example.get("description") or example[file.parent.name.removesuffix("s")]
    labels = example.get("labels", {}).get(get_language(), {})
    return str(labels.get("description") or labels.get("names", {}).get(description, description))


def _find_example(name: str) -> Path:
    """Return the path of a built-in example, or raise `InputError`."""
    file = find_shipped_file(name)
    if file is None:
        hint = suggest_name(name, (each for kind in _EXAMPLE_FOLDERS for each in list_shipped_names(kind)))
        hint = hint or "list them with journeysim examples"
        raise InputError.at(name, "the name of an example is required", hint=hint)
    return file


def _copy_example(example: Path, folder: Path, lang: Language | None) -> None:
    """Copy a built-in example with all its files. `journeysim examples` lists them."""
    from journeysim.utils.files import make_folder, write_atomically

    copies = [folder / file.relative_to(SHIPPED_DIR) for file in collect_referenced_files(example)]
    for copy in copies:
        make_folder(copy.parent)
        write_atomically(copy, (SHIPPED_DIR / copy.relative_to(folder)).read_bytes())
    language = guess_language([example], lang)
    translated = copies[0].with_suffix(f".{language}.yaml")
    first = translated if translated in copies else copies[0]
    command = format_command("teach" if first.parent.name == "lessons" else "run", first)
    listed = "\n".join(str(copy) for copy in copies if copy.suffix == ".yaml")
    print_stdout(render_message(language, lazy_format("{}\n\nTry it:  {}", listed, command)))
