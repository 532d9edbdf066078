"""The proof about an eventually perfect detector in part 4.1: its steps as properties, and a run for each assumption.

A finite run can't refute "eventually". So the lines fix the bound and the time that the proof only says exist.
"""

from __future__ import annotations

from collections.abc import Sequence

from dslab.sim import Network, Node, System, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without
from dslab.sim.properties import Violation, World

from .protocol import LATENCY, TIMEOUT, Heartbeat, Primary

RAISE = 100                         # ms by which each mistake lengthens the timeout
LONGEST_GAP, SETTLED = 500, 3_000   # ms: the bound of step 3, and the time from which step 6 allows no mistake
CRASH = 5_000                       # ms
NOBODY = "nobody"


class Detector(Node):
    """Suspects n1 after a silence. A heartbeat ends the suspicion, and the next silence may then be longer."""

    shows = ("suspect", "timeout", "heartbeat_count")
    shown_as = ("detector",)

    def on_start(self) -> None:
        self.suspect, self.timeout, self.heartbeat_count = NOBODY, TIMEOUT, 0
        self.listen()

    def listen(self) -> None:
        self.set_timer("silence", after=self.timeout)  # R2

    def on_silence_timeout(self) -> None:
        self.suspect = "n1"  # R5

    def on_heartbeat(self, sender: str, m: Heartbeat) -> None:
        self.heartbeat_count += 1
        if self.suspect != NOBODY:
            self.was_wrong()
        self.listen()

    def was_wrong(self) -> None:
        self.suspect = NOBODY  # R3
        self.timeout += RAISE  # R4


class WaitsForAReport(Detector):
    """A server that fails will say so."""

    def listen(self) -> None:
        pass


class Final(Detector):
    """A suspicion is final, as it is for a backup that has taken over."""

    def was_wrong(self) -> None:
        pass


class FixedTimeout(Detector):
    """One timeout is good enough."""

    def was_wrong(self) -> None:
        self.suspect = NOBODY


class Quiet(Primary):
    """Saves the heartbeat if no order has come since the last one."""

    def on_start(self) -> None:
        self.told: int | None = None
        super().on_start()

    def on_heartbeat_timeout(self) -> None:
        if self.told == len(self.orders):
            self.set_timer("heartbeat", after=self.every)
        else:
            self.told = len(self.orders)
            super().on_heartbeat_timeout()


def _suspects(world: World) -> bool:
    return getattr(world.nodes["n2"], "suspect", NOBODY) != NOBODY


def _has_heard(world: World) -> bool:
    """Whether n2 has handled a heartbeat in this event."""
    before, world.memory["heard"] = world.memory.get("heard", 0), getattr(world.nodes["n2"], "heartbeat_count", 0)
    return world.memory["heard"] > before


@title("Step 2")
def notices_the_crash(world: World) -> bool:
    """n1 has crashed, and n2 suspects it."""
    return world.nodes["n1"].status == "crashed" and _suspects(world)


@title("Step 3")
def short_gaps(world: World) -> Violation | None:
    """Until n1 crashes, n2 handles a heartbeat at least every 500 ms."""
    gap = (world.time_us - world.memory.get("last", 0)) / 1000
    if _has_heard(world):
        world.memory["last"] = world.time_us
    crashed_before, world.memory["crashed"] = world.memory.get("crashed", True), world.nodes["n1"].status == "crashed"
    if gap > LONGEST_GAP and not crashed_before:
        return violation(f"n2 has heard nothing for {gap:,.0f} ms, although n1 has not crashed", nodes=["n1", "n2"])
    return None


@title("Step 4")
def mistakes_end(world: World) -> Violation | None:
    """After a heartbeat, n2 does not suspect n1."""
    if _has_heard(world) and _suspects(world):
        return violation("a heartbeat has arrived, but n2 still suspects n1", nodes=["n2"])
    return None


@title("Step 5")
def timeout_grows(world: World) -> Violation | None:
    """The timeout has grown by 100 ms for each mistake that has been corrected."""
    before, world.memory["suspects"] = world.memory.get("suspects", False), _suspects(world)
    if before and not _suspects(world):
        world.memory["due"] = world.memory.get("due", TIMEOUT) + RAISE
        if (timeout := world.nodes["n2"].timeout) < world.memory["due"]:
            return violation(f"the timeout is only {timeout} ms after a false suspicion", nodes=["n2"])
    return None


@title("Step 6")
def no_more_mistakes(world: World) -> Violation | None:
    """After three seconds, n2 suspects n1 only if n1 has crashed."""
    if world.time_us >= 1000 * SETTLED and _suspects(world) and world.nodes["n1"].status != "crashed":
        return violation("n2 suspects n1, which has not crashed", nodes=["n2"])
    return None


def _system(case: Case, sender: type[Node] = Primary, detector: type[Node] = Detector) -> System:
    return System({"n1": sender, "n2": detector}, network=Network(LATENCY, fifo=True), name="failure detector")


def _case(pauses: Sequence[int] = (), losses: Sequence[int] = ()) -> Case:
    """Once a second, n1 pauses or its heartbeats are lost, for so many ms. In the end n1 crashes."""
    schedule = []
    for second, ms in enumerate(pauses):
        schedule += [at(1000 * second + 550, "pause", node="n1"), at(1000 * second + 550 + ms, "resume", node="n1")]
    for second, ms in enumerate(losses):
        schedule += [at(1000 * second + 550, "cut", source="n1", target="n2"), at(1000 * second + 550 + ms, "heal")]
    return Case("silences", "", [*schedule, at(CRASH, "crash", node="n1")], CRASH + 1_000, 2, 0)


_EQUAL, _GROWING, _LAB = _case([380] * 4), (300, 550, 750, 950), {"beside": "suspect"}
PROOF = Proof(
    _system,
    {"step 2": notices_the_crash, "step 3": short_gaps, "step 4": mistakes_end, "step 5": timeout_grows,
     "step 6": no_more_mistakes},
    {"M2": Without(_case(_GROWING), {}, kept=_EQUAL, lab=_LAB),
     "M3": Without(_case(losses=_GROWING), {}, kept=_case(losses=_GROWING[:1]), lab=_LAB),
     "R1": Without(_EQUAL, {"sender": Quiet}, lab=_LAB),
     "R2": Without(_EQUAL, {"detector": WaitsForAReport}, lab=_LAB),
     "R3": Without(_EQUAL, {"detector": Final}, lab=_LAB),
     "R4": Without(_EQUAL, {"detector": FixedTimeout}, lab=_LAB)},
    eventually=("step 2",),
    part="4.1", formerly={"A1": "R1", "A2": "R2", "A3": "R3", "A4": "R4", "A5": "M2", "A6": "M3"},
)
