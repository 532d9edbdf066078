"""A student with nothing but a browser, whose network is cut: the first day, the second, and a corrected course."""

import csv
import re
import subprocess
import sys

import nbformat
import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.parts import parts_in
from dslab.authoring.source import read_source
from dslab.publishing.lab.site import FIRST
from tests.browser.assertions import expect
from tests.browser.conftest import IS_CURRENT
from tests.browser.test_first_minute import crash_the_leader, reads
from tests.lite.visit import PLAIN_HOST, opened, run, served, text_of, wait_for_python

pytestmark = [pytest.mark.needs("chromium"), pytest.mark.timeout(900), pytest.mark.notebook("00-start-here")]
ANSWER = "return command  # mine"
CELL = '.jp-Cell:has-text("def echo_back") .cm-content'
IS_WIDE = "() => document.querySelector('.jp-Notebook').clientWidth > 350"
NOTE_REVEAL = """let app;
Object.defineProperty(window, "jupyterapp", { get: () => app, set(started) {
  (app = started).commands.commandExecuted.connect((_, { id, result }) => {
    if (id === "router:tree") result.then(() => { window.routed = true; });
    if (id === "docmanager:show-in-file-browser") window.reveal = result;
  });
} });"""
IS_SAVED = "() => !window.jupyterapp.shell.currentWidget.context.model.dirty"
OPEN = """async (path) => {
  await window.jupyterapp.restored;
  await (await window.jupyterapp.commands.execute("docmanager:open", { path })).context.ready;
}"""
SHOWS = "(text) => window.jupyterapp.shell.currentWidget.context.model.toString().includes(text)"
WRITE = """(text) => {
  const { context } = window.jupyterapp.shell.currentWidget, { sharedModel } = context.model;
  (sharedModel.cells?.[0] ?? sharedModel).setSource(text);
  window.saved = context.save();
}"""
HOLD = """(path) => new Promise((held) => navigator.locks.request(`dslab file ${path}`,
  () => new Promise((release) => { window.release = release; held(); })))"""
TYPE = "(text) => window.jupyterapp.shell.currentWidget.context.model.sharedModel.cells[0].setSource(text)"
UNTIL_A_SAVE_WAITS = """async () => {
  const isOurs = ({ name }) => name.startsWith("dslab file");
  while (!(await navigator.locks.query()).pending.some(isOurs)) await new Promise(requestAnimationFrame);
}"""
CREATE = """(path) => jupyterapp.serviceManager.contents.save(path, { type: "notebook", format: "json",
  content: { ...jupyterapp.shell.currentWidget.context.model.toJSON(), cells: [] } })"""
UNTIL_TABS_ARE_STORED = """async (path) => {
  const { workspaces } = jupyterapp.serviceManager;
  const inFront = async () => (await workspaces.fetch("default")).data["layout-restorer:data"]?.main.current;
  while (await inFront() !== `notebook:${path}`) await new Promise(requestAnimationFrame);
}"""
WITH_PYTHON = """async (awaited) => {
  const contexts = () => [...window.jupyterapp?.shell.widgets("main") ?? []].flatMap(({ context }) => context ?? []);
  const hasPython = ({ sessionContext }) => Boolean(sessionContext.session);
  const isThere = () => contexts().some((context) => context.path === awaited && hasPython(context));
  while (!isThere() || !contexts().every(({ isReady }) => isReady)) await new Promise(requestAnimationFrame);
  return Object.fromEntries(contexts().map((context) => [context.path, hasPython(context)]));
}"""
STORED = """async (path) => {
  await window.saved;
  return JSON.stringify((await window.jupyterapp.serviceManager.contents.get(path, { content: true })).content);
}"""


def answer(page, line):
    """Types over the answer's last line, and presses the button. Returns the card."""
    page.locator(CELL).click()
    for key in ("Control+End", "Shift+Home"):
        page.keyboard.press(key)
    page.keyboard.insert_text(line)
    page.get_by_role("button", name="Check my answer").click()
    return page.get_by_role("group", name="Result of the check")


def first_day(page, server):
    server.held = "pyodide.asm.wasm"
    page.goto(f"{server.url}lab/")
    expect(page.locator(".dslab-site")).to_contain_text("Python is starting")
    expect(page.locator(".dslab-starting .dslab-saved img")).to_be_visible()
    expect(page.locator(".dslab-saved iframe")).to_have_count(0)    # a recording would lack the guide
    server.release.set()

    lab = page.locator(".jp-Cell .dslab-lab")
    reads(lab, "Three servers store the same data. One is leader.", "Click the leader.")
    expect(page.locator(".dslab-site")).to_contain_text("only in this browser")
    crash_the_leader(lab)

    expect(answer(page, "return command +")).to_contain_text("Your answer cell stopped with SyntaxError")
    expect(answer(page, 'return "hello"')).to_contain_text("Not right yet")
    expect(answer(page, ANSWER).locator(".dc-tick")).to_be_visible()
    page.wait_for_function(IS_SAVED)    # without being asked to


def has_the_work(page):
    expect(page.locator(CELL)).to_contain_text(ANSWER)
    page.locator(".jp-Cell").last.scroll_into_view_if_needed()
    expect(page.locator(".jp-Cell").last.locator(".dc-square.dc-done")).to_have_count(1)


def points_for(hand_ins, folder):
    assignment = folder / FIRST
    nbformat.write(instructor_notebook(read_source(NOTEBOOKS / "source" / "00_start_here.py")), assignment)
    subprocess.run([sys.executable, "-m", "dslab", "grade", hand_ins, "--assignment", assignment, "--out",
                    folder / "reports"], check=True)
    with (folder / "reports" / "grades.csv").open(encoding="utf-8-sig") as table:
        return [(float(row["score"]), float(row["max_score"])) for row in csv.DictReader(table)]


def test_work_outlasts_the_browser_and_the_site_and_gets_its_points(playwright, publish, tmp_path):
    site, profile, asked = publish(tmp_path / "course"), tmp_path / "profile", []
    with served(site) as server:
        with opened(playwright, profile) as page:
            page.context.on("request", lambda request: asked.append(request.url))
            first_day(page, server)
        assert {url for url in asked if url.startswith("http") and not url.startswith(server.url)} <= {
            f"http://127.0.0.1:{server.server_port}/api/service-worker-heartbeat"}
        assert not any("numpy" in file for file in server.sent)

        with opened(playwright, profile) as page:
            page.goto(f"{server.url}lab/")
            has_the_work(page)
            with page.expect_download() as download:
                page.get_by_role("button", name="Download this notebook").click()
            download.value.save_as(tmp_path / "hand-ins" / "ada" / download.value.suggested_filename)

        publish(site, [(FIRST, b"# Start here", b"# Begin here")])
        with opened(playwright, profile) as page:
            page.goto(f"{server.url}lab/")
            has_the_work(page)
            page.get_by_role("button", name="Update and keep my answers").click()
            expect(page.get_by_role("dialog")).to_contain_text("your answer to start-echo was kept")
            page.get_by_role("button", name="Ok", exact=True).click()
            expect(page.locator(".jp-Notebook h1")).to_contain_text("Begin here")
            wait_for_python(page)
            has_the_work(page)
            kept = "import glob; print(['# mine' in open(one).read() for one in glob.glob('before-update/*/*')])"
            assert text_of(run(page, "start-ready", kept)) == "[True]"
    nbformat.validate(nbformat.read(tmp_path / "hand-ins" / "ada" / FIRST, 4))
    assert points_for(tmp_path / "hand-ins", tmp_path) == [(1, 1)]


def two_tabs_write(first, second, path):
    for page in (first, second):
        page.evaluate(OPEN, path)
        page.wait_for_function(IS_CURRENT, arg=path)
    second.evaluate(WRITE, "# newer work")
    first.wait_for_function(SHOWS, arg="# newer work")
    first.evaluate(HOLD, path)      # so both write before either saves
    second.evaluate(WRITE, "# by Ada")
    first.evaluate(WRITE, "# by Ben")
    first.evaluate("() => window.release()")
    for page in (first, second):
        page.evaluate("() => window.saved")
    texts = [first.evaluate(STORED, file) for file in (path, path.replace(".", "_kept_1."))]
    assert {("# by Ada" in text, "# by Ben" in text) for text in texts} == {(True, False), (False, True)}
    winner, told = ("# by Ada", first) if "# by Ada" in texts[0] else ("# by Ben", second)
    expect(told.get_by_text(f"was saved as {path.replace('.', '_kept_1.')}")).to_be_visible()
    for page in (first, second):
        assert page.evaluate(SHOWS, winner) and not page.locator(".jp-Dialog").count()


def test_a_phone_has_the_full_width_and_two_tabs_lose_no_work(playwright, publish, tmp_path):
    with served(publish(tmp_path / "course")) as server, opened(playwright, tmp_path / "profile") as first:
        server.held = "pyodide.asm.wasm"    # neither needs Python
        second = first.context.new_page()
        second.set_viewport_size({"width": 390, "height": 760})
        for page in (first, second):
            page.goto(f"{server.url}lab/")
            page.wait_for_selector(".dslab-starting")
        second.wait_for_function(IS_WIDE)
        first.evaluate("() => jupyterapp.serviceManager.contents.save('raft.py', { format: 'text', content: '#' })")
        for path in (FIRST, "raft.py"):
            two_tabs_write(first, second, path)


def test_a_slow_save_does_not_postpone_the_next(playwright, publish, tmp_path):
    """After a save of an hour, JupyterLab's own autosave waits for ten hours."""
    with served(publish(tmp_path / "course")) as server, opened(playwright, tmp_path / "profile") as page:
        server.held = "pyodide.asm.wasm"    # saving needs no Python
        page.clock.install()
        page.goto(f"{server.url}lab/")
        page.wait_for_selector(".dslab-starting")
        page.evaluate(HOLD, FIRST)
        page.evaluate(TYPE, "# saved slowly")
        page.evaluate(UNTIL_A_SAVE_WAITS)
        page.clock.set_system_time(page.evaluate("Date.now() / 1000") + 3600)
        page.evaluate("() => window.release()")
        page.wait_for_function(IS_SAVED)
        page.evaluate(HOLD, FIRST)          # which is granted once the saves that were waiting have ended
        page.evaluate("() => window.release()")
        page.evaluate(TYPE, "# typed afterwards")
        page.wait_for_function(IS_SAVED)
        assert "# typed afterwards" in page.evaluate(STORED, FIRST)


def test_a_link_to_a_part_opens_a_readable_notebook_on_a_phone(playwright, publish, tmp_path):
    with served(publish(tmp_path / "course")) as server, opened(playwright, tmp_path / "profile") as page:
        server.held = "pyodide.asm.wasm"
        page.set_viewport_size({"width": 390, "height": 844})
        page.add_init_script(NOTE_REVEAL)
        part = next(part for part in parts_in() if part.number == "2.3")
        page.goto(server.url + part.in_lab)
        page.wait_for_function("window.routed")
        expect(page.get_by_role("heading", name=re.compile(r"^2\.3 Raft"))).to_be_in_viewport()
        page.evaluate("window.reveal")      # none has begun, if the notebook was open before JupyterLite read the link
        assert page.evaluate(IS_WIDE)
        page.evaluate("jupyterapp.commands.execute('docmanager:show-in-file-browser')")     # as the tab's menu does
        expect(page.locator(".jp-DirListing")).to_be_visible()
        page.evaluate(OPEN, FIRST)      # a reveal that was left over comes now
        page.evaluate("window.reveal")
        expect(page.locator(".jp-DirListing")).to_be_hidden()


def test_only_the_notebook_that_is_shown_starts_python(playwright, publish, tmp_path):
    first, second, third = FIRST, "second.ipynb", "third.ipynb"
    with served(publish(tmp_path / "course")) as server, opened(playwright, tmp_path / "profile") as page:
        server.held = "pyodide.asm.wasm"    # it is enough to see which kernels are asked for
        page.goto(f"{server.url}lab/")
        page.wait_for_selector(".dslab-starting")
        for path in (second, third):
            page.evaluate(CREATE, path)
            page.evaluate(OPEN, path)
        page.evaluate(UNTIL_TABS_ARE_STORED, third)
        page.reload()
        assert page.evaluate(WITH_PYTHON, third) == {first: False, second: False, third: True}
        page.get_by_role("tab", name="second").click()
        assert page.evaluate(WITH_PYTHON, second) == {first: False, second: True, third: True}
        page.evaluate(UNTIL_TABS_ARE_STORED, second)
        page.goto(f"{server.url}lab/lab/index.html?path={first}")     # the link's notebook covers the restored one
        assert page.evaluate(WITH_PYTHON, first) == {first: True, second: False, third: False}


def test_without_https_python_does_not_start_and_stored_work_can_be_downloaded(playwright, publish, tmp_path):
    with served(publish(tmp_path / "course")) as server, opened(playwright, tmp_path / "profile") as page:
        page.goto(f"{server.url.replace('127.0.0.1', PLAIN_HOST)}lab/")
        wait_for_python(page, "refused")
        expect(page.get_by_role("dialog")).to_contain_text("Python does not start without HTTPS")
        page.evaluate(WRITE, "# stored work")
        page.evaluate("() => window.saved")
        page.reload()
        page.get_by_role("dialog").get_by_role("button").last.click()
        expect(page.locator(".dslab-site")).to_contain_text("Python does not start without HTTPS")
        with page.expect_download() as download:
            page.get_by_role("button", name="Download this notebook").click()
        assert "# stored work" in download.value.path().read_text("utf-8")
        assert not any(file.endswith(".wasm") for file in server.sent)


def test_a_hard_reload_a_lost_download_and_a_disk(playwright, publish, tmp_path):
    site = publish(tmp_path / "course")
    with served(site) as server, opened(playwright, tmp_path / "profile") as page:
        page.goto(f"{server.url}lab/")
        wait_for_python(page)
        with page.expect_event("load"):
            page.context.new_cdp_session(page).send("Page.reload", {"ignoreCache": True})
        wait_for_python(page)
        assert text_of(run(page, "start-ready", "import os; print(os.path.exists('glossary.md'))")) == "True"
        page.goto((site / "lab" / "lab" / "index.html").as_uri())
        expect(page.locator("body")).to_contain_text("python3 -m http.server")
    next(site.glob("lab/pyodide/*/*.wasm")).unlink()
    with served(site) as server, opened(playwright, tmp_path / "other") as page:
        page.goto(f"{server.url}lab/")
        wait_for_python(page, "failed")
