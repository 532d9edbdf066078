"""Checks that the played and the random semesters find bugs that are planted in the package, one at a time.

    python -m tests.semester.planted_bugs [NAME ...]

A bug replaces some text in one function and is named after that function, such as `_with_resit`. The script first
reports every patch that no longer matches, and then the seed at which each chosen bug is found. A missed bug costs
about a minute. It may only need another first seed, because any change to the events changes what each seed plays.
"""

import argparse
import inspect
import io
import sys
from collections.abc import Callable
from contextlib import contextmanager, redirect_stderr, redirect_stdout
from textwrap import dedent
from typing import NamedTuple

from dslab.common.outputs import Output
from dslab.marks.platforms import upload_file
from dslab.marks.steps import deadline_doubts, lateness_doubts, listed_times
from dslab.marks.time_zones import CourseZone
from dslab.marks.uploads.comparison import Comparison
from dslab.marks.uploads.download import Newest
from dslab.marks.uploads.questions import Questions
from dslab.marks.uploads.record import Cell
from dslab.semester import folders, rules, scores, sittings, sources, totals
from dslab.semester.people import People
from tests.semester.played.events import play
from tests.semester.test_random_semesters import SEEDS, check_semester

PLAYED_SEEDS = 20  # for each bug


class Bug(NamedTuple):
    function: Callable
    right: str
    wrong: str
    kind: str | None = None  # of the played semester's failure; without one, a random semester must get a wrong mark
    first_seed: int = 0

    @property
    def name(self):
        return self.function.__name__

    @property
    def source(self):
        return dedent(inspect.getsource(self.function))

    @property
    def seeds(self):
        return range(self.first_seed, self.first_seed + PLAYED_SEEDS) if self.kind else SEEDS


BUGS = [
    Bug(upload_file.upload_text, "_imported_columns(book) - set(places)", "()", "another column is changed", 1),
    Bug(upload_file._imported_columns, "book.worksheet.comments()", "set()", "a comment is changed", 0),
    Bug(Comparison.compare, "self._ask(", "self.to_upload[row] = counted; self._ask(", "typed mark is lost", 0),
    Bug(Comparison.compare, "self._rulings.accept_all", "False", "wrong final mark", 3),
    Bug(Comparison.check_newest, "self.uploads.newest.filled(row)", "()", "final despite the last download", 5),
    Bug(Comparison.check_newest, "self.unknown -", "set() -", "final despite the last download", 34),
    Bug(Comparison._why_accept_all_refuses, 'theirs == "0"', "False", "unnamed difference", 15),
    Bug(Comparison._is_doubtful, "return cell.is_typed", "return False", "no line to settle it", 1),
    Bug(Newest.filled, "self.gradebook.get(row), ", "None, ", "final despite the last download", 0),
    Bug(lateness_doubts._disputed_lateness, '{ours}" if days', '" if False', "unnamed lateness", 20),
    Bug(Questions.on_difference, "shown + out_of, 'on the platform', ours", "'', '', ''", "unnamed difference", 2),
    Bug(Comparison.not_exported, "if not is_same_mark", "if False and is_same_mark", "unnamed difference", 2),
    Bug(Cell.observe, "first, False", "first, True", "wrong cell", 0),
    Bug(Comparison.not_uploaded, "downloaded > self.uploads.exported", "downloaded", "false alarm", 18),
    Bug(rules.join_rules, "*rules.strike", "*export.last.get('rules', {}).get('strike', ())", "wrong cell", 0),
    Bug(People.match, "len(teams) == 1", "False", "wrong cell", 9),
    Bug(listed_times.read_listed_times, "elif codes_then and", "elif False and", "old worksheet goes unnoticed", 0),
    Bug(CourseZone.localize, "time.timestamp(), self.zone", "time.timestamp() - 86400, self.zone", "wrong cell", 2),
    Bug(deadline_doubts.zone_doubt, "not lateness.times or", "True or", "final in a guessed zone", 0),
    Bug(Newest.take_in, '== "N/A"', '== "?"', "final despite N/A", 1),
    Bug(Output.writing, "        self.remember(", "    self.remember(", "the class is stopped", 1),  # only after a kill
    Bug(folders.enter_decisions, "-decision.amount", "decision.amount"),
    Bug(scores._score, "state = OPEN if waits", "state = GRADED if waits"),
    Bug(scores._with_resit, "min(later.low, cap)", "later.low"),
    Bug(scores._with_resit, "OPEN if waits else GRADED", "counted.state"),
    Bug(scores._with_resit, "earlier.state == EXCUSED", "False"),
    Bug(sittings._may_have_sat, 'bool(reasons - {"cell", "unassigned"})', "True"),
    Bug(sources._sum_of, " + sum(changes)", ""),
    Bug(sources._from_table, "mark.target.row is not None", "mark.target.row is None"),
    Bug(sources._from_table, "took_part = True", "took_part = False"),
    Bug(totals._within, "-percents[work]", "percents[work]"),
]


@contextmanager
def planted(bug):
    """Replace the function's code, so that modules which have already imported it get the bug too."""
    function = inspect.unwrap(bug.function)
    original, namespace = function.__code__, dict(function.__globals__)
    exec(bug.source.replace(bug.right, bug.wrong), namespace)
    function.__code__ = inspect.unwrap(namespace[bug.name]).__code__
    try:
        yield
    finally:
        function.__code__ = original


def is_found(bug, seed):
    if bug.kind:
        _, failure = play(seed)
        return failure is not None and failure.args[0] == bug.kind
    try:
        check_semester(seed)
    except AssertionError as failure:
        return "wrong mark" in str(failure)
    return False


def main():
    parser = argparse.ArgumentParser(prog="python -m tests.semester.planted_bugs", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help="plant only the bugs of these functions")
    known = {bug.name for bug in BUGS}
    names = set(parser.parse_args().names) or known
    if not names <= known:
        parser.error(f"choose names from {', '.join(sorted(known))}")
    outdated = [bug for bug in BUGS if bug.source.count(bug.right) != 1]
    for bug in outdated:
        print(f"{bug.name}: OUTDATED, because {bug.right!r} does not occur exactly once", flush=True)
    status = 1 if outdated else 0
    for bug in BUGS:
        if bug.name not in names or bug in outdated:
            continue
        with planted(bug), redirect_stdout(io.StringIO()), redirect_stderr(io.StringIO()):
            seed = next((seed for seed in bug.seeds if is_found(bug, seed)), None)
        if seed is None:
            status = 1
            print(f"{bug.name}, {bug.right!r}: NOT FOUND at seeds {bug.seeds[0]} to {bug.seeds[-1]}", flush=True)
        else:
            print(f"{bug.name}, {bug.right!r}: found at seed {seed}", flush=True)
    return status


if __name__ == "__main__":
    sys.exit(main())
