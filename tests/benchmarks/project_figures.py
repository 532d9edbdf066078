"""How soon `project` prints a team's figures: python -m tests.benchmarks.project_figures

Runs the full command once on a lean design, with a seed and all safety runs. It reads the CPU seconds of the command
and its descendants when the last line of the figures appears, and again at the end. Linux only.
"""

import json
import os
import subprocess
import sys
import tempfile
from contextlib import suppress

import psutil

from tests.project.safe_designs import FOLDER


def cpu_seconds(root):
    seconds = 0
    for process in (root, *root.children(recursive=True)):
        with suppress(psutil.NoSuchProcess):
            seconds += sum(process.cpu_times()[:4])  # its own time, and that of children that have ended
    return seconds


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as out:
        command = [sys.executable, "-m", "dslab", "project", str(FOLDER / "caspaxos"), "--seed", "1", "--out", out]
        with psutil.Popen(command, stdout=subprocess.PIPE, text=True) as process:
            (figures,) = (cpu_seconds(process) for line in process.stdout if line.startswith("Most frequent messages"))
            assert process.wait() == 0
    total = os.times().children_user + os.times().children_system
    print(json.dumps({"figures": round(figures, 1), "total": round(total, 1), "ratio": round(figures / total, 3)}))
