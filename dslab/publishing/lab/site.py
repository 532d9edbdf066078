"""Builds the JupyterLite site, with JupyterLite's own command."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Collection
from pathlib import Path
from typing import Any

import nbformat

from dslab.authoring.course import read_course, sources_in
from dslab.authoring.folders import NOTEBOOKS, notebook_place
from dslab.authoring.source import read_source
from dslab.commands.setup.environment import say
from dslab.lite.update import STAMP, stamp_for
from dslab.publishing.lab import packages
from dslab.publishing.lab.runs import Recordings, cells_to_run
from dslab.publishing.tools import ToolError
from dslab.release.cells import Notebook, key, parse, to_bytes
from dslab.release.files import Files, names_below
from dslab.release.release import refuse_stale
from dslab.release.selection import manual

FIRST = "00-start-here.ipynb"
_KERNEL = "@jupyterlite/pyodide-kernel-extension:kernel"
_SETTINGS = {
    "@jupyterlab/docmanager-extension:plugin": {"autosaveInterval": 2},     # seconds; a tab is closed without a thought
    "@jupyterlab/statusbar-extension:plugin": {"visible": False},           # the line about Python takes its room
    "@jupyterlab/apputils-extension:themes": {"adaptive-theme": True},
}
_HEAD = Path(__file__).with_name("head.html")


def given_out(folder: Path = NOTEBOOKS) -> Files:
    """What students receive of a folder of notebooks.

    Raises:
        CourseError: a notebook holds an answer, or is not what its source gives.
    """
    refuse_stale(folder)
    omitted = {notebook_place(source).as_posix() for source in read_course(folder).omitted}
    files = _below("notebooks/", packages.selected(folder).check().files)
    return {name: data for name, data in files.items() if name not in omitted}


def _below(folder: str, files: Files) -> Files:
    return {name.removeprefix(folder): data for name, data in files.items() if name.startswith(folder)}


def record_notebooks(given: Files, cells: Collection[tuple[Path, str]] | None, folder: Path = NOTEBOOKS) -> Recordings:
    """Runs notebook 00 and these cells, each given by its source and its name; None stands for all."""
    recordings, sources = Recordings(), sources_in(folder)
    named = {(path.with_suffix(""), name) for path, name in cells or ()}  # 02_consensus.py means its folder too
    for at, source in enumerate(sources, start=1):
        place = notebook_place(source).as_posix()
        chosen = {name for name in cells_to_run(read_source(source).cells)
                  if cells is None or place == FIRST or (source.with_suffix(""), name) in named}
        if chosen:
            say(f"Recording {place} for the browser" + f" ({at} of {len(sources)})" * (cells is None))
        recordings.add(_notebook(given[place]), folder / place, chosen)
    return recordings


def site(given: Files, recordings: Recordings, title: str, first: str = FIRST) -> Files:
    """All that stands in lab/, by its path in the site. It opens with the notebook `first`.

    Raises:
        SetupError, ToolError: JupyterLite can't be fetched, or has failed.
    """
    tools = packages.installed()
    notebooks = {name: _notebook(data) for name, data in given.items() if _is_built(name, data)}
    python, kernel = packages.python(tools, {name: data for name, data in given.items()
                                             if not name.endswith((".ipynb", ".md", "data/cells.json"))})
    editions = {name: stamp_for(notebook)["edition"] for name, notebook in notebooks.items()}
    manual_files = manual.manual_files(packages.selected().files.get)
    config = {"appName": title, "exposeAppInBrowser": True, "litePluginSettings": {_KERNEL: kernel},
              "dslabSite": {"first": first, "editions": editions, "pages": recordings.pages},
              manual.SETTING: sorted(manual_files)}
    contents = given | {name: _for_the_browser(notebook) for name, notebook in notebooks.items()}
    files = _built(tools, {**{f"files/{name}": data for name, data in contents.items()}, **_extension()}, config)
    for name in ("index.html", "lab/index.html"):
        files[name] = files[name].replace(b"<head>", b"<head>\n" + _HEAD.read_bytes(), 1)
    files |= {f"{manual.ADDRESS}/{name}": data for name, data in manual_files.items()}
    return {f"lab/{name}": data for name, data in (files | python | recordings.files).items()}


def _is_built(name: str, data: bytes) -> bool:
    """False for a lecturer's own notebook, which goes out as it is: its cells may lack the ids that a stamp needs."""
    notebook = parse(data) if name.endswith(".ipynb") else None
    return bool(notebook and key(notebook, "kind"))


def _notebook(data: bytes) -> Notebook:
    """With each text in one piece, as a Jupyter server hands it to the page."""
    return dict(nbformat.reads(data.decode(), as_version=4))


def _for_the_browser(notebook: Notebook) -> bytes:
    """With its stamp. JupyterLite has no signatures: it believes a cell that calls itself trusted."""
    cells = [cell | {"metadata": cell["metadata"] | {"trusted": True}} if cell["cell_type"] == "code" else cell
             for cell in notebook["cells"]]
    return to_bytes(notebook | {"cells": cells, "metadata": notebook["metadata"] | {STAMP: stamp_for(notebook)}})


def _extension() -> Files:
    """The course's extension of JupyterLab, in a folder whose name changes with its content."""
    files = _below("dslab/widgets/labextensions/dslab/", packages.selected().files)
    scripts = {name: data for name, data in files.items() if name.endswith(".js")}
    below = packages.named_by_content("{}", b"".join(scripts.values()))
    about = json.loads(files["package.json"])
    about["jupyterlab"]["_build"]["load"] = f"{below}/entry.js"
    return {"course/package.json": json.dumps(about).encode()} | {f"course/{below}/{name}": data
                                                                  for name, data in scripts.items()}


def _built(tools: Path, inputs: Files, config: dict[str, Any]) -> Files:
    unwanted = [f"jupyterlite-pyodide-kernel-{one}" for one in ("lock", "piplite", "pyodide")]  # see packages.py
    build = {"apps": ["lab"], "no_sourcemaps": True, "no_unused_shared_packages": True, "ignore_sys_prefix": True,
             "federated_extensions": ["course"], "output_dir": "site", "disable_addons": ["report", *unwanted]}
    texts = {"jupyter-lite.json": {"jupyter-lite-schema-version": 0, "jupyter-config-data": config},
             "overrides.json": _SETTINGS,
             "jupyter_lite_config.json": {"LiteBuildConfig": build, "FederatedExtensionAddon": {
                 "extra_labextensions_path": [str(tools / packages.EXTENSIONS)]}}}
    with tempfile.TemporaryDirectory(prefix="dslab-") as name:
        for file, data in (inputs | {file: json.dumps(text).encode() for file, text in texts.items()}).items():
            Path(name, file).parent.mkdir(parents=True, exist_ok=True)
            Path(name, file).write_bytes(data)
        variables = {key: value for key, value in os.environ.items() if not key.startswith("JUPYTER")}
        variables |= {"PYTHONPATH": str(tools / "programs"), "JUPYTER_CONFIG_DIR": name}
        done = subprocess.run([sys.executable, "-m", "jupyterlite_core", "build"], cwd=name, env=variables, text=True,
                              errors="replace", capture_output=True, stdin=subprocess.DEVNULL)
        if done.returncode:
            raise ToolError("JupyterLite cannot build the site; pass --no-lab to publish everything else. JupyterLite "
                            "reported:\n"
                            + (done.stdout + done.stderr).strip()[-2000:])
        return {file: Path(name, "site", file).read_bytes() for file in names_below(Path(name, "site"))}
