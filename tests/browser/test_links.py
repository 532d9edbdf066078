"""A card's link into a notebook that is not open yet."""

import pytest

from .assertions import expect
from .conftest import IN_FRONT, free_port

ACTIVE = f".jp-NotebookPanel{IN_FRONT} .jp-Cell.jp-mod-active"
ALL_DRAWN = """() => window.jupyterapp.shell.currentWidget.content.widgets
  .every((cell) => cell.hasClass("dslab-away") || cell.isHidden || !cell.isPlaceholder())"""


@pytest.mark.notebook("00-start-here", "03-storage")
def test_it_stays_at_its_cell_while_the_cells_above_it_grow(page, lab_url):
    page.goto(f"{lab_url}/lab/workspaces/links-{free_port()}/tree/00-start-here.ipynb?reset")
    expect(page.locator(".dslab-saved")).to_be_visible()
    page.locator(".jp-Cell").last.scroll_into_view_if_needed()
    page.locator('.dc-square[href*="03-storage"]').last.click()
    expect(page.locator(ACTIVE)).to_contain_text("Exercise")
    page.wait_for_function(ALL_DRAWN)
    expect(page.locator(ACTIVE).get_by_role("heading")).to_be_in_viewport()
