"""Drives Debian's Firefox and WebKitGTK through WebDriver. Every wait has a limit, and no process outlives pytest."""

import os
import select
import shutil
import subprocess
from contextlib import ExitStack, contextmanager
from pathlib import Path

from selenium import webdriver
from selenium.common.exceptions import StaleElementReferenceException
from selenium.webdriver.common.actions.action_builder import ActionBuilder
from selenium.webdriver.common.proxy import Proxy, ProxyType
from selenium.webdriver.common.utils import is_connectable
from selenium.webdriver.remote.client_config import ClientConfig
from selenium.webdriver.remote.remote_connection import RemoteConnection
from selenium.webdriver.support.wait import WebDriverWait

from tests.lite.firefox import OFFLINE

from .conftest import free_port

PATIENCE_SECONDS = 240  # JupyterLab can take minutes to load on a busy machine
WIDTH, HEIGHT = 1366, 900
FIREFOX = "firefox-esr" if shutil.which("firefox-esr") else "firefox"
_CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
_CI_TOOLS = Path(os.environ.get("DSLAB_CI_TOOLS") or _CACHE / "dslab-ci")  # as in .ci/install.sh
GECKODRIVER = shutil.which("geckodriver") or shutil.which(f"{_CI_TOOLS}/geckodriver/bin/geckodriver") or "geckodriver"
PROGRAMS = {"firefox": (FIREFOX, GECKODRIVER), "webkit": ("WebKitWebDriver", "Xvfb")}

_PREFERENCES = OFFLINE | {
    "services.settings.server": "data:,#remote-settings-dummy/v1",  # Mozilla's own value for "synchronise nothing"
    # The others save processor time.
    "layout.frame_rate": 15,
    "fission.autostart": False,
    "dom.ipc.processPrelaunch.enabled": False,
    "browser.newtab.preload": False,
    "browser.cache.disk.enable": False,
}

_FIND = """const [selector, words] = arguments;
return [...document.querySelectorAll(selector)]
  .find((element) => element.getBoundingClientRect().width && element.textContent.includes(words));"""

# Gives a point of an element if that has held still for some frames, and if the pointer would reach the element.
_POINT_AT_REST = """const [element, across, down, done] = arguments;
const point = () => {
  const { x, y, width, height } = element.getBoundingClientRect();
  return [Math.round(x + across * width), Math.round(y + down * height)];
};
const isExposed = () => (element.ownerSVGElement ?? element).contains(document.elementFromPoint(...point()));
if (!isExposed()) element.scrollIntoView({ block: "center", behavior: "instant" });
const first = point();
const watch = (frames) => {
  if (String(point()) !== String(first) || element.matches(":disabled")) done(null);
  else if (frames) requestAnimationFrame(() => watch(frames - 1));
  else done(isExposed() ? first : null);
};
watch(5);"""


def wait_until(condition, what):
    """Return the first true value of `condition()`."""
    wait = WebDriverWait(None, PATIENCE_SECONDS, 0.25, ignored_exceptions=[StaleElementReferenceException])
    return wait.until(lambda _: condition(), f"waited in vain for {what}")


class Window:
    """A browser's window. An element is named by a selector and, if need be, by words that it holds."""

    def __init__(self, driver):
        self.driver = driver

    def evaluate(self, function, *arguments):
        return self.driver.execute_script(f"return ({function})(...arguments)", *arguments)

    def find(self, selector, words=""):
        return wait_until(lambda: self.driver.execute_script(_FIND, selector, words), f"{selector} {words}")

    def point(self, selector, words="", at=(0.5, 0.5)):
        """Return the place in the window that lies `at` these fractions of an element's width and height."""
        return wait_until(
            lambda: self.driver.execute_async_script(_POINT_AT_REST, self.find(selector, words), *at),
            f"{selector} {words} to be within reach",
        )

    def click(self, selector, words="", at=(0.5, 0.5)):
        self.drag(self.point(selector, words, at))

    def drag(self, start, *points):
        actions = ActionBuilder(self.driver, duration=0)
        actions.pointer_action.move_to_location(*start).pointer_down()
        for point in points:
            actions.pointer_action.move_to_location(*point)
        actions.pointer_action.pointer_up()
        actions.perform()


def _start(*command, **options):
    """Start a program in a process group of its own, which is killed when `with` or pytest's end closes its input."""
    keeper = ["sh", "-c", '"$@" & read -r line; kill -s KILL 0', "sh"]
    return subprocess.Popen([*keeper, *command], stdin=subprocess.PIPE, start_new_session=True, **options)


@contextmanager
def _display():
    """Provide a screen, since WebKitGTK has no headless mode. Its only socket is abstract, so it leaves no file."""
    options = f"-displayfd 1 -nolisten tcp -nolisten unix -noreset -extension GLX -screen 0 {WIDTH}x{HEIGHT}x24"
    with _start("Xvfb", *options.split(), stdout=subprocess.PIPE) as server:
        assert select.select([server.stdout], [], [], PATIENCE_SECONDS)[0], "Xvfb did not start"
        yield f":{int(server.stdout.readline())}"


def _firefox_options():
    options = webdriver.FirefoxOptions()
    options.binary_location = shutil.which(FIREFOX)
    options.add_argument("-headless")
    for name, value in _PREFERENCES.items():
        options.set_preference(name, value)
    return options


@contextmanager
def open_window(engine, home):
    """Start "firefox" or "webkit", with all its files in `home`."""
    port = free_port()
    env = {
        "PATH": os.environ["PATH"],
        "HOME": str(home),
        "TMPDIR": str(home),
        "LANG": "en_US.UTF-8",
        "DBUS_SESSION_BUS_ADDRESS": "disabled:",  # or GTK would start daemons
        "NO_AT_BRIDGE": "1",
    }
    with ExitStack() as stack:
        if engine == "firefox":
            command, options = [GECKODRIVER, "--websocket-port=0"], _firefox_options()
            env["MOZ_REMOTE_SETTINGS_DEVTOOLS"] = "1"  # or it ignores services.settings.server
        else:  # WebKit's MiniBrowser has no updates or telemetry to turn off
            command, options = ["WebKitWebDriver"], webdriver.WebKitGTKOptions()
            env |= {"DISPLAY": stack.enter_context(_display()), "WEBKIT_DISABLE_COMPOSITING_MODE": "1"}
        options.page_load_strategy = "none"
        stack.enter_context(_start(*command, "--host=127.0.0.1", f"--port={port}", env=env))
        wait_until(lambda: is_connectable(port, "127.0.0.1"), command[0])
        address = f"http://127.0.0.1:{port}"
        config = ClientConfig(address, proxy=Proxy({"proxyType": ProxyType.DIRECT}), timeout=PATIENCE_SECONDS)
        connection = RemoteConnection(client_config=config)
        stack.callback(connection.close)
        driver = webdriver.Remote(connection, options=options)  # unlike `Firefox`, this never downloads a driver
        driver.set_script_timeout(PATIENCE_SECONDS)
        driver.set_window_size(WIDTH, HEIGHT)
        yield Window(driver)
