"""Vector clocks in the chat: two stamps tell whether one event happened before the other.

A clock is a list with one entry for each of Ada, Ben and Cem. Writing a message is one event, and so is receiving one.

Source: van Steen and Tanenbaum, "Distributed Systems", 4th edition, chapter 5.
"""

from __future__ import annotations

from collections.abc import Callable
from itertools import permutations

from dslab.protocols import chat
from dslab.protocols.argument_checks import checks_arguments
from dslab.protocols.as_code import code_and_imports, keywords
from dslab.sim import System, Violation, World, title, violation
from dslab.sim.staging import Staging

Vector = list[int]
Comparison = Callable[[Vector, Vector], bool]

IN_TURN = (*chat.LUNCH, chat.Cue("Cem", "Hello", 300))      # each message arrives before the next is written
BOUNDS = {"timeouts": None}      # of an exploration, unless told otherwise: the script ends


class Peer(chat.Peer):
    """Counts how many events of each peer it knows of."""

    shown_as = ("chat", "stamps")
    shows = ("window", "clock")
    caption = ("[{clock}], sees {window.*.text}", "[{clock}]")
    staging = Staging(labels={"Line": "“{text}” [{stamp}]"})

    def on_start(self) -> None:
        """Sets this peer's vector clock to all zeros, and then starts the chat."""
        self.me = chat.PEERS.index(self.id)
        self.clock = [0] * len(chat.PEERS)
        super().on_start()

    def stamp(self) -> Vector:
        self.clock = self.ticked([0] * len(self.clock))  # R1
        return self.clock  # R2

    def on_line(self, sender: str, m: chat.Line) -> None:
        self.clock = self.ticked(m.stamp)  # R3
        self.show(m)

    def ticked(self, stamp: Vector) -> Vector:
        """The clock after one more event, which brings this stamp."""
        return [max(pair) + (i == self.me) for i, pair in enumerate(zip(self.clock, stamp))]


def earlier(one: Vector, other: Vector) -> bool:
    """Whether the event with the first clock happened before the event with the second."""
    return one != other and not any(mine > theirs for mine, theirs in zip(one, other))


def stamps_tell_order(before: Comparison) -> Callable[[World], Violation | None]:
    """The property that this comparison of two messages' stamps agrees with what their authors had received."""

    @title("Order of stamps")
    def stamps_tell_the_order(world: World) -> Violation | None:
        """One stamp counts as earlier than another if and only if its message happened before the other's."""
        past: dict[chat.Line, set[chat.Line]] = {}
        for peer in world.servers:
            window = getattr(peer, "window", [])
            past |= {line: set(window[:place]) for place, line in enumerate(window) if line.author == peer.id}
        for between, line in permutations(past, 2):         # Warshall's transitive closure
            if between in past[line]:
                past[line] |= past[between]
        for one, other in permutations(past, 2):
            if (said := before(list(one.stamp), list(other.stamp))) != (one in past[other]):
                counts, did = ("counts", "did not happen") if said else ("does not count", "happened")
                return violation(f"the stamp {one.stamp} {counts} as earlier than {other.stamp}, but “{one.text}” "
                                 f"{did} before “{other.text}”", nodes=dict.fromkeys([one.author, other.author]))
        return None

    return stamps_tell_the_order


@checks_arguments
def cluster(peer: type[Peer] = Peer, *, before: Comparison = earlier, script: tuple[chat.Cue, ...] = IN_TURN,
            latency: float | tuple[float, float] = chat.LATENCY) -> System:
    """Returns a chat between Ada, Ben and Cem in which every message is stamped with a vector clock.

    Args:
        before: called as before(a, b) with two events' clocks, and returns whether the first happened before the
            second.
        peer: the class that the three peers run.
        script: the chat messages. Each `Cue` gives an author, a text, the ms needed to type it, and the text that the
            author must have read first, if any.
        latency: the one-way delay in ms, as a number or a range (lowest, highest).
    """
    system = chat.cluster(peer, script=script, latency=latency)
    system.name, system.always = "vector clocks", (stamps_tell_order(before),)
    given = keywords({"peer": peer, "before": before, **system.options, "latency": latency},
                     {"peer": Peer, "before": earlier, "script": IN_TURN, "latency": chat.LATENCY})
    system.code, system.imports = code_and_imports(__name__, f"cluster({given.removeprefix(', ')})")
    return system
