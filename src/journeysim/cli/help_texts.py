"""The ``--help`` texts of each command: a one-line summary and a full description with examples."""

from __future__ import annotations

# A paragraph that starts with "\b" is not rewrapped.
GETTING_STARTED = """\b
Begin with:
  journeysim new my-branch                    your own branch
  journeysim run lunch-hour                   an example
  journeysim new --example                    all examples, to copy and edit"""

EXIT_CODES_HELP = "Exit codes: 0 done, 2 invalid input, 3 stopped early, 1 internal error."

COMMAND_HELP = {
    "new": (
        "Write a map of your own branch and a first what-if.",
        """Write a commented map of your own branch, and a first what-if that runs at once.

It asks for opening hours, customers a day and people at the counter; Enter takes the number in brackets.

\b
Examples:
  journeysim new my-branch
  journeysim new second-branch --from tickets.xlsx
  journeysim new --example lunch-hour my-lunch-hour
""",
    ),
    "fit": (
        "Make a map of your branch from its own records.",
        """Make a map of your branch from the log of its ticket machine or phone system.

The log has a row per ticket or call, or per step (also XES): when the customer came, was served and left,
what for, and who served, as far as it says. Readings of a take-a-number display every few minutes will do,
too.

The map holds the recorded days and a usual day made of them; comments say what each number rests on. Beside
it, my-branch-recorded.yaml holds the recorded days alone.

\b
Examples, with your own records:
  journeysim fit tickets.csv -o my-branch.yaml
  journeysim fit january.xlsx february.xlsx --date-order dmy --column need=Anliegen
  journeysim fit --customers customers.csv
""",
    ),
    "run": (
        "Simulate a scenario and say which option to take.",
        """Simulate every option of a scenario, compare it with the baseline and say which one to take.

Everything is kept in a folder below runs/. The same command with more --replications extends a finished run.

\b
Examples:
  journeysim run lunch-hour
  journeysim run city-branch --set staff.tellers.count=5 --replications 100
  journeysim run lunch-hour --out answer.xlsx
  journeysim run RUN --details                          # RUN is the folder of a run
""",
    ),
    "report": (
        "Write the report on a run, one HTML file to forward, or an Excel workbook.",
        """Write the report on a run: an HTML page that needs no network and prints well, or an Excel file.

It says what to do and why, with numbers and figures, what that rests on, how sure it is, and how to get the
numbers again.

\b
Examples:
  journeysim run lunch-hour --report
  journeysim report RUN -o for-the-board.html
""",
    ),
    "golden": (
        "Find the improvement that is worth most for its cost.",
        """Find the small improvement that is worth most over three years for its cost.

It tries shorter service at each touchpoint, more attentive staff in each group, better waiting in each queue
and fewer failures, all under the same luck, and estimates the best two again on fresh replications.

\b
Examples:
  journeysim golden lunch-hour
  journeysim golden lunch-hour --cost service=10% --cost service.counter=20000
  journeysim golden lunch-hour --budget 30000
""",
    ),
    "select": (
        "Choose the best of many options, with a guarantee.",
        """Choose the best option of a scenario by one metric, with a stated probability of being right.

All options are simulated together under the same luck, and those that fall too far behind are dropped (the
procedure KN of Kim and Nelson). If the best leads all others by --lead or more, it is chosen with a
probability of at least 1 - alpha, and estimated again on fresh replications.

\b
Examples:
  journeysim select greeter
  journeysim select greeter --metric wait_mean_min --smallest --lead 0.5
""",
    ),
    "staff": (
        "Find the cheapest shifts that meet a target.",
        """Find the cheapest shifts that serve the customers of every touchpoint in time.

It searches all groups of people together, for each kind of day, and simulates the shifts found again with
other customers, beside today's roster.

Where people of the map have names, or with --week, it plans a week by date.

\b
Examples:
  journeysim staff city-branch
  journeysim staff city-branch --target '85% in 10 min' --target 'approval: 90% in 3 min'
  journeysim staff city-branch --shifts 4h,8h --break 1h --least 3 --least tellers=2
""",
    ),
    "sensitivity": (
        "Say what an answer depends on.",
        """Move every number by itself and rank them by how much a metric changes.

The numbers of the map go a fifth down and a fifth up, staff one server less and one more, all under the same
luck. A tornado is drawn into the run's folder.

\b
Examples:
  journeysim sensitivity RUN
  journeysim sensitivity lunch-hour --metric customers_end --option 'Fifth teller at lunch'
  journeysim sensitivity city-branch --metric wait_mean_min --vary staff.tellers.count=3..6
""",
    ),
    "validate": (
        "Predict recorded days and say how far a map can be trusted.",
        """Simulate the days of a log and say how far the map can be trusted.

Who came and who was on duty is taken from the log, everything else from the map; so use days from which the
map was not made. The answer says whether you can trust what-ifs on waits and on giving up, and where the map
is off.

\b
Examples, with your own map and records:
  journeysim validate my-branch.yaml tickets.csv
  journeysim validate my-branch.yaml january.csv february.csv --from 2027-02-01
""",
    ),
    "export": (
        "Write a run for other programs.",
        """Write a kept run for other programs: event logs, tables, a diagram.

\b
Formats:
  xes      event log of IEEE 1849, for process mining     ocel     object-centric event log, OCEL 2.0 (JSON)
  csv      a table as text                                parquet  a table as Parquet
  mermaid  the journey with its scores as a diagram       vidigi   event log for animations with vidigi

Event logs, of one option and one replication, and tables of steps or visits need a run with --steps.

\b
Examples:
  journeysim run city-branch --replications 2 --steps
  journeysim export RUN --format ocel --option Today --replication 2 -o log.ocel.json
  journeysim export RUN --format csv --table metrics -o metrics.csv
""",
    ),
    "check": (
        "Say what is wrong with maps, scenarios, behaviours and lessons.",
        """Report everything that is wrong with maps, scenarios, behaviours and lessons.

Each problem is one line, file:line:column: path: what is wrong, what was found, and a hint. Nothing is
simulated, except for lessons: 20 days show whether what they teach is true.

\b
Examples:
  journeysim check wangdian lunch-hour one-teller-ill
  journeysim check city-branch --calendar
""",
    ),
    "counts": (
        "Measure the arrivals of a map from a table of counts.",
        """Print arrivals by weekday, factors of named days and day_cv, measured from counts by date.

A few weeks are enough. Paste the result into the map in place of its arrivals. Days that the map names, and
the bank days after them, get factors; all others count as usual weekdays.

\b
Example, with your own table:
  journeysim counts quarter.csv city-branch
""",
    ),
    "draw": (
        "Draw a journey map, before a run or after it.",
        """Draw a journey map: stages, touchpoints on both sides of the line of visibility, queues, staff.

Given the folder of a run, it also shows how customers feel, how long they wait, and where things go worst.

\b
Examples:
  journeysim draw city-branch --week 2027-02-01 -o next-week.html
  journeysim draw wangdian -o wangdian.pdf
  journeysim draw RUN --option Today --golden counter
""",
    ),
    "demo": (
        "Show two branches with the same customers to a room.",
        """Let a room plan the tellers' lunch, and then guess what a change does to a branch.

The page opens in the browser and needs no network. A scenario becomes a lesson for each of its options.

\b
Examples:
  journeysim demo
  journeysim demo --file demo.html
  journeysim demo lunch-hour
""",
    ),
    "assumptions": (
        "List every constant of how people behave, with its source.",
        """List every constant of how people judge, tell, leave and choose, with its source.

For a scenario it marks the values that the scenario sets, and lists what its options change.

Below stand the numbers that each replication of a market draws anew, with their ranges and sources, and
whether the scenario has entered them.

\b
Examples:
  journeysim assumptions evidence
  journeysim assumptions lunch-hour
""",
    ),
    "schema": (
        "Print a JSON Schema for editors.",
        """Print the JSON Schema with which an editor completes and checks a file as you type.

\b
Example:
  journeysim schema journey > journey.json

\b
Then begin the YAML file with this line:
  # yaml-language-server: $schema=journey.json
""",
    ),
}
