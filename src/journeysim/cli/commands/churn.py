"""The command `fit-churn`, which estimates churn from a bank's own tables of customers."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated, Any

import typer

from journeysim.cli.commands.runs import JsonOption, LanguageOption, make_output_option
from journeysim.cli.guard import print_json, print_stdout
from journeysim.errors import InputError, format_command
from journeysim.language import _

DateOrderOption = Annotated[
    str | None, typer.Option(metavar="dmy|mdy|ymd", help="Order of day, month and year in dates.")
]


def fit_churn(
    customers: Annotated[
        list[Path],
        typer.Argument(
            metavar="CUSTOMERS",
            help="Tables of customers, cohorts or totals by period (CSV, Excel or Parquet).",
        ),
    ],
    output: Annotated[
        Path | None,
        make_output_option(
            metavar="FILE", help="The behaviour file to write or update; default: behaviour.yaml."
        ),
    ] = None,
    tickets: Annotated[
        list[Path] | None,
        typer.Option(
            metavar="LOG",
            help="A ticket log with customer ids, to estimate how waiting affects churn; repeatable.",
        ),
    ] = None,
    map_: Annotated[
        str | None,
        typer.Option(
            "--map",
            metavar="MAP",
            help="The branch's journey map, for the scenario and for fitting survey scores.",
        ),
    ] = None,
    figure: Annotated[
        Path | None,
        typer.Option(
            metavar="FILE",
            help="With --map, draw recorded and simulated churn against the wait (.png, .svg, .pdf).",
        ),
    ] = None,
    column: Annotated[
        list[str] | None,
        typer.Option(
            metavar="MEANING=NAME",
            help="Say what a column holds, such as left=Closed (see above); repeatable.",
        ),
    ] = None,
    period: Annotated[
        str | None,
        typer.Option(
            metavar="PERIOD",
            help="Unit of tenures or totals: day, week, month, quarter, half-year or year.",
        ),
    ] = None,
    values: Annotated[
        str | None,
        typer.Option(
            metavar="KIND", help="What a table of cohorts or rates holds: counts, shares or percent."
        ),
    ] = None,
    measure: Annotated[
        str | None,
        typer.Option(
            metavar="KIND",
            help="Whom cells count: remaining, lost (per period), cumulative (lost so far) or renewed.",
        ),
    ] = None,
    since: Annotated[
        str | None,
        typer.Option(metavar="DATE", help="The first day on which a list of customers records departures."),
    ] = None,
    until: Annotated[
        str | None,
        typer.Option(
            metavar="DATE", help="The last day that a list of customers covers; default: its latest date."
        ),
    ] = None,
    date_order: DateOrderOption = None,
    json_: JsonOption = False,
    lang: LanguageOption = None,  # noqa: ARG001 (the language is chosen before the command runs)
) -> None:
    """Estimate churn from a bank's own tables of customers."""
    estimate_churn(
        customers,
        output,
        Path(),
        tickets=tickets,
        map_=map_,
        figure=figure,
        column=column,
        json_=json_,
        period=period,
        values=values,
        measure=measure,
        since=since,
        until=until,
        date_order=date_order,
    )


def estimate_churn(
    customers: list[Path],
    named: Path | None,
    folder: Path,
    *,
    tickets: list[Path] | None = None,
    map_: str | None = None,
    figure: Path | None = None,
    column: list[str] | None = None,
    json_: bool = False,
    **reading: Any,
) -> None:
    """Do the work of ``fit-churn``, for the behaviour file that the user named or else one in a folder."""
    from journeysim import calibration
    from journeysim.calibration.churn.fitted_files import DEFAULT_BEHAVIOUR, find_behaviour, save_behaviour
    from journeysim.market.parameters.presets import DEFAULT_PRESET
    from journeysim.utils.default_outputs import choose_output
    from journeysim.utils.files import check_editable_file, check_writable_file

    default = folder / DEFAULT_BEHAVIOUR
    output = named or choose_output(default)
    check_editable_file(output, [*customers, *(tickets or ())])
    if output.suffix not in (".yaml", ".yml"):
        raise InputError.at("--output", "a .yaml file is required", str(output), "for example behaviour.yaml")
    if figure is not None:
        from journeysim import report

        report.get_image_format(figure)
        check_writable_file(figure)
    pairs = [text.partition("=") for text in column or ()]
    fit = calibration.fit_churn(
        customers,
        tickets=tickets or None,
        map=map_,
        behaviour=find_behaviour(named, default) or DEFAULT_PRESET,
        columns={role: name for role, _sign, name in pairs},
        **reading,
    )
    if figure is not None:
        report.save_figure(report.churn_and_satisfaction_by_wait(fit), figure)
    output, loaded = save_behaviour(fit, named, default)
    scenario = calibration.write_scenario(fit, output)
    if json_:
        print_json(fit.to_dict() | {"behaviour_file": str(output), "scenario_file": str(scenario)})
        return
    print_stdout(calibration.customers_text(fit, loaded, output))
    if figure is not None:
        print_stdout(_("Wrote {}.").format(figure))
    print_stdout(_("To try the estimates, run: {}").format(format_command("run", str(scenario))))
