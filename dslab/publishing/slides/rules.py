"""Takes the algorithm boxes of a part apart, so that a slide can show single rules after the state that they use."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from itertools import groupby
from typing import NamedTuple

from dslab.authoring.parts import Part
from dslab.publishing.notes.excerpts import paragraphs

_EVENT = re.compile(r"(\*\*[^\n]+?\.\*\*)\s+(.*)", re.DOTALL)
_ROW_START = re.compile(r"[^`]*`[^|]*")  # up to the end of the cell that names the variables


class Fact(NamedTuple):
    """A row or paragraph of a box's State.

    Attributes:
        names: the variables that it explains. A State without a table is one fact, which all rules need.
        head: the first two lines of its table, if it is a row.
    """

    text: str
    names: frozenset[str] | None = None
    head: str = ""

    @property
    def subject(self) -> frozenset[str] | str:
        """What it is about, since two boxes may explain one variable in different words."""
        return self.names or self.text


class Passage(NamedTuple):
    """A rule under its event, or a paragraph such as Messages.

    Attributes:
        label: its name in a plan. explanation: what the box says after the event. state: the facts that it needs.
    """

    label: str
    text: str
    event: str = ""
    explanation: str = ""
    state: tuple[Fact, ...] = ()


def passages(part: Part, labels: Collection[str]) -> list[Passage]:
    """Return the passages with these labels, in the order of the notes."""
    return [passage for passage in _all_passages(part) if passage.label in labels]


def new_state(rules: list[Passage], shown: list[Passage]) -> str:
    """Return as Markdown the state that these rules use, except what the earlier passages `shown` have brought."""
    if any(passage.label == "State" for passage in shown + rules):
        return ""
    known = {fact.subject for passage in shown for fact in passage.state}
    facts = dict.fromkeys(fact for rule in rules for fact in rule.state if fact.subject not in known)
    blocks = []
    for head, group in groupby(sorted(facts, key=lambda fact: fact.head, reverse=True), key=lambda fact: fact.head):
        texts = [fact.text for fact in group]
        blocks.append("\n".join([head, *texts]) if head else "\n\n".join(texts))
    return "\n\n".join(blocks)


def _all_passages(part: Part) -> Iterator[Passage]:
    state: dict[str, Fact] = {}  # it lasts, because an algorithm may go on in a further box
    for box in part.recalled + part.boxes:
        for piece in re.split(r"\n\n(?=\*\*)", "\n\n".join(paragraphs(box.text)))[1:]:
            opening, *rules = re.split(r"\n(?=- \*\*R\d)", piece)
            if _label(opening) == "State":
                state |= _facts(opening.removeprefix("**State.**").strip())
            if box in part.boxes:
                yield Passage(_label(opening), opening)
            if _label(opening) == "State":
                opening = ""  # rules right below a State have no event
            found = _EVENT.fullmatch(opening)
            event, explanation = found.groups() if found else (opening, "")
            for rule in rules:
                used = _names(event + rule)
                needed = tuple(fact for fact in state.values() if fact.names is None or fact.names & used)
                yield Passage(_label(rule), rule, event, explanation, needed)


def _facts(state: str) -> dict[str, Fact]:
    """Split a State. A fact replaces that of an earlier box which has the same key."""
    if "\n|" not in state:
        return {"": Fact(state)}
    facts = {}
    for block in state.split("\n\n"):
        if not block.startswith("|") or "\n" not in block:  # a stray row is no table
            facts[" ".join(sorted(_names(block)))] = Fact(block, _names(block))
            continue
        titles, line, *rows = block.splitlines()
        for row in rows:
            start = found[0] if (found := _ROW_START.match(row)) else row
            facts[start] = Fact(row, _names(start) or None, f"{titles}\n{line}")
    return facts


def _label(text: str) -> str:
    return text.partition(".")[0].strip("-* ")


def _names(text: str) -> frozenset[str]:
    """Find the names in a text's code and formulas. In `m.term`, the term is a message's field and no variable."""
    marked = " ".join(re.findall(r"`[^`]+`|\$[^$]+\$", text))
    return frozenset(re.findall(r"(?<![\w.\\])[^\W\d]\w*", marked))
