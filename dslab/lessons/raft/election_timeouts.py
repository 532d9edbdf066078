"""The exercise choose-a-timeout: a range of election timeouts is tried in Raft clusters on several networks."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from numbers import Real
from random import Random
from statistics import fmean
from typing import Any, NamedTuple

from dslab.check.exercises.situations import Situation
from dslab.protocols import raft
from dslab.sim import Simulation
from dslab.sim.feedback import Condition
from dslab.sim.specification import Specification
from dslab.sim.system import A_DAY

KILLS = 10  # on each network
LIMIT = 6  # for the mean time without a leader, in units of one heartbeat and the longest round trip
RIGHT = ("Your timeouts are long enough to keep a running leader in place and short enough to replace a crashed one "
         "quickly.")


class Site(NamedTuple):
    """Describes a place where three Raft servers run.

    Attributes:
        story: a sentence that describes the place.
        fastest, slowest: the lowest and the highest latency of a message, in ms.
        heartbeat: the time between the leader's heartbeats, in ms.
    """

    story: str
    fastest: float
    slowest: float
    heartbeat: float

    @property
    def silence(self) -> float:
        """The longest time in which a follower hears nothing, if one heartbeat is lost."""
        return 2 * self.heartbeat + self.slowest - self.fastest

    @property
    def limit(self) -> float:
        """The longest mean time without a leader that the exercise accepts."""
        return LIMIT * (self.heartbeat + 2 * self.slowest)


SITES = (
    Site("The servers are in one building.", 2, 3, 20),
    Site("The servers are on three continents.", 100, 102, 80),
    Site("The network is busy, so its delays vary.", 5, 95, 100),
)


def is_range(value: Any) -> bool:
    """Whether this is a pair of times of which the first is not the longer one."""
    return (isinstance(value, tuple | list) and len(value) == 2
            and all(isinstance(ms, Real) and not isinstance(ms, bool) for ms in value)
            and bool(0 < value[0] <= value[1] < A_DAY))


def downtimes(site: Site, timeouts: Sequence[float], kills: int = KILLS) -> list[float]:
    """Simulates `kills` leader crashes at `site`, and returns the time without a leader after each, in ms.

    `timeouts` is the range of election timeouts in ms, such as (150, 300). No result exceeds three times `site.limit`,
    which is the longest mean time without a leader that the exercise accepts.

    Raises:
        ValueError: `timeouts` is not a range.
    """
    if not is_range(timeouts):
        raise ValueError(f"the timeouts must be two durations in ms, such as (150, 300), not {timeouts!r}")
    return [_downtime(site, float(timeouts[0]), float(timeouts[1]), seed) for seed in range(kills)]


def _leader(sim: Simulation, but: str | None = None) -> str | None:
    return next((name for name, node in sim.nodes.items() if name != but and vars(node).get("role") == "leader"), None)


@cache
def _downtime(site: Site, shortest: float, longest: float, seed: int) -> float:
    system = raft.cluster(3, clients=0, latency=(site.fastest, site.slowest), heartbeat=site.heartbeat,
                          election_timeout=(shortest, longest), disk=0)
    patience = 3 * site.limit
    sim = Simulation(system, seed, record=False).run(patience, stop=lambda sim: _leader(sim) is not None)
    if (leader := _leader(sim)) is None:
        return patience
    kill = sim.now_us / 1000 + site.heartbeat * Random(seed).uniform(1, 2)
    sim = Simulation(system, seed, [{"at": kill, "do": "crash", "node": leader}], record=False)
    sim.run(kill + patience, stop=lambda sim: sim.now_us > kill * 1000 and _leader(sim, leader) is not None)
    return sim.now_us / 1000 - kill


def situations(sites: Sequence[tuple[str, float, float, float]] = SITES, *, slack: float = 1) -> list[Situation]:
    """Returns the list of situations in which `judge_calls` tests your choice of election timeouts.

    At each site, the timeouts must be long enough to survive a lost heartbeat and to collect votes, and short enough to
    replace a crashed leader quickly.

    Args:
        sites: one tuple (story, lowest latency, highest latency, heartbeat interval) per site, with times in ms.
        slack: the factor by which the permitted time without a leader is multiplied. Values above 1 allow for bad luck.
    """
    places = [Site(*one) for one in sites]
    return [*(one for site in places for one in _long_enough(site)), *(_soon(site, slack) for site in places)]


def _long_enough(site: Site) -> list[Situation]:
    form = (Condition(lambda found: found is not None and not is_range(found)),
            "Each timeout is chosen between two positive durations. Does your function return both, with the shorter "
            "one first?")
    lost = (Condition(lambda found: is_range(found) and found[0] < 2 * site.heartbeat),
            "A follower can start an election even though the leader is running. How long does the silence last if one "
            "heartbeat is lost?")
    late = (Condition(is_range), "The heartbeat before the lost one can be fast, and the one after it can be slow. "
                                 "How much longer is the silence then?")
    votes = (Condition(is_range), "A candidate's timer can expire while the votes are in transit. How many messages "
                                  "must travel before it has a vote?")
    return [
        Situation(f"{site.story} One heartbeat is lost.", site[1:],
                  Condition(lambda found: is_range(found) and found[0] >= site.silence,
                            "a range in which no timer expires before the next heartbeat"), [form, lost, late]),
        Situation(f"{site.story} A candidate requests votes.", site[1:],
                  Condition(lambda found: is_range(found) and found[0] >= 2 * site.slowest,
                            "a range in which no timer expires before the votes arrive"), [form, votes]),
    ]


def _soon(site: Site, slack: float) -> Situation:
    limit = slack * site.limit
    split = (Condition(lambda found: is_range(found) and found[1] - found[0] < 2 * site.slowest
                       and found[0] < limit / 2),
             "Your timeouts are close together, so both followers often become candidates and vote for themselves. How "
             "far ahead must one be for its request to arrive first?")
    slow = (Condition(is_range), "The followers wait too long before starting an election. How much of this wait do "
                                 "the first two goals need?")
    return Situation(f"{site.story} We crash the leader in {KILLS} simulated runs.", site[1:],
                     Condition(lambda found: is_range(found) and fmean(downtimes(site, found)) <= limit,
                               f"a range that produces a new leader within {limit:g} ms on average"), [split, slow])


def _draw_network(random: Random) -> tuple[int, int, int]:
    slowest = random.choice((2, 10, 40, 150, 400))
    fastest = random.randint(1, slowest)
    heartbeat = random.choice((10, 50, 100, 250, 700))
    return fastest, slowest, heartbeat


def _safe_ranges(fastest: float, slowest: float, heartbeat: float) -> Condition:
    lowest = max(Site("", fastest, slowest, heartbeat).silence, 2 * slowest)
    return Condition(lambda found: is_range(found) and found[0] >= lowest,
                     "a range in which no timer expires before the next heartbeat or the votes arrive")


def _harm(fastest: float, slowest: float, heartbeat: float, found: Any) -> str:
    if not is_range(found):
        return ""
    if found[0] < Site("", fastest, slowest, heartbeat).silence:
        return "After a single lost heartbeat, a follower can start an election although the leader is running."
    if found[0] < 2 * slowest:
        return "A candidate can start a new election while the votes that would elect it are still in transit."
    return ""


# It covers only the first two goals, because the third takes many simulated runs per network.
SPECIFICATION = Specification(_draw_network, _safe_ranges, draws=60, harm=_harm)
