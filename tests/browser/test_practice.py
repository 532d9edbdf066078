"""Revision in a real browser: one question at a time, scores, links to lessons, and a timed exam."""

import json

from dslab.exams import notebook, pages
from dslab.exams.compose import practice_exam
from tests.browser.assertions import expect
from tests.browser.conftest import RUN_ALL
from tests.browser.test_exam import answer, faults, opened


def press(page, name):
    page.locator(".dslab-practice").get_by_role("button", name=name).first.press("Enter")


def answer_first_question(page, exam):
    for place, part in enumerate(exam["questions"][0]["solution"]["parts"]):
        answer(page.locator("section:visible"), notebook.label(1, place), part["key"][0])


def test_only_first_tries_count_and_weak_topics_come_first(page, tmp_path, axe):
    exam = practice_exam("midterm", 1)
    page.set_viewport_size({"width": 360, "height": 700})
    opened(page, tmp_path, pages.practice_page(exam))
    answer_first_question(page, exam)
    for name in ("Check my answers", "Next question", "Next question", "Check my answers", "Give up"):
        press(page, name)
    page.reload()
    expect(page.locator("h2:visible")).to_contain_text("Question 3")
    for place, part in enumerate(exam["questions"][2]["solution"]["parts"]):
        answer(page, notebook.label(3, place), part["key"][0])
    press(page, "Check my answers")
    expect(page.locator(".result:visible")).to_have_text("6 of 6 points")
    expect(page.locator(".total")).to_contain_text("6 of 12 points")
    press(page, "Topics and scores")
    rows = page.locator(".topics tbody tr")
    expect(rows.first).to_contain_text(exam["questions"][2]["title"] + "0% after 1 question")
    expect(rows.last).to_contain_text(exam["questions"][0]["title"] + "100%")
    assert page.evaluate("document.documentElement.scrollWidth") == 360 and faults(page, axe) == []


def test_unanswered_parts_stay_open_and_each_parts_first_try_counts(page, tmp_path):
    exam = practice_exam("retries", 1)
    keys = [part["key"][0] for part in exam["questions"][0]["solution"]["parts"]]
    opened(page, tmp_path, pages.practice_page(exam))
    answer(page, "1a", "9999")
    press(page, "Check my answers")
    answer(page, "1a", keys[0])
    answer(page, "1b", keys[1])
    page.reload()
    expect(page.locator(".result:visible")).to_have_text("Still to answer and check: 1b, 1c")
    expect(page.locator(".solution:visible")).to_have_count(1)
    expect(page.locator(".score:visible")).to_have_text("not tried yet")
    answer(page, "1c", keys[2])
    press(page, "Check my answers")
    expect(page.locator(".result:visible")).to_have_text("6 of 6 points")
    expect(page.locator(".score:visible")).to_have_text("67% after 1 question")
    expect(page.locator(".replay:visible")).to_have_count(1)
    expect(page.get_by_role("button", name="Give up")).to_have_count(0)


def test_a_first_try_in_another_tab_counts(page, tmp_path):
    exam = practice_exam("retries", 1)
    opened(page, tmp_path, pages.practice_page(exam))
    other = page.context.new_page()
    other.goto(page.url)
    answer(other, "1a", "9999")
    press(other, "Check my answers")
    page.wait_for_function("Object.values(localStorage).join().includes('firstByPart')")
    answer_first_question(page, exam)
    press(page, "Check my answers")
    expect(page.locator(".score:visible")).to_have_text("67% after 1 question")


def test_an_unreadable_answer_costs_no_try(page, tmp_path):
    opened(page, tmp_path, pages.practice_page(practice_exam("retries", 1)))
    answer(page, "1a", "two")
    press(page, "Check my answers")
    expect(page.locator(".result:visible")).to_have_text("Still to answer and check: 1a, 1b, 1c")
    expect(page.locator(".solution:visible")).to_have_count(0)


def test_a_question_that_an_earlier_edition_checked_keeps_its_points(page, tmp_path):
    exam = practice_exam("retries", 1)
    opened(page, tmp_path, pages.practice_page(exam))
    stored = json.dumps({"first": {"0": "2"}})
    page.evaluate("(item) => localStorage.setItem(...item)", [f"dslab-practice-{exam['code']}", stored])
    page.reload()
    expect(page.locator(".total")).to_contain_text("2 of 6 points")
    expect(page.locator(".verdict:visible")).to_have_count(3)


def test_a_timed_exam_outlasts_a_reload_and_leaves_stored_answers_alone(page, tmp_path):
    exam = practice_exam("retries", 1)
    page.clock.install(time=1_000_000)
    page.clock.pause_at(1_003_600)
    opened(page, tmp_path, pages.practice_page(exam))
    stored = {"answers": {"1a": exam["questions"][0]["solution"]["parts"][0]["key"][0]}, "changed": {"1a": 1}}
    page.evaluate("(item) => localStorage.setItem(...item)", [f"dslab-exam-{exam['code']}", json.dumps(stored)])
    press(page, "Timed exam")
    press(page, "Start the clock")
    answer_first_question(page, exam)
    page.clock.fast_forward("09:00")
    page.reload()
    expect(page.locator(".clock:visible")).to_have_text("1:00 left")
    expect(page.get_by_role("button", name="Check my answers")).to_have_count(0)
    page.clock.fast_forward("02:00")
    for news in ("Your time is up", "Some answers are missing"):
        expect(page.locator(".total:visible")).to_contain_text(news)
        press(page, "Finish the exam")
    expect(page.locator(".total:visible")).to_contain_text("6 of 12 points")
    expect(page.locator(".score:visible")).to_have_text("100% after 1 question")
    press(page, "Practice: retries")
    press(page, "Check my answers")
    press(page, "Give up")
    assert [text[0] for text in page.locator(".verdict:visible").all_inner_texts()[:2]] == ["✓", "✗"]


def test_a_notebook_draws_more_keeps_scores_in_a_file_and_opens_the_lesson(page, write_notebook, run_notebook):
    write_notebook("workshops/revise.ipynb", "import dslab; dslab.practice('raft_votes', seed=1)")
    run_notebook("workshops/revise.ipynb")
    press(page, "Check my answers")
    press(page, "Give up")
    page.keyboard.type("dd")  # outside the widget, this deletes the cell
    press(page, "Another like this")
    expect(page.locator('[data-view="single"] h2')).to_be_focused()
    press(page, "Check my answers")
    press(page, "Give up")
    page.wait_for_function("localStorage.getItem('dslab-practice-unsaved') === '{}'")
    page.evaluate("localStorage.clear()")
    page.evaluate(RUN_ALL)
    expect(page.locator('[data-view="set"] .score:visible')).to_have_text("0% after 2 questions")
    page.locator(".lesson a:visible").press("Enter")
    page.wait_for_function("jupyterapp.shell.currentWidget.content.activeCell?.model.id === 'raft-why'")
    page.evaluate("jupyterapp.shell.currentWidget.sessionContext.ready")  # the next test gets no half-started kernel
