"""The CPU time of `week --answers` for a class of 600, beside that for a class of 60. It fails above twelve times.

    python -m tests.benchmarks.first_answers

Each upload has the cells of the real notebook, with their pictures.
"""

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from dslab.authoring.folders import NOTEBOOKS
from tests.week.first_answers_class import NAME, write_class

MOST = 12


def cpu_seconds(size):
    cells = json.loads((NOTEBOOKS / f"{NAME}.ipynb").read_bytes())["cells"]
    with tempfile.TemporaryDirectory() as folder:
        write_class(Path(folder, "class.zip"), size, cells)
        arguments = [NAME, f"{folder}/class.zip", f"--answers={folder}/page.html"]
        before = os.times()
        subprocess.run([sys.executable, "-m", "dslab", "week", *arguments], check=True, stdout=subprocess.DEVNULL)
        after = os.times()
    return after.children_user + after.children_system - before.children_user - before.children_system


def main():
    small, large = cpu_seconds(60), cpu_seconds(600)
    print(json.dumps({"cpu_of_60": round(small, 1), "cpu_of_600": round(large, 1), "ratio": round(large / small, 1)}))
    return int(large > MOST * small)


if __name__ == "__main__":
    sys.exit(main())
