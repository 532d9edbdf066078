"""All that this folder asks of the browser. The other files can be tested without one."""

from __future__ import annotations

from typing import Any
from urllib.parse import urljoin

import js
import pyodide_js
from pyodide.code import run_js
from pyodide.ffi import JsException

# Pyodide reads this "buffer" every few instructions, and delivers what it finds as a signal.
_EVERY_SECOND = """(signal) => {
  let asked = 0, last = 0;
  return {
    get 0() {
      if (++asked % 64 || performance.now() - last < 1000) return 0;
      last = performance.now();
      return signal;
    },
    set 0(taken) {},
  };
}"""


def full_address(path: str) -> str:
    """The address of a path, which starts in the site's folder lab/."""
    return str(urljoin(urljoin(pyodide_js.lockfileBaseUrl, "../"), path))


def fetch(address: str) -> bytes:
    """A file of the site, by its path there, or of another server. The kernel waits for it.

    Raises:
        OSError: it can't be had.
    """
    request = js.XMLHttpRequest.new()
    try:
        request.open("GET", full_address(address), False)
        request.responseType, request.timeout = "arraybuffer", 180_000
        request.send()
    except JsException as error:
        raise OSError(f"{address} cannot be reached") from error
    if request.status != 200:
        raise OSError(f"{address} returned HTTP status {request.status}")
    return bytes(request.response.to_bytes())


def listed_packages() -> dict[str, dict[str, Any]]:
    """The entries of Pyodide's lock file, which `publishing/lab/packages.py` writes."""
    return dict(pyodide_js.lockfile.packages.to_py())


def is_loaded(package: str) -> bool:
    return hasattr(pyodide_js.loadedPackages, package)


def note_loaded(package: str) -> None:
    """So that Pyodide does not load it again."""
    setattr(pyodide_js.loadedPackages, package, "default channel")


def send_every_second(signal: int) -> None:
    """From now on, this signal comes once a second while Python runs."""
    pyodide_js.setInterruptBuffer(run_js(_EVERY_SECOND)(int(signal)))
