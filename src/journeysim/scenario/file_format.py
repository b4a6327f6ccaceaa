"""The schema of scenario files, as frozen pydantic models.

These models are the only definition of the format. `check` enforces their keys and defaults, and editors show
their descriptions and examples through the JSON Schema.
"""

from __future__ import annotations

from datetime import date
from typing import Annotated, Any

from pydantic import AfterValidator, BeforeValidator, Field, SkipValidation, Strict, WithJsonSchema

from journeysim.journey import (
    Boolean,
    Count,
    DateText,
    MapOrFile,
    Number,
    Positive,
    PositiveCount,
    PositiveDuration,
    StrictModel,
    Text,
    check_name,
    discriminate_by_shape,
    make_value_error,
    parse_duration,
    union_tag,
)
from journeysim.language import lazy_format
from journeysim.market import (
    HYPERCUBE_SIZE,
    PRESETS,
    Behaviour,
    MarketFile,
    PeriodFile,
    SamplingMethod,
    default_behaviour,
    list_parameters,
)

_MAX_VARIANTS = 20

DEFAULT_FIRST_DAY = date(2027, 1, 4)
DEFAULT_REPLICATIONS = 30
DEFAULT_MARKET_REPLICATIONS = HYPERCUBE_SIZE
DEFAULT_SEED = 1
DEFAULT_TARGET_WAIT = "10 min"


def _parse_option_name(value: object) -> str:
    if not isinstance(value, str):
        raise make_value_error("a name is required")
    return check_name(value)


def _check_has_metric(value: dict[str, float]) -> dict[str, float]:
    if not value:
        raise make_value_error("at least one metric is required", "for example {wait_mean_min: 0.2}")
    return value


Days = Annotated[PositiveCount, Field(le=10_000)]
OptionName = Annotated[
    str, BeforeValidator(_parse_option_name), WithJsonSchema({"type": "string", "minLength": 1})
]
PatchPath = Annotated[str, Strict(), Field(min_length=1, max_length=500)]
Patches = dict[PatchPath, Any]


class OptionFile(StrictModel):
    """One option to compare: its changes to the journey map or market, and its costs."""

    description: Text = Field(
        "", description="What it means in the branch.", examples=["One more window at noon."]
    )
    set: Patches = Field(
        {},
        description="Changes to the map: each replaces the whole value at its path.",
        examples=[{"staff.tellers.count": 5}],
    )
    remove: tuple[PatchPath, ...] = Field(
        (), description="Paths to delete from the map.", examples=[["touchpoints.kiosk.if_failed"]]
    )
    period: PeriodFile | None = Field(
        None,
        description="First and last day on which the changes to the map hold. Only with a market.",
        examples=[{"from": "2027-02-01", "until": "2027-02-28"}],
    )
    cost_per_year: Number = Field(
        0.0,
        description="What the option costs a year beside its staff, in the map's currency.",
        examples=[12000],
    )
    cost_once: Number = Field(
        0.0,
        description="What it costs once, on its first day or that of its `period`: a machine, a course, a "
        "campaign.",
        examples=[40000],
    )
    new_customers: Count = Field(
        0,
        description="People of other banks who become ours on its first day, as when a branch nearby "
        "closes, and come as often as our others. Only with a market.",
        examples=[2600],
    )
    new_customers_come: PeriodFile | None = Field(
        None,
        description="Days on which they become ours, evenly, such as those of a campaign; to the nearest "
        "beginning of a simulated month.",
        examples=[{"from": "2027-03-01", "until": "2027-05-31"}],
    )
    half_life_months: Positive | None = Field(
        None,
        description="For training: after so many months half of what the option changes of `attentive` and "
        "`time_factor` is forgotten, and half of the rest after as many again. Only with a market.",
        examples=[12],
    )
    since: DateText | None = Field(
        None,
        description="Since when it is done: `journeysim fit BANK` then says every month what came of it.",
        examples=["2027-01-04"],
    )
    compare_only: Boolean = Field(
        False,
        description="Never recommended, only compared: something that may happen to the branch, or a limit "
        "that nobody would choose. What happens anyway belongs to the `baseline`.",
        examples=[True],
    )


class VariantFile(StrictModel):
    """An alternative set of assumptions under which all options are simulated, with its own warm-up."""

    description: Text = Field("", description="What it assumes.", examples=["Everybody knows everybody."])
    set: Patches = Field(
        {},
        description="Changes for every option, also to the network and the word-of-mouth model.",
        examples=[{"market.word_of_mouth.model": "threshold"}],
    )
    remove: tuple[PatchPath, ...] = Field(
        (), description="Paths to delete for every option.", examples=[["market.word_of_mouth.reviews"]]
    )


def _check_variant_count(variants: dict[str, Any]) -> dict[str, Any]:
    if not 2 <= len(variants) <= _MAX_VARIANTS:
        problem = lazy_format("from 2 to {} variants are required", _MAX_VARIANTS)
        raise make_value_error(
            problem, "a variant without changes, such as Usual: {}, is the scenario as it is"
        )
    return variants


VariantForm = Annotated[
    Annotated[VariantFile, union_tag("mapping")] | Annotated[tuple[Text, ...], union_tag("list")],
    discriminate_by_shape(
        "a variant is required", "for example {set: {market.word_of_mouth.model: threshold}}"
    ),
]
OptionPair = Annotated[tuple[OptionName, ...], Field(min_length=2, max_length=2)]


class ContrastFile(StrictModel):
    """A difference in differences between four options, (A - B) - (C - D), paired by replication."""

    of: OptionPair = Field(description="Options A and B.", examples=[["Bad month", "Today"]])
    less: OptionPair = Field(
        description="Options C and D.", examples=[["Bad month, nobody tells", "Nobody tells"]]
    )


class StopRuleForm(StrictModel):
    """A stopping rule that adds replications until the confidence intervals are narrow enough."""

    until: Annotated[dict[str, Positive], AfterValidator(_check_has_metric)] = Field(
        description="Half-width that the 95% interval of each metric is to reach, in every option.",
        examples=[{"wait_mean_min": 0.2}],
        json_schema_extra={"minProperties": 1},
    )
    at_most: PositiveCount = Field(500, description="Most replications.", examples=[500])


PresetName = Annotated[str, Strict(), WithJsonSchema({"type": "string", "enum": list(PRESETS)})]


def _add_parameter_paths(schema: dict[str, Any]) -> None:
    """Add the behaviour parameter paths to a JSON Schema, so that editors can complete them.

    The values are validated by `check`, not by the schema.
    """
    parameters = list_parameters(default_behaviour())
    schema["properties"] = {parameter.path: {"description": parameter.meaning} for parameter in parameters}


class BehaviourChoice(StrictModel):
    """A choice of customer behaviour: a preset or a file, with optional changes."""

    preset: PresetName | None = Field(
        None, description="One of the behaviours that ship.", examples=["evidence"]
    )
    file: Text | None = Field(
        None, description="The file of a behaviour, in place of a preset.", examples=["staff-survey.yaml"]
    )
    set: Patches = Field(
        {},
        description="Changes to it: the value replaces what stood at the path.",
        examples=[{"telling.told_bad": 12}],
        json_schema_extra=_add_parameter_paths,
    )


BehaviourForm = PresetName | Annotated[Text, Field(pattern=r"\.ya?ml$")] | BehaviourChoice | Behaviour
"""The accepted forms of ``behaviour``, for editors. `journeysim.market.parameters.presets` validates it."""

Replications = Annotated[
    Annotated[PositiveCount, union_tag("number")] | Annotated[StopRuleForm, union_tag("mapping")],
    discriminate_by_shape("a whole number is required", "for example 30"),
]


class ScenarioFile(StrictModel):
    """A what-if scenario: a journey map, the options that change it, and the simulation settings."""

    scenario: Annotated[Text, Field(min_length=1)] = Field(
        description="Name of the what-if.", examples=["Lunch-hour relief"]
    )
    description: Text = Field(
        "",
        description="The question it answers.",
        examples=["Who waits less when one more teller comes at noon?"],
    )
    extends: Text | None = Field(
        None, description="Another scenario file to start from.", examples=["lunch-hour.yaml"]
    )
    journey: MapOrFile | None = Field(
        None,
        description="The journey map: its file, or the map itself.",
        examples=["../journeys/city-branch.yaml"],
    )
    behaviour: SkipValidation[BehaviourForm | None] = Field(
        None,
        description="How people judge, tell, leave and choose: a preset, a file, or either with changes.",
        examples=["rules-of-thumb", {"preset": "evidence", "set": {"telling.told_bad": 12}}],
    )
    market: SkipValidation[MarketFile | None] = Field(
        None,
        description="Customers, whom they know, and rival banks. Without it nobody leaves and nobody tells.",
        examples=[{"customers": 12000, "months": 12}],
    )
    first_day: DateText = Field(
        DEFAULT_FIRST_DAY, description="First day, YYYY-MM-DD.", examples=["2027-01-04"]
    )
    days: Days | None = Field(
        None,
        description="Open days of the baseline in a replication; all options have its dates. By default "
        "four whole weeks (more if fewer than 20 days are open), or all recorded days.",
        examples=[20],
    )
    closed: tuple[DateText, ...] = Field(
        (), description="Dates on which the branch is shut.", examples=[["2027-01-06"]]
    )
    replications: Replications | None = Field(
        None,
        description=f"Independent replications of each option; by default {DEFAULT_REPLICATIONS}, or "
        f"{DEFAULT_MARKET_REPLICATIONS} with a market. Or until metrics are precise enough.",
        examples=[30, {"until": {"wait_mean_min": 0.2}, "at_most": 200}],
    )
    worlds: SamplingMethod = Field(
        "spread",
        description="How the replications of a market draw what nobody knows: `spread` evenly over what "
        "is plausible (default), each for itself (`random`), or `none`: the preset's own values.",
        examples=["none"],
    )
    seed: Annotated[int, Strict(), Field(ge=0, lt=2**63)] = Field(
        DEFAULT_SEED, description="Seed of all luck.", examples=[7]
    )
    target_wait: PositiveDuration = Field(
        parse_duration(DEFAULT_TARGET_WAIT),
        description="A wait up to this counts as in time.",
        examples=["10 min"],
    )
    set: Patches = Field(
        {}, description="Changes to the map for every option.", examples=[{"arrivals.scale": 1.1}]
    )
    remove: tuple[PatchPath, ...] = Field(
        (), description="Paths to delete from the map for every option.", examples=[["segments.vip.patience"]]
    )
    baseline: Text | None = Field(
        None,
        description="Option with which the others are compared; by default the first.",
        examples=["Today"],
    )
    options: dict[OptionName, OptionFile] = Field(
        {},
        description="Alternatives by name.",
        examples=[{"Today": {}, "Fifth teller": {"set": {"staff.tellers.count": 5}}}],
    )
    grid: dict[PatchPath, Annotated[tuple[Any, ...], Field(min_length=1)]] = Field(
        {},
        description="One more option for every combination of these values.",
        examples=[{"staff.tellers.count": [3, 4, 5]}],
    )
    contrasts: dict[OptionName, ContrastFile] = Field(
        {},
        description="Differences of differences, (A − B) − (C − D), by name: A and B stand in `of`, C and "
        "D in `less`.",
        examples=[{"Echo": {"of": ["Bad month", "Today"], "less": ["Bad month, silent", "Silent"]}}],
    )
    variants: Annotated[dict[OptionName, VariantForm], AfterValidator(_check_variant_count)] = Field(
        {},
        description="Models, networks or other assumptions by name. `run` simulates all options under each, "
        "and says whether the best option differs.",
        examples=[{"Cascade": {}, "Threshold": {"set": {"market.word_of_mouth.model": "threshold"}}}],
    )
