"""A kernel's memory after 30 clicks in a two-minute Raft lab: python tests/benchmarks/lab_memory.py [--against COMMIT]

In "onwards", each click comes later than the one before, so there is one branch. In "branching", each goes back into
the past of the main branch and creates another. The figures are the peak of the process in MB, and CPU seconds.
"""

import resource
import sys
from functools import partial

from turns import main, timed

CLICKS, END_MS = 30, 120_000


def clicked(is_branching):
    from dslab import Lab, raft

    lab = Lab(raft.cluster(5), seed=31, until=END_MS)
    replies = []
    lab.send = replies.append
    lab._repr_mimebundle_()

    def click(number):
        us = 1000 * (number + 1) * END_MS // (CLICKS + 1)
        verb = "restart" if number % 2 and not is_branching else "crash"
        action = {"branch": "A", "verb": verb, "args": {"node": f"n{number // 2 % 5 + 1}"}, "at_us": us}
        lab._receive(lab, {"id": number, "do": "act", "seen_us": 1000 * END_MS if is_branching else us, **action}, [])
        lab._receive(lab, {"do": "sign"}, [])  # as the page does once it has drawn

    seconds, _ = timed(lambda: [click(number) for number in range(CLICKS)])
    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / (1e6 if sys.platform == "darwin" else 1e3)
    done = sum(reply["ok"] for reply in replies)
    return {"peak MB": peak, "seconds": seconds, "clicks": done, "branches": len(lab.branches), "digest": lab.digest()}


if __name__ == "__main__":
    main(__doc__, {"onwards": partial(clicked, False), "branching": partial(clicked, True)}, against="5e3b31f")
