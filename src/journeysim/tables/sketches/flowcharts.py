"""The reader for Mermaid flowcharts: nodes, subgraphs, and arrows whose labels give shares and delays."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from dataclasses import replace
from itertools import product

from journeysim.language import _, lazy_format
from journeysim.tables.sketches import words
from journeysim.tables.sketches.journeys import decode_entities
from journeysim.tables.sketches.model import (
    Link,
    Note,
    Sketch,
    Step,
    WrittenDuration,
    add_durations,
    list_reachable,
    name_lines,
)
from journeysim.tables.sketches.values import parse_link, split_duration

_NODE = re.compile(
    r"\s*(?P<id>\w+(?:[-.]\w+)*) ?(?:"
    + "|".join(
        rf"{re.escape(left)}((?:\"[^\"]*\"|[^\"])*?){right}"
        for left, right in (
            ("(((", r"\)\)\)"), ("((", r"\)\)"), ("([", r"\]\)"), ("[[", r"\]\]"), ("[(", r"\)\]"),
            ("[/", r"[/\\]\]"), ("[\\", r"[/\\]\]"), ("{{", "}}"), ("[", r"\]"), ("(", r"\)(?!\))"),
            ("{", "}"), (">", r"\]"), ("@{", "}"),
        )
    )
    + r")?(?::::[\w-]*\w)?\s*"
)  # fmt: skip
_ARROW = re.compile(
    r"(?:\w+@)?(?:[<xo]?(?:--+[->]|==+[=>]|-?\.+->?|(?:--+|==+)[xo])|->|→|~~~+"
    r"|<?(?:--|==|-\.)(?P<inline>.+?)(?:--+[->xo]|==+[=>xo]|\.+->?))\s*(?:\|(?P<label>[^|]*)\|)?"
)
_STATEMENT = re.compile(r'(?:"[^"]*"|\[[^\]]*\]|\([^)]*\)|\{[^}]*\}|\|[^|]*\||[#&]\w+;|%(?!%)|[^;%])+|%%.*')
_SUBGRAPH = re.compile(r"subgraph (?:([^\s\[]+) ?\[(.*)\]|(.*))")
_OTHER_KEYWORD = re.compile(
    r"(style|classDef|class|linkStyle|click|direction) (?![-=&])|\w+@\{ ?(animat|curve)"
)
_MAX_FOLDED_LINKS = 20
_MAX_NODES = 1000
"""The size from which a chart is not worked through, because it has too many steps in any case."""
_INSTANT = WrittenDuration(0)


def read_flowchart(lines: Mapping[int, str], named: Collection[str]) -> tuple[Sketch, set[int]]:
    """Return the steps in the numbered lines that follow ``flowchart``, and the numbers of the lines used."""
    chart, used, pending = _Chart(), set[int](), dict[int, str]()
    for number, line in lines.items():
        pending[number] = line
        text = "<br>".join(pending.values())
        if (
            text.count('"') % 2
            and "%%" not in line
            and any('"' in lines.get(number + n, "") for n in (1, 2, 3))
        ):
            continue  # a label goes on in the next line
        statements = [part.strip() for part in _STATEMENT.findall(text) if part.strip()]
        left = [statement for statement in statements if not chart.read(statement)]
        if left != statements:
            used.update(pending)
            chart.sketch.unused += [Note(name_lines(min(pending), number), part) for part in left]
        pending.clear()
    return (chart.build(named), used) if chart.arrows else (Sketch(), set())


def _to_plain(label: str) -> str:
    """Return a label without quotes and markup. Its line breaks become newlines."""
    label = re.sub(r"(?i)<br ?/?>|\\n", "\n", label.strip().strip('"`'))
    return decode_entities(re.sub(r"</?[a-z]+>|\*\*|fa[bsr]?:fa-[\w-]+", "", label)).strip()


def _parse_node(label: str, named: Collection[str]) -> Step:
    """Return the step for a label, which can give an actor and a duration: ``Clerk: checks (5 min)``."""
    step, name = Step(""), label
    for part in re.findall(r"(?<=[(（\n,，:：])[^()（）\n,，:：]+|^[^\n:：]+(?=[:：])", label):
        duration, rest = split_duration(part.strip())
        if duration and not rest and not step.duration:
            step.duration = duration
        elif not step.actors and (
            part.strip().casefold() in named
            or (words.is_actor(part.strip()) and len(part.split()) <= 2)
            or (words.PRODUCT.search(part) and len(part.split()) == 1)
        ):
            step.actors = (part.strip(),)
        else:
            continue
        name = re.sub(r"[(（][\s,，]*[)）]", "", name.replace(part, "", 1)).strip(" \n,，:：")
    step.name = " ".join((name or label).split())
    return step


class _Chart:
    """The nodes and arrows of a flowchart, which `build` turns into steps."""

    def __init__(self) -> None:
        self.sketch = Sketch()
        self.arrows: list[tuple[str, str, str]] = []  # the ids at both ends, and the label
        self._labels: dict[str, str] = {}  # by id
        self._decisions: set[str] = set()
        self._subgraphs: dict[str, tuple[str, list[str]]] = {}  # the title and the nodes, by id
        self._open: list[str] = []

    def read(self, statement: str) -> bool:
        """Add a statement, and return whether it was of use. A faulty one adds nothing."""
        if subgraph := _SUBGRAPH.fullmatch(statement):
            self._open.append(subgraph[1] or subgraph[3])
            self._open[-1] += (
                " " * (self._open[-1] in self._subgraphs) * len(self._subgraphs)
            )  # a title can recur
            self._subgraphs[self._open[-1]] = (" ".join(_to_plain(subgraph[2] or self._open[-1]).split()), [])
            return True
        if statement == "end":
            return bool(self._open and self._open.pop())
        groups, arrows, at = [list[re.Match[str]]()], list[re.Match[str]](), 0
        while not _OTHER_KEYWORD.match(statement) and (node := _NODE.match(statement, at)):
            groups[-1].append(node)
            if node.end() == len(statement):
                self._add(groups, arrows)
                return True
            if arrow := _ARROW.match(statement, node.end()):
                groups.append([])
                arrows.append(arrow)
            elif statement[node.end()] != "&":
                break
            at = arrow.end() if arrow else node.end() + 1
        return False

    def _add(self, groups: list[list[re.Match[str]]], arrows: list[re.Match[str]]) -> None:
        for node in (node for group in groups for node in group):
            name, label = node["id"], next(filter(None, node.groups()[1:]), "")
            shape = node.string[node.end("id") : node.end()].lstrip()
            if re.match(r"\{(?!\{)|@.*shape: *(diam|decision|question)", shape):
                self._decisions.add(name)
            if shape.startswith("@"):
                label = "".join(re.findall(r'label: *("[^"]*"|[^,]*)', label))
            earlier = self._labels.get(name, name)
            self._labels[name] = _to_plain(label) or earlier
            if earlier not in (name, self._labels[name]):
                self.sketch.unused.append(Note(name, earlier, lazy_format("replaced by a later label")))
            for subgraph in self._open:
                self._subgraphs[subgraph][1].append(name)
        for sources, arrow, targets in zip(groups, arrows, groups[1:], strict=False):
            label = " ".join(_to_plain(arrow["inline"] or arrow["label"] or "").split())
            if arrow[0].startswith(("~", "<")):  # an invisible link, or the way back on a double arrow
                self.sketch.unused.append(Note("~~~" if arrow[0][0] == "~" else "<--", arrow.string))
            if not arrow[0].startswith("~"):
                self.arrows += [(one["id"], other["id"], label) for one, other in product(sources, targets)]

    def build(self, named: Collection[str]) -> Sketch:
        """Return the sketch, in which decisions, the start and the end have become links."""
        steps = {
            name: _parse_node(text, named)
            for name, text in self._labels.items()
            if name not in self._subgraphs
        }
        decisions = {steps[name] for name in self._decisions & steps.keys() if not steps[name].actors}
        members = self._apply_subgraphs(steps, named)
        for source, target, label in self.arrows:
            # An arrow at a subgraph leaves its last node or enters its first.
            sources, targets = (
                members.get(name, [steps[name]] if name in steps else []) for name in (source, target)
            )
            if sources and targets:
                sources[-1].links.append(parse_link(targets[0], label))
            else:
                self.sketch.unused.append(Note(f"{source} → {target}", label))
        nodes = [*steps.values()]
        if not 0 < len(nodes) <= _MAX_NODES:
            return replace(self.sketch, steps=nodes)
        first = self._find_start(nodes)
        nodes = [first, *(node for node in nodes if node is not first)]
        for node in nodes:
            self.sketch.complete_shares(node)
        for node in nodes[1:]:
            is_end = not node.links and words.END.fullmatch(node.name)
            is_decision = node in decisions and len(node.links) > 1
            if (is_end or is_decision) and not node.duration:
                node.duration, node.actors = _INSTANT, ()
                if _fold(node, nodes):
                    nodes.remove(node)
        if words.START.fullmatch(first.name) or (
            first in decisions and len(first.links) > 1 and not first.duration
        ):
            first.duration, first.actors = _INSTANT, ()
            only, *others = first.links or [Link(None)]
            if only.to and not (others or only.delay or only.label or first in list_reachable([only.to])):
                nodes = [only.to, *(node for node in nodes[1:] if node is not only.to)]
        for name, (title, _nodes) in self._subgraphs.items():
            if not any(step in nodes and step.actors != () for step in members[name]):
                self.sketch.unused.append(Note("subgraph", title))
        self.sketch.steps = _sort_by_flow(nodes)
        return self.sketch

    def _apply_subgraphs(self, steps: Mapping[str, Step], named: Collection[str]) -> dict[str, list[Step]]:
        """Make each subgraph an actor's lane or a stage, and return its steps by its id."""
        titles = [title for title, _nodes in self._subgraphs.values()]
        are_lanes = any(words.CUSTOMER.fullmatch(title) or title.casefold() in named for title in titles)
        members, claimed = dict[str, list[Step]](), dict[str, str]()
        for name, (title, nodes) in self._subgraphs.items():
            # As in Mermaid, a node belongs to the first subgraph that mentions it, and to those inside that.
            own = [
                node
                for node in dict.fromkeys(nodes)
                if node in steps and self._is_inside(name, claimed.setdefault(node, name))
            ]
            members[name] = [steps[node] for node in own]
            for step in members[name]:
                if words.BACK_OFFICE.search(title):
                    step.is_back_office = True
                elif are_lanes or words.is_actor(title):
                    step.actors = (*dict.fromkeys((*(step.actors or ()), title)),)
                else:
                    step.texts["stage"] = " / ".join(filter(None, (step.texts.get("stage"), title)))
        return members

    def _is_inside(self, inner: str, outer: str) -> bool:
        return {*self._subgraphs[inner][1]} <= {*self._subgraphs[outer][1]}

    def _find_start(self, nodes: list[Step]) -> Step:
        """Return the node from which most others follow, or a new one that leads to several such entries."""
        targets = {link.to for node in nodes for link in node.links}
        reach = {node: {*list_reachable([node])} for node in nodes if node not in targets or node is nodes[0]}
        first = max(reach, key=lambda node: (bool(words.START.fullmatch(node.name)), len(reach[node])))
        entries = [
            node
            for node in reach
            if node is first or (node not in reach[first] and reach[node] & reach[first])
        ]
        if len(entries) == 1 or words.START.fullmatch(first.name):
            return first
        self.sketch.guesses.append(
            Note(", ".join(node.name for node in entries), "", lazy_format("customers begin at any of these"))
        )
        return Step(_("Start"), (), _INSTANT, links=[*map(Link, entries)])


def _sort_by_flow(nodes: list[Step]) -> list[Step]:
    """Return the first node, and then each one after those that lead to it, as far as loops allow."""
    waiting = {node: set[Step]() for node in nodes[1:]}
    for node in nodes:
        for target in (link.to for link in node.links if link.to in waiting):
            waiting[target].add(node)
    placed = {nodes[0]: None}
    while waiting:
        node = min(
            waiting,
            key=lambda each: (placed.keys().isdisjoint(waiting[each]), not waiting[each] <= placed.keys()),
        )
        placed[node] = None
        del waiting[node]
    return [*placed]


def _fold(node: Step, nodes: list[Step]) -> bool:
    """Replace the links to a decision or the end by its own links, and return whether that was possible."""
    sources = [source for source in nodes if any(link.to is node for link in source.links)]
    if (
        node in sources
        or not sources
        or any(len(source.links) * len(node.links) > _MAX_FOLDED_LINKS for source in sources)
    ):
        return False

    def extend(link: Link) -> list[Link]:
        return [
            Link(
                onward.to,
                (link.share or 0) * (onward.share or 0),
                add_durations(link.delay, onward.delay),
                " ".join(filter(None, (link.label, node.name, onward.label))),
                link.is_guess or onward.is_guess,
            )
            for onward in node.links
        ] or [replace(link, to=None)]

    for source in sources:
        source.links = [new for link in source.links for new in (extend(link) if link.to is node else [link])]
    return True
