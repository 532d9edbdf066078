"""A student's store as a System. A class and a program get the same commands, "k3=7" and "k3", and the same network."""

from __future__ import annotations

import re
from typing import Any

from dslab.check.consistency.properties import linearizable
from dslab.check.grading_mode import is_grading
from dslab.programs import program
from dslab.programs.bodies import as_body, as_message
from dslab.programs.build import Built
from dslab.programs.workloads.commands import NO_ANSWER, NOT_DONE, comparable, is_whole, result_of, shortly
from dslab.sim import Client, ClientReply, ClientRequest, Network, Node, NodeError, ScheduleError, System
from dslab.sim.commands import Commands, as_task

LATENCY_MS, CLIENT_MS, PATIENCE_MS, CLIENTS = 10, 1, 1_000, 5
_COMMAND = re.compile(r"k(\d+)(?:=(\d+))?")
COMMANDS = Commands("k<number 1>=<number 7>", "k<number 1>")


class Caller(Client):
    """Asks once. It gives a request up after a second, or when it gets its next command."""

    def invoke(self, command: Any, to: str | None) -> None:
        if not (isinstance(command, str) and _COMMAND.fullmatch(command)):
            raise ScheduleError(f'{shortly(command)} is not a valid command for this store; use one such as "k1=7" or '
                                '"k1"')
        if self._open:
            self.complete(NO_ANSWER)
        super().invoke(command, to)

    def _ask(self) -> None:
        self.send(self.contact, self._request())
        self.set_timer("retry", after=PATIENCE_MS)

    def _request(self) -> Any:
        return ClientRequest(self.number, self.command)

    def on_retry_timeout(self) -> None:
        self.complete(NO_ANSWER)

    def _awaits(self, sender: str, number: Any, field: str) -> bool:
        if not (is_whole(number) and 1 <= number <= self.number):
            raise NodeError(f"{sender} sent {self.id} a reply whose `{field}` is {shortly(number)}, but {self.id} has "
                            "made no such request")
        return self._open and number == self.number

    def on_client_reply(self, sender: str, m: ClientReply) -> None:
        if not self._awaits(sender, m.number, "number"):
            return
        if not m.ok or m.result == NO_ANSWER:
            self.complete(NO_ANSWER)
        elif "=" in self.command:
            self.complete("ok")
        elif m.result is None or isinstance(m.result, str) or is_whole(m.result):
            self.complete(None if m.result is None else str(m.result))
        else:
            raise NodeError(f"{sender} answered the read of {self.command} with {shortly(m.result)}, but the result "
                            "must be just the value, or None")


class JsonCaller(Caller):
    """The same client for a program, in the words of the workload lin-kv."""

    @classmethod
    def message_handler(cls, message_class: type, receiver: str, sender: str) -> str:
        return "on_body"

    def _numbers(self) -> list[int]:
        return [int(word) for word in self.command[1:].split("=")]

    def _request(self) -> Any:
        fields = dict(zip(("key", "value"), self._numbers()))
        return as_message({"type": "write" if "value" in fields else "read", "msg_id": self.number, **fields})

    def on_body(self, sender: str, m: Any) -> None:
        body = as_body(m)
        if not self._awaits(sender, body.get("in_reply_to"), "in_reply_to"):
            return
        kind = "write" if "=" in self.command else "read"
        result = result_of("lin-kv", " ".join(map(str, [kind, *self._numbers()])), body, sender)
        if result in (NO_ANSWER, NOT_DONE):
            self.complete(NO_ANSWER)
        else:
            self.complete("ok" if kind == "write" else None if result is None else str(comparable(result)))


def is_program(store: Any) -> bool:
    """Whether `%%program` or `folder` has made this."""
    return type(store) is Built


def is_class(store: Any) -> bool:
    """Whether this is a Node class. In the grader, a class of another kind only calls itself a type."""
    return issubclass(type(store), type) and issubclass(store, Node)


def cluster(store: Any, nodes: int = 3, *, clients: int = CLIENTS, torn_writes: bool = False) -> System:
    """Returns a system in which n0, n1, ... run your store, and clients send commands such as "k1=7" and "k1".

    Args:
        store: a `Node` class, or a program built by `%%program` or `folder`.
        nodes, clients: the numbers of servers and clients.
        torn_writes: True lets a power failure leave a program's file empty or half written.

    Raises:
        NodeError: `store` is neither a class nor a program, or this machine cannot run programs.
    """
    client: type[Node]
    if is_program(store):
        server = program(store, time="virtual" if is_grading() else None, torn_writes=torn_writes)
        client, name, code = JsonCaller, store.source.name, store.code
        server.start = server.start._replace(graded_calls=True)
        server.equal_clocks = True      # or a version that breaks ties by the clock would never tie
        server.source_folder = f"{store.folder}/"
    elif is_class(store):
        server, client, name, code = store, Caller, store.__name__, store.__name__
    else:
        raise NodeError("a store must be a class that inherits from Node, a `%%program` cell, or `folder(...)`")
    imports = [f"from {__package__} import cluster", store.imports if is_program(store) else ""]
    options = f"clients={clients}, torn_writes=True" if torn_writes else f"clients={clients}"
    system = System({f"n{i}": server for i in range(nodes)}, clients=clients, client=client,
                    network=Network(latency=LATENCY_MS), always=[linearizable()], name=name,
                    code=f"cluster({code or 'Store'}, {nodes}, {options})", imports="\n".join(imports).strip())
    system.client_network = Network(latency=CLIENT_MS)
    return as_task(system, COMMANDS)
