"""Helpers that drive the trainer's page in a browser."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

Open = Callable[..., Any]
"""A function that opens a page, waits until it is ready and collects console output in ``page.said``."""

_MAKE_TRANSPARENT = """() => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync("@media screen { body { opacity: 0; } }");
    document.adoptedStyleSheets.push(sheet);
}"""

# A frame that the previous frame requests is held back. Other frames respond to input, and are drawn at once.
_LIMIT_FRAME_RATE = """() => {
    if (!journeysim.lessons) return; // an animation's page cancels frames by their ids
    const request = requestAnimationFrame, held = [];
    let isDrawing = false;
    window.requestAnimationFrame = (draw) => isDrawing ? held.push(draw) : request((now) => {
        isDrawing = true;
        try { draw(now); } finally { isDrawing = false; }
    });
    window.releaseFrames = () => held.splice(0).forEach((draw) => requestAnimationFrame(draw));
    for (const type of ["keydown", "pointerdown", "pointermove"]) addEventListener(type, releaseFrames, true);
    setInterval(releaseFrames, 250);
}"""

_WAIT_FOR_FRAMES = """async (count) => {
    while (count--) {
        window.releaseFrames?.();
        await new Promise(requestAnimationFrame);
    }
}"""


def ready(page: Any) -> None:
    """Wait until the first lesson has loaded, and make the page cheap to display without a GPU.

    The page is laid out, drawn and printed as usual, but a screenshot is blank. A lesson draws four frames a
    second, as well as one after each input and those of `wait_for_frames`.
    """
    page.evaluate(_MAKE_TRANSPARENT)
    page.wait_for_function("window.journeysim?.ready")
    page.evaluate(_LIMIT_FRAME_RATE)
    page.evaluate("journeysim.ready")


def wait_for_frames(page: Any, count: int = 3) -> None:
    """Wait until the browser has drawn this many more frames, each of which advances a running playback."""
    page.evaluate(_WAIT_FOR_FRAMES, count)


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
