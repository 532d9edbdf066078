"""The exercise: a coordinator chooses commit timestamps and waits them out.

`judge_runs` takes `TIMESTAMPS`, `ONE_WAITS`, `SEVERAL_WAIT` or `ALL_RULES`.
Only the timestamps and the moments of `finish` count. So it may remember and time its transactions in any way.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from random import Random
from typing import Any, NamedTuple

from dslab.sim import Node, System, Trace, simulate
from dslab.sim.case import Case, at
from dslab.sim.feedback import feedback_lines
from dslab.sim.schedule import Action
from dslab.sim.wording import Coded

from .protocol import database

SLACK = 5                     # ms by which a timestamp or a wait may exceed what is needed
HOURS = 7_200_000             # ms
MOST_EVENTS = 6_000           # room for six servers that read their clocks every ms
# By case. In these runs, `latest` is 75 and `highest` is 95.
FURTHER_VOTES = {"low-votes": (60, 70), "first-vote": (150, 120), "last-vote": (120, 150),
                 "middle-vote": (120, 150, 60)}


def _case(name: str, story: str, *schedule: Action, replicas: int = 1, until: float = 450) -> Case:
    return Case(name, story, sorted(schedule, key=lambda action: action["at"]), until, nodes=2 * replicas, clients=3)


def _asks(ms: float, client: int, command: str) -> Action:
    return at(ms, "request", command=command, client=f"c{client}")


def _skews(**offsets: int) -> list[Action]:
    return [at(0, "skew", node=node, offset=offset) for node, offset in offsets.items()]


def _random_case(seed: int) -> Case:
    """Six transactions of three clients, with clocks that are wrong within their bound."""
    random = Random(f"spanner/{seed}")
    offsets = {node: random.randint(-20, 20) for node in ("eu1", "us1", "c1", "c2", "c3")}
    commands = ["album={}", "bio={}", "city={}", "photo={}", "album={0} photo={0}", "album photo", "photo"]
    asks = [_asks(random.randrange(20, 120), 1 + number % 3, random.choice(commands).format(number))
            for number in range(6)]
    return _case(f"seed-{seed}", "Three clients wrote and read at random. All clocks stayed within the error bound.",
                 *_skews(**offsets), *asks, until=1_200)._replace(seed=seed)


def _epsilon(case: Case) -> int:
    return 20 + case.seed % 11 if case.name.startswith("seed-") else 40


@dataclass
class _Watch:
    """Follows one server from a start to a crash. All times are on that server's clock."""

    epsilon: float
    bounds: bool
    further_votes: tuple[float, ...]
    highest: float = 0
    proposal: Any = None
    due: dict[str, tuple[float, float]] = field(default_factory=dict)     # name -> (timestamp, when it may finish)
    finished: set[str] = field(default_factory=set)

    def step(self, server: Any, now: float, votes: dict[str, float]) -> list[str]:
        if server.proposal != self.proposal and server.proposal[0] == "decided":
            _, name, timestamp = server.proposal
            latest = round(now + self.epsilon, 3)
            vote = max(self.further_votes, default=votes.get(name))
            if wrong := _wrong_timestamp(timestamp, latest, self.highest, vote, self.bounds):
                return wrong
        self.proposal, self.highest = server.proposal and list(server.proposal), server.highest
        for name, step in server.announced.items():
            if step == "decided" and name not in self.due:
                timestamp = server.ledger[name]["timestamp"]
                self.due[name] = timestamp, max(now, timestamp + self.epsilon)
        for name in [name for name in server.waited if name not in self.finished]:
            self.finished.add(name)
            timestamp, earliest = server.ledger[name]["timestamp"], round(now - self.epsilon, 3)
            if earliest <= timestamp:
                return _lines(f"it finishes when `earliest` is above the timestamp {timestamp:g}",
                              f"it finishes when `earliest` is {earliest:g}",
                              f"The true time may still be {earliest:g}. Is the next transaction sure to get a higher "
                              "timestamp?",
                              "A transaction that starts after this one has finished can get a lower timestamp.")
        return []

    def overdue(self, now: float) -> list[str]:
        for name, (timestamp, due) in self.due.items():
            if name not in self.finished and now > due + SLACK + 0.001:
                return _lines(f"it finishes the transaction with timestamp {timestamp:g} when `earliest` is about "
                              f"{due - self.epsilon:g}", f"{SLACK} ms later, that transaction still holds its locks",
                              "Several transactions were waiting. Does each one finish when its own timestamp has "
                              "passed?"
                              if any(other != name and abs(when - due) < 2 * self.epsilon + SLACK
                                     for other, (_, when) in self.due.items()) else
                              "The timestamp is surely past. How long did your server have to wait, and what wakes it?")
        return []

    def why_it_spins(self, now: float) -> str:
        """A question for a server that sets a timer of 0 ms again and again."""
        waiting = [timestamp for name, (timestamp, _) in self.due.items() if name not in self.finished]
        if not waiting:
            return ("No transaction is waiting. Does your server forget the transactions that it has finished, and "
                    "stop its timer?")
        if min(waiting) == (earliest := round(now - self.epsilon, 3)):
            return "How long does your server wait when `earliest` is equal to the timestamp?"
        return f"`earliest` stays at {earliest:g}, and the timestamp is {min(waiting):g}. How long must the timer be?"


def _wrong_timestamp(chosen: float, latest: float, highest: float, vote: float | None, bounds: bool) -> list[str]:
    found = f"it chooses {chosen:g}"
    if chosen < latest - 1e-6:
        return _lines(f"a timestamp of at least {latest:g}", found,
                      f"The true time may already be {latest:g}. Is your timestamp above that of every write that has "
                      "completed?", "This write can be ordered before one that had completed before it began.")
    if bounds and chosen <= highest:
        return _lines(f"a timestamp above {highest:g}", found,
                      f"This group has already used {highest:g}. What if it has answered a read at that timestamp?")
    if bounds and vote is not None and chosen < vote:
        return _lines(f"a timestamp of at least {vote:g}", found,
                      f"The other group answers reads below its prepare timestamp {vote:g}. "
                      "Would they miss this write?")
    if chosen > (enough := max(latest, highest, vote or 0)) + SLACK:
        return _lines(f"a timestamp of at most {enough + SLACK:g}", found,
                      "A higher timestamp makes the client wait longer. Which is the lowest one that satisfies the "
                      "rules?")
    return []


class Runs(NamedTuple):
    """The cases of one check, what it says to a right answer, and which rules it judges.

    Without `waits`, no transaction finishes, and only `choose_timestamp` need be written. Without `bounds`, a timestamp
    may ignore `highest` and the votes, so that one such mistake does not cost all points.
    """

    CASES: Sequence[Case]
    RIGHT: str
    waits: bool = True
    bounds: bool = True
    SENDING: str = "`self.finish` already sends every required message. What does your server send?"

    def system(self, server: type[Node], case: Case) -> System:
        """Two groups of the student's servers."""
        if not self.waits:
            server = type(server.__name__, (server,), {"on_decided": lambda *_: None, "__module__": server.__module__})
        options = {"further_votes": FURTHER_VOTES[case.name]} if case.name in FURTHER_VOTES else {}
        return database(server, replicas=case.nodes // 2, clients=case.clients, epsilon=_epsilon(case), **options)

    def random_case(self, seed: int) -> Case:
        return _random_case(seed)

    def simulate_case(self, system: System, case: Case) -> Trace:
        return simulate(system, seed=case.seed, schedule=case.schedule, until=case.until, budget=MOST_EVENTS)

    def judge(self, case: Case, trace: Trace) -> list[str]:
        """What was expected, what a server did, and a question; nothing if the run is right."""
        ahead = {action["node"]: action["offset"] for action in case.schedule if action["do"] == "skew"}
        watches: dict[str, _Watch] = {}
        votes: dict[str, float] = {}

        def overdue(time_us: int) -> list[str]:
            return next(filter(None, (one.overdue(time_us / 1000 + ahead.get(name, 0))
                                      for name, one in watches.items() if self.waits)), [])

        for world in trace.states():
            if wrong := overdue(world.time_us):
                return wrong
            server = world.nodes.get(trace.events[world.event].node or "")
            if server is None or not hasattr(server, "ledger"):
                continue
            if server.status != "up":
                watches.pop(server.id, None)
                continue
            votes |= {name: one["timestamp"] for name, one in server.ledger.items() if one["step"] == "prepared"}
            watch = watches.setdefault(server.id, _Watch(_epsilon(case), self.bounds, FURTHER_VOTES.get(case.name, ())))
            if wrong := watch.step(server, world.time_us / 1000 + ahead.get(server.id, 0), votes):
                return wrong
        if len(trace) > 500 and trace.events[-500].time_us == trace.events[-1].time_us:
            node = next(event.node for event in reversed(trace.events) if event.node in watches) or ""
            return _lines("waits before checking again", "keeps setting a timer of 0 ms",
                          watches[node].why_it_spins(trace.events[-1].time_us / 1000 + ahead.get(node, 0)))
        if not self.waits and any(one.due for one in watches.values()):
            return []
        return overdue(trace.until_us) or _unanswered(case, trace)

    def judge_exception(self, trace: Trace, told: Coded) -> list[str]:
        """`told` names the line and the exception."""
        if re.search(r"(?s)max\(prepared\).*empty|prepared\[.*out of range", told):
            return _lines("a timestamp", told, "No other group takes part, so `prepared` is empty. Which rules remain?")
        if told.code != "bad-duration" or not told.subject.startswith("-"):
            return []
        return _lines("a timer of 0 ms or more", told, "What should happen if the timestamp has already passed?")


def _unanswered(case: Case, trace: Trace) -> list[str]:
    open_ = [one for one in trace.history if one["completed_us"] is None]
    if not open_ or trace.until_us < case.until * 1000:
        return []
    return _lines("every client gets its result", f"it never answers {open_[0]['client']}",
                  "Does your class override a method or an attribute of `Shard` that the task does not mention?")


def _lines(expected: str, found: str, question: str, harm: str = "") -> list[str]:
    return feedback_lines(("Expected", expected), ("Your server", found), harm=harm, question=question)


_WRITES = (
    _case("plain", "c1 wrote one key. Nothing else happened.", _asks(50, 1, "album=private")),
    _case("both-groups", "c1 wrote a key in each group.", _asks(20, 1, "album=private photo=party")),
    _case("after-a-read", "c2, whose clock is ahead, read the album. Then c1 wrote it.",
          *_skews(c2=35, eu1=-35), _asks(20, 2, "album"), _asks(25, 1, "album=private")),
    _case("high-vote", "c2, whose clock is ahead, read the photo. Then c1 wrote a key in each group.",
          *_skews(c2=35, eu1=-35), _asks(20, 2, "photo"), _asks(25, 1, "album=private photo=party")),
)

_BOUNDS = (
    _case("equal-bounds", "c2 read the album. Then c1 wrote it, when `latest` was equal to the read's timestamp.",
          *_skews(c2=15), _asks(20, 2, "album"), _asks(25, 1, "album=private"), until=60),
    *(_case(name, "c2, whose clock is ahead, read the album. Then c1 wrote it. Other groups, not shown in the lab, "
                  f"also took part, so `prepared` was {list(votes)}.",
            *_skews(c2=35), _asks(20, 2, "album"), _asks(25, 1, "album=private"), until=60)
      for name, votes in FURTHER_VOTES.items()),
)
_LONG_OUTAGE = _case(
    "down-for-hours", "eu1 decided to commit a transaction. Then both servers were down for two hours.",
    _asks(20, 1, "album=private"), at(40, "pause", node="c1"), at(HOURS, "resume", node="c1"),
    at(40, "crash", node="eu1"), at(HOURS, "restart", node="eu1"),
    at(40, "crash", node="us1"), at(HOURS, "restart", node="us1"), until=HOURS + 450)
_LONG_RUN = _case(
    "twelve-wait", "Twelve clients wrote different keys in one group, in pairs that started at the same moment.",
    *(_asks(20 + 8 * (number // 2), number + 1, f"album{number}=private") for number in range(12)))._replace(clients=12)

TIMESTAMPS = Runs((*_WRITES, *_BOUNDS), "Every timestamp satisfied the three rules, and none was needlessly high.",
                  waits=False)

ONE_WAITS = Runs((
    *_WRITES,
    _case("restart", "eu1 decided to commit a transaction, crashed, and restarted 20 ms later.",
          _asks(20, 1, "album=private"), at(40, "crash", node="eu1"), at(60, "restart", node="eu1")),
    _case("write-after-restart", "eu1 decided to commit a transaction, crashed and restarted. Much later, c2 wrote "
                                 "another key.",
          _asks(20, 1, "album=private"), at(40, "crash", node="eu1"), at(60, "restart", node="eu1"),
          _asks(250, 2, "bio=student")),
    _case("new-leader", "The leader eu1 decided to commit a transaction and crashed. Much later, another replica took "
                        "over.",
          _asks(30, 1, "album=private"), at(95, "crash", node="eu1"), replicas=3, until=600),
    _LONG_OUTAGE,
), "The transaction finished as soon as its timestamp was definitely in the past, even after a crash.", bounds=False)

SEVERAL_WAIT = Runs((
    _case("three-wait", "Three clients wrote different keys in one group, in quick succession.",
          _asks(20, 1, "album=private"), _asks(45, 2, "bio=student"), _asks(70, 3, "city=Oslo")),
    *map(_random_case, range(3)),
    _LONG_RUN,
    _case("restart-while-two-wait", "c1 wrote a key in each group. c2 started later, but got the lower timestamp. "
                                    "eu1 crashed and restarted while both transactions were waiting.",
          _asks(20, 1, "album=private photo=party"), _asks(22, 2, "bio=student"),
          at(70, "crash", node="eu1"), at(75, "restart", node="eu1")),
), "Each transaction finished as soon as its own timestamp was definitely in the past.", bounds=False)

ALL_RULES = Runs((*ONE_WAITS.CASES, *SEVERAL_WAIT.CASES),
                 "Every timestamp was high enough. Every transaction finished as soon as its timestamp was definitely "
                 "in the past.")
