"""Custom word-of-mouth models and churn hazards (`MarketRules`), and the validation of their results."""

from __future__ import annotations

from dataclasses import dataclass, field, fields, is_dataclass, replace
from typing import Any, ClassVar, TypeVar

import numpy as np
from numpy.typing import ArrayLike, NDArray

from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.catalogue.hints import HintsAtNames
from journeysim.errors import RuleError
from journeysim.language import lazy_format
from journeysim.market.network.graph import Network
from journeysim.market.network.node_ids import list_person_ids, order_by_person
from journeysim.market.word_of_mouth.interface import NODE_GUESSES, Exposures, MarketMonth
from journeysim.utils.guesses import Guesses
from journeysim.utils.units import FloatArray, IntArray

T = TypeVar("T")
_MAX_HOPS = 1000


@dataclass(frozen=True)
class Customers(HintsAtNames):
    """Our customers at the end of a month, as passed to a user-defined churn function.

    Arrays have shape (customers,).

    Attributes
    ----------
    person : each customer's number among all people in the market, which the tables call ``customer_id``.
    segment : name of the customer's segment.
    tenure_months : whole months with our bank.
    idle_months : months since the last visit, or since joining.
    satisfaction : the customer's satisfaction with our bank, -1 to 1.
    heard : our bank's reputation with the customer, from word of mouth, -1 to 1.
    hazard_per_year : the built-in hazard of switching to another bank, calibrated to the scenario's churn.
    horizon_month : the month as in ``run.months``, from 1; 0 or less during the warm-up.
    """

    person: IntArray
    segment: NDArray[np.str_]
    tenure_months: IntArray
    idle_months: IntArray
    satisfaction: FloatArray
    heard: FloatArray
    hazard_per_year: FloatArray
    horizon_month: int
    luck: RandomStreams = field(repr=False)
    network: Network | None = field(default=None, repr=False)

    _guesses: ClassVar[Guesses] = {
        "customers.person": "customer_id",
        "customers.node_id or customers.node_values(graph, attribute)": NODE_GUESSES,
    }

    @property
    def node_id(self) -> NDArray[Any]:
        """Each customer's id in your network, or else their number."""
        return self.person if self.network is None else list_person_ids(self.network).to_numpy()[self.person]

    def node_values(self, source: Any, attribute: str | None = None, default: object = None) -> NDArray[Any]:
        """Return an attribute of each customer's node; see `MarketMonth.node_values`."""
        network = self.network or Network.without_ties(int(self.person.max()) + 1)
        return np.asarray(order_by_person(network, source, attribute, default)[self.person])

    def uniform(self, stream: str, *, monthly: bool = True) -> FloatArray:
        """Draw a uniform random number in (0, 1) for each customer, identical across what-if options.

        Parameters
        ----------
        stream : any name for the purpose of the numbers; different names give independent numbers.
        monthly : whether to draw new numbers each month. If false, each person keeps one number as a
            permanent trait.
        """
        month = np.full(self.person.size, self.horizon_month if monthly else 0)
        return self.luck.uniforms(f"hazard/{stream}", DrawId.of(self.person, int(monthly), month))


class MarketRules(OwnRules):
    """Base class for a custom word-of-mouth model or churn hazard.

    Override the methods that you need and pass an instance as ``rules``. The rules apply to every option,
    from the start of the warm-up. If a rule returns None, the scenario's own model is used for that month.
    The methods of `OwnRules` can be overridden in the same class.

    A result must depend only on the rule's argument, because replications run in several processes. Keep
    state in ``month.memory``, and draw random numbers with the argument's ``uniform``. The names of your own
    helper methods must begin with an underscore.

    Examples
    --------
    >>> class Sceptics(MarketRules):
    ...     def spread(self, month):
    ...         told = month.first_hand()
    ...         return told[month.uniform("listens", told.recipient, told.story) < 0.5]
    ...
    ...     def churn_hazard(self, customers):
    ...         return customers.hazard_per_year * np.where(customers.idle_months > 6, 2, 1)
    """

    _is_for_market = True

    def spread(self, month: MarketMonth) -> Exposures | None:  # noqa: ARG002
        """Return who hears each word-of-mouth story this month.

        Override this method to replace the model in ``market.word_of_mouth.model``.
        """
        return None

    def churn_hazard(self, customers: Customers) -> ArrayLike | None:  # noqa: ARG002
        """Return each customer's annual hazard of switching to another bank.

        A single value applies to all customers.

        With a constant hazard h, a share exp(-h) of the customers stays for a year. The result is not
        rescaled to ``churn.annual_rate``. Death and moving away are added to it, and an option's prices,
        closures and programmes multiply it. The rule can be called more than once a month.
        """
        return None


def has_market_rule(rules: OwnRules | None, name: str) -> bool:
    """Return whether the custom rules override the `MarketRules` method with the given name."""
    if not isinstance(rules, MarketRules):
        return False
    method = getattr(rules, name)
    return callable(method) and getattr(method, "__func__", None) is not getattr(MarketRules, name)


def call_spread(rules: MarketRules, month: MarketMonth) -> Exposures | None:
    """Call a custom word-of-mouth model and validate its result.

    Validation is essential because the C code does not check indices.

    Raises
    ------
    RuleError
        If the result is neither None nor valid exposures.
    """
    protected = {
        name: _make_read_only(getattr(month, name)) for name in ("stories", "visits", "network", "people")
    }
    result: object = rules.spread(replace(month, **protected, memory=month.memory.setdefault("custom", {})))
    if result is None:
        return None
    if not isinstance(result, Exposures):
        raise RuleError(lazy_format("spread: Exposures or None is required, found {}", type(result).__name__))
    size, people = np.size(result.story), month.network.people
    limits = {
        "story": (0, month.stories.sender.size - 1),
        "recipient": (0, people - 1),
        "sender": (0, people - 1),
        "hops": (1, _MAX_HOPS),
    }
    columns: dict[str, Any] = {}
    for name in (*limits, "strong", "retells"):
        if getattr(result, name) is None and name not in ("story", "recipient"):
            continue
        column = np.asarray(getattr(result, name))
        if column.shape != (size,):
            raise RuleError(
                lazy_format("spread: {} must have shape {}, found {}", name, (size,), column.shape)
            )
        if name in limits and size:
            low, high = limits[name]
            if column.dtype.kind not in "iu" or column.min() < low or column.max() > high:
                raise RuleError(
                    lazy_format("spread: {} must contain integers from {} to {}", name, low, high)
                )
        elif size and not np.isin(column, (0, 1)).all():
            raise RuleError(lazy_format("spread: {} must contain only True or False", name))
        columns[name] = column.astype(np.int64 if name in limits else np.bool_)
    if result.public is not None:
        columns["public"] = _to_finite_floats(result.public)
        if np.shape(columns["public"]) != (month.people.banks,):
            raise RuleError(
                lazy_format("spread: public must contain {} numbers, one for each bank", month.people.banks)
            )
    return Exposures(**columns)


def call_churn_hazard(rules: MarketRules, customers: Customers) -> FloatArray | None:
    """Call the user-defined churn function and validate its result.

    The result is one annual hazard per customer, or None.

    Raises
    ------
    RuleError
        If the result has the wrong shape, or is negative or not finite.
    """
    result = rules.churn_hazard(customers)
    if result is None:
        return None
    hazard, size = _to_finite_floats(result), customers.person.size
    if hazard is None or (hazard < 0).any():
        raise RuleError(lazy_format("churn_hazard: finite numbers of 0 or more are required"))
    if hazard.shape not in ((), (size,)):
        raise RuleError(
            lazy_format("churn_hazard: one number or shape {} is required, found {}", (size,), hazard.shape)
        )
    return np.broadcast_to(hazard, size)


def _to_finite_floats(values: ArrayLike) -> FloatArray | None:
    """Convert values to a float array, or return None if any of them is not a finite number."""
    try:
        numbers = np.array(values, dtype=np.float64)
    except TypeError, ValueError:
        return None
    return numbers if np.isfinite(numbers).all() else None


def _make_read_only(value: T) -> T:
    """Return a read-only view of an array, or of every array in a dataclass."""
    view: Any = value
    if isinstance(view, np.ndarray):
        view = view.view()
        view.flags.writeable = False
    elif is_dataclass(view) and not isinstance(view, type):
        view = replace(
            view, **{each.name: _make_read_only(getattr(view, each.name)) for each in fields(view)}
        )
    return view  # type: ignore[no-any-return]
