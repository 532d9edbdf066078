"""A budget of late days is spent in the order of the deadlines, however the weeks are graded."""

import json
import re
from datetime import datetime, timedelta
from pathlib import Path
from random import Random

import pytest

from dslab.commands.main import main
from dslab.marks.holds.value import Final, Held
from dslab.marks.platforms.tables import GradebookError
from tests.semester import test_week
from tests.semester.made_up import export, hand_in, page, reports, run, status, table, totals, work, write
from tests.semester.test_one_calculation import STUDENTS, cells, feedback, fill

pytestmark = pytest.mark.usefixtures("_with_a_class")
TOP = 'late_days = 3\nlate_penalty = 10\ntime_zone = "UTC"\n'
FOLDERS = "abcd"  # in the order of their deadlines


def due(folder):
    return datetime(2026, 10, 2, 17) + timedelta(weeks=FOLDERS.index(folder))


def weekly(folder, more=""):
    return work(folder, 1, f'due = "{due(folder):%Y-%m-%d %H:%M}"\n{more}')


def timed(folder, name, days, *points):
    time = due(folder) + timedelta(days=days, hours=-1)
    return hand_in(name, *points or [10], handed_in=f"{time:%Y-%m-%d %H:%M}", nbgrader_folder=name)


def grade(folder, **days):
    reports(folder, *(timed(folder, name, late) for name, late in days.items()))


def entry(kind, student, folder, line=""):
    return f'[[{kind}]]\nstudent = "{student}"\nwork = "{folder}"\nreason = "Agreed."\n{line}\n'


def days_left(exported, name):
    return re.search(r"Late days left after this work[^:]*: ([^.,]*)", feedback(exported, name))[1]


class RandomSemester:
    """A semester file with its hand-ins, and the marks that paying with one token for each day gives."""

    def __init__(self, random):
        self.budget = random.randrange(1, 6)
        self.without_penalty, self.in_teams = random.choice([*FOLDERS, ""]), random.choice(FOLDERS)
        self.days, self.extra, self.decided = {}, {}, {}
        self.text = f'late_days = {self.budget}\nlate_penalty = 10\ntime_zone = "UTC"\n'
        decisions = ""
        for folder in random.sample(FOLDERS, len(FOLDERS)):
            more = "late_penalty = 0\n" if folder == self.without_penalty else ""
            more += 'teams = { owls = ["anna", "ben"] }' if folder == self.in_teams else ""
            self.text += weekly(folder, more)
            for student in STUDENTS:
                self.days[folder, student] = random.choice([0, 0, 1, 1, 2, 4])
                if self.author(folder, student) == student and random.random() < 0.2:
                    self.extra[folder, student] = extra = random.randrange(1, 4)
                    decisions += entry("extension", student, folder, f"days = {extra}")
                if decided := random.choice([None] * 10 + ["EX", "3"]):
                    self.decided[folder, student] = decided
                    kind, line = ("excused", "") if decided == "EX" else ("adjustment", "new_total = 3")
                    decisions += entry(kind, student, folder, line)
        self.text += decisions

    def author(self, folder, student):
        return "anna" if (folder, student) == (self.in_teams, "ben") else student

    def grade(self, folder):
        grade(folder, **{name: self.days[folder, name] for name in STUDENTS if self.author(folder, name) == name})

    def pay(self, student, days):
        """Return, by folder, a student's cell and the tokens that remain."""
        tokens, found = ["token"] * self.budget, {}
        for folder in FOLDERS:
            points = 10
            if folder != self.without_penalty and (folder, student) not in self.decided:
                author = self.author(folder, student)
                for _ in range(self.extra.get((folder, author), 0), days[folder, author]):
                    if tokens:
                        tokens.pop()
                    else:
                        points -= 1
            found[folder] = self.decided.get((folder, student), str(points)), len(tokens)
        return found

    def column(self, folder, graded):
        """A cell is empty if it matters whether the ungraded work came on time or very late."""
        worlds = [{key: late if key[0] in graded else guess for key, late in self.days.items()} for guess in (0, 99)]
        possible = [{self.pay(student, days)[folder][0] for days in worlds} for student in STUDENTS]
        return [marks.pop() if len(marks) == 1 else "" for marks in possible]


def files_outside(folder):
    return {path: path.read_bytes() for other in FOLDERS if other != folder for path in Path(other).rglob("*.*")}


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, 20))])
def test_grading_the_weeks_in_any_order_and_any_number_of_times_spends_the_same_days(seed):
    random = Random(seed)
    semester, graded = RandomSemester(random), set()
    runs = [*FOLDERS, *random.choices(FOLDERS, k=3)]
    for folder in [*random.sample(runs, len(runs)), *random.sample(FOLDERS, len(FOLDERS))]:
        semester.grade(folder)
        graded.add(folder)
        others = files_outside(folder)
        exported = fill(semester.text, folder=folder)
        assert cells(folder) == semester.column(folder, graded)
        assert files_outside(folder) == others
        if len(graded) == len(FOLDERS) and folder != semester.without_penalty:
            for student in ("li1", "li2"):
                assert days_left(exported, student) == str(semester.pay(student, semester.days)[folder][1])
    assert not any("outdated" in note for note in exported.settled.notes)
    final = list(run(semester.text).values())
    for folder in FOLDERS:
        expected = ["excused" if cell == "EX" else f"{cell}0.00" for cell in cells(folder)]
        assert [row[f"{folder} (%)"] for row in final] == expected


def test_only_a_late_student_whose_penalty_could_change_waits_for_earlier_work():
    reports("a", timed("a", "anna", 0), hand_in("ben", 10), hand_in("li1", 10), hand_in("li2", 10))
    reports("b", timed("b", "anna", 2), timed("b", "ben", 2), timed("b", "li1", 0), timed("b", "li2", 5, 2))
    text = TOP + weekly("a") + weekly("b")
    exported = fill(text, folder="b")
    assert cells("b") == ["10", "", "10", "0"] and exported.settled.mark(2) == Held(("late-days",))
    assert "ben: the number of late days left depends on a." in exported.settled.notes
    assert (days_left(exported, "anna"), days_left(exported, "li1")) == ("1", "at most 3")
    assert fill(text + 'confirm.late-days = ["ben"]', folder="b").settled.mark(2) == Final(10)
    assert fill("confirm.time = true\n" + text, folder="b").settled.mark(2) == Final(10)


def test_an_earlier_extension_names_the_later_work_whose_marks_it_outdates():
    grade("a", anna=3, ben=0)
    grade("b", anna=0, ben=1)
    grade("c", anna=2, ben=0)
    text = TOP + weekly("a") + weekly("b") + weekly("c")
    for folder in "abc":
        assert not any("outdated" in note for note in fill(text, folder=folder).settled.notes)
    text += entry("extension", "anna", "a", "days = 1")
    (note,) = (note for note in fill(text).settled.notes if "outdated" in note)
    assert note.startswith("the marks for c are outdated, because the late penalty has changed for Anna Ek (anna);")
    assert cells("c")[0] == "8" and run(text)["anna"]["c (%)"] == "90.00"
    fill(text, folder="c")
    assert cells("c")[0] == "9" and not any("outdated" in note for note in fill(text).settled.notes)


def test_each_member_of_a_team_pays_from_their_own_days():
    grade("a", anna=3, ben=0)
    grade("b", anna=2)
    text = TOP + weekly("a") + weekly("b", 'teams = { owls = ["anna", "ben"] }')
    shown = feedback(fill(text, folder="b"), "anna")
    assert cells("b")[:2] == ["8", "10"] and "the team" in shown and "who has the fewest: 0." in shown
    assert totals(text)[:2] == [90, 100]
    assert "Late days spent: 2." in page("students/ben") and "after this work: 1." in page("students/ben")


def test_the_parts_of_one_piece_of_work_are_late_only_once():
    reports("x", timed("a", "anna", 2))
    reports("y", timed("a", "anna", 1))
    grade("b", anna=2)
    text = TOP + weekly("a").replace('reports = "a"', 'part = [{ reports = "x" }, { reports = "y" }]') + weekly("b")
    assert days_left(fill(text, folder="y"), "anna") == "1" and totals(text)[0] == 95


def test_pieces_of_work_that_share_a_notebook_are_late_only_once():
    reports("a", timed("a", "anna", 4, 10, 10))
    first = weekly("a", 'exercises = "e1"')
    text = TOP + first + first.replace('name = "a"', 'name = "b"').replace("e1", "e2")
    assert "Late days spent: 3. Points deducted: 2." in feedback(fill(text), "anna")
    assert cells()[0] == "18" and totals(text)[0] == 90


def test_a_late_attempt_that_is_no_better_spends_no_days():
    attempts = [timed("a", "anna", days) | {"name": f"anna-{days}"} for days in (0, 2)]
    reports("a", *attempts)
    assert days_left(fill(TOP + weekly("a", 'attempt = "best"')), "anna-0") == "3"
    assert totals(TOP + weekly("a"))[0] is None


@pytest.mark.parametrize(
    ("name", "cause"), [("ekanna_LATE_101_7001_sheet", "Canvas only says who is late"), ("anna", "have none")]
)
def test_penalised_work_without_times_refuses_the_key(name, cause, capsys):
    reports("a", hand_in(name, 10))
    with pytest.raises(GradebookError, match=f"`late_days` needs submission times, but .*{cause}"):
        fill(TOP + weekly("a"))
    assert status(TOP + weekly("a")) == 2 and cause in capsys.readouterr().err
    assert status(TOP + weekly("a", "late_penalty = 0")) == 0


def test_a_deadline_that_only_a_flag_gave_refuses_the_key(capsys):
    grade("a", anna=1)
    export("a", "class.csv", "--due=2026-10-02 17:00", "--late-penalty=10")
    assert status(TOP + work("a", 1)) == 2 and "needs this work's `due`" in capsys.readouterr().err


@pytest.mark.parametrize("value", ["-1", "1.5", '"3"', "true"])
def test_the_budget_is_a_whole_number(value, capsys):
    grade("a", anna=1)
    assert status(TOP.replace("3", value) + weekly("a")) == 2 and "`late_days` cannot be" in capsys.readouterr().err


@pytest.mark.slow
def test_week_spends_late_days_on_moodles_times_and_names_the_work_to_run_again(capsys):
    def week(name):
        assert main(["week", name, "in", "--gradebook=worksheet.csv", "--allow-reduced", "--workers=1"]) == 0
        return "".join(capsys.readouterr())

    notebook = json.loads(test_week.notebook(test_week.RIGHT))
    del notebook["cells"][-1]  # the written answer
    for who in ("One_1", "Two_2"):
        write(f"in/Student {who}_assignsubmission_file/sums.ipynb", json.dumps(notebook))
    write("class.csv", "Name,Email\nStudent One,s1@example.org\nStudent Two,s2@example.org\n")
    write("worksheet.csv", test_week.WORKSHEET.replace(",10,", ",6,"))
    text = 'class = "class.csv"\n' + TOP
    for name, day in (("a", "10-31"), ("b", "11-01")):
        text += work(name, 1, f'due = "2026-{day} 12:00"\nassignment = "{name}.ipynb"')
        write(
            f"{name}.ipynb",
            json.dumps(notebook).replace(
                "return a + b", "### BEGIN SOLUTION\\n    return a + b\\n    ### END SOLUTION"
            ),
        )
    write("semester.toml", text)
    assert "held: Student Two: the late penalty depends on the late days" in week("b")
    assert "the marks for b are outdated" in week("a")
    assert "outdated" not in week("b")
    assert [[row["Grade"] for row in table(f"{name}/gradebook.csv")] for name in "ab"] == [["6", "6"], ["6", "4.8"]]
    assert "Late days left after this work: 3." in next(Path("b/students").glob("*One*")).read_text("utf-8")
