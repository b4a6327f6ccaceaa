"""The scenario behind each what-if: today's map and market, and one option with the what-if's changes.

The simulated scenario and the YAML for ``journeysim run`` come from the same data, so they cannot differ.
"""

from __future__ import annotations

import copy
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import filterfalse, product
from pathlib import Path
from typing import Any

from journeysim.answer.assumed_customers import estimate_customers
from journeysim.catalogue.word_of_mouth_models import MODELS
from journeysim.errors import InputError, Problem, preview_value, suggest_name
from journeysim.examples import find_shipped_file, resolve_file
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import REMOVE
from journeysim.journey.yaml.document import Document
from journeysim.language import (
    LANGUAGES,
    _,
    capitalise,
    get_language,
    join_names,
    lazy_format,
    translate_lazy,
    translate_name,
    use_language,
)
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.scenario.changes.shared_changes import list_shared_changes, write_shared_changes
from journeysim.scenario.changes.typed_changes import is_relative
from journeysim.scenario.custom_code import refuse_processes
from journeysim.scenario.file_format import OptionFile, ScenarioFile
from journeysim.scenario.labels import merge_labels
from journeysim.scenario.loading.python_values import convert_value
from journeysim.scenario.loading.revisions import apply_arguments
from journeysim.scenario.loading.scenario_loader import (
    load_scenario,
    parse_change,
    scenario_from_document,
    scenario_from_journey,
)
from journeysim.scenario.options.circumstances import list_circumstances
from journeysim.scenario.scenario import (
    DEFAULT_OPTION_NAME,
    Option,
    Scenario,
    collect_scenario_texts,
    resolve_option_name,
)
from journeysim.scenario.unasked_changes import list_confirmations
from journeysim.utils.files import to_yaml

Source = Scenario | Journey | str | Path | Mapping[str, Any]
"""A journey map or a scenario, either loaded or given as a file name or a dict."""

WHAT_IF = "What if"

_COMPARISON_KEYS = ScenarioFile.list_keys("comparison")
"""The keys of a scenario that describe its own comparison, which the what-if replaces."""
_DATED_OPTION_KEYS = (*OptionFile.list_keys("dated"), *OptionFile.list_keys("recruits"))
_LASTING_KEYS = OptionFile.list_keys("lasting", "price")
"""The keys of a baseline that another option cannot undo by setting a value."""
_FILE_KEYS = (*ScenarioFile.list_keys("document"), "file")  # any other file is named under `file`


@dataclass(frozen=True)
class Baseline:
    """The unchanged journey map and customer market, with which what-if options are compared.

    They are held as a scenario to which an option can be added.
    """

    data: Mapping[str, Any]  # the content of a scenario file, without the options
    scenario: Scenario  # the loaded scenario, whose only option is today
    customers_assumed: bool = False  # whether the number of customers was estimated from the visits
    no_market_reason: str | None = None  # why the map cannot have a market
    original: Scenario | None = None  # the scenario as it was given, with its own options
    option: str | None = None  # the one of them from which the what-if starts
    entry: Mapping[str, Any] = field(default_factory=dict)  # that option, as written in a scenario file

    @property
    def own_options(self) -> list[Option]:
        """The given scenario's options, other than its baseline."""
        given = self.original or self.scenario
        return [each for each in given.options if each.name != given.baseline]

    def with_option(self, name: str | None) -> Baseline:
        """Return a copy whose what-ifs start from one of `own_options`, or raise `InputError`."""
        if name is None:
            return self
        name = resolve_option_name(self.original or self.scenario, name)
        if name not in (names := [each.name for each in self.own_options]):
            problem = "the name of one of the scenario's options is required"
            raise InputError.at("option", problem, preview_value(name), suggest_name(str(name), names))
        assert self.original is not None
        return replace(self, option=name, entry=_read_entry(self.original, name))

    @property
    def model(self) -> str | None:
        """The name of the word-of-mouth model, or None if only the branch is simulated."""
        market = self.scenario.baseline_option.market
        return None if market is None else market.word_of_mouth.model

    def build_scenario(self, changes: Mapping[str, Any]) -> Scenario:
        """Return a scenario that compares the given changes with the baseline.

        Without changes, the scenario has only the baseline.

        Raises
        ------
        InputError
            If a change is invalid, or would also change today's results.
        """
        if not changes and self.option is None:
            return self.scenario
        self._check_independence()
        scenario = apply_arguments(self.scenario, None, {"options": self._build_options(changes)})
        before, after = self.scenario.baseline_option, scenario.baseline_option
        # A new rival joins the baseline's list of banks, and some changes rule out a map's recorded days.
        banks = [0 if each.market is None else len(each.market.banks) for each in (before, after)]
        if banks[0] != banks[1] or before.journey.document.data != after.journey.document.data:
            problem = "these changes require today to be simulated differently"
            raise InputError.at(
                self.option or "changes", problem, ", ".join(changes), "compare them with journeysim.run"
            )
        return scenario

    def is_tested_among_all(self, changes: Mapping[str, Any]) -> bool:
        """Return whether the what-if is an option of a market scenario, whose tests allow for the others."""
        is_market = self.original is not None and self.original.baseline_option.market is not None
        return is_market and self.option is not None and not changes

    def list_alternatives(self, changes: Mapping[str, Any]) -> list[str]:
        """Return those of `own_options` that could beat the what-if, or for which its tests must allow."""
        names = [each.name for each in self.own_options if changes or each.name != self.option]
        if self.is_tested_among_all(changes):
            return names
        circumstances = list_circumstances(self.original or self.scenario)
        return [name for name in names if name not in circumstances]

    def build_contest(self, alternatives: Sequence[str], changes: Mapping[str, Any]) -> Scenario:
        """Return a scenario with the baseline, some of its `own_options`, and then the what-if."""
        # A number keeps an option apart from the two names that the page gives.
        others = {}
        for name in alternatives:
            label = f"{name} (2)" if name in (DEFAULT_OPTION_NAME, WHAT_IF) else name
            others[label] = self.with_option(name).entry
        options = {DEFAULT_OPTION_NAME: {}, **others} | self._build_options(changes)
        return apply_arguments(self.scenario, None, {"options": options})

    def _build_options(self, changes: Mapping[str, Any]) -> dict[str, Any]:
        what_if = {**self.entry, "set": {**self.entry.get("set", {}), **convert_value(changes)}}
        if outdated := set(list_confirmations(self.entry)) - set(list_confirmations(what_if)):
            what_if["remove"] = [path for path in self.entry["remove"] if path not in outdated]
        return {DEFAULT_OPTION_NAME: {}} | ({WHAT_IF: what_if} if changes or self.option else {})

    def _check_independence(self) -> None:
        """Refuse an option that would inherit the baseline's own changes, which here apply to all."""
        if self.original is None or self.option is None:
            return
        today = _read_entry(self.original, self.original.baseline)
        own = self.entry.get("set", {})
        replaced = {path for path, value in own.items() if not is_relative(path, value)}
        if any(today.get(key) for key in _LASTING_KEYS) or today.get("set", {}).keys() - replaced:
            problem = (
                "this option cannot be shown here, because the baseline has changes or costs that it lacks"
            )
            raise InputError.at(self.option, problem, hint="compare them with journeysim.run")

    def sketch_scenario(self, changes: Mapping[str, Any]) -> Scenario | None:
        """Quickly build an approximate scenario for previewing changes to one branch.

        The what-if's market is still today's, and the changes must not affect the opening days. The result
        is None if there are several branches.
        """
        today = self.scenario.baseline_option
        if not changes or self.option or today.branches > 1:
            return None
        what_if = replace(today, name=WHAT_IF, journey=today.journey.patched(changes))
        return replace(self.scenario, options=(today, what_if))

    def format_scenario(self, changes: Mapping[str, Any], moves: Mapping[str, Sequence[str]]) -> str:
        """Return the YAML of the scenario that compares a what-if option with the baseline.

        ``moves`` describes all the changes in each language, or is empty. It becomes the option's label.
        """
        data = {**self.data, "options": self._build_options(changes)}
        if "labels" in data:
            data["labels"] = self._drop_option_labels(data["labels"])
        if changes or self.option:
            for language, phrases in moves.items():
                with use_language(language):
                    names = {WHAT_IF: capitalise(translate_lazy(join_names(phrases))), **label_baseline()}
                data["labels"] = merge_labels({"labels": {language: {"names": names}}}, data)
        return to_yaml(data)

    def _drop_option_labels(self, labels: Mapping[str, Any]) -> dict[str, Any]:
        """Return display labels without those of the given scenario's options, which a copy does not have."""
        known = collect_scenario_texts(self.original or self.scenario)
        chosen = [replace(each, name=WHAT_IF) for each in self.own_options if each.name == self.option]
        kept = collect_scenario_texts(replace(self.scenario, options=(*self.scenario.options, *chosen)))
        remaining = copy.deepcopy({**labels})
        for sections, section in product(remaining.values(), known):
            for name in known[section].keys() - kept[section].keys():
                sections.get(section, {}).pop(name, None)
        return remaining

    def with_model(self, model: object) -> Baseline:
        """Return a copy of the baseline that uses another word-of-mouth model.

        Raises
        ------
        InputError
            If the model is unknown or there is no market.
        """
        if self.model is None:
            raise InputError.at("model", "this key requires a market")
        if str(model) not in MODELS:
            problem = lazy_format("one of the values {} is required", ", ".join(MODELS))
            raise InputError.at("model", problem, preview_value(model))
        settings = {**self.data["market"].get("word_of_mouth", {}), "model": model}
        if model != "threshold":
            settings.pop("threshold", None)
        market = {**self.data["market"], "word_of_mouth": settings}
        scenario = apply_arguments(self.scenario, None, {"market": market})
        return replace(self, data={**self.data, "market": market}, scenario=scenario)


def label_baseline() -> dict[str, str]:
    """Return the baseline's label by its name, unless the name itself suits the current language."""
    is_fine = get_language() == "en" or translate_name(DEFAULT_OPTION_NAME) != DEFAULT_OPTION_NAME
    return {} if is_fine else {DEFAULT_OPTION_NAME: _("the status quo")}


def _read_entry(original: Scenario, name: str) -> dict[str, Any]:
    """Return an option as it is written in its scenario or, for a combination of a grid, as it would be."""
    assert original.source is not None
    document = original.source.document
    written = document.data.get("options", {}).get(name, original.settings["options"][name])
    return dict(_make_paths_absolute(written or {}, document.folder or Path()))


def load_baseline(source: Source, customers: int | None, replications: int | None) -> Baseline:
    """Load the baseline for what-if analysis from a journey map or a scenario.

    The baseline gets a customer market of one year if the journey map can have one.

    Parameters
    ----------
    source : the journey map or scenario.
    customers : our number of customers; None for the scenario's number or an estimate from the visits.
    replications : the number of replications; None for as many as in ``journeysim run``.

    Raises
    ------
    InputError
        If the source or an argument is invalid.
    """
    if isinstance(source, str | Path):
        source = resolve_file(source, "journeys")
    if isinstance(source, Scenario):
        refuse_processes(source)
        original = source
    else:
        original = scenario_from_journey(source) if isinstance(source, Journey) else load_scenario(source)
    data, document = _extract_today(original, source if isinstance(source, Path) else None)
    if replications is not None:
        data["replications"] = replications
    elif "replications" in document.data:
        data["replications"] = original.replications
    if original.baseline != DEFAULT_OPTION_NAME:
        for language in LANGUAGES:
            with use_language(original.spoken(language)):
                names = {DEFAULT_OPTION_NAME: translate_name(original.baseline)}
            data["labels"] = merge_labels({"labels": {language: {"names": names}}}, data)

    def load(market: Mapping[str, Any] | None) -> Baseline:
        written = data
        if market is None and original.baseline_option.simulates_year:  # which another option may need
            written = data | {key: original.settings[key] for key in ("start_date", "days")}
        if market is not None:
            written = {key: value for key, value in data.items() if key != "days"} | {"market": market}
        content = {**written, "options": {DEFAULT_OPTION_NAME: {}}}
        scenario = scenario_from_document(replace(document, data=content))
        # Without the other options, their labels would seem to be unused.
        warnings = (
            *filterfalse(_is_about_label, scenario.warnings),
            *filter(_is_about_label, original.warnings),
        )
        return Baseline(written, replace(scenario, warnings=warnings), original=original)

    given = {} if customers is None else {"customers": convert_value(customers)}
    if original.baseline_option.market is not None:
        market = _move_market_changes(data, original) | given
        try:
            return load(market | {"months": MONTHS_PER_YEAR})
        except InputError:  # a date, such as a rival's opening, can require the scenario's own months
            return load(market)
    market = {"customers": estimate_customers(original), "months": MONTHS_PER_YEAR}
    try:
        assumed = load(market)
    except InputError as error:
        return replace(load(None), no_market_reason=error.problems[0].problem)
    return load(market | given) if given else replace(assumed, customers_assumed=True)


def _is_about_label(warning: Problem) -> bool:
    return warning.path.startswith("labels.")


def _extract_today(original: Scenario, file: Path | None) -> tuple[dict[str, Any], Document]:
    """Return a scenario's baseline settings as a dict, and the parsed file that they came from.

    The baseline's own changes become changes for all options. ``file`` is the file that was loaded, if any.
    """
    source = original.source
    if source is None:
        raise InputError.at("scenario", "a scenario from a file or from what_if is required")
    document = source.document
    data = {key: value for key, value in document.data.items() if key not in _COMPARISON_KEYS}
    if original.is_bare_map:
        assert source.plan is not None
        journey = source.plan.data if file is None else str(file.resolve())
        data, document = {"scenario": original.name, "journey": journey}, Document({}, "", source.plan.folder)
    entry = document.data.get("options", {}).get(original.baseline, {})
    for key in _DATED_OPTION_KEYS:
        if entry.get(key):
            problem = lazy_format("a baseline with {} cannot be explored", key)
            raise InputError.at(document.file, problem, original.baseline, "make another option the baseline")
    patches = [parse_change(change) for change in source.changes]
    changes = [(each.path, each.value) for each in patches if each.value is not REMOVE]
    removals = [each.path for each in patches if each.value is REMOVE]
    data |= write_shared_changes([*list_shared_changes(data), *changes, *entry.get("set", {}).items()])
    data["remove"] = [*data.get("remove", []), *removals, *entry.get("remove", [])]
    data = {key: value for key, value in data.items() if value or key not in ("set_before", "set", "remove")}
    return _make_paths_absolute(data, document.folder or Path()) | {"seed": original.seed}, document


def _move_market_changes(data: dict[str, Any], original: Scenario) -> dict[str, Any]:
    """Move overrides of customer count, duration and word of mouth from ``set`` to ``market``.

    They would otherwise replace the explorer's own settings. The merged market settings are returned.
    """
    market, loaded = dict(data["market"]), original.baseline_option.market
    assert loaded is not None
    for path in list(data.get("set", ())):
        if path in ("market.customers", "market.months"):
            market[path.removeprefix("market.")] = data["set"].pop(path)
        elif path.startswith("market.word_of_mouth"):
            del data["set"][path]
            market["word_of_mouth"] = loaded.word_of_mouth.model_dump(exclude_unset=True)
    return market


def _make_paths_absolute(data: Any, folder: Path, key: str = "") -> Any:
    """Return scenario settings with absolute file paths.

    An example journey map keeps its short name.
    """
    if isinstance(data, dict):
        return {name: _make_paths_absolute(value, folder, name) for name, value in data.items()}
    if not isinstance(data, str) or key.rpartition(".")[2] not in _FILE_KEYS:
        return data
    path = (folder / data).resolve()
    if not path.is_file():
        return data
    example = find_shipped_file(path.stem, "journeys") if key == "journey" else None
    return path.stem if example is not None and example.resolve() == path else path.as_posix()
