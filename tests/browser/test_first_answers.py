"""In a real JupyterLab, first answers reach the downloaded notebook and travel with it to another machine."""

import nbformat
import pytest

from dslab.common.first_answers import IN_NOTEBOOK
from dslab.widgets.progress.first_answers import FILE

from .assertions import expect
from .first_answers import CELLS, FIRST, HAS_ANSWERS, RUN, SAVE, click_answers, downloaded_answers, run_questions


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_answers_after_a_reload_outlast_corrections_and_a_move(page, lab_url, lab_home, write_notebook, tmp_path):
    page.set_default_timeout(120_000)
    folder, file = lab_home / "notebooks", tmp_path / "downloaded.ipynb"

    def open_on_a_new_machine(name):
        for hidden in (FILE, ".dslab-progress"):
            (folder / hidden).unlink(missing_ok=True)
        page.goto(f"{lab_url}/lab/workspaces/{name}/tree/{name}.ipynb?reset")
        page.wait_for_function("() => window.jupyterapp?.shell.currentWidget?.sessionContext")

    write_notebook("first.ipynb", "", "", "")
    open_on_a_new_machine("first")
    run_questions(page)
    page.evaluate(SAVE)
    page.reload()
    expect(page.locator(".ds-predict form")).to_be_visible(timeout=120_000)
    click_answers(page, 0, "yes")
    page.evaluate(RUN, [0, CELLS["problem"] % "1 + 1"])
    page.wait_for_function(HAS_ANSWERS, arg=3)
    assert downloaded_answers(page, file) == FIRST

    run_questions(page, "4")
    click_answers(page, 1, "no")
    assert downloaded_answers(page, file) == FIRST

    notebook = nbformat.read(file, 4)
    del notebook.metadata[IN_NOTEBOOK]  # as if an editor without the extension had saved it
    nbformat.write(notebook, folder / "moved.ipynb")
    open_on_a_new_machine("moved")
    run_questions(page, "4")
    click_answers(page, 1, "no")
    assert downloaded_answers(page, file) == FIRST
    assert '"term": "2"' in (folder / FILE).read_text() and '"4"' not in (folder / FILE).read_text()
