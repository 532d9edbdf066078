"""Python for the browser: Pyodide, the wheels and dslab itself, with the lock file that lists them."""

from __future__ import annotations

import hashlib
import io
import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from pathlib import Path
from typing import Any
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from dslab.common.places import ROOT
from dslab.lite.elsewhere import MODULES
from dslab.publishing import tools
from dslab.release.files import Files
from dslab.release.selection.decision import Selection, select

PYODIDE, PYODIDE_SHA256 = "314.0.8", "9a52704e0ae5b07aaacb8e4fed9f1658e8024694a078695ea45ac79dee4cefcb"
PYTHON = ("--python-version", "3.14", "--platform", "pyemscripten_2026_0_wasm32", "--platform", "manylinux2014_x86_64")
# Where Pyodide's makers keep the packages that they build, such as matplotlib. No package index has these.
PYODIDE_SERVER = f"https://cdn.jsdelivr.net/pyodide/v{PYODIDE}/full/"
PROGRAMS, WHEELS = (Path(__file__).with_name(name) for name in ("tools.txt", "wheels.txt"))
EXTENSIONS = "programs/share/jupyter/labextensions"
# The kernel and the first lab import these. All others are fetched at their first import, by `lite/packages.py`.
AT_START = ("anywidget", "comm", "dslab", "ipykernel", "ipython", "ipywidgets", "jedi", "micropip", "piplite",
            "psygnal", "pygments", "pyodide-kernel", "traitlets", "typing-extensions")
STARTUP = "dslab_startup.py"
LOADER = Path(__file__).with_name("loader.js")     # it says why the modules get another ending
_RUNTIME = ("pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm", "python_stdlib.zip")
_SELECTION: ContextVar[Selection] = ContextVar("selection")


def installed() -> Path:
    """The folder with `programs`, `wheels` and `pyodide`, which the first call fetches. Raises SetupError."""
    def fill(folder: Path, scratch: Path) -> None:
        tools.install("JupyterLite", PROGRAMS, folder / "programs")
        tools.download("the packages for the browser", WHEELS, folder / "wheels", *PYTHON)
        tools.unpack(tools.fetch_from_npm(f"pyodide@{PYODIDE}", scratch), PYODIDE_SHA256, folder / "pyodide")

    pinned = PROGRAMS.read_text("utf-8") + WHEELS.read_text("utf-8") + PYODIDE_SHA256
    return tools.provided("JupyterLite and Pyodide", pinned, fill)


def named_by_content(name: str, data: bytes) -> str:
    """A name with "{}" in it gets a digest there, so that no browser takes an old copy for a newer site's file."""
    return name.format(hashlib.sha256(data).hexdigest()[:12])


def python(folder: Path, beside_notebooks: Files) -> tuple[Files, dict[str, Any]]:
    """The site's files for Python, and the settings of its kernel.

    Args:
        folder: what `installed` gives.
        beside_notebooks: the data and modules in the folder of notebooks. The package has a copy, as its wheel does.
    """
    own = folder / EXTENSIONS / "@jupyterlite/pyodide-kernel-extension/static/pypi"
    wheels = [*sorted(folder.glob("wheels/*.whl")), *sorted(own.glob("[ip]*.whl"))]
    archives = {path.name: path.read_bytes() for path in wheels}
    course = zipped(package_files() | {f"dslab/notebooks/{name}": data for name, data in beside_notebooks.items()})
    # The kernel insists on an entry for jedi, which would be a fifth of the download. IPython completes without it.
    archives |= {named_by_content("dslab-{}.zip", course): course, "jedi-none.zip": zipped({})}
    lock = json.loads((folder / "pyodide/pyodide-lock.json").read_bytes())
    for entry in lock["packages"].values():
        entry["file_name"] = PYODIDE_SERVER + entry["file_name"]
        entry["imports"] = [name for name in entry["imports"] if name not in MODULES]   # no use to fetch these
    lock["packages"] |= {entry["name"]: entry for entry in map(_entry, archives, archives.values())}
    listed = json.dumps(lock, separators=(",", ":")).encode()
    files = {f"packages/{name}": data for name, data in archives.items()}
    files |= {f"pyodide/{PYODIDE}/{name.replace('.mjs', '.js')}": (folder / "pyodide" / name).read_bytes()
              for name in _RUNTIME} | {f"pyodide/{PYODIDE}/loader.js": LOADER.read_bytes()}
    files[lock_name := named_by_content("packages/lock-{}.json", listed)] = listed
    options = {"lockFileURL": lock_name, "packages": AT_START,
               "env": {"PYTHONSTARTUP": f"/lib/python{PYTHON[1]}/site-packages/{STARTUP}"}}
    return files, {"pyodideUrl": f"./pyodide/{PYODIDE}/loader.js", "loadPyodideOptions": options}


def selected(notebooks: Path | None = None) -> Selection:
    """What students get of the package and the notebooks; within `selecting`, what that has decided."""
    return _SELECTION.get(None) or select(ROOT, ("dslab", "notebooks"), notebooks)


@contextmanager
def selecting(notebooks: Path) -> Iterator[Selection]:
    """Decides once for a whole site, which has files of the package in its lab, its extension and its front page."""
    token = _SELECTION.set(selected(notebooks))
    try:
        yield _SELECTION.get()
    finally:
        _SELECTION.reset(token)


def package_files() -> Files:
    """The files of the package that a browser may get."""
    files = {name: data for name, data in selected().files.items() if name.startswith("dslab/")}
    unused = re.compile(r"dslab/(docs|notebooks|publishing|semester|widgets/labextensions)/|dslab/authoring/new_part"
                        r"|.*(README|reference)\.md")
    return {name: data for name, data in files.items() if not unused.match(name)} | {
        STARTUP: b'__import__("importlib").import_module("dslab.lite.kernel").start()\n'}


def zipped(files: Files, method: int = ZIP_DEFLATED) -> bytes:
    """Equal files give equal bytes."""
    with ZipFile(buffer := io.BytesIO(), "w") as archive:
        for name in sorted(files):
            archive.writestr(ZipInfo(name), files[name], method, 9)
    return buffer.getvalue()


def _entry(file: str, data: bytes) -> dict[str, Any]:
    """For the lock file. It lists no dependencies, because each is fetched when it is imported."""
    name, version = file.removesuffix(".zip").split("-")[:2]
    tops = {path.partition("/")[0].removesuffix(".py") for path in ZipFile(io.BytesIO(data)).namelist()}
    return {"name": name.lower().replace("_", "-"), "version": version, "file_name": file, "install_dir": "site",
            "sha256": hashlib.sha256(data).hexdigest(), "package_type": "package", "depends": [],
            "imports": sorted(top for top in tops if top.isidentifier()), "unvendored_tests": False}
