"""The runs in which an answer is tried. Every request is in the schedule, so each story is true of each program."""

from __future__ import annotations

from random import Random
from typing import Any, NamedTuple

from dslab.sim.case import Case, at

Schedule = list[dict[str, Any]]
CALM_MS, WATCHED_MS = 10_000, 10_000       # until the last reads; then for so long, nothing may be sent
LATENCY_MS = 10


class Trial(NamedTuple):
    """A workload and a run of it. `case.question` is asked if the workload's judge finds a wrong answer."""

    workload: str
    case: Case

    @property
    def busy_ms(self) -> float:
        """When the last request or fault happens."""
        return float(max(action["at"] for action in self.case.schedule))

    def later(self, ms: float) -> Trial:
        """The same run, after so long a time in which the programs can start."""
        schedule = [action | {"at": action["at"] + ms} for action in self.case.schedule]
        return self._replace(case=self.case._replace(schedule=schedule, until=self.case.until + ms))


def _trial(workload: str, name: str, shows: str, schedule: Schedule, question: str, nodes: int, seed: int) -> Trial:
    end = max(action["at"] for action in schedule) + (CALM_MS + WATCHED_MS if workload == "broadcast" else 1_500)
    schedule = sorted(schedule, key=lambda action: action["at"])
    clients = max(nodes, *[int(action["client"][1:]) for action in schedule if "client" in action])
    return Trial(workload, Case(name, shows, schedule, end, nodes, clients, seed, question=question))


def _ask(ms: float, server: int, command: str = "generate") -> dict[str, Any]:
    return at(ms, "request", command=command, client=f"c{server + 1}")


def _outage(ms: float, server: int) -> Schedule:
    return [at(ms, "crash", node=f"n{server}"), at(ms + 50, "restart", node=f"n{server}")]


def ids(name: str, shows: str, schedule: Schedule, question: str, nodes: int = 2, seed: int = 1) -> Trial:
    """A run of the workload unique-ids."""
    return _trial("unique-ids", name, shows, schedule, question, nodes, seed)


def broadcast(name: str, shows: str, schedule: Schedule, question: str, nodes: int = 3, seed: int = 1) -> Trial:
    """A run of the workload broadcast."""
    return _trial("broadcast", name, shows, schedule, question, nodes, seed)


def random_ids(seed: int) -> Trial:
    """Four servers are asked in rounds. Between two rounds, one restarts or is cut off."""
    dice, schedule = Random(seed), Schedule()
    for start in range(100, 8_100, 2_000):
        schedule += [_ask(start + 50 * turn, server) for turn in range(dice.randint(2, 12)) for server in range(4)]
        schedule += [*_outage(start + 1_800, dice.randrange(4)),
                     at(start + 1_900, "partition", groups=[[f"n{dice.randrange(4)}"]])]
    return ids("random", "The servers are restarted and cut off in turn.", schedule,
               "What do the two requests that received the same id have in common?", 4, seed)


def random_broadcast(seed: int, nodes: int = 4) -> Trial:
    """The network is split anew each second, while clients broadcast and read."""
    dice, schedule = Random(seed), [at(4_500, "heal")]
    values = dice.sample(range(1_000), 8)
    for start in range(100, 4_100, 1_000):
        schedule += [at(start, "partition", groups=[[f"n{i}" for i in dice.sample(range(nodes), dice.randint(1, 2))]]),
                     *[_ask(start + dice.randint(1, 990), dice.randrange(nodes), command)
                       for command in (f"broadcast {values.pop()}", f"broadcast {values.pop()}", "read")]]
    return broadcast("random", "The network is repeatedly partitioned in different ways.", schedule,
                     "Follow this value in the lab. Which server stops sending it too early?", nodes, seed)


def long_partition(seconds: int, server: int, nodes: int = 3) -> Trial:
    """One server is cut off for a long time, with a value that only it has."""
    return broadcast("long-partition", f"n{server} is cut off for {seconds} seconds.",
                     [at(50, "partition", groups=[[f"n{server}"]]), _ask(100, server, "broadcast 7"),
                      at(50 + 1_000 * seconds, "heal")],
                     "When does your server send this value for the last time, and when does the partition "
                     "heal?", nodes)


IDS = [
    ids("same-moment", "On two occasions, both servers receive a request at the same moment.",
        [_ask(ms, server) for ms in (50, 100) for server in (0, 1)],
        "Which value known to one server is different at the other?"),
    ids("two-clients", "Two clients send a request to n0 at the same moment.",
        [at(50, "request", command="generate", client=client) for client in ("c1", "c3")],
        "What changes within a process between two requests in the same millisecond?"),
    ids("restart", "n0 is asked for ids before and after each of two quick restarts.",
        [_ask(50, 0), *_outage(200, 0), _ask(300, 0), *_outage(1_400, 0), _ask(1_500, 0)],
        "What does a new process know about the ids that the old one issued?"),
    ids("cut-off", "The two servers cannot reach each other, and each receives 100 requests.",
        [at(10, "partition", groups=[["n0"]]), *[_ask(50 + 25 * i, server) for i in range(100) for server in (0, 1)]],
        "How many different ids can your server generate in this time?"),
    # Among 5,000 draws from a million numbers, two are equal in all but four of a million runs.
    ids("many", "Nothing fails, and each of the two servers receives 2,500 requests.",
        [_ask(50 + 25 * i, server) for i in range(2_500) for server in (0, 1)],
        "How many different ids can your server generate, and how likely is a duplicate among a billion?"),
]

BROADCAST = [
    broadcast("no-faults", "Nothing fails, and two of the five servers each receive a value.",
              [_ask(50, 0, "broadcast 5"), _ask(100, 4, "broadcast 0"), _ask(200, 2, "read")],
              "Which messages carry this value, and what does a server do when it receives it?", nodes=5),
    broadcast("partition", "n2 is cut off for two seconds, and each side receives two values.",
              [at(50, "partition", groups=[["n2"]]), _ask(100, 0, "broadcast 8"), _ask(150, 2, "broadcast 6"),
               _ask(1_200, 0, "broadcast 2"), _ask(1_250, 2, "broadcast 4"), at(2_050, "heal")],
              "The first messages carrying this value were lost. Who sends it again after the partition?"),
    broadcast("one-way", "For two seconds, n1 can receive from n0, but its own messages to n0 are lost.",
              [at(50, "cut", source="n1", target="n0"), _ask(100, 0, "broadcast 1"), _ask(150, 1, "broadcast 9"),
               at(2_050, "heal")], "Does a message from a server prove that it has all your values?", nodes=2),
    # A server chooses when it sends, so only a slow way back makes sure that a value overlaps a confirmation.
    broadcast("late-confirmation", "n1's messages take two seconds. While they are in transit, n0 is cut off from n1 "
              "and receives a second value.",
              [at(50, "link", source="n1", target="n0", latency=2_000), _ask(100, 0, "broadcast 3"),
               at(1_500, "cut", source="n0", target="n1"), _ask(1_600, 0, "broadcast 7"),
               at(4_050, "link", source="n1", target="n0", latency=LATENCY_MS), at(4_050, "heal")],
              "Which values had n1 received when it sent its confirmation, and which does n0 stop sending?", nodes=2),
    long_partition(45, 1, nodes=2),
]
