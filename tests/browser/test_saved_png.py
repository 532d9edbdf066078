"""With the extension nobody draws a PNG. An untrusted hand-in shows its SVG there, and its paragraph elsewhere."""

import nbformat
import pytest
from playwright.sync_api import expect

from .test_next_day import course as course
from .test_next_day import day, open_notebook

RUN_OTHER_LAB = """async () => {
  const app = window.jupyterapp, { content, sessionContext } = app.shell.currentWidget;
  await sessionContext.ready; await sessionContext.session.kernel.info;
  content.activeCellIndex = content.widgets.findIndex(cell => cell.model.type === 'code');
  content.activeCell.model.sharedModel.setSource('from dslab import Lab, raft; Lab(raft.cluster(4), until=900)');
  await app.commands.execute('notebook:run-cell');
  return Object.keys(content.activeCell.model.toJSON().outputs[0].data);
}"""


def first_output(notebook):
    return next(cell for cell in notebook.cells if cell.cell_type == "code").outputs[0].data


@pytest.mark.timeout(600)
def test_only_the_shipped_notebook_has_a_png(page, course):
    file = course / "notebooks" / "00-start-here.ipynb"
    assert "image/png" in first_output(nbformat.read(file, 4))
    with day(course) as address:
        open_notebook(page, address.format(file.stem))
        formats = page.evaluate(RUN_OTHER_LAB)
        assert "image/svg+xml" in formats and "image/png" not in formats
        page.evaluate("() => window.jupyterapp.commands.execute('dslab:hand-in')")
        with page.expect_download() as download:
            page.locator("dialog.dslab-hand-in").get_by_text(f"Download {file.name}").click()
        handed_in = nbformat.read(download.value.path(), 4)
        assert first_output(handed_in) == first_output(nbformat.read(file, 4))
        assert "image/png" not in first_output(handed_in)

        handed_in.metadata["title"] = "Another file, which nobody here has signed"
        nbformat.write(handed_in, file.with_stem("untrusted"))
        open_notebook(page, address.format("untrusted"))
        expect(page.locator(".dslab-saved img:visible").first).to_be_visible()
        page.route("**/extensions/dslab/**", lambda route: route.abort())
        open_notebook(page, address.format("untrusted"))
        paragraph = page.locator(".jp-OutputArea-output:visible").first
        expect(paragraph).to_contain_text(first_output(handed_in)["text/plain"][:40])
