"""A lecturer who keeps files, runs commands and uploads in the current folder. Every step is held to the ledger."""

import json
import re
from collections import Counter, defaultdict
from copy import deepcopy
from datetime import UTC, timedelta
from itertools import count
from pathlib import Path
from zoneinfo import ZoneInfo

from tests.semester.deciding import decide_everywhere
from tests.semester.played import commands, oracle
from tests.semester.played.downloads import LastDownloads
from tests.semester.played.ledger import HandIn
from tests.semester.played.moodle import Moodle
from tests.semester.played.oracle import require
from tests.semester.played.platforms import DUE, TOTAL, notebook, read_table, write_table

SEMESTER = ("semester", "semester.toml", "--out", "marks")
# She lets marks with these doubts count as they stand, and so does the ledger.
POLICIES = ("attempt", "regraded", "twice", "missing", "joined-late", "no-team", "deadline")


class Lecturer:
    def __init__(self, platform):
        self.platform, self.is_moodle = platform, isinstance(platform, Moodle)
        self.works = []  # those in the semester file
        self.pasted = defaultdict(dict)  # by work and student, the lines that settle differences
        self.policies = list(POLICIES)
        self.top_lines = []  # of the semester file
        self.zone, self.is_zone_set = "UTC", False  # the platform's, and whether the semester file has it
        self.due_format = "{local:%Y-%m-%d %H:%M}"
        self.columns = {}  # by work, the title that she has given under `column`
        self.last_downloads = defaultdict(LastDownloads)  # by work
        self.downloaded = defaultdict(dict)  # by work, each cell as the last download that could show it had it
        self.in_zip = {}  # by work, the hand-ins of the last download
        self.serials, self.log, self.counts = count(1), [], Counter()

    def enrol(self, student, name):
        self.platform.names[student] = name
        self.platform.mails.setdefault(student, f"s{student}@example.org")

    def hand_in(self, work, student, answer, days_late=0, text=None):
        serial = next(self.serials)
        text = text or (f"They share a server, says answer {serial}." if work.has_text else "")
        work.handed_in[student] = HandIn(answer, min(days_late, self.platform.most_days_late), text, serial)

    def type_mark(self, work, student, mark):
        self.platform.put(work.name, student, mark)
        work.typed[student] = mark

    def override(self, work, student, mark):
        self.platform.override(work.name, student, mark)
        work.typed[student] = mark

    def has_column(self, work):
        """Tell whether the class list has the work's cells under a heading that the semester file gives."""
        if not self.is_moodle:
            return True
        return bool(self.platform.titles) and self.platform.titles[work.name] == self.columns.get(work.name, work.name)

    def download_class(self):
        for work in self.platform.download_class():
            last, cells = self.last_downloads[work.name], self.platform.cells[work.name]
            last.gradebook = {student: cells.get(student) for student in self.platform.names}
            last.is_worksheet_newer = False
            self.log.append(f"downloaded the gradebook, with {work.name}: {last.gradebook}")
            if self.has_column(work):
                self._note_download(work, self.platform.names)

    def download_table(self, work, **options):
        """Download the table that `week` fills."""
        if not self.is_moodle:
            self.download_class()
            return
        moodle, last = self.platform, self.last_downloads[work.name]
        moodle.download_table(work, **options)
        last.worksheet = {student: moodle.grades.get((work.name, student)) for student in moodle.names}
        last.locked = {student for student in moodle.names if moodle.is_locked(work, student)}
        last.is_worksheet_newer = True
        self.log.append(f"downloaded {work.name}: {last.worksheet}, locked: {last.locked}")
        self._note_download(work, [student for student in moodle.names if not moodle.is_hidden(work, student)])

    def _note_download(self, work, students):
        work.is_download_newer = True
        for student in students:
            self.downloaded[work.name][student] = self.platform.cells[work.name].get(student)
            work.seen.pop(student, None)
            if student in work.typed:
                work.seen[student] = work.typed[student]

    def download_hand_ins(self, work, only=None):
        students = [student for student in only or self.platform.names if student in work.handed_in]
        self.platform.download_hand_ins(work, students, f"{work.name}.zip")
        self.in_zip[work.name] = {student: work.handed_in[student] for student in students}
        for student in students:
            work.kept[student].add(work.handed_in[student])

    def download(self, work):
        self.download_hand_ins(work)
        self.download_table(work)

    def write_files(self):
        lines = ['class = "class.csv"', *self.top_lines]
        if self.is_zone_set:
            lines.insert(0, f'time_zone = "{self.zone}"')
        for work in self.works:
            Path(f"{work.name}.ipynb").write_text(notebook(work), "utf-8")
            lines += [*self._work_entry(work), *self._decisions(work)]
        Path("semester.toml").write_text("\n".join(lines) + "\n", "utf-8")

    def _work_entry(self, work):
        name, mails = work.name, self.platform.mails
        yield f'[[work]]\nname = "{name}"\nweight = 1\nreports = "reports/{name}"'
        yield "extra_points = 10"
        if not self.is_moodle:
            yield "canvas_late_is_one_day = true"
        yield from self.pasted[name].values()
        if name in self.columns:
            yield f'column = "{self.columns[name]}"'
        yield f'assignment = "{name}.ipynb"'
        if work.days_moved is not None:
            local = DUE.replace(tzinfo=ZoneInfo(self.zone)) + timedelta(days=work.days_moved)
            due = self.due_format.format(local=local, utc=local.astimezone(UTC))
            yield f'due = "{due}"\nlate_penalty = {work.late_penalty}'
        if self.is_moodle:
            yield f'worksheet = "{name}.csv"'
        if work.is_struck:
            yield f'strike = "{name}-even"'
        if work.accept_all:
            yield "accept_all = true"
        if not self.is_moodle and self.platform.groups and not work.partner:
            yield "teams = {}"  # each group has one member
        for member, author in work.partner.items():
            yield f'teams.team{author} = ["{mails[author]}", "{mails[member]}"]'
        tables = []
        for heading, points in {"bonus": work.bonus, "new total": work.new_total}.items():
            if rows := [[mails[student], amount] for student, amount in points.items()]:
                tables.append(f"{name} {heading}.csv")
                write_table(tables[-1], [["student", heading], *rows])
        if tables:
            yield f"marks = {json.dumps(tables)}"

    def _decisions(self, work):
        keys = {"extension": "days = {}", "excused": 'reason = "{}"', "adjustment": 'points = {}\nreason = "Appeal."'}
        for kind, line in keys.items():
            for student, value in getattr(work, kind).items():
                yield f'[[{kind}]]\nstudent = "{self.platform.mails[student]}"\nwork = "{work.name}"'
                yield line.format(value)

    def run(self, *words, may_refuse=False):
        self.write_files()
        self.last = commands.run(*words)
        if not may_refuse and "attempt" in self.policies:
            oracle.check_questions_on_attempts(self)
        if not may_refuse and decide_everywhere(self.policies):
            self.log.append(f"$ {' '.join(words)} -> asked\n{self.last.said}")
            return self.run(*words)
        self.log.append(f"$ {' '.join(words)} -> {self.last.status}\n{self.last.said}")
        self.counts["commands"] += 1
        require(may_refuse or self.last.status == 0, "the class is stopped", self.last.warnings)
        return self.last

    def kill(self, writes, *words):
        self.write_files()
        if commands.run_and_kill(writes, *words):
            self.log.append(f"$ {' '.join(words)} -> killed after {writes} writes")
            self.counts["kills"] += 1

    def week(self, work, *flags):
        self.run("week", work.name, f"{work.name}.zip", *flags)
        work.take_in(self.in_zip[work.name])
        oracle.check_locked_rows(self, work)
        self._note_export(work)

    def week_with_one_hand_in(self, work, student):
        """Grade a download that lacks all other hand-ins, and neither decide nor upload anything."""
        self.download_hand_ins(work, only=[student])
        self.run("week", work.name, f"{work.name}.zip", may_refuse=True)
        oracle.check_absent_hand_ins(self, work)
        work.maybe_ours[student] |= set(range(work.most + 1))

    def gradebook(self, work):
        table, column = (f"{work.name}.csv", "Grade") if self.is_moodle else ("class.csv", work.name)
        self.run("gradebook", f"reports/{work.name}", table, "--column", column, "--out", f"filled-{work.name}.csv")
        self._note_export(work)

    def _note_export(self, work):
        oracle.check_differences(self, [work])
        work.is_download_newer = False
        for student, cell in self.downloaded[work.name].items():
            if work.is_held(student):
                continue
            ours = self.platform.shown(work, work.mark(student))
            if cell == work.exported.get(student) == ours == self.platform.cells[work.name].get(student):
                work.maybe_ours[student].clear()  # the download has confirmed the last upload
                if cell is not None and student not in work.seen:
                    work.confirmed.add(student)
            if work.typed.get(student, "") == ours != work.seen.get(student):
                del work.typed[student]  # the next download cannot tell it from this export
            work.maybe_ours[student].add(ours)
            work.exported[student] = ours

    def mark_in_sheet(self, work, points):
        """Give written answers their points, which are listed by text."""
        for sheet in Path("reports", work.name).glob("by-hand*.csv"):
            rows = read_table(sheet)
            if any(row["answer"] in points for row in rows):
                rows = [row | {"points": points.get(row["answer"], row["points"])} for row in rows]
                write_table(sheet, [rows[0], *(row.values() for row in rows)])
        work.marked |= points

    def mark_on_page(self, work, points):
        page = Path("reports", work.name, "by-hand.html")
        data = json.loads(re.search(r'(?s)id="data">(.*?)</script>', page.read_text("utf-8"))[1])
        at = next(self.serials)
        mark = {"scheme": data["questions"][0]["scheme"], "done": True, "at": at}
        texts = {answer["id"]: answer["text"] or answer["code"] for answer in data["answers"]}
        marks = {answer: mark | {"rows": [points[text] / 10]} for answer, text in texts.items() if text in points}
        saved = {"format": "dslab-marks", "schema": 1, "assignment": work.name, "marker": "Tutor", "marks": marks}
        page.with_name(f"marks-{at}.json").write_text(json.dumps(saved), "utf-8")
        work.marked |= points

    def upload(self, work, path=None):
        before, comments = deepcopy(self.platform.cells), dict(self.platform.comments)
        self.platform.upload(path or f"reports/{work.name}/gradebook.csv", work)
        cells = self.platform.cells[work.name]
        self.log.append(f"uploaded {work.name}: {cells}")
        require(self.platform.comments == comments, "a comment is changed", str(self.platform.comments))
        oracle.check_other_columns(self, before, work.name)
        oracle.check_upload(self, work, before[work.name])
        work.typed = {student: mark for student, mark in work.typed.items() if cells[student] == mark}

    def final_rows(self):
        rows = {row["email"] or row["login"]: row for row in read_table("marks/marks.csv")}
        return {student: rows[self.platform.mails[student]] for student in self.platform.names}

    def connect_columns(self):
        """Give Moodle's titles where `semester` asks for them, and export the gradebook again."""
        titles = self.platform.titles if self.is_moodle else None
        if not (works := [work for work in self.works if titles and not self.has_column(work)]):
            return
        lines = [line for line in self.run(*SEMESTER).warnings.splitlines() if '`column = "' in line]
        for work in works:
            require(any(work.name in line for line in lines), "not compared, and not named", work.name)
            self.columns[work.name] = titles[work.name]
        self.download_class()

    def semester(self):
        """Make the final marks, and return each student's row."""
        self.connect_columns()
        self.run(*SEMESTER)
        rows = self.final_rows()
        oracle.check_last_downloads(self, rows)
        on_totals = []  # a total that is not uploaded yet may be named too
        for student, row in rows.items():
            if row["total"] and float(row["total"]) != self.platform.cells[TOTAL].get(student):
                on_totals += [line for line in oracle.lines_on(self, student, float(row["total"])) if "hw" not in line]
        oracle.check_differences(self, self.works, on_totals)
        for student, row in rows.items():
            oracle.check_final_mark(self, student, row)
        return rows

    def upload_totals(self, rows):
        before = deepcopy(self.platform.cells)
        self.platform.upload_totals("marks/gradebook.csv")
        oracle.check_other_columns(self, before, TOTAL)
        for student, row in rows.items():
            wanted = float(row["total"]) if row["status"] == "final" else before[TOTAL].get(student)
            if self.is_moodle and wanted:
                wanted = min(wanted, 100)
            require(self.platform.cells[TOTAL].get(student) == wanted, "wrong cell", f"the total of s{student}")

    def settle(self, work, student, verb, mark=None):
        """Paste the line that the last command has offered to "accept" or to "overrule" a typed mark."""
        mark = work.seen[student] if mark is None else mark
        lines = "".join(oracle.lines_on(self, student))
        offered = [line for line in re.findall(rf"`({verb}\.[^`]*)`", lines) if oracle.mark_of_line(line) == mark]
        require(offered, "no line to settle it", f"the {mark} of s{student} in {work.name}")
        self.log.append(f"pasted into {work.name}: {offered[0]}")
        self.delete_line(work, student)
        self.pasted[work.name][student] = offered[0]
        getattr(work, verb)[student] = mark

    def delete_line(self, work, student):
        for lines in (self.pasted[work.name], work.accept, work.overrule):
            lines.pop(student, None)
