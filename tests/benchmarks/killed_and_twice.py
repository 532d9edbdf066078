"""Kills every command that writes at a real write and runs it again; then runs it twice at once. For Linux.

    python -m tests.benchmarks.killed_and_twice [NAME ...]      # default: all, in about ten minutes

Each is compared with an undisturbed run of the same command: the same files with the same bytes, the user's own files
among them. A command is killed with SIGKILL just before one of its steps, which are opening a file for writing and
putting one in place.
"""

import hashlib
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).parents[2]
# Counts the steps below the current folder in STEPS, and dies before step number KILL.
WATCHED = """
import os, runpy, signal, sys
home, me, steps = os.getcwd() + os.sep, os.getpid(), 0
log, last = os.open(os.environ.pop("STEPS"), os.O_WRONLY | os.O_CREAT | os.O_TRUNC), int(os.environ.pop("KILL"))
def watch(event, about):
    global steps
    writes = event == "open" and not isinstance(about[0], int) and about[2] & (os.O_WRONLY | os.O_RDWR)
    if (writes or event == "os.rename") and os.getpid() == me:
        if os.path.abspath(os.fsdecode(about[0 if writes else 1])).startswith(home):
            os.write(log, b".")
            if (steps := steps + 1) == last:
                os.kill(me, signal.SIGKILL)
if sys.argv[1] == "explore":  # the course's own protocols have no counterexample
    from dslab.protocols import two_phase_commit as commit
    import dslab.protocols.two_phase_commit.variants
    commit.cluster = lambda nodes=3, right=commit.cluster: right(nodes, manager=commit.variants.MajorityCommits)
    commit.cluster.__module__ = commit.__name__
sys.addaudithook(watch)
runpy.run_module("dslab", run_name="__main__", alter_sys=True)
"""
HISTORY = """{:process 0 :type :invoke :f :write :value 1}
{:process 0 :type :ok :f :write :value 1}
{:process 1 :type :invoke :f :read :value nil}
{:process 1 :type :ok :f :read :value 2}
"""
EXAM = "exam midterm --students class.csv --seed a-long-enough-seed --out E"
GRADE = "grade E/notebooks --assignment E --out R"
BUILD = "build 00-start-here 01-introduction --instructor I"
# The commands that come before, and the command. "cp" copies a file or a folder; "add" gives each notebook a cell.
CASES = {
    "exam": ([], EXAM),
    "exam practice": ([], "exam practice retries --seed 1 --out practice.html"),
    "grade exams": ([EXAM], GRADE),
    "gradebook": ([EXAM, GRADE], "gradebook R class.csv --column Midterm --out filled.csv"),
    "grade": ([BUILD, "cp I/00-start-here.ipynb H/ada.ipynb", "cp I/00-start-here.ipynb H/bo.ipynb"],
              "grade H --assignment I/00-start-here.ipynb --out R --workers 1"),
    "project --new": ([], "project mine --new tickets"),
    "project": (["project mine --new tickets"], "project mine"),
    "project --teams": (["project T/a --new tickets", "project T/b --new tickets"],
                        "project T --teams --seed s --out T/reports"),
    "build --instructor": ([], BUILD),
    "release": ([BUILD], "release I/01-introduction.ipynb --out given"),
    "release --course": ([], "release --course course"),
    "update": (["release --course new --notebooks-only", "cp new old", "add old mine", "add new correction"],
               "update new --into old"),
    "check --picture": ([], "check register history.edn --picture history.svg"),
    "run --json": ([], "run raft --until 1000 --json trace.json"),
    "explore --counterexample": ([], "explore two_phase_commit --counterexample found.json"),
    "experiment --out": ([], "experiment raft-elections --trials 5 --out elections.png"),
}


def start(home, command, kill=0):
    environment = os.environ | {"PYTHONPATH": str(ROOT), "STEPS": f"{home}.steps", "KILL": str(kill)}
    return subprocess.Popen([sys.executable, "-c", WATCHED, *command.split()], cwd=home, env=environment, text=True,
                            stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)


def end(process):
    """Its status, and what it has complained of."""
    said = process.communicate(timeout=600)[1]
    assert "Traceback" not in said, said
    return process.returncode, said


def prepare(home, before):
    home.mkdir()
    (home / "class.csv").write_text("login,Midterm\nada,\nbo,\n")
    (home / "history.edn").write_text(HISTORY)
    for command in before:
        verb, *places = command.split()
        if verb == "cp":
            (home / places[1]).parent.mkdir(exist_ok=True)
            (shutil.copytree if (home / places[0]).is_dir() else shutil.copy)(home / places[0], home / places[1])
        elif verb == "add":
            for path in (home / places[0]).rglob("*.ipynb"):
                notebook = json.loads(path.read_text("utf-8"))
                notebook["cells"].append({"cell_type": "raw", "id": places[1], "metadata": {}, "source": places[1]})
                path.write_text(json.dumps(notebook), "utf-8")
        else:
            status, said = end(start(home, command))
            assert status == 0, said


def contents(home):
    """A digest of each file but hidden ones and backups. Those that hold wall times count only by being there."""
    found = {}
    for path in sorted(home.rglob("*")):
        parts = path.relative_to(home).parts
        if path.is_file() and not any(part[0] == "." or part in ("__pycache__", "before-update") for part in parts):
            data = b"" if path.name == "summary.html" or "junit" in parts else path.read_bytes()
            if "finished" in parts and path.suffix == ".json":
                data = json.dumps(json.loads(data)["result"]["json"]).encode()
            found["/".join(parts)] = hashlib.sha256(data).hexdigest()
    return found


def tried(work, before, command):
    """Says how it went. Raises AssertionError if something was lost, or differs from an undisturbed run."""
    def fresh():
        shutil.rmtree(work / "run", ignore_errors=True)
        return shutil.copytree(work / "before", work / "run")

    def same():
        found = contents(work / "run")
        assert found == right, sorted({name for name, _ in found.items() ^ right.items()})[:5]

    prepare(work / "before", before)
    status, said = end(start(fresh(), command))
    right, steps = contents(work / "run"), (work / "run.steps").stat().st_size
    assert status in (0, 1) and steps and right != contents(work / "before"), said
    for step in (kills := sorted({steps // 2 + 1, steps})):
        assert end(start(home := fresh(), command, step))[0] == -signal.SIGKILL
        assert (again := end(start(home, command)))[0] == status, again
        same()
    home = fresh()
    both = sorted(map(end, [start(home, command), start(home, command)]))
    assert both[0][0] == status and (both[1][0] == status or "another" in both[1][1].lower()), both
    same()
    second = "both ended well" if both[1][0] == status else "one refused"
    return f"killed before step {' and '.join(map(str, kills))} of {steps}, and went on; twice at once, {second}"


if __name__ == "__main__":
    failed = False
    for name in sys.argv[1:] or CASES:
        with tempfile.TemporaryDirectory() as folder:
            try:
                print(f"{name}: {tried(Path(folder), *CASES[name])}", flush=True)
            except AssertionError as error:
                print(f"{name}: FAILED {error}", flush=True)
                failed = True
    sys.exit(failed)
