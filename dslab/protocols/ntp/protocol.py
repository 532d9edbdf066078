"""A client asks a time server, and gets four clock readings: t1 and t4 are its own, t2 and t3 the server's.

`Estimator` makes NTP's estimate from them. Students write the client that returns an interval, as TrueTime does.
The true time is the simulator's. There is no `cluster`, because the explorer has no clocks to compare.

Source: RFC 5905, section 8; Corbett et al., Spanner, OSDI 2012, section 3. Left out: several servers, the server's
own error, and correcting the client's clock.
"""

from __future__ import annotations

import math
from numbers import Real
from typing import Any

from dslab.protocols.argument_checks import checks_arguments
from dslab.protocols.as_code import code_and_imports, keywords
from dslab.sim import Network, Node, NodeError, ScheduleError, System, message
from dslab.sim.assumptions import assumes
from dslab.sim.staging import Staging

from .properties import CLIENT, SERVER, good_clocks, holds_true_time

LATENCY = 50         # ms one way
FIRST_QUERY = 400    # ms; by then, a schedule has set the client's clock
DISPLAY = 200        # ms between two calls of `interval`
DRIFT = 0.05         # far above that of a real clock, so that a few seconds show it


@message
class Query:
    """A client sends this message to the time server whenever it wants a reading of the server's clock.

    Attributes:
        t1: the time on the client's clock, in ms, at which the client sends the query. The server copies it into its
            `Reply`.

    Labs describe it as:
        {source} asks for the time.
    """

    t1: float
    label = "Query t1={~t1}"
    tint = "{t1?}query"


@message
class Reply:
    """The query arrived at {t2}, and this reply was sent at {t3}, by the server's clock."""

    t1: float
    t2: float
    t3: float
    label = "t2={~t2} t3={~t3}"
    tint = "{t1?}reply"


class TimeServer(Node):
    """Reads its clock when a query arrives, and again when the reply leaves. It copies t1 from the query."""

    shows = ("clock",)
    shown_as = ("time_server",)
    staging = Staging(picture="Lanes", to_scale=True, hidden_notes=("clock:", "timer: work"))
    work_ms: float = 10                          # the longest that a query waits

    def on_start(self) -> None:
        self.clock: float | None = None          # its last reading
        self.waiting: list[tuple[str, float, float]] = []

    def on_query(self, sender: str, m: Query) -> None:
        if not self.waiting:
            self.set_timer("work", after=self.work_ms)
        self.clock = self.now
        self.waiting.append((sender, m.t1, self.now))  # R2

    def on_work_timeout(self) -> None:
        self.clock = self.now
        for client, t1, t2 in self.waiting:
            self.send(client, Reply(t1, t2, self.now))  # R3
        self.waiting = []


class Estimator(Node):
    """Estimates its clock offset from each sample, and keeps the average. It shows whole ms."""

    shows = ("round_trip", "estimate", "average")
    caption = ("round trip {round_trip}, estimate {estimate}", "no sample yet")
    tint = "{estimate?}reply"
    staging = Staging(hidden_notes=("timer: query",))
    queries = 1

    def on_start(self) -> None:
        self.asked = 0
        self.estimates: list[float] = []
        self.round_trip: int | None = None
        self.estimate: int | None = None
        self.average: int | None = None
        self.set_timer("query", after=FIRST_QUERY)

    def on_query_timeout(self) -> None:
        self.send(SERVER, Query(self.now))
        self.asked += 1
        if self.asked < self.queries:
            self.set_timer("query", after=150)

    def on_reply(self, sender: str, m: Reply) -> None:
        t4 = self.now
        self.estimates.append(((m.t2 - m.t1) + (m.t3 - t4)) / 2)
        self.round_trip = round((t4 - m.t1) - (m.t3 - m.t2))
        self.estimate = round(self.estimates[-1])
        self.average = round(math.fsum(self.estimates) / len(self.estimates))


class IntervalClient(Node):
    """The base class for your time client. It calls your `interval` method five times a second and shows the result.

    `interval()` must return the bounds (earliest, latest) on the true time in ms, or None before the first reply.
    """

    shows: tuple[str, ...] = ("drift", "display")
    caption = ("interval {display.0} to {display.1}", "no interval")
    staging = Staging(picture="Cluster")
    drift: float = DRIFT                         # its clock runs at 1 - drift to 1 + drift times the true speed
    clock_at_start: float = 0

    @property
    def now(self) -> float:
        """This client's monotonic clock in ms. Only the difference between two readings is meaningful."""
        return self.clock_at_start + super().now

    def on_start(self) -> None:
        """Clears the displayed interval, and sets the timer that refreshes it."""
        self.display: list[int] | None = None
        self.set_timer("display", after=DISPLAY)

    def interval(self) -> Any:
        """(earliest, latest) for the true time at this moment, or None before the first reply."""
        raise NotImplementedError

    def on_display_timeout(self) -> None:
        self.display = _in_whole_ms(self.interval())
        self.set_timer("display", after=DISPLAY)


def _in_whole_ms(interval: Any) -> list[int] | None:
    """Rounds outwards. An interval without ends says as little as None."""
    ends = list(interval) if isinstance(interval, tuple | list) else []
    if interval is None or ends == [-math.inf, math.inf]:
        return None
    if len(ends) != 2 or not all(isinstance(end, Real) and math.isfinite(end) for end in ends):
        raise NodeError(f"`interval` must return None or two numbers (earliest, latest), not {interval!r:.60}")
    return [math.floor(ends[0]), math.ceil(ends[1])]


def pair(client: type[Node], call: str, always: Any = (), **options: Any) -> System:
    """A client and the time server. `call` is the code that makes this system again."""
    code, imports = code_and_imports(__name__, call)
    return System({CLIENT: client, SERVER: TimeServer}, network=Network(latency=LATENCY), options=options,
                  always=always, name="ntp", code=code, imports=imports)


@checks_arguments
def estimating(queries: int = 1) -> System:
    """Returns a system in which a client sends `queries` queries to a time server to estimate its clock offset."""
    return pair(Estimator, f"estimating({queries})", queries=queries)


def bounding(client: type[Node], **options: Any) -> System:
    """Returns a system with a time server and a client that runs your class `client`.

    Args:
        client: your class, derived from `IntervalClient`.
        options: any of three settings. `drift` bounds the error of the client's clock rate (0.05 means 5%).
            `clock_at_start` is the first reading of the client's clock in ms. `work_ms` is the longest time that a
            query waits at the server.
    """
    if not 0 <= options.get("drift", DRIFT) < 1:
        raise ScheduleError("drift must be at least 0 and less than 1; 0.05 allows a clock to be 5% fast or slow")
    system = pair(client, f"bounding({client.__name__}{keywords(options)})", (holds_true_time,), **options)
    return assumes(*good_clocks(options.get("drift", DRIFT)))(system)
