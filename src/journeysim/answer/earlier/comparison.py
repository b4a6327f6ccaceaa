"""`EarlierComparison`, a run with variants whose conclusion is the one that its folder stores."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, cast

import polars as pl

from journeysim.answer.earlier.stored_answer import describe_origin, lay_out_results
from journeysim.answer.replay import describe_rerun, describe_shared_rerun
from journeysim.answer.variant_comparison import MAIN_RESULTS_SCHEMA, VariantComparison
from journeysim.answer.variant_verdict import VariantVerdict
from journeysim.catalogue.metric_table import add_metric_names
from journeysim.language import translate_name, use_language
from journeysim.utils.text_tables import DEFAULT_WIDTH, wrap_text


@dataclass(frozen=True, repr=False)
class EarlierComparison(VariantComparison):
    """A saved run with variants, of a lower results version."""

    # the ``comparison`` of its ``result.json``; empty if it never finished
    _stored: Mapping[str, Any] = field(compare=False, kw_only=True)

    def __str__(self) -> str:
        with use_language(self.scenario.spoken()):
            return "\n".join([translate_name(self.name), "", *self.lay_out()])

    def lay_out(self, width: int = DEFAULT_WIDTH) -> list[str]:
        """Return the lines of the stored conclusion and of each variant's stored answer."""
        lines = [*wrap_text(describe_origin(bool(self.answer)), "", width), ""]
        if self.answer:
            lines += [*wrap_text(self.answer, "", width), ""]
        for name, run in self.runs.items():
            lines += [translate_name(name), *lay_out_results(run, width), ""]
        return [*lines, describe_rerun(next(iter(self.runs.values())), self.folder)]

    @property
    def best(self) -> dict[str, str | None]:
        """The option that each variant recommended."""
        return {name: self._stored.get("best", {}).get(name) for name in self.runs}

    @property
    def verdict(self) -> VariantVerdict:
        """The stored keyword on whether the variants agree."""
        return cast(VariantVerdict, self._stored.get("verdict", "unclear"))

    def write_answer(self) -> str:
        """Return the stored conclusion, in the language in which it was stored."""
        return str(self._stored.get("sentence", ""))

    def write_notes(self) -> list[str]:
        """Return the stored notes of all variants, without duplicates."""
        return list(dict.fromkeys(note for run in self.runs.values() for note in run.recommendation["notes"]))

    def write_basis(self) -> list[str]:
        """Return where the answer comes from, and how to get today's."""
        rerun = describe_shared_rerun(next(iter(self.runs.values())), self.folder)
        return [describe_origin(bool(self.answer)), rerun]

    def _write_opening(self) -> str:
        return self.write_answer()

    @cached_property
    def _main_results(self) -> pl.DataFrame:
        return add_metric_names(pl.DataFrame(self._stored.get("table", []), schema=MAIN_RESULTS_SCHEMA))
