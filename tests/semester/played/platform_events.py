"""Events that begin on the platform: its own zeros and penalties, overrides, comments, moved deadlines and slips."""

import re

from tests.semester.played.ledger import EXCUSED
from tests.semester.played.oracle import check_final_mark, check_last_downloads, lines_on, require

COMMENTS = (
    "Well argued.",
    '<p>See <a href="https://example.org/slides">this</a>.</p><pre>if a&lt;b:\n    vote()</pre>',
    '<img src="sketch.png">',
)


def enter_zeros(lecturer, work):
    """At the deadline, everybody without a hand-in gets a 0."""
    for student in lecturer.platform.names:
        if student not in work.handed_in or work.handed_in[student].days_late:
            lecturer.type_mark(work, student, 0)


def comment(lecturer, work, student, random):
    if lecturer.is_moodle:
        lecturer.platform.comments[work.name, student] = random.choice(COMMENTS)
        if random.random() < 0.7:
            lecturer.download_table(work)


def override(lecturer, work, student, random):
    """Somebody types a mark into Moodle's gradebook. The two downloads follow in any order, or are forgotten."""
    mark = random.randint(1, 2 * work.most) / 2
    if not (lecturer.is_moodle and lecturer.platform.titles) or student in work.excused:
        return
    if mark not in (*work.maybe_ours[student], work.overrule.get(student)):
        lecturer.override(work, student, mark)
        lecturer.log.append(f"overrode with {mark}")
        downloads = [lecturer.download_class, lambda: lecturer.download_table(work)]
        for download in random.sample(downloads, random.randint(0, 2)):
            download()
        lecturer.semester()


def move_deadline(lecturer, work, _student, random):
    """The deadline moves in Moodle. `week` names who is late only here, and then the semester file follows."""
    if not lecturer.is_moodle:
        return
    lecturer.platform.days_moved[work.name] += random.choice([1, 3, 7])
    moved = lecturer.platform.days_moved[work.name]
    lecturer.download(work)
    lecturer.week(work)
    decided = work.extension | work.excused | work.new_total | work.accept | work.seen
    alone = work.graded.keys() - work.partner.values()  # a team is named by its hand-in
    for student in (alone & lecturer.platform.names.keys()) - decided.keys():
        if work.days_late(student) and work.graded[student].days_late <= moved:
            is_named = any(re.search(r"\blate\b", line) for line in lines_on(lecturer, student))
            require(is_named, "unnamed lateness", f"s{student} in {work.name}")
            lecturer.counts["latenesses named"] += 1
    work.days_moved = moved
    lecturer.week(work)
    lecturer.upload(work)


def forget_zone(lecturer, _work, _student, _random):
    """`semester` runs once without `time_zone`. Any mark that it still calls final must be right."""
    if not lecturer.is_zone_set:
        return
    lecturer.run("semester", "--out", "marks")
    right = lecturer.final_rows()
    lecturer.is_zone_set = False
    lecturer.run("semester", "--out", "marks")
    lecturer.is_zone_set = True
    for student, row in lecturer.final_rows().items():
        if row["status"] == "final":
            require(row["total"] == right[student]["total"], "final in a guessed zone", f"s{student}: {row['total']}")
        elif right[student]["status"] == "final":
            require("`time_zone`" in lecturer.last.said, "unnamed guess of a zone", lecturer.last.said)
            lecturer.counts["marks waiting for a zone"] += 1


def unassign(lecturer, work):
    """Canvas shows N/A for those without a mark. Only their totals wait, and only until they are excused."""
    students = {student for student in lecturer.platform.names if work.mark(student) is None}
    if lecturer.is_moodle or not students:
        return
    before = lecturer.final_rows()
    lecturer.platform.unassigned |= {(work.name, student) for student in students}
    lecturer.download_class()
    lecturer.run("semester", "--out", "marks")
    for student, row in lecturer.final_rows().items():
        if student in students:
            require(row["status"] == "provisional", "final despite N/A", f"s{student} in {work.name}")
        else:
            require(row == before[student], "false alarm", f"s{student}: {row}")
    work.excused |= dict.fromkeys(students, "Not assigned.")
    lecturer.run("semester", "--out", "marks")
    for student, row in lecturer.final_rows().items():
        check_final_mark(lecturer, student, row, may_be_exported=True)
    lecturer.counts["N/A excused"] += len(students)


def type_before_totals(lecturer):
    """Marks that are typed into Canvas after the last download survive the upload of the totals."""
    if lecturer.is_moodle:
        return
    typed = dict.fromkeys(lecturer.platform.names, 0.25)
    lecturer.platform.cells["hw1"] = dict(typed)
    lecturer.platform.upload_totals("marks/gradebook.csv")
    require(lecturer.platform.cells["hw1"] == typed, "another column is changed", "hw1 by the totals")


def _download_both(lecturer, work):
    lecturer.download_table(work)
    if lecturer.is_moodle:
        lecturer.download_class()


def _confirm_upload(lecturer, work, student):
    """Upload and download a work. Return the student's cell if it has our mark, and nothing else bears on it."""
    lecturer.connect_columns()
    _download_both(lecturer, work)
    lecturer.week(work)
    lecturer.upload(work)
    _download_both(lecturer, work)
    lecturer.week(work)
    if student in work.typed | work.accept | work.overrule | work.excused or work.mark(student) is None:
        return None
    return lecturer.platform.cells[work.name][student]


def slip(lecturer, work, student, random):
    """Somebody types a wrong mark, and restores ours after a command has seen it. The slip never counts afterwards."""
    if not (ours := _confirm_upload(lecturer, work, student)):
        return
    if not lecturer.is_moodle:
        mark = random.choice([ours / 2, 10 * work.most + 1, EXCUSED])
        lecturer.type_mark(work, student, mark)
    elif lecturer.platform.titles and random.random() < 0.5:
        lecturer.override(work, student, mark := ours / 2)
    else:
        lecturer.type_mark(work, student, mark := ours / 2)
    lecturer.log.append(f"slipped {mark}")
    _download_both(lecturer, work)
    random.choice([lecturer.semester, lambda: lecturer.week(work)])()
    if lecturer.platform.is_locked(work, student):
        lecturer.platform.override(work.name, student, None)
    lecturer.platform.put(work.name, student, ours)
    del work.typed[student]
    _download_both(lecturer, work)
    _end_doubt(lecturer, work, student, mark)
    if student not in work.overrule:  # somebody has typed it, so it stays if our mark changes
        work.typed[student] = work.seen[student] = ours
    lecturer.counts["slips taken back"] += 1


def _end_doubt(lecturer, work, student, slipped):
    """Canvas's download may look like an earlier one. If `semester` asks, she overrules the slip."""
    lecturer.run("semester", "--out", "marks")
    check_last_downloads(lecturer, rows := lecturer.final_rows())
    if rows[student]["status"] == "final":
        check_final_mark(lecturer, student, rows[student])
    elif not lecturer.is_moodle and any(work.name in line for line in lines_on(lecturer, student, slipped)):
        lecturer.settle(work, student, "overrule", slipped)
    lecturer.semester()


def penalise(lecturer, work, student, random):
    """The platform takes its own points off a late hand-in. In Moodle, only the gradebook shows that."""
    late = [other for other in lecturer.platform.names if other in work.graded and work.graded[other].days_late]
    if not late or (lecturer.is_moodle and not lecturer.platform.titles):
        return
    student, points = random.choice(late), 0.75
    if (ours := _confirm_upload(lecturer, work, student) or 0) <= points:
        return
    lecturer.counts["penalties"] += 1
    if not lecturer.is_moodle:
        lecturer.type_mark(work, student, ours - points)
        lecturer.download_class()
        lecturer.semester()
        return
    lecturer.platform.penalise(work.name, student, points)
    work.typed[student] = ours - points
    lecturer.download_class()
    if random.random() < 0.5:
        lecturer.download_table(work)  # it still has our mark
    lecturer.semester()
    lecturer.platform.penalise(work.name, student, 0)  # as the manual asks
    work.typed[student] = ours
    _download_both(lecturer, work)
    lecturer.semester()
