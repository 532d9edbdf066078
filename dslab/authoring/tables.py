"""Writes the tables of notebooks/README.md, each between `<!-- generated: NAME -->` and `<!-- end -->`."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import cached_property
from pathlib import Path

from dslab.authoring.build_titles import build_labels
from dslab.authoring.cells import BuildError
from dslab.authoring.course import Course, place_of, read_course
from dslab.authoring.folders import FINAL, MIDTERM, notebook_name
from dslab.authoring.quiz import QUIZ_MINUTES, with_rule_on_models
from dslab.authoring.schedule import PROJECT, Schedule, Work, dropped_subjects, topics_of
from dslab.authoring.settings import read_settings
from dslab.authoring.source import read_source
from dslab.authoring.workload import PartMinutes, minutes_beside_exercises, part_minutes
from dslab.common.contents import Exercise, read_contents
from dslab.common.toml_tables import suggestion
from dslab.sim.wording import count, listed

_BEGIN = re.compile(r"<!-- generated: (.*?) -->")
_END = "<!-- end -->"
_MOST_WEEKLY_HOURS = 16  # as in the plans that come with the course
_RATES = ("A lecture is estimated at {slide:g} minutes per heading in its deck, however many slides that heading "
          "fills.\n"
          "The other rates, in minutes, are {hundred_words:g} per 100 words, {lab:g} per lab or prediction, and "
          "{exercise:g} per minute of an exercise's stated time.\n"
          "A proof adds {proof:g}, and a problem adds {mark:g} per mark. Reading a page of a paper takes "
          "{paper_page:g}, and writing a page takes {written_page:g}.")
_WEEKLY_RULE = ("A week's hours include its lectures and required parts. Longer work is divided evenly among the weeks "
                "that list it.\nThe hours for an exam, including revision, are divided evenly between its week "
                "and the one before.")


def teaching_page_of(folder: Path) -> str | None:
    """Return the text of the folder's README.md with its tables renewed; None if it has no tables or no course.toml.

    It is None too while the data files list other notebooks, so renew those first.

    Raises:
        BuildError: course.toml or a marker has a mistake, or Git has left a conflict outside the tables.
    """
    path, course = folder / "README.md", read_course(folder)
    if not course.settings.values or not path.is_file() or b"<!-- generated: " not in path.read_bytes():
        return None
    try:
        text = path.read_text("utf-8-sig")
    except UnicodeDecodeError:
        raise BuildError(path, 1, "the file is not UTF-8 text: save it as UTF-8") from None
    page = _Page(Schedule(course))
    if list(page.notebooks) != page.schedule.notebooks:
        return None
    writers = {"outcomes": page.outcomes, "topics": page.topics, "weeks": page.weeks, "weights": page.weights,
               "hours": page.hours, "builds": page.builds}
    lines, opened = [], 0
    for at, line in enumerate(text.split("\n"), 1):
        if marker := _BEGIN.fullmatch(line.strip()):
            if opened:
                break
            if marker[1] not in writers:
                raise BuildError(path, at, f'there is no table "{marker[1]}": {suggestion(marker[1], writers)}')
            lines += [line, "", writers[marker[1]](), ""]
            opened = at
        elif line.strip() == _END or not opened:
            if line.startswith(("<<<<<<< ", ">>>>>>> ")):
                raise BuildError(path, at, "there is a Git merge conflict here: keep one version and remove the "
                                           "markers")
            lines.append(line)
            opened = 0
    if opened:
        raise BuildError(path, opened, f"this table is not closed: add the line {_END} below it")
    return with_rule_on_models("\n".join(lines), bool(page.schedule.quizzed))


def overload_warnings(course: Course) -> list[str]:
    """Return a sentence, with file and line, for each week that asks too much. Renew the data files first."""
    if not course.settings.tables("week"):
        return []
    page = _Page(Schedule(course))
    if list(page.notebooks) != page.schedule.notebooks:
        return []
    weeks = zip(page.schedule.tables, page.schedule.weeks, _whole_hours(page.weekly_hours()), strict=True)
    warnings = []
    for number, (table, week, hours) in enumerate(weeks, 1):
        if hours > _MOST_WEEKLY_HOURS:
            parts = f", with {listed(week.parts)}," if week.parts else ""
            text = (f"week {number}{parts} takes a student {hours} hours, which is more than {_MOST_WEEKLY_HOURS}: "
                    "move some of its work to another week, or leave it out")
            warnings.append(str(BuildError(table.path, table.start, text)))
    return warnings


def _table(heading: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Format a Markdown table without its empty columns."""
    columns = [column for column in zip(heading, *rows, strict=True) if any(column[1:])]
    lines = []
    for row in zip(*columns, strict=True):
        cells = [" ".join(cell.split()).replace("|", r"\|") for cell in row]
        lines.append(f"| {' | '.join(cells)} |")
    return "\n".join([lines[0], "|---" * len(columns) + "|", *lines[1:]])


def _ranges(labels: Iterable[str]) -> str:
    """Join labels with commas, and shorten three or more consecutive parts to "1.0 to 1.2"."""
    runs: list[list[str]] = []
    expected = ""
    for label in labels:
        if label != expected:
            runs.append([])
        runs[-1].append(label)
        expected = f"{label.partition('.')[0]}.{place_of(label) + 1}" if re.fullmatch(r"\d+\.\d+", label) else ""
    return ", ".join(f"{run[0]} to {run[-1]}" if len(run) > 2 else ", ".join(run) for run in runs)


def _rounded(minutes: float) -> int:
    """Round to five minutes, since an estimate is no more exact."""
    return 5 * round(minutes / 5)


def _whole_hours(hours: Sequence[float]) -> list[int]:
    """Round by the largest remainder method, so that every breakdown of the same work has the same total."""
    whole = [int(share) for share in hours]
    total = round(round(sum(hours), 6))  # the order of the additions must not decide how half an hour is rounded
    for at in sorted(range(len(hours)), key=lambda at: whole[at] - hours[at])[:total - sum(whole)]:
        whole[at] += 1
    return whole


def _called(work: Work) -> str:
    return work.name[:2] if work.kind == "exercises" else f"**{work.name}**"


class _Page:
    """A method named after a table returns its Markdown, with the sentences that depend on the course."""

    def __init__(self, schedule: Schedule) -> None:
        self.schedule, self.course = schedule, schedule.course
        self.contents = read_contents(self.course.folder)
        self.notebooks = {notebook.name: notebook for notebook in self.contents.notebooks}

    def _link(self, name: str, text: str = "") -> str:
        return f"[{text or name}]({self.notebooks[name].place})"

    def _work(self, *kinds: str) -> list[Work]:
        return [work for work in self.schedule.work if work.kind in kinds]

    def _counted(self, work: Work, name: str) -> list[Exercise]:
        """Return the exercises of a notebook that count for a piece of work."""
        exercises = [exercise for part in self.notebooks[name].parts if not part.elective
                     for exercise in part.exercises]
        return [exercise for exercise in exercises if name not in work.only or exercise.id in work.only[name]]

    def _minutes(self, work: Work) -> int:
        return sum(exercise.minutes for name in work.notebooks for exercise in self._counted(work, name))

    @cached_property
    def _part_minutes(self) -> dict[str, PartMinutes]:
        return {number: part_minutes(part, self.schedule) for number, part in self.schedule.parts.items()}

    def _required_minutes(self, numbers: Iterable[str]) -> list[PartMinutes]:
        return [self._part_minutes[number] for number in numbers if not self.schedule.parts[number].elective]

    def _workshop_hours(self, build: Work, name: str) -> float:
        workshop = replace(build, notebooks=[name])
        rest = minutes_beside_exercises(workshop, self.schedule)
        if "build" in self.schedule.hours:  # a fixed time is for the whole build
            rest /= len(build.notebooks)
        return (self._minutes(workshop) * self.schedule.minutes["exercise"] + rest) / 60

    def weekly_hours(self) -> list[float]:
        """Return a student's hours in each week, before rounding. The course must have weeks.

        A required part counts in the week that lists it. The project and each graded workshop are divided evenly among
        the weeks that list them, or else count in the week in which they are due. An exam or the quiz is divided
        between its own week and the one before, because students revise for it.
        """
        weeks, rates, hours = self.schedule.weeks, self.schedule.hours, []
        for week in weeks:
            parts = self._required_minutes(week.parts)
            slides = sum(part.lecture for part in parts) / 60
            hours.append(sum(map(sum, parts)) / 60 - slides + max(slides, rates["lectures"]))
        for work in self._work("builds", "project"):
            for name in work.notebooks:
                total = self._workshop_hours(work, name) if work.kind == "builds" else rates["project"]
                taken = [at for at, week in enumerate(weeks) if name in week.notebooks] or [(work.week or 1) - 1]
                for at in taken:
                    hours[at] += total / len(taken)
        for exam in self._work("midterm", "quiz", "final"):
            at = (exam.week or 1) - 1
            hours[at] += rates[exam.kind] / 2
            hours[max(0, at - 1)] += rates[exam.kind] / 2
        return hours

    def outcomes(self) -> str:
        served, dropped = self.schedule.served_outcomes(), dropped_subjects(self.schedule)
        rows = []
        for number, text in self.course.outcomes.items():
            if number in served:
                remark = f" (this course leaves out {listed(dropped[number])})" if dropped[number] else ""
                rows.append([str(number), text + remark, _ranges(served[number])])
        if not rows:
            return "This course does not list any outcomes for its required work."
        return _table(["", "after the course, a student can", "mainly taught in"], rows)

    def topics(self) -> str:
        rows = []
        for name, notebook in self.notebooks.items():
            if notebook.is_workshop:
                continue
            link = self._link(name, f"{name[:2]} {notebook.title}")
            topics = []
            for part in self.schedule.parts.values():
                if notebook_name(part.path) == name:
                    stated = topics_of(read_settings(part.folder / "part.toml")) if part.folder else ""
                    text = f"**{part.number}** {stated or part.title}"
                    topics.append(f"{text}, *elective*" if part.elective else text)
            rows.append([link, "<br>".join(topics) or topics_of(self.course.catalogue.table(name)) or notebook.title])
        for heading, names in self.schedule.workshops.items():
            rows.append([f"**{heading}**", ""])
            rows += [[f"{self._link(name, self.notebooks[name].title)} (`{name}`)",
                      topics_of(self.course.catalogue.table(name))] for name in names]
        return _table(["notebook", "topics"], rows)

    def weeks(self) -> str:
        longer = [name for work in self._work("builds", "project") for name in work.notebooks]
        labels = {PROJECT: "project", **build_labels(self.course)}
        rows, hours = [], _whole_hours(self.weekly_hours()) if self.schedule.weeks else []
        for number, week in enumerate(self.schedule.weeks, 1):
            others = [name for name in week.notebooks if name not in (*longer, MIDTERM, FINAL)]
            optional = [name for name in others if self.notebooks[name].is_workshop]
            parts = [name[:2] for name in others if name not in optional]
            parts += [f"{part} (elective)" if self.schedule.parts[part].elective else part for part in week.parts]
            if week.note:
                parts.append(week.note)
            links = [self._link(name, labels[name]) for name in week.notebooks if name in longer]
            due = [_called(work) for work in self.schedule.work if work.week == number]
            rows.append([str(number), _ranges(parts) or "no new part", ", ".join(links), ", ".join(due),
                         str(hours[number - 1]), ", ".join(map(self._link, optional))])
        lines = [f"The course takes {count(len(rows), 'week')}." if rows else "This course has no weekly schedule."]
        for exam in self._work("midterm", "final"):
            sections = dict.fromkeys(part.path.name[:2] for part in self.schedule.covered_by(exam.notebooks[0]))
            lines.append(f"The {self._link(exam.notebooks[0], exam.kind)} draws on the required parts of "
                         f"{listed(sections)}.")
        lines += map(self._quiz, self._work("quiz"))
        if rows:
            heading = ["week", "parts", "longer work", "due at end of week", "estimated hours", "optional"]
            lines += ["", _table(heading, rows), "", _WEEKLY_RULE]
        return "\n".join(lines)

    def _quiz(self, quiz: Work) -> str:
        labels, names = build_labels(self.course), self.schedule.quizzed
        when = f"in week {quiz.week}" if quiz.week else "after the builds are due"
        if self.schedule.quiz_when:
            when += f" ({self.schedule.quiz_when})"
        minutes = sum(QUIZ_MINUTES[name] for name in names)
        return (f"The supervised quiz takes place {when} and lasts {minutes} minutes, unless your lecturer sets "
                "another duration. It asks about the code that you hand in for "
                f"{listed(self._link(name, labels[name]) for name in names)}, where you can also practise for it.")

    def weights(self) -> str:
        rows = []
        for kind, weight in self.schedule.weights.items():
            pieces = [_called(work).strip("*") for work in self._work(kind)]
            text = f"{kind}: {listed(pieces)}" if kind in ("exercises", "builds") else kind
            if len(pieces) > 1:
                text += ", which count equally"
            rows.append([text, f"{weight:g} %"])
        if not rows:
            return "Nothing in this course is marked."
        table = _table(["work", "share of the final mark"], rows)
        if self.schedule.rescaled:
            table += "\n\nThe weights in `course.toml` were scaled to add up to 100, then rounded."
        for exam, least in self.schedule.minimum.items():
            table += f"\n\n**To pass the course, you need at least {least:g} % in the {exam} exam.**"
        return table

    def hours(self) -> str:
        parts, hours = self.schedule.parts, self.schedule.hours
        required = self._required_minutes(parts)
        decks = [sum(part.lecture for part in self._required_minutes(week.parts)) for week in self.schedule.weeks]
        slot = 60 * hours["lectures"]
        lectures = sum(max(slot, deck) for deck in decks) or sum(part.lecture for part in required)
        blocks = [self._total_hours(required, lectures)]
        if longer := [deck for deck in decks if slot < _rounded(deck)]:
            blocks.append(f"In {count(len(longer), 'week')}, the slides need more than {hours['lectures']:g} h. The "
                          f"busiest week has {_rounded(max(longer))} minutes of lectures.")
        blocks.append(_RATES.format_map(self.schedule.minutes))
        if rows := [[parts[number].heading, *(str(_rounded(time) or "") for time in times), f"{sum(times) / 60:.1f}"]
                    for number, times in self._part_minutes.items()]:
            blocks.append(_table(["minutes per part", *PartMinutes._fields, "total hours"], rows))
        return "\n\n".join(blocks)

    def _total_hours(self, parts: list[PartMinutes], lectures: float) -> str:
        rates = self.schedule.hours
        fixed = {key: f"{rates[key]:g} h per part" for key in ("lesson", "notes") if key in rates}
        items = [
            ("lectures", f"the slides, but at least {rates['lectures']:g} h per week", lectures / 60),
            ("lessons", fixed.get("lesson", f"the text, labs and exercises of {count(len(parts), 'part')}"),
             sum(part.lesson for part in parts) / 60),
            ("notes and problems" if "notes" in fixed else "notes",
             fixed.get("notes", "their text, proofs and questions"),
             sum(part.notes for part in parts) / 60),
            ("expected problems", "their marks and length", sum(part.problems for part in parts) / 60),
            ("expected reading", "the page count", sum(part.papers for part in parts) / 60),
        ]
        for build in self._work("builds"):
            exercises = self._minutes(build) * self.schedule.minutes["exercise"] / 60
            rest = minutes_beside_exercises(build, self.schedule) / 60
            items.append((build.name, f"{exercises:.1f} h of exercises, and {rest:.1f} h for text, labs and writing",
                          exercises + rest))
        if self._work("project"):
            items.append(("project", "per team member", rates["project"]))
        exams = [exam.kind for exam in self._work("midterm") + self._work("quiz") + self._work("final")]
        items.append(("exams", f"{listed(exams)}, including revision", sum(rates[exam] for exam in exams)))
        whole = _whole_hours([hours for _, _, hours in items])
        rows = [[name, text, str(rounded or "under 1")]
                for (name, text, hours), rounded in zip(items, whole, strict=True) if hours]
        return _table(["work", "basis of the estimate", "hours"], [*rows, ["**total**", "", f"**{sum(whole)}**"]])

    def builds(self) -> str:
        paths = {notebook_name(path): path for path in self.course.sources}
        rows = []
        for build in self._work("builds"):
            for name in build.notebooks:
                source = read_source(paths[name], self.course)
                counted = build.only.get(name, source.exercises)
                checks = source.tagged("check") + source.tagged("hidden")
                points = sum(cell.keys["points"] for cell in checks if cell.exercise in counted)
                link, written = self._link(name, self.notebooks[name].title), ""
                if name in build.only:
                    link += ", only " + listed(f"`{exercise}`" for exercise in counted)
                elif source.pages:
                    written = f"{source.points - points:g}"
                rows.append([build.name if name == build.notebooks[0] else "", link, f"{points:g}", written])
        if not rows:
            return "This course has no builds."
        return _table(["build", "notebook", "points from checks", "from written pages"], rows)
