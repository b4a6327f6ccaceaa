"""Serving and saving the web pages of the ``teach`` and ``explore`` commands."""

from __future__ import annotations

import contextlib
import threading
import webbrowser
from collections.abc import Callable
from pathlib import Path

from journeysim.cli.guard import print_stdout
from journeysim.language import lazy_format, translate_lazy
from journeysim.pages.server import DEFAULT_PORT, PageServer
from journeysim.utils.files import write_atomically


def bind_server(create_server: Callable[[int], PageServer]) -> PageServer:
    """Create a server on the default port, or on any free port if the default port is taken."""
    try:
        return create_server(DEFAULT_PORT)
    except OSError:
        return create_server(0)


def serve_in_browser(server: PageServer) -> None:
    """Open the server's page in the browser, and answer requests until the user presses Ctrl-C."""
    opened = lazy_format("Opening the page in your browser: {}\nPress Ctrl-C here to stop.", server.address)
    with contextlib.suppress(KeyboardInterrupt), server:
        print_stdout(translate_lazy(opened))
        # With some browsers the call blocks until they close, and the server must respond meanwhile.
        threading.Thread(target=webbrowser.open, args=(server.address,), daemon=True).start()
        server.serve_forever()


def save_page(file: Path, html: str) -> None:
    """Write a self-contained web page, and print its size."""
    write_atomically(file, html.encode())
    print_stdout(translate_lazy(lazy_format("{}: {:.1f} MB; works offline", file, file.stat().st_size / 1e6)))
