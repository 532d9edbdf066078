"""Draws the events of a semester, and plays them. An event that does not fit the moment does nothing."""

import shutil
from contextlib import chdir
from pathlib import Path
from random import Random
from string import ascii_uppercase
from tempfile import TemporaryDirectory

from tests.semester.played import platform_events
from tests.semester.played.lecturer import SEMESTER, Lecturer
from tests.semester.played.ledger import EXCUSED, HALF, RIGHT, WRONG, Work
from tests.semester.played.moodle import Moodle
from tests.semester.played.oracle import (
    BrokenPromiseError,
    check_final_mark,
    check_last_downloads,
    is_disputed,
    lines_on,
    require,
)
from tests.semester.played.platforms import Canvas

RULES = {"extension": (1, 2, 7), "excused": ("Ill.",), "adjustment": (-2, 1, 3), "bonus": (1, 6), "new_total": (3, 9)}
TITLES = ({"hw1": "Homework 1", "hw2": "Exercises hw2"}, {"hw1": "hw1", "hw2": "Quorums"}, {"hw1": "hw1", "hw2": "hw2"})
ZONES = ("Pacific/Auckland", "America/New_York", "Asia/Kolkata")  # New York's clocks change just after the deadline
DUE_FORMATS = (
    "{utc:%Y-%m-%d %H:%M} UTC",
    "{local:%Y-%m-%d %H:%M %Z}",
    "{local:%Y-%m-%d %H:%M} {local.tzinfo}",
    "{local:%Y-%m-%d %H:%M}",
)
GROUPS = {1: "team_102", 2: "red_team", 3: "the_late_shift"}  # 102 is also the second student's number in Canvas


def grade(lecturer, work, random, *flags):
    """Run `week`, perhaps after a killed run, and mark what is new. Upload it, unless that is forgotten."""
    if random.random() < 0.3:
        lecturer.kill(random.randrange(45), "week", work.name, f"{work.name}.zip", *flags)
    lecturer.week(work, *flags)
    if points := {text: random.randint(1, 10) for text in work.unmarked()}:
        random.choice([lecturer.mark_in_sheet, lecturer.mark_on_page])(work, points)
        lecturer.week(work)
    if random.random() < 0.85:
        lecturer.upload(work)


def next_work(lecturer, _work, _student, random):
    for work in lecturer.platform.works[len(lecturer.works) :][:1]:
        lecturer.works.append(work)
        students = list(lecturer.platform.names)
        late = random.choice(students)  # more would rightly raise a doubt about the deadline
        for student in random.sample(students, len(students) - 1):
            days_late = random.randint(1, 3) if student == late else 0
            lecturer.hand_in(work, student, random.choice([RIGHT, HALF, WRONG]), days_late)
        if work.has_zeros:
            platform_events.enter_zeros(lecturer, work)
        lecturer.download_hand_ins(work)
        if lecturer.is_moodle or work.has_zeros or random.random() < 0.5:
            lecturer.download_table(work)
        grade(lecturer, work, random)


def hand_in_again(lecturer, work, student, random):
    """A late or repeated hand-in may first come alone, or with the old worksheet, or with one of another name."""
    if student in work.partner:
        return
    old = work.handed_in.get(student)
    answer = random.choice([answer for answer in (RIGHT, HALF, WRONG) if not old or answer != old.answer])
    days = max(random.choice([0, 2, 7]), old.days_late if old else 0)
    lecturer.hand_in(work, student, answer, days, random.choice([None, old and old.text]))
    if random.choice([False, True]):
        lecturer.week_with_one_hand_in(work, student)
    lecturer.download_hand_ins(work)
    worksheet = random.choice(["new", "old", "by flag"]) if lecturer.is_moodle else "new"
    if worksheet == "old" and old:
        done = lecturer.run("week", work.name, f"{work.name}.zip", may_refuse=True)
        is_warned = any("worksheet" in line or "time" in line for line in lines_on(lecturer, student))
        require(is_warned, "old worksheet goes unnoticed", done.said)
        work.maybe_ours[student] |= set(range(work.most + 1))
    if worksheet == "by flag":
        path = f"{work.name} ({next(lecturer.serials)}).csv"
        lecturer.download_table(work, path=path)
        grade(lecturer, work, random, "--gradebook", path)
    else:
        lecturer.download_table(work)
        grade(lecturer, work, random)


def decide(lecturer, work, student, random):
    kind = random.choice(list(RULES))
    if kind != "excused" or student not in work.typed | work.seen | work.accept:
        getattr(work, kind)[student] = random.choice(RULES[kind])
        lecturer.log.append(f"{kind}: {getattr(work, kind)}")


def take_back(lecturer, work, _student, random):
    if rules := [(kind, student) for kind in (*RULES, "partner") for student in getattr(work, kind)]:
        kind, student = random.choice(rules)
        del getattr(work, kind)[student]
        lecturer.log.append(f"{kind}: {getattr(work, kind)}")


def strike_or_restore(_lecturer, work, _student, _random):
    work.is_struck = not work.is_struck


def form_team(lecturer, work, student, random):
    without = [other for other in lecturer.platform.names if other not in work.handed_in]
    if without and student in work.handed_in and not work.partner:
        work.partner[random.choice(without)] = student


def repair_check(lecturer, work, _student, random):
    work.is_repaired = True
    lecturer.download(work)
    grade(lecturer, work, random, "--again", {"hw1": "majority", "hw2": "quorum"}[work.name])


def type_mark(lecturer, work, student, random):
    """Somebody types a mark on the platform. It is none of ours that may still be on its way there."""
    marks = [halves / 2 for halves in range(1, 2 * work.most + 1)]
    if not lecturer.is_moodle and student not in work.accept:
        marks += [EXCUSED] * 4
    mark = random.choice(marks)
    if student not in work.excused and mark not in (*work.maybe_ours[student], work.overrule.get(student)):
        lecturer.type_mark(work, student, mark)
        lecturer.log.append(f"typed {mark}")
        if random.random() < 0.7:
            random.choice([lecturer.download_class, lambda: lecturer.download_table(work)])()


def settle(lecturer, work, _student, random):
    """Settle the differences of the last download, and repeat the week."""
    while disputed := [student for student in lecturer.platform.names if is_disputed(lecturer, work, student)]:
        lecturer.week(work)
        if not lecturer.pasted[work.name] and random.random() < 0.3:
            work.accept_all = True
            lecturer.log.append("accept_all")
        else:
            for student in disputed:
                lecturer.settle(work, student, random.choice(["accept", "overrule"]))


def rename(lecturer, _work, student, random):
    lecturer.enrol(student, f"Renamed {ascii_uppercase[student - 1]}{random.choice(ascii_uppercase)}")
    _download_everything(lecturer)


def join(lecturer, _work, _student, _random):
    student = max(lecturer.platform.mails) + 1
    lecturer.enrol(student, f"Student {ascii_uppercase[student - 1]}")
    _download_everything(lecturer)


def leave(lecturer, _work, student, random):
    others = lecturer.platform.names.keys() - {student}
    if len(others) > 2 and not any(student in work.partner.values() for work in lecturer.works):
        del lecturer.platform.names[student]
        lecturer.download_class()
        if random.random() < 0.5:
            _download_everything(lecturer)


def _download_everything(lecturer):
    lecturer.download_class()
    for work in lecturer.works:
        lecturer.download(work)


def wrong_zip(lecturer, work, _student, _random):
    other = Work({"hw1": "hw2", "hw2": "hw1"}[work.name], handed_in=work.handed_in)
    lecturer.platform.download_hand_ins(other, work.handed_in.keys() & lecturer.platform.names, "wrong.zip")
    before = reports()
    done = lecturer.run("week", work.name, "wrong.zip", may_refuse=True)
    require(done.status == 2 and reports() == before, "wrong download is taken", done.said)


def reports():
    return {path: path.read_bytes() for path in Path("reports").rglob("[!.]*") if path.is_file()}


def repeat_week(lecturer, work, _student, random):
    if random.random() < 0.6:
        lecturer.download(work)
    grade(lecturer, work, random)


def kill_and_go_on(lecturer, work, student, random):
    """`week` is killed after one decision, and repeated only after another. In between, no wrong mark is final."""
    lecturer.connect_columns()
    decide(lecturer, work, student, random)
    lecturer.kill(random.randrange(45), "week", work.name, f"{work.name}.zip")
    for other in lecturer.platform.names:
        work.exported[other] = lecturer.platform.shown(work, work.mark(other))  # or the kill came first
        work.maybe_ours[other].add(work.exported[other])
    if lecturer.run(*SEMESTER, may_refuse=True).status == 0:
        check_last_downloads(lecturer, rows := lecturer.final_rows())
        for other, row in rows.items():
            if row["status"] == "final":
                check_final_mark(lecturer, other, row, may_be_exported=True)
    take_back(lecturer, work, student, random)
    grade(lecturer, work, random)


def older_download(lecturer, work, student, random):
    """An older table takes the place of one that `week` has read."""
    table = f"{work.name}.csv" if lecturer.is_moodle else "class.csv"
    lecturer.download_table(work)
    shutil.copy2(table, "older.csv")
    type_mark(lecturer, work, student, random)
    lecturer.download_table(work)
    grade(lecturer, work, random)
    shutil.copy2("older.csv", table)
    lecturer.log.append("put the older table back")
    work.in_doubt = {student} & work.seen.keys()
    grade(lecturer, work, random)
    work.in_doubt = set()
    lecturer.download_table(work)


def fill_gradebook(lecturer, work, _student, _random):
    lecturer.download_table(work)
    lecturer.gradebook(work)
    lecturer.upload(work, f"filled-{work.name}.csv")


def final_marks(lecturer, _work, _student, random):
    if random.random() < 0.3:
        lecturer.kill(random.randrange(12), *SEMESTER)
    if random.random() < 0.5:
        lecturer.download_class()
    rows = lecturer.semester()
    if (not lecturer.is_moodle or lecturer.platform.titles) and random.random() < 0.5:
        lecturer.upload_totals(rows)


def finish(lecturer, random):
    """Settle, upload and download everything. Every mark is then final."""
    lecturer.connect_columns()
    for work in lecturer.works:
        lecturer.download(work)
        lecturer.download_class()
        settle(lecturer, work, None, random)
        lecturer.week(work)
        lecturer.upload(work)
        for student in lecturer.platform.names:
            cell = lecturer.platform.cells[work.name].get(student)
            if cell is not None and lecturer.platform.shown(work, work.mark(student)) is None:
                lecturer.platform.put(work.name, student, None)  # by hand, since Moodle's import cannot
                work.typed.pop(student, None)
    if random.random() < 0.5:
        lecturer.semester()  # with the downloads from before the upload
    for work in lecturer.works:
        lecturer.download_table(work)
    lecturer.download_class()
    for student, row in lecturer.semester().items():
        require(row["status"] == "final" or not row["total"], "never final", f"s{student}: {row['remarks']}")


ROUTINE = {next_work: 3, repeat_week: 4, final_marks: 4, fill_gradebook: 1, platform_events.comment: 2}
EVENTS = ROUTINE | {decide: 7, take_back: 3, strike_or_restore: 2, form_team: 2, type_mark: 5, settle: 2}
EVENTS |= {hand_in_again: 3, repair_check: 1, wrong_zip: 1, rename: 1, join: 1, leave: 1}
EVENTS |= {kill_and_go_on: 1, older_download: 1, platform_events.override: 3, platform_events.move_deadline: 2}
EVENTS |= {platform_events.slip: 2, platform_events.penalise: 2}


def is_routine(seed):
    """Tell whether a semester is one without differences."""
    return seed % 20 >= 18


def draw(seed):
    """Return a semester's events, each with a seed of its own, so that it stays the same when others are left out."""
    random = Random(seed)
    weights, length = (ROUTINE, 5) if is_routine(seed) else (EVENTS, 18)
    events = [(event, random.getrandbits(32)) for event in random.choices(list(weights), weights.values(), k=length)]
    events.insert(random.randrange(length), (platform_events.forget_zone, 0))
    return events


def choose_conventions(lecturer, seed):
    """Cycle through the time zones, the ways to write a deadline, and Canvas's names for files."""
    turn = seed // 2
    if turn % 5 < len(DUE_FORMATS):  # every fifth course never mentions a zone
        lecturer.zone, lecturer.is_zone_set = ZONES[turn % len(ZONES)], True
        lecturer.due_format = DUE_FORMATS[turn % 5]
    if not lecturer.is_moodle and turn % 2 == 0:
        lecturer.platform.groups = GROUPS


def play(seed, events=None, keep=None):
    """Play a semester, on Moodle if the seed is even. Return its lecturer, and its first failure or None."""
    random, events = Random(f"class {seed}"), draw(seed) if events is None else events
    works = [Work(name, has_text=random.random() < 0.35) for name in ("hw1", "hw2")]
    for work in works:
        work.has_zeros = random.random() < 0.3 and not is_routine(seed)
    lecturer = Lecturer(Canvas(works) if seed % 2 else Moodle(works, random.choice([*TITLES, *TITLES, None])))
    choose_conventions(lecturer, seed)
    for student, letter in enumerate("ABCD", 1):
        lecturer.enrol(student, f"Student {letter}")
    with TemporaryDirectory() as folder, chdir(folder):
        try:
            lecturer.download_class()
            next_work(lecturer, None, None, random)
            for event, own_seed in events:
                own = Random(own_seed)
                work, student = own.choice(lecturer.works), own.choice(list(lecturer.platform.names))
                lecturer.log.append(f"== {event.__name__} {work.name} s{student}")
                event(lecturer, work, student, own)
            lecturer.log.append("== finish")
            finish(lecturer, random)
            if is_routine(seed):
                require(not lecturer.last.warnings, "false alarm", lecturer.last.warnings)
            for work in lecturer.works:
                platform_events.unassign(lecturer, work)
            platform_events.type_before_totals(lecturer)
        except BrokenPromiseError as failure:
            if keep:
                shutil.copytree(folder, keep)
            return lecturer, failure
    return lecturer, None


def shorten(seed, kind):
    """Return a semester's events without those that its kind of failure does not need."""
    events = draw(seed)
    for at in reversed(range(len(events))):
        fewer = events[:at] + events[at + 1 :]
        if (failure := play(seed, fewer)[1]) and failure.args[0] == kind:
            events = fewer
    return events
