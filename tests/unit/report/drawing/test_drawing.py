"""Content, text wrapping and route layout of the journey drawing."""

from __future__ import annotations

import math

import pytest
from tests.support.branch.days import make_journey, one_queue

from journeysim.answer.finished_run import run
from journeysim.errors import InputError
from journeysim.language import use_language
from journeysim.report import draw_journey
from journeysim.report.drawing import build_drawing_content
from journeysim.report.drawing.blueprint.layout import lay_out_drawing
from journeysim.report.drawing.blueprint.rows import TrackChannel, plan_routing
from journeysim.report.drawing.formats import format_score
from journeysim.report.drawing.planned import RouteKind, compute_planned_flows, group_into_chains
from journeysim.report.drawing.shapes import (
    Font,
    Icon,
    IconKind,
    Panel,
    PanelKind,
    Polyline,
    StrokeKind,
    TextBlock,
    measure_text,
)
from journeysim.report.fonts import describe_missing_fonts
from journeysim.report.sheet import open_figure, wrap_lines
from journeysim.utils.quantities import format_mean_count, format_rough_duration, format_share

NAN = math.nan


def branch():
    """Build a map in which a greeter splits customers between a counter and a machine that fails 20%."""
    service = {"constant": "2 min"}
    data = one_queue()
    data["segments"] = {
        "all": {"share": 0.75, "acceptable_wait": {"constant": "8 min"}},
        "vip": {"share": 0.25, "acceptable_wait": {"constant": "4 min"}},
    }
    data["needs"] = {"any": {"share": 1, "start": "hello"}}
    data["touchpoints"] = {
        "hello": {
            "stage": "In",
            "service_time": service,
            "next": [
                {"to": "counter", "when": {"segment": "vip"}},
                {"to": {"machine": 0.5, "counter": 0.5}},
            ],
        },
        "machine": {"stage": "Do", "service_time": service, "failure_rate": 0.2, "if_failed": "counter"},
        "check": {"stage": "Out", "lane": "back", "service_time": service},
        "counter": {
            "stage": "Do",
            "queue": "line",
            "service_time": service,
            "moment_of_truth": True,
            "if_abandoned": "hello",
            "next": [{"to": "check", "probability": 0.4}, {"to": "leave"}],
        },
    }
    return make_journey(data)


def test_planned_flows_follow_the_routes():
    points, routes = compute_planned_flows(branch())
    ways = {(route.source, route.target): (route.kind, route.share, route.per_hundred) for route in routes}
    # 75% are regular customers, half of them use the machine, and it fails for 20%.
    counter = 100 - 37.5 + 0.2 * 37.5
    assert ways.pop(("counter", "hello"))[0] is RouteKind.OCCASIONAL
    assert {way for way, _, _ in ways.values()} == {RouteKind.DIRECT}
    assert ways["hello", "machine"][1:] == pytest.approx((0.375, 37.5))
    assert ways["hello", "counter"][1:] == pytest.approx((0.625, 62.5))
    assert ways["machine", "counter"][1:] == pytest.approx((0.2, 7.5))
    assert ways["counter", "check"][1:] == pytest.approx((0.4, 0.4 * counter))
    assert len(ways) == 4
    assert points["counter"].per_hundred == pytest.approx(counter)
    assert points["counter"].finish_share == pytest.approx(0.6)
    assert points["machine"].finish_share == pytest.approx(0.8)
    assert points["hello"].start_share == pytest.approx(1)
    # All VIPs (25 in 100 customers) go to the counter, and they accept a shorter wait.
    assert points["counter"].acceptable_min == pytest.approx((25 * 4 + (counter - 25) * 8) / counter)


def test_follow_up_contact_counts_within_its_case():
    data = one_queue()
    data["touchpoints"]["counter"]["next"] = [
        {"to": "call", "after": "2 days", "probability": 0.5},
        {"to": "leave"},
    ]
    data["touchpoints"]["call"] = {"stage": "T", "service_time": {"constant": "1 min"}}
    points, (later,) = compute_planned_flows(make_journey(data))
    assert (later.kind, later.share) == (RouteKind.LATER, pytest.approx(0.5))
    assert points["counter"].per_hundred == pytest.approx(100)
    assert points["call"].per_hundred == pytest.approx(50)
    assert points["counter"].finish_share == pytest.approx(0.5)


def test_overflow_staff_are_labelled_with_their_threshold():
    data = one_queue(staff__advisers={"count": 1, "serves": [{"line": {"from_length": 6}}]})
    (card,) = build_drawing_content(make_journey(data), None).cards
    assert [group.name for group in card.groups] == ["tellers", "advisers, if 6+ waiting"]


def test_touchpoints_are_grouped_by_stage_in_map_order():
    content = build_drawing_content(branch(), None)
    assert [card.name for card in content.cards] == ["hello", "machine", "counter", "check"]
    assert content.stages == ("In", "Do", "Out")
    assert [card.stage for card in content.cards] == [0, 1, 1, 2]


def test_routes_are_assigned_to_channels():
    content = build_drawing_content(branch(), None)
    ways = plan_routing(content.cards, content.routes)
    assert {(route.source, route.target) for route in ways.straight} == {
        ("hello", "machine"),
        ("machine", "counter"),
    }
    channels = {
        (route.source, route.target): bus.channel for bus, routes in ways.buses.items() for route in routes
    }
    assert channels == {
        ("hello", "counter"): TrackChannel.OVER,
        ("counter", "hello"): TrackChannel.OVER,
        ("counter", "check"): TrackChannel.BETWEEN,
    }
    picture = lay_out_drawing(content)
    strokes = [shape.stroke for shape in picture.shapes if isinstance(shape, Polyline)]
    assert StrokeKind.OCCASIONAL in strokes
    assert StrokeKind.VISIBILITY in strokes


def test_routes_into_one_touchpoint_do_not_cross():
    data = one_queue()
    service = {"stage": "T", "service_time": {"constant": "1 min"}}
    data["touchpoints"] = {
        "counter": {**service, "next": [{"to": {"b": 0.3, "d": 0.7}}]},
        "b": {**service, "next": [{"to": {"c": 0.5, "d": 0.5}}]},
        "c": {**service, "next": [{"to": "e"}]},
        "d": service,
        "e": service,
    }
    content = build_drawing_content(make_journey(data), None)
    shapes = lay_out_drawing(content).shapes
    long = [
        shape
        for shape in shapes
        if isinstance(shape, Polyline) and shape.stroke is StrokeKind.ROUTE and len(shape.points) == 4
    ]
    into_d = sorted(long, key=lambda shape: shape.points[0][0])[:2]
    (first, second) = (shape.points for shape in into_d)
    # The nearer route uses the lower track and arrives to the left of the other.
    assert second[1][1] > first[1][1]
    assert second[3][0] < first[3][0]


def test_line_of_visibility_separates_the_lanes():
    shapes = lay_out_drawing(build_drawing_content(branch(), None)).shapes
    (line,) = [
        shape for shape in shapes if isinstance(shape, Polyline) and shape.stroke is StrokeKind.VISIBILITY
    ]
    front = [panel for panel in shapes if isinstance(panel, Panel) and panel.surface is PanelKind.TOUCHPOINT]
    back = [
        panel for panel in shapes if isinstance(panel, Panel) and panel.surface is PanelKind.BACK_TOUCHPOINT
    ]
    assert [len(front), len(back)] == [3, 1]
    assert max(panel.box.bottom for panel in front) < line.points[0][1] < min(panel.box.y for panel in back)
    assert [panel.is_highlighted for panel in front] == [False, False, True]


@pytest.mark.slow
def test_cards_have_the_runs_figures_and_the_worst_point_is_flagged():
    journey = branch()
    done = run(journey, replications=3, jobs=1, steps=False)
    content = build_drawing_content(journey, done, golden=["counter"])
    results = done.options[0].by("touchpoint")
    counter = next(card for card in content.cards if card.name == "counter")
    assert counter.simulated is not None
    visits = done.options[0].metrics["visits_per_day"].mean
    estimates = results["counter"]
    assert counter.simulated.per_hundred == pytest.approx(100 * estimates["visits_per_day"].mean / visits)
    assert counter.simulated.wait_p90_min == estimates["wait_p90_min"].mean
    shapes = lay_out_drawing(content).shapes
    signs = [shape.sign for shape in shapes if isinstance(shape, Icon)]
    # Each icon is on the touchpoint and above the curve; the golden point is also in the legend.
    assert (signs.count(IconKind.GOLDEN), signs.count(IconKind.WORST)) == (3, 2)


def test_curve_breaks_between_unconnected_touchpoints():
    _, routes = compute_planned_flows(branch())
    assert group_into_chains(["hello", "machine", "counter", "check"], routes) == [
        ["hello", "machine", "counter", "check"]
    ]
    # The route back after reneging does not count as a connection.
    assert group_into_chains(["machine", "check", "counter", "hello"], routes) == [
        ["machine"],
        ["check"],
        ["counter"],
        ["hello"],
    ]


def test_single_replication_shows_no_intervals():
    journey = branch()
    content = build_drawing_content(journey, run(journey, replications=1, jobs=1, steps=False))
    shapes = lay_out_drawing(content).shapes
    words = [line for shape in shapes if isinstance(shape, TextBlock) for line in shape.lines]
    assert not [line for line in words if "±" in line or "nan" in line]


def test_run_of_another_map_and_unknown_option_are_rejected():
    journey = branch()
    done = run(journey, replications=1, jobs=1, steps=False)
    with pytest.raises(InputError, match=r"a run of this map is required, found hello, .* not in the map"):
        draw_journey(make_journey(one_queue()), done)
    with pytest.raises(InputError, match=r"(?s)kounter.*Todya, hint: it has Today"):
        draw_journey(journey, done, option="Todya", golden=["kounter"])


def test_golden_points_show_without_a_run():
    shapes = lay_out_drawing(build_drawing_content(branch(), None, golden=["machine"])).shapes
    assert [shape.sign for shape in shapes if isinstance(shape, Icon)].count(IconKind.GOLDEN) == 2


def wrap_fixed_width(text, width, most=20):
    """Wrap text as if every character were 0.1 wide."""
    return wrap_lines(text, width, most, lambda line: 0.1 * len(line))


@pytest.mark.parametrize(
    ("text", "lines"),
    [
        ("one two three", ("one two", "three")),
        ("self-service", ("self-", "service")),
        ("abcdefghijklmnop", ("abcdefgh", "ijklmnop")),
        ("城区网点理财经理，洽谈", ("城区网点理财经", "理，洽谈")),
        ("城区网点理财经（洽谈）", ("城区网点理财经", "（洽谈）")),
        ('"城区网点理财员", a', ('"城区网点理财', '员", a')),
        ("现金和对公业务窗口", ("现金和对公业务", "窗口")),
        ("a\tb\u200b\nc", ("a b c",)),
        ("", ()),
        ("  ", ()),
    ],
)
def test_lines_wrap_at_natural_breaks(text, lines):
    assert wrap_fixed_width(text, 0.8) == lines


def test_default_option_name_is_translated():
    done = run(branch(), replications=1, jobs=1, steps=False, progress=None)
    with use_language("zh"):
        assert build_drawing_content(branch(), done).caption.startswith("现在：")


def test_overflowing_text_ends_in_an_ellipsis():
    assert wrap_fixed_width("one two three four", 0.5, 2) == ("one", "two…")
    assert wrap_fixed_width("abcdefghij", 0.5, 1) == ("abcd…",)


@pytest.mark.parametrize(
    ("written", "text"),
    [
        (format_rough_duration(NAN), "–"), (format_rough_duration(0), "0 min"),
        (format_rough_duration(0.5), "30 s"),
        (format_rough_duration(0.9999), "1.0 min"), (format_rough_duration(9.96), "10 min"),
        (format_rough_duration(150), "2.5 h"), (format_rough_duration(4320), "3.0 days"),
        (format_mean_count(0.01), "<0.1"), (format_mean_count(9.94), "9.9"),
        (format_mean_count(52.4), "52"), (format_share(0.004), "<1%"), (format_share(0.625), "62%"),
        (format_share(NAN), ""), (format_score(-0.125), "−0.12"), (format_score(0.3), "+0.30"),
        (format_score(-0.001), "0.00"),
    ],
)  # fmt: skip
def test_numbers_are_formatted_compactly(written, text):
    assert written == text


def test_missing_fonts_are_reported_and_dollars_are_literal(monkeypatch):
    monkeypatch.setattr("journeysim.report.fonts._FONTS", ("DejaVu Sans",))
    monkeypatch.setattr("journeysim.report.fonts._FONT_FILES", ("no such font",))
    assert describe_missing_fonts("$a_b$ Ünï — Приём") == ""
    assert "fonts-noto-cjk" in describe_missing_fonts("counter 柜台")
    assert "ก" in describe_missing_fonts("ก")
    monkeypatch.setattr("journeysim.report.fonts._FONTS", ("DejaVu Sans", "Noto Sans Thai"))
    monkeypatch.setattr("journeysim.report.fonts._list_known_families", lambda: ["DejaVu Sans"])
    advice = describe_missing_fonts("สาขา Bangkok")
    assert "install Noto Sans Thai" in advice
    assert "cjk" not in advice
    monkeypatch.undo()
    monkeypatch.setattr("journeysim.report.fonts._FONTS", ("DejaVu Sans",))
    journey = branch()
    named = journey.patched({"touchpoints.hello.stage": "柜台"})
    with pytest.warns(UserWarning, match="fonts-noto-cjk"):
        draw_journey(named)


def test_figures_do_not_repeat_the_missing_font_warning(recwarn):
    with open_figure("ก", 1):
        pass
    assert not recwarn.list


def test_text_width_depends_on_text_and_font():
    assert (
        measure_text("counter", Font(9))
        < measure_text("counter", Font(9, bold=True))
        < measure_text("counter", Font(12))
    )
    assert measure_text("", Font(9)) == 0
