"""Serves the page on this machine alone.

It answers GET of the page, to nobody but whoever opens it here: a name that leads here from elsewhere, and a
page of another origin, are refused.
"""

from __future__ import annotations

import json
import os
import sys
import threading
from collections.abc import Mapping
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import MappingProxyType
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from journeysim.demo.lunch import LunchGame
from journeysim.language import LANGUAGES, lazy_format, render_message

LOOPBACK = "127.0.0.1"
DEFAULT_PORT = 8765
"""Where the page is, unless something else is there already: a reload finds it again."""

_TIMEOUT_S = 10
_HEADERS = {
    "Cache-Control": "no-store",
    "Content-Security-Policy": "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; "
    "img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
    "Cross-Origin-Resource-Policy": "same-origin",
    "Referrer-Policy": "no-referrer",
    "X-Content-Type-Options": "nosniff",
}


class PageServer(ThreadingHTTPServer):
    """A page on the loopback interface.

    Parameters
    ----------
    page : the whole HTML file.
    port : where to listen; 0 takes any free one.
    lunch_games : games whose years the page may ask for, by the key of their lesson.
    """

    daemon_threads = True
    allow_reuse_address = os.name != "nt"  # there two servers would listen at one port
    request_queue_size = 32

    def __init__(
        self, page: str, port: int = 0, lunch_games: Mapping[str, LunchGame] = MappingProxyType({})
    ) -> None:
        self.page = page.encode()
        self.lunch_games = lunch_games
        self.is_complete = threading.Event()
        super().__init__((LOOPBACK, port), _PageRequestHandler)

    def set_complete_page(self, page: str) -> None:
        """Give the whole page to one that was opened with its first lesson, and to whoever opens it now."""
        self.page = page.encode()
        self.is_complete.set()

    @property
    def address(self) -> str:
        """Address of the page."""
        return f"http://{LOOPBACK}:{self.server_port}/"

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Leave it unsaid that a browser hung up; anything else is a fault of ours."""
        if not isinstance(sys.exception(), OSError):
            super().handle_error(request, client_address)


class _PageRequestHandler(BaseHTTPRequestHandler):
    """Answers one connection."""

    server: PageServer
    timeout = _TIMEOUT_S
    server_version, sys_version = "journeysim", ""

    def do_GET(self) -> None:
        """Answer with the page, or with the year of a plan."""
        if not self._is_same_origin():
            self._respond(HTTPStatus.FORBIDDEN, self._explain_refusal().encode(), "text/plain; charset=utf-8")
        elif self.path == "/":
            self._respond(HTTPStatus.OK, self.server.page, "text/html; charset=utf-8")
        elif self.path == "/complete":
            self.server.is_complete.wait()
            self._respond(HTTPStatus.OK, self.server.page, "text/html; charset=utf-8")
        elif (year := self._handle_year_request()) is not None:
            self._respond(HTTPStatus.OK, json.dumps(year).encode(), "application/json")
        else:
            self._respond(HTTPStatus.NOT_FOUND)

    def _explain_refusal(self) -> str:
        """Say how to open the page, in every language, since the reader's is unknown."""
        sentence = lazy_format(
            "This page opens only on the computer that runs it: type {} into the browser's address bar.",
            self.server.address,
        )
        return "\n".join(render_message(language, sentence) for language in LANGUAGES)

    def _is_same_origin(self) -> bool:
        """Whether a person opened the page here, or the page itself asks."""
        port = self.server.server_port
        hosts = {f"{name}:{port}" for name in (LOOPBACK, "localhost")}
        origins = {None, *(f"http://{host}" for host in hosts)}
        return (
            self.headers.get("Host") in hosts
            and self.headers.get("Origin") in origins
            and self.headers.get("Sec-Fetch-Site") in (None, "none", "same-origin")
        )

    def _handle_year_request(self) -> dict[str, float] | None:
        """What is asked for by ``/year?game=KEY&plan=0310``; None if it is anything else."""
        target = urlsplit(self.path)
        query = dict(parse_qsl(target.query))
        lunch, plan = self.server.lunch_games.get(query.get("game", "")), query.get("plan")
        return lunch.request_year(plan) if target.path == "/year" and lunch and plan in lunch.plans else None

    def _respond(self, status: HTTPStatus, content: bytes = b"", kind: str = "text/plain") -> None:
        self.send_response(status)
        for name, value in {**_HEADERS, "Content-Type": kind, "Content-Length": str(len(content))}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, format: str, *args: Any) -> None:  # noqa: A002 -- the base class's own name
        """Say nothing: the terminal belongs to the trainer."""
