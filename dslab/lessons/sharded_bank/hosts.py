"""The two logs beneath a group's node: `WholeGroup` has an ideal one, and `Member` uses any right Raft.

A host inherits from the class that `as_node` returns. In the grader, that class is a proxy, so the log and Raft's
messages stay in the grader's process, and only the calls of the student's code cross into the sandbox.
"""

from __future__ import annotations

from ast import literal_eval
from collections.abc import Callable
from functools import lru_cache
from typing import Any, NamedTuple

from dslab.protocols.kv_store.any_raft import role_name, texts_in, without_placeholder
from dslab.sim import ClientRequest, Node, message
from dslab.sim.message import FrozenDict
from dslab.sim.node import initialise, timer_callback
from dslab.sim.staging import Staging
from dslab.sim.values import own

from .group import OLD, RESERVED

TICK_MS = (100, 200)  # random, or two groups that abort each other would retry in step for seconds
COMMIT_MS = 10
KEY = "records="  # a batch is a put to this key


class Host(Node):
    """Calls a group's node while it leads, and collects the records that the node proposes."""

    shows: tuple[str, ...] = ("group_summary", "group_leads", "group_record", "group_state")
    group_leads = True
    group_record: str | None = None
    group_state: dict[str, Any]
    group_proposed: tuple[str, ...]
    on_tick: Callable[[], None]
    on_group_takeover: Callable[[], None]
    on_group_record: Callable[[str, bool], None]
    _time_factor = 4  # a step calls the sandbox up to 30,000 times, which alone can use up an ordinary cell's time
    __setattr__ = object.__setattr__  # a proxy would copy the host's attributes into the sandbox

    def on_start(self) -> None:
        super().on_start()
        self._waiting: list[str] = []
        self.group_record = None
        self.group_leads = type(self).group_leads
        self._seal_state()
        self.set_timer("tick", between=TICK_MS)

    def on_tick_timeout(self) -> None:
        self.set_timer("tick", between=TICK_MS)
        self.on_tick()

    def _apply(self, record: str) -> None:
        self.on_group_record(record, self.group_leads)
        self._waiting += self.group_proposed
        self.group_record = record
        self._seal_state()

    def _seal_state(self) -> None:
        # Nobody changes a snapshot. Once it is sealed, the disk and the trace share it instead of copying it.
        self.group_state = FrozenDict(self.group_state)

    def _advance(self) -> None:
        """Moves the log forward after an event."""
        raise NotImplementedError


class WholeGroup(Host):
    """A whole group as one node, whose crash and restart stand for a new leader. An old leader commits nothing."""

    caption = "{group_summary}"
    staging = Staging(picture="Lanes", hidden_notes=("timer",), role=dict.fromkeys(OLD, "old leader"))

    def _advance(self) -> None:
        if self._waiting and self.id not in OLD and not self.is_timer_set("commit"):
            self.set_timer("commit", after=COMMIT_MS)

    def on_commit_timeout(self) -> None:
        self._apply(self._waiting.pop(0))
        self._advance()


@message
class RaftMessage:
    """{source} sends {target} a message of their group's Raft."""

    content: object
    label = ""


class Batch(NamedTuple):
    """Records that share an entry of Raft's log. The numbers increase along the log, except in repeated batches."""

    term: int = 0
    number: int = 0
    records: tuple[str, ...] = ()


class RaftRuntime:
    """The `Runtime` of a Raft server inside a member. As a separate object, that server may use any names."""

    def __init__(self, member: Member) -> None:
        self.member, self.id = member, member.id
        self.peers = tuple(name for name in member.peers if name[0] == member.id[0])
        self.links = {name: name for name in (*self.peers, self.id, "c1")}
        self.outbox: list[tuple[str, Any]] = []

    def set_timer(self, name: str, after: float | None, between: tuple[float, float] | None) -> None:
        self.member.set_timer(("raft", name), after, between=between)

    def cancel_timer(self, name: str) -> None:
        self.member.cancel_timer(("raft", name))

    def is_timer_set(self, name: str) -> bool:
        return self.member.is_timer_set(("raft", name))

    def local_clock_ms(self) -> float:
        return self.member.now


class Member(Host):
    """One of a group's three servers. It contains a server that passes `whole-raft`, and acts as its only client.

    It submits one batch at a time, and reads the batches back from `log` and `commit_index`. A new leader begins to
    lead once an empty batch of its own term is applied, because only then does it know all committed records.
    """

    _raft_class: type[Node]
    shows = (*Host.shows, "group_applied")
    group_applied: tuple[int, int]  # the index of the last entry, and the number of the last batch
    durable = {"group_state": {}, "group_applied": (0, 0), "raft_disk": None}
    caption = ("{group_leads?}[crown] {group_summary}", "{group_summary}")
    group_leads = False

    def on_start(self) -> None:
        disk = vars(self).pop("raft_disk") or own(self._raft_class.durable)  # or a proxy would send it to the sandbox
        super().on_start()
        self._submitted, self._leading_term = Batch(), 0
        runtime = RaftRuntime(self)
        self._raft: Any = object.__new__(self._raft_class)
        vars(self._raft).update(_host=runtime, id=self.id, random=self.random)
        initialise(self._raft, {})
        vars(self._raft).update(disk)
        self._raft.on_start()
        self._advance()

    def on_raft_message(self, sender: str, m: RaftMessage) -> None:
        handler = self._raft.message_handler(type(m.content), self.id, sender)
        getattr(self._raft, handler)(sender, m.content)
        self._advance()

    def on_raft_timeout(self, name: str) -> None:
        timer_callback(self._raft, name)()
        self._advance()

    def on_tick_timeout(self) -> None:
        index, number = self.group_applied
        is_open = self._submitted.term == self._raft.term and self._submitted.number > number
        if is_open and self._submitted not in self._batches(index):
            self._submit()  # a right Raft may drop a request, and rely on its client to retry
        super().on_tick_timeout()
        self._advance()

    def _advance(self) -> None:
        raft = self._raft
        is_leader = role_name(raft.role) == "leader"
        self.group_leads = is_leader and self._leading_term == raft.term
        if raft.commit_index > self.group_applied[0]:
            self._apply_committed(is_leader)
        index, number = self.group_applied
        is_free = self._submitted.term != raft.term or self._submitted.number <= number
        if is_leader and is_free and (self._waiting or not self.group_leads):
            highest = max([number, *(batch.number for batch in self._batches(index))])
            self._submitted = Batch(raft.term, highest + 1, tuple(self._waiting) if self.group_leads else ())
            self._waiting = []
            self._submit()
        for receiver, m in raft._host.outbox:
            if receiver != "c1":  # the log already tells this member all that a reply could
                self.send(receiver, RaftMessage(m))
        raft._host.outbox.clear()
        self.raft_disk = {name: getattr(raft, name) for name in raft.durable}

    def _apply_committed(self, is_leader: bool) -> None:
        index, number = self.group_applied
        for batch in self._batches(index, self._raft.commit_index):
            if batch.number <= number:
                continue
            number = batch.number
            for record in batch.records:
                self._apply(record)
            if is_leader and not self.group_leads and batch.term == self._raft.term:
                self.on_group_takeover()
                self._seal_state()
                self.group_leads, self._leading_term, self._waiting = True, batch.term, []
        self.group_applied = self._raft.commit_index, number

    def _submit(self) -> None:
        self._raft.on_client_request("c1", ClientRequest(self._submitted.number, f"{KEY}{tuple(self._submitted)!r}"))

    def _batches(self, start: int, end: int | None = None) -> list[Batch]:
        texts = texts_in(without_placeholder(self._raft.log)[start:end])
        return [_read_batch(text) for text in texts if text.startswith(KEY)]


@lru_cache(maxsize=1024)
def _read_batch(command: str) -> Batch:
    return Batch(*literal_eval(command.removeprefix(KEY)))


def _at_leader(handler: Callable[..., None]) -> Callable[..., None]:
    def handle(host: Host, *arguments: Any) -> None:
        if host.group_leads:
            handler(host, *arguments)
            host._waiting += host.group_proposed
            host._advance()

    return handle


@lru_cache(maxsize=16)
def hosted(server: Any, raft: type[Node] | None) -> Any:
    """Returns the class of the nodes that run `server`: each is a whole group, or else a member on this Raft."""
    handlers = [name for name in dir(server) if name.startswith("on_") and name not in ("on_start", *RESERVED)]
    body: dict[str, Any] = {name: _at_leader(getattr(server, name)) for name in handlers}
    body |= {"_raft_class": raft, "__module__": server.__module__}
    return type(server)(server.__name__, (Member if raft else WholeGroup, server), body)
