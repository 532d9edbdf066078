"""Runs Chromium and the screen reader Orca on a private desktop, presses real keys and reads what Orca says."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from playwright.sync_api import Locator, Page, sync_playwright

from .conftest import FEWER_FRAMES, FLAGS

PROGRAMS = ("Xvfb", "dbus-daemon", "speech-dispatcher", "orca", "xdotool", "chromium")
TIMEOUT_S = 90
# Orca's own --debug-file is buffered, and so detailed that it slows Orca down.
CUSTOMIZATIONS = """
import logging, orca.settings, orca.speech
orca.speech.log.addHandler(logging.FileHandler({log!r}, encoding="utf-8"))
orca.settings.enableKeyEcho = orca.settings.sayAllOnLoad = False
"""
SILENT_VOICE = 'AudioOutputMethod "libao"\n'
UTTERANCE = re.compile(
    r"^SPEECH OUTPUT: '(.*?)'(?: voice=\w+)? ?(?:\{[^\n]*|\[[^\n]*|None)?$", re.MULTILINE | re.DOTALL
)
# Orca speaks live regions in order, so once it has said this one, it has said all earlier ones.
ADD_MARKER = """() => document.body.append(Object.assign(document.createElement("div"),
  { id: "speech-marker", role: "status", style: "position: fixed; opacity: 0" }))"""


class Listener:
    """A student who uses a page through the keyboard and Orca."""

    def __init__(self, page: Page, env: dict[str, str], log: Path) -> None:
        self.page, self.env, self.log = page, env, log
        self.start = 0

    def utterances(self) -> list[str]:
        return [" ".join(text.split()) for text in UTTERANCE.findall(self.log.read_text(encoding="utf-8"))]

    def speech(self) -> str:
        """Returns what Orca has said since the last key, one utterance per line."""
        return "\n".join(self.utterances()[self.start :])

    def wait(self, condition: Callable[[], object], what: str) -> None:
        deadline = time.monotonic() + TIMEOUT_S
        while not condition():
            assert time.monotonic() < deadline, f"Timed out waiting for {what}. Orca said:\n{self.speech()}"
            self.page.wait_for_timeout(100)

    def hear(self, pattern: str) -> re.Match[str]:
        self.wait(lambda: re.search(pattern, self.speech()), repr(pattern))
        return re.search(pattern, self.speech())

    def hear_once(self, pattern: str) -> re.Match[str]:
        match = self.hear(pattern)
        self.catch_up()
        assert len(re.findall(pattern, self.speech())) == 1, f"Orca repeated {pattern!r}:\n{self.speech()}"
        return match

    def catch_up(self) -> None:
        """Waits until Orca has dealt with everything that the page has done so far."""
        marker = f"Marker {len(self.utterances())}"
        self.page.locator("#speech-marker").evaluate("(region, text) => { region.textContent = text; }", marker)
        self.hear(marker)

    def xdotool(self, *arguments: str) -> None:
        self.start = len(self.utterances())
        subprocess.run(["xdotool", *arguments], env=self.env, check=True)

    def press(self, key: str) -> None:
        """Presses a key through the X server, so that Orca can take it before the page does."""
        self.xdotool("key", key)

    def press_until(self, key: str, pattern: str) -> re.Match[str]:
        for _ in range(40):
            self.press(key)
            self.hear(".")
            self.catch_up()
            if match := re.search(pattern, self.speech()):
                return match
        raise AssertionError(f"{key} does not lead to {pattern!r}")

    def start_at(self, control: Locator) -> None:
        """Focuses an element directly, which saves tabbing through JupyterLab's own controls."""
        self.start = len(self.utterances())
        control.focus()
        self.catch_up()

    def open(self, url: str) -> None:
        self.page.goto(url)
        self.page.evaluate(ADD_MARKER)
        # No window manager is there to focus the window.
        self.xdotool("search", "--sync", "--onlyvisible", "--class", "chromium", "windowfocus")


@contextlib.contextmanager
def process(env: dict[str, str], *command: str) -> Iterator[subprocess.Popen[str]]:
    """Runs a program, and finally ends it together with the services that it has started."""
    with (
        Path(env["HOME"], f"{command[0]}.log").open("w") as log,
        subprocess.Popen(command, env=env, stdout=subprocess.PIPE, stderr=log, text=True, process_group=0) as child,
    ):
        try:
            yield child
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(child.pid, signal.SIGTERM)
            try:
                child.wait(5)
            except subprocess.TimeoutExpired:
                os.killpg(child.pid, signal.SIGKILL)


@contextlib.contextmanager
def desktop(home: Path) -> Iterator[Listener]:
    """Starts a display, a D-Bus session, a silent voice, Orca and Chromium, with all their files in `home`."""
    missing = [program for program in PROGRAMS if not shutil.which(program)]
    assert not missing, f"Install {', '.join(missing)} first."
    log, voice = home / "speech.log", home / "voice"
    log.touch()
    (home / "orca-customizations.py").write_text(CUSTOMIZATIONS.format(log=str(log)))
    (home / "speechd.conf").write_text(SILENT_VOICE)
    (home / ".libao").write_text("default_driver=null\n")
    env = {
        "PATH": os.environ["PATH"],
        "HOME": str(home),
        "XDG_RUNTIME_DIR": str(home),
        "LANG": "C.UTF-8",
        "GSETTINGS_BACKEND": "memory",
        "ACCESSIBILITY_ENABLED": "1",
        "SPEECHD_ADDRESS": f"unix_socket:{voice}",
    }
    with contextlib.ExitStack() as stack:

        def start(*command: str) -> subprocess.Popen[str]:
            return stack.enter_context(process(env, *command))

        display = start("Xvfb", "-displayfd", "1", "-screen", "0", "1366x900x24", "-nolisten", "tcp", "-noreset")
        env["DISPLAY"] = f":{display.stdout.readline().strip()}"
        bus = start("dbus-daemon", "--session", "--print-address", f"--address=unix:path={home}/bus")
        env["DBUS_SESSION_BUS_ADDRESS"] = bus.stdout.readline().strip()
        start("speech-dispatcher", "--run-single", "--timeout=0", f"--config-dir={home}", f"--socket-path={voice}")
        flags = [*FLAGS, "--force-renderer-accessibility", "--window-size=1366,900", "--window-position=0,0"]
        chromium = stack.enter_context(sync_playwright()).chromium
        browser = chromium.launch(executable_path=shutil.which("chromium"), headless=False, args=flags, env=env)
        stack.callback(browser.close)
        listener = Listener(browser.new_page(no_viewport=True), env, log)
        listener.page.add_init_script(path=FEWER_FRAMES)
        listener.page.set_default_timeout(TIMEOUT_S * 1000)
        listener.wait(voice.exists, "Speech Dispatcher")
        start("orca", "--user-prefs", str(home), "--disable", "braille")
        listener.wait(listener.speech, "Orca, which does not start while you run another Orca")
        yield listener
