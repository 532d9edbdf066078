"""PBFT with the size of its quorums from outside, and the runs that judge it."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from itertools import product
from typing import Any

from dslab.protocols.as_code import keywords
from dslab.sim.case import Case
from dslab.sim.case import at as _at
from dslab.sim.feedback import Condition

from ..returned import Decision, is_whole, small_inputs
from . import protocol as pbft


def _small_clusters() -> Iterator[tuple[Any, ...]]:
    # Clusters without a Byzantine server come last, because a student learns more from the usual ones.
    for has_byzantine, n in product((True, False), range(4, 17)):
        for f in range(1, (n + 2) // 3) if has_byzantine else [0]:
            unsafe = {size: "How many servers must two such quorums share? Can all of those be Byzantine?"
                      for size in range(n) if 2 * size - n <= f}
            stuck = dict.fromkeys(range(n - f + 1, n + 1), "How many servers answer if all Byzantine ones are silent?")
            requirements = {
                f"a whole number from 1 to {n}": (1, n),
                "a size at which any two quorums share a correct server (safety)": (len(unsafe), n),
                "a size that the correct servers can reach on their own (liveness)": (1, n - f),
            }
            for words, (lowest, highest) in requirements.items():
                right = Condition(partial(is_whole, lowest=lowest, highest=highest), words)
                yield f"Of {n} servers, up to {f} can be Byzantine.", (n, f), right, unsafe | stuck


def _allowed_size(n: int, f: int) -> Condition:
    lowest = next(size for size in range(n + 1) if 2 * size - n > f)
    words = "a size at which any two quorums share a correct server, and that the correct servers reach on their own"
    return Condition(partial(is_whole, lowest=lowest, highest=n - f), words)


@small_inputs(_small_clusters, decision=Decision(_allowed_size))
def counting(answer, nodes=4, **options):
    """Returns a PBFT service whose replicas call your function to compute the quorum size.

    Args:
        answer: called as answer(n, f) for n replicas of which f may be faulty, and returns a size from 1 to n.
        nodes: the number of replicas.
        options: other arguments of `pbft.cluster`, such as clients=2.
    """

    class Counter(pbft.Replica):
        """A replica whose quorum is decided outside."""

        named_in_task = ()

        @property
        def quorum(self):
            n = len(self.replicas)
            f = pbft.faults_of(self, n)
            quorum = answer(n, f)
            if not is_whole(quorum, 1, n):
                raise TypeError(f"{answer.__name__}({n}, {f}) returned {quorum!r}; it must return a whole number from "
                                f"1 to {n}")
            return int(quorum)

    system = pbft.cluster(nodes, server=Counter, **options)
    system.imports = "from dslab.protocols import pbft"
    return system.replace(code=f"pbft.steps.counting({answer.__name__}, {nodes}{keywords(options)})")


Y = {"digest": "c2.1 y=2", "client": "c2", "number": 1, "command": "y=2"}


def _silent(nodes, *names):
    return Case(
        f"silent-{'-'.join(names)}",
        f"There are {nodes} replicas. {' and '.join(names)} {'are' if len(names) > 1 else 'is'} faulty and silent. A "
        "client writes x=1.",
        [*[_at(1, "turn_traitor", node=name, behaviour="silent") for name in names],
         _at(10, "request", command="x=1", to="n1")],
        until=3_000,
        nodes=nodes,
        catalogue="C35",
        question="How many replicas can still answer if all the faulty ones stay silent?",
    )


def _two_faced(nodes, liars, fooled):
    told, who = " and ".join(fooled), " and ".join(liars)
    return Case(
        f"two-faced-{nodes}",
        f"There are {nodes} replicas, and n1 is the primary. For the same sequence number, {who} "
        f"{'send' if len(liars) > 1 else 'sends'} y=2 to {told}, and x=1 to the others.",
        [*[_at(1, "turn_traitor", node=liar, behaviour="equivocate", fields=Y, to=list(fooled)) for liar in liars],
         _at(10, "request", command="x=1", to="n1"),
         _at(10, "request", command="y=2", to=fooled[0], client="c2")],
        until=400,
        nodes=nodes,
        clients=2,
        progress=False,
        catalogue="C33",
        question="Two quorums agreed on different requests. Which replicas are in both, and are any of these correct?",
    )


NOBODY_LIES = Case(
    "nobody-lies",
    "None of the four replicas is faulty. A client writes x=1.",
    [_at(10, "request", command="x=1", to="n1")],
    until=2_000,
    nodes=4,
    question="How many of the four does each phase wait for?",
)

QUORUM = (NOBODY_LIES, _silent(4, "n3"), _two_faced(5, ["n1"], ["n4", "n5"]), _silent(7, "n3", "n6"),
          _two_faced(7, ["n1", "n4"], ["n5", "n6", "n7"]), _two_faced(4, ["n1"], ["n4"]))
MORE = (_silent(5, "n2"), _two_faced(5, ["n1"], ["n2", "n3"]), _silent(7, "n4", "n5"),
        _two_faced(7, ["n1", "n7"], ["n2", "n3", "n6"]), _silent(10, "n2", "n5", "n9"))
