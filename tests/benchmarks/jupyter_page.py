"""A real JupyterLab for the benchmarks of widget.py: from a click to its picture, and memory over runs of one cell."""

from __future__ import annotations

import contextlib
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import nbformat
from playwright.sync_api import Browser, Page
from turns import unpack

ROOT = Path(__file__).parents[2]
WARM_UP, RUNS = 2, 50
THINK_MS = 400  # between two clicks, as a quick person would
READY = """async () => {
  const { context, sessionContext } = jupyterapp.shell.currentWidget;
  await context.ready; await sessionContext.ready; await sessionContext.session.kernel.info;
}"""
RUN = """async ([i, source]) => {
  const notebook = jupyterapp.shell.currentWidget.content, cell = notebook.model.sharedModel.cells[i];
  if (cell.getSource() !== source) cell.setSource(source);
  notebook.activeCellIndex = i;
  await jupyterapp.commands.execute('notebook:run-cell').catch(() => {});
  return cell.toJSON().outputs.map((output) => output.text ?? output.evalue ?? '').join('');
}"""
# A message that is posted in an animation frame arrives when that frame has been painted.
STOPWATCH = """([node, input]) => {
  window.taken = null;
  addEventListener(input, ({ timeStamp }) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => { window.taken = performance.now() - timeStamp; };
    const watch = new MutationObserver(() => {
      if (!document.querySelector(`.dslab-lab[data-branch=B] ${node}[data-status=crashed]`)) return;
      watch.disconnect();
      requestAnimationFrame(() => port2.postMessage(0));
    });
    watch.observe(document.querySelector('.dslab-lab'), { attributes: true });
  }, { capture: true, once: true });
}"""
IMPORTS = "import dslab, gc, psutil\nfrom dslab import Lab\nfrom dslab.protocols import echo, raft\n"
WIDGETS = {
    "no widget": "from IPython.display import HTML\nHTML('<p class=ds>What JupyterLab itself keeps.</p>')",
    "lab": "Lab(raft.cluster(5), seed=7)",
    "threads": "from dslab.protocols.shared_memory import add, two_threads\nLab(two_threads(add))",
    "history": "from dslab.check.consistency.history import Operation\nfrom dslab.widgets.history import HistoryChart\n"
               "HistoryChart([Operation('c1', 'write', 'x', '1', None, 0, 5)])",
    "stream": "from dslab.lessons.sockets.stream import show_reads\nshow_reads([b'add 1'])",
    "note": "from dslab.widgets.note import show_note\nshow_note('The port is taken.')",
    "failed check": "def back(command): return 'no'\n"
                    "dslab.verify('echo', back, echo.echoing, like=echo.cluster, cases=echo.CALLS)",
}
KERNEL_BYTES = "gc.collect(); print(psutil.Process().memory_info().rss)"

Open = Callable[[Path], Page]


@contextlib.contextmanager
def jupyterlab(browser: Browser) -> Iterator[Open]:
    """Starts a server; gives a function that opens a notebook whose kernel imports dslab from a folder."""
    with tempfile.TemporaryDirectory() as home:
        private = {f"JUPYTER_{name}_DIR": f"{home}/{name}" for name in ("CONFIG", "DATA", "RUNTIME")}
        server = subprocess.Popen(
            [sys.executable, "-m", "jupyterlab", "--no-browser", "--allow-root", "--ip=127.0.0.1", "--port=0",
             "--LabApp.expose_app_in_browser=True", "--LabApp.news_url=None",
             "--LabApp.check_for_updates_class=jupyterlab.NeverCheckForUpdate"],
            env={**os.environ, **private, "HOME": home}, cwd=home, stderr=subprocess.DEVNULL)
        try:
            while not list(Path(home).glob("RUNTIME/jpserver-*-open.html")):
                if server.poll() is not None:
                    sys.exit("JupyterLab did not start; run `python -m dslab doctor`.")
                time.sleep(0.1)  # between two looks at the folder
            address = json.loads(next(Path(home).glob("RUNTIME/jpserver-*.json")).read_text())
            yield lambda tree: _notebook(browser, Path(home), address, tree)
        finally:
            server.terminate()
            server.wait()


def _notebook(browser: Browser, home: Path, address: dict[str, str], tree: Path) -> Page:
    name = f"n{len(list(home.glob('*.ipynb')))}"
    python3 = {"name": "python3", "display_name": "Python 3", "language": "python"}
    cells = [nbformat.v4.new_code_cell() for _ in range(2)]
    nbformat.write(nbformat.v4.new_notebook(cells=cells, metadata={"kernelspec": python3}), home / f"{name}.ipynb")
    page = browser.new_page(viewport={"width": 1500, "height": 1000})
    page.set_default_timeout(120_000)
    page.goto(f"{address['url']}lab/workspaces/{name}/tree/{name}.ipynb?token={address['token']}")
    page.wait_for_function("() => window.jupyterapp?.shell.currentWidget?.sessionContext")
    page.evaluate(READY)
    found = page.evaluate(RUN, [0, f"import sys; sys.path.insert(0, {str(tree)!r})\n{IMPORTS}print(dslab.__file__)"])
    assert found.startswith(str(tree)), found
    return page


def crash(page: Page, by_key: bool = False) -> float:
    """Crashes the leader in the past of a new lab; returns the ms from the input to the painted picture."""
    cell = "lab = Lab(raft.cluster(5), seed=7, start=1000); display(lab)\n"
    leader = page.evaluate(RUN, [1, cell + "print(*(n for n, s in lab.state().items() if s.get('role') == 'leader'))"])
    node = f".dslab-node[data-node={leader.strip()}]"
    for control in ("step", "stepback"):  # so that the crash makes a branch
        page.click(f".dslab-lab[data-branch=A] [data-control={control}]")
    if by_key:
        page.focus(node)
    else:
        page.click(node)
        page.hover(".dslab-lab [data-verb=crash]:visible")
    page.evaluate(STOPWATCH, [node, "keydown" if by_key else "click"])
    page.wait_for_timeout(THINK_MS)
    if by_key:
        page.keyboard.press("k")
    else:
        page.mouse.down()
        page.wait_for_timeout(THINK_MS / 5)
        page.mouse.up()
    page.wait_for_timeout(THINK_MS)
    return page.wait_for_function("() => window.taken", polling=THINK_MS, timeout=10_000).json_value()


def crashes(open_notebook: Open, commit: str, rounds: int, by_key: bool) -> dict[str, Any]:
    """Times the click in this tree and in a commit, in turns."""
    with tempfile.TemporaryDirectory() as old:
        pages = [open_notebook(ROOT), open_notebook(Path(unpack(commit, old)))]
        turns = [[crash(page, by_key) for page in pages] for _ in range(WARM_UP + rounds)]
    now, before = zip(*turns[WARM_UP:], strict=True)
    for page in pages:
        page.close()
    figures = {name: {f.__name__: round(f(times), 1) for f in (statistics.median, min, max)}
               for name, times in (("this tree", now), (commit, before))}
    return {**figures, "ratio": round(statistics.median(now) / statistics.median(before), 2), "rounds": rounds}


def memory(page: Page, cell: str) -> dict[str, list[float]]:
    """What kernel and page hold before and after 50 more runs of a cell."""
    devtools = page.context.new_cdp_session(page)
    held: dict[str, list[float]] = {"kernel_mb": [], "page_mb": [], "elements": []}
    for runs in (5, RUNS):
        for _ in range(runs):
            page.evaluate(RUN, [1, cell])
            page.locator(".jp-OutputArea :is(.ds, .widget-html)").first.wait_for(state="attached")
        held["kernel_mb"].append(round(int(page.evaluate(RUN, [0, KERNEL_BYTES])) / 1e6, 1))
        page.wait_for_timeout(2500)  # anywidget's timer holds each new widget for two seconds
        devtools.send("HeapProfiler.collectGarbage")
        heap = devtools.send("Runtime.getHeapUsage")
        held["page_mb"].append(round((heap["usedSize"] + heap["backingStorageSize"]) / 1e6, 1))
        held["elements"].append(devtools.send("Memory.getDOMCounters")["nodes"])
    return held
