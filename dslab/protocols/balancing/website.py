"""A small website for a lab: round robin over the servers that pass their health checks.

This is a model of a balancer such as HAProxy, whose settings `fall` and `rise` it borrows.
Left out: connections, so a crashed server is silent and refuses nothing; timeouts and retries of requests.
"""

from __future__ import annotations

from dslab.sim import Network, Node, System, message
from dslab.sim.staging import Staging

from .protocol import USERS, Reply, Request, Server, server_names
from .variants import InTurn

BALANCER = "b1"
REQUEST_EVERY, WORK = 100, 180  # ms; two servers keep up, and one does not
CHECK_EVERY, CHECK_TIMEOUT = 500, 100  # ms
LATENCY = 30  # ms
FALL = RISE = 2  # checks in a row that mark a server down, and up again


@message
class HealthCheck:
    """{source} asks {target} whether it is healthy."""

    number: int
    label = "check"


@message
class Healthy:
    """{source} replies to {target}'s health check."""

    number: int
    label = "ok"


class Visitors(Node):
    """Sends requests at even intervals, without waiting for replies."""

    shown_as = ("health_checks",)
    shows = ("sent",)
    durable = {"sent": 0}
    caption = "sent {sent}"
    sent: int

    def on_start(self) -> None:
        self.set_timer("next", after=REQUEST_EVERY)

    def on_next_timeout(self) -> None:
        self.sent += 1
        self.send(BALANCER, Request(self.sent, 1.0, ""))
        self.set_timer("next", after=REQUEST_EVERY)

    def on_reply(self, sender: str, m: Reply) -> None:
        """Nobody asks again, not even after an error."""


class WebServer(Server):
    """Answers a health check at once, however long its queue is."""

    shown_as = ("health_checks",)
    shows = ("load", "requests")
    caption = ("{load=0?}idle", "{load} queued")
    tint = "{load?}running"  # all have one colour, so that a server that has stopped stands out

    @property
    def requests(self) -> list[int]:
        """The numbers of the requests in its queue."""
        return [request.number for _, request in self.queue]

    def on_health_check(self, sender: str, m: HealthCheck) -> None:
        self.send(sender, Healthy(m.number))


class CheckingBalancer(InTurn):
    """Takes turns among the servers that it has not marked down. It starts with all of them."""

    shown_as = ("health_checks",)
    shows = ("used", "streaks")
    caption = ("uses {used}", "balancer")
    staging = Staging(
        picture="Cluster",
        labels={"Request": "#{number}", "Reply": ("{ok?}reply", "error")},
    )

    def on_start(self) -> None:
        super().on_start()
        self.used = list(self.servers)
        self.streaks = dict.fromkeys(self.servers, 0)  # checks in a row that contradict a server's mark
        self.check_number = 0
        self.on_check_timeout()

    def pool(self) -> list[str]:
        return self.used

    def on_check_timeout(self) -> None:
        self.check_number += 1
        self.passed = dict.fromkeys(self.servers, False)
        for server in self.servers:
            self.send(server, HealthCheck(self.check_number))
        self.set_timer("decide", after=CHECK_TIMEOUT)

    def on_healthy(self, sender: str, m: Healthy) -> None:
        if m.number == self.check_number:  # a server that resumes also answers old checks
            self.passed[sender] = True

    def on_decide_timeout(self) -> None:
        used = []
        for server in self.servers:
            is_up = server in self.used
            self.streaks[server] = 0 if self.passed[server] == is_up else self.streaks[server] + 1
            if self.streaks[server] == (FALL if is_up else RISE):
                is_up, self.streaks[server] = not is_up, 0
            if is_up:
                used.append(server)
        self.used = used
        self.set_timer("check", after=CHECK_EVERY - CHECK_TIMEOUT)


def cluster() -> System:
    """Returns a simulated website in which users send requests through the load balancer b1 to s1, s2 and s3."""
    servers = server_names(3)
    classes: dict[str, type[Node]] = {USERS: Visitors, BALANCER: CheckingBalancer, **dict.fromkeys(servers, WebServer)}
    return System(
        classes,
        topology={USERS: [BALANCER], BALANCER: [USERS, *servers], **{server: [BALANCER] for server in servers}},
        network=Network(latency=LATENCY),
        options={"servers": servers, "work": (WORK,) * len(servers)},
        name="A model of a load balancer",
        code="balancing.website.cluster()",
        imports="from dslab.protocols import balancing",
    )
