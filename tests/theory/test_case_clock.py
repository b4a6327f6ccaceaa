"""Same-day contacts, enquiries, escalations, promises and results by case against closed forms."""

from datetime import date, datetime, time, timedelta
from math import exp
from statistics import NormalDist

import polars as pl
import pytest
from tests.support.branch.days import make_journey
from tests.support.case_maps import BEHAVIOUR, record_cases
from tests.theory.test_open_cases import assert_mean

import journeysim
from journeysim.answer.estimates.backlog_peaks import list_backlog_peaks

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")
col = pl.col
DONE = [{"to": "leave", "outcome": "done"}]
OUTCOMES = {"done": {"kind": "success"}, "refused": {"kind": "loss", "score": -0.6}}


def fixed(duration):
    return {"constant": duration}


def app(duration="1 min", then=DONE, **keys):
    return {"channel": "app", "service_time": fixed(duration), "next": then} | keys


def file(duration, then=DONE, **keys):
    return {"lane": "back", "without_customer": True, "service_time": duration, "next": then} | keys


def describe(per_day, steps, need=None, **keys):
    """Return a map that is open from Monday to Friday, 09:00 to 17:00, with one need called ``claim``."""
    needs = {"claim": {"share": 1, "start": next(iter(steps))} | (need or {})}
    data = {"journey": "Claims", "arrivals": f"{per_day} per day", "needs": needs, "outcomes": OUTCOMES}
    return data | {"touchpoints": steps} | keys


def replicate(data, days=10, count=6, **keys):
    journey = make_journey(data)
    return [record_cases(journey, days, replication, warm_up=True, **keys) for replication in range(count)]


def assert_metric(records, key, expected, precision=0.03):
    assert_mean([record.metrics[key] for record in records], expected, precision)


def join(records, table):
    return pl.concat(getattr(each, table).with_columns(replication=n) for n, each in enumerate(records))


# -- the clock ---------------------------------------------------------------------------------------------


@pytest.mark.slow
def test_contact_follows_work_on_a_file_at_once_or_at_the_next_opening():
    steps = {"form": app("8 min", "decide"), "decide": file(fixed("15 min"), "sign"), "sign": app("3 min")}
    cases = join(replicate(describe(60, steps), count=2), "cases").drop_nulls("end")
    is_early = col("start").dt.time() < time(16, 37)
    assert cases.filter(is_early)["duration_min"].to_list() == pytest.approx(
        [26] * cases.filter(is_early).height
    )
    late = cases.filter(~is_early)
    assert late.height > 20
    assert set(late["end"].dt.time()) == {time(9, 3)}
    assert set((late["end"].dt.date() - late["start"].dt.date()).dt.total_days()) == {1, 3}


@pytest.mark.slow
def test_delay_under_a_day_and_its_patience_count_clock_time():
    rule = {"to": "sign", "after": "90 min", "patience": {"exponential": {"mean": "5 h"}}}
    data = describe(
        0, {"form": app(then=[rule]), "sign": app()}, arrivals={"per_hour": {"09:00": 30, "13:00": 0}}
    )
    records = replicate(data, days=5)
    delays = join(records, "timeline").filter(kind="delay")
    assert set(delays.filter(col("case_outcome").is_null())["duration_min"].round(4)) == {90}
    assert delays.filter(case_outcome="withdrawn")["duration_min"].max() < 90
    assert_metric(records, "success_fraction", exp(-1.5 / 5))


@pytest.mark.slow
def test_delay_of_days_ends_on_the_next_open_date():
    steps = {"form": app(then=[{"to": "sign", "after": "2 days"}]), "sign": app()}
    assert_metric(replicate(describe(100, steps)), "days_to_success_mean", (2 + 2 + 2 + 4 + 3) / 5)


def test_returns_to_a_queue_on_the_same_day_obey_lindleys_recursion():
    again = {"to": "desk", "probability": 0.35, "after": fixed("25 min")}
    desk = {"served_by": "clerks", "service_time": {"exponential": {"mean": "7 min"}}, "next": [again, *DONE]}
    (record,) = replicate(describe(28, {"desk": desk}, staff={"clerks": 1}), days=6, count=1)
    visits = record.timeline.drop_nulls("contact").group_by("case_id", "contact")
    visits = visits.agg(came=col("start").min(), served=col("start").max(), left=col("end").max()).sort(
        "came"
    )
    # The warm-up's cases are not listed, and can return on the first day.
    visits = visits.filter(col("came") > datetime(2027, 1, 6))  # noqa: DTZ001
    assert visits.filter(col("contact") > 1).height > 30
    assert visits.filter(col("served") > col("came")).height > 30
    assert visits["served"].equals(
        visits.select(served=pl.max_horizontal("came", col("left").shift()))["served"]
    )
    pauses = record.timeline.filter(col("kind") == "delay", col("start").dt.time() < time(16, 35))
    assert set(pauses["duration_min"].round(4)) == {25}


# -- status enquiries --------------------------------------------------------------------------------------


def with_enquiries(rule, per_week, **steps):
    rule |= {"status_enquiries": {"to": "ask", "per_week": per_week}}
    ask = {"channel": "phone", "served_by": "agents", "service_time": fixed("1 s"), "next": "leave"}
    return {"order": app("1 s", [rule]), "ask": ask, "letter": {"channel": "post", "next": DONE}} | steps


@pytest.mark.slow
@pytest.mark.parametrize("days", [1, 2, 5])
def test_enquiries_cover_the_whole_of_a_delay(days):
    steps = with_enquiries({"to": "letter", "after": f"{days} working days"}, 2.1)
    records = replicate(describe(40, steps), count=5)
    assert_metric(records, "status_enquiries_per_case", 0.3 * days * 7 / 5, precision=0.05)


@pytest.mark.slow
def test_enquiries_cover_a_wait_that_ends_during_the_day():
    """Work of 12 hours ends on the same day or the next, and takes half a day's enquiries on average."""
    steps = with_enquiries({"to": "work"}, 14, work=file(fixed("12 h"), "letter"))
    del steps["letter"]["channel"]
    records = replicate(
        describe(0, steps, hours={"mon-sun": "00:00-24:00"}, arrivals={"per_hour": 2}), days=6
    )
    assert_metric(records, "status_enquiries_per_case", 1, precision=0.05)


# -- deadlines and promises --------------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("target", ["review", "call"])
def test_deadline_sends_the_slow_cases_to_another_step(target):
    """A case that begins at noon has 2.5 days until the end of its second day."""
    steps = {
        "form": app("1 s", "work"),
        "work": file({"exponential": {"mean": "3 days"}}),
        "review": file(fixed("4 days"), [{"to": "leave", "outcome": "refused"}]),
    }
    if target == "call":
        steps["call"] = app(then=[{"to": "review", "after": "1 day"}])
    need = {"deadline": {"after": "2 days", "to": target}}
    data = describe(0, steps, need, hours={"mon-sun": "11:59-12:01"}, arrivals={"per_hour": 1800})
    records = replicate(data)
    assert_metric(records, "success_fraction", 1 - exp(-2.5 / 3))
    assert_metric(records, ("need_step", f"claim: {target}", "reached_per_day"), 60 * exp(-2.5 / 3), 0.05)
    cases, timeline = join(records, "cases").drop_nulls("end"), join(records, "timeline")
    assert cases["missed_deadline"].equals(cases["outcome"] == "refused")
    missed = timeline.filter("missed_deadline")
    assert set(missed.select("place", "outcome", col("end").dt.time()).rows()) == {
        ("work", "reneged", time(0))
    }


def order_card(**need):
    rule = {"to": "letter", "after": "3 days", "acceptable_wait": fixed("10 days")}
    return describe(150, {"order": app(then=[rule]), "letter": {"channel": "post", "next": DONE}}, need)


def compute_satisfied_share(score):
    spread = (BEHAVIOUR.visits.mood_sd**2 + BEHAVIOUR.visits.disposition_sd**2) ** 0.5
    return NormalDist().cdf((score - BEHAVIOUR.visits.satisfied_score) / spread)


@pytest.mark.slow
def test_punctual_letter_scores_like_a_working_self_service_step():
    records = replicate(order_card())
    (score,) = set(join(records, "timeline").filter(place="order")["service_score"])
    assert_metric(records, ("outcome", "done", "satisfied_cases_fraction"), compute_satisfied_share(score))
    assert all(record.metrics["visit_promoter_score"] > 0 for record in records)


@pytest.mark.slow
def test_broken_promise_is_felt_only_through_its_score():
    kept, unfelt, felt = (
        replicate(order_card(**need), count=1)[0]
        for need in (
            {"promised_within": "6 days", "score_if_late": -0.25},
            {"promised_within": "3 days", "score_if_late": 0},
            {"promised_within": "3 days", "score_if_late": -0.25},
        )
    )
    assert kept.cases["last_score"].equals(unfelt.cases["last_score"])
    # Those who order on Wednesday or Thursday get their letter on Monday.
    ended = felt.cases.with_columns(before=kept.cases["last_score"]).drop_nulls("end")
    assert ended["late"].equals(ended["start"].dt.weekday().is_in([3, 4]))
    ended = ended.filter(col("last_score") > -1)
    assert (ended["last_score"] - ended["before"]).to_list() == pytest.approx(
        (-0.25 * ended["late"]).to_list()
    )
    blamed = felt.timeline.join(ended.filter("late", col("last_score") < 0), on="case_id", how="semi")
    assert set(blamed.filter(col("score") < 0, col("place") != "order")["place"]) == {"order -> letter"}


@pytest.mark.slow
def test_late_case_that_ends_without_a_contact_is_rated():
    steps = {"form": app(then="work"), "work": file(fixed("3 days"))}
    unfelt, felt = (
        replicate(describe(200, steps, {"promised_within": "2 days", "score_if_late": score}), count=1)[0]
        for score in (0, -0.25)
    )
    notice, late = (each.cases.drop_nulls("end")["last_score"] for each in (unfelt, felt))
    assert set((late - notice).filter(notice < 1)) == {-0.25}
    assert felt.metrics["need_step", "claim: work", "dissatisfied_fraction"] == pytest.approx(0.5, abs=0.05)


# -- results by case ---------------------------------------------------------------------------------------


@pytest.mark.slow
def test_cost_per_success_and_results_by_segment_and_outcome():
    rules = [{"to": "leave", "outcome": "refused", "when": {"segment": "new"}, "probability": 0.5}, *DONE]
    steps = {
        "talk": {"served_by": "advisers", "service_time": "12 min", "cost": 3, "next": "check"},
        "check": file("30 min", rules, served_by="clerks"),
    }
    staff = {"advisers": {"count": 9, "cost_per_hour": 40}, "clerks": {"count": 9, "cost_per_hour": 50}}
    segments = {"new": {"share": 0.4}, "known": {"share": 0.6}}
    records = replicate(describe(60, steps, staff=staff, segments=segments))
    assert_metric(records, ("need", "claim", "cost_per_success"), (3 + 8 + 25) / 0.8)
    for record in records:  # the only need bears all wages
        daily = sum(record.metrics["all", "", f"{kind}_cost_per_day"] for kind in ("staff", "step"))
        full_cost = daily / record.metrics["all", "", "successes_per_day"]
        assert record.metrics["need", "claim", "full_cost_per_success"] == pytest.approx(full_cost, rel=0.02)
    assert_metric(records, ("need", "claim", "staff_min_per_case"), 42)
    assert_metric(records, ("need_step", "claim: check", "work_cost_per_day"), 60 * 25)
    assert_metric(records, ("segment", "new", "success_fraction"), 0.5, 0.05)
    for record in records:
        assert record.metrics["segment", "known", "success_fraction"] == 1
    # A refusal scores as a notice, 0.25 - 0.6, with a standard deviation of 0.25.
    for metric, expected in (("last_score_mean", -0.35), ("satisfied_cases_fraction", 0.081)):
        found = [record.metrics["outcome", "refused", metric] for record in records]
        assert sum(found) / len(found) == pytest.approx(expected, abs=0.02)


@pytest.mark.slow
def test_withdrawals_belong_to_the_delay_in_which_they_happen():
    steps = {
        "upload": app(then=[{"to": "check", "patience": "30 days"}]),
        "check": file(fixed("1 s"), [{"to": "offer", "after": "10 working days"}]),
        "offer": app(),
    }
    records = replicate(describe(80, steps))
    assert_metric(records, ("need_delay", "claim: check -> offer", "lost_per_day"), 80 * (1 - exp(-14 / 30)))
    assert all(each.metrics["need_step", "claim: upload", "lost_per_day"] == 0 for each in records)


@pytest.mark.slow
def test_backlog_peaks_at_the_end_of_a_holiday_and_clears_at_the_spare_rate():
    """One clerk does 16 files a day, of which 8 arrive. After 5 days off, 40 files fall to 8 in 4 days."""
    steps = {"form": app("1 s", "check"), "check": file(fixed("30 min"), served_by="clerks")}
    options = {
        "Today": {},
        "Holiday": {"set": {"staff.clerks.absent": {"2027-01-11..2027-01-15": 1}}},
        "Too slow": {"set": {"touchpoints.check.service_time": fixed("2 h")}},
    }
    scenario = {"scenario": "Holiday", "journey": describe(8, steps, staff={"clerks": 1}), "options": options}
    run = journeysim.run(
        scenario | {"start_date": "2027-01-04", "days": 20}, replications=12, jobs=1, progress=None
    )
    _, holiday, overloaded = list_backlog_peaks(run)
    assert_mean(
        run.metrics.filter(option="Holiday", metric="backlog_peak_files")["value"].to_list(), 40.7, 0.06
    )
    assert holiday.peak_date == date(2027, 1, 15)
    assert holiday.cleared_date in (date(2027, 1, 21), date(2027, 1, 22))
    assert overloaded.cleared_date is None
    curve = run.metrics.filter(option="Holiday", scope="work_date", name="check: 2027-01-19")
    assert_mean(curve["value"].to_list(), 40.7 - 2 * 8, 0.12)


@pytest.mark.slow
@pytest.mark.parametrize("has_outcomes", [False, True])
def test_cases_of_a_replayed_log_are_followed_to_their_end(tmp_path, monkeypatch, has_outcomes):
    """Half of the cases return after 21 days, which is longer than the log."""
    days = (date(2027, 1, 4) + timedelta(days=number) for number in range(12))
    times = [f"{day} {9 + n // 10}:{n % 10:02}" for day in days if day.weekday() < 5 for n in range(60)]
    monkeypatch.chdir(tmp_path)
    (tmp_path / "log.csv").write_text("\n".join(["at", *times]), encoding="utf-8")
    end = DONE if has_outcomes else [{"to": "leave"}]
    steps = {
        "ask": app(then=[{"to": "sign", "after": "21 days", "probability": 0.5}, *end]),
        "sign": app(then=end),
    }
    data = describe(0, steps, arrivals={"from_log": {"file": "log.csv", "time": "at"}})
    if not has_outcomes:
        del data["outcomes"]
    run = journeysim.run({"scenario": "Log", "journey": data}, replications=6, jobs=1, progress=None)

    def values(metric, scope="all"):
        return run.metrics.filter(scope=scope, metric=metric, month=0)["value"].to_list()

    assert_mean(values("days_to_resolution_mean"), 10.5, 0.03)
    assert_mean(values("contacts_per_case"), 1.5, 0.03)
    assert set(values("visits_per_day")) == {60}
    assert run.cases.height == 6 * 600 == run.cases["end"].count()
    if has_outcomes:
        assert set(values("cases_per_day")) == {60}
        assert_mean(values("days_to_success_mean"), 10.5, 0.03)
        assert values("case_duration_mean_min", "need") == pytest.approx(
            run.cases.group_by("replication", maintain_order=True)
            .agg(col("duration_min").mean())["duration_min"]
            .to_list()
        )
