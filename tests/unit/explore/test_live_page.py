"""The server streams the results of valid slider values to the what-if page, and refuses everything else."""

from __future__ import annotations

import http.client
import json
import threading

import pytest
from tests.support.local_cluster import wait_until
from tests.support.pages.explore_page import TINY_MAP, create_explorer, serve

from journeysim.errors import InputError
from journeysim.explore import Explorer
from journeysim.explore.live import LivePage
from journeysim.explore.replications import ReplicationStore
from journeysim.explore.workers import Cancelled
from journeysim.pages.server import InvalidQueryError, PageServer


@pytest.fixture(scope="module")
def explorer(tmp_path_factory):
    with create_explorer(tmp_path_factory.mktemp("live")) as created:
        yield created


@pytest.fixture(scope="module")
def server(explorer):
    with serve(explorer) as serving:
        yield serving


def get(server, target, **headers):
    connection = http.client.HTTPConnection("127.0.0.1", server.server_port, timeout=120)
    connection.request("GET", target, headers={name.replace("_", "-"): v for name, v in headers.items()})
    response = connection.getresponse()
    return response.status, response.read()


def test_server_listens_on_loopback_only(server):
    assert server.socket.getsockname()[0] == "127.0.0.1"


def test_page_is_served_at_the_root_and_at_its_own_path(server):
    status, page = get(server, "/")
    assert status == 200
    assert b"Corner branch" in page
    assert get(server, "/explore") == (200, page)
    assert [get(server, path)[0] for path in ("/complete", "/explore/", "/explore?x=1")] == [404] * 3


@pytest.mark.parametrize("target", ["/", "/explore", "/explore/results?visits=10"])
@pytest.mark.parametrize(
    "headers",
    [{"Host": "other.example"}, {"Origin": "http://other.example"}, {"Sec_Fetch_Site": "cross-site"}],
)
def test_requests_from_other_sites_are_refused(server, target, headers):
    assert get(server, target, **headers)[0] == 403


@pytest.mark.parametrize(
    "query",
    [
        "staff.tellers=0", "staff.tellers=99", "visits=7", "visits=55", "extra_wait=-5", "visits=10.0",
        "visits=1e1", "visits=010", "visits=%2B10", "visits=%EF%BC%95", "visits=10%0A", "visits=", "visits",
        "visits=10&visits=20", "staff.nobody=1", "arrivals.volume_factor=2", "model=reviews", "model=",
        "%FF=1",
        "model=none&model=none", "model=none&visits=7", f"visits={'9' * 5000}",
    ],
    ids=lambda query: query[:30],
)  # fmt: skip
def test_anything_but_slider_stops_and_a_model_is_refused(server, explorer, query):
    assert get(server, f"/explore/results?{query}") == (400, b"")
    assert explorer.describe()["model"] == "cascade"


def test_new_request_cancels_the_previous_one(explorer):
    page = LivePage(lambda: explorer, "en")
    stale, current = page.stream_results("visits=10"), page.stream_results("visits=20")
    assert list(stale) == []
    with pytest.raises(InvalidQueryError):
        page.stream_results("visits=21")
    assert json.loads(next(current))["values"] == {"visits": 20}, "a refused request cancels nothing"


def test_failed_simulation_is_explained_in_both_languages(explorer, monkeypatch):
    def fail(_values, **_option):
        raise InputError.at("map.yaml", "this key requires a market")
        yield

    monkeypatch.setattr(explorer, "stream", fail)
    (line,) = LivePage(lambda: explorer, "en").stream_results("")
    messages = json.loads(line)["error"]
    assert messages["en"] == "map.yaml: this key requires a market"
    assert messages["zh"] == "map.yaml: 只在有 market 时使用"


def test_unexpected_failure_is_reported_on_the_page_and_in_the_terminal(explorer, monkeypatch, capsys):
    def fail(_values, **_option):
        raise ZeroDivisionError
        yield

    monkeypatch.setattr(explorer, "stream", fail)
    (line,) = LivePage(lambda: explorer, "en").stream_results("")
    messages = json.loads(line)["error"]
    assert messages["en"].startswith("The simulation failed unexpectedly.")
    assert messages["zh"].startswith("模拟意外出错")
    assert "ZeroDivisionError" in capsys.readouterr().err


@pytest.mark.slow
def test_what_if_is_cancelled_when_the_browser_disconnects(tmp_path, monkeypatch):
    disconnected, has_begun, finished = threading.Event(), threading.Event(), threading.Event()
    measure, checkpoints = ReplicationStore.measure, []

    def measure_all_but_the_last(store, checkpoint, **arguments):
        checkpoints.append(checkpoint)
        has_begun.set()
        (finished if len(checkpoints) == 6 else disconnected).wait(120)
        return measure(store, checkpoint, **arguments)

    def is_cancelled():
        try:
            checkpoints[0]()
        except Cancelled:
            return True
        return False

    monkeypatch.setattr(ReplicationStore, "measure", measure_all_but_the_last)
    file = tmp_path / "map.yaml"
    file.write_text(TINY_MAP, encoding="utf-8")
    scenario = {"scenario": "Tiny", "journey": str(file), "market": {"customers": 380, "warm_up_months": 1}}
    with Explorer(scenario, replications=6, jobs=1) as explorer, serve(explorer) as server:
        explorer.warm_up()
        connection = http.client.HTTPConnection("127.0.0.1", server.server_port, timeout=60)
        connection.request("GET", "/explore/results?visits=10")
        with connection.getresponse() as response:
            assert not json.loads(response.readline())["final"]
            assert has_begun.wait(60)
            assert not is_cancelled()
        disconnected.set()
        wait_until(is_cancelled, seconds=60)
        finished.set()


def test_linked_page_loads_nothing_until_it_is_requested(tmp_path):
    def create():
        return create_explorer(tmp_path, TINY_MAP.replace("count: 2", "count: two"))

    with PageServer("<p>lesson</p>", what_if=LivePage(create, "en")) as server:
        assert list(tmp_path.iterdir()) == []
        connection = http.client.HTTPConnection("127.0.0.1", server.server_port, timeout=60)
        connection.request("GET", "/explore")
        server.handle_request()
        response = connection.getresponse()
        assert response.status == 422
        assert "staff.tellers.count" in response.read().decode()


@pytest.mark.slow
def test_results_are_streamed_from_the_branch_to_the_final_year(server, explorer):
    status, body = get(server, "/explore/results?staff.tellers=1&model=cascade")
    first, *_, last = lines = [json.loads(line) for line in body.splitlines()]
    assert status == 200
    assert first["what_if"]["market"] is None
    assert [line["final"] for line in lines] == [False] * (len(lines) - 1) + [True]
    assert last == json.loads(json.dumps(explorer.evaluate({"staff.tellers": 1}).to_dict()))
