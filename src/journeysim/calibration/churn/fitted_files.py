"""The files that hold a churn fit: a behaviour, and a scenario for what is no behaviour key."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from copy import deepcopy
from pathlib import Path
from textwrap import fill
from typing import TYPE_CHECKING, Any

import numpy as np

from journeysim.answer.assumed_customers import estimate_customers
from journeysim.errors import InputError
from journeysim.journey.yaml.document import WriterVersion
from journeysim.journey.yaml.editor import set_line
from journeysim.journey.yaml.reader import parse_document, read_document
from journeysim.journey.yaml.scalars import sanitise_name
from journeysim.journey.yaml.spelling import respell_text
from journeysim.language import Language, lazy_format, translate_lazy, use_language
from journeysim.market.parameters.presets import (
    CALIBRATED_PRESET_LABEL,
    DEFAULT_PRESET,
    LoadedBehaviour,
    find_parameter_sources,
    is_behaviour,
    list_parameters,
    load_behaviour_document,
)
from journeysim.scenario.loading.scenario_loader import what_if
from journeysim.scenario.options.building import load_map
from journeysim.scenario.resolved import RESULTS
from journeysim.scenario.unasked_changes import keep_bookings
from journeysim.tables.labels import fold_label
from journeysim.utils.default_outputs import claim_output, find_output, write_output
from journeysim.utils.files import to_yaml, write_atomically
from journeysim.utils.overwriting import check_edit

if TYPE_CHECKING:
    from journeysim.calibration.churn.customers import CustomerFit

DEFAULT_BEHAVIOUR = Path("behaviour.yaml")
_NEW_FILE_HEADER = f"""\
# Parameters fitted to your bank's own data. All others come from the preset; see `journeysim assumptions`.
behaviour: {CALIBRATED_PRESET_LABEL}
preset: {DEFAULT_PRESET}
"""
_SCENARIO_HEADER = """\
# A scenario with your bank's own churn. It holds the estimates that do not belong in a behaviour file.
# Put your own options in place of the last one.
"""
_MAP_NOTE = "# The number of customers is estimated from the visits: replace it with your branch's own.\n"
_EXAMPLE_NOTE = (
    "# The branch, its number of customers and their margin are examples: replace them with your own.\n"
)
_EXAMPLE_MAP, _EXAMPLE_CUSTOMERS, _EXAMPLE_MARGIN = "four-tellers", 8000, 900


def write_behaviour(fit: CustomerFit, path: Path) -> LoadedBehaviour:
    """Write the estimated parameters of customer behaviour, such as churn, to a YAML file.

    The parameters are returned as loaded from that file. A new file takes all other parameters from the
    preset. An existing file keeps its other parameters.

    Raises
    ------
    InputError
        The existing file is not a behaviour, or its layout cannot be edited. The file is left unchanged.
    """
    return save_behaviour(fit, path, path)[1]


def find_behaviour(named: Path | None, default: Path) -> Path | None:
    """Return the existing behaviour file whose other parameters a fit keeps, if there is one."""
    if named is not None:
        return named if named.exists() else None
    path = find_output(default)
    try:
        return path if is_behaviour(read_document(path)) else None
    except InputError:  # it is missing, or no YAML file
        return None


def save_behaviour(fit: CustomerFit, named: Path | None, default: Path) -> tuple[Path, LoadedBehaviour]:
    """Write the behaviour file that the user named or else a default one, and return it with its path."""
    with claim_output(default, named) as path:
        check_edit(path)
        write_atomically(path, _add_estimates(fit, find_behaviour(named, default), path).encode())
    return path, load_behaviour_document(read_document(path), path)


def _add_estimates(fit: CustomerFit, earlier: Path | None, path: Path) -> str:
    """Return the text for ``path``: that of an earlier behaviour file or a new one, with the estimates."""
    if earlier is None:
        text = WriterVersion.here(RESULTS).signed(_NEW_FILE_HEADER)
    else:
        text = load_behaviour_document(read_document(earlier), earlier).text
    try:
        text = respell_text(text)
        for parameter in fit.found:
            section, key = parameter.key.split(".")
            value = parameter.value if isinstance(parameter.value, str) else f"{parameter.value:g}"
            text = set_line(text, key, f"{f'  {key}: {value}':<33} # {parameter.source}", section)
            parse_document(text, str(path))
        load_behaviour_document(parse_document(text, str(path)), path)
    except InputError as error:
        hint = "put each parameter on its own line, or choose another file"
        raise InputError.at(
            str(earlier or path), "the estimates cannot be added to this file", "", hint
        ) from error
    return text


def write_scenario(fit: CustomerFit, behaviour: Path) -> Path:
    """Write a scenario beside a behaviour file, with the estimates that it cannot hold; return its path.

    A scenario that the user has edited is kept, and the new one gets the next free name.
    """
    text = (
        _SCENARIO_HEADER
        + (_MAP_NOTE if fit.journey else _EXAMPLE_NOTE)
        + to_yaml(_build_scenario(fit, behaviour))
    )
    text = re.sub(r"(?:\n  - \d+)+", lambda tenures: _to_flow_list(tenures[0].split()[1::2]), text)
    return write_output(behaviour.with_name(f"{behaviour.stem}-scenario.yaml"), text.encode())


def _to_flow_list(items: list[str]) -> str:
    """Return a long YAML list on a few lines instead of one line per item."""
    return "\n" + fill(f"[{', '.join(items)}]", 100, initial_indent="    ", subsequent_indent="    ")


def _build_scenario(fit: CustomerFit, behaviour: Path) -> dict[str, Any]:
    """Return a market scenario that compares today with one more person in the first staff group."""
    journey = load_map(fit.journey or _EXAMPLE_MAP)
    segments = {sanitise_name(each.name): each for each in fit.segments}
    scenario: dict[str, Any] = {
        "scenario": "Our own churn",
        "journey": _EXAMPLE_MAP,
        "behaviour": behaviour.name,
    }
    if fit.journey:
        is_file = Path(fit.journey).is_file()
        scenario["journey"] = (
            Path(os.path.relpath(fit.journey, behaviour.parent)).as_posix() if is_file else fit.journey
        )
        known = {fold_label(name): name for name in journey.segments}
        segments = {
            known[fold_label(name)]: each for name, each in segments.items() if fold_label(name) in known
        }
        customers = estimate_customers(what_if(journey, {"Today": {}}))
    else:
        # Rounding the running total keeps the sum of the shares at 1.
        shares = (
            np.diff(np.cumsum([0, *(each.share for each in segments.values())]).round(6)).round(6).tolist()
        )
        (model,) = journey.document.data["segments"].values()
        model, customers = {**model, "margin_per_year": _EXAMPLE_MARGIN}, _EXAMPLE_CUSTOMERS
        by_name = {
            name: deepcopy(model) | {"share": share} for name, share in zip(segments, shares, strict=True)
        }
        scenario["set"] = (
            {"segments": by_name} if segments else {"segments.customer.margin_per_year": _EXAMPLE_MARGIN}
        )
    churn = {name: round(min(each.annual_churn, 0.9999), 4) for name, each in segments.items()}
    scenario["market"] = {"customers": customers} | ({"churn_per_year": churn} if churn else {})
    for key, value in fit.scenario.items():
        scenario[key] = {**scenario.get(key, {}), **value} if isinstance(value, Mapping) else value
    options: dict[str, Any] = {"Today": {}}
    if journey.staff:
        name = next(iter(journey.staff))
        changes = {f"staff.{name}.count": "+1", **keep_bookings(journey, name, is_increase=True)}
        options[f"One more in {name}"] = {"set": changes}
    return scenario | {"options": options}


def customers_text(
    fit: CustomerFit, loaded: LoadedBehaviour, path: Path, language: Language | None = None
) -> str:
    """Describe for the user which customer behaviour parameters were estimated from their data.

    The text also names the file that was written and the remaining assumptions.
    """
    with use_language(language):
        listed = list_parameters(loaded.behaviour, find_parameter_sources(loaded))
        assumed = [
            parameter.path
            for parameter in listed
            if "assumption" in parameter.source and parameter.path not in fit.parameters
        ]
        churn_assumed = [path.split(".")[1] for path in assumed if path.startswith("churn.")]
        assumed_note = lazy_format("{} of its {} parameters are still assumptions", len(assumed), len(listed))
        assumed_note = (
            lazy_format("{}; the assumed churn parameters are: {}", assumed_note, ", ".join(churn_assumed))
            if churn_assumed
            else assumed_note
        )
        lines = [
            fit._describe(),
            "",
            lazy_format("Wrote {}. To use it, add `behaviour: {}` to a scenario.", path, path.name),
            lazy_format("{}.", assumed_note),
            lazy_format("`journeysim assumptions {}` lists them all.", path),
        ]
        return "\n".join(translate_lazy(line) for line in lines)
