"""Generated pictures can be read and used with nothing but keys and the accessibility tree.

The accessibility statement relies on these tests for WCAG 1.3.1 and 4.1.2.
"""

import re

import nbformat
import pytest
from playwright.sync_api import expect

from dslab import HistoryChart, puzzle
from dslab.authoring.notebooks import READERS_NOTE

from .test_next_day import course as course
from .test_next_day import day, open_notebook

PLOT = """from dslab.experiments.downtime_figures import figure_downtimes
%matplotlib inline
figure_downtimes({"<b>ours": [100, 200, 300]})"""
RUN_LAST_CELL = """async () => {
  const app = window.jupyterapp, { content, sessionContext } = app.shell.currentWidget;
  await sessionContext.ready; await sessionContext.session.kernel.info;
  content.activeCellIndex = content.widgets.length - 1;
  await app.commands.execute('notebook:run-cell');
}"""


@pytest.mark.parametrize("arguments, order", [((2, 2), "ABDEFC"), ((4, 3), "ACDBEFG")])
def test_a_puzzle_is_solved_by_keys_and_names_alone(page, tmp_path, arguments, order):
    chart = HistoryChart(puzzle(*arguments).operations, initial="0", puzzle=True)
    chart.export_html(tmp_path / "puzzle.html")
    page.goto((tmp_path / "puzzle.html").as_uri())
    page.get_by_role("slider").first.focus()
    bar = page.locator(":focus")

    def press_until(key, attribute, pattern):
        for _ in range(30):
            if re.search(pattern, bar.get_attribute(attribute)):
                return
            page.keyboard.press(key)

    for letter, place in zip(order, ["first", "second", "third", "fourth", "fifth", "sixth", "seventh"], strict=False):
        press_until("ArrowUp", "aria-label", f"^{letter}, from")
        press_until("ArrowDown", "aria-label", f"^{letter}, from")
        assert bar.get_attribute("aria-label") in chart._repr_mimebundle_()[0]["text/plain"]
        press_until("ArrowRight", "aria-valuetext", f"{place} in the order")
    expect(page.get_by_role("status")).to_contain_text(f'That works: the order "{order}"')


def test_jupyterlab_offers_the_text_of_a_saved_picture_and_of_a_plot(page, course):
    data, metadata = HistoryChart(puzzle(3, 1).operations, initial="0", puzzle=True)._repr_mimebundle_()
    stored = {mime: data[mime] for mime in ("text/plain", "image/svg+xml")}
    output = nbformat.v4.new_output("display_data", stored, metadata=metadata)
    notebook = nbformat.read(course / "notebooks" / "00-start-here.ipynb", 4)
    notebook.cells = [nbformat.v4.new_code_cell("", outputs=[output]), nbformat.v4.new_code_cell(PLOT)]
    notebook.cells.insert(0, nbformat.v4.new_markdown_cell(f"# Pictures\n\n{READERS_NOTE}"))
    nbformat.write(notebook, course / "notebooks" / "pictures.ipynb")
    with day(course) as address:
        open_notebook(page, address.format("pictures"))
        expect(page.get_by_role("heading", name="Pictures")).to_be_visible()
        expect(page.locator(".jp-RenderedMarkdown .dslab-readers-note")).to_have_css("display", "none")
        page.evaluate(RUN_LAST_CELL)
        expect(page.get_by_role("img", name="A plot of the time without a leader")).to_be_visible()
        for index, (key, line) in enumerate([("Enter", "F, from"), ("Space", "<b>ours: median 200 ms")]):
            page.get_by_text("The picture as text").nth(index).press(key)
            expect(page.get_by_role("listitem").filter(has_text=line)).to_be_visible()
