"""The offline what-if page stores a simulated result for every position of its sliders."""

from __future__ import annotations

import base64
import json
import re
import zlib

import pytest
from tests.support.pages.explore_page import create_explorer

from journeysim.errors import InputError
from journeysim.explore import offline
from journeysim.explore.offline import build_offline_page, list_settings, select_offline_sliders


def make_slider(name, today, values, kind="other"):
    return {"name": name, "kind": kind, "today": today, "values": list(values)}


def unpack(html):
    pack = re.search(r'"pack":"([^"]+)"', html)[1]
    return json.loads(zlib.decompress(base64.b64decode(pack)))


def test_first_slider_is_combined_with_one_other_slider_at_a_time():
    sliders = [make_slider("a", 2, [1, 2]), make_slider("b", 0, [0, 5]), make_slider("c", 0, [-1, 0])]
    assert list_settings(sliders) == [{}, {"b": 5}, {"c": -1}, {"a": 1}, {"a": 1, "b": 5}, {"a": 1, "c": -1}]


def test_long_sliders_keep_every_second_stop_including_today():
    main, visits = make_slider("a", 7, range(1, 15)), make_slider("visits", 0, range(-25, 55, 5))
    kept_main, kept_visits = select_offline_sliders([main, visits])
    assert kept_main == main
    assert kept_visits["values"] == [-20, -10, 0, 10, 20, 30, 40, 50]


def test_least_busy_staff_groups_are_dropped_from_a_large_map():
    staff = [make_slider(f"staff.{number}", 3, range(1, 6), "staff") for number in range(40)]
    wait = make_slider("extra_wait", 0, range(0, 25, 5))
    selected = select_offline_sliders([*staff, wait])
    assert selected == [*staff[:12], wait]
    assert len(list_settings(selected)) == 5 * (1 + 12 * 4)


def test_a_large_map_keeps_its_longest_delay():
    staff = [make_slider(f"staff.{number}", 3, range(1, 6), "staff") for number in range(40)]
    delays = [make_slider(f"delay.{number}", 3, range(1, 6), "delay") for number in range(3)]
    assert select_offline_sliders([*staff, *delays]) == [*staff[:12], delays[0]]


@pytest.fixture(scope="module")
def explorer(tmp_path_factory):
    """Yield an explorer that offers only two sliders, so that its offline page has 8 settings."""
    with create_explorer(tmp_path_factory.mktemp("offline")) as created:
        header = created.describe()
        first, *_, last = header["sliders"]
        sliders = [first, last | {"values": last["values"][:2]}]
        created.describe = lambda: {**header, "sliders": sliders}
        yield created


@pytest.mark.slow
def test_stored_results_are_the_final_results(explorer):
    reported = []
    stored = unpack(build_offline_page(explorer, "en", lambda *counts: reported.append(counts)))
    assert reported == [(done, 8) for done in range(8)]
    for snapshot, town in zip(stored["snapshots"], stored["towns"], strict=True):
        snapshot["what_if"]["market"]["town"] = town
        expected = json.loads(json.dumps(explorer.evaluate(snapshot["values"]).to_dict()))
        assert snapshot == {**expected, "today": None}


@pytest.mark.slow
def test_town_shrinks_until_the_page_is_small_enough(explorer, monkeypatch):
    full = build_offline_page(explorer, "en")
    monkeypatch.setattr(offline, "MAX_OFFLINE_BYTES", len(full.encode()))
    small = build_offline_page(explorer, "en")
    assert len(small.encode()) < len(full.encode())
    before, after = unpack(full), unpack(small)
    assert after["snapshots"] == before["snapshots"]
    people = after["towns"][0]["people"]
    assert people == before["towns"][0]["people"] // 2
    assert max(max(story[:2]) for month in after["towns"][0]["stories"] for story in month) < people


@pytest.mark.slow
def test_impossible_setting_is_stored_with_its_message(explorer, monkeypatch):
    evaluate = explorer.evaluate

    def refuse_one(values, option):
        if values == {"extra_wait": 5}:
            raise InputError.at("map.yaml", "this key requires a market")
        return evaluate(values, option=option)

    monkeypatch.setattr(explorer, "evaluate", refuse_one)
    stored = unpack(build_offline_page(explorer, "en"))
    assert len(stored["snapshots"]) == 7
    assert [failure["values"] for failure in stored["failures"]] == [{"extra_wait": 5}]
