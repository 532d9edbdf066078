"""A student's first clicks in a hub's JupyterLab. The browser is driven from this Python, and not from the hub's."""

import contextlib
import json
from pathlib import Path
from urllib.parse import urlsplit

from playwright import sync_api

from tests.browser.assertions import expect
from tests.browser.conftest import CHROMIUM, FEWER_FRAMES, FLAGS
from tests.browser.test_engines import IS_READY
from tests.browser.test_first_minute import NOTEBOOK, crash_the_leader
from tests.browser.test_hand_in import GO_TO, SCREEN, answer, hand_in, hand_in_button, points_in
from tests.student_day import EXERCISE, FIRST, ROOT

SERVER = (
    "--allow-root",
    "--ip=127.0.0.1",
    "--ServerApp.root_dir=notebooks",
    "--LabApp.expose_app_in_browser=True",
    "--LabApp.extension_manager=readonly",  # the usual one asks the package index
    "--LanguageServerManager.autodetect=False",
)
PAGE_CONFIG = {"disabledExtensions": {"@jupyterlab/apputils-extension:announcements": True}, "buildCheck": False}
PATIENCE_MS = 120_000  # on a busy machine
LAST_PICTURE = ROOT / ".test-reports/hub.png"
RUN_FIRST_LAB = f"""async () => {{
  const notebook = {NOTEBOOK};
  notebook.activeCellIndex = notebook.widgets.findIndex(({{ model }}) => model.type === "code");
  await jupyterapp.commands.execute("notebook:run-cell");
}}"""
ASK_READY = """async () => {
  let printed = "";
  const { kernel } = jupyterapp.shell.currentWidget.sessionContext.session;
  const future = kernel.requestExecute({ code: "import dslab; dslab.ready()", allow_stdin: true });
  future.onIOPub = ({ content }) => { printed += content.text ?? ""; };
  await future.done;
  return printed;
}"""


@contextlib.contextmanager
def first_notebook(hub):
    """Start JupyterLab, and give a page with the first notebook. A picture of its end is kept, for failures."""
    config = Path(hub.variables["JUPYTER_CONFIG_DIR"], "labconfig/page_config.json")
    config.parent.mkdir(parents=True, exist_ok=True)
    config.write_text(json.dumps(PAGE_CONFIG), "utf-8")
    sync_api.expect.set_options(timeout=PATIENCE_MS)
    with hub.serving(hub.python, "-m", "jupyterlab", *SERVER) as address, sync_api.sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path=CHROMIUM, args=FLAGS).new_page(viewport=SCREEN)
        page.set_default_timeout(PATIENCE_MS)
        page.add_init_script(path=FEWER_FRAMES)
        page.goto(urlsplit(address)._replace(path=f"/lab/tree/{Path(FIRST).name}").geturl() + "&reset")
        try:
            page.wait_for_function(IS_READY)
            yield page
        finally:
            page.screenshot(path=LAST_PICTURE)


def has_extension(page):
    """Return what the kernel believes. Its advice names the buttons only if it takes the extension to be on."""
    advice = page.evaluate(ASK_READY)
    assert advice.startswith("Ready"), advice
    return "Check my answer" in advice


def try_too_old_jupyterlab(hub):
    with first_notebook(hub) as page:
        assert not has_extension(page)
        page.evaluate(RUN_FIRST_LAB)
        crash_the_leader(page.locator(".dslab-lab").first)
        assert hand_in_button(page).count() == 0
        page.evaluate(
            "async () => { await jupyterapp.commands.execute('docmanager:open', { path: '03-storage.ipynb' }); }"
        )
        page.wait_for_function(IS_READY)
        expect(page.locator(".jp-Notification-Toast-warning")).to_have_count(1)
    return "one notice for two notebooks, no extension, and a leader is crashed"


def jump_into_a_part(page):
    page.evaluate(GO_TO, {"path": "03-storage.ipynb", "cell": "history-puzzles-a"})
    page.wait_for_function(f"() => {NOTEBOOK}.activeCell?.model.id === 'history-puzzles-a'")
    expect(page.locator(".jp-Cell.jp-mod-active:visible")).to_be_in_viewport()
    assert page.evaluate(f"() => {NOTEBOOK}.widgets.some((cell) => cell.hasClass('dslab-away'))"), "all parts show"


def try_extension(hub):
    with first_notebook(hub) as page:
        assert has_extension(page)
        page.locator(".dslab-saved img:visible").first.click()
        crash_the_leader(page.locator(".dslab-lab").first)
        answer(page, Path(FIRST).name, EXERCISE, "def echo_back(command): return command")
        page.get_by_role("button", name="Check my answer").click()
        expect(page.locator('.dslab-card[aria-label="Result of the check"]')).to_contain_text("Right")
        assert points_in(hand_in(page, "You have")) == 1
        page.keyboard.press("Escape")
        jump_into_a_part(page)
    return "a saved lab plays, a leader is crashed, an answer is checked and handed in, and a link finds its part"
