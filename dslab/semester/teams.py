"""Notices when other students share a hand-in than at the last export. The earlier team only ever raises a question."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from dslab.marks.gradebook_rows import Settled
from dslab.marks.platforms.headings import key
from dslab.semester.people import People

Person = list[str]  # id, login, e-mail address and name


class FormerTeams:
    """Who shared each hand-in at the last export."""

    def __init__(self, last: Mapping[str, Any], people: People) -> None:
        self._people = people
        self._members: dict[str, list[Person]] = last.get("teams", {})

    def _row(self, person: Person) -> int | None:
        """Return a student's row, or None if they have left the class."""
        _, login, mail, _ = person
        found = self._people.find([mail, login]) or self._people.find(person)
        return found[0] if len(found) == 1 and found[0] <= self._people.size else None

    def _owners(self, settled: Settled, name: str) -> set[int]:
        match = settled.matches[name]
        return {row for row in match.rows if match.clear and row <= self._people.size}

    def affected(self, settled: Settled, extended: Collection[str], is_lecturers_list: bool) -> set[int]:
        """Return the students who have gained or lost a team's hand-in, or the extension of a member who has left.

        Args:
            extended: the names in the file's extensions.
            is_lecturers_list: the lecturer has listed these teams, so whoever moves was meant to.
        """
        affected: set[int] = set()
        extended = set(map(key, extended))
        for name in self._members.keys() & settled.matches.keys():
            members = self._members[name]
            then = {row for row in map(self._row, members) if row}
            left = [person for person in members if not self._row(person)]
            now = self._owners(settled, name)
            is_decided = name in self._people.owners and now == set(self._people.owners[name])
            is_shared = len(members) > 1 or len(now) > 1
            if is_shared and not is_decided and (left or not is_lecturers_list):
                affected |= then ^ now
            if any(key(text) in extended for person in left for text in person):
                affected |= {row for row in then & now if "late" in settled.counted.get(row, {})}
        return affected - settled.excused

    def to_store(self, settled: Settled) -> dict[str, list[Person]]:
        """Return the "teams" of the next export. They stay as they are while a change is in doubt."""
        if any(doubt.kind == "new-team" for doubt in settled.doubts):
            return self._members
        teams = {}
        for name in settled.matches:
            present = [self._people.person(row)[:4] for row in sorted(self._owners(settled, name))]
            # Whoever has left stays listed, since the loss of their extension may matter only after a later upload.
            left = [person for person in self._members.get(name, ()) if not self._row(person)]
            if present:
                teams[name] = present + left
        return teams
