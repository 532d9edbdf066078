"""What a student saves or hands in under `lab` has its pictures for a reader with neither trust nor the extension."""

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


def first_png(notebook):
    return next(cell for cell in notebook.cells if cell.cell_type == "code").outputs[0].data["image/png"]


@pytest.mark.timeout(600)
def test_the_cell_draws_no_png_but_the_file_and_the_hand_in_have_it(page, course):
    file = course / "notebooks" / "00-start-here.ipynb"
    shipped = first_png(nbformat.read(file, 4))
    with day(course) as address:
        open_notebook(page, address.format(file.stem))
        formats = page.evaluate(RUN_OTHER_LAB)
        assert "image/svg+xml" in formats and "image/png" not in formats
        page.evaluate("() => window.jupyterapp.commands.execute('dslab:hand-in')")
        with page.expect_download() as download:
            page.locator("dialog.dslab-hand-in").get_by_text(f"Download {file.name}").click()
        handed_in = nbformat.read(download.value.path(), 4)
        assert first_png(handed_in) == first_png(nbformat.read(file, 4)) != shipped

        handed_in.metadata["title"] = "Another file, which nobody here has signed"
        nbformat.write(handed_in, file.with_stem("untrusted"))
        page.route("**/extensions/dslab/**", lambda route: route.abort())
        open_notebook(page, address.format("untrusted"))
        picture = page.locator(".jp-RenderedImage img").first
        expect(picture).to_have_attribute("src", f"data:image/png;base64,{first_png(handed_in)}")
