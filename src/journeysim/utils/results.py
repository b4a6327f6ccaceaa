"""The methods that the results of fits and searches share with a run.

They import a higher layer when they are called, and ``pyproject.toml`` lists them as exceptions.
"""

from __future__ import annotations

import importlib
from typing import TYPE_CHECKING, Any

from journeysim.language import Language, _
from journeysim.utils.guesses import HintsAtAttributes, hint_at_arguments

if TYPE_CHECKING:
    from matplotlib.figure import Figure


def import_pandas() -> Any:
    """Return the pandas module, which is optional, or say how to install it."""
    try:
        return importlib.import_module("pandas")
    except ModuleNotFoundError as error:
        if error.name != "pandas":
            raise
        # The polars tables of a run also need pyarrow for their own `to_pandas`.
        message = _("to_pandas() needs pandas; install it with: pip install pandas pyarrow")
        raise ModuleNotFoundError(message, name="pandas") from None


class Result(HintsAtAttributes):
    """A result that prints the text of its command, also in a notebook, and converts to a table."""

    def __repr__(self) -> str:
        from journeysim.presentation.results import describe_result

        return describe_result(self)

    def to_pandas(self) -> Any:
        """Return a pandas DataFrame with a row for each estimate, candidate, purchase or shift."""
        from journeysim.presentation.results import list_rows

        return import_pandas().DataFrame(list_rows(self))


class PlottedResult(Result):
    """A result that also has a picture."""

    @hint_at_arguments
    def plot(self, *, ax: Any = None, language: Language | None = None) -> Figure:
        """Plot a fit against the records, a sensitivity's tornado, or the run that confirms a search.

        A map that could not be backtested is drawn instead. The arguments are as for `Run.plot`.
        """
        from journeysim.presentation.results import plot_result

        return plot_result(self, ax, language)
