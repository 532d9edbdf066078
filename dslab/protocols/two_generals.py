"""The two generals must both attack at dawn, or neither may, and any message between them can be lost.

n1 sends the plan, n2 acknowledges it, n1 acknowledges that, and so on. A general attacks if every message that it
expects has come. Left out: the proof that every other rule fails too; `search` tries one class at a time.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from dslab.sim import Network, Node, ScheduleError, System, Trace, Violation, message, simulate, title, violation
from dslab.sim.finding import Finding
from dslab.sim.schedule import Action
from dslab.sim.staging import Staging
from dslab.sim.wording import count

from .as_code import copyable
from .fault_search import case_of, combinations, last_world, lose

LATENCY = 10                   # ms
MOST_ACKNOWLEDGEMENTS = 1_000  # the time of a search grows with their square


@message
class Plan:
    """{source} tells {target} to attack at dawn."""


@message
class Acknowledgement:
    """{source} tells {target} that its last message has arrived."""

    number: int
    label = "Ack {number}"


class General(Node):
    """Answers each message until the agreed number of acknowledgements has been sent."""

    shows = ("missing", "decision")
    shown_as = ("two_generals",)
    tint = "{decision}"
    staging = Staging(picture="Lanes")
    acknowledgements = 1

    def on_start(self) -> None:
        """Starts undecided and sets the timer for dawn. The general n1 also sends the plan to n2."""
        self.decision: str | None = None
        if self.id == "n1":
            self.missing = (self.acknowledgements + 1) // 2      # acknowledgements 1, 3, 5, ...
            self.send("n2", Plan())
        else:
            self.missing = 1 + self.acknowledgements // 2        # the plan, and acknowledgements 2, 4, 6, ...
        self.set_timer("dawn", after=(self.acknowledgements + 2) * LATENCY)

    def on_plan(self, sender: str, m: Plan) -> None:
        self.acknowledge(sender, 1)

    def on_acknowledgement(self, sender: str, m: Acknowledgement) -> None:
        self.acknowledge(sender, m.number + 1)

    def acknowledge(self, sender: str, number: int) -> None:
        self.missing -= 1
        if number <= self.acknowledgements:
            self.send(sender, Acknowledgement(number))

    def on_dawn_timeout(self) -> None:
        self.decision = "stay" if self.missing > 0 else "attack"


@title("Both attack or neither")
def both_or_neither(world: Any) -> Violation | None:
    """No general attacks alone."""
    by_decision = {general.decision: general.id for general in world.servers}
    if "attack" in by_decision and "stay" in by_decision:
        return violation(f"{by_decision['attack']} attacks alone", nodes=[by_decision["attack"]])
    return None


@copyable()
def cluster(acknowledgements: int = 1, *, server: type[Node] = General) -> System:
    """Two generals of the class `server`, who exchange so many acknowledgements after the plan."""
    if type(acknowledgements) is not int or not 0 <= acknowledgements <= MOST_ACKNOWLEDGEMENTS:
        raise ScheduleError(f"acknowledgements must be a whole number from 0 to {MOST_ACKNOWLEDGEMENTS:,}, "
                            f"not {acknowledgements!r}")
    return System(server, 2, network=Network(latency=LATENCY), options={"acknowledgements": acknowledgements},
                  always=[both_or_neither], name="two generals")


def search(acknowledgements: int = 1, *, server: type[Node] = General) -> Finding:
    """Searches for a run in which one general attacks alone, with as few lost messages as possible.

    The result is a `Finding` that describes the run, or says that the search found none.

    Args:
        acknowledgements: how many acknowledgements the generals exchange after the plan.
        server: the class that both generals run.
    """
    system = cluster(acknowledgements, server=server)

    def run(schedule: list[Action]) -> Trace:
        return simulate(system, seed=1, schedule=schedule, until=2 * MOST_ACKNOWLEDGEMENTS * LATENCY)

    for runs, trace in enumerate(combinations(run, _losses), start=1):
        if wrong := both_or_neither(last_world(trace)):
            lost = [f"Acknowledgement {m.fields['number']} is lost." if "number" in m.fields else "The plan is lost."
                    for m in trace.messages if m.fate == "dropped"]
            text = " ".join([f"The search tried {count(runs, 'run')} and found this one.", *lost, f"{wrong.text}."])
            break
    else:
        text = f"The search tried {count(runs, 'run')}, and no general attacked alone."
    return Finding(bool(wrong), text, system, case_of(trace, "The two generals"), runs)


def _losses(trace: Trace, first: int) -> Iterator[tuple[Action, int]]:
    return ((lose(m), m.id + 1) for m in trace.messages[first:])
