"""What a Lab costs the kernel, in CPU seconds.

- `long`: five Raft servers with ten requests a second for three minutes. It is opened and shown as a cell does it,
  with the picture, the words and the verdicts. The paragraph, the picture and the digest must be the same.
- `click`: a crash in the middle of that run, until the page has the new branch to draw.
- `growth`: reading, surveying, telling and packing, for an event of a run of one minute and of six.
- `first`: the import and the first two small labs of a process that has loaded what a kernel has.

Run: python tests/benchmarks/lab.py
"""

import gc
from importlib import import_module
from zlib import crc32

from turns import main, timed


def loaded(minutes):
    until = 60_000 * minutes
    schedule = [{"at": at, "do": "request", "command": f"x={at}"} for at in range(1000, until, 100)]
    return {"system": import_module("dslab.protocols.raft").cluster(5), "seed": 1, "schedule": schedule, "until": until}


def long():
    from dslab import Lab, simulate

    inputs = loaded(3)
    opened, lab = timed(lambda: Lab(**inputs))
    shown, (output, _) = timed(lab._repr_mimebundle_)
    run, trace = timed(lambda: simulate(**inputs))
    return {"events": len(trace), "the run alone": run, "opened": opened, "opened and shown": opened + shown,
            "output": crc32((output["text/plain"] + output["image/svg+xml"]).encode()), "digest": lab.digest()[:12]}


def click():
    from dslab import Lab

    lab = Lab(**loaded(3))
    crash = {"id": 1, "do": "act", "branch": "A", "verb": "crash", "args": {"node": "n1"}, "at_us": 90_000_000}
    return {"seconds": timed(lambda: lab._receive(lab, crash, []))[0], "branch": lab.branch}


def growth():
    from dslab import simulate
    from dslab.view import narrate, pack, read, survey

    def cost(trace):
        seconds, _ = timed(lambda: (survey(reading := read(trace)), pack(reading, narrate(reading))))
        return 1e6 * seconds / len(trace)

    gc.disable()    # as in a Lab
    return {f"us an event in {minutes} min": cost(simulate(**loaded(minutes))) for minutes in (1, 6)}


def first():
    import_module("ipykernel.zmqshell")
    imported, lab = timed(lambda: import_module("dslab").Lab)
    system = import_module("dslab.protocols.raft").cluster(5)
    one, two = (timed(lambda: lab(system, seed=7)._repr_mimebundle_())[0] for _ in range(2))
    return {"import": imported, "first lab": one, "second lab": two}


if __name__ == "__main__":
    main(__doc__, {work.__name__: work for work in (long, click, growth, first)}, alone=["growth"])
