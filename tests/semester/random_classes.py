"""Random classes with mishaps in one piece of work: the files that record them, and the marks, found without dslab.

The work has two exercises of 10 points and an essay of 5. It is due on 10 October, and a late day costs 2.5 points.
"""

import json
from dataclasses import dataclass

from dslab.marks.results import flag
from tests.semester.made_up import hand_in, moodle, write
from tests.semester.shown_marks import EXCUSED, HELD, NOT_CHECKED, OTHER_VERSION, blank_hand_in, write_graded

MOST, PER_DAY = 25, 2.5
FLAGS = {"unchecked": NOT_CHECKED, "version": OTHER_VERSION, "flag": flag("from-a-later-dslab", "it is odd")}
CONFIRMABLE = [*FLAGS, "problem", "attempt", "canvas-late"]
SECOND_ATTEMPTS = ["blank", "broken", "all wrong", "worse", "better"]
# The key of each platform's upload that identifies a student, and its column of points.
COLUMNS = {
    "Blackboard": ("Username", "hw [Total Pts: 25 Score] |101"),
    "Canvas": ("SIS Login ID", "hw (2)"),
    "Moodle": ("Email address", "Grade"),
}


@dataclass
class Student:
    """What happened to one student. A second attempt has the same essay, and is a day later if the first is late."""

    number: int
    exercises: tuple[float, float]
    essay: float | None
    file: str = "readable"  # or "broken", or "missing"
    days_late: int = 0
    second_attempt: str = ""
    flag: str = ""
    extension: int = 0
    bonus: int = 0
    bonus_in_table: int = 0
    has_zero_adjustment: bool = False
    second_exercise_by_hand: int | None = None
    new_total: int | None = None
    is_excused: bool = False
    confirmed: tuple[str, ...] = ()

    @property
    def login(self):
        return f"s{self.number}"

    @property
    def second_exercises(self):
        return {"worse": (0.5, 0), "better": (10, 10)}.get(self.second_attempt, (0, 0))


def draw_class(random, platform):
    """Return sixteen students. Nine have no mishap, because lateness or absence of most would be a doubt of its own."""
    students = [
        Student(number, (random.randint(1, 10), random.choice([0, 4.5, 10])), random.randint(0, 5))
        for number in range(1, 17)
    ]
    for student in random.sample(students, 7):
        if random.random() < 0.2:
            student.exercises = (10, 10)
        for _ in range(random.randint(1, 4)):
            add_mishap(random, student, platform)
        if student.file == "missing":
            student.days_late, student.second_attempt = 0, ""
        if student.file == "broken" and student.second_attempt not in ("worse", "better"):
            student.second_attempt = ""
        if student.file != "readable" or student.second_attempt:
            student.second_exercise_by_hand = None
        if student.flag == "unchecked":
            student.exercises = (student.exercises[0], 0)
        if random.random() < 0.5:
            student.confirmed = tuple(random.sample(CONFIRMABLE, 3))
    return students


def add_mishap(random, student, platform):
    choices = [
        ("file", ["broken", "missing"]),
        ("days_late", [1, 2, 3, 12]),
        ("days_late", [1, 2]),
        ("essay", [None]),
        ("flag", list(FLAGS)),
        ("extension", [1, 2]),
        ("bonus", [1, 2, -3]),
        ("bonus_in_table", [1, 3]),
        ("has_zero_adjustment", [True]),
        ("second_exercise_by_hand", [0, 6]),
        random.choice([("new_total", [0, 12]), ("is_excused", [True])]),
    ]
    if platform == "Blackboard":  # the other platforms' downloads have only the last attempt
        choices += [("second_attempt", SECOND_ATTEMPTS)] * 3
    name, values = random.choice(choices)
    setattr(student, name, random.choice(values))


def expected_mark(student, platform):
    """Return the points, HELD, EXCUSED, or None if there is nothing to enter."""
    if student.is_excused:
        return EXCUSED
    if student.new_total is not None:
        return max(0, student.new_total + student.bonus)
    if student.file == "missing":
        is_entered = student.bonus or student.bonus_in_table or student.has_zero_adjustment
        return max(0, student.bonus_in_table + student.bonus) if is_entered else None
    points, days, doubts = graded_attempt(student)
    if platform == "Canvas" and days:  # it does not say how late, so any extension covers it
        days = 0 if student.extension else 1
        doubts |= {"canvas-late"} if days else set()
    if student.bonus and student.bonus == student.bonus_in_table:
        doubts.add("twice")
    if student.has_zero_adjustment and not student.bonus_in_table:  # stored semester files settle it in this way
        doubts -= {"problem"}
    if doubts - set(student.confirmed):
        return HELD
    return max(0, after_penalty(student, points, days) + student.bonus)


def after_penalty(student, points, days):
    return max(0, points + student.bonus_in_table - PER_DAY * max(0, days - student.extension))


def graded_attempt(student):
    """Return the points of the attempt that counts, how many days late it is, and what is in doubt."""
    if student.file == "broken" and not student.second_attempt:
        return 0, 0, {"problem"}
    doubts = {"unread"} if student.essay is None else set()
    if student.second_attempt in ("all wrong", "worse", "better"):
        points, days = sum(student.second_exercises) + (student.essay or 0), days_of_second(student)
        with_first = after_penalty(student, sum(student.exercises) + (student.essay or 0), student.days_late)
        if student.second_attempt == "all wrong" and with_first > after_penalty(student, points, days):
            doubts.add("attempt")
        return points, days, doubts
    first, second = student.exercises
    by_hand = student.second_exercise_by_hand
    points = first + (second if by_hand is None else by_hand) + (student.essay or 0)
    second_may_gain = second < 10 and by_hand is None
    if {"": False, "flag": True, "unchecked": second_may_gain, "version": first < 10 or second_may_gain}[student.flag]:
        doubts.add(student.flag)
    if student.second_attempt == "broken" and points < MOST:
        doubts.add("attempt")
    return points, student.days_late, doubts


def days_of_second(student):
    return student.days_late + 1 if student.days_late else 0


def name_in_download(student, platform, second=False):
    if platform == "Moodle":
        folder = moodle(f"Student {student.login}", student.number)
        return f"{folder}/hw ({1 + second})" if student.second_attempt else folder
    if platform == "Canvas":
        late = "LATE_" if student.days_late else ""
        return f"{student.login}student_{late}{student.number}_{9000 + 2 * student.number + second}_hw"
    day, hour = (days_of_second(student), 16) if second else (student.days_late, 15)
    return f"hw_{student.login}_attempt_2026-10-{10 + day}-{hour}-00-00_hw"


def hand_ins_of(student, platform):
    def attempt(name, kind, exercises, flags):
        if kind == "blank":
            return blank_hand_in(name, written=5)
        if kind == "broken":
            return hand_in(name, 0, 0, written=5, checks=[], problem="the file is not valid JSON")
        return hand_in(name, *exercises, written=5, flags=flags)

    if student.file != "missing":
        flags = [FLAGS[student.flag]] if student.flag else []
        yield attempt(name_in_download(student, platform), student.file, student.exercises, flags)
    if student.second_attempt:
        yield attempt(name_in_download(student, platform, True), student.second_attempt, student.second_exercises, [])


def gradebook_lines(students, platform):
    """Yield the table that the platform gives the lecturer, with no marks in it."""
    if platform == "Blackboard":
        yield f"Last Name,First Name,Username,Student ID,{COLUMNS[platform][1]}"
        yield from (f"{student.login},Student,{student.login},{student.number}," for student in students)
    elif platform == "Canvas":
        yield from ("Student,ID,SIS Login ID,Section,hw (2)", f"Points Possible,,,,{MOST}")
        yield from (f'"{student.login}, Student",{student.number},{student.login},DS,' for student in students)
    else:
        yield "Identifier,Full name,Email address,Status,Grade,Maximum Grade,Last modified (submission)"
        yield from map(worksheet_row, students)


def worksheet_row(student):
    status, time = "Submitted for grading", f"2026-10-{10 + student.days_late} 15:00"
    if student.file == "missing":
        status, time = "No submission", "-"
    elif student.days_late:
        days = f"{student.days_late - 1} days " if student.days_late > 1 else ""
        status += f" - {days}15 hours late"
    return f"Participant {student.number},Student {student.login},{key_of(student, 'Moodle')},{status},,{MOST},{time}"


def key_of(student, platform):
    """Return what the platform's table and the lecturer's files call a student."""
    return f"{student.login}@uni.example" if platform == "Moodle" else student.login


def decisions_of(student, platform):
    decisions = []
    if student.extension:
        decisions.append(("extension", f"days = {student.extension}"))
    if student.bonus:
        decisions.append(("adjustment", f"points = {student.bonus}"))
    if student.has_zero_adjustment:
        decisions.append(("adjustment", "points = 0"))
    if student.new_total is not None:
        decisions.append(("adjustment", f"new_total = {student.new_total}"))
    if student.is_excused:
        decisions.append(("excused", ""))
    for heading, line in decisions:
        yield f'[[{heading}]]\nstudent = "{key_of(student, platform)}"\nwork = "hw"\nreason = "Why: {line}"\n{line}'


def marks_of(student):
    """Yield the cells under question and points in the lecturer's table."""
    if student.essay is not None and (student.file == "readable" or student.second_attempt):
        yield f"essay,{student.essay}"
    if student.second_exercise_by_hand is not None:
        yield f"e2,{student.second_exercise_by_hand}"


def write_rules(students, platform):
    """Write the gradebook, the tables of marks and the semester file into the current folder."""
    write("class.csv", "\n".join(gradebook_lines(students, platform)) + "\n")
    rows = [f"{key_of(student, platform)},{cells}\n" for student in students for cells in marks_of(student)]
    write("marks.csv", "student,question,points\n" + "".join(rows))
    rows = [f"{key_of(student, platform)},{student.bonus_in_table or ''}\n" for student in students]
    write("bonuses.csv", "student,bonus\n" + "".join(rows))
    lines = ['class = "class.csv"', 'time_zone = "UTC"', "late_penalty = 10", "[[work]]", 'name = "hw"', "weight = 1"]
    lines += ['reports = "hw"', 'due = "2026-10-10 23:59"', 'marks = ["marks.csv", "bonuses.csv"]']
    for kind in CONFIRMABLE:
        if confirmed := [key_of(student, platform) for student in students if kind in student.confirmed]:
            lines.append(f"confirm.{kind} = {json.dumps(confirmed)}")
    lines += [decision for student in students for decision in decisions_of(student, platform)]
    write("semester.toml", "\n".join(lines) + "\n")


def write_class(students, platform):
    """Write the graded hand-ins too."""
    write_graded("hw", [entry for student in students for entry in hand_ins_of(student, platform)])
    write_rules(students, platform)
