"""An extension of Jupyter's server that lets logged-in users read the manual.

The manual is part of the package, so it usually lies outside the folder that the server shows. Widening that folder
would expose everything around the package, whereas this extension serves a fixed list of files and cannot write.
"""

from __future__ import annotations

import re
from typing import Any

from dslab.common.places import ROOT
from dslab.release.files import read
from dslab.release.selection.decision import PACKAGE_LIST
from dslab.release.selection.manual import ADDRESS, SETTING, manual_files


def served_names() -> list[str]:
    """Return the paths of the manual's files. A file that dslab does not ship may be a lecturer's private one."""
    shipped = set(PACKAGE_LIST.read_text("utf-8").splitlines())
    files = manual_files(lambda name: read(ROOT / name) if name in shipped else None)
    return sorted(files)


def serve_manual(server: Any) -> None:
    """Add the manual to a Jupyter server, and tell the course's JupyterLab extension which files it has."""
    from jupyter_server.base.handlers import AuthenticatedFileHandler
    from jupyter_server.utils import url_path_join

    names = served_names()
    if not names:
        return
    any_name = "|".join(re.escape(name) for name in names)
    route = url_path_join(server.base_url, ADDRESS, f"({any_name})")
    server.web_app.add_handlers(".*$", [(route, AuthenticatedFileHandler, {"path": str(ROOT)})])
    page_config = server.web_app.settings.setdefault("page_config_data", {})
    page_config[SETTING] = names


# Jupyter looks for these two names. manual_server.json enables this module wherever the package is installed.
_load_jupyter_server_extension = serve_manual


def _jupyter_server_extension_points() -> list[dict[str, str]]:
    return [{"module": __name__}]
