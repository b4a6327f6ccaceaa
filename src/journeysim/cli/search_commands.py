"""The search commands: ``golden``, ``select``, ``sensitivity`` and ``staff``.

As in ``commands``, slow imports are deferred until a command runs.
"""

from __future__ import annotations

from datetime import date, datetime, timedelta
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from journeysim.cli.commands import (
    ClusterOption,
    DetailsOption,
    JobsOption,
    JsonOption,
    LanguageOption,
    ResumeOption,
    RunsFolderOption,
    SeedOption,
    SetOption,
    answer_bank_question,
    make_replications_option,
)
from journeysim.cli.guard import (
    check_not_example,
    choose_language,
    print_json,
    print_result,
    print_stderr,
    print_stdout,
)
from journeysim.errors import InputError, Problem, parse_all
from journeysim.language import _, get_language, gettext_noop, lazy_format, translate_lazy, use_language

if TYPE_CHECKING:
    from journeysim.search import Illness, Sensitivity, ShiftRule, Staffing

MonthsOption = Annotated[
    int | None,
    typer.Option(
        metavar="N",
        min=1,
        help="Number of months to simulate; default: the number of months in the scenario file.",
    ),
]


def golden(
    scenario: Annotated[
        Path,
        typer.Argument(
            metavar="SCENARIO",
            help="A scenario file with a `market` section. Improvements are applied to the scenario's "
            "baseline.",
        ),
    ],
    set_: SetOption = None,
    months: MonthsOption = None,
    cost: Annotated[
        list[str] | None,
        typer.Option(
            metavar="LEVER=VALUE",
            help="Annual cost (VALUE) of one way to improve the branch (LEVER); repeatable. You can give a "
            "cost for faster service (`service`), more attentive staff (`attentive`), a more pleasant wait "
            "(`conditions`) or fewer failures (`fails`). To set the cost at one touchpoint, staff group or "
            "queue, add its name. With `service.counter=20000`, faster service at the counter costs 20,000 a "
            "year. The cost of an improvement can be an amount of money, or a percentage of the cost of the "
            "staff involved. --details prints the default costs.",
        ),
    ] = None,
    budget: Annotated[
        float | None,
        typer.Option(
            metavar="SUM",
            help="Find the best combination of changes that fits this annual budget, instead of the best "
            "single improvement. With --budget, the candidate changes also include extra shifts and the "
            "scenario's own what-if options. You can use --budget even if the scenario has no `market` "
            "section.",
        ),
    ] = None,
    replications: Annotated[
        int | None,
        make_replications_option(
            2,
            "Number of simulations of each candidate improvement; default: 4. The default rises to 10 if you "
            "use --budget and the scenario has no `market` section.",
        ),
    ] = None,
    fresh: Annotated[
        int | None,
        make_replications_option(
            2,
            "Number of new, independent simulations that confirm the best improvement; default: 10. If you "
            "use --budget, the default for --fresh is the number of replications set in the scenario.",
        ),
    ] = None,
    seed: SeedOption = None,
    jobs: JobsOption = None,
    cluster: ClusterOption = None,
    out: RunsFolderOption = Path("runs"),
    resume: ResumeOption = False,
    details: DetailsOption = False,
    json_: JsonOption = False,
    lang: LanguageOption = None,
) -> None:
    """Find the service improvement that returns the most 3-year NPV for its cost."""
    from journeysim.cli.search_texts import format_budget, format_golden, format_golden_tables
    from journeysim.cli.terminal import make_execution, print_notes, read_scenario, show_search_progress
    from journeysim.scenario import is_for_all_branches
    from journeysim.search import DEFAULT_FRESH, DEFAULT_SCREENING, golden as search, golden_document

    if budget is not None and is_for_all_branches(scenario):
        answer_bank_question(
            scenario,
            lang,
            as_json=json_,
            budget=budget,
            changes=set_ or (),
            replications=replications,
            seed=seed,
            jobs=jobs,
        )
        return
    execution = make_execution(out, seed=seed, jobs=jobs, cluster=cluster, resume=resume)
    loaded = read_scenario(scenario, set_, seed, months=months, lang=lang)
    with use_language(choose_language(loaded, lang, as_json=json_)):
        if budget is not None:
            from journeysim.search import budget_document, spend

            with show_search_progress(loaded, execution, lang) as execution:
                spending = spend(
                    loaded,
                    budget,
                    replications=replications,
                    fresh=fresh,
                    costs=cost or (),
                    name=str(scenario),
                    execution=execution,
                )
            print_result(spending, budget_document, format_budget, as_json=json_)
            return
        with show_search_progress(loaded, execution, lang) as execution:
            result = search(
                loaded,
                replications=replications or DEFAULT_SCREENING,
                fresh=fresh or DEFAULT_FRESH,
                costs=cost or (),
                name=str(scenario),
                execution=execution,
            )
        print_notes([*result.screening.notes, *(result.fresh.notes if result.fresh else ())])
        tables = format_golden_tables if details else None
        print_result(result, golden_document, format_golden, tables, as_json=json_)


def select(
    scenario: Annotated[
        Path, typer.Argument(metavar="SCENARIO", help="A scenario file with at least 2 what-if options.")
    ],
    metric: Annotated[
        str | None,
        typer.Option(
            metavar="METRIC",
            help="Metric by which the what-if options are compared; default: the metric on which "
            "`journeysim run` bases its recommendation.",
        ),
    ] = None,
    lead: Annotated[
        float | None,
        typer.Option(
            metavar="X",
            help="Smallest difference between two what-if options that is worth detecting, in the metric's "
            "units (the indifference zone). By default, a difference is worth detecting if it is at least 1 "
            "percentage point for a rate, or 0.5 min for a time. For money, the default threshold is 1% of "
            "the annual staff cost. For numbers of customers, the default threshold is 1% of all customers.",
        ),
    ] = None,
    alpha: Annotated[
        float, typer.Option(metavar="P", help="Maximum probability of selecting the wrong what-if option.")
    ] = 0.05,
    smallest: Annotated[
        bool,
        typer.Option(
            "--smallest",
            help="Select the what-if option with the lowest value of the metric instead of the highest.",
        ),
    ] = False,
    first: Annotated[
        int,
        make_replications_option(
            20, "Number of replications of each what-if option before any option is dropped."
        ),
    ] = 20,
    at_most: Annotated[
        int, make_replications_option(20, "Maximum number of replications of each what-if option.")
    ] = 500,
    set_: SetOption = None,
    seed: SeedOption = None,
    jobs: JobsOption = None,
    cluster: ClusterOption = None,
    out: RunsFolderOption = Path("runs"),
    resume: ResumeOption = False,
    json_: JsonOption = False,
    lang: LanguageOption = None,
) -> None:
    """Select the best option of a scenario by one metric, with a guaranteed probability of being right."""
    from journeysim.cli.search_texts import format_selection
    from journeysim.cli.terminal import make_execution, print_notes, read_scenario, show_search_progress
    from journeysim.search import SelectionRule, select as search, usual_lead, usual_metric

    execution = make_execution(out, seed=seed, jobs=jobs, cluster=cluster, resume=resume)
    loaded = read_scenario(scenario, set_, seed, lang=lang)
    with use_language(choose_language(loaded, lang, as_json=json_)):
        with show_search_progress(loaded, execution, lang) as execution:
            metric = metric or usual_metric(loaded)
            lead = usual_lead(loaded, metric) if lead is None else lead
            rule = SelectionRule(lead, alpha, first, at_most, smallest)
            result = search(loaded, metric, rule, name=str(scenario), execution=execution)
        print_notes(result.notes)
        print_result(result, lambda selected: selected.document, format_selection, as_json=json_)


def sensitivity(
    scenario: Annotated[
        Path,
        typer.Argument(
            metavar="SCENARIO",
            help="A scenario file, a journey map, or a folder of saved simulation results.",
        ),
    ],
    metric: Annotated[
        str | None,
        typer.Option(
            metavar="METRIC",
            help="Metric to analyse; default: the metric on which `journeysim run` bases its recommendation.",
        ),
    ] = None,
    vary: Annotated[
        list[str] | None,
        typer.Option(
            metavar="PATH[=LOW..HIGH]",
            help="Vary only this parameter; repeatable. The range for --vary can be two values (3..6), two "
            "multipliers (x0.7..x1.3) or two increments (-1..+1).",
        ),
    ] = None,
    option: Annotated[
        str | None,
        typer.Option(
            metavar="NAME", help="Analyse the difference between this what-if option and the baseline."
        ),
    ] = None,
    behaviour: Annotated[
        bool,
        typer.Option(
            "--behaviour",
            help="Also vary the customer behaviour parameters that are assumed rather than measured.",
        ),
    ] = False,
    all_: Annotated[
        bool,
        typer.Option(
            "--all",
            help="Vary all parameters, including customer routing, financial values and measured customer "
            "behaviour.",
        ),
    ] = False,
    set_: SetOption = None,
    months: MonthsOption = None,
    replications: Annotated[
        int,
        make_replications_option(
            2, "Number of simulations at the lowest and at the highest value of each varied parameter."
        ),
    ] = 4,
    seed: SeedOption = None,
    jobs: JobsOption = None,
    cluster: ClusterOption = None,
    out: RunsFolderOption = Path("runs"),
    picture: Annotated[
        Path | None,
        typer.Option(
            "-o",
            metavar="FILE",
            help="Also save the chart of the most influential assumptions (a tornado chart) to this .svg, "
            ".png or .pdf file.",
        ),
    ] = None,
    resume: ResumeOption = False,
    details: DetailsOption = False,
    json_: JsonOption = False,
    lang: LanguageOption = None,
) -> None:
    """Vary each parameter in turn and rank the parameters by their effect on a metric."""
    from journeysim.answer import open_run, recommend_option
    from journeysim.cli.search_texts import format_sensitivity, format_sensitivity_tables
    from journeysim.cli.terminal import (
        choose_run_folder,
        make_execution,
        print_notes,
        read_scenario,
        show_search_progress,
    )
    from journeysim.files import check_writable_file
    from journeysim.running import RunFolder
    from journeysim.search import sensitivity as search, sensitivity_document, usual_metric

    if picture is not None:
        from journeysim.report import get_image_format

        get_image_format(picture)
        check_writable_file(picture)
    finished = None
    if scenario.is_dir():
        scenario = choose_run_folder(scenario, lang)
        run, is_earlier = open_run(scenario), RunFolder(scenario).is_of_earlier_version()
        option, scenario = option or recommend_option(run).subject, scenario / "scenario.yaml"
        # The saved replications cannot be reused if the scenario or this version's parameters differ.
        finished = None if set_ or months is not None or seed is not None or is_earlier else run
    execution = make_execution(out, seed=seed, jobs=jobs, cluster=cluster, resume=resume)
    loaded = read_scenario(scenario, set_, seed, months=months, lang=lang)
    with use_language(choose_language(loaded, lang, as_json=json_)):
        with show_search_progress(loaded, execution, lang) as execution:
            result = search(
                loaded,
                metric or usual_metric(loaded),
                vary=vary or (),
                option=option,
                behaviour=behaviour,
                everything=all_,
                replications=replications,
                name=str(scenario),
                finished=finished,
                execution=execution,
            )
            pictures = _draw_tornado(result, picture)
        print_notes(result.run.notes)
        text, tables = (
            partial(format_sensitivity, pictures=pictures),
            format_sensitivity_tables if details else None,
        )
        print_result(result, sensitivity_document, text, tables, as_json=json_)


def _draw_tornado(result: Sensitivity, path: Path | None) -> list[Path]:
    """Save a tornado chart in the run's folder and at ``path``, and return the files written.

    No chart is drawn if no parameter changes the metric.
    """
    files = [] if result.run.folder is None else [result.run.folder / "figures" / "tornado.svg"]
    files += [] if path is None else [path]
    if not files or not any(swing.most > 0 for swing in result.swings):
        return []
    import polars as pl

    from journeysim.cli.search_texts import format_sensitivity_question
    from journeysim.report import save_figure, tornado

    is_significant = (pl.col("low") > 0) | (pl.col("high") < 0)
    # Plot only the parameters with a significant effect, or all parameters if none is significant.
    significant = result.table.filter(is_significant.any().over("parameter"))
    table = significant if significant.height else result.table
    texts = {end.text: translate_lazy(end.text) for swing in result.swings for end in swing.ends}
    table = table.with_columns(pl.col("value").replace(texts))
    currency = result.scenario.baseline_option.journey.currency
    figure = tornado(table, result.metric, currency=currency, title=format_sensitivity_question(result))
    for file in files:
        save_figure(figure, file)
    return files


RemovedOption = Annotated[str | None, typer.Option(hidden=True)]
"""A removed command-line option, which is rejected with a hint about its replacement."""


def staff(
    scenario: Annotated[Path, typer.Argument(metavar="SCENARIO", help="A scenario file or a journey map.")],
    target: Annotated[
        list[str] | None,
        typer.Option(
            metavar="'[TOUCHPOINT:] 80% in 10 min'",
            help="Waiting-time target for all service points, or for the one that you name; repeatable. The "
            "default target is to serve 80% of customers within the scenario's `target_wait`.",
        ),
    ] = None,
    shifts: Annotated[
        str, typer.Option(metavar="LENGTHS", help="Allowed shift lengths, including breaks.")
    ] = "4h,6h,8h",
    break_: Annotated[
        str,
        typer.Option(
            "--break", metavar="DURATION", help="Length of the break in shifts of more than 6 hours."
        ),
    ] = "30min",
    least: Annotated[
        list[str] | None,
        typer.Option(
            metavar="[GROUP=]N",
            help="Minimum number of staff on duty at any time, in total or in one staff group; repeatable.",
        ),
    ] = None,
    most: Annotated[
        list[str] | None,
        typer.Option(
            metavar="[GROUP=]N",
            help="Maximum number of employees per day, in total or in one staff group; repeatable.",
        ),
    ] = None,
    hours_a_week: Annotated[
        float | None,
        typer.Option(
            metavar="HOURS",
            min=1,
            help="Weekly working hours per employee, used to calculate how many employees the proposed "
            "shifts require.",
        ),
    ] = None,
    week: Annotated[
        datetime | None,
        typer.Option(
            formats=["%Y-%m-%d"],
            metavar="DATE",
            help="Plan shifts for each of the 7 days from this date, allowing for staff leave, pay days and "
            "holidays.",
        ),
    ] = None,
    ill: Annotated[
        str | None,
        typer.Option(
            metavar="NAME=DATE",
            help="Find cover for an employee who is off sick, changing that day's roster as little as "
            "possible.",
        ),
    ] = None,
    anew: Annotated[
        bool,
        typer.Option(
            "--anew",
            help="Plan a week's roster from scratch, even if the week already has one. Without --anew, an "
            "existing roster is changed as little as possible.",
        ),
    ] = False,
    write: Annotated[
        bool, typer.Option("--write", help="Write the proposed shifts into the journey map.")
    ] = False,
    set_: SetOption = None,
    replications: Annotated[
        int,
        make_replications_option(
            2, "Number of simulations of each candidate roster during the search for the cheapest shifts."
        ),
    ] = 10,
    fresh: Annotated[
        int,
        make_replications_option(
            2, "Number of new, independent simulations that confirm that the proposed shifts meet the target."
        ),
    ] = 30,
    seed: SeedOption = None,
    jobs: JobsOption = None,
    cluster: ClusterOption = None,
    out: RunsFolderOption = Path("runs"),
    json_: JsonOption = False,
    lang: LanguageOption = None,
    group: RemovedOption = None,
    slot: RemovedOption = None,
    shift_hours: RemovedOption = None,
    resume: Annotated[bool, typer.Option("--resume", hidden=True)] = False,
) -> None:
    """Find the cheapest shifts for all staff groups that meet every touchpoint's service target."""
    from journeysim.answer import Recommendation, save_answer
    from journeysim.cli.staffing_text import (
        ROSTER_PAGE,
        format_staffing,
        format_staffing_answer,
        list_roster_warnings,
    )
    from journeysim.cli.terminal import make_execution, print_notes, read_scenario, show_search_progress
    from journeysim.scenario import load_scenario
    from journeysim.search import parse_target, staff as search

    removed = {"group": group, "slot": slot, "shift-hours": shift_hours}
    targets = parse_all(parse_target, target or (), _check_removed_options(removed))
    if write:
        check_not_example(scenario)
    rule = _build_shift_rule(
        shifts, break_, _parse_headcounts("--least", least), _parse_headcounts("--most", most)
    )
    longest = max(rule.lengths_min) / 60
    if hours_a_week is not None and hours_a_week < longest:
        problem = "the weekly hours must be at least as long as the longest shift"
        raise InputError.at(
            "--hours-a-week", problem, f"{hours_a_week:g}", lazy_format("{:g} or more", longest)
        )
    execution = make_execution(
        out, replications=replications, seed=seed, jobs=jobs, cluster=cluster, resume=resume
    )
    loaded = read_scenario(scenario, set_, seed, lang=lang)
    journey, absence = loaded.baseline_option.journey, _parse_absence(ill)
    if (week or absence or journey.people) and journey.arrivals.recorded is not None:
        # Plan for expected arrivals, because the recorded days are in the past.
        loaded = load_scenario(scenario, changes=set_ or (), seed=seed, on_recorded_days=False)
    with use_language(choose_language(loaded, lang, as_json=json_)):
        with show_search_progress(loaded, execution, lang) as execution:
            first = week.date() if week else None
            staffing = search(
                loaded,
                targets,
                rule=rule,
                week=first,
                ill=absence,
                anew=anew,
                fresh=fresh,
                execution=execution,
            )
        option = None if staffing.missed or staffing.keeps_today else staffing.run.scenario.options[1].name
        save_answer(staffing.run, lambda: Recommendation(option, (format_staffing_answer(staffing, loaded),)))
        print_notes(staffing.run.notes)
        if staffing.by_date and staffing.run.folder:
            from journeysim.report import write_weekly_roster

            previous = loaded.baseline_option.journey if staffing.before else None
            first = staffing.kinds[0].dates[0]
            first -= timedelta(days=first.weekday() if absence else 0)
            page = staffing.run.folder / ROSTER_PAGE
            write_weekly_roster(
                staffing.journey,
                first,
                page,
                get_language(),
                before=previous,
                notes=list_roster_warnings(staffing),
            )
        if json_:
            people = {} if hours_a_week is None else {"people": staffing.people_needed(hours_a_week)}
            print_json(staffing.document | people)
        else:
            print_stdout(format_staffing(staffing, hours_a_week, loaded))
        if write:
            (print_stderr if json_ else print_stdout)(_write_shifts_to_map(Path(journey.file), staffing))


def _parse_absence(text: str | None) -> Illness | None:
    """Parse the ``--ill NAME=DATE`` option into an `Illness`, or return None if it was not given."""
    from journeysim.search import Illness

    if text is None:
        return None
    name, _equals, day = text.rpartition("=")
    try:
        return Illness(name.strip(), date.fromisoformat(day.strip()))
    except ValueError:
        raise InputError.at("--ill", "a name and a date are required", text, "Ben=2027-02-02") from None


def _write_shifts_to_map(path: Path, staffing: Staffing) -> str:
    """Write proposed staff shifts into a journey map file and return a message naming the file."""
    from journeysim.scenario import write_shifts

    if staffing.keeps_today:
        return _("Nothing was written, because today's roster should be kept")
    path, in_place = write_shifts(path, staffing.patches)
    message = (
        _("Written to {path}")
        if in_place
        else _(
            "The original file could not be edited, so the whole map was written to {path}, without its "
            "comments"
        )
    )
    return message.format(path=path)


def _check_removed_options(values: dict[str, str | None]) -> list[Problem]:
    """Return a problem for each obsolete command-line option that the user gave."""
    hints = {
        "group": gettext_noop("remove it, because all staff groups are now planned together"),
        "slot": gettext_noop("remove it, because shifts can now start at any half hour"),
        "shift-hours": gettext_noop("list the shift lengths with --shifts, such as 4h,6h,8h"),
    }
    return [
        Problem(f"--{name}", 0, 0, "", "this option has been removed", value, hints[name])
        for name, value in values.items()
        if value is not None
    ]


def _build_shift_rule(
    shifts: str, break_: str, minimum: dict[str, int], maximum: dict[str, int]
) -> ShiftRule:
    """Build a `ShiftRule` from the ``--shifts``, ``--break``, ``--least`` and ``--most`` options."""
    from journeysim.search import ShiftRule, parse_lengths, parse_minutes

    min_total = minimum.pop("", 0)
    return ShiftRule(parse_lengths(shifts), parse_minutes("--break", break_, 0), min_total, minimum, maximum)


def _parse_headcounts(option: str, settings: list[str] | None) -> dict[str, int]:
    """Parse ``[GROUP=]N`` values into headcounts by staff group, with the key ``""`` for the total."""
    people = {}
    for text in settings or []:
        name, _, number = text.rpartition("=")
        if not number.strip().isdecimal():
            problem = "a number of employees is required"
            raise InputError.at(option, problem, text, "2, or tellers=1")
        people[name.strip()] = int(number)
    return people
