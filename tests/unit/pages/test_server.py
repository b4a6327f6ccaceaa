"""The server of the trainer's page answers only requests from that page."""

from __future__ import annotations

import http.client
import socket
import threading
from collections.abc import Iterator

import pytest

from journeysim.pages.server import PageServer


@pytest.fixture(scope="module")
def server() -> Iterator[PageServer]:
    with PageServer("<p>page</p>") as serving:
        threading.Thread(target=serving.serve_forever, daemon=True).start()
        yield serving
        serving.shutdown()


def answer(server: PageServer, target: str, method: str = "GET", **headers: str) -> tuple[int, bytes]:
    connection = http.client.HTTPConnection("127.0.0.1", server.server_port, timeout=10)
    named = {name.replace("_", "-"): value for name, value in headers.items()}
    connection.request(method, target, headers=named)
    response = connection.getresponse()
    return response.status, response.read()


def test_root_serves_the_page(server) -> None:
    assert answer(server, "/") == (200, b"<p>page</p>")


@pytest.mark.parametrize("target", ["/page.js", "/../../etc/passwd", "/?x=1", "/day?explorer=en1&at=0,5,1"])
def test_other_paths_return_404(server, target: str) -> None:
    assert answer(server, target) == (404, b"")


def test_foreign_hosts_and_origins_are_rejected(server) -> None:
    port = server.server_port
    assert answer(server, "/", Host="evil.example")[0] == 403
    assert answer(server, "/", Host=f"evil.example:{port}")[0] == 403
    assert answer(server, "/", Origin="http://evil.example")[0] == 403
    assert answer(server, "/", Sec_Fetch_Site="cross-site")[0] == 403
    assert answer(server, "/", Origin=f"http://127.0.0.1:{port}", Sec_Fetch_Site="same-origin")[0] == 200
    assert answer(server, "/", Host=f"localhost:{port}")[0] == 200
    assert answer(server, "/", "POST")[0] == 501


def test_server_survives_malformed_requests(server) -> None:
    for noise in (b"\x00\xff\r\n\r\n", b"GET\r\n\r\n", b"GET / HTTP/9.9\r\n\r\n", b"G" * 70_000):
        with socket.create_connection(("127.0.0.1", server.server_port), timeout=10) as connection:
            connection.sendall(noise)
            connection.shutdown(socket.SHUT_WR)
            connection.recv(1000)
    assert answer(server, "/")[0] == 200


def test_rejection_gives_the_correct_address(server) -> None:
    status, text = answer(server, "/", Sec_Fetch_Site="cross-site")
    english, chinese = text.decode().splitlines()
    assert status == 403
    assert f"Type {server.address} into" in english
    assert f"输入 {server.address}" in chinese


def test_server_starts_without_a_dns_query(monkeypatch) -> None:
    monkeypatch.setattr(socket, "getfqdn", lambda *_: pytest.fail("the host's name was looked up"))
    with PageServer("page") as started:
        assert started.address == f"http://127.0.0.1:{started.socket.getsockname()[1]}/"
