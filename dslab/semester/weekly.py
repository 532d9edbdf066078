"""Finds one notebook in semester.toml, and fills its gradebook with the points that count in the final marks."""

from __future__ import annotations

import os
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from dslab.common.outputs import is_same, record_of
from dslab.marks.export_record import Export, fingerprint
from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.roster import fit_of_headings
from dslab.marks.platforms.tables import GradebookError, read_rows
from dslab.marks.reports import read_results
from dslab.marks.text import some
from dslab.marks.uploads.comparison import Comparison
from dslab.marks.uploads.download import Download
from dslab.semester.deciders import check_works
from dslab.semester.people import CheckAssignment, Class, People, told_at
from dslab.semester.plan import Plan, Source, Work, read_plan
from dslab.semester.rules import join_rules, not_in_file
from dslab.semester.scores import settle_folder
from dslab.semester.sources import Filling
from dslab.semester.spending import outdated_work, spend_late_days
from dslab.semester.teams import FormerTeams


@dataclass
class Week:
    """One notebook's share of the semester.

    Attributes:
        counted: the work that counts it.
        marks: the tables of marks that it names.
        files: all other files that it names.
    """

    reports: Path
    column: str
    plan: Plan | None = None
    counted: Sequence[tuple[Work, Source]] = ()
    worksheet: Path | None = None
    assignment: Path | None = None
    marks: list[Path] = field(default_factory=list)
    files: list[Path] = field(default_factory=list)
    notes: list[Doubt] = field(default_factory=list)

    @property
    def named_column(self) -> str:
        """The key `column`, which goes before --column."""
        return self.counted[0][1].section.text("column") if self.counted else ""


def plain_name(text: str) -> str:
    """Return "build-raft" also for "Build_Raft" and "workshops/build-raft.ipynb"."""
    return Path(text).name.lower().removesuffix(".ipynb").replace("_", "-")


def read_week(file: Path, name: str, out: Path | None) -> Week:
    """Find a notebook in the file, without opening any table. Raises GradebookError."""
    plan = read_plan(file, check_paths=False)
    week = Week(out or file.parent / "reports" / name, name, plan)
    week.files = [*plan.section.paths("class"), *plan.section.paths("gradebook"), *plan.team_tables]
    sources = [piece for pieces in plan.folders.values() for piece in pieces]
    found = [(work, source) for work, source in sources if out and is_same(source.path, out)]
    found = found or [(work, source) for work, source in sources if _is_for(source, name)]
    if not found:
        detail = (
            f"{file} has no work or folder called {name}, so no deadline applies; use --out to select the folder of a "
            "piece of work"
        )
        week.notes.append(Doubt("rule", (), detail))
        return week
    if len(folders := {str(source.path) for _, source in found}) > 1:
        raise plan.section.error(f"{name} has several folders ({some(sorted(folders))}); choose one with --out")
    work, source = found[0]
    week.reports, week.worksheet = out or source.path, source.section.path("worksheet")
    week.assignment = source.section.path("assignment")
    if week.assignment and not _is_for(source, name):
        raise source.section.error(f"{source.path} is for {week.assignment}, not {name}; pass a different --out")
    week.counted = plan.folders[source.path.resolve()]
    if len(week.counted) == 1:
        week.column = work.name if len(work.sources) == 1 else source.name
    for _, source in week.counted:
        source.path = week.reports
        week.worksheet = week.worksheet or source.section.path("worksheet")
        week.marks += source.section.paths("marks")
        week.files += [path for kind in ("extensions", "worksheet") for path in source.section.paths(kind)]
    return week


def _is_for(source: Source, name: str) -> bool:
    record = record_of(source.path)
    names = [source.name, source.path.name, source.section.text("assignment"), record.of if record else ""]
    return name in map(plain_name, filter(None, names))


class SemesterColumn:
    """The column of one folder of reports, as the semester file decides it. `gradebook` calls its methods."""

    def __init__(self, plan: Plan, pieces: Sequence[tuple[Work, Source]], check: CheckAssignment | None) -> None:
        self.plan, self.pieces, self.course = plan, pieces, Class(plan.section, plan.folders, None, check)
        self.work = pieces[0][0].name

    def join(self, export: Export) -> None:
        """Set `export.rules`, and refuse what is wrong in the file before anything is graded."""
        for work, source in self.pieces:
            with told_at(source.section):
                join_rules(source, export)
            self.course.teams(work.section)
            for decision in self.plan.decisions:
                if work in decision.works:
                    self.course.named(decision.section.texts("student"), decision.section)

    def settle(self, export: Export, column: str, download: Download) -> tuple[Settled, Comparison, dict[int, int]]:
        """Return the points that count, in the rows of a gradebook; their comparison; and its row for each."""
        book = download.book
        export.history.add_class(self.course.ever_listed())
        self.course.sheets = {export.folder.resolve(): export.sheet}
        filling = Filling(export, column, download)
        spending = spend_late_days(self.plan, self.course, filling)
        found = settle_folder(self.plan, self.course, self.pieces, {}, spending.budgets, filling)
        assert found is not None
        check_works(self.plan, self.course)
        settled, read = found
        assert isinstance(settled.roster, People) and read.comparison
        rows = settled.roster.own_rows if read.book is book else self.course.rows_of(book)
        places = {row: place for place, row in rows.items()}
        if "raw_score" in book.headings:  # a copy of grades.csv, whose rows are hand-ins
            for row, hand_in in settled.counted.items():
                if free := set(book.find([hand_in["name"]])) - set(places.values()):
                    places[row] = min(free)
        for waiting in read_results(export.folder)[2]:
            del settled.hand_ins[waiting["name"]]
        settled.doubts.extend(self.course.doubts.values())
        settled.doubts.extend(outdated_work(self.plan, self.course, spending, export.folder))
        teams = FormerTeams(export.last, settled.roster).to_store(settled)
        settled.move_to(book, places)
        self._record(export, settled)
        export.semester["teams"] = teams
        return settled, read.comparison, rows

    def _record(self, export: Export, settled: Settled) -> None:
        """Tell the export what later commands need to know."""
        sections = [source.section for _, source in self.pieces]
        export.semester = {
            "semester": Path(self.plan.section.where),
            "owners": [name for section in sections for name in section.values.get("owners", ())],
        }
        export.semester["named_tables"] = [self.plan.section.text("class"), self.plan.section.text("gradebook")]
        named = next((path for section in sections for path in section.paths("worksheet")), None)
        book = settled.roster
        if named and book.participants and not (named.is_file() and read_rows(named, fit_of_headings) == book.rows):
            export.semester["superseded"] = fingerprint(named)
        if len(sections) == 1 and "drop" not in sections[0]:  # or else the file still relies on the flags
            export.flags = not_in_file(export.flags, self.pieces[0][1], export)


def semester_of(
    reports: Path, given: Path | None = None, check: CheckAssignment | None = None
) -> SemesterColumn | None:
    """Return a folder's column by the given semester file, by that of its last export, or by one nearby."""
    if given:
        plan = read_plan(given, check_paths=False)
        if reports.resolve() not in plan.folders:
            raise GradebookError(f"{given}: no work has {reports} as its `reports`; add its entry")
        return SemesterColumn(plan, plan.folders[reports.resolve()], check)
    above = [folder / "semester.toml" for folder in reports.resolve().parents if folder != Path.cwd()]
    recorded = Export(reports, afresh=True).last.get("semester")
    files = [Path(os.path.normpath(reports.resolve() / recorded))] if recorded else []
    for file in filter(Path.is_file, [*files, Path("semester.toml"), *above]):
        # A faulty file may have rules for these reports, so its error must stop the export.
        plan = read_plan(file, check_paths=False)
        if pieces := plan.folders.get(reports.resolve()):
            return SemesterColumn(plan, pieces, check)
    if recorded:
        raise GradebookError(
            f"{files[0]} had the rules for {reports}, but it is missing or no longer names that folder; restore it, or "
            "pass --semester"
        )
    return None
