"""CPU seconds of what people wait for: python tests/benchmarks/waiting.py [--against COMMIT]

A start is a whole process. The checks are the visible ones of each build, on a right answer with dataclasses.
The builds are newer than 38b0abc, so they are measured alone. For Linux and macOS.
"""

import resource
import subprocess
import sys
from functools import partial

from turns import ROOT, main, timed

STARTS = {"from dslab import Lab": ["-c", "from dslab import Lab"]} | {
    line: ["-c", "from dslab.commands.main import main; main()", *line.split()]
    for line in ("--help", "run raft --digest", "explore echo", "grade --help")}


def started(arguments):
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    subprocess.run([sys.executable, *arguments], check=True, capture_output=True)
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def checks():
    from tests.builds import quorum_counts as quorum
    from tests.builds import raft_counts as raft

    server = raft.load((ROOT / "tests/builds/raft/right_roles.py").read_text("utf-8"))
    store = quorum.loaded((quorum.FOLDER / "right_phases.py").read_text("utf-8"))
    replies = {"whole-raft": map(partial(raft.reply, server), [*raft.VISIBLE, *raft.TARGETS]),
               "whole-quorum": map(partial(quorum.reply_to, store), quorum.VISIBLE)}
    return {name: timed(partial(list, steps))[0] for name, steps in replies.items()}


if __name__ == "__main__":
    main(__doc__, {"start": lambda: {name: started(one) for name, one in STARTS.items()}, "checks": checks}, ["checks"])
