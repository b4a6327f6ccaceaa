"""Hints for unknown keys, which consult a table of synonyms before they compare spelling.

Unlike the former names in `migration.keys`, a synonym is not accepted in a file.
"""

from __future__ import annotations

from collections.abc import Container, Iterable
from functools import cache

from journeysim.errors import find_closest_name, is_misspelling
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.keys import get_model_fields
from journeysim.language import gettext_noop
from journeysim.migration.keys import FORMER_KEYS

EXIT_WORDS = ("exit", "end", "done", "finish", "out", "home", "none", "离开", "结束", "离店")
"""The words that users try for ``leave``."""

KEY_SYNONYMS = {
    # Journey maps
    "journey": "name title map journey_map branch 名称 网点",
    "hours": "opening_hours opening_times business_hours open opening working_hours 营业时间",
    "needs": "request_types services 业务",
    "segments": "customer_types customers 客群",
    "touchpoints": "steps stations activities 触点 步骤 环节",
    "words": "terminology",
    "encounter_weight": "service_importance",
    "talkativeness": "talkative",
    "importance": "stakes",
    "per_hour": "rate arrival_rate",
    "steadiness": "regularity",
    "taken": "fill_rate",
    "every": "slot_interval",
    "back_after": "return_after",
    "instead": "reassign_needs",
    "count": "headcount number servers size staff 人数 数量",
    "cost_per_hour": "wage wages hourly_wage hourly_rate pay cost hourly_cost 时薪",
    "takes": "queue_selection",
    "time_factor": "service_time_factor",
    "from_length": "min_queue_length",
    "from_wait": "min_wait",
    "keys": "keyholder min_keyholders",
    "also": "cross_trained_for",
    "between": "break_window",
    "instead_of": "replaces_shifts",
    "line_group": "queue_group",
    "start_with": "initial_queue",
    "service_time": "duration handling_time time processing_time 服务时间 办理时间",
    "if_rejected": "if_turned_away",
    "keep_server": "hold_staff",
    "same_server": "same_staff same_employee same_person conversation",
    "after": "delay",
    "gave_up": "abandonment_rate",
    "served": "service_level",
    "arrivals": "arrival_rate demand 客流 到达",
    "staff": "resources servers employees 员工 人员",
    "served_by": "staff server resource role 服务人员",
    "next": "then to goto next_step routes routing 下一步",
    "feeling": "emotion",
    "action": "name description label",
    "patience": "耐心",
    "capacity": "max_length max_size max_queue queue_capacity queue_limit 容量",
    "discipline": "order queue_discipline",
    "share": "probability proportion percent 占比 比例",
    "margin_per_year": "margin profit 年收益",
    "failure_rate": "error_rate fail_rate failure",
    "if_failed": "on_failure on_fail",
    "kind": "type",
    "mean": "average avg mu 平均 均值",
    "sd": "std stdev stddev std_dev 标准差",
    "low": "min minimum",
    "high": "max maximum",
    "mode": "likely most_likely",
    # Scenarios
    "options": "scenarios alternatives 方案",
    "market": "市场",
    "set": "changes change",
    "cost_per_year": "cost annual_cost salary annual_salary salary_per_year 年薪",
    "cost_once": "cost investment one_off_cost",
    "customers": "客户数",
    "months": "horizon duration 月数",
    "ties": "degree k friends",
    "rewire": "p",
    "scenario": "name title 情景",
    "behaviour": "behavior",
    "replications": "simulations runs",
    "at_most": "max_replications",
    "less": "minus",
    "new_customers_come": "new_customers_period",
    "rivals": "competitors competition",
    "programmes": "programs",
    "warm_up_months": "warm_up warmup burn_in",
    "churn_per_year": "churn churn_rate annual_churn attrition 流失率",
    "cost_per_complaint": "complaint_cost",
    "states": "stages life_stages lifecycle statuses",
    "entering_per_year": "transition_rate entry_rate",
    "word_of_mouth_factor": "telling_factor",
    "cost_each": "unit_cost",
    "story": "sentiment type kind",
    "retold": "retell_probability",
    "posted": "review_rate",
    "recommended_us": "recommended recommend",
    "warned_against_us": "warned",
    "respondents": "sample_size asked",
    "new_customers_by_recommendation": "came_by_word_of_mouth how_heard referred_by",
    "promoter_score": "nps",
    "strong_from": "strong_tie_threshold",
    # Behaviours
    "churn": "attrition",
    "annual_rate": "rate churn_rate",
    "for_service": "service_share",
    "usual_heard": "reference_reputation",
    "pull": "rival_reputation_effect",
    "hearing": "influence",
    "told_bad": "negative_reach tell_bad",
    "told_good": "positive_reach tell_good",
    "choosing": "bank_choice",
    "another_time": "reschedule_share",
    "ladder": "loyalty_tiers",
    "freezing_gaps": "dormant_after_gaps",
    "nobody": "self_service_penalty",
    "harm_left": "residual_dissatisfaction",
    "most": "max_penalty",
}
"""The terms that users try for each key, wherever that key is valid.

A term must mean the same as its key. One that means more, less or something similar belongs in `KEY_ADVICE`.
"""

NAMESAKES = {
    "SurveyRules": gettext_noop(
        "known: {}; a survey of word of mouth goes under market.survey, for example "
        "{{new_customers_by_recommendation: 28%, new_customers_asked: 150}}"
    ),
    "WordOfMouthSurvey": gettext_noop(
        "known: {}; a survey of satisfaction goes under set, as behaviour.survey.satisfied or "
        "behaviour.survey.promoter_score"
    ),
}
"""By model, the hint that lists its keys and points to another section of the same name."""

_AFTER_AN_OUTCOME = gettext_noop(
    "to change customers after an outcome, define a state in the scenario, such as "
    "market.states.Borrower: {outcomes: [paid], months: 24, churn_factor: 0.5}"
)
_OVER_TIME = gettext_noop(
    "customers keep their segment, but can enter a state of the scenario, such as "
    "market.states.Family: {segments: [young], entering_per_year: 0.2, margin_factor: 3}"
)
_IN_SHIFTS = gettext_noop(
    "use shifts instead of count, for example "
    "shifts: {day: {people: 2, on: mon-fri, hours: 09:00-17:00, break: 1 h, between: 12:00-14:00}}"
)
KEY_ADVICE = {
    **{
        ("StaffGroup", term): _IN_SHIFTS
        for term in ("hours", "schedule", "lunch", "lunch_break", "break", "breaks")
    },
    ("Touchpoint", "priority"): gettext_noop(
        "write queue: {discipline: priority} here, and priority: 0 in the segment that goes first"
    ),
    ("Touchpoint", "back_office"): gettext_noop(
        "for work on a file while the customer is away, write lane: back and without_customer: true, and "
        "list the map's outcomes; with lane: back alone, the customer waits"
    ),
    **{
        ("Segment", term): gettext_noop(
            "make share the segment's share of visits, and give its share of the customers under "
            "market.customer_shares"
        )
        for term in ("visits_per_year", "visits_per_month", "visit_frequency", "visits", "frequency")
    },
    ("Arrivals", "distribution"): gettext_noop("remove it, as arrivals are a Poisson process by default"),
    **{
        ("CaseOutcome", term): _AFTER_AN_OUTCOME
        for term in ("churn_factor", "churn", "churn_per_year", "margin_factor", "state", "becomes")
    },
    **{("Segment", term): _OVER_TIME for term in ("becomes", "become", "turns_into", "transitions")},
}
"""What to do instead of a key that users try, by the class that lacks the key."""

SHORT_WORD_LENGTH = 4
"""Up to this length, one other letter often gives another word, as in ``line`` and ``lane``."""


@cache
def _list_meanings() -> dict[tuple[str, str], None]:
    """Return the pairs of a term and the current name of a key that it can mean."""
    return dict.fromkeys(
        [
            *((term, key) for key, terms in KEY_SYNONYMS.items() for term in terms.split()),
            *(
                (name, key)
                for keys in FORMER_KEYS.values()
                for former, key in keys.items()
                for name in (key, former)
            ),
        ]
    )


def find_intended_key(name: str, keys: Iterable[str], present: Container[str] = ()) -> str | None:
    """Return the key that an unknown name probably means, preferring those not ``present`` yet, or None."""
    valid = sorted(keys, key=present.__contains__)
    plain = "_".join(name.lower().replace("-", " ").split())
    if meant := [key for key in valid if means(plain, key)]:
        return meant[0]
    if any(plain == term for term, _ in _list_meanings()):
        # The term means something that this section lacks, however similar a key looks, except for a plural.
        return next((key for key in valid if key.rstrip("s") == plain.rstrip("s")), None)
    terms = {term: key for term, key in _list_meanings() if key in valid and len(term) > SHORT_WORD_LENGTH}
    meanings = terms | {key: key for key in valid}
    close = [word for word in meanings if is_misspelling(plain, word)]
    free = [word for word in close if meanings[word] not in present]
    return meanings.get(find_closest_name(plain, free or close, cutoff=0) or "")


def means(name: str, key: str) -> bool:
    """Return whether a name is the current name of a key or a known term for it."""
    return name == key or (name, key) in _list_meanings()


def is_change_path(key: str) -> bool:
    """Return whether a key of an option is the path of a change, rather than one of the option's own."""
    return (
        "." in key
        or key in ("market", "behaviour")
        or (key in get_model_fields(Journey) and key not in Journey.list_keys("description", "display"))
    )
