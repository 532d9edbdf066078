"""Carries out servers' calls on a ZooKeeper ensemble, and the reference design that uses it."""

from __future__ import annotations

import json
import logging
import re
import secrets
from typing import Any

from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError, KazooException, NodeExistsError, NoNodeError, NotEmptyError
from kazoo.handlers.threading import KazooTimeoutError

from dslab.project.briefs import READ, Brief
from dslab.project.faults import SERVERS
from dslab.project.real.messages import Call, Called
from dslab.sim import ClientReply, ClientRequest, Node

PATIENCE, LARGEST = 2.0, 20_000  # seconds for a call; bytes of a value
_SILENT = logging.Logger("kazoo", logging.CRITICAL + 1)  # it tells of every lost connection
_PATH = re.compile(r"(/[A-Za-z0-9_-]{1,40}){1,5}")


class OnZooKeeper:
    """Each server has a session of its own, with its own member first, under a path that only this run knows."""

    node = "zk"

    def __init__(self, ensemble: Any) -> None:
        self._ensemble, self._root = ensemble, f"/run-{secrets.token_hex(4)}"
        self._leader, hosts = ensemble.leader(), ensemble.hosts.split(",")
        self._clients = {server: KazooClient(",".join(hosts[place:] + hosts[:place]), randomize_hosts=False,
                                             logger=_SILENT)
                         for place, server in enumerate(SERVERS)}
        for client in self._clients.values():
            client.start(60)
            client.ensure_path(self._root)

    def carry_out(self, server: str, request: Any) -> Called:
        """See `Backend`."""
        if not (isinstance(request, Call) and type(request.version) is int and abs(request.version) < 2**31
                and _PATH.fullmatch(str(request.path)) and len(data := json.dumps(request.value).encode()) <= LARGEST):
            return Called(request.tag, "Refused")
        try:
            return self._call(self._clients[server], request, f"{self._root}{request.path}", data)
        except (NoNodeError, NodeExistsError, BadVersionError, NotEmptyError) as error:
            return Called(request.tag, type(error).__name__.removesuffix("Error"))
        except (KazooException, KazooTimeoutError):
            return Called(request.tag, "Unknown")

    @staticmethod
    def _call(client: KazooClient, call: Call, path: str, data: bytes) -> Called:
        if call.do == "get":
            value, about = client.get_async(path).get(timeout=PATIENCE)
            return Called(call.tag, "", json.loads(value), about.version)
        if call.do == "set":
            return Called(call.tag, "", None, client.set_async(path, data, call.version).get(timeout=PATIENCE).version)
        if call.do == "children":
            return Called(call.tag, "", sorted(client.get_children_async(path).get(timeout=PATIENCE)))
        if call.do not in ("create", "delete", "sync"):
            return Called(call.tag, "Refused")
        more: Any = {"create": [data], "delete": [call.version], "sync": []}[call.do]
        getattr(client, f"{call.do}_async")(path, *more).get(timeout=PATIENCE)
        return Called(call.tag, "", None, 0 if call.do == "create" else -1)

    def crash_leader(self) -> None:
        """See `Backend`."""
        self._ensemble.crash(self._leader)

    def close(self) -> None:
        """See `Backend`."""
        for member in self._ensemble.crashed:
            self._ensemble.restart(member)
        for client in self._clients.values():
            client.stop()
            client.close()


class Reference(Node):
    """Keeps all in one node of ZooKeeper: it reads it, runs the waiting commands, and sets it if it is unchanged.

    Reads are written too, which makes them fresh.
    """

    shows = ()
    brief: Brief

    def on_start(self) -> None:
        self.waiting: dict[str, ClientRequest] = {}
        self.replies: dict[str, Any] = {}
        self.round = 0
        self.life = self.random.randrange(10**9)  # tells the replies to this start from those to earlier ones
        self.send("zk", Call(None, "create", "/all", {"state": {}, "done": {}}))
        self.on_round_timeout()

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        idle, self.waiting[sender] = not self.waiting, m
        if idle:
            self.on_round_timeout()

    def on_round_timeout(self) -> None:
        self.round += 1
        if self.waiting:
            self.send("zk", Call([self.life, self.round, "get"], "get", "/all"))
            self.set_timer("round", after=300)

    def on_called(self, sender: str, m: Any) -> None:
        if not m.tag or m.tag[:2] != [self.life, self.round]:
            return
        if m.error == "NoNode":
            self.send("zk", Call(None, "create", "/all", {"state": {}, "done": {}}))
        if not m.error and m.tag[2] == "get":
            return self._run(dict(m.value["state"]), dict(m.value["done"]), m.version)
        for client, (number, result) in () if m.error else self.replies.items():
            self.send(client, ClientReply(number, True, result))
            if client in self.waiting and self.waiting[client].number <= number:
                del self.waiting[client]
        self.on_round_timeout()

    def _run(self, state: dict[str, Any], done: dict[str, Any], version: int) -> None:
        self.round += 1  # or a duplicate of the reply to "get" would replace the replies that this "set" confirms
        self.replies = {}
        for client, m in self.waiting.items():
            if m.command != READ and m.number > done.get(client, [0])[0]:
                done[client] = [m.number, self.brief.run(state, client, str(m.command))]
            reads = m.command == READ
            self.replies[client] = [m.number, self.brief.run(state, client, READ)] if reads else done[client]
        self.send("zk", Call([self.life, self.round, "set"], "set", "/all", {"state": state, "done": done}, version))
