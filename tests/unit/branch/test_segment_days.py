"""A segment's own day factor changes its arrivals on those days, and nobody else's."""

from datetime import date, timedelta

import numpy as np
import polars as pl
import pytest
from numpy.testing import assert_allclose
from tests.support.branch.days import simulate_test_batches
from tests.support.market.small_markets import run_months

from journeysim import InputError, load_journey, load_scenario, what_if
from journeysim.branch.demand.demand_shift import ExpectedVisits
from journeysim.branch.model.day_differences import compare_day
from journeysim.branch.model.day_plan import compute_expected_arrivals, plan_day
from journeysim.journey.expected.workload import compute_arrival_mix, find_overloads
from journeysim.roster import classify_days

MAP = {
    "journey": "Mill Street",
    "hours": {"mon-fri": "09:00-13:00"},
    "arrivals": {"per_hour": 20},
    "segments": {"old": {"share": 0.3}, "young": {"share": 0.7}},
    "margin_per_year": 500,
    "staff": {"clerks": 3},
    "touchpoints": {
        "desk": {"served_by": "clerks", "service_time": {"by_segment": {"old": "14 min", "young": "4 min"}}}
    },
}
OLD, YOUNG = "segments.old.day_factor", "segments.young.day_factor"
TUESDAY, FIFTEENTH = date(2027, 1, 5), date(2027, 1, 15)
WEEKDAYS = [day for n in range(28) if (day := date(2027, 1, 4) + timedelta(n)).weekday() < 5]
SAME_TOTAL = {OLD: {"15th": 2.4}, YOUNG: {"15th": 0.4}}
LOG = "at\n2027-01-04 09:10\n2027-01-05 09:20\n"


def build(changes=None):
    return load_journey(MAP).patched(changes or {})


def simulate(journey, days=5, engine="compiled"):
    batches = simulate_test_batches(journey, days, engine=engine)
    return pl.concat(batch.to_table() for batch in batches).sort(pl.all())


def list_visits(journey, segment, days=5):
    """Return the day, id and time of a segment's first contacts."""
    return {
        (int(number), int(order), int(tick))
        for batch in simulate_test_batches(journey, days)
        for new in [batch.arrivals[(batch.arrivals.segment == segment) & (batch.arrivals.contact == 1)]]
        for number, order, tick in zip(new.draw_id.day_number, new.order, new.tick, strict=True)
    }


@pytest.mark.parametrize("rest", [{}, {"arrivals.steadiness": 3}], ids=str)
def test_arrivals_by_segment_and_day_are_share_times_both_factors(rest):
    journey = build({OLD: {"tue": 2, "tue-wed": 1.5, "thu": 0}, "arrivals.day_factor": {"tue": 0.5}} | rest)
    counts = np.zeros((5, 2))
    for batch in simulate_test_batches(journey, 500):
        np.add.at(counts, (batch.arrivals.draw_id.day_number % 7, batch.arrivals.segment), 1)
    expected = np.array([[24, 56], [36, 28], [36, 56], [0, 56], [24, 56]])
    assert (np.abs(counts - 100 * expected) <= 4 * np.sqrt(100 * expected)).all()
    assert_allclose([compute_expected_arrivals(journey, day) for day in WEEKDAYS[:5]], expected.sum(axis=1))


@pytest.mark.parametrize(
    "rest",
    [
        {},
        {"arrivals.day_cv": 0.3, "arrivals.appointments": {"per_day": 8}},
        {"hours": "00:00-24:00"},
        {"touchpoints.desk.next": [{"to": "desk", "after": "1 day", "probability": 0.2}, {"to": "leave"}]},
    ],
    ids=["plain", "appointments", "never closes", "return visits"],
)
def test_the_other_segments_and_days_keep_the_very_same_customers(rest):
    plain, peak = build(rest), build(rest | {OLD: {"tue": 2}})
    assert list_visits(peak, 1) == list_visits(plain, 1)
    before, after = list_visits(plain, 0), list_visits(peak, 0)
    assert before < after
    assert {day for day, _, _ in after - before} == {1}
    assert simulate(peak, 2).equals(simulate(peak, 2, "simpy"))


def test_a_factor_of_1_changes_nothing_and_equal_factors_are_those_of_all_arrivals():
    assert simulate(build({OLD: {"tue": 1}})).equals(simulate(build()))
    each, both = build({OLD: {"tue": 1.7}, YOUNG: {"tue": 1.7}}), build({"arrivals.day_factor": {"tue": 1.7}})
    assert simulate(each).equals(simulate(both))


def test_the_branch_stays_open_for_appointments_if_every_segment_stays_away():
    journey = build({OLD: {"tue": 0}, YOUNG: {"tue": 0}, "arrivals.appointments": {"per_day": 8}})
    assert sum(day == 1 for segment in (0, 1) for day, _, _ in list_visits(journey, segment)) == 8


def test_counted_arrivals_follow_the_factor(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "counts.csv").write_text("time,Mon,Tue\n09:00,10,20\n10:00,10,20\n11:00,10,20\n")
    counted = {"hours": {"mon-tue": "09:00-12:00"}, "arrivals": {"counts": {"file": "counts.csv"}}}
    journey = load_journey(MAP | counted).patched({OLD: {"tue": 2}})
    assert compute_expected_arrivals(journey, TUESDAY) == pytest.approx(2 * 18 + 42)


def test_the_workload_has_the_mix_of_each_day():
    (overload,) = find_overloads(build(SAME_TOTAL))
    assert overload.load == pytest.approx(20 * (0.72 * 14 + 0.28 * 4) / 180)
    assert {day.day for day in overload.days} == {15}


def test_a_peak_day_does_not_set_the_usual_mix():
    assert_allclose(compute_arrival_mix(build({OLD: {"15th": 3}})), [[0.3], [0.7]])


def test_days_with_another_mix_get_their_own_shifts():
    journey = build({OLD: {"15th": 2.4, "20th": 2}, YOUNG: {"15th": 0.4, "25th": 1.43}})
    names = {kind.name for kind in classify_days(journey, WEEKDAYS)}
    assert names == {"mon-fri", "15th", "20th", "25th"}


def test_an_option_changes_only_the_named_days_and_segment():
    plain, peak, mixed = build(), build({OLD: {"15th": 2}}), build(SAME_TOTAL)
    assert [day for day in WEEKDAYS if plan_day(plain, day) != plan_day(peak, day)] == [FIFTEENTH]
    assert [day for day in WEEKDAYS if compare_day(mixed, plain, day).service] == [FIFTEENTH]
    assert_allclose(ExpectedVisits.between(plain, peak, WEEKDAYS, 0.8).ratio, [21 / 20, 1])
    closed = ExpectedVisits.between(peak, peak.patched({"hours.15th": "closed"}), WEEKDAYS, 0.8)
    assert_allclose(closed.missed, [48, 56])


def test_bad_factors_are_refused():
    for factors, text in (({"pension day": 2}, "not a recognised day"), ({"mon": 1e5}, "exceeds 100000")):
        with pytest.raises(InputError, match=text):
            build({OLD: factors})


@pytest.mark.parametrize(
    ("sections", "hint"),
    [
        ({"arrivals": {"from_log": {"file": "log.csv", "time": "at"}}}, "replace arrivals.from_log"),
        (
            {"recorded": {"arrivals": {"from_log": {"file": "log.csv", "time": "at"}}}, "assumed": []},
            "delete the map's section recorded",
        ),
        ({"arrivals": {"appointments": {"per_day": 8}}}, "add arrivals.per_hour"),
        ({"segments": {"old": {"share": 0, "day_factor": {"tue": 2}}, "young": {"share": 1}}}, "above 0"),
    ],
    ids=["log", "fitted", "appointments", "no share"],
)
def test_a_factor_without_rates_to_multiply_is_reported(sections, hint, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "log.csv").write_text(LOG)
    data = build({OLD: {"tue": 2}, "staff.clerks": {"count": 3}}).to_dict() | sections
    (warning,) = (each for each in load_scenario(data).warnings if each.path == OLD)
    assert hint in warning.hint


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::journeysim.InputWarning")
def test_in_a_market_only_that_segment_comes_more_often():
    options = {
        "Today": {},
        "Old": {OLD: {"mon-tue": 3}},
        "Same total": {OLD: {"mon": 2.4, "tue": 0.3}, YOUNG: {"mon": 0.4, "tue": 1.3}},
        "Each": {OLD: {"tue": 0.5}, YOUNG: {"tue": 0.5}},
        "All": {"arrivals.day_factor": {"tue": 0.5}},
    }
    branches = {"North": {"customers": 2000}, "South": {"customers": 1000}}
    market = {"branches": branches, "months": 1, "warm_up_months": 1}
    run = run_months(what_if(MAP, options, market=market, replications=2))

    def count_visits(option, segment):
        rows = run.metrics.filter(option=option, scope="segment", name=segment, metric="visits_per_day")
        return rows["value"].mean()

    assert count_visits("Old", "young") == pytest.approx(count_visits("Today", "young"), rel=1e-9)
    assert count_visits("Old", "old") / count_visits("Today", "old") == pytest.approx(1.8, rel=0.1)
    assert count_visits("Same total", "old") / count_visits("Today", "old") == pytest.approx(1.14, rel=0.06)
    each, both = (run.metrics.filter(option=name).drop("option") for name in ("Each", "All"))
    assert each.equals(both)
