"""Measures whether the line that a failed check marks is the faulty one.

    python tests/benchmarks/pointing.py [--seed 1] [--each 3]     seeded one-line mutants of the model answers
    python tests/benchmarks/pointing.py --functions               only plain functions whose check can be repeated
    python tests/benchmarks/pointing.py --mistakes FILE           hand-made mistakes, such as tests/inputs/mistakes.py

It runs the notebook's own cells in IPython, on Linux or macOS, and reads only what IPython prints.
It counts the failures that mark the faulty line, an innocent line, or no line. A line that raised an exception is
found without an experiment, so those failures have a row of their own.
It also lists the exercises with the slowest failing checks, apart from endless loops.
"""

import argparse
import ast
import contextlib
import io
import json
import os
import random
import re
import resource
import runpy
import signal
import sys
import tempfile
import warnings
from collections import Counter
from functools import partial
from pathlib import Path
from statistics import median

from IPython.core.interactiveshell import InteractiveShell
from traitlets.config import Config

ROOT = Path(__file__).resolve().parents[2]
# This folder must leave the path, because its click.py would hide the package that Flask imports.
sys.path[:] = [str(ROOT), *(folder for folder in sys.path if Path(folder) != Path(__file__).resolve().parent)]

from tests.builds import mutation  # noqa: E402

SOURCE = ROOT / "notebooks/source"
LESSONS = sorted(SOURCE.glob("0[1-5]*/*/lesson.py"))
BUILDS = [SOURCE / f"workshops/{name}.py" for name in ("build_raft", "quorum_store", "whole_quorum", "whole_raft")]
WORKSHOPS = sorted(SOURCE.glob("workshops/*.py"))
NOTEBOOKS = [SOURCE / "00_start_here.py", *sorted(SOURCE.glob("0*/*/lesson.py")), *WORKSHOPS]
# These judges use threads, sockets or new keys, so no experiment repeats them.
UNREPEATABLE = re.compile(r"judge_(threads|photos|client|tls_settings)\(|forgery\.judge\(")
KINDS = FUNCTION, RULE, NODE, STEP, BUILD = (
    "plain function",
    "rule in a protocol",
    "node class",
    "step of a build",
    "whole build",
)
HEADING = "# ---- exercise: {} (write your answer in this cell) ----\n"
MARKED = re.compile(r"(?m)^> *(\d+) \| .*?(    \(in .*\))?$")
RAISES = re.compile(r"Your code stopped|This loop never ends")
ENDLESS = re.compile(r"This loop never ends|(did|does) not return")
# No small change can bring back a whole statement or condition.
REMOVES = re.compile(r"-> (pass|True|False)$")
SLOWEST_SHOWN = 10
VERDICT_SECONDS, EXERCISE_SECONDS = 30, 200


def cells(path):
    """Yields the code cells of a notebook's source."""
    for part in re.split(r"(?m)^(?=# %%)", path.read_text("utf-8"))[1:]:
        head, _, text = part.partition("\n")
        name, tags = re.search(r'name="([^"]+)"', head), re.search(r"tags=(\[[^\]]*\])", head)
        if "[markdown]" not in head:
            yield {
                "name": name[1] if name else "",
                "tags": json.loads(tags[1]) if tags else [],
                "head": head,
                "source": text.strip("\n"),
            }


def model_answer(cell):
    """Returns the model answer, and the numbers that the student's own lines have below the cell's heading."""
    lines, own, inside = [], set(), False
    for line in cell["source"].split("\n"):
        if line.strip().startswith("### "):
            inside = "BEGIN SOLUTION" in line or (inside and "END SOLUTION" not in line)
        else:
            lines.append(line)
            if inside:
                own.add(len(lines) + 1)
    return "\n".join(lines), own


def kind_of(path, name, code, first_check):
    if name.startswith("whole-"):
        return BUILD
    if path in BUILDS and "class " in code:
        return STEP
    if re.search("(?m)^class ", code):
        return NODE
    return RULE if re.search(r"verify\(|judge_(timeouts|retries|decisions)", first_check) else FUNCTION


def exercises(paths):
    """Yields each exercise that asks for code, with its visible checks and the cells before it."""
    for path in paths:
        notebook = list(cells(path))
        for place, cell in enumerate(notebook):
            name, (code, own) = cell["name"].removesuffix("-exercise"), model_answer(cell)
            if "exercise" in cell["tags"] and "def " in code:
                checks = [
                    other["source"]
                    for other in notebook
                    if other["name"].startswith(f"{name}-") and "check" in other["tags"]
                ]
                before = [model_answer(other)[0] for other in notebook[:place] if other["tags"] in ([], ["exercise"])]
                yield {
                    "name": name,
                    "code": code,
                    "own": own,
                    "checks": checks,
                    "before": before,
                    "kind": kind_of(path, name, code, checks[0]),
                    "service": "service=" in cell["head"],
                }


def nodes_in_functions(text):
    return [node for top in ast.walk(ast.parse(text)) if isinstance(top, ast.FunctionDef) for node in ast.walk(top)]


def mutants(exercise, seed):
    """Returns the one-line mutants of the student's part of a model answer, in a seeded order."""
    text = HEADING.format(exercise["name"]) + exercise["code"] + "\n"
    nodes = nodes_in_functions(text)
    changes = [(node, new) for node in nodes for new in mutation.replacements(node)]
    changes += [change for node in nodes for change in mutation.further_changes(node)]
    found = {}
    for node, new in changes:
        if node.lineno in exercise["own"] and not mutation.is_noise(node, new):
            mutant = mutation.replaced(text, node, new)
            found[mutant.text] = {
                "text": mutant.text,
                "line": node.lineno,
                "change": mutant.change,
                "deleted": new == "pass",
            }
    return random.Random(f"{seed} {exercise['name']}").sample(list(found.values()), len(found))


def hand_made(exercise, file):
    """Yields the answers with the mistakes that a file lists for this exercise."""
    data = runpy.run_path(file)
    for number, name, _, *edit, truth in data["MISTAKES"]:
        if name == exercise["name"]:
            code = exercise["code"]
            for old, new in filter(None, [edit, data["ALSO"].get(number)]):
                code = new if old is None else code.replace(old, new)
            text = HEADING.format(name) + code
            marked = next((place for place, line in enumerate(text.split("\n"), 1) if "  # <-" in line), 0)
            yield {
                "text": text.replace("  # <-", ""),
                "line": marked,
                "change": f"no. {number}: {truth}",
                "deleted": False,
            }


def forked(work, seconds):
    """Returns what `work` returns in a child process, or None if that needs more CPU time."""
    source, sink = os.pipe()
    if not (child := os.fork()):
        try:
            resource.setrlimit(resource.RLIMIT_CPU, (seconds, seconds))
            signal.alarm(10 * seconds)
            with os.fdopen(sink, "w") as pipe:
                json.dump(work(), pipe)
        finally:
            os._exit(0)
    os.close(sink)
    with os.fdopen(source) as pipe:
        text = pipe.read()
    os.waitpid(child, 0)
    return json.loads(text) if text else None


def run_cell(shell, code):
    said = io.StringIO()
    with contextlib.redirect_stdout(said), contextlib.redirect_stderr(said):
        passed = shell.run_cell(code, store_history=True).success
    return passed, re.sub(r"\x1b\[[0-9;]*m", "", said.getvalue())


def verdict(shell, exercise, answer):
    """Runs an answer's visible checks up to the first that fails."""
    if not run_cell(shell, answer["text"])[0]:
        return {"outcome": "the answer's cell fails"}
    for check in exercise["checks"]:
        start = sum(os.times()[:4])
        passed, said = run_cell(shell, check)
        if not passed:
            return {"outcome": "fails", "said": said, "cpu": sum(os.times()[:4]) - start}
    return {"outcome": "passes"}


def try_answers(shell, exercise, answers, wanted):
    """Returns a row for each answer, until as many as are wanted have failed."""
    os.chdir(tempfile.mkdtemp())
    for cell in exercise["before"]:
        # An answer may need earlier definitions, but none of the labs and experiments, which take long.
        imports = re.findall(r"(?m)^(?:import|from) [^(\n]*(?:\([^)]*\))?", cell)
        run_cell(shell, cell if re.search(r"(?m)^(class |def |[A-Z]\w* = )", cell) else "\n".join(imports))
    rows = []
    for answer in answers:
        if sum(row["outcome"] == "fails" for row in rows) < wanted:
            result = forked(partial(verdict, shell, exercise, answer), VERDICT_SECONDS) or {"outcome": "undecided"}
            rows.append({"exercise": exercise["name"], "kind": exercise["kind"], **answer, **result})
    return rows


def outcome_of(row):
    """Returns which line a message marks."""
    if not (marked := MARKED.search(row["said"])):
        return "none"
    is_in_answer = not marked[2]
    return "faulty" if is_in_answer and int(marked[1]) == row["line"] else "innocent"


def is_long_function(row):
    """Tells whether the answer is a plain function with at least three statements."""
    statements = [node for node in nodes_in_functions(row["text"]) if isinstance(node, ast.stmt)]
    own = [node for node in statements if not isinstance(node, ast.FunctionDef) and not is_docstring(node)]
    return row["kind"] in (FUNCTION, RULE) and len({node.lineno for node in own}) >= 3


def is_eligible(exercise):
    """Tells whether the answer is a plain function whose check is deterministic and can be repeated."""
    is_repeatable = not exercise["service"] and not UNREPEATABLE.search("".join(exercise["checks"]))
    return exercise["kind"] in (FUNCTION, RULE) and is_repeatable


def is_docstring(node):
    return isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)


def summarise(rows):
    failing = [row for row in rows if row["outcome"] == "fails" and row["line"]]
    raising = [row for row in failing if RAISES.search(row["said"])]
    others = [row for row in failing if row not in raising]
    groups = {kind: [row for row in others if row["kind"] == kind] for kind in KINDS}
    long = list(filter(is_long_function, others))
    changed = [row for row in long if not REMOVES.search(row["change"])]
    groups |= {"ALL": others, " functions, 3+ lines": long, "  without deletions": changed, "exceptions": raising}
    print(f"{'':21}   n  faulty  innocent  no line  CPU s: median, most")
    for name, group in groups.items():
        if group:
            counts, cpu = Counter(map(outcome_of, group)), [row["cpu"] for row in group]
            shares = "     ".join(f"{counts[outcome] / len(group):5.0%}" for outcome in ("faulty", "innocent", "none"))
            print(f"{name:21}{len(group):4}   {shares}  {median(cpu):12.1f} {max(cpu):5.1f}")
    for row in (row for row in others if outcome_of(row) == "innocent"):
        print(f"innocent: {row['exercise']}, line {MARKED.search(row['said'])[1]} for {row['line']}, {row['change']}")
    print("not counted:", dict(Counter(row["outcome"] for row in rows if row not in failing)))
    print_slowest(failing)


def print_slowest(failing):
    ending = [row for row in failing if not ENDLESS.search(row["said"])]
    slowest = {row["exercise"]: row["cpu"] for row in sorted(ending, key=lambda row: row["cpu"])}
    names = sorted(slowest, key=slowest.get, reverse=True)[:SLOWEST_SHOWN]
    print(f"slowest of {len(slowest)} exercises:", ", ".join(f"{name} {slowest[name]:.1f} s" for name in names))


def measure(shell, exercise, options):
    """Returns the rows of one exercise."""
    if options.mistakes:
        answers = list(hand_made(exercise, options.mistakes))
        wanted = len(answers)
    else:
        wanted = options.each * (2 if exercise["kind"] == BUILD else 1)
        answers = [] if exercise["service"] else mutants(exercise, options.seed)[: 3 * wanted]
    return forked(partial(try_answers, shell, exercise, answers, wanted), EXERCISE_SECONDS) if answers else []


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--each", type=int, default=3, help="failing mutants per exercise, doubled for a whole build")
    parser.add_argument("--mistakes", metavar="FILE")
    parser.add_argument("--only", nargs="+", metavar="EXERCISE")
    parser.add_argument("--functions", action="store_true", help="only plain functions whose check can be repeated")
    parser.add_argument("--show", action="store_true", help="print each message")
    parser.add_argument("--json", metavar="FILE", type=Path, help="keep the rows")
    parser.add_argument("--read", nargs="+", metavar="FILE", type=Path, help="sum up kept rows again")
    options = parser.parse_args()
    if options.read:
        summarise([row for file in options.read for row in json.loads(file.read_text("utf-8"))])
        return
    warnings.simplefilter("ignore", SyntaxWarning)
    sys.path.append(str(ROOT / "notebooks/workshops"))  # some workshops import their questions from there
    shell = InteractiveShell.instance(config=Config(HistoryManager={"enabled": False}))
    run_cell(shell, "import dslab; dslab.verify")
    rows = []
    with tempfile.TemporaryDirectory() as tempfile.tempdir:
        for exercise in exercises(NOTEBOOKS):
            if options.functions and not is_eligible(exercise):
                continue
            if not options.only or exercise["name"] in options.only:
                rows += measure(shell, exercise, options)
                if options.json:
                    options.json.write_text(json.dumps(rows), "utf-8")
    for row in rows if options.show else ():
        print(f"===== {row['exercise']}, line {row['line']}, {row['change']}: {row['outcome']}\n{row.get('said', '')}")
    summarise(rows)
    print(f"{sum(os.times()[:4]):.0f} CPU seconds in all")


if __name__ == "__main__":
    main()
