"""Former names of modules, classes, functions and constants, which programs can still import.

The table covers the imports that released guides and notebooks use, and the names in the ``__all__`` of each
top-level package in version 0.4.1. A name that was renamed raises a `DeprecationWarning`; a name that only
moved does not. The package itself uses none of them.
"""

from __future__ import annotations

import importlib
import sys
import warnings
from collections.abc import Callable
from importlib.machinery import ModuleSpec
from types import ModuleType

FORMER_NAMES: dict[str, dict[str, str]] = {
    "branch": {
        "Address": "branch:DrawId",
        "Arrivals": "branch:ArrivalArrays",
        "Attendance": "branch:BranchCustomers",
        "BesideMeasured": "branch:MeasurementComparison",
        "Counts": "branch:ServerSchedule",
        "Crowd": "branch:Catchment",
        "Explanation": "branch:GapExplanation",
        "Luck": "branch:RandomStreams",
        "MeasuredNumber": "branch:TouchpointMeasurement",
        "Memo": "branch:DrawCache",
        "Outcome": "branch:StepOutcome",
        "Plan": "branch:BranchPlan",
        "Points": "branch:CandidateArrivals",
        "Quantity": "branch:MeasuredQuantity",
        "StepSoFar": "branch:CompletedStep",
        "Sum": "branch:VisitSum",
        "Totals": "branch:BranchTotals",
        "VisitsOn": "branch:DailyVisitsLookup",
        "beside_measured": "branch:compare_with_measurements",
        "chosen_engine": "branch:resolve_engine_name",
        "day_batches": "branch:split_into_batches",
        "days_before": "branch:list_warm_up_days",
        "deciding_steps": "branch:find_deciding_steps",
        "expected_arrivals": "branch:compute_expected_arrivals",
        "formulas": "branch.theory.formulas",
        "in_day_order": "branch:concat_by_day",
        "kinds_of_dates": "branch:classify_dates",
        "lognormal": "branch:lognormal_quantile",
        "metrics_of": "branch:compute_metrics",
        "name_tag": "branch:hash_name",
        "names_as_text": "branch:cast_names_to_text",
        "normal": "branch:normal_quantile",
        "on_days_near": "branch:shift_visits_to_open_days",
        "open_days": "branch:list_open_days",
        "paid_hours_per_week": "branch:compute_weekly_paid_hours",
        "part_with_day_near": "branch:compute_shiftable_share",
        "pay_on": "branch:compute_daily_staff_cost",
        "plan_with_slots_taken": "branch:compile_plan_with_bookings",
        "repeating": "branch:assign_log_day",
        "rows_at": "branch:scatter_rows",
        "rules_problems": "branch:check_custom_rules",
        "share_who_queue": "branch:compute_queueing_share",
        "simulated_days": "branch:simulate_batches",
        "slots_beside": "branch:compare_slots",
        "takes_customers": "branch:is_accepting_customers",
        "union": "branch:merge_names",
        "were_booked": "branch:is_booked_visit",
    },
    "experience": {
        "CAUSES": "experience:HARM_CAUSES",
        "DETRACTOR": "experience:DETRACTOR_THRESHOLD",
        "DaySums": "experience:TotalsByDayKind",
        "KANO": "experience:KANO_CATEGORIES",
        "PROMOTER": "experience:PROMOTER_THRESHOLD",
        "SATISFIED": "experience:SATISFIED_THRESHOLD",
        "SCORE_STEPS": "experience:SCORE_SCALE",
        "SELF_SERVICE": "experience:SELF_SERVICE_CHANNELS",
        "score_metrics": "experience:compute_score_metrics",
        "scored_table": "experience:build_scored_table",
    },
    "experiment": {
        "Execution": "running:Execution",
        "Run": "answer:Run",
        "Scenario": "scenario:Scenario",
        "load_scenario": "scenario:load_scenario",
        "open_run": "answer:open_run",
        "run": "answer:run",
        "what_if": "scenario:what_if",
    },
    "market": {
        "Alternative": "market:MarketOption",
        "Branch": "market:MarketBranch",
        "Constant": "market:BehaviourParameter",
        "Drawing": "market:SamplingMethod",
        "Fading": "market:TrainingDecay",
        "MONTHS_AHEAD": "market:NPV_MONTHS",
        "OUR_NAME": "market:OUR_BANK_NAME",
        "Period": "market:DateRange",
        "SECTION": "market:BEHAVIOUR_KEY",
        "SET_HERE": "market:OVERRIDE_SOURCE",
        "SPREAD": "market:HYPERCUBE_SIZE",
        "ScoreShape": "market:ScoreDistribution",
        "WITH_OWN_COUNTS": "market:CALIBRATED_PRESET_LABEL",
        "behaviour_from": "market:resolve_behaviour",
        "behaviour_of": "market:load_behaviour_document",
        "branch_names": "market:expand_branch_names",
        "constants": "market:list_parameters",
        "discounts": "market:compute_discount_factors",
        "expected_ties": "market:estimate_degree_statistics",
        "flow_name": "market:format_flow_name",
        "in_world": "market:apply_parameter_sample",
        "is_changed": "market:is_modified_preset",
        "made_network": "market:generate_network",
        "months_later": "market:add_months",
        "project": "market:project_options",
        "projection_metrics": "market:compute_projection_metrics",
        "read_ties": "market:read_network",
        "sources": "market:find_parameter_sources",
        "unknown_constants": "market:find_unknown_keys",
        "with_todays_constants": "market:update_preset_values",
        "without": "market:remove_parameters",
        "yearly_hazard": "market:compute_annual_hazard",
    },
    "market.market_metrics": {
        "reproduction": "market:reproduction",
    },
    "market.network": {
        "scale_free": "market.network.graph:scale_free",
        "small_world": "market.network.graph:small_world",
    },
}
"""The current ``module`` or ``module:name`` of each former name, relative to the package."""

_PREFIX = "journeysim."


def forward_former_names(module: str) -> Callable[[str], object]:
    """Return a ``__getattr__`` function that resolves the former names of a module."""

    def resolve(name: str) -> object:
        target = FORMER_NAMES[module.removeprefix(_PREFIX)].get(name)
        if target is None:
            raise AttributeError(f"module {module!r} has no attribute {name!r}")
        home, _, current = target.partition(":")
        imported = importlib.import_module(_PREFIX + home)
        if not current:
            return imported
        if current != name:
            message = f"{module}.{name} is deprecated; use {_PREFIX}{home}.{current}"
            warnings.warn(message, DeprecationWarning, stacklevel=2)
        return getattr(imported, current)

    return resolve


class FormerModuleFinder:
    """An import hook for modules that no longer have a file; Python tries it after its own finders."""

    def find_spec(self, fullname: str, *_: object) -> ModuleSpec | None:
        """Return the specification of a former module, or None for any other name."""
        if not fullname.startswith(_PREFIX):
            return None
        is_former = fullname.removeprefix(_PREFIX) in FORMER_NAMES or _find_moved_module(fullname)
        return ModuleSpec(fullname, self) if is_former else None  # type: ignore[arg-type]

    def create_module(self, _: ModuleSpec) -> None:
        """Use Python's default module object."""

    def exec_module(self, module: ModuleType) -> None:
        """Replace the empty module with the one that moved, or make it forward its former names."""
        name = module.__name__
        if moved := _find_moved_module(name):
            sys.modules[name] = importlib.import_module(_PREFIX + moved)
        else:
            names = list(FORMER_NAMES[name.removeprefix(_PREFIX)])
            vars(module).update(__all__=names, __getattr__=forward_former_names(name))


def _find_moved_module(fullname: str) -> str | None:
    """Return the current name of a module that moved as a whole, or None."""
    package, _, name = fullname.removeprefix(_PREFIX).rpartition(".")
    target = FORMER_NAMES.get(package, {}).get(name)
    return None if target is None or ":" in target else target
