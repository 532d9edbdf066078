"""The files that an instructor downloads: lists of the class, and the hand-ins under the platform's names."""

import csv
import unicodedata
import zipfile
from datetime import UTC
from zoneinfo import ZoneInfo

from tests.semester.whole.story import CLASS, DUE, PROJECTS, enrolled, handed_in_at, handing_in

ZONE = ZoneInfo("America/New_York")


def write_table(path, rows, encoding="utf-8"):
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("w", encoding=encoding, newline="") as file:
        csv.writer(file).writerows(rows)
    return path


def read_table(path):
    with path.open(encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


def write_zip(path, files):
    with zipfile.ZipFile(path, "w") as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return path


class Folders:
    """No platform: a list of one's own, and nbgrader's folder for each login."""

    name = "folders"
    has_times = True

    def gradebook(self, students=CLASS):
        return [["login", "name", "email", "Module"], *([one.login, one.name, one.mail, ""] for one in students)]

    def listed(self, work, students):
        """The list that belongs to one piece of work."""
        return self.gradebook(students)

    def files(self, student, work, name, content):
        folder = f"submitted/{student.login}/{work}"
        at = handed_in_at(student, work).replace(tzinfo=ZONE).astimezone(UTC)
        return {f"{folder}/{name}": content, f"{folder}/timestamp.txt": f"{at:%Y-%m-%d %H:%M:%S.%f} UTC"}

    def team_file(self, team):
        return f"{team}/project.zip"

    def student_in(self, work, name):
        """Whose hand-in has this name in a table of marks."""
        (student,) = [one for one in enrolled(work)
                      if {*name.split("/")} & {self.called(one, work), one.login, one.mail}]
        return student

    def called(self, student, work):
        return student.login

    def known_as(self, student):
        """How the instructor names a student in tables and in the semester's file."""
        return student.login


class Moodle(Folders):
    """Each assignment numbers its participants anew, so a number means another student in the next one."""

    name = "moodle"

    def gradebook(self, students=CLASS):
        return [["First name", "Last name", "ID number", "Institution", "Department", "Email address", "Module",
                 "Last downloaded from this course"],
                *([one.first, one.last, f"0{4100 + one.number}", "", "", one.mail, "-", "1784300000"]
                  for one in students)]

    def known_as(self, student):
        return student.mail

    def participant(self, student, work):
        return 500 + (5 * student.number + list(DUE).index(work)) % len(CLASS)

    def listed(self, work, students):
        rows = [["Identifier", "Full name", "Email address", "Status", *["Group"] * (work == "Project"), "Grade",
                 "Maximum Grade", "Grade can be changed", "Last modified (submission)", "Last modified (grade)"]]
        for one in students:
            status, time = "No submission", "-"
            if one in handing_in(work):
                at = handed_in_at(one, work)
                status, late = "Submitted for grading", at - DUE[work]
                if late.total_seconds() > 0:
                    units = {"days": late.days, "hours": late.seconds // 3600, "mins": late.seconds // 60 % 60}
                    words = [f"{count} {unit}" for unit, count in units.items() if count]
                    status += f" - {' '.join(words[:1 if late.days and not units['hours'] else 2])} late"
                time = f"{at:%A}, {at.day} {at:%B %Y}, {at.hour % 12 or 12}:{at:%M} {'AM' if at.hour < 12 else 'PM'}"
            rows.append([f"Participant {self.participant(one, work)}", one.name, one.mail, status,
                         *[one.team] * (work == "Project"), "", "100.00", "Yes", time, "-"])
        return rows

    def called(self, student, work):
        return f"{student.name.replace(chr(39), '')}_{self.participant(student, work)}_assignsubmission_file"

    def files(self, student, work, name, content):
        return {f"{self.called(student, work)}/{name}": content}

    def team_file(self, team):
        return f"{team}_{501 + list(PROJECTS).index(team)}_assignsubmission_file/project.zip"  # the group's number


class Canvas(Folders):
    """Files are named by the user's number, and tell only whether they were late."""

    name = "canvas"
    has_times = False

    def gradebook(self, students=CLASS):
        return [["Student", "ID", "SIS User ID", "SIS Login ID", "Section", "Module (9001)", "Current Score"],
                ["    Points Possible", "", "", "", "", "100.00", "(read only)"],
                *([f"{one.last}, {one.first}", 7100 + one.number, f"u{4100 + one.number}", one.login, "A", "", ""]
                  for one in students),
                ["Student, Test", 7999, "", "5f1c0e7d2b9a4c3e8d6f0a1b2c3d4e5f6a7b8c9d", "A", "", ""]]

    def files(self, student, work, name, content):
        letters = "".join(filter(str.isalpha, unicodedata.normalize("NFC", student.last + student.first))).lower()
        late = "_LATE" * (handed_in_at(student, work) > DUE[work])
        upload = 88000 + 100 * list(DUE).index(work) + student.number
        return {f"{letters}{late}_{7100 + student.number}_{upload}_{name}": content}

    def team_file(self, team):
        member = next(one for one in CLASS if one.team == team)
        return f"{team.lower()}_{7100 + member.number}_{89000 + member.number}_project.zip"

    def student_in(self, work, name):
        (student,) = [one for one in CLASS if f"_{7100 + one.number}_" in name or name == one.login]
        return student


PLATFORMS = {one.name: one for one in (Folders(), Moodle(), Canvas())}
