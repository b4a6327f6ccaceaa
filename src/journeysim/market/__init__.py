"""The market model: satisfaction, word of mouth, churn, choice of bank and customer value.

- ``settings``: the ``market`` section of a scenario, its banks and branches, and the calendar of months.
- ``parameters``: the behaviour parameters, their presets and the sampling of uncertain values.
- ``customers``: the state of each person, and the effect of visits on satisfaction and loyalty.
- ``network``: the social network, generated or read from files.
- ``word_of_mouth``: the models of how stories spread and change reputations.
- ``retention``: churn, tenure, programmes, states and lifetime value. ``money``: their cash flows.
- ``dynamics``: the steps of a month, from visits to churn and choice of bank.
- ``projection``: the monthly loop of a replication, and its metrics and NPV.

The behavioural rules are functions of arrays. Only the month-by-month projection uses a calendar.
"""

from __future__ import annotations

from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.people import apportion
from journeysim.market.money import NPV_MONTHS, compute_discount_factors
from journeysim.market.network.conversion import attach_networks
from journeysim.market.network.edge_list import EdgeList
from journeysim.market.network.files import read_edge_list, read_network
from journeysim.market.network.graph import Network
from journeysim.market.network.node_ids import list_person_ids
from journeysim.market.network.schema import NetworkForm, estimate_degree_statistics, generate_network
from journeysim.market.parameters.behaviour import MAX_SPREAD, UNKNOWN, Behaviour
from journeysim.market.parameters.former_presets import find_unknown_keys, remove_parameters
from journeysim.market.parameters.presets import (
    BEHAVIOUR_KEY,
    CALIBRATED_PRESET_LABEL,
    DEFAULT_PRESET,
    NO_SOURCE,
    OVERRIDE_SOURCE,
    PRESETS,
    BehaviourParameter,
    BehaviourSource,
    LoadedBehaviour,
    build_behaviour_schema,
    default_behaviour,
    find_behaviour,
    find_parameter_sources,
    is_behaviour,
    is_file_name,
    is_modified_preset,
    list_parameters,
    load_behaviour,
    load_behaviour_document,
    load_preset,
    resolve_behaviour,
    update_preset_values,
)
from journeysim.market.parameters.uncertainty import HYPERCUBE_SIZE, SamplingMethod, apply_parameter_sample
from journeysim.market.projection.metrics import compute_projection_metrics, reproduction
from journeysim.market.projection.records import FLOW_ARROW, OUR_BANK_NAME, format_flow_name
from journeysim.market.projection.replication import Projection, build_network, project_options
from journeysim.market.retention.churn import REPORTED_REASONS, compute_annual_hazard
from journeysim.market.retention.tenure import LIFETIME_MONTHS, TenureCurve
from journeysim.market.settings import (
    MONTHS_PER_YEAR,
    Bank,
    DateRange,
    Market,
    MarketBranch,
    MarketFile,
    MarketOption,
    PeriodFile,
    RivalFile,
    ScoreDistribution,
    Timeline,
    TrainingDecay,
    add_months,
    expand_branch_names,
)
from journeysim.utils.former_names import forward_former_names

__all__ = [
    "BEHAVIOUR_KEY",
    "CALIBRATED_PRESET_LABEL",
    "DEFAULT_PRESET",
    "FLOW_ARROW",
    "HYPERCUBE_SIZE",
    "LIFETIME_MONTHS",
    "MAX_SPREAD",
    "MONTHS_PER_YEAR",
    "NO_SOURCE",
    "NPV_MONTHS",
    "OURS",
    "OUR_BANK_NAME",
    "OVERRIDE_SOURCE",
    "PRESETS",
    "REPORTED_REASONS",
    "UNKNOWN",
    "Bank",
    "Behaviour",
    "BehaviourParameter",
    "BehaviourSource",
    "DateRange",
    "EdgeList",
    "LoadedBehaviour",
    "Market",
    "MarketBranch",
    "MarketFile",
    "MarketOption",
    "Network",
    "NetworkForm",
    "PeriodFile",
    "Projection",
    "RivalFile",
    "SamplingMethod",
    "ScoreDistribution",
    "State",
    "TenureCurve",
    "Timeline",
    "TrainingDecay",
    "add_months",
    "apply_parameter_sample",
    "apportion",
    "attach_networks",
    "build_behaviour_schema",
    "build_network",
    "compute_annual_hazard",
    "compute_discount_factors",
    "compute_projection_metrics",
    "default_behaviour",
    "estimate_degree_statistics",
    "expand_branch_names",
    "find_behaviour",
    "find_parameter_sources",
    "find_unknown_keys",
    "format_flow_name",
    "generate_network",
    "is_behaviour",
    "is_file_name",
    "is_modified_preset",
    "list_parameters",
    "list_person_ids",
    "load_behaviour",
    "load_behaviour_document",
    "load_preset",
    "project_options",
    "read_edge_list",
    "read_network",
    "remove_parameters",
    "reproduction",
    "resolve_behaviour",
    "update_preset_values",
]  # fmt: skip

forward_former_names(__name__)
