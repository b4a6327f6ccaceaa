"""The interface of all word-of-mouth models: ``spread(month: MarketMonth) -> Exposures``.

A model has no state of its own. It stores any state in ``month.memory``, which is copied for each option
after the warm-up, and it draws random numbers from ``month.uniform``.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any, ClassVar, Protocol

import numpy as np
from numpy.typing import NDArray

from journeysim.branch.sampling.streams import ColumnArrays, DrawId, RandomStreams
from journeysim.catalogue.hints import HintsAtNames
from journeysim.compiled import PersonArray
from journeysim.market.customers.satisfaction import Visits
from journeysim.market.customers.state import State
from journeysim.market.network.graph import Network
from journeysim.market.network.node_ids import list_person_ids, order_by_person
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.word_of_mouth.stories import VisitStories, sample_recipients
from journeysim.utils.guesses import Guesses
from journeysim.utils.units import BoolArray, FloatArray, IntArray

Integers = NDArray[np.signedinteger[Any]]
NO_EVENT = -1

NODE_GUESSES = "node nodes ids graph attributes node_attribute node_attributes node_data"
"""The attributes under which analysts look for the nodes of their network."""


@dataclass(frozen=True)
class StoryBatch(ColumnArrays):
    """The word-of-mouth stories told in one month, as arrays of shape (stories,).

    Attributes
    ----------
    key : draw id of the story; the same in every option.
    sender : the person who tells it.
    bank : the bank that it is about; 0 is ours, and rivals follow in the scenario's order.
    sign : +1 for a good story, -1 for a bad one.
    audience : how many people the sender tells.
    depth : 0 for the sender's own experience; otherwise the depth at which the sender heard it.
    origin : id of the original story, if ``depth`` is above 0.
    event : number of the scenario's event that it retells, or -1.
    source : a code for the need and the touchpoint that a story about our bank comes from; 0 for an event.
    """

    key: DrawId
    sender: PersonArray
    bank: IntArray
    sign: IntArray
    audience: PersonArray
    depth: IntArray
    origin: IntArray
    event: IntArray
    source: IntArray | None = None

    @classmethod
    def of(cls, stories: VisitStories, visits: Visits) -> StoryBatch:
        """Build the word-of-mouth stories that customers tell about their own visits."""
        key, zero = visits.luck_address[stories.visit], np.zeros(stories.sign.size, dtype=np.int64)
        return cls(
            key,
            stories.sender,
            stories.bank,
            stories.sign,
            stories.audience_size,
            zero,
            zero,
            zero + NO_EVENT,
            zero if visits.source is None else visits.source[stories.visit],
        )

    def ids(self, luck: RandomStreams) -> IntArray:
        """Return an id for each word-of-mouth story; a retelling has the same id as the original."""
        return np.where(self.depth > 0, self.origin, compute_story_ids(self.key, luck))


def compute_story_ids(key: DrawId, streams: RandomStreams) -> IntArray:
    """Compute a 63-bit hash that identifies each word-of-mouth story.

    The hash is computed from the story's draw id.
    """
    low, high = streams.words("story/id", key)
    return (high.astype(np.int64) >> 1) << 32 | low.astype(np.int64)


@dataclass(frozen=True)
class Exposures:
    """A record of who heard which story about a bank in one month.

    A word-of-mouth model returns this record. All arrays except ``public`` have shape (exposures,). Each
    exposure changes the recipient's opinion of the bank that the story is about.

    Parameters
    ----------
    story : row of the story in ``month.stories``.
    recipient : the person who hears the story, numbered from 0.
    strong : whether the exposure has the weight ``hearing.strong`` rather than ``hearing.weak``; by default
        weak.
    sender : the person who passed the story to the recipient; by default the story's sender.
    hops : number of steps from the story's sender to the recipient; by default 1.
    retells : whether the recipient retells the story next month; by default nobody does. For an event, the
        event's own ``retold`` decides this instead.
    public : shape (banks,), added to each bank's reputation for everybody who chooses a bank.

    Examples
    --------
    >>> Exposures(story=np.array([0, 0]), recipient=np.array([17, 4]))[1:].recipient.tolist()
    [4]
    """

    story: Integers
    recipient: Integers
    strong: BoolArray | None = None
    sender: Integers | None = None
    hops: Integers | None = None
    retells: BoolArray | None = None
    public: FloatArray | None = None

    @classmethod
    def none(cls, public: FloatArray | None = None) -> Exposures:
        """Return a word-of-mouth result in which nobody hears a story from another person.

        The result can still include a public reputation.
        """
        return cls(np.zeros(0, dtype=np.int64), np.zeros(0, dtype=np.int32), public=public)

    def __getitem__(self, rows: Integers | BoolArray | slice) -> Exposures:
        """Select rows by a boolean mask, an array of row numbers or a slice."""
        columns = {
            name: value for name, value in vars(self).items() if value is not None and name != "public"
        }
        return Exposures(**{name: value[rows] for name, value in columns.items()}, public=self.public)


@dataclass(frozen=True)
class MarketMonth(HintsAtNames):
    """The data that a word-of-mouth model receives for one simulated month.

    The data describe the month's stories, visits and people under one what-if option. People are numbered
    from 0, as in the tables' ``customer_id``. In your own network, they are numbered by sorted node id (c1,
    c10, c2), **not in the graph's order**, so build arrays with `node_values`.

    Attributes
    ----------
    number : the month, counted from 0 at the start of the warm-up.
    horizon_month : the month as in ``run.months``, from 1; 0 or less during the warm-up.
    stories : this month's stories, with arrays ``sender``, ``bank``, ``sign``, ``audience`` and ``depth``.
    visits : this month's visits to all banks, with arrays ``person``, ``bank`` and ``score``.
    network : the social network. ``network.of(person)`` lists a person's neighbours, ``network.ties`` is each
        person's number of ties, and ``network.people`` is the number of people.
    people : everybody's state, with arrays ``bank``, ``segment``, ``tenure`` (months), ``satisfaction``, and
        ``heard`` (reputation) of shape (banks, people).
    behaviour : the behaviour parameters of this option and replication.
    memory : the model's state from month to month; each option has its own copy.
    talkativeness : each person's multiplier on the people told, or None if all are 1. The stories' audiences
        already include it.
    """

    number: int
    horizon_month: int
    stories: StoryBatch
    visits: Visits
    network: Network
    people: State
    behaviour: Behaviour
    memory: dict[str, Any]
    luck: RandomStreams = field(repr=False)
    trace: bool = False  # whether to record exact senders and hops
    shared: list[Any] = field(default_factory=list, repr=False)  # the cascade's cache across options
    talkativeness: FloatArray | None = None

    _guesses: ClassVar[Guesses] = {"month.node_id or month.node_values(graph, attribute)": NODE_GUESSES}

    @property
    def node_id(self) -> NDArray[Any]:
        """Each person's id in your network, or else their number; shape (people,)."""
        return list_person_ids(self.network).to_numpy()

    def node_values(self, source: Any, attribute: str | None = None, default: object = None) -> NDArray[Any]:
        """Return an attribute of your network's nodes as an array of shape (people,).

        Parameters
        ----------
        source : a networkx graph, a dictionary or pandas Series by node id, or a DataFrame with the ids in
            ``node_id``, ``id`` or a named index.
        attribute : the name of the graph's node attribute, or of the DataFrame's column.
        default : the value for people without one. Among numbers, None becomes NaN.
        """
        return order_by_person(self.network, source, attribute, default)

    def uniform(self, stream: str, person: Integers, story: Integers | None = None) -> FloatArray:
        """Draw one uniform random number per person, reproducible across what-if options.

        The same arguments always give the same numbers.

        Parameters
        ----------
        stream : any name for the purpose of the numbers; different names give independent numbers.
        person : the people who need a number.
        story : rows of `stories`, one for each person. If omitted, each person has one number per month.

        Returns
        -------
        One number in (0, 1) for each entry of ``person``.
        """
        person = np.asarray(person, dtype=np.int64)
        if story is None:
            key = DrawId.of(person, 0, np.full(person.size, self.number))
        else:
            low, high = self.luck.words("model/story", self.stories.key)
            key = DrawId(low.take(story), high.take(story), person.astype(np.uint32))
        return self.luck.uniforms(f"model/{stream}", key)

    def first_hand(self) -> Exposures:
        """Return who hears about each visit directly from the customer who made the visit.

        Each sender tells random neighbours first, and then strangers.
        """
        stories, key = self.stories, self.luck.key("telling/listeners")
        audience = sample_recipients(self.network, stories.sender, stories.audience, stories.key, key)
        return Exposures(audience.story, audience.recipient, audience.strong)


class PropagationModel(Protocol):
    """The protocol that every word-of-mouth model implements."""

    def spread(self, month: MarketMonth) -> Exposures:
        """Return who hears each word-of-mouth story this month."""
