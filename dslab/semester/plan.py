"""Reads semester.toml. Whatever is wrong in it raises a GradebookError that names the place."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date, datetime
from decimal import Decimal
from fractions import Fraction
from pathlib import Path
from typing import Any

from dslab.common.toml_tables import LARGEST, MOVE_TO_TOP, Table, UnreadableError, read_toml, suggestion
from dslab.marks.holds.doubt_kinds import KINDS
from dslab.marks.platforms.headings import key
from dslab.marks.platforms.tables import GradebookError, read_bytes, text_in
from dslab.marks.platforms.times import ZONE_HINT, read_deadline, read_time, zone_named
from dslab.marks.text import visible

_CANVAS_LATE = "canvas_late_is_one_day"
_LATE = ("due", "late_penalty", "grace", _CANVAS_LATE)
_RULINGS = ("accept", "overrule", "accept_all")
_OF_COLUMN = (*_RULINGS, "column")  # of a folder of reports, they are about its column on the platform
_OF_REPORTS = ("exercises", "worksheet", "owners", "marks", "extensions", "strike", "struck", "attempt", "rows_for",
               "drop", "assignment", "paper", *_RULINGS, *_LATE)
_OF_TABLE = ("max_points",)
_SOURCE = ("reports", "table", *_OF_REPORTS, "column", "confirm", "renamed_from", *_OF_TABLE)
_OF_RESIT = ("resit_of", "cap", "counts", "students")
KEYS = {
    "": ("title", "class", "gradebook", "column", "grade_column", "late_penalty", "grace", "decimals", "pass", "close",
         "scale", "group", "work", "extension", "excused", "adjustment", "accept", "overrule", "time_zone",
         "confirm", "late_days", "teams", _CANVAS_LATE),
    "group": ("name", "weight", "best", "minimum"),
    "work": ("name", "weight", "group", "minimum", "teams", "part", "extra_points", *_OF_RESIT, *_SOURCE),
    "part": ("name", *_SOURCE),
    "extension": ("student", "team", "work", "until", "days", "reason"),
    "excused": ("student", "team", "work", "reason"),
    "adjustment": ("student", "team", "work", "points", "new_total", "percent", "reason"),
}


def quoted(text: object) -> str:
    """Somebody's text as a message shows it, on one line."""
    return '"' + visible(" ".join(str(text).split()), 80) + '"'


def nearest(word: str, words: Collection[str]) -> str:
    """How a message about an unknown word ends."""
    return suggestion(word, words, quoted)


def _misplaced(kind: str) -> dict[str, str]:
    """Say where each key belongs, if a table of this kind does not allow it."""
    top_keys = KEYS[""]
    # These keys are valid at the top too, but whoever misplaces one usually means a piece of work.
    meant_for_work = {*_RULINGS, "confirm"}
    headers = defaultdict(list)
    for entry_kind, names in KEYS.items():
        for name in names:
            if entry_kind and (name in meant_for_work or name not in top_keys):
                headers[name].append(f"[[{_header(entry_kind)}]]")
    advice = {name: f"it belongs below {' or '.join(homes)}" for name, homes in headers.items()}
    for name in top_keys:
        advice.setdefault(name, MOVE_TO_TOP)
    return advice


def _header(kind: str) -> str:
    return "work.part" if kind == "part" else kind


class Section(Table):
    """One table of the file, with readers for its times and paths. A key that is not there gives None or nothing.

    Attributes:
        where: how a message about it begins.
    """

    def __init__(self, values: Mapping[str, Any], kind: str, where: str, folder: Path) -> None:
        self.values, self.where, self.folder = values, where, folder
        self.allow(*KEYS[kind], misplaced=_misplaced(kind))

    def error(self, text: str) -> GradebookError:
        """To be raised."""
        return GradebookError(f"{self.where}: {text}")

    def error_at(self, key: str, text: str, value: str = "") -> GradebookError:
        """Returns an error that names this entry. The semester file's messages give no line numbers."""
        return self.error(text)

    def quote(self, value: object) -> str:
        """Returns a value on one line and without control characters, since it may come from a student."""
        return quoted(value)

    def sections(self, kind: str) -> list[Section]:
        """The tables [[kind]]."""
        tables = self.entries(_header(kind))
        names = (one.get("name") or one.get("student") or one.get("team") for one in tables)
        label = "[[excused]] entry" if kind == "excused" else kind
        return [Section(one, kind, f"{self.where}, {label} {count}" + f" ({quoted(name)})" * isinstance(name, str),
                        self.folder) for count, (one, name) in enumerate(zip(tables, names, strict=True), 1)]

    def time(self, name: str) -> datetime | None:
        """A time as `gradebook` reads it."""
        if name not in self:
            return None
        value = self.values[name]
        try:
            return read_time(str(value) if isinstance(value, str | date) else "")
        except ValueError as error:
            raise self.error(f"`{name}` is not a recognised date and time: {error}") from None

    def time_doubts(self, name: str) -> list[tuple[str, datetime]]:
        """Why a time may be misread, with the earliest that it may mean. It is no error: old files must open."""
        if not self.time(name) or not (written := read_deadline(str(self.values[name]))).doubt:
            return []
        return [(f"{self.where}: `{name}` {written.doubt}.", written.earliest)]

    def zone(self, name: str) -> str:
        """The full name of a time zone."""
        if name not in self:
            return ""
        if (zone := zone_named(self.text(name))) is None:
            raise self.error(f"`{name}` {ZONE_HINT}")
        return zone.key

    def paths(self, name: str) -> list[Path]:
        """Files or folders, from the folder of semester.toml. They need not be there."""
        if any(sign < " " for text in self.texts(name) for sign in text):
            raise self.error(f'`{name}` contains a control character; write paths with "/", not with backslashes')
        return [self.folder / text for text in self.texts(name)]

    def path(self, name: str) -> Path | None:
        """As `paths`, for one."""
        return self.paths(name)[0] if self.text(name) or name in self else None


@dataclass(frozen=True)
class Confirmation:
    """A line of an earlier edition, such as confirm.unchecked = ["s3"]. Without `students`, it covers everybody."""

    kind: str
    students: list[str] | None
    section: Section


@dataclass(eq=False)
class Source:
    """A folder of reports or a table of points. Its rules stay in `section`, where `sources` reads them."""

    name: str
    section: Section
    path: Path
    due: datetime | None
    late_penalty: Fraction | None
    grace: Fraction | None
    time_zone: str
    due_doubts: list[tuple[str, datetime]]
    confirmations: list[Confirmation]
    canvas_late_is_one_day: bool


@dataclass(eq=False)
class Work:
    """A piece of work; the points of its sources add up. In a group, its weight counts within the group."""

    name: str
    section: Section
    weight: Fraction
    minimum: Fraction | None
    sources: list[Source]
    resit: Work | None = None

    @property
    def extra_points(self) -> float:
        """By how much a mark may exceed the maximum."""
        return float(self.section.number("extra_points") or 0)

    @property
    def sittings(self) -> list[Work]:
        """The work itself, its resit, the resit of that, and so on."""
        return [self, *self.resit.sittings] if self.resit else [self]


def name_in_sheet(source: Source, work: Work) -> str:
    """Return the work's name, followed by the part's if it has several."""
    return work.name if len(work.sources) == 1 else f"{work.name}, {source.name}"


@dataclass(eq=False)
class Group:
    """A term of the total. A piece of work that is in no group makes one by itself, which `is_alone`."""

    name: str
    weight: Fraction
    works: list[Work] = field(default_factory=list)
    best: int | None = None
    minimum: Fraction | None = None
    is_alone: bool = False


@dataclass(eq=False)
class Decision:
    """An extension, an excuse or an adjustment.

    Attributes:
        kind: "until" or "days"; "excused"; "points", "new_total" or "percent".
        works: none for "percent", which changes the total.
    """

    kind: str
    section: Section
    works: list[Work]
    amount: Fraction
    reason: str

    @property
    def is_outright(self) -> bool:
        """Whether it decides the mark whatever was handed in."""
        return self.kind in ("excused", "new_total")


@dataclass
class Plan:
    """All of semester.toml.

    Attributes:
        scale: each grade with the lowest total that gets it, the best first.
        close: how far below a boundary a total is listed.
    """

    section: Section
    title: str
    groups: list[Group]
    decisions: list[Decision]
    decimals: int
    pass_mark: Fraction | None
    scale: list[tuple[str, Fraction]]
    close: Fraction

    @property
    def late_days(self) -> int:
        """How many days each student may be late in the whole semester without a penalty."""
        return int(self.section.number("late_days", 0, 365, whole=True) or 0)

    @property
    def works(self) -> list[Work]:
        """Group by group."""
        return [work for group in self.groups for work in group.works]

    @property
    def sittings(self) -> list[Work]:
        """All pieces of work with their resits."""
        return [sitting for work in self.works for sitting in work.sittings]

    @property
    def folders(self) -> dict[Path, list[tuple[Work, Source]]]:
        """Each folder of reports, resolved, with the pieces of work that count it."""
        folders: dict[Path, list[tuple[Work, Source]]] = {}
        for work in self.sittings:
            for source in work.sources:
                if "reports" in source.section:
                    folders.setdefault(source.path.resolve(), []).append((work, source))
        return folders

    @property
    def team_tables(self) -> list[Path]:
        """The files that `teams` names, at the top or in a work."""
        sections = [self.section, *(work.section for work in self.sittings)]
        naming = [section for section in sections if isinstance(section.values.get("teams"), str)]
        return [path for section in naming for path in section.paths("teams")]

    @property
    def has_pass_rule(self) -> bool:
        """Whether anybody can fail."""
        minimums = [*(group.minimum for group in self.groups), *(work.minimum for work in self.works)]
        return any(one is not None for one in (self.pass_mark, *minimums))


def read_plan(path: Path, *, check_paths: bool = True) -> Plan:
    """The plan in a file. Without `check_paths`, its folders and tables of points need not be there yet."""
    text = text_in(read_bytes(path), str(path))[0].lstrip("\ufeff")
    try:
        values = read_toml(text, parse_float=Decimal)
    except UnreadableError as error:
        raise GradebookError(f"{path}, line {error.line}: {visible(str(error), 400)}") from None
    top = Section(values, "", str(path), path.parent)
    top.need("class", '"class.csv"')
    groups = _groups(top)
    decimals, close = top.number("decimals", 0, 6, whole=True), top.number("close", 0, 100)
    plan = Plan(top, top.text("title") or "The semester", groups, [], 2 if decimals is None else int(decimals),
                top.number("pass", 0, 100), _scale(top), Fraction(1) if close is None else close)
    if plan.scale and plan.pass_mark is not None and plan.pass_mark not in dict(plan.scale).values():
        raise top.error("no grade in [scale] begins at `pass`, so one grade would both pass and fail; make them agree")
    if "grade_column" in top and not plan.scale:
        raise top.error("`grade_column` needs grades; add a [scale]")
    _add_resits(plan)
    if check_paths:
        _check_paths(plan.sittings)
    _check_sources(plan.sittings)
    _share_rulings(plan)
    named = {key(group.name): group.works for group in groups} | {key(one.name): [one] for one in plan.sittings}
    names = list(dict.fromkeys([*(work.name for work in plan.sittings), *(group.name for group in groups)]))
    plan.decisions = [_decision(one, kind, named, names) for kind in ("extension", "excused", "adjustment")
                      for one in top.sections(kind)]
    return plan


def _weight(section: Section) -> Fraction:
    section.need("weight", "15")
    if not (weight := section.number("weight")) and "minimum" not in section:
        raise section.error("with `weight` 0 it counts for nothing; set a weight above 0, or a `minimum`")
    return weight or Fraction(0)


def _groups(top: Section) -> list[Group]:
    """The terms of the total, in the order of their first pieces of work."""
    sections, works, names = top.sections("group"), top.sections("work"), set()
    if not works:
        raise top.error("the file does not define any work; add a [[work]] with `name`, `reports` and `weight`")
    for section in (*sections, *works):
        section.need("name", '"Midterm"')
        if (name := key(section.text("name"))) in names:
            raise section.error("another piece of work or group has this name; rename one")
        names.add(name)
    declared = {key(one.text("name")): Group(one.text("name"), _weight(one), minimum=one.number("minimum", 0, 100))
                for one in sections}
    groups: dict[Group, None] = {}
    for section in works:
        if "resit_of" in section:
            continue
        if misplaced := [name for name in _OF_RESIT if name in section]:
            raise section.error(f"`{misplaced[0]}` applies only to a resit; name the first sitting under `resit_of`")
        weight = Fraction(1) if "group" in section and "weight" not in section else _weight(section)
        work = Work(section.text("name"), section, weight, section.number("minimum", 0, 100), _sources(section, top))
        group = declared.get(key(name := section.text("group")))
        if "group" in section and not group:
            known = [one.name for one in declared.values()]
            raise section.error(f"there is no group {quoted(name)}; "
                                + (nearest(name, known) if known else "add a [[group]] with its `name` and `weight`"))
        group = group or Group(work.name, weight, is_alone=True)
        group.works.append(work)
        groups[group] = None
    for section, group in zip(sections, declared.values(), strict=True):
        _check_group(section, group)
    if groups and not any(group.weight for group in groups):
        raise top.error("all weights are 0; set at least one above 0")
    return list(groups)


def _add_resits(plan: Plan) -> None:
    """Attach each resit to the sitting before it, wherever the two stand in the file."""
    resits = [Work(section.text("name"), section, Fraction(0), None, _sources(section, plan.section))
              for section in plan.section.sections("work") if "resit_of" in section]
    named = {key(work.name): work for work in (*plan.works, *resits)}
    for resit in resits:
        section, name = resit.section, resit.section.text("resit_of")
        if misplaced := [word for word in ("weight", "group", "minimum") if word in section]:
            raise section.error(f"a resit inherits the `{misplaced[0]}` of the first sitting; remove it here")
        if not (earlier := named.get(key(name))):
            known = [work.name for work in named.values()]
            raise section.error(f"there is no work called {quoted(name)}; {nearest(name, known)}")
        if earlier in resit.sittings:
            raise section.error("it is a resit of itself; name the previous sitting under `resit_of`")
        if earlier.resit:
            raise section.error(f"{quoted(name)} already has a resit; for a third sitting, name that resit under "
                                "`resit_of`")
        if (cap := section.number("cap", 0, 100)) is not None and cap < (earlier.minimum or 0):
            raise section.error("`cap` is below the `minimum`, so nobody could pass; write it as a percentage")
        section.text("counts", "best", "last")
        earlier.resit = resit


def _check_group(section: Section, group: Group) -> None:
    if not group.works:
        raise section.error(f"no work belongs to it; write group = {quoted(group.name)} in a [[work]], or remove the "
                            "group")
    if len({"weight" in work.section for work in group.works}) > 1:
        raise section.error("only some of its pieces of work have a `weight`; give one to all of them, or to none")
    if not any(work.weight for work in group.works):
        raise section.error("all its pieces of work have `weight` 0; set at least one above 0")
    if best := section.number("best", 1, len(group.works), whole=True):
        if len({work.weight for work in group.works}) > 1:
            raise section.error("`best` requires equally weighted pieces of work; remove either their weights or "
                                "`best`")
        group.best = int(best)


def _sources(work: Section, top: Section) -> list[Source]:
    if work.one_of("reports", "table", "part") != "part":
        return [_source(work, [work], top)]
    if misplaced := [name for name in _SOURCE if name in work and name not in (*_LATE, "confirm")]:
        raise work.error(f"it has parts, so move `{misplaced[0]}` into the [[work.part]] that it applies to")
    work.need("part", '[{ reports = "reports/build-raft" }]')
    return [_source(part, [part, work], top) for part in work.sections("part")]


def _source(section: Section, above: list[Section], top: Section) -> Source:
    """A rule on lateness comes from the nearest section that has it; from the top only if the file has the deadline."""
    kind = section.one_of("reports", "table")
    if misplaced := [name for name in (_OF_TABLE if kind == "reports" else _OF_REPORTS) if name in section]:
        raise section.error(f"`{misplaced[0]}` cannot be used with `{kind}`; remove it")
    due = next((one.time("due") for one in above if "due" in one), None)
    penalty, grace = (next((found for one in above + [top] * bool(due) if (found := one.number(name, 0, most))
                            is not None), None) for name, most in (("late_penalty", 100), ("grace", 10_000)))
    (path,) = section.paths(kind) if section.text(kind) else [None]
    if path is None:
        raise section.error(f"`{kind}` is empty; specify a path")
    if kind == "table":
        section.need("max_points", "20")
    due_doubts = next((one.time_doubts("due") for one in above if "due" in one), [])
    confirmations = [confirmation for one in (*above, top) for confirmation in _confirmations(one)]
    is_stored_policy = any(line.kind == "canvas-late" and line.students is None for line in confirmations)
    policies = (level.get(_CANVAS_LATE, bool) for level in (*above, top) if _CANVAS_LATE in level)
    canvas_late_is_one_day = next(policies, is_stored_policy)  # the innermost one counts
    return Source(section.text("name") or path.stem, section, path, due, penalty, grace, top.zone("time_zone"),
                  due_doubts, confirmations, canvas_late_is_one_day)


def _confirmations(section: Section) -> Iterator[Confirmation]:
    given = section.values.get("confirm", {})
    for kind, students in given.items() if isinstance(given, dict) else [("", given)]:
        is_known = kind in KINDS and (KINDS[kind].can_confirm or kind == "too-high")
        if not is_known or isinstance(students, dict) or students is False:
            raise section.error("`confirm` cannot settle a held mark; delete that line, and fill in decisions.csv")
        yield Confirmation(kind, None if students is True else section.as_texts(f"confirm.{kind}", students), section)


def _check_paths(works: list[Work]) -> None:
    """Name a missing table, or all missing folders at once."""
    for source in (source for work in works for source in work.sources):
        if "table" in source.section and not source.path.is_file():
            raise source.section.error(f"there is no file {source.path}; correct `table`")
    folders = [source for work in works for source in work.sources if "reports" in source.section]
    if missing := [source for source in folders if not source.path.is_dir()]:
        paths = " or ".join(dict.fromkeys(str(source.path) for source in missing))
        raise missing[0].section.error(f"there is no folder {paths}; correct `reports`, or create an empty folder if "
                                       "nothing has been graded yet")


def _check_sources(works: list[Work]) -> None:
    """No points count twice."""
    seen: dict[tuple[Path, str], list[tuple[Source, set[str]]]] = {}
    for source in (source for work in works for source in work.sources):
        exercises = set(map(key, source.section.texts("exercises")))
        column = source.section.text("column") if "table" in source.section else ""
        others = seen.setdefault((source.path.resolve(), key(column)), [])
        for other, theirs in others:
            if not exercises or not theirs or exercises & theirs:
                raise source.section.error(f'{quoted(other.name)} counts the same points from "{source.path}"; correct '
                                           "the path, or give each its own `exercises` or `column`")
        others.append((source, exercises))


def _share_rulings(plan: Plan) -> None:
    """Pieces of work that share a folder have one column, with all their confirmations and the first's rulings."""
    for (_, first), *others in plan.folders.values():
        rulings = {name: first.section.values[name] for name in _OF_COLUMN if name in first.section}
        for _, source in others:
            if misplaced := [name for name in _OF_COLUMN if name in source.section]:
                raise source.section.error(f"it shares its column with {quoted(first.name)}; move `{misplaced[0]}` to "
                                           "that work")
            source.section.values = {**source.section.values, **rulings}
            first.confirmations += source.confirmations
            source.confirmations = first.confirmations


def _grades(values: Mapping[str, Any], before: str = "") -> Iterator[tuple[str, Any]]:
    """TOML takes 1.3 without quotes for the key 3 in a table 1."""
    for name, value in values.items():
        yield from _grades(value, f"{before}{name}.") if isinstance(value, dict) else [(before + name, value)]


def _scale(top: Section) -> list[tuple[str, Fraction]]:
    if "scale" not in top:
        return []
    section = Section({}, "", f"{top.where}, [scale]", top.folder)
    if not isinstance(top.values["scale"], dict):
        raise section.error('under [scale], list each grade with its minimum total, such as "A" = 90')
    grades = dict(_grades(top.values["scale"]))
    keys = {name for names in KEYS.values() for name in names}
    if "pass" in top or len(grades) == 2 or any("fail" in key(name) for name in grades):
        keys.remove("pass")  # in such a scale it is the name of a grade
    if misplaced := [name for name in grades if name in keys or name.startswith("confirm.")]:
        place = ("above the first header in square brackets" if misplaced[0] in KEYS[""]
                 else "to the work that it applies to")
        raise section.error(f"`{misplaced[0]}` is not a grade; move it {place}")
    scale = sorted(((name, section.as_number(name, value, 0, 100)) for name, value in grades.items()),
                   key=lambda one: -one[1])
    counts = Counter(least for _, least in scale)
    if same := [quoted(name) for name, least in scale if counts[least] > 1]:
        raise section.error(f"{same[0]} and {same[1]} begin at the same total; change one")
    if not counts[Fraction(0)]:
        raise section.error('no grade begins at 0; add the lowest, such as "F" = 0')
    return scale


def _decision(section: Section, table: str, named: Mapping[str, list[Work]], names: list[str]) -> Decision:
    section.need(section.one_of("student", "team"), '"anna.ek@uni.example"')
    kinds = {"extension": ("until", "days"), "adjustment": ("points", "new_total", "percent")}
    kind = section.one_of(*kinds[table]) if table in kinds else table
    if kind != "percent":
        section.need("work", quoted(names[0]))
    elif "work" in section or "team" in section:
        raise section.error("`percent` changes one student's total; for a `work` or a `team`, use `points`")
    if table == "adjustment":
        section.need("reason", '"Appeal granted"')
    if unknown := [name for name in section.texts("work") if key(name) not in named]:
        raise section.error(f"there is no work called {quoted(unknown[0])}; {nearest(unknown[0], names)}")
    works = list(dict.fromkeys(work for name in section.texts("work") for work in named[key(name)]))
    if table == "adjustment" and len(works) > 1:
        raise section.error("`work` names several pieces of work; write an adjustment for each")
    bounds = {"days": (0, 1000), "new_total": (0, LARGEST), "points": (-LARGEST, LARGEST), "percent": (-100, 100)}
    amount = section.number(kind, *bounds[kind]) if kind in bounds else None
    is_placeholder = section.text("reason") in ("…", "...")  # from an example
    return Decision(kind, section, works, amount or Fraction(0), "" if is_placeholder else section.text("reason"))
