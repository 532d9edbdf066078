"""Measures how long a student waits for each visible check and each problem, in CPU seconds.

    python -m tests.benchmarks.verdicts [--only NAME ...] [--mutants 1] [--long]

An exercise gets its model answer, its first mutants and, if its answer is a node, a flood: the model answer, which also
forwards every message twice. The figure is that of its slowest check, with the hint and the lab under it, but without
drawing. A problem gets its model answers, and each listed mistake. `--long` adds the whole builds and the exercises
with real servers. One answer runs at a time, in a fork with limited time and memory, so this needs Linux.
"""

import argparse
import contextlib
import json
import os
import re
import resource
import sys
import tempfile
from functools import partial
from types import SimpleNamespace

from IPython.core.interactiveshell import InteractiveShell
from traitlets.config import Config

from dslab.problems import Problem
from dslab.problems.keys import run_key
from dslab.problems.problem import read_mistakes
from tests.benchmarks.pointing import HEADING, SOURCE, cells, forked, model_answer, run_cell

GOAL_SECONDS, MOST_SECONDS, MOST_BYTES = 3, 40, 3 << 30
GIVEN_UP = {"seconds": MOST_SECONDS, "said": "no verdict within the limits on time and memory"}
FLOOD = """
def flooding(handler):
    def flood(self, sender, m):
        handler(self, sender, m)
        for target in 2 * list(self.peers or [self.id]):
            self.send(target, m)
    return flood

for name in dir({node}):
    if name.startswith("on_") and list(inspect.signature(getattr({node}, name)).parameters)[1:2] == ["sender"]:
        setattr({node}, name, flooding(getattr({node}, name)))
"""


def cpu_seconds():
    return sum(os.times()[:4])


def read_notebook(path):
    """Returns the code cells of a source. `cells` takes the line `# %%program` for the start of another cell."""
    notebook = []
    for cell in cells(path):
        if cell["head"].startswith("# %%program"):
            notebook[-1]["source"] = f"{cell['head'].removeprefix('# ')}\n{cell['source']}"
        else:
            notebook.append(cell)
    return notebook


def as_cell(name, code):
    """Adds the heading by which a hint finds the answer. A cell magic must stay in the first line."""
    return code if code.startswith("%%") else HEADING.format(name) + code


def slowest_check(shell, answer, checks):
    """Runs an answer and then all its checks, as "Run All" would if it went on after a failure."""
    for code in answer:
        run_cell(shell, code)
    rows = []
    for check in checks:
        start = cpu_seconds()
        passed, said = run_cell(shell, check["source"])
        seconds = round(cpu_seconds() - start, 2)
        megabytes = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // 1024
        rows.append({"seconds": seconds, "MB": megabytes, "check": check["name"], "passed": passed, "said": said[:300]})
    return max(rows, key=lambda row: row["seconds"])


def answers_to(shell, exercise, notebook, most_mutants):
    """Yields the kind and the cells of each answer to an exercise whose model answer has run."""
    name, code = exercise["name"].removesuffix("-exercise"), model_answer(exercise)[0]
    yield "right", []
    for mutant in [cell for cell in notebook if cell["name"].startswith(f"{name}-mutant")][:most_mutants]:
        yield "wrong", [as_cell(name, mutant["source"])]
    nodes = [node for node in re.findall(r"(?m)^class (\w+)", code) if hasattr(shell.user_ns.get(node), "set_timer")]
    if nodes:
        yield "flood", ["import inspect", *(FLOOD.format(node=node) for node in nodes)]


def is_wanted(name, options):
    return not options.only or name in options.only


def exercise_rows(shell, notebook, options):
    rows = []
    for cell in notebook:
        name, is_exercise = cell["name"].removesuffix("-exercise"), "exercise" in cell["tags"]
        if is_exercise or not cell["tags"] and re.search(r"(?m)^(class|def|import|from) ", cell["source"]):
            run_cell(shell, as_cell(name, model_answer(cell)[0]) if is_exercise else cell["source"])
        is_long = name.startswith("whole-") or "service=" in cell["head"]
        if is_exercise and is_wanted(name, options) and (options.long or not is_long):
            checks = [other for other in notebook if other["name"].startswith(f"{name}-") and "check" in other["tags"]]
            for kind, answer in answers_to(shell, cell, notebook, options.mutants):
                row = forked(partial(slowest_check, shell, answer, checks), MOST_SECONDS) or GIVEN_UP
                rows.append({"name": name, "kind": f"exercise, {kind}", **row})
                print(json.dumps(rows[-1]), file=sys.stderr, flush=True)
    return rows


def problem_rows(cell):
    problem, rows = run_key(cell["source"]), []
    if isinstance(problem, Problem):  # the other kind only looks up the line that was picked
        right = {name: blank.model() for name, blank in problem.blanks.items()}
        mistakes = [(name, answer) for name in right for answer, _ in read_mistakes(problem.blanks[name].mistakes)]
        for kind, answers in [("right", right), *(("wrong", right | {name: answer}) for name, answer in mistakes)]:
            start = cpu_seconds()
            problem.results(answers)
            rows.append({"name": cell["name"], "kind": f"problem, {kind}", "seconds": round(cpu_seconds() - start, 2)})
    return rows


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", nargs="+", metavar="NAME", help="ids of exercises, or names of key cells")
    parser.add_argument("--mutants", type=int, default=1, help="wrong answers for each exercise")
    parser.add_argument("--long", action="store_true")
    options = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_DATA, (MOST_BYTES, MOST_BYTES))
    shell = InteractiveShell.instance(config=Config(HistoryManager={"enabled": False}))
    shell.kernel = SimpleNamespace()  # only then does a failed check make its lab
    run_cell(shell, "import dslab; dslab.verify, dslab.Lab")
    sys.path.extend([str(SOURCE.parent), str(SOURCE.parent / "workshops")])  # for the lessons' own modules
    rows = []
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        for notebook in map(read_notebook, sorted(SOURCE.rglob("*.py"))):
            exercises = [cell["name"].removesuffix("-exercise") for cell in notebook if "exercise" in cell["tags"]]
            if any(is_wanted(name, options) for name in exercises):
                rows += forked(partial(exercise_rows, shell, notebook, options), 10 * MOST_SECONDS)
            for key in (cell for cell in notebook if "key" in cell["tags"] and is_wanted(cell["name"], options)):
                rows += forked(partial(problem_rows, key), MOST_SECONDS)
    rows.sort(key=lambda row: row["seconds"])
    late = [row for row in rows if row["seconds"] > GOAL_SECONDS]
    print(json.dumps({"answers": len(rows), "slowest": {row["kind"]: row for row in rows}, "late": late}, indent=1))


if __name__ == "__main__":
    main()
