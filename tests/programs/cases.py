"""For each workload, right programs and programs with a planted mistake, and a short run that tells them apart."""

import sys
from pathlib import Path
from typing import NamedTuple

from dslab.programs import cluster, until
from dslab.sim import simulate

NODES = Path(__file__).parent / "nodes"
SECONDS = 2
SPLIT = ({"at": 300, "do": "partition", "groups": [["n0"], ["n1", "n2"]]}, {"at": 1500, "do": "heal"})


class Case(NamedTuple):
    """`mistake` is the program's argument, and None for the right program. `how` goes to `cluster`."""

    workload: str
    file: str
    mistake: str | None = None
    schedule: tuple = ()
    how: dict = {}
    seed: int = 1

    @property
    def name(self):
        return f"{self.workload}-{self.file.removesuffix('.py')}-{self.mistake or 'right'}"

    @property
    def command(self):
        return [sys.executable, "-S", "-B", str(NODES / self.file), *filter(None, [self.mistake])]

    @property
    def until(self):
        return until(self.workload, SECONDS)

    def system(self):
        return cluster(self.command, self.workload, **{"rate": 30, "seconds": SECONDS, **self.how})

    def run(self):
        return simulate(self.system(), seed=self.seed, schedule=list(self.schedule), until=self.until)


def _family(workload, file, mistakes, schedule=(), **how):
    return [Case(workload, file, mistake, schedule, how) for mistake in (None, *mistakes)]


CASES = [
    *_family("echo", "alone.py", ["shouts", "repeats"]),
    *_family("unique-ids", "alone.py", ["counts", "clock"]),
    Case("unique-ids", "on_lin_kv.py"),
    *_family("broadcast", "gossip.py", ["silent", "once"], SPLIT),
    *_family("g-set", "gossip.py", ["silent", "once"], SPLIT),
    *_family("g-counter", "seq_counter.py", ["overwrites", "stale"], SPLIT),
    *_family("pn-counter", "gossip_sum.py", ["silent", "once"], SPLIT),
    *_family("lin-kv", "on_lin_kv.py", ["seq-kv", "lww-kv"], SPLIT),
    *_family("txn-list-append", "on_lin_kv.py", ["overwrites", "seq-kv"], SPLIT),
    *_family("txn-rw-register", "available.py", ["first-write", "zero"], SPLIT, consistency="read-committed"),
    *_family("kafka", "on_lin_kv.py", ["overwrites", "newest", "ahead"], SPLIT, key_count=2),
]
RIGHT = [case for case in CASES if case.mistake is None]
WRONG = [case for case in CASES if case.mistake is not None]
