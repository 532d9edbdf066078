"""The page of first answers: a ranking for the lecturer, and a sheet to project for each of the hardest questions."""

from __future__ import annotations

from pathlib import Path

from dslab.marks.report_pages import page_from, playable
from dslab.week.answers.prose import cell_html, phrase_html
from dslab.week.answers.results import FEWEST_ALIKE, FEWEST_ANSWERS, ClassAnswers

TEMPLATES = Path(__file__).with_name("templates")
MOST_SHEETS = 8


def _advice(share: float) -> str:
    """Suggest what to do in the lecture. A discussion helps only if enough students are right to convince the rest."""
    if share < 0.35:
        return "Explain again"
    return "Discuss in pairs" if share <= 0.7 else ""


def answers_page(answers: ClassAnswers) -> str:
    """Return the page as one file that loads nothing. Only the questions that get a sheet have their runs recorded."""
    sheets = [result for result in answers.results[:MOST_SHEETS] if result.hardest.share < 1]
    labs = {str(place): result.question.lab() for place, result in enumerate(sheets, start=1)}
    player = playable({place: lab.export_html() for place, lab in labs.items() if lab is not None})
    steps = (TEMPLATES / "steps.js").read_text("utf-8")
    return page_from(
        TEMPLATES,
        "answers.html",
        (TEMPLATES / "sheets.css").read_text("utf-8"),
        [steps, *player.pop("scripts")],
        answers=answers,
        sheets=sheets,
        steps=steps,
        fewest_answers=FEWEST_ANSWERS,
        fewest_alike=FEWEST_ALIKE,
        advice=_advice,
        cell=cell_html,
        phrase=phrase_html,
        sketches=True,  # lets the policy allow the embedded drawings
        **player,
    )
