"""The marks by the manuals' rules, in exact fractions, from what each student was made to do. It imports no dslab."""

from datetime import timedelta
from fractions import Fraction
from math import ceil, floor

from tests.semester.whole import story


def marked(number, rows, first):
    return sum(Fraction(story.mark_for(number, row, most)) for row, most in enumerate(rows, first))


def notebook(student, work, task):
    points = sum(Fraction(task["exercises"][one]) for one in story.solved(student, work, task["exercises"]))
    points += sum(marked(student.number, rows, 1) for page, rows in enumerate(task["pages"])
                  if story.writes(student, page))
    return points, sum(map(Fraction, task["exercises"].values())) + sum(map(sum, task["pages"]))


def exam(student, work, task):
    questions, templates = task["parts"][student.login], task["templates"]
    witness, struck_in, struck = story.STRUCK
    points = Fraction(0)
    for number, parts in enumerate(questions, 1):
        if (student, work, number) == story.APPEAL[:3]:
            points += story.APPEAL[3]
        elif work == struck_in and templates[student.login][number - 1] == templates[witness.login][struck - 1]:
            points += 6
        else:
            points += Fraction(6, parts) * sum(story.knows(student, number, part) for part in range(parts))
    points += sum(Fraction(story.mark_for(student.number, place, most)) for place, most in enumerate(task["problems"])
                  if story.writes(student, place))
    return points, 6 * len(questions) + sum(map(Fraction, task["problems"]))


def project(student, work, task):
    points = Fraction(str(task["automatic"][student.team]))
    rubric = task.get("rubric", story.OLD_RUBRIC)  # the stored task has none
    points += marked(list(story.PROJECTS).index(student.team), rubric.values(), 0)
    return points + (story.DEFENCE[1] if student == story.DEFENCE[0] else 0), 100


def days_late(student, work, has_times):
    late, extra = story.LATE.get((student, work)), story.EXTRA_DAYS.get((student, work), 0)
    if not late:
        return 0
    if not has_times:  # Canvas says only LATE
        return 0 if extra else 1
    return max(0, ceil(late / timedelta(days=1)) - extra)


def percent(student, work, task, has_times):
    """Of one piece of work; None if it is excused."""
    if (student, work) in story.EXCUSED:
        return None
    if (student, work) in story.ABSENT:
        return Fraction(0)
    points, most = (exam if work in story.EXAMS else project if work == "Project" else notebook)(student, work, task)
    penalty = Fraction(story.PERCENT_A_DAY, 100) * most * days_late(student, work, has_times)
    return 100 * Fraction(max(0, points - penalty)) / most


def rounded(number):
    return Fraction(floor(100 * number + Fraction(1, 2)), 100)


def final_mark(student, tasks, has_times):
    """The student's row of marks.csv, as far as it is calculated."""
    shares = {work: percent(student, work, task, has_times) for work, task in tasks.items()}
    best = sorted(shares[one] for one in story.NOTEBOOKS if shares[one] is not None)[-story.BEST_SHEETS:]
    shares["Sheets"] = sum(best) / len(best)
    weights = {name: weight for name, weight in story.WEIGHTS.items() if shares[name] is not None}
    total = rounded(sum(weight * shares[name] for name, weight in weights.items()) / sum(weights.values()))
    passed = total >= story.PASS and rounded(shares["Final"]) >= story.MINIMUM_IN_FINAL
    grade = next(grade for grade, lowest in story.SCALE.items() if total >= lowest and (passed or lowest < story.PASS))
    return {"total": total, "status": "final", "grade": grade, "result": "passed" if passed else "failed",
            **{f"{name} (%)": share and rounded(share) for name, share in shares.items()}}
