"""CPU seconds of `demo` beside those of all fast tests. `demo` may take half as many.

    python -m tests.benchmarks.demo

Run it on Linux, after one `python -m dslab test --version`, so that neither side installs anything. A command counts
with all its descendants, because this process adopts those that a sandbox leaves behind.
"""

import ctypes
import json
import subprocess
import sys
import tempfile

from dslab.commands.test import BY_FILE
from tests.builds.counting import cpu_seconds
from tests.places import ROOT

PR_SET_CHILD_SUBREAPER = 36


def measure(*arguments):
    """Run a command of dslab. Return its exit status and its CPU seconds."""
    before = cpu_seconds()
    done = subprocess.run([sys.executable, "-m", "dslab", *arguments], cwd=ROOT, stdout=sys.stderr)
    return done.returncode, cpu_seconds() - before


def main():
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    with tempfile.TemporaryDirectory() as folder:
        status, demo = measure("demo", folder, "--no-browser")
    if status:
        return "`demo` has failed, so there is nothing to compare"
    status, fast = measure("test", "-n", "2", *BY_FILE, "-m", "not slow")
    figures = {"demo_cpu_s": round(demo, 1), "fast_tests_cpu_s": round(fast, 1), "ratio": round(demo / fast, 3)}
    print(json.dumps(figures | {"fast_tests_passed": status == 0}))
    return status


if __name__ == "__main__":
    sys.exit(main())
