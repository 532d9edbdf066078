"""Best-effort broadcast: one server sends its message to each of the others, once.

Reliable broadcast, in which all correct servers deliver the message or none does, is the exercise in steps.py.
Left out: more than one broadcast, and servers that restart.
"""

from __future__ import annotations

from typing import Any

from dslab.protocols.as_code import copyable
from dslab.sim import Network, Node, System, Violation, message, title, violation
from dslab.sim.staging import Staging

LATENCY = 10    # ms
NEWS, LIE = "exam at 9", "exam at 2"


@message
class News:
    """A server sends `News` to another server to give it a copy of the message that is being broadcast.

    Attributes:
        text: the content of the broadcast, such as "exam at 9".

    Labs describe it as:
        {source} tells {target}: {text}.
    """

    text: str
    label = "{text}"
    tint = "{text}"


class Server(Node):
    """A broadcast server, which delivers a message by storing its text in `news`. By default, n1 is the sender."""

    shows: tuple[str, ...] = ("news",)
    shown_as = ("broadcast",)
    caption = ("has “{news}”", "no news")
    tint = "{news}"
    staging = Staging(picture="Lanes")
    news: str | None = None
    announcer, announcement, announce_at = "n1", NEWS, 10

    def on_start(self) -> None:
        """Clears `news`. If this server is the sender, it also sets the timer that starts the broadcast."""
        self.news = None
        if self.id == self.announcer:
            self.set_timer("announce", after=self.announce_at)

    def on_announce_timeout(self) -> None:
        self.announce(self.announcement)  # R1

    def announce(self, text: str) -> None:
        """Delivers `text` at this server, and sends it to each of the other servers."""
        self.news = text
        for peer in self.peers:
            self.send(peer, News(text))

    def on_news(self, sender: str, m: News) -> None:
        self.news = m.text


def working(world: Any) -> list[Any]:
    """The correct servers: those that have not crashed, left out messages or lied."""
    return [server for server in world.servers if server.status != "crashed" and not server.traitor]


@title("No two versions")
def same_news(world: Any) -> Violation | None:
    """No two correct servers have delivered different messages."""
    informed = [server for server in working(world) if server.news is not None]
    for other in informed[1:]:
        if other.news != informed[0].news:
            return violation(f"{informed[0].id} has {informed[0].news!r}, but {other.id} has {other.news!r}",
                             nodes=[informed[0].id, other.id])
    return None


@title("All have the message")
def all_have_heard(world: Any) -> bool:
    """Every correct server has delivered a message."""
    return {server.news is not None for server in working(world)} == {True}


@title("Sure only if true")
def rightly_sure(world: Any) -> Violation | None:
    """A server is sure only when all correct servers have delivered the message."""
    sure = [server.id for server in world.servers if getattr(server, "sure", False)]
    unaware = [server.id for server in working(world) if server.news is None] if sure else []
    if unaware:
        return violation(f"{sure[0]} is sure, but {unaware[0]} does not have the message", nodes=[sure[0], unaware[0]])
    return None


@copyable()
def cluster(nodes: int = 5, *, server: type[Node] = Server, latency: float | tuple[float, float] = LATENCY,
            **options: Any) -> System:
    """Returns a system of servers, one of which broadcasts a message to the others.

    Args:
        nodes: the number of servers.
        server: the class that the servers run.
        latency: the one-way delay in ms, or a range (lowest, highest).
        options: attributes of the server class, such as announcer="n3" to make n3 the sender.
    """
    always = [same_news, rightly_sure] if "sure" in (getattr(server, "shows", None) or ()) else [same_news]
    return System(server, nodes, network=Network(latency=latency), options=options, always=always,
                  eventually=[all_have_heard], name="broadcast")
