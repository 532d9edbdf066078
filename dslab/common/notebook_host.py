"""Which program shows the notebook that this Python serves. The browser's side is `widgets/static/shared/host.js`."""

from __future__ import annotations

import json
import os
import sys
from importlib import import_module
from pathlib import Path
from typing import Any, Literal

Host = Literal["jupyter", "site", "vscode", "colab"]
COLAB_LINKS: dict[str, str] = {}  # what opens the other notebooks, by their places; filled by commands/colab.py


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


def cell_id(request: dict[str, Any]) -> str:
    """Returns the id of the cell that a request runs, or "". VS Code's is an address, and not the id in the file."""
    about_cell = request.get("metadata") or {}
    return str(about_cell.get("cellId") or about_cell.get("colab", {}).get("cell_id") or "")


def kernel_folder() -> Path:
    """Returns the folder of the kernel's notebook. A kernel starts there, but a cell may have left it since."""
    shell = _shell()
    starting_dir = getattr(shell, "starting_dir", None) if hasattr(shell, "kernel") else None
    return Path(starting_dir or Path.cwd())


def notebook_path() -> str:
    """Returns the notebook's path as the host named it when the kernel started; "" if it named none."""
    names = vars(sys.modules["__main__"])
    return str(names.get("__vsc_ipynb_file__") or names.get("__session__") or os.environ.get("JPY_SESSION_NAME", ""))


def colab_notebook() -> bytes:
    """Returns the notebook that Colab shows, which is on no disk. Raises TimeoutError if its page does not answer."""
    reply = import_module("google.colab._message").blocking_request("get_ipynb", timeout_sec=60)
    if not reply:
        raise TimeoutError("Colab did not send the notebook. Try again, or use File > Download > Download .ipynb")
    return json.dumps(reply["ipynb"], indent=1).encode()


def deliver_file(host: Host, path: Path, content: bytes) -> bool:
    """Writes a file for the student, which Colab also downloads. Returns False where the page should download it.

    VS Code would offer to save a download over the open notebook.
    """
    if host not in ("colab", "vscode"):
        return False
    path.parent.mkdir(exist_ok=True)
    path.write_bytes(content)
    if host == "colab":
        import_module("google.colab.files").download(str(path))
    return True


def _shell() -> Any:
    ipython = sys.modules.get("IPython")
    return ipython.get_ipython() if ipython else None
