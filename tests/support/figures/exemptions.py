"""Where a law does not apply, and why."""

import re

EXEMPTIONS = {
    "parts": {
        r"\[changed_days\]": "the days that an option changes are not all days",
        r"hotline: (?!(number of )?hang-ups).* by (step|channel)": "steps count attempts, the total callers",
        r"(satisfaction|days at a step) by (step|channel)": "a score or a delay belongs to no one part",
        r"hotline: number of hang-ups by month": "stored only for the last attempt, as its label says",
        r"by state": "a customer can be in several states, or in none",
        r"cost per visit by step": "a visit can pass several steps, so `check_step_costs` adds the costs up",
        r"branches: queue length by (step|branch)": "the total is that of an average branch",
        r"longest .* by (queue )?wait": "a rare band covers only the replications that reach it",
    },
    "stored": {
        r": leaving": "it has the unit of churn, but covers only visitors, and only the months of the run",
    },
    "flat": {
        r"(staff hours|successes) by month": "months differ in their open days",
        r"customers lost by tenure": "the bands differ in size",
        r"longest .* by month": "the longest grows with the days that the run has in a month",
    },
    "word": {
        r"app: (visits|volume|cases) by weekday": "a daily total has the closed days too, as labelled",
        r"saturday: .* by weekday .* Saturday": "a daily total has the option's own open days, as labelled",
        r"(staff hours|successes) by month": "the total of the months names its own period",
        r"hotline: number of hang-ups by (segment|weekday)": "of the last attempt, as its label says",
        r"(app|back_office): (service time|backlog) by": "alone, it is that of a named step with a queue",
        r": (complaints|(bad|good) stories( told)?) by (wait|queue wait|days)": "given and labelled per 100",
        r"returns: time by .*\[records\]": "the days of a case, as labelled, but alone a visit's minutes",
        r"(time|days) by (step|outcome)|satisfaction by step": "another figure, under its own label",
        r"(branches|market.*|lender|states): (nps|customer satisfaction) by": (
            "of visits or of customers, as labelled"
        ),
    },
}
"""By law, the reason for each pattern of "scenario: question [source of the parts] option"."""


def is_exempt(law, place):
    return any(re.search(pattern, place) for pattern in EXEMPTIONS.get(law, ()))
