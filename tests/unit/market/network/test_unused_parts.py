"""Pajek files are read section by section, and every reader of networks names what it leaves out."""

from __future__ import annotations

import networkx as nx
import pytest
from tests.unit.market.network.test_formats import get_network, load, read_ties, workbook

from journeysim import InputError

NAMES = '*Vertices 4\n1 "Ada"\n2 "Bo Li" 0.1 0.2 0.5 box ic Red\n3 O\'Day\n4 "Nan" [1-5, 7]\n'
STAR = {frozenset(pair) for pair in ("12", "13", "14", "23")}
NAMED = {frozenset({"1": "Ada", "2": "Bo Li", "3": "O'Day", "4": "Nan"}[end] for end in tie) for tie in STAR}
EDGES = "1 2\n1 3\n1 4\n2 3\n"
PAJEK = {
    "lists": ("*Vertices 4\n*Edgeslist\n1 2 3 4\n2 -3\n4\n", STAR, ""),
    "arc lists": (f"{NAMES}*Arcslist\n1 2 3\n4 1\n3 2\n", NAMED, ""),
    "comments": (f"% a club\n{NAMES}*Arcs\n*Edges\n% close friends\n1 2 % kin\n{EDGES}", NAMED, ""),
    "relations": (f'{NAMES}*Arcs :1 "kin"\n1 2\n1 3\n*Arcs :2 "work"\n1 4\n*Edges\n2: 2 3\n', NAMED, ""),
    "matrices": (
        f"{NAMES}*Matrix :1\n0 1 0.5 0\n0 0 0 0\n0 0 0 0\n0 0 0 0\n*Matrix :2\n0 0 0 1 0 0 1 0\n" + "0 " * 8,
        NAMED,
        "",
    ),
    "two modes": ("*Vertices 4 1\n*Matrix\n1 1 1\n", STAR - {frozenset("23")}, "two modes"),
    "repeated labels": (f'*vertices\t4\n1 "Li"\n2 "Li"\n *edges\n{EDGES}', STAR, "identified by number"),
    "project": (
        (
            f"*Partition age\n*Vertices 4\n1\n2\n1\n2\n*Network club\n{NAMES}*Edges\n{EDGES}"
            f"*Network work\n{NAMES}*Edges\n3 4\n*Vector pay\n*Vertices 4\n1\n2\n3\n4\n"
        ),
        NAMED,
        "not used: *Partition age, *Network work, *Vector pay",
    ),
    "labels like headings": (
        '*Vertices 4\n1 "from"\n2 "to"\n3 "3"\n4 "Total"\n*Arcs\n1 2\n4 3\n',
        {frozenset(("from", "to")), frozenset(("3", "Total"))},
        "",
    ),
    "stray lines": (f"Our club\n{NAMES}*Edges\n{EDGES}old friends\n", NAMED, '"Our club", "old friends"'),
}


def summarise(scenario):
    return get_network(scenario).nodes.summary


@pytest.mark.parametrize("name", PAJEK)
def test_pajek_sections(tmp_path, name):
    text, ties, remark = PAJEK[name]
    scenario = load(tmp_path, text.replace("\n", "\r\n"), "club.paj")
    assert {*read_ties(scenario)} == ties
    assert "has 4 people" in summarise(scenario)
    assert remark in summarise(scenario)
    assert ("not used" in summarise(scenario)) == (name in ("project", "stray lines"))


def test_pajek_keeps_weights_banks_and_unmentioned_vertices(tmp_path):
    graph = nx.Graph([(1, 2, {"weight": 9}), (2, 3, {"weight": 1})])
    nx.set_node_attributes(graph, "ours", "bank")
    scenario = load(tmp_path, lambda path: nx.write_pajek(graph, path), "a.net")
    assert read_ties(scenario) == {frozenset("12"): True, frozenset("23"): False}
    assert get_network(scenario).nodes.banks[""].size == 3
    assert "has 6 people" in summarise(load(tmp_path, f"*Vertices 6\n*Edges\n{EDGES}", "a.net"))


@pytest.mark.parametrize(
    ("name", "text", "message"),
    [
        ("a.net", "*Vertices 2\n*Events\nTI 1\n", r"not supported, found \*Events"),
        ("a.net", "*Vertices 2\n*Matrix\n0 1\n1\n", "a matrix of 2 by 2 numbers"),
        ("a.net", "*Vertices 99999999999\n", "at most"),
        ("a.dl", f"dl\nN=4\ndata:\n{EDGES}", "GraphML.*Pajek.*a.dl.*edge list"),
        ("a.txt", f"DL n=4 format=edgelist1\ndata:\n{EDGES}", "GraphML.*DL n=4.*edge list"),
        ("a.txt", f"*Node data\nID\n1\n*Tie data\nfrom to\n{EDGES}", "edge list"),
        ("a.txt", "1 Ada\n2 Bo\n#\n1 2\n", "edge list"),
        ("a.txt", "digraph G {\n1 -> 2;\n}\n", "edge list"),
        ("a.txt", '{"nodes": [1, 2], "links": [[1, 2]]}', "edge list"),
        ("a.xml", '<?xml version="1.0"?>\n<graph><node id="1"/></graph>', "edge list"),
        ("a.graphml", "<graphml>\n<graph>\n</graphml>", "cannot be read, found invalid GraphML in line 3"),
        ("a.parquet", "PAR1xx", "cannot be read, hint: it may be damaged"),
        ("a.gml", "graph [ edge [ source 1 target 2 ] ]", "found invalid GML, hint: it may be damaged"),
    ],
)
def test_refusals_are_in_our_own_words(tmp_path, name, text, message):
    with pytest.raises(InputError, match=message):
        load(tmp_path, text, name)


NODES = "".join(f'<node id="{n}"/>' for n in range(1, 5))
GRAPH = "".join('<edge source="{}" target="{}"/>'.format(*tie) for tie in map(sorted, STAR))
MIXED = GRAPH.replace("/>", ' directed="true"/>', 1)
TWICE = EDGES * 2
TABLES = {
    "title.csv": ("Our club\nfrom,to\n" + EDGES.replace(" ", ",") + "Total,\n", '"Our club", "Total"'),
    "headings.txt": (f"# a club\n{TWICE}old friends\n{EDGES}END\n", '"# a club", "old friends", "END"'),
    "remarks.txt": (f"; a club, 2026\n{EDGES}/* old ties */\n", '"; a club, 2026", "/* old ties */"'),
    "label.txt": (f"Nodes: 4\n{EDGES}", '"Nodes: 4"'),
    "size.mtx": (f"%%MatrixMarket\n7 9 4\n{EDGES}", '"%%MatrixMarket", "7 9 4"'),
    "keys.edgelist": (EDGES.replace("\n", " {'weight': 2, 'since': 3}\n"), "since"),
    "sheets.xlsx": (workbook([["read me"]], [[*tie] for tie in STAR]), "sheet Sheet1"),
    "graphs.graphml": (
        (
            f'<graphml><graph edgedefault="undirected">{NODES}{MIXED}'
            f"</graph><graph>{NODES}{GRAPH}</graph></graphml>"
        ),
        "4 edges in further graphs or with a repeated id",
    ),
}


@pytest.mark.parametrize("name", TABLES)
def test_other_parts_of_a_file_are_named_and_are_no_people(tmp_path, name):
    content, unused = TABLES[name]
    scenario = load(tmp_path, content, name)
    assert {*read_ties(scenario)} == STAR
    assert "has 4 people" in summarise(scenario)
    assert summarise(scenario).endswith(f"not used: {unused}")


def test_nan_is_a_name_and_missing_ids_are_named(tmp_path):
    text = "who,knows\nAda,Nan\nNan,Null\nAda,Null\nwho,knows\nAda,NaN\nSource: survey\n"
    summary = summarise(load(tmp_path, text))
    assert "has 3 people, 3 ties" in summary
    assert summary.endswith('treated as a missing id: NaN; not used: "Source: survey", "who knows"')


def test_headings_between_ties_are_left_out_and_doubtful_people_are_named(tmp_path):
    summary = summarise(load(tmp_path, "from,to\nFamily\nAda,Bo\nWork\nADA,Bo\nEve,\n"))
    assert "has 4 people, 2 ties" in summary
    assert "people without ties: 1; counted as different people: ADA, Ada" in summary
    assert summary.endswith('guessed to be people, not headings: Eve; not used: "Family", "Work"')


@pytest.mark.parametrize(
    ("text", "people", "said"),
    [
        ("from,to,weight\nAda,Bo,1\nSecond survey,,\nMary Ann,,\nWave 3,,\n", 3, '"Second survey", "Wave 3"'),
        ("来源,目标\n张三,李四\n第二次调查,\n赵六,\n", 3, 'not headings: 赵六; not used: "第二次调查"'),
        ("from,to\nCorner shop,Bo\nVillage bakery,\n", 3, "not headings: Village bakery"),
        ("; our own club\nfrom;to\nAda;Bo\n; second part\nBo;Di\n;Eve\n", 4, '"; second part"'),
        (";from;to\n0;Ada;Bo\n1;Bo;Di\n", 3, "columns used: from, to"),
        ("| from | to |\n|:--|---|\n| Ada | Bo |\n", 2, 'not used: ":-- ---"'),
        ("(1, 2)\n(2, 3)\n(3, 1)\n", 3, "3 ties"),
        ('from,to\nAda,"Bo, Di"\nBo,"Lee, Ann"\n', 4, "not a list: Bo, Di; columns"),
    ],
)
def test_people_are_told_from_other_text(tmp_path, text, people, said):
    summary = summarise(load(tmp_path, text))
    assert f"has {people} people" in summary
    assert said in summary
