"""The chat with a student's rule for showing a message, and the situations that judge it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import permutations
from random import Random
from types import SimpleNamespace
from typing import Any

from dslab.protocols import chat
from dslab.sim import System, simulate
from dslab.sim.case import at
from dslab.sim.specification import Specification

from ..returned import yes_or_no
from .cases import BUSY
from .protocol import Peer, cluster, missing


def own_chat(may_show: Callable[[list[int], int, list[int]], bool]) -> System:
    """Returns a chat whose peers call your function to decide whether a message may be delivered.

    Args:
        may_show: called as may_show(clock, author, stamp) with the peer's vector clock, the author's index in it, and
            the message's vector timestamp. Your function must return True to deliver the message, or False to hold it
            back.
    """

    class Asking(Peer):
        def ready(self, stamp: list[int], author: int) -> bool:
            return yes_or_no(may_show.__name__, may_show(list(self.clock), author, list(stamp)))

    return cluster(Asking, script=BUSY).replace(code=f"causal_delivery.steps.own_chat({may_show.__name__})")


def arrivals(*seeds: int) -> list[tuple[Any, ...]]:
    """Returns the test cases for your delivery rule, one for each message that could arrive next in a sample chat.

    Args:
        seeds: each seed produces one random chat. Without seeds, the cases come from simple chats.
    """
    runs: list[Any] = [(cluster(script=chat.cases.random_script(seed, 10), latency=(5, 300)), seed, ())
                       for seed in seeds]
    runs = runs or [(cluster(script=_recast(script, names)), 1,
                     [at(0, "link", source=slow, target=names[2], latency=280)])
                    for names in permutations(chat.PEERS) for script in (chat.cases.PLANS, BUSY)
                    for slow in names[:2]]
    found: dict[str, tuple[Any, ...]] = {}
    for system, seed, schedule in runs:
        for world in simulate(system, seed=seed, schedule=schedule).states():
            for situation in _next_arrivals(world):
                found.setdefault(repr(situation[1]), situation)
    return sorted(found.values(), key=_size)


def _size(situation: tuple[Any, ...]) -> int:
    clock, _, stamp = situation[1]
    return int(sum(clock) + sum(stamp))


def _draw_arrival(random: Random) -> tuple[list[int], int, list[int]]:
    receiver, author, third = random.sample(range(3), 3)
    most = random.choice((1, 3, 12))
    clock = [random.randint(0, most) for _ in range(3)]
    stamp = [random.randint(0, count) for count in clock]
    stamp[author] = clock[author] + random.choice((1, 1, 1, 2, 3))
    # Only the third peer's entry may be ahead too: nobody has seen more of the receiver's messages than the receiver.
    if random.random() < 0.4:
        stamp[third] = clock[third] + random.randint(1, 2)
    if random.random() < 0.5:
        stamp[receiver] = clock[receiver]
    return clock, author, stamp


def _is_ready(clock: list[int], author: int, stamp: list[int]) -> bool:
    peer: Any = SimpleNamespace(clock=clock)
    return Peer.ready(peer, stamp, author)


def _story(clock: list[int], author: int, stamp: list[int]) -> str:
    return f"A message from {chat.PEERS[author]} with the stamp {stamp} arrives at a peer whose clock is {clock}."


def _harm(clock: list[int], author: int, stamp: list[int], is_shown: bool) -> str:
    if is_shown:
        return (f"The message appears before one that was already in {chat.PEERS[author]}'s window, so an answer can "
                "appear above its question.")
    return "The message waits although nothing is missing. If no other message arrives, it is never shown."


SPECIFICATION = Specification(_draw_arrival, _is_ready, draws=150, story=_story, harm=_harm)


def _recast(script: tuple[chat.Cue, ...], names: tuple[str, ...]) -> tuple[chat.Cue, ...]:
    """The same conversation with the roles exchanged, so that each position in a list gets to decide."""
    return tuple(cue._replace(author=names[chat.PEERS.index(cue.author)]) for cue in script)


def _next_arrivals(world: Any) -> Iterator[tuple[Any, ...]]:
    peers = [peer for peer in world.servers if hasattr(peer, "window")]
    for line in [line for peer in peers for line in peer.window if line.author == peer.id]:
        for peer in peers:
            if line not in peer.window:
                seen, lacks = missing(world, line, []), missing(world, line, peer.window)
                story = (f"{peer.id}'s window {_holds(peer.window, 'contains', 'is')}. Now “{line.text}” arrives from "
                         f"{line.author}, whose window {_holds(seen, 'contained', 'was')} just before the message was "
                         "written.")
                arguments = list(peer.clock), chat.PEERS.index(line.author), list(line.stamp)
                yield story, arguments, not lacks, {bool(lacks): _question(peer, line, seen, lacks), TypeError: KINDS}


KINDS = "`clock` and `stamp` are lists, and `author` is a position in them. How does your function use them?"


def _holds(window: list[chat.Line], has: str, be: str) -> str:
    return f"{has} " + " and ".join(f"{line.author}'s “{line.text}”" for line in window) if window else f"{be} empty"


def _question(peer: Any, line: chat.Line, seen: list[chat.Line], lacks: list[chat.Line]) -> str:
    if others := [other for other in lacks if other.author != line.author]:
        return f"{line.author} had read “{others[0].text}”, but {peer.id} has not. Which entry of the stamp shows that?"
    if lacks:
        return f"{line.author} wrote “{lacks[0].text}” first. How can {peer.id} tell that it is missing?"
    if more := [other for other in peer.window if other not in seen]:
        return f"{peer.id} has “{more[0].text}”, which {line.author} had not seen. Is that a reason to wait?"
    return f"The stamp also counts “{line.text}” itself. What other message could {peer.id} still be waiting for?"
