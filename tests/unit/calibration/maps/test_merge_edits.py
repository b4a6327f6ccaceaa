"""A map that is made again keeps what people typed into it."""

import re

import polars as pl
import pytest
from tests.support.records.known_branch import tickets

from journeysim.calibration import branch_from_log, maps_from_log
from journeysim.calibration.maps.map_entries import apply_map_names
from journeysim.calibration.maps.merge_edits import merge_map, read_last_fitted_map
from journeysim.cli.record_texts import format_fit
from journeysim.errors import InputError
from journeysim.journey import parse_document, read_document

WRITTEN = """\
# Fitted from November.

journey: Branch
assumed: []                       # measured

staff:
  Cash:
    count: {09:00: 3, 12:00: 1}
    serves: [Cash line]

touchpoints:
  Cash:
    service:
      lognormal: {mean: 3.5 min, sigma: 0.59}    # 1,457 services
    next:
      - {to: Advice}    # 12 customers
"""
RECORDED = (
    WRITTEN.replace("November", "December")
    .replace("{09:00: 3, 12:00: 1}", "{09:00: 4}")
    .replace("3.5 min", "3.4 min")
    .replace("1,457", "2,911")
    .replace("12 customers", "25 customers")
)


def test_a_map_into_which_nobody_typed_is_the_new_one():
    again = merge_map(WRITTEN, WRITTEN, RECORDED)
    assert (again.text, again.kept) == (RECORDED, [])
    assert again.renewed == ["staff.Cash.count", "touchpoints.Cash.service.lognormal"]


@pytest.mark.parametrize(
    ("old", "new", "kept"),
    [
        ("assumed: []", "currency: GBP\nassumed: []", ["currency"]),
        ("journey: Branch\n", "journey: High Street    # the old one\n", ["journey"]),
        (
            "    serves: [Cash line]\n",
            "    serves: [Cash line]\n    cost_per_hour: 24      # says the office\n",
            ["staff.Cash.cost_per_hour"],
        ),
        ("    serves: [Cash line]\n", "    # ours since May\n    serves: [Cash line]\n", []),
        ("# measured\n", "# measured, says Ann\n", []),
        ("      - {to: Advice}    # 12 customers\n", "      - to: Cash\n", ["touchpoints.Cash.next"]),
    ],
)  # fmt: skip
def test_what_people_typed_stays_in_its_place(old, new, kept):
    again = merge_map(WRITTEN, WRITTEN.replace(old, new), RECORDED)
    assert again.text == RECORDED.replace(old.replace("12 c", "25 c"), new)
    assert (again.kept, again.apart) == (kept, [])


def test_how_far_to_trust_a_map_is_renewed_whoever_typed_it():
    trust = "assumed: []                       # measured\ntrust: {}    # {}\n"
    written, recorded = (
        text.replace("assumed: []                       # measured\n", trust.format(level, why))
        for text, level, why in ((WRITTEN, "today", "far off"), (RECORDED, "what-ifs", "close"))
    )
    for typed in (written, written.replace("trust: today", "trust: no-queue"), WRITTEN):
        assert merge_map(written, typed, recorded).text == recorded
    # Maps of earlier versions have none.
    assert merge_map(WRITTEN, WRITTEN, recorded).text == recorded


def test_both_numbers_are_shown_where_the_records_moved_as_well():
    typed = WRITTEN.replace("{09:00: 3, 12:00: 1}", "{09:00: 5}")
    again = merge_map(WRITTEN, typed, RECORDED)
    assert "count: {09:00: 5}\n" in again.text
    assert again.apart == [("staff.Cash.count", "{09:00: 5}", "{09:00: 4}")]
    assert merge_map(WRITTEN, typed, WRITTEN).apart == []


BRANCH = """\
journey: Branch
segments:
  customer:
    share: 1
needs:
  Cash:
    share: 0.5    # 0.48 to 0.52
    start: Cash
  Wires:
    share: 0.3    # 0.28 to 0.32
    start: Cash
  Advice:
    share: 0.2    # 0.18 to 0.22
    start: Advice
arrivals:
  per_hour:
    mon: {09:00: 30.0, 10:00: 20.0}
staff:
  Cash:
    count: 3
    serves: [Cash line]
  Advice:
    count: 1
    serves: [Advice line]
queues:
  Cash line: {}
  Advice line: {}
touchpoints:
  Cash:
    queue: Cash line
    service:
      by_need:
        Wires:
          constant: 5.1 min    # 300 services
        other:
          constant: 3.1 min    # 500 services
  Advice:
    queue: Advice line
    service:
      constant: 20.1 min    # 200 services
"""
LATER = (
    BRANCH.replace("0.5 ", "0.4 ").replace("0.3 ", "0.4 ").replace("5.1 min", "5.2 min").replace("3.1", "3.2")
)


def data_of(text):
    return parse_document(text, "map.yaml").data


def called(text, place, line, group):
    """The same with other names of what is called after Cash."""
    for old, new in (
        ("Cash line", line),
        ("start: Cash", f"start: {place}"),
        ("touchpoints:\n  Cash:", f"touchpoints:\n  {place}:"),
        ("staff:\n  Cash:", f"staff:\n  {group}:"),
    ):
        text = text.replace(old, new)
    return text


def test_names_that_people_gave_hold_in_the_new_map():
    typed = called(BRANCH, "desk", "the line", "tellers").replace("  Wires:", "  Transfers:")
    again = merge_map(BRANCH, typed, LATER)
    data = data_of(again.text)
    assert data["needs"]["Transfers"] == {"share": 0.4, "start": "desk"}
    assert data["staff"]["tellers"] == {"count": 3, "serves": ["the line"]}
    assert data["touchpoints"]["desk"]["queue"] == "the line"
    assert data["touchpoints"]["desk"]["service"]["by_need"]["Transfers"] == {"constant": "5.2 min"}
    assert [len(data[section]) for section in ("needs", "staff", "queues", "touchpoints")] == [3, 2, 2, 2]
    # The next time the records still have their own names.
    assert merge_map(again.written, again.text, LATER).text == again.text
    rows = pl.DataFrame({"need": ["Wires", "Cash"], "place": ["Cash", "Advice"]})
    assert apply_map_names(rows, again.names).rows() == [("Transfers", "desk"), ("Cash", "Advice")]


@pytest.mark.parametrize("written", [BRANCH, None])
def test_what_the_new_fit_calls_otherwise_keeps_its_name(written):
    named_after_wires = called(LATER, "Wires", "Wires line", "Wires")
    assert merge_map(written, BRANCH, named_after_wires).text == LATER


def test_the_rarest_need_has_the_name_that_it_had():
    """``other`` was that of cash, and would now be that of wires."""
    was = BRANCH.replace("other:", "other:    # Cash")
    now = LATER.replace("Wires:\n          constant: 5.2", "Cash:\n          constant: 3.2").replace(
        "other:\n          constant: 3.2", "other:    # Wires\n          constant: 5.2"
    )
    first = merge_map(was, was, now)
    by_need = data_of(first.text)["touchpoints"]["Cash"]["service"]["by_need"]
    assert by_need == {"Wires": {"constant": "5.2 min"}, "other": {"constant": "3.2 min"}}
    second = merge_map(first.written, first.text, now.replace("5.2 min", "5.4 min"))
    assert second.kept == []  # nobody typed any of it
    assert second.text == first.text.replace("5.2 min", "5.4 min")


def test_a_typed_share_stays_and_the_others_fill_up_to_one():
    typed = BRANCH.replace("0.5 ", "0.6 ").replace("0.3 ", "0.2 ")
    needs = data_of(merge_map(BRANCH, typed, LATER).text)["needs"]
    assert [need["share"] for need in needs.values()] == [0.6, 0.2, 0.2]
    new = LATER.replace("0.2 ", "0.1 ").replace(
        "arrivals:", "  Coins:\n    share: 0.1\n    start: Cash\narrivals:"
    )
    needs = data_of(merge_map(BRANCH, typed, new).text)["needs"]
    assert [need["share"] for need in needs.values()] == [0.6, 0.2, 0.1, 0.1]


def test_a_need_that_was_taken_out_stays_out_with_its_customers():
    advice = BRANCH[BRANCH.index("  Advice:\n    share") : BRANCH.index("arrivals:")]
    again = merge_map(BRANCH, BRANCH.replace(advice, ""), LATER)
    data = data_of(again.text)
    assert {name: need["share"] for name, need in data["needs"].items()} == {"Cash": 0.5, "Wires": 0.5}
    assert data["arrivals"]["per_hour"]["mon"] == {"09:00": 24, "10:00": 16}
    assert again.left_out == ["needs.Advice"]


def test_what_the_records_no_longer_have_goes_unless_somebody_typed_into_it():
    together = LATER.replace("  Advice:\n    count: 1\n    serves: [Advice line]\n", "").replace(
        "[Cash line]", "[Cash line, Advice line]"
    )
    assert merge_map(BRANCH, BRANCH, together).text == together
    paid = BRANCH.replace("    serves: [Advice line]", "    serves: [Advice line]\n    cost_per_hour: 30")
    again = merge_map(BRANCH, paid, together)
    assert data_of(again.text)["staff"]["Advice"] == {
        "count": 0,
        "serves": ["Advice line"],
        "cost_per_hour": 30,
    }
    assert again.gone == ["staff.Advice"]


def test_what_was_typed_keeps_what_it_names_though_the_records_have_nothing_of_it():
    other = LATER.replace("Cash", "Money").replace("Wires", "Abroad").replace("Advice", "Talks")
    paid = BRANCH.replace("    serves: [Cash line]", "    serves: [Cash line]\n    cost_per_hour: 30")
    data = data_of(merge_map(BRANCH, paid, other).text)
    assert data["staff"]["Cash"] == {"count": 0, "serves": ["Cash line"], "cost_per_hour": 30}
    assert [*data["queues"]] == ["Money line", "Talks line", "Cash line"]
    first = BRANCH.replace("    start: Advice", "    start: Advice\n    priority: 2")
    data = data_of(merge_map(BRANCH, first, other).text)
    assert data["needs"]["Advice"] == {"share": 0, "start": "Advice", "priority": 2}
    assert data["touchpoints"]["Advice"]["queue"] == "Advice line"
    assert data["staff"]["Advice"] == {"count": 0, "serves": ["Advice line"]}


def test_the_wages_of_the_bank_stand_where_nobody_typed_any():
    def wages(again):
        return [group.get("cost_per_hour") for group in data_of(again.text)["staff"].values()]

    first = merge_map(BRANCH, BRANCH, LATER, wages={"Cash": 22, "Advice": 30.5})
    assert wages(first) == [22, 30.5]
    assert "    cost_per_hour: 22    # bank.yaml\n" in first.text
    typed = first.text.replace("cost_per_hour: 22 ", "cost_per_hour: 24 ")
    again = merge_map(first.written, typed, LATER, wages={"Cash": 23, "Advice": 31})
    assert wages(again) == [24, 31]
    assert again.kept == ["staff.Cash.cost_per_hour"]
    # Somebody called the group otherwise, and bank.yaml does as well.
    tellers = BRANCH.replace("staff:\n  Cash:", "staff:\n  tellers:")
    assert wages(merge_map(BRANCH, tellers, LATER, wages={"tellers": 25})) == [25, None]
    # Of a map of which nobody knows what the program wrote, a wage is somebody's.
    unknown = BRANCH.replace("count: 3", "count: 3\n    cost_per_hour: 24")
    assert wages(merge_map(None, unknown, LATER, wages={"Cash": 22})) == [24, None]


def test_of_a_map_before_all_replaced_values_are_named():
    typed = BRANCH.replace("count: 3", "count: 5\n    cost_per_hour: 24")
    again = merge_map(None, typed, LATER)
    assert again.text == LATER.replace("count: 3", "count: 3\n    cost_per_hour: 24")
    assert again.kept == ["staff.Cash.cost_per_hour"]
    assert again.renewed == [
        "needs.Cash.share", "needs.Wires.share", "staff.Cash.count",
        "touchpoints.Cash.service.by_need.Wires.constant", "touchpoints.Cash.service.by_need.other.constant",
    ]  # fmt: skip


def test_a_machine_that_people_added_stays():
    machine = (
        BRANCH.replace("needs:\n", "needs:\n  coins: {share: 0.1, start: machine}\n").replace("0.5 ", "0.4 ")
        .replace("queues:\n", "queues:\n  coins line: {}\n")
        .replace("staff:\n", "staff:\n  machine: {kind: machine, count: 1, serves: coins line}\n")
        .replace("touchpoints:\n", "touchpoints:\n  machine: {queue: coins line, service: {constant: 9 s}}\n")
    )  # fmt: skip
    for written in (BRANCH, None):
        before, data = data_of(machine), data_of(merge_map(written, machine, LATER).text)
        assert data["staff"] == before["staff"]
        assert data["touchpoints"]["machine"] == before["touchpoints"]["machine"]
        assert sum(need["share"] for need in data["needs"].values()) == pytest.approx(1)


def test_a_copy_of_a_map_is_known_by_its_data_files(tmp_path):
    log = "recorded: {arrivals: {from_log: {file: branch-arrivals.csv}}}\n"
    (tmp_path / "branch-fitted.yaml").write_text(BRANCH)
    (tmp_path / "copy.yaml").write_text(BRANCH.replace("count: 3", "count: 5") + log)
    assert read_last_fitted_map(tmp_path / "copy.yaml") == BRANCH
    (tmp_path / "branch-fitted.yaml").write_text(re.sub(r"\.1 min", ".7 min", LATER))
    assert read_last_fitted_map(tmp_path / "copy.yaml") is None


def test_fit_says_what_it_kept_and_where_the_map_before_is(tmp_path):
    log, path = tickets(15, 25, ((9, 2), (12, 4), (14, 3))), tmp_path / "branch.yaml"
    columns = ("arrived", "started", "ended", "left", "server")
    log.head(log.height * 2 // 3).select(columns).write_csv(tmp_path / "november.csv")
    log.tail(log.height // 3).select(columns).write_csv(tmp_path / "december.csv")
    assert maps_from_log(tmp_path / "november.csv", path).renewal is None
    typed = path.read_text().replace("    serves:", "    cost_per_hour: 24    # the office\n    serves:")
    path.write_text(typed)
    both = [tmp_path / "november.csv", tmp_path / "december.csv"]
    made = maps_from_log(both, path)
    assert made.before.read_text() == typed
    assert "    cost_per_hour: 24    # the office\n" in path.read_text()
    said = " ".join(format_fit(made).split())
    assert "kept as it was typed by hand: staff.people.cost_per_hour renewed from the records:" in said
    assert f"the map before: {made.before}" in said
    assert read_document(path).data["staff"]["people"]["cost_per_hour"] == 24
    (tmp_path / "branch-fitted.yaml").unlink()
    made = maps_from_log(both, path)
    assert made.before == tmp_path / "branch-before-1.yaml"
    assert made.renewal.kept == ["staff.people.cost_per_hour"]


def test_a_first_map_has_the_wages_of_its_bank(tmp_path):
    (tmp_path / "records").mkdir()
    (tmp_path / "bank.yaml").write_text("wages: {people: 22}")
    log = tickets(10, 25, ((9, 2), (12, 4), (14, 3)))
    log.select("arrived", "started", "ended", "left", "server").write_csv(tmp_path / "records" / "log.csv")
    made = maps_from_log(tmp_path / "records" / "log.csv", tmp_path / "branch.yaml")
    assert made.journey.staff["people"].cost_per_hour == 22


def test_a_map_that_was_saved_meanwhile_stays(tmp_path, monkeypatch):
    log, path = tickets(10, 25, ((9, 2), (12, 4), (14, 3))), tmp_path / "branch.yaml"
    log.select("arrived", "started", "ended", "left", "server").write_csv(tmp_path / "log.csv")
    maps_from_log(tmp_path / "log.csv", path)
    saved = path.read_text().replace("assumed:", "currency: PLN\nassumed:")

    def while_somebody_saves(*texts, **of_bank):
        path.write_text(saved)
        return merge_map(*texts, **of_bank)

    monkeypatch.setattr(branch_from_log, "merge_map", while_somebody_saves)
    with pytest.raises(InputError, match="somebody has just saved this map"):
        maps_from_log(tmp_path / "log.csv", path)
    assert path.read_text() == saved


def test_a_map_that_cannot_be_read_stays_as_it_is(tmp_path):
    for text in ("journey: [", BRANCH, "no map"):
        (tmp_path / "branch.yaml").write_text(text)
        with pytest.raises(InputError, match=r"branch.yaml:\d"):
            maps_from_log(tmp_path / "any.csv", tmp_path / "branch.yaml")
        assert (tmp_path / "branch.yaml").read_text() == text
