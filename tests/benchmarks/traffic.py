"""What a click, a launch and a reload cost with a distant server, in this checkout and in another commit.

    python -m tests.benchmarks.traffic [--against COMMIT] [--only clicks|sitting]      with chromium on PATH

clicks: the same five what-ifs in Raft's lab, as its first and as its 50th, in turns. Each is foreseen, done and
signed, as a page has it. The figures are the ratios of the medians, without compression.

sitting: a plain JupyterLab gets the settings in that version's binder/, and a proxy counts the bytes to the browser.
A fresh profile opens notebook 00, which is the launch. It then runs all of 02, saves and reloads. The reload has
5 Mbit/s and a round trip of 150 ms, because ipywidgets asks again for a state that takes over four seconds.
"""

import argparse
import asyncio
import contextlib
import io
import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
import zipfile
from pathlib import Path

from playwright.sync_api import sync_playwright

from tests.benchmarks.opening import FLAGS, OPEN
from tests.browser.slow_proxy import SlowProxy

ROOT = Path(__file__).parents[2]
BYTES_PER_SECOND, DELAY = 625_000, 0.075
QUIET_MS, QUIET_BYTES = 6000, 10_000  # JupyterLab's polling never ends
IDLE = """() => window.jupyterapp?.shell.currentWidget?.context?.isReady
  && jupyterapp.shell.currentWidget.sessionContext.session?.kernel?.status === "idle" """
ASK_KERNEL = """async (code) => {
  const { kernel } = jupyterapp.shell.currentWidget.sessionContext.session;
  const reply = await kernel.requestExecute({ code, silent: true, user_expressions: { size: "state_size" } }).done;
  return Number(reply.content.user_expressions.size.data["text/plain"]);
}"""
STATE_SIZE = """import json
from ipywidgets.widgets.widget import _instances, _remove_buffers
state, _, buffers = _remove_buffers({name: widget.get_state() for name, widget in _instances.items()})
state_size = len(json.dumps(state)) + sum(map(len, buffers))"""


class NarrowProxy(SlowProxy):
    """While it has a delay, all its connections also share BYTES_PER_SECOND."""

    _free_at = 0.0

    async def _take(self, reader, queue):
        with contextlib.suppress(OSError):
            while data := await reader.read(1 << 15):
                if self.delay:
                    self._free_at = max(self._free_at, self._loop.time()) + len(data) / BYTES_PER_SECOND
                    await asyncio.sleep(self._free_at - self._loop.time())
                queue.put_nowait((self._loop.time() + self.delay, data))
        queue.put_nowait((0, b""))


def what_if(lab, number):
    """Crash a server in the past of the main branch. Return the bytes that Python sends, and its CPU seconds."""
    sent = []
    lab._send = lambda message, buffers=None: sent.append(len(json.dumps(message)) + sum(map(len, buffers or ())))
    click = {"branch": "A", "at_us": 400_000 + number * 9000, "seen_us": 2_000_000, "verb": "crash"}
    began = time.process_time()
    for do in ("foresee", "act", "sign"):
        lab._receive(lab, {"id": number, "do": do, "args": {"node": f"n{number % 5 + 1}"}, **click}, [])
    return sum(sent), time.process_time() - began


def clicks():
    """Measure the what-ifs with the dslab that this process imports."""
    from unittest.mock import patch

    from dslab import Lab, raft
    from dslab.widgets import runs

    unmeasured = patch.object(runs, "KEPT_RUNS", 99)  # or an older version would take minutes to get there
    grown, first, fiftieth = Lab(raft.cluster(5), seed=7), [], []
    with unmeasured:
        for number in range(49):
            what_if(grown, number)
    for number in range(49, 54):
        first.append(what_if(Lab(raft.cluster(5), seed=7), number))
        fiftieth.append(what_if(grown, number))
        assert len(grown.branches) == 51
        with unmeasured:
            grown.undo()
    (early_bytes, early_cpu), (late_bytes, late_cpu) = (map(statistics.median, zip(*it)) for it in (first, fiftieth))
    return {
        "bytes of the 50th what-if / the first": f"{late_bytes / early_bytes:.2f} ({late_bytes // 1000} kB)",
        "CPU time of the same": f"{late_cpu / early_cpu:.2f} ({late_cpu:.3f} s)",
    }


def clicks_in(tree):
    """Measure the what-ifs in a new process, which imports dslab from this folder."""
    script = f"import sys; sys.path[:0] = {[str(tree), str(ROOT)]!r}; import json; from {__spec__.name} import clicks"
    printed = subprocess.check_output([sys.executable, "-c", f"{script}; print(json.dumps(clicks()))"], cwd=tree)
    return json.loads(printed.splitlines()[-1])


@contextlib.contextmanager
def binder_server(tree):
    """Serve a copy of a version's notebooks as its Binder image would. Give the server's address and token."""
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as name:
        home = Path(name)
        shutil.copytree(tree / "notebooks", home / "notebooks", ignore=shutil.ignore_patterns("source", "*dslab-*"))
        (home / "CONFIG").mkdir()
        for settings in tree.glob("binder/jupyter_server_config.*"):
            shutil.copy(settings, home / "CONFIG")
        env = os.environ | {f"JUPYTER_{kind}_DIR": str(home / kind) for kind in ("CONFIG", "DATA", "RUNTIME")}
        env |= {"HOME": name, "PYTHONPATH": str(tree), "JUPYTER_PATH": str(tree / "dslab/widgets")}
        options = "--no-browser --allow-root --ip=127.0.0.1 --port=0 --LabApp.expose_app_in_browser=True"
        offline = "--LabApp.news_url=None --LabApp.check_for_updates_class=jupyterlab.NeverCheckForUpdate"
        call = [sys.executable, "-m", "jupyterlab", *options.split(), *offline.split()]
        server = subprocess.Popen(
            [*call, "--LabApp.extension_manager=readonly"], env=env, cwd=home, stderr=subprocess.DEVNULL
        )
        try:
            while not list(home.glob("RUNTIME/jpserver-*-open.html")):
                if server.poll() is not None:
                    sys.exit("JupyterLab did not start; run `python -m dslab doctor`.")
                time.sleep(0.1)  # between two looks at the folder
            address = json.loads(next(home.glob("RUNTIME/jpserver-*.json")).read_text())
            yield address["url"], address["token"]
        finally:
            server.terminate()
            server.wait()


def bytes_when_quiet(page, proxy):
    """Wait until the kernel is idle and next to nothing travels. Return how many bytes the browser has received."""
    while True:
        page.wait_for_function(IDLE, polling=500)
        before = proxy.bytes["down"]
        page.wait_for_timeout(QUIET_MS)
        if proxy.bytes["down"] - before < QUIET_BYTES:
            return proxy.bytes["down"]


def sitting_in(tree):
    """Measure a launch, Run All and a reload with the version in this folder."""
    chromium = shutil.which("chromium") or shutil.which("chromium-browser") or sys.exit("No chromium is on PATH.")
    with binder_server(tree) as (url, token), NarrowProxy(url) as proxy, sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium, args=FLAGS)
        page = browser.new_page(viewport={"width": 1366, "height": 650})
        page.set_default_timeout(400_000)
        page.goto(f"{proxy.url}lab/tree/notebooks/00-start-here.ipynb?token={token}")
        launch = bytes_when_quiet(page, proxy)

        page.evaluate(OPEN, "notebooks/02-consensus.ipynb")
        page.wait_for_function(f"({IDLE})() && jupyterapp.shell.currentWidget.context.path.includes('02-')")
        page.evaluate("() => jupyterapp.commands.execute('notebook:run-all-cells')")
        state = page.evaluate(ASK_KERNEL, STATE_SIZE)
        page.evaluate("() => jupyterapp.shell.currentWidget.context.save()")
        before = bytes_when_quiet(page, proxy)

        proxy.delay = DELAY
        page.reload()
        reload = bytes_when_quiet(page, proxy) - before
        assert page.evaluate(ASK_KERNEL, ""), "the reloaded page shows 02, with its kernel"
        browser.close()
    sizes = {"widget state after Run All of 02": state, "a launch": launch, "a reload after Run All": reload}
    return {name: f"{size / 1e6:.2f} MB" for name, size in sizes.items()}


def main():
    works = {"clicks": clicks_in, "sitting": sitting_in}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--against", default="9973267", metavar="COMMIT", help='"" for none (default: %(default)s)')
    parser.add_argument("--only", choices=works)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        trees = {"this checkout": ROOT}
        if options.against:
            call = ["git", "archive", "--format=zip", options.against, "binder", "dslab", "notebooks"]
            zipfile.ZipFile(io.BytesIO(subprocess.check_output(call, cwd=ROOT))).extractall(folder)
            trees[options.against] = Path(folder)
        for work in [works[options.only]] if options.only else works.values():
            for name, tree in trees.items():
                for row, figure in work(tree).items():
                    print(f"{row}, {name}: {figure}", flush=True)


if __name__ == "__main__":
    main()
