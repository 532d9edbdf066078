"""What an export leaves with the reports: its rules, copies of its tables, and the points of each student.

Lecturers' scripts read export.json. It has the `rules` that were used, the work's `max_points`, the SHA-256
hash of results.json, and in `filled` the path of the filled gradebook, relative to the reports. Each of its `students`
has `id`, `login`, `mail`, `name`, `points` (null unless the mark is final), `excused`, `held` (the reasons), `hand_in`,
`days_late`, `late_penalty`, `remarks` and `unmarked` (the questions that still need marking by hand).
"""

from __future__ import annotations

import hashlib
import json
import os
import re
import sys
from collections import defaultdict
from collections.abc import Callable, Sequence
from contextlib import suppress
from copy import deepcopy
from dataclasses import asdict, dataclass, field, replace
from datetime import datetime, timedelta
from fnmatch import fnmatch
from functools import cached_property
from operator import itemgetter
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

from dslab.common.outputs import Output
from dslab.marks.conversion.records import upgraded_export
from dslab.marks.conversion.reports import convert_reports, note_format
from dslab.marks.decisions.sheet import Sheet, sheet_in
from dslab.marks.gradebook_rows import Rules, Settled, settle
from dslab.marks.holds.doubts import Doubt
from dslab.marks.holds.value import Excused, Final, Held
from dslab.marks.identity.history import History
from dslab.marks.identity.kept_attempts import read_attempts
from dslab.marks.lateness import Deadline
from dslab.marks.manual_marks import is_begun, marks_files_in
from dslab.marks.platforms.headings import cell_of, key, number_of
from dslab.marks.platforms.origins import origins, platforms_name
from dslab.marks.platforms.tables import GradebookError, Rows, read_bytes, read_rows, rows_in
from dslab.marks.platforms.times import time_of
from dslab.marks.results import Entry, unmarked
from dslab.marks.text import points_text, some, visible
from dslab.marks.time_zones import CourseZone
from dslab.marks.uploads.questions import in_toml

Data = dict[str, Any]
FILE, COPIES = "export.json", "export"
SCHEMA = 1
_KNOWN_BY = ("login", "mail", "id", "name")


@dataclass
class Kept:
    """The rules as export.json has them. A table has a "name", the path of its "source", and that of its "copy"."""

    due: str | None = None
    late_penalty: float | None = None
    grace_minutes: float = 0
    attempt: str = "last"
    strike: list[str] = field(default_factory=list)
    struck: str = "full"
    rows_for: str = ""
    marks: list[dict[str, str]] = field(default_factory=list)
    extensions: list[dict[str, str]] = field(default_factory=list)
    time_zone: str = ""

    def deadline(self, extensions: Sequence[tuple[str, Rows]] = ()) -> Deadline | None:
        """Returns the deadline, if any. Without `time_zone`, a zone that `due` names in full is the best guess."""
        zone = ZoneInfo(self.time_zone) if self.time_zone else None
        if not self.due:
            return None
        due = time_of(self.due) or datetime.fromisoformat(self.due)
        guess = due.tzinfo if isinstance(due.tzinfo, ZoneInfo) else None
        return Deadline(due, self.late_penalty or 0, extensions, timedelta(minutes=self.grace_minutes),
                        CourseZone(zone or guess, is_guess=not zone))

    def lines(self, path_of: Callable[[dict[str, str]], str] = itemgetter("name")) -> list[str]:
        """The rules as lines of the semester file."""
        lines = []
        if self.due:
            lines += [f"due = {in_toml(self.due)}", f"late_penalty = {self.late_penalty or 0:g}"]
        if self.grace_minutes:
            lines.append(f"grace = {self.grace_minutes:g}")
        for name in ("attempt", "struck", "rows_for", "time_zone"):
            if getattr(self, name) != getattr(Kept, name):
                lines.append(f"{name} = {in_toml(getattr(self, name))}")
        lists = {"strike": self.strike, "marks": map(path_of, self.marks), "extensions": map(path_of, self.extensions)}
        for name, values in lists.items():
            if listed := ", ".join(map(in_toml, values)):
                lines.append(f"{name} = [{listed}]")
        return lines


class Export:
    """The last export from a folder of reports, and the next one as it is put together. Paths start at that folder.

    Attributes:
        last: export.json; empty if there is none.
        rules: all that count.
        flags: those that an earlier edition was given by flag. Only these carry over to the next export.
        semester: what the next export.json says about that file; empty without one.
        finds_marks: the markers' files in the folder count. Earlier editions could export with only the named ones.
        worksheet_saved: as in `Rules`.
        doubts: those that were found before the class was known.

    Raises:
        GradebookError: export.json is damaged, and `afresh` is not set.
    """

    def __init__(self, folder: Path, afresh: bool = False) -> None:
        convert_reports(folder)
        self.folder, self.rules = folder, Kept()
        self.worksheet_saved = 0.0
        self.flags = Kept()
        self.last: Data = {}
        self.semester: Data = {}
        self.history = History()
        self.doubts: list[Doubt] = []
        self._edited: list[tuple[dict[str, str], str]] = []  # tables whose file differs from the copy, each with a note
        self._new: dict[str, bytes] = {}  # copies to write
        self._rows: dict[str, Rows] = {}
        try:
            self._load()
        except FileNotFoundError:
            pass
        except (OSError, ValueError, KeyError, TypeError, AttributeError, RecursionError):
            self.rules, self.flags = Kept(), Kept()
            if not afresh:
                raise GradebookError(f"{folder / FILE}: the file is damaged or from a newer version; restore your "
                                     "backup, or delete the file") from None
        self.finds_marks = bool(self.last.get("weekly", True))

    def _load(self) -> None:
        last = upgraded_export(json.loads((self.folder / FILE).read_text("utf-8")))
        self.rules = Kept(**deepcopy(last["rules"]))
        if not self.rules.due:
            self.rules.late_penalty = None
        self.flags = Kept(**deepcopy(last["flags"]))
        tables = [last["gradebook"], *self.rules.marks, *self.rules.extensions, *self.flags.marks,
                  *self.flags.extensions]
        texts = [one[part] for one in tables for part in ("name", "source", "copy")]
        texts += [one[part] for one in last["students"] for part in _KNOWN_BY]
        texts += [*self.flags.lines(), *self.rules.lines(), last.get("semester", "")]
        _ = "".join([last["column"], *self.rules.strike, *texts, *map(_shown, last["students"])])
        _ = self.rules.deadline(), self.flags.deadline()
        if last["schema"] > SCHEMA:
            raise ValueError
        self.history = History(last)
        self.worksheet_saved = float(last["worksheet_saved"])
        self.last = last

    @cached_property
    def sheet(self) -> Sheet:
        """The folder's decisions. Raises GradebookError."""
        return sheet_in(self.folder)

    def is_superseded(self, worksheet: Path) -> bool:
        """Whether the last export was given another worksheet, and the semester file's has not changed since."""
        return self.last.get("superseded") == fingerprint(worksheet)

    def note_worksheet(self, path: Path) -> None:
        """Notes when the platform's table was saved. Our own copy has the time that was noted with it."""
        if self._source(path) != self.last.get("gradebook", {}).get("copy"):
            self.worksheet_saved = path.stat().st_mtime

    def _source(self, path: Path) -> str:
        return _relative(path, self.folder)

    def copy(self, path: Path, data: bytes) -> dict[str, str]:
        """A table as export.json names it."""
        copy = _copy_name(path.name, data)
        self._new[copy] = data
        return {"name": visible(path.name, 200), "source": self._source(path), "copy": copy}

    def _read(self, table: dict[str, str]) -> Rows:
        if (copy := table["copy"]) not in self._rows:
            try:
                self._rows[copy] = read_rows(self.folder / copy)
            except GradebookError as error:
                advice = f"in the semester file, name {table['name']} again, or `drop` it"
                raise GradebookError(f"{error}; {advice}") from None
        return self._rows[copy]

    def give(self, tables: list[dict[str, str]], path: Path) -> dict[str, str]:
        """Adds a table and returns it. It takes the place of one from the same file, or with the same cells."""
        def cells(rows: Rows) -> list[dict[int, float | str]]:
            return [{at: number_of(cell) or key(cell) for at, cell in enumerate(row) if cell}
                    for row in rows if any(row)]

        table = self.copy(path, data := read_bytes(path))
        self._rows[table["copy"]] = rows = rows_in(data, str(path))
        if _is_sheet(table):
            table["followed"] = "yes"
        same = [one for one in tables if one["source"] == table["source"]] or [
            one for one in tables if cells(self._read(one)) == cells(rows)]
        if not same:
            tables.append(table | {"read": "strictly"})  # the tables of earlier versions lack this
            return tables[-1]
        if same[0]["copy"] != table["copy"]:
            table["read"] = "strictly"
        same[0].update(table)
        return same[0]

    def start_rules(self) -> None:
        """Sets `rules` to the remembered ones, with the files of marks that lie in the folder."""
        self.rules = deepcopy(self.flags)
        for path in marks_files_in(self.folder) if self.finds_marks else ():
            table = self.give(self.rules.marks, path)
            if "read" in table:  # an older one stays, to be read as it was then
                self.flags.marks = [kept for kept in self.flags.marks if kept["source"] != table["source"]]

    def on_remembered(self, rules: Kept, base: Path) -> list[Doubt]:
        """Returns a note with the lines for a semester file in the folder `base`, if there are such rules."""
        def path_of(table: dict[str, str]) -> str:
            source = self.folder / table["source"]
            copy = self.folder / table["copy"]
            return _relative(source if fingerprint(source) == fingerprint(copy) else copy, base)

        found = {self._source(path) for path in marks_files_in(self.folder)} if self.finds_marks else set()
        rest = replace(rules, marks=[table for table in rules.marks if table["source"] not in found])
        if not (lines := rest.lines(path_of)):
            return []
        advice = ("these rules still apply, because an earlier edition saved them with the reports. Copy them below "
                  "the work's `reports` line in the semester file (`time_zone` goes at the top), or cancel them "
                  'there with a line such as drop = ["strike"]:')
        return [Doubt("rule", (), "\n    ".join([advice, *lines]))]

    def _is_blank_sheet(self, table: dict[str, str]) -> bool:
        return _is_sheet(table) and not is_begun(read_rows(self.folder / table["source"]))

    def _forget_if_emptied(self, table: dict[str, str]) -> None:
        """Takes back the marks of a sheet in the reports that has none left.

        Earlier versions wrote a blank sheet in place of one that was moved away, so their tables are not "followed".
        """
        if self.finds_marks and "followed" in table and table["copy"] not in self._new and self._is_blank_sheet(table):
            for rules in (self.rules, self.flags):
                rules.marks = [kept for kept in rules.marks if kept != table]
            self.doubts.append(Doubt("rule", (), f"{table['name']} no longer contains any marks, so its earlier ones "
                                     f"no longer count; a copy is kept in {self.folder / table['copy']}."))

    def _take_new_rows(self, table: dict[str, str]) -> None:
        """Follows a remembered table that has only grown. Any other change may be its reuse for another work."""
        source = self.folder / table["source"]
        if table["copy"] in self._new or not source.is_file():
            return
        if (data := read_bytes(source)) == read_bytes(self.folder / table["copy"]):
            return
        if self.finds_marks and _has_all_rows(rows := rows_in(data, str(source)), self._read(table)):
            remembered = [kept for kept in (*self.flags.marks, *self.flags.extensions) if kept == table]
            for kept in (table, *remembered):
                kept.update(self.copy(source, data))
            self._rows[table["copy"]] = rows
        elif self._is_blank_sheet(table) and is_begun(self._read(table)):
            self._edited.append((table, f"{table['name']} is blank, but had marks at the last export. Copy "
                                 f"{self.folder / table['copy']} over it before you continue marking, or discard them "
                                 f'with drop = ["{table["name"]}"] in the semester file.'))
        else:
            self._edited.append((table, f"{table['name']} has changed since the last export; name it in the semester "
                                 "file to use the changes."))

    def _proven(self) -> set[str]:
        """The names of the tables of marks that have all their rows of the last export."""
        earlier = {table["source"]: table for table in self.last.get("rules", {}).get("marks", ())}
        names = set()
        for table in self.rules.marks:
            with suppress(GradebookError, KeyError):
                if _has_all_rows(self._read(table), self._read(earlier[table["source"]])):
                    names.add(table["name"])
        return names

    def drop(self, what: str) -> None:
        """Forgets a rule: a table or a struck-out question by its name, or all that an option has set.

        Raises:
            GradebookError: there is no such rule, or the name fits several tables.
        """
        rules, fresh = self.rules, asdict(Kept())
        fields = {"all": list(fresh), "due": ["due", "late_penalty", "grace_minutes", "extensions"],
                  "grace": ["grace_minutes"]}.get(what) or [one for one in fresh if one == what.replace("-", "_")]
        tables = [*rules.marks, *rules.extensions]
        named = [one for one in tables if self._source(Path(what)) in (one["source"], one["copy"])] or [
            one for one in tables if one["name"] == what]
        if len(named) > 1:
            raise GradebookError(f"`drop` names {what}, but several tables have this name; choose one of "
                                 + some(str(self.folder / one["copy"]) for one in named))
        if not fields and not named and key(what) not in map(key, rules.strike):
            saved = "; ".join(rules.lines()) or "none"
            raise GradebookError(f"`drop` names {what}, but there is no such rule; saved rules: {saved}")
        rules.strike = [one for one in rules.strike if key(one) != key(what)]
        rules.marks, rules.extensions = ([one for one in ones if one not in named]
                                         for ones in (rules.marks, rules.extensions))
        for name in fields:
            setattr(rules, name, fresh[name])

    def to_apply(self, assignment: str, column: str) -> Rules:
        """The rules with the cells of their tables.

        Raises:
            GradebookError: a copy can't be read.
        """
        rules = self.rules
        for table in rules.marks:
            with suppress(GradebookError):
                self._forget_if_emptied(table)
        for table in (*rules.marks, *rules.extensions):
            with suppress(GradebookError):
                self._take_new_rows(table)
        marks, extensions = ([(one["name"], self._read(one)) for one in ones]
                             for ones in (rules.marks, rules.extensions))
        deadline = rules.deadline(extensions)
        strict = {table["name"] for table in (*rules.marks, *rules.extensions) if "read" in table}
        accepted = [name for name, _ in (*marks, *extensions) if name not in strict]
        earlier = self.last.get("rules", {})
        exported = {table["copy"] for kind in ("marks", "extensions") for table in earlier.get(kind, ())}
        new = [table["name"] for table in (*rules.marks, *rules.extensions) if table["copy"] not in exported]
        return Rules(marks, deadline, rules.attempt == "best", rules.strike, rules.struck == "average",
                     (assignment, column), rules.rows_for, accepted, self._proven(), self.history,
                     new_tables=new, attempts=read_attempts(self.folder), worksheet_saved=self.worksheet_saved)

    def changes(self, settled: Settled) -> list[str]:
        """A line for each student whose points are not those of the last export."""
        now, lines = dict(zip(settled.roster.students, _students(settled), strict=True)), []
        before = dict.fromkeys(now, _shown({}))
        for one in self.last.get("students", ()):
            known = [one[part] for part in _KNOWN_BY if one[part]]
            if found := [rows[0] for name in known if len(rows := settled.roster.find([name])) == 1]:
                before[found[0]] = _shown(one)
            elif _shown(one) != _shown({}):
                lines.append(f"{visible(''.join(known[-1:]), 120)}: the gradebook now has no unique matching row "
                             f"(previous mark: {_shown(one)})")
        return lines + [f"{visible(settled.roster.called(row), 120)}: {before[row]} before, {_shown(one)} now"
                        for row, one in now.items() if self.last and before[row] != _shown(one)]

    def raise_doubts(self, settled: Settled, results: Sequence[Entry] | None = None) -> None:
        """Gives a class the doubts that only the last export can tell. `results` default to those of results.json."""
        settled.doubts.extend(self.doubts)
        for table, note in self._edited:
            results = results or json.loads((self.folder / "results.json").read_text("utf-8"))["hand_ins"]
            settled.doubts.raise_doubt("edited", self._affected(table, settled, results), note)
        if self.last and self.rules.lines() == Kept(**self.last["rules"]).lines():  # so nothing has been restored
            for student in (student for student in self.last["students"] if "lost" in student["held"]):
                rows = settled.roster.find(student[part] for part in _KNOWN_BY)
                settled.doubts.raise_doubt("lost", _without_total(settled, rows))

    def _affected(self, table: dict[str, str], settled: Settled, results: Sequence[Entry]) -> list[int]:
        """The rows whose marks would differ with an edited table. If it is unusable, those that rely on its copy."""
        def marks(*instead: Rows) -> dict[int, object]:
            def swapped(tables: Sequence[tuple[str, Rows]]) -> list[tuple[str, Rows]]:
                return [(name, new) for name, rows in tables
                        for new in (instead if rows == self._read(table) else [rows])]

            deadline = settled.rules.deadline
            rules = replace(settled.rules, marks=swapped(settled.rules.marks),
                            deadline=deadline and replace(deadline, extensions=swapped(deadline.extensions)))
            other = settle(results, settled.roster, rules)
            so_far = {row: hand_in["points"] for row, hand_in in other.counted.items()}
            return {row: (other.mark(row), so_far.get(row)) for row in other.roster.students}

        try:
            edited = marks(read_rows(self.folder / table["source"]))
        except GradebookError:
            edited = marks()
        return [row for row, mark in marks(self._read(table)).items() if mark != edited[row]]

    def save(self, out: Output, assignment: str, column: str, gradebook: dict[str, str], settled: Settled,
             filled_file: Path | None = None) -> None:
        """Writes the copies, and then export.json."""
        for name, data in self._new.items():
            out.write(name, data)
        with (self.folder / "results.json").open("rb") as file:
            results = hashlib.file_digest(file, "sha256").hexdigest()
        rules = asdict(self.rules) | {"late_penalty": self.rules.late_penalty or 0}
        if self.semester:
            self.semester |= {"semester": self._source(self.semester["semester"])}
        replace(settled.rules.attempts, times=settled.matching.listed.seen).save(self.folder)
        note_format(self.folder)
        out.write(FILE, json.dumps({
            "schema": SCHEMA, "assignment": assignment, "max_points": settled.most, "results_sha256": results,
            "column": column, "gradebook": gradebook, "rules": rules, "students": _students(settled),
            "weekly": self.finds_marks, "flags": asdict(self.flags), **self.semester,
            "filled": self._source(filled_file) if filled_file else "",
            "history": self.history.to_store(settled.hand_ins), "worksheet_saved": self.worksheet_saved,
        }, indent=1, ensure_ascii=False) + "\n")


def fingerprint(path: Path) -> str:
    """Returns a text that changes with a file's content, or "" if there is no such file."""
    return hashlib.sha256(read_bytes(path)).hexdigest() if path.is_file() else ""


def _relative(path: Path, base: Path) -> str:
    with suppress(ValueError):  # on another drive
        return Path(os.path.relpath(path.resolve(), base.resolve())).as_posix()
    return path.resolve().as_posix()


def _is_sheet(table: dict[str, str]) -> bool:
    return fnmatch(table["source"], "by-hand*.csv")


def _has_all_rows(rows: Rows, earlier: Rows) -> bool:
    return rows is earlier or {tuple(row) for row in earlier if any(row)} <= set(map(tuple, rows))


def _copy_name(name: str, data: bytes) -> str:
    """A copy is named by its content, so no other ever takes its place."""
    return f"{COPIES}/{hashlib.sha256(data).hexdigest()[:12]}-" + re.sub(r"[^\w.-]", "-", name)[-50:]


def _students(settled: Settled) -> list[Data]:
    students = []
    for row in settled.roster.students:
        one: Data = dict(settled.counted.get(row, ()))
        mark = settled.mark(row)
        students.append(dict(zip(("id", "login", "mail", "name"), settled.roster.person(row), strict=False)) | {
            "points": mark.points if isinstance(mark, Final) else None, "excused": isinstance(mark, Excused),
            "held": list(mark.reasons) if isinstance(mark, Held) else [], "hand_in": one.get("name") or None,
            "days_late": one.get("late", {}).get("days", 0), "late_penalty": one.get("late", {}).get("penalty", 0),
            "unmarked": unmarked(one),
            "remarks": [entry["remark"] for entry in one.get("added", ()) if entry["remark"]]})
    return students


def _shown(student: Data) -> str:
    points = student.get("points")
    if student.get("held"):
        return "held"
    return "excused" if student.get("excused") else "no points" if points is None else points_text(points)


def student_ids(hand_ins: Sequence[Entry]) -> dict[str, str]:
    """By name, what grades.csv calls each hand-in."""
    return {name: one.student if one.platform == "nbgrader" else platforms_name(name)
            for name, one in origins(hand_ins).items()}


def lost_points(folder: Path, hand_ins: Sequence[Entry]) -> dict[str, float]:
    """By "student_id", the points in grades.csv that neither results.json nor these hand-ins have."""
    lost, points = {}, defaultdict(set)
    with suppress(GradebookError, OSError, ValueError, KeyError, TypeError, RecursionError):
        headings, *rows = rows_in(read_bytes(folder / "grades.csv"), "grades.csv")
        for ones in (json.loads((folder / "results.json").read_text("utf-8"))["hand_ins"], hand_ins):
            ids = student_ids(ones)
            for one in ones:
                points[key(ids[one["name"]])].add(round(one["points"], 2))
        for row in rows:
            name, score = cell_of(row, headings.index("student_id")), number_of(cell_of(row, headings.index("score")))
            if score is not None and key(name) in points and round(score, 2) not in points[key(name)]:
                lost[name] = score
    return lost


def unrecorded(folder: Path, hand_ins: Sequence[Entry]) -> dict[str, str]:
    """By hand-in, a note on points from an export that kept no rules. The caller saves a copy of grades.csv.

    Args:
        hand_ins: as they will be written.
    """
    if not (lost := {key(name): score for name, score in lost_points(folder, hand_ins).items()}):
        return {}
    copy = folder / _copy_name("grades.csv", read_bytes(folder / "grades.csv"))
    return {name: f"{visible(called, 120)}: the new score differs from the {points_text(lost[key(called)])} in the "
                  "earlier export, whose rules were not saved. Write those rules into the semester file. The "
                  f"earlier points are in {copy}."
            for name, called in student_ids(hand_ins).items() if key(called) in lost}


def hold_waiting(settled: Settled, waiting: Sequence[Data]) -> None:
    """Holds the marks of those whose hand-in has no result, since an earlier attempt of theirs may have one."""
    sources = origins([*settled.hand_ins.values(), *waiting])
    for hand_in in waiting:
        rows = settled.roster.match(hand_in, sources[hand_in["name"]]).rows
        stray = "" if rows else f"{visible(hand_in['name'], 120)}: not graded yet."
        settled.doubts.raise_doubt("machine", _without_total(settled, rows), stray)


def _without_total(settled: Settled, rows: Sequence[int]) -> list[int]:
    return [row for row in rows if not (row in settled.counted and settled.counted[row].get("total_by_hand"))]


def until_exported(out: Output, hand_ins: Sequence[Entry], export_follows: bool) -> dict[str, Entry]:
    """Returns newly graded hand-ins by name. Their marks are held if an earlier export has applied rules to them."""
    entries = {hand_in["name"]: hand_in for hand_in in hand_ins}
    sources = origins(hand_ins)
    present = {sources[name].student: name for name, hand_in in entries.items() if "absent" not in hand_in}
    for name, hand_in in entries.items():
        if "absent" in hand_in and sources[name].student in present:
            entries[name] = hand_in | {"replaced_by": present[sources[name].student]}
    if (out.path / FILE).exists():
        held = dict.fromkeys(entries, "replayed")
        lines = [] if export_follows else ["The marks are held until you run `week` or `gradebook` again."]
    else:
        if notes := unrecorded(out.path, hand_ins):
            data = read_bytes(out.path / "grades.csv")
            out.write(_copy_name("grades.csv", data), data)
        held, lines = dict.fromkeys(notes, "lost"), list(notes.values())
    for line in lines:
        print(line, file=sys.stderr)
    return entries | {name: entries[name] | {"held": (kind,)} for name, kind in held.items()}
