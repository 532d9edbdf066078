"""In JupyterLite, where each reload starts a new kernel, first answers reach the downloaded notebook."""

import nbformat
import pytest

from tests.browser.conftest import IS_CURRENT
from tests.browser.first_answers import FIRST, HAS_ANSWERS, SAVE, click_answers, downloaded_answers, run_questions
from tests.lite.test_lesson import IS_SAVED
from tests.lite.visit import opened, served, wait_for_python

pytestmark = [pytest.mark.needs("chromium"), pytest.mark.timeout(900), pytest.mark.notebook("02-consensus")]
CREATE = """async (content) => {
  await window.jupyterapp.restored;
  await window.jupyterapp.serviceManager.contents.save("first.ipynb", { type: "notebook", format: "json", content });
}"""


def reload(page):
    page.reload()
    page.wait_for_function(IS_CURRENT, arg="first.ipynb")
    wait_for_python(page)


def test_answers_after_a_reload_outlast_corrections(playwright, publish, tmp_path):
    cells = [nbformat.v4.new_code_cell() for _ in range(3)]
    notebook = nbformat.v4.new_notebook(cells=cells, metadata={"kernelspec": {"name": "python", "display_name": "P"}})
    with served(publish(tmp_path / "course")) as server, opened(playwright, tmp_path / "profile") as page:
        page.goto(f"{server.url}lab/lab/index.html")
        page.wait_for_function("() => window.jupyterapp")
        page.evaluate(CREATE, notebook)
        page.goto(f"{server.url}lab/lab/index.html?path=first.ipynb")
        wait_for_python(page)
        run_questions(page)
        page.evaluate(SAVE)

        reload(page)
        run_questions(page, "1 + 1")
        click_answers(page, 0, "yes")
        page.wait_for_function(HAS_ANSWERS, arg=3)
        page.wait_for_function(IS_SAVED)  # without being asked to

        reload(page)
        assert downloaded_answers(page, tmp_path / "before.ipynb") == FIRST
        run_questions(page, "4")
        click_answers(page, 1, "no")
        assert downloaded_answers(page, tmp_path / "after.ipynb") == FIRST
