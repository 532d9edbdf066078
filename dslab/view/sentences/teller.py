"""What all narrators know: the run, the scene, and how things were before an event."""

from __future__ import annotations

from functools import cached_property
from typing import Any

from dslab.sim import Event, MessageRecord

from ..scene import NodeScene, Reading, Scene


def is_majority(count: int, scene: Scene) -> bool:
    """Whether so many servers are more than half, whatever number the servers themselves wait for."""
    return 2 * count > len(scene.voters)


def term_words(node: NodeScene) -> str:
    """ "term 2", "view 2" or "epoch 2", as the node's own code calls it."""
    word = next((name for name in ("term", "view", "epoch") if name in node.fields), "term")
    return f"{word} {{term:{node.term}}}"


class Teller:
    """Base of the narrators.

    Attributes:
        scene: the state after the event that is being told.
        before: each node's fields before it.
        elected: the newest leader, until all servers that it reaches know it.
        committed: the entries that were ever committed, as they stood then.
        invoked: when each operation began, us, by client and number.

    Later events change the lists in `scene` and `before`, so a teller that keeps one must copy it.
    """

    def __init__(self, reading: Reading) -> None:
        self.reading = reading
        self.scene = Scene([], [], {})
        self.before: dict[str, dict[str, Any]] = {}
        self.elected: Any = None
        self.committed: list[Any] = []
        self.invoked: dict[tuple[str | None, int], int] = {}

    @cached_property
    def _sent_in(self) -> dict[int | None, list[MessageRecord]]:
        sent: dict[int | None, list[MessageRecord]] = {}
        for m in self.reading.messages:
            sent.setdefault(m.sent_event, []).append(m)
        return sent

    def _sender(self, event: Event) -> str | None:
        return None if event.message is None else self.reading.messages[event.message].source
