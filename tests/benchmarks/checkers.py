"""How the cost of judging a history grows from 1,000 to 100,000 operations, in CPU seconds.

In an easy history five clients take turns on a few keys. "Growth" is the larger of the two factors by which ten times
the operations cost more; it should be at most 15. Ordinary histories have 100,000 operations that overlap, ten of them
never answered. Only "short" is also given to the other commit. Five rounds of the usual works take a few minutes;
DSLAB_EVERY_MODEL=1 adds the other models. DSLAB_MEMORY=1 measures megabytes instead, for which one round is enough.
"""

import contextlib
import gc
import io
import os
import sys
import tempfile
import tracemalloc
from functools import partial
from pathlib import Path

from turns import main, timed

sys.path.append(str(Path(__file__).parents[1] / "check"))
import long_histories as made

from dslab.check.consistency.history import CONSISTENCY, check_history
from dslab.commands import check

SIZES = (1_000, 10_000, 100_000)
USUAL = ("linearizable", "sequential", "causal", "eventual", "serializable")


def easy(name, size):
    """A call that judges an easy history."""
    module = CONSISTENCY[name][0].rpartition(".")[2]
    if module in ("workloads", "elements"):
        return partial(check_history, made.workload(size, name), name, name)
    if module == "transactional":
        return partial(check_history, made.transactions(size, timeouts=0, overlap=False), "rw-register", name)
    options = {"quiet": 0} if name == "eventual" else {}
    return partial(check_history, made.registers(size, timeouts=0, overlap=False), "register", name, **options)


def megabytes(work, size):
    """The most that a call holds at once."""
    gc.collect()            # empties the free lists, whose reuse would not be counted
    tracemalloc.start()
    work()
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    return peak / 1e6


def seconds(work, size):
    runs = [timed(work) for _ in range(max(1, 20_000 // size))]
    assert runs[0][1].verdict == "ok"
    return sum(took for took, _ in runs) / len(runs)


def growth(name):
    easy(name, 400)()       # imports
    measure = megabytes if os.environ.get("DSLAB_MEMORY") else seconds
    small, middle, large = (measure(easy(name, size), size) for size in SIZES)
    return {f"{measure.__name__} for 100,000": large, "growth": max(middle / small, large / middle)}


def short():
    return {f"seconds for {name} of {size:,}": timed(easy(name, size))[0]
            for name, size in (("causal", 400), ("sequential", 5_000))}


def ordinary(make, name, model="register"):
    seconds, found = timed(partial(check_history, make(SIZES[-1]), model, name))
    return {"seconds": seconds, "verdict": found.verdict}


def command():
    with tempfile.TemporaryDirectory() as folder, contextlib.redirect_stdout(io.StringIO()):
        (path := Path(folder, "history.edn")).write_text(made.as_edn(made.registers(SIZES[-1], "sequential", 5)))
        seconds, status = timed(partial(check.main, ["register", str(path), "--consistency", "sequential"]))
    return {"seconds": seconds, "status": status}


WORKS = {name: partial(growth, name) for name in (CONSISTENCY if os.environ.get("DSLAB_EVERY_MODEL") else USUAL)} | {
    "causal-store": partial(ordinary, partial(made.registers, store="causal"), "causal"),
    "one-old-read": partial(ordinary, lambda size: made.with_old_read(made.registers(size))[0], "causal"),
    "snapshot-store": partial(ordinary, partial(made.transactions, store="snapshot"), "snapshot isolation",
                              "rw-register"),
    "command": command,
}

if __name__ == "__main__":
    main(__doc__, WORKS | {"short": short}, alone=WORKS)
