"""Reads the tables in which an instructor gives points, bonuses, deductions and excuses."""

from __future__ import annotations

import math
import re
from collections.abc import Collection, Iterator

from dslab.marks.manual_marks import SAY_WHICH, Mark
from dslab.marks.platforms.columns import column_of
from dslab.marks.platforms.headings import (
    NO,
    PART_HEADING,
    QUESTION_HEADING,
    YES,
    cell_of,
    column_name,
    is_excused,
    kind_of,
    kinds_in,
    number_of,
    plain,
)
from dslab.marks.platforms.lists import Listing, Scope, TableDoubt
from dslab.marks.platforms.tables import GradebookError, Rows
from dslab.marks.platforms.unread import check_unread
from dslab.marks.text import some, visible

Reading = tuple[list[Mark], list[str], list[TableDoubt]]  # marks, lines on how they were read, and doubts
_EARNED = ("total", "points", "grade")
_VALUES = (*_EARNED, "add", "deduct")
_PERCENT = re.compile(r"(?i)%|per ?cent|prozent|pourcent|porcent|\bpct\b")
_MAXIMUM = re.compile(r"max(im\w+)?( ?(points|pts|marks?|score|grade|punkt\w+))?|(points|punkte) (possible|max)|out of"
                      r"|possible( points)?|von|(erreichbare|mogliche) punkte|hochstpunktzahl|bestwertung|bareme")
_OUT_OF = re.compile(r"(?i)(?:(?<!\d)/|\b(?:out of|of|von|sur|max[a-z]*\.?:?|pts:)|\((?=[\d.,]+ ?p)|\(0 ?[-–])"
                     r" ?(\d{1,4}(?:[.,]\d+)?)(?!\d)(?: ?p[a-z]*)?")


def _is_mark(text: str) -> bool:
    return number_of(text) is not None or plain(text) == "ex"


def _listing(name: str, rows: Rows, scope: Scope, most: float | None = None) -> Listing:
    """The table, with its row or column of maxima set apart, and with headings such as "Points /10" understood."""
    table = Listing(name, rows, scope, _is_mark, by_work=most is not None)
    for number, row in table.left_out.items():
        if most != 100 and _PERCENT.search(" ".join(row)) and not any(map(scope.find, filter(None, row))):
            table.doubt_rows(table.rows, f"{name}: row {number + 1} mentions percentages, so the numbers may not be "
                                         "points; convert them to points, or remove that row if they already are.")
    for number, row in list(table.rows.items()):
        if _MAXIMUM.fullmatch(plain(label := next(filter(None, row)))) and not scope.find(label) and not any(
                scope.find(cell) for cell in (*row, " ".join(row[:2])) if not _is_mark(cell)):
            table.left_out[number] = table.rows.pop(number)
    for at, heading in enumerate(table.headings):
        if _MAXIMUM.fullmatch(plain(heading)) and any(map(_is_mark, table.cells(at))):
            table.kinds[at] = "most"
        elif not table.kinds[at] and (kind := kind_of(_OUT_OF.sub("", heading))) in _VALUES:
            table.kinds[at] = kind
    table.take("most", table.places("most"))
    return table


def _maxima(table: Listing) -> set[float | None]:
    """The maxima that the heading of the points, a title or a row such as "Points Possible" states."""
    stated = []
    for at in [at for at, kind in table.taken.items() if kind in _EARNED]:
        stated += _OUT_OF.findall(heading := cell_of(table.headings, at))
        if (short := re.fullmatch(r"(.*)[(\[](\d{1,3})[)\]]", heading)) and kind_of(short[1]) in _EARNED:
            stated.append(short[2])  # behind another name, this is Canvas's number of the assignment
        if f"{heading} - Max Points" in table.headings:  # Gradescope's table of all assignments
            stated += table.cells(table.headings.index(f"{heading} - Max Points"))
        for row in table.left_out.values():
            if _MAXIMUM.fullmatch(plain(label := next(filter(None, row)))):
                stated.append(cell_of(row, at) or cell_of(row, 1))
            stated += re.findall(r"(?i)\b(?:out of|max\w*\.?(?: points)?:?) (\d+(?:[.,]\d+)?)", label[:200])
    return set(map(number_of, stated))


def _check_bare_number(table: Listing, number: int) -> None:
    """Refuses a number without a sign if the file's name, a title or a cell beside it may say that it is no bonus."""
    texts = [table.name, *(" ".join(row).strip() for at, row in table.left_out.items() if at < min(table.rows))]
    doubts = {"deduct"}
    if not table.text(number, "question"):
        texts += [cell for cell in table.rows[number] if kind_of(cell)]
        doubts.add("total")
    if text := next((one for one in texts if doubts & kinds_in(one)), ""):
        raise GradebookError(f'{table.where(number)}: the text "{visible(text, 60)}" makes it unclear whether the '
                             f"number means points to add; {SAY_WHICH}")


def _take_plain(table: Listing) -> None:
    """Without headings, a row is a student, points and perhaps a remark."""
    free = table.unknown()
    numbers = [at for at in free if any(_is_mark(cell) or is_excused(cell) for cell in table.cells(at))]
    numbers = numbers or [max(table.taken) + 1]
    table.taken |= dict.fromkeys(numbers[:1], "points")
    for number in table.rows:
        table.check_commas(number, _VALUES)
    table.take("points", [at for at in numbers if at == numbers[0] or any(map(_is_mark, table.cells(at)))])
    table.taken |= {at: "remark" for at in free if at not in table.taken}


def _take_columns(table: Listing, earned: str = "") -> None:
    """`earned` is the kind of the column that is known to have the points of the whole work."""
    for at in table.places("note"):
        is_grade = not table.places(*_VALUES) and any(map(_is_mark, table.cells(at)))
        table.kinds[at] = "grade" if is_grade else "remark" if not all(map(_is_mark, table.cells(at))) else ""
    for kind in (*_VALUES, "excused", "question", "version"):
        table.take(kind, table.places(kind))
    table.taken |= dict.fromkeys(table.places("remark"), "remark")
    filled = {kind: column_name(table.headings, at) for at, kind in table.taken.items() if table.cells(at)}
    vague = [filled[kind] for kind in ("points", "grade") if kind in filled]
    if vague and not earned and len(both := [filled[kind] for kind in _VALUES if kind in filled]) > 1:
        raise table.either(*both[:2])
    if shares := [filled[kind] for kind in _VALUES if kind != earned and _PERCENT.search(filled.get(kind, ""))]:
        raise GradebookError(f"{table.name}: a number under {shares[0]} could be a percentage or points; use points, "
                             'and remove the "%" from the heading')
    if {*_VALUES, "excused"} & set(table.taken.values()):
        return
    if words := [at for at in table.unknown() if all(map(is_excused, table.cells(at)))]:
        table.take("excused", words)
    elif numbers := [at for at in table.unknown() if any(map(_is_mark, table.cells(at)))]:
        raise GradebookError(f"{table.name}: a number under {column_name(table.headings, numbers[0])} could be a "
                             f"bonus, a deduction or a new total; {SAY_WHICH}")
    else:
        raise GradebookError(f'{table.name}: no column contains points; add one named "bonus", "deduction" or "new '
                             'total"')


def _decisions(table: Listing, number: int, are_earned: bool) -> Iterator[tuple[str, float]]:
    """The kind and the points of each decision in a row."""
    table.check_commas(number, _VALUES)
    if (said := table.text(number, "excused")) and plain(said) not in NO:
        if plain(said) not in YES and not is_excused(said):
            raise GradebookError(f'{table.where(number)}: it is not clear whether this student is excused; write "yes" '
                                 'or "no"')
        yield "excused", 0
    for kind in _VALUES:
        if is_excused(text := table.text(number, kind)):
            yield "excused", 0
        elif (points := number_of(text)) is not None:
            is_vague = kind in ("points", "grade") and not are_earned and not table.text(number, "version", "most")
            signed = is_vague and (points < 0 or text[0] == "+")
            if points < 0 and kind in _EARNED and not signed:
                raise GradebookError(f"{table.where(number)}: a mark cannot be {points:g}; enter the points earned (0 "
                                     "or more)")
            if kind in ("points", "grade") and points and not signed and not are_earned:
                _check_bare_number(table, number)
            yield ("add" if signed else kind), -abs(points) if kind == "deduct" else points
        elif "%" in text:
            raise GradebookError(f'{table.where(number)}: "{visible(text, 40)}" is not a number of points; enter '
                                 "points in a cell that is not formatted as a percentage")
        elif text:
            raise GradebookError(f'{table.where(number)}: "{visible(text, 40)}" is not a number of points; enter a '
                                 'number or "excused"')


def _hold_stored_percentage(table: Listing, number: int) -> bool:
    """Holds a row of a stored .xls table that has a percentage for points, and returns whether it is such a row.

    Earlier versions read 80% there as 0.8 points, so the table must still open. No confirmation makes the row count.
    """
    is_stored = table.name.lower().endswith(".xls") and table.name not in table.scope.new
    if not is_stored or "%" not in table.text(number, *_VALUES):
        return False
    detail = f"{table.where(number)}: a percentage is not a number of points; enter the points instead."
    table.doubts.append(TableDoubt("unfit", (table.whom(number)[1],), detail))
    return True


def read_marks(name: str, rows: Rows, scope: Scope) -> Reading:
    """Reads a table of marks for graded hand-ins.

    Raises:
        GradebookError: a row or a column can't be meant as it is, or can mean two things.
    """
    table = _listing(name, rows, scope)
    if not table.rows and not table.headings and table.left_out:
        raise GradebookError(f"{name}: no row contains both a student and points; write one such row per student")
    questions = {at: found[1] for at, heading in enumerate(table.headings)
                 if (found := QUESTION_HEADING.fullmatch(plain(_OUT_OF.sub("", heading))))}
    others = [at for at in table.places(*_VALUES, "excused", "question") if at not in questions]
    titles = [name, *(" ".join(row) for at, row in table.left_out.items() if at < min(table.rows, default=0))]
    are_changes = any(kinds_in(title) & {"add", "deduct"} for title in titles)
    if questions and not are_changes and name not in scope.accepted:  # an earlier version's reading stands
        if not others:
            return _read_columns(table, questions)
        problem = (f"{name}: marks for individual questions are not read when the table also has "
                   f"{column_name(table.headings, others[0])}")
        if {"code", "q1a"} <= set(map(plain, table.headings)):  # an exam's typed answers
            raise GradebookError(f"{problem}; remove that column")
        marked = {questions[at] for at in questions if table.cells(at)}
        if marked and "1" not in marked and others[0] in table.places("total"):  # the short questions would be lost
            raise GradebookError(f"{problem}, which replaces all of a student's points; if it is only their sum, "
                                 "remove that column, and otherwise remove the question columns")
    if table.rows:
        (_take_columns if table.headings else _take_plain)(table)
    return _read(table)


def _read_columns(table: Listing, questions: dict[int, str]) -> Reading:
    """Reads a table with one row per student and one column per question. It may hold an exam's typed answers too."""
    for at, question in questions.items():
        if "%" in table.headings[at] or list(questions.values()).count(question) > 1:
            raise GradebookError(f"{table.name}: question {question} must have exactly one column, with points rather "
                                 "than percentages")
    table.taken |= dict.fromkeys(questions, "points")
    marks = []
    for number, row in table.rows.items():
        if _hold_stored_percentage(table, number):
            continue
        table.check_commas(number, _VALUES)
        for at, question in questions.items():
            if (text := cell_of(row, at)) in ("", "-"):
                continue
            where = f"{table.name}, row {number + 1}, column {column_name(table.headings, at)}"
            if (points := number_of(text)) is None or text[0] == "+" or points < 0:
                raise GradebookError(f'{where}: "{visible(text, 40)}" is not a mark; enter the points earned, or leave '
                                     "the cell empty")
            most = next(map(number_of, _OUT_OF.findall(table.headings[at])), None)
            marks.append(Mark(table.name, where, *table.whom(number), "points", points, question, "", "", most))
    of_answers = [at for at, heading in enumerate(map(plain, table.headings))
                  if heading in ("code", "version") or PART_HEADING.fullmatch(heading)]
    for at in table.places("remark"):  # it belongs to no single question, so it is reported as unread
        table.kinds[at] = ""
    check_unread(table, 'name it after its question, such as "Q8"', of_answers)
    return marks, table.how_read(), table.doubts


def read_points(name: str, rows: Rows, scope: Scope, most: float, column: str = "") -> Reading:
    """Reads a table of work that was marked elsewhere, out of `most`. Its points come as marks of the kind "total".

    Raises:
        GradebookError: as `read_marks`; or the table states another maximum.
    """
    table = _listing(name, rows, scope, most)
    place = _place_of_points(table, column)
    shown, is_general = column_name(table.headings, place), table.kinds[place] in ("points", "grade")
    if _PERCENT.search(shown) and not (column and most == 100):
        raise GradebookError(f"{name}: {shown} may contain percentages; name it under `column`, with max_points = 100")
    kind = "total" if table.kinds[place] == "total" else "points"
    passed_over = [at for at in table.places(*_EARNED, "note") if "new" not in kinds_in(table.headings[at])]
    table.kinds = ["" if known in (*_EARNED, "question") else known for known in table.kinds]
    table.kinds[place] = kind
    _take_columns(table, earned=kind)
    others = [at for at in table.unknown() if column and not is_general and any(map(_is_mark, table.cells(at)))]
    if others and (changes := [at for at in table.places("add", "deduct", "excused") if table.cells(at)]):
        raise GradebookError(f"{name}: {column_name(table.headings, changes[0])} could apply to {shown} or to "
                             f"{column_name(table.headings, others[0])}; use a separate table for each piece of work")
    marks, lines, _ = _read(table, [*others, *passed_over], are_earned=True)
    for mark in marks:
        if mark.most is not None and mark.most != most:
            raise GradebookError(f"{mark.where}: the table's points are out of {mark.most:g}, but `max_points` is "
                                 f"{most:g}; correct one of them")
    if most >= 5 and 0 < max((mark.points for mark in marks if mark.kind == kind), default=0) <= 1:
        table.doubt_rows([number for number in table.rows if number_of(table.text(number, kind))],
                         f"{name}: nobody has more than 1 of {most:g} points; if these are fractions, set "
                         "max_points = 1.")
    return [mark._replace(kind="total") if mark.kind == kind else mark for mark in marks], lines, table.doubts


def _place_of_points(table: Listing, column: str) -> int:
    if not table.headings:
        raise GradebookError(f'{table.name}: it needs a row of headings, such as "student" and "points"')
    free = [at for at, heading in enumerate(table.headings) if heading and at not in table.taken]
    likely = table.places(*_EARNED) or [at for at in table.places("", "note") if at in free]
    place = column_of(table.headings, column) if column else likely[0] if len(likely) == 1 else None
    if place is None or place not in free:
        listed = some(column_name(table.headings, at) for at in free)
        raise GradebookError(f"{table.name}: it is not clear which column contains the points earned (found: "
                             f'{listed}); name the right column "points", or specify it under `column`')
    return place


def _parts_of_the_sum(table: Listing) -> list[int]:
    """The unknown columns of numbers, if they add up to the points in every row."""
    places = [at for at in table.unknown() if all(map(_is_mark, table.cells(at)))]
    for number, row in table.rows.items():
        parts = sum(number_of(cell_of(row, at)) or 0 for at in places)
        if len(places) < 2 or not math.isclose(parts, number_of(table.text(number, *_EARNED)) or 0):
            return []
    return places


def _read(table: Listing, other_work: Collection[int] = (), are_earned: bool = False) -> Reading:
    name, maxima = table.name, _maxima(table)
    marks: list[Mark] = []
    empty: list[str] = []
    taken_off = [points for number in table.rows if (points := number_of(table.text(number, "deduct")))]
    if taken_off and min(taken_off) < 0 < max(taken_off):
        raise GradebookError(f"{name}: among the deductions, {min(taken_off):g} could either deduct or restore points; "
                             'use the same sign throughout, and put points to add in a "bonus" column')
    for number, row in table.rows.items():
        if _hold_stored_percentage(table, number):
            continue
        decisions, remark = list(_decisions(table, number, are_earned)), table.text(number, "remark")
        if table.headings and table.taken.get(len(table.headings) - 1) == "remark":  # its commas have no quotes
            remark = ", ".join(filter(None, [remark, *row[len(table.headings):]]))
            table.rows[number] = row[: len(table.headings)]
        if not decisions and remark and not table.text(number, "excused") and name not in table.scope.shared:
            raise GradebookError(f"{table.where(number)}: the row has a remark but no points; enter the points, or 0")
        if ("excused", 0) in decisions and not any(points for _, points in decisions):
            decisions = [("excused", 0)]
        elif is_excused(remark):
            table.doubt_rows([number], f"{table.where(number)}: a remark does not excuse a student; enter EX as the "
                                       "points, or reword the remark.")
        if len(decisions) > 1 and {"total", "excused"} & {kind for kind, _ in decisions}:
            what = "total" if table.text(number, "total") else '"excused" entry'
            raise GradebookError(f"{table.where(number)}: this row's {what} conflicts with its other points; keep only "
                                 "one")
        is_marking = are_earned or table.text(number, "version")  # there, "rejected" may be about a message
        if any(kind == "excused" or (points > 0 and (kind == "add" or not is_marking)) for kind, points in decisions):
            table.doubt_if_refused(number)
        empty += [str(number + 1)] * (not decisions)
        if len(stated := {*maxima, number_of(table.text(number, "most"))} - {None}) > 1:
            raise GradebookError(f"{table.where(number)}: the table states different maxima for it; keep one")
        for kind, points in decisions:
            marks.append(Mark(name, table.where(number), *table.whom(number), kind, points,
                              table.text(number, "question"), remark, table.text(number, "version"),
                              most=next(iter(stated), None) if kind in _EARNED else None))
            remark = ""  # the student reads it once
    check_unread(table, 'name the column "bonus", "deduction" or "excused" (new deadlines belong in a table of '
                        "extensions)",
                 [*other_work, *_parts_of_the_sum(table)])
    for at in table.places("remark"):
        if table.cells(at) and not plain(table.headings[at]).startswith(("remark", "feedback")):
            table.inform(f"{name}: students will see the text under {column_name(table.headings, at)}. Rename "
                         'the column "remark" to confirm this, or "ignore" to hide the text.')
    lines = table.how_read() + [f"{name}: rows without points: {some(empty, 100)}."] * bool(empty)
    if not marks and not table.doubts:
        table.inform(f"{name}: this table of marks contains no points; fill them in, or omit the table.")
    return marks, lines, table.doubts
