"""The template for each kind of finding on staff time and on the back office."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping

from journeysim.answer.estimates.workloads import MIN_WORKLOAD_CHANGE, Levels
from journeysim.answer.wording.phrases import Phrase, Priority, join_clauses
from journeysim.language import _, gettext_noop
from journeysim.utils.quantities import format_mean_count


def _format_levels(format_number: Callable[[float], str]) -> Callable[[Levels], str]:
    """Return a function that gives an option's level, and the baseline's too if that is notably different."""

    def format_levels(levels: Levels) -> str:
        before, after = map(format_number, levels)
        if before == after or math.isnan(levels.before) or levels.relative_change < MIN_WORKLOAD_CHANGE:
            return after
        return _("{after} instead of {before}").format(after=after, before=before)

    return format_levels


_VOLUME = {"n": _format_levels(format_mean_count)}
_WORK = {"hours": _format_levels("{:,.0f}".format), "utilisation": _format_levels("{:.0%}".format)}
_GROWTH = {"growth_per_day": format_mean_count}

WORK_PHRASES: Mapping[str, str | Phrase] = {
    # The largest change
    "customers_a_day": Phrase(gettext_noop("{n} customers a day"), formats=_VOLUME),
    "files_a_day": Phrase(gettext_noop("{n} files a day"), formats=_VOLUME),
    "tasks_a_day": Phrase(gettext_noop("{n} customers and files a day"), formats=_VOLUME),
    "step_changes_most": Phrase(
        gettext_noop("The largest change is at {name}, where {volume} take {hours} staff hours {period}."),
        formats=_WORK,
    ),
    "unstaffed_step_changes_most": gettext_noop(
        "The step that changes most is {name}, which handles {volume} without staff."
    ),
    "group_changes_most": Phrase(
        gettext_noop(
            "The largest change is for the {name}: {volume} keep them busy for {hours} hours "
            "{period}, or {utilisation} of their time."
        ),
        formats=_WORK,
    ),
    # Freed time
    "freed_time": gettext_noop("{hours} hours {period} for the {team} ({share} of their work)"),
    "frees": gettext_noop("it frees {time}"),
    "adds_work": gettext_noop("It adds {time}, and saves less than that time is worth."),
    "freed_value": gettext_noop(
        "The freed time is worth {value} {period}, but money is saved only if the roster shrinks."
    ),
    "freed_value_and_cost": gettext_noop(
        "The freed time is worth {value} {period}, against a cost of {cost}, but money is saved only if the "
        "roster shrinks, so the results do not count it."
    ),
    "freed_without_wage": Phrase(
        gettext_noop(
            "Money is saved only if the roster shrinks. To see what the time is worth, enter {key}."
        ),
        summary=gettext_noop("Money is saved only if the roster shrinks."),
    ),
    "hour_must_be_worth": Phrase(
        gettext_noop("The time covers the cost if an hour is worth more than {amount}."),
        priority=Priority("reversing", 100),
    ),
    "keep_for_cost": gettext_noop(
        "Keep {baseline}: {option} frees {time}, but costs more than that time is worth."
    ),
    "keep_for_successes": Phrase(
        gettext_noop("Keep {baseline}: {option} frees {time}, but {effects}."), join=join_clauses
    ),
    "work_moves": gettext_noop(
        "The {relieved} work {fewer} hours {period} less and the {burdened} {more} more; work that only "
        "moves does not count as freed."
    ),
    # The back office
    "overloaded": Phrase(
        gettext_noop(
            "{option} overloads the {team}: they receive {excess} more work than they can do, so their "
            "backlog grows by {growth_per_day} files a day."
        ),
        formats=_GROWTH,
        priority=Priority("unsound", 150),
    ),
    "also_overloaded": Phrase(
        gettext_noop("With {option}, the backlog of the {team} grows by {growth_per_day} files a day."),
        formats=_GROWTH,
        priority=Priority("unsound", 160),
    ),
    "no_spare_time": Phrase(
        gettext_noop(
            "{option} overloads the {team}: they are never idle, and their backlog stays at about {backlog} "
            "files."
        ),
        priority=Priority("unsound", 170),
    ),
    "waiting_files": Phrase(
        gettext_noop("{place}: on average {backlog} files wait; the {team} are {busy} busy"),
        formats={"backlog": format_mean_count},
    ),
    "backlog_clears": Phrase(
        gettext_noop(
            "the backlog at {place} peaks at about {files} files on {peak}, and clears on {cleared}"
        ),
        priority=Priority("unseen", 30),
    ),
    "backlog_remains": Phrase(
        gettext_noop(
            "the backlog at {place} peaks at about {files} files on {peak}, and has not cleared by {last}, "
            "the last simulated day"
        ),
        priority=Priority("unseen", 40),
    ),
    "cases_stranded": Phrase(
        gettext_noop(
            "{option} closes a branch with needs or outcomes that the next branch's map lacks, so their open "
            "cases are lost; add those to its map, or add their value by hand"
        ),
        priority=Priority("unsound", 190),
    ),
    "files_dropped": Phrase(
        gettext_noop(
            "{option} removes a step with files: they count as done on the first day, but not as a fall in "
            "the backlog, so its growth is too high; read open_cases_growth_per_day"
        ),
        priority=Priority("always", 100),
    ),
    "open_cases_unsteady": Phrase(
        gettext_noop(
            "the NPV of {option} can be far off, because open cases are valued as in a steady process; with "
            "a growing backlog, judge by the outcome value a year, and make any late change earlier"
        ),
        priority=Priority("unsound", 180),
    ),
    "one_off_lull": Phrase(
        gettext_noop(
            "{option} puts off later steps, which leaves a one-off lull, so the shorter waits that this "
            "brings do not last."
        ),
        priority=Priority("unsound", 184),
    ),
    "one_off_surge": Phrase(
        gettext_noop(
            "{option} brings later steps forward, which causes a one-off surge, so the longer waits that "
            "this brings do not last."
        ),
        priority=Priority("unsound", 186),
    ),
    "delay_before_overload": Phrase(
        gettext_noop(
            "the yearly gain or loss of {option} can be far off, because cases on their way to an overloaded "
            "team count as future successes; simulate a year"
        ),
        priority=Priority("always", 80),
    ),
    "one_off_value_gained": gettext_noop("It gains {amount} once, {timing}."),
    "one_off_value_lost": gettext_noop("It loses {amount} once, {timing}."),
    "while_change_lasts": gettext_noop("while the change lasts"),
    "cases_finish_sooner": gettext_noop("by finishing cases sooner"),
    "cases_finish_later": gettext_noop("by finishing cases later"),
    "cases_finish_at_other_times": gettext_noop("by finishing cases at other times"),
    "one_off_value_spread": gettext_noop("The net result spreads the one-off value over {years} years."),
    "free_interruptions": Phrase(
        gettext_noop(
            "the {team} work on files between customers; these interruptions are assumed to be free, so "
            "sharing staff may look too good"
        ),
        priority=Priority("unseen", 90),
    ),
}
