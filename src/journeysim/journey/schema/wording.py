"""The ``labels`` and ``words`` of journey maps and scenarios, which change only how results are shown."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Annotated

from pydantic import AfterValidator, Field, Strict

from journeysim.journey.yaml.scalars import (
    Name,
    StrictModel,
    Text,
    discriminate_by_shape,
    make_value_error,
    union_tag,
)
from journeysim.language import Noun, Wording

_WORD = re.compile(r"[^\W_](?:[^\W_]|[ '&.\u2019-]){0,39}")


def _check_word(word: str) -> str:
    if not _WORD.fullmatch(word):
        raise make_value_error(
            "a noun of at most 40 letters, digits and spaces is required", "for example patient"
        )
    return word.strip()


def _check_label(label: str) -> str:
    if not label.strip():
        raise make_value_error("a label cannot be empty", "to show the name itself, remove the label")
    return " ".join(label.split())


_Word = Annotated[str, Strict(), AfterValidator(_check_word)]
WordForms = Annotated[
    Annotated[_Word, union_tag("text")]
    | Annotated[tuple[_Word, ...], Field(min_length=2, max_length=2), union_tag("list")],
    discriminate_by_shape(
        "a noun is required, or a list of its singular and plural",
        "for example patient, or [child, children]",
    ),
]
Label = Annotated[Text, AfterValidator(_check_label)]


class Words(StrictModel):
    """A journey map's own nouns in one language. Write an irregular noun as `[singular, plural]`."""

    place: WordForms | None = Field(None, description='The word for "branch".', examples=["clinic"])
    organisation: WordForms | None = Field(
        None, description='The word for "bank". The default is the word for the place.', examples=["hospital"]
    )
    customer: WordForms | None = Field(
        None, description='The word for "customer".', examples=["patient", ["child", "children"]]
    )
    staff: WordForms | None = Field(
        None,
        description='The word for "teller". The default is "employee" if the place has its own word.',
        examples=["nurse"],
    )


class Labels(StrictModel):
    """Display labels in one language. Commands, data files and `--json` keep the original names."""

    names: dict[Name, Label] = Field(
        {},
        description="The label for each name: the title, options, touchpoints, stages, channels, queues, "
        "staff groups, shifts, segments, needs, outcomes, banks, branches, variants and contrasts.",
        examples=[{"counter": "柜台"}],
    )
    descriptions: dict[Name, Label] = Field(
        {},
        description="The text shown for a description, by the title or the name of the option or variant.",
        examples=[{"City branch": "一家城市网点。"}],
    )
    actions: dict[Name, Label] = Field(
        {},
        description="The text shown for the customer's action, by touchpoint.",
        examples=[{"counter": "在柜台办理业务"}],
    )

    def list_by_text(self, descriptions: Mapping[str, str], actions: Mapping[str, str]) -> dict[str, str]:
        """Return every label by the text that it replaces, given the original descriptions and actions."""
        sections = ((descriptions, self.descriptions), (actions, self.actions))
        texts = {
            originals[name]: label
            for originals, labels in sections
            for name, label in labels.items()
            if name in originals
        }
        return texts | self.names


_DEFAULT_STAFF = {"en": "employee", "zh": "员工"}


def build_wording(words: Words | None, labels: Mapping[str, str], language: str) -> Wording:
    """Combine a journey map's words and labels in one language, filling in the default words."""
    written = {} if words is None else words.model_dump(exclude_none=True)
    if "place" in written:
        written = {"organisation": written["place"], "staff": _DEFAULT_STAFF[language], **written}
    nouns = {
        role: Noun.from_singular(forms) if isinstance(forms, str) else Noun(*forms)
        for role, forms in written.items()
    }
    return Wording(words=nouns).with_labels(labels)
