"""Compares the course's code in the tab Code with the model answers, for each lab and each failed check's lab.

    python -m tests.debug.leaks [NOTEBOOK ...]      # such as 02-consensus; all take some minutes

It finds copies, also with other variable names. The same idea in another form is found only by reading.
"""

import ast
import keyword
import linecache
import re
import sys
from functools import cache
from pathlib import Path
from unittest.mock import patch

from dslab import CheckFailed, Lab
from dslab.debug.visibility import _functions, shown_lines
from tests.faults import labs
from tests.sections import shipped_sources

SHINGLE, FEWEST_SHINGLES, ALIKE = 4, 6, 0.5     # tokens; of a function worth comparing; the share that makes a copy
SOLUTION = re.compile(r"### BEGIN SOLUTION.*?### END SOLUTION", re.DOTALL)
NOT_SIMULATED = {"05-security", "06-lab-zookeeper", "07-lab-kafka", "tokens", "any-language", "serve-clients",
                 "balance-requests"}

# Functions of model answers that only set a timer, make an empty state or test one field, as much other code does.
COMMONPLACE = {("bound-the-clock", "on_ask_timeout"), ("commit-or-abort", "on_wait_timeout"), ("or-set", "initial"),
               ("commit-wait", "on_decided"), ("history-shortcut", "need_not_go_back"),
               ("failover-server", "on_heartbeat")}
HARMLESS = {
    ("pass-it-on", "broadcast.protocol:Server.announce"),               # the lesson prints it
    ("siblings", "dynamo.protocol:joined"),                             # a loop over a vector, which compares none
    ("take-a-snapshot", "chandy_lamport.protocol:Bank.on_snapshot_timeout"),        # the given start of a snapshot
    ("remember-deletes", "anti_entropy.delete_steps:Replica.run"),      # the given write; it calls the answer's delete
}


def in_notebook(name):
    """Makes this process look like a kernel that has run a notebook's first cell."""
    return patch.object(sys.modules["__main__"], "_ih", [f'progress("{name}")'], create=True)


@cache
def shingles(code):
    """Returns each run of a few tokens. Variables lose their names, but attributes and called functions keep them."""
    tokens = re.findall(r"\.?\w+\(?|[^\s\w]", re.sub(r"#.*", "", code))
    tokens = ["_" if token.isidentifier() and not keyword.iskeyword(token) else token for token in tokens]
    return {tuple(tokens[start:start + SHINGLE]) for start in range(len(tokens) - SHINGLE + 1)}


@cache
def model_functions(text):
    """Returns the lines of each function that the student has to write."""
    if re.search(r"^[%!]", text, re.MULTILINE):
        return {}
    lines = text.split("\n")
    secret = {row for found in SOLUTION.finditer(text)
              for row in range(text.count("\n", 0, found.start()), text.count("\n", 0, found.end()))}
    return {node.name: "\n".join(lines[row] for row in range(node.lineno, node.end_lineno) if row in secret)
            for node in ast.walk(ast.parse(text)) if isinstance(node, ast.FunctionDef)}


def copies(shown, exercises, alike=ALIKE):
    """Returns (exercise, its function, shown function) for each shown function that has most of a model answer's."""
    return {(cell.exercise, name, function) for cell in exercises for name, code in model_functions(cell.text).items()
            if len(model := shingles(code)) >= FEWEST_SHINGLES and (cell.exercise, name) not in COMMONPLACE
            for function, text in shown.items() if len(model & shingles(text)) >= alike * len(model)
            and (cell.exercise, function) not in HARMLESS}


def shown_in(lab):
    """Returns the text that the tab sends for each of the course's functions that ran, by "module:function"."""
    if not lab.spec["debugger"]:
        return {}
    shown = {}
    for block in lab._debugger(None).answer("source")["blocks"]:
        if (file := Path(block["file"])).is_relative_to(labs.PACKAGE) and block.get("lines"):
            shown |= _named(file, {line["line"]: line["text"] for line in block["lines"]})
    return shown


def showable_in(package):
    """Returns the same for all that any run of a protocol could show."""
    shown = {}
    for file in (labs.PACKAGE / "protocols").glob(f"{package}/*.py"):
        shown |= _named(file, dict(enumerate(shown_lines(str(file), file.read_text("utf-8").splitlines()), 1)))
    return shown


def _named(file, lines):
    texts = {f"{file.parent.name}.{file.stem}:{name}": "\n".join(lines.get(row, "") for row in rows)
             for name, rows in _rows_of_functions(file)}
    return {name: text for name, text in texts.items() if text.strip()}


@cache
def _rows_of_functions(file):
    return [(name, range(node.lineno, node.end_lineno + 1)) for name, node in _functions(ast.parse(file.read_bytes()))]


def failed_check_labs(source, exercise):
    """Returns the lab of the first check that an exercise's first wrong answer fails, if that check has one."""
    if {source.name, exercise.exercise} & NOT_SIMULATED:
        return []
    before = [cell for cell in source.cells[:source.cells.index(exercise) + 1]
              if cell.kind == "code" and not {"mutant", "hidden", "check"} & set(cell.tags)]
    earlier = _statements([*before, *source.tagged("mutant", exercise.exercise)[:1]])
    checks = labs._with_needs(_statements(source.tagged("check", exercise.exercise)), earlier)
    try:
        labs.open_labs(labs.Cell(exercise.name, checks))
    except CheckFailed as failed:
        if failed.system and (case := failed.case):
            return [Lab(failed.system, seed=case.seed, schedule=case.schedule, until=case.until)]
    return []


def _statements(cells):
    found = []
    for cell in cells:
        if not re.search(r"^[%!]", cell.text, re.MULTILINE):
            file = f"<{cell.name}>"
            linecache.cache[file] = len(cell.text), None, cell.text.splitlines(True), file
            found += [labs._statement(file, statement) for statement in ast.parse(cell.text).body]
    return found


def labs_of(source, part):
    names = {f"{source.path.stem}/{cell.name}" for cell in part}
    for cell in labs.cells():
        if cell.name in names:
            yield from (opened.lab for opened in labs.open_labs(cell))
    for cell in part:
        if cell.is_code("exercise"):
            yield from failed_check_labs(source, cell)


def audit(source):
    """Returns the number of a notebook's labs, and the copies that they show of its exercises from their part on."""
    count, found = 0, set()
    with in_notebook(source.name):
        for number, part in enumerate(source.parts):
            to_come = [cell for later in source.parts[number:] for cell in later if cell.is_code("exercise")]
            for lab in labs_of(source, part):
                count += 1
                found |= copies(shown_in(lab), to_come)
    return count, found


if __name__ == "__main__":
    leaks = []
    for source in shipped_sources():
        if source.exercises and source.name in (sys.argv[1:] or [source.name]):
            count, found = audit(source)
            print(f"{source.name}: {count} labs", *sorted(found), sep="\n  ", flush=True)
            leaks += found
    sys.exit(bool(leaks))
