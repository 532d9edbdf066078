"""`python -m dslab doctor`: what this machine can grade, what it has of the optional parts, and how to get the rest."""

from __future__ import annotations

import os
import platform
import subprocess
import sys

from dslab.commands.components import PARTS, find, pythons
from dslab.commands.hub import on_hub, python_of_notebooks
from dslab.commands.setup.environment import Environment
from dslab.commands.setup.link import Link
from dslab.common.places import ROOT
from dslab.common.terminal import command_line

_TRIAL_SECONDS = 120


def rows() -> list[tuple[str, str, str, str]]:
    """One row per part: name, found, version or why not, how to get it or what uses it."""
    table = []
    for name, part in PARTS.items():
        found = find(name)
        if found.path is not None:
            table.append((name, "yes", found.version, f"for {part.purpose}"))
        else:
            table.append((name, "no", found.why_not, f"for {part.purpose}; to install: {part.get}"))
    return table


def grading_report(python: str, *flags: str) -> str:
    """Has this Python try the grader's sandbox, and returns what it can grade."""
    if not hasattr(os, "fork"):
        return ("This machine cannot grade a class, which requires Linux or WSL 2. You can still run the checks in a "
                "notebook, use Hand in, and run `grade NOTEBOOK` on your own notebook")
    try:
        tried = subprocess.run([python, "-P", "-m", "dslab.grading.machine_check", *flags], stdin=subprocess.DEVNULL,
                               env=os.environ | {"PYTHONPATH": str(ROOT)}, capture_output=True, text=True,
                               errors="replace", timeout=_TRIAL_SECONDS)
    except (OSError, subprocess.TimeoutExpired) as error:
        return f"Grading could not be tested with {python}: {error}"
    if tried.returncode:
        why = tried.stderr.strip().rpartition("\n")[2] or f"it exited with status {tried.returncode}"
        return f"Grading could not be tested with {python}: {why}"
    return f"What this machine can grade, tested with {python}:\n{tried.stdout.rstrip()}"


def link_report(link: Link) -> str:
    """Try whether an installed `.venv` finds the course, and return the verdict with any cause and cure."""
    trial = link.try_import()
    fault = link.explain(trial)
    if not trial.finds_course:
        return f".venv cannot find the course. {fault}"
    return f".venv is ready, but only through a workaround. {fault}" if fault else ".venv is ready"


def doctor() -> int:
    """Print the table. Returns 0: nothing in it is an error."""
    from dslab.programs.support import describe_time

    environment = Environment(tell=lambda line: None)
    others = ", ".join(found.version for minor, found in pythons().items() if int(minor[2:]) >= 11)
    print(f"{platform.system()} {platform.machine()}; Python versions found (3.11 or later): {others}")
    print(describe_time())
    if on_hub() or not environment.can_be_made():
        print("No .venv is needed: the commands use the Python that runs the notebooks\n")
        python = python_of_notebooks() if on_hub() else None
        report = grading_report(python or sys.executable)
    elif environment.is_installed():
        print(link_report(environment.link), end="\n\n")
        report = grading_report(str(environment.python))
    else:
        print(f".venv is not set up: run `{command_line('lab')}` to set it up\n")
        report = grading_report(sys.executable, "--before-venv")
    print(report, end="\n\n")
    lines = [("part", "found", "version or problem", "use"), *rows()]
    widths = [max(len(line[column]) for line in lines) for column in range(3)]
    for line in lines:
        print("  ".join(text.ljust(width) for text, width in zip(line, [*widths, 0], strict=True)).rstrip())
    return 0
