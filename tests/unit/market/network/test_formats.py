"""One network, saved by different programs, is read the same way from files, DataFrames and graphs."""

from __future__ import annotations

import gzip
import re

import networkx as nx
import numpy as np
import pandas as pd
import pytest
import xlsxwriter
from tests.support.market.small_town import BRANCH, town

import journeysim
from journeysim import InputError
from journeysim.market.network.node_ids import list_person_ids
from journeysim.utils.files import to_yaml

GRAPH = nx.watts_strogatz_graph(30, 4, 0.3, seed=2)
nx.set_edge_attributes(GRAPH, {edge: 1 if at % 4 else 10 for at, edge in enumerate(GRAPH.edges)}, "weight")
ROWS = [*GRAPH.edges(data="weight")]
FRAME = pd.DataFrame(ROWS, columns=["Source", "Target", "Weight"])
PAIRS = FRAME.set_axis(["person", "friend", "weight"], axis=1)[["person", "friend"]]
WEIGHTED = {frozenset((str(one), str(other))): weight == 10 for one, other, weight in ROWS}
PLAIN = dict.fromkeys(WEIGHTED, True)


def lines(template, head="", foot=""):
    return head + "".join(template.format(*row, at=at + 1) + "\n" for at, row in enumerate(ROWS)) + foot


def load(folder, content, name="ties.csv", people=None, **keys):
    """Return a scenario whose network is a file with the given text, or one that a function writes."""
    if callable(content):
        content(folder / name)
    else:
        (folder / name).write_bytes(content.encode() if isinstance(content, str) else content)
    if people is not None:
        (folder / "people.csv").write_text(people, encoding="utf-8")
        keys["nodes"] = {"file": "people.csv", **keys.get("nodes", {})}
    market = {"network": {"file": name, **keys}}
    text = to_yaml({"scenario": "S", "journey": BRANCH, "market": market})
    (folder / "s.yaml").write_text(text, encoding="utf-8")
    return journeysim.load_scenario(folder / "s.yaml")


def get_network(scenario):
    return scenario.baseline_option.market.network


def read_ties(scenario):
    network = get_network(scenario)
    ids = [str(name).removeprefix("C") for name in list_person_ids(network)]
    rows = zip(np.repeat(range(network.people), network.ties), network.tie, network.strong, strict=True)
    return {frozenset((ids[one], ids[other])): strong for one, other, strong in rows}


def list_warnings(scenario):
    return [str(warning) for warning in scenario.warnings if warning.path.startswith("market.network")]


def workbook(*sheets):
    def write(path):
        with xlsxwriter.Workbook(path) as book:
            for rows in sheets:
                sheet = book.add_worksheet()
                for at, row in enumerate(rows):
                    sheet.write_row(at, 0, row)

    return write


MATRIX = nx.to_pandas_adjacency(GRAPH, nodelist=range(30), dtype=int)
NAMED_MATRIX = MATRIX.rename(index="C{}".format, columns="C{}".format)
GML = "".join(f"edge [ source {one + 50} target {other + 50} ]\n" for one, other, _ in ROWS * 2)
FILES = {
    "no heading.csv": (lines("{},{}"), PLAIN),
    "text ids.csv": (lines("C{};C{}"), PLAIN),
    "other headings.csv": (lines("C{}|C{}", "Who knows whom\n\nperson|friend\n"), PLAIN),
    "long title.csv": (lines('C{}, "C{}"', "Exported:,2027-01-01\n\nperson,friend\n"), PLAIN),
    "typed.txt": (lines("{}，{}", "```\n", "```\n"), PLAIN),
    "r matrix.txt": (NAMED_MATRIX.to_csv(sep=" ", index_label=False), WEIGHTED),
    "snap.txt": (lines("{}\t{}", "# A town, made up\n# Nodes: 30\n# FromNodeId\tToNodeId\n"), PLAIN),
    "snap.txt.gz": (gzip.compress(lines("{} {}").encode()), PLAIN),
    "times.txt": (lines("{} {} 10820409{at:02}"), PLAIN),
    "out.town": (lines("{} {}\t{} 1082040961", "% sym posweighted\n% 60 30 30\n"), WEIGHTED),
    "aligned.txt": (lines("{:4} {:4}  {},5 # seen", foot="#end\n"), WEIGHTED),
    "market.mtx": (lines("{} {}", "%%MatrixMarket matrix coordinate pattern\n29 29 60\n"), PLAIN),
    "gephi.csv": (lines("{0},{1},Undirected,{at},,{2}.0", "Source,Target,Type,Id,Label,Weight\n"), WEIGHTED),
    "r.csv": (lines('"{at}","C{}","C{}",{}', '"","V1","V2","weight"\n', '"61","C3",NA,NA\n'), WEIGHTED),
    "r.txt": (lines('"{at}" {} {}', '"from" "to"\n'), PLAIN),
    "call ids.csv": (lines("{at},{},{}", "call,a,b\n"), PLAIN),
    "joined.csv": (lines("{},{}", "FROM,TO\n") * 2 + "Total,\n", PLAIN),
    "chinese.csv": (lines("{at},{},{},{}", "序号,转出账号,转入账号,权重\n").encode("gb18030"), WEIGHTED),
    "unicode.txt": (lines("{}\t{}\r").encode("utf-16"), PLAIN),
    "pandas.csv": (FRAME.to_csv(), WEIGHTED),
    "pandas pairs.csv": (PAIRS.to_csv(), PLAIN),
    "pandas numbered.csv": (pd.DataFrame([*GRAPH.edges]).to_csv(), PLAIN),
    "pandas bare.csv": (PAIRS.to_csv(header=False), PLAIN),
    "numpy.txt": (lambda path: np.savetxt(path, ROWS, header="src dst weight"), WEIGHTED),
    "matrix.csv": (MATRIX.to_csv(), WEIGHTED),
    "named matrix.csv": (NAMED_MATRIX.to_csv(index_label="id"), WEIGHTED),
    "matrix without index.csv": (NAMED_MATRIX.to_csv(index=False), WEIGHTED),
    "bare matrix.txt": (MATRIX.to_csv(sep=" ", index=False, header=False), WEIGHTED),
    "town.edgelist": (lambda path: nx.write_edgelist(GRAPH, path), WEIGHTED),
    "plain.edgelist": (lambda path: nx.write_edgelist(nx.Graph([*GRAPH.edges]), path, delimiter=","), PLAIN),
    "town.adjlist": (lambda path: nx.write_adjlist(GRAPH, path), PLAIN),
    "town.graphml": (lambda path: nx.write_graphml(GRAPH, path), WEIGHTED),
    "town.graphml.gz": (lambda path: nx.write_graphml(GRAPH, path), WEIGHTED),
    "town.gexf": (lambda path: nx.write_gexf(GRAPH, path), WEIGHTED),
    "town.gml": (lambda path: nx.write_gml(GRAPH, path), WEIGHTED),
    "town.net": (lambda path: nx.write_pajek(GRAPH, path), WEIGHTED),
    "igraph.gml": (
        'Creator "x"\ngraph\n[\n' + "".join(f'node [ id {n + 50} name "C{n}" ]\n' for n in GRAPH) + GML + "]",
        PLAIN,
    ),
    "title.xlsx": (workbook([["说明"]], [["客户关系"], [], ["主叫", "被叫", "权重"], *ROWS]), WEIGHTED),
    "other headings.xlsx": (workbook([["客户关系"], ["客户", "朋友", "权重"], *ROWS]), WEIGHTED),
    "no heading.xlsx": (workbook(ROWS), WEIGHTED),
    "pandas.parquet": (FRAME.astype(float).to_parquet, WEIGHTED),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", FILES)
def test_files_from_other_programs(tmp_path, name):
    content, expected = FILES[name]
    scenario = load(tmp_path, content, name)
    assert read_ties(scenario) == expected
    assert get_network(scenario).people == 30
    assert not list_warnings(scenario)


OBJECTS = {
    "capitals": (FRAME, WEIGHTED),
    "named index": (PAIRS.rename_axis("call_id"), PLAIN),
    "leading id": (PAIRS.reset_index(), PLAIN),
    "ends in the index": (FRAME.set_index(["Source", "Target"]), WEIGHTED),
    "matrix": (MATRIX, WEIGHTED),
    "graph": (GRAPH, WEIGHTED),
    "ignored weight": ({"graph": GRAPH, "strength": "none"}, PLAIN),
}


@pytest.mark.parametrize("name", OBJECTS)
def test_python_objects(name):
    network, expected = OBJECTS[name]
    scenario = town(network=network, customers=None)
    assert read_ties(scenario) == expected
    assert get_network(scenario).people == 30
    assert not list_warnings(scenario)


def test_a_first_tie_that_is_named_as_headings_is_kept(tmp_path):
    first = dict(zip(("from", "to"), map(str, ROWS[0]), strict=False))
    assert read_ties(load(tmp_path, lines("{},{}"), **first)) == PLAIN


def test_unclear_ends_must_be_named(tmp_path):
    text = lines("{at},C{},S{}", "call,customer,shop\n")
    with pytest.raises(InputError, match="name the two columns of people under from and to"):
        load(tmp_path, text)
    assert len(read_ties(load(tmp_path, text, **{"from": "customer", "to": "shop"}))) == 60


def test_the_ends_of_a_star_share_no_id(tmp_path):
    ties = read_ties(load(tmp_path, "".join(f"0 {leaf} {leaf % 2 + 1}\n" for leaf in range(1, 9))))
    assert ties == {frozenset(("0", str(leaf))): leaf % 2 == 1 for leaf in range(1, 9)}


def test_summary_accounts_for_rows_and_columns(tmp_path):
    text = lines("{},{},{},x", "from,to,Weight,note\n", "0,30,0,x\n31,NA,,x\n,32,1,x\n4,4,1,x\n")
    scenario = load(tmp_path, text)
    assert read_ties(scenario) == WEIGHTED
    assert get_network(scenario).nodes.summary == (
        "the network has 33 people, 60 ties and 15 strong ties; people without ties: 3; rows with a "
        "self-loop or a weight of 0: 2; columns used: from, to, Weight; unused columns: note; "
        "treated as a missing id: NA"
    )
    assert read_ties(load(tmp_path, lines("{},{},{}", "from,to,Weight\n"), strength="none")) == PLAIN


def list_people(head, template):
    return head + "".join(
        template.format(n, "ours" if n < 20 else "Rival A", n + 1) + "\n" for n in range(30)
    )


@pytest.mark.parametrize(
    ("head", "template"),
    [("Id,Bank,Segment\n", "{},{},young"), (",account,BANK,客群\n", "{2},{0},{1},young")],
)
def test_banks_and_segments_are_found_by_their_headings(tmp_path, head, template):
    people = list_people(head, template)
    nodes = get_network(load(tmp_path, lines("{},{}"), people=people)).nodes
    assert (nodes.banks[""].tolist(), nodes.segments["young"].size) == ([*range(20)], 30)
    ignored = load(tmp_path, lines("{},{}"), people=people, nodes={"bank": "none", "segment": "none"})
    assert not get_network(ignored).nodes.banks | get_network(ignored).nodes.segments


def test_a_graph_file_gives_banks_that_can_be_ignored(tmp_path):
    graph = GRAPH.copy()
    graph.add_nodes_from([*range(9), 30], Bank="本行")
    write = lambda path: nx.write_graphml(graph, path)  # noqa: E731
    scenario = load(tmp_path, write, "town.graphml")
    assert (get_network(scenario).people, get_network(scenario).nodes.banks[""].size) == (31, 10)
    assert not list_warnings(scenario)
    assert not get_network(load(tmp_path, write, "town.graphml", nodes={"bank": "none"})).nodes.banks


@pytest.mark.parametrize(("key", "value"), [("strength", "-1"), ("bank", "Elsewhere"), ("segment", "gold")])
def test_an_unusable_column_is_an_error_only_if_it_is_named(tmp_path, key, value):
    if key == "strength":
        files, named = {"content": lines("{},{},-1", "from,to,strength\n")}, {key: key}
    else:
        files = {"content": lines("{},{}"), "people": f"id,{key}\n0,{value}\n"}
        named = {"nodes": {key: key}}
    scenario = load(tmp_path, **files)
    (warning,) = list_warnings(scenario)
    assert re.search(rf"not used \({key}\).*found {value}.*{key}: none", warning)
    assert get_network(scenario).nodes.summary.endswith(f"unused columns: {key}")
    with pytest.raises(InputError, match=f"found {value}"):
        load(tmp_path, **files, **named)


@pytest.mark.parametrize(
    ("ties", "listed", "cause"),
    [
        ("{:05},{:05}", "{}", "30 of the 30 .* leading zeros, as 0 and 00000"),
        ("C{},C{}", "c{}", "letter case or spaces, as c0 and C0"),
        ("C{},C{}", "{}", "prefix or in punctuation, as 1 and C1"),
        ("{},{}", "90{}", "ids such as 0; name the column"),
        ("{},{}", "{2}", "1 of the 30 listed people match no tie, such as 30.*they know nobody"),
    ],
)
def test_people_who_match_no_tie_are_explained(tmp_path, ties, listed, cause):
    (warning,) = list_warnings(load(tmp_path, lines(ties), people=list_people("id\n", listed)))
    assert re.search(cause, warning)


@pytest.mark.slow
@pytest.mark.parametrize("size", [2, 3, 30, 31, 83, 100])
@pytest.mark.parametrize(("bank", "share"), [("ours", 0), ("ours", 0.8), ("Rival B", 0.6)])
def test_the_market_is_exactly_the_network(size, bank, share):
    graph = nx.path_graph(size)
    graph.add_nodes_from(range(int(share * size)), bank=bank)
    scenario = town(network=graph, customers=None)
    assert scenario.baseline_option.market.people == size
    assert not list_warnings(scenario)


def test_unused_columns_of_a_data_frame_are_not_saved():
    scenario = town(network=FRAME.assign(phone="555-0100"), customers=None)
    (content,) = scenario.files.values()
    assert b"555" not in content
    assert get_network(scenario).nodes.summary.endswith("unused columns: phone")


@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("a.graphml", "<graphml><graph>"),
        ("a.gml", "graph [ node ["),
        ("a.gz", gzip.compress(b"1 2\n", mtime=0)[:-9]),
    ],
)
def test_damaged_files_are_refused(tmp_path, name, content):
    with pytest.raises(InputError, match="the data file cannot be read"):
        load(tmp_path, content, name)


def test_column_numbers_above_unordered_ties_are_no_tie(tmp_path):
    ties = [((7 * n + 5) % 40, (7 * n + 8) % 40) for n in range(40)]
    expected = {frozenset(map(str, tie)) for tie in ties}
    assert {*read_ties(load(tmp_path, pd.DataFrame(ties).to_csv(index=False)))} == expected
    in_order = pd.DataFrame(sorted([(0, 1), *ties])).to_csv(index=False, header=False)
    assert {*read_ties(load(tmp_path, in_order))} == expected | {frozenset("01")}


def test_email_addresses_are_never_headings(tmp_path):
    assert len(read_ties(load(tmp_path, lines("u{}@a.org,u{}@a.org", "al@b.org,bo@b.org\n")))) == 61
