"""Follows the caption of each node, and says which parts of it an event has changed."""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from dslab.sim import Event
from dslab.view.captions import FIELD, Wording
from dslab.view.scene import NodeScene, changed_state

from .phrases import field_phrase, is_simple, log_commands, value_phrase
from .text import one_line

MOST_FIELDS = 2
LONGEST_LIST = 40  # characters
BOOKKEEPING = {"client": ("number", "command", "contact"), "messages": ("sent_messages", "sent_bytes")}
BOOTS = ("start", "restart", "join")

Parts = tuple[str, ...]


class States:
    """What has been said of each node. `beside` names a field that every caption then has."""

    def __init__(self, wording: Wording, beside: str | None = None) -> None:
        self._wording, self._beside = wording, beside
        self._parts: dict[tuple[str, object], Parts] = {}  # by node and subject
        self._phrases: defaultdict[str, dict[str, str]] = defaultdict(dict)  # by node and field, the latest first
        self._values: defaultdict[str, dict[str, Any]] = defaultdict(dict)
        self.captions: defaultdict[str, Parts] = defaultdict(tuple)
        self.tallies: set[str] = set()  # collections of nodes whose role tells their story, such as the votes so far

    def news(self, event: Event, node: NodeScene, is_client: bool, subject: str | None) -> Parts:
        """Returns what is new in a node's caption after an event. After a restart, all of it is."""
        changed = changed_state(event)
        if not changed:
            return ()
        declared = self._wording.parts(node.id, node.state, subject, on_lanes=True)
        if declared is None:
            return () if is_client else self._undeclared_news(event, node, changed)
        if self._beside is not None and self._beside in node.state and not self._names_field(node.id, self._beside):
            declared = [*declared, f"{self._beside.replace('_', ' ')}: {value_phrase(node.state[self._beside])}"]
        parts = tuple(filter(None, map(one_line, declared)))
        key = node.id, self._wording.with_subject(node.id, node.state, subject).get("$")
        before = self._parts.get(key, ())
        self._parts[key] = self.captions[node.id] = parts
        if event.kind == "restart" and before and not parts:
            return (one_line(f"forgot: {', '.join(before)}"),)
        fresh = tuple(_abridge(part, before) for part in parts if part not in before)
        has_only_shrunk = parts != before and not fresh
        return parts if event.kind in BOOTS or has_only_shrunk else fresh

    def _names_field(self, node: str, name: str) -> bool:
        paths = (field[2] for text in self._wording.captions[node] for field in FIELD.finditer(text))
        return any(path.partition(".")[0] == name for path in paths)

    def _undeclared_news(self, event: Event, node: NodeScene, changed: list[str]) -> Parts:
        """Returns the first fields that changed, and a collection only if it is short and nothing simple did."""
        unwanted = {name for word in node.shown_as for name in BOOKKEEPING.get(word, ())}
        phrases, values = self._phrases[node.id], self._values[node.id]
        if event.kind in BOOTS:  # a node that starts anew shows all that it has
            phrases = {name: phrase for name, phrase in phrases.items() if name in changed and name != "logged"}
        fresh: dict[str, str] = {}
        for name in sorted(changed, key=lambda name: (name != self._beside, not is_simple(node.state[name]))):
            value = node.state[name]
            if name == "log" and name in node.fields:
                value = log_commands(value)
            is_empty = value is None or value is False or value in ("", [], {})
            if name in unwanted or (is_empty and (name not in values or name == "logged")):
                continue
            phrase = field_phrase(name, value, values.get(name))
            values[name] = value
            is_wanted = is_simple(value) or is_empty or name in (self._beside, "logged")
            if "role" in node.state and not is_simple(value) and name not in (self._beside, "logged"):
                self.tallies.add(one_line(phrase))
            repeats_role = name != self._beside and (name, value) == (node.state.get("role"), node.id)  # "leader: n3"
            if repeats_role or (not is_wanted and (fresh or phrase.endswith("…"))):
                phrases.pop(name, None)
            elif phrase != phrases.get(name):
                fresh[name] = phrase
        self._phrases[node.id] = fresh | {name: phrase for name, phrase in phrases.items() if name not in fresh}
        self.captions[node.id] = _first_phrases(self._phrases[node.id])
        return self.captions[node.id] if event.kind in BOOTS else _first_phrases(fresh)


def _abridge(part: str, before: Parts) -> str:
    """Leaves out the unchanged middle of a long list, so that its new items fit."""
    if len(part) > LONGEST_LIST:
        items = part.split(", ")
        for known in range(len(items) - 1, 2, -1):
            if any(old.split(", ")[:known] == items[:known] for old in before):
                return ", ".join([items[0], "…", *items[known - 1 :]])
    return part


def _first_phrases(phrases: dict[str, str]) -> Parts:
    return tuple(map(one_line, list(phrases.values())[:MOST_FIELDS]))
