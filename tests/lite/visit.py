"""A published site on loopback, and a browser that can reach nothing else."""

import contextlib
import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import quote

from tests.browser.conftest import CHROMIUM, FEWER_FRAMES, FLAGS, IN_FRONT
from tests.browser.deprecations import Deprecations

PLAIN_HOST = "course.test"      # loopback too, but a browser does not count it as secure
CUT = f"--host-resolver-rules=MAP {PLAIN_HOST} 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"
SCREEN = {"width": 1366, "height": 650}
RUN = """async ([id, code]) => {
  const { content, sessionContext } = window.jupyterapp.shell.currentWidget;
  const cell = content.widgets.find(({ model }) => model.id === id);
  if (code) cell.model.sharedModel.setSource(code);
  content.deselectAll();
  content.activeCellIndex = content.widgets.indexOf(cell);
  await window.jupyterapp.commands.execute("notebook:run-cell");
  return cell.model.toJSON().outputs;
}"""


class _Files(SimpleHTTPRequestHandler):
    """Python's own server, which here knows as few types as an old one. It notes what it has sent."""

    extensions_map = dict.fromkeys((".mjs", ".wasm", ".ipynb", ".whl"), "application/octet-stream")

    def log_message(self, *_):
        pass

    def copyfile(self, source, outputfile):
        self.server.sent.append(source.name if hasattr(source, "name") else "")
        with contextlib.suppress(ConnectionError):      # the page was closed
            super().copyfile(source, outputfile)

    def send_head(self):
        if self.server.held and self.server.held in self.path:
            self.server.release.wait(120)
        return super().send_head()


@contextlib.contextmanager
def served(site):
    """A server with the site in a folder, at `url`. It holds back the paths that contain `held` until `release`."""
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(_Files, directory=site.parent)) as server:
        server.url = f"http://127.0.0.1:{server.server_port}/{quote(site.name)}/"
        server.sent, server.held, server.release = [], "", threading.Event()
        thread = threading.Thread(target=server.serve_forever)
        thread.start()
        try:
            yield server
        finally:
            server.release.set()
            server.shutdown()
            thread.join()


@contextlib.contextmanager
def opened(playwright, profile, **options):
    """The page of a browser that keeps its data in the folder `profile`. Leaving closes the browser."""
    context = playwright.chromium.launch_persistent_context(profile, executable_path=CHROMIUM, args=[*FLAGS, CUT],
                                                            viewport=SCREEN, **options)
    deprecations = Deprecations()
    deprecations.watch(context)
    with contextlib.closing(context):
        context.set_default_timeout(120_000)
        context.add_init_script(path=FEWER_FRAMES)
        yield context.pages[0] if context.pages else context.new_page()
    deprecations.assert_none()


def wait_for_python(page, state="ready"):
    page.wait_for_selector(f'.jp-NotebookPanel{IN_FRONT} .dslab-site[data-state="{state}"]')


def run(page, cell, code=""):
    """Runs a cell of the notebook in front, with other code if that is given. Returns its outputs."""
    return page.evaluate(RUN, [cell, code])


def text_of(outputs):
    return "\n".join("".join(one.get("text") or one.get("data", {}).get("text/plain") or one.get("traceback") or "")
                     for one in outputs).strip()
