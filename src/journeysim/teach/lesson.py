"""The format of lesson files, as frozen pydantic models that also provide the JSON Schema for editors.

A lesson asks the audience a question, collects guesses, shows two branches with the same customers, and
reveals the answer. Its texts can contain placeholders in braces, which ``lesson_numbers`` fills with
simulated numbers.
"""

from __future__ import annotations

from typing import Annotated, Any, Literal, Self, TypeVar

from pydantic import (
    AfterValidator,
    Field,
    SkipValidation,
    Strict,
    ValidationInfo,
    field_validator,
    model_validator,
)

from journeysim.journey.schema.json_schema import to_json_schema
from journeysim.journey.yaml.keys import Key
from journeysim.journey.yaml.scalars import (
    Count,
    MapOrFile,
    Name,
    Number,
    PositiveCount,
    StrictModel,
    Text,
    TimeOfDay,
    make_value_error,
)
from journeysim.language import Language, lazy_format
from journeysim.market.parameters.uncertainty import SamplingMethod
from journeysim.market.retention.churn import ChurnReason
from journeysim.market.settings import MarketFile, PeriodFile
from journeysim.scenario.file_format import Patches, PatchPath
from journeysim.utils.units import MINUTES_PER_DAY

GAME_PAGE = "lunch"
"""The value of ``page`` that makes a lesson the lunch game."""
MAX_GUESSES = 4
"""Maximum number of guesses per question; the trainer counts votes with the keys 1 to 4."""

LessonText = Annotated[str, Strict(), Field(min_length=1, max_length=300)]
"""A sentence short enough to be read from the back row."""
PileName = Literal["gave_up", "unhappy", "fine", "told_bad"]
FaultParty = Literal["bank", "customer", "nobody"]
"""The party whose mistake made a contact necessary."""


class SideFile(StrictModel):
    """The settings of one of the two branches that a training lesson shows side by side.

    The settings are a name and changes to the journey map.
    """

    name: Annotated[str, Strict(), Field(max_length=40)] = Field(
        "", description="Title shown above the branch.", examples=["3 tellers"]
    )
    set: Patches = Field(
        {},
        description="Values to replace in the map, by path.",
        examples=[{"staff.tellers.absent": {"every day": 1}}],
    )
    add: Patches = Field({}, description="Amounts to add, by path.", examples=[{"staff.tellers.count": 1}])
    remove: tuple[PatchPath, ...] = Field((), description="Keys to delete.", examples=[["staff.greeters"]])


class ChangedFile(SideFile):
    """The changes that a lesson makes to a branch for its before-and-after comparison.

    The modified branch is shown on the right of the page.
    """

    period: PeriodFile | None = Field(
        None,
        description="When the changes apply. Default: all year.",
        examples=[{"from": "2027-03-01", "until": "2027-03-31"}],
    )


class ShowFile(StrictModel):
    """Settings for a training lesson's animation: which hours of the day it shows, and for how long."""

    from_: TimeOfDay = Field(alias="from", description="Start of the playback.", examples=["12:00"])
    until: TimeOfDay = Field(description="End of the playback.", examples=["14:30"])
    seconds: Annotated[PositiveCount, Field(le=120)] = Field(
        15, description="Length of the playback.", examples=[15]
    )
    pile: PileName = Field(
        "gave_up",
        description="The group that the question is about, drawn outside the branch.",
        examples=["gave_up", "unhappy", "told_bad"],
    )

    @model_validator(mode="after")
    def _check_time_order(self) -> Self:
        goes_past_midnight = self.until < MINUTES_PER_DAY // 2 <= self.from_
        if self.until <= self.from_ and not goes_past_midnight:
            raise make_value_error("until must be later than from", "for example from 12:00 until 14:30")
        return self


class TaughtFile(StrictModel):
    """The percentage of lost customers that training courses attribute to one cause."""

    reason: ChurnReason = Field(description="The churn reason.", examples=["indifferent_staff"])
    of_100: Annotated[PositiveCount, Field(le=100)] = Field(
        description="Percentage of lost customers that service training attributes to this reason.",
        examples=[68],
    )


class Expected(StrictModel):
    """The range within which a training lesson's author expects a simulated result to fall.

    The range applies to a metric after the change, relative to today.
    """

    ratio_at_least: Number | None = Field(None, description="Minimum of changed ÷ today.", examples=[2])
    ratio_at_most: Number | None = Field(None, description="Maximum of changed ÷ today.", examples=[4])
    difference_at_least: Number | None = Field(None, description="Minimum of changed − today.", examples=[10])
    difference_at_most: Number | None = Field(None, description="Maximum of changed − today.", examples=[0])

    @model_validator(mode="after")
    def _require_bound(self) -> Self:
        if not self.model_fields_set:
            raise make_value_error("at least one bound is required", "for example {ratio_at_least: 2}")
        return self

    def get_bounds(self) -> dict[str, float]:
        """Return the minimum and maximum values that a lesson expects of a result, by key."""
        return self.model_dump(exclude_none=True)


Guess = TypeVar("Guess", str, int)


def _check_distinct_guesses(guesses: tuple[Guess, ...]) -> tuple[Guess, ...]:
    if len(set(guesses)) < len(guesses):
        raise make_value_error("all guesses must be different")
    return guesses


_GUESS_COUNT_LIMITS = Field(min_length=2, max_length=MAX_GUESSES)
Guesses = Annotated[tuple[LessonText, ...], _GUESS_COUNT_LIMITS, AfterValidator(_check_distinct_guesses)]
GuessedNumbers = Annotated[
    tuple[PositiveCount, ...], _GUESS_COUNT_LIMITS, AfterValidator(_check_distinct_guesses)
]


class LessonFile(StrictModel):
    """The contents of the YAML file that defines a training lesson for bank staff.

    Trainees first guess what a change will do to a branch. They then watch an animation of the branch with
    and without the change, and see the answer.
    """

    lesson: Annotated[Text, Field(min_length=1)] = Field(
        description="Name of the lesson.", examples=["One teller is ill"]
    )
    extends: Text | None = Field(
        None,
        description="A lesson to inherit from, as in a translation.",
        examples=["one-teller-ill.yaml"],
    )
    language: Language = Field("en", description="Language of the texts and page.", examples=["zh"])
    journey: Annotated[MapOrFile, Key("document")] = Field(
        description="The journey map, as a file name or inline.",
        examples=["../journeys/city-branch.yaml"],
    )
    behaviour: Annotated[Text | None, Key("document")] = Field(
        None,
        description="A behaviour preset or file.",
        examples=["evidence"],
    )
    seed: Annotated[int, Strict(), Field(ge=0, lt=2**63), Key("day_only")] = Field(
        1,
        description="Selects the day shown, without affecting the year. `check` says whether it is typical.",
        examples=[7],
    )
    follow: Annotated[str, Strict(), Field(min_length=1, max_length=12)] | None = Field(
        None,
        description="Name of the customer followed. Default: Mei.",
        examples=["Mr Chen"],
    )
    page: Literal["day", "case", "lunch"] = Field(
        "day",
        description="One `day` at two branches (the default), one `case` over weeks, or the `lunch` game, "
        "which needs only a map.",
        examples=["case"],
    )
    ask: LessonText = Field(
        description="The question for the audience.",
        examples=["One of four tellers is ill. How many more give up and leave?"],
    )
    guesses: Guesses = Field(
        description="Two to four possible answers.",
        examples=[["a quarter more", "twice as many", "three times as many"]],
    )
    right: PositiveCount = Field(description="Position of the right guess, from 1.", examples=[3])
    market: Annotated[SkipValidation[MarketFile | None], Key("year_only")] = Field(
        None,
        description='A market, which adds the screen "A year later".',
        examples=[{"customers": 12000, "months": 12}],
    )
    parameter_sampling: Annotated[SamplingMethod, Key("year_only")] = Field(
        "spread",
        description="As in a scenario. With `central` or `none`, the page calls the assumptions exact.",
        examples=["none"],
    )
    today: SideFile = Field(
        SideFile(),
        description="Today's branch, shown on the left. It takes the keys of `changed`, except `period`.",
        examples=[{}],
    )
    changed: ChangedFile = Field(
        description="The changed branch, shown on the right.",
        examples=[{"name": "3 tellers", "set": {"staff.tellers.absent": {"every day": 1}}}],
    )
    show: ShowFile | None = Field(
        None,
        description="The part of the day played back, required for `page: day`.",
        examples=[{"from": "12:00", "until": "14:30", "seconds": 15, "pile": "gave_up"}],
    )
    calls: Count | None = Field(
        None, description="Contacts in the case shown, required for `page: case`.", examples=[6]
    )
    fault: dict[Name, FaultParty] = Field(
        {},
        description="Who caused each touchpoint's contact in a case: `bank`, `customer` or `nobody` (the "
        "default).",
        examples=[{"lost_copy_call": "bank"}],
    )
    names: dict[Name, Annotated[str, Strict(), Field(min_length=1, max_length=40)]] = Field(
        {},
        description="Display names for staff groups and touchpoints.",
        examples=[{"lost_copy_call": "copy got lost"}],
    )
    reveal: LessonText = Field(
        description="The answer, shown after the playback.",
        examples=["Then {ratio:gave_up} times as many give up."],
    )
    typical: LessonText | None = Field(
        None,
        description="A sentence about a typical day.",
        examples=[
            "On a typical day, {median:gave_up:today} today and {median:gave_up:changed} with the change."
        ],
    )
    year: LessonText | None = Field(
        None,
        description="The answer after a year, required with `year_ask` or `year_guesses`. Default: the "
        "difference in customers.",
        examples=["A year later there are {difference:customers_end} fewer customers."],
    )
    year_ask: LessonText | None = Field(
        None,
        description="The question about the year. Default: a generated one.",
        examples=["One teller is missing all year. How many fewer customers do we have at the end?"],
    )
    year_guesses: GuessedNumbers | None = Field(
        None,
        description="Possible answers about the year. The closest to the result is right.",
        examples=[[20, 100, 600, 2000]],
    )
    year_right: Annotated[PositiveCount, Field(le=MAX_GUESSES)] | None = Field(
        None,
        description="Without `year_guesses`, the position of the right answer among four generated ones. It "
        "moves if a wrong one would be impossible.",
        examples=[2],
    )
    taught: TaughtFile | None = Field(
        None,
        description="A claim from service training about why customers leave, to compare with the "
        "simulation.",
        examples=[{"reason": "indifferent_staff", "of_100": 68}],
    )
    say: tuple[LessonText, ...] = Field(
        (), description="Speaker notes for the trainer.", examples=[["Nobody worked less."]]
    )
    then: Name | None = Field(None, description="Name of the next lesson.", examples=["indifferent-tellers"])
    expect: dict[Name, Expected] = Field(
        {},
        description="Bounds by measure that make the right guess right. `check` tests them on 20 days.",
        examples=[{"gave_up": {"ratio_at_least": 2}}],
    )

    @field_validator("right")
    @classmethod
    def _check_right_guess(cls, right: int, known: ValidationInfo) -> int:
        guesses = known.data.get("guesses", ())
        if guesses and right > len(guesses):
            raise make_value_error(
                lazy_format("a guess number from 1 to {} is required", len(guesses)),
                "guesses are numbered from 1",
            )
        return right

    @model_validator(mode="after")
    def _check_required_keys(self) -> Self:
        if self.page == "day" and self.show is None:
            raise make_value_error("the key show is missing", "for example show: {from: 12:00, until: 14:30}")
        if self.page == "case" and not self.calls:
            raise make_value_error("the key calls is missing", "for example calls: 6")
        if (self.year_ask or self.year_guesses) and not self.year:
            raise make_value_error(
                "the key year is missing",
                "for example year: About {difference:customers_end} fewer customers.",
            )
        return self


class GameFile(LessonFile):
    """The definition of a training game in which players schedule staff lunch breaks.

    Unlike other lesson files, a game needs no question, guesses or answer.
    """

    ask: LessonText = ""
    guesses: Guesses = ()
    right: PositiveCount = 1
    changed: ChangedFile = ChangedFile()
    reveal: LessonText = ""


def build_lesson_schema() -> dict[str, Any]:
    """Return the JSON Schema (2020-12) of a lesson file.

    Only the lesson's name is required, because a lesson that extends another can omit every other key.
    """
    return {**to_json_schema(LessonFile, "journeysim lesson"), "required": ["lesson"]}
