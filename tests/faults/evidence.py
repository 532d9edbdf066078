"""What the checks of claims look up in a trace about the event that is being told.

A check gets the truth, the node whose event is told, and the groups of its claim's pattern.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from typing import Any

from dslab.sim import MessageRecord

from .truth import Truth

Claims = dict[str, Callable[..., bool]]
NUMBERS = ["none", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"]


def number(word: str) -> int:
    if word.isdecimal():
        return int(word)
    return 0 if word == "no" else NUMBERS.index(word.lower())


def names_in(t: Truth, text: str) -> set[str]:
    return {word for word in re.findall(r"\w+", text) if word in t.nodes}


def got(t: Truth) -> MessageRecord:
    """Returns the message that the event delivers."""
    return t.trace.messages[t.event.message]


def sent(t: Truth, *types: str) -> list[MessageRecord]:
    """Returns what the event sends, at once or after its write to disk. With `types`, only those messages."""
    if "sent by cause" not in t.memory:
        by_cause = t.memory["sent by cause"] = {}
        for message in t.trace.messages:
            step = t.trace.events[message.sent_event]
            by_cause.setdefault(step.id, []).append(message)
            if step.kind == "write":
                by_cause.setdefault(step.cause, []).append(message)
    return [message for message in t.memory["sent by cause"].get(t.event.id, []) if message.type in types or not types]


def received(t: Truth, me: str, *types: str) -> list[MessageRecord]:
    """Returns the messages of these types that a node has received up to and including the event."""
    arrived = [m for m in t.trace.messages if m.target == me and m.type in types and m.fate == "delivered"]
    return [message for message in arrived if message.end_event <= t.event.id]


def changes(t: Truth, attribute: str) -> bool:
    return any(change[0] == attribute for change in t.event.patch)


def state_after(t: Truth, event: int, name: str) -> dict[str, Any]:
    """Returns a node's attributes after another event, as plain data."""
    return t.trace.state_at(event)[name]


def untrue(claims: dict[str, Claims], t: Truth, text: str) -> Iterator[str]:
    """Yields the false claims of a sentence. A table counts if a server of the run declares its word in `shown_as`."""
    declared = {word for server in t.servers for word in t.trace.shown_as[server]}
    for word in claims.keys() & declared:
        for pattern, check in claims[word].items():
            claim = re.search(pattern, text)
            if claim and not check(t, t.event.node, *claim.groups()):
                yield f"not so: {claim[0]}"
