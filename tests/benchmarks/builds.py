"""CPU seconds of grading one right build: the model answer, with the start of the grader and all its processes.

    python tests/benchmarks/builds.py [--json] [whole-raft] [whole-quorum]

Run it in the course's folder, on Linux.
"""

from __future__ import annotations

import argparse
import contextlib
import ctypes
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36


def dslab(*arguments):
    """The CPU seconds of a command, with those of the processes that it leaves behind."""
    before = sum(os.times()[2:4])
    subprocess.run([sys.executable, "-m", "dslab", *map(str, arguments)], check=True, stdout=subprocess.DEVNULL)
    with contextlib.suppress(ChildProcessError):
        while True:
            os.wait()
    return sum(os.times()[2:4]) - before


def measure(name, folder):
    dslab("build", "--instructor", folder / "instructor", name)
    notebook = folder / "instructor" / "workshops" / f"{name}.ipynb"
    seconds = dslab("grade", notebook, "--assignment", notebook, "--out", folder / "out", "--grade-anyway",
                    "--workers", 1)
    (graded,) = json.loads((folder / "out" / "results.json").read_text("utf-8"))["hand_ins"]
    if lost := [one["id"] for one in graded["checks"] if one["status"] != "passed" and "page" not in one]:
        sys.exit(f"{name}: the model answer fails {', '.join(lost)}")
    return round(seconds, 1)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("builds", nargs="*", default=["whole-raft", "whole-quorum"])
    parser.add_argument("--json", action="store_true")
    options, figures = parser.parse_args(), {}
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    for name in options.builds:
        with tempfile.TemporaryDirectory() as folder:
            figures[f"{name.replace('-', '_')}_cpu_s"] = measure(name, Path(folder))
    print(json.dumps(figures) if options.json else "\n".join(f"{name}: {one}" for name, one in figures.items()))


if __name__ == "__main__":
    main()
