"""Checks and labs in a real kernel, with the oldest IPython, ipywidgets and anywidget that pyproject.toml allows."""

import os
import subprocess
import sys
import tomllib

import pytest
from jupyter_client.manager import start_new_kernel

from dslab.commands.setup.installers import reason_of
from dslab.widgets.note import WIDGET
from tests.commands.setup.test_setup import leave_out_without_index
from tests.places import ROOT

pytestmark = [pytest.mark.slow, pytest.mark.needs("uv"), pytest.mark.timeout(600)]

PATIENCE = 120
BOUNDS = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]["dependencies"]
OLDEST = [bound.replace(">=", "==") for bound in BOUNDS if bound.startswith(("ipython>", "ipywidgets>", "anywidget>"))]
VERSIONS = {
    "oldest": [*OLDEST, "ipykernel==6.17.1", "traitlets==5.7.1"],  # these two as on Colab
    "IPython 8": ["ipython==8.12.3", "ipywidgets==8.0.4", "ipykernel==6.29.5"],
    "pinned": [],
}
THEY_NEED = [
    "backcall==0.2.0",
    "decorator==4.4.2",
    "ipython-genutils==0.2.0",
    "nest-asyncio==1.6.0",
    "pickleshare==0.7.5",
]
HOSTS = {
    "no ids": lambda cell: {},
    "JupyterLab": lambda cell: {"cellId": cell},
    "Colab": lambda cell: {"colab": {"cell_id": cell}},
    "VS Code": lambda cell: {"cellId": f"vscode-notebook-cell:/00-start-here.ipynb#{cell.encode().hex()}"},
}
MARKER = "# ---- exercise: start-echo (write your answer in this cell) ----\n"
RIGHT = "def echo_back(command):\n    return command\n"
WITH_HELPER = "def same(value):\n    return value\ndef echo_back(command):\n    return same(command)\n"
CHECK = """import dslab
dslab.verify("start-echo", echo_back, dslab.echo.echoing, like=dslab.echo.cluster, cases=dslab.echo.CALLS, minutes=1)"""
PASSED = "start-echo: right"
EDITS = [  # of a right answer, with what the check then says
    ("WORD = hello\n" + RIGHT, "stopped with `NameError"),
    (RIGHT + "1 / 0", "stopped with `ZeroDivisionError"),
    (RIGHT + "  pass", "stopped with `IndentationError"),  # IPython 7 counts such a cell twice
    ("def echo_back(command)", "stopped with `SyntaxError: expected ':' (line 2)`"),
    ("import signal\nsignal.raise_signal(signal.SIGINT)\n" + RIGHT, "stopped with `KeyboardInterrupt`"),
    ("import asyncio\nawait asyncio.sleep(0)\n[][0]\n" + RIGHT, "stopped with `IndexError"),
    (RIGHT.replace("echo_back", "echo"), "no longer defines it. Run a cell that defines `echo_back`"),
    (WITH_HELPER.replace("def same", "def identity"), "no longer defines it. Run a cell that defines `same`"),
    ("from copy import copy as echo_back", PASSED),
    (f"exec({RIGHT!r})", PASSED),
]


class Kernel:
    def __init__(self, client):
        self.client, self.host = client, "no ids"

    def send(self, kind, content, cell=""):
        """Returns the contents of all messages that answer this one."""
        request = self.client.session.msg(kind, content, metadata=HOSTS[self.host](cell))
        self.client.shell_channel.send(request)
        contents = []
        while not contents or contents[-1].get("execution_state") != "idle":
            message = self.client.get_iopub_msg(timeout=PATIENCE)
            if message["parent_header"].get("msg_id") == request["msg_id"]:
                contents.append(message["content"])
        return contents

    def run(self, code, cell="other"):
        content = {"code": code, "silent": False, "allow_stdin": True, "stop_on_error": False}
        return self.send("execute_request", content, cell)

    def text(self, code, cell="other"):
        outputs = self.run(code, cell)
        return "".join(
            one.get("text") or one.get("evalue") or one.get("data", {}).get("text/plain", "") for one in outputs
        )

    def check(self, *answers):
        for answer in answers:
            self.run(answer, "start-echo-exercise")
        return self.text(CHECK, "check")


@pytest.fixture(params=["oldest", "IPython 8", "pinned"])
def kernel(request, tmp_path):
    """A kernel that finds the old packages before those of this environment."""
    pins, overlay, folder = VERSIONS[request.param], tmp_path / "site-packages", tmp_path / "notebooks"
    if pins:
        install = ["uv", "pip", "install", "--quiet", "--no-deps", "--python", sys.executable, "--target", overlay]
        done = subprocess.run([*install, *pins, *THEY_NEED], capture_output=True, text=True, timeout=PATIENCE)
        leave_out_without_index(done.returncode, reason_of(done.stderr))
        assert done.returncode == 0, done.stderr
    (folder / "data").mkdir(parents=True)
    (folder / "data/outline.json").write_bytes((ROOT / "notebooks/data/outline.json").read_bytes())
    places = {"PYTHONPATH": f"{overlay}{os.pathsep}{ROOT}", "IPYTHONDIR": str(tmp_path / "ipython")}
    manager, client = start_new_kernel(startup_timeout=PATIENCE, cwd=str(folder), env=os.environ | places)
    try:
        kernel = Kernel(client)
        for name, version in (pin.replace("ipython", "IPython").split("==") for pin in pins):
            assert kernel.text(f"print(__import__('{name}').__version__)").startswith(version)
        yield kernel
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)


def test_each_of_the_three_has_a_bound():
    assert len(OLDEST) == 3


def test_a_lab_asks_for_its_answer_before_and_after_the_first_check(kernel):
    kernel.host = "JupyterLab"
    for before in ("import dslab", RIGHT + CHECK):
        kernel.run(before)
        assert "First run your answer" in kernel.text("print(decide)", "shop-own-lab")
        assert kernel.text("print(decide)") == "name 'decide' is not defined"


def test_a_verdict_is_about_the_answer_that_ran_last(kernel):
    for code in (MARKER + RIGHT, MARKER + EDITS[0][0], "1 / 0", "pass"):  # before dslab is imported
        kernel.run(code)
    assert "stopped with" in kernel.check()
    for kernel.host in HOSTS:
        assert PASSED in kernel.check(MARKER + RIGHT)
        for edit, said in EDITS if kernel.host == "no ids" else EDITS[:1]:
            assert said in kernel.check(MARKER + WITH_HELPER, MARKER + edit), (kernel.host, edit)
        if kernel.host != "no ids":
            assert "no longer defines" in kernel.check(RIGHT, "def echo(command): pass"), kernel.host
    assert "stopped with `NameError" in kernel.check("%%capture\n" + MARKER + EDITS[0][0])
    assert PASSED in kernel.check("%%time\n" + MARKER + RIGHT)
    assert "stopped with `NameError" in kernel.check(MARKER + "late\n" + RIGHT)
    kernel.run("late = 1")
    assert PASSED in kernel.check(MARKER + "late\n" + RIGHT)
    kernel.run(MARKER + WITH_HELPER, "start-echo-exercise")
    kernel.run("def same(value):\n    return value", "moved")
    assert PASSED in kernel.check(MARKER + "def echo_back(command):\n    return same(command)")
    for code in ("def same(value):\n    return value", "pass"):
        kernel.run(code, "copy")
    assert PASSED in kernel.check(), "a copy of the helper was overwritten, but its own cell is still there"
    kernel.host = "JupyterLab"
    kernel.run(RIGHT, "start-echo-exercise")
    kernel.run(MARKER + "import copy", "upper-half")
    assert PASSED in kernel.check(), "the answer's cell was split"
    for setup, said in [("pass", "stopped with `NameError"), ("late = 1", PASSED)]:
        kernel.run("%reset -f")
        kernel.run(setup)
        assert said in kernel.check(MARKER + "late\n" + RIGHT)
    assert "line 3 of your answer, `return 1 / 0`" in kernel.check(MARKER + "def echo_back(command):\n    return 1 / 0")


@pytest.mark.parametrize("kernel", ["oldest", "IPython 8"], indirect=True)
def test_labs_show_and_follow_the_page(kernel):
    kernel.host = "Colab"
    assert PASSED in kernel.check(MARKER + "hello", MARKER + RIGHT), (
        "a corrected error before the import is no obstacle"
    )
    assert kernel.text("from dslab.sim.frames import is_cell\nis_cell(echo_back.__code__.co_filename)") == "True"
    kernel.run("import warnings\nwarnings.filterwarnings('error', 'Passing unrecognized arguments')")
    kernel.run("lab = dslab.Lab(dslab.raft.cluster(3), until=500)", "lab")
    for code in ("dslab.Row(lab)", "dslab.Playground('raft', nodes=3)", "lab"):
        outputs = kernel.run(code)
        assert not [one for one in outputs if "traceback" in one or "text" in one]
        [shown] = [one["data"] for one in outputs if WIDGET in one.get("data", {})]
        assert "image/svg+xml" in shown
    comm = shown[WIDGET]["model_id"]
    kernel.send("comm_msg", {"comm_id": comm, "data": {"method": "update", "state": {"selection": {"node": "n2"}}}})
    assert "n2" in kernel.text("lab.selection", "look")
    updates = [one["data"] for one in kernel.run("lab.crash('n1', at=300)", "crash") if one.get("comm_id") == comm]
    assert any("_versions" in update.get("state", {}) for update in updates)
