"""The ``--help`` texts of each command: a one-line summary and a full description with examples."""

from __future__ import annotations

# A paragraph that starts with "\b" is not rewrapped.
GETTING_STARTED = """\b
Getting started:
  journeysim new my-branch                    create a map of your own branch
  journeysim run lunch-hour                   run an example
  journeysim examples                         list the examples that you can copy
  journeysim guide                            learn to write a map, on one page"""

EXIT_CODES_HELP = "Exit codes: 0 success, 2 invalid input, 3 stopped early, 1 internal error."

COMMAND_HELP = {
    "new": (
        "Create a map of your own branch and a first what-if.",
        """Create a commented journey map of your branch and a first scenario.

It asks for opening hours, daily customers and counter staff. Enter accepts the default in brackets.

With --from, it can read a sketch of the journey instead, and says what it understood and what it left out.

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
    "guide": (
        "Print a one-page guide to writing a map.",
        """Print the manual's page "Write a map": four complete scenarios to copy (a branch, a journey of
weeks, a phone queue and several branches), and further lines that maps often need.

\b
Examples:
  journeysim guide
  journeysim guide > guide.txt
""",
    ),
    "review": (
        "Review the latest month in all of a bank's branches.",
        """Fit a map to each branch of a bank and summarise the latest month, most urgent findings first.

Repeat it every month; your edits to the maps are kept. For --column, see `journeysim fit --help`.

\b
Examples, with your own records:
  journeysim review bank
  journeysim review bank -o month.html
""",
    ),
    "fit": (
        "Fit a journey map of your branch to its records.",
        """Build a journey map from the log of a ticket machine or phone system.

The log has a row per ticket, call or service step, or is an XES file. Ticket numbers noted from the queue
display every few minutes also work.

The map describes both the recorded days and a typical day. A second map, my-branch-recorded.yaml, always
replays the recorded days.

The meanings for --column are `arrived`, `called`, `started`, `ended`, `left`, `day`, `need`, `segment`,
`server`, `place` (the branch), `direction`, `id`, `rating`, `outcome` and case_outcome, and the durations
wait_min, service_min, total_min, ring_min, hold_min and after_min (also with `_s` or `_ms`).

\b
Examples, with your own records:
  journeysim fit tickets.csv -o my-branch.yaml
  journeysim fit january.xlsx february.xlsx --date-order dmy --column need=Anliegen
""",
    ),
    "fit-churn": (
        "Estimate churn from your customer records.",
        """Estimate churn from your customer records, and write a behaviour file and a scenario that uses it.

A table lists customers, cohorts, or totals or rates by period. The output says how each column was read.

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
        """Simulate a scenario's options, compare each with the baseline and recommend the best.

The run is saved under runs/. To extend it, repeat the command with more --replications.

\b
Examples:
  journeysim run lunch-hour
  journeysim run city-branch --set staff.tellers.count=+1 --replications 100
  journeysim run city-branch --grid staff.tellers.count=-1,+1,+2 -o sweep.png
  journeysim run lunch-hour --months 6 -o answer.xlsx
  journeysim run lunch-hour --option "One more machine" -o chain.png
  journeysim run RUN --details                          # RUN is the folder of a run
  journeysim run RUN --table staff
""",
    ),
    "report": (
        "Write a run's report as a shareable HTML file or an Excel workbook.",
        """Write a saved run's report as a printable offline page or an Excel workbook.

\b
Examples:
  journeysim run lunch-hour --report
  journeysim report
  journeysim report RUN -o for-the-board.html
""",
    ),
    "optimise": (
        "Find the improvement with the best return on its cost.",
        """Find the small improvement with the best return on its cost (the "golden point").

Faster service (`service`), more attentive staff (`attentive`), better waiting conditions (`conditions`) and
fewer failures (`fails`) are tried everywhere and ranked by 3-year NPV relative to cost. The best two are
confirmed in new simulations.

A cost is an amount or a percentage of staff cost; --details prints the defaults. With --budget, extra shifts
and the scenario's options compete too, and no market is needed.

\b
Examples:
  journeysim optimise lunch-hour
  journeysim optimise lunch-hour --cost service=10% --cost service.counter=20000
  journeysim optimise lunch-hour --budget 30000
""",
    ),
    "best": (
        "Select the best of many options, with a statistical guarantee.",
        """Select the best option as `run` does, or on one metric with a guaranteed probability of being
right.

Kim and Nelson's procedure misses the best option with a risk of at most --alpha, provided that it leads by
--min-difference: by default 1 percentage point, 0.5 min, or 1% of the annual staff cost or of all customers.

\b
Examples:
  journeysim best greeter
  journeysim best greeter --metric wait_mean_min --minimise --min-difference 0.5
""",
    ),
    "roster": (
        "Find the cheapest shifts that meet a service target.",
        """Find the cheapest shifts that meet the target at every service point.

All groups are planned together for each type of day. The default is the scenario's target for the service
level, or else 80% served within its `target_wait`.

With --week or named employees, one calendar week is planned.

\b
Examples:
  journeysim roster city-branch
  journeysim roster city-branch --target '85% in 10 min' --target 'approval: 90% in 3 min'
  journeysim roster city-branch --shifts 4h,8h --break 1h --min-staff 3 --min-staff tellers=2
""",
    ),
    "sensitivity": (
        "Show which assumptions a result depends on.",
        """Vary each assumption in turn and chart its effect on a metric.

The map's values move up and down by 20%, and staff counts by 1.

\b
Examples:
  journeysim sensitivity RUN
  journeysim sensitivity lunch-hour --metric customers_end --option 'Fifth teller at lunch'
  journeysim sensitivity city-branch --metric wait_mean_min --vary staff.tellers.count=-1..+2
""",
    ),
    "backtest": (
        "Test a map against recorded days.",
        """Test a map by simulating the days of a ticket log and comparing the results.

Only arrivals and staffing come from the log. For a fair test, use days to which the map was not fitted.

\b
Examples, with your own map and records:
  journeysim backtest my-branch.yaml tickets.csv
  journeysim backtest my-branch.yaml january.csv february.csv --from 2027-02-01
""",
    ),
    "export": (
        "Export a saved run for other programs.",
        """Export a saved run for other programs.

\b
Formats:
  xes      event log of IEEE 1849, for process mining     ocel     object-centric event log, OCEL 2.0 (JSON)
  csv      a table as text                                parquet  a table as Parquet
  mermaid  the journey with its scores as a diagram       vidigi   event log for animations with vidigi

An event log covers one replication of one option. Logs and tables of visits or steps need `journeysim run
--save-steps`.

\b
Examples:
  journeysim run city-branch --replications 2 --save-steps
  journeysim export RUN --format ocel --option Today --replication 2 -o log.ocel.json
  journeysim export RUN --table summary -o summary.csv
""",
    ),
    "check": (
        "Check maps, scenarios, behaviour files and lessons for errors.",
        """Report all errors in maps, scenarios, behaviour files and lessons.

A single map or scenario is also read back, so that you can see how it was understood.

Nothing is simulated, except that a lesson's answer is tested on 20 days.

\b
Examples:
  journeysim check wangdian lunch-hour one-teller-ill
  journeysim check city-branch --calendar
""",
    ),
    "arrivals": (
        "Estimate a map's arrivals from a table of customer counts.",
        """Estimate arrival rates from a few weeks of customer counts.

The estimate covers weekdays, times of day, `day_cv` and the map's special days. Paste it over the map's
arrivals.

\b
Example, with your own table:
  journeysim arrivals city-branch quarter.csv
""",
    ),
    "draw": (
        "Draw a journey map, with or without simulation results.",
        """Draw a journey map's stages, steps, queues and staff.

A saved run adds scores, waits and the worst problems.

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
        """Open a page of sliders for staffing, visits, service times, attentiveness and waits.

It compares your settings with the baseline and can copy them as a scenario. With -o, every setting is
simulated in advance, which can take half an hour.

\b
Examples:
  journeysim explore
  journeysim explore call-centre --customers 20000
  journeysim explore -o explore.html
""",
    ),
    "animate": (
        "Watch simulated customers move through their journey.",
        """Show simulated customers on their journey, with the baseline above an option.

It opens in a browser and works offline. A map or scenario is simulated first.

With a market, a .gif file gets a film of the town, in which stories spread and customers leave or join.

\b
Examples:
  journeysim animate clear-the-backlog
  journeysim animate RUN -o journey.html
  journeysim animate RUN -o town.gif
""",
    ),
    "teach": (
        "Present an interactive lesson that compares two branches.",
        """Present an interactive lesson in which trainees predict the effect of a change.

It opens in a browser and works offline. A scenario gives one lesson per option.

\b
Examples:
  journeysim teach
  journeysim teach -o demo.html
  journeysim teach lunch-hour
""",
    ),
    "assumptions": (
        "List the assumptions about customer behaviour, with their sources.",
        """List the behaviour parameters and their sampled ranges, with sources.

For a scenario, it also shows what the scenario and its options change.

\b
Examples:
  journeysim assumptions evidence
  journeysim assumptions lunch-hour
""",
    ),
    "schema": (
        "Print a JSON Schema for editors.",
        """Print the JSON Schema with which editors complete and validate a file.

\b
Example:
  journeysim schema journey > journey.json

\b
To use the schema in your editor, add this line at the top of your YAML file:
  # yaml-language-server: $schema=journey.json
""",
    ),
}
