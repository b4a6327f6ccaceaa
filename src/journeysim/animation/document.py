"""The data of an animation, its page, and its display in a notebook."""

from __future__ import annotations

import math
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime, time, timedelta
from html import escape
from pathlib import Path
from typing import Any, cast

import polars as pl

from journeysim.animation.ending import build_town_data
from journeysim.animation.people import (
    build_record,
    choose_featured,
    list_extra_waits,
    list_other_waits,
    number_customers,
    pack_people,
)
from journeysim.animation.result import build_card, name_tone, rank_figures
from journeysim.animation.sample import Average, Record, Sample, choose_sample
from journeysim.animation.scene import lay_out_scene
from journeysim.animation.staff import assign_desks, iter_staff
from journeysim.answer.decision.decide import find_pictured_option
from journeysim.answer.replay import is_of_earlier_version
from journeysim.answer.run_result import Run
from journeysim.errors import InputError, suggest_name
from journeysim.language import Language, _, get_language, join_sentences, lazy_format, use_language
from journeysim.market.timing import find_timing
from journeysim.pages.assembly import assemble_page
from journeysim.report.drawing import build_slide, choose_options
from journeysim.report.drawing.counting.sample import (
    choose_drawn_run,
    describe_replay,
    find_largest_branch,
    select_largest_branch,
)
from journeysim.report.drawing.counting.saved_steps import WITHDRAWN
from journeysim.report.drawing.formats import ShownValue, format_heading, format_per_hundred
from journeysim.report.drawing.slide import Band, SlideContent
from journeysim.report.drawing.slide.flow import classify_cause
from journeysim.running.kept_weeks import list_acting_dates
from journeysim.scenario.scenario import Scenario, resolve_option_name
from journeysim.utils.files import check_writable_file, write_atomically

PAGE_FOLDER = Path(__file__).parent / "page"
_PLAYER_SCRIPTS = ("figures.js", "people.js", "staff.js", "crowd.js", "player.js")
_MAX_PLAYBACK_S, _MAX_DAY_S = 100, 2.0
"""The longest playback, and the longest time that a day of a long journey takes in it."""
_MIN_SHARED = 0.98
"""The share of the cases that two options must have in common to count as having the same customers."""
_TOTALS = {"finished": "finished", "gave_up": "gave_up", "bad": "dissatisfied"}
"""The running totals, with the names of their averages in a `Band`."""


@dataclass(frozen=True)
class Animation:
    """A self-contained web page on which simulated customers move through their journey.

    A notebook shows it as the result of a cell.

    Attributes
    ----------
    headline : the finding, averaged over the whole run.
    html : the page.
    """

    headline: str
    html: str = field(repr=False)
    _input_files: frozenset[Path] = field(default=frozenset(), repr=False, compare=False)

    def save(self, file: str | Path) -> Path:
        """Write the page to an HTML file, and return its path."""
        check_writable_file(Path(file), self._input_files)
        write_atomically(Path(file), self.html.encode())
        return Path(file)

    def _repr_html_(self) -> str:
        style = "width:100%;aspect-ratio:16/9;min-height:420px;border:0"
        attributes = (
            f'title="{escape(self.headline)}" style="{style}" sandbox="allow-scripts" allowfullscreen'
        )
        return f'<iframe {attributes} srcdoc="{escape(self.html)}"></iframe>'


def animate(
    run: Run, option: str | None = None, *, need: str | None = None, language: Language | None = None
) -> Animation:
    """Animate the customers of a run, with the baseline above an option.

    The page shows one day or, for journeys of several visits, one replication or a part of it. That sample is
    the one most like the run's averages, and never contradicts a clear difference between them. With a
    market, the page ends with the town, in which stories spread and customers leave or join.

    Parameters
    ----------
    run : a finished run, some of whose replications are simulated again.
    option : the option below the baseline. The default is the one that the answer names, or else the first.
        The baseline's name shows it alone.
    need : the need to follow. The default is the one that the answer names, or else the commonest.
    language : language of the page. The default is the map's language.

    Raises
    ------
    InputError
        If the run has no such option or need, or no sample agrees with its averages.
    TypeError
        If ``run`` is not a run.

    Examples
    --------
    >>> import journeysim
    >>> options = {"Today": {}, "Five tellers": {"staff.tellers.count": "+1"}}
    >>> result = journeysim.run("city-branch", options=options, days=1, replications=2)
    >>> journeysim.animate(result).save("tellers.html").name
    'tellers.html'
    """
    if not isinstance(given := cast("object", run), Run):
        raise TypeError(f"run: the result of journeysim.run is required, found {type(given).__name__}")
    option = option and resolve_option_name(run.scenario, option)
    check_names(run.scenario, option, need)
    baseline = run.scenario.baseline
    if option is None:
        others = [name for name in run if name != baseline]
        subject = find_pictured_option(run)
        option = subject if subject in others else next(iter(others), None)
    run = choose_drawn_run(run)
    compared = None if option == baseline else option
    with use_language(run.scenario.spoken(language)):
        data = build_animation(run, build_slide(run, compare=compared, need=need, with_queues=True))
        town = None
        if compared is not None and run.scenario.baseline_option.market is not None:
            town = _film_same_run(run, compared)
            if town is None:
                reason = _("The town is left out, because this run cannot be simulated again exactly.")
                data["note"] = join_sentences([data["note"], reason])
        html = assemble_page(
            [PAGE_FOLDER],
            "animation.html",
            ["player.css", "animation.css"],
            [*_PLAYER_SCRIPTS, *(["town_player.js"] if town else []), "animation.js"],
            {"animation": data, "town": town, "language": str(get_language())},
            [get_language()],
        )
    return Animation(data["headline"], html, run.scenario.input_files)


def _film_same_run(run: Run, option: str) -> dict[str, Any] | None:
    """Return the town of a run with a market, or None if a replay would not give the page's figures."""
    if is_of_earlier_version(run):
        return None
    try:
        return build_town_data(run, option)
    except InputError:  # such as for a run that was opened without its custom rules
        return None


def check_names(scenario: Scenario, option: str | None, need: str | None) -> None:
    """Raise `InputError` if a scenario has no such option or need."""
    choose_options(scenario, option, None)
    needs = list(select_largest_branch(scenario, scenario.baseline_option).journey.needs)
    if need not in (None, *needs):
        hint = suggest_name(str(need), needs) or lazy_format("for example {}", needs[0])
        raise InputError.at("need", "a need of the map is required", str(need), hint)


def build_animation(run: Run, content: SlideContent, *, for_room: bool = False) -> dict[str, Any]:
    """Return the data that ``player.js`` needs to animate a slide, in the current language.

    An animation ``for_room`` has fewer labels, which an audience can read from afar.
    """
    tallies, averages = content.figures.tallies, _list_averages(content)
    records = _build_records(run.scenario, content)
    sample = choose_sample(records, averages, _list_dates_to_show(run.scenario, content))
    if sample is None:
        problem = "no simulated period agrees with all the clear averages, so an animation would mislead"
        raise InputError.at(run.scenario.name, problem, hint="simulate more days, or use journeysim draw")
    cases = pl.concat(each.cases for each in sample.records)
    origin, end = _find_span(sample, cases)
    causes: list[str] = cases["cause"].drop_nulls().unique().sort().to_list()
    customers = number_customers(sample.records)
    desks = assign_desks(content)
    staffed = {stop for stops in desks.values() for stop in stops}
    extra_waits = [list_extra_waits(content, each) for each in tallies]
    scene = lay_out_scene(content, staffed, extra_waits, for_room=for_room)
    shown = _describe_sample(run, sample)
    return scene | {
        "context": _describe_context(content),
        "headline": _("On average, {finding}").format(finding=content.change or content.headline),
        "shown": shown,
        "note": join_sentences([shown, *_describe_basis(sample), *describe_replay(run)]),
        "is_long": sample.is_long,
        # the clock at time 0; the seconds shown, recorded and needed to play
        "start": origin.isoformat(),
        "length": (end - origin).total_seconds(),
        "record_end": (cases.select(pl.max_horizontal("start", "end").max()).item() - origin).total_seconds(),
        "seconds": min(_MAX_PLAYBACK_S, sample.days * _MAX_DAY_S if sample.is_long else math.inf),
        "endings": [_describe_ending(content, cause) for cause in causes],
        "card": build_card(content, rank_figures(run, content), most_extras=1 if for_room else 2),
        "featured": choose_featured(sample.records, customers, averages),
        "bands": [
            geometry
            | {"title": band.title, "averages": _describe_averages(band)}
            | {"people": pack_people(tally, record, customers, causes, origin)}
            | {"others": list_other_waits(content, tally, sample, origin)}
            | {"staff": list(iter_staff(run.scenario, content, tally, desks, sample, customers, origin))}
            for band, geometry, record, tally in zip(
                content.bands, scene["bands"], sample.records, tallies, strict=True
            )
        ],
    }


def _describe_context(content: SlideContent) -> str:
    """Return the line above the headline. Its money names the option if the verdict is about another."""
    money, option = content.money, content.bands[-1].title
    if money and not content.context.endswith(option):
        money = _("{subject}: {text}").format(subject=option, text=money)
    return " · ".join(filter(None, [content.context, money]))


def _build_records(scenario: Scenario, content: SlideContent) -> list[Record]:
    """Return the cases to choose from. A single day must be one on which a temporary change applies."""
    records = [build_record(content, each) for each in content.figures.tallies]
    option = content.figures.tallies[-1].sample.option
    timing = find_timing(option, scenario.baseline_option)
    span = timing.branches[find_largest_branch(scenario)].span if timing.branches else None
    if span is None or not (timing.maps_end or timing.begins_late) or not content.figures.is_single_visit:
        return records
    is_during = pl.col("start").dt.date().is_between(span.first, span.last)
    during = [each.keep(each.cases.filter(is_during)) for each in records]
    return during if all(each.cases.height for each in during) else records


def _list_dates_to_show(scenario: Scenario, content: SlideContent) -> Collection[date]:
    """Return the dates of a simulated year on which the option acts, or none if it acts on all."""
    option = content.figures.tallies[-1].sample.option
    return list_acting_dates(option, scenario.baseline_option) if option.simulates_year else ()


def _list_averages(content: SlideContent) -> dict[str, Average]:
    """Return the averages that the page shows, with the keys that `choose_sample` takes."""
    values: dict[str, Sequence[ShownValue]] = {
        key: [band.totals[name] for band in content.bands] for key, name in _TOTALS.items()
    }
    for number, column in enumerate(content.columns):
        key = "duration" if column.kind == "end" else str(number)
        values[key] = [band.cells[number].duration_min for band in content.bands]
    return {key: Average([each.value for each in its], bool(its[-1].judge())) for key, its in values.items()}


def _find_span(sample: Sample, cases: pl.DataFrame) -> tuple[datetime, datetime]:
    """Return the start and end of the playback. That of a day leaves out the hours without customers."""
    start = datetime.combine(sample.first_day, time())
    end = start + timedelta(sample.days)
    if sample.is_long:
        return start, end
    times = pl.concat([cases["start"], cases["end"]]).drop_nulls()
    times = times.filter(times.is_between(start, end, "left"))
    first = times.dt.truncate("30m").min()
    last = times.dt.truncate("30m").max()
    return cast(datetime, first), cast(datetime, last) + timedelta(minutes=30)


def _describe_averages(band: Band) -> dict[str, dict[str, Any]]:
    """Return the average of each running total, with the tone of a clear change."""
    totals = {key: band.totals[name] for key, name in _TOTALS.items()}
    bad = totals["bad"]
    totals["good"] = replace(
        bad, value=1 - bad.value, before=1 - bad.before, text=format_per_hundred(1 - bad.value)
    )
    return {
        key: {
            "text": each.text if math.isnan(each.value) else f"{each.text}%",
            "tone": name_tone(each.judge(more_is_better=key in ("finished", "good"))),
        }
        for key, each in totals.items()
    }


def _describe_ending(content: SlideContent, cause: str) -> dict[str, str]:
    kind, label = classify_cause(cause, content.figures.tallies[0])
    titles = {
        "finished": content.columns[-1].title,
        "gave_up": _("withdrew") if cause == WITHDRAWN else _("gave up"),
    }
    return {"kind": kind, "title": format_heading(titles.get(kind, label))}


def _describe_sample(run: Run, sample: Sample) -> str:
    text = _("Shown: {first} in simulation {number} of {count}.")
    if sample.is_long:
        text = _("Shown: {first} to {last} in simulation {number} of {count}.")
    last = sample.first_day + timedelta(sample.days - 1)
    numbers = {"number": sample.replication + 1, "count": run.scenario.replications}
    sentences = [text.format(first=sample.first_day, last=last, **numbers)]
    if sample.one_in > 1:
        sentences.append(_("Only one customer in {n} is drawn and counted.").format(n=sample.one_in))
    return join_sentences(sentences)


def _describe_basis(sample: Sample) -> list[str]:
    sentences = [_("It was chosen to be close to the averages of all simulations.")]
    if len(sample.records) > 1:
        first, last = (set(each.cases.filter("is_whole")["case_id"]) for each in sample.records)
        if len(first & last) >= _MIN_SHARED * len(first | last):
            sentences.append(_("Both options have the same customers."))
    return sentences
