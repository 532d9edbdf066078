"""Which program shows the notebook that this Python serves. The browser's side is `widgets/static/shared/host.js`."""

from __future__ import annotations

import os
import sys
from typing import Any, Literal

Host = Literal["jupyter", "site", "vscode", "colab"]


def current_host() -> Host:
    """Returns the host: "site" is the course in a browser alone, and "jupyter" stands for all that are not known.

    Variables of the environment do not count, because a JupyterLab started from VS Code's terminal inherits them.
    """
    if sys.platform == "emscripten":
        return "site"
    about_cell = current_request().get("metadata") or {}
    if "__vsc_ipynb_file__" in vars(sys.modules["__main__"]) or str(about_cell.get("cellId")).startswith("vscode-"):
        return "vscode"
    if "colab" in about_cell or type(_shell()).__module__.startswith("google.colab"):
        return "colab"
    return "jupyter"


def has_extension() -> bool:
    """Whether this cell was run from a page with the course's extension, whose `announce.js` marks each request."""
    return current_host() == "site" or "dslab_extension" in (current_request().get("metadata") or {})


def current_request() -> dict[str, Any]:
    """Returns the message with which the host asked to run this cell; it is empty outside a kernel."""
    return getattr(_shell(), "parent_header", None) or {}


def notebook_path() -> str:
    """Returns the notebook's path as the host named it when the kernel started; "" if it named none."""
    names = vars(sys.modules["__main__"])
    return str(names.get("__vsc_ipynb_file__") or names.get("__session__") or os.environ.get("JPY_SESSION_NAME", ""))


def _shell() -> Any:
    ipython = sys.modules.get("IPython")
    return ipython.get_ipython() if ipython else None
