"""The class, and who of it is in which row of a worksheet or a gradebook. A student is a row of `People`, from 1."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from datetime import datetime
from difflib import get_close_matches
from functools import cached_property
from pathlib import Path
from typing import Any

from dslab.marks.decisions.sheet import Sheet
from dslab.marks.export_record import Export
from dslab.marks.holds.doubts import Doubt
from dslab.marks.identity.history import History
from dslab.marks.platforms.class_list import Student, read_class
from dslab.marks.platforms.columns import column_of, platform_of
from dslab.marks.platforms.headings import WHO, cell_of, is_excused, key, plain
from dslab.marks.platforms.lists import Listing, Scope, Target
from dslab.marks.platforms.origins import Origin
from dslab.marks.platforms.roster import WAYS, Match, Roster, fit_of_headings, heading_row
from dslab.marks.platforms.tables import GradebookError, Rows, read_rows
from dslab.marks.platforms.worksheet import Worksheet
from dslab.marks.text import some
from dslab.semester.plan import Confirmation, Section, Source, Work, quoted

_HEADINGS = ["Student ID", "Login", "Email", "Name", "Team"]
CheckAssignment = Callable[[Path, Path | None], Doubt | None]  # takes a folder of reports and its `assignment`


@contextmanager
def told_at(section: Section) -> Iterator[None]:
    """Gives the errors of `gradebook`'s readers their place in semester.toml."""
    try:
        yield
    except GradebookError as error:
        if str(error).startswith(section.where):
            raise
        raise section.error(str(error)) from None


def roster_in(rows: Rows) -> Roster | None:
    """The students in a table; None if it has no headings."""
    return None if (heading := heading_row(rows)) is None else Roster(rows, heading)


class People(Roster):
    """The class as one assignment knows it: by the class list, and by the platform's table for that assignment.

    Whoever is only in that table has a row below the class, so that the rules that name them still hold.

    Args:
        books: other tables with their `rows_of`; the assignment's own comes first.
        teams: by student.

    Attributes:
        size: of the class.
    """

    def __init__(self, students: Sequence[Student], books: Sequence[tuple[Roster, dict[int, int]]] = (),
                 teams: Mapping[int, str] | None = None, own: bool = False) -> None:
        self.size, self._own, self.teams = len(students), own, teams or {}
        rows = [_HEADINGS, *([*one[:4], self.teams.get(row, "")] for row, one in enumerate(students, 1))]
        self._books = [(book, dict(found)) for book, found in books]
        for book, found in self._books[:own]:
            for row in book.students:
                if row not in found:
                    found[row] = len(rows)
                    rows.append([*book.person(row)[:4], ""])
        # Any other table's groups may be tutorial groups.
        self._with_groups = [pair for pair in self._books[:own] if not teams and pair[0].has_group_submissions]
        self._listed = set(self._books[0][1].values()) if own else set()
        self._rows_in = [{student: row for row, student in found.items()} for _, found in self._books]
        self._places: dict[str, tuple[int, list[int], list[int]]] = {}  # by hand-in: a book, its rows, the students
        super().__init__(rows, 0)

    def _is_student(self, number: int) -> bool:
        return True

    @property
    def own_table(self) -> Roster | None:
        """The assignment's own table, if there is one."""
        return self._books[0][0] if self._own else None

    @property
    def own_rows(self) -> dict[int, int]:
        """By row of the assignment's own table, its row here."""
        return self._books[0][1] if self._own else {}

    def is_unlisted(self, row: int) -> bool:
        """Whether the assignment's own table lacks this student."""
        return self._own and row not in self._listed

    def find(self, names: Iterable[str], ways: Sequence[str] = WAYS) -> list[int]:
        """As a roster's, with what the other tables know."""
        for name in names:
            for way in ways:
                if rows := super().find([name], [way]):
                    return rows
                for book, found in self._with_groups if way == "group" else self._books:
                    if rows := [found[row] for row in book.find([name], [way]) if row in found]:
                        return rows
        return []

    def match(self, hand_in: Mapping[str, Any], origin: Origin) -> Match:
        """As a roster's. In a team, a member's hand-in is that of all."""
        match = self._by_number(hand_in, origin) or self._by_name(hand_in, origin)
        if hand_in["name"] in self.owners:
            match = Match(self.owners[hand_in["name"]], origin.student, True)
        teams = {self.teams.get(row, "") for row in match.rows}
        if match.clear and len(teams) == 1 and (team := teams.pop()):
            return Match(self.find([team], ["group"]), team, True)
        return match

    def _by_number(self, hand_in: Mapping[str, Any], origin: Origin) -> Match | None:
        """Moodle's numbers hold for one assignment, so a row must have both the number and the name."""
        for at, (book, found) in enumerate(self._books):
            rows, is_clear, is_own = [], False, self._own and not at
            if origin.platform == "canvas":
                rows = book.find([origin.number], ["canvas"])
            elif origin.platform == "moodle" and book.participants and (is_own or not book.group(origin)):
                rows, _, is_clear = book.match(hand_in, origin)
            if rows := [row for row in rows if row in found]:
                ours = self.group(origin) if origin.platform == "moodle" else []
                ours = ours or [found[row] for row in rows]
                self._places[hand_in["name"]] = at, rows, ours
                return Match(ours, origin.student, len(rows) == 1 or is_clear)
        return None

    def _by_name(self, hand_in: Mapping[str, Any], origin: Origin) -> Match:
        match = super().match(hand_in, origin)
        is_numbered = origin.platform == "moodle" and self._own and self._books[0][0].participants
        if is_numbered and not self.group(origin) and not any(map(self.is_unlisted, match.rows)):
            return Match([], origin.student, False)  # the worksheet has this name with another number
        return match

    def in_worksheet(self, name: str, match: Match) -> tuple[Worksheet, list[int]]:
        """As a roster's, also with the members that only `teams` or `owners` name."""
        if not match.clear or not (self._own or name in self._places):
            return self.worksheet, []
        at, rows, _ = self._places.get(name, (0, [], []))
        members = [self._rows_in[at][student] for student in match.rows if student in self._rows_in[at]]
        return self._books[at][0].in_worksheet(name, match._replace(rows=sorted({*rows, *members})))

    def times(self) -> dict[int, datetime]:
        """By row, when Moodle got the hand-ins that were matched."""
        listed = {at: self._books[at][0].times() for at in {at for at, _, _ in self._places.values()}}
        return {student: listed[at][row] for at, rows, students in self._places.values()
                for row in reversed(rows) if row in listed[at] for student in students}

    def one(self, name: str, section: Section) -> int:
        """The student whom the file means."""
        rows = [row for row in self.find([name]) if row <= self.size]
        if len(rows) > 1:
            raise section.error(f"{len(rows)} students are called {quoted(name)}; use one of "
                                + some(quoted(self.called(row)) for row in rows))
        if not rows:
            known = [text for row in range(1, self.size + 1) for text in self.person(row) if text]
            guess = "".join(f" (did you mean {quoted(close)}?)" for close in get_close_matches(name, known, 1))
            raise section.error(f"the class has no student {quoted(name)}; use a login, an e-mail address, an id or a "
                                f"name as it appears in the class list{guess}")
        return rows[0]


class Class:
    """The students who get a mark.

    Attributes:
        students: by row.
        people: finds them.
        book: the list with all its columns, if it has headings.
        lines: how the list was read.
        paths: of the list and of the course's gradebook, resolved.
        doubts: on the names of those who have left. The exports in `folders` tell these from misspelt ones.
        sheets: the files of decisions that have been opened, by their folders.
        out: the folder of the final marks, if these are being made.
    """

    def __init__(self, top: Section, folders: Mapping[Path, Sequence[tuple[Work, Source]]] | None = None,
                 out: Path | None = None, check_assignment: CheckAssignment | None = None) -> None:
        self.sheets: dict[Path, Sheet] = {}
        self.out, self._top, self.check_assignment = out, top, check_assignment
        self._folders = folders or {}
        self.has_late_penalty = bool(top.number("late_penalty"))
        self.doubts: dict[str, Doubt] = {}
        self.left_teams: set[str] = set()  # the keys of teams whose members have all left
        path = top.path("class")
        assert path is not None
        with told_at(top):
            listed, lines = read_class(path)
            self.book = roster_in(read_rows(path, fit_of_headings))
        self.students, self.lines = dict(enumerate(listed, 1)), [one for one in lines[:-1] if "an exam" not in one]
        self.paths = [table.resolve() for table in (path, *top.paths("gradebook"))]
        self._tables = {path.resolve(): self.book}
        self.people, self._books = People(listed), []
        if self.book:
            self._books = [(self.book, self.rows_of(self.book))]
            self.people = People(listed, self._books)

    @cached_property
    def _exports(self) -> list[Export]:
        return [Export(folder, afresh=True) for folder in self._folders]

    @cached_property
    def _numbered(self) -> list[tuple[History, Roster]]:
        """Each folder's history, with the tables that have the platform's ids for that work."""
        found = []
        for export, pieces in zip(self._exports, self._folders.values(), strict=True):
            paths = [path for _, source in pieces for path in source.section.paths("worksheet")]
            if export.last:
                paths += [export.folder / export.last["gradebook"][part] for part in ("source", "copy")]
            for path in dict.fromkeys(map(Path.resolve, paths)):
                with suppress(GradebookError):
                    if (book := self.table(path)) and (book.participants or platform_of(book) == "canvas"):
                        found.append((export.history, book))
        return found

    def _by_platform_id(self, name: str) -> set[int]:
        """The students who have the id that went with an earlier name."""
        listed = [Student(*book.person(row)) for history, book in self._numbered for row in history.rows(name, book)]
        return {row for student in listed for row in self.same({0: student}).values()}

    def is_shared(self, folder: Path) -> bool:
        """Whether several pieces of work count a folder of reports."""
        return len(self._folders.get(folder.resolve(), ())) > 1

    def ever_listed(self) -> set[Student]:
        """The class, and everybody whom an export has known."""
        return set(self.students.values()).union(*(export.history.students for export in self._exports))

    def _by_earlier_name(self, name: str) -> list[int] | None:
        """The student who had this name; nobody if they have left, and None if no export has known it."""
        if self.people.find([name]):
            return None
        if not (earlier := {student for export in self._exports for student in export.history.who_was(name)}):
            return None
        rows = {row for student in earlier for row in self.same({0: student}).values()} or self._by_platform_id(name)
        if len(rows) == 1:
            return list(rows)
        self.doubts[name] = Doubt("outsider", (), f"{quoted(name)} is no longer in the class, so entries and rows with "
                                  "this name are skipped; delete them, or use the student's new address.")
        return []

    def table(self, path: Path) -> Roster | None:
        """The students in a table. Those of `paths` are read only once."""
        if path in self._tables:
            return self._tables[path]
        book = roster_in(read_rows(path, fit_of_headings))
        if path in self.paths:
            self._tables[path] = book
        return book

    def named(self, names: Iterable[str], section: Section) -> list[int]:
        """The students whom the file means, without those who have left."""
        rows = []
        for name in names:
            earlier = self._by_earlier_name(name)
            rows += [self.people.one(name, section)] if earlier is None else earlier
        return rows

    def confirmed(self, confirmation: Confirmation, people: People) -> list[int]:
        """The students whom a `confirm` line names. It may name somebody who is only in the assignment's table."""
        if confirmation.students is None:
            return list(people.students)
        rows = []
        for name in confirmation.students:
            found = people.find([name])
            rows += found if len(found) == 1 else self.named([name], confirmation.section)
        return rows

    def scope(self, people: People, *names: str) -> Scope:
        """For reading a table about students. A team's target has the team's name in the place of a hand-in."""
        def find(name: str) -> Target | None:
            if rows := people.find([name]):
                return Target((), rows[0]) if len(rows) == 1 else None
            if people.find([name], ["group"]):
                return Target((name,))
            return None if (earlier := self._by_earlier_name(name)) is None else Target((), *earlier)

        return Scope(find, names)

    def shown(self, row: int) -> str:
        """A student for the instructor to read."""
        one = self.students[row]
        return one.called if one.name in ("", one.called) else f"{one.name} ({one.called})"

    def for_assignment(self, book: Roster | None, teams: Mapping[int, str]) -> People:
        """The class with an assignment's own table and its teams."""
        own = [(book, self.rows_of(book))] if book else []
        return People(list(self.students.values()), own + self._books, teams, bool(own))

    def excused(self, book: Roster | None, column: str | None) -> set[int]:
        """The students whom a table calls so in a column; for None, in any that does not say who they are."""
        if not book:
            return set()
        places = set(range(len(book.written))) - {at for way in WHO for at in book.columns[way]}
        if column is not None:
            try:
                places &= {column_of(book.written, column)}
            except GradebookError:  # several have this name
                return set()
        rows = {row for row in book.students if any(is_excused(cell_of(book.rows[row], at)) for at in places)}
        return {ours for row, ours in self.rows_of(book).items() if row in rows} if rows else set()

    def rows_of(self, book: Roster) -> dict[int, int]:
        """By row of another table, the student who is in it."""
        def id_heading(roster: Roster | None) -> list[str]:
            return [roster.headings[at] for at in roster.columns["id"]] if roster and not roster.participants else []

        same_ids = bool(id_heading(book)) and id_heading(book) == id_heading(self.book)
        return self.same({row: Student(*book.person(row)) for row in book.students}, same_ids)

    def same(self, others: Mapping[int, Student], same_ids: bool = False) -> dict[int, int]:
        """Who of the class each of these is. A name counts last, if it is unique on both sides and nothing differs."""
        def differs(one: Student, other: Student) -> bool:
            pairs = [(one.mail, other.mail), (one.login, other.login), *[(one.id, other.id)] * same_ids]
            return any(ours and theirs and key(ours) != key(theirs) for ours, theirs in pairs)

        def may_be(one: Student, other: Student) -> bool:  # two systems may have given the same number
            return not (one.name and other.name) or bool({*plain(one.name).split()} & {*plain(other.name).split()})

        found: dict[int, int] = {}
        for part, ways in (("mail", ["mail", "login"]), ("login", ["login", "mail"]), ("id", ["id"]),
                           ("login", ["mailbox", "name"]), ("mailbox", ["login", "name"]), ("name", ["name", "words"]),
                           ("id", ["login", "mail", "name"])):
            claims, taken = defaultdict(list), set(found.values())
            for at, other in others.items():
                text = other.mail.partition("@")[0] if part == "mailbox" else getattr(other, part)
                if at not in found and len(rows := self.people.find([text], ways)) == 1 and rows[0] not in taken:
                    one = self.students[rows[0]]
                    if "name" not in ways and part != "id" or may_be(one, other) and (
                            "name" not in ways or not differs(one, other)):
                        claims[rows[0]].append(at)
            found |= {ones[0]: row for row, ones in claims.items() if len(ones) == 1}
        return found

    def teams(self, work: Section) -> dict[int, str]:
        """By student, the team that a piece of work gives them, or else the top of the file."""
        section = work if "teams" in work else self._top
        if "teams" not in section and self._listed_teams():
            raise section.error(
                "the class list has a column of teams or groups; say what it means with one of these lines at the top "
                "of the file, or in each piece of work:\n"
                "    teams = {}   # students hand in alone, or as a group in Moodle\n"
                f"    teams = {quoted(section.text('class'))}   # members share one hand-in, except in exams")
        if isinstance(given := section.values.get("teams", {}), dict):
            pairs = [(row, team) for team, members in given.items()
                     for row in self.named(section.as_texts(team, members), section) or [0]]
        else:
            with told_at(section):
                pairs = self._teams_in(section)
        teams: dict[int, str] = {}
        self.left_teams |= {key(team) for _, team in pairs} - {key(team) for row, team in pairs if row}
        for row, team in pairs:
            if row and key(teams.setdefault(row, team)) != key(team):
                raise section.error(f"{quoted(self.shown(row))} is in two teams, {quoted(teams[row])} and "
                                    f"{quoted(team)}; keep one")
        return teams

    def has_fixed_teams(self, work: Section) -> bool:
        """Whether a work's teams were listed for it, so that no new download or other work can change them."""
        section = work if "teams" in work else self._top
        if isinstance(section.values.get("teams", {}), dict):
            return section is work or not section.values.get("teams")
        return section is work and work.paths("teams")[0].resolve() not in self.paths

    def _listed_teams(self) -> list[tuple[int, str]]:
        return [(row, book.team(at)) for book, rows in self._books for at, row in rows.items() if book.team(at)]

    def _teams_in(self, work: Section) -> list[tuple[int, str]]:
        path = work.path("teams")
        assert path is not None
        if path.resolve() == self.paths[0] and self.book and self.book.columns["group"]:
            return self._listed_teams()
        table = Listing(str(path), read_rows(path, fit_of_headings), self.scope(self.people), lambda _: False)
        if not table.places("group") or len(table.taken) < 2:
            raise GradebookError(f'{path}: it needs a "student" column and a "team" column')
        members = [(table.whom(row)[1].row, table.text(row, "group")) for row in table.rows if table.text(row, "group")]
        return [(row or 0, team) for row, team in members]
