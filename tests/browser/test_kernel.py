"""Labs and their kernel, in a real JupyterLab: a page too slow for anywidget, a restart, cells that run again."""

from __future__ import annotations

import os
import re
import signal

import pytest
from nbformat.v4 import new_markdown_cell
from playwright.sync_api import Locator, Page

from .assertions import expect
from .predictions import answer, see_outcome
from .tabs import use_control

SLOWER = 6
PATIENCE = 120_000     # ms, for what takes JupyterLab itself longest
# What anywidget gives a widget to begin with, 2000 ms, is over at once.
NO_PATIENCE = """const wait = AbortSignal.timeout;
AbortSignal.timeout = (ms) => wait.call(AbortSignal, ms === 2000 ? 1 : ms);"""
IMPORTS = """from dslab import Lab, Prediction
from dslab.check.consistency.history import Operation
from dslab.protocols import chord, crdt, raft
from dslab.widgets.history import HistoryChart
asked = Prediction("Who leads?", [("n1", "n1", ""), ("n2", "n2", "")], "n1", 900)"""
SYSTEMS = [*["raft.cluster(3), seed=7"] * 4, "chord.cluster(4)", "chord.cluster(4)", "crdt.cluster(3)",
           *["raft.cluster(3), predict=asked, start=300"] * 3]
PUZZLE = "chart = HistoryChart([Operation('c1', 'write', 'x', '1', None, 0, 5)], puzzle=True)\nchart"
FAILS = """import dslab
from dslab.protocols import echo
def back(command): return "no"
dslab.verify("echo", back, echo.echoing, like=echo.cluster, cases=echo.CALLS)"""
RUN = """async (i) => {
  const app = window.jupyterapp, notebook = app.shell.currentWidget.content;
  notebook.activeCellIndex = i;
  await app.commands.execute('notebook:run-cell');
  const { outputs } = notebook.model.sharedModel.cells[i].toJSON();
  return outputs.map((output) => output.text ?? output.evalue ?? '').join('');
}"""
RESTART = """async () => {
  const { kernel } = window.jupyterapp.shell.currentWidget.sessionContext.session, order = [];
  const look = () => order.push(document.querySelector('.dslab-lab').textContent.includes('The kernel was restarted'));
  const ready = new Promise((done) => kernel.statusChanged.connect((_, status) => status === 'idle' && done(look())));
  await kernel.restart();
  await ready;
  return order[0];
}"""
SAVE_WHILE_BUSY = """async (code) => {
  const { context, sessionContext } = window.jupyterapp.shell.currentWidget;
  const request = sessionContext.session.kernel.requestExecute({ code });
  await new Promise((started) => { request.onIOPub = ({ header }) => header.msg_type === 'stream' && started(); });
  await context.save();
}"""


def crash(lab: Locator, node: str) -> None:
    lab.locator(f".dslab-node[data-node={node}]:visible").first.press("k")


def expect_crashed(lab: Locator, node: str) -> None:
    expect(lab.locator(f".dslab-node[data-node={node}][data-kind=server]")).to_have_attribute("data-status", "crashed")


@pytest.mark.own_page
def test_every_lab_answers_however_slow_the_page_is(page: Page, write_notebook, run_notebook):
    """Ten labs and a chart are run on a page that is too slow for anywidget; then each is asked for something."""
    write_notebook("slow.ipynb", IMPORTS, *(f"lab = Lab({system})\nlab.seek(300)\nlab" for system in SYSTEMS),
                   PUZZLE, "chart.place('A', 2)")
    page.add_init_script(NO_PATIENCE)
    cells = page.locator(".jp-Notebook .jp-CodeCell")
    speed = page.context.new_cdp_session(page)

    def slow_down() -> None:
        expect(cells).to_have_count(len(SYSTEMS) + 3, timeout=PATIENCE)
        speed.send("Emulation.setCPUThrottlingRate", {"rate": SLOWER})

    assert all(errors == 0 for _, _, errors in run_notebook("slow.ipynb", slow_down))
    expect(page.locator(".dslab-lab")).to_have_count(len(SYSTEMS) + 1, timeout=PATIENCE)
    speed.send("Emulation.setCPUThrottlingRate", {"rate": 1})
    for i in range(len(SYSTEMS)):
        lab = cells.nth(i + 1).locator(".dslab-lab")
        expect(lab).to_have_attribute("data-time-us", "300000")
        if "asked" in SYSTEMS[i]:
            answer(lab, "n1")
            see_outcome(lab)
        crash(lab, "n2")
        expect(lab).not_to_have_attribute("data-pending", "crash")
        expect(lab.locator("p.ds-notice").first).to_be_hidden()
    expect(page.locator(".dslab-history .ds-hist-point")).to_have_count(1)


def test_a_kernel_that_is_held_back_then_saving_then_failed_checks(page: Page, write_notebook, run_notebook):
    """Play waits for the rest of the run. Ctrl+S saves. Neither kernel nor page keeps the labs of earlier checks."""
    write_notebook("held.ipynb", f"{IMPORTS}\nimport gc, os\nprint(os.getpid())", f"Lab({SYSTEMS[-1]}, speed=1)",
                   "gc.collect(); print(sum(Lab in type(it).__mro__ for it in gc.get_objects()))", FAILS)
    run_notebook("held.ipynb")
    kernel, lab = int(page.evaluate(RUN, 0)), page.locator(".dslab-lab").first
    expect(lab).to_be_visible()
    os.kill(kernel, signal.SIGSTOP)
    try:
        answer(lab, "n1")
        for control in ("step", "end", "play"):
            use_control(lab, control)
            expect(lab.locator("p.ds-notice").first).to_contain_text("waiting for the kernel")
            expect(lab).to_have_attribute("data-time-us", "300000")
    finally:
        os.kill(kernel, signal.SIGCONT)
    expect(lab).to_have_attribute("data-time-us", "900000")
    expect(lab.locator("p.ds-notice").first).to_be_hidden()

    with page.expect_request(lambda request: request.method == "PUT" and "contents/held.ipynb" in request.url):
        lab.locator("[data-control=play]").press("Control+s")

    for _ in range(5):
        page.evaluate(RUN, 3)
        page.locator(".dslab-lab").nth(1).wait_for(state="attached")
        page.evaluate("() => (window.labs ??= []).push(new WeakRef(document.querySelectorAll('.dslab-lab')[1]))")
    assert page.evaluate(RUN, 2) == "2\n"
    page.request_gc()
    assert page.evaluate("() => labs.filter((lab) => lab.deref()).length") <= 2


def test_a_restarted_kernel_and_cells_that_run_again(page: Page, write_notebook, run_notebook):
    """A cell that runs again closes its last lab, but not one that another cell shows; a restart is said at once."""
    write_notebook("again.ipynb", IMPORTS, "lab = Lab(raft.cluster(3))\nlab", "lab",
                   "from ipywidgets.widgets.widget import _instances\nprint(len(_instances))")
    run_notebook("again.ipynb")
    labs = page.locator(".dslab-lab")
    expect(labs).to_have_count(2)
    page.evaluate(RUN, 1)
    counted = page.evaluate(RUN, 3)
    for _ in range(3):
        page.evaluate(RUN, 1)
    assert page.evaluate(RUN, 3) == counted
    for i, node in enumerate(("n1", "n2")):
        crash(labs.nth(i), node)
        expect_crashed(labs.nth(i), node)

    assert page.evaluate(RESTART), "the lab says so before the new kernel is ready"
    expect(labs.first).to_contain_text("The kernel was restarted: run this cell again.")
    page.evaluate(RUN, 0)
    labs.first.get_by_role("button", name="Run", exact=True).click()
    expect(labs.first).not_to_have_class(re.compile("is-over"))
    crash(labs.first, "n3")
    expect_crashed(labs.first, "n3")


@pytest.mark.own_page
def test_the_common_program_reaches_a_lab_with_a_busy_kernel_and_after_a_reload(page: Page, write_notebook,
                                                                                run_notebook):
    """Only a page that cannot find it gets a copy."""
    write_notebook("common.ipynb", IMPORTS, "if 'lab' in dir(): display(lab); input()", "lab = Lab(chord.cluster(4))",
                   "print(lab._common_missed)", "")
    run_notebook("common.ipynb")
    nodes = page.locator(".dslab-lab .dslab-node").first
    page.evaluate(f"() => {{ window.running = ({RUN})(1); }}")
    expect(nodes).to_be_attached()
    page.locator(".jp-Stdin-input").press("Enter")
    page.evaluate("() => window.running.then(() => window.jupyterapp.shell.currentWidget.context.save())")
    page.reload()
    expect(nodes).to_be_attached(timeout=PATIENCE)
    assert page.evaluate(RUN, 3) == "False\n"

    page.evaluate("""() => {
      for (const name in dslabPrograms) delete dslabPrograms[name];
      const { cells } = window.jupyterapp.shell.currentWidget.content.model.sharedModel;
      cells[4].setSource("lab._common[1].close(); lab");
    }""")
    page.evaluate(RUN, 4)
    expect(page.locator(".dslab-lab")).to_have_count(2)
    assert page.evaluate(RUN, 3) == "True\n"


@pytest.mark.own_page
def test_after_a_restart_run_says_what_is_lost_and_asks_nothing(page: Page, write_notebook, run_notebook):
    """It runs its own cell, although another one is being edited. A text cell makes JupyterLab doubt command links."""
    write_notebook("afresh.ipynb", IMPORTS, "Lab(raft.cluster(3))", "# another cell", new_markdown_cell("Text"))
    run_notebook("afresh.ipynb")
    lab = page.locator(".dslab-lab")
    crash(lab, "n1")
    expect_crashed(lab, "n1")
    page.evaluate(RESTART)
    expect(lab).to_contain_text("The lab will start afresh, without your actions and ticks.")
    page.get_by_text("# another cell").click()
    lab.get_by_role("button", name="Run", exact=True).click()
    expect(page.locator(".dslab-lab:not(.is-over)")).to_be_visible()
    expect(page.locator(".jp-Dialog")).to_have_count(0)
    crash(lab, "n2")
    expect_crashed(lab, "n2")


@pytest.mark.own_page
def test_after_a_reload_a_lab_says_that_it_waits_for_as_long_as_a_cell_runs(page: Page, write_notebook, run_notebook,
                                                                            tmp_path):
    """It does not offer to run its cell, which would lose what the student did in it."""
    go_on = tmp_path / "go-on"
    write_notebook("busy.ipynb", IMPORTS, "Lab(raft.cluster(3))")
    page.clock.install()
    run_notebook("busy.ipynb")
    lab, saved = page.locator(".dslab-lab"), page.locator(".dslab-saved")
    crash(lab, "n1")
    expect_crashed(lab, "n1")
    # The kernel, not the test, sleeps here: it must stay busy until the test creates the file.
    long_cell = f"import os, time\nprint()\nwhile not os.path.exists({str(go_on)!r}): time.sleep(0.1)"
    page.evaluate(SAVE_WHILE_BUSY, long_cell)
    try:
        page.reload()
        waiting = saved.get_by_text("Waiting for the kernel")
        expect(waiting).to_be_visible(timeout=PATIENCE)
        page.clock.fast_forward(10_000)
        expect(waiting).to_be_visible()
        expect(saved.get_by_role("button")).to_have_count(0)
    finally:
        go_on.touch()
    expect(lab).to_be_visible()
    use_control(lab, "end")
    expect_crashed(lab, "n1")
