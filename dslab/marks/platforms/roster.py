"""Who is in which row of a gradebook, whichever platform has written it and in whichever language."""

from __future__ import annotations

import re
import unicodedata
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import datetime
from functools import lru_cache
from itertools import accumulate
from typing import Any, NamedTuple

from dslab.marks.platforms.headings import WHO, cell_of, how_read, is_sum, key, kind_of
from dslab.marks.platforms.origins import Origin, platforms_name
from dslab.marks.platforms.tables import GradebookError, Rows
from dslab.marks.platforms.times import time_of
from dslab.marks.platforms.worksheet import Worksheet

__all__ = ["MAIL", "TITLE_ROWS", "WAYS", "Match", "Roster", "fit_of_headings", "heading_row", "key"]

TITLE_ROWS = 20  # that may stand above the headings
MAIL = re.compile(r"[^@\s,;|<>]+@[^@\s,;|<>]+")
_PARTICIPANT = re.compile(r"([^\d@]{4,40}?)\s?(\d+)")  # "Participant 501", "Teilnehmer/in501"
_LOGIN = re.compile(r"[a-z][a-z\d._-]*")
_WORDS = re.compile(r"(?=.*[^\W\d])\D+")
_SUFFIX = re.compile(r"(?i:jr|sr|jun|sen|ph\.?d)\.?|II|III|IV")
_FAMILY_FIRST = re.compile("[\u3040-\u9fff\uac00-\ud7af]+")  # Chinese, Japanese and Korean
_GROUP = re.compile(r"gr[ou]+[pe]|team|équipe|ryhmä|skupin|групп|グループ|小组")  # how that heading begins
# Moodle escapes a group's name for HTML and then drops some signs, so "R&D 3/1" becomes "Ramp;D 31".
_NOT_IN_FOLDERS = re.compile(r"""(amp|lt|gt|quot|#0?39);|[&<>"`|':\\/]""")
# The ways to find a row. In a name's "words" their order does not count; "other" is a column with an unknown heading.
WAYS = ("id", "login", "mail", "name", "words", "other", "mailbox")


class Match(NamedTuple):
    """The rows of a hand-in.

    Attributes:
        student: the same for all files and attempts of one student or group.
        clear: all of the rows are meant; otherwise, one of them is.
    """

    rows: list[int]
    student: str
    clear: bool


def _as_folder(name: str) -> str:
    """What a name has in common with the folder that Moodle names after it."""
    return key(_NOT_IN_FOLDERS.sub("", name).replace("_", " "))


@lru_cache(maxsize=1024)
def _spoken(name: str) -> str:
    """A name without the signs that platforms take out of the names of files. In many scripts, vowels are marks."""
    def instead(sign: re.Match[str]) -> str:
        return sign[0] if unicodedata.category(sign[0])[0] == "M" else " " * (sign[0] in ",_")

    return " ".join(re.sub(r"[^\w\s]|_", instead, _as_folder(name)).split())


def _first_name_first(name: str) -> str:
    """Gives "Anna Ek" for "Ek, Anna", and "Martin Berg, Jr." wherever the "Jr." stands."""
    parts = [part.strip() for part in name.split(",")]
    suffixes = [part for part in parts[1:] if _SUFFIX.fullmatch(part)]
    names = [part for part in parts if part not in suffixes]
    if len(names) != 2 or all(map(_FAMILY_FIRST.fullmatch, names)):
        return name
    return ", ".join([f"{names[1]} {names[0]}", *suffixes])


def _form(way: str, text: str) -> str:
    if way == "words":
        return " ".join(sorted(_spoken(text).split()))
    return _spoken(text) if way in ("name", "group") else key(text)


def heading_row(rows: Rows) -> int | None:
    """The row with the headings: the one that names the most kinds of column, or else the one above the students."""
    top = [(number, row) for number, row in enumerate(rows[:TITLE_ROWS]) if any(row)]
    known = {number: min(2, sum(kind_of(cell) in WHO and cell != cell_of(below, at) for at, cell in enumerate(row)))
             for (number, row), (_, below) in zip(top, [*top[1:], (0, [])], strict=False) if _address_in(row) is None}
    best = max(known, key=lambda number: known[number], default=0)
    first = next((place for place, (_, row) in enumerate(top) if _address_in(row) is not None), None)
    if known.get(best, 0) > (first is not None and top[first][0] < best):
        return best
    if first and cell_of(above := top[first - 1][1], _address_in(top[first][1]) or 0):
        return top[first - 1][0] if sum(map(bool, above)) > 1 or len(top[first][1]) == 1 else None
    return None


def _address_in(row: Sequence[str]) -> int | None:
    """The place of a cell that only a student's row has: an e-mail address, or Moodle's participant."""
    numbered = len(row) > 2 and row[1] and _PARTICIPANT.fullmatch(row[0])
    return next((at for at, cell in enumerate(row) if MAIL.fullmatch(cell)), 0 if numbered else None)


def fit_of_headings(rows: Rows) -> int:
    """How well a delimiter fits: by the number of headings that it gives, or else of rows that it divides."""
    if (row := heading_row(rows)) is None:
        return sum(len(row) > 1 for row in rows)
    return 1_000 * (1 + sum(kind_of(cell) in WHO for cell in rows[row])) + len(rows[row])


class Roster:
    """The students of a gradebook or a class list.

    Args:
        heading: the row with the headings; -1 if there is none.

    Attributes:
        students: their rows.
        left_out: the other filled rows, such as titles, sums and the row of most points.
        columns: by kind, the places of those that say who somebody is.
        participants: by row, the numbers of Moodle's grading worksheet.
        worksheet: what else it says.
        owners: by hand-in, whose it is by the instructor's word; nobody's if there is no row.
        has_teams: the instructor has said who works with whom.
    """

    def __init__(self, rows: Rows, heading: int) -> None:
        self.rows, self.written = rows, rows[heading] if heading >= 0 else []
        self.owners: dict[str, list[int]] = {}
        self.has_teams = False
        self.headings = [key(cell) for cell in self.written]
        below = {at: row for at, row in enumerate(rows) if at > heading and any(row) and row != self.written}
        self._kinds = [kind_of(cell_of(self.written, at)) for at in range(max(map(len, rows[max(heading, 0):])))]
        self._index: dict[str, dict[str, list[int]]] = defaultdict(lambda: defaultdict(list))
        self._known: dict[int, dict[str, list[str]]] = {}
        self._numbered, self.participants = self._participants(below)
        self.columns = self._columns([row for row in below.values() if not is_sum(next(filter(None, row)))])
        self.students = [number for number in below if self._is_student(number)]
        for number in self.students:
            self._enter(number)
        self.left_out = {number: row for number, row in enumerate(rows)
                         if any(row) and number != heading and number not in self._known}
        personal = {self._numbered, *(at for way in (*WHO, "group") for at in self.columns[way])}
        self.worksheet = Worksheet(self.headings, {row: rows[row] for row in self.participants}, personal)

    def _participants(self, rows: Mapping[int, list[str]]) -> tuple[int, dict[int, str]]:
        """The column in which most rows have the same word before a number, and these numbers."""
        for at, name in enumerate(self.headings):
            if name == "id" or name.startswith("identif") or not (at or self._kinds[at]):  # a login may be "user12"
                found = {number: one for number, row in rows.items()
                         if (one := _PARTICIPANT.fullmatch(cell_of(row, at)))}
                for word, count in Counter(one[1] for one in found.values()).most_common(1):
                    numbers = {number: one[2] for number, one in found.items() if one[1] == word}
                    if 2 * count >= len(rows) and len(set(numbers.values())) > count // 2:
                        return at, numbers
        return -1, {}

    def _columns(self, rows: Rows) -> dict[str, list[int]]:
        """The places of each kind of column. Where the headings do not tell, the cells do."""
        def mostly(at: int, test: Callable[[str], object]) -> bool:
            cells = [cell for row in rows[:200] if (cell := cell_of(row, at))]
            return 2 * sum(bool(test(cell)) for cell in cells) > len(cells)

        def varies(at: int) -> bool:  # unlike a role or a course
            cells = [cell for row in rows if (cell := cell_of(row, at))]
            return len(cells) == 1 or len(set(cells)) > 1

        found = {way: [at for at, kind in enumerate(self._kinds) if kind == way] for way in WHO}
        found["group"] = [at for at, name in enumerate(self.headings)
                          if _GROUP.match(name) or self._kinds[at] == "group"]
        found["mail"] = found["mail"] or [at for at in range(len(self._kinds)) if mostly(at, MAIL.fullmatch)]
        free = [at for at, kind in enumerate(self._kinds) if not kind and at not in (*found["mail"], *found["group"])]
        found["other"] = [at for at in free if at < min(found["mail"], default=0)]
        if not any(cell for row in (self.written, *rows) for cell in row[1:]) and not self._kinds[0]:
            return found | {"name": [0] * (not found["mail"])}  # one student on each line, in whichever way
        if not self.written:
            found["id"] = [at for at in free if mostly(at, re.compile(r"\d{4,}").fullmatch)][:1]
            found["login"] = [at for at in free if mostly(at, _LOGIN.fullmatch) and varies(at)][:1]
        for has, lacks in (("first", "last"), ("last", "first")):  # "Name" beside "Vorname" is the last name
            if found[has] and not found[lacks] and (names := found["name"]):
                pairs = [(cell_of(row, found[has][0]), cell_of(row, names[0])) for row in rows]
                within = sum(set(_spoken(part).split()) <= set(_spoken(name).split()) for part, name in pairs)
                if 2 * within <= len(pairs):
                    found[lacks] = [names.pop(0)]
        if not found["name"] and not found["last"] and not found["first"]:
            # A worksheet has its names before the addresses. What follows them is the status.
            places = found["other"] if self.written and (found["other"] or self.participants) else free
            texts = [at for at in places if (found["mail"] or not self.written) and at != self._numbered
                     and at not in found["login"] and mostly(at, _WORDS.fullmatch)]
            texts = list(filter(varies, texts)) or texts
            whole = self.participants or len(texts) < 2 or (len(texts) > 2 and mostly(texts[0], lambda one: " " in one))
            found |= {"name": texts[:1]} if whole else {"first": texts[:1], "last": texts[1:2]}
        return found

    def _is_student(self, number: int) -> bool:
        """A row with only a name is a guest's, unless it is a title, a sum, a footnote, or one of Canvas's own."""
        row = self.rows[number]
        who = [cell for at in {at for way in WHO for at in self.columns[way]} if (cell := cell_of(row, at))]
        if {"id", "sis login id"} <= set(self.headings) and not cell_of(row, self.headings.index("id")):
            return any(cell_of(row, at) for at in self.columns["login"])
        if self._numbered >= 0 and _PARTICIPANT.fullmatch(cell_of(row, self._numbered)) and sum(map(bool, row)) > 1:
            return True
        if is_sum(next(filter(None, row))):
            return any(MAIL.fullmatch(cell) for cell in who) or len([one for one in who if one.isalpha()]) > 1
        alone = sum(map(bool, row)) == 1 and sum(bool(self.columns[way]) for way in WHO) > 1
        is_title = not self.written and not number and not any(map(any, self.rows[1:2]))
        return bool(who) and not (alone and (is_title or re.search(r"^[-`=*_]{2}|[\d:#*].* | .*[\d:#*]", who[0][:200])))

    def _enter(self, number: int) -> None:
        row = self.rows[number]
        known = {way: [cell_of(row, at) for at in places] for way, places in self.columns.items()}
        first, last = ("".join(known.pop(way)[:1]) for way in ("first", "last"))
        known["name"] = list(map(_first_name_first, known["name"]))
        if self.written and _FAMILY_FIRST.fullmatch(first + last):
            known["name"].append(last + first)
        known["name"].append(f"{first} {last}".strip())
        known |= {"words": known["name"], "mailbox": [one.partition("@")[0] for one in known["mail"]]}
        known["participant"] = [self.participants.get(number, "")]
        known["canvas"] = [cell_of(row, self.headings.index("id"))] if "id" in self.headings else []
        self._known[number] = known
        for way, texts in known.items():
            for text in dict.fromkeys(_form(way, text) for text in texts):
                self._index[way][text].append(number)
        if self.participants:  # Moodle spells a group alike in each row, so "Team 1.1" is not "Team 11"
            for folder in set(map(_as_folder, filter(None, known["group"]))):
                self._index["folder"][folder].append(number)

    def how_read(self, name: str, more: Mapping[int, str] | None = None) -> list[str]:
        """Lines on the columns and rows; `more` are the other columns that were read, as `how_read` takes them."""
        taken = {at: way for way in ("group", *WHO) for at in self.columns[way]} | dict(more or {})
        numbered = {self._numbered: "id"} if self.participants else {}
        return how_read(name, self.written, taken | numbered, (self.rows[row] for row in self.students), self.left_out)

    @property
    def is_blind(self) -> bool:
        """Whether this is a grading worksheet that hides who its participants are."""
        return bool(self.participants) and not any(self.columns[way] for way in WHO if way != "id")

    @property
    def has_group_submissions(self) -> bool:
        """Whether this is Moodle's worksheet of an assignment that students submit in groups."""
        return bool(self.participants) and any(map(self.team, self.students))

    @property
    def own_table(self) -> Roster | None:
        """The platform's table for the assignment, if there is one."""
        return self

    @property
    def own_rows(self) -> dict[int, int]:
        """By row of `own_table`, its row here."""
        return {row: row for row in self.students}

    def label(self, row: int) -> str:
        """Who is in a row, for a person to read."""
        if self.is_blind:
            return cell_of(self.rows[row], self._numbered)
        names = sorted([*self.columns["first"], *self.columns["last"]])
        return ", ".join(cell_of(self.rows[row], at) for at in names or range(min(2, len(self.rows[row]))))

    def called(self, row: int) -> str:
        """A short name of a row's student that no other row has."""
        number, login, mail, name, _ = self.person(row)
        names = (login, mail.partition("@")[0], mail, name, number)
        return next((one for one in names if self.find([one]) == [row]), f"{name} in row {row + 1}")

    def display_name(self, row: int) -> str:
        """What `week` and the front page call a student: the full name, with a short one beside it for namesakes."""
        name, short = self.person(row)[3], self.called(row)
        if not name or short.startswith(f"{name} in row "):
            return short
        return name if len(self.find([name], ["name"])) == 1 else f"{name} ({short})"

    def person(self, row: int) -> list[str]:
        """The id, login, e-mail address, name and Moodle's number in a row; "" for what it does not have."""
        known = self._known[row] | {"id": self._known[row]["canvas"] or self._known[row]["id"]}
        texts = [next(filter(None, known[way]), "") for way in ("id", "login", "mail", "name", "participant")]
        return [" ".join(text.split()).lstrip("#") for text in texts]

    def team(self, row: int) -> str:
        """What a row has in the column of teams or groups; "" if there is none."""
        return next(filter(None, self._known[row]["group"]), "")

    def find(self, names: Iterable[str], ways: Sequence[str] = WAYS) -> list[int]:
        """The rows of the first name that any row has."""
        for name in names:
            for way in ways:
                if way == "group" and (members := self._index["folder"].get(_as_folder(name))):
                    return members
                text = _form(way, name)
                if text and text in self._index[way]:
                    return self._index[way][text]
        return []

    def match(self, hand_in: Mapping[str, Any], origin: Origin) -> Match:
        """The rows of a hand-in of results.json."""
        if origin.platform == "moodle":
            return self._from_moodle(origin)
        if origin.platform == "gradescope":
            each = list(map(self.submitter, hand_in["submitters"]))
            return Match([row for rows in each for row in rows], origin.student, all(len(rows) < 2 for rows in each))
        name = platforms_name(hand_in["name"])
        rows = self.find([name]) if origin.platform in ("", "canvas") else self.find(origin.names)
        if origin.platform == "canvas":
            rows = self.find([origin.number], ["canvas" if "id" in self.headings else "id"]) or rows
        if rows or origin.platform:
            return Match(rows, origin.student, len(rows) == 1)
        match = self._from_folder(name)
        members = [] if match.rows else self.find([name, name.replace("-", " ")], ["group"])
        return Match(members, origin.student, True) if members else match

    def submitter(self, known: Sequence[str]) -> list[int]:
        """The rows of one of Gradescope's submitters; with another address, the same name is somebody else's."""
        number, mail, name = known
        return self.find([number, mail] if mail and self._index["mail"] else [number, mail.partition("@")[0], name])

    def group(self, origin: Origin) -> list[int]:
        """The rows of the members, if a hand-in from Moodle has the name of a group."""
        return self.find(origin.names[:1], ["group"])

    def is_turned(self, names: Sequence[str]) -> bool:
        """Whether a row has one of these names only with its words in another order."""
        return bool(self.find(names, ["words"])) and not self.find(names, [way for way in WAYS if way != "words"])

    def _from_moodle(self, origin: Origin) -> Match:
        """The number is a participant's or a group's, so where the table has numbers, the name must agree too."""
        if members := self.group(origin):
            groups = {name for row in members for name in self._known[row]["group"]
                      if _spoken(name) == _spoken(origin.names[0])}
            return Match(members, origin.student, len(groups) < 2 or not self.participants)
        rows = self.find(origin.names, ["words"] if self.participants else ["name", "words"])
        if self.participants:
            called = {re.sub(r"\W|_", "", key(f"{name}{origin.number}")) for name in origin.names}  # if marked blind
            rows = [row for row in self.find([origin.number], ["participant"])
                    if row in rows or re.sub(r"\W", "", key(self.rows[row][self._numbered])) in called]
        return Match(rows, origin.student, len(rows) == 1)

    def _from_folder(self, name: str) -> Match:
        """Any part of the path may be the student, as in "submitted/anna/ps1" or "anna/hw1-Copy1"."""
        parts = name.split("/")
        places = accumulate(parts, lambda above, part: f"{above}/{part}")
        found = [(place, rows) for place, part in zip(places, parts, strict=True) if (rows := self.find([part]))]
        rows = sorted({row for _, rows in found for row in rows})
        return Match(rows, found[0][0] if found else name, len(rows) == 1)

    def in_worksheet(self, name: str, match: Match) -> tuple[Worksheet, list[int]]:
        """The worksheet that lists the hand-in with this name, and the rows of its students there."""
        if self.worksheet.is_reordered:
            raise GradebookError("the worksheet's columns are not in Moodle's order, which is the only way to identify "
                                 "them in this language; download the worksheet again and use it unchanged")
        return self.worksheet, [row for row in match.rows if match.clear and row in self.participants]

    def time_column(self) -> int | None:
        """Moodle's "Last modified (submission)", if it has any time."""
        return self.worksheet.submitted if any(map(self.worksheet.has_submission, self.participants)) else None

    def times(self) -> dict[int, datetime]:
        """By row, when Moodle got the hand-in."""
        if (at := self.time_column()) is None:
            return {}
        return {row: time for row in self.students
                if not self.worksheet.is_reopened(row) and (time := time_of(cell_of(self.rows[row], at)))}
