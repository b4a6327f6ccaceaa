"""Building and validating the options of a scenario with a market, including every bank's journey maps."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from functools import partial
from itertools import compress
from typing import Any

import numpy as np

from journeysim.branch.demand.appointments import get_segment_shares
from journeysim.branch.model.day_plan import OpenDay
from journeysim.errors import InputError, Problem, suggest_name
from journeysim.journey.expected.closed_dates import mark_closed_dates
from journeysim.journey.load import correct_keys, validate_leniently
from journeysim.journey.patching.documents import apply_patches
from journeysim.journey.patching.edits import Edit, was_replaced
from journeysim.journey.schema.hints.branch_hints import suggest_for_entry
from journeysim.journey.schema.hints.problems import make_problem
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import Patch
from journeysim.journey.schema.touchpoints import BUILT_IN_OUTCOMES
from journeysim.journey.yaml.document import (
    Document,
    Loc,
    format_loc,
    get_entries,
    get_nested,
    overlaps_any,
    with_nested,
)
from journeysim.language import gettext_noop, lazy_format
from journeysim.market.branch_means import average_columns
from journeysim.market.customers.state import OURS
from journeysim.market.money import NPV_MONTHS
from journeysim.market.network.graph import Network
from journeysim.market.network.node_ids import list_person_ids
from journeysim.market.network.schema import NetworkForm
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.parameters.state_schema import MAX_STATES
from journeysim.market.parameters.word_of_mouth_schema import BEST_CONNECTED, EventForm
from journeysim.market.settings import (
    FLOW_ARROW,
    OUR_BANK_NAME,
    Bank,
    BranchFile,
    DateRange,
    Market,
    MarketBranch,
    MarketFile,
    PeriodFile,
    RivalFile,
    ScoreDistribution,
    Timeline,
    TrainingDecay,
    add_months,
    expand_branch_names,
)
from journeysim.scenario.changes.typed_changes import is_relative
from journeysim.scenario.data_copies import DataFileCollector
from journeysim.scenario.effects.key_uses import SHARED_MARKET_KEYS
from journeysim.scenario.file_format import OptionFile
from journeysim.scenario.grid import SHARED_KEY_MESSAGE
from journeysim.scenario.options.building import (
    OptionFactory,
    OptionMapBuilder,
    SectionPatches,
    build_patch_problem,
    count_our_customers,
    read_map,
)
from journeysim.scenario.options.network_market import MarketNetwork, load_network
from journeysim.scenario.options.written_order import follow_baseline_order
from journeysim.scenario.scenario import Option, align_banks
from journeysim.utils.units import FloatArray

MIN_OUR_SHARE = 0.001
"""Minimum initial market share of our bank."""
MAX_MARKET_SIZE = 10_000_000
MAX_TIES = 1_000_000_000
"""Limit on the ties of a generated network, which need about 30 bytes of memory each."""
MAX_PROGRAMMES_OR_EVENTS = 4_999
"""Limit on each of the two. Every entry is simulated in every month, so even a tiny market then crawls."""
DEFAULT_RIVALS = {"Rival A": {"share": 0.4}, "Rival B": {"share": 0.25}}
"""The rivals of a scenario that does not specify any."""
_SHARE_SUM_MESSAGE = gettext_noop("the rivals' shares must sum to less than 1")
_OUR_SHARE_HINT = gettext_noop("the remainder is our own market share")
_FALLBACK_CUSTOMERS = 1000
"""Placeholder number of customers, so that validation can continue when the number is missing."""
_SINGLE_BRANCH = ""
"""Branch name for a bank that has only one branch."""


@dataclass
class MarketOptionFactory(OptionFactory):
    """A builder of what-if options for a scenario with a market of competing banks.

    Problems are collected instead of being raised immediately.
    """

    base: MarketFile  # the market, after the changes that apply to all options
    common: SectionPatches  # the changes that apply to all options
    map_document: Document | None  # the scenario's own map; None if only its branches have maps
    make_builder: Callable[[Document], OptionMapBuilder]  # creates the option map builder for a base map
    warnings: list[Problem] = field(default_factory=list)
    # the maps of our branches and of the rivals, by section and name
    _maps: dict[tuple[str, str], Document] = field(default_factory=dict)
    _rivals: dict[str, Journey | None] = field(default_factory=dict)
    _segments: tuple[str, ...] = ()
    _network: MarketNetwork | None = None  # the user's own network, if any
    _changes: tuple[Patch, ...] = ()  # the current option's changes to the market

    def __post_init__(self) -> None:
        """Load the branches' journey maps and any social network file."""
        branches = self.base.branches
        self._names = {name: expand_branch_names(name, branch.count) for name, branch in branches.items()}
        self._names = self._names or {_SINGLE_BRANCH: (_SINGLE_BRANCH,)}
        if self.map_document is not None and not branches:
            self._maps["branches", _SINGLE_BRANCH] = self.map_document
        for name, branch in branches.items():
            loc = ("market", "branches", name)
            document = self.map_document if branch.journey is None else self._read_map(loc, branch.journey)
            if document is not None:
                self._maps["branches", name] = document
            elif branch.journey is None and "journey" not in self.scenario.data:
                self._refuse(
                    loc,
                    "the key journey is missing",
                    hint="name a map here, or one for all branches in the top-level journey",
                )
        self.builders = {name: self.make_builder(plan) for (_, name), plan in self._maps.items()}
        all_names = Counter(name for names in self._names.values() for name in names)
        twice, count = all_names.most_common(1)[0]
        if count > 1:
            self._refuse(
                ("market", "branches"),
                "branch names must be unique",
                lazy_format("{} twice", twice),
                "count appends a number to the name",
            )
        self._check_nearest(list(all_names))
        self._network = load_network(
            self.scenario, self.base, _get_rivals(self.base), self.problems, self.warnings
        )
        self._customers = self._count_branch_customers()
        if self.file.days is not None:
            self._warn(
                ("days",),
                "ignored, because a scenario with a market is simulated in months",
                hint="see market.months",
            )

    def _check_nearest(self, names: Sequence[str]) -> None:
        """Refuse a ``nearest`` that is not the name of one other branch."""
        for entry, branch in self.base.branches.items():
            if branch.nearest == entry or (branch.nearest and branch.nearest not in names):
                others = [name for name in names if name != entry]
                loc = ("market", "branches", entry, "nearest")
                problem = gettext_noop("nearest must name another of our branches")
                hint = suggest_name(str(branch.nearest), others) if others else gettext_noop("remove it")
                self._refuse(loc, problem, str(branch.nearest), hint, key=False)

    def _count_branch_customers(self) -> dict[str, int]:
        """Return the initial number of customers of each of our branches, by branch name."""
        customers = {
            name: branch.customers
            for entry, branch in self.base.branches.items()
            for name in self._names[entry]
        }
        total = sum(customers.values())
        if customers and self.base.customers not in (None, total):
            self._refuse(
                ("market", "customers"),
                "customers must equal the total of the branches",
                lazy_format("{}, but the branches total {}", self.base.customers, total),
                "remove market.customers",
                key=False,
            )
        if not customers and self._network is not None:
            return {_SINGLE_BRANCH: self._network.customers}
        has_file = isinstance(self.base.network, NetworkForm) and self.base.network.file is not None
        if not customers and self.base.customers is None and not has_file:
            self._refuse(("market",), "the key customers is missing", hint="for example customers: 12000")
        return customers or {_SINGLE_BRANCH: self.base.customers or _FALLBACK_CUSTOMERS}

    def build_option(self, name: str, sections: SectionPatches, behaviour: Behaviour | None) -> Option | None:
        """Build one what-if option with its changes applied, or return None if it is invalid.

        The settings include the option's behaviour.
        """
        entry = self._get_entry(name)
        attentive = 1.0 if behaviour is None else behaviour.encounters.attentive_share
        branches = self._build_branches(name, sections, entry, attentive)
        if self._network is not None and branches and name == self.baseline:
            maps = [branch.journey for branch in branches]
            self._network = self._network.fit_segments(
                maps, self.base.customer_shares, self.problems, self.warnings
            )
        market = self._build_market(name, sections, branches) if branches else None
        if not branches or market is None or behaviour is None:
            return None
        days = self._list_open_days(market, name)
        if name == self.baseline and not any(branch.journey.arrivals.volume_factor for branch in branches):
            # Every branch is permanently closed, so the baseline would be useless for comparison.
            self._refuse(
                ("market",),
                "the baseline must have at least one branch with arrivals",
                hint="set arrivals.volume_factor above 0",
            )
        rival_customers = market.people - count_our_customers(market)
        if entry.new_customers > rival_customers:
            self._refuse(
                ("options", name, "new_customers"),
                lazy_format(
                    "new_customers must be at most {}, the number of customers that the rivals have",
                    rival_customers,
                ),
                str(entry.new_customers),
                "to allow more, raise the shares under market.rivals",
                key=False,
            )
        joining = (
            None
            if entry.new_customers_come is None
            else self._read_joining_period(name, entry.new_customers_come)
        )
        return self._create_option(name, branches[0].journey, behaviour, days, market, joining)

    def align_options(self, options: list[Option]) -> tuple[list[Option], list[Problem]]:
        """Make every what-if option include the same competing banks.

        The options are returned with the warnings about their journey maps.
        """
        for builder in self.builders.values():
            self.problems += builder.problems
            self.warnings += builder.warnings
        if self._network is not None:  # options before the baseline have it without `fit_segments`
            network = self._network.network
            options = [replace(o, market=o.market and replace(o.market, network=network)) for o in options]
        return align_banks(follow_baseline_order(options, self.baseline)), self.warnings

    def resolve_market(self, files: DataFileCollector) -> dict[str, Any]:
        """Return a scenario's ``market`` section with every bank's journey map written out in full.

        Data files are added to ``files``.
        """
        data = dict(self.scenario.data["market"])
        if "network" in data:
            market_files = DataFileCollector(self.scenario.folder, files.content, self.scenario.attached)
            data["network"] = market_files.relocate(data["network"], "network")
        for section in ("rivals", "branches"):
            for name, entry in data.get(section, {}).items():
                plan = self._maps.get((section, name))
                if plan is not None and "journey" in entry:
                    journey = DataFileCollector(plan.folder, files.content).relocate(plan.data)
                    data[section] = {**data[section], name: {**entry, "journey": journey}}
        return data

    def _build_branches(
        self, option: str, sections: SectionPatches, entry: OptionFile, attentive: float
    ) -> tuple[MarketBranch, ...] | None:
        """Build our bank's branches for a what-if option, or return None if a journey map is invalid.

        Parameters
        ----------
        entry : the option's entry in the scenario, for its period and training half-life.
        attentive : default share of attentive encounters, if a map gives none.
        """
        self._check_branch_names(sections)
        period, decay = None, None
        if entry.period is not None:
            period = self._read_period(option, entry.period, sections)
        if entry.half_life_months is not None:
            decay = TrainingDecay(entry.half_life_months, attentive)
            period = period or DateRange(self.file.start_date, date.max)
        named = {patch.path.partition(".")[0] for patch in (*sections.branches, *self.common.branches)}
        branches: list[MarketBranch] = []
        for written, builder in self.builders.items():
            maps: dict[str, tuple[Journey | None, Journey | None]] = {}
            nearest = self.base.branches[written].nearest if self.base.branches else None
            for name in self._names[written]:
                # Branches that no change names individually share one map, which is built only once.
                map_key = name if name in named else written
                if map_key not in maps:
                    journey = builder.build_journey(option, select_branch_patches(sections, written, name))
                    baseline = None
                    if period is not None:
                        baseline = builder.build_journey(
                            option, select_branch_patches(self.common, written, name)
                        )
                    if journey is not None:
                        self._check_arrivals(journey)
                    maps[map_key] = self._mark_closed(journey), self._mark_closed(baseline)
                journey, baseline = maps[map_key]
                if journey is not None and (period is None or baseline is not None):
                    branches.append(
                        MarketBranch(name, self._customers[name], journey, baseline, period, decay, nearest)
                    )
        if decay is not None and branches and not any(map(_has_skill_change, branches)):
            self._refuse(
                ("options", option, "half_life_months"),
                "the option changes no staff skill that could fade",
                hint="change attentive_share or time_factor of a staff group",
            )
        wanted = sum(len(self._names[written]) for written in self.builders)
        return tuple(branches) if branches and len(branches) == wanted else None

    def _mark_closed(self, journey: Journey | None) -> Journey | None:
        return None if journey is None else mark_closed_dates(journey, self.file.closed)

    def _build_market(
        self, option: str, sections: SectionPatches, branches: tuple[MarketBranch, ...]
    ) -> Market | None:
        """Build a what-if option's simulated customer market, or return None if it is invalid."""
        file = self._read_option_market(option, sections)
        if file is None:
            return None
        rivals = _get_rivals(file)
        self._check_rivals(option, rivals)
        if self._network is not None:
            rivals = self._network.update_rivals(rivals)
        rival_share = sum(rival.share for rival in rivals.values())
        if 1 - rival_share < MIN_OUR_SHARE:
            shares = [("rivals", name, "share") for name in rivals]
            self._refuse(
                ("market", "rivals"), _SHARE_SUM_MESSAGE, f"{rival_share:g}", _OUR_SHARE_HINT, changed=shares
            )
            return None
        segments = self._segments = self._segments or tuple(branches[0].journey.segments)
        if not self._check_branch_segments(option, branches, segments):
            return None
        banks = [Bank("", 1 - rival_share, branches, reputation=file.reputation)]
        banks += [self._build_rival(name, rival, segments, rival_share) for name, rival in rivals.items()]
        churn = file.churn_per_year
        churn = churn if isinstance(churn, dict) else dict.fromkeys(segments, churn)
        self._check_states(file, branches)
        self._check_segment_names(file, churn, segments)
        people = round(sum(branch.customers for branch in branches) / (1 - rival_share))
        self._check_size(file, people)
        if not self._check_population(people):
            return None
        mixes = {branch.name: tuple(get_segment_shares(branch.journey).tolist()) for branch in branches}
        share = average_columns(
            np.array([mixes[branch.name] for branch in branches]),
            np.array([branch.customers for branch in branches]),
        )
        if self.base.customer_shares:
            share = self._divide_customers(self.base.customer_shares, share)
        events = {
            name: self._resolve_event(
                name, event.in_market(people), rivals, people, dict(zip(segments, share, strict=False))
            )
            for name, event in file.events.items()
        }
        if share.sum() == 0:
            # This occurs only with recorded arrivals, for which an error has already been reported.
            return None
        self._warn_if_no_margins(branches)
        return Market(
            people=people,
            segments=segments,
            segment_share=share / share.sum(),
            branch_mixes=mixes,
            banks=tuple(banks),
            network=file.network if self._network is None else self._network.network,
            start_date=self.file.start_date,
            months=file.months,
            closed=frozenset(self.file.closed),
            warm_up_months=file.warm_up_months,
            word_of_mouth=file.word_of_mouth,
            programmes=file.programmes,
            states=file.states,
            word_of_mouth_factor=file.word_of_mouth_factor,
            review_factor=file.review_factor,
            events=events,
            churn_per_year=churn,
            is_churn_overall=not isinstance(file.churn_per_year, dict),
            complaint_factor=file.complaint_factor,
            cost_per_complaint=file.cost_per_complaint,
            tenures=tuple(sorted(map(int, file.tenures))),
            survey=file.survey,
        )

    def _read_option_market(self, option: str, sections: SectionPatches) -> MarketFile | None:
        """Return the market section with an option's changes, and report those that are not allowed."""
        file: MarketFile | None = self.base
        if sections.market != self.common.market:
            file = _read_market_file(self.scenario, sections.market, self.problems)
        self._changes = sections.market
        if file is None:
            return None
        for key in SHARED_MARKET_KEYS:
            if getattr(file, key) != getattr(self.base, key):
                self._refuse_change(option, ("market",), (key,))
        if file.survey is not None and file.word_of_mouth.model == "none":
            self._refuse(
                ("market", "survey"),
                "a survey of word of mouth cannot be reproduced with model: none",
                hint="remove the survey, or choose another market.word_of_mouth.model",
            )
        return file

    def _check_branch_segments(
        self, option: str, branches: tuple[MarketBranch, ...], segments: tuple[str, ...]
    ) -> bool:
        """Check the segments of every branch, and return whether they are those of the market."""
        for branch in branches:
            owner = lazy_format("branch {}", branch.name) if branch.name else lazy_format("option {}", option)
            self._check_segments(branch.journey, segments, owner)
        return all(tuple(branch.journey.segments) == segments for branch in branches)

    def _check_segment_names(self, file: MarketFile, churn: Iterable[str], segments: tuple[str, ...]) -> None:
        """Refuse unknown segments in the churn rates, programmes and states."""
        named = [*churn, *(name for each in file.programmes.values() for name in each.segments)]
        named += [name for each in file.states.values() for name in each.segments]
        for name in dict.fromkeys(name for name in named if name not in segments):
            self._refuse(("market",), "no segment has this name", name, suggest_name(name, segments))

    def _divide_customers(self, given: dict[str, float], arrivals: FloatArray) -> FloatArray:
        """Return each segment's share of the customers. Unlisted ones divide the rest by their arrivals.

        They divide it equally if none of them has a share of the arrivals.
        """
        loc = (
            ("market", "customer_shares")
            if "customer_shares" in self.scenario.data["market"]
            else ("market",)
        )
        refuse = partial(self._refuse, loc, changed=[("customer_shares",)])
        if unknown := [name for name in given if name not in self._segments]:
            for name in unknown:
                refuse("no segment has this name", name, suggest_name(name, self._segments))
            return arrivals
        shares = np.array([given.get(name, 0.0) for name in self._segments])
        unlisted = np.array([name not in given for name in self._segments])
        weights = arrivals[unlisted] if arrivals[unlisted].any() else np.ones(unlisted.sum())
        shares[unlisted] = max(1 - shares.sum(), 0) * weights / weights.sum()
        customers = np.rint(shares * sum(self._customers.values()))
        hint = gettext_noop("segments that are not listed divide the rest")
        if not np.isclose(shares.sum(), 1):
            refuse(gettext_noop("the shares of the customers must sum to 1"), f"{shares.sum():g}", hint)
        elif empty := list(compress(self._segments, (arrivals > 0) & (customers == 0))):
            refuse(gettext_noop("a segment that visits must have customers"), ", ".join(empty), hint)
        return shares

    def _check_population(self, people: int) -> bool:
        """Refuse a market of too few or too many people, and return whether the number is allowed."""
        network = self.base.network
        min_people = network.fewest_people if isinstance(network, NetworkForm) else 2
        if not min_people <= people <= MAX_MARKET_SIZE:
            self._refuse(
                ("market",),
                lazy_format(
                    "the market must have from {} to {} people across all banks", min_people, MAX_MARKET_SIZE
                ),
                str(people),
                "the market's size is our customers divided by our market share",
            )
            return False
        return True

    def _warn_if_no_margins(self, branches: tuple[MarketBranch, ...]) -> None:
        maps = [branch.journey for branch in branches]
        has_margins = any(each.margin_per_year for journey in maps for each in journey.segments.values())
        has_values = any(each.value for journey in maps for each in journey.outcomes.values())
        if not (has_margins or has_values):
            self._warn(
                ("market",),
                "no segment has a margin_per_year, so the financial results include only costs",
                hint="add margin_per_year to the map's segments",
            )

    def _check_states(self, file: MarketFile, branches: tuple[MarketBranch, ...]) -> None:
        """Refuse unknown outcomes in a state, and unknown states in a programme."""
        outcomes = [name for branch in branches for name in branch.journey.outcomes]
        outcomes += BUILT_IN_OUTCOMES if outcomes else ()
        for name, state in file.states.items():
            for outcome in (each for each in state.outcomes if each not in outcomes):
                hint = suggest_name(outcome, outcomes) if outcomes else "list the outcomes in the map"
                keys = ("states", name, "outcomes")
                self._refuse(("market", *keys), "no outcome has this name", outcome, hint, changed=[keys])
        for name, programme in file.programmes.items():
            for unknown in (each for each in programme.states if each not in file.states):
                hint = suggest_name(unknown, file.states) if file.states else "define it under market.states"
                keys = ("programmes", name, "states")
                self._refuse(("market", *keys), "no state has this name", unknown, hint, changed=[keys])

    def _list_open_days(self, market: Market, option: str) -> tuple[OpenDay, ...]:
        """Return the open dates of the first branch listed for our bank.

        Any branch that is never open is reported.
        """
        timeline = Timeline.of(market, 0)
        days_by_branch = [timeline.all_open_days(branch) for branch in market.banks[OURS].branches]
        for branch, days in zip(market.banks[OURS].branches, days_by_branch, strict=True):
            if not days:
                where = (
                    lazy_format("branch {} in option {}", branch.name, option)
                    if branch.name
                    else lazy_format("option {}", option)
                )
                self._refuse(
                    ("closed",) if "closed" in self.scenario.data else ("market",),
                    lazy_format("no day is open in the market's months ({})", where),
                    hint="check hours and closed"
                    if option == self.baseline
                    else "to close a branch permanently, set arrivals.volume_factor: 0",
                    key=False,
                )
        return days_by_branch[0]

    def _read_period(self, option: str, period: PeriodFile, sections: SectionPatches) -> DateRange:
        """Validate and return the date range in which a temporary what-if option applies."""
        loc: Loc = ("options", option, "period")
        if (sections.journey, sections.branches) == (self.common.journey, self.common.branches):
            self._refuse(
                loc,
                "the option makes no changes to the map",
                hint="a period applies only to changes to the map",
            )
        first, days = self.file.start_date, period.days
        after = add_months(first, self.base.months)
        if after <= days.first < add_months(first, NPV_MONTHS):
            self._warn(
                loc,
                "the period begins after the reported months, so it affects only the NPV",
                str(days.first),
                lazy_format("to see its other effects, set market.months to {}", NPV_MONTHS),
            )
        elif days.last < first or days.first >= after:
            self._warn(
                loc,
                "the period is outside the simulated months, so it has no effect",
                lazy_format("{} to {}", days.first, days.last),
                lazy_format("use dates on or after {} and before {}", first, after),
            )
        return days

    def _read_joining_period(self, option: str, days: PeriodFile) -> DateRange:
        """Validate and return the dates on which an option adds new customers."""
        first, last = days.from_, days.until or days.from_
        after = add_months(self.file.start_date, self.base.months)
        if not self.file.start_date <= first <= last < after:
            self._refuse(
                ("options", option, "new_customers_come"),
                lazy_format("the dates must be on or after {} and before {}", self.file.start_date, after),
                lazy_format("{} to {}", first, last),
            )
        return DateRange(first, last)

    def _build_rival(
        self, name: str, rival: RivalFile, segments: tuple[str, ...], rival_share: float
    ) -> Bank:
        loc: Loc = ("market", "rivals", name)
        if name.strip().lower() == OUR_BANK_NAME or FLOW_ARROW in name:
            self._refuse(
                loc,
                lazy_format("the name must not be {} or contain {}", OUR_BANK_NAME, FLOW_ARROW),
                name,
                lazy_format("{} is the name of our own bank in tables", OUR_BANK_NAME),
                changed=[("rivals", name)],
            )
        shape = None if rival.score is None else ScoreDistribution(rival.score.mean, rival.score.sd)
        opens = 0 if rival.share > 0 else None
        if rival.opens is not None:
            opens = self._find_opening_month(rival.opens, rival.share, (*loc, "opens"))
        branches: tuple[MarketBranch, ...] = ()
        if rival.journey is not None:
            if shape is not None:
                self._refuse(loc, "give either score or journey, not both", hint="remove one of them")
            journey = self._load_rival_map(name, loc, rival.journey)
            if journey is not None:
                self._check_segments(journey, segments, lazy_format("rival {}", name))
                self._check_arrivals(journey)
                if rival.share == 0:
                    self._refuse(
                        loc,
                        "a bank that has not opened yet cannot have a journey map",
                        hint="give it a score instead",
                    )
                customers = max(round(sum(self._customers.values()) * rival.share / (1 - rival_share)), 1)
                branches = (MarketBranch(_SINGLE_BRANCH, customers, journey),)
        return Bank(name, rival.share, branches, shape, rival.reputation, opens)

    def _read_map(self, loc: Loc, named: str | dict[str, Any]) -> Document | None:
        """Read the journey map of one branch or rival bank."""
        if get_nested(self.scenario.data, (*loc, "journey")) != named:
            self._refuse(
                ("market",),
                lazy_format(
                    "{} cannot be set, because the same banks and branches must have maps in every option",
                    format_loc((*loc, "journey")),
                ),
                hint="write the map directly under market",
            )
            return None
        return read_map(self.scenario, loc, self.problems)

    def _load_rival_map(self, name: str, loc: Loc, journey: str | dict[str, Any]) -> Journey | None:
        if name not in self._rivals:
            document = self._read_map(loc, journey)
            self._rivals[name] = None
            if document is not None:
                builder = OptionMapBuilder(document)
                self._rivals[name] = self._mark_closed(builder.build_journey("", ()))
                self.problems += builder.problems
                self.warnings += builder.warnings
                self._maps["rivals", name] = document
        return self._rivals[name]

    def _check_rivals(self, option: str, rivals: dict[str, RivalFile]) -> None:
        """Reject an option that changes a rival's initial share, reputation or journey map.

        All options must start from the same conditions.
        """
        base = _get_rivals(self.base)
        absent = RivalFile.model_validate({})
        loc = ("market", "rivals") if "rivals" in self.scenario.data["market"] else ("market",)
        for name in {**base, **rivals}:
            before = base.get(name, absent)
            now = rivals.get(name, absent)
            for key in ("share", "journey", "reputation") if before.share > 0 else ("share", "journey"):
                if getattr(before, key) != getattr(now, key):
                    self._refuse_change(option, loc, ("rivals", name, key))

    def _refuse_change(self, option: str, loc: Loc, keys: tuple[str, ...]) -> None:
        """Report an error if a what-if option changes a setting that must be equal in all options.

        A rival's market share is one such setting.
        """
        path = ".".join(("market", *keys))
        hint = "set it for all options under market, or use variants to compare different values"
        if keys == ("word_of_mouth",):
            hint = (
                "to change stories or reviews about our bank, set market.word_of_mouth_factor or "
                "market.review_factor, such as {good: 5}; to compare models, use variants"
            )
        self._refuse(
            loc,
            lazy_format(SHARED_KEY_MESSAGE, path, option),
            hint=hint,
            changed=[keys],
        )

    def _find_opening_month(self, opens: date, share: float, loc: Loc) -> int | None:
        """Return the simulated month in which a new bank opens.

        This is the simulated month whose start is nearest to the bank's opening date.
        """
        changed = [tuple(map(str, loc[1:]))]
        if share > 0:
            self._refuse(
                loc,
                "a bank with a market share is already open",
                hint="remove either opens or share",
                changed=changed,
            )
        begin = [add_months(self.file.start_date, month) for month in range(self.base.months + 1)]
        month = min(range(self.base.months), key=lambda month: abs((begin[month] - opens).days))
        if opens < begin[0]:
            self._refuse(
                loc, lazy_format("the date must be on or after {}", begin[0]), str(opens), changed=changed
            )
        elif opens >= begin[-1]:
            self._refuse(
                loc,
                "the bank opens after the reported months",
                str(opens),
                lazy_format("use a date before {}, or increase market.months", begin[-1]),
                changed=changed,
            )
        return month

    def _check_branch_names(self, sections: SectionPatches) -> None:
        known = [name for entry in self.base.branches for name in {entry, *self._names[entry]}]
        for patch in sections.branches:
            if (name := patch.path.partition(".")[0]) not in known:
                hint = suggest_name(name, known) if known else "list the branches under market.branches"
                self.problems.append(
                    build_patch_problem(patch, "no branch has this name", hint, name, "branches")
                )

    def _refuse(
        self,
        loc: Loc,
        problem: str,
        found: str = "",
        hint: str = "",
        *,
        key: bool = True,
        changed: Sequence[tuple[str, ...]] = (),
    ) -> None:
        """Record an error at the line of the scenario file that caused it.

        The error points to the option's change if that change is the cause.

        Parameters
        ----------
        changed : paths, relative to ``market``, of the values involved. If the current option sets one of
            them, the error points at that patch.
        """
        super()._refuse(loc, problem, found, hint, key=key)
        for patch in self._changes:
            if patch.parts and overlaps_any(tuple(patch.parts), changed):
                place = patch.path_place
                self.problems[-1] = replace(
                    self.problems[-1], file=place.file, line=place.line, column=place.column
                )

    def _warn(self, loc: Loc, problem: str, found: str = "", hint: str = "") -> None:
        """Record a warning unless the same warning has already been recorded."""
        warning = make_problem(self.scenario, loc, problem, found, hint, key=True)
        if warning not in self.warnings:
            self.warnings.append(warning)

    def _check_size(self, file: MarketFile, people: int) -> None:
        """Refuse more programmes, events, states or generated ties than can be simulated.

        A scenario that was saved with a run is exempt, so that the run still opens.
        """
        if self.scenario.writer is not None:
            return
        limits = dict.fromkeys(("programmes", "events"), MAX_PROGRAMMES_OR_EVENTS) | {"states": MAX_STATES}
        for key, limit in limits.items():
            if (count := len(getattr(file, key))) > limit:
                problem = lazy_format("{} can have at most {:,} entries", key, limit)
                loc = ("market", key) if key in self.scenario.data["market"] else ("market",)
                self._refuse(loc, problem, f"{count:,}", "combine similar entries", changed=[(key,)])
        network = self.base.network
        form = getattr(network, network.family) if isinstance(network, NetworkForm) else None
        if people <= MAX_MARKET_SIZE and (ties := people * getattr(form, "ties", 0) // 2) > MAX_TIES:
            self._refuse(
                ("market", "network"),
                lazy_format("a generated network can have at most {:,} ties in total", MAX_TIES),
                lazy_format("{:,} ties among {:,} people", ties, people),
                lazy_format(
                    "simulate fewer customers, or at most {} ties per person", MAX_TIES // people * 2
                ),
            )

    def _resolve_event(
        self, name: str, event: EventForm, rivals: dict[str, RivalFile], people: int, shares: dict[str, float]
    ) -> EventForm:
        """Check an event's bank and first viewers, and convert their node ids to person numbers."""
        loc: Loc = ("market", "events", name) if name in self.base.events else ("market",)
        refuse, first = partial(self._refuse, loc, changed=[("events", name)]), event.first_viewers
        if event.bank is not None and event.bank not in rivals:
            hint = suggest_name(event.bank, rivals)
            if event.bank.lower() == OUR_BANK_NAME:
                hint = "for our own bank, omit this key"
            refuse("no rival has this name", event.bank, hint)
        if isinstance(first, list):
            network = Network.without_ties(people) if self._network is None else self._network.network
            ids = list_person_ids(network).cast(str)
            listed = list(dict.fromkeys(map(str, first)))
            persons = ids.is_in(listed).arg_true()
            known = set(ids.gather(persons))
            if unknown := [each for each in listed if each not in known]:
                hint = lazy_format("the people of a generated network are numbered from 0 to {}", people - 1)
                if network.nodes is not None:
                    hint = lazy_format(
                        "use the ids of the network, such as {}",
                        ", ".join(ids.gather(network.nodes.person[:2])),
                    )
                refuse("first_viewers lists people who are not in the network", ", ".join(unknown[:5]), hint)
            return event.model_copy(update={"first_viewers": persons.to_list()})
        if first not in (None, *(groups := (*self._segments, BEST_CONNECTED))):
            hint = lazy_format("use one of {}, or a list of node ids such as [3, 17]", ", ".join(groups))
            refuse("no segment has this name", str(first), hint)
        if (event.reach or 0) > people:
            problem = lazy_format("event {} reaches all {} people of this market", name, people)
            self._warn(loc, problem, str(event.reach), "under reach, count only the people in this market")
        elif first in shares:
            given = {} if self._network is None else self._network.edges.segments
            size = len(given.get(first, ())) + round(shares[first] * (people - sum(map(len, given.values()))))
            if (event.reach or 0) > size:
                problem = lazy_format(
                    "event {} reaches everybody in segment {}, which has about {} people", name, first, size
                )
                self._warn(loc, problem, str(event.reach), "lower reach, or remove first_viewers")
        return event

    def _check_segments(self, journey: Journey, segments: tuple[str, ...], owner: str) -> None:
        if tuple(journey.segments) != segments:
            self._refuse(
                ("market",),
                lazy_format("all maps in a market must have the same segments in the same order ({})", owner),
                ", ".join(journey.segments),
                lazy_format("the first map has {}", ", ".join(segments)),
            )

    def _check_arrivals(self, journey: Journey) -> None:
        if any(segment.share is None for segment in journey.segments.values()):
            self._refuse(
                ("market",),
                "every segment must have a share in a market",
                journey.name,
                "set segments.X.share to the segment's share of the arrivals",
            )
        if journey.arrivals.population is not None:
            self._refuse(
                ("market",),
                "arrivals.population cannot be used in a market, because visitors come from the market's "
                "own population",
                journey.name,
                "remove it",
            )
        if journey.arrivals.steadiness > 1:
            self._warn(
                ("market",),
                "arrivals.steadiness has no effect in a market, where customers arrive at random",
                journey.name,
            )


def _has_skill_change(branch: MarketBranch) -> bool:
    """Return whether a what-if option changes how attentive or how fast existing staff are."""
    before, after = ({} if at is None else at.staff for at in (branch.usual, branch.journey))
    return any(
        (group.attentive_share, group.time_factor) != (before[name].attentive_share, before[name].time_factor)
        for name, group in after.items()
        if name in before
    )


def _read_market_file(
    scenario: Document, patches: Sequence[Patch], problems: list[Problem]
) -> MarketFile | None:
    """Read a scenario's ``market`` section and apply the given edits.

    Return None if the section is invalid.

    Parameters
    ----------
    patches : the changes, with paths relative to ``market``.
    problems : receives any errors.
    """
    document = scenario.part(("market",))
    if any(patch.path.startswith("rivals.") for patch in patches) and isinstance(document.data, dict):
        # Changing or adding one rival keeps the other default rivals.
        document = replace(document, data={"rivals": DEFAULT_RIVALS, **document.data})
    errors: list[Problem] = []
    document = _refuse_map_keys(scenario, document, errors)
    edits: list[Edit] = []
    for patch in patches:
        if was_replaced(patch, edits):
            continue
        try:
            edits.append(Edit(patch, document, apply_patches(document, (patch,), MarketFile)))
            document = edits[-1].after
        except InputError as error:
            errors += error.problems
    file, refusals, _ = validate_leniently(correct_keys(document, MarketFile, errors), MarketFile)
    errors += refusals
    problems += [replace(problem, path=f"market.{problem.path}".rstrip(".")) for problem in errors]
    return None if errors else file


def _refuse_map_keys(scenario: Document, market: Document, problems: list[Problem]) -> Document:
    """Report the keys of a map in the branches' entries, and return the market section without them."""
    for name, entry in get_entries(market.data, "branches").items():
        for key in (each for each in get_entries(entry) if each not in BranchFile.model_fields):
            usual = read_map(scenario, ("market", "branches", name), []) or read_map(scenario, (), [])
            if hint := suggest_for_entry(name, key, entry[key], usual and usual.data):
                loc, problem = ("branches", name, key), "a branch's entry cannot have this key"
                problems.append(make_problem(market, loc, problem, hint=hint, key=True))
                market = replace(market, data=with_nested(market.data, loc, None))
    return market


def read_market(
    scenario: Document, common: SectionPatches, options: Sequence[SectionPatches], problems: list[Problem]
) -> MarketFile | None:
    """Return the market settings that all options share, or None if they are invalid.

    In that case, errors in the options' markets and in the rivals' shares are still reported.
    """
    rivals = get_nested(scenario.data, ("market", "rivals"))
    if not isinstance(scenario.data["market"], dict):
        problems.append(
            make_problem(
                scenario,
                ("market",),
                "entries of the form key: value are required",
                hint="for example {customers: 12000}",
            )
        )
        return None
    if (market := _read_market_file(scenario, common.market, problems)) is not None:
        return market
    for patches in (sections.market for sections in options if sections.market != common.market):
        _read_market_file(scenario, patches, problems)
    entries = list(rivals.values()) if isinstance(rivals, dict) else []
    shares = [entry.get("share", 0.0) for entry in entries if isinstance(entry, dict)]
    readable = all(isinstance(share, int | float) and 0 <= share <= 1 for share in shares)
    if readable and 1 - sum(shares) < MIN_OUR_SHARE:
        loc: Loc = ("market", "rivals")
        problems.append(
            make_problem(scenario, loc, _SHARE_SUM_MESSAGE, f"{sum(shares):g}", _OUR_SHARE_HINT, key=True)
        )
    return None


def _get_rivals(file: MarketFile) -> dict[str, RivalFile]:
    if file.rivals is None:
        return {name: RivalFile.model_validate(rival) for name, rival in DEFAULT_RIVALS.items()}
    return file.rivals


def select_branch_patches(sections: SectionPatches, entry: str, name: str) -> tuple[Patch, ...]:
    """Return those changes of a what-if option that apply to a given branch.

    The scenario lists the branch under ``entry``. Its own changes follow those for all branches, unless one
    of these is written later and adjusts its value.
    """
    selected = list(sections.journey)
    for number, patch in enumerate(sections.written):
        section, branch, path = (*patch.path.split(".", 2), "", "")[:3]
        if section.strip() != "branches" or name == _SINGLE_BRANCH or branch not in (entry, name):
            continue
        own = replace(patch, path=path)
        adjusting = (
            selected.index(later)
            for later in sections.written[number:]
            if later in selected
            and overlaps_any(tuple(later.parts), [tuple(own.parts)])
            and is_relative(later.path, later.value)
        )
        selected.insert(next(adjusting, len(selected)), own)
    return tuple(selected)
