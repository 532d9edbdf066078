"""No open prediction of any notebook gives its answer away: not in words, not by a mark, not by showing what follows.

The list of words is a floor. Whoever adds a question reads once what its lab shows, beside the right answer.
"""

from __future__ import annotations

import html
import re
from pathlib import Path

import pytest
from playwright.sync_api import Page

from dslab import Lab
from dslab.lessons.sockets import stream
from dslab.view.words import MARKUP, plain_text
from dslab.widgets import bundle
from dslab.widgets.charts import chart
from tests.sections import python_of, shipped_sources

from .course_labs import course_questions

JUDGES = re.compile(r"\b(so(?! far)|because|therefore|(un)?safe|need(s|ed)|must|should|"
                    r"quorums?(?! store)|enough|majority(?!, minority)|stale|wrong(?! time)|uncommitted|violat\w+|"
                    r"linearizable|event \d+ of)\b",
                    re.IGNORECASE)
PLANS = re.compile(r"\b(crash_after|(?:drop|delay|duplicate)_next|load_dice)\(")  # actions that tell the future
VERDICTS = ".dslab-chip, .ds-chip, .ds-flag, .ds-bar-violation, .ds-reply, .ds-th-result, tr.ds-later"
# An answer makes the question smaller. A view that grew would draw more of the past, and other marks on its axis.
SAME_ROOM = ".ds-side { position: fixed !important; width: 560px !important; height: 300px !important; }"
TRAITS = ("spec", "branches", "cursor", "prediction", "feedback", "chart", "cuts")


class Student:
    """Looks at widgets in one page; `planted` is a change (old, new) of their program."""

    def __init__(self, page: Page, planted: tuple[str, str] = ("^", "")) -> None:
        self.page, self.planted, self.programs = page, planted, set()
        styles = bundle.css((*bundle.STYLES, "stream", "chart"))
        page.set_content(f"<!doctype html><style>{styles}</style><main></main>")
        page.add_script_tag(path=Path(__file__).with_name("look_around.js"))

    def look(self, widget, earlier=()) -> dict:
        state = {name: getattr(widget, name) for name in TRAITS if widget.has_trait(name)}
        if isinstance(widget, Lab):
            state["chunks"] = {name: chunk.decode() for name, chunk in widget.chunks.items()}
            program, source = str(widget._parts), bundle.source(bundle.modules_of(widget._parts))
        elif isinstance(widget, chart.Chart):
            assert not widget.problem
            program, source = "chart", bundle.source(chart.MODULES, chart.ENTRY)
        else:
            program, source = "stream", bundle.source(stream.MODULES, "render: renderStream")
        if program not in self.programs:
            assert re.search(self.planted[0], source)
            self.page.evaluate("(both) => addProgram(...both)", [program, re.sub(*self.planted, source)])
            self.programs.add(program)
        return self.page.evaluate("(what) => lookAround(what)",
                                  {"program": program, "state": state, "earlier": list(earlier), "verdicts": VERDICTS})


def captions_of(widget) -> dict[int, tuple[str, str]]:
    """(fact, reason) of each event up to the question."""
    if not isinstance(widget, Lab):
        return {}
    if strip := widget.branches[0].get("strip"):
        return {now["event"]: now["says"] for now in strip["moments"]}
    return {event: said for event, said in widget._run(None).says.items()
            if event <= widget.cursor["event"]}


def past_story_texts(lab: Lab) -> set[str]:
    """The exact texts by which the story's list may tell an event up to the question. An answer unhides that list."""
    run, texts = lab._run(None), set()
    for event, (fact, _) in run.says.items():
        if event <= lab.cursor["event"]:
            clock = f"{run.trace.events[event].time_us // 1000 / 1000:.3f}"
            texts |= {clock, f"{clock} {plain_text(fact)}", f"Go back to: {plain_text(fact)}"}
            texts |= {plain_text(marked[0]) for marked in MARKUP.finditer(fact)}
    return texts


def later_captions(widget: chart.Chart) -> list[str]:
    """What a chart says after the moment of its question, and has not said before."""
    captions, now = widget._draw(widget.data, widget.chart["width"], False).captions, widget.drawing.opens_at
    known = {text for one in captions if one.at <= now for text in one[:2]}
    return [plain_text(text) for one in captions for text in one[:2] if text not in known]


def saved_texts(widget) -> dict[str, str]:
    """What a notebook shows without the widget."""
    data, _ = widget._repr_mimebundle_()
    pieces = re.findall(r"<(?:text|title|desc)\b.*?</(?:text|title|desc)>", data["image/svg+xml"], re.DOTALL)
    texts = [data["text/plain"], *(html.unescape(re.sub("<.*?>", "", piece)) for piece in pieces)]
    # The question may take several lines.
    texts = [text for text in texts if text not in f"Predict: {plain_text(widget._predict.question)}"]
    name = f"{widget.spec['system']}, " if isinstance(widget, Lab) else ""  # one protocol is called "quorum"
    return {text.removeprefix(name).replace(widget._predict.question, ""): "the saved output" for text in texts}


def leaks(student: Student, widget, visited: set[str]) -> list[str]:
    """Earlier moments are drawn once for each form of caption; `visited` has the forms that were drawn before."""
    question, captions = widget._predict, captions_of(widget)
    forms = {re.sub(r"\d+", "", fact): event for event, (fact, _) in captions.items()}
    earlier = [event for form, event in forms.items() if form not in visited]
    visited.update(forms)
    found = student.look(widget, earlier)
    assert found["question"] == plain_text(question.question).replace("*", "")
    if isinstance(widget, Lab) and not widget.branches[0].get("strip"):
        assert {"tab Space-time", "a chosen server", *(f"event {e}" for e in earlier)} <= set(found["places"])
        assert "Script" in found["places"] or "live" in widget.spec  # a real run has none
    facts = {plain_text(fact): f"the caption of event {event}" for event, (fact, _) in captions.items()}
    secrets = [plain_text(reason) for _, reason in captions.values()] + [plain_text(o[2]) for o in question.options]
    secrets += later_captions(widget) if isinstance(widget, chart.Chart) else []
    secrets = [secret for secret in secrets if len(secret) > 30]
    texts = {**facts, **saved_texts(widget), **found["texts"]}
    return [*(f"{place}: {text}" for text, place in texts.items()
              if JUDGES.search(text) or PLANS.search(text) or any(secret in text for secret in secrets)),
            *found["marks"], *(f"right of the playhead: {shape}" for shape in found["future"])]


def news_after_answering(student: Student, lab: Lab) -> list[str]:
    """The page has the whole run now. Until Play is pressed, it shows no new number, except in the story so far."""
    def numbers(text):
        return tuple(re.findall(r"\d+", text))

    student.page.add_style_tag(content=SAME_ROOM)
    before = set(map(numbers, student.look(lab)["texts"]))
    past = past_story_texts(lab)
    lab.answer(lab._predict.right, 3)
    found = student.look(lab)
    return [*(f"{place}: {text}" for text, place in found["texts"].items()
              if (numbers(text) not in before and text not in past) or JUDGES.search(text)),
            *found["marks"], *found["future"]]


@pytest.mark.timeout(1800)
def test_no_open_prediction_of_any_notebook_leaks(page: Page):
    errors = []
    page.on("pageerror", lambda error: errors.append(str(error)))
    student, visited, widgets = Student(page), set(), list(course_questions())
    assert len(widgets) == sum(python_of(source).count("Prediction(") for source in shipped_sources()) > 0
    found = [f"{name}, {leak}" for name, widget in widgets for leak in leaks(student, widget, visited)]
    one_of_each_kind = {(type(widget), widget._parts, widget.spec["picture"]): (name, widget)
                        for name, widget in widgets if isinstance(widget, Lab)}
    found += [f"{name}, answered, {leak}" for name, lab in one_of_each_kind.values()
              for leak in news_after_answering(student, lab)]
    assert not found and not errors, "\n".join([*found, *errors])


@pytest.fixture
def figure_8() -> Lab:
    ((_, lab),) = course_questions("raft-predict-commit")
    return lab


@pytest.mark.landing
@pytest.mark.notebook("02-consensus")
def test_planted_verdicts_are_found(page: Page, figure_8: Lab):
    """Here no view knows that a question is open, and the title judges."""
    figure_8.spec = {**figure_8.spec, "title": "It is not safe"}
    found = "\n".join(leaks(Student(page, (r"store\.asking ?= ?!", "store.unheard=!")), figure_8, set()))
    reason = plain_text(list(captions_of(figure_8).values())[-1][1])
    for leak in (reason[-20:], "the saved output: It is not safe", "at first: 3 of 5: a majority", "tab Properties: ",
                 "dslab-chip", "\nevent "):
        assert leak in found


@pytest.mark.landing
@pytest.mark.notebook("02-consensus")
def test_a_planted_future_is_found(page: Page, figure_8: Lab):
    """Here the views get the whole run as soon as the page has it."""
    found = "\n".join(news_after_answering(Student(page, (r"return new Proxy\(", "return store||(")), figure_8))
    for leak in ('data-fault="n1 down"', "tab Events: ", "tab Space-time: "):
        assert leak in found


@pytest.mark.notebook("02-consensus")
def test_a_planted_turning_point_is_found_only_if_it_follows_the_question(page: Page, figure_8: Lab):
    """Here the story's list has the last turning point before the question, and the first one after it."""
    planted = (r"others\.slice\(-LISTED\)",
               "[turns.at(-1), store.branch.story.turns.find(({ event }) => event > store.cursor.event)]"
               ".filter(Boolean)")
    found = news_after_answering(Student(page, planted), figure_8)
    turns = figure_8.branches[0]["story"]["turns"]
    following = next(turn for turn in turns if turn["event"] > figure_8.cursor["event"])
    rows = [leak for leak in found if re.match(r"at first: \S+ n\d ", leak)]
    assert len(rows) == 1 and rows[0].endswith(plain_text(following["headline"])), found
