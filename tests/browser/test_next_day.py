"""A notebook that JupyterLab saved, opened when no kernel has its widgets: pictures, and one click that plays each."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_notebook, new_output
from playwright.sync_api import Page, expect

from .accessibility import axe_violations

ROOT = Path(__file__).parents[2]
START = "import sys; from dslab.commands.lab import lab; sys.exit(lab(0, browser=False))"
OWN = (
    "from dslab import Lab, simulate\nfrom dslab.protocols import raft",
    "three = raft.cluster(3)",
    "Lab(three)",
    "from dslab.widgets.history import HistoryChart\nHistoryChart(simulate(three, seed=1, until=2000))",
    "import ipywidgets\nipywidgets.IntSlider()",
)
RUN_ABOVE = """async () => {
  const app = window.jupyterapp; await app.started;
  const panel = app.shell.currentWidget;
  await panel.context.ready; await panel.sessionContext.ready; await panel.sessionContext.session.kernel.info;
  panel.content.activeCellIndex = panel.content.widgets.length - 1;
  await app.commands.execute('notebook:run-all-above');
}"""
LATE_KERNEL = """if (location.search.includes('&late')) {
  const ask = window.fetch, allowed = new Promise((done) => { window.startKernel = done; });
  const held = (request) => request.method === 'POST' && request.url.includes('/api/sessions');
  window.fetch = (request, ...rest) => held(request) ? allowed.then(() => ask(request)) : ask(request, ...rest);
}"""
TRUSTED = "() => [...window.jupyterapp.shell.currentWidget.content.model.cells].map(cell => cell.trusted)"


@pytest.fixture
def course(tmp_path) -> Path:
    """A fresh clone, and a user who has never started JupyterLab."""
    temporary = shutil.ignore_patterns("*.pyc.*", ".ipynb_checkpoints")  # finished bytecode saves seconds
    for name in ("dslab", "notebooks"):
        shutil.copytree(ROOT / name, tmp_path / name, ignore=temporary)
    config = tmp_path / "home" / ".jupyter"
    config.mkdir(parents=True)
    (config / "jupyter_lab_config.py").write_text("c.LabApp.expose_app_in_browser = True\n")
    return tmp_path


@contextlib.contextmanager
def day(course: Path) -> Iterator[str]:
    """JupyterLab as `dslab lab` starts it; yields its address with {} for a notebook's name."""
    variables = {name: value for name, value in os.environ.items() if not name.startswith(("JUPYTER", "XDG"))}
    env = {**variables, "HOME": str(course / "home"), "PYTHONPATH": str(course)}
    with (course / "said").open("w") as said:
        program = [sys.executable, "-c", START]
        server = subprocess.Popen(program, cwd=course, env=env, stdout=subprocess.PIPE, stderr=said)
    try:
        line = server.stdout.readline().decode()
        assert "http" in line, (course / "said").read_text()
        yield re.search(r"http\S+", line)[0].replace("00-start-here", "{}")
    finally:
        server.send_signal(signal.SIGINT)
        try:
            server.wait(60)
        finally:
            server.kill()
            server.wait()
            server.stdout.close()


def open_notebook(page: Page, address: str) -> None:
    page.goto("about:blank")
    page.goto(f"{address}&reset")  # no tab of the last time
    page.wait_for_function("() => window.jupyterapp?.shell.currentWidget?.content?.widgets?.length")


def save(page: Page) -> None:
    page.evaluate("() => window.jupyterapp.commands.execute('docmanager:save')")


def play_each(page: Page, pictures: int) -> None:
    """Clicks each *Run*, the last one first: it finds the least in the kernel."""
    frames = page.locator(".dslab-saved")
    expect(frames).to_have_count(pictures)
    expect(page.get_by_text("widget", exact=False).and_(page.locator(".jp-OutputArea *"))).to_have_count(0)
    for left in reversed(range(pictures)):
        frames.get_by_role("button").last.click()
        expect(frames).to_have_count(left)
    expect(page.locator("[data-mime-type$=error], [data-mime-type$=stderr]")).to_have_count(0)


def play_before_the_kernel_is_there(page: Page, address: str) -> None:
    """Opens a notebook and clicks the first *Run*; only then the request for a kernel reaches the server."""
    page.add_init_script(LATE_KERNEL)
    open_notebook(page, f"{address}&late")
    assert all(page.evaluate(TRUSTED))  # so a fresh clone shows its pictures
    page.locator(".dslab-saved").get_by_role("button").first.click()
    page.evaluate("() => window.startKernel()")


@pytest.mark.timeout(600)  # two servers and six pages, on a busy machine
def test_labs_survive_the_night(page: Page, course: Path):
    """The course's first notebook, and one of a student's own with a lab, a chart and somebody else's widget."""
    first = course / "notebooks" / "00-start-here.ipynb"
    labs = first.read_text("utf-8").count('"plays": true')
    assert labs
    strange = new_code_cell("1", outputs=[new_output("display_data", {"text/html": "<b>not run here</b>"})])
    own = course / "notebooks" / "own.ipynb"
    kernel = {"kernelspec": {"name": "python3", "display_name": "Python 3", "language": "python"}}
    nbformat.write(new_notebook(cells=[*map(new_code_cell, OWN), strange], metadata=kernel), own)
    living = page.locator(".dslab-lab")
    with day(course) as address:
        play_before_the_kernel_is_there(page, address.format("00-start-here"))
        expect(living).to_have_count(1)
        save(page)
        open_notebook(page, address.format("own"))
        page.evaluate(RUN_ABOVE)
        expect(living).to_have_count(2)
        save(page)
        open_notebook(page, address.format("own"))
        expect(living).to_have_count(2)  # the kernel has them, though the notebook is not trusted
        assert page.evaluate(TRUSTED) == [False] * 6
        page.evaluate(RUN_ABOVE)
        page.evaluate("() => window.jupyterapp.commands.execute('notebook:run-cell')")
        expect(living).to_have_count(2)
        save(page)
    saved = nbformat.read(own, as_version=4)
    with day(course) as address:
        open_notebook(page, address.format("own"))
        pictures = page.locator(".dslab-saved img")
        expect(pictures).to_have_count(2)
        assert pictures.evaluate_all("all => all.every(one => one.complete && one.naturalWidth > 100)")
        assert nbformat.read(own, as_version=4) == saved
        play_each(page, 3)
        expect(living).to_have_count(2)
        assert "widget-view" in first.read_text("utf-8")
        open_notebook(page, address.format("00-start-here"))
        play_each(page, labs)


ANSWER = """async ([exercise, code]) => {
  const app = window.jupyterapp, { content, sessionContext } = app.shell.currentWidget;
  await sessionContext.ready; await sessionContext.session.kernel.info;
  for (const id of [`${exercise}-exercise`, `${exercise}-check`]) {
    content.activeCellIndex = content.widgets.findIndex(cell => cell.model.id === id);
    if (id.endsWith('-exercise')) content.activeCell.model.sharedModel.setSource(code);
    await app.commands.execute('notebook:run-cell');
  }
}"""
IS_AFTER_THE_CHECK = """() => {
  const { widgets, outerNode } = window.jupyterapp.shell.currentWidget.content;
  const at = widgets.findIndex(cell => cell.model.id === 'ring-pass-check'), page = outerNode.getBoundingClientRect();
  const { top, height } = widgets[at + 1].node.getBoundingClientRect();
  return at > 0 && height > 0 && page.top - 2 <= top && top < page.bottom;
}"""
SHOW = """async (at) => {
  const { content, revealed } = window.jupyterapp.shell.currentWidget;
  await revealed;
  await content.scrollToItem(content.widgets.indexOf(content.widgets.at(at)), 'start');
}"""


def test_ticks_survive_the_night_although_no_card_is_run(page: Page, course: Path, axe: Path):
    card, right = (page.locator(f'.dslab-card[aria-label="{name}"]:visible')
                   for name in ("Your progress", "Result of the check"))
    with day(course) as address:
        open_notebook(page, address.format("02-consensus"))
        expect(card).to_contain_text("First: pass on a number (8 minutes)")
        page.evaluate(ANSWER, ["ring-pass", "def pass_on(own, received, marked):\n"
                                            "    return received if received > own else None if marked else own"])
        expect(right).to_contain_text("Only the highest number travels all the way")
        right.get_by_role("link", name="Go on").press("Enter")
        page.wait_for_function(IS_AFTER_THE_CHECK)
        expect(page.locator(".jp-Cell:focus")).to_be_in_viewport()
        page.evaluate(SHOW, 1)
        expect(card).to_contain_text("1 of 10 exercises correct")
        page.add_script_tag(path=axe)
        assert axe_violations(page, ".dslab-card") == []
        card.get_by_text("Exercises by part").click()
        card.get_by_role("link", name="choose the size of a quorum").click()
        expect(page.get_by_role("heading", name="choose the size of a quorum")).to_be_in_viewport()
    with day(course) as address:
        open_notebook(page, address.format("00-start-here"))
        page.evaluate(SHOW, -1)
        expect(card).to_contain_text("Next: never two leaders (5 minutes), in the notebook “Consensus”")
        expect(card).not_to_contain_text("passed earlier")  # the check has saved the answer
        card.get_by_role("link", name="Go on").click()
        page.wait_for_function(IS_AFTER_THE_CHECK)
