"""The progress card, and what the card of a right answer says about the way on."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator
from html import escape
from typing import Any, NamedTuple
from urllib.parse import quote

from dslab.common.contents import Exercise, Notebook, Part
from dslab.common.notebook_host import COLAB_LINKS, current_host
from dslab.common.review_notebook import REVIEW_NOTEBOOK
from dslab.sim.wording import count

from .pieces import button, card, segments, words
from .record import Record
from .verdicts import right_card, step_card

# the class of an exercise's square: its sign, and its name
_SQUARES = {"done": ("✓", "correct"), "once": ("?", "passed earlier"), "next": ("□", "next"), "open": ("□", "open")}


class Card(NamedTuple):
    """A card, and what it says where HTML is not shown."""

    html: str
    text: str


class Cards:
    """The cards of one notebook, or with `here=None` of the whole course."""

    def __init__(self, course: list[Notebook], record: Record, here: Notebook | None) -> None:
        self.course, self.record, self.here = course, record, here
        self.sections = [one for one in course if not one.is_workshop]
        self.electives = {exercise.id for notebook in course for part in notebook.parts if part.elective
                          for exercise in part.exercises}
        self.shown = [exercise for notebook in ([here] if here else self.sections) for exercise in notebook.exercises]
        self.exercises = self._required(self.shown) or self.shown   # those that the card counts
        self.done = sum(map(record.is_right, self.exercises))

    def progress(self, schedule: dict[str, Any] | None = None) -> Card:
        """What is right and what comes next, with a row for each part or notebook."""
        latest, total = self.record.latest(self.exercises), len(self.exercises)
        coming = self.record.next_open(self.exercises, latest[0] if latest else None)
        sentence, link = self._next(coming, "Next" if latest else "First")
        head = count(total, "exercise" if self._required(self.shown) else "elective exercise")
        if not total:
            labs = "labs to try out, but " if self.here and self.here.parts else ""
            head, sentence = "No exercises", f"This notebook has {labs}nothing to hand in."
        if latest:
            head = f"{self.done} of {head} correct"
            sentence += f" You got this far on {latest[1].day} {latest[1]:%B}."
            if once := sum(map(self._was_right, self.exercises)):
                sentence = (f"{count(once, 'answer')} passed earlier but must be checked again. {sentence}")
        latest = self.record.latest(self.shown)     # which may be an elective
        if latest and self.record.is_done(latest[0]) and not (coming and self._was_right(coming)):
            link = self._after(latest[0]) or link       # the end of its part may not have been read
        if self.here:
            rows = [self._row(part.title, self.here, part.cell, part.exercises, coming, part.elective,
                              self._questions(part))
                    for part in self.here.parts]
        else:
            rows = self._course_rows(schedule or {}, coming)
        go_on = button("Go on" if latest else "Start", link)
        top = f'<div class="dc-line">{words(head, sentence)}{self._review_link()}{go_on}</div>'
        listed = f'<div class="dc-rows">{"".join(rows)}</div>'
        if self.here and any(part.number for part in self.here.parts):  # the text above the card lists these parts
            listed = f'<details class="dc-parts"><summary>Exercises by part</summary>{listed}</details>'
        return Card(card("Your progress", top + listed), f"{head}. {sentence}")

    def right(self, exercise: Exercise, tried: str, judged: str = "", closes: bool = True, offer: str = "") -> str:
        """The card below a check that has passed.

        Args:
            tried, judged: what the check says about the answer, and the answer's code.
            closes: False if a later check's card will speak for the whole exercise.
            offer: HTML that appears only once the whole exercise is right.
        """
        passed = self.record.passes(exercise)
        if not all(passed):
            return step_card(f"Right so far: {sum(passed)} of {len(passed)} checks passed.", tried, judged)
        if not closes:
            return step_card("Right.", tried, judged)
        route = [other for other in self.shown if other in self.exercises or other == exercise]
        sentence, link = self._next(self.record.next_open(route, exercise), "Next")
        if exercise.after:
            parts = {part.cell: f"{part.title} (elective)" if part.elective else part.title
                     for part in self._notebook(exercise).parts}
            sentence = (f"Next part: {parts[exercise.after]}." if exercise.after in parts
                        else "This part continues below.")
        rest = (segments([self.record.is_right(one) for one in self.exercises])
                + f"<span>{self.done} of {len(self.exercises)}</span> "
                + f'<span class="dc-words">{escape(sentence)}</span>{offer}'
                + button("Go on", self._after(exercise) or link))
        return right_card(f"Right. {exercise.learned}", tried, rest, judged)

    def _review_link(self) -> str:
        """Return the link to *Review*, if the student's folder has that notebook."""
        if not self.record.path or not self.record.path.with_name(REVIEW_NOTEBOOK.name).is_file():
            return ""
        link = self._link(Notebook(REVIEW_NOTEBOOK.stem, "Review", REVIEW_NOTEBOOK.name, []), "")
        return f' <a class="dc-review" {link}>Review</a>'

    def _questions(self, part: Part) -> str:
        solved = sum(name in self.record.passed for name in part.questions)
        return f" <small>{solved} of {count(len(part.questions), 'question')} solved</small>" if part.questions else ""

    def _required(self, exercises: list[Exercise]) -> list[Exercise]:
        return [exercise for exercise in exercises if exercise.id not in self.electives]

    def _was_right(self, exercise: Exercise) -> bool:
        return self.record.is_done(exercise) and not self.record.is_right(exercise)

    def _notebook(self, exercise: Exercise) -> Notebook:
        return next(one for one in self.course if exercise in one.exercises)

    def _after(self, exercise: Exercise) -> str:
        return self._link(self._notebook(exercise), exercise.after) if exercise.after else ""

    def _next(self, coming: Exercise | None, word: str) -> tuple[str, str]:
        """A sentence about what comes next, and a link to the place where one starts to read for it."""
        coming = coming or self._in_a_later_section()
        if coming is None:
            which = "exercises" if self.exercises == self.shown else "required exercises"
            return f"You have finished the {which} in {'this notebook' if self.here else 'the course'}.", ""
        notebook, part = next((one, part) for one in self.course for part in one.parts if coming in part.exercises)
        begun = coming is not part.exercises[0] or self.record.latest([coming])
        where = "" if notebook is self.here else f", in the notebook “{notebook.title}”"
        return f"{word}: {_named(coming)}{where}.", self._link(notebook, coming.cell if begun else part.cell)

    def _in_a_later_section(self) -> Exercise | None:
        later = self.sections[self.sections.index(self.here) + 1:] if self.here in self.sections else []
        return self.record.next_open(self._required([exercise for book in later for exercise in book.exercises]), None)

    def _link(self, notebook: Notebook, cell: str) -> str:
        """Return a link's attributes. In another notebook the cell is `itemref`, as a fragment breaks VS Code."""
        if current_host() == "colab":   # an output's frame lies in no folder, and cannot scroll the notebook
            link = COLAB_LINKS.get(notebook.place)
            return f'href="{escape(link)}#scrollTo={quote(cell)}" target="_blank"' if link else "data-unlinked"
        folder = posixpath.dirname(self.here.place) if self.here else ""
        path = "" if notebook is self.here else quote(posixpath.relpath(f"/{notebook.place}", f"/{folder}"))
        fragment = f"#cell-id={quote(cell)}" if cell else ""
        if cell and not self.here and notebook is self.course[0]:   # where the course's card usually is
            return f'href="{fragment}" itemref="{path}"'
        return f'href="{path}" itemref="{fragment}"' if path and cell else f'href="{path}{fragment}"'

    def _course_rows(self, schedule: dict[str, Any], coming: Exercise | None) -> list[str]:
        """Return the rows of the sections by week, and then those of the workshops under their headings."""
        by_week = sorted(_scheduled(self.course, schedule), key=lambda row: row[0])
        rows = {book.name: self._row(title, book, "", book.exercises, coming, note=note)
                for _, title, note, book in by_week if book.name not in schedule.get("signposts", ())}
        workshops = []
        for heading, names in schedule.get("workshops", {}).items():
            workshops.append(f'<div class="dc-row"><b>{escape(heading)}</b></div>')
            workshops += [rows.pop(name) for name in names if name in rows]
        return [*rows.values(), *workshops]

    def _row(self, title: str, notebook: Notebook, cell: str, own: list[Exercise], coming: Exercise | None,
             elective: bool = False, note: str = "") -> str:
        squares = []
        for one in own:
            state = ("done" if self.record.is_right(one) else "once" if self.record.is_done(one) else
                     "next" if one is coming else "open")
            sign, name = _SQUARES[state][0], escape(f"{_named(one)}: {_SQUARES[state][1]}")
            if one.id in self.electives:
                name, state = f"{name}, elective", f"{state} dc-elective"
            squares.append(f'<a class="dc-square dc-{state}" {self._link(notebook, one.cell)} title="{name}" '
                           f'aria-label="{name}"><span>{sign}</span></a>')
        required = self._required(own)
        left = [one.minutes for one in required if not self.record.is_done(one)]
        time = f"{sum(left)} min of exercises" if sum(left) else "" if left else "correct" if own else "no exercise"
        if not left and any(map(self._was_right, required)):
            time = "passed earlier"
        if elective or (own and not required):
            time = "elective"
        return (f'<div class="dc-row{" dc-now" * (coming in own)}">'
                f'<a class="dc-name" {self._link(notebook, cell)}>{escape(title)}{note}</a> '
                f'<span class="dc-squares">{"".join(squares)}</span> <span class="dc-quiet">{time}</span></div>')


def _scheduled(course: list[Notebook], schedule: dict[str, Any]) -> Iterator[tuple[float, str, str, Notebook]]:
    """Yields for each notebook its first week, its title, and HTML that says whether it is handed in."""
    due = {name: f" <mark>hand in by week {work['week']}</mark>" if work["week"] else " <mark>hand in</mark>"
           for work in schedule.get("work", ()) if work["kind"] not in ("midterm", "final")
           for name in work["notebooks"]}
    for notebook in course:
        names = {notebook.name, *(part.number for part in notebook.parts)}
        first = next((number for number, week in enumerate(schedule.get("weeks", ()), 1)
                      if names & {*week["parts"], *week["notebooks"]}), None)
        note = due.get(notebook.name, " <small>optional</small>" if notebook.is_workshop else "")
        yield first or float("inf"), f"Week {first}: {notebook.title}" if first else notebook.title, note, notebook


def _named(exercise: Exercise) -> str:
    return exercise.title + (f" ({count(exercise.minutes, 'minute')})" if exercise.minutes else "")
