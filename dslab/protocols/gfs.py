"""Record append on one chunk of the Google File System: at least once, so that replicas may differ.

Source: Ghemawat, Gobioff and Leung, "The Google File System" (2003), sections 3.1 and 3.3. Here a record travels with
the request, and a position holds one whole record. Left out: reads, further chunks, chunk versions, and replacing a
chunk server. So only s1 ever gets the lease, and no append succeeds while a chunk server is down.
"""

from __future__ import annotations

from typing import Any

from dslab.protocols.argument_checks import checks_arguments
from dslab.protocols.as_code import code_and_imports
from dslab.sim import Client, Network, Node, System, message
from dslab.sim.case import at
from dslab.sim.commands import ANY_TEXT
from dslab.sim.staging import Staging

MASTER, PRIMARY, SECONDARIES = "master", "s1", ("s2", "s3")
LATENCY = 50         # ms one way
WAIT = 300           # ms for which the primary waits for the other replicas
RETRY = 1_000        # ms for which a client waits for any reply
LEASE = 60_000       # ms
GAP = "_"            # a position that this replica has missed
COMMANDS = ANY_TEXT


@message
class Locate:
    """{source} asks the master which server is the primary."""

    label = "primary?"


@message
class Lease:
    """{target} may order the appends to the chunk for {ms} ms."""

    ms: int
    label = "lease"


@message
class Location:
    """The primary of the chunk is {primary}."""

    primary: str
    label = "ask {primary}"


@message
class Append:
    """{source} asks the primary to append {record}."""

    number: int
    record: object
    label = "Append {record}"
    tint = "{record}"


@message
class Put:
    """{target} is asked to write {record} at position {position}."""

    position: int
    record: object
    label = "{record} at {position}"
    tint = "{record}"


@message
class PutReply:
    """{source} has written position {position}."""

    position: int
    label = "written"


@message
class AppendReply:
    """The primary tells {target} whether all replicas have confirmed the record."""

    number: int
    ok: bool
    position: int
    label = ("{ok?}done at {position}", "failed")


class Master(Node):
    """Knows where the chunk is, and grants or extends its lease. It never sees a record."""

    shown_as = ("chunks",)
    staging = Staging(omitted=("PutReply",), hidden_notes=("timer", "empty", "gets"))

    def on_locate(self, sender: str, m: Locate) -> None:
        self.send(PRIMARY, Lease(LEASE))  # R15
        self.send(sender, Location(PRIMARY))


class ChunkServer(Node):
    """Keeps a replica. With the lease, it also chooses the position of each record."""

    durable = {"chunk": []}
    shows = ("chunk",)
    caption = ("{chunk}", "empty")
    chunk: list[object]

    def on_start(self) -> None:
        self.leased = False
        self.open: dict[int, tuple[str, int, list[str]]] = {}     # position: client, its number, silent replicas

    def on_lease(self, sender: str, m: Lease) -> None:
        self.leased = True
        self.set_timer("lease", after=m.ms)

    def on_lease_timeout(self) -> None:
        self.leased = False

    def on_append(self, sender: str, m: Append) -> None:
        if self.leased:
            position = len(self.chunk)
            self.chunk.append(m.record)  # R16
            self.open[position] = (sender, m.number, list(SECONDARIES))
            for secondary in SECONDARIES:
                self.send(secondary, Put(position, m.record))
            self.set_timer("wait", after=WAIT)

    def on_put(self, sender: str, m: Put) -> None:
        self.chunk += [GAP] * (m.position + 1 - len(self.chunk))
        self.chunk[m.position] = m.record  # R17
        self.send(sender, PutReply(m.position))

    def on_put_reply(self, sender: str, m: PutReply) -> None:
        if m.position in self.open and sender in (silent := self.open[m.position][2]):
            silent.remove(sender)
            if not silent:
                self._reply(m.position, ok=True)

    def on_wait_timeout(self) -> None:
        for position in list(self.open):
            self._reply(position, ok=False)                      # what was written stays

    def _reply(self, position: int, ok: bool) -> None:
        client, number, _ = self.open.pop(position)
        self.send(client, AppendReply(number, ok, position))  # R18
        if not self.open:
            self.cancel_timer("wait")


class Appender(Client):
    """Appends each command as a record, and retries until the primary reports success."""

    shows = ("command", "primary")
    shown_as = ("chunks",)

    def on_start(self) -> None:
        super().on_start()
        self.primary: str | None = None

    def _ask(self) -> None:
        self.send(self.primary or MASTER, Append(self.number, self.command) if self.primary else Locate())  # R14
        self.set_timer("retry", after=RETRY)

    def on_retry_timeout(self) -> None:
        self.primary = None
        self._ask()

    def on_location(self, sender: str, m: Location) -> None:
        if self._open and not self.primary:
            self.primary = m.primary
            self._ask()

    def on_append_reply(self, sender: str, m: AppendReply) -> None:
        if not self._open or m.number != self.number:
            return
        if m.ok:
            self.complete(f"position {m.position}")
        else:
            self._ask()


@checks_arguments
def one_chunk(clients: int = 1) -> System:
    """Returns a GFS system with a master and three chunk servers, which hold the replicas of a single chunk.

    `clients` is the number of clients. A client treats each command as a record and appends it to the chunk.
    """
    code, imports = code_and_imports(__name__, f"one_chunk({clients})")
    return System({MASTER: Master, **dict.fromkeys((PRIMARY, *SECONDARIES), ChunkServer)}, clients=clients,
                  client=Appender, network=Network(LATENCY), name="gfs", code=code, imports=imports)


ONE_LOSS = [at(0, "request", command="a"), at(400, "drop_next", source=PRIMARY, target="s3"),
            at(400, "request", command="b")]

SAME_POSITION: dict[str, Any] = {
    "question": "c1 appends “a” and then “b”. The message carrying “b” to s3 is lost, so c1 retries and succeeds. "
                "Which replicas have “b” at the position reported to c1?",
    "options": [
        ("behind", "Only s1 and s2, because s3 is one record behind.",
         "s3 leaves a gap and writes where s1 tells it to."),
        ("known", "Only s3, because the others recognise the retry.", "They treat it as a new record.", "F4"),
        ("everywhere", "All three, even though their contents differ.",
         "The retry gets a new position on all three. The first try leaves another “b” on s1 and s2, and a gap on s3."),
    ],
    "right": "everywhere",
    "reveal": 1_000, "shuffle": True,
}
