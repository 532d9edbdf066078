"""Compares which planted bugs the quick run finds at an earlier commit and at the last one.

    python -m tests.quick_bugs COMMIT [--mutants 60] [--seed 1] [--no-six]

It prints the share of the earlier run's finds that today's run still makes. The bugs are the six of planted_bugs.py,
and mutants of the lines where a loss is most likely: few tests run them, and one of those has left the quick run.
A mutant meets only the tests that ran its line at the earlier commit, so newer tests get no credit.
The first call for a commit records these lines, with Python 3.12 or newer.
"""

import argparse
import ast
import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from collections.abc import Iterator
from functools import cached_property
from pathlib import Path
from typing import NamedTuple

from dslab.commands.test import REPORTS
from tests.places import ROOT
from tests.planted_bugs import BUGS

# An older commit can lack a plugin that today's package registers.
OPTIONS = ["--disable-plugin-autoload", "-p", "pytest_timeout", "-q", "--tb=no"]
FAST = "not thorough and not slow"  # an earlier commit can have the first marker
MOST_SECONDS = 4  # that all tests of a mutated line take together
SWAPS = {ast.Eq: ast.NotEq, ast.NotEq: ast.Eq, ast.Lt: ast.LtE, ast.LtE: ast.Lt, ast.Gt: ast.GtE, ast.GtE: ast.Gt,
         ast.In: ast.NotIn, ast.NotIn: ast.In, ast.Is: ast.IsNot, ast.IsNot: ast.Is, ast.And: ast.Or, ast.Or: ast.And,
         ast.Add: ast.Sub, ast.Sub: ast.Add}


class Bug(NamedTuple):
    file: str
    right: str
    wrong: str
    line: int = 0


class Clone:
    """A checkout of one commit, with the names of its quick test functions."""

    def __init__(self, folder: Path, commit: str) -> None:
        subprocess.run(["git", "clone", "--quiet", ROOT, folder], check=True)
        subprocess.run(["git", "checkout", "--quiet", commit], cwd=folder, check=True)
        self.folder = folder
        self.markers = re.search(r'(?m)^QUICK = "(.*?)"', self.text("dslab/commands/test.py"))[1]
        self.finders: set[str] = set()

    @cached_property
    def quick(self) -> set[str]:
        return set(re.findall(r"(?m)^tests/\S+?::[\w:]+", self.pytest("--collect-only")))

    def pytest(self, *arguments: str) -> str:
        done = subprocess.run([sys.executable, "-m", "pytest", *OPTIONS, "-m", self.markers, *arguments], text=True,
                              cwd=self.folder, capture_output=True, env=os.environ | {"PYTHONPATH": str(self.folder)})
        breaks_an_import = "-x" in arguments and "\nERROR tests/" in done.stdout
        assert done.returncode in (0, 1) or breaks_an_import, done.stdout + done.stderr
        return done.stdout

    def text(self, file: str) -> str:
        path = self.folder / file
        return path.read_text("utf-8") if path.is_file() else ""

    def first_failure(self, bugs: list[Bug], tests: list[str]) -> str | None:
        """Plant the bugs, run the tests until one fails, and return its name."""
        if not tests:
            return None
        for bug in bugs:
            text = self.text(bug.file)
            assert text.count(bug.right) == 1, f"{bug.file} has changed: plant another bug"
            (self.folder / bug.file).write_text(text.replace(bug.right, bug.wrong), "utf-8")
        failed = re.findall(r"(?m)^(?:FAILED|ERROR) ([^\s\[]+)", self.pytest("-x", "--timeout=40", *tests))
        subprocess.run(["git", "checkout", "--quiet", "."], cwd=self.folder, check=True)
        self.finders.update(failed)
        return failed[0] if failed else None


def full_hash(commit: str) -> str:
    return subprocess.check_output(["git", "rev-parse", "--verify", commit], cwd=ROOT, text=True).strip()


def recorded_lines(clone: Clone, commit: str) -> dict[str, dict]:
    """Return what lines_by_test.py records of a commit's fast tests. It is kept for the next call."""
    kept = REPORTS / f"lines-{commit}.json"
    if not kept.is_file():
        shutil.copy(ROOT / "tests" / "lines_by_test.py", clone.folder)
        clone.pytest("-p", "lines_by_test", "-m", FAST)
        REPORTS.mkdir(exist_ok=True)
        shutil.copy(clone.folder / "lines.json", kept)
    return json.loads(kept.read_bytes())


def mutants(file: str, text: str, numbers: set[int]) -> Iterator[Bug]:
    """Swap one operator at a time in these lines."""
    lines = text.split("\n")
    for node in ast.walk(ast.parse(text)):
        match node:
            case ast.Compare(ops=[operator, *others]) if type(operator) in SWAPS:
                node.ops = [SWAPS[type(operator)](), *others]
            case ast.BoolOp(op=operator) | ast.BinOp(op=operator) if type(operator) in SWAPS:
                node.op = SWAPS[type(operator)]()
            case _:
                continue
        line = lines[node.lineno - 1]
        is_plain = line.isascii() and not re.search("f[\"']", line)  # or the columns may be wrong
        if node.lineno in numbers and node.lineno == node.end_lineno and is_plain and text.count(line) == 1:
            wrong = f"{line[:node.col_offset]}({ast.unparse(node)}){line[node.end_col_offset:]}"
            yield Bug(file, line, wrong, node.lineno)


class Comparison:
    """Two clones, and the tests of each line of the older one, with the fastest first."""

    def __init__(self, old: Clone, new: Clone, recorded: dict[str, dict]) -> None:
        self.old, self.new, self.left = old, new, old.quick - new.quick
        self.seconds = {test: recorded[test]["seconds"] for test in recorded}
        self.tests_of: dict[tuple[str, int], list[str]] = defaultdict(list)
        for test in sorted((test for test in recorded if test in old.quick), key=self.seconds.get):
            for place in set(map(tuple, recorded[test]["lines"])):
                self.tests_of[place].append(test)

    def candidates(self) -> Iterator[Bug]:
        numbers = defaultdict(set)
        for (file, number), tests in self.tests_of.items():
            if self.left.intersection(tests) and sum(map(self.seconds.get, tests)) <= MOST_SECONDS:
                numbers[file].add(number)
        for file in sorted(numbers):
            if file.endswith(".py") and self.old.text(file) == self.new.text(file):
                yield from mutants(file, self.old.text(file), numbers[file])

    def verdict(self, bug: Bug) -> str:
        tests = self.tests_of[bug.file, bug.line]
        if self.new.first_failure([bug], [test for test in tests if test in self.new.quick]):
            return "still found"
        finder = self.old.first_failure([bug], [test for test in tests if test in self.left])
        if finder is None:
            return "found by neither"
        print(f"{finder} alone finds: {bug.wrong.strip()}")
        return "lost"

    def report_the_six(self) -> None:
        """Those that today's tests of their line don't find are planted together, for all tests that left."""
        others = []
        for kind, (file, right, wrong, _) in BUGS.items():
            bug = Bug(file, right, wrong, self.old.text(file).partition(right)[0].count("\n") + 1)
            tests = [test for test in self.tests_of[file, bug.line] if test in self.new.quick]
            if self.new.first_failure([bug], tests):
                print(f"{kind}: found today", flush=True)
            else:
                others.append(bug)
        finder = self.old.first_failure(others, sorted(self.left))
        print(f"the other {len(others)}: found by {finder or 'none of the tests that left'}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit")
    parser.add_argument("--mutants", type=int, default=60)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--no-six", action="store_true")
    options = parser.parse_args()
    commit = full_hash(options.commit)
    with tempfile.TemporaryDirectory(prefix="dslab-") as folder:
        old, new = Clone(Path(folder, "old"), commit), Clone(Path(folder, "new"), "HEAD")
        comparison = Comparison(old, new, recorded_lines(old, commit))
        bugs, verdicts = list(comparison.candidates()), Counter()
        print(f"{len(comparison.left)} of {len(old.quick)} test functions left; {len(bugs)} possible mutants")
        random.Random(options.seed).shuffle(bugs)
        for bug in bugs[:options.mutants]:
            verdict = comparison.verdict(bug)
            verdicts[verdict] += 1
            print(f"{bug.file}:{bug.line}: {verdict}", flush=True)
        print(dict(verdicts), flush=True)
        if found := verdicts["still found"] + verdicts["lost"]:
            print(f"The quick run still finds {verdicts['still found'] / found:.0%} of {found} mutants", flush=True)
        if not options.no_six:
            comparison.report_the_six()
        broken = new.first_failure([], sorted(new.finders))
        assert broken is None, f"{broken} fails without a bug"


if __name__ == "__main__":
    main()
