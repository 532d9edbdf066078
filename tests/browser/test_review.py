"""In a real JupyterLab, wrong answers outlast a restart and are asked again on the next day."""

from datetime import date, datetime, time, timedelta

import nbformat
import pytest

from dslab.exams import scores
from dslab.problems.keys import find_key

from .assertions import expect
from .first_answers import CELLS, RUN, run_questions
from .predictions import answer
from .test_next_day import course, day, open_notebook  # noqa: F401

PROBLEM = "raft-question-old-leader"
PREDICTION = CELLS["lab"].replace("VOTER", "TWO_LOGS")
SET_DAY = """async (day) => {
  const { sessionContext } = window.jupyterapp.shell.currentWidget;
  await sessionContext.ready;
  const code = `import datetime, dslab.widgets.progress.mistakes as mistakes
mistakes.today = lambda: datetime.date.fromisoformat("${day}")`;
  await sessionContext.session.kernel.requestExecute({ code, silent: true }).done;
}"""
FIRST_DAY = date(2030, 3, 1)


@pytest.mark.slow
@pytest.mark.timeout(900)
def test_mistakes_are_asked_again_after_a_restart_on_the_next_day(page, course):  # noqa: F811
    page.set_default_timeout(120_000)
    page.set_viewport_size({"width": 1366, "height": 650})
    folder = course / "notebooks"
    lesson = nbformat.read(folder / "review.ipynb", 4)
    lesson.cells = [nbformat.v4.new_code_cell() for _ in CELLS]
    nbformat.write(lesson, folder / "lesson.ipynb")
    scores.add_tries(folder, {"earlier-0": ("placement", 33)})
    button, review = page.locator("#dslab-course .dslab-review-button"), page.locator(".dslab-review")
    reply = review.locator(".dr-reply")

    with day(course) as address:
        open_notebook(page, address.format("lesson"))
        page.evaluate(SET_DAY, str(FIRST_DAY))
        run_questions(page, "2")
        page.locator(".dc-lines button").first.click()
        page.evaluate(RUN, [2, PREDICTION])
        expect(page.locator(".ds-predict")).to_contain_text("What happens to c=3?", timeout=120_000)
        answer(page, "n1")  # and the run is never played
        page.evaluate(SET_DAY, str(FIRST_DAY))  # which waits for the kernel
        expect(button).to_have_text("Review: no questions due")
        page.evaluate("() => window.jupyterapp.shell.currentWidget.context.save()")

    next_day = FIRST_DAY + timedelta(1)
    page.clock.set_system_time(datetime.combine(next_day, time(12)))
    with day(course) as address:
        open_notebook(page, address.format("review"))
        page.evaluate(SET_DAY, str(next_day))
        expect(button).to_have_text("Review: 3 questions due")
        button.click()
        expect(review).to_contain_text("What happens to c=3?", timeout=120_000)
        expect(review).not_to_contain_text("In short")
        review.locator("input[value=n3]").check()
        review.get_by_role("button", name="Fairly sure").press("Enter")
        expect(reply).to_contain_text("Right. This question returns in 3 days.")
        expect(reply).to_contain_text("In short")
        expect(button).to_have_text("Review: 2 questions due")

        review.get_by_role("button", name="Next").click()
        expect(review.get_by_role("heading", name="Question 2 of")).to_be_focused()
        review.get_by_role("button", name="Check").click()
        expect(reply).to_contain_text("Write your answer there.")
        for field, blank in zip(review.get_by_role("textbox").all(), find_key(PROBLEM).blanks.values(), strict=True):
            field.fill(str(blank.model()))
        page.keyboard.press("Enter")
        expect(reply).to_contain_text("Right. This question returns in 3 days.")

        review.get_by_role("button", name="Next").click()
        review.locator(".dc-lines button").first.click()
        expect(reply).to_contain_text("Not right. This question returns tomorrow.")
        expect(button).to_have_text("Review: no questions due")

        review.get_by_role("button", name="Next").click()
        expect(review).to_contain_text("a new one on a weak topic")
        review.get_by_role("button", name="Check my answers").click()
        review.get_by_role("button", name="Give up").click()
        expect(reply).to_contain_text("In consistent hashing")
        assert len(scores.read_tries(folder)) == 2
        expect(page.get_by_role("button", name="Hand in", exact=True)).to_have_count(0)
        review.get_by_role("link", name="3.4").click()
        expect(page.get_by_role("heading", name="3.4")).to_be_in_viewport(timeout=120_000)
