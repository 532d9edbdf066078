"""Runs a cell's gRPC server and client in a helper process, and prints what they have printed."""

from __future__ import annotations

import json
import os
import tempfile
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from dslab import extras
from dslab.sim import DslabError

MISSING = "This cell needs gRPC, but you can continue without it."
LONGEST = 60        # seconds
PROTO, JOB, OUTCOME = "shop.proto", "job.pickle", "outcome: "


def run_grpc(interface: str, server: type, client: Callable[[Any], object]) -> None:
    """Compiles an interface definition, starts a server on a free port of this computer, and runs a client.

    The server and the client run once, in one new process, so they work on copies of your notebook's variables.

    Args:
        interface: the text of the file shop.proto, with one service. Code can import its messages from `shop_pb2`.
        server: a class with a method for each procedure. It handles one call at a time.
        client: a function that takes the stub and makes the calls. Whatever it prints is shown.

    Raises:
        DslabError: the definition can't be compiled, the client fails, or the client or the server does not finish.
    """
    if reason := extras.provide("grpc"):
        print(f"{MISSING} {reason}.")
        return
    import cloudpickle

    try:
        job = cloudpickle.dumps((server, client))
    except Exception as error:
        raise DslabError("the server and the client use something that cannot be copied to another process: "
                         f"{error}") from None
    with tempfile.TemporaryDirectory(prefix="dslab-grpc-", ignore_cleanup_errors=True) as folder:
        Path(folder, PROTO).write_text(interface, "utf-8")
        Path(folder, JOB).write_bytes(job)
        noise, found, line = _output_of_session(folder).partition(OUTCOME)
    if not found:
        raise DslabError(f"gRPC could not run this:\n{noise.strip()[-2_000:]}")
    outcome = json.loads(line.splitlines()[0])
    print(outcome["printed"], end="")
    if outcome["problem"]:
        raise DslabError(outcome["problem"])


def _output_of_session(folder: str) -> str:
    import subprocess  # a Python in a browser lacks it, but can run the rest of the part

    from dslab.common.child_processes import start_module

    theirs, ours = os.pipe()        # the helper ends when this pipe closes
    try:
        with start_module("dslab.lessons.rpc.session", folder, without=("GRPC_",), stdin=theirs,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as child:
            try:
                for _ in range(5 * LONGEST):    # on Windows, an interrupt is noticed only between two waits
                    with suppress(subprocess.TimeoutExpired):
                        return child.communicate(timeout=0.2)[0].decode("utf-8", "replace")
            finally:
                child.kill()
                child.wait()
    finally:
        os.close(theirs)
        os.close(ours)
    raise DslabError(f"the client or the server is still busy after {LONGEST} seconds. Does every call have a "
                     "`timeout`, and does every server method return?")
