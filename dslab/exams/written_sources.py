"""Reads written problems: a lecturer's (see docs/writing-exam-questions.md), and those that the notes reserve."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import TypedDict

from dslab.common.places import ROOT
from dslab.exams.syllabus import Syllabus, read_syllabus, section_of
from dslab.exams.written_tasks import with_points
from dslab.exams.written_text import TextError, html_of
from dslab.marks.assignment import number, total
from dslab.marks.platforms.tables import GradebookError, read_bytes, text_in

SOURCES = ROOT / "notebooks" / "source"
POINTS_A_MARK = 2  # of the notes, so that a point takes about a minute here too
Line = tuple[int, str]

_AMOUNT, _UNIT = r"(\d{1,3}(?:[.,]\d\d?)?)", r" ?(?:points?|marks?|pts?|p)\.?"
_AT_THE_END = re.compile(rf"(?:^|\s)\**[(\[]{_AMOUNT}(?:{_UNIT})?[)\]]\**\.?\s*$", re.IGNORECASE)
_IN_FRONT = re.compile(rf"^\**[(\[]?{_AMOUNT}{_UNIT}[)\]]?\**:?\**\s", re.IGNORECASE)
_WITHIN = re.compile(rf"(?im)\*\*\({_AMOUNT}\)\*\*|[(\[]{_AMOUNT}{_UNIT}[)\]]|\s\({_AMOUNT}\)$")
_HEADING = re.compile(r"#{1,6}[ \t]*([^#\s].*?)[ \t#]*")
_ITEM = re.compile(r"(?:[-*+•]|\d+[.)])\s+")
_TASK_LABEL = re.compile(r"(?i)[-*+•>\s]*(?:part |task |question )?\(?([a-h]|\d)([).])[*:]*(?:\s|$)")
_FIELD = re.compile(r"(minutes|section|outcomes?)\s*:\s*(.*)", re.IGNORECASE)
_SECRET = re.compile(r"[#*_ ]*(?:(marking scheme|mark scheme|scheme|marking|marks|rubric)|(?:model |sample )?"
                     r"(?:solution|answer)s?)[*_ ]*(?:[:.][*_ ]*(.*))?", re.IGNORECASE)
_RESERVED = re.compile(r"\*\*Problem \d+ \((\d+) marks?\)(?:: ([^*]+?))?\.?\*\*\s(.*)"
                       r"<details><summary>.*?</summary>(.*)</details>\s*", re.DOTALL)


class ProblemError(Exception):
    """Written problems can't be read or chosen as asked; the text is one sentence."""


class Row(TypedDict):
    """One statement of a marking scheme."""

    html: str
    points: float


class Problem(TypedDict):
    """A written problem, as keys/class.json has it. Students may see only the fields in `SHOWN` before grading."""

    id: str                 # a part, such as "2.4"; or the file's name, a colon and the problem's place in it
    title: str
    html: str
    points: float
    minutes: int            # 0 until an exam has estimated them
    section: int            # 0 if it is not known
    outcomes: list[int]     # from 1; empty if they are not known
    scheme: list[Row]
    solution: str           # HTML: what the scheme's rows do not say


SHOWN = ("title", "html", "points", "minutes")


def _error(path: Path, line: int, words: str) -> ProblemError:
    return ProblemError(f"{path}, line {line}: {words}")


def _html(path: Path, lines: Sequence[Line], scheme: Sequence[Row] = ()) -> str:
    try:
        shown = html_of("\n".join(text for _, text in lines), path.parent)
        return with_points(shown, [(row["html"], row["points"]) for row in scheme])
    except TextError as error:
        words, piece = error.args
        at = next((at for at, text in lines if piece.strip().partition("\n")[0] in text), lines[0][0])
        raise _error(path, at, words) from None
    except RecursionError:
        raise _error(path, lines[0][0], "a formula here has too many braces; simplify it") from None


def _row(path: Path, lines: Sequence[Line], factor: int) -> Row:
    text, at = "\n".join(text.strip() for _, text in lines), lines[0][0]
    found = _IN_FRONT.search(text) or _AT_THE_END.search(text)
    if not found or not (points := float(found[1].replace(",", "."))):
        raise _error(path, at, 'this row of the marking scheme has no points; add them at the end, as in "(2)"')
    if _WITHIN.search(text := text[:found.start()] + text[found.end():]):
        raise _error(path, at, 'this row has points in two places; split it into rows that each begin with "- "')
    shown = _html(path, list(enumerate(text.split("\n"), at)))
    return {"html": re.sub(r"\A<p>((?:(?!<p>).)*)</p>\Z", r"\1", shown, flags=re.DOTALL),
            "points": number(points * factor)}


def _scheme(path: Path, lines: Sequence[Line], factor: int = 1) -> tuple[list[Row], list[Line]]:
    """The items of a list, and the lines around it."""
    items: list[list[Line]] = []
    rest: list[Line] = []
    is_open = False
    for (at, text), (_, before) in zip(lines, [(0, ""), *lines], strict=False):
        if item := _ITEM.match(text.lstrip() if not is_open else text.removeprefix(" ")):
            items.append([(at, text.lstrip()[item.end():])])
            is_open = True
        elif is_open and text.strip() and (text[0].isspace() or (
                before.strip() and not _AT_THE_END.search(before))):
            items[-1].append((at, text))
        else:
            is_open &= not text.strip()
            rest.append((at, text))
    if stray := next((at for at, text in rest if _AT_THE_END.search(text) or _IN_FRONT.search(text)), 0):
        raise _error(path, stray, 'this line has points, but is not a row of the marking scheme; begin it with "- "')
    return [_row(path, item, factor) for item in items], rest


def _numbers(path: Path, at: int, name: str, text: str, syllabus: Syllabus) -> list[int]:
    outcomes = syllabus.contents.outcomes
    if name == "outcomes" and not outcomes:
        raise _error(path, at, "the course has no outcomes; remove this line, or add [outcomes] to course.toml")
    most = {"minutes": 600, "section": max([7, *syllabus.titles]), "outcomes": max(outcomes, default=0)}[name]
    words = re.findall(r"[^\s,;]+", text)
    if not words or (len(words) > 1 and name != "outcomes") or not all(
            re.fullmatch("[0-9]{1,3}", word) and 1 <= int(word) <= most for word in words):
        raise _error(path, at, f'after "{name.title()}:", write {"numbers" if name == "outcomes" else "one number"} '
                               f"from 1 to {most}")
    for word in words:
        if name == "outcomes" and int(word) not in outcomes:
            raise _error(path, at, f"the course has no outcome {word}; choose from {', '.join(map(str, outcomes))}")
    return sorted(set(map(int, words)))


def _task_labels(lines: Sequence[Line], endings: str = ").") -> dict[int, str]:
    return {at: label[1].lower() for at, text in lines if (label := _TASK_LABEL.match(text)) and label[2] in endings}


def _hidden_tasks(pieces: dict[str, list[Line]], remarks: Sequence[Line]) -> Iterator[tuple[int, str]]:
    """Yield the line and the evidence wherever the solution or the scheme seems to have swallowed a task."""
    asked, solved = list(_task_labels(pieces["task"]).values()), _task_labels(pieces["solution"])
    asked += [letter for _, text in pieces["task"] for letter in re.findall(r"(?<![\w(])\(?([a-h])\)", text.lower())]
    endings = ")." if _task_labels(pieces["task"], ".") else ")"  # a line may begin with a sentence's last word, "C."
    for at, label in _task_labels(pieces["solution"] + pieces["scheme"], endings).items():
        if label.isalpha():
            is_task = "a" in asked or at in dict(remarks)
        else:  # a solution may number its own steps
            is_task = at in solved and "1" in asked and "1" not in solved.values()
        if is_task and label not in asked:
            yield at, f"students would not see task ({label})"
    if {"a", "b"} <= set(asked):  # the tasks come first, so each may have its own solution below
        return
    # Tasks without labels show only in that each has its own solution or scheme.
    (start, first), *others = pieces["headings"]
    text_lines = {at for at, text in [*remarks, *pieces["solution"]] if text} - {at for at, _ in others}
    for at, heading in others:
        if heading == first and any(start < line < at for line in text_lines):
            yield at, f'this is a second "{heading}", but students see nothing from line {start} onwards'


def _problem(path: Path, place: int, heading: Line, pieces: dict[str, list[Line]], syllabus: Syllabus) -> Problem:
    (start, title), task, fields = heading, pieces["task"], {}
    while task and ((field := _FIELD.fullmatch(task[0][1].strip())) or not task[0][1].strip()):
        at, _ = task.pop(0)
        if field:
            name = field[1].lower().replace("outcomes", "outcome").replace("outcome", "outcomes")
            fields[name] = _numbers(path, at, name, field[2], syllabus)
    scheme, remarks = _scheme(path, pieces["scheme"])
    if not task:
        raise _error(path, start, f'"{title}" has no text for the students; write it below this heading')
    if not scheme:
        raise _error(path, start, f'"{title}" has no marking scheme; add a line "## Marking scheme", and below it rows '
                                  'such as "- Names both rules. (2)"')
    # An exam that is already written keeps its text, and must still accept late students.
    if f"{path.name}:{place}" not in syllabus.stored and (hidden := min(_hidden_tasks(pieces, remarks), default=None)):
        raise _error(path, hidden[0], f"{hidden[1]}; put all tasks first, then one marking scheme and one solution")
    points = total(row["points"] for row in scheme)
    if stated := _AT_THE_END.search(title):
        title = title[:stated.start()]
        if float(stated[1].replace(",", ".")) != points:
            raise _error(path, start, f"the heading says {stated[1]} points, but the marking scheme adds up to "
                                      f"{points:g}; correct one of them")
    title = re.sub(r"(?i)^(?:problem|question) \d+[.:]?\s*", "", title).strip() or "Written problem"
    return {"id": f"{path.name}:{place}", "title": title, "html": _html(path, task, scheme), "points": points,
            "minutes": fields.get("minutes", [0])[0], "section": fields.get("section", [0])[0],
            "outcomes": fields.get("outcomes", []), "scheme": scheme,
            "solution": _html(path, [*remarks, (start, ""), *pieces["solution"]])}


def _lines(path: Path) -> Iterator[tuple[int, str, bool]]:
    """Each line without comments, with its number and whether it belongs to a block of code."""
    if not path.is_file():
        raise ProblemError(f"{path}: there is no such file; pass a file of problems, or a part such as 2.4")
    try:
        text = text_in(read_bytes(path), str(path))[0]
    except GradebookError:
        raise ProblemError(f"{path}: this is not a plain text file; save it as UTF-8 text") from None
    text = re.sub(r"\r\n?", "\n", text.lstrip("\ufeff"))
    text = re.sub(r"(?s)<!--.*?-->", lambda found: "\n" * found[0].count("\n"), text)
    fence, opened = "", 0
    for at, line in enumerate(text.split("\n"), 1):
        mark = re.match(r"\s*(`{3,}(?!.*`)|~{3,})", line)
        if not fence and (hiding := re.search("<!--|<details", line)):
            raise _error(path, at, f'"{hiding[0]}" would not hide anything from students; move it below "## Solution"')
        yield at, line.rstrip(), bool(fence or mark)
        if mark and not fence:
            fence, opened = mark[1], at
        elif mark and mark[1].startswith(fence):
            fence = ""
    if fence:
        raise _error(path, opened, f"this code block is not closed; end it with {fence}")


def _is_nearly_secret(line: str) -> bool:
    """Whether a line begins with a label such as "**Soluton:**", "> Solution:" or "Solution (a):"."""
    label, colon, _ = line[:80].lower().partition(":")
    if not colon and not line.lstrip().startswith(("#", "**")):
        return False
    letters = re.sub(r"(?:to |for )?\(\w\)|[\W_]", "", label)
    if re.search(r"\s\w\W*$", label) or letters.startswith(("re", "ev")):  # "Solution B:", "Resolution:"
        return False
    return bool(difflib.get_close_matches(letters, ["solution", "modelsolution", "modelanswer"], cutoff=0.87))


def read_problems(path: Path, syllabus: Syllabus | None = None) -> list[Problem]:
    """The problems in a lecturer's file. What looks like the beginning of a solution is never part of a task.

    Raises:
        ProblemError: the first mistake, with file and line.
    """
    found: list[tuple[Line, dict[str, list[Line]]]] = []
    piece = "task"
    for at, line, is_code in _lines(path):
        if not is_code and found and (secret := _SECRET.fullmatch(line.replace("\xa0", " "))):
            if piece == "task" and not line.startswith("#") and "answer" in line.partition(":")[0].lower():
                raise _error(path, at, 'this line looks like the start of a solution; add "## Solution" above it, or '
                                       "reword it")
            piece = "scheme" if secret[1] else "solution"
            found[-1][1][piece] += [(at, ""), (at, secret[2] or "")]
            found[-1][1]["headings"].append((at, re.split("[:.]", line)[0].strip("#*_ ").capitalize()))
        elif not is_code and (heading := _HEADING.fullmatch(line)):
            found.append(((at, heading[1]), {"task": [], "scheme": [], "solution": [], "headings": []}))
            piece = "task"
        elif found and piece == "task" and not is_code and _is_nearly_secret(line):
            raise _error(path, at, 'this line looks like the start of a solution; replace it with "## Solution", or '
                                   "reword it")
        elif found:
            found[-1][1][piece].append((at, line))
        elif line.strip():
            raise _error(path, at, 'this text is not part of a problem; begin each problem with a line such as "# Its '
                                   'title"')
    if len(found) > 1 and not any(text for lines in found[0][1].values() for _, text in lines):
        del found[0]  # the title of the file
    if not found:
        raise _error(path, 1, 'the file does not contain any exam problems; begin each one with a line such as "# Its '
                              'title"')
    syllabus = syllabus or read_syllabus()
    return [_problem(path, place, heading, pieces, syllabus) for place, (heading, pieces) in enumerate(found, 1)]


def _reserved(path: Path, line: int, part: str, title: str, text: str, outcome: int | None) -> Problem:
    if not (found := _RESERVED.fullmatch(text)):
        raise _error(path, line, 'a reserved problem must consist of "**Problem 4 (5 marks): Its title.**", its text, '
                                 "and a folded solution")

    def lines(group: int) -> list[Line]:
        return list(enumerate(found[group].split("\n"), line + 1 + text.count("\n", 0, found.start(group))))

    scheme, remarks = _scheme(path, lines(4), POINTS_A_MARK)
    if (points := total(row["points"] for row in scheme)) != POINTS_A_MARK * int(found[1]):
        raise _error(path, line, f"the marks in this solution do not add up to {found[1]}; correct them")
    return {"id": part, "title": found[2] or title, "html": _html(path, lines(3), scheme), "points": points,
            "minutes": 0, "section": section_of(part), "outcomes": [outcome] if outcome else [],
            "scheme": scheme, "solution": _html(path, remarks)}


def reserved_problems(sections: Sequence[int], syllabus: Syllabus | None = None) -> dict[str, Problem]:
    """For each required part of these sections, in the order of their numbers, the problem that it keeps for exams.

    Raises:
        ProblemError: this installation has no sources, or one has a mistake.
    """
    from dslab.authoring.cells import BuildError
    from dslab.authoring.course import place_of, read_course
    from dslab.authoring.parts import parts_of
    from dslab.authoring.settings import read_settings
    from dslab.authoring.source import read_source

    syllabus = syllabus or read_syllabus()
    sources = syllabus.folder / "source" if syllabus.folder else SOURCES
    if not any(sources.glob("[0-9][0-9]_*")):
        raise ProblemError("the reserved problems are in notebooks/source, which is missing from this installation; "
                           "run the command in the course's full repository, or pass only your own files to --problems")
    wanted = {*syllabus.parts, *syllabus.stored}
    parts = []
    try:
        course = read_course(sources.parent)
        for path in course.sources + course.omitted:
            if not path.name[:2].isdecimal() or int(path.name[:2]) not in sections or not course.has_parts(path):
                continue
            dropped = any(part.number in wanted and part.name not in course.parts for part in course.all_parts_of(path))
            if dropped or path in course.sources:  # only a stored exam asks for a part that was dropped
                parts += parts_of(read_source(path, course, whole=dropped))
    except BuildError as error:
        raise ProblemError(str(error)) from None
    found = {}
    for part in sorted(parts, key=lambda part: (section_of(part.number), place_of(part.number))):
        cells = [cell for cell in part.cells if {"problem", "solution"} <= set(cell.tags)]
        if cells and part.number in wanted:
            # A problem without a title takes the part's first one, which stays in every edition.
            former = read_settings(part.folder / "part.toml").names("former_titles") if part.folder else []
            title = former[0] if former else part.title
            found[part.number] = _reserved(part.file, cells[0].line, part.number, title, cells[0].text,
                                           syllabus.outcome_of_problem(part.number))
    return found
