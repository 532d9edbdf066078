"""Follows one node's state through a replay: which place a reference names, and which steps wrote there."""

from __future__ import annotations

import ast
from collections import deque
from collections.abc import Mapping, Sequence
from typing import Any

from dslab.sim import Node
from dslab.sim.observer import unlisted_attributes

from .recording import Step, Write
from .watchpoints import Path, Snapshot, Snapshots, changes

MOST_WRITERS = 16       # on which the reader of a whole container depends


class State:
    """The latest snapshot of a node, and the writes that led to it."""

    root: Snapshot

    def __init__(self, snapshots: Snapshots) -> None:
        self._snapshots = snapshots
        self._node: Node | None = None
        self._summary: tuple[dict[Path, str], tuple[Path, ...]] | None = None
        self.attribute_writers: dict[str, list[Step]] = {}      # what `writers` gives for each whole attribute
        self._writer: dict[Path, Step] = {}
        self._writers_within: dict[Path, dict[Path, Step]] = {}

    def refresh(self, node: Node) -> None:
        """Takes a new snapshot if anything has changed."""
        old = self.root if node is self._node else None
        if old is None or not old.is_current():
            self._node, self.root, self._summary = node, self._snapshots.of_node(node, old), None

    def summary(self) -> tuple[dict[Path, str], tuple[Path, ...]]:
        """Returns the text of each attribute, and the attributes whose object another one holds too."""
        if self._summary is None:
            unlisted = {f".{name}" for name in unlisted_attributes(type(self._node))}
            attributes = {path: part for path, part in self.root.attributes() if path[0] not in unlisted}
            held = [key for part in attributes.values() for key in part.mutables]
            shared = []
            if len(set(held)) < len(held):
                shared = [path for path, part in attributes.items() if held.count(id(part.value)) > 1]
            self._summary = {path: part.text for path, part in attributes.items()}, tuple(shared)
        return self._summary

    def note_writes(self, step: Step, assigned: Sequence[Path] = ()) -> None:
        """Gives a step all new changes. An assignment counts even if the value stays, since that can be the fault."""
        old, paths = self.root, list(assigned)
        self.refresh(old.value)
        if self.root is not old:
            paths += [path for path in changes(old, self.root)
                      if path not in assigned and not any(path[:len(target)] == target for target in assigned)]
        for path in paths:
            step.writes += (Write(step, path, old.text_at(path), self.root.text_at(path)),)
            self.remember(step, path)

    def remember(self, step: Step, path: Path) -> None:
        """Makes a step the latest writer of a place."""
        self._writer[path] = step
        self._writers_within.pop(path, None)
        for length in range(1, len(path)):
            within = self._writers_within.setdefault(path[:length], {})
            within.pop(path, None)
            within[path] = step
            if len(within) > MOST_WRITERS:
                del within[next(iter(within))]
        self.attribute_writers[path[0]] = [step] if len(path) == 1 else self.writers(path[:1])

    def writers(self, path: Path) -> list[Step]:
        """Returns the steps that made the value of a place, the newest first."""
        last = self._writer.get(path)
        for length in range(1, len(path)):
            if (outer := self._writer.get(path[:length])) and (last is None or _is_later(outer, last)):
                last = outer
        found = [last] if last else []
        if path not in self._writers_within:
            return found
        within = reversed(self._writers_within[path].values())
        if last and len(path) > 1:      # what holds the place may have been replaced since
            return [step for step in within if _is_later(step, last)] + found
        return [*within, *found]

    def resolve(self, value: Any, selectors: Sequence[str | ast.expr], variables: Mapping[str, Any]
                ) -> tuple[Path, Snapshot, bool]:
        """Follows selectors from an object of the node. Returns the place, its value, and whether all were known."""
        path, found = ((), self.root) if value is self._node else self.root.find(value)
        for selector in selectors:
            label = selector if isinstance(selector, str) else self._label(found, selector, variables)
            if label not in found.parts:
                return () if found.is_helper() else path, found, False      # a helper's method has steps of its own
            path, found = (*path, label), found.parts[label]
        return path, found, True

    def _label(self, container: Snapshot, index: ast.expr, variables: Mapping[str, Any]) -> str:
        if container.layout.has_attributes or type(index) is ast.Slice or not (key := self._evaluate(index, variables)):
            return ""       # the user's own class may count in another way
        if type(key.value) is int and key.value < 0 and container.layout.container in (list, tuple, deque):
            return f"[{len(container.parts) + key.value}]"
        return f"[{key.text}]"

    def _evaluate(self, index: ast.expr, variables: Mapping[str, Any]) -> Snapshot | None:
        """Returns the value of an index, if that can be known without running code."""
        take = self._snapshots.take
        if type(index) is ast.Name and index.id in variables:       # `match` takes several times as long
            return self.root if variables[index.id] is self._node else take(variables[index.id])
        if type(index) is ast.Constant:
            return take(index.value)
        if type(index) is ast.Attribute and (owner := self._evaluate(index.value, variables)):
            is_name = owner is self.root and index.attr == "id"
            return take(owner.value.id) if is_name else owner.parts.get(f".{index.attr}")
        if type(index) is ast.UnaryOp and type(index.op) is ast.USub:
            index = ast.BinOp(ast.Constant(0), ast.Sub(), index.operand)
        if type(index) is ast.BinOp and type(index.op) in (ast.Add, ast.Sub):
            left, right = self._evaluate(index.left, variables), self._evaluate(index.right, variables)
            if left and right and type(left.value) is type(right.value) is int:
                return take(left.value + right.value if type(index.op) is ast.Add else left.value - right.value)
        return None


def _is_later(step: Step, other: Step) -> bool:
    return (step.event, step.index) > (other.event, other.index)
