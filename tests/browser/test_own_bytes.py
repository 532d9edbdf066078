"""A lab's branches travel one by one, and its views in a real JupyterLab still agree with Python."""

import pytest

from .assertions import expect
from .test_kernel import IMPORTS, PATIENCE, RUN, crash, expect_crashed

SETUP = """def what_if(node, at_us):
    lab._receive(lab, dict(do='act', branch='A', at_us=at_us, seen_us=10**6, verb='crash', args={'node': node}), [])
def lose(node, at_us):
    lab._send = lambda *message, **buffers: None
    what_if(node, at_us)
    del lab._send
lab = Lab(raft.cluster(5), seed=7, start=300, until=1500)
lab"""
SET = "(text) => window.jupyterapp.shell.currentWidget.content.model.sharedModel.cells[3].setSource(text)"
SHEETS = (
    "() => [...document.querySelectorAll('style')].filter((style) => style.textContent.includes('.ds-ring')).length"
)


@pytest.mark.own_page
def test_two_views_agree_after_an_undo_a_reload_and_a_lost_update(page, write_notebook, run_notebook):
    errors = []
    page.on("pageerror", lambda error: errors.append(error.message))
    write_notebook("own.ipynb", IMPORTS, SETUP, "lab", "")
    run_notebook("own.ipynb")
    labs = page.locator(".dslab-lab")

    def python(text):
        page.evaluate(SET, text)
        assert page.evaluate(RUN, 3) == ""

    def all_show(node):
        for view in labs.all():
            view.scroll_into_view_if_needed()
            expect_crashed(view, node)

    expect(labs).to_have_count(2)
    assert page.evaluate(SHEETS) == 1
    python("for n in range(9): what_if('n5', 290_000 + n * 1000)\nlab.seek(300);")
    all_show("n5")
    crash(labs.first, "n1")
    all_show("n1")

    python("lab.undo(); lab.seek(300);")
    expect(labs.last.locator("[data-node=n1][data-kind=server]")).not_to_have_attribute("data-status", "crashed")
    crash(labs.last, "n2")
    all_show("n2")

    page.evaluate("() => window.jupyterapp.shell.currentWidget.context.save()")
    page.reload()
    expect(labs).to_have_count(2, timeout=PATIENCE)
    all_show("n2")
    crash(labs.first, "n4")
    all_show("n4")

    # The next update lacks the new branch, and only lists it. Python's move must be later than any of the page.
    python("lab.cursor = lab.cursor | {'stamp': 1000}; lose('n3', 280_000); lab._sign(); lab.seek(301);")
    all_show("n3")
    assert not errors
