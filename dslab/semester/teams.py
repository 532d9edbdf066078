"""Finds the teams that a work's `teams` does not give: those of the class list, and those that have lost a member."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from dslab.marks.gradebook_rows import Settled
from dslab.marks.identity.fingerprints import fingerprint_of
from dslab.marks.platforms.class_list import Student
from dslab.marks.platforms.headings import key
from dslab.marks.results import Entry, is_blank
from dslab.marks.steps.matching import match_students
from dslab.marks.steps.rules import Rules
from dslab.semester.people import Class, People

Person = list[str]  # id, login, e-mail address and name


class ListedTeams(NamedTuple):
    """What the class list's column of teams means for one piece of work.

    Attributes:
        teams: by student, if every team has handed in together.
        in_doubt: otherwise, the members of those teams that may have.
    """

    teams: dict[int, str]
    in_doubt: list[int]


def listed_teams(course: Class, people: People, results: Sequence[Entry], rules: Rules) -> ListedTeams:
    """Return the teams of the class list. One list serves all work, so the hand-ins must bear them out."""
    book = course.book
    worksheet = people.own_table
    has_groups = bool(worksheet and worksheet.participants and worksheet.columns["group"])  # Moodle makes these teams
    if not book or not book.columns["group"] or has_groups or any("exam" in hand_in for hand_in in results):
        return ListedTeams({}, [])
    teams = {row: book.team(place) for place, row in course.rows_of(book).items() if book.team(place)}
    matching, hand_ins = match_students(results, people, rules)
    handed_in: dict[str, set[frozenset[str]]] = defaultdict(set)  # by team, the different work of its members
    for row, team in teams.items():
        theirs = [hand_ins[name] for name in matching.claims.get(row, ())]
        if answered := frozenset(fingerprint_of(hand_in) for hand_in in theirs if not is_blank(hand_in)):
            handed_in[key(team)].add(answered)
    if all(len(works) == 1 for works in handed_in.values()):
        return ListedTeams(teams, [])
    together = {team for team, works in handed_in.items() if len(works) == 1}
    may_be_teamwork = 2 * len(together) >= len(handed_in)  # and one member has uploaded a draft
    in_doubt = handed_in.keys() if may_be_teamwork else together
    return ListedTeams({}, [row for row, team in teams.items() if key(team) in in_doubt])


class FormerTeams:
    """Who shared each hand-in at earlier exports. A member who leaves takes neither it nor an extension along."""

    def __init__(self, last: Mapping[str, Any], people: People) -> None:
        self._people = people
        self._members: dict[str, list[Person]] = last.get("teams", {})

    def _rows(self, members: Iterable[Person]) -> list[int]:
        rows = []
        for person in members:
            _, login, mail, _ = person
            found = self._people.find([mail, login]) or self._people.find(person)
            if len(found) == 1 and self._is_in_class(found[0]):
                rows.append(found[0])
        return rows

    def _is_in_class(self, row: int) -> bool:
        return row <= self._people.size

    def _person(self, row: int) -> Person:
        student = Student(*self._people.person(row))
        return [student.id, student.login, student.mail, student.name]

    def _left(self, hand_in: str) -> list[Person]:
        return [person for person in self._members.get(hand_in, ()) if not self._rows([person])]

    def owners(self) -> dict[str, list[int]]:
        """Return the remaining members for each hand-in whose team has lost one."""
        remaining = {name: self._rows(members) for name, members in self._members.items() if self._left(name)}
        return {name: rows for name, rows in remaining.items() if rows}

    def teammates(self, names: Iterable[str]) -> list[int]:
        """Return one remaining teammate for each of these students who has left."""
        keys = set(map(key, names))
        rows = set()
        for hand_in, remaining in self.owners().items():
            if any(keys.intersection(map(key, person)) for person in self._left(hand_in)):
                rows.add(remaining[0])
        return sorted(rows)

    def moved(self, settled: Settled) -> set[int]:
        """Return the students who have shared a hand-in that is not theirs any more."""
        moved: set[int] = set()
        for name in self._members.keys() & settled.matches.keys():
            if rows := settled.matches[name].rows:
                moved.update(set(self._rows(self._members[name])).difference(rows))
        return moved

    def to_store(self, settled: Settled) -> dict[str, list[Person]]:
        """Return the "teams" of the next export. They stay as they are while a change is in doubt."""
        if any(doubt.kind == "new-team" for doubt in settled.doubts):
            return self._members
        teams = {}
        for name, match in settled.matches.items():
            present = [self._person(row) for row in match.rows if self._is_in_class(row)]
            members = present + self._left(name)
            if match.clear and len(members) > 1:
                teams[name] = members
        return teams
