"""The reader for Mermaid flowcharts: nodes, subgraphs, and arrows whose labels give shares and delays."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from itertools import product

import yaml

from journeysim.language import _, lazy_format
from journeysim.tables.sketches import words
from journeysim.tables.sketches.journeys import decode_entities
from journeysim.tables.sketches.markup import TAG
from journeysim.tables.sketches.model import (
    Link,
    Note,
    Sketch,
    Step,
    add_durations,
    list_reachable,
    name_lines,
)
from journeysim.tables.sketches.subjects import COMMAND, find_subject
from journeysim.tables.sketches.values import parse_link, split_duration

_NODE = re.compile(
    r"\s*(?P<id>\w+(?:[-.&'/+#$*!?]\w+)*[?？!]?) ?(?:"
    + "|".join(
        rf"{re.escape(left)}((?:\"[^\"]*\"|[^\"])*?){right}"
        for left, right in (
            ("(((", r"\)\)\)"), ("((", r"\)\)"), ("([", r"\]\)"), ("[[", r"\]\]"), ("[(", r"\)\]"),
            ("[/", r"[/\\]\]"), ("[\\", r"[/\\]\]"), ("{{", "}}"), ("(-", r"-\)"),
            ("[", r"\]"), ("(", r"\)(?!\))"),
            ("{", "}"), (">", r"\]"), ("@{", "}"),
        )
    )
    + r")?(?::::[\w-]*\w)?\s*"
)  # fmt: skip
_ARROW = re.compile(
    r"(?:\w+@)?(?:[<xo]?(?:--+[->]|==+[=>]|-?\.+->?|(?:--+|==+)[xo])|->|→|~~~+"
    r"|<?(?:--|==|-\.)(?P<inline>.+?)(?:--+[->xo]|==+[=>xo]|\.+->?))\s*(?:\|(?P<label>\s*\"[^\"]*\"\s*|[^|]*)\|)?"
)
_STATEMENT = re.compile(
    r'(?:"[^"]*"|\[[^\]]*\]|\([^)]*\)|\{[^}]*\}|\|(?:"[^"]*"|[^|]*)\||[#&]\w+;|%(?!%)|[^;%])+|%%.*'
)
_SUBGRAPH = re.compile(r"subgraph (?:([^\s\[]+) ?\[(.*)\]|(.*))")
_OTHER_KEYWORD = re.compile(
    r"(style|classDef|class|linkStyle|click|direction) (?![-=&])|\w+@\{ ?(animat|curve)"
)
_ARROW_AT_END = re.compile(r"(?:--[->]|==>|\.->|&)\s*(?:\|[^|]*\|)?$")
_ASIDE = re.compile(r"(?<=[(（\n,，:：])[^()（）\n,，:：]+|^[^\n:：]+(?=[:：])")
_ACTOR_PLACES = (
    r"^([^\n,，:：]+)[:：]",
    r"[(（][\s,，]*([^()（）,，]+?)[\s,，]*[)）]",
    r"[\n:：]\s*([^a-z\s][^\n,，:：]*)$",  # a small letter would continue the sentence
)
_SHAPES = {
    "decision": r"\{(?!\{)|diam|decision|question",
    "dot": r"start|stop|junction|fork|join|(sm|small|fr?|framed|filled|cross|crossed)-circ|summary"
    r'|[(\[]+[ "]*[)\]]',
    "note": r"comment|brace|text|\[\(|cyl|db|database",
    "terminal": r"\([(\[]|stadium|pill|terminal|circ|dbl-circ|double-circle",
}
"""How each shape that is no plain box begins, as brackets or as a name. A dot is drawn without text."""
_LANE_SUFFIX = re.compile(r"^\W+|(?i: (actions?|(swim)?lane|side)|行为|泳道)$")
_MAX_STATEMENT_LINES = 8
_MAX_FOLDED_LINKS = 20
_MAX_NODES = 1000
"""The size from which a chart is not worked through, because it has too many steps in any case."""


def read_flowchart(
    lines: Mapping[int, str], named: Collection[str], *, has_lanes: bool
) -> tuple[Sketch, set[int]]:
    """Return the steps in the numbered lines that follow ``flowchart``, and the numbers of the lines used."""
    chart = _Chart(has_lanes=has_lanes)
    used = set[int]()
    for numbers, text in _join_lines(lines):
        statements = [part.strip() for part in _STATEMENT.findall(text) if part.strip()]
        left = [statement for statement in statements if not chart.read(statement)]
        if left != statements:
            used.update(numbers)
            chart.sketch.unused += [Note(name_lines(numbers[0], numbers[-1]), part) for part in left]
    return (chart.build(named), used) if chart.arrows else (Sketch(), set())


def _join_lines(lines: Mapping[int, str]) -> Iterator[tuple[list[int], str]]:
    """Yield each line with its number, joined with those in which its label or its arrow goes on."""
    numbers = list(lines)
    while numbers:
        text, count = lines[numbers[0]], 1
        while count < len(numbers) and "%%" not in text:
            ahead = [lines[number] for number in numbers[count : count + _MAX_STATEMENT_LINES]]
            lengths = (n for n in range(len(ahead) + 1) if _is_closed("".join([text, *ahead[:n]])))
            if length := next(lengths, 0):
                text, count = "<br>".join([text, *ahead[:length]]), count + length
            elif ahead[0] != "end" and (
                _ARROW_AT_END.search(text) or ahead[0].startswith(("-->", "-- ", "==", "-."))
            ):
                text, count = f"{text} {ahead[0]}", count + 1
            else:
                break
        yield numbers[:count], text
        del numbers[:count]


def _is_closed(text: str) -> bool:
    """Return whether a text closes every quote and bracket that it opens."""
    bare = re.sub(r'"[^"]*"', "", text)
    return '"' not in bare and all(
        bare.count(left) <= bare.count(right) for left, right in ("[]", "()", "{}")
    )


def _parse_settings(text: str) -> dict[str, str]:
    """Return the YAML inside a node's ``@{...}``, or nothing if it is faulty."""
    entries = re.sub(r",?<br>(?=\w+:|$)", ", ", text).strip(", ")
    entries = re.sub(r"\b(shape|label):(?! )", r"\1: ", entries)
    try:
        settings = yaml.load(f"{{{entries}}}", yaml.BaseLoader)  # noqa: S506 -- only texts
    except yaml.YAMLError, RecursionError:
        return {}
    return {key: value for key, value in settings.items() if isinstance(value, str)}


def _to_plain(label: str) -> str:
    """Return a label without quotes and markup. Its line breaks become newlines."""
    label = re.sub(r"(?<![\w*])([*_]{1,3})(\S.*?)\1(?![\w*])", r"\2", label) if "`" in label else label
    label = re.sub(r"(?i)<br ?/?>|\\n", "\n", label.strip().strip('"`'))
    return decode_entities(re.sub(r"\*\*|fa[bsr]?:fa-[\w-]+", "", TAG.sub("", label))).strip()


def _parse_node(label: str, named: Collection[str]) -> Step:
    """Return the step for a label, which can give an actor and a duration: ``Clerk: checks (5 min)``."""
    step, name = Step(""), label
    for part in _ASIDE.finditer(label):
        duration, rest = split_duration(part[0].strip())
        if duration and not rest and not step.duration:
            step.duration, name = duration, _cut_out(part)
    # After a comma, a word is an item of a list, except in "Checks, Clerk, 5 min".
    after_comma = (
        [r"[,，]([^,，]+)$"]
        if step.duration and len(re.findall("[,，]", label)) == 2 > name.count(",")
        else []
    )
    for part in (part for place in (*_ACTOR_PLACES, *after_comma) for part in re.finditer(place, name)):
        if _is_actor(part[1].strip(), named):
            step.actors, name = (part[1].strip(),), _cut_out(part)
            break
    step.name = " ".join((name or label).split())
    return step


def _cut_out(part: re.Match[str]) -> str:
    """Return a label without one part, and without the brackets and commas that this leaves over."""
    rest = part.string[: part.start()] + part.string[part.end() :]
    return re.sub(r"[(（][\s,，]*[)）]|[,，]\s*(?=[,，)）])|(?<=[(（])[,，]\s*", "", rest).strip(" \n,，:：")


def _is_actor(text: str, named: Collection[str]) -> bool:
    """Return whether a part of a label is just the name of an actor, unlike "via Web"."""
    is_name = len(text.split()) <= 2 and not re.match(r"(?i)(via|by|on|in|at|to|from|with|or|and) ", text)
    is_product = words.PRODUCT.search(text) and " " not in text
    return text.casefold() in named or bool(is_product) or (is_name and words.is_actor(text))


class _Chart:
    """The nodes and arrows of a flowchart, which `build` turns into steps."""

    def __init__(self, *, has_lanes: bool) -> None:
        self.sketch, self._has_lanes = Sketch(), has_lanes
        self.arrows: list[tuple[str, str, str]] = []  # the ids at both ends, and the label
        self._labels: dict[str, str] = {}  # by id
        self._shapes: dict[str, str] = {}  # by id
        self._subgraphs: dict[str, tuple[str, list[str]]] = {}  # the title and the nodes, by id
        self._open: list[str] = []

    def read(self, statement: str) -> bool:
        """Add a statement, and return whether it was of use. A faulty one adds nothing."""
        if subgraph := _SUBGRAPH.fullmatch(statement):
            self._open.append(subgraph[1] or subgraph[3])
            if self._open[-1] in self._subgraphs:  # a title can recur
                self._open[-1] += " " * len(self._subgraphs)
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
            if shape.startswith("@"):
                settings = _parse_settings(label)
                shape = settings.get("shape", "")
                label = settings.get("label", "" if settings else label)
            kinds = (kind for kind, start in _SHAPES.items() if re.match(start, shape))
            self._shapes[name] = next(kinds, self._shapes.get(name, ""))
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
        for name, step in steps.items():
            step.shape = self._settle_shape(name, step)
        notes = [
            steps.pop(name) for name in list(steps) if steps[name].shape == "note" and self._detach(name)
        ]
        members = self._apply_subgraphs(steps, named)
        self._link({name: [step] for name, step in steps.items()} | members)
        nodes = list(steps.values())
        if not 0 < len(nodes) <= _MAX_NODES:
            return replace(self.sketch, steps=nodes)
        first = self._find_start(nodes)
        nodes = [first, *(node for node in nodes if node is not first)]
        for node in nodes:
            self.sketch.complete_shares(node)
        self.sketch.boxes = [*_sort_by_flow(nodes), *(replace(note, kind="marker") for note in notes)]
        _fold_ends_and_markers(nodes)
        nodes = _skip_start(nodes)
        for name, (title, _nodes) in self._subgraphs.items():
            if not any(step in nodes and step.actors != () for step in members[name]):
                self.sketch.unused.append(Note("subgraph", title))
        self.sketch.steps = _sort_by_flow(nodes)
        return self.sketch

    def _settle_shape(self, name: str, step: Step) -> str:
        """Return a node's shape, unless its text shows it to be work or to be empty."""
        shape, subject = self._shapes[name], find_subject(step.name)
        if words.PLACEHOLDER.fullmatch(step.name):
            return "dot"
        is_inner = all(any(arrow[end] == name for arrow in self.arrows) for end in (0, 1))
        is_work = COMMAND.match(step.name) or (subject and not words.CUSTOMER.search(subject))
        is_step = shape == "terminal" and (is_work or (is_inner and not words.RESULT.search(step.name)))
        return "" if is_step or ((step.actors or step.duration) and shape != "note") else shape

    def _detach(self, note: str) -> bool:
        """Name a comment or database as not used, and remove its arrows unless the journey needs them."""
        own = [arrow for arrow in self.arrows if note in arrow[:2]]
        sources, targets = ({arrow[end] for arrow in own} - {note} for end in (0, 1))
        others = [arrow for arrow in self.arrows if arrow not in own]
        is_aside = targets <= sources or sources <= {source for source, _target, _label in others}
        self.sketch.unused.append(
            Note(note, " ".join(" ".join([self._labels[note], *(each[2] for each in own)]).split()))
        )
        self.arrows = others if is_aside else self.arrows
        return is_aside

    def _link(self, members: Mapping[str, list[Step]]) -> None:
        """Turn the arrows into links, given the steps for which each node and subgraph stands."""
        forward = [(members[source], members[target]) for source, target, _label in self.arrows]
        backward = [(targets, sources) for sources, targets in forward]
        for (source, target, label), (sources, targets) in zip(self.arrows, forward, strict=True):
            if not (sources and targets):
                self.sketch.unused.append(Note(f"{source} → {target}", label))
                continue
            entry = (_list_loose_ends(targets, backward) or targets)[0]
            exits = _list_loose_ends(sources, forward) or sources[-1:]
            onward = [
                step for step in exits if not (words.LOSS.search(step.name) or words.END.fullmatch(step.name))
            ]
            for step in onward or exits:
                step.links.append(parse_link(entry, label))

    def _apply_subgraphs(self, steps: Mapping[str, Step], named: Collection[str]) -> dict[str, list[Step]]:
        """Make each subgraph an actor's lane or a stage, and return its steps by its id."""
        titles = [_LANE_SUFFIX.sub("", title) for title, _nodes in self._subgraphs.values()]
        are_lanes = self._has_lanes or any(
            words.CUSTOMER.fullmatch(title) or title.casefold() in named for title in titles
        )
        members = dict[str, list[Step]]()
        claimed = dict[str, str]()
        lanes: dict[Step, str] = {}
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
                elif (
                    (are_lanes and step not in lanes)
                    or words.is_actor(title)
                    or (step in lanes and words.PERSON.search(title))
                ):
                    lanes[step] = _LANE_SUFFIX.sub("", title) or title  # the innermost comes last
                else:
                    step.texts["stage"] = " / ".join(filter(None, (step.texts.get("stage"), title)))
        for step, lane in lanes.items():
            step.actors = step.actors or (
                None if step.shape == "terminal" else (find_subject(step.name) or lane,)
            )
        return members

    def _is_inside(self, inner: str, outer: str) -> bool:
        return set(self._subgraphs[inner][1]) <= set(self._subgraphs[outer][1])

    def _find_start(self, nodes: list[Step]) -> Step:
        """Return the node from which most others follow, or a new one that leads to several such entries."""
        targets = {link.to for node in nodes for link in node.links}
        reach = {
            node: set(list_reachable([node])) for node in nodes if node not in targets or node is nodes[0]
        }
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
        return Step(_("Start"), (), kind="marker", links=list(map(Link, entries)))


def _list_loose_ends(group: list[Step], arrows: list[tuple[list[Step], list[Step]]]) -> list[Step]:
    """Return the steps of a subgraph that no arrow leaves or, failing that, no arrow within it."""
    if len(group) == 1:
        return group
    own = [(sources, targets) for sources, targets in arrows if set(sources) < set(group)]
    linked = {step for sources, _targets in own for step in sources}
    linked_within = {step for sources, targets in own if set(targets) <= set(group) for step in sources}
    return [step for step in group if step not in linked] or [
        step for step in group if step not in linked_within
    ]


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
    return list(placed)


def _is_marker(node: Step) -> bool:
    return node.shape in ("dot", "note") or (node.shape == "decision" and len(node.links) > 1)


def _fold_ends_and_markers(nodes: list[Step]) -> None:
    """Make the ends and markers after the first node instant, and remove those that links can replace."""
    for node in nodes[1:]:
        is_end = not node.links and words.END.fullmatch(node.name)
        if (is_end or _is_marker(node)) and not node.duration:
            node.actors, node.kind = (), "ending" if is_end else "marker"
            if _fold(node, nodes):
                nodes.remove(node)


def _skip_start(nodes: list[Step]) -> list[Step]:
    """Make an opening start or marker instant, and return the nodes without it if it merely leads on."""
    first = nodes[0]
    if words.START.fullmatch(first.name) or _is_marker(first):
        first.duration, first.actors, first.kind = None, (), "marker"
        first.name = _("Start") if first.shape == "dot" else first.name
        only, *others = first.links or [Link(None)]
        if only.to and not (others or only.delay or only.label or first in list_reachable([only.to])):
            return [only.to, *(node for node in nodes[1:] if node is not only.to)]
    return nodes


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
        question = node.name if node.shape == "decision" else ""
        return [
            Link(
                onward.to,
                (link.share or 0) * (onward.share or 0),
                add_durations(link.delay, onward.delay),
                " ".join(filter(None, (link.label, question, onward.label))),
                link.is_guess or onward.is_guess,
            )
            for onward in node.links
        ] or [replace(link, to=None)]

    for source in sources:
        source.links = [new for link in source.links for new in (extend(link) if link.to is node else [link])]
    return True
