"""Debian's Firefox, through WebDriver BiDi. Playwright drives only its own build, which no package index has."""

import base64
import contextlib
import itertools
import json
import re
import shutil
import subprocess
import threading
from pathlib import Path

import websocket

# It looks up no name, so it reaches only addresses that are written as numbers.
OFFLINE = {"network.dns.disabled": True, "network.proxy.type": 0, "network.trr.mode": 5,
           "network.captive-portal-service.enabled": False, "network.connectivity-service.enabled": False}
_APPEARS = """async (selector) => {
  for (let tries = 0; !document.querySelector(selector)?.checkVisibility(); tries++) {
    if (tries > 1200) throw new Error(`${selector} does not appear`);
    await new Promise((done) => setTimeout(done, 100));
  }
}"""

# The middle of an element, once the page has stopped moving it.
_AT_REST = """async (selector) => {
  for (let before, frames = 0; ; frames++) {
    const found = document.querySelector(selector);
    found.scrollIntoView({ block: "nearest" });
    await new Promise(requestAnimationFrame);
    const { x, y, width, height } = found.getBoundingClientRect();
    const middle = [Math.round(x + width / 2), Math.round(y + height / 2)];
    if (String(middle) !== before) [before, frames] = [String(middle), 0];
    if (frames > 30) return middle;
  }
}"""


class Page:
    """Those methods of Playwright's page that `every_notebook.py` uses."""

    def __init__(self, socket, screen):
        self._socket, self._numbers = socket, itertools.count(1)
        self._ask("session.new", capabilities={})
        self._context = self._ask("browsingContext.create", type="tab")["context"]     # the first never has the focus
        self._ask("browsingContext.setViewport", context=self._context, viewport=screen)

    def _ask(self, method, **params):
        self._socket.send(json.dumps({"id": (number := next(self._numbers)), "method": method, "params": params}))
        while (reply := json.loads(self._socket.recv())).get("id") != number:
            pass
        assert reply["type"] == "success", reply
        return reply["result"]

    def goto(self, url):
        self._ask("browsingContext.navigate", context=self._context, url=url, wait="complete")

    def evaluate(self, function, argument=None):
        code = f"(async () => JSON.stringify(await ({function})({json.dumps(argument)}) ?? null))()"
        done = self._ask("script.evaluate", expression=code, target={"context": self._context}, awaitPromise=True)
        assert done["type"] == "success", done["exceptionDetails"]["text"]
        return json.loads(done["result"]["value"])

    def wait_for_selector(self, selector):
        self.evaluate(_APPEARS, selector)

    def click(self, selector):
        self.wait_for_selector(selector)
        x, y = self.evaluate(_AT_REST, selector)
        moves = [{"type": "pointerMove", "x": x, "y": y}, {"type": "pointerDown", "button": 0},
                 {"type": "pointerUp", "button": 0}]
        self._ask("input.performActions", context=self._context,
                  actions=[{"type": "pointer", "id": "mouse", "actions": moves}])

    def screenshot(self, path):
        picture = self._ask("browsingContext.captureScreenshot", context=self._context)
        Path(path).write_bytes(base64.b64decode(picture["data"]))


@contextlib.contextmanager
def opened(profile, screen):
    """As `opened` in visit.py."""
    lines = (f"user_pref({json.dumps(name)}, {json.dumps(value)});\n" for name, value in OFFLINE.items())
    Path(profile, "user.js").write_text("".join(lines))
    program = shutil.which("firefox-esr") or "firefox"
    command = [program, "--headless", "--remote-debugging-port=0", "--profile", profile]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as process:
        try:
            address = next(found[0] for line in process.stderr if (found := re.search(r"ws://\S+", line)))
            threading.Thread(target=process.stderr.read, daemon=True).start()
            socket = websocket.create_connection(f"{address}/session", timeout=900, suppress_origin=True)
            with contextlib.closing(socket):
                yield Page(socket, screen)
        finally:
            process.terminate()
