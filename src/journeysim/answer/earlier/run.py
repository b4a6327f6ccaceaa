"""`EarlierRun`, a `Run` whose estimates and advice are those that its folder stores."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, ClassVar, Self

import polars as pl

from journeysim.answer.earlier.stored_answer import lay_out_stored_answer
from journeysim.answer.estimates.results import Comparison, MetricKey, OptionResult, serialise_option
from journeysim.answer.replay import refuse_recomputing, warn_of_new_simulation
from journeysim.answer.run_result import NPV_SCHEMA, Run
from journeysim.language import get_language, translate_name, use_language
from journeysim.language.python_terms import name_arguments
from journeysim.running.outcome import RunData
from journeysim.statistics import Difference, Estimate


@dataclass(frozen=True)
class StoredResults:
    """What a run's folder stores besides its replications, under today's names."""

    document: Mapping[str, Any]  # ``result.json``; only an empty recommendation if the run never finished
    tables: Mapping[str, pl.DataFrame]  # ``summary``, ``differences`` and ``contrasts``, as far as stored
    search_answers: Mapping[str, Any]  # the recommendation of the search that made the run, by language
    other_runs: tuple[Run, ...]  # those under another behaviour preset


@dataclass(frozen=True, eq=False, repr=False)
class EarlierRun(Run):
    """A saved run of a lower results version."""

    _stored: StoredResults = field(compare=False, kw_only=True)

    _is_earlier: ClassVar[bool] = True

    def __repr__(self) -> str:
        return f"Run({self.scenario.name!r}: {' '.join(self.recommendation['sentences'][:1]) or self.folder})"

    def __str__(self) -> str:
        with use_language(self.scenario.spoken()):
            *lines, rerun = lay_out_stored_answer(self)
            answer = name_arguments("\n".join([translate_name(self.scenario.name), "", *lines]))
            return f"{answer}\n{rerun}"

    @cached_property
    def options(self) -> tuple[OptionResult, ...]:
        """The stored estimates and comparisons or, if the run never finished, those of its replications."""
        tables = self._stored.tables
        if not {"summary", "differences"} <= tables.keys():
            return super().options
        return tuple(
            OptionResult(
                option.name,
                option.description,
                self.scenario.replications,
                _read_estimates(tables["summary"].filter(option=option.name)),
                _read_comparisons(tables["differences"].filter(option=option.name)),
            )
            for option in self.scenario.options
        )

    @cached_property
    def contrasts(self) -> pl.DataFrame:
        """The stored differences of differences."""
        stored = self._stored.tables.get("contrasts")
        return super().contrasts if stored is None else stored

    @cached_property
    def on_equal_terms(self) -> Self:
        """The run itself, because the adjustments would follow today's model."""
        return self

    @cached_property
    def rosters(self) -> pl.DataFrame:
        """The staff on duty, as today's model reads the saved scenario."""
        warn_of_new_simulation(self)
        return super().rosters

    def named_in(self, language: str) -> Self:  # noqa: ARG002 -- the stored answer has its own names
        """Return the run itself."""
        return self

    def ask(self, *figures: str) -> Run:
        """Return the run if its stored answer opens with these figures, and otherwise raise `InputError`."""
        if super().ask(*figures).scenario.settings.get("ask") != self.scenario.settings.get("ask"):
            raise refuse_recomputing(self, *(word for each in figures for word in ("--ask", each)))
        return self

    @property
    def recommendation(self) -> dict[str, Any]:
        """The stored recommendation, with the verdict of the search that made the run, if one did."""
        stored: dict[str, Any] = self._stored.document["recommendation"]
        if not (of_search := self._stored.search_answers.get(get_language())):
            return stored
        # The run's own reasons and notes argue for the verdict that the search has replaced.
        return (
            stored
            | {"reasons": [], "main_notes": []}
            | {key: value for key, value in of_search.items() if key in stored}
        )

    @cached_property
    def answers(self) -> dict[str, str]:
        """The stored text on each option's main effect."""
        return {
            each["name"]: each["answer"] for each in self._stored.document["options"] if each.get("answer")
        }

    @cached_property
    def by_other_rules(self) -> dict[str, Run]:
        """The saved runs under the other behaviour preset, by the option that each tests."""
        return {name: run for run in self._stored.other_runs for name in run if name != run.scenario.baseline}

    @cached_property
    def npv(self) -> pl.DataFrame:
        """Each option's stored 3-year NPV relative to the baseline; see `Run.npv`."""
        card, document = self._require_npv(), self._stored.document
        stored = {each["name"]: each.get("in_worlds", {}) for each in document["options"]}
        decided = document.get("decision", {}).get("options", ())
        exclusions = {each["name"]: each.get("exclusion") for each in decided}
        rows = []
        for option in card.options:
            gain = card.get_gain_distribution(option)
            low, high = gain.percentiles
            known = {"low": low, "high": high, "ahead_in": gain.win_count} | stored.get(option.name, {})
            spread = known["low"], known["high"], known["ahead_in"], gain.sample_count
            rows.append((option.name, gain.mean, *spread, exclusions.get(option.name)))
        return pl.DataFrame(rows, NPV_SCHEMA, orient="row")

    @property
    def document(self) -> dict[str, Any]:
        """The stored result, with the folder in which the run now lies."""
        stored = dict(self._stored.document)
        if "engine" not in stored:  # the run never finished, or a search stored its own result instead
            by_name = {each["name"]: each for each in stored["options"]}
            stored = RunData.document.fget(self) | stored  # type: ignore[attr-defined]
            stored["options"] = [by_name.get(each.name, {}) | serialise_option(each) for each in self.options]
        return stored | {"run": str(self.folder), "recommendation": self.recommendation}


def _read_estimates(summary: pl.DataFrame) -> dict[MetricKey, Estimate]:
    keys = summary.select(MetricKey._fields).iter_rows()
    values = summary.select(pl.col("mean", "low", "high").fill_null(math.nan), "n").iter_rows()
    return {MetricKey(*key): Estimate(*value) for key, value in zip(keys, values, strict=True)}


def _read_comparisons(differences: pl.DataFrame) -> dict[MetricKey, Comparison]:
    comparisons = {}
    for row in differences.with_columns(pl.col(pl.Float64).fill_null(math.nan)).iter_rows(named=True):
        difference = Difference(
            row["difference"], row["low"], row["high"], row["p"], row["n"], row["variance_removed_fraction"]
        )
        key = MetricKey(*(row[name] for name in MetricKey._fields))
        comparisons[key] = Comparison(difference, row["p_adjusted"], row["real"])
    return comparisons
