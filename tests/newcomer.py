"""The first hour, as people live it. It needs only the standard library, a package index and Linux.

    python3 -m tests.newcomer                  plays student_day.py, and the README's `demo` and `week`; CI begins so
    python3 -m tests.newcomer --container      `test` and `demo` where nothing can be isolated and home is read-only
    python3 -m tests.newcomer --clones USER    as root: a table of fresh clones under three settings
    python3 -m tests.newcomer --python PATH    one row of that table, for another Python, such as conda's

The first two set up with the Python that runs this. As root, --container works as nobody, who must be able to run it.
USER is an ordinary account of this machine. Each row has a home folder of its own, and takes about five minutes.
"""

import argparse
import os
import pwd
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from tests.student_day import ROOT, play_day, play_steps, try_grade, try_lab, try_nbval
from tests.terminal import Terminal

LIKE_DOCKER = "tests/inputs/outside/like_docker.py"
NEWER_SYNTAX = "tests/grading/test_newer_python.py"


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


def try_newer_syntax(terminal):
    """These tests need the grader's regular expressions, which the oldest Python matches differently."""
    said = terminal.run(terminal.program("python"), "-m", "pytest", "-q", NEWER_SYNTAX)
    return re.search(r"\d+ passed", said)[0]


def readme_line(command):
    """Return the arguments with which the README calls a command of dslab."""
    line = re.search(rf"(?m)^    python3 -m dslab ({command} .*)", (ROOT / "README.md").read_text("utf-8"))[1]
    return shlex.split(line, comments=True)


def try_demo(terminal):
    terminal.dslab(*readme_line("demo"))
    reports = list(terminal.folder.parent.glob("sample/**/students/*.html"))
    assert reports, "the sample was not graded"
    return f"{len(reports)} reports"


def try_week(terminal):
    """Without `--allow-reduced`, so the whole sandbox must work."""
    return terminal.dslab(*readme_line("week")).splitlines()[0]


def unpack_download(folder):
    """Copy the working tree as a zip file gives it: without Git, and with no file marked as a program."""
    listed = Terminal(ROOT).run("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
    for name in listed.split("\0"):
        if (ROOT / name).is_file():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(ROOT / name, folder / name)
    return Terminal(folder, sys._base_executable)


def hand_to(user, terminal, folder):
    """As root: give a folder to an ordinary user, and let that user run the terminal's commands."""
    account = pwd.getpwnam(user)
    subprocess.run(["chown", "-R", f"{user}:", folder], check=True)
    terminal.variables |= {"PATH": "/usr/bin:/bin", "USER": user, "LOGNAME": user}
    terminal.variables = {name: value for name, value in terminal.variables.items() if str(Path.home()) not in value}
    terminal.wrapper = ("setpriv", f"--reuid={account.pw_uid}", f"--regid={account.pw_gid}", "--clear-groups")


def play_week():
    with tempfile.TemporaryDirectory(prefix="dslab-") as scratch:
        play_steps(unpack_download(Path(scratch, "course")), [try_demo, try_week])


def play_container():
    with tempfile.TemporaryDirectory(prefix="dslab-") as scratch:
        terminal = unpack_download(Path(scratch, "course"))
        home = Path(scratch, "home")
        home.mkdir(mode=0o555)
        terminal.variables = {name: value for name, value in os.environ.items() if not name.startswith("XDG_")}
        terminal.variables["HOME"] = str(home)
        if os.geteuid() == 0:  # root could write into that home
            hand_to("nobody", terminal, scratch)
        terminal.wrapper += (terminal.python, LIKE_DOCKER, "--no-landlock")
        play_steps(terminal, [try_tests, try_demo, try_newer_syntax])


def try_clone(python, user=None, like_docker=False):
    """One row of the table. The tests come last, because they install more."""
    with tempfile.TemporaryDirectory(prefix="dslab-") as home:
        terminal = Terminal(Path(home, "course"), python, os.environ | {"HOME": home})
        subprocess.run(["git", "clone", "--quiet", "--no-hardlinks", ROOT, terminal.folder], check=True)
        if user:
            hand_to(user, terminal, home)
        if like_docker:
            terminal.wrapper = (python, LIKE_DOCKER)
        return [step(terminal) for step in (try_lab, try_nbval, try_grade, try_program, try_tests)]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--container", action="store_true")
    parser.add_argument("--clones", metavar="USER")
    parser.add_argument("--python", metavar="PATH", type=lambda name: shutil.which(name) or parser.error(f"no {name}"))
    options = parser.parse_args()
    if options.container:
        play_container()
        return
    rows = {}
    if options.clones:
        rows["the default python3, as root"] = {"python": "python3"}
        rows["the system's, as an ordinary user"] = {"python": "/usr/bin/python3", "user": options.clones}
        rows["under Docker's refusals"] = {"python": "python3", "like_docker": True}
    if options.python:
        rows[options.python] = {"python": options.python}
    if not rows:
        play_day()
        play_week()
        return
    print("| Python | lab | nbval | graded notebook | graded program | test |\n|---|---|---|---|---|---|")
    for title, setting in rows.items():
        print(f"| {title} | {' | '.join(try_clone(**setting))} |", flush=True)


if __name__ == "__main__":
    main()
