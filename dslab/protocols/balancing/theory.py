"""What the supermarket model predicts for very many servers, and the proof about round robin in part 4.4."""

from __future__ import annotations

from math import prod

from dslab.sim import DslabError, System, title, violation
from dslab.sim.case import Case
from dslab.sim.proof import Proof, Without
from dslab.sim.properties import Violation, World

from .policies import Policy, first, least_loaded
from .protocol import Reply, Request, Server, Users, service
from .runs import run
from .variants import InTurn

WORK = 100      # ms
RATE, SLOW_RATE = 90, 20        # requests a second in the proof's runs: those that arrive, and those that s3 can do
FEW = 5                         # requests: the most that are open, or that a server holds, where a run sets a limit


def limit_time(load: float, choices: int) -> float:
    """The mean time of a request, in units of its work: the sum of load ** ((d**i - d) / (d - 1)) for d choices."""
    if choices == 1:
        return 1 / (1 - load)
    total, term = 0.0, 1.0
    while term > 1e-12:
        total += term
        term = prod([term * load] * choices)
    return total


def measured_time(policy: Policy, load: float, *, servers: int = 100, requests: int = 8_000, seed: int = 1) -> float:
    """The same time in a run with one balancer, which knows the true loads. The first quarter is not counted."""
    rate = load * servers * 1000 / WORK
    duration = 1000 * requests / rate
    system = service([WORK] * servers, policy, latency=0, rate=rate, duration=duration)
    return run(system, seed=seed).mean(since=duration / 4) / WORK


def beside_the_formula(policy: Policy) -> str:
    """Returns a text table that compares the mean response time of your `policy` with theoretical predictions.

    Your policy runs on 100 servers, at 50% and at 90% load. The predictions are for a balancer that picks the least
    loaded of one, two or three random servers. If your function fails, the text explains why instead.
    """
    lines = ["busy   1 choice   2 choices   3 choices   your policy"]
    for load in (0.5, 0.9):
        try:
            own = WORK * measured_time(policy, load, requests=round(1_200 / (1 - load)))
        except NotImplementedError:
            return "Answer the exercise above first, and then run this cell again."
        except DslabError as error:
            return str(error)
        except Exception as error:
            return f"Your function raises {type(error).__name__}: {error}. See the check above for details."
        one, two, three = (WORK * limit_time(load, choices) for choices in (1, 2, 3))
        lines.append(f"{load:4.0%}{one:8.0f} ms{two:9.0f} ms{three:9.0f} ms{own:11.0f} ms")
    return "\n".join(lines)


class Steady(Users):
    """Sends its requests at even intervals, and never stops."""

    shows = ("total_sent",)
    shown_as = ("queue",)

    def _plan_next(self) -> None:
        self.finished, self.total_sent = False, len(self.sent)
        self.set_timer("next", after=1000 / self.rate)


class Patient(Steady):
    """Sends nothing while a few requests are open."""

    def on_next_timeout(self) -> None:
        if len(self.sent) - len(self.replies) < FEW:
            super().on_next_timeout()
        else:
            self._plan_next()


class Passing(InTurn):
    """Passes requests and replies on, and a lab says so."""

    shown_as = ("queue",)


class Counting(Server):
    """Counts the requests that it gets, and those that it finishes."""

    shows = ("load", "total_received", "total_finished")
    shown_as = ("queue",)

    def on_start(self) -> None:
        super().on_start()
        self.total_received = self.total_finished = 0

    def has_room(self) -> bool:
        """Whether one more request may join the queue."""
        return True

    def on_request(self, sender: str, m: Request) -> None:
        self.total_received += 1
        if self.has_room():
            super().on_request(sender, m)
        else:
            self.send(sender, Reply(m.number, False))

    def on_done_timeout(self) -> None:
        self.total_finished += 1
        super().on_done_timeout()


class Refusing(Counting):
    """Refuses a request while it holds a few."""

    def has_room(self) -> bool:
        return self.load < FEW


def _counts(world: World) -> tuple[int, int, int, int]:
    """The requests that have reached any server; and those that s3 has got, has finished, and still holds."""
    got, done, load = (getattr(world.nodes["s3"], name, 0) for name in ("total_received", "total_finished", "load"))
    return sum(getattr(node, "total_received", 0) for node in world.servers), got, done, load


@title("Step 1")
def gets_its_share(world: World) -> Violation | None:
    """s3 has received at least a third of all requests, minus one."""
    arrived, got, _, _ = _counts(world)
    return (violation(f"s3 has received only {got} of {arrived} requests", nodes=["s3"])
            if got < arrived / 3 - 1 else None)


@title("Step 2")
def limited_speed(world: World) -> Violation | None:
    """s3 has finished at most 20 requests per second."""
    if _counts(world)[2] > SLOW_RATE * world.time_us / 1e6:
        return violation(f"s3 has finished more than {SLOW_RATE} requests per second", nodes=["s3"])
    return None


@title("Step 3")
def keeps_the_rest(world: World) -> Violation | None:
    """s3 holds every request that it has received but not finished."""
    _, got, done, load = _counts(world)
    if load != got - done:
        return violation(f"s3 has received {got} requests and finished {done}, but holds only {load}", nodes=["s3"])
    return None


@title("Step 5")
def keep_coming(world: World) -> Violation | None:
    """After t seconds, at least 90t - 2 requests have arrived."""
    arrived, due = _counts(world)[0], RATE * world.time_us / 1e6
    return (violation(f"the servers have received only {arrived} requests, not {int(due)}")
            if arrived < due - 2 else None)


@title("The queue grows")
def queue_grows(world: World) -> Violation | None:
    """After t seconds, s3 holds at least 10t - 2 requests."""
    load, due = _counts(world)[3], (RATE / 3 - SLOW_RATE) * world.time_us / 1e6
    if load < due - 2:
        return violation(f"s3's queue does not keep growing: its length is {load}", nodes=["s3"])
    return None


def _system(case: Case, policy: Policy = first, slow_rate: float = SLOW_RATE, users: type[Users] = Steady,
            server: type[Server] = Counting) -> System:
    return service((10, 10, 1000 / slow_rate), policy, balancer=Passing, server=server, users=users, latency=2,
                   rate=RATE, equal_sizes=True)


_CASE, _LAB = Case("one-slow", "", [], 1_000), {"beside": "load"}
PROOF = Proof(
    _system,
    {"step 1": gets_its_share, "step 2": limited_speed, "step 3": keeps_the_rest, "step 5": keep_coming,
     "the theorem": queue_grows},
    {"A1": Without(_CASE, {"policy": least_loaded}, lab=_LAB),
     "A2": Without(_CASE, {"slow_rate": 40}, lab=_LAB),
     "A3": Without(_CASE, {"server": Refusing}, lab=_LAB),
     "A4": Without(_CASE, {"users": Patient}, lab=_LAB)},
    part="4.4",
)
