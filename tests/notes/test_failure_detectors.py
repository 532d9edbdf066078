"""The numbers and runs in the notes of part 4.1."""

from itertools import accumulate
from random import Random

import pytest

import dslab
from dslab import Network, Node, System, at
from dslab.protocols.failover import Heartbeat, Primary
from dslab.protocols.failover.theory import PROOF, Detector, FixedTimeout
from dslab.sim.case import Case
from tests.notes.played import broken, broken_without


def suspicions(schedule, until, detector=Detector, sender=Primary, latency=10):
    """When each one begins, and the last timeout."""
    system = System({"n1": sender, "n2": detector}, network=Network(latency=latency))
    begins, before = [], False
    for world in dslab.simulate(system, seed=1, schedule=schedule, until=until).states():
        n2 = world.nodes["n2"]
        if getattr(n2, "suspect", None) == "n1" and not before:
            begins.append(world.time_us / 1000)
        before = getattr(n2, "suspect", None) == "n1"
    return begins, n2.timeout


def pauses(starts, ms):
    return [one for start in starts for one in (at(start, "pause", node="n1"), at(start + ms, "resume", node="n1"))]


def beating_after(*gaps):
    class Sender(Node):
        def on_start(self):
            self.gaps = list(gaps)
            self.on_beat_timeout()

        def on_beat_timeout(self):
            self.send("n2", Heartbeat(()))
            if self.gaps:
                self.set_timer("beat", after=self.gaps.pop(0))
    return Sender


def test_the_proposition_a_pause_looks_like_a_crash():
    crashed, paused = (suspicions([at(50, do, node="n1")], 1_000) for do in ("crash", "pause"))
    assert crashed == paused == ([260], 250)


@pytest.mark.parametrize("label", ["R1", "R3", "R4", "M2", "M3"])
def test_the_failure_reaches_accuracy(label):
    assert broken_without(PROOF, label)[-1] == "step 6"


def test_with_a_fixed_timeout_every_pause_causes_a_mistake():
    schedule = PROOF.without["R4"].case.schedule
    assert len(suspicions(schedule, 5_000, FixedTimeout)[0]) == 4
    assert len(suspicions(schedule, 5_000)[0]) == 2


@pytest.mark.parametrize("seed", range(5))
def test_random_pauses_cause_no_more_mistakes_than_the_bound_allows(seed):
    random = Random(seed)
    schedule = [action for second in range(20) for action in pauses([1000 * second + 50], random.randrange(1, 380))]
    case = Case("random", "", [*schedule, at(20_000, "crash", node="n1")], 21_000, seed=seed)
    assert set(broken(PROOF, case)) <= {"step 6"}       # its three seconds are the lab's, and not the proof's
    assert 1 <= len(suspicions(schedule, 20_000, latency=(15, 25))[0]) <= 3       # 250 + 3 * 100 > 500


def test_problem_1():
    gaps = (100, 300, 300, 500, 400, 100)
    heard = list(accumulate(gaps, initial=10))
    assert suspicions([], 3_000, sender=beating_after(*gaps)) == ([heard[1] + 250, heard[3] + 350, heard[6] + 450], 450)
    assert suspicions([], heard[6] + 510, sender=beating_after(*gaps, 500))[1] == 550


class Fixed(FixedTimeout):
    def listen(self):
        self.timeout = 160
        super().listen()


def test_problem_3():
    extremes = [at(100 * turn + 50, "link", source="n1", target="n2", latency=(60, 10)[turn % 2]) for turn in range(9)]
    assert suspicions([*extremes, at(900.001, "crash", node="n1")], 2_000, Fixed)[0] == [900 + 220]


class Resets(Detector):
    row = 0

    def on_heartbeat(self, sender, m):
        self.row = 0 if self.suspect == "n1" else self.row + 1
        if self.row >= 10:
            self.timeout = 250
        super().on_heartbeat(sender, m)


def test_problem_4():
    schedule = [*pauses(range(550, 20_000, 2_000), 380), at(20_000, "crash", node="n1")]
    assert len(suspicions(schedule, 21_000, Resets)[0]) == 10 + 1
    assert len(suspicions(schedule, 21_000)[0]) == 2 + 1


class Pinging(Detector):
    def on_start(self):
        super().on_start()
        self.on_ping_timeout()

    def on_ping_timeout(self):
        self.send("n1", Heartbeat(()))
        self.set_timer("ping", after=100)


class Echo(Node):
    def on_heartbeat(self, sender, m):
        self.send(sender, m)


def test_problem_5_pings_end_a_mistake_after_losses():
    schedule = [at(50, "cut", source="n2", target="n1"), at(950, "heal"), at(2_050, "crash", node="n1")]
    assert suspicions(schedule, 3_000, Pinging, Echo) == ([20 + 250, 2_020 + 350], 350)


class Switching(Detector):
    def listen(self):
        self.set_timer("silence", after=1_000)

    def on_silence_timeout(self):
        self.set_timer("confirmed", after=200)

    def on_confirmed_timeout(self):
        self.suspect = "n1"


@pytest.mark.parametrize("fault", ["crash", "pause"])
def test_the_reserved_problem(fault):
    """The order leaves at 1,010 ms, and the schedule plays the switch."""
    switch = [at(1_110, "crash", node="n1")] if fault == "pause" else []
    assert suspicions([at(50, fault, node="n1"), *switch], 2_000, Switching)[0] == [1_210]
