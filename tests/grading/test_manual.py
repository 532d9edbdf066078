"""The instructor's manual says what works: its commands are taken out of the page and run, one after the other."""

from __future__ import annotations

import csv
import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
PAGE = (ROOT / "dslab" / "docs" / "own-assignments.md").read_text("utf-8")
STEPS = PAGE.partition("## Step by step")[2].partition("\n## ")[0]
COMMANDS = re.findall(r"^    (python -m dslab .*)$", STEPS, re.MULTILINE)
ASSIGNMENT = "02-consensus.ipynb"

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux"),
    pytest.mark.timeout(900),
]


def run(folder, command):
    """A command as it stands in the page."""
    words = shlex.split(command, comments=True)
    done = subprocess.run(
        [sys.executable, *words[1:]],
        cwd=folder,
        env=os.environ | {"PYTHONPATH": str(ROOT)},
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, f"{command}\n{done.stdout}{done.stderr}"


def hand_in(folder, name, answers):
    """The handout with some answers."""
    notebook = json.loads((folder / "HANDOUT" / ASSIGNMENT).read_text("utf-8"))
    for cell in notebook["cells"]:
        cell["source"] = answers.get(cell["metadata"].get("dslab", {}).get("exercise"), cell["source"])
    (folder / "hand-ins" / name).mkdir(parents=True)
    (folder / "hand-ins" / name / ASSIGNMENT).write_text(json.dumps(notebook), "utf-8")


@pytest.mark.notebook("02-consensus")
def test_every_command_works_as_it_is_written(tmp_path):
    """On the course's own notebooks, from the build to the gradebook, with a class of two."""
    (tmp_path / "EXPORTED.csv").write_text("Student,ID,SIS Login ID,Assignment 2\nAnna,1,anna,\nBen,2,ben,\n")
    (tmp_path / "MARKS.csv").write_text("name,points\nanna,3\n")
    work = 'name = "Assignment 2"\nreports = "REPORTS"\nweight = 1\nmarks = "MARKS.csv"\n'
    (tmp_path / "semester.toml").write_text(f'class = "EXPORTED.csv"\n[[work]]\n{work}')
    for command in COMMANDS:
        run(tmp_path, command)
        if " release " in command:
            hand_in(tmp_path, "anna", {"byzantine-quorum": "def quorum(n, f):\n    return (n + f) // 2 + 1"})
            hand_in(tmp_path, "ben", {})
    rows = list(csv.DictReader((tmp_path / "FILLED.csv").read_text().splitlines()))
    assert [float(row["Assignment 2"]) for row in rows] == [5 + 3, 0]
