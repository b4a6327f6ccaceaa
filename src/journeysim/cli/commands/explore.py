"""The ``explore`` command, which opens a page with what-if sliders in the browser."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from journeysim.catalogue.word_of_mouth_models import ModelName
from journeysim.cli.commands.runs import LanguageOption, PageFileOption
from journeysim.cli.guard import choose_language, format_warnings, print_stderr
from journeysim.examples import DEFAULT_MAP
from journeysim.language import Language, _, gettext_noop, lazy_format, translate_name, use_language

if TYPE_CHECKING:
    from journeysim.explore import Explorer


def explore(
    what: Annotated[
        Path | None,
        typer.Argument(metavar="MAP|SCENARIO", help="A journey map or a scenario; default: city-branch."),
    ] = None,
    customers: Annotated[
        int | None,
        typer.Option(
            metavar="N",
            min=1,
            help="The bank's customers; default: the scenario's, or estimated from visits.",
        ),
    ] = None,
    model: Annotated[
        ModelName | None,
        typer.Option(
            metavar="NAME",
            help="Word-of-mouth model, such as threshold, in place of the scenario's.",
        ),
    ] = None,
    file: PageFileOption = None,
    replications: Annotated[
        int | None,
        typer.Option(
            metavar="N",
            min=2,
            max=1000,
            help="Simulations for each setting of the sliders; default: as in `run`.",
        ),
    ] = None,
    jobs: Annotated[
        int | None,
        typer.Option(
            metavar="N",
            min=1,
            max=1000,
            help="Worker processes; default: 2, or 1 on a single core.",
        ),
    ] = None,
    lang: LanguageOption = None,
) -> None:
    """Open or save a web page on which sliders change a branch and show the effect on its customers."""
    from journeysim.cli.terminal import print_notes, warn_unused_variants
    from journeysim.cli.web_pages import bind_server, serve_in_browser
    from journeysim.explore import Explorer
    from journeysim.explore.live import LivePage
    from journeysim.pages.server import PageServer
    from journeysim.running.saved_rules import warn_of_missing_rules
    from journeysim.utils.files import check_writable_file

    if file is not None:
        check_writable_file(file)
    source = what or DEFAULT_MAP
    with Explorer(source, customers=customers, model=model, replications=replications, jobs=jobs) as explorer:
        language = choose_language(explorer.scenario, lang)
        with use_language(language):
            if warnings := [*warn_of_missing_rules(explorer.scenario), *explorer.scenario.warnings]:
                print_stderr(format_warnings(warnings))
            if what is not None:
                warn_unused_variants(what)
            if reason := explorer.describe()["no_market_reason"]:
                note = gettext_noop("the page shows only waiting and satisfaction: {}")
                print_notes([lazy_format(note, lazy_format(reason))])
            if file is not None:
                # The default page is meant to be passed on, so it opens in each viewer's own language.
                _write_page(explorer, file, None if what is None and lang is None else language)
            else:
                page = LivePage(lambda: explorer, language)
                serve_in_browser(bind_server(lambda port: PageServer(None, port, what_if=page)))


def _write_page(explorer: Explorer, file: Path, language: Language | None) -> None:
    """Write an offline what-if web page, showing progress bars while its results are simulated."""
    from journeysim.cli.terminal import progress_bar
    from journeysim.cli.web_pages import save_page
    from journeysim.explore.offline import build_offline_page

    with progress_bar(_("Warming up the market")) as watchers:
        explorer.warm_up(watchers.replications)
    title = translate_name(explorer.describe()["name"])
    with progress_bar(title, unit=gettext_noop("slider settings")) as watchers:
        html = build_offline_page(explorer, language, watchers.replications)
    save_page(file, html)
