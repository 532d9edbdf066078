"""An imitation of Moodle, written from its source and from the downloads in tests/inputs/moodle."""

import html
import re
import zipfile
from collections import defaultdict
from datetime import timedelta

from tests.semester.played.ledger import EXCUSED
from tests.semester.played.platforms import DUE, TOTAL, Platform, cell_for, read_table, write_table


def date_text(when):
    return f"{when:%A}, {when.day} {when:%B %Y}, {when.hour % 12 or 12}:{when:%M %p}" if when else ""


def duration_text(duration):
    """Return the two largest units, as in "1 day 9 hours"."""
    amounts = [(duration.days, "day"), (duration.seconds // 3600, "hour"), (duration.seconds // 60 % 60, "min")]
    largest = amounts[:2] if duration.days else amounts[1:]
    return " ".join(f"{amount} {unit}" if amount == 1 else f"{amount} {unit}s" for amount, unit in largest if amount)


def write_rows(path, rows):
    write_table(path, [rows[0], *(row.values() for row in rows)])


class Moodle(Platform):
    """Each assignment has its own grades and numbers its participants anew. `cells` are the gradebook's.

    Students see the gradebook, where an override or a penalty may hide the assignment's grade. The worksheet shows
    neither, but locks an overridden row. Tables that are not by column are by the work's name and the student.

    Args:
        titles: of the works, by name. If they are given, the class list is an export of the gradebook.
    """

    most_days_late = 7

    def __init__(self, works, titles=None):
        super().__init__(works)
        self.titles = titles
        self.grades, self.graded_at, self.overrides, self.penalties = {}, {}, {}, {}
        self.comments, self.pages = {}, defaultdict(dict)
        self.extensions, self.cut_offs, self.reopened = {}, {}, set()
        self.days_moved = defaultdict(int)  # the deadline of each work
        self.now = DUE + timedelta(days=10)

    def tick(self):
        self.now += timedelta(minutes=7)
        return self.now

    def participant(self, work, student):
        return 100 * int(work.name[-1]) + student

    def file_name(self, work, student):
        return f"{self.names[student]}_{self.participant(work, student)}_assignsubmission_file/{work.name}.ipynb"

    def shown(self, work, mark):
        """Return the cell in which the platform shows a mark."""
        return None if mark in (None, EXCUSED) else min(mark, work.most)

    def is_locked(self, work, student):
        return (work.name, student) in self.overrides

    def is_hidden(self, work, student):
        """Tell whether only the gradebook has the mark that the student sees."""
        return self.is_locked(work, student) or (work.name, student) in self.penalties

    def put(self, column, student, mark):
        """Type a mark into the assignment, or into the gradebook if the assignment takes none."""
        if (column, student) in self.overrides:
            self.override(column, student, mark)
        if (column, student) not in self.overrides and self.grades.get((column, student)) != mark:
            self.grades[column, student], self.graded_at[column, student] = mark, self.tick()
            self._update_cell(column, student)

    def override(self, column, student, mark):
        """Type a mark into the gradebook. None lifts the override."""
        self.overrides[column, student] = mark
        if mark is None:
            del self.overrides[column, student]
        self._update_cell(column, student)

    def penalise(self, column, student, points):
        """Take points off, as Moodle 5 does for lateness. 0 switches that off."""
        self.penalties[column, student] = points
        if not points:
            del self.penalties[column, student]
        self._update_cell(column, student)

    def _update_cell(self, column, student):
        grade = self.grades.get((column, student))
        grade = grade and max(0, grade - self.penalties.get((column, student), 0))
        self.cells[column][student] = self.overrides.get((column, student), grade)

    def reopen(self, work, student):
        """Begin a second attempt, which has neither files nor a grade."""
        self.put(work.name, student, None)
        del work.handed_in[student], self.graded_at[work.name, student]
        self.reopened.add((work.name, student))

    def download_class(self):
        """Return the pieces of work whose cells came with it."""
        if not self.titles:
            write_rows("class.csv", [{"Name": name, "Email": self.mails[at]} for at, name in self.names.items()])
            return []
        now = round(self.tick().timestamp())
        write_rows("class.csv", [self._gradebook_row(student, now) for student in self.names])
        return self.works

    def _gradebook_row(self, student, now):
        columns = {f"Assignment: {title}": name for name, title in self.titles.items()}
        if self.cells[TOTAL]:
            columns[TOTAL] = TOTAL
        first, last = self.names[student].split()
        return {
            "First name": first,
            "Last name": last,
            **dict.fromkeys(["ID number", "Institution", "Department"], ""),
            "Email address": self.mails[student],
            **{f"{title} (Real)": cell_for(self.cells[name].get(student)) or "-" for title, name in columns.items()},
            "Course total (Real)": cell_for(sum(self.cells[name].get(student) or 0 for name in self.titles)),
            "Last downloaded from this course": now,
        }

    def download_table(self, work, path=None, most=None):
        write_rows(path or f"{work.name}.csv", [self._row(work, student, most or work.most) for student in self.names])

    def _row(self, work, student, most):
        key, hand_in = (work.name, student), work.handed_in.get(student)
        came = hand_in and DUE + timedelta(days=hand_in.days_late, hours=-12, minutes=hand_in.serial)
        dates = {"Allow submissions from": "", "Due date": "", "Cut-off date": date_text(self.cut_offs.get(key))}
        comment = re.sub("</p>|\n", "   ", self.comments.get(key, ""))
        return {
            "Identifier": f"Participant {self.participant(work, student)}",
            "Full name": self.names[student],
            "Email address": self.mails[student],
            "Status": " - ".join([*self._status(work, student, came), "", ""]),
            **(dates if self.cut_offs else {}),
            "Grade": cell_for(self.grades.get(key)),
            "Maximum grade": cell_for(most),
            "Grade can be changed": "No" if self.is_locked(work, student) else "Yes",
            "Last modified (submission)": date_text(came) or "-",
            "Last modified (grade)": date_text(self.graded_at.get(key)) or "-",
            "Feedback comments": html.unescape(re.sub("<[^>]*>", "", comment)),
        }

    def _status(self, work, student, came):
        key = work.name, student
        due = self.extensions.get(key) or DUE + timedelta(days=self.days_moved[work.name])
        if came:
            yield "Submitted for grading"
        else:
            yield "Reopened" if key in self.reopened else "No submission"
        if came and came > due:
            yield f"{duration_text(came - due)} late"
        if self.grades.get(key) is not None:
            yield "Graded"
        if key in self.extensions:
            yield f"Extension granted until: {date_text(due)}"

    def upload(self, path, work):
        """Import a worksheet. It skips an empty grade, one above the maximum and a locked one, but no comment."""
        students = {f"Participant {self.participant(work, student)}": student for student in self.names}
        for row in read_table(path):
            if not (student := students.get(row["Identifier"])):
                continue
            if row["Grade"] and 0 <= float(row["Grade"]) <= work.most and not self.is_locked(work, student):
                self.put(work.name, student, float(row["Grade"]))
            if row.get("Feedback comments") or ("Feedback comments" in row and (work.name, student) in self.comments):
                self.comments[work.name, student] = row["Feedback comments"]

    def upload_feedback(self, path, work):
        """A file replaces only the student's file of the same name."""
        students = {self.participant(work, student): student for student in self.names}
        with zipfile.ZipFile(path) as archive:
            for member in archive.namelist():
                _, number, _, _, name = member.split("_", 4)
                self.pages[work.name, students[int(number)]][name] = archive.read(member).decode()

    def upload_totals(self, path):
        """Import one column into the gradebook. An empty cell erases, and one number above 100 ends the import."""
        students = {self.mails[student]: student for student in self.names}
        totals = {}
        for row in read_table(path):
            (cell,) = (cell for heading, cell in row.items() if heading.startswith(TOTAL))
            totals[students[row["Email address"]]] = None if cell in ("", "-") else float(cell)
        if all(0 <= (total or 0) <= 100 for total in totals.values()):
            self.cells[TOTAL] |= totals
