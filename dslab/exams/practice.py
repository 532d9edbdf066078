"""Practice questions below a notebook's cell, and the table of an exam's topics."""

from __future__ import annotations

import re
import secrets
import sys
from pathlib import Path
from typing import Any
from urllib.parse import quote

import anywidget
import traitlets

from dslab.check.exercises.own_work import BUILDS
from dslab.common.contents import course_folder
from dslab.exams import notebook, pages, scores
from dslab.exams.compose import PLANS, plan_for, practice_exam, practice_question, topics_in
from dslab.exams.question import POINTS
from dslab.exams.syllabus import NotInCourseError, Syllabus, read_syllabus
from dslab.exams.templates import templates_of, topic_of
from dslab.widgets.bundle import STATIC
from dslab.widgets.note import show_note
from dslab.widgets.notebook.shell import notebook_shell
from dslab.widgets.onpage import InCell

# These topics find their keys with real TLS, signatures or web servers.
NOT_IN_A_BROWSER = ("certificates", "oauth", "recordings", "tokens")
_PART = re.compile(r"\d+\.\d+")


class Practice(InCell, anywidget.AnyWidget):
    """Shows one question at a time, draws more on request, and keeps the scores. A saved notebook has the first."""

    _esm = pages.practice_script()
    _css = pages.style() + pages.practice_style() + (STATIC / "host.css").read_text("utf-8")
    _ipython_display_ = None  # see OnPage
    body = traitlets.Unicode().tag(sync=True)

    def __init__(self, exam: dict[str, Any]) -> None:
        self._exam = exam
        self._syllabus = _syllabus()
        self._folder = course_folder(_notebook_folder())
        offered = self._syllabus.practised
        if exam["kind"] in PLANS:
            offered = plan_for(exam["kind"], self._syllabus).topics
        elif exam["kind"] == "workshops":
            offered = [topic for topic in topics_in("workshops", self._syllabus) if topic in offered]
        elif _PART.fullmatch(exam["kind"]):
            offered = _topics_of(exam["kind"], self._syllabus)
        lessons = {topic: self._lesson(topic) for topic in offered if topic not in _unavailable()}
        super().__init__(body=pages.practice_body(exam, lessons))
        self.on_msg(self._answer)

    def _lesson(self, topic: str) -> dict[str, str]:
        """Return the title, relative path and first cell of a topic's lesson; nothing if its notebook is missing."""
        taught_in = _taught_in(topic, self._syllabus)
        upwards = "" if self._folder == _notebook_folder() else "../"
        for book in self._syllabus.contents.notebooks:
            part = next((part for part in book.parts if part.number == taught_in), None)
            if (part or book.name == taught_in) and (self._folder / book.place).is_file():
                return {"lesson": (part or book).title, "path": upwards + quote(book.place),
                        "cell": part.cell if part else ""}
        return {}

    def _answer(self, _widget: object, request: dict[str, Any], _buffers: object) -> None:
        """Answer a message of static/practice.js."""
        if request.get("do") == "save":
            problem = ""
            try:
                scores.add_tries(self._folder, request["tries"])
            except OSError as error:
                problem = (f"{self._folder / scores.FILE} cannot be written ({error.strerror}). Until you make it "
                           "writable, your new scores are stored only in this browser.")
            self.send({"tries": scores.read_tries(self._folder), "error": problem})
        elif request.get("do") == "draw":
            try:
                self.send({"seed": request["seed"], "html": pages.practice_questions(self._draw(request))})
            except (Exception, KeyboardInterrupt) as error:  # no cell would show it
                problem = f"Python could not generate the questions ({error!r}). Try again, or choose another topic."
                self.send({"seed": request["seed"], "error": problem})

    def _draw(self, request: dict[str, Any]) -> dict[str, Any]:
        """Draw a whole exam or one question. Unless a template is named, those of the topic take turns."""
        if request["view"] == "timed":
            return _draw_exam(self._exam["kind"], request["seed"], self._syllabus)
        names = list(templates_of(request["topic"]))
        return practice_question(request.get("template") or names[request["turn"] % len(names)], request["seed"])

    def _repr_mimebundle_(self, **options: Any) -> Any:
        data, metadata = super()._repr_mimebundle_(**options) or ({}, {})
        first = notebook.markdown(1, self._exam["questions"][0])
        text = f"*Run this cell to answer this question and others, and to see their solutions.*\n\n{first}"
        return data | {"text/plain": self._exam["title"], "text/markdown": text}, metadata


class Overview(str):
    """Markdown that a notebook shows and saves."""

    def _repr_markdown_(self) -> str:
        return str(self)


def _unavailable() -> tuple[str, ...]:
    return NOT_IN_A_BROWSER if sys.platform == "emscripten" else ()


def weak_topics(folder: Path) -> dict[str, str]:
    """Return a student's weak topics, the weakest first, each with the part or workshop that teaches it."""
    syllabus = read_syllabus(folder)
    by_topic = scores.topic_scores(folder)
    offered = [topic for topic in syllabus.practised if topic not in _unavailable()]
    weak = [topic for topic in offered if by_topic.get(topic, 100) < scores.WEAK_BELOW]
    return {topic: _taught_in(topic, syllabus) for topic in sorted(weak, key=by_topic.__getitem__)}


def _taught_in(topic: str, syllabus: Syllabus) -> str:
    number = topic_of(topic).part
    return number if number in syllabus.contents.parts else syllabus.taught_in(topic)


def _topics_of(part: str, syllabus: Syllabus) -> list[str]:
    return [topic for topic in syllabus.practised if topic_of(topic).part == part]


def _draw_exam(kind: str, seed: object, syllabus: Syllabus) -> dict[str, Any]:
    """Draw a practice exam. For a part's number, it has a question from each template of that part's topics."""
    if not _PART.fullmatch(kind):
        return practice_exam(kind, seed, _unavailable(), syllabus)
    if not (topics := _topics_of(kind, syllabus)):
        raise NotInCourseError(f"this course has no questions on part {kind}")
    if set(topics) & set(_unavailable()):
        raise NotInCourseError(f"the questions on part {kind} need a computer with Python installed")
    exams = [practice_exam(topic, seed, (), syllabus) for topic in topics]
    return exams[0] | {"kind": kind, "title": f"Practice: part {kind}", "code": "".join(exam["code"] for exam in exams),
                       "minutes": sum(exam["minutes"] for exam in exams),
                       "questions": [question for exam in exams for question in exam["questions"]]}


def _notebook_folder() -> Path:
    return Path(getattr(notebook_shell(), "starting_dir", None) or Path.cwd())


def _syllabus() -> Syllabus:
    """Read the course in whose folder the notebook lies."""
    return read_syllabus(course_folder(_notebook_folder()))


def overview(kind: str, syllabus: Syllabus) -> str:
    """Return the size of an exam and the table of its topics, as Markdown."""
    plan = plan_for(kind, syllabus)
    if not plan.questions:
        return f"Your course has no short questions for the {kind}. Ask your lecturer what it covers."
    questions = "one question" if plan.questions == 1 else f"{plan.questions} questions"
    lines = [f"The {kind} has {questions}, worth {POINTS * plan.questions} points in total. You have {plan.minutes} "
             "minutes, unless your lecturer sets a different time limit.", "",
             "| section | questions | topics |", "|:--|--:|:--|"]
    for section, title in syllabus.titles.items():
        if section in plan.sections:
            count, names = plan.sections[section]
            topics = ", ".join(f"`{name}` ({topic_of(name).part})" for name in names) or "only written problems"
            lines.append(f"| {title} | {count} | {topics} |")
    if calls := [f'`practice("{name}")` ({number})' for number, part in syllabus.contents.parts.items() if part.elective
                 for name in syllabus.practised if topic_of(name).part == number]:
        lines += ["", f"You can also practise elective parts: {', '.join(calls)}."]
    return "\n".join(lines)


def show_topics(kind: str) -> Overview:
    """Returns an overview of the topics and question counts of your course's exam; `kind` is "midterm" or "final"."""
    if kind not in PLANS:
        raise ValueError(f'there is no exam {kind!r}: try "midterm" or "final"')
    return Overview(overview(kind, _syllabus()))


def practice(kind: str = "midterm", seed: int | str | None = None) -> anywidget.AnyWidget | None:
    """Returns a widget that asks practice questions one at a time, with explanations and scores.

    If your course has no such questions, it shows a note and returns None.

    Args:
        kind: "midterm", "final", "workshops", a part such as "2.3", or a topic such as "raft_votes". For a quiz on your
            own saved code, pass "whole-raft" or "whole-quorum" in the notebook with that name.
        seed: the same seed gives the same questions. Without one, each call gives new ones.

    Raises:
        ValueError: there is no such kind. The message lists the valid ones.
    """
    if kind in BUILDS:
        from dslab.exams.quiz.practice import practise_quiz

        return practise_quiz(kind, seed)
    syllabus = _syllabus()
    without = _unavailable()
    if kind in PLANS and any(topic in without for topic in plan_for(kind, syllabus).topics):
        show_note("In a browser, this exam leaves out the questions on security. The real exam includes them.")
    try:
        return Practice(_draw_exam(str(kind), secrets.token_hex(8) if seed is None else seed, syllabus))
    except NotInCourseError as error:
        show_note(f"Nothing to practise here: {error}.")
        return None
