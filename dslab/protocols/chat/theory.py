"""The proof about Lamport clocks in part 1.4: its steps as properties, and a run for each assumption."""

from __future__ import annotations

from typing import Any, NamedTuple

from dslab.sim import System, Violation, World, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without

from .protocol import ByNumber, Cue, Peer, answers_follow_questions, cluster

SCRIPT = (Cue("Ada", "Hello", 20), Cue("Cem", "Lunch?", 40, answers="Hello"), Cue("Ben", "Yes!", 40, answers="Lunch?"))


class WritesWithoutCounting(ByNumber):
    """Only a message that arrives has to advance the clock."""

    def after_writing(self) -> int:
        return self.clock


class SendsOldClock(ByNumber):
    """A peer may put its clock into the message first, and advance it afterwards."""

    def stamp(self) -> int:
        return super().stamp() - 1


class CountsAlone(ByNumber):
    """It is enough that each peer counts its own events."""

    def after_receiving(self, stamp: int) -> int:
        return self.clock + 1


class _Event(NamedTuple):
    """A peer writes or receives a text; `previous` is its event before, and `send` that of the text's author."""

    peer: str
    words: str
    timestamp: int
    previous: _Event | None
    send: _Event | None


def _event(world: World) -> _Event | None:
    """The event that has just put a line into a window, if there is one."""
    peer, notes = world.changed, world.memory
    window = getattr(peer, "window", [])
    before, notes["window", peer.id] = notes.get(("window", peer.id), []), [line.text for line in window]
    for line in window:
        if line.text not in before:
            own = line.author == peer.id
            event = _Event(peer.id, f"{peer.id} {'writes' if own else 'receives'} “{line.text}”", peer.clock,
                           notes.get(("last", peer.id)), None if own else notes["send", line.text])
            notes["last", peer.id] = event
            if own:
                notes["send", line.text] = event
            return event
    return None


def _not_above(event: _Event, earlier: _Event | None) -> Violation | None:
    if earlier is None or earlier.timestamp < event.timestamp:
        return None
    return violation(f"{earlier.words} with timestamp {earlier.timestamp}, and then {event.words} with timestamp "
                     f"{event.timestamp}", nodes=sorted({earlier.peer, event.peer}))


@title("Step 1")
def grows_in_a_process(world: World) -> Violation | None:
    """Each event at a peer has a higher timestamp than that peer's previous event."""
    return _not_above(event, event.previous) if (event := _event(world)) else None


@title("Step 2")
def grows_along_a_message(world: World) -> Violation | None:
    """A message's receive event has a higher timestamp than its send event."""
    return _not_above(event, event.send) if (event := _event(world)) else None


@title("Clock Condition")
def clock_condition(world: World) -> Violation | None:
    """An event has a higher timestamp than every event that happened before it."""
    event = _event(world)
    if event is None:
        return None
    # Until this property fails, the highest timestamp in an event's past is on one of the two that lead to it.
    return _not_above(event, event.send) or _not_above(event, event.previous)


def _system(case: Case, peer: type[Peer] = ByNumber) -> System:
    return cluster(peer, script=SCRIPT)


def _case(*faults: dict[str, Any]) -> Case:
    return Case("slow-hello", "", [at(0, "link", source="Ada", target="Ben", latency=300), *faults], 400, clients=0)


PROOF = Proof(
    _system,
    {"step 1": grows_in_a_process, "step 2": grows_along_a_message, "the theorem": clock_condition,
     "the corollary": answers_follow_questions},
    {"R1": Without(_case(), {"peer": WritesWithoutCounting}),
     "R3": Without(_case(), {"peer": CountsAlone}),
     "R2": Without(_case(), {"peer": SendsOldClock}),
     "M2": Without(_case(at(220, "crash", node="Ben"), at(280, "restart", node="Ben")), {},
                   kept=_case(at(220, "pause", node="Ben"), at(280, "resume", node="Ben")))},
    part="1.4",
    formerly={"A1": "R1", "A2": "R3", "A3": "R2", "A4": "M2"},
)
