"""The lines of a proof as buttons, from which a student picks the first false one. See static/proof/question.js."""

from __future__ import annotations

from typing import Any

import traitlets

from .bundle import STATIC, program, with_imports
from .notebook.shell import request_of_person
from .onpage import OnPage
from .progress.first_answers import ask_question, note_answers
from .progress.mistakes import note_mistake
from .progress.pieces import _style
from .progress.show import is_solved, record_question


def picker_style() -> str:
    """Return the style sheet of the picker, which *Review* shows too."""
    return _style() + (STATIC / "question.css").read_text("utf-8")


class LinePicker(OnPage):
    """Each of the `lines` has a label, a claim, a fate, and the verdict and reason that picking it shows."""

    lines: traitlets.List[dict[str, str]] = traitlets.List().tag(sync=True)
    picked = traitlets.Int(-1).tag(sync=True)  # from the page
    solved = traitlets.Bool().tag(sync=True)  # tells the page that the tick has been recorded

    def __init__(self, question_id: str, lines: list[dict[str, str]], record_name: str) -> None:
        self._question_id, self._record_name = question_id, record_name
        ask_question(record_name)
        self._run_in_page(program(with_imports(["proof/question"]), "render: renderQuestion"), picker_style())
        solved = request_of_person() is not None and is_solved(question_id)
        picked = [line["fate"] for line in lines].index("first") if solved else -1
        super().__init__(lines=lines, picked=picked, solved=solved)
        self.on_msg(lambda *_: self._catch_up())

    @traitlets.observe("picked")
    def _record(self, _change: Any) -> None:
        # Only a person can pick, so there is no need to ask who ran the cell.
        if self.solved or not 0 <= self.picked < len(self.lines):
            return
        note_answers(self._record_name, {"choice": self.lines[self.picked]["label"]})
        if self.lines[self.picked]["fate"] == "first":
            record_question(self._question_id)
            self.solved = True
        else:
            note_mistake(self._question_id)

    def _repr_mimebundle_(self, **options: Any) -> tuple[dict[str, Any], dict[str, Any]]:
        """Return the widget and, for places without a kernel, the lines without their fates."""
        data, metadata = super()._repr_mimebundle_(**options) or ({}, {})
        lines = "\n".join(f"- **{line['label']}:** {line['claim']}" for line in self.lines)
        text = f"*Run this cell to pick one of these lines.*\n\n{lines}"
        return data | {"text/plain": text, "text/markdown": text}, metadata | {"dslab": {"saved_text": lines}}
