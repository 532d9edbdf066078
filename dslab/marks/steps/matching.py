"""Finds whose each hand-in is, and whom the names in the lecturer's tables mean."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import cached_property
from itertools import combinations_with_replacement, islice

from dslab.marks.identity.fingerprints import attempt_code, fingerprint_of
from dslab.marks.identity.history import History
from dslab.marks.platforms.canvas import with_canvas_users
from dslab.marks.platforms.headings import key, plain
from dslab.marks.platforms.lists import Scope, Target
from dslab.marks.platforms.origins import Origin, origins, platforms_name
from dslab.marks.platforms.roster import Match, Roster
from dslab.marks.results import ANOTHERS_EXAM, Entry
from dslab.marks.steps.listed_times import ListedTimes, read_listed_times
from dslab.marks.steps.rules import Rules
from dslab.marks.text import visible

_WORD = re.compile(r"[^\W\d_]+|\d+")
_COUNTER = re.compile(r"\d{1,3}")  # numbers a sheet or a version, whatever ids the class has
_MOST_WORDS = 20


@dataclass(frozen=True)
class Matching:
    """The hand-ins of a class, each by its name, and the students' rows.

    Attributes:
        names_by_key: the hand-ins' names, by the key of each name that they have or once had.
        codes: by hand-in, what a decision calls it. One student's identical hand-ins have the same code.
        ignored: the hand-ins that a decision has set aside.
    """

    roster: Roster
    origins: Mapping[str, Origin]
    matches: Mapping[str, Match]
    names_by_key: Mapping[str, str]
    history: History
    codes: Mapping[str, str] = field(default_factory=dict)
    fingerprints: Mapping[str, str] = field(default_factory=dict)
    ignored: Collection[str] = ()
    listed: ListedTimes = field(default_factory=ListedTimes)

    @cached_property
    def claims(self) -> dict[int, list[str]]:
        """The hand-ins that are clearly a student's, by row."""
        claims = defaultdict(list)
        for name, match in self.matches.items():
            for row in match.rows if match.clear else ():
                claims[row].append(name)
        return dict(claims)

    def student(self, row: int) -> str:
        """Return a student's short name for a message."""
        return visible(self.roster.called(row), 120)

    def called(self, name: str) -> str:
        """Return a hand-in's name for a message, which is its student's if they have no team."""
        rows = self.matches[name].rows
        if len(rows) != 1 or name not in self.claims.get(rows[0], ()):
            return visible(name, 120)
        if self.claims[rows[0]] == [name]:
            return self.student(rows[0])
        return f"{self.student(rows[0])} (attempt {self.codes[name]})"

    def listed_times(self, name: str) -> list[datetime]:
        """Return every time that Moodle has listed for a hand-in's answers, the earliest first."""
        seen = self.listed.seen.get(self.origins[name].student, {})
        return sorted(map(datetime.fromisoformat, seen.get(self.codes[name], ())))

    def rows_of(self, target: Target) -> list[int]:
        """Return the rows of everybody whom a row of a table means."""
        if target.row is not None:
            return [target.row]
        return [row for name in target.hand_ins for row in self.matches[name].rows]

    def hand_in_called(self, text: str) -> str:
        """Return the hand-in that has or had this name, or "" if there is none."""
        return text if text in self.matches else self.names_by_key.get(key(text), "")

    def attempts_called(self, name: str) -> tuple[str, ...]:
        """Return the hand-ins that have had this one's name in a download."""
        return tuple(self._by_platforms_name[platforms_name(name)])

    @cached_property
    def _by_platforms_name(self) -> dict[str, list[str]]:
        names = defaultdict(list)
        for name in self.matches:
            names[platforms_name(name)].append(name)
        return names

    def with_code(self, code: str) -> list[str]:
        """Return the hand-ins with this code, and the copies of them that teammates have uploaded."""
        names = [name for name in self.codes if self.codes[name] == code]
        rows = [row for name in names for row in self.matches[name].rows]
        theirs = {name for row in rows for name in self.claims.get(row, ())}
        return sorted({*names, *(name for name in theirs if self.fingerprints[name] == self.fingerprints[names[0]])})

    def find(self, text: str) -> Target | None:
        """Return whom a name in one of the lecturer's tables stands for: a hand-in, a student or a team."""
        listed, hand_in = self.roster.find([text]), self.hand_in_called(text)
        if hand_in and not self._is_one_member(listed, hand_in):
            return Target(self.attempts_called(hand_in))
        rows = listed or self.history.rows(text, self.roster)
        if len(rows) == 1:
            names = tuple(self.claims.get(rows[0], ()))
            is_alone = names and all(len(self.matches[name].rows) == 1 for name in names)
            return Target(names, None if is_alone else rows[0])
        members = [] if listed else self.roster.find([text], ["group"])
        names = tuple(dict.fromkeys(name for row in members for name in self.claims.get(row, ())))
        return Target(names) if names else None

    def rows_named_in(self, name: str) -> set[int]:
        """Return the students whom some words of a file's name mean, as "anna" does in "hw_anna_v2"."""
        words = list(islice(_WORD.finditer(name), _MOST_WORDS))
        phrases = {name[first.start() : last.end()] for first, last in combinations_with_replacement(words, 2)}
        targets = (self.find(phrase) for phrase in phrases if not _COUNTER.fullmatch(phrase))
        return {row for target in targets if target for row in self.rows_of(target)}

    def _is_one_member(self, rows: Sequence[int], hand_in: str) -> bool:
        """A team's hand-in may be named after its uploader, whose name still means only that member."""
        match = self.matches[hand_in]
        return len(rows) == 1 and match.clear and set(rows) < set(match.rows)

    def scope(self, rules: Rules) -> Scope:
        """Return what the readers of the lecturer's tables need to know about the class."""
        extensions = rules.deadline.extensions if rules.deadline else ()
        shared = [name for name, rows in rules.marks if (name, rows) in extensions]

        def has_left(name: str) -> bool:
            return self.history.has_left(name, self.roster)

        return Scope(self.find, rules.names, rules.rows_for, shared, rules.accepted, has_left, rules.new_tables)

    def is_canvas_group(self, name: str) -> bool:
        """Tell whether Canvas named a hand-in after something other than one of its students."""
        origin = self.origins[name]
        if origin.platform != "canvas" or not (written := plain(origin.names[0])):
            return False
        words = [word for row in self.matches[name].rows for word in plain(self.roster.person(row)[3]).split()]
        return bool(words) and not any(word in written for word in words)

    def moved(self, roster: Roster, rows: Mapping[int, int]) -> Matching:
        """Return the same matching for another roster. `rows` gives its row for each of ours that it has."""
        matches = {
            name: match._replace(rows=[rows[row] for row in match.rows if row in rows])
            for name, match in self.matches.items()
        }
        return replace(self, roster=roster, matches=matches)


def match_students(results: Sequence[Entry], roster: Roster, rules: Rules) -> tuple[Matching, dict[str, Entry]]:
    """Return the matching, and the hand-ins by name. An exam that was written for somebody else loses its points."""
    results = with_canvas_users(results, roster)
    history = rules.history
    sources = origins(results)
    hand_ins = {hand_in["name"]: hand_in for hand_in in sorted(results, key=lambda hand_in: hand_in["name"])}
    matches = {name: _match(hand_in, sources[name], roster, history) for name, hand_in in hand_ins.items()}
    for name, hand_in in hand_ins.items():
        if "written_for" in hand_in:
            hand_ins[name], matches[name] = _for_its_owner(hand_in, matches[name], roster.find(hand_in["written_for"]))
    fingerprints = {name: fingerprint_of(hand_in) for name, hand_in in hand_ins.items()}
    codes = {name: attempt_code(hand_in, sources[name].student) for name, hand_in in hand_ins.items()}
    ignored = {name for name, code in codes.items() if code in rules.decided.ignored}
    listed = read_listed_times(hand_ins, sources, matches, codes, roster, rules)
    for name in ignored:
        matches[name] = matches[name]._replace(rows=[], clear=True)
        roster.owners[name] = []
    names_by_key = _names_by_key(hand_ins, sources, roster, history)
    matching = Matching(roster, sources, matches, names_by_key, history, codes, fingerprints, ignored, listed)
    misread = {  # a group's name may end as "never_late" does, whereas Canvas writes capitals
        name: replace(origin, late=False)
        for name, origin in sources.items()
        if matching.is_canvas_group(name) and "_LATE_" not in origin.prefix
    }
    return replace(matching, origins=sources | misread), hand_ins


def _match(hand_in: Entry, origin: Origin, roster: Roster, history: History) -> Match:
    """Find a hand-in's rows, also if only one of the download and the gradebook has its student's new name."""
    match = roster.match(hand_in, origin)
    if match.rows or match.clear or not origin.platform or roster.find(origin.names, ["words"]):
        return match
    uploads = origins([{"name": name} for name in (hand_in["name"], *hand_in.get("earlier_names", ()))])
    rows: set[int] = set()
    for name, upload in uploads.items():
        for student in upload.names:
            rows |= set(history.rows(name, roster)) & set(history.rows(student, roster))
    if len(rows) != 1:
        return match
    (row,) = rows
    renamed = roster.match(hand_in, replace(origin, names=(roster.person(row)[3],)))  # this finds the team too
    return renamed if renamed.clear and row in renamed.rows else Match([row], origin.student, True)


def _for_its_owner(exam: Entry, match: Match, owners: list[int]) -> tuple[Entry, Match]:
    """An exam counts only for the student for whom it was written, and tells two students of one name apart."""
    is_on_paper = "on_paper" in exam or "typed" in exam
    if len(owners) == 1 and not match.clear and (owners[0] in match.rows or is_on_paper):
        return exam, match._replace(rows=owners, clear=True)
    if owners and match.rows and set(owners).isdisjoint(match.rows):
        return exam | {"points": 0, "problem": ANOTHERS_EXAM}, match
    return exam, match


def _names_by_key(
    hand_ins: Mapping[str, Entry], sources: Mapping[str, Origin], roster: Roster, history: History
) -> dict[str, str]:
    """A file that was named by hand never takes over a student's name as its earlier one."""
    earlier = {
        key(old): name
        for name, hand_in in hand_ins.items()
        for old in hand_in.get("earlier_names", ())
        if sources[name].platform or not (roster.find([old]) or history.knows(old))
    }
    return earlier | {key(name): name for name in hand_ins}
