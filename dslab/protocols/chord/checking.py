"""The exercise: the check of the predecessor, which Chord lacked in 2001. `judge_runs` takes this module.

Only the predecessors count: a running one is kept, and a crashed one is forgotten in time.
"""

from __future__ import annotations

from random import Random
from typing import Any

from dslab.sim import Node, System, Trace
from dslab.sim.case import Case, at
from dslab.sim.feedback import feedback_lines

from . import protocol as chord
from .cases import three

RIGHT = "Your servers forgot each crashed predecessor and kept each running one."
SENDING = "A ping is sent with `self.send(name, Ping())`. Does your server always have a name to send it to?"
IN_TIME = 3_000         # ms after a crash; at least four checks run in this time
FIVE = (4, 17, 28, 40, 57)


class Unchecked(chord.Server):
    """A Chord server that does not yet check whether its predecessor is alive; you add that check in a subclass.

    It does not repair its fingers, so a run shows only the maintenance of the ring.
    """

    def start_repairs(self) -> None:
        self.again("stabilize")
        self.again("check_predecessor")

    def on_check_predecessor_timeout(self) -> None:
        self.again("check_predecessor")
        self.check_predecessor()

    def check_predecessor(self) -> None:
        """Missing: the question to the predecessor, and what follows from its silence."""

    def on_pong(self, sender: str, m: Any) -> None:
        """Missing: what follows from a reply."""

    def forget_predecessor(self) -> None:
        """Sets `self.predecessor` to None, so that any server may become the new predecessor."""
        self.new_predecessor(None)


_JOIN = at(100, "join", node="n2", to="n1")

CASES = (
    Case("no-crash", "n2 joins between n1 and n3. No server crashes, and no message is lost.",
         [_JOIN, at(105, "timeout", node="n2", timer="check_predecessor")], 2_500, clients=0,
         question="The predecessor replies to every `Ping`. Where does your server take note of that?"),
    Case("gone-between", "n2 joins between n1 and n3, becomes n3's predecessor, and crashes.",
         [_JOIN, at(200, "crash", node="n2")], 3_300, clients=0,
         question="A crashed server sends nothing. In which method can your server notice that no reply has arrived?"),
    Case("crashes-later", "n2 joins between n1 and n3. It works for a while, and then it crashes.",
         [_JOIN, at(1_700, "crash", node="n2")], 4_800, clients=0,
         question="n2 did reply before its crash. For how long does your server trust an old reply?"),
    Case("replaced", "n1 crashes, and n3 checks it. Before the next check, n2 joins and becomes n3's predecessor.",
         [at(20, "crash", node="n1"), at(50, "timeout", node="n3", timer="check_predecessor"),
          at(60, "join", node="n2", to="n3")], 1_800, clients=0,
         question="One server has not replied to n3. Is that the server that n3 forgets?"),
)


def system(server: type[Node], case: Case) -> System:
    """The student's servers; n2 is not there at first."""
    if case.nodes == 3:
        return three(server)
    return chord.cluster(5, server=server, positions=FIVE, bits=6, list_length=3, absent=("n2",), clients=0)


def random_case(seed: int) -> Case:
    """A ring of five in which n2 joins and two servers crash."""
    random = Random(f"checking/{seed}")
    first, second = random.sample(["n1", "n2", "n3", "n4", "n5"], 2)
    early, late = random.randrange(300, 900), random.randrange(1_200, 2_000)
    schedule = [_JOIN, at(early, "crash", node=first), at(late, "crash", node=second)]
    return Case(f"seed-{seed}", f"n2 joins a ring of four servers. Then {first} and {second} crash.", schedule,
                late + IN_TIME + 100, nodes=5, clients=0, seed=seed,
                question="Which server was pinged last, and has it replied?")


def judge(case: Case, trace: Trace) -> list[str]:
    """What was expected, what a server did, and a question; nothing if the run is right."""
    crashes = {action["node"]: action["at"] for action in case.schedule if action["do"] == "crash"}
    known: dict[str, Any] = {}
    for world in trace.states():
        server, ms = world.changed, world.time_us // 1000
        if server is None or server.status != "up":
            continue
        before, now = known.get(server.id), getattr(server, "predecessor", None)
        known[server.id] = now
        if now is None and before in trace.servers and crashes.get(before, ms + 1) > ms:
            return _lines(f"{server.id} keeps its predecessor {before}, which is running.",
                          f"{server.id} forgets {before} at {ms:,} ms.",
                          _why_forgotten(case, trace, server.id, before, world.time_us),
                          f"Without a predecessor, {server.id} no longer knows where its range of keys begins.")
    for name, kept in known.items():
        if name not in crashes and kept in trace.servers and crashes.get(kept, case.until) + IN_TIME < case.until:
            return _lines(f"{name} forgets {kept}, so that a running server can take its place.",
                          f"Three seconds after the crash, {kept} is still {name}'s predecessor.", case.question,
                          f"{name} still leaves {kept}'s keys to a server that has crashed.")
    return []


def _why_forgotten(case: Case, trace: Trace, name: str, forgotten: str, time_us: int) -> str:
    """The question about a server that forgets a running predecessor."""
    if case is not CASES[0]:
        return case.question if case.name == "replaced" else "Which `Ping` did this server fail to answer?"
    arrived = [trace.messages[event.message or 0] for event in trace.events
               if event.kind == "deliver" and event.node == name and event.time_us <= time_us]
    if any(m.source == forgotten and m.type == "Pong" for m in arrived):
        return case.question
    return f"No `Pong` from {forgotten} has arrived yet. Has {forgotten} been pinged, and has it had time to reply?"


def _lines(expected: str, found: str, question: str, harm: str = "") -> list[str]:
    return feedback_lines(("Expected", expected), ("Your server", found), harm=harm, question=question)
