"""The ``--help`` texts of each command: a one-line summary and a full description with examples."""

from __future__ import annotations

# A paragraph that starts with "\b" is not rewrapped.
GETTING_STARTED = """\b
Getting started:
  journeysim new my-branch                    create a map of your own branch
  journeysim run lunch-hour                   run an example
  journeysim examples                         list the examples that you can copy"""

EXIT_CODES_HELP = "Exit codes: 0 success, 2 invalid input, 3 stopped early, 1 internal error."

COMMAND_HELP = {
    "new": (
        "Create a map of your own branch and a first what-if.",
        """Create a commented journey map of your own branch, and a first what-if scenario that is ready to
run.

`journeysim new` asks for the opening hours, the customers per day and the number of counter staff. At each
question, press Enter to accept the default answer shown in brackets.

\b
Examples:
  journeysim new my-branch
  journeysim new second-branch --from tickets.xlsx
  journeysim new --example lunch-hour my-lunch-hour
""",
    ),
    "examples": (
        "List the built-in examples.",
        """List the built-in scenarios, journey maps and lessons. Every command accepts their names in place
of a file.

\b
Examples:
  journeysim examples
  journeysim new --example win-back my-win-back
""",
    ),
    "review": (
        "Review the latest month in all of a bank's branches.",
        """Fit a journey map to each branch of a bank, and summarise the latest month with the most urgent
findings first.

Put the exported logs in the folder's records sub-folder, and repeat the command every month. Your own edits
to the maps are kept. For the meanings that --column accepts, see `journeysim fit --help`.

\b
Examples, with your own records:
  journeysim review bank
  journeysim review bank -o month.html
""",
    ),
    "fit": (
        "Fit a journey map of your branch to its records.",
        """Build a journey map of your branch from the log of its ticket machine or phone system.

The log must have one row per ticket, call or service step, or be an XES event log. `journeysim fit` uses any
columns that show when a customer arrived, was served or left, what they came for, and who served them. If you
have no log, you can note the ticket numbers on the branch's queue display every few minutes and supply those.

The map describes both the recorded days and a typical day, and its comments give the source of each value. A
second map, my-branch-recorded.yaml, always replays the recorded days. To fit all of a bank's branches at
once, use `journeysim review`.

If a column is not recognised, give its meaning with --column. Times and dates are `arrived`, `called`,
`started`, `ended`, `left` and `day`. Durations are wait_min, service_min, total_min, ring_min, hold_min and
after_min (follow-up work), or the same with `_s` or `_ms`. The other meanings are `need`, `segment`,
`server`, `place` (the branch), `direction` (of a call), `id`, `rating`, `outcome` (of the visit) and
case_outcome.

\b
Examples, with your own records:
  journeysim fit tickets.csv -o my-branch.yaml
  journeysim fit january.xlsx february.xlsx --date-order dmy --column need=Anliegen
""",
    ),
    "fit-churn": (
        "Estimate churn from your customer records.",
        """Estimate churn from your customer records, and write a behaviour file and a scenario that uses it.

A table can have one row per customer (dates of joining and leaving, or a tenure and a flag), give the
customers who remain in each cohort, or give totals or churn rates by period. The output says how each column
was read. If a table is ambiguous, the message names the option that resolves it.

The usual meanings for --column are `id`, `joined`, `left`, `tenure`, `churned`, `active`, `entry`, `count`,
`segment`, `cohort`, `size`, `age`, `remaining`, `period`, `start`, `end`, `closed`, `opened` and churn_rate.
A ticket log has those of `fit`, and `customer`.

\b
Examples, with your own records:
  journeysim fit-churn customers.csv
  journeysim fit-churn cohorts.xlsx --period quarter -o ours.yaml
  journeysim fit-churn customers.csv --tickets tickets.csv --map my-branch.yaml
""",
    ),
    "run": (
        "Simulate a scenario and recommend an option.",
        """Simulate every what-if option in a scenario, compare each with the baseline and recommend the best.

The simulation results are saved in a folder under runs/. To add replications to a finished simulation, repeat
`journeysim run` with a higher --replications.

\b
Examples:
  journeysim run lunch-hour
  journeysim run city-branch --set staff.tellers.count=5 --replications 100
  journeysim run lunch-hour --months 6 -o answer.xlsx
  journeysim run RUN --details                          # RUN is the folder of a run
""",
    ),
    "report": (
        "Write a run's report as a shareable HTML file or an Excel workbook.",
        """Write a report on saved simulation results, as a printable offline HTML page or an Excel workbook.

The report recommends a what-if option and supports the recommendation with tables and charts. The report also
states the assumptions, the uncertainty of the results and how to reproduce them.

\b
Examples:
  journeysim run lunch-hour --report
  journeysim report
  journeysim report RUN -o for-the-board.html
""",
    ),
    "optimise": (
        "Find the improvement with the best return on its cost.",
        """Find the small service improvement that gives the best financial return for its cost (the "golden
point").

Four improvements are tried at every touchpoint, staff group or queue, with the same customers: faster service
(`service`), more attentive staff (`attentive`), better waiting conditions (`conditions`) and fewer failures
(`fails`). They are ranked by 3-year net present value (NPV) relative to cost, and the best two are tested
again in new simulations.

A cost is an amount or a percentage of the staff cost, for one kind of improvement or for one place; --details
prints the defaults. With --budget, the candidates also include extra shifts and the scenario's own options,
and no market is needed.

\b
Examples:
  journeysim optimise lunch-hour
  journeysim optimise lunch-hour --cost service=10% --cost service.counter=20000
  journeysim optimise lunch-hour --budget 30000
""",
    ),
    "best": (
        "Select the best of many options, with a statistical guarantee.",
        """Select the what-if option that is best on one metric, with a guaranteed probability of choosing
correctly.

All options are simulated with the same customers, and those that fall clearly behind are dropped (Kim and
Nelson's KN procedure). The risk of missing the best option is at most --alpha, provided that it leads by
--min-difference. By default, that is 1 percentage point for a rate, 0.5 min for a time, and 1% of the annual
staff cost or of all customers for money or customers. The winner is tested again in new simulations.

\b
Examples:
  journeysim best greeter
  journeysim best greeter --metric wait_mean_min --minimise --min-difference 0.5
""",
    ),
    "roster": (
        "Find the cheapest shifts that meet a service target.",
        """Find the cheapest staff shifts that meet the waiting-time target at every service point.

All staff groups are planned together, for each type of day (such as Mondays or pay days), and the proposal is
compared with the current roster in new simulations. The default target is to serve 80% of customers within
the scenario's `target_wait`.

One calendar week is planned if you give --week or if the map lists employees by name.

\b
Examples:
  journeysim roster city-branch
  journeysim roster city-branch --target '85% in 10 min' --target 'approval: 90% in 3 min'
  journeysim roster city-branch --shifts 4h,8h --break 1h --min-staff 3 --min-staff tellers=2
""",
    ),
    "sensitivity": (
        "Show which assumptions a result depends on.",
        """Vary each assumption in turn and rank the assumptions by their effect on a metric.

`journeysim sensitivity` raises and lowers each value in the journey map by 20%, and each staff count by 1.
All simulations in the sensitivity analysis use the same customers. A tornado chart of the most influential
assumptions is saved with the simulation results.

\b
Examples:
  journeysim sensitivity RUN
  journeysim sensitivity lunch-hour --metric customers_end --option 'Fifth teller at lunch'
  journeysim sensitivity city-branch --metric wait_mean_min --vary staff.tellers.count=3..6
""",
    ),
    "backtest": (
        "Test a map against recorded days.",
        """Test how accurate a journey map is by simulating the days in a ticket log and comparing the results
with the log.

Only the arrivals and the staff on duty come from the log. For a fair test, use days to which the map was not
fitted. The verdict says whether the map predicts waits and abandonment reliably, and where it does not.

\b
Examples, with your own map and records:
  journeysim backtest my-branch.yaml tickets.csv
  journeysim backtest my-branch.yaml january.csv february.csv --from 2027-02-01
""",
    ),
    "export": (
        "Export a saved run for other programs.",
        """Export saved simulation results as an event log, a table or a diagram for other programs.

\b
Formats:
  xes      event log of IEEE 1849, for process mining     ocel     object-centric event log, OCEL 2.0 (JSON)
  csv      a table as text                                parquet  a table as Parquet
  mermaid  the journey with its scores as a diagram       vidigi   event log for animations with vidigi

An exported event log covers one replication of one what-if option. To export an event log, or a table of
individual visits or their steps, first simulate with `journeysim run --save-steps`.

\b
Examples:
  journeysim run city-branch --replications 2 --save-steps
  journeysim export RUN --format ocel --option Today --replication 2 -o log.ocel.json
  journeysim export RUN --format csv --table metrics -o metrics.csv
""",
    ),
    "check": (
        "Check maps, scenarios, behaviour files and lessons for errors.",
        """Report all errors in journey maps, scenarios, customer behaviour files and training lessons.

Each error gives its position, the key, what is wrong and a hint. Nothing is simulated, except that a lesson's
stated answer is tested on 20 days.

\b
Examples:
  journeysim check wangdian lunch-hour one-teller-ill
  journeysim check city-branch --calendar
""",
    ),
    "arrivals": (
        "Estimate a map's arrivals from a table of customer counts.",
        """Estimate a branch's arrival rates from a table of customer counts by date and time of day.

A few weeks of counts are enough. The estimate covers each weekday and time of day, the random variation
between days (`day_cv`), and any special days that the map names, such as pay days and the business days after
them. Paste it into the map in place of its arrivals.

\b
Example, with your own table:
  journeysim arrivals city-branch quarter.csv
""",
    ),
    "draw": (
        "Draw a journey map, with or without simulation results.",
        """Draw a journey map as a diagram of its stages, customer-facing and back-office steps, queues and
staff.

If you give a folder of saved simulation results, the drawing also shows how customers feel, how long they
wait and where the worst problems are.

\b
Examples:
  journeysim draw RUN --persona regular:advice -o slide.png
  journeysim draw city-branch --week 2027-02-01 -o next-week.html
  journeysim draw wangdian -o wangdian.pdf
  journeysim draw RUN --option Today --golden counter
""",
    ),
    "explore": (
        "Move sliders and see who waits, who tells others and who leaves.",
        """Open a web page with sliders that change a branch's staffing, visits, service times, staff
attentiveness and waits.

The web page compares the slider settings with the branch as it is today. You can copy the current slider
settings from the web page as a scenario file. If you give a scenario, the sliders start at that scenario's
baseline. With -o, all slider settings are simulated in advance, so writing the file can take half an
hour.

\b
Examples:
  journeysim explore
  journeysim explore call-centre --customers 20000
  journeysim explore -o explore.html
""",
    ),
    "teach": (
        "Present an interactive lesson that compares two branches.",
        """Present an interactive lesson in which trainees plan the tellers' lunch breaks and predict how a
change affects a branch.

The lesson opens in a web browser and works offline. If you give a scenario, `journeysim teach` shows one
lesson for each of its what-if options.

\b
Examples:
  journeysim teach
  journeysim teach -o demo.html
  journeysim teach lunch-hour
""",
    ),
    "assumptions": (
        "List the assumptions about customer behaviour, with their sources.",
        """List every assumption about satisfaction, word of mouth, churn and choice of bank, with its source.

If you give a scenario, `journeysim assumptions` also shows which assumptions the scenario and its what-if
options change.

`journeysim assumptions` also lists the uncertain assumptions that are drawn at random for each simulation of
a customer market. Each uncertain assumption is shown with its range, its source and whether the scenario
fixes its value.

\b
Examples:
  journeysim assumptions evidence
  journeysim assumptions lunch-hour
""",
    ),
    "schema": (
        "Print a JSON Schema for editors.",
        """Print the JSON Schema that editors use to autocomplete and validate a file as you type.

\b
Example:
  journeysim schema journey > journey.json

\b
To use the schema in your editor, add this line at the top of your YAML file:
  # yaml-language-server: $schema=journey.json
""",
    ),
}
