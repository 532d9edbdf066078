"""Runs Python on Linux without what the grader misses on Windows or macOS. It says nothing about their kernels."""

import os
import subprocess
import sys

from dslab.places import ROOT

_LOADED = "import os, runpy, sys, psutil, dslab.system_calls\ndslab.system_calls.ABI = None\n"
_IMITATIONS = {
    "Linux": "import runpy, sys\n",
    "Windows": _LOADED + "del os.fork\n",
    # Without layers, Linux sets no limit on memory either. The processes that grade get the layers from this one.
    "macOS": _LOADED + "import dslab.grading.cli, dslab.project.cli\nsys.platform = 'darwin'\n",
}


def start_on(system, course, *arguments, module="dslab"):
    """Start a module in the course's folder. Its temporary files go to `course/tmp`."""
    code = _IMITATIONS[system] + f"runpy.run_module({module!r}, run_name='__main__')"
    (course / "tmp").mkdir(exist_ok=True)
    return subprocess.Popen(
        [sys.executable, "-c", code, *map(str, arguments)],
        cwd=course,
        env=os.environ | {"PYTHONPATH": str(ROOT), "TMPDIR": str(course / "tmp")},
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
