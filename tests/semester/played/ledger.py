"""What each student has earned, by the manual's rules. It imports nothing from dslab.

Students are numbers. A mark is a number of points, EXCUSED, or None if there is none.
"""

from collections import defaultdict
from dataclasses import dataclass, field
from typing import NamedTuple

RIGHT, HALF, WRONG = "n // 2 + 1", "(n + 1) // 2", "0"  # 10, 4 and 0 points
EXCUSED = "EX"


class HandIn(NamedTuple):
    answer: str
    days_late: int
    text: str  # the written answer, if the work asks for one
    serial: int  # every upload has its own
    first_try: str = ""  # a worse answer, in a file beside it


@dataclass
class Work:
    """A homework with checks of 4 and 6 points, and perhaps a written answer of 10. Its tables are by student."""

    name: str
    has_text: bool = False
    has_zeros: bool = False  # which the platform enters for all who miss the deadline
    late_penalty: int = 10
    days_moved: int | None = 0  # the deadline in the semester file; None if it has none
    handed_in: dict = field(default_factory=dict)
    graded: dict = field(default_factory=dict)  # the hand-ins that the last `week` was given
    kept: dict = field(default_factory=lambda: defaultdict(set))  # those of all downloads
    marked: dict = field(default_factory=dict)  # points by text

    extension: dict = field(default_factory=dict)
    excused: dict = field(default_factory=dict)
    adjustment: dict = field(default_factory=dict)
    bonus: dict = field(default_factory=dict)
    new_total: dict = field(default_factory=dict)
    partner: dict = field(default_factory=dict)  # whose hand-in counts for this student
    is_struck: bool = False  # the second check
    is_repaired: bool = False  # the second check passes HALF

    typed: dict = field(default_factory=dict)  # on the platform, until the package's own mark takes its place
    seen: dict = field(default_factory=dict)  # those of them in the last download
    in_doubt: set = field(default_factory=set)  # those of these that the table on the disk lacks
    accept: dict = field(default_factory=dict)
    overrule: dict = field(default_factory=dict)
    accept_all: bool = False
    exported: dict = field(default_factory=dict)  # the marks at the last export
    is_download_newer: bool = False  # than that export
    confirmed: set = field(default_factory=set)  # a command has seen an upload of ours in their cells
    maybe_ours: dict = field(default_factory=lambda: defaultdict(set))  # what a cell may hold without any typing

    @property
    def most(self):
        return 20 if self.has_text else 10

    def take_in(self, hand_ins):
        """Only the present hand-ins count, each with its own lateness."""
        self.graded = dict(hand_ins)

    def has_rival(self, student, hand_ins):
        """Tell whether a kept attempt beats a present one that is absent, late or earns nothing."""
        author = self.partner.get(student, student)
        if not (present := hand_ins.get(author)):
            return bool(self.kept[author])
        if present.answer != WRONG and not self._days_late(present, author):
            return False
        best_case = self._points(present, author, unmarked=10)
        return any(self._points(kept, author, unmarked=10) > best_case for kept in self.kept[author])

    def mark(self, student):
        """Return the mark that counts."""
        if student in self.accept:
            return self.accept[student]
        if student in self.seen and self._counts_unasked(self.seen[student], student):
            return self.seen[student]
        if student in self.excused:
            return EXCUSED
        points = self._from_hand_in_and_tables(student)
        if student in self.adjustment:
            return max(0, (points or 0) + self.adjustment[student])
        return points

    def is_held(self, student):
        """Tell whether the student's mark waits for a written answer."""
        hand_in = self.graded.get(self.partner.get(student, student))
        is_typed = student in self.seen and self._counts_unasked(self.seen[student], student)
        is_decided = is_typed or student in self.accept | self.excused | self.new_total
        return bool(hand_in) and hand_in.text in self.unmarked() and not is_decided

    def _counts_unasked(self, typed, student):
        """In these semesters, a 0 that is not ours is the platform's own, from before the first upload."""
        if typed == self.overrule.get(student):
            return False
        return typed == EXCUSED or (self.accept_all and 0 < typed <= self.most)

    def _from_hand_in_and_tables(self, student):
        bonus, author = self.bonus.get(student, 0), self.partner.get(student, student)
        if student in self.new_total:
            return self.new_total[student] + bonus
        if not (hand_in := self.graded.get(author)):
            return bonus or None
        return max(0, self._points(hand_in, author) + bonus)

    def _points(self, hand_in, author, unmarked=0):
        """Return a hand-in's points less its penalty, which may be negative. An unmarked answer gets `unmarked`."""
        points = 0 if hand_in.answer == WRONG else 4
        if self.is_struck or hand_in.answer == RIGHT or (self.is_repaired and hand_in.answer == HALF):
            points += 6
        penalty = self._days_late(hand_in, author) * self.most * self.late_penalty / 100
        return points + self.marked.get(hand_in.text, unmarked if self.has_text else 0) - penalty

    def days_late(self, author):
        """Return the days that cost a graded hand-in points."""
        return self._days_late(self.graded[author], author)

    def _days_late(self, hand_in, author):
        if self.days_moved is None:
            return 0
        team = [author, *(member for member, partner in self.partner.items() if partner == author)]
        granted = self.days_moved + max(self.extension.get(member, 0) for member in team)
        return max(0, hand_in.days_late - granted)

    def unmarked(self):
        """Return the written answers that nobody has marked."""
        return sorted({hand_in.text for hand_in in self.graded.values()} - {"", *self.marked})
