"""The proofs about state machine replication in part 2.3: their steps as properties, and a run for each assumption."""

from __future__ import annotations

from typing import Any, NamedTuple

from dslab.sim import System, Violation, World, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without

from . import cases, properties, protocol, variants


class KeepsItsPlace(protocol.Server):
    """What was applied before a crash need not be applied again (although the state was only in memory)."""

    durable = {**protocol.Server.durable, "saved": 0}
    saved: int

    def on_start(self) -> None:
        super().on_start()
        self.commit_index = self.last_applied = self.saved

    def apply(self, entry: protocol.Entry) -> None:
        super().apply(entry)
        self.saved = self.last_applied


class WritesAtOnce(protocol.Server):
    """A leader may change its data as soon as a request arrives (instead of when it applies the entry)."""

    _breaks_rules = ("raft R20",)

    def on_client_request(self, sender: str, m: Any) -> None:
        super().on_client_request(sender, m)
        if self.role == "leader":
            key, _, value = m.command.partition("=")
            self.store[key] = value


class ReadsItsClock(protocol.Server):
    """The command `t=now` stores the time at which this server applies it."""

    def apply(self, entry: protocol.Entry) -> None:
        command = str(entry.command).replace("now", f"{self.now:.0f}")
        super().apply(protocol.Entry(entry.term, command, entry.client, entry.number))


class _Move(NamedTuple):
    """What an event did to a running server's state machine. A state is (data, deduplication table)."""

    before: tuple[Any, Any]
    entries: list[protocol.Entry]
    after: tuple[Any, Any]


def _move(world: World) -> _Move | None:
    """None if the event was no step of a server that was running before."""
    server = world.changed
    last = world.memory.pop(server.id, None)
    if server.status == "crashed" or not hasattr(server, "store"):
        return None
    state = server.store, server.sessions
    world.memory[server.id] = server.last_applied, state
    return last and _Move(last[1], server.log[last[0]:server.last_applied], state)


def _told(data: dict[str, str]) -> str:
    return " and ".join(f"`{key}={value}`" for key, value in data.items()) or "no data"


@title("Step 2")
def same_effect(world: World) -> Violation | None:
    """The same entries, applied to the same state, give the same new state."""
    server, moves = world.changed, world.memory.setdefault("moves", [])
    if (move := _move(world)) and move.entries:
        for who, other in moves:
            if other[:2] == move[:2] and other != move:
                return violation(f"{who} and {server.id} apply `{move.entries[-1].command}` to equal states, but get "
                                 f"{_told(other.after[0])} and {_told(move.after[0])}", nodes=[who, server.id])
        moves.append((server.id, move))
    return None


@title("Step 3")
def starts_afresh(world: World) -> Violation | None:
    """A server starts with the initial state, and with no entry counted as applied."""
    server = world.changed
    if not _move(world) and server.id in world.memory and (server.last_applied or server.store or server.sessions):
        return violation(f"{server.id} starts with {_told(server.store)}, and treats the log as applied up to index "
                         f"{server.last_applied}", nodes=[server.id])
    return None


@title("Step 4")
def only_by_entries(world: World) -> Violation | None:
    """A server's state changes only when it applies the next entries of its log."""
    if (move := _move(world)) and not move.entries and move.before != move.after:
        return violation(f"{world.changed.id} changes its state without applying an entry, and now has "
                         f"{_told(move.after[0])}", nodes=[world.changed.id])
    return None


@title("Equal states")
def equal_states(world: World) -> Violation | None:
    """Servers that have applied the same number of entries have the same state."""
    server = world.changed
    if server.status == "crashed" or not hasattr(server, "store"):
        return None
    who, data, table = world.memory.setdefault(server.last_applied, (server.id, server.store, server.sessions))
    if (data, table) == (server.store, server.sessions):
        return None
    found = "a different deduplication table" if data == server.store else _told(server.store)
    return violation(f"with the log applied up to index {server.last_applied}, {who} had {_told(data)}, but now "
                     f"{server.id} has {found}", nodes=sorted({who, server.id}))


@title("At most once")
def at_most_once(world: World) -> Violation | None:
    """An entry that repeats a request does not change any data."""
    if not (move := _move(world)) or not move.entries or move.before[0] == move.after[0]:
        return None
    server = world.changed
    earlier = {(entry.client, entry.number) for entry in server.log[:server.last_applied - len(move.entries)]}
    if all((entry.client, entry.number) in earlier for entry in move.entries):
        return violation(f"{server.id} runs {move.entries[0].client}'s `{move.entries[0].command}` for the second "
                         f"time, overwriting {_told(move.before[0])}", nodes=[server.id])
    return None


def _system(case: Case, server: type[protocol.Server] = protocol.Server) -> System:
    """The class keeps its name and module, so that "Copy as code" names one that can be imported."""
    shown = type(server.__name__, (server,), {"__module__": server.__module__, "shows": (*server.shows, "sessions")})
    return protocol.cluster(case.nodes, clients=case.clients, server=shown)


def _writes(command: str, *faults: dict[str, Any]) -> Case:
    return Case("one-write", "", [at(10, "timeout", node="n1", timer="election"),
                                  at(60, "request", command=command, to="n1"), *faults], until=350)


_LOG = {"tab": "Log"}
PROOF = Proof(
    _system,
    {"step 1": properties.state_machine_safety, "step 2": same_effect, "step 3": starts_afresh,
     "step 4": only_by_entries, "Theorem 1": equal_states, "Theorem 2": at_most_once},
    {"M4": Without(cases.LONG_LOG._replace(until=850), {"server": variants.LongestLogWins}, lab=_LOG),
     "M5": Without(_writes("t=now"), {"server": ReadsItsClock}),
     "R19": Without(_writes("x=1", at(200, "crash", node="n3"), at(220, "restart", node="n3")),
                   {"server": KeepsItsPlace}),
     "R20": Without(cases.LEADER_ALONE, {"server": WritesAtOnce}),
     "R21": Without(cases.REISSUED._replace(until=600), {"server": variants.EveryTryIsNew}, lab=_LOG)},
    part="2.3",
    formerly={"A1": "M4", "A2": "M5", "A3": "R19", "A4": "R20", "A5": "R21"},
)
