"""The market of all banks' customers: word of mouth, complaints, loyalty, choice between banks, and value.

Rules are pure functions over arrays; only the month-by-month projection knows a calendar.
Take its functions from their modules: a map alone needs none, so that this package stays quick to import.
"""

from __future__ import annotations

from journeysim.market.customers.state import OURS, State
from journeysim.market.dynamics.churn import ALL_REASONS, yearly_hazard
from journeysim.market.dynamics.node_attributes import list_person_ids
from journeysim.market.dynamics.tenure import LIFETIME_MONTHS, TenureCurve
from journeysim.market.network.conversion import attach_networks
from journeysim.market.network.files import EdgeList, read_edge_list, read_ties
from journeysim.market.network.graph import Network
from journeysim.market.network.schema import NetworkForm, expected_ties, made_network
from journeysim.market.parameters.behaviour import MAX_SPREAD, UNKNOWN, Behaviour
from journeysim.market.parameters.former_presets import unknown_constants, without
from journeysim.market.parameters.presets import (
    DEFAULT_PRESET,
    NO_SOURCE,
    PRESETS,
    SECTION,
    SET_HERE,
    WITH_OWN_COUNTS,
    BehaviourSource,
    Constant,
    LoadedBehaviour,
    behaviour_from,
    behaviour_of,
    constants,
    default_behaviour,
    find_behaviour,
    is_behaviour,
    is_changed,
    is_file_name,
    load_behaviour,
    load_preset,
    sources,
    with_todays_constants,
)
from journeysim.market.parameters.uncertainty import SPREAD, Drawing, in_world
from journeysim.market.projection.metrics import projection_metrics, reproduction
from journeysim.market.projection.money import MONTHS_AHEAD, discounts
from journeysim.market.projection.records import FLOW_ARROW, OUR_NAME, flow_name
from journeysim.market.projection.replication import Projected, build_network, project
from journeysim.market.settings import (
    MONTHS_PER_YEAR,
    Alternative,
    Bank,
    Branch,
    Fading,
    Market,
    MarketFile,
    Period,
    PeriodFile,
    RivalFile,
    ScoreShape,
    Timeline,
    branch_names,
    months_later,
)

__all__ = [
    "ALL_REASONS",
    "DEFAULT_PRESET",
    "FLOW_ARROW",
    "LIFETIME_MONTHS",
    "MAX_SPREAD",
    "MONTHS_AHEAD",
    "MONTHS_PER_YEAR",
    "NO_SOURCE",
    "OURS",
    "OUR_NAME",
    "PRESETS",
    "SECTION",
    "SET_HERE",
    "SPREAD",
    "UNKNOWN",
    "WITH_OWN_COUNTS",
    "Alternative",
    "Bank",
    "Behaviour",
    "BehaviourSource",
    "Branch",
    "Constant",
    "Drawing",
    "EdgeList",
    "Fading",
    "LoadedBehaviour",
    "Market",
    "MarketFile",
    "Network",
    "NetworkForm",
    "Period",
    "PeriodFile",
    "Projected",
    "RivalFile",
    "ScoreShape",
    "State",
    "TenureCurve",
    "Timeline",
    "attach_networks",
    "behaviour_from",
    "behaviour_of",
    "branch_names",
    "build_network",
    "constants",
    "default_behaviour",
    "discounts",
    "expected_ties",
    "find_behaviour",
    "flow_name",
    "in_world",
    "is_behaviour",
    "is_changed",
    "is_file_name",
    "list_person_ids",
    "load_behaviour",
    "load_preset",
    "made_network",
    "months_later",
    "project",
    "projection_metrics",
    "read_edge_list",
    "read_ties",
    "reproduction",
    "sources",
    "unknown_constants",
    "with_todays_constants",
    "without",
    "yearly_hazard",
]  # fmt: skip
