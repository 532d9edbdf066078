"""A real JupyterLab in a real browser: one server for all tests, private folders, free ports."""

from __future__ import annotations

import contextlib
import filecmp
import json
import os
import shutil
import socket
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path

import nbformat
import pytest
from playwright.sync_api import Browser, Page, expect, sync_playwright

from dslab.commands.test import install_packages
from dslab.services.java import jars

from .deprecations import Deprecations

ROOT = Path(__file__).parents[2]
BROWSERS = ("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")  # the first needs least time
CHROMIUM = next((path for name in BROWSERS if (path := shutil.which(name))), None)
FLAGS = ["--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
         "--disable-component-update", "--disable-sync"]
FEWER_FRAMES = Path(__file__).with_name("fewer_frames.js")
RUN_ALL = """async () => {
  const app = window.jupyterapp; await app.started;
  let panel;
  for (;;) {
    panel = app.shell.currentWidget;
    if (panel?.sessionContext) break;
    await new Promise(resolve => setTimeout(resolve, 50));
  }
  await panel.context.ready; await panel.sessionContext.ready;
  await panel.sessionContext.session.kernel.info;
  await app.commands.execute('dslab:show-all', { all: true });
  await app.commands.execute('notebook:run-all-cells');
  return panel.content.model.sharedModel.cells.filter(cell => cell.cell_type === 'code').map(cell => cell.toJSON())
    .map(cell => [cell.id, cell.execution_count, cell.outputs.filter(o => o.output_type === 'error').length]);
}"""
IS_EMPTY = "() => [...window.jupyterapp.shell.widgets('main')].every(one => !one.sessionContext)"
OPEN = "async (path) => { await window.jupyterapp.commands.execute('docmanager:open', { path }); }"
CLOSE_ALL = """async () => {
  for (const panel of [...window.jupyterapp.shell.widgets('main')].filter(one => one.sessionContext)) {
    await panel.sessionContext.shutdown();
    panel.dispose();
  }
  await window.jupyterapp.commands.execute('apputils:dismiss-notification');
}"""
# A file that was opened becomes the current one only when it has the focus.
IS_CURRENT = "(path) => window.jupyterapp?.shell.currentWidget?.context?.path === path"
# Since version 4.7, JupyterLab hides a tab with a style instead of a class.
IN_FRONT = ':not(.lm-mod-hidden, [style*="content-visibility: hidden"])'
SCREEN = {"width": 1500, "height": 1000}


def free_port() -> int:
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return s.getsockname()[1]


@pytest.fixture(scope="session")
def lab_home(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("jupyter")


@pytest.fixture(autouse=True)
def fresh_notebooks(request: pytest.FixtureRequest) -> None:
    """Puts back the shared server's notebooks that an earlier test has saved, as each check does."""
    if "lab_url" not in request.fixturenames:
        return
    files = request.getfixturevalue("lab_home") / "notebooks"
    for copy in files.rglob("*.ipynb"):
        original = ROOT / "notebooks" / copy.relative_to(files)
        if original.is_file() and not filecmp.cmp(original, copy):
            shutil.copy2(original, copy)


@pytest.fixture(scope="session")
def lab_url(lab_home: Path) -> Iterator[str]:
    """Address of a JupyterLab whose files are a copy of the notebooks."""
    home, files = lab_home, lab_home / "notebooks"
    shutil.copytree(ROOT / "notebooks", files, ignore=shutil.ignore_patterns("source", ".ipynb_checkpoints"))
    port = free_port()
    private = {f"JUPYTER_{name}_DIR": str(home / name.lower()) for name in ("CONFIG", "DATA", "RUNTIME")}
    env = {**os.environ, **private, "PYTHONPATH": str(ROOT), "IPYTHONDIR": str(home / "ipython"), "HOME": str(home),
           "DSLAB_JARS": str(jars.folder())}
    (home / "config/labconfig").mkdir(parents=True)
    page_config = {"disabledExtensions": {"@jupyterlab/apputils-extension:announcements": True}, "buildCheck": False}
    (home / "config/labconfig/page_config.json").write_text(json.dumps(page_config))
    log = (home / "server.log").open("w")
    server = subprocess.Popen(
        [sys.executable, "-m", "jupyterlab", "--no-browser", "--allow-root", "--ip=127.0.0.1", f"--port={port}",
         "--ServerApp.port_retries=0", "--IdentityProvider.token=", "--LabApp.expose_app_in_browser=True",
         f"--ServerApp.root_dir={files}", "--LabApp.check_for_updates_class=jupyterlab.NeverCheckForUpdate",
         "--LanguageServerManager.autodetect=False",
         f"--LabApp.extra_labextensions_path={ROOT / 'dslab' / 'widgets' / 'labextensions'}"],
        env=env, stdout=log, stderr=subprocess.STDOUT, start_new_session=True)
    url = f"http://127.0.0.1:{port}"
    try:
        while True:
            assert server.poll() is None, (home / "server.log").read_text()[-2000:]
            with contextlib.suppress(OSError), urllib.request.urlopen(f"{url}/api/status", timeout=5) as answer:
                json.load(answer)
                break
            time.sleep(0.1)
        yield url
    finally:
        server.terminate()
        try:
            server.wait(20)
        except subprocess.TimeoutExpired:
            server.kill()
            server.wait()
        log.close()


@pytest.fixture(scope="package")
def deprecations() -> Deprecations:
    return Deprecations()


@pytest.fixture(autouse=True)
def nothing_deprecated(deprecations: Deprecations) -> Iterator[None]:
    yield
    deprecations.assert_none()


@pytest.fixture(scope="package")
def browser(deprecations: Deprecations) -> Iterator[Browser]:
    """Chromium, for this folder only: while Playwright runs, its event loop makes every `asyncio.run` fail."""
    expect.set_options(timeout=30_000)           # on a busy machine; whatever it waits for ends the wait
    with sync_playwright() as playwright:
        chromium = playwright.chromium.launch(executable_path=CHROMIUM, args=FLAGS)
        chromium.on("context", deprecations.watch)
        yield chromium
        chromium.close()


@pytest.fixture(scope="package")
def loaded(browser: Browser) -> list[Page]:
    """The page in which JupyterLab is loaded, between two tests. Loading it takes longer than most of them."""
    return []


@pytest.fixture
def page(request: pytest.FixtureRequest, browser: Browser, loaded: list[Page]) -> Iterator[Page]:
    """A new page. But tests of notebooks pass theirs on, unless they fail, or are marked `own_page`."""
    shares = "run_notebook" in request.fixturenames and not request.node.get_closest_marker("own_page")
    failed = request.session.testsfailed
    if shares and loaded:
        page = loaded.pop()
    else:
        context = browser.new_context(viewport=SCREEN)
        context.grant_permissions(["clipboard-read", "clipboard-write"])
        context.add_init_script(path=FEWER_FRAMES)
        page = context.new_page()
        page.set_default_timeout(30_000)
    yield page
    if shares and request.session.testsfailed == failed and page.evaluate("() => Boolean(window.jupyterapp)"):
        page.evaluate(CLOSE_ALL)
        page.set_viewport_size(SCREEN)
        page.mouse.move(0, 0)
        loaded.append(page)
    else:
        page.context.close()


@pytest.fixture(scope="session")
def axe() -> Path:
    """The accessibility rules, one script."""
    reason = install_packages()
    if reason:
        (pytest.fail if os.environ.get("DSLAB_TEST_ALL") else pytest.skip)(reason)
    return ROOT / "tests" / "js" / "node_modules" / "axe-core" / "axe.min.js"


@pytest.fixture
def write_notebook(page: Page, lab_url: str) -> Callable[..., None]:
    """A function that writes a notebook of the given cells, each a text of code or a whole cell."""
    def write(name: str, *cells: str | nbformat.NotebookNode) -> None:
        python3 = {"name": "python3", "display_name": "Python 3", "language": "python"}
        made = [nbformat.v4.new_code_cell(cell) if isinstance(cell, str) else cell for cell in cells]
        book = nbformat.v4.new_notebook(cells=made, metadata={"kernelspec": python3})
        page.request.get(f"{lab_url}/lab")
        cookies = {cookie["name"]: cookie["value"] for cookie in page.context.cookies()}
        answer = page.request.put(f"{lab_url}/api/contents/{name}", headers={"X-XSRFToken": cookies.get("_xsrf", "")},
                                  data={"type": "notebook", "content": json.loads(nbformat.writes(book))})
        assert answer.ok, answer.text()
    return write


@pytest.fixture
def run_notebook(page: Page, lab_url: str) -> Callable[..., list[list]]:
    """Opens a notebook, as the only one, shows all its parts and runs all its cells.

    Returns:
        A function of the notebook's name, and of what is to be called before the cells run, that gives [cell id,
        execution count, number of errors] for each code cell.
    """
    def run(name: str, before: Callable[[], object] | None = None) -> list[list]:
        if page.url.startswith(lab_url) and page.evaluate(IS_EMPTY):
            page.evaluate(OPEN, name)
        else:
            page.goto(f"{lab_url}/lab/workspaces/{Path(name).stem}-{free_port()}/tree/{name}?reset")
            page.wait_for_function("() => window.jupyterapp")
        if before:
            before()
        return page.evaluate(RUN_ALL)
    return run
