"""Helpers that drive the trainer's page in a browser."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

Open = Callable[..., Any]
"""A function that opens a page, waits until it is ready and collects console output in ``page.said``."""


def ready(page: Any) -> None:
    """Wait until the first lesson has loaded."""
    page.wait_for_function("window.journeysim?.ready")
    page.evaluate("journeysim.ready")


def wait_for_frames(page: Any, count: int = 3) -> None:
    """Wait until the browser has drawn this many more frames, each of which advances a running playback."""
    page.evaluate("async (count) => { while (count--) await new Promise(requestAnimationFrame); }", count)


def piles(page: Any) -> Any:
    """Return the number of customers in each pile, on the left and on the right."""
    return page.evaluate("journeysim.counts()")


def step(page: Any) -> str:
    return str(page.evaluate("journeysim.state.step"))


def go_to(page: Any, wanted: str) -> None:
    """Press Page Down until the lesson reaches the given step."""
    for _ in range(16):
        if step(page) == wanted:
            return
        page.keyboard.press("PageDown")
    raise AssertionError(f"no step {wanted}")


_RECORD_TEXTS = """() => {
    const { prototype } = CanvasRenderingContext2D, { clearRect, fillText } = prototype;
    prototype.clearRect = function (...box) { this.canvas.texts = []; clearRect.apply(this, box); };
    prototype.fillText = function (text, x, y) {
        const box = this.measureText(text);
        if (`${text}`) this.canvas.texts?.push({
            text: `${text}`, left: x - box.actualBoundingBoxLeft, right: x + box.actualBoundingBoxRight,
            top: y - box.actualBoundingBoxAscent, bottom: y + box.actualBoundingBoxDescent,
        });
        fillText.call(this, text, x, y);
    };
}"""


def record_drawn_texts(page: Any) -> None:
    """Start recording the texts that the page draws on its canvases; see `read_drawn_texts`."""
    page.evaluate(_RECORD_TEXTS)


def read_drawn_texts(page: Any) -> list[list[dict[str, Any]]]:
    """Return the texts of the next frame, with their bounding boxes, for the left and the right panel."""
    wait_for_frames(page, 2)
    return list(
        page.evaluate("[...document.querySelectorAll('section canvas')].map((one) => one.texts ?? [])")
    )
