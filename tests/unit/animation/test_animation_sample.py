"""The choice of the day or period that an animation shows."""

from datetime import date, datetime, timedelta

import polars as pl
import pytest

from journeysim.animation import sample as sampling
from journeysim.animation.people import choose_featured, number_customers
from journeysim.animation.sample import Average, Record, choose_sample

MONDAY = datetime.fromisoformat("2027-01-04 09:00")


def make_record(quitters, minutes=5, people=10):
    """Return cases of which a given number give up, by replication and by the day on which they end."""
    cases = pl.DataFrame(
        {
            "replication": replication,
            "case_id": day * people + person,
            "is_whole": True,
            "start": MONDAY + timedelta(day, minutes=person - minutes * (day > 0)),
            "end": MONDAY + timedelta(day, minutes=person),
            "kind": "gave_up" if person < count else "finished",
            "case_score": -0.5 if person < count else 0.5,
            "minutes": float(minutes),
        }
        for replication, days in enumerate(quitters)
        for day, count in enumerate(days)
        for person in range(people)
    )
    return Record(cases, cases.select("replication", "case_id", "end", "minutes", column=0))


def choose(before, after, average, *, is_clear=True, **settings):
    records = [make_record(each, **settings) for each in (before, after)]
    return choose_sample(records, {"gave_up": Average(average, is_clear)})


def test_day_closest_to_the_averages_is_shown():
    sample = choose([[9, 2], [1, 5]], [[1, 1], [0, 3]], (0.5, 0.3))
    assert (sample.replication, sample.first_day, sample.days, sample.is_long) == (
        1,
        date(2027, 1, 5),
        1,
        False,
    )
    assert [each.cases.filter(kind="gave_up").height for each in sample.records] == [5, 3]


@pytest.mark.parametrize(("is_clear", "day"), [(True, 6), (False, 5)])
def test_closest_day_is_passed_over_if_it_does_not_show_a_clear_difference(is_clear, day):
    assert choose([[4, 5, 9]], [[5, 5, 1]], (0.5, 0.45), is_clear=is_clear).first_day.day == day


def test_level_day_is_the_last_resort_and_a_contradiction_is_never_shown():
    assert choose([[4, 0]], [[5, 0]], (0.5, 0.45)).first_day.day == 5
    assert choose([[4, 0]], [[5, 1]], (0.5, 0.45)) is None


@pytest.mark.parametrize("figure", ["0", "duration"])
def test_clear_change_of_a_time_must_agree_too(figure):
    records = [make_record([[1]], minutes=5), make_record([[1]], minutes=6)]
    assert choose_sample(records, {figure: Average((5, 6), is_clear=True)}) is not None
    assert choose_sample(records, {figure: Average((6, 5), is_clear=True)}) is None


def test_long_journey_shows_a_whole_replication_or_else_a_part_that_agrees():
    before, long = [[5] * 10], {"minutes": 1440}
    assert choose(before, [[4] * 10], (0.5, 0.4), **long).days == 10
    part = choose(before, [[10, 10, *[4] * 8]], (0.5, 0.4), **long)
    assert (part.is_long, part.first_day, part.days) == (True, date(2027, 1, 6), 8)


def test_crowd_is_thinned_to_the_same_customers_in_both_options(monkeypatch):
    monkeypatch.setattr(sampling, "_MAX_CASES", 30)
    sample = choose([[50]], [[20]], (0.5, 0.2), people=100)
    first, second = (each.cases["case_id"].to_list() for each in sample.records)
    assert (sample.one_in, len(first)) == (4, 25)
    assert first == second


@pytest.mark.parametrize(("average", "featured"), [((0.6, 0.3), {0, 1}), ((0.3, 0.6), {9})])
def test_featured_customers_change_in_the_direction_of_the_average(average, featured):
    before = make_record([[2]])
    after = Record(before.cases.with_columns(case_score=pl.Series([0.5] * 9 + [-0.5])), before.stays)
    averages = {"bad": Average(average, is_clear=True)}
    assert {*choose_featured([before, after], number_customers([before]), averages)} == featured
