"""Runs Python on Linux without what the grader misses on Windows or macOS. It says nothing about their kernels."""

import os
import shutil
import subprocess
import sys

from dslab.common.contents import OUTLINE
from dslab.common.places import ROOT

MINE = "notebooks/mine.ipynb"
_NO_SET_UP = "import dslab.commands.main\ndel dslab.commands.main.provide"  # a new Python would leave the imitation
# Without layers, there is no limit on memory either.
_NO_LAYERS = "import dslab.common.system_calls\ndslab.common.system_calls.ABI = None\n"
# What each of the command's helpers runs first, and what the command itself adds once the libraries are loaded.
_IMITATIONS = {
    "Linux": ("", ""),
    "Windows": (_NO_LAYERS + "import os\ndel os.fork", ""),
    "macOS": (_NO_LAYERS, "import nbval.plugin, psutil, dslab.grading.cli, dslab.project.cli\nsys.platform = 'darwin'"),
}


def make_home(parent):
    """Make a student's copy of the course, without notebooks."""
    folder = parent / "Université 1"
    (folder / "notebooks" / OUTLINE).parent.mkdir(parents=True)
    shutil.copy(ROOT / "notebooks" / OUTLINE, folder / "notebooks" / OUTLINE)
    return folder


def start_on(system, course, *arguments, module="dslab"):
    """Start a module in the course's folder. Its temporary files go to `course/tmp`."""
    everywhere, in_command = _IMITATIONS[system]
    (course / system).mkdir(exist_ok=True)
    (course / system / "sitecustomize.py").write_text(everywhere)
    code = f"import runpy, sys\n{_NO_SET_UP}\n{in_command}\nrunpy.run_module({module!r}, run_name='__main__')"
    (course / "tmp").mkdir(exist_ok=True)
    return subprocess.Popen(
        [sys.executable, "-c", code, *map(str, arguments)],
        cwd=course,
        env=os.environ | {"PYTHONPATH": f"{ROOT}:{course / system}", "TMPDIR": str(course / "tmp")},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )


def run_on(system, course, *arguments, module="dslab"):
    """Return the exit status and the output. The input stays open, as the card of *Hand in* keeps it."""
    with start_on(system, course, *arguments, module=module) as process:
        output = process.stdout.read()
        return process.wait(), output
