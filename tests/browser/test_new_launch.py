"""A student's work leaves a server that has ended, and she goes on in a new one under another base URL."""

import contextlib
import json
import os
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import psutil
import pytest
from playwright.sync_api import expect

from dslab.widgets.progress.answers import digest
from tests.grading.test_hand_in_button import needs_sandbox, visible_points

from .accessibility import axe_violations
from .test_course_panel import COMMAND, RIGHT, TYPE
from .test_next_day import ANSWER, ROOT, open_notebook

pytestmark = pytest.mark.timeout(600)
FIRST = "00-start-here.ipynb"
CARD = """() => [...jupyterapp.shell.currentWidget.content.model.cells]
  .find((cell) => cell.outputs?.length && 'progress' in (cell.outputs.get(0).metadata.dslab ?? {})).id"""
CARD_HAS_TICK = "() => jupyterapp.shell.currentWidget.context.model.toString().includes('dc-square dc-done')"
SOURCE = (
    "(id) => [...jupyterapp.shell.currentWidget.content.model.cells].find((cell) => cell.id === id).toJSON().source"
)


@contextlib.contextmanager
def launch(home, is_binder):
    """A plain JupyterLab with fresh notebooks. Yields the address of the first, and a function that ends the server."""
    shutil.copytree(ROOT / "notebooks", home / "notebooks", ignore=shutil.ignore_patterns("source", "*dslab-*"))
    settings = home / ".jupyter/labconfig/page_config.d"
    settings.mkdir(parents=True)
    (settings / "binder.json").write_text(json.dumps({"dslabBinder": True} if is_binder else {}))
    env = {name: value for name, value in os.environ.items() if not name.startswith(("JUPYTER", "XDG"))}
    env |= {"HOME": str(home), "PYTHONPATH": str(ROOT), "JUPYTER_PATH": str(ROOT / "dslab/widgets")}
    options = ["--no-browser", "--allow-root", "--ip=127.0.0.1", "--port=0", f"--ServerApp.base_url=/user/{home.name}/"]
    options += ["--LabApp.expose_app_in_browser=True", "--LabApp.news_url=None", "--LabApp.extension_manager=readonly"]
    options += ["--LabApp.check_for_updates_class=jupyterlab.NeverCheckForUpdate"]
    program = [sys.executable, "-m", "jupyterlab", *options]
    server = psutil.Popen(program, cwd=home, env=env, stderr=subprocess.PIPE, text=True)

    def end():
        """As Binder ends it: nothing is saved, and nobody is told."""
        if server.poll() is None:
            for process in (server, *server.children(recursive=True)):
                with contextlib.suppress(psutil.NoSuchProcess):
                    process.kill()
            server.wait()

    with server, ThreadPoolExecutor() as pool:
        try:
            address = next(line.split()[-1] for line in server.stderr if "http://127.0.0.1" in line)
            pool.submit(server.stderr.read)  # a full pipe would stop the server
            yield address.replace("/lab?", f"/lab/tree/notebooks/{FIRST}?"), end
        finally:
            end()


def answer_and_download(page, home, is_binder):
    """Answers, ends the server, and returns the downloaded file."""
    with launch(home, is_binder) as (address, end):
        open_notebook(page, address)
        page.evaluate(ANSWER, ["start-echo", RIGHT])
        expect(page.locator('#dslab-course [title^="answer a message"]')).to_have_text("✓")
        page.wait_for_function(CARD_HAS_TICK)
        line = page.locator(".jp-NotebookPanel .dslab-site")
        expect(line).to_be_visible(visible=is_binder)
        end()
        expect(line).to_have_attribute("data-state", "unreachable")
        expect(line).to_be_visible()
        page.evaluate("() => { jupyterapp.commands.execute('docmanager:save').catch(() => {}); }")
        with page.expect_download() as download:
            page.get_by_role("dialog").get_by_role("button", name="Download this notebook").click()
        download.value.save_as(home.parent / download.value.suggested_filename)
    return home.parent / FIRST


def upload(page, file):
    """Uploads over an open notebook that has unsaved changes."""
    page.get_by_role("tab", name="File Browser").click()
    with page.expect_file_chooser() as chooser:
        page.get_by_role("button", name="Upload Files").click()
    chooser.value.set_files(file)
    page.get_by_role("button", name="Overwrite").click()
    page.get_by_role("dialog").get_by_role("button", name="Reload").click()
    page.get_by_role("tab", name="Course").click()


def test_she_goes_on_in_a_new_launch_where_card_and_panel_agree(page, tmp_path, axe):
    file = answer_and_download(page, tmp_path / "monday", is_binder=True)
    tick = page.locator('#dslab-course [title^="answer a message"]')
    square = page.locator('.dslab-card a[title^="answer a message"]')
    with launch(tmp_path / "tuesday", is_binder=True) as (address, _):
        open_notebook(page, address)
        page.evaluate("() => jupyterapp.shell.currentWidget.sessionContext.ready")
        page.add_script_tag(path=axe)
        assert axe_violations(page, ".dslab-site") == []
        expect(tick).not_to_have_text("✓")
        page.evaluate(TYPE, "an edit that is not saved")
        upload(page, file)
        expect(tick).to_have_text("✓")
        assert page.evaluate(SOURCE, "start-echo-exercise") == RIGHT
        page.evaluate(COMMAND, ["dslab:go-to", {"path": f"notebooks/{FIRST}", "cell": page.evaluate(CARD)}])
        expect(square).to_have_text("✓")
        page.evaluate(COMMAND, ["notebook:run-cell", {}])  # now the card is the new kernel's
        for code, sign in (("echo_back = None", "?"), (RIGHT, "✓")):
            page.evaluate(TYPE, code)
            expect(square).to_have_text(sign)
            expect(tick).to_have_text(sign)
        page.evaluate(ANSWER, ["start-echo", "def echo_back(command):\n    return 1"])
        expect(square).to_have_text("?")
        expect(tick).to_have_text("?")


@needs_sandbox
def test_any_lost_server_offers_the_download_and_only_its_answer_earns_points(page, tmp_path):
    honest = answer_and_download(page, tmp_path / "hub", is_binder=False).read_text("utf-8")
    book = json.loads(honest)
    cells = {cell["id"]: cell for cell in book["cells"]}
    verdict = cells["start-echo-check"]["outputs"][0]["metadata"]["dslab"]
    wrong = cells["start-echo-exercise"]["source"] = "def echo_back(command):\n    return 1"
    saved = json.dumps(book)
    verdict.update(judged=wrong, tick=verdict["tick"].replace(digest(RIGHT), digest(wrong)))
    assert digest(wrong) in verdict["tick"]
    (hand_ins := tmp_path / "class").mkdir()
    for name, text in {"honest": honest, "saved": saved, "forged": json.dumps(book)}.items():
        (hand_ins / f"{name}.ipynb").write_text(text, "utf-8")
    points = visible_points("00_start_here.py", hand_ins)
    assert points.pop("honest") > 0
    assert points == {"saved": 0, "forged": 0}
