"""The ``animate`` command, which shows simulated customers moving through their journey."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from journeysim.cli.commands.runs import JobsOption, LanguageOption, PageFileOption, make_replications_option
from journeysim.cli.guard import choose_language, print_stdout
from journeysim.language import use_language


def animate(
    source: Annotated[Path, typer.Argument(metavar="SCENARIO", help="A journey map, scenario or saved run.")],
    option: Annotated[
        str | None,
        typer.Option(
            metavar="NAME", help="The option below the baseline; default: the one that the answer names."
        ),
    ] = None,
    need: Annotated[
        str | None,
        typer.Option(
            metavar="NAME", help="The need to follow; default: the answer's, or else the commonest."
        ),
    ] = None,
    file: PageFileOption = None,
    replications: Annotated[int | None, make_replications_option(1, "Simulations of each option.")] = None,
    jobs: JobsOption = None,
    lang: LanguageOption = None,
) -> None:
    """Show the animation of a run in the browser, or save it as a web page."""
    from journeysim.animation import animate as animate_run, check_names
    from journeysim.answer.finished_run import open_run, run_scenario
    from journeysim.answer.run_result import Run
    from journeysim.cli.terminal import (
        choose_run_folder,
        choose_run_with_options,
        print_notes,
        progress_bar,
        read_scenario,
    )
    from journeysim.cli.web_pages import bind_server, save_page, serve_in_browser
    from journeysim.errors import InputError
    from journeysim.pages.server import PageServer
    from journeysim.report.drawing.sample import describe_replay
    from journeysim.running.execution import Execution
    from journeysim.utils.files import check_writable_file

    if file is not None:
        check_writable_file(file)
    run: Run | None = open_run(choose_run_folder(source, lang)) if source.is_dir() else None
    if run is not None:
        run = choose_run_with_options(run, option)
    if run is not None and replications is not None:
        raise InputError.at("--replications", "a saved run is shown as it is", hint="leave out this flag")
    scenario = read_scenario(source, replications=replications, lang=lang) if run is None else run.scenario
    with use_language(language := choose_language(scenario, lang)):
        check_names(scenario, option, need)
        if run is None:
            with progress_bar(scenario.name) as bar:
                run = run_scenario(scenario, Execution(jobs=jobs, watchers=bar))
        print_notes([*run.notes, *describe_replay(run)])
        animation = animate_run(run, option, need=need, language=language)
        print_stdout(animation.headline)
        if file is None:
            serve_in_browser(bind_server(lambda port: PageServer(animation.html, port)))
        else:
            save_page(file, animation.html)
