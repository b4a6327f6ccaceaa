"""Checks of what the notebooks' texts claim. Each runs as an extra cell, with the notebook's variables."""

CLAIMS = {
    "01-first-day": """
assert path.select("touchpoint", "outcome").rows()[1:] == [("kiosk", "failed"), ("counter", "served")]
assert at_counter > 0.5
counter = run.steps.filter(touchpoint="counter").group_by(hour=pl.col("joined_min") // 60)
hourly = dict(counter.agg((pl.coalesce("started_min", "ended_min") - pl.col("joined_min")).mean()).rows())
assert max(hourly, key=hourly.get) == 13
assert hourly[13] > 3 * max(hourly[9], hourly[10])
falls = "4 turn dissatisfied while waiting, 4 during the steps, and 7 by mood alone"
assert any(falls in text.get_text() for text in picture.axes[0].texts)
assert failed.mean() < worked.mean() / 2
assert worse > 2 * better  # random variation alone causes this spread
""",
    "02-why-queues-explode": """
assert waited_three > 3 * waited_four
assert last > 5 * first
assert abs(teller_wait["One queue"] - teller_wait["The shortest of four"]) < 0.1
assert by_letter > 3 * teller_wait["One queue"]
assert wait["VIPs first", "vip"] < wait["In order of arrival", "vip"]
assert wait["VIPs first", "regular"] > wait["In order of arrival", "regular"]
assert abs(of_all[0] - of_all[1]) < 0.1  # priority leaves the overall mean wait unchanged
assert all(abs(found.mean - line) < found.half_width + 0.1 for found, line in zip(simulated[:-1], theory))
assert simulated[-1].high < theory[-1]
""",
    "03-from-wait-to-retention": """
satisfied, leaves = (dict(table.select("group", "value").rows()) for table in (satisfaction, leavers))
assert satisfied["under 2 min"] > satisfied["15-30 min"]
assert leaves["under 2 min"] < min(leaves["15-30 min"], leaves["gave up"])
bad = next(option for option in bad_month.options if option.name == "Bad month")
told_in_month = bad.by_month()["told_bad"]
assert told_in_month[2].mean > 2 * told_in_month[3].mean  # bad stories end with the long queues
assert bad.versus_baseline["satisfied_fraction"].difference.high < 0  # still lower at the end
assert change["real"]
assert echo["high"] < 0
assert 0.003 < bad_month["Today"]["retained_fraction"] - bad_month["Bad month"]["retained_fraction"] < 0.005
gaps = kept["difference"]
assert gaps[1] == 0
assert (gaps.diff()[2:] < 0).all()
assert round(gaps[-1], -1) == -50
assert round(change["difference"], -1) == -70
to_waiting = dict(pair.filter(name="waiting", metric_name="lost", month=0).select("option", "mean").rows())
assert round(to_waiting["Bad month"] - to_waiting["Today"], -1) == 40
assert 0.29 < echo["difference"] / change["difference"] < 0.38
at_risk = pair.filter(scope="rung", name="at_risk").pivot("option", index="month", values="mean")
ratio = dict(at_risk.select("month", pl.col("Bad month") / pl.col("Today")).rows())
assert 1.8 < ratio[3] < 2.3
assert ratio[3] > ratio[6] > 1.1 > ratio[12]
""",
    "04-a-what-if": """
before, after = found["Today"], found["Fifth teller at lunch"]
assert after["told_bad"] < before["told_bad"] and after["told_good"] > before["told_good"]
assert fall["Fifth teller"] < fall["Both"] < fall["Fifth teller"] + fall["Open window"]
busy = {name: group["utilisation"].mean for name, group in today.options[0].by("staff").items()}
assert busy["machines"] < 0.5 < busy["tellers"]
_, teller, window, machine = found.options
assert teller.versus_baseline["customers_end"].real
assert window.versus_baseline["customers_end"].real
assert abs(machine.versus_baseline["customers_end"].difference.difference) < 1  # nobody waits for a machine
vip_wait = dict(waits.filter(name="vip").select("option", "mean").rows())
assert vip_wait[window.name] > vip_wait["Today"] > vip_wait[teller.name]
npv = {row["option"]: row for row in found.npv.iter_rows(named=True)}
assert [npv[option.name]["positive_in"] for option in (teller, window, machine)] == [15, 16, 0]
assert npv[teller.name]["npv"] > npv[window.name]["npv"]
assert found.recommendation["option"] == teller.name
assert f"{window.name} may be just as good" in " ".join(found.recommendation["reasons"])
""",
    "05-my-own-rule": """
for metric in ("wait_mean_min", "abandonment_rate"):
    change, error = difference(metric, "from 4")
    assert change < -2 * error, metric
change, error = difference("score_mean", "then first", "from 4")
assert 2 * error < change < 0.01
assert waits < waited
assert feels > felt
""",
    "06-from-a-log-to-a-what-if": """
assert (before, branch.validation_status) == ("too-few-days", "what-ifs")
assert "too few days" not in journeysim.report.notebook_html(answer)
assert off < 0.1
assert gain.high < 0
assert (hours["observed"] - hours["simulated"]).abs().max() < 1.5
for metric in ("wait_mean_min", "abandonment_rate"):
    assert more.metrics[metric].mean < 2 / 3 * today.metrics[metric].mean
""",
    "07-six-phone-calls": """
assert 0.25 < many < 1 / 3
assert early["outcome"].is_null().mean() < 0.01
assert history.filter(option="Today")["step"][2] == "day 12: lost_copy_call"
assert history.filter(pl.col("step").str.ends_with("signature"))["step"].str.slice(4, 2).to_list() == [
    "33", "25"
]
assert not run.timeline["parallel"].any()
for option in options:  # the timeline covers each case without gaps
    assert abs(length[option] - signed.filter(option=option).select(days.mean()).item()) < 1e-6
assert 1.5 < 24 * per_case["Today", rest] < 2.5
assert chasing["All three"] < chasing["Today"] / 2
for phase in phases.keys() - {"chasing missing documents"}:
    assert abs(per_case["All three", phase] - per_case["Today", phase]) < 0.3
    assert per_case["Today", phase] > chasing["Today"]
assert round(length["All three"] / 7) == 4
for metric in ("contacts_per_case", "days_to_success_mean"):
    gain = {name: remedies["Today"][metric] - remedies[name][metric] for name in remedies}
    assert sorted(gain, key=gain.get)[-2:] == ["Checklist", "All three"]
    assert gain["Checklist"] > gain["All three"] / 2
    assert abs(gain["Third file checker"]) < 0.01
""",
    "08-how-a-story-spreads": """
teller, video = (dict(by_model["variant", option].rows()) for option in ("Lunch teller", "Video"))
reached = {
    name: models[name].stories.filter(event="Thank you")["recipient"].n_unique()
    for name in ("cascade", "echo chamber")
}
assert all(4 < gain < 5 for gain in teller.values())
assert all(abs(video[model] - teller[model]) < 1 for model in ("cascade", "well_mixed"))
assert 0.4 < video["threshold"] / teller["threshold"] < 0.6
assert video["echo chamber"] < 1
assert reached["echo chamber"] < 0.1 * reached["cascade"]
assert [each.recommendation["option"] for each in models.runs.values()] == 3 * ["Video"] + ["Lunch teller"]
assert "depends on the variant" in models.write_answer()
assert set(graph.edges) == set(zip(told["sender"], told["recipient"]))
assert loudest > 0.3
assert nx.is_branching(forest)
assert len(reach) < len(viewers) / 2
assert reach[root] > 0.9 * first.height
""",
    "09-cohorts-and-lifetime-value": """
assert gaps["Records"].abs().max() < 5
assert 5.5 < gaps["Onboarding"][12] < 8.5
assert 0 < gaps["Onboarding"][30] < gaps["Onboarding"][12]
assert (round(kept["difference"].max()), round(kept["difference"][-1])) == (11, 5)
assert run["Today"]["retained_fraction"] > 0.75
worth = value.pivot_table("value", index="name", columns="option")
assert round(worth["Today"]["affluent"], -3) == 18_000
assert round(worth["Today"]["retail"], -2) == 3_500
assert (worth["Onboarding"] / worth["Today"]).between(1, 1.01).all()
assert npv.loc["Onboarding", "positive_in"] == 2
""",
    "10-sliders": """
assert result.what_if.branch.unhappy > result.today.branch.unhappy
assert result.effect.customers.mean / 2 < result.effect.word_of_mouth.mean < 0
assert gap == sorted(gap, reverse=True)
assert result.effect.customers.mean < gap[-1] < 0
""",
    "11-from-records-to-an-npv": """
import re

found = re.search("leaving by ([0-9.]+) .*? interval ([0-9.]+) to ([0-9.]+)", str(fit))
ratio, low, high = map(float, found.groups())
assert round(ratio, 2) == 1.07
assert low < 1.08 < high
assert run.recommendation["option"] == "Third teller"
npv = run.npv.filter(option="Third teller").row(0, named=True)
assert npv["positive_in"] == 16
assert 2.25 < npv["high"] / npv["low"] < 2.75
heard = re.search("word of mouth, which adds [+]([0-9,]+)", journeysim.report.notebook_html(run))[1]
assert 0.29 < float(heard.replace(",", "")) / npv["npv"] < 0.38
""",
    "12-your-own-processes": """
from pathlib import Path

today, managed, drill = (result[name] for name in ("Today", "Manager", "Drill"))
assert round(today["wait_mean_min"] - managed["wait_mean_min"], 1) == 0.8
assert round(managed["staff_cost_per_day"] - today["staff_cost_per_day"], -1) == 110
assert abs(drill["staff_cost_per_day"] / today["staff_cost_per_day"] - 1) < 0.001  # paused staff are paid
assert 0.04 < today["served_fraction"] - drill["served_fraction"] < 0.05
assert rosters["count"].max() == 5
assert watched.metrics.equals(journeysim.run("city-branch", days=1, replications=2).metrics)

# A process defined in a notebook reaches worker processes and saved runs.
saved = journeysim.run("city-branch", processes=[monitor], days=1, replications=2, jobs=2, out="runs")
assert journeysim.open_run(saved.folder).records.equals(watched.records)
(source,) = Path("runs").glob("*/files/own_rules.py")
assert "def monitor(env, branch):" in source.read_text(encoding="utf-8")
""",
    "13-the-whole-model": """
# The standard deviations of `samples`, measured with 24 replications of the notebook and 48 of journeysim.
# Each pair has the notebook's and journeysim's, for today, the option and their difference.
# They date from 1.3.0, which extrapolated the NPV from 12 months.
SD = {
    "wait_mean_min": [(0.13, 0.13), (0.077, 0.068), (0.095, 0.087)],
    "served_fraction": [(0.0017, 0.0017), (0.0007, 0.0006), (0.0013, 0.0014)],
    "good_visits_fraction": [(0.0055, 0.0049), (0.003, 0.0026), (0.0041, 0.004)],
    "satisfied_fraction": [(0.012, 0.011), (0.0057, 0.0051), (0.0087, 0.0092)],
    "told_bad": [(840, 660), (640, 480), (630, 510)],
    "told_good": [(650, 670), (750, 820), (450, 430)],
    "retained_fraction": [(0.0043, 0.003), (0.0033, 0.0023), (0.0019, 0.0018)],
    "customers_end": [(20, 20), (20, 21), (13, 9.8)],
    "npv_3_years": [(15000, 13000)],
}
for metric, pairs in SD.items():
    rows = [key for key in samples if key[0] == metric]
    for key, (sd_here, sd_there) in zip(rows, pairs, strict=True):
        here, there = samples[key]
        # With 3.5 standard errors, chance fails one of the 25 comparisons for about 1% of seeds.
        tolerance = 3.5 * math.sqrt(sd_here**2 / len(here) + sd_there**2 / len(there))
        assert abs(here.mean() - there.mean()) < tolerance, (key, here.mean(), there.mean(), tolerance)
today, helped = (1 - samples["served_fraction", name][0].mean() for name in OPTIONS)
assert helped < today / 2
assert opinions[7] < opinions[4]
preset, lower, central = (np.array(row) for row in gains.values())
assert round(1 - preset[0], 2) == 0.17
assert 180 < preset[2] < 190
assert all(0.45 < ratio < 0.6 for ratio in lower[1:] / preset[1:])  # lost to waiting, gained and NPV
for row in lower, central:
    assert np.allclose(row[2:], [102, 130_000], rtol=0.1)  # the README's figures
""",
}
