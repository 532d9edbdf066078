"""A few of the semesters of `python -m tests.semester.played`, and planted bugs that their ledger must find."""

import inspect
import sys
from textwrap import dedent

import pytest

from dslab.marks.gradebook_rows import Settled
from dslab.marks.identity.history import History
from dslab.marks.platforms import upload_file
from dslab.marks.time_zones import CourseZone
from dslab.marks.uploads.comparison import Comparison
from dslab.marks.uploads.download import Newest
from dslab.marks.uploads.questions import Questions
from dslab.marks.uploads.record import Cell
from dslab.outputs import Output
from dslab.semester import rules
from dslab.semester.people import People
from dslab.week import absent
from tests.semester.played.events import play
from tests.thorough import only_thorough

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="Windows grades no class")]
BUGS = [  # each with the kind of failure, and a seed that shows it early
    (upload_file.upload_text, "_imported_columns(book) - set(places)", "()", "another column is changed", 1),
    (upload_file._imported_columns, "book.worksheet.comments()", "set()", "a comment is changed", 0),
    (Comparison.compare, "self._ask(", "self.to_upload[row] = counted; self._ask(", "typed mark is lost", 0),
    (Comparison.compare, "self._rulings.accept_all", "False", "wrong final mark", 3),
    (Comparison.check_newest, "self.uploads.newest.filled(row)", "()", "final despite the last download", 5),
    (Comparison.check_newest, "self.unknown -", "set() -", "final despite the last download", 34),
    (Comparison._why_accept_all_refuses, 'theirs == "0"', "False", "unnamed difference", 15),
    (Comparison._is_doubtful, "return cell.is_typed", "return False", "no line to settle it", 1),
    (Newest.filled, "self.gradebook.get(row), ", "None, ", "final despite the last download", 0),
    (Settled._disputed_lateness, '{ours}" if days', '" if False', "unnamed lateness", 20),
    (Questions.on_difference, "theirs + out_of, 'on the platform', ours", "'', '', ''", "unnamed difference", 2),
    (Comparison.not_exported, "if not is_same_mark", "if False and is_same_mark", "unnamed difference", 2),
    (Cell.observe, "first, False", "first, True", "wrong cell", 0),
    (Comparison.not_uploaded, "downloaded > self.uploads.exported", "downloaded", "false alarm", 18),
    (rules.join_rules, "*rules.strike", "*export.last.get('rules', {}).get('strike', ())", "wrong cell", 0),
    (People.match, "len(teams) == 1", "False", "wrong cell", 9),
    (absent.find_absent, "if counts(old)", "if False", "wrong cell", 1),
    (History.has_old_time, '"digest" in hand_in', "False", "old worksheet goes unnoticed", 0),
    (CourseZone.localize, "time.timestamp(), self.zone", "time.timestamp() - 86400, self.zone", "wrong cell", 2),
    (Settled._check_zone, "not self.times or", "True or", "final in a guessed zone", 0),
    (Newest.take_in, '== "N/A"', '== "?"', "final despite N/A", 1),
    (Output.writing, "        self.remember(", "    self.remember(", "the class is stopped", 1),  # only after a kill
]


@pytest.mark.parametrize("seed", [0, 1, 18, 19, *map(only_thorough, range(2, 18))])
def test_a_semester_follows_the_ledger(seed):
    lecturer, failure = play(seed)
    print(*lecturer.log, sep="\n")
    assert failure is None


def plant(monkeypatch, function, right, wrong):
    function = inspect.unwrap(function)
    source, namespace = dedent(inspect.getsource(function)), dict(function.__globals__)
    assert source.count(right) == 1
    exec(source.replace(right, wrong), namespace)
    monkeypatch.setattr(function, "__code__", inspect.unwrap(namespace[function.__name__]).__code__)


@pytest.mark.thorough
@pytest.mark.parametrize(("function", "right", "wrong", "kind", "first"), BUGS)
def test_a_planted_bug_is_found(monkeypatch, function, right, wrong, kind, first):
    plant(monkeypatch, function, right, wrong)
    failures = (play(seed)[1] for seed in range(first, first + 20))
    assert kind in (failure.args[0] for failure in failures if failure)
