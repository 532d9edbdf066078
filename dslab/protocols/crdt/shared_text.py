"""A text that two people edit at the same time: once by positions, and once by the tags of its letters.

Both kinds of replica send operations, and run each of them once and in causal order, as in crdt.operations. They differ
only in how an operation names its place. "insert 1 h" types before position 1, and "delete 0" deletes the first letter.
An insert of several letters is one update for each.
Left out: operational transformation, which repairs positions instead of avoiding them.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dslab.protocols.argument_checks import checks_arguments
from dslab.protocols.as_code import keywords
from dslab.sim import System
from dslab.sim.case import at

from . import cases, operations
from .operations import OpSequence

REQUEST_MS = 20                  # from a request to its reply
SLOW_MS = 80                     # how much longer than all typing an edit travels


class Positions(OpSequence):
    """A text whose state is the text itself; an effect is [position, letter], or [position, ""] for a delete."""

    kind = "text"

    def holding(self, text: str) -> Any:
        return text

    def prepare(self, state: str, do: str, argument: Any, tag: list[Any]) -> list[Any] | None:
        position, letter = argument if do == "insert" else (argument, "")
        return [position, letter] if 0 <= position < len(state) + len(letter) else None

    def apply(self, state: str, effect: list[Any]) -> str:
        position, letter = effect
        return str(state[:position] + letter + state[position if letter else position + 1:])

    def value(self, state: str) -> str:
        return state


class Tags(OpSequence):
    """A text whose letters are the elements of a replicated growable array."""

    kind = "text"

    def holding(self, text: str) -> Any:
        """The state after n1 has typed this text."""
        state: dict[str, Any] = {}
        for position, letter in enumerate(text):
            state = self.insert(state, [position, letter], [position + 1, "n1"])
        return state

    def value(self, state: dict[str, Any]) -> str:
        return "".join(super().value(state))


class ByTag(operations.Replica):
    """A replica of a shared text whose edits refer to each letter by a unique tag that never changes."""

    payload: Positions | Tags = Tags()
    first_text = "cat"

    def on_start(self) -> None:
        if self.state is None:
            self.state, self.clock = self.payload.holding(self.first_text), len(self.first_text)
        super().on_start()

    def update(self, do: str, argument: Any, tag: list[Any]) -> bool:
        """Applies an edit to this replica's text, broadcasts the edit, and returns whether the edit succeeded.

        Args:
            do: the kind of edit, which is "insert" or "delete".
            argument: [position, letters] for an insert, or the position of the letter for a delete.
            tag: the unique identifier of a delete. An insert ignores it and creates a new tag for each letter.
        """
        if do != "insert":
            return bool(super().update(do, argument, tag))
        position, letters = argument
        for offset, letter in enumerate(letters):
            if not super().update(do, [position + offset, letter], [self.clock + 1, self.id]):
                return False
        return True


class ByPosition(ByTag):
    """A faulty replica of a shared text whose edits refer to a letter by its position, instead of by a unique tag."""

    catalogue = "S20"
    payload = Positions()


@checks_arguments
def editors(server: type[ByTag] = ByTag, text: str = "cat", **options: Any) -> System:
    """Returns a system of two replicas of a shared text, with one client each.

    Args:
        server: the class that the replicas run, such as `ByTag` or `ByPosition`.
        text: the initial text of both replicas.
        options: further options for `crdt.cluster`. With gossip=(200, 200), replicas request missing edits every 200
            ms.
    """
    system: System = cases.stage(2, server=server, first_text=text, **options)
    system.imports = "from dslab.protocols.crdt import shared_text"
    name = f"shared_text.{server.__name__}" if server.__module__ == __name__ else server.__name__
    return system.replace(code=f"shared_text.editors({name}, {text!r}{keywords(options)})")


def _typed(first: Sequence[str], second: Sequence[str]) -> list[dict[str, Any]]:
    requests = [at(10 + REQUEST_MS * number + person, "request", command=edit, to=f"n{person + 1}",
                   client=f"c{person + 1}")
                for person, edits in enumerate((first, second)) for number, edit in enumerate(edits)]
    return sorted(requests, key=lambda request: request["at"])


def at_once(first: Sequence[str], second: Sequence[str]) -> list[dict[str, Any]]:
    """Returns a schedule in which n1 makes the edits in `first` while n2 concurrently makes those in `second`.

    An edit is a command such as "insert 1 h" or "delete 0", where the number is a position in the text.

    Neither replica receives the other's edits until both have finished typing.
    """
    latency = REQUEST_MS * max(len(first), len(second)) + SLOW_MS
    slow = [at(0, "link", source=one, target=other, latency=latency) for one, other in (("n1", "n2"), ("n2", "n1"))]
    return [*slow, *_typed(first, second)]


def offline(first: Sequence[str], second: Sequence[str]) -> list[dict[str, Any]]:
    """Returns a schedule in which n1 makes the edits in `first`, and n2 those in `second`, during a partition.

    An edit is a command such as "insert 1 h" or "delete 0", where the number is a position in the text.

    The partition heals once both replicas have finished typing.
    """
    healed = REQUEST_MS * max(len(first), len(second)) + SLOW_MS
    return [at(1, "partition", groups=[["n1"], ["n2"]]), *_typed(first, second), at(healed, "heal")]
