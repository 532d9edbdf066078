"""*Hand in* below the progress card, for hosts without our extension. `static/handin.js` leads through its steps."""

from __future__ import annotations

import io
import json
import subprocess
from base64 import b64encode
from contextlib import ExitStack
from pathlib import Path, PureWindowsPath
from tempfile import TemporaryDirectory
from typing import Any
from zipfile import ZipFile, ZipInfo

import traitlets

from dslab.common.child_processes import start_module
from dslab.common.notebook_host import colab_notebook, current_host, deliver_file, notebook_path
from dslab.sim import DslabError

from ..bundle import program, with_imports
from ..onpage import OnPage
from .pieces import card


def _sources(notebook: bytes) -> list[str]:
    return ["".join(cell["source"]) for cell in json.loads(notebook)["cells"]]


def with_metadata_of(original: Path, shown: bytes) -> bytes:
    """Returns Colab's notebook with the original's metadata, which marks answers and checks. Colab need not keep it."""
    if not original.is_file():
        return shown
    given, notebook = json.loads(original.read_bytes()), json.loads(shown)
    by_id = {cell["id"]: cell["metadata"] for cell in given["cells"] if "id" in cell}
    for cell in notebook["cells"]:
        kept = cell.get("metadata", {})
        cell["metadata"] = by_id.get(cell.get("id") or kept.get("id"), {}) | kept
    notebook["metadata"] = given["metadata"] | notebook.get("metadata", {})
    return json.dumps(notebook, indent=1).encode()


class HandInButton(OnPage):
    """Takes a snapshot of the notebook, has a fresh process check it, and gives out that same snapshot.

    The page asks for all news, because not every host passes on what a thread sends.

    Args:
        name: of the notebook's file, in case the host does not tell it.
    """

    frame = traitlets.Unicode().tag(sync=True)

    def __init__(self, shell: Any, name: str) -> None:
        self._run_in_page(program(with_imports(["handin"])), "")
        super().__init__(frame=card("Hand in", ""))
        self._shell, self._host, self._cleanup = shell, current_host(), ExitStack()
        named = notebook_path()
        if self._host == "colab" or not named.endswith(".ipynb"):
            named = name
        self._path = Path(named)
        if not (self._path.is_absolute() and self._path.is_file()):
            self._path = Path(shell.starting_dir, PureWindowsPath(named).name)
        self.on_msg(self._reply)

    def __repr__(self) -> str:
        return "Run this cell to show the Hand in button."

    def close(self) -> None:
        """Also ends its check."""
        self.do_stop()
        super().close()

    def _reply(self, _widget: Any, request: dict[str, Any], _buffers: Any) -> None:
        if request["do"] == "missed":  # its only trait never changes
            return
        try:
            reply = {"value": getattr(self, f"do_{request['do']}")(*request["values"])}
        except Exception as error:  # the page would otherwise wait for ever
            reply = {"error": str(error) or type(error).__name__}
        self.send({"id": request["id"], **reply})

    def _read_notebook(self) -> bytes:
        return with_metadata_of(self._path, colab_notebook()) if self._host == "colab" else self._path.read_bytes()

    def _read_files(self, names: list[str]) -> dict[str, bytes]:
        return {name: (self._path.parent / name).read_bytes() for name in names}

    def _has_changed(self) -> bool:
        """Whether the student has saved or run other code since the snapshot. New outputs do not count."""
        sources = _sources(self._notebook)
        ran = self._shell.history_manager.input_hist_raw[self._cells_run :]
        if {tuple(code.split()) for code in ran} - {tuple(code.split()) for code in sources}:
            return True
        try:
            return _sources(self._read_notebook()) != sources or self._read_files(list(self._files)) != self._files
        except FileNotFoundError:
            return True

    def do_find(self) -> dict[str, Any]:
        """Returns the file's name, and the time at which it was saved. Colab needs no saving."""
        if self._host == "colab":
            return {"name": self._path.name}
        if not self._path.is_file():
            raise DslabError(
                f"there is no file {self._path}. If you have renamed or moved the notebook, save it, "
                "shut down its kernel, and run this cell again"
            )
        return {"name": self._path.name, "saved": self._path.stat().st_mtime}

    def do_snapshot(self) -> None:
        """Keeps the notebook as it is now."""
        self._notebook, self._files = self._read_notebook(), dict[str, bytes]()
        self._cells_run = len(self._shell.history_manager.input_hist_raw)

    def do_start(self, *endless: str) -> None:
        """Starts to check the snapshot, without the `endless` cells."""
        self.do_stop()
        scratch = Path(self._cleanup.enter_context(TemporaryDirectory(ignore_cleanup_errors=True)))
        snapshot, self._journal = scratch / "snapshot", scratch / "journal"
        snapshot.write_bytes(self._notebook)
        self._journal.touch()
        self._process = start_module(
            "dslab.grading.hand_in_button",
            self._path,
            snapshot,
            self._journal,
            *endless,
            cwd=self._path.parent,
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
        )
        self._cleanup.enter_context(self._process)
        self._cleanup.callback(self._process.kill)

    def do_poll(self, known: int) -> dict[str, Any]:
        """Returns the check's reports after the `known` first ones, and whether it has ended."""
        ended = self._process.poll() is not None
        news = [json.loads(line) for line in self._journal.read_bytes().split(b"\n")[known:-1]]
        for report in news:
            self._files |= self._read_files(report.get("files", []))
        return {"news": news, "ended": ended}

    def do_stop(self) -> None:
        """Ends the check, if one runs."""
        self._cleanup.close()

    def do_download(self, name: str) -> dict[str, str]:
        """Gives out the snapshot. Returns the `path` to which it was written, or the `content` for the browser."""
        if self._has_changed():
            raise DslabError("your work has changed since it was checked. Close this dialog and press Hand in again")
        content = self._notebook
        if name.endswith(".zip"):
            with ZipFile(packed := io.BytesIO(), "w") as archive:
                for member, data in {self._path.name: content, **self._files}.items():
                    archive.writestr(ZipInfo(member), data)
            content = packed.getvalue()
        path = self._path.parent / "hand-in" / Path(name).name
        if deliver_file(self._host, path, content):
            return {"path": f"{name} (its copy in Colab's Files is {path})" if self._host == "colab" else str(path)}
        return {"content": b64encode(content).decode()}
