"""The answer's table with a row for each option, which is the form that earlier versions exported."""

from __future__ import annotations

from dataclasses import dataclass, replace

from journeysim.answer.estimates.compared_run import ComparedRun
from journeysim.answer.estimates.effects import EffectSize
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.short.answer import build_short_answer, explain_marks, rank_rows
from journeysim.answer.short.cells import AnswerRow
from journeysim.answer.short.table import add_replaced_rows
from journeysim.language import translate_name

_SIZES = {"better": EffectSize.CLEAR, "worse": EffectSize.CLEAR, "uncertain": EffectSize.UNCERTAIN}


@dataclass(frozen=True)
class HeadlineColumn:
    """One column of the main results table, with a cell for each what-if option."""

    heading: str  # with the unit of ``numbers``; can contain line breaks
    texts: tuple[str, ...]  # empty if there is no value
    numbers: tuple[float, ...]  # in the unit of the heading; NaN if there is no value
    decimals: int = 0  # decimal places of the numbers
    metric: str = ""  # the metric whose values are shown; empty if the column shows differences
    text_heading: str = ""  # replaces ``heading`` above ``texts`` if these include their unit
    key: MetricKey | None = None  # the result that it shows
    is_change: bool = False  # whether the options' numbers are differences
    size: EffectSize = EffectSize.CLEAR  # that of the clearest effect in the column


@dataclass(frozen=True)
class HeadlineTable:
    """The main results table, shown below the recommendation."""

    options: tuple[str, ...]  # option names, one for each row
    columns: tuple[HeadlineColumn, ...]  # the columns to the right of the names
    required: tuple[str, ...] = ()  # the rows that a shortened table keeps, at most three

    @property
    def head(self) -> tuple[str, ...]:
        """The column headings, starting with an empty heading for the option names."""
        return ("", *(column.text_heading or column.heading for column in self.columns))

    @property
    def rows(self) -> tuple[tuple[str, ...], ...]:
        """The cell texts of each row, starting with the option's display label."""
        return tuple(
            zip(map(translate_name, self.options), *(column.texts for column in self.columns), strict=True)
        )

    @property
    def legend(self) -> tuple[str, ...]:
        """Explanations of the symbols used in the results table, without full stops."""
        return explain_marks([text for column in self.columns for text in column.texts])


def build_headline_table(run: ComparedRun) -> HeadlineTable:
    """Return the table of the short answer, turned so that each option is a row."""
    answer = build_short_answer(run)
    options = tuple(option.name for option in run.options)
    columns = tuple(_to_column(row, options) for row in add_replaced_rows(rank_rows(run), answer.rows))
    return HeadlineTable(options, columns, (answer.baseline, *answer.shown[:2]))


def _to_column(row: AnswerRow, options: tuple[str, ...]) -> HeadlineColumn:
    row = replace(row, key=row.key._replace(metric=row.figure or row.key.metric))
    cells = [row.cells[option] for option in options]
    return HeadlineColumn(
        row.label.strip(),
        tuple(cell.text for cell in cells),
        tuple(cell.value for cell in cells),
        row.decimals,
        "" if row.is_change else row.key.metric if row.key.of_all else "/".join(row.key[:3]),
        key=row.key,
        is_change=row.is_change,
        size=max(_SIZES.get(cell.judgement, EffectSize.SAME) for cell in cells),
    )
