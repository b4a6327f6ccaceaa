"""A bank's monthly review page, which records the output of ``journeysim review BANK``."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from journeysim.language import _, get_language
from journeysim.pages.templates import load_template
from journeysim.review.bank_month import EffectSummary, load_month_summary
from journeysim.utils.files import write_atomically
from journeysim.utils.overwriting import check_output
from journeysim.utils.quantities import format_signed

_MIN_EFFECTS_FOR_TABLE = 2
"""Minimum number of effects for a table. A single effect is described only in a sentence."""
_CHART_WIDTH, _MARGIN = 150, 6


@dataclass(frozen=True)
class _EffectRow:
    """A change made at a branch, with its predicted and observed effect."""

    name: str
    predicted: str
    observed: str
    interval: str
    bar: tuple[float, ...]  # the x positions of zero and of the interval's low end, mean and high end
    tone: str  # ``good``, ``bad`` or ``open``
    verdict: str


def write_month_page(bank: Path, path: Path) -> Path:
    """Write the HTML report on the latest month of a bank's records, in the current language.

    Raises
    ------
    InputError
        If no month has been fitted yet.
    StoppedEarly
        If the file cannot be written.
    """
    month = load_month_summary(bank)
    effects = _list_effect_rows(month.effects) if len(month.effects) >= _MIN_EFFECTS_FOR_TABLE else []
    page = load_template("review/page.html.j2").render(
        _=_,
        language=get_language(),
        month=month,
        effects=effects,
        effects_title=_("Effect of each change on the service level, in percentage points"),
        effects_head=(_("Change"), _("predicted"), _("observed"), _("likely range"), ""),
        chart_width=_CHART_WIDTH,
    )
    check_output(path)
    write_atomically(path, f"{page}\n".encode(errors="replace"))
    return path


def _list_effect_rows(effects: Sequence[EffectSummary]) -> list[_EffectRow]:
    ends = [0.0, *(end for effect in effects for end in (effect.low, effect.high))]
    scale = (_CHART_WIDTH - 2 * _MARGIN) / ((max(ends) - min(ends)) or 1.0)
    return [
        _EffectRow(
            effect.name,
            "" if effect.promised is None else format_signed(effect.promised),
            format_signed(effect.change),
            _("{low} to {high}").format(low=format_signed(effect.low), high=format_signed(effect.high)),
            tuple(
                round(_MARGIN + (value - min(ends)) * scale, 1)
                for value in (0.0, effect.low, effect.change, effect.high)
            ),
            "good" if effect.low > 0 else "bad" if effect.high < 0 else "open",
            effect.verdict,
        )
        for effect in effects
    ]
