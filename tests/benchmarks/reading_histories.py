"""The CPU seconds that `check` needs to read 30,000 operations, from the file to the operations that it judges.

Each notation is read with two workloads: registers whose values are pairs of a key and a string, and transactions.
As in Jepsen's files, an event in EDN or JSON also has a time and an index. Start-up is not counted. The goal is at
most 0.4 of the other commit's time, which is printed as "2.50 times that".
"""

import json
import sys
import tempfile
import zlib
from dataclasses import replace
from functools import partial
from pathlib import Path

from turns import main, timed

sys.path.append(str(Path(__file__).parents[1] / "check"))
import long_histories

from dslab.commands import check
from dslab.sim.collector import uncollected

SIZE = 30_000


def registers(size):
    """Reads and writes of independent keys, as `jepsen.independent` records them."""

    def pair(key, number):
        return key, None if number is None else f"value {number}"

    operations = []
    for operation in long_histories.registers(size, keys=50, timeouts=0):
        asked = pair(operation.key, operation.argument)
        answered = pair(operation.key, operation.result or operation.argument)
        operations.append(replace(operation, argument=asked, result=answered))
    return operations


def transactions(size):
    return long_histories.transactions(size, timeouts=0)


def events_of(operations):
    timeline = [(operation.invoked, "invoke", operation.argument, operation) for operation in operations]
    timeline += [(operation.completed, "ok", operation.result, operation) for operation in operations]
    timeline.sort(key=lambda entry: entry[0])
    for index, (moment, kind, value, operation) in enumerate(timeline):
        time = moment * 100_003
        yield {
            "type": kind,
            "f": operation.do,
            "value": value,
            "process": operation.process,
            "time": time,
            "index": index,
        }


def edn(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f":{name} {edn(item)}" for name, item in value.items()) + "}"
    if isinstance(value, tuple):
        return "[" + " ".join(map(edn, value)) + "]"
    if isinstance(value, str):
        return f":{value}" if value.isalpha() else json.dumps(value)
    return "nil" if value is None else str(value)


def log_line(event):
    columns = "\t".join(edn(event[name]) for name in ("process", "type", "f", "value"))
    return f"INFO [2027-01-10 12:00:00,000] jepsen worker {event['process']} - jepsen.util {columns}"


def measure(workload, write_line):
    with tempfile.TemporaryDirectory() as folder, uncollected():
        path = Path(folder, "history")
        chosen = check.build_parser().parse_args(["register", str(path)])
        lines = [write_line(event) for event in events_of(workload(SIZE))]
        # A short history first, so that the imports are not counted.
        path.write_text("\n".join(lines[:100]))
        check.read(chosen)
        path.write_text("\n".join(lines))
        seconds, history = timed(partial(check.read, chosen))
    checksum = zlib.crc32(repr(history.operations).encode())
    return {"seconds": seconds, "operations": f"{len(history.operations):,} as {history.form}, checksum {checksum}"}


WORKS = {
    f"{notation}-{workload.__name__}": partial(measure, workload, write_line)
    for notation, write_line in (("log", log_line), ("json", json.dumps), ("edn", edn))
    for workload in (registers, transactions)
}

if __name__ == "__main__":
    main(__doc__, WORKS, against="5e3b31f")
