"""The stand-in's members together: who leads, which sessions live, and the order of changes."""

from __future__ import annotations

import asyncio
import copy
import secrets
import struct
import time
from collections.abc import Callable
from contextlib import suppress
from functools import partial

from dslab.services.background import Background, Reader, Writer
from dslab.services.wires import Wires

from ..members import LONGEST_SESSION, SHORTEST_SESSION, SILENCE_SECONDS, Status
from ..packets import WATCHING, Hello, Request, buffer, read_packet, read_request
from .member import Arrival, Member
from .tree import UNIMPLEMENTED, Change, RefusedError, Tree

NOTICE = "Stand-in, not ZooKeeper"
_TICK, _ELECTION = 0.02, 0.2  # seconds
_CLOSE, _NOTHING = Request(0, "close"), Request(0, "check", "/")


class StandIn:
    """Members that listen on real ports, in one event loop. Its public methods are for other threads."""

    def __init__(self, background: Background, names: list[str]) -> None:
        self._background, self._now = background, background.loop.time
        self._members = {name: Member() for name in names}
        self.wires = Wires(background, names)
        self._committed = Tree()
        self._sessions: dict[int, Hello] = {}
        self._heard: dict[int, float] = {}  # by session
        self._in_touch_at: dict[Member, float] = {}
        self._election_ends = 0.0
        self.ports = {name: background.run(background.listen(partial(self._serve, member)))
                      for name, member in self._members.items()}
        background.call(lambda: background.spawn(self._keep_time()))

    def start(self, member: str) -> None:
        self._change(member, lambda one: one.stop_serving("looking"))

    def crash(self, member: str) -> None:
        self.resume(member)
        self._change(member, lambda one: one.stop_serving("down"))

    def pause(self, member: str) -> None:
        self._change(member, lambda one: setattr(one, "paused", True))

    def resume(self, member: str) -> None:
        self._change(member, lambda one: setattr(one, "paused", False))

    def delay(self, member: str, seconds: float) -> None:
        self._change(member, lambda one: setattr(one, "delay", seconds))

    def status(self, member: str) -> Status:
        one = self._members[member]
        return self._background.call(lambda: Status(one.role, one.tree.zxid) if one.serves else Status("looking"))

    def sessions(self, leader: str) -> set[int] | None:
        return self._background.call(lambda: set(self._sessions) if self._members[leader].role == "leader" else None)

    def last_words(self, member: str) -> str | None:
        return None

    def _change(self, member: str, change: Callable[[Member], None]) -> None:
        def now() -> None:
            change(self._members[member])
            self._elect()
        self._background.call(now)

    # ---- time

    async def _keep_time(self) -> None:
        while True:
            await asyncio.sleep(_TICK)
            self._elect()
            for session, hello in list(self._sessions.items()):
                if self._can_commit() and self._now() > self._heard[session] + hello.timeout_ms / 1000:
                    self._commit(session, _CLOSE)

    def _find_cuts(self) -> None:
        leaders = [name for name, member in self._members.items() if member.role == "leader"]
        for name, member in self._members.items():
            member.cut_off = any(not self.wires.reaches(name, leader) for leader in leaders)

    def _elect(self) -> None:
        members = self._members.values()
        self._find_cuts()
        for one in members:
            if one.in_touch or not one.serves:
                self._in_touch_at[one] = self._now()
            elif self._now() > self._in_touch_at[one] + SILENCE_SECONDS:
                one.stop_serving("looking")
            one.catch_up()
        serving = [one for one in members if one.serves]
        if serving and not (self._is_majority(serving) and any(one.role == "leader" for one in serving)):
            for one in serving:
                one.stop_serving("looking")
            self._election_ends, serving = self._now() + _ELECTION, []
        looking = [one for one in members if one.role == "looking" and one.in_touch]
        if not serving:
            groups = [list(map(self._members.get, group)) for group in self.wires.groups]
            sides = [[member for member in looking if member in group] for group in groups]
            looking = max(sides, key=len, default=looking)
            if not self._is_majority(looking) or self._now() < self._election_ends:
                return
            self._committed.zxid = (self._committed.zxid >> 32) + 1 << 32
            self._heard = dict.fromkeys(self._sessions, self._now())  # a new leader starts all timeouts anew
        for one in looking:
            one.role = "leader" if not serving and one is looking[-1] else "follower"
            one.tree = copy.deepcopy(self._committed)

    def _is_majority(self, some: list[Member]) -> bool:
        return 2 * len(some) > len(self._members)

    def _can_commit(self) -> bool:
        self._find_cuts()
        awake = [one for one in self._members.values() if one.serves and one.in_touch]
        return self._is_majority(awake) and any(one.role == "leader" for one in awake)

    def _commit(self, session: int, request: Request, asker: Writer | None = None,
                reply: Callable[[int, bytes], None] = lambda *_: None) -> None:
        change = None
        if request.operation != "sync":
            change = Change(self._committed.zxid + 1, time.time_ns() // 1_000_000, session, request)
            with suppress(RefusedError):
                self._committed.apply(change)
        if request.operation == "close":
            del self._sessions[session], self._heard[session]
        for one in self._members.values():
            if one.serves:
                one.arrivals.append(Arrival(self._now(), change, asker, reply))
                one.catch_up()

    # ---- clients

    async def _serve(self, member: Member, reader: Reader, writer: Writer) -> None:
        member.clients[writer] = 0
        try:
            asked = Hello.of_client(await read_packet(reader))
            await _until(lambda: not member.serves or (self._can_commit() and member.in_touch), writer)
            if not member.serves or asked.seen_zxid > member.tree.zxid:  # a client never goes back in time
                return
            hello = self._admit(asked)
            writer.write(buffer(hello.as_reply()))
            member.clients[writer] = hello.session
            while hello.session in self._sessions or member.cut_off:  # then it does not hear of the session's end
                await self._answer(member, read_request(await read_packet(reader)), hello.session, writer)
        finally:
            del member.clients[writer]

    def _admit(self, asked: Hello) -> Hello:
        session = asked.session
        if not session:
            timeout = min(max(asked.timeout_ms, SHORTEST_SESSION * 1000), LONGEST_SESSION * 1000)
            session = self._committed.zxid + 1
            self._sessions[session] = Hello(timeout, session, secrets.token_bytes(16))
            self._commit(session, _NOTHING)
        elif session not in self._sessions or self._sessions[session].password != asked.password:
            return Hello(0, 0, bytes(16))
        self._heard[session] = self._now()
        return self._sessions[session]

    async def _answer(self, member: Member, request: Request, session: int, writer: Writer) -> None:
        answered = asyncio.Event()

        def reply(code: int, body: bytes) -> None:
            body = buffer(request.path.encode()) if request.operation == "sync" else body
            if not writer.is_closing():
                writer.write(buffer(struct.pack("!iqi", request.xid, member.tree.zxid, code) + body))
            answered.set()

        local = request.operation in (*WATCHING, "ping", "auth", "")
        await _until(lambda: not member.paused if local else self._can_commit() and member.in_touch, writer)
        if not member.cut_off:
            if session not in self._sessions:
                return
            self._heard[session] = self._now()
        if request.operation in WATCHING:
            reply(*member.read(request, writer))
        elif local:
            reply(0 if request.operation else UNIMPLEMENTED, b"")
        else:
            self._commit(session, request, writer, reply)
        await _until(answered.is_set, writer)


async def _until(condition: Callable[[], bool], connection: Writer) -> None:
    """Waits for a member or a majority that is not there now; that ends if the client is dropped."""
    while not connection.is_closing():
        if condition():
            return
        await asyncio.sleep(_TICK)
    raise ConnectionError
