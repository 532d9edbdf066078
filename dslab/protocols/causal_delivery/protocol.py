"""Causal delivery in the chat: a message waits until all that its author had seen is in the window.

A clock counts, for each member of the chat, their messages in the window. Messages may overtake each other and arrive
twice. Nothing is sent again, so a lost message blocks all that depend on it.

Source: van Steen and Tanenbaum, "Distributed Systems", 4th edition, chapter 5.
"""

from __future__ import annotations

from dslab.protocols import chat
from dslab.protocols.argument_checks import checks_arguments
from dslab.protocols.as_code import code_and_imports, copyable, keywords
from dslab.protocols.chat.cases import random_script
from dslab.sim import ClientReply, ClientRequest, Network, System, Violation, World, title, violation
from dslab.sim.commands import ANY_TEXT
from dslab.sim.staging import Staging

WHERE = (*chat.LUNCH, chat.Cue("Ben", "Where?", 60))
NAMES = (*chat.PEERS, "Dev", "Eva", "Fay")
SCRIPT_SEED = 63      # in this conversation, each variant of the playground fails without any fault
BOUNDS = {"timeouts": None}      # of an exploration, unless told otherwise: the script ends
COMMANDS = ANY_TEXT


class Peer(chat.Peer):
    """Holds back a message that has come too early."""

    shown_as = ("chat", "hold_back")
    shows = ("window", "clock", "held")
    caption = ("sees {window.*.text}, holds back {held.*.text}", "holds back {held.*.text}", "sees {window.*.text}")
    staging = Staging(labels={"Line": "“{text}” [{stamp}]"})
    members: tuple[str, ...] = chat.PEERS      # in the order of a clock's entries

    def on_start(self) -> None:
        """Sets the vector clock to zeros, and starts with an empty chat window and no messages held back."""
        self.clock = [0] * len(self.members)
        self.held: list[chat.Line] = []
        super().on_start()

    def stamp(self) -> list[int]:
        return [count + (peer == self.id) for peer, count in zip(self.members, self.clock)]  # R6

    def show(self, line: chat.Line) -> None:
        """Delivers the message `line` to the chat window, and increments its author's entry in the vector clock."""
        self.clock[self.members.index(line.author)] += 1
        super().show(line)

    def on_line(self, sender: str, m: chat.Line) -> None:
        if m not in self.window and m not in self.held:
            self.held.append(m)  # R7
            self.release()

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        text = f"{m.command} from {self.id}"      # texts must differ, and a retry may reach another peer
        if all(line.text != text for line in self.window):
            self.write(chat.Line(self.id, text, self.stamp()))
        self.send(sender, ClientReply(m.number, True, "written"))

    def release(self) -> None:
        """Shows every held message that is ready; each can make others ready."""
        while ready := [line for line in self.held if self.ready(line.stamp, self.members.index(line.author))]:
            self.held.remove(ready[0])
            self.show(ready[0])  # R10

    def ready(self, stamp: list[int], author: int) -> bool:
        """Whether the window has all that this stamp counts, except the message itself."""
        ready = True
        if stamp[author] > self.clock[author] + 1:
            ready = False  # R8
        if any(needed > self.clock[peer] for peer, needed in enumerate(stamp) if peer != author):
            ready = False  # R9
        return ready


class Relaying(Peer):
    """Relays the first copy of each message, which is eager reliable broadcast."""

    def on_line(self, sender: str, m: chat.Line) -> None:
        if m not in self.window and m not in self.held:
            self.broadcast(m)
        super().on_line(sender, m)


def missing(world: World, line: chat.Line, window: list[chat.Line]) -> list[chat.Line]:
    """The messages that a window lacks, of those that the author of a line had seen. It reads no stamp."""
    own = world.nodes[line.author].window
    return [seen for seen in own[:own.index(line)] if seen not in window] if line in own else []


@title("Causal order")
def causal_order(world: World) -> Violation | None:
    """A window shows a message only after all messages that its author had seen."""
    peer = world.changed
    for place, line in enumerate(getattr(peer, "window", [])):
        if lacks := missing(world, line, peer.window[:place]):
            return violation(f"{peer.id} sees “{line.text}” before “{lacks[0].text}”, which {line.author} had seen",
                             nodes=[peer.id])
    return None


@title("No needless waiting")
def no_needless_waiting(world: World) -> Violation | None:
    """A message is held back only while the window lacks a message that its author had seen."""
    peer = world.changed
    for line in getattr(peer, "held", []):
        if not missing(world, line, peer.window):
            return violation(f"{peer.id} holds back “{line.text}”, but already has everything that {line.author} had "
                             "seen",
                             nodes=[peer.id])
    return None


@checks_arguments
def cluster(peer: type[Peer] = Peer, *, script: tuple[chat.Cue, ...] = WHERE,
            latency: float | tuple[float, float] = chat.LATENCY) -> System:
    """Returns a system in which the three peers Ada, Ben and Cem chat with each other.

    Args:
        peer: the class that the peers run. The default class delivers messages in causal order.
        script: the messages that they write, each as a `Cue` with the author, the text and the ms needed to type it,
            such as Cue("Ada", "Lunch?", 100).
        latency: the one-way delay in ms, or a range (lowest, highest).
    """
    system = chat.cluster(peer, script=script, latency=latency)
    system.name, system.always = "causal delivery", (causal_order, no_needless_waiting)
    given = keywords({"peer": peer, **system.options, "latency": latency},
                     {"peer": Peer, "script": WHERE, "latency": chat.LATENCY})
    system.code, system.imports = code_and_imports(__name__, f"cluster({given.removeprefix(', ')})")
    return system


@copyable()
def group(nodes: int = 3, *, peer: type[Peer] = Peer, messages: int = 8, clients: int = 1) -> System:
    """A chat of any size. Its peers write a random conversation, and whatever a client asks them to write."""
    members = tuple(NAMES[place] if place < len(NAMES) else f"n{place + 1}" for place in range(nodes))
    script = tuple(tuple(cue) for cue in random_script(SCRIPT_SEED, messages, members))
    network = Network(latency=(5, 145))      # an answer comes before the client retries
    return System(dict.fromkeys(members, peer), clients=clients, network=network, name="causal delivery",
                  options={"members": members, "script": script}, always=(causal_order, no_needless_waiting))
