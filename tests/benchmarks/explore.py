"""How fast the explorer is, in CPU seconds, in turns with another commit. Loading numpy counts as part of a search.

Paxos has two proposers and three acceptors. With one ballot each it has 101,408 states; with two, the search ends at
its default budget of a million. Two-phase commit with seven resource managers has 296,448 states, the number that
Stateright and TLC find, and 920 with symmetry. "deepcopy" copies every node at every step and remembers nothing.

Run: python tests/benchmarks/explore.py [NAME ...]
"""

import hashlib
import resource
import sys
from functools import partial

from turns import main, timed


def measured(system, **bounds):
    from dslab import explore
    seconds, found = timed(lambda: explore(system, **bounds))
    told = f"{found.result}, {found.states} states, {found.transitions} steps, {found.handler_runs} handler runs"
    if found.case:
        told += f", schedule {hashlib.sha256(repr(found.case.schedule).encode()).hexdigest()[:12]}"
    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / (2**20 if sys.platform == "darwin" else 2**10)
    return {"CPU s": seconds, "peak MB": peak, "result": told}


def ballots(many, **bounds):
    from dslab.protocols import paxos
    return measured(paxos.cluster(proposers=2, acceptors=3, ballots=many), timeouts=None, **bounds)


def managers(many, **bounds):
    from dslab.protocols import two_phase_commit
    return measured(two_phase_commit.cluster(many), **two_phase_commit.BOUNDS, **bounds)


def one_learner(world):
    """Paxos does not promise this, so there is a long counterexample."""
    return sum(getattr(node, "chosen", None) is not None for node in world.servers) < 2


if __name__ == "__main__":
    main(__doc__, {
        "one-ballot": partial(ballots, 1),
        "two-ballots": partial(ballots, 2),
        "commit-7": partial(managers, 7),
        "counterexample": partial(ballots, 1, always=[one_learner]),
        "small": partial(managers, 4),
        "symmetry": partial(managers, 7, symmetry=True),
        "deepcopy": partial(ballots, 1, copying="deepcopy", states=500),
    })
