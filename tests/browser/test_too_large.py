"""A lab that a click makes too large for the page turns into its picture, and comes back when it is smaller."""

import pytest
from playwright.sync_api import Page

from .assertions import expect
from .test_kernel import crash

pytestmark = pytest.mark.own_page

OPEN = """\
from dslab import Lab, raft
from dslab.widgets import served
lab = Lab(raft.cluster(3), until=3000, details=True)
served.LAB_BYTES = lab._runs._shown["A"].size + 2000
lab"""
RUN = "(code) => window.jupyterapp.shell.currentWidget.sessionContext.session.kernel.requestExecute({code}).done"


def test_the_picture_stands_in_until_the_click_is_undone(page: Page, write_notebook, run_notebook) -> None:
    write_notebook("too-large.ipynb", OPEN)
    run_notebook("too-large.ipynb")
    lab, note = page.locator(".dslab-lab"), page.get_by_text("so it shows only its picture")
    crash(lab, "n1")
    expect(note).to_be_visible()
    expect(note.locator("+ svg")).to_be_visible()
    expect(lab).to_have_count(0)
    reply = page.evaluate(RUN, "assert lab.schedule()[0]['do'] == 'crash'; lab.undo()")
    assert reply["content"]["status"] == "ok"
    expect(lab).to_be_visible()
    expect(note).to_have_count(0)
