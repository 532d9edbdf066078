"""Holds the commands' output, their files and the platform's cells to the ledger.

One loss is only counted, since no program can prevent it: a mark that is typed after the last download, in a cell that
the upload has to change by all that the download shows. A killed `week` counts as an export that was not uploaded.
"""

import json
import re
import tomllib
from pathlib import Path
from statistics import mean

from tests.semester.deciding import rows as decision_rows
from tests.semester.played.ledger import EXCUSED

DIFFERENCE = re.compile(r"on the platform, (?!and it stays)|in the last export, |not uploaded|`accept\.")


class BrokenPromiseError(AssertionError):
    """Its arguments are the kind of failure, and the details."""


def require(condition, kind, details):
    if not condition:
        raise BrokenPromiseError(kind, details)


def lines_on(lecturer, student, *marks):
    """Return the last command's lines that name a student and these numbers, in whatever words."""
    platform = lecturer.platform
    name = re.compile(rf"\b({platform.names[student]}|{platform.mails[student].partition('@')[0]})\b")
    numbers = {mark for mark in marks if mark not in (None, EXCUSED)}
    lines = filter(name.search, lecturer.last.said.splitlines())
    return [line for line in lines if numbers <= set(map(float, re.findall(r"\b\d+(?:\.\d+)?\b", line)))]


def mark_of_line(line):
    """Return the mark of a line such as `accept."s2" = 8`, or None if it has only a placeholder."""
    try:
        return tomllib.loads("mark =" + line.rpartition("=")[2])["mark"]
    except tomllib.TOMLDecodeError:
        return None


def differing_cells(lecturer, work, student, mark):
    """Return the filled cells of the last downloads that differ from a mark, and that no line settles."""
    if student in work.excused and lecturer.is_moodle:
        return []  # its import cannot empty a cell
    agreeing = (None, lecturer.platform.shown(work, mark) or 0, work.overrule.get(student))
    return [cell for cell in lecturer.last_downloads[work.name].cells(student) if cell not in agreeing]


def check_last_downloads(lecturer, rows):
    """Hold the final marks to the last downloads and the lines of the semester file, without the ledger."""
    for work in lecturer.works:
        for student, row in rows.items():
            if row["status"] != "final":
                continue
            cell = row[f"{work.name} (%)"]
            words = {"not handed in": None, "excused": EXCUSED}
            mark = words[cell] if cell in words else round(float(cell) * work.most / 100, 2)
            differing = differing_cells(lecturer, work, student, mark)
            details = f"s{student} in {work.name}: {mark} is final"
            require(not differing, "final despite the last download", f"{details} beside {differing}")
            shown = lecturer.last_downloads[work.name].gradebook.get(student)
            is_overruled = shown is not None and work.overrule.get(student) == shown
            has_line = student in work.accept | work.excused or is_overruled
            is_unknown = lecturer.last_downloads[work.name].is_unknown(student)
            require(has_line or not is_unknown, "final despite the last download", f"{details} in a locked row")
            lecturer.counts["final marks beside a download"] += 1


def check_locked_rows(lecturer, work):
    """`week` names each row whose grade it cannot know, unless a line says what counts."""
    for student in lecturer.platform.names.keys() - (work.accept | work.overrule | work.excused).keys():
        if lecturer.last_downloads[work.name].is_unknown(student):
            require(lines_on(lecturer, student), "unnamed locked row", f"s{student} in {work.name}")
            lecturer.counts["locked rows named"] += 1


def check_questions_on_attempts(lecturer):
    """An ordinary second upload is final without a question."""
    for work in lecturer.works:
        if not Path("reports", work.name, "decisions.csv").exists():
            continue
        present = lecturer.in_zip.get(work.name, {})
        names = tuple(
            f"{name} (" for student, name in lecturer.platform.names.items() if work.has_rival(student, present)
        )
        for row in decision_rows(Path("reports", work.name)):
            if row["reason"] == "attempt" and not row["decision"]:
                require(row["student"].startswith(names), "needless question", f"{work.name}: {row['evidence']}")
                lecturer.counts["questions on attempts"] += 1


def check_absent_hand_ins(lecturer, work):
    """A hand-in that the last download lacks gives no points, and its student is named."""
    exported = json.loads(Path("reports", work.name, "export.json").read_bytes())["students"]
    points = {student["mail"]: student["points"] for student in exported}
    decided = work.accept | work.excused | work.new_total | work.seen | work.bonus | work.adjustment
    for student in lecturer.platform.names.keys() - decided.keys():
        author = work.partner.get(student, student)
        if author in work.graded and author not in lecturer.in_zip[work.name]:
            details = f"s{student} in {work.name}"
            require(points.get(lecturer.platform.mails[student]) is None, "an absent hand-in counts", details)
            require(lines_on(lecturer, student), "unnamed absent hand-in", details)
            lecturer.counts["absent hand-ins named"] += 1


def is_disputed(lecturer, work, student):
    """Tell whether the last download has a typed mark that differs from ours, and that no line settles."""
    ours = lecturer.platform.shown(work, work.mark(student))
    return work.seen.get(student) not in (None, ours or 0, work.overrule.get(student))


def is_named(lecturer, work, student, theirs):
    ours = work.mark(student)
    return any(lines_on(lecturer, student, theirs, mark) for mark in (ours, lecturer.platform.shown(work, ours)))


def is_in_step(lecturer, work, student, is_final):
    """Tell whether the platform and the last export have the mark that counts, and for `semester` the downloads too."""
    ours = lecturer.platform.shown(work, work.mark(student))
    if ours is None and work.mark(student) == EXCUSED:
        return False  # Moodle has no sign for it, so the lecturer may be reminded
    is_unasked = work.accept_all and student in work.seen and student not in work.accept
    if is_unasked and student not in work.confirmed:
        return False  # the mark may be older than our first upload
    last = lecturer.last_downloads[work.name]
    if student in last.locked | work.in_doubt or (is_final and any(cell != ours for cell in last.cells(student))):
        return False
    return ours == work.exported.get(student) == lecturer.platform.cells[work.name].get(student)


def check_differences(lecturer, works, on_totals=None):
    """`on_totals` are the lines of `semester` that speak of totals; other commands have None."""
    is_final = on_totals is not None
    for student in lecturer.platform.names:
        disputed = [work for work in works if is_disputed(lecturer, work, student)]
        for work in disputed:
            details = f"s{student} in {work.name}: typed {work.seen[student]}, ours {work.mark(student)}"
            require(is_named(lecturer, work, student, work.seen[student]), "unnamed difference", details)
            lecturer.counts["differences named"] += 1
        said = "\n".join(line for line in lines_on(lecturer, student) if line not in (on_totals or ()))
        if not disputed and all(is_in_step(lecturer, work, student, is_final) for work in works):
            require(not DIFFERENCE.search(said), "false alarm", said)


def check_other_columns(lecturer, before, filled):
    for column, cells in lecturer.platform.cells.items():
        require(column == filled or cells == before[column], "another column is changed", f"{column} by {filled}")


def check_upload(lecturer, work, before):
    downloaded = lecturer.downloaded[work.name]
    for student in downloaded.keys() & lecturer.platform.names.keys():
        cell, typed = lecturer.platform.cells[work.name].get(student), work.typed.get(student)
        ours = lecturer.platform.shown(work, work.mark(student))
        details = f"s{student} in {work.name}: {before.get(student)} became {cell}, and ours is {ours}"
        if lecturer.platform.is_locked(work, student):
            continue  # no import changes it
        if work.is_held(student):
            require(cell == before.get(student), "a held mark is uploaded", details)
        elif typed is not None and typed != work.seen.get(student):
            must_change = work.maybe_ours[student] != {downloaded[student]} and not is_disputed(lecturer, work, student)
            require(cell == typed or (must_change and (cell or 0) == (ours or 0)), "typed mark is lost", details)
            lecturer.counts["typed after the download, and overwritten"] += cell != typed
        elif is_disputed(lecturer, work, student):
            require(cell == before[student], "typed mark is lost", details)
        elif work.mark(student) is None and cell == 0:  # points are taken back
            require(before.get(student) is not None or work.maybe_ours[student] - {None}, "wrong cell", details)
        elif ours is None and cell is not None:  # Moodle's import cannot empty a cell
            require(cell == before.get(student), "wrong cell", details)
            require(lines_on(lecturer, student, cell), "unnamed difference", details)
        else:
            require(cell == ours, "wrong cell", details)


def check_final_mark(lecturer, student, row, may_be_exported=False):
    percents, may_wait, must_wait = [], False, False
    for work in lecturer.works:
        mark, cell = work.mark(student), row[f"{work.name} (%)"]
        details = f"s{student} in {work.name}: {cell} for {mark} of {work.most}"
        if is_disputed(lecturer, work, student):
            must_wait = True
            continue
        ours = lecturer.platform.shown(work, mark)
        differing = differing_cells(lecturer, work, student, mark)
        if differing and not may_be_exported:
            require(
                any(is_named(lecturer, work, student, theirs) for theirs in differing), "unnamed difference", details
            )
        if differing or lecturer.last_downloads[work.name].is_unknown(student):
            may_wait = True
            if row["status"] != "final" and not cell[0].isdigit():
                continue
        if mark in (None, EXCUSED):
            require(cell == {None: "not handed in", EXCUSED: "excused"}[mark], "wrong final mark", details)
        else:
            require(cell == f"{100 * mark / work.most:.2f}", "wrong final mark", details)
        if mark != EXCUSED:
            percents.append(100 * (mark or 0) / work.most)
        theirs = [work.exported.get(student), lecturer.downloaded[work.name].get(student)]
        known = theirs[1:] if work.is_download_newer else theirs
        if not may_be_exported and (ours or 0) not in [old or 0 for old in known]:
            require(any(is_named(lecturer, work, student, old) for old in theirs), "unnamed difference", details)
    details = f"s{student}: {row['total']}, {row['status']}"
    if must_wait:
        require(row["status"] == "provisional", "final despite a difference", details)
    elif percents and (row["status"] == "final" or not may_wait):
        require(row["status"] == "final", "false alarm", details)
        require(abs(float(row["total"]) - mean(percents)) < 0.0051, "wrong final mark", details)
