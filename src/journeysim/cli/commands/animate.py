"""The ``animate`` command, which shows simulated customers moving through their journey."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from journeysim.cli.commands.runs import (
    JobsOption,
    LanguageOption,
    make_output_option,
    make_replications_option,
)
from journeysim.cli.guard import choose_language, print_stdout
from journeysim.language import use_language

if TYPE_CHECKING:
    from journeysim.answer.run_result import Run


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
    file: Annotated[
        Path | None,
        make_output_option(
            metavar="FILE", help="Write a web page, or the town as a film (.gif) or its last frame (.png)."
        ),
    ] = None,
    replications: Annotated[int | None, make_replications_option(1, "Simulations of each option.")] = None,
    jobs: JobsOption = None,
    lang: LanguageOption = None,
) -> None:
    """Show the animation of a run in the browser, or save it as a web page or as a film of the town."""
    from journeysim.animation import animate as animate_run, check_names
    from journeysim.answer.finished_run import open_run, run_scenario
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
    from journeysim.report.drawing.counting.sample import describe_replay
    from journeysim.report.town.story import check_town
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
        town_file = file if file is not None and file.suffix.lower() in (".gif", ".png") else None
        if town_file is not None:
            check_town(scenario, option)
            if need is not None:
                raise InputError.at("--need", "the town shows all needs together", hint="leave out this flag")
        if run is None:
            with progress_bar(scenario.name) as bar:
                run = run_scenario(scenario, Execution(jobs=jobs, watchers=bar))
        if town_file is not None:
            _save_town(run, option, town_file)
            return
        print_notes([*run.notes, *describe_replay(run)])
        animation = animate_run(run, option, need=need, language=language)
        print_stdout(animation.headline)
        if file is None:
            serve_in_browser(bind_server(lambda port: PageServer(animation.html, port)))
        else:
            save_page(file, animation.html)


def _save_town(run: Run, option: str | None, file: Path) -> None:
    """Write the town's film or its last frame, and print its result."""
    from journeysim.answer.renewal import renew_run
    from journeysim.cli.terminal import print_notes
    from journeysim.report.fonts import describe_missing_fonts
    from journeysim.report.town.film import save_town

    title, description = save_town(run, option, file)
    print_notes(filter(None, [*run.notes, *renew_run(run).notes, describe_missing_fonts(description)]))
    print_stdout(f"{title}\n{file}: {file.stat().st_size / 1e6:.1f} MB")
