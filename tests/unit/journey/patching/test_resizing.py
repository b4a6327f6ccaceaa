"""Changes that alter only the size of a duration or of a staff group."""

import pytest

from journeysim import InputError, load_journey

MAP = """
journey: Quay
arrivals: {per_hour: 4, appointments: {every: 1 h, lateness: {mean: -2 min, sd: 4 min}}}
needs: {cash: {share: 0.6}, loan: {share: 0.2}, post: {share: 0.2, start: box}}
segments: {customers: {share: 0.5}, guests: {share: 0.5}}
patience: 10-20 min
staff: {clerks: {count: 2, cost_per_hour: 30}}
touchpoints:
  desk:
    served_by: clerks
    service_time: SERVICE
    next: [{to: box, after: DELAY}]
  box: {}
"""
SERVICE, DELAY = "touchpoints.desk.service_time", "touchpoints.desk.next.box.after"
FIVE_MINUTES = [
    "5 min",
    "2-8 min",
    "{constant: 300 s}",
    "{lognormal: {mean: 5 min, cv: 1}}",
    "{gamma: {shape: 2, scale: 2.5 min}}",
    "{weibull: {shape: 1, scale: 5 min}}",
    "{triangular: {low: 1 min, mode: 4 min, high: 10 min}}",
    "{empirical: {values: [1, 9], unit: min}}",
    "{empirical: {file: times.csv, column: secs, unit: s}}",
    "{mixture: [{share: 0.5, of: 2 min}, {share: 0.5, of: 6-10 min}]}",
    "{by_need: {cash: 3 min, other: 10-12 min}}",
    "{by_segment: {guests: 3 min, other: 7 min}}",
]


@pytest.fixture
def load(tmp_path):
    def load_map(service="5 min", delay="2 days"):
        (tmp_path / "times.csv").write_text("secs\n60\n540\n")
        (tmp_path / "map.yaml").write_text(MAP.replace("SERVICE", service).replace("DELAY", delay))
        return load_journey(tmp_path / "map.yaml")

    return load_map


@pytest.mark.parametrize("form", FIVE_MINUTES)
def test_every_form_is_scaled(load, form):
    journey = load(form)
    before = journey.touchpoints["desk"].service_time
    mean = f"{SERVICE}.mean"
    for change in ({SERVICE: "-20%"}, {mean: "4 min"}, {mean: "-20%"}, {"add": {SERVICE: "-1 min"}}):
        after = journey.patched(change).touchpoints["desk"].service_time
        for (_, old), (_, new) in zip(before.walk(), after.walk(), strict=True):
            assert new.family == old.family
            assert new.mean_min() == pytest.approx(0.8 * old.mean_min())


def test_a_written_sd_follows_a_percentage_but_not_a_new_mean(load):
    journey = load("{mean: 5 min, sd: 2 min}")
    assert journey.set(SERVICE, "-20%").touchpoints["desk"].service_time.gamma.cv == 0.4
    assert journey.set(f"{SERVICE}.mean", "4 min").touchpoints["desk"].service_time.gamma.cv == 0.5


def test_a_mean_can_replace_a_removed_median(load):
    journey = load("{lognormal: {median: 5 min, sigma: 1}}")
    changed = journey.patched({f"{SERVICE}.mean": "4 min"}, [f"{SERVICE}.median"])
    assert changed.touchpoints["desk"].service_time.lognormal.mean == 4


@pytest.mark.parametrize(
    "form",
    ["4 working days", "{exponential: {mean: 4 workdays}}", "{uniform: {low: 2 workdays, high: 6 workdays}}"],
)
def test_a_delay_stays_in_working_days(load, form):
    journey = load(delay=form)
    for change in ({DELAY: "+50%"}, {f"{DELAY}.mean": "6 working days"}, {"add": {DELAY: "2 working days"}}):
        (rule,) = journey.patched(change).touchpoints["desk"].next
        assert rule.in_working_days
        assert (rule.after if isinstance(rule.after, float) else rule.after.mean_min()) == 6 * 1440


def test_patience_and_lateness_are_scaled(load):
    changed = load().patched({"patience.mean": "30 min", "arrivals.appointments.lateness": "-50%"})
    patience, lateness = changed.segments["customers"].patience, changed.arrivals.appointments.lateness
    assert (patience.uniform.low_min, patience.uniform.high_min) == (20, 40)
    assert (lateness.normal.mean_min, lateness.normal.sd_min) == (-1, 2)


@pytest.mark.parametrize(("mean", "message"), [("-120%", "negative"), (4, "4 min"), ("2 workdays", "after")])
def test_an_impossible_mean_is_refused(load, mean, message):
    with pytest.raises(InputError, match=message):
        load("2-8 min").set(f"{SERVICE}.mean", mean)


@pytest.mark.parametrize(("value", "count"), [(5, 5), ("+1", 3), (-1, 1)])
def test_a_number_for_a_staff_group_is_its_count(load, value, count):
    clerks = load().set("staff.clerks", value).staff["clerks"]
    assert (clerks.count, clerks.cost_per_hour) == (count, 30)
