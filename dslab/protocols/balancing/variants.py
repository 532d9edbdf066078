"""Balancers that take the servers in turn, that keep the queue themselves, or that go by the servers' reports."""

from __future__ import annotations

from dslab.sim import message

from .protocol import Balancer, Request, Server


class InTurn(Balancer):
    """Offers the servers in a circle that begins one further for each request."""

    turn = -1

    def pool(self) -> list[str]:
        """The servers that may get a request now."""
        return list(self.servers)

    def order(self, request: Request) -> list[str]:
        pool = self.pool()
        self.turn = (self.turn + 1) % max(1, len(pool))
        return pool[self.turn:] + pool[:self.turn]


@message
class Report:
    """{source} reports a load of {load}."""

    load: int


class Reporting(Server):
    """Tells every balancer its load at fixed intervals."""

    report_every = 1_000

    def on_start(self) -> None:
        super().on_start()
        self.on_report_timeout()

    def on_report_timeout(self) -> None:
        for balancer in self.balancers:
            self.send(balancer, Report(self.load))
        self.set_timer("report", after=self.report_every)


class ByReports(Balancer):
    """Can't count what other balancers send, and so believes each server's last report."""

    shows = ("reported",)

    def on_start(self) -> None:
        super().on_start()
        self.reported = dict.fromkeys(self.servers, 0)

    def loads(self) -> dict[str, int]:
        return self.reported

    def on_report(self, sender: str, m: Report) -> None:
        self.reported[sender] = m.load
