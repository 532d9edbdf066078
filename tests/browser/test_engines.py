"""The core of a lab in Firefox and in WebKit, the engine of Safari: in JupyterLab, with a kernel and the mouse."""

import os
import shutil

import pytest
import requests
from nbformat.v4 import new_code_cell, new_notebook

from .engines import PATIENCE_SECONDS, PROGRAMS, open_window, wait_until
from .test_lane_edits import BANK
from .test_picture import ISLANDS

pytestmark = pytest.mark.timeout(600)

LEADER = ".dslab-node[data-role=leader][data-status=up]"
# The exercise has a name of its own, because other tests count the ticks on this server.
CHECK = """def echo_back(command):
    return {}

dslab.verify("engines", echo_back, dslab.echo.echoing, like=dslab.echo.cluster, cases=dslab.echo.CALLS)"""
IS_READY = """() => {
  const panel = window.jupyterapp?.shell.currentWidget;
  return panel?.context?.isReady && panel.sessionContext.session?.kernel?.connectionStatus === "connected";
}"""
RUN = """(code) => {
  const notebook = jupyterapp.shell.currentWidget.content;
  notebook.activeCell.model.sharedModel.source = code;
  notebook.activeCell.model.outputs.clear();
  jupyterapp.commands.execute("notebook:run-cell");
}"""
# Only errors of widgets count, whose programs are loaded from blobs.
COLLECT_ERRORS = """() => {
  window.errors = [];
  const collect = (error) => error?.stack?.includes("blob:") && errors.push(`${error} ${error.stack}`);
  addEventListener("error", (event) => collect(event.error));
  addEventListener("unhandledrejection", (event) => collect(event.reason));
}"""


@pytest.fixture(params=PROGRAMS)
def engine(request):
    if missing := [program for program in PROGRAMS[request.param] if not shutil.which(program)]:
        leave_out = pytest.fail if os.environ.get("DSLAB_TEST_ALL") else pytest.skip
        leave_out(f"needs {' and '.join(missing)} on PATH; `.ci/run browser` installs what is missing")
    return request.param


@pytest.fixture
def notebook_url(engine, lab_url):
    """The address of an empty notebook. Its kernel is ended without the browser, which may have crashed."""
    path = f"{engine}.ipynb"
    kernel = {"name": "python3", "display_name": "Python 3"}
    book = new_notebook(cells=[new_code_cell()], metadata={"kernelspec": kernel})
    with requests.Session() as client:

        def call(method, resource, **body):
            reply = client.request(method, f"{lab_url}/{resource}", json=body or None, timeout=PATIENCE_SECONDS)
            reply.raise_for_status()
            return reply

        client.headers["X-XSRFToken"] = call("GET", "lab").cookies["_xsrf"]
        call("PUT", f"api/contents/{path}", type="notebook", content=book)
        session = call("POST", "api/sessions", path=path, name=path, type="notebook", kernel=kernel).json()
        yield f"{lab_url}/lab/workspaces/{engine}/tree/{path}"
        call("DELETE", f"api/sessions/{session['id']}")


def run(window, code):
    window.evaluate(RUN, f"import dslab\n{code}")


def crash_the_leader(window):
    leader = window.find(LEADER).get_dom_attribute("data-node")
    window.click(f"{LEADER} .ds-nf")
    window.click("[role=menu] [data-verb=crash]")
    window.find(f".dslab-node[data-node={leader}][data-status=crashed]")
    window.find(f"{LEADER}:not([data-node={leader}])")


def make_islands(window):
    window.click(".dslab-lab button", "Partition")
    for server in "n1", "n2":
        window.click(f".dslab-node[data-node={server}] .ds-nf")
    window.click(".dslab-lab button", "Cut 6 links")
    window.find(".ds-land text", "3 of 5: a majority")
    wait_until(lambda: sorted(window.evaluate(ISLANDS)) == [["n1", "n2"], ["n3", "n4", "n5"]], "two islands")


def drag_a_commit_below_a_timeout(window):
    x, y = window.point(".dslab-message[data-message='5'] .ds-lane-grip", at=(0.5, 0.3))
    window.drag((x, y), (x, y + 20), (x, y + 90))
    window.find(".ds-lane-label", "delayed")
    window.find(".ds-lane-sheet:not(.is-lifted) [data-of=n3]", "aborted")


def look_up_a_key(window):
    window.click(".ds-ring-line", at=(0.0024, 0.549))  # 47 of the 64 positions, clockwise from the top
    window.find(".ds-dht-replies", "look up 47 → n7")


def switch_a_rule_off(window):
    window.find(".dslab-proof .dslab-lab[aria-label^='Without M2']")
    window.click(".dslab-proof [data-label=R2]")
    window.find(".dslab-proof .dslab-lab[aria-label^='Without R2']")
    window.click(".dslab-proof [data-control=menu]")
    window.click("[role=menu] [data-control=end]")
    window.find(".dslab-proof .is-false")


def test_a_student_crashes_cuts_looks_up_switches_and_checks(engine, notebook_url, tmp_path):
    with open_window(engine, tmp_path) as window:
        window.driver.get(notebook_url)
        wait_until(lambda: window.evaluate(IS_READY), "the notebook and its kernel")
        window.evaluate(COLLECT_ERRORS)

        run(window, "dslab.Lab(dslab.raft.cluster(3), guide=dslab.raft.guides.FIRST_MINUTE)")
        crash_the_leader(window)
        run(window, "dslab.Lab(dslab.raft.cluster(5), seed=7, start=400, until=600)")
        make_islands(window)
        run(window, BANK)
        drag_a_commit_below_a_timeout(window)
        run(window, "dslab.Lab(dslab.chord.dht.ring(), seed=1, start=2000, until=2500, tab='Put and get')")
        look_up_a_key(window)
        run(window, "dslab.show_without(dslab.ring.theory.PROOF, 'M2')")
        switch_a_rule_off(window)
        run(window, CHECK.format("'hello'"))
        window.find(".jp-OutputArea", "Not right yet")
        run(window, CHECK.format("command"))
        window.find(".jp-OutputArea", "Right")

        assert window.evaluate("() => errors") == []
