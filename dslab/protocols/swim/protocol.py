"""The failure detector of SWIM. In each period a server pings one other. If no ack comes, helpers ping it, too.

Source: A. Das, I. Gupta, A. Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership
Protocol", DSN 2002. Left out: servers keep a suspicion to themselves, and acks have no numbers, so a late one counts.
`dslab.experiments.swim` measures how news would spread on these messages.
"""

from __future__ import annotations

from dslab.protocols.as_code import copyable
from dslab.sim import Event, Network, Node, System, Trace, message, title, violation
from dslab.sim.assumptions import RELIABLE, TIMELY, Assumption, assumes
from dslab.sim.errors import ScheduleError
from dslab.sim.properties import Violation, World
from dslab.sim.staging import Staging
from dslab.sim.trace import status_in

LATENCY = 40     # ms one way
TIMEOUT = 120    # ms until a server asks its helpers
PERIOD = 400     # ms; time enough for the timeout and four more messages


@message
class Ping:
    """A server sends this message to check on another server, for itself or as a helper, and expects an `Ack`.

    Labs describe it as:
        {source} asks whether {target} is running.
    """

    tint = "asks"


@message
class Ack:
    """A server sends this message in reply to a `Ping`, and a helper passes it on to a server that has asked for help.

    Attributes:
        server: the name of the server that answered the ping. If the ack comes through a helper, this differs from the
            sender.

    Labs describe it as:
        {source} tells {target} that {server} is running.
    """

    server: str
    label = "Ack of {server}"
    tint = "answers"


@message
class PingRequest:
    """A server sends this message to its helpers when the ack for its own ping is overdue.

    Attributes:
        server: the name of the silent server, which the helper is asked to ping.

    Labs describe it as:
        {source} asks {target} to ping {server}.
    """

    server: str
    label = "ping {server}?"
    tint = "asks"


class DirectServer(Node):
    """A server that pings without helpers, and suspects a peer whose ack has not arrived by the end of the period."""

    shows = ("suspects", "waits_for")
    shown_as = ("pings",)
    caption = ("waits for {waits_for}, suspects {suspects}", "suspects {suspects}", "waits for {waits_for}",
               "suspects nobody")
    tint = ("{suspects?}suspects", "{waits_for?}asks")
    staging = Staging(values=("asks", "suspects", "answers"))
    watches: tuple[tuple[str, str], ...] = ()
    in_turns = False
    helpers = 2

    def on_start(self) -> None:
        """Starts with no suspects, and begins to ping other servers.

        If the cluster was created with `watches`, only the servers that are keys of that dict begin to ping.
        """
        self.suspects: list[str] = []
        self.waits_for: str | None = None
        self.turns: list[str] = []
        if self.id in dict(self.watches):
            self.on_period_timeout()
        elif self.peers and not self.watches:
            self.set_timer("period", after=0)       # the explorer allows no random choice at the start

    def on_period_timeout(self) -> None:
        if self.waits_for is not None and self.waits_for not in self.suspects:
            self.suspects.append(self.waits_for)
        self.waits_for = self._choose_target()
        self.send(self.waits_for, Ping())
        self.set_timer("ping", after=TIMEOUT)
        self.set_timer("period", after=PERIOD)

    def on_ping(self, sender: str, m: Ping) -> None:
        self.send(sender, Ack(self.id))

    def on_ack(self, sender: str, m: Ack) -> None:
        """Handles the ack `m`, so that this server no longer suspects `m.server` or waits for an ack from it."""
        if m.server in self.suspects:
            self.suspects.remove(m.server)
        if m.server == self.waits_for:
            self.waits_for = None
            self.cancel_timer("ping")

    def on_ping_timeout(self) -> None:
        """The ack is late. This server just goes on waiting."""

    def choose_helpers(self) -> list[str]:
        """Returns the names of up to `self.helpers` random peers, except the one whose ack this server is awaiting."""
        others = [peer for peer in self.peers if peer != self.waits_for]
        return self._draw(others, min(self.helpers, len(others)))

    def _choose_target(self) -> str:
        if self.watches:
            return dict(self.watches)[self.id]
        if not self.in_turns:
            return self.random.choice(self.peers)
        self.turns = self.turns or list(self.peers)
        return self._draw(self.turns, 1)[0]

    def _draw(self, names: list[str], count: int) -> list[str]:
        """Takes so many names out of the list."""
        return [names.pop(self.random.randrange(len(names))) for _ in range(count)]


class Server(DirectServer):
    """Asks helpers when an ack is late, and helps other servers."""

    def on_start(self) -> None:
        """Starts like a `DirectServer`, with no acks yet to forward to other servers."""
        super().on_start()
        self.owed: list[tuple[str, str]] = []       # (who has asked, about whom)

    def on_ping_timeout(self) -> None:
        assert self.waits_for is not None       # its ack cancels this timer
        for peer in self.choose_helpers():
            self.send(peer, PingRequest(self.waits_for))

    def on_ping_request(self, sender: str, m: PingRequest) -> None:
        if (sender, m.server) not in self.owed:
            self.owed.append((sender, m.server))
        self.send(m.server, Ping())

    def on_ack(self, sender: str, m: Ack) -> None:
        """Handles the ack `m` like a `DirectServer`, and forwards it to each server that asked about `m.server`."""
        super().on_ack(sender, m)
        for asker, about in list(self.owed):
            if about == m.server:
                self.owed.remove((asker, about))
                self.send(asker, m)


def _a_path_works(system: System, trace: Trace, suspicion: Event) -> bool:
    """Whether no fault has touched the direct path, or that through some helper, in the period before a suspicion."""
    asker, end = str(suspicion.node), suspicion.time_us
    start, state = end - PERIOD * 1000, trace.state_at(suspicion.id)
    suspect = next(reversed(state[asker].get("suspects") or ()), None)
    sent = [m for m in trace.messages if start <= m.sent_us < end - LATENCY * 1000]
    faulty = [{m.source, m.target} for m in sent
              if m.fate != "delivered" or (m.end_us or 0) > m.sent_us + LATENCY * 1000]
    steady = {name for name in trace.servers if status_in(state[name]) == "up"}
    for event in trace.events[:suspicion.id + 1]:
        if event.time_us >= start and event.kind in ("restart", "join", "resume"):
            steady -= {event.node}
        if event.node == asker and (event.kind == "skew" or (event.kind == "timeout" and event.time_us >= start)):
            return False
    others = set(trace.servers) - {asker, suspect}
    asked = others & {m.target for m in sent if (m.source, m.type) == (asker, "PingRequest")}
    helpers = asked if len(asked) >= system.options.get("helpers", Server.helpers) else others
    return any({asker, via, suspect} <= steady and {asker, via} not in faulty and {via, suspect} not in faulty
               for via in (suspect, *helpers))


A_PATH_WORKS = Assumption("a ping and its ack arrive in time, directly or through a helper",
                          (*RELIABLE.verbs, *TIMELY.verbs), holds_at=_a_path_works)


@title("Only a server that has crashed is suspected")
@assumes(A_PATH_WORKS)
def accurate(world: World) -> Violation | None:
    """A server that has restarted may still be suspected. No detector has this property if messages can be lost."""
    for server in world.servers:
        if server.status in ("crashed", "absent") and hasattr(server, "suspects"):
            world.memory[server.id] = "crashed"
    for server in world.servers:
        for name in getattr(server, "suspects", ()):
            if name not in world.memory and world.nodes[name].status != "crashed":
                return violation(f"{server.id} suspects {name}, which has not crashed", nodes=[server.id, name])
    return None


@copyable()
def cluster(nodes: int = 4, *, server: type[Node] = Server, watches: dict[str, str] | None = None, helpers: int = 2,
            in_turns: bool = False, loss: float = 0) -> System:
    """Returns a system of servers that detect failures by pinging each other, as in SWIM.

    Args:
        nodes: the number of servers.
        server: the class to run.
        watches: who pings whom. With {"n1": "n2"}, only n1 pings, and its target is always n2. By default, every server
            pings and chooses its targets at random.
        helpers: how many other servers are asked to ping the target when its ack is late.
        in_turns: whether a server pings all the others before it pings any of them again.
        loss: the chance that a message is lost, from 0 to 1.
    """
    pairs = tuple((watches or {}).items())
    system = System(server, nodes, network=Network(latency=LATENCY, loss=loss), always=(accurate,), name="SWIM",
                    options={"watches": pairs, "helpers": helpers, "in_turns": in_turns})
    for one, other in pairs:
        if one == other or one not in system.classes or other not in system.classes:
            raise ScheduleError(f"in `watches`, {one!r} cannot ping {other!r}: name two of the servers n1 to n{nodes}")
    return system
