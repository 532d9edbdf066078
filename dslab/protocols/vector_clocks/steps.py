"""The chat with a student's vector clock, and the situations for `judge_calls` that judge it.

No expected result comes from a clock. Each is read off the graph of a run, which the caller's `graph_of` makes:
`dslab.happened_before`. The shortest chats are listed without a simulation.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import cache
from itertools import product
from typing import Any, NamedTuple

from dslab.protocols import chat
from dslab.sim import System, Trace, simulate

from ..returned import is_whole, yes_or_no
from .protocol import Comparison, Peer, Vector, cluster

GraphOf = Callable[[Trace], Any]


def own_chat(tick: Callable[[Vector, int, Vector], Vector], before: Comparison) -> System:
    """Returns a chat whose peers use your vector clock, and which checks that your clocks order its events correctly.

    Args:
        tick: called as tick(clock, me, stamp) at each event, and must return the peer's new clock. `clock` is the
            peer's old clock, `me` is the peer's index in the vector, and `stamp` is the clock on the message that the
            peer receives. If the peer is writing a message, `stamp` is all zeros.
        before: called as before(a, b) with two events' clocks, and must return whether the first event happened before
            the second.
    """

    class Ticking(Peer):
        def ticked(self, stamp: Vector) -> Vector:
            clock = tick(list(self.clock), self.me, list(stamp))
            if not (isinstance(clock, list) and len(clock) == 3 and all(is_whole(n, 0, 10**6) for n in clock)):
                raise TypeError(f"{tick.__name__} returned {clock!r}; it must return a list of three whole numbers")
            return [int(count) for count in clock]

    system = cluster(Ticking, before=lambda one, other: yes_or_no(before.__name__, before(one, other)))
    return system.replace(code=f"vector_clocks.steps.own_chat({tick.__name__}, {before.__name__})")


class _Event(NamedTuple):
    peer: str
    told: str
    past: set[int]          # the events with a path to it
    clock: Vector
    stamp: Vector


def _runs(graph_of: GraphOf, seeds: tuple[int, ...]) -> Iterator[dict[int, _Event]]:
    """The events of a random chat for each seed; without seeds, of two readable chats and all short ones."""
    traces = [simulate(chat.cluster(script=chat.cases.random_script(seed, 7), latency=(5, 150)), seed=seed)
              for seed in seeds]
    for trace in traces or [simulate(chat.cluster(), seed=1),
                            simulate(chat.cluster(script=chat.cases.PLANS), seed=1, schedule=chat.cases.SLOW_LINK)]:
        yield _events(trace, graph_of(trace))
    if not seeds:
        yield from _all_chats(4)


@cache
def _all_chats(length: int) -> list[dict[int, _Event]]:
    """Every chat of so many events, in one order of its concurrent events."""
    if length == 0:
        return [{}]
    chats = {}
    for events, peer in product(_all_chats(length - 1), chat.PEERS):
        own = [i for i, event in events.items() if event.peer == peer]
        steps = [("writes a message", own, [0, 0, 0])]
        for i, event in events.items():
            if i not in own and not any(event.stamp) and all(events[j].stamp != event.clock for j in own):
                steps.append((f"receives a message from {event.peer}", [*own, i], event.clock))
        for told, causes, stamp in steps:
            past = set(causes).union(*(events[i].past for i in causes))
            known = [peer, *(events[i].peer for i in past)]
            longer = events | {length: _Event(peer, f"{peer} {told}", past, [*map(known.count, chat.PEERS)], stamp)}
            chats[frozenset((*event.clock, *event.stamp) for event in longer.values())] = longer
    return list(chats.values())


def _distinct(situations: Iterable[tuple[Any, ...]]) -> Iterator[tuple[Any, ...]]:
    first: dict[str, tuple[Any, ...]] = {}
    for situation in situations:
        first.setdefault(repr(situation[1]), situation)
    return iter(first.values())


def _events(trace: Trace, graph: Any) -> dict[int, _Event]:
    texts = {m.sent_event: m.fields["text"] for m in trace.messages}
    events: dict[int, _Event] = {}
    for event in trace.events:
        if event.node is None or event.kind not in ("timer", "deliver"):
            continue
        past = {i for direct in graph.predecessors(event.id) if direct in events
                for i in (direct, *events[direct].past)}
        known = [event.node, *(events[i].peer for i in past)]
        clock = [known.count(peer) for peer in trace.servers]
        if event.message is None:
            told, stamp = f"writes “{texts[event.id]}”", [0] * len(trace.servers)
        else:
            written: Any = trace.messages[event.message].sent_event
            told, stamp = f"receives “{texts[written]}”", events[written].clock
        events[event.id] = _Event(event.node, f"{event.node} {told}", past, clock, stamp)
    return events


def ticks(graph_of: GraphOf, *seeds: int) -> list[tuple[Any, ...]]:
    """Returns the test cases with which `judge_calls` checks your `tick(clock, me, stamp)` on events from chats.

    Args:
        graph_of: a function that takes the trace of a chat and returns its happened-before graph, from which the
            expected results are computed.
        seeds: the random seeds, each of which produces one chat. Without seeds, a fixed set of chats is used.
    """

    def ambiguous(situation: tuple[Any, ...]) -> bool:
        _, _, expected, questions, _ = situation
        wrong = {(repr(result), question) for result, question in questions if result != expected}
        return len(dict(wrong)) < len(wrong)

    return sorted(_distinct(_ticks(graph_of, seeds)), key=ambiguous)


def _ticks(graph_of: GraphOf, seeds: tuple[int, ...]) -> Iterator[tuple[Any, ...]]:
    for events in _runs(graph_of, seeds):
        clocks = {peer: [0, 0, 0] for peer in chat.PEERS}
        for event in events.values():
            clock, me = clocks[event.peer], chat.PEERS.index(event.peer)
            story = f"{event.peer}'s clock is {clock}. {event.told}"
            story += f" with the stamp {event.stamp}." if any(event.stamp) else "."
            yield story, (clock, me, event.stamp), event.clock, _wrong_ticks(event, clock, me), _harm_of_tick
            clocks[event.peer] = event.clock


def _harm_of_tick(clock: Vector) -> str:
    return "The clock miscounts the events that its peer knows of, so it no longer tells what happened before."


def _harm_of_order(is_before: bool) -> str:
    if is_before:
        return "Event b is taken to depend on event a, although a did not happen before it."
    return "Event a may have caused event b, but a chat that trusts this result is free to show b first."


def _wrong_ticks(event: _Event, clock: Vector, me: int) -> list[tuple[Any, str]]:
    def plus(vector: Vector, more: int = 1) -> Vector:
        return [count + more * (i == me) for i, count in enumerate(vector)]

    peer, stamp = event.peer, event.stamp
    forgotten = f"{peer} has forgotten an event. How can each entry keep what {peer} knew?"
    return [
        (plus(event.clock, -1), f"This is a new event at {peer}. Which entry counts it?"),
        (plus(event.clock), f"This is a single event at {peer}. How many times does your function count it?"),
        ([count + 1 for count in plus(event.clock, -1)], f"Only {peer} has a new event. Which entries may count it?"),
        (plus(clock), f"The stamp tells of events that are new to {peer}. Where does your result count them?"),
        (plus(stamp), forgotten),
        ([*stamp[:me], event.clock[me], *stamp[me + 1:]], forgotten),
        (plus([mine + theirs for mine, theirs in zip(clock, stamp)]),
         "The clock and the stamp both know of the same event. How many times does your result count it?"),
        (TypeError, "`clock` and `stamp` are lists, and `me` is an index into them. How does your function use them?"),
    ]


def pairs(graph_of: GraphOf, *seeds: int) -> Iterator[tuple[Any, ...]]:
    """Returns the test cases with which `judge_calls` checks your `before(a, b)` on pairs of events from chats.

    Args:
        graph_of: a function that takes the trace of a chat and returns its happened-before graph, from which the
            expected results are computed.
        seeds: the random seeds, each of which produces one chat. Without seeds, a fixed set of chats is used.
    """
    return _distinct(_pairs(graph_of, seeds))


def _pairs(graph_of: GraphOf, seeds: tuple[int, ...]) -> Iterator[tuple[Any, ...]]:
    for events in _runs(graph_of, seeds):
        for (i, one), (j, other) in sorted(product(events.items(), repeat=2), key=lambda two: two[0] == two[1]):
            story = f"In event a, {one.told}. In event b, {other.told}. The graph of the run has "
            if i == j:
                story, question = f"a and b are the same event: {one.told}.", "Can an event happen before itself?"
            elif i in other.past:
                story += "a path from a to b."
                question = "b knows of every event that a knows of. Which entry makes your function return False?"
            else:
                story += "a path only from b to a." if j in one.past else "no path between them."
                peer = next(p for p, mine, theirs in zip(chat.PEERS, one.clock, other.clock) if mine > theirs)
                question = f"a knows of more of {peer}'s events than b does. Is that possible if a happened before b?"
            yield story, (one.clock, other.clock), i in other.past, {i not in other.past: question}, _harm_of_order
