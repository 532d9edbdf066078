"""An exam as HTML: to sit, to practise, and to read afterwards. No page needs a network."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from string import ascii_uppercase
from typing import Any

from jinja2 import Environment
from markupsafe import Markup, escape

from dslab.common.joiner import join
from dslab.common.limits import SAVED_EXAM_BYTES
from dslab.common.templating import policy_digest, template_environment
from dslab.exams import notebook
from dslab.exams.cover import cover
from dslab.exams.question import POINTS
from dslab.exams.scoring import share
from dslab.exams.templates import topic_of
from dslab.exams.written_sources import SHOWN
from dslab.exams.written_text import with_text_forms
from dslab.marks.results import MARK_HERE, REMARK_HERE
from dslab.marks.text import LONGEST_PAGE
from dslab.view.colours import css_for_pictures, css_variables

Data = Mapping[str, Any]
STATIC = Path(__file__).parent / "static"


@cache
def script() -> str:
    """The program of a page; it exports `attach`."""
    return (STATIC / "exam.js").read_text("utf-8")


@cache
def practice_script() -> str:
    """Return the program of practice; it exports `Practice`, and the widget as its default."""
    return join(STATIC / "practice.js") + "export { Practice };\nexport default { render };\n"


def practice_style() -> str:
    """Return the rules that practice adds to `style()`."""
    return (STATIC / "practice.css").read_text("utf-8")


@cache
def style() -> str:
    """The rules for all that is inside the element of an exam."""
    variables = css_variables().replace(".dslab-lab", ".dslab-exam")
    return variables + css_for_pictures(".dslab-exam") + (STATIC / "exam.css").read_text("utf-8")


def quiz_style() -> str:
    """Return the rules that a quiz on a student's own code adds to `style()`."""
    return (STATIC / "quiz.css").read_text("utf-8")


@cache
def quiz_script() -> str:
    """Return what a quiz adds to a program; it defines `attachListings`."""
    return join(STATIC / "quiz.js")


def _inline(text: str) -> Markup:
    return Markup(re.sub(r"`([^`]*)`", r"<code>\1</code>", str(escape(text))))


def _json(data: Any) -> str:
    return json.dumps(data, separators=(",", ":"))


def mistakes(question: Data, place: int) -> dict[str, list[str]]:
    """The wrong answers to a part that misconceptions lead to, each with the names of the fewest that do."""
    form, solution = question["parts"][place]["form"], question["solution"]
    found: dict[str, list[str]] = {}
    for mistake in solution["mistakes"]:
        if share(form, solution["parts"][place]["key"], answer := mistake["answers"][place]) < 1:
            found.setdefault(answer, mistake["names"])
    return found


def explanations(reasons: Sequence[str]) -> list[tuple[str, str]]:
    """Return the reasons for a part's options, each with its letters. One that adds nothing to another joins it."""
    sentences = [set(re.split(r"(?<=[.?]) (?=\S)", reason)) for reason in reasons]
    longest_first = sorted(range(len(reasons)), key=lambda index: -len(sentences[index]))
    letters: dict[str, list[str]] = {}
    for letter, own in zip(ascii_uppercase, sentences):
        fullest = next(index for index in longest_first if own <= sentences[index])
        letters.setdefault(reasons[fullest], []).append(letter)
    return [(", ".join(its_letters), reason) for reason, its_letters in letters.items()]


@cache
def environment() -> Environment:
    """The templates in static/."""
    environment = template_environment(STATIC, filters={"inline": _inline, "json": _json, "described": with_text_forms})
    environment.globals |= {"how": notebook.how, "rules": notebook.rules, "LETTERS": ascii_uppercase, "POINTS": POINTS,
                            "label": notebook.label, "mistakes": mistakes, "problems_of": notebook.problems_of,
                            "MARK_HERE": MARK_HERE, "REMARK_HERE": REMARK_HERE, "LONGEST_TEXT": LONGEST_PAGE,
                            "cover": cover, "explanations": explanations, "listed_files": notebook.listed_files}
    return environment


@cache
def _program(is_sat: bool) -> str:
    entry, start = ("sitting.js", "sit") if is_sat else ("exam.js", "attach")
    return f'{join(STATIC / entry)}{start}(document.querySelector(".dslab-exam"));\n'


def page(title: str, body: str, *, is_sat: bool = False, more_style: str = "", program: str = "") -> str:
    """A whole page around its body's HTML."""
    program = program or _program(is_sat)
    digest = policy_digest(program)
    return environment().get_template("page.html").render(
        title=title, body=Markup(body), style=Markup(style() + more_style), program=Markup(program), digest=digest)


def _page_for(exam: Data, title: str, body: str, *, is_sat: bool = False) -> str:
    if "listings" not in exam:
        return page(title, body, is_sat=is_sat)
    program = f"{_program(is_sat)}{quiz_script()}attachListings(document.body);\n"
    return page(title, body, more_style=quiz_style(), program=program)


def without_solutions(exam: Data) -> Data:
    """What a student may see, so that no mistake in a page's markup can give a key away."""
    shown = ("title", "minutes", "story", "parts", *(["part", "spare"] if "listings" in exam else []))
    return {**exam, "questions": [{name: one[name] for name in shown if name in one} for one in exam["questions"]],
            "written": [{name: one[name] for name in SHOWN} for one in exam.get("written", ())]}


def _body(mode: str, exam: Data, **more: Any) -> str:
    exam = without_solutions(exam) if mode == "exam" else exam
    return environment().get_template("exam.html").render(mode=mode, exam=exam, **more)


def exam_page(exam: Data, file: str) -> str:
    """The page on which a student sits the exam; it saves notebooks whose names are `file` with the time in it."""
    body = _body("exam", exam, file=file, notebook=notebook.notebook_of(exam), largest=SAVED_EXAM_BYTES)
    return _page_for(exam, exam["title"], body, is_sat=True)


def tutor_page(exam: Data) -> str:
    """Render the key to one student's quiz, with all that a tutor needs for the oral defence."""
    return _page_for(exam, f"Key: {exam['login']}", environment().get_template("tutor.html").render(exam=exam))


def practice_questions(exam: Data) -> str:
    """Render questions as one element. They explain themselves when the student asks."""
    return _body("practice", exam)


def practice_body(exam: Data, lessons: Mapping[str, Data] | None = None) -> str:
    """Render practice with all its views. `lessons` has the topics to offer, with the links to their lessons."""
    lessons = lessons or {}
    topics = {}
    asked = [] if "listings" in exam else [question["template"].partition("/")[0] for question in exam["questions"]]
    for name in [*lessons, *asked]:
        topic = topic_of(name)
        part = f"part {topic.part}" if topic.part[0].isdigit() else f"workshop {topic.part}"
        topics[name] = {"title": topic.title, "part": part, "lesson": part, **lessons.get(name, {})}
    questions = Markup(practice_questions(exam))
    return environment().get_template("practice.html").render(exam=exam, topics=topics, questions=questions)


def practice_page(exam: Data) -> str:
    """The same as a page."""
    program = practice_script() + 'new Practice(document.querySelector(".dslab-practice"));\n'
    more_style = (quiz_style() if "listings" in exam else "") + practice_style()
    return page(exam["title"], practice_body(exam), more_style=more_style, program=program)


def review_page(exam: Data, marked: Sequence[Data], points: str, *, appeal: bool = False) -> str:
    """The exam with the student's answers, the solutions and their replays.

    Args:
        marked: for each question, its "points" and its "parts", each with "written", "answer" and "points".
            For a written problem, the student's "text".
        points: HTML that tells the result.
        appeal: also show how each key was proved.
    """
    return _page_for(exam, exam["title"], _body("review", exam, marked=marked, points=Markup(points), appeal=appeal))
