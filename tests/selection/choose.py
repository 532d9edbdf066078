"""Writes quick_measured.txt: the fast tests that try the most code for each second.

    python -m tests.selection.choose [COMMIT]

It measures all fast tests of the commit, by default the last one, which needs Python 3.12 or newer. Then it takes the
best test of each folder, and goes on taking the best of all until BUDGET is spent. Lines only stand for bugs, so judge
the result with tests/quick_bugs.py. Also run the quick tests in a fresh clone, which has only their packages.
"""

import argparse
import heapq
import tempfile
from collections import Counter
from itertools import groupby
from pathlib import Path

from tests.places import ROOT
from tests.quick_bugs import Clone, full_hash, recorded_lines
from tests.selection.lists import FOLDER, Selection, functions_in

BUDGET = 0.18  # of the CPU time that all fast tests take
REPEAT_WORTH = 0.3  # what a line is worth again, since one test of a line misses many of its bugs
IMPORTS = 2  # each worker imports every file
HEADING = "# Written by `python -m tests.selection.choose`. After renaming or deleting a test, edit its line here.\n"


def file_of(test: str) -> str:
    return test.partition("::")[0]


class Choice:
    """The tests taken so far, and what one more would add and cost."""

    def __init__(self, recorded: dict[str, dict]) -> None:
        self.recorded = recorded
        self.lines = {test: set(map(tuple, record["lines"])) for test, record in recorded.items()}
        self.taken: set[str] = set()
        self.paid: set[str] = set()
        self.runs_of_line: Counter[tuple] = Counter()
        self.seconds = 0.0

    def cost(self, test: str) -> float:
        seconds = max(self.recorded[test]["seconds"], 0.001)
        for name, shared_seconds in self.recorded[test]["shared"].items():
            if name not in self.paid:
                seconds += shared_seconds * IMPORTS if name == file_of(test) else shared_seconds
        return seconds

    def worth_per_second(self, test: str) -> float:
        repeats = Counter(self.runs_of_line[line] for line in self.lines[test])
        return sum(count * REPEAT_WORTH**runs for runs, count in sorted(repeats.items())) / self.cost(test)

    def take(self, test: str) -> None:
        self.seconds += self.cost(test)
        self.taken.add(test)
        self.paid.update(self.recorded[test]["shared"])
        self.runs_of_line.update(self.lines[test])


def choose(recorded: dict[str, dict], candidates: list[str], seconds: float) -> Choice:
    """Take the best candidate of each folder, and then the best of all that still fit into these seconds."""
    choice = Choice(recorded)
    folders = {test: Path(file_of(test)).parent for test in candidates}
    for folder in sorted(set(folders.values())):
        choice.take(max((test for test in candidates if folders[test] == folder), key=choice.worth_per_second))
    queue = sorted((-choice.worth_per_second(test), test) for test in candidates)
    while queue:
        queued_worth, test = heapq.heappop(queue)
        if test in choice.taken or choice.seconds + choice.cost(test) > seconds:
            continue
        if (worth := choice.worth_per_second(test)) < -queued_worth:  # others have taken some of its lines
            heapq.heappush(queue, (-worth, test))
            continue
        newly_paid = recorded[test]["shared"].keys() - choice.paid
        choice.take(test)
        for other in candidates:
            if not newly_paid.isdisjoint(recorded[other]["shared"]):
                heapq.heappush(queue, (-choice.worth_per_second(other), other))
    return choice


def as_list(tests: set[str]) -> str:
    lines = []
    for file, its_tests in groupby(sorted(tests), file_of):
        lines.append(file.removeprefix("tests/"))
        lines += [f"    {test.partition('::')[2]}" for test in its_tests]
    return "\n".join([HEADING, *lines, ""])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit", nargs="?", default="HEAD")
    commit = full_hash(parser.parse_args().commit)
    with tempfile.TemporaryDirectory(prefix="dslab-") as folder:
        recorded = recorded_lines(Clone(Path(folder, "clone"), commit), commit)
    everything = Choice(recorded)
    for test in recorded:
        everything.take(test)
    unfit = Selection(FOLDER / "never_quick.txt")
    candidates = [
        test
        for test in sorted(recorded)
        if test not in unfit and test.rpartition("::")[2] in functions_in(ROOT / file_of(test))
    ]
    choice = choose(recorded, candidates, BUDGET * everything.seconds)
    (FOLDER / "quick_measured.txt").write_text(as_list(choice.taken), "utf-8")
    print(f"{len(choice.taken)} of {len(recorded)} functions, {choice.seconds:.0f} of {everything.seconds:.0f} s,")
    print(f"{len(choice.runs_of_line)} of {len(everything.runs_of_line)} lines")


if __name__ == "__main__":
    main()
