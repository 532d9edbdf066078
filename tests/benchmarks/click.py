"""The CPU time of a click in a small lab, here and in an earlier commit: prints the ratio for each protocol.

Each lab has a few requests. A click crashes a server, through the handler of the browser's commands, and is undone.
The two checkouts take turns click by click, so a busy machine slows both alike. A ratio should be at most 1.2.
Reported, not asserted.

Run: python tests/benchmarks/click.py [PROTOCOL ...] [--against COMMIT]
"""

import argparse
import os
import sys
import tempfile
from functools import partial
from importlib import import_module
from statistics import median
from subprocess import PIPE, Popen

from turns import ROOT, timed, unpack

CLICKS = 40
COMMANDS = {
    "raft": "x={}",
    "multi_paxos": "x={}",
    "pbft": "x={}",
    "chain": "x={}",
    "quorum": "x={}",
    "dynamo": "x={}",
    "chord": "x={}",
    "paxos": "v{}",
    "ring": None,
    "swim": None,
    "echo": "hello {}",
}


def serve(protocol):
    """Clicks at each time that it reads, and prints the CPU seconds."""
    from dslab import Lab, at

    system, command = import_module(f"dslab.protocols.{protocol}").cluster(), COMMANDS[protocol]
    requests = [at(400 * k, "request", command=command.format(k)) for k in range(1, 6) if command]
    lab, replies = Lab(system, seed=7, schedule=requests), []
    lab.send = replies.append
    crash = {"id": 1, "do": "act", "branch": "A", "verb": "crash", "args": {"node": system.servers[-1]}}
    for line in sys.stdin:
        seconds, _ = timed(partial(lab._receive, lab, crash | {"at_us": int(line), "seen_us": 1_000_000}, []))
        lab._receive(lab, {"id": 2, "do": "undo"}, [])
        assert all(reply["ok"] for reply in replies), replies
        print(seconds, flush=True)


def start(protocol, root):
    call = [sys.executable, __file__, "--serve", protocol]
    return Popen(call, stdin=PIPE, stdout=PIPE, text=True, env=os.environ | {"PYTHONPATH": str(root)})


def click(process, us):
    print(us, file=process.stdin, flush=True)
    return float(process.stdout.readline())


def compare(protocol, earlier):
    times = [500_000 + 1_000 * k for k in range(CLICKS)]  # all different, since a lab keeps its runs
    with start(protocol, ROOT) as ours, start(protocol, earlier) as theirs:
        pairs = [(click(ours, us), click(theirs, us)) for us in times]
    ms, ratio = 1000 * median(now for now, _ in pairs), median(now / then for now, then in pairs)
    print(f"{protocol}: {ms:.1f} ms, ratio {ratio:.2f}", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("protocols", nargs="*", default=list(COMMANDS), help=", ".join(COMMANDS))
    parser.add_argument("--against", default="d183a06", metavar="COMMIT", help="or a checkout (default: %(default)s)")
    parser.add_argument("--serve", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.serve:
        serve(options.serve)
        return
    if hasattr(os, "sched_setaffinity"):  # cores differ in speed
        os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
    with tempfile.TemporaryDirectory() as folder:
        earlier = unpack(options.against, folder)
        for protocol in options.protocols:
            compare(protocol, earlier)


if __name__ == "__main__":
    main()
