"""Loads a large package when it is first imported, so that a lesson without numpy does not wait for it.

Pyodide does so only for imports that stand in the cell itself, and not for those inside dslab.
"""

from __future__ import annotations

import hashlib
import importlib
import io
import sys
import sysconfig
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec, PathFinder
from types import ModuleType
from urllib.parse import urljoin
from zipfile import ZipFile

from . import browser
from .elsewhere import MODULES, Refusals

# The site has a copy of all other packages that the course uses. These are built only for Pyodide's own server.
FROM_PYODIDE = ("cryptography", "matplotlib")


class OnDemand(MetaPathFinder, Loader):
    """Stands first in `sys.meta_path`. To find a package costs nothing; only its import fetches it."""

    def __init__(self, refusals: Refusals) -> None:
        self._refusals, self._listed = refusals, browser.listed_packages()
        self._givers = {module: name for name, entry in self._listed.items() for module in entry["imports"]
                        if name in FROM_PYODIDE or "//" not in entry["file_name"]}

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        if name in MODULES:
            self._refusals.refuse(MODULES[name])
        return ModuleSpec(name, self) if name in self._givers and not browser.is_loaded(self._givers[name]) else None

    def exec_module(self, module: ModuleType) -> None:
        """Puts the real module in the place of this empty one."""
        name = module.__name__
        try:
            self._install(self._givers[name])
        except OSError as error:
            self._refusals.stop(f"needs the package {name}, which your browser could not download. Check your "
                                "connection and run this part again from its first cell.")
            raise ModuleNotFoundError(f"{name} could not be downloaded: {error}", name=name) from None
        PathFinder.invalidate_caches()
        del sys.modules[name]
        importlib.import_module(name)

    def _install(self, package: str) -> None:
        if browser.is_loaded(package):
            return
        entry = self._listed[package]
        for other in entry["depends"]:
            self._install(other.lower().replace("_", "-"))
        wheel = browser.fetch(urljoin("packages/", entry["file_name"]))
        if hashlib.sha256(wheel).hexdigest() != entry["sha256"]:
            raise OSError(f"the download of {entry['file_name']} does not match the expected checksum")
        ZipFile(io.BytesIO(wheel)).extractall(sysconfig.get_path("purelib"))
        browser.note_loaded(package)
