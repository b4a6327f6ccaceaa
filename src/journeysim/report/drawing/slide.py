"""Layout of a persona map on a 16:9 slide, as positioned shapes.

Only the footnote is smaller than 12 pt. The emotion curve always runs from -1 to 1, and the band of customers
from 0 to 100, so all persona maps can be compared with each other.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

import numpy as np

from journeysim.language import _, join_sentences, translate_lazy
from journeysim.report.drawing.formats import ShownValue
from journeysim.report.drawing.pain_points import MAX_PAIN_POINTS
from journeysim.report.drawing.persona import PersonaMap, PersonaStep
from journeysim.report.drawing.shapes import (
    Align,
    Box,
    Drawing,
    Font,
    Panel,
    PanelKind,
    Polyline,
    Ribbon,
    Shape,
    StrokeKind,
    StyledLines,
    TextRole,
    build_face,
    compute_line_height,
    interpolate_curve,
    measure_stack_height,
    measure_text,
    place_text,
    stack_texts,
    wrap_to_width,
)

SLIDE_WIDTH, SLIDE_HEIGHT = 40 / 3, 7.5
"""The size of a widescreen slide in PowerPoint and WPS, in inches."""
MIN_FONT_SIZE = 12
_MARGIN = 0.3
_GUTTER = 1.45
"""Width of the column of lane titles, in inches."""
_LAST_WIDTH = 2.0
_GAP = 0.08
_PAD = 0.07
_HEADING_HEIGHT = 0.98
_STAGE_HEIGHT = 0.36
_CARD_HEIGHT, _ACTION_HEIGHT = 0.86, 0.52
_WAIT_HEIGHT = 0.42
_COUNTS_HEIGHT = 1.27
_ROW_HEIGHT = 0.3
_BAND_HEIGHT = 0.34
_PAIN_HEIGHT = 0.28
_FACE_SIZE = 0.4
_BADGE_SIZE = 0.25
_NOTE_SIZES = (9, 8, 7)
_NOTABLE_UNHAPPY_SHARE = 0.045
"""Share of unhappy customers from which the number is shown in red."""
_LEFT = _MARGIN + _GUTTER
_RIGHT = SLIDE_WIDTH - _MARGIN - _LAST_WIDTH - _GAP


@dataclass(frozen=True)
class _Column:
    """One column of the slide: a journey step and its horizontal position."""

    step: PersonaStep
    box: Box
    stage: int  # index of the stage's colour


def lay_out_slide(content: PersonaMap, *, with_heading: bool = True) -> Drawing:
    """Lay out the slide that shows one customer type's journey.

    The shapes of the returned drawing are in painting order.

    Without the heading, the footnote is also left out and the drawing is correspondingly lower.
    """
    columns = _place_columns(content.steps)
    footnote, note_font = _fit_footnote(translate_lazy(join_sentences(content.notes)))
    footnote_y = SLIDE_HEIGHT - 0.28
    pain_y = footnote_y - 0.03 - MAX_PAIN_POINTS * _PAIN_HEIGHT
    bottom = pain_y - 0.07
    counts_y = bottom - _COUNTS_HEIGHT
    has_actions = any(step.action for step in content.steps)
    card = Box(0.0, _HEADING_HEIGHT + _STAGE_HEIGHT + 0.06, 0.0, _CARD_HEIGHT + has_actions * _ACTION_HEIGHT)
    wait_y = card.bottom + 0.06
    emotion_y = wait_y + _WAIT_HEIGHT
    shapes: list[Shape] = [
        *_lay_out_stages(columns, bottom),
        *_lay_out_cards(columns, card),
        *(Polyline(((_MARGIN, y), (_RIGHT, y)), StrokeKind.LANE, 0.8) for y in (wait_y, emotion_y, counts_y)),
        *_lay_out_waits(columns, wait_y),
        *_lay_out_emotion(content, columns, emotion_y, counts_y),
        *_lay_out_counts(columns, counts_y),
        *_lay_out_consequences(content, bottom),
        *_lay_out_pain_points(content, pain_y),
    ]
    if len(content.options) > 1:
        shapes += _lay_out_legend(counts_y - _ROW_HEIGHT)
    if not with_heading:
        top = _HEADING_HEIGHT - 0.1
        return Drawing(SLIDE_WIDTH, footnote_y - top, tuple(shapes), top=top)
    notes = place_text(footnote, note_font, _MARGIN, footnote_y, ink=TextRole.FAINT)
    return Drawing(SLIDE_WIDTH, SLIDE_HEIGHT, (*_lay_out_heading(content), *shapes, notes))


def _fit_footnote(text: str) -> tuple[tuple[str, ...], Font]:
    """Fit the footnote on one line, and return the text and its font."""
    width = SLIDE_WIDTH - 2 * _MARGIN
    size = next((size for size in _NOTE_SIZES if measure_text(text, Font(size)) <= width), _NOTE_SIZES[-1])
    return wrap_to_width(text, Font(size), width, 1), Font(size)


def _fit(
    text: str, size: int, width: float, lines: int = 1, ink: TextRole = TextRole.PLAIN, *, bold: bool = False
) -> StyledLines:
    """Wrap a text in the largest font up to ``size`` that neither cuts the text off nor splits a word."""
    words = [word for word in text.split() if word.isascii()]
    for font in (Font(smaller, bold) for smaller in range(size, MIN_FONT_SIZE - 1, -1)):
        wrapped = wrap_to_width(text, font, width, lines + 1)
        if len(wrapped) <= lines and all(measure_text(word, font) <= width for word in words):
            return wrapped, font, ink
    font = Font(MIN_FONT_SIZE, bold)
    return wrap_to_width(text, font, width, lines), font, ink


def _centre(parts: Sequence[StyledLines], x: float, y: float, align: Align = Align.CENTRE) -> list[Shape]:
    """Stack texts so that their vertical centre is at ``y``."""
    return [*stack_texts(parts, x, y - measure_stack_height(parts) / 2, align=align)]


def _place_title(title: str, y: float, ink: TextRole = TextRole.STRONG, lines: int = 1) -> list[Shape]:
    """Place the title of a diagram row in the slide's left margin, vertically centred at ``y``."""
    return _centre([_fit(title, 14, _GUTTER - _PAD, lines, ink, bold=True)], _MARGIN, y, Align.LEFT)


def _place_value(
    shown: ShownValue, size: int, box: Box, ink: TextRole = TextRole.STRONG, sign: str = ""
) -> Iterator[Shape]:
    """Yield the shapes that show a number centred in a box.

    In a comparison, the as-is value comes first. Both values are highlighted if they clearly differ.
    """
    for points in range(size, MIN_FONT_SIZE - 1, -1):
        small = Font(max(MIN_FONT_SIZE, round(0.72 * points)))
        pieces = [
            (sign, Font(points, bold=True), ink),
            (shown.prefix.strip(), small, TextRole.FAINT),
            (shown.text, Font(points, bold=True), ink),
        ]
        pieces = [piece for piece in pieces if piece[0]]
        width = sum(measure_text(text, font) + 0.03 for text, font, _ink in pieces) - 0.03
        if width <= box.width - 0.08:
            break
    x, middle = box.middle - width / 2, box.y + box.height / 2
    height = compute_line_height(Font(points))
    if shown.is_changed:
        yield Panel(Box(x - 0.04, middle - height / 2, width + 0.08, height), PanelKind.CHANGE)
    for text, font, its_ink in pieces:
        # Align the baselines of the large and the small text.
        top = middle - height / 2 + 0.73 * (height - compute_line_height(font))
        yield place_text((text,), font, x, top, ink=its_ink)
        x += measure_text(text, font) + 0.03


def _place_columns(steps: Sequence[PersonaStep]) -> list[_Column]:
    width = (_RIGHT - _LEFT + _GAP) / len(steps)
    stages = list(dict.fromkeys(step.stage for step in steps))
    return [
        _Column(step, Box(_LEFT + number * width, 0.0, width - _GAP, 0.0), stages.index(step.stage))
        for number, step in enumerate(steps)
    ]


def _lay_out_heading(content: PersonaMap) -> Iterator[Shape]:
    """Yield the slide's headline and, above it, the names of the customer type and what-if options."""
    width = SLIDE_WIDTH - 2 * _MARGIN
    (persona,) = stack_texts(
        [_fit(content.persona, 15, 0.6 * width, ink=TextRole.ACCENT, bold=True)], _MARGIN, 0.17
    )
    yield persona
    left = persona.box.right + 0.15
    context = _fit(content.context, 15, SLIDE_WIDTH - _MARGIN - left, ink=TextRole.FAINT)
    yield from _centre([context], left, persona.box.y + persona.box.height / 2, Align.LEFT)
    yield from _centre(
        [_fit(content.headline, 24, width, ink=TextRole.STRONG, bold=True)], _MARGIN, 0.68, Align.LEFT
    )


def _lay_out_stages(columns: Sequence[_Column], bottom: float) -> Iterator[Shape]:
    """Yield an arrow-shaped heading and a tinted background for each journey stage on the slide.

    Consecutive columns in the same stage share a heading.
    """
    top = _HEADING_HEIGHT
    for stage, of_stage in itertools.groupby(columns, key=lambda column: column.stage):
        first, *others = of_stage
        width = (others or [first])[-1].box.right - first.box.x
        box = Box(first.box.x, top, width, _STAGE_HEIGHT)
        yield Panel(Box(box.x, box.bottom, width, bottom - box.bottom), PanelKind.BAND, stage)
        yield Panel(box, PanelKind.STAGE, stage)
        name = _fit(first.step.stage, 16, width - 0.25, ink=TextRole.ON_DARK, bold=True)
        yield from _centre([name], box.middle - 0.04, top + _STAGE_HEIGHT / 2)


def _lay_out_cards(columns: Sequence[_Column], row: Box) -> Iterator[Shape]:
    """Yield a text box for each journey step, showing the step's name, channel and customer action.

    The boxes use the largest fonts that fit the row.
    """
    width, room = columns[0].box.width - 2 * _PAD, row.height - 0.05
    steps = [column.step for column in columns]

    def fit_all(texts: Sequence[str], size: int, lines: int, ink: TextRole) -> list[StyledLines]:
        bold = ink is TextRole.STRONG
        common = int(min(_fit(text, size, width, lines, bold=bold)[1].size for text in texts))
        return [_fit(text, common, width, lines, ink, bold=bold) for text in texts]

    for size, action_lines in ((16, 3), (15, 3), (14, 3), (13, 3), (12, 3), (12, 2)):
        parts = (
            fit_all([step.title for step in steps], size, 2, TextRole.STRONG),
            [_fit_channel(step, width) for step in steps],
            fit_all(
                [step.action for step in steps], max(size - 1, MIN_FONT_SIZE), action_lines, TextRole.PLAIN
            ),
        )
        heights = [max(measure_stack_height([text]) for text in texts) for texts in parts]
        if sum(heights) <= room:
            break
    tops = list(itertools.accumulate(heights, initial=row.y + (row.height - sum(heights)) / 2))
    yield from _place_title(_("Step"), tops[0] + heights[0] / 2)
    if heights[1]:
        channel = _fit(_("channel"), MIN_FONT_SIZE, _GUTTER, ink=TextRole.FAINT)
        yield from _centre([channel], _MARGIN, tops[1] + heights[1] / 2, Align.LEFT)
    if heights[2]:
        yield from _place_title(_("Action"), tops[2] + max(heights[2], _ROW_HEIGHT) / 2)
    for column, *texts in zip(columns, *parts, strict=True):
        card = Box(column.box.x + 0.03, row.y, column.box.width - 0.06, row.height)
        yield Panel(
            card, PanelKind.TOUCHPOINT if column.step.is_front else PanelKind.BACK_TOUCHPOINT, column.stage
        )
        for text, top, height in zip(texts, tops, heights, strict=False):
            yield from _centre([text], card.middle, top + height / 2)


def _fit_channel(step: PersonaStep, width: float) -> StyledLines:
    """Return a label for where a step takes place, such as the counter, shortened to fit.

    The label also counts any further touchpoints in the column.
    """
    font, more = Font(MIN_FONT_SIZE), f" +{len(step.touchpoints) - 1}" if step.touchpoints[1:] else ""
    text = (
        "".join(wrap_to_width(step.channel, font, width - measure_text(more, font) - 0.06, 1)) + more
    ).strip()
    return (text,) if text else (), font, TextRole.FAINT


def _lay_out_legend(bottom: float) -> Iterator[Shape]:
    """Yield the shapes of the legend in the slide's left margin.

    The legend explains the highlight and the two emotion curves.
    """
    box = Box(_MARGIN, _HEADING_HEIGHT + 0.04, _GUTTER - 0.1, _STAGE_HEIGHT - 0.08)
    yield Panel(box, PanelKind.CHANGE)
    yield from _centre(
        [_fit(_("clear change"), MIN_FONT_SIZE, box.width)], box.middle, box.y + box.height / 2
    )
    for label, stroke, y in (
        (_("as-is"), StrokeKind.BEFORE, bottom - 0.42),
        (_("to-be"), StrokeKind.EMOTION, bottom - 0.19),
    ):
        yield Polyline(((_MARGIN, y), (_MARGIN + 0.34, y)), stroke, 2.4)
        yield from _centre([_fit(label, MIN_FONT_SIZE, 0.7)], _MARGIN + 0.4, y, Align.LEFT)


def _build_badge(number: int, x: float, middle: float) -> list[Shape]:
    """Build the numbered red disc that links a pain point to its step."""
    box = Box(x, middle - _BADGE_SIZE / 2, _BADGE_SIZE, _BADGE_SIZE)
    label = (str(number),), Font(MIN_FONT_SIZE, bold=True), TextRole.ON_DARK
    return [Panel(box, PanelKind.PAIN), *_centre([label], box.middle, middle)]


def _lay_out_waits(columns: Sequence[_Column], y: float) -> Iterator[Shape]:
    yield from _place_title(_("Mean wait"), y + 0.21)
    for column in columns:
        wait, box = column.step.wait, Box(column.box.x, y, column.box.width, _WAIT_HEIGHT)
        if wait.value > 0 or wait.before_text:
            yield from _place_value(wait, 18, box)
        else:
            yield from _centre([_fit(_("none"), 14, box.width, ink=TextRole.FAINT)], box.middle, y + 0.21)


def _lay_out_emotion(
    content: PersonaMap, columns: Sequence[_Column], top: float, bottom: float
) -> Iterator[Shape]:
    """Yield the shapes of the curve that shows customers' mean satisfaction at each journey step.

    The curve has face icons, and the share of unhappy customers is printed below it.
    """
    shares_y = bottom - _ROW_HEIGHT - 0.03
    zero = (top + shares_y) / 2
    # Faces at the ends of the scale stay inside the lane.
    unit = (shares_y - top - _FACE_SIZE) / 2
    yield Polyline(((_LEFT, zero), (_RIGHT, zero)), StrokeKind.ZERO, 0.7)
    yield from _place_title(_("Emotion"), top + 0.2)
    for y in (zero - unit, zero + unit):
        yield Polyline(((_LEFT, y), (_RIGHT, y)), StrokeKind.GRID, 0.6)
    for text, y in (("+1", zero - unit), ("0", zero), ("−1", zero + unit)):
        yield from _centre([((text,), Font(MIN_FONT_SIZE), TextRole.FAINT)], _LEFT - 0.04, y, Align.RIGHT)
    before = {
        c.box.middle: zero - unit * c.step.score.before
        for c in columns
        if not math.isnan(c.step.score.before)
    }
    now = {
        c.box.middle: zero - unit * c.step.score.value for c in columns if not math.isnan(c.step.score.value)
    }
    for points, stroke, width in ((before, StrokeKind.BEFORE, 2.4), (now, StrokeKind.EMOTION, 3.2)):
        if len(points) > 1:
            yield Polyline(interpolate_curve(points), stroke, width)
    for x, y in before.items():
        yield Panel(Box(x - 0.07, y - 0.07, 0.14, 0.14), PanelKind.BEFORE)
    yield from _place_title(_("Dissatisfied"), shares_y + _ROW_HEIGHT / 2, TextRole.WORST)
    numbers = {point.touchpoint: number for number, point in enumerate(content.pain_points, start=1)}
    for column in columns:
        step, x = column.step, column.box.middle
        if x in now:
            yield build_face((x, now[x]), _FACE_SIZE, step.score.value, step.unhappy.value)
        ink = TextRole.WORST if step.unhappy.value >= _NOTABLE_UNHAPPY_SHARE else TextRole.FAINT
        yield from _place_value(
            step.unhappy, 16, Box(column.box.x, shares_y, column.box.width, _ROW_HEIGHT), ink
        )
        here = sorted(numbers[name] for name in step.touchpoints if name in numbers)
        for place, number in enumerate(here):
            yield from _build_badge(number, column.box.x + 0.06, top + 0.19 + place * (_BADGE_SIZE + 0.02))


def _lay_out_counts(columns: Sequence[_Column], y: float) -> Iterator[Shape]:
    """Yield the shapes that show what percentage of customers finish or are lost at each step.

    A band below the rows shows the customers who continue.
    """
    y += 0.03
    has_skips = any(column.step.is_skipped for column in columns)
    rows = [
        ("reached", _("use it"), TextRole.PLAIN, ""),
        ("finished", _("finish"), TextRole.FINISHED, "✓"),
        ("lost", _("are lost"), TextRole.WORST, "✗"),
    ][0 if has_skips else 1 :]
    row_height = (_COUNTS_HEIGHT - _BAND_HEIGHT - 0.06) / len(rows)
    yield from _place_title(_("Of 100"), y + row_height / 2)
    middle = y + len(rows) * row_height + 0.02 + _BAND_HEIGHT / 2
    counts = [100.0, *(column.step.continuing.value for column in columns)]
    xs, heights = [], []
    for column, (arriving, leaving) in zip(columns, itertools.pairwise(counts), strict=True):
        progress = np.linspace(0, 1, 12)
        xs += [*(column.box.x + 0.3 * column.box.width * progress), column.box.right]
        heights += [*(arriving + (leaving - arriving) * (3 * progress**2 - 2 * progress**3)), leaving]
    upper, lower = (
        tuple(
            (float(x), middle + side * _BAND_HEIGHT * float(n) / 200)
            for x, n in zip(xs, heights, strict=True)
        )
        for side in (-1, 1)
    )
    yield Ribbon(upper, lower)
    labels = [
        (label, ink, y + (number + 0.5) * row_height) for number, (_key, label, ink, _sign) in enumerate(rows)
    ]
    for label, ink, its_y in (*labels, (_("continue"), TextRole.ACCENT, middle)):
        yield from _centre([_fit(label, 14, 1.0, ink=ink)], _LEFT - _PAD, its_y, Align.RIGHT)
    for column in columns:
        x, width = column.box.x, column.box.width
        band = Box(x, middle - _BAND_HEIGHT / 2, width, _BAND_HEIGHT)
        # Only the causes of a change are highlighted, not the counts that follow from them.
        yield from _place_value(replace(column.step.continuing, is_changed=False), 16, band, TextRole.ACCENT)
        for number, (key, _label, ink, sign) in enumerate(rows):
            shown, box = getattr(column.step, key), Box(x, y + number * row_height, width, row_height)
            if shown.text != "0" or shown.before_text:
                marked = replace(shown, is_changed=shown.is_changed and bool(sign))
                yield from _place_value(marked, 15 if has_skips else 18, box, ink, sign)
            else:
                yield from _centre(
                    [_fit("0", 14, width, ink=TextRole.FAINT)], box.middle, box.y + box.height / 2
                )


def _lay_out_consequences(content: PersonaMap, bottom: float) -> Iterator[Shape]:
    """Yield the shapes of the slide's last column, which shows word of mouth and customer churn."""
    head = Box(_RIGHT + _GAP, _HEADING_HEIGHT, _LAST_WIDTH, _STAGE_HEIGHT)
    yield Panel(Box(head.x, head.bottom, head.width, bottom - head.bottom), PanelKind.AFTERWARDS)
    yield Panel(head, PanelKind.AFTERWARDS_TITLE)
    title = _fit(_("What follows"), 16, head.width - 0.1, ink=TextRole.ON_DARK, bold=True)
    yield from _centre([title], head.middle, head.y + head.height / 2)
    follows, width = content.consequences, head.width - 2 * _PAD
    items: list[tuple[ShownValue | None, TextRole, str]] = [
        (None, TextRole.STRONG, _("Stories told by these 100")),
        (follows.told_good, TextRole.FINISHED, _("people hear a good story")),
        (follows.told_bad, TextRole.WORST, _("people hear a bad story")),
        (
            None,
            TextRole.STRONG,
            _("Customers lost") if follows.churned is None else _("Customers lost in a year"),
        ),
    ]
    if follows.churned is None:
        items += [
            (content.lost, TextRole.WORST, _("of 100 on the way")),
            (None, TextRole.FAINT, _("Later churn is not simulated")),
        ]
    else:
        items += [
            (follows.churned_for_service, TextRole.WORST, _("over waits or staff")),
            (None, TextRole.FAINT, _("of {n} lost in all segments").format(n=follows.churned.text)),
        ]
    number_height = 0.52
    texts = [
        _fit(text, 14, width, 2, TextRole.PLAIN if shown else ink, bold=ink is TextRole.STRONG)
        for shown, ink, text in items
    ]
    used = measure_stack_height(texts) + 3 * number_height
    gap = (bottom - head.bottom - used) / (len(items) + 2)
    y = head.bottom + gap
    for number, ((shown, ink, _text), text) in enumerate(zip(items, texts, strict=True)):
        if number and ink is TextRole.STRONG:
            yield Polyline(((head.x + 0.15, y), (head.right - 0.15, y)), StrokeKind.LANE, 0.8)
            y += gap
        if shown is not None:
            yield from _place_value(shown, 26, Box(head.x, y, head.width, number_height), ink)
            y += number_height
        yield from stack_texts([text], head.middle, y, align=Align.CENTRE)
        y += measure_stack_height([text]) + gap


def _lay_out_pain_points(content: PersonaMap, y: float) -> Iterator[Shape]:
    """Yield one numbered line for each pain point."""
    yield from _place_title(_("Pain points"), y + _PAIN_HEIGHT / 2, TextRole.WORST)
    left = _LEFT + _BADGE_SIZE + 0.16
    width = SLIDE_WIDTH - _MARGIN - left
    if not content.pain_points:
        text = _("None: hardly anybody is lost, waits too long or is dissatisfied.")
        yield from _centre([_fit(text, 15, width)], _LEFT + 0.06, y + _PAIN_HEIGHT / 2, Align.LEFT)
        return
    size = int(min(_fit(point.sentence, 15, width)[1].size for point in content.pain_points))
    for number, point in enumerate(content.pain_points):
        middle = y + (number + 0.5) * _PAIN_HEIGHT
        yield from _build_badge(number + 1, _LEFT + 0.06, middle)
        yield from _centre([_fit(point.sentence, size, width, ink=TextRole.STRONG)], left, middle, Align.LEFT)
