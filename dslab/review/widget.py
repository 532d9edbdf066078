"""One sitting of *Review*: the questions that are due, and then fresh ones on weak topics. review.js draws it."""

from __future__ import annotations

from collections import defaultdict
from itertools import zip_longest
from pathlib import Path
from typing import Any, NamedTuple

import anywidget
import traitlets

from dslab.common.contents import REVIEW, course_folder, read_data
from dslab.common.joiner import join
from dslab.common.notebook_host import kernel_folder
from dslab.exams import pages, scores
from dslab.exams.practice import weak_topics
from dslab.exams.templates import templates_of
from dslab.problems.problem import WrongFormError
from dslab.review.questions import DueQuestion, FreshQuestion, question_for
from dslab.sim.wording import count
from dslab.widgets.false_line import picker_style
from dslab.widgets.onpage import InCell
from dslab.widgets.progress.mistakes import WAITS, Mistakes

MOST_QUESTIONS = 10
_HERE = Path(__file__).parent


class _Turn(NamedTuple):
    """A question of the sitting, the name of its lesson, and its id in the record or else its topic."""

    question: DueQuestion | FreshQuestion
    lesson: str
    id: str


class Review(InCell, anywidget.AnyWidget):
    """Asks at most ten questions, one at a time. Each answer is recorded at once, so a sitting may end anywhere."""

    _esm = join(_HERE / "review.js") + "export default { render: renderReview };\n"
    _css = pages.style() + picker_style() + (_HERE / "review.css").read_text("utf-8")
    _ipython_display_ = None  # see OnPage
    page: traitlets.Dict[str, Any] = traitlets.Dict().tag(sync=True)  # the present question, or the closing words
    outcome: traitlets.Dict[str, Any] = traitlets.Dict().tag(sync=True)  # of the answer to it

    def __init__(self) -> None:
        self._folder = course_folder(kernel_folder())
        self._data = read_data(self._folder, REVIEW)
        self._turns = self._plan()
        self._index = 0
        super().__init__(page=self._page())
        self.on_msg(self._receive)

    def _plan(self) -> list[_Turn]:
        mistakes = Mistakes(self._folder)
        mistakes.export()  # an update of the course may have taken questions away
        turns = []
        for mistake in mistakes.due():
            if question := question_for(mistake):
                turns.append(_Turn(question, self._data["questions"][mistake.id]["lesson"], mistake.id))
        by_topic = []
        for topic, lesson in weak_topics(self._folder).items():
            by_topic.append([_Turn(FreshQuestion(template), lesson, topic) for template in templates_of(topic)])
        # The topics take turns, so that the weakest one does not crowd out the others.
        turns += [turn for row in zip_longest(*by_topic) for turn in row if turn]
        return turns[:MOST_QUESTIONS]

    def _lesson(self) -> dict[str, str]:
        return dict(self._data.get("lessons", {}).get(self._turns[self._index].lesson, {}))

    def _page(self) -> dict[str, Any]:
        if self._index == len(self._turns):
            return {"index": self._index, "kind": "end", **self._closing_words(), **self._unasked()}
        turn = self._turns[self._index]
        page = {"index": self._index, "total": len(self._turns), **turn.question.shown()}
        page["lesson"] = self._lesson() | {"summary": ""}  # which may give the answer away
        if not isinstance(turn.question, FreshQuestion):
            question = self._data["questions"][turn.id]
            page |= {"cell": turn.id, "html": question.get("html", ""), "cited": question.get("cited", "")}
        return page

    def _unasked(self) -> dict[str, Any]:
        """Count the mistakes that no sitting can ask, and say where in its lesson each of them is."""
        mistakes = Mistakes(self._folder)
        questions = self._data.get("questions", {}) | self._data.get("unasked", {})
        waiting = {mistake.id for mistake in mistakes.waiting()}
        cells_by_lesson = defaultdict(list)
        for name, question in questions.items():
            mistake = mistakes.by_id.get(name)
            if mistake and not mistake.is_retired and name not in waiting:
                cells_by_lesson[question["lesson"]].append(name)
        places = []
        for key, cells in cells_by_lesson.items():
            lesson = self._data["lessons"][key]
            for number, cell in enumerate(cells, 1):
                which = f", mistake {number} of {len(cells)}" if len(cells) > 1 else ""  # or the links would look alike
                places.append({"title": lesson["title"] + which, "place": lesson["place"], "cell": cell})
        text = f"Review cannot ask {len(places)} of your mistakes. Such a question needs its lesson, so try it there:"
        return {"unasked": {"text": text, "places": places}} if places else {}

    def _closing_words(self) -> dict[str, str]:
        mistakes = Mistakes(self._folder)
        if due := mistakes.due():
            text = f"You still have {count(len(due), 'question')} due. Run this cell again for another sitting."
        elif waiting := mistakes.waiting():
            day = min(mistake.due for mistake in waiting)
            text = f"Your next question is due on {day.day} {day:%B}."
        else:
            text = (
                "A prediction or problem that you get wrong will be here the next day, unless it needs a lab or code."
            )
        return {"head": "That is all for this sitting." if self._turns else "Nothing is due today.", "text": text}

    def _receive(self, _widget: object, request: dict[str, Any], _buffers: object) -> None:
        """Answer a message of review.js. One about an earlier question comes from a double click or another tab."""
        if request.get("index") != self._index or self._index == len(self._turns):
            self.send_state()
        elif request["do"] == "next":
            self._index += 1
            with self.hold_sync():
                self.outcome = {}
                self.page = self._page()
        elif "right" not in self.outcome:
            self.outcome = self._judge(request["answer"], request.get("confidence"))

    def _judge(self, answer: Any, confidence: int | None) -> dict[str, Any]:
        turn = self._turns[self._index]
        outcome = {"answer": answer, "summary": self._lesson().get("summary", ""), "replies": [], "returns": ""}
        try:
            if isinstance(turn.question, FreshQuestion):
                outcome["right"] = answer["percent"] == 100
                scores.add_tries(self._folder, {answer["question"]: (turn.id, answer["percent"])})
            else:
                outcome |= turn.question.judge(answer)._asdict()
                outcome["returns"] = self._record(turn.id, outcome["right"], confidence)
        except WrongFormError as advice:
            return {"advice": str(advice)}
        except OSError as error:
            outcome["returns"] = f"Your answer could not be saved in {self._folder} ({error.strerror})."
        return outcome

    def _record(self, question_id: str, right: bool, confidence: int | None) -> str:
        """Record an answer, and return a sentence that says when its question returns."""
        mistakes = Mistakes(self._folder)
        mistakes.add(question_id, right=right, confidence=confidence)
        mistake = mistakes.by_id.get(question_id)
        if mistake is None or mistake.is_retired:
            return "This question is now retired."
        when = f"in {WAITS[mistake.streak]} days" if mistake.streak else "tomorrow"
        return f"This question returns {when}."

    def _repr_mimebundle_(self, **options: Any) -> Any:
        data, metadata = super()._repr_mimebundle_(**options) or ({}, {})
        return data | {"text/plain": "Run this cell to start a sitting."}, metadata  # `repr` would save the question
