"""The runs of the exercise in steps.py: writes are on their way through a chain when servers fail."""

from __future__ import annotations

from random import Random
from typing import Any

from dslab.sim.case import Case, at

SETTLED = 290       # ms; by then every server knows that the tail has the first write
READS = 1_300       # ms; by then the chain is repaired


def _cut(source: str, target: str) -> dict[str, Any]:
    return at(SETTLED, "link", source=source, target=target, loss=1)


def _crash(node: str, ms: int = 400) -> dict[str, Any]:
    return at(ms, "crash", node=node)


def _case(name: str, story: str, faults: list[dict[str, Any]], question: str, *, writes: tuple[str, ...] = ("x=2",),
          written: int = 300, tail: str = "n3", nodes: int = 3) -> Case:
    """c1 writes x=1. From `written` on, one client sends each of `writes`. At the end, they read their keys."""
    schedule = [at(100, "request", client="c1", command="x=1", to="n1"), *faults]
    for i, write in enumerate(writes):
        schedule += [at(written + 5 * i, "request", client=f"c{i + 1}", command=write, to="n1"),
                     at(READS, "request", client=f"c{i + 1}", command=write.partition("=")[0], to=tail)]
    return Case(name, story, sorted(schedule, key=lambda action: action["at"]), READS + 100, nodes, len(writes),
                question=question)


CASES = (
    _case("middle-crashes", "x=2 got as far as n2, and then n2 crashed.", [_cut("n2", "n3"), _crash("n2")],
          "n1 still has this write, and n3 does not. What does n1 send to its new neighbour?"),
    _case("two-open-writes", "x=2 and y=3 got as far as n2, and then n2 crashed.", [_cut("n2", "n3"), _crash("n2")],
          "A server accepts a write only if it has all earlier ones. Which writes does n1 send again?",
          writes=("x=2", "y=3")),
    _case("last-server", "n2 and n3 crashed, so x=2 and y=3 are only on n1.", [_crash("n2", 295), _crash("n3", 295)],
          "n1 is now the whole chain. Which server can still confirm these writes?", writes=("x=2", "y=3"), tail="n1"),
    _case("head-crashes", "n1 received x=2, but its messages to n2 were lost. Then n1 crashed.",
          [_cut("n1", "n2"), _crash("n1")], "n2 is now the head. Does it still pass writes on?"),
    _case("tail-crashes", "The link from n1 to n2 lost x=2 and was later repaired. The tail, n3, crashed.",
          [_cut("n1", "n2"), _crash("n3", 295), at(700, "link", source="n1", target="n2", loss=0)],
          "n1 has the same neighbour as before. Does that neighbour have the write?", tail="n2"),
    _case("head-removed", "n1's messages to n2 and to the master were lost. n1 received x=2 and then learned that the "
                          "master had removed it from the chain.", [_cut("n1", "n2"), _cut("n1", "m")],
          "n2 is now the head. Does it still pass writes on?", written=480),
    _case("middle-resends", "In a chain of four, x=2 got as far as n3, and then n3 crashed.",
          [_cut("n3", "n4"), _crash("n3")], "Which server is now just before the tail, and what does it send?",
          tail="n4", nodes=4),
    _case("rejoined", "n2 crashed, restarted and became the tail. Then x=2 got as far as n3, whose link to n2 lost it.",
          [_crash("n2", 295), at(600, "restart", node="n2"), at(890, "link", source="n3", target="n2", loss=1),
           at(1_000, "link", source="n3", target="n2", loss=0)],
          "The chain is n1, n3, n2. Which server comes after n3?", written=900, tail="n2"),
)


def random_case(seed: int) -> Case:
    """Three writes get stuck in a chain of five, and then up to four servers crash."""
    random, servers = Random(f"chain repair/{seed}"), ["n1", "n2", "n3", "n4", "n5"]
    stuck = random.randrange(4)
    crashed = sorted({servers[stuck + 1], *random.sample(servers, random.randint(0, 3))})
    faults = [_cut(servers[stuck], servers[stuck + 1]), *(_crash(server) for server in crashed)]
    tail = max(set(servers) - set(crashed))
    case = _case(f"seed-{seed}", f"In a chain of five, three writes got as far as {servers[stuck]}. Then these servers "
                 f"crashed: {', '.join(crashed)}.", faults, "Which server has this write, and what must it do now?",
                 writes=("x=2", "y=3", "z=4"), tail=tail, nodes=5)
    return case._replace(seed=seed)
