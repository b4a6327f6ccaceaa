"""The ``--help`` texts of each command: a one-line summary and a full description with examples."""

from __future__ import annotations

# A paragraph that starts with "\b" is not rewrapped.
GETTING_STARTED = """\b
Getting started:
  journeysim new my-branch                    create a map of your own branch
  journeysim run lunch-hour                   run an example
  journeysim new --example                    list the examples that you can copy"""

EXIT_CODES_HELP = "Exit codes: 0 success, 2 invalid input, 3 stopped early, 1 internal error."

COMMAND_HELP = {
    "new": (
        "Create a map of your own branch and a first what-if.",
        """Create a commented map of your own branch and a first what-if that is ready to run.

The command asks for the opening hours, the customers per day and the number of counter staff. Press Enter to
accept the default in brackets.

\b
Examples:
  journeysim new my-branch
  journeysim new second-branch --from tickets.xlsx
  journeysim new --example lunch-hour my-lunch-hour
""",
    ),
    "fit": (
        "Fit a map of your branch to its records.",
        """Fit a map of your branch to the log of its ticket machine or phone system.

The log has one row per ticket, call or step (XES is also accepted). The command uses whichever of these it
finds: when the customer arrived, was served and left, what they needed, and who served them. Readings of a
take-a-number display every few minutes also work.

The map contains the recorded days and a typical day derived from them, with comments that give the source of
each value. A second file, my-branch-recorded.yaml, contains only the recorded days.

Given a bank's folder, the command fits a map for every branch in the logs in its records sub-folder, and
summarises the latest month. Run it again each month; your manual edits to the maps are kept.

\b
Examples, with your own records:
  journeysim fit tickets.csv -o my-branch.yaml
  journeysim fit january.xlsx february.xlsx --date-order dmy --column need=Anliegen
  journeysim fit --customers customers.csv
  journeysim fit bank
""",
    ),
    "run": (
        "Simulate a scenario and recommend an option.",
        """Simulate every option of a scenario, compare each with the baseline and recommend one.

The results are saved in a folder under runs/. To extend a finished run, repeat the command with a higher
--replications.

\b
Examples:
  journeysim run lunch-hour
  journeysim run city-branch --set staff.tellers.count=5 --replications 100
  journeysim run lunch-hour --out answer.xlsx
  journeysim run RUN --details                          # RUN is the folder of a run
""",
    ),
    "report": (
        "Write a run's report as a shareable HTML file or an Excel workbook.",
        """Write a run's report as a printable HTML page that works offline, or as an Excel workbook.

The report gives the recommendation with supporting tables and charts, its assumptions and uncertainty, and
how to reproduce the results.

\b
Examples:
  journeysim run lunch-hour --report
  journeysim report RUN -o for-the-board.html
""",
    ),
    "golden": (
        "Find the improvement with the best return on its cost.",
        """Find the small improvement with the highest 3-year NPV for its cost (the golden point).

The command tries shorter service at each touchpoint, more attentive staff in each group, better waiting
conditions in each queue and fewer failures, with the same customers in every option. The best two
improvements are then retested on independent replications.

\b
Examples:
  journeysim golden lunch-hour
  journeysim golden lunch-hour --cost service=10% --cost service.counter=20000
  journeysim golden lunch-hour --budget 30000
""",
    ),
    "select": (
        "Select the best of many options, with a statistical guarantee.",
        """Select the best option by one metric, with a guaranteed probability of being right.

All options are simulated with the same customers, and options that fall too far behind are eliminated (Kim
and Nelson's KN procedure). If the best option beats all others by at least --lead, it is selected with a
probability of at least 1 - alpha. The selected option is then retested on independent replications.

\b
Examples:
  journeysim select greeter
  journeysim select greeter --metric wait_mean_min --smallest --lead 0.5
""",
    ),
    "staff": (
        "Find the cheapest shifts that meet a service target.",
        """Find the cheapest shifts that meet the service-level target of every touchpoint.

The command plans all staff groups together for each type of day. It then compares the proposed shifts with
today's roster in new simulations with different customers.

If the map names its employees, or with --week, it plans a specific week by date.

\b
Examples:
  journeysim staff city-branch
  journeysim staff city-branch --target '85% in 10 min' --target 'approval: 90% in 3 min'
  journeysim staff city-branch --shifts 4h,8h --break 1h --least 3 --least tellers=2
""",
    ),
    "sensitivity": (
        "Show which assumptions a result depends on.",
        """Vary each assumption in turn and rank the assumptions by their effect on a metric.

The map's values are varied by 20% in each direction, and staff counts by 1, with the same customers in every
option. A tornado chart is saved in the run's folder.

\b
Examples:
  journeysim sensitivity RUN
  journeysim sensitivity lunch-hour --metric customers_end --option 'Fifth teller at lunch'
  journeysim sensitivity city-branch --metric wait_mean_min --vary staff.tellers.count=3..6
""",
    ),
    "validate": (
        "Test a map against recorded days.",
        """Simulate the days in a log and report how far the map can be trusted.

Arrivals and staff on duty come from the log, and everything else comes from the map, so use days that the map
was not fitted to. The result says whether what-ifs about waits and abandonment can be trusted, and where the
map is inaccurate.

\b
Examples, with your own map and records:
  journeysim validate my-branch.yaml tickets.csv
  journeysim validate my-branch.yaml january.csv february.csv --from 2027-02-01
""",
    ),
    "export": (
        "Export a saved run for other programs.",
        """Export a saved run as an event log, a table or a diagram for other programs.

\b
Formats:
  xes      event log of IEEE 1849, for process mining     ocel     object-centric event log, OCEL 2.0 (JSON)
  csv      a table as text                                parquet  a table as Parquet
  mermaid  the journey with its scores as a diagram       vidigi   event log for animations with vidigi

An event log covers one option and one replication. Event logs and tables of steps or visits require a run
with --steps.

\b
Examples:
  journeysim run city-branch --replications 2 --steps
  journeysim export RUN --format ocel --option Today --replication 2 -o log.ocel.json
  journeysim export RUN --format csv --table metrics -o metrics.csv
""",
    ),
    "check": (
        "Check maps, scenarios, behaviour files and lessons for errors.",
        """Report all problems in maps, scenarios, behaviour files and lessons.

Each problem is printed on one line, with its file:line:column, its path, what is wrong, the value found and a
hint. Nothing is simulated, except that a lesson is run for 20 days to test its claim.

\b
Examples:
  journeysim check wangdian lunch-hour one-teller-ill
  journeysim check city-branch --calendar
""",
    ),
    "counts": (
        "Estimate a map's arrivals from a table of customer counts.",
        """Estimate arrivals by weekday, factors for named days and day_cv from customer counts by date.

A few weeks of counts are enough. Paste the output into the map to replace its arrivals. Days that the map
names, and the business days after them, get their own factors. All other days count as typical weekdays.

\b
Example, with your own table:
  journeysim counts quarter.csv city-branch
""",
    ),
    "draw": (
        "Draw a journey map, with or without simulation results.",
        """Draw a journey map with its stages, front-stage and back-stage touchpoints, queues and staff.

Given the folder of a run, the drawing also shows how customers feel, how long they wait and where the worst
problems are.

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
        """Open a page with sliders for staff, visits, service time, attentiveness and an extra wait.

The page compares each what-if with today, and can copy the what-if as a scenario. Given a scenario, the page
starts from the scenario's baseline. With --file, every setting is simulated in advance, which can take
half an hour.

\b
Examples:
  journeysim explore
  journeysim explore call-centre --customers 20000
  journeysim explore --file explore.html
""",
    ),
    "demo": (
        "Present an interactive lesson that compares two branches.",
        """Let an audience plan the tellers' lunch breaks and then predict how a change affects a branch.

The page opens in the browser and works offline. Given a scenario, it shows one lesson for each option.

\b
Examples:
  journeysim demo
  journeysim demo --file demo.html
  journeysim demo lunch-hour
""",
    ),
    "assumptions": (
        "List the assumptions about customer behaviour, with their sources.",
        """List every assumption about satisfaction, word of mouth, churn and choice of bank, with its source.

Given a scenario, the list marks the values that the scenario sets and shows what its options change.

A second table lists the assumptions that are sampled in each replication of a market, with their ranges and
sources, and whether the scenario has fixed their values.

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
Then add this line at the top of the YAML file:
  # yaml-language-server: $schema=journey.json
""",
    ),
}
