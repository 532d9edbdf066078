"""A made-up class of twelve, and what each of them does in one semester."""

from datetime import datetime, timedelta
from typing import NamedTuple


class Student(NamedTuple):
    number: int
    login: str
    first: str
    last: str
    team: str

    @property
    def name(self):
        return f"{self.first} {self.last}"

    @property
    def mail(self):
        return f"{self.login}@uni.example"


CLASS = [Student(number, *one) for number, one in enumerate([
    ("aek", "Anna", "Ek", "Owls"), ("aek2", "Anna", "Ek", "Larks"), ("bli", "Ben", "Li", "Owls"),
    ("cng", "Cleo", "Ng", "Larks"), ("dobrien", "Dan", "O'Brien", "Wrens"), ("ecruz", "Eva", "de la Cruz", "Owls"),
    ("fberg", "Finn", "Berg", "Wrens"), ("gholm", "Gus", "Holm", "Wrens"), ("hsato", "Hana", "Sato", "Larks"),
    ("inovak", "Ida", "Novák", "Owls"), ("jroy", "Jean-Luc", "Roy", "Larks"), ("zmueller", "Zoë", "Müller", "Wrens")])]
ANNA, OTHER_ANNA, BEN, CLEO, DAN, EVA, FINN, GUS, HANA, IDA, JEAN, ZOE = CLASS

NOTEBOOKS = ("Sheet 1", "Sheet 2", "Sheet 3")
EXAMS = ("Midterm", "Final")
DUE = {"Sheet 1": datetime(2026, 4, 24, 23, 59), "Sheet 2": datetime(2026, 5, 8, 23, 59),
       "Sheet 3": datetime(2026, 5, 22, 23, 59), "Build": datetime(2026, 5, 29, 23, 59),
       "Midterm": datetime(2026, 6, 2, 12), "Project": datetime(2026, 7, 10, 23, 59),
       "Final": datetime(2026, 7, 17, 12)}
WEIGHTS = {"Sheets": 10, "Build": 25, "Project": 20, "Midterm": 15, "Final": 30}
BEST_SHEETS = 2
PERCENT_A_DAY = 10
SCALE = {"A": 55, "B": 45, "C": 35, "D": 25, "F": 0}  # low, because most answers are left out to save time
PASS, MINIMUM_IN_FINAL = 25, 55

# Finn joins after the first sheet, and after the midterm's papers are written. Gus leaves after the second sheet.
EXCUSED = {(FINN, "Sheet 1"): "joined in week 4", (DAN, "Midterm"): "ill, with a certificate"}
ABSENT = {*EXCUSED, (HANA, "Sheet 3"), *((GUS, work) for work in ("Sheet 3", "Build", *EXAMS))}
LATE = {(BEN, "Sheet 2"): timedelta(hours=26), (OTHER_ANNA, "Build"): timedelta(minutes=5),
        (CLEO, "Build"): timedelta(hours=50), (IDA, "Sheet 1"): timedelta(hours=30)}
EXTRA_DAYS = {(CLEO, "Build"): 3, (IDA, "Sheet 1"): 1}
APPEAL = (EVA, "Final", 3, 5)  # her question 3 gets 5 points
STRUCK = (ANNA, "Midterm", 4)  # the template that she has as question 4
DEFENCE = (JEAN, -3)  # for him alone, beside his team's points

# Exercises that are quick to grade, each with those who get it right. All other answers stay as they were given out.
# A sheet's row serves today's notebook and that of the stored reports.
RIGHT = {
    "Sheet 1": {"cut-messages": (ANNA, DAN, GUS, HANA, IDA), "number-messages": (ANNA, EVA, IDA, ZOE),
                "start-echo": (ANNA, DAN, GUS, IDA)},
    "Sheet 2": {"ring-pass": (OTHER_ANNA, BEN, FINN, HANA), "paxos-value": (BEN, EVA, GUS, JEAN)},
    "Sheet 3": {"ring-owner": (ANNA, BEN, FINN, JEAN), "quorum-read": (OTHER_ANNA, DAN, FINN, ZOE),
                "ring-copies": (ANNA, BEN, FINN, ZOE)},
}
BUILDERS = (CLEO,)  # the others hand in their written pages alone
PROJECTS = {"Owls": "fair", "Larks": "weak", "Wrens": None}  # a worked project, or code that does not compile
OLD_RUBRIC = {"needs": 4, "protocol": 8, "alternatives": 4, "failures": 8, "measurements": 4, "operation": 4,
              "defence": 8}  # that of 38b0abc
RUBRIC = OLD_RUBRIC | {"failing-run": 10}


def enrolled(work):
    return [one for one in CLASS if (one, work) != (FINN, "Sheet 1")]


def handing_in(work):
    return [one for one in CLASS if (one, work) not in ABSENT]


def solved(student, work, exercises):
    """Which of a notebook's exercises the student gets right."""
    right = RIGHT.get(work) or {next(iter(exercises)): BUILDERS}
    return [one for one in exercises if student in right.get(one, ())]


def handed_in_at(student, work):
    return DUE[work] + LATE.get((student, work), timedelta(minutes=-10 - student.number))


def knows(student, question, part):
    """Whether an exam's part is answered rightly. Each student knows another share, and nobody knows all."""
    return (5 * question + 3 * part + student.number) % 13 > student.number // 2 + 1


def writes(student, page):
    """Whether a written page or problem gets a text; they are counted from 0."""
    return (student.number + page) % 5 != 4


def mark_for(number, row, most):
    """The marker's points for a row of a rubric, in halves, for the student or team with this number."""
    return most - (number + 2 * row) % (int(most) + 2) / 2
