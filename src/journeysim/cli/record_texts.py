"""The output of ``journeysim fit`` and ``journeysim validate`` for a single map."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from pathlib import Path

from journeysim.calibration import (
    GAVE_UP,
    WAIT_S,
    AnyVerdict,
    CaseVerdict,
    Closeness,
    FittedMaps,
    MapMerge,
    RatingComparison,
    SatisfiedShare,
    ServerSpeeds,
    Verdict,
    by_row,
    over_days,
)
from journeysim.cli.guard import format_command
from journeysim.cli.month_text import describe_edit_conflicts, format_dated_change
from journeysim.cli.text_tables import TextTable, truncate, wrap_text
from journeysim.journey import LIMITATION_TEXTS, TRUST_TEXTS, Limitation, describe_day_term, format_date_range
from journeysim.language import (
    _,
    contains_message,
    gettext_noop,
    join_messages,
    join_with_and,
    join_with_commas,
    lazy_format,
    translate_lazy,
)
from journeysim.statistics import Estimate
from journeysim.tables import START_FROM_FIFO_NOTE, START_FROM_SERVER_NOTE, UTC_NOTE, QualityFinding
from journeysim.units import FloatArray

_STAFF_EFFECT_THRESHOLD = 0.1
"""The relative day-to-day variation in the wait above which it matters who is on duty."""


def format_fit(maps: FittedMaps) -> str:
    """Format the output of ``fit``: trust level, data quality, findings, assumptions and next step."""
    lines = [
        *wrap_text(translate_lazy(_describe_source_data(maps)), "  "),
        *_format_section(_("How far to trust it"), _describe_trust(maps)),
        *_format_section(_("What changed"), _describe_changes(maps)),
        *_format_section(_("Your map"), _describe_refit(maps.renewal, maps.before)),
        *format_data_quality(maps.quality),
        *_format_section(
            _("Found"), (*maps.log.reading, *maps.fit.presence.notes, *_describe_findings(maps))
        ),
        *_format_ratings(maps.ratings),
        *_format_section(_("Assumed"), _describe_assumptions(maps)),
        "",
        f"{_('Next')}  {format_command('run', maps.path)}",
    ]
    return "\n".join(lines)


def _format_section(heading: str, texts: Iterable[str]) -> list[str]:
    """Return a heading followed by indented texts, or no lines if there are no texts."""
    lines = [line for text in texts for line in wrap_text(f"  {translate_lazy(text)}", "    ")]
    return ["", heading, *lines] if lines else []


def _describe_refit(renewal: MapMerge | None, before: Path | None) -> Iterator[str]:
    """Yield messages that describe how a refit was merged into the existing map, if there was one."""
    if renewal is None:
        return
    if renewal.kept:
        yield lazy_format("kept as it was typed by hand: {}", join_with_commas(renewal.kept))
    if renewal.left_out:
        yield lazy_format("left out, as somebody had deleted it: {}", join_with_commas(renewal.left_out))
    yield from describe_edit_conflicts(renewal)
    if renewal.gone:
        yield lazy_format("no longer in the records: {}", join_with_commas(renewal.gone))
    if renewal.is_known and renewal.renewed:
        sections = dict.fromkeys(path.partition(".")[0] for path in renewal.renewed)
        yield lazy_format("renewed from the records: {}", join_with_commas(sections))
    yield lazy_format("the map before: {}", before)


def format_data_quality(quality: Sequence[QualityFinding]) -> list[str]:
    """Format each data-quality finding with its row count, the action taken and an example."""
    if not quality:
        return []
    width = max(len(f"{finding.rows:,}") for finding in quality)
    lines = ["", _("Data quality (rows, what is wrong with them, what was done)")]
    for finding in quality:
        indent = " " * (width + 4)
        fault = translate_lazy(lazy_format("{}: {}", lazy_format(finding.rule), lazy_format(finding.done)))
        lines += wrap_text(f"  {finding.rows:>{width},}  {fault}", indent)
        if finding.example:
            lines.append(truncate(f"{indent}{translate_lazy(finding.example)}", 100))
    return lines


def _describe_source_data(maps: FittedMaps) -> str:
    fit = maps.fit
    return lazy_format(
        "{} is a map of your branch, made from {:,} customers on {} usual days, {}.",
        maps.path,
        fit.customers,
        len(fit.dates),
        format_date_range(fit.dates[0], fit.dates[-1]),
    )


def _describe_changes(maps: FittedMaps) -> Iterator[str]:
    """Yield a message for each change detected in the log, saying whether it limited the days fitted."""
    for change in maps.log.changes:
        since = format_dated_change(change)
        if change.since == maps.since:
            yield lazy_format("{}: the map uses only the days since then", since)
        elif maps.since is None or change.since > maps.since:
            yield lazy_format("{}: too few days for a map of their own", since)
        else:
            yield since


def _describe_trust(maps: FittedMaps) -> Iterator[str]:
    """Yield messages on a fitted map's limitations, trust level and backtest on its last days."""
    for kind, evidence in maps.fit.limitations.items():
        yield lazy_format("{} ({})", lazy_format(LIMITATION_TEXTS[kind]), evidence)
    if maps.trust is None:
        yield lazy_format("it has no waits: the records do not say when anybody began to wait")
        return
    verdict = lazy_format(TRUST_TEXTS[maps.trust])
    yield (
        lazy_format("apart from that, {}", verdict)
        if maps.fit.limitations and maps.trust == "what-ifs"
        else verdict
    )
    if isinstance(maps.again, CaseVerdict):
        yield maps.again.sentence
    elif maps.again is not None:
        days = len(maps.again.test.dates)
        sentence = (
            gettext_noop("its last day, predicted from those before, has a {1}")
            if days == 1
            else gettext_noop("its last {} days, predicted from those before, have a {}")
        )
        yield lazy_format(sentence, days, _compare_waits(maps.again))


def _compare_waits(verdict: Verdict) -> str:
    """Return a phrase that compares the simulated and recorded mean wait and abandonment rate."""
    recorded, simulated = map(verdict.wait_text, (verdict.wait.observed, verdict.wait.simulated))
    if verdict.test.of_displays:
        return lazy_format("mean of {} people waiting in a line, recorded {}", simulated, recorded)
    waits = lazy_format("mean wait of {}, recorded {}", simulated, recorded)
    if not verdict.test.gives_up:
        return waits
    gave_up = verdict.gave_up
    return lazy_format("{}; {:.1%} give up, recorded {:.1%}", waits, gave_up.simulated, gave_up.observed)


def _describe_findings(maps: FittedMaps) -> Iterator[str]:
    fit = maps.fit
    per_day, needs, lines = fit.customers / len(fit.dates), len(fit.start), len(fit.lines)
    needs_text = lazy_format(gettext_noop("{} need") if needs == 1 else gettext_noop("{} needs"), needs)
    arrivals = lazy_format("{:,.0f} customers a day, {}", per_day, needs_text)
    if lines == 1:
        yield lazy_format("{} in 1 line", arrivals)
    else:
        yield lazy_format("{} in {} lines", arrivals, lines) if lines else arrivals
    for kind in fit.days.others:
        days = join_with_and([describe_day_term(term) for term in kind.terms])
        yield lazy_format("on {} {:.1f} times as many customers come", days, kind.factor.value)
    if fit.outcomes:
        counts = join_with_commas(
            [lazy_format("{} ({:,})", name, count) for name, count in fit.outcomes.items()]
        )
        yield lazy_format(
            "case outcomes: {}; add the kind and value of each under outcomes in the map", counts
        )
    if fit.days.outside:
        yield lazy_format("{:,} more came outside the hours of the map: left out", fit.days.outside)
    if len(fit.groups) > 1:
        several = [group for group, lines in fit.groups.items() if len(lines) > 1]
        groups = lazy_format("{} groups of staff by what they serve", len(fit.groups))
        by_wait = several and fit.longest_wait.issuperset(several)
        yield lazy_format("{}; they take whoever has waited longest", groups) if by_wait else groups
    if fit.gave_up[""].value > 0:
        yield lazy_format("{:.1%} gave up waiting", fit.gave_up[""].value)
    if fit.lines and fit.servers is not None:
        yield _describe_speed_differences(fit.servers)
        if fit.servers.slower and not fit.time_factor:
            slower = len(fit.servers.slower)
            sentence = (
                gettext_noop("{} of them clearly takes longer: --by-speed gives that person a group")
                if slower == 1
                else gettext_noop(
                    "{} of them clearly take longer: --by-speed gives them a group of their own"
                )
            )
            yield lazy_format(sentence, slower)
    if fit.lines and fit.told_by_services:
        yield lazy_format(
            "people on duty: those who served while somebody waited, and at other times the usual "
            "number for that hour"
        )


def _format_ratings(ratings: RatingComparison | None) -> list[str]:
    """Format a table that compares recorded customer ratings with simulated satisfaction."""
    if ratings is None:
        return []
    if not ratings.shares:
        alike = _("Ratings: {:,} of {:,} served customers rated, all alike: they tell nothing.")
        return ["", *wrap_text(alike.format(ratings.rated, ratings.served), "  ")]
    counts = lazy_format(
        "Ratings: {:,} of {:,} served customers rated; {} counted as satisfied.",
        ratings.rated,
        ratings.served,
        join_with_and(ratings.satisfied),
    )
    rows = [
        [
            translate_lazy(_label_rating_group(shares)),
            f"{shares.recorded.n:,}",
            f"{shares.recorded.value:.0%}",
            f"{shares.simulated:.0%}",
        ]
        for shares in ratings.shares
    ]
    head = ["", _("rated"), _("satisfied"), _("in the map")]
    return ["", *wrap_text(translate_lazy(counts), "  "), *TextTable("", head, rows).format_lines()]


def _label_rating_group(shares: SatisfiedShare) -> str:
    """Return the row label of a group of ratings, which is a touchpoint or a range of waits."""
    if shares.wait_min is None:
        return shares.touchpoint or lazy_format("all")
    since, until = shares.wait_min
    if until == math.inf:
        return lazy_format("waited {:.0f} min or more", since)
    return lazy_format("waited {:.0f} to {:.0f} min", since, until)


def _describe_speed_differences(servers: ServerSpeeds) -> str:
    """Describe how much employees differ in service speed and how much that affects the wait."""
    if round(servers.slowest_over_quickest, 2) == 0:
        return lazy_format("{} people who seem to serve equally fast", servers.people)
    difference = lazy_format(
        "of {} people, the slowest take {:.0%} longer than the quickest",
        servers.people,
        servers.slowest_over_quickest,
    )
    if servers.wait_by_day < _STAFF_EFFECT_THRESHOLD:
        return lazy_format("{}; for the wait it hardly matters who is on duty", difference)
    return lazy_format(
        "{}; depending on who is on duty, the wait differs by about {:.0%} from day to day",
        difference,
        servers.wait_by_day,
    )


def _describe_assumptions(maps: FittedMaps) -> Iterator[str]:
    fit = maps.fit

    def is_read_as(sentence: str) -> bool:
        return any(contains_message(line, sentence) for line in maps.log.reading)

    if is_read_as(UTC_NOTE):
        yield lazy_format(
            "the branch keeps UTC time, as its records do: if not, name its zone, as in --zone Europe/Berlin"
        )
    yield lazy_format("customers who are inside at closing time are served")
    if is_read_as(START_FROM_SERVER_NOTE) or is_read_as(START_FROM_FIFO_NOTE):
        yield lazy_format(
            "people are served in the order in which they come: the records do not say when anybody "
            "was called"
        )
    if not fit.lines:
        yield lazy_format("nobody waits for staff: the records do not say when a step was ready")
    elif not fit.gave_up[""].value > 0:
        yield lazy_format(
            "nobody gives up waiting: the records name nobody who did; if some do, waits come out too long"
        )
    elif not fit.patience:
        yield lazy_format("nobody gives up waiting: too few did to say after how long")
    returns = [
        route_back
        for place in fit.places.values()
        for path in place.route.ways
        for route_back in path.returns
    ]
    if pooled := [route_back.count for route_back in returns if route_back.is_pooled]:
        yield lazy_format(
            "rare routes to a later day share one delay per touchpoint: {} routes with {:,} visits in all",
            len(pooled),
            sum(pooled),
        )
    if untimed := [name for name, place in fit.places.items() if not place.has_service_times]:
        yield lazy_format(
            "services at {} take as long as elsewhere: the records have no times", join_with_and(untimed)
        )
    if any(place.route.cut_short for place in fit.places.values()):
        yield lazy_format("cases end where the records end, which is too early for many: export more months")
    if fit.days.pooled:
        yield lazy_format("weekdays with the same hours are alike: there are too few days to tell")
    if fit.days.day_cv is None:
        yield lazy_format("days differ by chance alone: there are too few to tell")


def format_validation(verdict: Verdict, limitations: Sequence[Limitation] = ()) -> str:
    """Format the output of ``validate``: the verdict and tables of recorded and simulated waits."""
    return _format_page(
        verdict,
        limitations,
        _format_accuracy(verdict),
        _format_waits_by_hour(verdict),
        _format_waits_by_need(verdict),
        _describe_worst_hours(verdict),
    )


def format_case_validation(verdict: CaseVerdict, limitations: Sequence[Limitation] = ()) -> str:
    """Format the output of ``validate`` for a log of cases, comparing recorded and simulated cases."""
    test, document = verdict.test, verdict.document
    days = _("{} days, {} to {}, on which {:,} cases began").format(
        len(test.dates), test.dates[0], test.dates[-1], test.cases
    )
    head = ("", _("happened"), _("simulated"), _("off by, 95%\ninterval over days"), _("cases\nbefore"))

    def format_row(name: str, number: int, measure: dict[str, float | None]) -> list[str]:
        observed, simulated, before = (
            "-" if measure[key] is None else f"{measure[key]:.2f}"
            for key in ("observed", "simulated", "before")
        )
        return [name, observed, simulated, _format_relative_error(verdict.off_by(number)), before]

    measures = [
        format_row(translate_lazy(verdict.names[number]), number, document[key])
        for key, number in verdict.measures.items()
    ]
    first = len(verdict.names) - len(test.activities)
    activities = [
        format_row(activity["activity"], number, activity)
        for number, activity in enumerate(document["by_activity"], first)
    ]
    activity_title = _("How often each activity was done in a case")
    return _format_page(
        verdict,
        limitations,
        TextTable(days, head, measures).format_lines(),
        TextTable(activity_title, head, activities).format_lines(),
    )


def _format_page(verdict: AnyVerdict, limitations: Sequence[Limitation], *parts: Sequence[str]) -> str:
    """Join the verdict, the given tables and the notes on excluded data into one text."""
    limits = [lazy_format("Limitation: {}.", lazy_format(LIMITATION_TEXTS[kind])) for kind in limitations]
    first = [
        line
        for text in (verdict.sentence, *limits, verdict.advice)
        for line in wrap_text(translate_lazy(text), "")
    ]
    omitted = [translate_lazy(lazy_format("Left out: {}.", note)) for note in verdict.test.notes]
    omitted += [line for note in verdict.test.roster_notes for line in wrap_text(translate_lazy(note), "  ")]
    return "\n\n".join("\n".join(part) for part in [first, *parts, omitted] if part)


def _format_accuracy(verdict: Verdict) -> list[str]:
    """Format a table of the errors in mean wait and abandonment rate, overall and by hour."""
    test, unit, wait = verdict.test, *_choose_wait_format(verdict)
    title = _("waiting in a line") if test.of_displays else _("mean wait, {}").format(_(unit))
    measures = [(title, verdict.wait, WAIT_S, wait)]
    if test.gives_up:
        measures.append((_("gave up, %"), verdict.gave_up, GAVE_UP, _format_percent))
    rows, rescaled = [], []
    for name, accuracy, measure, formatter in measures:
        errors = [formatter(error) for error in accuracy.errors]
        observed, simulated = formatter(accuracy.observed), formatter(accuracy.simulated)
        rows.append([name, observed, simulated, _format_relative_error(accuracy.off_by), *errors])
        rescaled.append(f"{name} {formatter(Closeness.of(test, measure, test.at_own_level).simulated)}")
    head = ("", _("happened"), _("simulated"), _("off by, 95%\ninterval over days"), _("error\nby hour"))
    title = _("{} days, {} to {}, {:,.0f} customers").format(
        len(test.dates), test.dates[0], test.dates[-1], test.came.sum()
    )
    table = TextTable(title, (*head, _("formula's\nerror"), _("last month's\nerror")), rows)
    level = lazy_format(
        "With services as long as on these days ({:+.0%}): {}.",
        test.service_level - 1,
        join_messages(rescaled, "{}, {}"),
    )
    lines = [*table.format_lines(), *wrap_text(translate_lazy(level), "")]
    if test.usual is not None:
        changes = join_with_and(test.usual.told or [lazy_format("nothing that matters for waits")])
        lines += wrap_text(
            translate_lazy(lazy_format("Different from the usual day of the map: {}.", changes)), ""
        )
    return lines


def _format_waits_by_hour(verdict: Verdict) -> list[str]:
    """Format a table of recorded and simulated waits by hour of day.

    The table starts after the longest period without customers, so that night hours stay in order.
    """
    arrivals = verdict.test.came.sum(axis=(0, 2))
    hours = [hour for hour in range(arrivals.size) if arrivals[hour]]
    gaps = [(hour - before) % arrivals.size for before, hour in pairwise([*hours[-1:], *hours])]
    begins = gaps.index(max(gaps))
    rows = {f"{hour:02}:00": hour for hour in (*hours[begins:], *hours[:begins])}
    return _format_wait_table(
        _("By hour, ± half the 95% interval over days"), _("hour"), rows, arrivals, 3, verdict
    )


def _format_waits_by_need(verdict: Verdict) -> list[str]:
    """Format a table of recorded and simulated waits by customer need."""
    test = verdict.test
    arrivals = test.came.sum(axis=(0, 1))
    rows = {need: at for at, need in enumerate(test.needs) if arrivals[at]}
    return _format_wait_table(
        _("By need, ± half the 95% interval over days"), _("need"), rows, arrivals, 2, verdict
    )


def _format_wait_table(
    title: str,
    row_heading: str,
    rows: Mapping[str, int],
    arrivals: FloatArray,
    sum_axis: int,
    verdict: Verdict,
) -> list[str]:
    """Format a table of recorded and simulated waits and abandonment rates, by hour or by need.

    Parameters
    ----------
    rows : the index of each row in the backtest's arrays, by row label.
    arrivals : the number of customers at each index.
    sum_axis : the axis of the backtest's arrays to sum over.
    """
    test, unit, wait = verdict.test, *_choose_wait_format(verdict)
    observed, simulated = (waits.sum(axis=sum_axis) for waits in (test.observed, test.simulated))
    wait_heading = _("waiting:\nhappened") if test.of_displays else _("wait, {}:\nhappened").format(_(unit))
    measures = [(wait_heading, WAIT_S, wait)]
    if test.gives_up:
        measures.append((_("gave up, %:\nhappened"), GAVE_UP, _format_percent))
    lines = []
    for name, at in rows.items():
        cells = [name, f"{arrivals[at]:,.0f}"]
        for _title, measure, formatter in measures:
            cells += [_format_with_half_width(over_days(observed[:, :, at], measure), formatter)]
            cells += [formatter(float(by_row(simulated.sum(axis=1), measure)[at]))]
        lines.append(cells)
    heads = [part for heading, *_rest in measures for part in (heading, _("simulated"))]
    return TextTable(title, (row_heading, _("customers"), *heads), lines).format_lines()


def _describe_worst_hours(verdict: Verdict) -> list[str]:
    """Return a line that names the hours with the largest errors and their share of the total error."""
    if not verdict.worst_hours:
        return []
    sentence = (
        gettext_noop("{} o'clock makes up {:.0%} of the error in waits.")
        if len(verdict.worst_hours) == 1
        else gettext_noop("{} o'clock make up {:.0%} of the error in waits.")
    )
    return [translate_lazy(lazy_format(sentence, join_with_and(verdict.hours_text), verdict.worst_share))]


def _choose_wait_format(verdict: Verdict) -> tuple[str, Callable[[float], str]]:
    """Return the display unit of waits and a function that formats seconds in that unit."""
    if verdict.wait_unit == "min":
        return "min", lambda seconds: _format_number(seconds / 60)
    return verdict.wait_unit, _format_number


def _format_percent(share: float) -> str:
    return _format_number(100 * share)


def _format_number(value: float) -> str:
    return f"{value:.1f}" if math.isfinite(value) else "-"


def _format_with_half_width(estimate: Estimate, formatter: Callable[[float], str]) -> str:
    half = estimate.half_width
    return formatter(estimate.mean) + (f" ± {formatter(half)}" if math.isfinite(half) else "")


def _format_relative_error(estimate: Estimate) -> str:
    if not math.isfinite(estimate.low):
        return f"{estimate.mean:+.1%}"
    interval = _("{} to {}").format(f"{estimate.low:+.0%}", f"{estimate.high:+.0%}")
    return f"{estimate.mean:+.1%} ({interval})"
