"""Chooses the words that stand under a server in a still picture."""

from __future__ import annotations

from typing import NamedTuple

from ..captions import Wording
from ..scene import NodeScene
from ..sentences.chats import lines_of
from ..tints import Tints
from ..waiting import waiting_values
from ..words import as_written, shorten
from .canvas import text_width

NAMED_FROM_LETTERS = 12  # a shorter line has only the value
ALIKE_LISTS = frozenset({"hold_back", "total_order", "mutex"})  # words of classes whose values need their names


class Lettering(NamedTuple):
    """What a picture writes: the classes' declarations, and the field `beside`. While `asking`, it judges nothing."""

    wording: Wording
    beside: str | None = None
    asking: bool = False
    tints: Tints | None = None
    subject: str | None = None

    def colour(self, node: NodeScene) -> int:
        """The number of a server's colour: that of its contested value if its class declares one, else its term."""
        if self.tints and node.id in self.wording.tints:
            return self.tints.of_node(node.id, node.state, self.subject)
        return node.era

    def emblem(self, node: NodeScene) -> str | None:
        """Is "crown" for a leader, and "lock" for the holder of a lock."""
        return self.wording.caption(node)[1]

    def captions(self, node: NodeScene) -> list[list[str]]:
        """The lines that may stand under a server, from the best form to the shortest."""
        if node.traitor and node.status == "up":
            return [["faulty"]]
        words = self.wording.caption(node, self.subject)[0]
        role = self.wording.roles.get(node.id) if node.status == "up" else None
        if not words or (node.status == "up" and lines_of(node.fields)):  # a chat's window stands there line by line
            return [[role]] if role else []
        parts = self.wording.parts(node.id, node.state, self.subject) if node.status == "up" else None
        if parts and "total_order" in node.shown_as and words.startswith("delivered "):  # `values` lists those
            words = parts[-1]
        words = as_written(words)
        brief = words.removeprefix(f"{node.role}, ")
        forms = [[words], brief.split(", ", 1), [brief]]
        if ", " in brief and parts:
            forms = [[words], [as_written(part) for part in parts[-2:]], [as_written(parts[-1])]]
        if role:
            forms = [[f"{role}, {words}"], [role, words], *forms]
        return forms + [[shorten(brief, letters)] for letters in range(min(len(brief) - 1, 24), 6, -1)]

    def values(self, node: NodeScene) -> dict[str, object]:
        """The values to write under a server, without those that its caption tells."""
        caption = self.wording.caption(node, self.subject)[0]
        values = _values_of(node, self.beside)
        if not node.shown_as and self.wording.parts(node.id, node.state):
            return {name: value for name, value in values.items() if name == self.beside}
        return {name: value for name, value in values.items() if name == self.beside or f"{name} {value}" != caption}

    def lines(self, node: NodeScene, width: float) -> int:
        """How many lines of this width a server would fill."""
        caption = next((form for form in self.captions(node) if max(map(text_width, form)) <= width), [])
        return len(caption) + len(self.values(node))


def _values_of(node: NodeScene, beside: str | None) -> dict[str, object]:
    """The field `beside`; then all values of a class that declares nothing, or those that its words call for."""
    if node.status not in ("up", "paused"):
        return {}
    values: dict[str, object] = {name: value for name, value in node.state.items() if name == beside}
    if held := lines_of(node.fields, "held"):
        values["held"] = " ".join(str(line["text"]) for line in held)
    if "total_order" in node.shown_as or "mutex" in node.shown_as:
        return values | waiting_values(node)
    if "program" in node.shown_as:
        return values | {name: value for name, value in node.state.items() if name != "logged"}
    if "shard" in node.shown_as and _has_versions(node) and beside in (None, "has"):
        return _newest_versions(node)
    if "drift" in node.state and node.state.get("display") and "display" in node.timers:
        values["as of"] = round(node.timers["display"][0] / 1000)  # an interval holds for one moment only
    if not node.shown_as:
        return values | node.state
    return values | {str(place): line["text"] for place, line in enumerate(lines_of(node.fields), start=1)}


def _has_versions(node: NodeScene) -> bool:
    """Whether a node shows `versions` as {key: [[timestamp, value], ...]}."""
    versions = node.state.get("versions")
    if not isinstance(versions, dict):
        return False
    for history in versions.values():
        match history:
            case [*_, [int() | float(), _]]:
                continue
        return False
    return True


def _newest_versions(node: NodeScene) -> dict[str, object]:
    """What a replica of Spanner holds."""
    versions = node.state.get("versions", {})
    return {key: f"{shorten(str(value), 8)} at {timestamp:.0f}" for key, (*_, (timestamp, value)) in versions.items()}


def value_line(node: NodeScene, name: str, value: object, letters: int) -> str:
    """Writes a value as in "ready: True". The name gives way to a value that would be cut."""
    written = "not set" if value is None else as_written(value)
    is_tight = letters < len(f"{name}: {written}")
    if is_tight and (
        letters < NAMED_FROM_LETTERS or (7 < len(written) <= letters and ALIKE_LISTS.isdisjoint(node.shown_as))
    ):
        return shorten(as_written(value), letters)
    return shorten(f"{shorten(name, letters - 2 - min(len(written), 7))}: {written}", letters)
