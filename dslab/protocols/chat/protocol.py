"""A chat: each peer sends what its user writes to the others, and shows in a window what it has.

The classes differ in the order of that window: by arrival, by the author's wall-clock time, by Lamport
timestamps, or as a server has put it. The users follow a script, and answer a line only once it is in their window.
"""

from __future__ import annotations

from typing import Any, ClassVar, NamedTuple

from dslab.protocols.argument_checks import checks_arguments
from dslab.protocols.as_code import code_and_imports, keywords
from dslab.sim import Network, Node, System, Violation, World, message, title, violation
from dslab.sim.assumptions import CRASH_STOP, assumes
from dslab.sim.staging import Staging, Texts

PEERS = ("Ada", "Ben", "Cem")
SERVER = "Server"
LATENCY = 50            # ms
NOON = 43_200_000       # ms since midnight; a run begins then
BOUNDS = {"timeouts": None}      # of an exploration, unless told otherwise: the script ends


class Cue(NamedTuple):
    """One line of a script. No two lines have the same text, and an author writes in the order of the script.

    Attributes:
        after: the ms that the author needs to type it.
        answers: the text that the author must have read before.
    """

    author: str
    text: str
    after: float
    answers: str | None = None


LUNCH = (Cue("Ada", "Lunch?", 100), Cue("Ben", "Yes!", 40, answers="Lunch?"))
HELLO = (*LUNCH, Cue("Cem", "Hello", 120))      # Cem writes while the question is on its way


@message
class Line:
    """{author} has written “{text}”."""

    author: str
    text: str
    stamp: Any = None
    answers: str | None = None
    label = ("“{text}” {stamp}", "“{text}”")
    tint = "{text}"


@assumes(CRASH_STOP)
class Peer(Node):
    """A chat peer that shows messages in the order in which they arrive."""

    shown_as: ClassVar[tuple[str, ...]] = ("chat",)
    shows: tuple[str, ...] = ("window",)
    caption: ClassVar[Texts] = "sees {window.*.text}"
    tint = "{window.-1.text}"
    staging = Staging(picture="Lanes", hidden_notes=("timer: write",))
    script: tuple[Cue, ...] = LUNCH

    def on_start(self) -> None:
        """Empties the chat window and starts typing this peer's first message.

        If that message answers another one, the peer waits until the other message appears in its window.
        """
        self.window: list[Line] = []
        self.unwritten = [cue for cue in self.script if cue[0] == self.id]
        self.typing = False
        self.start_typing()

    def on_write_timeout(self) -> None:
        _, text, _, answers = self.unwritten.pop(0)
        self.typing = False
        self.write(Line(self.id, text, self.stamp(), answers))
        self.start_typing()

    def on_line(self, sender: str, m: Line) -> None:
        self.show(m)

    def stamp(self) -> Any:
        """The stamp for the line that the user has just written."""
        return None

    def write(self, line: Line) -> None:
        self.broadcast(line)
        self.show(line)

    def show(self, line: Line) -> None:
        """Adds the message `line` to the chat window, unless the window already shows the same text."""
        if all(line.text != other.text for other in self.window):
            self.window = self.ordered([*self.window, line])
            self.start_typing()

    def ordered(self, lines: list[Line]) -> list[Line]:
        """The lines, which are given with the newest last, from the top of the window to its bottom."""
        return lines

    def start_typing(self) -> None:
        if self.unwritten and not self.typing:
            _, _, after, answers = self.unwritten[0]
            if answers is None or any(line.text == answers for line in self.window):
                self.typing = True
                self.set_timer("write", after=after)


class ByStamp(Peer):
    """Sorts the lines by their stamps, and those with equal stamps by their authors' names."""

    def ordered(self, lines: list[Line]) -> list[Line]:
        return sorted(lines, key=lambda line: (line.stamp, line.author))


class ByTime(ByStamp):
    """A chat peer that stamps each message with its own wall-clock time, and sorts its window by these timestamps."""

    catalogue = "F11"

    def stamp(self) -> str:
        seconds, ms = divmod(NOON + round(self.now), 1000)
        return f"{seconds // 3600 % 24:02}:{seconds // 60 % 60:02}:{seconds % 60:02}.{ms:03}"


class ByNumber(ByStamp):
    """Gives a line a Lamport timestamp."""

    shows = ("window", "clock")
    caption = ("clock {clock}, sees {window.*.text}", "clock {clock}")

    def on_start(self) -> None:
        self.clock = 0
        super().on_start()

    def stamp(self) -> int:
        self.clock = self.after_writing()
        return self.clock  # R2

    def on_line(self, sender: str, m: Line) -> None:
        self.clock = self.after_receiving(m.stamp)
        self.show(m)

    def after_writing(self) -> int:
        return self.clock + 1  # R1

    def after_receiving(self, stamp: int) -> int:
        return max(self.clock, stamp) + 1  # R3


class ByServer(ByStamp):
    """A chat peer that sends its messages to a central server, and shows all messages in the server's order."""

    def write(self, line: Line) -> None:
        self.send(SERVER, line)


class Server(Node):
    """Gives the lines positions as they arrive, and sends each to everybody."""

    shown_as = ("chat",)
    durable = {"numbered": []}
    shows = ("numbered",)
    caption = "{numbered.-1} is number {#numbered}"
    tint = "{numbered.-1}"
    numbered: list[str]

    def on_line(self, sender: str, m: Line) -> None:
        if m.text not in self.numbered:
            self.numbered.append(m.text)
            self.broadcast(Line(m.author, m.text, len(self.numbered), m.answers))


@title("Question above answer")
def answers_follow_questions(world: World) -> Violation | None:
    """A window that has a question and its answer shows the question above the answer."""
    for peer in world.servers:
        window = getattr(peer, "window", [])
        for place, line in enumerate(window):
            if any(below.text == line.answers for below in window[place + 1:]):
                return violation(f"{peer.id} sees “{line.text}” above “{line.answers}”", nodes=[peer.id])
    return None


@checks_arguments
def cluster(peer: type[Peer] = Peer, *, script: tuple[Cue, ...] = HELLO,
            latency: float | tuple[float, float] = LATENCY) -> System:
    """Returns a system in which the three peers Ada, Ben and Cem chat with each other.

    Args:
        peer: the class that the peers run. `ByServer` adds a central server, which they reach over FIFO links.
        script: the messages that they write, each as a `Cue` with the author, the text and the ms needed to type it,
            such as Cue("Ada", "Lunch?", 100).
        latency: the one-way delay in ms, or a range (lowest, highest).
    """
    classes: dict[str, type[Node]] = dict.fromkeys(PEERS, peer)
    star = None
    if isinstance(peer, type) and issubclass(peer, ByServer):
        classes[SERVER] = Server
        star = {SERVER: PEERS, **dict.fromkeys(PEERS, (SERVER,))}
    cues = tuple(tuple(cue) for cue in script)          # plain data, which can travel and be printed as code
    given = keywords({"peer": peer, "script": cues, "latency": latency},
                     {"peer": Peer, "script": HELLO, "latency": LATENCY})
    code, imports = code_and_imports(__name__, f"cluster({given.removeprefix(', ')})")
    return System(classes, network=Network(latency=latency, fifo=SERVER in classes), options={"script": cues},
                  topology=star, always=[answers_follow_questions], name="chat", code=code, imports=imports)
