"""Parts of a drawing: shapes with positions, and text broken into lines of a given width.

All measures are inches from the top left corner; colours are the painter's.
"""

from __future__ import annotations

import warnings
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from enum import StrEnum
from functools import lru_cache
from itertools import pairwise

from matplotlib.font_manager import FontProperties
from matplotlib.textpath import text_to_path

from journeysim.report.sheet import list_font_families, wrap_lines


@dataclass(frozen=True)
class Box:
    """A rectangle; ``x`` and ``y`` are its left and upper edge, ``y`` runs downwards."""

    x: float
    y: float
    width: float
    height: float

    @property
    def right(self) -> float:
        """Right edge."""
        return self.x + self.width

    @property
    def bottom(self) -> float:
        """Lower edge."""
        return self.y + self.height

    @property
    def middle(self) -> float:
        """Horizontal middle."""
        return self.x + self.width / 2


class TextRole(StrEnum):
    """Roles of texts, which decide their colour."""

    STRONG = "strong"
    PLAIN = "plain"
    FAINT = "faint"
    ON_DARK = "on dark"
    WORST = "worst"
    GOLDEN = "golden"


class Align(StrEnum):
    """Where the lines of a text begin or end."""

    LEFT = "left"
    CENTRE = "center"
    RIGHT = "right"


@dataclass(frozen=True)
class Font:
    """Size in points, and whether it is bold."""

    size: float
    bold: bool = False


@dataclass(frozen=True)
class TextBlock:
    """Lines of text that fill ``box``, as measured; one that is ``has_background`` has paper behind it."""

    lines: tuple[str, ...]
    box: Box
    font: Font
    ink: TextRole
    align: Align
    has_background: bool = False


class PanelKind(StrEnum):
    """Kinds of areas."""

    BAND = "band"
    STAGE = "stage"
    TOUCHPOINT = "touchpoint"
    BACK_TOUCHPOINT = "back touchpoint"
    QUEUE = "queue"
    PLANNED = "planned"
    SIMULATED = "simulated"
    TAIL = "tail"
    """What lies between the mean and the 90th percentile."""


@dataclass(frozen=True)
class Panel:
    """An area in the tone of its stage; one that stands out has a heavy border."""

    box: Box
    surface: PanelKind
    stage: int = 0
    is_highlighted: bool = False


class StrokeKind(StrEnum):
    """Kinds of lines."""

    ROUTE = "route"
    LATER = "later"
    OCCASIONAL = "at times"
    VISIBILITY = "visibility"
    LANE = "lane"
    GRID = "grid"
    ZERO = "zero"
    EMOTION = "emotion"
    LOST = "lost"
    LEADER = "leader"


@dataclass(frozen=True)
class Polyline:
    """A line through at least two points (x, y); its width is in points."""

    points: tuple[tuple[float, float], ...]
    stroke: StrokeKind
    width: float
    has_arrow: bool = False


@dataclass(frozen=True)
class Ribbon:
    """The band between two curves over the same places: (x, upper y) and (x, lower y)."""

    upper: tuple[tuple[float, float], ...]
    lower: tuple[tuple[float, float], ...]


class IconKind(StrEnum):
    """Kinds of small signs."""

    FACE = "face"
    LOST_FACE = "lost face"
    MOMENT_OF_TRUTH = "moment of truth"
    PERSON = "person"
    MACHINE = "machine"
    WORST = "worst"
    GOLDEN = "golden"


@dataclass(frozen=True)
class Icon:
    """A small sign that fills a square; faces have a mood, -1..1."""

    box: Box
    sign: IconKind
    mood: float = 0.0


Shape = TextBlock | Panel | Polyline | Ribbon | Icon


def get_shape_top(shape: Shape) -> float:
    """Where a shape begins; only curves may reach above that."""
    if isinstance(shape, Polyline):
        return shape.points[0][1]
    return shape.upper[0][1] if isinstance(shape, Ribbon) else shape.box.y


@dataclass(frozen=True)
class Drawing:
    """A whole drawing: its size in inches, and its shapes in the order in which they are painted.

    ``breaks`` are the heights between its rows; the drawing itself begins at ``top``.
    """

    width: float
    height: float
    shapes: tuple[Shape, ...]
    breaks: tuple[float, ...] = ()
    top: float = 0.0

    def split_into_sheets(self) -> tuple[Drawing, ...]:
        """The drawing in parts that can be printed, one for each row."""
        ends = (self.top, *self.breaks, self.top + self.height)
        return tuple(
            Drawing(
                self.width,
                bottom - top,
                tuple(shape for shape in self.shapes if top <= get_shape_top(shape) < bottom),
                top=top,
            )
            for top, bottom in pairwise(ends)
        )


POINTS_PER_INCH = 72
LINE_HEIGHT = 1.32
"""Times the size of the font: what DejaVu and Noto need from ascenders to descenders, with a little air."""


StyledLines = tuple[tuple[str, ...], Font, TextRole]

_REFERENCE_FONT_SIZE = 100.0
_WIDTH_SAFETY_FACTOR = 1.05
"""Screens with large pixels draw letters up to this much wider, to keep them sharp."""


def measure_text(text: str, font: Font) -> float:
    """Width of a line in the fonts of the common style, inches."""
    return (
        _measure_at_reference_size(text, font.bold) * font.size / _REFERENCE_FONT_SIZE / POINTS_PER_INCH
        if text
        else 0.0
    )


@lru_cache(maxsize=20_000)
def _measure_at_reference_size(text: str, bold: bool) -> float:
    with warnings.catch_warnings():
        # `describe_missing_fonts` says once what has no glyph, and what to install.
        warnings.filterwarnings("ignore", "Glyph")
        weight = "bold" if bold else "normal"
        properties = FontProperties(family=list_font_families(), weight=weight, size=_REFERENCE_FONT_SIZE)
        width, _, _ = text_to_path.get_text_width_height_descent(text, properties, ismath=False)
    return float(width) * _WIDTH_SAFETY_FACTOR


def wrap_to_width(text: str, font: Font, width: float, max_lines: int = 20) -> tuple[str, ...]:
    """Break a text into lines of at most ``width`` inches; past ``max_lines`` lines it ends in an ellipsis."""
    return wrap_lines(text, width, max_lines, lambda line: measure_text(line, font))


def measure_widest_line(lines: Sequence[str], font: Font) -> float:
    """Width of the widest line, inches."""
    return max((measure_text(line, font) for line in lines), default=0.0)


def place_text(
    lines: Sequence[str],
    font: Font,
    x: float,
    y: float,
    *,
    align: Align = Align.LEFT,
    ink: TextRole = TextRole.PLAIN,
    has_background: bool = False,
) -> TextBlock:
    """Place lines below ``y``, beginning, centred on or ending at ``x``."""
    width = measure_widest_line(lines, font)
    left = x - width * {Align.LEFT: 0.0, Align.CENTRE: 0.5, Align.RIGHT: 1.0}[align]
    box = Box(left, y, width, len(lines) * compute_line_height(font))
    return TextBlock(tuple(lines), box, font, ink, align, has_background)


def stack_texts(
    parts: Iterable[StyledLines], x: float, y: float, *, gap: float = 0.0, align: Align = Align.LEFT
) -> list[TextBlock]:
    """Place texts below one another, with a ``gap`` between them; nothing for those without lines."""
    texts: list[TextBlock] = []
    for lines, font, ink in parts:
        if lines:
            texts.append(place_text(lines, font, x, y, align=align, ink=ink))
            y = texts[-1].box.bottom + gap
    return texts


def measure_stack_height(parts: Iterable[StyledLines]) -> float:
    """Height of texts below one another, inches."""
    return sum(len(lines) * compute_line_height(font) for lines, font, _ in parts)


def compute_line_height(font: Font) -> float:
    """Height of a line of text, inches."""
    return font.size * LINE_HEIGHT / POINTS_PER_INCH
