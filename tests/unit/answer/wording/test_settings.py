"""An option's changes read as words in both languages, or else as code that can be typed."""

from __future__ import annotations

import pytest
from tests.support.synthetic_runs import make_run

from journeysim.answer.wording.changes import describe_changes
from journeysim.answer.wording.settings import describe_setting
from journeysim.language import use_language


@pytest.mark.parametrize(
    ("path", "value", "english", "chinese"),
    [
        ("hours.wed", "closed", "closed on Wed", "周三停业"),
        ("new_customers", 40, "new customers set to 40", "新增客户数设为 40"),
        ("arrivals", "7 per hour", "arrivals set to 7 per hour", "客流设为每小时 7 位"),
        ("touchpoints.A.service_time", "-20%", "service time at A down by 20%", "A 的办理时长减少 20%"),
        ("touchpoints.A.service_time", "+=2 min", "service time at A up by 2 min", "A 的办理时长增加 2 分钟"),
        ("touchpoints.A.failure_rate", 0.05, "share that fails at A set to 5%", "A 未办成的比例设为 5%"),
        (
            "touchpoints.A.next.B C.probability",
            "10%",
            "share going from A to B C set to 10%",
            "从“A”转到“B C”的比例设为 10%",
        ),
        (
            "touchpoints.A.next.B.after",
            "2 working days",
            "delay from A to B set to 2 working days",
            "从“A”到“B”的间隔设为 2 个工作日",
        ),
        ("behaviour.churn.contagion", 0, "behaviour.churn.contagion: 0", "behaviour.churn.contagion: 0"),
        ("touchpoints.A.moment_of_truth", True, *["touchpoints.A.moment_of_truth: true"] * 2),
        ("arrivals.appointments.lateness", "+=+1 min", *["arrivals.appointments.lateness: +1 min"] * 2),
    ],
)
def test_setting_is_described_in_both_languages(path, value, english, chinese):
    assert describe_setting(path, value) == english
    with use_language("zh"):
        assert describe_setting(path, value) == chinese


def test_every_change_of_an_option_is_described():
    changes = (
        "staff.tellers.count: 4, touchpoints.counter.service_time: {constant: 3 min}, "
        "touchpoints.app: {stage: Transact, service_time: 1 min}, touchpoints.counter.next: [{to: app}]"
    )
    run = make_run(f"  Today: {{}}\n  Plan: {{set: {{{changes}}}}}\n", {})
    assert [each.sentence for each in describe_changes(run.scenario, run.scenario.options[1])] == [
        "tellers raised from 3 to 4",
        "service time at counter shortened from 4 min to 3 min on average",
        "new step app",
        'routes after counter changed from "none" to "app"',
    ]
