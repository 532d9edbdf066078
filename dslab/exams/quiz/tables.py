"""Replays a few inputs on one server that starts with an empty disk, and compares the original with a changed version.

Such a table has no hidden state, so the code and the table decide every key.
"""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Sequence
from contextlib import suppress
from enum import Enum
from typing import Any, NamedTuple

from dslab.lessons.whole_quorum import system as quorum
from dslab.lessons.whole_quorum.director import START_MS
from dslab.lessons.whole_raft import cluster as raft
from dslab.programs.bodies import Speaker, as_body
from dslab.sim import Client, Network, Simulation, System
from dslab.sim.host import UP
from dslab.sim.values import attributes, is_record, parts, rebuilt, with_attributes

RAFT, STORE = "whole-raft", "whole-quorum"
LONGEST_WAIT_MS, MOST_EVENTS = 1_500, 2_000
# A UUID, a long fraction or number, or a long word of letters and digits.
RANDOM_NAME = re.compile(r"\b(?:[0-9a-f]{8}-[0-9a-f-]{27}|0\.\d{8,}|\d{15,}|(?=[a-z]*\d)(?=\d*[a-z])[0-9a-z]{8,})\b")
_CLOCK_OR_CHANCE = re.compile(rf"{RANDOM_NAME.pattern}|\d{{5,}}|\d+\.\d+")


class Input(NamedTuple):
    """What happens to the server in one row: it "gets" a message, "waits" for a timer or "restarts".

    Attributes:
        answers: the text of the message that the server must have sent to `source` before, if this is a reply.
        sender: "candidate" if a Raft candidate sent the message, or "stored" if its sender had just stored entries.
    """

    do: str
    source: str = ""
    message: Any = None
    answers: str = ""
    sender: str = ""


class Output(NamedTuple):
    """What the server sends in one row, as targets and texts, and for Raft its named values afterwards."""

    sent: tuple[tuple[str, str], ...]
    values: dict[str, str]


class Table(NamedTuple):
    """The inputs of one server. Each row lasts `row_ms`, unless the server waits in it."""

    build: str
    nodes: int
    server: str
    seed: int
    row_ms: float
    inputs: tuple[Input, ...]


FAILS = Output((("", "an exception"),), {})
AT_START = Output((), dict(zip(raft.NAMED, ("follower", "0", "None", "[]", "0"))))


class _Peer(Speaker):
    def on_body(self, sender: str, m: Any) -> None:
        """Ignores every message."""


class _Client(_Peer, Client):
    pass


def cluster_of(build: str, answer: Any, nodes: int) -> System:
    """Returns the system in which the build's checks run a class or a program."""
    return raft.cluster(answer, nodes, own_values=False) if build == RAFT else quorum.cluster(answer, nodes)


def text_of(message: Any) -> str:
    """Returns a message as the sheet prints it."""
    return json.dumps(as_body(message), ensure_ascii=False) if hasattr(message, "wire") else repr(message)


def replay(answer: Any, table: Table) -> list[Output]:
    """Returns what the server does in each row. If it fails, the list ends with `FAILS`."""
    outputs, is_program = [], quorum.is_program(answer)
    # Only a class that was loaded into this process has new message classes. A sandbox converts the old ones itself.
    is_local = isinstance(answer, type) and _loaded(answer) is answer
    with suppress(Exception):  # whatever the student's code or its process does
        whole = cluster_of(table.build, answer, table.nodes)
        classes = dict.fromkeys(whole.servers, _Peer) | {table.server: whole.classes[table.server]}
        system = System(classes, clients=quorum.CLIENTS, client=_Client, network=Network(latency=0.01))
        system.client_network = system.network
        with Simulation(system, table.seed, budget=MOST_EVENTS) as simulation:
            simulation.run(START_MS if is_program else 0.5)
            for row in table.inputs:
                message = _with_loaded_classes(row.message) if is_local else row.message
                outputs.append(_play_row(simulation, table, row._replace(message=message)))
                if outputs[-1] == FAILS:
                    break
        return outputs
    return [*outputs[: len(table.inputs) - 1], FAILS]


def _play_row(simulation: Simulation, table: Table, row: Input) -> Output:
    recorder = simulation.recorder
    assert recorder is not None
    seen, now = len(recorder.messages), simulation.now_us / 1000

    def sent() -> list[tuple[str, Any]]:
        fresh = recorder.select_messages("source", "target", "body", start=seen)
        return [(target, message) for source, target, message in fresh if source == table.server != target]

    if row.do == "gets":
        simulation._transmit(simulation.hosts[row.source].link(table.server), row.message, None)
    elif row.do == "restarts":
        for verb in ("crash", "restart"):
            simulation.plan({"at": now, "do": verb, "node": table.server})
    else:
        simulation.run(now + LONGEST_WAIT_MS, lambda _: bool(sent()))
    simulation.run(simulation.now_us / 1000 + table.row_ms)
    if simulation.hosts[table.server].status != UP:  # a program that panics raises nothing here, but has crashed
        return FAILS
    texts = sorted((target, text_of(message)) for target, message in sent())
    return Output(tuple(texts), _named_values(recorder.shown[table.server]) if table.build == RAFT else {})


def _named_values(shown: dict[str, Any]) -> dict[str, str]:
    log = ", ".join(f"{entry.term}:{' '.join(entry.writes) or '-'}" for entry in shown["log"])
    return {name: str(shown[name]) for name in raft.NAMED} | {"log": f"[{log}]"}


def _loaded(kind: type) -> Any:
    """Returns the class that now has this module and name, or None."""
    return getattr(sys.modules.get(kind.__module__), kind.__name__, None)


def _with_loaded_classes(value: Any) -> Any:
    """Rebuilds a recorded value from the classes that are loaded now, so that `==` and `isinstance` work."""
    kind = _loaded(type(value)) or type(value)
    if isinstance(value, Enum):
        return kind[value.name]
    if (found := parts(value)) is None:
        return value
    items = [_with_loaded_classes(part) for part in found]
    if is_record(kind):
        return with_attributes(kind, zip(attributes(value), items))
    return tuple.__new__(kind, items) if isinstance(value, tuple) else rebuilt(value, items)


def is_possible(inputs: Sequence[Input], outputs: Sequence[Output]) -> bool:
    """Whether a real cluster could give these inputs to a server that behaves like this.

    No reply may precede its request, a client sends its next request only after a reply, and every wait must end.
    """
    if FAILS in outputs:
        return False
    sent, waiting = set[tuple[str, str]](), set[str]()
    for at, (row, output) in enumerate(zip(inputs, outputs)):
        if (row.answers and (row.source, row.answers) not in sent) or (row.do == "waits" and not output.sent):
            return False
        if row.source.startswith("c") and row not in inputs[:at]:
            if row.source in waiting:
                return False
            waiting.add(row.source)
        sent.update(output.sent)
        waiting -= {target for target, _ in output.sent}
    return True


def first_difference(original: Sequence[object], changed: Sequence[object]) -> int:
    """Returns the first row that differs, counting from 1, or 0 if none does."""
    return next((row for row, (old, new) in enumerate(zip(original, changed), 1) if old != new), 0)


def key_of(original: Sequence[Output], changed: Sequence[Output]) -> int | None:
    """Returns the first row that differs, or None if it has an exception or differs only by chance or the clock."""
    key = first_difference(original, changed)
    if key and (changed[key - 1] == FAILS or outline(original[key - 1]) == outline(changed[key - 1])):
        return None
    return key


def outline(output: Output) -> str:
    """Returns a row's text without the values that may come from chance or the clock."""
    return _CLOCK_OR_CHANCE.sub("", str(output))
