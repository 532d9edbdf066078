"""An exam's pages in a real browser: sitting, practice, the replay, and the notebooks in JupyterLab."""

import re

import nbformat
import pytest

from dslab.exams import notebook, pages, paper
from dslab.exams.compose import exam_for, practice_exam
from dslab.exams.marking import marked
from dslab.grading.reading.hand_in_file import read_notebook
from tests.exams.answers import CASES

from .accessibility import axe_violations
from .assertions import expect


@pytest.fixture(scope="module")
def exam():
    return exam_for("final", "a seed", "anna", "Anna Ek")


def opened(page, tmp_path, text):
    (tmp_path / "page.html").write_text(text, encoding="utf-8")
    page.goto((tmp_path / "page.html").as_uri())


def answer(page, name, text):
    if (inputs := page.locator(f'[name="{name}"]')).count() == 1:
        inputs.fill(text)
    else:
        for letter in text.split():
            page.locator(f'[name="{name}"][value="{letter}"]').check()


def faults(page, axe):
    page.evaluate(axe.read_text("utf-8"))
    return axe_violations(page, "main")


def test_an_exam_is_sat_without_a_network_and_survives_a_reload(page, tmp_path, exam, axe):
    exam = exam | {"questions": exam["questions"][::2]}
    page.context.set_offline(True)
    page.clock.install(time=1_000_000)
    page.clock.pause_at(1_000_010)
    opened(page, tmp_path, pages.exam_page(exam, "final-anna.ipynb"))
    expect(page.locator("h2").first).to_be_hidden()
    page.get_by_text("Start the exam").click()
    expect(page.locator(".clock")).to_have_text("150:00 left")
    for number, question in enumerate(exam["questions"], 1):
        for place, part in enumerate(question["solution"]["parts"]):
            answer(page, notebook.label(number, place), part["key"][0])
    page.clock.fast_forward("02:29:00")
    page.reload()
    expect(page.locator(".clock")).to_have_text("1:00 left")
    page.clock.fast_forward("02:00")
    expect(page.locator(".news")).to_contain_text("Your time is up")
    with page.expect_download() as download:
        page.get_by_role("button", name="Save the notebook").first.click()
    assert download.value.suggested_filename.startswith("final-anna-at-")
    given, flags = marked(exam, read_notebook(download.value.path()))
    assert [question["points"] for question in given] == [6] * 11 and not flags
    page.locator('[type="text"]').first.fill('x"#')
    expect(page.locator(".news")).to_contain_text("Save the notebook again")
    expect(page.locator(".unreadable").first).to_contain_text("Write")
    page.clock.resume()
    page.set_viewport_size({"width": 360, "height": 700})
    assert page.evaluate("document.documentElement.scrollWidth") == 360 and faults(page, axe) == []


def test_the_page_reads_answers_as_the_grader_does(page):
    found = page.evaluate("""async ([source, cases]) => {
        const exam = await import("data:text/javascript," + encodeURIComponent(source));
        return cases.map(([form, key, text]) => [exam.readAnswer(form, 5, text), form, key])
                    .map(([read, form, key]) => [read, exam.share(form, key, read)]);
    }""", [pages.script(), [list(one) for one in CASES]])
    assert found == [list(one[3:]) for one in CASES]


def test_practice_explains_a_mistake_and_replays_the_run(page, tmp_path, axe):
    exam = practice_exam("retries", 1)
    page.emulate_media(color_scheme="dark")
    opened(page, tmp_path, pages.practice_page(exam))
    first, solution = page.locator("section").first, exam["questions"][0]["solution"]
    expect(first.get_by_text("The correct answer is").first).to_be_hidden()
    for place, text in enumerate(solution["mistakes"][0]["answers"]):
        answer(page, notebook.label(1, place), text)
    first.get_by_text("Check my answers").click()
    expect(first.locator(".result")).to_have_text("4 of 6 points")
    expect(first.locator(".mistake:visible")).to_contain_text(next(iter(solution["misconceptions"].values()))["truth"])
    first.get_by_text("Replay the run").click()
    later = []
    for _ in solution["replay"]["steps"]:
        first.get_by_text("Next step").click()
        later.append(first.locator(".later").count())
    assert later[0] > later[1] and later[-1] == 0 and faults(page, axe) == []


def test_the_notebooks_show_their_questions_in_jupyterlab(page, write_notebook, run_notebook):
    exam = practice_exam("retries", 1)
    cells = notebook.notebook_of(exam)["cells"][1:3]
    write_notebook("exam.ipynb", *map(nbformat.from_dict, cells), "import dslab; dslab.practice('retries', seed=1)")
    assert [errors for *_, errors in run_notebook("exam.ipynb")] == [0, 0]
    picture = page.locator(".jp-MarkdownOutput img").first
    assert picture.evaluate("async (image) => { await image.decode(); return image.naturalWidth }") > 300
    page.get_by_text("Check my answers").first.click()
    page.get_by_text("Give up and show the solutions").first.click()
    expect(page.locator(".dslab-exam .result").first).to_have_text("0 of 6 points")


def test_written_answers_outlast_a_reload_and_go_to_the_notebook_and_back(page, tmp_path, exam, axe):
    problem = {"title": "Why", "html": "<p>Why?</p>", "points": 10, "minutes": 10}
    exam = exam | {"questions": exam["questions"][:1], "written": [problem, problem | {"title": "How"}]}
    text = 'Since "a" < b # $& \\n ü\n\n    answer_1a = "B"'
    opened(page, tmp_path, pages.exam_page(exam, "final-anna.ipynb"))
    page.get_by_text("Start the exam").click()
    page.get_by_label("Your answer to question 2").fill(text)
    page.once("dialog", lambda dialog: dialog.accept())
    page.reload()
    with page.expect_download() as download:
        page.get_by_role("button", name="Save the notebook").first.click()
    given, flags = marked(exam, read_notebook(download.value.path()))
    assert given[1:] == [{"text": text}, {"text": ""}] and given[0]["parts"][0]["answer"] == "" and not flags
    saved = nbformat.read(download.value.path(), 4)
    saved.cells.append(nbformat.v4.new_markdown_cell("In a cell of my own."))
    nbformat.write(saved, tmp_path / "saved.ipynb")
    page.get_by_label("Your answer to question 2").fill("Something else.")
    page.locator('[type="file"]').set_input_files(tmp_path / "saved.ipynb")
    page.get_by_text("Use those in the file").click()
    expect(page.get_by_label("Your answer to question 2")).to_have_value(text)
    expect(page.get_by_label("Your answer to question 3")).to_have_value("In a cell of my own.")
    expect(page.locator(".count")).to_contain_text("2 of")
    assert not faults(page, axe)


def test_on_paper_the_answer_sheet_is_one_page_and_no_figure_is_too_wide(page, tmp_path, exam):
    exam = exam | {"login": "anna", "cover": dict.fromkeys(("course", "date"), "Long words " * 27)}
    opened(page, tmp_path, "".join(paper.sheet_pieces([exam | {"questions": (exam["questions"] * 2)[:40]}])))
    assert [len(re.findall(rb"/Type /Page\b", page.pdf(format=size))) for size in ("A4", "Letter")] == [1, 1]
    opened(page, tmp_path, "".join(paper.print_pieces([exam])))
    page.emulate_media(media="print")
    page.set_viewport_size({"width": 672, "height": 941})  # what A4 and Letter both have inside the margins
    assert page.evaluate("document.documentElement.scrollWidth") == 672
    assert 0 < max(page.locator(".picture").evaluate_all("all => all.map(one => one.offsetHeight)")) < 941
