"""Histories of uploads, decisions and changes in one folder, with five invariants that must hold after every step.

`python -m tests.semester.histories [COUNT]` says in how many of them each invariant is broken.
"""

import json
import re
import shutil
import sys
from collections import Counter
from contextlib import chdir, contextmanager
from copy import deepcopy
from dataclasses import dataclass, field
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory

from tests.semester import lab_class as lab
from tests.semester.deciding import add_row, decide

STEPS = 7
MOST, EXTRA, DUE_DAY = 20, 3, 10
ANSWERS = {lab.FULL: 20, lab.notebook("return 1 + n"): 20, lab.HALF: 10, lab.WRONG: 0, lab.BROKEN: None}
PARTNERS = {"a": "c", "c": "a"}


@dataclass
class History:
    """What has happened to the work of a, who may have c as her partner. Her second lab always comes two days late."""

    is_moodle: bool
    has_team: bool
    late_days: int
    uploads: list = field(default_factory=list)  # pairs of a day and a notebook
    extensions: list = field(default_factory=list)  # in days
    adjustment: str = ""
    decided_on: tuple = ()  # the facts when the adjustment or a row of decisions.csv was written
    tutors_points: dict = field(default_factory=dict)  # by notebook
    uploader: str = "a"
    extended: str = "a"

    def facts(self):
        """Return the last answers, and what a tutor gave for them."""
        answers = self.uploads[-1][1]
        return answers, self.tutors_points.get(answers)

    def decide(self):
        """A decision beside a broken file is also about the last answers that could be graded."""
        readable = [answers for _, answers in self.uploads if ANSWERS[answers] is not None]
        self.decided_on = (self.facts(), *((answers, self.tutors_points.get(answers)) for answers in readable[-1:]))

    def grade(self, *extra_uploads, only=None):
        """Grade both labs as they are on the platform now, or as they were after one upload. Return all marks."""
        entries = [lab.entry("extension", self.extended, f"days = {days}") for days in self.extensions]
        entries += [lab.entry("adjustment", "a", self.adjustment)] * bool(self.adjustment)
        keys = ['teams = { owls = ["a", "c"] }'] * self.has_team + [f"extra_points = {EXTRA}"]
        top = f"late_days = {self.late_days}" if self.late_days else ""
        lab.plan("\n".join(keys), "".join(entries), top, names=("lab", "lab2"))
        uploads = [(self.uploader, day, text) for day, text in (*self.uploads, *extra_uploads)]
        if self.is_moodle:
            lab.moodle(uploads[-1 if only is None else only], lab.B, ("d", 9, lab.FULL))
        else:
            lab.blackboard(*uploads, lab.B, ("d", 9, lab.FULL))
        lab.blackboard(("a", 19, lab.FULL), ("b", 16, lab.FULL), ("d", 16, lab.FULL), name="lab2")
        return [lab.points(who, name) for name in ("lab", "lab2") for who in "ac"]


def upload(history, random):
    day = history.uploads[-1][0] + 1 if history.uploads else random.randint(8, 12)
    answers = [*ANSWERS, *[lab.HALF] * 3]  # only these can be reviewed
    history.uploads.append((day, random.choice(answers)))


def extend(history, random):
    history.extensions.append(random.randint(1, 3))


def adjust(history, random):
    if not history.decided_on:
        history.adjustment = random.choice(["points = 3", "points = 5", "new_total = 12", "new_total = 215"])
        history.decide()


def decide_total(history, _random):
    if not history.decided_on and Path("lab/decisions.csv").exists():
        add_row("lab", "a", "total", "12")
        history.decide()


def review(history, random):
    """A tutor gives points for the one failed exercise, if nobody else has failed one."""
    if {text for _, text in history.uploads} == {lab.HALF} and not history.tutors_points:
        history.tutors_points[lab.HALF] = random.randint(3, 9)
        lab.tutor(history.tutors_points[lab.HALF])


@contextmanager
def in_a_copy():
    with TemporaryDirectory() as copy:
        shutil.copytree(".", copy, dirs_exist_ok=True)
        with chdir(copy):
            yield


def decisions_lapse(history, marks, _random):
    """A mark is not final if other answers with other points count, or a tutor has changed them."""
    if not history.decided_on or marks[0] is None:
        return True
    now, given_now = history.facts()
    then, _ = history.decided_on[0]
    has_full_points = ANSWERS[then] == MOST and ANSWERS[now] is None  # a broken file cannot replace them
    decided_points = [(ANSWERS[answers], given) for answers, given in history.decided_on]
    return has_full_points or (ANSWERS[now], given_now) in decided_points


def rows_add_up(_history, marks, _random):
    """The rows sum to the score, no exercise exceeds its maximum, and no final mark exceeds the ceiling."""
    for path in Path("lab/gradescope").rglob("*.json"):
        result = json.loads(path.read_bytes())
        rows = result.get("tests", ())
        if rows and abs(sum(row.get("score", 0) for row in rows) - result["score"]) > 0.005:
            return False
    shown = re.findall(r"(?:succ|double): ([\d.]+) of 10 points", lab.feedback())
    return all(float(points) <= 10 for points in shown) and all((mark or 0) <= MOST + EXTRA for mark in marks)


def teams_are_symmetric(history, marks, _random):
    """It changes no mark which member has the extensions. `play` tries the other uploader."""
    if not (history.has_team and history.extensions):
        return True
    swapped = deepcopy(history)
    swapped.extended = PARTNERS[history.extended]
    with in_a_copy():
        return swapped.grade() == marks


def empty_events_are_harmless(history, marks, random):
    """A blank upload, the same answers once more, or an old download costs no points in any work.

    Blackboard's download has every attempt, so nothing changes. Moodle's lacks the attempt that counted, so the mark
    may be held until the lecturer chooses that attempt or downloads again.
    """
    day, text = history.uploads[-1]
    with in_a_copy():
        if history.is_moodle and random.random() < 0.4:
            from_old_download, *_ = history.grade(only=random.randrange(len(history.uploads)))
            is_lower = from_old_download is not None and from_old_download < (marks[0] or 0)
            return not is_lower and history.grade() == marks
        counted = _code_of_final_attempt()
        empty_upload = day + 3, random.choice([lab.BLANK, text])
        after = history.grade(empty_upload)
        if after == marks or not history.is_moodle:
            return after == marks
        if marks[0] is None:  # a hold may end only if no kept attempt has points
            return after[0] is None or not any(ANSWERS[answers] for _, answers in history.uploads)
        if after[0] is not None:
            return False
        if counted == "none":  # the total was decided beside a broken file
            decide("lab", "regraded")
        else:
            add_row("lab", "a", "attempt", counted)
        return history.grade(empty_upload) == marks


def _code_of_final_attempt():
    """Return the code of the attempt on which a's mark rests, or None if that mark is held."""
    (students,) = json.loads(Path("lab/export/decisions.json").read_bytes())["works"].values()
    return students.get("Student A (a)", {}).get("final", {}).get("counts")


def no_entry_is_swallowed(history, marks, random):
    """If the mark of a late hand-in is final, it would be lower without any one of its extensions.

    If late days covered the whole delay, the loss may instead fall on the second lab, which needs those days too.
    """
    deductions = re.findall(r"Points deducted: (\d+(?:\.\d+)?)", lab.feedback(history.uploader))
    is_late = marks[0] and not history.decided_on and deductions
    if not (history.extensions and is_late):
        return True
    fewer = deepcopy(history)
    fewer.extensions.pop(random.randrange(len(fewer.extensions)))
    with in_a_copy():
        first_lab, _, second_lab, _ = fewer.grade()
    is_penalised = any(float(points) > 0 for points in deductions)
    if not is_penalised and first_lab == marks[0]:
        return (second_lab or 0) < (marks[2] or 0)
    return (first_lab or 0) < marks[0]


INVARIANTS = (decisions_lapse, rows_add_up, teams_are_symmetric, empty_events_are_harmless, no_entry_is_swallowed)
EVENTS = (upload, upload, upload, extend, extend, adjust, decide_total, review, review)


def _steps(seed, uploader):
    """Yield the history and its marks after each step, in a folder that lasts as long."""
    random = Random(seed)
    history = History(seed % 2 == 0, seed % 3 == 0, random.choice([0, 0, 2]), uploader=uploader)
    with TemporaryDirectory() as folder, chdir(folder):
        for event in (upload, *random.choices(EVENTS, k=STEPS - 1)):
            event(history, random)
            yield history, history.grade()


def play(seed):
    """Return the invariants that a history breaks, each with the history up to that step."""
    broken, all_marks, random = {}, [], Random(f"checks {seed}")
    for history, marks in _steps(seed, "a"):
        all_marks.append(marks)
        for invariant in INVARIANTS:
            if not invariant(history, marks, random):
                broken.setdefault(invariant.__name__, f"{marks} after {history}")
    if history.has_team and (swapped := [marks for _, marks in _steps(seed, "c")]) != all_marks:
        broken.setdefault(teams_are_symmetric.__name__, f"{all_marks}, but {swapped} if c uploads, in {history}")
    return broken


if __name__ == "__main__":
    seeds = range(int(sys.argv[1]) if sys.argv[1:] else 60)
    print(Counter(name for seed in seeds for name in play(seed)), f"in {len(seeds)} histories")
