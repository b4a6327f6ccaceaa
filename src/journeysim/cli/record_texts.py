"""What ``journeysim fit`` and ``validate`` say of a map: how far to trust it, and what that rests on."""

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
from journeysim.cli.guard import to_copy
from journeysim.cli.month_text import typed_values_to_check, with_since
from journeysim.cli.text_tables import Table, shortened, wrapped
from journeysim.journey import LIMITATION_TEXTS, TRUST_TEXTS, Limitation, describe_day_term, format_date_range
from journeysim.language import _, and_listed, filled, in_a_row, marked, one_text, says, translated
from journeysim.statistics import Estimate
from journeysim.tables import START_FROM_FIFO_NOTE, START_FROM_SERVER_NOTE, UTC_NOTE, QualityFinding
from journeysim.units import FloatArray

_MATTERS = 0.1
"""Share of the wait from which on it matters who is on duty."""


def fit_text(maps: FittedMaps) -> str:
    """How far the map can be trusted, the quality of the records, what was found, and what to do next."""
    lines = [
        *wrapped(translated(_made_of(maps)), "  "),
        *_section(_("How far to trust it"), _trust(maps)),
        *_section(_("What changed"), _changes(maps)),
        *_section(_("Your map"), _renewal(maps.renewal, maps.before)),
        *quality_lines(maps.quality),
        *_section(_("Found"), (*maps.log.reading, *maps.fit.presence.notes, *_facts(maps))),
        *_ratings(maps.ratings),
        *_section(_("Assumed"), _assumed(maps)),
        "",
        f"{_('Next')}  {to_copy('run', maps.path)}",
    ]
    return "\n".join(lines)


def _section(heading: str, texts: Iterable[str]) -> list[str]:
    """Texts below their heading; nothing without any."""
    lines = [line for text in texts for line in wrapped(f"  {translated(text)}", "    ")]
    return ["", heading, *lines] if lines else []


def _renewal(renewal: MapMerge | None, before: Path | None) -> Iterator[str]:
    """What became of the map that was there before, if there was one."""
    if renewal is None:
        return
    if renewal.kept:
        yield filled("kept as it was typed by hand: {}", in_a_row(renewal.kept))
    if renewal.left_out:
        yield filled("left out, as somebody had deleted it: {}", in_a_row(renewal.left_out))
    yield from typed_values_to_check(renewal)
    if renewal.gone:
        yield filled("no longer in the records: {}", in_a_row(renewal.gone))
    if renewal.is_known and renewal.renewed:
        sections = dict.fromkeys(path.partition(".")[0] for path in renewal.renewed)
        yield filled("renewed from the records: {}", in_a_row(sections))
    yield filled("the map before: {}", before)


def quality_lines(quality: Sequence[QualityFinding]) -> list[str]:
    """Faults in the rows of a log: how many rows, which fault, what was done, and an example."""
    if not quality:
        return []
    width = max(len(f"{finding.rows:,}") for finding in quality)
    lines = ["", _("Data quality (rows, what is wrong with them, what was done)")]
    for finding in quality:
        indent = " " * (width + 4)
        fault = translated(filled("{}: {}", filled(finding.rule), filled(finding.done)))
        lines += wrapped(f"  {finding.rows:>{width},}  {fault}", indent)
        if finding.example:
            lines.append(shortened(f"{indent}{translated(finding.example)}", 100))
    return lines


def _made_of(maps: FittedMaps) -> str:
    fit = maps.fit
    return filled(
        "{} is a map of your branch, made from {:,} customers on {} usual days, {}.",
        maps.path,
        fit.customers,
        len(fit.dates),
        format_date_range(fit.dates[0], fit.dates[-1]),
    )


def _changes(maps: FittedMaps) -> Iterator[str]:
    """What changed in the branch, and whether the map is of the days since then."""
    for change in maps.log.changes:
        since = with_since(change)
        if change.since == maps.since:
            yield filled("{}: the map uses only the days since then", since)
        elif maps.since is None or change.since > maps.since:
            yield filled("{}: too few days for a map of their own", since)
        else:
            yield since


def _trust(maps: FittedMaps) -> Iterator[str]:
    """Say how far to trust the map, and how well its last days were predicted from those before."""
    for kind, evidence in maps.fit.limitations.items():
        yield filled("{} ({})", filled(LIMITATION_TEXTS[kind]), evidence)
    if maps.trust is None:
        yield filled("it has no waits: the records do not say when anybody began to wait")
        return
    verdict = filled(TRUST_TEXTS[maps.trust])
    yield (
        filled("apart from that, {}", verdict)
        if maps.fit.limitations and maps.trust == "what-ifs"
        else verdict
    )
    if isinstance(maps.again, CaseVerdict):
        yield maps.again.sentence
    elif maps.again is not None:
        days = len(maps.again.test.dates)
        sentence = (
            marked("its last day, predicted from those before, has a {1}")
            if days == 1
            else marked("its last {} days, predicted from those before, have a {}")
        )
        yield filled(sentence, days, _waits(maps.again))


def _waits(verdict: Verdict) -> str:
    """Mean wait and share who gave up, simulated beside recorded."""
    recorded, simulated = map(verdict.wait_text, (verdict.wait.observed, verdict.wait.simulated))
    if verdict.test.of_displays:
        return filled("mean of {} people waiting in a line, recorded {}", simulated, recorded)
    waits = filled("mean wait of {}, recorded {}", simulated, recorded)
    if not verdict.test.gives_up:
        return waits
    gave_up = verdict.gave_up
    return filled("{}; {:.1%} give up, recorded {:.1%}", waits, gave_up.simulated, gave_up.observed)


def _facts(maps: FittedMaps) -> Iterator[str]:
    fit = maps.fit
    per_day, needs, lines = fit.customers / len(fit.dates), len(fit.start), len(fit.lines)
    of_needs = filled(marked("{} need") if needs == 1 else marked("{} needs"), needs)
    came = filled("{:,.0f} customers a day, {}", per_day, of_needs)
    if lines == 1:
        yield filled("{} in 1 line", came)
    else:
        yield filled("{} in {} lines", came, lines) if lines else came
    for kind in fit.days.others:
        days = and_listed([describe_day_term(term) for term in kind.terms])
        yield filled("on {} {:.1f} times as many customers come", days, kind.factor.value)
    if fit.outcomes:
        counts = in_a_row([filled("{} ({:,})", name, count) for name, count in fit.outcomes.items()])
        yield filled("case outcomes: {}; add the kind and value of each under outcomes in the map", counts)
    if fit.days.outside:
        yield filled("{:,} more came outside the hours of the map: left out", fit.days.outside)
    if len(fit.groups) > 1:
        several = [group for group, lines in fit.groups.items() if len(lines) > 1]
        groups = filled("{} groups of staff by what they serve", len(fit.groups))
        by_wait = several and fit.longest_wait.issuperset(several)
        yield filled("{}; they take whoever has waited longest", groups) if by_wait else groups
    if fit.gave_up[""].value > 0:
        yield filled("{:.1%} gave up waiting", fit.gave_up[""].value)
    if fit.lines and fit.servers is not None:
        yield _people_differ(fit.servers)
        if fit.servers.slower and not fit.time_factor:
            slower = len(fit.servers.slower)
            sentence = (
                marked("{} of them clearly takes longer: --by-speed gives that person a group")
                if slower == 1
                else marked("{} of them clearly take longer: --by-speed gives them a group of their own")
            )
            yield filled(sentence, slower)
    if fit.lines and fit.told_by_services:
        yield filled(
            "people on duty: those who served while somebody waited, and at other times the usual "
            "number for that hour"
        )


def _ratings(ratings: RatingComparison | None) -> list[str]:
    """How many rated, if anybody did, and their satisfied share beside that of the map."""
    if ratings is None:
        return []
    if not ratings.shares:
        alike = _("Ratings: {:,} of {:,} served customers rated, all alike: they tell nothing.")
        return ["", *wrapped(alike.format(ratings.rated, ratings.served), "  ")]
    counts = filled(
        "Ratings: {:,} of {:,} served customers rated; {} counted as satisfied.",
        ratings.rated,
        ratings.served,
        and_listed(ratings.satisfied),
    )
    rows = [
        [
            translated(_who(shares)),
            f"{shares.recorded.n:,}",
            f"{shares.recorded.value:.0%}",
            f"{shares.simulated:.0%}",
        ]
        for shares in ratings.shares
    ]
    head = ["", _("rated"), _("satisfied"), _("in the map")]
    return ["", *wrapped(translated(counts), "  "), *Table("", head, rows).lines()]


def _who(shares: SatisfiedShare) -> str:
    """Whose ratings are compared."""
    if shares.wait_min is None:
        return shares.touchpoint or filled("all")
    since, until = shares.wait_min
    if until == math.inf:
        return filled("waited {:.0f} min or more", since)
    return filled("waited {:.0f} to {:.0f} min", since, until)


def _people_differ(servers: ServerSpeeds) -> str:
    """How much longer the slowest take than the quickest, and whether it matters for the wait."""
    if round(servers.slowest_over_quickest, 2) == 0:
        return filled("{} people who seem to serve equally fast", servers.people)
    apart = filled(
        "of {} people, the slowest take {:.0%} longer than the quickest",
        servers.people,
        servers.slowest_over_quickest,
    )
    if servers.wait_by_day < _MATTERS:
        return filled("{}; for the wait it hardly matters who is on duty", apart)
    return filled(
        "{}; depending on who is on duty, the wait differs by about {:.0%} from day to day",
        apart,
        servers.wait_by_day,
    )


def _assumed(maps: FittedMaps) -> Iterator[str]:
    fit = maps.fit

    def is_read_as(sentence: str) -> bool:
        return any(says(line, sentence) for line in maps.log.reading)

    if is_read_as(UTC_NOTE):
        yield filled(
            "the branch keeps UTC time, as its records do: if not, name its zone, as in --zone Europe/Berlin"
        )
    yield filled("customers who are inside at closing time are served")
    if is_read_as(START_FROM_SERVER_NOTE) or is_read_as(START_FROM_FIFO_NOTE):
        yield filled(
            "people are served in the order in which they come: the records do not say when anybody "
            "was called"
        )
    if not fit.lines:
        yield filled("nobody waits for staff: the records do not say when a step was ready")
    elif not fit.gave_up[""].value > 0:
        yield filled(
            "nobody gives up waiting: the records name nobody who did; if some do, waits come out too long"
        )
    elif not fit.patience:
        yield filled("nobody gives up waiting: too few did to say after how long")
    returns = [again for place in fit.places.values() for way in place.route.ways for again in way.returns]
    if pooled := [again.count for again in returns if again.is_pooled]:
        yield filled(
            "rare routes to a later day share one delay per touchpoint: {} routes with {:,} visits in all",
            len(pooled),
            sum(pooled),
        )
    if untimed := [name for name, place in fit.places.items() if not place.has_service_times]:
        yield filled(
            "services at {} take as long as elsewhere: the records have no times", and_listed(untimed)
        )
    if any(place.route.cut_short for place in fit.places.values()):
        yield filled("cases end where the records end, which is too early for many: export more months")
    if fit.days.pooled:
        yield filled("weekdays with the same hours are alike: there are too few days to tell")
    if fit.days.day_cv is None:
        yield filled("days differ by chance alone: there are too few to tell")


def validation_text(verdict: Verdict, limitations: Sequence[Limitation] = ()) -> str:
    """The answer, what it rests on, and where the error is."""
    return _page(
        verdict,
        limitations,
        _closeness(verdict),
        _waits_by_hour(verdict),
        _waits_by_need(verdict),
        _worst(verdict),
    )


def cases_text(verdict: CaseVerdict, limitations: Sequence[Limitation] = ()) -> str:
    """The answer, and recorded beside simulated cases."""
    test, document = verdict.test, verdict.document
    days = _("{} days, {} to {}, on which {:,} cases began").format(
        len(test.dates), test.dates[0], test.dates[-1], test.cases
    )
    head = ("", _("happened"), _("simulated"), _("off by, 95%\ninterval over days"), _("cases\nbefore"))

    def row(name: str, number: int, measure: dict[str, float | None]) -> list[str]:
        happened, simulated, before = (
            "-" if measure[key] is None else f"{measure[key]:.2f}"
            for key in ("observed", "simulated", "before")
        )
        return [name, happened, simulated, _off_by(verdict.off_by(number)), before]

    measures = [
        row(translated(verdict.names[number]), number, document[key])
        for key, number in verdict.measures.items()
    ]
    first = len(verdict.names) - len(test.activities)
    activities = [
        row(activity["activity"], number, activity)
        for number, activity in enumerate(document["by_activity"], first)
    ]
    often = _("How often each activity was done in a case")
    return _page(
        verdict, limitations, Table(days, head, measures).lines(), Table(often, head, activities).lines()
    )


def _page(verdict: AnyVerdict, limitations: Sequence[Limitation], *parts: Sequence[str]) -> str:
    """The verdict, the numbers behind it, and at the end what was left out."""
    limits = [filled("Limitation: {}.", filled(LIMITATION_TEXTS[kind])) for kind in limitations]
    first = [
        line for text in (verdict.sentence, *limits, verdict.advice) for line in wrapped(translated(text), "")
    ]
    left_out = [translated(filled("Left out: {}.", note)) for note in verdict.test.notes]
    left_out += [line for note in verdict.test.roster_notes for line in wrapped(translated(note), "  ")]
    return "\n\n".join("\n".join(part) for part in [first, *parts, left_out] if part)


def _closeness(verdict: Verdict) -> list[str]:
    """How close the mean wait and the share who gave up are, over all days and by the hour."""
    test, unit, wait = verdict.test, *_wait_unit(verdict)
    title = _("waiting in a line") if test.of_displays else _("mean wait, {}").format(_(unit))
    measures = [(title, verdict.wait, WAIT_S, wait)]
    if test.gives_up:
        measures.append((_("gave up, %"), verdict.gave_up, GAVE_UP, _percent))
    rows, own_level = [], []
    for name, closeness, measure, as_text in measures:
        errors = [as_text(error) for error in closeness.errors]
        happened, simulated = as_text(closeness.observed), as_text(closeness.simulated)
        rows.append([name, happened, simulated, _off_by(closeness.off_by), *errors])
        own_level.append(f"{name} {as_text(Closeness.of(test, measure, test.at_own_level).simulated)}")
    head = ("", _("happened"), _("simulated"), _("off by, 95%\ninterval over days"), _("error\nby hour"))
    title = _("{} days, {} to {}, {:,.0f} customers").format(
        len(test.dates), test.dates[0], test.dates[-1], test.came.sum()
    )
    table = Table(title, (*head, _("formula's\nerror"), _("last month's\nerror")), rows)
    level = filled(
        "With services as long as on these days ({:+.0%}): {}.",
        test.service_level - 1,
        one_text(own_level, "{}, {}"),
    )
    lines = [*table.lines(), *wrapped(translated(level), "")]
    if test.usual is not None:
        changes = and_listed(test.usual.told or [filled("nothing that matters for waits")])
        lines += wrapped(translated(filled("Different from the usual day of the map: {}.", changes)), "")
    return lines


def _waits_by_hour(verdict: Verdict) -> list[str]:
    """Recorded beside simulated values by the hour, the first after the longest time without customers."""
    came = verdict.test.came.sum(axis=(0, 2))
    hours = [hour for hour in range(came.size) if came[hour]]
    gaps = [(hour - before) % came.size for before, hour in pairwise([*hours[-1:], *hours])]
    begins = gaps.index(max(gaps))
    rows = {f"{hour:02}:00": hour for hour in (*hours[begins:], *hours[:begins])}
    return _waits_by(_("By hour, ± half the 95% interval over days"), _("hour"), rows, came, 3, verdict)


def _waits_by_need(verdict: Verdict) -> list[str]:
    """Recorded beside simulated values by need."""
    test = verdict.test
    came = test.came.sum(axis=(0, 1))
    rows = {need: at for at, need in enumerate(test.needs) if came[at]}
    return _waits_by(_("By need, ± half the 95% interval over days"), _("need"), rows, came, 2, verdict)


def _waits_by(
    title: str, what: str, rows: Mapping[str, int], came: FloatArray, other: int, verdict: Verdict
) -> list[str]:
    """A table of recorded beside simulated values.

    Parameters
    ----------
    rows : their names, with their places in sums.
    came : customers, by place.
    other : axis of sums over which to add up.
    """
    test, unit, wait = verdict.test, *_wait_unit(verdict)
    observed, simulated = (waits.sum(axis=other) for waits in (test.observed, test.simulated))
    of_waits = _("waiting:\nhappened") if test.of_displays else _("wait, {}:\nhappened").format(_(unit))
    measures = [(of_waits, WAIT_S, wait)]
    if test.gives_up:
        measures.append((_("gave up, %:\nhappened"), GAVE_UP, _percent))
    lines = []
    for name, at in rows.items():
        cells = [name, f"{came[at]:,.0f}"]
        for _title, measure, as_text in measures:
            cells += [_with_half(over_days(observed[:, :, at], measure), as_text)]
            cells += [as_text(float(by_row(simulated.sum(axis=1), measure)[at]))]
        lines.append(cells)
    heads = [part for heading, *_rest in measures for part in (heading, _("simulated"))]
    return Table(title, (what, _("customers"), *heads), lines).lines()


def _worst(verdict: Verdict) -> list[str]:
    """The hours of the day that add most to the error, and their share of it."""
    if not verdict.worst_hours:
        return []
    sentence = (
        marked("{} o'clock makes up {:.0%} of the error in waits.")
        if len(verdict.worst_hours) == 1
        else marked("{} o'clock make up {:.0%} of the error in waits.")
    )
    return [translated(filled(sentence, and_listed(verdict.hours_text), verdict.worst_share))]


def _wait_unit(verdict: Verdict) -> tuple[str, Callable[[float], str]]:
    """Unit of waits, and the function that writes them in it."""
    if verdict.wait_unit == "min":
        return "min", lambda seconds: _number(seconds / 60)
    return verdict.wait_unit, _number


def _percent(share: float) -> str:
    return _number(100 * share)


def _number(value: float) -> str:
    return f"{value:.1f}" if math.isfinite(value) else "-"


def _with_half(estimate: Estimate, as_text: Callable[[float], str]) -> str:
    half = estimate.half_width
    return as_text(estimate.mean) + (f" ± {as_text(half)}" if math.isfinite(half) else "")


def _off_by(estimate: Estimate) -> str:
    if not math.isfinite(estimate.low):
        return f"{estimate.mean:+.1%}"
    interval = _("{} to {}").format(f"{estimate.low:+.0%}", f"{estimate.high:+.0%}")
    return f"{estimate.mean:+.1%} ({interval})"
