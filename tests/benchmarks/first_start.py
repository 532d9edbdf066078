"""CPU seconds of what everybody meets first, in fresh clones of the last commit and of an earlier one.

    python -m tests.benchmarks.first_start [--against df64253] [lab] [test] [ci]

lab    the first `lab` until its server has sent a page, and then the cells of NOTEBOOKS that show a lab, run by it
test   the first `test`, with its set-up
ci     `.ci/run full`, then `.ci/run`, both of the last commit; it takes two to three hours, so you must name it

`lab` and `test` begin with empty caches, without uv, and with the `python3` of PATH. A command counts with all its
descendants, because this process adopts those that a sandbox leaves behind. It needs Linux and a package index.
"""

import argparse
import ctypes
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
import uuid
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from urllib.parse import urlsplit

from tests.benchmarks.demo import PR_SET_CHILD_SUBREAPER
from tests.builds.counting import cpu_seconds
from tests.places import PUBLIC, ROOT
from tests.run_cells import start_kernel
from tests.terminal import DIRECT, Terminal

NOTEBOOKS = ("02-consensus", "03-storage")


def childrens_seconds():
    return cpu_seconds() - time.process_time()


@contextmanager
def measured(figures, name):
    """Add the block's CPU and wall seconds to the figures."""
    cpu, wall = childrens_seconds(), time.monotonic()
    yield
    figures[name] = {"cpu_s": round(childrens_seconds() - cpu, 1), "wall_s": round(time.monotonic() - wall, 1)}


@contextmanager
def fresh_clone(commit):
    """Yield a terminal in a new clone, with empty caches."""
    with tempfile.TemporaryDirectory(prefix="dslab-") as folder:
        Path(folder).chmod(0o755)  # root's sandbox reads as nobody
        clone = Path(folder, "course")
        subprocess.run(["git", "clone", "--quiet", ROOT, clone], check=True)
        subprocess.run(["git", "checkout", "--quiet", commit], cwd=clone, check=True)
        private = ("XDG_CACHE_HOME", "PIP_CACHE_DIR", "UV_CACHE_DIR", "JUPYTER_DATA_DIR", "IPYTHONDIR")
        yield Terminal(clone, variables=os.environ | {name: f"{folder}/{name.lower()}" for name in private})


def shows_a_lab(channel, code):
    """Run a cell as JupyterLab does with the course's extension, and return whether it shows a lab."""
    header = {"msg_id": uuid.uuid4().hex, "msg_type": "execute_request", "session": "s", "version": "5.3"}
    content = {"code": code, "silent": False, "allow_stdin": True, "stop_on_error": False}
    envelope = {"header": header, "parent_header": {}, "metadata": {"dslab_extension": True}, "channel": "shell"}
    channel.send(json.dumps(envelope | {"content": content}))
    has_picture = False
    while True:
        frame = channel.recv()
        if isinstance(frame, bytes):  # a widget's state with buffers
            continue
        message = json.loads(frame)
        if message["parent_header"].get("msg_id") != header["msg_id"]:
            continue
        has_picture |= "image/svg+xml" in message["content"].get("data", {})
        if message["content"].get("execution_state") == "idle":
            return has_picture and "Lab(" in code


def lab_cells(address, notebook):
    """Run all cells of a notebook. Yield what each one with a lab costs its kernel and the server."""
    with closing(start_kernel(urlsplit(address)._replace(path=f"/lab/tree/{notebook.name}"))) as channel:
        shows_a_lab(channel, "pass")  # waits for the kernel's start
        for cell in json.loads(notebook.read_bytes())["cells"]:
            before = childrens_seconds()
            if cell["cell_type"] == "code" and shows_a_lab(channel, "".join(cell["source"])):
                yield childrens_seconds() - before


def first_lab(commit):
    figures, cells = {}, []
    with fresh_clone(commit) as terminal, ExitStack() as server:
        with measured(figures, "first lab"):
            address = server.enter_context(terminal.serving())
            DIRECT.open(address, timeout=120).close()
        for name in NOTEBOOKS:
            cells += lab_cells(address, terminal.folder / "notebooks" / f"{name}.ipynb")
    return figures | {"cells with a lab": {"cpu_s": round(sum(cells), 2), "cells": len(cells)}}


def first_test(commit):
    figures = {}
    with fresh_clone(commit) as terminal, measured(figures, "first test"):
        print(terminal.dslab("test")[-2000:], file=sys.stderr)
    return figures


def run_ci(*arguments):
    """Unlike the others, CI keeps its caches, which hold the programs that it installs."""
    figures, variables = {}, os.environ | {"DSLAB_PUBLIC_DATA": str(PUBLIC)}
    with fresh_clone("HEAD") as terminal, measured(figures, "ci"):
        ci = subprocess.Popen(["bash", ".ci/run", *arguments], cwd=terminal.folder, env=variables, stdout=sys.stderr)
        while (ended := os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOWAIT).si_pid) != ci.pid:
            os.waitpid(ended, 0)  # an adopted process; tests wait until it is gone
        status = ci.wait()
    figures["ci"]["passed"] = status == 0
    print(figures, file=sys.stderr)
    return figures


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("works", nargs="*", default=["lab", "test"])
    parser.add_argument("--against", default="df64253", metavar="COMMIT")
    options = parser.parse_args()
    if unknown := set(options.works) - {"lab", "test", "ci"}:
        parser.error(f"there is no work {min(unknown)!r}; there are lab, test and ci")
    if uv := shutil.which("uv"):
        parser.error(f"take the folder of {uv} out of PATH, because a newcomer has no uv")
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    ours, peers = {}, {}
    if "ci" in options.works:
        peers |= run_ci("full")
        ours |= run_ci()
    for name, work in (("lab", first_lab), ("test", first_test)):
        if name in options.works:
            ours |= work("HEAD")
            peers |= work(options.against)
    ratios = {name: round(ours[name]["cpu_s"] / peers[name]["cpu_s"], 3) for name in ours}
    print(json.dumps({"ratios": ratios, "ours": ours, "peers": peers}))


if __name__ == "__main__":
    main()
