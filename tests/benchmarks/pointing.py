"""Measures whether the message of a failed check points at the faulty line.

    python tests/benchmarks/pointing.py [--seed 1] [--each 3]     seeded one-line mutants of the model answers
    python tests/benchmarks/pointing.py --mistakes FILE           hand-made mistakes, such as tests/inputs/mistakes.py

It runs the notebook's own cells in IPython, on Linux or macOS, and reads only what IPython prints.
A line is named by "line 7", "lines 7, 8 and 9", or a quotation such as "  7 | code", and "near" means within one line.
Quotations are in the order of the source, so the one that is marked with ">" counts as the first line named.
Chance draws from the statements in the answer's functions, and always names a line.
"words" is the median number of words before the first near line, among the messages that have one ("any").
"""

import argparse
import ast
import contextlib
import io
import json
import math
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
from statistics import mean, median

from IPython.core.interactiveshell import InteractiveShell
from traitlets.config import Config

ROOT = Path(__file__).resolve().parents[2]
# This folder must leave the path, because its click.py would hide the package that Flask imports.
sys.path[:] = [str(ROOT), *(folder for folder in sys.path if Path(folder) != Path(__file__).resolve().parent)]

from tests.builds import mutation  # noqa: E402

SOURCE = ROOT / "notebooks/source"
LESSONS = sorted(SOURCE.glob("0[1-5]*/*/lesson.py"))
BUILDS = [SOURCE / f"workshops/{name}.py" for name in ("build_raft", "quorum_store", "whole_quorum", "whole_raft")]
KINDS = FUNCTION, RULE, NODE, STEP, BUILD = (
    "plain function",
    "rule in a protocol",
    "node class",
    "step of a build",
    "whole build",
)
HEADING = "# ---- exercise: {} (write your answer in this cell) ----\n"
NAMED = re.compile(r"(?:`?([\w.]+)`?, )?\b[Ll]ines?\s+(\d+(?:(?:,\s+|\s+and\s+)\d+)*)|(?m:^[ >]*(\d+) [|│] ?(.*))")
RAISES = re.compile(r"(stops\s+with|raises)\s+\w+Error")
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
    if path.parent.name == "workshops" and "class " in code:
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
        if exercise["kind"] not in (STEP, BUILD) or re.search(r"(?m)^(class|def|import|from) ", cell):
            run_cell(shell, cell)
    rows = []
    for answer in answers:
        if sum(row["outcome"] == "fails" for row in rows) < wanted:
            result = forked(partial(verdict, shell, exercise, answer), VERDICT_SECONDS) or {"outcome": "undecided"}
            rows.append({"exercise": exercise["name"], "kind": exercise["kind"], **answer, **result})
    return rows


def named_lines(said, text):
    """Yields each named line after the number of words before it. A line of another cell is negative."""
    lines = text.split("\n")
    spans = [
        (node.name, range(node.lineno, node.end_lineno + 1))
        for node in ast.walk(ast.parse(text))
        if isinstance(node, ast.FunctionDef)
    ]
    for found in NAMED.finditer(said):
        function, listed, number, quoted = found.groups()
        for line in map(int, re.findall(r"\d+", listed or number)):
            is_here = 0 < line <= len(lines)
            if is_here and number:
                is_here = quoted.strip().startswith(lines[line - 1].strip()[:12])
            elif is_here and function and ("`" in found[0] or "_" in function):
                is_here = any(function.split(".")[-1] == name and line in span for name, span in spans)
            yield len(said[: found.start()].split()), line if is_here else -9 - line


def score(row):
    """Returns what one message achieves, and what chance would."""
    places = list(named_lines(row["said"], row["text"]))
    marked = named_lines("\n".join(re.findall(r"(?m)^> *\d+ \|.*", row["said"])), row["text"])
    lines, fault = list(dict.fromkeys(line for _, line in [*marked, *places])), row["line"]
    pool = {
        node.lineno
        for node in nodes_in_functions(row["text"])
        if isinstance(node, ast.stmt)
        and not isinstance(node, ast.FunctionDef)
        and not (isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant))
    }
    size, near = len(pool), sum(abs(line - fault) <= 1 for line in pool)
    words = next((words for words, line in places if abs(line - fault) <= 1), None)
    return {
        "first exact": lines[:1] == [fault],
        "first exact by chance": (fault in pool) / size,
        "first near": any(abs(line - fault) <= 1 for line in lines[:1]),
        "first near by chance": near / size,
        "three near": any(abs(line - fault) <= 1 for line in lines[:3]),
        "three near by chance": 1 - math.comb(size - near, min(3, size)) / math.comb(size, min(3, size)),
        "any": words is not None,
        "no line": not lines,
        "words": words,
        "lines": len(lines),
        "cpu": row["cpu"],
    }


def summarise(rows):
    failing = [row for row in rows if row["outcome"] == "fails" and row["line"]]
    groups = {kind: [row for row in failing if row["kind"] == kind] for kind in KINDS}
    groups |= {
        "ALL": failing,
        " a line deleted": [row for row in failing if row["deleted"]],
        " no exception": [row for row in failing if not RAISES.search(row["said"])],
    }
    print(
        f"{'(chance)':19}   n  first exact   first near   three near   any  no line  words  lines  CPU s: median, most"
    )
    for name, group in groups.items():
        if scores := list(map(score, group)):
            share = {key: f"{mean(each[key] for each in scores):4.0%}" for key in scores[0] if key != "words"}
            hits = [
                f"{share[key]} ({share[f'{key} by chance']})" for key in ("first exact", "first near", "three near")
            ]
            words = median([each["words"] for each in scores if each["any"]] or [math.nan])
            lines, cpu = median(each["lines"] for each in scores), [each["cpu"] for each in scores]
            print(
                f"{name:19}{len(group):4}  {'  '.join(hits)} {share['any']}     {share['no line']}  "
                f"{words:5.0f}  {lines:5.0f}  {median(cpu):6.1f} {max(cpu):5.1f}"
            )
    print("not counted:", dict(Counter(row["outcome"] for row in rows if row not in failing)))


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
    parser.add_argument("--show", action="store_true", help="print each message")
    parser.add_argument("--json", metavar="FILE", type=Path, help="keep the rows")
    parser.add_argument("--read", nargs="+", metavar="FILE", type=Path, help="sum up kept rows again")
    options = parser.parse_args()
    if options.read:
        summarise([row for file in options.read for row in json.loads(file.read_text("utf-8"))])
        return
    warnings.simplefilter("ignore", SyntaxWarning)
    shell = InteractiveShell.instance(config=Config(HistoryManager={"enabled": False}))
    run_cell(shell, "import dslab; dslab.verify")
    paths = [*LESSONS, *BUILDS, *([SOURCE / "workshops/your_store.py"] if options.mistakes else [])]
    rows = []
    with tempfile.TemporaryDirectory() as tempfile.tempdir:
        for exercise in exercises(paths):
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
