"""The hunt of section 3: a new server takes over a key from an old one."""

from __future__ import annotations

from typing import Any

from dslab.sim import ClientReply, ClientRequest, Node, World, message
from dslab.sim.case import Case, at

MISSING = "not found"


@message
class Claim:
    """{source} takes over the key {key}."""

    key: str
    label = "claim {key}"


@message
class Handover:
    """{source} sends its data for the claimed key."""

    data: dict[str, str]
    label = "handover"


class KeyStore(Node):
    """A server that keeps values in the dictionary `data`."""

    data: dict[str, str]

    def serve(self, client: str, request: ClientRequest) -> None:
        """Carry out a read such as "x" or a write such as "x=1", and reply to the client."""
        key, is_write, value = str(request.command).partition("=")
        if is_write:
            self.data[key] = value
        result = "done" if is_write else self.data.get(key, MISSING)
        self.send(client, ClientReply(request.number, ok=True, result=result))


def record(world: World, history: list[tuple[str, str, str]]) -> None:
    """Append the kind, the key and the value of each operation that has just been answered."""
    commands = world.memory.setdefault("commands", {})
    for kind, client, _, content in world.recorded:
        if kind == "invoke":
            commands[client] = content
        else:
            key, is_write, value = commands[client].partition("=")
            history.append(("write", key, value) if is_write else ("read", key, content))


def reads_are_current(history: list[tuple[str, str, str]]) -> str | None:
    """Every read returns the value that was last written to its key."""
    for place, (kind, key, found) in enumerate(history):
        written = [value for did, its_key, value in history[:place] if did == "write" and its_key == key]
        expected = written[-1] if written else MISSING
        if kind == "read" and found != expected:
            return f"a read of {key} returned {found!r} instead of {expected!r}"
    return None


def new_server_takes_over(world: World) -> bool | str:
    """The new server becomes responsible for y."""
    return world.nodes["old"].moved == "y" or "the new server has not claimed y"


PROPERTY = reads_are_current
GOAL = new_server_takes_over

_WRITE = ("write", "x", "1")
HISTORIES = [
    ("A read returns what was written.", [_WRITE, ("read", "x", "1")], "What do you return if nothing is wrong?"),
    ("A value has disappeared.", [_WRITE, ("read", "x", MISSING)], "When may a read find nothing?"),
    ("Nobody has written x.", [("read", "x", MISSING)], "What else could this read have returned?"),
    ("A read invents a value.", [("read", "x", "7")], "What must a read return if nobody has written its key?"),
    (
        "A read returns an overwritten value.",
        [_WRITE, ("write", "x", "2"), ("read", "x", "1")],
        "Which of the two writes counts?",
    ),
    (
        "The client uses two keys.",
        [_WRITE, ("write", "y", "2"), ("read", "x", "1")],
        "Does a write to y change x?",
    ),
    (
        "The client overwrites a value after reading it.",
        [_WRITE, ("read", "x", "1"), ("write", "x", "2"), ("read", "x", "2")],
        "Can a read know about a later write?",
    ),
    (
        "A value disappears and comes back.",
        [_WRITE, ("read", "x", "1"), ("read", "x", MISSING), ("read", "x", "1")],
        "Does your function judge every read?",
    ),
    ("No operation has finished yet.", [], "Has anything gone wrong so far?"),
]


def _case(name: str, story: str, question: str, handover_ms: int, commands: dict[int, str]) -> Case:
    schedule: list[dict[str, Any]] = [at(0, "link", source="old", target="new", latency=handover_ms)]
    schedule += [at(ms, "request", command=command, to="old") for ms, command in commands.items()]
    return Case(name, story, schedule, until=5_000, nodes=2, question=question)


CASES = [
    _case(
        "calm",
        "The client writes y, and uses it again long after the handover.",
        "Does your server answer requests once it has the data?",
        10,
        {0: "y=1", 300: "y", 400: "y=2", 500: "y"},
    ),
    _case(
        "early-read",
        "The client writes y, and reads it while the `Handover` is in transit.",
        "What does the new server know about y when the read arrives, and when does the client get its answer?",
        200,
        {0: "y=1", 130: "y"},
    ),
    _case(
        "early-write",
        "The client overwrites y while the `Handover` is in transit, and reads it afterwards.",
        "Which value of y is newer, the client's or the one in the `Handover`?",
        200,
        {0: "y=1", 130: "y=2", 1_000: "y"},
    ),
    _case(
        "nothing-to-move",
        "Nobody has written y, so the `Handover` is empty. The client reads y, writes it and reads it again.",
        "How does your server tell an empty `Handover` from one that has not arrived?",
        200,
        {130: "y", 1_000: "y=3", 1_200: "y"},
    ),
    _case(
        "very-slow",
        "The `Handover` takes two seconds, during which the client keeps asking for y.",
        "Can your server know how long the `Handover` will take?",
        2_000,
        {0: "y=1", 130: "y", 200: "y=2", 300: "y"},
    ),
]

QUESTION = {
    "question": "c1 writes y=1 at the old server. After the new server has claimed y, c1 asks the old server for y. "
    "What happens?",
    "options": [
        ("old", "The old server answers from its own copy.", "It no longer serves y, since its copy may be outdated."),
        ("new", "c1 is redirected and gets 1 from the new server.", "The `Handover` has brought the value there."),
        ("lost", "c1 is redirected, but the new server finds nothing.", "The `Handover` arrived long before the read."),
    ],
    "right": "new",
    "reveal": 280,
    "shuffle": True,
}
