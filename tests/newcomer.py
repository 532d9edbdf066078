"""The first hour, as people live it. It needs only the standard library, a package index and Linux.

    python3 -m tests.newcomer                  plays student_day.py; CI begins so
    python3 -m tests.newcomer --clones USER    as root: a table of fresh clones under three settings
    python3 -m tests.newcomer --python PATH    one row of that table, for another Python, such as conda's

USER is an ordinary account of this machine. Each row has a home folder of its own, and takes about five minutes.
"""

import argparse
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from tests.student_day import ROOT, play_day, try_grade, try_lab, try_nbval
from tests.terminal import Terminal


def try_program(terminal):
    """The model programs of a workshop get all points, unless `doctor` says that they can't, and what to do."""
    terminal.dslab("build", "any-language", "--instructor", "../instructor")
    assignment = "../instructor/workshops/any-language.ipynb"
    terminal.run("install", "-D", assignment, "../hand-ins/anna.ipynb")
    said = terminal.dslab("grade", "../hand-ins", "--assignment", assignment, "--out", "../reports", status=None)
    doctor = terminal.dslab("doctor")
    graded = re.search(r"anna: (\d+) of \1\b", said)
    assert bool(graded) == bool(re.search(r"Programs \(.*\): yes", doctor)), said + doctor
    if graded:
        return f"{graded[1]} of {graded[1]}"
    remedy = re.search(r"(--(?:security-opt|cap-add)[ =][\w=]+ ?)+|kernel\.apparmor\S+", doctor)
    assert remedy, doctor
    return f"no mark; doctor names {remedy[0]}"


def try_tests(terminal):
    return re.search(r"\d+ passed, 0 failed, \d+ left out", terminal.dslab("test"))[0]


def try_clone(python, user=None, like_docker=False):
    """One row of the table. The tests come last, because they install more."""
    with tempfile.TemporaryDirectory(prefix="dslab-") as home:
        terminal = Terminal(Path(home, "course"), python, os.environ | {"HOME": home})
        subprocess.run(["git", "clone", "--quiet", "--no-hardlinks", ROOT, terminal.folder], check=True)
        if user:
            subprocess.run(["chown", "-R", f"{user}:", home], check=True)
            terminal.variables |= {"PATH": "/usr/bin:/bin", "USER": user, "LOGNAME": user}
            terminal.variables = {name: value for name, value in terminal.variables.items()
                                  if str(Path.home()) not in value}
            terminal.wrapper = ("setpriv", f"--reuid={user}", f"--regid={Path(home).stat().st_gid}", "--clear-groups")
        if like_docker:
            terminal.wrapper = (python, "tests/inputs/outside/like_docker.py")
        return [step(terminal) for step in (try_lab, try_nbval, try_grade, try_program, try_tests)]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--clones", metavar="USER")
    parser.add_argument("--python", metavar="PATH", type=lambda name: shutil.which(name) or parser.error(f"no {name}"))
    options = parser.parse_args()
    rows = {}
    if options.clones:
        rows["the default python3, as root"] = {"python": "python3"}
        rows["the system's, as an ordinary user"] = {"python": "/usr/bin/python3", "user": options.clones}
        rows["under Docker's refusals"] = {"python": "python3", "like_docker": True}
    if options.python:
        rows[options.python] = {"python": options.python}
    if not rows:
        play_day()
        return
    print("| Python | lab | nbval | graded notebook | graded program | test |\n|---|---|---|---|---|---|")
    for title, setting in rows.items():
        print(f"| {title} | {' | '.join(try_clone(**setting))} |", flush=True)


if __name__ == "__main__":
    main()
