"""Gives the parts and the marked work of a course their weeks, and finds what is doubtful about that."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field
from typing import Any

from dslab.authoring.cells import BuildError
from dslab.authoring.course import Course
from dslab.authoring.expected import expected_problems, expected_reading, problem_number
from dslab.authoring.folders import FINAL, LESSON, MIDTERM, is_workshop, notebook_name
from dslab.authoring.lint.omissions import needs_of
from dslab.authoring.parts import Part, parts_of
from dslab.authoring.quiz import quizzed_notebooks
from dslab.authoring.settings import Settings, read_settings
from dslab.authoring.signposts import has_only_signposts
from dslab.authoring.source import read_source
from dslab.authoring.weights import read_builds, read_hours, read_minimum, read_minutes, read_weights, rescale
from dslab.authoring.workshop_groups import workshop_groups
from dslab.sim.wording import listed

PROJECT = "08-design-project"
KINDS = {PROJECT: "project", MIDTERM: "midterm", FINAL: "final"}
_PROJECT_WEEKS = 4


@dataclass
class Week:
    """The numbers of a week's parts, the names of its other notebooks, and the lecturer's remark."""

    parts: list[str]
    notebooks: list[str]
    note: str


@dataclass
class Work:
    """A piece of required work.

    Attributes:
        kind: its key in [weights].
        notebooks: none for the quiz.
        week: in which it is due, counted from 1; None in a course without weeks.
        only: as in `weights.Build`.
    """

    name: str
    kind: str
    notebooks: list[str]
    week: int | None
    only: dict[str, list[str]] = field(default_factory=dict)


class Schedule:
    """The weeks and the work of a course, without all that it omits. A mistake in them raises BuildError.

    Attributes:
        parts, required: the course's parts by their numbers, and those that are not elective.
        week_of: the week of each part's number, and the first week of each notebook that has one.
        weights, rescaled: the per cent of each kind of work that is marked, and whether course.toml has others.
        minimum: the per cent that a student needs in a marked exam to pass the course.
        quizzed, quiz_when: the workshops that the quiz asks about, and the lecturer's words for its day and time.
        workshops: their names, under the headings by which students find them.
        signposts: the workshops that no plan lists, because the course teaches all their lessons as parts.
    """

    def __init__(self, course: Course) -> None:
        self.course = course
        self.notebooks = [notebook_name(path) for path in course.sources]
        sections = [path for path in course.sources
                    if not is_workshop(path) and notebook_name(path) not in course.catalogue.values]
        self.sections = [read_source(path, course) for path in sections]
        self.parts = {part.number: part for source in self.sections if course.has_parts(source.path)
                      for part in parts_of(source)}
        self.required = [part for part in self.parts.values() if not part.elective]
        self.builds = read_builds(course)
        self.tables = course.settings.tables("week")
        self.week_of: dict[str, int] = {}
        self.weeks = [self._read_week(number, table) for number, table in enumerate(self.tables, 1)]
        if self.weeks:
            self._place_other_parts()
            self._place_other_notebooks()
        self.work = list(self._work())
        self._move_deadlines()
        self.quizzed = quizzed_notebooks(course)
        self.quiz_when = course.settings.table("quiz").get("when", str, "")
        self._place_quiz(course.settings.table("quiz"))
        kinds = {work.kind for work in self.work}
        stated = {kind: weight for kind, weight in read_weights(course).items() if weight and kind in kinds}
        self.weights = rescale(stated)
        self.rescaled = self.weights != stated
        self.minimum = {exam: least for exam, least in read_minimum(course).items() if least and exam in stated}
        self.hours, self.minutes = read_hours(course), read_minutes(course)
        workshops = [read_source(path, course) for path in course.sources if is_workshop(path)]
        self.signposts = [source.name for source in workshops if has_only_signposts(source)]
        self.workshops = workshop_groups(course, self.sections, self.signposts)

    def covered_by(self, exam: str) -> list[Part]:
        """Return the required parts of the sections that an exam's notebook covers."""
        for table in self.course.settings.tables("section"):
            if table.values["name"] == exam and "covers" in table.values:
                return [part for part in self.required if notebook_name(part.path) in table.names("covers")]
        return [part for part in self.required if exam == FINAL or part.path.name[:2] in ("01", "02", "03")]

    def served_outcomes(self) -> dict[int, list[str]]:
        """Return for each outcome the numbers of the required parts, and the names of other work, that serve it."""
        tables = {part.number: read_settings(part.folder / "part.toml") for part in self.required if part.folder}
        tables |= {work.name: self.course.catalogue.table(work.notebooks[-1]) for work in self.work if work.notebooks}
        served: dict[int, list[str]] = {}
        for name, table in tables.items():
            if outcome := table.get("outcome", int):
                served.setdefault(outcome, []).append(name)
        return served

    def quizzed_due(self) -> int:
        """Return the week in which the last build that the quiz asks about is due; 0 in a course without weeks."""
        return max((work.week or 0 for work in self.work if set(work.notebooks) & set(self.quizzed)), default=0)

    def _place_quiz(self, table: Settings) -> None:
        """Add the quiz, if the course has one. Unless `week` says otherwise, it follows the builds' last deadline."""
        table.allow_in_course("week", "when")
        if not self.quizzed:
            return
        last = len(self.weeks)
        week = table.get("week", int, min(self.quizzed_due() + 1, last))
        if "week" in table.values and not 1 <= week <= last:
            raise table.error("week", f"the course has no week {week}: choose an existing week, or remove `week`")
        self.work.append(Work("Quiz", "quiz", [], week or None))

    def _known_notebooks(self) -> list[str]:
        return [*self.notebooks, *map(notebook_name, self.course.omitted)]

    def _read_week(self, week: int, table: Settings) -> Week:
        table.allow_in_course("parts", "notebooks", "due", "note")
        numbers = {part.name: part.number for part in self.course.all_parts.values()}
        numbers |= {part.name: part.number for part in self.parts.values() if part.name}
        numbers |= {number: number for number in (*numbers.values(), *self.parts) if number}
        for name in table.names("parts", numbers, "part name or number"):
            if numbers[name] in self.week_of:
                raise table.error(name, f'the part "{name}" is already in week {self.week_of[numbers[name]]}: remove '
                                        "one of the entries", "parts")
            if numbers[name] in self.parts:
                self.week_of[numbers[name]] = week
        names = table.names("notebooks", self._known_notebooks(), "notebook")
        notebooks = [name for name in names if name in self.notebooks]
        for name in notebooks:
            if own := [part.number for part in self.parts.values() if notebook_name(part.path) == name]:
                raise table.error(name, f'"{name}" has parts: list those, as in parts = ["{own[0]}"]', "notebooks")
            if name in (MIDTERM, FINAL) and name in self.week_of:
                raise table.error(name, f"the {KINDS[name]} is already in week {self.week_of[name]}: remove one of the "
                                        "entries")
            self.week_of.setdefault(name, week)
        return Week([], notebooks, table.get("note", str, ""))

    def _place_other_parts(self) -> None:
        """Put a part without a week with the one before it, or else after it. Its own section comes first."""
        parts = list(self.parts.values())
        for at, part in enumerate(parts):
            if part.number not in self.week_of:
                placed = [other for other in (*reversed(parts[:at]), *parts[at:]) if other.number in self.week_of]
                neighbours = [other for other in placed if other.path == part.path] or placed
                self.week_of[part.number] = self.week_of[neighbours[0].number] if neighbours else 1
            self.weeks[self.week_of[part.number] - 1].parts.append(part.number)

    def _place_other_notebooks(self) -> None:
        """Put a midterm without a week after its parts, and the project and the final at the end."""
        last = len(self.weeks)
        taught = max((self.week_of[part.number] for part in self.covered_by(MIDTERM)), default=last)
        usual = {PROJECT: list(range(1, last + 1))[-_PROJECT_WEEKS:], MIDTERM: [min(taught + 1, last)], FINAL: [last]}
        for name, weeks in usual.items():
            if name in self.notebooks and name not in self.week_of:
                self.week_of[name] = weeks[0]
                for week in weeks:
                    self.weeks[week - 1].notebooks.append(name)

    def _last_week(self, names: list[str]) -> int | None:
        """Return the last week that has one of these parts or notebooks, or else the last of the course."""
        weeks = [at for at, week in enumerate(self.weeks, 1) if set(names) & {*week.parts, *week.notebooks}]
        return max(weeks, default=len(self.weeks)) or None

    def _work(self) -> Iterator[Work]:
        for source in self.sections:
            if any(not cell.elective for cell in source.tagged("exercise") + source.pages):
                numbers = [part.number for part in self.required if part.path == source.path]
                yield Work(source.name, "exercises", [source.name], self._last_week([source.name, *numbers]))
        for build in self.builds:
            if build.notebooks:
                yield Work(build.name, "builds", build.notebooks, self._last_week(build.notebooks), build.only)
        for name, kind in KINDS.items():
            if name in self.notebooks and (name == PROJECT or self.covered_by(name)):
                yield Work(kind.capitalize(), kind, [name], self._last_week([name]))

    def _move_deadlines(self) -> None:
        """Obey each week's `due`."""
        by_name = {name: work for work in self.work for name in (work.name, *work.notebooks)}
        known = [name for name in self._known_notebooks() if name[0].isdigit()]
        known += [build.name for build in self.builds]
        moved = set()
        for week, table in enumerate(self.tables, 1):
            for name in table.names("due", known, "section or build"):
                if name in (MIDTERM, FINAL):
                    raise table.error(name, f'an exam has no deadline: list "{name}" under `notebooks`', "due")
                if (work := by_name.get(name)) is None:
                    continue
                if name in moved:
                    raise table.error(name, f'"{name}" is already due in week {work.week}: remove one of the '
                                            "entries", "due")
                has_week = any(notebook in self.week_of for notebook in work.notebooks)
                has_parts = any(notebook_name(part.path) == name for part in self.required)
                if (has_week or has_parts) and work.week and work.week > week:
                    raise table.error(name, f'"{name}" is due in week {week}, but students work on it until week '
                                      f"{work.week}: move the deadline, or remove it", "due")
                work.week = week
                moved.add(name)


def topics_of(settings: Settings) -> str:
    """Return the `topics` of a part or a notebook, which are one text or a list."""
    if isinstance(settings.values.get("topics"), list):
        return ", ".join(settings.names("topics"))
    return str(settings.get("topics", str, ""))


def schedule_of(course: Course) -> dict[str, Any]:
    """Return what `Contents.schedule` holds, under the names of the attributes of `Schedule`."""
    schedule = Schedule(course)
    return {"weeks": [asdict(week) for week in schedule.weeks], "work": [asdict(work) for work in schedule.work],
            "weights": schedule.weights, "rescaled": schedule.rescaled, "minimum": schedule.minimum,
            "workshops": schedule.workshops, "signposts": schedule.signposts}


def schedule_warnings(course: Course) -> list[str]:
    """Return a sentence, with file and line, for each doubtful point of the weeks, the outcomes and the marks."""
    if not course.settings.values:
        return []
    schedule = Schedule(course)
    checks = (_early_exams, _late_prerequisites, _unfitting_outcomes, _incomplete_work, _unmarked_expectations)
    return [str(warning) for check in checks for warning in check(schedule)]


def _unmarked_expectations(schedule: Schedule) -> Iterator[BuildError]:
    for part in schedule.parts.values():
        settings = read_settings(part.file.with_name("part.toml"))
        for number in expected_problems(settings) or ():
            if number not in map(problem_number, part.cells):
                yield settings.error("expected_problems", f"the student version of {part.number} has no Problem "
                                                          f"{number}: list a different problem")
        if expected_reading(settings) and not part.texts("reading"):
            yield settings.error("expected_reading", "students are not told about this reading: add a cell tagged "
                                                     '"reading"')


def _early_exams(schedule: Schedule) -> Iterator[BuildError]:
    for exam in (MIDTERM, FINAL):
        if week := schedule.week_of.get(exam):
            late = [part.number for part in schedule.covered_by(exam) if schedule.week_of[part.number] > week]
            if late:
                yield schedule.tables[week - 1].error(exam, f"the {KINDS[exam]} in week {week} comes before "
                                                      f"{listed(late)}, which it covers: move it, or set its `covers`")
    due = schedule.quizzed_due()
    for quiz in schedule.work:
        if quiz.kind == "quiz" and quiz.week and quiz.week <= due:
            yield schedule.course.settings.table("quiz").error(
                "week", f"the quiz in week {quiz.week} asks about a build that is not due until the end of week {due}: "
                "move the quiz or the deadline")


def _late_prerequisites(schedule: Schedule) -> Iterator[BuildError]:
    parts, order = schedule.course.parts, list(schedule.course.parts)
    labels = {part.name: part.number for part in schedule.parts.values()}
    labels |= {name if name[0].isdigit() else f"workshops/{name}": name for name in schedule.notebooks}
    weeks = {name: schedule.week_of[label] for name, label in labels.items() if label in schedule.week_of}
    for name, needs in needs_of(schedule.course).items():
        for need in needs:
            if name not in weeks or weeks.get(need, 0) <= weeks[name]:
                continue
            if name in parts and need in parts:
                needs_elective = parts[need].elective and not parts[name].elective
                if needs_elective or order.index(need) > order.index(name):
                    continue  # omissions.py reports these
            key = "parts" if labels[name] in schedule.parts else "notebooks"
            yield schedule.tables[weeks[name] - 1].error(key, f"{labels[name]} in week {weeks[name]} needs "
                                                         f"{labels[need]}, which is in week {weeks[need]}: move one")


def _unfitting_outcomes(schedule: Schedule) -> Iterator[BuildError]:
    outcomes, table = schedule.course.outcomes, schedule.course.settings.table("outcomes")
    served, dropped = schedule.served_outcomes(), dropped_subjects(schedule)
    for number in outcomes:
        if number not in served:
            yield table.error(str(number), f"no required work covers outcome {number}: remove it, or write `outcome = "
                                           f"{number}` in the part.toml of a part that does")
        elif dropped[number]:
            yield table.error(str(number), f"outcome {number} mentions {listed(dropped[number])}, which no required "
                                           "part lists as a topic: reword it")
    for number, names in served.items():
        if outcomes and number not in outcomes:
            yield table.error("outcomes", f"outcome {number}, used by {listed(names)}, is not listed: add it here")


def dropped_subjects(schedule: Schedule) -> dict[int, list[str]]:
    """Return the names in each outcome, such as "Kafka", that are topics only of omitted or elective parts."""
    required = {part.folder for part in schedule.required}
    taught = {word for part in schedule.required for word in re.findall(r"\w+", part.title.lower())}
    others: set[str] = set()
    for part in schedule.course.all_parts.values():
        titles = re.findall(r"(?m)^# ## (.*)", (part.path / LESSON).read_text("utf-8", "replace"))
        words = re.findall(r"\w+", " ".join([part.section, *titles, topics_of(part.settings)]).lower())
        if part.path in required:
            taught.update(words)
        else:
            others.update(words)
    return {number: [name for name in re.findall(r"(?<= )[A-Z]\w+", text) if name.lower() in others - taught]
            for number, text in schedule.course.outcomes.items()}


def _incomplete_work(schedule: Schedule) -> Iterator[BuildError]:
    for build in schedule.builds:
        if build.notebooks and build.omitted:
            yield build.settings.error("notebooks", f'the build "{build.name}" is marked without '
                                       f"{listed(build.omitted)}, which `workshops` omits: make the two lists agree")
        for path in (path for path in schedule.course.sources if notebook_name(path) in build.notebooks):
            folders = {cell.keys.get("folder") for cell in read_source(path, schedule.course).cells}
            if twice := [part.name for part in schedule.course.parts.values() if part.path in folders]:
                yield build.settings.error("notebooks", f'"{notebook_name(path)}" is marked, so it keeps the exercises '
                                           f"of {listed(twice)}, and students get them twice: omit those parts")
    stated, table = read_weights(schedule.course), schedule.course.settings.table("weights")
    for kind in dict.fromkeys(work.kind for work in schedule.work):
        if kind not in stated:
            yield table.error("weights", f"`{kind}` has no weight, so it does not count towards the mark: give it a "
                                         f"weight, or write {kind} = 0")
