"""Measures this checkout in turns with another commit, each time in a new process, and prints the medians.

A benchmark gives `main` its works: functions that return a dict of figures. They import dslab inside, by names that
both commits have. A float is a measure. Anything else is a result, which must be the same in all runs of both.
"""

import argparse
import io
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def timed(work):
    """Its CPU seconds and its result."""
    before = time.process_time()
    result = work()
    return time.process_time() - before, result


def unpack(commit, folder):
    """Puts the package of a commit into a folder, and compiles it and ours. A checkout is used where it is."""
    if Path(commit, "dslab").is_dir():
        return Path(commit).resolve()
    try:
        archive = subprocess.check_output(["git", "archive", "--format=zip", commit, "dslab"], cwd=ROOT)
    except (OSError, subprocess.CalledProcessError):
        sys.exit(f"This benchmark compares with the commit {commit}, so it needs git and a clone with that history. "
                 "In place of the commit, you can name a folder that holds that version.")
    zipfile.ZipFile(io.BytesIO(archive)).extractall(folder)
    subprocess.run([sys.executable, "-m", "compileall", "-qq", folder, ROOT / "dslab"], check=False)
    return folder


def _once(name, root):
    call = [sys.executable, Path(sys.argv[0]).resolve(), "--once", name]
    printed = subprocess.check_output(call, cwd=root, env=os.environ | {"PYTHONPATH": str(root)})
    return json.loads(printed.splitlines()[-1])


def _figure(values, against):
    """The text for one figure, from its values in each checkout."""
    if not isinstance(first := values[0][0], float):
        return f"{first}" if all(one == first for some in values for one in some) else f"DIFFERS: {values}"
    now, *then = map(statistics.median, values)
    return f"{now:.4g}" + (f" ({against}: {then[0]:.4g}, {then[0] / now:.2f} times that)" if then and now else "")


def main(description, works, alone=(), against="38b0abc"):
    """Runs the works, which are given by name; those in `alone` are too much for the other commit."""
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", default=list(works), help=", ".join(works))
    parser.add_argument("--against", default=against, metavar="COMMIT", help='"" for none (default: %(default)r)')
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--once", help=argparse.SUPPRESS)
    options, differs = parser.parse_args(), False
    if options.once:
        return print(json.dumps(works[options.once]()))
    if unknown := set(options.names) - set(works):
        parser.error(f"there is no work {min(unknown)!r}; there are {', '.join(works)}")
    with tempfile.TemporaryDirectory() as folder:
        both = [ROOT, unpack(options.against, folder)] if options.against else [ROOT]
        for name in options.names:
            rounds = [[_once(name, root) for root in both[:1 if name in alone else 2]] for _ in range(options.rounds)]
            for key in rounds[0][0]:
                text = _figure([[one[key] for one in runs] for runs in zip(*rounds)], options.against)
                differs |= text.startswith("DIFFERS")
                print(f"{name}, {key}: {text}", flush=True)
    sys.exit(differs)
