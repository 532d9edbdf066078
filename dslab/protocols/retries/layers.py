"""Three services, each of which calls the next and retries, above a database that fails every call."""

from __future__ import annotations

from dslab.sim import Network, Node, System, Trace, message, simulate

CHAIN = ("user", "website", "shop", "warehouse", "database")
LATENCY = 50    # ms one way


@message
class Call:
    """{source} calls {target} (try {attempt})."""

    attempt: int


@message
class Failure:
    """{source} tells {target} that the call has failed."""


class User(Node):
    """Clicks once."""

    def on_start(self) -> None:
        self.waiting = True
        self.send(CHAIN[1], Call(1))

    def on_failure(self, sender: str, m: Failure) -> None:
        self.waiting = False


class Service(Node):
    """Needs the next in the chain for every call, and fails when its last try has failed."""

    tries = 3
    only_top = False

    def on_call(self, sender: str, m: Call) -> None:
        self.caller, self.attempt = sender, 1
        self.send(CHAIN[CHAIN.index(self.id) + 1], Call(1))

    def on_failure(self, sender: str, m: Failure) -> None:
        if self.attempt < self.tries and (self.id == CHAIN[1] or not self.only_top):
            self.attempt += 1
            self.send(sender, Call(self.attempt))
        else:
            self.send(self.caller, Failure())


class Database(Node):
    """Fails every call."""

    def on_call(self, sender: str, m: Call) -> None:
        self.send(sender, Failure())


def one_click(tries: int = 3, only_top: bool = False) -> Trace:
    """Returns the trace of one click that passes through a chain of three services to a database.

    Each service makes up to `tries` attempts. With `only_top`, only the first service retries.
    """
    classes: dict[str, type[Node]] = dict(zip(CHAIN, (User, Service, Service, Service, Database)))
    system = System(classes, network=Network(latency=LATENCY), options={"tries": tries, "only_top": only_top},
                    name="layers")
    return simulate(system, seed=1, until=2 * LATENCY * (tries + 1) ** 3)
