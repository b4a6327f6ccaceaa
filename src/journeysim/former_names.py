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
    "journey": {
        "EVERY_WEEKDAY": "journey:WEEKDAY_PLURALS",
        "FAMILIES": "journey:DISTRIBUTION_FAMILIES",
        "Lack": "journey:RosterViolation",
        "MOST_DAYS": "journey:MAX_WORKDAYS_PER_WEEK",
        "Mark": "journey:NodePosition",
        "NotNegative": "journey:NonNegative",
        "People": "journey:PeopleCount",
        "Person": "journey:StaffMemberId",
        "Place": "journey:FilePosition",
        "Steps": "journey:StepFunction",
        "Strictly": "journey:StrictModel",
        "Truth": "journey:Boolean",
        "Work": "journey:DailyWork",
        "Writer": "journey:WriterVersion",
        "absent_days": "journey:warn_of_unused_day_names",
        "arrival_mix": "journey:compute_arrival_mix",
        "broken_rules": "journey:find_roster_violations",
        "by_shape": "journey:discriminate_by_shape",
        "calendar_text": "journey:format_calendar",
        "contacts_of_cases": "journey:compute_case_contacts",
        "country_of_zone": "journey:find_time_zone_country",
        "counts_by_working_day": "journey:group_by_working_day",
        "courtesies": "journey:find_skippable_touchpoints",
        "day_keys": "journey:get_day_keys",
        "day_said": "journey:describe_day_term",
        "day_text": "journey:format_day_key",
        "days_and_hours_due": "journey:compute_work_due",
        "days_heading": "journey:format_days_heading",
        "dotted": "journey:format_loc",
        "expected_case_states": "journey:compute_case_state_steps",
        "expected_case_visits": "journey:compute_case_steps",
        "expected_visits": "journey:compute_visit_steps",
        "fault": "journey:make_value_error",
        "fault_problem": "journey:data_fault_to_problem",
        "find_file": "journey:find_data_file",
        "first_of_week": "journey:find_week_start",
        "has_usual_roster": "journey:is_roster_unchanged",
        "hold_on_recorded_days": "journey:can_patch_recorded_days",
        "holds": "journey:rule_applies",
        "holiday_name": "journey:get_holiday_name",
        "holiday_notes": "journey:list_holiday_notes",
        "in_file_order": "journey:sort_problems",
        "is_country": "journey:is_supported_country",
        "is_weekdays": "journey:is_weekday_term",
        "is_worked_weekend": "journey:is_working_weekend",
        "joined": "journey:merge_overlapping_sets",
        "journey_from": "journey:build_journey",
        "journey_schema": "journey:build_journey_schema",
        "keys_in": "journey:to_day_keys",
        "least_break": "journey:get_required_break_min",
        "look_up": "journey:get_nested",
        "measured_arrivals": "journey:estimate_arrivals_yaml",
        "minutes_given": "journey:parse_duration_option",
        "nearest_name": "journey:sanitise_name",
        "on_recorded_days": "journey:use_recorded_days",
        "on_usual_days": "journey:use_typical_days",
        "ordinal": "journey:format_ordinal",
        "overloads": "journey:find_overloads",
        "patch_from_setting": "journey:parse_setting",
        "patched_document": "journey:apply_patches",
        "patches_from": "journey:read_patches",
        "path_of": "journey:join_path",
        "period": "journey:format_date_range",
        "plain": "journey:to_plain_data",
        "problem_at": "journey:make_problem",
        "problems_from": "journey:convert_validation_error",
        "reached_from": "journey:find_reachable_nodes",
        "read_named": "journey:read_referenced_file",
        "removals_from": "journey:read_removals",
        "replayed": "journey:build_replay_journey",
        "required": "journey:describe_requirement",
        "rosters_removed_first": "journey:sort_roster_removals_first",
        "routing_matrix": "journey:build_routing_matrix",
        "rules_said": "journey:describe_violations",
        "salvage": "journey:validate_leniently",
        "scaled_distribution": "journey:scale_distribution",
        "scaled_duration": "journey:scale_duration",
        "shares_of": "journey:to_target_shares",
        "show_duration": "journey:format_map_duration",
        "show_span": "journey:format_span",
        "spans_meant": "journey:normalise_spans",
        "tag": "journey:union_tag",
        "terms_of": "journey:parse_day_terms",
        "to_schema": "journey:to_json_schema",
        "touches": "journey:overlaps_any",
        "unplanned_hours": "journey:compute_unplanned_hours",
        "usual_duties": "journey:find_typical_duties",
        "value_at": "journey:get_step_value",
        "value_on": "journey:get_value_for_date",
        "weekdays_alike": "journey:group_weekdays",
        "weekdays_key": "journey:format_weekdays_key",
        "weekdays_named": "journey:parse_weekdays",
        "weekdays_said": "journey:describe_weekdays",
        "with_other_needs": "journey:reassign_recorded_needs",
        "without_lost_places": "journey:drop_orphaned_measurements",
        "work_on": "journey:list_daily_work",
        "works_by_name": "journey:collect_work_by_name",
        "written_dates": "journey:find_rostered_dates",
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
    "running": {
        "AGAIN": "running:RESUME_ADVICE",
        "BEGUN_EARLIER": "running:EARLIER_VERSION_NOTE",
        "FEWEST_DAYS": "running:MIN_JACKKNIFE_DAYS",
        "Outcome": "running:RunData",
        "Pace": "running:RemainingTimeEstimator",
        "SELECTION": "running:SELECTION_FILE",
        "Stop": "running:StopResult",
        "Work": "running:SerialisedTasks",
        "earlier_runs": "running:describe_earlier_version_runs",
        "header_of": "running:get_run_header",
        "is_without_part": "running:is_leave_one_out_row",
        "left_text": "running:format_time_left",
        "more_work": "running:build_extra_tasks",
        "of_each": "running:to_pseudovalues",
        "outcome_of": "running:build_run_data",
        "parts_of": "running:assign_jackknife_parts",
        "pool_for": "running:open_pool",
        "shown_where_somebody_looks": "running:show_progress_if_interactive",
        "spread_by_part": "running:compute_pseudovalue_deviations",
        "steps_of_branch": "running:replay_branch_steps",
        "with_nobody_moving": "running:disable_legacy_demand_shift",
        "with_present_names": "running:migrate_metric_names",
        "with_server": "running:add_server_column",
        "without_each": "running:to_leave_one_out",
        "without_gone_words": "running:drop_removed_parameters",
        "work_of": "running:build_tasks",
        "workers_kept": "running:shared_workers",
    },
    "scenario": {
        "DrawnNumber": "scenario:SampledParameter",
        "NO_PART_OF_ID": "scenario:KEYS_EXCLUDED_FROM_ID",
        "ONLY_OPTION": "scenario:DEFAULT_OPTION_NAME",
        "OWN_RULES": "scenario:CUSTOM_RULES_FILE",
        "all_journeys": "scenario:list_journeys",
        "asks_all_branches": "scenario:is_for_all_branches",
        "changes_with": "scenario:merge_option_changes",
        "differing": "scenario:find_differences",
        "drawn_numbers": "scenario:list_sampled_parameters",
        "extended": "scenario:resolve_extends",
        "folder_name": "scenario:format_folder_name",
        "fresh_seed": "scenario:derive_fresh_seed",
        "kept_text": "scenario:format_saved_scenario",
        "on_other_days": "scenario:clear_planned_days",
        "rules_text": "scenario:format_rules_source",
        "run_id": "scenario:compute_run_id",
        "scenario_from": "scenario:scenario_from_journey",
        "scenario_of": "scenario:scenario_from_document",
        "scenario_schema": "scenario:build_scenario_schema",
        "with_leave_in_file": "scenario:merge_roster_leave",
    },
    "tables": {
        "CLOSED_AFTER": "tables:CLOSURE_THRESHOLD",
        "COPIED_SPACES": "tables:UNICODE_SPACES",
        "Cleaning": "tables:LogCleaner",
        "DataFault": "tables:DataFileError",
        "Finding": "tables:QualityFinding",
        "Grid": "tables:CountGrid",
        "IN_TURN": "tables:START_FROM_FIFO_NOTE",
        "IN_UTC": "tables:UTC_NOTE",
        "Layout": "tables:LogLayout",
        "MOSTLY": "tables:NEARLY_ALL_SHARE",
        "NEVER_CAME": "tables:NO_SHOW",
        "NOBODY": "tables:BLANK_MARKERS",
        "NoCounts": "tables:NoCountsError",
        "NoDates": "tables:MissingDatesError",
        "ONE_BY_ONE": "tables:START_FROM_SERVER_NOTE",
        "OWN_NAMES": "tables:CUSTOM_NAMES_FILE",
        "OpenDates": "tables:AmbiguousDatesError",
        "Rows": "tables:RowReader",
        "STILL_THERE": "tables:STILL_WAITING",
        "Sources": "tables:LogSources",
        "TICKETS": "tables:TICKET_LAYOUT",
        "TICKET_MEANINGS": "tables:TICKET_ROLES",
        "TIMES": "tables:TIME_COLUMNS",
        "Table": "tables:RawTable",
        "UNREAD": "tables:UNREADABLE_TIME",
        "UNTIL": "tables:RANGE_SEPARATOR",
        "UnusableLog": "tables:UnusableLogError",
        "answered_columns": "tables:load_column_answers",
        "as_polars": "tables:to_polars",
        "branch_key": "tables:make_branch_key",
        "cell_text": "tables:format_cell",
        "checked_file": "tables:check_data_file",
        "column_names_of": "tables:read_column_names",
        "columns_by_meaning": "tables:match_columns_by_name",
        "date_meant": "tables:parse_loose_date",
        "fates": "tables:classify_statuses",
        "find_grid": "tables:find_count_grid",
        "guarded": "tables:escape_formulas",
        "hours_meant": "tables:parse_time_range",
        "keep_answer": "tables:save_column_answers",
        "known_names": "tables:get_known_names",
        "leave_out_strays": "tables:drop_stray_dates",
        "mend_week_years": "tables:fix_week_years",
        "minute_meant": "tables:parse_time_of_day",
        "minute_of": "tables:to_minute_of_day",
        "month_meant": "tables:parse_month",
        "numbers": "tables:parse_numbers",
        "on_duty_of": "tables:count_on_duty",
        "order_named": "tables:parse_date_order",
        "parquet_columns": "tables:read_parquet_columns",
        "place_of_month": "tables:infer_month_position",
        "plain_name": "tables:normalise_name",
        "read_by_numbers": "tables:infer_column_mapping",
        "read_times": "tables:parse_times",
        "rows_by_branch": "tables:split_by_branch",
        "rows_of_place": "tables:filter_by_place",
        "stands_for_weekday": "tables:is_weekday_placeholder",
        "status_of_each": "tables:build_status_expr",
        "tidied": "tables:normalise_text",
        "unguarded": "tables:unescape_formulas",
        "usual_span": "tables:find_typical_span",
        "weekday_meant": "tables:parse_weekday",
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
