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
    "fit": (
        "Fit a journey map of your branch to its records.",
        """Build a journey map of your branch from the log of its ticket machine or phone system.

The log must have one row per ticket, call or service step, or be an XES event log. `journeysim fit` uses any
columns that show when a customer arrived, was served or left, what they came for, and who served them. If you
have no log, you can note the ticket numbers on the branch's queue display every few minutes and supply those.

The fitted journey map describes both the real days recorded in the ticket log and a typical day derived from
them. Comments in the journey map give the source of each value. `journeysim fit` also writes a second journey
map, my-branch-recorded.yaml, which always replays the real days instead of simulating a typical one.

To fit all of a bank's branches at once, give a folder that has their logs in a sub-folder named records. For
a whole bank, `journeysim fit` writes one journey map per branch and summarises the latest month's records.
You can repeat `journeysim fit` every month without losing your manual edits to the journey maps.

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
        """Simulate every what-if option in a scenario, compare each with the baseline and recommend the best.

The simulation results are saved in a folder under runs/. To add replications to a finished simulation, repeat
`journeysim run` with a higher --replications.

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
        """Write a report on saved simulation results, as a printable offline HTML page or an Excel workbook.

The report recommends a what-if option and supports the recommendation with tables and charts. The report also
states the assumptions, the uncertainty of the results and how to reproduce them.

\b
Examples:
  journeysim run lunch-hour --report
  journeysim report RUN -o for-the-board.html
""",
    ),
    "golden": (
        "Find the improvement with the best return on its cost.",
        """Find the small service improvement that gives the best financial return for its cost (the "golden
point").

`journeysim golden` tries four types of improvement: faster service, more attentive staff, better waiting
conditions and fewer service failures. Each improvement is tried separately at every touchpoint, staff group
or queue, with the same simulated customers. Improvements are ranked by their 3-year net present value (NPV)
relative to their cost. Finally, `journeysim golden` retests the two best service improvements in new,
independent simulations.

\b
Examples:
  journeysim golden lunch-hour
  journeysim golden lunch-hour --cost service=10% --cost service.counter=20000
  journeysim golden lunch-hour --budget 30000
""",
    ),
    "select": (
        "Select the best of many options, with a statistical guarantee.",
        """Select the what-if option that is best on one metric, with a guaranteed probability of choosing
correctly.

`journeysim select` simulates all what-if options with the same customers and drops those that fall clearly
behind (Kim and Nelson's KN procedure). The risk of missing the best what-if option is at most --alpha,
provided that the best option beats all others by the margin given with --lead. The selected what-if option is
then tested again in new, independent simulations.

\b
Examples:
  journeysim select greeter
  journeysim select greeter --metric wait_mean_min --smallest --lead 0.5
""",
    ),
    "staff": (
        "Find the cheapest shifts that meet a service target.",
        """Find the cheapest staff shifts that meet the waiting-time target at every service point.

`journeysim staff` plans the shifts of all staff groups together, for each type of day (such as Mondays or pay
days). The proposed shifts are then compared with the current roster in new simulations with different
customers.

`journeysim staff` plans one specific calendar week if you give --week or if the journey map lists employees
by name.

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
    "validate": (
        "Test a map against recorded days.",
        """Test how accurate a journey map is by simulating the days in a ticket log and comparing the results
with the log.

`journeysim validate` takes only the arrivals and the staff on duty from the ticket log, and everything else
from the journey map. For a fair test, use days that were not used to fit the journey map. `journeysim
validate` reports whether the journey map predicts waits and queue abandonment reliably, and where it is
inaccurate.

\b
Examples, with your own map and records:
  journeysim validate my-branch.yaml tickets.csv
  journeysim validate my-branch.yaml january.csv february.csv --from 2027-02-01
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
individual visits or their steps, first simulate with `journeysim run --steps`.

\b
Examples:
  journeysim run city-branch --replications 2 --steps
  journeysim export RUN --format ocel --option Today --replication 2 -o log.ocel.json
  journeysim export RUN --format csv --table metrics -o metrics.csv
""",
    ),
    "check": (
        "Check maps, scenarios, behaviour files and lessons for errors.",
        """Report all errors in journey maps, scenarios, customer behaviour files and training lessons.

Each error is printed on one line that gives its position in the file, the key, what is wrong, the value found
and a hint. `journeysim check` normally simulates nothing. The exception is a training lesson, which asks
trainees to predict the effect of a change. For a lesson, `journeysim check` simulates 20 days to test the
answer given in the file.

\b
Examples:
  journeysim check wangdian lunch-hour one-teller-ill
  journeysim check city-branch --calendar
""",
    ),
    "counts": (
        "Estimate a map's arrivals from a table of customer counts.",
        """Estimate a branch's arrival rates from a table of customer counts by date and time of day.

A few weeks of customer counts are enough to estimate arrival rates. `journeysim counts` prints the arrival
rates for each weekday and their random day-to-day variation (`day_cv`). If the journey map names special
days, such as pay days, the command estimates how much busier or quieter they are. The arrival rate is also
estimated separately for the business day after a special day, such as a pay day. On ordinary days, the
estimated arrival rates depend only on the weekday and the time of day. Paste the output of `journeysim
counts` into the journey map to replace its arrivals.

\b
Example, with your own table:
  journeysim counts quarter.csv city-branch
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
baseline. With --file, all slider settings are simulated in advance, so writing the file can take half an
hour.

\b
Examples:
  journeysim explore
  journeysim explore call-centre --customers 20000
  journeysim explore --file explore.html
""",
    ),
    "demo": (
        "Present an interactive lesson that compares two branches.",
        """Present an interactive lesson in which trainees plan the tellers' lunch breaks and predict how a
change affects a branch.

The lesson opens in a web browser and works offline. If you give a scenario, `journeysim demo` shows one
lesson for each of its what-if options.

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
