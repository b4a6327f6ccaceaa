"""The plot of churn and satisfaction against the wait, as a bank recorded them and as they are simulated."""

from __future__ import annotations

from typing import TYPE_CHECKING

import numpy as np
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.ticker import MaxNLocator, PercentFormatter

from journeysim.errors import InputError
from journeysim.language import Language, _, gettext_noop, use_language
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.report.caller_axes import AxesLike
from journeysim.report.sheet import TEXT_COLOUR, add_legend_below, create_panels, open_figure
from journeysim.utils.units import FloatArray

if TYPE_CHECKING:
    from journeysim.calibration.churn.customers import CustomerFit
    from journeysim.market.customers.remembered_waits import CustomerMonths

_BAND_QUANTILES = (0.1, 0.3, 0.5, 0.7, 0.9, 0.97)


def churn_and_satisfaction_by_wait(
    fit: CustomerFit,
    *,
    ax: AxesLike | None = None,
    title: str = gettext_noop("What waiting does to our customers"),
    language: Language | None = None,
) -> Figure:
    """Plot churn and satisfaction against the wait, recorded beside simulated.

    Churn is adjusted for segment and tenure. Satisfaction is shown if the ticket log has survey scores.

    Parameters
    ----------
    fit : the result of `journeysim.fit_churn` with a map.
    ax : axes to draw on: one per panel, or a single subplot to subdivide. By default, a new figure is
        created.
    language : language of the labels.

    Returns
    -------
    The figure. Bars are 95% confidence intervals of the recorded values.

    Raises
    ------
    InputError
        If the fit has no map, or neither an effect of waiting nor a survey.
    """
    from journeysim.calibration.churn.chain import simulate_customer_months

    count = (fit.wait_ratio is not None) + (fit.survey is not None)
    if fit.journey is None or not count:
        hint = "add --map, and --tickets or a column mean_wait_min"
        raise InputError.at("--figure", "the figure needs a map and customers' waits", "", hint)
    with use_language(language), open_figure(_(title), 3.2, ax) as figure:
        panels = create_panels(figure, count, 2, share_x=False, share_y=False)
        if fit.wait_ratio is not None:
            _draw_churn(
                panels[0], fit.wait_ratio.months, simulate_customer_months(fit), fit.recorded_churn or 0
            )
        if fit.survey is not None:
            wait, *recorded, simulated = (
                fit.survey.bands[name].to_numpy()
                for name in ("wait_min", "recorded", "low", "high", "simulated")
            )
            _draw_comparison(panels[-1], wait, np.array(recorded), wait, simulated)
            panels[-1].set(title=_("Satisfied visits"), xlabel=_("Wait (min)"), ylim=(0, 1))
        handles, names = panels[0].get_legend_handles_labels()
        add_legend_below(figure, handles[::-1], names[::-1])
    return figure


def _draw_churn(axes: Axes, recorded: CustomerMonths, simulated: CustomerMonths, usual_churn: float) -> None:
    """Draw annual churn by band of the remembered wait, measured from its mean."""
    usual_min = recorded.wait_min.mean()
    edges = np.unique(np.quantile(recorded.wait_min, _BAND_QUANTILES))
    wait, left, expected = recorded.compute_relative_risks(edges)
    error = 1.96 / np.sqrt(np.maximum(left, 1)) * np.array([[0], [-1], [1]])
    churn = 1 - (1 - usual_churn) ** (left / np.maximum(expected, 1e-9) * np.exp(error))
    model_edges = np.unique(np.quantile(simulated.wait_min, _BAND_QUANTILES))
    model_wait, left, expected = simulated.compute_relative_risks(model_edges)
    model_churn = 1 - (1 - simulated.left.mean()) ** (MONTHS_PER_YEAR * left / np.maximum(expected, 1e-9))
    _draw_comparison(axes, wait - usual_min, churn, model_wait, model_churn)
    axes.set(title=_("Annual churn"), xlabel=_("Recent waits, compared with usual (min)"), ylim=(0, None))


def _draw_comparison(
    axes: Axes, wait: FloatArray, recorded: FloatArray, simulated_wait: FloatArray, simulated: FloatArray
) -> None:
    """Draw recorded shares, shape (estimate and interval, bands), as dots and simulated ones as a line."""
    axes.plot(simulated_wait, simulated, label=_("Simulated"))
    bars = np.abs(recorded[1:] - recorded[0])
    axes.errorbar(wait, recorded[0], bars, fmt="o", color=TEXT_COLOUR, markersize=4, label=_("Recorded"))
    axes.yaxis.set_major_locator(MaxNLocator(6, steps=[1, 2, 5, 10]))
    axes.yaxis.set_major_formatter(PercentFormatter(1, decimals=0))
