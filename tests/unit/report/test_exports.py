"""Exported files can be read by third-party tools."""

from __future__ import annotations

import csv
import json
import locale
import re
import xml.etree.ElementTree as ET
from collections import Counter
from datetime import UTC, date, datetime
from itertools import groupby
from textwrap import indent

import polars as pl
import pytest
from tests.support.commands import journeysim
from tests.support.small_branch import SMALL_MAP, small_scenario

from journeysim.answer.finished_run import Run, open_run, run
from journeysim.calibration import read_own_steps
from journeysim.errors import InputError, JourneySimError
from journeysim.report import export
from journeysim.scenario.loading.scenario_loader import parse_scenario

# This map has Chinese names, characters special to XML, CSV and Mermaid, and multi-visit cases.
MAP = """\
journey: "R&D <网点>; \\u0001 \\"x\\""
currency: CNY
hours: {open: 09:00, close: 10:00}
segments: {"a, b": {share: 0.6, patience: {exponential: {mean: 2 min}}}, 贵宾: {share: 0.4}}
needs: {"q'&<": {share: 1, start: "柜台 <1>"}}
arrivals: {per_hour: 50}
staff:
  "柜员, 甲": {count: 2, serves: [队列], cost_per_hour: 60}
queues: {队列: {}}
touchpoints:
  "柜台 <1>":
    stage: "办理: a#b\\nc"
    queue: 队列
    service_time: {gamma: {mean: 3 min, cv: 0.7}}
    failure_rate: 0.2
    next: [{to: title page, probability: 0.3, after: 1 days}, {to: journey}]
  title page: {stage: "办理: a#b\\nc\\u0001", reason: staff, service_time: {constant: 2 min}}
  journey: {stage: "", reason: staff, service_time: {constant: 1 min}}
"""


def scenario_text(rest: str) -> str:
    return f"scenario: S & T\n{rest}journey:\n{indent(MAP, '  ')}"


@pytest.fixture(scope="module")
def kept(tmp_path_factory) -> Run:
    options = "options: {'A<B': {}, Two: {}}\n"
    scenario = parse_scenario(scenario_text(f"days: 3\nreplications: 2\n{options}"))
    finished = run(scenario, jobs=1, out=tmp_path_factory.mktemp("runs"))
    assert finished.folder is not None
    return open_run(finished.folder)


@pytest.fixture(scope="module")
def pm4py():
    return pytest.importorskip("pm4py", reason="pm4py is not installed")


def own_steps(kept: Run) -> pl.DataFrame:
    return kept.steps.filter((pl.col("option") == "A<B") & (pl.col("replication") == 0))


def moments(steps: pl.DataFrame) -> Counter[str]:
    """Count the expected lifecycle events from the steps table."""
    queued, started = steps["queue"].is_not_null(), steps["started_min"].is_not_null()
    return Counter(
        schedule=queued.sum(), start=started.sum(), complete=started.sum(), withdraw=(~started).sum()
    )


@pytest.mark.slow
def test_xes_is_read_by_pm4py(kept, pm4py, tmp_path):
    frame = pm4py.read_xes(str(export(kept, "xes", tmp_path / "log.xes")))
    steps = own_steps(kept)
    assert Counter(frame["lifecycle:transition"]) == moments(steps)
    assert set(frame["concept:name"]) == {"柜台 <1>", "title page", "journey"}
    assert frame["case:concept:name"].nunique() == steps["case_id"].n_unique()
    assert set(frame["case:need"]) == {"q'&<"}
    assert set(frame["org:group"].dropna()) == {"柜员, 甲"}
    done = frame[frame["lifecycle:transition"] == "complete"]
    assert done["cost:total"].dropna().sum() == pytest.approx(
        (steps.filter(pl.col("staff_group").is_not_null())["ended_min"] - steps.filter(
            pl.col("staff_group").is_not_null())["started_min"]).sum()
    )  # fmt: skip
    assert set(done["cost:currency"].dropna()) == {"CNY"}
    # Multi-visit cases keep their events together and in order.
    assert frame.groupby("case:concept:name")["visit"].nunique().max() > 1
    ordered = frame.groupby("case:concept:name")["time:timestamp"].is_monotonic_increasing
    assert ordered.all()


@pytest.mark.slow
def test_xes_writes_local_clock_time_as_utc(kept, pm4py, tmp_path):
    frame = pm4py.read_xes(str(export(kept, "xes", tmp_path / "log.xes")))
    first = own_steps(kept).sort("day", "joined_min").row(0, named=True)
    at = frame["time:timestamp"].min()
    assert at.utcoffset().total_seconds() == 0
    assert at.date() == first["date"]
    seconds = (at - datetime(*first["date"].timetuple()[:3], tzinfo=UTC)).total_seconds()
    assert seconds == pytest.approx(first["joined_min"] * 60, abs=0.001)


@pytest.mark.slow
def test_xes_replaces_characters_invalid_in_xml(kept, tmp_path):
    path = export(kept, "xes", tmp_path / "log.xes")
    root = ET.parse(path).getroot()
    names = [tag.get("value") for tag in root.findall("{*}string") if tag.get("key") == "concept:name"]
    assert names == ["S & T: A<B, replication 1"]
    stages = {tag.get("value") for tag in root.iterfind(".//{*}string") if tag.get("key") == "stage"}
    assert {"办理: a#b\nc", "办理: a#b\nc\ufffd"} <= stages
    assert "\u0001" not in path.read_text(encoding="utf-8")
    # All visits of a case are in one trace.
    cases = [tag.get("value") for tag in root.iterfind("{*}trace/{*}string[@key='concept:name']")]
    assert len(cases) == len(set(cases)) < own_steps(kept)["visit_id"].n_unique()


@pytest.mark.slow
def test_xes_follows_its_schema(kept, tmp_path):
    root = ET.parse(export(kept, "xes", tmp_path / "log.xes")).getroot()
    parts = [element.tag.partition("}")[2] for element in root]
    order = ["extension", "global", "classifier", "string", "trace"]
    assert [kind for kind, _ in groupby(parts)] == order
    assert re.fullmatch(r"\d+\.\d+", root.get("xes.version"))
    no_colon = {element.get(key) for element in root for key in ("name", "prefix", "scope")} - {None}
    assert [name for name in no_colon if not re.fullmatch(r"[^\W\d][\w.-]*", name)] == []
    values = {"string": str, "int": int, "float": float, "date": datetime.fromisoformat}
    for element in root.iterfind(".//*[@key]"):
        assert re.fullmatch(r"[^\W\d][\w.:-]*", element.get("key"))
        values[element.tag.partition("}")[2]](element.get("value"))


@pytest.mark.slow
def test_ocel_is_read_by_pm4py(kept, pm4py, tmp_path):
    ocel = pm4py.read_ocel2_json(str(export(kept, "ocel", tmp_path / "log.json")))
    steps = own_steps(kept)
    counted = moments(steps)
    ends = Counter(name.rpartition(": ")[2] for name in ocel.events["ocel:activity"])
    assert ends == Counter(
        joined=counted["schedule"],
        started=counted["start"],
        ended=counted["complete"],
        left=counted["withdraw"],
    )
    kinds = Counter(ocel.objects["ocel:type"])
    assert (kinds["visit"], kinds["case"]) == (steps["visit_id"].n_unique(), steps["case_id"].n_unique())
    assert (kinds["queue"], kinds["staff group"]) == (1, 1)
    served = ocel.relations[ocel.relations["ocel:qualifier"] == "served by"]
    assert len(served) == 2 * steps["staff_group"].is_not_null().sum()
    assert len(ocel.o2o) == kinds["visit"]


@pytest.mark.slow
def test_ocel_uses_only_declared_types_and_objects(kept, tmp_path):
    document = json.loads(export(kept, "ocel", tmp_path / "log.json").read_text(encoding="utf-8"))
    known = {entry["id"]: entry["type"] for entry in document["objects"]}
    assert len(known) == len(document["objects"])
    for kind, entries in (("eventTypes", document["events"]), ("objectTypes", document["objects"])):
        declared = {entry["name"]: {each["name"] for each in entry["attributes"]} for entry in document[kind]}
        for entry in entries:
            assert {each["name"] for each in entry["attributes"]} <= declared[entry["type"]]
            assert {each["objectId"] for each in entry["relationships"]} <= known.keys()
    assert len({entry["id"] for entry in document["events"]}) == len(document["events"])
    declared = {entry["name"] for entry in document["eventTypes"]}
    assert {entry["type"] for entry in document["events"]} == declared


@pytest.mark.slow
@pytest.mark.parametrize("table", ["steps", "visits", "metrics", "summary"])
def test_csv_is_read_by_the_standard_library(kept, table, tmp_path):
    path = export(kept, "csv", tmp_path / "t.csv", table=table)
    with path.open(encoding="utf-8", newline="") as opened:
        rows = list(csv.DictReader(opened))
    frame = getattr(kept, table)
    assert len(rows) == frame.height > 0
    assert list(rows[0]) == frame.columns
    for name, kind in frame.schema.items():
        read = [row[name] for row in rows]
        if kind == pl.Float64:
            assert [float(text) if text else None for text in read] == frame[name].to_list()
        elif kind == pl.String:
            assert [text or None for text in read] == [text or None for text in frame[name]]


@pytest.mark.slow
def test_parquet_is_read_by_pandas(kept, tmp_path):
    pandas = pytest.importorskip("pandas", reason="pandas reads Parquet back")
    pytest.importorskip("pyarrow", reason="pandas reads Parquet with pyarrow")
    frame = pandas.read_parquet(export(kept, "parquet", tmp_path / "t.parquet"), engine="pyarrow")
    steps = kept.steps
    assert list(frame.columns) == steps.columns
    assert frame["joined_min"].tolist() == steps["joined_min"].to_list()
    assert frame["touchpoint"].tolist() == steps["touchpoint"].to_list()
    assert set(frame["date"]) <= {date(2027, 1, 4), date(2027, 1, 5), date(2027, 1, 6)}


@pytest.mark.slow
def test_vidigi_log_has_one_arrival_and_departure_per_entity(kept, tmp_path):
    with export(kept, "vidigi", tmp_path / "v.csv").open(encoding="utf-8", newline="") as opened:
        rows = list(csv.DictReader(opened))
    steps = own_steps(kept)
    visits = steps["visit_id"].n_unique()
    assert " ".join(rows[0]) == (
        "entity_id event_type event time resource_id pathway run_number timestamp segment outcome "
        "case_outcome"
    )
    times = [float(row["time"]) for row in rows]
    assert times == sorted(times)
    assert Counter(row["event"] for row in rows if row["event_type"] == "arrival_departure") == {
        "arrival": visits,
        "depart": visits,
    }
    assert len({row["entity_id"] for row in rows}) == visits
    events = Counter(row["event"] for row in rows if row["event_type"] != "arrival_departure")
    at_desk = steps.filter(pl.col("touchpoint") == "柜台 <1>")
    served = at_desk["started_min"].is_not_null().sum()
    assert (events["柜台 <1> wait"], events["柜台 <1>"], events["柜台 <1> ends"]) == (
        at_desk.height,
        served,
        served,
    )
    assert events["journey"] == steps.filter(pl.col("touchpoint") == "journey").height


@pytest.mark.slow
def test_vidigi_resource_ids_match_servers_without_overlap(kept, tmp_path):
    with export(kept, "vidigi", tmp_path / "v.csv").open(encoding="utf-8", newline="") as opened:
        rows = [row for row in csv.DictReader(opened) if row["resource_id"]]
    assert {row["resource_id"] for row in rows} == {"1", "2"}
    for desk in ("1", "2"):
        # At equal times, a service ends before the next one starts.
        services = sorted(
            (float(row["time"]), row["event_type"] == "resource_use", row["entity_id"])
            for row in rows
            if row["resource_id"] == desk
        )
        for (_, begins, who), (_, also, other) in zip(services[::2], services[1::2], strict=True):
            assert (begins, also, who) == (True, False, other)


@pytest.mark.slow
def test_vidigi_reads_the_log(kept, tmp_path):
    reason = "vidigi is a development dependency and is not installed"
    prep = pytest.importorskip("vidigi.prep", reason=reason)
    pandas = pytest.importorskip("pandas")
    events = pandas.read_csv(export(kept, "vidigi", tmp_path / "v.csv"))
    shown = prep.reshape_for_animations(events, every_x_time_units=5, limit_duration=600)
    assert set(shown["event"]) >= {"柜台 <1> wait", "柜台 <1>"}


# The lexer rules of Mermaid's user journey grammar (MIT licence); the first match wins.
_JOURNEY_RULES = [
    (kind, re.compile(pattern, re.IGNORECASE))
    for kind, pattern in (
        ("comment", r"%%(?!\{)[^\n]*"),
        ("comment", r"[^\}]%%[^\n]*"),
        ("newline", r"\n+"),
        ("space", r"\s+"),
        ("comment", r"#[^\n]*"),
        ("journey", r"journey\b"),
        ("title", r"title\s[^#\n;]+"),
        ("acc", r"accTitle\s*:\s*"),
        ("acc", r"accDescr\s*[:{]\s*"),
        ("section", r"section\s[^#:\n;]+"),
        ("task", r"[^#:\n;]+"),
        ("score", r":[^#\n;]+"),
        ("colon", ":"),
    )
]


def mermaid_tokens(text: str) -> list[tuple[str, str]]:
    at, tokens = 0, []
    while at < len(text):
        kind, match = next((kind, m) for kind, rule in _JOURNEY_RULES if (m := rule.match(text, at)))
        tokens.append((kind, match.group()))
        at = match.end()
    return [(kind, part.strip()) for kind, part in tokens if kind not in ("newline", "space", "comment")]


@pytest.mark.slow
def test_mermaid_export_follows_the_mermaid_grammar(kept, tmp_path):
    tokens = mermaid_tokens(export(kept, "mermaid", tmp_path / "m.mmd").read_text(encoding="utf-8"))
    assert [kind for kind, _ in tokens][:3] == ["journey", "title", "section"]
    assert [part for kind, part in tokens if kind == "task"] == ["柜台 ＜1＞", "“title page”", "“journey”"]
    assert len([1 for kind, _ in tokens if kind == "section"]) == 3
    scores = [part.split(":")[1:] for kind, part in tokens if kind == "score"]
    assert all(1 <= float(score[0]) <= 5 for score in scores)
    assert scores[0][1].strip() == "柜员， 甲"
    by_hand = kept.options[0].by("touchpoint")["柜台 <1>"]["score_mean"].mean
    assert float(scores[0][0]) == pytest.approx(3 + 2 * by_hand, abs=0.006)


def test_only_step_exports_require_saved_steps(tmp_path):
    scenario = parse_scenario(scenario_text("days: 1\nreplications: 2\n"))
    bare = run(scenario, jobs=1, steps=False, out=tmp_path)
    for to in ("xes", "ocel", "vidigi", "csv", "parquet"):
        with pytest.raises(InputError, match="--save-steps"):
            export(bare, to)
    for to, table in (("mermaid", None), ("csv", "metrics"), ("parquet", "summary")):
        path = export(bare, to, table=table)
        assert path.parent == bare.folder / "exports"
        assert path.stat().st_size > 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("arguments", "told"),
    [
        ({"to": "xse"}, "did you mean xes"),
        ({"to": "xes", "option": "Twoo"}, "did you mean Two"),
        ({"to": "xes", "replication": 3}, "a replication from 1 to 2 is required"),
        ({"to": "csv", "table": "stpes"}, "did you mean steps"),
        ({"to": "xes", "table": "steps"}, "table: .* the xes format, found steps, .*: csv, parquet$"),
        ({"to": "csv", "option": "Tow"}, "option: no option has this name"),
        (
            {"to": "csv", "option": "Two", "replication": 1},
            "replication: .* the csv format.*: xes, ocel, vidigi$",
        ),
        (
            {"to": "mermaid", "replication": 2},
            "replication: this argument does not apply to the mermaid format",
        ),
        (
            {"to": "xes", "excel": True},
            "excel: this argument does not apply to the xes format, hint: .*: csv, vidigi$",
        ),
    ],
)
def test_invalid_arguments_are_reported(kept, tmp_path, arguments, told):
    with pytest.raises(InputError, match=told):
        export(kept, path=tmp_path / "x", **arguments)
    assert not list(tmp_path.iterdir())


@pytest.mark.slow
def test_unsaved_run_needs_an_export_path(kept, tmp_path):
    unkept = run(kept.scenario, jobs=1)
    with pytest.raises(JourneySimError, match="path: required for a run that is not saved"):
        export(unkept, "xes")
    written = export(unkept, "xes", tmp_path / "deep" / "a.xes").read_bytes()
    assert written == export(kept, "xes", tmp_path / "b.xes").read_bytes()


def test_command_offers_exactly_the_tested_formats():
    refused = journeysim("export", "run", "--format", "none").stderr
    formats = re.findall(r"'(\w+)'", refused.partition("is not one of")[2])
    assert formats == ["xes", "ocel", "csv", "parquet", "mermaid", "vidigi"]


def test_csv_escapes_names_that_look_like_formulas(tmp_path):
    options = 'options: {Today: {}, "=HYPERLINK(1)": {}, "@x": {}, "-1": {set: {staff.tellers.count: 4}}}'
    small_map = SMALL_MAP.replace("cash", "'+1'")
    scenario = parse_scenario(small_scenario(f"days: 1\nreplications: 2\n{options}\n", small_map))
    finished = run(scenario, jobs=1, progress=None)
    path = export(finished, "csv", tmp_path / "differences.csv", table="differences")
    with path.open(encoding="utf-8", newline="") as file:
        rows = list(csv.DictReader(file))
    assert {row["option"] for row in rows} == {"'=HYPERLINK(1)", "'@x", "'-1"}
    # Negative numbers are not escaped.
    assert min(float(row["difference"]) for row in rows if row["difference"]) < 0
    log = export(finished, "vidigi", tmp_path / "log.csv")
    assert ",'+1," in log.read_text(encoding="utf-8")
    assert ",+1," not in log.read_text(encoding="utf-8")


@pytest.fixture(scope="module")
def oddly_named() -> Run:
    names = ["=1", "'=1", "''=x", "'tis", "+a", "-1", "@x", "007", "2027-01-04", "Müller 客户"]
    segments = "segments: {" + ", ".join(f'"{name}": {{share: 0.1}}' for name in names) + "}"
    small_map = SMALL_MAP.replace("segments: {regular: {share: 1}}", segments)
    return run(parse_scenario(small_scenario("days: 4\nreplications: 1\n", small_map)), jobs=1, progress=None)


@pytest.mark.parametrize(
    ("form", "decimals"), [({}, "."), ({"excel": True}, "."), ({"excel": True}, ",")], ids=str
)
def test_names_round_trip_through_csv(oddly_named, form, decimals, tmp_path, monkeypatch):
    monkeypatch.setattr(locale, "localeconv", lambda: {"decimal_point": decimals})
    path = export(oddly_named, "csv", tmp_path / "steps.csv", **form)
    with path.open(encoding="utf-8-sig", newline="") as file:
        rows = list(csv.DictReader(file, delimiter=";" if decimals == "," else ","))
    assert not any(row["segment"].startswith(("=", "+", "-", "@")) for row in rows)
    expected = read_own_steps([export(oddly_named, "parquet", tmp_path / "steps.parquet")])
    assert expected["segment"].n_unique() == 10
    assert read_own_steps([path]).equals(expected)


@pytest.mark.parametrize("to", ["csv", "vidigi"])
def test_only_csv_for_excel_has_a_byte_order_mark(oddly_named, to, tmp_path):
    plain = export(oddly_named, to, tmp_path / "plain.csv").read_bytes()
    assert export(oddly_named, to, tmp_path / "excel.csv", excel=True).read_bytes() == b"\xef\xbb\xbf" + plain


def test_ids_rounded_by_a_spreadsheet_are_rejected(oddly_named, tmp_path):
    path = export(oddly_named, "csv", tmp_path / "steps.csv")
    path.write_text(re.sub(r",\d{9,},", ",4.39925E+12,", path.read_text(encoding="utf-8")), encoding="utf-8")
    with pytest.raises(InputError, match="export the steps again"):
        read_own_steps([path])
