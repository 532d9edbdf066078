"""Packs Pyodide, and as much of the package as a playground needs, for worker.js."""

from __future__ import annotations

import gzip
import json
import re
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory
from zipfile import ZIP_STORED, ZipFile

from dslab.common.contents import NOTES, read_data
from dslab.publishing.course import Files
from dslab.publishing.lab import packages

_NEEDED = re.compile(r"dslab/(\w+\.py|(check|common|debug|playground|protocols|sim|view|widgets)/.*\.(py|js|css))")
_PLAYGROUND_ONLY = re.compile(r"dslab/(check/exercises/(?!_|printed)|debug/|protocols/(?!raft/)\w+/|widgets/static/)")
_UNUSED_LIBRARY = ("_pydatetime", "_pydecimal", "_pyio", "_pyrepl/", "asyncio/proactor", "asyncio/windows",
                   "compileall", "concurrent/futures/process", "configparser", "doctest", "email/", "encodings/cp1",
                   "encodings/cp8", "encodings/iso", "encodings/mac", "ftplib", "http/", "imaplib",
                   "importlib/metadata/", "logging/config", "logging/handlers", "mailbox", "modulefinder",
                   "multiprocessing/", "optparse", "pickletools", "plistlib", "poplib", "profile", "pstats", "pydoc",
                   "smtplib", "socketserver", "sqlite3/", "tarfile", "trace.py", "unittest/", "urllib/request", "wave",
                   "wsgiref/", "xml/dom/", "xml/sax/", "xmlrpc/", "zoneinfo/")


def runtime(notebooks: Path) -> Files:
    """The files for Python, in a folder whose name changes with them. Raises SetupError if Pyodide can't be fetched."""
    tools = packages.installed()
    pyodide = tools / "pyodide"
    package = {name: data for name, data in packages.package_files().items() if _NEEDED.fullmatch(name)}
    package |= _unzipped(next(tools.glob("wheels/traitlets-*.whl")), ("traitlets/config/",))
    package[f"dslab/notebooks/{NOTES.as_posix()}"] = json.dumps(read_data(notebooks, NOTES)).encode()
    library = _unzipped(pyodide / "python_stdlib.zip", _UNUSED_LIBRARY)
    lock = json.loads((pyodide / "pyodide-lock.json").read_bytes()) | {"packages": {}}
    playground = {name: package.pop(name) for name in list(package) if _PLAYGROUND_ONLY.match(name)}
    archives = {"dslab.zip": package, "playground.zip": playground, "python_stdlib.zip": library}
    # Many servers compress nothing, and an archive gets smaller as a whole than file by file.
    fetched = _compiled({name: packages.zipped(files, ZIP_STORED) for name, files in archives.items()}, pyodide)
    fetched |= {"pyodide-lock.json": json.dumps(lock).encode(),
                "pyodide.asm.wasm": (pyodide / "pyodide.asm.wasm").read_bytes()}
    files = {f"{name}.bin": gzip.compress(data, 9, mtime=0) for name, data in fetched.items()}
    scripts = (pyodide / "pyodide.mjs", pyodide / "pyodide.asm.mjs", packages.LOADER,
               Path(__file__).with_name("worker.js"))
    files |= {f"{path.stem}.js": path.read_bytes() for path in scripts}
    folder = packages.named_by_content("lab/python-{}", b"".join(files.values()))
    return {f"{folder}/{name}": data for name, data in files.items()}


def _compiled(archives: Files, pyodide: Path) -> Files:
    """Adds bytecode, for a faster start. Without a Node.js that runs Pyodide, each visitor's browser compiles."""
    with TemporaryDirectory() as folder:
        for name, data in archives.items():
            Path(folder, name).write_bytes(data)
        script = Path(__file__).with_name("compile.js")
        try:
            subprocess.run(["node", script, pyodide], cwd=folder, capture_output=True, check=True, timeout=600)
        except (OSError, subprocess.SubprocessError):
            print("Node.js is missing or failed, so the site's home page will start more slowly.", file=sys.stderr)
            return archives
        return {name: Path(folder, name).read_bytes() for name in archives}


def _unzipped(path: Path, without: tuple[str, ...]) -> Files:
    with ZipFile(path) as archive:
        return {name: archive.read(name) for name in archive.namelist() if not name.startswith(without)}
