"""The only way from a client to the brokers. It sees each request, so no client can hide a step from the course.

As a broker does, it takes one request of a connection at a time. On the way, names get the prefix of their stage, so
a run meets nothing that an earlier one has left: no message, no member of a group and no open transaction.
"""

from __future__ import annotations

import secrets
import selectors
import socket
import sys
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from dslab.services.kafka import ServiceError
from dslab.services.ports import HOST

from . import wire
from .stage import Stage
from .wire import Exchange, WireError

_MOST_PIPES, _MOST_UNREAD = 100, 16_000_000  # connections; bytes that wait for one client
_FETCH_MS = 50  # a fetch waits no longer for news, because it holds up the requests behind it
_SECONDS = 5  # for a broker to take a connection or a request; else it counts as gone, and the client tries again
_NOT_THE_COORDINATOR = (14, 15, 16)


class Listener:
    """What a relay tells of the traffic. It sees the names that the client uses."""

    def holds(self, exchange: Exchange) -> bool:
        """Whether this request must wait. It is asked again and again."""
        return False

    def asked(self, exchange: Exchange) -> None:
        """Before the broker gets the request. It may change it, or `answer` it."""

    def answered(self, exchange: Exchange) -> None:
        """Before the client gets the reply, which it may change. With acks=0 there is none."""


@dataclass(eq=False)
class _Pipe:
    name: str
    client: socket.socket
    broker: socket.socket
    asked: bytearray = field(default_factory=bytearray)
    answered: bytearray = field(default_factory=bytearray)
    unread: bytearray = field(default_factory=bytearray)
    exchange: Exchange | None = None
    since: float = 0.0  # when the broker got it; 0 until then
    has_client: bool = True
    is_broken: bool = False  # a cut has swallowed a request or a reply


class Relay:
    """Each door is a listening socket that leads to one broker.

    Args:
        doors: without any, it opens its own.
        most_bytes: of one request.
        own_groups: its clients meet no others in their groups, and share no committed offsets with them.
        reaches: whether its clients reach a broker now. As in a Lab, what meets a cut is lost. Its connection stays
            silent, and ends when the cut does.

    Attributes:
        addresses: of its doors, in the order of the brokers.
        refused: what a client has sent that may not pass; its connection was closed.
        failed_at: when a broker has last refused or closed a connection.
    """

    def __init__(self, stage: Stage, *listeners: Listener, doors: Sequence[socket.socket] = (),
                 most_bytes: int = 8_000_000, own_groups: bool = False,
                 reaches: Callable[[str], bool] = lambda _: True) -> None:
        self._listeners, self._most_bytes, self._reaches = listeners, most_bytes, reaches
        self._names = wire.Names(stage.prefix, stage.prefix + secrets.token_hex(4) * own_groups, stage.real)
        self._brokers = {name: int(address.rpartition(":")[2])
                         for name, address in zip(stage.members, stage.cluster.bootstrap.split(","))}
        self._doors = dict(zip(self._brokers, doors or [socket.create_server((HOST, 0)) for _ in self._brokers]))
        self._ports = {self._brokers[name]: door.getsockname()[1] for name, door in self._doors.items()}
        self.addresses = [f"{HOST}:{port}" for port in self._ports.values()]
        self.bootstrap, self.refused, self.failed_at = ",".join(self.addresses), "", 0.0
        self.is_closed, self._pipes = False, list[_Pipe]()
        self._members: dict[tuple[str, str], Exchange] = {}  # the goodbye of each
        self._selector = selectors.DefaultSelector()
        self._thread: threading.Thread | None = None
        for name, door in self._doors.items():
            door.setblocking(False)
            self._selector.register(door, selectors.EVENT_READ, name)

    @property
    def open(self) -> list[tuple[Exchange, float]]:
        """The requests that the brokers have not answered yet, and since when they have each."""
        return [(one.exchange, one.since) for one in self._pipes if one.exchange and one.since]

    def start(self) -> None:
        """Pumps in a thread, which also calls the listeners. A client only tries again, so this says what is wrong."""
        def run() -> None:
            said = {""}
            while not self.is_closed:
                try:
                    self.pump(0.02)
                    problem = self.refused and f"The lab does not forward {self.refused}. Try without it."
                except ServiceError as error:
                    problem = f"The lab dropped a client's connections because {error}."
                    for pipe in self._pipes[:]:
                        self._drop(pipe)
                if problem not in said:
                    said.add(problem)
                    print(problem, file=sys.stderr)

        self._thread = threading.Thread(target=run, name="dslab-kafka-relay", daemon=True)
        self._thread.start()

    def pump(self, seconds: float, wakes: socket.socket | None = None) -> None:
        """Passes on what has come. It waits so long for that, or until `wakes` can be read."""
        if wakes and wakes not in self._selector.get_map():
            self._selector.register(wakes, selectors.EVENT_READ)
        for key, _ in self._selector.select(seconds):
            if isinstance(key.data, str):
                self._accept(key.data)
            elif key.data in self._pipes:
                self._read(key.data, key.fileobj)
        for pipe in self._pipes[:]:
            if pipe.is_broken or not self._reaches(pipe.name):
                self._swallow(pipe)
                continue
            try:
                while not self.is_closed and (self._pass_reply(pipe) or self._pass_request(pipe)):
                    pass
                if pipe.unread and not self.is_closed:
                    with suppress(OSError):  # it is slow or gone, and `_read` finds out which
                        del pipe.unread[:pipe.client.send(pipe.unread)]
                if len(pipe.unread) + len(pipe.asked) > _MOST_UNREAD or not (pipe.has_client or pipe.exchange):
                    self._drop(pipe)
            except WireError as error:
                self.refused = str(error)
                self._drop(pipe)

    def hang_up(self, exchange: Exchange) -> None:
        """For a listener: breaks the client's connection that has brought this request. The request stays."""
        for pipe in self._pipes:
            if pipe.exchange is exchange:
                with suppress(OSError):
                    pipe.client.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        """As a crash of its clients: what has not been passed on yet is lost."""
        self.is_closed = True
        if self._thread:
            self._thread.join()
        for pipe in self._pipes[:]:
            self._drop(pipe)
        self._selector.close()
        for door in self._doors.values():
            door.close()

    def ask(self, exchange: Exchange, brokers: Sequence[str]) -> bool:
        """Sends a request to these brokers until its coordinator has answered; False if none does now."""
        for name in brokers:
            with suppress(OSError), socket.create_connection((HOST, self._brokers[name]), _SECONDS) as connection:
                connection.sendall(wire.to_broker(exchange, self._names))
                data = bytearray()
                while not (frame := _frame(data)) and (piece := connection.recv(65536)):
                    data += piece
                if frame:
                    wire.read_reply(exchange, frame, self._names)
                    if exchange.error not in _NOT_THE_COORDINATOR:
                        return True
        return False

    def say_goodbye(self, brokers: Sequence[str]) -> bool:
        """Leaves the groups in its clients' names, so that nobody waits for their sessions. False: try again."""
        self._members = {key: goodbye for key, goodbye in self._members.items() if not self.ask(goodbye, brokers)}
        return not self._members

    def _swallow(self, pipe: _Pipe) -> None:
        """Lose what meets a cut. The listeners still learn what the broker has done."""
        if pipe.asked or pipe.answered:
            pipe.is_broken = True
            pipe.asked.clear()
            self._pass_reply(pipe)
        if self._reaches(pipe.name) or not pipe.has_client:
            self._drop(pipe)

    def _pass_request(self, pipe: _Pipe) -> bool:
        if not pipe.exchange:
            if int.from_bytes(pipe.asked[:4]) > self._most_bytes:
                raise WireError(f"a request of more than {self._most_bytes // 1000} kB, or an encrypted one")
            if not (frame := _frame(pipe.asked)):
                return False
            pipe.exchange, pipe.since = wire.read_request(frame), 0.0
            pipe.exchange.broker = pipe.name
        exchange = pipe.exchange
        if pipe.since or any(one.holds(exchange) for one in self._listeners):
            return False
        self._adjust(exchange)
        for listener in self._listeners:
            listener.asked(exchange)
        if exchange.reply is None:
            try:
                pipe.broker.sendall(wire.to_broker(exchange, self._names))
            except OSError:
                self.failed_at = time.monotonic()
                self._drop(pipe)
                return False
            pipe.since = time.monotonic()
        if exchange.reply is not None or not exchange.request.expect_response():
            self._finish(pipe, exchange)
        return True

    def _adjust(self, exchange: Exchange) -> None:
        request, kind = exchange.request, exchange.kind
        if kind == "Fetch":  # no client is a follower
            request.max_wait_ms, request.replica_id = min(request.max_wait_ms, _FETCH_MS), -1
        elif kind == "Metadata":
            request.allow_auto_topic_creation = False
        elif kind == "JoinGroup" and (request.member_id or request.group_instance_id):
            self._members[request.group_id, request.group_instance_id or request.member_id] = wire.new_request(
                "LeaveGroup", group_id=request.group_id, members=[(request.member_id, request.group_instance_id)])
        elif kind == "ConsumerGroupHeartbeat":
            self._members[request.group_id, request.member_id] = wire.new_request(
                kind, group_id=request.group_id, member_id=request.member_id, member_epoch=-1)

    def _pass_reply(self, pipe: _Pipe) -> bool:
        if not (frame := _frame(pipe.answered)):
            return False
        exchange, number = pipe.exchange, int.from_bytes(frame[4:8], signed=True)
        if exchange and pipe.since and number == exchange.request.header.correlation_id:  # the mock also answers acks=0
            wire.read_reply(exchange, frame, self._names)
            for one in wire.structs(exchange.reply) if exchange.kind in ("Metadata", "FindCoordinator") else ():
                if "port" in one.fields:
                    one.port = self._ports.get(one.port, one.port)
            self._finish(pipe, exchange)
        return True

    def _finish(self, pipe: _Pipe, exchange: Exchange) -> None:
        pipe.exchange, exchange.is_heard = None, pipe.has_client and not pipe.is_broken
        for listener in self._listeners:
            listener.answered(exchange)
        if exchange.reply is not None:
            pipe.unread += wire.to_client(exchange)

    def _accept(self, name: str) -> None:
        with suppress(OSError):
            client = self._doors[name].accept()[0]
            if len(self._pipes) >= _MOST_PIPES:
                self.refused = f"its requests on more than {_MOST_PIPES} connections"
                client.close()
                return
            try:
                pipe = _Pipe(name, client, socket.create_connection((HOST, self._brokers[name]), _SECONDS))
            except OSError:
                self.failed_at = time.monotonic()
                client.close()
                return
            self._pipes.append(pipe)
            client.setblocking(False)
            for end in (pipe.client, pipe.broker):
                self._selector.register(end, selectors.EVENT_READ, pipe)
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def _read(self, pipe: _Pipe, end: Any) -> None:
        try:
            piece = end.recv(1 << 18)
        except BlockingIOError:
            return
        except OSError:
            piece = b""
        (pipe.asked if end is pipe.client else pipe.answered).extend(piece)
        if not piece and end is pipe.client:  # the broker still carries out what it has
            pipe.has_client = False
            self._selector.unregister(end)
        elif not piece:
            self.failed_at = time.monotonic()
            self._drop(pipe)

    def _drop(self, pipe: _Pipe) -> None:
        if pipe in self._pipes:
            self._pipes.remove(pipe)
            for end in (pipe.client, pipe.broker):
                with suppress(KeyError):
                    self._selector.unregister(end)
                end.close()


def _frame(data: bytearray) -> bytes:
    """Takes the first frame out, if it is complete."""
    end = 4 + int.from_bytes(data[:4])
    frame = bytes(data[:end]) if len(data) >= end else b""
    del data[:len(frame)]
    return frame
